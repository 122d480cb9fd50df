"""What all answers of queries share: their point in time, and the view of an event."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import cache, lru_cache
from operator import not_
from typing import Any, NamedTuple, get_args

from pydantic import Field

from ledger.aggregates.award.events import AwardNominated
from ledger.aggregates.scorecard import ScoresAgreed, SelfScoreSubmitted
from ledger.aggregates.season import Season, SeasonOpened
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.events import (
    TOPICS,
    AnyRecorded,
    EnteredInError,
    Event,
    InPlace,
    standing,
    whose_act,
)
from ledger.kernel.fields import BASIS, STATED, fields_with
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code, DocumentRef, Value, viet_day, viet_moment
from ledger.ledger import AsOf, Ledger
from ledger.projections.versions import FactVersions
from ledger.rulebook.regulation import SHIPPED, regulation

Moment = int | date | None
"""A value of `as_of`: a position, a time with its offset, a day (its end), or None for now."""


class CutView(Value):
    """The point in time of an answer: the last position known, and when it was recorded."""

    position: int
    recorded_at: datetime


@dataclass(frozen=True, kw_only=True)
class ObjectionView:
    """A body's objection to the act of the event `entry`, whose kind is called `about`."""

    position: int
    body: Code
    on: date
    reason: str | None
    entry: int
    about: str
    events: tuple[int, ...]
    """The contested events: those of the act, and the copies that corrections made of them."""

    def words(self, names: Mapping[str, str]) -> str:
        """Return it in plain Vietnamese."""
        return (
            f"Ngày {viet_day(self.on)}, {names.get(self.body, self.body)} phản đối việc "
            f"«{self.about}» ghi ở sự kiện số {self.entry}: "
            f"{f'«{self.reason}»' if self.reason else 'lý do đã xóa'} (sự kiện số {self.position})."
        )


class Answer(Value):
    """The base of all answers; it holds their point in time."""

    as_of: CutView
    valid_on: date | None = None
    contested: tuple[ObjectionView, ...] = Field(default=(), exclude_if=not_)
    """The objections to its events, once `with_objections` has added them."""


@dataclass(frozen=True, kw_only=True)
class By:
    """Who recorded an act, and in which role."""

    person: Code
    body: Code
    role: Code
    role_name: str


@dataclass(frozen=True, kw_only=True)
class RevisionView:
    """What a correction made of a step: who made it and when, and the event that it recorded."""

    position: int
    by: By
    recorded_at: datetime
    says: str
    moves_figure: bool
    """Whether it changed points or a count, or whose they are."""
    is_late: bool = False
    """Whether nothing was corrected: it follows a paper that was typed late."""


@dataclass(unsafe_hash=True, kw_only=True)
class EventView:
    """An event as people read it: what, who, when, in what role, on which document and clause.

    Nobody changes a view. It is not frozen only because that makes each of its many fields a call.
    """

    position: int
    stream: str
    version: int
    topic: str
    recorded_at: datetime
    on: date
    dated: bool | None = None
    """Whether the author named the day; None: an older event that does not say so."""
    by: By
    on_behalf_of: str | None = None
    represented: Code | None = None
    """The role in which that body acted, if the event says so."""
    represented_name: str | None = None
    by_meeting: bool = False
    """Whether a cluster's meeting scored, agreed or nominated; the author then only chaired it."""
    implied: bool = False
    """Whether the ledger added it to reach the next step; author and paper are that step's."""
    says: str
    reason: str | None = None
    erased: bool = False
    erased_by: int | None = None
    """The position of the order that erased the text; if `erased` without one, it was unlawful."""
    documents: tuple[DocumentRef, ...] = ()
    clause: str | None = None
    regulation: str | None = None
    causation: int | None = None
    correlation: str | None = None
    conflict: str | None = None
    voided_by: int | None = None
    corrects: InPlace | None = None
    """Given if a correction recorded it in the place of another event."""
    inserted_at: int | None = None
    """Given if it was typed late, at `recorded_at`, and stands after this position."""
    revisions: tuple[RevisionView, ...] = ()
    """The corrections that changed this step, or took it from its unit; the oldest first."""
    replaced_by: int | None = None
    """If a correction voided it: the next version, which may be void in its turn."""

    @property
    def order(self) -> tuple[int, int]:
        """Return the key by which events are sorted as they happened."""
        if self.corrects and self.topic != EnteredInError.topic:
            return self.corrects.stands_at, self.position
        return self.inserted_at or self.position, self.position

    @property
    def first_recorded_at(self) -> datetime:
        """Return when the step was first entered, rightly or not."""
        is_step = self.topic != EnteredInError.topic
        return self.corrects.first_recorded_at if self.corrects and is_step else self.recorded_at

    @property
    def is_verifying(self) -> bool:
        """Whether the standing body, and not the council, set lines of the council's layer."""
        is_line = self.topic == "scorecard.council-score-determined.v1"
        return is_line and self.author.role == Role.STANDING_BODY

    def titled(self, role: str) -> str:
        """Return what its author is called, given the role's name: a meeting has only a chair."""
        return f"Cuộc họp, đứng tên {role[:1].lower()}{role[1:]}" if self.by_meeting else role

    @property
    def whose(self) -> str | None:
        """Return the body whose act it is, as `Recorded.whose` does."""
        by = self.by
        return whose_act(TOPICS[self.topic], by.body, by.role, self.on_behalf_of, self.represented)

    @property
    def author(self) -> By:
        """Return `whose` act it is, with its title; `attribution` gives the words that follow.

        Where there is no such body, or its role is not known, this is the recorder.
        """
        by, body = self.by, self.whose
        if body and self.represented and self.represented_name:
            by = replace(by, body=body, role=self.represented, role_name=self.represented_name)
        elif self.topic == SelfScoreSubmitted.topic and self.on_behalf_of == body:
            is_own = body == self.stream.rpartition("/")[2]
            by = _by(by.person, body, Role.MEMBER, self.regulation) if is_own else by
        return replace(by, role_name=self.titled(by.role_name)) if self.by_meeting else by


def season_at(ledger: Ledger, season: str, cut: Cut) -> Season:
    """Return a season at a point in time. Unknown: nothing was recorded of it by then."""
    if not (state := ledger.state(Season, season, until=cut)).version:
        raise unknown_season(ledger, season)
    return state


def unknown_season(ledger: Ledger, season: str, field: str | None = None) -> Unknown:
    """Return the error that a season does not exist, or did not at the point in time.

    One that was opened by an error is none.
    """
    entered = ledger.journal.history(Season.stream_id(season))
    if not entered:
        return Unknown(f"không có năm thi đua {season}", field=field)
    if not any(isinstance(r.facts, SeasonOpened) for r in standing(entered)):
        says = f"không có năm thi đua {season}: việc mở năm này đã được tuyên bố ghi nhầm"
        return Unknown(says, field=field)
    first = entered[0]
    return Unknown(
        f"ở mốc được hỏi, sổ cái chưa biết gì về năm thi đua {season}; năm này được ghi vào sổ lúc "
        f"{viet_moment(first.recorded_at)} (sự kiện số {first.position})",
        field=field,
    )


def cut_view(cut: AsOf) -> CutView:
    """Return the view of a point in time for answers."""
    return CutView(position=cut.position, recorded_at=cut.recorded_at)


def event_view(recorded: AnyRecorded, voided_by: int | None = None) -> EventView:
    """Return the view of an event for answers."""
    return EventView(**view_fields(recorded, voided_by))


def view_fields(recorded: AnyRecorded, voided_by: int | None) -> dict[str, Any]:
    """Return the fields of an event's view, in a new dictionary."""
    fields = recorded.__dict__.copy()  # most fields have the same names
    facts: Event = fields.pop("facts")
    own, by = facts.__dict__, fields["by"].__dict__  # the attributes of a model are slow to read
    del fields["command"], fields["commitment"], fields["act_from"]
    reason, papers, conflict, meeting = _shape(type(facts))
    fields["by"] = _by(by["person"], by["body"], by["role"], fields["regulation"])
    fields["says"] = facts.words()
    fields["reason"] = own[reason] if reason else None
    fields["documents"] = _documents_in(own, papers) if papers else ()
    if (source := fields.pop("source")) and source not in fields["documents"]:
        fields["documents"] += (source,)
    if role := fields["represented"]:
        author = _by(by["person"], fields["on_behalf_of"], role, fields["regulation"])
        fields["represented"], fields["represented_name"] = author.role, author.role_name
    fields["conflict"] = own["conflict"] if conflict else None
    fields["by_meeting"] = bool(own.get("by_meeting") or (meeting and own["meeting"]))
    fields["implied"] = bool(own.get("implied"))
    fields["voided_by"] = voided_by
    return fields


def version_fields(recorded: AnyRecorded, versions: FactVersions) -> dict[str, Any]:
    """Return the same, with what corrections and declarations of error made of the event."""
    fields = view_fields(recorded, versions.voiders.get(recorded.position))
    if recorded.corrects or fields["voided_by"]:
        later = None if type(recorded.facts) is EnteredInError else versions.replacement(recorded)
        fields["says"], fields["replaced_by"] = versions.says(recorded), later and later.position
        fields["revisions"] = tuple(
            RevisionView(
                position=r.position, by=_by(by.person, by.body, by.role, r.regulation),
                recorded_at=r.recorded_at, says=says, moves_figure=moves, is_late=r.makes_room,
            )
            for r, says, moves in versions.revisions(recorded)
            for by in [(r.corrects or r).by]
        )  # fmt: skip
    return fields


def version_view(recorded: AnyRecorded, versions: FactVersions) -> EventView:
    """Return the view of an event with those fields."""
    return EventView(**version_fields(recorded, versions))


def views_at(ledger: Ledger, events: Sequence[AnyRecorded], cut: Cut) -> tuple[EventView, ...]:
    """Return such views of any events, as they were known at a point in time."""
    versions = FactVersions.around(ledger.journal, events, cut)
    return tuple(version_view(recorded, versions) for recorded in events)


@lru_cache(maxsize=1_024)
def _by(person: str, body: str, role: Role, under: str | None) -> By:
    called = role.called(regulation(under).names) if under and under in SHIPPED else role.viet
    return By(person=person, body=body, role=role.value, role_name=called)


class _Shape(NamedTuple):
    """The fields of a kind of event with its reason and documents, and if it has a conflict."""

    reason: str | None
    papers: tuple[str, ...]
    conflict: bool
    meeting: bool
    """Whether the meeting that it names acted. Other kinds name a meeting only as the place."""


@cache
def _shape(kind: type[Event]) -> _Shape:
    papers = [name for name, field in kind.model_fields.items() if _cites(field.annotation)]
    return _Shape(
        next(iter(fields_with(kind, STATED)), None),
        tuple(dict.fromkeys([*fields_with(kind, BASIS), *papers])),
        "conflict" in kind.model_fields,
        kind in {ScoresAgreed, AwardNominated},
    )


def _cites(hint: Any) -> bool:  # noqa: ANN401 — any annotation
    """Tell whether a field holds documents, or entries that each stand for a document."""
    if isinstance(hint, type) and issubclass(hint, Value):
        return issubclass(hint, DocumentRef) or "document" in hint.model_fields
    return any(map(_cites, get_args(hint)))


def reason_of(facts: Event) -> str | None:
    """Return the free text of an event: its reason, explanation or statement."""
    name = _shape(type(facts)).reason
    return getattr(facts, name) if name else None


def documents_of(facts: Event) -> tuple[DocumentRef, ...]:
    """Return the documents that an event cites, first those that it rests on.

    The evidence for single lines of a self-score is shown with those lines, not here.
    """
    return _documents_in(facts.__dict__, _shape(type(facts)).papers)


def _documents_in(fields: Mapping[str, Any], names: Sequence[str]) -> tuple[DocumentRef, ...]:
    found: list[DocumentRef] = []
    for name in names:
        value = fields[name]
        for one in value if isinstance(value, tuple) else (value,):
            if document := one if one is None or isinstance(one, DocumentRef) else one.document:
                found.append(document)  # noqa: PERF401 — few
    return tuple(found)


def voiders(history: Sequence[AnyRecorded]) -> Mapping[int, int]:
    """Return, for each event declared entered in error, the position of the valid declaration."""
    return FactVersions(history).voiders
