"""The command that shows a complaint and its legal deadlines."""

from collections.abc import Iterator
from typing import Annotated

import typer

from ledger.cli.console import tr
from ledger.cli.inspecting.wording import AnswerFormatter, source_suffix
from ledger.cli.opening import AsOf, Json, Season, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import All
from ledger.kernel.chosen_language import in_chosen_language
from ledger.questions.disagreements.complaint import ComplaintTold, complaint

app = typer.Typer()


@app.command("complaint")
def complaint_command(
    season: Season,
    code: Annotated[str, typer.Argument(metavar="KHIẾU_NẠI", help="Mã khiếu nại.")],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Một khiếu nại về khen thưởng: các việc đã làm và từng thời hạn của Luật Khiếu nại."""
    with reading_ledger() as ledger:
        answer = complaint(
            ledger, season, code, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        AnswerFormatter.print_answer(
            ledger, answer, _complaint_lines, season, json=json, whole=whole
        )


def _complaint_lines(words: AnswerFormatter, answer: ComplaintTold) -> Iterator[str]:
    """Yield a complaint's stage and matter, its deadlines, what is lacking, and its events."""
    matter = answer.matter
    yield f"{answer.complaint}: {tr(answer.stage_name)}"
    yield tr(
        "{complainant} khiếu nại quyết định khen thưởng về {unit}",
        complainant=words.name(matter.complainant) if matter.complainant else tr("Một cá nhân"),
        unit=words.name(matter.unit),
    ) + source_suffix(None, [matter.against])
    yield ""
    yield tr("Thời hạn tính đến hết ngày {day}:", day=answer.counted_on)
    yield from (f"· {in_chosen_language(clock.says)}" for clock in answer.clocks)
    yield from (tr("Lưu ý: {finding}", finding=finding) for finding in answer.findings)
    for debt in answer.owed:
        yield words.names.replace_codes(
            tr("Chưa xong: {debt}: {waits}", debt=debt.says, waits=debt.waiting_text)
        )
    yield ""
    for event in answer.events:
        yield from words.event_lines(event)
    yield ""
    yield from words.footer_lines()
