"""Validate the tables of criteria (tiêu chí) in a season's files, and plan to issue them.

Each group of a cluster's units has one table. It must be a tree whose maxima add up to the
scale (clause B.I); its leaves are the criteria that are scored. A table with wrong sums is
still used to check the self-scores. Issuing is in `ledger.importing.season_files.issues`.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria.criteria import cannot_reward
from ledger.importing.season_files.check import At, Check, example_codes, in_brackets
from ledger.importing.season_files.files import SCORERS
from ledger.importing.season_files.groups import Group, check_groups, group_of, stream_of, tables_of
from ledger.importing.season_files.issues import bonus_inside, issue
from ledger.importing.season_files.members import cluster_stands
from ledger.importing.season_files.rules import of_type
from ledger.kernel.bilingual import both, extend_message
from ledger.rulebook.formulas import SCALE, rule_problems
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import CriterionRow, scale_problems
from ledger.tables.file_table import FileRow
from ledger.tables.scores.issued import dropped_zero

NOTHING = Decimal("0.00")


class Tabled(NamedTuple):
    """A group's table as far as it is known, and its stream.

    `leaves` are its scored criteria, None for one whose row has an error. `version` is the version
    in the ledger now or after recording the plan, None if there will be none. `whole` tells whether
    every row could be read.
    """

    stream: str
    leaves: Mapping[str, Leaf | None]
    version: int | None
    whole: bool


def check_criteria(check: Check) -> dict[Group, Tabled]:
    """Plan to issue the tables that the ledger lacks; return every group's table."""
    tables = tables_of(check)
    check_groups(check, tables)
    by_group = {}
    for group, rows in tables.of_group.items():
        is_complete = all(row.sound for row in rows) and tables.sure(group[0])
        sound = _rows_sound(check, rows)
        if not is_complete:
            says = f"tiêu chí của {group[0]}, nhóm {group[1]} có cộng đúng thang điểm hay không"
            says = both(f"{says}, vì còn dòng chưa đọc được", f"the sums of cluster {group[0]}")
            check.note_unchecked(check.files.criteria.file, says)
        elif not _adds_up(check, rows):
            sound = False
        can_issue = sound and is_complete and cluster_stands(check, group[0])
        version = issue(check, tables, group) if can_issue else None
        by_group[group] = Tabled(stream_of(check, group), _leaves(rows), version, is_complete)
    for group, state in tables.held.items():
        if group not in by_group:
            by_group[group] = Tabled(state.stream, {}, issue(check, tables, group), whole=True)
    return by_group


# Figures


def _rows_sound(check: Check, rows: Sequence[FileRow]) -> bool:
    """Return whether every row has a valid scorer, reward and rule; add an error for each fault."""
    before = len(check.faults)
    table = check.files.criteria
    units = () if check.regulation.is_shipped else check.files.units.rows_by("unit")
    for row in rows:
        readable = row.reads("type", "scored_by")
        if readable and row["type"] is not None and row["scored_by"] is None:
            check.fault(
                At(table, row, "scored_by"),
                both("chưa ghi người chấm", "A scored criterion must name its scorer."),
                _scorers(check),
            )
        if readable and row["type"] is None and row["scored_by"] is not None:
            check.fault(
                At(table, row, "scored_by"),
                both(
                    "không ghi cho mục không có loại", "Leave this empty in a row without a type."
                ),
            )
        if row["scored_by"] not in {None, *SCORERS, *check.known.bodies, *units}:
            says = both(
                "không phải là cơ quan có trong sổ cái",
                "This is neither a scoring role nor a known body.",
            )
            check.fault(At(table, row, "scored_by"), says, _scorers(check))
        if readable and row["rewards"] and (says := cannot_reward(row["type"])):
            check.fault(At(table, row, "rewards"), says)
        for says in _rule_problems(row, in_brackets(SCALE, check.regulation)):
            check.fault(At(table, row, "rule"), says)
    return len(check.faults) == before


def _rule_problems(row: FileRow, clause: str = "") -> Iterator[str]:
    """Yield why a row cannot have its rule, as far as its cells can be read (B.I)."""
    rule = of_type(row["rule"], row["type"])
    if rule is None or not row.reads("code", "type", "max"):
        return
    if row["type"] is None:
        yield both("không ghi cho mục không có loại", "Leave this empty in a row without a type.")
        return
    if row["max"] is not None:
        for says in rule_problems(row["code"], row["type"], row["max"], rule):
            yield extend_message(says, after=clause)


def _adds_up(check: Check, rows: Sequence[FileRow]) -> bool:
    """Check that a table is a tree with correct sums; add an error if not (B.I)."""
    before = len(check.faults)
    table = check.files.criteria
    tree = [
        CriterionRow(row["code"], row["parent"], row["max"] or NOTHING, row["type"], row["cap"])
        for row in rows
    ]
    last = {row["code"]: row for row in rows}
    for problem in scale_problems(tree, check.sums, bonus_inside=bonus_inside(check)):
        row = last[problem.code] if problem.code else rows[0]
        says = extend_message(problem.says, after=in_brackets(problem.clause, check.regulation))
        if problem.code is None:
            cluster, group = group_of(row)
            prefix = f"Cluster {cluster}" + (f", group {group}:" if row["group"] else ":")
            says = extend_message(
                says, before=both("", prefix), after=f": tiêu chí của {cluster}, nhóm {group}"
            )
            check.fault(At(table, row), says)
        else:
            if problem.kind == "duplicate":
                says = extend_message(says, after=dropped_zero(problem.code))
            check.fault(At(table, row, problem.field), says)
    return len(check.faults) == before


def _scorers(check: Check) -> str:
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
            row.reads("type", "max", "parent", "rule") and row["type"] and code not in parents
        )
        is_leaf = (
            is_readable and maximum is not None and maximum > 0 and not any(_rule_problems(row))
        )
        rule = of_type(row["rule"], row["type"])
        scorer = row["scored_by"] or "SELF"
        leaves[code] = Leaf(row["type"], maximum, scorer, rule=rule) if is_leaf else None
    return leaves
