"""Tracebacks without data, which an administrator can pass on.

The message of an error may quote a person's name or text that somebody wrote. So it is kept only
for errors whose message Python itself writes about the program.
"""

import traceback
from collections.abc import Iterator
from pathlib import Path

_ABOUT_THE_PROGRAM = (
    ArithmeticError, AttributeError, ImportError, IndexError, MemoryError, NameError,
    NotImplementedError, RecursionError, TypeError,
)  # fmt: skip
_OF_POSTGRESQL = ("constraint_name", "table_name", "column_name")


def error_location(error: BaseException) -> str:
    """Return the file and line where an error was raised."""
    frames = traceback.extract_tb(error.__traceback__)
    return f"{Path(frames[-1].filename).name}:{frames[-1].lineno}" if frames else "?"


def safe_traceback(error: BaseException) -> str:
    """Return a summary line without personal data, then the tracebacks of the error chain."""
    return "\n".join([_safe_summary(error), *_traces(error)])


def _traces(error: BaseException) -> Iterator[str]:
    visited_ids: set[int] = set()
    current: BaseException | None = error
    while current is not None and id(current) not in visited_ids:
        visited_ids.add(id(current))
        yield "".join(traceback.format_tb(current.__traceback__)) + f"  {_safe_summary(current)}"
        current = current.__cause__ or (
            None if current.__suppress_context__ else current.__context__
        )
        if current is not None:
            yield "  do lỗi:"


def _safe_summary(error: BaseException) -> str:
    """Return an error's type, and only those details that cannot contain personal data."""
    name = type(error).__name__
    if isinstance(error, _ABOUT_THE_PROGRAM):
        return f"{name}: {error}"
    if isinstance(error, OSError) and error.strerror:
        return f"{name}: {error.strerror}"
    if state := getattr(error, "sqlstate", None):
        diag = getattr(error, "diag", None)
        names = [str(value) for n in _OF_POSTGRESQL if (value := getattr(diag, n, None))]
        return " ".join([f"{name}: {state}", *names])
    return name
