"""Commands that show a disagreement's rounds, and the hearing file on which the council decided."""

from typing import Annotated

import typer

from ledger.aggregates.dispute import ProcedureHeard, figures_in_words
from ledger.aggregates.meeting.terms import NO_ATTENDANCE
from ledger.cli.console import end_with_json, say
from ledger.cli.event_lines import say_corrections, say_event
from ledger.cli.in_english.asking import end_in_english, opened_for
from ledger.cli.opening import AsOf, Json, Season, ValidOn, day, moment, opened
from ledger.cli.screen import All, ShortAnswer
from ledger.journal.journal import Cut
from ledger.kernel.values import viet, viet_day
from ledger.office.desk.corrected import corrections_of
from ledger.questions.disagreements.dispute import DisputeTold, dispute, hearing_file
from ledger.questions.disagreements.rulings import RulingView, decided_ruling
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.clauses import event_clauses, rules_at_hand
from ledger.questions.organising.directory import NamesView, names_in_season
from ledger.rulebook.regulation import Regulation

Dispute = Annotated[str, typer.Argument(metavar="Ý_KIẾN", help="Mã ý kiến khác nhau.")]


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("dispute")(dispute_command)
    app.command("hearing-file")(hearing_file_command)


def dispute_command(
    season: Season, dispute_code: Dispute, as_of: AsOf = None, valid_on: ValidOn = None,
    json: Json = False, whole: All = False,
) -> None:  # fmt: skip
    """Một ý kiến khác nhau qua từng vòng: các bên, biểu quyết, quyết định, thông báo."""
    with opened_for(season, disagreement=dispute_code) as ledger:
        answer = dispute(ledger, season, dispute_code, as_of=moment(as_of), valid_on=day(valid_on))
        events = [event for part in answer.rounds for event in part.events]
        clauses, mended = event_clauses(ledger, events), corrections_of(ledger, events)
        answer = with_objections(ledger, answer)
        end_in_english(ledger, answer, json=json, whole=whole)
        end_with_json(answer, wanted=json)
        cut = Cut(answer.as_of.position, answer.valid_on)
        names = names_in_season(ledger, season, cut.position, cut.valid_on)
        short = _in_short(answer, decided_ruling(ledger, season, dispute_code, cut), names)
    short.end_on_a_terminal(whole=whole)
    say("\n".join((*short.head, *short.rows)))
    say(f"\n{answer.dispute}: {answer.says}")
    if answer.figure is not None and answer.points not in {None, answer.figure}:
        say(f"Điểm khi nêu ý kiến {viet(answer.figure)}, sau đó là {viet(answer.points)}")
    for part in answer.rounds:
        say(f"\nVòng {part.round}: {part.stage_name}")
        for event in part.events:
            say_event(event, clauses)
            say_corrections(mended.get(event.position, ()))
        for flaw in part.flaws:
            say(f"    lưu ý: {flaw}")
    if answer.declined:
        say(f"\nHội đồng đã quyết định, {answer.declined}")


def _in_short(answer: DisputeTold, ruling: RulingView | None, names: NamesView) -> ShortAnswer:
    """Return how a disagreement ended or where it stands, and then only what that changed."""
    ending = f"Hội đồng {ruling.outcome_words}" if ruling else answer.stage_name
    if answer.figure is not None and answer.points not in {None, answer.figure}:
        ending += f"; điểm từ {viet(answer.figure)} thành {viet(answer.points)}"
    elif answer.points is not None:
        ending += f"; điểm vẫn là {viet(answer.points)}"
    if answer.claimed not in {None, answer.points}:
        ending += f" (đề nghị {viet(answer.claimed)})"
    ending += f", {answer.declined}" if answer.declined else ""
    ruling = ruling or RulingView()
    highest = [one.says for one in ruling.handovers[:1]]
    asked = (f"Đề nghị {one.body} {one.asks}" for one in ruling.follow_ups)
    changes = (*(says for says in ruling.changes if says not in highest), *ruling.orders, *asked)
    grounds = []
    if decision := answer.decision:
        papers = "; ".join(paper.printed for paper in decision.documents)
        grounds = [f"Theo {papers}{f': «{decision.reason}»' if decision.reason else ''}."]
    return ShortAnswer(
        head=[names.within(f"{says}.") for says in (f"{answer.dispute}: {ending}", *highest)],
        rows=[f"· {names.within(says)}." for says in changes],
        foot=[
            names.within(f"Nội dung: {answer.says}."),
            *grounds,
            *(f"Lưu ý: {flaw}." for flaw in answer.rounds[-1].flaws),
        ],
        noun="thay đổi",
    )


def hearing_file_command(
    season: Season,
    dispute_code: Dispute,
    round_: Annotated[int | None, typer.Option("--round", min=1, help="Vòng nào.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Hồ sơ giải quyết ý kiến khác nhau, như khi báo cáo Hội đồng, và đối chiếu mã kiểm."""
    with opened() as ledger:
        answer = hearing_file(
            ledger, season, dispute_code, round_, as_of=moment(as_of), valid_on=day(valid_on)
        )
        clauses, rules = event_clauses(ledger, answer.referred), rules_at_hand(ledger, season)
        mended = corrections_of(ledger, answer.referred)
        answer = with_objections(ledger, answer)
    end_with_json(answer, wanted=json)
    say(f"Hồ sơ giải quyết ý kiến {answer.dispute}, vòng {answer.round}. {answer.says}")
    if answer.escalated:
        say(f"Báo cáo Hội đồng: sự kiện số {answer.escalated.position}; {answer.escalated.says}")
    if answer.sha256:
        say(f"SHA-256 {answer.sha256}")
    if (file := answer.file) is None:
        return
    say(f"Điểm khi nêu ý kiến {viet(file.figure)}, đề nghị {viet(file.claimed)}")
    if file.card:
        card = file.card
        say(f"Phiếu {card.stream}, phiên bản {card.version}: {figures_in_words(card)}")
        for line in file.card.lines:
            say(f"    {line.criterion:<10}tối đa {viet(line.max)}; {figures_in_words(line)}")
    for session in file.sessions:
        came = f"{len(session.present)} trên {len(session.members)} thành viên"
        enough = "đủ số dự họp" if session.quorate else "không đủ số dự họp"
        came = NO_ATTENDANCE if session.is_attendance_assumed else f"{came}, {enough}"
        say(f"Phiên họp {session.stream} ngày {viet_day(session.held_on)}: {came}")
    _say_procedure(file.procedure, rules)
    for event in answer.referred:
        say_event(event, clauses)
        say_corrections(mended.get(event.position, ()))


def _say_procedure(part: ProcedureHeard | None, rules: Regulation) -> None:
    if part is None:
        return
    say(f"Phát hiện về trình tự, theo sổ đến vị trí {part.at}, ngày {viet_day(part.on)}:")
    for found in part.findings:
        cured = f"khắc phục {viet_day(found.cured_on)}" if found.cured_on else "chưa khắc phục"
        say(f"    {viet_day(found.arose_on)}  {found.says} ({rules.cited(found.clause)}; {cured})")
