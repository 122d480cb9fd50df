"""Facts that hold for a period of days, such as a unit's membership of a cluster.

Such a fact is called a binding (gắn theo thời gian): a subject (`what`) with a first and a last
day, both included. Roles, leadership terms, coverages and standing bodies are bindings too. A
binding without a last day continues until a command ends it. If it was never true, it is not ended
but declared entered in error. `NameHistory` tracks in a similar way how something was renamed.
"""

from collections.abc import Hashable, Iterator
from dataclasses import dataclass, replace
from datetime import date, timedelta

from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.values import viet_day


@dataclass(frozen=True, slots=True)
class Binding[What: Hashable]:
    """One binding; `ended` is true if a command cut it short after it was recorded."""

    what: What
    from_day: date
    to_day: date | None = None
    ended: bool = False

    def covers(self, on: date) -> bool:
        """Return whether the day lies within the binding, both ends included."""
        return self.from_day <= on and (self.to_day is None or on <= self.to_day)

    def overlaps(self, from_day: date, to_day: date | None) -> bool:
        """Return whether at least one day is in both."""
        return (to_day is None or self.from_day <= to_day) and (
            self.to_day is None or from_day <= self.to_day
        )

    def days(self) -> str:
        """Return the period of the binding in Vietnamese."""
        return viet_days(self.from_day, self.to_day)


@dataclass(frozen=True, slots=True)
class Bindings[What: Hashable]:
    """All bindings of one kind, in the order in which they were recorded."""

    rows: tuple[Binding[What], ...] = ()

    def __iter__(self) -> Iterator[Binding[What]]:
        return iter(self.rows)

    def on(self, day: date) -> tuple[What, ...]:
        """Return the subjects of the bindings in effect on a day, in the order of recording."""
        return tuple(b.what for b in self.rows if b.covers(day))

    def with_binding(self, subject: What, from_day: date, to_day: date | None) -> Bindings[What]:
        """Return a copy with one more binding."""
        return Bindings((*self.rows, Binding(subject, from_day, to_day)))

    def with_end_on(self, subject: What, to_day: date) -> Bindings[What]:
        """Return a copy in which the bindings of `subject` that cover a day end on that day."""
        return Bindings(
            tuple(
                replace(row, to_day=to_day, ended=True)
                if row.what == subject and row.covers(to_day)
                else row
                for row in self.rows
            )
        )

    def with_end_before(self, subject: What, day: date) -> Bindings[What]:
        """End the binding of `subject` just before a day it covers; drop it if it began then."""
        return Bindings(
            tuple(
                replace(row, to_day=day - timedelta(days=1), ended=True)
                if row.what == subject and row.covers(day)
                else row
                for row in self.rows
                if (row.what, row.from_day) != (subject, day)
            )
        )

    def overlapping(
        self, subject: What, from_day: date, to_day: date | None
    ) -> Binding[What] | None:
        """Return a binding of the same subject that overlaps this period, or None."""
        return next(
            (b for b in self.rows if b.what == subject and b.overlaps(from_day, to_day)), None
        )

    def running(self, subject: What, to_day: date) -> Binding[What] | None:
        """Return the binding of `subject` that covers a day and continues after it, or None."""
        return next(
            (b for b in self.rows if b.what == subject and b.covers(to_day) and b.to_day != to_day),
            None,
        )


@dataclass(frozen=True, slots=True)
class NameHistory:
    """The names something bore, each with its first day, latest last."""

    rows: tuple[tuple[date, str], ...] = ()

    def __bool__(self) -> bool:
        return bool(self.rows)

    def on(self, day: date) -> str:
        """Return the name on a day; for a day before all names, the earliest one."""
        borne = [name for since, name in self.rows if since <= day]
        return borne[-1] if borne else next((name for _, name in self.rows), "")

    @property
    def last(self) -> str:
        """Return the latest name; empty if there is none."""
        return self.rows[-1][1] if self.rows else ""

    def with_name(self, name: str, from_day: date) -> NameHistory:
        """Return a copy with a new latest name."""
        return NameHistory((*self.rows, (from_day, name)))

    def with_original_name(self, name: str, from_day: date) -> NameHistory:
        """Return a copy with an original name that became known only after later ones."""
        return NameHistory(((from_day, name), *(row for row in self.rows if row[0] > from_day)))

    def with_spelling(self, name: str, from_day: date) -> NameHistory:
        """Return a copy with another spelling of the name that begins on a day."""
        return NameHistory(
            tuple((since, name if since == from_day else n) for since, n in self.rows)
        )

    def check_renaming(
        self, name: str, from_day: date, *, under: str | None, named_at: int | None = None
    ) -> None:
        """Raise Refused if a new name equals the current one, or does not begin after it.

        `named_at` is the position of the event that gave the current name; the message suggests
        correcting that event if the name is misspelt. `under` is the clause to cite.
        """
        faults = Faults(under)
        faults.check(name != self.last, f"đang mang tên {name}, không có gì để đổi", field="name")
        for since, borne in self.rows[-1:]:
            faults.check(
                from_day > since,
                f"tên {borne} mang từ ngày {viet_day(since)}; tên sau phải mang từ ngày muộn hơn"
                f"{_misspelt(named_at)}",
                field="from_day",
            )
        faults.refuse()


def _misspelt(named_at: int | None) -> str:
    if named_at is None:
        return ""
    return f"; nếu tên cũ ghi sai ngay từ đầu thì «Sửa tên viết sai» ở sự kiện số {named_at}"


def require_days_in_order(
    from_day: date, to_day: date | None, *, under: str | None, field: str = "to_day"
) -> None:
    """Refuse days that end before they begin."""
    if to_day is not None and to_day < from_day:
        raise Refused(
            both(
                f"ngày kết thúc {viet_day(to_day)} đứng trước ngày bắt đầu {viet_day(from_day)}",
                f"The last day, {to_day}, is before the first, {from_day}.",
            ),
            under=under,
            field=field,
        )


def viet_days(from_day: date, to_day: date | None) -> str:
    """Return a period in Vietnamese.

    >>> viet_days(date(2024, 1, 15), date(2025, 1, 14)), viet_days(date(2024, 1, 15), None)
    ('từ ngày 15/01/2024 đến hết ngày 14/01/2025', 'từ ngày 15/01/2024')
    """
    if to_day is None:
        return phrase("từ ngày {day}", day=from_day)
    return phrase("từ ngày {first} đến hết ngày {last}", first=from_day, last=to_day)


def years_later(day: date, years: int) -> date:
    """Return the same day so many years later; 29/2 becomes 1/3 where that year has none.

    >>> years_later(date(2024, 1, 15), 1), years_later(date(2024, 2, 29), 1)
    (datetime.date(2025, 1, 15), datetime.date(2025, 3, 1))
    """
    try:
        return day.replace(year=day.year + years)
    except ValueError:
        return date(day.year + years, 3, 1)
