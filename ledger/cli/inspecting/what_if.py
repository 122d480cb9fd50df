"""The command that computes what another decision would change."""

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import (
    end_with_json,
    model_in_file,
    tr,
)
from ledger.cli.inspecting.standings import ranking_lines
from ledger.cli.inspecting.wording import AnswerFormatter, join_parts
from ledger.cli.opening import AsOf, Json, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import All, ShortAnswer
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.questions.answer import event_views_at
from ledger.questions.supposing.omitted_events import Affected
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import Supposition, what_if
from ledger.questions.supposing.what_if_table import supposed_heading, supposed_table

app = typer.Typer()


@app.command("what-if")
def what_if_command(
    file: Annotated[
        Path, typer.Argument(metavar="TỆP", allow_dash=True, help="Tệp JSON giả định, hoặc -.")
    ],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Nếu quyết định khác đi thì sao: điểm, điều kiện, xếp hạng trước và sau; không ghi gì.

    {"season": "2024", "without": [51]}
    """
    scenario = _at_cut(
        model_in_file(Scenario, file), as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
    )
    with reading_ledger() as ledger:
        answer = what_if(ledger, scenario)
        end_with_json(answer, wanted=json)
        layout = _layout(AnswerFormatter(ledger, answer, answer.season), answer, show_all=whole)
        layout.print(whole=whole)


def _at_cut(scenario: Scenario, **cut: object) -> Scenario:
    """Add the options' point in time to a scenario. Raises BadParameter if both set a field."""
    options = {name: value for name, value in cut.items() if value is not None}
    if twice := [name for name in options if getattr(scenario, name) is not None]:
        raise typer.BadParameter(tr("tệp giả định đã nêu {fields}", fields=twice))
    return scenario.model_copy(update=options)


def _layout(words: AnswerFormatter, answer: Supposition, *, show_all: bool) -> ShortAnswer:
    """Return each unit that would differ; `show_all` adds affected events and standings."""
    table = supposed_table(answer, words.ledger.regulations)
    rows = [f"· {words.sentence(line)}" for line in table.lines(words.names)]
    counts = []
    for events, heading in (
        (answer.consequences, tr("Bỏ theo, vì tiếp theo những gì đã bỏ")),
        (answer.resting, tr("Vẫn giữ, nhưng dựa trên điều theo giả định không có")),
    ):
        count_line = f"{heading}: {len(events)}"
        if events and show_all:
            rows.append(join_messages("\n", ["", count_line]) if rows else count_line)
            rows += _affected_lines(words, events)
        elif events:
            counts.append(count_line)
    if show_all:
        for cluster in answer.clusters:
            heading = tr("Xếp hạng {cluster} sau giả định", cluster=cluster.cluster)
            rows.append(join_messages("\n", ["", heading]) if rows else heading)
            rows += ranking_lines(words, cluster.after, cluster.places_after)
    head = [f"{in_chosen_language(supposed_heading(table))}.", *_other_regulations(words, answer)]
    return ShortAnswer(
        head, rows, [*counts, *words.footer_lines()], noun=both("đơn vị", "on the list")
    )


def _other_regulations(words: AnswerFormatter, answer: Supposition) -> Iterator[str]:
    """Yield each regulation that the scenario applies in place of another."""

    def name(code: str, status: str) -> str:
        rules = words.ledger.regulations.by_id(code)
        remarks = join_parts(
            "an official text" if rules.paper and rules.is_shipped else "the office's own",
            rules.paper and rules.paper.example and "an example, not a real document",
            rules.paper and rules.paper.unwritten and "a template, as the office has no document",
        )
        remarks = "drafted for this ledger, not an official text" if rules.construction else remarks
        remarks = join_parts(remarks, status != rules.status and "no longer in force on that day")
        title = rules.id if rules.is_shipped else f"«{rules.title}»"
        return f"{title} ({in_chosen_language(both(status, remarks))})"

    for unit in {unit.after.regulation: unit for unit in answer.units}.values():
        actual, scenario = unit.before, unit.after
        if actual.regulation != scenario.regulation:
            yield tr(
                "Xét theo quy định {supposed} thay cho {actual}",
                supposed=name(scenario.regulation, scenario.regulation_status),
                actual=name(actual.regulation, actual.regulation_status),
            )


def _affected_lines(words: AnswerFormatter, events: Sequence[Affected]) -> Iterator[str]:
    recorded = words.ledger.journal.events_at([event.position for event in events])
    views = {view.position: view for view in event_views_at(words.ledger, recorded, words.cut)}
    for event in events:
        yield from words.event_lines(views[event.position])
        yield f"    → {words.sentence(event.why)}"
