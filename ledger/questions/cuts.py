"""Parsing of points in time: `as_of` is a position, an instant or a day, `valid_on` a day.

URLs, request bodies and the command line share this parser and its error messages.
"""

from datetime import date, datetime, time
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator, WithJsonSchema
from pydantic_core import PydanticCustomError

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import (
    LAST_POSITION,
    TYPED_DAY,
    VIETNAM,
    day,
    end_of_day,
    parse_position,
)

_INSTANT = re.compile(r"\d{4}-\d\d-\d\d[Tt]\d\d:\d\d:\d\d(\.\d{1,6})?([Zz]|[+ -]\d\d:\d\d)")
_DAY = re.compile(r"\d{4}-\d\d-\d\d")
_VIET_MOMENT = re.compile(r"(\d\d:\d\d:\d\d) (.+)")
_ACCEPTED = both(
    "chỉ nhận một vị trí như 125, hoặc một thời điểm RFC 3339 có múi giờ "
    "như 2024-12-20T08:00:00+07:00, hoặc một ngày như 20/12/2024 (đến hết ngày đó)",
    "Give a position like 125, a day like 2024-12-20, or a time with its UTC offset, like "
    "2024-12-20T08:00:00+07:00.",
)
_ACCEPTED_DAY = both(
    'phải là ngày có thật dạng "2024-12-31" hoặc "31/12/2024"', "Give a real day, like 2024-12-31."
)
_YEARS = range(2000, 2101)


def parse_moment(text: str) -> int | datetime:
    """Return a position, or an instant with its offset; a space may stand for a URL's "+".

    A day, as 20/12/2024 or 2024-12-20, is the end of that day in Vietnam.

    Raises Invalid if the text is neither, or the year is outside 2000 to 2100.

    >>> parse_moment("125"), parse_moment("2024-12-20T08:00:00Z").isoformat()
    (125, '2024-12-20T08:00:00+00:00')
    """
    text = text.strip()
    if (position := parse_position(text)) is not None:
        return position
    if (instant := _instant(text)) is None:
        raise Invalid(_ACCEPTED)
    if instant.year not in _YEARS:
        raise Invalid(
            both(
                f"ngày {instant.date().isoformat()} nằm ngoài các năm 2000–2100",
                "The year must be from 2000 to 2100.",
            )
        )
    return instant


def _instant(text: str) -> datetime | None:
    """Return the instant that a text names, or the end of its day; None if it is neither."""
    try:
        if _INSTANT.fullmatch(text):
            return datetime.fromisoformat(text.replace(" ", "+").upper())
        if (calendar_day := parse_day(text)) is not None:
            return end_of_day(calendar_day)
        if (viet := _VIET_MOMENT.fullmatch(text)) and (calendar_day := parse_day(viet[2])):
            # What was recorded within the printed second is included.
            return datetime.combine(calendar_day, time.fromisoformat(f"{viet[1]}.999999"), VIETNAM)
    except ValueError:
        pass
    return None


def parse_day(text: str) -> date | None:
    """Return the day that a text names, as programs or as people write it; None if it names none.

    Raises ValueError if the calendar has no such day.

    >>> parse_day("2024-12-05"), parse_day("5/12/2024") == parse_day("05.12.2024")
    (datetime.date(2024, 12, 5), True)
    """
    if _DAY.fullmatch(text):
        return date.fromisoformat(text)
    if viet := TYPED_DAY.fullmatch(text):
        of_month, month, year = viet.groups()
        return date(int(year), int(month), int(of_month))
    return None


def _moment_from_url(raw: object) -> int | datetime:
    """Parse a moment from an address, where all values are text."""
    try:
        return parse_moment(str(raw))
    except Invalid as invalid:
        raise PydanticCustomError("invalid", "{says}", {"says": invalid.says}) from None


def _moment_from_json(given: object) -> int | datetime:
    """Parse a moment from JSON, where a position is a number and an instant is text."""
    if isinstance(given, datetime):
        return given  # parsed before, from an address
    is_number = isinstance(given, int) and not isinstance(given, bool)
    if is_number or isinstance(given, date) or (isinstance(given, str) and not given.isdecimal()):
        return _moment_from_url(given)
    raise PydanticCustomError("invalid", "{says}", {"says": _ACCEPTED})


def _iso_day(raw: object) -> date:
    if isinstance(raw, date) and not isinstance(raw, datetime):
        return raw  # parsed before, from an address
    try:
        if isinstance(raw, str) and raw.isascii():
            calendar_day = parse_day(raw.strip())
            if calendar_day is not None:
                return calendar_day
    except ValueError:
        pass
    raise PydanticCustomError("invalid", "{says}", {"says": _ACCEPTED_DAY})


_MOMENT_SCHEMA = WithJsonSchema(
    {
        "anyOf": [
            {"type": "integer", "minimum": 0, "maximum": LAST_POSITION},
            {"type": "string", "format": "date-time", "pattern": "^20[0-9]{2}-"},
            {"type": "string", "format": "date", "pattern": "^20[0-9]{2}-"},
        ]
    }
)
WrittenMoment = Annotated[Any, BeforeValidator(_moment_from_url), _MOMENT_SCHEMA]
"""`as_of` in an address."""

TypedMoment = Annotated[Any, BeforeValidator(_moment_from_json), _MOMENT_SCHEMA]
"""`as_of` in a body or a file."""

IsoDay = Annotated[
    Any,
    BeforeValidator(_iso_day),
    AfterValidator(day),
    WithJsonSchema({"type": "string", "format": "date", "pattern": "^20[0-9]{2}-"}),
]
"""`valid_on`, wherever it is given."""
