"""The acts that changed units' outcomes, sorted by how much an inspector should mind them.

After the notice of a result, a change is weighed mainly by its author:

* strong: a head, deputy or unit; the standing body if it corrects or voids an entry of a scorecard,
  scores where the regulation has no review, or verifies in a cluster in which it competes;
* weak: a meeting or anybody else. A meeting's change is strong if the head's own unit gains,
  because the head records the meeting;
* no signal: the council or above; a rating, a discipline, or a reprimand at no more than its usual
  price. `thidua outcomes` still lists these.

A new command needs no code here. A new kind of stream must be read by `cluster_outcomes`.

Terms: a step (act) is one command, and an outcome is the awards that a unit may get. A baseline
is the outcome as known at the first score, a notice or an agreement. The standing body is the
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
from ledger.inspection.signals.uneven import PricedPaper
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.projections.projection import kind_of
from ledger.questions.awarding.outcomes import Baseline, OutcomeHistory, OutcomeStep
from ledger.questions.supposing.foreseen import unit_of

Weight = Literal["INTERESTED", "MEETING", "OTHER", "SENT_AGAIN"]
"""Why an act may raise a signal. All but the last came after the notice.

INTERESTED: by a reviewer or a unit, or the standing body corrected a card, or verified one in
a cluster in which it competes itself.
MEETING: recorded for a cluster's meeting. OTHER: by anybody else, and not an ordinary act.
SENT_AGAIN: a self-score was replaced before any notice.
"""

_DECIDING = frozenset({Role.COUNCIL, Role.DISTRICT, Role.CITY})
_INTERESTED = frozenset({Role.HEAD, Role.DEPUTY, Role.MEMBER})
_OF_FACTS = frozenset({"party-rating", "conduct", "matter", "grade"})
_SMALL_PRICE = 5
"""If reprimands have no usual deduction, one of up to this many points (of 1000) is ordinary."""


def steps_by_weight(
    record: ClusterRecord, papers: Iterable[PricedPaper]
) -> Iterator[tuple[OutcomeHistory, Mapping[Weight, list[OutcomeStep]]]]:
    """Yield each unit with steps that may raise a signal, and those steps in order.

    A card that is sent again after the notice of other members counts as after the notice.
    """
    ordinary = {
        paper.first.position
        for paper in papers
        if paper.first and paper.cost <= (paper.usual or paper.unit.on_scale(_SMALL_PRICE))
    }
    # `baselines[0]` is the first score, so `[1:2]` is the first notice, if there is one.
    notice_positions = [
        baseline.position
        for history in record.outcomes.values()
        for baseline in history.baselines[1:2]
    ]
    for history in record.outcomes.values():
        groups: dict[Weight, list[OutcomeStep]] = defaultdict(list)
        for step in history.steps:
            if any(step.position > notice.position for notice in history.baselines[1:2]):
                weight = _weight(record, step, ordinary)
                if weight and (
                    weight == "INTERESTED" or not _is_tariff(record, history.unit, step)
                ):
                    groups[weight].append(step)
            elif _replaces_card(step) and not _is_clerks_mend(record, step):
                late = any(step.position > position for position in notice_positions)
                groups["INTERESTED" if late else "SENT_AGAIN"].append(step)
        if groups:
            yield history, groups


def known_from(history: OutcomeHistory, step: OutcomeStep) -> list[Baseline]:
    """Return the baselines to compare a step with: notices and agreements, or the first score."""
    first, *later = history.baselines
    return later if later and later[0].position < step.position else [first._replace(position=0)]


def _replaces_card(step: OutcomeStep) -> bool:
    """Return whether a step removed, returned or resubmitted the unit's own scorecard."""
    kinds = {type(r.facts) for r in step.events}
    is_own = bool(step.lines) or step.total_before != step.total_after
    return is_own and (
        step.total_after is None or bool(kinds & {SelfScoreSubmitted, ScorecardReturned})
    )


def _is_clerks_mend(record: ClusterRecord, step: OutcomeStep) -> bool:
    """Return whether a clerk only fixed their own entry, by correcting or re-entering it."""
    typist = step.corrector or step.events[0].by
    is_mend = step.corrector or record.is_clerical(step.events[0])
    return bool(is_mend) and typist.role not in _INTERESTED


def beyond_tariff(record: ClusterRecord, events: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return a command's events; of a council verification, only changes not at the tariff."""
    if not any(type(r.facts) is CouncilScoreDetermined for r in events):
        return events
    changes = (r for r in events if type(r.facts) is not ScoreVerified)
    return [r for r in changes if record.present(r) not in record.at_tariff]


def _is_tariff(record: ClusterRecord, unit: str, step: OutcomeStep) -> bool:
    """Return whether a step only deducted the tariff, from the unit or else from its rivals."""
    own_events = [r for r in step.events if step.lines and unit_of(r) == unit]
    return not (step.corrector or beyond_tariff(record, own_events or step.events))


def _weight(record: ClusterRecord, step: OutcomeStep, ordinary: Collection[int]) -> Weight | None:
    """Return the weight of an act after the notice; None if it raises no signal."""
    role = step.author.role
    facts = [event.facts for event in step.events]
    voids = step.corrector or any(type(fact) is EnteredInError for fact in facts)
    if role in _DECIDING or (not voids and CouncilScoreDetermined in map(type, facts)):
        verifying: Weight = "INTERESTED" if step.author.body in record.units else "OTHER"
        return None if role in _DECIDING else verifying
    if not voids:
        if all(
            record.present(event) in ordinary or type(event.facts) is ReprimandReversed
            for event in step.events
        ):
            return None
        if (
            all(kind_of(event.stream) in _OF_FACTS for event in step.events)
            and role not in _INTERESTED
        ):
            return None
        if all(Award.owns(event.stream) for event in step.events):
            return "MEETING" if role in _INTERESTED else None
        if any(
            type(fact) is ScoresAgreed or (type(fact) is CriterionAdjusted and fact.is_of_meeting)
            for fact in facts
        ):
            return "MEETING"
    is_copying = step.corrector and step.events[0].source and record.is_clerical(step.events[0])
    as_reviewer = role is Role.STANDING_BODY and (voids or not record.rules.scoring.review)
    on_cards = any(Scorecard.owns(event.stream) for event in step.events)
    is_interested = role in _INTERESTED or (as_reviewer and on_cards and not is_copying)
    return "INTERESTED" if is_interested else "OTHER"
