"""Read the journal on a feed's own connection, so that feeds can reuse the pages' queries.

Those queries take a `Reckoning`: the events up to a point in time, with cached results. A
feed holds one connection while it reads. If its reckoning took a second, many readers could
empty the pool and wait for each other.
"""

from collections.abc import Sequence
from typing import Any, cast

from psycopg import Connection

from ledger.journal.checking.checked_reads import CheckedReads, adjacent_positions
from ledger.journal.event_rows import SELECT_EVENTS
from ledger.journal.journal import Cut, Journal
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot


def reckoning_on(ledger: Ledger, connection: Connection[Any], source: TableSnapshot) -> Reckoning:
    """Return the events up to a feed's point in time, always without their erasable parts."""
    cut = Cut(source.params["head"], source.params["valid_on"])
    snapshot = _Snapshot(connection, ledger.checked, cut.position)
    return Reckoning(cast("Journal", snapshot), ledger.regulations, cut)


class _Snapshot:
    """The methods of `Journal` that a reckoning calls."""

    def __init__(self, connection: Connection[Any], checked_reads: CheckedReads, head: int) -> None:
        self._connection, self._checked, self._head = connection, checked_reads, head

    def streams(self, prefix: str, _until: Cut) -> tuple[str, ...]:
        return self._checked.stream_ids(self._connection, prefix, self._head)

    def histories(
        self, streams: Sequence[str], _until: Cut, **_: bool
    ) -> dict[str, tuple[AnyRecorded, ...]]:
        histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in streams}
        events = self._events("originator_id", streams)
        self._checked.expect_complete(self._connection, events, streams)
        for recorded in events:
            histories[recorded.stream].append(recorded)
        return {stream: tuple(history) for stream, history in histories.items()}

    def events_at(self, positions: Sequence[int]) -> list[AnyRecorded]:
        events = self._events("notification_id", positions)
        missing = {*positions} - {event.position for event in events}
        self._checked.expect_present(self._connection, missing)
        return events

    def with_its_act(self, recorded: AnyRecorded) -> list[AnyRecorded]:
        """Return all events of the command that recorded an event; check for gaps beside them."""
        together = self._events("recorded_at", [recorded.recorded_at])
        act = [other for other in together if other.act == recorded.act]
        self._checked.expect_present(self._connection, adjacent_positions(act))
        return act

    def _events(self, column: str, values: Sequence[object]) -> list[AnyRecorded]:
        query = (
            f"{SELECT_EVENTS}where {column} = any(%s) and notification_id <= %s "
            f"order by notification_id"
        )
        rows = self._connection.execute(query, ([*values], self._head), binary=True, prepare=False)
        return self._checked.events(self._connection, rows.fetchall())
