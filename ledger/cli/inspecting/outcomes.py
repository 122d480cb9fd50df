"""`thidua outcomes`: which units gained or lost an award or grade, and which events caused it.

Results are compared with a "baseline": the time of the first scores, of the notice of
results, or of the agreement on scores. An "act" is the events of one command.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Annotated

import typer

from ledger.cli.console import say_json, tr
from ledger.cli.inspecting.wording import AnswerWords, source_suffix
from ledger.cli.opening import AsOf, Json, Season, ValidOn, day, moment, reading_ledger
from ledger.cli.screen import All, ShortAnswer
from ledger.journal.cut import Cut
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.chosen_language import in_chosen_language
from ledger.ledger import Ledger
from ledger.questions.answer import views_at
from ledger.questions.awarding.outcome_changes import (
    CitedAct,
    SeasonOutcomes,
    UnitOutcomeChange,
    baseline_named,
    moved_said,
    outcome_changes,
    winners_and_losers,
)
from ledger.questions.awarding.outcomes import BaselineKind
from ledger.questions.inspecting.attribution import concerning, objections_at, positions_in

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
    point = moment(as_of)
    on = day(valid_on)
    with reading_ledger() as ledger:
        if json:
            say_json(outcome_changes(ledger, season, as_of=point, valid_on=on, cluster=cluster))
            return
        outcomes = SeasonOutcomes(ledger, season, point, on, cluster)
        _layout(ledger, outcomes, cluster, since or "FIRST_SCORE", show_all=whole).print(
            whole=whole
        )


def _layout(
    ledger: Ledger,
    outcomes: SeasonOutcomes,
    cluster: str | None,
    since: BaselineKind,
    *,
    show_all: bool,
) -> ShortAnswer:
    """Return who gained and who lost, with every cause; `show_all`: then every baseline and act."""
    moved_units, rows = outcomes.rows(outcomes.moved_since(since)), []
    position, on = outcomes.answer.as_of.position, outcomes.answer.valid_on
    changed_units = (
        outcome_changes(ledger, outcomes.season, as_of=position, valid_on=on, cluster=cluster).units
        if show_all
        else ()
    )
    positions = {*positions_in(([row.deciding for row in moved_units], changed_units))}
    objections = concerning(objections_at(ledger, Cut(position, on)), positions)
    words = AnswerWords(
        ledger, outcomes.answer.model_copy(update={"contested": objections}), outcomes.season
    )
    effects = outcomes.table(moved_units).lines(words.names)
    for rank, (row, effect) in enumerate(zip(moved_units, effects, strict=True), start=1):
        causes = (line for act in row.deciding for line in _act_lines(words, act, act.claim.says))
        rows.append("\n   ".join([f"{rank}. {in_chosen_language(effect)}", *causes]))
    if show_all:
        rows.append(
            "\n" * bool(rows)
            + tr(
                "Năm {season}, so với mọi mốc: {count} đơn vị có kết quả khác trước",
                season=outcomes.season,
                count=len(changed_units),
            )
        )
        rows += ("\n  ".join(_unit_lines(words, unit)) for unit in changed_units)
    head = [moved_said(len(moved_units), since), winners_and_losers(moved_units, words.names)]
    return ShortAnswer(head, rows, [*words.foot()], noun=both("đơn vị", "on the list"))


def _unit_lines(words: AnswerWords, unit: UnitOutcomeChange) -> Iterator[str]:
    yield f"{unit.name} ({unit.unit})"
    for comparison in unit.comparisons:
        yield tr(
            "So với lúc {baseline}{event}: {changes}",
            baseline=baseline_named(comparison.baseline),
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
    shown_positions = {event.position for act in unit.acts for event in act.telling}
    for cause in (cause for comparison in unit.comparisons for cause in comparison.causes):
        if not shown_positions.issuperset(cause.decisive):
            shown_positions.update(cause.decisive)
            yield from _act_lines(words, cause, cause.claim.says)
    for act in unit.acts:
        yield from _act_lines(words, act, tr("Hệ quả: {effect}", effect=act.effect))


def _act_lines(words: AnswerWords, act: CitedAct, effect: str) -> Iterator[str]:
    """Yield the events of an act, each with its corrections, and then its effect."""
    recorded = words.ledger.journal.chosen([event.position for event in act.telling])
    versions = {view.position: view for view in views_at(words.ledger, recorded, words.cut)}
    for event in act.telling:
        version = versions[event.position]
        is_correction = event.corrects and event.says != version.says
        notes = [tr("Việc được xét ở đây là lần sửa sai.")] if is_correction else []
        yield from words.event(replace(event, revisions=version.revisions), notes=notes)
    yield f"  {in_chosen_language(effect)}."
