"""Metadata for model fields: a label, a hint and an example (lời), and semantic markers.

    points: Annotated[Points, Called("Điểm", "Điểm của tiêu chí, tối đa hai số lẻ.", "12.50")]

Web pages, the API description and the command line all describe the same fields. So the metadata is
declared once, on the field or on a shared type, and they all read it from there. A "mark" is any
object in the metadata of an `Annotated` type.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import cache, lru_cache
from types import UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo


class Called:
    """A field's label, hint and example. Request fields need all three, event fields the label."""

    __slots__ = ("blank", "example", "hint", "label")

    def __init__(self, label: str, hint: str = "", example: object = None, blank: str = "") -> None:
        """Store the Vietnamese texts and the example, which is a JSON value.

        `blank` is the label of the empty option in a list of choices.
        """
        self.label, self.hint, self.example, self.blank = label, hint, example, blank


class Link:
    """Marks a field that holds the position of an event on which this event depends."""

    def __init__(self, reason: str) -> None:
        """Store the reason for the dependency, in Vietnamese, with `{}` for the event position."""
        self.why = reason


class Codes:
    """Marks a text field that holds a code from an open-ended list, and names the known codes."""

    def __init__(self, names: Mapping[str, str]) -> None:
        """Store the display names of the known codes, keyed by code."""
        self._names = names

    def display_name(self, text: str) -> str:
        """Return a code's display name, followed by any `/suffix` in parentheses.

        An unknown code is returned unchanged.

        >>> Codes({"MODELS": "đăng ký mô hình"}).display_name("MODELS/PX05")
        'đăng ký mô hình (PX05)'
        """
        code, _, part = text.partition("/")
        if code not in self._names:
            return text
        return f"{self._names[code]} ({part})" if part else self._names[code]


class CodeOf:
    """Marks a code field with the kinds of entities it refers to, so that forms can list them."""

    def __init__(self, *kinds: str) -> None:
        """Store the entity kinds, such as `unit`. `ledger.desk.forms.choices` defines them all."""
        self.kinds = kinds


class NeverChosen:
    """Marks the codes that a command always refuses in a field, so that forms omit them."""

    def __init__(self, *codes: str) -> None:
        """Store the codes that forms must not offer."""
        self.codes = frozenset(codes)


class Topics:
    """Marks a field that holds an event position with the topics which that event may have."""

    def __init__(self, *begin: str) -> None:
        """Store the allowed event topics, or prefixes of them."""
        self.prefixes = begin


class _Mark:
    """A marker that gives pages and queries a field's meaning, independently of its name."""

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


def marks_of[M](field: FieldInfo, kind: type[M]) -> Iterator[M]:
    """Yield a field's `Annotated` metadata of type `kind`, last declared first.

    The field's own metadata comes before the metadata nested in its type.
    """
    marks = (*reversed(field.metadata), *_marks_of_type(field))
    return (mark for mark in marks if isinstance(mark, kind))


@lru_cache(maxsize=16_384)
def _marks_of_type(field: FieldInfo) -> tuple[object, ...]:
    return tuple(marks_in(field.annotation, object))


def blank_counts(model: type[BaseModel]) -> dict[str, None]:
    """Return {field name: None} for the model's count fields that are marked `BLANK_IS_NULL`.

    Such a count defaults to 0 when omitted, so an unknown count must be sent as an explicit null.
    """
    fields = model.model_fields.items()
    return {name: None for name, field in fields if BLANK_IS_NULL in marks_of(field, _Mark)}


def referenced_kinds(field: FieldInfo) -> CodeOf | None:
    """Return the marker that lists which kinds of existing entities a code field refers to.

    Return None if the field holds the code of something being created, or no code at all.
    """
    marks = (m for m in marks_of(field, object) if isinstance(m, CodeOf) or m is NEW_CODE)
    mark = next(marks, None)
    return mark if isinstance(mark, CodeOf) else None


def marks_in[M](hint: Any, kind: type[M]) -> Iterator[M]:  # noqa: ANN401 — any annotation
    """Yield the `Annotated` metadata of type `kind` in an annotation, last declared first.

    This looks inside unions and tuples, so it finds the metadata of `Code` in `Code | None`.
    """
    if get_origin(hint) is Annotated:
        inner, *marks = get_args(hint)
        yield from (mark for mark in reversed(marks) if isinstance(mark, kind))
        yield from marks_in(inner, kind)
    elif get_origin(hint) in {Union, UnionType, tuple}:
        for member in get_args(hint):
            yield from marks_in(member, kind)


@cache
def fields_with(model: type[BaseModel], mark: object) -> tuple[str, ...]:
    """Return the names of the model's fields that are annotated with a marker, such as `EVENT`."""
    return tuple(n for n, f in model.model_fields.items() if mark in marks_of(f, type(mark)))


def caption_of(field: FieldInfo) -> Called | None:
    """Return the label, hint and example of a field or else of its type, or None if it has none."""
    return next(marks_of(field, Called), None)


def label_of(model: type[BaseModel], name: str) -> str:
    """Return the Vietnamese label of a model's field. Raises LookupError if it has none."""
    words = caption_of(model.model_fields[name])
    if words is None:
        raise LookupError(f"{model.__name__}.{name} has no label")
    return words.label


def example_of(field: FieldInfo) -> Any:  # noqa: ANN401 — as JSON has it
    """Return an example JSON value for a field: the declared one, or one derived from its type."""
    return _own_example(field.metadata, field.annotation)


def _own_example(marks: Sequence[object], hint: Any) -> Any:  # noqa: ANN401
    """Return the last example declared in the metadata `marks`, or derive one from the type."""
    words = (mark for mark in reversed(marks) if isinstance(mark, Called))
    example = next((label.example for label in words if label.example is not None), None)
    return _example(hint) if example is None else example


def _example(hint: Any) -> Any:  # noqa: ANN401, PLR0911 — one answer for each kind of type
    """Derive an example JSON value from a type annotation, or return None if there is none."""
    if get_origin(hint) is Annotated:
        inner, *marks = get_args(hint)
        return _own_example(marks, inner)
    if get_origin(hint) in {Union, UnionType}:
        return _example(get_args(hint)[0])
    if get_origin(hint) is tuple:
        items = [_example(item) for item in get_args(hint) if item is not ...]
        return None if None in items else items
    if get_origin(hint) is Literal:
        return get_args(hint)[0]
    if isinstance(hint, type):
        if issubclass(hint, BaseModel):
            required_fields = {n: f for n, f in hint.model_fields.items() if f.is_required()}
            members = {name: example_of(field) for name, field in required_fields.items()}
            return None if None in members.values() else members
        if issubclass(hint, Enum):
            return next(iter(hint)).value
        return _EXAMPLES_BY_TYPE.get(hint)
    return None


_EXAMPLES_BY_TYPE: dict[type, object] = {
    bool: True,
    int: 1,
    Decimal: "12.50",
    date: "2024-12-05",
}


def describe_fields(model: type[BaseModel], properties: dict[str, Any]) -> None:
    """Add each field's label, hint and example to a model's JSON schema `properties`, in place."""
    for name, schema in properties.items():
        field = model.model_fields.get(name)
        if field is None or (words := caption_of(field)) is None:
            continue
        schema["title"] = words.label
        if hint := " ".join(filter(None, (words.hint, schema.get("description")))):
            schema["description"] = hint
        if (example := example_of(field)) is not None:
            schema["examples"] = [example]


def values_in(record: BaseModel) -> Iterator[tuple[type[BaseModel], str, Any]]:
    """Yield (model class, field name, value) for each leaf value in a model, except None.

    This descends into nested models and tuples.
    """
    for name, value in vars(record).items():
        for element in value if isinstance(value, tuple) else (value,):
            if isinstance(element, BaseModel):
                yield from values_in(element)
            elif element is not None:
                yield type(record), name, element


def bare_type(hint: Any) -> Any:  # noqa: ANN401 — any annotation
    """Strip `Annotated` metadata and `| None` from an annotation. A union gives its first type."""
    if get_origin(hint) is Annotated:
        return bare_type(get_args(hint)[0])
    if get_origin(hint) in {Union, UnionType}:
        return bare_type(next(member for member in get_args(hint) if member is not type(None)))
    return hint
