"""Which event gave the figure that a disagreement (ý kiến khác nhau) is about?

A unit need not name that event: the disagreement is then about the figure that stood when it was
raised.
"""

from collections.abc import Iterator, Sequence

from ledger.aggregates.dispute import DisagreementRaised, Dispute
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.movements import movements
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, standing, successors
from ledger.ledger import Ledger
from ledger.projections.versions import as_corrected


def disputed_event(raised: AnyRecorded, card: Sequence[AnyRecorded]) -> int | None:
    """Return the event of the card that a disagreement is about; None: it is about no figure."""
    facts = raised.facts
    if not isinstance(facts, DisagreementRaised) or facts.matter.criterion is None:
        return None
    if facts.disputed is not None:
        successor = successors(standing(card)).get(facts.disputed)
        return successor.position if successor else facts.disputed
    before = [r for r in standing(card) if r.order < raised.order]
    stream = before[0].stream if before else ""
    moved = (
        recorded.position
        for recorded, moves in movements(stream, before)
        if any(move.criterion == facts.matter.criterion for move in moves)
    )
    return max(moved, default=None)


def disagreements_about(
    ledger: Ledger, position: int, card: Sequence[AnyRecorded]
) -> Iterator[AnyRecorded]:
    """Yield the disagreements about a figure that an event of this card gave."""
    _, season, unit = card[0].stream.split("/")
    streams = ledger.journal.streams(Dispute.stream_prefix(season))
    for history in ledger.journal.histories(streams).values():
        for recorded in as_corrected(history):
            matter = getattr(recorded.facts, "matter", None)
            of_unit = matter is not None and matter.unit == unit
            if of_unit and disputed_event(recorded, card) == position:
                yield recorded


def figure_of(ledger: Ledger, raised: AnyRecorded) -> int | None:
    """Return the event that gave the figure a disagreement is about, read from the journal."""
    matter = getattr(raised.facts, "matter", None)
    if not isinstance(raised.facts, DisagreementRaised) or matter is None or not matter.unit:
        return None
    stream = Scorecard.stream_id(raised.stream.split("/")[1], matter.unit)
    card = ledger.journal.histories([stream], Cut(raised.position))[stream]
    return disputed_event(raised, card)
