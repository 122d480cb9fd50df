"""`thidua repair`: put forged or deleted rows back from a backup, or accept their loss.

A "subject" names one damaged item, as `--accept-loss` takes it. `owner` is the database owner's
URL. `both` pairs a Vietnamese message with its English. The exit code is 0 if no unaccepted damage
is left, 1 if some is, and 2 if the command cannot run or the backup is not the right one.
"""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import say
from ledger.cli.operating.backups import open_backup
from ledger.cli.pasting import pasteable_command
from ledger.journal.checking.verdict import VerdictFile
from ledger.kernel.bilingual import both, english_of, join_messages
from ledger.kernel.chosen_language import in_chosen_language, mark_untranslated, message_of
from ledger.operations.backup.restoring import check_backup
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
app = typer.Typer()


@app.command("repair")
def repair_command(
    file: Annotated[
        Path | None, typer.Argument(metavar="TỆP", help="Bản sao lưu từ trước khi sổ bị sửa.")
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
        raise typer.BadParameter(
            both(
                "cần một trong hai: tệp sao lưu, hoặc --accept-loss",
                "Give either a backup file or --accept-loss.",
            )
        )
    if accept_loss and not (reason and reason.strip()):
        raise typer.BadParameter(
            both("--accept-loss cần có lý do", "--accept-loss needs a reason."),
            param_hint="--reason",
        )
    settings = Settings()
    with addresses(settings, there=True, despite_damage=True) as urls:
        if file is not None:
            _repair(settings, urls.owner, file)
        else:
            _accept(settings, urls.owner, accept_loss or [], reason or "")


def _repair(settings: Settings, owner: str, file: Path) -> None:
    with open_backup(file) as stream:
        row_counts, evidence, withheld, remaining = repair(settings, owner, check_backup(stream))
    if row_counts:
        counts = (
            both(f"{count} {_ROWS[table]}", f"{count} in {table}")
            for table, count in row_counts.items()
        )
        rows = join_messages(", ", counts)
        say(both(f"Đã chép lại: {rows}.", f"Rows restored: {english_of(rows)}."))
        say(
            both(
                f"Các dòng bị thay được giữ làm chứng cứ trong {evidence}",
                f"The replaced rows are kept as evidence in {evidence}",
            )
        )
    else:
        say(both("Bản sao lưu này không có gì để chép lại.", "This backup has nothing to restore."))
    if withheld:
        say(
            both(
                f"Chưa chép lại {withheld} phần lời, vì sự kiện còn hỏng hoặc thiếu có thể là "
                "lệnh xóa "
                "chúng theo luật. Hãy giữ bản sao lưu này, và chạy lại khi các sự kiện đã đủ và "
                "đúng.",
                f"{withheld} texts are not restored, because a damaged or missing event may be an "
                "order to erase them. Keep this backup, and run this again when the events are "
                "sound.",
            )
        )
    losses = VerdictFile(settings.log_home).read().losses
    for damage in remaining:
        state = (
            both("Đã chấp nhận mất", "Accepted as lost")
            if damage.subject in losses
            else both("Còn hỏng", "Still damaged")
        )
        say(join_messages(": ", [state, message_of(damage)]))
    if subjects := [damage.subject for damage in remaining if damage.subject not in losses]:
        options = [word for subject in subjects for word in ("--accept-loss", subject)]
        say(
            both(
                "Hãy thử bản sao lưu khác. Chỉ khi không còn bản nào đúng mới chạy:",
                "Try another backup. Only if no sound one is left, run:",
            )
        )
        reason = in_chosen_language(both("LÝ_DO", "REASON"))
        say(f"  {pasteable_command('repair', *options, '--reason', reason)}")
        raise typer.Exit(1)
    say(
        join_messages(
            ": ",
            [
                both("Tiếp theo", "Next"),
                f"{pasteable_command('rebuild')} && {pasteable_command('verify')}",
            ],
        )
    )


def _accept(settings: Settings, owner: str, subjects: list[str], reason: str) -> None:
    findings = accept_losses(settings, owner, subjects, reason)
    say(
        both(
            f"Đã chấp nhận mất: {', '.join(subjects)}. «thidua verify» vẫn sẽ báo những điều sau:",
            f"Accepted as lost: {', '.join(subjects)}. «thidua verify» will still report:",
        )
    )
    for finding in findings:
        say(join_messages(" ", ["·", mark_untranslated(finding)]))
    if failures := VerdictFile(settings.log_home).read().failures:
        say(
            both(
                f"Sổ vẫn chưa qua kiểm chứng, vì: {'; '.join(failures)}",
                f"The ledger still fails verification: {'; '.join(failures)}",
            )
        )
        raise typer.Exit(1)
    say(
        both(
            "Luồng số liệu chạy lại, thiếu các dòng cần đến chỗ đã mất; sao lưu lại thay được "
            "bản cũ.",
            "Feeds work again, without the rows that need what was lost. A new backup can "
            "replace an old one again.",
        )
    )
