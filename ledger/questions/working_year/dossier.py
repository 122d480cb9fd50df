"""Dossier: the events of one cluster in one season, the input to its calendar and findings.

It has the streams of the season, the cluster, its members, and whatever concerned the cluster
in the season. Batches of reprimands of later seasons are included, because they may contain
documents of this one (R-28). Voided events are left out, and so are the awards of a unit that
moved to another cluster.

A "sitting" is one meeting, and a "cut" is a point in time. References such as A.I.3 are
clauses of the regulation; R-28 is one of the project's rule cards, which interpret them.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cache, cached_property, lru_cache
from typing import Any, NamedTuple, cast

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.issued_regulation import REGULATION_STREAM_PREFIX
from ledger.aggregates.meeting import (
    CouncilConcurrenceGiven,
    Meeting,
    MeetingHeld,
    MeetingKind,
    MeetingProposed,
)
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    CardStage,
    Scorecard,
    ScorecardClosed,
    ScoresAgreed,
    SelfScoreMissing,
)
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.aggregates.year import ClusterYear
from ledger.journal.journal import Cut, Journal
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.journal.regulations import Regulations
from ledger.kernel.events import AnyRecorded, Event, Histories, Recorded, standing, voided
from ledger.kernel.refusals import Unknown
from ledger.kernel.topics import clause_about
from ledger.kernel.values import VIETNAM
from ledger.projections.award_verdicts import AwardJudge
from ledger.projections.cluster_result import (
    ClusterRanking,
    ClusterResult,
    EventSource,
    award_by_date,
    result_from_histories,
)
from ledger.projections.rosters import (
    MemberPlace,
    season_members,
    streams_relevant_to,
    transferred_from,
)
from ledger.projections.versions import mistaken_positions
from ledger.questions.answer import no_cluster
from ledger.questions.organising.council_size import CountFault, count_faults
from ledger.rulebook.deadlines import Due, due_in_season
from ledger.rulebook.regulation import SHIPPED, Deadline, Duty, Regulation, regulation

_WITHOUT_CARD = (CardStage.MISSING, CardStage.CLOSED)
_UNIT_STREAM_KINDS = ("scorecard", "conduct", "matter", "grade")
_SEASON_STREAM_KINDS = ("meeting", "dispute", "party-rating")
_DUE_DATE_PREFIXES = (
    Season.stream_prefix(),
    Cluster.stream_prefix(),
    Council.stream_prefix(),
    Meeting.stream_prefix(),
    REGULATION_STREAM_PREFIX,
)


ByClass = dict[str, dict[type, list[Any]]]
"""Events by stream and by the class of their facts."""


class JournalUpToCut(NamedTuple):
    """The journal up to a cut."""

    journal: Journal
    cut: Cut

    def streams(self, prefix: str) -> Sequence[str]:
        """Return the ids of streams that begin with a prefix, in order."""
        return self.journal.streams(prefix, self.cut)

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        """Return the events of streams by stream, without their erasable parts."""
        return self.journal.histories(streams, self.cut)


@dataclass(frozen=True)
class Sitting:
    """One meeting: what was reported and agreed beforehand, and how it was held."""

    stream: str
    kind: MeetingKind
    proposals: tuple[Recorded[MeetingProposed], ...]
    concurrences: tuple[Recorded[CouncilConcurrenceGiven], ...]
    held_event: Recorded[MeetingHeld] | None

    @property
    def quorate_event(self) -> Recorded[MeetingHeld] | None:
        """Return the meeting's `MeetingHeld` event if it had a quorum (A.I.3); else None."""
        return self.held_event if self.held_event and self.held_event.facts.quorate else None

    @property
    def day(self) -> date | None:
        """Return the day on which the meeting was held, or else the latest planned day."""
        if self.held_event:
            return self.held_event.facts.held_on
        announcement = self.date_event
        return announcement.facts.on_day if announcement else None

    @property
    def date_event(self) -> AnyRecorded | None:
        """Return the event that gives the day of the meeting."""
        if self.held_event:
            return self.held_event
        announcements: list[AnyRecorded] = [*self.proposals, *self.concurrences]
        return max(announcements, key=lambda r: r.position, default=None)


@dataclass(frozen=True)
class Dossier:
    """The valid events of a cluster's year by stream, and who its members were.

    `seasons` are all those of the council, by code. `other_clusters_events` are loaded only if this
    cluster was dissolved within the season.
    """

    season: Season
    seasons: Mapping[str, Season]
    cluster: Cluster
    members: tuple[MemberPlace, ...]
    on: date
    streams: Mapping[str, Sequence[AnyRecorded]]
    other_clusters_events: Sequence[AnyRecorded] = ()
    void: frozenset[int] = frozenset()
    """The positions of events that were voided as wrong, not merely replaced by a replayed copy."""
    by_class: ByClass = field(default_factory=dict)
    """A cache for `events_of`: the events of each stream, by their class."""
    regulation_by_id: Callable[[str], Regulation] = regulation
    """Finds the regulations that the season adopted."""
    successors: Mapping[str, Regulation] = field(default_factory=dict)
    """What replaces issued regulations, by their ids."""
    kept_from: date | None = None
    """The day from which the council keeps the ledger, if it has said so."""
    opened_on: date = date.min
    """The day on which the council's first event was recorded."""
    with_errors: Mapping[str, Sequence[AnyRecorded]] = field(default_factory=dict)
    """The whole histories of the streams that have void events."""
    awards: Mapping[str, Award] = field(default_factory=dict)
    """The members' awards by unit, judged by date; `streams` has them as they are stored."""
    count_faults: Sequence[CountFault] = ()
    """The council's wrong head counts in the whole season; only `cluster_dossier` sets this."""

    @property
    def starts_on(self) -> date:
        """Return the first day of the season."""
        return _day(self.season.starts_on)

    @property
    def ends_on(self) -> date:
        """Return the last day of the season."""
        return _day(self.season.ends_on)

    @property
    def complete_from(self) -> date:
        """Return the day from which a missing record means that something was not done."""
        return self.kept_from or self.opened_on

    @cached_property
    def code(self) -> str:
        """Return the season's code."""
        return self.season.code(1)

    @cached_property
    def rules(self) -> Regulation:
        """Return the season's regulation on the day."""
        adoption = self.season.regulation(self.on)
        return self.regulation_by_id(adoption.regulation) if adoption else regulation()

    @cached_property
    def result(self) -> ClusterResult:
        """Return the members' ranking and awards, as the regulation gives them."""
        by_date = {award.stream: award.past for award in self.awards.values()}
        return result_from_histories(
            self.code, self.cluster.code(1), self.members, self.rules, {**self.streams, **by_date}
        )

    def clause_requiring(self, *topics: str) -> str | None:
        """Return the clause that requires the first required one of `topics`, or None."""
        for topic in topics:
            if self.rules.asks_for(topic):
                return self.rules.cite(clause_about(topic))
        return None

    def deadline(self, duty: Duty) -> Deadline | None:
        """Return the regulation's day of the year for this kind of season; None: it sets none."""
        return self.rules.deadline(duty, school=self.season.kind == "SCHOOL")

    @property
    def notice_clause(self) -> str | None:
        """Return the clause by which reviewed scores are made known; None: they need not be."""
        lead = self.rules.lead("NOTICE")
        clause = lead.clause if lead else self.clause_requiring("score.notice")
        return clause if self.rules.scoring.review else None

    @property
    def agreement_clause(self) -> str | None:
        """Return the clause by which the cluster meets to agree scores; None: it need not."""
        lead = self.rules.lead("PREPARATORY")
        clause = lead.clause if lead else self.clause_requiring("score.agree")
        return clause if self.rules.scoring.agreed else None

    @property
    def self_score_clause(self) -> str | None:
        """Return the clause by which units score themselves; None: they need not."""
        deadline = self.deadline("SELF_SCORE")
        clause = deadline.clause if deadline else self.clause_requiring("score.self")
        return clause if self.rules.scoring.self else None

    def due(self, duty: Duty) -> Due | None:
        """Return the due date in the season; None if the season has no such day."""
        return _due(duty, self.starts_on, self.ends_on, self.season.kind == "SCHOOL", self.rules)

    def events_of[E: Event](
        self, kind: type[E] | tuple[type[E], ...], *streams: str
    ) -> Iterator[Recorded[E]]:
        """Yield the events whose payload has the class `kind`.

        Each of `streams` is a stream id or a kind of stream, such as "award". The default is all.
        """
        for stream, history in self._histories_of(streams):
            by_class = self.by_class.get(stream)
            if by_class is None:
                by_class = self.by_class[stream] = _group_by_class(history)
            groups = [recorded for cls, recorded in by_class.items() if _is_of(cls, kind)]
            if len(groups) == 1:
                yield from groups[0]
            elif groups:  # of several classes: in the order of the stream
                yield from (r for r in history if isinstance(r.facts, kind))

    def members_on(self, day: date) -> tuple[str, ...]:
        """Return the cluster's members on a day of the season, or on its nearest one."""
        return self.cluster.roster(min(max(day, self.starts_on), self.ends_on))

    def is_ours(self, recorded: AnyRecorded) -> bool:
        """Return False only for an event of a disagreement that a non-member raised."""
        if not Dispute.owns(recorded.stream):
            return True
        return recorded.facts.matter.raised_by in self.members_on(recorded.on)

    def head_on(self, day: date) -> str | None:
        """Return the unit that led the season's matters as Head on a day."""
        if day not in self._heads:
            self._heads[day] = self.cluster.holder("HEAD", day, self.code)
        return self._heads[day]

    @cached_property
    def _heads(self) -> dict[date, str | None]:
        return {}

    @cached_property
    def units_without_card(self) -> frozenset[str]:
        """Return the units that left, or are recorded as having sent no self-score."""
        streams = {
            event.stream
            for event in self.events_of((SelfScoreMissing, ScorecardClosed), "scorecard")
        }
        cards = (Scorecard.folded(stream, self.streams[stream]) for stream in streams)
        return frozenset(card.unit for card in cards if card.stage in _WITHOUT_CARD)

    @cached_property
    def sittings(self) -> tuple[Sitting, ...]:
        """Return the cluster's meetings of the season, by code."""
        sittings = []
        for stream, history in self._histories_of(("meeting",)):
            proposals = tuple(r for r in history if isinstance(r.facts, MeetingProposed))
            held_event = next((r for r in history if isinstance(r.facts, MeetingHeld)), None)
            latest = held_event or (proposals[-1] if proposals else None)
            if latest is None or latest.facts.cluster != self.cluster.code(1):
                continue
            concurrences = tuple(r for r in history if isinstance(r.facts, CouncilConcurrenceGiven))
            sittings.append(Sitting(stream, latest.facts.kind, proposals, concurrences, held_event))
        return tuple(sittings)

    def sitting(self, kind: MeetingKind) -> Sitting | None:
        """Return the first meeting of a kind that was held, or else the one mentioned last.

        A meeting without a quorum (A.I.3) is passed over if another had one, or was planned since.
        """
        of_kind = [sitting for sitting in self.sittings if sitting.kind is kind]
        quorate = [sitting for sitting in of_kind if sitting.quorate_event]
        return _main_sitting(quorate or _planned_since_last_held(of_kind) or of_kind)

    @cached_property
    def conference(self) -> Sitting | None:
        """Return the year-end conference, on whose date other due dates depend."""
        return self.sitting(MeetingKind.YEAREND)

    @cached_property
    def agreed_at_conference(self) -> tuple[Recorded[ScoresAgreed], ...]:
        """Return the agreements of cards that the cluster made at a year-end conference."""
        streams = {s.stream for s in self.sittings if s.kind is MeetingKind.YEAREND}
        return tuple(
            agreement
            for agreement in self.events_of(ScoresAgreed, "scorecard")
            if agreement.facts.meeting in streams
        )

    @property
    def skipped_preparatory(self) -> bool:
        """Return whether the conference agreed scores in place of a preparatory meeting."""
        met = self.sitting(MeetingKind.PREPARATORY)
        return bool(self.agreed_at_conference) and not (met and met.quorate_event)

    @property
    def undated_conference_due(self) -> date | None:
        """Return the last lawful day of the year-end conference while nobody has named its day.

        None: its day is named, or the season has no such conference.
        """
        due = None if self.conference else self.due("YEAREND")
        return due.last if due else None

    def conference_day(self, duty: Duty, sitting: Sitting | None) -> date | None:
        """Return the day of a conference from which other due days are counted.

        It is the day it was held on; before that the planned one, but no later than the conference
        itself is due, which also counts where nobody has planned any (A.II.3.1.a, A.II.3.2.a,
        A.II.3.3.a).
        """
        sitting_day = sitting.day if sitting else None
        if sitting and sitting.held_event:
            return sitting_day
        due = self.due(duty)
        due_day = due.last if due else None
        return min(filter(None, (sitting_day, due_day)), default=None)

    def _histories_of(self, streams: Sequence[str]) -> Iterator[tuple[str, Sequence[AnyRecorded]]]:
        for name in streams or self._by_kind:
            if "/" in name:  # a stream id, as opposed to a kind of stream
                yield name, self.streams.get(name, ())
            else:
                yield from self._by_kind.get(name, ())

    @cached_property
    def _by_kind(self) -> Mapping[str, list[tuple[str, Sequence[AnyRecorded]]]]:
        kinds: dict[str, list[tuple[str, Sequence[AnyRecorded]]]] = defaultdict(list)
        for stream, history in self.streams.items():
            kinds[stream.partition("/")[0]].append((stream, history))
        return kinds


@lru_cache(maxsize=1_024)
def _due(duty: Duty, first: date, last: date, school: bool, rules: Regulation) -> Due | None:  # noqa: FBT001
    """Return a duty's due date in a season, cached because all its clusters share it."""
    return due_in_season(duty, first, last, school=school, regulation=rules)


@cache
def _is_of(cls: type, kind: type | tuple[type, ...]) -> bool:
    """Return whether a class is of a kind; for pydantic's classes that is slow to work out."""
    return issubclass(cls, kind)


def _group_by_class(history: Sequence[AnyRecorded]) -> dict[type, list[Any]]:
    by_class: dict[type, list[Any]] = {}
    for recorded in history:
        by_class.setdefault(type(recorded.facts), []).append(recorded)
    return by_class


def dossier(
    sources: EventSource,
    season: str,
    cluster: str,
    on: date,
    by_class: ByClass | None = None,
    *,
    regulations: Regulations | None = None,
) -> Dossier:
    """Return the recorded events of a cluster's year, as of a day.

    Dossiers of one season may share `by_class`, since most of what they look at is the season's.
    Without `regulations`, an issued regulation is read from the same sources.
    Unknown: there is no such season or cluster at the point in time.
    """
    season_stream = Season.stream_id(season)
    cluster_stream = Cluster.stream_id(cluster)
    all_season_streams = sources.streams(Season.stream_prefix())
    first_read = sources.histories(
        list(dict.fromkeys((season_stream, cluster_stream, *all_season_streams)))
    )
    season_events, cluster_events = first_read[season_stream], first_read[cluster_stream]
    if not season_events:
        raise Unknown(f"không có năm thi đua {season}")  # "there is no such season"
    if not cluster_events:
        raise no_cluster(cluster)
    season_state = Season.folded(season_stream, season_events)
    cluster_state = Cluster.folded(cluster_stream, cluster_events)
    members = season_members(cluster_state, season_state)
    all_seasons = [
        Season.folded(stream, history)
        for stream, history in first_read.items()
        if stream in all_season_streams
    ]
    seasons = _of_council(season_state, all_seasons)

    related_streams = _related_streams(sources, season_state, cluster, members, seasons)
    other_clusters = _other_clusters_if_dissolved(sources, season_state, cluster_state)
    council_stream = Council.stream_id(season_state.council)
    streams = [season_stream, cluster_stream, *related_streams, *other_clusters, council_stream]
    by_stream = dict(sources.histories(streams))
    if missing_meetings := _unread_meetings(by_stream, season):
        by_stream |= sources.histories(missing_meetings)
    council_events = by_stream.pop(council_stream, ())
    valid_elsewhere = [event for stream in other_clusters for event in standing(by_stream[stream])]
    regulations = regulations or regulations_in(sources)
    issued_regulations = _issued_regulation_histories(sources, season_state)
    mistaken = [mistaken_positions(history) for history in by_stream.values()]
    opened_on = date.min
    if council_events:
        opened_on = council_events[0].recorded_at.astimezone(VIETNAM).date()
    return Dossier(
        season=season_state,
        seasons=seasons,
        cluster=cluster_state,
        members=tuple(members),
        on=on,
        streams={
            stream: standing(history)
            for stream, history in by_stream.items()
            if history and stream not in other_clusters
        },
        other_clusters_events=valid_elsewhere,
        void=frozenset().union(*mistaken),
        with_errors={stream: history for stream, history in by_stream.items() if voided(history)},
        awards={
            unit: _award_by_date(sources, season, unit, by_stream, regulations)
            for unit, _ in members
            if by_stream.get(Award.stream_id(season, unit))
        },
        by_class={} if by_class is None else by_class,
        regulation_by_id=regulations.by_id,
        successors=regulations.successors(issued_regulations, season_state.council),
        kept_from=Council.folded(council_stream, council_events).kept_from,
        opened_on=opened_on,
    )


def _award_by_date(
    sources: EventSource, season: str, unit: str, histories: Histories, regulations: Regulations
) -> Award:
    if isinstance(sources, _ClusterSources):  # share the result with the other queries
        return award_by_date(sources.reckoning, season, unit)
    ranking = ClusterRanking(sources, season, unit, {**histories})
    history = AwardJudge(season, unit, histories, ranking, regulations.by_id).history()
    return Award.folded(Award.stream_id(season, unit), history)


def _other_clusters_if_dissolved(
    sources: EventSource, season: Season, cluster: Cluster
) -> list[str]:
    """Return the other clusters' streams, which show where a dissolved cluster's units went."""
    if cluster.to_day is None or cluster.to_day >= _day(season.ends_on):
        return []
    all_clusters = sources.streams(Cluster.stream_prefix())
    return [stream for stream in all_clusters if stream != cluster.stream]


def _issued_regulation_histories(
    sources: EventSource, season: Season
) -> Mapping[str, Sequence[AnyRecorded]]:
    """Read the regulations that offices issued, unless the season adopted only built-in ones."""
    if all(adoption.regulation in SHIPPED for adoption in season.regulations):
        return {}
    return sources.histories(sources.streams(REGULATION_STREAM_PREFIX))


def _related_streams(
    sources: EventSource,
    year: Season,
    cluster: str,
    members: Sequence[MemberPlace],
    seasons: Mapping[str, Season],
) -> list[str]:
    """Return the streams of a cluster's year and members, besides the season's and its own."""
    season = year.code(1)
    has_leavers = any(member.left_on for member in members)
    moved_units = _moved_on(sources, year, cluster) if has_leavers else frozenset()
    return [
        ClusterYear.stream_id(season, cluster),
        Guidance.stream_id(season),
        *(Unit.stream_id(m.unit) for m in members),
        *(f"{kind}/{season}/{m.unit}" for m in members for kind in _UNIT_STREAM_KINDS),
        *(Award.stream_id(season, m.unit) for m in members if m.unit not in moved_units),
        *sources.streams(CriteriaSet.stream_prefix(season, cluster)),
        *(
            stream
            for kind in _SEASON_STREAM_KINDS
            for stream in sources.streams(f"{kind}/{season}/")
        ),
        *_batches(sources.streams(ReprimandBatch.stream_prefix()), year, seasons),
    ]


def _unread_meetings(histories: Mapping[str, Sequence[AnyRecorded]], season: str) -> list[str]:
    """Return the streams of the season's meetings that `histories` refer to but do not include.

    The meetings of a unit's former cluster are an example.
    """
    events = (event for history in histories.values() for event in history)
    meetings = {vars(event.facts).get("meeting") or "" for event in events}
    prefix = Meeting.stream_prefix(season)
    return sorted(stream for stream in meetings - histories.keys() if stream.startswith(prefix))


@reckoned
def cluster_dossier(reckoning: Reckoning, season: str, cluster: str, on: date) -> Dossier:
    """Return a cluster's dossier, leaving out the streams that concern only other clusters.

    Raises `Unknown` as `dossier` does.
    """
    year = dossier(
        _ClusterSources(reckoning, cluster), season, cluster, on, regulations=reckoning.regulations
    )
    return replace(year, count_faults=count_faults(reckoning, season))


@reckoned
def meeting_days(reckoning: Reckoning, season: str, cluster: str, on: date) -> Dossier:
    """Return a cheaper, partial dossier that is valid only for meetings and due dates."""
    sources = _ClusterSources(reckoning, cluster, _DUE_DATE_PREFIXES)
    return dossier(sources, season, cluster, on, regulations=reckoning.regulations)


class _ClusterSources(NamedTuple):
    """A dossier source limited to one cluster's streams that have a prefix in `prefixes`."""

    reckoning: Reckoning
    cluster: str
    prefixes: tuple[str, ...] = ("",)  # every stream has the empty prefix

    def streams(self, prefix: str) -> Sequence[str]:
        if not prefix.startswith(self.prefixes):
            return ()
        if prefix.startswith(_SEASON_STREAM_KINDS):
            return streams_relevant_to(self.reckoning, self.cluster, prefix)
        return self.reckoning.streams(prefix)

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        own_streams = [stream for stream in streams if stream.startswith(self.prefixes)]
        return dict.fromkeys(streams, ()) | self.reckoning.histories(own_streams)


def regulations_in(sources: EventSource) -> Regulations:
    """Return a look-up of regulations by id, for those who have sources but no ledger."""
    return Regulations(cast("Journal", sources))  # finding by id needs only `histories`


def _planned_since_last_held(sittings: Sequence[Sitting]) -> list[Sitting]:
    """Return the pending meetings announced after the last one that was held; none if none was."""
    held_orders = [sitting.held_event.order for sitting in sittings if sitting.held_event]
    if not held_orders:
        return []
    pending = (sitting for sitting in sittings if not sitting.held_event)
    return [s for s in pending if s.date_event and s.date_event.order > max(held_orders)]


def _main_sitting(of_kind: Sequence[Sitting]) -> Sitting | None:
    """Return the first of these meetings that was held, or else the one mentioned last."""
    if held_sittings := [s for s in of_kind if s.held_event]:
        return min(held_sittings, key=lambda s: (s.day or date.max, s.stream))
    return max(of_kind, key=lambda s: s.date_event.stands_at if s.date_event else 0, default=None)


def _moved_on(sources: EventSource, year: Season, cluster: str) -> frozenset[str]:
    """Return the units that left `cluster` for another cluster during the season."""
    histories = sources.histories(sources.streams(Cluster.stream_prefix()))
    clusters = (Cluster.folded(stream, history) for stream, history in histories.items())
    members = {c.code(1): season_members(c, year) for c in clusters if c.council == year.council}
    return transferred_from(members, cluster)


def _of_council(year: Season, seasons: Iterable[Season]) -> dict[str, Season]:
    """Return the seasons of the same council, by code."""
    return {s.code(1): s for s in seasons if s.council == year.council and s.starts_on is not None}


def _batches(streams: Iterable[str], year: Season, seasons: Mapping[str, Season]) -> Iterator[str]:
    """Yield the batches that may bring documents of a year; those of earlier years cannot."""
    for stream in streams:
        season = seasons.get(stream.split("/")[1])
        if season is not None and _day(season.ends_on) >= _day(year.starts_on):
            yield stream


def _day(day: date | None) -> date:
    if day is None:
        raise Unknown("năm thi đua chưa mở")
    return day
