"""Limit how long writers wait for the append lock, and what they occupy meanwhile.

A repair or a forgotten session may hold the lock for long. If every writer waited in the database,
a few would take all of a process's connections and threads, and nobody could read. So only two
wait there. The others wait here without a connection, and all give up after a few seconds.
"""

import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from time import monotonic

from eventsourcing.persistence import OperationalError

from ledger.journal.server.replication import SYNCHRONOUS, WAIT_SECONDS
from ledger.kernel.bilingual import both

LOCK_WAIT_SECONDS = 3
LIMIT_LOCK_WAIT = (
    f"set_config('lock_timeout', case when {SYNCHRONOUS} then '{WAIT_SECONDS + 2}s'"
    f" else '{LOCK_WAIT_SECONDS}s' end, true)"
)
"""An SQL call that limits the waits for locks until the transaction ends. The holder may itself be
waiting for a standby; the longer limit lets that be found and reported first."""
_IN_DATABASE = 2
"""One writer has the lock and the next is ready, so that no time is lost between them."""
_STALLED_SECONDS = 0.25

IDLE_THREAD: ContextVar[Callable[[], AbstractContextManager[bool]]] = ContextVar(
    "idle_thread", default=lambda: nullcontext(enter_result=True)
)
"""Lets a server work on other requests while this thread waits; yields False if too many wait."""


class Busy(OperationalError):
    """Something else holds the append lock. Nothing was recorded, so the act can be sent again."""

    def __init__(self) -> None:
        """Create the error with its message."""
        super().__init__(
            both(
                "sổ đang bận một việc khác nên chưa ghi gì; hãy thử lại sau ít giây",
                "Another session holds the ledger's append lock. Nothing was recorded; try again "
                "in a few seconds.",
            )
        )


class Writers:
    """Admits the writers of one ledger in one process to the database."""

    def __init__(self) -> None:
        """Begin with no writer."""
        self._slots = threading.Semaphore(_IN_DATABASE)
        self._thread = threading.local()
        self._last_progress = 0.0

    @contextmanager
    def admit(self) -> Iterator[None]:
        """Hold a writer's slot within the block (re-entrant). Raises Busy if none comes free."""
        if getattr(self._thread, "has_slot", False):
            yield
            return
        arrival = monotonic()
        if not self._acquire(_STALLED_SECONDS, since=0.0):
            with IDLE_THREAD.get()() as may_wait:
                # A thread that others need waits only while the writers still make progress.
                seconds, since = (LOCK_WAIT_SECONDS, arrival) if may_wait else (1, 0.0)
                if not self._acquire(seconds, since):
                    raise Busy
        self._thread.has_slot = True
        is_progress = True
        try:
            yield
        except Busy:
            is_progress = False
            raise
        finally:
            if is_progress:
                self._last_progress = monotonic()
            self._thread.has_slot = False
            self._slots.release()

    def _acquire(self, seconds: float, since: float) -> bool:
        """Wait for a slot, until no writer has finished for `seconds` after the time `since`."""
        while True:
            remaining = max(since, self._last_progress) + seconds - monotonic()
            if self._slots.acquire(timeout=max(remaining, 0)):
                return True
            if remaining <= 0:
                return False
