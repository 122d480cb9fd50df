"""Read scores with units down and criteria across (mỗi đơn vị một dòng, mỗi tiêu chí một cột)."""

from collections.abc import Mapping
from itertools import takewhile
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel.bilingual import both, joined, prefer_english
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
_OF_FORMS = {*map(plain, FORM["name"])}
_OF_POINTS = {*map(plain, FORM["points"])}
_TOTAL = "tổng cộng"


class UnitRows(NamedTuple):
    """A header, and for each column its criterion's code, if any, and its further words."""

    header: Header
    columns: Mapping[int, tuple[str, str]]
    criteria: Mapping[str, Criterion]


def unit_rows(sheet: Sheet, issued: Issued) -> UnitRows | None:
    """Return the columns of such a table; None unless several are single criteria."""
    unit_column = issued.lines.columns[0]
    known = {"unit": (*_KNOWN["unit"], unit_column.name, *unit_column.headings)}
    header = header_of(sheet, known, frozenset(known), guess=True)
    if header is None or (
        not header.places and _OF_FORMS.intersection(map(plain, header.headings))
    ):
        return None
    upper, *lower = sheet.rows[header.first :]
    cells = (
        words(c) for row in lower[:LOOKED_AT] for c in (row.cells or ())[:4] if not is_figure(c)
    )
    unit = next(filter(None, (unit_named(cell, issued.units) for cell in cells)), None)
    if unit is None:
        return None
    criteria = {c.code: c for c in issued.criteria(unit)}
    first = header.places.get("unit", 1)
    rows = [upper, *takewhile(lambda r: not any((r.cells or ())[: first + 1]), lower[:2])]
    columns, headings, texts, group = {}, [], [""] * len(rows), ""
    for at in range(width_of((upper, *lower))):
        own = [words(cell_at(row, at)) for row in rows]
        merged = next((n for n, text in enumerate(own) if text), 0)
        texts, code, rest = texts[:merged] + own[merged:], "", list[str]()
        said = [ruled] if (ruled := sheet.grid.ruled_columns.get(at)) else [*filter(None, texts)]
        for text in said:
            if named := _criterion(text, group, criteria):
                code, group = named.code, group if named.type else named.code
                rest += sorted(layers_in(text) - layers_in(named.name))
            elif _is_a_total(text, is_alone=len(said) == 1):
                code, rest = code or _TOTAL, [*rest, *sorted(layers_in(text))]
            elif not is_figure(text.strip("()")):
                code, rest = "" if code == group and not layers_in(text) else code, [*rest, text]
        columns[at] = code, " ".join(rest)
        headings.append(": ".join(said))
    ordinary = {code for code, c in criteria.items() if c.type not in {None, *OUTSIDE}}
    if len(ordinary & {code for code, _ in columns.values()}) <= 1:
        return None
    sheet.grid.offered |= {f"{code}. {c.name}": None for code, c in criteria.items() if c.type}
    header = header._replace(last=header.first + len(rows) - 1, headings=headings)
    return UnitRows(with_numbers(header, sheet.rows), columns, criteria)


def _is_a_total(heading: str, *, is_alone: bool) -> bool:
    """Return whether a heading names a total; beside criteria, a bare «Tự chấm» does."""
    said = plain(heading)
    layers = layers_in(heading)
    is_bare = is_alone and layers == {OWN} and said in _OF_POINTS
    return is_total(heading) or is_bare or bool(layers and said.startswith("tong "))


def _criterion(text: str, group: str, criteria: Mapping[str, Criterion]) -> Criterion | None:
    """Return the criterion that a heading names: by its words, or by a number that stands alone."""
    number, _, name = row_number(text)
    codes = (number, f"{group}.{number}")
    alike = [c for c in criteria.values() if plain(c.name) in {plain(name), plain(text)}]
    if not (alike or plain(name)):
        alike = [criteria[code] for code in codes if code in criteria]
    elif len(alike) > 1:
        alike = [c for c in alike if c.code in codes or c.parent == group]
    return alike[0] if len(alike) == 1 else None


def read_unit_rows(reading: TableReading, whole: Sheet, found: UnitRows, issued: Issued) -> None:
    """Read each unit's row; columns of groups and of the total are only compared."""
    header = with_named_columns(reading, whole, found.header, _KNOWN)
    if not header.places or not (sheet := meant_rows(reading, whole, header, issued.years)):
        return
    places = _places(reading, sheet, found._replace(header=header), issued.layer)
    noted = (at for at, (_, says) in found.columns.items() if heads_reasons(says))
    note = dict(zip(["note"], noted, strict=False)) if issued.layer == REVIEWED else {}
    header = header._replace(
        places={**header.places, **places, **note}, called={**header.called, "note": "Ghi chú"}
    )
    header = _with_other_columns(reading, sheet, header, found, issued)
    again = [row.cells for row in sheet.rows[header.first : header.last + 1]]
    named = {(code, c.name) for code, c in found.criteria.items() if code in places}
    for row in reading.walk(SheetLayout.of(sheet, header)) if places else ():
        name, unit = row.text("unit"), None
        label = name or next(filter(words, row.cells), "")
        is_sum = is_total(label) or is_average(label) or plain(name) in _NO_UNITS
        is_line = row.ruled == "line" or not (row.ruled or is_sum or row.cells in again)
        if is_line and any(has_points(row.text(code)) for code in places):
            fault = row.at("unit", both("không rõ là đơn vị nào", "There is no such unit."))
            asks = both(
                f"Điểm ở dòng {row.number} «{name}» là của đơn vị nào?",
                f"Whose points are in row {row.number} «{name}»?",
            )
            skip = both("bỏ qua dòng này", "leave the row out")
            unit = unit_named(name, issued.units, whole=True)
            unit = unit or asked_unit(reading, fault, name, asks, issued.units, skip)
        if not unit or unit == NO:
            reading.leave_out(
                row, both("không phải điểm của một đơn vị", "They are no unit's points.")
            )
        elif named <= {(c.code, c.name) for c in issued.criteria(unit)}:
            _read_row(reading, sheet, header, SheetRow(row.number, row.cells), issued, unit)
        else:
            reading.fault(row, "unit", "chấm theo bộ tiêu chí khác với bảng này")
    reading.remarks += around_left_out(sheet, header)
    reading.name_left_out()


def _with_other_columns(
    reading: TableReading, sheet: Sheet, header: Header, found: UnitRows, issued: Issued
) -> Header:
    """Return the header with the column of the units' days, and ask about other unread ones."""
    day = next(column for column in issued.lines.columns if column.name == "on")
    headings, judged = {*map(plain, (day.name, *day.headings))}, set(header.declined)
    for at, (code, says) in found.columns.items():
        if code or _may_be_points(sheet, header, at, says):
            judged.add(at)
        elif plain(says) in headings and "on" not in header.places and issued.layer == OWN:
            header = header.with_place("on", at)
    header = header._replace(declined=frozenset(judged), called={**header.called, "on": day.called})
    columns = (day,) if issued.layer == OWN else ()
    layout = Layout(issued.lines.file, columns, issued.units, issued.years)
    return with_unread_asked(reading, sheet, header, layout)


def _may_be_points(sheet: Sheet, header: Header, at: int, says: str) -> bool:
    has_figures = any(figure(cell) is not None for cell in column_of(sheet, header, at))
    is_scored = layers_in(says) or may_hold(says, REVIEWED)
    return at > header.places["unit"] and has_figures and bool(is_scored)


def _places(reading: TableReading, sheet: Sheet, found: UnitRows, layer: str) -> dict[str, int]:
    """Return the column of each criterion and sum in a layer; ask about any other with figures."""
    header, by_code = found.header, dict[str, dict[int, str]]()
    leaves = {code: f"{code}. {c.name}" for code, c in found.criteria.items() if c.type}
    for at, (code, says) in found.columns.items():
        if (at <= header.places["unit"] and not code) or says == IGNORED:
            continue
        if code and code not in leaves and layer == REVIEWED and layers_in(says) == {OWN}:
            continue  # the sum of a self-score
        if code:
            by_code.setdefault(code, {})[at] = says
        elif _may_be_points(sheet, header, at, says):
            unmatched = both(
                "không khớp tiêu chí nào đã ban hành",
                f"The figures in {prefer_english(header.label(at))} belong to no criterion.",
            )
            fault = at_header(reading, sheet, header, at, unmatched)
            asks = both(
                f"Điểm ở {header.label(at)} là của tiêu chí nào?",
                f"Which criterion is {prefer_english(header.label(at))}?",
            )
            answers = leaves | {NO: both("không đọc cột này", "leave it out")}
            key = question_key(header.heading(at) or asks, {})
            if (chosen := choose(reading, fault, asks, answers, key)) in leaves:
                by_code.setdefault(chosen, {})[at] = " ".join(sorted(layers_in(says)))
    return {
        code: place
        for code, columns in by_code.items()
        if (place := layer_column(reading, sheet, header, columns, layer, code)) is not None
    }


def _read_row(
    reading: TableReading, sheet: Sheet, header: Header, row: SheetRow, issued: Issued, unit: str
) -> None:
    """Take a unit's points, and compare its sums. The header has their places by code."""
    criteria, lines = {c.code: c for c in issued.criteria(unit)}, []
    blank = {code: len(header.headings) for code, c in criteria.items() if c.type in OUTSIDE}
    places = {**blank, **header.places}
    note = cell_at(row, places.pop("note")) if "note" in places else ""
    day = {"on": places.pop("on")} if "on" in places else {}
    dated = [(c, cell_at(row, day[c.name])) for c in SELF_SCORES.columns if c.name in day]
    for code, criterion in criteria.items():
        if criterion.type and (at := places.get(code)) is not None:
            lines.append(ScoreLine(row, criterion))
            part = TablePart(sheet.name, {"points": at, **day}, {"points": code})
            cells = zip(SELF_SCORES.columns, (unit, code, cell_at(row, at), "", note), strict=False)
            reading.taken.append(reading.row(row.number, [*cells, *dated], part))
    sums: list[Equation] = []
    is_bare = not any(has_points(words(cell_at(row, places[n.criterion.code]))) for n in lines)
    if issued.layer == REPEATED and is_bare:
        total = figure(cell_at(row, places.get(_TOTAL)), reading.answers.decimal)
        reading.totals.append(FileRow(row.number, {"unit": unit, "points": total}))
        return
    for code, at in places.items():
        if scope := lines if code == _TOTAL else below(code, lines, criteria):
            printed = SumRow(row, code.removeprefix(_TOTAL), [scope], summing=issued.summing(unit))
            scores = ScoreSheet(reading, sheet, header, {}, lines, [printed], across=places)
            sums += scores.equations(at)
    for says in (joined(": ", [unit, one.says]) for one in sums if one.says):
        reading.remarks.append(says)
        if issued.layer == OWN and not (reading.answers.preview or reading.answers.previewed):
            fault = FileFault(reading.file, row.number, "", says, sheet=sheet.name)
            asks = both(
                f"Có ghi {unit} theo từng tiêu chí không?", f"Do the parts of {unit} count?"
            )
            keep = both("ghi theo từng tiêu chí", "record the parts, not the sum")
            choose(reading, fault, asks, {AS_WRITTEN: keep}, question_key(says, {}))
    ask_about_sums(reading, sums)
