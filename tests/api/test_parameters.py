"""Every parameter of every route is checked as input, never trusted like stored JSON."""

from typing import Annotated

import pytest
from fastapi.dependencies.utils import _validate_value_with_model_field
from fastapi.params import Form
from fastapi.routing import APIRoute
from pydantic import TypeAdapter, ValidationError

from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from ledger.kernel.values import Code, Day, OneLine, Points, Text

TEXTS = (
    "", " ", "PX01", " PX01 ", "a b", "../a", "Phường", "e\u0301", "a\nb", "a\u202eb", "a\u200b", "x" * 65,
    "x" * 9000, "0", "1", "-1", "1.0", "1_0", " 1", "١", "1e3", "380,5", "899.995", "NaN", "9" * 30, "true",
    "yes", "null", '"3"', "[1]", "2024-12-20", "1999-12-31", "2024-02-30", "2024-12-20T00:00:00+07:00",
    "1734652800", "HEAD", "csv",
)  # fmt: skip


def parameters(dependant):
    yield from dependant.path_params + dependant.query_params
    yield from dependant.header_params + dependant.cookie_params
    yield from (field for field in dependant.body_params if isinstance(field.field_info, Form))
    for dependency in dependant.dependencies:
        yield from parameters(dependency)


def outcome(validate, text):
    """Return the value and the types of the errors."""
    try:
        return validate(text), []
    except ValidationError as invalid:
        return None, [error["type"] for error in invalid.errors()]


def test_fastapi_takes_of_each_parameter_what_its_type_takes_from_python():
    app = create_app(None, Identity([], BrowserSessions(), None))
    places, faults = set(), {}
    for route in app.routes:
        for field in parameters(route.dependant) if isinstance(route, APIRoute) else ():
            info = field.field_info
            places.add(type(info).__name__)
            adapter = TypeAdapter(Annotated[info.annotation, None, *info.metadata])
            for text in TEXTS:
                value, errors = _validate_value_with_model_field(
                    field=field, value=text, values={}, loc=()
                )
                taken = value, [error["type"] for error in errors]
                if taken != outcome(adapter.validate_python, text):
                    faults[field.name] = route.path, text, taken
    assert places >= {"Path", "Query", "Header", "Form"}
    assert faults == {}


@pytest.mark.parametrize(
    ("kind", "wrong"),
    [(Code, "a b"), (Text, " "), (OneLine, "a\nb"), (Points, "899.995"), (Day, "1999-12-31")],
)
def test_a_value_outside_a_record_is_checked_however_it_is_read(kind, wrong):
    for adapter in TypeAdapter(kind), TypeAdapter(kind | None):
        assert outcome(adapter.validate_strings, wrong) == (None, ["invalid"])
        for text in TEXTS:
            assert outcome(adapter.validate_strings, text) == outcome(adapter.validate_python, text)
