"""Read model for searching events: who did what, when, on which document, and to which points.

There is one row for each event. It holds only the columns that lists filter and sort by; the
content to display is read from the journal. It must hold no data that may have to be erased.
"""

from collections.abc import Iterable, Sequence
from datetime import timedelta
from decimal import Decimal
from operator import attrgetter
from typing import ClassVar

from ledger.aggregates.scorecard.movements import LineMovement, line_movements
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError
from ledger.projections.cited_documents import citation_columns
from ledger.projections.projection import Projection, RowBuilder, Table, season_in_path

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
"""One row per event, with these less obvious columns.

`criteria` holds criterion codes, each surrounded by spaces. `papers` holds the cited documents, one
per line, normalised by `fold_accents`; `words` is the search vector of their words and codes.

`lowered` and `raised` are the total points that criteria lost and gained; both are None unless the
event changed points. `voids` is the position of the event that it declares entered in error.

`behalf` is the organisation on whose behalf the event was recorded, and `represented` is that
organisation's role. `stands_at` is the sort position of an event that was recorded by a correction
or inserted into the past. `recorded_on` is the date of first recording, before any correction.
"""

_CLUSTER_AT = {"cluster": 1, "year": 2, "criteria": 2, "calendar-feed": 2}
"""The index of the cluster in the stream's id, for streams about one cluster."""
_criterion_of = attrgetter("criterion")
_NOTHING = Decimal("0.00")
_UTC_OFFSET = timedelta(hours=7)
"""Vietnam's offset from UTC, the same all year; it turns a UTC timestamp into the local date."""


class EventDraft(RowBuilder):
    """Builds the `event` table's rows for one stream."""

    tables: ClassVar[tuple[Table, ...]] = (EVENT,)
    append_only = True

    def __init__(self, stream: str) -> None:
        """Extract the season and the cluster from the stream id, if it names them."""
        super().__init__(stream)
        kind = self.path[0]
        self.season = season_in_path(self.path)
        self.cluster = self.path[_CLUSTER_AT[kind]] if kind in _CLUSTER_AT else None

    def fold(self, recorded: AnyRecorded) -> None:
        """Add the event's row to the searchable list of events."""
        self.fold_all((recorded,))

    def fold_all(self, events: Sequence[AnyRecorded]) -> None:
        """Add one row per event to the searchable list of events."""
        rows, season, cluster, stream = self.rows["event"], self.season, self.cluster, self.stream
        for recorded in events:
            envelope = vars(recorded)  # the attributes of a model are slow to read
            facts, position = envelope["facts"], envelope["position"]
            fields, actor = vars(facts), vars(envelope["by"])
            loss = gain = None
            if lines := line_movements(facts):
                criteria = " ".join(map(_criterion_of, lines))
                loss, gain = _lost_and_gained(lines)
            else:
                criteria = fields.get("criterion")
            papers, words = citation_columns(facts, envelope["source"])
            corrects = envelope["corrects"]
            entered_at = recorded.first_recorded_at if corrects else envelope["recorded_at"]
            rows[(position,)] = [
                season,
                cluster or fields.get("cluster"),
                stream,
                envelope["topic"],
                envelope["on"],
                (entered_at + _UTC_OFFSET).date(),
                actor["person"],
                actor["body"],
                actor["role"]._value_,
                criteria and f" {criteria} ",
                papers,
                words,
                loss,
                gain,
                facts.position if type(facts) is EnteredInError else None,
                envelope["on_behalf_of"],
                envelope["represented"] and envelope["represented"]._value_,
                recorded.stands_at if corrects else envelope["inserted_at"],
                position,
            ]


def _lost_and_gained(lines: Iterable[LineMovement]) -> tuple[Decimal | None, Decimal | None]:
    """Return the total points that criteria lost and gained, or (None, None) if none changed.

    Scoring a criterion for the first time does not count as a change.
    """
    loss = gain = _NOTHING
    for _, _, before, after, _ in lines:
        if before is None or after == before:
            continue
        if after < before:
            loss += before - after
        else:
            gain += after - before
    return (loss, gain) if loss or gain else (None, None)


LISTED_KINDS = sorted(STREAMS.keys() - {"log"})
"""All stream types except that of the transparency log, which holds no data about a season."""
EVENTS = Projection("events", (EVENT,), dict.fromkeys(LISTED_KINDS, EventDraft))


def cluster_of(event: AnyRecorded) -> str | None:
    """Return the cluster named by an event's stream id or else by its payload, or None."""
    return EventDraft(event.stream).cluster or vars(event.facts).get("cluster")
