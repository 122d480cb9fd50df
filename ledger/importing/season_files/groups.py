"""Groups (nhóm) of a cluster's units with one table of criteria, in the files and the ledger."""

from dataclasses import dataclass, field

from ledger.aggregates.criteria import CriteriaSet
from ledger.importing.season_files.check import CellRef, LoadCheck, example_codes
from ledger.importing.season_files.files import WHOLE_CLUSTER
from ledger.importing.season_files.members import check_code_listed
from ledger.kernel.bilingual import both
from ledger.tables.file_table import FileRow

Group = tuple[str, str]
"""A cluster, and one of its groups with a common table of criteria."""


@dataclass(slots=True)
class CriteriaTables:
    """The rows of criteria.csv by group, and the tables in the ledger."""

    rows_by_group: dict[Group, list[FileRow]] = field(default_factory=dict)
    in_ledger: dict[Group, CriteriaSet] = field(default_factory=dict)
    doubtful_clusters: set[str | None] = field(default_factory=set)
    """Clusters with a row whose group is unreadable; None if a row's cluster is unreadable."""

    def groups(self, cluster: str) -> set[str]:
        """Return the groups of a cluster."""
        return {
            group for owner, group in (*self.rows_by_group, *self.in_ledger) if owner == cluster
        }

    def has_known_groups(self, cluster: str) -> bool:
        """Return whether every row that may belong to a cluster names its group."""
        return self.doubtful_clusters.isdisjoint({None, cluster})


def group_of(row: FileRow) -> Group:
    """Return the group of a row of units or criteria."""
    return row["cluster"], row["group"] or WHOLE_CLUSTER


def criteria_stream_of(check: LoadCheck, group: Group) -> str:
    """Return the stream of a group's table."""
    return CriteriaSet.stream_id(check.season, group[0], group[1])


def criteria_tables_of(check: LoadCheck) -> CriteriaTables:
    """Return the rows of criteria.csv by group, and the tables in the ledger."""
    table, clusters = check.files.criteria, check.files.clusters
    codes = clusters.rows_by("cluster").keys()
    tables = CriteriaTables()
    if not table.readable:
        tables.doubtful_clusters.add(None)
    for row in table.rows:
        check_code_listed(check, CellRef(table, row, "cluster"), clusters, codes)
        if row["cluster"] is None or not row.could_read("group"):
            tables.doubtful_clusters.add(row["cluster"])
        else:
            tables.rows_by_group.setdefault(group_of(row), []).append(row)
    for stream in check.plan.histories:
        kind, *path = stream.split("/")
        if kind == "criteria" and path[1] in codes:
            criteria_set = check.stored_state(CriteriaSet, stream)
            if criteria_set.latest_version:
                tables.in_ledger[path[1], path[2]] = criteria_set
    return tables


def check_groups(check: LoadCheck, tables: CriteriaTables) -> None:
    """Add errors for units in an unknown group, or in none if the cluster has several."""
    units = check.files.units
    _one_group_each(check)
    for row in units.rows:
        if (
            row["cluster"] is None
            or not row.could_read("group")
            or not tables.has_known_groups(row["cluster"])
        ):
            continue
        groups = tables.groups(row["cluster"])
        if not groups or group_of(row)[1] in groups:
            continue
        if row["group"] is None and len(groups) > 1:
            says = both(
                "phải ghi nhóm, vì cụm, khối này có nhiều nhóm tiêu chí",
                "Name the group: this cluster has several tables of criteria.",
            )
        else:
            says = both("chưa có tiêu chí cho nhóm này", "There are no criteria for this group.")
        check.fault(CellRef(units, row, "group"), says, example_codes(groups))


def _one_group_each(check: LoadCheck) -> None:
    """Add errors for units in two groups of one cluster: each unit has one table there."""
    units = check.files.units
    first_rows: dict[tuple[str, str], FileRow] = {}
    for row in units.rows:
        if row["unit"] is None or row["cluster"] is None or not row.could_read("group"):
            continue
        first = first_rows.setdefault((row["unit"], row["cluster"]), row)
        if group_of(row) != group_of(first):
            says = f"khác với dòng {first.line}: «{first['group'] or ''}»"
            rule = "trong một cụm, khối mỗi đơn vị thuộc một nhóm"
            english = f"Row {first.line} puts this unit in another group of the same cluster."
            check.fault(CellRef(units, row, "group"), both(f"{says}; {rule}", english))
