"""Printed score sheets: a unit's self-assessment (phiếu tự chấm điểm), and its full scorecard.

A "layer" is the points at one stage of scoring: self-score, review, agreed, or council.
The full sheet has a column for each. A "line" is one criterion, or a heading above several.
"""

from collections.abc import Collection, Mapping, Sequence
from decimal import Decimal

from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Notes,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    Signature,
    Signatures,
    header_row,
)
from ledger.exports.documents.scores import (
    ClusterNames,
    change_notes,
    changing_steps,
    document_names,
    heading_sums,
    layers_reached,
    max_points_text,
    remainder_notes,
)
from ledger.kernel.actors import Role
from ledger.kernel.values import viet, viet_whole
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.organising.directory import short_name
from ledger.questions.scoring.explanation import (
    Explanation,
    LineExplained,
    commonly_cited_documents,
)
from ledger.rulebook.steps import layers_under, with_last_layer
from ledger.rulebook.total_line import code_prefix

LAYERS: Mapping[str, str] = {
    "SELF": "Tự chấm", "REVIEW": "{} chấm", "AGREED": "Thống nhất", "COUNCIL": "Hội đồng",
}  # fmt: skip
"""What the columns of the layers are called; `{}` is «Cụm», «Khối» or «Thường trực»."""


def self_score(card: Explanation, names: ClusterNames, letter: Letterhead) -> PrintedPaper:
    """Return the sheet on which a unit signs for its self-assessed points (B.II.1)."""
    common = commonly_cited_documents(card.lines)
    rows = []
    for line in (line for line in card.lines if not line.rest_of):
        if line.heading:
            rows.append(_heading_row(card, line, ("SELF",), also=1))
            continue
        documents = [document for document in line.papers if document not in common]
        grounds = "; ".join(filter(None, (document_names(documents), line.note)))
        figure = Cell(viet(line.own), "right")
        rows.append(PrintedRow((*_criterion_cells(line), figure, Cell(grounds))))
    table = PrintedTable(
        widths=(12, None, 15, 18, 56),
        head=header_row("Mục", "Tiêu chí", "Điểm tối đa", "Điểm tự chấm", "Tài liệu, ghi chú"),
        rows=(*rows, *_total_rows(card, ("SELF",), also=1)),
        size=11,
    )
    notes = (f"Tài liệu chung: {document_names(common)}.",) if common else ()
    return _sheet("Phiếu tự chấm điểm thi đua", card, names, letter, table, notes)


def score_sheet(card: Explanation, names: ClusterNames, letter: Letterhead) -> PrintedPaper:
    """Return the sheet with every figure, who changed it, and why (B.II.3)."""
    headings = layer_headings([card], names)
    layers = tuple(headings)
    rows = []
    for line in card.lines:
        if line.heading:
            rows.append(_heading_row(card, line, layers))
            continue
        figures = [getattr(line, LAYER_FIELDS[layer]) for layer in layers]
        cells = (*_criterion_cells(line), *in_bold_where_changed(figures))
        rows.append(
            PrintedRow(cells, under=(*change_notes(line, names), *remainder_notes(card, line)))
        )
    top = [Cell(name, "center", bold=True, down=2) for name in ("Mục", "Tiêu chí", "Điểm tối đa")]
    table = PrintedTable(
        widths=(12, None, 15, *[16] * len(layers)),
        head=(
            PrintedRow((*top, Cell("Điểm chấm", "center", bold=True, across=len(layers)))),
            PrintedRow(tuple(Cell(name, "center", bold=True) for name in headings.values())),
        ),
        rows=(*rows, *_total_rows(card, layers)),
        size=11,
    )
    notes = ["Số in đậm khác với cột đứng trước."]
    if any(line.rest_of for line in card.lines):
        notes.append(
            "Ở bước chỉ ghi điểm cả mục hoặc tổng điểm, điểm từng tiêu chí là số của bước trước, "
            "không do bước đó chấm."
        )
    leads = Signature((names.titles[Role.HEAD],), "(Ký, họ tên, đóng dấu)")
    council = Signature((names.standing_body,), "(Ký, họ tên, đóng dấu)")
    signs = (leads, council) if names.rules.scoring.review else (council,)
    return _sheet("Phiếu chấm điểm thi đua", card, names, letter, table, notes, signs=signs)


def layer_headings(cards: Collection[Explanation], names: ClusterNames) -> dict[str, str]:
    """Return the headings of the layers that the regulation has and some cards have reached."""
    scoring = names.rules.scoring
    reviewed = any(changing_steps(line, ["REVIEW"]) for card in cards for line in card.lines)
    exist = layers_under(scoring, has_review=reviewed)
    reviewer = names.kind if scoring.review else "Thường trực"
    layers = [layer for layer in layers_reached(cards) if layer in exist]
    return with_last_layer({layer: LAYERS[layer].format(reviewer) for layer in layers}, names.rules)


def in_bold_where_changed(figures: Sequence[Decimal | None]) -> list[Cell]:
    """Return figures as cells; bold is what differs from the one before it."""
    return [
        Cell(viet(now), "right", bold=before is not None and now is not None and now != before)
        for before, now in zip((None, *figures), figures, strict=False)
    ]


def _criterion_cells(line: LineExplained) -> tuple[Cell, ...]:
    return (
        Cell(code_prefix(line.criterion, ""), "center"),
        Cell(line.name),
        Cell(max_points_text(line), "right"),
    )


def _heading_row(
    card: Explanation, line: LineExplained, layers: Sequence[str], also: int = 0
) -> PrintedRow:
    """Return the row of a group of criteria with its sums, and `also` trailing empty cells."""
    figures = [
        Cell(viet(subtotal), "right", bold=True)
        for subtotal in heading_sums(card.lines, line.criterion, layers)
    ]
    begin = (
        Cell(line.criterion, "center", bold=True),
        Cell(line.name, bold=True),
        Cell(max_points_text(line), "right", bold=True),
    )
    return PrintedRow((*begin, *figures, *[Cell()] * also), group=True)


def _total_rows(card: Explanation, layers: Sequence[str], also: int = 0) -> list[PrintedRow]:
    """Return the total's row, preceded by the raw sum if the total was capped or rescaled."""
    rows = []
    for name, most_of_all, points in (
        ("Cộng các tiêu chí", "", card.sums or card.uncut),
        ("Tổng cộng", viet_whole(card.card_scale.total) if card.card_scale else "", card.totals),
    ):
        if points is not None:
            figures = [getattr(points, LAYER_FIELDS[layer]) for layer in layers]
            cells = [Cell(viet(figure), "right", bold=True) for figure in figures]
            begin = (
                Cell(name, "center", bold=True, across=2),
                Cell(most_of_all, "right", bold=True),
            )
            rows.append(PrintedRow((*begin, *cells, *[Cell()] * also)))
    return rows


def _sheet(
    title: str,
    card: Explanation,
    names: ClusterNames,
    letter: Letterhead,
    table: PrintedTable,
    notes: Sequence[str],
    signs: Sequence[Signature] = (),
) -> PrintedPaper:
    rescale_notes = (
        (f"Tổng cộng được quy đổi từ {viet(card.reach)} điểm áp dụng cho đơn vị.",)
        if card.reach
        else ()
    )
    limit_notes = tuple(f"{limit.says}." for limit in (card.parts, card.scale) if limit)
    lacking = (f"Chưa có điểm: {', '.join(card.lacking)}.",) if card.lacking else ()
    answers = letter.table_signatures()
    return letter.paper(
        layout="form",
        over=short_name(names.cluster),
        title=f"{title} {letter.year}",
        under=(f"Đơn vị: {names.names.get(card.unit, card.unit)}",),
        parts=(
            Notes(("Đơn vị tính: điểm",), italic=True, align="right"),
            table,
            Notes((*notes, *rescale_notes, *limit_notes, *lacking)),
            Signatures((*(answers[1:] if signs else answers), *signs)),
        ),
    )
