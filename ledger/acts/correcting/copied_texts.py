"""Find the events that hold copies of an erasable text, so that an erasure covers them too.

Free text, such as a reason, can be erased by law. One text can be in several events: a
command writes it to several streams, a correction replays the event, or a later command
repeats it (an exemption is carried into new criteria, a conduct case to another unit).
"""

from collections.abc import Iterator, Sequence
from functools import cache

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.criteria import CriterionMarkedNotApplicable
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.ledger import Ledger
from ledger.questions.inspecting.corrections import copies_from


def with_copies(ledger: Ledger, positions: Sequence[int]) -> list[AnyRecorded]:
    """Return the events at `positions` and, transitively, all that hold copies of their texts."""
    # For each event that a correction recorded: its position and those of its earlier versions.
    version_sets = [
        {event.position, *event.corrects.replaced}
        for event in copies_from(ledger, 1)
        if event.corrects
    ]
    events = dict[int, AnyRecorded]()
    new = ledger.journal.events_at(positions)
    while new:
        events |= {event.position: event for event in new}
        pairs = [*_with_related_events(ledger, new)]
        for event_versions in version_sets:
            pairs += (
                (event, ledger.journal.events_at([*event_versions]))
                for event in new
                if event.position in event_versions
            )
        copies = {
            other.position: other
            for event, others in pairs
            for other in others
            if other.position not in events and _texts(event) & _texts(other)
        }
        new = [*copies.values()]
    return [*events.values()]


def missed_copy_warnings(ledger: Ledger, going: Sequence[int] = ()) -> Iterator[str]:
    """Yield Vietnamese warnings about events that may still hold a copy of an erased text.

    This concerns erasure orders that did not cover copies. The erased text cannot be compared
    any more, so a person must read the events. Those at `going` are about to be erased, and
    are left out.
    """
    registers = ledger.journal.below(ErasureRegister.stream_prefix())
    orders = (event.facts for history in registers.values() for event in history)
    erased_events = ledger.journal.events_at(
        [position for order in orders if not order.with_copies for position in order.positions]
    )
    for event, others in _with_related_events(ledger, erased_events):
        if positions := ", ".join(
            str(other.position) for other in others if _texts(other) and other.position not in going
        ):
            yield (
                f"lời đã xóa ở sự kiện số {event.position} có thể còn ở sự kiện số {positions}; "
                "hãy đọc lại, nếu còn thì ra thêm lệnh xóa"
            )


def _with_related_events(
    ledger: Ledger, events: Sequence[AnyRecorded]
) -> Iterator[tuple[AnyRecorded, list[AnyRecorded]]]:
    """Yield each event with those that may share its text: of its entry, or its repetitions."""
    journal = ledger.journal
    event_by_act = {event.act: event for event in events}
    acts = {act: journal.with_its_act(event) for act, event in event_by_act.items()}
    below = cache(
        lambda prefix: [event for history in journal.below(prefix).values() for event in history]
    )
    for event in events:
        others = [other for other in acts[event.act] if _entry_key(other) == _entry_key(event)]
        if Conduct.owns(event.stream) or type(event.facts) is CriterionMarkedNotApplicable:
            near = below(event.stream.rpartition("/")[0] + "/")
            others += journal.events_at(
                [
                    other.position
                    for other in near
                    if _repetition_key(other) == _repetition_key(event)
                ]
            )
        by_position = {
            other.position: other for other in others if not NameRegister.owns(other.stream)
        }
        yield event, [*by_position.values()]


def _entry_key(event: AnyRecorded) -> object:
    """Return a key that splits a transaction into entries, which people typed in separately.

    Each self-score is an entry, and so is each earlier command that a correction replayed.
    An erasure looks for copies of a text among the events of the same entry.
    """
    if type(event.facts) is SelfScoreSubmitted:
        return event.stream
    return (
        event.corrects.act_from
        if event.corrects and type(event.facts) is not EnteredInError
        else None
    )


def _repetition_key(event: AnyRecorded) -> object:
    """Return a key that an event shares with its copies in other streams.

    An exemption is copied into new criteria, and a conduct case to another unit.
    """
    if type(event.facts) is CriterionMarkedNotApplicable:
        return event.facts.unit, event.facts.document
    return event.topic, {
        name: value for name, value in event.facts if name not in event.facts.erasable
    }


def _texts(recorded: AnyRecorded) -> set[object]:
    """Return the values of an event's erasable fields."""
    values = (getattr(recorded.facts, name) for name in recorded.facts.erasable)
    return {
        text
        for field in values
        if field
        for text in (field if isinstance(field, tuple) else (field,))
    }
