"""Stages (giai đoạn) of a scorecard, and the layers in which its figures stand.

A stage says how far the card has come, and thus who may change it; a layer says who set a figure.
"""

from collections.abc import Collection
from enum import StrEnum

from ledger.kernel.actors import Actor, Role
from ledger.kernel.terms import SCORECARD_STAGES
from ledger.rulebook.regulation import Regulation


class Layer(StrEnum):
    """One of the four layers of figures, in the order of the year."""

    SELF = "SELF"
    REVIEW = "REVIEW"
    AGREED = "AGREED"
    COUNCIL = "COUNCIL"

    @property
    def viet(self) -> str:
        """Return the layer's name in Vietnamese."""
        return {
            "SELF": "tự chấm",
            "REVIEW": "cụm, khối chấm",
            "AGREED": "thống nhất",
            "COUNCIL": "Hội đồng",
        }[self]


class CardStage(StrEnum):
    """How far a scorecard has come; each stage locks the earlier ones."""

    EMPTY = "EMPTY"
    MISSING = "MISSING"
    RETURNED = "RETURNED"
    SUBMITTED = "SUBMITTED"
    REVIEW = "REVIEW"
    REVIEWED = "REVIEWED"
    AGREED = "AGREED"
    VERIFIED = "VERIFIED"
    CLOSED = "CLOSED"

    @property
    def viet(self) -> str:
        """Return the stage's name in Vietnamese."""
        return SCORECARD_STAGES[self]


OPEN_FOR_UNIT = frozenset(
    {CardStage.EMPTY, CardStage.MISSING, CardStage.RETURNED, CardStage.SUBMITTED}
)
"""The stages in which the unit may send its self-score, also once more."""
WITH_RESULT = frozenset({CardStage.REVIEWED, CardStage.AGREED, CardStage.VERIFIED})
"""The stages of which the addressees are notified."""
OPEN_FOR_HEAD = frozenset({CardStage.REVIEW, CardStage.REVIEWED})
TAKES = frozenset({CardStage.SUBMITTED, *OPEN_FOR_HEAD})
LOCKED = frozenset({CardStage.AGREED, CardStage.VERIFIED})


def before_agreement(rules: Regulation) -> frozenset[CardStage]:
    """Return the stages in which the review is over, or need not be, as where there is no head."""
    return frozenset({CardStage.REVIEWED}) if rules.scoring.review else TAKES


def before_council(rules: Regulation) -> frozenset[CardStage]:
    """Return the stages in which a card waits for the council."""
    earlier = () if rules.scoring.agreed else before_agreement(rules)
    return frozenset({CardStage.AGREED, *earlier})


_LEFT_BY = {
    CardStage.EMPTY: "scorecard.submit",
    CardStage.MISSING: "scorecard.submit",
    CardStage.RETURNED: "scorecard.submit",
    CardStage.SUBMITTED: "scorecard.open-review",
    CardStage.REVIEW: "scorecard.complete-review",
    CardStage.REVIEWED: "cluster.agree-scores",
}


def act_towards(
    stage: CardStage, wanted: Collection[CardStage], rules: Regulation | None = None
) -> str | None:
    """Return the next act on a card's way to one of some stages; None if it is past them.

    >>> act_towards(CardStage.SUBMITTED, OPEN_FOR_HEAD), act_towards(CardStage.AGREED, TAKES)
    ('scorecard.open-review', None)
    """
    order = [*CardStage]
    if order.index(stage) >= min(map(order.index, wanted)):
        return None
    is_ready = rules and stage in before_agreement(rules)
    return _LEFT_BY[CardStage.REVIEWED if is_ready else stage]


def only_council_changes(rules: Regulation) -> bool:
    """Tell whether a regulation forbids the standing body's verification to change points."""
    return any(reading.rule == "R-27" for reading in rules.readings)


def after_determination(
    stage: CardStage, closed_from: CardStage | None, *, verifies: bool | None = None
) -> CardStage:
    """Return a card's stage after the council has determined lines: locked, but not verified by it.

    The decision opens a closed card again. `verifies`: no agreement has locked the card, so the
    decision settles all of it.
    """
    before = closed_from if stage is CardStage.CLOSED else stage
    return CardStage.VERIFIED if verifies or before is CardStage.VERIFIED else CardStage.AGREED


SCORERS = {
    "SELF": "chính đơn vị",
    "HEAD": "cụm, khối trưởng",
    "STANDING_BODY": "Thường trực Hội đồng TĐKT",
}


def scorer_of(by: Actor) -> str:
    """Return by what name the criteria of a card know somebody who scores some of them."""
    leads = by.role in {Role.HEAD, Role.DEPUTY}
    return "HEAD" if leads else by.role.value if by.role is Role.STANDING_BODY else by.body


def scores_as(by: Actor, rules: Regulation) -> frozenset[str]:
    """Return whose lines somebody scores; without a head, the standing body scores the head's."""
    stands_in = by.role is Role.STANDING_BODY and not rules.scoring.review
    return frozenset({scorer_of(by), by.body, *(("HEAD",) if stands_in else ())})


def scorer_named(scored_by: str) -> str:
    """Return who scores a criterion, in Vietnamese; a body by its code."""
    return SCORERS.get(scored_by, scored_by)
