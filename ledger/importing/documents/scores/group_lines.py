"""Decide which of a document's group subtotals and totals have to be recorded.

A subtotal (`figure` of a group) that equals the sum of its criteria needs no event. One that
differs leaves an unitemised rest: points that belong to no criterion. If a criterion in that
group changes later, the user says whether the change itemises that rest or is a new one.

For example, a document gives group II 18 points while its criteria add up to 20, so the rest is
-2. A later document that lowers II.1 by 2 may only be saying where those 2 points were lost.

A "line" is a criterion (leaf), a group or the total; a `Layer` is one stage of scoring, such as
the review. A group's rest is kept among the scorecard's figures, under the key `rest_of(group)`.
"""

from collections.abc import Callable
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.importing.documents.scores.cards import FileLine, FileScorecard, line_of
from ledger.kernel.values import viet_signed
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.unitemised import ITEMISES_OPTIONS, inner_first, itemises_question, rest_of


class PaperLines(NamedTuple):
    """A document's lines in the order that the command sets them: criteria, then their groups.

    `points_before_command` has each line's points in the ledger. `points_before_line` has them
    just before the line is set, so a group's include the command's changes to its criteria.
    """

    card: Scorecard
    layer: Layer
    lines: dict[str, FileLine]
    points_before_line: dict[str, Decimal | None]
    points_before_command: dict[str, Decimal | None]

    @property
    def groups(self) -> dict[str, Leaf]:
        """Return the lines that are groups or the total, each as if it were a criterion."""
        return {c: self.card.leaf_or_group(c) for c in self.lines if c in self.card.groups}

    def itemises_field(
        self, code: str, name: str, key: str, ask: Callable[..., str]
    ) -> dict[str, str]:
        """Return the form field `itemises` of a changed line; {} if no group above has a rest.

        If the document gives no subtotal for such a group, `ask` the user. The default is yes if
        the change has the sign of the rest and does not exceed it.
        """
        above = self.card.unitemised_groups(code, self.layer)
        if not (unstated_groups := [group for group in above if group not in self.lines]):
            return {"itemises": "0"} if above else {}
        group = unstated_groups[0]
        rest = self.card.figures(self.layer)[rest_of(group)]
        change = (self.lines[code].figure or 0) - (self.points_before_line[code] or Decimal(0))
        label = f"{name}. {itemises_question(group, viet_signed(rest))}"
        is_within_rest = 0 < change / rest <= 1
        return {"itemises": ask(key, label, ITEMISES_OPTIONS, first="1" if is_within_rest else "0")}


def paper_lines(card: Scorecard, layer: Layer, file_card: FileScorecard) -> PaperLines:
    """Return a document's lines in order. Listing all criteria of a group implies its subtotal."""
    figures = card.figures(layer) if card.leaves else {}
    lines = {code: line for code, line in file_card.lines.items() if code not in card.groups}
    points_before_line: dict[str, Decimal | None] = {
        criterion: figures[criterion] for criterion in card.leaves if criterion in figures
    }
    points_before_command = dict(points_before_line)
    figures |= {code: line.figure for code, line in lines.items() if line.figure is not None}
    given_codes = (
        set() if file_card.is_from_ledger else {code for code, line in lines.items() if line.points}
    )
    for group in sorted(card.groups, key=lambda code: inner_first(card.groups, code)):
        line, below = file_card.lines.get(group), card.groups[group]
        is_itemised = all(
            criterion in given_codes or card.leaves[criterion].may_be_blank for criterion in below
        )
        has_rest = figures.get(rest_of(group))
        if not line and has_rest and is_itemised and given_codes.intersection(below):
            subtotal = card.group_figure(group, figures | {rest_of(group): Decimal(0)})
            line = None if subtotal is None else line_of(subtotal)
        if line and line.figure is not None:
            lines[group], points_before_command[group] = line, card.figure(group, layer)
            points_before_line[group] = card.group_figure(group, figures)
            figures |= card.line_change(group, line.figure, figures)
    return PaperLines(card, layer, lines, points_before_line, points_before_command)
