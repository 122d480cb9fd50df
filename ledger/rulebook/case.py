"""The input of an eligibility check: the facts about one unit, called its case (hồ sơ xét).

The facts are its points, the rating of its Party organisation, and whatever counts against it, such
as inspections or disciplined staff. Each fact holds the positions of its events. `eligibility`
derives from them which awards the unit can be proposed for.
"""

from decimal import Decimal
from typing import NamedTuple

from ledger.rulebook.raters import Rater
from ledger.rulebook.regulation import (
    DisciplineForm,
    InspectionStatus,
    PartyLevel,
    ProsecutionOutcome,
    ProsecutionStage,
    ShortcomingKind,
)

Positions = tuple[int, ...]
"""The journal positions of the events that establish a fact; empty when there is no ledger."""


class Shortcoming(NamedTuple):
    """A shortcoming the council found (hạn chế, khuyết điểm; vụ việc gây bức xúc)."""

    kind: ShortcomingKind
    positions: Positions = ()


class DeferralException(NamedTuple):
    """An approved exception to one deferral ground: who approved it, on which document."""

    authority: str
    document: str
    positions: Positions = ()


class Inspection(NamedTuple):
    """An inspection of the unit, with any approved exception to the deferral it causes."""

    signs_of_violation: bool
    status: InspectionStatus
    exception: DeferralException | None = None
    positions: Positions = ()


class Discipline(NamedTuple):
    """Discipline of one of the unit's people; `leader`: a leading official.

    `chief`: that official is the unit's chief or a deputy of the chief; None if it was not said.
    """

    leader: bool
    form: DisciplineForm
    positions: Positions = ()
    chief: bool | None = None


class ProsecutionCase(NamedTuple):
    """Criminal proceedings against one of the unit's people, and how they ended, if they did."""

    stage: ProsecutionStage
    ended: ProsecutionOutcome | None = None
    positions: Positions = ()


class VerifiedMatter(NamedTuple):
    """A matter that is or was being verified; `violation`: what was concluded, None while open."""

    kind: str
    violation: bool | None = None
    positions: Positions = ()


class Confirmation(NamedTuple):
    """The answer of the person in charge on a condition, or on a clause that is applied by hand.

    `code` is the condition's code or the clause's id. `applies`: it speaks against the unit.
    """

    code: str
    applies: bool
    positions: Positions = ()


class BeyondGradeQuota(NamedTuple):
    """The unit misses a grade's quota of `number` units, or is `tied` for the last slot."""

    grade: str
    number: int
    tied: bool = False


class Facts(NamedTuple):
    """Everything known about a unit that affects its eligibility for the `requested` award.

    `points` is the total with bonus and penalty, or None while unknown or incomplete. It is
    `points_provisional` until the council has determined it. `party_rating` is None while there
    is none; `rated_by` is None if only the level is known.

    `scale` is the scorecard's, or None for the regulation's own. `zero` says whether a
    criterion scored zero, and is None if the scorecard has only a total.

    `confirmed` holds a person's answers on conditions. An unanswered condition is a missing
    fact if `must_confirm`, and otherwise does not apply. `grade` is the decided grade, or None
    if it is only computed. `holds` names the titles that were granted, and `lacks` those that
    were refused or for which the cluster has no slot.
    """

    requested: str
    points: Decimal | None
    party_rating: PartyLevel | None = None
    shortcomings: tuple[Shortcoming, ...] = ()
    inspections: tuple[Inspection, ...] = ()
    disciplines: tuple[Discipline, ...] = ()
    prosecutions: tuple[ProsecutionCase, ...] = ()
    points_provisional: bool = False
    points_positions: Positions = ()
    party_positions: Positions = ()
    rated_by: Rater | None = None
    matters: tuple[VerifiedMatter, ...] = ()
    scale: Decimal | None = None
    zero: bool | None = False
    no_self_score: bool = False
    confirmed: tuple[Confirmation, ...] = ()
    grade: str | None = None
    grade_positions: Positions = ()
    must_confirm: bool = False
    holds: tuple[str, ...] = ()
    lacks: tuple[str, ...] = ()
    beyond: tuple[BeyondGradeQuota, ...] = ()
