"""A cluster's table that is typed from its paper (gõ theo biên bản), read like an uploaded one."""

from collections.abc import Mapping

from ledger.aggregates.scorecard import OPEN_FOR_UNIT
from ledger.aggregates.scorecard.stages import TAKES
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.scores.cards import ReadCard, line_of
from ledger.kernel.values import viet
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import group_of_rest
from ledger.tables.cells import BadCell, points
from ledger.tables.scores.meant_points import interpret_points

CELLS = "_cells"
"""The key, in the answers of a file without content, of the typed cells as JSON."""
PAPER = "source.printed"
SHOWN = "shown"
"""The field that lists the points shown when the page was rendered, as `unit/criterion=points`."""


def open_cards(choices: Choices) -> dict[str, Mapping[str, Leaf]]:
    """Return the criteria of each unit whose card is not locked."""
    return {
        unit: {TOTAL_LINE: choices.leaves[TOTAL_LINE]}
        if card.is_total_only
        else choices.leaves_of(unit) | _groups(choices, unit)
        for unit in choices.names_of_units
        if (card := choices.card_of(unit)).stage in TAKES | OPEN_FOR_UNIT
    }


def _groups(choices: Choices, unit: str) -> dict[str, Leaf]:
    """Return the groups and the total of a unit's card, each as if it were a criterion."""
    card = choices.card_with_groups(unit)
    groups = choices.groups_of(unit)
    return {
        code: card.leaf_or_group(code)._replace(name=groups[code].name)
        for code in groups
        if code in card.groups
    }


def shown_now(choices: Choices) -> str:
    """Return the value of `SHOWN` for a page that is drawn now."""
    return " ".join(
        f"{unit}/{code}={viet(figure)}"
        for unit in choices.names_of_units
        for code, figure in choices.figures_of(unit).items()
        if not group_of_rest(code)
    )


def typed_cards(
    choices: Choices, cells: Mapping[str, str]
) -> tuple[dict[str, ReadCard], dict[str, str]]:
    """Return the scorecards of the units with typed points, and the errors by cell name.

    A points cell is named `unit/criterion`, and a unit's reason `unit/`. Points left as shown are
    an error if the ledger has changed them since, because they would undo that change.
    """
    cards, faults = dict[str, ReadCard](), {}
    shown_cells = set(cells.get(SHOWN, "").split())
    for unit, leaves in open_cards(choices).items():
        now = choices.figures_of(unit)
        reason = cells.get(f"{unit}/", "")
        groups = choices.card_with_groups(unit).groups
        criteria = {code: leaf for code, leaf in leaves.items() if code not in groups}
        for code, leaf in leaves.items():
            cell = f"{unit}/{code}"
            low, high = leaf.span()
            try:
                figure = (
                    interpret_points(points(cells[cell]), leaf).points if cells.get(cell) else None
                )
            except BadCell as bad:
                faults[cell] = str(bad)
                continue
            if figure is None:
                continue
            if figure != now.get(code) and not low <= figure <= high:
                faults[cell] = f"phải từ {viet(low)} đến {viet(high)}"
            if figure != now.get(code, figure) and f"{cell}={viet(figure)}" in shown_cells:
                faults[cell] = f"sổ vừa đổi thành {viet(now[code])}; hãy xem lại theo văn bản"
            card = cards.setdefault(unit, ReadCard(criteria, is_from_ledger=True))
            card.lines[code] = line_of(figure, reason)
            card.is_stopped |= cell in faults
    return cards, faults
