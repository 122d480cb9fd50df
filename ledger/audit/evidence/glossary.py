"""Export the Vietnamese names of all events, fields and codes as plain data.

The standalone verifier has no event classes, and uses this data to describe events in words.
The data is embedded in the verifier and never read from the evidence bundle that it checks.

`records` maps each event topic or nested model to its fields, each as (label, form, names of its
codes). The "form" says how to print a value: a name such as "day", the key of a nested model in
`records`, or the kind of thing that a code refers to. "verbatim" text is never replaced by the name
of a code. `natures` lists the topics that are not plain facts, such as decisions.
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
    bare_type,
    label_of,
    marks_of,
    referenced_kinds,
)
from ledger.kernel.values import Value
from ledger.questions.inspecting.override_tracker import OVERRIDE_KINDS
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
        """Add a model and those nested in it to `records`, and return its key there."""
        key = getattr(model, "topic", f"{model.__module__}.{model.__name__}")
        if key not in records:
            fields = records[key] = {}
            for name, field in model.model_fields.items():
                form = form_of(field) or ("verbatim" if name in {"code", "name"} else "")
                fields[name] = label_of(model, name), form, {**names_of(field.annotation)}
        return key

    def form_of(field: FieldInfo) -> str:
        """Return how to print a field's value; empty if it needs no special form."""
        # The field's `Annotated` metadata, and every type inside its annotation.
        marks = [*marks_of(field, object), *_types(field.annotation)]
        reference = referenced_kinds(field)
        hint = bare_type(field.annotation)
        if get_origin(hint) is tuple and [*map(bare_type, get_args(hint))] == [int, int]:
            return "fraction"
        for mark, form in _FORMS:
            if mark in marks:
                return form
        referenced_kind = reference.kinds[0] if reference else ""  # such as "unit"
        models = (mark for mark in marks if isinstance(mark, type) and issubclass(mark, Value))
        return next(map(describe_model, models), referenced_kind)

    return {
        # `describe_model` also fills `records`.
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
