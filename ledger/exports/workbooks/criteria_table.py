"""The sheet of points by criterion (Điểm theo tiêu chí): criteria down, units across.

Each unit has a column per "layer", the points at one stage of scoring: self-score, review,
agreed, or council. Group sums and totals are formulas. Below them is the total that the
ledger recorded, so that any difference shows.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from xlsxwriter.utility import xl_rowcol_to_cell
from xlsxwriter.worksheet import Worksheet

from ledger.exports.workbooks.book import (
    GREY,
    HEAD_GREY,
    POINTS_FORMAT,
    TITLE_ROWS,
    Book,
    WrappedText,
    cell_ranges,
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

FROZEN_COLUMNS = (("Mục", 7.0), ("Tiêu chí", 40.0), ("Điểm tối đa", 8.0))
_POINTS_WIDTH = 8.0
_FIRST_ROW = TITLE_ROWS + 2
"""The row of the first criterion, under two rows of headings."""
_FOOTER_ROW_HEIGHT = 18.0
"""The height of a row under the table."""
_CENT = Decimal("0.01")
ABSENT = "–"
"""Stands where a criterion does not apply to a unit."""


class CriteriaTable(NamedTuple):
    """The points of units scored under the same criteria; each card with its unit's name."""

    name: str
    title: str
    subtitle: str
    cards: Sequence[tuple[str, CardResult]]
    layers: Mapping[str, str] = layer_names(ScoringSteps())
    """The names of the layers that have a column, by code."""

    def draw(self, book: Book) -> None:
        """Add the table to a workbook."""
        page = book.add_sheet(self.name)
        height = book.write_title(
            page, self.title, self.subtitle, [width for _, width in FROZEN_COLUMNS]
        )
        lines = _all_lines([result.card.lines for _, result in self.cards])
        widths = [width for _, width in FROZEN_COLUMNS] + [_POINTS_WIDTH] * len(self.layers) * len(
            self.cards
        )
        for index, width in enumerate(widths):
            page.set_column(index, index, width)
        scales = {result.summing.scale.total for _, result in self.cards}
        height += self._write_headings(book, page) + _write_criteria(book, page, lines, max(scales))
        is_rescaled = any(result.rescaling for _, result in self.cards)
        is_capped = any(
            result.card.uncut or (result.card.parts and result.card.parts.limits)
            for _, result in self.cards
        )
        last = _FIRST_ROW + len(lines)
        scale = scales.pop() if len(scales) == 1 else None
        footer_rows = _write_footer_labels(
            book, page, last, scale, is_scaled=is_rescaled or is_capped
        )
        for index, (_, result) in enumerate(self.cards):
            first_column = len(FROZEN_COLUMNS) + index * len(self.layers)
            _UnitColumns(book, page, lines, result, first_column, tuple(self.layers)).draw(
                footer_rows
            )
        notes = [f"{ABSENT}: tiêu chí không áp dụng cho đơn vị."] if is_rescaled else []
        notes += [
            f"{unit}: {'; '.join(result.card.parts.limits)}."
            for unit, result in self.cards
            if result.card.parts and result.card.parts.limits
        ]
        notes.append("Số in đậm khác với bước chấm trước nó.")
        for index, says in enumerate(notes, start=footer_rows["recorded"] + 1):
            look = book.cell_format(border=0, text_wrap=False, italic=True)
            page.write_string(index, 0, says, look)
        page.freeze_panes(_FIRST_ROW, len(FROZEN_COLUMNS))
        page.autofilter(_FIRST_ROW - 1, 0, last - 1, len(widths) - 1)
        page.repeat_rows(TITLE_ROWS, _FIRST_ROW - 1)
        height += _FOOTER_ROW_HEIGHT * (len(footer_rows) + len(notes))
        print_on_a4(
            page,
            widths,
            kept=len(FROZEN_COLUMNS),
            blocks=len(self.layers),
            smallest=0.7,
            height=height,
        )

    def _write_headings(self, book: Book, page: Worksheet) -> float:
        """Write the headings, and return their height."""
        head = {"bold": True, "align": "center", "bg_color": HEAD_GREY}
        for index, (name, _) in enumerate(FROZEN_COLUMNS):
            page.merge_range(
                TITLE_ROWS, index, TITLE_ROWS + 1, index, name, book.cell_format(**head)
            )
        layers = self.layers.values()
        for index, (unit, _) in enumerate(self.cards):
            column = len(FROZEN_COLUMNS) + index * len(self.layers)
            page.merge_range(
                TITLE_ROWS,
                column,
                TITLE_ROWS,
                column + len(self.layers) - 1,
                "",
                book.cell_format(**head),
            )
            page.write_string(TITLE_ROWS, column, unit, book.cell_format(**head))
            for offset, layer in enumerate(layers):
                page.write_string(TITLE_ROWS + 1, column + offset, layer, book.cell_format(**head))
        units = [
            WrappedText(unit, _POINTS_WIDTH * len(self.layers), bold=True) for unit, _ in self.cards
        ]
        layer_texts = [WrappedText(layer, _POINTS_WIDTH, bold=True) for layer in layers]
        return set_height(page, TITLE_ROWS, units) + set_height(page, TITLE_ROWS + 1, layer_texts)


def _all_lines(cards: Sequence[Sequence[LineTold]]) -> dict[str, LineTold]:
    """Return the lines of all cards in the order of the criteria.

    A card lacks the criteria that do not apply to its unit; each is put where another card has it.
    """
    fullest = sorted(cards, key=len, reverse=True)
    all_lines: dict[str, LineTold] = {}
    for lines in fullest:
        if all(line.criterion in all_lines for line in lines):
            continue
        merged_lines: dict[str, LineTold] = {}
        rest = dict(all_lines)
        for line in lines:
            if line.criterion in rest:
                for code in list(rest):
                    merged_lines[code] = rest.pop(code)
                    if code == line.criterion:
                        break
            merged_lines.setdefault(line.criterion, line)
        all_lines = merged_lines | rest
    # The stable sort moves only one line to the end: the total's part not split by criterion.
    last = rest_of(TOTAL_LINE)
    return dict(sorted(all_lines.items(), key=lambda item: item[0] == last))


def _write_criteria(
    book: Book, page: Worksheet, lines: Mapping[str, LineTold], scale: Decimal
) -> float:
    """Write the criteria with their maximum, and return how high their rows are together.

    A deduction without a limit is stored with the whole `scale` as its limit; its cell stays empty.
    """
    height = 0.0
    for row, line in enumerate(lines.values(), start=_FIRST_ROW):
        look = {"bold": True, "bg_color": GREY} if line.heading else {}
        most = line.max
        if most is not None and line.type == "penalty":
            most = -most if most < scale else None
        book.write(page, row, 0, code_shown(line.criterion), **look)
        book.write(page, row, 1, line.name, **look)
        # A `rest_of` line is no criterion: it holds a stated sum's difference to its criteria.
        book.write(page, row, 2, None if line.rest_of else short_points(most), **look)
        height += set_height(
            page, row, [WrappedText(line.name, FROZEN_COLUMNS[1][1], line.heading)]
        )
    return height


def _write_footer_labels(
    book: Book, page: Worksheet, last: int, scale: Decimal | None, *, is_scaled: bool
) -> dict[str, int]:
    """Label the footer rows; return them by key: sum (if `is_scaled`), total, recorded."""
    says = {"sum": "Cộng các mục"} if is_scaled else {}
    says |= {"total": "TỔNG CỘNG", "recorded": "Tổng ghi trong sổ cái"}
    footer_rows = {}
    for row, (key, name) in enumerate(says.items(), start=last):
        look = {"bold": key == "total", "italic": key == "recorded", "align": "center"}
        page.merge_range(row, 0, row, 1, name, book.cell_format(**look))
        book.write(page, row, 2, short_points(scale) if key == "total" else None, **look)
        page.set_row(row, _FOOTER_ROW_HEIGHT)
        footer_rows[key] = row
    return footer_rows


class _UnitColumns(NamedTuple):
    """Writes one unit's columns: `result` is its scorecard, and `first_column` its first column."""

    book: Book
    page: Worksheet
    lines: Mapping[str, LineTold]
    result: CardResult
    first_column: int
    layers: Sequence[str]

    def draw(self, footer_rows: Mapping[str, int]) -> None:
        """Write the unit's figures, the sums of headings, and the totals under them."""
        rows = {code: _FIRST_ROW + n for n, code in enumerate(self.lines)}
        unit_lines = {line.criterion: line for line in self.result.card.lines}
        before: dict[str, Decimal | None] = {}
        for offset, layer in enumerate(LAYER_FIELDS[code] for code in self.layers):
            figures = {code: getattr(line, layer) for code, line in unit_lines.items()}
            column = self.first_column + offset
            for code, line in self.lines.items():
                if line.heading:
                    self._write_sum(rows, code, column, figures)
                    continue
                if code not in unit_lines:
                    absent = None if line.rest_of else ABSENT
                    self.book.write(self.page, rows[code], column, absent, align="center")
                    continue
                points, last = figures[code], before.get(code)
                is_changed = None not in {points, last} and points != last
                self.book.write(self.page, rows[code], column, points, bold=is_changed)
                before[code] = last if points is None else points
            self._write_totals(rows, footer_rows, column, layer, figures)

    def _write_sum(
        self, rows: Mapping[str, int], code: str, column: int, figures: Mapping[str, Decimal | None]
    ) -> None:
        """Write the sum of a heading, where every criterion below it has points."""
        look = {"bold": True, "bg_color": GREY}
        leaves = [figures[leaf] for leaf in self._leaves(code) if leaf in figures]
        if not leaves or None in leaves:
            self.book.write(self.page, rows[code], column, None, **look)
            return
        below = [rows[line.criterion] for line in self.lines.values() if line.parent == code]
        total = sum((figure for figure in leaves if figure is not None), Decimal(0))
        self._write_formula(
            rows[code], column, f"=SUM({cell_ranges(column, below)})", total, **look
        )

    def _write_totals(
        self, rows: Mapping[str, int], footer_rows: Mapping[str, int], column: int, layer: str,
        figures: Mapping[str, Decimal | None],
    ) -> None:  # fmt: skip
        """Write the total as a formula, and the ledger's own; neither where points are missing."""
        recorded = getattr(self.result.card.totals, layer)
        if recorded is None:
            for row in footer_rows.values():
                self.book.write(self.page, row, column, None)
            return
        points = {code: figure for code, figure in figures.items() if figure is not None}
        top = [rows[line.criterion] for line in self.lines.values() if line.parent is None]
        formula = f"SUM({cell_ranges(column, top)})"
        plain_sum = sum(points.values(), Decimal(0))
        if "sum" in footer_rows:
            self._write_formula(footer_rows["sum"], column, f"={formula}", plain_sum)
            formula = xl_rowcol_to_cell(footer_rows["sum"], column)
        summing = self.result.summing._replace(rescaling=self.result.rescaling)
        total = summing.total(points)
        if total != plain_sum or not summing.is_plain:
            formula = total_formula(summing, {code: rows[code] for code in points}, column)
        self._write_formula(footer_rows["total"], column, f"={formula}", total, bold=True)
        self.book.write(self.page, footer_rows["recorded"], column, recorded, italic=True)
        both = [xl_rowcol_to_cell(footer_rows[row], column) for row in ("total", "recorded")]
        self.page.conditional_format(
            footer_rows["recorded"], column, footer_rows["recorded"], column,
            {"type": "formula", "criteria": f"=ABS({both[0]}-{both[1]})>={_CENT / 2}",
             "format": self.book.cell_format(bg_color="#FFC7CE", bold=True)},
        )  # fmt: skip

    def _write_formula(
        self, row: int, column: int, formula: str, cached_value: Decimal, **look: object
    ) -> None:
        cell_format = self.book.cell_format(num_format=POINTS_FORMAT, **look)
        self.page.write_formula(row, column, formula, cell_format, float(cached_value))

    def _leaves(self, code: str) -> list[str]:
        """Return the criteria with points of their own below a heading."""
        parents = {criterion: line.parent for criterion, line in self.lines.items()}
        return [below for below in codes_under(parents, code) if not self.lines[below].heading]
