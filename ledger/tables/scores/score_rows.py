"""Read scores with a row per unit and a column per criterion (mỗi đơn vị một dòng).

A criterion may have several columns, one for each "layer": the unit's self-score or a review's
points (see `unit_columns.py`). Columns of group sums and totals are only checked.
"""

from collections.abc import Mapping
from itertools import takewhile
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.tables.candidates import (
    NO,
    at_header,
    choose,
    column_of,
    question_key,
    with_named_columns,
)
from ledger.tables.cells import words
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileRow, Layout, TablePart
from ledger.tables.files.sheets import Sheet, SheetRow, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    LOOKED_AT,
    Header,
    header_of,
    is_average,
    is_figure,
    is_total,
    plain,
    row_number,
    with_numbers,
)
from ledger.tables.left_out import around_left_out, with_unread_asked
from ledger.tables.meant_rows import meant_rows
from ledger.tables.scores.arithmetic import AS_WRITTEN, Equation, ask_about_sums
from ledger.tables.scores.issued import Issued
from ledger.tables.scores.printed_sums import figure
from ledger.tables.scores.row_reasons import heads_reasons
from ledger.tables.scores.score_columns import (
    OUTSIDE,
    ScoreLine,
    ScoreSheet,
    SumRow,
    below,
    has_points,
)
from ledger.tables.scores.self_scores import FORM, MAXIMUM, SELF_SCORES
from ledger.tables.scores.unit_columns import (
    OWN,
    REPEATED,
    REVIEWED,
    asked_unit,
    layer_column,
    layers_in,
    may_hold,
)
from ledger.tables.table import SheetLayout, TableReading, cell_at
from ledger.text.names import unit_named

_KNOWN = {"unit": ("Đơn vị", "Tên đơn vị", "Tên tập thể", "Cơ quan, đơn vị", "Mã đơn vị")}
_NO_UNITS = {*map(plain, MAXIMUM)}
_FORM_NAME_HEADINGS = {*map(plain, FORM["name"])}
_POINTS_HEADINGS = {*map(plain, FORM["points"])}
_TOTAL = "tổng cộng"


class UnitRows(NamedTuple):
    """A header, and for each column its criterion's code (or "") and the rest of its heading."""

    header: Header
    columns: Mapping[int, tuple[str, str]]
    criteria: Mapping[str, Criterion]


def unit_rows(sheet: Sheet, reference: Issued) -> UnitRows | None:
    """Detect this layout; return None unless columns match at least two ordinary criteria."""
    unit_column = reference.lines.columns[0]
    unit_headings = {"unit": (*_KNOWN["unit"], unit_column.name, *unit_column.headings)}
    header = header_of(sheet, unit_headings, frozenset(unit_headings), guess=True)
    if header is None or (
        not header.places and _FORM_NAME_HEADINGS.intersection(map(plain, header.headings))
    ):
        return None
    upper, *lower = sheet.rows[header.first :]
    cells = (
        words(cell)
        for row in lower[:LOOKED_AT]
        for cell in (row.cells or ())[:4]
        if not is_figure(cell)
    )
    unit = next(filter(None, (unit_named(cell, reference.units) for cell in cells)), None)
    if unit is None:
        return None
    criteria = {criterion.code: criterion for criterion in reference.criteria(unit)}
    first = header.places.get("unit", 1)
    rows = [upper, *takewhile(lambda r: not any((r.cells or ())[: first + 1]), lower[:2])]
    columns, headings, texts, group = {}, [], [""] * len(rows), ""
    for index in range(width_of((upper, *lower))):
        header_cells = [words(cell_at(row, index)) for row in rows]
        first_filled = next((n for n, text in enumerate(header_cells) if text), 0)
        # Blank upper cells are merged headings, so they inherit the previous column's text.
        texts, code, rest = texts[:first_filled] + header_cells[first_filled:], "", list[str]()
        labels = (
            [ruling] if (ruling := sheet.grid.ruled_columns.get(index)) else [*filter(None, texts)]
        )
        for text in labels:
            if match := _criterion(text, group, criteria):
                code, group = match.code, group if match.type else match.code
                rest += sorted(layers_in(text) - layers_in(match.name))
            elif _is_a_total(text, is_alone=len(labels) == 1):
                code, rest = code or _TOTAL, [*rest, *sorted(layers_in(text))]
            elif not is_figure(text.strip("()")):
                code, rest = "" if code == group and not layers_in(text) else code, [*rest, text]
        columns[index] = code, " ".join(rest)
        headings.append(": ".join(labels))
    ordinary = {
        code for code, criterion in criteria.items() if criterion.type not in {None, *OUTSIDE}
    }
    if len(ordinary & {code for code, _ in columns.values()}) <= 1:
        return None
    sheet.grid.offered |= {
        f"{code}. {criterion.name}": None for code, criterion in criteria.items() if criterion.type
    }
    header = header._replace(last=header.first + len(rows) - 1, headings=headings)
    return UnitRows(with_numbers(header, sheet.rows), columns, criteria)


def _is_a_total(heading: str, *, is_alone: bool) -> bool:
    """Return whether a heading names a total; beside criteria, a bare «Tự chấm» does."""
    text = plain(heading)
    layers = layers_in(heading)
    is_bare = is_alone and layers == {OWN} and text in _POINTS_HEADINGS
    return is_total(heading) or is_bare or bool(layers and text.startswith("tong "))


def _criterion(text: str, group: str, criteria: Mapping[str, Criterion]) -> Criterion | None:
    """Return the criterion that a heading names: by its words, or by a number that stands alone."""
    number, _, name = row_number(text)
    codes = (number, f"{group}.{number}")
    matches = [c for c in criteria.values() if plain(c.name) in {plain(name), plain(text)}]
    if not (matches or plain(name)):
        matches = [criteria[code] for code in codes if code in criteria]
    elif len(matches) > 1:
        matches = [c for c in matches if c.code in codes or c.parent == group]
    return matches[0] if len(matches) == 1 else None


def read_unit_rows(
    reading: TableReading, full_sheet: Sheet, layout: UnitRows, reference: Issued
) -> None:
    """Read each unit's row; columns of groups and of the total are only compared."""
    header = with_named_columns(reading, full_sheet, layout.header, _KNOWN)
    if not header.places or not (sheet := meant_rows(reading, full_sheet, header, reference.years)):
        return
    places = _places(reading, sheet, layout._replace(header=header), reference.layer)
    note_columns = (index for index, (_, says) in layout.columns.items() if heads_reasons(says))
    note = dict(zip(["note"], note_columns, strict=False)) if reference.layer == REVIEWED else {}
    header = header._replace(
        places={**header.places, **places, **note}, called={**header.called, "note": "Ghi chú"}
    )
    header = _with_other_columns(reading, sheet, header, layout, reference)
    header_cells = [row.cells for row in sheet.rows[header.first : header.last + 1]]
    read_criteria = {(code, c.name) for code, c in layout.criteria.items() if code in places}
    for row in reading.walk(SheetLayout.of(sheet, header)) if places else ():
        name, unit = row.text("unit"), None
        label = name or next(filter(words, row.cells), "")
        is_sum = is_total(label) or is_average(label) or plain(name) in _NO_UNITS
        is_line = row.ruled == "line" or not (row.ruled or is_sum or row.cells in header_cells)
        if is_line and any(has_points(row.text(code)) for code in places):
            fault = row.at("unit", both("không rõ là đơn vị nào", "There is no such unit."))
            asks = both(
                f"Điểm ở dòng {row.number} «{name}» là của đơn vị nào?",
                f"Whose points are in row {row.number} «{name}»?",
            )
            skip = both("bỏ qua dòng này", "leave the row out")
            unit = unit_named(name, reference.units, keep_brackets=True)
            unit = unit or asked_unit(reading, fault, name, asks, reference.units, skip)
        if not unit or unit == NO:
            reading.leave_out(
                row, both("không phải điểm của một đơn vị", "They are no unit's points.")
            )
        elif read_criteria <= {(c.code, c.name) for c in reference.criteria(unit)}:
            _read_row(reading, sheet, header, SheetRow(row.number, row.cells), reference, unit)
        else:
            reading.fault(row, "unit", "chấm theo bộ tiêu chí khác với bảng này")
    reading.remarks += around_left_out(sheet, header)
    reading.name_left_out()


def _with_other_columns(
    reading: TableReading, sheet: Sheet, header: Header, row_layout: UnitRows, reference: Issued
) -> Header:
    """Return the header with the column of the units' days, and ask about other unread ones."""
    day = next(column for column in reference.lines.columns if column.name == "on")
    headings, settled_columns = {*map(plain, (day.name, *day.headings))}, set(header.declined)
    for index, (code, says) in row_layout.columns.items():
        if code or _may_be_points(sheet, header, index, says):
            settled_columns.add(index)
        elif plain(says) in headings and "on" not in header.places and reference.layer == OWN:
            header = header.with_place("on", index)
    header = header._replace(
        declined=frozenset(settled_columns), called={**header.called, "on": day.called}
    )
    columns = (day,) if reference.layer == OWN else ()
    layout = Layout(reference.lines.file, columns, reference.units, reference.years)
    return with_unread_asked(reading, sheet, header, layout)


def _may_be_points(sheet: Sheet, header: Header, index: int, says: str) -> bool:
    has_figures = any(figure(cell) is not None for cell in column_of(sheet, header, index))
    is_scored = layers_in(says) or may_hold(says, REVIEWED)
    return index > header.places["unit"] and has_figures and bool(is_scored)


def _places(reading: TableReading, sheet: Sheet, layout: UnitRows, layer: str) -> dict[str, int]:
    """Return the column of each criterion and sum in a layer; ask about any other with figures."""
    header, by_code = layout.header, dict[str, dict[int, str]]()
    leaves = {code: f"{code}. {c.name}" for code, c in layout.criteria.items() if c.type}
    for index, (code, says) in layout.columns.items():
        if (index <= header.places["unit"] and not code) or says == IGNORED:
            continue
        if code and code not in leaves and layer == REVIEWED and layers_in(says) == {OWN}:
            continue  # the sum of a self-score
        if code:
            by_code.setdefault(code, {})[index] = says
        elif _may_be_points(sheet, header, index, says):
            problem = both(
                "không khớp tiêu chí nào đã ban hành",
                f"The figures in {prefer_english(header.label(index))} belong to no criterion.",
            )
            fault = at_header(reading, sheet, header, index, problem)
            asks = both(
                f"Điểm ở {header.label(index)} là của tiêu chí nào?",
                f"Which criterion is {prefer_english(header.label(index))}?",
            )
            answers = leaves | {NO: both("không đọc cột này", "leave it out")}
            key = question_key(header.heading(index) or asks, {})
            if (answer := choose(reading, fault, asks, answers, key)) in leaves:
                by_code.setdefault(answer, {})[index] = " ".join(sorted(layers_in(says)))
    return {
        code: place
        for code, columns in by_code.items()
        if (place := layer_column(reading, sheet, header, columns, layer, code)) is not None
    }


def _read_row(
    reading: TableReading, sheet: Sheet, header: Header, row: SheetRow, reference: Issued, unit: str
) -> None:
    """Read one unit's points and check its sums; `header.places` is keyed by criterion code."""
    criteria, lines = {c.code: c for c in reference.criteria(unit)}, []
    # A bonus or penalty without a column points past the last one, so it reads as blank.
    blank = {code: len(header.headings) for code, c in criteria.items() if c.type in OUTSIDE}
    places = {**blank, **header.places}
    note = cell_at(row, places.pop("note")) if "note" in places else ""
    day = {"on": places.pop("on")} if "on" in places else {}
    day_cells = [(c, cell_at(row, day[c.name])) for c in SELF_SCORES.columns if c.name in day]
    for code, criterion in criteria.items():
        if criterion.type and (index := places.get(code)) is not None:
            lines.append(ScoreLine(row, criterion))
            part = TablePart(sheet.name, {"points": index, **day}, {"points": code})
            cells = zip(
                SELF_SCORES.columns, (unit, code, cell_at(row, index), "", note), strict=False
            )
            reading.taken.append(reading.row(row.number, [*cells, *day_cells], part))
    sums: list[Equation] = []
    is_bare = not any(has_points(words(cell_at(row, places[n.criterion.code]))) for n in lines)
    if reference.layer == REPEATED and is_bare:
        total = figure(cell_at(row, places.get(_TOTAL)), reading.answers.decimal)
        reading.totals.append(FileRow(row.number, {"unit": unit, "points": total}))
        return
    for code, index in places.items():
        if scope := lines if code == _TOTAL else below(code, lines, criteria):
            sum_row = SumRow(
                row, code.removeprefix(_TOTAL), [scope], summing=reference.summing(unit)
            )
            scores = ScoreSheet(reading, sheet, header, {}, lines, [sum_row], across=places)
            sums += scores.equations(index)
    for says in (join_messages(": ", [unit, equation.says]) for equation in sums if equation.says):
        reading.remarks.append(says)
        if reference.layer == OWN and not (reading.answers.preview or reading.answers.previewed):
            fault = FileFault(reading.file, row.number, "", says, sheet=sheet.name)
            asks = both(
                f"Có ghi {unit} theo từng tiêu chí không?", f"Do the parts of {unit} count?"
            )
            keep = both("ghi theo từng tiêu chí", "record the parts, not the sum")
            choose(reading, fault, asks, {AS_WRITTEN: keep}, question_key(says, {}))
    ask_about_sums(reading, sums)
