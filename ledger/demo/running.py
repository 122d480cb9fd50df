"""Demo: the season still in progress (năm đang diễn ra), from its opening to the self-scores.

Each step is a function under `@days_ago(days)`, dated that many days before the demo is loaded.
`seeder.put(command, path, actor, **body)` runs a command on that day. The clusters are copies of
those of the demo's first season (`SEASON`). `F` and `G` are two wards of `STORY_CLUSTER`.
No step may precede `opening` or follow `running_end.session`. The later steps are in
`ledger.demo.running_end`.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from decimal import Decimal
from hashlib import sha256

from ledger.acts.scoring.bulk_commands import SentLine
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.meeting import MeetingKind
from ledger.demo.cards import apply_to_cards, hold_meeting
from ledger.demo.invented_scores import invent_self_scores, stable_random
from ledger.demo.persons import CLERK, PARTY, SECRETARY, as_leader, as_member
from ledger.demo.places import (
    CLUSTERS,
    COUNCIL,
    RUNNING_SEASON,
    SEASON,
    STORY_CLUSTER,
    DemoCluster,
    Member,
)
from ledger.demo.reviews import opening_decisions
from ledger.demo.running_rules import FIRST_DAY_AGO, REGULATION, regulation_text, season_span, years
from ledger.demo.steps import DemoSeeder, days_ago, paper
from ledger.demo.story import F, G
from ledger.demo.year import party_organisation_code
from ledger.kernel.values import DocumentRef, viet_day

DAYS_TO_SELF_SCORES = 4
"""In how many days the self-scores are due."""
SCORERS = {"III.1": "VP", "III.2": "TCKH", "III.3": "TTQ", "IV.3": "UBKT"}
"""The office that scores each of these criteria for the schools, by the criterion's code."""
RAISED_LATE = "PB-04"
_JUST_BELOW = {"PB-12": Decimal("868.50"), RAISED_LATE: Decimal("925.50")}
"""Self-scored totals, by unit, that the module `running_signs` later raises over a threshold."""
_SHARED_FILE_NAMES = {
    "PB-06": "Báo cáo mẫu số 41/BC về chuyển đổi số",
    "PB-08": "Kế hoạch mẫu số 63/KH về văn bản điện tử",
}
"""By office: its title for `_SHARED_FILE`. One file under two titles is a planted irregularity."""
_SHARED_FILE = "Dữ liệu mẫu. Kết quả xử lý văn bản trên môi trường mạng.\n".encode()
_SHARED_FILE_CRITERION = "III.3"


def _in_running_season(cluster: DemoCluster) -> DemoCluster:
    """Return a cluster without unit F, which has left, and with its units' totals varied."""
    members = []
    for unit in cluster.members:
        if unit.code != F:
            half_points = stable_random(61, unit.code, RUNNING_SEASON) - 30  # from -30 to 30
            drift = Decimal(half_points) / 2
            members.append(unit._replace(points=_JUST_BELOW.get(unit.code, unit.points + drift)))
    return replace(cluster, members=tuple(members))


RUNNING_CLUSTERS = tuple(_in_running_season(cluster) for cluster in (*CLUSTERS, STORY_CLUSTER))
AHEAD, OFFICES, *SCHOOLS, DISPUTING = RUNNING_CLUSTERS
"""The clusters by progress: nominated, reviewed, still sending self-scores, and in dispute."""


def with_members(cluster: DemoCluster, *units: str) -> DemoCluster:
    """Return a cluster with some of its members."""
    return replace(cluster, members=tuple(m for m in cluster.members if m.code in units))


def document_of_today(seeder: DemoSeeder, citation: str) -> DocumentRef:
    """Return a document that bears the current day."""
    return paper(f"{citation} ngày {viet_day(seeder.on)}")


@days_ago(FIRST_DAY_AGO)
def opening(seeder: DemoSeeder) -> None:
    """Issue the regulation and open the season, with the leaders and criteria of the first."""
    first, last = season_span(seeder.loaded_on)
    clerk = CLERK.actor()
    document = document_of_today(seeder, "Quyết định mẫu số 01/QĐ-UBND")
    text = regulation_text(seeder.loaded_on)
    seeder.put("regulation.issue", "", clerk, text=text, council=COUNCIL, document=document)
    seeder.put(
        "season.open", "", clerk, code=RUNNING_SEASON, kind="CALENDAR", starts_on=first,
        ends_on=last, name=f"Năm thi đua {years(seeder.loaded_on)} (dữ liệu mẫu)", council=COUNCIL,
        regulation=REGULATION,
    )  # fmt: skip
    for cluster in RUNNING_CLUSTERS:
        for unit, role in ((cluster.head, "HEAD"), (cluster.deputy, "DEPUTY")):
            seeder.put(
                "cluster.assign-leadership", cluster.code, SECRETARY.actor(), unit=unit, role=role,
                from_day=first, to_day=last, season=RUNNING_SEASON, document=document,
            )  # fmt: skip
        _issue_criteria(seeder, cluster)


def _issue_criteria(seeder: DemoSeeder, cluster: DemoCluster) -> None:
    """Issue a cluster's table of the first season, in which offices now score some lines."""
    (stream,) = seeder.ledger.journal.streams(CriteriaSet.stream_prefix(SEASON, cluster.code))
    scorers = SCORERS if cluster in SCHOOLS else {}
    _, _, criteria_set_code = stream.rpartition("/")
    first_issue = seeder.ledger.journal.history(stream)[0]
    seeder.put(
        "criteria.issue",
        f"{RUNNING_SEASON}/{cluster.code}/{criteria_set_code}",
        as_leader(cluster.head),
        criteria=[
            row.model_copy(update={"scored_by": scorers.get(row.code, row.scored_by)})
            for row in first_issue.facts.criteria
        ],
        document=document_of_today(seeder, f"Bộ tiêu chí mẫu của {cluster.name}"),
    )


@days_ago(290)
def signing(seeder: DemoSeeder) -> None:
    """Hold the signing conferences, which set the day for self-scores."""
    for cluster in RUNNING_CLUSTERS:
        seeder.put(
            "year.adopt-document",
            f"{RUNNING_SEASON}/{cluster.code}",
            as_leader(cluster.head),
            kind="REGULATION",
            meeting=hold_meeting(seeder, cluster, MeetingKind.SIGNING),
            document=document_of_today(seeder, f"Quy chế mẫu của {cluster.name}"),
            self_score_due=seeder.loaded_on + timedelta(DAYS_TO_SELF_SCORES),
        )


@days_ago(160)
def midyear(seeder: DemoSeeder) -> None:
    """Hold the mid-year conferences."""
    for cluster in RUNNING_CLUSTERS:
        hold_meeting(seeder, cluster, MeetingKind.MIDYEAR)


@days_ago(24)
def ratings(seeder: DemoSeeder) -> None:
    """Rate the party organisations of the wards and offices; those of the schools are to come."""
    for unit in (m for cluster in (AHEAD, OFFICES, DISPUTING) for m in cluster.members):
        seeder.put(
            "party-rating.record", f"{RUNNING_SEASON}/{party_organisation_code(unit.code)}",
            PARTY.actor(), level=unit.rating or "GOOD", status="OFFICIAL", rated_by="Quận ủy Mẫu",
            rated_by_body="QU", as_of=seeder.on,
            document=document_of_today(seeder, "Thông báo mẫu số 61-TB/QU"),
        )  # fmt: skip


@days_ago(22)
def early_self_scores(seeder: DemoSeeder) -> None:
    """Enter two clusters' self-scores from paper; the disputing wards, except G, send their own."""
    seeder.ledger.keep_file(
        _SHARED_FILE, "text/plain", by=CLERK.actor(), command=seeder.next_command_id()
    )
    for cluster in (AHEAD, OFFICES):
        _enter(seeder, cluster, cluster.members)
    for unit in DISPUTING.members:
        if unit.code != G:
            lines = [line.as_self_scored for line in _lines(DISPUTING, unit)]
            seeder.put(
                "scorecard.submit",
                f"{RUNNING_SEASON}/{unit.code}",
                as_member(unit.code),
                lines=lines,
            )


@days_ago(3)
def self_scores_of_schools(seeder: DemoSeeder) -> None:
    """Enter the first self-scores of the schools; one Head opens their review for the offices."""
    for cluster, unit_count in zip(SCHOOLS, (8, 5, 3), strict=True):
        _enter(seeder, cluster, cluster.members[:unit_count])
    four_schools = replace(SCHOOLS[0], members=SCHOOLS[0].members[:4])
    head = as_leader(four_schools.head)
    apply_to_cards(seeder, "scorecard.open-review", four_schools, head, opening_decisions)


def _enter(seeder: DemoSeeder, cluster: DemoCluster, units: Sequence[Member]) -> None:
    """Enter, as the standing body, what units sent on paper."""
    seeder.put(
        "cluster.submit-scores",
        f"{RUNNING_SEASON}/{cluster.code}",
        CLERK.actor(),
        lines=[line for unit in units for line in _lines(cluster, unit)],
        document=document_of_today(seeder, f"Bảng tự chấm mẫu của {cluster.name}"),
    )


def _lines(cluster: DemoCluster, unit: Member) -> list[SentLine]:
    """Invent a unit's self-score: a line per criterion, with evidence wherever it has points."""
    scores = invent_self_scores(cluster, unit)
    report_title = f"Báo cáo tự chấm của {unit.name}"  # the unit's self-scoring report
    evidence = {code: (paper(report_title),) for code, points in scores.items() if points}
    if unit.code in _SHARED_FILE_NAMES:
        shared_paper = paper(_SHARED_FILE_NAMES[unit.code], file=sha256(_SHARED_FILE).hexdigest())
        evidence[_SHARED_FILE_CRITERION] = (shared_paper,)
    return [
        SentLine(unit=unit.code, criterion=code, points=points, evidence=evidence.get(code, ()))
        for code, points in scores.items()
    ]
