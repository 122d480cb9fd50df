"""Fast bulk encoding of rows in PostgreSQL's text formats: CSV for COPY, and array literals.

The driver converts values one by one, which takes about as long as computing the rows. A JSON
encoder converts them all in one call, and JSON differs from both formats only in its brackets and
escapes.
"""

import json
import re
from collections.abc import Iterable, Mapping, Sequence

from msgspec.json import Encoder

CSV = "(format csv, null 'null', encoding 'UTF8')"
"""The COPY options for `as_csv`. Strings are always quoted, so "null" is not read as NULL."""

_SUPPORTED = re.compile(r"text|tsvector|date|bool|int[48]|numeric\(\d+,\d+\)")
_JSON = Encoder()
_ESCAPE = re.compile(rb"\\(?:u[0-9a-fA-F]{4}|.)")
_IN_CSV = {rb"\"": b'""'}


def can_encode(sql_type: str) -> bool:
    """Return whether this module can encode an SQL type. Other types are left to the driver."""
    return _SUPPORTED.fullmatch(sql_type) is not None


def as_csv(rows: Iterable[Sequence[object]]) -> bytes:
    r"""Encode one or more rows as CSV for PostgreSQL's COPY.

    >>> as_csv([(1, 'a "b" c'), (2, None)])
    b'1,"a ""b"" c"\n2,null\n'
    """
    return _unescape(_escaped_lines(rows), _IN_CSV)


def as_csv_rows(rows: Iterable[Sequence[object]]) -> list[bytes]:
    r"""Encode rows as CSV for PostgreSQL's COPY, returning one bytes object per row.

    >>> as_csv_rows([(1, "a\nb"), (2, None)])
    [b'1,"a\nb"\n', b'2,null\n']
    """
    text = _escaped_lines(rows)
    lines = text.splitlines(keepends=True)
    return [_unescape(line, _IN_CSV) for line in lines] if b"\\" in text else lines


def _escaped_lines(rows: Iterable[Sequence[object]]) -> bytes:
    # JSON escapes the line breaks in a text, so every real one is the end of a row.
    return _JSON.encode_lines(rows)[1:-2].replace(b"]\n[", b"\n") + b"\n"


def as_array(values: Sequence[object]) -> str:
    """Encode values as a PostgreSQL array literal.

    >>> as_array(["a, b", None, "null"])
    '{"a, b",null,"null"}'
    """
    inner = _unescape(_JSON.encode(values)[1:-1], {rb"\"": rb"\"", rb"\\": rb"\\"})
    return f"{{{inner.decode()}}}"


def _unescape(text: bytes, special: Mapping[bytes, bytes]) -> bytes:
    """Decode the JSON escape sequences in `text`, using the replacements in `special` first."""
    if b"\\" not in text:
        return text
    return _ESCAPE.sub(lambda m: special.get(m[0]) or json.loads(b'"%b"' % m[0]).encode(), text)
