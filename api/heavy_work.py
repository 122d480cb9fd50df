"""Admission control: heavy requests wait in bounded queues, and never take all threads.

A «turn» is a queue's permit to run. A request that waits for one holds no thread. When its
queue is full, or it has waited too long, it gets status 503 and nothing was done. Each
process has its own queues.

Where a process serves many ledgers, each gets only a share of every queue, and light work
has a queue too (a request's turn there is its «seat»). A turn that lasts too long stops
counting for the process, but not for its ledger; so a ledger that hangs or is flooded holds
up only itself.
"""

import math
from asyncio import get_running_loop
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager
from contextvars import ContextVar
from functools import cache
from threading import BoundedSemaphore, Event
from time import monotonic

from anyio import Semaphore, from_thread, move_on_after, to_thread
from anyio.lowlevel import RunVar
from starlette.routing import Route
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from api.problems import NotServed
from ledger.desk.drafts.uploads import READING_TURN
from ledger.journal.writers import IDLE_THREAD
from ledger.kernel import patterns as re

WAIT_SECONDS = 30
"""The longest wait for a turn; a proxy gives up on a request after a minute."""
RETRY_SECONDS = 10
THREADS = 4
"""How many light requests a process works on at a time. More would only fight for the GIL."""
_BUSY = "Sổ cái đang bận nhiều việc như việc này nên chưa làm gì; hãy thử lại sau ít giây."


class WorkQueue:
    """Gives turns in the order of arrival; each turn brings a thread of its own."""

    def __init__(self, *, at_once: int, waiting: int, lapses: float = 10.0) -> None:
        """`at_once` requests have their turn at a time, and `waiting` more may wait.

        With many ledgers, a turn stops counting against `at_once` after `lapses` seconds.
        """
        self.at_once, self.max_waiting, self.lapse_seconds = at_once, waiting, lapses
        self._turns: RunVar[Semaphore | None] = RunVar("turns")

    @asynccontextmanager
    async def turn(self) -> AsyncIterator[None]:
        """Hold a turn within the block. Raises NotServed (503) if none can be had."""
        seat = _SEAT.get()
        with await self.take(seat.share if seat else None):
            yield

    async def take(self, share: LedgerShare | None, *, patient: bool = False) -> ExitStack:
        """Wait for a turn, and return an ExitStack whose closing releases it.

        Raises NotServed (503) if the queue is full or the wait too long, unless `patient`.
        """
        process_turns = self._process_turns()
        with ExitStack() as turn, move_on_after(math.inf if patient else WAIT_SECONDS):
            if share is not None:
                release_ledger_turn = await self._acquire(share.turns_in(self), patient=patient)
                turn.callback(release_ledger_turn)
            # The process's turn has a stack of its own, so that it can be released early.
            process_turn = turn.enter_context(ExitStack())
            process_turn.callback(await self._acquire(process_turns, patient=patient))
            if share is not None:
                lapse_timer = get_running_loop().call_later(self.lapse_seconds, process_turn.close)
                turn.callback(lapse_timer.cancel)
            turn.enter_context(_extra_thread())
            return turn.pop_all()
        raise _busy()  # the wait timed out, and leaving the block has released what it had got

    def _process_turns(self) -> Semaphore:
        """Return the turns that all ledgers share; each event loop makes its own on first use."""
        if (turns := self._turns.get(None)) is None:
            turns = Semaphore(self.at_once, fast_acquire=True)
            self._turns.set(turns)
        return turns

    async def _acquire(self, turns: Semaphore, *, patient: bool) -> Callable[[], None]:
        """Wait for one of `turns`, and return the function that releases it."""
        if not patient and turns.statistics().tasks_waiting >= self.max_waiting:
            raise _busy()
        await turns.acquire()
        return turns.release


def _busy() -> NotServed:
    return NotServed(503, _BUSY, headers={"Retry-After": str(RETRY_SECONDS)})


class LedgerShare:
    """A ledger's quota: all but one of each queue's turns (at least one), and some waiters."""

    def __init__(self) -> None:
        """Begin with nothing taken."""
        self.waiters = BoundedSemaphore(10)  # blocked threads; see `waiting_thread`
        self.followers = BoundedSemaphore(10)  # long polls; see `long_poll_slot`
        self._turns: dict[WorkQueue, Semaphore] = {}

    def turns_in(self, queue: WorkQueue) -> Semaphore:
        """Return the ledger's turns in a queue."""
        if queue not in self._turns:
            self._turns[queue] = Semaphore(max(queue.at_once - 1, 1), fast_acquire=True)
        return self._turns[queue]


class _Seat:
    """One request's turn for light work, which it gives up whenever it waits for anything else."""

    def __init__(self, share: LedgerShare) -> None:
        self.share = share
        self._held = ExitStack()

    async def take(self, *, patient: bool = True) -> None:
        """Wait for a turn. By default it is never refused, since the request has already begun."""
        self.leave()
        turn = await LIGHT.take(self.share, patient=patient)
        # A streamed response sends and receives at once, so the other side may hold a turn by now.
        self.leave()
        self._held = turn

    def leave(self) -> None:
        self._held.close()


_SEAT: ContextVar[_Seat | None] = ContextVar("seat", default=None)


async def within_share(
    share: LedgerShare, app: ASGIApp, scope: Scope, receive: Receive, send: Send
) -> None:
    """Serve a request within its ledger's quota. Raises NotServed if it gets no first turn."""
    seat = _Seat(share)

    async def receive_in_turn() -> Message:
        seat.leave()
        message = await receive()
        if message["type"] == "http.request":  # not a disconnect, so there is work to do
            await seat.take()
        return message

    async def send_in_turn(message: Message) -> None:
        seat.leave()
        await send(message)
        if _has_more_to_generate(message):
            await seat.take()

    await seat.take(patient=False)
    token = _SEAT.set(seat)
    try:
        await app(scope, receive_in_turn, send_in_turn)
    finally:
        seat.leave()
        _SEAT.reset(token)


def _has_more_to_generate(message: Message) -> bool:
    """Return whether part of the response is still to be made after this ASGI message."""
    if message.get("more_body"):
        return True
    is_start = message["type"] == "http.response.start"
    # A response that states no length is streamed.
    return is_start and b"content-length" not in dict(message["headers"])


LIGHT = WorkQueue(at_once=THREADS, waiting=400, lapses=1.0)
"""All other work, if there are many ledgers."""
OPENING = WorkQueue(at_once=2, waiting=400, lapses=3.0)
"""Checking and opening one of many ledgers."""
FILES = WorkQueue(at_once=2, waiting=20)
"""Making papers, workbooks and bundles; reading files that people send; corrections."""
PASSWORDS = WorkQueue(at_once=2, waiting=100)
"""Hashing passwords. Like `LARGE_BODIES`, anybody can trigger it, so it has its own queue."""
LARGE_BODIES = WorkQueue(at_once=1, waiting=50)
"""Validating large JSON bodies, and redisplaying a form that was sent without a session."""
WATCHING = WorkQueue(at_once=1, waiting=400, lapses=1.0)
"""The page of a season; see `api.pages.shared_answers`."""
FOLLOWING = WorkQueue(at_once=1, waiting=400, lapses=1.0)
"""Long polls of the event journal. One command wakes them all, and they respond one by one."""

_QUEUES = {
    r"GET /seasons/\{season\}": WATCHING,
    r"GET .*\.(xlsx|csv|zip)": FILES,
    r"GET /v1/seasons/.*/clusters/.*/papers": FILES,
    r"GET (/v1)?/seasons/.*/papers/\{paper\}/.*": FILES,
    r"GET /v1/files/.*/signatures": FILES,
    r"GET /cases/.*/report\.(pdf|docx)": FILES,
    r"POST .*/papers/\{paper\}/.*": FILES,
    r"(GET|POST) .*/evidence-bundles(/\{position\})?": FILES,
    r"POST /evidence|POST /desk/.*/backup": FILES,
    r"(GET|POST) /desk/.*/(season-files|unit-list|summary-check|loads/\{act\})/.*": FILES,
    r"POST /desk/.*/(season-files|unit-list|summary-check|inbox|loads/\{act\})": FILES,
    r"(GET|POST) /desk/.*/corrections/\{position\}": FILES,
    r"POST /(sign-in/(password|invitations/.*)|account/(password|email|codes))": PASSWORDS,
    r"POST /sign-in/unsent": LARGE_BODIES,
}
"""The heavy routes, by method and path as they are declared."""


@cache
def queue_of(method: str, path: str) -> WorkQueue | None:
    """Return the queue of a route; None if its work is light."""
    request_line = f"{method} {path}"
    return next(
        (queue for routes, queue in _QUEUES.items() if re.fullmatch(routes, request_line)), None
    )


async def serve_in_turn(route: Route, scope: Scope, receive: Receive, send: Send) -> None:
    """Serve a request by its route; if the route is heavy, wait for a turn in its queue.

    The turn lasts from the end of the request's body to the start of the response, so a slow
    client keeps nobody waiting.
    """
    queue = queue_of(scope["method"], route.path)
    # Tell the journal how its threads may block. No reset: each request has its own context.
    IDLE_THREAD.set(waiting_thread)
    if queue is not None:
        await _serve_heavy(queue, route, scope, receive, send)
        return
    # A light request may still have to parse a Word file; the parser then enters `READING_TURN`.
    token = READING_TURN.set(_files_turn_in_thread)
    try:
        await route.handle(scope, receive, send)
    finally:
        READING_TURN.reset(token)


async def _serve_heavy(
    queue: WorkQueue, route: Route, scope: Scope, receive: Receive, send: Send
) -> None:
    scope.setdefault("state", {})["came"] = monotonic()  # arrival time, for `shared_answer`
    async with AsyncExitStack() as turn:

        async def swap_seat_for_turn() -> None:
            if seat := _SEAT.get():
                seat.leave()
            await turn.enter_async_context(queue.turn())

        async def receive_and_wait() -> Message:
            message = await receive()
            is_end_of_body = message["type"] == "http.request" and not message.get("more_body")
            if is_end_of_body:
                await swap_seat_for_turn()
            return message

        async def release_and_send(message: Message) -> None:
            await turn.aclose()
            await send(message)

        if scope["method"] == "GET":  # no body to wait for
            await swap_seat_for_turn()
            await route.handle(scope, receive, release_and_send)
        else:
            await route.handle(scope, receive_and_wait, release_and_send)


@contextmanager
def _files_turn_in_thread() -> Iterator[None]:
    """Hold a `FILES` turn from a light request's thread. Raises NotServed (503) if busy."""
    seat = _SEAT.get()
    with waiting_thread() as may_wait:
        if not may_wait:
            raise _busy()
        turn = from_thread.run(FILES.take, seat.share if seat else None)
    try:
        yield
    finally:
        from_thread.run_sync(turn.close)


# The process's limits on blocked threads and on long polls; `LedgerShare` has each ledger's.
_WAITERS = BoundedSemaphore(50)
_FOLLOWERS = BoundedSemaphore(50)
STOPPING = Event()
"""Set while the process stops, so that waiting readers are answered and do not delay it."""


@contextmanager
def waiting_thread() -> Iterator[bool]:
    """Let a thread block without counting against the thread limit; yield False if too many do."""
    seat = _SEAT.get()
    with ExitStack() as stack:
        if not _try_admit(stack, seat.share.waiters if seat else None, _WAITERS):
            yield False
            return
        # The thread limit and the seat belong to the event loop, so they are changed there.
        from_thread.run_sync(_add_threads, 1)
        stack.callback(from_thread.run_sync, _add_threads, -1)
        if seat:
            from_thread.run_sync(seat.leave)
        yield True


@contextmanager
def long_poll_slot() -> Iterator[bool]:
    """Let a request wait for events in the event loop; yield False if too many wait.

    These are counted separately, so that they cannot crowd out a command that waits for the
    transparency log's witnesses.
    """
    if seat := _SEAT.get():
        seat.leave()
    with ExitStack() as stack:
        yield _try_admit(stack, seat.share.followers if seat else None, _FOLLOWERS)


def _try_admit(stack: ExitStack, *limits: BoundedSemaphore | None) -> bool:
    """Take a slot of each limit until `stack` closes; return False at once if one is full."""
    for limit in filter(None, limits):
        if not limit.acquire(blocking=False):
            return False
        stack.callback(limit.release)
    return True


@contextmanager
def _extra_thread() -> Iterator[None]:
    """Allow one more thread within the block, so that light requests keep all of theirs."""
    _add_threads(1)
    try:
        yield
    finally:
        _add_threads(-1)


def _add_threads(count: int) -> None:
    to_thread.current_default_thread_limiter().total_tokens += count
