"""The words (lời) of a field: its name, how to fill it in, and an example.

    points: Annotated[Points, Called("Điểm", "Điểm của tiêu chí, tối đa hai số lẻ.", "12.50")]

They are declared on the field, or on a type that several fields share. Pages, the API's description
and the command line read them from there.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import cache
from types import UnionType
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo


class Called:
    """The words of a field. Fields of requests need all three, those of events only the label."""

    __slots__ = ("blank", "example", "hint", "label")

    def __init__(self, label: str, hint: str = "", example: object = None, blank: str = "") -> None:
        """Take them in Vietnamese; the example is a JSON value. `blank` names a choice not made."""
        self.label, self.hint, self.example, self.blank = label, hint, example, blank


class Link:
    """Marks the position of an event on which this one depends, and says why."""

    def __init__(self, why: str) -> None:
        """Take the reason in Vietnamese, with `{}` for the number."""
        self.why = why


class Codes:
    """Marks a text with a code of an open list, and names the codes."""

    def __init__(self, names: Mapping[str, str]) -> None:
        """Take the names by code."""
        self._names = names

    def named(self, text: str) -> str:
        """Return the name of a code, then the part after its slash; an unknown code unchanged.

        >>> Codes({"MODELS": "đăng ký mô hình"}).named("MODELS/PX05")
        'đăng ký mô hình (PX05)'
        """
        code, _, part = text.partition("/")
        if code not in self._names:
            return text
        return f"{self._names[code]} ({part})" if part else self._names[code]


class CodeOf:
    """Marks a code with the kinds of things that it may name, so that forms offer those by name."""

    def __init__(self, *kinds: str) -> None:
        """Take the kinds, such as `unit`; `ledger.office.desk.choices` knows them all."""
        self.kinds = kinds


class NeverChosen:
    """Marks a field with codes of its list that the act always refuses, so no form offers them."""

    def __init__(self, *codes: str) -> None:
        """Take the codes."""
        self.codes = frozenset(codes)


class Topics:
    """Marks the position of an event with the topics that the event may have."""

    def __init__(self, *begin: str) -> None:
        """Take topics, or what they begin with."""
        self.begin = begin


class _Mark:
    """Marks what a field means to pages and queries, whatever its name is."""

    def __init__(self, says: str) -> None:
        self.says = says

    def __repr__(self) -> str:
        return f"<{self.says}>"


EVENT = _Mark("the position of an event")
STREAM = _Mark("the id of another stream")
STATED = _Mark("the author's reason")
BASIS = _Mark("a document that the event rests on")
NEW_CODE = _Mark("a code that the act gives to something new")
ORDERED = _Mark("a list whose order says something")
NUMBER = _Mark("a number that is written as text")
BLANK_IS_NULL = _Mark("a count that is 0 if a program leaves it out, and null if its box is blank")
FOR_PROGRAMS = _Mark("an identifier for programs, which pages leave out")

M = TypeVar("M")


def marks_of(field: FieldInfo, kind: type[M]) -> Iterator[M]:
    """Yield the marks of a kind on a field, the last one first, then those on its type."""
    yield from (mark for mark in reversed(field.metadata) if isinstance(mark, kind))
    yield from marks_in(field.annotation, kind)


def blank_counts(model: type[BaseModel]) -> dict[str, None]:
    """Return a null for each count of a model that would be taken as 0 if it were left out."""
    fields = model.model_fields.items()
    return {name: None for name, field in fields if BLANK_IS_NULL in marks_of(field, _Mark)}


def names_something(field: FieldInfo) -> CodeOf | None:
    """Return what the code in a field names; None if it is a new code, or no code at all."""
    marks = (m for m in marks_of(field, object) if isinstance(m, CodeOf) or m is NEW_CODE)
    found = next(marks, None)
    return found if isinstance(found, CodeOf) else None


def marks_in(hint: Any, kind: type[M]) -> Iterator[M]:  # noqa: ANN401 — any annotation
    """Yield the marks inside an annotation, such as those of `Code` in `Code | None`."""
    if get_origin(hint) is Annotated:
        inner, *marks = get_args(hint)
        yield from (mark for mark in reversed(marks) if isinstance(mark, kind))
        yield from marks_in(inner, kind)
    elif get_origin(hint) in {Union, UnionType, tuple}:
        for one in get_args(hint):
            yield from marks_in(one, kind)


@cache
def fields_with(model: type[BaseModel], mark: object) -> tuple[str, ...]:
    """Return the names of a model's fields that have a mark such as `EVENT`, in order."""
    return tuple(n for n, f in model.model_fields.items() if mark in marks_of(f, type(mark)))


def words_of(field: FieldInfo) -> Called | None:
    """Return the words of a field, or else of its type; None if neither has any."""
    return next(marks_of(field, Called), None)


def label_of(model: type[BaseModel], name: str) -> str:
    """Return the label of a model's field. LookupError: it has none."""
    words = words_of(model.model_fields[name])
    if words is None:
        raise LookupError(f"{model.__name__}.{name} has no label")
    return words.label


def example_of(field: FieldInfo) -> Any:  # noqa: ANN401 — as JSON has it
    """Return an example of a field: its own, or one made from its type."""
    return _own_example(field.metadata, field.annotation)


def _own_example(marks: Sequence[object], hint: Any) -> Any:  # noqa: ANN401
    """Return the example of one of the marks, the last one first, or one made from the type."""
    words = (mark for mark in reversed(marks) if isinstance(mark, Called))
    own = next((one.example for one in words if one.example is not None), None)
    return _example(hint) if own is None else own


def _example(hint: Any) -> Any:  # noqa: ANN401, PLR0911 — one answer for each kind of type
    if get_origin(hint) is Annotated:
        inner, *marks = get_args(hint)
        return _own_example(marks, inner)
    if get_origin(hint) in {Union, UnionType}:
        return _example(get_args(hint)[0])
    if get_origin(hint) is tuple:
        item = _example(get_args(hint)[0])
        return None if item is None else [item]
    if get_origin(hint) is Literal:
        return get_args(hint)[0]
    if isinstance(hint, type):
        if issubclass(hint, BaseModel):
            required = {n: f for n, f in hint.model_fields.items() if f.is_required()}
            return {name: example_of(field) for name, field in required.items()}
        if issubclass(hint, Enum):
            return next(iter(hint)).value
        return _PLAIN.get(hint)
    return None


_PLAIN: dict[type, object] = {
    bool: True,
    int: 1,
    Decimal: "12.50",
    date: "2024-12-05",
}


def describe_fields(model: type[BaseModel], properties: dict[str, Any]) -> None:
    """Add label, hint and example to the properties of a model's JSON schema."""
    for name, said in properties.items():
        field = model.model_fields.get(name)
        if field is None or (words := words_of(field)) is None:
            continue
        said["title"] = words.label
        if hint := " ".join(filter(None, (words.hint, said.get("description")))):
            said["description"] = hint
        if (example := example_of(field)) is not None:
            said["examples"] = [example]


def values_in(record: BaseModel) -> Iterator[tuple[type[BaseModel], str, Any]]:
    """Yield each plain value in a record, at any depth, with the model and field that have it."""
    for name, value in vars(record).items():
        for one in value if isinstance(value, tuple) else (value,):
            if isinstance(one, BaseModel):
                yield from values_in(one)
            elif one is not None:
                yield type(record), name, one


def plain(hint: Any) -> Any:  # noqa: ANN401 — any annotation
    """Return an annotation without its marks and without None."""
    if get_origin(hint) is Annotated:
        return plain(get_args(hint)[0])
    if get_origin(hint) in {Union, UnionType}:
        return plain(next(one for one in get_args(hint) if one is not type(None)))
    return hint
