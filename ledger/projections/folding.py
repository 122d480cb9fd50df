"""Bulk folding: worker processes fold ranges of streams into rows and write them by COPY.

A worker holds the rows of a few streams at a time, however long the journal is. The stream ids are
divided into spans with about the same number of events. A worker that has finished a span takes the
next one.
"""

import gc
import os
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from itertools import chain, pairwise
from typing import Any, NamedTuple, Self

from psycopg import Connection
from psycopg.rows import TupleRow
from psycopg.sql import SQL

from ledger.journal.checking.checked_reads import CheckedReads, Histories
from ledger.journal.event_rows import SELECT_WITH_ENTRIES
from ledger.journal.server.connecting import connect
from ledger.projections.projection import (
    Projection,
    RowBuilder,
    Rows,
    Table,
    kind_of,
    rows_in_memory,
)
from ledger.projections.row_text import CSV, as_csv, can_encode
from ledger.projections.tables import SHADOW, TableSet

FLUSH_ROWS = 12_000
"""How many rows of a table one COPY writes."""
FETCH_SIZE = 400
"""How many events are fetched at a time: few enough to fit in the CPU cache."""
SAMPLE_SIZE = 1_000
"""How many events are sampled to divide the streams into spans."""


class StreamSpan(NamedTuple):
    """A range of stream ids, the first excluded, the last included."""

    after: str
    last: str


EVERYTHING = StreamSpan("", "\U0010ffff")
"""The span that covers every stream id."""


def split_into_spans(
    connection: Connection[TupleRow], upto: int, max_spans: int
) -> tuple[StreamSpan, ...]:
    """Partition all stream ids into at most `max_spans` ranges with similar numbers of events.

    The boundaries come from a sample of the events up to position `upto`.
    """
    rows = connection.execute(
        "select originator_id from ledger.events where notification_id = any(%s) order by 1",
        (list(_sample(upto)),),
    ).fetchall()
    inner = [rows[len(rows) * n // max_spans][0] for n in range(1, max_spans)] if rows else []
    bounds = [EVERYTHING.after, *inner, EVERYTHING.last]
    return tuple(StreamSpan(after, last) for after, last in pairwise(bounds) if after != last)


def estimate_event_count(connection: Connection[TupleRow], upto: int, kinds: Sequence[str]) -> int:
    """Estimate by sampling how many events up to position `upto` are in streams of these kinds.

    An exact count would take a twentieth as long as folding them.
    """
    sample = _sample(upto)
    row = connection.execute(
        "select count(*) from ledger.events where notification_id = any(%s)"
        " and split_part(originator_id, '/', 1) = any(%s)",
        (list(sample), list(kinds)),
    ).fetchone()
    return row[0] * sample.step if row else 0


def _sample(upto: int) -> range:
    """Return about `SAMPLE_SIZE` evenly spaced positions up to `upto`, or all if there are few."""
    step = max(upto // SAMPLE_SIZE, 1)
    return range(step, upto + 1, step)


class SpanQueue:
    """A work queue of at most 256 stream ranges, shared by forked processes.

    A pipe holds one byte for each unclaimed range. A worker whose parent has exited claims no more.
    """

    def __init__(self, spans: Sequence[StreamSpan]) -> None:
        """Put all the stream ranges in the queue."""
        self._spans = spans
        self._made_by = os.getpid()
        self._waiting, write_end = os.pipe()
        os.write(write_end, bytes(range(len(spans))))
        os.close(write_end)

    def __iter__(self) -> Iterator[StreamSpan]:
        """Claim and yield stream ranges until the shared queue is empty."""
        while self._made_by in {os.getpid(), os.getppid()} and (byte := os.read(self._waiting, 1)):
            yield self._spans[byte[0]]

    def __enter__(self) -> Self:
        """Return the queue itself."""
        return self

    def __exit__(self, *_: object) -> None:
        """Close the pipe that holds this work queue's unclaimed stream ranges."""
        os.close(self._waiting)


class CopyBuffers:
    """Buffers read-model rows and writes them to their tables in batches, using COPY."""

    def __init__(
        self,
        connection: Connection[TupleRow],
        tables: Sequence[Table],
        place: TableSet,
    ) -> None:
        """Create a buffer for each table. `place` selects the live or the shadow tables."""
        self._copies = {table.name: _CopyBuffer(connection, table, place) for table in tables}

    def add(self, table: Table, rows: Rows) -> None:
        """Buffer one stream's rows for a table, and write the buffer if it is full."""
        if rows:
            self._copies[table.name].add([[*key, *row] for key, row in rows.items()])

    def close(self) -> None:
        """Write all rows that are still buffered."""
        for copy in self._copies.values():
            copy.flush()


class _CopyBuffer:
    """One table's COPY buffer. Rows are held as text, so that their events can be freed."""

    def __init__(self, connection: Connection[TupleRow], table: Table, place: TableSet) -> None:
        self._connection = connection
        self._csv = all(can_encode(kind) for _, kind in table.columns)
        options = SQL(CSV if self._csv else "")
        self._statement = SQL("copy {} from stdin {}").format(place.of(table), options)
        self._waiting: list[Any] = []
        self._rows = 0

    def add(self, rows: Sequence[Sequence[object]]) -> None:
        self._waiting += [as_csv(rows)] if self._csv else rows
        self._rows += len(rows)
        if self._rows >= FLUSH_ROWS:
            self.flush()

    def flush(self) -> None:
        if not self._rows:
            return
        with self._connection.cursor().copy(self._statement) as copy:
            if self._csv:
                copy.write(b"".join(self._waiting))
            else:
                for row in self._waiting:
                    copy.write_row(row)
        self._waiting, self._rows = [], 0


ReadHistories = Callable[[Connection[Any], Iterable[TupleRow]], Histories]
"""Turns rows into the histories of their streams, as `CheckedReads.histories` does."""


def histories_in_span(
    connection: Connection[TupleRow],
    kinds: Sequence[str],
    upto: int,
    span: StreamSpan,
    read_histories: ReadHistories | None = None,
) -> Histories:
    """Yield (stream id, events up to position `upto`) for each stream of these kinds in `span`.

    Events are fetched in batches by a server-side cursor, so the connection must be in a
    transaction.
    """
    connection.execute("set local enable_sort = off; set local jit = off")
    with connection.cursor(name="streams", binary=True) as cursor:
        cursor.execute(
            SELECT_WITH_ENTRIES + "where originator_id > %s and originator_id <= %s"
            " and notification_id <= %s and split_part(originator_id, '/', 1) = any(%s)"
            " order by originator_id, originator_version",
            (*span, upto, list(kinds)),
        )
        rows = chain.from_iterable(iter(partial(cursor.fetchmany, FETCH_SIZE), []))
        yield from (read_histories or CheckedReads().histories)(connection, rows)


def fold_spans(
    reading: Connection[TupleRow],
    copies: CopyBuffers,
    projections: Sequence[Projection],
    upto: int,
    spans: Iterable[StreamSpan],
    on_progress: Callable[[int], None],
    read_histories: ReadHistories | None = None,
) -> None:
    """Run the projections over the streams in `spans`, and write the rows through `copies`.

    Events after position `upto` are ignored. `on_progress` receives the number of events folded
    since its last call.
    """
    drafts: dict[str, list[type[RowBuilder]]] = defaultdict(list)
    for projection in projections:
        for kind, draft in projection.drafts.items():
            drafts[kind].append(draft)
    unreported_count = 0
    with _collector_off():
        for span in spans:
            for stream, history in histories_in_span(
                reading, list(drafts), upto, span, read_histories
            ):
                for kind_of_draft in drafts[kind_of(stream)]:
                    rows = rows_in_memory(kind_of_draft, stream, history)
                    for table in kind_of_draft.tables:
                        copies.add(table, rows[table.name])
                unreported_count += len(history)
                if unreported_count >= FETCH_SIZE:
                    on_progress(unreported_count)
                    unreported_count = 0
    copies.close()
    on_progress(unreported_count)


def fold_into_shadows(
    conninfo: str,
    projections: Sequence[Projection],
    upto: int,
    spans: Iterable[StreamSpan],
    on_progress: Callable[[int], None],
    read_histories: ReadHistories | None = None,
) -> None:
    """Project the streams in `spans` into a rebuild's shadow tables, using two new connections."""
    with (
        connect(conninfo) as reading,
        connect(conninfo, autocommit=True) as writing,
    ):
        # These rows matter only after the swap, whose commit makes earlier writes durable too.
        writing.execute("set synchronous_commit = off")
        tables = [t for p in projections for t in p.tables]
        copies = CopyBuffers(writing, tables, SHADOW)
        fold_spans(reading, copies, projections, upto, spans, on_progress, read_histories)


@contextmanager
def _collector_off() -> Iterator[None]:
    """Pause the garbage collector: a fold makes millions of values without reference cycles."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
