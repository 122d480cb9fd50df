"""Check and plan the units' self-scores (điểm tự chấm) in an import ("load") of season files.

`LoadCheck` holds the files, the errors ("faults") found so far, and the plan: the events that the
load will record. Each row is a line of a unit's scorecard ("card"), for one scored criterion
("leaf"). A self-score is sent by its unit (clause B.II.1), on whose behalf it is recorded.

If the ledger has a scorecard with the same lines, it is skipped. Different lines are errors, unless
the user gives a reason for correcting. For a criterion with a formula (`rule`), the file gives the
achieved result. Some formulas compare it with the cluster's best (`is_against_leader`), so points
next to it must equal those computed after planning the whole load.
"""

from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from datetime import date
from decimal import Decimal

from ledger.acts.scoring.cited_numbers import with_noted_papers
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import (
    CardStage,
    Line,
    LineNote,
    Scorecard,
    SelfScored,
    SelfScoreSubmitted,
)
from ledger.importing.matching import (
    Values,
    ask_if_files_are_right,
    compare,
    differences,
    voided_on_purpose,
    was_loaded,
)
from ledger.importing.season_files.check import (
    DAY_ASSUMED,
    IF_MISTYPED,
    CellRef,
    LoadCheck,
    bracketed_clause,
    example_codes,
    refusal_with_clause,
    remedy_by_command,
    remedy_by_voiding,
)
from ledger.importing.season_files.comparative_scores import (
    has_later_rivals,
    planned_comparison,
    recompute,
    recompute_after_rejoining,
)
from ledger.importing.season_files.criteria import GroupCriteria
from ledger.importing.season_files.files import WHOLE_CLUSTER
from ledger.importing.season_files.groups import Group, group_of
from ledger.importing.season_files.line_points import with_plain_points
from ledger.importing.season_files.members import check_code_listed, cluster_exists_or_planned
from ledger.importing.season_files.scoring_rules import is_measure
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, english_of, extend_message
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet, viet_day
from ledger.projections.versions import carried_from
from ledger.rulebook.formulas import SCALE, FormulaInput, Lookup, PassFail
from ledger.rulebook.leaf import Leaf, is_against_leader
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.tables.cells import MEASUREMENT_HINT
from ledger.tables.faults import FileFault, MinorRemark, too_many_faults
from ledger.tables.file_table import FileRow
from ledger.tables.files.limits import MOST_FAULTS
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.tables.scores.reference_data import dropped_zero_hint
from ledger.tables.table import TableReading

_WITH_REASON = "nạp lại kèm lý do thay (--correct)"
_BULLET = re.compile(r"^\s*[-+•*]\s+")


def check_self_scores(check: LoadCheck, tables: Mapping[Group, GroupCriteria]) -> None:
    """Plan the self-scores that the ledger lacks, each unit's whole scorecard at once."""
    recompute_after_rejoining(check)
    table, units = check.files.self_scores, check.files.units
    codes = units.rows_by("unit").keys()
    of_unit = {unit: rows for unit, rows in table.rows_by("unit").items() if unit is not None}
    if any(row["measured"] is not None for row in table.rows):
        # A formula may compare a result with those sent before, so the rows' order must not count.
        days = {unit: _sending_day(check, rows) for unit, rows in of_unit.items()}
        of_unit = {unit: of_unit[unit] for unit in sorted(days, key=lambda u: (days[u], u))}
    _ask_about_unlisted(check, of_unit.keys())
    voided_units = set[str]()
    for index, (unit, rows) in enumerate(of_unit.items()):
        if len(check.faults) >= MOST_FAULTS:
            unchecked_count = sum(map(len, [*of_unit.values()][index:]))
            check.faults.insert(0, too_many_faults(table.file, unchecked_count))
            return
        cell = CellRef(table, rows[0], "unit")
        on = _check_sending_day(check, rows)
        if not check_code_listed(check, cell, units, codes):
            continue
        group = _scoring_group(check, unit, on)
        criteria = tables.get(group) if group else None
        leaves = _leaves(check, unit, criteria) if criteria else {}
        rows = of_unit[unit] = with_plain_points(check, rows, leaves)  # noqa: PLW2901 — read in full now
        if group is None:
            subject = f"{unit} được chấm theo bảng tiêu chí nào"
            check.note_unchecked(
                table.file,
                both(f"{subject}, vì dòng của đơn vị này còn lỗi", f"the points of {unit}"),
            )
        elif _repeats_replayed_score(check, unit, rows) or (
            _repeats_voided_score(check, unit, rows) and not _ask_to_restore(check, cell)
        ):
            voided_units.add(unit)
        elif criteria:
            _check_card(check, unit, rows, on, criteria)
        else:
            _report_missing_table(check, cell, group, tables)
    for unit, rows in of_unit.items():
        if unit not in voided_units and not check.late_self_scores:  # Those change the points.
            _check_computed_points(check, unit, rows)


def _valid_submission(check: LoadCheck, unit: str) -> AnyRecorded | None:
    return check.last_event(Scorecard.stream_id(check.season, unit), SelfScoreSubmitted)


def _stated_day(check: LoadCheck, rows: Sequence[FileRow]) -> date | None:
    day: date | None = next(
        (r["on"] for r in rows if r["on"]), check.files.season["self_scored_on"]
    )
    return day


def _repeats_voided_score(check: LoadCheck, unit: str, rows: Sequence[FileRow]) -> bool:
    """Return whether rows repeat a self-score voided or corrected by a command, not a load."""
    history = check.plan.histories.get(Scorecard.stream_id(check.season, unit), ())
    return _repeats(check, unit, rows, voided_on_purpose(history))


def _repeats_replayed_score(check: LoadCheck, unit: str, rows: Sequence[FileRow]) -> bool:
    """Return whether rows repeat a self-score as typed, which a late exemption has changed."""
    history = check.plan.histories.get(Scorecard.stream_id(check.season, unit), ())
    by_position = {event.position: event for event in history}
    typed = valid = _valid_submission(check, unit)
    while typed and typed.makes_room:
        typed = by_position.get(carried_from(typed) or 0)
    return bool(typed and typed is not valid and _repeats(check, unit, rows, {typed.position}))


def _repeats(
    check: LoadCheck, unit: str, rows: Sequence[FileRow], positions: AbstractSet[int]
) -> bool:
    """Return whether rows equal a void self-score at one of `positions`, and not the valid one."""
    history = check.plan.histories.get(Scorecard.stream_id(check.season, unit), ())
    valid = _valid_submission(check, unit)
    taken_back = (
        event
        for event in history
        if event.position in positions and type(event.facts) is SelfScoreSubmitted
    )
    void = [(unit, _recorded_card(event, rows)) for event in taken_back]
    in_file: dict[str, object] = {"on": _stated_day(check, rows)}
    in_file["criteria"] = _codes(row["code"] for row in rows)
    in_file |= {
        f"{row['code']} {name}": cell for row in rows for name, cell in _stated_cells(row).items()
    }
    recorded = {unit: _recorded_card(valid, rows)} if valid else {}
    return bool(void and compare({unit: in_file}, recorded, void).matching_voided)


def _recorded_card(submission: AnyRecorded, rows: Sequence[FileRow]) -> Values:
    """Return a self-score's values, labelled as `_repeats` labels the rows."""
    lines = _lines(submission)
    return {"on": submission.on, "criteria": _codes(lines)} | {
        f"{row['code']} {column}": value
        for row in rows
        for column, value in _recorded_cells(row, lines.get(row["code"]), submission).items()
    }


def _codes(codes: Iterable[str | None]) -> list[str]:
    return sorted(code for code in codes if code and code != TARIFF_LINE)


def _ask_to_restore(check: LoadCheck, cell: CellRef) -> bool | None:
    """Ask whether the file restores a self-score that a command voided or corrected."""
    says = both(
        "điểm tự chấm này từng có trong sổ, sau đó đã được sửa hoặc đã bỏ",
        "The ledger had this self-score, and it was since corrected or voided.",
    )
    return _goes_by_file(check, cell.table.fault(cell.row, cell.column, says, cell.row["unit"]))


def _goes_by_file(check: LoadCheck, fault: FileFault) -> bool | None:
    """Ask the user whether the file is right rather than the ledger; truthy if so."""
    table = check.files.self_scores
    reading = TableReading(table.layout, table.file, check.files.answers)
    answer = ask_if_files_are_right(reading, fault, check.correction_reason)
    check.faults += reading.faults
    return answer


def _ask_about_unlisted(check: LoadCheck, file_units: AbstractSet[str]) -> None:
    """Ask whether to void each self-score that has no rows now.

    Only those count that were first loaded together with one of `file_units`.
    """
    table = check.files.self_scores
    units = (Scorecard.part(s, "unit") for s in check.plan.histories if Scorecard.owns(s))
    recorded = {unit: event for unit in units if (event := _valid_submission(check, unit))}
    loads = {_first_load(check, event) for unit, event in recorded.items() if unit in file_units}
    for unit in sorted(recorded.keys() - file_units) if table.knows_all("unit") else ():
        event = recorded[unit]
        if not (was_loaded(event) and _first_load(check, event) in loads):
            continue
        says = both(
            f"không còn điểm tự chấm của {unit} (sự kiện số {event.position})",
            f"The self-score of {unit}, event {event.position}, has no rows any more.",
        )
        fault = FileFault(table.file, 0, "", says)
        if not _goes_by_file(check, fault):
            continue
        if _try_to_void(check, check.stored_state(Scorecard, event.stream)):
            outcome = both(f", nên đã bỏ khỏi sổ; {LOOK_AGAIN}", "It is voided.")
            check.remark(table.file, extend_message(says, after=outcome))
        else:
            remedy = extend_message(remedy_by_voiding(event), before=both("; ", ""))
            check.faults.append(fault._replace(says=extend_message(says, after=remedy)))


def _first_load(check: LoadCheck, submission: AnyRecorded) -> object:
    """Return the transaction of a scorecard's first event, even if that was corrected since."""
    return check.plan.histories[submission.stream][0].act


def _report_missing_table(
    check: LoadCheck, cell: CellRef, unit_group: Group, tables: Mapping[Group, GroupCriteria]
) -> None:
    """Report that a unit's group has no table of criteria, or that this could not be checked."""
    cluster, group = unit_group
    criteria, others = check.files.criteria, {g for owner, g in tables if owner == cluster}
    unsure = not criteria.could_read("cluster", "group") or not cluster_exists_or_planned(
        check, cluster
    )
    if unsure or (group == WHOLE_CLUSTER and others):
        says = both(
            f"điểm của {cell.row['unit']}, vì chưa rõ đơn vị được chấm theo bảng tiêu chí nào",
            f"the points of {cell.row['unit']}",
        )
        check.note_unchecked(cell.table.file, says)
    else:
        says = both(
            f"không có tiêu chí của {cluster}, nhóm {group} trong criteria.csv",
            f"criteria.csv has no criteria for this unit's cluster {cluster}, or for its group.",
        )
        check.fault(cell, says, example_codes(others) or None)


def _check_sending_day(check: LoadCheck, rows: Sequence[FileRow]) -> date:
    """Return the date on which a unit sent its self-score; add errors for invalid dates."""
    dated_rows = [row for row in rows if row["on"] is not None]
    for row in dated_rows[1:]:
        if row["on"] != dated_rows[0]["on"]:
            says = both(
                f"khác với dòng {dated_rows[0].line}: «{dated_rows[0]['on']}»; "
                "một phiếu gửi trong một ngày",
                f"Row {dated_rows[0].line} has {dated_rows[0]['on']}; "
                "a unit's self-score has one day.",
            )
            check.fault(CellRef(check.files.self_scores, row, "on"), says)
    if dated_rows and dated_rows[0]["on"] < check.days[0]:
        check.fault(
            CellRef(check.files.self_scores, dated_rows[0], "on"),
            both("trước ngày đầu năm thi đua", "This is before the season."),
        )
    return _sending_day(check, rows)


def _sending_day(check: LoadCheck, rows: Sequence[FileRow]) -> date:
    return _stated_day(check, rows) or check.files.assumed_days.get(rows[0]["unit"], check.on)


def _scoring_group(check: LoadCheck, unit: str, on: date) -> Group | None:
    """Return a unit's (cluster, group) on the day `on`, or else its last; None if unclear."""
    rows = check.files.units.rows_by("unit")[unit]
    if not all(row.could_read("cluster", "group") for row in rows):
        return None
    if len(groups := {group_of(row) for row in rows}) == 1:
        return groups.pop()
    if len(groups) > len({row["cluster"] for row in rows}):
        return None  # two groups of one cluster: reported already
    if "self_scored_on" in check.files.season.broken or not all(
        row.could_read("from", "to") for row in rows
    ):
        return None
    current = [row for row in rows if row["from"] <= on and (row["to"] is None or on <= row["to"])]
    return group_of(current[-1] if current else max(rows, key=lambda row: row["from"]))


def _leaves(check: LoadCheck, unit: str, criteria: GroupCriteria) -> Mapping[str, Leaf | None]:
    """Return the criteria that a unit scores, as issued or else as the files have them."""
    if criteria.version is None:
        return criteria.leaves
    return check.plan.state(CriteriaSet, criteria.stream).leaves(unit, criteria.version)


def _check_card(
    check: LoadCheck, unit: str, rows: Sequence[FileRow], on: date, criteria: GroupCriteria
) -> None:
    """Check a unit's lines against its table, one by one, then plan the whole scorecard."""
    table = check.files.self_scores
    fault_count = len(check.faults)
    leaves = _leaves(check, unit, criteria)
    first_rows: dict[str, FileRow] = {}
    for row in rows:
        if (code := row["code"]) is None:
            continue
        if (first := first_rows.setdefault(code, row)) is not row:
            says = both(
                f"đơn vị {unit} đã chấm tiêu chí này ở dòng {first.line}",
                f"{unit} has this criterion already in row {first.line}.",
            )
            check.fault(
                CellRef(table, row, "code"), extend_message(says, after=dropped_zero_hint(code))
            )
        else:
            _check_line(check, row, leaves, criteria)
    is_complete = table.knows_all("unit") and all(row["code"] is not None for row in rows)
    if missing := [
        code for code, leaf in leaves.items() if leaf is not None and code not in first_rows
    ]:
        _report_unscored(check, CellRef(table, rows[0], "unit"), missing, is_complete=is_complete)
    sound = (
        is_complete and len(check.faults) == fault_count and all(row.is_readable for row in rows)
    )
    _plan_or_correct(check, unit, rows, on, criteria, sound=sound)


def _plan_or_correct(
    check: LoadCheck,
    unit: str,
    rows: Sequence[FileRow],
    on: date,
    group_table: GroupCriteria,
    *,
    sound: bool,
) -> None:
    """Plan a unit's self-score if it is new and `sound` (has no errors).

    If the ledger has a different one that was not returned, each difference is an error. Where
    `_may_correct` allows, it is instead voided and resubmitted, or corrected in place if reviewed.
    """
    card = check.stored_state(Scorecard, Scorecard.stream_id(check.season, unit))
    stated_day = _stated_day(check, rows)
    submission = _valid_submission(check, unit)
    assumptions = None if stated_day else DAY_ASSUMED
    if submission and card.leaves and card.stage is not CardStage.RETURNED:
        fault_count = len(check.faults)
        _check_same_card(check, card, rows, on)
        # The recorded date was only assumed, and the files now state one.
        is_dated_now = stated_day and submission.facts.assumed and card.stage is CardStage.SUBMITTED
        has_changes = len(check.faults) > fault_count or is_dated_now
        if not (has_changes and _may_correct(check, card, rows, submission, sound=sound)):
            return
        # The differences will be corrected, so they are no errors.
        del check.faults[fault_count:]
        if not _try_to_void(check, card):
            _plan_correction(check, card, rows, submission)
            return
        if not stated_day:  # the replacement keeps the date of the voided self-score
            on, assumptions = submission.on, submission.facts.assumed
    elif _is_sent(check, card, rows):
        return
    if sound and group_table.version is not None:
        criteria = check.plan.state(CriteriaSet, group_table.stream)
        _submit(check, unit, rows, on, criteria, assumptions=assumptions)


def _may_correct(
    check: LoadCheck, card: Scorecard, rows: Sequence[FileRow], sent: AnyRecorded, *, sound: bool
) -> bool:
    """Return whether this load may replace the self-score that was `sent`."""
    if not check.correction_reason or card.has_relative_criteria:
        return False
    if card.stage is CardStage.SUBMITTED:  # not under review yet, so it can be voided
        return True
    has_new_criteria = {row["code"] for row in rows} - card.leaves.keys()
    is_scored_by_others = bool(sent.facts.entered_by)
    return sound and not (is_scored_by_others or has_new_criteria)


def _check_line(
    check: LoadCheck, row: FileRow, leaves: Mapping[str, Leaf | None], criteria: GroupCriteria
) -> None:
    """Check that a line's criterion is in the unit's table, and its points in range (B.I)."""
    table, code, points = check.files.self_scores, row["code"], row["points"]
    if code not in leaves and not criteria.is_fully_read:
        says = both(
            "các mã tiêu chí có trong bảng tiêu chí hay không, vì bảng còn dòng chưa đọc được",
            "whether the criteria exist",
        )
        check.note_unchecked(table.file, says)
    elif code not in leaves:
        says = both(
            "không phải là tiêu chí chấm điểm của đơn vị này",
            "This unit is not scored on such a criterion.",
        )
        check.fault(CellRef(table, row, "code"), says, example_codes(set(leaves)))
    elif (leaf := leaves[code]) is not None and leaf.rule is not None:
        _check_result(check, row, leaf)
    elif leaf is not None:
        if points is None and row.could_read("points"):
            check.fault(
                CellRef(table, row, "points"), both("để trống", "This cell must not be empty.")
            )
        if row["measured"] is not None and not is_measure(row["measured"]):
            says = both(
                "không phải là số; chỉ tiêu chí tra bảng hoặc đạt, không đạt mới ghi mức",
                "This is not a number.",
            )
            check.fault(CellRef(table, row, "measured"), says, MEASUREMENT_HINT)
        if points is not None:
            try:
                leaf.check(code, points)
            except Refused as refused:
                check.fault(
                    CellRef(table, row, "points"), refusal_with_clause(refused, check.regulation)
                )


def _check_result(check: LoadCheck, row: FileRow, leaf: Leaf) -> None:
    """Check a result for a criterion with a rule, and its points if no other card matters."""
    if not row.could_read("unit", "measured"):
        return
    points = None if leaf.is_against_leader else row["points"]
    try:
        leaf.resolve_points(row["code"], points, FormulaInput(row["unit"], row["measured"]))
    except Refused as refused:
        column = "points" if refused.field == "points" else "measured"
        check.fault(
            CellRef(check.files.self_scores, row, column),
            refusal_with_clause(refused, check.regulation),
        )


def _report_unscored(
    check: LoadCheck, cell: CellRef, codes: Sequence[str], *, is_complete: bool
) -> None:
    """Add errors for criteria that a unit did not score, if all its lines can be read (B.II.1)."""
    if is_complete:
        clause = bracketed_clause(clause_about("score.self"), check.regulation)
        listing = ", ".join(codes)
        english = f"The unit {cell.row['unit']} has no row for these criteria: {listing}."
        check.fault(
            cell,
            extend_message(both(f"đơn vị chưa chấm tiêu chí {listing}", english), after=clause),
        )
    else:
        says = both(
            "các đơn vị đã chấm đủ tiêu chí hay chưa, vì còn dòng chưa đọc được",
            "whether each unit has every criterion",
        )
        check.note_unchecked(cell.table.file, says)


# Sending


def _submit(
    check: LoadCheck,
    unit: str,
    rows: Sequence[FileRow],
    on: date,
    criteria: CriteriaSet,
    *,
    assumptions: tuple[str, ...] | None,
) -> None:
    """Plan a self-score's submission. `assumptions` names the fields that no file stated."""
    table, stream = check.files.self_scores, Scorecard.stream_id(check.season, unit)
    if not check.regulation.scoring.self:
        check.fault(
            CellRef(table, rows[0], "unit"),
            both(
                "quy định không có bước đơn vị tự chấm điểm", "The regulation has no self-scoring."
            ),
        )
        return
    leaves = criteria.leaves(unit)
    lines = [_self_scored_line(row, leaves[row["code"]]) for row in rows]
    is_compared = any(leaf.is_against_leader for leaf in leaves.values())
    if is_compared and not assumptions and has_later_rivals(check, criteria.stream, on):
        path = {"season": check.season, "cluster": CriteriaSet.part(criteria.stream, "cluster")}
        check.late_self_scores.append((path, _request(check, rows, leaves, None)))
        return
    others = (
        planned_comparison(check, criteria.stream).results_of_others(unit) if is_compared else {}
    )
    notes = [LineNote(criterion=row["code"], note=row["note"]) for row in rows if row["note"]]
    is_planned = check.put(
        CellRef(table, rows[0], "unit"),
        Scorecard,
        stream,
        lambda card: with_noted_papers(
            card.submit(
                lines,
                leaves,
                criteria=criteria.stream,
                criteria_version=criteria.latest_version,
                rescaling=criteria.rescaling(unit),
                scale=criteria.scale(),
                others=others,
                notes=notes,
                assumed=assumptions,
            )
        ),
        on=on,
        behalf=unit,
    )
    if is_planned and assumptions:
        says = both(
            f"không tệp nào ghi ngày tự chấm (self_scored_on), nên tạm lấy {viet_day(on)}",
            f"No file has self_scored_on, the day of the self-scores; {on} is assumed.",
        )
        check.remark(table.file, MinorRemark(says))
    if is_planned and is_compared:
        recompute(check, criteria.stream, unit, on)


def _self_scored_line(row: FileRow, leaf: Leaf) -> SelfScored:
    """Return a line as the unit gives it, without points that other cards may change."""
    by_key = isinstance(leaf.rule, Lookup | PassFail)
    fields = {
        "criterion": row["code"],
        "points": None if leaf.is_against_leader else row["points"],
        "key" if by_key else "measured": row["measured"],
        "evidence": _papers(row["evidence"]),
    }
    return SelfScored.model_validate({k: v for k, v in fields.items() if v is not None})


def _check_computed_points(check: LoadCheck, unit: str, rows: Sequence[FileRow]) -> None:
    """Add errors where points that depend on other units differ from the computed ones (B.I).

    The points that the unit sent before other scorecards changed them are accepted too.
    """
    card = check.plan.state(Scorecard, Scorecard.stream_id(check.season, unit))
    submission = check.last_event(card.stream, SelfScoreSubmitted)
    lines = _lines(submission) if submission else {}
    for row in rows:
        code, points = row["code"], row["points"]
        leaf = card.leaves.get(code)
        is_same_measure = _measure(row["measured"]) == _measure(card.entered.get(code))
        if points is None or leaf is None or not leaf.is_against_leader or not is_same_measure:
            continue
        sent_points = lines[code].points if code in lines else None
        current_points = card.own[code]
        if points not in {sent_points, current_points}:
            says = f"theo cách tính của bộ tiêu chí là {viet(current_points)} điểm; ghi đúng số "
            says += f"này hoặc để trống{bracketed_clause(SCALE, check.regulation)}"
            english = f"The rule gives {current_points}. Write that, or leave the cell empty."
            check.fault(CellRef(check.files.self_scores, row, "points"), both(says, english))


def _papers(evidence: str | None) -> tuple[DocumentRef, ...]:
    """Return the documents in a cell: one a line, or separated by vertical bars."""
    citations = (_BULLET.sub("", part).strip() for part in re.split(r"[|\n]", evidence or ""))
    return tuple(DocumentRef(printed=paper) for paper in citations if paper)


# The current state of the ledger


def _is_sent(check: LoadCheck, card: Scorecard, rows: Sequence[FileRow]) -> bool:
    """Return whether a returned scorecard already has these lines: then nothing new is sent."""
    submission = check.last_event(card.stream, SelfScoreSubmitted)
    if submission is None or not card.own:
        return False
    lines = _lines(submission)
    return card.own.keys() == {row["code"] for row in rows} and not any(
        _differing_cells(row, lines.get(row["code"]), submission) for row in rows
    )


def _try_to_void(check: LoadCheck, card: Scorecard) -> bool:
    """Plan to void a self-score so that the file's can replace it; return whether it may be.

    Once the review has begun, later events depend on it. Points that depend on other units
    are corrected by the unit itself.
    """
    submission = check.last_event(card.stream, SelfScoreSubmitted)
    if not check.correction_reason or submission is None or card.has_relative_criteria:
        return False
    if card.stage is not CardStage.SUBMITTED:
        return False
    check.plan.declare_error(Scorecard, submission, reason=check.correction_reason, on=check.on)
    return True


def _plan_correction(
    check: LoadCheck, card: Scorecard, rows: Sequence[FileRow], submission: AnyRecorded
) -> None:
    """Plan to correct a reviewed self-score in place."""
    body = _request(check, rows, card.leaves, submission.facts.document)
    body["corrects"] = {"position": submission.position, "reason": check.correction_reason}
    cluster = CriteriaSet.part(submission.facts.criteria, "cluster")
    check.in_place_corrections.append(({"season": check.season, "cluster": cluster}, body))


def _request(
    check: LoadCheck, rows: Sequence[FileRow], leaves: Mapping[str, Leaf], paper: DocumentRef | None
) -> dict[str, object]:
    """Return the body of the command that submits a unit's rows. It cites `paper`, or the file."""
    file = rows[0].part.file or check.files.self_scores.file
    row_lines = ((row, _self_scored_line(row, leaves[row["code"]])) for row in rows)
    return {
        "lines": [
            {"unit": row["unit"], "note": row["note"], **line.model_dump(exclude_unset=True)}
            for row, line in row_lines
        ],
        "document": paper or {"printed": f"Bảng điểm tự chấm, tệp {file}"},
        "on": _stated_day(check, rows),
    }


def _check_same_card(check: LoadCheck, card: Scorecard, rows: Sequence[FileRow], on: date) -> None:
    """Add errors where the files' scorecard differs from the one that the unit sent."""
    table = check.files.self_scores
    submission = check.last_event(card.stream, SelfScoreSubmitted)
    if submission is None:
        return
    lines = _lines(submission)
    remedy = remedy_by_command(
        "scorecard.submit", " khi phiếu chưa mở rà soát; sau đó đơn vị giải trình"
    )
    redating = remedy_by_voiding(submission)
    if not (card.has_relative_criteria or submission.facts.entered_by):
        redating = both(f"sổ ghi nhầm thì {_WITH_REASON}", english_of(IF_MISTYPED))
        correct = both(f"; sổ ghi nhầm thì {_WITH_REASON}", english_of(IF_MISTYPED))
        remedy = extend_message(remedy, after=correct)
    for row in rows:
        differing_cells = _differing_cells(row, lines.get(row["code"]), submission)
        for column, ledger_value in differing_cells.items():
            check.add_mismatch(CellRef(table, row, column), ledger_value, submission, remedy)
    dated_row = next((row for row in rows if row["on"] is not None), None)
    if submission.on != on and dated_row is not None:
        check.add_mismatch(CellRef(table, dated_row, "on"), submission.on, submission, redating)
    elif submission.on != on and check.files.season["self_scored_on"] is not None:
        unit = card.unit
        remedy = both(
            f"{redating}, hoặc ghi cột on của {unit} trong self_scores.csv", english_of(redating)
        )
        check.add_season_mismatch("self_scored_on", submission.on, submission, remedy)


def _lines(submission: AnyRecorded) -> dict[str, Line]:
    return {line.criterion: line for line in submission.facts.lines}


def _differing_cells(row: FileRow, line: Line | None, submission: AnyRecorded) -> dict[str, object]:
    """Return the columns in which a row differs from a recorded line, with the recorded values."""
    if line is None:
        return {"points": None} if row["code"] is not None else {}
    differing = differences(_recorded_cells(row, line, submission), _stated_cells(row))
    return {difference.label: difference.recorded for difference in differing}


def _recorded_cells(row: FileRow, line: Line | None, submission: AnyRecorded) -> Values:
    """Return a recorded line as cells, without erased notes and points that the ledger computes."""
    if line is None:
        return {}
    notes = {note.criterion: note.note for note in submission.facts.notes}
    is_computed = line.rule is not None and (row["points"] is None or is_against_leader(line.rule))
    return {
        "points": None if is_computed else line.points,
        "measured": _measure(line.key or line.measured),
        "evidence": " | ".join(paper.printed for paper in line.evidence),
        "note": None if submission.erased else notes.get(line.criterion, ""),
    }


def _stated_cells(row: FileRow) -> Values:
    """Return a row's cells for comparison. An absent column is omitted; an empty cell is ""."""
    cells = {
        "points": "" if row["points"] is None else row["points"],
        "measured": _measure(row["measured"]),
        "evidence": " | ".join(paper.printed for paper in _papers(row["evidence"])),
        "note": row["note"] or "",
    }
    return {column: cell for column, cell in cells.items() if column in row.cells}


def _measure(value: str | None) -> str:
    """Return a measured value without the zeros at its end, which do not matter."""
    try:
        return f"{Decimal(value or '').normalize():f}"
    except ArithmeticError:
        return value or ""
