"""Export the Vietnamese names of all events, fields and codes as plain data.

The standalone verifier has no event classes, and uses this data to describe events in words.
The data is embedded in the verifier and never read from a bundle. A field's "form" says how to
print its value, for example as a day or a number.
"""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from functools import cache
from typing import Any, get_args, get_origin

from pydantic.fields import FieldInfo

from ledger.aggregates.award import AUTHORITIES
from ledger.aggregates.award.terms import Authority
from ledger.aggregates.scorecard import SCORERS
from ledger.audit.evidence.phrases import Glossary
from ledger.kernel.actors import Role
from ledger.kernel.code_names import names_of
from ledger.kernel.events import STREAMS, TOPICS
from ledger.kernel.fields import (
    EVENT,
    FOR_PROGRAMS,
    STREAM,
    label_of,
    marks_of,
    names_something,
    plain,
)
from ledger.kernel.values import Value
from ledger.questions.inspecting.overrides import OVERRIDE_KINDS
from ledger.rulebook.formulas import LeafType
from ledger.rulebook.regulation import AWARDS, PARTY_LEVELS, SHIPPED, regulation

OPEN_NAMES = {
    **AWARDS,
    **{str(level): name for level, name in PARTY_LEVELS.items()},
    **SCORERS,
    **AUTHORITIES,
    **names_of(Authority),
    **names_of(LeafType),
}
"""Names of codes in fields whose type has no list of codes, and of awards and party ratings."""

_FORMS = (
    (FOR_PROGRAMS, "hidden"),
    (EVENT, "event"),
    (STREAM, "stream"),
    (date, "day"),
    (Decimal, "number"),
)


@cache
def glossary() -> Glossary:
    """Return the names of topics, streams and codes, and each field's label, form and codes."""
    records: dict[str, Any] = {}

    def describe_model(model: type[Value]) -> str:
        key = getattr(model, "topic", f"{model.__module__}.{model.__name__}")
        if key not in records:
            fields = records[key] = {}
            for name, field in model.model_fields.items():
                form = form_of(field) or ("verbatim" if name in {"code", "name"} else "")
                fields[name] = label_of(model, name), form, {**names_of(field.annotation)}
        return key

    def form_of(field: FieldInfo) -> str:
        marks = [*marks_of(field, object), *_types(field.annotation)]
        code = names_something(field)
        forms = (form for mark, form in _FORMS if mark in marks)
        inner = (describe_model(m) for m in marks if isinstance(m, type) and issubclass(m, Value))
        hint = plain(field.annotation)
        if get_origin(hint) is tuple and [*map(plain, get_args(hint))] == [int, int]:
            return "fraction"
        return next(forms, "") or next(inner, code.kinds[0] if code else "")

    return {
        "topics": {describe_model(kind): kind.viet_name for _, kind in sorted(TOPICS.items())},
        "natures": {t: kind.nature for t, kind in sorted(TOPICS.items()) if kind.nature != "FACT"},
        "records": records,
        "streams": {
            prefix: (state.stream_name, state.stream_key)
            for prefix, state in sorted(STREAMS.items())
        },
        "codes": {str(code): name for code, name in OPEN_NAMES.items()}
        | {code: regulation(code).known_as for code in SHIPPED},
        "roles": {**names_of(Role)},
        "overrides": {str(kind): name for kind, name in OVERRIDE_KINDS.items()},
    }


def _types(hint: object) -> Iterator[object]:
    yield hint
    for inner in get_args(hint):
        yield from _types(inner)
