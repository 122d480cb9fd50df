"""Demo: the season still in progress (năm đang diễn ra), from its opening to the self-scores.

Each step is a function under `@ago(days)`, dated that many days before the demo is loaded.
No step may precede `opening` or follow `running_end.session`. The later steps are in
`ledger.demo.running_end`.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from decimal import Decimal
from hashlib import sha256

from ledger.acts.scoring.whole_cluster import SentLine
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.meeting import MeetingKind
from ledger.demo.cards import hold, on_cards
from ledger.demo.figures import self_scored, stable_random
from ledger.demo.persons import CLERK, PARTY, SECRETARY, lead, member
from ledger.demo.places import CLUSTERS, COUNCIL, RUNNING, SEASON, STORY, DemoCluster, Member
from ledger.demo.reviews import opening_decisions
from ledger.demo.running_rules import FIRST_DAY_AGO, REGULATION, regulation_text, span, years
from ledger.demo.steps import DemoSeeder, ago, paper
from ledger.demo.story import F, G
from ledger.demo.year import organisation
from ledger.kernel.values import DocumentRef, viet_day

SELF_SCORES_IN = 4
"""In how many days the self-scores are due."""
SCORERS = {"III.1": "VP", "III.2": "TCKH", "III.3": "TTQ", "IV.3": "UBKT"}
"""The lines of the schools that an office scores."""
RAISED_LATE = "PB-04"
_JUST_BELOW = {"PB-12": Decimal("868.50"), RAISED_LATE: Decimal("925.50")}
"""Self-scores that `running_signs` takes over a threshold."""
_ONE_FILE = {
    "PB-06": "Báo cáo mẫu số 41/BC về chuyển đổi số",
    "PB-08": "Kế hoạch mẫu số 63/KH về văn bản điện tử",
}
"""The names under which two offices cite one file, as evidence of the line `_DIGITAL`."""
_DIGITAL, _FILE = "III.3", "Dữ liệu mẫu. Kết quả xử lý văn bản trên môi trường mạng.\n".encode()


def _a_year_on(cluster: DemoCluster) -> DemoCluster:
    """Return a cluster with other totals, and without the unit that has left."""
    members = tuple(
        unit._replace(
            points=_JUST_BELOW.get(
                unit.code, unit.points + Decimal(stable_random(61, unit.code, RUNNING) - 30) / 2
            )
        )
        for unit in cluster.members
        if unit.code != F
    )
    return replace(cluster, members=members)


ALL_NOW = tuple(_a_year_on(cluster) for cluster in (*CLUSTERS, STORY))
AHEAD, OFFICES, *SCHOOLS, DISPUTING = ALL_NOW
"""The clusters by progress: nominated, reviewed, still sending self-scores, and in dispute."""


def only(cluster: DemoCluster, *units: str) -> DemoCluster:
    """Return a cluster with some of its members."""
    return replace(cluster, members=tuple(m for m in cluster.members if m.code in units))


def of_today(seeder: DemoSeeder, citation: str) -> DocumentRef:
    """Return a document that bears the current day."""
    return paper(f"{citation} ngày {viet_day(seeder.on)}")


@ago(FIRST_DAY_AGO)
def opening(seeder: DemoSeeder) -> None:
    """Issue the regulation and open the season, with the leaders and criteria of the first."""
    first, last = span(seeder.loaded_on)
    clerk = CLERK.actor()
    document = of_today(seeder, "Quyết định mẫu số 01/QĐ-UBND")
    text = regulation_text(seeder.loaded_on)
    seeder.put("regulation.issue", "", clerk, text=text, council=COUNCIL, document=document)
    seeder.put(
        "season.open", "", clerk, code=RUNNING, kind="CALENDAR", starts_on=first, ends_on=last,
        name=f"Năm thi đua {years(seeder.loaded_on)} (dữ liệu mẫu)", council=COUNCIL,
        regulation=REGULATION,
    )  # fmt: skip
    for cluster in ALL_NOW:
        for unit, role in ((cluster.head, "HEAD"), (cluster.deputy, "DEPUTY")):
            seeder.put(
                "cluster.assign-leadership", cluster.code, SECRETARY.actor(), unit=unit, role=role,
                from_day=first, to_day=last, season=RUNNING, document=document,
            )  # fmt: skip
        _issue_criteria(seeder, cluster)


def _issue_criteria(seeder: DemoSeeder, cluster: DemoCluster) -> None:
    """Issue a cluster's table of the first season, in which offices now score some lines."""
    (stream,) = seeder.ledger.journal.streams(CriteriaSet.stream_prefix(SEASON, cluster.code))
    scorers = SCORERS if cluster in SCHOOLS else {}
    seeder.put(
        "criteria.issue",
        f"{RUNNING}/{cluster.code}/{stream.rpartition('/')[2]}",
        lead(cluster.head),
        criteria=[
            row.model_copy(update={"scored_by": scorers.get(row.code, row.scored_by)})
            for row in seeder.ledger.journal.history(stream)[0].facts.criteria
        ],
        document=of_today(seeder, f"Bộ tiêu chí mẫu của {cluster.name}"),
    )


@ago(290)
def signing(seeder: DemoSeeder) -> None:
    """Hold the signing conferences, which set the day for self-scores."""
    for cluster in ALL_NOW:
        seeder.put(
            "year.adopt-document",
            f"{RUNNING}/{cluster.code}",
            lead(cluster.head),
            kind="REGULATION",
            meeting=hold(seeder, cluster, MeetingKind.SIGNING),
            document=of_today(seeder, f"Quy chế mẫu của {cluster.name}"),
            self_score_due=seeder.loaded_on + timedelta(SELF_SCORES_IN),
        )


@ago(160)
def midyear(seeder: DemoSeeder) -> None:
    """Hold the mid-year conferences."""
    for cluster in ALL_NOW:
        hold(seeder, cluster, MeetingKind.MIDYEAR)


@ago(24)
def ratings(seeder: DemoSeeder) -> None:
    """Rate the party organisations of the wards and offices; those of the schools are to come."""
    for unit in (m for cluster in (AHEAD, OFFICES, DISPUTING) for m in cluster.members):
        seeder.put(
            "party-rating.record", f"{RUNNING}/{organisation(unit.code)}", PARTY.actor(),
            level=unit.rating or "GOOD", status="OFFICIAL", rated_by="Quận ủy Mẫu",
            rated_by_body="QU", as_of=seeder.on,
            document=of_today(seeder, "Thông báo mẫu số 61-TB/QU"),
        )  # fmt: skip


@ago(22)
def early_self_scores(seeder: DemoSeeder) -> None:
    """Send the self-scores of the wards and offices, but for G's."""
    seeder.ledger.keep_file(_FILE, "text/plain", by=CLERK.actor(), command=seeder.command())
    for cluster in (AHEAD, OFFICES):
        _enter(seeder, cluster, cluster.members)
    for unit in DISPUTING.members:
        if unit.code != G:
            lines = [line.scored for line in _lines(DISPUTING, unit)]
            seeder.put("scorecard.submit", f"{RUNNING}/{unit.code}", member(unit.code), lines=lines)


@ago(3)
def self_scores_of_schools(seeder: DemoSeeder) -> None:
    """Enter the first self-scores of the schools; one Head opens their review for the offices."""
    for cluster, unit_count in zip(SCHOOLS, (8, 5, 3), strict=True):
        _enter(seeder, cluster, cluster.members[:unit_count])
    first = replace(SCHOOLS[0], members=SCHOOLS[0].members[:4])
    on_cards(seeder, "scorecard.open-review", first, lead(first.head), opening_decisions)


def _enter(seeder: DemoSeeder, cluster: DemoCluster, units: Sequence[Member]) -> None:
    """Enter, as the standing body, what units sent on paper."""
    seeder.put(
        "cluster.submit-scores",
        f"{RUNNING}/{cluster.code}",
        CLERK.actor(),
        lines=[line for unit in units for line in _lines(cluster, unit)],
        document=of_today(seeder, f"Bảng tự chấm mẫu của {cluster.name}"),
    )


def _lines(cluster: DemoCluster, unit: Member) -> list[SentLine]:
    lines = self_scored(cluster, unit)
    evidence = {code: (paper(f"Báo cáo tự chấm của {unit.name}"),) for code in lines if lines[code]}
    if unit.code in _ONE_FILE:
        evidence[_DIGITAL] = (paper(_ONE_FILE[unit.code], file=sha256(_FILE).hexdigest()),)
    return [
        SentLine(unit=unit.code, criterion=code, points=points, evidence=evidence.get(code, ()))
        for code, points in lines.items()
    ]
