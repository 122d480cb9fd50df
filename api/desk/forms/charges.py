"""Prefill deductions on score forms, and preview how a command («act») affects reprimands.

A reprimand is an official document that costs a unit points. The regulation's tariffs say how many,
for reprimands and for other faults. Each such amount is a «charge» on the unit's scorecard, or
«card», and is only a proposal until somebody records the deduction. `choices` is what a form can
offer: `choices.leaves` are the criteria that take points, by code.
"""

from collections.abc import Mapping, Sequence

from ledger.aggregates.scorecard import CouncilScoreDetermined, CriterionAdjusted, Scorecard
from ledger.desk.forms.choices import Choices
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import viet_whole
from ledger.ledger import Ledger
from ledger.questions.scoring.charges import charges_of
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.questions.working_year.findings.charges import ChargedCard
from ledger.rulebook.leaf import NOTHING

_APPLY = "scorecard.apply-reprimand"
_DEDUCTING = frozenset({_APPLY, "scorecard.adjust", "scorecard.score", "scorecard.determine"})


def charges_for_form(ledger: Ledger, act: str, place: Mapping[str, str]) -> ChargedCard | None:
    """Return the charges that the form of an act shows; None if it shows none."""
    return charges_of(ledger, place["season"], place["unit"]) if act in _DEDUCTING else None


def with_tariff(
    inputs: list[tuple[str, str]], act: str, card: ChargedCard | None, choices: Choices
) -> list[tuple[str, str]]:
    """Return a new form's (field, value) pairs, plus the deduction that the tariffs propose."""
    values = dict(inputs)
    if not card:
        presets: dict[str, str] = {}
    elif act == _APPLY:
        presets = _reprimand_amount_preset(values, card)
    else:
        presets = _penalty_points_preset(values, card, choices)
    return [*inputs, *((name, value) for name, value in presets.items() if name not in values)]


def _reprimand_amount_preset(values: Mapping[str, str], card: ChargedCard) -> dict[str, str]:
    """Propose to deduct the tariff of the first reprimand that no deduction names yet."""
    unapplied_tariffs = (
        charge.points for charge in card.charges if charge.paper and not charge.application
    )
    tariff = next(unapplied_tariffs, NOTHING)
    # `room` is what may still be deducted, if the regulation limits deductions.
    amount = tariff if card.room is None else min(tariff, card.room)
    return {"amount": viet_whole(amount)} if amount and "points" not in values else {}


def _penalty_points_preset(
    values: Mapping[str, str], card: ChargedCard, choices: Choices
) -> dict[str, str]:
    """Propose a penalty criterion's points after the pending charges other than reprimands.

    Nothing is proposed unless exactly one row of the form is about a penalty criterion.
    """
    penalty_rows = {}  # the prefix of a row's field names, such as `lines.0.`, to its criterion
    for name, code in values.items():
        is_criterion = name.rpartition(".")[2] == "criterion" and code in choices.leaves
        if is_criterion and choices.leaves[code].type == "penalty":
            penalty_rows[name.removesuffix("criterion")] = code
    pending_deduction = card.to_apply
    if not pending_deduction or len(penalty_rows) != 1:
        return {}
    [(prefix, criterion)] = penalty_rows.items()
    lowest, highest = choices.leaves[criterion].span()
    current_points = choices.figures.get(criterion, highest)
    points_left = max(current_points - pending_deduction, lowest)
    return {f"{prefix}points": str(points_left).replace(".", ",")}  # a Vietnamese decimal comma


def reprimands_affected(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[ReprimandTold]:
    """Return the reprimands whose status these events would change, in their new state.

    Only units with an adjustment or a council determination among the events are examined, since
    the description of those events does not show this effect.
    """
    card_streams = [
        event.stream
        for event in events
        if type(event.facts) in {CriterionAdjusted, CouncilScoreDetermined}
    ]
    if not card_streams:
        return []
    ledger_now = ledger.reckoning()
    season = Scorecard.part(card_streams[0], "season")
    units = {Scorecard.part(stream, "unit") for stream in card_streams}
    status_before = {
        _identity(reprimand): reprimand.state_text
        for reprimand in reprimands_in(ledger_now, season, units)
    }
    if not status_before:
        return []
    ledger_after = ledger_now.supposing(events)
    return [
        reprimand
        for reprimand in reprimands_in(ledger_after, season, units)
        if status_before.get(_identity(reprimand)) != reprimand.state_text
    ]


def _identity(reprimand: ReprimandTold) -> tuple[object, ...]:
    """Return a reprimand's unit, the position of the event that forwarded it, and its code."""
    return reprimand.unit, reprimand.forwarded, reprimand.code


def doubtful_lines(papers: Sequence[ReprimandTold]) -> list[tuple[str, str]]:
    """Return (unit, criterion) wherever a reprimand's deduction is only known as a range."""
    lines = (
        (reprimand.unit, deduction.criterion)
        for reprimand in papers
        for deduction in reprimand.lines
        if deduction.least != deduction.most
    )
    return [*dict.fromkeys(lines)]
