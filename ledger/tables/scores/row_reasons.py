"""Read the reasons for changed points (lý do điều chỉnh) in a review with a column per unit.

A review is a spreadsheet of the points of several units (competing organisations), with a row per
criterion. A unit may have its own column of reasons. Usually one column serves all, and a cell
labels each part with a unit's name: «MN Hoa Sen: nộp muộn; TH Kim Đồng: bị phê bình».

Such a cell is split into sentences, and again before each label. A part belongs to the units that
it names, or else to those of the previous part. `units` maps codes to names. A "body" is any
organisation; a part labelled with one that is not in `units` belongs to `_NOBODY`.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from ledger.kernel import patterns as re
from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import SheetRow
from ledger.tables.grids import IGNORED
from ledger.tables.headings import is_figure, normalised_text
from ledger.tables.scores.unit_columns import UnitColumns
from ledger.tables.table import cell_at
from ledger.text.names import is_collective, unit_named, units_mentioned

_HEADING = re.compile(r"(?:ly do|li do|ghi chu|giai trinh|thuyet minh|nhan xet)\b")
_PART = re.compile(r"(?<=[;.])\s+|(?<=;)|\n")
_BEFORE_LABEL = re.compile(r",|\.(?!\d)| [-–] ")
_LABELLED = re.compile(r"([^:\d][^:]{0,200}):\s*(.*)", re.DOTALL)
_INITIALS = re.compile(r"[A-ZĐ]{2,} ")
_NOBODY = ""
_LONGEST_NAME = 10  # words
_LONGEST_LABEL = 200  # characters


def is_reasons_heading(heading: str) -> bool:
    """Return whether a heading is that of reasons, as «Lý do điều chỉnh» is."""
    return _HEADING.match(normalised_text(heading)) is not None


def reasons_by_unit(cell: str, units: Mapping[str, str]) -> dict[str, str]:
    """Return each unit's part of a cell; text that belongs to no known unit has the key "".

    >>> units = {"A": "Thôn Đông", "B": "Thôn Đoài"}
    >>> reasons_by_unit("Thôn Đông: nộp muộn; thiếu ảnh. Thôn Đoài bị phê bình", units)
    {'A': 'nộp muộn; thiếu ảnh', 'B': 'Thôn Đoài bị phê bình'}
    """
    reasons = defaultdict[str, list[str]](list)
    owners = {_NOBODY}
    is_labelled = False
    parts = (piece for part in _PART.split(cell) for piece in _cut_at_labels(part, units))
    for part in filter(None, (part.strip("-+•–, ") for part in parts)):
        label, says = match.groups() if (match := _LABELLED.fullmatch(part)) else ("", part)
        if named_units := units_mentioned(label, units):
            owners, is_labelled = named_units, True
        elif is_labelled and begins_as_body(label, units):
            owners, says = {_NOBODY}, part
        else:  # after a label, a unit's name changes the owner only at the start of a sentence
            find_units = _units_at_start if is_labelled else units_mentioned
            owners = find_units(part, units) or owners
            says = part
        for unit in owners:
            reasons[unit].append(says)
    return {unit: " ".join(parts).strip(";. ") for unit, parts in reasons.items()}


def _units_at_start(text: str, units: Mapping[str, str]) -> set[str]:
    """Return the units that the first two or more words of a text name."""
    words = text.split()[:_LONGEST_NAME]
    openings = (" ".join(words[:length]) for length in range(len(words), 1, -1))
    return {unit for opening in openings if (unit := unit_named(opening, units))}


def _cut_at_labels(text: str, units: Mapping[str, str]) -> Iterator[str]:
    """Split a sentence before each label: «A: muộn, B, C: sai mẫu» is split before «B, C:».

    From each colon, walk back over commas, dots and dashes while only names are passed.
    """
    start = 0
    for before_colon in re.finditer(r"(?:^|(?<=:))[^:]*(?=:)", text):
        end, label_start = before_colon.end(), None
        separators = [*_BEFORE_LABEL.finditer(text, before_colon.start(), end)]
        for separator in reversed(separators):
            if _is_label(text[separator.end() : end].strip(), units):
                end, label_start = separator.span()
            elif before_colon.end() - separator.end() > _LONGEST_LABEL:
                break
        front = text[:end].strip("-+•– ") if not before_colon.start() else ""
        is_one_label = front and (_is_label(front, units) or not units_mentioned(front, units))
        if label_start and not is_one_label:
            yield text[start:label_start]
            start = label_start
    yield text[start:]


def _is_label(text: str, units: Mapping[str, str]) -> bool:
    """Return whether a text consists only of names of units or other organisations."""
    if not text or unit_named(text, units):
        return bool(text)
    is_named = begins_as_body(text, units) or (text[0].isupper() and units_mentioned(text, units))
    ends_as_name = not text.rsplit(maxsplit=1)[-1].islower()
    return bool(is_named) and ends_as_name and not re.search(r", [^\W\d]", text)


def begins_as_body(text: str, units: Mapping[str, str]) -> bool:
    """Return whether a text begins like the name of an organisation, or of one of the units."""
    kinds = tuple(f"{name.casefold().partition(' ')[0]} " for name in units.values())
    return is_collective(text) or bool(_INITIALS.match(text)) or text.casefold().startswith(kinds)


class RowReasons:
    """The columns of reasons in a review, and what they say of each unit."""

    def __init__(self, unit_columns: UnitColumns, units: Mapping[str, str]) -> None:
        """Find the columns by their headings."""
        self._unit_columns, self._units = unit_columns, units
        self.columns = {
            index: unit
            for index, unit in unit_columns.units.items()
            for parts in [unit_columns.header.heading(index).split(": ")]
            if IGNORED not in parts and any(map(is_reasons_heading, parts))
        }
        """Maps each column of reasons to its unit, or to None if it serves all units."""

    def reason_for(self, unit: str, row: SheetRow) -> str:
        """Return a unit's reason in a row.

        A reason that names no unit applies to all, except those whose points are unchanged.
        """
        reasons = []
        for index in (index for index, owner in self.columns.items() if owner in {None, unit}):
            cell = cell_text(cell_at(row, index))
            parts = {unit: cell} if self.columns[index] else reasons_by_unit(cell, self._units)
            is_for_all = parts.keys() == {_NOBODY} and not self._has_unchanged_points(unit, row)
            reasons.append(cell if is_for_all else parts.get(unit, ""))
        return "; ".join(filter(None, reasons))

    def _has_unchanged_points(self, unit: str, row: SheetRow) -> bool:
        cells = (
            cell_at(row, index)
            for index, owner in self._unit_columns.units.items()
            if owner == unit
        )
        figures = [cell_text(cell) for cell in cells if is_figure(cell)]
        return len(figures) > 1 and len({*figures}) == 1
