"""Read a spreadsheet of units (danh sách đơn vị) in the layouts that offices use.

The cluster is named in a column, perhaps merged or written only once, or in a row of its
own above its units. «Khối trưởng» (the cluster's head) is in a column, among the notes, or
beside the name; or heads and deputies have columns of their own.

Each row gets a role: `group` (it starts a cluster), `line` (it lists units) or `out` (it is
ignored). A ruling is the user's choice of a role on the preview, and overrides the guess.
Where a cell is ambiguous, `choose` returns the user's earlier answer, or else adds the question to
the errors and returns None.
"""

import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from ledger.accounts.local_accounts import is_email
from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook
from ledger.importing.enrolment.listed_names import (
    SKIP_ENTRY,
    TITLES,
    Ask,
    read_or_ask_title,
    title_in,
    units_in,
    without_remarks,
)
from ledger.importing.enrolment.officials import EMAIL_EXAMPLE, MAX_NAME_LENGTH
from ledger.kernel import patterns as re
from ledger.tables.answers import Answers
from ledger.tables.cells import BadCell, a_text, cell_text
from ledger.tables.choice_questions import (
    NO,
    YES,
    choose,
    column_texts,
    fault_at_heading,
    with_named_column,
)
from ledger.tables.faults import printable_excerpt
from ledger.tables.file_table import (
    Column,
    FileTable,
    Layout,
    TablePart,
    fault_at,
    optional_column,
    unreadable_table,
)
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Cell, Sheet, SheetRow
from ledger.tables.headings import (
    Header,
    is_signature_row,
    is_total,
    normalised_text,
    number_and_words,
    row_number_text,
)
from ledger.tables.overruling import apply_rulings
from ledger.tables.prose_lists.prose_confirming import confirm_prose_rows
from ledger.tables.prose_lists.prose_names import LEADER_TITLE
from ledger.tables.shorthand import says_none
from ledger.tables.table import SheetLayout, TableReading, cell_at, find_table, split_by_comma
from ledger.tables.unread_content import (
    ask_about_unread_columns,
    remarks_around_table,
    remarks_on_skipped_rows,
    row_text,
)
from ledger.text.names import spelling
from ledger.text.unreadable import UnreadableFile

_LEADS = re.compile(LEADER_TITLE, re.IGNORECASE)
_NAMED_LEAD = re.compile(
    rf"[-–,;( ]*({LEADER_TITLE}) ?: ?(.+?)(?:\)?$|(?=[-–,; ]+{LEADER_TITLE}))", re.IGNORECASE
)
_LEAD_CODES = {"truong": "HEAD", "pho": "DEPUTY"}
_LEADER_COLUMNS = {"head": "truong", "deputy": "pho"}
_TICKS = {"x", "v", "1", "có", "✓", "✔", "√"}
_A_TITLE = re.compile(
    r"(?:[IVX]+[.)/] |(?i:nhóm|các|khu vực|ghi chú|lưu ý|danh sách)\b)[^:]*|.*:|\(.*\)"
)
_A_REMARK = re.compile(
    r"\W*(?:ghi chú|lưu ý|tổng (?:số|cộng)|danh sách (?:này |trên )?(?:có|gồm))\b", re.IGNORECASE
)
_SIGNATURE = re.compile(
    r"(?:tm|kt|tl) .*|da ky|(?:pho )?(?:truong (?:phong|ban)|chanh van phong|giam doc|hieu truong"
    r"|chu tich|bi thu|nguoi lap(?: bieu| danh sach)?)(?: da ky.*)?"
)
"""Matches a cell of the signature block under the table, once its accents are removed."""
_PARTY = re.compile(r"(?:chi|đảng) bộ ", re.IGNORECASE)
_GROUP = re.compile(r"(?:(?:[IVX]+|[A-Z]|\d+)\s*[.)/-]\s*)?((?i:cụm|khối)\b.*)")
_COUNT = re.compile(r"\s*[(,:–-]?\s*(?:gồm )?\d+(?:/\d+)? đơn vị\)?$", re.IGNORECASE)
_NUMBER = re.compile(r"\d+(?:[.,]\d+)*\.?")
_MOST_ROWS = 1_000
"""The limit on units per upload, because each name is compared with every name in the ledger."""
_OTHER_ROWS = 500
"""Room for titles, rows of clusters, signatures and other sheets."""
_NO_CLUSTER = (
    "tên cụm, khối ở cột «Cụm, khối», hoặc ở một dòng riêng phía trên các đơn vị; nếu đó là tên "
    "bảng, hãy chọn «Nhóm» ở đầu dòng ấy"
)


def _one_line(cell: Cell) -> str:
    return unicodedata.normalize("NFC", " ".join(cell_text(cell).split()))


def _a_name(cell: Cell, answers: Answers) -> str:
    name = _one_line(a_text(cell, answers))
    if len(name) > MAX_NAME_LENGTH or not any(map(str.isalnum, name)):
        raise BadCell("không phải là một tên", f"tên dài không quá {MAX_NAME_LENGTH} ký tự")
    return name


def _a_lead(cell: Cell, _: Answers) -> str | None:
    return _LEAD_CODES.get(cell_text(cell))


def _an_email(cell: Cell, _: Answers) -> str:
    if not is_email(address := cell_text(cell).removeprefix("mailto:")):
        raise BadCell("không phải là một địa chỉ thư", EMAIL_EXAMPLE)
    return address


UNIT_LIST = Layout(
    "danh-sach-don-vi.xlsx",
    (
        optional_column("number", a_text, "STT", "TT", "Số TT", "Số thứ tự"),
        Column(
            "unit",
            _a_name,
            headings=(
                "Tên đơn vị", "Đơn vị", "Tên cơ quan, đơn vị", "Cơ quan, đơn vị", "Tên tập thể",
                "Đơn vị thành viên", "Tên xã, phường", "Tên phường, xã", "Tên quận, huyện",
                "Tên trường", "Tên cơ quan", "Thành viên", "Tên", "Các đơn vị thành viên",
                "Các đơn vị", "Các thành viên", "Danh sách đơn vị",
            ),
        ),
        optional_column(
            "cluster", _a_name, "Cụm, khối", "Cụm, khối thi đua", "Cụm thi đua", "Khối thi đua",
            "Khối, cụm", "Tên cụm, khối", "Thuộc cụm, khối", "Cụm", "Khối", "Tên cụm", "Tên khối",
        ),
        optional_column(
            "lead", _a_lead, "Trưởng, phó", "Cụm trưởng, cụm phó", "Khối trưởng, khối phó",
            "Trưởng hoặc phó", "Vai trò", "Vai trò trong cụm", "Vai trò trong khối",
        ),
        optional_column(
            "person", _a_name, "Người liên hệ", "Cán bộ phụ trách", "Người phụ trách", "Đầu mối",
            "Cán bộ đầu mối", "Đầu mối liên hệ", "Cán bộ thi đua", "Họ và tên", "Họ tên",
            personal=True,
        ),
        optional_column(
            "email", _an_email, "Thư điện tử", "Email", "E-mail", "Địa chỉ email", "Địa chỉ thư",
            "Địa chỉ thư điện tử", "Hộp thư", personal=True,
        ),
        optional_column(
            "party", _a_name, "Tổ chức đảng", "Chi bộ", "Chi bộ, đảng bộ", "Đảng bộ, chi bộ",
        ),
        optional_column(
            "head", _a_name, "Cụm trưởng", "Khối trưởng", "Trưởng cụm", "Trưởng khối",
            "Cụm, khối trưởng", "Đơn vị cụm trưởng", "Đơn vị khối trưởng", "Đơn vị trưởng",
        ),
        optional_column(
            "deputy", _a_name, "Cụm phó", "Khối phó", "Phó cụm", "Phó khối", "Cụm, khối phó",
            "Đơn vị cụm phó", "Đơn vị khối phó", "Đơn vị phó", "Phó trưởng cụm", "Phó trưởng khối",
        ),
        optional_column("note", a_text, "Ghi chú"),
    ),
)  # fmt: skip
_RESULT_COLUMNS = UNIT_LIST.columns[1:-3]
"""The columns of a resulting row: all but `number`, `head`, `deputy` and `note`."""
_CONTACT = ("person", "email", "party")


def read_unit_list(
    file: str, raw: bytes, answers: Answers, units: Mapping[str, str] = {}
) -> FileTable:
    """Return the units in a file, each with its cluster; the errors are in `faults`.

    A list in prose is checked against the ledger's `units`, and confirmed on the preview.
    """
    try:
        sheets = open_sheets(file, raw, most_rows=_MOST_ROWS + _OTHER_ROWS)
    except UnreadableFile as unreadable:
        return unreadable_table(UNIT_LIST, file, unreadable)
    sheets, open_questions = confirm_prose_rows(sheets, answers, units)
    sheets = apply_rulings(sheets, answers)
    columns = (
        column._replace(asks_if_ambiguous=column.name not in {"number", "note"})
        for column in UNIT_LIST.columns
    )
    table = find_table(
        Layout(UNIT_LIST.file, tuple(columns)), sheets, answers, read_sheet=_read_sheet
    )
    if open_questions:
        table.faults[:0] = open_questions
    elif not table.readable and not table.questions:
        says, accepts = "không thấy bảng đơn vị", "bảng có hai cột «Tên đơn vị» và «Cụm, khối»"
        table.faults[-1] = table.faults[-1]._replace(says=says, accepts=accepts)
    elif not table.rows and not table.faults:
        table.faults.append(fault_at(file, TablePart(), 0, "", "bảng chưa có đơn vị nào"))
    elif len(table.rows) > _MOST_ROWS:
        most = f"tối đa {_MOST_ROWS:,} dòng mỗi lần gửi".replace(",", ".")
        return unreadable_table(UNIT_LIST, file, UnreadableFile("có quá nhiều dòng", most))
    return table


def _read_sheet(reading: TableReading, sheet: Sheet, header: Header) -> None:
    headings = {column.name: column.headings[0] for column in _RESULT_COLUMNS}
    if "cluster" not in header.places and not _has_group_rows(sheet, header):
        fault_count = len(reading.faults)
        header = with_named_column(reading, sheet, header, "cluster", headings["cluster"])
        if len(reading.faults) > fault_count:
            reading.is_complete = False
            return
    header = _with_inferred_columns(reading, sheet, header, headings)
    header = ask_about_unread_columns(reading, sheet, header)
    headings |= {name: header.headings[index] for name, index in header.places.items()}
    part = TablePart(sheet.name, header.places, headings)
    for unread in remarks_around_table(sheet, header):
        reading.remark(unread)
    _SheetReader(reading, sheet, header, part).read()


@dataclass
class _SheetReader:
    """Reads the rows of one sheet from top to bottom."""

    reading: TableReading
    sheet: Sheet
    header: Header
    part: TablePart
    cluster: str = ""
    is_in_signature_block: bool = False
    excluded_row: tuple[SheetRow, str] | None = None
    """A row that the user excluded, and its cluster cell, for later rows that leave it blank."""

    def read(self) -> None:
        sheet, header = self.sheet, self.header
        rows = sheet.rows[header.last_row + 1 :]
        has_numbers = any(_is_counted(cell_at(row, header.places.get("number"))) for row in rows)
        for row in sheet.rows[: header.first_row]:
            if sheet.grid.ruled_rows.get(row.number) == "group":
                self._title_row(row)
        all_rows = sorted([*sheet.rows, *self._excluded_rows()], key=lambda row: row.number)
        for visit in self.reading.walk(
            SheetLayout.of(replace(sheet, rows=all_rows), header), sums=True
        ):
            row, chosen_role = SheetRow(visit.number, visit.cells), visit.ruled_role
            cells = _cells(row, header)
            role = chosen_role or self._role(row, cells, has_numbers=has_numbers)
            if role == "out" and chosen_role and cells["cluster"]:
                self.excluded_row = row, cells["cluster"]
            elif role == "group" or (role == "heading" and _names_a_cluster(cells)):
                self._group_row(row, cells)
            elif role == "line":
                self._unit_row(row, cells)
            elif not chosen_role:
                self.reading.leave_out(visit, "không phải là dòng của một đơn vị")
                is_alone = normalised_text(cell_at(row, 0)) == normalised_text(row_text(row)) != ""
                if is_alone and not any(cells.values()) and "cluster" not in header.places:
                    self.cluster = ""  # a title in an unread column may begin another cluster
        self.reading.report_skipped_rows()

    def _excluded_rows(self) -> list[SheetRow]:
        """Return the rows that a person has taken out; they may still name the next cluster."""
        preview, sheet = self.reading.answers.preview, self.sheet
        if not preview:
            return []
        rows = []
        for row in preview.sheets[self.reading.file, sheet.name].rows:
            is_out = sheet.grid.ruled_rows.get(row.number) in {"out", "heading"}
            if not is_out or row.number <= sheet.rows[self.header.last_row].number or not row.cells:
                continue
            if not (
                self.header.repetition_in(row.cells) or split_by_comma(sheet, self.header, row)
            ):
                rows.append(row)
        return rows

    def _role(self, row: SheetRow, cells: Mapping[str, str], *, has_numbers: bool) -> str:
        """Return a row's role: `group`, `line` or `out`. Ask if it may be a title or remark."""
        if _names_a_cluster(cells):
            return "group"
        text = cells["unit"] or cells["number"]
        cluster = cells["cluster"]
        is_counted = _is_counted(cells["number"])
        is_filled = any(cells[name] for name in cells.keys() - {"number", "note"})
        if any(
            is_total(cell) or _A_REMARK.match(cell) for cell in (text, cluster, cells["number"])
        ):
            return "out"
        texts = [*filter(None, map(normalised_text, row.cells or ()))]
        if texts and all(map(_SIGNATURE.fullmatch, texts)):
            self.is_in_signature_block = True
        is_below_table = is_signature_row([cells["number"]]) or (
            self.is_in_signature_block and has_numbers
        )
        if is_counted or (cluster and cells["unit"] and not is_below_table):
            return "line" if is_filled else "out"
        self.is_in_signature_block = self.is_in_signature_block or is_signature_row(row.cells or ())
        if self.is_in_signature_block or not (is_filled or normalised_text(text)):
            return "out"
        # In a table that numbers its units, a row without a number may be a title or a remark.
        is_plainly_unit = cells["unit"] and not has_numbers and not _A_TITLE.fullmatch(text)
        if not text or is_plainly_unit:
            return "line"
        return self._ask_for_role(row, text)

    def _ask_for_role(self, row: SheetRow, text: str) -> str:
        """Ask whether a row names a cluster, a unit or neither; it is `out` until answered."""
        candidates = {
            "group": "tên cụm, khối của các đơn vị ở dưới",
            "line": "đơn vị",
            "out": "lời ghi chú, không ghi",
        }
        role = self._asker_for_cell(row, "unit")(
            f"Dòng {row.number} «{printable_excerpt(text)}» là gì?", candidates
        )
        if role is None:
            self.cluster = self.cluster or text  # the rows below need no errors of their own
        return role or "out"

    def _group_row(self, row: SheetRow, cells: dict[str, str]) -> None:
        column = next((name for name in ("cluster", "unit") if cells[name]), "number")
        if cells[column]:
            self.is_in_signature_block = False
            self._begin_cluster(row, column, number_and_words("", cells[column])[1])
            self._add(row, cells, self._leaders(row, cells, column))
            self.sheet.grid.note_role(row.number, "group", self.cluster)
        else:
            self._title_row(row)

    def _title_row(self, row: SheetRow) -> None:
        """Begin a cluster with the words of a row that does not follow the table's columns."""
        self.excluded_row = None
        title = number_and_words("", _one_line(row_text(row)))[1]
        self.cluster = without_remarks(_COUNT.sub("", title), self._asker_for_cell(row, ""), {})[0]
        self.sheet.grid.note_role(row.number, "group", self.cluster)

    def _begin_cluster(self, row: SheetRow, column: str, text: str) -> None:
        self.excluded_row = None
        name = _cluster_name(_NAMED_LEAD.sub("", text), self.part.headings["cluster"])
        self.cluster = without_remarks(name, self._asker_for_cell(row, column), {})[0]

    def _unit_row(self, row: SheetRow, cells: dict[str, str]) -> None:
        if self.excluded_row and not cells["cluster"]:
            self._begin_cluster(self.excluded_row[0], "cluster", self.excluded_row[1])
        if cells["cluster"]:
            self._begin_cluster(row, "cluster", cells["cluster"])
        elif not self.cluster:
            self._fault(row, "unit", "chưa rõ thuộc cụm, khối nào", cells["unit"], _NO_CLUSTER)
        elif "cluster" in self.part.column_indexes:
            self.reading.remark("đơn vị để trống ô cụm, khối được xếp vào cụm, khối ở dòng trên")
        titles = [title for column, title in _LEADER_COLUMNS.items() if _is_tick(cells[column])]
        for column in ("lead", "note"):
            text = _NAMED_LEAD.sub("", cells[column])
            if not says_none(text) and (column == "lead" or any(map(str.isalpha, text))):
                titles.append(read_or_ask_title(text, self._asker_for_cell(row, column)))
        if SKIP_ENTRY in titles:
            self.reading.remarks += remarks_on_skipped_rows(self.sheet, [row], "đã chọn không ghi")
            return
        column = "unit" if cells["unit"] or _is_counted(cells["number"]) else "number"
        units = self._leaders(row, cells, "cluster")
        if not units and not any(map(str.isalnum, cells[column])):
            units.append(("unit", cells["unit"], ""))  # the column's reader names the error
        for name, own_title in self._units(row, column):
            units += [(column, name, title) for title in (own_title, *titles)]
        self.sheet.grid.note_value(
            row.number, self.part.column_indexes.get("cluster"), self.cluster
        )
        self._add(row, cells, units)
        self.sheet.grid.note_role(row.number, "line", "" if cells["cluster"] else self.cluster)

    def _leaders(
        self, row: SheetRow, cells: Mapping[str, str], cluster_at: str
    ) -> list[tuple[str, str, str]]:
        """Return (column, name, title) for units in the head and deputy columns, or after a title.

        An example of the latter is «Cụm trưởng: Xã Một».
        """
        in_leader_columns = [
            (column, name, title)
            for column, title in _LEADER_COLUMNS.items()
            if not _is_tick(cells[column]) and not says_none(cells[column])
            for name, _ in self._units(row, column)
        ]
        after_titles = [
            (column, name, title_in(title) or "")
            for column in (cluster_at, "lead", "note")
            for title, names in _NAMED_LEAD.findall(cells[column])
            for name, _ in units_in(names, self._asker_for_cell(row, column))
        ]
        return in_leader_columns + after_titles

    def _units(self, row: SheetRow, column: str) -> list[tuple[str, str]]:
        try:
            text = a_text(cell_at(row, self.part.column_indexes.get(column)))
        except BadCell as bad:
            self._fault(row, column, bad.says, None, bad.accepts)
            return []
        lines = filter(None, map(_one_line, text.splitlines()))
        return units_in("\n".join(lines), self._asker_for_cell(row, column))

    def _add(
        self, row: SheetRow, cells: dict[str, str], units: Sequence[tuple[str, str, str]]
    ) -> None:
        """Add each of a row's `units` (column, name, title) once, and show it on the preview."""
        by_spelling = {spelling(name): (column, name) for column, name, _ in units}
        owners = self._contact_owners(row, cells, [*by_spelling.values()])
        recorded: dict[str, list[str]] = {}
        for spelt, (column, name) in by_spelling.items():
            leads = {
                lead for _, other, lead in units if lead in _LEAD_CODES and spelling(other) == spelt
            }
            if len(leads) > 1:
                self._fault(row, column, "được ghi vừa là trưởng, vừa là phó", name)
            lead = max(leads, default="")
            values = {"unit": name, "cluster": self.cluster, "lead": lead}
            values = cells | values if name in owners else values
            part = replace(
                self.part,
                column_indexes={
                    **self.part.column_indexes,
                    "unit": self.part.column_indexes[column],
                },
            )
            self.reading.parsed_rows.append(
                self.reading.parse_row(
                    row.number, [(c, values.get(c.name, "")) for c in _RESULT_COLUMNS], part
                )
            )
            recorded.setdefault(column, []).append(f"{name} ({TITLES[lead]})" if lead else name)
        for column, labels in recorded.items():
            self.sheet.grid.note_value(
                row.number, self.part.column_indexes[column], "; ".join(labels)
            )

    def _contact_owners(
        self, row: SheetRow, cells: Mapping[str, str], units: Sequence[tuple[str, str]]
    ) -> set[str]:
        """Return the names of the `units` (column, name) that a row's contact details belong to."""
        owners = {name for column, name in units if column == "unit"}
        contact_column = next(filter(cells.get, _CONTACT), None)
        if not units or len(owners) == 1 or not contact_column:
            return owners
        # Ask whose they are: one unit's, everyone's (YES) or nobody's (NO).
        names = {str(index): name for index, (_, name) in enumerate(units)}
        question = f"«{printable_excerpt(cells[contact_column])}» là của đơn vị nào?"
        ask = self._asker_for_cell(row, contact_column)
        answer = ask(question, names | {YES: "tất cả", NO: "không ghi"})
        return {name for key, name in names.items() if answer in {key, YES}}

    def _asker_for_cell(self, row: SheetRow, column: str) -> Ask:
        """Return a function that asks the user a question about one cell."""
        fault = fault_at(self.reading.file, self.part, row.number, column, "chưa rõ cách đọc")
        text = _one_line(cell_at(row, self.part.column_indexes.get(column))) or None
        return partial(choose, self.reading, fault._replace(found=text))

    def _fault(
        self,
        row: SheetRow,
        column: str,
        says: str,
        text: str | None = None,
        accepts: str | None = None,
    ) -> None:
        self.reading.add(
            fault_at(self.reading.file, self.part, row.number, column, says, text, accepts)
        )


def _cells(row: SheetRow, header: Header) -> dict[str, str]:
    cells = {c.name: _one_line(cell_at(row, header.places.get(c.name))) for c in UNIT_LIST.columns}
    return cells | {name: "" for name in _CONTACT if says_none(cells[name])}


def _has_group_rows(sheet: Sheet, header: Header) -> bool:
    are_cluster_rows = (
        _names_a_cluster(_cells(row, header)) for row in sheet.rows[header.last_row + 1 :]
    )
    return "group" in sheet.grid.ruled_rows.values() or any(are_cluster_rows)


def _is_counted(cell: Cell) -> bool:
    return _NUMBER.fullmatch(row_number_text(cell)) is not None


def _is_tick(text: str) -> bool:
    return text.lower() in _TICKS or title_in(text) in _LEAD_CODES


def _with_inferred_columns(
    reading: TableReading, sheet: Sheet, header: Header, labels: Mapping[str, str]
) -> Header:
    """Return the header with the columns that are recognised by their cells, if confirmed."""
    for name, matches in (("lead", _LEADS.fullmatch), ("email", is_email), ("party", _PARTY.match)):
        for index in range(len(header.headings)):
            if name in header.places or index in header.places.values():
                continue
            if any(matches(_one_line(cell)) for cell in column_texts(sheet, header, index)):
                fault = fault_at_heading(
                    reading, sheet, header, index, f"có thể là cột «{labels[name]}»"
                )
                question = f"Đọc {header.label(index)} là «{labels[name]}»?"
                answer = choose(reading, fault, question, {YES: "có", NO: "không, bỏ qua cột này"})
                if answer == YES:
                    header = header.with_place(name, index)
                # It is asked only once.
                header = header._replace(declined_indexes=header.declined_indexes | {index})
    for index, heading in enumerate(header.headings):
        is_title = re.search(r"(?<!thủ )(?<!hiệu )\b(?:trưởng|phó)\b", _one_line(heading).lower())
        if (
            is_title
            and index not in header.places.values()
            and any(column_texts(sheet, header, index))
        ):
            free = {
                column_name: TITLES[title]
                for column_name, title in _LEADER_COLUMNS.items()
                if column_name not in header.places
            }
            fault = fault_at_heading(reading, sheet, header, index, "có thể ghi đơn vị trưởng, phó")
            question = f"Các ô ở {header.label(index)} ghi đơn vị nào?"
            answer = choose(reading, fault, question, free | {NO: "bỏ qua cột này"})
            if answer and answer != NO:
                header = header.with_place(answer, index)
            header = header._replace(declined_indexes=header.declined_indexes | {index})
    if "email" in header.places and "person" not in header.places:
        return with_named_column(reading, sheet, header, "person", labels["person"])
    return header


def _names_a_cluster(cells: Mapping[str, str]) -> bool:
    """Return whether a row holds only a cluster's name, such as «I. Cụm thi đua 1»."""
    texts = {cells[column.name] for column in _RESULT_COLUMNS} - {""}
    if len(texts) > 1:
        return False
    group = _GROUP.fullmatch(texts.pop() if texts else cells["number"])
    if not group:
        return False
    is_unit = _is_counted(cells["number"]) and "thi dua" not in normalised_text(group[1])
    return not is_unit and not _LEADS.match(group[1])


def _cluster_name(text: str, heading: str) -> str:
    """Return a cluster's name without the number of its units; a bare number gets its word.

    >>> _cluster_name("Cụm 1 (5 đơn vị)", "Cụm"), _cluster_name("2", "Khối thi đua")
    ('Cụm 1', 'Khối thi đua số 2')
    """
    if re.fullmatch(r"\d+|[IVX]+", text):
        return (
            f"{'Khối' if normalised_text(heading).startswith('khoi') else 'Cụm'} thi đua số {text}"
        )
    return _COUNT.sub("", text)


def unit_list_template(rows: Iterable[Sequence[str]] = ()) -> bytes:
    """Return a workbook to fill in. Each of `rows` is a unit, its cluster and its title there."""
    widths = (40, 30, 14, 26, 32, 34)
    columns = [
        TabColumn(column.headings[0], width)
        for column, width in zip(_RESULT_COLUMNS, widths, strict=True)
    ]
    padded_rows = [[*row, *[None] * (len(columns) - len(row))] for row in rows]
    return workbook([Tab("Đơn vị", columns, padded_rows)])
