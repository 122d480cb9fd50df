"""A feed as a file: CSV or JSON Lines, written row by row."""

import json
import tempfile
from collections.abc import Container, Iterable, Iterator
from itertools import chain
from typing import IO, NamedTuple

from ledger.kernel.csv_cells import csv_lines, with_comma
from ledger.questions.reporting.feeds import FeedRow

IN_MEMORY = 1024 * 1024
"""How many bytes of a file are kept in memory; a larger one is on disk."""
_CHUNK = 64 * 1024


class FeedFormat(NamedTuple):
    """What a feed is written as."""

    media_type: str
    comma: bool = False
    """A CSV has decimal commas and semicolons, for a spreadsheet with Vietnamese settings."""


class KeptFile(NamedTuple):
    """A file that was written whole and is deleted once it is closed."""

    file: IO[bytes]
    length: int

    def chunks(self) -> Iterator[bytes]:
        """Yield the content; the file is closed at the end, also where the reader goes away."""
        with self.file as file:
            while chunk := file.read(_CHUNK):
                yield chunk


def text_of(
    form: FeedFormat,
    columns: tuple[str, ...],
    rows: Iterable[FeedRow],
    decimals: Container[str] = (),
) -> Iterator[str]:
    """Yield rows as text, a part at a time; a CSV has a byte order mark and a head (RFC 4180).

    `decimals` are the columns that hold numbers such as "57.50". A code such as "1.2" looks the
    same, and keeps its point.
    """
    if form.media_type != "text/csv":
        for row in rows:
            yield json.dumps(row, ensure_ascii=False) + "\n"
        return
    with_commas = {column for column in columns if form.comma and column in decimals}
    cells = ([_cell(row[c], comma=c in with_commas) for c in columns] for row in rows)
    yield "\ufeff"
    yield from csv_lines(chain([columns], cells), ";" if form.comma else ",")


def kept_file(parts: Iterable[str]) -> KeptFile:
    """Write text to a temporary file and return it, to be read from its beginning."""
    file: IO[bytes] = tempfile.SpooledTemporaryFile(IN_MEMORY)  # noqa: SIM115 — closed by its reader
    try:
        for part in parts:
            file.write(part.encode())
        length = file.tell()
        file.seek(0)
    except BaseException:
        file.close()
        raise
    return KeptFile(file, length)


def _cell(value: object, *, comma: bool) -> object:
    if isinstance(value, bool):
        return str(value).lower()
    return with_comma(value) if comma and isinstance(value, str) else value
