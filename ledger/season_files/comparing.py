"""Compare a cluster's summary (bảng tổng hợp) with the ledger; nothing is recorded."""

from collections.abc import Mapping
from decimal import Decimal
from typing import NamedTuple

from ledger.ledger import Ledger
from ledger.questions.scorecard import LineView, ScorecardView, scorecard
from ledger.questions.standings import Standing, standings
from ledger.refusals import Invalid, Unknown
from ledger.tables.headings import plain
from ledger.tables.opening import open_sheets
from ledger.tables.proposals import unit_named
from ledger.tables.questions import NOTHING_ANSWERED, Answers
from ledger.tables.summaries import LAYERS, SummaryFigure, read_summary
from ledger.values import viet


class FigureDifference(NamedTuple):
    """A figure that differs: its place in the file, what it is, and both figures."""

    place: str
    what: str
    file: Decimal
    ledger: Decimal

    def __str__(self) -> str:
        """Return it as text for people."""
        held = viet(self.ledger)
        return f"{self.place}: {self.what}: tệp ghi {viet(self.file)}, sổ cái có {held}"


class ComparedFigures(NamedTuple):
    """How many figures are equal, which differ, and how many the ledger lacks so far.

    `strangers` are rows that name no unit of the cluster.
    """

    equal: int
    missing: int
    differences: tuple[FigureDifference, ...]
    strangers: tuple[str, ...]

    def words(self) -> str:
        """Return the result as the command line prints it."""
        differing = f"{len(self.differences)} số lệch với sổ cái"
        lines = [f"{self.equal} số khớp, {differing}, {self.missing} số sổ cái chưa có."]
        lines += map(str, self.differences)
        if self.strangers:
            lines.append(f"Không rõ là đơn vị nào của cụm, khối: {', '.join(self.strangers)}.")
        return "\n".join(lines)


def compare_summary(
    ledger: Ledger,
    season: str,
    cluster: str,
    file: str,
    raw: bytes,
    answers: Answers = NOTHING_ANSWERED,
) -> ComparedFigures:
    """Compare the sums in a summary with those of the cluster's scorecards.

    Invalid: the file is no summary. Unknown: there is no such season or cluster.
    """
    figures = read_summary(open_sheets(file, raw), answers)
    if figures is None:
        raise Invalid(f"{file} không phải là bảng tổng hợp điểm, mỗi dòng một đơn vị")
    places = {row.unit: row for row in standings(ledger, season, cluster).rows}
    names = {unit: row.name for unit, row in places.items()}
    cards = {unit: _card(ledger, season, unit) for unit in places}
    equal = missing = 0
    differences: list[FigureDifference] = []
    strangers: dict[str, None] = {}
    for figure in figures:
        unit = unit_named(figure.unit, names)
        if unit is None:
            strangers[figure.unit] = None
            continue
        held = _held(figure, places[unit], cards[unit])
        if held is None:
            missing += 1
        elif held == figure.points:
            equal += 1
        else:
            layer = LAYERS[figure.layer][1] if figure.layer else "tổng điểm"
            what = ", ".join(filter(None, (figure.unit, figure.group, layer)))
            differences.append(FigureDifference(figure.place, what, figure.points, held))
    return ComparedFigures(equal, missing, tuple(differences), tuple(strangers))


def _card(ledger: Ledger, season: str, unit: str) -> ScorecardView | None:
    try:
        return scorecard(ledger, season, unit)
    except Unknown:
        return None


def _held(figure: SummaryFigure, place: Standing, card: ScorecardView | None) -> Decimal | None:
    """Return the ledger's sum for a figure; None if there is none yet."""
    if card is None:
        return None
    if not figure.group:
        return getattr(card.totals, figure.layer) if figure.layer else place.figure
    top = _group(figure.group, card)
    if top is None or figure.layer is None:
        return None
    parents = {line.criterion: line.parent for line in card.lines}
    below = [
        getattr(line, figure.layer)
        for line in card.lines
        if not line.heading and _is_within(line.criterion, top, parents)
    ]
    return None if not below or None in below else sum(below, Decimal("0.00"))


def _group(heading: str, card: ScorecardView) -> str | None:
    """Return the criterion that a heading such as «I. Kinh tế - xã hội (600 điểm)» names."""
    number = heading.partition(".")[0].strip()
    tops: list[LineView] = [line for line in card.lines if line.parent is None]
    by_name = [line.criterion for line in tops if plain(line.name) == plain(heading)]
    return next((line.criterion for line in tops if line.criterion == number), None) or next(
        iter(by_name), None
    )


def _is_within(code: str, top: str, parents: Mapping[str, str | None]) -> bool:
    found: str | None = code
    while found and found != top:
        found = parents.get(found)
    return found == top
