"""Find which events a correction («Sửa sai») is about, and in which role a person may make it.

Pages use this to offer a correction to the right people; the command checks the rest.

An act is the events of one command. An entry is what a person entered as one piece: usually an
act, but a bulk load has many. A declaration (`EnteredInError`) voids an event; voiding the
declaration restores that event. A correction «in place» voids an event and records a new version,
whose `corrects` names the versions that it replaces. `standing` keeps the events that are not void.

A body is an organisation. From certain stages on, a scorecard is locked against corrections,
except by the roles «above the lock»: the council and its secretariat.
"""

from itertools import chain, islice
from typing import NamedTuple, Protocol

from ledger.acts.correcting.errors import ABOVE_THE_LOCK, FINAL, LOCKED, cards_agreed_at
from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.void_cascade import DERIVED, Along
from ledger.acts.scope import event_voided_by, is_author, scope_codes_of_stream
from ledger.aggregates.dispute import HearingFileFrozen
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.name_register import NameErased
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import (
    OPEN_FOR_HEAD,
    LineRecomputed,
    RecomputationFlagged,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.events import (
    AnyRecorded,
    EnteredInError,
    NameCorrected,
    Spelling,
    spellings,
    standing,
    successors,
)
from ledger.kernel.refusals import NotAllowed, Unknown
from ledger.ledger import Ledger
from ledger.projections.entry_keys import entered_with, entry_keys
from ledger.projections.versions import FactVersions
from ledger.questions.answer import EventTold, event_view, version_view, voiders
from ledger.questions.inspecting.attribution import objections_at
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.present_roles import PresentRole, work_context
from ledger.questions.organising.season_streams import season_of

UNCORRECTABLE_TOPICS = frozenset(
    kind.topic for kind in (HearingFileFrozen, LineRecomputed, RecomputationFlagged, NameErased)
)
"""Topics of events that nobody corrects: they follow their causes, or cannot be undone."""
_MAX_ACTS, _EVENTS_SEARCHED = 25, 2_000
"""How many acts `correctable_acts_of` returns, and how many of the latest events it searches."""


class Author(Protocol):
    """Who recorded an event."""

    @property
    def body(self) -> str:
        """Return the body."""

    @property
    def role(self) -> str:
        """Return the role."""


def origin_of(ledger: Ledger, position: int) -> tuple[str, str, Author]:
    """Return the topic, the stream and the author of an event."""

    def ask() -> tuple[str, str, Author]:
        recorded = ledger.journal.at(position)
        return recorded.topic, recorded.stream, recorded.by

    return ledger.cache.cached_result(("origin", position), ask)


def find_event_position(ledger: Ledger, stream: str, **facts: object) -> int | None:
    """Return the position of the first valid event of a stream that has these facts, if any."""
    events = ledger.cache.cached_result(("events", stream), lambda: ledger.journal.history(stream))
    for recorded in standing(events):
        if all(getattr(recorded.facts, name, None) == expected for name, expected in facts.items()):
            return recorded.position
    return None


def declaration_target(ledger: Ledger, position: int) -> tuple[EventTold, bool]:
    """Return the business event behind an error declaration, and whether it is restored.

    A declaration may void another declaration, so each link of the chain flips the outcome.
    """

    def ask() -> tuple[EventTold, bool]:
        recorded, restores = ledger.journal.at(position), True
        while isinstance(recorded.facts, EnteredInError):
            recorded, restores = ledger.journal.at(recorded.facts.position), not restores
        return version_view(recorded, FactVersions((), ledger.journal)), restores

    return ledger.cache.cached_result(("meant", position), ask)


def changes_undone_by(ledger: Ledger, position: int) -> str:
    """Describe the changes of the correction that a declaration undoes; "" if it undoes none.

    It undoes one if it voids a corrected version, and its act also restores an event.
    """
    target, restores = declaration_target(ledger, position)
    if restores or not target.corrects:
        return ""
    act = ledger.journal.with_its_act(ledger.journal.at(position))
    targets = (
        declaration_target(ledger, event.position)
        for event in act
        if isinstance(event.facts, EnteredInError)
    )
    restores_any = any(is_restored for _, is_restored in targets)
    return "; ".join(target.corrects.changes) if restores_any else ""


def role_to_correct(
    ledger: Ledger, person: str, stream: str, author: Author | None, *, in_place: bool = False
) -> PresentRole | None:
    """Return the role in which a person may correct an event of `stream`, or None.

    It is the author's role, or one that may overrule the author: the administrator for roles,
    nobody for objections, and otherwise those above the lock. With `in_place` the author's role is
    preferred, otherwise the overruling one. Kinds of stream in `FINAL` cannot be corrected.
    """
    kind, _, rest = stream.partition("/")
    if kind in FINAL:
        return None
    overriders_by_kind: dict[str, tuple[Role, ...]] = {"role": (Role.ADMIN,), "objection": ()}
    today = ledger.today()
    overriding_roles = overriders_by_kind.get(kind, ABOVE_THE_LOCK)
    roles = work_context(ledger, person, today).roles
    # Cluster leaders change by season, so add the roles held in the stream's season.
    if author and author.role in {Role.HEAD, Role.DEPUTY} and "/" in rest:
        season, _, _ = rest.partition("/")  # the stream is `<kind>/<season>/…`
        roles = (*roles, *work_context(ledger, person, today, season).roles)
    author_roles = (
        role for role in roles if author and (role.body, role.role) == (author.body, author.role)
    )
    higher_roles = (role for role in roles if role.role in overriding_roles)
    if in_place:
        return next(chain(author_roles, higher_roles), None)
    return next(chain(higher_roles, author_roles), None)


def may_only_void(ledger: Ledger, person: str, stream: str, author: Author) -> bool:
    """Return whether a person cannot change an event's content, at most void it.

    In a season, only the organisation that recorded an event may change its content.
    """
    role = role_to_correct(ledger, person, stream, author, in_place=True)
    return "season" in scope_codes_of_stream(stream) and (role is None or role.body != author.body)


def role_to_restore(ledger: Ledger, person: str, declaration: int) -> PresentRole | None:
    """Return the person's role that authored the event which `declaration` voids, or None."""
    if (voided_event := event_voided_by(ledger, ledger.journal.at(declaration))) is None:
        return None
    for season in (None, season_of(voided_event.stream)):
        for role in work_context(ledger, person, ledger.today(), season).roles:
            if is_author(role.body, role.role, voided_event):
                return role
    return None


def is_locked_for(ledger: Ledger, role: Role, stream: str, topic: str) -> bool:
    """Return whether a lock keeps a role from correcting, voiding or restoring an event."""

    def is_locked() -> bool:
        if topic == MeetingHeld.topic:  # locked once a scorecard was agreed at that meeting
            agreed_cards, _ = cards_agreed_at(ledger, stream)
            return bool(agreed_cards)
        stage = ledger.states_of(Scorecard, [stream])[0].stage
        # A self-score is locked sooner than the rest: when the cluster's head begins to review it.
        return stage in LOCKED or (topic == SelfScoreSubmitted.topic and stage in OPEN_FOR_HEAD)

    if role in ABOVE_THE_LOCK or not (Scorecard.owns(stream) or topic == MeetingHeld.topic):
        return False
    return ledger.cache.cached_result(("locked", stream, topic), is_locked)


def may_correct_in_place(ledger: Ledger, role: Role, event: AnyRecorded) -> bool:
    """Return whether the lock lets a role correct its own event in place.

    On a locked scorecard, a role above the lock may correct only an event that was entered for
    another body or that cites a document.
    """
    if role not in ABOVE_THE_LOCK:
        return not is_locked_for(ledger, role, event.stream, event.topic)
    if not Scorecard.owns(event.stream) or event.entered_for or event_view(event).documents:
        return True
    return ledger.states_of(Scorecard, [event.stream])[0].stage not in LOCKED


def main_event(ledger: Ledger, event: AnyRecorded) -> AnyRecorded:
    """Return the event that stands for an act: usually `event` itself.

    Entering a list of ratings can also register the party organisations that it names. For an
    event of such an organisation, return the first rating in the same act.
    """
    act = ledger.journal.with_its_act(event) if PartyOrganisation.owns(event.stream) else ()
    return next((r for r in act if PartyRating.owns(r.stream)), event)


def still_misspelt(ledger: Ledger, correction: AnyRecorded) -> list[Spelling]:
    """Return the other party organisations' names that end with a just corrected misspelling."""
    if not isinstance(facts := correction.facts, NameCorrected):
        return []
    histories = ledger.journal.below(PartyOrganisation.stream_prefix())
    other_spellings = (
        spelling
        for stream, history in histories.items()
        if stream != correction.stream
        for spelling in spellings(history)
    )
    return [
        spelling
        for spelling in other_spellings
        if spelling.name.lower().endswith(facts.before.lower())
    ]


def body_yet_to_object(ledger: Ledger, position: int) -> str | None:
    """Return the body for which an event was entered, unless that body has objected to it."""
    body = ledger.journal.at(position).entered_for
    if not body or any(o.body == body and position in o.events for o in objections_at(ledger)):
        return None
    return body


def correcting_role(ledger: Ledger, person: str, position: int, *, along: bool) -> PresentRole:
    """Return the role in which a person corrects an event, or with `along` voids it.

    Raises NotAllowed if the person has no such role.
    """
    recorded = ledger.journal.at(position)
    in_place = not along and not isinstance(recorded.facts, EnteredInError)
    role = role_to_correct(ledger, person, recorded.stream, recorded.by, in_place=in_place)
    declaration = voiding_position(ledger, recorded) or position
    role = role or role_to_restore(ledger, person, declaration)  # authors may restore their events
    if role is None:  # the message: «<body> recorded this, so ask them to correct it»
        body = names_now(ledger).get(recorded.by.body, recorded.by.body)
        raise NotAllowed(f"việc này do {body} ghi vào sổ, nên hãy nhờ nơi đó sửa")
    return role


def correctable_acts_of(ledger: Ledger, person: str) -> list[list[AnyRecorded]]:
    """Return the events of the latest acts that a person may correct, the last act first."""
    head, _ = ledger.journal.head()
    latest = ledger.journal.since(max(0, head - _EVENTS_SEARCHED), limit=_EVENTS_SEARCHED)
    entry_key = entry_keys(latest)
    acts: dict[object, list[AnyRecorded]] = {}
    for recorded in latest:
        acts.setdefault(entry_key(recorded), []).append(recorded)

    def may_mend(event: AnyRecorded) -> bool:
        role = role_to_correct(ledger, person, event.stream, event.by)
        return role is not None and not is_locked_for(ledger, role.role, event.stream, event.topic)

    correctable_acts = (act for act in reversed(acts.values()) if may_mend(act[0]))
    return list(islice(correctable_acts, _MAX_ACTS))


def named_entry(ledger: Ledger, position: int, *, whole_act: bool = False) -> AnyRecorded:
    """Return the event at `position`; with `whole_act`, its `main_event`."""
    event = ledger.journal.at(position)
    return main_event(ledger, event) if whole_act else event


def entry_then_and_now(
    ledger: Ledger, position: int, seen_at: int, *, whole_act: bool
) -> tuple[int, list[AnyRecorded], list[AnyRecorded]]:
    """Return an event's current position, its entry as of `seen_at`, and its entry now.

    Raises Refused if the entry was voided.
    """
    journal = ledger.journal
    original = journal.at(position)
    head, _ = journal.head()
    position = FactVersions.around(journal, [original], Cut(head)).latest_version(original).position
    present = entry_at(ledger, position, whole=whole_act)
    seen_events: list[AnyRecorded] = []
    for event in present:
        versions = (event.position, *(event.corrects.replaced if event.corrects else ()))
        if seen_version := max((version for version in versions if version <= seen_at), default=0):
            seen_events.append(journal.at(seen_version))
    return position, seen_events, present


def voiding_position(ledger: Ledger, event: AnyRecorded) -> int | None:
    """Return the position of the declaration that voids an event; None if the event is valid."""
    return voiders(ledger.journal.history(event.stream)).get(event.position)


def correction_at(ledger: Ledger, position: int) -> list[AnyRecorded]:
    """Return all events of the correction that includes the event at `position`.

    Raises Unknown if that event is not part of a correction.
    """
    event = ledger.journal.at(position)
    events = entered_with(event, ledger.journal.with_its_act(event))
    # `makes_room`: replayed only so that a late document could be inserted before it.
    in_place = any(r.corrects and not r.makes_room for r in events)
    if not in_place and not isinstance(events[0].facts, EnteredInError | NameCorrected):
        raise Unknown(f"sự kiện số {position} không phải là một lần sửa sai")
    return events


class EnclosingAct(NamedTuple):
    """The act that contains an event which is to be voided, without its derived events."""

    events: list[AnyRecorded]
    undone: list[AnyRecorded]
    """The events of an earlier correction that voiding the act would undo."""
    is_corrected_again: bool
    """Whether one of those has been corrected again."""


def enclosing_act(ledger: Ledger, event: AnyRecorded, along: Along) -> EnclosingAct:
    """Return an event's act, and the corrections that voiding it would undo.

    `along` says what is voided with the event: NOTHING, what is DEPENDENT on it, or its whole ACT.
    """
    entry = entered_with(event, ledger.journal.with_its_act(event))
    events = [recorded for recorded in entry if not isinstance(recorded.facts, DERIVED)]
    replaces_a_version = event.corrects and event.corrects.replaced
    undoes_correction = along == "ACT" and not replaces_a_version
    undone = [recorded for recorded in events if recorded.corrects and undoes_correction]
    histories = ledger.journal.histories([*{version.stream for version in undone}]).values()
    replacements = successors([valid for history in histories for valid in standing(history)])
    is_corrected_again = any(version.position in replacements for version in undone)
    return EnclosingAct(events, undone, is_corrected_again)
