"""Read a cluster's summary (bảng tổng hợp điểm): one row a unit, with sums and no criteria.

Its figures are sums of groups, so they can never be the points of lines. They are only compared.
A cell with a figure that is not read is named, with the reason.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from typing import NamedTuple

from ledger.tables.candidates import with_chosen_columns
from ledger.tables.cells import BadCell, points, words
from ledger.tables.damage import no_value
from ledger.tables.faults import FileFault, shown
from ledger.tables.grids import SheetGrid
from ledger.tables.headings import LOOKED_AT, Header, find_header, plain
from ledger.tables.meant_rows import meant_rows
from ledger.tables.names import unit_named
from ledger.tables.paper_head import is_signing
from ledger.tables.questions import NOTHING_ANSWERED, Answers
from ledger.tables.sheets import Sheet, SheetRow, Sheets, letters
from ledger.tables.table import TableReading, cell_at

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

_TOTALS = ("Tổng điểm", "Tổng", "Tổng cộng", "Điểm", "Tổng số điểm", "Điểm đạt được")
_KNOWN = {
    "unit": ("Đơn vị", "Tên đơn vị", "Tên xã, phường", "Tên quận, huyện", "Tên"),
    "sum": (*_TOTALS, *(name for names in LAYERS.values() for name in names)),
    "rank": ("Xếp thứ", "Thứ hạng", "Xếp hạng", "Hạng", "Vị thứ"),
}
_WHOLE, _RANK = {*map(plain, _TOTALS)}, {*map(plain, _KNOWN["rank"])}
_NUMBERING = frozenset(map(plain, ("STT", "TT", "Số TT", "Số thứ tự", "Mã", "Mã đơn vị")))
_A_RANK = re.compile(r"(?:thu |hang )?([0-9]{1,4})(?: 0{1,2})?")
_BY_WORDS = {plain(name): layer for layer, names in LAYERS.items() for name in names}
_READ_AS = {
    "own": "Tổng tự chấm", "review": "Tổng cụm, khối chấm", "agreed": "Tổng cụm, khối chấm",
    "council": "Tổng thẩm định", None: "Tổng điểm",
}  # fmt: skip
_REASON = "reason"
_ON_PAGE = {re.compile("(?:ly do|ghi chu).*"): _REASON}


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
    faults: list[FileFault] = field(default_factory=list)
    cells: list[tuple[SheetGrid, int, int]] = field(default_factory=list)
    """The grid, row and column of each figure."""
    reasons: dict[str, str] = field(default_factory=dict)
    """The reason beside each unit's name; only pages read it."""
    reason_columns: list[tuple[SheetGrid, int]] = field(default_factory=list)

    def show(self, units: Mapping[str, str]) -> None:
        """Note for the preview that the totals of these units were read."""
        for figure, (grid, row, column) in zip(self.figures, self.cells, strict=True):
            if not figure.group and unit_named(figure.unit, units, whole=True):
                grid.took(row, "line")
                grid.records(row, column, figure.points)
                grid.meanings[column] = _READ_AS[figure.layer]
        for grid, column in self.reason_columns:
            grid.meanings[column] = "Lý do"

    def leave(self, place: str, why: str) -> None:
        """Name a cell that is not compared."""
        self.unread.setdefault(why, []).append(place)


class _Columns(NamedTuple):
    header: Header
    sums: Mapping[int, tuple[str, str | None]]
    """Heading of the group, and the layer, of each column with sums."""


def read_summary(sheets: Sheets, answers: Answers = NOTHING_ANSWERED) -> list[SummaryFigure] | None:
    """Return the sums in a cluster's summary; None if the file is none."""
    summary = cluster_summary(sheets, answers)
    return summary.figures if summary else None


def cluster_summary(sheets: Sheets, answers: Answers = NOTHING_ANSWERED) -> ClusterSummary | None:
    """Return all that a cluster's summary has; None if it is none."""
    found = [(sheet, None if sheet.hidden else _columns(sheet.rows)) for sheet in sheets.sheets]
    return _summary(sheets, found, answers)


def _summary(
    sheets: Sheets, found: Sequence[tuple[Sheet, _Columns | None]], answers: Answers
) -> ClusterSummary | None:
    if not any(columns for _, columns in found):
        return None
    summary = ClusterSummary(remarks=[*sheets.remarks])
    answers = answers._replace(decimal=answers.decimal or ",")  # no sum has three decimals
    for sheet, columns in found:
        if columns:
            if (at := columns.header.places.get(_REASON)) is not None:
                summary.reason_columns.append((sheet.grid, at))
            for row in sheet.rows[columns.header.last + 1 :]:
                if sheet.grid.ruled_rows.get(row.number, "line") == "line":
                    _read(summary, sheet, row, columns, answers)
        elif sheet.hidden:
            summary.remarks.append(f"bỏ qua trang ẩn «{sheet.name}»")
        elif sheet.rows:
            summary.leave(f"trang «{sheet.name}»", "không thấy bảng tổng hợp")
    return summary


def summary_on_page(
    table: TableReading, declared: Mapping[re.Pattern[str], str]
) -> ClusterSummary | None:
    """Return a summary of the rows that are meant, with its reasons; one sum will do.

    `declared` has the layer of further columns, by a pattern of the plain heading. The summary's
    `faults` ask about years, struck rows, and which of several columns has the reasons.
    """
    asking = TableReading(table.layout, table.file, table.answers)

    def meant(sheet: Sheet) -> tuple[Sheet, _Columns | None]:
        if sheet.hidden or not (columns := _columns(sheet.rows, {**declared, **_ON_PAGE})):
            return sheet, None
        header, first = columns.header, columns.header.last + 1
        kept = meant_rows(asking, sheet, header, table.years)
        body = (
            row for row in (kept.rows[first:] if kept else ()) if not is_signing(row.cells or ())
        )
        sheet = replace(sheet, rows=[*sheet.rows[:first], *body])
        header = with_chosen_columns(asking, sheet, header, [_REASON]) or header
        return sheet, columns._replace(header=header)

    if summary := _summary(table.sheets, [*map(meant, table.sheets.sheets)], table.answers):
        summary.faults = asking.faults
        summary.remarks += asking.remarks
        table.faults += [fault for fault in asking.faults if fault not in table.faults]
    return summary


def _columns(
    rows: Sequence[SheetRow], declared: Mapping[re.Pattern[str], str] = {}
) -> _Columns | None:
    """Return the columns of a header with units and sums.

    Unless further columns are `declared`, it must have a rank or several layers of points.
    """
    known, layers = {**_KNOWN}, {**_BY_WORDS}
    texts = {words(cell) for row in rows[:LOOKED_AT] if declared for cell in row.cells or ()}
    for text, said in ((text, plain(text)) for text in sorted(texts)):
        means = next((one for heading, one in declared.items() if heading.fullmatch(said)), "")
        if means == _REASON:
            known[_REASON] = (*known.get(_REASON, ()), text)
        elif means:
            known["sum"], layers[said] = (*known["sum"], text), means
    header = find_header(rows, known, frozenset(("unit", "sum")))
    if header is None or "unit" not in header.places:
        return None
    sums = dict(_sums(header, layers))
    is_summary = declared or "rank" in header.places or sum(bool(s[1]) for s in sums.values()) > 1
    return _Columns(header, sums) if sums and is_summary else None


def _sums(
    header: Header, layers: Mapping[str, str]
) -> Iterator[tuple[int, tuple[str, str | None]]]:
    """Yield the columns with sums; a merged heading above one names its group."""
    for at, heading in enumerate(header.headings):
        group = " ".join(header.blocks.get(at, "").split())
        group = "" if plain(group) in _WHOLE else group
        if layer := layers.get(plain(heading)):
            yield at, (group, layer)
        elif plain(heading) in _WHOLE and (not group or plain(group) in layers):
            yield at, ("", layers.get(plain(group)))


def _read(
    summary: ClusterSummary, sheet: Sheet, row: SheetRow, columns: _Columns, answers: Answers
) -> None:
    """Take the sums and the rank of a row, and name its other figures."""
    cells, header = row.cells or (), columns.header
    unit = words(cell_at(row, unit_at := min(header.rivals.get("unit", [header.places["unit"]]))))
    line = f"trang «{sheet.name}», dòng {row.number}" if sheet.name else f"dòng {row.number}"
    if row.cells is None:
        summary.leave(line, row.fault)
    elif sheet.delimiter and any(map(words, cells[len(header.headings) :])):
        summary.leave(line, "có nhiều ô hơn dòng tiêu đề")
        return
    reason_at = header.places.get(_REASON)
    summary.reasons[unit] = "" if reason_at is None else words(cell_at(row, reason_at))
    in_words = {unit_at, reason_at, *header.rivals.get(_REASON, ()), *header.declined}
    for n, cell in enumerate(cells):
        text, heading = words(cell), " ".join(header.heading(n).split())
        is_rank = plain(heading) in _RANK
        is_figure = any(map(str.isdigit, text)) or no_value(text)
        is_asked = unit and text.strip("-–—") and (is_rank or n in columns.sums)
        if n in in_words or plain(heading) in _NUMBERING or not (is_figure or is_asked):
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
                summary.cells.append((sheet.grid, row.number, n))
            except BadCell as bad:
                summary.leave(place, f"«{shown(text)}» {bad.says}")
