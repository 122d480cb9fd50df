"""Canonical JSON. It needs no event classes, so a process that only checks bytes starts fast."""

import json
from collections.abc import Mapping
from typing import Any, NoReturn

from msgspec.json import Decoder, Encoder
from pydantic_core import from_json

_CANONICAL = json.JSONEncoder(
    sort_keys=True, separators=(",", ":"), ensure_ascii=False, allow_nan=False
)


def canonical(value: Mapping[str, Any]) -> bytes:
    r"""Return canonical JSON of JSON-ready values.

    >>> canonical({"b": "đ", "a": [1]})
    b'{"a":[1],"b":"\xc4\x91"}'
    """
    return _CANONICAL.encode(value).encode()


def canonical_event(value: Mapping[str, Any]) -> bytes:
    """Return the same bytes as `canonical` for values without floats, which events never have.

    It is many times faster, which counts while the append lock is held.
    """
    return _write(value)


def read_canonical(data: bytes) -> dict[str, Any] | None:
    r"""Return the object that canonical JSON holds; None for other bytes, or if it has a float.

    >>> read_canonical(b'{"a":[1],"b":"\xc4\x91"}')
    {'a': [1], 'b': 'đ'}
    >>> read_canonical(b'{"b":"\xc4\x91","a":[1]}'), read_canonical(b'{"a":1.5}')
    (None, None)
    """
    try:
        value = _read(data)
        if type(value) is not dict or _write(value) != data:
            return None
        if len(data) > 2 * _DEEPEST and data.count(b"{") + data.count(b"[") > _DEEPEST:
            from_json(data)  # refuses what is nested too deeply to be read as an event
    except ValueError, RecursionError:
        return None
    return value


def all_canonical(texts: list[bytes]) -> bool:
    """Return whether each text is canonical JSON without a float; its depth is not checked."""
    try:
        return [*map(_write, map(_read, texts))] == texts
    except ValueError, RecursionError:
        return False


def no_float(number: str) -> NoReturn:
    """Refuse a number with a fraction or an exponent, for a parser of JSON."""
    raise ValueError(f"số thực {number}")


_read = Decoder(float_hook=no_float).decode
_write = Encoder(order="sorted").encode
_DEEPEST = 200
"""A nesting depth that is always accepted; JSON with fewer brackets needs no depth check."""
