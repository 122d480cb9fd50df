"""How many points has a reprimand already cost a unit, in any batch (R-20, R-28)?"""

from collections.abc import Iterable, Sequence

from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded, places_of
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    Paper,
    ReprimandApplied,
    Scorecard,
)
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef
from ledger.questions.scoring.reprimand_deductions import cites, deductions


def batch_known(stream: str, history: Sequence[AnyRecorded]) -> ReprimandBatch:
    """Return a batch with its documents, even if the batch was entered in error."""
    state = ReprimandBatch.folded(stream, history)
    if state.position:
        return state
    blank = ReprimandBatch(stream=stream, version=len(history))
    brought = [r for r in history if isinstance(r.facts, ReprimandBatchForwarded)]
    return blank.after(brought[-1]) if brought else blank


def already_cost(
    grounds: Iterable[AnyRecorded],
    document: DocumentRef | None,
    batches: Sequence[ReprimandBatch],
    card: Scorecard,
) -> tuple[int, ...]:
    """Return where reprimands that a finding is drawn from had cost points on a card (R-20).

    `grounds` are the events the finding names, `document` its own document. Points given back
    after the document was withdrawn are not a cost.
    """
    unit = card.code(2)
    named = [*places_of(batches, document), *_cited(batches, unit, [document])] if document else []
    for recorded in grounds:
        match recorded.facts:
            case ReprimandApplied() as e if recorded.stream == card.stream:
                named.append((e.reprimand, e.reprimand_code))
            case CouncilScoreDetermined() as e if recorded.stream == card.stream:
                named += [(cited.batch, cited.code) for cited in e.reprimands]
                named += _cited(batches, unit, [e.document])
            case CriterionAdjusted() | CriterionScored() if recorded.stream == card.stream:
                named += _cited(batches, unit, recorded.facts.documents)
            case ReprimandBatchForwarded() as e:
                named += [(recorded.stream, d.code) for d in e.documents if unit in d.units]
    by_stream = {batch.stream: batch for batch in batches}
    found: set[int] = set()
    for stream, code in named:
        paper = by_stream[stream].documents.get(code) if stream in by_stream else None
        places = {(stream, code), *(places_of(batches, paper.document) if paper else ())}
        costs = deductions(card, paper.document if paper else None, places)
        back = [by_stream[s].withdrawn.get(c) in card.answered for s, c in places if s in by_stream]
        if not any(back):
            found.update(cost.position for cost in costs)
    return tuple(sorted(found))


def _cited(
    batches: Sequence[ReprimandBatch], unit: str, documents: Sequence[DocumentRef]
) -> list[Paper]:
    """Return the places of the reprimands of a unit that some references cite."""
    return [
        (batch.stream, code)
        for batch in batches
        for code, paper in batch.documents.items()
        if unit in paper.units and any(cites(cited, paper.document) for cited in documents)
    ]
