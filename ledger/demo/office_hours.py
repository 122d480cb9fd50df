"""Demo: invent recording times within office hours (giờ hành chính) for the demo's commands."""

from datetime import date, datetime, time, timedelta

from ledger.demo.invented_scores import stable_random
from ledger.kernel.values import VIETNAM

RECORDED_LATE = {
    date(2024, 4, 10): date(2024, 4, 19),
    date(2024, 9, 10): date(2024, 10, 15),
    date(2025, 1, 20): date(2025, 2, 10),
}
"""From effective date to a later recording date, which precedes the demo's next dated step."""

_MORNING, _LUNCH, _WORKDAY, _PER_ACT = 210 * 60, 120 * 60, 420 * 60, 4 * 60
"""Seconds: from 8:00 to 11:30, the break, a whole day's work, and one act."""


def office_time(on: date, act: int) -> datetime:
    """Return the recording time of a day's command number `act`: in order, within office hours.

    >>> f"{office_time(date(2024, 9, 10), 1):%d/%m}", f"{office_time(date(2024, 1, 3), 999):%H:%M}"
    ('15/10', '17:00')
    """
    work_seconds = min(stable_random(90 * 60, on.isoformat()) + act * _PER_ACT, _WORKDAY)
    opens = datetime.combine(RECORDED_LATE.get(on, on), time(8), VIETNAM)
    break_seconds = _LUNCH if work_seconds > _MORNING else 0
    return opens + timedelta(seconds=work_seconds + break_seconds)
