"""Validate the tables of criteria (tiêu chí) in a season's files, and plan to issue them.

`LoadCheck` collects an import's errors and its plan of what to record; `Group` is (cluster, group).
Each group of a cluster's units has one table. It must be a tree whose maxima add up to the
scale (clause B.I); its leaves are the criteria that are scored. A table with wrong sums is
still used to check the self-scores. Issuing is in `ledger.importing.season_files.criteria_issuing`.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria.criteria import rewards_error
from ledger.importing.season_files.check import CellRef, LoadCheck, bracketed_clause, example_codes
from ledger.importing.season_files.criteria_issuing import bonus_inside, plan_criteria_issue
from ledger.importing.season_files.files import SCORERS
from ledger.importing.season_files.groups import (
    Group,
    check_groups,
    criteria_stream_of,
    criteria_tables_of,
    group_of,
)
from ledger.importing.season_files.members import cluster_exists_or_planned
from ledger.importing.season_files.scoring_rules import rule_with_row_type
from ledger.kernel.bilingual import both, extend_message
from ledger.rulebook.formulas import SCALE, rule_problems
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import CriterionRow, scale_problems
from ledger.tables.file_table import FileRow
from ledger.tables.scores.reference_data import dropped_zero_hint

NOTHING = Decimal("0.00")


class GroupCriteria(NamedTuple):
    """A group's table as far as it is known, and its stream.

    `leaves` are its scored criteria, None for one whose row has an error. `version` is the version
    in the ledger now or after recording the plan, None if there will be none. `is_fully_read` tells
    whether every row could be read.
    """

    stream: str
    leaves: Mapping[str, Leaf | None]
    version: int | None
    is_fully_read: bool


def check_criteria(check: LoadCheck) -> dict[Group, GroupCriteria]:
    """Plan to issue the tables that the ledger lacks; return every group's table."""
    tables = criteria_tables_of(check)
    check_groups(check, tables)
    by_group = {}
    for group, rows in tables.rows_by_group.items():
        is_complete = all(row.is_readable for row in rows) and tables.has_known_groups(group[0])
        sound = _rows_sound(check, rows)
        if not is_complete:
            says = f"tiêu chí của {group[0]}, nhóm {group[1]} có cộng đúng thang điểm hay không"
            says = both(f"{says}, vì còn dòng chưa đọc được", f"the sums of cluster {group[0]}")
            check.note_unchecked(check.files.criteria.file, says)
        elif not _adds_up(check, rows):
            sound = False
        can_issue = sound and is_complete and cluster_exists_or_planned(check, group[0])
        version = plan_criteria_issue(check, tables, group) if can_issue else None
        by_group[group] = GroupCriteria(
            criteria_stream_of(check, group), _leaves(rows), version, is_complete
        )
    for group, state in tables.in_ledger.items():
        if group not in by_group:
            by_group[group] = GroupCriteria(
                state.stream, {}, plan_criteria_issue(check, tables, group), is_fully_read=True
            )
    return by_group


# Figures


def _rows_sound(check: LoadCheck, rows: Sequence[FileRow]) -> bool:
    """Return whether every row has a valid scorer, reward and rule; add an error for each fault."""
    before = len(check.faults)
    table = check.files.criteria
    units = () if check.regulation.is_shipped else check.files.units.rows_by("unit")
    for row in rows:
        readable = row.could_read("type", "scored_by")
        if readable and row["type"] is not None and row["scored_by"] is None:
            check.fault(
                CellRef(table, row, "scored_by"),
                both("chưa ghi người chấm", "A scored criterion must name its scorer."),
                _scorers(check),
            )
        if readable and row["type"] is None and row["scored_by"] is not None:
            check.fault(
                CellRef(table, row, "scored_by"),
                both(
                    "không ghi cho mục không có loại", "Leave this empty in a row without a type."
                ),
            )
        if row["scored_by"] not in {None, *SCORERS, *check.known.bodies, *units}:
            says = both(
                "không phải là cơ quan có trong sổ cái",
                "This is neither a scoring role nor a known body.",
            )
            check.fault(CellRef(table, row, "scored_by"), says, _scorers(check))
        if readable and row["rewards"] and (says := rewards_error(row["type"])):
            check.fault(CellRef(table, row, "rewards"), says)
        for says in _rule_problems(row, bracketed_clause(SCALE, check.regulation)):
            check.fault(CellRef(table, row, "rule"), says)
    return len(check.faults) == before


def _rule_problems(row: FileRow, clause: str = "") -> Iterator[str]:
    """Yield why a row cannot have its rule, as far as its cells can be read (B.I)."""
    rule = rule_with_row_type(row["rule"], row["type"])
    if rule is None or not row.could_read("code", "type", "max"):
        return
    if row["type"] is None:
        yield both("không ghi cho mục không có loại", "Leave this empty in a row without a type.")
        return
    if row["max"] is not None:
        for says in rule_problems(row["code"], row["type"], row["max"], rule):
            yield extend_message(says, after=clause)


def _adds_up(check: LoadCheck, rows: Sequence[FileRow]) -> bool:
    """Check that a table is a tree with correct sums; add an error if not (B.I)."""
    before = len(check.faults)
    table = check.files.criteria
    tree = [
        CriterionRow(row["code"], row["parent"], row["max"] or NOTHING, row["type"], row["cap"])
        for row in rows
    ]
    last = {row["code"]: row for row in rows}
    for problem in scale_problems(
        tree, check.regulation_for_sums, bonus_inside=bonus_inside(check)
    ):
        row = last[problem.code] if problem.code else rows[0]
        says = extend_message(
            problem.says, after=bracketed_clause(problem.clause, check.regulation)
        )
        if problem.code is None:
            cluster, group = group_of(row)
            prefix = f"Cluster {cluster}" + (f", group {group}:" if row["group"] else ":")
            says = extend_message(
                says, before=both("", prefix), after=f": tiêu chí của {cluster}, nhóm {group}"
            )
            check.fault(CellRef(table, row), says)
        else:
            if problem.kind == "duplicate":
                says = extend_message(says, after=dropped_zero_hint(problem.code))
            check.fault(CellRef(table, row, problem.field), says)
    return len(check.faults) == before


def _scorers(check: LoadCheck) -> str:
    return example_codes({*SCORERS, *check.known.bodies})


def _leaves(rows: Sequence[FileRow]) -> dict[str, Leaf | None]:
    """Return the scored criteria of these rows, whether or not the sums are right."""
    parents = {row["parent"] for row in rows}
    leaves: dict[str, Leaf | None] = {}
    for row in rows:
        code, maximum = row["code"], row["max"]
        if code is None or (code in parents and row["type"] is None):
            continue
        is_readable = (
            row.could_read("type", "max", "parent", "rule") and row["type"] and code not in parents
        )
        is_leaf = (
            is_readable and maximum is not None and maximum > 0 and not any(_rule_problems(row))
        )
        rule = rule_with_row_type(row["rule"], row["type"])
        scorer = row["scored_by"] or "SELF"
        leaves[code] = Leaf(row["type"], maximum, scorer, rule=rule) if is_leaf else None
    return leaves
