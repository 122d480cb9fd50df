"""Rebuilds the read models in shadow tables, which then replace the live ones.

Several processes fold ranges of streams in parallel. Readers see the old tables until the swap
commits. Writers wait only during the swap, which first applies the few events that were recorded
during the rebuild.

The swap is a rename, which PostgreSQL shows even to transactions that began earlier. Whoever reads
several read models in one snapshot therefore takes the shared `ledger.reading_lock` first.

Grants and views of other users move to the new tables. That is impossible for a materialised view,
for a view that the owner may not alter, and when a column that it uses is gone or has another type.
Those are reported before the rebuild begins.
"""

import multiprocessing
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial

import psycopg
from psycopg import Connection, Cursor
from psycopg.rows import TupleRow
from psycopg.sql import SQL, Identifier

from ledger.journal.checking.checked_reads import CheckedReads, Damaged
from ledger.journal.checking.damage_scan import damaged_events, in_one_message
from ledger.journal.event_rows import SELECT_WITH_ENTRIES, last_position
from ledger.journal.server.connecting import connect
from ledger.kernel.bilingual import both, extend_message
from ledger.projections.folding import (
    SpanQueue,
    estimate_event_count,
    fold_into_shadows,
    split_into_spans,
)
from ledger.projections.projection import Projection, Table
from ledger.projections.tables import (
    SHADOW,
    all_tables,
    analyze,
    create,
    grant_statements,
    guard_dependent_views,
    index,
    set_aside,
)
from ledger.projections.writing import ReadModelsInStep, RowChanges

MIN_EVENTS_FOR_WORKERS = 4_000
"""Below this number of events, starting a second process costs more than it saves."""
SPANS_PER_WORKER = 32
MAX_SWAP_BACKLOG = 200
"""The most events left for the swap to apply. A larger backlog is applied before locking."""
TURN_MILLISECONDS = 200
PAUSE_SECONDS = 0.5
"""The swap waits `TURN_MILLISECONDS` for its lock, then pauses this long to let others read."""
_LOCK = 7_271_900_002  # the advisory lock that allows one rebuild at a time
_INDEXING = {
    # The swap's commit makes all earlier writes durable.
    "synchronous_commit": "off",
    # Tables are indexed in parallel, which already keeps the CPUs busy.
    "max_parallel_maintenance_workers": "0",
    # Rough statistics suffice until the server analyses the newly filled tables itself.
    "default_statistics_target": "10",
}


Report = Callable[[int, int], None]
"""Takes how many events are done, and their estimated total."""


@dataclass
class Rebuild:
    """A rebuild of read models, which connects as the database owner."""

    conninfo: str
    projections: Sequence[Projection]
    workers: int = 2
    checked: CheckedReads = field(default_factory=CheckedReads)
    without_damaged: bool = False
    """Skip all damaged streams. By default only those whose loss was accepted are skipped."""

    def run(self, report: Report = lambda *_: None) -> int:
        """Rebuild the read models, swap them in, and return the journal position they reflect.

        On either of these errors the live tables are unchanged.

        Raises:
            Damaged: Stored events are damaged. The message names all affected streams.
            ViewsInTheWay: Someone's SQL views cannot be moved to the new tables.
        """
        try:
            return self._run(report)
        except Damaged, RuntimeError:  # a failed worker surfaces only as RuntimeError
            with connect(self.conninfo) as owner:
                damages = damaged_events(self.checked, owner)
            if not (damages := [*filter(self._is_fatal, damages)]):
                raise
            preamble = both("chưa dựng lại được bảng đọc, vì ", "The read models were not rebuilt.")
            raise Damaged(extend_message(in_one_message(damages), before=preamble)) from None

    def _is_fatal(self, damage: Damaged) -> bool:
        return not (self.without_damaged or damage.subject in self.checked.verdicts.read().losses)

    def _on_damage(self, damage: Damaged) -> None:
        if self._is_fatal(damage):
            raise damage

    def _run(self, report: Report) -> int:
        tables = all_tables(self.projections)
        with connect(self.conninfo, autocommit=True) as owner, guard_dependent_views(owner, tables):
            owner.execute("select pg_advisory_lock(%s)", (_LOCK,))
            upto = last_position(owner)
            self.checked.expect_no_gaps(owner, on_damage=self._on_damage)
            with owner.transaction():
                for table in tables:
                    owner.execute(SQL("drop table if exists {}").format(SHADOW.of(table)))
                    for statement in create(table, place=SHADOW):
                        owner.execute(statement)
            self._fold(owner, upto, report)
            waiting = iter(_largest_first(owner, tables))
            with ThreadPoolExecutor(self.workers) as threads:
                list(threads.map(self._index, [waiting] * self.workers))
            while (behind := last_position(owner)) - upto > MAX_SWAP_BACKLOG:
                with owner.transaction():
                    self._catch_up(owner.cursor(), upto, behind)
                upto = behind
            return self._swap(owner, upto)

    def _fold(self, owner: Connection[TupleRow], upto: int, report: Report) -> None:
        kinds = sorted({kind for p in self.projections for kind in p.drafts})
        estimate = estimate_event_count(owner, upto, kinds)
        own_count = 0
        helpers = self.workers - 1 if estimate > MIN_EVENTS_FOR_WORKERS else 0
        span_count = self.workers * SPANS_PER_WORKER if helpers else 1
        with SpanQueue(split_into_spans(owner, upto, span_count)) as spans, ExitStack() as stack:

            def work(on_progress: Callable[[int], None]) -> None:
                read_histories = partial(self.checked.histories, on_damage=self._on_damage)
                fold_into_shadows(
                    self.conninfo, self.projections, upto, spans, on_progress, read_histories
                )

            others = [stack.enter_context(forked_worker(work)) for _ in range(helpers)]

            def report_progress(events: int) -> None:
                nonlocal own_count
                own_count += events
                progress = own_count + sum(other.folded_count for other in others)
                report(progress, max(estimate, progress))

            work(report_progress)
        total = own_count + sum(other.folded_count for other in others)
        report(total, total)

    def _index(self, waiting: Iterator[Table]) -> None:
        """Create keys, indexes and statistics for each shadow table from the shared iterator."""
        with connect(self.conninfo, autocommit=True, session=_INDEXING) as owner:
            for table in waiting:
                for statement in index(table, place=SHADOW):
                    owner.execute(statement)
                owner.execute(analyze(table, place=SHADOW))

    def _catch_up(self, cursor: Cursor[TupleRow], upto: int, head: int) -> None:
        """Apply the events after position `upto`, through `head`, to the shadow tables."""
        connection = cursor.connection
        self.checked.expect_no_gaps(connection, upto + 1, head, self._on_damage)
        rows = cursor.execute(
            SELECT_WITH_ENTRIES + "where notification_id <= %s and originator_id in"  # noqa: S608 — our own text
            " (select originator_id from ledger.events where notification_id > %s)"
            " order by originator_id, originator_version",
            (head, upto),
        ).fetchall()
        step = ReadModelsInStep(self.projections)
        difference = RowChanges()
        for stream, history in self.checked.histories(connection, rows, self._on_damage):
            before = [event for event in history if event.position <= upto]
            fresh = history[len(before) :]
            step.compare(stream, before, fresh, difference)
        difference.write(cursor, place=SHADOW)

    def _swap(self, owner: Connection[TupleRow], upto: int) -> int:
        """Replace the live tables with the shadow tables, and return the position they reflect.

        Events after `upto` are applied first, under the journal's append lock. Waiting for a slow
        reader uses short lock timeouts and retries, so other readers can proceed in between.
        Writers wait only for the swap itself.
        """
        while True:
            try:
                with owner.transaction(), owner.cursor() as cursor:
                    cursor.execute(f"set local lock_timeout = '{TURN_MILLISECONDS}ms'")
                    cursor.execute("lock table ledger.reading_lock in access exclusive mode")
                    cursor.execute("set local lock_timeout = '2s'")
                    cursor.execute("select position from ledger.head for update")
                    row = cursor.fetchone()
                    head = int(row[0]) if row else 0
                    self._catch_up(cursor, upto, head)
                    tables = all_tables(self.projections)
                    cursor.execute(grant_statements(owner, tables, SHADOW))
                    with set_aside(owner, tables):
                        for table in tables:
                            cursor.execute(
                                SQL("alter table {} rename to {}").format(
                                    SHADOW.of(table), Identifier(table.name)
                                )
                            )
            except psycopg.errors.LockNotAvailable, psycopg.errors.DeadlockDetected:
                time.sleep(PAUSE_SECONDS)
            else:
                return head


def _largest_first(owner: Connection[TupleRow], tables: Sequence[Table]) -> list[Table]:
    """Sort tables by their shadow table's size, largest first, to balance parallel indexing."""
    names = [SHADOW.of(table).as_string() for table in tables]
    rows = owner.execute("select pg_relation_size(t::regclass) from unnest(%s::text[]) t", (names,))
    sizes = {table: size for table, (size,) in zip(tables, rows, strict=True)}
    return sorted(tables, key=sizes.__getitem__, reverse=True)


class RebuildWorker:
    """A worker process of a rebuild, with a shared counter of the events that it has folded."""

    def __init__(self, work: Callable[[Callable[[int], None]], None]) -> None:
        """Fork a process that runs `work`, passing it a callback to report progress.

        The child keeps this process's connections open without using them. So if a rebuild is
        killed, its lock is held until its workers exit too, and none can write into the tables of
        the next rebuild.
        """
        context = multiprocessing.get_context("fork")
        self._folded = context.RawValue("q", 0)
        self.process = context.Process(target=self._run, args=(work,), daemon=True)
        self.process.start()

    @property
    def folded_count(self) -> int:
        """Return how many events the worker has folded so far."""
        return int(self._folded.value)

    def _run(self, work: Callable[[Callable[[int], None]], None]) -> None:
        try:
            work(self._add_progress)
        except Damaged:
            sys.exit(1)  # without a traceback: the first process reports the damage

    def _add_progress(self, events: int) -> None:
        self._folded.value += events


@contextmanager
def forked_worker(work: Callable[[Callable[[int], None]], None]) -> Iterator[RebuildWorker]:
    """Run `work` in a forked process during the `with` block, and wait for it at the end.

    Raises RuntimeError if the process failed. If the block raises, the process is killed.
    """
    worker = RebuildWorker(work)
    try:
        yield worker
        worker.process.join()
        if worker.process.exitcode != 0:
            raise RuntimeError("a worker of the rebuild failed; the read models stand as they were")
    finally:
        worker.process.kill()  # no effect if it has already exited
        worker.process.join()
