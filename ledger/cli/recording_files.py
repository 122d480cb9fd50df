"""`thidua record`: import an office's tables and command files, like the page «Ghi từ tệp».

If a table is ambiguous, the importer asks "questions", which `--choose` answers, or reports
what it assumed. Files are recorded in a fixed order, scores before awards.
"""

import json
import shlex
from collections import Counter
from collections.abc import Sequence
from datetime import date
from pathlib import Path
from typing import Annotated

import typer

from ledger.acts.act import ACTIONS
from ledger.cli.act_files import ACTS_FILE_SORT_KEY, ActEntry, read_acts
from ledger.cli.console import content_of, say
from ledger.cli.inspecting.signals import foreseen_signal_lines
from ledger.cli.opening import As, parse_actor, reading_ledger, recording_ledger
from ledger.cli.pasting import pasteable_command, rerun_command
from ledger.cli.screen import All, is_brief, wrap_for_terminal
from ledger.cli.writing import name_and_value, read_attachment, say_receipt
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents.plan import REASON, SHARED_REASON_KEY
from ledger.importing.documents.recognising import KIND_LABELS
from ledger.importing.documents.table_papers import KEEP_FILE_FIELD
from ledger.importing.documents.whole_file import WholeFile
from ledger.journal.journal import Receipt
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import join_messages
from ledger.kernel.refusals import LedgerError
from ledger.ledger import Ledger
from ledger.tables.files.limits import READ_BYTES, reading_in_time

_FIGURE = re.compile(r"[\d.,]+")
_UNIT_SUFFIX = re.compile(r"-[A-Z\d].*")
"""Matches the unit's code and all that follows it in a question's name."""
_RUN_AGAIN = (
    "Có thể đã ghi một số tệp. Hãy chạy lại đúng lệnh này: điều đã ghi không bị ghi hai lần"
)
app = typer.Typer()


@app.command("record")
def record_command(
    paths: Annotated[
        list[Path], typer.Argument(metavar="TỆP", help="Excel, Word, CSV hoặc acts.toml.")
    ],
    who: As,
    choose: Annotated[
        list[str] | None,
        typer.Option(metavar="[TỆP:]CÂU_HỎI=TRẢ_LỜI", help="Trả lời một câu hỏi; chép từ câu hỏi."),
    ] = None,
    attach: Annotated[
        Path | None, typer.Option(metavar="TỆP", help="Bản đã ký, khi chỉ ghi một tệp.")
    ] = None,
    correct: Annotated[
        str | None,
        typer.Option(metavar="LÝ_DO", help="Sửa sai theo tệp, nếu tệp khác với lần đã ghi."),
    ] = None,
    dry: Annotated[bool, typer.Option("--dry-run", help="Chỉ xem trước, không lưu gì.")] = False,
    *,
    whole: All = False,
) -> None:
    """Ghi từ tệp: điểm tự chấm, rà soát, văn bản phê bình, xếp loại đảng, quyết định khen thưởng.

    Mỗi tệp được ghi cả hoặc không ghi gì, và không ghi hai lần. Lệnh dừng ở tệp bị từ chối.
    Các việc khác thì viết trong một tệp .toml; ở đó mỗi việc được ghi riêng.
    """
    if attach and paths[1:]:
        raise typer.BadParameter("--attach chỉ dùng khi ghi một tệp")
    signed_copy = read_attachment(attach) if attach else None
    tables = [path for path in paths if path.suffix.lower() != ".toml"]
    if (attach or choose or correct) and not tables:
        raise typer.BadParameter("--attach, --choose và --correct không dùng cho tệp .toml")
    files = _read_files(paths, tables, choose or (), correct or "")
    brief = is_brief(whole=whole or dry)
    with reading_ledger(rehearsing=True) if dry else recording_ledger(advice=_RUN_AGAIN) as ledger:
        author = parse_actor(who, ledger)
        is_behind = False
        for path, file in files:
            if not isinstance(file, WholeFile):
                say(f"{path}: {len(file)} việc")
                for entry in file:
                    is_behind |= _record_entry(
                        ledger, author, entry, dry=dry, brief=brief, is_behind=is_behind
                    )
                continue
            prefix = f"{path}:" if paths[1:] else ""
            say(f"{path}: {KIND_LABELS.get(file.glance.kind, 'chưa rõ là bảng gì')}")
            try:
                with reading_in_time(file.name):
                    receipt = file.record(ledger, author, signed=signed_copy, dry=dry)
            except LedgerError:
                _say_refused(path, file, prefix, who)
                raise
            _say_interpretation(file, prefix, options=dry, brief=brief)
            if receipt is None:
                is_left = file.differences or (file.form and file.form.leaves_out)
                say("không ghi gì thêm" if is_left else "sổ đã có cả, không ghi lại")
            else:
                _say_recorded(ledger, receipt, brief=brief, dry=dry)
                is_behind |= dry and not receipt.again
    if dry:
        say("Mới xem trước, chưa ghi gì.")
    elif brief:
        say("Xem từng sự kiện: thêm --all")


def _read_files(
    paths: Sequence[Path], tables: Sequence[Path], choices: Sequence[str], reason: str
) -> list[tuple[Path, WholeFile | list[ActEntry]]]:
    """Read the tables and command files, in the order of recording; `reason` is `--correct`."""
    common_answers = {REASON: reason}
    if len(tables) > 1:
        common_answers[SHARED_REASON_KEY] = "1"
    files: list[tuple[Path, WholeFile | list[ActEntry]]] = [
        (path, WholeFile(path.name, content_of(path, READ_BYTES), common_answers | answers))
        for path, answers in _answers_by_file(tables, choices).items()
    ]
    files += ((path, read_acts(path)) for path in paths if path not in tables)
    return sorted(files, key=lambda pair: _recording_order(pair[1]))


def _recording_order(file: WholeFile | list[ActEntry]) -> tuple[int, date, bool]:
    # A file of unknown kind stops the command before any award is judged without it.
    return (
        file.glance.recording_order
        if isinstance(file, WholeFile) and file.glance.kind
        else ACTS_FILE_SORT_KEY
    )


def _say_refused(path: Path, file: WholeFile, prefix: str, actor_option: str) -> None:
    """Print how a refused table was understood, and the command that answers its questions."""
    _say_interpretation(file, prefix, options=True)
    _say_registering(file, actor_option)
    extra_options = []
    for question in file.unanswered:
        extra_options += ["--choose", f"{prefix}{question.name}=…"]
    say(f"Chưa ghi {path}. Sửa hoặc trả lời, rồi chạy lại:", err=True)
    say(f"  {rerun_command(*extra_options)}", err=True)


def _record_entry(
    ledger: Ledger, actor: Actor, entry: ActEntry, *, dry: bool, brief: bool, is_behind: bool
) -> bool:
    """Record and print one entry of a command file; return whether a dry run left it unrecorded.

    `is_behind` means that the dry run left an earlier entry unrecorded. A refusal may then be
    due to that, so it is reported without stopping.
    """
    title = f"{ACTIONS[entry.act].says} ({entry.key})"
    try:
        receipt = entry.record(ledger, actor, dry=dry)
    except LedgerError as refusal:
        if is_behind and not ledger.journal.events_of_command(actor.person, entry.key):
            waits = "chưa xét được khi các việc trước chưa ghi"
            say(f"· {title}: {waits}. Với sổ hiện nay: {refusal.says}")
            return True
        say(f"Chưa ghi «{title}» và các việc sau đó. Sửa tệp, rồi chạy lại:", err=True)
        say(f"  {rerun_command()}", err=True)
        raise
    if not brief:
        say(f"· {title}")
    _say_recorded(ledger, receipt, brief=brief, dry=dry, title=f"«{ACTIONS[entry.act].says}»")
    return dry and not receipt.again


def _say_recorded(
    ledger: Ledger, receipt: Receipt, *, brief: bool, dry: bool, title: str = ""
) -> None:
    """Print a receipt's events; with `brief`, only `title` or counts, except for corrections."""
    if not brief or not receipt.events or any(event.corrects for event in receipt.events):
        say_receipt(ledger, receipt)
        if dry and not receipt.again:
            for line in foreseen_signal_lines(ledger, receipt.events):
                say(line)
        return
    counts = Counter(
        "bước sổ tự thêm" if vars(event.facts).get("implied") else event.facts.short_label
        for event in receipt.events
    )
    span = "–".join(map(str, sorted({receipt.events[0].position, receipt.events[-1].position})))
    summary = title or "; ".join(f"{name}: {many}" for name, many in counts.items())
    line = f"đã ghi{' từ trước' if receipt.again else ''} (sự kiện {span}) {summary}"
    _say_bullets(line, *(f"chú ý: {notice}" for notice in receipt.notices))


def _say_interpretation_briefly(file: WholeFile) -> None:
    """Print how a file was interpreted, merging remarks that differ only by unit or number."""
    remarks = [(_FIGURE.sub("", line.partition(": ")[2] or line), line) for line in file.remarks]
    assumptions = [
        ((_UNIT_SUFFIX.sub("", field.name), field.value if field.choices else ""), _answer(field))
        for field in file.assumed
        if field.name != KEEP_FILE_FIELD
    ]
    for title, lines in (
        ("đã đọc", _fold_similar(remarks)),
        ("đã hiểu là", _fold_similar(assumptions)),
    ):
        if lines:
            _say_bullets(f"{title}: {' | '.join(lines)}")
    for says in file.differences:
        say(f"Khác với sổ: {says}")


def _fold_similar(lines: Sequence[tuple[object, str]]) -> list[str]:
    """Return the first line of each kind, with the number of the others."""
    kinds: dict[object, list[str]] = {}
    for kind, line in lines:
        kinds.setdefault(kind, []).append(line)
    return [
        f"{first} (và {len(others)} mục tương tự)" if others else first
        for first, *others in kinds.values()
    ]


def _say_bullets(*texts: str) -> None:
    say(join_messages("\n", wrap_for_terminal(*(f"  · {text}" for text in texts))))


def _answer(field: FormField) -> str:
    names = {"1": "có", "0": "không"} if field.kind == "offer" else field.choices
    return f"{field.label}: {names.get(field.value, field.value)}"


def _answers_by_file(paths: Sequence[Path], choices: Sequence[str]) -> dict[Path, dict[str, str]]:
    """Parse the `--choose` options into answers by file; one without a file applies to all."""
    answers: dict[Path, dict[str, str]] = {path: {} for path in paths}
    for key, value in map(name_and_value, choices):
        file, _, question = key.rpartition(":")
        targets = [path for path in paths if file in {"", path.name} or Path(file) == path]
        if not targets or value == "…":
            reason = "hãy thay «…» bằng câu trả lời" if targets else "lệnh không có tệp này"
            raise typer.BadParameter(f"--choose {key}: {reason}")
        for path in targets:
            answers[path][question] = value.strip()
    return answers


def _say_interpretation(
    file: WholeFile, prefix: str, *, options: bool, brief: bool = False
) -> None:
    """Print how a file was understood; with `options`, also how to choose otherwise."""
    if brief:
        _say_interpretation_briefly(file)
        return
    for remark in file.remarks:
        say(f"· {remark}")
    for says in file.differences:
        say(f"Khác với sổ: {says}")
    for field in file.assumed:
        other = f" [{_option(field, prefix)}]" if options else ""
        say(f"· {_answer(field)}{other}")
    for field in file.unanswered:
        say(f"Cần hỏi: {field.label} [{_option(field, prefix)}]", err=True)


def _say_registering(file: WholeFile, actor_option: str) -> None:
    """Print the command that registers the body that issued a file, if it is unregistered."""
    asks_for_author = any(field.name == "on_behalf_of" for field in file.unanswered)
    if asks_for_author and (body := file.issuer_to_register):
        payload = shlex.quote(json.dumps(body, ensure_ascii=False))
        command = pasteable_command("act", "body.register", "-", "--as", actor_option)
        say(f"Đăng ký cơ quan đó{'' if body['name'] else ' (điền tên vào name)'}:", err=True)
        say(f"  echo {payload} | {command}", err=True)


def _option(field: FormField, prefix: str) -> str:
    answers = " | ".join(f"{code} ({name})" for code, name in field.choices.items())
    return f"--choose {prefix}{field.name}={answers or ('1 | 0' if field.kind == 'offer' else '…')}"
