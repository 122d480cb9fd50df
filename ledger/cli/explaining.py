"""The command that explains a figure step by step, and the common way to print an event's source.

The source of an event is who recorded it, when, in which role, under which clause and with which
documents.
"""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import Annotated

import typer

from ledger.aggregates.award.terms import Authority
from ledger.aggregates.scorecard import Layer
from ledger.cli.opening import (
    AsOf,
    Json,
    Season,
    Unit,
    ValidOn,
    day,
    end_with_json,
    moment,
    opened,
    say,
)
from ledger.cli.screen import All, is_brief
from ledger.kernel.code_names import names_of
from ledger.kernel.events import EnteredInError
from ledger.kernel.values import VIETNAM, viet, viet_day
from ledger.office.desk.corrected import corrections_of
from ledger.questions.answer import EventView
from ledger.questions.inspecting.attribution import attribution, with_objections
from ledger.questions.organising.clauses import event_clauses, rules_at_hand
from ledger.questions.scoring.explanation import Explanation, explanation
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import layer_names, with_last_layer

LAYERS = names_of(Layer)
_UNREGISTERED = names_of(Authority)
_NO_CLAUSES: Mapping[int, str] = {}


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("explain")(explain_command)


def layer_said(layer: str, rules: Regulation) -> str:
    """Return what a layer of figures is called under a regulation."""
    return with_last_layer(LAYERS if rules.is_shipped else layer_names(rules.scoring), rules)[layer]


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
    with opened() as ledger:
        answer = explanation(
            ledger, season, unit, criterion, as_of=moment(as_of), valid_on=day(valid_on)
        )
        answer = with_objections(ledger, answer)
        clauses = event_clauses(ledger, [step for line in answer.lines for step in line.steps])
        mended = corrections_of(ledger, (step for line in answer.lines for step in line.steps))
        rules = rules_at_hand(ledger, season, answer.valid_on)
        if is_brief(whole=whole or json):
            from ledger.cli import briefs  # noqa: PLC0415 — only a terminal needs it

            briefs.show_explanation(
                ledger, answer, moment(as_of), clauses, rules, of_criterion=bool(criterion)
            )
            return
    end_with_json(answer, wanted=json)
    _say_explanation(answer, clauses, rules, mended)


def _say_explanation(
    answer: Explanation,
    clauses: Mapping[int, str],
    rules: Regulation,
    mended: Mapping[int, Sequence[str]],
) -> None:
    layer = f" ({layer_said(answer.layer, rules)})" if answer.layer else ""
    say(f"{answer.unit}, năm {answer.season}: {viet(answer.figure)} điểm{layer}")
    if answer.parts and answer.card_scale:
        say(f"Thang {answer.card_scale.says}. {answer.parts.says}")
    for line in answer.lines:
        moved = [s for s in line.steps if not (s.is_first or s.layer == "SELF") or s.voided_by]
        if len(answer.lines) > 1 and not moved:
            continue
        say(f"\n{line.criterion} {line.name} (tối đa {viet(line.max)})")
        for step in line.steps:
            figures = f"{viet(step.before):>10} → {viet(step.after):>10}"
            say(f"  {figures}  {step.says}{void_mark(step)}")
            say_source(step, clauses)
            say_corrections(mended.get(step.position, ()))
            if step.computed and Fraction(step.computed.unrounded) != step.after:
                say(f"             giá trị chưa làm tròn: {step.computed.unrounded}")
            for cause in step.causes:
                say(f"             do sự kiện số {cause.position} ({cause.stream}): {cause.says}")
    if len(answer.lines) > 1:
        say("\nĐường đi của tổng điểm")
        for part in answer.way:
            so_far = f"{viet(part.delta):>10}  {viet(part.total):>10}"
            say(f"  {so_far}  {part.says} (số {part.position})")
            say_corrections(mended.get(part.position, ()) if part.criterion is None else ())
    say(f"\nChứng thực đến sự kiện số {answer.proof.position}: {answer.proof.says}")


def void_mark(event: EventView) -> str:
    """Return a note that an event was declared entered in error; empty if it was not."""
    return f" [{attribution(event).void}]" if event.voided_by else ""


def recording_time(event: EventView) -> str:
    """Return when an event was first recorded, in Vietnam's time."""
    is_step = event.topic != EnteredInError.topic
    at = event.corrects.first_recorded_at if event.corrects and is_step else event.recorded_at
    return f"{at.astimezone(VIETNAM):%H:%M:%S %d/%m/%Y}"


def say_event(event: EventView, clauses: Mapping[int, str] = _NO_CLAUSES) -> None:
    """Print an event and its source; `clauses` are those of `event_clauses`."""
    say(f"{event.position:>7}  {viet_day(event.on)}  {event.says}{void_mark(event)}")
    say_source(event, clauses)


def say_source(event: EventView, clauses: Mapping[int, str] = _NO_CLAUSES) -> None:
    """Print who did it, when, in which role, under which clause, why and with which documents."""
    papers = "; ".join(d.printed for d in event.documents)
    behalf = event.on_behalf_of
    say(
        f"             số {event.position}, ngày {viet_day(event.on)}, ghi lúc "
        f"{recording_time(event)}, {event.by.role_name} {event.by.body} ({event.by.person})"
        + (f", thay mặt {_UNREGISTERED.get(behalf, behalf)}" if behalf else "")
        + (f" ({event.represented_name})" if event.represented else "")
        + (f", {clauses[event.position]}" if event.position in clauses else "")
    )
    if event.reason or event.erased:
        say(f"             lý do: {event.reason or why_erased(event)}")
    if papers:
        say(f"             văn bản: {papers}")


def say_corrections(corrections: Sequence[str]) -> None:
    """Print the corrections of a step below its source."""
    for says in corrections:
        say(f"             {says}")


def why_erased(event: EventView) -> str:
    """Return what stands in place of a reason that is gone."""
    if event.erased_by is None:
        return "không còn, mà không có lệnh xóa theo luật: sổ cái đã bị can thiệp"
    return f"đã xóa theo luật, theo lệnh ở sự kiện số {event.erased_by}"
