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
from typing import Any, NamedTuple, Protocol, cast

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.issued_regulation import REGULATIONS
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
from ledger.kernel.events import AnyRecorded, Event, Recorded, standing, voided
from ledger.kernel.refusals import Unknown
from ledger.kernel.topics import clause_about
from ledger.kernel.values import VIETNAM
from ledger.projections.cluster_result import ClusterResult, result_of
from ledger.projections.rosters import MemberPlace, bearing_on, moved_on, places
from ledger.projections.versions import mistaken
from ledger.questions.answer import no_cluster
from ledger.questions.organising.council_size import CountFault, count_faults
from ledger.rulebook.deadlines import Due, due_in_season
from ledger.rulebook.regulation import SHIPPED, Deadline, Duty, Regulation, regulation

_WITHOUT_CARD = (CardStage.MISSING, CardStage.CLOSED)
_OF_UNITS = ("scorecard", "conduct", "matter", "grade")
_OF_SEASON = ("meeting", "dispute", "party-rating")
_OF_DAYS = (
    Season.stream_prefix(),
    Cluster.stream_prefix(),
    Council.stream_prefix(),
    Meeting.stream_prefix(),
    REGULATIONS,
)


ByClass = dict[str, dict[type, list[Any]]]
"""Events by stream and by the class of their facts."""


class DossierSources(Protocol):
    """What a dossier is read from: stream ids by prefix, and the events of streams, up to a cut."""

    def streams(self, prefix: str) -> Sequence[str]:
        """Return the ids of streams that begin with a prefix, in order."""
        ...

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        """Return the events of streams by stream."""
        ...


class Upto(NamedTuple):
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
    proposed: tuple[Recorded[MeetingProposed], ...]
    agreed: tuple[Recorded[CouncilConcurrenceGiven], ...]
    held: Recorded[MeetingHeld] | None

    @property
    def valid(self) -> Recorded[MeetingHeld] | None:
        """Return how the meeting was held, if it had a quorum (A.I.3); else None."""
        return self.held if self.held and self.held.facts.quorate else None

    @property
    def day(self) -> date | None:
        """Return the day on which the meeting was held, or else the latest planned day."""
        if self.held:
            return self.held.facts.held_on
        word = self.word
        return word.facts.on_day if word else None

    @property
    def word(self) -> AnyRecorded | None:
        """Return the event that gives the day of the meeting."""
        if self.held:
            return self.held
        words: list[AnyRecorded] = [*self.proposed, *self.agreed]
        return max(words, key=lambda r: r.position, default=None)


@dataclass(frozen=True)
class Dossier:
    """The counting events of a cluster's year by stream, and who its members were.

    `seasons` are all those of the council, by code; `elsewhere` the events of the other clusters,
    known only where this one ended within the season.
    """

    season: Season
    seasons: Mapping[str, Season]
    cluster: Cluster
    members: tuple[MemberPlace, ...]
    on: date
    streams: Mapping[str, Sequence[AnyRecorded]]
    elsewhere: Sequence[AnyRecorded] = ()
    void: frozenset[int] = frozenset()
    """The positions of events that were voided as wrong, not merely replaced by a replayed copy."""
    by_class: ByClass = field(default_factory=dict)
    """A cache for `of`: the events of each stream, by their class."""
    by_id: Callable[[str], Regulation] = regulation
    """Finds the regulations that the season adopted."""
    successors: Mapping[str, Regulation] = field(default_factory=dict)
    """What replaces issued regulations, by their ids."""
    kept_from: date | None = None
    """The day from which the council keeps the ledger, if it has said so."""
    opened_on: date = date.min
    """The day on which the council's first event was recorded."""
    with_errors: Mapping[str, Sequence[AnyRecorded]] = field(default_factory=dict)
    """The whole histories of the streams that have void events."""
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
    def knows_from(self) -> date:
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
        return self.by_id(adoption.regulation) if adoption else regulation()

    @cached_property
    def result(self) -> ClusterResult:
        """Return the members' ranking and awards, as the regulation gives them."""
        return result_of(self.code, self.cluster.code(1), self.members, self.rules, self.streams)

    def asked(self, *topics: str) -> str | None:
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
        clause = lead.clause if lead else self.asked("score.notice")
        return clause if self.rules.scoring.review else None

    @property
    def agreement_clause(self) -> str | None:
        """Return the clause by which the cluster meets to agree scores; None: it need not."""
        lead = self.rules.lead("PREPARATORY")
        clause = lead.clause if lead else self.asked("score.agree")
        return clause if self.rules.scoring.agreed else None

    @property
    def self_score_clause(self) -> str | None:
        """Return the clause by which units score themselves; None: they need not."""
        deadline = self.deadline("SELF_SCORE")
        clause = deadline.clause if deadline else self.asked("score.self")
        return clause if self.rules.scoring.self else None

    def due(self, duty: Duty) -> Due | None:
        """Return the due date in the season; None if the season has no such day."""
        return _due(duty, self.starts_on, self.ends_on, self.season.kind == "SCHOOL", self.rules)

    def of[E: Event](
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
    def without_card(self) -> frozenset[str]:
        """Return the units that left, or are recorded as having sent no self-score."""
        streams = {r.stream for r in self.of((SelfScoreMissing, ScorecardClosed), "scorecard")}
        cards = (Scorecard.folded(stream, self.streams[stream]) for stream in streams)
        return frozenset(c.code(2) for c in cards if c.stage in _WITHOUT_CARD)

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
        if quorate := [sitting for sitting in of_kind if sitting.valid]:
            of_kind = quorate
        elif inquorate_orders := [sitting.held.order for sitting in of_kind if sitting.held]:
            coming = [sitting for sitting in of_kind if not sitting.held and sitting.word]
            of_kind = [
                sitting
                for sitting in coming
                if sitting.word and sitting.word.order > max(inquorate_orders)
            ] or of_kind
        return _leading(of_kind)

    @cached_property
    def conference(self) -> Sitting | None:
        """Return the year-end conference, on whose date other due dates depend."""
        return self.sitting(MeetingKind.YEAREND)

    @cached_property
    def agreed_at_conference(self) -> tuple[Recorded[ScoresAgreed], ...]:
        """Return the agreements of cards that the cluster made at a year-end conference."""
        streams = {s.stream for s in self.sittings if s.kind is MeetingKind.YEAREND}
        return tuple(r for r in self.of(ScoresAgreed, "scorecard") if r.facts.meeting in streams)

    @property
    def skipped_preparatory(self) -> bool:
        """Return whether the conference agreed scores in place of a preparatory meeting."""
        met = self.sitting(MeetingKind.PREPARATORY)
        return bool(self.agreed_at_conference) and not (met and met.valid)

    @property
    def unnamed_until(self) -> date | None:
        """Return the last lawful day of the year-end conference while nobody has named its day.

        None: its day is named, or the season has no such conference.
        """
        due = None if self.conference else self.due("YEAREND")
        return due.last if due else None

    def day_of(self, duty: Duty, sitting: Sitting | None) -> date | None:
        """Return the day of a conference from which other due days are counted.

        It is the day it was held on; before that the planned one, but no later than the conference
        itself is due, which also counts where nobody has planned any (A.II.3.1.a, A.II.3.2.a,
        A.II.3.3.a).
        """
        sitting_day = sitting.day if sitting else None
        if sitting and sitting.held:
            return sitting_day
        due = self.due(duty)
        return min((day for day in (sitting_day, due.last if due else None) if day), default=None)

    def _histories_of(self, streams: Sequence[str]) -> Iterator[tuple[str, Sequence[AnyRecorded]]]:
        for name in streams or self._by_kind:
            if "/" in name:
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
    sources: DossierSources,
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
    own_streams = [Season.stream_id(season), Cluster.stream_id(cluster)]
    season_streams = sources.streams(Season.stream_prefix())
    histories = sources.histories(list(dict.fromkeys((*own_streams, *season_streams))))
    season_events, cluster_events = (histories[stream] for stream in own_streams)
    if not season_events:
        raise Unknown(f"không có năm thi đua {season}")
    if not cluster_events:
        raise no_cluster(cluster)
    year = Season.folded(own_streams[0], season_events)
    state = Cluster.folded(own_streams[1], cluster_events)
    members = places(state, year)
    all_seasons = [
        Season.folded(stream, history)
        for stream, history in histories.items()
        if stream in season_streams
    ]
    seasons = _of_council(year, all_seasons)
    has_issued_rules = any(adoption.regulation not in SHIPPED for adoption in year.regulations)
    moved_units = (
        _moved_on(sources, year, cluster) if any(m.left_on for m in members) else frozenset()
    )
    streams = [
        *own_streams,
        ClusterYear.stream_id(season, cluster),
        Guidance.stream_id(season),
        *(Unit.stream_id(m.unit) for m in members),
        *(f"{kind}/{season}/{m.unit}" for m in members for kind in _OF_UNITS),
        *(Award.stream_id(season, m.unit) for m in members if m.unit not in moved_units),
        *sources.streams(CriteriaSet.stream_prefix(season, cluster)),
        *(stream for kind in _OF_SEASON for stream in sources.streams(f"{kind}/{season}/")),
        *_batches(sources.streams(ReprimandBatch.stream_prefix()), year, seasons),
    ]
    has_ended = state.to_day is not None and state.to_day < _day(year.ends_on)
    others = (
        [stream for stream in sources.streams(Cluster.stream_prefix()) if stream != own_streams[1]]
        if has_ended
        else []
    )
    council = Council.stream_id(year.council)
    by_stream = dict(sources.histories([*streams, *others, council]))
    if missing_meetings := _unread_meetings(by_stream, season):
        by_stream |= sources.histories(missing_meetings)
    council_events = by_stream.pop(council, ())
    elsewhere = [event for stream in others for event in standing(by_stream[stream])]
    regulations = regulations or regulations_in(sources)
    texts = sources.histories(sources.streams(REGULATIONS)) if has_issued_rules else {}
    void = {stream: mistaken(history) for stream, history in by_stream.items()}
    return Dossier(
        season=year,
        seasons=seasons,
        cluster=state,
        members=tuple(members),
        on=on,
        streams={
            stream: standing(history)
            for stream, history in by_stream.items()
            if history and stream not in others
        },
        elsewhere=elsewhere,
        void=frozenset().union(*void.values()),
        with_errors={stream: history for stream, history in by_stream.items() if voided(history)},
        by_class={} if by_class is None else by_class,
        by_id=regulations.by_id,
        successors=regulations.successors(texts, year.council),
        kept_from=Council.folded(council, council_events).kept_from,
        opened_on=council_events[0].recorded_at.astimezone(VIETNAM).date()
        if council_events
        else date.min,
    )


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
        _Narrowed(reckoning, cluster), season, cluster, on, regulations=reckoning.regulations
    )
    return replace(year, count_faults=count_faults(reckoning, season))


@reckoned
def meeting_days(reckoning: Reckoning, season: str, cluster: str, on: date) -> Dossier:
    """Return a cheaper, partial dossier that is valid only for meetings and due dates."""
    sources = _Narrowed(reckoning, cluster, _OF_DAYS)
    return dossier(sources, season, cluster, on, regulations=reckoning.regulations)


class _Narrowed(NamedTuple):
    """A dossier source limited to one cluster's streams that have a prefix in `only`."""

    read: Reckoning
    cluster: str
    only: tuple[str, ...] = ("",)

    def streams(self, prefix: str) -> Sequence[str]:
        if not prefix.startswith(self.only):
            return ()
        if prefix.startswith(_OF_SEASON):
            return bearing_on(self.read, self.cluster, prefix)
        return self.read.streams(prefix)

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        own_streams = [stream for stream in streams if stream.startswith(self.only)]
        return dict.fromkeys(streams, ()) | self.read.histories(own_streams)


def regulations_in(sources: DossierSources) -> Regulations:
    """Return a look-up of regulations by id, for those who have sources but no ledger."""
    return Regulations(cast("Journal", sources))  # finding by id needs only `histories`


def _leading(of_kind: Sequence[Sitting]) -> Sitting | None:
    """Return the first of these meetings that was held, or else the one mentioned last."""
    if held_sittings := [s for s in of_kind if s.held]:
        return min(held_sittings, key=lambda s: (s.day or date.max, s.stream))
    return max(of_kind, key=lambda s: s.word.stands_at if s.word else 0, default=None)


def _moved_on(sources: DossierSources, year: Season, cluster: str) -> frozenset[str]:
    """Return the units that left `cluster` for another cluster during the season."""
    histories = sources.histories(sources.streams(Cluster.stream_prefix()))
    clusters = (Cluster.folded(stream, history) for stream, history in histories.items())
    members = {c.code(1): places(c, year) for c in clusters if c.council == year.council}
    return moved_on(members, cluster)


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
