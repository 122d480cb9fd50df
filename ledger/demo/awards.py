"""Demo: meetings, the council's changes of points, and awards (khen thưởng) of five clusters.

A "flag" is an emulation flag, the top award; a "merit" is a certificate, the next one. The
council does not verify the points of two clusters of schools, so they get no awards.
"""

from decimal import Decimal

from ledger.acts.scoring.agreement import Agreed, Determined
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.scorecard import Scorecard
from ledger.demo.cards import LOWERED_LATE, card_stream, hold_meeting
from ledger.demo.invented_scores import invent_self_scores
from ledger.demo.persons import CITY, CLERK, SECRETARY, as_leader
from ledger.demo.places import CLUSTERS, SEASON, DemoCluster
from ledger.demo.steps import Decision, DemoSeeder, on, paper
from ledger.demo.year import REPRIMANDS_BY_MONTH
from ledger.kernel.values import DocumentRef

VERIFIED_CLUSTERS = CLUSTERS[:3]
"""The clusters whose figures the council has verified when the year ends."""
FLAG_THRESHOLD, MERIT_THRESHOLD = Decimal(900), Decimal(850)
"""The totals that a unit must exceed to be nominated for each award."""


@on("2024-12-20")
def preparatory_meetings(seeder: DemoSeeder) -> None:
    """Agree every card of a cluster (B.II.4)."""
    for cluster in CLUSTERS:
        meeting = hold_meeting(
            seeder, cluster, MeetingKind.PREPARATORY, away=cluster.members[3].code
        )
        seeder.put(
            "cluster.agree-scores",
            f"{SEASON}/{cluster.code}",
            as_leader(cluster.head),
            meeting=meeting,
            cards=[Agreed(unit=member.code) for member in cluster.members],
        )


@on("2024-12-23")
def verification(seeder: DemoSeeder) -> None:
    """Verify the figures of three clusters (B.II.3)."""
    document = paper("Biên bản thẩm định mẫu số 15/BB-HĐTĐKT ngày 23/12/2024")
    for cluster in VERIFIED_CLUSTERS:
        decisions: list[Decision] = [
            (Scorecard, card_stream(member.code), lambda card: card.verify(document=document))
            for member in cluster.members
        ]
        seeder.put_together(
            "scorecard.verify", CLERK.actor(), decisions, season=SEASON, cluster=cluster.code
        )


@on("2024-12-24")
def conferences(seeder: DemoSeeder) -> None:
    """Hold the year-end conferences and nominate (A.II.3.3)."""
    for cluster in CLUSTERS:
        meeting = hold_meeting(seeder, cluster, MeetingKind.YEAREND)
        for unit, level in nominations_of(cluster).items():
            seeder.put(
                "award.nominate",
                f"{SEASON}/{unit}",
                as_leader(cluster.head),
                level=level,
                meeting=meeting,
            )


@on("2024-12-26")
def late_reprimand(seeder: DemoSeeder) -> None:
    """Let the council apply a reprimand that came after the cluster's lock; PM03 falls to 897."""
    (late,) = REPRIMANDS_BY_MONTH[12]
    _determine(seeder, "PM03", "P.1", "-5", seen_points="0.00", document=late.document)


@on("2024-12-27")
def council_moves_a_figure(seeder: DemoSeeder) -> None:
    """Lower PM01 below the flags' threshold before anybody has decided."""
    document = paper("Quyết định mẫu số 31/QĐ-HĐTĐKT ngày 27/12/2024")
    _determine(seeder, "PM01", "I.3", "-6", document=document)


@on("2024-12-30")
def proposals(seeder: DemoSeeder) -> None:
    """Propose, as the council, what the verified clusters nominated."""
    for cluster in VERIFIED_CLUSTERS:
        for unit, level in nominations_of(cluster).items():
            seeder.put(
                "award.propose",
                f"{SEASON}/{unit}",
                SECRETARY.actor(),
                level=proposed_level(unit, level),
                document=paper("Tờ trình mẫu số 40/TTr-HĐTĐKT ngày 30/12/2024"),
            )


@on("2025-01-10")
def decisions(seeder: DemoSeeder) -> None:
    """Grant, as the City, the awards it may grant; the Government's flag is passed on."""
    for cluster in VERIFIED_CLUSTERS:
        for unit, level in nominations_of(cluster).items():
            if level != "GOV_FLAG":
                seeder.put(
                    "award.decide",
                    f"{SEASON}/{unit}",
                    CITY.actor(),
                    outcome="GRANTED",
                    level=proposed_level(unit, level),
                    document=paper("Quyết định mẫu số 120/QĐ-UBND ngày 10/01/2025"),
                )


@on("2025-01-20")
def council_moves_a_figure_after_the_award(seeder: DemoSeeder) -> None:
    """Lower PM02 below the flags' threshold after its award, which stays flagged."""
    document = paper("Quyết định mẫu số 02/QĐ-HĐTĐKT ngày 20/01/2025")
    _determine(seeder, "PM02", "I.3", "-6", document=document)


def nominations_of(cluster: DemoCluster) -> dict[str, str]:
    """Return a cluster's nominations by unit: two flags, three merits, and `LOWERED_LATE` flags."""
    levels: dict[str, str] = {unit: "CITY_FLAG" for unit in LOWERED_LATE if cluster is CLUSTERS[0]}
    ranking = sorted(cluster.members, key=lambda m: (-m.points, m.code))
    flags = [m for m in ranking if m.points > FLAG_THRESHOLD and m.rating == "EXCELLENT"][:2]
    for place, member in enumerate(flags):
        top = "GOV_FLAG" if cluster is CLUSTERS[0] and not place else "CITY_FLAG"
        levels.setdefault(member.code, top)
    rest = [m for m in ranking if m.points > MERIT_THRESHOLD and m.rating in {"EXCELLENT", "GOOD"}]
    for member in [m for m in rest if m.code not in levels][:3]:
        levels[member.code] = "CITY_MERIT"
    return levels


def proposed_level(unit: str, level: str) -> str:
    """Return the nominated `level`, but a merit for the two wards lowered before proposal."""
    return "CITY_MERIT" if unit in {"PM01", "PM03"} else level


def _determine(
    seeder: DemoSeeder,
    unit: str,
    criterion: str,
    delta: str,
    *,
    document: DocumentRef,
    seen_points: str | None = None,
) -> None:
    """Record a council decision that changes a criterion's points by `delta`."""
    member = next(m for m in CLUSTERS[0].members if m.code == unit)
    before = (
        Decimal(seen_points) if seen_points else invent_self_scores(CLUSTERS[0], member)[criterion]
    )
    seeder.put(
        "scorecard.determine",
        f"{SEASON}/{unit}",
        SECRETARY.actor(),
        lines=[Determined(criterion=criterion, points=before + Decimal(delta), seen=before)],
        document=document,
        reason="Hội đồng tổng hợp chấm điểm, kết luận khác với cụm",
    )
