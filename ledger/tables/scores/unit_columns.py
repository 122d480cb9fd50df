"""Work out which unit and which layer each column of points belongs to.

A layer is a stage of scoring: `OWN_LAYER` is the unit's self-score (tự chấm), and `REVIEW_LAYER`
the review's points (thẩm định). The usual summary (bảng tổng hợp) has a row per criterion and a
column per unit. A unit's name may also be above or below several columns, one per layer. A "bare"
heading says only «points», without a layer.

Patterns match text without diacritics, except `_SCORED`. `choose` returns the user's answer, or
records the question and returns None. A "page" is an import with a web preview, where more is asked
than in a script. A "ruling" is the user's own statement there of the heading that a column should
be read under. A "form" is one unit's scoring sheet.
"""

from collections.abc import Mapping
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import (
    NO,
    FileReading,
    choose,
    column_texts,
    fault_at_heading,
    remark,
    unit_question,
)
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheet, SheetRow, column_letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    Header,
    header_of,
    is_figure,
    normalised_text,
    with_numbering_rows,
)
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.tables.scores.self_scores import FORM_HEADINGS
from ledger.tables.table import cell_at
from ledger.text.names import unit_in_head, unit_named

_LAYERS = {
    "điểm tự chấm": re.compile(r"\btu (?:cham|danh gia)\b|\bdtc\b"),
    "điểm rà soát": re.compile(
        r"\b(?:tham dinh|ra soat|(?:cum|khoi)(?: truong| thi dua)? (?:cham|danh gia)|td ?[12]?)\b"
    ),
}
OWN_LAYER, REVIEW_LAYER = _LAYERS
REPEATED_LAYER = "điểm tự chấm ghi kèm"
"""The layer of self-scores that a review repeats beside its own points. They are optional."""
# Headings of points that others gave: a re-check, an agreement, the council, a superior.
_OF_OTHERS = re.compile(r"phuc tra|thong nhat|hoi dong|cap tren|tham muu|^diem danh gia$")
# Headings of figures that are not points: difference, rate, note, rank, row number, reason.
_NO_SCORE = re.compile(r"chenh lech|t[iy] le$|ghi chu|xep (?:thu|hang)|(?:thu )?hang$|s?tt$|ly do")
_ANY_POINTS = re.compile(r"(?:(?:so|diem|dat|duoc|cham|cua|cac|ten|don vi) ?)*")
# Headings of columns that belong to no unit: total, average, note.
_NO_UNIT = re.compile(
    r"(?:diem )?(?:tong(?! cong ty| cuc| doi)|cong$|trung binh|binh quan|ghi chu|total\b)"
)
# A line above the table such as «unit being scored: X»; it captures the name.
_SCORED = re.compile(r"(?i)được (?:chấm|đánh giá|kiểm tra|thẩm định)[^:]{0,20}: ?(\w.*)")
_EACH = "tung-cot"


class UnitColumns(NamedTuple):
    """A summary's header, and the unit (or None) that each possible column of points names.

    `header.places` locates only the criterion's number, name and maximum.
    """

    header: Header
    units: Mapping[int, str | None]


def unit_columns(
    sheet: Sheet, units: Mapping[str, str], layer: str = OWN_LAYER
) -> UnitColumns | None:
    """Detect a summary with a column per unit; return None if the sheet has another layout."""
    header = header_of(sheet, FORM_HEADINGS, frozenset({"name", "points"}), guess=True)
    sheet.grid.offered |= dict.fromkeys(units.values())
    if header is None or not header.places:
        return None
    places = {c: index for c, index in header.places.items() if c in {"number", "name", "max"}}
    upper, *lower = sheet.rows[header.first_row : header.first_row + 2]
    lower = [row for row in lower if _continues_header(row, upper, places)]
    headings, column_units, above = [], {}, ""
    for index in range(width_of(sheet.rows[header.first_row :])):
        lower_text = cell_text(cell_at(lower[0], index)) if lower else ""
        above = cell_text(cell_at(upper, index)) or (above if lower_text else "")
        texts = [ruling] if (ruling := sheet.grid.ruled_columns.get(index)) else [above, lower_text]
        headings.append(": ".join(filter(None, texts)))
        if index not in places.values() and IGNORED not in texts:
            column_units[index] = next(
                filter(None, (unit_named(text, units) for text in texts)), None
            )
    fewest_units = 2 if "points" in header.places and layer == OWN_LAYER else 1
    if len({*column_units.values()} - {None}) < fewest_units:
        return None
    last = header.first_row + len(lower)
    bare = Header(header.first_row, last, places, headings, usual_headings=header.usual_headings)
    return UnitColumns(with_numbering_rows(bare, sheet.rows), column_units)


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
    cross_scored_columns = _ask_about_cross_scoring(reading, sheet, summary, units)
    if cross_scored_columns is not None:
        return {} if layer == REPEATED_LAYER else cross_scored_columns
    for index, named_unit in summary.units.items():
        name, other_words = _split_heading(header.heading(index), units)
        unit = named_unit
        cells = filter(None, column_texts(sheet, header, index))
        # A unit's bare column counts if it has any content; other columns need a figure.
        if not any(is_figure(cell) or (named_unit and _is_bare(other_words)) for cell in cells):
            continue
        if unit is None and not _NO_UNIT.match(normalised_text(header.heading(index))):
            fault = fault_at_heading(
                reading, sheet, header, index, "không rõ là điểm của đơn vị nào"
            )
            asks = f"Điểm ở {header.label(index)} là của đơn vị nào?"  # «Whose points are these?»
            unit = ask_for_unit(reading, fault, name, asks, units, "không đọc cột này")
        if unit and unit in units:
            columns_by_unit.setdefault(unit, {})[index] = other_words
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


def _split_heading(heading: str, units: Mapping[str, str]) -> tuple[str, str]:
    """Return the piece of a heading that names a unit, or else might, and the other words."""
    pieces = re.split(r": |\(", heading)
    possible_names = [piece for piece in pieces if not (_is_bare(piece) or layers_in(piece))]
    unknown_name = possible_names[0] if possible_names else ""
    name = next((piece for piece in pieces if unit_named(piece, units)), unknown_name)
    return name, " ".join(piece.strip(") ") for piece in pieces if piece != name)


def _ask_about_cross_scoring(
    reading: FileReading, sheet: Sheet, summary: UnitColumns, units: Mapping[str, str]
) -> dict[str, int] | None:
    """Ask whether the columns are scorers of the one unit named above the table (chấm chéo).

    Return that unit with the chosen column, or {} if none is chosen. Return None if each
    column has the points of the unit that it names.
    """
    header, units_in_headings = summary.header, {*summary.units.values()} - {None}
    head = paper_head(sheet, header)
    scored_name = next((match[1] for line in head.lines if (match := _SCORED.search(line))), "")
    unit = unit_in_head([scored_name or head.title], "", units)
    # A unit in the letterhead that also has a column is merely the table's author.
    if not (unit or scored_name) and head.unit_code(units) not in units_in_headings:
        unit = head.unit_code(units)
    name = units[unit] if unit else scored_name
    if not name or units_in_headings == {unit}:
        return None
    figure_columns = (
        index for index in summary.units if any(map(is_figure, column_texts(sheet, header, index)))
    )
    columns = {column_letters(index): index for index in figure_columns if unit}
    # Whose points? «That unit's, from this column», «each column's unit's», or «skip the table».
    options = {key: f"của {name}, lấy {header.label(index)}" for key, index in columns.items()}
    options |= {_EACH: "của từng đơn vị có tên ở đầu cột", NO: "không đọc bảng này"}
    fault = fault_at_heading(
        reading, sheet, header, min(summary.units), "không rõ là điểm của đơn vị nào"
    )
    asks = f"Đầu bảng ghi {name}, các cột lại ghi đơn vị khác. Đây là điểm của ai?"
    if (answer := choose(reading, fault, asks, options)) == _EACH:
        return None
    return {unit: columns[answer]} if unit and answer in columns else {}


def ask_for_unit(
    reading: FileReading,
    fault: FileFault,
    name: str,
    asks: str,
    units: Mapping[str, str],
    skip: str,
) -> str | None:
    """Ask whose figures these are; return the unit, NO to skip them, or None if unanswered.

    A page first offers the units with similar names.
    """
    about_name, near = unit_question(name.upper(), units)  # one answer, also for a letterhead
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
    wanted_layer = OWN_LAYER if layer == REPEATED_LAYER else layer
    is_page = bool(reading.answers.preview)
    layer_columns = [index for index, says in columns.items() if wanted_layer in layers_in(says)]
    if not columns or (layer == REPEATED_LAYER and not layer_columns):
        return None
    bare = [index for index, says in columns.items() if _is_bare(says)]
    title_layers = set() if layer_columns else layers_in(" ".join(paper_head(sheet, header).lines))
    # Prefer columns that name the layer, else bare ones. `doubts` are those that may be misjudged.
    bare_means_layer = wanted_layer in title_layers if title_layers else not is_form
    fitting = layer_columns or (bare if bare_means_layer else [])
    if layer == REPEATED_LAYER:
        doubts = list[int]()
    elif ruled_columns := sheet.grid.ruled_columns.keys() & columns:
        ruled_for_layer = ruled_columns.intersection(layer_columns)
        fitting = [*(ruled_for_layer or ruled_columns.union(layer_columns, bare))]
        doubts = []
    else:
        doubts = [
            index
            for index in columns
            if may_hold_layer(columns[index], wanted_layer) and index not in fitting
        ]
        doubts += [index for index in fitting if len(layers_in(columns[index]) or title_layers) > 1]
    if len(fitting) == 1 and not (doubts and is_page):
        for index in doubts:  # «It is unclear whether this column has that layer.»
            remark(reading, f"không rõ {header.label(index)} có phải {wanted_layer}; {LOOK_AGAIN}")
        return fitting[0]
    return _ask_for_layer_column(reading, sheet, header, columns, wanted_layer, owner)


def _ask_for_layer_column(
    reading: FileReading,
    sheet: Sheet,
    header: Header,
    columns: Mapping[int, str],
    wanted_layer: str,
    owner: str,
) -> int | None:
    """Ask «Which column has this layer?»; return None if none has, or nobody has answered."""
    # A page asks by heading, so that one answer serves all units; failing that, by column letter.
    keys = {normalised_text(says): index for index, says in columns.items()}
    asks = f"Cột nào là {wanted_layer}?"
    candidates = {key: f"cột «{' '.join(columns[index].split())}»" for key, index in keys.items()}
    has_distinct_headings = len(keys.keys() - {"", NO}) == len(columns)
    if not (reading.answers.preview and has_distinct_headings):
        keys = {column_letters(index): index for index in columns}
        asks = f"Cột nào là {wanted_layer} của {owner}?"
        candidates = {key: header.label(index) for key, index in keys.items()}
    fault = fault_at_heading(
        reading, sheet, header, min(columns), f"không rõ cột nào là {wanted_layer}"
    )
    return keys.get(choose(reading, fault, asks, candidates | {NO: "không cột nào"}) or NO)


def layers_in(text: str) -> set[str]:
    """Return the layers that a heading or a title names."""
    plain_text = normalised_text(text.replace("(", " "))
    return {layer for layer, pattern in _LAYERS.items() if pattern.search(plain_text)}


def may_hold_layer(heading: str, layer: str) -> bool:
    """Return whether the figures under a heading could be those of a layer."""
    if layers := layers_in(heading):
        return layer in layers
    plain_text = normalised_text(heading)
    return not (
        _NO_SCORE.match(plain_text) or (layer == OWN_LAYER and _OF_OTHERS.search(plain_text))
    )


def _is_bare(says: str) -> bool:
    """Return whether some words mean no more than «points»."""
    return _ANY_POINTS.fullmatch(normalised_text(says.replace("(", " "))) is not None
