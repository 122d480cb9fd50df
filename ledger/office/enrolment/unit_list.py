"""The list of units (danh sách đơn vị) as offices keep it: one row a unit.

The cluster stands in a column, perhaps merged or written only once, or in a row of its own above
its units. «Khối trưởng» stands in a column, among the notes, or in brackets after the name.
"""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence

from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook
from ledger.office.desk.local_accounts import is_email
from ledger.office.enrolment.officials import AN_ADDRESS, NAME_LONGEST
from ledger.tables.candidates import (
    NO,
    YES,
    at_header,
    choose,
    column_of,
    with_chosen_columns,
    with_named_column,
)
from ledger.tables.cells import BadCell, a_text, words
from ledger.tables.headings import MOVED, Header, is_foot, is_total, plain
from ledger.tables.left_out import around_left_out, rows_left_out
from ledger.tables.opening import open_sheets
from ledger.tables.questions import Answers
from ledger.tables.sheets import Cell, Sheet, SheetRow, UnreadableFile
from ledger.tables.table import (
    Column,
    FileTable,
    Layout,
    TablePart,
    TableReading,
    cell_at,
    fault_at,
    find_table,
    spare,
    split_by_comma,
    unreadable_table,
)

_LEADING = r"(?:(?:cụm|khối) (trưởng|phó)|(trưởng|phó) (?:cụm|khối))"
_LEADS = re.compile(_LEADING, re.IGNORECASE)
_AFTER_NAME = re.compile(rf"\s*(?:\(|[-–,] )\s*({_LEADING})\s*\)?$", re.IGNORECASE)
_PARTY = re.compile(r"(?:chi|đảng) bộ ", re.IGNORECASE)
_GROUP = re.compile(r"(?:(?:[IVX]+|[A-Z]|\d+)\s*[.)/-]\s*)?((?i:cụm|khối)\b.*)")
_COUNT = re.compile(r"\s*[(,:–-]?\s*(?:gồm )?\d+ đơn vị\)?$", re.IGNORECASE)
_NUMBER = re.compile(r"\d+(?:[.,]\d+)*\.?")
_MOST_ROWS = 1_000
"""Each name is compared with all that the ledger has."""
_NO_CLUSTER = "tên cụm, khối ở cột «Cụm, khối», hoặc ở một dòng riêng phía trên các đơn vị"


def _one_line(cell: Cell) -> str:
    return unicodedata.normalize("NFC", " ".join(words(cell).split()))


def _a_name(cell: Cell, answers: Answers) -> str:
    name = _one_line(a_text(cell, answers))
    if len(name) > NAME_LONGEST or not any(map(str.isalnum, name)):
        raise BadCell("không phải là một tên", f"tên dài không quá {NAME_LONGEST} ký tự")
    return name


def _a_lead(cell: Cell, _: Answers) -> str | None:
    said = [word for word in plain(cell).split() if word not in {"cum", "khoi", "don", "vi"}]
    leads = {"truong": "HEAD", "pho": "DEPUTY", "thanh vien": None}
    if " ".join(said) not in leads:
        raise BadCell("không rõ là trưởng hay phó", "Trưởng, Phó, Thành viên, hoặc để trống")
    return leads[" ".join(said)]


def _an_email(cell: Cell, _: Answers) -> str:
    if not is_email(address := words(cell).removeprefix("mailto:")):
        raise BadCell("không phải là một địa chỉ thư", AN_ADDRESS)
    return address


UNIT_LIST = Layout(
    "danh-sach-don-vi.xlsx",
    (
        spare("number", a_text, "STT", "TT", "Số TT", "Số thứ tự"),
        Column(
            "unit",
            _a_name,
            headings=(
                "Tên đơn vị", "Đơn vị", "Tên cơ quan, đơn vị", "Cơ quan, đơn vị", "Tên tập thể",
                "Đơn vị thành viên", "Tên xã, phường", "Tên phường, xã", "Tên quận, huyện",
                "Tên trường", "Tên cơ quan", "Thành viên", "Tên",
            ),
        ),
        spare(
            "cluster", _a_name, "Cụm, khối", "Cụm, khối thi đua", "Cụm thi đua", "Khối thi đua",
            "Khối, cụm", "Tên cụm, khối", "Thuộc cụm, khối", "Cụm", "Khối", "Tên cụm", "Tên khối",
        ),
        spare(
            "lead", _a_lead, "Trưởng, phó", "Cụm trưởng, cụm phó", "Khối trưởng, khối phó",
            "Trưởng hoặc phó", "Vai trò", "Vai trò trong cụm", "Vai trò trong khối",
        ),
        spare(
            "person", _a_name, "Người liên hệ", "Cán bộ phụ trách", "Người phụ trách", "Đầu mối",
            "Cán bộ đầu mối", "Đầu mối liên hệ", "Cán bộ thi đua", "Họ và tên", "Họ tên",
        ),
        spare(
            "email", _an_email, "Thư điện tử", "Email", "E-mail", "Địa chỉ email", "Địa chỉ thư",
            "Địa chỉ thư điện tử", "Hộp thư",
        ),
        spare("party", _a_name, "Tổ chức đảng", "Chi bộ", "Chi bộ, đảng bộ", "Đảng bộ, chi bộ"),
        spare("note", a_text, "Ghi chú"),
    ),
)  # fmt: skip
_READ = UNIT_LIST.columns[1:-1]


def read_unit_list(file: str, raw: bytes, answers: Answers) -> FileTable:
    """Return the units in a file, each with its cluster; the errors are in `faults`."""
    try:
        sheets = open_sheets(file, raw)
    except UnreadableFile as unreadable:
        return unreadable_table(UNIT_LIST, file, unreadable)
    table = find_table(UNIT_LIST, sheets, answers, read=_read)
    if not table.readable and not table.questions:
        says, accepts = "không thấy bảng đơn vị", "bảng có hai cột «Tên đơn vị» và «Cụm, khối»"
        table.faults[-1] = table.faults[-1]._replace(says=says, accepts=accepts)
    elif not table.rows and not table.faults:
        table.faults.append(fault_at(file, TablePart(), 0, "", "bảng chưa có đơn vị nào"))
    elif len(table.rows) > _MOST_ROWS:
        most = f"tối đa {_MOST_ROWS:,} dòng mỗi lần gửi".replace(",", ".")
        return unreadable_table(UNIT_LIST, file, UnreadableFile("có quá nhiều dòng", most))
    return table


def _read(reading: TableReading, sheet: Sheet, found: Header) -> None:
    header = with_chosen_columns(reading, sheet, found, [column.name for column in _READ])
    if header is None:
        reading.whole = False
        return
    headings = {column.name: column.headings[0] for column in _READ}
    header = _with_telling_columns(reading, sheet, header, headings)
    headings |= {name: header.headings[at] for name, at in header.places.items()}
    part = TablePart(sheet.name, header.places, headings)
    for unread in around_left_out(sheet, header):
        reading.remark(unread)
    cluster, numbered, signed, others = "", False, False, list[SheetRow]()
    for row in sheet.rows[header.last + 1 :]:
        again = header.again(row.cells or ())
        if says := row.fault or split_by_comma(sheet, header, row) or (again == "moved" and MOVED):
            reading.faults.append(fault_at(reading.file, part, row.number, "", says))
            continue
        cells = {name: _one_line(cell_at(row, at)) for name, at in header.places.items()}
        if group := _group(cells):
            cluster, signed = group, False
            continue
        has_number = _NUMBER.fullmatch(cells.get("number", "")) is not None
        own = cells.get("cluster", "")
        signed = signed or (not has_number and not own and is_foot(row.cells or ()))
        is_loose = not has_number and not own and (numbered or signed)
        is_blank = not any(cells.get(column.name) for column in _READ)
        if again or is_loose or is_blank or any(map(is_total, (cells["unit"], own))):
            others.append(row)
            continue
        if cluster and not own and "cluster" in cells:
            reading.remark("đơn vị để trống ô cụm, khối được xếp vào cụm, khối ở dòng trên")
        cluster, numbered = own or cluster, numbered or has_number
        if not cluster:
            says = "chưa rõ thuộc cụm, khối nào"
            fault = fault_at(
                reading.file, part, row.number, "unit", says, cells["unit"], _NO_CLUSTER
            )
            reading.faults.append(fault)
        cells |= _unit_and_lead(cells) | {"cluster": _cluster(cluster, headings["cluster"])}
        reading.rows.append(
            reading.row(row.number, [(c, cells.get(c.name, "")) for c in _READ], part)
        )
    reading.remarks += rows_left_out(sheet, others, "không phải là dòng của một đơn vị")


def _with_telling_columns(
    reading: TableReading, sheet: Sheet, header: Header, called: Mapping[str, str]
) -> Header:
    """Return the header with columns whose cells, not headings, say what they are, if confirmed."""
    for name, tells in (("lead", _LEADS.fullmatch), ("email", is_email), ("party", _PARTY.match)):
        for at in range(len(header.headings)):
            if name in header.places or at in header.places.values():
                continue
            if any(tells(_one_line(cell)) for cell in column_of(sheet, header, at)):
                fault = at_header(reading, sheet, header, at, f"có thể là cột «{called[name]}»")
                asks = f"Đọc {header.label(at)} là «{called[name]}»?"
                if choose(reading, fault, asks, {YES: "có", NO: "không, bỏ qua cột này"}) == YES:
                    header = header.with_place(name, at)
    if "email" in header.places and "person" not in header.places:
        return with_named_column(reading, sheet, header, "person", called["person"])
    return header


def _group(cells: dict[str, str]) -> str:
    """Return the cluster that a row of its own names, as «I. Cụm thi đua 1» does."""
    number = cells.get("number", "")
    texts = {text for name, text in cells.items() if text and name not in {"number", "note"}}
    if len(texts) > 1 or not (group := _GROUP.fullmatch(texts.pop() if texts else number)):
        return ""
    return "" if _NUMBER.fullmatch(number) and "thi dua" not in plain(group[1]) else group[1]


def _cluster(written: str, heading: str) -> str:
    """Return a cluster's name without the number of its units; a bare number gets its word.

    >>> _cluster("Cụm 1 (5 đơn vị)", "Cụm"), _cluster("2", "Khối thi đua")
    ('Cụm 1', 'Khối thi đua số 2')
    """
    if re.fullmatch(r"\d+|[IVX]+", written):
        return f"{'Khối' if plain(heading).startswith('khoi') else 'Cụm'} thi đua số {written}"
    return _COUNT.sub("", written)


def _unit_and_lead(cells: dict[str, str]) -> dict[str, str]:
    after, noted = _AFTER_NAME.search(cells["unit"]), _LEADS.fullmatch(cells.get("note", ""))
    lead = cells.get("lead") or (after and after[1]) or (noted and noted[0]) or ""
    return {"unit": _AFTER_NAME.sub("", cells["unit"]), "lead": lead}


def unit_list_template(rows: Iterable[Sequence[str]] = ()) -> bytes:
    """Return a workbook to fill in; rows have the unit, its cluster and what it leads."""
    widths = (40, 30, 14, 26, 32, 34)
    columns = [TabColumn(c.headings[0], width) for c, width in zip(_READ, widths, strict=True)]
    filled = [[*row, *[None] * (len(columns) - len(row))] for row in rows]
    return workbook([Tab("Đơn vị", columns, filled)])
