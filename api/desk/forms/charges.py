"""Prefill deductions on score forms, and preview how a command affects reprimands.

A reprimand (a «paper») is an official document that costs a unit points. The regulation's
tariffs say how many; the result is a «charge» on the unit's scorecard («card»).
"""

from collections.abc import Iterator, Mapping, Sequence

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
    """Return a new form's values, plus the deduction that the tariffs propose."""
    values = dict(inputs)
    proposals = _tariff_proposals(values, act, card, choices) if card else ()
    return [*inputs, *((name, value) for name, value in proposals if name not in values)]


def _tariff_proposals(
    values: Mapping[str, str], act: str, card: ChargedCard, choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield (field, value): a reprimand's amount, or the points left on the penalty criterion."""
    if act == _APPLY:
        waiting = next(
            (charge.points for charge in card.charges if charge.paper and not charge.application),
            NOTHING,
        )
        amount = waiting if card.room is None else min(waiting, card.room)
        if amount and "points" not in values:
            yield "amount", viet_whole(amount)
        return
    lines = {
        name.removesuffix("criterion"): code
        for name, code in values.items()
        if name.rpartition(".")[2] == "criterion" and code in choices.leaves
        if choices.leaves[code].type == "penalty"
    }
    if not card.to_apply or len(lines) != 1:
        return
    ((prefix, code),) = lines.items()
    lowest, highest = choices.leaves[code].span()
    points_left = max(choices.figures.get(code, highest) - card.to_apply, lowest)
    yield f"{prefix}points", str(points_left).replace(".", ",")


def reprimands_moved(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[ReprimandTold]:
    """Return the reprimands whose status these events would change, in their new state.

    The description of an adjustment or a council determination does not show this effect.
    """
    cards = [
        event.stream
        for event in events
        if type(event.facts) in {CriterionAdjusted, CouncilScoreDetermined}
    ]
    if not cards:
        return []
    reckoning = ledger.reckoning()
    season = Scorecard.part(cards[0], "season")
    units = {Scorecard.part(stream, "unit") for stream in cards}
    before = {
        (paper.unit, paper.forwarded, paper.code): paper.standing
        for paper in reprimands_in(reckoning, season, units)
    }
    after = reprimands_in(reckoning.supposing(events), season, units) if before else ()
    return [
        paper
        for paper in after
        if before.get((paper.unit, paper.forwarded, paper.code)) != paper.standing
    ]


def doubtful_lines(papers: Sequence[ReprimandTold]) -> list[tuple[str, str]]:
    """Return (unit, criterion) wherever a reprimand's deduction is only known as a range."""
    lines = ((p.unit, n.criterion) for p in papers for n in p.lines if n.least != n.most)
    return [*dict.fromkeys(lines)]
