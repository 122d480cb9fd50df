"""Tell whose figures a column has: of which unit, and of which layer (tự chấm, thẩm định).

The usual summary (bảng tổng hợp) has criteria down, and a column for each unit. A unit's name may
also stand above several columns, such as «Tự chấm» and «Thẩm định», or below.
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
"""The self-scores that stand beside a review. A table need not have them."""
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
    places = {c: at for c, at in header.places.items() if c in {"number", "name", "max"}}
    upper, *lower = sheet.rows[header.first : header.first + 2]
    lower = [row for row in lower if _continues_header(row, upper, places)]
    headings, named, above = [], {}, ""
    for at in range(width_of(sheet.rows[header.first :])):
        under = words(cell_at(lower[0], at)) if lower else ""
        above = words(cell_at(upper, at)) or (above if under else "")
        texts = [ruled] if (ruled := sheet.grid.ruled_columns.get(at)) else [above, under]
        headings.append(": ".join(filter(None, texts)))
        if at not in places.values() and IGNORED not in texts:
            named[at] = next(filter(None, (unit_named(text, units) for text in texts)), None)
    if len({*named.values()} - {None}) < (2 if "points" in header.places and layer == OWN else 1):
        return None
    last = header.first + len(lower)
    bare = Header(header.first, last, places, headings, called=header.called)
    return UnitColumns(with_numbers(bare, sheet.rows), named)


def _continues_header(row: SheetRow, upper: SheetRow, places: Mapping[str, int]) -> bool:
    """Return whether a row has no figures, and is blank or repeats `upper` in the known columns."""
    if any(map(is_figure, row.cells or ())):
        return False
    return all(cell_at(row, index) in {"", cell_at(upper, index)} for index in places.values())


def scored_columns(
    reading: FileReading, sheet: Sheet, found: UnitColumns, units: Mapping[str, str], layer: str
) -> dict[str, int]:
    """Return the column of each unit that has points of a layer; ask where that is not clear."""
    header, of_unit = found.header, dict[str, dict[int, str]]()
    if (crossed := _cross_scored(reading, sheet, found, units)) is not None:
        return {} if layer == REPEATED else crossed
    for at, named in found.units.items():
        parts = re.split(r": |\(", header.heading(at))
        telling = [part for part in parts if not (_is_bare(part) or layers_in(part))]
        name = next((part for part in parts if unit_named(part, units)), (*telling, "")[0])
        unit, says = named, " ".join(part.strip(") ") for part in parts if part != name)
        filled = filter(None, column_of(sheet, header, at))
        if not any(is_figure(cell) or (named and _is_bare(says)) for cell in filled):
            continue
        if unit is None and not _NO_UNIT.match(plain(header.heading(at))):
            fault = at_header(reading, sheet, header, at, "không rõ là điểm của đơn vị nào")
            asks = f"Điểm ở {header.label(at)} là của đơn vị nào?"
            unit = asked_unit(reading, fault, name, asks, units, "không đọc cột này")
        if unit and unit in units:
            of_unit.setdefault(unit, {})[at] = says
    taken = {
        unit: place
        for unit, columns in of_unit.items()
        if (place := layer_column(reading, sheet, header, columns, layer, units[unit])) is not None
    }
    if unread := [at for at in found.units if at not in taken.values() and header.heading(at)]:
        remark(reading, f"bỏ qua cột {', '.join(map(header.named, unread))}")
    return taken


def _cross_scored(
    reading: FileReading, sheet: Sheet, found: UnitColumns, units: Mapping[str, str]
) -> dict[str, int] | None:
    """Ask whether the columns name those who scored the unit above the table (chấm chéo).

    Return that unit with the chosen column, if any; None if each column has its own unit's points.
    """
    header, across = found.header, {*found.units.values()} - {None}
    head = paper_head(sheet, header)
    scored = next((match[1] for line in head.lines if (match := _SCORED.search(line))), "")
    unit = unit_in_head([scored or head.title], "", units)
    if not (unit or scored) and head.named(units) not in across:  # else it only wrote the table
        unit = head.named(units)
    if not (name := units[unit] if unit else scored) or across == {unit}:
        return None
    filled = (at for at in found.units if any(map(is_figure, column_of(sheet, header, at))))
    columns = {letters(at): at for at in filled if unit}
    options = {key: f"của {name}, lấy {header.label(at)}" for key, at in columns.items()}
    options |= {_EACH: "của từng đơn vị có tên ở đầu cột", NO: "không đọc bảng này"}
    fault = at_header(reading, sheet, header, min(found.units), "không rõ là điểm của đơn vị nào")
    asks = f"Đầu bảng ghi {name}, các cột lại ghi đơn vị khác. Đây là điểm của ai?"
    if (answer := choose(reading, fault, asks, options)) == _EACH:
        return None
    return {unit: columns[answer]} if unit and answer in columns else {}


def asked_unit(
    reading: FileReading, at: FileFault, name: str, asks: str, units: Mapping[str, str], skip: str
) -> str | None:
    """Ask whose figures these are; return the unit, or NO. A page first offers the near names."""
    about_name, near = which_unit(name.upper(), units)  # one answer, also for a letterhead
    has_near = reading.answers.preview and len(near) > 1
    chosen = choose(reading, at, about_name, near) if has_near else NO
    return choose(reading, at, asks, {**units, NO: skip}) if chosen == NO else chosen


def layer_column(
    reading: FileReading,
    sheet: Sheet,
    header: Header,
    columns: Mapping[int, str],
    layer: str,
    whose: str,
    *,
    is_form: bool = False,
) -> int | None:
    """Return which of some columns has a layer; `columns` has the words that tell them apart.

    A page asks wherever another one could be meant, once for all columns with the same words.
    In a form, a bare «Điểm» is no review unless the title says so.
    """
    wanted, is_page = OWN if layer == REPEATED else layer, bool(reading.answers.preview)
    called = [at for at, says in columns.items() if wanted in layers_in(says)]
    if not columns or (layer == REPEATED and not called):
        return None
    bare = [at for at, says in columns.items() if _is_bare(says)]
    titled = set() if called else layers_in(" ".join(paper_head(sheet, header).lines))
    fitting = called or (bare if wanted in titled or not (titled or is_form) else [])
    if layer == REPEATED:
        doubts = list[int]()
    elif ruled := sheet.grid.ruled_columns.keys() & columns:
        fitting, doubts = [*ruled.intersection(called)] or [*ruled.union(called, bare)], []
    else:
        doubts = [at for at in columns if may_hold(columns[at], wanted) and at not in fitting]
        doubts += [at for at in fitting if len(layers_in(columns[at]) or titled) > 1]
    if len(fitting) == 1 and not (doubts and is_page):
        for at in doubts:
            remark(reading, f"không rõ {header.label(at)} có phải {wanted}; {LOOK_AGAIN}")
        return fitting[0]
    keys, asks = {plain(says): at for at, says in columns.items()}, f"Cột nào là {wanted}?"
    candidates = {key: f"cột «{' '.join(columns[at].split())}»" for key, at in keys.items()}
    if not is_page or len(keys.keys() - {"", NO}) < len(columns):
        keys, asks = {letters(at): at for at in columns}, f"Cột nào là {wanted} của {whose}?"
        candidates = {key: header.label(at) for key, at in keys.items()}
    fault = at_header(reading, sheet, header, min(columns), f"không rõ cột nào là {wanted}")
    return keys.get(choose(reading, fault, asks, candidates | {NO: "không cột nào"}) or NO)


def layers_in(text: str) -> set[str]:
    """Return the layers that a heading or a title names."""
    said = plain(text.replace("(", " "))
    return {layer for layer, named in _LAYERS.items() if named.search(said)}


def may_hold(heading: str, layer: str) -> bool:
    """Return whether the figures under a heading could be those of a layer."""
    if named := layers_in(heading):
        return layer in named
    said = plain(heading)
    return not (_NO_SCORE.match(said) or (layer == OWN and _OF_OTHERS.search(said)))


def _is_bare(says: str) -> bool:
    """Return whether some words mean no more than «points»."""
    return _ANY_POINTS.fullmatch(plain(says.replace("(", " "))) is not None
