"""What the regulation's tariffs propose in the forms in which points are taken off."""

from collections.abc import Iterator, Mapping
from decimal import Decimal

from ledger.ledger import Ledger
from ledger.office.desk.choices import Choices
from ledger.questions.scoring.charges import charges_of
from ledger.questions.working_year.findings.charges import ChargedCard

_FOR_REPRIMAND = "scorecard.apply-reprimand"
_DEDUCTING = frozenset(
    {_FOR_REPRIMAND, "scorecard.adjust", "scorecard.score", "scorecard.determine"}
)


def charged(ledger: Ledger, act: str, place: Mapping[str, str]) -> ChargedCard | None:
    """Return the charges that the form of an act shows; None if it shows none."""
    return charges_of(ledger, place["season"], place["unit"]) if act in _DEDUCTING else None


def with_tariff(
    typed: list[tuple[str, str]], act: str, card: ChargedCard | None, choices: Choices
) -> list[tuple[str, str]]:
    """Return a new form's fields, with the points that a line keeps under the tariffs."""
    given = dict(typed)
    proposed = _proposed(given, act, card, choices) if card else ()
    return [*typed, *((name, value) for name, value in proposed if name not in given)]


def _proposed(
    given: Mapping[str, str], act: str, card: ChargedCard, choices: Choices
) -> Iterator[tuple[str, str]]:
    """Yield the points for the chosen criterion; in a list, for the card's only deduction.

    A reprimand is taken from any line that was chosen, the rest from lines for deductions.
    """
    lines = {
        name.removesuffix("criterion"): code
        for name, code in given.items()
        if name.rpartition(".")[2] == "criterion" and code in choices.leaves
    }
    if act == _FOR_REPRIMAND:
        waiting = (one.points for one in card.charges if one.paper and not one.application)
        points = next(waiting, Decimal(0))
        points = points if card.room is None else min(points, card.room)
    else:
        points = card.to_apply
        lines = {at: code for at, code in lines.items() if choices.leaves[code].type == "penalty"}
    if not points or len(lines) != 1:
        return
    ((at, code),) = lines.items()
    lowest, highest = choices.leaves[code].span()
    kept = max(choices.figures.get(code, highest) - points, lowest)
    yield f"{at}points", str(kept).replace(".", ",")
