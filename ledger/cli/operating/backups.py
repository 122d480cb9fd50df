"""Commands that back up a whole ledger to one file, and restore it.

The private signing keys (application, log, witness) are not in a backup and are saved
separately. The "log" is the transparency log, and its "origin" identifies the ledger. If a
restored ledger may lack events that the log has signed, it must begin a "successor log"
before it records again; a "restore mark" in the log's directory blocks recording until then.
`owner` is the connection URL of the database's owner. A "vkey" is a public key as text. A plain
`pg_dump` file (a "dump") can be restored too; its `signers` are the application keys found in it.
"""

import os
import shutil
import stat
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, nullcontext, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated, BinaryIO

import psycopg
import typer

from ledger.audit.evidence.findings import FORKED
from ledger.cli.console import expect_writable, say, tr
from ledger.cli.operating.restore_dialogue import (
    LOST_KEY_COMMAND,
    ask_keys,
    ask_restore_location,
    how_to_open,
    next_command,
    offer_successor_log,
)
from ledger.english.phrases import phrase
from ledger.journal.checking.verdict import WHAT_TO_DO, VerdictFile
from ledger.journal.server.closing import close, reopen
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.chosen_language import mark_untranslated, message_of
from ledger.kernel.durable import FileDiffers, write_once
from ledger.kernel.system_errors import os_error_reason, path_exists
from ledger.log.alarm import CannotRun
from ledger.log.beginning import policy_file
from ledger.log.restored import restore_mark
from ledger.operations.backup.archive import (
    BackupUnusable,
    FileDigest,
    PublicKey,
    Summary,
    read_summary,
)
from ledger.operations.backup.last_backup import note_backup
from ledger.operations.backup.restoring import (
    Backup,
    RestoreResult,
    check_backup,
    migrations_of,
    restore,
)
from ledger.operations.backup.taking import LedgerLocation, new_file, take_backup
from ledger.operations.bootstrap import (
    first_log,
    keyring,
    log_directory,
    open_ledger,
    owner_address,
    prepare_restored,
    signing_app,
    warn,
)
from ledger.operations.bootstrap.keys import discarding_keys_if_refused
from ledger.operations.bootstrap.log import missing_events
from ledger.operations.bootstrap.verdicts import NotVerified, verify_unattended
from ledger.operations.database_checks import recorded_event_count
from ledger.operations.hosting.listing import LISTING
from ledger.operations.hosting.outcomes import note_outcome
from ledger.operations.successor_log import lost_keys
from ledger.proofs.signing.keys import (
    APP,
    LOG,
    WITNESS,
    KeyMissing,
    Keyring,
    KeyUnusable,
    origin_of,
)
from ledger.settings import Settings

PIPE = Path("-")
_LOG_ELSEWHERE = phrase(
    "nhật ký không nằm trong bản sao lưu này. Nếu nó chạy ở máy khác, hãy chạy «thidua log run» ở "
    "đó trước khi mở dịch vụ; nó từ chối nếu sổ thiếu điều đã ký, khi đó chạy «thidua log succeed» "
    "ở máy đó. Nếu sổ cũ còn ghi sau lúc sao lưu, hãy thôi dùng nó và ghi lại những việc đó, kể cả "
    "lệnh xóa"
)
File = Annotated[
    Path, typer.Argument(metavar="TỆP", help="Tệp sao lưu; - là đầu ra, đầu vào chuẩn.")
]
Complete = Annotated[
    bool,
    typer.Option(
        "--complete", help="Bạn chắc chắn sổ cũ đã dừng trước khi sao lưu và không ghi gì sau đó."
    ),
]
WithoutKeys = Annotated[
    bool, typer.Option("--without-keys", help="Chỉ để xem và kiểm chứng, hoặc khóa đã mất hẳn.")
]
app = typer.Typer()


@app.command("backup")
def backup_command(
    file: File,
    move: Annotated[
        bool,
        typer.Option(
            "--move", help="Chuyển máy: đóng sổ này lại trước, để chỉ bản sao lưu được ghi tiếp."
        ),
    ] = False,
    replace: Annotated[bool, typer.Option("--replace", help="Thay tệp đã có cùng tên.")] = False,
) -> None:
    """Sao lưu cả sổ vào một tệp, trong khi mọi người vẫn làm việc; khóa ký phải giữ riêng."""
    if file != PIPE:
        expect_writable(file, creates_folders=False)
    settings = Settings()
    keys = keyring(settings)
    summary, output = back_up(settings, file, move=move, replace=replace)
    to_stderr = file == PIPE
    last = summary.position
    description = f"{file}, {output.size} {tr('byte')}, SHA-256 {output.sha256}"
    say(tr("đã sao lưu đến sự kiện số {n}: {file}", n=last, file=description), err=to_stderr)
    say(_keys_reminder(summary, keys), err=to_stderr)
    if file != PIPE and file.stat().st_mode & 0o044:
        say(tr("CHÚ Ý: đĩa này không giữ quyền của tệp, nên người khác cũng đọc được bản sao lưu"))
    if move:
        say(
            tr(
                "Sổ ở đây đã đóng: chỉ còn xem được. Phục hồi bản này ở nơi mới, đúng một nơi. Nếu "
                "việc chuyển không thành: hủy bản sao lưu này rồi chạy «thidua reopen»"
            ),
            err=to_stderr,
        )
        for says in _remaining_ties(Settings()):
            say(says, err=to_stderr)


def _remaining_ties(settings: Settings) -> Iterator[str]:
    """Yield warnings on what a moved ledger still shares with this host: witness and reports."""
    if settings.witness is not None:
        yield phrase(
            "Sổ vẫn cần nhân chứng của nơi này. Nếu nơi này thôi làm chứng, nơi mới phải chạy "
            "«thidua log release-witness» sau khi phục hồi"
        )
    if settings.reports_url is not None:
        yield phrase(
            "Số liệu đã gửi còn ở kho báo cáo chung cho đến lệnh «thidua ledgers remove», hoặc "
            "«thidua reports dismiss» của chủ kho"
        )


def back_up(
    settings: Settings, file: Path, *, move: bool = False, replace: bool = False
) -> tuple[Summary, FileDigest]:
    """Verify a ledger, write its backup, and note the outcome for administrator and operator.

    If verification leaves a doubt, `replace` spares the existing file, which may be the last good
    copy: the backup is written beside it, and then CannotRun is raised. It is also raised after
    backing up a tampered ledger, unless `move` is set. Any other doubt only gives a warning.
    """
    keys = keyring(settings)
    requested_file = file
    with owner_address(settings, must_exist=True) as owner:
        if missing := missing_events(settings, owner):
            warn(phrase("CHÚ Ý: cơ sở dữ liệu đang thiếu {missing}", missing=missing))
            if replace:
                _refuse_replacing_longer_backup(file, owner, missing)
        doubt, is_tampered = _verify(settings, owner)
        if doubt and replace and file.is_file():
            file = file.with_name(f"{file.name}.unverified-{datetime.now(UTC):%Y%m%dT%H%M%S}")
        if folder := settings.certificates:
            with closing(open_ledger(owner, None, pool=1, certificates=folder)) as ledger:
                ledger.certificates.copy_folder()
        with (
            _ledger_closed(owner) if move else nullcontext(),
            _backup_output(file, replace=replace) as stream,
        ):
            summary, output = take_backup(
                LedgerLocation(owner, settings.data, keys.folder, settings.shared),
                stream,
                origin=_origin(keys),
                keys=_signing_keys(settings, owner, keys),
                last=move,
            )
        if file != requested_file or (is_tampered and not move):
            raise _only_evidence_error(requested_file, file, doubt)
        if doubt:
            warn(phrase("CHÚ Ý: {doubt}", doubt=doubt))
        try:
            note_backup(owner, summary)
        except psycopg.Error:  # as on a standby; the backup itself is good
            warn(phrase("cơ sở dữ liệu không cho ghi, nên trang đầu không biết có bản sao lưu này"))
    note_outcome(settings.data, "backup", f"{output.size} byte", good=True)
    return summary, output


def _refuse_replacing_longer_backup(file: Path, owner: str, missing: str) -> None:
    """Raise CannotRun if `file` has more events than the database, which lacks `missing`."""
    last_in_file = _last_position_in(file)
    if last_in_file > (recorded_event_count(owner) or 0):
        raise CannotRun(
            phrase(
                "không thay {file}: tệp đó có đến sự kiện số {held}, mà sổ đang thiếu "
                "{missing}. Hãy phục hồi từ tệp đó, hoặc sao lưu vào nơi khác",
                file=file,
                held=last_in_file,
                missing=missing,
            )
        )


def _only_evidence_error(requested_file: Path, file: Path, doubt: str | None) -> CannotRun:
    """Return the error that `file` was written as evidence, and older backups must be kept."""
    is_diverted = file != requested_file
    not_replaced = phrase("không thay {file}, mà ", file=requested_file) if is_diverted else ""
    outcome = phrase("{kept}đã ghi {file} làm chứng cứ", kept=not_replaced, file=file)
    says = phrase("Vì vậy {done}. Đừng xóa bản sao lưu cũ nào", done=outcome)
    return CannotRun(join_messages(". ", filter(None, [doubt, says])))


def _verify(settings: Settings, owner: str) -> tuple[str | None, bool]:
    """Verify the ledger; return a reason for doubt or None, and whether it was tampered with."""
    try:
        result, tampering = verify_unattended(settings, owner)
    except NotVerified as reason:
        cause = message_of(reason)
        return phrase("chưa kiểm chứng được sổ trước khi sao lưu: {reason}", reason=cause), False
    if tampering or VerdictFile(settings.log_home).read().failures:
        return phrase("sổ không qua kiểm chứng; {advice}", advice=WHAT_TO_DO), True
    if result.code == FORKED and not missing_events(settings, owner):  # the caller tells of those
        return phrase("sổ không còn là lịch sử mà nhật ký đã ký; xem «thidua verify»"), False
    return None, False


def _last_position_in(file: Path) -> int:
    """Return the last event position in a backup; 0 if the file is not a usable backup."""
    if file.is_file():
        with suppress(BackupUnusable), file.open("rb") as stream:
            return read_summary(stream).position
    return 0


@app.command("restore")
def restore_command(
    file: File,
    complete: Complete = False,
    without_keys: WithoutKeys = False,
    check: Annotated[
        bool, typer.Option("--check", help="Chỉ kiểm tra tệp đến byte cuối; không phục hồi gì.")
    ] = False,
    keys: Annotated[
        Path | None,
        typer.Option(
            "--keys", exists=True, file_okay=False, metavar="THƯ_MỤC", help="Khóa ký đã cất riêng."
        ),
    ] = None,
) -> None:
    """Phục hồi cả sổ từ tệp sao lưu và khóa đã cất vào nơi còn trống; lệnh hỏi điều còn thiếu."""
    restore_from(
        Settings(), file, complete=complete, without_keys=without_keys, check=check,
        saved_keys=keys, asks=sys.stdin.isatty() and sys.stdout.isatty(),
    )  # fmt: skip


def restore_from(
    settings: Settings,
    file: Path,
    *,
    complete: bool,
    without_keys: bool,
    check: bool = False,
    saved_keys: Path | None = None,
    asks: bool = False,
) -> None:
    """Restore a ledger to the place that the settings name, and print what is left to do.

    With `asks` (an interactive terminal), prompt for what is missing and do those steps too.
    With `check`, only check that the backup is intact.
    """
    with open_backup(file) as stream, ExitStack() as stack:
        backup = check_backup(stream)
        summary = backup.summary
        migrations_of(summary)  # raises CannotRun if this release does not know its schema
        made_at = datetime.fromisoformat(summary.made_at)
        if check:
            last = summary.position
            say(tr("bản sao lưu nguyên vẹn: đến sự kiện số {n}, lúc {at}", n=last, at=made_at))
            return
        settings = ask_restore_location(settings) if asks else settings
        keys = keyring(settings)
        asks = asks and not (complete or without_keys)
        lacking = _describe_missing_keys(keys, backup)
        # This ledger's public key is here but private keys are not, as after `--without-keys`.
        waited_for_keys = bool(lacking) and summary.origin in {
            *map(origin_of, keys.known_app_keys())
        }
        if asks and lacking and not saved_keys:
            saved_keys = ask_keys()
            without_keys = saved_keys is None
        with discarding_keys_if_refused(keys):
            if path_exists(settings.data / LISTING):  # one of a host's several ledgers
                _expect_same_ledger(settings.data.name, keys, summary)
            _bring_keys(saved_keys, keys, backup, without_keys=without_keys)
            if backup.is_dump:  # which does not name its log
                with_origin = summary.model_copy(update={"origin": _origin(keys)})
                backup = backup._replace(summary=with_origin)
            owner = stack.enter_context(owner_address(settings, restores=True))
            place = LedgerLocation(owner, settings.data, keys.folder, settings.shared)
            is_already_restored = (asks or saved_keys) and _is_restored(
                settings, owner, summary, waited_for_keys=waited_for_keys
            )
            if not is_already_restored:
                outcome = restore(
                    place, backup, complete=complete or summary.last, report=_progress
                )
                _progress(tr("xong"), end="\n")
                _say_restored(outcome, summary.position, made_at)
                if outcome.log_elsewhere and not restore_mark(first_log(settings)):
                    say(_LOG_ELSEWHERE)
        # A dump names only the application's key.
        missing_keys = backup.is_dump and not settings.database_url and lost_keys(settings, keys)
        _resume_after_restore(
            settings,
            owner,
            made_at,
            asks=asks,
            has_keys=not (missing_keys or _describe_missing_keys(keys, backup)),
        )


def _resume_after_restore(
    settings: Settings, owner: str, made_at: datetime, *, asks: bool, has_keys: bool
) -> None:
    """Prepare a restored ledger for work; begin the successor log that it needs, or say how."""
    unfinished_task = prepare_restored(owner, settings)
    mark = restore_mark(first_log(settings))
    lost_log_keys = not has_keys and lost_keys(settings, keyring(settings)) - {APP}
    needs_successor_log = not unfinished_task and (
        mark or lost_log_keys or missing_events(settings, owner)
    )
    if needs_successor_log and asks:
        offer_successor_log(settings, owner, made_at, lost_key=not has_keys)
        return
    if mark:
        say(mark.says())
    if unfinished_task:
        says = phrase("Sổ đã phục hồi trọn vẹn; còn một việc trước khi mở dịch vụ")
        raise CannotRun(join_messages(": ", [says, mark_untranslated(unfinished_task)]))
    if not has_keys:
        say(
            tr("Tìm được khóa thì chạy lại kèm --keys THƯ_MỤC. Lệnh sau chỉ dùng khi khóa mất hẳn.")
        )
        command = LOST_KEY_COMMAND if needs_successor_log else "keys recover"
        say(next_command(settings, owner, command))
    elif needs_successor_log:
        say(next_command(settings, owner))
    if not settings.database_url:
        say(how_to_open(settings, owner))


def _bring_keys(source: Path | None, keys: Keyring, backup: Backup, *, without_keys: bool) -> None:
    """Install the saved keys from `source`, if they belong to the backup's ledger.

    Raises KeyUnusable if another ledger's keys are in the way, or if keys are missing and
    `without_keys` is not set.
    """
    folder = source / "keys" if source and (source / "keys").is_dir() else source
    saved_keys = Keyring(folder, keys.from_environment, keys.origin) if folder else keys
    if (lacking := _describe_missing_keys(saved_keys, backup)) and not without_keys:
        raise KeyUnusable(
            phrase(
                "thiếu khóa ký {lacking}. Chưa ghi gì; hãy chép khóa từ nơi giữ riêng vào đúng chỗ "
                "rồi chạy lại, hoặc thêm --keys THƯ_MỤC. Chỉ cần xem và kiểm chứng, hoặc khóa đã "
                "mất hẳn, thì thêm --without-keys",
                lacking=lacking,
            )
        )
    is_nameless = backup.is_dump and not any(backup.signers.values())  # a later key may be ours
    if _are_foreign_keys(keys, backup) and not (is_nameless and without_keys):
        raise _foreign_keys_error(keys)
    if folder and _are_foreign_keys(saved_keys, backup):
        say(tr("không dùng khóa trong {folder}: đó là khóa của sổ khác", folder=folder))
    elif folder:
        try:
            keys.copy_from(folder)
        except FileDiffers:
            raise _foreign_keys_error(keys) from None
    if not keys.known_app_keys():
        _store_public_keys_of_dump(keys, backup)


def _store_public_keys_of_dump(keys: Keyring, backup: Backup) -> None:
    """Store a dump's application keys, and ask the user to compare them with the saved ones."""
    keys.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    vkeys = {key_id: f"{app.text()}\n".encode() for key_id, app in backup.signers.items() if app}
    write_once({keys.folder / f"{APP}-{key_id}.vkey": vkey for key_id, vkey in vkeys.items()})
    for key in (vkey.decode().strip() for vkey in vkeys.values()):
        say(tr("khóa công khai lấy từ tệp này; hãy so với bản đã cất: {key}", key=key))


def _foreign_keys_error(keys: Keyring) -> KeyUnusable:
    return KeyUnusable(
        phrase(
            "trong {folder} đã có khóa khác, và khóa không bao giờ bị ghi đè. Chưa phục hồi gì. "
            "Nếu đó là sổ trống vừa mở bằng «thidua start»: hãy dừng nó, đổi tên cả thư mục dữ "
            "liệu của nó, rồi chạy lại",
            folder=keys.folder,
        )
    )


def _are_foreign_keys(keys: Keyring, backup: Backup) -> bool:
    """Return whether there are application keys, and all are another ledger's."""
    apps = keys.known_app_keys()
    origin = backup.summary.origin
    origins = {origin, *(origin_of(app) for app in backup.signers.values() if app)}
    is_own = any(app.key_id.hex() in backup.signers or origin_of(app) in origins for app in apps)
    return bool(apps and (origin or backup.signers)) and not is_own


def _is_restored(
    settings: Settings, owner: str, summary: Summary, *, waited_for_keys: bool
) -> bool:
    """Return whether this backup is restored already, and only lacked keys or a new log."""
    mark = restore_mark(first_log(settings))
    is_same = mark.made_at == summary.made_at if mark else waited_for_keys
    return is_same and recorded_event_count(owner) == summary.position


def _say_restored(outcome: RestoreResult, position: int, made_at: datetime) -> None:
    """Say what was restored, and where it may differ from the ledger that was lost."""
    say(
        tr(
            "đã phục hồi đến sự kiện số {position}, theo bản sao lưu lúc {at}; đã thi hành lại các "
            "lệnh xóa có trong sổ: {parts} phần nội dung, {names} tên người, {accounts} tài khoản",
            position=position,
            at=made_at,
            **outcome.erased._asdict(),
        )
    )
    if any(outcome.erased):
        say(tr("phần vừa xóa lại còn trong tệp dữ liệu cho đến khi chạy «thidua erasure reapply»"))
    if outcome.absent_tables:
        say(
            tr(
                "CHÚ Ý: tệp này không có các bảng {tables}, nên nội dung của chúng KHÔNG được phục "
                "hồi. Có bản sao lưu đầy đủ thì hãy phục hồi bản đó vào nơi khác",
                tables=", ".join(outcome.absent_tables),
            )
        )
    if outcome.rights_in_doubt:
        say(
            tr(
                "vai trò, mật khẩu bị thu hồi sau lúc sao lưu nay lại dùng được; «thidua log "
                "succeed» sẽ nêu những người cần rà soát, và thu hồi mọi khóa của chương trình"
            )
        )
    if outcome.kept_log:
        say(tr("nhật ký có sẵn trong thư mục dữ liệu được giữ nguyên, không thay bằng bản sao lưu"))


@app.command("reopen")
def reopen_command() -> None:
    """Mở lại sổ đã đóng bằng «thidua backup --move», khi việc chuyển đi không thành."""
    settings = Settings()
    with owner_address(settings, must_exist=True) as owner:
        was_closed = reopen(owner)
    if not was_closed:
        say("sổ không đóng; không có gì thay đổi")
        return
    say("sổ đã mở lại, ghi tiếp được; hãy hủy bản sao lưu chuyển máy, không phục hồi nó ở đâu nữa")


@contextmanager
def _ledger_closed(owner: str) -> Iterator[None]:
    """Close the ledger; open it again only if the block fails.

    If the process is killed, the ledger stays closed. Then the same command continues, or `thidua
    reopen` opens it.
    """
    was_open = close(owner)
    try:
        yield
    except BaseException:
        if was_open:
            reopen(owner)
        raise


def _keys_reminder(summary: Summary, keys: Keyring) -> str:
    if not summary.keys:
        return phrase("Ở đây không có khóa ký nào; khóa ở máy khác phải được sao lưu riêng")
    names = ", ".join(f"{key.which}.key ({key.vkey.partition('+')[0]})" for key in summary.keys)
    says = phrase(
        "Khóa ký KHÔNG nằm trong tệp này. Muốn ghi tiếp sau khi phục hồi cần có: {names}. Hãy giữ "
        "bản sao của các khóa đó ở nơi khác, tách khỏi bản sao lưu này",
        names=names,
    )
    missing_files = [str(keys.file(key.which)) for key in _missing_keys(keys, summary)]
    warning = phrase(
        "{reminder}. CHÚ Ý: ở đây đang thiếu {files}", reminder=says, files=missing_files
    )
    return warning if missing_files else says


def _signing_keys(settings: Settings, owner: str, keys: Keyring) -> tuple[PublicKey, ...]:
    """Return the public keys that a restored ledger will need.

    If a private key is lost, its public key is read from the copy stored when it signed here.
    """
    vkeys = {key.which: key.vkey for key in _present_keys(keys)}
    if (app := signing_app(owner, keys)) is not None:
        vkeys[APP] = app.text()
    # Without a policy file here, the keys of the log and the witness belong to another machine.
    if path_exists(policy_file(log_directory(settings))):
        for kind in (LOG, WITNESS):
            file = keys.folder / f"{kind}.vkey"
            if kind not in vkeys and path_exists(file):
                vkeys[kind] = file.read_text("utf-8").strip()
    order = (APP, LOG, WITNESS)
    return tuple(PublicKey(which=kind, vkey=vkeys[kind]) for kind in order if kind in vkeys)


def _present_keys(keys: Keyring) -> tuple[PublicKey, ...]:
    public_keys = []
    for kind, load_key in ((APP, keys.app), (LOG, keys.log), (WITNESS, keys.witness)):
        with suppress(KeyMissing):
            public_keys.append(PublicKey(which=kind, vkey=load_key().vkey))
    return tuple(public_keys)


def _expect_same_ledger(name: str, keys: Keyring, summary: Summary) -> None:
    """Raise CannotRun if a backup is from another ledger than the one whose keys are here."""
    origins = {origin_of(app) for app in keys.known_app_keys()}
    if origins and summary.origin and summary.origin not in origins:
        raise CannotRun(
            phrase(
                "đây là bản sao lưu của một sổ khác: tệp thuộc nhật ký {origin}, còn khóa của sổ "
                "«{name}» thuộc {own}. Chưa ghi gì; hãy chọn đúng tệp. Muốn nhận sổ kia dưới tên "
                "này thì tên phải còn trống («thidua ledgers remove {name}»), và --keys phải là "
                "khóa của sổ kia",
                origin=summary.origin,
                name=name,
                own=min(origins),
            )
        )


def _describe_missing_keys(keys: Keyring, backup: Backup) -> str:
    """Name the keys that a backup needs and that are not here; empty if there is none.

    The application's key may have been replaced since; the old one is stored next to the new one.
    """
    present_kinds = {key.which for key in _present_keys(keys)}
    lacking = {
        key.which: "+".join(key.vkey.split("+")[:2])  # `name+id`, without the key's bytes
        for key in _missing_keys(keys, backup.summary)
    }
    if backup.is_dump and (APP not in present_kinds or _are_foreign_keys(keys, backup)):
        lacking[APP] = ", ".join(sorted(backup.signers)) or phrase("ứng dụng")
    files = []
    for kind, name in lacking.items():
        other = phrase("; đang có một khóa khác") if kind in present_kinds else ""
        files.append(phrase("{file} (khóa {k}{other})", file=keys.file(kind), k=name, other=other))
    return join_messages(", ", files)


def _missing_keys(keys: Keyring, summary: Summary) -> list[PublicKey]:
    """Return the keys that a ledger needs and that are missing here."""
    present_vkeys = {key.vkey for key in _present_keys(keys)}
    present_vkeys |= {key.vkey for key in (*keys.former_keys(), *keys.prepared_keys())}
    return [key for key in summary.keys if key.vkey not in present_vkeys]


def _origin(keys: Keyring) -> str | None:
    return next((origin_of(app) for app in keys.known_app_keys()), None)


@contextmanager
def _backup_output(file: Path, *, replace: bool) -> Iterator[BinaryIO]:
    if file == PIPE:
        with suppress(OSError):  # the file is another account's, or its disk keeps no modes
            if stat.S_ISREG(os.fstat(output := sys.stdout.fileno()).st_mode):
                os.fchmod(output, 0o600)  # the shell made it, usually readable by everybody
        yield sys.stdout.buffer
        sys.stdout.buffer.flush()
    else:
        with new_file(file.absolute(), replace=replace) as stream:
            yield stream


@contextmanager
def open_backup(file: Path) -> Iterator[BinaryIO]:
    """Yield a backup as a seekable file; for `-`, a temporary copy of standard input."""
    if file == PIPE:
        with tempfile.TemporaryFile(prefix="thidua-") as spool:
            shutil.copyfileobj(sys.stdin.buffer, spool, 1 << 20)
            yield spool
        return
    try:
        stream = file.open("rb")
    except OSError as error:
        raise CannotRun(
            both(
                f"không đọc được {file}: {os_error_reason(error)}",
                f"Cannot read {file}: {error.strerror}.",
            )
        ) from None
    with stream:
        yield stream


def _progress(part: str, end: str = "") -> None:
    if sys.stderr.isatty():
        sys.stderr.write(f"\r{tr('đang phục hồi')} {part:<30}{end}")
        sys.stderr.flush()
