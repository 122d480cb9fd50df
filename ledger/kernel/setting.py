"""How an event's class says what it sets: a value in its stream that another event can replace.

    class AwardDecided(Event, …):
        sets = (Sets("decision", of="level", to="outcome"),)

An event sets nothing if it only adds to a list, can happen only once, or has its own period, like a
membership. `ledger.projections.inversions` compares the days of events that set the same thing.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

Thing = tuple[object, ...]
"""The name of what is set, and the codes that say which one."""


class Sets(NamedTuple):
    """One thing that an event sets. Fields are named with spaces between them."""

    name: str
    of: str = ""
    """The fields that say which one."""
    to: str = ""
    """The fields with the value. If all are None it sets nothing; without any, its topic is it."""
    rows: str = ""
    """The field whose rows have those fields, if it sets several."""
    by_paper: bool = True
    """Whether its document's date says when it happened; not so if an old one may be cited."""
    adds: bool = False
    """Whether it changes the value by an amount. Two such events may come in any order."""
    is_line: bool = False
    """Whether it changes a card. Entered out of order it may be a further cut, so it is taken."""
    until: str = ""
    """The topic of the event with the same `identity` after which it has set nothing."""

    def values(self, facts: Any) -> Iterator[tuple[Thing, object]]:  # noqa: ANN401 — its event
        """Yield each thing with its value."""
        for row in getattr(facts, self.rows) if self.rows else (facts,):
            value = tuple(getattr(row, name) for name in self.to.split()) or (facts.topic,)
            if any(part is not None for part in value):
                yield (self.name, *(getattr(row, name) for name in self.of.split())), value
