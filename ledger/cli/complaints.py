"""The command that shows a complaint and its legal deadlines."""

from typing import Annotated

import typer

from ledger.cli.console import end_with_json, say
from ledger.cli.event_lines import say_corrections, say_event
from ledger.cli.opening import AsOf, Json, Season, ValidOn, day, moment, opened
from ledger.kernel.values import viet_day
from ledger.office.desk.corrected import corrections_of
from ledger.questions.disagreements.complaint import complaint
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.clauses import event_clauses


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("complaint")(complaint_command)


def complaint_command(
    season: Season,
    code: Annotated[str, typer.Argument(metavar="KHIẾU_NẠI", help="Mã khiếu nại.")],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Một khiếu nại về khen thưởng: các việc đã làm và từng thời hạn của Luật Khiếu nại."""
    with opened() as ledger:
        answer = complaint(ledger, season, code, as_of=moment(as_of), valid_on=day(valid_on))
        clauses = event_clauses(ledger, answer.events)
        mended = corrections_of(ledger, answer.events)
        answer = with_objections(ledger, answer)
    end_with_json(answer, wanted=json)
    say(f"{answer.complaint}: {answer.says}: {answer.stage_name}")
    say(f"Thời hạn tính đến hết ngày {viet_day(answer.counted_on)}")
    for clock in answer.clocks:
        say(f"    {clock.says}")
    for finding in answer.findings:
        say(f"    lưu ý: {finding}")
    for debt in answer.owed:
        say(f"    chưa xong: {debt.says}: {debt.waits}")
    for event in answer.events:
        say_event(event, clauses)
        say_corrections(mended.get(event.position, ()))
