"""Run an `eventsourcing` projection in batches: one transaction for many events (ADR 47).

Each batch is written under an advisory lock, together with the position that it reaches. So any
number of runners may be started or killed, and every event takes effect once.

The view is the database that the projection writes to. It may follow several ledgers, each under
its name (`log`). Its bookmark for a ledger is the last position processed, with a hash (`mark`)
that reveals whether a restore has since given that position to another event.
"""

import os
import re
import time
from abc import abstractmethod
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from threading import Event, Lock, Thread
from typing import Any, NamedTuple, Self

import psycopg
from eventsourcing.persistence import Tracking
from eventsourcing.postgres import PostgresDatastore, PostgresTrackingRecorder
from eventsourcing.projection import Projection
from psycopg import Connection, Cursor
from psycopg.conninfo import conninfo_to_dict
from psycopg.rows import DictRow
from psycopg.sql import SQL, Identifier

from ledger.journal.application import LedgerApplication
from ledger.journal.notifications import (
    PAGE,
    POLL_SECONDS,
    Bookmark,
    HistoryChanged,
    page_after,
    stored_topics,
)
from ledger.journal.recorder import LedgerDatastore
from ledger.kernel.events import AnyRecorded

RETRY_SECONDS_MOST = 8.0
"""After failures in a row, the wait doubles up to this."""

_MOMENT_SECONDS = 0.1
_FIRST_SCHEMA = re.compile(r'search_path=(?:"?\$user"?,[\\ ]*)?(?:"([^"$]+)"|(\w+))', re.IGNORECASE)
_TABLE = SQL(
    "create table if not exists {}"
    " (application_name text primary key, notification_id bigint not null, mark bytea)"
)
_TRACKED = SQL("select notification_id, mark from {} where application_name = %s")
_MARK = SQL("update {} set mark = %s where application_name = %s")
_FORGET = SQL("delete from {} where application_name = %s")
_TRY_LOCK = "select where pg_try_advisory_xact_lock(hashtextextended(%s, 0))"
_LOCK = "select pg_advisory_xact_lock(hashtextextended(%s, 0))"


class Batch(NamedTuple):
    """The wanted events of one ledger, after one position and up to another."""

    log: str
    """The ledger's name, under which its position is tracked."""
    after: int
    upto: int
    events: Sequence[AnyRecorded]


class BatchView(PostgresTrackingRecorder):
    """The library's tracking recorder, which also stores the mark of each tracked position."""

    def __init__(
        self, datastore: PostgresDatastore, *, tracking_table_name: str = "tracking"
    ) -> None:
        """Take the view's database. Add a view's own tables to `sql_create_statements`."""
        super().__init__(datastore, tracking_table_name=tracking_table_name)
        self._table = Identifier(datastore.schema, tracking_table_name)
        self.sql_create_statements = [_TABLE.format(self._table)]

    @classmethod
    def at(cls, address: str, *, schema: str = "public", tracking: str = "tracking") -> Self:
        """Return a view with one connection to an address, opened when needed; close it.

        `schema` holds the tracking table. `public` gives way to the first schema of the address's
        `search_path`, where the view's own tables are made.
        """
        if schema == "public":
            options = conninfo_to_dict(address).get("options", os.environ.get("PGOPTIONS"))
            first = _FIRST_SCHEMA.search(str(options))
            schema = (first[1] or first[2].lower()) if first else "public"
        return cls(LedgerDatastore(address, size=1, schema=schema), tracking_table_name=tracking)

    def close(self) -> None:
        """Close the view's connection."""
        self.datastore.close()

    def create_table(self) -> None:
        """Create the tables that are missing; several processes may do so at once."""
        with self.datastore.transaction(commit=True) as cursor:
            cursor.execute(_LOCK, (self._table.as_string(),))
            for statement in self.sql_create_statements:
                cursor.execute(statement)

    def bookmark(self, cursor: Cursor[DictRow], log: str) -> Bookmark:
        """Return the last processed position of the ledger named `log`, with its mark."""
        row = cursor.execute(_TRACKED.format(self._table), (log,)).fetchone()
        return Bookmark(row["notification_id"], row["mark"]) if row else Bookmark()

    def elected(self, cursor: Cursor[DictRow], log: str, *, wait: bool = False) -> bool:
        """Lock a ledger's rows for this transaction; return False if another has the lock."""
        key = f"{self._table.as_string()} {log}"
        return cursor.execute(_LOCK if wait else _TRY_LOCK, (key,)).rowcount > 0

    def track(self, cursor: Cursor[DictRow], log: str, reached: Bookmark) -> None:
        """Store a bookmark. Raises IntegrityError unless it is after the stored one."""
        self._insert_tracking(cursor, Tracking(log, reached.position))
        cursor.execute(_MARK.format(self._table), (reached.mark, log))

    def forget(self, cursor: Cursor[DictRow], log: str) -> None:
        """Delete a ledger's position."""
        cursor.execute(_FORGET.format(self._table), (log,))


class BatchProjection(Projection[BatchView]):
    """A projection that takes many events at once. It keeps nothing in memory between batches."""

    @abstractmethod
    def process_batch(self, cursor: Cursor[DictRow], batch: Batch) -> Bookmark | None:
        """Write what the events change, in the open transaction.

        A projection that has read further in the ledger by itself returns how far; the events up
        to there are then not passed to it.
        """

    def clear(self, cursor: Cursor[DictRow], log: str) -> bool:  # noqa: ARG002
        """Delete all rows of a ledger, to fill them again; False if this projection cannot."""
        return False

    def outdated(self, cursor: Cursor[DictRow], log: str) -> bool:  # noqa: ARG002
        """Say whether a ledger's rows must be cleared first, as after a change of the code."""
        return False

    def wanted(self) -> bool:
        """Say whether the view may have the ledger's rows; while it may not, they are cleared."""
        return True

    def process_event(self, domain_event: AnyRecorded, tracking: Tracking) -> None:
        """Process a batch of one event, for the library's own runner."""
        log, position = tracking.application_name, tracking.notification_id
        with self.view.datastore.transaction(commit=True) as cursor:
            self.view.elected(cursor, log, wait=True)
            after = self.view.bookmark(cursor, log).position
            if position > after:  # otherwise another runner has processed it, or it was read ahead
                further = self.process_batch(cursor, Batch(log, after, position, (domain_event,)))
                self.view.track(cursor, log, further or Bookmark(position))


class BatchRunner:
    """Feeds a projection from a ledger: on `catch_up`, and in a thread within a `with` block."""

    def __init__(
        self,
        application: LedgerApplication,
        projection: BatchProjection,
        *,
        size: int = PAGE,
        every: float = POLL_SECONDS,
        failed: Callable[[Exception], None] | None = None,
    ) -> None:
        """Create a runner whose batches span at most `size` positions.

        The thread polls for new events at intervals of `every` seconds. After an error it tries the
        same batch again; no event is ever skipped. `failed` is called with each error that differs
        from the previous one.
        """
        if size < 1:
            raise ValueError(f"a batch has at least one position, not {size}")
        stored_topics(projection.topics)
        self.application, self.projection = application, projection
        self.error: Exception | None = None
        """Why the thread's last try failed; None if it succeeded."""
        self.succeeded_at = time.monotonic()
        """When the thread's last try succeeded, or else when the runner was made."""
        self._size, self._every, self._failed = size, every, failed
        self._stopping = Event()
        self._one_at_a_time = Lock()
        self._thread: Thread | None = None
        self._writing: Connection[Any] | None = None

    def catch_up(self) -> int:
        """Process all that is recorded now, or wait while another runner does; return the position.

        It raises what the projection or a database raises. HistoryChanged: the ledger's history is
        not the tracked one, and the projection cannot be cleared.
        """
        goal = None
        while True:
            step = self._step()
            if step is None:
                time.sleep(_MOMENT_SECONDS)
                continue
            position, head = step
            goal = head if goal is None else min(goal, head)
            if position >= goal:
                return position

    def start_again(self) -> bool:
        """Delete the ledger's rows and its position; False if the projection cannot be cleared."""
        with self._one_at_a_time, self._transaction() as cursor:
            self.projection.view.elected(cursor, self.application.name, wait=True)
            return self._clear(cursor)

    def __enter__(self) -> Self:
        """Follow the ledger in a thread."""
        self._stopping.clear()
        self._thread = Thread(target=self._follow, name=self.projection.name, daemon=True)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop the thread; a batch that waits in the view's database is rolled back."""
        self._stopping.set()
        while self._thread is not None and self._thread.is_alive():
            self._thread.join(_MOMENT_SECONDS)
            if (connection := self._writing) is not None:
                with suppress(psycopg.Error):
                    connection.cancel_safe(timeout=1)

    def _follow(self) -> None:
        wait = 0.0
        while not self._stopping.wait(wait):
            try:
                step = self._step()
            except Exception as error:  # noqa: BLE001 — whatever it is, the batch is tried again
                if self._stopping.is_set():
                    return  # the batch was cancelled
                before, self.error = self.error, error
                if self._failed and repr(before) != repr(error):
                    self._failed(error)
                wait = (
                    min(max(2 * wait, self._every), RETRY_SECONDS_MOST) if before else self._every
                )
            else:
                self.succeeded_at, self.error = time.monotonic(), None
                position, head = step or (0, 0)
                wait = 0.0 if position < head else self._every

    def _step(self) -> tuple[int, int] | None:
        """Process one batch, and return the position reached and the journal's head.

        Return None if another runner holds the lock.
        """
        view, application = self.projection.view, self.application
        log, recorder = application.name, application.recorder
        read_page = partial(page_after, recorder.datastore, recorder.checked_reads)
        with self._one_at_a_time, self._transaction() as cursor:
            if not view.elected(cursor, log):
                return None
            if not self.projection.wanted():
                if view.bookmark(cursor, log).position:
                    self._clear(cursor)
                return 0, 0
            if self.projection.outdated(cursor, log):
                self._clear(cursor)
            start = view.bookmark(cursor, log)
            try:
                page = read_page(start, self.projection.topics, self._size)
            except HistoryChanged:
                if not self._clear(cursor):
                    raise
                start = Bookmark()
                page = read_page(start, self.projection.topics, self._size)
            end = page.end
            if end.position > start.position:
                decode: Callable[..., Any] = application.mapper.to_domain_event
                events = [decode(notification) for notification in page.notifications]
                batch = Batch(log, start.position, end.position, events)
                end = self.projection.process_batch(cursor, batch) or end
                view.track(cursor, log, end)
            return end.position, page.head

    def _clear(self, cursor: Cursor[DictRow]) -> bool:
        if is_cleared := self.projection.clear(cursor, self.application.name):
            self.projection.view.forget(cursor, self.application.name)
        return is_cleared

    @contextmanager
    def _transaction(self) -> Iterator[Cursor[DictRow]]:
        with self.projection.view.datastore.transaction(commit=True) as cursor:
            self._writing = cursor.connection
            try:
                yield cursor
            finally:
                self._writing = None
