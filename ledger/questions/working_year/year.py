"""Query: what a cluster adopted, registered and reported in a season, and its meetings.

Each entry is an event with its position. Entries that were replaced or declared entered in
error stay in the list and are marked. A meeting also lists what the regulation requires but
nobody recorded, and the events that resulted from it.

A class named `…Told` is a view for a query's result: `MeetingTold` is a meeting as shown to
the reader. The "standing body" is the council's secretariat. A `DelegateKind` is a kind of delegate
that a unit sends to a meeting. "Models" are model practices that units share.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.meeting import (
    AttendanceDetailed,
    Meeting,
    MeetingHeld,
    MeetingKind,
    MeetingProposed,
)
from ledger.aggregates.season import ResultsAggregated, Season
from ledger.aggregates.year import ClusterYear
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, standing
from ledger.ledger import Ledger
from ledger.projections.day_order import day_keys, in_day_order
from ledger.projections.rosters import season_members
from ledger.projections.versions import FactVersions, as_corrected
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    no_cluster,
    unknown_season,
    version_view,
    view_fields,
    voiders,
)
from ledger.rulebook.deadlines import yearly_day
from ledger.rulebook.meeting_requirements import (
    AgendaItem,
    DelegateKind,
    missing_agenda_items,
    observer_clause,
)
from ledger.rulebook.regulation import Regulation


@dataclass(unsafe_hash=True, kw_only=True)
class YearEntry(EventTold):
    """An event of the year; a document says which event took its place, once one did."""

    replaced_by: int | None = None


@dataclass(frozen=True, kw_only=True)
class UnitCameTold:
    """Who of a unit came, as last recorded, and whom the clause asks for besides."""

    unit: str
    came: tuple[DelegateKind, ...] = ()
    # Whether the unit sent the delegates that it had to; None if nobody came or it was not stated.
    right: bool | None = None
    # The kinds of delegate that the regulation requires and that did not come.
    lacking: tuple[DelegateKind, ...] = ()
    position: int


@dataclass(frozen=True, kw_only=True)
class MeetingTold:
    """A meeting of the cluster, as proposed, agreed to, held; its events and what came of it.

    `standing_body_present` says whether the standing body sent somebody, None until the meeting
    was held. `observer` is None until the delegates were recorded; `observer_clause` says by which
    clause the council's member is to come. `untold` are members present of whom no delegates were
    recorded. `attendance_assumed`: the minutes do not say who came, so nobody is listed as
    `present`, and `quorate` is None.
    """

    meeting: str
    kind: str
    kind_name: str
    proposed_for: date | None = None
    agreed_for: date | None = None
    held_on: date | None = None
    ended_on: date | None = None
    quorate: bool | None = None
    members: tuple[str, ...] = ()
    present: tuple[str, ...] = ()
    host: str | None = None
    invited: tuple[str, ...] = ()
    guests: tuple[str, ...] = ()
    standing_body_present: bool | None = None
    observer: bool | None = None
    observer_clause: str | None = None
    delegates: tuple[UnitCameTold, ...] = ()
    untold: tuple[str, ...] = ()
    # The agenda items that were discussed, and the required ones that were not.
    treated: tuple[AgendaItem, ...] = ()
    untreated: tuple[AgendaItem, ...] = ()
    events: tuple[EventTold, ...] = ()
    outcomes: tuple[EventTold, ...] = ()
    attendance_assumed: bool = False


class YearTold(Answer):
    """A cluster's working year in a season, each list in the order of recording."""

    season: str
    cluster: str
    name: str = ""
    self_score_due: date | None = None
    """The last day for self-scores of the season, by the cluster's present rules (quy chế)."""
    # Not a date: the position of the event that set `self_score_due`.
    self_score_due_by: int | None = None
    """The event that adopted those rules."""
    documents: tuple[YearEntry, ...] = ()
    models: tuple[YearEntry, ...] = ()
    opinions: tuple[YearEntry, ...] = ()
    reports: tuple[YearEntry, ...] = ()
    appraisals: tuple[YearEntry, ...] = ()
    activities: tuple[YearEntry, ...] = ()
    reminders: tuple[YearEntry, ...] = ()
    meetings: tuple[MeetingTold, ...] = ()


LISTS: Mapping[str, str] = {
    "year.document-adopted.v1": "documents",
    "year.model-registered.v1": "models",
    "year.model-introduced.v1": "models",
    "year.model-spread.v1": "models",
    "year.opinion-given.v1": "opinions",
    "year.report-submitted.v1": "reports",
    "year.agreed-scores-reported.v1": "reports",
    "season.results-aggregated.v1": "reports",
    "year.achievements-appraised.v1": "appraisals",
    "year.activity-held.v1": "activities",
    "year.reminder-sent.v1": "reminders",
}
"""Maps an event's topic to the field of `YearTold` that lists such events."""


def year(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> YearTold:
    """Return a cluster's year. Raises Unknown if the cluster or season did not exist at `as_of`."""
    cut, moment = ledger.cut(as_of, valid_on)
    streams = [
        Season.stream_id(season),
        Cluster.stream_id(cluster),
        ClusterYear.stream_id(season, cluster),
    ]
    of_season, of_cluster, of_year = _histories(ledger, streams, cut).values()
    if not of_season:
        raise unknown_season(ledger, season)
    if not of_cluster:
        raise no_cluster(cluster)
    state = Cluster.folded(streams[1], of_cluster)
    cluster_year = ClusterYear.folded(streams[2], of_year)
    reports = [
        event
        for event in of_season
        if isinstance(event.facts, ResultsAggregated) and cluster in event.facts.clusters
    ]
    due = cluster_year.self_score_due
    season_state = Season.folded(streams[0], of_season)
    rules = ledger.regulations.for_season(season_state, valid_on or ledger.today())
    members = [p.unit for p in season_members(state, season_state, valid_on)]
    outcomes = _outcomes(ledger, season, cluster, members, cut)
    lists = _lists(cluster_year, (*of_year, *reports), {**voiders(of_year), **voiders(of_season)})
    return YearTold(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        cluster=cluster,
        name=state.names.last,
        self_score_due=_in_season(due[0], season_state) if due else None,
        self_score_due_by=due[1] if due else None,
        meetings=meetings_in(ledger.reckoning(cut), season, cluster, outcomes, rules),
        contested=(),
        **lists,
    )


def _in_season(day: date, season: Season) -> date | None:
    """Return the date within the season on which a yearly deadline (day and month) falls."""
    if season.starts_on is None or season.ends_on is None:
        return day
    return yearly_day(day, season.starts_on, season.ends_on)


def _histories(
    ledger: Ledger, streams: Sequence[str], cut: Cut
) -> dict[str, tuple[AnyRecorded, ...]]:
    histories = ledger.journal.histories(streams, cut, whole=True)
    return {stream: (*as_corrected(history),) for stream, history in histories.items()}


def _lists(
    cluster_year: ClusterYear, history: Iterable[AnyRecorded], voided_by: Mapping[int, int]
) -> dict[str, tuple[YearEntry, ...]]:
    """Group events into the list fields of `YearTold`, marking voided and replaced entries."""
    lists: dict[str, list[YearEntry]] = {}
    for recorded in in_day_order(history):
        if (name := LISTS.get(recorded.topic)) is None:
            continue
        paper = cluster_year.papers.get(recorded.position)
        fields = view_fields(recorded, voided_by.get(recorded.position))
        entry = YearEntry(**fields, replaced_by=paper.replaced_by if paper else None)
        lists.setdefault(name, []).append(entry)
    return {name: tuple(entries) for name, entries in lists.items()}


def _outcomes(
    ledger: Ledger, season: str, cluster: str, members: Iterable[str], cut: Cut
) -> dict[str, list[EventTold]]:
    """Return the events that resulted from each meeting, by the meeting's stream."""
    streams = [
        Cluster.stream_id(cluster),
        ClusterYear.stream_id(season, cluster),
        *(f"{kind}/{season}/{unit}" for unit in members for kind in ("scorecard", "award")),
        *ledger.journal.streams(Dispute.stream_prefix(season), cut),
    ]
    by_meeting: dict[str, list[EventTold]] = {}
    for history in ledger.journal.histories(streams, cut, whole=True).values():
        versions = FactVersions(history, ledger.journal)
        for recorded in versions.visible_history():
            facts = recorded.facts.__dict__
            if (meeting := facts.get("meeting")) and not facts.get("after_meeting"):
                by_meeting.setdefault(meeting, []).append(version_view(recorded, versions))
    return by_meeting


def meetings_in(
    reckoning: Reckoning,
    season: str,
    cluster: str,
    outcomes: Mapping[str, list[EventTold]],
    rules: Regulation,
) -> tuple[MeetingTold, ...]:
    """Return the cluster's meetings, in the order in which they were first mentioned."""
    streams = reckoning.streams(Meeting.stream_prefix(season))
    views = []
    for stream, recorded in reckoning.histories(streams, whole=True).items():
        history = as_corrected(recorded)
        kind = _kind(history, cluster)
        if kind is not None:
            meeting = Meeting.folded(stream, history)
            view = _meeting(meeting, kind, history, outcomes.get(stream, ()), rules)
            views.append((in_day_order(history)[0], view))
    keys = day_keys(first for first, _ in views)
    return tuple(view for _, view in sorted(views, key=lambda pair: keys[pair[0].position]))


def _kind(history: Iterable[AnyRecorded], cluster: str) -> MeetingKind | None:
    """Return the kind of a meeting, even a voided one, or None if it is not this cluster's."""
    for recorded in history:
        facts = recorded.facts
        if isinstance(facts, MeetingProposed | MeetingHeld) and facts.cluster == cluster:
            return facts.kind
    return None


def _meeting(
    meeting: Meeting,
    kind: MeetingKind,
    history: Sequence[AnyRecorded],
    outcomes: Iterable[EventTold],
    rules: Regulation,
) -> MeetingTold:
    voided_by = voiders(history)
    is_held = meeting.held_on is not None
    valid_events = standing(history)
    attendances = [r for r in valid_events if isinstance(r.facts, AttendanceDetailed)]
    delegates = {d.unit: d for r in attendances for d in _delegates(r)}
    held_facts = next((r.facts for r in valid_events if isinstance(r.facts, MeetingHeld)), None)
    present = () if meeting.attendance_assumed else meeting.present
    return MeetingTold(
        meeting=meeting.code(2),
        kind=kind.value,
        kind_name=kind.viet,
        proposed_for=meeting.proposed_for,
        agreed_for=meeting.agreed_for,
        held_on=meeting.held_on,
        ended_on=meeting.ended_on,
        quorate=meeting.quorate if is_held and not meeting.attendance_assumed else None,
        members=meeting.members,
        present=present,
        attendance_assumed=meeting.attendance_assumed,
        host=meeting.host,
        invited=meeting.invited,
        guests=held_facts.guests if held_facts else (),
        standing_body_present=held_facts.standing_body_present if held_facts else None,
        observer=any(r.facts.council_observer for r in attendances) if attendances else None,
        observer_clause=observer_clause(kind.value, rules),
        delegates=tuple(delegates.values()),
        untold=tuple(unit for unit in present if unit not in delegates),
        treated=meeting.treated,
        untreated=missing_agenda_items(kind.value, meeting.treated, rules) if is_held else (),
        events=tuple(event_view(r, voided_by.get(r.position)) for r in in_day_order(history)),
        outcomes=tuple(sorted(outcomes, key=lambda event: (event.on, event.order))),
    )


def _delegates(recorded: AnyRecorded) -> Iterable[UnitCameTold]:
    for delegation in recorded.facts.delegates:
        yield UnitCameTold(
            unit=delegation.unit,
            came=delegation.came,
            right=delegation.right,
            lacking=delegation.lacking,
            position=recorded.position,
        )
