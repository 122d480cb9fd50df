"""Query: the overdue duties of a cluster's units and head, for a letter that names only them."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.year import Reminded
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.working_year.calendar import DutyTold, calendar


@dataclass(frozen=True, kw_only=True)
class OverdueDuty:
    """A duty that was due; `units` are those that it concerns, if it is owed for each of them."""

    code: str
    name: str
    clause: str | None
    due: date
    days: int
    units: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class ReminderLetter:
    """What each member owes, and what the head owes for the cluster, as of a day.

    `reminded_on` is the day of the last reminder of any of it; None if there was none.
    """

    on: date
    name: str
    head: str | None
    by_unit: tuple[tuple[str, tuple[OverdueDuty, ...]], ...]
    by_head: tuple[OverdueDuty, ...]
    reminded_on: date | None = None

    @property
    def duties(self) -> dict[str, tuple[str, ...]]:
        """Return the duties by the names that a reminder uses, each with the units that owe it.

        Without units, the whole cluster is reminded through its head.
        """
        units_by_duty: dict[str, tuple[str, ...]] = {duty.code: () for duty in self.by_head}
        for unit, unit_duties in self.by_unit:
            for duty in unit_duties:
                units_by_duty[duty.code] = (*units_by_duty.get(duty.code, ()), unit)
        return units_by_duty


def reminder_letter(ledger: Ledger, season: str, cluster: str) -> ReminderLetter:
    """Return a cluster's overdue duties. Raises Unknown for an unknown season or cluster."""
    answer = calendar(ledger, season, cluster)
    late = [duty for duty in answer.duties if duty.state == "MISSING"]
    of_units: dict[str, list[OverdueDuty]] = defaultdict(list)
    of_head: dict[str, list[DutyTold]] = defaultdict(list)
    for duty in late:
        if duty.owed_by.role == Role.MEMBER and duty.unit:
            of_units[duty.unit].append(_overdue([duty]))
        elif duty.owed_by.role == Role.HEAD:
            of_head[_code(duty)].append(duty)
    heads = (duty.owed_by.code for duties in of_head.values() for duty in duties)
    listed_duties = [duty for duty in late if duty.owed_by.role in {Role.MEMBER, Role.HEAD}]
    reminder_days = days_of_reminders(
        ledger, (position for duty in listed_duties for position in duty.reminded_by)
    )
    return ReminderLetter(
        on=answer.on,
        name=answer.name,
        head=next(heads, None),
        by_unit=tuple((unit, tuple(duties)) for unit, duties in of_units.items()),
        by_head=tuple(map(_overdue, of_head.values())),
        reminded_on=max(reminder_days.values(), default=None),
    )


def days_of_reminders(ledger: Ledger, positions: Iterable[int]) -> Mapping[int, date]:
    """Return the day on which each of these reminders was sent, by position."""
    unique_positions = sorted({*positions})
    events = ledger.journal.events_at(unique_positions) if unique_positions else ()
    return {
        event.position: event.facts.sent_on for event in events if isinstance(event.facts, Reminded)
    }


def _overdue(duties: list[DutyTold]) -> OverdueDuty:
    first = duties[0]
    units = tuple(duty.unit for duty in duties if duty.unit and duty.unit != duty.owed_by.code)
    return OverdueDuty(
        code=_code(first),
        name=first.name,
        clause=first.clause,
        due=first.due or date.max,
        days=first.days,
        units=units,
    )


def _code(duty: DutyTold) -> str:
    return duty.duty.partition("/")[0]
