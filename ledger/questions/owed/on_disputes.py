"""Outstanding tasks (debts) on disagreements: results agreed or decided, but not yet applied.

There are three: a scorecard lacks the agreed or decided points; a decision was referred to an
organisation that has not followed it up; or a decision on the ranking left a tie unordered.

A `Debt` is about the event at position `fact`, and arises from the one at `cause`. `step` says what
its `debtor` must do, and `ways` are prefilled commands that end it. `Leaders` finds who holds each
role, and a "remedy" is how a decision takes effect for one kind of disagreement.
"""

from collections.abc import Iterator
from functools import partial

from ledger.aggregates.dispute import Dispute, DisputeMatter
from ledger.kernel.actors import Role
from ledger.kernel.values import viet_whole
from ledger.questions.disagreements.disputed_facts import unapplied_lines
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.remedies import TieRemedy, remedy_of
from ledger.questions.owed.debt_types import Debt, OwedAct
from ledger.questions.owed.on_cards import how_to_set_points


def dispute_debts(
    leaders: Leaders, cluster: str | None, state: Dispute, matter: DisputeMatter
) -> Iterator[Debt]:
    """Yield what is owed on a disagreement, besides its own next step."""
    code = Dispute.part(state.stream, "dispute")
    # A debt is about the dispute's first event; by default its cause is the event that ended it.
    new_debt = partial(
        Debt, unit=matter.unit or matter.raised_by, dispute=code,
        fact=state.positions[0], cause=state.result,
    )  # fmt: skip
    reopen = OwedAct("dispute.reopen", {"dispute": code})
    for card, criterion, points in unapplied_lines(leaders.reckoning, state):
        # If nobody can set the points, the cluster's reviewer can only reopen the dispute.
        debtor, way = how_to_set_points(leaders, cluster, card, criterion, points) or (None, None)
        basis = "Hội đồng đã quyết định" if state.is_decided else "đã thống nhất"
        yield new_debt(
            code="UNAPPLIED_POINTS", unit=card.part(card.stream, "unit"),
            debtor=debtor or leaders.reviewer(cluster),
            says=f"phiếu chưa có {viet_whole(points)} điểm {basis} cho tiêu chí {criterion}",
            step="ghi lại điểm, hoặc mở lại ý kiến", ways=(way, reopen) if way else (reopen,),
        )  # fmt: skip
    # `awaits` is the organisation to which a decision was referred, until it replies.
    remedy = remedy_of(leaders, cluster, state, matter) if state.awaits else None
    if remedy is not None and (body := remedy.awaited_body()):
        new_debt = partial(new_debt, code="REFERRED", cause=remedy.decision.position, debtor=body)
        yield from remedy.debts(new_debt, body)
        return
    is_overruled_without_effects = (
        state.decision and state.outcome != "STANDS" and not state.decision.effects
    )
    if not (is_overruled_without_effects and cluster and matter.kind == "RANKING"):
        return
    if tied_levels := TieRemedy(leaders, cluster, state, matter).open_levels:
        highest_level = tied_levels[0]
        decide_tie = OwedAct("guidance.decide-tie", {"cluster": cluster, "level": highest_level})
        yield new_debt(
            code="TIE_UNORDERED", level=highest_level,
            debtor=leaders.role_holder(Role.COUNCIL, cluster=None),
            says="Hội đồng đã quyết định về xếp hạng, nhưng suất "
            f"{leaders.rules.award_label(highest_level)} chưa phân định",
            step="xếp thứ tự các đơn vị ngang điểm", ways=(decide_tie, reopen),
        )  # fmt: skip
