"""Declarations of the values that an event sets, and that a later event can overwrite.

Events can be recorded out of date order, so an older decision could overwrite a newer one. To
detect this, `ledger.projections.inversions` compares the dates of events in a stream that set the
same value. Each event class declares what it sets:

    class AwardDecided(Event, …):
        sets = (Sets("decision", of="level", to="outcome"),)

An event sets nothing if it only adds to a list, can happen only once, or has its own period of
validity, like a membership.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

SettingKey = tuple[object, ...]
"""The key of a value that is set: its name, then the codes that identify the instance."""


class Sets(NamedTuple):
    """Declares one value that an event sets. Lists of field names are separated by spaces."""

    name: str
    of: str = ""
    """The fields that identify which instance is set, such as the criterion."""
    to: str = ""
    """The fields that hold the new value. If all of them are None, the event sets nothing.

    If no fields are listed, the value is the event's topic.
    """
    rows: str = ""
    """For an event that sets several values, the list field whose rows have `of` and `to`."""
    is_dated_by_document: bool = True
    """Whether the cited document's date is the event's date. False if it may be an old document."""
    adds: bool = False
    """Whether the event changes the value by an amount. Two such events may come in any order."""
    changes_scorecard: bool = False
    """Whether the event changes a scorecard.

    Such an event is accepted out of date order, because it may be a further deduction.
    """
    cancelled_by: str = ""
    """The topic of an event that cancels this setting, if it has the same `identity`."""

    def values(self, facts: Any) -> Iterator[tuple[SettingKey, object]]:  # noqa: ANN401 — its event
        """Yield (key, new value) for each value that the event `facts` sets by this declaration."""
        for row in getattr(facts, self.rows) if self.rows else (facts,):
            value = tuple(getattr(row, name) for name in self.to.split()) or (facts.topic,)
            if any(part is not None for part in value):
                yield (self.name, *(getattr(row, name) for name in self.of.split())), value
