"""Read printed self-scoring forms (bảng tự chấm điểm), which have one unit on each sheet.

The result has the same rows as `self_scores.csv`. A "line" is a row with the points of one
criterion, matched to the ledger's ("issued") criteria by number and name. Totals and group sums
are only checked. Any other row is an error if it has points, and otherwise reported as left
out. The unit comes from our hidden sheet, the text above the table or the sheet's name; a
person is asked if none names it, or they differ. A "layer" is whose points are read: the unit's
own or a review's. A "ruled" role is one that a person set by hand.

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
from ledger.tables.candidates import NO, YES, at_header, choose, with_chosen_columns
from ledger.tables.cells import words
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import TablePart, fault_at
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, Sheets
from ledger.tables.headings import (
    Header,
    is_figure,
    is_foot,
    is_rank,
    is_total,
    number_and_words,
    plain,
    row_number_text,
)
from ledger.tables.left_out import around_left_out, row_words, rows_left_out, with_unread_asked
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.issued import Issued, code_meant
from ledger.tables.scores.printed_sums import LOOK_AGAIN, figure, on_line
from ledger.tables.scores.score_columns import (
    OUTSIDE,
    ScoreLine,
    ScoreSheet,
    SumRow,
    below,
    groups_of,
    has_points,
    total_in_words,
    with_layer,
)
from ledger.tables.scores.self_scores import SELF_SCORES
from ledger.tables.scores.unit_columns import OWN, asked_unit, layers_in, may_hold
from ledger.tables.table import RowReading, SheetLayout, TableReading, cell_at, split_by_comma
from ledger.text.damage import UNCOMPUTED, no_value
from ledger.text.names import unit_in_head, unit_named

MARKS = "thidua"
"""The name of the hidden sheet in our own form."""

_COLUMNS = {column.name: column for column in SELF_SCORES.columns}
_BEGINS_A_TOTAL = re.compile(r"tong (?:cong|diem|so diem)\b")
_ONLY = {"bonus": "thuong", "penalty": "tru"}
_NONE = Decimal("0.00")


class FormMarks(NamedTuple):
    """What our own form says about itself."""

    values: Mapping[str, str]
    levels: Mapping[tuple[str, str], str]


_NO_MARKS = FormMarks({}, {})


def form_marks(sheets: Sheets) -> FormMarks:
    """Return what the hidden sheet says; nothing if the file is not our own form."""
    mark_rows = (row for sheet in sheets.sheets if sheet.name == MARKS for row in sheet.rows)
    rows = [[words(cell) for cell in row.cells or ()] for row in mark_rows]
    return FormMarks(
        {row[0]: row[1] for row in rows if len(row) == 2},  # noqa: PLR2004 — a name and its value
        {(row[1], plain(row[2])): row[3] for row in rows if row[0] == "level" and len(row) > 3},  # noqa: PLR2004
    )


@dataclass(slots=True)
class PrintedForm:
    """One sheet with a form, and what was read of it so far."""

    reading: TableReading
    sheet: Sheet
    header: Header
    issued: Issued
    marks: FormMarks = _NO_MARKS
    alone: bool = False
    unit: str = ""
    is_column: bool = False
    """Whether the column of points is already known, as for one unit's column in a summary."""
    note_in: Callable[[SheetRow], str] | None = None
    """Returns a row's note, for a form without a note column of its own."""
    criteria: Mapping[str, Criterion] = field(default_factory=dict)
    group: str = ""
    lines: dict[str, ScoreLine] = field(default_factory=dict)
    sums: list[tuple[SheetRow, str, bool]] = field(default_factory=list)
    """The row of each printed sum, its group if it has one, and whether it surely is a sum."""
    others: list[SheetRow] = field(default_factory=list)

    def read(self) -> None:
        """Find the unit and its criteria, and then read the rows."""
        reading, line = self.reading, self.sheet.rows[self.header.first].number
        self.unit = self.unit or self._unit()
        if not self.unit:
            return
        self.criteria = {c.code: c for c in self.issued.criteria(self.unit)}
        if not self.criteria:
            part, says = self._part("number"), "chưa có tiêu chí nào cho đơn vị này"
            file, examples = reading.file, ", ".join(sorted(self.issued.units)[:12])
            reading.faults.append(
                fault_at(file, part, line, "", says, self.unit, f"mã một đơn vị, như {examples}")
            )
            return
        form_version = self.marks.values.get("version")
        in_force = self.issued.version(self.unit)
        if form_version and in_force and form_version != str(in_force):
            reading.remark(
                f"phiếu lập theo bộ tiêu chí ban hành lần {form_version}, nay dùng lần {in_force}; "
                f"{LOOK_AGAIN} từng dòng"
            )
        if self.is_column or self.issued.layer == OWN or self._take_layer():
            self._read_rows(line)

    def _take_layer(self) -> bool:
        """Read the points from the wanted layer's column; return false if there is none."""
        unit_name = self.issued.units.get(self.unit, self.unit)
        if header := with_layer(
            self.reading, self.sheet, self.header, self.issued.layer, unit_name
        ):
            self.header, self.is_column = header, True
        return self.is_column

    def _read_rows(self, line: int) -> None:
        """Sort the rows, judge the column of points, and then read the lines.

        Bonuses and penalties that the form lacks are added as blank, at the header's `line`.
        """
        reading = self.reading
        header = with_chosen_columns(reading, self.sheet, self.header, (*OUTSIDE, "measured"))
        if header is None:
            reading.whole = False
            return
        self.header = header
        part = SheetLayout.of(self.sheet, header)
        for row_reading in reading.walk(part, sums=True, is_note=_is_split_prose):
            row_reading.took(row_reading.ruled or "out")  # until it is known as a line or a sum
            self._classify_row(SheetRow(row_reading.number, row_reading.cells), row_reading.ruled)
        reading.name_left_out()
        lines = [*self.lines.values()]
        scores = ScoreSheet(
            reading,
            self.sheet,
            header,
            header.places,
            lines,
            self._sums(lines),
            bool(self.marks.values),
            self.is_column,
            any(has_points(words(self._cell(row, "points"))) for row in self.others),
        )
        scores.set_aside_own_totals(self.issued.layer, lambda _: self.unit)
        if (header := scores.settle_points_column()) is None:
            return
        self.header = self._with_unread_asked(header, [line.row for line in lines])
        for row, criterion in lines:
            self._read_line(row, criterion)
            self.sheet.grid.took(row.number, "line", f"tiêu chí {criterion.code}")
        for criterion in self.criteria.values():
            if criterion.type in OUTSIDE and criterion.code not in self.lines:
                self._add(line, criterion.code, "points", {})
        self._report_other_rows([*self.others, *scores.strays])

    def _with_unread_asked(self, header: Header, rows: Sequence[SheetRow]) -> Header:
        """Ask about the other columns of the criteria's rows, except those of another scorer."""
        headings = (
            f"{header.blocks.get(index, '')} {text}" for index, text in enumerate(header.headings)
        )
        layer = self.issued.layer
        layers = (
            index
            for index, heading in enumerate(headings)
            if layers_in(heading) or (layer != OWN and may_hold(header.heading(index), layer))
        )
        header = header._replace(declined=header.declined.union(layers))
        sheet = replace(self.sheet, rows=[*self.sheet.rows[: header.last + 1], *rows])
        return with_unread_asked(self.reading, sheet, header)

    # Which unit

    def _unit(self) -> str:
        """Return the unit's code: as marked, answered, or named; nothing if that is not clear."""
        reading, sheet, units = self.reading, self.sheet, self.issued.units
        head = paper_head(sheet, self.header)
        stated_unit = self.marks.values.get("unit") or (
            reading.answers.unit if self.alone else None
        )
        named_units = (unit_in_head(head.lines, sheet.name, units), unit_named(sheet.name, units))
        codes = [*dict.fromkeys(filter(None, (stated_unit, *named_units)))]
        says = "không rõ là phiếu tự chấm của đơn vị nào"
        fault = at_header(reading, sheet, self.header, self.header.places.get("number", 0), says)
        source = f"trang «{sheet.name}»" if sheet.name else "bảng tự chấm"
        asks = f"Trong tệp {reading.file}, {source} là phiếu của đơn vị nào?"
        if len(codes) > 1:
            candidates = {code: units.get(code, code) for code in codes}
            fault = fault._replace(says=f"{says}: {' hay '.join(candidates.values())}")
            return choose(reading, fault, asks, candidates) or ""
        if stated_unit:
            return stated_unit
        if named_units[0] and not (reading.answers.preview and head.says_more(units)):
            reading.remarks.append(f"{source} được đọc là phiếu của {units[named_units[0]]}")
        elif reading.answers.preview and ((name := head.owner(units)) or not self.alone):
            unit = asked_unit(reading, fault, name or sheet.name, asks, units, "không đọc bảng này")
            return unit if unit and unit != NO else ""
        elif self.alone:
            reading.ask(self._part("number"), fault.line, "", says, "unit")
        else:  # one answer could not serve for several sheets
            accepts = "tên một đơn vị ở đầu bảng, như trong danh sách đơn vị"
            reading.faults.append(fault._replace(accepts=accepts))
        return named_units[0] or ""

    # Which row is what

    def _cell(self, row: SheetRow, column: str) -> Cell:
        return cell_at(row, self.header.places.get(column))

    def _figure(self, row: SheetRow, column: str) -> Decimal | None:
        return figure(self._cell(row, column), self.reading.answers.decimal)

    def _classify_row(self, row: SheetRow, ruled_role: str | None) -> None:
        """Keep a row as a criterion's, as a sum, or as neither."""
        name, number = self._cell(row, "name"), self._cell(row, "number")
        criterion = self._criterion(row, row_number_text(number), plain(name))
        apart, says = number_and_words(number, name)
        if criterion is None and says != words(name):
            criterion = self._criterion(row, apart, plain(says))
        if ruled_role:
            self._classify_as_ruled(row, ruled_role, criterion)
        elif criterion is None:
            label = name or number or row_words(row)
            if is_total(label) or _BEGINS_A_TOTAL.match(plain(label)):
                sure = is_total(words(label).partition(":")[0])
                if sure or total_in_words(row) or any(map(is_figure, (row.cells or ())[1:])):
                    self.sums.append((row, "", sure))
                    return
            if is_rank(label):
                reason = "sổ tự xếp thứ theo điểm"
                self.reading.remarks += rows_left_out(self.sheet, [row], reason)
            else:
                self.others.append(row)
        elif criterion.type is None:
            self.group = criterion.code
            self.sums.append((row, criterion.code, True))
        elif (first := self.lines.get(criterion.code)) is None:
            self.lines[criterion.code] = ScoreLine(row, criterion)
        elif self._is_heading(first) and not self._is_heading(ScoreLine(row, criterion)):
            self.sums.append((first.row, criterion.code, True))
            self.lines[criterion.code] = ScoreLine(row, criterion)
        else:
            self._fault(row, "code", f"tiêu chí {criterion.code} đã có ở dòng {first.row.number}")

    def _classify_as_ruled(
        self, row: SheetRow, ruled_role: str, criterion: Criterion | None
    ) -> None:
        if ruled_role == "total":
            self.sums.append((row, "", True))
        elif ruled_role == "line":
            if not (criterion and criterion.type) or criterion.code in self.lines:
                criterion = self._asked_criterion(row)
            first = criterion and self.lines.setdefault(criterion.code, ScoreLine(row, criterion))
            if first and first.row is not row:
                self._fault(row, "code", f"tiêu chí này đã có ở dòng {first.row.number}")
        elif criterion and not criterion.type:
            self.group = criterion.code
            self.sums.append((row, criterion.code, True))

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
            f"«{printable_excerpt(words(self._cell(row, 'name')))}» là tiêu chí nào?"
        )
        return self.criteria.get(choose(self.reading, fault, asks, leaves) or "")

    def _is_heading(self, line: ScoreLine) -> bool:
        """Return whether a line only says «Điểm trừ», and so may stand above its criterion."""
        name = plain(number_and_words(*(self._cell(line.row, c) for c in ("number", "name")))[1])
        return name != plain(line.criterion.name) and self._sole_bonus_or_penalty(name) is not None

    def _criterion(self, row: SheetRow, number: str, name: str) -> Criterion | None:
        """Return the issued criterion of a line: by its words, or by its number and maximum."""
        if not name:
            return self.criteria.get(code_meant(number, self.criteria))
        top = self.group.partition(".")[0]
        codes = (number, f"{self.group}.{number}", f"{top}.{number}")
        by_number = [self.criteria[code] for code in codes if code in self.criteria]
        by_name = [c for c in self.criteria.values() if plain(c.name) == name]
        if by_both := [c for c in by_number if c in by_name]:
            return by_both[0]
        in_group = [c for c in by_name if c.parent == self.group] or by_name
        if len(in_group) == 1:
            if "." in number and number in self.criteria:
                says = (
                    f"ghi mục {number}, đọc theo tên là tiêu chí {in_group[0].code}; {LOOK_AGAIN}"
                )
                self.reading.remarks.append(on_line(self.sheet.name, row.number, says))
            return in_group[0]
        most = self._figure(row, "max")
        by_maximum = [c for c in by_number if most and c.max == most]
        if by_maximum and not by_name and self._is_row_of(row, by_maximum[0]):
            says = f"dòng «{words(self._cell(row, 'name'))}» được đọc là tiêu chí "
            self.reading.remarks.append(
                f"{says}{by_maximum[0].code} «{by_maximum[0].name}», theo số mục"
            )
            return by_maximum[0]
        return self._sole_bonus_or_penalty(name)

    def _is_row_of(self, row: SheetRow, criterion: Criterion) -> bool:
        """Return whether a differently worded row is this criterion; a page asks, once for all."""
        name = words(self._cell(row, "name"))
        plain_name = plain(number_and_words(self._cell(row, "number"), name)[1])
        is_same = (
            plain_name == plain(criterion.name)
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
        """Return the sums with their lines; a total before the last may be that of a group."""
        head = self.sheet.rows[: self.header.first]
        above = [row for row in head if total_in_words(row) and "tự chấm" in row_words(row).lower()]
        sum_rows = [SumRow(SheetRow(row.number, [row_words(row)]), "", [lines]) for row in above]
        totals = [row for row, group, _ in self.sums if not group]
        last = max((row.number for row in (*totals, *(line.row for line in lines))), default=0)
        for row, group, sure in self.sums:
            if group:
                own_line = [self.lines[group]] if group in self.lines else []
                sum_rows.append(
                    SumRow(row, group, [own_line or below(group, lines, self.criteria)])
                )
                continue
            before = [line for line in lines if line.row.number < row.number < last]
            groups = groups_of(before[-1].criterion, self.criteria) if before else []
            scopes = [lines, before, *(below(code, lines, self.criteria) for code in groups)]
            sum_rows.append(SumRow(row, "", [scope for scope in scopes if scope], sure))
        summing = self.issued.summing(self.unit)
        return [sum_row._replace(summing=summing) for sum_row in sum_rows]

    def _report_other_rows(self, others: Sequence[SheetRow]) -> None:
        """Add an error for each other row that has points; name the rest, and unread columns."""
        ignored_rows: list[SheetRow] = []
        for row in others:
            texts = [words(self._cell(row, column)) for column in ("points", *OUTSIDE)]
            if total_in_words(row) or any(map(has_points, texts)):
                label = words(self._cell(row, "name")) or words(self._cell(row, "number"))
                self._fault(row, "code", "có điểm nhưng không khớp tiêu chí nào đã ban hành", label)
            elif not (self.marks.values and _is_for_signing(row)):  # we printed that
                ignored_rows.append(row)
        for says in around_left_out(self.sheet, self.header):
            self.reading.remark(says)
        self.reading.remarks += rows_left_out(
            self.sheet, ignored_rows, "không phải tiêu chí, không có điểm"
        )

    # Lines

    def _read_line(self, row: SheetRow, criterion: Criterion) -> None:
        usual_column = criterion.type if criterion.type in OUTSIDE else "points"
        column = usual_column if words(self._cell(row, usual_column)).strip("-–—") else "points"
        for other in ("points", *OUTSIDE):
            if other != column:
                self._check_beside(row, other, column, usual_column)
        most = self._figure(row, "max")
        if most is not None and usual_column == "points" and most != criterion.max:
            says = f"điểm tối đa in {viet(most)}, đã ban hành {viet(criterion.max)}; {LOOK_AGAIN}"
            self.reading.remarks.append(on_line(self.sheet.name, row.number, says))
        cells = {c: self._cell(row, c) for c in ("evidence", "note", "measured")}
        cells["points"] = self._cell(row, column)
        if self.note_in:
            cells["note"] = self.note_in(row)
        if criterion.rule is not None and cells["points"] == UNCOMPUTED:
            cells["points"] = ""  # the ledger computes these points
        if isinstance(cells["evidence"], str):
            cells["evidence"] = cells["evidence"].replace(";", "\n")
        level = plain(cells["measured"])
        cells["measured"] = self.marks.levels.get((criterion.code, level), cells["measured"])
        if criterion.rule is None and not self.marks.values and cells["measured"] != "":
            cells["measured"] = ""  # an office's own remark on the result, such as «Đạt 100%»
            heading = self.header.quoted_heading(self.header.places["measured"])
            self.reading.remark(f"bỏ qua cột {heading} ở các tiêu chí không có cách tính")
        self._add(row.number, criterion.code, column, cells)

    def _check_beside(self, row: SheetRow, other: str, column: str, usual_column: str) -> None:
        """Add an error if a line has points in another column than the one that is read."""
        text = words(self._cell(row, other))
        other_points = self._figure(row, other)
        if wrong := no_value(text):
            self._fault(row, "points", wrong[0], text, other, wrong[1])
        elif other == "points":
            if other_points is not None and abs(other_points) != abs(
                self._figure(row, column) or _NONE
            ):
                says = (
                    f"khác với «{printable_excerpt(words(self._cell(row, column)))}» "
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
        bonus, penalty = (abs(self._figure(row, column) or _NONE) for column in OUTSIDE)
        return most is not None and points == most + bonus - penalty

    def _add(self, line: int, code: str, column: str, row_cells: Mapping[str, Cell]) -> None:
        cells = {"unit": self.unit, "code": code, "points": "", **row_cells}
        column_cells = [(_COLUMNS[name], cell) for name, cell in cells.items()]
        self.reading.taken.append(self.reading.row(line, column_cells, self._part(column)))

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
    return is_foot(row.cells or ()) or not plain(row_words(row))
