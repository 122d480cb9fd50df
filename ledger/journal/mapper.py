"""Serialise events to the exact bytes that are stored and signed, and decode them again.

A signed event can never change, yet some of its fields must be erasable. So an event is stored as
up to two JSON documents: the envelope with the payload (`facts`), and the erasable fields. The
envelope holds only a salted hash (`commitment`) of the erasable fields.

The JSON is canonical: keys sorted, no spaces, UTF-8, absent fields instead of null, decimals as
strings, instants in UTC with `Z` and microseconds. The stored bytes are the ones that are signed;
they are never serialised again from a decoded object.
"""

import json
import os
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import cache
from typing import Any, NamedTuple

from eventsourcing.utils import _type_cache

from ledger.journal.canonical import canonical, canonical_event
from ledger.kernel.actors import Actor, Role, pass_correlation
from ledger.kernel.events import TOPICS, AnyRecorded, Event, InPlace, Recorded
from ledger.kernel.values import DocumentRef
from ledger.proofs.merkle.strict_parsing import base64_of
from ledger.proofs.signing.entry import commitment_to, instant
from ledger.rulebook.regulation import Regulation, regulation


def commitment(salt: bytes, body: bytes) -> str:
    """Return a salted hash of `body`: its HMAC-SHA256 with `salt` as the key, in base64."""
    return base64_of(commitment_to(salt, body))


class Stored(NamedTuple):
    """The database row of one event, with its erasable fields if it has any."""

    stream: str
    version: int
    topic: str
    state: bytes
    position: int
    recorded_at: datetime
    on: date
    salt: bytes
    erasable: bytes | None
    erasable_salt: bytes | None


@dataclass(frozen=True, slots=True, kw_only=True)
class Mandate:
    """The metadata of a command: its author, effective date (`on`), id and applicable regulation.

    `represented` is the role of the organisation `on_behalf_of`, and `source` the document from
    which the command was entered for it. `corrects` marks the events of a correction.
    `inserted_at` is the sort position of an event that was entered late.
    """

    by: Actor
    on: date
    on_behalf_of: str | None = None
    command: str | None = None
    correlation: str | None = field(default_factory=pass_correlation)
    causation: int | None = None
    regulation: str | None = None
    dated: bool | None = None
    """True if the author gave the effective date; False if it was filled in by default."""
    rules: Regulation | None = field(default=None, compare=False, repr=False)
    """The regulation that `regulation` names; it is not stored."""
    represented: Role | None = None
    source: DocumentRef | None = None
    clerk: Actor | None = None
    """Who enters a command that is validated as `by`'s. `Act.apply_overrides` makes them `by`."""
    corrects: InPlace | None = None
    inserted_at: int | None = None

    def clause_of(self, event: Event) -> str | None:
        """Return the clause of the applicable regulation to cite for `event`, or None."""
        award = getattr(event, "level", None)
        return (self.rules or regulation()).cite_for(award, event.governing_clause())


def seal(
    event: Event, mandate: Mandate, stream: str, version: int, position: int, recorded_at: datetime
) -> tuple[AnyRecorded, Stored]:
    """Wrap an event in its metadata envelope, and return the envelope and the row to store."""
    return Sealer(mandate, recorded_at).seal(event, stream, version, position)


class Sealer:
    """Wraps and serialises one command's events, preparing their shared metadata only once."""

    def __init__(self, mandate: Mandate, recorded_at: datetime, first: int = 0) -> None:
        """Prepare the envelope fields that all events of the command share.

        `first` is the position of the command's first event; 0 leaves it out of the envelope.
        """
        self.mandate, self._recorded_at = mandate, recorded_at
        actor = mandate.by
        optional = {n: value for n in _OPTIONAL if (value := getattr(mandate, n)) is not None}
        if first:
            optional["act_from"] = first
        self._fields: dict[str, Any]
        self._fields = {**optional, "by": actor, "on": mandate.on, "recorded_at": recorded_at}
        self._json_fields = {
            **optional,
            "by": {"body": actor.body, "person": actor.person, "role": actor.role.value},
            "on": mandate.on.isoformat(),
            "recorded_at": instant(recorded_at),
        }
        if role := mandate.represented:
            self._fields["represented"], self._json_fields["represented"] = role, role.value
        if paper := mandate.source:
            self._fields["source"] = paper
            self._json_fields["source"] = paper.model_dump(mode="json", exclude_none=True)
        if corrects := mandate.corrects:
            self._fields["corrects"] = corrects
            self._json_fields["corrects"] = corrects.model_dump(mode="json", exclude_none=True) | {
                "first_recorded_at": instant(corrects.first_recorded_at)
            }

    def seal(
        self, event: Event, stream: str, version: int, position: int
    ) -> tuple[AnyRecorded, Stored]:
        """Wrap an event in its metadata envelope, and return the envelope and the row to store.

        Erasable fields are serialised separately; the event's own bytes hold only their salted
        hash.
        """
        envelope, dump, topic, erasable, names_cause = _kind(type(event))
        facts = dump(event, mode="json", exclude_none=True)
        private = {name: value for name in erasable if (value := facts.pop(name, None))}
        fields: dict[str, Any]
        fields = {"position": position, "stream": stream, "topic": topic, "version": version}
        if clause := self.mandate.clause_of(event):
            fields["clause"] = clause
        salts = os.urandom(2 * _SALT)
        body = salt = None
        if private:
            body, salt = canonical_event(private), salts[_SALT:]
            fields["commitment"] = commitment(salt, body)
        if names_cause and self.mandate.causation is None:
            cause = getattr(event, "because_of")  # noqa: B009 — not every event has it
            if cause is not None:
                fields["causation"] = cause
        fields["facts"] = facts
        state = canonical_event(self._json_fields | fields)
        row = Stored(
            stream, version, topic, state, position, self._recorded_at, self.mandate.on,
            salts[:_SALT], body, salt,
        )  # fmt: skip
        fields["facts"] = event
        return envelope(**self._fields, **fields), row


_SALT = 32
"""The length of a salt in bytes. An event and its erasable part each have their own."""
_OPTIONAL = (
    "on_behalf_of", "command", "correlation", "causation", "regulation", "dated", "inserted_at",
)  # fmt: skip
"""The fields of a mandate that are stored only if they are given."""


UPCASTERS: dict[str, Callable[[dict[str, Any]], tuple[str, dict[str, Any]]]] = {}
"""Upcasters: an old topic, and the function that converts its payload to the next topic's.
They run when events are read; stored bytes never change.
"""


@cache
def _envelope(kind: type[Event]) -> type[AnyRecorded]:
    envelope = Recorded[kind]  # type: ignore[valid-type]
    _type_cache[envelope] = kind.topic  # for the library's `get_topic`; see `library_topics`
    return envelope


class _Kind(NamedTuple):
    """The details of an event class that are needed to serialise its events."""

    envelope: type[AnyRecorded]
    dump: Callable[..., dict[str, Any]]
    """The serializer of pydantic; calling it directly is faster than `model_dump`."""
    topic: str
    erasable: tuple[str, ...]
    names_cause: bool
    """Whether its events have `because_of`, as a field or a property."""


@cache
def _kind(kind: type[Event]) -> _Kind:
    names_cause = "because_of" in kind.model_fields or hasattr(kind, "because_of")
    dump = kind.__pydantic_serializer__.to_python
    return _Kind(_envelope(kind), dump, kind.topic, kind.erasable, names_cause)


@cache
def _decoder(topic: str) -> Callable[[bytes], AnyRecorded] | None:
    if topic in UPCASTERS or topic not in TOPICS:
        return None
    # The model's own method calls this too, after checking options that are not used here.
    return _envelope(TOPICS[topic]).__pydantic_validator__.validate_json


def decode(topic: str, state: bytes) -> AnyRecorded:
    """Decode a stored event without its erasable fields, which no computation needs.

    Raises LookupError if the topic (event type) is unknown: history is never skipped silently.
    """
    decoder = _decoder(topic)
    return decoder(state) if decoder else _upcast(topic, state)


def decode_whole(topic: str, state: bytes, erasable: bytes | None) -> AnyRecorded:
    """Decode a stored event with its erasable fields, or mark it `erased` if they are gone."""
    return with_erasable(decode(topic, state), erasable)


def with_erasable(recorded: AnyRecorded, erasable: bytes | None) -> AnyRecorded:
    """Merge the separately stored erasable fields into a decoded event.

    If the event had such fields and `erasable` is None, return it marked `erased`. Raises
    LookupError if it had such fields but its class declares none.
    """
    if recorded.commitment is None:
        return recorded
    if erasable is None:
        return recorded.model_copy(update={"erased": True})
    part = type(recorded.facts).erasable_part
    if part is None:
        raise LookupError(f"{recorded.topic} has an erasable part that its class does not know")
    private = part.model_validate_json(erasable)
    facts = recorded.facts.model_copy(
        update={n: getattr(private, n) for n in private.model_fields_set}
    )
    return recorded.model_copy(update={"facts": facts})


def _upcast(topic: str, state: bytes) -> AnyRecorded:
    entry = json.loads(state)
    while entry["topic"] in UPCASTERS:
        entry["topic"], entry["facts"] = UPCASTERS[entry["topic"]](entry["facts"])
    if entry["topic"] not in TOPICS:
        raise LookupError(f"no event is known by the topic {topic}")
    return _envelope(TOPICS[entry["topic"]]).model_validate_json(json.dumps(entry))


__all__ = [
    "UPCASTERS",
    "Mandate",
    "Sealer",
    "Stored",
    "canonical",
    "commitment",
    "decode",
    "decode_whole",
    "instant",
    "seal",
    "with_erasable",
]
