"""Filters and paging for lists of duties, findings and awards.

A list can be limited to what is late, what falls in this month, or what waits for somebody (their
"turn"). The filters are query parameters, so a filtered list can be linked to. A duty is
`before_ledger` if it was due before the ledger was started, and then does not count as overdue.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date
from typing import Annotated, NamedTuple

from fastapi import Depends, Query

from api.pages.working_year.duty_grid import subject_of
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.working_year.calendar import DutyFinding, DutyTold
from ledger.questions.working_year.finding_severity import kind_of, sorted_by_harm
from ledger.questions.working_year.season_duties import DutyOfMany

ROWS_PER_PAGE = 25
"""The maximum number of rows on a page."""
WAITING = frozenset({"MISSING", "NOT_YET_DUE", "OPEN"})
"""The states of duties that somebody still has to carry out."""
SETTLED = frozenset({"IN_TIME", "DONE"})
"""The states of duties that were carried out properly and need no attention."""
_LATE = ("MISSING", "LATE")


class ListFilters(NamedTuple):
    """A list's filters and first row, from the query string."""

    late: bool
    month: bool
    turn: str
    """Whose turn it is, as a code of the choices; empty for everybody."""
    first_row: int
    """The number of the first row to show, from 1."""
    cluster: str = ""
    """The code of the only cluster to show, in a list of all clusters; empty for all."""
    kind: str = ""
    """The only kind of findings, or the only duty, to show; empty for all."""
    is_paged: bool = False
    """Whether the address names a row, and so asks for the list and not for the overview."""

    @property
    def is_filtering(self) -> bool:
        """Whether any filter is set."""
        return bool(self.late or self.month or self.turn or self.cluster or self.kind)


async def _filters_from_query(
    late: str = "",
    month: str = "",
    turn: Annotated[str, Query(max_length=200)] = "",
    row: str = "",
    kind: Annotated[str, Query(max_length=400)] = "",
) -> ListFilters:
    first = int(row) if row.isascii() and row.isdecimal() and len(row) < _DIGITS else 1
    return ListFilters(bool(late), bool(month), turn, max(first, 1), kind=kind, is_paged=bool(row))


_DIGITS = 8
NO_FILTERS = ListFilters(late=False, month=False, turn="", first_row=1)
ListFiltersAsked = Annotated[ListFilters, Depends(_filters_from_query)]


class PageOfRows[T](NamedTuple):
    """The rows of a page, how many there are in all, and where the next and previous ones begin."""

    rows: Sequence[T]
    total: int
    filters: ListFilters
    turns: Mapping[str, str]
    """The options of the `turn` filter, as labels by code."""
    size: int = ROWS_PER_PAGE

    @property
    def next(self) -> int | None:
        """Return the number of the first row of the next page."""
        after = self.filters.first_row + self.size
        return after if after <= self.total else None

    @property
    def previous(self) -> int | None:
        """Return the number of the first row of the page before."""
        return max(self.filters.first_row - self.size, 1) if self.filters.first_row > 1 else None


def duties_shown(
    duties: Iterable[DutyTold], filters: ListFilters, on: date, name_of: Callable[[str], str]
) -> tuple[PageOfRows[list[DutyTold]], list[list[DutyTold]], list[list[DutyTold]]]:
    """Return a page of duties that need attention, the settled ones, and those before the ledger.

    Duties that differ only by unit are grouped. The `turn` filter matches only pending duties.
    """
    all_duties = list(duties)
    turns = {
        _debtor_code(duty): _debtor_name(duty, name_of)
        for duty in all_duties
        if duty.state in WAITING
    }
    groups: dict[object, list[DutyTold]] = {}
    for duty in all_duties:
        if (
            (not filters.late or (duty.state in _LATE and not duty.before_ledger))
            and (not filters.month or _same_month(duty.due, on))
            and (not filters.turn or (duty.state in WAITING and _debtor_code(duty) == filters.turn))
        ):
            key = (duty.name, duty.due, duty.state_label, duty.owed_by.role, duty.note)
            groups.setdefault(key, []).append(duty)
    routine = [group for group in groups.values() if group[0].state in SETTLED]
    earlier = [group for group in groups.values() if group[0].before_ledger]
    unsettled_groups = (group for group in groups.values() if group[0].state not in SETTLED)
    rows = [group for group in unsettled_groups if not group[0].before_ledger]
    rows.sort(key=lambda group: (group[0].state != "MISSING", group[0].state not in WAITING))
    return page_of(rows, filters, turns), routine, earlier


def duties_of_many_shown(
    duties: Iterable[DutyOfMany],
    filters: ListFilters,
    on: date,
    disputes: Iterable[DisputeRow] = (),
) -> PageOfRows[DutyOfMany]:
    """Return a page of the matching duties. `disputes` add options to the `turn` filter."""
    in_ledger = [duty for duty in duties if not duty.before_ledger]
    turns = {row.turn.role: row.turn.role_name for row in disputes if row.turn}
    turns |= {d.owed_by.role: d.owed_by.role_name for d in in_ledger if d.lateness != "LATE"}
    rows = sorted(duties_asked_for(in_ledger, filters, on), key=lambda d: d.lateness != "MISSING")
    return page_of(rows, filters, turns)


def duties_asked_for(
    duties: Iterable[DutyOfMany], filters: ListFilters, on: date
) -> tuple[DutyOfMany, ...]:
    """Return the duties that pass the filters; `turn` names a role, and `late` is ignored.

    A duty that all clusters have in common is also one of each cluster. Those from before the
    ledger are left out.
    """

    def passes_filters(duty: DutyOfMany) -> bool:
        return (
            (not filters.month or _same_month(duty.due, on))
            and (
                not filters.turn or (duty.lateness != "LATE" and duty.owed_by.role == filters.turn)
            )
            and (not filters.cluster or duty.cluster in {None, filters.cluster})
            and (not filters.kind or subject_of(duty) == filters.kind)
        )

    return tuple(duty for duty in duties if not duty.before_ledger and passes_filters(duty))


def disputes_asked_for(
    disputes: Iterable[DisputeRow], filters: ListFilters, on: date
) -> tuple[DisputeRow, ...]:
    """Return the disagreements that pass the filters for duties; none if `kind` is set."""

    def passes_filters(row: DisputeRow) -> bool:
        return (
            not filters.kind
            and (not filters.month or _same_month(row.due, on))
            and (not filters.turn or (row.turn is not None and row.turn.role == filters.turn))
            and (not filters.cluster or row.cluster == filters.cluster)
        )

    return tuple(row for row in disputes if passes_filters(row))


def findings_shown(
    findings: Iterable[DutyFinding], filters: ListFilters, on: date, name_of: Callable[[str], str]
) -> PageOfRows[DutyFinding]:
    """Return a page of the matching findings, worst first. `turn` matches only unremedied ones."""
    all_findings = list(findings)
    turns = {f.unit: name_of(f.unit) for f in all_findings if f.unit and f.cured_on is None}

    def passes_filters(finding: DutyFinding) -> bool:
        if filters.late and (not finding.finding.startswith(_LATE) or finding.before_ledger):
            return False
        return (
            (not filters.month or _same_month(finding.arose_on, on))
            and (not filters.turn or (finding.cured_on is None and finding.unit == filters.turn))
            and filters.cluster in {"", finding.cluster}
            and filters.kind in {"", finding.finding, kind_of(finding).code}
        )

    rows = [finding for finding in all_findings if passes_filters(finding)]
    return page_of(sorted_by_harm(rows), filters, turns)


def page_of[T](
    rows: Sequence[T], filters: ListFilters, turns: Mapping[str, str], size: int = ROWS_PER_PAGE
) -> PageOfRows[T]:
    """Return the requested page of rows, or the first page if it starts beyond the last row."""
    filters = filters if filters.first_row <= len(rows) else filters._replace(first_row=1)
    by_name = dict(sorted(turns.items(), key=lambda turn: turn[1]))
    return PageOfRows(rows[filters.first_row - 1 :][:size], len(rows), filters, by_name, size)


def _debtor_code(duty: DutyTold) -> str:
    return f"{duty.owed_by.role}:{duty.owed_by.code or ''}"


def _debtor_name(duty: DutyTold, name_of: Callable[[str], str]) -> str:
    code = duty.owed_by.code
    return duty.owed_by.role_name + (f", {name_of(code)}" if code else "")


def _same_month(day: date | None, on: date) -> bool:
    return day is not None and (day.year, day.month) == (on.year, on.month)
