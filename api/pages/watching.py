"""Lets many people watch a busy season without holding up those who record (ADR 56)."""

from collections.abc import Callable, Hashable
from dataclasses import dataclass, field
from threading import Lock
from time import monotonic, sleep
from typing import Any, TypeVar

from api.heavy_work import only_waiting
from ledger.ledger import Ledger

T = TypeVar("T")
_BUSY = 10
"""A ledger is busy if so many events are recorded while an answer is worked out."""
_PAUSE, _LONGEST_PAUSE = 2, 3.0
"""Then the next answer waits so many times as long as that one took, up to so many seconds."""


@dataclass
class _Watch:
    lock: Lock = field(default_factory=Lock)
    answer: Any = None
    began: float = 0.0
    pauses_until: float = 0.0


def watched(ledger: Ledger, key: Hashable, ask: Callable[[], T]) -> T:
    """Return an answer that was begun after this call; those who wait together get the same one."""
    came = monotonic()
    watches: dict[Hashable, _Watch] = ledger.kept.answer((), watched, dict)
    watch = watches.get(key) or _Watch()
    if came < watch.pauses_until or not watch.lock.acquire(blocking=False):
        with only_waiting() as may_wait:
            if not may_wait:
                return ask()
            watch.lock.acquire()
            if watch.began < came:
                sleep(max(watch.pauses_until - monotonic(), 0))
    try:
        if watch.began < came:
            began, head = monotonic(), ledger.journal.head()[0]
            watch.answer, watch.began = ask(), began
            if ledger.journal.head()[0] - head >= _BUSY:
                ended = monotonic()
                watch.pauses_until = ended + min(_PAUSE * (ended - began), _LONGEST_PAUSE)
            watches.setdefault(key, watch)  # only now: a key may name nothing
        answer: T = watch.answer
        return answer
    finally:
        watch.lock.release()
