"""Plan to issue tables of criteria (ban hành tiêu chí), and compare them with the ledger's.

This is part of importing a season from a folder of files. `check` holds those files, the errors
and remarks so far, and the plan: the events to record, to which `check.put` adds. `both` pairs a
Vietnamese message with its English.

A cluster of competing units has one table of scoring criteria for each of its groups; a `Group` is
(cluster, group name). The unit that leads the cluster, its Head, issues the tables (clause B.I of
the regulation), so they are recorded on its behalf. A table that the ledger holds already is not
issued again, except for units that join its group: then the Head issues it once more for them.
Each cell that differs from the ledger is an error. With a reason for correcting (--correct), the
files' table is issued as the next version instead.
"""

from collections.abc import Callable, Mapping, Sequence
from datetime import date

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import (
    CriteriaDraft,
    CriteriaSet,
    CriteriaSetIssued,
    Criterion,
    CriterionMarkedNotApplicable,
)
from ledger.importing.matching import was_loaded
from ledger.importing.season_files.check import (
    DAY_ASSUMED,
    IF_MISTYPED,
    CellRef,
    LoadCheck,
    bracketed_clause,
    example_codes,
    remedy_by_command,
    remedy_by_voiding,
)
from ledger.importing.season_files.files import criterion_of
from ledger.importing.season_files.groups import CriteriaTables, Group, criteria_stream_of, group_of
from ledger.kernel.bilingual import both, english_of, extend_message
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet_day
from ledger.rulebook.notation import notation
from ledger.tables.faults import MinorRemark
from ledger.tables.file_table import FileRow
from ledger.tables.scores.printed_sums import LOOK_AGAIN

# The remedy for criteria that differ from the ledger's: issue a new version, or use --correct.
_REISSUE_REMEDY = extend_message(
    remedy_by_command("criteria.issue", ", cụm, khối trưởng ban hành lần sau, có lý do"),
    after=IF_MISTYPED,
)


def bonus_inside(check: LoadCheck) -> bool:
    """Return whether bonus points count within the scale, by the files or the regulation."""
    setting = check.files.season["bonus_inside"]
    return check.regulation.scale.bonus_inside if setting is None else bool(setting)


def plan_criteria_issue(check: LoadCheck, tables: CriteriaTables, group: Group) -> int | None:
    """Plan to issue a group's table if it is new, corrected, or needed by joining units.

    Returns the table's present or planned version. Returns None if it cannot be issued, or
    differs from the ledger's without a reason for correcting.
    """
    cluster, group_name = group
    rows = tables.rows_by_group.get(group, [])
    criteria_set = tables.in_ledger.get(group)
    # A table that lists no units applies to the whole cluster.
    lists_units = len(tables.groups(cluster)) > 1 or bool(
        criteria_set and criteria_set.sets[criteria_set.latest_version].units
    )
    draft = CriteriaDraft(
        criteria=tuple(criterion_of(row) for row in rows),
        units=tuple(_units(check, group)) if lists_units else (),
        bonus_inside=bonus_inside(check),
        not_applicable=check.files.season["not_applicable"],
    )
    if criteria_set is None:
        if check.regulation_for_sums is None:  # the sums that the table must meet are unknown
            return None
        if lists_units and not _has_units(check, tables, rows[0], draft):
            return None
        return _plan_first_version(check, tables, group, draft)
    fault_count = len(check.faults)
    version: int | None = criteria_set.latest_version
    if rows:
        version = _matching_version(check, rows, draft, criteria_set)
    else:
        says = both(
            f"không có tiêu chí của {cluster}, nhóm {group_name}; sổ vẫn giữ như đã ghi",
            f"The criteria of {cluster} are missing; the ledger keeps its own.",
        )
        check.remark(check.files.criteria.file, says)
    if version is None and check.correction_reason:
        # With a reason for correcting, the differences just reported are no errors.
        del check.faults[fault_count:]
        latest = criteria_set.sets[criteria_set.latest_version]
        draft = _with_omitted(check, cluster, draft, latest)
        if not _equals_draft(check, draft, latest):
            return _plan_corrected_version(check, rows[0], draft, criteria_set)
        version = criteria_set.latest_version
    return version and _reissue_for_joiners(check, tables, group, draft.units, version)


def _plan_first_version(
    check: LoadCheck, tables: CriteriaTables, group: Group, draft: CriteriaDraft
) -> int | None:
    """Plan to issue a table that the ledger lacks. Return its version, or None on an error."""
    cluster, _ = group
    rows = tables.rows_by_group.get(group, [])
    on, head = _issue_day_and_head(check, cluster)
    cell = CellRef(check.files.criteria, rows[0], "cluster")
    if head is None:
        _report_missing_head(check, cell)
        return None
    unit_rows = {row["unit"]: row for row in check.files.units.rows_by("cluster").get(cluster, ())}
    if _units_in_other_groups(check, tables, group, draft.units, unit_rows):
        return None
    given_day, _ = _issued_on(check, cluster)
    assumptions = None if given_day else DAY_ASSUMED
    if assumptions:
        says = both(
            f"không tệp nào ghi ngày ban hành tiêu chí (criteria_on), nên tạm lấy {viet_day(on)}",
            f"No file has criteria_on, the day of the criteria; {on} is assumed.",
        )
        check.remark(check.files.criteria.file, MinorRemark(says))
    is_planned = check.put(
        cell,
        CriteriaSet,
        criteria_stream_of(check, group),
        lambda s: s.issue(draft, regulation=check.regulation, assumed=assumptions),
        on=on,
        behalf=head or None,
    )
    return 1 if is_planned else None


def _has_units(
    check: LoadCheck, tables: CriteriaTables, row: FileRow, draft: CriteriaDraft
) -> bool:
    """Return whether one of a cluster's several groups has units; report it if not.

    Issued without units, its table would apply to the whole cluster.
    """
    if draft.units:
        return True
    units = check.files.units
    cluster, group = group_of(row)
    of_cluster = units.rows_by("cluster").get(cluster, ())
    are_all_grouped = all(group_of(u)[1] in tables.groups(cluster) for u in of_cluster)
    if are_all_grouped and units.could_read("unit", "cluster", "group"):
        says = both(
            "chưa có đơn vị nào của nhóm này trong units.csv",
            "No unit in units.csv has this group.",
        )
        check.fault(CellRef(check.files.criteria, row, "group"), says)
    else:
        says = f"nhóm {group} của {cluster} có đơn vị nào hay không, vì còn dòng có lỗi"
        check.note_unchecked(units.file, says)
    return False


def _units(check: LoadCheck, group: Group) -> list[str]:
    """Return the codes of the units that the files put in a group, each once."""
    cluster, _ = group
    members = [
        row["unit"]
        for row in check.files.units.rows_by("cluster").get(cluster, ())
        if row["unit"] and row.could_read("group") and group_of(row) == group
    ]
    return list(dict.fromkeys(members))


def _issued_on(check: LoadCheck, cluster: str) -> tuple[date | None, FileRow | None]:
    """Return a cluster's issue date with its row, or else that of `season.toml` and None."""
    for row in check.files.clusters.rows_by("cluster").get(cluster, ()):
        if row["criteria_on"] is not None:
            return row["criteria_on"], row
    return check.files.season["criteria_on"], None


def _issue_day_and_head(
    check: LoadCheck, cluster: str, since: date | None = None
) -> tuple[date, str | None]:
    """Return the date on which a table counts as issued, and the Head on that date.

    `since` is the earliest possible date. The Head is "" if the regulation has no heads, and
    None if the cluster lacks one.
    """
    given_day = None if since else _issued_on(check, cluster)[0]
    starts_on, ends_on = check.days
    first = max(starts_on, since) if since else starts_on
    if not check.regulation.scoring.review:
        return given_day or first, ""
    state = check.plan.state(Cluster, Cluster.stream_id(cluster))
    begins = {first, *(t.from_day for t in state.leadership.terms if t.from_day > first)}
    for on in [given_day] if given_day else sorted(day for day in begins if day <= ends_on):
        if head := state.holder("HEAD", on, check.season):
            return on, head
    return first, None


def _report_missing_head(check: LoadCheck, cell: CellRef) -> None:
    """Add an error that there is no Head, or record that this could not be checked."""
    files, cluster = check.files, cell.row["cluster"]
    leaders = files.leaders.rows_by("cluster")
    rows = [*leaders.get(None, ()), *leaders.get(cluster, ())]
    may_lead = not files.leaders.readable or any(r["role"] in {None, "HEAD"} for r in rows)
    if may_lead and check.has_faults(files.clusters, files.units, files.leaders):
        says = f"đơn vị nào là cụm, khối trưởng của {cluster} ban hành tiêu chí"
        check.note_unchecked(
            files.criteria.file,
            both(
                f"{says}, vì còn lỗi về thành viên, nhiệm kỳ",
                f"which unit heads {cluster}, and so issues its criteria",
            ),
        )
        return
    says = both(
        "chưa có cụm, khối trưởng trong năm thi đua nên chưa ban hành được tiêu chí",
        "This cluster has no HEAD in leaders.csv, who would issue its criteria.",
    )
    check.fault(
        cell,
        extend_message(
            says, after=bracketed_clause(clause_about("criteria.scale"), check.regulation)
        ),
    )


# The current state of the ledger


def _issuing_event(check: LoadCheck, criteria_set: CriteriaSet, version: int) -> AnyRecorded | None:
    return check.last_event(
        criteria_set.stream, CriteriaSetIssued, fits=lambda e: e.version == version
    )


def _matching_version(
    check: LoadCheck, rows: Sequence[FileRow], draft: CriteriaDraft, criteria_set: CriteriaSet
) -> int | None:
    """Return the ledger's last version with this table, or else report the differences."""
    matches = [
        version
        for version in sorted(criteria_set.sets)
        if _equals_draft(check, draft, criteria_set.sets[version])
    ]
    # Files may show an older version, unless a later load has corrected that version.
    if matches and not any(
        _was_corrected(check, criteria_set, version)
        for version in criteria_set.sets
        if version > matches[-1]
    ):
        _check_issue_day(check, rows[0]["cluster"], _issuing_event(check, criteria_set, matches[0]))
        return matches[-1]
    _report_differences(check, rows, draft, criteria_set)
    return None


def _report_differences(
    check: LoadCheck, rows: Sequence[FileRow], draft: CriteriaDraft, criteria_set: CriteriaSet
) -> None:
    """Add an error for each difference between the files' table and the ledger's latest."""
    table, latest = check.files.criteria, criteria_set.sets[criteria_set.latest_version]
    event = _issuing_event(check, criteria_set, criteria_set.latest_version)
    recorded = {c.code: c for c in latest.criteria}
    fault_count = len(check.faults)
    for row, criterion in zip(rows, draft.criteria, strict=True):
        in_ledger = recorded.pop(criterion.code, None)
        if in_ledger is None:
            check.add_mismatch(
                CellRef(table, row, "code"), ", ".join(_codes(latest)), event, _REISSUE_REMEDY
            )
            continue
        cells = _cells(criterion)
        for column, value in _cells(in_ledger).items():
            if value != cells[column]:
                check.add_mismatch(CellRef(table, row, column), value, event, _REISSUE_REMEDY)
    cell = CellRef(table, rows[0], "cluster")
    for code, missing in recorded.items():
        check.add_mismatch(
            cell,
            f"{code}: {missing.name}",
            event,
            both(
                f"tệp không ghi; {_REISSUE_REMEDY}",
                f"The file lacks that. {english_of(_REISSUE_REMEDY)}",
            ),
        )
    for key in ("bonus_inside", "not_applicable"):
        if getattr(latest, key) != getattr(draft, key) and key not in check.files.season.broken:
            check.add_season_mismatch(key, getattr(latest, key), event, _REISSUE_REMEDY)
    if len(check.faults) == fault_count:
        remedy = both(
            f"tệp xếp theo thứ tự khác; {_REISSUE_REMEDY}",
            f"The file has another order. {english_of(_REISSUE_REMEDY)}",
        )
        check.add_mismatch(cell, ", ".join(_codes(latest)), event, remedy)


def _was_corrected(check: LoadCheck, criteria_set: CriteriaSet, version: int) -> bool:
    """Return whether a version came from corrected files, rather than from a later decision."""
    event = _issuing_event(check, criteria_set, version)
    before = criteria_set.sets.get(version - 1)
    return bool(event and was_loaded(event) and before and before.criteria != event.facts.criteria)


def _cells(criterion: Criterion) -> dict[str, object]:
    """Return a criterion as the cells of a row, with its rule in the files' notation."""
    columns = ("parent", "name", "max", "type", "scored_by", "cap", "rewards")
    rule = notation(criterion.rule) if criterion.rule else None
    return {**{column: getattr(criterion, column) for column in columns}, "rule": rule}


def _codes(version: CriteriaSetIssued) -> list[str]:
    return [criterion.code for criterion in version.criteria]


def _equals_draft(check: LoadCheck, draft: CriteriaDraft, version: CriteriaSetIssued) -> bool:
    """Return whether a version equals the draft, apart from the units of its group."""
    broken = check.files.season.broken
    return (
        draft.criteria == version.criteria
        and ("bonus_inside" in broken or draft.bonus_inside == version.bonus_inside)
        and ("not_applicable" in broken or draft.not_applicable == version.not_applicable)
    )


def _with_omitted(
    check: LoadCheck, cluster: str, draft: CriteriaDraft, latest: CriteriaSetIssued
) -> CriteriaDraft:
    """Add back to a corrected table the criteria that its file merely omits, and remark on them.

    They are all dropped instead if the file has new criteria, or if one of them counts towards
    the scale or has its parent in the file.
    """
    in_file = {criterion.code: criterion for criterion in draft.criteria}
    missing = [criterion for criterion in latest.criteria if criterion.code not in in_file]
    if not missing:
        return draft
    # The types of criterion that can be omitted without giving their points to others.
    types_outside_scale = {None, "penalty"} if latest.bonus_inside else {None, "penalty", "bonus"}
    are_kept = in_file.keys() <= {*_codes(latest)} and all(
        criterion.type in types_outside_scale and criterion.parent not in in_file
        for criterion in missing
    )
    # "Criteria … are gone; the ledger keeps them", or "… the new table no longer has them".
    says = f"không còn tiêu chí {', '.join(criterion.code for criterion in missing)} của {cluster}"
    outcome = f"sổ vẫn giữ, {_REISSUE_REMEDY}" if are_kept else "bảng mới không có nữa"
    check.remark(check.files.criteria.file, f"{says}, {LOOK_AGAIN}; {outcome}")
    if not are_kept:
        return draft
    criteria = tuple(in_file.get(criterion.code, criterion) for criterion in latest.criteria)
    return draft.model_copy(update={"criteria": criteria})


def _plan_corrected_version(
    check: LoadCheck, row: FileRow, draft: CriteriaDraft, criteria_set: CriteriaSet
) -> int | None:
    """Plan that the Head issues a table that differs from the latest one as the next version."""
    latest = criteria_set.sets[criteria_set.latest_version]
    event = _issuing_event(check, criteria_set, criteria_set.latest_version)
    cell = CellRef(check.files.criteria, row, "cluster")
    on, head = _issue_day_and_head(check, row["cluster"], event.on if event else None)
    if head is None:
        _report_missing_head(check, cell)
        return None
    if latest.units:
        units = tuple(dict.fromkeys((*latest.units, *draft.units)))
        draft = draft.model_copy(update={"units": units})
    given_day, _ = _issued_on(check, row["cluster"])
    is_stated_in_ledger = event and on == event.on and not event.facts.assumed
    assumptions = None if on == given_day or is_stated_in_ledger else DAY_ASSUMED
    is_planned = check.put(
        cell,
        CriteriaSet,
        criteria_set.stream,
        lambda state: state.issue(
            draft, regulation=check.regulation, reason=check.correction_reason, assumed=assumptions
        ),
        on=on,
        behalf=head or None,
    )
    return criteria_set.latest_version + 1 if is_planned else None


def _check_issue_day(check: LoadCheck, cluster: str, event: AnyRecorded | None) -> None:
    """Add an error if the files name another date of issue than the ledger."""
    given_day, row = _issued_on(check, cluster)
    if given_day is None or event is None or event.on == given_day:
        return
    remedy = remedy_by_voiding(event)
    if row is None:
        check.add_season_mismatch("criteria_on", event.on, event, remedy)
    else:
        check.add_mismatch(
            CellRef(check.files.clusters, row, "criteria_on"), event.on, event, remedy
        )


def _reissue_for_joiners(
    check: LoadCheck, tables: CriteriaTables, group: Group, file_units: Sequence[str], version: int
) -> int | None:
    """Let units join a group: its Head issues the table once more, also for them (B.I).

    Criteria that did not apply to a unit do not apply under the new version either. Return the
    version that the files' table then has.
    """
    cluster, name = group
    criteria_set = tables.in_ledger[group]
    latest, units = criteria_set.sets[criteria_set.latest_version], check.files.units
    if not latest.units:
        return version
    unit_rows = {u["unit"]: u for u in units.rows_by("cluster").get(cluster, ())}
    # `what` is the unit that a period of membership is about.
    members = {b.what for b in check.plan.state(Cluster, Cluster.stream_id(cluster)).members}
    misplaced_units = _units_in_other_groups(check, tables, group, file_units, unit_rows)
    joining = [u for u in file_units if u not in {*latest.units, *misplaced_units} and u in members]
    if not joining:
        return version
    event = _issuing_event(check, criteria_set, criteria_set.latest_version)
    # The new version can precede neither a unit's joining nor the latest version.
    lower_bounds = [unit_rows[unit]["from"] for unit in joining if unit_rows[unit]["from"]]
    if event:
        lower_bounds.append(event.on)
    season_start, _ = check.days
    since = max(lower_bounds, default=season_start)
    on, head = _issue_day_and_head(check, cluster, since)
    cell = CellRef(units, unit_rows[joining[0]], "group")
    if head is None:
        _report_missing_head(check, cell)
        return None
    draft = CriteriaDraft(
        criteria=latest.criteria,
        units=(*latest.units, *joining),
        bonus_inside=latest.bonus_inside,
        not_applicable=latest.not_applicable,
    )
    reason = f"{example_codes(set(joining))} vào nhóm {name}"
    if not check.put(
        cell,
        CriteriaSet,
        criteria_set.stream,
        lambda s: s.issue(draft, regulation=check.regulation, reason=reason, assumed=DAY_ASSUMED),
        on=on,
        behalf=head or None,
    ):
        return None
    _carry_over_exemptions(check, criteria_set, cell, on, head)
    return criteria_set.latest_version + 1 if version == criteria_set.latest_version else version


def _units_in_other_groups(
    check: LoadCheck,
    tables: CriteriaTables,
    group: Group,
    units: Sequence[str],
    unit_rows: Mapping[str, FileRow],
) -> set[str]:
    """Return the units that the ledger has in another group of the cluster, each an error."""
    misplaced_units: set[str] = set()
    for (cluster, name), criteria_set in tables.in_ledger.items():
        if cluster != group[0] or name == group[1]:
            continue
        event = _issuing_event(check, criteria_set, criteria_set.latest_version)
        for unit in units:
            if unit in criteria_set.sets[criteria_set.latest_version].units:
                misplaced_units.add(unit)
                remedy = remedy_by_command(
                    "criteria.issue", ", cụm, khối trưởng ban hành lại bảng của hai nhóm"
                )
                check.add_mismatch(
                    CellRef(check.files.units, unit_rows[unit], "group"), name, event, remedy
                )
    return misplaced_units


def _carry_over_exemptions(
    check: LoadCheck, criteria_set: CriteriaSet, cell: CellRef, on: date, head: str
) -> None:
    """Carry over to the next version which criteria do not apply to which units."""

    def marking(mark: CriterionMarkedNotApplicable) -> Callable[[CriteriaSet], Event]:
        reason = mark.reason or f"giữ như bộ tiêu chí lần {mark.version}"
        return lambda s: s.mark_not_applicable(mark.unit, mark.criterion, reason=reason)

    for recorded in standing(check.plan.histories[criteria_set.stream]):
        facts = recorded.facts
        if (
            isinstance(facts, CriterionMarkedNotApplicable)
            and facts.version == criteria_set.latest_version
        ):
            check.put(
                cell, CriteriaSet, criteria_set.stream, marking(facts), on=on, behalf=head or None
            )
