"""Parse canonical JSON strictly, so that each content has only one valid form.

Keys are sorted and unique, there are no spaces, the text is UTF-8, numbers are whole and points are
strings: the format in which the journal stores its events.
"""

import json
from typing import Any, NoReturn

from ledger.proofs.merkle.strict_parsing import MalformedText

MAX_JSON_BYTES = 16_000_000
"""The longest JSON text that is accepted, in bytes."""

_MAX_DIGITS = 19


def canonical_json(value: object) -> bytes:
    r"""Return canonical JSON of JSON-ready values.

    >>> canonical_json({"b": "đ", "a": [1]})
    b'{"a":[1],"b":"\xc4\x91"}'
    """
    return json.dumps(
        value, sort_keys=True, separators=(",", ":"), ensure_ascii=False, allow_nan=False
    ).encode()


def json_object(data: bytes, place: str) -> dict[str, Any]:
    """Parse a canonical JSON object. Raises MalformedText, naming `place`, for anything else."""
    if len(data) > MAX_JSON_BYTES:
        raise MalformedText(place, f"dài quá {MAX_JSON_BYTES} byte")
    try:
        value = json.loads(
            data.decode("utf-8"),
            parse_int=_parse_integer,
            parse_float=_refuse_number,
            parse_constant=_refuse_number,
            object_pairs_hook=_unique_members,
        )
        canonical = canonical_json(value)
    except UnicodeDecodeError as error:
        raise MalformedText(f"{place}, byte {error.start}", "không phải UTF-8") from None
    except json.JSONDecodeError as error:
        raise MalformedText(f"{place}, ký tự {error.pos}", "không phải JSON") from None
    except RecursionError:
        raise MalformedText(place, "JSON lồng nhau quá sâu") from None
    except ValueError as error:
        raise MalformedText(place, f"JSON không dùng được: {error}") from None
    if canonical != data:
        raise MalformedText(place, "JSON không ở dạng chuẩn")
    if not isinstance(value, dict):
        raise MalformedText(place, "không phải một đối tượng JSON")
    return value


def _parse_integer(digits: str) -> int:
    if len(digits) > _MAX_DIGITS:
        raise ValueError("số quá lớn")
    return int(digits)


def _refuse_number(literal: str) -> NoReturn:
    raise ValueError(f"số {literal[:20]} không được dùng")


def _unique_members(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members: dict[str, Any] = {}
    for key, value in pairs:
        if key in members:
            raise ValueError(f"khóa {key[:40]!r} có hai lần")
        members[key] = value
    return members
