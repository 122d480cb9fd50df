"""The journal as the library's notification log: pages of events, and a subscription (ADR 47).

Positions have no gaps and become visible in order, so a reader needs nothing but its last position.
Readers poll; a writer does nothing to wake them.
"""

from collections import deque
from collections.abc import Iterator, Sequence
from threading import Event
from typing import NamedTuple

from eventsourcing.persistence import InterfaceError, Notification, OperationalError, Subscription
from eventsourcing.postgres import PostgresApplicationRecorder, PostgresDatastore
from psycopg.rows import tuple_row

from ledger.journal.checking.checked_reads import CheckedReads
from ledger.journal.event_rows import SELECT_EVENTS
from ledger.journal.history_marks import mark_at, same_history
from ledger.journal.mapper import UPCASTERS
from ledger.journal.server.connecting import expect_primary
from ledger.kernel.events import TOPICS

POLL_SECONDS = 0.5
"""How long a reader that has read everything waits before it looks again."""

PAGE = 1_000
"""How many positions are read at once, and so how many events a reader holds in memory."""

_HEAD = "select position from ledger.head"
_PAGE = (
    SELECT_EVENTS + "where notification_id > %s and notification_id <= %s"
    " and coalesce(topic = any(%s::text[]), true) order by notification_id"
)


class HistoryChanged(Exception):
    """The journal no longer has the event that a reader read last, as after a restore."""


class Bookmark(NamedTuple):
    """How far a reader has read."""

    position: int = 0
    mark: bytes | None = None
    """The hash that identifies the event at that position (`mark_at`); None if it is not known."""


class NotificationPage(NamedTuple):
    """One page: its matching events, a bookmark at its end, and the journal's head."""

    notifications: list[Notification]
    end: Bookmark
    head: int


def stored_topics(topics: Sequence[str]) -> list[str] | None:
    """Return the stored topics to select for `topics`, including old ones; None means all.

    Raises ValueError if no event is ever read with one of `topics`, because its reader would
    wait for ever.
    """
    if unknown := [topic for topic in topics if topic not in TOPICS or topic in UPCASTERS]:
        raise ValueError(f"no event is read with the topic {', '.join(unknown)}")
    return [*topics, *UPCASTERS] if topics else None


def page_after(
    datastore: PostgresDatastore,
    checked_reads: CheckedReads,
    start: Bookmark,
    topics: Sequence[str] = (),
    size: int = PAGE,
) -> NotificationPage:
    """Return the events with these topics (none means all) in the next `size` positions.

    Raises HistoryChanged if the bookmarked event is no longer in the journal. Raises Damaged if
    a matching event was changed, or any event of the page was deleted.
    """
    topic_filter = stored_topics(topics)
    with datastore.get_connection() as connection:  # one server, and so one history
        cursor = connection.cursor(row_factory=tuple_row, binary=True)
        ((head,),) = cursor.execute(_HEAD).fetchall()
        if start.position > head or (
            start.mark and not same_history(connection, start.position, start.mark)
        ):
            expect_primary(connection)
            checked_reads.expect_genuine_at(connection, start.position)
            raise HistoryChanged(
                f"sự kiện số {start.position} đã đọc trước đây không còn trong sổ này (sổ đã được "
                "khôi phục hoặc là một sổ khác); hãy đọc lại từ đầu"
            )
        if start.position == head and start.mark is not None:
            return NotificationPage([], start, head)
        upto = min(head, start.position + size)
        end = Bookmark(upto, mark_at(connection, upto))
        rows = cursor.execute(_PAGE, (start.position, upto, topic_filter)).fetchall()
        events = checked_reads.events(connection, rows)
        if len(rows) < upto - start.position:
            checked_reads.expect_no_gaps(connection, start.position + 1, upto)
    notifications = [
        Notification(event.stream, event.version, topic, state, event.position)
        for (topic, state, _, _), event in zip(rows, events, strict=True)
        if not topics or event.topic in topics  # an old event's topic is known once it is upcast
    ]
    return NotificationPage(notifications, end, head)


def notifications_after(
    datastore: PostgresDatastore,
    checked_reads: CheckedReads,
    after: int,
    stop: int,
    topics: Sequence[str],
    size: int,
) -> Iterator[Notification]:
    """Yield the events with these topics after position `after`, up to position `stop`.

    `stop` must not exceed the journal's head, or this polls until the journal reaches it.
    """
    bookmark = Bookmark(after)
    while bookmark.position < stop:
        page, bookmark, _ = page_after(
            datastore, checked_reads, bookmark, topics, min(size, stop - bookmark.position)
        )
        yield from page


class JournalSubscription(Subscription[PostgresApplicationRecorder]):
    """Yields every event after a position once, and waits for more until it is stopped.

    It has no thread and no connection of its own, and waits while the database is away.
    """

    def __init__(
        self,
        recorder: PostgresApplicationRecorder,
        checked_reads: CheckedReads,
        gt: int | None,
        topics: Sequence[str],
    ) -> None:
        """Take the recorder, the last position that was read, and the topics; none means all."""
        super().__init__(recorder, gt, topics)
        stored_topics(topics)
        self._checked, self._at = checked_reads, Bookmark(gt or 0)
        self._unread: deque[Notification] = deque()
        self._stopping = Event()

    def stop(self) -> None:
        """End the iteration, also from another thread."""
        super().stop()
        self._stopping.set()

    def __next__(self) -> Notification:
        """Return the next event. Raises HistoryChanged if the previous one was replaced."""
        while not self._stopping.is_set():
            if self._unread:
                return self._unread.popleft()
            if not self._read():
                self._stopping.wait(POLL_SECONDS)
        raise StopIteration

    def _read(self) -> bool:
        """Read a page, and say whether the journal had further positions."""
        datastore, before = self._recorder.datastore, self._at.position
        try:
            page, self._at, _ = page_after(datastore, self._checked, self._at, self._topics)
        except OperationalError, InterfaceError:
            if datastore.pool.closed:
                raise
            return False
        self._unread.extend(page)
        return self._at.position > before
