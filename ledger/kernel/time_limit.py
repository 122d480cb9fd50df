"""Wait a limited time for a call that cannot be interrupted, such as one to a hanging disk."""

from collections.abc import Callable, Hashable
from concurrent.futures import Future
from threading import Lock, Thread
from time import monotonic
from typing import Any

_lock = Lock()
_calls_in_progress: dict[Hashable, tuple[Future[Any], float]] = {}


def call_with_timeout[T](seconds: float, key: Hashable, call: Callable[[], T]) -> T:
    """Run `call` in a background thread, and return its result or raise TimeoutError.

    The timeout counts from the start of the call, which continues to run after a timeout. Callers
    with the same `key` share a call in progress, so a hanging call occupies only one thread.
    """

    def run(result: Future[T]) -> None:
        try:
            try:
                value = call()
            finally:
                with _lock:
                    del _calls_in_progress[key]
            result.set_result(value)
        except BaseException as error:  # noqa: BLE001 — the callers get it
            result.set_exception(error)

    with _lock:
        if key not in _calls_in_progress:
            new_future = Future[T]()
            Thread(target=run, args=(new_future,), daemon=True).start()
            _calls_in_progress[key] = new_future, monotonic()
        future, began = _calls_in_progress[key]
    answer: T = future.result(began + seconds - monotonic())
    return answer
