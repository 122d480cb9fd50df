"""Find the scores in a file (bảng điểm), whichever layout it has.

A "line" is one unit's points for one criterion; a "summary" is either of the two wide layouts.
A "layer" is whose points are read: the unit's own or a review's. `answers` are the user's replies
about the file, and `header.places` maps each recognised column to its index. `read_summary` detects
something else: a cluster's table of sums, which is not read as scores here.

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
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import column_texts, with_named_columns
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileTable, Layout
from ledger.tables.files.sheets import Sheet, Sheets
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    HEADER_SEARCH_ROWS,
    Header,
    header_of,
    is_figure,
    is_row_number,
    normalised_text,
    row_number_text,
    show_header,
)
from ledger.tables.named_codes import accepting_names
from ledger.tables.row_selection import select_rows
from ledger.tables.scores.printed_forms import HIDDEN_SHEET_NAME, PrintedForm, form_metadata
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.row_reasons import RowReasons
from ledger.tables.scores.score_lines import read_lines
from ledger.tables.scores.score_rows import UnitRows, read_unit_rows, unit_rows
from ledger.tables.scores.self_scores import FORM_HEADINGS, SELF_SCORES
from ledger.tables.scores.unit_columns import (
    OWN_LAYER,
    REPEATED_LAYER,
    REVIEW_LAYER,
    UnitColumns,
    scored_columns,
    unit_columns,
)
from ledger.tables.summary.rows import IS_SUMMARY_MESSAGE, read_summary
from ledger.tables.table import TableReading, find_table
from ledger.tables.unread_content import report_unread_comments, report_unread_sheets
from ledger.text.names import unit_named

_LINE_COLUMNS = frozenset(("unit", "code", "points"))
_SAMPLE = 5


def find_self_scores(
    sheets: Sheets, reference: ReferenceData, answers: Answers = NOTHING_ANSWERED
) -> FileTable:
    """Return the scores of a file: one table of lines, a summary, or printed forms."""
    headings_by_column = {c.name: (c.name, *c.headings) for c in _layout(sheets, reference).columns}
    lines = (
        (sheet, header_of(sheet, headings_by_column, _LINE_COLUMNS)) for sheet in sheets.visible
    )
    has_lines = any(header and _has_lines(sheet, header, reference) for sheet, header in lines)
    if reference.layer == OWN_LAYER and has_lines:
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
    has_points_column = any("points" in header.places for _, header in forms)
    # If a file has both, self-scores are read from the forms, and a review from the wide tables.
    if reference.layer == OWN_LAYER:
        prefers_summaries = bool(wide) and not has_points_column
    else:
        prefers_summaries = bool(wide) or not forms
    if prefers_summaries:
        return _read_summaries(reading, sheets, wide, reference)
    if read_summary(sheets) is not None:  # A table of sums beside the forms is skipped.
        forms = [
            (sheet, header)
            for sheet, header in forms
            if "name" in header.places and read_summary(Sheets("", (sheet,))) is None
        ]
    if has_points_column:  # on a page, a person may still name that column in another sheet
        forms = [
            (sheet, header)
            for sheet, header in forms
            if "points" in header.places or (answers.preview and "name" in header.places)
        ]
    forms = _complete_forms(reading, forms, reference)
    if not forms:
        reading.is_complete = False
        if reading.faults:
            return reading.table()
        return _no_scores(sheets, reference.line_layout, answers)
    return _read_forms(reading, sheets, forms, reference)


def _read_forms(
    reading: TableReading,
    sheets: Sheets,
    forms: list[tuple[Sheet, Header]],
    reference: ReferenceData,
) -> FileTable:
    """Return the scores in printed forms; our own form for another season is an error."""
    reading.remarks.extend(sheets.remarks)
    metadata = form_metadata(sheets)
    season = metadata.values.get("season", reference.season)
    if reference.season and season != reference.season:
        says = f"là phiếu của năm thi đua {season}, không phải năm {reference.season}"
        reading.faults.append(FileFault(sheets.file, 0, "", says, accepts="phiếu của đúng năm"))
    season_forms = reading.select_tables(forms, reference.years)
    for sheet, header in season_forms:
        PrintedForm(
            reading, sheet, header, reference, metadata, is_only_form=len(season_forms) == 1
        ).read()
    return _finish_table(
        reading, sheets, {HIDDEN_SHEET_NAME, *(sheet.name for sheet, _ in forms)}, reference.layer
    )


def _complete_forms(
    reading: TableReading, forms: Sequence[tuple[Sheet, Header]], reference: ReferenceData
) -> list[tuple[Sheet, Header]]:
    """Ask for the required columns that each form lacks; return the forms that then have all."""
    complete_forms = []
    for sheet, header in forms:
        required_names = _required_name_column(sheet, header, reference)
        if reference.layer == OWN_LAYER:
            required_names |= {"points"}
        new_header = with_named_columns(reading, sheet, header, required_names)
        if required_names <= new_header.places.keys():
            complete_forms.append((sheet, new_header))
    return complete_forms


def _layout(sheets: Sheets, reference: ReferenceData) -> Layout:
    """Return the row-per-line layout; a «Tiêu chí» column that holds codes is its code column."""
    below = {word for sheet in sheets.visible for word in _first_words_under_criterion(sheet)}
    if not (
        below and any(c.code in below for unit in reference.units for c in reference.criteria(unit))
    ):
        return reference.line_layout
    unit, code, *others = reference.line_layout.columns
    code = code._replace(headings=(*code.headings, "Tiêu chí"))
    return replace(reference.line_layout, columns=(unit, code, *others))


def _first_words_under_criterion(sheet: Sheet) -> Iterator[str]:
    """Yield the first word below each heading «Tiêu chí» that shares its row with that of units."""
    for upper, lower in pairwise(sheet.rows[:HEADER_SEARCH_ROWS]):
        headings = upper.cells or ()
        for heading, cell in zip(headings, lower.cells or (), strict=False):
            may_have_code = normalised_text(heading) == "tieu chi" and not is_figure(cell)
            if may_have_code and {"don vi", "ten don vi"} & {*map(normalised_text, headings)}:
                yield cell_text(cell).partition(" ")[0].rstrip(".")


def _read_line_table(sheets: Sheets, reference: ReferenceData, answers: Answers) -> FileTable:
    """Return the scores in a table of lines. A review's column is found by its layer."""
    layout = accepting_names(_layout(sheets, reference), {"unit": reference.units})
    if reference.layer != OWN_LAYER:
        columns = (c._replace(optional=c.optional or c.name == "points") for c in layout.columns)
        layout = replace(layout, columns=tuple(columns))
    read_sheet = partial(
        read_lines, reference.criteria, summing_of=reference.total_calculator, layer=reference.layer
    )
    table = find_table(layout, sheets, answers, years=reference.years, read_sheet=read_sheet)
    if reference.layer == REVIEW_LAYER and not (table.rows or table.faults):
        table.faults.append(FileFault(sheets.file, 0, "", f"không có {REVIEW_LAYER} của năm này"))
    return table


def _has_lines(sheet: Sheet, header: Header, reference: ReferenceData) -> bool:
    """Return whether a table has a row per unit and criterion, even under an unknown heading."""
    if len(missing := _LINE_COLUMNS - header.places.keys()) != 1:
        return not missing
    units = reference.units
    if missing == {"points"} and reference.layer != OWN_LAYER:  # its heading is that of the review
        unit_cells = set(column_texts(sheet, header, header.places["unit"]))
        unit_codes = {cell if cell in units else unit_named(cell, units) for cell in unit_cells}
        unit_codes.discard(None)
        return len(unit_codes) == 1 or (bool(unit_codes) and not _is_a_form(sheet, header))
    # One heading is unknown. Look for a column in which several units each span several rows.
    for index in range(len(header.headings)):
        cells = Counter(column_texts(sheet, header, index))
        is_merged = any(
            column == index and first > sheet.rows[header.last_row].number
            for column, first, _ in sheet.marks.merged
        )
        repeated_cells = (
            cell for cell, times in cells.most_common(_SAMPLE) if times > 1 or is_merged
        )
        repeated_units = {unit_named(cell, units) for cell in repeated_cells if not is_figure(cell)}
        if len(repeated_units - {None}) > 1:
            return header.places.get("unit", index) == index and not _is_a_form(sheet, header)
    return False


def _is_a_form(sheet: Sheet, header: Header) -> bool:
    """Return whether most criteria appear only once, as in a single unit's form."""
    if "code" not in header.places:
        return False
    codes = Counter(filter(None, column_texts(sheet, header, header.places["code"])))
    return sum(codes.values()) < 1.5 * len(codes)


def _find_forms(sheets: Sheets, but: Container[str], *, guess: bool) -> list[tuple[Sheet, Header]]:
    """Return the sheets not in `but` that may be forms, preferring those that list criteria."""
    required_names = frozenset(("name", "points"))
    candidates = [sheet for sheet in sheets.visible if sheet.name not in but]
    forms = [
        (sheet, header)
        for sheet in candidates
        if (header := header_of(sheet, FORM_HEADINGS, required_names, guess=guess))
    ]
    with_criteria = [
        (sheet, header) for sheet, header in forms if {"name", "number"} & {*header.places}
    ]
    return with_criteria or [(sheet, header) for sheet, header in forms if header.places] or forms


def _required_name_column(sheet: Sheet, header: Header, reference: ReferenceData) -> set[str]:
    """Return {"name"} if criterion names are needed, or an empty set if the numbers will do."""
    if "name" in header.places or "number" not in header.places:
        return {"name"}
    codes = {criterion.code for unit in reference.units for criterion in reference.criteria(unit)}
    numbers = filter(is_row_number, column_texts(sheet, header, header.places["number"]))
    return (
        {"name"}
        if header.unknown_headings() and {*map(row_number_text, numbers)} - codes
        else set()
    )


def _read_summaries(
    reading: TableReading,
    sheets: Sheets,
    wide: Sequence[tuple[Sheet, UnitColumns | UnitRows]],
    reference: ReferenceData,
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
        if not required_names <= header.places.keys():
            reading.is_complete = False
            continue
        sheet = select_rows(reading, full_sheet, header, reference.years)
        if sheet is None:
            continue
        reasons = RowReasons(summary, reference.units)
        note_columns = reasons.columns if reference.layer == REVIEW_LAYER else {}
        others = {index: unit for index, unit in summary.units.items() if index not in note_columns}
        columns = scored_columns(
            reading, sheet, summary._replace(units=others), reference.units, reference.layer
        )
        for unit, index in columns.items():
            unit_header = _header_for_unit(header, points_index=index)
            note = partial(reasons.reason_for, unit) if note_columns else None
            PrintedForm(
                reading,
                sheet,
                unit_header,
                reference,
                unit=unit,
                is_column_known=True,
                note_in=note,
            ).read()
        show_header(sheet, header)
        sheet.grid.meanings |= {index: reference.units[unit] for unit, index in columns.items()}
        sheet.grid.meanings |= dict.fromkeys(note_columns, FORM_HEADINGS["note"][0])
    return _finish_table(reading, sheets, {sheet.name for sheet, _ in wide}, reference.layer)


def _header_for_unit(header: Header, points_index: int) -> Header:
    """Return a header that reads one unit's points, and ignores the other units' columns."""
    header = header.with_place("points", points_index)
    headings = [
        heading if index in header.places.values() else IGNORED
        for index, heading in enumerate(header.headings)
    ]
    return header._replace(headings=headings)


def _finish_table(
    reading: TableReading, sheets: Sheets, read_sheets: Container[str], layer: str
) -> FileTable:
    """Report unread sheets and comments, drop duplicate messages, and return the table.

    A file without rows is an error, except for `REPEATED_LAYER`, which is optional.
    """
    if not (reading.parsed_rows or reading.faults or layer == REPEATED_LAYER):
        reading.faults.append(FileFault(sheets.file, 0, "", f"không có {layer} của năm này"))
    others = [sheet for sheet in sheets.sheets if sheet.name not in read_sheets]
    summaries = {s.name for s in others if read_summary(Sheets("", (s,))) is not None}
    report_unread_sheets(reading, others, reading.layout, {HIDDEN_SHEET_NAME, *summaries})
    report_unread_comments(reading, reading.sheets.sheets)
    reading.faults = [*dict.fromkeys(reading.faults)]
    reading.remarks = [*dict.fromkeys(reading.remarks)]
    return reading.table()


def _no_scores(sheets: Sheets, lines: Layout, answers: Answers) -> FileTable:
    """Return a table without self-scores, with the reason."""
    if read_summary(sheets) is None:
        return find_table(lines, sheets, answers)
    fault = FileFault(sheets.file, 0, "", IS_SUMMARY_MESSAGE)
    return FileTable(SELF_SCORES, readable=False, faults=[fault], file_name=sheets.file)
