"""What a disagreement still waits for, and from whom, before the council can decide it."""

from dataclasses import dataclass

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard
from ledger.aggregates.scorecard.stages import before_agreement
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import DisputeRow, Leaders
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.owed.terms import OwedBy
from ledger.rulebook.steps import agrees_at_conference, asks_for_report, has_meeting


@dataclass(frozen=True, kw_only=True)
class Hindrance:
    """A step that must come before the decision; `says` continues «Chờ <whoever owes it> …»."""

    says: str
    owed_by: OwedBy
    act: str


def hindrances(
    ledger: Ledger, season: Season, row: DisputeRow, card: Scorecard, cut: Cut
) -> tuple[Hindrance, ...]:
    """Return the steps that an unresolved disagreement waits for, in order; `card` is its unit's.

    The card counts only where points on it are disputed.
    """
    if not row.is_unresolved or row.turn is None:
        return ()
    leaders = Leaders(ledger.reckoning(cut), season, cut.valid_on or ledger.today())
    steps = card_hindrances(leaders, row.cluster, card) if row.unit and row.criterion else []
    if row.turn.role != Role.COUNCIL and asks_for_report(leaders.rules):
        steps.append(Hindrance(says="báo cáo Hội đồng", owed_by=row.turn, act="dispute.escalate"))
    return tuple(steps)


def vote_awaits_card(ledger: Ledger, season: str, dispute: str) -> bool:
    """Tell whether the council voted to change points on a card that is not agreed yet."""
    state = ledger.state(Dispute, season, dispute)
    matter, vote = state.matter, state.ballot if state.is_with_council else None
    points = vote.motion.points if vote and vote.motion and vote.ballot.carried else None
    if points is None or not (matter and matter.unit and matter.criterion):
        return False
    card = ledger.state(Scorecard, season, matter.unit)
    if card.is_determinable(rules_at_hand(ledger, season)) or matter.criterion not in card.leaves:
        return False
    return points != card.figure(matter.criterion, Layer.COUNCIL)


def card_hindrances(leaders: Leaders, cluster: str | None, card: Scorecard) -> list[Hindrance]:
    """Return in order the steps that a card lacks before the council can set its lines."""
    rules, stage, steps = leaders.rules, card.closed_from or card.stage, list[Hindrance]()
    if card.is_determinable(rules):
        return steps
    head = leaders.reviewer(cluster)
    if stage in _UNSENT and rules.scoring.self:
        unit = OwedBy(role=Role.MEMBER.value, role_name=Role.MEMBER.viet, code=card.code(2))
        steps.append(Hindrance(says="gửi điểm tự chấm", owed_by=unit, act="scorecard.submit"))
    if stage not in before_agreement(rules) and (rules.scoring.review or not steps):
        says = "hoàn thành rà soát điểm" if rules.scoring.review else "chấm điểm"
        act = _REVIEWING.get(stage, "scorecard.enter")
        act = "cluster.adjust" if stage is CardStage.REVIEW and card.sum(Layer.REVIEW)[1] else act
        steps.append(Hindrance(says=f"{says} của đơn vị", owed_by=head, act=act))
    if rules.scoring.agreed:
        at, act = "", "cluster.agree-scores"
        if has_meeting(rules, "PREPARATORY"):
            at, act = " tại họp trừ bị", "cluster.hold-preparatory"
        elif agrees_at_conference(rules):
            at, act = " tại hội nghị tổng kết", "cluster.hold-conference"
        steps.append(Hindrance(says=f"thống nhất điểm của đơn vị{at}", owed_by=head, act=act))
    return steps


_REVIEWING = {
    CardStage.SUBMITTED: "scorecard.open-review",
    CardStage.REVIEW: "scorecard.complete-review",
}
_UNSENT = frozenset({CardStage.EMPTY, CardStage.MISSING, CardStage.RETURNED})


def review_to_agree(ledger: Ledger, season: str, dispute: str) -> AnyRecorded | None:
    """Return the last event of a disputed card, if the council must wait for its agreed scores."""
    matter = ledger.state(Dispute, season, dispute).matter
    if not (matter and matter.unit and matter.criterion):
        return None
    card, rules = ledger.state(Scorecard, season, matter.unit), rules_at_hand(ledger, season)
    waits = card.stage is CardStage.REVIEWED and not card.is_determinable(rules)
    return card.past[-1] if waits else None
