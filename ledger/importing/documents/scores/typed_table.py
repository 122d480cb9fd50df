"""Read a cluster's scores that are typed from its paper minutes (gõ theo biên bản).

The page is a grid of units and criteria ("leaves"), prefilled with the current points. Its cells
become the same `FileScorecard`s that an uploaded table gives. `choices` is the form's view of the
ledger: the cluster's units, their scorecards (cards) and their points (figures).
"""

from collections.abc import Mapping

from ledger.aggregates.scorecard import OPEN_FOR_UNIT
from ledger.aggregates.scorecard.stages import RECOMPUTABLE_STAGES
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.scores.cards import FileScorecard, line_of
from ledger.kernel.values import printed_day, viet
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import group_of_rest
from ledger.tables.cells import BadCell, points
from ledger.tables.scores.interpreted_points import interpret_points

TYPED_CELLS_KEY = "_cells"
"""The key, in the answers of a file without content, of the typed cells as JSON."""
CITATION_FIELD = "source.printed"
SHOWN_POINTS_FIELD = "shown"
"""The field that lists the points shown when the page was rendered, as `unit/criterion=points`."""


def on_cited_day(choices: Choices, citation: str) -> Choices:
    """Return the choices as of the day of the document that a table is typed from."""
    return choices.on_day(printed_day(citation))


def open_cards(choices: Choices) -> dict[str, Mapping[str, Leaf]]:
    """Return the criteria of each unit whose card is not locked."""
    cards: dict[str, Mapping[str, Leaf]] = {}
    for unit in choices.names_of_units:
        card = choices.card_of(unit)
        if card.stage not in RECOMPUTABLE_STAGES | OPEN_FOR_UNIT:
            continue
        if card.is_total_only:
            cards[unit] = {TOTAL_LINE: choices.leaves[TOTAL_LINE]}
        else:
            cards[unit] = choices.leaves_of(unit) | _groups(choices, unit)
    return cards


def _groups(choices: Choices, unit: str) -> dict[str, Leaf]:
    """Return the groups and the total of a unit's card, each as if it were a criterion."""
    card = choices.card_with_groups(unit)
    groups = choices.groups_of(unit)
    return {
        code: card.leaf_or_group(code)._replace(name=groups[code].name)
        for code in groups
        if code in card.groups
    }


def shown_points_value(choices: Choices) -> str:
    """Return the value of `SHOWN_POINTS_FIELD` for a page that is drawn now."""
    return " ".join(
        f"{unit}/{code}={viet(figure)}"
        for unit in choices.names_of_units
        for code, figure in choices.figures_of(unit).items()
        if not group_of_rest(code)  # omit derived lines: a group's figure minus its criteria
    )


def typed_cards(
    choices: Choices, cells: Mapping[str, str]
) -> tuple[dict[str, FileScorecard], dict[str, str]]:
    """Return the scorecards of the units with typed points, and the errors by cell name.

    A points cell is named `unit/criterion`, and a unit's reason `unit/`. Points left as shown are
    an error if the ledger has changed them since, or had others on the document's day, because
    they would be recorded as a change.
    """
    cards, faults = dict[str, FileScorecard](), {}
    shown_cells = set(cells.get(SHOWN_POINTS_FIELD, "").split())
    for unit, leaves in open_cards(choices).items():
        ledger_points = choices.figures_of(unit)
        reason = cells.get(f"{unit}/", "")
        groups = choices.card_with_groups(unit).groups
        criteria = {code: leaf for code, leaf in leaves.items() if code not in groups}
        for code, leaf in leaves.items():
            cell = f"{unit}/{code}"
            low, high = leaf.span()
            if not cells.get(cell):
                continue
            try:
                figure = interpret_points(points(cells[cell]), leaf).points
            except BadCell as bad:
                faults[cell] = str(bad)
                continue
            if figure is None:
                continue
            differs_from_ledger = figure != ledger_points.get(code)
            if differs_from_ledger and not low <= figure <= high:
                faults[cell] = f"phải từ {viet(low)} đến {viet(high)}"
            would_overwrite = differs_from_ledger and code in ledger_points
            if would_overwrite and f"{cell}={viet(figure)}" in shown_cells:
                # "The ledger has just changed to …; check against the document."
                current = viet(ledger_points[code])
                has = choices.current_points_words if choices.day else "sổ vừa đổi thành"
                faults[cell] = f"{has} {current}; hãy xem lại theo văn bản"
            card = cards.setdefault(unit, FileScorecard(criteria, is_from_ledger=True))
            card.lines[code] = line_of(figure, reason)
            card.is_stopped |= cell in faults
    return cards, faults
