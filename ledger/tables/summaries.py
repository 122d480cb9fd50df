"""Read a cluster's summary (bảng tổng hợp điểm): one row a unit, with sums and no criteria.

Its figures are sums of groups, so they can never be the points of lines. They are only compared.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.refusals import Invalid
from ledger.tables.cells import points, words
from ledger.tables.headings import LOOKED_AT, plain
from ledger.tables.questions import NOTHING_ANSWERED, Answers
from ledger.tables.sheets import Cell, Sheet, SheetRow, Sheets, letters

SAYS = (
    "là bảng tổng hợp của cụm, khối: mỗi dòng một đơn vị, điểm theo nhóm, nên không phải là điểm "
    "tự chấm từng tiêu chí; dùng lệnh thidua season compare để đối chiếu với sổ cái"
)

LAYERS: Mapping[str, tuple[str, ...]] = {
    "own": ("đtc", "tự chấm", "điểm tự chấm", "xã chấm", "đơn vị tự chấm"),
    "review": ("tđ1", "thẩm định", "điểm thẩm định", "cụm chấm", "cụm thẩm định"),
    "agreed": ("tđ2", "thống nhất", "điểm thống nhất", "sau giải trình"),
    "council": ("hội đồng", "hội đồng chấm", "cấp trên chấm", "điểm cấp trên chấm", "tỉnh chấm"),
}
"""The layers of a scorecard, and what summaries call them."""

_UNIT = frozenset(map(plain, ("Đơn vị", "Tên đơn vị", "Tên xã, phường", "Tên quận, huyện", "Tên")))
_WHOLE = frozenset(map(plain, ("Tổng điểm", "Tổng", "Tổng cộng", "Điểm", "Tổng số điểm")))
_RANK = frozenset(map(plain, ("Xếp thứ", "Thứ hạng", "Xếp hạng", "Hạng", "Vị thứ")))
_BY_WORDS = {plain(name): layer for layer, names in LAYERS.items() for name in names}


class SummaryFigure(NamedTuple):
    """A sum of a unit: the group's heading (nothing: the whole card), the layer, and its cell.

    `layer` is None for the total on which the ranking stands.
    """

    unit: str
    group: str
    layer: str | None
    points: Decimal
    place: str


class _Columns(NamedTuple):
    unit: int
    sums: Mapping[int, tuple[str, str | None]]
    """Heading of the group, and the layer, of each column with sums."""
    below: int


def read_summary(sheets: Sheets, answers: Answers = NOTHING_ANSWERED) -> list[SummaryFigure] | None:
    """Return the sums in a cluster's summary; None if the file is none."""
    found = [(sheet, _columns(sheet.rows)) for sheet in sheets.visible]
    if not any(columns for _, columns in found):
        return None
    return [
        figure
        for sheet, columns in found
        if columns
        for figure in _figures(sheet, columns, answers)
    ]


def _columns(rows: Sequence[SheetRow]) -> _Columns | None:
    """Return the columns of a header with units, and with a rank or layers of points."""
    for at, row in enumerate(rows[:LOOKED_AT]):
        headings = [words(cell) for cell in row.cells or ()]
        names = [plain(heading) for heading in headings]
        unit = next((n for n, name in enumerate(names) if name in _UNIT), None)
        if unit is None:
            continue
        below = [plain(cell) for cell in (rows[at + 1].cells or ())] if at + 1 < len(rows) else []
        second = any(name in _BY_WORDS for name in below)
        sums = dict(_sums(headings, below if second else []))
        layered = [layer for _, layer in sums.values() if layer]
        if sums and (len(layered) > 1 or any(name in _RANK for name in names)):
            return _Columns(unit, sums, at + (2 if second else 1))
    return None


def _sums(
    headings: Sequence[str], below: Sequence[str]
) -> Iterator[tuple[int, tuple[str, str | None]]]:
    """Yield the columns with sums; a merged heading counts for the blank ones after it."""
    group = ""
    for n in range(max(len(headings), len(below))):
        heading = headings[n] if n < len(headings) else ""
        group = heading or group
        layer = _BY_WORDS.get(below[n]) if n < len(below) else None
        if layer:
            yield n, (" ".join(group.split()), layer)
        elif plain(heading) in _BY_WORDS:
            yield n, ("", _BY_WORDS[plain(heading)])
        elif plain(heading) in _WHOLE:
            yield n, ("", None)


def _figures(sheet: Sheet, columns: _Columns, answers: Answers) -> Iterator[SummaryFigure]:
    for row in sheet.rows[columns.below :]:
        cells = row.cells or ()
        unit = words(cells[columns.unit]) if columns.unit < len(cells) else ""
        if not unit:
            continue
        for n, (group, layer) in columns.sums.items():
            figure = _points(cells[n], answers) if n < len(cells) else None
            if figure is not None:
                where = f"ô {letters(n)}{row.number}" if sheet.name else f"dòng {row.number}"
                place = f"trang «{sheet.name}», {where}" if sheet.name else where
                yield SummaryFigure(unit, group, layer, figure, place)


def _points(cell: Cell, answers: Answers) -> Decimal | None:
    given = cell.strip() if isinstance(cell, str) else cell
    try:
        return (
            None if given == "" else points(given, answers._replace(decimal=answers.decimal or ","))
        )
    except Invalid:
        return None
