"""Read model of the list of events: who did what, when, on which document, and which points moved.

There is one row for each event. It holds what lists are filtered and sorted by; what a list shows
is read from the journal. Nothing here may have to be erased.
"""

from collections.abc import Iterable, Sequence
from datetime import timedelta
from decimal import Decimal
from operator import attrgetter
from typing import ClassVar

from ledger.aggregates.scorecard.movements import LineMovement, lines_set
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError
from ledger.projections.papers import cited
from ledger.projections.projection import Projection, RowBuilder, Table

EVENT = Table(
    "event",
    (
        ("at_position", "int8"),
        ("season", "text"),
        ("cluster", "text"),
        ("stream", "text"),
        ("topic", "text"),
        ("on_day", "date"),
        ("recorded_on", "date"),
        ("person", "text"),
        ("body", "text"),
        ("role", "text"),
        ("criteria", "text"),
        ("papers", "text"),
        ("words", "tsvector"),
        ("lowered", "numeric(9,2)"),
        ("raised", "numeric(9,2)"),
        ("voids", "int8"),
        ("behalf", "text"),
        ("represented", "text"),
        ("stands_at", "int8"),
        ("position", "int8"),
    ),
    key=1,
    indexes=("voids", "words", "behalf", "stands_at"),
)
"""`criteria` are the codes between blanks. `papers` are the documents as `fold_marks` gives them,
each on a line, and `words` the words of all of them, with their codes. `lowered` and `raised` are
the sums of the points that its lines lost and gained; both are None unless the event changed a
figure. `voids` is what it declares entered in error. `behalf` is the body for which it was
recorded, and `represented` that body's role. `stands_at` is set if a correction recorded it, or if
it was inserted. `recorded_on` is the day of a step's first entry."""

_SEASONED = 3
"""Streams with a season have three parts or more, kind, season, code; but for its own."""
_OF_A_SEASON = frozenset({"season", "guidance", "paper"})
_CLUSTER_AT = {"cluster": 1, "year": 2, "criteria": 2, "calendar-feed": 2}
"""The index of the cluster in the stream's id, for streams about one cluster."""
_criterion_of = attrgetter("criterion")
_NOTHING = Decimal("0.00")
_AHEAD = timedelta(hours=7)
"""Vietnam's clocks are so far ahead of the recorded instants, which are in UTC, all year round."""


class EventDraft(RowBuilder):
    """The rows of the events of one stream."""

    tables: ClassVar[tuple[Table, ...]] = (EVENT,)
    append_only = True

    def __init__(self, stream: str) -> None:
        """Know whose stream it is."""
        super().__init__(stream)
        kind = self.path[0]
        seasoned = len(self.path) >= _SEASONED or kind in _OF_A_SEASON
        self.season = self.path[1] if seasoned else ""
        self.cluster = self.path[_CLUSTER_AT[kind]] if kind in _CLUSTER_AT else None

    def fold(self, recorded: AnyRecorded) -> None:
        """Add the event's row."""
        self.fold_all((recorded,))

    def fold_all(self, events: Sequence[AnyRecorded]) -> None:
        """Add a row for each event."""
        rows, season, cluster, stream = self.rows["event"], self.season, self.cluster, self.stream
        for recorded in events:
            envelope = vars(recorded)  # the attributes of a model are slow to read
            facts, position = envelope["facts"], envelope["position"]
            fields, by = vars(facts), vars(envelope["by"])
            lost = gained = None
            if lines := lines_set(facts):
                criteria = " ".join(map(_criterion_of, lines))
                lost, gained = _lost_and_gained(lines)
            else:
                criteria = fields.get("criterion")
            papers, words = cited(facts, envelope["source"])
            corrects = envelope["corrects"]
            entered = recorded.first_recorded_at if corrects else envelope["recorded_at"]
            rows[(position,)] = [
                season,
                cluster or fields.get("cluster"),
                stream,
                envelope["topic"],
                envelope["on"],
                (entered + _AHEAD).date(),
                by["person"],
                by["body"],
                by["role"]._value_,
                criteria and f" {criteria} ",
                papers,
                words,
                lost,
                gained,
                facts.position if type(facts) is EnteredInError else None,
                envelope["on_behalf_of"],
                envelope["represented"] and envelope["represented"]._value_,
                recorded.stands_at if corrects else envelope["inserted_at"],
                position,
            ]


def _lost_and_gained(lines: Iterable[LineMovement]) -> tuple[Decimal | None, Decimal | None]:
    """Return the points that lines lost and gained; None and None if no figure changed."""
    lost = gained = _NOTHING
    for _, _, before, after, _ in lines:
        if before is None or after == before:
            continue
        if after < before:
            lost += before - after
        else:
            gained += after - before
    return (lost, gained) if lost or gained else (None, None)


LISTED_KINDS = sorted(STREAMS.keys() - {"log"})
"""All kinds of streams but the transparency log's own, which says nothing of a season."""
EVENTS = Projection("events", (EVENT,), dict.fromkeys(LISTED_KINDS, EventDraft))


def cluster_of(event: AnyRecorded) -> str | None:
    """Return the cluster that an event's row names."""
    return EventDraft(event.stream).cluster or vars(event.facts).get("cluster")
