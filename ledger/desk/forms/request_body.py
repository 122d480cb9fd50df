"""Convert between a form's flat text fields and the JSON request body of a command.

For example, the field `lines.0.points` becomes `body["lines"][0]["points"]`, and the day
05/12/2024 becomes 2024-12-05. Validation errors (faults) are mapped back to field names.
"""

from collections.abc import Iterable, Iterator
from datetime import date
from decimal import Decimal
from typing import Any, get_args, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from ledger.acts.correcting.requests import RequestValues, row_model, values_for_model
from ledger.aggregates.scorecard import SelfScored
from ledger.desk.forms.fields import variants
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormInput
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.fields import NUMBER, bare_type, blank_counts, caption_of, marks_of
from ledger.kernel.refusals import Path
from ledger.kernel.values import TYPED_DAY, DayMark, typed_points, viet_day, with_decimal_point

_MONTH = re.compile(r"(\d{1,2})\s*[/.-]\s*(\d{4})")


def body_of(model: type[BaseModel], form_input: FormInput, prefix: str = "") -> dict[str, Any]:
    """Return the JSON value of a body; what was left empty is left out, or null.

    Nothing is judged here: what cannot be read goes on as it was typed, and the act refuses it in
    its own words.
    """
    body = {}
    for name, field in model.model_fields.items():
        path = f"{prefix}{name}"
        value: Any
        if models := variants(field.annotation):
            value = _chosen_variant(models, path, form_input)
        else:
            value = _value(bare_type(field.annotation), path, form_input)
        if isinstance(value, str):
            value = _as_text(field, value)
        if value not in (None, "", [], {}):
            body[name] = value
    # One form field may hold both the organisation that is acted for and its role, as BODY:ROLE.
    if "represented" in model.model_fields and ":" in body.get("on_behalf_of", ""):
        body["on_behalf_of"], _, body["represented"] = body["on_behalf_of"].partition(":")
    # Some counts default to 0 when omitted, so a blank one is sent as null. An empty body stays so.
    return body and {**blank_counts(model), **body}


def record_as_fields(record: BaseModel) -> list[tuple[str, str]]:
    """Return a flat model of strings as (field name, text) pairs, without empty values."""
    return [
        (name, text)
        for name, value in record
        if value
        for text in (value if isinstance(value, tuple) else (value,))
    ]


def _chosen_variant(
    models: tuple[type[BaseModel], ...], name: str, form_input: FormInput
) -> dict[str, Any]:
    """Return the record of the chosen kind; what was typed for other kinds is left out."""
    kind = form_input.value(f"{name}.kind")
    for model in models:
        if kind in names_of(model.model_fields["kind"].annotation):
            return body_of(model, form_input, f"{name}.")
    return {"kind": kind} if kind else {}


def fields_of_unchosen_kinds(
    model: type[BaseModel], form_input: FormInput, prefix: str = ""
) -> Iterator[str]:
    """Yield the fields that are filled in for another kind of record than the chosen one."""
    for name, field in model.model_fields.items():
        path = f"{prefix}{name}"
        if models := variants(field.annotation):
            chosen_record = _chosen_variant(models, path, form_input)
            for other in models:
                for part, value in body_of(other, form_input, f"{path}.").items():
                    # A radio button cannot be unticked, so only what is typed counts.
                    is_tick = type(value) is bool or names_of(other.model_fields[part].annotation)
                    if part not in chosen_record and not is_tick:
                        yield f"{path}.{part}"
        elif (item := row_model(field.annotation)) and any(
            variants(row_field.annotation) for row_field in item.model_fields.values()
        ):
            for number in form_input.row_numbers(path):
                yield from fields_of_unchosen_kinds(item, form_input, f"{path}.{number}.")


def _value(bare: Any, name: str, form_input: FormInput) -> Any:  # noqa: ANN401 — any JSON value
    if get_origin(bare) is tuple:
        item = bare_type(get_args(bare)[0])
        if isinstance(item, type) and issubclass(item, BaseModel):
            rows = (n for n in form_input.row_numbers(name) if form_input.is_filled(f"{name}.{n}."))
            return [body_of(item, form_input, f"{name}.{n}.") for n in rows]
        lines = (
            line.strip() for entry in form_input.typed.get(name, ()) for line in entry.split("\n")
        )
        return [_parse_text(item, line) for line in lines if line]
    if isinstance(bare, type) and issubclass(bare, BaseModel):
        return body_of(bare, form_input, f"{name}.")
    text = form_input.value(name).replace("\r\n", "\n").strip()
    if bare is Decimal and name.endswith("amount"):  # no maximum would catch «1.500» as thousands
        return with_decimal_point(text.replace(" ", ""))
    return _parse_text(bare, text)


def _parse_text(bare: Any, text: str) -> Any:  # noqa: ANN401 — any JSON value
    """Return one value: a day as JSON has it, a number, a yes or no, or the text itself."""
    if bare is bool:
        return text == "1" if text else None
    if bare is int and re.fullmatch(r"\d{1,18}", text):
        return int(text)
    if bare is Decimal:
        return typed_points(text)
    if _is_day(bare) and (match := TYPED_DAY.fullmatch(text)):
        day, month, year = match.groups()
        return f"{year}-{int(month):02d}-{int(day):02d}"
    return text


def _as_text(field: FieldInfo, value: str) -> str:
    """Normalise a text field that holds a number (decimal point) or a month (YYYY-MM)."""
    if NUMBER in marks_of(field, type(NUMBER)):
        return with_decimal_point(value)
    if any(marks_of(field, DayMark)) and (match := _MONTH.fullmatch(value)):
        return f"{match[2]}-{int(match[1]):02d}"
    return value


def _is_day(bare: Any) -> bool:  # noqa: ANN401 — any annotation
    return getattr(bare, "__name__", "") == "date"


def value_as_fields(value: object, name: str) -> Iterator[tuple[str, str]]:
    """Yield the fields in which a value of a body would be typed; the inverse of `body_of`.

    >>> list(value_as_fields(Decimal("70.50"), "criteria.3.max"))
    [('criteria.3.max', '70,50')]
    """
    if isinstance(value, BaseModel):
        for part in type(value).model_fields:
            yield from value_as_fields(getattr(value, part), f"{name}.{part}")
    elif isinstance(value, tuple):
        for index, element in enumerate(value):
            yield from value_as_fields(
                element, f"{name}.{index}" if isinstance(element, BaseModel) else name
            )
    elif value is not None:
        yield name, _as_typed(value)


def typed_fields(
    model: type[BaseModel], known_values: RequestValues, begins: str = ""
) -> Iterator[tuple[str, str]]:
    """Yield the form fields for known values of a request, to prefill its form.

    A self-scored row is marked as having its unit and criterion prefilled, which gives it a
    title.
    """
    if issubclass(model, SelfScored):
        yield begins + PREFILLED_MARKER, "unit criterion"
    for name, value in values_for_model(model, known_values).items():
        field = model.model_fields[name]
        if (item := row_model(field.annotation)) and not variants(field.annotation):
            for index, row in enumerate(value):
                yield from typed_fields(item, dict(row), f"{begins}{name}.{index}.")
        else:
            yield from value_as_fields(value, begins + name)


def _as_typed(value: object) -> str:
    if isinstance(value, bool):
        return "1" if value else "0"
    if isinstance(value, date):
        return viet_day(value)
    return str(value).replace(".", ",") if isinstance(value, Decimal) else str(value)


def required_field_message(model: type[BaseModel], path: Path) -> str:
    """Return the error for a required field; a list of rows is named, as a sheet has no label."""
    field = model.model_fields.get(str(path[0])) if len(path) == 1 else None
    words = caption_of(field) if field else None
    if field and words and get_origin(bare := bare_type(field.annotation)) is tuple:
        item = bare_type(get_args(bare)[0])
        if isinstance(item, type) and issubclass(item, BaseModel):
            return f"chưa điền dòng nào trong bảng «{words.label}»"
    return "còn để trống"


def faults_by_field(
    faults: Iterable[tuple[Path, str]], form_input: FormInput
) -> dict[str, list[str]]:
    """Return faults by the name of the field that each is about; "" for the whole form."""
    by_field: dict[str, list[str]] = {}
    for path, says in faults:
        by_field.setdefault(field_name_at(path, form_input), []).append(says)
    return by_field


def field_name_at(path: Path, form_input: FormInput) -> str:
    """Return the name of the field at a place in the body.

    A row that was left empty is not in the body, so the numbers there are those of the filled rows.
    """
    name = ""
    for step in path:
        place = step
        if isinstance(place, int):
            rows = [n for n in form_input.row_numbers(name) if form_input.is_filled(f"{name}.{n}.")]
            place = rows[place] if place < len(rows) else place
        name = f"{name}.{place}" if name else str(place)
    return name
