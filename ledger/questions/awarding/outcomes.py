"""What each unit of a season may get and gets (its outcome), and how each act changed that.

The season is replayed in the order of the journal, so each outcome is the one that was known then:
a later declaration of error is an act like any other. After each act, of whatever kind, the
cluster's result is asked again. A correction in place is one act of its maker, with its net effect.
Only a quota paper that is older than the first score counts from the start, whenever it was typed.
While a layer of a card is incomplete, its provisional total counts, as in the standings.
All moments have today's ceilings: else the first nomination would take everybody's place.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from functools import lru_cache
from itertools import groupby, takewhile
from math import inf
from operator import attrgetter, itemgetter, ne
from typing import Literal, NamedTuple, cast

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import AnnualGuidanceIssued, Guidance
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded
from ledger.aggregates.scorecard import (
    ResultNotified,
    ReviewOpened,
    Scorecard,
    ScorecardReturned,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.journal.regulations import Regulations
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, EnteredInError, Histories
from ledger.projections.cluster_result import (
    OF_A_UNIT,
    ClusterResult,
    MemberResult,
    result_of,
)
from ledger.projections.entry_keys import entry_keys
from ledger.projections.projection import carry_on
from ledger.projections.rosters import MemberPlace, bearing_on, places
from ledger.projections.scores import SCORE, CardDraft
from ledger.questions.awarding.award_state import AwardState, award_state, state_outside_clusters
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.unitemised import REST_SUFFIX, Groups, codes_below, inner_first

ActEvents = tuple[AnyRecorded, ...]
BaselineKind = Literal["FIRST_SCORE", "NOTICE", "AGREEMENT"]
_BASELINES: Mapping[type, BaselineKind] = {ResultNotified: "NOTICE", ScoresAgreed: "AGREEMENT"}
_FIGURES = itemgetter("whole_sum", "scale", "zero")


class AwardOutcome(NamedTuple):
    """What a unit may get and what it gets; awards are codes, the highest first.

    `open` are the awards that its own case allows if missing facts turn out well, `waiting` those
    of them that need such a fact. `inside` are the awards with a number that its place gives it,
    `tied` those for which it is in an open tie. `grade` is the rules', `graded` the decided one.
    `outside` are the open awards whose number it misses. `left`: no cluster has it any more.
    Nobody requests Giấy khen, so only lowering makes it `open`; all units compete for its number.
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
    """A unit's outcome and total as they were known after the act that ends at a position."""

    kind: BaselineKind
    position: int
    on: date
    outcome: AwardOutcome
    total: Decimal | None


class OutcomeStep(NamedTuple):
    """An act that changed a unit's outcome, its total or a line of its card, or returned the card.

    `events` may be about another unit. `lines` has the points that this unit gained, by criterion.
    `late`: it came after the unit's first notice, even if that was declared an error.
    """

    events: tuple[AnyRecorded, ...]
    before: AwardOutcome
    after: AwardOutcome
    total_before: Decimal | None
    total_after: Decimal | None
    lines: Mapping[str, Decimal]
    late: bool
    corrector: Actor | None = None

    @property
    def position(self) -> int:
        """The position of its last event."""
        return self.events[-1].position

    @property
    def day(self) -> date:
        """The day of its paper."""
        return max(event.on for event in self.events)

    @property
    def author(self) -> Actor:
        """The body and role whose act it is."""
        return self.corrector or self.events[0].author

    @property
    def moved(self) -> bool:
        """Whether the outcome changed with it; other steps only prepare a change."""
        return self.before != self.after


@dataclass
class OutcomeHistory:
    """A unit's present outcome and total, and the steps to them from its first score.

    `regulations` are all that were applied on the way, by id; they name its awards and grades.
    `counted` are the first positions of the acts whose first scores its own first baseline counts.
    `moments` has what was known at each baseline, by its position. `retyped` is what was known
    after the last correction of its self-score before any review. `compared` has what each
    baseline is computed from; only `compared_outcomes` fills it.
    """

    unit: str
    regulations: Mapping[str, Regulation]
    cluster: str = ""
    outcome: AwardOutcome = field(default_factory=AwardOutcome)
    total: Decimal | None = None
    baselines: list[Baseline] = field(default_factory=list)
    steps: list[OutcomeStep] = field(default_factory=list)
    counted: set[int] = field(default_factory=set)
    moments: dict[int, KnownYear] = field(default_factory=dict, compare=False, repr=False)
    retyped: KnownYear | None = field(default=None, compare=False, repr=False)
    compared: dict[Baseline, KnownYear] = field(default_factory=dict, compare=False, repr=False)

    def baseline(self, kind: BaselineKind) -> Baseline | None:
        """Return the first baseline of a kind."""
        return next((one for one in self.baselines if one.kind == kind), None)

    def since(self, baseline: Baseline) -> list[OutcomeStep]:
        """Return the steps after a baseline."""
        return [step for step in self.steps if step.position > baseline.position]

    def causes(self, baseline: Baseline) -> list[OutcomeStep]:
        """Return the steps after a baseline, if they led to another outcome."""
        return [] if baseline.outcome == self.outcome else self.since(baseline)


@dataclass(frozen=True)
class KnownYear:
    """The results of a cluster, and of those that shared a member with it, by some events.

    `streams` are, by unit, those that bear on its own case. `ceilings` are by cluster; with
    None, each result has those that its own events give it.
    """

    season: str
    on: date
    regulations: Regulations
    streams: Mapping[str, Sequence[str]]
    histories: Histories = field(default_factory=dict)
    units: Mapping[str, MemberResult] = field(default_factory=dict)
    results: Sequence[ClusterResult] = ()
    ceilings: Mapping[str, Mapping[str, int]] | None = field(default_factory=dict)

    def after(self, changed: Histories, cards: Mapping[str, CardDraft] | None = None) -> KnownYear:
        """Return the same with other histories of some streams; untouched members are reused."""
        season, histories = self.season, {**self.histories, **changed}
        stream = Season.stream_id(season)
        guided = Guidance.stream_id(season)
        year = Season.folded(stream, histories[stream])
        rules = self.regulations.of(year, year.within(self.on))
        names = {*changed}
        touched = [
            u for u, own in self.streams.items() if stream in names or not names.isdisjoint(own)
        ]
        own = {s: histories.get(s, ()) for unit in touched for s in (stream, *self.streams[unit])}
        alone = [MemberPlace(unit, None) for unit in touched]
        units = {**self.units, **result_of(season, "", alone, rules, own, cards=cards).units}
        results = self.results
        if any(kind.owns(s) for s in changed for kind in (Season, Cluster, Guidance)):
            guidance = Guidance.folded(guided, histories.get(guided, ()))
            clusters = (Cluster.folded(s, h) for s, h in histories.items() if Cluster.owns(s))
            ceilings = self.ceilings or {}
            results = [
                ClusterResult(
                    cluster=c.code(1), rules=rules, guidance=guidance, units=units,
                    members=places(c, year, self.on), ceilings=ceilings.get(c.code(1), {}),
                )
                for c in clusters
                if c.council == year.council
            ]  # fmt: skip
        results = [
            replace(r, units={u: units[u] for u, _ in r.members})
            if r.units is units or not r.units.keys().isdisjoint(touched)
            else r
            for r in results
        ]
        return replace(self, histories=histories, units=units, results=results)

    def changed_since(self, earlier: KnownYear) -> Collection[str]:
        """Return the units whose outcome or cluster may be another than in an earlier state."""
        rosters = ([(r.cluster, r.members) for r in side.results] for side in (self, earlier))
        if ne(*rosters):
            return self.units
        units = {u for u, member in self.units.items() if member is not earlier.units.get(u)}
        for result, was in zip(self.results, earlier.results, strict=True):
            if result is not was and (result.is_placed or was.is_placed):
                units.update(result.units)
        return units

    def home(self, unit: str) -> ClusterResult | None:
        """Return the result of the cluster in which a unit stays, or else which it left last."""
        homes = (result for result in self.results if unit in result.units)
        return max(homes, key=lambda r: (r.left_on[unit] or date.max, r.cluster), default=None)

    def state(self, unit: str) -> AwardState:
        """Return a unit's award state."""
        home = self.home(unit)
        return award_state(home, unit) if home else state_outside_clusters(self.units[unit])

    def outcome(self, unit: str) -> AwardOutcome:
        """Return what a unit may get and gets."""
        member, home = self.units[unit], self.home(unit)
        award, rules = member.award, member.rules
        stays = home is not None and home.left_on[unit] is None
        if home and stays and home.is_placed:
            home = home.as_asked if self.ceilings is None else home
            own, filled = _chances(home.placing.grounds[unit].facts, rules), home.placing.awards
            grounds, ranks = home.placing.grounds[unit], home.placing.ranks
            unrequested = (
                a.code for a in rules.awards if a.at_discretion and a.code not in own.open
            )
            sought = (*own.open, *filter(grounds.admits, unrequested if unit in ranks else ()))
            own = own._replace(
                inside=tuple(
                    a for a, p in filled.items() if unit in p.inside and p.number is not None
                ),
                tied=tuple(a for a, p in filled.items() if unit in p.contending),
                outside=_outside(unit, sought, home.placing, rules.titles),
            )
        else:
            own = _chances(member.entrant.facts, rules)
        return own._replace(
            nominated=tuple(sorted(filter(award.is_nominated, award.levels))),
            granted=tuple(sorted(member.entrant.facts.holds)),
            left=not stays,
        )


@dataclass(frozen=True)
class ReplayedYear:
    """The histories of a cluster's units, the events and acts behind them, and where those led.

    `start` are the events that count as known before the first of the `acts`. `had_slots`: at some
    moment, a unit's awards could depend on other units.
    """

    histories: Mapping[str, OutcomeHistory]
    events: Histories
    acts: Sequence[ActEvents]
    now: KnownYear = field(compare=False)
    start: ActEvents = ()
    had_slots: bool = False


def cluster_outcomes(
    reckoning: Reckoning,
    season: str,
    cluster: str,
    on: date,
    reviews: bool = True,  # noqa: FBT001, FBT002
) -> Mapping[str, OutcomeHistory]:
    """Return the history of each unit that has had a score, and whose last cluster this is.

    `on` is the day whose regulation and members count. Without `reviews`, the histories begin just
    before the cluster's first notice, agreement or replaced card; the position of FIRST_SCORE then
    means nothing.
    """
    return replayed_year(reckoning, season, cluster, on, reviews).histories


@reckoned
def replayed_year(
    reckoning: Reckoning,
    season: str,
    cluster: str,
    on: date,
    reviews: bool,  # noqa: FBT001
) -> ReplayedYear:
    """Return the same with what it came from."""
    named = dict(_neighbours(reckoning, cluster))
    streams = {
        unit: [kind.stream_id(season, unit) for kind in OF_A_UNIT]
        for units in named.values()
        for unit in units
    }
    ratings = {
        s for c in named for s in bearing_on(reckoning, c, PartyRating.stream_prefix(season))
    }
    for stream, history in reckoning.histories(sorted(ratings)).items():
        for unit in streams.keys() & {unit for r in history for unit in r.facts.concerns()}:
            streams[unit].append(stream)
    shared = Season.stream_id(season), Guidance.stream_id(season), *map(Cluster.stream_id, named)
    stored = reckoning.histories(sorted({*shared}.union(*streams.values())))
    events = sorted((r for past in stored.values() for r in past), key=attrgetter("position"))

    of_cards = [r for r in events if Scorecard.owns(r.stream)]
    known = KnownYear(season, on, reckoning.regulations, streams)
    if awards := {s: past for s, past in stored.items() if past and Award.owns(s)}:
        today = known.after({s: stored[s] for s in shared} | awards).results
        known = replace(known, ceilings={r.cluster: r.as_asked.ceilings for r in today})
    replay = _Replay(known)
    if not of_cards:
        return ReplayedYear({}, {}, (), replay.known)
    begins = of_cards[0].position if reviews else _end_of_reviews(of_cards)
    older = _older_quotas(stored[shared[1]], begins, min(r.on for r in of_cards))
    # The guidance comes first, since a baseline takes its position from the last event.
    start = [r for r in events if r.position < begins or r.position in older]
    start.sort(key=lambda r: not Guidance.owns(r.stream))
    later = [r for r in events if r.position >= begins and r.position not in older]
    # What a command recorded for several bodies is an act of each, unless it is a correction.
    entry_of = entry_keys(events)
    corrections = {entry_of(r) for r in later if r.corrects}
    by_act = groupby(later, lambda r: (entry_of(r), entry_of(r) in corrections or r.on_behalf_of))
    acts = [tuple(act) for _, act in by_act]
    for act in (tuple(start), *acts):
        replay.take(act)
    histories = {u: h for u, h in replay.histories.items() if h.cluster == cluster and h.baselines}
    return ReplayedYear(histories, stored, acts, replay.known, tuple(start), replay.had_slots)


@reckoned
def compared_outcomes(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> Mapping[str, OutcomeHistory]:
    """Return the histories with the baselines against which gains and losses are counted.

    A first party rating only fills in a missing fact, so each baseline counts it, whenever it was
    typed. A self-score that was corrected before any review counts as corrected, unless the unit
    had a place with either figure.
    """
    year = replayed_year(reckoning, season, cluster, on, True)  # noqa: FBT003 — with reviews
    ratings = first_ratings(year.events)
    rated: dict[int, KnownYear] = {}

    def as_rated(
        baseline: Baseline, year_state: KnownYear, unit: str
    ) -> tuple[Baseline, KnownYear]:
        if id(year_state) not in rated:  # Many baselines share one moment.
            missing = {r.stream: (r,) for r in ratings if not year_state.histories.get(r.stream)}
            rated[id(year_state)] = year_state.after(missing) if missing else year_state
        total, then = year_state.units[unit].score.figure, rated[id(year_state)]
        return baseline._replace(outcome=then.outcome(unit), total=total), then

    def compared(history: OutcomeHistory) -> OutcomeHistory:
        unit = history.unit
        first, *later = (as_rated(b, history.moments[b.position], unit) for b in history.baselines)
        if history.retyped and first[0].kind == "FIRST_SCORE":
            retyped = as_rated(first[0], history.retyped, unit)
            if not any(one.outcome.inside or one.outcome.tied for one, _ in (first, retyped)):
                first = retyped
        sides = [first, *later]
        return replace(history, baselines=[one for one, _ in sides], compared=dict(sides))

    return {unit: compared(history) for unit, history in year.histories.items()}


def first_ratings(events: Histories) -> list[AnyRecorded]:
    """Return the party ratings, as first typed, that cover only units with no older rating."""
    firsts, covered = [], set[str]()
    rating_events = (r for s, history in events.items() if PartyRating.owns(s) for r in history)
    typed = (r for r in rating_events if type(r.facts) is PartyRatingRecorded and not r.corrects)
    for rating in sorted(typed, key=attrgetter("on", "order")):
        if covered.isdisjoint(rating.facts.covers):
            firsts.append(rating)
        covered.update(rating.facts.covers)
    return firsts


def _older_quotas(guidance: Sequence[AnyRecorded], begins: float, scored: date) -> set[int]:
    """Return the positions, from `begins` on, of the quota papers dated before the first score.

    A replacement, correction or declaration of error stays an act of its own, as does all after it.
    """

    def is_older(event: AnyRecorded) -> bool:
        is_first = type(event.facts) is AnnualGuidanceIssued and not (
            event.corrects or event.facts.replaces
        )
        return is_first and event.on < scored

    return {r.position for r in takewhile(is_older, (r for r in guidance if r.position >= begins))}


@reckoned
def moves_in_standings(
    reckoning: Reckoning, season: str, cluster: str, on: date
) -> Mapping[str, Sequence[OutcomeStep]]:
    """Return by unit the steps that changed its outcome under the ceilings of their own moment.

    Nothing is returned without slots, or before an award is asked for: the histories then have
    every such step.
    """
    year = replayed_year(reckoning, season, cluster, on, True)  # noqa: FBT003 — with reviews
    if not (year.had_slots and any(past for s, past in year.events.items() if Award.owns(s))):
        return {}
    replay = _Replay(KnownYear(season, on, reckoning.regulations, year.now.streams, ceilings=None))
    for act in (year.start, *year.acts):
        replay.take(act)
    return {unit: [s for s in h.steps if s.moved] for unit, h in replay.histories.items()}


@reckoned
def _neighbours(reckoning: Reckoning, cluster: str) -> tuple[tuple[str, list[str]], ...]:
    """Return a cluster and those in which its units had rivals too, each with its units."""
    named = _ever_named(reckoning)
    own = named.get(cluster, set())
    return tuple((code, sorted(units)) for code, units in named.items() if units & own)


@reckoned
def _ever_named(reckoning: Reckoning) -> Mapping[str, set[str]]:
    return {
        Cluster.part(stream, "cluster"): {unit for r in history for unit in r.facts.concerns()}
        for stream, history in reckoning.below(Cluster.stream_prefix()).items()
    }


def _end_of_reviews(of_cards: Iterable[AnyRecorded]) -> float:
    """Return the position of the first notice, agreement or replaced card."""
    sent: dict[str, int] = {}
    for r in of_cards:
        kind = type(r.facts)
        again = kind is SelfScoreSubmitted and sent.setdefault(r.stream, r.position) != r.position
        void = kind is EnteredInError and r.facts.position == sent.get(r.stream)
        if void and r.corrects:
            del sent[r.stream]
        elif again or void or kind is ScorecardReturned or kind in _BASELINES:
            return r.position
    return inf


def telling_events(act: ActEvents) -> ActEvents:
    """Return an act's own events; of a correction, those that it changed, or else its first."""
    act = tuple(r for r in act if not r.makes_room) or act
    if not any(r.corrects for r in act):
        return act
    return tuple(r for r in act if r.corrects and r.corrects.changes) or act[:1]


class _Replay:
    """The histories of some units after the acts taken so far."""

    def __init__(self, year_state: KnownYear) -> None:
        self.known = year_state
        self.seen: dict[str, ActEvents] = defaultdict(tuple)
        self.cards: dict[str, CardDraft] = {}
        self.figures: dict[str, tuple[dict[str, Decimal], object]] = {}
        self.applied: dict[str, Regulation] = {}
        self.histories = {
            unit: OutcomeHistory(unit, self.applied) for unit in sorted(year_state.streams)
        }
        self.untouched = {*self.histories}
        self.had_slots = False

    def take(self, act: ActEvents) -> None:
        """Note what an act changed for whom."""
        changed: dict[str, ActEvents] = {}
        lines: dict[str, dict[str, Decimal]] = {}
        by_stream = attrgetter("stream")
        for stream, (*new,) in groupby(sorted(act, key=by_stream), by_stream):
            matters = not Scorecard.owns(stream) or self._fold_card(stream, new, lines)
            self.seen[stream] += tuple(new)
            if matters:
                changed[stream] = self.seen[stream]
        earlier = self.known
        if changed:
            self.known = earlier.after(
                self.seen if any(map(Season.owns, changed)) else changed, self.cards
            )
            self.had_slots |= any(result.is_placed for result in self.known.results)

        of_cards = [(Scorecard.part(r.stream, "unit"), r) for r in act if Scorecard.owns(r.stream)]
        returned = {u for u, r in of_cards if type(r.facts) is ScorecardReturned and not r.corrects}
        scored = {u for u, _ in of_cards if self.known.units[u].score.figure is not None}
        new_units = {u for u in scored if not self.histories[u].baselines}
        first = bool(new_units) and lines.keys().isdisjoint(scored - new_units)
        # A place means nothing while the first scores come in, so the history of a unit to which
        # nothing else has happened begins anew.
        anew = self.untouched - {unit for unit in lines if lines[unit]} if first else set()
        noted = {*returned, *lines, *self.known.changed_since(earlier)}
        for unit in sorted(noted):
            self._note(unit, act, lines.get(unit, {}), anew=unit in anew, returned=unit in returned)
        for history in map(self.histories.__getitem__, anew):
            history.counted.add(act[0].position)
            if history.baselines:  # Once the ratings are filled in, this rival may move its place.
                history.moments[history.baselines[0].position] = self.known
        for unit, recorded in of_cards:
            kind, history = _BASELINES.get(type(recorded.facts)), self.histories[unit]
            if kind and not (recorded.corrects and history.baseline(kind)):
                known = history.outcome, history.total
                history.baselines.append(Baseline(kind, act[-1].position, recorded.on, *known))
                history.moments[act[-1].position] = self.known
                noted.add(unit)
        self.untouched -= noted
        self.untouched |= {unit for unit in noted if _is_untouched(self.histories[unit])}

    def _fold_card(
        self, stream: str, new: Sequence[AnyRecorded], lines: dict[str, dict[str, Decimal]]
    ) -> bool:
        """Note the points that a card gained; tell whether that may change the result."""
        was, before = self.figures.get(stream, ({}, None))
        card = self.cards.get(stream) or CardDraft(stream)
        card = cast("CardDraft", carry_on(card, self.seen[stream], new))
        card.finish()
        now = card.latest()
        row = card.rows[SCORE.name].get((card.season, card.unit))
        score = SCORE.by_name(row) if row and card.at else None
        by_lines = any(rules.tie_criteria for rules in self.applied.values())
        ties = now if score and by_lines else None
        figures = score and (_FIGURES(score), not score["layer"], ties)
        self.cards[stream], self.figures[stream] = card, (now, figures)
        if now != was:
            gained = ((c, now.get(c, Decimal(0)) - was.get(c, 0)) for c in {**was, **now})
            lines[card.unit] = moved = {criterion: points for criterion, points in gained if points}
            if not moved.keys() <= card.card.leaves.keys():
                lines[card.unit] = _by_group(card.card.groups, moved)
        return figures != before

    def _note(
        self,
        unit: str,
        act: ActEvents,
        lines: Mapping[str, Decimal],
        *,
        anew: bool,
        returned: bool,
    ) -> None:
        """Add a step to a unit's history if anything changed, or begin it with the first score.

        `anew`: the history begins again, with the state after this act.
        """
        member, history = self.known.units[unit], self.histories[unit]
        outcome, total = self.known.outcome(unit), member.score.figure
        self.applied[member.rules.id] = member.rules
        if lines or returned or (outcome, total) != (history.outcome, history.total):
            corrector = next((r.corrects.by for r in act if r.corrects and not r.makes_room), None)
            if corrector and total is None and not history.baselines[1:]:
                history.baselines, history.steps = [], []  # the card was another unit's
                history.retyped = None
            elif history.baselines and not anew:
                late = history.baseline("NOTICE") is not None
                change = history.outcome, outcome, history.total, total
                history.steps.append(
                    OutcomeStep(telling_events(act), *change, lines, late, corrector)
                )
                card = self.seen.get(Scorecard.stream_id(self.known.season, unit), ())
                kinds = {type(r.facts) for r in card}
                if (
                    lines
                    and total is not None
                    and EnteredInError in kinds
                    and ReviewOpened not in kinds
                ):
                    history.retyped = self.known
            elif total is not None:
                last = act[-1]
                history.baselines = [
                    Baseline("FIRST_SCORE", last.position, last.on, outcome, total)
                ]
                history.moments = {last.position: self.known}
        history.outcome, history.total = outcome, total
        if home := self.known.home(unit):
            history.cluster = home.cluster


def _is_untouched(history: OutcomeHistory) -> bool:
    """Return whether a unit has had nothing but its first score and first party ratings."""
    events = (event for step in history.steps for event in step.events)
    return all(baseline.kind == "FIRST_SCORE" for baseline in history.baselines) and all(
        type(event.facts) is PartyRatingRecorded and event.version == 1 for event in events
    )


def _outside(
    unit: str, awards: Iterable[str], placing: Placing, titles: Collection[str]
) -> tuple[str, ...]:
    """Return those of some awards whose number a unit misses; a higher award makes up for it."""
    missed, has_higher = [], False
    for award in awards:
        filled, is_title = placing.awards[award], award in titles
        if unit in (*filled.inside, *filled.contending):
            has_higher |= not is_title
        elif filled.number is not None and (is_title or not has_higher):
            missed.append(award)
    return tuple(missed)


@lru_cache(maxsize=256)
def _chances(facts: Facts, rules: Regulation) -> AwardOutcome:
    """Return the awards that are open to a unit, and its grades; without points there are none."""
    if facts.points is None:
        return AwardOutcome(graded=facts.grade)
    grounds = UnitGrounds(facts, rules)
    sure, possible = set(), set()
    grade = grounds.grade().highest if rules.grades else None
    for requested in rules.requestable:
        verdict = grounds.verdict(requested)
        sure.add(verdict.award)
        if verdict.headline == "PENDING":
            possible.add(grounds.at_best(requested)[1])
    codes = tuple(a.code for a in rules.awards if a.code in sure or a.code in possible)
    waiting = tuple(code for code in codes if code not in sure)
    return AwardOutcome(codes, waiting, grade=grade, graded=facts.grade)


def _by_group(groups: Groups, gained: Mapping[str, Decimal]) -> dict[str, Decimal]:
    """Return gains with each difference under its group's code.

    A change below a figure that stands only shifts points within that figure, so both are dropped.
    """
    left = {line.removesuffix(REST_SUFFIX): points for line, points in gained.items()}
    for group in sorted(left.keys() & groups.keys(), key=lambda code: inner_first(groups, code)):
        for code in sorted(codes_below(groups, group) & left.keys()):
            _, shifted, _ = sorted((Decimal(0), left[code], -left[group]))
            left[code], left[group] = left[code] - shifted, left[group] + shifted
    return {code: points for code, points in left.items() if points}
