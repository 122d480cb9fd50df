"""The state and the fold of a conduct record: the cases that bear on one unit's awards.

To decide on a unit's awards, the rulebook needs the current status of each case: an inspection, a
disciplinary measure, a prosecution and so on. Such a case is called a ground (căn cứ).

Each ground is immutable and lists the positions of its events. A ground that was annulled,
withdrawn or attributed to another unit stays visible, but its `counts` is False.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, Self

from ledger.aggregates.conduct.events import (
    ConditionReplacedByDecision,
    ConditionReplacementWithdrawn,
    ConditionsConfirmed,
    ConductAttributed,
    DeepReviewRecorded,
    DeferralExceptionApproved,
    DeferralExceptionRevoked,
    DisciplineAnnulled,
    DisciplineRecorded,
    InspectionConcluded,
    InspectionOpened,
    ProsecutionAdvanced,
    ProsecutionEnded,
    ProsecutionRecorded,
    RemediationCompleted,
    ShortcomingFound,
    ShortcomingWithdrawn,
)
from ledger.aggregates.conduct.terms import InspectionKind, Outcome, Post, ReviewSubject
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Refused, Unjustified, WrongStage
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef
from ledger.rulebook.regulation import (
    DisciplineForm,
    InspectionStatus,
    PartyLevel,
    ProsecutionOutcome,
    ProsecutionStage,
    ShortcomingKind,
)

PARTY_CONDITION_CLAUSE = clause_about("party.condition")
DOWNGRADE = clause_about("award.lower")
DEFERRAL = clause_about("award.defer")
EXCLUSION = clause_about("conduct.exclude")
CONDITIONS = clause_about("award.conditions")
PARTY_RATING_CLAUSE = clause_about("party.rating")


@dataclass(frozen=True, slots=True, kw_only=True)
class Ground:
    """One case in a conduct record, with its code and the journal positions of its events."""

    code: str
    positions: tuple[int, ...]
    withdrawn: bool = False
    counts_for: str | None = None
    """The other unit to which the council attributed this case, if any."""

    @property
    def counts(self) -> bool:
        """Return whether the case is neither withdrawn nor attributed to another unit."""
        return not self.withdrawn and self.counts_for is None


@dataclass(frozen=True, slots=True, kw_only=True)
class DeferralExceptionState:
    """A current approval that one inspection does not defer awards."""

    authority: str
    document: str
    position: int


@dataclass(frozen=True, slots=True, kw_only=True)
class InspectionState(Ground):
    """An inspection, check or audit, with its current state."""

    kind: InspectionKind
    body: str
    signs_of_violation: bool
    opened_on: date
    status: InspectionStatus = "OPEN"
    exception: DeferralExceptionState | None = None

    @property
    def awaits_remediation(self) -> bool:
        """Return whether the inspection required fixes that the unit has not completed yet."""
        return self.status == "REMEDIATION_PENDING"

    @property
    def may_be_excepted(self) -> bool:
        """Return whether the inspection currently defers awards and has no approved exception."""
        return not self.exception and (
            self.awaits_remediation or (self.status == "OPEN" and self.signs_of_violation)
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class DisciplineState(Ground):
    """A disciplinary measure against one person of the unit."""

    leader: bool
    form: DisciplineForm
    offence_unit: str | None = None
    post: Post | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class ProsecutionState(Ground):
    """A criminal case against one person, with its current state."""

    stage: ProsecutionStage
    ended: ProsecutionOutcome | None = None
    offence_unit: str | None = None

    @property
    def is_investigated(self) -> bool:
        """Return whether the case is still under investigation: not ended and not prosecuted."""
        return not self.ended and self.stage != "PROSECUTED"


@dataclass(frozen=True, slots=True, kw_only=True)
class ShortcomingState(Ground):
    """A shortcoming found by the council."""

    kind: ShortcomingKind


@dataclass(frozen=True, slots=True, kw_only=True)
class DeepReview(Ground):
    """The result of an in-depth review."""

    reviewed: ReviewSubject
    as_of: date


@dataclass(frozen=True, slots=True, kw_only=True)
class Replacement(Ground):
    """An assessment that replaces the party rating, by decision of the council."""

    clause: str
    level: PartyLevel
    assessed_by: str


_CONCLUDED: dict[Outcome, InspectionStatus] = {
    "CLEAN": "CONCLUDED_CLEAN",
    "REMEDIATION_REQUIRED": "REMEDIATION_PENDING",
}


@dataclass(frozen=True, kw_only=True)
class Grounds(State):
    """All cases in a unit's conduct record, including ended ones, by code in recording order."""

    inspections: Mapping[str, InspectionState] = field(default_factory=dict)
    disciplines: Mapping[str, DisciplineState] = field(default_factory=dict)
    prosecutions: Mapping[str, ProsecutionState] = field(default_factory=dict)
    shortcomings: Mapping[str, ShortcomingState] = field(default_factory=dict)
    deep_reviews: Mapping[str, DeepReview] = field(default_factory=dict)
    replacements: Mapping[str, Replacement] = field(default_factory=dict)
    confirmed: Mapping[str, tuple[bool, int]] = field(default_factory=dict)
    """For each manually checked condition: the latest answer, and its journal position."""

    @property
    def unit(self) -> str:
        """Return the code of the unit that this conduct record belongs to."""
        return self.code(2)

    @property
    def codes(self) -> frozenset[str]:
        """Return the codes of all cases in this conduct record, of every kind."""
        return frozenset().union(
            self.inspections,
            self.disciplines,
            self.prosecutions,
            self.shortcomings,
            self.deep_reviews,
            self.replacements,
        )

    @property
    def personal_cases(self) -> Mapping[str, Ground]:
        """Return the disciplines and prosecutions: the cases attributable to another unit."""
        return {**self.disciplines, **self.prosecutions}

    # Guards and helpers for the commands

    def check_code_unused(self, code: str, clause: str) -> None:
        """Raise Refused, citing the clause `clause`, if another case already has this code."""
        if code in self.codes:
            raise Refused(f"mã {code} đã dùng cho một việc khác", under=clause, field="code")

    def inspection(self, code: str) -> InspectionState:
        """Return the inspection with this code. Raises Refused if there is none."""
        return require_case(self.inspections, code, "cuộc thanh tra, kiểm tra", DEFERRAL)

    def ongoing_prosecution(self, code: str) -> ProsecutionState:
        """Return the ongoing criminal case with this code.

        Raises Refused if there is no such case, and WrongStage if it has ended.
        """
        prosecution = require_case(self.prosecutions, code, "vụ việc khởi tố, truy tố", EXCLUSION)
        if prosecution.ended:
            raise WrongStage(f"vụ việc {code} đã kết thúc", under=EXCLUSION, field="code")
        return prosecution

    # The fold

    def after(  # noqa: C901, PLR0911, PLR0912 — one case per event
        self, recorded: AnyRecorded
    ) -> Self:
        """Apply one event and return the new state."""
        position = recorded.position
        match recorded.facts:
            case InspectionOpened() as e:
                inspection = InspectionState(
                    code=e.code,
                    positions=(position,),
                    kind=e.kind,
                    body=e.body,
                    signs_of_violation=e.signs_of_violation,
                    opened_on=e.opened_on,
                )
                return replace(self, inspections={**self.inspections, e.code: inspection})
            case InspectionConcluded(code=code, outcome=outcome):
                return self._update_inspection(code, position, status=_CONCLUDED[outcome])
            case RemediationCompleted(code=code):
                return self._update_inspection(code, position, status="REMEDIATED")
            case DeferralExceptionApproved(ground=code) as e:
                exception = DeferralExceptionState(
                    authority=e.authority, document=e.document.printed, position=position
                )
                return self._update_inspection(code, position, exception=exception)
            case DeferralExceptionRevoked(ground=code):
                return self._update_inspection(code, position, exception=None)
            case DisciplineRecorded() as e:
                discipline = DisciplineState(
                    code=e.code,
                    positions=(position,),
                    leader=e.leader,
                    form=e.form,
                    post=e.post,
                    offence_unit=e.offence_unit,
                )
                return replace(self, disciplines={**self.disciplines, e.code: discipline})
            case DisciplineAnnulled(code=code):
                return replace(
                    self, disciplines=update_case(self.disciplines, code, position, withdrawn=True)
                )
            case ProsecutionRecorded() as e:
                prosecution = ProsecutionState(
                    code=e.code, positions=(position,), stage=e.stage, offence_unit=e.offence_unit
                )
                return replace(self, prosecutions={**self.prosecutions, e.code: prosecution})
            case ProsecutionAdvanced(code=code, after=stage):
                return replace(
                    self, prosecutions=update_case(self.prosecutions, code, position, stage=stage)
                )
            case ProsecutionEnded(code=code, outcome=ended):
                return replace(
                    self, prosecutions=update_case(self.prosecutions, code, position, ended=ended)
                )
            case ConductAttributed(code=code, after=unit):
                elsewhere = None if unit == self.unit else unit
                return replace(
                    self,
                    disciplines=update_case(self.disciplines, code, position, counts_for=elsewhere),
                    prosecutions=update_case(
                        self.prosecutions, code, position, counts_for=elsewhere
                    ),
                )
            case ShortcomingFound() as e:
                shortcoming = ShortcomingState(code=e.code, positions=(position,), kind=e.kind)
                return replace(self, shortcomings={**self.shortcomings, e.code: shortcoming})
            case ShortcomingWithdrawn(code=code):
                return replace(
                    self,
                    shortcomings=update_case(self.shortcomings, code, position, withdrawn=True),
                )
            case DeepReviewRecorded() as e:
                review = DeepReview(
                    code=e.code, positions=(position,), reviewed=e.reviewed, as_of=e.as_of
                )
                return replace(self, deep_reviews={**self.deep_reviews, e.code: review})
            case ConditionReplacedByDecision() as e:
                replacement = Replacement(
                    code=e.code,
                    positions=(position,),
                    clause=e.clause,
                    level=e.level,
                    assessed_by=e.assessed_by,
                )
                return replace(self, replacements={**self.replacements, e.code: replacement})
            case ConditionReplacementWithdrawn(code=code):
                return replace(
                    self,
                    replacements=update_case(self.replacements, code, position, withdrawn=True),
                )
            case ConditionsConfirmed(answers=answers):
                latest_answers = {
                    answer.condition: (answer.applies, position) for answer in answers
                }
                return replace(self, confirmed={**self.confirmed, **latest_answers})
            case _:
                return self

    def _update_inspection(
        self,
        code: str,
        position: int,
        **changes: Any,  # noqa: ANN401 — the fields of an inspection
    ) -> Self:
        """Return a copy in which the event at `position` has updated one inspection's fields."""
        return replace(self, inspections=update_case(self.inspections, code, position, **changes))


def cases_in_force[G: Ground](grounds: Mapping[str, G]) -> tuple[G, ...]:
    """Return the cases not withdrawn or attributed to another unit, in recording order."""
    return tuple(g for g in grounds.values() if g.counts)


def require_case[G: Ground](grounds: Mapping[str, G], code: str, kind: str, under: str) -> G:
    """Return the conduct case with this code, or raise Refused citing the clause `under`.

    `kind` names the type of case in the Vietnamese error message.
    """
    if code not in grounds:
        raise Refused(f"không có {kind} mang mã {code}", under=under, field="code")
    return grounds[code]


def update_case[G: Ground](
    grounds: Mapping[str, G],
    code: str,
    position: int,
    **changes: Any,  # noqa: ANN401 — the fields of a ground
) -> Mapping[str, G]:
    """Return a copy of `grounds` with one case's fields updated by the event at `position`.

    The position is appended to that case's history. An unknown code changes nothing.
    """
    if code not in grounds:
        return grounds
    ground = grounds[code]
    positions = (*ground.positions, position)
    return {**grounds, code: replace(ground, positions=positions, **changes)}


def require_paper(document: DocumentRef | None, act: str, under: str) -> DocumentRef:
    """Return a required supporting document, or raise Unjustified if it is missing.

    The error names the command (`act`, in Vietnamese) and cites the clause `under`.
    """
    if document is None:
        raise Unjustified(f"{act} phải dẫn văn bản", under=under, field="document")
    return document
