"""Find the event that caused a change of points, such as a reprimand or another unit's result."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ledger.aggregates.dispute import CouncilDecisionIssued
from ledger.aggregates.reprimand import (
    ReprimandBatchForwarded,
    ReprimandDocumentWithdrawn,
)
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    LineRecomputed,
    RecomputationFlagged,
    ReprimandApplied,
    ReprimandReversed,
)
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, Event
from ledger.ledger import Ledger
from ledger.projections.versions import as_corrected, first_position
from ledger.questions.scoring.scorecard import (
    CardHistory,
)

RECOMPUTATION_TYPES = (LineRecomputed, RecomputationFlagged)
"""The event types through which another unit's result changes a scorecard."""


@dataclass(frozen=True, kw_only=True)
class Cause:
    """Another event that caused a change of points."""

    position: int
    stream: str
    says: str
    reprimands: tuple[str, ...] = ()
    """If the cause is a batch of reprimands: the documents in it that points were deducted for."""


def causes_of(
    ledger: Ledger, card_history: CardHistory, around: Mapping[str, Sequence[AnyRecorded]]
) -> dict[int, tuple[Cause, ...]]:
    """Return the events, from any stream, that caused each change of points, by its position.

    A cause is, for example, a council decision, a batch of reprimands or another unit's result.
    `around` only saves reads: it has the histories that the caller has already loaded, by stream.
    """
    changes = [event for event in card_history.history if _can_have_cause(event.facts)]
    if not changes:
        return {}
    cited_histories = _cited_histories(ledger, changes, card_history.cut, around)
    on_card = {event.position: event for event in card_history.history}
    trigger_positions = [
        event.facts.because_of for event in changes if isinstance(event.facts, RECOMPUTATION_TYPES)
    ]
    triggers = (
        {event.position: event for event in ledger.journal.events_at(trigger_positions)}
        if trigger_positions
        else {}
    )
    withdrawals = _cited_withdrawals(ledger, changes, card_history.cut)
    causes: dict[int, tuple[Cause, ...]] = {}
    for recorded in changes:
        sources: list[AnyRecorded] = []
        facts = recorded.facts
        if isinstance(facts, CouncilScoreDetermined) and facts.dispute:
            decisions = [
                event
                for event in cited_histories[facts.dispute]
                if isinstance(event.facts, CouncilDecisionIssued)
                and first_position(event) < first_position(recorded)
            ]
            sources += decisions[-1:]
        if isinstance(facts, ReprimandApplied):
            sources += [
                event
                for event in cited_histories[facts.reprimand]
                if isinstance(event.facts, ReprimandBatchForwarded)
            ]
        if isinstance(facts, RECOMPUTATION_TYPES) and facts.because_of in triggers:
            sources.append(triggers[facts.because_of])
        if isinstance(facts, CouncilScoreDetermined):
            cited_batches = dict.fromkeys(c.batch for c in facts.reprimands)
            sources += [
                event
                for batch in cited_batches
                for event in cited_histories[batch]
                if isinstance(event.facts, ReprimandBatchForwarded)
            ]
            sources += [withdrawals[p] for p in facts.relies_on if p in withdrawals]
        if isinstance(facts, ReprimandReversed) and facts.withdrawal in withdrawals:
            sources.append(withdrawals[facts.withdrawal])
        if isinstance(facts, CriterionAdjusted) and facts.explanation in on_card:
            sources.append(on_card[facts.explanation])
        if sources:
            causes[recorded.position] = tuple(
                Cause(
                    position=event.position,
                    stream=event.stream,
                    says=event.facts.words(),
                    reprimands=_deducted_reprimands(facts, event),
                )
                for event in sources
            )
    return causes


def _cited_histories(
    ledger: Ledger,
    changes: Sequence[AnyRecorded],
    cut: Cut,
    around: Mapping[str, Sequence[AnyRecorded]],
) -> dict[str, Sequence[AnyRecorded]]:
    """Return the corrected histories of the disagreements and batches that `changes` cite."""
    cited_streams: set[str] = set()
    for facts in (event.facts for event in changes):
        if isinstance(facts, CouncilScoreDetermined):
            if facts.dispute:
                cited_streams.add(facts.dispute)
            cited_streams.update(citation.batch for citation in facts.reprimands)
        elif isinstance(facts, ReprimandApplied):
            cited_streams.add(facts.reprimand)
    streams = sorted(cited_streams)
    unread = [stream for stream in streams if stream not in around]
    histories = ledger.journal.histories(unread, Cut(cut.position)) if unread else {}
    return {
        stream: as_corrected(histories[stream] if stream in histories else around[stream])
        for stream in streams
    }


def _cited_withdrawals(
    ledger: Ledger, changes: Sequence[AnyRecorded], cut: Cut
) -> dict[int, AnyRecorded]:
    """Return by position the withdrawals of reprimands that `changes` answer, up to `cut`."""
    positions: set[int] = set()
    for facts in (event.facts for event in changes):
        if isinstance(facts, CouncilScoreDetermined):
            positions.update(facts.relies_on)
        elif isinstance(facts, ReprimandReversed):
            positions.add(facts.withdrawal)
    events = ledger.journal.events_at(sorted(positions)) if positions else ()
    return {
        event.position: event
        for event in events
        if isinstance(event.facts, ReprimandDocumentWithdrawn) and event.position <= cut.position
    }


def _deducted_reprimands(facts: Event, cause: AnyRecorded) -> tuple[str, ...]:
    """Return the reprimands in the batch `cause` that a council-layer score deducts points for.

    The result is empty for any other type of event or cause.
    """
    if (
        type(facts) is not CouncilScoreDetermined
        or type(cause.facts) is not ReprimandBatchForwarded
    ):
        return ()
    codes = {citation.code for citation in facts.reprimands if citation.batch == cause.stream}
    return tuple(paper.document.printed for paper in cause.facts.documents if paper.code in codes)


def _can_have_cause(facts: Event) -> bool:
    """Return whether a scorecard event can have been caused by another event."""
    if isinstance(facts, CriterionAdjusted):
        return facts.explanation is not None
    return type(facts) in _TYPES_WITH_CAUSE


_TYPES_WITH_CAUSE = (
    CouncilScoreDetermined,
    ReprimandApplied,
    ReprimandReversed,
    *RECOMPUTATION_TYPES,
)
