"""Run a function in a forked worker process."""

import multiprocessing
from collections.abc import Callable
from multiprocessing.connection import Connection as Pipe
from typing import Any, Self

import psycopg

from ledger.english.phrases import phrase

_PICKLABLE_CONTENT_ERRORS = (ArithmeticError, AttributeError, LookupError, TypeError)
"""Errors that corrupt rows can cause, limited to those that can be sent to another process."""
_FORK = multiprocessing.get_context("fork")
_WORKER_DIED = phrase(
    "một tiến trình kiểm tra dừng giữa chừng (bị giết, hoặc hết bộ nhớ); hãy chạy lại"
)


class Worker[T]:
    """A worker process that runs a function on a copy of this process's memory.

    The result is pickled. The function must not use a database connection of this process.
    """

    def __init__(self, work: Callable[[], T]) -> None:
        """Start the process."""
        self.pipe, sending = _FORK.Pipe(duplex=False)
        self._process = _FORK.Process(target=lambda: _send(sending, work), daemon=True)
        self._process.start()
        sending.close()  # now the pipe ends when the worker does

    def result(self) -> T:
        """Wait for the function's result, and return it.

        Re-raises the function's database errors, OSError and `_PICKLABLE_CONTENT_ERRORS`. Raises
        ChildProcessError if the process was killed or died of any other error.
        """
        try:
            result, error = self.pipe.recv()
        except EOFError:
            raise ChildProcessError(_WORKER_DIED) from None
        if error is not None:
            raise error
        typed_result: T = result
        return typed_result

    def __enter__(self) -> Self:
        """Return the worker, whose process has already started."""
        return self

    def __exit__(self, *_: object) -> None:
        """End the process, whether or not it has finished."""
        self._process.kill()
        self._process.join()


def _send[T](sending: Pipe[Any, Any], work: Callable[[], T]) -> None:
    try:
        answer: tuple[T | None, Exception | None] = work(), None
    except (psycopg.Error, OSError, *_PICKLABLE_CONTENT_ERRORS) as error:
        answer = None, error
    sending.send(answer)
