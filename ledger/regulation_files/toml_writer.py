"""Write tables as TOML, in the layout of the examples."""

import json
from collections.abc import Mapping, Sequence
from datetime import date
from decimal import Decimal

from ledger.kernel import patterns as re

_BARE_KEY = re.compile(r"[A-Za-z0-9_-]+")


def to_toml(tables: Mapping[str, object], comment: str = "") -> str:
    """Return a file with a comment at its top. None is left out, and points are quoted.

    >>> print(to_toml({"id": "a", "grades": [{"threshold": Decimal("95.00"), "name": None}]}))
    id = "a"
    <BLANKLINE>
    [[grades]]
    threshold = "95.00"
    <BLANKLINE>
    """
    top: dict[str, object] = {}
    sections = []
    for name, value in tables.items():
        if isinstance(value, Mapping):
            sections.append(f"[{_key(name)}]\n{_pairs(value)}")
        elif isinstance(value, list | tuple) and value and isinstance(value[0], Mapping):
            sections += [f"[[{_key(name)}]]\n{_pairs(row)}" for row in value]
        else:
            top[name] = value
    heading = "".join(f"# {line}\n" for line in comment.splitlines())
    return "\n".join(filter(None, [heading, _pairs(top), *sections]))


def _pairs(table: Mapping[str, object]) -> str:
    return "".join(f"{_key(k)} = {toml_value(v)}\n" for k, v in table.items() if v is not None)


def _key(name: str) -> str:
    return name if _BARE_KEY.fullmatch(name) else toml_value(name)


def toml_value(value: object) -> str:
    """Return one value as it stands in a file, on one line."""
    match value:
        case bool():
            return "true" if value else "false"
        case int() | float() | date():
            return str(value)
        case str() | Decimal():
            return json.dumps(str(value), ensure_ascii=False).replace("\x7f", "\\u007f")
        case Mapping():
            pairs = _pairs(value).removesuffix("\n").replace("\n", ", ")
            return f"{{ {pairs} }}"
        case Sequence():
            return f"[{', '.join(map(toml_value, value))}]"
        case _:
            return str(value)
