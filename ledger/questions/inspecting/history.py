"""Queries for the audit trail: one unit's history in a season, the whole journal, or one event.

Voided events are included and marked, so that a reader sees both a mistake and its correction.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import date
from itertools import groupby
from operator import attrgetter

from ledger.aggregates.award import AwardDecided, AwardNominated, AwardProposed, AwardReviewFlagged
from ledger.aggregates.erasure_register import ErasureOrdered
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.projections.day_order import day_keys, given_day
from ledger.projections.history import units_of
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    no_events_for_unit,
    season_at,
    version_fields,
    version_view,
)
from ledger.questions.awarding.award_grounds import CorrectedTotal, corrected_total
from ledger.questions.awarding.first_verdicts import RejudgedTold, rejudged_views
from ledger.questions.inspecting.event_filter import EventFilter
from ledger.questions.inspecting.fact_versions import VersionKind, version_among
from ledger.questions.inspecting.papers import PaperFate, document_changes, document_fates
from ledger.questions.inspecting.proof import ProofTold, proof_view
from ledger.questions.organising.persons import NOBODY, NameAccess, names_of, person_reference
from ledger.questions.reporting.feed_tokens import ResumeToken, mark_of_position, token_subject_of

PAGE_MAX = 1_000


@dataclass(unsafe_hash=True, kw_only=True)
class HistoryEntry(EventTold):
    """An event about a unit, with the points before and after if it changed any."""

    criterion: str | None = None
    before: Points | None = None
    after: Points | None = None
    person: str | None = None
    """The opaque reference to the person the event is about."""
    person_name: str | None = None
    """That person's name; set only if the caller may see it."""
    corrected: CorrectedTotal | None = None
    """Set if the event's verdict relied on a mistyped total that has since been corrected."""
    rejudged: RejudgedTold | None = None
    """Set if an award's verdict by date is not the one first recorded, which `says` quotes."""


class History(Answer):
    """All events about a unit in a season, in the order of their days."""

    season: str
    unit: str
    entries: tuple[HistoryEntry, ...]


@dataclass(frozen=True, kw_only=True)
class EventEffect:
    """How an event affects a business event that may have several versions through corrections.

    Later events never change this. `position` and `topic` identify the affected version: the event
    itself, or the one that it voids or restores. `counts` is 1 if that version becomes valid, -1 if
    it stops being valid, else 0. `first` is the position of the first version.
    """

    kind: VersionKind
    position: int
    topic: str
    first: int
    counts: int


@dataclass(unsafe_hash=True, kw_only=True)
class JournalEvent(EventTold):
    """An event in a page of the journal. `facts` and `person_name` are set only on request.

    `facts` is the payload; `/v1/topics/{topic}` has its JSON Schema.
    """

    effect: EventEffect
    facts: dict[str, object] | None = field(default=None, hash=False)
    person_name: str | None = None


class EventPage(Answer):
    """A page of events in order; pass `next` as `after` for the next page. It is None at the end.

    `resume` is a token for continuing, now or later. If `after` was beyond the end of the journal,
    the token continues from the journal's end.
    """

    events: tuple[JournalEvent, ...]
    next: int | None = None
    resume: str | None = None


class EventWhole(Answer):
    """One event with its full payload, and any later changes to the documents that it cites."""

    event: EventTold
    facts: dict[str, object]
    commitment: str | None = None
    person_name: str | None = None
    previous_in_stream: int | None = None
    next_in_stream: int | None = None
    papers: tuple[PaperFate, ...] = ()
    proof: ProofTold
    """The current status of this event's cryptographic proof."""
    corrected: CorrectedTotal | None = None
    """Set if the event's verdict relied on a mistyped total that has since been corrected."""
    rejudged: RejudgedTold | None = None
    """Set if an award's verdict by date is not the one first recorded, which `says` quotes."""


def history(
    ledger: Ledger,
    season: str,
    unit: str,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    to: NameAccess = NOBODY,
) -> History:
    """Return a unit's history in a season, including voided events.

    Names of persons are included only if the viewer `to` may see them. Raises `Unknown` if the
    season is unknown or has no events about the unit.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    season_at(ledger, season, Cut(cut.position))
    entries = history_entries(ledger, season, unit, cut, to)
    return History(
        as_of=cut_view(moment), valid_on=valid_on, season=season, unit=unit, entries=entries
    )


def history_entries(
    ledger: Ledger,
    season: str,
    unit: str,
    cut: Cut,
    viewer: NameAccess = NOBODY,
    preloaded: Sequence[AnyRecorded] = (),
) -> tuple[HistoryEntry, ...]:
    """Return the events about a unit in a season up to `cut`, with the points that they changed.

    `preloaded` holds events that the caller has already loaded in full, to avoid reading them
    again. Raises `Unknown` if there are no events about the unit.
    """
    rows = ledger.rows(
        "select at_position, criterion, before, after from reading.history"
        " where unit = %s and season in (%s, '') and at_position <= %s order by at_position",
        (unit, season, cut.position),
    )
    if not rows:
        if ledger.journal.history(Season.stream_id(season)):  # it may have been recorded later
            season_at(ledger, season, Cut(cut.position))
        raise no_events_for_unit(unit, season)
    figures = {row[0]: row[1:] for row in rows}
    by_position = {event.position: event for event in preloaded}
    by_position |= {
        event.position: event
        for event in ledger.journal.events_at([*figures.keys() - by_position.keys()])
    }
    known_events = (
        by_position[position]
        for position in figures
        if position in by_position and cut.keeps(by_position[position])
    )
    versions = FactVersions(known_events, ledger.journal)
    events = _as_happened(versions.visible_history(with_taken=True))
    late = _typed_late([event for event in events if event.position not in versions.voiders])
    names = names_of(ledger, events, viewer)
    stream, entries = Scorecard.stream_id(season, unit), []
    is_corrected = any(event.corrects for event in by_position.values() if event.stream == stream)
    card = ledger.journal.history(stream, cut) if is_corrected else ()
    rejudged_steps = rejudged_views(ledger, cut, events)
    for recorded in events:
        criterion, before, after = figures[recorded.position]
        fields = version_fields(recorded, versions)
        fields["typed_late"] |= recorded.position in late
        entries.append(
            HistoryEntry(
                **fields,
                criterion=criterion,
                before=before,
                after=after,
                person=person_reference(recorded),
                person_name=names.get(recorded.position),
                corrected=total_correction_for(ledger, recorded, lambda _: card) if card else None,
                rejudged=rejudged_steps.get(recorded.position),
            )
        )
    return tuple(entries)


def _as_happened(events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return events in the order of their days, but no error declaration before its target."""
    keys = day_keys(events)
    for event in events:
        if type(event.facts) is EnteredInError and event.facts.position in keys:
            day = max(keys[event.position][0], keys[event.facts.position][0])
            keys[event.position] = (day, *event.order)
    return sorted(events, key=lambda event: keys[event.position])


def _typed_late(events: Sequence[AnyRecorded]) -> set[int]:
    """Return the positions of the events that were typed after one with a later day."""
    late, latest = set(), date.min
    entries = (event for event in events if type(event.facts) is not EnteredInError)
    by_time = attrgetter("first_recorded_at")
    for _, command in groupby(sorted(entries, key=by_time), by_time):
        days = {event.position: day for event in command if (day := given_day(event))}
        late |= {position for position, day in days.items() if day < latest}
        latest = max([latest, *days.values()])
    return late


def total_correction_for(
    ledger: Ledger, step: AnyRecorded, card_of: Callable[[str], Sequence[AnyRecorded] | None]
) -> CorrectedTotal | None:
    """Return the later correction of the total that an award or grade event relied on, or None.

    `card_of` returns a scorecard's history, given its stream id. It may return nothing if the
    scorecard has no corrections.
    """
    match step.facts:
        case AwardNominated() | AwardProposed() | AwardDecided() as e:
            went_by = e.verdict.points
        case GradeDecided() as e:
            went_by = e.by_rules.points
        case AwardReviewFlagged() as e:
            return total_correction_for(ledger, ledger.journal.at(e.decided), card_of)
        case _:
            return None
    card = card_of(Scorecard.stream_id(*step.stream.split("/")[1:]))
    return corrected_total(went_by, step.stands_at, card or ())


def _card_if_corrected(ledger: Ledger, card: str, cut: Cut) -> Sequence[AnyRecorded]:
    """Return a scorecard's history if it contains a correction, else nothing."""
    is_corrected = any(r.corrects for r in ledger.journal.error_declarations([card], cut))
    return ledger.journal.history(card, cut) if is_corrected else ()


def events(  # noqa: PLR0913 — all but the ledger are optional
    ledger: Ledger,
    *,
    after: int = 0,
    limit: int = 100,
    as_of: Moment = None,
    valid_on: date | None = None,
    stream: Sequence[str] = (),
    stream_prefix: Sequence[str] = (),
    topic: Sequence[str] = (),
    resume: str | None = None,
    facts: bool = False,
    to: NameAccess = NOBODY,
) -> EventPage:
    """Return a page of at most `limit` events (1 to 1000) after a position or a resume token.

    An event that was voided by the requested point in time is marked so, even if the error
    declaration is on a later page. Error declarations and erasure orders are returned even if they
    are dated after `valid_on`.

    Raises:
        Refused: A filter or the token is invalid, or `after` is beyond the journal's end.
        Conflict: The token was issued for a different history of the journal.
    """
    filters = (stream, stream_prefix, topic)
    event_filter = EventFilter(*([names] if isinstance(names, str) else names for names in filters))
    event_filter.check()
    cut, moment = ledger.cut(as_of, valid_on)
    subject = token_subject_of("events", None, None, *map(sorted, event_filter), str(valid_on))
    # The token must not point beyond the journal's end, or before what the client has read.
    horizon = cut.position if after <= cut.position else min(after, ledger.journal.head()[0])
    if after > horizon and resume is None:  # with a token it is a sign of a restore, and a Conflict
        says = both(
            f"sổ cái chưa có sự kiện số {after}, mới đến số {horizon}",
            f"There is no event {after} yet. The last one is {horizon}.",
        )
        raise Refused(says, field="after")
    with ledger.glancing() as connection:
        # Take the mark before reading, so the next request detects a history changed meanwhile.
        mark = mark_of_position(ledger, connection, horizon, "as_of")
        if resume is not None:
            token = ResumeToken.parse_and_check(ledger, connection, resume, subject)
            if after not in {0, token.after}:
                raise Refused("chỉ dùng một trong hai: after hoặc resume", field="after")
            after = token.after
    limit, journal = min(max(limit, 1), PAGE_MAX), ledger.journal
    candidates = event_filter.candidates(journal, after, cut.position, limit)
    end = candidates[-1].position if len(candidates) == limit else horizon
    versions = FactVersions.around(journal, candidates, cut)
    versions.read_ahead(journal, candidates)
    known_events = [
        recorded
        for recorded in candidates
        if cut.keeps(recorded) or type(recorded.facts) is ErasureOrdered
    ]
    page_events = event_filter.narrow(journal, known_events, versions)
    names = names_of(ledger, page_events, to) if facts else {}
    return EventPage(
        as_of=cut_view(moment),
        valid_on=valid_on,
        events=tuple(
            JournalEvent(
                **version_fields(recorded, versions),
                effect=_effect(recorded, versions),
                facts=_facts(recorded) if facts else None,
                person_name=names.get(recorded.position),
            )
            for recorded in page_events
        ),
        next=end if end < cut.position else None,
        resume=resume if resume and after > end else str(ResumeToken(subject, end, horizon, mark)),
    )


def _effect(recorded: AnyRecorded, versions: FactVersions) -> EventEffect:
    kind, version, first, counts = version_among(versions, recorded)
    return EventEffect(
        kind=kind, position=version.position, topic=version.topic, first=first, counts=counts
    )


def _facts(recorded: AnyRecorded) -> dict[str, object]:
    return {**recorded.facts.model_dump(mode="json", exclude_none=True)}


def event(
    ledger: Ledger,
    position: int,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    to: NameAccess = NOBODY,
) -> EventWhole:
    """Return one event with its full payload, and the positions of its neighbours in its stream.

    Raises `Unknown` if the event does not exist, or did not at the requested point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    recorded = ledger.journal.at(position)
    if not cut.keeps(recorded):
        raise Unknown(phrase("ở mốc được hỏi chưa biết sự kiện số {position}", position=position))
    stream = ledger.journal.history(recorded.stream, cut)
    at_index = next(n for n, r in enumerate(stream) if r.position == position)
    return EventWhole(
        as_of=cut_view(moment),
        valid_on=valid_on,
        event=version_view(recorded, FactVersions(stream, ledger.journal)),
        papers=_fates(ledger, recorded, cut),
        facts=_facts(recorded),
        commitment=recorded.commitment,
        person_name=names_of(ledger, [recorded], to).get(position),
        previous_in_stream=_position(stream, at_index - 1),
        next_in_stream=_position(stream, at_index + 1),
        proof=proof_view(ledger, position),
        corrected=total_correction_for(
            ledger, recorded, lambda card: _card_if_corrected(ledger, card, cut)
        ),
        rejudged=rejudged_views(ledger, cut, [recorded]).get(position),
    )


def _fates(ledger: Ledger, recorded: AnyRecorded, cut: Cut) -> tuple[PaperFate, ...]:
    """Return the recalls, replacements and other changes of the documents that an event cites.

    Changes that this event itself records are left out.
    """
    all_fates = document_fates(event_view(recorded).documents, document_changes(ledger, cut))
    return tuple(fate for fate in all_fates if fate.position != recorded.position)


def _position(stream: tuple[AnyRecorded, ...], index: int) -> int | None:
    return stream[index].position if 0 <= index < len(stream) else None


def units_concerned(ledger: Ledger, position: int) -> Sequence[str]:
    """Return the codes of the units whose history includes the event at `position`."""
    return units_of(ledger.journal.at(position))
