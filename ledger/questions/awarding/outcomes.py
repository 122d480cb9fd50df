"""What each unit of a season may get and gets (its outcome), and how each act changed that.

The season is replayed in the order of the journal, so each outcome is the one that was known then:
a later declaration of error is an act like any other. After each act, of whatever kind, the rules
are asked again about the units whose facts it changed, and about their clusters. A correction
in place is one act of whoever made it, with its net effect.
While a layer of a card is incomplete, the last complete one counts, as in the standings.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from itertools import groupby
from math import inf
from operator import attrgetter
from typing import Literal, NamedTuple, cast

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.grade import grade_stream
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import (
    ResultNotified,
    Scorecard,
    ScorecardReturned,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.journal.regulations import Regulations
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.terms import Layer
from ledger.projections.eligibility import (
    DRAFTS,
    FACT,
    NOTHING_KNOWN,
    SEASON_ITSELF,
    KnownFacts,
    case,
)
from ledger.projections.projection import RowBuilder, carry_on, kind_of
from ledger.projections.scores import FIGURE, SCORE, ZERO, CardDraft
from ledger.questions.awarding.entrants import (
    RankedCase,
    entrant_of,
    place_entrants,
    streams_on_places,
    votes_in,
)
from ledger.questions.organising.rosters import places
from ledger.questions.scoring.card_score import NO_SCORE, Score, score_in
from ledger.questions.working_year.dossier import DossierSources, _Narrowed, regulations_in
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.placing import Entrant, Placing, comparable, depends_on_cluster
from ledger.rulebook.regulation import Regulation

BaselineKind = Literal["FIRST_SCORE", "NOTICE", "AGREEMENT"]
_BASELINES: Mapping[type, BaselineKind] = {ResultNotified: "NOTICE", ScoresAgreed: "AGREEMENT"}


class AwardOutcome(NamedTuple):
    """What a unit may get and what it gets; awards are codes, the highest first.

    `open` are the awards that its own case allows if missing facts turn out well, `waiting` those
    of them that need such a fact. `inside` are the awards with a number that its place gives it,
    `tied` those for which it is in an open tie. `grade` is the rules', `graded` the decided one.
    `outside` are the open awards whose number it misses. `left`: no cluster has it any more.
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
    """

    unit: str
    regulations: Mapping[str, Regulation]
    cluster: str = ""
    outcome: AwardOutcome = field(default_factory=AwardOutcome)
    total: Decimal | None = None
    baselines: list[Baseline] = field(default_factory=list)
    steps: list[OutcomeStep] = field(default_factory=list)

    def baseline(self, kind: BaselineKind) -> Baseline | None:
        """Return the first baseline of a kind."""
        return next((one for one in self.baselines if one.kind == kind), None)

    def since(self, baseline: Baseline) -> list[OutcomeStep]:
        """Return the steps after a baseline."""
        return [step for step in self.steps if step.position > baseline.position]

    def causes(self, baseline: Baseline) -> list[OutcomeStep]:
        """Return the steps after a baseline, if they led to another outcome."""
        return [] if baseline.outcome == self.outcome else self.since(baseline)


@reckoned
def cluster_outcomes(
    read: Reckoning,
    season: str,
    cluster: str,
    on: date,
    reviews: bool = True,  # noqa: FBT001, FBT002
) -> Mapping[str, OutcomeHistory]:
    """Return the `outcome_histories` of the units whose last cluster this is."""
    stream = Cluster.stream_id(cluster)
    units = {unit for r in read.histories([stream])[stream] for unit in r.facts.concerns()}
    histories = outcome_histories(
        _Narrowed(read, cluster),
        season,
        on,
        regulations=read.regulations,
        only=units,
        reviews=reviews,
    )
    return {unit: history for unit, history in histories.items() if history.cluster == cluster}


def outcome_histories(
    read: DossierSources,
    season: str,
    on: date,
    *,
    regulations: Regulations | None = None,
    only: Collection[str] | None = None,
    reviews: bool = True,
) -> dict[str, OutcomeHistory]:
    """Return the history of each unit that has had a score, by code.

    `on` is the day whose regulation and members count. With `only`, just the clusters of these
    units are replayed. Without `reviews`, which is quicker, a cluster's history begins just before
    its first notice, agreement or replaced card; the position of FIRST_SCORE then means nothing.
    """
    clusters = read.histories(read.streams(Cluster.stream_prefix()))
    named = {s: {u for r in past for u in r.facts.concerns()} for s, past in clusters.items()}
    wanted = set().union(*(us for us in named.values() if only is None or us & {*only}))
    # A unit that changed its cluster has had rivals in both.
    named = {stream: units for stream, units in named.items() if units & wanted}
    streams = [Season.stream_id(season), Guidance.stream_id(season)]
    streams += read.streams(PartyRating.stream_prefix(season))
    for unit in sorted(set().union(*named.values())):
        streams += (kind.stream_id(season, unit) for kind in (Scorecard, Conduct, Matters, Award))
        streams.append(grade_stream(season, unit))
    histories = {**read.histories(streams), **{stream: clusters[stream] for stream in named}}
    events = sorted((r for past in histories.values() for r in past), key=attrgetter("position"))

    first = next((n for n, r in enumerate(events) if Scorecard.owns(r.stream)), None)
    if first is None:
        return {}
    replay = _Replay(season, on, regulations or regulations_in(read))
    early, later = events[:first], events[first:]
    if not reviews:
        ends = _ends_of_reviews(later, named.values())
        others = min(ends.values(), default=inf)
        end = {
            s: ends.get(s.rpartition("/")[2], others) if Scorecard.owns(s) else others
            for s in histories
        }
        early += (r for r in later if r.position < end[r.stream])
        later = [r for r in later if r.position >= end[r.stream]]
    replay.take(tuple(early))
    # What a command recorded for several bodies is an act of each, unless it is a correction.
    corrections = {r.act for r in later if r.corrects}
    for _, act in groupby(later, lambda r: (r.act, r.act in corrections or r.on_behalf_of)):
        replay.take(tuple(act))
    return {
        unit: history
        for unit, history in sorted(replay.histories.items())
        if unit in wanted and history.cluster and history.baselines
    }


def _ends_of_reviews(
    events: Sequence[AnyRecorded], clusters: Iterable[Collection[str]]
) -> dict[str, float]:
    """Return by unit the position of its cluster's first notice, agreement or replaced card."""
    sent: dict[str, int] = {}
    own: dict[str, int] = {}
    for r in events:
        kind, unit = type(r.facts), r.stream.rpartition("/")[2]
        again = kind is SelfScoreSubmitted and sent.setdefault(unit, r.position) != r.position
        void = kind is EnteredInError and r.facts.position == sent.get(unit)
        if void and r.corrects:
            del sent[unit]
        elif again or void or kind is ScorecardReturned or kind in _BASELINES:
            own.setdefault(unit, r.position)
    ends: dict[str, float] = {}
    for units in clusters:
        end = min((own[unit] for unit in units if unit in own), default=inf)
        ends |= {unit: min(end, ends.get(unit, inf)) for unit in units}
    return ends


def _telling(act: tuple[AnyRecorded, ...]) -> tuple[AnyRecorded, ...]:
    """Return an act's events; of a correction, those that it changed, or else its first."""
    if not any(r.corrects for r in act):
        return act
    return tuple(r for r in act if r.corrects and r.corrects.changes) or act[:1]


@dataclass
class _Unit:
    """What is known of a unit during the replay; `facts` are by stream."""

    score: Score = NO_SCORE
    known: KnownFacts = NOTHING_KNOWN
    lines: Mapping[str, Decimal] = field(default_factory=dict)
    facts: dict[str, tuple[str, int]] = field(default_factory=dict)
    nominated: tuple[str, ...] = ()
    granted: tuple[str, ...] = ()
    stays: dict[str, date | None] = field(default_factory=dict)
    """Its clusters in the season, each with the day on which it left."""
    own: AwardOutcome = field(default_factory=AwardOutcome)
    entry: object = None
    """All that its place depends on, but for its rank."""


class _Replay:
    """A season as it was known after the acts taken so far."""

    def __init__(self, season: str, on: date, regulations: Regulations) -> None:
        self.season, self.on, self.regulations = season, on, regulations
        self.seen: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.drafts: dict[str, RowBuilder] = {}
        self.units: dict[str, _Unit] = defaultdict(_Unit)
        self.entrants: dict[str, Entrant] = {}
        self.placed: dict[str, dict[str, AwardOutcome]] = {}
        self.bases: dict[str, object] = {}
        self.members: dict[str, list[str]] = {}
        self.year = Season(stream=Season.stream_id(season))
        self.rules = regulations.of(self.year, on)
        self.applied: dict[str, Regulation] = {}
        self.numbered: set[str] = set()
        self.histories: dict[str, OutcomeHistory] = {}

    def take(self, act: tuple[AnyRecorded, ...]) -> None:
        """Fold an act's events, and note what it changed for whom."""
        by_stream: dict[str, list[AnyRecorded]] = defaultdict(list)
        for recorded in act:
            by_stream[recorded.stream].append(recorded)
        changed: set[str] = set()
        lines: dict[str, dict[str, Decimal]] = {}
        for stream, new in by_stream.items():
            changed.update(self._fold(stream, new, lines))
        changed.discard(SEASON_ITSELF)
        self.applied[self.rules.id] = self.rules
        returned = {
            r.stream.rpartition("/")[2]
            for r in act
            if type(r.facts) is ScorecardReturned and not r.corrects
        }

        for unit in changed:
            self._judge(unit)
        clusters = {cluster for unit in changed for cluster in self.units[unit].stays}
        rivals = {unit for cluster in clusters for unit in self._place(cluster)}
        first = any(self._is_first_score(unit) for unit in changed)
        for unit in {*changed, *rivals, *lines, *returned}:
            self._note(unit, act, lines.get(unit, {}), first=first, returned=unit in returned)

        for recorded in act:
            kind = _BASELINES.get(type(recorded.facts))
            if kind and (history := self.histories.get(recorded.stream.rpartition("/")[2])):
                if recorded.corrects and history.baseline(kind):
                    continue
                known = history.outcome, history.total
                history.baselines.append(Baseline(kind, act[-1].position, recorded.on, *known))

    def _is_first_score(self, code: str) -> bool:
        history = self.histories.get(code)
        return self.units[code].score.figure is not None and not (history and history.baselines)

    def _note(
        self,
        code: str,
        act: tuple[AnyRecorded, ...],
        lines: Mapping[str, Decimal],
        *,
        first: bool,
        returned: bool,
    ) -> None:
        """Add a step to a unit's history if anything changed, or begin it with the first score.

        `first`: the act gave some unit its first score. A place means nothing while the first
        scores come in, so the history of a unit to which nothing else has happened begins anew.
        """
        if code not in self.histories:
            self.histories[code] = OutcomeHistory(code, self.applied)
        unit, history = self.units[code], self.histories[code]
        total, stays = unit.score.figure, unit.stays
        home = max(stays, key=lambda cluster: (stays[cluster] or date.max, cluster), default="")
        outcome = self.placed.get(home, {}).get(code, unit.own)
        left = not home or bool(stays[home])
        if unit.nominated or unit.granted or left:
            outcome = outcome._replace(nominated=unit.nominated, granted=unit.granted, left=left)
        if lines or returned or (outcome, total) != (history.outcome, history.total):
            untouched = not (lines or history.steps) and all(
                b.kind == "FIRST_SCORE" for b in history.baselines
            )
            corrector = next((r.corrects.by for r in act if r.corrects), None)
            if corrector and total is None and not history.baselines[1:]:
                history.baselines, history.steps = [], []  # the card was another unit's
            elif history.baselines and not (first and untouched):
                late = history.baseline("NOTICE") is not None
                change = history.outcome, outcome, history.total, total
                history.steps.append(OutcomeStep(_telling(act), *change, lines, late, corrector))
            elif total is not None:
                last = act[-1]
                history.baselines = [
                    Baseline("FIRST_SCORE", last.position, last.on, outcome, total)
                ]
        history.outcome, history.total = outcome, total
        history.cluster = home or history.cluster

    # Folding. Each returns the units about which the rules must be asked again.

    def _fold(
        self, stream: str, new: Sequence[AnyRecorded], lines: dict[str, dict[str, Decimal]]
    ) -> Iterable[str]:
        kind, past, code = kind_of(stream), self.seen[stream], stream.rpartition("/")[2]
        if builder := CardDraft if Scorecard.owns(stream) else DRAFTS.get(kind):
            draft = carry_on(self.drafts.get(stream) or builder(stream), past, new)
            draft.finish()
            self.drafts[stream] = draft
        past += new
        if Scorecard.owns(stream):
            return self._card(code, cast("CardDraft", draft), lines)
        if Cluster.owns(stream):
            return self._roster(code)
        if Award.owns(stream):
            award, unit = Award.folded(stream, past), self.units[code]
            unit.nominated = tuple(sorted(filter(award.is_nominated, award.levels)))
            unit.granted = tuple(sorted(filter(award.granted, award.decisions)))
            return [code]
        if Guidance.owns(stream):
            self.numbered = {cluster for cluster, _ in Guidance.folded(stream, past).quotas}
            return [*self.entrants]
        about = {unit: row for (_, unit, _), row in draft.rows[FACT.name].items()}
        for code, row in about.items():
            self.units[code].facts[stream] = row[0], row[1]
        if not Season.owns(stream):
            return about
        self.year = Season.folded(stream, past)
        self.rules = self.regulations.of(self.year, self.year.within(self.on))
        return [*self.entrants, *(u for cluster in [*self.members] for u in self._roster(cluster))]

    def _card(self, code: str, card: CardDraft, lines: dict[str, dict[str, Decimal]]) -> list[str]:
        unit, row = self.units[code], card.rows[SCORE.name].get((self.season, code))
        score, known = NO_SCORE, NOTHING_KNOWN
        if row:
            score = score_in(row)
            # Only whether there is a layer and an event matters, and they change less often.
            layer: Layer | None = "SELF" if row[FIGURE + 1] else None
            at = min(row[-2], 1)
            known = KnownFacts(score.figure, layer, at, 0, (), score.scale, bool(row[ZERO]))
        was, now = unit.lines, card.latest()
        if now != was:
            gained = ((c, now.get(c, Decimal(0)) - was.get(c, 0)) for c in {**was, **now})
            lines[code] = {criterion: points for criterion, points in gained if points}
        same = (known, score.whole_sum) == (unit.known, unit.score.whole_sum)
        unit.score, unit.known, unit.lines = score, known, now
        return [] if same and code in self.entrants and not self.rules.tie_criteria else [code]

    def _roster(self, cluster: str) -> list[str]:
        stream = Cluster.stream_id(cluster)
        state = Cluster.folded(stream, self.seen[stream])
        ours = state.council == self.year.council
        now = dict(places(state, self.year, self.on) if ours else ())
        was = {unit: self.units[unit].stays.pop(cluster) for unit in self.members.get(cluster, ())}
        for unit, left_on in now.items():
            self.units[unit].stays[cluster] = left_on
        self.members[cluster] = [*now]
        return [] if now == was else [*was, *now]

    # Asking the rules

    def _judge(self, code: str) -> None:
        """Work out what a unit's own case gives it."""
        unit, rules = self.units[code], self.rules
        score, facts = unit.score, case(unit.known._replace(facts=[*unit.facts.values()])).facts
        ranked = RankedCase(facts, score.figure, score.ranks_by(rules), score.whole_layer)
        self.entrants[code] = entrant = entrant_of(self.season, code, ranked, self.seen, rules)
        grounds = UnitGrounds(entrant.facts, rules)
        unit.own = _chances(grounds, grounds.grade().highest if rules.grades else None)
        reach = [(grounds.admits(a.code), grounds.at_best(a.code)) for a in rules.awards]
        pointless = entrant._replace(facts=entrant.facts._replace(points=None), ranks_by=None)
        unit.entry = pointless, unit.own, reach

    def _place(self, cluster: str) -> Iterable[str]:
        """Work out what their places give the units of a cluster; return those it was done for.

        Points that change neither the order nor what any unit reaches change no place.
        """
        season, rules = self.season, self.rules
        staying = [u for u in self.members[cluster] if self.units[u].stays[cluster] is None]
        entrants = [self.entrants[unit] for unit in staying]
        figures, _ = comparable({e.unit: (e.ranks_by, e.facts.scale) for e in entrants})
        order = sorted(figures.values())
        guided, *awards = streams_on_places(season, staying)
        basis = (
            [self.units[unit].entry for unit in staying],
            {unit: bisect_left(order, figure) for unit, figure in figures.items()},
            votes_in({stream: self.seen[stream] for stream in awards if self.seen[stream]}),
            len(self.seen[guided]),
            rules.id,
        )
        if basis == self.bases.get(cluster):
            return ()
        self.bases[cluster], self.placed[cluster] = basis, {}
        if cluster not in self.numbered and not depends_on_cluster(rules):
            return staying
        placing = place_entrants(season, cluster, entrants, self.seen, rules)
        filled = placing.awards.items()
        for code in staying:
            grounds, own = placing.grounds[code], self.units[code].own
            if grounds.facts is not self.entrants[code].facts:  # the cluster has set it limits
                own = _chances(grounds, placing.grades[code].highest if rules.grades else None)
            inside = tuple(a for a, p in filled if code in p.inside and p.number is not None)
            tied = tuple(a for a, p in filled if code in p.contending)
            outside = _outside(code, own.open, placing, rules.titles)
            self.placed[cluster][code] = own._replace(inside=inside, tied=tied, outside=outside)
        return staying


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


def _chances(grounds: UnitGrounds, grade: str | None) -> AwardOutcome:
    """Return the awards that are open to a unit, and its grades; without points there are none."""
    rules, facts = grounds.rules, grounds.facts
    if facts.points is None:
        return AwardOutcome(graded=facts.grade)
    sure, possible = set(), set()
    for requested in rules.requestable:
        verdict = grounds.verdict(requested)
        sure.add(verdict.award)
        if verdict.headline == "PENDING":
            possible.add(grounds.at_best(requested)[1])
    codes = tuple(a.code for a in rules.awards if a.code in sure or a.code in possible)
    waiting = tuple(code for code in codes if code not in sure)
    return AwardOutcome(codes, waiting, grade=grade, graded=facts.grade)
