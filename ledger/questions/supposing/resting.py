"""Which remaining decisions relied on a figure that the scenario changes?

Each scorecard, rating and party organisation is folded twice: with all events, and without those
that are left out. A later decision relied on them if its figure, total, level or coverage differs
between the two.
"""

from bisect import bisect_left
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.dispute import DisagreementRaised
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded, PartyRatingRevised
from ledger.aggregates.scorecard import Layer, ResultNotified, Scorecard
from ledger.aggregates.scorecard.movements import lines_set
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, joined
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.versions import as_corrected
from ledger.questions.supposing.consequences import ExclusionCause
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.rulebook.unitemised import Groups

History = Sequence[AnyRecorded]


class _Path(NamedTuple):
    """The states of a card after each effective event."""

    order: Sequence[tuple[int, int]]
    states: Sequence[Scorecard]

    def figure(
        self, criterion: str, layer: Layer, before: AnyRecorded, groups: Groups
    ) -> Decimal | None:
        """Return the points of a line, or of one of `groups`, before an event."""
        card = self._before(before)
        return (card.knowing(criterion, groups[criterion]) if criterion in groups else card).figure(
            criterion, layer
        )

    def total(self, layer: Layer, before: AnyRecorded) -> Decimal | None:
        """Return a layer's total before an event."""
        return self._before(before).sum(layer)[0]

    def layer(self, before: AnyRecorded) -> Layer:
        """Return the layer of the points in a notice."""
        return self._before(before).notified_layer

    def _before(self, event: AnyRecorded) -> Scorecard:
        return self.states[bisect_left(self.order, event.order)]


def resting(
    histories: Mapping[str, History], out: Collection[int], raised: Iterable[AnyRecorded]
) -> dict[int, ExclusionCause]:
    """Return the events of cards and ratings, and those raised, that found another figure.

    `histories` are of the streams from which something is left out; `raised` are disagreements and
    ratings, in the journal's order.
    """
    found: dict[int, ExclusionCause] = {}
    cards: dict[str, tuple[_Path, _Path]] = {}
    for stream, history in histories.items():
        if Scorecard.owns(stream):
            cards[stream] = _path(stream, history, ()), _path(stream, history, out)
            for recorded in standing(history, out):
                lines = _lines(recorded)
                left = _left(history, out, recorded)
                found |= _differing(recorded, *cards[stream], lines, left)
                found |= _summing(recorded, *cards[stream], left, out)
        elif PartyRating.owns(stream):
            found |= _ratings(stream, history, out)
    for recorded in standing(list(raised), out):
        facts, season = recorded.facts, recorded.stream.split("/")[1]
        if isinstance(facts, PartyRatingRecorded | PartyRatingRevised):
            organisation = PartyOrganisation.stream_id(recorded.stream.split("/")[2])
            of_it = histories.get(organisation, ())
            found = {**_uncovered(recorded, organisation, of_it, out), **found}
        if not isinstance(facts, DisagreementRaised) or facts.figure is None:
            continue
        of, criterion = Scorecard.stream_id(season, facts.matter.unit), facts.matter.criterion
        if of in cards and criterion:
            left = _left(histories[of], out, recorded)
            found |= _differing(recorded, *cards[of], [(criterion, Layer.COUNCIL)], left)
    return found


def _path(stream: str, history: History, out: Collection[int]) -> _Path:
    states = [Scorecard(stream=stream)]
    counted = standing(history, out)
    for recorded in counted:
        states.append(states[-1].after(recorded))
    return _Path([r.order for r in counted], states)


def _lines(recorded: AnyRecorded) -> Iterator[tuple[str, Layer]]:
    """Yield the lines whose points a decision was based on, each with its layer."""
    if layer := recorded.facts.goes_by_lines:
        yield from ((move.criterion, Layer(layer)) for move in lines_set(recorded.facts))


def _differing(
    recorded: AnyRecorded,
    was: _Path,
    would: _Path,
    lines: Iterable[tuple[str, Layer]],
    left: History,
) -> dict[int, ExclusionCause]:
    """Return the lines of a decision whose points differ in the scenario, as one cause.

    The event named with them is the last one left out that changed the first such line.
    """
    at = recorded.position
    found, because_of, groups = [], None, was.states[-1].groups
    for criterion, layer in lines if left else ():
        before, instead = (path.figure(criterion, layer, recorded, groups) for path in (was, would))
        if before != instead:
            about = {criterion, *groups.get(criterion, ())}
            moved = [r for r in left if about & _moved(r)] or left
            because_of = because_of or moved[-1].position
            found.append(
                phrase(
                    "dựa trên điểm tiêu chí {criterion} là {before}, theo giả định thì là "
                    "{instead}",
                    criterion=criterion,
                    before=before,
                    instead=instead,
                )
            )
    return {at: ExclusionCause(because_of, joined("; ", found))} if found else {}


def _summing(
    recorded: AnyRecorded, was: _Path, would: _Path, left: History, out: Collection[int]
) -> dict[int, ExclusionCause]:
    """Return an event whose total differs in the scenario, with the last change left out.

    A notice is one of them unless the very event it told of is out, which is said anyway.
    """
    at, facts = recorded.position, recorded.facts
    layer = Layer(facts.goes_by_total) if facts.goes_by_total else None
    if isinstance(facts, ResultNotified) and facts.told not in out:
        layer = was.layer(recorded)
    if layer is None or not left:
        return {}
    before, instead = (path.total(layer, recorded) for path in (was, would))
    if before == instead:
        return {}
    moved = [r for r in left if _moved(r)] or left
    why = phrase(
        "dựa trên tổng điểm {before}, theo giả định thì là {instead}",
        before=before,
        instead=instead,
    )
    return {at: ExclusionCause(moved[-1].position, why)}


def _uncovered(
    recorded: AnyRecorded, organisation: str, history: History, out: Collection[int]
) -> dict[int, ExclusionCause]:
    """Return a rating that covers a unit which its organisation does not in the scenario."""
    facts, earlier = recorded.facts, [r for r in as_corrected(history) if r.order < recorded.order]
    was, would = (
        PartyOrganisation.folded(organisation, earlier, without).units(facts.as_of)
        for without in ((), out)
    )
    lost = [u for u in facts.covers if u in was and u not in would]
    if not lost:
        return {}
    left = [r for r in _left(history, out, recorded) if {*lost} & {*r.facts.concerns()}]
    why = phrase(
        "áp dụng cho {units}, theo giả định thì tổ chức đảng không bao gồm trong ngày {day}",
        units=lost,
        day=facts.as_of,
    )
    return {recorded.position: ExclusionCause(left[-1].position if left else None, why)}


def _ratings(stream: str, history: History, out: Collection[int]) -> dict[int, ExclusionCause]:
    """Return the ratings whose previous level differs in the scenario."""
    found: dict[int, ExclusionCause] = {}
    for recorded in standing(history, out):
        if not isinstance(recorded.facts, PartyRatingRecorded | PartyRatingRevised):
            continue
        earlier = [r for r in as_corrected(history) if r.order < recorded.order]
        was, would = (_level(stream, earlier, without) for without in ((), out))
        if was != would:
            why = phrase(
                "thay xếp loại «{was}», theo giả định thì là «{would}»", was=was, would=would
            )
            because_of = _left(history, out, recorded)[-1].position
            found[recorded.position] = ExclusionCause(because_of, why)
    return found


def _level(stream: str, history: History, out: Collection[int]) -> str:
    rating = PartyRating.folded(stream, history, out).rating
    return phrase(PARTY_LEVELS[rating.level]) if rating else both("chưa có", "none")


def _left(history: History, out: Collection[int], before: AnyRecorded) -> list[AnyRecorded]:
    """Return the events left out before another, in order."""
    return [r for r in history if r.position in out and r.order < before.order]


def _moved(recorded: AnyRecorded) -> set[str]:
    """Return the criteria whose points an event set."""
    return {move.criterion for move in lines_set(recorded.facts)}
