"""The stages (giai đoạn) of a scorecard's workflow, and the layers that hold its points.

Several parties score a unit in turn. The stage shows how far the scorecard has come, and so who may
change it. The layer shows which party set the points: the unit scores itself, the head of its
cluster reviews that, the cluster's meeting agrees the points, and the council verifies them.
"""

from collections.abc import Collection
from enum import StrEnum

from ledger.kernel.actors import Actor, Role
from ledger.kernel.terms import SCORECARD_STAGES
from ledger.rulebook.regulation import Regulation


class Layer(StrEnum):
    """One of a scorecard's four layers of points, in the order in which they are scored."""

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
    MISSING = "MISSING"  # the unit sent no self-score
    RETURNED = "RETURNED"  # the self-score was sent back to the unit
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
"""The stages in which the unit may submit or resubmit its self-score."""
STAGES_WITH_RESULT = frozenset({CardStage.REVIEWED, CardStage.AGREED, CardStage.VERIFIED})
"""The stages in which the scorecard has a result to notify."""
OPEN_FOR_HEAD = frozenset({CardStage.REVIEW, CardStage.REVIEWED})
RECOMPUTABLE_STAGES = frozenset({CardStage.SUBMITTED, *OPEN_FOR_HEAD})
LOCKED_STAGES = frozenset({CardStage.AGREED, CardStage.VERIFIED})


def stages_ready_for_agreement(rules: Regulation) -> frozenset[CardStage]:
    """Return the stages in which a scorecard is ready for the cluster to agree its points.

    Normally the review must be complete. If the regulation has no review, as when clusters have no
    head, a submitted self-score is enough.
    """
    return frozenset({CardStage.REVIEWED}) if rules.scoring.review else RECOMPUTABLE_STAGES


def stages_ready_for_council(rules: Regulation) -> frozenset[CardStage]:
    """Return the stages in which a scorecard is ready for the council's verification.

    That is AGREED, and also the stages just before it if the regulation requires no agreement.
    """
    earlier = () if rules.scoring.agreed else stages_ready_for_agreement(rules)
    return frozenset({CardStage.AGREED, *earlier})


_NEXT_COMMAND = {
    CardStage.EMPTY: "scorecard.submit",
    CardStage.MISSING: "scorecard.submit",
    CardStage.RETURNED: "scorecard.submit",
    CardStage.SUBMITTED: "scorecard.open-review",
    CardStage.REVIEW: "scorecard.complete-review",
    CardStage.REVIEWED: "cluster.agree-scores",
}


def next_command_towards(
    stage: CardStage, targets: Collection[CardStage], rules: Regulation | None = None
) -> str | None:
    """Return the name of the next command that advances a scorecard towards a `targets` stage.

    Returns None if the scorecard has already reached or passed the earliest of `targets`.

    >>> next_command_towards(CardStage.SUBMITTED, OPEN_FOR_HEAD)
    'scorecard.open-review'
    >>> next_command_towards(CardStage.AGREED, RECOMPUTABLE_STAGES) is None
    True
    """
    order = [*CardStage]
    if order.index(stage) >= min(map(order.index, targets)):
        return None
    is_ready = rules and stage in stages_ready_for_agreement(rules)
    return _NEXT_COMMAND[CardStage.REVIEWED if is_ready else stage]


def only_council_changes(rules: Regulation) -> bool:
    """Return whether the secretariat is forbidden to change points when verifying (R-27)."""
    return any(reading.rule == "R-27" for reading in rules.readings)


def stage_after_determination(
    stage: CardStage, closed_from: CardStage | None, *, verifies: bool | None = None
) -> CardStage:
    """Return a scorecard's stage after the council has decided some of its points.

    The decision locks the scorecard (AGREED), and reopens it if it was closed. The stage is
    VERIFIED only if the scorecard was verified before, or if `verifies` is set. That flag means
    that no agreement had locked the scorecard, so the decision makes all of its points final.
    """
    before = closed_from if stage is CardStage.CLOSED else stage
    return CardStage.VERIFIED if verifies or before is CardStage.VERIFIED else CardStage.AGREED


SCORERS = {
    "SELF": "chính đơn vị",
    "HEAD": "cụm, khối trưởng",
    "STANDING_BODY": "Thường trực Hội đồng TĐKT",
}


def scorer_of(actor: Actor) -> str:
    """Return the code that identifies this actor in a criterion's `scored_by` field.

    It is HEAD for a cluster's head or deputy, STANDING_BODY for the council's secretariat, and the
    code of the actor's organisation otherwise.
    """
    if actor.role in {Role.HEAD, Role.DEPUTY}:
        return "HEAD"
    return actor.role.value if actor.role is Role.STANDING_BODY else actor.body


def scorer_codes_of(actor: Actor, rules: Regulation) -> frozenset[str]:
    """Return the `scored_by` codes of the criteria that this actor is assigned to score.

    If the regulation has no review by a cluster's head, the council's secretariat also scores the
    head's criteria.
    """
    stands_in = actor.role is Role.STANDING_BODY and not rules.scoring.review
    codes = frozenset({scorer_of(actor), actor.body})
    return codes | {"HEAD"} if stands_in else codes


def scorer_name(scored_by: str) -> str:
    """Return the Vietnamese name of a criterion's scorer, or its code if it has none."""
    return SCORERS.get(scored_by, scored_by)
