"""Rebuilding: read models are built in shadow tables, which then replace the live ones.

Several processes fold spans of the streams in parallel. Readers see the old tables until the
exchange commits. Writers wait only during the exchange, which first applies the few events that
were recorded during the rebuild.
"""

import multiprocessing
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from typing import NamedTuple

import psycopg
from psycopg import Connection, Cursor
from psycopg.rows import TupleRow
from psycopg.sql import SQL, Identifier

from ledger.journal.checked_reads import CheckedReads, Damaged
from ledger.journal.damage_scan import damaged_events, in_one_message
from ledger.journal.event_rows import WITH_ENTRIES, last_position
from ledger.journal.server.connecting import connect
from ledger.projections.folding import Spans, divided, estimated, fold_into_shadows
from ledger.projections.projection import Projection, Table
from ledger.projections.tables import (
    SHADOW,
    all_tables,
    analyze,
    create,
    index,
    replacing,
    rights,
    set_aside,
)
from ledger.projections.writing import Difference, ReadModelsInStep

WORTH_HELP = 4_000
"""Below this number of events a second process is not worth its start."""
SPANS_EACH = 32
TAIL_SHORT = 200
"""So few events may be left for the swap itself; while there are more, they are applied before the
lock is taken."""
TURN_MILLISECONDS = 200
PAUSE_SECONDS = 0.5
"""How long the exchange waits for readers at a time, and how long it then lets others read."""
_LOCK = 7_271_900_002
_INDEXING = {
    # The commit of the swap makes durable all that came before it.
    "synchronous_commit": "off",
    # Tables are indexed side by side, which keeps the processors busy already.
    "max_parallel_maintenance_workers": "0",
    # Rough statistics do until the server collects its own, as it does for any newly filled table.
    "default_statistics_target": "10",
}


class Progress(NamedTuple):
    """How far a rebuild has come: how many events are done, of about how many, in which time."""

    name: str
    done: int
    of: int
    seconds: float

    @property
    def rate(self) -> int:
        """Return events per second so far."""
        return int(self.done / self.seconds) if self.seconds else 0

    @property
    def seconds_left(self) -> int:
        """Return how long it will take at this rate."""
        return int((self.of - self.done) / self.rate) if self.rate else 0


Report = Callable[[Progress], None]


@dataclass
class Rebuild:
    """Rebuild read models over the owner's connection."""

    conninfo: str
    projections: Sequence[Projection]
    workers: int = 2
    checked: CheckedReads = field(default_factory=CheckedReads)
    without_damaged: bool = False
    """Leave damaged streams out. Otherwise only those are left out whose loss was accepted."""

    def run(self, report: Report = lambda _: None) -> int:
        """Rebuild the read models and put them in place; return their position.

        The live tables stay if this raises Damaged, which names all damaged streams, or
        ViewsInTheWay: somebody's views cannot move to the new tables.
        """
        try:
            return self._run(report)
        except (Damaged, RuntimeError):  # the latter is all that is known of a helper's failure
            with connect(self.conninfo) as owner:
                damages = damaged_events(self.checked, owner)
            if not (damages := [*filter(self._stops, damages)]):
                raise
            says = f"chưa dựng lại được bảng đọc, vì {in_one_message(damages)}"
            raise Damaged(says) from None

    def _stops(self, damage: Damaged) -> bool:
        return not (self.without_damaged or damage.subject in self.checked.verdicts.read().losses)

    def _on_damage(self, damage: Damaged) -> None:
        if self._stops(damage):
            raise damage

    def _run(self, report: Report) -> int:
        tables = all_tables(self.projections)
        with connect(self.conninfo, autocommit=True) as owner, replacing(owner, tables):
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
            while (behind := last_position(owner)) - upto > TAIL_SHORT:
                with owner.transaction():
                    self._catch_up(owner.cursor(), upto, behind)
                upto = behind
            return self._swap(owner, upto)

    def _fold(self, owner: Connection[TupleRow], upto: int, report: Report) -> None:
        kinds = sorted({kind for p in self.projections for kind in p.drafts})
        of = estimated(owner, upto, kinds)
        name = ", ".join(p.name for p in self.projections)
        began = time.monotonic()
        counted = 0
        helpers = self.workers - 1 if of > WORTH_HELP else 0
        many = self.workers * SPANS_EACH if helpers else 1
        with Spans(divided(owner, upto, many)) as spans, ExitStack() as stack:

            def work(done: Callable[[int], None]) -> None:
                read = partial(self.checked.histories, on_damage=self._on_damage)
                fold_into_shadows(self.conninfo, self.projections, upto, spans, done, read)

            others = [stack.enter_context(helper(work)) for _ in range(helpers)]

            def done(events: int) -> None:
                nonlocal counted
                counted += events
                seen = counted + sum(other.folded for other in others)
                report(Progress(name, seen, max(of, seen), time.monotonic() - began))

            work(done)
        folded = counted + sum(other.folded for other in others)
        report(Progress(name, folded, folded, time.monotonic() - began))

    def _index(self, waiting: Iterator[Table]) -> None:
        """Take shadow tables until none is left, and give each its key and indexes."""
        with connect(self.conninfo, autocommit=True, session=_INDEXING) as owner:
            for table in waiting:
                for statement in index(table, place=SHADOW):
                    owner.execute(statement)
                owner.execute(analyze(table, place=SHADOW))

    def _catch_up(self, cursor: Cursor[TupleRow], upto: int, head: int) -> None:
        """Apply the events of (upto, head] to the shadow tables."""
        connection = cursor.connection
        self.checked.expect_no_gaps(connection, upto + 1, head, self._on_damage)
        rows = cursor.execute(
            WITH_ENTRIES + "where notification_id <= %s and originator_id in"  # noqa: S608 — our own text
            " (select originator_id from ledger.events where notification_id > %s)"
            " order by originator_id, originator_version",
            (head, upto),
        ).fetchall()
        step = ReadModelsInStep(self.projections)
        difference = Difference()
        for stream, history in self.checked.histories(connection, rows, self._on_damage):
            before = [event for event in history if event.position <= upto]
            fresh = history[len(before) :]
            step.compare(stream, before, fresh, difference)
        difference.write(cursor, place=SHADOW)

    def _swap(self, owner: Connection[TupleRow], upto: int) -> int:
        """Put the shadow tables in place, once no reader holds the old ones, under the append lock.

        A long reader is waited for in short turns, between which others read on; writers wait only
        for the exchange itself.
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
                    cursor.execute(rights(owner, tables, SHADOW))
                    with set_aside(owner, tables):
                        for table in tables:
                            cursor.execute(
                                SQL("alter table {} rename to {}").format(
                                    SHADOW.of(table), Identifier(table.name)
                                )
                            )
            except (psycopg.errors.LockNotAvailable, psycopg.errors.DeadlockDetected):
                time.sleep(PAUSE_SECONDS)
            else:
                return head


def _largest_first(owner: Connection[TupleRow], tables: Sequence[Table]) -> list[Table]:
    """Return tables by size: when the last one is begun, little is left to wait for."""
    names = [SHADOW.of(table).as_string() for table in tables]
    rows = owner.execute("select pg_relation_size(t::regclass) from unnest(%s::text[]) t", (names,))
    sizes = {table: size for table, (size,) in zip(tables, rows, strict=True)}
    return sorted(tables, key=sizes.__getitem__, reverse=True)


class Helper:
    """Another process that does a share of the work, and how much of it is done."""

    def __init__(self, work: Callable[[Callable[[int], None]], None]) -> None:
        """Begin it as a copy of this process, which knows all that there is to know.

        It keeps this process's connections open without using them. So the lock of a rebuild that
        was killed is held until its helpers, too, are gone, and none can write into the tables of
        the next one.
        """
        context = multiprocessing.get_context("fork")
        self._folded = context.RawValue("q", 0)
        self.process = context.Process(target=self._run, args=(work,), daemon=True)
        self.process.start()

    @property
    def folded(self) -> int:
        """Return how many events it has folded."""
        return int(self._folded.value)

    def _run(self, work: Callable[[Callable[[int], None]], None]) -> None:
        try:
            work(self._done)
        except Damaged:
            sys.exit(1)  # without a traceback: the first process reports the damage

    def _done(self, events: int) -> None:
        self._folded.value += events


@contextmanager
def helper(work: Callable[[Callable[[int], None]], None]) -> Iterator[Helper]:
    """Run another process in parallel, and wait for it at the end; RuntimeError if it failed."""
    helps = Helper(work)
    try:
        yield helps
        helps.process.join()
        if helps.process.exitcode != 0:
            raise RuntimeError("a worker of the rebuild failed; the read models stand as they were")
    finally:
        helps.process.kill()  # nothing, once it has ended
        helps.process.join()
