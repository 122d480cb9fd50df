"""Complaint (khiếu nại): one complaint under the law about a decision on an award.

    ComplaintReceived -> ComplaintRefused                                not taken up
                      -> ComplaintAccepted, ComplexityDeclared, DialogueHeld*
                         -> ComplaintDecided -> ComplaintDecisionSent*
      -> SecondComplaintReceived -> the same steps again, by the level above
      -> ComplaintWithdrawn                                              by a signed letter; final

This is not a disagreement inside the cluster (`dispute`): Luật Khiếu nại 2011 governs it, and its
deadlines are computed by `ledger.rulebook.complaints`. A missed deadline, a missing dialogue or a
missing acceptance is shown and refuses nothing, because an authority's acts are recorded as they
happened. If a decision changes the award, the granting authority does so by an act of its own.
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
    ComplaintReceived,
    ComplaintRefused,
    ComplaintWithdrawn,
    ComplexityDeclared,
    DialogueHeld,
    Matter,
    SecondComplaintReceived,
)
from ledger.aggregates.complaint.terms import ComplexGround, Effect, Finding, RefusalGround
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Faults, Refused, Unjustified, WrongStage
from ledger.kernel.values import DocumentRef, viet_day
from ledger.rulebook.complaints import COMPLEXITY_DEFINED_FROM, Course, Instance


class ComplaintStage(StrEnum):
    """How far a complaint has come in its current instance."""

    EMPTY = "EMPTY"
    RECEIVED = "RECEIVED"
    NOT_ACCEPTED = "NOT_ACCEPTED"
    ACCEPTED = "ACCEPTED"
    DECIDED = "DECIDED"
    SENT = "SENT"
    WITHDRAWN = "WITHDRAWN"

    @property
    def viet(self) -> str:
        """Return the stage in Vietnamese."""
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

_SOMETHING_WRITTEN = "khiếu nại phải có đơn hoặc nội dung được ghi lại"


@dataclass(frozen=True, kw_only=True)
class Complaint(
    State, kind="complaint", key=("season", "complaint"), called="khiếu nại {1}, năm {0}"
):
    """The current state of a complaint; `courses` are its instances, with their dates."""

    of_members = True

    stage: ComplaintStage = ComplaintStage.EMPTY
    matter: Matter | None = None
    known_on: date | None = None
    courses: tuple[Course, ...] = ()
    decided: int = 0
    withdrawn_on: date | None = None

    @property
    def instance(self) -> Instance:
        """Return the current instance."""
        return self.courses[-1].instance if self.courses else "FIRST"

    @property
    def is_new(self) -> bool:
        """Tell whether it was received, and neither accepted nor refused."""
        return self.stage is ComplaintStage.RECEIVED

    @property
    def is_undecided(self) -> bool:
        """Tell whether it still waits for a decision."""
        return self.stage in UNDECIDED

    @property
    def is_decided(self) -> bool:
        """Tell whether its instance has decided it."""
        return self.stage in {ComplaintStage.DECIDED, ComplaintStage.SENT}

    @property
    def is_first(self) -> bool:
        """Tell whether a second complaint can follow."""
        return self.instance == "FIRST" and self.stage is not ComplaintStage.WITHDRAWN

    @property
    def may_be_withdrawn(self) -> bool:
        """Tell whether it is neither decided nor withdrawn."""
        return not self.is_decided and self.stage is not ComplaintStage.WITHDRAWN

    @property
    def may_be_complex(self) -> bool:
        """Tell whether its instance can still declare it complex."""
        return self.is_undecided and any(not last.complex_from for last in self.courses[-1:])

    # Decisions of the complainant

    def receive(
        self,
        matter: Matter,
        *,
        received_on: date,
        known_on: date,
        person: str | None = None,
        content: str | None = None,
        document: DocumentRef | None = None,
    ) -> ComplaintReceived:
        """Record that a unit or a person complained, however late."""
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
        faults.check(content or document, _SOMETHING_WRITTEN, field="content")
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
        """Complain a second time, after the first decision or if there was none in time."""
        matter = self._there("khiếu nại lần hai")
        if not self.is_first:
            raise WrongStage(
                "đã khiếu nại lần hai; Luật Khiếu nại 2011 không có lần ba", under=None
            )
        faults = Faults()
        faults.check(
            received_on >= self.courses[-1].received_on,
            "khiếu nại lần hai nhận trước khiếu nại lần đầu",
            field="received_on",
        )
        faults.check(content or document, _SOMETHING_WRITTEN, field="content")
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
        """Withdraw the complaint by a signed letter, at any time before the decision (Đ.10)."""
        matter = self._there("rút khiếu nại")
        if not self.may_be_withdrawn:
            raise WrongStage("khiếu nại đã có quyết định giải quyết nên không rút được nữa")
        return ComplaintWithdrawn(
            matter=matter,
            document=_paper(
                document, "rút khiếu nại phải có đơn ký tên (Luật Khiếu nại 2011 Đ.10)"
            ),
            reason=reason,
        )

    # Decisions of the authority that settles it

    def accept(self, settled_by: str, *, document: DocumentRef | None = None) -> ComplaintAccepted:
        """Accept the complaint for settlement."""
        matter = self._there("thụ lý")
        if not self.is_new:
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
        """Refuse to settle the complaint, on a ground of Luật Khiếu nại 2011 Đ.11, in writing."""
        matter = self._there("từ chối thụ lý")
        if not self.is_new:
            raise WrongStage("chỉ từ chối thụ lý khiếu nại đã nhận và chưa xử lý")
        faults = Faults()
        faults.check(
            ground != "OTHER_LISTED" or provision,
            "phải nêu trường hợp nào của Luật Khiếu nại 2011 Đ.11",
            field="provision",
        )
        faults.basis(
            reason, "không thụ lý phải nêu rõ lý do (Luật Khiếu nại 2011 Đ.27)", field="reason"
        )
        notice = faults.basis(document, "không thụ lý phải có văn bản thông báo", field="document")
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
        """Declare the matter complex in the file, on a ground once the law defines them."""
        matter = self._undecided("ghi vụ việc phức tạp")
        if not self.may_be_complex:
            raise WrongStage("đã ghi là vụ việc phức tạp")
        faults, defined = Faults(), on >= COMPLEXITY_DEFINED_FROM
        faults.basis(reason, "ghi vụ việc phức tạp phải nêu lý do trong hồ sơ", field="reason")
        faults.check(
            not defined or ground not in {None, "JUDGEMENT"},
            "từ ngày 01/07/2026 phải nêu căn cứ vụ việc phức tạp theo NĐ 155/2026/NĐ-CP",
            field="ground",
        )
        faults.refuse()
        return ComplexityDeclared(
            matter=matter,
            instance=self.instance,
            ground=ground or "JUDGEMENT",
            defined=defined,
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
        """Record a dialogue with its minutes (Đ.30)."""
        matter = self._undecided("ghi đối thoại")
        return DialogueHeld(
            matter=matter,
            instance=self.instance,
            held_on=held_on,
            present=tuple(present),
            minutes=_paper(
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
        """Decide on the complaint, even without acceptance or dialogue, which is then shown."""
        matter = self._undecided("giải quyết")
        faults = Faults()
        faults.basis(reasons, "quyết định giải quyết khiếu nại phải nêu lý do", field="reasons")
        paper = faults.basis(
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
        """Send the decision; it can be sent to further addressees later."""
        matter = self._there("gửi quyết định giải quyết")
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

    # Parts of decisions

    def _there(self, act: str) -> Matter:
        if self.matter is None or not self.courses:
            raise WrongStage(
                f"chưa {act} được: chưa nhận khiếu nại nào", first_act="complaint.receive"
            )
        if self.stage is ComplaintStage.WITHDRAWN:
            raise WrongStage(f"không {act} được nữa: khiếu nại đã được rút")
        return self.matter

    def _undecided(self, act: str) -> Matter:
        matter = self._there(act)
        if not self.is_undecided:
            raise WrongStage(f"không {act} được: khiếu nại {self.stage.viet}")
        return matter

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the complaint as one more event leaves it."""
        state = self._moved(recorded)
        facts = recorded.facts
        return replace(state, matter=facts.matter) if isinstance(facts, ComplaintEvent) else state

    def _moved(self, recorded: AnyRecorded) -> Self:  # noqa: PLR0911 — one case per event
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
                by = e.settled_by
                return self._now(ComplaintStage.ACCEPTED, accepted_on=recorded.on, settled_by=by)
            case ComplaintRefused() as e:
                by = e.settled_by
                return self._now(ComplaintStage.NOT_ACCEPTED, refused_on=recorded.on, settled_by=by)
            case ComplexityDeclared():
                return self._now(self.stage, complex_from=recorded.on)
            case DialogueHeld():
                held = self.courses[-1].dialogues + 1 if self.courses else 1
                return self._now(self.stage, dialogues=held)
            case ComplaintDecided() as e:
                state = self._now(
                    ComplaintStage.DECIDED, decided_on=recorded.on, settled_by=e.settled_by
                )
                return replace(state, decided=recorded.position)
            case ComplaintDecisionSent():
                sent = self.courses[-1].sent_on if self.courses else None
                return self._now(ComplaintStage.SENT, sent_on=sent or recorded.on)
            case ComplaintWithdrawn():
                return replace(self, stage=ComplaintStage.WITHDRAWN, withdrawn_on=recorded.on)
            case _:
                return self

    def _now(self, stage: ComplaintStage, **days: Any) -> Self:  # noqa: ANN401 — fields of a course
        """Return the complaint with changes to its current instance, or to its stage only."""
        if not self.courses:
            return replace(self, stage=stage)
        *earlier, last = self.courses
        return replace(self, stage=stage, courses=(*earlier, replace(last, **days)))


def _paper(given: DocumentRef | None, says: str, *, field: str = "document") -> DocumentRef:
    if given is None:
        raise Unjustified(says, field=field)
    return given
