"""The report (báo cáo) that asks the council to decide what a cluster could not agree on.

It is built from the `HearingSheet`, the query result for one disagreement, whose `matter` is what
is disputed. `names.within` replaces the codes in a text by names, and `names.kind` is the word for
the cluster. Other documents on disagreements reuse the helpers here.
"""

from decimal import Decimal

from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
)
from ledger.exports.documents.scores import ClusterNames, document_names, max_points_text
from ledger.kernel.values import viet, viet_day
from ledger.questions.disagreements.hearing_sheet import HearingSheet, SideView
from ledger.questions.plain_words import sentence
from ledger.rulebook.total_line import TOTAL_LINE


def disagreement_report(
    sheet: HearingSheet, names: ClusterNames, letter: Letterhead
) -> PrintedPaper:
    """Return the report on a disagreement (A.I.3)."""
    row = sheet.matter
    course = [
        f"Ngày {viet_day(statement.event.on)}: {short_sentence(statement.event.says, sheet, names)}"
        f"{names.attribution_of(statement.event)}"
        for side in sheet.sides
        for statement in side.statements
        if not statement.event.topic.startswith("scorecard.")
    ]
    unit = names.names.get(row.raised_by, row.raised_by)
    return letter.paper(
        title="Báo cáo",
        about=f"Ý kiến khác nhau chưa được thống nhất trong {names.kind}, {letter.year}",
        to=(f"{names.council} (qua {names.standing_body})",),
        parts=(
            Paragraph(
                f"{row.head} báo cáo {names.council} quyết định nội dung mà các đơn vị thành viên "
                "chưa thống nhất được:"
            ),
            Heading("1. Nội dung có ý kiến khác nhau"),
            Paragraph(describe_matter(sheet, names)),
            Heading("2. Quan điểm của các bên"),
            sides_table(sheet, names),
            Heading(f"3. Việc xem xét trong {names.kind}"),
            *map(Paragraph, course),
            Heading("4. Đề nghị"),
            letter.closing(
                f"Đề nghị {names.council} xem xét, quyết định. {row.head} sẽ thông báo quyết định "
                "tới các đơn vị thành viên",
                ("Như trên", unit),
            ),
        ),
    )


def describe_matter(sheet: HearingSheet, names: ClusterNames, *, introduced: bool = False) -> str:
    """Describe what the disagreement is about, in a sentence or two.

    Set `introduced` if the document has just named the unit that raised it. A claim on that
    unit's own points is then reduced to the points. Other kinds of dispute also quote the
    disputed fact and the unit's request.
    """
    row, line = sheet.matter, sheet.line
    text = sentence(names.within(sheet.matter.with_leader_titles(row.says)))
    if introduced and row.kind == "RANKING":
        text = _ranking(sheet, names)
    if row.level:
        text += f" Mức được suy tôn: {names.rules.award_name(row.level)}."
    if introduced and sheet.fact:
        verb = "đề nghị xem xét lại" if row.unit == row.raised_by else "nêu"
        text += f" Việc được {verb}: {sentence(names.within(sheet.fact.says))}"
    if introduced and row.kind != "SCORE" and sheet.request:
        text += f" Đơn vị nêu: «{sheet.request.rstrip('. ')}»."
    if line is None:
        return text
    claimant = "đơn vị" if row.unit == row.raised_by else names.within(row.raised_by)
    claim = f"; {claimant} đề nghị {viet(row.claimed)}" if row.claimed is not None else ""
    review = "" if row.figure is None else f"; {names.kind} chấm {viet(row.figure)}"
    is_total = line.criterion == TOTAL_LINE
    title = "Tổng điểm" if is_total else f"Tiêu chí {line.criterion} «{line.name}»"
    figures = (
        f"{title}: tối đa {max_points_text(line)} điểm; "
        f"{names.first_points_label} {viet(line.own)}{review}{claim}."
    )
    if row.changed_to is not None:
        when = "nay" if row.is_unresolved else "đến khi giải quyết"
        figures += f" Điểm này đã đổi từ khi nêu ý kiến, {when} là {viet(row.changed_to)}."
    return figures if introduced and claim and row.unit == row.raised_by else f"{text} {figures}"


def _ranking(sheet: HearingSheet, names: ClusterNames) -> str:
    """Return a sentence on whose rank is disputed; for a tie, the units and their common total."""
    units = sorted(sheet.tied) or [sheet.matter.unit or sheet.matter.raised_by]
    unit_names = ", ".join(names.names.get(unit, unit) for unit in units)
    if not sheet.tied:
        return f"Xếp hạng của {unit_names}." if sheet.matter.unit else "Xếp hạng của các đơn vị."
    totals = {peer.points for peer in sheet.standings if peer.unit in sheet.tied}
    tie = f"cùng có {viet(totals.pop())} điểm" if len(totals) == 1 else "ngang nhau"
    return f"Thứ tự giữa các đơn vị {tie}: {unit_names}."


def tie_break_sentences(sheet: HearingSheet, names: ClusterNames) -> list[str]:
    """Return a sentence for each tie that the decision broke."""
    return [
        f"Thứ tự xét {names.rules.award_name(level)}: "
        f"{', '.join(names.names.get(unit, unit) for unit in units)}."
        for level, units in sheet.orders.items()
    ]


def sides_table(sheet: HearingSheet, names: ClusterNames, size: float = 12) -> PrintedTable:
    """Return the sides next to each other: the figure, the reasons, the documents."""
    points = [_last_points(side) for side in sheet.sides]
    reasons = [
        "\n".join(
            f"{sentence(statement.says)}{names.attribution_of(statement.event)}"
            for statement in side.statements
            if statement.says
        )
        for side in sheet.sides
    ]
    documents = [document_names([p.document for p in side.papers]) for side in sheet.sides]
    headings = [Cell(side_label(side, names), "center", bold=True) for side in sheet.sides]
    rows = [
        PrintedRow(
            (Cell("Mức điểm", bold=True), *(Cell(viet(p), "center", bold=True) for p in points))
        ),
        PrintedRow((Cell("Lý do", bold=True), *map(Cell, reasons))),
        PrintedRow((Cell("Tài liệu", bold=True), *map(Cell, documents))),
    ]
    return PrintedTable(
        widths=(26, *[None] * len(sheet.sides)),
        head=(PrintedRow((Cell(), *headings)),),
        rows=tuple(rows if any(p is not None for p in points) else rows[1:]),
        size=size,
    )


def _last_points(side: SideView) -> Decimal | None:
    points = (statement.points for statement in reversed(side.statements))
    return next((figure for figure in points if figure is not None), None)


def side_label(side: SideView, names: ClusterNames) -> str:
    """Return the label of a party: a member unit's name, or else the party's role."""
    return names.names.get(side.body, side.body) if side.role == "MEMBER" else side.role_name


def short_sentence(says: str, sheet: HearingSheet, names: ClusterNames) -> str:
    """Return an event's sentence with «ý kiến này» in place of the disagreement's description."""
    return sentence(names.within(says.replace(sheet.matter.says, "ý kiến này")))
