"""Objections (phản đối): a body contests an entry made for it, or an override that concerns it.

    EntryObjected*

An objection changes nothing by itself, and stays when the entry is declared an error. Only the body
can take it back. Stream: `objection/<body>`.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Self

from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called, Link
from ledger.kernel.refusals import Faults
from ledger.kernel.values import Position


class EntryObjected(Event, topic="objection.raised.v1", called="phản đối việc đã ghi"):
    """The body objected to an entry for it, or to an override; `entry` is its first such event."""

    identity = ("entry",)
    sets = ()
    rests_on = ()
    nature = "DEED"

    entry: Annotated[Position, Called("Việc bị phản đối"), Link("phản đối sự kiện số {}")]
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return f"Phản đối việc đã ghi tại sự kiện số {self.entry}"


@dataclass(frozen=True, kw_only=True)
class Objections(State, kind="objection", key=("body",), called="việc bị {0} phản đối"):
    """The entries to which a body has objected."""

    entries: frozenset[int] = frozenset()

    def object_to(self, entry: int, *, reason: str | None) -> EntryObjected:
        """Record an objection, once for each entry."""
        faults = Faults()
        faults.check(entry not in self.entries, "đã phản đối việc này", field="entry")
        faults.reason(reason, "phản đối")
        faults.refuse()
        return EntryObjected(entry=entry, reason=reason)

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the objections after one more."""
        return replace(self, entries=self.entries | {recorded.facts.entry})


def is_objected_with(event: AnyRecorded, entry: AnyRecorded, body: str) -> bool:
    """Tell whether a body's objection to an entry is also one to an event.

    It is to the whole act, except what that act entered for other bodies.
    """
    return event.act == entry.act and (entry.entered_for != body or event.entered_for == body)
