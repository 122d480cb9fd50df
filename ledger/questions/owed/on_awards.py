"""Derive the outstanding tasks ("debts") on awards from the recorded events.

They arise when a complaint overrules a decision, the basis of a grant changes, a unit loses its
quota slot ("place"), or units are tied for one. A `level` is the code of an award. A `Debt` is
about the event at position `fact`, and arose from the one at `cause`. Its `debtor`, whom `Leaders`
looks up, must do `step`; `ways` are the commands, with prefilled forms, that can end it.
A "reckoning" is a view of the journal at a point in time; `@reckoned` memoises a function of it.
"""

from collections.abc import Container, Iterator
from dataclasses import replace
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardCancelled, AwardDecided, AwardReviewClosed
from ledger.aggregates.award.terms import STEPS
from ledger.aggregates.award.wording import recorded_names
from ledger.aggregates.complaint import Complaint, ComplaintDecided
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard.stages import RECOMPUTABLE_STAGES
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded, successors
from ledger.projections.cluster_result import ClusterResult, cluster_result
from ledger.projections.day_order import is_before
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.moved_places import LostPlace, award_due_instead, lost_places
from ledger.questions.disagreements.remedies import grantor_of, nomination_act
from ledger.questions.owed.debt_types import Debt, OwedAct


class OverruledDecision(NamedTuple):
    """A decision on an award that is still in force, though a complaint's ruling went against it.

    `ruling` is that event's position. `is_grant`: the decision is a grant, not yet cancelled.
    `is_amended`: the ruling orders an amendment rather than a cancellation; `says` states which.
    """

    complaint: str
    decision: AnyRecorded
    level: str
    ruling: int
    is_grant: bool
    is_amended: bool
    says: str
    paper: str = ""
    """The ruling's document, as it is printed."""

    @property
    def may_stay(self) -> bool:
        """Whether a review can end it: an amendment may keep the award."""
        return self.is_grant and self.is_amended


def decision_overruled_by(complaint: Complaint, award: Award) -> OverruledDecision | None:
    """Return the award decision that a complaint's last ruling overruled.

    Return None if there is none, or the ruling has been carried out.
    """
    ruling = next((r for r in complaint.past[::-1] if type(r.facts) is ComplaintDecided), None)
    if not (
        ruling and isinstance(ruling_facts := ruling.facts, ComplaintDecided) and complaint.matter
    ):
        return None
    # The complaint may cite an event that was corrected since; that maps to its replacement.
    events_by_position = {r.position: r for r in award.past} | dict(successors(award.past))
    if ruling_facts.effect == "STANDS" or not (
        contested_event := events_by_position.get(complaint.matter.against)
    ):
        return None
    code = Complaint.part(complaint.stream, "complaint")
    level = contested_event.facts.level
    is_amended = ruling_facts.effect == "AMENDED"
    was_grant = (
        isinstance(contested_event.facts, AwardDecided)
        and contested_event.facts.outcome == "GRANTED"
    )
    later_events = [event for event in award.past if is_before(contested_event, event)]
    after_ruling = [event.facts for event in later_events if is_before(ruling, event)]
    later_types = {type(event.facts) for event in later_events if event.facts.level == level}
    is_cancelled = AwardCancelled in later_types
    # A cancellation alone does not carry out an amendment: a new decision must follow it.
    if AwardDecided in later_types or (is_cancelled and not is_amended):
        return None
    is_grant = was_grant and not is_cancelled
    if not is_grant and any(isinstance(facts, AwardDecided) for facts in after_ruling):
        return None  # with no grant left to cancel, a new decision on any award is enough
    if is_amended and any(
        isinstance(facts, AwardReviewClosed) and facts.complaint == code for facts in after_ruling
    ):
        return None  # a review recorded the amendment, and left the award as it was
    says = phrase(
        "phải sửa đổi theo kết quả giải quyết khiếu nại" if is_amended
        else "phải hủy theo kết quả giải quyết khiếu nại"
    )  # fmt: skip
    if complaint.is_undecided:  # undecided despite a ruling: an appeal is pending
        says = join_messages(", ", [says, phrase("đang bị khiếu nại lần hai")])
    paper = ruling_facts.document.printed
    return OverruledDecision(
        code, contested_event, level, ruling.position, is_grant, is_amended, says, paper
    )


@reckoned
def _decided_complaints(reckoning: Reckoning, season: str) -> tuple[Complaint, ...]:
    complaints = reckoning.states(Complaint, season).values()
    return tuple(
        case for case in complaints if any(type(r.facts) is ComplaintDecided for r in case.past)
    )


def overruled_decisions(reckoning: Reckoning, award: Award) -> list[OverruledDecision]:
    """Return a unit's overruled award decisions whose rulings are not yet carried out."""
    if not award.decisions:
        return []
    complaints = _decided_complaints(reckoning, Award.part(award.stream, "season"))
    return [entry for complaint in complaints if (entry := decision_overruled_by(complaint, award))]


def award_debts(leaders: Leaders, award: Award) -> Iterator[Debt]:
    """Yield a task for each overruled decision, then for each grant whose basis has changed."""
    unit = Award.part(award.stream, "unit")
    for overruling in overruled_decisions(leaders.reckoning, award):
        yield _overruled_decision_debt(leaders, award, unit, overruling)
    for level in filter(award.is_flagged, award.decisions):
        yield _changed_basis_debt(leaders, award, unit, level)


def _overruled_decision_debt(
    leaders: Leaders, award: Award, unit: str, overruling: OverruledDecision
) -> Debt:
    """Return the grantor's task: to cancel an overruled grant, or else to decide again."""
    prefill = {"unit": unit, "level": overruling.level}
    name = recorded_names(award.past)[overruling.level]
    grantor, on_behalf = grantor_of(leaders, overruling.decision)
    # Only the printed line: a number, day or file would remain if another paper were cited.
    citation = {"document.printed": overruling.paper, "reason": "Theo kết quả giải quyết khiếu nại"}
    cancel = OwedAct("award.cancel", prefill | on_behalf | citation)
    ways = [cancel if overruling.is_grant else OwedAct("award.decide", prefill | on_behalf)]
    step = phrase("hủy quyết định tặng" if overruling.is_grant else "quyết định lại")
    if overruling.may_stay:  # the grantor may also record an amendment that keeps the award
        ways.append(OwedAct("award.close-review", prefill | {"complaint": overruling.complaint}))
        step = phrase("hủy để quyết định lại, hoặc ghi là đã sửa đổi mà vẫn giữ mức khen")
    says = phrase(
        "quyết định tặng {award} {must}" if overruling.is_grant
        else "quyết định về {award} {must}",
        award=phrase(name), must=overruling.says,
    )  # fmt: skip
    return Debt(
        code="COMPLAINT_UPHELD", unit=unit, level=overruling.level,
        complaint=overruling.complaint, says=says, fact=overruling.decision.position,
        cause=overruling.ruling, debtor=grantor, step=step, ways=(*ways,),
    )  # fmt: skip


def _changed_basis_debt(leaders: Leaders, award: Award, unit: str, level: str) -> Debt:
    """Return the council's task to confirm a flagged grant, unless the grantor cancels it."""
    prefill = {"unit": unit, "level": level}
    grant = award.decisions[level]
    grant_event = next(event for event in award.past if event.position == grant.position)
    grantor, on_behalf = grantor_of(leaders, grant_event)
    # If the unit no longer qualifies after the latest change, the grantor gets a task too.
    no_longer_qualifies = grant.moved and grant.moved[-1].contradicts
    grantor_task = (
        "đơn vị không còn đủ điều kiện, xem có hủy không" if no_longer_qualifies else None
    )
    cancel = OwedAct("award.cancel", prefill | on_behalf, by=grantor, step=grantor_task)
    return Debt(
        code="MOVED_AFTER_AWARD", unit=unit, level=level,
        says=f"{recorded_names(award.past)[level]} cần xem xét lại vì căn cứ đã thay đổi",
        fact=grant.position, cause=grant.flags[-1],
        debtor=leaders.role_holder(Role.COUNCIL, cluster=None),
        step="ghi là giữ nguyên, trừ khi cấp đã tặng hủy",
        ways=(OwedAct("award.close-review", prefill), cancel),
    )  # fmt: skip


def place_debts(leaders: Leaders, season: str, cluster: str) -> Iterator[Debt]:
    """Yield the council's tasks to review awards that have lost their slot or nomination."""
    for loss in lost_places(leaders.reckoning, season, cluster):
        unit, level = loss.unit, loss.level
        result = cluster_result(leaders.reckoning, season, cluster)
        award = result.units[unit].award
        status = award.status(level)
        reason = "Hội đồng đã thôi việc suy tôn"  # "the council ended the nomination"
        new_nominations: list[OwedAct] = []
        if loss.is_by_rank:
            reason, new_nominations = _explain_rank_loss(leaders, result, loss)
        if status != "NOMINATED":  # a proposal or grant holds the slot until it is undone
            new_nominations = []
        step, undo_commands = _how_to_undo(leaders, loss, award)
        dispute = Dispute.part(loss.decision.stream, "dispute") if loss.decision else None
        yield Debt(
            code="PLACE_LOST", unit=unit, level=level, dispute=dispute,
            says=f"đã được {STEPS.get(status, 'đề nghị')} {leaders.rules.award_name(level)}, "
            f"nhưng {reason}",
            fact=loss.step.position, cause=loss.cause.position,
            debtor=leaders.role_holder(Role.COUNCIL, None),
            step=f"xem xét lại: {step}, hoặc ghi lý do giữ nguyên",
            ways=(OwedAct("award.close-review", {"unit": unit, "level": level}),
                  *undo_commands, *new_nominations),
        )  # fmt: skip


def tie_debts(
    leaders: Leaders, season: str, cluster: str, under_review: Container[str | None]
) -> Iterator[Debt]:
    """Yield the task to resolve the highest open tie, once points are final or nominations began.

    Proposing or granting tied units for all remaining slots resolves it too, unless the award
    is `under_review` because its holder lost its slot to the tie.
    """
    result = cluster_result(leaders.reckoning, season, cluster)
    scores = [member.score for member in result.current_members if member.score.figure is not None]
    is_settled = result.has_nominations or not any(
        score.stage in RECOMPUTABLE_STAGES for score in scores
    )
    if not (scores and is_settled and result.has_places):
        return
    # `as_requested` fills no slots for the awards that nobody requested.
    for level, places in result.as_requested.placing.awards.items():
        tied_members = [result.units[unit] for unit in places.contending]
        winners = [  # those that were proposed or granted, not just nominated
            member for member in tied_members if member.award.stages_in_quota(level) - {"NOMINATED"}
        ]
        # Slots are taken by the units `inside` the quota, and by some holders of a higher award.
        free_slots = (places.number or 0) - len(places.inside) - len(places.used_by)
        is_resolved_by_awards = len(winners) >= free_slots and level not in under_review
        if places.state != "OPEN" or is_resolved_by_awards:
            continue
        first, *others = (member.unit for member in tied_members)
        last_scored = max(member.score.position or 0 for member in tied_members)
        yield Debt(
            code="TIE_UNORDERED", unit=first, level=level, fact=last_scored, cause=last_scored,
            says=f"ngang điểm với {', '.join(others)} ở suất {leaders.rules.award_name(level)}",
            debtor=leaders.role_holder(Role.COUNCIL, None), step="xếp thứ tự các đơn vị ngang điểm",
            ways=(OwedAct("guidance.decide-tie", {"cluster": cluster, "level": level}),),
        )  # fmt: skip
        return


def _explain_rank_loss(
    leaders: Leaders, result: ClusterResult, loss: LostPlace
) -> tuple[str, list[OwedAct]]:
    """Return in Vietnamese why a slot was lost, and the nominations that the ranks allow."""
    rules = leaders.rules
    placing = result.as_requested.placing
    places = placing.awards[loss.level]
    # The units that now have a slot, but no nomination, proposal or grant for it.
    gainers = [unit for unit in places.inside if not result.units[unit].award.stages(loss.level)]
    higher_awards = [
        code for code in placing.awards_of(loss.unit) if rules.rank[code] < rules.rank[loss.level]
    ]
    if loss.unit in places.contending:  # "the slot awaits a tie-break"
        says = "suất đó còn chờ phân định"
    elif higher_awards:  # "by rank, the unit is considered for <a higher award>"
        says = f"theo thứ hạng đơn vị được xét {rules.award_name(higher_awards[0])}"
    elif gainers:  # "by rank, the slot goes to <units>"
        says = f"theo thứ hạng suất đó về {', '.join(gainers)}"
    else:  # "the unit no longer has the slot"
        says = "đơn vị không còn suất đó"
    if loss.is_unfit:  # "no longer qualifies"
        says = "nay không còn đủ điều kiện" + (f"; {says}" if gainers else "")
    if loss.decision:  # "after the council's decision"
        says = f"sau quyết định của Hội đồng, {says}"
    due: dict[str, str | None] = dict.fromkeys(gainers, loss.level)
    due[loss.unit] = award_due_instead(result, loss.unit, loss.level)
    season = Award.part(loss.step.stream, "season")
    return says, [
        replace(
            nomination_act(leaders.reckoning, season, result.cluster, unit, level),
            by=leaders.reviewer(result.cluster),
            step=f"suy tôn {rules.award_name(level)} đối với {unit}",
            label=f"Suy tôn {rules.award_label(level)} cho {unit}",
        )
        for unit, level in due.items()
        if level and level in rules.requestable
    ]


def _how_to_undo(leaders: Leaders, loss: LostPlace, award: Award) -> tuple[str, list[OwedAct]]:
    """Return how to undo a step that lost its slot: advice in Vietnamese, and any command."""
    prefill = {"unit": loss.unit, "level": loss.level}
    status = award.status(loss.level)
    if status == "GRANTED":  # ask the grantor to cancel
        grantor, on_behalf = grantor_of(leaders, loss.step)
        return "đề nghị cấp đã tặng hủy", [OwedAct("award.cancel", prefill | on_behalf, by=grantor)]
    if status == "NOMINATED":  # let the cluster nominate again
        return "để cụm, khối suy tôn lại", []
    # It was proposed: ask the higher authority to return the proposal.
    secretariat = leaders.role_holder(Role.STANDING_BODY, cluster=None)
    proposers = (body for body, level in reversed(award.proposals) if level == loss.level)
    prefill["proposed_by"] = next(proposers, "")
    return "đề nghị cấp trên trả lại", [OwedAct("award.return-proposal", prefill, by=secretariat)]
