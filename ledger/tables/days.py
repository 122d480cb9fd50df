"""Read a day that is written with a time, a time zone or a month's name.

dateutil does the parsing. It completes whatever a text lacks, so a result counts only if the text
states the year, the month and the day. Only an ISO 8601 instant is converted to Vietnam's time. In
any other text the written day and time count, because «14:00-17:00» looks like an offset too.
"""

from datetime import date, datetime, time

from dateutil import parser

from ledger.kernel import patterns as re
from ledger.kernel.values import VIETNAM

NUMERIC_DAY = re.compile(
    r"(?<![\w:+/.-])(?:"
    r"(?P<year>[0-9]{4})(?P<mark>[-/.])(?P<month>[0-9]{1,2})(?P=mark)(?P<day>[0-9]{1,2})"
    r"|(?P<first>[0-9]{1,2})\s*(?P<sign>[-/.])\s*(?P<second>[0-9]{1,2})\s*(?P=sign)\s*"
    r"(?P<last_year>[0-9]{4}|[0-9]{2}))(?![0-9/:])"
)
"""A date in digits. The caller decides whether day or month is first, and rewrites it as ISO."""

_INSTANT = re.compile(
    r"(?i)\d{4}-\d\d-\d\d(?! \d\d:\d\d-)[T ][\d:.,]+(?:Z|(?:\+\d\d|-0\d|-1[0-2])(?::?\d\d)?)"
)
"""ISO 8601 with an offset that exists. A space may replace the T, but «08:00-11:00» is a span."""
_LONGEST = 80
_MONTH_NUMBERS = {
    "mười một": 11, "mười hai": 12, "chạp": 12, "một": 1, "giêng": 1, "hai": 2, "ba": 3, "tư": 4,
    "bốn": 4, "năm": 5, "sáu": 6, "bảy": 7, "tám": 8, "chín": 9, "mười": 10,
    **{f"{n:0{width}}": n for n in range(1, 13) for width in (1, 2)},
}  # fmt: skip
_VIETNAMESE_MONTH = re.compile(rf"(?i)\bth(?:áng|ang|g)\.?\s*({'|'.join(_MONTH_NUMBERS)})\b")
_LEFT_OUT = re.compile(r"(?i)^(?:thứ \w+|chủ nhật)|\([A-Z ]+ Time\)$")
"""Weekdays, and the name of the zone that JavaScript appends."""
_VIETNAMESE_TIME = re.compile(r"(?i)(?<=[0-9]) ?giờ(?: ?([0-9]{1,2})\b(?![-/.])(?: ?phút)?)?")
_ISO_DAY = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")
_DEFAULTS = (datetime(2000, 1, 1), datetime(2004, 3, 3))  # noqa: DTZ001 — only their days count


class _VietnameseParserInfo(parser.parserinfo):
    """dateutil's English words, with the Vietnamese ones."""

    JUMP = [*parser.parserinfo.JUMP, "ngày", "ngay", "năm", "nam", "lúc"]  # noqa: RUF012
    AMPM = [("am", "sa"), ("pm", "ch")]  # noqa: RUF012

    def convertyear(self, year: int, century_specified: bool = False) -> int:  # noqa: FBT001, FBT002
        """Return a year of two digits as one of 2000–2099, whatever today's date is."""
        return year if century_specified or year > 99 else 2000 + year  # noqa: PLR2004


_PARSER_INFO = _VietnameseParserInfo()


def instant_in(text: str) -> datetime | None:
    """Return an ISO 8601 instant in Vietnam's time; None for any other text.

    >>> str(instant_in("2024-12-16T20:00:00Z")), instant_in("2024-12-16 8:00-11:00")
    ('2024-12-17 03:00:00+07:00', None)
    """
    try:
        instant = _INSTANT.fullmatch(text) and datetime.fromisoformat(text.upper())
        return instant.astimezone(VIETNAM) if instant else None
    except ValueError, OverflowError:
        return None


def day_in_text(text: str) -> date | None:
    """Return the day that a text states in full; None if it states none.

    >>> str(day_in_text("ngày 5 tháng Tư năm 2024"))
    '2024-04-05'
    >>> day_in_text("December 2024"), day_in_text("5 12 2024")
    (None, None)
    """
    moment = _moment_in(text)
    return moment and moment.date()


def time_in(cell: object) -> time | None:
    """Return the time that a cell states beside its day; None if it states none.

    >>> str(time_in("16/12/2024 8:15")), str(time_in("2024-12-16T02:00Z")), time_in("2024-12-16")
    ('08:15:00', '09:00:00', None)
    """
    if isinstance(cell, str) and (":" in cell or _VIETNAMESE_TIME.search(cell)):
        cell = instant_in(cell) or _moment_in(NUMERIC_DAY.sub("2000-01-01", cell))
    return cell.time() if isinstance(cell, datetime) else None


def _moment_in(text: str) -> datetime | None:
    if len(text) > _LONGEST:
        return None
    text = _VIETNAMESE_TIME.sub(lambda match: f":{match[1] or 0:0>2}", text)
    text = _LEFT_OUT.sub("", _VIETNAMESE_MONTH.sub(_english_month, text))
    has_month_name = any(map(_PARSER_INFO.month, re.findall(r"[A-Za-z]+", text)))
    if not (has_month_name or _ISO_DAY.search(text)):
        return None
    try:
        # Parse with two different defaults: the results differ if the text lacks a part.
        moment, other = (
            parser.parse(
                text, _PARSER_INFO, default=default, dayfirst=has_month_name, ignoretz=True
            )
            for default in _DEFAULTS
        )
        # The year must follow the day unless it has four digits: 32-Dec-24 is no day of 2032.
        year = rf"{moment.year}|\b0?{moment.day}\D.*\b{moment:%y}\b"
        return moment if moment == other and re.search(year, text) else None
    except ValueError, ArithmeticError:
        return None


def _english_month(match: re.Match[str]) -> str:
    return _PARSER_INFO.MONTHS[_MONTH_NUMBERS[match[1].lower()] - 1][0]
