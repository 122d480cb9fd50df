"""Plan to issue tables of criteria (ban hành tiêu chí), and compare them with the ledger's.

A cluster's criteria are issued by its Head (B.I), on whose behalf they are recorded. A table that
the ledger holds already is not issued again, except for units that join its group: then the Head
issues it once more for them. Different figures are errors, each reported by itself.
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
    At,
    Check,
    by_act,
    by_declaring,
    in_brackets,
    some,
)
from ledger.importing.season_files.files import criterion_of
from ledger.importing.season_files.groups import Group, Tables, group_of, stream_of
from ledger.kernel.bilingual import both, english_of, extended
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet_day
from ledger.rulebook.notation import notation
from ledger.tables.faults import Detail
from ledger.tables.file_table import FileRow
from ledger.tables.scores.printed_sums import LOOK_AGAIN

_AGAIN = extended(
    by_act("criteria.issue", ", cụm, khối trưởng ban hành lần sau, có lý do"), after=IF_MISTYPED
)


def bonus_inside(check: Check) -> bool:
    """Tell whether bonus points count within the scale: from the files, or else the regulation."""
    given = check.files.season["bonus_inside"]
    return check.regulation.scale.bonus_inside if given is None else bool(given)


def issue(check: Check, tables: Tables, group: Group) -> int | None:
    """Plan that the cluster's Head issues a table; return its present or planned version."""
    cluster, _ = group
    rows = tables.of_group.get(group, [])
    held = tables.held.get(group)
    named = len(tables.groups(cluster)) > 1 or bool(held and held.sets[held.latest].units)
    draft = CriteriaDraft(
        criteria=tuple(criterion_of(row) for row in rows),
        units=tuple(_units(check, group)) if named else (),
        bonus_inside=bonus_inside(check),
        not_applicable=check.files.season["not_applicable"],
    )
    if held is not None:
        before = len(check.faults)
        version = _same_table(check, rows, draft, held) if rows else held.latest
        if version is None and check.correcting:
            del check.faults[before:]
            draft = _with_omitted(check, cluster, draft, latest := held.sets[held.latest])
            if not _is(check, draft, latest):
                return _replace(check, rows[0], draft, held)
            version = held.latest
        if not rows:
            says = both(
                f"không có tiêu chí của {cluster}, nhóm {group[1]}; sổ vẫn giữ như đã ghi",
                f"The criteria of {cluster} are missing; the ledger keeps its own.",
            )
            check.remark(check.files.criteria.file, says)
        return version and _joined(check, tables, group, draft.units, version)
    if check.sums is None or (named and not _has_units(check, tables, rows[0], draft)):
        return None
    on, head = _head(check, cluster)
    at = At(check.files.criteria, rows[0], "cluster")
    if head is None:
        _no_head(check, at)
        return None
    places = {u["unit"]: u for u in check.files.units.rows_by("cluster").get(cluster, ())}
    if _elsewhere(check, tables, group, draft.units, places):
        return None
    assumed = None if _issued_on(check, cluster)[0] else DAY_ASSUMED
    if assumed:
        says = both(
            f"không tệp nào ghi ngày ban hành tiêu chí (criteria_on), nên tạm lấy {viet_day(on)}",
            f"No file has criteria_on, the day of the criteria; {on} is assumed.",
        )
        check.remark(check.files.criteria.file, Detail(says))
    issued = check.put(
        at,
        CriteriaSet,
        stream_of(check, group),
        lambda s: s.issue(draft, regulation=check.regulation, assumed=assumed),
        on=on,
        behalf=head or None,
    )
    return 1 if issued else None


def _has_units(check: Check, tables: Tables, row: FileRow, draft: CriteriaDraft) -> bool:
    """Return whether a group has units, if there are several; a table without units is for all."""
    if draft.units:
        return True
    units, (cluster, group) = check.files.units, group_of(row)
    of_cluster = units.rows_by("cluster").get(cluster, ())
    placed = all(group_of(u)[1] in tables.groups(cluster) for u in of_cluster)
    if placed and units.reads("unit", "cluster", "group"):
        says = both(
            "chưa có đơn vị nào của nhóm này trong units.csv",
            "No unit in units.csv has this group.",
        )
        check.fault(At(check.files.criteria, row, "group"), says)
    else:
        says = f"nhóm {group} của {cluster} có đơn vị nào hay không, vì còn dòng có lỗi"
        check.waits(units.file, says)
    return False


def _units(check: Check, group: Group) -> list[str]:
    rows = check.files.units.rows_by("cluster").get(group[0], ())
    members = [u["unit"] for u in rows if u["unit"] and u.reads("group") and group_of(u) == group]
    return list(dict.fromkeys(members))


def _issued_on(check: Check, cluster: str) -> tuple[date | None, FileRow | None]:
    """Return the issue date in the files for a cluster, and its row."""
    for row in check.files.clusters.rows_by("cluster").get(cluster, ()):
        if row["criteria_on"] is not None:
            return row["criteria_on"], row
    return check.files.season["criteria_on"], None


def _head(check: Check, cluster: str, since: date | None = None) -> tuple[date, str | None]:
    """Return the date on which a table counts as issued, and the Head on that date.

    `since`: the earliest possible date. The Head is empty where the regulation has none.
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


def _no_head(check: Check, at: At) -> None:
    """Add an error that there is no Head, or record that this could not be checked."""
    files, cluster = check.files, at.row["cluster"]
    leaders = files.leaders.rows_by("cluster")
    rows = [*leaders.get(None, ()), *leaders.get(cluster, ())]
    may_lead = not files.leaders.readable or any(r["role"] in {None, "HEAD"} for r in rows)
    if may_lead and check.faulty(files.clusters, files.units, files.leaders):
        says = f"đơn vị nào là cụm, khối trưởng của {cluster} ban hành tiêu chí"
        check.waits(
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
        at, extended(says, after=in_brackets(clause_about("criteria.scale"), check.regulation))
    )


# The current state of the ledger


def _issued(check: Check, held: CriteriaSet, version: int) -> AnyRecorded | None:
    return check.recorded(held.stream, CriteriaSetIssued, fits=lambda e: e.version == version)


def _same_table(
    check: Check, rows: Sequence[FileRow], draft: CriteriaDraft, criteria_set: CriteriaSet
) -> int | None:
    """Return the ledger's version with the same table; add errors where the latest differs."""
    same = [n for n in sorted(criteria_set.sets) if _is(check, draft, criteria_set.sets[n])]
    if same and not any(
        _was_corrected(check, criteria_set, n) for n in criteria_set.sets if n > same[-1]
    ):
        _same_day(check, rows[0]["cluster"], _issued(check, criteria_set, same[0]))
        return same[-1]
    table, latest = check.files.criteria, criteria_set.sets[criteria_set.latest]
    by = _issued(check, criteria_set, criteria_set.latest)
    recorded = {c.code: c for c in latest.criteria}
    before = len(check.faults)
    for row, criterion in zip(rows, draft.criteria, strict=True):
        issued = recorded.pop(criterion.code, None)
        if issued is None:
            check.differs(At(table, row, "code"), ", ".join(_codes(latest)), by, _AGAIN)
            continue
        cells = _cells(criterion)
        for column, value in _cells(issued).items():
            if value != cells[column]:
                check.differs(At(table, row, column), value, by, _AGAIN)
    at = At(table, rows[0], "cluster")
    for code, was in recorded.items():
        check.differs(
            at,
            f"{code}: {was.name}",
            by,
            both(f"tệp không ghi; {_AGAIN}", f"The file lacks that. {english_of(_AGAIN)}"),
        )
    for key in ("bonus_inside", "not_applicable"):
        if getattr(latest, key) != getattr(draft, key) and key not in check.files.season.broken:
            check.season_differs(key, getattr(latest, key), by, _AGAIN)
    if len(check.faults) == before:
        way = both(
            f"tệp xếp theo thứ tự khác; {_AGAIN}",
            f"The file has another order. {english_of(_AGAIN)}",
        )
        check.differs(at, ", ".join(_codes(latest)), by, way)
    return None


def _was_corrected(check: Check, criteria_set: CriteriaSet, version: int) -> bool:
    """Return whether a version came from corrected files, rather than from a later decision."""
    issued = _issued(check, criteria_set, version)
    before = criteria_set.sets.get(version - 1)
    return bool(
        issued and was_loaded(issued) and before and before.criteria != issued.facts.criteria
    )


def _cells(criterion: Criterion) -> dict[str, object]:
    """Return a criterion as the cells of a row, with its rule in the files' notation."""
    columns = ("parent", "name", "max", "type", "scored_by", "cap", "rewards")
    rule = notation(criterion.rule) if criterion.rule else None
    return {**{column: getattr(criterion, column) for column in columns}, "rule": rule}


def _codes(issued: CriteriaSetIssued) -> list[str]:
    return [criterion.code for criterion in issued.criteria]


def _is(check: Check, draft: CriteriaDraft, issued: CriteriaSetIssued) -> bool:
    """Tell whether a version equals the draft; units that join its group are checked separately."""
    broken = check.files.season.broken
    return (
        draft.criteria == issued.criteria
        and ("bonus_inside" in broken or draft.bonus_inside == issued.bonus_inside)
        and ("not_applicable" in broken or draft.not_applicable == issued.not_applicable)
    )


def _with_omitted(
    check: Check, cluster: str, draft: CriteriaDraft, latest: CriteriaSetIssued
) -> CriteriaDraft:
    """Return a corrected table with the criteria that its file only omits, and name them.

    They go if the file has new ones, or has shared out their points among the others.
    """
    given = {criterion.code: criterion for criterion in draft.criteria}
    omitted = [criterion for criterion in latest.criteria if criterion.code not in given]
    if not omitted:
        return draft
    outside = {None, "penalty"} if latest.bonus_inside else {None, "penalty", "bonus"}
    stays = given.keys() <= {*_codes(latest)} and all(
        c.type in outside and c.parent not in given for c in omitted
    )
    says = f"không còn tiêu chí {', '.join(c.code for c in omitted)} của {cluster}"
    then = f"sổ vẫn giữ, {_AGAIN}" if stays else "bảng mới không có nữa"
    check.remark(check.files.criteria.file, f"{says}, {LOOK_AGAIN}; {then}")
    if not stays:
        return draft
    return draft.model_copy(
        update={"criteria": tuple(given.get(c.code, c) for c in latest.criteria)}
    )


def _replace(
    check: Check, row: FileRow, draft: CriteriaDraft, criteria_set: CriteriaSet
) -> int | None:
    """Plan that the Head issues a table that differs from the latest one as the next version."""
    latest = criteria_set.sets[criteria_set.latest]
    issued = _issued(check, criteria_set, criteria_set.latest)
    at = At(check.files.criteria, row, "cluster")
    on, head = _head(check, row["cluster"], issued.on if issued else None)
    if head is None:
        _no_head(check, at)
        return None
    if latest.units:
        units = tuple(dict.fromkeys((*latest.units, *draft.units)))
        draft = draft.model_copy(update={"units": units})
    is_stated = on == _issued_on(check, row["cluster"])[0] or (
        issued and on == issued.on and not issued.facts.assumed
    )
    assumed = None if is_stated else DAY_ASSUMED
    planned = check.put(
        at,
        CriteriaSet,
        criteria_set.stream,
        lambda s: s.issue(
            draft, regulation=check.regulation, reason=check.correcting, assumed=assumed
        ),
        on=on,
        behalf=head or None,
    )
    return criteria_set.latest + 1 if planned else None


def _same_day(check: Check, cluster: str, issued: AnyRecorded | None) -> None:
    """Add an error if the files name another date of issue than the ledger."""
    given_day, row = _issued_on(check, cluster)
    if given_day is None or issued is None or issued.on == given_day:
        return
    way = by_declaring(issued)
    if row is None:
        check.season_differs("criteria_on", issued.on, issued, way)
    else:
        check.differs(At(check.files.clusters, row, "criteria_on"), issued.on, issued, way)


def _joined(
    check: Check, tables: Tables, group: Group, listed: Sequence[str], version: int
) -> int | None:
    """Let units join a group: its Head issues the table once more, also for them (B.I).

    Criteria that did not apply to a unit do not apply under the new version either. Return the
    version that the files' table then has.
    """
    cluster, name = group
    held = tables.held[group]
    latest, units = held.sets[held.latest], check.files.units
    if not latest.units:
        return version
    places = {u["unit"]: u for u in units.rows_by("cluster").get(cluster, ())}
    members = {b.what for b in check.plan.state(Cluster, Cluster.stream_id(cluster)).members}
    strange = _elsewhere(check, tables, group, listed, places)
    joining = [u for u in listed if u not in {*latest.units, *strange} and u in members]
    if not joining:
        return version
    issued = _issued(check, held, held.latest)
    days = [places[u]["from"] for u in joining if places[u]["from"]]
    since = max([*days, *([issued.on] if issued else [])], default=check.days[0])
    on, head = _head(check, cluster, since)
    at = At(units, places[joining[0]], "group")
    if head is None:
        _no_head(check, at)
        return None
    draft = CriteriaDraft(
        criteria=latest.criteria,
        units=(*latest.units, *joining),
        bonus_inside=latest.bonus_inside,
        not_applicable=latest.not_applicable,
    )
    reason = f"{some(set(joining))} vào nhóm {name}"
    if not check.put(
        at,
        CriteriaSet,
        held.stream,
        lambda s: s.issue(draft, regulation=check.regulation, reason=reason, assumed=DAY_ASSUMED),
        on=on,
        behalf=head or None,
    ):
        return None
    _spare_again(check, held, at, on, head)
    return held.latest + 1 if version == held.latest else version


def _elsewhere(
    check: Check,
    tables: Tables,
    group: Group,
    units: Sequence[str],
    places: Mapping[str, FileRow],
) -> set[str]:
    """Return the units that the ledger has in another group of the cluster, each an error."""
    found: set[str] = set()
    for (cluster, name), held in tables.held.items():
        if cluster != group[0] or name == group[1]:
            continue
        by = _issued(check, held, held.latest)
        for unit in units:
            if unit in held.sets[held.latest].units:
                found.add(unit)
                way = by_act("criteria.issue", ", cụm, khối trưởng ban hành lại bảng của hai nhóm")
                check.differs(At(check.files.units, places[unit], "group"), name, by, way)
    return found


def _spare_again(check: Check, criteria_set: CriteriaSet, at: At, on: date, head: str) -> None:
    """Carry over to the next version which criteria do not apply to which units."""

    def marked(was: CriterionMarkedNotApplicable) -> Callable[[CriteriaSet], Event]:
        reason = was.reason or f"giữ như bộ tiêu chí lần {was.version}"
        return lambda s: s.mark_not_applicable(was.unit, was.criterion, reason=reason)

    for recorded in standing(check.plan.histories[criteria_set.stream]):
        was = recorded.facts
        if isinstance(was, CriterionMarkedNotApplicable) and was.version == criteria_set.latest:
            check.put(at, CriteriaSet, criteria_set.stream, marked(was), on=on, behalf=head or None)
