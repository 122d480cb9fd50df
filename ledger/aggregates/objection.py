"""Objections (phản đối): how an organisation contests what somebody else recorded.

    EntryObjected*

An organisation can object to an event entered on its behalf, or to an override that affects it. An
objection changes nothing by itself, and remains if the contested event is voided. Only the
organisation can withdraw it. Stream: `objection/<body>`.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Self

from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called, Link
from ledger.kernel.refusals import Faults
from ledger.kernel.values import Position


class EntryObjected(Event, topic="objection.raised.v1", called="phản đối việc đã ghi"):
    """An organisation objected to an entry made on its behalf, or to an override.

    `entry` is the position of the first contested event.
    """

    identity = ("entry",)
    sets = ()
    rests_on = ()
    nature = "DEED"

    entry: Annotated[Position, Called("Việc bị phản đối"), Link("phản đối sự kiện số {}")]
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Phản đối việc đã ghi tại sự kiện số {self.entry}"


@dataclass(frozen=True, kw_only=True)
class Objections(State, kind="objection", key=("body",), called="việc bị {0} phản đối"):
    """The positions of the events to which an organisation has objected."""

    entries: frozenset[int] = frozenset()

    def object_to(self, entry: int, *, reason: str | None) -> EntryObjected:
        """Record the organisation's objection to the event at position `entry`.

        Raises Refused if it has already objected to that event, or if the reason is missing.
        """
        faults = Faults()
        faults.check(entry not in self.entries, "đã phản đối việc này", field="entry")
        faults.require_reason(reason, "phản đối")
        faults.refuse()
        return EntryObjected(entry=entry, reason=reason)

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        return replace(self, entries=self.entries | {recorded.facts.entry})


def is_covered_by_objection(event: AnyRecorded, entry: AnyRecorded, body: str) -> bool:
    """Return whether the objection of the organisation `body` to `entry` also covers `event`.

    An objection covers every event of the same command. But if `entry` was entered on behalf of
    `body`, it covers only the events entered on its behalf, not those for other organisations.
    """
    return event.act == entry.act and (entry.entered_for != body or event.entered_for == body)
