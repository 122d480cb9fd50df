"""Heavy work (việc nặng): it waits in a bounded queue, and never takes every thread of a process.

A request that waits for its turn holds no thread. When its queue is full, or it has waited too
long, it gets status 503 and nothing was done. Each process has its own queues.
"""

import re
from collections.abc import AsyncIterator, Iterator
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager
from functools import cache
from threading import BoundedSemaphore

from anyio import Semaphore, from_thread, move_on_after, to_thread
from anyio.lowlevel import RunVar
from starlette.routing import Route
from starlette.types import Message, Receive, Scope, Send

from api.problems import NotServed

WAIT_SECONDS = 30
"""The longest wait for a turn; a proxy gives up on a request after a minute."""
RETRY_SECONDS = 10
_BUSY = "Sổ cái đang bận nhiều việc như việc này nên chưa làm gì; hãy thử lại sau ít giây."


class WorkQueue:
    """Gives turns in the order of arrival."""

    def __init__(self, *, at_once: int, waiting: int) -> None:
        """Take how many requests have their turn at a time, and how many more may wait."""
        self.at_once, self.waiting = at_once, waiting
        self._turns: RunVar[Semaphore | None] = RunVar("turns")

    @asynccontextmanager
    async def turn(self) -> AsyncIterator[None]:
        """Wait for a turn, and keep it within the block. NotServed: there is none (503)."""
        if (turns := self._turns.get(None)) is None:
            self._turns.set(turns := Semaphore(self.at_once))
        taken = False
        if turns.statistics().tasks_waiting < self.waiting:
            with move_on_after(WAIT_SECONDS):
                await turns.acquire()
                taken = True
        if not taken:
            raise NotServed(503, _BUSY, headers={"Retry-After": str(RETRY_SECONDS)})
        try:
            with _own_thread():
                yield
        finally:
            turns.release()


FILES = WorkQueue(at_once=2, waiting=20)
"""Making papers, workbooks and bundles, and reading the files that people send."""
PASSWORDS = WorkQueue(at_once=2, waiting=100)
"""Hashing passwords. Anybody can ask for it, so it has a queue of its own; the next likewise."""
LARGE_BODIES = WorkQueue(at_once=1, waiting=50)
"""Checking the form of large JSON bodies, and giving back a form that came without a session."""

_QUEUES = {
    r"GET .*\.(xlsx|csv|zip)": FILES,
    r"GET /v1/seasons/.*/clusters/.*/papers": FILES,
    r"GET (/v1)?/seasons/.*/papers/\{paper\}/.*": FILES,
    r"GET /cases/.*/report\.(pdf|docx)": FILES,
    r"POST .*/papers/\{paper\}/.*": FILES,
    r"(GET|POST) .*/evidence-bundles(/\{position\})?": FILES,
    r"POST /evidence|POST /desk/.*/backup": FILES,
    r"(GET|POST) /desk/.*/(season-files|loads/\{act\})/.*": FILES,
    r"POST /desk/.*/(season-files|loads/\{act\})": FILES,
    r"(GET|POST) /desk/.*/unit-list/.*|POST /desk/.*/unit-list": FILES,
    r"POST /(sign-in/(password|invitations/.*)|account/(password|email|codes))": PASSWORDS,
    r"POST /sign-in/unsent": LARGE_BODIES,
}
"""The heavy routes, by method and path as they are declared."""


@cache
def queue_of(method: str, path: str) -> WorkQueue | None:
    """Return the queue of a route; None if its work is light."""
    asked = f"{method} {path}"
    return next((queue for routes, queue in _QUEUES.items() if re.fullmatch(routes, asked)), None)


async def in_turn(route: Route, scope: Scope, receive: Receive, send: Send) -> None:
    """Serve a request by its route, a heavy one in its turn.

    The turn lasts from the end of the request's body to the beginning of the answer, so a slow line
    keeps nobody waiting.
    """
    queue = queue_of(scope["method"], route.path)
    if queue is None:
        await route.handle(scope, receive, send)
        return
    async with AsyncExitStack() as held:

        async def received() -> Message:
            message = await receive()
            if message["type"] == "http.request" and not message.get("more_body"):
                await held.enter_async_context(queue.turn())
            return message

        async def sent(message: Message) -> None:
            await held.aclose()
            await send(message)

        if scope["method"] == "GET":
            await held.enter_async_context(queue.turn())
        await route.handle(scope, receive if scope["method"] == "GET" else received, sent)


_WAITERS = BoundedSemaphore(50)


@contextmanager
def only_waiting() -> Iterator[bool]:
    """Let a request's thread wait without counting as at work; yield False if too many wait."""
    if not _WAITERS.acquire(blocking=False):
        yield False
        return
    from_thread.run_sync(_add_threads, 1)
    try:
        yield True
    finally:
        _WAITERS.release()
        from_thread.run_sync(_add_threads, -1)


@contextmanager
def _own_thread() -> Iterator[None]:
    """Allow one more thread within the block, so that light requests keep all of theirs."""
    _add_threads(1)
    try:
        yield
    finally:
        _add_threads(-1)


def _add_threads(more: int) -> None:
    to_thread.current_default_thread_limiter().total_tokens += more
