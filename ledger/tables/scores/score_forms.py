"""Find the scores in a file (bảng điểm), whichever layout it has.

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
    numbered,
    plain,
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

_OF_LINES = frozenset(("unit", "code", "points"))
_SAMPLE = 5


def find_self_scores(
    sheets: Sheets, issued: Issued, answers: Answers = NOTHING_ANSWERED
) -> FileTable:
    """Return the scores of a file: one table of lines, a summary, or printed forms."""
    known = {c.name: (c.name, *c.headings) for c in _layout(sheets, issued).columns}
    lines = ((sheet, header_of(sheet, known, _OF_LINES)) for sheet in sheets.visible)
    has_lines = any(h and _has_lines(s, h, issued) for s, h in lines)
    if issued.layer == OWN and has_lines:
        return _lines(sheets, issued, answers)
    reading = TableReading(SELF_SCORES, sheets.file, answers)
    wide = [
        (s, found)
        for s in sheets.visible
        if (found := unit_rows(s, issued) or unit_columns(s, issued.units, issued.layer))
    ]
    if has_lines and not wide:
        return _lines(sheets, issued, answers)
    forms = _forms(sheets, but={sheet.name for sheet, _ in wide}, guess=bool(answers.preview))
    has_forms = any("points" in h.places for _, h in forms)
    is_own = issued.layer == OWN
    if (wide and not has_forms) if is_own else (wide or not forms):
        return _summaries(reading, sheets, wide, issued)
    if read_summary(sheets) is not None:  # beside forms, it is only left out
        forms = [
            (s, h)
            for s, h in forms
            if "name" in h.places and read_summary(Sheets("", (s,))) is None
        ]
    complete_forms = []
    for sheet, header in forms:
        may_have_points = "points" in header.places or not has_forms
        if may_have_points or (answers.preview and "name" in header.places):
            needed = _naming(sheet, header, issued) | ({"points"} if is_own else set())
            named = with_named_columns(reading, sheet, header, needed)
            if needed <= named.places.keys():
                complete_forms.append((sheet, named))
    forms = complete_forms
    if not forms:
        reading.whole = False
        return reading.table() if reading.faults else _no_scores(sheets, issued.lines, answers)
    reading.remarks.extend(sheets.remarks)
    marks = form_marks(sheets)
    season = marks.values.get("season", issued.season)
    if issued.season and season != issued.season:
        says = f"là phiếu của năm thi đua {season}, không phải năm {issued.season}"
        reading.faults.append(FileFault(sheets.file, 0, "", says, accepts="phiếu của đúng năm"))
    kept = reading.meant(forms, issued.years)
    for sheet, header in kept:
        PrintedForm(reading, sheet, header, issued, marks, alone=len(kept) == 1).read()
    return _finished(reading, sheets, {MARKS, *(sheet.name for sheet, _ in forms)}, issued.layer)


def _layout(sheets: Sheets, issued: Issued) -> Layout:
    """Return the table of lines; a column «Tiêu chí» whose cells begin with codes has its codes."""
    below = {word for sheet in sheets.visible for word in _first_words_under_criterion(sheet)}
    if not (below and any(c.code in below for unit in issued.units for c in issued.criteria(unit))):
        return issued.lines
    unit, code, *others = issued.lines.columns
    code = code._replace(headings=(*code.headings, "Tiêu chí"))
    return replace(issued.lines, columns=(unit, code, *others))


def _first_words_under_criterion(sheet: Sheet) -> Iterator[str]:
    """Yield the first word below each heading «Tiêu chí» that shares its row with that of units."""
    for upper, lower in pairwise(sheet.rows[:LOOKED_AT]):
        headings = upper.cells or ()
        for heading, cell in zip(headings, lower.cells or (), strict=False):
            may_have_code = plain(heading) == "tieu chi" and not is_figure(cell)
            if may_have_code and {"don vi", "ten don vi"} & {*map(plain, headings)}:
                yield words(cell).partition(" ")[0].rstrip(".")


def _lines(sheets: Sheets, issued: Issued, answers: Answers) -> FileTable:
    """Return the scores in a table of lines. A review's column is found by its layer."""
    layout = accepting_names(_layout(sheets, issued), {"unit": issued.units})
    if issued.layer != OWN:
        columns = (c._replace(optional=c.optional or c.name == "points") for c in layout.columns)
        layout = replace(layout, columns=tuple(columns))
    read = partial(read_lines, issued.criteria, summing_of=issued.summing, layer=issued.layer)
    table = find_table(layout, sheets, answers, years=issued.years, read=read)
    if issued.layer == REVIEWED and not (table.rows or table.faults):
        table.faults.append(FileFault(sheets.file, 0, "", f"không có {REVIEWED} của năm này"))
    return table


def _has_lines(sheet: Sheet, header: Header, issued: Issued) -> bool:
    """Tell whether a table has a row for each unit and criterion, even under an unknown heading."""
    if len(missing := _OF_LINES - header.places.keys()) != 1:
        return not missing
    units = issued.units
    if missing == {"points"} and issued.layer != OWN:  # its heading is that of the review
        written = set(column_of(sheet, header, header.places["unit"]))
        named = {cell if cell in units else unit_named(cell, units) for cell in written} - {None}
        return len(named) == 1 or (bool(named) and not _is_a_form(sheet, header))
    for at in range(len(header.headings)):
        cells = Counter(column_of(sheet, header, at))
        is_merged = any(
            column == at and first > sheet.rows[header.last].number
            for column, first, _ in sheet.marks.merged
        )
        repeated = (cell for cell, times in cells.most_common(_SAMPLE) if times > 1 or is_merged)
        if len({unit_named(cell, units) for cell in repeated if not is_figure(cell)} - {None}) > 1:
            return header.places.get("unit", at) == at and not _is_a_form(sheet, header)
    return False


def _is_a_form(sheet: Sheet, header: Header) -> bool:
    """Return whether each criterion stands once: then units are named for another reason."""
    if "code" not in header.places:
        return False
    codes = Counter(filter(None, column_of(sheet, header, header.places["code"])))
    return sum(codes.values()) < 1.5 * len(codes)


def _forms(sheets: Sheets, but: Container[str], *, guess: bool) -> list[tuple[Sheet, Header]]:
    """Return the sheets that name criteria; if there are none, any that a person may explain."""
    needed, own = frozenset(("name", "points")), [s for s in sheets.visible if s.name not in but]
    found = [(s, h) for s in own if (h := header_of(s, FORM, needed, guess=guess))]
    named = [(s, h) for s, h in found if {"name", "number"} & {*h.places}]
    return named or [(s, h) for s, h in found if h.places] or found


def _naming(sheet: Sheet, header: Header, issued: Issued) -> set[str]:
    """Return the column of names as needed, unless the numbers alone tell the criteria apart."""
    if "name" in header.places or "number" not in header.places:
        return {"name"}
    codes = {one.code for unit in issued.units for one in issued.criteria(unit)}
    numbers = filter(is_number, column_of(sheet, header, header.places["number"]))
    return {"name"} if header.unknown() and {*map(numbered, numbers)} - codes else set()


def _summaries(
    reading: TableReading,
    sheets: Sheets,
    wide: Sequence[tuple[Sheet, UnitColumns | UnitRows]],
    issued: Issued,
) -> FileTable:
    """Return the scores in summaries. Each unit's column is read as a form of its own."""
    if not wide:
        says = "không thấy cột của đơn vị nào"
        accepts = "mỗi đơn vị một cột, một dòng hay một trang"
        reading.faults.append(FileFault(sheets.file, 0, "", says, accepts=accepts))
    reading.remarks.extend(sheets.remarks)
    for whole, found in wide:
        if isinstance(found, UnitRows):
            read_unit_rows(reading, whole, found, issued)
            continue
        needed = _naming(whole, found.header, issued)
        header = with_named_columns(reading, whole, found.header, needed)
        reading.whole &= needed <= header.places.keys()
        sheet = meant_rows(reading, whole, header, issued.years) if reading.whole else None
        if sheet is None:
            continue
        reasons = RowReasons(found, issued.units)
        noted = reasons.columns if issued.layer == REVIEWED else {}
        others = {at: unit for at, unit in found.units.items() if at not in noted}
        columns = scored_columns(
            reading, sheet, found._replace(units=others), issued.units, issued.layer
        )
        for unit, at in columns.items():
            own = header.with_place("points", at)
            headings = [
                h if n in own.places.values() else IGNORED for n, h in enumerate(own.headings)
            ]
            own = own._replace(headings=headings)
            note = partial(reasons.of, unit) if noted else None
            PrintedForm(reading, sheet, own, issued, unit=unit, is_column=True, note_in=note).read()
        show_header(sheet, header)
        sheet.grid.meanings |= {at: issued.units[unit] for unit, at in columns.items()}
        sheet.grid.meanings |= dict.fromkeys(noted, FORM["note"][0])
    return _finished(reading, sheets, {sheet.name for sheet, _ in wide}, issued.layer)


def _finished(
    reading: TableReading, sheets: Sheets, taken: Container[str], layer: str
) -> FileTable:
    if not (reading.taken or reading.faults or layer == REPEATED):
        reading.faults.append(FileFault(sheets.file, 0, "", f"không có {layer} của năm này"))
    others = [sheet for sheet in sheets.sheets if sheet.name not in taken]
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
