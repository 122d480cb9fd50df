"""The briefing page (phiếu hồ sơ giải quyết) from which a council member votes on a dispute.

It shows what is disputed (the "matter"), each side's position, what each possible decision
would change, and a blank ballot. `sheet` is the query result for the disagreement, and
`file` is the record that was sealed when it was reported to the council. `says` is a Vietnamese
sentence, and `names.within` replaces the codes of units in one with their names.
"""

from collections.abc import Sequence

from ledger.exports.documents.disagreement_report import (
    describe_matter,
    short_sentence,
    side_label,
    sides_table,
    tie_break_sentences,
)
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    BlankBallot,
    Cell,
    Heading,
    Notes,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.exports.documents.scores import ClusterNames
from ledger.kernel.values import viet, viet_day
from ledger.questions.answer import EventTold
from ledger.questions.disagreements.dispute import HearingFileTold
from ledger.questions.disagreements.dispute_options import FigureOption
from ledger.questions.disagreements.hearing_sheet import HearingSheet
from ledger.questions.disagreements.stake_words import stake_answer, stake_question
from ledger.questions.plain_words import reword_plainly, sentence


def hearing_paper(
    sheet: HearingSheet, file: HearingFileTold, names: ClusterNames, letter: Letterhead
) -> PrintedPaper:
    """Return the page on which a member of the council decides a disagreement (A.I.3).

    Once the disagreement is resolved, the page has no ballot and shows any decision.
    """
    options = [option for option in sheet.consequences.options if option.refused is None]
    parts: list[Part] = [
        Heading("Nội dung"),
        Notes((describe_matter(sheet, names), *_background_lines(sheet, names))),
        *_stake_section(sheet, names),
        *_if_upheld_section(sheet, names),
        *_earlier_hearings(sheet, names),
        Heading("Quan điểm của các bên"),
        sides_table(sheet, names, size=11),
    ]
    if (steps := _steps_table(sheet, names)).rows:
        parts += [Heading("Điểm đi qua các bước"), steps]
    if vote := sheet.ballot:
        result = f"; {vote.result}" if vote.result else ""
        count = f"Ngày {viet_day(vote.on)}: {vote.ballot.words()}{result}."
        parts += [
            Heading("Hội đồng đã biểu quyết"),
            Notes((count, *(f"{note}." for note in vote.notes))),
        ]
    if sheet.decision:
        parts += [Heading("Hội đồng đã quyết định"), _decision_notes(sheet, sheet.decision, names)]
    elif options and sheet.matter.is_unresolved:
        parts += [Heading("Nếu Hội đồng quyết định"), _options_table(options, names)]
        if sheet.consequences.counted:
            parts.append(Notes(("Đã tính cả điểm Hội đồng vừa biểu quyết ở các ý kiến khác.",)))
    if debts := [
        sentence(names.within(f"{debt.says}: {debt.waiting_text}")) for debt in sheet.owed
    ]:
        parts += [Heading("Việc chưa xong"), Notes((*debts,))]
    procedure = file.file.procedure if file.file else None
    findings = procedure.findings if procedure else ()
    if findings:
        remarks = tuple(f"- {sentence(names.within(finding.says))}" for finding in findings)
        parts += [Heading(f"Trình tự tại {names.kind}: điều cần lưu ý"), Notes(remarks)]
    if sheet.matter.is_unresolved:
        parts.append(_blank_ballot(options))
    if file.sha256:
        parts.append(Notes((f"Mã kiểm của hồ sơ đã chốt: {file.sha256}",)))
    return letter.paper(
        layout="form",
        title="Phiếu hồ sơ giải quyết ý kiến khác nhau",
        under=(f"Số {sheet.dispute}, {letter.year}",),
        parts=parts,
    )


def _blank_ballot(options: Sequence[FigureOption]) -> BlankBallot:
    """Return a ballot on the possible scores or, if there are none, for or against the unit."""
    choices = ["Đồng ý với đơn vị", "Không đồng ý với đơn vị"]
    if options:
        choices = [f"Tính {viet(option.points)} điểm" for option in options]
        choices.append("Mức khác: ………… điểm")
    return BlankBallot(
        "Ý kiến của thành viên Hội đồng",
        "(đánh dấu một ô; thành viên vắng mặt gửi phiếu bằng văn bản)",
        (*choices, "Trả lại để làm rõ", "Không có ý kiến"),
    )


def _decision_notes(sheet: HearingSheet, decision: EventTold, names: ClusterNames) -> Notes:
    """Return the council's decision, the other points that it set, and its further effects."""
    summary = f"{_decision_sentence(sheet, decision, names)}{names.attribution_of(decision)}"
    other_points = (
        f"{reword_plainly(f'Tiêu chí {effect.criterion}')} của "
        f"{names.names.get(effect.unit, effect.unit)}: {viet(effect.after)} điểm."
        for effect in sheet.other_effects
    )
    actions = sheet.ruling.does if sheet.ruling else ()
    action_lines = (
        sentence(names.within(sheet.matter.with_leader_titles(says))) for says in actions
    )
    return Notes((summary, *other_points, *tie_break_sentences(sheet, names), *action_lines))


def _options_table(options: Sequence[FigureOption], names: ClusterNames) -> PrintedTable:
    """Return the total, rank and award that follow from each score that the council may set."""
    awards: dict[str, str] = {award.code: award.name for award in names.rules.awards}
    return PrintedTable(
        widths=(None, 17, 22, 19, 66),
        head=header_row("Mức điểm", "Điểm", "Tổng điểm", "Xếp hạng", "Có thể đề nghị"),
        rows=tuple(
            PrintedRow(
                (
                    Cell("; ".join(option.why).capitalize()),
                    Cell(viet(option.points), "right", bold=True),
                    Cell(viet(option.total), "right"),
                    Cell(str(option.rank or "—"), "center"),
                    Cell(awards.get(option.award or "", names.within(option.says))),
                )
            )
            for option in options
        ),
        size=11,
    )


def _background_lines(sheet: HearingSheet, names: ClusterNames) -> list[str]:
    """Return background lines: the disputed fact or ranks, awards in progress, and obstacles."""
    hindering = () if sheet.consequences.options else sheet.consequences.hindrances
    lines = [sheet.fact.says] if sheet.fact else []
    if ranks := [f"thứ {p.rank}: {p.unit}, {viet(p.points)} điểm" for p in sheet.standings]:
        lines.append(f"Xếp hạng hiện nay, {'; '.join(ranks)}")
    if sheet.partly_scored:
        lines.append(sheet.provisional_note)
    lines += (says for step in sheet.restated for says in step.sentences)
    for unit, step in sheet.under_way.items():
        lines.append(f"{unit} đã được {step.verb} {names.rules.award_name(step.level)}")
    for finding in hindering:
        clause = names.rules.cite(finding.clause) if finding.clause else None
        lines.append(f"{finding.says} ({clause})" if clause else finding.says)
    return [sentence(names.within(says)) for says in lines]


def _stake_section(sheet: HearingSheet, names: ClusterNames) -> list[Part]:
    """Return who would get which award at each possible score, and other pending claims."""
    stake, question = sheet.stake, stake_question(sheet)
    lines = [stake_answer(sheet)]
    for scenario in stake.distinct_suppositions if question else ():
        bands = (f"- {band.label.capitalize()}: {band.says}." for band in scenario.bands)
        lines += [scenario.says and f"{scenario.says}:", *bands]
    claims = (
        f"{claim.unit or claim.raised_by} "
        f"({'không nêu điểm' if claim.best is None else reword_plainly(claim.criterion or '')})"
        for claim in stake.claims
    )
    lines += [f"Ý kiến khác đang chờ: {'; '.join(claims)}."] if stake.claims else []
    notes = Notes(tuple(names.within(says) for says in lines if says))
    return [Heading(names.within(question or "Kết quả xét")), notes] if any(lines) else []


def _if_upheld_section(sheet: HearingSheet, names: ClusterNames) -> list[Part]:
    """Return a section on what would follow if the open disagreement were upheld."""
    ruling = sheet.ruling if sheet.matter.is_unresolved else None
    lines = tuple(
        sentence(names.within(sheet.matter.with_leader_titles(says)))
        for says in (ruling.orders if ruling else ())
    )
    return [Heading(sheet.ruling_caption), Notes(lines)] if lines else []


def _earlier_hearings(sheet: HearingSheet, names: ClusterNames) -> list[Part]:
    """Return the disagreement's earlier history: reports, endings, reopenings and returns."""
    lines = tuple(
        f"Ngày {viet_day(event.on)}: "
        f"{short_sentence(event.says, sheet, names)}{names.attribution_of(event)}"
        + (f" {sentence(event.reason)}" if event.reason else "")
        + "".join(f" Kèm: {d.printed}." for d in event.documents if d.printed not in event.says)
        for event in sheet.earlier_course
    )
    return [Heading("Các lần xét"), Notes(lines)] if lines else []


def _decision_sentence(sheet: HearingSheet, decision: EventTold, names: ClusterNames) -> str:
    """Return what the council decided, when, on which document and why."""
    points = sheet.matter.decided
    result = f"tính {viet(points)} điểm" if points is not None else sheet.matter.outcome_says or ""
    papers = "; ".join(document.printed for document in decision.documents)
    result += f", theo {papers}" if papers else ""
    says = f"Ngày {viet_day(decision.on)}: {result}{names.within(sheet.matter.declined_suffix)}."
    return f"{says} {sentence(decision.reason)}" if decision.reason else says


def _steps_table(sheet: HearingSheet, names: ClusterNames) -> PrintedTable:
    """Return each event by which a side set the figure or asked for another, in order."""
    statements = sorted(
        (
            (side, statement)
            for side in sheet.sides
            for statement in side.statements
            if statement.points is not None
        ),
        key=lambda pair: pair[1].event.order,
    )
    return PrintedTable(
        widths=(22, 38, 15, None),
        head=header_row("Ngày", "Bên", "Điểm", "Nội dung"),
        rows=tuple(
            PrintedRow(
                (
                    Cell(viet_day(statement.event.on), "center"),
                    Cell(f"{side_label(side, names)}{names.attribution_of(statement.event)}"),
                    Cell(viet(statement.points), "right"),
                    Cell(short_sentence(statement.event.says, sheet, names)),
                )
            )
            for side, statement in statements
        ),
        size=11,
    )
