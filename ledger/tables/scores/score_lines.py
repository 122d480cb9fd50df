"""Read self-scores or a review in the long layout: one row for each unit and criterion.

A "line" is such a row. A "layer" is whose points are read: the unit's own or a review's.

Rows of groups and totals may stand between the lines. They are compared, never recorded.

Results, errors, remarks and questions for the user accumulate in `reading`. A header's `places` map
column names to indexes. `ruled_rows` are the roles that the user gave to rows in the preview. A sum
row's `scopes` are the sets of lines that it may add up, and `summing` is how a scorecard adds up.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cache

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Invalid
from ledger.rulebook.scale import TotalCalculator
from ledger.tables.cells import NearName, cell_text
from ledger.tables.choice_questions import unit_answered, with_chosen_columns
from ledger.tables.file_table import TablePart, fault_at
from ledger.tables.files.sheets import Cell, Sheet, SheetRow
from ledger.tables.headings import Header, is_figure, is_total, normalised_text
from ledger.tables.scores.printed_sums import parse_figure
from ledger.tables.scores.reference_data import match_code_ignoring_case
from ledger.tables.scores.score_columns import (
    BONUS_AND_PENALTY,
    ScoreLine,
    ScoreSheet,
    SumRow,
    has_points,
    header_for_layer,
    lines_of_group,
)
from ledger.tables.scores.self_scores import FORM_HEADINGS
from ledger.tables.scores.unit_columns import OWN_LAYER, layers_in
from ledger.tables.table import TableReading, cell_at
from ledger.tables.unread_content import ask_about_unread_columns, remarks_on_skipped_rows, row_text
from ledger.text.damage import missing_value_problem

_BEGINS_A_TOTAL = re.compile(r"(?:tong|cong|(?:grand |sub ?)?total)\b")
_ZERO = Decimal(0)
_FORM_COLUMNS = {
    normalised_text(heading): name
    for name in FORM_HEADINGS
    for heading in FORM_HEADINGS[name]
    if name != "points"
}
"""Columns of printed forms that may also stand beside the lines."""


def read_lines(
    criteria_of: Callable[[str], Sequence[Criterion]],
    reading: TableReading,
    sheet: Sheet,
    header: Header,
    summing_of: Callable[[str], TotalCalculator | None] = lambda _: None,
    layer: str = OWN_LAYER,
) -> None:
    """Read a sheet's lines into `reading`; stop early if the user must first choose a column."""
    chosen_header = with_chosen_columns(reading, sheet, header, ("measured", "on"))
    if chosen_header is None:
        reading.is_complete = False
        return
    form_places = {
        _FORM_COLUMNS[heading]: index
        for index, heading in enumerate(map(normalised_text, header.headings))
        if heading in _FORM_COLUMNS
    }
    places = {**form_places, **chosen_header.places}
    if layer != OWN_LAYER:
        full_header = chosen_header._replace(places=places)
        if not (layer_header := header_for_layer(reading, sheet, full_header, layer, "các đơn vị")):
            return
        places = {**layer_header.places}
        kept_places = {
            name: index
            for name, index in places.items()
            if name in {*chosen_header.places, "points"}
        }
        chosen_header = layer_header._replace(places=kept_places)
    lines, owners, sums = _classify_rows(criteria_of, summing_of, reading, sheet, chosen_header)
    scores = ScoreSheet(
        reading, sheet, chosen_header, places, lines, sums, is_column_known=layer != OWN_LAYER
    )

    def unit_of_total(total: SumRow) -> str:
        first_scope, *other_scopes = total.scopes
        return "" if other_scopes else owners[first_scope[0].row.number]

    scores.set_aside_own_totals(layer, unit_of_total)
    if (final_header := scores.settle_points_column()) is None:
        return
    # Columns with another scorer's points are read when that scorer's table is recorded.
    other_layer_columns = (
        index for index in range(len(header.headings)) if layers_in(_full_heading(header, index))
    )
    final_header = final_header._replace(
        declined_indexes=final_header.declined_indexes.union(places.values(), other_layer_columns)
    )
    final_header = ask_about_unread_columns(reading, sheet, final_header, reading.layout)
    sum_row_numbers = {sum_row.row.number for sum_row in sums} - {
        row.number for row in scores.false_totals
    }
    rows = [row for row in sheet.rows if row.number not in sum_row_numbers]
    foot: list[SheetRow] = []  # signatures and notes at the end of the sheet
    while (
        lines
        and rows[-1].number not in sheet.grid.ruled_rows
        and _is_prose(rows[-1], final_header, reading.layout.units)
    ):
        foot.append(rows.pop())
    reading.read(replace(sheet, rows=rows), final_header)
    reading.remarks += remarks_on_skipped_rows(
        sheet, foot[::-1], both("không ghi mã và số liệu", "They have no code and no figures.")
    )
    for kind in BONUS_AND_PENALTY:
        if kind in places:
            _check_beside(scores, kind, final_header.places["points"])


def _full_heading(header: Header, index: int) -> str:
    return f"{header.blocks.get(index, '')} {header.heading(index)}"


def _is_prose(row: SheetRow, header: Header, units: Mapping[str, str]) -> bool:
    """Return whether a row has neither codes nor figures, as signatures and notes."""
    code, points = (cell_text(cell_at(row, header.places[column])) for column in ("code", "points"))
    if row.cells is None or len(code.split()) == 1 or has_points(points):
        return False
    if units.keys() & {*row_text(row).split()}:
        return False
    return not any(map(is_figure, row.cells))


def _classify_rows(
    criteria_of: Callable[[str], Sequence[Criterion]],
    summing_of: Callable[[str], TotalCalculator | None],
    reading: TableReading,
    sheet: Sheet,
    header: Header,
) -> tuple[list[ScoreLine], dict[int, str], list[SumRow]]:
    """Return the rows of known criteria, their units by row number, and the rows of sums."""
    read_unit = next(column.reader for column in reading.layout.columns if column.name == "unit")

    @cache
    def unit_of(cell: Cell) -> str:
        try:
            return str(read_unit(cell, reading.answers)) if cell_text(cell) else ""
        except NearName as near:
            return unit_answered(reading.answers, cell_text(cell), near.units) or ""
        except Invalid:
            return ""

    @cache
    def table_of(unit: str) -> Mapping[str, Criterion]:
        return {criterion.code: criterion for criterion in criteria_of(unit)} if unit else {}

    lines: list[ScoreLine] = []
    lines_by_unit: dict[str, list[ScoreLine]] = {}
    owners: list[str] = []
    others: list[tuple[SheetRow, str, str, int]] = []
    body, ruled_rows = sheet.rows[header.last_row + 1 :], sheet.grid.ruled_rows
    for row in (row for row in body if ruled_rows.get(row.number, "line") == "line"):
        unit = unit_of(cell_at(row, header.places["unit"]))
        code = match_code_ignoring_case(
            cell_text(cell_at(row, header.places["code"])).rstrip("."), table_of(unit)
        )
        criterion = table_of(unit).get(code)
        if criterion is not None and criterion.type is not None:
            lines.append(ScoreLine(row, criterion))
            lines_by_unit.setdefault(unit, []).append(lines[-1])
            owners.append(unit)
        elif row.cells is not None:
            others.append((row, unit if table_of(unit) else "", code, len(lines)))
    sums: list[SumRow] = []
    for row, unit, code, lines_before in others:
        if code in table_of(unit):
            group_lines = lines_of_group(code, lines_by_unit.get(unit, ()), table_of(unit))
            sums.append(SumRow(row, code, [group_lines], summing=summing_of(unit)))
        else:  # a total without a unit is that of the lines before it, after it, or of all
            adjacent_units = owners[max(lines_before - 1, 0) : lines_before + 1]
            likely_units = [unit] if unit else [*dict.fromkeys(adjacent_units)]
            scopes = [lines_by_unit.get(owner, []) for owner in likely_units]
            is_above_or_below_all = lines_before in {0, len(lines)}
            scopes += [lines] if not unit and is_above_or_below_all else []
            summing = summing_of(likely_units[0]) if likely_units else None
            total = _total(row, header, scopes)
            sums += [total._replace(summing=summing)] if total else []
    units = {line.row.number: unit for line, unit in zip(lines, owners, strict=True)}
    return lines, units, [sum_row for sum_row in sums if all(sum_row.scopes)]


def _total(row: SheetRow, header: Header, scopes: list[list[ScoreLine]]) -> SumRow | None:
    """Return a row as a total; None if its label does not begin like one.

    The label is the code cell if that is filled and the unit cell is no total; otherwise any cell.
    """
    unit, code = (cell_at(row, header.places[column]) for column in ("unit", "code"))
    labels = [code] if cell_text(code) and not is_total(unit) else row.cells or ()
    if not any(_BEGINS_A_TOTAL.match(normalised_text(label)) for label in labels):
        return None
    return SumRow(row, group="", scopes=scopes, is_certain=any(map(is_total, labels)))


def _check_beside(scores: ScoreSheet, kind: str, points_index: int) -> None:
    """Add an error for each bonus or penalty in a column of its own that the points leave out."""
    reading, places = scores.reading, scores.places
    part = TablePart(scores.sheet.name, places, {kind: scores.header.heading(places[kind])})
    for row, criterion in scores.lines:
        points, bonus, penalty = (
            abs(parse_figure(cell_at(row, index), reading.answers.decimal) or _ZERO)
            for index in (points_index, places.get("bonus"), places.get("penalty"))
        )
        extra = bonus if kind == "bonus" else penalty
        text = cell_text(cell_at(row, places[kind]))
        is_included = points == (
            extra if criterion.type == kind else (criterion.max or _ZERO) + bonus - penalty
        )
        if (extra and not is_included) or missing_value_problem(text):
            says = "chưa có trong điểm tự chấm của dòng này"
            accepts = "điểm thưởng, điểm trừ ghi ở cột điểm tự chấm, trên dòng riêng của nó"
            reading.faults.append(
                fault_at(reading.file, part, row.number, kind, says, text, accepts)
            )
