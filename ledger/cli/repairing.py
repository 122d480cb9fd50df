"""`thidua repair`: put forged or deleted rows back from a backup, or accept their loss."""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.backups import open_backup
from ledger.cli.console import say
from ledger.cli.pasting import pasteable
from ledger.journal.verdict import VerdictFile
from ledger.operations.backup.restoring import checked
from ledger.operations.bootstrap import addresses
from ledger.operations.repairing import accept_losses, repair
from ledger.settings import Settings

_ROWS = {
    "events": "sự kiện",
    "entries": "mục ký",
    "stream_keys": "khóa tên của chuỗi",
    "erasable": "phần lời",
    "files": "tệp đính kèm",
    "commands": "mã lệnh",
}


def register(app: typer.Typer) -> None:
    """Add the command."""
    app.command("repair")(repair_command)


def repair_command(
    file: Annotated[
        Path | None, typer.Argument(metavar="[TỆP]", help="Bản sao lưu từ trước khi sổ bị sửa.")
    ] = None,
    accept_loss: Annotated[
        list[str] | None,
        typer.Option(metavar="TÊN", help="Chấp nhận mất chỗ này, vì không còn bản đúng nào."),
    ] = None,
    reason: Annotated[
        str | None, typer.Option(help="Với --accept-loss: ai quyết định, theo văn bản nào.")
    ] = None,
) -> None:
    """Chép lại từ bản sao lưu những gì đã bị sửa hoặc xóa; các sự kiện ghi sau đó giữ nguyên.

    Mã thoát: 0 không còn chỗ hỏng; 1 còn chỗ hỏng; 2 không chạy được, hoặc bản sao lưu không đúng.
    """
    if (file is None) == (not accept_loss):
        raise typer.BadParameter("cần một trong hai: tệp sao lưu, hoặc --accept-loss")
    if accept_loss and not (reason and reason.strip()):
        raise typer.BadParameter("--accept-loss cần có lý do", param_hint="--reason")
    settings = Settings()
    with addresses(settings, there=True, despite_damage=True) as where:
        if file is not None:
            _repair(settings, where.owner, file)
        else:
            _accept(settings, where.owner, accept_loss or [], reason or "")


def _repair(settings: Settings, owner: str, file: Path) -> None:
    with open_backup(file) as opened:
        restored, evidence, withheld, remaining = repair(settings, owner, checked(opened))
    if restored:
        say(f"Đã chép lại: {', '.join(f'{n} {_ROWS[table]}' for table, n in restored.items())}.")
        say(f"Các dòng bị thay được giữ làm chứng cứ trong {evidence}")
    else:
        say("Bản sao lưu này không có gì để chép lại.")
    if withheld:
        say(
            f"Chưa chép lại {withheld} phần lời, vì sự kiện còn hỏng hoặc thiếu có thể là lệnh xóa "
            "chúng theo luật. Hãy giữ bản sao lưu này, và chạy lại khi các sự kiện đã đủ và đúng."
        )
    losses = VerdictFile(settings.log_home).read().losses
    for damage in remaining:
        say(f"{'Đã chấp nhận mất' if damage.subject in losses else 'Còn hỏng'}: {damage}")
    if subjects := [damage.subject for damage in remaining if damage.subject not in losses]:
        options = [word for subject in subjects for word in ("--accept-loss", subject)]
        say("Hãy thử bản sao lưu khác. Chỉ khi không còn bản nào đúng mới chạy:")
        say(f"  {pasteable('repair', *options, '--reason', 'LÝ_DO')}")
        raise typer.Exit(1)
    say(f"Tiếp theo: {pasteable('rebuild')} && {pasteable('verify')}")


def _accept(settings: Settings, owner: str, subjects: list[str], reason: str) -> None:
    findings = accept_losses(settings, owner, subjects, reason)
    say(f"Đã chấp nhận mất: {', '.join(subjects)}. «thidua verify» vẫn sẽ báo những điều sau:")
    for finding in findings:
        say(f"· {finding}")
    if failures := VerdictFile(settings.log_home).read().failures:
        say(f"Sổ vẫn chưa qua kiểm chứng, vì: {'; '.join(failures)}")
        raise typer.Exit(1)
    say("Luồng số liệu chạy lại, thiếu các dòng cần đến chỗ đã mất; sao lưu lại thay được bản cũ.")
