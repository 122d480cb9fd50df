"""The Excel form (phiếu tự chấm điểm) on which a unit scores itself, to be uploaded later.

Only the entry cells are unlocked, and they validate input as the criteria set does. A "leaf"
is a criterion with its own points. If it has a `rule`, the unit enters a measured result or
picks a level, and the points are computed. A hidden sheet names the unit, season
and criteria, for `ledger.tables.scores.printed_forms` to read.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from xlsxwriter.utility import xl_rowcol_to_cell

from ledger.aggregates.criteria import Criterion
from ledger.exports.workbooks.book import (
    GREY,
    HEAD_GREY,
    PAGE_HEIGHT,
    POINTS_FORMAT,
    Book,
    WrappedText,
    cell_ranges,
    set_height,
    short_points,
)
from ledger.exports.workbooks.rule_formulas import points_formula, total_formula
from ledger.kernel.refusals import Refused
from ledger.kernel.values import typed_number, viet, viet_day, with_decimal_point
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_in_season, season_name_for_documents
from ledger.questions.scoring.unit_criteria import UnitCriteria, unit_criteria
from ledger.questions.working_year.calendar import calendar
from ledger.rulebook.formulas import (
    FAILED,
    PASSED,
    Counted,
    FormulaInput,
    Lookup,
    PassFail,
    Quantitative,
    Rule,
)
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import SHIPPED_SCALE, codes_under
from ledger.tables.scores import self_scores
from ledger.tables.scores.printed_forms import HIDDEN_SHEET_NAME

HEADING_ROW = 5
"""The row of the headings; above them are title, unit, help, and how much is missing."""
_INPUT_COLOUR = "#FFF9D6"
_HELP = (
    "Chỉ điền ô nền vàng. Không có điểm thì ghi 0; điểm thưởng, điểm trừ để trống là không có. "
    "Điểm trừ ghi số âm. Nhiều văn bản thì ngăn bằng dấu chấm phẩy. Điền xong thì lưu lại, rồi nạp "
    "tệp này ở trang «Tự chấm điểm» của đơn vị."
)
_CODE, _NAME, _MAXIMUM, _RESULT, _POINTS, _EVIDENCE, _NOTE = range(7)
_HEADINGS = (
    "Mục", "Tiêu chí", self_scores.MAXIMUM_HEADINGS[0], self_scores.ACHIEVED_HEADINGS[0],
    self_scores.POINTS_HEADINGS[0], self_scores.EVIDENCE_HEADINGS[0], self_scores.NOTE_HEADINGS[0],
)  # fmt: skip
_WIDTHS = (7.0, 40.0, 8.0, 17.0, 10.0, 31.0, 20.0)
_WITHOUT_RESULT = (7.0, 40.0, 8.0, 0.0, 10.0, 41.0, 27.0)
_PASS = {PASSED: "Đạt", FAILED: "Không đạt"}
_LONGEST_TITLE, _LONGEST_MESSAGE = 32, 255
"""The longest title and message, in characters, that a cell's validation hint can have."""


class TypedLine(NamedTuple):
    """What is filled in already on a criterion, as it was typed."""

    points: str = ""
    entered: str = ""
    """The measured value, the count, or the key of a level."""
    evidence: Sequence[str] = ()
    note: str = ""


class SelfScoreForm(NamedTuple):
    """The form of a unit; `due` is the last day on which it may be sent."""

    criteria: UnitCriteria
    unit_name: str
    cluster_name: str
    due: date | None
    entries: Mapping[str, TypedLine]
    year: str = ""
    """What the season is called, such as «năm 2026»."""

    def draw(self, book: Book) -> None:
        """Add the form and its hidden sheet to a workbook."""
        _FormWriter(self, book).draw()


def self_score_form(
    ledger: Ledger, season: str, unit: str, entries: Mapping[str, TypedLine] | None = None
) -> SelfScoreForm:
    """Return a unit's form. Raises Unknown if it has no criteria in this season yet."""
    criteria = unit_criteria(ledger, season, unit)
    names = names_in_season(ledger, season, None, None)
    duties = calendar(ledger, season, criteria.cluster).duties
    due = [d.due for d in duties if d.unit == unit and d.duty.startswith("SELF_SCORE")]
    return SelfScoreForm(
        criteria=criteria,
        unit_name=names.get(unit, unit),
        cluster_name=names.get(criteria.cluster, criteria.cluster),
        due=due[0] if due else None,
        entries=entries or {},
        year=season_name_for_documents(ledger, season),
    )


class _FormWriter:
    """One form while it is drawn."""

    def __init__(self, form: SelfScoreForm, book: Book) -> None:
        self.form, self.book = form, book
        criteria_set = form.criteria.criteria_set
        self.summing = criteria_set.summing(form.criteria.unit)
        self.leaves = self.summing.leaves
        self.criteria = [
            *_applicable_criteria(
                criteria_set.sets[criteria_set.latest_version].criteria, self.leaves
            )
        ]
        self.rows = {c.code: HEADING_ROW + 1 + n for n, c in enumerate(self.criteria)}
        has_formulas = any(leaf.rule for leaf in self.leaves.values())
        self.widths = _WIDTHS if has_formulas else _WITHOUT_RESULT
        self.page = book.add_sheet("Tự chấm")
        self.metadata_sheet = book.add_sheet(HIDDEN_SHEET_NAME)
        self.metadata_row_count = 0
        self.height = 0.0

    def draw(self) -> None:
        """Write everything, and open only the cells to be filled in."""
        for column, width in enumerate(self.widths):
            self.page.set_column(
                column, column, width or None, None, {} if width else {"hidden": True}
            )
        self._write_metadata()
        self._write_header()
        for criterion in self.criteria:
            if leaf := self.leaves.get(criterion.code):
                self._write_leaf(criterion, leaf)
            else:
                self._write_heading(criterion)
        last = self._write_footer(HEADING_ROW + 1 + len(self.criteria))
        self.page.freeze_panes(HEADING_ROW + 1, _MAXIMUM)
        self.page.repeat_rows(HEADING_ROW)
        self.page.set_landscape()
        self.page.center_horizontally()
        self.page.fit_to_pages(1, max(1, int(self.height / PAGE_HEIGHT + 0.4)))
        self.page.print_area(0, 0, last, _NOTE)
        self.page.protect("", {"format_columns": True, "format_rows": True})

    # Above the criteria, and below them

    def _write_header(self) -> None:
        form, page = self.form, self.page
        due = f". Hạn gửi: hết ngày {viet_day(form.due)}" if form.due else ""
        year = form.year or f"năm {form.criteria.season}"
        title = f"PHIẾU TỰ CHẤM ĐIỂM THI ĐUA {year.upper()}"
        self._write_full_width(0, title, bold=True, font_size=14)
        self._write_full_width(1, f"{form.unit_name}, {form.cluster_name}{due}")
        self._write_full_width(2, _HELP, italic=True)
        page.set_row(0, 24)
        self.height += 60 + set_height(page, 2, [WrappedText(_HELP, sum(self.widths))])
        self._write_missing_count(3)
        page.set_row(4, 6)
        for column, heading in enumerate(_HEADINGS):
            self.book.write(
                page, HEADING_ROW, column, heading, bold=True, align="center", bg_color=HEAD_GREY
            )
        texts = zip(_HEADINGS, self.widths, strict=True)
        self.height += set_height(
            page, HEADING_ROW, [WrappedText(h, w, bold=True) for h, w in texts if w]
        )

    def _write_full_width(self, row: int, text: str, **look: object) -> None:
        cell_format = self.book.cell_format(border=0, align="center", **look)
        self.page.merge_range(row, 0, row, _NOTE, "", cell_format)
        self.page.write_string(row, 0, text, cell_format)

    def _write_missing_count(self, row: int) -> None:
        """Write a formula that shows how many required criteria are still blank."""
        required_columns = {
            code: _RESULT if leaf.rule else _POINTS
            for code, leaf in self.leaves.items()
            if leaf.rule or leaf.type not in {"bonus", "penalty"}
        }
        cells: list[str] = []
        for column in (_POINTS, _RESULT):
            rows = [self.rows[code] for code, entry in required_columns.items() if entry == column]
            if rows:
                cells += cell_ranges(column, rows).split(",")
        blank = "+".join(f"COUNTBLANK({area})" for area in cells)
        all_scored = "Đã chấm đủ mọi tiêu chí"
        formula = f'=IF({blank}=0,"{all_scored}","Còn "&({blank})&" tiêu chí chưa chấm")'
        missing_count = sum(not self._prefilled_text(code) for code in required_columns)
        self._write_full_width(row, "", bold=True)
        look = self.book.cell_format(border=0, align="center", bold=True)
        says = f"Còn {missing_count} tiêu chí chưa chấm" if missing_count else all_scored
        self.page.write_formula(row, 0, formula, look, says)
        red = self.book.cell_format(border=0, font_color="#B00020")
        rule = {"type": "text", "criteria": "begins with", "value": "Còn", "format": red}
        self.page.conditional_format(row, 0, row, 0, rule)

    def _write_footer(self, row: int) -> int:
        """Write the total and the places for signatures; return the last row."""
        center = {"bold": True, "align": "center"}
        self.page.merge_range(row, 0, row, 1, "TỔNG CỘNG", self.book.cell_format(**center))
        self.book.write(self.page, row, _MAXIMUM, short_points(self.summing.scale.total), **center)
        for column in (_RESULT, _EVIDENCE, _NOTE):
            self.book.write(self.page, row, column, None)
        self._write_total(row)
        self.page.set_row(row, 20)
        bold = self.book.cell_format(border=0, **center)
        plain = self.book.cell_format(border=0, italic=True, align="center")
        for first, last, title, instruction in (
            (_CODE, _NAME, "NGƯỜI LẬP PHIẾU", "(Ký, họ tên)"),
            (_POINTS, _NOTE, "THỦ TRƯỞNG ĐƠN VỊ", "(Ký, họ tên, đóng dấu)"),
        ):
            self.page.merge_range(row + 2, first, row + 2, last, title, bold)
            self.page.merge_range(row + 3, first, row + 3, last, instruction, plain)
        self.page.set_row(row + 4, 60)
        self.height += 130
        return row + 4

    def _write_total(self, row: int) -> None:
        """Write the total: a plain sum on the built-in scale, else with caps and rescaling."""
        if self.summing.scale == SHIPPED_SCALE:
            self._write_sum(row, None, {"bold": True})
            return
        formula = total_formula(self.summing, {c: self.rows[c] for c in self.leaves}, _POINTS)
        total = self.summing.total(
            {c: self._prefilled_points(c) or Decimal(0) for c in self.leaves}
        )
        look = self.book.cell_format(num_format=POINTS_FORMAT, bold=True)
        self.page.write_formula(row, _POINTS, f"={formula}", look, float(total))

    def _write_sum(self, row: int, above: str | None, look: Mapping[str, object]) -> None:
        """Write the sum of the direct children of the heading `above`; None is the top level."""
        below = [self.rows[c.code] for c in self.criteria if c.parent == above]
        cell_format = self.book.cell_format(num_format=POINTS_FORMAT, **look)
        formula = f"=SUM({cell_ranges(_POINTS, below)})"
        self.page.write_formula(
            row, _POINTS, formula, cell_format, float(self._prefilled_sum(above))
        )

    # The criteria

    def _write_heading(self, criterion: Criterion) -> None:
        look = {"bold": True, "bg_color": GREY}
        row = self._write_criterion(criterion, criterion.cap or criterion.max, "", look)
        for column in (_RESULT, _EVIDENCE, _NOTE):
            self.book.write(self.page, row, column, None, **look)
        self._write_sum(row, criterion.code, look)

    def _write_leaf(self, criterion: Criterion, leaf: Leaf) -> None:
        entry = self.form.entries.get(criterion.code, TypedLine())
        papers = "; ".join(entry.evidence)
        most = -leaf.max if leaf.type == "penalty" else leaf.max
        row = self._write_criterion(criterion, most, papers, {})
        if leaf.rule is None:
            self.book.write(self.page, row, _RESULT, None)
            self._write_input(
                row, _POINTS, self._prefilled_text(criterion.code), num_format=POINTS_FORMAT
            )
            self._validate_points(row, criterion.code, leaf)
        else:
            self._write_result(row, criterion.code, leaf, leaf.rule)
        for column, text in ((_EVIDENCE, papers), (_NOTE, entry.note)):
            self.book.write(self.page, row, column, text, locked=False, bg_color=_INPUT_COLOUR)

    def _write_criterion(
        self, criterion: Criterion, most: Decimal | None, papers: str, look: Mapping[str, object]
    ) -> int:
        """Write which criterion a row is about, and its maximum; return the row."""
        row = self.rows[criterion.code]
        self.book.write(self.page, row, _CODE, criterion.code, **look)
        self.book.write(self.page, row, _NAME, criterion.name, **look)
        self.book.write(self.page, row, _MAXIMUM, short_points(most), align="center", **look)
        texts = [WrappedText(criterion.name, self.widths[_NAME], "bold" in look)]
        texts.append(WrappedText(papers, self.widths[_EVIDENCE]))
        self.height += set_height(self.page, row, texts, least=20)
        return row

    def _prefilled_text(self, code: str) -> str:
        """Return a criterion's prefilled points or result; its maximum if it has full marks."""
        leaf, entry = self.leaves[code], self.form.entries.get(code, TypedLine())
        if leaf.full_marks:
            return str(leaf.max)
        return entry.entered if leaf.rule else entry.points

    def _write_input(self, row: int, column: int, text: str, **look: object) -> None:
        """Write an open cell with what is filled in already, as a number where it is one."""
        number = typed_number(text)
        cell = text if number is None else number
        self.book.write(self.page, row, column, cell, locked=False, bg_color=_INPUT_COLOUR, **look)

    def _validate_points(self, row: int, code: str, leaf: Leaf) -> None:
        low, high = leaf.span()
        cell = xl_rowcol_to_cell(row, _POINTS)
        rule = f"=AND(ISNUMBER({cell}),{cell}>={low},{cell}<={high},ROUND({cell},2)={cell})"
        says = f"Số từ {viet(low)} đến {viet(high)}, có tối đa hai chữ số thập phân."
        self._add_validation(row, _POINTS, code, says, {"validate": "custom", "value": rule})

    def _add_validation(
        self, row: int, column: int, code: str, says: str, rule: Mapping[str, str]
    ) -> None:
        """Add validation to a cell, with `says` as its hint and its error message."""
        title = f"Mục {code}"[:_LONGEST_TITLE]
        hint = {"input_title": title, "input_message": says[:_LONGEST_MESSAGE]}
        error = {"error_title": title, "error_message": f"Chưa đúng. {says}"[:_LONGEST_MESSAGE]}
        self.page.data_validation(row, column, row, column, {**rule, **hint, **error})

    def _write_result(self, row: int, code: str, leaf: Leaf, rule: Rule) -> None:
        """Write the cell for a result, and the formula that gives its points."""
        formula: str | None
        if isinstance(rule, Lookup | PassFail):
            formula = self._write_level_choice(row, code, leaf, rule)
        else:
            formula = self._write_number_input(row, code, leaf, rule)
        look = self.book.cell_format(num_format=POINTS_FORMAT)
        if formula is None:
            self.page.write_blank(row, _POINTS, None, look)
        else:
            points = self._prefilled_points(code)
            cached_value = "" if points is None else float(points)
            self.page.write_formula(row, _POINTS, formula, look, cached_value)

    def _write_level_choice(self, row: int, code: str, leaf: Leaf, rule: Lookup | PassFail) -> str:
        """Write a drop-down list of levels; return the formula that looks up their points."""
        cell = xl_rowcol_to_cell(row, _RESULT)
        level_key = self._prefilled_text(code)
        # The levels go on these rows of the hidden sheet: labels in column C, points in column E.
        first_row = self.metadata_row_count + 1
        labels = self._write_levels(code, leaf, rule)
        last_row = self.metadata_row_count
        label = labels.get(level_key, level_key)
        self.book.write(self.page, row, _RESULT, label, locked=False, bg_color=_INPUT_COLOUR)
        source = f"={HIDDEN_SHEET_NAME}!$C${first_row}:$C${last_row}"
        levels = {"validate": "list", "source": source}
        self._add_validation(row, _RESULT, code, "Chọn một mức trong danh sách.", levels)
        table = f"{HIDDEN_SHEET_NAME}!$C${first_row}:$E${last_row}"
        return f'=IF({cell}="","",VLOOKUP({cell},{table},3,FALSE))'

    def _write_number_input(self, row: int, code: str, leaf: Leaf, rule: Rule) -> str | None:
        """Write the cell for a count or measurement; return the formula for its points, if any."""
        cell = xl_rowcol_to_cell(row, _RESULT)
        text = self._prefilled_text(code)
        self._write_input(row, _RESULT, text, num_format="General", align="center")
        decimals = 0 if isinstance(rule, Counted) else 6
        is_valid = f"=AND(ISNUMBER({cell}),{cell}>=0,ROUND({cell},{decimals})={cell})"
        hint = self._result_hint(rule, leaf)
        self._add_validation(row, _RESULT, code, hint, {"validate": "custom", "value": is_valid})
        return points_formula(rule, leaf, cell, self.form.criteria.unit)

    def _result_hint(self, rule: Rule, leaf: Leaf) -> str:
        """Return what is to be typed as the result."""
        if isinstance(rule, Counted):
            return "Số lần, là số nguyên."
        says = "Kết quả đo được, từ 0 trở lên."
        target = rule.target_of(self.form.criteria.unit) if isinstance(rule, Quantitative) else None
        if target:
            says += f" Chỉ tiêu: {target.replace('.', ',')}."
        if isinstance(rule, Quantitative) and rule.lower_is_better:
            says += " Càng thấp càng tốt."
        _, highest_points = leaf.span()
        if highest_points > leaf.max:  # exceeding the target earns a bonus
            says += f" Vượt chỉ tiêu được thưởng đến {viet(highest_points - leaf.max)} điểm."
        if leaf.is_against_leader:  # the points are computed later, against other units' results
            says += " Điểm được tính sau, so với các đơn vị khác."
        return says

    def _prefilled_points(self, code: str) -> Decimal | None:
        """Return the points of a criterion as the form is filled in; None if there are none yet."""
        leaf, text = self.leaves[code], self._prefilled_text(code)
        if leaf.rule is None:
            return typed_number(text)
        if leaf.is_against_leader or not text:
            return None
        try:
            measurement = FormulaInput(self.form.criteria.unit, with_decimal_point(text))
            points, _ = leaf.resolve_points(code, points=None, measurement=measurement)
        except Refused:  # what was typed is not a usable result
            return None
        return points

    def _prefilled_sum(self, above: str | None) -> Decimal:
        """Return the sum below a heading, or of all criteria, as the form is filled in."""
        below = codes_under({c.code: c.parent for c in self.criteria}, above)
        figures = (self._prefilled_points(code) for code in below if code in self.leaves)
        return sum((points for points in figures if points is not None), Decimal(0))

    # The hidden sheet

    def _write_metadata(self) -> None:
        """Write the season, unit and criteria version to the hidden sheet."""
        criteria = self.form.criteria
        for name, value in (
            ("season", criteria.season), ("cluster", criteria.cluster), ("unit", criteria.unit),
            ("criteria", criteria.criteria_set.stream),
            ("version", str(criteria.criteria_set.latest_version)),
            ("position", str(criteria.as_of.position)),
        ):  # fmt: skip
            self.metadata_sheet.write_string(self.metadata_row_count, 0, name)
            self.metadata_sheet.write_string(self.metadata_row_count, 1, value)
            self.metadata_row_count += 1
        self.metadata_sheet.very_hidden()
        self.metadata_sheet.protect()

    def _write_levels(self, code: str, leaf: Leaf, rule: Lookup | PassFail) -> dict[str, str]:
        """Write a criterion's levels and points to the hidden sheet; return their labels by key."""
        low, high = leaf.span()
        worth = {PASSED: high, FAILED: low}
        if isinstance(rule, Lookup):
            worth = {level.key: level.points for level in rule.table}
        words = {key: key if isinstance(rule, Lookup) else _PASS[key] for key in worth}
        for key, points in worth.items():
            for column, text in enumerate(("level", code, words[key], key)):
                self.metadata_sheet.write_string(self.metadata_row_count, column, text)
            self.metadata_sheet.write_number(self.metadata_row_count, 4, float(points))
            self.metadata_row_count += 1
        return words


def _applicable_criteria(
    criteria: Sequence[Criterion], leaves: Mapping[str, Leaf]
) -> Iterator[Criterion]:
    """Yield the criteria on which a unit is scored, with the headings above them."""
    parents = {criterion.code: criterion.parent for criterion in criteria}
    codes: set[str | None] = set()
    for code in leaves:
        ancestor: str | None = code
        while ancestor is not None and ancestor not in codes:
            codes.add(ancestor)
            ancestor = parents.get(ancestor)
    return (criterion for criterion in criteria if criterion.code in codes)
