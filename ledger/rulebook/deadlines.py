"""Compute due dates (thời hạn). A missed deadline is reported, but never refuses a command.

"Trong quý I" (in the first quarter) includes the quarter's last day. "Trước ngày X" (before X) does
not include X; an act on X itself is reported as done on the boundary day (R-06). Days before the
conference exclude its own day, and are calendar days by default (R-13, R-14). All are effective
dates in Vietnam; no function here reads the clock. Where the regulation sets no day, the answer is
None. A season is a year of competition, which may be a school year. Ids such as C.3-2 cite clauses
of the official guidance, and those such as R-06 cite this project's interpretations of it.
"""

from calendar import monthrange
from collections.abc import Iterator
from datetime import date, timedelta
from typing import Literal, NamedTuple

from ledger.kernel.values import ONE_DAY
from ledger.rulebook.regulation import DayOfYear, Deadline, Duty, Lead, Regulation
from ledger.rulebook.working_days import before_working_days, is_schedule_verified

Timing = Literal["IN_TIME", "ON_BOUNDARY_DAY", "TOO_EARLY", "LATE", "SPECIAL"]
"""Whether an act was in time; TOO_EARLY is only possible if there is a first day.

SPECIAL: after the last day, but within the later one that special cases have.
"""


class Due(NamedTuple):
    """A deadline: the last day in time, and the last that is not reported late (`boundary`).

    The two differ only where the clause says "trước ngày". `opens` is the first day of a window,
    `special` the last day for special cases. `certain` is False where working days were counted in
    a year whose days off are not official yet.
    """

    clause: str | None
    last: date
    boundary: date
    opens: date | None = None
    special: date | None = None
    certain: bool = True


class Timeliness(NamedTuple):
    """Whether an act was in time, and by how many days it was late or too early (0 if not)."""

    timing: Timing
    days: int = 0


_CLOSING: frozenset[Duty] = frozenset({"PARTY_CUTOFF", "YEAREND"})
"""The year-end duties. If a season ends before their usual date, they are due at its end."""


def due_in_season(
    duty: Duty, first: date, last: date, *, school: bool, regulation: Regulation
) -> Due | None:
    """Return when something is due in a season; None where no day of the season is that day.

    The days come from A.II.2.3.a, A.II.3.1.a, A.II.3.2.a, A.II.3.3.a and C.4.
    The months of a season are those of the calendar that fall into it. Unless the regulation means
    its days as printed, those of a `school` season are counted from its first month (R-32). A day
    that a month lacks is the month's last.

    >>> from ledger.rulebook.regulation import regulation
    >>> half = date(2025, 7, 1), date(2025, 12, 31)
    >>> due_in_season("SIGNING", *half, school=False, regulation=regulation())
    >>> str(due_in_season("YEAREND", *half, school=False, regulation=regulation()).last)
    '2025-12-30'
    """
    deadline = regulation.deadline(duty, school=school)
    if deadline is None:
        return None
    counts_from_start = school and regulation.year.days == "FROM_START"
    start = first if counts_from_start else date(first.year, 1, 1)
    year_count = 1 if counts_from_start else last.year - first.year + 1
    if deadline.after_season:  # the first occurrence after the season, so look two years further
        occurrences = _yearly_occurrences(deadline, start, year_count + 2)
        return next((due for due in occurrences if due.boundary > last), None)
    usual_dues = [*_yearly_occurrences(deadline, start, year_count)]
    in_season = [due for due in usual_dues if first <= due.last and due.boundary <= last]
    if duty not in _CLOSING:
        return in_season[0] if in_season else None
    if in_season:
        return in_season[-1]
    # Move the usual deadline back, so that its boundary day is the season's last day.
    usual_due = usual_dues[-1]
    overrun = usual_due.boundary - last
    return Due(deadline.clause, last=usual_due.last - overrun, boundary=last)


def _yearly_occurrences(deadline: Deadline, start: date, year_count: int) -> Iterator[Due]:
    """Yield a deadline's days in each of `year_count` successive years from `start`."""
    for year in range(year_count):
        yield _in_year(deadline, _month_after(start, 12 * year))


def _in_year(deadline: Deadline, starts: date) -> Due:
    """Return the days of a deadline in the twelve months from `starts`.

    The first day may lie in the year before, and the day for special cases in the year after.
    """

    def day_of(month_day: Deadline | DayOfYear, years: int = 0) -> date:
        return _in_month(_month_after(starts, 12 * years + month_day.month - 1), month_day.day)

    boundary = day_of(deadline)
    last = boundary if deadline.inclusive else boundary - ONE_DAY
    first_day = special_day = None
    if opens := deadline.opens:
        first_day = day_of(opens, years=-1 if day_of(opens) > boundary else 0)
    if special := deadline.special:
        special_day = day_of(special, years=1 if day_of(special) < boundary else 0)
    return Due(deadline.clause, last, boundary, opens=first_day, special=special_day)


def yearly_day(day: date, first: date, last: date) -> date | None:
    """Map a date set in an earlier year to the same day in the season, or None if it has none.

    Rules of a cluster that are kept from year to year name a day of the year they were written in.

    >>> str(yearly_day(date(2025, 6, 30), date(2026, 1, 1), date(2026, 12, 31)))
    '2026-06-30'
    >>> yearly_day(date(2027, 1, 5), date(2026, 1, 1), date(2026, 12, 31))
    """
    if first <= day <= last:
        return day
    if day > last:
        return None
    candidates = (
        _in_month(date(year, day.month, 1), day.day) for year in range(first.year, last.year + 1)
    )
    return next((candidate for candidate in candidates if first <= candidate <= last), None)


def due_before(lead: Lead, *, conference: date, regulation: Regulation) -> Due | None:
    """Return when something is due before the year-end conference (B.II.2 R-13, B.II.4 R-14).

    >>> from ledger.rulebook.regulation import regulation
    >>> str(due_before("NOTICE", conference=date(2024, 12, 24), regulation=regulation()).last)
    '2024-12-19'
    """
    before = regulation.lead(lead)
    if before is None:
        return None
    if before.working_days:
        day = before_working_days(conference, before.days)
        return Due(before.clause, day, day, certain=is_schedule_verified(day, conference))
    # "Clear days" are whole days between the two dates, so neither date counts.
    day = conference - timedelta(days=before.days + 1 if before.clear_days else before.days)
    return Due(before.clause, day, day)


def reprimand_window(month: date, regulation: Regulation) -> Due | None:
    """Return the window for sending a month's batch of reprimands, or None (C.3-2).

    `month` is any day of that month.
    """
    if not regulation.windows:
        return None
    window = regulation.windows[0]
    last = month.replace(day=window.last_day)
    return Due(window.clause, last, boundary=last, opens=month.replace(day=window.first_day))


def in_batch_of(month: str, issued_on: date, regulation: Regulation) -> bool:
    """Return whether a reprimand belongs in the batch of a month, such as 2024-11 (C.3-2).

    It does if it was issued from the first day of the previous month's window for sending to the
    end of this month. If the regulation sets no window, any batch may contain any document.
    """
    first = date.fromisoformat(f"{month}-01")
    previous_window = reprimand_window(_month_after(first, -1), regulation)
    if previous_window is None:
        return True
    return (previous_window.opens or first) <= issued_on < _month_after(first, 1)


def reprimand_months(first: date, last: date) -> tuple[date, ...]:
    """Return the first day of every month from that of `first` to that of `last` (C.3-2, R-28).

    >>> [str(m) for m in reprimand_months(date(2024, 11, 3), date(2025, 1, 2))]
    ['2024-11-01', '2024-12-01', '2025-01-01']
    """
    months = (last.year - first.year) * 12 + last.month - first.month
    return tuple(_month_after(first, n) for n in range(months + 1))


def timeliness(on: date, when: Due) -> Timeliness:
    """Return whether a day is in time. Days late are counted from the last day in time.

    >>> signing = Due("A.II.3.1.a", date(2024, 3, 31), date(2024, 3, 31))
    >>> timeliness(date(2024, 4, 2), signing)
    Timeliness(timing='LATE', days=2)
    """
    if when.opens is not None and on < when.opens:
        return Timeliness("TOO_EARLY", (when.opens - on).days)
    if on <= when.last:
        return Timeliness("IN_TIME")
    if when.special is not None and on <= when.special:
        return Timeliness("SPECIAL", (on - when.last).days)
    if on <= when.boundary:
        return Timeliness("ON_BOUNDARY_DAY")
    return Timeliness("LATE", (on - when.last).days)


def _month_after(day: date, months: int) -> date:
    """Return the first day of the month so many months after a day's."""
    years, month = divmod(day.month - 1 + months, 12)
    return date(day.year + years, month + 1, 1)


def _in_month(month: date, day: int) -> date:
    return month.replace(day=min(day, monthrange(month.year, month.month)[1]))
