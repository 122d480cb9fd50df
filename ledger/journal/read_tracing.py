"""Tracks what a query reads, so that the cache knows which events invalidate it (ADR 56).

A read has one of these names:

    award/2024/PA   the events of this stream
    award/2024/     the list of streams with this prefix
    award/2024/*    the events of all those streams
    reading.award   a table

The recorder notes them whenever it lends a connection, so no read escapes it.
"""

import re
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from typing import Any, Self

from psycopg import Cursor

ANY = "*"
"""The events of all streams."""
UNNAMED = "connection.unnamed"
"""The name noted when a caller does not say what it reads; its result is then not cached."""
READS: ContextVar[set[str] | None] = ContextVar("reads", default=None)
_TABLE = re.compile(r"\b(?:ledger|reading|desk|reports)\.\w+")


def note_reads(names: Iterable[str]) -> None:
    """Add `names` to the dependencies of the query that is being traced, if there is one."""
    if (reads := READS.get()) is not None:
        reads.update(names)


def run_tracing_reads[T](ask: Callable[[], T]) -> tuple[T, set[str]]:
    """Run a query, and return its result with the names of what it read.

    An enclosing traced query receives those names only if this one raises.
    """
    reads = set[str]()
    outer = READS.set(reads)
    try:
        return ask(), reads
    except BaseException:
        if isinstance(outer.old_value, set):
            outer.old_value.update(reads)
        raise
    finally:
        READS.reset(outer)


def all_streams_under(prefix: str) -> str:
    """Return the name for the events of all streams that begin with a prefix.

    >>> all_streams_under("award/2024/"), all_streams_under("award/2024/P")
    ('award/2024/*', 'award/2024/*')
    """
    return prefix[: prefix.rfind("/") + 1] + ANY


def reads_outdated_by(stream: str, *, is_first: bool) -> list[str]:
    """Return the names of the reads that an event outdates.

    >>> reads_outdated_by("unit/PA", is_first=True)
    ['unit/PA', '*', 'unit/*', 'unit/']
    """
    prefixes = [stream[: n + 1] for n, sign in enumerate(stream) if sign == "/"] or [stream + "/"]
    return [stream, ANY, *(prefix + ANY for prefix in prefixes), *(prefixes if is_first else ())]


class NotingCursor(Cursor[Any]):
    """A cursor that notes the tables that its statements name."""

    def execute(self, query: Any, *params: Any, **options: Any) -> Self:  # noqa: ANN401 — psycopg's
        """Note the tables, and run the statement. One that names none cannot be traced."""
        text = query if isinstance(query, str) else query.as_string().replace('"', "")
        note_reads(_TABLE.findall(text) or ([] if text == "rollback" else [UNNAMED]))
        return super().execute(query, *params, **options)
