"""Commands on a unit's conduct record (sổ theo dõi chấp hành).

Points alone do not decide an award: an open inspection may defer it, a disciplined official may
exclude the unit, and a shortcoming may lower the award. The conduct record tracks such cases.

    InspectionOpened -> InspectionConcluded CLEAN
                     -> InspectionConcluded REMEDIATION_REQUIRED -> RemediationCompleted
      DeferralExceptionApproved -> DeferralExceptionRevoked      for one unresolved inspection
    DisciplineRecorded -> DisciplineAnnulled
    ProsecutionRecorded -> ProsecutionAdvanced -> ProsecutionEnded
      ConductAttributed                    a discipline or prosecution counts for another unit
    ShortcomingFound -> ShortcomingWithdrawn
    DeepReviewRecorded                     no effect of its own
    ConditionReplacedByDecision -> ConditionReplacementWithdrawn
    ConditionsConfirmed+                   award conditions that the ledger cannot check itself

Each case has a unique code. Cases are recorded whenever they arrive, even late. Nothing here
decides eligibility: the rulebook does that from the state in `grounds.py`. A case that has ended
stays visible, with its outcome. If its first event is declared an error, its later events are
void too.
Stream: `conduct/<season>/<unit>`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.conduct.events import (
    ConditionAnswer,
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
from ledger.aggregates.conduct.grounds import (
    CONDITIONS,
    DEFERRAL,
    DOWNGRADE,
    EXCLUSION,
    PARTY_CONDITION_CLAUSE,
    PARTY_RATING_CLAUSE,
    Grounds,
    require_case,
    require_paper,
)
from ledger.aggregates.conduct.terms import InspectionKind, Outcome, Post, ReviewSubject
from ledger.kernel.refusals import Faults, Refused, WrongStage, require_document_and_reason
from ledger.kernel.values import DocumentRef
from ledger.rulebook.regulation import (
    DisciplineForm,
    PartyLevel,
    ProsecutionOutcome,
    ProsecutionStage,
    ShortcomingKind,
)


@dataclass(frozen=True, kw_only=True)
class Conduct(
    Grounds, kind="conduct", key=("season", "unit"), called="sổ theo dõi chấp hành của {1}, năm {0}"
):
    """The aggregate of one unit's conduct record: the state in `Grounds`, plus the commands."""

    review_cause = "CONDUCT_MOVED"

    # Commands on inspections

    def open_inspection(
        self,
        code: str,
        *,
        body: str,
        signs_of_violation: bool,
        opened_on: date,
        kind: InspectionKind = "INSPECTION",
        document: DocumentRef | None = None,
        subject: str | None = None,
    ) -> InspectionOpened:
        """Record that an organisation (`body`) began an inspection, check or audit of the unit.

        Raises Refused if `code` is already in use in this conduct record.
        """
        self.check_code_unused(code, DEFERRAL)
        return InspectionOpened(
            code=code,
            kind=kind,
            body=body,
            signs_of_violation=signs_of_violation,
            opened_on=opened_on,
            document=document,
            subject=subject,
        )

    def conclude_inspection(
        self,
        code: str,
        outcome: Outcome,
        *,
        document: DocumentRef | None,
        conclusion: str | None = None,
    ) -> InspectionConcluded:
        """Record the outcome of an inspection. It must be open, and `document` is required."""
        inspection = self.inspection(code)
        if inspection.status != "OPEN":
            raise WrongStage(f"{code} đã có kết luận", under=DEFERRAL, field="code")
        return InspectionConcluded(
            code=code,
            kind=inspection.kind,
            body=inspection.body,
            outcome=outcome,
            document=require_paper(document, "kết luận", DEFERRAL),
            conclusion=conclusion,
        )

    def complete_remediation(
        self, code: str, *, document: DocumentRef | None
    ) -> RemediationCompleted:
        """Record that the unit fixed everything that an inspection's conclusion required.

        Raises Refused if no remediation is pending, or if `document` is missing.
        """
        inspection = self.inspection(code)
        if not inspection.awaits_remediation:
            raise Refused(
                f"{code} không có kết luận, kiến nghị còn phải khắc phục",
                under=DEFERRAL,
                field="code",
            )
        return RemediationCompleted(
            code=code,
            kind=inspection.kind,
            body=inspection.body,
            document=require_paper(document, "ghi nhận khắc phục xong", DEFERRAL),
        )

    def approve_exception(
        self, ground: str, *, authority: str, document: DocumentRef | None, reason: str | None
    ) -> DeferralExceptionApproved:
        """Record an authority's approval that one inspection will not defer the unit's awards.

        `ground` is the inspection's code. It must be open with signs of violation, or await
        remediation, and have no exception yet. A document and a reason are required.
        """
        inspection = self.inspection(ground)
        if inspection.status in {"CONCLUDED_CLEAN", "REMEDIATED"}:
            raise WrongStage(
                f"{ground} đã kết thúc nên không cần ngoại lệ", under=DEFERRAL, field="code"
            )
        if inspection.status == "OPEN" and not inspection.signs_of_violation:
            raise Refused(
                f"{ground} không có dấu hiệu vi phạm nên không cần ngoại lệ",
                under=DEFERRAL,
                field="code",
            )
        if not inspection.may_be_excepted:
            raise WrongStage(f"{ground} đã được chấp thuận ngoại lệ", under=DEFERRAL, field="code")
        basis, stated_reason = require_document_and_reason(
            document, reason, "chấp thuận ngoại lệ", DEFERRAL
        )
        return DeferralExceptionApproved(
            ground=ground,
            kind=inspection.kind,
            body=inspection.body,
            authority=authority,
            document=basis,
            reason=stated_reason,
        )

    def revoke_exception(
        self, ground: str, *, authority: str, document: DocumentRef | None, reason: str | None
    ) -> DeferralExceptionRevoked:
        """Revoke the exception that kept the inspection `ground` from deferring awards.

        Raises Refused if no exception is in force, or if the document or the reason is missing.
        """
        inspection = self.inspection(ground)
        if not inspection.exception:
            raise Refused(f"{ground} không có ngoại lệ đang hiệu lực", under=DEFERRAL, field="code")
        basis, stated_reason = require_document_and_reason(
            document, reason, "rút chấp thuận ngoại lệ", DEFERRAL
        )
        return DeferralExceptionRevoked(
            ground=ground,
            kind=inspection.kind,
            body=inspection.body,
            authority=authority,
            document=basis,
            reason=stated_reason,
        )

    # Commands on disciplinary measures and criminal cases

    def record_discipline(  # noqa: PLR0913 — each is a fact of the event
        self,
        code: str,
        form: DisciplineForm,
        *,
        leader: bool,
        person: str | None,
        document: DocumentRef | None,
        offence_from: date | None = None,
        offence_to: date | None = None,
        offence_unit: str | None = None,
        post: Post | None = None,
    ) -> DisciplineRecorded:
        """Record a disciplinary measure against a person of the unit, which may bar its awards.

        `leader` is whether the person is a leading official; only then may `post` be given.
        `offence_unit` is where the offence happened, if in another unit. `person` and `document`
        are required.
        """
        faults = Faults(EXCLUSION)
        with faults.at():
            self.check_code_unused(code, EXCLUSION)
        somebody = faults.require(
            person, "ghi nhận kỷ luật phải nêu mã người bị kỷ luật", field="person"
        )
        faults.check(
            not offence_from or not offence_to or offence_from <= offence_to,
            "thời gian vi phạm kết thúc trước khi bắt đầu",
            field="offence_to",
        )
        faults.check(leader or not post, "chỉ nêu chức vụ của cán bộ lãnh đạo", field="post")
        basis = faults.require_document(document, "ghi nhận kỷ luật")
        faults.refuse()
        return DisciplineRecorded(
            code=code,
            person=somebody,
            leader=leader,
            form=form,
            document=basis,
            offence_from=offence_from,
            offence_to=offence_to,
            post=post,
            offence_unit=offence_unit,
        )

    def annul_discipline(
        self, code: str, *, document: DocumentRef | None, reason: str | None
    ) -> DisciplineAnnulled:
        """Record that a disciplinary measure was annulled, so it stops counting against the unit.

        A document and a reason are required. Raises WrongStage if it is already annulled.
        """
        discipline = require_case(self.disciplines, code, "kỷ luật", EXCLUSION)
        if discipline.withdrawn:
            raise WrongStage(f"kỷ luật {code} đã hủy", under=EXCLUSION, field="code")
        basis, stated_reason = require_document_and_reason(
            document, reason, "hủy kỷ luật", EXCLUSION
        )
        return DisciplineAnnulled(
            code=code,
            form=discipline.form,
            document=basis,
            reason=stated_reason,
        )

    def record_prosecution(
        self,
        code: str,
        stage: ProsecutionStage,
        *,
        person: str | None,
        document: DocumentRef | None,
        offence_unit: str | None = None,
    ) -> ProsecutionRecorded:
        """Record a criminal case against a person of the unit, at the stage first reported.

        `offence_unit` is where the offence happened, if in another unit. `person` and `document`
        are required.
        """
        faults = Faults(EXCLUSION)
        with faults.at():
            self.check_code_unused(code, EXCLUSION)
        somebody = faults.require(
            person, "ghi nhận khởi tố, truy tố phải nêu mã người liên quan", field="person"
        )
        basis = faults.require_document(document, "ghi nhận khởi tố, truy tố")
        faults.refuse()
        return ProsecutionRecorded(
            code=code,
            person=somebody,
            stage=stage,
            document=basis,
            offence_unit=offence_unit,
        )

    def advance_prosecution(
        self, code: str, *, document: DocumentRef | None
    ) -> ProsecutionAdvanced:
        """Move a criminal case from investigation to prosecution.

        Raises WrongStage if the case has ended or is already being prosecuted.
        """
        prosecution = self.ongoing_prosecution(code)
        if not prosecution.is_investigated:
            raise WrongStage(f"vụ việc {code} đã truy tố", under=EXCLUSION, field="code")
        return ProsecutionAdvanced(
            code=code,
            before=prosecution.stage,
            after="PROSECUTED",
            document=require_paper(document, "ghi nhận truy tố", EXCLUSION),
        )

    def end_prosecution(
        self, code: str, outcome: ProsecutionOutcome, *, document: DocumentRef | None
    ) -> ProsecutionEnded:
        """Record the outcome of a criminal case. If it resumes later, record it as a new case."""
        prosecution = self.ongoing_prosecution(code)
        return ProsecutionEnded(
            code=code,
            stage=prosecution.stage,
            outcome=outcome,
            document=require_paper(document, "ghi nhận kết thúc vụ việc", EXCLUSION),
        )

    def attribute(
        self, code: str, unit: str, *, document: DocumentRef | None, reason: str | None
    ) -> ConductAttributed:
        """Record the council's decision that a discipline or prosecution counts against `unit`.

        The caller must also record the case in that unit's conduct record. Raises Refused if the
        case already counts against `unit`, or if the document or the reason is missing.
        """
        case = require_case(self.personal_cases, code, "kỷ luật, khởi tố, truy tố", EXCLUSION)
        current_unit = case.counts_for or self.unit
        act = "quyết định đơn vị chịu trách nhiệm"
        faults = Faults(EXCLUSION)
        faults.check(unit != current_unit, f"{code} đang tính cho {unit}", field="unit")
        basis = faults.require_document(document, act)
        stated_reason = faults.require_reason(reason, act)
        faults.refuse()
        return ConductAttributed(
            code=code,
            before=current_unit,
            after=unit,
            document=basis,
            reason=stated_reason,
        )

    # The council's commands

    def find_shortcoming(
        self,
        code: str,
        kind: ShortcomingKind,
        *,
        document: DocumentRef | None,
        ground: str | None,
        meeting: str | None = None,
        occurred_on: date | None = None,
        relies_on: Sequence[int] = (),
        double_effect: Sequence[int] = (),
    ) -> ShortcomingFound:
        """Record the council's finding that the unit had a shortcoming, which lowers its award.

        The regulation says by how much; several findings do not add up. `ground` is the reason,
        and `relies_on` lists the positions of the events used as evidence. If these include a
        reprimand that already cost points, `double_effect` lists the events that deducted them
        (R-20).
        """
        faults = Faults(DOWNGRADE)
        with faults.at():
            self.check_code_unused(code, DOWNGRADE)
        faults.check(ground, "kết luận hạn chế, khuyết điểm phải nêu căn cứ", field="ground")
        basis = faults.require_document(document, "kết luận hạn chế, khuyết điểm")
        faults.refuse()
        return ShortcomingFound(
            code=code,
            kind=kind,
            occurred_on=occurred_on,
            document=basis,
            meeting=meeting,
            relies_on=tuple(relies_on),
            double_effect=tuple(double_effect) or None,
            ground=ground,
        )

    def withdraw_shortcoming(
        self, code: str, *, document: DocumentRef | None, reason: str | None
    ) -> ShortcomingWithdrawn:
        """Record that the council withdrew its finding of a shortcoming.

        Raises WrongStage if it is already withdrawn.
        """
        shortcoming = require_case(self.shortcomings, code, "hạn chế, khuyết điểm", DOWNGRADE)
        if shortcoming.withdrawn:
            raise WrongStage(f"kết luận {code} đã rút", under=DOWNGRADE, field="code")
        basis, stated_reason = require_document_and_reason(
            document, reason, "rút kết luận", DOWNGRADE
        )
        return ShortcomingWithdrawn(
            code=code,
            kind=shortcoming.kind,
            document=basis,
            reason=stated_reason,
        )

    def replace_condition(
        self,
        code: str,
        level: PartyLevel,
        *,
        assessed_by: str,
        document: DocumentRef | None,
        reason: str | None,
        meeting: str | None = None,
        clause: str = PARTY_CONDITION_CLAUSE,
    ) -> ConditionReplacedByDecision:
        """Record that the council accepts another assessment in place of the unit's party rating.

        This is for a unit that cannot have the Party organisation rating that an award requires.
        `level` is the substitute rating, and `clause` the clause that sets the requirement.
        """
        faults = Faults(PARTY_CONDITION_CLAUSE)
        with faults.at():
            self.check_code_unused(code, PARTY_CONDITION_CLAUSE)
        basis = faults.require_document(document, "thay điều kiện")
        stated_reason = faults.require_reason(reason, "thay điều kiện")
        faults.refuse()
        return ConditionReplacedByDecision(
            code=code,
            clause=clause,
            level=level,
            assessed_by=assessed_by,
            document=basis,
            meeting=meeting,
            reason=stated_reason,
        )

    def withdraw_replacement(
        self, code: str, *, document: DocumentRef | None, reason: str | None
    ) -> ConditionReplacementWithdrawn:
        """Record that the council no longer accepts a substitute for the unit's party rating."""
        replacement = require_case(
            self.replacements, code, "thay điều kiện", PARTY_CONDITION_CLAUSE
        )
        if replacement.withdrawn:
            raise WrongStage(
                f"quyết định {code} đã rút", under=PARTY_CONDITION_CLAUSE, field="code"
            )
        basis, stated_reason = require_document_and_reason(
            document, reason, "rút quyết định thay điều kiện", PARTY_CONDITION_CLAUSE
        )
        return ConditionReplacementWithdrawn(
            code=code,
            clause=replacement.clause,
            document=basis,
            reason=stated_reason,
        )

    def confirm_conditions(
        self,
        conditions: Mapping[str, str],
        applies: Sequence[str],
        *,
        document: DocumentRef | None,
        reason: str | None,
    ) -> ConditionsConfirmed:
        """Record manual answers on the disqualifying conditions that the ledger cannot check.

        `conditions` maps the code of each such condition to its name. `applies` lists those that
        hold against the unit; the rest are answered "no". A reason is required if any condition
        applies now, or applied according to its previous answer.
        """
        faults = Faults(CONDITIONS)
        choices = ", ".join(f"{code} ({name})" for code, name in conditions.items())
        for index, code in enumerate(applies):
            says = f"không có trường hợp {code}; quy định có: {choices}"
            faults.check(code in conditions, says, path=("applies", index))
        applied_before = {code for code, (answer, _) in self.confirmed.items() if answer}
        if applies or applied_before & conditions.keys():
            faults.require_reason(
                reason, "xác nhận đơn vị thuộc, hoặc không còn thuộc, một trường hợp"
            )
        faults.refuse()
        answers = (
            ConditionAnswer(condition=code, name=name, applies=code in applies)
            for code, name in conditions.items()
        )
        return ConditionsConfirmed(answers=tuple(answers), document=document, reason=reason)

    def record_deep_review(
        self,
        code: str,
        reviewed: ReviewSubject,
        *,
        as_of: date,
        document: DocumentRef | None,
        result: str | None,
        person: str | None = None,
    ) -> DeepReviewRecorded:
        """Record the result of the Party's in-depth review of the unit's organisation or a member.

        It is for information only, and does not affect awards. `result` and `document` are
        required.
        """
        faults = Faults(PARTY_RATING_CLAUSE)
        with faults.at():
            self.check_code_unused(code, PARTY_RATING_CLAUSE)
        faults.check(result, "kiểm điểm sâu phải nêu kết quả", field="result")
        basis = faults.require_document(document, "kết quả kiểm điểm sâu")
        faults.refuse()
        return DeepReviewRecorded(
            code=code,
            reviewed=reviewed,
            person=person,
            as_of=as_of,
            document=basis,
            result=result,
        )
