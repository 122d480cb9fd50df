"""The command that records an office's tables, as the page «Ghi từ tệp» does."""

import json
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import content_of, say
from ledger.cli.opening import As, actor, opened, recording
from ledger.cli.writing import name_and_value, paper_file, say_receipt
from ledger.kernel.refusals import LedgerError
from ledger.office.desk.form_fields import FormField
from ledger.office.filling.recognising import HOLDS
from ledger.office.filling.whole_file import WholeFile
from ledger.tables.limits import READ_BYTES


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("record")(record_command)


def record_command(
    paths: Annotated[list[Path], typer.Argument(metavar="TỆP…", help="Excel, Word hoặc CSV.")],
    who: As,
    choose: Annotated[
        list[str] | None,
        typer.Option(metavar="[TỆP:]CÂU_HỎI=TRẢ_LỜI", help="Trả lời một câu hỏi; chép từ câu hỏi."),
    ] = None,
    attach: Annotated[
        Path | None, typer.Option(metavar="TỆP", help="Bản đã ký, khi chỉ ghi một tệp.")
    ] = None,
    dry: Annotated[bool, typer.Option("--dry-run", help="Chỉ xem trước, không lưu gì.")] = False,
) -> None:
    """Ghi từ tệp: điểm rà soát, văn bản phê bình, xếp loại tổ chức đảng, quyết định khen thưởng.

    Mỗi tệp được ghi cả hoặc không ghi gì, và không ghi hai lần. Lệnh dừng ở tệp bị từ chối.
    """
    if attach and paths[1:]:
        raise typer.BadParameter("--attach chỉ dùng khi ghi một tệp")
    signed = paper_file(attach) if attach else None
    files = [
        (path, WholeFile(path.name, content_of(path, READ_BYTES), answers))
        for path, answers in _answers(paths, choose or ()).items()
    ]
    with opened() if dry else recording() as ledger:
        for path, file in sorted(files, key=lambda pair: pair[1].glance.turn):
            prefix = f"{path}:" if paths[1:] else ""
            say(f"{path}: {HOLDS.get(file.glance.kind, 'chưa rõ là bảng gì')}")
            try:
                receipt = file.record(ledger, actor(who, ledger), signed=signed, dry=dry)
            except LedgerError:
                _say_reading(file, prefix, options=True)
                _say_registering(file, who)
                more = [w for q in file.unanswered for w in ("--choose", f"{prefix}{q.name}=…")]
                say(f"Chưa ghi {path}. Sửa hoặc trả lời, rồi chạy lại:", err=True)
                say(f"  {shlex.join([*sys.argv, *more])}", err=True)
                raise
            _say_reading(file, prefix, options=dry)
            if receipt is None:
                say("sổ đã có cả, không ghi lại")
            else:
                say_receipt(receipt)
    if dry:
        say("Mới xem trước, chưa ghi gì.")


def _answers(paths: Sequence[Path], chosen: Sequence[str]) -> dict[Path, dict[str, str]]:
    """Return each file's answers; one that names no file is for all."""
    answers: dict[Path, dict[str, str]] = {path: {} for path in paths}
    for key, value in map(name_and_value, chosen):
        file, _, question = key.rpartition(":")
        meant = [path for path in paths if file in {"", path.name} or Path(file) == path]
        if not meant or value == "…":
            why = "hãy thay «…» bằng câu trả lời" if meant else "lệnh không có tệp này"
            raise typer.BadParameter(f"--choose {key}: {why}")
        for path in meant:
            answers[path][question] = value.strip()
    return answers


def _say_reading(file: WholeFile, prefix: str, *, options: bool) -> None:
    """Print how a file was understood; with `options`, also how to choose otherwise."""
    for remark in file.remarks:
        say(f"· {remark}")
    for field in file.assumed:
        names = {"1": "có", "0": "không"} if field.kind == "offer" else field.choices
        other = f" [{_option(field, prefix)}]" if options else ""
        say(f"· {field.label}: {names.get(field.value, field.value)}{other}")
    for field in file.unanswered:
        say(f"Cần hỏi: {field.label} [{_option(field, prefix)}]", err=True)


def _say_registering(file: WholeFile, who: str) -> None:
    """Print the command that registers a file's author, if the ledger lacks it."""
    if any(one.name == "on_behalf_of" for one in file.unanswered) and (body := file.unregistered):
        given = shlex.quote(json.dumps(body, ensure_ascii=False))
        command = shlex.join([sys.argv[0], "act", "body.register", "-", "--as", who])
        say(f"Đăng ký cơ quan đó{'' if body['name'] else ' (điền tên vào name)'}:", err=True)
        say(f"  echo {given} | {command}", err=True)


def _option(field: FormField, prefix: str) -> str:
    answers = " | ".join(f"{code} ({name})" for code, name in field.choices.items())
    return f"--choose {prefix}{field.name}={answers or ('1 | 0' if field.kind == 'offer' else '…')}"
