"""The fields of an event (nội dung sự kiện) as rows for its page, for every kind of event.

A `DrawnValue` is a small tree that one macro of the templates draws. It holds text, a link to an
event, a document, more rows, or a table of records.
"""

import json
from collections.abc import Iterator, Mapping
from datetime import date
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, NamedTuple

from pydantic.fields import FieldInfo

from ledger.aggregates.award.wording import EventOnAwards
from ledger.aggregates.reprimand import batch_label
from ledger.audit.evidence.glossary import OPEN_NAMES
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.events import TOPICS, Event, viet_stream
from ledger.kernel.fields import (
    EVENT,
    FOR_PROGRAMS,
    STREAM,
    CodeOf,
    Codes,
    fields_with,
    label_of,
    marks_of,
)
from ledger.kernel.values import DocumentRef, Value, viet, viet_day
from ledger.rulebook.regulation import SHIPPED, regulation
from ledger.rulebook.tariffs import TARIFF_LINE, TARIFF_NAME
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME

Kind = Literal["text", "sentence", "number", "code", "event", "paper", "rows", "table", "list"]

_TECHNICAL = re.compile(r"[0-9a-f]{64}|[\w+/]{43}=|R-\d\d")
"""Matches a digest, or the id of an interpretation of the regulation, such as R-17."""

SHOWN_APART = frozenset({"reason", "document", "documents"})
"""Fields that the page of an event shows elsewhere."""


class DrawnValue(NamedTuple):
    """A value for the template to display. `kind` determines the type of `value`."""

    kind: Kind
    value: Any


class FactRow(NamedTuple):
    """A field with its name as people say it."""

    label: str
    shown: DrawnValue


class Grid(NamedTuple):
    """A table of records of one kind, with a column for each field that any of them has."""

    columns: tuple[str, ...]
    rows: tuple[tuple[DrawnValue | None, ...], ...]


def event_of(topic: str, facts: Mapping[str, object]) -> Event:
    """Rebuild an event object from its topic and the JSON payload in a query result."""
    return TOPICS[topic].model_validate_json(json.dumps(facts))


def fact_rows(
    facts: Value, *, without: frozenset[str] = frozenset(), names: Mapping[str, str] = OPEN_NAMES
) -> tuple[FactRow, ...]:
    """Return a row for each of `_visible_fields`, except placeholders and those in `without`."""
    if isinstance(facts, EventOnAwards) and (wording := facts.wording):
        names = {**names, **{term.code: term.name for term in (*wording.bodies, *wording.awards)}}
    without |= facts.placeholder_fields if isinstance(facts, Event) else frozenset()
    return tuple(
        FactRow(label_of(type(facts), name), _field(type(facts), name, value, names))
        for name, value in _visible_fields(facts)
        if name not in without
    )


def _field(kind: type[Value], name: str, value: object, names: Mapping[str, str]) -> DrawnValue:
    """Describe one field's value. A field named `says` is a generated sentence with codes in it."""
    if name == "says":
        return DrawnValue("sentence", value)
    return describe_value(kind.model_fields[name], value, names)


def describe_value(  # noqa: C901, PLR0911 — one row for each kind of value
    field: FieldInfo,
    value: Any,  # noqa: ANN401 — any stored value
    names: Mapping[str, str] = OPEN_NAMES,
) -> DrawnValue:
    """Return one value in the form in which templates draw it."""
    match value:
        case bool():
            return DrawnValue("text", "có" if value else "không")
        case int():
            return DrawnValue("event" if EVENT in marks_of(field, type(EVENT)) else "number", value)
        case Decimal():
            return DrawnValue("number", viet(value))
        case date():
            return DrawnValue("text", viet_day(value))
        case DocumentRef():
            return DrawnValue("paper", value)
        case Value():
            return DrawnValue("rows", fact_rows(value, names=names))
        case tuple() if value and all(type(v) is type(value[0]) for v in value):
            if isinstance(value[0], Value) and not isinstance(value[0], DocumentRef):
                return DrawnValue("table", _grid(value, names))
            return DrawnValue("list", tuple(describe_value(field, v, names) for v in value))
        case tuple():
            return DrawnValue("list", tuple(describe_value(field, v, names) for v in value))
        case Enum():
            return describe_value(field, value.value)
        case _:
            return _text(field, str(value), names)


def _text(field: FieldInfo, text: str, open_names: Mapping[str, str]) -> DrawnValue:
    """Describe a string: a code or stream by its name, a digest as code, free text unchanged."""
    if codes := next(marks_of(field, Codes), None):
        return DrawnValue("text", codes.display_name(text))
    if STREAM in marks_of(field, type(STREAM)):
        return DrawnValue("sentence", viet_stream(text))
    if any(mark.kinds == ("season",) for mark in marks_of(field, CodeOf)):
        return DrawnValue("sentence", f"năm {text}")
    names = {TOTAL_LINE: TOTAL_NAME, TARIFF_LINE: TARIFF_NAME}
    names |= names_of(field.annotation) or open_names
    if text in SHIPPED:
        return DrawnValue("text", regulation(text).known_as)
    if text in names:
        return DrawnValue("text", names[text])
    return DrawnValue("code" if _TECHNICAL.fullmatch(text) else "text", batch_label(text))


def _visible_fields(facts: Value) -> Iterator[tuple[str, Any]]:
    """Yield the name and value of each field that is set, not assumed, and meant for people."""
    hidden = {*fields_with(type(facts), FOR_PROGRAMS), *(vars(facts).get("assumed") or ())}
    for name in type(facts).model_fields:
        value = getattr(facts, name)
        if value is not None and value != () and name not in hidden:
            yield name, value


def _grid(records: tuple[Value, ...], open_names: Mapping[str, str]) -> Grid:
    record_values = [dict(_visible_fields(record)) for record in records]
    kind = type(records[0])
    names = [name for name in kind.model_fields if any(name in values for values in record_values)]
    return Grid(
        tuple(label_of(kind, name) for name in names),
        tuple(
            tuple(
                _field(kind, name, values[name], open_names) if name in values else None
                for name in names
            )
            for values in record_values
        ),
    )
