"""Demo: the story (chuyện mẫu) of a cluster of seven wards, up to 18 December.

A disputes a figure and the council decides. B is just at the threshold and under inspection. C, the
Head, lowers its own score below it. D has a prosecution after the conference. E is lowered, F
leaves the cluster, and G sends nothing. Every act is recorded by a person who has the role on that
day. The rest is in `ledger.demo.story_end`.
"""

from decimal import Decimal

from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.scorecard import LineNote, SelfScored
from ledger.demo.cards import addressees, hold_meeting
from ledger.demo.invented_scores import Lines, invent_self_scores
from ledger.demo.persons import CLERK, INSPECTORATE, PARTY, SECRETARY, as_leader, as_member
from ledger.demo.places import SEASON, STORY_CLUSTER, UNIT_NAMES
from ledger.demo.steps import DemoSeeder, on, paper
from ledger.demo.year import party_organisation_code

A, B, C, D, E, F, G = (m.code for m in STORY_CLUSTER.members)
CLUSTER_PATH = f"{SEASON}/{STORY_CLUSTER.code}"
HEAD = as_leader(STORY_CLUSTER.head)
SUBMITTING_UNITS = (A, B, C, D, E, F)
"""Who sends a self-score; G does not."""

HEAD_SCORES = {A: {"II.4": Decimal(18)}}
"""Lines that the Head scores differently from the unit."""
OPEN_LAND = "I.3"


def card_path(unit: str) -> str:
    """Return the path of a unit's scorecard."""
    return f"{SEASON}/{unit}"


def self_scores_of(unit: str) -> Lines:
    """Return a unit's self-score."""
    of_unit = next(m for m in STORY_CLUSTER.members if m.code == unit)
    keep = (OPEN_LAND, "II.4") if unit == A else ()
    return {
        criterion: points.quantize(Decimal("0.01"))
        for criterion, points in invent_self_scores(STORY_CLUSTER, of_unit, keep).items()
    }


# The year


@on("2024-03-04")
def signing_proposed(seeder: DemoSeeder) -> None:
    """Report the signing conference to the council (A.II.3.N-3)."""
    seeder.put(
        "meeting.propose",
        f"{SEASON}/{STORY_CLUSTER.code}-GIAO-UOC",
        HEAD,
        kind=MeetingKind.SIGNING,
        cluster=STORY_CLUSTER.code,
        on_day="2024-03-15",
        content="Ký giao ước thi đua, thông qua quy chế và bộ tiêu chí",
    )


@on("2024-03-07")
def signing_agreed(seeder: DemoSeeder) -> None:
    """Agree to it, as the council."""
    seeder.put(
        "meeting.concur",
        f"{SEASON}/{STORY_CLUSTER.code}-GIAO-UOC",
        SECRETARY.actor(),
        on_day="2024-03-15",
    )


@on("2024-03-15")
def signing(seeder: DemoSeeder) -> None:
    """Hold the signing conference within the first quarter (A.II.3.1)."""
    hold_meeting(seeder, STORY_CLUSTER, MeetingKind.SIGNING)


@on("2024-07-18")
def midyear(seeder: DemoSeeder) -> None:
    """Hold the mid-year conference before 30/7 (A.II.3.2); G stays away."""
    hold_meeting(seeder, STORY_CLUSTER, MeetingKind.MIDYEAR, away=G)


# Ratings as of 30/11, provisional first


@on("2024-11-30")
def provisional_ratings(seeder: DemoSeeder) -> None:
    """Record the ratings: A's is provisional, the others official (C.4)."""
    for of_unit in STORY_CLUSTER.members:
        if of_unit.rating:
            _rate(
                seeder, of_unit.code, of_unit.rating, "PROVISIONAL" if of_unit.code == A else None
            )


@on("2024-12-20")
def official_rating(seeder: DemoSeeder) -> None:
    """Record A's official rating, which differs from the provisional one."""
    _rate(seeder, A, "GOOD", "OFFICIAL", seen_level="EXCELLENT")


def _rate(
    seeder: DemoSeeder, unit: str, level: str, status: str | None, seen_level: str | None = None
) -> None:
    seeder.put(
        "party-rating.record",
        f"{SEASON}/{party_organisation_code(unit)}",
        PARTY.actor(),
        level=level,
        status=status or "OFFICIAL",
        rated_by="Quận ủy Mẫu",
        rated_by_body="QU",
        as_of="2024-11-30",
        seen=seen_level,
        document=paper(f"Thông báo mẫu về xếp loại tổ chức đảng, ngày {seeder.on:%d/%m/%Y}"),
    )


# Self-scores and the review


@on("2024-12-06")
def self_scores(seeder: DemoSeeder) -> None:
    """Send the self-scores of six units; A gives itself 947.50."""
    for unit in SUBMITTING_UNITS:
        lines = self_scores_of(unit)
        evidence = (paper(f"Báo cáo tự chấm của {UNIT_NAMES[unit]}"),)
        note = "Chấm theo mức Hoàn thành tốt nhiệm vụ, chờ xếp loại chính thức"
        seeder.put(
            "scorecard.submit",
            card_path(unit),
            as_member(unit),
            lines=[
                SelfScored(criterion=code, points=points, evidence=evidence if points else ())
                for code, points in lines.items()
            ],
            notes=[LineNote(criterion="III.1", note=note)] if unit == A else (),
        )


@on("2024-12-10")
def a_missing_card_and_an_inspection(seeder: DemoSeeder) -> None:
    """Open the six reviews, record that G sent nothing, and open an inspection of B."""
    for unit in SUBMITTING_UNITS:
        seeder.put("scorecard.open-review", card_path(unit), HEAD)
    seeder.put(
        "scorecard.miss",
        card_path(G),
        HEAD,
        reason="Hết hạn theo quy chế, đã đôn đốc hai lần, đơn vị không gửi",
    )
    seeder.put(
        "conduct.open-inspection",
        card_path(B),
        INSPECTORATE.actor(),
        code="TT-01",
        body="Thanh tra quận Mẫu",
        signs_of_violation=True,
        document=paper("Quyết định mẫu số 77/QĐ-TTQ ngày 10/12/2024"),
        subject="Thanh tra đột xuất công tác quản lý đất công",
    )


@on("2024-12-11")
def head_scores(seeder: DemoSeeder) -> None:
    """Score the lines that the Head scores; A's reports get 18 instead of 20."""
    for unit in SUBMITTING_UNITS:
        _score(seeder, unit, "HEAD")


@on("2024-12-12")
def standing_body_scores(seeder: DemoSeeder) -> None:
    """Score the lines that the standing body scores, as the units did."""
    for unit in SUBMITTING_UNITS:
        _score(seeder, unit, "STANDING_BODY")


def _score(seeder: DemoSeeder, unit: str, body: str) -> None:
    scores = {**self_scores_of(unit), **(HEAD_SCORES.get(unit, {}) if body == "HEAD" else {})}
    for leaf in STORY_CLUSTER.leaves:
        if leaf.scored_by == body:
            is_lowered = scores[leaf.code] != self_scores_of(unit)[leaf.code]
            seeder.put(
                "scorecard.score",
                card_path(unit),
                HEAD if body == "HEAD" else CLERK.actor(),
                criterion=leaf.code,
                points=scores[leaf.code],
                reason="Hai báo cáo gửi chậm" if is_lowered else None,
            )


@on("2024-12-13")
def adjustments(seeder: DemoSeeder) -> None:
    """Lower A's I.3 because of evidence, apply November's reprimand to it; C lowers itself."""
    seeder.put(
        "scorecard.adjust",
        card_path(A),
        HEAD,
        criterion=OPEN_LAND,
        points="70",
        seen="75",
        reason="Biên bản kiểm tra ghi ba công trình vi phạm trật tự xây dựng chưa xử lý xong",
        documents=(paper("Biên bản kiểm tra mẫu số 09/BB-KT ngày 05/12/2024"),),
        with_deputy=True,
    )
    seeder.put(
        "scorecard.apply-reprimand",
        card_path(A),
        HEAD,
        batch=f"{SEASON}-11",
        document="412",
        criterion="P.1",
        points="-5",
        seen="0",
        with_deputy=True,
    )
    before = self_scores_of(C)["I.6"]
    seeder.put(
        "scorecard.adjust",
        card_path(C),
        HEAD,
        criterion="I.6",
        points=before - Decimal("0.50"),
        seen=before,
        reason="Cụm trưởng rà soát lại số liệu của chính đơn vị mình",
        documents=(paper("Bảng tổng hợp số liệu văn hóa, y tế của UBND phường Mẫu C"),),
    )


@on("2024-12-16")
def reviews_completed(seeder: DemoSeeder) -> None:
    """Complete the review of the six cards."""
    for unit in SUBMITTING_UNITS:
        seeder.put("scorecard.complete-review", card_path(unit), HEAD, with_deputy=unit != C)


@on("2024-12-18")
def notice(seeder: DemoSeeder) -> None:
    """Announce the results six days before the conference of 24/12: on time (B.II.2)."""
    seeder.put(
        "cluster.notify-results",
        CLUSTER_PATH,
        HEAD,
        units=SUBMITTING_UNITS,
        addressees=addressees(STORY_CLUSTER),
        document=paper("Thông báo mẫu số 06/TB-CTĐ ngày 18/12/2024"),
    )
