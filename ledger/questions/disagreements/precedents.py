"""Query: precedents (vụ tương tự): earlier disagreements of the same kind and criterion."""

from dataclasses import dataclass
from datetime import date

from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.dispute import Dispute, DisputeMatter
from ledger.aggregates.dispute.terms import OUTCOMES
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.journal.journal import Cut
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.projections.day_order import day_keys
from ledger.questions.disagreements.disputed_facts import declined_referral
from ledger.questions.disagreements.ending import ending_of
from ledger.questions.disagreements.figures_by_date import dispute_by_date
from ledger.questions.disagreements.rulings import describe_outcome


# Points: `figure` was disputed, `claimed` was asked for, and `decided` is the result. `declined`
# says that the body to which the decision was referred left its record unchanged.
@dataclass(frozen=True, kw_only=True)
class LikeCase:
    """An earlier disagreement of the same kind about the same criterion, and how it ended."""

    season: str
    dispute: str
    raised_by: str
    unit: str | None = None
    criterion: str
    raised_on: date
    stage_name: str
    figure: Points | None = None
    claimed: Points | None = None
    outcome_name: str | None = None
    outcome_says: str | None = None
    declined: str | None = None
    decided: Points | None = None
    reasons: str | None = None
    position: int


def precedents(ledger: Ledger, stream: str, cut: Cut) -> tuple[LikeCase, ...]:
    """Return like cases that were raised before a disagreement, in any season, the latest first.

    A criterion is the same if it has the same name: its code may be another one in another cluster
    or year.
    """
    histories = ledger.journal.histories(
        ledger.journal.streams(Dispute.stream_prefix(), cut), cut, whole=True
    )
    current = Dispute.folded(stream, histories[stream])
    if current.matter is None or current.matter.criterion is None:
        return ()
    name = _criterion_name(ledger, stream, current.matter, cut)
    reckoning = ledger.reckoning(cut)
    states = [Dispute.folded(other, history) for other, history in histories.items()]
    raising_keys = day_keys(state.past[0] for state in states if state.matter)
    cases = []
    for stored_state in states:
        matter = stored_state.matter
        if matter is None or matter.kind != current.matter.kind or matter.criterion is None:
            continue
        if raising_keys[stored_state.past[0].position] >= raising_keys[current.past[0].position]:
            continue
        if _criterion_name(ledger, stored_state.stream, matter, cut) != name:
            continue
        state = dispute_by_date(reckoning, stored_state)
        decision, raising = state.decision, state.past[0]
        cases.append(
            LikeCase(
                season=state.code(1),
                dispute=state.code(2),
                raised_by=matter.raised_by,
                unit=matter.unit,
                criterion=matter.criterion,
                raised_on=raising.on,
                stage_name=state.stage.viet,
                figure=state.figure,
                claimed=state.claimed,
                outcome_name=OUTCOMES[decision.outcome] if decision else None,
                outcome_says=describe_outcome(reckoning, state),
                declined=declined_referral(reckoning, state),
                decided=ending_of(reckoning, state).points if decision else None,
                reasons=decision.reasons if decision else None,
                position=raising.position,
            )
        )
    return tuple(sorted(cases, key=lambda case: raising_keys[case.position], reverse=True))


def _criterion_name(ledger: Ledger, dispute: str, matter: DisputeMatter, cut: Cut) -> str:
    """Return the name of a disputed criterion in its own table; its code where that is unknown."""
    card = Scorecard.stream_id(dispute.split("/")[1], matter.unit or matter.raised_by)
    for recorded in reversed(ledger.journal.histories([card], cut)[card]):
        facts = recorded.facts
        if isinstance(facts, SelfScoreSubmitted):
            criteria = ledger.issued(facts.criteria, facts.criteria_version, recorded.position)
            names = line_names(criteria)
            return names.get(matter.criterion or "", matter.criterion or "").casefold()
    return (matter.criterion or "").casefold()
