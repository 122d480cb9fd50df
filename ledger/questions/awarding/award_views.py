"""The result models (`…Told`) of `award_register.py`: a season's quotas, awards and guidance.

A unit's cluster nominates it for an award (`level`); the award is then proposed, and an authority
decides on it. Each of these «steps» has a «verdict»: whether the regulation's conditions were
met then. Points and facts can change afterwards, so an award shows both the values of its last step
(`…_then`) and those at the «cut», the point in time of the query. A «contradiction» is a breach of
a clause, `says` is a Vietnamese message, and «guidance» is the office's annual document that sets
the quotas and the documents that an award's application («file», «dossier») must hold.
"""

from dataclasses import dataclass, replace
from datetime import date
from operator import not_
from typing import Annotated, Literal

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.values import DocumentRef, Points, Value, viet_day
from ledger.questions.answer import Answer
from ledger.questions.awarding.award_grounds import AwardReason, CorrectedTotal
from ledger.questions.awarding.first_verdicts import RejudgedTold
from ledger.questions.inspecting.papers import PaperFate
from ledger.rulebook.awarding import (
    describe_unrecorded_steps,
    describe_voided_grounds,
)

AwardStatus = Literal[
    "PREPARED", "NOMINATED", "PROPOSED", "GRANTED", "REFUSED", "DEFERRED", "CANCELLED"
]
AWARD_STATUSES: dict[str, str] = {
    "PREPARED": "đang chuẩn bị",
    "NOMINATED": "được suy tôn",
    "PROPOSED": "được đề nghị",
    "GRANTED": "đã tặng",
    "REFUSED": "không tặng",
    "DEFERRED": "chưa xét",
    "CANCELLED": "đã hủy",
}
name_codes(AwardStatus, AWARD_STATUSES)
NO_LONGER_NOMINATED = "không còn được suy tôn"

MENDED, LAPSED = "AGAINST_RULES_THEN", "AGAINST_RULES_NOW"
"""Faults of awards whose conditions were unmet only at an earlier step, or only today."""


@dataclass(frozen=True, kw_only=True)
class ContradictionTold:
    """A step that contradicts a clause, with the events that show it."""

    code: str
    clause: str | None
    says: str
    positions: tuple[int, ...] = ()
    serious: bool = True
    """False for a step that the ledger has for no unit of the cluster: it may have been taken."""


@dataclass(frozen=True, kw_only=True)
class AwardVerdict:
    """The verdict of the rules on an award; one that a step recorded has its name, day, position.

    `allowed` is the highest award that it allows. `void_at` are its grounds that are now void.
    """

    says: str
    headline: str
    allowed: str | None
    against_rules: bool
    step: str | None = None
    on: date | None = None
    position: int | None = None
    void_at: tuple[int, ...] = ()


@dataclass(frozen=True, kw_only=True)
class AwardTold:
    """One award of one unit: how far it is, its steps, and what contradicts the rules.

    `decision` is the document of the last decision on it, also of one that refuses, defers or
    cancels it, and `decided_on` the day of that decision.
    `points` are those of the cut, in force since `points_on`; `points_then` the total at the last
    nomination, proposal or decision, on its day `points_then_on`. `moved_by` is the event
    or correction that gave the present points, if they differ; `flagged` are those that ask for
    another look at a granted award. `papers` says what became of documents that acts on this award
    rest on. `granted_by`, `steps` and `beside` are what the regulation in force says of the award;
    nobody grants one that it no longer has. `allowed` is what the last act's verdict allowed.
    """

    unit: str
    cluster: str | None = None
    level: str
    status: str
    authority: str | None = None
    points: Points | None = None
    proposed_by: tuple[str, ...] = ()
    ballot_met: bool | None = None  # whether the council's ballot passed
    cluster_ballot_met: bool | None = None
    standards_met: bool | None = None
    published_from: date | None = None
    published_to: date | None = None
    file: str | None = None
    file_on: date | None = None
    file_late: bool = False
    within_quota: bool | None = None
    review_flagged: bool = False
    papers: tuple[PaperFate, ...] = ()
    contradictions: tuple[ContradictionTold, ...] = ()
    positions: tuple[int, ...] = ()
    points_on: date | None = None
    points_at: int | None = None
    """The position of the event that gave the present points."""
    status_at: int | None = None
    """The position of the last nomination, proposal or decision."""
    points_then: Points | None = None
    points_then_on: date | None = None
    moved_by: AwardReason | None = None
    flagged: tuple[AwardReason, ...] = ()
    decision: DocumentRef | None = None
    decided_on: date | None = None
    level_name: str = ""
    granted_by: str | None = None
    steps: tuple[str, ...] = ()
    beside: bool = False  # a title that is held in addition to an award
    allowed: str | None = None
    nominated: bool = False
    """Whether its cluster nominated the unit for it, or for one that was lowered to it."""
    verdict_then: AwardVerdict | None = None
    """That of the last valid step against the rules; without one, that of the last step."""
    verdict_now: AwardVerdict | None = None
    """At the cut; None before the first step, and if the regulation no longer has the award."""
    lapsed: ContradictionTold | None = None
    """Set if every step kept the conditions, the award is still on, and today they are unmet."""
    ballots: tuple[AwardReason, ...] = ()
    """The council's ballots in order, each with its count and result; the last one holds."""
    passed_over: bool = False
    """Whether it is only nominated, and the council gave all its cluster's places to others."""
    corrected: CorrectedTotal | None = None
    """Set if the last step was recorded with a mistyped total, since corrected to `points_then`."""
    dropped: str | None = None
    """Why a mere nomination has ended. It waits for nothing, and later facts are no fault of it."""
    remarks: tuple[str, ...] = ()
    """What no paper confirms of a proposal or grant, though it breaks no rule."""
    ended: str | None = None
    """Why an award with the status `PREPARED` is no longer nominated, if it once was."""
    rejudged: tuple[RejudgedTold, ...] = ()
    """The steps whose verdict by date is not the one first recorded, each with both."""

    @property
    def status_name(self) -> str:
        """The name of its status, in Vietnamese."""
        return NO_LONGER_NOMINATED if self.ended else AWARD_STATUSES[self.status]

    @property
    def status_says(self) -> str:
        """How far it has come, in Vietnamese."""
        says = self.status_name
        return f"{says}, dừng lại vì {self.dropped}" if self.dropped else says

    @property
    def allowed_now(self) -> str | None:
        """The highest award that today's verdict on this one allows."""
        return self.verdict_now.allowed if self.verdict_now else None

    @property
    def is_proposal(self) -> bool:
        """Whether it was proposed or decided; pages count these, and no mere nomination."""
        return bool(self.proposed_by or self.authority)

    @property
    def goes_upward(self) -> bool:
        """Whether it is proposed to a higher authority, but not yet forwarded by the office."""
        is_above = self.granted_by not in {None, "DISTRICT"}  # DISTRICT is the organising office
        return is_above and self.status == "PROPOSED" and "DISTRICT" not in self.proposed_by

    @property
    def points_moved(self) -> bool:
        """Whether the unit's total today differs from one that the last step relied on."""
        return self.points_then not in {None, self.points}

    @property
    def late_change(self) -> RejudgedTold | None:
        """The last step, if a late document has changed the total with which it was recorded."""
        step = next((step for step in self.rejudged if step.position == self.status_at), None)
        differs = step and step.first_recorded.points != step.by_date.points
        return step if differs and not self.corrected else None

    @property
    def is_on_changed_total(self) -> bool:
        """Whether the award is still on, and its total changed after its last step was recorded."""
        return bool(self.points_moved or self.late_change) and not self.dropped

    @property
    def verdict_moved(self) -> bool:
        """Whether the rules say something else today than at the step, apart from the points."""
        earlier, now = self.verdict_then, self.verdict_now
        return bool(
            earlier and now and (earlier.headline, earlier.allowed) != (now.headline, now.allowed)
        )

    @property
    def faults(self) -> tuple[ContradictionTold, ...]:
        """The award's serious faults for display: `lapsed`, then its breaches with dates."""
        serious_faults = (self.with_timing(fault) for fault in self.contradictions if fault.serious)
        return (self.lapsed, *serious_faults) if self.lapsed else (*serious_faults,)

    @property
    def unrecorded_steps(self) -> tuple[str, ...]:
        """The codes of missing steps that may have been taken without being recorded."""
        return tuple(fault.code for fault in self.contradictions if not fault.serious)

    def with_timing(self, unmet: ContradictionTold) -> ContradictionTold:
        """Add to a breach of conditions its date, and whether they are met today.

        Other breaches are returned unchanged.
        """
        earlier, now = self.verdict_then, self.verdict_now
        if not (unmet.code == "AGAINST_RULES" and earlier and earlier.on and now):
            return unmet
        is_pending = now.headline == "PENDING"
        is_mended = not now.against_rules and not is_pending
        today = "còn thiếu thông tin" if is_pending else "đã đủ"  # "facts are missing", "met"
        # "At <step> on <day> the conditions were unmet; now <still unmet, or `today`>."
        says = (
            f"Khi {earlier.step} ngày {viet_day(earlier.on)} chưa đủ điều kiện, "
            f"nay {'cũng chưa đủ' if now.against_rules else today}"
            f"{describe_voided_grounds(earlier.void_at)}"
        )
        return replace(unmet, code=MENDED if is_mended else unmet.code, says=says)


@dataclass(frozen=True, kw_only=True)
class QuotaTold:
    """One level in one cluster; `quota` is None where guidance and regulation name none.

    `nominated`, `proposed`, `granted` count units that came at least so far.
    """

    cluster: str
    name: str = ""
    level: str
    quota: int | None = None
    nominated: int = 0
    proposed: int = 0
    granted: int = 0
    over: int = 0  # by how many units the quota is exceeded
    tie: str = "NONE"  # a tie for the last slot: NONE, BY_RULE, DECIDED (by the council) or OPEN
    tie_says: str = ""
    tied: tuple[str, ...] = ()
    order: Annotated[tuple[str, ...], Field(exclude_if=not_)] = ()
    """The tied units in the order that the council decided; empty if it decided none."""
    told_apart_by: str | None = None
    level_name: str = ""


class ItemTold(Value):
    """A document a file must hold."""

    code: str
    name: str


class GuidanceTold(Value):
    """The annual guidance in force."""

    position: int
    document: DocumentRef
    dossier_deadline: date | None = None
    dossier_items: tuple[ItemTold, ...] = ()


class AwardRegister(Answer):
    """The register of a season; `guidance` is None while the office has issued none.

    `regulation` is the one in force on the day, `regulation_status` whether a document has it.
    """

    season: str
    regulation: str
    regulation_status: str
    guidance: GuidanceTold | None = None
    structure: tuple[QuotaTold, ...] = ()
    awards: tuple[AwardTold, ...] = ()

    @property
    def unrecorded_step_notes(self) -> dict[str, str]:
        """One sentence for each cluster whose steps are not recorded."""
        codes: dict[str, set[str]] = {}
        for award in (award for award in self.awards if award.unrecorded_steps):
            codes.setdefault(award.cluster or award.unit, set()).update(award.unrecorded_steps)
        return {cluster: describe_unrecorded_steps(lacking) for cluster, lacking in codes.items()}
