"""Find the scores in a file (bảng điểm), whichever layout it has.

A "line" is one unit's points for one criterion; a "summary" is either of the two wide layouts.
A "layer" is whose points are read: the unit's own or a review's.

| Layout | Read by |
|---|---|
| one row for each unit and criterion | `score_lines` |
| units down, criteria across | `score_rows` |
| units across, criteria down | `unit_columns`; each unit's column is then a printed form |
| one unit on each sheet | `printed_forms` |
"""

from collections import Counter
from collections.abc import Container, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise

from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.candidates import column_of, with_named_columns
from ledger.tables.cells import words
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileTable, Layout
from ledger.tables.files.sheets import Sheet, Sheets
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    LOOKED_AT,
    Header,
    header_of,
    is_figure,
    is_number,
    plain,
    row_number_text,
    show_header,
)
from ledger.tables.left_out import comments_left_out, sheets_left_out
from ledger.tables.meant_rows import meant_rows
from ledger.tables.named_codes import accepting_names
from ledger.tables.scores.issued import Issued
from ledger.tables.scores.printed_forms import MARKS, PrintedForm, form_marks
from ledger.tables.scores.row_reasons import RowReasons
from ledger.tables.scores.score_lines import read_lines
from ledger.tables.scores.score_rows import UnitRows, read_unit_rows, unit_rows
from ledger.tables.scores.self_scores import FORM, SELF_SCORES
from ledger.tables.scores.unit_columns import (
    OWN,
    REPEATED,
    REVIEWED,
    UnitColumns,
    scored_columns,
    unit_columns,
)
from ledger.tables.summary.rows import SAYS, read_summary
from ledger.tables.table import TableReading, find_table
from ledger.text.names import unit_named

_LINE_COLUMNS = frozenset(("unit", "code", "points"))
_SAMPLE = 5


def find_self_scores(
    sheets: Sheets, reference: Issued, answers: Answers = NOTHING_ANSWERED
) -> FileTable:
    """Return the scores of a file: one table of lines, a summary, or printed forms."""
    headings_by_column = {c.name: (c.name, *c.headings) for c in _layout(sheets, reference).columns}
    lines = (
        (sheet, header_of(sheet, headings_by_column, _LINE_COLUMNS)) for sheet in sheets.visible
    )
    has_lines = any(header and _has_lines(sheet, header, reference) for sheet, header in lines)
    if reference.layer == OWN and has_lines:
        return _read_line_table(sheets, reference, answers)
    reading = TableReading(SELF_SCORES, sheets.file, answers)
    wide = [
        (sheet, summary)
        for sheet in sheets.visible
        if (
            summary := unit_rows(sheet, reference)
            or unit_columns(sheet, reference.units, reference.layer)
        )
    ]
    if has_lines and not wide:
        return _read_line_table(sheets, reference, answers)
    forms = _find_forms(sheets, but={sheet.name for sheet, _ in wide}, guess=bool(answers.preview))
    has_forms = any("points" in header.places for _, header in forms)
    is_own = reference.layer == OWN
    if (wide and not has_forms) if is_own else (wide or not forms):
        return _read_summaries(reading, sheets, wide, reference)
    if read_summary(sheets) is not None:  # beside forms, it is only left out
        forms = [
            (sheet, header)
            for sheet, header in forms
            if "name" in header.places and read_summary(Sheets("", (sheet,))) is None
        ]
    if has_forms:  # on a page, a person may still name the column of points in another sheet
        forms = [
            (sheet, header)
            for sheet, header in forms
            if "points" in header.places or (answers.preview and "name" in header.places)
        ]
    forms = _complete_forms(reading, forms, reference)
    if not forms:
        reading.whole = False
        return reading.table() if reading.faults else _no_scores(sheets, reference.lines, answers)
    reading.remarks.extend(sheets.remarks)
    marks = form_marks(sheets)
    season = marks.values.get("season", reference.season)
    if reference.season and season != reference.season:
        says = f"là phiếu của năm thi đua {season}, không phải năm {reference.season}"
        reading.faults.append(FileFault(sheets.file, 0, "", says, accepts="phiếu của đúng năm"))
    season_forms = reading.meant_tables(forms, reference.years)
    for sheet, header in season_forms:
        PrintedForm(reading, sheet, header, reference, marks, alone=len(season_forms) == 1).read()
    return _finish_table(
        reading, sheets, {MARKS, *(sheet.name for sheet, _ in forms)}, reference.layer
    )


def _complete_forms(
    reading: TableReading, forms: Sequence[tuple[Sheet, Header]], reference: Issued
) -> list[tuple[Sheet, Header]]:
    """Ask for the required columns that each form lacks; return the forms that then have all."""
    complete_forms = []
    for sheet, header in forms:
        required_names = _required_name_column(sheet, header, reference)
        if reference.layer == OWN:
            required_names |= {"points"}
        new_header = with_named_columns(reading, sheet, header, required_names)
        if required_names <= new_header.places.keys():
            complete_forms.append((sheet, new_header))
    return complete_forms


def _layout(sheets: Sheets, reference: Issued) -> Layout:
    """Return the long layout; «Tiêu chí» is its code column if the cells there begin with codes."""
    below = {word for sheet in sheets.visible for word in _first_words_under_criterion(sheet)}
    if not (
        below and any(c.code in below for unit in reference.units for c in reference.criteria(unit))
    ):
        return reference.lines
    unit, code, *others = reference.lines.columns
    code = code._replace(headings=(*code.headings, "Tiêu chí"))
    return replace(reference.lines, columns=(unit, code, *others))


def _first_words_under_criterion(sheet: Sheet) -> Iterator[str]:
    """Yield the first word below each heading «Tiêu chí» that shares its row with that of units."""
    for upper, lower in pairwise(sheet.rows[:LOOKED_AT]):
        headings = upper.cells or ()
        for heading, cell in zip(headings, lower.cells or (), strict=False):
            may_have_code = plain(heading) == "tieu chi" and not is_figure(cell)
            if may_have_code and {"don vi", "ten don vi"} & {*map(plain, headings)}:
                yield words(cell).partition(" ")[0].rstrip(".")


def _read_line_table(sheets: Sheets, reference: Issued, answers: Answers) -> FileTable:
    """Return the scores in a table of lines. A review's column is found by its layer."""
    layout = accepting_names(_layout(sheets, reference), {"unit": reference.units})
    if reference.layer != OWN:
        columns = (c._replace(optional=c.optional or c.name == "points") for c in layout.columns)
        layout = replace(layout, columns=tuple(columns))
    read_sheet = partial(
        read_lines, reference.criteria, summing_of=reference.summing, layer=reference.layer
    )
    table = find_table(layout, sheets, answers, years=reference.years, read_sheet=read_sheet)
    if reference.layer == REVIEWED and not (table.rows or table.faults):
        table.faults.append(FileFault(sheets.file, 0, "", f"không có {REVIEWED} của năm này"))
    return table


def _has_lines(sheet: Sheet, header: Header, reference: Issued) -> bool:
    """Return whether a table has a row per unit and criterion, even under an unknown heading."""
    if len(missing := _LINE_COLUMNS - header.places.keys()) != 1:
        return not missing
    units = reference.units
    if missing == {"points"} and reference.layer != OWN:  # its heading is that of the review
        unit_cells = set(column_of(sheet, header, header.places["unit"]))
        unit_codes = {cell if cell in units else unit_named(cell, units) for cell in unit_cells} - {
            None
        }
        return len(unit_codes) == 1 or (bool(unit_codes) and not _is_a_form(sheet, header))
    for index in range(len(header.headings)):
        cells = Counter(column_of(sheet, header, index))
        is_merged = any(
            column == index and first > sheet.rows[header.last].number
            for column, first, _ in sheet.marks.merged
        )
        repeated_cells = (
            cell for cell, times in cells.most_common(_SAMPLE) if times > 1 or is_merged
        )
        if (
            len(
                {unit_named(cell, units) for cell in repeated_cells if not is_figure(cell)} - {None}
            )
            > 1
        ):
            return header.places.get("unit", index) == index and not _is_a_form(sheet, header)
    return False


def _is_a_form(sheet: Sheet, header: Header) -> bool:
    """Return whether most criteria appear only once, as in a single unit's form."""
    if "code" not in header.places:
        return False
    codes = Counter(filter(None, column_of(sheet, header, header.places["code"])))
    return sum(codes.values()) < 1.5 * len(codes)


def _find_forms(sheets: Sheets, but: Container[str], *, guess: bool) -> list[tuple[Sheet, Header]]:
    """Return the sheets that name criteria; if there are none, any that a person may explain."""
    required_names, candidates = (
        frozenset(("name", "points")),
        [s for s in sheets.visible if s.name not in but],
    )
    forms = [(s, h) for s in candidates if (h := header_of(s, FORM, required_names, guess=guess))]
    with_criteria = [(s, h) for s, h in forms if {"name", "number"} & {*h.places}]
    return with_criteria or [(s, h) for s, h in forms if h.places] or forms


def _required_name_column(sheet: Sheet, header: Header, reference: Issued) -> set[str]:
    """Return {"name"} if criterion names are needed, or an empty set if the numbers will do."""
    if "name" in header.places or "number" not in header.places:
        return {"name"}
    codes = {criterion.code for unit in reference.units for criterion in reference.criteria(unit)}
    numbers = filter(is_number, column_of(sheet, header, header.places["number"]))
    return {"name"} if header.unknown() and {*map(row_number_text, numbers)} - codes else set()


def _read_summaries(
    reading: TableReading,
    sheets: Sheets,
    wide: Sequence[tuple[Sheet, UnitColumns | UnitRows]],
    reference: Issued,
) -> FileTable:
    """Return the scores in summaries. Each unit's column is read as a form of its own."""
    if not wide:
        says = "không thấy cột của đơn vị nào"
        accepts = "mỗi đơn vị một cột, một dòng hay một trang"
        reading.faults.append(FileFault(sheets.file, 0, "", says, accepts=accepts))
    reading.remarks.extend(sheets.remarks)
    for full_sheet, summary in wide:
        if isinstance(summary, UnitRows):
            read_unit_rows(reading, full_sheet, summary, reference)
            continue
        required_names = _required_name_column(full_sheet, summary.header, reference)
        header = with_named_columns(reading, full_sheet, summary.header, required_names)
        reading.whole &= required_names <= header.places.keys()
        sheet = meant_rows(reading, full_sheet, header, reference.years) if reading.whole else None
        if sheet is None:
            continue
        reasons = RowReasons(summary, reference.units)
        note_columns = reasons.columns if reference.layer == REVIEWED else {}
        others = {index: unit for index, unit in summary.units.items() if index not in note_columns}
        columns = scored_columns(
            reading, sheet, summary._replace(units=others), reference.units, reference.layer
        )
        for unit, index in columns.items():
            unit_header = header.with_place("points", index)
            headings = [
                heading if index in unit_header.places.values() else IGNORED
                for index, heading in enumerate(unit_header.headings)
            ]
            unit_header = unit_header._replace(headings=headings)
            note = partial(reasons.of, unit) if note_columns else None
            PrintedForm(
                reading, sheet, unit_header, reference, unit=unit, is_column=True, note_in=note
            ).read()
        show_header(sheet, header)
        sheet.grid.meanings |= {index: reference.units[unit] for unit, index in columns.items()}
        sheet.grid.meanings |= dict.fromkeys(note_columns, FORM["note"][0])
    return _finish_table(reading, sheets, {sheet.name for sheet, _ in wide}, reference.layer)


def _finish_table(
    reading: TableReading, sheets: Sheets, read_sheets: Container[str], layer: str
) -> FileTable:
    """Report unread sheets and comments, drop duplicate messages, and return the table."""
    if not (reading.taken or reading.faults or layer == REPEATED):
        reading.faults.append(FileFault(sheets.file, 0, "", f"không có {layer} của năm này"))
    others = [sheet for sheet in sheets.sheets if sheet.name not in read_sheets]
    summaries = {s.name for s in others if read_summary(Sheets("", (s,))) is not None}
    sheets_left_out(reading, others, reading.layout, {MARKS, *summaries})
    comments_left_out(reading, reading.sheets.sheets)
    reading.faults = [*dict.fromkeys(reading.faults)]
    reading.remarks = [*dict.fromkeys(reading.remarks)]
    return reading.table()


def _no_scores(sheets: Sheets, lines: Layout, answers: Answers) -> FileTable:
    """Return a table without self-scores, with the reason."""
    if read_summary(sheets) is None:
        return find_table(lines, sheets, answers)
    fault = FileFault(sheets.file, 0, "", SAYS)
    return FileTable(SELF_SCORES, readable=False, faults=[fault], named=sheets.file)
