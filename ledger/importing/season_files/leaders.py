"""Check and plan the terms in leaders.csv of cluster Heads and Deputies (cụm, khối trưởng, phó).

Each row makes a member unit the Head or Deputy of its cluster for a term. A term that the ledger
lacks is added to the import's plan (`check.put`). One that differs from the recorded term is
reported as a mismatch, with a remedy. A recorded term's `what` is its unit, role and season.
"""

from datetime import date, timedelta

from ledger.aggregates.cluster import Cluster, LeadershipAssigned, LeadershipEnded
from ledger.importing.season_files.check import (
    CellRef,
    LoadCheck,
    remedy_by_command,
    remedy_by_voiding,
)
from ledger.importing.season_files.members import (
    DayRange,
    check_code_listed,
    check_no_duplicates,
    check_overlaps_season,
    cluster_exists_or_planned,
)
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.rulebook.binding import Binding, years_later
from ledger.rulebook.leadership import Leader
from ledger.tables.file_table import FileRow


def check_leaders(check: LoadCheck, doubtful: set[str]) -> None:
    """Plan to assign the Heads and Deputies that the ledger lacks (A.I.2).

    `doubtful` are the units whose membership has errors; what they lead is not checked.
    """
    table, clusters, units = check.files.leaders, check.files.clusters, check.files.units
    duplicates = check_no_duplicates(check, table, ("unit", "role", "from"))
    for row in table.rows:
        is_cluster_listed, is_unit_listed = [
            check_code_listed(
                check, CellRef(table, row, column), other, other.rows_by(column).keys()
            )
            for column, other in (("cluster", clusters), ("unit", units))
        ]
        is_unknown = not is_unit_listed or (not is_cluster_listed and clusters.knows_all("cluster"))
        if not row.is_readable or row.line in duplicates or is_unknown:
            continue
        if not check_overlaps_season(check, table, row):
            continue
        if row["unit"] in doubtful or not cluster_exists_or_planned(check, row["cluster"]):
            membership = f"{row['unit']} có là thành viên của {row['cluster']}"
            check.note_unchecked(
                table.file,
                both(
                    f"{membership} khi được phân công hay không",
                    f"whether {row['unit']} is a member of {row['cluster']}",
                ),
            )
        elif not _is_recorded(check, row):
            _assign(check, row)


def _assign(check: LoadCheck, row: FileRow) -> None:
    if not check.regulation.scoring.review:
        check.fault(
            CellRef(check.files.leaders, row, "role"),
            both(
                "quy định không có cụm, khối trưởng, phó",
                "The regulation has no heads or deputies.",
            ),
        )
        return
    days = DayRange.of(row)
    check.put(
        CellRef(check.files.leaders, row, "unit"),
        Cluster,
        Cluster.stream_id(row["cluster"]),
        lambda cluster: cluster.assign(
            row["unit"],
            row["role"],
            from_day=days.first,
            to_day=days.last or _whole_term(check, days.first),
            season=check.season,
        ),
        on=days.first,
        behalf=check.council,
    )


def _whole_term(check: LoadCheck, first: date) -> date:
    """Return the last day of a full term; the season's last if the regulation sets no term."""
    term = check.regulation.leadership
    return years_later(first, term.term_years) - timedelta(days=1) if term else check.days[1]


def _is_recorded(check: LoadCheck, row: FileRow) -> bool:
    """Return whether the ledger has any unit in this role on one of the row's days.

    Adds an error if that term differs from the row, unless an act merely ended it early.
    """
    table, days, role = check.files.leaders, DayRange.of(row), row["role"]
    terms = check.stored_state(Cluster, Cluster.stream_id(row["cluster"])).leadership.terms
    of_role = [t for t in terms if (t.what.role, t.what.season) == (role, check.season)]
    of_unit = [t for t in of_role if t.what.unit == row["unit"]]
    same_start = [t for t in of_unit if t.from_day == days.first]
    overlapping = [t for t in of_unit if t.overlaps(days.first, days.last)]
    if matches := same_start or overlapping:
        _check_same_term(check, row, matches[-1])
        return True
    others = [t for t in of_role if t.overlaps(days.first, days.last)]
    if others:
        event = _assignment_event(check, row, others[-1].what, others[-1])
        remedy = remedy_by_command("cluster.hand-over-leadership")
        check.add_mismatch(CellRef(table, row, "unit"), others[-1].what.unit, event, remedy)
    return bool(others)


def _check_same_term(check: LoadCheck, row: FileRow, term: Binding[Leader]) -> None:
    table, stream = check.files.leaders, Cluster.stream_id(row["cluster"])
    assignment = _assignment_event(check, row, term.what, term)
    if row["from"] != term.from_day:
        check.add_mismatch(
            CellRef(table, row, "from"), term.from_day, assignment, remedy_by_voiding(assignment)
        )
        return
    last = row["to"] or _whole_term(check, row["from"])
    if last in {term.to_day, assignment.facts.to_day if assignment else None}:
        return
    unit, role = term.what[:2]
    ending = check.last_event(
        stream,
        LeadershipEnded,
        fits=lambda e: (e.unit, e.role, e.to_day) == (unit, role, term.to_day),
    )
    cell = CellRef(table, row, "to")
    if ending is None and term.to_day is not None and last < term.to_day:
        check.add_mismatch(
            cell, term.to_day, assignment, remedy_by_command("cluster.end-leadership", ", có lý do")
        )
    else:
        check.add_mismatch(
            cell, term.to_day, ending or assignment, remedy_by_voiding(ending or assignment)
        )


def _assignment_event(
    check: LoadCheck, row: FileRow, leader: Leader, term: Binding[Leader]
) -> AnyRecorded | None:
    return check.last_event(
        Cluster.stream_id(row["cluster"]),
        LeadershipAssigned,
        fits=lambda e: (e.unit, e.role, e.season, e.from_day) == (*leader, term.from_day),
    )
