"""Query: over all clusters of a season, who was late and by how much, and what is still missing.

A duty is a task with a deadline. Equal duties of a cluster's units are merged into one row. A duty
common to all clusters, such as the monthly list of reprimands, is one row that names no cluster.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Literal

from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.code_names import name_codes
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment, cut_view, season_at
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.owed.debt_types import OwedTold
from ledger.questions.working_year.calendar import (
    DutyTold,
    count_unrecorded_duties,
    duties_by_cluster,
    duty_views,
)

Lateness = Literal["MISSING", "LATE", "COMING"]
LATENESS: dict[str, str] = {
    "MISSING": "quá hạn, chưa làm",
    "LATE": "đã làm, nhưng muộn",
    "COMING": "sắp đến hạn, chưa làm",
}
name_codes(Lateness, LATENESS)
_LATENESS_BY_STATE: dict[str, Lateness] = {
    "MISSING": "MISSING", "LATE": "LATE", "AFTER_CUTOFF": "LATE", "NOT_YET_DUE": "COMING",
    "SPECIAL": "LATE",
}  # fmt: skip


@dataclass(frozen=True, kw_only=True)
class DutyOfMany:
    """A duty that was not met in time, with all units of the cluster for which that is so.

    `units` are those that it concerns, `owed_by` who had to do it; `days` says how late it is.
    `before_ledger`: it was due before the ledger began, so it may have been done.
    """

    lateness: Lateness
    name: str
    clause: str | None
    cluster: str | None
    units: tuple[str, ...]
    owed_by: OwedTold
    due: date
    days: int
    state_name: str
    done_by: tuple[int, ...] = ()
    before_ledger: bool = False


class SeasonDuties(Answer):
    """What was late or is missing on a day, the longest overdue first.

    `on` is the day for which that is worked out, `before` the last day asked about.
    `disputes` are the disagreements that are open on that day; they have no deadline of their own.
    `unrecorded_duties` counts the duties from before the ledger of which nothing is recorded.
    """

    season: str
    on: date
    before: date
    regulation: str
    duties: tuple[DutyOfMany, ...]
    disputes: tuple[DisputeRow, ...] = ()
    unrecorded_duties: int = 0


def season_duties(
    ledger: Ledger,
    season: str,
    before: date | None = None,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> SeasonDuties:
    """Return the duties of all clusters that were done late, or are due and not done.

    With `before`, return only those not done and due by that day, even if not yet late, the last
    due first. For a past day, the result is what was missing on that day.

    Raises Unknown if the season did not exist at `as_of`.
    """
    today = ledger.day_asked(as_of, None)
    on = valid_on or min(before or today, today)
    cut, moment = ledger.cut(as_of, on if on < today or valid_on else None)
    season_at(ledger, season, Cut(cut.position))
    years = list(duties_by_cluster(ledger, season, cut, on))
    by_cluster = {cluster: duties for cluster, _, duties in years}
    rows = late_or_missing_duties(by_cluster, on, before)
    open_disputes = disputes(
        ledger, season, state="OPEN", as_of=moment.position, valid_on=cut.valid_on
    )
    return SeasonDuties(
        as_of=cut_view(moment), valid_on=valid_on, season=season, on=on, before=before or on,
        regulation=years[-1][1] if years else "", duties=rows, disputes=open_disputes.disputes,
        unrecorded_duties=count_unrecorded_duties(by_cluster),
    )  # fmt: skip


def late_or_missing_duties(
    by_cluster: Mapping[str, Sequence[DutyTold]], on: date, before: date | None
) -> tuple[DutyOfMany, ...]:
    """Return the rows of `season_duties`, given each cluster's duties on a day."""
    until = before or on
    groups: dict[tuple[date, object], list[tuple[str, DutyTold]]] = defaultdict(list)
    for cluster, duties in by_cluster.items():
        for duty in duties:
            lateness = lateness_of(duty)
            if lateness and duty.due and duty.due <= until and not (before and lateness == "LATE"):
                own_cluster = None if duty.unit is None and duty.owed_by.code is None else cluster
                key = (duty.due, (duty.name, duty.state_label, duty.owed_by.role, own_cluster))
                groups[key].append((cluster, duty))
    rows = [_merge_equal_duties(group, due) for (due, _), group in groups.items()]
    rows.sort(key=lambda r: (r.name, r.cluster or ""))
    rows.sort(key=lambda row: row.due if before else row.days, reverse=True)
    return tuple(rows)


def lateness_of(duty: DutyTold) -> Lateness | None:
    """Return whether a duty is missing, was late or is coming; None if it is none of these."""
    return _LATENESS_BY_STATE.get(duty.state)


def _merge_equal_duties(group: list[tuple[str, DutyTold]], due: date) -> DutyOfMany:
    """Return equal duties as one."""
    cluster, first = group[0]
    debtors = {duty.owed_by for _, duty in group}
    owed_by = first.owed_by
    if len(debtors) > 1:
        owed_by = OwedTold(role=owed_by.role, role_name=owed_by.role_name)
    return DutyOfMany(
        lateness=_LATENESS_BY_STATE[first.state], name=first.name, clause=first.clause,
        cluster=cluster if len({c for c, _ in group}) == 1 else None,
        units=tuple(dict.fromkeys(d.unit for _, d in group if d.unit)), owed_by=owed_by,
        due=due, days=first.days, state_name=first.state_name, before_ledger=first.before_ledger,
        done_by=tuple(sorted({position for _, d in group for position in d.done_by})),
    )  # fmt: skip


@reckoned
def duties_to_watch(
    reckoning: Reckoning, season: str, clusters: tuple[str, ...], day: date, ends_on: date
) -> tuple[Sequence[DutyOfMany], int]:
    """Return unmet duties due by `ends_on` or a later `day`, and the pre-ledger count.

    That count is of the duties that were due before the ledger began and have no record.
    """
    by_cluster = {cluster: duty_views(reckoning, season, cluster, day) for cluster in clusters}
    return late_or_missing_duties(by_cluster, day, max(ends_on, day)), count_unrecorded_duties(
        by_cluster
    )
