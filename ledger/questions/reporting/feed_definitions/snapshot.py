"""The journal on a feed's own connection, so that a feed can ask what the pages ask.

A feed holds one connection while it reads. If it took a second, many readers could empty the pool
and wait for each other.
"""

from collections.abc import Sequence
from typing import Any, cast

from psycopg import Connection

from ledger.journal.journal import Cut, Journal
from ledger.journal.mapper import decode
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.past import Stood


def reckoning_on(ledger: Ledger, connection: Connection[Any], among: Stood) -> Reckoning:
    """Return the events up to a feed's point in time, always without their erasable parts."""
    cut = Cut(among.params["head"], among.params["valid_on"])
    return Reckoning(cast("Journal", _Snapshot(connection, cut.position)), ledger.regulations, cut)


class _Snapshot:
    """The methods of `Journal` that a reckoning calls."""

    def __init__(self, connection: Connection[Any], head: int) -> None:
        self._connection, self._head = connection, head

    def streams(self, prefix: str, _until: Cut) -> tuple[str, ...]:
        query = """select originator_id from ledger.events where originator_version = 1
          and originator_id >= %s and originator_id < %s and notification_id <= %s order by 1"""
        rows = self._connection.execute(query, (prefix, f"{prefix[:-1]}0", self._head))
        return tuple(stream for (stream,) in rows)

    def histories(
        self, streams: Sequence[str], _until: Cut, **_: bool
    ) -> dict[str, tuple[AnyRecorded, ...]]:
        histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in streams}
        for recorded in self._events("originator_id", streams):
            histories[recorded.stream].append(recorded)
        return {stream: tuple(history) for stream, history in histories.items()}

    def chosen(self, positions: Sequence[int]) -> list[AnyRecorded]:
        return self._events("notification_id", positions)

    def with_its_act(self, recorded: AnyRecorded) -> list[AnyRecorded]:
        together = self._events("recorded_at", [recorded.recorded_at])
        return [other for other in together if other.act == recorded.act]

    def _events(self, column: str, values: Sequence[object]) -> list[AnyRecorded]:
        query = f"""select topic, state from ledger.events
          where {column} = any(%s) and notification_id <= %s order by notification_id"""  # noqa: S608 — our own text
        rows = self._connection.execute(query, ([*values], self._head), binary=True, prepare=False)
        return [decode(topic, state) for topic, state in rows]
