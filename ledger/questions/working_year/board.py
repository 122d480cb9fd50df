"""Query: a role's to-do board (việc cần làm): its duties, and others' that are overdue.

A duty is something that the regulation requires, such as a self-score by a certain day; the
role that must do it "owes" it. An "act" is the name of the command that fulfils it.
Everything is computed from the clusters' calendars, so nobody has to set a status.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from ledger.aggregates.cluster import Cluster
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment, cut_view, season_at
from ledger.questions.working_year.calendar import cluster_duties, dossiers_in
from ledger.questions.working_year.duties import Duty
from ledger.rulebook.leadership import Leads

BOARD_HORIZON = timedelta(days=45)
"""How far ahead a duty is on the board."""

COMMAND_FOR_DUTY: Mapping[str, str] = {
    "ADOPT": "year.adopt-document",
    "AGREED_REPORT": "year.report-agreed-scores",
    "CONCURRENCE": "meeting.propose",
    "CRITERIA": "criteria.issue",
    "CRITERIA_REPORT": "criteria.report",
    "LEADERSHIP": "cluster.assign-leadership",
    "MIDYEAR": "meeting.hold",
    "MODELS": "year.register-model",
    "NEXT": "cluster.hold-conference",
    "NOTICE": "cluster.notify-results",
    "NOTICE_COUNCIL": "cluster.notify-results",
    "PARTY_RATING": "party-rating.record-units",
    "PLEDGE": "year.adopt-document",
    "PREPARATORY": "cluster.hold-preparatory",
    "REPORT": "year.report",
    "REPRIMANDS": "reprimand.forward",
    "SELF_SCORE": "scorecard.submit",
    "SIGNING": "meeting.hold",
    "VERIFICATION": "cluster.verify-scores",
    "YEAREND": "cluster.hold-conference",
}
"""The command that fulfils a duty, keyed by the duty's code or by its part before the first `_`."""
_OVERDUE_STATES = frozenset({"MISSING", "BEFORE_LEDGER"})
LEADS: Mapping[Role, Leads] = {Role.HEAD: "HEAD", Role.DEPUTY: "DEPUTY"}
_OVERSEEING_ROLES = frozenset({*LEADS, Role.STANDING_BODY})


@dataclass(frozen=True, kw_only=True)
class WorkView:
    """One item on a board: equal duties, merged. `units` are those that they concern.

    `days` is how late they are, and `act` the command that fulfils them. `urges` is the duty's
    code, which a reminder cites. `batch` is the month whose reprimands are to be forwarded.
    `at_latest`: `due` is counted from the last lawful day of a conference that has no date yet.
    `reminded_by` has the last reminder of each duty, and is empty as long as one of them has none.
    `before_ledger`: they were due before the ledger began, so they may have been done.
    """

    name: str
    clause: str | None
    cluster: str | None
    units: tuple[str, ...]
    owed_by: str
    due: date | None
    days: int
    act: str | None
    urges: str
    batch: str | None = None
    at_latest: bool = False
    reminded_by: tuple[int, ...] = ()
    before_ledger: bool = False


@dataclass(frozen=True, kw_only=True)
class UnnamedConference:
    """A cluster that has not named the day of its year-end conference, due by `latest`."""

    cluster: str
    latest: date


class Board(Answer):
    """What a role owes by now or soon, the most urgent first, and what others owe it.

    `on` is the day for which that is worked out. `unnamed` are the conferences whose day should be
    named by now. That is no duty, since no clause asks for it, but other days are counted from it.
    """

    season: str
    on: date
    own: tuple[WorkView, ...]
    others: tuple[WorkView, ...]
    unnamed: tuple[UnnamedConference, ...] = ()


def board(
    ledger: Ledger, season: str, actor: Actor, *, as_of: Moment = None, valid_on: date | None = None
) -> Board:
    """Return a role's board. Raises Unknown if the season did not exist at `as_of`."""
    return boards(ledger, season, [actor], as_of=as_of, valid_on=valid_on)[0]


def boards(
    ledger: Ledger,
    season: str,
    roles: Sequence[Actor],
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    before_ledger: bool = False,
) -> tuple[Board, ...]:
    """Return the board of each role, reading the season once. Raises Unknown like `board`.

    With `before_ledger`, include duties that were due before the ledger came into use.
    """
    on = ledger.day_asked(as_of, valid_on)
    upto, moment = ledger.cut(as_of)
    season_at(ledger, season, upto)
    reckoning = ledger.reckoning(Cut(upto.position, valid_on))
    dossiers = dossiers_in(ledger, reckoning, season, on)
    # A dossier holds one cluster's events of the season; `code(1)` is the cluster's code.
    clusters = tuple(dossier.cluster.code(1) for dossier in dossiers)
    conferences = [
        UnnamedConference(cluster=dossier.cluster.code(1), latest=latest)
        for dossier in dossiers
        if dossier.rules.leads
        and (latest := dossier.undated_conference_due)
        and on >= _month_before(latest)
    ]
    present = (
        ledger.reckoning().states(Cluster) if any(actor.role in LEADS for actor in roles) else {}
    )

    def board_of(actor: Actor) -> Board:
        own_clusters = clusters
        if leads := LEADS.get(actor.role):
            own_clusters = tuple(
                code for code in clusters if present[code].holder(leads, on, season) == actor.body
            )
        owes, is_owed = _own_and_overseen_duties(
            reckoning, season, own_clusters, actor, on, before_ledger
        )
        return Board(
            as_of=cut_view(moment), valid_on=valid_on, season=season, on=on,
            own=owes, others=is_owed,
            unnamed=tuple(
                row for row in conferences
                if row.cluster in own_clusters and actor.role in _OVERSEEING_ROLES
            ),
        )  # fmt: skip

    return tuple(map(board_of, roles))


@reckoned
def _own_and_overseen_duties(
    reckoning: Reckoning,
    season: str,
    clusters: tuple[str, ...],
    actor: Actor,
    on: date,
    before_ledger: bool,  # noqa: FBT001
) -> tuple[tuple[WorkView, ...], tuple[WorkView, ...]]:
    """Return a role's own pending duties, and the overdue duties of those it oversees.

    The deputy shares the cluster head's duties.
    """
    own_duties, others = [], []
    for cluster in clusters:
        for duty in cluster_duties(reckoning, season, cluster, on):
            if not _is_near(duty, on) or (duty.state == "BEFORE_LEDGER" and not before_ledger):
                continue
            if _is_owed_by(duty, actor):
                own_duties.append((cluster, duty))
            elif duty.state in _OVERDUE_STATES and actor.role in _OVERSEEING_ROLES:
                others.append((cluster, duty))
    return tuple(_merge_equal_duties(own_duties)), tuple(_merge_equal_duties(others))


def _month_before(day: date) -> date:
    """Return the first day of the month before that of a day."""
    return (day.replace(day=1) - timedelta(days=1)).replace(day=1)


def _is_near(duty: Duty, on: date) -> bool:
    """Return whether a duty is still to be done, and is late or due soon."""
    if duty.done_on is not None:
        return False
    return duty.state in _OVERDUE_STATES or (
        duty.due is not None and on <= duty.last_day <= on + BOARD_HORIZON
    )


def _is_owed_by(duty: Duty, actor: Actor) -> bool:
    """Return whether `actor` must do a duty.

    The deputy shares the head's duties, and a party committee's organisation board does the
    committee's. The secretariat's duties carry the council's code, so only its role is compared.
    """
    if duty.owed.role is Role.HEAD:
        return actor.role in LEADS
    if (duty.owed.role, actor.role) == (Role.PARTY_COMMITTEE, Role.PARTY_ORG_COMMITTEE):
        return True
    is_our_body = actor.role is Role.STANDING_BODY or duty.owed.code in {None, actor.body}
    return duty.owed.role is actor.role and is_our_body


def _merge_equal_duties(duties: Iterable[tuple[str, Duty]]) -> Iterator[WorkView]:
    """Yield equal duties as one, the most overdue first."""
    groups: dict[tuple[object, ...], list[tuple[str, Duty]]] = defaultdict(list)
    for cluster, duty in duties:
        own_cluster = cluster if duty.unit or duty.owed.code else None
        key = duty.name, duty.last_day, duty.owed.role, own_cluster, duty.before_ledger
        groups[key].append((cluster, duty))
    for rows in sorted(groups.values(), key=lambda rows: (rows[0][1].last_day, rows[0][1].name)):
        first = rows[0][1]
        of_cluster = first.unit is not None or first.owed.code is not None
        reminders = [max(duty.reminded_by, default=0) for _, duty in rows]
        yield WorkView(
            name=first.name, clause=first.clause, cluster=rows[0][0] if of_cluster else None,
            units=tuple(dict.fromkeys(d.unit for _, d in rows if d.unit)),
            owed_by=first.owed.role.viet, due=first.due.last if first.due else None,
            days=first.days, act=command_for_duty(first.key), urges=first.code,
            batch=first.part if first.code == "REPRIMANDS" else None, at_latest=first.at_latest,
            reminded_by=tuple(sorted({*reminders})) if all(reminders) else (),
            before_ledger=first.before_ledger,
        )  # fmt: skip


def command_for_duty(duty: str) -> str | None:
    """Return the act that meets a duty of the calendar; None if no act of the ledger does."""
    code, _, unit = duty.partition("/")
    if unit and code.startswith("REPORT_"):
        return "year.report-unit"
    return COMMAND_FOR_DUTY.get(code) or COMMAND_FOR_DUTY.get(code.partition("_")[0])
