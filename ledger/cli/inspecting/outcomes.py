"""`thidua outcomes`: which units gained or lost an award or grade, and which events caused it.

Results are compared with a "baseline": the time of the first scores, of the notice of
results, or of the agreement on scores. An "act" is the events of one command.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Annotated

import typer

from ledger.cli.console import say_json, tr
from ledger.cli.inspecting.wording import AnswerFormatter, source_suffix
from ledger.cli.opening import AsOf, Json, Season, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.screen import All, ShortAnswer
from ledger.journal.cut import Cut
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.ledger import Ledger
from ledger.questions.answer import event_views_at
from ledger.questions.awarding.outcome_changes import (
    CitedAct,
    SeasonOutcomes,
    UnitOutcomeChange,
    baseline_name,
    changed_units_heading,
    outcome_changes,
    winners_and_losers,
)
from ledger.questions.awarding.outcomes import BaselineKind
from ledger.questions.inspecting.attribution import objections_at, objections_to, positions_in

app = typer.Typer()


@app.command("outcomes")
def outcomes_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    since: Annotated[
        BaselineKind | None,
        typer.Option(
            case_sensitive=False,
            metavar="MỐC",
            help="Bản rút gọn so với lúc có điểm lần đầu (FIRST_SCORE), thông báo kết quả (NOTICE)"
            " hay thống nhất điểm (AGREEMENT).",
        ),
    ] = None,
    whole: All = False,
) -> None:
    """Ai được, ai mất khen thưởng, xếp loại, do việc nào."""
    point = parse_as_of(as_of)
    on = option_date(valid_on)
    with reading_ledger() as ledger:
        if json:
            say_json(outcome_changes(ledger, season, as_of=point, valid_on=on, cluster=cluster))
            return
        outcomes = SeasonOutcomes(ledger, season, point, on, cluster)
        layout = _layout(ledger, outcomes, cluster, since or "FIRST_SCORE", show_all=whole)
        layout.print(whole=whole)


def _layout(
    ledger: Ledger,
    outcomes: SeasonOutcomes,
    cluster: str | None,
    since: BaselineKind,
    *,
    show_all: bool,
) -> ShortAnswer:
    """Return who gained and who lost, and why; `show_all` adds every baseline and act."""
    moved_units = outcomes.rows(outcomes.changed_since(since))
    position, on = outcomes.answer.as_of.position, outcomes.answer.valid_on
    changed_units = (
        outcome_changes(ledger, outcomes.season, as_of=position, valid_on=on, cluster=cluster).units
        if show_all
        else ()
    )
    positions = {*positions_in(([row.deciding for row in moved_units], changed_units))}
    objections = objections_to(objections_at(ledger, Cut(position, on)), positions)
    words = AnswerFormatter(
        ledger, outcomes.answer.model_copy(update={"contested": objections}), outcomes.season
    )
    effects = outcomes.table(moved_units).lines(words.names)
    rows = []
    for rank, (row, effect) in enumerate(zip(moved_units, effects, strict=True), start=1):
        causes = (line for act in row.deciding for line in _act_lines(words, act, act.claim.says))
        rows.append(join_messages("\n   ", [f"{rank}. {in_chosen_language(effect)}", *causes]))
    if show_all:
        heading = tr(
            "Năm {season}, so với mọi mốc: {count} đơn vị có kết quả khác trước",
            season=outcomes.season,
            count=len(changed_units),
        )
        rows.append(join_messages("\n", ["", heading]) if rows else heading)
        rows += (join_messages("\n  ", _unit_lines(words, unit)) for unit in changed_units)
    head = [
        changed_units_heading(len(moved_units), since),
        winners_and_losers(moved_units, words.names),
    ]
    return ShortAnswer(head, rows, [*words.footer_lines()], noun=both("đơn vị", "on the list"))


def _unit_lines(words: AnswerFormatter, unit: UnitOutcomeChange) -> Iterator[str]:
    yield f"{unit.name} ({unit.unit})"
    for comparison in unit.comparisons:
        yield tr(
            "So với lúc {baseline}{event}: {changes}",
            baseline=baseline_name(comparison.baseline),
            event=source_suffix(None, [comparison.position]),
            changes=join_messages("; ", (difference.says for difference in comparison.differences)),
        )
        for cause in comparison.causes:
            yield "  " + tr(
                "Việc quyết định{events}. {claim}.",
                events=source_suffix(None, cause.decisive),
                claim=cause.claim.says,
            )
    # A cause may be a paper that changed no outcome when it was entered.
    shown_positions = {event.position for act in unit.acts for event in act.shown_events}
    for cause in (cause for comparison in unit.comparisons for cause in comparison.causes):
        if not shown_positions.issuperset(cause.decisive):
            shown_positions.update(cause.decisive)
            yield from _act_lines(words, cause, cause.claim.says)
    for act in unit.acts:
        yield from _act_lines(words, act, tr("Hệ quả: {effect}", effect=act.effect))


def _act_lines(words: AnswerFormatter, act: CitedAct, effect: str) -> Iterator[str]:
    """Yield the events of an act, each with its corrections, and then its effect."""
    recorded = words.ledger.journal.events_at([event.position for event in act.shown_events])
    versions = {view.position: view for view in event_views_at(words.ledger, recorded, words.cut)}
    for event in act.shown_events:
        version = versions[event.position]
        is_correction = event.corrects and event.says != version.says
        notes = [tr("Việc được xét ở đây là lần sửa sai.")] if is_correction else []
        yield from words.event_lines(replace(event, revisions=version.revisions), notes=notes)
    yield f"  {in_chosen_language(effect)}."
