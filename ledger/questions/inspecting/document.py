"""Query: where is a document named: by which events, written how, and was it replaced later?"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.projections.papers import papers_of
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    version_view,
    voiders,
)
from ledger.questions.inspecting.papers import PaperFate, fates, noted

EVENTS_SHOWN = 100
NOT_NAMED = "chưa có sự kiện nào nêu văn bản này"

_NAMED_AT = (
    "select at_position from reading.event"
    " where words @@ %s::tsquery and at_position <= %s order by 1"
)
_CITING = (
    "select split_part(stream, '/', 3) from unnest(%s::text[]) as mark, lateral ("
    " select distinct stream from reading.event"
    " where words @@ mark::tsquery and season = %s and topic = %s order by 1 limit %s) citing"
)


@dataclass(frozen=True, kw_only=True)
class FileCitation:
    """Who cited a file, as which document, and the first event in which they did."""

    by: str
    """The unit or body for which the event was recorded."""
    document: DocumentRef
    position: int


class DocumentView(Answer):
    """A document as the events write it, and the events, the first ones first.

    `total` counts them all; `fates` says what replaced, corrected or recalled it.
    """

    code: str
    written: tuple[DocumentRef, ...]
    total: int
    events: tuple[EventTold, ...]
    units: dict[int, tuple[str, ...]]
    """The units that each event concerns, by its position."""
    fates: tuple[PaperFate, ...]
    file_cited: tuple[FileCitation, ...] = ()
    """Everybody who cites one of its files, also as another document."""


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
        for paper in [papers_of(e.facts, e.source)[code].document]
    }
    versions = FactVersions.around(ledger.journal, events, cut)
    hidden = versions.hidden()
    shown = sorted((e for e in events if e.position not in hidden), key=lambda e: e.order)
    return DocumentView(
        as_of=cut_view(at),
        code=code,
        written=tuple(written.values()),
        total=len(found) - len(events) + len(shown),
        events=tuple(version_view(event, versions) for event in shown),
        units={event.position: units_of(event) for event in events},
        fates=fates(written.values(), noted(ledger, cut)),
        file_cited=file_citations(
            ledger, {d.file for d in written.values() if d.file}, cut.position
        ),
    )


def file_citations(ledger: Ledger, files: Collection[str], upto: int) -> tuple[FileCitation, ...]:
    """Return who cited some files; an event entered in error cites nothing."""
    if not files:
        return ()
    with ledger.glancing() as connection:
        any_of = " | ".join(f"'#{file}'" for file in files)
        found = [row[0] for row in connection.execute(_NAMED_AT, (any_of, upto))]
    events = ledger.journal.chosen(found)
    void = voiders(ledger.journal.errors(sorted({event.stream for event in events}), Cut(upto)))
    first: dict[tuple[str, str], FileCitation] = {}
    for event in (event for event in events if event.position not in void):
        by = event.whose
        for code, paper in papers_of(event.facts, event.source).items():
            if by and paper.document.file in files:
                cited = FileCitation(by=by, document=paper.document, position=event.position)
                first.setdefault((by, code), cited)
    return tuple(first.values())


def units_citing(ledger: Ledger, season: str, events: Iterable[AnyRecorded], most: int) -> set[str]:
    """Return the units whose self-scores cite a file of these self-scores; `most` for each file."""
    marks = {
        f"'#{paper.document.file}'"
        for event in events
        if isinstance(event.facts, SelfScoreSubmitted)
        for paper in papers_of(event.facts).values()
        if paper.document.file
    }
    if not marks:
        return set()
    with ledger.glancing() as connection:
        given = ([*marks], season, SelfScoreSubmitted.topic, most)
        return {unit for (unit,) in connection.execute(_CITING, given)}
