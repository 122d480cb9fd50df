"""Statement (sao kê điểm): the postings of a scorecard, whose effects add up to its total.

An act has the size that its author recorded. If it starts from other points than the valid acts
before it left, the gap is a posting of its own, a remainder.
"""

from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import Literal, NamedTuple

from ledger.aggregates.scorecard.events import CriterionScored, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.scorecard.recomputation_events import LineRecomputed
from ledger.aggregates.scorecard.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import Layer
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.rulebook.scale import NOTHING

PostingKind = Literal["FIRST", "RESUBMISSION", "SCORING", "CHANGE", "RECOMPUTATION", "REMAINDER"]
POSTING_KINDS: dict[PostingKind, str] = {
    "FIRST": "Điểm ban đầu",
    "RESUBMISSION": "Gửi lại điểm",
    "SCORING": "Chấm điểm",
    "CHANGE": "Thay đổi điểm",
    "RECOMPUTATION": "Tính lại theo công thức",
    "REMAINDER": "Chênh lệch không thuộc việc nào còn hiệu lực",
}
name_codes(PostingKind, POSTING_KINDS)
_KINDS: dict[type[Event], PostingKind] = {
    CriterionScored: "SCORING",
    LineRecomputed: "RECOMPUTATION",
}


class Posting(NamedTuple):
    """A line's points before and after; for a self-score, which has no `criterion`, the total's.

    `effect` on the running `total` differs from `amount` under a cap or a rescaling. The `event` of
    a remainder is the act beside which it shows, not its cause. `is_first`: its author saw no
    points on the line, so `before` is the self-score's.
    """

    event: AnyRecorded
    kind: PostingKind
    layer: str
    criterion: str | None
    before: Decimal
    after: Decimal
    effect: Decimal
    total: Decimal
    is_first: bool = False

    @property
    def amount(self) -> Decimal:
        """The recorded size; below zero for a cut."""
        return self.after - self.before


def statement(history: Sequence[AnyRecorded]) -> Iterator[Posting]:
    """Yield the postings of a card's valid events, in the order in which the card takes them.

    Until a line has the figure of its scorer, the unit's own counts. Without a valid self-score
    there are no postings. A change that a higher layer hides is taken back by a remainder, but one
    that the council's early figure hides moves nothing.
    """
    card = Scorecard(stream=history[0].stream if history else "")
    lines: dict[str, Decimal] = {}
    settled: set[str] = set()
    total = NOTHING
    for recorded in standing(history):
        facts = recorded.facts
        if type(facts) is LineRecomputed and not card.takes(facts.criterion):
            continue
        card = card.after(recorded)
        if type(facts) is SelfScoreSubmitted:
            kind: PostingKind = "RESUBMISSION" if lines else "FIRST"
            lines = {line.criterion: line.points for line in facts.lines} | {**card.early}
            summing = card.summing
            is_plain, summed = summing.is_plain, summing.uncut(lines)
            was, total = total, summing.scale.cut(summed)
            yield Posting(recorded, kind, facts.layer, None, was, total, total - was, total)
            continue
        for layer, code, seen, after, _ in lines_set(facts, settled):
            if layer == "AGREED":
                settled.add(code)
            if code not in lines:
                continue
            if code in card.early and layer != "COUNCIL":
                kept = lines[code]
                yield Posting(recorded, "CHANGE", layer, code, kept, kept, NOTHING, total)
                continue
            steps: tuple[tuple[PostingKind, Decimal | None], ...] = (
                ("REMAINDER", seen),
                (_KINDS.get(type(facts), "CHANGE"), after),
                ("REMAINDER", card.figure(code, Layer.COUNCIL)),
            )
            for kind, points in steps:
                if points is None or (kind == "REMAINDER" and points == lines[code]):
                    continue
                before, lines[code] = lines[code], points
                summed = summed + points - before if is_plain else summing.uncut(lines)
                was, total = total, summing.scale.cut(summed)
                yield Posting(
                    recorded, kind, layer, code, before, points, total - was, total, seen is None
                )
