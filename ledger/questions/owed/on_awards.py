"""Outstanding tasks (debts) on awards.

They arise when a complaint overrules a decision, the basis of a grant changes, a unit loses its
quota slot ("place"), or units are tied for one. `Leaders` looks up who owes each task.
"""

from collections.abc import Container, Iterator
from dataclasses import replace
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardCancelled, AwardDecided, AwardReviewClosed
from ledger.aggregates.award.terms import STEPS
from ledger.aggregates.award.wording import recorded_names
from ledger.aggregates.complaint import Complaint, ComplaintDecided
from ledger.aggregates.scorecard.stages import TAKES
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded, successors
from ledger.projections.cluster_result import ClusterResult, cluster_result
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.moved_places import LostPlace, due_instead, lost_places
from ledger.questions.disagreements.remedies import grantor_of, nominating
from ledger.questions.owed.terms import Debt, OwedAct


class Overruled(NamedTuple):
    """A decision on an award that still stands, though a complaint's `ruling` went against it."""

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


def overruled_by(complaint: Complaint, award: Award) -> Overruled | None:
    """Return the award decision that a complaint's last ruling overruled.

    Return None if there is none, or the ruling has been carried out.
    """
    ruling = next((r for r in complaint.past[::-1] if type(r.facts) is ComplaintDecided), None)
    if not (
        ruling and isinstance(ruling_facts := ruling.facts, ComplaintDecided) and complaint.matter
    ):
        return None
    steps = {r.position: r for r in award.past} | dict(successors(award.past))
    if ruling_facts.effect == "STANDS" or not (against := steps.get(complaint.matter.against)):
        return None
    code, level, is_amended = (
        complaint.code(2),
        against.facts.level,
        ruling_facts.effect == "AMENDED",
    )
    is_grant = isinstance(against.facts, AwardDecided) and against.facts.outcome == "GRANTED"
    later = [r for r in award.past if r.order > against.order]
    since = [r.facts for r in later if r.order > ruling.order]
    later_types = {type(r.facts) for r in later if r.facts.level == level}
    if AwardDecided in later_types or (AwardCancelled in later_types and not is_amended):
        return None
    is_grant &= AwardCancelled not in later_types  # an amendment goes on to a new decision
    if not is_grant and any(isinstance(e, AwardDecided) for e in since):
        return None
    if is_amended and any(isinstance(e, AwardReviewClosed) and e.complaint == code for e in since):
        return None
    says = phrase(
        "phải sửa đổi theo kết quả giải quyết khiếu nại" if is_amended
        else "phải hủy theo kết quả giải quyết khiếu nại"
    )  # fmt: skip
    if complaint.is_undecided:
        says = join_messages(", ", [says, phrase("đang bị khiếu nại lần hai")])
    paper = ruling_facts.document.printed
    return Overruled(code, against, level, ruling.position, is_grant, is_amended, says, paper)


@reckoned
def _decided_complaints(reckoning: Reckoning, season: str) -> tuple[Complaint, ...]:
    complaints = reckoning.states(Complaint, season).values()
    return tuple(
        case for case in complaints if any(type(r.facts) is ComplaintDecided for r in case.past)
    )


def overruled_decisions(reckoning: Reckoning, award: Award) -> list[Overruled]:
    """Return a unit's overruled decisions."""
    complaints = _decided_complaints(reckoning, award.code(1)) if award.decisions else ()
    return [entry for complaint in complaints if (entry := overruled_by(complaint, award))]


def award_debts(leaders: Leaders, award: Award) -> Iterator[Debt]:
    """Yield a unit's overruled decisions, then its flagged grants."""
    unit = award.code(2)
    for overruling in overruled_decisions(leaders.read, award):
        prefill, name = (
            {"unit": unit, "level": overruling.level},
            recorded_names(award.past)[overruling.level],
        )
        grantor, stead = grantor_of(leaders, overruling.decision)
        # Only the printed line: a number, day or file would remain if another paper were cited.
        citation = {
            "document.printed": overruling.paper,
            "reason": "Theo kết quả giải quyết khiếu nại",
        }
        cancel = OwedAct("award.cancel", prefill | stead | citation)
        ways = [cancel if overruling.is_grant else OwedAct("award.decide", prefill | stead)]
        step = phrase("hủy quyết định tặng" if overruling.is_grant else "quyết định lại")
        if overruling.may_stay:
            ways.append(
                OwedAct("award.close-review", prefill | {"complaint": overruling.complaint})
            )
            step = phrase("hủy để quyết định lại, hoặc ghi là đã sửa đổi mà vẫn giữ mức khen")
        says = phrase(
            "quyết định tặng {award} {must}" if overruling.is_grant
            else "quyết định về {award} {must}",
            award=phrase(name), must=overruling.says,
        )  # fmt: skip
        yield Debt(
            code="COMPLAINT_UPHELD", unit=unit, level=overruling.level,
            complaint=overruling.complaint, says=says, fact=overruling.decision.position,
            cause=overruling.ruling, debtor=grantor, step=step, ways=(*ways,),
        )  # fmt: skip
    for level in filter(award.is_flagged, award.decisions):
        prefill, grant = {"unit": unit, "level": level}, award.decisions[level]
        grant_event = next(r for r in award.past if r.position == grant.position)
        grantor, stead = grantor_of(leaders, grant_event)
        is_unmet = grant.moved and grant.moved[-1].contradicts
        task = "đơn vị không còn đủ điều kiện, xem có hủy không" if is_unmet else None
        cancel = OwedAct("award.cancel", prefill | stead, grantor, task)
        yield Debt(
            code="MOVED_AFTER_AWARD", unit=unit, level=level,
            says=f"{recorded_names(award.past)[level]} cần xem xét lại vì căn cứ đã thay đổi",
            fact=grant.position, cause=grant.flags[-1], debtor=leaders.owes(Role.COUNCIL, None),
            step="ghi là giữ nguyên, trừ khi cấp đã tặng hủy",
            ways=(OwedAct("award.close-review", prefill), cancel),
        )  # fmt: skip


def place_debts(leaders: Leaders, season: str, cluster: str) -> Iterator[Debt]:
    """Yield the reviews that the council owes for steps that lost their place or nomination."""
    for loss in lost_places(leaders.read, season, cluster):
        unit, level = loss.unit, loss.level
        result = cluster_result(leaders.read, season, cluster)
        award = result.units[unit].award
        status = award.status(level)
        reason, anew = "Hội đồng đã thôi việc suy tôn", list[OwedAct]()
        if loss.is_by_rank:
            reason, anew = _by_rank(leaders, result, loss)
        anew = anew if status == "NOMINATED" else []  # until then the place is not free
        step, ending = _ending(leaders, loss, award)
        dispute = loss.decision.stream.split("/")[2] if loss.decision else None
        yield Debt(
            code="PLACE_LOST", unit=unit, level=level, dispute=dispute,
            says=f"đã được {STEPS.get(status, 'đề nghị')} {leaders.rules.award_name(level)}, "
            f"nhưng {reason}",
            fact=loss.step.position, cause=loss.cause.position,
            debtor=leaders.owes(Role.COUNCIL, None),
            step=f"xem xét lại: {step}, hoặc ghi lý do giữ nguyên",
            ways=(OwedAct("award.close-review", {"unit": unit, "level": level}), *ending, *anew),
        )  # fmt: skip


def tie_debts(
    leaders: Leaders, season: str, cluster: str, under_review: Container[str | None]
) -> Iterator[Debt]:
    """Yield the task to resolve the highest open tie, once the cluster's points are final.

    Proposing or granting tied units for all remaining slots resolves it too, unless the award
    is `under_review` because its holder lost its slot to the tie.
    """
    result = cluster_result(leaders.read, season, cluster)
    scores = [member.score for member in result.staying if member.score.figure is not None]
    is_settled = result.has_nominations or not any(score.stage in TAKES for score in scores)
    if not (scores and is_settled and result.has_places):
        return
    for level, places in result.as_asked.placing.awards.items():
        tied_members = [result.units[unit] for unit in places.contending]
        winners = [
            member for member in tied_members if member.award.stages_in_quota(level) - {"NOMINATED"}
        ]
        left = (places.number or 0) - len(places.inside) - len(places.used_by)
        if places.state != "OPEN" or (len(winners) >= left and level not in under_review):
            continue
        first, *others = (member.unit for member in tied_members)
        last_scored = max(member.score.position or 0 for member in tied_members)
        yield Debt(
            code="TIE_UNORDERED", unit=first, level=level, fact=last_scored, cause=last_scored,
            says=f"ngang điểm với {', '.join(others)} ở suất {leaders.rules.award_name(level)}",
            debtor=leaders.owes(Role.COUNCIL, None), step="xếp thứ tự các đơn vị ngang điểm",
            ways=(OwedAct("guidance.decide-tie", {"cluster": cluster, "level": level}),),
        )  # fmt: skip
        return


def _by_rank(leaders: Leaders, result: ClusterResult, loss: LostPlace) -> tuple[str, list[OwedAct]]:
    """Return in Vietnamese where a place went, and the nominations that the new places allow."""
    places, rules = result.as_asked.placing.awards[loss.level], leaders.rules
    others = [u for u in places.inside if not result.units[u].award.stages(loss.level)]
    says = f"theo thứ hạng suất đó về {', '.join(others)}" if others else "đơn vị không còn suất đó"
    own_awards = result.as_asked.placing.gives(loss.unit)
    if higher := [code for code in own_awards if rules.rank[code] < rules.rank[loss.level]]:
        says = f"theo thứ hạng đơn vị được xét {rules.award_name(higher[0])}"
    says = "suất đó còn chờ phân định" if loss.unit in places.contending else says
    if loss.is_unfit:
        says = "nay không còn đủ điều kiện" + (f"; {says}" if others else "")
    due = dict.fromkeys(others, loss.level) | {
        loss.unit: due_instead(result, loss.unit, loss.level)
    }
    season = Award.part(loss.step.stream, "season")
    return f"sau quyết định của Hội đồng, {says}" if loss.decision else says, [
        replace(
            nominating(leaders.read, season, result.cluster, unit, level),
            by=leaders.reviewer(result.cluster),
            step=f"suy tôn {rules.award_name(level)} đối với {unit}",
            label=f"Suy tôn {rules.award_label(level)} cho {unit}",
        )
        for unit, level in due.items()
        if level and level in rules.requestable
    ]


def _ending(leaders: Leaders, loss: LostPlace, award: Award) -> tuple[str, list[OwedAct]]:
    """Return how to undo a step that lost its slot: advice in Vietnamese, and any command."""
    prefill, status = {"unit": loss.unit, "level": loss.level}, award.status(loss.level)
    if status == "GRANTED":
        grantor, stead = grantor_of(leaders, loss.step)
        return "đề nghị cấp đã tặng hủy", [OwedAct("award.cancel", prefill | stead, grantor)]
    if status == "NOMINATED":
        return "để cụm, khối suy tôn lại", []
    clerk = leaders.owes(Role.STANDING_BODY, None)
    proposers = (body for body, level in reversed(award.proposals) if level == loss.level)
    prefill["proposed_by"] = next(proposers, "")
    return "đề nghị cấp trên trả lại", [OwedAct("award.return-proposal", prefill, clerk)]
