"""Work out which unit and which layer each column of points belongs to.

A layer is a stage of scoring: `OWN` is the unit's self-score (tự chấm), and `REVIEWED` the
review's points (thẩm định). The usual summary (bảng tổng hợp) has a row per criterion and a
column per unit. A unit's name may also be above or below several columns, one per layer. A
"bare" heading says only «points», without a layer.
"""

from collections.abc import Mapping
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.candidates import (
    NO,
    FileReading,
    at_header,
    choose,
    column_of,
    remark,
    which_unit,
)
from ledger.tables.cells import words
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheet, SheetRow, letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import Header, header_of, is_figure, plain, with_numbers
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.tables.scores.self_scores import FORM
from ledger.tables.table import cell_at
from ledger.text.names import unit_in_head, unit_named

_LAYERS = {
    "điểm tự chấm": re.compile(r"\btu (?:cham|danh gia)\b|\bdtc\b"),
    "điểm rà soát": re.compile(
        r"\b(?:tham dinh|ra soat|(?:cum|khoi)(?: truong| thi dua)? (?:cham|danh gia)|td ?[12]?)\b"
    ),
}
OWN, REVIEWED = _LAYERS
REPEATED = "điểm tự chấm ghi kèm"
"""The layer of self-scores that a review repeats beside its own points. They are optional."""
_OF_OTHERS = re.compile(r"phuc tra|thong nhat|hoi dong|cap tren|tham muu|^diem danh gia$")
_NO_SCORE = re.compile(r"chenh lech|t[iy] le$|ghi chu|xep (?:thu|hang)|(?:thu )?hang$|s?tt$|ly do")
_ANY_POINTS = re.compile(r"(?:(?:so|diem|dat|duoc|cham|cua|cac|ten|don vi) ?)*")
_NO_UNIT = re.compile(
    r"(?:diem )?(?:tong(?! cong ty| cuc| doi)|cong$|trung binh|binh quan|ghi chu|total\b)"
)
_SCORED = re.compile(r"(?i)được (?:chấm|đánh giá|kiểm tra|thẩm định)[^:]{0,20}: ?(\w.*)")
_EACH = "tung-cot"


class UnitColumns(NamedTuple):
    """A header without points, and each further column with its unit, if it names one."""

    header: Header
    units: Mapping[int, str | None]


def unit_columns(sheet: Sheet, units: Mapping[str, str], layer: str = OWN) -> UnitColumns | None:
    """Return the columns of a summary; None if the sheet is none."""
    header = header_of(sheet, FORM, frozenset({"name", "points"}), guess=True)
    sheet.grid.offered |= dict.fromkeys(units.values())
    if header is None or not header.places:
        return None
    places = {c: index for c, index in header.places.items() if c in {"number", "name", "max"}}
    upper, *lower = sheet.rows[header.first : header.first + 2]
    lower = [row for row in lower if _continues_header(row, upper, places)]
    headings, column_units, above = [], {}, ""
    for index in range(width_of(sheet.rows[header.first :])):
        lower_text = words(cell_at(lower[0], index)) if lower else ""
        above = words(cell_at(upper, index)) or (above if lower_text else "")
        texts = [ruling] if (ruling := sheet.grid.ruled_columns.get(index)) else [above, lower_text]
        headings.append(": ".join(filter(None, texts)))
        if index not in places.values() and IGNORED not in texts:
            column_units[index] = next(
                filter(None, (unit_named(text, units) for text in texts)), None
            )
    if len({*column_units.values()} - {None}) < (
        2 if "points" in header.places and layer == OWN else 1
    ):
        return None
    last = header.first + len(lower)
    bare = Header(header.first, last, places, headings, called=header.called)
    return UnitColumns(with_numbers(bare, sheet.rows), column_units)


def _continues_header(row: SheetRow, upper: SheetRow, places: Mapping[str, int]) -> bool:
    """Return whether a row has no figures, and is blank or repeats `upper` in the known columns."""
    if any(map(is_figure, row.cells or ())):
        return False
    return all(cell_at(row, index) in {"", cell_at(upper, index)} for index in places.values())


def scored_columns(
    reading: FileReading, sheet: Sheet, summary: UnitColumns, units: Mapping[str, str], layer: str
) -> dict[str, int]:
    """Return the column of each unit that has points of a layer; ask where that is not clear."""
    header, columns_by_unit = summary.header, dict[str, dict[int, str]]()
    if (
        cross_scored_columns := _ask_about_cross_scoring(reading, sheet, summary, units)
    ) is not None:
        return {} if layer == REPEATED else cross_scored_columns
    for index, named_unit in summary.units.items():
        parts = re.split(r": |\(", header.heading(index))
        telling = [part for part in parts if not (_is_bare(part) or layers_in(part))]
        name = next((part for part in parts if unit_named(part, units)), (*telling, "")[0])
        unit, says = named_unit, " ".join(part.strip(") ") for part in parts if part != name)
        cells = filter(None, column_of(sheet, header, index))
        if not any(is_figure(cell) or (named_unit and _is_bare(says)) for cell in cells):
            continue
        if unit is None and not _NO_UNIT.match(plain(header.heading(index))):
            fault = at_header(reading, sheet, header, index, "không rõ là điểm của đơn vị nào")
            asks = f"Điểm ở {header.label(index)} là của đơn vị nào?"
            unit = asked_unit(reading, fault, name, asks, units, "không đọc cột này")
        if unit and unit in units:
            columns_by_unit.setdefault(unit, {})[index] = says
    chosen_columns = {
        unit: place
        for unit, columns in columns_by_unit.items()
        if (place := layer_column(reading, sheet, header, columns, layer, units[unit])) is not None
    }
    if unread := [
        index
        for index in summary.units
        if index not in chosen_columns.values() and header.heading(index)
    ]:
        remark(reading, f"bỏ qua cột {', '.join(map(header.quoted_heading, unread))}")
    return chosen_columns


def _ask_about_cross_scoring(
    reading: FileReading, sheet: Sheet, summary: UnitColumns, units: Mapping[str, str]
) -> dict[str, int] | None:
    """Ask whether the columns are scorers of the one unit named above the table (chấm chéo).

    Return that unit with the chosen column, or {} if none is chosen. Return None if each
    column has the points of the unit that it names.
    """
    header, across = summary.header, {*summary.units.values()} - {None}
    head = paper_head(sheet, header)
    scored_name = next((match[1] for line in head.lines if (match := _SCORED.search(line))), "")
    unit = unit_in_head([scored_name or head.title], "", units)
    # A unit in the letterhead that also has a column is merely the table's author.
    if not (unit or scored_name) and head.named(units) not in across:
        unit = head.named(units)
    if not (name := units[unit] if unit else scored_name) or across == {unit}:
        return None
    figure_columns = (
        index for index in summary.units if any(map(is_figure, column_of(sheet, header, index)))
    )
    columns = {letters(index): index for index in figure_columns if unit}
    options = {key: f"của {name}, lấy {header.label(index)}" for key, index in columns.items()}
    options |= {_EACH: "của từng đơn vị có tên ở đầu cột", NO: "không đọc bảng này"}
    fault = at_header(reading, sheet, header, min(summary.units), "không rõ là điểm của đơn vị nào")
    asks = f"Đầu bảng ghi {name}, các cột lại ghi đơn vị khác. Đây là điểm của ai?"
    if (answer := choose(reading, fault, asks, options)) == _EACH:
        return None
    return {unit: columns[answer]} if unit and answer in columns else {}


def asked_unit(
    reading: FileReading,
    fault: FileFault,
    name: str,
    asks: str,
    units: Mapping[str, str],
    skip: str,
) -> str | None:
    """Ask whose figures these are; return the unit, or NO. A page first offers the near names."""
    about_name, near = which_unit(name.upper(), units)  # one answer, also for a letterhead
    has_near = reading.answers.preview and len(near) > 1
    answer = choose(reading, fault, about_name, near) if has_near else NO
    return choose(reading, fault, asks, {**units, NO: skip}) if answer == NO else answer


def layer_column(
    reading: FileReading,
    sheet: Sheet,
    header: Header,
    columns: Mapping[int, str],
    layer: str,
    owner: str,
    *,
    is_form: bool = False,
) -> int | None:
    """Return which of `columns` (index to heading) holds a layer's points, or None.

    A page asks whenever another one could be meant, once for all columns with the same
    heading. In a form, a bare «Điểm» (points) is not a review unless the title says so.
    """
    wanted_layer, is_page = OWN if layer == REPEATED else layer, bool(reading.answers.preview)
    layer_columns = [index for index, says in columns.items() if wanted_layer in layers_in(says)]
    if not columns or (layer == REPEATED and not layer_columns):
        return None
    bare = [index for index, says in columns.items() if _is_bare(says)]
    title_layers = set() if layer_columns else layers_in(" ".join(paper_head(sheet, header).lines))
    fitting = layer_columns or (
        bare if wanted_layer in title_layers or not (title_layers or is_form) else []
    )
    if layer == REPEATED:
        doubts = list[int]()
    elif ruled_columns := sheet.grid.ruled_columns.keys() & columns:
        fitting, doubts = (
            [*ruled_columns.intersection(layer_columns)]
            or [*ruled_columns.union(layer_columns, bare)],
            [],
        )
    else:
        doubts = [
            index
            for index in columns
            if may_hold(columns[index], wanted_layer) and index not in fitting
        ]
        doubts += [index for index in fitting if len(layers_in(columns[index]) or title_layers) > 1]
    if len(fitting) == 1 and not (doubts and is_page):
        for index in doubts:
            remark(reading, f"không rõ {header.label(index)} có phải {wanted_layer}; {LOOK_AGAIN}")
        return fitting[0]
    keys, asks = (
        {plain(says): index for index, says in columns.items()},
        f"Cột nào là {wanted_layer}?",
    )
    candidates = {key: f"cột «{' '.join(columns[index].split())}»" for key, index in keys.items()}
    if not is_page or len(keys.keys() - {"", NO}) < len(columns):
        keys, asks = (
            {letters(index): index for index in columns},
            f"Cột nào là {wanted_layer} của {owner}?",
        )
        candidates = {key: header.label(index) for key, index in keys.items()}
    fault = at_header(reading, sheet, header, min(columns), f"không rõ cột nào là {wanted_layer}")
    return keys.get(choose(reading, fault, asks, candidates | {NO: "không cột nào"}) or NO)


def layers_in(text: str) -> set[str]:
    """Return the layers that a heading or a title names."""
    plain_text = plain(text.replace("(", " "))
    return {layer for layer, pattern in _LAYERS.items() if pattern.search(plain_text)}


def may_hold(heading: str, layer: str) -> bool:
    """Return whether the figures under a heading could be those of a layer."""
    if layers := layers_in(heading):
        return layer in layers
    plain_text = plain(heading)
    return not (_NO_SCORE.match(plain_text) or (layer == OWN and _OF_OTHERS.search(plain_text)))


def _is_bare(says: str) -> bool:
    """Return whether some words mean no more than «points»."""
    return _ANY_POINTS.fullmatch(plain(says.replace("(", " "))) is not None
