"""Decide which of a document's group subtotals and totals have to be recorded.

A subtotal (`figure` of a group) that equals the sum of its criteria needs no event. One that
differs leaves an unitemised rest: points that belong to no criterion. If a criterion in that
group changes later, the user says whether the change itemises that rest or is a new one.
"""

from collections.abc import Callable
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.importing.documents.scores.cards import ReadCard, ReadLine, line_of
from ledger.kernel.values import viet_signed
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.unitemised import ITEMISES, inner_first, itemises_question, rest_of


class PaperLines(NamedTuple):
    """A document's lines in the order that the command sets them: criteria, then their groups.

    `now` has each line's points just before it is set; `seen`, its points before the command.
    """

    card: Scorecard
    layer: Layer
    lines: dict[str, ReadLine]
    now: dict[str, Decimal | None]
    seen: dict[str, Decimal | None]

    @property
    def groups(self) -> dict[str, Leaf]:
        """Return the lines that are groups or the total, each as if it were a criterion."""
        return {c: self.card.leaf_or_group(c) for c in self.lines if c in self.card.groups}

    def itemises(self, code: str, name: str, key: str, ask: Callable[..., str]) -> dict[str, str]:
        """Return the field `itemises` of a changed line; ask only if the paper does not tell."""
        above = self.card.unitemised_groups(code, self.layer)
        if not (unstated_groups := [group for group in above if group not in self.lines]):
            return {"itemises": "0"} if above else {}
        group = unstated_groups[0]
        rest = self.card.figures(self.layer)[rest_of(group)]
        change = (self.lines[code].figure or 0) - (self.now[code] or Decimal(0))
        label = f"{name}. {itemises_question(group, viet_signed(rest))}"
        fits = 0 < change / rest <= 1
        return {"itemises": ask(key, label, ITEMISES, first="1" if fits else "0")}


def paper_lines(card: Scorecard, layer: Layer, file_card: ReadCard) -> PaperLines:
    """Return a document's lines in order. Listing all criteria of a group implies its subtotal."""
    figures = card.figures(layer) if card.leaves else {}
    lines = {code: line for code, line in file_card.lines.items() if code not in card.groups}
    now: dict[str, Decimal | None] = {c: figures[c] for c in card.leaves if c in figures}
    seen_points = dict(now)
    figures |= {code: line.figure for code, line in lines.items() if line.figure is not None}
    given_codes = (
        set() if file_card.is_from_ledger else {code for code, line in lines.items() if line.points}
    )
    for group in sorted(card.groups, key=lambda code: inner_first(card.groups, code)):
        line, below = file_card.lines.get(group), card.groups[group]
        is_itemised = all(c in given_codes or card.leaves[c].may_be_blank for c in below)
        if (
            not line
            and figures.get(rest_of(group))
            and is_itemised
            and given_codes.intersection(below)
        ):
            subtotal = card.group_figure(group, figures | {rest_of(group): Decimal(0)})
            line = None if subtotal is None else line_of(subtotal)
        if line and line.figure is not None:
            lines[group], seen_points[group] = line, card.figure(group, layer)
            now[group] = card.group_figure(group, figures)
            figures |= card.as_line(group, line.figure, figures)
    return PaperLines(card, layer, lines, now, seen_points)
