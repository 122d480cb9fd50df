"""Two functions that programs may still import from `ledger.questions.answer`; see `old_names`."""

from typing import Any, TypeVar

R = TypeVar("R")


def made(kind: type[R], *of: object, **more: object) -> R:
    """Return a record with the fields of other records, and more."""
    for other in reversed(of):
        more = vars(other) | more
    return kind(**more)


def holding(kind: type[R], fields: dict[str, Any]) -> R:
    """Return a record with these fields."""
    return kind(**fields)
