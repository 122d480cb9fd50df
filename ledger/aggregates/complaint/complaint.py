"""The aggregate for a formal legal complaint (khiếu nại) against an award decision.

    ComplaintReceived -> ComplaintRefused                                not admitted
                      -> ComplaintAccepted, ComplexityDeclared, DialogueHeld*
                         -> ComplaintDecided -> ComplaintDecisionSent*
      -> SecondComplaintReceived -> the same stages again, at the next higher authority
      -> ComplaintWithdrawn                                              by a signed letter; final

Unlike a disagreement inside the cluster (`dispute`), it is governed by the Law on Complaints (Luật
Khiếu nại 2011). `ledger.rulebook.complaints` computes its deadlines. A missed deadline, dialogue or
acceptance is reported but blocks no command, because an authority's actions are recorded as they
happened. If the outcome changes the award, the granting authority issues a separate command.
Stream: `complaint/<season>/<code>`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from typing import Any, Self

from ledger.aggregates.complaint.events import (
    ComplaintAccepted,
    ComplaintDecided,
    ComplaintDecisionSent,
    ComplaintEvent,
    ComplaintMatter,
    ComplaintReceived,
    ComplaintRefused,
    ComplaintWithdrawn,
    ComplexityDeclared,
    DialogueHeld,
    SecondComplaintReceived,
)
from ledger.aggregates.complaint.terms import ComplexGround, Effect, Finding, RefusalGround
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Faults, Refused, Unjustified, WrongStage
from ledger.kernel.values import DocumentRef, viet_day
from ledger.rulebook.complaints import COMPLEXITY_DEFINED_FROM, Course, Instance


class ComplaintStage(StrEnum):
    """The stage of a complaint in its current instance: the first complaint, or the appeal."""

    EMPTY = "EMPTY"
    RECEIVED = "RECEIVED"
    NOT_ACCEPTED = "NOT_ACCEPTED"
    ACCEPTED = "ACCEPTED"
    DECIDED = "DECIDED"
    SENT = "SENT"
    WITHDRAWN = "WITHDRAWN"

    @property
    def viet(self) -> str:
        """Return the Vietnamese name of the stage."""
        return _VIET[self]


_VIET = {
    ComplaintStage.EMPTY: "chưa có khiếu nại",
    ComplaintStage.RECEIVED: "đã nhận, chưa thụ lý",
    ComplaintStage.NOT_ACCEPTED: "không thụ lý",
    ComplaintStage.ACCEPTED: "đã thụ lý, đang giải quyết",
    ComplaintStage.DECIDED: "đã có quyết định giải quyết",
    ComplaintStage.SENT: "đã gửi quyết định giải quyết",
    ComplaintStage.WITHDRAWN: "đã rút khiếu nại",
}
UNDECIDED = frozenset({ComplaintStage.RECEIVED, ComplaintStage.ACCEPTED})

_CONTENT_REQUIRED = "khiếu nại phải có đơn hoặc nội dung được ghi lại"


@dataclass(frozen=True, kw_only=True)
class Complaint(
    State, kind="complaint", key=("season", "complaint"), called="khiếu nại {1}, năm {0}"
):
    """The state of one complaint against an award decision, and its commands.

    Attributes:
        matter: The contested decision and the units involved.
        known_on: The date on which the complainant learnt of the contested decision.
        courses: The dates of each instance: the first complaint, and then any appeal.
        decided: The journal position of the current instance's decision, or 0 if it has none.
    """

    of_members = True

    stage: ComplaintStage = ComplaintStage.EMPTY
    matter: ComplaintMatter | None = None
    known_on: date | None = None
    courses: tuple[Course, ...] = ()
    decided: int = 0
    withdrawn_on: date | None = None

    @property
    def instance(self) -> Instance:
        """Return the current round of the complaint: FIRST, or SECOND after an appeal."""
        return self.courses[-1].instance if self.courses else "FIRST"

    @property
    def awaits_acceptance(self) -> bool:
        """Return whether the complaint was received and still awaits acceptance or refusal."""
        return self.stage is ComplaintStage.RECEIVED

    @property
    def is_undecided(self) -> bool:
        """Return whether the complaint is received or accepted, and still awaits a decision."""
        return self.stage in UNDECIDED

    @property
    def is_decided(self) -> bool:
        """Return whether the complaint's current instance (first or appeal) has a decision."""
        return self.stage in {ComplaintStage.DECIDED, ComplaintStage.SENT}

    @property
    def can_be_appealed(self) -> bool:
        """Return whether an appeal can follow: this is the first instance, and not withdrawn."""
        return self.instance == "FIRST" and self.stage is not ComplaintStage.WITHDRAWN

    @property
    def may_be_withdrawn(self) -> bool:
        """Return whether the complaint can be withdrawn: it is neither decided nor withdrawn."""
        return not self.is_decided and self.stage is not ComplaintStage.WITHDRAWN

    @property
    def may_be_complex(self) -> bool:
        """Return whether the complaint can be declared complex, which extends its deadline.

        That is allowed once in each instance, while a decision is pending.
        """
        return self.is_undecided and bool(self.courses) and not self.courses[-1].complex_from

    # The complainant's commands

    def receive(
        self,
        matter: ComplaintMatter,
        *,
        received_on: date,
        known_on: date,
        person: str | None = None,
        content: str | None = None,
        document: DocumentRef | None = None,
    ) -> ComplaintReceived:
        """Record a complaint against an award decision, however late it is.

        `known_on` is the date on which the complainant learnt of the decision. Raises WrongStage if
        the complaint is already recorded. Raises Refused unless there is exactly one complainant (a
        unit or a person), some content or a document, and `known_on` is no later than the receipt.
        """
        if self.stage is not ComplaintStage.EMPTY:
            raise WrongStage("khiếu nại này đã được ghi nhận", under=None)
        faults = Faults()
        faults.check(
            (matter.complainant is None) != (person is None),
            "người khiếu nại là một đơn vị hoặc một cá nhân, phải nêu một trong hai",
            field="complainant",
        )
        faults.check(
            known_on <= received_on,
            f"ngày biết quyết định {viet_day(known_on)} sau ngày nhận khiếu nại "
            f"{viet_day(received_on)}",
            field="known_on",
        )
        faults.check(content or document, _CONTENT_REQUIRED, field="content")
        faults.refuse()
        return ComplaintReceived(
            matter=matter,
            received_on=received_on,
            known_on=known_on,
            document=document,
            person=person,
            content=content,
        )

    def complain_again(
        self,
        *,
        received_on: date,
        content: str | None = None,
        document: DocumentRef | None = None,
    ) -> SecondComplaintReceived:
        """Record an appeal (a second complaint), whether or not the first was decided in time.

        Raises WrongStage if the complaint is unrecorded, withdrawn or already appealed. Raises
        Refused if the appeal predates the complaint, or has neither content nor a document.
        """
        matter = self._require_matter("khiếu nại lần hai")
        if not self.can_be_appealed:
            raise WrongStage(
                "đã khiếu nại lần hai; Luật Khiếu nại 2011 không có lần ba", under=None
            )
        faults = Faults()
        faults.check(
            received_on >= self.courses[-1].received_on,
            "khiếu nại lần hai nhận trước khiếu nại lần đầu",
            field="received_on",
        )
        faults.check(content or document, _CONTENT_REQUIRED, field="content")
        faults.refuse()
        return SecondComplaintReceived(
            matter=matter,
            received_on=received_on,
            decided=self.decided or None,
            document=document,
            content=content,
        )

    def withdraw(
        self, *, document: DocumentRef | None, reason: str | None = None
    ) -> ComplaintWithdrawn:
        """Withdraw the complaint by a signed letter, at any time before the decision (Đ.10).

        Raises WrongStage if it is decided or withdrawn, and Unjustified without the letter.
        """
        matter = self._require_matter("rút khiếu nại")
        if not self.may_be_withdrawn:
            raise WrongStage("khiếu nại đã có quyết định giải quyết nên không rút được nữa")
        return ComplaintWithdrawn(
            matter=matter,
            document=_require_document(
                document, "rút khiếu nại phải có đơn ký tên (Luật Khiếu nại 2011 Đ.10)"
            ),
            reason=reason,
        )

    # Commands of the authority that hears the complaint

    def accept(self, settled_by: str, *, document: DocumentRef | None = None) -> ComplaintAccepted:
        """Record that the authority `settled_by` agreed to hear the complaint.

        This does not uphold it. Raises WrongStage unless the complaint awaits acceptance or
        refusal.
        """
        matter = self._require_matter("thụ lý")
        if not self.awaits_acceptance:
            raise WrongStage("chỉ thụ lý khiếu nại đã nhận và chưa xử lý")
        return ComplaintAccepted(
            matter=matter, instance=self.instance, settled_by=settled_by, document=document
        )

    def refuse(
        self,
        settled_by: str,
        ground: RefusalGround,
        *,
        document: DocumentRef | None,
        reason: str | None,
        provision: str | None = None,
    ) -> ComplaintRefused:
        """Record that the authority `settled_by` declined to hear the complaint.

        `ground` is a reason from the Law on Complaints (Luật Khiếu nại 2011 Đ.11); OTHER_LISTED
        also needs a `provision`. Raises WrongStage unless the complaint awaits acceptance or
        refusal, and Refused if the provision, the reason or the written notice is missing.
        """
        matter = self._require_matter("từ chối thụ lý")
        if not self.awaits_acceptance:
            raise WrongStage("chỉ từ chối thụ lý khiếu nại đã nhận và chưa xử lý")
        faults = Faults()
        faults.check(
            ground != "OTHER_LISTED" or provision,
            "phải nêu trường hợp nào của Luật Khiếu nại 2011 Đ.11",
            field="provision",
        )
        faults.require_justification(
            reason, "không thụ lý phải nêu rõ lý do (Luật Khiếu nại 2011 Đ.27)", field="reason"
        )
        notice = faults.require_justification(
            document, "không thụ lý phải có văn bản thông báo", field="document"
        )
        faults.refuse()
        return ComplaintRefused(
            matter=matter,
            instance=self.instance,
            settled_by=settled_by,
            ground=ground,
            provision=provision,
            document=notice,
            reason=reason,
        )

    def declare_complex(
        self,
        ground: ComplexGround | None,
        *,
        on: date,
        reason: str | None,
        document: DocumentRef | None = None,
    ) -> ComplexityDeclared:
        """Declare the complaint a complex case, which extends the deadline for deciding it.

        Raises WrongStage if no decision is pending or the case is already complex. Raises Refused
        without a reason or, from `COMPLEXITY_DEFINED_FROM` on, without a legally defined `ground`.
        """
        matter = self._require_undecided("ghi vụ việc phức tạp")
        if not self.may_be_complex:
            raise WrongStage("đã ghi là vụ việc phức tạp")
        faults = Faults()
        is_defined_by_law = on >= COMPLEXITY_DEFINED_FROM
        faults.require_justification(
            reason, "ghi vụ việc phức tạp phải nêu lý do trong hồ sơ", field="reason"
        )
        faults.check(
            not is_defined_by_law or ground not in {None, "JUDGEMENT"},
            "từ ngày 01/07/2026 phải nêu căn cứ vụ việc phức tạp theo NĐ 155/2026/NĐ-CP",
            field="ground",
        )
        faults.refuse()
        return ComplexityDeclared(
            matter=matter,
            instance=self.instance,
            ground=ground or "JUDGEMENT",
            defined=is_defined_by_law,
            document=document,
            reason=reason,
        )

    def hold_dialogue(
        self,
        *,
        held_on: date,
        minutes: DocumentRef | None,
        present: Sequence[str] = (),
        content: str | None = None,
    ) -> DialogueHeld:
        """Record a dialogue, which is the hearing held with the complainant (Đ.30).

        Raises WrongStage if no decision is pending, and Unjustified without minutes.
        """
        matter = self._require_undecided("ghi đối thoại")
        return DialogueHeld(
            matter=matter,
            instance=self.instance,
            held_on=held_on,
            present=tuple(present),
            minutes=_require_document(
                minutes, "đối thoại phải có biên bản (Luật Khiếu nại 2011 Đ.30)", field="minutes"
            ),
            content=content,
        )

    def decide(
        self,
        settled_by: str,
        found: Finding,
        effect: Effect,
        *,
        document: DocumentRef | None,
        reasons: str | None,
    ) -> ComplaintDecided:
        """Record the authority's ruling on the complaint, and its effect on the award decision.

        A missing acceptance or dialogue is reported but does not block the ruling. Raises
        WrongStage if no decision is pending, and Unjustified without reasons and a document.
        """
        matter = self._require_undecided("giải quyết")
        faults = Faults()
        faults.require_justification(
            reasons, "quyết định giải quyết khiếu nại phải nêu lý do", field="reasons"
        )
        paper = faults.require_justification(
            document, "giải quyết khiếu nại phải bằng quyết định", field="document"
        )
        faults.refuse()
        return ComplaintDecided(
            matter=matter,
            instance=self.instance,
            settled_by=settled_by,
            found=found,
            effect=effect,
            document=paper,
            reasons=reasons,
        )

    def send(
        self, addressees: Sequence[str], *, document: DocumentRef | None = None
    ) -> ComplaintDecisionSent:
        """Record that the ruling on the complaint was sent out. More addressees may follow later.

        Raises WrongStage if there is no ruling yet, and Refused if `addressees` is empty.
        """
        matter = self._require_matter("gửi quyết định giải quyết")
        if not self.is_decided:
            raise WrongStage(
                "chưa có quyết định giải quyết khiếu nại để gửi", first_act="complaint.decide"
            )
        if not addressees:
            raise Refused("phải nêu nơi nhận quyết định", field="addressees")
        return ComplaintDecisionSent(
            matter=matter,
            instance=self.instance,
            told=self.decided,
            addressees=tuple(addressees),
            document=document,
        )

    # Guards shared by the commands

    def _require_matter(self, act: str) -> ComplaintMatter:
        """Return the complaint's subject, or raise WrongStage if it is unrecorded or withdrawn.

        `act` names the attempted command in the error message.
        """
        if self.matter is None or not self.courses:
            raise WrongStage(
                f"chưa {act} được: chưa nhận khiếu nại nào", first_act="complaint.receive"
            )
        if self.stage is ComplaintStage.WITHDRAWN:
            raise WrongStage(f"không {act} được nữa: khiếu nại đã được rút")
        return self.matter

    def _require_undecided(self, act: str) -> ComplaintMatter:
        """Return the complaint's subject, or raise WrongStage unless a decision is pending."""
        matter = self._require_matter(act)
        if not self.is_undecided:
            raise WrongStage(f"không {act} được: khiếu nại {self.stage.viet}")
        return matter

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        facts = recorded.facts
        if self.courses[1:] and vars(facts).get("instance") == self.courses[0].instance:
            # A step of the first instance that was typed after the appeal.
            first = replace(self, courses=self.courses[:1])._after_except_matter(recorded)  # noqa: SLF001
            state = replace(self, courses=(*first.courses, *self.courses[1:]))
        else:
            state = self._after_except_matter(recorded)
        if recorded.dated and self.withdrawn_on and recorded.on < self.withdrawn_on:
            state = replace(state, stage=self.stage)
        return replace(state, matter=facts.matter) if isinstance(facts, ComplaintEvent) else state

    def _after_except_matter(self, recorded: AnyRecorded) -> Self:  # noqa: PLR0911 — one case per event
        """Apply one event to every field except `matter`, which `after` sets."""
        match recorded.facts:
            case ComplaintReceived() as e:
                first = Course(instance="FIRST", received_on=e.received_on)
                return replace(
                    self, stage=ComplaintStage.RECEIVED, known_on=e.known_on, courses=(first,)
                )
            case SecondComplaintReceived() as e:
                second = Course(instance="SECOND", received_on=e.received_on)
                return replace(
                    self, stage=ComplaintStage.RECEIVED, courses=(*self.courses, second), decided=0
                )
            case ComplaintAccepted() as e:
                authority = e.settled_by
                return self._at_stage(
                    ComplaintStage.ACCEPTED, accepted_on=recorded.on, settled_by=authority
                )
            case ComplaintRefused() as e:
                authority = e.settled_by
                return self._at_stage(
                    ComplaintStage.NOT_ACCEPTED, refused_on=recorded.on, settled_by=authority
                )
            case ComplexityDeclared():
                return self._at_stage(self.stage, complex_from=recorded.on)
            case DialogueHeld():
                dialogues = self.courses[-1].dialogues + 1 if self.courses else 1
                return self._at_stage(self.stage, dialogues=dialogues)
            case ComplaintDecided() as e:
                state = self._at_stage(
                    ComplaintStage.DECIDED, decided_on=recorded.on, settled_by=e.settled_by
                )
                return replace(state, decided=recorded.position)
            case ComplaintDecisionSent():
                sent_on = self.courses[-1].sent_on if self.courses else None
                return self._at_stage(
                    ComplaintStage.SENT, sent_on=min(sent_on or date.max, recorded.on)
                )
            case ComplaintWithdrawn():
                return replace(self, stage=ComplaintStage.WITHDRAWN, withdrawn_on=recorded.on)
            case _:
                return self

    def _at_stage(self, stage: ComplaintStage, **days: Any) -> Self:  # noqa: ANN401 — fields of a course
        """Return a copy at `stage`, with the fields in `days` set on its last `Course`, if any."""
        if not self.courses:
            return replace(self, stage=stage)
        *earlier, last = self.courses
        return replace(self, stage=stage, courses=(*earlier, replace(last, **days)))


def _require_document(
    document: DocumentRef | None, says: str, *, field: str = "document"
) -> DocumentRef:
    """Return a required document, or raise Unjustified with the message `says` if it is None."""
    if document is None:
        raise Unjustified(says, field=field)
    return document
