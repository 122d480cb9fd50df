"""Read the reasons for changed points (lý do điều chỉnh) in a review with a column per unit.

A unit may have its own column of reasons. Usually one column serves all, and a cell labels each
part with a unit's name: «MN Hoa Sen: nộp muộn; TH Kim Đồng: bị phê bình».
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from ledger.kernel import patterns as re
from ledger.tables.cells import words
from ledger.tables.files.sheets import SheetRow
from ledger.tables.grids import IGNORED
from ledger.tables.headings import is_figure, plain
from ledger.tables.scores.unit_columns import UnitColumns
from ledger.tables.table import cell_at
from ledger.text.names import is_collective, unit_named, units_mentioned

_HEADING = re.compile(r"(?:ly do|li do|ghi chu|giai trinh|thuyet minh|nhan xet)\b")
_PART = re.compile(r"(?<=[;.])\s+|(?<=;)|\n")
_BEFORE_LABEL = re.compile(r",|\.(?!\d)| [-–] ")
_LABELLED = re.compile(r"([^:\d][^:]{0,200}):\s*(.*)", re.DOTALL)
_INITIALS = re.compile(r"[A-ZĐ]{2,} ")
_NOBODY = ""
_LONGEST_NAME = 10
_LONGEST_LABEL = 200


def heads_reasons(heading: str) -> bool:
    """Return whether a heading is that of reasons, as «Lý do điều chỉnh» is."""
    return _HEADING.match(plain(heading)) is not None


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
        else:  # under a label, another unit is only spoken of, unless it begins the sentence
            start = part.split()[:_LONGEST_NAME]
            heads = (unit_named(" ".join(start[:n]), units) for n in range(len(start), 1, -1))
            named_units = {*filter(None, heads)} if is_labelled else units_mentioned(part, units)
            owners, says = named_units or owners, part
        for unit in owners:
            reasons[unit].append(says)
    return {unit: " ".join(parts).strip(";. ") for unit, parts in reasons.items()}


def _cut_at_labels(text: str, units: Mapping[str, str]) -> Iterator[str]:
    """Yield a sentence in parts, each from the names before a colon: «A: muộn, B, C: sai mẫu»."""
    start = 0
    for before in re.finditer(r"(?:^|(?<=:))[^:]*(?=:)", text):
        end, cut = before.end(), None
        marks = [*_BEFORE_LABEL.finditer(text, before.start(), end)]
        for mark in reversed(marks):
            if _is_label(text[mark.end() : end].strip(), units):
                end, cut = mark.span()
            elif before.end() - mark.end() > _LONGEST_LABEL:
                break
        front = text[:end].strip("-+•– ") if not before.start() else ""
        is_one_label = front and (_is_label(front, units) or not units_mentioned(front, units))
        if cut and not is_one_label:
            yield text[start:cut]
            start = cut
    yield text[start:]


def _is_label(text: str, units: Mapping[str, str]) -> bool:
    """Return whether some words are only names: of units, or of a body that is none of them."""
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
        self._found, self._units = unit_columns, units
        self.columns = {
            index: unit
            for index, unit in unit_columns.units.items()
            for parts in [unit_columns.header.heading(index).split(": ")]
            if IGNORED not in parts and any(map(heads_reasons, parts))
        }
        """Maps each column of reasons to its unit, or to None if it serves all units."""

    def of(self, unit: str, row: SheetRow) -> str:
        """Return a unit's reason in a row.

        A reason that names no unit applies to all, except those whose points are unchanged.
        """
        reasons = []
        for index in (index for index, owner in self.columns.items() if owner in {None, unit}):
            cell = words(cell_at(row, index))
            parts = {unit: cell} if self.columns[index] else reasons_by_unit(cell, self._units)
            is_for_all = parts.keys() == {_NOBODY} and not self._has_unchanged_points(unit, row)
            reasons.append(cell if is_for_all else parts.get(unit, ""))
        return "; ".join(filter(None, reasons))

    def _has_unchanged_points(self, unit: str, row: SheetRow) -> bool:
        cells = (cell_at(row, index) for index, owner in self._found.units.items() if owner == unit)
        figures = [words(cell) for cell in cells if is_figure(cell)]
        return len(figures) > 1 and len({*figures}) == 1
