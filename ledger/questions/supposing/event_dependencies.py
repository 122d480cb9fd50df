"""Dependencies between events: what each event provides to later ones, and needs from earlier.

A what-if scenario that omits an event also omits those whose `required_keys` are among its
`provided_keys`. A key names an event's position; or topics, a stream and field values, as an event
class declares in `rests_on` (`ledger.kernel.dependence`); or an "attribution", the one command by
which the council decides which unit a discipline or prosecution counts against. Keys never come
from times or equal points. A decision does not need the points that it was based on;
`reliant_decisions.py` finds those decisions.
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


def provided_keys(recorded: AnyRecorded) -> Iterator[Key]:
    """Yield the keys that an event provides, including the positions of versions it replaces."""
    yield ("event", recorded.position)
    if recorded.corrects:
        yield from (("event", position) for position in recorded.corrects.replaced)
    facts = recorded.facts
    unversioned_topic, _, _ = recorded.topic.rpartition(".")
    for topics, names in _dependencies_on_topic(unversioned_topic):
        yield topics, recorded.stream, *((name, getattr(facts, name)) for name in names)
    if isinstance(facts, ConductAttributed):
        yield ("act", act_of(recorded), facts.code)


def providers_of_late_events(events: Sequence[AnyRecorded]) -> dict[Key, int]:
    """Map the keys that late-entered events need to the positions of their providers.

    A late event sorts before events that were recorded earlier, so a pass in order would meet
    those providers too late. Scorecard events are not considered as providers.
    """
    positions = {}
    for late in events:
        if not late.inserted_at:
            continue
        needed_keys = {key for key, _ in (*required_keys(late, ()), *cited_keys(late))}
        for provider in events:
            if provider.position < late.position and not Scorecard.owns(provider.stream):
                for key in needed_keys.intersection(provided_keys(provider)):
                    positions[key] = provider.position
    return positions


def required_keys(recorded: AnyRecorded, available: Container[Key]) -> Iterator[Need]:
    """Yield what this event needs, the nearest first; `available` is what earlier events provide.

    An attribution is one command that writes to the conduct streams of several units. Its first
    event needs the case of discipline or prosecution, and the others need that first event.
    """
    facts = recorded.facts
    if recorded.causation is not None:
        yield ("event", recorded.causation), "ghi do sự kiện số {}"  # "recorded because of event"
    for name, link in _links(facts.__class__):
        if (linked_position := getattr(facts, name)) is not None:
            yield ("event", linked_position), link.why
    attribution = ("act", act_of(recorded), vars(facts).get("code"))  # `code` is the case's
    continues_attribution = Conduct.owns(recorded.stream) and attribution in available
    if not (continues_attribution and isinstance(facts, ConductAttributed)):
        yield from declared_dependencies(recorded, is_needed=True, in_scenarios=True)
    if continues_attribution:  # "part of the same decision on the responsible unit as event"
        yield attribution, "cùng quyết định về đơn vị chịu trách nhiệm với sự kiện số {}"


def cited_keys(recorded: AnyRecorded) -> Iterator[Need]:
    """Yield the keys that an event cites, but without which it would still exist."""
    return declared_dependencies(recorded, is_needed=False, in_scenarios=True)


def declared_dependencies(
    recorded: AnyRecorded, *, is_needed: bool, in_scenarios: bool
) -> Iterator[Need]:
    """Yield a `Need` for each applicable `rests_on` rule whose two flags equal the given ones.

    `is_needed`: the event cannot exist without the earlier one, rather than only citing it.
    `in_scenarios`: the rule holds in what-if scenarios too, and not only when events are voided.
    """
    facts = recorded.facts
    for rule, same_fields in _dependences(facts.__class__):
        # A rule applies only if the field named by `only_with` is set, and that of `unless` is not.
        applies = not rule.only_with or getattr(facts, rule.only_with)
        applies = applies and not (rule.unless and getattr(facts, rule.unless))
        if not applies or (rule.is_needed, rule.in_scenarios) != (is_needed, in_scenarios):
            continue
        expected_values = [(its_field, getattr(facts, field)) for field, its_field in same_fields]
        # The earlier event is in the streams that a field names, or else in this event's stream.
        path = rule.stream_field
        for stream in _values_at_path(facts, path) if path else [recorded.stream]:
            yield (rule.topics, stream, *expected_values), rule.why


def act_of(recorded: AnyRecorded) -> Key:
    """Return the key of the command that recorded an event."""
    return recorded.act


def _values_at_path(facts: Event, path: str) -> list[Any]:
    """Return a field's value in a list; for a path `rows.field`, that field of each nested row."""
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
    """Return a class's `rests_on` rules, each with the pairs of fields that must be equal."""

    def shared_identity(topic: str) -> SameFields:
        earlier = next(
            candidate for name, candidate in TOPICS.items() if name.startswith(f"{topic}.v")
        )
        return tuple((name, name) for name in kind.identity if name in earlier.identity)

    rules: list[tuple[Dependence, SameFields]] = []
    for rule in kind.rests_on:
        fields = rule.matching_fields  # None means the identifying fields that both classes have
        rules.append((rule, shared_identity(rule.topics[0]) if fields is None else fields))
    return rules


@cache
def _dependencies_on_topic(topic: str) -> set[tuple[tuple[str, ...], tuple[str, ...]]]:
    """Return the (topics, field names) by which other event classes depend on this topic."""
    return {
        (rule.topics, tuple(its_field for _, its_field in same_fields))
        for kind in TOPICS.values()
        for rule, same_fields in _dependences(kind)
        if topic in rule.topics
    }
