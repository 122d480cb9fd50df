"""What a disagreement still waits for, and from whom, before the council can decide it."""

from dataclasses import dataclass

from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.aggregates.scorecard.stages import before_agreement
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import DisputeRow, reviewer
from ledger.questions.working_year.calendar import OwedBy
from ledger.rulebook.steps import asks_for_report, has_meeting


@dataclass(frozen=True, kw_only=True)
class Hindrance:
    """A step that must come before the decision; `says` continues «Chờ <whoever owes it> …»."""

    says: str
    owed_by: OwedBy


def hindrances(
    ledger: Ledger, season: Season, row: DisputeRow, card: Scorecard, cut: Cut
) -> tuple[Hindrance, ...]:
    """Return the steps that an unresolved disagreement waits for, in order; `card` is its unit's.

    The card counts only where points on it are disputed.
    """
    if not row.is_unresolved or row.turn is None:
        return ()
    steps = []
    rules = ledger.regulations.of(season, season.within(cut.valid_on or ledger.today()))
    if row.unit and row.criterion and not card.is_determinable(rules):
        head, stage = reviewer(ledger, season, row.cluster, cut), card.closed_from or card.stage
        if stage in _UNSENT and rules.scoring.self:
            unit = OwedBy(role=Role.MEMBER.value, role_name=Role.MEMBER.viet, code=row.unit)
            steps.append(Hindrance(says="gửi điểm tự chấm", owed_by=unit))
        if stage not in before_agreement(rules) and (rules.scoring.review or not steps):
            says = "hoàn thành rà soát điểm" if rules.scoring.review else "chấm điểm"
            steps.append(Hindrance(says=f"{says} của đơn vị", owed_by=head))
        if rules.scoring.agreed:
            at = " tại họp trừ bị" if has_meeting(rules, "PREPARATORY") else ""
            steps.append(Hindrance(says=f"thống nhất điểm của đơn vị{at}", owed_by=head))
    if row.turn.role != Role.COUNCIL and asks_for_report(rules):
        steps.append(Hindrance(says="báo cáo Hội đồng", owed_by=row.turn))
    return tuple(steps)


_UNSENT = frozenset({CardStage.EMPTY, CardStage.MISSING, CardStage.RETURNED})
