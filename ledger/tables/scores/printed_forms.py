"""Read printed self-scoring forms (bảng tự chấm điểm), which have one unit on each sheet.

The result has the same rows as `self_scores.csv`. A "line" is a row with the points of one
criterion, matched to the ledger's ("issued") criteria by number and name. Totals and group sums
are only checked. Any other row is an error if it has points, and otherwise reported as left
out. The unit comes from our hidden sheet, the text above the table or the sheet's name; a
person is asked if none names it, or they differ. A "layer" is whose points are read: the unit's
own or a review's. A row's role is what it is read as, such as a line or a total; a "ruled" role is
one that a person set by hand. A criterion without a `type` is a group of criteria.

Results go to `reading`: parsed rows, errors (`faults`), warnings (`remarks`) and questions to the
user. `reading.answers.preview` is set if the file is being read for a preview page.

Our own form has a hidden sheet named `thidua`. Column A has a name and column B its value:
`season`, `cluster`, `unit`, `criteria`, `version`. A row for each level that can be chosen has
`level` in column A, then the criterion's code, the level's words, and its key as in `measured`.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.values import viet
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import NO, YES, choose, fault_at_heading, with_chosen_columns
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import TablePart, fault_at
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, Sheets
from ledger.tables.headings import (
    Header,
    is_figure,
    is_rank,
    is_signature_row,
    is_total,
    normalised_text,
    number_and_words,
    row_number_text,
)
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.printed_sums import LOOK_AGAIN, parse_figure, remark_on_line
from ledger.tables.scores.reference_data import ReferenceData, match_code_ignoring_case
from ledger.tables.scores.score_columns import (
    BONUS_AND_PENALTY,
    ScoreLine,
    ScoreSheet,
    SumRow,
    groups_of,
    has_points,
    header_for_layer,
    lines_of_group,
    total_in_words,
)
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.tables.scores.unit_columns import OWN_LAYER, ask_for_unit, layers_in, may_hold_layer
from ledger.tables.table import RowReading, SheetLayout, TableReading, cell_at, split_by_comma
from ledger.tables.unread_content import (
    ask_about_unread_columns,
    remarks_around_table,
    remarks_on_skipped_rows,
    row_text,
)
from ledger.text.damage import UNCOMPUTED, missing_value_problem
from ledger.text.names import unit_in_head, unit_named

HIDDEN_SHEET_NAME = "thidua"
"""The name of the hidden sheet in our own form."""

_COLUMNS = {column.name: column for column in SELF_SCORES.columns}
_BEGINS_A_TOTAL = re.compile(r"tong (?:cong|diem|so diem)\b")
_ONLY = {"bonus": "thuong", "penalty": "tru"}
"""The word, without accents, by which a row names only its kind: «Điểm thưởng», «Điểm trừ»."""
_ZERO = Decimal("0.00")


class FormMetadata(NamedTuple):
    """Our own form's hidden sheet: values by name, and level keys by (criterion, level's words)."""

    values: Mapping[str, str]
    levels: Mapping[tuple[str, str], str]


_NO_MARKS = FormMetadata({}, {})


class _PrintedSum(NamedTuple):
    """A row with a group's sum, or else a total. An uncertain one only begins like a total."""

    row: SheetRow
    group: str = ""
    is_certain: bool = True


def form_metadata(sheets: Sheets) -> FormMetadata:
    """Return what the hidden sheet says; nothing if the file is not our own form."""
    mark_rows = (
        row for sheet in sheets.sheets if sheet.name == HIDDEN_SHEET_NAME for row in sheet.rows
    )
    rows = [[cell_text(cell) for cell in row.cells or ()] for row in mark_rows]
    return FormMetadata(
        {row[0]: row[1] for row in rows if len(row) == 2},  # noqa: PLR2004 — a name and its value
        {
            (row[1], normalised_text(row[2])): row[3]
            for row in rows
            if row[0] == "level" and len(row) > 3  # noqa: PLR2004
        },
    )


@dataclass(slots=True)
class PrintedForm:
    """One sheet with a form, and what was read of it so far."""

    reading: TableReading
    sheet: Sheet
    header: Header
    reference: ReferenceData
    metadata: FormMetadata = _NO_MARKS
    is_only_form: bool = False
    unit: str = ""
    is_column_known: bool = False
    """Whether the column of points is already known, as for one unit's column in a summary."""
    note_in: Callable[[SheetRow], str] | None = None
    """Returns a row's note, for a form without a note column of its own."""
    criteria: Mapping[str, Criterion] = field(default_factory=dict)
    group: str = ""
    """The code of the group whose heading was read last."""
    lines: dict[str, ScoreLine] = field(default_factory=dict)
    sums: list[_PrintedSum] = field(default_factory=list)
    unmatched_rows: list[SheetRow] = field(default_factory=list)

    def read(self) -> None:
        """Find the unit and its criteria, and then read the rows."""
        reading, line = self.reading, self.sheet.rows[self.header.first_row].number
        self.unit = self.unit or self._unit()
        if not self.unit:
            return
        self.criteria = {c.code: c for c in self.reference.criteria(self.unit)}
        if not self.criteria:
            part, says = self._part("number"), "chưa có tiêu chí nào cho đơn vị này"
            file, examples = reading.file, ", ".join(sorted(self.reference.units)[:12])
            reading.faults.append(
                fault_at(file, part, line, "", says, self.unit, f"mã một đơn vị, như {examples}")
            )
            return
        form_version = self.metadata.values.get("version")
        in_force = self.reference.version(self.unit)
        if form_version and in_force and form_version != str(in_force):
            reading.remark(
                f"phiếu lập theo bộ tiêu chí ban hành lần {form_version}, nay dùng lần {in_force}; "
                f"{LOOK_AGAIN} từng dòng"
            )
        if self.is_column_known or self.reference.layer == OWN_LAYER or self._take_layer():
            self._read_rows(line)

    def _take_layer(self) -> bool:
        """Read the points from the wanted layer's column; return false if there is none."""
        unit_name = self.reference.units.get(self.unit, self.unit)
        if header := header_for_layer(
            self.reading, self.sheet, self.header, self.reference.layer, unit_name
        ):
            self.header, self.is_column_known = header, True
        return self.is_column_known

    def _read_rows(self, line: int) -> None:
        """Classify the rows, settle which column holds the points, and then read the lines.

        Bonuses and penalties that the form lacks are added as blank, at the header's `line`.
        """
        reading = self.reading
        header = with_chosen_columns(
            reading, self.sheet, self.header, (*BONUS_AND_PENALTY, "measured")
        )
        if header is None:
            reading.is_complete = False
            return
        self.header = header
        part = SheetLayout.of(self.sheet, header)
        for row_reading in reading.walk(part, sums=True, is_note=_is_split_prose):
            # The preview shows a row as left out until it is known to be a line or a sum.
            row_reading.note_role(row_reading.ruled_role or "out")
            self._classify_row(
                SheetRow(row_reading.number, row_reading.cells), row_reading.ruled_role
            )
        reading.report_skipped_rows()
        lines = [*self.lines.values()]
        scores = ScoreSheet(
            reading,
            self.sheet,
            header,
            header.places,
            lines,
            self._sums(lines),
            is_our_form=bool(self.metadata.values),
            is_column_known=self.is_column_known,
            has_unmatched=any(
                has_points(cell_text(self._cell(row, "points"))) for row in self.unmatched_rows
            ),
        )
        scores.set_aside_own_totals(self.reference.layer, lambda _: self.unit)
        if (header := scores.settle_points_column()) is None:
            return
        self.header = self._with_unread_asked(header, [line.row for line in lines])
        for row, criterion in lines:
            self._read_line(row, criterion)
            self.sheet.grid.note_role(row.number, "line", f"tiêu chí {criterion.code}")
        for criterion in self.criteria.values():
            if criterion.type in BONUS_AND_PENALTY and criterion.code not in self.lines:
                self._add(line, criterion.code, "points", {})
        self._report_other_rows([*self.unmatched_rows, *scores.false_totals])

    def _with_unread_asked(self, header: Header, rows: Sequence[SheetRow]) -> Header:
        """Ask about the other columns of the criteria's rows, except those of another scorer."""
        headings = (
            f"{header.blocks.get(index, '')} {text}" for index, text in enumerate(header.headings)
        )
        layer = self.reference.layer
        layers = (
            index
            for index, heading in enumerate(headings)
            if layers_in(heading)
            or (layer != OWN_LAYER and may_hold_layer(header.heading(index), layer))
        )
        header = header._replace(declined_indexes=header.declined_indexes.union(layers))
        sheet = replace(self.sheet, rows=[*self.sheet.rows[: header.last_row + 1], *rows])
        return ask_about_unread_columns(self.reading, sheet, header)

    # Which unit

    def _unit(self) -> str:
        """Return the unit's code from the hidden sheet, the user or a name; empty if unclear."""
        reading, sheet, units = self.reading, self.sheet, self.reference.units
        head = paper_head(sheet, self.header)
        stated_unit = self.metadata.values.get("unit") or (
            reading.answers.unit if self.is_only_form else None
        )
        named_units = (unit_in_head(head.lines, sheet.name, units), unit_named(sheet.name, units))
        codes = [*dict.fromkeys(filter(None, (stated_unit, *named_units)))]
        says = "không rõ là phiếu tự chấm của đơn vị nào"
        fault = fault_at_heading(
            reading, sheet, self.header, self.header.places.get("number", 0), says
        )
        source = f"trang «{sheet.name}»" if sheet.name else "bảng tự chấm"
        asks = f"Trong tệp {reading.file}, {source} là phiếu của đơn vị nào?"
        if len(codes) > 1:
            candidates = {code: units.get(code, code) for code in codes}
            fault = fault._replace(says=f"{says}: {' hay '.join(candidates.values())}")
            return choose(reading, fault, asks, candidates) or ""
        if stated_unit:
            return stated_unit
        if named_units[0] and not (reading.answers.preview and head.owner_has_longer_name(units)):
            reading.remarks.append(f"{source} được đọc là phiếu của {units[named_units[0]]}")
        elif reading.answers.preview and ((name := head.owner(units)) or not self.is_only_form):
            unit = ask_for_unit(
                reading, fault, name or sheet.name, asks, units, "không đọc bảng này"
            )
            return unit if unit and unit != NO else ""
        elif self.is_only_form:
            reading.ask(self._part("number"), fault.line, "", says, "unit")
        else:  # one answer could not serve for several sheets
            accepts = "tên một đơn vị ở đầu bảng, như trong danh sách đơn vị"
            reading.faults.append(fault._replace(accepts=accepts))
        return named_units[0] or ""

    # Which row is what

    def _cell(self, row: SheetRow, column: str) -> Cell:
        return cell_at(row, self.header.places.get(column))

    def _figure(self, row: SheetRow, column: str) -> Decimal | None:
        return parse_figure(self._cell(row, column), self.reading.answers.decimal)

    def _classify_row(self, row: SheetRow, ruled_role: str | None) -> None:
        """Keep a row as a criterion's, as a sum, or as neither."""
        name, number = self._cell(row, "name"), self._cell(row, "number")
        criterion = self._criterion(row, row_number_text(number), normalised_text(name))
        split_number, split_name = number_and_words(number, name)
        if criterion is None and split_name != cell_text(name):
            criterion = self._criterion(row, split_number, normalised_text(split_name))
        if ruled_role:
            self._classify_as_ruled(row, ruled_role, criterion)
        elif criterion is None:
            self._classify_without_criterion(row, label=name or number or row_text(row))
        elif criterion.type is None:
            self.group = criterion.code
            self.sums.append(_PrintedSum(row, criterion.code))
        elif (first := self.lines.get(criterion.code)) is None:
            self.lines[criterion.code] = ScoreLine(row, criterion)
        elif self._is_heading(first) and not self._is_heading(ScoreLine(row, criterion)):
            # The earlier row was only a heading above this line, so its points are a sum.
            self.sums.append(_PrintedSum(first.row, criterion.code))
            self.lines[criterion.code] = ScoreLine(row, criterion)
        else:
            self._fault(row, "code", f"tiêu chí {criterion.code} đã có ở dòng {first.row.number}")

    def _classify_without_criterion(self, row: SheetRow, label: Cell) -> None:
        """Keep a row as a total or as unmatched; a printed rank is skipped with a remark."""
        if is_total(label) or _BEGINS_A_TOTAL.match(normalised_text(label)):
            is_certain = is_total(cell_text(label).partition(":")[0])
            if is_certain or total_in_words(row) or any(map(is_figure, (row.cells or ())[1:])):
                self.sums.append(_PrintedSum(row, is_certain=is_certain))
                return
        if is_rank(label):
            reason = "sổ tự xếp thứ theo điểm"  # "the ledger itself ranks by points"
            self.reading.remarks += remarks_on_skipped_rows(self.sheet, [row], reason)
        else:
            self.unmatched_rows.append(row)

    def _classify_as_ruled(
        self, row: SheetRow, ruled_role: str, criterion: Criterion | None
    ) -> None:
        if ruled_role == "total":
            self.sums.append(_PrintedSum(row))
        elif ruled_role == "line":
            if not (criterion and criterion.type) or criterion.code in self.lines:
                criterion = self._asked_criterion(row)
            first = criterion and self.lines.setdefault(criterion.code, ScoreLine(row, criterion))
            if first and first.row is not row:
                self._fault(row, "code", f"tiêu chí này đã có ở dòng {first.row.number}")
        elif criterion and not criterion.type:
            self.group = criterion.code
            self.sums.append(_PrintedSum(row, criterion.code))

    def _asked_criterion(self, row: SheetRow) -> Criterion | None:
        """Ask which criterion a row is, after a person marked it as a line."""
        leaves = {
            code: f"{code}. {printable_excerpt(c.name)}"
            for code, c in self.criteria.items()
            if c.type
        }
        fault = FileFault(self.reading.file, row.number, "", "", sheet=self.sheet.name)
        asks = (
            f"Dòng {row.number} "
            f"«{printable_excerpt(cell_text(self._cell(row, 'name')))}» là tiêu chí nào?"
        )
        return self.criteria.get(choose(self.reading, fault, asks, leaves) or "")

    def _is_heading(self, line: ScoreLine) -> bool:
        """Return whether a line only says «Điểm trừ», and so may stand above its criterion."""
        _, words = number_and_words(self._cell(line.row, "number"), self._cell(line.row, "name"))
        name = normalised_text(words)
        return (
            name != normalised_text(line.criterion.name)
            and self._sole_bonus_or_penalty(name) is not None
        )

    def _criterion(self, row: SheetRow, number: str, name: str) -> Criterion | None:
        """Return the issued criterion of a line: by its words, or by its number and maximum."""
        if not name:
            return self.criteria.get(match_code_ignoring_case(number, self.criteria))
        top_group = self.group.partition(".")[0]
        codes = (number, f"{self.group}.{number}", f"{top_group}.{number}")
        by_number = [self.criteria[code] for code in codes if code in self.criteria]
        by_name = [c for c in self.criteria.values() if normalised_text(c.name) == name]
        if by_both := [c for c in by_number if c in by_name]:
            return by_both[0]
        in_group = [c for c in by_name if c.parent == self.group] or by_name
        if len(in_group) == 1:
            if "." in number and number in self.criteria:
                says = (
                    f"ghi mục {number}, đọc theo tên là tiêu chí {in_group[0].code}; {LOOK_AGAIN}"
                )
                self.reading.remarks.append(remark_on_line(self.sheet.name, row.number, says))
            return in_group[0]
        printed_maximum = self._figure(row, "max")
        by_maximum = [c for c in by_number if printed_maximum and c.max == printed_maximum]
        if by_maximum and not by_name and self._is_row_of(row, by_maximum[0]):
            says = f"dòng «{cell_text(self._cell(row, 'name'))}» được đọc là tiêu chí "
            self.reading.remarks.append(
                f"{says}{by_maximum[0].code} «{by_maximum[0].name}», theo số mục"
            )
            return by_maximum[0]
        return self._sole_bonus_or_penalty(name)

    def _is_row_of(self, row: SheetRow, criterion: Criterion) -> bool:
        """Return whether a differently worded row is this criterion: yes, unless a user objects."""
        name = cell_text(self._cell(row, "name"))
        plain_name = normalised_text(number_and_words(self._cell(row, "number"), name)[1])
        is_same = (
            plain_name == normalised_text(criterion.name)
            or self._sole_bonus_or_penalty(plain_name) is criterion
        )
        if is_same or not self.reading.answers.preview:
            return True
        says = f"khác tên tiêu chí {criterion.code} «{printable_excerpt(criterion.name)}»"
        fault = FileFault(self.reading.file, row.number, "", says, name, sheet=self.sheet.name)
        asks = "Các dòng khác tên nhưng cùng số mục và điểm tối đa có phải là tiêu chí đã ban hành?"
        return choose(self.reading, fault, asks, {YES: "đúng", NO: "không, là tiêu chí khác"}) != NO

    def _sole_bonus_or_penalty(self, name: str) -> Criterion | None:
        """Return the only criterion of a kind for a line that just says «Điểm thưởng» or «trừ»."""
        kinds = [k for k, w in _ONLY.items() if name in {f"diem {w}", w, f"diem {w} khac"}]
        of_kind = [c for c in self.criteria.values() if c.type in kinds]
        return of_kind[0] if len(of_kind) == 1 else None

    def _sums(self, lines: Sequence[ScoreLine]) -> list[SumRow]:
        """Return each printed sum with the sets of lines it may add up: all, a part or a group."""
        head = self.sheet.rows[: self.header.first_row]
        totals_in_head = [
            row for row in head if total_in_words(row) and "tự chấm" in row_text(row).lower()
        ]
        sum_rows = [
            SumRow(SheetRow(row.number, [row_text(row)]), "", [lines]) for row in totals_in_head
        ]
        totals = [printed_sum.row for printed_sum in self.sums if not printed_sum.group]
        last_row_number = max(
            (row.number for row in (*totals, *(line.row for line in lines))), default=0
        )
        for row, group, is_certain in self.sums:
            if group:
                own_line = [self.lines[group]] if group in self.lines else []
                sum_rows.append(
                    SumRow(row, group, [own_line or lines_of_group(group, lines, self.criteria)])
                )
                continue
            # A total that is not the last row may be a subtotal of the lines or groups above it.
            lines_above = [line for line in lines if line.row.number < row.number < last_row_number]
            groups = groups_of(lines_above[-1].criterion, self.criteria) if lines_above else []
            scopes = [
                lines,
                lines_above,
                *(lines_of_group(code, lines, self.criteria) for code in groups),
            ]
            sum_rows.append(SumRow(row, "", [scope for scope in scopes if scope], is_certain))
        summing = self.reference.total_calculator(self.unit)
        return [sum_row._replace(summing=summing) for sum_row in sum_rows]

    def _report_other_rows(self, others: Sequence[SheetRow]) -> None:
        """Add an error for each other row that has points; name the rest, and unread columns."""
        ignored_rows: list[SheetRow] = []
        for row in others:
            texts = [
                cell_text(self._cell(row, column)) for column in ("points", *BONUS_AND_PENALTY)
            ]
            if total_in_words(row) or any(map(has_points, texts)):
                label = cell_text(self._cell(row, "name")) or cell_text(self._cell(row, "number"))
                self._fault(row, "code", "có điểm nhưng không khớp tiêu chí nào đã ban hành", label)
            elif not (self.metadata.values and _is_for_signing(row)):  # we printed that
                ignored_rows.append(row)
        for says in remarks_around_table(self.sheet, self.header):
            self.reading.remark(says)
        self.reading.remarks += remarks_on_skipped_rows(
            self.sheet, ignored_rows, "không phải tiêu chí, không có điểm"
        )

    # Lines

    def _read_line(self, row: SheetRow, criterion: Criterion) -> None:
        usual_column = criterion.type if criterion.type in BONUS_AND_PENALTY else "points"
        column = usual_column if cell_text(self._cell(row, usual_column)).strip("-–—") else "points"
        for other in ("points", *BONUS_AND_PENALTY):
            if other != column:
                self._check_beside(row, other, column, usual_column)
        printed_maximum = self._figure(row, "max")
        if (
            printed_maximum is not None
            and usual_column == "points"
            and printed_maximum != criterion.max
        ):
            says = f"điểm tối đa in {viet(printed_maximum)}, đã ban hành {viet(criterion.max)}"
            says += f"; {LOOK_AGAIN}"
            self.reading.remarks.append(remark_on_line(self.sheet.name, row.number, says))
        cells = {c: self._cell(row, c) for c in ("evidence", "note", "measured")}
        cells["points"] = self._cell(row, column)
        if self.note_in:
            cells["note"] = self.note_in(row)
        if criterion.rule is not None and cells["points"] == UNCOMPUTED:
            cells["points"] = ""  # the ledger computes these points
        if isinstance(cells["evidence"], str):
            cells["evidence"] = cells["evidence"].replace(";", "\n")
        level = normalised_text(cells["measured"])
        cells["measured"] = self.metadata.levels.get((criterion.code, level), cells["measured"])
        if criterion.rule is None and not self.metadata.values and cells["measured"] != "":
            cells["measured"] = ""  # an office's own remark on the result, such as «Đạt 100%»
            heading = self.header.quoted_heading(self.header.places["measured"])
            self.reading.remark(f"bỏ qua cột {heading} ở các tiêu chí không có cách tính")
        self._add(row.number, criterion.code, column, cells)

    def _check_beside(self, row: SheetRow, other: str, column: str, usual_column: str) -> None:
        """Add an error if column `other` is broken, or disagrees with the points in `column`."""
        text = cell_text(self._cell(row, other))
        other_points = self._figure(row, other)
        if wrong := missing_value_problem(text):
            self._fault(row, "points", wrong[0], text, other, wrong[1])
        elif other == "points":
            read_points = self._figure(row, column) or _ZERO
            if other_points is not None and abs(other_points) != abs(read_points):
                says = (
                    f"khác với «{printable_excerpt(cell_text(self._cell(row, column)))}» "
                    "ghi ở cùng dòng"
                )
                self._fault(row, "points", says, text, other)
        elif (
            other != usual_column
            and has_points(text)
            and other_points != 0
            and not self._is_explained(row)
        ):
            says = "điểm thưởng, điểm trừ phải ghi ở dòng riêng của điểm thưởng, điểm trừ"
            self._fault(row, "points", says, text, other)

    def _is_explained(self, row: SheetRow) -> bool:
        """Return whether the points are the maximum plus the line's bonus, less its penalty."""
        most, points = (self._figure(row, column) for column in ("max", "points"))
        bonus, penalty = (abs(self._figure(row, column) or _ZERO) for column in BONUS_AND_PENALTY)
        return most is not None and points == most + bonus - penalty

    def _add(self, line: int, code: str, column: str, row_cells: Mapping[str, Cell]) -> None:
        cells = {"unit": self.unit, "code": code, "points": "", **row_cells}
        column_cells = [(_COLUMNS[name], cell) for name, cell in cells.items()]
        self.reading.parsed_rows.append(
            self.reading.parse_row(line, column_cells, self._part(column))
        )

    def _fault(
        self,
        row: SheetRow,
        name: str,
        says: str,
        content: str | None = None,
        column: str = "points",
        accepts: str | None = None,
    ) -> None:
        part = self._part(column)
        fault = fault_at(self.reading.file, part, row.number, name, says, content, accepts)
        self.reading.faults.append(fault)

    def _part(self, column: str) -> TablePart:
        """Return cell locations for error messages, with the points taken from `column`."""
        places = {name: index for name, index in self.header.places.items() if name in _COLUMNS}
        index = self.header.places.get(column, 0)
        places = {**places, "points": index, "code": self.header.places.get("name", 0)}
        headings = {name: " ".join(self.header.headings[n].split()) for name, n in places.items()}
        return TablePart(self.sheet.name, places, headings)


def _is_split_prose(row: RowReading) -> bool:
    """Return whether a row without figures, such as a dateline, has a stray comma."""
    is_split = split_by_comma(row.part.sheet, row.part.header, SheetRow(row.number, row.cells))
    return bool(is_split) and not any(map(is_figure, row.cells))


def _is_for_signing(row: SheetRow) -> bool:
    """Return whether a row has the titles of those who sign, or only hints in brackets."""
    return is_signature_row(row.cells or ()) or not normalised_text(row_text(row))
