"""Read self-scores or a review in the long layout: one row for each unit and criterion.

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
_BESIDE = {plain(heading): name for name in FORM for heading in FORM[name] if name != "points"}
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
    chosen = with_chosen_columns(reading, sheet, header, ("measured", "on"))
    if chosen is None:
        reading.whole = False
        return
    beside = {_BESIDE[h]: at for at, h in enumerate(map(plain, header.headings)) if h in _BESIDE}
    places = {**beside, **chosen.places}
    if layer != OWN:
        known = chosen._replace(places=places)
        if not (layered := with_layer(reading, sheet, known, layer, "các đơn vị")):
            return
        places = {**layered.places}
        kept = {name: at for name, at in places.items() if name in {*chosen.places, "points"}}
        chosen = layered._replace(places=kept)
    lines, owners, sums = _sorted(criteria_of, summing_of, reading, sheet, chosen)
    scores = ScoreSheet(reading, sheet, chosen, places, lines, sums, is_settled=layer != OWN)
    scores.set_aside_own_totals(
        layer, lambda total: "" if total.scopes[1:] else owners[total.scopes[0][0].row.number]
    )
    if (judged := scores.judged()) is None:
        return
    # Columns with another scorer's points are read when that scorer's table is recorded.
    layers = (at for at in range(len(header.headings)) if layers_in(_full_heading(header, at)))
    judged = judged._replace(declined=judged.declined.union(places.values(), layers))
    judged = with_unread_asked(reading, sheet, judged, reading.layout)
    checks = {one.row.number for one in sums} - {row.number for row in scores.strays}
    rows = [row for row in sheet.rows if row.number not in checks]
    foot: list[SheetRow] = []
    while (
        lines
        and rows[-1].number not in sheet.grid.ruled_rows
        and _is_prose(rows[-1], judged, reading.layout.units)
    ):
        foot.append(rows.pop())
    reading.read(replace(sheet, rows=rows), judged)
    reading.remarks += rows_left_out(
        sheet, foot[::-1], both("không ghi mã và số liệu", "They have no code and no figures.")
    )
    for kind in OUTSIDE:
        if kind in places:
            _check_beside(scores, kind, judged.places["points"])


def _full_heading(header: Header, at: int) -> str:
    return f"{header.blocks.get(at, '')} {header.heading(at)}"


def _is_prose(row: SheetRow, header: Header, units: Mapping[str, str]) -> bool:
    """Return whether a row has neither codes nor figures, as signatures and notes."""
    code, points = (words(cell_at(row, header.places[column])) for column in ("code", "points"))
    if row.cells is None or len(code.split()) == 1 or has_points(points):
        return False
    if units.keys() & {*row_words(row).split()}:
        return False
    return not any(map(is_figure, row.cells))


def _sorted(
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
    of_unit: dict[str, list[ScoreLine]] = {}
    owners: list[str] = []
    others: list[tuple[SheetRow, str, str, int]] = []
    body, ruled = sheet.rows[header.last + 1 :], sheet.grid.ruled_rows
    for row in (row for row in body if ruled.get(row.number, "line") == "line"):
        unit = unit_of(cell_at(row, header.places["unit"]))
        code = code_meant(words(cell_at(row, header.places["code"])).rstrip("."), table_of(unit))
        criterion = table_of(unit).get(code)
        if criterion is not None and criterion.type is not None:
            lines.append(ScoreLine(row, criterion))
            of_unit.setdefault(unit, []).append(lines[-1])
            owners.append(unit)
        elif row.cells is not None:
            others.append((row, unit if table_of(unit) else "", code, len(lines)))
    sums: list[SumRow] = []
    for row, unit, code, n in others:
        if code in table_of(unit):
            within = below(code, of_unit.get(unit, ()), table_of(unit))
            sums.append(SumRow(row, code, [within], summing=summing_of(unit)))
        else:  # a total without a unit is that of the lines before it, after it, or of all
            around = [unit] if unit else dict.fromkeys(owners[max(n - 1, 0) : n + 1])
            scopes = [of_unit.get(one, []) for one in around]
            scopes += [lines] if not unit and n in {0, len(lines)} else []
            summing = summing_of(next(iter(around))) if around else None
            sums += [one._replace(summing=summing) for one in _total(row, header, scopes)]
    units = {line.row.number: unit for line, unit in zip(lines, owners, strict=True)}
    return lines, units, [one for one in sums if all(one.scopes)]


def _total(row: SheetRow, header: Header, scopes: list[list[ScoreLine]]) -> list[SumRow]:
    """Return a row as a total if it begins like one; a row with a code is judged by its code."""
    unit, code = (cell_at(row, header.places[column]) for column in ("unit", "code"))
    labels = [code] if words(code) and not is_total(unit) else row.cells or ()
    if not any(_BEGINS_A_TOTAL.match(plain(label)) for label in labels):
        return []
    return [SumRow(row, "", scopes, sure=any(map(is_total, labels)))]


def _check_beside(scores: ScoreSheet, kind: str, at: int) -> None:
    """Add an error for each bonus or penalty in a column of its own that the points leave out."""
    reading, places = scores.reading, scores.places
    part = TablePart(scores.sheet.name, places, {kind: scores.header.heading(places[kind])})
    for row, criterion in scores.lines:
        own, more, less = (
            abs(figure(cell_at(row, n), reading.answers.decimal) or _NONE)
            for n in (at, places.get("bonus"), places.get("penalty"))
        )
        given, text = more if kind == "bonus" else less, words(cell_at(row, places[kind]))
        counted = own == (
            given if criterion.type == kind else (criterion.max or _NONE) + more - less
        )
        if (given and not counted) or no_value(text):
            says = "chưa có trong điểm tự chấm của dòng này"
            accepts = "điểm thưởng, điểm trừ ghi ở cột điểm tự chấm, trên dòng riêng của nó"
            reading.faults.append(
                fault_at(reading.file, part, row.number, kind, says, text, accepts)
            )
