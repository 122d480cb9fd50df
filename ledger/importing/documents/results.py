"""Prefill the results of earlier years (thành tích các năm trước) from an office's table.

A result is an award, a grade or a Party rating of one unit in one year; its column determines
which. `fill` turns an uploaded spreadsheet or Word table into rows of the form of the command
`ACT`. One table row can give several results, each with the decision ("paper") that granted it.
Rows about individuals are left out, and are reported by row number only (ADR 14).

A table's "head" is the text above it, and a "part" is one sheet's table. `choose` puts a question
to the user, and `note_role` and `note_value` tell the preview how a row was read. Patterns without
accents are matched against `normalised_text`.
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
from ledger.desk.forms.citation_details import parse_citation
from ledger.importing.documents.filled_form import FILE_KINDS, FileKind, FilledForm
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, viet_day
from ledger.questions.cuts import parse_day
from ledger.tables import Column
from ledger.tables.cells import a_day, a_text
from ledger.tables.choice_questions import (
    NO,
    choose,
    column_texts,
    confirmed_unit,
    fault_at_heading,
    with_named_column,
)
from ledger.tables.headings import Header, normalised_text
from ledger.tables.paper_head import is_dateline_or_signers, paper_head
from ledger.tables.personal import A_PERSON
from ledger.tables.shorthand import AWARD_BEGINS, split_items
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.names import is_collective, unit_in_head, unit_named

ACT = "results.record"
COLUMNS = (
    Column("unit", a_text, may_be_in_title=True, headings=(
        "Đơn vị", "Tên đơn vị", "Tập thể", "Tên tập thể", "Cơ quan, đơn vị", "Tập thể, cá nhân",
        "Tên tập thể, cá nhân",
    )),
    Column("year", a_text, may_be_in_title=True, headings=(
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
_KIND_BY_COLUMN: Mapping[str, ResultKind] = {
    "title": "AWARD",
    "award": "AWARD",
    "grade": "GRADE",
    "party": "PARTY_RATING",
}
_A_YEAR = re.compile(r"(?i)(?:năm (?:học )?)?20\d\d(?:\W+20\d\d)?")
_DECISION_BEGINS = r"quyết định|qđ (?:số|\d)|(?<!/)\d+/qđ"
_A_GRADE = re.compile(r"(?:khong )?hoan thanh|xep loai|k?ht\w*nv$")
_PERSONAL_AWARDS = re.compile(r"chien s[iy] thi dua|cstd|ky niem chuong")
_AMBIGUOUS_TITLE = "lao dong tien tien"
"""A person's title, and the short form of «Tập thể lao động tiên tiến»."""


def fill(table: TableReading, choices: Choices, typed_fields: Typed) -> FilledForm:
    """Return the form with a file's new results; a refused one stays if it only lacks data."""
    table.parts = tuple(_with_heads(table, choices.names("unit")))
    table.report_ignored()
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
                if not unit or result_list.add_row(
                    unit, year, kind, name or None, _document(row, citation)
                ):
                    lines.append(line)
                else:
                    known_rows.append(str(row.number))
            except DecidedInSeason as refusal:
                table.fault(row, column, refusal.says)
                season_code = refusal.season.code(1)  # the part of its stream id after the prefix
                form.links[refusal.season.name] = f"/seasons/{season_code}"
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
    unit: str | None = None
    is_one_paper = table.file.lower().endswith(".docx")
    for part in table.parts:
        sheet, header = part.sheet, part.header
        fault_count = len(table.faults)
        head = paper_head(sheet, header)
        head_values = {
            "year": "-".join(map(str, head.years)),
            "document": head.document,
            "unit": "",
        }
        header = _ask_for_missing_columns(table, part, names, has_year_above=bool(head.years))
        if "unit" not in header.places and len(table.faults) == fault_count:
            continues_last_table = is_one_paper and not head.owner(names)
            previous_unit = unit if continues_last_table else None
            unit = unit_in_head(head.lines, sheet.name, names) or previous_unit
            fault = fault_at_heading(table, sheet, header, 0, "không rõ là của đơn vị nào")
            question = f"«{sheet.name or table.file}» ghi thành tích của đơn vị nào?"
            unit = unit or choose(table, fault, question, {**names, NO: "không ghi bảng này"})
            head_values["unit"] = names.get(unit or "", "")
        head_values = {
            name: says for name, says in head_values.items() if says and name not in header.places
        }
        for name, says in head_values.items():
            table.remark(f"{header.usual_headings[name].lower()} của cả bảng: {says}")
        if "unit" in {*header.places, *head_values}:
            yield replace(part.with_header(header), values_above=head_values)


def _ask_for_missing_columns(
    table: TableReading, part: SheetLayout, names: Mapping[str, str], *, has_year_above: bool
) -> Header:
    """Ask which unrecognised column has the unit or the year, if one may; return the new header."""
    sheet, header = part.sheet, part.header
    unrecognised_columns = {*range(len(header.headings))} - {*part.places.values()}
    cells = {cell for index in unrecognised_columns for cell in column_texts(sheet, header, index)}
    unit_signs = (unit_named(cell, names) or is_collective(cell) for cell in cells)
    year_signs = (not has_year_above, *map(_A_YEAR.fullmatch, cells))
    for name, signs in (("unit", unit_signs), ("year", year_signs)):
        if name not in part.places and any(signs):
            header = with_named_column(table, sheet, header, name, header.usual_headings[name])
    return header


def _rows_of_units(
    table: TableReading, names: Mapping[str, str]
) -> Iterator[tuple[RowReading, str]]:
    """Yield each row of results with its unit ("" if blank); report the rows left out."""
    persons = []
    for row in (row for part in table.parts for row in table.rows(part)):
        name = row.text("unit")
        unit = unit_named(name, names)
        if not row.ruled_role and _is_personal(row, is_unit=bool(unit)):
            if _is_signer(row):
                table.leave_out(row, "phần ký tên")
                continue
            row.note_role("out", "cá nhân")
            persons.append(str(row.number))
        elif not (any(map(row.text_unless_none, _KIND_BY_COLUMN)) or any(_results(row))):
            table.leave_out(row, "không ghi kết quả")
        elif not name:
            table.fault(row, "unit", "để trống")
            yield row, ""  # the form asks whose it is
        elif unit := unit_named(name, names, keep_brackets=True) or confirmed_unit(
            table, row.fault_at("unit", "không rõ là đơn vị nào"), name, names
        ):
            row.note_value("unit", names[unit])
            yield row, unit
    if persons:
        table.remarks.append(f"bỏ qua dòng {', '.join(persons)}: sổ không ghi khen thưởng cá nhân")


def _is_personal(row: RowReading, *, is_unit: bool) -> bool:
    """Return whether a row is about a person; ask if its unit may be only a workplace."""
    name = row.text("unit")
    results = [normalised_text(row.text(column)) for column in _KIND_BY_COLUMN]
    is_named = row.text_unless_none("person") or (not is_unit and A_PERSON.match(name))
    if is_named or any(map(_PERSONAL_AWARDS.match, results)):
        return True
    if not any(result.startswith(_AMBIGUOUS_TITLE) for result in results):
        return False
    if not (is_unit or is_collective(name)):
        return True
    header, unit_column = row.part.header, row.part.places.get("unit")
    if unit_column is not None and "tap the" in normalised_text(header.heading(unit_column)):
        return False
    fault = fault_at_heading(
        row.table, row.part.sheet, header, unit_column or 0, "không rõ tập thể hay cá nhân"
    )
    options = {"tap-the": "của tập thể", NO: "của cá nhân, không ghi"}
    return choose(row.table, fault, "«Lao động tiên tiến» trong bảng là của ai?", options) == NO


def _is_signer(row: RowReading) -> bool:
    """Return whether a row stands below the titles of those who sign, at the end of its sheet."""
    above = (r.cells or () for r in row.part.sheet.rows[-10:] if r.number < row.number)
    filled_rows = [cells for cells in above if any(cells)]
    return bool(filled_rows and is_dateline_or_signers(filled_rows[-1]))


def _lines(row: RowReading) -> Iterator[tuple[str, ResultKind, str, str, str]]:
    """Yield (column, kind, name, year, citation) for each result in a row.

    One cited decision applies to all the results; several are paired with them in order.
    """
    years = re.split(r"(?<=\d)\s*(?:[,;\n]|và)\s*(?=\w)", row.text("year"))
    results = [*_results(row)]
    papers = split_items(row.text("document"), _DECISION_BEGINS, always="$") or [""]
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
            row.note_value("document", "; ".join(each))
        yield from cited_results


def _results(row: RowReading) -> Iterator[tuple[str, ResultKind, str]]:
    """Yield the column, kind and name of each result in a row, from left to right."""
    places = row.part.places
    # A cell that says "no" («không», «ko», «k») states that the unit got no award.
    denial_columns = [
        column for column in ("award", "title") if normalised_text(row.text(column)).startswith("k")
    ]
    if denial_columns and not (row.text_unless_none("award") or row.text_unless_none("title")):
        yield denial_columns[0], "NOTHING", ""
    # «Không đạt» ("failed") would be read as "none", but as a grade or rating it is a result.
    fail_columns = (
        column
        for column in _KIND_BY_COLUMN
        if _KIND_BY_COLUMN[column] != "AWARD" and normalised_text(row.text(column)).endswith(" dat")
    )
    for column in sorted(
        {*filter(row.text_unless_none, _KIND_BY_COLUMN), *fail_columns}, key=places.__getitem__
    ):
        kind, text = _KIND_BY_COLUMN[column], row.text(column)
        each = split_items(text, AWARD_BEGINS) if kind == "AWARD" else [" ".join(text.split())]
        row.note_value(column, "; ".join(each))
        for name in each:
            if kind == "AWARD" and _A_GRADE.match(normalised_text(name)):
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
    day = row.value("date") or parse_day(parse_citation(citation).get("date", ""))
    try:
        return DocumentRef(printed=citation, date=day)
    except ValidationError:
        return DocumentRef(printed="?")


def _add_errors(row: RowReading, column: str, refusal: Refused) -> bool:
    """Add each error of a result at its cell; return whether one of those cells is filled."""
    is_filled = False
    for fault in refusal.errors:
        field = str(fault.path[-1])
        cell = field if field in {"year", "document"} else column
        row.table.fault(row, cell, fault.says)
        is_filled |= cell in row.part.places and bool(row.text_unless_none(cell))
    return is_filled


def _units(choices: Choices) -> list[tuple[str]]:
    return [(name,) for name in choices.names("unit").values()]


_HEADINGS = [column.headings[0] for column in COLUMNS if column.name not in {"title", "person"}]
FILE_KINDS[ACT] = FileKind(
    ACT, "thành tích các năm trước", COLUMNS, fill, _HEADINGS, _units, replaces_draft=True
)
