"""Commands that show a disagreement's rounds, and the hearing file on which the council decided.

The "matter" is what is disputed. The hearing file is the record that was sealed with a hash
when the disagreement was reported to the council.
"""

from collections.abc import Iterable, Iterator
from typing import Annotated

import typer

from ledger.aggregates.dispute import DisputeStage, HearingFile, ProcedureHeard, figures_in_words
from ledger.aggregates.dispute.terms import OUTCOMES, Kind
from ledger.cli.console import tr
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    criterion_code_text,
    day_text,
    join_parts,
    source_suffix,
)
from ledger.cli.opening import AsOf, Json, Season, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import All
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.code_names import names_of
from ledger.questions.disagreements.dispute import (
    DisputeTold,
    HearingFileTold,
    dispute,
    hearing_file,
)
from ledger.questions.disagreements.figures_by_date import RestatedStep
from ledger.questions.disagreements.rulings import RulingView, decided_ruling
from ledger.questions.working_year.finding_kinds import TITLES, kind_by_code
from ledger.rulebook.leadership import VIET_LEADS

Dispute = Annotated[str, typer.Argument(metavar="Ý_KIẾN", help="Mã ý kiến khác nhau.")]
app = typer.Typer()


@app.command("dispute")
def dispute_command(
    season: Season, dispute_code: Dispute, as_of: AsOf = None, valid_on: ValidOn = None,
    json: Json = False, whole: All = False,
) -> None:  # fmt: skip
    """Một ý kiến khác nhau qua từng vòng: các bên, biểu quyết, quyết định, thông báo."""
    with reading_ledger() as ledger:
        answer = dispute(
            ledger, season, dispute_code, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        AnswerFormatter.print_answer(ledger, answer, _dispute_lines, season, json=json, whole=whole)


def _dispute_lines(words: AnswerFormatter, answer: DisputeTold) -> Iterator[str]:
    """Yield a disagreement's ending, its matter and what it changed; with `--all`, its rounds."""
    ruling = decided_ruling(words.ledger, answer.season, answer.dispute, words.cut)
    yield from _ending_lines(words, answer, ruling)
    yield from _matter_lines(words, answer)
    yield from _restated_lines(answer.restated)
    if ruling:
        handed_over = {handover.says for handover in ruling.handovers}
        changes = (change for change in ruling.changes if change not in handed_over)
        for change in (*changes, *ruling.orders, *(request.says for request in ruling.follow_ups)):
            yield f"· {words.names.replace_codes(in_chosen_language(change))}."
    for round_ in answer.rounds if words.show_all else answer.rounds[-1:]:
        yield ""
        if words.show_all:
            stage = code_name(round_.stage, names_of(DisputeStage))
            yield join_parts(
                tr("Vòng {round}: {stage}", round=round_.round, stage=stage),
                round_.outcome
                and tr("kết quả: {outcome}", outcome=code_name(round_.outcome, OUTCOMES)),
            )
            for event in round_.events:
                yield from words.event_lines(event)
            if round_.told:
                yield tr("Đã thông báo tới: {units}", units=round_.told)
        elif answer.decision:
            yield from words.source_lines(answer.decision)
        for flaw in round_.flaws:
            yield tr("Thiếu sót về trình tự, không làm mất hiệu lực: {flaw}", flaw=flaw)
    yield "" if words.show_all else tr("Xem từng bước: thêm --all.")
    yield from words.footer_lines()


def _ending_lines(
    words: AnswerFormatter, answer: DisputeTold, ruling: RulingView | None
) -> Iterator[str]:
    """Yield how a disagreement ended or where it stands, and each award that changed hands."""
    if ruling is None:
        ending = tr("Giai đoạn: {stage}", stage=code_name(answer.stage, names_of(DisputeStage)))
    elif ruling.is_partial:
        ending = tr("Hội đồng chấp nhận một phần ý kiến")
    elif ruling.outcome == "ACCEPTED":
        ending = tr("Hội đồng chấp nhận ý kiến")
    elif ruling.outcome == "STANDS":
        ending = tr("Hội đồng không chấp nhận ý kiến")
    elif ruling.is_order:
        ending = tr("Hội đồng xếp thứ tự các đơn vị ngang nhau")
    else:
        ending = tr("Hội đồng quyết định khác với ý kiến các bên")
    if answer.figure is not None and answer.points not in {None, answer.figure}:
        ending += tr("; điểm từ {before} thành {after}", before=answer.figure, after=answer.points)
    refusal = answer.declined and words.names.replace_codes(in_chosen_language(answer.declined))
    yield join_parts(ending, refusal, between=", ") + "."
    for handover in ruling.handovers if ruling else ():
        sides = {
            tr("xét cho"): handover.gained_by,
            tr("chưa phân định giữa"): handover.tied,
            tr("không còn xét cho"): handover.lost_by,
        }
        moves = (
            f"{verb} {', '.join(map(words.name, units))}" for verb, units in sides.items() if units
        )
        award = words.award_name(handover.level)
        yield tr("Theo thứ hạng, {award}: {moves}.", award=award, moves=join_parts(*moves))


def _matter_lines(words: AnswerFormatter, answer: DisputeTold) -> Iterator[str]:
    """Yield who disagrees about what, and the points at stake."""
    matter = answer.matter
    role = matter.role and code_name(matter.role, VIET_LEADS)
    yield f"{answer.dispute}: " + join_parts(
        tr(
            "{unit} có ý kiến khác; về: {kind}",
            unit=words.name(matter.raised_by), kind=code_name(matter.kind, names_of(Kind)),
        ),
        matter.criterion
        and tr("tiêu chí {criterion}", criterion=criterion_code_text(matter.criterion)),
        matter.level and words.award_name(matter.level),
        role and tr("làm {role} năm {season}", role=role, season=matter.for_season),
        matter.unit and tr("của {unit}", unit=words.name(matter.unit)),
        matter.instead and tr("đề nghị chọn {unit}", unit=words.name(matter.instead)),
        between=", ",
    )  # fmt: skip
    is_open = answer.stage in {"RAISED", "ESCALATED"}
    if figures := join_parts(
        answer.figure is not None and tr("{points} khi nêu ý kiến", points=answer.figure),
        answer.claimed is not None and tr("{points} theo đề nghị", points=answer.claimed),
        answer.points is not None
        and tr("{points} hiện nay" if is_open else "{points} sau cùng", points=answer.points),
        between=", ",
    ):
        yield tr("Số điểm: {figures}", figures=figures)


def _restated_lines(steps: Iterable[RestatedStep]) -> Iterator[str]:
    """Yield the points as first recorded and by date, and the entries that made them differ."""
    return (f"{in_chosen_language(says)}." for step in steps for says in step.sentences)


@app.command("hearing-file")
def hearing_file_command(
    season: Season,
    dispute_code: Dispute,
    round_: Annotated[int | None, typer.Option("--round", min=1, help="Vòng nào.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Hồ sơ giải quyết ý kiến khác nhau, như khi báo cáo Hội đồng, và đối chiếu mã kiểm."""
    with reading_ledger() as ledger:
        answer = hearing_file(
            ledger,
            season,
            dispute_code,
            round_,
            as_of=parse_as_of(as_of),
            valid_on=option_date(valid_on),
        )
        AnswerFormatter.print_answer(
            ledger, answer, _hearing_file_lines, season, json=json, whole=whole
        )


def _hearing_file_lines(words: AnswerFormatter, answer: HearingFileTold) -> Iterator[str]:
    """Yield whether the journal reproduces a hearing file, its contents, and its events."""
    yield tr(
        "Hồ sơ giải quyết ý kiến {dispute}, vòng {round}. {verdict}",
        dispute=answer.dispute, round=answer.round, verdict=answer.says,
    )  # fmt: skip
    if answer.sha256:
        yield f"SHA-256 {answer.sha256}"
    if answer.escalated:
        yield from words.event_lines(answer.escalated)
    yield ""
    if answer.file:
        yield from _contents_lines(answer.file)
        yield from _restated_lines(answer.restated)
        if answer.file.procedure:
            yield from _procedure_lines(words, answer.file.procedure)
    yield ""
    for event in answer.referred:
        yield from words.event_lines(event)
    yield ""
    yield from words.footer_lines()


def _contents_lines(file: HearingFile) -> Iterator[str]:
    """Yield the points and the meetings that a hearing file holds."""
    if file.figure is not None or file.claimed is not None:
        yield tr(
            "Điểm khi nêu ý kiến {figure}, đề nghị {claimed}",
            figure=file.figure,
            claimed=file.claimed,
        )
    if card := file.card:
        yield tr(
            "Phiếu {stream}, phiên bản {version}: {figures}",
            stream=card.stream, version=card.version, figures=figures_in_words(card),
        )  # fmt: skip
        for line in card.lines:
            figures = tr("tối đa {most}; {figures}", most=line.max, figures=figures_in_words(line))
            yield f"    {criterion_code_text(line.criterion):<9} {figures}"
    for session in file.sessions:
        attendance = tr(
            "biên bản không ghi ai dự" if session.is_attendance_assumed
            else "{present} trên {members} thành viên, đủ số dự họp" if session.quorate
            else "{present} trên {members} thành viên, không đủ số dự họp",
            present=len(session.present), members=len(session.members),
        )  # fmt: skip
        meeting = tr("Phiên họp {stream} ngày {day}", stream=session.stream, day=session.held_on)
        yield f"{meeting}: {attendance}"


def _procedure_lines(words: AnswerFormatter, procedure: ProcedureHeard) -> Iterator[str]:
    """Yield each procedural finding in the file, in today's wording and then as it was sealed."""
    yield tr(
        "Phát hiện về trình tự, theo sổ đến vị trí {event}, ngày {day}: {count}",
        event=procedure.at, day=procedure.on, count=len(procedure.findings),
    )  # fmt: skip
    for finding in procedure.findings:
        title = tr(TITLES.get(finding.code) or kind_by_code(finding.code).name)
        subject = join_parts(finding.unit and words.name(finding.unit), title, between=": ")
        cure = tr(
            "khắc phục ngày {day}" if finding.cured_on else "chưa khắc phục", day=finding.cured_on
        )
        source = source_suffix(words.rules.cite(finding.clause), finding.positions)
        yield f"· {day_text(finding.arose_on)}  {join_parts(subject, cure)}{source}"
        yield "    " + tr("Nguyên văn đã chốt: {text}", text=finding.says)
