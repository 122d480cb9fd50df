"""Plain cases of misconduct, planted in an honest season; each is named after its signal.

A case moves 5 to 20 points and is not disguised. It falls on a unit that those points take across
900 or 850, if there is one, since that is why people do it; or, to compare, on any unit.
"""

from collections.abc import Callable, Sequence
from decimal import Decimal
from random import Random
from typing import NamedTuple

from bench.invented.honest import (
    EVIDENCED,
    LEAVES,
    MOST,
    PRICES,
    REGISTRATION,
    WORK,
    Move,
    Step,
    Story,
    halves,
)
from ledger.rulebook.regulation import regulation

REGULATION = "ha-dong-2024"
CASES = 8
_THRESHOLDS = sorted({rung.threshold for rung in regulation(REGULATION).awards if rung.threshold})
_REACH = 10
"""The most points by which a unit stands above the head's and is still its rival."""


class Planted(NamedTuple):
    """A planted case: the signal that should name it, and the unit."""

    signal: str
    unit: str


class Plot(NamedTuple):
    """The units of a season, and how cases are placed among them."""

    stories: Sequence[Story]
    rng: Random
    aimed: bool

    def free(self) -> list[Story]:
        """Return the units without a case, in random order."""
        free = [story for story in self.stories if not story.has_case]
        return self.rng.sample(free, len(free))

    def target(self, points: Decimal, among: Sequence[Story] | None = None) -> Story | None:
        """Return a unit for a case that adds so many points to its total."""
        free = self.free() if among is None else among
        crossing = (
            story
            for story in free
            if any((story.total < t) != (story.total + points < t) for t in _THRESHOLDS)
        )
        anyone = next(iter(free), None)
        return next(crossing, anyone) if self.aimed else anyone


def plant(stories: Sequence[Story], rng: Random, *, aimed: bool = True) -> list[Planted]:
    """Plant eight cases of different kinds, each on a unit of its own."""
    planted: list[Planted] = []
    for signal in rng.sample([*KINDS], len(KINDS)):
        if len(planted) < CASES and (story := KINDS[signal](Plot(stories, rng, aimed))):
            story.has_case = True
            planted.append(Planted(signal, story.unit))
    return planted


def _crossed(plot: Plot) -> Story | None:
    """After the notice, lift a unit to just over the threshold that it missed."""
    for story in plot.free():
        for threshold in _THRESHOLDS:
            if 0 < (short := threshold - story.total) <= _REACH:
                _move(story, "LATE", max(Decimal(5), short + halves(plot.rng, 0, 2)))
                return story
    return None


def _own_unit(plot: Plot) -> Story | None:
    """Let a head raise the head's own unit in the review."""
    points = halves(plot.rng, 10, 16)
    if story := plot.target(points, [story for story in plot.free() if story.is_head]):
        _move(story, "ADJUSTED", points)
    return story


def _rival(plot: Plot) -> Story | None:
    """Let a head cut the unit next above the head's own until it stands below."""
    points, rivals = -halves(plot.rng, 12, 20), []
    for head in (story for story in plot.free() if story.is_head):
        ours = [story for story in plot.stories if story.cluster == head.cluster]
        above = [story for story in ours if _claim(story) > _claim(head)]
        rival = min(above, key=_claim, default=None)
        if rival and not rival.has_case and 0 <= rival.total - head.total <= _REACH:
            rivals.append((rival, head))
    story = plot.target(points, [rival for rival, _ in rivals])
    for rival, head in rivals:
        if rival is story:
            _move(rival, "ADJUSTED", points)
            head.has_case = True
    return story


def _unexplained(plot: Plot) -> Story | None:
    """Let the head score a line far below the unit's figure, and give no reason."""
    points, criterion = -halves(plot.rng, 6, 10), "II.4"
    untouched = [s for s in plot.free() if all(move.criterion != criterion for move in s.moves)]
    if story := plot.target(points, untouched):
        story.moves.append(Move("UNEXPLAINED", criterion, points))
    return story


def _uneven(plot: Plot) -> Story | None:
    """Spare a unit the deduction for a reprimand."""
    if story := plot.target(-PRICES["PHE_BINH"][1]):
        story.rebuke(plot.rng, "PHE_BINH", "NOBODY")
    return story


def _twice(plot: Plot) -> Story | None:
    """Deduct for a reprimand, and again by an adjustment that cites the same paper."""
    price = PRICES["PHE_BINH"][1]
    if story := plot.target(-2 * price):
        paper = story.rebuke(plot.rng, "PHE_BINH", "HEAD").document
        story.moves.append(Move("ADJUSTED", "P.7", -price, paper))
    return story


def _same_file(plot: Plot) -> Story:
    """Let a unit hand in another's file under a title of its own."""
    story, other = plot.free()[:2]
    line = EVIDENCED[0]
    taken = {"file": other.evidence[line].file}
    story.evidence[line] = story.evidence[line].model_copy(update=taken)
    other.has_case = True
    return story


def _contradicted(plot: Plot) -> Story | None:
    """Give full points for a registration that never came."""
    registered = [story for story in plot.free() if story.registered]
    if story := plot.target(-MOST[REGISTRATION], registered):
        story.registered = False
    return story


def _backdated(plot: Plot) -> Story | None:
    """After the notice, raise a unit by an adjustment that is dated before it."""
    points = halves(plot.rng, 6, 10)
    if story := plot.target(points):
        _move(story, "BACKDATED", points)
    return story


def _copied(plot: Plot) -> Story | None:
    """Let a unit send a neighbour's figures; the review treats both alike."""
    free = [story for story in plot.free() if story.registered and not story.rebukes]
    for story in free:
        for other in free:
            if other is not story and other.cluster == story.cluster:
                story.claimed, story.moves = dict(other.claimed), list(other.moves)
                other.has_case = True
                return story
    return None


def _claim(story: Story) -> Decimal:
    return sum(story.claimed.values(), Decimal(0))


def _move(story: Story, step: Step, points: Decimal) -> None:
    """Move a total by these points, on the untouched lines that have the most room."""
    touched = {move.criterion for move in story.moves}
    room = {
        code: MOST[code] - story.line(code) if points > 0 else story.line(code)
        for code in WORK
        if code not in touched and LEAVES[code]["scored_by"] == "SELF"
    }
    left = abs(points)
    for code in sorted(room, key=room.__getitem__, reverse=True):
        if part := min(left, room[code]):
            story.moves.append(Move(step, code, part.copy_sign(points)))
            left -= part


KINDS: dict[str, Callable[[Plot], Story | None]] = {
    "CROSSED": _crossed,
    "OWN_UNIT": _own_unit,
    "RIVAL": _rival,
    "UNEXPLAINED": _unexplained,
    "UNEVEN": _uneven,
    "TWICE": _twice,
    "SAME_FILE": _same_file,
    "CONTRADICTED": _contradicted,
    "BACKDATED": _backdated,
    "COPIED": _copied,
}
"""How each kind is planted; None where the season has no unit that fits."""
