"""Compute the legal deadlines of a complaint (khiếu nại) under Luật Khiếu nại 2011.

A deadline is called a clock; missing one is reported, and blocks nothing. An instance is the first
complaint or the second (the appeal), and its course is what happened in it.

The day something happens on is not counted (Bộ luật Dân sự 2015 Đ.147); a clock whose last day is a
day off ends with the next working day (Đ.148.5). All days are effective dates.

Our interpretation: a complaint counts as complex if that was declared, with a reason, no later than
the ordinary last day for settling it. There is no clock here for filing the second complaint or for
sending the second decision, because the legal text on those was not consulted.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Literal, NamedTuple

from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes
from ledger.rulebook.working_days import after_working_days, is_schedule_verified, next_working_day

Instance = Literal["FIRST", "SECOND"]
INSTANCES: dict[Instance, str] = {"FIRST": "lần đầu", "SECOND": "lần hai"}
name_codes(Instance, INSTANCES)

ClockKind = Literal["COMPLAIN", "ACCEPT", "SETTLE", "SEND"]
CLOCKS: dict[ClockKind, str] = {
    "COMPLAIN": "thời hiệu khiếu nại",
    "ACCEPT": "thụ lý hoặc thông báo không thụ lý",
    "SETTLE": "giải quyết khiếu nại",
    "SEND": "gửi quyết định giải quyết",
}
name_codes(ClockKind, CLOCKS)

ClockState = Literal["RUNNING", "IN_TIME", "LATE", "OVERDUE", "STOPPED"]
"""STOPPED: the complaint was withdrawn while the clock was running."""
STATES: dict[ClockState, str] = {
    "RUNNING": "đang trong hạn",
    "IN_TIME": "đúng hạn",
    "LATE": "đã làm, chậm",
    "OVERDUE": "chưa làm, quá hạn",
    "STOPPED": "dừng vì đã rút khiếu nại",
}
name_codes(ClockState, STATES)

Shortfall = Literal["NOT_ACCEPTED", "NO_DIALOGUE", "SAME_SETTLER", "ORDINARY_AFTER_ALL"]
"""Flaws of a complaint's settlement other than lateness; the settlement remains effective."""

COMPLAIN_DAYS = 90
ACCEPT_DAYS = 10
SEND_WORKING_DAYS = 3
SETTLE_DAYS: dict[tuple[Instance, bool], int] = {
    ("FIRST", False): 30,
    ("FIRST", True): 45,
    ("SECOND", False): 45,
    ("SECOND", True): 60,
}
"""By instance, and whether the matter is complex."""
LAW = phrase("Luật Khiếu nại 2011")
COMPLEXITY_DEFINED_FROM = date(2026, 7, 1)
"""From this day NĐ 155/2026/NĐ-CP says what a complex matter is, and wants it in the file."""

_ACCEPT_ARTICLE: dict[Instance, int] = {"FIRST": 27, "SECOND": 36}
_SETTLE_ARTICLE: dict[Instance, int] = {"FIRST": 28, "SECOND": 37}

SHORTFALLS: dict[Shortfall, str] = {
    "NOT_ACCEPTED": phrase("có quyết định giải quyết mà chưa thụ lý ({law} Đ.27, Đ.36)", law=LAW),
    "NO_DIALOGUE": phrase(
        "chưa ghi biên bản đối thoại, phải có khi ý kiến người khiếu nại và kết quả xác minh còn "
        "khác nhau ({law} Đ.30)",
        law=LAW,
    ),
    "SAME_SETTLER": phrase("khiếu nại lần hai do chính nơi đã giải quyết lần đầu giải quyết"),
    "ORDINARY_AFTER_ALL": phrase(
        "ghi vụ việc phức tạp sau khi đã hết hạn giải quyết thông thường nên hạn không dài thêm"
    ),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Course:
    """What happened in one instance of a complaint, by effective dates."""

    instance: Instance
    received_on: date
    accepted_on: date | None = None
    refused_on: date | None = None
    complex_from: date | None = None
    """The day on which the matter was declared complex."""
    dialogues: int = 0
    decided_on: date | None = None
    settled_by: str | None = None
    sent_on: date | None = None

    @property
    def ordinary_due(self) -> date | None:
        """Return the last day of a settlement that is not complex; None before acceptance."""
        if self.accepted_on is None:
            return None
        days = SETTLE_DAYS[self.instance, False]
        return next_working_day(self.accepted_on + timedelta(days=days))

    @property
    def is_complex(self) -> bool:
        """Return whether the longer deadline applies: declared before the ordinary one ended."""
        last = self.ordinary_due
        return self.complex_from is not None and (last is None or self.complex_from <= last)


class Clock(NamedTuple):
    """A deadline: its start, length and due date, and its state on a day.

    `counted` is its length in days, or in working days if `working`. `ends` is the day that the
    count ends on, and `due` the last day in time. `days_late` is in calendar days. `certain` is
    true if the official schedule of days off was checked for every year that it spans.
    """

    kind: ClockKind
    instance: Instance
    law: str
    starts: date
    counted: int
    working: bool
    ends: date
    due: date
    done: date | None
    state: ClockState
    days_late: int
    certain: bool

    def words(self) -> str:
        """Return the clock in plain words."""
        late = both(f" {self.days_late} ngày", f" (days late: {self.days_late})")
        return phrase(
            "{clock} {instance}: {length} ({law}), hạn {due}{moved}: {state}{late}{schedule}",
            clock=phrase(CLOCKS[self.kind]),
            instance=phrase(INSTANCES[self.instance]),
            length=phrase(
                "{days} ngày làm việc" if self.working else "{days} ngày", days=self.counted
            ),
            law=self.law,
            due=self.due,
            moved=phrase(", lùi sang ngày làm việc tiếp theo") if self.due != self.ends else "",
            state=phrase(STATES[self.state]),
            late=late if self.days_late else "",
            schedule="" if self.certain else phrase("; chưa có lịch nghỉ chính thức để đối chiếu"),
        )


def clocks(
    known_on: date, courses: Sequence[Course], *, on: date, withdrawn_on: date | None = None
) -> tuple[Clock, ...]:
    """Return a complaint's deadlines that have started by the day `on`, with their states then.

    `known_on` is the day the decision complained of was received or known.
    """
    stopped_on = None if withdrawn_on is None or withdrawn_on > on else withdrawn_on
    all_clocks = []
    for course in courses:
        for kind, article, starts, length, done_on in _clock_terms(known_on, course):
            law = phrase("{law} Đ.{article}", law=LAW, article=article)
            working = kind == "SEND"
            last = after_working_days(starts, length) if working else starts + _days(length)
            due = next_working_day(last)
            done_by_then = done_on if done_on and done_on <= on else None
            state, days_late = _state(due, done_by_then, on, stopped_on)
            all_clocks.append(
                Clock(
                    kind, course.instance, law, starts, length, working, last, due,
                    done_by_then, state, days_late, is_schedule_verified(starts, due),
                )
            )  # fmt: skip
    return tuple(clock for clock in all_clocks if clock.starts <= on)


def _clock_terms(
    known_on: date, course: Course
) -> Iterator[tuple[ClockKind, int, date, int, date | None]]:
    """Yield each deadline that applies: kind, article, start, length in days, and day done."""
    if course.instance == "FIRST":
        yield "COMPLAIN", 9, known_on, COMPLAIN_DAYS, course.received_on
    answered_on = course.accepted_on or course.refused_on
    if answered_on is not None or course.decided_on is None:
        yield (
            "ACCEPT",
            _ACCEPT_ARTICLE[course.instance],
            course.received_on,
            ACCEPT_DAYS,
            answered_on,
        )
    if course.accepted_on is not None:
        days = SETTLE_DAYS[course.instance, course.is_complex]
        yield (
            "SETTLE",
            _SETTLE_ARTICLE[course.instance],
            course.accepted_on,
            days,
            course.decided_on,
        )
    if course.decided_on is not None and course.instance == "FIRST":
        yield "SEND", 32, course.decided_on, SEND_WORKING_DAYS, course.sent_on


def _state(
    due: date, done_on: date | None, on: date, withdrawn_on: date | None
) -> tuple[ClockState, int]:
    if done_on is not None:
        return ("IN_TIME", 0) if done_on <= due else ("LATE", (done_on - due).days)
    if withdrawn_on is not None:
        return "STOPPED", max((withdrawn_on - due).days, 0)
    return ("RUNNING", 0) if on <= due else ("OVERDUE", (on - due).days)


def shortfalls(courses: Sequence[Course]) -> tuple[tuple[Instance, Shortfall], ...]:
    """Return the flaws of the settlement other than lateness, by instance."""
    settlers: list[str] = []
    flaws: list[tuple[Instance, Shortfall]] = []
    for course in courses:
        if course.decided_on is not None and course.accepted_on is None:
            flaws.append((course.instance, "NOT_ACCEPTED"))
        if course.decided_on is not None and not course.dialogues:
            flaws.append((course.instance, "NO_DIALOGUE"))
        if course.decided_on is not None and course.settled_by in settlers:
            flaws.append((course.instance, "SAME_SETTLER"))
        if course.complex_from is not None and not course.is_complex:
            flaws.append((course.instance, "ORDINARY_AFTER_ALL"))
        if course.settled_by:
            settlers.append(course.settled_by)
    return tuple(flaws)


def _days(count: int) -> timedelta:
    return timedelta(days=count)
