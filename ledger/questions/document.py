"""Query: where is a document named: by which events, written how, and was it replaced later?"""

from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.projections.papers import papers_of
from ledger.questions.answer import Answer, EventView, Moment, cut_view, event_view, voiders
from ledger.questions.papers import PaperFate, fates, noted
from ledger.refusals import Unknown
from ledger.values import DocumentRef

EVENTS_SHOWN = 100
NOT_NAMED = "chưa có sự kiện nào nêu văn bản này"

_NAMED_AT = (
    "select at_position from reading.event"
    " where words @@ %s::tsquery and at_position <= %s order by 1"
)


class DocumentView(Answer):
    """A document as the events write it, and the events, the first ones first.

    `total` counts them all; `fates` says what replaced, corrected or recalled it.
    """

    code: str
    written: tuple[DocumentRef, ...]
    total: int
    events: tuple[EventView, ...]
    units: dict[int, tuple[str, ...]]
    """The units that each event concerns, by its position."""
    fates: tuple[PaperFate, ...]


def document(ledger: Ledger, code: str, *, as_of: Moment = None) -> DocumentView:
    """Return what rests on a document. Unknown: no event up to the point in time names it."""
    cut, at = ledger.cut(as_of)
    if not code.isalnum():
        raise Unknown(NOT_NAMED)
    with ledger.glancing() as connection:
        found = [row[0] for row in connection.execute(_NAMED_AT, (f"'#{code}'", cut.position))]
    if not found:
        raise Unknown(NOT_NAMED)
    events = ledger.journal.chosen(found[:EVENTS_SHOWN])
    written = {
        paper.model_dump_json(): paper
        for e in events
        for paper in [papers_of(e.facts)[code].document]
    }
    by = voiders(ledger.journal.errors(sorted({event.stream for event in events}), cut))
    return DocumentView(
        as_of=cut_view(at),
        code=code,
        written=tuple(written.values()),
        total=len(found),
        events=tuple(event_view(event, by.get(event.position)) for event in events),
        units={event.position: units_of(event) for event in events},
        fates=fates(written.values(), noted(ledger, cut)),
    )
