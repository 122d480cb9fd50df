"""Query: compare two scorecards criterion by criterion, with the events that changed them.

They are those of two units in a season, or of one unit in two seasons. Criteria are matched by
their codes. A "figure" is a criterion's points, and a "step" is an event that set them. A "rest" is
a derived line: the difference between the points stated for a group and the sum of its criteria.
"""

from dataclasses import dataclass, replace
from datetime import date

from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment
from ledger.questions.scoring.explanation import Explanation, FigureStep, explanation
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.unitemised import group_of_rest


@dataclass(frozen=True, kw_only=True)
class FigureBeside:
    """One card's figure on a criterion, and the valid steps that changed it after the self-score.

    `name` and `max` are those of the card's own criteria; `points` is None where it has no figure,
    and `on_card` is False where it has no such criterion.
    """

    on_card: bool = False
    name: str = ""
    max: Points | None = None
    points: Points | None = None
    steps: tuple[FigureStep, ...] = ()


@dataclass(frozen=True, kw_only=True)
class CriterionBeside:
    """A criterion on both cards; `difference` is the second figure less the first."""

    criterion: str
    name: str
    first: FigureBeside
    second: FigureBeside
    difference: Points | None = None


class SideBySide(Answer):
    """Two cards: their totals, and each criterion that either of them has."""

    first: tuple[str, str]
    """The season and the unit."""
    second: tuple[str, str]
    totals: tuple[Points | None, Points | None]
    rows: tuple[CriterionBeside, ...]


def side_by_side(
    ledger: Ledger,
    first: tuple[str, str],
    second: tuple[str, str],
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> SideBySide:
    """Compare two scorecards, each given as (season, unit), criterion by criterion.

    Raises `Unknown` if either did not exist at the requested point in time.
    """
    first_card = explanation(ledger, *first, as_of=as_of, valid_on=valid_on)
    second_card = explanation(ledger, *second, as_of=first_card.as_of.position, valid_on=valid_on)
    left, right = _figures(first_card), _figures(second_card)
    for figures, others in ((left, right), (right, left)):  # a card without a derived line has 0
        rests = (code for code in others if group_of_rest(code) and code not in figures)
        figures |= {code: replace(others[code], points=NOTHING, steps=()) for code in rests}
    return SideBySide(
        as_of=first_card.as_of,
        valid_on=valid_on,
        first=first,
        second=second,
        totals=(first_card.figure, second_card.figure),
        rows=tuple(
            _beside(code, left.get(code, _ABSENT), right.get(code, _ABSENT))
            for code in dict.fromkeys([*left, *right])
        ),
    )


_ABSENT = FigureBeside()


def _beside(code: str, first: FigureBeside, second: FigureBeside) -> CriterionBeside:
    has_both = first.points is not None and second.points is not None
    return CriterionBeside(
        criterion=code,
        name=first.name or second.name,
        first=first,
        second=second,
        difference=second.points - first.points if has_both else None,  # type: ignore[operator]
    )


def _figures(card: Explanation) -> dict[str, FigureBeside]:
    return {
        line.criterion: FigureBeside(
            on_card=True,
            name=line.name,
            max=line.max,
            points=line.latest,
            steps=tuple(filter(_is_later_change, line.steps)),
        )
        for line in card.lines
        if not line.heading
    }


def _is_later_change(step: FigureStep) -> bool:
    """Return whether a step is a valid change of points after the self-score and first score."""
    if step.layer == "SELF" or step.before == step.after:
        return False
    return not (step.is_first or step.voided_by or step.restates)
