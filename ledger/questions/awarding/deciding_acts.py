"""What counts as a change of a unit's outcome, and the acts without which it would not be.

They are found by supposition. Without an act, all other events stay as they were recorded. A
criterion that it scored counts as scored with the points that it had: otherwise the review would
be incomplete without any one scorer, and each of them would decide.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import cache, lru_cache, partial
from itertools import chain, combinations, filterfalse, islice
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ReviewCompleted,
    ReviewOpened,
    ScoresAgreed,
    ScoreVerified,
)
from ledger.aggregates.scorecard.movements import SETTING_TOPICS, lines_set
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.projections.versions import carried_from, is_forestalled, keeps_agreed
from ledger.questions.awarding.outcomes import (
    ActEvents,
    AwardOutcome,
    Baseline,
    BaselineKind,
    KnownYear,
    OutcomeHistory,
    ReplayedYear,
    replayed_year,
    telling_events,
)

Traits = set[tuple[str, str]]
"""Fields of an outcome, each with an award or a grade that it has."""
MOST_SETS = 60
"""So many sets of several acts are tried in the search for a smaller one."""
_SETTLING = frozenset({ScoresAgreed, ScoreVerified, CriterionAdjusted, CouncilScoreDetermined})
"""These can make a total count, or uphold it, without changing a line."""


class Cause(NamedTuple):
    """A deciding act, and the positions of its events that did it: an act may fill a table."""

    events: ActEvents
    decisive: tuple[int, ...]


def traits_of(outcome: AwardOutcome) -> Traits:
    """Return all that an outcome has."""
    return {
        (part, code)
        for part, value in outcome._asdict().items()
        if value
        for code in (value if isinstance(value, tuple) else [str(value)])
    }


def changed_traits(then: AwardOutcome, now: AwardOutcome) -> Traits:
    """Return what a unit gained or lost.

    Getting what it stood to get is no change, nor is the place that comes or goes with its right
    to compete for an award. A place for Giấy khen needs no such right.
    """
    competes = {*then.open} & {*now.open} if then.left == now.left else set()
    placed = {code for o in (then, now) for code in (*o.inside, *o.tied, *o.outside)}
    free = placed - {*then.open, *now.open} if then.left == now.left else set()
    is_unlimited = then.open and not (then.inside or then.tied or then.outside)
    unlimited = (*then.open, *free) if is_unlimited else ()
    expected = {
        "inside": unlimited,
        "tied": unlimited,
        "nominated": now.nominated,
        "granted": [a for o in (then, now) for a in (*o.open, *o.inside) if a not in o.outside],
        "graded": (then.grade, now.grade),
    }
    had, has = traits_of(then), traits_of(now)
    lost = {(part, code) for part, code in had - has if part != "waiting"}
    gained = {(part, code) for part, code in has - had if code not in expected.get(part, ())}
    counts = dict.fromkeys(("inside", "tied"), competes | free)
    counts |= {"outside": competes | free if is_unlimited else competes, "waiting": competes}
    return {(part, code) for part, code in lost | gained if code in counts.get(part, (code,))}


@reckoned
def deciding_acts(
    read: Reckoning, season: str, cluster: str, on: date, since: BaselineKind
) -> Mapping[tuple[str, int], Sequence[Cause]]:
    """Return the acts that decided each change, by unit and by the position of its baseline."""
    year = replayed_year(read, season, cluster, on, True)  # noqa: FBT003
    overwritten = {at for history in year.events.values() for at in _overwritten(history)}
    without = lru_cache(maxsize=256)(
        lambda gone: year.now if gone <= overwritten else _without(year, gone)
    )
    return {
        (unit, baseline.position): [*_causes(year, without, history, baseline)]
        for unit, history in year.histories.items()
        for baseline in history.baselines
        if baseline.kind == since and changed_traits(baseline.outcome, history.outcome)
    }


def _causes(
    year: ReplayedYear,
    without: Callable[[frozenset[int]], KnownYear],
    history: OutcomeHistory,
    baseline: Baseline,
) -> Iterator[Cause]:
    """Yield the fewest acts that decided a change; none if no such set is found."""
    change, had = changed_traits(baseline.outcome, history.outcome), traits_of(baseline.outcome)
    since = {a[0].position: a for a in reversed(year.acts) if a[0].position > baseline.position}
    acts = _as_papers(since)

    def is_undone(*gone: Iterable[int]) -> bool:
        supposed = without(frozenset(chain(*gone))).outcome(history.unit)
        return change.isdisjoint(traits_of(supposed) ^ had)

    def undo(some: Sequence[int]) -> bool:
        return is_undone(r.position for at in some for r in acts[at])

    def undo_changes(some: Sequence[int]) -> bool:
        return is_undone(
            r.position for at in some for r in acts[at] if _is_corrected(r) or is_change(r)
        )

    # Preferred is the latest step that moved the unit, then its other steps, then any other act.
    # A step that only brought it back to where it had been, as after a typo, comes last.
    # So does the first quota paper: it only shows which places the points had won.
    steps, been, order = history.since(baseline), set(), {}
    for step in steps:
        is_back = (step.after, step.total_after) in been
        had_places = step.before.inside or step.before.tied or step.before.outside
        is_last = is_back or (Guidance.owns(step.events[0].stream) and not had_places)
        order[step.position] = 3 if is_last and step.moved else 0 if step.moved else 1
        been.add((step.before, step.total_before))
    ends = {at: telling_events(act)[-1].position for at, act in since.items()}
    likely = sorted(
        acts.keys() - year.idle - history.counted, key=lambda at: (order.get(ends[at], 2), -at)
    )
    # An act that changed no figure can uphold one without the first: the same points set again, a
    # voiding of replaced points, a verification after an agreement.
    upholding = {*SETTING_TOPICS, EnteredInError.topic, ScoresAgreed.topic, ScoreVerified.topic}
    idle = [at for at in acts if at in year.idle and since[at][0].topic in upholding]
    fewest = fewest_that(undo, likely) or fewest_that(undo, likely + idle)
    # An agreement or the like gives way to the changes that it made count.
    changing = [at for at in likely + idle if any(map(is_change, acts[at]))]
    if not {*fewest} <= {*changing}:
        fewest = fewest_that(undo, changing) or fewest
    # So do tables without which the cuts of other papers would only wait for a review to begin.
    if fewest[1:] and not undo_changes(fewest):
        changes = fewest_that(undo_changes, changing)
        if (
            changes
            and undo(changes)
            and not any(map(undo, combinations(changes, len(changes) - 1)))
        ):
            fewest = changes

    gone = {at: [r.position for r in acts[at]] for at in fewest}
    for at in sorted(gone):
        events = (*telling_events(since[at]), *filter(keeps_agreed, acts[at]))
        # A correction goes as a whole, and so does an act that moves units between clusters.
        if events[1:] and not any(_is_corrected(r) or Cluster.owns(r.stream) for r in acts[at]):
            own_first = sorted(events, key=lambda r: not is_about(history.unit, r))
            suffice = partial(is_undone, *(gone[other] for other in gone if other != at))
            moving = [r.position for r in own_first if is_change(r)]
            settling = [
                r.position for r in own_first if type(r.facts) in _SETTLING and not is_change(r)
            ]
            some = fewest_that(suffice, moving) or fewest_that(suffice, moving + settling)
            gone[at] = [*some] or gone[at]
        yield Cause(events, tuple(r.position for r in events if r.position in gone[at]))


def _as_papers(acts: Mapping[int, ActEvents]) -> dict[int, ActEvents]:
    """Return acts as if they had been typed in order: no late paper takes later steps with it."""
    added = [(r, r.corrects) for act in acts.values() for r in act if keeps_agreed(r)]
    return {
        at: (
            *own,
            *(r for r, minutes in added if minutes and (r.stream, minutes.act_from) in whose),
        )
        for at, act in acts.items()
        for own in [[r for r in act if not r.makes_room] or act]
        for whose in [{(r.stream, r.act_from) for r in own}]
    }


def _is_corrected(recorded: AnyRecorded) -> bool:
    return bool(recorded.corrects) and not recorded.makes_room


def is_about(unit: str, recorded: AnyRecorded) -> bool:
    """Tell whether an event stands in a unit's own record, or names it."""
    return recorded.stream.endswith(f"/{unit}") or unit in recorded.facts.concerns()


def is_change(recorded: AnyRecorded) -> bool:
    """Tell whether an event changes a figure or a fact, and does not only move a card on."""
    if lines := lines_set(recorded.facts):
        return any(line.before != line.after for line in lines)
    return type(recorded.facts) not in {ReviewOpened, ReviewCompleted, ScoresAgreed, ScoreVerified}


def deciding_place(year: ReplayedYear, unit: str, among: Sequence[int]) -> Sequence[int]:
    """Return the fewest of some positions without which a unit's place would now be another."""
    now = year.histories[unit].outcome

    @cache
    def moves(gone: frozenset[int]) -> bool:
        supposed = _without(year, gone).outcome(unit)
        return (supposed.inside, supposed.tied) != (now.inside, now.tied)

    if not (among and moves(frozenset(among))):
        return ()
    return fewest_that(lambda some: moves(frozenset(some)), among)


def fewest_that(suffice: Callable[[Sequence[int]], bool], among: Sequence[int]) -> Sequence[int]:
    """Return the fewest items that suffice, preferring the first; none if no such set is found.

    Each is tried alone. Beyond `MOST_SETS`, a set may not be the smallest, but it can spare none.

    >>> fewest_that(lambda some: sum(some) >= 9, [1, 2, 3, 4, 5])
    (4, 5)
    """
    if single := next(([item] for item in among if suffice([item])), None):
        return single
    needed = next((among[:n] for n in range(2, len(among) + 1) if suffice(among[:n])), ())
    size = 0
    while size != len(needed):
        size = len(needed)
        for item in reversed(needed):
            if suffice(rest := [other for other in needed if other != item]):
                needed = rest
    smaller = (some for n in range(2, size or len(among)) for some in combinations(among, n))
    return next(filter(suffice, islice(smaller, MOST_SETS)), needed)


def _overwritten(history: Sequence[AnyRecorded]) -> Iterator[int]:
    """Yield the positions of changes of points that have no effect now: all were set again."""
    later: set[tuple[str, str]] = set()
    for recorded in filterfalse(is_forestalled, reversed(standing(history))):
        if type(recorded.facts) in {CriterionAdjusted, CouncilScoreDetermined}:
            lines = {(line.layer, line.criterion) for line in lines_set(recorded.facts)}
            if lines and lines <= later:
                yield recorded.position
            later |= lines


def _without(year: ReplayedYear, positions: frozenset[int]) -> KnownYear:
    """Return the year without some events, and without the copies that corrections made of them."""
    gone = set(positions)
    streams = {r.stream for act in year.acts for r in act if r.position in gone}
    histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in streams}
    for stream, kept in histories.items():
        for recorded in filterfalse(is_forestalled, year.events[stream]):
            if gone.isdisjoint((recorded.position, carried_from(recorded))):
                kept.append(recorded)
                continue
            gone.add(recorded.position)
            if type(facts := recorded.facts) is CriterionScored:
                points = {n.criterion: n.after for r in standing(kept) for n in lines_set(r.facts)}
                if points.get(facts.criterion) is not None:
                    same = facts.model_copy(update={"after": points[facts.criterion]})
                    kept.append(recorded.model_copy(update={"facts": same}))
    return year.now.after(histories)
