"""Share one query result among a busy season's viewers, so they don't slow writers (ADR 56).

Requests for a season's page run one at a time, in the queue `WATCHING`. Each reuses the last result
if that is fresh enough. While many events are being recorded, a pause separates the queries.
"""

from collections.abc import Callable, Hashable
from time import monotonic, sleep

from ledger.ledger import Ledger

_BUSY_EVENTS = 10
"""The ledger is busy if at least this many events are recorded while a query runs."""
_PAUSE_FACTOR, _LONGEST_PAUSE = 2, 3.0
"""The pause after a query on a busy ledger: a multiple of its duration, and a cap in seconds."""


def shared_answer[T](ledger: Ledger, key: Hashable, came: float, ask: Callable[[], T]) -> T:
    """Return a result of `ask` whose computation began after the request arrived.

    `came` is the arrival time, by `time.monotonic`. Requests that waited together share one result.
    """
    # The ledger's cache holds this dict. By key: the last result, its start, the end of its pause.
    last: dict[Hashable, tuple[T, float, float]] = ledger.cache.cached_result(shared_answer, dict)
    if key in last:
        answer, began, pauses_until = last[key]
        if began > came:
            return answer
        sleep(max(pauses_until - monotonic(), 0))
    began = monotonic()
    head = ledger.journal.head()[0]
    answer = ask()
    ended_at = monotonic()
    is_busy = ledger.journal.head()[0] - head >= _BUSY_EVENTS
    pause = min(_PAUSE_FACTOR * (ended_at - began), _LONGEST_PAUSE) if is_busy else 0
    last[key] = answer, began, ended_at + pause
    return answer
