"""The command that computes what another decision would change."""

from collections.abc import Mapping
from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import (
    end_with_json,
    model_in_file,
    say,
)
from ledger.cli.opening import AsOf, Json, ValidOn, day, moment, opened
from ledger.cli.screen import All, ShortAnswer
from ledger.cli.standings import _named, _say_places, _standing
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import for_officials
from ledger.questions.supposing.left_out import Affected
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.supposed_words import supposed_heading, supposed_table
from ledger.questions.supposing.what_if import Supposition, what_if
from ledger.rulebook.regulation import Regulation


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("what-if")(what_if_command)


def what_if_command(
    file: Annotated[
        Path, typer.Argument(metavar="TỆP", allow_dash=True, help="Tệp JSON giả định, hoặc -.")
    ],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    whole: All = False,
) -> None:
    """Nếu quyết định khác đi thì sao: điểm, điều kiện, xếp hạng trước và sau; không ghi gì."""
    scenario = _at_cut(model_in_file(Scenario, file), as_of=moment(as_of), valid_on=day(valid_on))
    with opened() as ledger:
        answer = what_if(ledger, scenario)
        under = {one.regulation for unit in answer.units for one in (unit.before, unit.after)}
        named = {code: _named(ledger.regulations.by_id(code)) for code in under}
        rules = rules_at_hand(ledger, answer.season, answer.valid_on)
        end_with_json(answer, wanted=json)
        short = _short_supposition(ledger, answer)
    short.end_on_a_terminal(whole=whole)
    say("\n".join([*short.head, *short.rows, ""]))
    _say_supposition(answer, named, rules)


def _at_cut(scenario: Scenario, **cut: object) -> Scenario:
    """Return a scenario with the options' point in time; BadParameter if it names one itself."""
    given = {name: value for name, value in cut.items() if value is not None}
    if twice := [name for name in given if getattr(scenario, name) is not None]:
        raise typer.BadParameter(f"tệp giả định đã nêu {', '.join(twice)}")
    return scenario.model_copy(update=given)


def _short_supposition(ledger: Ledger, answer: Supposition) -> ShortAnswer:
    """Return how many units would differ, then a line for each."""
    names = names_in_season(ledger, answer.season, answer.as_of.position, answer.valid_on)
    table = supposed_table(answer, ledger.regulations)
    rows = [for_officials(f"· {line}", names) for line in table.lines()]
    foot = [
        f"{len(events)} việc đã ghi {says}."
        for events, says in (
            (answer.consequences, "cũng bị bỏ theo"),
            (answer.resting, "vẫn giữ, nhưng dựa trên điều theo giả định không có"),
        )
        if events
    ]
    return ShortAnswer([f"{supposed_heading(table)}."], rows, foot, noun="đơn vị")


def _say_supposition(answer: Supposition, named: Mapping[str, str], rules: Regulation) -> None:
    say(f"Năm {answer.season}, đến sự kiện số {answer.as_of.position}")
    if answer.consequences:
        say("Bỏ theo, vì tiếp theo những gì đã bỏ")
    for out in answer.consequences:
        _say_affected(out)
    if answer.resting:
        say("Vẫn giữ, nhưng dựa trên điều theo giả định không có")
    for kept in answer.resting:
        _say_affected(kept)
    _say_regulations(answer, named)
    for cluster in answer.clusters:
        say(f"Xếp hạng {cluster.cluster} sau giả định")
        for row in cluster.after:
            say(_standing(row, rules))
        _say_places(cluster.places_after)


def _say_regulations(answer: Supposition, named: Mapping[str, str]) -> None:
    for unit in {u.after.regulation: u for u in answer.units}.values():
        was, would = unit.before, unit.after
        if was.regulation != would.regulation:
            instead_of = named[was.regulation].removeprefix("quy định ")
            say(
                f"Xét theo {named[would.regulation]} ({would.regulation_status}) "
                f"thay cho {instead_of} ({was.regulation_status})"
            )


def _say_affected(event: Affected) -> None:
    say(f"{event.position:>7}  {event.says}")
    say(f"             {event.why}")
