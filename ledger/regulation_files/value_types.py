"""Type-check each value in a regulation's TOML file, and say in Vietnamese what would fit.

Pydantic accepts more than a file may hold ("true" in quotation marks, an inexact 94.99), and
stops at the first fault of a union. So this module walks the models' annotations itself.
Marks are a field's constraints, such as `ge` or `pattern`; codes are its `Literal` values.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from decimal import Decimal
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from pydantic import BaseModel, ValidationError
from pydantic.fields import FieldInfo

from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Invalid, Path
from ledger.kernel.values import TEXT_LENGTH, line, text, with_decimal_point
from ledger.regulation_files.faults import (
    FaultList,
    closest_spelling,
    describe_choices,
    quote_value,
)
from ledger.regulation_files.toml_writer import toml_value
from ledger.rulebook.regulation import FRACTION, AwardRule
from ledger.text.damage import typed_text_damage

SHIPPED_ONLY = frozenset({"construction", "readings", "source", "digest"})
"""Keys that only the regulations built into the program may have."""
_PARAGRAPHS = frozenset({"text", "purpose", "subject"})
_MAY_BE_EMPTY = frozenset({"text", "label", "author", "signer", "purpose", "award", "grade"})
_NUMBER = re.compile(r"-?[0-9]{1,6}(\.[0-9]{1,2})?")
_SHARE = AwardRule.model_fields["ballot_percent"].annotation
_LARGEST = 9999
_YEARS = range(2000, 2101)
_KINDS: Mapping[Any, str] = {
    bool: "true (có) hoặc false (không), không có dấu nháy",
    int: "một số nguyên, không có dấu nháy",
    Decimal: 'một số có tối đa hai chữ số thập phân, như "92.50"',
    date: "một ngày viết là năm-tháng-ngày, không có dấu nháy, như 2026-01-31",
    str: "chữ trong dấu nháy",
    tuple: "một danh sách trong ngoặc vuông",
}


@cache
def keys_of(model: type[BaseModel]) -> Mapping[str, FieldInfo]:
    """Return the fields that an office's file may have, by their keys there."""
    fields = {field.alias or name: field for name, field in model.model_fields.items()}
    return {key: field for key, field in fields.items() if key not in SHIPPED_ONLY}


def valid_part_of_table(
    model: type[BaseModel], table: object, path: Path, faults: FaultList
) -> Any:  # noqa: ANN401 — as TOML has it
    """Return a table without its faulty values, which are added to the faults."""
    if not isinstance(table, dict):
        faults.add(f"ghi {_quote_toml(table)}; cần một bảng có {', '.join(keys_of(model))}", *path)
        return {}
    fields = keys_of(model)
    sound = {}
    misspelt = set()
    for key, value in table.items():
        if field := fields.get(key):
            sound[key] = _valid_part(field.annotation, field.metadata, value, (*path, key), faults)
        elif key in SHIPPED_ONLY:
            says = f"«{key}» chỉ có trong quy định kèm chương trình; hãy xóa đi"
            faults.add(says, *path, key)
        else:
            misspelt.add(closest_spelling(key, fields))
            faults.add(
                f"ở đây không có mục {quote_value(key)}; {describe_choices(key, [*fields])}",
                *path,
                key,
            )
    for key, field in fields.items():
        if key not in table and key not in misspelt and field.is_required():
            faults.add(f"chưa ghi «{key}»: cần {_describe_type(field.annotation)}", *path, key)
    return {key: value for key, value in sound.items() if value is not None}


def add_validation_errors(invalid: ValidationError, path: Path, faults: FaultList) -> None:
    """Add Pydantic's errors as faults: it may refuse a table that passed the checks here."""
    for error in invalid.errors():
        says = error["msg"] if error["type"] == "invalid" else "giá trị này không dùng được"
        faults.add(says, *path, *error["loc"])


@cache
def _unwrap_annotation(hint: Any) -> tuple[Any, tuple[Any, ...], tuple[object, ...]]:  # noqa: ANN401 — any annotation
    """Split an annotation into its main type, its `Literal` alternatives and its constraints."""
    if get_origin(hint) is Annotated:
        inner, *marks = get_args(hint)
        kind, codes, inner_marks = _unwrap_annotation(inner)
        limits = [limit for m in marks if isinstance(m, FieldInfo) for limit in m.metadata]
        return kind, codes, (*inner_marks, *limits)
    if get_origin(hint) in {Union, UnionType}:
        first, *others = (
            _unwrap_annotation(member) for member in get_args(hint) if member is not NoneType
        )
        return first[0], (*first[1], *(code for member in others for code in member[1])), first[2]
    if get_origin(hint) is Literal:
        return Literal, get_args(hint), ()
    return hint, (), ()


def _valid_part(
    hint: Any,  # noqa: ANN401 — any annotation
    marks: Sequence[object],
    value: Any,  # noqa: ANN401 — as TOML has it
    path: Path,
    faults: FaultList,
) -> Any:  # noqa: ANN401 — likewise
    """Return a value as far as it is sound; None if it is not."""
    kind, codes, own_marks = _unwrap_annotation(hint)
    origin = get_origin(kind)
    is_fraction = isinstance(value, str) and re.fullmatch(FRACTION, value) and hint == _SHARE
    if kind is Any or is_fraction or (isinstance(value, str) and value in codes):
        return value
    if origin is None and isinstance(kind, type) and issubclass(kind, BaseModel):
        return valid_part_of_table(kind, value, path, faults)
    if origin is tuple and isinstance(value, list):
        item = get_args(kind)[0]
        return [
            _valid_part(item, (), element, (*path, index), faults)
            for index, element in enumerate(value)
        ]
    if origin is Mapping and isinstance(value, dict):
        of_key, of_value = get_args(kind)
        return {
            key: _valid_part(of_value, (), element, (*path, key), faults)
            for key, element in value.items()
            if _valid_part(of_key, (), key, (*path, key), faults) is not None
        }
    if kind is Literal:
        says: str | None = (
            f"không có {_quote_toml(value)}; {describe_choices(value, _names_by_code(hint, codes))}"
        )
    elif type(value) is kind or (kind is Decimal and type(value) in {str, int, float}):
        says = _value_fault(kind, (*marks, *own_marks), value, path[-1])
        says = says and says + "".join(f', hoặc "{code}"' for code in codes)
    else:
        says = f"ghi {_quote_toml(value)}; cần {_describe_type(hint)}"
        says += ', hoặc phân số như "2/3"' if hint == _SHARE else ""
    if says is None:
        return Decimal(value) if kind is Decimal else value
    faults.add(says, *path)
    return None


def _value_fault(kind: type, marks: Sequence[object], value: Any, key: str | int) -> str | None:  # noqa: ANN401 — likewise
    """Return what is wrong with a single value of the right type."""
    if kind is Decimal:
        return _number_fault(value)
    if kind is str:
        pattern = _limit(marks, "pattern", None)
        if pattern and not re.fullmatch(pattern, value):
            digits = re.fullmatch(pattern, "97.25") and not re.fullmatch(pattern, "A")
            form = "số như 97.25" if digits else "mã ngắn, không có dấu cách, như 7.2 hoặc II.5"
            return f"{quote_value(value)} không dùng được; cần một {form}"
        return _text_fault(value, key)
    if kind is int:
        least, most = _limit(marks, "ge", 0), _limit(marks, "le", _LARGEST)
        if not least <= value <= most:
            return f"ghi {_quote_toml(value)}; chấp nhận từ {least} đến {most}"
    if kind is date and value.year not in _YEARS:
        return f"ghi năm {value.year}; chấp nhận từ năm {_YEARS[0]} đến năm {_YEARS[-1]}"
    return None


def _number_fault(value: object) -> str | None:
    if isinstance(value, float):
        return f'số lẻ phải đặt trong dấu nháy để khỏi bị làm tròn: "{value}"'
    if _NUMBER.fullmatch(str(value)):
        return None
    if _NUMBER.fullmatch(with_dot := with_decimal_point(str(value))):
        advice = " có dấu phẩy; viết với dấu chấm thập phân:" if "," in str(value) else ": hãy viết"
        return f'{quote_value(value)}{advice} "{with_dot}"'
    if re.fullmatch(r"[0-9]{1,3}\.[0-9]{3}", str(value)):
        return f'{quote_value(value)}: dấu chấm là dấu thập phân; một nghìn thì viết "1000.00"'
    return f"ghi {quote_value(value)}; cần {_KINDS[Decimal]}"


def _text_fault(value: str, key: str | int) -> str | None:
    if not value.strip():
        return None if key in _MAY_BE_EMPTY else "để trống; hãy ghi vào, hoặc bỏ hẳn mục này"
    # `line` and `text` are validators. `text` limits the length, so it gets the value in pieces.
    try:
        if key not in _PARAGRAPHS and not isinstance(key, int):
            line(value)
        for start in range(0, len(value), TEXT_LENGTH - 1):
            text(f"{value[start : start + TEXT_LENGTH - 1]}.")
    except Invalid as invalid:
        return invalid.says
    return typed_text_damage(value[:TEXT_LENGTH])


def _limit(marks: Sequence[object], name: str, default: Any) -> Any:  # noqa: ANN401 — a bound or a pattern
    return next((limit for m in marks if (limit := getattr(m, name, None)) is not None), default)


def _names_by_code(hint: Any, codes: Sequence[str]) -> Mapping[str, str]:  # noqa: ANN401 — any annotation
    return {code: names_of(hint).get(code, "") for code in codes}


def _describe_type(hint: Any) -> str:  # noqa: ANN401 — any annotation
    """Return in words what a field accepts."""
    kind, codes, _ = _unwrap_annotation(hint)
    if kind is Literal:
        return f"một trong {', '.join(codes)}"
    if isinstance(kind, type) and get_origin(kind) is None and issubclass(kind, BaseModel):
        required_keys = [key for key, field in keys_of(kind).items() if field.is_required()]
        return f"một bảng có {', '.join(required_keys or keys_of(kind))}"
    return _KINDS.get(get_origin(kind) or kind, "một bảng")


def _quote_toml(value: object) -> str:
    return quote_value(value if isinstance(value, str) else toml_value(value))
