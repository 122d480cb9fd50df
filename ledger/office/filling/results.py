"""Fill in the results of earlier years (thành tích các năm trước) from the office's table.

The column of a result says of which kind it is. Rows about persons are left out, and are named by
their numbers only (ADR 14).
"""

import re
from collections.abc import Iterator, Mapping
from datetime import date

from pydantic import ValidationError

from ledger.acts.awarding.results import DecidedInSeason
from ledger.aggregates.results import ResultKind
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, viet_day
from ledger.office.desk.choices import Choices
from ledger.office.desk.forms import Typed
from ledger.office.desk.paper_lines import details_in
from ledger.office.filling.filled_form import KINDS, FileKind, FilledForm
from ledger.questions.cuts import day_written
from ledger.tables import Column
from ledger.tables.candidates import confirmed_unit
from ledger.tables.cells import a_day, a_text
from ledger.tables.headings import plain
from ledger.tables.names import unit_named
from ledger.tables.table import RowReading, TableReading

ACT = "results.record"
COLUMNS = (
    Column("unit", a_text, headings=(
        "Đơn vị", "Tên đơn vị", "Tập thể", "Tên tập thể", "Cơ quan, đơn vị", "Tập thể, cá nhân",
        "Tên tập thể, cá nhân",
    )),
    Column("year", a_text, headings=("Năm", "Năm học", "Năm thành tích", "Năm thi đua")),
    Column("award", a_text, optional=True, headings=(
        "Khen thưởng", "Danh hiệu", "Danh hiệu thi đua", "Hình thức khen thưởng",
        "Danh hiệu, hình thức khen thưởng", "Kết quả", "Thành tích",
    )),
    Column("grade", a_text, optional=True, headings=("Xếp loại đơn vị", "Xếp loại")),
    Column("party", a_text, optional=True, headings=(
        "Xếp loại tổ chức đảng", "Xếp loại đảng", "Xếp loại chi bộ", "Xếp loại đảng bộ",
    )),
    Column("document", a_text, optional=True, headings=(
        "Quyết định", "Số quyết định", "Số, ngày quyết định", "Văn bản", "Số, ký hiệu",
    )),
    Column("date", a_day, optional=True, headings=(
        "Ngày ban hành", "Ngày quyết định", "Ngày ký", "Ngày",
    )),
    Column("issuer", a_text, optional=True, headings=("Cơ quan ban hành", "Nơi ban hành")),
    Column("person", a_text, optional=True, headings=("Họ và tên", "Họ tên", "Cá nhân")),
)  # fmt: skip
_KIND_IN: Mapping[str, ResultKind] = {"award": "AWARD", "grade": "GRADE", "party": "PARTY_RATING"}
_NONE = frozenset({"khong", "khong co", "khong duoc khen thuong"})
_A_GRADE = re.compile(r"(?:khong )?hoan thanh|xep loai|k?ht\w*nv$")
_OF_PERSONS = re.compile(r"chien s[iy] thi dua|cstd|lao dong tien tien|ky niem chuong")
_A_PERSON = re.compile(
    r"(?:ông|bà|đồng chí|đ/c|nguyễn|trần|lê|phạm|hoàng|huỳnh|phan|vũ|võ|đặng|bùi|đỗ|hồ|ngô|dương"
    r"|lý|đinh|trịnh|đào|mai|cao|lương|lưu|tạ)\b",
    re.IGNORECASE,
)
"""Begins the name of a person: a form of address, or a common family name."""


def fill(table: TableReading, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form with the results of a file, without those that are known or refused."""
    table.name_ignored()
    listed, lines, again = choices.result_list(), list[dict[str, str]](), list[str]()
    form = FilledForm([(name, value) for name, value in typed if not name.startswith("lines.")])
    for row, unit in _rows_of_units(table, choices.names("unit")):
        for column, kind, name in _results(row):
            line = {"unit": unit, "year": row.text("year"), "kind": kind, "name": name}
            line |= {f"document.{part}": value for part, value in _paper(row).items()}
            try:
                if not unit or listed.take(unit, line["year"], kind, name or None, _document(row)):
                    lines.append(line)
                else:
                    again.append(str(row.number))
            except DecidedInSeason as refused:
                table.fault(row, column, refused.says)
                form.links[refused.season.name] = f"/seasons/{refused.season.code(1)}"
            except Refused as refused:
                lines.append(line)
                _place(row, column, refused)
    rows = [(f"lines.{n}.{k}", v) for n, line in enumerate(lines) for k, v in line.items() if v]
    form.typed = [*form.typed, *rows]
    units = {line["unit"] for line in lines} - {""}
    form.read.append(f"{len(lines)} kết quả của {len(units)} đơn vị")
    if again:
        form.read.append(f"không ghi lại kết quả đã có ở dòng {', '.join(dict.fromkeys(again))}")
    form.is_empty = not lines
    form.is_known = bool(again) and not (lines or table.faults)
    return form


def _rows_of_units(
    table: TableReading, names: Mapping[str, str]
) -> Iterator[tuple[RowReading, str]]:
    """Yield the rows with a unit's results; any other is an error, or is named as passed over."""
    persons = []
    for row in (row for part in table.parts for row in table.rows(part)):
        name = row.text("unit")
        unit = unit_named(name, names)
        is_personal = row.text("person") or _OF_PERSONS.match(plain(row.text("award")))
        if not row.ruled and (is_personal or (not unit and _A_PERSON.match(name))):
            row.took("out", "cá nhân")
            persons.append(str(row.number))
        elif not any(plain(row.text(column)) for column in _KIND_IN):
            table.leave_out(row, "không ghi kết quả")
        elif not name:
            table.fault(row, "unit", "để trống")
            yield row, ""  # the form asks whose it is
        elif unit := unit or confirmed_unit(
            table, row.at("unit", "không rõ là đơn vị nào"), name, names
        ):
            row.records("unit", names[unit])
            yield row, unit
    if persons:
        table.remarks.append(f"bỏ qua dòng {', '.join(persons)}: sổ không ghi khen thưởng cá nhân")


def _results(row: RowReading) -> Iterator[tuple[str, ResultKind, str]]:
    """Yield the column, kind and name of each result in a row."""
    for column, kind in _KIND_IN.items():
        name = " ".join(row.text(column).split())
        if plain(name) in _NONE:
            if kind == "AWARD":
                yield column, "NOTHING", ""
        elif kind == "AWARD" and _A_GRADE.match(plain(name)):
            says = "là mức xếp loại; hãy ghi ở cột «Xếp loại đơn vị» hoặc «Xếp loại tổ chức đảng»"
            row.table.fault(row, column, says)
        else:
            each = name.split(";") if kind == "AWARD" else [name]
            yield from ((column, kind, one.strip()) for one in each if plain(one))


def _paper(row: RowReading) -> dict[str, str]:
    """Return the fields of a row's decision, as somebody would type them."""
    day: date | None = row.value("date")
    parts = {"date": viet_day(day) if day else row.text("date"), "issuer": row.text("issuer")}
    return {"printed": row.text("document"), **parts} if row.text("document") else {}


def _document(row: RowReading) -> DocumentRef | None:
    """Return a row's decision with its day; what else is wrong with it, the form says."""
    if not (printed := row.text("document")):
        return None
    day = row.value("date") or day_written(details_in(printed).get("date", ""))
    try:
        return DocumentRef(printed=printed, date=day)
    except ValidationError:
        return DocumentRef(printed="?")


def _place(row: RowReading, column: str, refused: Refused) -> None:
    """Add each error of a result at its cell."""
    for fault in refused.errors:
        field = str(fault.path[-1])
        row.table.fault(row, field if field in {"year", "document"} else column, fault.says)


def _units(choices: Choices) -> list[tuple[str]]:
    return [(name,) for name in choices.names("unit").values()]


_HEADINGS = [column.headings[0] for column in COLUMNS if column.name != "person"]
KINDS[ACT] = FileKind(ACT, "thành tích các năm trước", COLUMNS, fill, _HEADINGS, _units)
