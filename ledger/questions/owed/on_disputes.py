"""Debts on disagreements: what an ending has not yet brought."""

from collections.abc import Iterator, Sequence
from functools import partial

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import CouncilDecisionIssued, Dispute, Effect, Matter
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import OPEN_FOR_HEAD
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import viet_whole
from ledger.projections.cluster_result import cluster_result
from ledger.questions.disagreements.dispute_list import Leaders, referred_to
from ledger.questions.disagreements.disputed import outside_fact, returned_papers, unapplied_lines
from ledger.questions.disagreements.ties import tied_units
from ledger.questions.owed.on_cards import setting
from ledger.questions.owed.terms import Debt, OwedAct

_REVISED_BY = {
    "party-rating.recorded": ("party-rating.revise", "organisation"),
    "party-rating.revised": ("party-rating.revise", "organisation"),
    "reprimand.batch-forwarded": ("reprimand.withdraw", "batch"),
    "conduct.discipline-recorded": ("conduct.annul-discipline", "discipline"),
    "conduct.shortcoming-found": ("conduct.withdraw-shortcoming", "shortcoming"),
    "conduct.inspection-opened": ("conduct.conclude-inspection", "inspection"),
    "conduct.inspection-concluded": ("conduct.complete-remediation", "inspection"),
    "conduct.prosecution-recorded": ("conduct.end-prosecution", "prosecution"),
}
"""For each of `OUTSIDE_FACTS`: the act by which its body changes it, and what that act calls it."""
_ASKS = {
    "SCORE": "Hội đồng đã trả lại hết điểm trừ theo văn bản phê bình, nhắc nhở",
    "CRITERION": "Hội đồng đã quyết định cách hiểu tiêu chí {}, điểm chưa tự đổi theo",
    "ELIGIBILITY": "Hội đồng đã quyết định về điều kiện khen thưởng, kết quả xét chưa tự đổi theo",
    "RANKING": "Hội đồng đã quyết định về xếp hạng, kết quả xét chưa tự đổi theo",
}


def referee(
    leaders: Leaders,
    cluster: str | None,
    state: Dispute,
    effects: Sequence[Effect],
    after: Reckoning,
) -> str | None:
    """Return the body that must carry out a decision which does not let the matter stand.

    `after` has the cards as the decision would leave them.
    """
    read, matter = leaders.read, state.matter
    if fact := outside_fact(state, read.below):
        return fact.by.body if _is_clerks(fact) else fact.whose
    if matter is None:
        return None
    if matter.kind == "SCORE":
        batches = read.chosen([paper.forwarded for paper in returned_papers(after, state, effects)])
        return batches[0].whose if batches else None
    if effects or _ties(leaders, cluster, state):
        return None
    clerk = leaders.owes(Role.STANDING_BODY, None).code
    return clerk if matter.kind == "ELIGIBILITY" else leaders.reviewer(cluster).code or clerk


def referral_of(leaders: Leaders, cluster: str | None, state: Dispute) -> tuple[str, str] | None:
    """Return the body to which the decision is referred, and in words what it is asked to do.

    Before the decision is recorded, that follows from a motion that names no points.
    """
    motion, matter = state.ballot and state.ballot.motion, state.matter
    body = state.decision.referred_to if state.decision else None
    is_upheld = motion and motion.points is None and motion.outcome in {"ACCEPTED", "OTHERWISE"}
    if is_upheld and not state.decision:
        body = referee(leaders, cluster, state, (), leaders.read)
    if not (body and matter):
        return None
    if fact := outside_fact(state, leaders.read.below):
        return body, f"xem xét lại {_called(fact, matter)} đối với {matter.unit}"
    if matter.kind == "SCORE":
        return body, "xem xét lại văn bản phê bình, nhắc nhở đã làm căn cứ trừ điểm"
    return body, "thực hiện kết luận tại Điều 1"


def dispute_debts(
    leaders: Leaders, cluster: str | None, state: Dispute, matter: Matter
) -> Iterator[Debt]:
    """Yield what is owed on a disagreement, besides its own next step."""
    read, season, place = leaders.read, state.code(1), {"dispute": state.code(2)}
    debt = partial(
        Debt, unit=matter.unit or matter.raised_by, dispute=state.code(2),
        fact=state.positions[0], cause=state.result,
    )  # fmt: skip
    reopen = OwedAct("dispute.reopen", place)
    for card, criterion, points in unapplied_lines(read, state):
        who, way = setting(leaders, cluster, card, criterion, points) or (None, None)
        how = "Hội đồng đã quyết định" if state.is_decided else "đã thống nhất"
        yield debt(
            code="UNAPPLIED_POINTS", unit=card.code(2), debtor=who or leaders.reviewer(cluster),
            says=f"phiếu chưa có {viet_whole(points)} điểm {how} cho tiêu chí {criterion}",
            step="ghi lại điểm, hoặc mở lại ý kiến", ways=(way, reopen) if way else (reopen,),
        )  # fmt: skip
    fact = outside_fact(state, read.below) if state.awaits else None
    if body := referred_to(leaders, cluster, state, fact):
        decision = next(r for r in state.past[::-1] if type(r.facts) is CouncilDecisionIssued)
        debt = partial(
            debt, code="REFERRED", cause=decision.position, debtor=body,
            says=_ASKS[matter.kind].format(matter.criterion),
            step="xem xét lại, hoặc trả lời là giữ nguyên",
        )  # fmt: skip
        answer = OwedAct("dispute.state-position", place)
        if fact:
            says = f"Hội đồng đề nghị xem xét lại {_called(fact, matter)}"
            who = leaders.owes(Role.STANDING_BODY, None) if _is_clerks(fact) else body
            both = (
                _revising(fact, matter),
                OwedAct(answer.act, place, None if who == body else body),
            )
            yield debt(says=says, fact=fact.position, debtor=who, ways=both)
        elif matter.kind == "SCORE":
            papers = returned_papers(read, state, decision.facts.effects)
            for paper in (p for p in papers if read.chosen([p.forwarded])[0].whose == body.code):
                asked = {"season": paper.season, "batch": paper.batch, "code": paper.code}
                asked["units"] = paper.unit
                yield debt(
                    fact=paper.forwarded, ways=(OwedAct("reprimand.withdraw", asked), answer),
                    step=f"thu hồi «{paper.document.printed}» đối với {paper.unit}, "
                    "hoặc trả lời là giữ nguyên",
                )  # fmt: skip
        else:
            is_head = body == leaders.reviewer(cluster)
            ways = _of_head(leaders, season, cluster, matter) if is_head else ()
            yield debt(step="thực hiện xong mới trả lời Hội đồng", ways=(answer, *ways))
    elif state.decision and state.outcome != "STANDS" and not state.decision.effects:
        for level in _ties(leaders, cluster, state):
            order = OwedAct("guidance.decide-tie", {"cluster": cluster or "", "level": level})
            yield debt(
                code="TIE_UNORDERED", level=level, debtor=leaders.owes(Role.COUNCIL, None),
                says="Hội đồng đã quyết định về xếp hạng, nhưng suất "
                f"{leaders.rules.award_label(level)} chưa phân định",
                step="xếp thứ tự các đơn vị ngang điểm", ways=(order, reopen),
            )  # fmt: skip


def _ties(leaders: Leaders, cluster: str | None, state: Dispute) -> list[str]:
    """Return the highest award whose open tie a disagreement on the ranking is about, if any."""
    if not (cluster and state.matter and state.matter.kind == "RANKING"):
        return []
    result = cluster_result(leaders.read, state.code(1), cluster)
    tied, awards = {*tied_units(result, state.matter)}, result.as_asked.placing.awards
    return [code for code, places in awards.items() if tied & {*places.contending}][:1]


def _called(fact: AnyRecorded, matter: Matter) -> str:
    papers = fact.facts.documents if ReprimandBatch.owns(fact.stream) else ()
    own = (f"«{paper.document.printed}»" for paper in papers if matter.unit in paper.units)
    return ", ".join(own) or f"việc {fact.facts.viet_name}"


def _is_clerks(fact: AnyRecorded) -> bool:
    """Tell whether only the standing body can change a fact, whoever signed its paper."""
    return Conduct.owns(fact.stream) and fact.author.role is Role.STANDING_BODY


def _revising(fact: AnyRecorded, matter: Matter) -> OwedAct:
    act, name = _REVISED_BY[fact.topic.rpartition(".")[0]]
    own = fact.stream.rpartition("/")[2]
    if code := vars(fact.facts).get("code"):
        stead = {"on_behalf_of": fact.on_behalf_of or ""} if _is_clerks(fact) else {}
        return OwedAct(act, {"unit": own, name: code} | stead)
    if rater := vars(fact.facts).get("rated_by"):
        body = vars(fact.facts).get("rated_by_body") or ""
        return OwedAct(act, {name: own, "rated_by": rater, "rated_by_body": body})
    papers = fact.facts.documents if ReprimandBatch.owns(fact.stream) else ()
    codes = [paper.code for paper in papers if matter.unit in paper.units]
    asked = {name: own} | ({"units": matter.unit} if codes and matter.unit else {})
    return OwedAct(act, asked | ({"code": codes[0]} if len(codes) == 1 else {}))


def _of_head(
    leaders: Leaders, season: str, cluster: str | None, matter: Matter
) -> Iterator[OwedAct]:
    """Yield the acts by which a head can follow a decision on a criterion or on the ranking."""
    unit = matter.unit or matter.raised_by
    if matter.kind == "RANKING":
        yield OwedAct("award.nominate", {"unit": unit})
    elif matter.kind == "CRITERION":
        yield OwedAct("criteria.issue", {"cluster": cluster or ""})
        if leaders.read.state(Scorecard, season, unit).stage in OPEN_FOR_HEAD:
            yield OwedAct("scorecard.adjust", {"unit": unit, "criterion": matter.criterion or ""})
