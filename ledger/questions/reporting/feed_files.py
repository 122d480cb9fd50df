"""A feed as a file: CSV or JSON Lines, written row by row."""

import json
import tempfile
from collections.abc import Container, Iterable, Iterator
from itertools import chain
from typing import IO, NamedTuple

from ledger.kernel.csv_cells import csv_lines, with_decimal_comma
from ledger.questions.reporting.feeds import FeedRow

MAX_BYTES_IN_MEMORY = 1024 * 1024
"""How many bytes of a file are kept in memory; a larger one is on disk."""
_CHUNK = 64 * 1024


class FeedFormat(NamedTuple):
    """What a feed is written as."""

    media_type: str
    has_decimal_comma: bool = False
    """A CSV has decimal commas and semicolons, for a spreadsheet with Vietnamese settings."""


class SpooledFile(NamedTuple):
    """A file that was written whole and is deleted once it is closed."""

    file: IO[bytes]
    length: int

    def chunks(self) -> Iterator[bytes]:
        """Yield the content, and close the file at the end or when the reader stops early."""
        with self.file as file:
            while chunk := file.read(_CHUNK):
                yield chunk


def serialise_rows(
    form: FeedFormat,
    columns: tuple[str, ...],
    rows: Iterable[FeedRow],
    decimals: Container[str] = (),
) -> Iterator[str]:
    """Yield rows as text, a part at a time; a CSV (RFC 4180) has a byte order mark and header.

    `decimals` are the columns that hold numbers such as "57.50". A code such as "1.2" looks the
    same, and keeps its point.
    """
    if form.media_type != "text/csv":
        for row in rows:
            yield json.dumps(row, ensure_ascii=False) + "\n"
        return
    with_commas = {column for column in columns if form.has_decimal_comma and column in decimals}
    cells = ([_cell(row[c], comma=c in with_commas) for c in columns] for row in rows)
    yield "\ufeff"
    yield from csv_lines(chain([columns], cells), ";" if form.has_decimal_comma else ",")


def spool_to_file(parts: Iterable[str]) -> SpooledFile:
    """Write text to a temporary file and return it, to be read from its beginning."""
    file: IO[bytes] = tempfile.SpooledTemporaryFile(MAX_BYTES_IN_MEMORY)  # noqa: SIM115 — closed by its reader
    try:
        for part in parts:
            file.write(part.encode())
        length = file.tell()
        file.seek(0)
    except BaseException:
        file.close()
        raise
    return SpooledFile(file, length)


def _cell(value: object, *, comma: bool) -> object:
    if isinstance(value, bool):
        return str(value).lower()
    return with_decimal_comma(value) if comma and isinstance(value, str) else value
