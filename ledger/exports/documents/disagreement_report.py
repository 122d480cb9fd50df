"""The report (báo cáo) that asks the council to decide what a cluster could not agree on."""

from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
)
from ledger.exports.documents.scores import ClusterNames, most, papers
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
        f"Ngày {viet_day(said.event.on)}: {shortened(said.event.says, sheet, names)}"
        f"{names.attributed(said.event)}"
        for side in sheet.sides
        for said in side.statements
        if not said.event.topic.startswith("scorecard.")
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
            Paragraph(matter(sheet, names)),
            Heading("2. Quan điểm của các bên"),
            sides(sheet, names),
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


def matter(sheet: HearingSheet, names: ClusterNames, *, introduced: bool = False) -> str:
    """Return what the disagreement is about, in a sentence or two.

    `introduced`: the paper has just named who raised it. A claim on that unit's own points is then
    given by its figures alone; any other matter with its fact and the unit's own words.
    """
    row, line = sheet.matter, sheet.line
    said = sentence(names.within(sheet.matter.led(row.says)))
    if introduced and row.kind == "RANKING":
        said = _ranking(sheet, names)
    if row.level:
        said += f" Mức được suy tôn: {names.rules.award_name(row.level)}."
    if introduced and sheet.fact:
        how = "đề nghị xem xét lại" if row.unit == row.raised_by else "nêu"
        said += f" Việc được {how}: {sentence(names.within(sheet.fact.says))}"
    if introduced and row.kind != "SCORE" and sheet.request:
        said += f" Đơn vị nêu: «{sheet.request.rstrip('. ')}»."
    if line is None:
        return said
    who = "đơn vị" if row.unit == row.raised_by else names.within(row.raised_by)
    claimed = f"; {who} đề nghị {viet(row.claimed)}" if row.claimed is not None else ""
    reviewed = "" if row.figure is None else f"; {names.kind} chấm {viet(row.figure)}"
    is_total = line.criterion == TOTAL_LINE
    title = "Tổng điểm" if is_total else f"Tiêu chí {line.criterion} «{line.name}»"
    figures = (
        f"{title}: tối đa {most(line)} điểm; "
        f"{names.first_scored} {viet(line.own)}{reviewed}{claimed}."
    )
    if row.changed_to is not None:
        when = "nay" if row.is_unresolved else "đến khi giải quyết"
        figures += f" Điểm này đã đổi từ khi nêu ý kiến, {when} là {viet(row.changed_to)}."
    return figures if introduced and claimed and row.unit == row.raised_by else f"{said} {figures}"


def _ranking(sheet: HearingSheet, known: ClusterNames) -> str:
    """Return whose rank is disputed; of a tie, its units and the total that they share."""
    units = sorted(sheet.tied) or [sheet.matter.unit or sheet.matter.raised_by]
    names = ", ".join(known.names.get(unit, unit) for unit in units)
    if not sheet.tied:
        return f"Xếp hạng của {names}." if sheet.matter.unit else "Xếp hạng của các đơn vị."
    totals = {peer.points for peer in sheet.standings if peer.unit in sheet.tied}
    alike = f"cùng có {viet(totals.pop())} điểm" if len(totals) == 1 else "ngang nhau"
    return f"Thứ tự giữa các đơn vị {alike}: {names}."


def orders(sheet: HearingSheet, names: ClusterNames) -> list[str]:
    """Return a sentence for each tie that the decision broke."""
    return [
        f"Thứ tự xét {names.rules.award_name(level)}: "
        f"{', '.join(names.names.get(unit, unit) for unit in units)}."
        for level, units in sheet.orders.items()
    ]


def sides(sheet: HearingSheet, known: ClusterNames, size: float = 12) -> PrintedTable:
    """Return the sides next to each other: the figure, the reasons, the documents."""
    points = [
        next((s.points for s in reversed(side.statements) if s.points is not None), None)
        for side in sheet.sides
    ]
    reasons = [
        "\n".join(
            f"{sentence(s.says)}{known.attributed(s.event)}" for s in side.statements if s.says
        )
        for side in sheet.sides
    ]
    documents = [papers([p.document for p in side.papers]) for side in sheet.sides]
    names = [Cell(side_named(side, known), "center", bold=True) for side in sheet.sides]
    rows = [
        PrintedRow(
            (Cell("Mức điểm", bold=True), *(Cell(viet(p), "center", bold=True) for p in points))
        ),
        PrintedRow((Cell("Lý do", bold=True), *map(Cell, reasons))),
        PrintedRow((Cell("Tài liệu", bold=True), *map(Cell, documents))),
    ]
    return PrintedTable(
        widths=(26, *[None] * len(sheet.sides)),
        head=(PrintedRow((Cell(), *names)),),
        rows=tuple(rows if any(p is not None for p in points) else rows[1:]),
        size=size,
    )


def side_named(side: SideView, names: ClusterNames) -> str:
    """Return what a side is called: the unit by its name, others by what they do here."""
    return names.names.get(side.body, side.body) if side.role == "MEMBER" else side.role_name


def shortened(says: str, sheet: HearingSheet, names: ClusterNames) -> str:
    """Return the sentence of an event on the disagreement, without saying again what that is."""
    return sentence(names.within(says.replace(sheet.matter.says, "ý kiến này")))
