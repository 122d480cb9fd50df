"""Check summary tables of scores: each alone, under given rules, and against an earlier version.

A summary (bảng tổng hợp) is an office's spreadsheet with one row per unit, and columns of
points, totals, ranks and proposed awards. A figure is a numeric cell. The result lists the
wrong cells, the questions for the user, and what could not be checked.
"""

from collections.abc import Iterable, Sequence
from itertools import combinations

from ledger.importing.summary_check.awards import check_awards, check_rules
from ledger.importing.summary_check.findings import (
    NEEDS_JUDGEMENT,
    CellFinding,
    CheckedSummary,
    RelationEvidence,
)
from ledger.importing.summary_check.ranks import (
    by_cluster,
    by_sheet,
    check_ranks,
    group_rows,
    list_names,
)
from ledger.importing.summary_check.sums import check_sums, final_total_column
from ledger.importing.summary_check.versions import check_changes
from ledger.kernel.values import viet_integer
from ledger.rulebook.regulation import Regulation
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.faults import FaultyFiles, FileFault, printable_excerpt
from ledger.tables.files.limits import MOST_ROWS_SHOWN, reading_in_time
from ledger.tables.files.opening import open_sheets
from ledger.tables.overruling import apply_rulings
from ledger.tables.summary.rows import NO_SUMMARY, ClusterSummary, SummaryRow, whole_summary
from ledger.text.damage import missing_value_problem
from ledger.text.names import bare_name, spelling
from ledger.text.unreadable import UnreadableFile

_SCHOOL = f"{spelling('trường')} "
_EXPECTED_LAYOUT = "bảng mỗi dòng một đơn vị, có dòng tiêu đề, một cột tên và ít nhất một cột số"
_NOTHING_TO_CHECK = (
    "không thấy phép tính, mức tối đa hay thứ hạng nào để soát; bảng có thiếu cột nào không"
)


def check_files(
    files: Iterable[tuple[str, bytes]],
    rules: Regulation | None = None,
    answers: Answers = NOTHING_ANSWERED,
) -> list[CheckedSummary]:
    """Check each file, given by name and content, and return the results.

    A file with mostly the units of an earlier one counts as a later version of it. Raises
    FaultyFiles if a file cannot be read, or has no summary.
    """
    results: list[CheckedSummary] = []
    units: list[set[str]] = []
    faults = []
    for name, raw in files:
        try:
            with reading_in_time():
                sheets = apply_rulings(open_sheets(name, raw, most_rows=MOST_ROWS_SHOWN), answers)
                summary = whole_summary(sheets, answers, freely=True)
        except UnreadableFile as bad:
            faults.append(FileFault(name, bad.line, "", bad.says, accepts=bad.accepts))
            continue
        if not (summary and summary.rows):
            faults.append(FileFault(name, 0, "", NO_SUMMARY, accepts=_EXPECTED_LAYOUT))
            continue
        with reading_in_time(name):
            report = check_summary(name, summary, rules, answers)
        unit_names = {bare_name(row.unit) for row in summary.rows}
        if earlier := [
            other
            for other, names in zip(results, units, strict=True)
            if _share_most_units(unit_names, names)
        ]:
            check_changes(report, earlier[-1])
        elif results:
            report.assumptions.append("không so với tệp trước, vì hai tệp có các đơn vị khác nhau")
        results.append(report)
        units.append(unit_names)
    if faults:
        raise FaultyFiles(tuple(faults))
    earlier_files = {other.earlier_file for other in results}
    for result in results:
        if not (result.checked_cells or result.doubts or result.file in earlier_files):
            result.doubts.append(FileFault(result.file, 0, "", _NOTHING_TO_CHECK))
    return results


def check_summary(
    file: str,
    summary: ClusterSummary,
    rules: Regulation | None = None,
    answers: Answers = NOTHING_ANSWERED,
) -> CheckedSummary:
    """Return what is found in one summary, in the order of its cells."""
    report, rows = CheckedSummary(file, summary, answers=answers), summary.rows
    clusters = len(group_rows(rows, by_cluster))
    in_clusters = f" trong {viet_integer(clusters)} cụm, khối" if clusters > 1 else ""
    report.assumptions += [f"{viet_integer(len(rows))} đơn vị{in_clusters}", *summary.remarks]
    report.doubts += summary.skipped_parts
    for sheet_rows in group_rows(rows, by_sheet):
        check_sums(report, sheet_rows[0].table, sheet_rows)
    _check_duplicates(report)
    check_ranks(report)
    _check_unreadable_cells(report)
    check_awards(report)
    if rules or any(row.text_in("award") for row in rows):
        report.checked_cells.update(
            (row, total.column_index) for row in report.totals if (total := final_total_column(row))
        )
    if rules:
        check_rules(report, rules)
    else:
        report.unchecked.append("mốc điểm, số lượng và điều kiện khen thưởng: chưa có quy định")
    if any(row.text_in("grade") for row in rows) and not (rules and rules.grades):
        report.unchecked.append("xếp loại: chưa có quy định về các loại")
    report.unchecked += _unchecked_parts(report)
    report.assumptions[:] = dict.fromkeys(report.assumptions)
    report.unchecked[:] = dict.fromkeys(report.unchecked)
    sheets = [table.sheet.name for table in summary.tables]
    report.findings.sort(
        key=lambda f: (sheets.index(f.fault.sheet), f.fault.line, len(f.fault.cell), f.fault.cell)
    )
    return report


def _check_unreadable_cells(report: CheckedSummary) -> None:
    """Find the cells that have words where a figure is needed."""
    used_columns = {(row.table, column) for row, column in report.checked_cells}
    for row in report.summary.rows:
        for column, fault in row.unreadable_cells.items():
            if not _needs_figure(row, column, is_related=(row.table, column) in used_columns):
                continue
            report.unreadable_cells.append(fault)
            text = fault.found or ""
            grounds = RelationEvidence(is_stated=bool(missing_value_problem(text)))
            says = f"{row.unit}: «{printable_excerpt(text)}» {fault.says}"
            asks = f"Có phải {row.table.columns.header.label(column)} chỉ được ghi số không?"
            if report.confirm_relation(grounds, row.table, column, says, asks):
                report.findings.append(CellFinding("UNREADABLE", row.unit, fault))


def _needs_figure(row: SummaryRow, column: int, *, is_related: bool) -> bool:
    """Return whether words in a cell are wrong, and not a way to say that a unit has no score.

    `is_related`: other cells of the column took part in a check. `columns.sums` has the columns
    recognised as a scorecard's sums, and a column of the kind "place" may be a further rank.
    """
    columns = row.table.columns
    if not columns.sums:
        return (
            is_related
            and len(row.unreadable_cells) == 1
            and column in columns.figures
            and columns.figures[column].kind != "place"
        )
    return (
        is_related
        or column not in columns.figures
        or columns.figures[column].kind not in {"other", "place"}
    )


def _share_most_units(units: set[str], others: set[str]) -> bool:
    """Return whether two tables have most of their units in common."""
    return len(units & others) * 2 > min(len(units), len(others))


def _check_duplicates(summary: CheckedSummary) -> None:
    """Find units with several rows. A sheet that repeats most units of another is no such case."""
    rows = summary.summary.rows
    names = {row: bare_name(row.unit).removeprefix(_SCHOOL) for row in rows}
    for row in rows:  # words before a name, such as a class or a district, tell namesakes apart
        before = (
            row.texts.get(column, "")
            for column in range(min(row.table.columns.indexes_of("unit")))
            if column not in row.figures
            and not row.table.columns.header.headings[column].casefold().startswith("mã")
        )
        names[row] += "".join(text for text in before if not text.isdigit())
    for group in group_rows(rows, by_sheet):
        if (
            len({names[row] for row in group}) * 2 <= len(group) - 2
            or not group[0].table.columns.sums
        ):
            # The sheet may list units once per year or place, so only identical rows count.
            # `row.number - index` changes at a blank line, which sets off an intended copy.
            for index, row in enumerate(group):
                names[row] = repr(
                    (row.table.sheet.name, row.number - index, row.unit, row.texts, row.figures)
                )
    units = {group[0].table: {names[row] for row in group} for group in group_rows(rows, by_sheet)}
    repeating = {
        frozenset((table, other))
        for table, other in combinations(units, 2)
        if _share_most_units(units[table], units[other])
    }
    for first, *others in group_rows(rows, names.__getitem__):
        for row in (r for r in others if frozenset((r.table, first.table)) not in repeating):
            sheet = "" if row.table is first.table else f" của trang «{first.table.sheet.name}»"
            column = min(row.table.columns.indexes_of("unit"))
            place = (
                first.table.sheet.marks.in_word.get(first.number) or f"dòng {first.number}{sheet}"
            )
            summary.add_finding("TWICE", row, column, f"đã có ở {place}")


def _unchecked_parts(report: CheckedSummary) -> Iterable[str]:
    """Yield the sheets, columns and rows that were not checked."""
    summary = report.summary
    if sheets := summary.unread.get(NO_SUMMARY):
        yield f"{', '.join(sheets)}: {NO_SUMMARY}"
    used_columns = {(row.table, column) for row, column in report.checked_cells}
    for table in summary.tables:
        columns = table.columns
        unused_columns = (
            column
            for column in (*columns.figures, *columns.indexes_of("rank"))
            if (table, column) not in used_columns
        )
        if names := ", ".join(map(columns.header.label, unused_columns)):
            yield f"{names}: không thấy liên hệ với cột nào"
        if not (
            columns.indexes_of("rank") or any(c.kind == "place" for c in columns.figures.values())
        ):
            yield "thứ hạng: không thấy cột nào"
        if not (columns.indexes_of("award") or any(row.text_in("award") for row in summary.rows)):
            yield "đề nghị khen thưởng: không thấy cột nào"
    lost_rows = {(fault.sheet, fault.line) for fault in summary.unassigned_rows}
    footers = (
        row for row in summary.footer_rows if (row.table.sheet.name, row.number) not in lost_rows
    )
    yield from (f"dòng «{row.unit}»: số chung của nhiều đơn vị" for row in footers)
    yield from map(str, summary.unassigned_rows)
    blank: Sequence[SummaryRow] = [row for row in summary.rows if row not in report.totals]
    if blank:
        yield f"{list_names(blank)}: chưa có điểm sau cùng"


def describe_coverage(results: Sequence[CheckedSummary]) -> str:
    """Return a sentence on how many figures and rows were checked, excluding earlier versions."""
    earlier = {report.earlier_file for report in results}
    rows = [
        (report, row)
        for report in results
        if report.file not in earlier
        for row in report.summary.rows
    ]
    cells = [
        (row, column) in report.checked_cells for report, row in rows for column in row.figures
    ]
    covered_cells, figures = viet_integer(sum(cells)), viet_integer(len(cells))
    return f"Đã soát {covered_cells} trong {figures} ô số của {viet_integer(len(rows))} dòng"


def conclusion(results: Sequence[CheckedSummary]) -> str:
    """Return the answer in one sentence; the faults of an earlier version are counted apart."""
    earlier = {report.earlier_file for report in results} - {""}
    findings = [finding for report in results for finding in report.findings]
    wrong = {
        (cell.file, cell.sheet, cell.line, cell.cell)
        for cell in (f.fault for f in findings if f.is_wrong)
    }
    before = sum(file in earlier for file, *_ in wrong)
    now = len(wrong) - before
    questions = sum(len(report.questions) for report in results)
    if now:
        parts = [f"Có {viet_integer(now)} ô sai"]
    else:
        parts = ["Chưa kết luận được" if questions else "Không thấy ô nào sai"]
    parts += [f"{viet_integer(questions)} điều cần hỏi"] if questions else []
    to_review = sum(
        finding.kind in NEEDS_JUDGEMENT and finding.fault.file not in earlier
        for finding in findings
    )
    if to_review:
        parts.append(f"{viet_integer(to_review)} đề nghị cần xem lại")
    if earlier:
        changes = sum(finding.kind == "CHANGED" for finding in findings)
        changed_cells = f"{viet_integer(changes)} ô" if changes else "không ô nào"
        parts.append(f"{changed_cells} khác bản trước")
    if before:
        parts.append(f"bản trước có {viet_integer(before)} ô sai")
    return "; ".join(parts)
