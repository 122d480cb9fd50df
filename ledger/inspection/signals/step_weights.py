"""Classify the commands that changed a unit's chance of an award by how suspicious they are.

After the notice of a result, a change is weighed mainly by its author:

* INTERESTED, a strong signal: a head, deputy or unit; the standing body if it scores where there
  is no review, or verifies in a cluster where it competes;
* MEETING or OTHER, a weak signal: a meeting or anybody else. The caller makes a meeting's change
  strong if the head's own unit gains, because the head records the meeting;
* None, no signal: the council or above; a rating, a discipline, or a reprimand at no more than its
  usual price. `thidua outcomes` still lists these.

A new command needs no code here. A new kind of stream must be read by `cluster_outcomes`.

Terms: a step (act) is one command, and an outcome is the awards that a unit may get. A baseline
is the outcome at the first score, a notice or an agreement. The standing body is the
council's secretariat. The tariff is the regulation's deduction for a reprimand.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal

from ledger.aggregates.award import Award
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    ReprimandReversed,
    Scorecard,
    ScorecardReturned,
    ScoresAgreed,
    ScoreVerified,
    SelfScoreSubmitted,
)
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.uneven_deductions import PricedReprimand
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.projections.projection import kind_of
from ledger.questions.awarding.outcome_acts import BEGINNING
from ledger.questions.awarding.outcomes import Baseline, OutcomeHistory, OutcomeStep
from ledger.questions.supposing.previews import unit_of

Weight = Literal["INTERESTED", "MEETING", "OTHER", "SENT_AGAIN"]
"""Why an act may raise a signal. All but the last came after the notice.

INTERESTED: by a reviewer or a unit, or the standing body verified a card in
a cluster in which it competes itself.
MEETING: recorded for a cluster's meeting. OTHER: by anybody else, and not an ordinary act.
SENT_AGAIN: a self-score was replaced before any notice.
"""

_DECIDING = frozenset({Role.COUNCIL, Role.DISTRICT, Role.CITY})
_INTERESTED = frozenset({Role.HEAD, Role.DEPUTY, Role.MEMBER})
# The kinds of stream whose events only state facts about a unit, and set no points.
_OF_FACTS = frozenset({"party-rating", "conduct", "matter", "grade"})
_SMALL_PRICE = 5
"""If reprimands have no usual deduction, one of up to this many points (of 1000) is ordinary."""


def steps_by_weight(
    record: ClusterRecord, papers: Iterable[PricedReprimand]
) -> Iterator[tuple[OutcomeHistory, Mapping[Weight, list[OutcomeStep]]]]:
    """Yield each unit's history with its steps that may raise a signal, grouped by weight.

    Replacing a scorecard counts as INTERESTED once any member has been notified of its result.
    """
    ordinary = {
        paper.first_deduction.position
        for paper in papers
        if paper.first_deduction
        and paper.cost <= (paper.usual_price or paper.unit.on_scale(_SMALL_PRICE))
    }
    first_notices = {
        history.unit: history.baselines[1].when  # `baselines[0]` is the first score
        for history in record.outcomes.values()
        if len(history.baselines) > 1
    }
    for history in record.outcomes.values():
        own_notice = first_notices.get(history.unit)
        groups: dict[Weight, list[OutcomeStep]] = defaultdict(list)
        for step in history.steps:
            if own_notice is not None and step.when > own_notice:
                weight = _weight(record, step, ordinary)
                # Deducting the tariff is suspect only if an interested party did it.
                if weight and (
                    weight == "INTERESTED" or not _is_tariff(record, history.unit, step)
                ):
                    groups[weight].append(step)
            elif _replaces_card(step):
                follows_notice = any(step.when > notice for notice in first_notices.values())
                groups["INTERESTED" if follows_notice else "SENT_AGAIN"].append(step)
        if groups:
            yield history, groups


def baselines_for(history: OutcomeHistory, step: OutcomeStep) -> list[Baseline]:
    """Return the baselines to compare a step with: notices and agreements, or the first score."""
    first, *later = history.baselines
    return later if later and later[0].when < step.when else [first._replace(when=BEGINNING)]


def _replaces_card(step: OutcomeStep) -> bool:
    """Return whether a step removed, returned or resubmitted the unit's own scorecard."""
    kinds = {type(r.facts) for r in step.events}
    is_own = bool(step.lines) or step.total_before != step.total_after
    return is_own and (
        step.total_after is None or bool(kinds & {SelfScoreSubmitted, ScorecardReturned})
    )


def beyond_tariff(record: ClusterRecord, events: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return a command's events; of a council verification, only changes not at the tariff."""
    if not any(type(r.facts) is CouncilScoreDetermined for r in events):
        return events
    changes = (r for r in events if type(r.facts) is not ScoreVerified)
    return [r for r in changes if r.position not in record.tariff_positions]


def _is_tariff(record: ClusterRecord, unit: str, step: OutcomeStep) -> bool:
    """Return whether a step only deducted the tariff, from the unit or else from its rivals."""
    own_events = [r for r in step.events if step.lines and unit_of(r) == unit]
    return not beyond_tariff(record, own_events or step.events)


def _weight(record: ClusterRecord, step: OutcomeStep, ordinary: Collection[int]) -> Weight | None:
    """Return the weight of a step after the notice; None if it raises no signal.

    `ordinary` has the positions of the deductions for reprimands that cost no more than is usual.
    """
    role = step.author.role
    facts = [event.facts for event in step.events]
    if role in _DECIDING:
        return None
    if CouncilScoreDetermined in map(type, facts):
        competes_here = step.author.body in record.units
        return "INTERESTED" if competes_here else "OTHER"
    is_ordinary = all(
        event.position in ordinary or type(event.facts) is ReprimandReversed
        for event in step.events
    )
    only_states_facts = all(kind_of(event.stream) in _OF_FACTS for event in step.events)
    if is_ordinary or (only_states_facts and role not in _INTERESTED):
        return None
    if all(Award.owns(event.stream) for event in step.events):
        return "MEETING" if role in _INTERESTED else None
    if any(
        type(fact) is ScoresAgreed or (type(fact) is CriterionAdjusted and fact.is_of_meeting)
        for fact in facts
    ):
        return "MEETING"
    # The standing body counts as a reviewer if there is no review stage.
    as_reviewer = role is Role.STANDING_BODY and not record.rules.scoring.review
    changes_cards = any(Scorecard.owns(event.stream) for event in step.events)
    return "INTERESTED" if role in _INTERESTED or (as_reviewer and changes_cards) else "OTHER"
