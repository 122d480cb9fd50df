"""The summary (bảng tổng hợp): the figures of all units of a cluster on one sheet."""

from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.scorecard.stages import CardStage
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Notes,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    Signatures,
)
from ledger.exports.documents.score_sheet import in_bold_where_changed, layer_headings
from ledger.exports.documents.scores import ClusterNames, ClusterScores, most, sums
from ledger.kernel.values import viet, viet_day
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.scoring.standings import Standing

_STEPS = 3
"""So many layers fit beside each other."""
_WIDTH = 262
"""The width of the sheet within its margins, in millimetres."""
_NAME = 24
"""The least width for the names of units."""
_TOTAL = 11.0
"""The width of a total."""
_GRADE = 28
"""The width of a grade."""
_SIZE = 9.0
_SHORT = {"SELF": "TC", "REVIEW": "CC", "AGREED": "TN", "COUNCIL": "HĐ"}


class CriteriaHeading(NamedTuple):
    """A heading of the criteria, and the width that a figure below it needs, in millimetres."""

    code: str
    name: str
    most: str
    width: float


def summary(scores: ClusterScores, letter: Letterhead) -> PrintedPaper:
    """Return the summary of a cluster (A.II.3, C.2)."""
    groups = _groups(scores)
    names = layer_headings(scores.cards.values(), scores.places)
    graded = (_GRADE,) if scores.places.rules.grades else ()
    layers = _fitting(groups, tuple(names), sum(graded))
    short = _SHORT if scores.places.rules.scoring.review else _SHORT | {"REVIEW": "TT"}
    short = short if scores.places.rules.is_shipped else short | {"COUNCIL": "SC"}
    figures = [group.width for group in groups for _ in layers] + [_TOTAL] * len(layers)
    over = [
        Cell(f"{group.code}\n{group.most}", "center", bold=True, across=len(layers))
        for group in groups
    ]
    said = "; ".join(f"{short[layer]}: {names[layer]}" for layer in layers)
    headings = "; ".join(f"{group.code}: {group.name}" for group in groups)
    return letter.paper(
        layout="wide",
        title=f"Bảng tổng hợp kết quả chấm điểm thi đua {letter.year}",
        parts=(
            Notes(("Đơn vị tính: điểm",), italic=True, align="right"),
            PrintedTable(
                widths=(8, None, *figures, 11, *graded),
                head=(
                    PrintedRow(
                        (
                            Cell("STT", "center", bold=True, down=2),
                            Cell("Đơn vị", "center", bold=True, down=2),
                            *over,
                            Cell(
                                f"Tổng điểm\n{scores.scale}",
                                "center",
                                bold=True,
                                across=len(layers),
                            ),
                            Cell("Xếp hạng", "center", bold=True, down=2),
                            *(Cell("Xếp loại", "center", bold=True, down=2) for _ in graded),
                        )
                    ),
                    PrintedRow(
                        tuple(
                            Cell(short[layer], "center", bold=True)
                            for _ in range(len(groups) + 1)
                            for layer in layers
                        )
                    ),
                ),
                rows=tuple(
                    _row(scores, n, row, groups, layers)
                    for n, row in enumerate(scores.in_order(), start=1)
                ),
                size=_SIZE,
            ),
            Notes(
                (
                    f"{said}. Số in đậm khác với cột đứng trước.",
                    *((f"{headings}.",) if headings else ()),
                    *((f"{scores.standings.compared}.",) if scores.standings.compared else ()),
                    *(
                        f"{scores.unit(unit)}: {'; '.join(card.parts.limits)}."
                        for unit, card in scores.cards.items()
                        if card.parts and card.parts.limits
                    ),
                    *((f"{scores.standings.scale.says}.",) if scores.standings.scale else ()),
                )
            ),
            Signatures(letter.table_signatures()),
        ),
    )


def without_score(row: Standing, known: ClusterNames | None = None) -> str:
    """Return why a unit has no figures."""
    if known and not known.rules.scoring.self:
        return "chưa chấm điểm"
    if row.stage == CardStage.MISSING:
        return "không gửi điểm tự chấm"
    return "chưa gửi điểm tự chấm"


def left(row: Standing) -> str:
    """Return what to say of a unit that left the cluster; empty if it did not."""
    return f"rời cụm, khối sau ngày {viet_day(row.left_on)}" if row.left_on else ""


def _row(
    scores: ClusterScores,
    nth: int,
    row: Standing,
    groups: Sequence[CriteriaHeading],
    layers: Sequence[str],
) -> PrintedRow:
    share = "" if row.percent is None else f"{viet(row.percent)} % của {viet(row.out_of)} điểm"
    is_unseen = row.figure is not None and row.layer not in layers  # it is ranked by that
    total = f"đang có {viet(row.figure)} điểm" if is_unseen else ""
    notes = (f"({said})" for said in (total, share, left(row)) if said)
    name = "\n".join((scores.unit(row.unit), *notes))
    begin = (Cell(str(nth), "center"), Cell(name))
    columns = (len(groups) + 1) * len(layers) + 1
    grade = [Cell(row.grade.says if row.grade else "")] if scores.places.rules.grades else []
    card = scores.cards.get(row.unit)
    if card is None:
        why = without_score(row, scores.places)
        return PrintedRow((*begin, Cell(why, "center", italic=True, across=columns), *grade))
    cells = [
        cell
        for group in groups
        for cell in in_bold_where_changed(sums(card.lines, group.code, layers))
    ]
    totals = [getattr(card.totals, LAYER_FIELDS[layer]) for layer in layers]
    if groups:
        cells += [Cell(viet(total), "right", bold=True) for total in totals]
    else:
        cells += in_bold_where_changed(totals)
    return PrintedRow((*begin, *cells, Cell(str(row.rank or "—"), "center", bold=True), *grade))


def _groups(scores: ClusterScores) -> list[CriteriaHeading]:
    """Return the first headings of the criteria, in the order of the cards."""
    found: dict[str, CriteriaHeading] = {}
    for card in scores.cards.values():
        for line in card.lines:
            if line.heading and line.parent is None:
                figures = [*sums(card.lines, line.criterion, tuple(LAYER_FIELDS)), Decimal("0.00")]
                known = found.get(line.criterion)
                width = max([known.width if known else 0, *(_width(viet(one)) for one in figures)])
                found[line.criterion] = CriteriaHeading(
                    line.criterion, line.name, most(line), width
                )
    return list(found.values())


def _width(figure: str) -> float:
    """Return the width of a figure in a column: digits are half as wide as the letters are high."""
    ems = sum(0.25 if sign in ",." else 0.5 for sign in figure)
    return round(ems * _SIZE * 0.353 + 1.65, 2)


def _fitting(
    groups: Sequence[CriteriaHeading], layers: Sequence[str], also: int
) -> tuple[str, ...]:
    """Return the last layers for which there is room beside `also` mm, and the unit's own.

    With very many groups only the last one is left.
    """
    for count in range(min(_STEPS, len(layers)), 1, -1):
        needed = (sum(group.width for group in groups) + _TOTAL) * count
        if needed + 8 + 11 + _NAME + also <= _WIDTH:
            return (layers[0], *layers[-count + 1 :])
    return (layers[-1],)
