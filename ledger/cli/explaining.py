"""The command that explains a figure step by step."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import Annotated

import typer

from ledger.cli.console import say, say_json, say_objections
from ledger.cli.event_lines import (
    layer_said,
    say_corrections,
    say_source,
    void_mark,
)
from ledger.cli.in_english.asking import end_in_english, opened_for
from ledger.cli.opening import AsOf, Json, Season, Unit, ValidOn, day, moment
from ledger.cli.screen import All
from ledger.kernel.values import viet
from ledger.office.desk.corrected import corrections_of
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.clauses import event_clauses, rules_at_hand
from ledger.questions.scoring.explanation import Explanation, FigureStep, explanation
from ledger.rulebook.regulation import Regulation


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("explain")(explain_command)


def explain_command(
    season: Season,
    unit: Unit,
    criterion: Annotated[str | None, typer.Argument(metavar="[TIÊU_CHÍ]")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    whole: All = False,
) -> None:
    """Vì sao điểm này là như vậy: từng bước, ai, vai trò gì, văn bản nào, theo điều khoản nào."""
    with opened_for(season, unit=unit, criterion=criterion) as ledger:
        answer = explanation(
            ledger, season, unit, criterion, as_of=moment(as_of), valid_on=day(valid_on)
        )
        answer = with_objections(ledger, answer)
        end_in_english(ledger, answer, json=json, whole=whole, of_criterion=bool(criterion))
        if json:
            say_json(answer)
            return
        clauses = event_clauses(ledger, [step for line in answer.lines for step in line.steps])
        mended = corrections_of(ledger, (step for line in answer.lines for step in line.steps))
        rules = rules_at_hand(ledger, season, answer.valid_on)
        from ledger.cli import score_brief  # noqa: PLC0415 — slow to load

        short = score_brief.short_explanation(
            ledger, answer, moment(as_of), clauses, rules, of_criterion=bool(criterion)
        )
    short.end_on_a_terminal(whole=whole)
    say_objections(answer)
    _say_explanation(answer, clauses, rules, mended)
    short.say()


def _say_explanation(
    answer: Explanation,
    clauses: Mapping[int, str],
    rules: Regulation,
    mended: Mapping[int, Sequence[str]],
) -> None:
    layer = f" ({layer_said(answer.layer, rules)})" if answer.layer else ""
    remark = " tạm tính" if answer.lacking and answer.figure is not None else ""
    say(f"{answer.unit}, năm {answer.season}: {viet(answer.figure)} điểm{remark}{layer}")
    if answer.parts and answer.card_scale:
        say(f"Thang {answer.card_scale.says}. {answer.parts.says}")
    for line in answer.lines:
        moved = [s for s in line.steps if not (s.is_first or s.layer == "SELF") or s.voided_by]
        if len(answer.lines) > 1 and not moved:
            continue
        say(
            f"\n{line.name}"
            if line.rest_of
            else f"\n{line.criterion} {line.name} (tối đa {viet(line.max)})"
        )
        for step in line.steps:
            figures = f"{viet(step.before):>10} → {viet(step.after):>10}"
            say(f"  {figures}  {step.says}{void_mark(step)}{_overruled_mark(step)}")
            say_source(step, clauses)
            say_corrections(mended.get(step.position, ()))
            if step.computed and Fraction(step.computed.unrounded) != step.after:
                say(f"             giá trị chưa làm tròn: {step.computed.unrounded}")
            for cause in step.causes:
                say(f"             do sự kiện số {cause.position} ({cause.stream}): {cause.says}")
    if len(answer.lines) > 1:
        say("\nĐường đi của tổng điểm")
        said = {step.position: step.says for step in answer.way}
        steps = (step for line in answer.lines for step in line.steps)
        marks = {(step.position, step.criterion): _overruled_mark(step) for step in steps}
        for row in answer.postings:
            says = row.kind_name if row.kind == "REMAINDER" else said[row.position]
            says += marks.get((row.position, row.criterion or ""), "")
            say(f"  {viet(row.effect):>10}  {viet(row.total):>10}  {says} (số {row.position})")
            say_corrections(mended.get(row.position, ()) if row.criterion is None else ())
    say(f"\nChứng thực đến sự kiện số {answer.proof.position}: {answer.proof.says}")


def _overruled_mark(step: FigureStep) -> str:
    return f" [không được tính, theo sự kiện số {step.overruled_by}]" if step.overruled_by else ""
