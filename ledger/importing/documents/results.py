"""Prefill the results of earlier years (thành tích các năm trước) from an office's table.

A result is an award, a grade or a Party rating; its column determines which. Rows about
individuals are left out, and are reported by row number only (ADR 14).
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date
from itertools import cycle

from pydantic import ValidationError

from ledger.acts.awarding.results import DecidedInSeason
from ledger.aggregates.results import ResultKind
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.paper_lines import details_in
from ledger.importing.documents.filled_form import KINDS, FileKind, FilledForm
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, viet_day
from ledger.questions.cuts import day_written
from ledger.tables import Column
from ledger.tables.candidates import (
    NO,
    at_header,
    choose,
    column_of,
    confirmed_unit,
    with_named_column,
)
from ledger.tables.cells import a_day, a_text
from ledger.tables.headings import plain
from ledger.tables.paper_head import is_signing, paper_head
from ledger.tables.personal import A_PERSON
from ledger.tables.shorthand import AWARD_BEGINS, several
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.names import is_collective, unit_in_head, unit_named

ACT = "results.record"
COLUMNS = (
    Column("unit", a_text, above=True, headings=(
        "Đơn vị", "Tên đơn vị", "Tập thể", "Tên tập thể", "Cơ quan, đơn vị", "Tập thể, cá nhân",
        "Tên tập thể, cá nhân",
    )),
    Column("year", a_text, above=True, headings=(
        "Năm", "Năm học", "Năm thành tích", "Năm thi đua",
    )),
    Column("award", a_text, optional=True, headings=(
        "Khen thưởng", "Hình thức khen thưởng", "Danh hiệu, hình thức khen thưởng", "Kết quả",
        "Thành tích",
    )),
    Column("title", a_text, optional=True, headings=("Danh hiệu thi đua", "Danh hiệu")),
    Column("grade", a_text, optional=True, headings=("Xếp loại đơn vị", "Xếp loại")),
    Column("party", a_text, optional=True, headings=(
        "Xếp loại tổ chức đảng", "Xếp loại đảng", "Xếp loại chi bộ", "Xếp loại đảng bộ",
    )),
    Column("document", a_text, optional=True, headings=(
        "Quyết định", "Số quyết định", "Số, ngày quyết định", "Văn bản", "Số, ký hiệu",
        *(
            f"Số, ngày, tháng, năm của quyết định{of}; cơ quan ban hành{what}"
            for of in ("", " khen thưởng", " công nhận danh hiệu thi đua")
            for what in ("", " quyết định")
        ),
    )),
    Column("date", a_day, optional=True, blank=True, headings=(
        "Ngày ban hành", "Ngày quyết định", "Ngày ký", "Ngày",
    )),
    Column("issuer", a_text, optional=True, headings=("Cơ quan ban hành", "Nơi ban hành")),
    Column("person", a_text, optional=True, personal=True, headings=(
        "Họ và tên", "Họ tên", "Cá nhân",
    )),
)  # fmt: skip
_KIND_IN: Mapping[str, ResultKind] = {
    "title": "AWARD",
    "award": "AWARD",
    "grade": "GRADE",
    "party": "PARTY_RATING",
}
_A_YEAR = re.compile(r"(?i)(?:năm (?:học )?)?20\d\d(?:\W+20\d\d)?")
_DECISION_BEGINS = r"quyết định|qđ (?:số|\d)|(?<!/)\d+/qđ"
_A_GRADE = re.compile(r"(?:khong )?hoan thanh|xep loai|k?ht\w*nv$")
_OF_PERSONS = re.compile(r"chien s[iy] thi dua|cstd|ky niem chuong")
_OF_BOTH = "lao dong tien tien"
"""A person's title, and the short form of «Tập thể lao động tiên tiến»."""


def fill(table: TableReading, choices: Choices, typed_fields: Typed) -> FilledForm:
    """Return the form with the results of a file, without those that are known or refused."""
    table.parts = tuple(_with_heads(table, choices.names("unit")))
    table.name_ignored()
    result_list = choices.result_list()
    lines: list[dict[str, str]] = []
    known_rows: list[str] = []
    form = FilledForm(
        [(name, value) for name, value in typed_fields if not name.startswith("lines.")]
    )
    for row, unit in _rows_of_units(table, choices.names("unit")):
        for column, kind, name, year, citation in _lines(row):
            line = {"unit": unit, "year": year, "kind": kind, "name": name}
            line |= {f"document.{part}": value for part, value in _paper(row, citation).items()}
            try:
                if not unit or result_list.take(
                    unit, year, kind, name or None, _document(row, citation)
                ):
                    lines.append(line)
                else:
                    known_rows.append(str(row.number))
            except DecidedInSeason as refusal:
                table.fault(row, column, refusal.says)
                form.links[refusal.season.name] = f"/seasons/{refusal.season.code(1)}"
            except Refused as refusal:
                if not _add_errors(row, column, refusal):
                    lines.append(line)  # the form asks for what the table lacks
    rows = [(f"lines.{n}.{k}", v) for n, line in enumerate(lines) for k, v in line.items() if v]
    form.typed = [*form.typed, *rows]
    if any(line.get("document.printed") for line in lines):
        form.cite_as_listing(table)
    units = {line["unit"] for line in lines} - {""}
    form.read.append(f"{len(lines)} kết quả của {len(units)} đơn vị")
    if known_rows:
        form.read.append(
            f"không ghi lại kết quả đã có ở dòng {', '.join(dict.fromkeys(known_rows))}"
        )
    form.is_empty = not lines
    form.is_known = bool(known_rows) and not (lines or table.faults)
    return form


def _with_heads(table: TableReading, names: Mapping[str, str]) -> Iterator[SheetLayout]:
    """Yield the sheets' tables, taking a missing unit, year or decision from the text above."""
    unit, is_one_paper = None, table.file.lower().endswith(".docx")
    for part in table.parts:
        sheet, header, before = part.sheet, part.header, len(table.faults)
        head = paper_head(sheet, header)
        head_values = {
            "year": "-".join(map(str, head.years)),
            "document": head.document,
            "unit": "",
        }
        others = {*range(len(header.headings))} - {*part.places.values()}
        cells = {cell for n in others for cell in column_of(sheet, header, n)}
        for name, is_in_cells in (
            ("unit", (unit_named(cell, names) or is_collective(cell) for cell in cells)),
            ("year", (not head.years, *map(_A_YEAR.fullmatch, cells))),
        ):
            if name not in part.places and any(is_in_cells):
                header = with_named_column(table, sheet, header, name, header.called[name])
        if "unit" not in header.places and len(table.faults) == before:
            goes_on = is_one_paper and not head.owner(names)
            unit = unit_in_head(head.lines, sheet.name, names) or (unit if goes_on else None)
            fault = at_header(table, sheet, header, 0, "không rõ là của đơn vị nào")
            question = f"«{sheet.name or table.file}» ghi thành tích của đơn vị nào?"
            unit = unit or choose(table, fault, question, {**names, NO: "không ghi bảng này"})
            head_values["unit"] = names.get(unit or "", "")
        head_values = {
            name: says for name, says in head_values.items() if says and name not in header.places
        }
        for name, says in head_values.items():
            table.remark(f"{header.called[name].lower()} của cả bảng: {says}")
        if "unit" in {*header.places, *head_values}:
            yield replace(part.with_header(header), stated=head_values)


def _rows_of_units(
    table: TableReading, names: Mapping[str, str]
) -> Iterator[tuple[RowReading, str]]:
    """Yield the rows with a unit's results; any other is an error, or is named as passed over."""
    persons = []
    for row in (row for part in table.parts for row in table.rows(part)):
        name = row.text("unit")
        unit = unit_named(name, names)
        if not row.ruled and _is_personal(row, is_unit=bool(unit)):
            if _is_signer(row):
                table.leave_out(row, "phần ký tên")
                continue
            row.took("out", "cá nhân")
            persons.append(str(row.number))
        elif not (any(map(row.text_unless_none, _KIND_IN)) or any(_results(row))):
            table.leave_out(row, "không ghi kết quả")
        elif not name:
            table.fault(row, "unit", "để trống")
            yield row, ""  # the form asks whose it is
        elif unit := unit_named(name, names, keep_brackets=True) or confirmed_unit(
            table, row.at("unit", "không rõ là đơn vị nào"), name, names
        ):
            row.records("unit", names[unit])
            yield row, unit
    if persons:
        table.remarks.append(f"bỏ qua dòng {', '.join(persons)}: sổ không ghi khen thưởng cá nhân")


def _is_personal(row: RowReading, *, is_unit: bool) -> bool:
    """Return whether a row is about a person; ask if its unit may be only a workplace."""
    name, results = row.text("unit"), [plain(row.text(column)) for column in _KIND_IN]
    is_named = row.text_unless_none("person") or (not is_unit and A_PERSON.match(name))
    if is_named or any(map(_OF_PERSONS.match, results)):
        return True
    if not any(result.startswith(_OF_BOTH) for result in results):
        return False
    if not (is_unit or is_collective(name)):
        return True
    header, unit_column = row.part.header, row.part.places.get("unit")
    if unit_column is not None and "tap the" in plain(header.heading(unit_column)):
        return False
    fault = at_header(
        row.table, row.part.sheet, header, unit_column or 0, "không rõ tập thể hay cá nhân"
    )
    options = {"tap-the": "của tập thể", NO: "của cá nhân, không ghi"}
    return choose(row.table, fault, "«Lao động tiên tiến» trong bảng là của ai?", options) == NO


def _is_signer(row: RowReading) -> bool:
    """Return whether a row stands below the titles of those who sign, at the end of its sheet."""
    above = (r.cells or () for r in row.part.sheet.rows[-10:] if r.number < row.number)
    return any(map(is_signing, [*filter(any, above)][-1:]))


def _lines(row: RowReading) -> Iterator[tuple[str, ResultKind, str, str, str]]:
    """Yield each result with its year and decision; several decisions go with them in order."""
    years = re.split(r"(?<=\d)\s*(?:[,;\n]|và)\s*(?=\w)", row.text("year"))
    results = [*_results(row)]
    papers = several(row.text("document"), _DECISION_BEGINS, always="$") or [""]
    lines = [(*result, year) for year in years for result in results]
    if len(years) > 1 and len(results) > 1:
        row.table.fault(row, "year", "không rõ kết quả nào của năm nào", "mỗi năm một dòng")
    elif len(papers) not in {1, len(lines)}:
        row.table.fault(
            row, "document", "không rõ văn bản nào của kết quả nào", "mỗi văn bản một dòng"
        )
    elif not row.fails("date"):
        cited_results = [(*line, paper) for line, paper in zip(lines, cycle(papers))]
        if len(papers) > 1:
            each = (f"{name} {year}: {paper}" for _, _, name, year, paper in cited_results)
            row.records("document", "; ".join(each))
        yield from cited_results


def _results(row: RowReading) -> Iterator[tuple[str, ResultKind, str]]:
    """Yield the column, kind and name of each result in a row, from left to right."""
    places = row.part.places
    denial_columns = [
        column for column in ("award", "title") if plain(row.text(column)).startswith("k")
    ]
    if denial_columns and not (row.text_unless_none("award") or row.text_unless_none("title")):
        yield denial_columns[0], "NOTHING", ""
    fail_columns = (
        column
        for column in _KIND_IN
        if _KIND_IN[column] != "AWARD" and plain(row.text(column)).endswith(" dat")
    )
    for column in sorted(
        {*filter(row.text_unless_none, _KIND_IN), *fail_columns}, key=places.__getitem__
    ):
        kind, text = _KIND_IN[column], row.text(column)
        each = several(text, AWARD_BEGINS) if kind == "AWARD" else [" ".join(text.split())]
        row.records(column, "; ".join(each))
        for name in each:
            if kind == "AWARD" and _A_GRADE.match(plain(name)):
                says = (
                    "là mức xếp loại; hãy ghi ở cột «Xếp loại đơn vị» hoặc «Xếp loại tổ chức đảng»"
                )
                row.table.fault(row, column, says)
            elif kind == "AWARD" and sum(map(str.isalpha, name)) <= 1:
                row.table.fault(row, column, "không phải tên một danh hiệu, hình thức khen thưởng")
            else:
                yield column, kind, name


def _paper(row: RowReading, printed: str) -> dict[str, str]:
    """Return the form fields of a row's decision, cited as `printed`; empty if it cites none."""
    day: date | None = row.value("date")
    parts = {"date": viet_day(day) if day else "", "issuer": row.text_unless_none("issuer")}
    return {"printed": printed, **parts} if printed else {}


def _document(row: RowReading, citation: str) -> DocumentRef | None:
    """Return a row's decision, or None. An invalid one becomes «?», for the form to report."""
    if not citation:
        return None
    day = row.value("date") or day_written(details_in(citation).get("date", ""))
    try:
        return DocumentRef(printed=citation, date=day)
    except ValidationError:
        return DocumentRef(printed="?")


def _add_errors(row: RowReading, column: str, refusal: Refused) -> bool:
    """Add each error of a result at its cell; return whether one of those cells is filled."""
    is_filled = False
    for fault in refusal.errors:
        cell = field if (field := str(fault.path[-1])) in {"year", "document"} else column
        row.table.fault(row, cell, fault.says)
        is_filled |= cell in row.part.places and bool(row.text_unless_none(cell))
    return is_filled


def _units(choices: Choices) -> list[tuple[str]]:
    return [(name,) for name in choices.names("unit").values()]


_HEADINGS = [column.headings[0] for column in COLUMNS if column.name not in {"title", "person"}]
KINDS[ACT] = FileKind(
    ACT, "thành tích các năm trước", COLUMNS, fill, _HEADINGS, _units, replaces_draft=True
)
