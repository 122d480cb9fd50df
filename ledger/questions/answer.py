"""Shared parts of query results: the point in time they describe, and the display form of events.

Every result states its point in time, so that the query can be repeated later. Every event is shown
the same way: what happened, who did it, on what basis, and whether it was corrected.

A `Cut` is such a point in time, and a class named `…Told` is a display form. `on` is an effective
date, `says` a Vietnamese description, and `body` an organisation. A correction voids an event by an
error declaration (`EnteredInError`) and may record a replacement.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import cache, lru_cache
from operator import not_
from typing import Annotated, Any, NamedTuple, get_args

from pydantic import Field

from ledger.aggregates.award.events import AwardNominated
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import ScoresAgreed, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import lowers_points
from ledger.aggregates.season import Season, SeasonOpened
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.events import (
    TOPICS,
    AnyRecorded,
    EnteredInError,
    Event,
    InPlace,
    attributed_organisation,
    standing,
)
from ledger.kernel.fields import BASIS, STATED, fields_with
from ledger.kernel.refusals import RecordedLater, Unknown
from ledger.kernel.values import Code, DocumentRef, Value, viet_day, viet_moment
from ledger.ledger import AsOf, Ledger
from ledger.projections.versions import FactVersions, Revision
from ledger.rulebook.regulation import SHIPPED, regulation

Moment = int | date | None
"""A value of `as_of`: a position, a time with a UTC offset, a date (its end), or None for now."""


class CutTold(Value):
    """A result's point in time: the last journal position included, and when it was recorded."""

    position: int
    recorded_at: datetime


@dataclass(frozen=True, kw_only=True)
class ObjectionView:
    """An organisation's objection to the command that recorded the event at position `entry`.

    `about` is the display name of that event's type.
    """

    position: int
    body: Code
    on: date
    reason: str | None
    entry: int
    about: str
    events: tuple[int, ...]
    """The positions of the contested events: the command's events, and their replayed copies."""

    def words(self, names: Mapping[str, str]) -> str:
        """Describe the objection in a Vietnamese sentence; `names` maps organisation codes."""
        return (
            f"Ngày {viet_day(self.on)}, {names.get(self.body, self.body)} phản đối việc "
            f"«{self.about}» ghi ở sự kiện số {self.entry}: "
            f"{f'«{self.reason}»' if self.reason else 'lý do đã xóa'} (sự kiện số {self.position})."
        )


class Answer(Value):
    """The base class of query results; it holds the point in time that they describe."""

    as_of: CutTold
    valid_on: date | None = None
    contested: tuple[ObjectionView, ...] = Field(default=(), exclude_if=not_)
    """The objections to the result's events. Empty until `with_objections` adds them."""


@dataclass(frozen=True, kw_only=True)
class By:
    """The person who recorded an event, with their organisation (`body`) and role."""

    person: Code
    body: Code
    role: Code
    role_name: str


@dataclass(frozen=True, kw_only=True)
class RevisionView:
    """One correction of an event: who made it and when, and the position of the resulting event."""

    position: int
    by: By
    recorded_at: datetime
    says: str
    moves_figure: bool
    """Whether the correction changed points or a count, or whom they belong to."""
    is_late: bool = False
    """Whether nothing was wrong: the event was only replayed after a late document was inserted."""
    late_entry: int | None = None
    """The position of that late document's event."""


@dataclass(unsafe_hash=True, kw_only=True)
class EventTold:
    """An event for display: what happened, who did it, when, and under which document and clause.

    Treat it as immutable. It is not frozen only because a frozen dataclass costs a call per field.
    """

    position: int
    stream: str
    version: int
    topic: str
    recorded_at: datetime
    on: date
    dated: bool | None = None
    """Whether the author gave the effective date; None for older events that do not record this."""
    by: By
    on_behalf_of: str | None = None
    represented: Code | None = None
    """The role of the organisation `on_behalf_of`, if the event records it."""
    represented_name: str | None = None
    by_meeting: bool = False
    """Whether a cluster's meeting scored, agreed or nominated; the author then only chaired it."""
    implied: bool = False
    """Whether the ledger added it as a prerequisite of the next event.

    It then has that event's author and document.
    """
    says: str
    reason: str | None = None
    erased: bool = False
    erased_by: int | None = None
    """The position of the erasure order. If `erased` is set without it, erasure was unlawful."""
    documents: tuple[DocumentRef, ...] = ()
    clause: str | None = None
    regulation: str | None = None
    causation: int | None = None
    correlation: str | None = None
    conflict: str | None = None
    is_own_loss: Annotated[bool, Field(exclude=True)] = False
    """Whether the author of an event with a `conflict` only lowered their own unit's points."""
    voided_by: int | None = None
    corrects: InPlace | None = None
    """Set if a correction recorded this event to replace another."""
    inserted_at: int | None = None
    """Set if the event was entered late, at `recorded_at`: the position that it sorts after."""
    typed_late: bool = False
    """Whether it was inserted or, in a history, typed after an entry of a later day."""
    revisions: tuple[RevisionView, ...] = ()
    """The corrections that changed this event or reassigned it to another unit, oldest first."""
    replaced_by: int | None = None
    """If a correction voided this event: the position of its next version, possibly void too."""

    @property
    def order(self) -> tuple[int, int]:
        """Return the key that sorts events in stored order; see `Recorded.order`."""
        if self.corrects and self.topic != EnteredInError.topic:
            return self.corrects.stands_at, self.position
        return self.inserted_at or self.position, self.position

    @property
    def first_recorded_at(self) -> datetime:
        """Return when the event's first version was recorded, before any correction."""
        is_step = self.topic != EnteredInError.topic
        return self.corrects.first_recorded_at if self.corrects and is_step else self.recorded_at

    @property
    def is_verifying(self) -> bool:
        """Return whether the council's secretariat, not the council, set council-layer points."""
        is_line = self.topic == "scorecard.council-score-determined.v1"
        return is_line and self.author.role == Role.STANDING_BODY

    def author_title(self, role: str) -> str:
        """Return the author's display title, given the name of their role.

        If a meeting made the decision, the title names the meeting, and the role only as its chair.
        """
        return f"Cuộc họp, đứng tên {role[:1].lower()}{role[1:]}" if self.by_meeting else role

    @property
    def whose(self) -> str | None:
        """Return the organisation that the event is attributed to; see `Recorded.whose`."""
        recorder = self.by
        return attributed_organisation(
            TOPICS[self.topic], recorder.body, recorder.role, self.on_behalf_of, self.represented
        )

    @property
    def author(self) -> By:
        """Return the organisation and role to display as the event's author.

        This is the organisation `whose`, even if somebody else recorded the event on its behalf. If
        there is none, or its role is unknown, it is the recorder. `attribution` gives the text to
        show after the author.
        """
        author, body = self.by, self.whose
        if body and self.represented and self.represented_name:
            author = replace(
                author, body=body, role=self.represented, role_name=self.represented_name
            )
        elif self.topic == SelfScoreSubmitted.topic and self.on_behalf_of == body:
            is_own_scorecard = body == self.stream.rpartition("/")[2]
            if is_own_scorecard:
                author = _author_view(author.person, body, Role.MEMBER, self.regulation)
        if self.by_meeting:
            return replace(author, role_name=self.author_title(author.role_name))
        return author


def season_at(ledger: Ledger, season: str, cut: Cut) -> Season:
    """Return a season's state at the point in time `cut`.

    Raises `Unknown` if the season had no events by then.
    """
    if not (state := ledger.state(Season, season, until=cut)).version:
        raise unknown_season(ledger, season)
    return state


def no_events_for_unit(unit: str, season: str) -> Unknown:
    """Return the error for a unit about which a season has no event."""
    says = both(
        f"chưa ghi nhận gì về đơn vị {unit} trong năm thi đua {season}",
        f"Nothing is recorded about a unit {unit} in the season {season}.",
    )
    return Unknown(says).with_missing_code(Unit.stream_prefix(), unit)


def no_season(ledger: Ledger, season: str, field: str | None = None) -> Unknown:
    """Build the error for a season that the ledger lacks. Its English names those that exist."""
    codes = ", ".join(
        sorted(code for code, state in ledger.states(Season).items() if state.starts_on)
    )
    says = both(f"không có năm thi đua {season}", f"There is no season {season}.")
    with_seasons = extend_message(
        says, after=both("", f"Seasons in this ledger: {codes or 'none'}.")
    )
    return Unknown(with_seasons, field=field).with_missing_code(
        Season.stream_prefix(), season, says
    )


def no_cluster(cluster: str, field: str | None = None) -> Unknown:
    """Build the error for a cluster that was not found."""
    says = both(f"không có cụm, khối {cluster}", f"There is no cluster {cluster}.")
    return Unknown(says, field=field).with_missing_code(Cluster.stream_prefix(), cluster)


def no_unit(unit: str, field: str | None = None) -> Unknown:
    """Build the error for a unit that was not found."""
    says = both(f"không có đơn vị {unit}", f"There is no unit {unit}.")
    return Unknown(says, field=field).with_missing_code(Unit.stream_prefix(), unit)


def unknown_season(ledger: Ledger, season: str, field: str | None = None) -> Unknown:
    """Build the error for a season that was not found, with a message that explains why.

    The season never existed, its opening was voided, or it was recorded after the point in time.
    """
    history = ledger.journal.history(Season.stream_id(season))
    if not history:
        return no_season(ledger, season, field)
    if not any(isinstance(r.facts, SeasonOpened) for r in standing(history)):
        says = f"không có năm thi đua {season}: việc mở năm này đã được tuyên bố ghi nhầm"
        english = f"There is no season {season}: its opening was declared an error."
        return Unknown(both(says, english), field=field)
    first = history[0]
    says = (
        f"ở mốc được hỏi, sổ cái chưa biết gì về năm thi đua {season}; năm này được ghi vào sổ lúc "
        f"{viet_moment(first.recorded_at)} (sự kiện số {first.position})"
    )
    return recorded_later(says, f"The season {season}", first, field)


def not_found(ledger: Ledger, stream: str, cut: Cut, says: str, subject: str) -> Unknown:
    """Build the error for a stream that is empty at `cut`. `subject` names it in English."""
    events = standing(ledger.journal.history(stream))
    if events and not cut.keeps(events[0]):
        return recorded_later(says, f"The {subject}", events[0])
    prefix, slash, code = stream.rpartition("/")
    return Unknown(both(says, f"There is no {subject}.")).with_missing_code(prefix + slash, code)


def recorded_later(
    says: str, subject: str, first: AnyRecorded, field: str | None = None
) -> RecordedLater:
    """Build the error for a `subject` (in English) whose first event is after the point in time."""
    english = (
        f"{subject} was not in the ledger at the point asked for: it is dated {first.on}, and was "
        f"recorded at {first.recorded_at.isoformat(timespec='seconds')} (event {first.position})."
    )
    return RecordedLater(both(says, english), field=field)


def cut_view(cut: AsOf) -> CutTold:
    """Convert a point in time to the form used in query results."""
    return CutTold(position=cut.position, recorded_at=cut.recorded_at)


def event_view(recorded: AnyRecorded, voided_by: int | None = None) -> EventTold:
    """Return an event's display form; `voided_by` is the position of the event that voided it."""
    return EventTold(**view_fields(recorded, voided_by))


def view_fields(recorded: AnyRecorded, voided_by: int | None) -> dict[str, Any]:
    """Return the constructor arguments of an event's `EventTold`, in a new dictionary."""
    fields = recorded.__dict__.copy()  # most fields have the same names
    facts: Event = fields.pop("facts")
    # The attributes of a model are slow to read.
    payload = facts.__dict__
    recorder = fields["by"].__dict__
    del fields["command"], fields["commitment"], fields["act_from"]
    reason_field, document_fields, has_conflict_field, meeting_decides = _field_layout(type(facts))
    fields["by"] = _author_view(
        recorder["person"], recorder["body"], recorder["role"], fields["regulation"]
    )
    fields["says"] = facts.words()
    fields["reason"] = payload[reason_field] if reason_field else None
    fields["documents"] = _documents_in(payload, document_fields) if document_fields else ()
    if (source := fields.pop("source")) and source not in fields["documents"]:
        fields["documents"] += (source,)  # the document from which the event was transcribed
    if role := fields["represented"]:  # recorded on behalf of an organisation with this role
        author = _author_view(
            recorder["person"], fields["on_behalf_of"], role, fields["regulation"]
        )
        fields["represented"], fields["represented_name"] = author.role, author.role_name
    fields["conflict"] = payload["conflict"] if has_conflict_field else None
    is_decided_at_meeting = (
        meeting_decides and payload["meeting"] and not payload.get("after_meeting")
    )
    fields["by_meeting"] = bool(payload.get("by_meeting") or is_decided_at_meeting)
    fields["implied"] = bool(payload.get("implied"))
    fields["is_own_loss"] = lowers_points(facts) if fields["conflict"] else False
    fields["voided_by"] = voided_by
    fields["typed_late"] = bool(fields["inserted_at"])
    return fields


def version_fields(recorded: AnyRecorded, versions: FactVersions) -> dict[str, Any]:
    """Return the arguments of an event's `EventTold`, including its corrections and voiding."""
    fields = view_fields(recorded, versions.voiders.get(recorded.position))
    if recorded.corrects or fields["voided_by"]:
        later = None if type(recorded.facts) is EnteredInError else versions.replacement(recorded)
        fields["says"] = versions.says(recorded)
        fields["replaced_by"] = later.position if later else None
        fields["revisions"] = tuple(map(_revision_view, versions.revisions(recorded)))
    return fields


def _revision_view(revision: Revision) -> RevisionView:
    event = revision.event
    corrector = event.corrects.by if event.corrects else event.by
    return RevisionView(
        position=event.position,
        recorded_at=event.recorded_at,
        is_late=event.makes_room,
        late_entry=revision.late_entry.position if revision.late_entry else None,
        by=_author_view(corrector.person, corrector.body, corrector.role, event.regulation),
        says=revision.says,
        moves_figure=revision.moves_figure,
    )


def version_view(recorded: AnyRecorded, versions: FactVersions) -> EventTold:
    """Return an event's display form, including its corrections and whether it was voided."""
    return EventTold(**version_fields(recorded, versions))


def event_views_at(
    ledger: Ledger, events: Sequence[AnyRecorded], cut: Cut
) -> tuple[EventTold, ...]:
    """Return the display forms of events, with the corrections known at the point in time."""
    versions = FactVersions.around(ledger.journal, events, cut)
    return tuple(version_view(recorded, versions) for recorded in events)


@lru_cache(maxsize=1_024)
def _author_view(person: str, body: str, role: Role, regulation_id: str | None) -> By:
    """Name the role as the event's regulation does if that is built in, else by its usual name."""
    role_name = (
        role.called(regulation(regulation_id).names)
        if regulation_id and regulation_id in SHIPPED
        else role.viet
    )
    return By(person=person, body=body, role=role.value, role_name=role_name)


class _EventFieldLayout(NamedTuple):
    """Where an event type keeps what its display form needs."""

    reason_field: str | None
    document_fields: tuple[str, ...]
    has_conflict_field: bool
    meeting_decides: bool
    """Whether the event's meeting made the decision. For other types it is only the venue."""


@cache
def _field_layout(kind: type[Event]) -> _EventFieldLayout:
    citing_fields = [name for name, field in kind.model_fields.items() if _cites(field.annotation)]
    return _EventFieldLayout(
        reason_field=next(iter(fields_with(kind, STATED)), None),
        document_fields=tuple(dict.fromkeys([*fields_with(kind, BASIS), *citing_fields])),
        has_conflict_field="conflict" in kind.model_fields,
        meeting_decides=kind in {ScoresAgreed, AwardNominated},
    )


def _cites(hint: Any) -> bool:  # noqa: ANN401 — any annotation
    """Return whether a field's type annotation holds documents, or entries with a `document`."""
    if isinstance(hint, type) and issubclass(hint, Value):
        return issubclass(hint, DocumentRef) or "document" in hint.model_fields
    return any(map(_cites, get_args(hint)))


def reason_of(facts: Event) -> str | None:
    """Return an event's free text (its reason, explanation or statement), or None."""
    name = _field_layout(type(facts)).reason_field
    return getattr(facts, name) if name else None


def documents_of(facts: Event) -> tuple[DocumentRef, ...]:
    """Return the documents that an event cites, starting with those that are its formal basis.

    Evidence for individual criteria of a self-score is left out; it is shown with those criteria.
    """
    return _documents_in(facts.__dict__, _field_layout(type(facts)).document_fields)


def _documents_in(fields: Mapping[str, Any], names: Sequence[str]) -> tuple[DocumentRef, ...]:
    documents: list[DocumentRef] = []
    for name in names:
        value = fields[name]
        for entry in value if isinstance(value, tuple) else (value,):
            document = entry if entry is None or isinstance(entry, DocumentRef) else entry.document
            if document:
                documents.append(document)
    return tuple(documents)


def voiders(history: Sequence[AnyRecorded]) -> Mapping[int, int]:
    """Map the position of each voided event to that of the valid error declaration voiding it."""
    return FactVersions(history).voiders
