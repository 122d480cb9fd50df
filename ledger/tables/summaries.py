"""Read a cluster's summary (bảng tổng hợp điểm): one row a unit, with sums and no criteria.

Its figures are sums of groups, so they can never be the points of lines. They are only compared.
A cell with a figure that is not read is named, with the reason.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import zip_longest
from typing import NamedTuple

from ledger.tables.cells import BadCell, points, words
from ledger.tables.damage import no_value
from ledger.tables.faults import shown
from ledger.tables.headings import LOOKED_AT, plain
from ledger.tables.questions import NOTHING_ANSWERED, Answers
from ledger.tables.sheets import Sheet, SheetRow, Sheets, letters

SAYS = (
    "là bảng tổng hợp của cụm, khối: mỗi dòng một đơn vị, điểm theo nhóm, nên không phải là điểm "
    "tự chấm từng tiêu chí; dùng lệnh thidua season compare để đối chiếu với sổ cái"
)

LAYERS: Mapping[str, tuple[str, ...]] = {
    "own": (
        "đtc", "tự chấm", "điểm tự chấm", "xã chấm", "đơn vị tự chấm", "điểm đơn vị tự chấm",
        "tự đánh giá", "điểm tự đánh giá", "đơn vị tự đánh giá", "phường tự chấm",
    ),
    "review": (
        "tđ1", "thẩm định", "điểm thẩm định", "cụm chấm", "cụm thẩm định", "điểm cụm chấm",
        "khối chấm", "điểm khối chấm", "khối thẩm định", "điểm rà soát",
    ),
    "agreed": ("tđ2", "thống nhất", "điểm thống nhất", "sau giải trình"),
    "council": ("hội đồng", "hội đồng chấm", "cấp trên chấm", "điểm cấp trên chấm", "tỉnh chấm"),
}  # fmt: skip
"""The layers of a scorecard, and what summaries call them."""

_UNIT = frozenset(map(plain, ("Đơn vị", "Tên đơn vị", "Tên xã, phường", "Tên quận, huyện", "Tên")))
_WHOLE = frozenset(
    map(plain, ("Tổng điểm", "Tổng", "Tổng cộng", "Điểm", "Tổng số điểm", "Điểm đạt được"))
)
_RANK = frozenset(map(plain, ("Xếp thứ", "Thứ hạng", "Xếp hạng", "Hạng", "Vị thứ")))
_NUMBERING = frozenset(map(plain, ("STT", "TT", "Số TT", "Số thứ tự", "Mã", "Mã đơn vị")))
_A_RANK = re.compile(r"(?:thu |hang )?([0-9]{1,4})(?: 0{1,2})?")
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


class SummaryRank(NamedTuple):
    """The rank of a unit, and its cell."""

    unit: str
    rank: int
    place: str


@dataclass(slots=True)
class ClusterSummary:
    """What a summary has. `unread` has the place of each other figure, by the reason."""

    figures: list[SummaryFigure] = field(default_factory=list)
    ranks: list[SummaryRank] = field(default_factory=list)
    unread: dict[str, list[str]] = field(default_factory=dict)
    remarks: list[str] = field(default_factory=list)

    def leave(self, place: str, why: str) -> None:
        """Name a cell that is not compared."""
        self.unread.setdefault(why, []).append(place)


class _Columns(NamedTuple):
    unit: int
    sums: Mapping[int, tuple[str, str | None]]
    """Heading of the group, and the layer, of each column with sums."""
    below: int
    headings: Sequence[str]


def read_summary(sheets: Sheets, answers: Answers = NOTHING_ANSWERED) -> list[SummaryFigure] | None:
    """Return the sums in a cluster's summary; None if the file is none."""
    summary = cluster_summary(sheets, answers)
    return summary.figures if summary else None


def cluster_summary(
    sheets: Sheets, answers: Answers = NOTHING_ANSWERED, *, bare: bool = False
) -> ClusterSummary | None:
    """Return all that a cluster's summary has; None if it is none. `bare`: one sum will do."""
    found = [
        (sheet, None if sheet.hidden else _columns(sheet.rows, bare=bare))
        for sheet in sheets.sheets
    ]
    if not any(columns for _, columns in found):
        return None
    summary = ClusterSummary(remarks=[*sheets.remarks])
    answers = answers._replace(decimal=answers.decimal or ",")  # no sum has three decimals
    for sheet, columns in found:
        if columns:
            for row in sheet.rows[columns.below :]:
                _read(summary, sheet, row, columns, answers)
        elif sheet.hidden:
            summary.remarks.append(f"bỏ qua trang ẩn «{sheet.name}»")
        elif sheet.rows:
            summary.leave(f"trang «{sheet.name}»", "không thấy bảng tổng hợp")
    return summary


def _columns(rows: Sequence[SheetRow], *, bare: bool) -> _Columns | None:
    """Return the columns of a header with units, and with a rank or layers of points."""
    for at, row in enumerate(rows[:LOOKED_AT]):
        headings = [" ".join(words(cell).split()) for cell in row.cells or ()]
        names = [plain(heading) for heading in headings]
        unit = next((n for n, name in enumerate(names) if name in _UNIT), None)
        if unit is None:
            continue
        below = [words(cell) for cell in (rows[at + 1].cells or ())] if at + 1 < len(rows) else []
        second = any(plain(name) in _BY_WORDS for name in below)
        both = list(zip_longest(headings, below if second else [], fillvalue=""))
        sums = dict(_sums(both))
        layered = [layer for _, layer in sums.values() if layer]
        if sums and (bare or len(layered) > 1 or any(name in _RANK for name in names)):
            lowest = [under or heading for heading, under in both]
            return _Columns(unit, sums, at + (2 if second else 1), lowest)
    return None


def _sums(headings: Sequence[tuple[str, str]]) -> Iterator[tuple[int, tuple[str, str | None]]]:
    """Yield the columns with sums; a merged heading counts for the blank ones after it."""
    group = ""
    for n, (heading, under) in enumerate(headings):
        group = heading or group
        if layer := _BY_WORDS.get(plain(under)):
            yield n, ("" if plain(group) in _WHOLE else group, layer)
        elif plain(heading) in _BY_WORDS:
            yield n, ("", _BY_WORDS[plain(heading)])
        elif plain(heading) in _WHOLE:
            yield n, ("", None)


def _read(
    summary: ClusterSummary, sheet: Sheet, row: SheetRow, columns: _Columns, answers: Answers
) -> None:
    """Take the sums and the rank of a row, and name its other figures."""
    cells = row.cells or ()
    unit = words(cells[columns.unit]) if columns.unit < len(cells) else ""
    line = f"trang «{sheet.name}», dòng {row.number}" if sheet.name else f"dòng {row.number}"
    if row.cells is None:
        summary.leave(line, row.fault)
    elif sheet.delimiter and any(map(words, cells[len(columns.headings) :])):
        summary.leave(line, "có nhiều ô hơn dòng tiêu đề")
        return
    for n, cell in enumerate(cells):
        text, heading = words(cell), columns.headings[n] if n < len(columns.headings) else ""
        is_rank = plain(heading) in _RANK
        is_figure = any(map(str.isdigit, text)) or no_value(text)
        is_asked = unit and text.strip("-–—") and (is_rank or n in columns.sums)
        if n == columns.unit or plain(heading) in _NUMBERING or not (is_figure or is_asked):
            continue
        place = f"trang «{sheet.name}», ô {letters(n)}{row.number}" if sheet.name else line
        if not unit:
            summary.leave(place, "dòng không có tên đơn vị")
        elif is_rank and (rank := _A_RANK.fullmatch(plain(cell))):
            summary.ranks.append(SummaryRank(unit, int(rank[1]), place))
        elif is_rank:
            summary.leave(place, f"«{shown(text)}» không phải là số thứ hạng")
        elif n not in columns.sums:
            summary.leave(place, f"cột «{heading or letters(n)}» không có trong các số đối chiếu")
        else:
            try:
                figure = points(text if isinstance(cell, str) else cell, answers)
                summary.figures.append(SummaryFigure(unit, *columns.sums[n], figure, place))
            except BadCell as bad:
                summary.leave(place, f"«{shown(text)}» {bad.says}")
