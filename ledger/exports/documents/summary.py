"""The summary (bảng tổng hợp): the points of all units of a cluster on one sheet, by rank.

Each column is split by "layer", the points at one stage of scoring: self-score, review,
agreed, or council. Every criterion counts in exactly one column, and a last column holds the
effect of caps and rescaling. So in each layer a row adds up to its total.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from ledger.aggregates.scorecard.stages import CardStage
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    WIDE_TEXT,
    Cell,
    Notes,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    Signatures,
)
from ledger.exports.documents.score_sheet import in_bold_where_changed, layer_headings
from ledger.exports.documents.scores import ClusterNames, ClusterScores, max_points_text
from ledger.kernel.values import viet, viet_day
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.scoring.explanation import Explanation
from ledger.questions.scoring.scorecard import LineTold
from ledger.questions.scoring.standings import Standing
from ledger.rulebook.scale import ZERO_POINTS
from ledger.rulebook.total_line import TOTAL_LINE

_MAX_LAYERS = 3
"""The most layers that are shown side by side."""
_NUMBER, _NAME, _TOTAL, _RANK, _RESULT = 8, 24, 11.0, 11, 28
"""Widths in millimetres: a row's number, a name at least, a total, a rank, a grade or an award."""
_WORD_WIDTH = 12.6
"""The width of the longest word in the title of a column."""
_SIZE = 9.0
_LAYER_ABBREVIATIONS = {"SELF": "TC", "REVIEW": "CC", "AGREED": "TN", "COUNCIL": "HĐ"}
_CLUSTER_LAYERS = ("REVIEW", "AGREED")
_BASE, _UNITEMISED, _LIMITS = "Điểm các tiêu chí", "Chưa chia theo tiêu chí", "Giới hạn, quy đổi"
_OUTSIDE_BASE = {"bonus": "Điểm thưởng", "penalty": "Điểm trừ"}
_TRAILING_COLUMNS = (_BASE, *_OUTSIDE_BASE.values(), _UNITEMISED, _LIMITS)
"""The columns that follow those of the groups."""


@dataclass
class SummaryColumn:
    """One component of the total, with its points by unit and layer.

    `criteria` are the groups or criteria that it represents, which may differ between units.
    """

    title: str
    criteria: list[LineTold] = field(default_factory=list)
    points: dict[tuple[str, str], Decimal] = field(default_factory=dict)

    def add(self, unit: str, layer: str, points: Decimal) -> None:
        """Count points in a unit's cell."""
        self.points[unit, layer] = self.points.get((unit, layer), ZERO_POINTS) + points

    @property
    def heading(self) -> str:
        """Return the title, above the maximum of its criteria."""
        return (
            f"{self.title}\n{'; '.join(dict.fromkeys(map(max_points_text, self.criteria)))}".strip()
        )

    def width(self, layers: int) -> float:
        """Return the width in millimetres of each subcolumn, given the number of layers."""
        figures = (_width(viet(points)) for points in (ZERO_POINTS, *self.points.values()))
        return max(*figures, _WORD_WIDTH / layers if self.title in _TRAILING_COLUMNS else 0)


def summary(scores: ClusterScores, letter: Letterhead) -> PrintedPaper:
    """Return a cluster's printable summary (clauses A.II.3 and C.2 of the regulation)."""
    rules, rows = scores.naming.rules, scores.standings.rows
    names = layer_headings(scores.cards.values(), scores.naming)
    results = {}
    if rules.grades:
        results["Xếp loại"] = [row.grade.says if row.grade else "" for row in rows]
    if any(row.granted for row in rows):
        results["Khen thưởng"] = ["; ".join(map(rules.award_name, row.granted)) for row in rows]
    columns, layers = _fit_to_page(scores, tuple(names), _RESULT * len(results))
    short = dict(_LAYER_ABBREVIATIONS)
    if not rules.scoring.review:  # the council's secretariat rescores, not the cluster
        short["REVIEW"] = "TT"
    if not rules.is_shipped:  # under an office's own regulation the last layer is "final points"
        short["COUNCIL"] = "SC"
    widths = _widths(columns, layers)
    titles = [*(column.heading for column in columns), f"Tổng điểm\n{scores.scale}"]
    head = (
        *(Cell(title, "center", bold=True, down=2) for title in ("STT", "Đơn vị")),
        *(Cell(title, "center", bold=True, across=len(layers)) for title in titles),
        *(Cell(title, "center", bold=True, down=2) for title in ("Xếp hạng", *results)),
    )
    layer_cells = tuple(Cell(short[layer], "center", bold=True) for _ in titles for layer in layers)
    body = tuple(
        PrintedRow(
            (
                Cell(str(index + 1), "center"),
                *_cells(scores, row, columns, layers),
                *(Cell(result[index]) for result in results.values()),
            )
        )
        for index, row in enumerate(rows)
    )
    legend = "; ".join(f"{short[layer]}: {names[layer]}" for layer in layers)
    notes = (f"{legend}. Số in đậm khác với cột đứng trước", *_notes(scores, columns, layers[-1]))
    return letter.paper(
        layout="wide",
        title=f"Bảng tổng hợp kết quả chấm điểm thi đua {letter.year}",
        parts=(
            Notes(("Đơn vị tính: điểm",), italic=True, align="right"),
            PrintedTable(
                widths=(_NUMBER, None, *widths, _RANK, *(_RESULT for _ in results)),
                head=(PrintedRow(head), PrintedRow(layer_cells)),
                rows=body,
                size=_SIZE,
            ),
            Notes(tuple(f"{note}." for note in notes if note)),
            Signatures(letter.table_signatures()),
        ),
    )


def no_score_reason(row: Standing, names: ClusterNames | None = None) -> str:
    """Return why a unit has no figures."""
    if names and not names.rules.scoring.self:
        return "chưa chấm điểm"
    if row.stage == CardStage.MISSING:
        return "không gửi điểm tự chấm"
    return "chưa gửi điểm tự chấm"


def departure_note(row: Standing) -> str:
    """Return what to say of a unit that left the cluster; empty if it did not."""
    return f"rời cụm, khối sau ngày {viet_day(row.left_on)}" if row.left_on else ""


def _cells(
    scores: ClusterScores, row: Standing, columns: Sequence[SummaryColumn], layers: Sequence[str]
) -> list[Cell]:
    """Return a unit's name, figures and rank."""
    card = scores.cards.get(row.unit)
    cells = [_name_cell(scores, row, layers)]
    if card is None:
        reason = no_score_reason(row, scores.naming)
        across = (len(columns) + 1) * len(layers) + 1  # all points, the totals and the rank
        return [*cells, Cell(reason, "center", italic=True, across=across)]
    for column in columns:
        cells += in_bold_where_changed([column.points.get((row.unit, layer)) for layer in layers])
    totals = [getattr(card.totals, _points_field(scores, card, layer)) for layer in layers]
    if columns:
        cells += [Cell(viet(total), "right", bold=True) for total in totals]
    else:
        cells += in_bold_where_changed(totals)
    return [*cells, Cell(str(row.rank or "—"), "center", bold=True)]


def _name_cell(scores: ClusterScores, row: Standing, layers: Sequence[str]) -> Cell:
    """Return a unit's name, with notes on its current total (`figure`), percentage and leaving."""
    share = "" if row.percent is None else f"{viet(row.percent)} % của {viet(row.out_of)} điểm"
    card = scores.cards.get(row.unit)
    shown_fields = [
        _points_field(scores, card, layer) if card else LAYER_FIELDS[layer] for layer in layers
    ]
    is_current_layer_shown = LAYER_FIELDS.get(row.layer or "") in shown_fields
    total = ""
    if row.figure is not None and row.lacking:  # some criteria are not scored in that layer yet
        total = f"tạm tính {viet(row.figure)} điểm"  # "provisionally"
    elif row.figure is not None and not is_current_layer_shown:
        total = f"đang có {viet(row.figure)} điểm"  # "currently has"
    notes = (f"({note})" for note in (total, share, departure_note(row)) if note)
    return Cell("\n".join((scores.unit_name(row.unit), *notes)))


def _notes(scores: ClusterScores, columns: Sequence[SummaryColumn], layer: str) -> Iterator[str]:
    """Yield the names of the columns, and why a row's figures are not plain sums of criteria."""
    legend = (f"{line.criterion}: {line.name}" for column in columns for line in column.criteria)
    yield "; ".join(dict.fromkeys(legend))
    yield scores.standings.compared or ""
    for unit, card in scores.cards.items():
        remarks = [*(card.parts.limits if card.parts else ())]
        if card.reach and card.card_scale:
            remarks.append(f"quy đổi từ {viet(card.reach)} về {viet(card.card_scale.total)} điểm")
        if remarks:
            yield f"{scores.unit_name(unit)}: {'; '.join(remarks)}"
    groups: set[str] = set()  # those with points that are not split by criterion
    for card in scores.cards.values():
        for line in card.lines:
            if line.rest_of and line.parent and getattr(line, _points_field(scores, card, layer)):
                groups.add(line.parent)
    if groups:
        codes = ", ".join(sorted(groups))
        yield f"Phần {_UNITEMISED.lower()} của nhóm {codes} đã tính trong điểm nhóm"
    if scores.standings.scale:
        yield scores.standings.scale.says


def _fit_to_page(
    scores: ClusterScores, layers: Sequence[str], results: int
) -> tuple[list[SummaryColumn], tuple[str, ...]]:
    """Return the columns and layers that fit when `results` millimetres are reserved.

    To save space it drops the middle layers, then the first, and finally merges the groups.
    """
    room = WIDE_TEXT - _NUMBER - _NAME - _RANK - results
    # Each choice is the first layer with the last `count` ones; finally the last layer alone.
    counts = range(min(_MAX_LAYERS, len(layers)) - 1, 0, -1)
    choices = [*((layers[0], *layers[-count:]) for count in counts), (layers[-1],)]
    has_groups = any(line.heading for card in scores.cards.values() for line in card.lines)
    for by_group in (True, False) if has_groups else (False,):
        for shown_layers in choices:
            columns = _columns(scores, shown_layers, by_group=by_group)
            if sum(_widths(columns, shown_layers)) <= room:
                return columns, shown_layers
    return columns, shown_layers  # nothing fits: take the last, narrowest attempt


def _columns(
    scores: ClusterScores, layers: Sequence[str], *, by_group: bool
) -> list[SummaryColumn]:
    """Return the parts of the totals; none if one column would only repeat the total."""
    columns: dict[str, SummaryColumn] = {}
    for unit, card in scores.cards.items():
        left_over = {
            layer: getattr(card.totals, _points_field(scores, card, layer)) for layer in layers
        }
        for line, top in _lines_with_top_group(card):
            title = _title(top if by_group else line, by_group=by_group)
            column = columns.setdefault(title, SummaryColumn(title))
            if title not in _TRAILING_COLUMNS:
                column.criteria.append(top)
            for layer in layers:
                points = getattr(line, _points_field(scores, card, layer))
                if points is not None and left_over[layer] is not None:
                    column.add(unit, layer, points)
                    left_over[layer] -= points
        for layer, points in left_over.items():
            if points is not None:
                columns.setdefault(_LIMITS, SummaryColumn(_LIMITS)).add(unit, layer, points)
    for title in (_UNITEMISED, _LIMITS):
        if title in columns and not any(columns[title].points.values()):
            del columns[title]
    groups = [column for column in columns.values() if column.criteria]
    others = [columns[title] for title in _TRAILING_COLUMNS if title in columns]
    return [] if [*columns] == [_BASE] else [*groups, *others]


def _lines_with_top_group(card: Explanation) -> Iterator[tuple[LineTold, LineTold]]:
    """Yield each line that has points with its outermost group, or with itself if it has none."""
    groups = {line.criterion: line for line in card.lines if line.heading}
    for line in card.lines:
        top = line
        while top.parent in groups:
            top = groups[top.parent]
        if not line.heading:
            yield line, top


def _title(line: LineTold, *, by_group: bool) -> str:
    """Return the title of the column in which a line or a group counts."""
    if line.heading:
        return line.criterion
    if line.criterion == TOTAL_LINE or not (line.max or line.parent):
        return _UNITEMISED
    return _OUTSIDE_BASE.get(line.type or "", line.criterion if by_group else _BASE)


def _points_field(scores: ClusterScores, card: Explanation, layer: str) -> str:
    """Return the name of the attribute that holds a card's points for a layer.

    Under an office's own regulation the last layer is labelled "final points". If the council
    changed nothing, those are the cluster's points.
    """
    if layer == "COUNCIL" and not scores.naming.rules.is_shipped and card.layer in _CLUSTER_LAYERS:
        return LAYER_FIELDS[card.layer]
    return LAYER_FIELDS[layer]


def _widths(columns: Sequence[SummaryColumn], layers: Sequence[str]) -> list[float]:
    """Return the widths of all figures of a row, with the totals."""
    widths = [*(column.width(len(layers)) for column in columns), _TOTAL]
    return [width for width in widths for _ in layers]


def _width(figure: str) -> float:
    """Estimate a number's printed width in millimetres, with padding; a digit is half an em."""
    ems = sum(0.25 if sign in ",." else 0.5 for sign in figure)
    millimetres_per_point, padding = 0.353, 1.65
    return round(ems * _SIZE * millimetres_per_point + padding, 2)
