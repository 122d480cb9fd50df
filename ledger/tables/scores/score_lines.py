"""Read self-scores or a review in the long layout: one row for each unit and criterion.

A "line" is such a row. A "layer" is whose points are read: the unit's own or a review's.

Rows of groups and totals may stand between the lines. They are compared, never recorded.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cache

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Invalid
from ledger.rulebook.scale import Summing
from ledger.tables.candidates import unit_answered, with_chosen_columns
from ledger.tables.cells import NearName, words
from ledger.tables.file_table import TablePart, fault_at
from ledger.tables.files.sheets import Cell, Sheet, SheetRow
from ledger.tables.headings import Header, is_figure, is_total, plain
from ledger.tables.left_out import row_words, rows_left_out, with_unread_asked
from ledger.tables.scores.issued import code_meant
from ledger.tables.scores.printed_sums import figure
from ledger.tables.scores.score_columns import (
    OUTSIDE,
    ScoreLine,
    ScoreSheet,
    SumRow,
    below,
    has_points,
    with_layer,
)
from ledger.tables.scores.self_scores import FORM
from ledger.tables.scores.unit_columns import OWN, layers_in
from ledger.tables.table import TableReading, cell_at
from ledger.text.damage import no_value

_BEGINS_A_TOTAL = re.compile(r"(?:tong|cong|(?:grand |sub ?)?total)\b")
_NONE = Decimal(0)
_FORM_COLUMNS = {
    plain(heading): name for name in FORM for heading in FORM[name] if name != "points"
}
"""Columns of printed forms that may also stand beside the lines."""


def read_lines(
    criteria_of: Callable[[str], Sequence[Criterion]],
    reading: TableReading,
    sheet: Sheet,
    header: Header,
    summing_of: Callable[[str], Summing | None] = lambda _: None,
    layer: str = OWN,
) -> None:
    """Read the lines of a sheet, once it is clear which column has their points."""
    chosen_header = with_chosen_columns(reading, sheet, header, ("measured", "on"))
    if chosen_header is None:
        reading.whole = False
        return
    form_places = {
        _FORM_COLUMNS[heading]: index
        for index, heading in enumerate(map(plain, header.headings))
        if heading in _FORM_COLUMNS
    }
    places = {**form_places, **chosen_header.places}
    if layer != OWN:
        full_header = chosen_header._replace(places=places)
        if not (layer_header := with_layer(reading, sheet, full_header, layer, "các đơn vị")):
            return
        places = {**layer_header.places}
        kept_places = {
            name: index
            for name, index in places.items()
            if name in {*chosen_header.places, "points"}
        }
        chosen_header = layer_header._replace(places=kept_places)
    lines, owners, sums = _classify_rows(criteria_of, summing_of, reading, sheet, chosen_header)
    scores = ScoreSheet(reading, sheet, chosen_header, places, lines, sums, is_settled=layer != OWN)
    scores.set_aside_own_totals(
        layer, lambda total: "" if total.scopes[1:] else owners[total.scopes[0][0].row.number]
    )
    if (final_header := scores.settle_points_column()) is None:
        return
    # Columns with another scorer's points are read when that scorer's table is recorded.
    layers = (
        index for index in range(len(header.headings)) if layers_in(_full_heading(header, index))
    )
    final_header = final_header._replace(
        declined=final_header.declined.union(places.values(), layers)
    )
    final_header = with_unread_asked(reading, sheet, final_header, reading.layout)
    checks = {sum_row.row.number for sum_row in sums} - {row.number for row in scores.strays}
    rows = [row for row in sheet.rows if row.number not in checks]
    foot: list[SheetRow] = []
    while (
        lines
        and rows[-1].number not in sheet.grid.ruled_rows
        and _is_prose(rows[-1], final_header, reading.layout.units)
    ):
        foot.append(rows.pop())
    reading.read(replace(sheet, rows=rows), final_header)
    reading.remarks += rows_left_out(
        sheet, foot[::-1], both("không ghi mã và số liệu", "They have no code and no figures.")
    )
    for kind in OUTSIDE:
        if kind in places:
            _check_beside(scores, kind, final_header.places["points"])


def _full_heading(header: Header, index: int) -> str:
    return f"{header.blocks.get(index, '')} {header.heading(index)}"


def _is_prose(row: SheetRow, header: Header, units: Mapping[str, str]) -> bool:
    """Return whether a row has neither codes nor figures, as signatures and notes."""
    code, points = (words(cell_at(row, header.places[column])) for column in ("code", "points"))
    if row.cells is None or len(code.split()) == 1 or has_points(points):
        return False
    if units.keys() & {*row_words(row).split()}:
        return False
    return not any(map(is_figure, row.cells))


def _classify_rows(
    criteria_of: Callable[[str], Sequence[Criterion]],
    summing_of: Callable[[str], Summing | None],
    reading: TableReading,
    sheet: Sheet,
    header: Header,
) -> tuple[list[ScoreLine], dict[int, str], list[SumRow]]:
    """Return the rows of known criteria, their units by row number, and the rows of sums."""
    read_unit = next(column.reader for column in reading.layout.columns if column.name == "unit")

    @cache
    def unit_of(cell: Cell) -> str:
        try:
            return str(read_unit(cell, reading.answers)) if words(cell) else ""
        except NearName as near:
            return unit_answered(reading.answers, words(cell), near.units) or ""
        except Invalid:
            return ""

    @cache
    def table_of(unit: str) -> Mapping[str, Criterion]:
        return {criterion.code: criterion for criterion in criteria_of(unit)} if unit else {}

    lines: list[ScoreLine] = []
    lines_by_unit: dict[str, list[ScoreLine]] = {}
    owners: list[str] = []
    others: list[tuple[SheetRow, str, str, int]] = []
    body, ruled_rows = sheet.rows[header.last + 1 :], sheet.grid.ruled_rows
    for row in (row for row in body if ruled_rows.get(row.number, "line") == "line"):
        unit = unit_of(cell_at(row, header.places["unit"]))
        code = code_meant(words(cell_at(row, header.places["code"])).rstrip("."), table_of(unit))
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
            group_lines = below(code, lines_by_unit.get(unit, ()), table_of(unit))
            sums.append(SumRow(row, code, [group_lines], summing=summing_of(unit)))
        else:  # a total without a unit is that of the lines before it, after it, or of all
            around = (
                [unit]
                if unit
                else dict.fromkeys(owners[max(lines_before - 1, 0) : lines_before + 1])
            )
            scopes = [lines_by_unit.get(owner, []) for owner in around]
            scopes += [lines] if not unit and lines_before in {0, len(lines)} else []
            summing = summing_of(next(iter(around))) if around else None
            sums += [total._replace(summing=summing) for total in _total(row, header, scopes)]
    units = {line.row.number: unit for line, unit in zip(lines, owners, strict=True)}
    return lines, units, [sum_row for sum_row in sums if all(sum_row.scopes)]


def _total(row: SheetRow, header: Header, scopes: list[list[ScoreLine]]) -> list[SumRow]:
    """Return a list with the row as a total, or an empty one; a filled code cell decides alone."""
    unit, code = (cell_at(row, header.places[column]) for column in ("unit", "code"))
    labels = [code] if words(code) and not is_total(unit) else row.cells or ()
    if not any(_BEGINS_A_TOTAL.match(plain(label)) for label in labels):
        return []
    return [SumRow(row, "", scopes, sure=any(map(is_total, labels)))]


def _check_beside(scores: ScoreSheet, kind: str, points_index: int) -> None:
    """Add an error for each bonus or penalty in a column of its own that the points leave out."""
    reading, places = scores.reading, scores.places
    part = TablePart(scores.sheet.name, places, {kind: scores.header.heading(places[kind])})
    for row, criterion in scores.lines:
        points, bonus, penalty = (
            abs(figure(cell_at(row, index), reading.answers.decimal) or _NONE)
            for index in (points_index, places.get("bonus"), places.get("penalty"))
        )
        extra, text = bonus if kind == "bonus" else penalty, words(cell_at(row, places[kind]))
        is_included = points == (
            extra if criterion.type == kind else (criterion.max or _NONE) + bonus - penalty
        )
        if (extra and not is_included) or no_value(text):
            says = "chưa có trong điểm tự chấm của dòng này"
            accepts = "điểm thưởng, điểm trừ ghi ở cột điểm tự chấm, trên dòng riêng của nó"
            reading.faults.append(
                fault_at(reading.file, part, row.number, kind, says, text, accepts)
            )
