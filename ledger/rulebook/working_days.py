"""Working days (ngày làm việc) in Vietnam: neither Saturday, Sunday nor public holiday.

Public holidays are those of Bộ luật Lao động 2019, Điều 112, the lunar ones included, with the days
off given in their stead and days off in exchange (hoán đổi), as the library `holidays` knows them.
`working_days.toml` lists the years whose official schedule was compared, and days that the library
lacks. Days of other years are computed too, and reported as not certain.
"""

import tomllib
from collections.abc import Mapping
from datetime import date
from functools import cache
from importlib.resources import files
from typing import TYPE_CHECKING, NamedTuple

from ledger.kernel.values import ONE_DAY

if TYPE_CHECKING:
    from holidays.countries.vietnam import Vietnam


class YearSchedule(NamedTuple):
    """A year whose official schedule was compared, with the days the library lacks.

    `uncertain_days` are days of which it is not known whether they are worked.
    """

    source: str
    days_off: frozenset[date]
    working_days: frozenset[date]
    uncertain_days: frozenset[date]


def is_working_day(day: date) -> bool:
    """Return whether a day is a working day.

    The examples are a Friday, the Saturday before Tết, and a Saturday worked in exchange.

    >>> (is_working_day(date(2025, 1, 24)), is_working_day(date(2025, 1, 25)),
    ...  is_working_day(date(2025, 4, 26)))
    (True, False, True)
    """
    if (year := verified_years().get(day.year)) is not None:
        if day in year.days_off:
            return False
        if day in year.working_days:
            return True
    return _calendar().is_working_day(day)


def is_schedule_verified(first: date, last: date) -> bool:
    """Return whether the days off in a period were all checked against official schedules."""
    schedules = [verified_years().get(year) for year in range(first.year, last.year + 1)]
    return all(
        year is not None and not any(first <= day <= last for day in year.uncertain_days)
        for year in schedules
    )


def next_working_day(day: date) -> date:
    """Return the day itself, or the first working day after it where it is a day off.

    >>> str(next_working_day(date(2025, 1, 25)))
    '2025-02-03'
    """
    while not is_working_day(day):
        day += ONE_DAY
    return day


def after_working_days(day: date, count: int) -> date:
    """Return the day that so many working days after a day end on; the day itself is not counted.

    >>> str(after_working_days(date(2025, 1, 23), 3))
    '2025-02-04'
    """
    for _ in range(count):
        day = next_working_day(day + ONE_DAY)
    return day


def before_working_days(day: date, count: int) -> date:
    """Return the working day that lies so many working days before a day.

    >>> str(before_working_days(date(2025, 2, 4), 3))
    '2025-01-23'
    """
    while count:
        day -= ONE_DAY
        if is_working_day(day):
            count -= 1
    return day


@cache
def verified_years() -> Mapping[int, YearSchedule]:
    """Return the years whose official schedule was compared."""
    text = files("ledger.rulebook").joinpath("working_days.toml").read_text("utf-8")
    return {
        entry["year"]: YearSchedule(
            entry["source"],
            frozenset(entry.get("off", ())),
            frozenset(entry.get("working", ())),
            frozenset(entry.get("open", ())),
        )
        for entry in tomllib.loads(text)["years"]
    }


@cache
def _calendar() -> Vietnam:
    from holidays.countries.vietnam import Vietnam  # noqa: PLC0415 — only a due day needs it

    return Vietnam()  # type: ignore[no-untyped-call]
