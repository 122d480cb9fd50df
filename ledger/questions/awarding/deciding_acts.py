"""What counts as a change of a unit's outcome, and the acts without which it would not be.

They are found by supposition. Without an act, all other events stay as they were recorded. A
criterion that it scored counts as scored with the points that it had: otherwise the review would
be incomplete without any one scorer, and each of them would decide.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date
from functools import lru_cache
from itertools import combinations, islice
from typing import cast

from ledger.aggregates.scorecard import CriterionScored
from ledger.aggregates.scorecard.movements import SETTING_TOPICS
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded
from ledger.projections.projection import drafted
from ledger.projections.scores import CardDraft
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
from ledger.questions.inspecting.corrected import carried_from

Traits = set[tuple[str, str]]
"""Fields of an outcome, each with an award or a grade that it has."""
MOST_SETS = 60
"""So many sets of several acts are tried in the search for a smaller one."""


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
    to compete for an award.
    """
    competes = {*then.open} & {*now.open} if then.left == now.left else set()
    expected = {
        "nominated": now.nominated,
        "granted": [a for o in (then, now) for a in o.open if a not in o.outside],
        "graded": (then.grade, now.grade),
    }
    had, has = traits_of(then), traits_of(now)
    lost = {(part, code) for part, code in had - has if part != "waiting"}
    gained = {(part, code) for part, code in has - had if code not in expected.get(part, ())}
    of_place = "inside", "tied", "outside", "waiting"
    return {
        (part, code) for part, code in lost | gained if part not in of_place or code in competes
    }


@reckoned
def deciding_acts(
    read: Reckoning, season: str, cluster: str, on: date, since: BaselineKind
) -> Mapping[tuple[str, int], Sequence[ActEvents]]:
    """Return the acts that decided each change, by unit and by the position of its baseline."""
    year = replayed_year(read, season, cluster, on, True)  # noqa: FBT003
    acts = {act[0].position: act for act in year.acts}

    @lru_cache(maxsize=256)
    def without(some: frozenset[int]) -> KnownYear:
        return _without(year, [recorded for at in some for recorded in acts[at]])

    def decided(history: OutcomeHistory, baseline: Baseline, change: Traits) -> list[ActEvents]:
        had = traits_of(baseline.outcome) & change

        def undoes(some: Iterable[int]) -> bool:
            return traits_of(without(frozenset(some)).outcome(history.unit)) & change == had

        steps = {s.position: s.moved for s in history.since(baseline)}
        later = [at for at in reversed(acts) if at > baseline.position]
        moved = {at: steps.get(telling_events(acts[at])[-1].position) for at in later}
        # The unit's own steps are the likeliest; the latest of those that moved it comes first.
        likely = sorted(
            (at for at in later if at not in year.idle),
            key=lambda at: (not moved[at], moved[at] is None),
        )
        # An act that only set the same points again would uphold them without the first.
        repeating = [at for at in later if at in year.idle and acts[at][0].topic in SETTING_TOPICS]
        fewest = (
            fewest_that(undoes, likely)
            or fewest_that(undoes, likely + repeating)
            or filter(moved.get, later)
        )
        return [telling_events(acts[at]) for at in sorted(fewest)]

    return {
        (unit, baseline.position): decided(history, baseline, change)
        for unit, history in year.histories.items()
        for baseline in history.baselines
        if baseline.kind == since and (change := changed_traits(baseline.outcome, history.outcome))
    }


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


def _without(year: ReplayedYear, events: Sequence[AnyRecorded]) -> KnownYear:
    """Return the year without some events, and without the copies that corrections made of them."""
    gone = {recorded.position for recorded in events}
    histories: dict[str, list[AnyRecorded]] = {recorded.stream: [] for recorded in events}
    for stream, kept in histories.items():
        for recorded in year.events[stream]:
            if gone.isdisjoint((recorded.position, carried_from(recorded))):
                kept.append(recorded)
                continue
            gone.add(recorded.position)
            if type(facts := recorded.facts) is CriterionScored:
                points = cast("CardDraft", drafted(CardDraft, stream, kept)).latest()
                if facts.criterion in points:
                    same = facts.model_copy(update={"after": points[facts.criterion]})
                    kept.append(recorded.model_copy(update={"facts": same}))
    return year.now.after(histories)
