"""Replay of a season, to find how each command changed what each unit may get (its outcome).

Events are replayed in the order of their days, and the cluster's result is recomputed after each
"act" (the events of one command; see `outcome_acts`). So each outcome is that of its day, by all
documents known now. A voiding is an act like any other; a correction is one act of the corrector,
with its net effect. An incomplete scorecard counts with its provisional total, as in the standings.

The units of a cluster compete by rank for each award's quota of slots; the `placing` allocates
them. So one unit's new points can change another's outcome. A "baseline" is a moment that later
outcomes are compared with: a unit's first score, the notice of its reviewed points, or their
agreement. "Ceilings" close the slots of awards that nobody requested. Today's apply throughout:
otherwise the first nomination would seem to take every other unit's slot.

A party rating, given to the unit's Party organisation, is a condition for awards. A `Reckoning`
is a read-only view of the journal at a point in time, and `@reckoned` memoises a function of it.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from functools import lru_cache
from operator import attrgetter, itemgetter, ne
from typing import Literal, NamedTuple

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded
from ledger.aggregates.scorecard import (
    ResultNotified,
    ReviewOpened,
    Scorecard,
    ScorecardReturned,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.figures import Figures
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.journal.regulations import Regulations
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, Histories
from ledger.projections.cluster_result import (
    UNIT_AGGREGATES,
    ClusterResult,
    MemberResult,
    result_from_histories,
    with_steps_by_date,
)
from ledger.projections.day_order import DayKey
from ledger.projections.rosters import MemberPlace, season_members, streams_relevant_to
from ledger.projections.scores import SCORE, CardDraft
from ledger.questions.awarding.award_state import AwardState, award_state, state_outside_clusters
from ledger.questions.awarding.outcome_acts import BEGINNING, ActEvents, ReplayAct, acts_by_day
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.unitemised import REST_SUFFIX, Groups, codes_below, inner_first

BaselineKind = Literal["FIRST_SCORE", "NOTICE", "AGREEMENT"]
_BASELINES: Mapping[type, BaselineKind] = {ResultNotified: "NOTICE", ScoresAgreed: "AGREEMENT"}
_FIGURES = itemgetter("whole_sum", "scale", "zero")
"""Gets a scorecard's uncapped total, its full marks, and whether some criterion scored zero."""


class AwardOutcome(NamedTuple):
    """What a unit may get and what it was given; awards are codes, the highest first.

    `open` are the awards for which it is eligible if missing facts turn out well; `waiting` are
    those of them that depend on such a fact. `inside` are the awards with a quota for which its
    rank earns a slot, `tied` those for which it is in an unresolved tie, and `outside` those
    for which it is eligible but ranks too low. `grade` is computed by the rules, `graded` is
    the decided grade. `left` means that it is no longer in any cluster.

    Nobody requests the certificate of merit (Giấy khen), so it is `open` only after a
    downgrade; yet all units compete for its quota.
    """

    open: tuple[str, ...] = ()
    waiting: tuple[str, ...] = ()
    inside: tuple[str, ...] = ()
    tied: tuple[str, ...] = ()
    grade: str | None = None
    graded: str | None = None
    nominated: tuple[str, ...] = ()
    granted: tuple[str, ...] = ()
    outside: tuple[str, ...] = ()
    left: bool = False


class Baseline(NamedTuple):
    """A unit's outcome and total at its first score, a notice or an agreement.

    `position` is that of the command's last event. `when` compares it with steps.
    """

    kind: BaselineKind
    position: int
    on: date
    outcome: AwardOutcome
    total: Decimal | None
    when: DayKey


class OutcomeStep(NamedTuple):
    """A command that changed a unit's outcome or points, or sent its scorecard back.

    `events` may be about another unit. `lines` has the points that this unit gained, by
    criterion. `is_after_notice` means that it came after the unit's first notice, even if that
    notice was voided. `when` sorts it among steps and baselines.
    """

    events: tuple[AnyRecorded, ...]
    before: AwardOutcome
    after: AwardOutcome
    total_before: Decimal | None
    total_after: Decimal | None
    lines: Mapping[str, Decimal]
    is_after_notice: bool
    when: DayKey
    corrector: Actor | None = None

    @property
    def position(self) -> int:
        """The position of its last event."""
        return self.events[-1].position

    @property
    def author(self) -> Actor:
        """The actor responsible: the corrector, or else the author of the first event."""
        return self.corrector or self.events[0].author

    @property
    def changed_outcome(self) -> bool:
        """Whether the outcome changed with it; other steps only prepare a change."""
        return self.before != self.after


@dataclass
class OutcomeHistory:
    """A unit's present outcome and total, and the steps that led there from its first score.

    `regulations` are all that were applied on the way, by id; they name its awards and grades.
    `counted_acts` has the `when` of each command whose first scores, such as a
    rival's, are already included in this unit's first baseline. `snapshots` has the replay's state
    at each baseline, by position. `corrected_snapshot` is the state after the last correction of
    the self-score before any review. `adjusted_snapshots` has the state behind each adjusted
    baseline; only `compared_outcomes` fills it.
    """

    unit: str
    regulations: Mapping[str, Regulation]
    cluster: str = ""
    outcome: AwardOutcome = field(default_factory=AwardOutcome)
    total: Decimal | None = None
    baselines: list[Baseline] = field(default_factory=list)
    steps: list[OutcomeStep] = field(default_factory=list)
    counted_acts: set[DayKey] = field(default_factory=set)
    snapshots: dict[int, SeasonSnapshot] = field(default_factory=dict, compare=False, repr=False)
    corrected_snapshot: SeasonSnapshot | None = field(default=None, compare=False, repr=False)
    adjusted_snapshots: dict[Baseline, SeasonSnapshot] = field(
        default_factory=dict, compare=False, repr=False
    )

    def baseline(self, kind: BaselineKind) -> Baseline | None:
        """Return the first baseline of a kind."""
        return next((baseline for baseline in self.baselines if baseline.kind == kind), None)

    def steps_since(self, baseline: Baseline) -> list[OutcomeStep]:
        """Return the steps after a baseline."""
        return [step for step in self.steps if step.when > baseline.when]

    def causes(self, baseline: Baseline) -> list[OutcomeStep]:
        """Return the steps after a baseline, if they led to another outcome."""
        return [] if baseline.outcome == self.outcome else self.steps_since(baseline)


@dataclass(frozen=True)
class SeasonSnapshot:
    """A snapshot of the replay: the cluster results that the events seen so far give.

    It covers one cluster and those that ever shared a member with it. `streams` has, by unit,
    the streams on which its eligibility depends. `ceilings` are fixed, by cluster; with None,
    each result derives them from the requests made so far.
    """

    season: str
    on: date
    regulations: Regulations
    streams: Mapping[str, Sequence[str]]
    histories: Histories = field(default_factory=dict)
    units: Mapping[str, MemberResult] = field(default_factory=dict)
    results: Sequence[ClusterResult] = ()
    ceilings: Mapping[str, Mapping[str, int]] | None = field(default_factory=dict)

    def with_histories(
        self, updates: Histories, cards: Mapping[str, CardDraft] | None = None
    ) -> SeasonSnapshot:
        """Return a copy with updated histories of some streams; untouched members are reused."""
        season, histories = self.season, {**self.histories, **updates}
        stream = Season.stream_id(season)
        guidance_stream = Guidance.stream_id(season)
        year = Season.folded(stream, histories[stream])
        rules = self.regulations.for_season(year, year.clamp_date(self.on))
        names = {*updates}
        touched_units = [
            unit
            for unit, unit_streams in self.streams.items()
            if stream in names or not names.isdisjoint(unit_streams)
        ]
        unit_histories = {
            key: histories.get(key, ())
            for unit in touched_units
            for key in (stream, *self.streams[unit])
        }
        # Recompute each touched unit by itself, outside any cluster; then the clusters' results.
        alone = [MemberPlace(unit, None) for unit in touched_units]
        units = {
            **self.units,
            **result_from_histories(season, "", alone, rules, unit_histories, cards=cards).units,
        }
        results = self.results
        if any(kind.owns(key) for key in updates for kind in (Season, Cluster, Guidance)):
            # Rules, members or quotas may have changed, so every cluster's result is built anew.
            guidance = Guidance.folded(guidance_stream, histories.get(guidance_stream, ()))
            clusters = (Cluster.folded(key, h) for key, h in histories.items() if Cluster.owns(key))
            ceilings = self.ceilings or {}
            results = [
                ClusterResult(
                    cluster=(code := Cluster.part(cluster.stream, "cluster")),
                    rules=rules, guidance=guidance, units=units,
                    members=season_members(cluster, year, self.on), ceilings=ceilings.get(code, {}),
                )
                for cluster in clusters
                if cluster.council == year.council
            ]  # fmt: skip
        # Give each new or touched result its own members. The others keep their cached placing.
        results = [
            replace(result, units={unit: units[unit] for unit, _ in result.members})
            if result.units is units or not result.units.keys().isdisjoint(touched_units)
            else result
            for result in results
        ]
        return replace(self, histories=histories, units=units, results=results)

    def changed_since(self, earlier: SeasonSnapshot) -> Collection[str]:
        """Return the units whose outcome or cluster may differ from an earlier snapshot."""
        rosters = ([(r.cluster, r.members) for r in side.results] for side in (self, earlier))
        if ne(*rosters):
            return self.units
        units = {u for u, member in self.units.items() if member is not earlier.units.get(u)}
        for result, old_result in zip(self.results, earlier.results, strict=True):
            if result is not old_result and (result.needs_placing or old_result.needs_placing):
                units.update(result.units)
        return units

    def cluster_result_of(self, unit: str) -> ClusterResult | None:
        """Return the result of a unit's current cluster, or else of the one it left last."""
        homes = (result for result in self.results if unit in result.units)
        return max(homes, key=lambda r: (r.left_on[unit] or date.max, r.cluster), default=None)

    def state(self, unit: str) -> AwardState:
        """Return a unit's award state."""
        home = self.cluster_result_of(unit)
        return award_state(home, unit) if home else state_outside_clusters(self.units[unit])

    def outcome(self, unit: str) -> AwardOutcome:
        """Return what a unit may get and gets."""
        member = self.units[unit]
        home = self.cluster_result_of(unit)
        is_member = home is not None and home.left_on[unit] is None
        if home and is_member and home.needs_placing:
            with_ceilings = home.as_requested if self.ceilings is None else home
            chances = _chances_in_placing(unit, with_ceilings.placing, member.rules)
        else:
            chances = _chances(member.entrant.facts, member.rules)
        return chances._replace(
            nominated=tuple(sorted(filter(member.award.is_nominated, member.award.levels))),
            granted=tuple(sorted(member.entrant.facts.holds)),
            left=not is_member,
        )


@dataclass(frozen=True)
class ReplayedYear:
    """The result of replaying a cluster's season: each unit's history, and the final state.

    A unit whose scorecard has no valid points may have a history without baselines.
    `events` are all events by stream, and `acts` the replayed ones grouped by command. `start`
    has all that happened before the first of the `acts`. `had_slots` means that at some
    moment a unit's awards could depend on other units.
    """

    histories: Mapping[str, OutcomeHistory]
    events: Histories
    acts: Sequence[ReplayAct]
    now: SeasonSnapshot = field(compare=False)
    start: ReplayAct = ReplayAct(BEGINNING, ())  # noqa: RUF009 — immutable
    had_slots: bool = False


def cluster_outcomes(
    reckoning: Reckoning,
    season: str,
    cluster: str,
    on: date,
    reviews: bool = True,  # noqa: FBT001, FBT002
) -> Mapping[str, OutcomeHistory]:
    """Return the history of each unit that has had a score, and whose last cluster this is.

    `on` is the day whose regulation and members count. Without `reviews`, only valid events are
    replayed, and the histories begin just before the cluster's first notice, agreement or replaced
    card; the position of FIRST_SCORE then means nothing.
    """
    histories = replayed_year(reckoning, season, cluster, on, reviews).histories
    return {unit: history for unit, history in histories.items() if history.baselines}


@reckoned
def replayed_year(
    reckoning: Reckoning,
    season: str,
    cluster: str,
    on: date,
    reviews: bool,  # noqa: FBT001
) -> ReplayedYear:
    """Replay a cluster's season; return `cluster_outcomes` with the events behind them."""
    neighbours = dict(_neighbours(reckoning, cluster))
    streams = {
        unit: [kind.stream_id(season, unit) for kind in UNIT_AGGREGATES]
        for units in neighbours.values()
        for unit in units
    }
    ratings = {
        stream
        for code in neighbours
        for stream in streams_relevant_to(reckoning, code, PartyRating.stream_prefix(season))
    }
    for stream, history in reckoning.histories(sorted(ratings)).items():
        for unit in streams.keys() & {unit for r in history for unit in r.facts.concerns()}:
            streams[unit].append(stream)
    shared_streams = (
        Season.stream_id(season),
        Guidance.stream_id(season),
        *map(Cluster.stream_id, neighbours),
    )
    all_streams = sorted({*shared_streams}.union(*streams.values()))
    all_histories = with_steps_by_date(reckoning, reckoning.histories(all_streams))

    year_state = SeasonSnapshot(season, on, reckoning.regulations, streams)
    awards = {stream: past for stream, past in all_histories.items() if past and Award.owns(stream)}
    if awards:
        shared_histories = {stream: all_histories[stream] for stream in shared_streams}
        today = year_state.with_histories(shared_histories | awards).results
        year_state = replace(
            year_state, ceilings={r.cluster: r.as_requested.ceilings for r in today}
        )
    replay = _Replay(year_state)
    acts = acts_by_day(all_histories, with_amendments=reviews)
    on_cards = [act for act in acts if any(Scorecard.owns(r.stream) for r in act.added)]
    with_card = {unit for unit in streams if all_histories[Scorecard.stream_id(season, unit)]}
    if not with_card:
        return ReplayedYear({}, {}, (), replay.snapshot)
    begins = next(iter(on_cards), None) if reviews else _end_of_reviews(on_cards)
    count = bisect_left(acts, begins.when, key=attrgetter("when")) if begins else len(acts)
    start, acts = _merge_acts(acts[:count]), acts[count:]
    for act in (start, *acts):
        replay.apply(act)
    histories = {
        unit: history
        for unit, history in replay.histories.items()
        if history.cluster == cluster and unit in with_card
    }
    return ReplayedYear(histories, all_histories, acts, replay.snapshot, start, replay.had_slots)


@reckoned
def compared_outcomes(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> Mapping[str, OutcomeHistory]:
    """Return the histories with baselines adjusted, so that mere data entry is no gain or loss.

    A first party rating only fills in a missing fact, so each baseline includes it, whenever it
    was entered. If a self-score was corrected before any review, the first baseline uses the
    corrected one, unless the unit had a slot, or was tied for one, with either total.
    """
    year = replayed_year(reckoning, season, cluster, on, True)  # noqa: FBT003 — with reviews
    ratings = first_ratings(year.events)
    rated_states: dict[int, SeasonSnapshot] = {}

    def as_rated(
        baseline: Baseline, year_state: SeasonSnapshot, unit: str
    ) -> tuple[Baseline, SeasonSnapshot]:
        if id(year_state) not in rated_states:  # Many baselines share one moment.
            missing = {r.stream: (r,) for r in ratings if r.stream not in year_state.histories}
            rated_states[id(year_state)] = (
                year_state.with_histories(missing) if missing else year_state
            )
        total, rated_state = year_state.units[unit].score.figure, rated_states[id(year_state)]
        return baseline._replace(outcome=rated_state.outcome(unit), total=total), rated_state

    def with_baselines(history: OutcomeHistory) -> OutcomeHistory:
        unit = history.unit
        adjusted_pairs = [
            as_rated(baseline, history.snapshots[baseline.position], unit)
            for baseline in history.baselines
        ]
        first, _ = adjusted_pairs[0]
        if history.corrected_snapshot and first.kind == "FIRST_SCORE":
            correction, correction_state = as_rated(first, history.corrected_snapshot, unit)
            outcomes = (first.outcome, correction.outcome)
            if not any(outcome.inside or outcome.tied for outcome in outcomes):
                adjusted_pairs[0] = correction, correction_state
        baselines = [baseline for baseline, _ in adjusted_pairs]
        return replace(history, baselines=baselines, adjusted_snapshots=dict(adjusted_pairs))

    return {
        unit: with_baselines(history)
        for unit, history in year.histories.items()
        if history.baselines
    }


def first_ratings(events: Histories) -> list[AnyRecorded]:
    """Return the party ratings, as first typed, that cover only units with no older rating."""
    firsts, covered_units = [], set[str]()
    rating_events = (
        event for stream, history in events.items() if PartyRating.owns(stream) for event in history
    )
    originals = (
        event
        for event in rating_events
        if type(event.facts) is PartyRatingRecorded and not event.corrects
    )
    for rating in sorted(originals, key=attrgetter("on", "order")):
        if covered_units.isdisjoint(rating.facts.covers):
            firsts.append(rating)
        covered_units.update(rating.facts.covers)
    return firsts


@reckoned
def moves_in_standings(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> Mapping[str, Sequence[OutcomeStep]]:
    """Return by unit the steps that changed its outcome in the standings as shown at the time.

    This replays the season with each moment's own ceilings rather than today's. The result is
    empty if there are no slots or no award events, since the normal histories then have every
    such step.
    """
    year = replayed_year(reckoning, season, cluster, on, True)  # noqa: FBT003 — with reviews
    if not (year.had_slots and any(past for s, past in year.events.items() if Award.owns(s))):
        return {}
    replay = _Replay(
        SeasonSnapshot(season, on, reckoning.regulations, year.now.streams, ceilings=None)
    )
    for act in (year.start, *year.acts):
        replay.apply(act)
    return {unit: [s for s in h.steps if s.changed_outcome] for unit, h in replay.histories.items()}


@reckoned
def _neighbours(reckoning: Reckoning, cluster: str) -> tuple[tuple[str, list[str]], ...]:
    """Return a cluster and all that ever shared a unit with it, each with its units."""
    units_by_cluster = _units_ever_in_clusters(reckoning)
    own_units = units_by_cluster.get(cluster, set())
    return tuple(
        (code, sorted(units)) for code, units in units_by_cluster.items() if units & own_units
    )


@reckoned
def _units_ever_in_clusters(reckoning: Reckoning) -> Mapping[str, set[str]]:
    """Return by cluster every unit that its events have ever mentioned."""
    return {
        Cluster.part(stream, "cluster"): {unit for r in history for unit in r.facts.concerns()}
        for stream, history in reckoning.below(Cluster.stream_prefix()).items()
    }


def _end_of_reviews(acts: Iterable[ReplayAct]) -> ReplayAct | None:
    """Return the first notice, agreement, return or repeated self-score; None if there is none."""
    sent_cards = set[str]()
    for act in acts:
        for event in act.added:
            kind = type(event.facts)
            is_resent = kind is SelfScoreSubmitted and event.stream in sent_cards
            if is_resent or kind is ScorecardReturned or kind in _BASELINES:
                return act
            if kind is SelfScoreSubmitted:
                sent_cards.add(event.stream)
    return None


def _merge_acts(acts: Sequence[ReplayAct]) -> ReplayAct:
    """Return one act that adds what is valid after all `acts`."""
    valid: dict[int, AnyRecorded] = {}
    for act in acts:
        for event in act.withdrawn:
            valid.pop(event.position, None)
        valid.update((event.position, event) for event in act.added)
    return ReplayAct(acts[-1].when if acts else BEGINNING, (*valid.values(),))


class _Replay:
    """The mutable state of a replay: feed commands to `apply`, then read `histories`."""

    def __init__(self, year_state: SeasonSnapshot) -> None:
        self.snapshot = year_state
        self.events_by_stream: dict[str, ActEvents] = defaultdict(tuple)
        self.cards: dict[str, CardDraft] = {}
        self.figures: dict[str, tuple[dict[str, Decimal], object]] = {}
        self.regulations: dict[str, Regulation] = {}
        self.histories = {
            unit: OutcomeHistory(unit, self.regulations) for unit in sorted(year_state.streams)
        }
        self.untouched = {*self.histories}
        self.had_slots = False
        self.amended_streams = set[str]()

    def apply(self, act: ReplayAct) -> None:
        """Apply one command's events, and add the resulting steps and baselines."""
        earlier = self.snapshot
        lines = self._advance_snapshot(act)

        card_events = [
            (Scorecard.part(event.stream, "unit"), event)
            for event in act.events
            if Scorecard.owns(event.stream)
        ]
        returned_units = {
            unit
            for unit, event in card_events
            if type(event.facts) is ScorecardReturned and not act.corrector
        }
        scored_units = {
            unit for unit, _ in card_events if self.snapshot.units[unit].score.figure is not None
        }
        new_units = {unit for unit in scored_units if not self.histories[unit].baselines}
        is_first_score = bool(new_units) and lines.keys().isdisjoint(scored_units - new_units)
        # A rank means nothing while the first scores come in. So each first score restarts the
        # history of the `untouched` units, which have had only their own first score and ratings.
        restarting_units: set[str] = set()
        if is_first_score:
            restarting_units = self.untouched - {unit for unit in lines if lines[unit]}
        affected_units = {*returned_units, *lines, *self.snapshot.changed_since(earlier)}
        for unit in sorted(affected_units):
            self._update_history(
                unit,
                act,
                lines.get(unit, {}),
                anew=unit in restarting_units,
                is_returned=unit in returned_units,
            )
        for unit in restarting_units:
            self._count_in_first_baseline(self.histories[unit], act)
        for unit, event in card_events:
            if self._add_baseline(self.histories[unit], event, act):
                affected_units.add(unit)
        self.untouched -= affected_units
        self.untouched |= {
            unit for unit in affected_units if self._is_untouched(self.histories[unit])
        }

    def _count_in_first_baseline(self, history: OutcomeHistory, act: ReplayAct) -> None:
        """Treat a command's first scores as known when a unit's own history began."""
        history.counted_acts.add(act.when)
        if history.baselines:  # Once the ratings are filled in, this rival may move its place.
            history.snapshots[history.baselines[0].position] = self.snapshot

    def _add_baseline(self, history: OutcomeHistory, event: AnyRecorded, act: ReplayAct) -> bool:
        """Add a baseline if `event` is a new notice or agreement; return whether it was added."""
        kind = _BASELINES.get(type(event.facts))
        if not kind or (act.corrector and history.baseline(kind)):
            return False
        position = act.events[-1].position
        history.baselines.append(
            Baseline(kind, position, event.on, history.outcome, history.total, act.when)
        )
        history.snapshots[position] = self.snapshot
        return True

    def _advance_snapshot(self, act: ReplayAct) -> dict[str, dict[str, Decimal]]:
        """Fold a command into the snapshot; return the points gained, by unit and criterion."""
        updates: dict[str, ActEvents] = {}
        lines: dict[str, dict[str, Decimal]] = {}
        changes = defaultdict[str, list[AnyRecorded]](list)
        for event in (*act.withdrawn, *act.added):
            changes[event.stream].append(event)
        withdrawn = {event.position for event in act.withdrawn}
        self.amended_streams.update(event.stream for event in act.amendment)
        for stream, changed_events in changes.items():
            earlier = self.events_by_stream[stream]
            valid = [
                event for event in (*earlier, *changed_events) if event.position not in withdrawn
            ]
            self.events_by_stream[stream] = (*sorted(valid, key=attrgetter("order")),)
            if not Scorecard.owns(stream) or self._fold_card(stream, earlier, lines):
                updates[stream] = self.events_by_stream[stream]
        if updates:
            histories = self.events_by_stream if any(map(Season.owns, updates)) else updates
            self.snapshot = self.snapshot.with_histories(histories, self.cards)
            self.had_slots |= any(result.needs_placing for result in self.snapshot.results)
        return lines

    def _fold_card(
        self, stream: str, earlier: ActEvents, lines: dict[str, dict[str, Decimal]]
    ) -> bool:
        """Fold a scorecard that had the `earlier` events; return whether the result may change.

        The points gained by criterion are written to `lines`, under the unit's code.
        """
        old_points, old_figures = self.figures.get(stream, ({}, None))
        events, card = self.events_by_stream[stream], self.cards.get(stream)
        if card is None or events[: len(earlier)] != earlier:
            card, earlier = CardDraft(stream), ()
        card.fold_all(events[len(earlier) :])
        card.finish()
        new_points = card.latest_points()
        row = card.rows[SCORE.name].get((card.season, card.unit))
        score = SCORE.by_name(row) if row and card.last_position else None
        criteria_break_ties = any(rules.tie_criteria for rules in self.regulations.values())
        tie_points = new_points if score and criteria_break_ties else None
        # All that this scorecard contributes to the result; it is only compared, never read.
        figures = score and (_FIGURES(score), not score["layer"], tie_points)
        self.cards[stream] = card
        self.figures[stream] = new_points, figures
        if new_points != old_points:
            lines[card.unit] = _point_changes(card.card, old_points, new_points)
        return figures != old_figures

    def _update_history(
        self,
        unit: str,
        act: ReplayAct,
        lines: Mapping[str, Decimal],
        *,
        anew: bool,
        is_returned: bool,
    ) -> None:
        """Add a step to a unit's history if anything changed, or begin it with the first score.

        `anew`: the history begins again, with the state after this act. A correction that leaves
        the unit without a score, before any notice or agreement, clears the history.
        """
        member, history = self.snapshot.units[unit], self.histories[unit]
        outcome, total = self.snapshot.outcome(unit), member.score.figure
        self.regulations[member.rules.id] = member.rules
        if lines or is_returned or (outcome, total) != (history.outcome, history.total):
            if act.corrector and total is None and not history.baselines[1:]:
                history.baselines, history.steps = [], []  # the card was another unit's
                history.corrected_snapshot = None
            elif history.baselines and not anew:
                is_after_notice = history.baseline("NOTICE") is not None
                step = OutcomeStep(
                    events=act.shown_events, before=history.outcome, after=outcome,
                    total_before=history.total, total_after=total, lines=lines,
                    is_after_notice=is_after_notice, when=act.when, corrector=act.corrector,
                )  # fmt: skip
                history.steps.append(step)
                if lines and total is not None and self._is_corrected_before_review(unit):
                    history.corrected_snapshot = self.snapshot
            elif total is not None:
                last = act.events[-1]
                history.baselines = [
                    Baseline("FIRST_SCORE", last.position, last.on, outcome, total, act.when)
                ]
                history.snapshots = {last.position: self.snapshot}
        history.outcome, history.total = outcome, total
        if home := self.snapshot.cluster_result_of(unit):
            history.cluster = home.cluster

    def _is_corrected_before_review(self, unit: str) -> bool:
        """Return whether a unit's scorecard has an error declaration, and no review so far."""
        stream = Scorecard.stream_id(self.snapshot.season, unit)
        kinds = (type(event.facts) for event in self.events_by_stream.get(stream, ()))
        return stream in self.amended_streams and ReviewOpened not in kinds

    def _is_untouched(self, history: OutcomeHistory) -> bool:
        """Return whether a unit has had nothing but its first score and first party ratings."""
        events = (event for step in history.steps for event in step.events)
        return all(baseline.kind == "FIRST_SCORE" for baseline in history.baselines) and all(
            type(event.facts) is PartyRatingRecorded
            and event.stream not in self.amended_streams
            and event is self.events_by_stream[event.stream][0]
            for event in events
        )


def _point_changes(
    card: Figures, old_points: Mapping[str, Decimal], new_points: Mapping[str, Decimal]
) -> dict[str, Decimal]:
    """Return the points gained or lost by criterion, or by group where a group's points changed."""
    changes = {}
    for code in {**old_points, **new_points}:
        if change := new_points.get(code, Decimal(0)) - old_points.get(code, 0):
            changes[code] = change
    return changes if changes.keys() <= card.leaves.keys() else _by_group(card.groups, changes)


def _chances_in_placing(unit: str, placing: Placing, rules: Regulation) -> AwardOutcome:
    """Return `_chances`, with the quotas that the unit is inside, tied for or outside."""
    grounds = placing.grounds[unit]
    chances = _chances(grounds.facts, rules)
    sought_awards = [*chances.open]
    if unit in placing.ranks:  # A ranked unit also competes for awards that nobody requests.
        discretionary = (rule.code for rule in rules.awards if rule.at_discretion)
        further_awards = (code for code in discretionary if code not in chances.open)
        sought_awards += filter(grounds.qualifies_for, further_awards)
    awards = placing.awards.items()
    return chances._replace(
        inside=tuple(
            code for code, slots in awards if unit in slots.inside and slots.number is not None
        ),
        tied=tuple(code for code, slots in awards if unit in slots.contending),
        outside=_missed_quotas(unit, sought_awards, placing, rules.titles),
    )


def _missed_quotas(
    unit: str, awards: Iterable[str], placing: Placing, titles: Collection[str]
) -> tuple[str, ...]:
    """Return those of `awards` whose quota a unit misses.

    A slot or an open tie for a higher award hides the lower awards, but never a title.
    """
    missed_awards, has_higher = [], False
    for award in awards:
        slots, is_title = placing.awards[award], award in titles
        if unit in (*slots.inside, *slots.contending):
            has_higher |= not is_title
        elif slots.number is not None and (is_title or not has_higher):
            missed_awards.append(award)
    return tuple(missed_awards)


@lru_cache(maxsize=256)
def _chances(facts: Facts, rules: Regulation) -> AwardOutcome:
    """Return the awards for which a unit is eligible, and its grades; no awards without points."""
    if facts.points is None:
        return AwardOutcome(graded=facts.grade)
    grounds = UnitGrounds(facts, rules)
    sure, possible = set(), set()
    grade = grounds.grade().highest if rules.grades else None
    for level in rules.requestable:
        verdict = grounds.verdict(level)
        sure.add(verdict.award)
        if verdict.headline == "PENDING":
            _, best_award = grounds.at_best(level)  # if the missing facts turn out well
            possible.add(best_award)
    codes = tuple(a.code for a in rules.awards if a.code in sure or a.code in possible)
    waiting = tuple(code for code in codes if code not in sure)
    return AwardOutcome(codes, waiting, grade=grade, graded=facts.grade)


def _by_group(groups: Groups, gains: Mapping[str, Decimal]) -> dict[str, Decimal]:
    """Return point changes by criterion or group, netting out shifts within a group.

    If a group's stated points stay the same while a criterion in it changes, the group's
    remainder changes by the opposite amount. The two cancel, so both are dropped.
    """
    left = {line.removesuffix(REST_SUFFIX): points for line, points in gains.items()}
    for group in sorted(left.keys() & groups.keys(), key=lambda code: inner_first(groups, code)):
        for code in sorted(codes_below(groups, group) & left.keys()):
            # The median is the amount that cancels: zero unless the two have opposite signs.
            _, shift, _ = sorted((Decimal(0), left[code], -left[group]))
            left[code], left[group] = left[code] - shift, left[group] + shift
    return {code: points for code, points in left.items() if points}
