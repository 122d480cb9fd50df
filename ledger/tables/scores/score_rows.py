"""Read scores with a row per unit and a column per criterion (mỗi đơn vị một dòng).

A criterion may have several columns, one for each "layer": the unit's self-score or a review's
points (see `unit_columns.py`). Columns of group sums and totals are only checked.

`unit_rows` detects the layout by matching headings to the criteria of the first unit listed.
`read_unit_rows` then turns each cell of the layer wanted (`reference.layer`) into a parsed row of
unit, criterion and points. A criterion without a `type` is a group. `places` map names to column
indexes, and a "ruling" is the user's correction of a heading or row. `choose` returns the user's
answer, or else reports its question as an error. `REPEATED_LAYER` is a self-score shown beside a
review's points.
"""

from collections.abc import Mapping, Sequence
from itertools import takewhile
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import (
    NO,
    choose,
    column_texts,
    fault_at_heading,
    question_key,
    with_named_columns,
)
from ledger.tables.faults import FileFault
from ledger.tables.file_table import FileRow, Layout, TablePart
from ledger.tables.files.sheets import Sheet, SheetRow, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    HEADER_SEARCH_ROWS,
    Header,
    header_of,
    is_average,
    is_figure,
    is_total,
    normalised_text,
    row_number,
    with_numbering_rows,
)
from ledger.tables.row_selection import select_rows
from ledger.tables.scores.arithmetic import KEEP_AS_WRITTEN, Equation, ask_about_sums
from ledger.tables.scores.printed_sums import parse_figure
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.row_reasons import is_reasons_heading
from ledger.tables.scores.score_columns import (
    BONUS_AND_PENALTY,
    ScoreLine,
    ScoreSheet,
    SumRow,
    has_points,
    lines_of_group,
)
from ledger.tables.scores.self_scores import FORM_HEADINGS, MAXIMUM_HEADINGS, SELF_SCORES
from ledger.tables.scores.unit_columns import (
    OWN_LAYER,
    REPEATED_LAYER,
    REVIEW_LAYER,
    ask_for_unit,
    layer_column,
    layers_in,
    may_hold_layer,
)
from ledger.tables.table import RowReading, SheetLayout, TableReading, cell_at
from ledger.tables.unread_content import ask_about_unread_columns, remarks_around_table
from ledger.text.names import unit_named

_KNOWN = {"unit": ("Đơn vị", "Tên đơn vị", "Tên tập thể", "Cơ quan, đơn vị", "Mã đơn vị")}
_NO_UNITS = {*map(normalised_text, MAXIMUM_HEADINGS)}
_FORM_NAME_HEADINGS = {*map(normalised_text, FORM_HEADINGS["name"])}
_POINTS_HEADINGS = {*map(normalised_text, FORM_HEADINGS["points"])}
_TOTAL = "tổng cộng"


class UnitRows(NamedTuple):
    """A header, and for each column its criterion's code (or "") and the rest of its heading."""

    header: Header
    columns: Mapping[int, tuple[str, str]]
    criteria: Mapping[str, Criterion]


def unit_rows(sheet: Sheet, reference: ReferenceData) -> UnitRows | None:
    """Detect this layout; return None unless columns match at least two ordinary criteria."""
    unit_column = reference.line_layout.columns[0]
    unit_headings = {"unit": (*_KNOWN["unit"], unit_column.name, *unit_column.headings)}
    header = header_of(sheet, unit_headings, frozenset(unit_headings), guess=True)
    if header is None or (
        not header.places
        and _FORM_NAME_HEADINGS.intersection(map(normalised_text, header.headings))
    ):
        return None
    upper, *lower = sheet.rows[header.first_row :]
    if (unit := _first_unit_listed(lower, reference.units)) is None:
        return None
    criteria = {criterion.code: criterion for criterion in reference.criteria(unit)}
    unit_index = header.places.get("unit", 1)
    # Up to two more rows belong to the header, if they are blank as far as the unit's column.
    rows = [upper, *takewhile(lambda row: not any((row.cells or ())[: unit_index + 1]), lower[:2])]
    columns, headings, texts, group = {}, [], [""] * len(rows), ""
    for index in range(width_of((upper, *lower))):
        header_cells = [cell_text(cell_at(row, index)) for row in rows]
        first_filled = next((n for n, text in enumerate(header_cells) if text), 0)
        # Blank upper cells are merged headings, so they inherit the previous column's text.
        texts = texts[:first_filled] + header_cells[first_filled:]
        ruling = sheet.grid.ruled_columns.get(index)
        labels = [ruling] if ruling else [*filter(None, texts)]
        code, rest, group = _parse_labels(labels, group, criteria)
        columns[index] = code, rest
        headings.append(": ".join(labels))
    ordinary = {
        code
        for code, criterion in criteria.items()
        if criterion.type not in {None, *BONUS_AND_PENALTY}
    }
    if len(ordinary & {code for code, _ in columns.values()}) <= 1:
        return None
    sheet.grid.offered |= {
        f"{code}. {criterion.name}": None for code, criterion in criteria.items() if criterion.type
    }
    header = header._replace(last_row=header.first_row + len(rows) - 1, headings=headings)
    return UnitRows(with_numbering_rows(header, sheet.rows), columns, criteria)


def _first_unit_listed(rows: Sequence[SheetRow], units: Mapping[str, str]) -> str | None:
    """Return the first unit that the top rows name in their first four cells, or None."""
    for row in rows[:HEADER_SEARCH_ROWS]:
        for cell in (row.cells or ())[:4]:
            if not is_figure(cell) and (unit := unit_named(cell_text(cell), units)):
                return unit
    return None


def _parse_labels(
    labels: list[str], group: str, criteria: Mapping[str, Criterion]
) -> tuple[str, str, str]:
    """Return the code that a column's headings name, their other words, and the current group."""
    code = ""
    rest: list[str] = []
    for text in labels:
        if criterion := _criterion(text, group, criteria):
            code = criterion.code
            group = group if criterion.type else code
            rest += sorted(layers_in(text) - layers_in(criterion.name))
        elif _is_a_total(text, is_alone=len(labels) == 1):
            code = code or _TOTAL
            rest += sorted(layers_in(text))
        elif not is_figure(text.strip("()")):
            if code == group and not layers_in(text):
                code = ""
            rest.append(text)
    return code, " ".join(rest), group


def _is_a_total(heading: str, *, is_alone: bool) -> bool:
    """Return whether a heading names a total, as «Tự chấm» (self-score) does if it is alone."""
    text = normalised_text(heading)
    layers = layers_in(heading)
    is_bare = is_alone and layers == {OWN_LAYER} and text in _POINTS_HEADINGS
    return is_total(heading) or is_bare or bool(layers and text.startswith("tong "))


def _criterion(text: str, group: str, criteria: Mapping[str, Criterion]) -> Criterion | None:
    """Return the criterion that a heading names: by its words, or by a number that stands alone."""
    number, _, name = row_number(text)
    codes = (number, f"{group}.{number}")
    matches = [
        criterion
        for criterion in criteria.values()
        if normalised_text(criterion.name) in {normalised_text(name), normalised_text(text)}
    ]
    if not (matches or normalised_text(name)):
        matches = [criteria[code] for code in codes if code in criteria]
    elif len(matches) > 1:
        matches = [
            criterion
            for criterion in matches
            if criterion.code in codes or criterion.parent == group
        ]
    return matches[0] if len(matches) == 1 else None


def read_unit_rows(
    reading: TableReading, full_sheet: Sheet, layout: UnitRows, reference: ReferenceData
) -> None:
    """Read each unit's row; columns of groups and of the total are only compared."""
    header = with_named_columns(reading, full_sheet, layout.header, _KNOWN)
    if not header.places or not (
        sheet := select_rows(reading, full_sheet, header, reference.years)
    ):
        return
    points_columns = _points_columns(
        reading, sheet, layout._replace(header=header), reference.layer
    )
    places = {**header.places, **points_columns}
    if reference.layer == REVIEW_LAYER:  # its first column of reasons is read as the note
        for index, (_, other_words) in layout.columns.items():
            if is_reasons_heading(other_words):
                places["note"] = index
                break
    header = header._replace(
        places=places,
        usual_headings={**header.usual_headings, "note": "Ghi chú"},
    )
    header = _with_other_columns(reading, sheet, header, layout, reference)
    header_cells = [row.cells for row in sheet.rows[header.first_row : header.last_row + 1]]
    read_criteria = {
        (code, criterion.name)
        for code, criterion in layout.criteria.items()
        if code in points_columns
    }
    for row in reading.walk(SheetLayout.of(sheet, header)) if points_columns else ():
        name, unit = row.text("unit"), None
        label = name or next(filter(cell_text, row.cells), "")
        is_sum = is_total(label) or is_average(label) or normalised_text(name) in _NO_UNITS
        if row.ruled_role:  # the user's choice overrides the guess
            is_data_row = row.ruled_role == "line"
        else:
            is_data_row = not is_sum and row.cells not in header_cells
        if is_data_row and any(has_points(row.text(code)) for code in points_columns):
            unit = _unit_of_row(reading, row, name, reference.units)
        if not unit or unit == NO:
            reading.leave_out(
                row, both("không phải điểm của một đơn vị", "They are no unit's points.")
            )
        elif read_criteria <= {(c.code, c.name) for c in reference.criteria(unit)}:
            _read_row(reading, sheet, header, SheetRow(row.number, row.cells), reference, unit)
        else:
            # The unit «is scored by another set of criteria than this table».
            reading.fault(row, "unit", "chấm theo bộ tiêu chí khác với bảng này")
    reading.remarks += remarks_around_table(sheet, header)
    reading.report_skipped_rows()


def _unit_of_row(
    reading: TableReading, row: RowReading, name: str, units: Mapping[str, str]
) -> str | None:
    """Return the unit with this name, or else ask: NO means «skip the row», None «unanswered»."""
    fault = row.fault_at("unit", both("không rõ là đơn vị nào", "There is no such unit."))
    asks = both(
        f"Điểm ở dòng {row.number} «{name}» là của đơn vị nào?",
        f"Whose points are in row {row.number} «{name}»?",
    )
    skip = both("bỏ qua dòng này", "leave the row out")
    unit = unit_named(name, units, keep_brackets=True)
    return unit or ask_for_unit(reading, fault, name, asks, units, skip)


def _with_other_columns(
    reading: TableReading,
    sheet: Sheet,
    header: Header,
    row_layout: UnitRows,
    reference: ReferenceData,
) -> Header:
    """Return the header with the column of self-score dates; ask about other unread columns."""
    day = next(column for column in reference.line_layout.columns if column.name == "on")
    day_headings = {*map(normalised_text, (day.name, *day.headings))}
    settled_columns = set(header.declined_indexes)
    for index, (code, says) in row_layout.columns.items():
        if code or _may_be_points(sheet, header, index, says):
            settled_columns.add(index)
        elif (
            normalised_text(says) in day_headings
            and "on" not in header.places
            and reference.layer == OWN_LAYER
        ):
            header = header.with_place("on", index)
    header = header._replace(
        declined_indexes=frozenset(settled_columns),
        usual_headings={**header.usual_headings, "on": day.usual_heading},
    )
    columns = (day,) if reference.layer == OWN_LAYER else ()
    layout = Layout(reference.line_layout.file, columns, reference.units, reference.years)
    return ask_about_unread_columns(reading, sheet, header, layout)


def _may_be_points(sheet: Sheet, header: Header, index: int, says: str) -> bool:
    has_figures = any(parse_figure(cell) is not None for cell in column_texts(sheet, header, index))
    is_scored = layers_in(says) or may_hold_layer(says, REVIEW_LAYER)
    return index > header.places["unit"] and has_figures and bool(is_scored)


def _points_columns(
    reading: TableReading, sheet: Sheet, layout: UnitRows, layer: str
) -> dict[str, int]:
    """Return a layer's column for each criterion and sum; ask about others that may be points."""
    header, by_code = layout.header, dict[str, dict[int, str]]()
    leaves = {code: f"{code}. {c.name}" for code, c in layout.criteria.items() if c.type}
    for index, (code, says) in layout.columns.items():
        if (index <= header.places["unit"] and not code) or says == IGNORED:
            continue
        if code and code not in leaves and layer == REVIEW_LAYER and layers_in(says) == {OWN_LAYER}:
            continue  # the sum of a self-score
        if code:
            by_code.setdefault(code, {})[index] = says
        elif _may_be_points(sheet, header, index, says):
            problem = both(
                "không khớp tiêu chí nào đã ban hành",
                f"The figures in {prefer_english(header.label(index))} belong to no criterion.",
            )
            fault = fault_at_heading(reading, sheet, header, index, problem)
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
    reading: TableReading,
    sheet: Sheet,
    header: Header,
    row: SheetRow,
    reference: ReferenceData,
    unit: str,
) -> None:
    """Read one unit's points and check its sums; `header.places` is keyed by criterion code."""
    criteria, lines = {criterion.code: criterion for criterion in reference.criteria(unit)}, []
    # A bonus or penalty without a column points past the last one, so it reads as blank.
    blank = {
        code: len(header.headings)
        for code, criterion in criteria.items()
        if criterion.type in BONUS_AND_PENALTY
    }
    places = {**blank, **header.places}
    note = cell_at(row, places.pop("note")) if "note" in places else ""
    day = {"on": places.pop("on")} if "on" in places else {}
    day_cells = [
        (column, cell_at(row, day[column.name]))
        for column in SELF_SCORES.columns
        if column.name in day
    ]
    for code, criterion in criteria.items():
        if criterion.type and (index := places.get(code)) is not None:
            lines.append(ScoreLine(row, criterion))
            part = TablePart(sheet.name, {"points": index, **day}, {"points": code})
            evidence = ""  # this layout has no column for it
            values = (unit, code, cell_at(row, index), evidence, note)
            cells = zip(SELF_SCORES.columns, values, strict=False)
            reading.parsed_rows.append(reading.parse_row(row.number, [*cells, *day_cells], part))
    sums: list[Equation] = []
    criterion_cells = (cell_at(row, places[line.criterion.code]) for line in lines)
    has_criterion_points = any(has_points(cell_text(cell)) for cell in criterion_cells)
    if reference.layer == REPEATED_LAYER and not has_criterion_points:
        # The review repeats at most the self-score's total, so there are no sums to check.
        total = parse_figure(cell_at(row, places.get(_TOTAL)), reading.answers.decimal)
        reading.totals.append(FileRow(row.number, {"unit": unit, "points": total}))
        return
    for code, index in places.items():
        summed_lines = lines if code == _TOTAL else lines_of_group(code, lines, criteria)
        if summed_lines:
            group = code.removeprefix(_TOTAL)  # empty for the grand total
            sum_row = SumRow(row, group, [summed_lines], summing=reference.total_calculator(unit))
            scores = ScoreSheet(
                reading, sheet, header, {}, lines, [sum_row], criterion_columns=places
            )
            sums += scores.equations(index)
    for says in (join_messages(": ", [unit, equation.says]) for equation in sums if equation.says):
        reading.remarks.append(says)
        # Without a preview nobody checks the remark before recording, so it becomes a question.
        if reference.layer == OWN_LAYER and not (
            reading.answers.preview or reading.answers.previewed
        ):
            fault = FileFault(reading.file, row.number, "", says, sheet=sheet.name)
            asks = both(
                f"Có ghi {unit} theo từng tiêu chí không?", f"Do the parts of {unit} count?"
            )
            keep = both("ghi theo từng tiêu chí", "record the parts, not the sum")
            choose(reading, fault, asks, {KEEP_AS_WRITTEN: keep}, question_key(says, {}))
    ask_about_sums(reading, sums)
