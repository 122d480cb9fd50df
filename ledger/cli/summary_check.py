"""The command that checks an office's summary (soát bảng tổng hợp); it needs no ledger."""

from collections.abc import Sequence
from json import dumps
from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import complain, content_of, say
from ledger.cli.output_files import Replace, write_files
from ledger.cli.screen import All, is_brief, print_short_answer
from ledger.importing.summary_check.awards import typed_award, typed_rules
from ledger.importing.summary_check.checking import check_files, conclusion, describe_coverage
from ledger.importing.summary_check.findings import REMARKS, CheckedSummary, notes_on
from ledger.kernel.bilingual import join_messages
from ledger.kernel.refusals import Invalid, Unknown
from ledger.regulation_files.copies import examples
from ledger.rulebook.regulation import SHIPPED, Regulation, from_text, regulation
from ledger.tables.answers import Answers, parse_choices
from ledger.tables.files.limits import READ_BYTES

_UNREADABLE = 2
app = typer.Typer()


@app.command("check")
def check_command(
    files: Annotated[list[Path], typer.Argument(metavar="TỆP", help="Excel, Word hoặc CSV.")],
    under: Annotated[
        str | None,
        typer.Option("--regulation", metavar="QUY_ĐỊNH", help="Tệp quy định, hoặc mã quy định."),
    ] = None,
    awards: Annotated[
        list[str] | None,
        typer.Option(
            "--award",
            metavar="TÊN:MỐC:SỐ",
            help="Thay cho quy định: «Giấy khen:90:2» là từ 90 điểm, mỗi cụm, khối 2 đơn vị.",
        ),
    ] = None,
    notes: Annotated[
        Path | None,
        typer.Option(metavar="THƯ_MỤC", help="Ghi ra đó bản sao có ghi chú ở từng ô."),
    ] = None,
    choose: Annotated[
        list[str] | None,
        typer.Option(metavar="CÂU_HỎI=TRẢ_LỜI", help="Chọn một cách đọc; chép từ câu hỏi."),
    ] = None,
    json: Annotated[bool, typer.Option("--json", help="In kết quả dạng JSON.")] = False,
    whole: All = False,
    *,
    replace: Replace = False,
) -> None:
    """Soát bảng tổng hợp điểm: phép cộng, thứ hạng, đề nghị khen thưởng; không cần sổ cái.

    Hai bản của một bảng thì ghi bản trước lên trước. Mã thoát: 0 nếu không có gì sai, 1 nếu có ô
    sai, khác bản trước hoặc còn câu hỏi, 2 nếu không đọc được.
    """
    has_unique_names = len({file.name for file in files}) == len(files)
    contents = {
        file.name if has_unique_names else str(file): content_of(file, READ_BYTES) for file in files
    }
    answers = Answers(chosen=parse_choices(choose))
    try:
        award_rules = [typed_award(*award.rsplit(":", 2)) for award in awards or ()]
        rules = None
        if under:
            rules = _regulation(under)
        elif award_rules:
            rules = typed_rules(award_rules)
        results = check_files(contents.items(), rules, answers)
    except (Invalid, Unknown) as unreadable:
        complain(unreadable.says)
        raise typer.Exit(_UNREADABLE) from None
    note_lines = _write_notes(notes, results, contents, replace=replace) if notes else []
    if json:
        say(dumps({"files": [*map(_as_json, results)]}, ensure_ascii=False))
    else:
        _print_results(results, note_lines, brief=is_brief(whole=whole))
    raise typer.Exit(int(any(summary.faults or summary.questions for summary in results)))


def _regulation(file_or_id: str) -> Regulation:
    """Return the regulation of a file or an id; only an issued one needs the ledger."""
    if file_or_id in SHIPPED:
        return regulation(file_or_id)
    if file_or_id in examples():
        return from_text(examples()[file_or_id])
    if not (Path(file_or_id).exists() or Path(file_or_id).suffix):
        from ledger.cli.opening import reading_ledger  # noqa: PLC0415 — it loads the whole ledger

        with reading_ledger() as ledger:
            return ledger.regulations.by_id(file_or_id)
    from ledger.regulation_files.check import check  # noqa: PLC0415 — only a file needs it

    if rules := check(content_of(Path(file_or_id), READ_BYTES)).rules:
        return rules
    raise Invalid(f"tệp quy định còn lỗi; xem bằng: thidua regulation check {file_or_id}")


def _write_notes(
    directory: Path, results: Sequence[CheckedSummary], contents: dict[str, bytes], *, replace: bool
) -> list[str]:
    """Write a copy of each file with its notes, and return the lines that say so."""
    from ledger.tables.annotated_copy import NOTES_APART_NOTICE, annotate_file  # noqa: PLC0415 — openpyxl is slow to load

    copies: dict[Path, bytes] = {}
    lines = []
    for number, summary in enumerate(results, 1):
        notes = notes_on(summary.file, results)
        name, content, is_copy = annotate_file(summary.file, contents[summary.file], notes)
        is_distinct = Path(summary.file).name == summary.file and directory / name not in copies
        file = directory / (name if is_distinct else f"{number}-{name}")
        copies[file] = content
        lines.append(f"{'Bản có ghi chú' if is_copy else NOTES_APART_NOTICE}: {file}")
    write_files(copies, replace=replace)
    return lines


def _print_results(
    results: Sequence[CheckedSummary], note_lines: Sequence[str], *, brief: bool
) -> None:
    rows = [f"· {fault}." for summary in results for fault in summary.faults]
    rows += [f"· Cần hỏi: {question}." for summary in results for question in summary.questions]
    rows += [f"· Lưu ý: {remark}." for summary in results for remark in summary.remarks]
    foot = []
    for summary in results:
        file_label = f" ({summary.file})" if len(results) > 1 else ""
        eligible = (
            f"{row.unit}: {', '.join(awards)}" for row, awards in summary.allowed.items() if awards
        )
        parts = {
            "Đủ điểm": [*eligible],
            "Đã hiểu": summary.assumptions,
            "Chưa soát": summary.unchecked,
        }
        for title, lines in parts.items():
            if lines:
                foot.append(f"{title}{file_label}:")
                foot += (f"· {line[:1].upper()}{line[1:]}." for line in lines)
    head = f"{conclusion(results)}. {describe_coverage(results)}."
    if brief:
        print_short_answer([head], [*rows, *foot], note_lines, noun="dòng", abridged=False)
    else:
        say(join_messages("\n", [head, *rows, *foot, *note_lines]))


def _as_json(summary: CheckedSummary) -> dict[str, object]:
    findings = [
        {
            "kind": kind,
            "unit": unit,
            "file": note.file,
            "sheet": note.sheet,
            "cell": note.cell,
            "place": note.place,
            "says": note.finding,
        }
        for kind, unit, note in summary.findings
    ]
    units = [
        {
            "unit": row.unit, "cluster": row.cluster, "sheet": row.table.sheet.name,
            "row": row.number, "total": str(summary.totals[row]) if row in summary.totals else None,
            "rank": summary.places.get(row), "allowed": summary.allowed.get(row),
        }
        for row in summary.summary.rows
    ]  # fmt: skip
    return {
        "file": summary.file,
        "earlier": summary.earlier_file or None,
        "findings": [finding for finding in findings if finding["kind"] not in REMARKS],
        "remarks": [finding for finding in findings if finding["kind"] in REMARKS],
        "questions": [*map(str, summary.questions)],
        "understood": summary.assumptions,
        "unchecked": summary.unchecked,
        "units": units,
    }
