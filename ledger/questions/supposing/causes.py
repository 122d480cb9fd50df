"""Dependencies between events: what each event provides to later ones, and needs from earlier.

A what-if uses them to find the events that must be left out along with another. Both sides are
expressed as keys, so an event depends on an earlier one if a key from `needs` matches one from
`gives`. They are derived from the `rests_on` declarations of event classes
(`ledger.kernel.dependence`), never from times or equal points. A decision does not need the
points that it was based on; `resting` finds those decisions.
"""

from collections.abc import Container, Iterator, Sequence
from functools import cache
from typing import Any

from ledger.aggregates.conduct import Conduct, ConductAttributed
from ledger.aggregates.scorecard import Scorecard
from ledger.kernel.dependence import Dependence, SameFields
from ledger.kernel.events import TOPICS, AnyRecorded, Event
from ledger.kernel.fields import Link, marks_of

Key = tuple[object, ...]
"""Something an event provides to later ones: its position, a meeting, a decision or a reason."""

Need = tuple[Key, str]
"""A needed key, and the reason in Vietnamese with `{}` for the position of the providing event."""


def gives(recorded: AnyRecorded) -> Iterator[Key]:
    """Yield the keys that an event provides, including the positions of versions it replaces."""
    yield ("event", recorded.position)
    if recorded.corrects:
        yield from (("event", position) for position in recorded.corrects.replaced)
    facts = recorded.facts
    for topics, names in _asked_of(recorded.topic.rpartition(".")[0]):
        yield topics, recorded.stream, *((name, getattr(facts, name)) for name in names)
    if isinstance(facts, ConductAttributed):
        yield ("act", act_of(recorded), facts.code)


def given_before(events: Sequence[AnyRecorded]) -> dict[Key, int]:
    """Map the keys that late-entered events need to the positions of their providers.

    A late event sorts before events that were recorded earlier, so a pass in order would meet
    those providers too late. Scorecard events are not considered as providers.
    """
    positions = {}
    for late in events:
        if not late.inserted_at:
            continue
        needed_keys = {key for key, _ in (*needs(late, ()), *leanings(late))}
        for giver in events:
            if giver.position < late.position and not Scorecard.owns(giver.stream):
                for key in needed_keys.intersection(gives(giver)):
                    positions[key] = giver.position
    return positions


def needs(recorded: AnyRecorded, available: Container[Key]) -> Iterator[Need]:
    """Yield what this event needs, the nearest first; `available` is what earlier events provide.

    An attribution is one act on several records: its first event needs the case there, the others
    need the first.
    """
    facts = recorded.facts
    if recorded.causation is not None:
        yield ("event", recorded.causation), "ghi do sự kiện số {}"
    for name, link in _links(facts.__class__):
        if (linked_position := getattr(facts, name)) is not None:
            yield ("event", linked_position), link.why
    attribution = ("act", act_of(recorded), vars(facts).get("code"))
    is_part = Conduct.owns(recorded.stream) and attribution in available
    if not (is_part and isinstance(facts, ConductAttributed)):
        yield from rested_on(recorded, is_needed=True, in_scenarios=True)
    if is_part:
        yield attribution, "cùng quyết định về đơn vị chịu trách nhiệm với sự kiện số {}"


def leanings(recorded: AnyRecorded) -> Iterator[Need]:
    """Yield the keys that an event cites, but without which it would still exist."""
    return rested_on(recorded, is_needed=False, in_scenarios=True)


def rested_on(recorded: AnyRecorded, *, is_needed: bool, in_scenarios: bool) -> Iterator[Need]:
    """Yield the dependences in an event's `rests_on` whose two flags equal the given ones."""
    facts = recorded.facts
    for on, same_fields in _dependences(facts.__class__):
        applies = not on.only_with or getattr(facts, on.only_with)
        applies = applies and not (on.unless and getattr(facts, on.unless))
        if applies and (on.is_needed, on.in_scenarios) == (is_needed, in_scenarios):
            agreeing = [
                (its_field, getattr(facts, own_field)) for own_field, its_field in same_fields
            ]
            for stream in _values_at_path(facts, on.within) if on.within else [recorded.stream]:
                yield (on.topics, stream, *agreeing), on.why


def act_of(recorded: AnyRecorded) -> Key:
    """Return the key of the command that recorded an event."""
    return recorded.act


def _values_at_path(facts: Event, path: str) -> list[Any]:
    name, _, inner = path.partition(".")
    value = getattr(facts, name)
    return [getattr(row, inner) for row in value] if inner else [value]


@cache
def _links(kind: type[Event]) -> tuple[tuple[str, Link], ...]:
    """Return the fields of an event that name another event which it needs."""
    links = ((name, next(marks_of(f, Link), None)) for name, f in kind.model_fields.items())
    return tuple((name, link) for name, link in links if link is not None)


@cache
def _dependences(kind: type[Event]) -> list[tuple[Dependence, SameFields]]:
    """Return what a class rests on, each with the fields that must agree."""

    def shared_identity(topic: str) -> SameFields:
        earlier = next(
            candidate for name, candidate in TOPICS.items() if name.startswith(f"{topic}.v")
        )
        return tuple((name, name) for name in kind.identity if name in earlier.identity)

    return [
        (on, shared_identity(on.topics[0]) if on.same is None else on.same) for on in kind.rests_on
    ]


@cache
def _asked_of(topic: str) -> set[tuple[tuple[str, ...], tuple[str, ...]]]:
    """Return the (topics, field names) by which other event classes depend on this topic."""
    return {
        (on.topics, tuple(its_field for _, its_field in same_fields))
        for kind in TOPICS.values()
        for on, same_fields in _dependences(kind)
        if topic in on.topics
    }
