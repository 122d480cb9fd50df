"""Compare the sums and ranks in a cluster's summary spreadsheet (bảng tổng hợp) with the ledger.

A summary has one row per unit. A figure is one number in it. A layer is a stage of scoring:
the unit's own points, the cluster's or the council's. Nothing is recorded.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.importing.summary_check.checking import check_summary
from ledger.kernel.bilingual import join_messages
from ledger.kernel.refusals import Invalid, Unknown
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.questions.organising.season_names import season_names, season_years
from ledger.questions.scoring.scorecard import ScorecardTold, scorecard
from ledger.questions.scoring.standings import Standing, standings
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import cell_text
from ledger.tables.faults import printable_excerpt
from ledger.tables.files.opening import open_sheets
from ledger.tables.files.sheets import Sheets
from ledger.tables.paper_head import other_year, years_in
from ledger.tables.scores.printed_sums import LOOK_AGAIN, remark_on_line
from ledger.tables.summary.columns import LAYERS
from ledger.tables.summary.group_headings import group_in_heading
from ledger.tables.summary.rows import whole_summary
from ledger.text.names import suggest_units, unit_named

_RANK = "thứ hạng"


class FigureDifference(NamedTuple):
    """A figure that differs: its place in the file, what it is, and both figures."""

    place: str
    what: str
    file: Decimal
    ledger: Decimal

    def __str__(self) -> str:
        """Return it as text for people."""
        show = str if self.what.endswith(_RANK) else viet
        in_file, in_ledger = map(show, (self.file, self.ledger))
        return f"{self.place}: {self.what}: tệp ghi {in_file}, sổ cái có {in_ledger}"


class ComparedFigures(NamedTuple):
    """How many figures are equal, which differ, and how many the ledger lacks so far.

    `uncompared` maps each reason for not comparing a cell to the addresses of such cells.
    """

    equal: int
    missing: int
    differences: tuple[FigureDifference, ...]
    uncompared: Mapping[str, Sequence[str]] = {}
    remarks: tuple[str, ...] = ()

    def words(self) -> str:
        """Return the result as the command line prints it."""
        uncompared_count = sum(map(len, self.uncompared.values()))
        if self.differences or (self.equal and not uncompared_count and not self.missing):
            first = f"{self.equal} số khớp, {len(self.differences)} số lệch với sổ cái"
        elif self.equal:
            first = f"Mới đối chiếu được một phần: {self.equal} số khớp"
        else:
            first = "Chưa đối chiếu được số nào"
        suffix = f", {uncompared_count} chỗ chưa đối chiếu" if uncompared_count else ""
        lines = [f"{first}, {self.missing} số sổ cái chưa có{suffix}.", *map(str, self.differences)]
        lines += (
            f"Chưa đối chiếu {_places(places)}: {reason}."
            for reason, places in self.uncompared.items()
        )
        lines += (f"{says[:1].upper()}{says[1:]}." for says in self.remarks)
        return join_messages("\n", lines)


def _places(places: Sequence[str]) -> str:
    """Join cell addresses for a message, naming each sheet only once."""
    of_sheet: dict[str, dict[str, None]] = {}
    for place in places:
        sheet, cell, name = place.rpartition(", ô ")
        of_sheet.setdefault(sheet + cell, {})[name] = None
    return "; ".join(sheet + ", ".join(names) for sheet, names in of_sheet.items())


def compare_summary(
    ledger: Ledger,
    season: str,
    cluster: str,
    file: str,
    raw: bytes,
    answers: Answers = NOTHING_ANSWERED,
) -> ComparedFigures:
    """Compare the sums and ranks in a summary with those of the cluster's scorecards.

    Raises Invalid if the file is no summary, and Unknown if the season or cluster is unknown.
    """
    sheets = open_sheets(file, raw)
    summary = whole_summary(sheets, answers)
    if summary is None:
        raise Invalid(f"{file} không phải là bảng tổng hợp điểm, mỗi dòng một đơn vị")
    report = check_summary(file, summary)
    rankings = {row.unit: row for row in standings(ledger, season, cluster).rows}
    names = season_names(ledger, season, rankings)
    cards = {unit: _card(ledger, season, unit) for unit in rankings}
    units = {row.unit: unit_named(row.unit, names) for row in summary.rows if row.figures}
    equal = missing = 0
    differences: list[FigureDifference] = []
    cells = ((row, *cell) for row in summary.rows for cell in row.figures.items())
    for row, column, figure in cells:
        group, layer = row.table.columns.sums.get(column, ("", None))
        is_rank = column in row.table.columns.indexes_of("rank")
        if not is_rank and column not in row.table.columns.sums:
            continue
        if (unit := units[row.unit]) is None:
            hint = f"; hãy ghi {guess}" if (guess := suggest_units(row.unit, names)) else ""
            summary.note_unread(
                row.place(column), f"không rõ «{row.unit}» là đơn vị nào của cụm, khối{hint}"
            )
            continue
        card, rank = cards[unit], rankings[unit].rank
        if is_rank:
            label, in_ledger = _RANK, Decimal(rank) if rank else None
        elif group and card and _group(group, card) is None:
            summary.note_unread(row.place(column), f"không rõ «{group}» là nhóm tiêu chí nào")
            continue
        else:
            label = ", ".join(filter(None, (group, LAYERS[layer][1] if layer else "tổng điểm")))
            in_ledger = _ledger_sum(group, layer, rankings[unit], card)
        missing += in_ledger is None
        equal += in_ledger == figure
        if in_ledger is not None and in_ledger != figure:
            differences.append(
                FigureDifference(row.place(column), f"{row.unit}, {label}", figure, in_ledger)
            )
    if absent := [name for unit, name in names.items() if unit not in units.values()]:
        summary.remarks.append(f"tệp không có số nào của {', '.join(absent)}")
    summary.remarks += _other_years(sheets, season_years(ledger, season))
    summary.remarks += (
        f"sai ngay trong {finding.fault}"
        for finding in report.findings
        if finding.unit and finding.is_wrong and finding.kind != "UNREADABLE"
    )
    return ComparedFigures(
        equal, missing, tuple(differences), summary.unread, tuple(summary.remarks)
    )


def _other_years(sheets: Sheets, years: Sequence[int]) -> Iterator[str]:
    """Yield a remark for each cell whose text names another year than the season's."""
    for sheet in sheets.visible if years else ():
        for row in sheet.rows:
            for cell in row.cells or ():
                if other := other_year(years_in(cell_text(cell)), years):
                    says = f"«{printable_excerpt(cell_text(cell))}» ghi năm {other}; {LOOK_AGAIN}"
                    yield remark_on_line(sheet.name, row.number, says)


def _card(ledger: Ledger, season: str, unit: str) -> ScorecardTold | None:
    try:
        return scorecard(ledger, season, unit)
    except Unknown:
        return None


def _ledger_sum(
    group: str, layer: str | None, place: Standing, card: ScorecardTold | None
) -> Decimal | None:
    """Return the ledger's sum for a figure; None if there is none yet."""
    if card is None:
        return None
    if not group:
        return getattr(card.totals, layer) if layer else place.figure
    top = _group(group, card)
    if top is None or layer is None:
        return None
    parents = {line.criterion: line.parent for line in card.lines}
    below = [
        getattr(line, layer)
        for line in card.lines
        if not line.heading and _is_within(line.criterion, top, parents)
    ]
    return None if not below or None in below else sum(below, Decimal("0.00"))


def _group(heading: str, card: ScorecardTold) -> str | None:
    """Return the criterion that a heading such as «I. Kinh tế - xã hội (600 điểm)» names."""
    tops = {line.criterion: line.name for line in card.lines if line.parent is None}
    return group_in_heading(heading, tops)


def _is_within(code: str, top: str, parents: Mapping[str, str | None]) -> bool:
    ancestor: str | None = code
    while ancestor and ancestor != top:
        ancestor = parents.get(ancestor)
    return ancestor == top
