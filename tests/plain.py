"""Plain words: what no sentence for an official may carry — codes, names of fields, acts and streams."""

import re
from collections.abc import Iterable, Iterator
from enum import Enum
from functools import cache
from typing import Any, Literal, get_args, get_origin

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.aggregates import KINDS
from ledger.kernel.events import TOPICS

_WORD = re.compile(r"[A-Za-z][A-Za-z0-9_.-]*(?:/[A-Za-z0-9_./-]+)?")
_CHOICE = re.compile(r"([A-Za-z][A-Za-z0-9_./-]*) \([^()]*[^\W\d_]{2}[^()]*\)")
_AFTER_NAME = re.compile(r"» \(([a-z.-]+)\)")
_FIELD = re.compile(r"[a-z]+(_[a-z0-9]+)+")
_STREAM = re.compile(rf"({'|'.join(KINDS)})/\S+")


@cache
def vocabulary() -> frozenset[str]:
    """Return every code that the ledger itself chose: of enumerations and literals, and of acts."""
    models = [*TOPICS.values(), *(action.body for action in ACTIONS.values())]
    found = {code for model in models for code in _codes(model, set())}
    return frozenset(code for code in found if not code.isdigit()) | ACTIONS.keys() | TOPICS.keys()


def _codes(hint: Any, seen: set[Any]) -> Iterator[str]:
    if isinstance(hint, type) and issubclass(hint, Enum):
        yield from (str(member.value) for member in hint)
    elif isinstance(hint, type) and issubclass(hint, BaseModel):
        if hint not in seen:
            seen.add(hint)
            for field in hint.model_fields.values():
                yield from _codes(field.annotation, seen)
    elif get_origin(hint) is Literal:
        yield from (str(code) for code in get_args(hint))
    else:
        for one in get_args(hint):
            yield from _codes(one, seen)


def codes_in(says: str, given: Iterable[str] = ()) -> list[str]:
    """Return the codes in a sentence, but for those that its reader gave himself.

    A code beside its name is told so that it can be entered: `MODELS (đăng ký mô hình)`,
    `«Suy tôn» (award.nominate)`.
    """
    given = (code.lstrip("0123456789_.-").rstrip(".-") for code in given)  # as words are found
    own = {*given, *_CHOICE.findall(says), *_AFTER_NAME.findall(says)}
    return [
        word
        for word in (found.strip(".-") for found in _WORD.findall(says))
        if word not in own
        and (word in vocabulary() or _FIELD.fullmatch(word) or _STREAM.fullmatch(word))
    ]
