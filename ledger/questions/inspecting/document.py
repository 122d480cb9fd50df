"""Query: which events cite a source document, how do they write it, and was it replaced?

A document ("paper") is looked up by its `code`, a key from `papers_of` that the full-text
index holds as `#code`. Attached files are indexed likewise. A document's "fates" are its
later replacements, corrections and recalls.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from ledger.aggregates.document_register import is_same_document, states_year
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.cited_documents import papers_of
from ledger.projections.history import units_of
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    version_view,
    voiders,
)
from ledger.questions.inspecting.papers import PaperFate, document_changes, document_fates

EVENTS_SHOWN = 100
NOT_NAMED = "chưa có sự kiện nào nêu văn bản này"

_NAMED_AT = (
    "select at_position, season from reading.event"
    " where words @@ %s::tsquery and at_position <= %s order by 1"
)
# The units whose events match a full-text query. The unit is the third part of the stream id.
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
    season: str | None = None
    """The season whose events name it; None if only events outside any season do."""
    other_seasons: tuple[str, ...] = ()
    """The seasons in which the same title means another document."""


def document(
    ledger: Ledger, code: str, *, season: str | None = None, as_of: Moment = None
) -> DocumentView:
    """Return a document and the events that cite it.

    Titles and numbers recur every year. If several seasons have a document with this code, it
    is that of `season`, or else the one that was cited last.

    Raises Unknown if no event up to `as_of` cites it.
    """
    cut, moment = ledger.cut(as_of)
    if not code.isalnum():
        raise Unknown(NOT_NAMED)
    mentions = ledger.rows(_NAMED_AT, (f"'#{code}'", cut.position))
    if not mentions:
        raise Unknown(NOT_NAMED)
    last_named = {of_season: position for position, of_season in mentions if of_season}
    if season not in last_named:
        season = max(last_named, key=last_named.__getitem__, default=None)
    others = _namesake_seasons(ledger, code, season, last_named) if season else ()
    positions = [position for position, of_season in mentions if of_season not in others]
    events = ledger.journal.events_at(positions[:EVENTS_SHOWN])
    papers = (papers_of(event.facts, event.source)[code].document for event in events)
    spellings = {paper.model_dump_json(): paper for paper in papers}
    versions = FactVersions.around(ledger.journal, events, cut)
    hidden = versions.hidden_positions()
    shown_events = sorted(
        (event for event in events if event.position not in hidden), key=lambda event: event.order
    )
    return DocumentView(
        as_of=cut_view(moment),
        code=code,
        written=tuple(spellings.values()),
        total=len(positions) - len(events) + len(shown_events),
        events=tuple(version_view(event, versions) for event in shown_events),
        units={event.position: units_of(event) for event in events},
        fates=document_fates(spellings.values(), document_changes(ledger, cut)),
        file_cited=file_citations(
            ledger, {d.file for d in spellings.values() if d.file}, cut.position
        ),
        season=season,
        other_seasons=others,
    )


def _namesake_seasons(
    ledger: Ledger, code: str, season: str, last_named: dict[str, int]
) -> tuple[str, ...]:
    """Return the seasons whose document with this code is not that of `season`.

    Two seasons share a document only if both state its year.
    """
    if len(last_named) == 1:
        return ()
    events = {
        event.position: event for event in ledger.journal.events_at(sorted(last_named.values()))
    }
    papers = {
        of_season: papers_of(events[position].facts, events[position].source)[code].document
        for of_season, position in last_named.items()
    }
    this_paper = papers.pop(season)
    return tuple(
        other
        for other, paper in papers.items()
        if not (
            states_year(this_paper) and states_year(paper) and is_same_document(this_paper, paper)
        )
    )


def file_citations(ledger: Ledger, files: Collection[str], upto: int) -> tuple[FileCitation, ...]:
    """Return who cited some files; an event entered in error cites nothing."""
    if not files:
        return ()
    any_of = " | ".join(f"'#{file}'" for file in files)
    positions = [row[0] for row in ledger.rows(_NAMED_AT, (any_of, upto))]
    events = ledger.journal.events_at(positions)
    void = voiders(
        ledger.journal.error_declarations(sorted({event.stream for event in events}), Cut(upto))
    )
    first_citations: dict[tuple[str, str], FileCitation] = {}
    for event in (event for event in events if event.position not in void):
        citer = event.whose
        for code, paper in papers_of(event.facts, event.source).items():
            if citer and paper.document.file in files:
                citation = FileCitation(by=citer, document=paper.document, position=event.position)
                first_citations.setdefault((citer, code), citation)
    return tuple(first_citations.values())


def units_citing(ledger: Ledger, season: str, events: Iterable[AnyRecorded], most: int) -> set[str]:
    """Return the units whose self-scores cite a file that a self-score among `events` cites.

    At most `most` units are returned for each file.
    """
    marks = {
        f"'#{paper.document.file}'"
        for event in events
        if isinstance(event.facts, SelfScoreSubmitted)
        for paper in papers_of(event.facts).values()
        if paper.document.file
    }
    if not marks:
        return set()
    params = ([*marks], season, SelfScoreSubmitted.topic, most)
    return set(ledger.column(_CITING, params))
