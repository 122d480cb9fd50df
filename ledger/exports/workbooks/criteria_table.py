"""Points by criterion: criteria down, units across, four layers each (Điểm theo tiêu chí).

Headings and totals are formulas. Under them stands the total that the ledger has recorded, so that
a difference shows.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from xlsxwriter.utility import xl_rowcol_to_cell
from xlsxwriter.worksheet import Worksheet

from ledger.exports.workbooks.book import (
    GREY,
    HEAD_GREY,
    POINTS,
    TOP,
    Book,
    Wrapped,
    cells_in,
    print_on_a4,
    set_height,
    short_points,
)
from ledger.exports.workbooks.rule_formulas import total_formula
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.scoring.card_results import CardResult
from ledger.questions.scoring.scorecard import LineTold
from ledger.rulebook.regulation import ScoringSteps
from ledger.rulebook.scale import codes_under
from ledger.rulebook.steps import layer_names
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import code_shown, rest_of

KEPT = (("Mục", 7.0), ("Tiêu chí", 40.0), ("Điểm tối đa", 8.0))
_FIGURE = 8.0
_FIRST = TOP + 2
"""The row of the first criterion, under two rows of headings."""
_UNDER = 18.0
"""The height of a row under the table."""
_CENT = Decimal("0.01")
ABSENT = "–"
"""Stands where a criterion does not apply to a unit."""


class CriteriaTable(NamedTuple):
    """The points of units scored under the same criteria; each card with its unit's name."""

    name: str
    title: str
    about: str
    cards: Sequence[tuple[str, CardResult]]
    layers: Mapping[str, str] = layer_names(ScoringSteps())
    """The names of the layers that have a column, by code."""

    def draw(self, book: Book) -> None:
        """Add the table to a workbook."""
        page = book.sheet(self.name)
        height = book.title(page, self.title, self.about, [width for _, width in KEPT])
        lines = _all_lines([of.card.lines for _, of in self.cards])
        widths = [width for _, width in KEPT] + [_FIGURE] * len(self.layers) * len(self.cards)
        for n, width in enumerate(widths):
            page.set_column(n, n, width)
        scales = {of.summing.scale.total for _, of in self.cards}
        height += self._head(book, page) + _criteria(book, page, lines, max(scales))
        rescaled = any(of.rescaling for _, of in self.cards)
        cut = any(of.card.uncut or (of.card.parts and of.card.parts.limits) for _, of in self.cards)
        last = _FIRST + len(lines)
        scale = scales.pop() if len(scales) == 1 else None
        under = _labels(book, page, last, scale, scaled=rescaled or cut)
        for n, (_, of) in enumerate(self.cards):
            _Unit(book, page, lines, of, len(KEPT) + n * len(self.layers), tuple(self.layers)).draw(
                under
            )
        notes = [f"{ABSENT}: tiêu chí không áp dụng cho đơn vị."] * rescaled
        notes += [
            f"{unit}: {'; '.join(of.card.parts.limits)}."
            for unit, of in self.cards
            if of.card.parts and of.card.parts.limits
        ]
        notes.append("Số in đậm khác với bước chấm trước nó.")
        for n, says in enumerate(notes, start=under["recorded"] + 1):
            look = book.look(border=0, text_wrap=False, italic=True)
            page.write_string(n, 0, says, look)
        page.freeze_panes(_FIRST, len(KEPT))
        page.autofilter(_FIRST - 1, 0, last - 1, len(widths) - 1)
        page.repeat_rows(TOP, _FIRST - 1)
        height += _UNDER * (len(under) + len(notes))
        print_on_a4(
            page, widths, kept=len(KEPT), blocks=len(self.layers), smallest=0.7, height=height
        )

    def _head(self, book: Book, page: Worksheet) -> float:
        """Write the headings, and return their height."""
        head = {"bold": True, "align": "center", "bg_color": HEAD_GREY}
        for n, (name, _) in enumerate(KEPT):
            page.merge_range(TOP, n, TOP + 1, n, name, book.look(**head))
        layers = self.layers.values()
        for n, (unit, _) in enumerate(self.cards):
            at = len(KEPT) + n * len(self.layers)
            page.merge_range(TOP, at, TOP, at + len(self.layers) - 1, "", book.look(**head))
            page.write_string(TOP, at, unit, book.look(**head))
            for k, layer in enumerate(layers):
                page.write_string(TOP + 1, at + k, layer, book.look(**head))
        units = [Wrapped(unit, _FIGURE * len(self.layers), bold=True) for unit, _ in self.cards]
        named = [Wrapped(layer, _FIGURE, bold=True) for layer in layers]
        return set_height(page, TOP, units) + set_height(page, TOP + 1, named)


def _all_lines(cards: Sequence[Sequence[LineTold]]) -> dict[str, LineTold]:
    """Return the lines of all cards in the order of the criteria.

    A card lacks the criteria that do not apply to its unit; each is put where another card has it.
    """
    fullest = sorted(cards, key=len, reverse=True)
    found: dict[str, LineTold] = {}
    for lines in fullest:
        if all(line.criterion in found for line in lines):
            continue
        merged: dict[str, LineTold] = {}
        rest = dict(found)
        for line in lines:
            if line.criterion in rest:
                for code in list(rest):
                    merged[code] = rest.pop(code)
                    if code == line.criterion:
                        break
            merged.setdefault(line.criterion, line)
        found = merged | rest
    last = rest_of(TOTAL_LINE)
    return dict(sorted(found.items(), key=lambda item: item[0] == last))


def _criteria(book: Book, page: Worksheet, lines: Mapping[str, LineTold], scale: Decimal) -> float:
    """Write the criteria with their maximum, and return how high their rows are together.

    A deduction without a limit is stored with the whole `scale` as its limit; its cell stays empty.
    """
    height = 0.0
    for row, line in enumerate(lines.values(), start=_FIRST):
        look = {"bold": True, "bg_color": GREY} if line.heading else {}
        most = line.max
        if most is not None and line.type == "penalty":
            most = -most if most < scale else None
        book.write(page, row, 0, code_shown(line.criterion), **look)
        book.write(page, row, 1, line.name, **look)
        book.write(page, row, 2, None if line.rest_of else short_points(most), **look)
        height += set_height(page, row, [Wrapped(line.name, KEPT[1][1], line.heading)])
    return height


def _labels(
    book: Book, page: Worksheet, last: int, scale: Decimal | None, *, scaled: bool
) -> dict[str, int]:
    """Write what the rows under the table are, and return where each is."""
    says = {"sum": "Cộng các mục"} if scaled else {}
    says |= {"total": "TỔNG CỘNG", "recorded": "Tổng ghi trong sổ cái"}
    under = {}
    for row, (what, name) in enumerate(says.items(), start=last):
        look = {"bold": what == "total", "italic": what == "recorded", "align": "center"}
        page.merge_range(row, 0, row, 1, name, book.look(**look))
        book.write(page, row, 2, short_points(scale) if what == "total" else None, **look)
        page.set_row(row, _UNDER)
        under[what] = row
    return under


class _Unit(NamedTuple):
    """The columns of a unit."""

    book: Book
    page: Worksheet
    lines: Mapping[str, LineTold]
    of: CardResult
    first: int
    layers: Sequence[str]

    def draw(self, under: Mapping[str, int]) -> None:
        """Write the unit's figures, the sums of headings, and the totals under them."""
        rows = {code: _FIRST + n for n, code in enumerate(self.lines)}
        mine = {line.criterion: line for line in self.of.card.lines}
        before: dict[str, Decimal | None] = {}
        for k, layer in enumerate(LAYER_FIELDS[code] for code in self.layers):
            figures = {code: getattr(line, layer) for code, line in mine.items()}
            column = self.first + k
            for code, line in self.lines.items():
                if line.heading:
                    self._sum(rows, code, column, figures)
                    continue
                if code not in mine:
                    absent = None if line.rest_of else ABSENT
                    self.book.write(self.page, rows[code], column, absent, align="center")
                    continue
                points, last = figures[code], before.get(code)
                moved = None not in {points, last} and points != last
                self.book.write(self.page, rows[code], column, points, bold=moved)
                before[code] = last if points is None else points
            self._totals(rows, under, column, layer, figures)

    def _sum(
        self, rows: Mapping[str, int], code: str, column: int, figures: Mapping[str, Decimal | None]
    ) -> None:
        """Write the sum of a heading, where every criterion below it has points."""
        look = {"bold": True, "bg_color": GREY}
        leaves = [figures[leaf] for leaf in self._leaves(code) if leaf in figures]
        if not leaves or None in leaves:
            self.book.write(self.page, rows[code], column, None, **look)
            return
        below = [rows[line.criterion] for line in self.lines.values() if line.parent == code]
        known = sum((figure for figure in leaves if figure is not None), Decimal(0))
        self._formula(rows[code], column, f"=SUM({cells_in(column, below)})", known, **look)

    def _totals(
        self, rows: Mapping[str, int], under: Mapping[str, int], column: int, layer: str,
        figures: Mapping[str, Decimal | None],
    ) -> None:  # fmt: skip
        """Write the total as a formula, and the ledger's own; neither where points are missing."""
        recorded = getattr(self.of.card.totals, layer)
        if recorded is None:
            for row in under.values():
                self.book.write(self.page, row, column, None)
            return
        counted = {code: figure for code, figure in figures.items() if figure is not None}
        top = [rows[line.criterion] for line in self.lines.values() if line.parent is None]
        whole = f"SUM({cells_in(column, top)})"
        summed = sum(counted.values(), Decimal(0))
        if "sum" in under:
            self._formula(under["sum"], column, f"={whole}", summed)
            whole = xl_rowcol_to_cell(under["sum"], column)
        summing = self.of.summing._replace(rescaling=self.of.rescaling)
        total = summing.total(counted)
        if total != summed or not summing.is_plain:
            whole = total_formula(summing, {code: rows[code] for code in counted}, column)
        self._formula(under["total"], column, f"={whole}", total, bold=True)
        self.book.write(self.page, under["recorded"], column, recorded, italic=True)
        both = [xl_rowcol_to_cell(under[row], column) for row in ("total", "recorded")]
        self.page.conditional_format(
            under["recorded"], column, under["recorded"], column,
            {"type": "formula", "criteria": f"=ABS({both[0]}-{both[1]})>={_CENT / 2}",
             "format": self.book.look(bg_color="#FFC7CE", bold=True)},
        )  # fmt: skip

    def _formula(self, row: int, column: int, formula: str, known: Decimal, **look: object) -> None:
        written = self.book.look(num_format=POINTS, **look)
        self.page.write_formula(row, column, formula, written, float(known))

    def _leaves(self, code: str) -> list[str]:
        """Return the criteria with points of their own below a heading."""
        parents = {criterion: line.parent for criterion, line in self.lines.items()}
        return [below for below in codes_under(parents, code) if not self.lines[below].heading]
