"""A case (hồ sơ xét): the known facts that decide which awards a unit can be proposed for.

Each fact names its events. The verdict on the facts is in `eligibility`.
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
"""Places in the journal of the events a fact rests on; empty when there is no ledger."""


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
    """An inspection, or a conclusion to be carried out; the exception is to this very ground."""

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


class Beyond(NamedTuple):
    """A grade that only `number` units get; the unit is not among them, or is `tied`."""

    grade: str
    number: int
    tied: bool = False


class Facts(NamedTuple):
    """What is known of a unit's case.

    `points` is the total with bonus and penalty, None while it is not known or incomplete;
    `points_provisional` while it is not the council's. `party_rating` is None while there is none;
    `rated_by` is None if only the level is known.

    `scale` is the card's, None for the regulation's own. `zero`: a criterion has no points;
    None if the card has only a total.
    `confirmed` are the answers on conditions; one without an answer is an open question if
    `must_confirm`, and otherwise does not apply. `grade` is the decided one, None while the rules
    alone give it. `holds` names titles that were granted, `lacks` those that were refused or for
    which the cluster has no place.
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
    beyond: tuple[Beyond, ...] = ()
