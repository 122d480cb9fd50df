"""Outstanding tasks (debts) on disagreements: results agreed or decided, but not yet applied."""

from collections.abc import Iterator
from functools import partial

from ledger.aggregates.dispute import Dispute, DisputeMatter
from ledger.kernel.actors import Role
from ledger.kernel.values import viet_whole
from ledger.questions.disagreements.disputed import unapplied_lines
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.remedies import TieRemedy, remedy_of
from ledger.questions.owed.on_cards import setting
from ledger.questions.owed.terms import Debt, OwedAct


def dispute_debts(
    leaders: Leaders, cluster: str | None, state: Dispute, matter: DisputeMatter
) -> Iterator[Debt]:
    """Yield what is owed on a disagreement, besides its own next step."""
    reckoning, place = leaders.read, {"dispute": state.code(2)}
    debt = partial(
        Debt, unit=matter.unit or matter.raised_by, dispute=state.code(2),
        fact=state.positions[0], cause=state.result,
    )  # fmt: skip
    reopen = OwedAct("dispute.reopen", place)
    for card, criterion, points in unapplied_lines(reckoning, state):
        debtor, way = setting(leaders, cluster, card, criterion, points) or (None, None)
        basis = "Hội đồng đã quyết định" if state.is_decided else "đã thống nhất"
        yield debt(
            code="UNAPPLIED_POINTS", unit=card.code(2), debtor=debtor or leaders.reviewer(cluster),
            says=f"phiếu chưa có {viet_whole(points)} điểm {basis} cho tiêu chí {criterion}",
            step="ghi lại điểm, hoặc mở lại ý kiến", ways=(way, reopen) if way else (reopen,),
        )  # fmt: skip
    if state.awaits and (body := (remedy := remedy_of(leaders, cluster, state, matter)).awaited()):
        referral_debt = partial(debt, code="REFERRED", cause=remedy.decision.position, debtor=body)
        yield from remedy.debts(referral_debt, body)
    elif state.decision and state.outcome != "STANDS" and not state.decision.effects:
        is_ranking = cluster and matter.kind == "RANKING"
        for level in (
            TieRemedy(leaders, cluster, state, matter).open_levels[:1] if is_ranking else ()
        ):
            order = OwedAct("guidance.decide-tie", {"cluster": cluster or "", "level": level})
            yield debt(
                code="TIE_UNORDERED", level=level, debtor=leaders.owes(Role.COUNCIL, None),
                says="Hội đồng đã quyết định về xếp hạng, nhưng suất "
                f"{leaders.rules.award_label(level)} chưa phân định",
                step="xếp thứ tự các đơn vị ngang điểm", ways=(order, reopen),
            )  # fmt: skip
