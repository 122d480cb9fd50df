"""Many rows at once in PostgreSQL's text formats: CSV for COPY, and array literals.

The driver converts one value after the other, which takes about as long as computing the rows. A
JSON encoder converts them all in one call, and JSON differs from both formats only in its brackets
and escapes.
"""

import json
import re
from collections.abc import Iterable, Mapping, Sequence

from msgspec.json import Encoder

CSV = "(format csv, null 'null', encoding 'UTF8')"
"""The options of COPY for `as_csv`. A text is always quoted, so the text "null" stays a text."""

_SUPPORTED = re.compile(r"text|tsvector|date|bool|int[48]|numeric\(\d+,\d+\)")
_JSON = Encoder()
_ESCAPE = re.compile(rb"\\(?:u[0-9a-fA-F]{4}|.)")
_IN_CSV = {rb"\"": b'""'}


def supported(sql_type: str) -> bool:
    """Return whether values of a type can be written here; others are left to the driver."""
    return _SUPPORTED.fullmatch(sql_type) is not None


def as_csv(rows: Iterable[Sequence[object]]) -> bytes:
    r"""Return one or more rows as lines for COPY.

    >>> as_csv([(1, 'a "b" c'), (2, None)])
    b'1,"a ""b"" c"\n2,null\n'
    """
    return _unescaped(_escaped_lines(rows), _IN_CSV)


def as_csv_rows(rows: Iterable[Sequence[object]]) -> list[bytes]:
    r"""Return what `as_csv` returns, cut after each row.

    >>> as_csv_rows([(1, "a\nb"), (2, None)])
    [b'1,"a\nb"\n', b'2,null\n']
    """
    text = _escaped_lines(rows)
    lines = text.splitlines(keepends=True)
    return [_unescaped(line, _IN_CSV) for line in lines] if b"\\" in text else lines


def _escaped_lines(rows: Iterable[Sequence[object]]) -> bytes:
    # JSON escapes the line breaks in a text, so every real one is the end of a row.
    return _JSON.encode_lines(rows)[1:-2].replace(b"]\n[", b"\n") + b"\n"


def as_array(values: Sequence[object]) -> str:
    """Return values as an array literal.

    >>> as_array(["a, b", None, "null"])
    '{"a, b",null,"null"}'
    """
    inner = _unescaped(_JSON.encode(values)[1:-1], {rb"\"": rb"\"", rb"\\": rb"\\"})
    return f"{{{inner.decode()}}}"


def _unescaped(text: bytes, special: Mapping[bytes, bytes]) -> bytes:
    """Replace each escape of JSON by its character, or by what `special` gives for it."""
    if b"\\" not in text:
        return text
    return _ESCAPE.sub(lambda m: special.get(m[0]) or json.loads(b'"%b"' % m[0]).encode(), text)
