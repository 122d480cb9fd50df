"""Dispute (ý kiến khác nhau chưa thống nhất): one disagreement inside a cluster, up to the council.

    DisagreementRaised -> PositionStated*, OpinionReserved*
      -> DisagreementSettled                                      the cluster agreed after all
      -> DisagreementWithdrawn                                    the unit gave up
      -> DisagreementEscalated, HearingFileFrozen                 what the council decides on
           -> BallotRecorded* -> DisagreementSentBack -> …        the cluster finds out more
           -> BallotRecorded* -> CouncilDecisionIssued -> CouncilDecisionNotified*
      -> DisagreementReopened -> …                                a new round of the same
      disagreement

Any member can raise it. The Head reports it for decision; the standing body may register the report
if the Head has not, and its role is shown (R-04). The council's decision is binding, but never
deletes what was disputed; the figures that it sets are recorded on the scorecards by events of
their own in the same transaction. An opinion can be reserved at any time and stays on record. The
statutory complaint (khiếu nại) is separate. Our reading: reopening continues the stream with a new
round, whose event names the earlier result.
Stream: `dispute/<season>/<code>`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from enum import StrEnum
from typing import Literal, Self

from ledger.aggregates.dispute.events import (
    Ballot,
    CouncilDecisionIssued,
    CouncilDecisionNotified,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementReopened,
    DisagreementSentBack,
    DisagreementSettled,
    DisagreementWithdrawn,
    DisputeEvent,
    Effect,
    Matter,
    OpinionReserved,
    PositionStated,
)
from ledger.aggregates.dispute.hearing import (
    COLLECTIVE,
    CouncilBallotRecorded,
    CouncilSession,
    Flaw,
    HearingFile,
    HearingFileFrozen,
    Motion,
    Vote,
    ballot_recorded,
    check_ballot,
    decision_flaws,
)
from ledger.aggregates.dispute.terms import KINDS, Outcome
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Faults, NotAllowed, Refused, WrongStage
from ledger.kernel.values import DocumentRef, viet_day


class DisputeStage(StrEnum):
    """How far a disagreement has come in its current round."""

    EMPTY = "EMPTY"
    RAISED = "RAISED"
    SETTLED = "SETTLED"
    ESCALATED = "ESCALATED"
    DECIDED = "DECIDED"
    NOTIFIED = "NOTIFIED"
    WITHDRAWN = "WITHDRAWN"

    @property
    def viet(self) -> str:
        """Return the stage in Vietnamese."""
        return {
            "EMPTY": "chưa nêu",
            "RAISED": "đã nêu",
            "SETTLED": "cụm, khối đã thống nhất",
            "ESCALATED": "đã báo cáo xin ý kiến Hội đồng",
            "DECIDED": "Hội đồng đã quyết định",
            "NOTIFIED": "đã thông báo quyết định",
            "WITHDRAWN": "đơn vị đã rút ý kiến",
        }[self]


CLOSED = frozenset(
    {DisputeStage.SETTLED, DisputeStage.WITHDRAWN, DisputeStage.DECIDED, DisputeStage.NOTIFIED}
)
VOTED_ON = frozenset({DisputeStage.ESCALATED, DisputeStage.DECIDED, DisputeStage.NOTIFIED})
_NEEDED = {
    "unit": "đơn vị mà ý kiến nói đến",
    "criterion": "tiêu chí mà ý kiến nói đến",
    "level": "mức khen thưởng mà ý kiến nói đến",
    "instead": "đơn vị được đề nghị",
}


@dataclass(frozen=True, kw_only=True)
class Dispute(
    State, kind="dispute", key=("season", "dispute"), called="ý kiến khác nhau {1}, năm {0}"
):
    """The current state of a disagreement; `result` is the position of its latest result."""

    of_members = True

    stage: DisputeStage = DisputeStage.EMPTY
    matter: Matter | None = None
    figure: Decimal | None = None
    claimed: Decimal | None = None
    round: int = 1
    reserved: tuple[str, ...] = ()
    escalated_by_role: str | None = None
    outcome: Outcome | None = None
    result: int = 0
    positions: tuple[int, ...] = ()
    ballot: CouncilBallotRecorded | None = None
    """The last ballot of the current round."""
    decision: CouncilDecisionIssued | None = None
    notified: tuple[str, ...] = ()
    sent_back: DisagreementSentBack | None = None
    """The council's question, until the cluster reports again."""
    awaits: str | None = None
    """The body to which a decision is referred, until it answers or the council decides anew."""

    @property
    def is_with_cluster(self) -> bool:
        """Tell whether the cluster can still report it, or settle it without a paper."""
        return self.stage is DisputeStage.RAISED

    @property
    def is_with_council(self) -> bool:
        """Tell whether it waits for the council's decision."""
        return self.stage is DisputeStage.ESCALATED

    def is_decidable(self, *, needs_report: bool) -> bool:
        """Tell whether the council can decide it; not every regulation asks for a report first."""
        return self.is_with_council or (self.is_with_cluster and not needs_report)

    @property
    def is_decided(self) -> bool:
        """Tell whether the council has decided it."""
        return self.stage in {DisputeStage.DECIDED, DisputeStage.NOTIFIED}

    @property
    def is_closed(self) -> bool:
        """Tell whether it was settled, withdrawn or decided."""
        return self.stage in CLOSED

    # Decisions of the members

    def raise_disagreement(
        self,
        matter: Matter,
        *,
        reason: str | None,
        figure: Decimal | None = None,
        claimed: Decimal | None = None,
        disputed: int | None = None,
        meeting: str | None = None,
        documents: Sequence[DocumentRef] = (),
    ) -> DisagreementRaised:
        """Raise a differing opinion, with the fields that its kind needs."""
        if self.stage is not DisputeStage.EMPTY:
            raise WrongStage("ý kiến này đã được nêu", under=COLLECTIVE)
        faults = Faults(COLLECTIVE)
        for name in KINDS[matter.kind].needs:
            faults.check(getattr(matter, name), f"phải nêu {_NEEDED[name]}", field=name)
        if matter.kind == "NOMINATION" or matter.instead:
            says = "phải nêu đơn vị đã được chọn, hoặc một đơn vị khác nên được chọn"
            faults.check(matter.unit != matter.instead, says, field="instead")
        faults.check(
            claimed is None or claimed != figure,
            "điểm đề nghị trùng với điểm hiện có",
            field="claimed",
        )
        faults.basis(reason, "nêu ý kiến khác phải có lý do", field="reason")
        faults.refuse()
        return DisagreementRaised(
            matter=matter,
            figure=figure,
            claimed=claimed,
            disputed=disputed,
            meeting=meeting,
            documents=tuple(documents),
            reason=reason,
        )

    def state_position(
        self,
        stated_by: str,
        *,
        statement: str | None,
        documents: Sequence[DocumentRef] = (),
        points: Decimal | None = None,
        of_council: bool = False,
    ) -> PositionStated:
        """State the position of a unit or body: before the decision, or in answer to it.

        Somebody `of_council` may also confirm what a decision has carried out by itself.
        """
        confirms = of_council and self.decision and self.decision.carried_out
        is_answer = confirms or stated_by == self.awaits
        matter = (is_answer and self.matter) or self._open("trình bày quan điểm")
        return PositionStated(
            matter=matter,
            stated_by=stated_by,
            documents=tuple(documents),
            points=points,
            statement=_stated(statement, "quan điểm không được để trống", field="statement"),
        )

    def reserve(
        self, unit: str, *, reason: str | None = None, meeting: str | None = None
    ) -> OpinionReserved:
        """Keep a unit's opinion on record, at any time after the first event; once a round."""
        if self.matter is None:
            raise WrongStage(
                "chưa có ý kiến nào để bảo lưu", under=COLLECTIVE, first_act="dispute.raise"
            )
        if unit in self.reserved:
            raise WrongStage(f"{unit} đã bảo lưu ý kiến", under=COLLECTIVE)
        return OpinionReserved(matter=self.matter, unit=unit, meeting=meeting, reason=reason)

    def withdraw(
        self, unit: str, *, reason: str | None = None, document: DocumentRef | None = None
    ) -> DisagreementWithdrawn:
        """Withdraw it, until the council has voted. NotAllowed: somebody else brought it."""
        matter = self._open("rút ý kiến")
        if not self.may_be_withdrawn:
            raise WrongStage("Hội đồng đã biểu quyết xong, nên không rút được", under=COLLECTIVE)
        if unit != self.brought_by:
            raise NotAllowed(f"chỉ {self.brought_by} rút được ý kiến này", under=COLLECTIVE)
        return DisagreementWithdrawn(matter=matter, document=document, reason=reason)

    @property
    def may_be_withdrawn(self) -> bool:
        """Tell whether it is open, and no motion on its merits was carried."""
        is_voted = self.ballot and self.ballot.ballot.carried and not self.ballot.sends_back
        return not (self.is_closed or is_voted)

    @property
    def brought_by(self) -> str | None:
        """Return who reopened the current round, or else the unit that raised it."""
        if self.round > 1 and self.arose:
            return self.arose.author.body
        return self.matter.raised_by if self.matter else None

    # Decisions of the cluster and its head

    @property
    def may_be_settled(self) -> bool:
        """Tell whether it is with the cluster, or with a council that has not voted on it."""
        return self.is_with_cluster or (self.is_with_council and self.ballot is None)

    def settle(
        self,
        *,
        outcome: str | None,
        meeting: str | None = None,
        points: Decimal | None = None,
        documents: Sequence[DocumentRef] = (),
    ) -> DisagreementSettled:
        """Record that the cluster settled it; once it is reported, that needs a paper."""
        matter = self._open("ghi nhận đã thống nhất")
        if not self.may_be_settled:
            raise WrongStage("Hội đồng đã biểu quyết, nay do Hội đồng quyết định", under=COLLECTIVE)
        if self.is_with_council and not documents:
            says = "ý kiến đã báo cáo Hội đồng, nên phải dẫn văn bản ghi việc thống nhất"
            raise WrongStage(says, under=COLLECTIVE, field="documents")
        return DisagreementSettled(
            matter=matter,
            meeting=meeting,
            points=points,
            documents=tuple(documents) or None,
            outcome=_stated(outcome, "phải nêu kết quả thống nhất", field="outcome"),
        )

    def escalate(
        self,
        escalated_by: str,
        role: Literal["HEAD", "STANDING_BODY"],
        *,
        reason: str | None,
        document: DocumentRef | None = None,
    ) -> DisagreementEscalated:
        """Report it for the council's decision; it is shown if the Head is itself a party."""
        matter = self._open("báo cáo Hội đồng")
        if not self.is_with_cluster:
            raise WrongStage("ý kiến đã được báo cáo Hội đồng", under=COLLECTIVE)
        return DisagreementEscalated(
            matter=matter,
            escalated_by=escalated_by,
            escalated_by_role=role,
            document=document,
            conflict="OWN_UNIT" if escalated_by in matter.parties else None,
            reason=_stated(reason, "báo cáo xin ý kiến quyết định phải nêu lý do"),
        )

    def freeze(self, file: HearingFile, sha256: str, *, escalated: int) -> HearingFileFrozen:
        """Freeze the hearing file with the report; `escalated` is the report's position."""
        matter = self._open("chốt hồ sơ giải quyết")
        return HearingFileFrozen(matter=matter, escalated=escalated, file=file, sha256=sha256)

    # Decisions of the council

    def record_ballot(
        self,
        *,
        votes: Sequence[Vote] = (),
        ballot: Ballot | None = None,
        session: CouncilSession | None = None,
        document: DocumentRef | None = None,
        dissent: str | None = None,
        motion: Motion | None = None,
        figure: Decimal | None = None,
    ) -> CouncilBallotRecorded:
        """Record the ballot over all members, by member or by count, with its flaws."""
        if self.matter is None or self.stage not in VOTED_ON:
            raise WrongStage(
                "Hội đồng chỉ biểu quyết về ý kiến đã được báo cáo",
                under=COLLECTIVE,
                first_act=self._report_owed,
            )
        if not self.votable:
            raise WrongStage(
                "đã ghi kết quả biểu quyết và Hội đồng đã quyết định", under=COLLECTIVE
            )
        return ballot_recorded(
            self.matter,
            self.round,
            votes=votes,
            ballot=ballot,
            session=session,
            document=document,
            dissent=dissent,
            motion=motion,
            figure=figure,
        )

    def send_back(
        self,
        *,
        question: str | None,
        due: date | None,
        on: date,
        meeting: str | None = None,
        document: DocumentRef | None = None,
    ) -> DisagreementSentBack:
        """Send it back to the cluster, with a question and a day that is not before `on`."""
        if self.matter is None or not self.is_with_council:
            raise WrongStage(
                "Hội đồng chỉ trả lại ý kiến đang chờ mình",
                under=COLLECTIVE,
                first_act=self._report_owed,
            )
        faults = Faults(COLLECTIVE)
        faults.check(question, "phải nêu điều cần làm rõ", field="question")
        says = f"phải nêu hạn báo cáo lại, từ ngày {viet_day(on)} trở đi"
        faults.check(due and due >= on, says, field="due")
        faults.refuse()
        return DisagreementSentBack(
            matter=self.matter, due=due or on, meeting=meeting, document=document, question=question
        )

    @property
    def votable(self) -> bool:
        """Tell whether a ballot can be recorded: before the decision, or as the first after it."""
        return self.is_with_council or (self.is_decided and self.ballot is None)

    @property
    def arose(self) -> AnyRecorded | None:
        """Return the event that began the current round; None if nothing was raised."""
        begins = (DisagreementRaised, DisagreementReopened)
        return next((r for r in reversed(self.past) if isinstance(r.facts, begins)), None)

    @property
    def flaws(self) -> tuple[Flaw, ...]:
        """Return the flaws of the decision of the current round, other than those of its ballot."""
        if self.decision is None:
            return ()
        return decision_flaws(self.decision, self.ballot, self.notified)

    def decide(  # noqa: PLR0913 — each is a fact of the decision, or its one rule
        self,
        effects: Sequence[Effect],
        *,
        document: DocumentRef | None,
        reasons: str | None,
        outcome: Outcome | None = None,
        ballot: Ballot | None = None,
        dissent: str | None = None,
        meeting: str | None = None,
        voters_from: Sequence[str] = (),
        needs_report: bool = True,
        fact_of: str | None = None,
        unreferred: bool = False,
        chosen: str | None = None,
        carried_out: bool = False,
        chosen_level: str | None = None,
        applies_fact: bool = False,
    ) -> CouncilDecisionIssued:
        """Decide the disagreement with the effect on each line; without effects, the figure stays.

        Without `outcome`, it is derived from the effects. `voters_from` are the units and bodies
        whose members voted; it is shown if a party is among them. Unless the matter stands, it is
        referred to `fact_of`, the body that must carry it out. A decision on points is complete in
        itself, so it can be `unreferred`.
        """
        if self.matter is None or not self.is_decidable(needs_report=needs_report):
            which = "đã được báo cáo" if needs_report else "chưa thống nhất"
            raise WrongStage(
                f"Hội đồng chỉ quyết định ý kiến {which} và chưa quyết định",
                under=COLLECTIVE,
                first_act=self._report_owed,
            )
        faults = Faults(COLLECTIVE)
        paper = faults.paper(document, "quyết định của Hội đồng")
        if ballot is not None:
            with faults.at():
                check_ballot(ballot)
        faults.once(
            ((e.unit, e.criterion) for e in effects),
            "một tiêu chí của một đơn vị được quyết định hai lần",
            field="effects",
        )
        with faults.at():
            outcome = self._outcome(effects, outcome)
        faults.basis(reasons, "quyết định của Hội đồng phải nêu lý do", field="reasons")
        faults.refuse()
        interested = tuple(u for u in self.matter.parties if u in voters_from)
        fact_of = None if outcome == "STANDS" else fact_of
        unreferred = bool(unreferred and fact_of and self.matter.kind == "SCORE")
        return CouncilDecisionIssued(
            matter=self.matter,
            outcome=outcome,
            effects=tuple(effects),
            document=paper,
            ballot=ballot,
            meeting=meeting,
            interested=interested,
            conflict="OWN_UNIT" if interested else None,
            referred_to=None if unreferred else fact_of,
            unreferred=unreferred or None,
            chosen=chosen,
            chosen_level=chosen_level,
            applies_fact=(applies_fact and outcome != "STANDS") or None,
            carried_out=carried_out or None,
            reasons=reasons,
            dissent=dissent,
        )

    def notify_decision(
        self, addressees: Sequence[str], *, document: DocumentRef | None = None
    ) -> CouncilDecisionNotified:
        """Notify the addressees of the decision; further ones can be notified later."""
        if self.matter is None or not self.is_decided:
            raise WrongStage(
                "chưa có quyết định của Hội đồng để thông báo",
                under=COLLECTIVE,
                first_act=None if self.is_closed else "dispute.decide",
            )
        if not addressees:
            raise Refused("thông báo phải nêu nơi nhận", under=COLLECTIVE, field="addressees")
        return CouncilDecisionNotified(
            matter=self.matter, addressees=tuple(addressees), told=self.result, document=document
        )

    def reopen(
        self, *, reason: str | None, document: DocumentRef | None = None
    ) -> DisagreementReopened:
        """Open a settled, withdrawn or decided disagreement again, as a new round."""
        if self.matter is None or not self.is_closed:
            raise WrongStage(
                "chỉ mở lại ý kiến đã thống nhất, đã rút hoặc đã có quyết định", under=COLLECTIVE
            )
        return DisagreementReopened(
            matter=self.matter,
            round=self.round + 1,
            decided=self.result,
            document=document,
            reason=_stated(reason, "mở lại phải nêu lý do"),
        )

    # Parts of decisions

    @property
    def _report_owed(self) -> str | None:
        """Return the act that brings it before the council, while it is with the cluster."""
        return "dispute.escalate" if self.is_with_cluster else None

    def _open(self, act: str) -> Matter:
        if self.matter is None:
            raise WrongStage(
                f"chưa {act} được: ý kiến chưa được nêu",
                under=COLLECTIVE,
                first_act="dispute.raise",
            )
        if self.is_closed:
            raise WrongStage(
                f"không {act} được nữa: ý kiến đã thống nhất, đã rút hoặc đã có quyết định; "
                "cần thì mở lại",
                under=COLLECTIVE,
            )
        return self.matter

    def _outcome(self, effects: Sequence[Effect], named: Outcome | None) -> Outcome:
        moves = any(e.before != e.after for e in effects)
        scored = self.matter is not None and self.matter.kind == "SCORE"
        if scored and named in {"ACCEPTED", "OTHERWISE"} and not moves:
            raise Refused(
                "quyết định khác điểm hiện có thì phải nêu điểm mới của tiêu chí",
                under=COLLECTIVE,
                field="effects",
            )
        if named == "STANDS" and moves:
            raise Refused(
                "giữ nguyên thì không có tiêu chí nào đổi điểm", under=COLLECTIVE, field="effects"
            )
        return named or self.outcome_of(effects)

    def outcome_of(self, effects: Sequence[Effect]) -> Outcome:
        """Return the outcome that follows from the decided points, where none is named."""
        if all(e.before == e.after for e in effects):
            return "STANDS"
        return "ACCEPTED" if self._claim_met(effects) else "OTHERWISE"

    def _claim_met(self, effects: Sequence[Effect]) -> bool:
        return self.matter is not None and any(
            (e.unit, e.criterion, e.after)
            == (self.matter.unit, self.matter.criterion, self.claimed)
            for e in effects
        )

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the disagreement as one more event leaves it; without its raising, none counts."""
        facts = recorded.facts
        if self.matter is None and not isinstance(facts, DisagreementRaised):
            return self
        state = self._moved(recorded)
        if state.decision and not state.is_decided:  # also by a step whose reopening is void
            state = replace(state, decision=None, notified=())
        # A sealed file keeps the matter as it was typed, also after a correction.
        is_stated = isinstance(facts, DisputeEvent) and facts.nature != "DERIVED"
        matter = facts.matter if is_stated else self.matter
        return replace(state, matter=matter, positions=(*self.positions, recorded.position))

    def _moved(self, recorded: AnyRecorded) -> Self:  # noqa: C901, PLR0911 — one case per event
        at = recorded.position
        match recorded.facts:
            case DisagreementRaised() as e:
                return replace(self, stage=DisputeStage.RAISED, figure=e.figure, claimed=e.claimed)
            case OpinionReserved(unit=unit):
                return replace(self, reserved=(*self.reserved, unit))
            case DisagreementSettled():
                return replace(self, stage=DisputeStage.SETTLED, result=at, sent_back=None)
            case DisagreementWithdrawn():
                return replace(self, stage=DisputeStage.WITHDRAWN, result=at, sent_back=None)
            case DisagreementEscalated(escalated_by_role=role):
                return replace(
                    self, stage=DisputeStage.ESCALATED, escalated_by_role=role, sent_back=None
                )
            case DisagreementSentBack() as e if self.is_with_council:
                return replace(self, stage=DisputeStage.RAISED, sent_back=e, ballot=None)
            case PositionStated(stated_by=self.awaits):
                return replace(self, awaits=None)
            case CouncilBallotRecorded() as e:
                return replace(self, ballot=e)
            case CouncilDecisionIssued() as e:
                return replace(
                    self, stage=DisputeStage.DECIDED, outcome=e.outcome, result=at, decision=e,
                    sent_back=None, awaits=e.referred_to,
                )  # fmt: skip
            case CouncilDecisionNotified() as e if self.stage in {
                DisputeStage.DECIDED,
                DisputeStage.NOTIFIED,
            }:
                return replace(
                    self, stage=DisputeStage.NOTIFIED, notified=(*self.notified, *e.addressees)
                )
            case DisagreementReopened(round=number):
                return replace(
                    self,
                    stage=DisputeStage.RAISED,
                    round=number,
                    reserved=(),
                    escalated_by_role=None,
                    ballot=None,
                )
            case _:
                return self


def _stated(given: str | None, says: str, *, field: str = "reason") -> str:
    if not given:
        raise Refused(says, under=COLLECTIVE, field=field)
    return given
