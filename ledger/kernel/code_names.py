"""Vietnamese display names for the enumerated codes in requests and results (tên của mã).

Each list of codes, a `Literal` or an enumeration, registers its names with `name_codes`. The same
code can mean different things in two lists, so web pages look up names by the field's type.
"""

from collections.abc import Collection, Mapping
from enum import Enum, StrEnum
from types import UnionType
from typing import Annotated, Any, Final, Literal, Union, get_args, get_origin

_LISTS: Final[dict[Any, Mapping[str, str]]] = {}
"""The names of each list of codes, by the `Literal` or the enumeration that declares it."""


def name_codes[C: str](codes: Any, names: Mapping[C, str]) -> None:  # noqa: ANN401 — a Literal or an Enum
    """Register the Vietnamese display names of the codes in a `Literal` or an enumeration.

    Raises TypeError unless `names` has exactly those codes as keys.

    >>> name_codes(Literal["ODD", "EVEN"], {"ODD": "lẻ", "EVEN": "chẵn"})
    """
    if names.keys() != {*_codes(codes)}:
        raise TypeError(f"{codes}: codes and names differ: {names.keys() ^ {*_codes(codes)}}")
    _LISTS[codes] = {str(code): name for code, name in names.items()}


def names_of(hint: Any) -> Mapping[str, str]:  # noqa: ANN401 — any annotation
    """Return {code: display name} for the codes that a type annotation allows; empty if none.

    >>> names_of(Literal["EVEN", "ODD"] | None)
    {'ODD': 'lẻ', 'EVEN': 'chẵn'}
    """
    if get_origin(hint) is Annotated:
        return names_of(get_args(hint)[0])
    if get_origin(hint) in {Union, UnionType, tuple}:
        return {code: name for arg in get_args(hint) for code, name in names_of(arg).items()}
    if isinstance(hint, type) and issubclass(hint, Enum):
        return _LISTS.get(hint) or {str(m.value): m.viet for m in hint if hasattr(m, "viet")}
    if get_origin(hint) is Literal:
        return _LISTS.get(hint, {})
    return {}


def every_name() -> Mapping[str, str]:
    """Return the display names of all registered codes, for when a code's list is unknown.

    A code in several lists gets its name from the list registered first. Roles are registered
    first.
    """
    named_in_lists = (names.items() for names in reversed(_LISTS.values()))
    return {code: name for names in named_in_lists for code, name in names}


def all_names() -> set[str]:
    """Return the display names of all codes and enumeration members in the loaded modules."""
    lists = (*_LISTS, *(kind for kind in StrEnum.__subclasses__() if hasattr(kind, "viet")))
    return {name for codes in lists for name in names_of(codes).values()}


def _codes(codes: Any) -> tuple[str, ...]:  # noqa: ANN401 — a Literal or an Enum
    """Return the values of a `Literal` or an enumeration."""
    return get_args(codes) or tuple(str(member.value) for member in codes)


def codes_with_names(codes: Collection[str]) -> str:
    """Format codes for a message, each followed by its Vietnamese display name.

    The names come from the registered list with exactly these codes, or else from any list.

    >>> name_codes(Literal["ODD", "EVEN"], {"ODD": "lẻ", "EVEN": "chẵn"})
    >>> codes_with_names(["EVEN", "ODD"])
    'EVEN (chẵn), ODD (lẻ)'
    """
    labels = next((names for names in _LISTS.values() if names.keys() == {*codes}), None)
    labels = labels or every_name()
    return ", ".join(f"{code} ({labels[code]})" if code in labels else code for code in codes)
