"""Query: what the units of a cluster have not done in time, for one letter that names only them."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.year import Reminded
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.working_year.calendar import DutyTold, calendar


@dataclass(frozen=True, kw_only=True)
class Overdue:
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
    by_unit: tuple[tuple[str, tuple[Overdue, ...]], ...]
    by_head: tuple[Overdue, ...]
    reminded_on: date | None = None

    @property
    def duties(self) -> dict[str, tuple[str, ...]]:
        """Return the duties by the names that a reminder uses, each with the units that owe it.

        Without units, the whole cluster is reminded through its head.
        """
        found: dict[str, tuple[str, ...]] = {one.code: () for one in self.by_head}
        for unit, owed in self.by_unit:
            for one in owed:
                found[one.code] = (*found.get(one.code, ()), unit)
        return found


def reminder_letter(ledger: Ledger, season: str, cluster: str) -> ReminderLetter:
    """Return what a cluster lacks today. Unknown: there is no such season or cluster."""
    answer = calendar(ledger, season, cluster)
    late = [duty for duty in answer.duties if duty.state == "MISSING"]
    of_units: dict[str, list[Overdue]] = defaultdict(list)
    of_head: dict[str, list[DutyTold]] = defaultdict(list)
    for duty in late:
        if duty.owed_by.role == Role.MEMBER and duty.unit:
            of_units[duty.unit].append(_overdue([duty]))
        elif duty.owed_by.role == Role.HEAD:
            of_head[_code(duty)].append(duty)
    heads = (duty.owed_by.code for duties in of_head.values() for duty in duties)
    named = [duty for duty in late if duty.owed_by.role in {Role.MEMBER, Role.HEAD}]
    sent = days_of_reminders(ledger, (at for duty in named for at in duty.reminded_by))
    return ReminderLetter(
        on=answer.on,
        name=answer.name,
        head=next(heads, None),
        by_unit=tuple((unit, tuple(owed)) for unit, owed in of_units.items()),
        by_head=tuple(map(_overdue, of_head.values())),
        reminded_on=max(sent.values(), default=None),
    )


def days_of_reminders(ledger: Ledger, positions: Iterable[int]) -> Mapping[int, date]:
    """Return the day on which each of these reminders was sent, by position."""
    wanted = sorted({*positions})
    found = ledger.journal.chosen(wanted) if wanted else ()
    return {one.position: one.facts.sent_on for one in found if isinstance(one.facts, Reminded)}


def _overdue(duties: list[DutyTold]) -> Overdue:
    first = duties[0]
    units = tuple(duty.unit for duty in duties if duty.unit and duty.unit != duty.owed_by.code)
    return Overdue(
        code=_code(first),
        name=first.name,
        clause=first.clause,
        due=first.due or date.max,
        days=first.days,
        units=units,
    )


def _code(duty: DutyTold) -> str:
    return duty.duty.partition("/")[0]
