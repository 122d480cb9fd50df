"""The commands of `thidua ledgers` that back up, verify and restore many ledgers.

The «register» is the directory of all hosted ledgers; each has a «listing», its own settings.
Backups omit the signing keys, because whoever has both can re-sign a ledger.
"""

from pathlib import Path
from shlex import quote
from typing import Annotated

import typer

from ledger.audit.evidence.findings import ERASED, SOUND, VERDICTS
from ledger.cli.console import expect_writable, say
from ledger.cli.operating.backups import Complete, back_up
from ledger.cli.operating.each_ledger import (
    Names,
    chosen_names,
    existing_register,
    noting_failure,
    register_for,
    report_failures,
    run_for_each_ledger,
)
from ledger.cli.operating.ledger_arrival import admit_to_reporting, restore_ledger
from ledger.cli.verifying import note_verdict
from ledger.kernel import durable
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import addresses, log_view
from ledger.operations.bootstrap.verdicts import verify_and_note
from ledger.operations.bootstrap.verification_request import verification_request
from ledger.operations.database_checks import recorded_event_count
from ledger.operations.health import ServicePart
from ledger.operations.hosting.adding import has_database
from ledger.operations.hosting.ledger_settings import WITNESS_FILE
from ledger.operations.hosting.listing import LISTING, NAME, REMOVED, read_listing
from ledger.operations.hosting.outcomes import forget_failure
from ledger.operations.hosting.register import Register, directory_of, names_in
from ledger.operations.hosting.saved_keys import note_saved, retire_copy, save_keys
from ledger.operations.hosting.state import state_of
from ledger.operations.troubles import error_for_operator
from ledger.settings import Settings

commands = typer.Typer()


@commands.command("backup")
def backup_command(
    folder: Annotated[Path, typer.Argument(metavar="THƯ_MỤC", help="Nơi ghi các tệp TÊN.backup.")],
    names: Names = None,
    replace: Annotated[bool, typer.Option("--replace", help="Thay tệp đã có cùng tên.")] = False,
) -> None:
    """Sao lưu mỗi sổ vào một tệp, trong khi mọi người vẫn làm việc; khóa ký phải giữ riêng."""

    def backup(settings: Settings) -> tuple[bool, str]:
        name = settings.data.name
        if state_of(register, name).stage == "EMPTY":
            forget_failure(settings.data, "backup")
            return True, "còn trống, không có gì để sao lưu"
        file = folder / f"{name}.backup"
        if file.is_file() and not replace:  # not tried, so the last outcome stands
            return False, f"đã có tệp {file}; chọn thư mục khác, hoặc thêm --replace để thay nó"
        summary, output = back_up(settings, file, replace=replace)
        return (
            True,
            f"đến sự kiện số {summary.position}, {output.size} byte, SHA-256 {output.sha256}",
        )

    with noting_failure("backup", names), existing_register() as register:
        ledger_names = chosen_names(register, names)
        expect_writable(folder / "file")
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        say("Khóa ký KHÔNG nằm trong các tệp này; hãy cất riêng bằng «thidua ledgers save-keys».")
        run_for_each_ledger(register, ledger_names, backup, "backup")


@commands.command("verify")
def verify_command(names: Names = None) -> None:
    """Kiểm chứng các sổ; sai lệch của một sổ xem bằng «thidua --ledger TÊN verify»."""

    def verify(settings: Settings) -> tuple[bool, str]:
        with addresses(settings, there=True, despite_damage=True) as urls:
            result = verify_and_note(settings, verification_request(settings, urls.owner)).result
        note_verdict(settings, result)
        good, says = result.code in {SOUND, ERASED}, VERDICTS[result.code]
        if good and (waiting := result.events - log_view(settings).size()) > 0:
            says += f"; riêng {waiting} sự kiện cuối chưa có điểm kiểm"
        return good, f"{result.events} sự kiện; {says}"

    with noting_failure("verification", names), existing_register() as register:
        run_for_each_ledger(register, chosen_names(register, names), verify, "verification")


@commands.command("save-keys")
def save_keys_command(
    folder: Annotated[Path, typer.Argument(metavar="THƯ_MỤC", help="Nơi cất, trên một ổ riêng.")],
) -> None:
    """Cất khóa ký và thiết lập riêng của mọi sổ; không xóa khóa nào đã cất."""

    def save(settings: Settings) -> tuple[bool, str]:
        if cause := state_of(register, settings.data.name).faults_by_part.get(ServicePart.KEYS):
            return False, f"{cause}. Bản đã cất được giữ nguyên"
        save_keys(settings, folder / settings.data.name)
        return True, "đã cất khóa ký và thiết lập"

    with existing_register() as register:
        place = folder.resolve()
        ledgers = register.directory.resolve()
        if place.is_relative_to(ledgers) or ledgers.is_relative_to(place):
            raise CannotRun(f"nơi cất khóa phải tách khỏi thư mục các sổ, {ledgers}")
        # The folder must exist already, or a disk that is not mounted would go unnoticed.
        expect_writable(folder / "file", creates_folders=False)
        if [*folder.glob("*.backup"), *folder.glob("*/*.backup")]:
            raise CannotRun(f"{folder} có bản sao lưu; ai có cả khóa thì ký lại được cả sổ")
        if folder.stat().st_dev == ledgers.stat().st_dev:
            say(f"CHÚ Ý: {folder} ở cùng đĩa với các sổ; hãy chuyển nó ra khỏi máy này.")
        if (witness := ledgers / WITNESS_FILE).exists():
            durable.replace(folder / WITNESS_FILE, witness.read_bytes(), mode=0o600)
        for removal_mark in ledgers.glob(f"*/{REMOVED}"):
            retire_copy(folder / removal_mark.parent.name)
        run_for_each_ledger(register, register.names(), save)


@commands.command("restore-all")
def restore_all_command(
    folder: Annotated[
        Path,
        typer.Argument(
            metavar="THƯ_MỤC", exists=True, file_okay=False, help="Nơi có các tệp TÊN.backup."
        ),
    ],
    keys: Annotated[
        Path | None,
        typer.Option(
            metavar="THƯ_MỤC", exists=True, file_okay=False, help="Nơi «save-keys» đã cất khóa."
        ),
    ] = None,
    complete: Complete = False,
) -> None:
    """Phục hồi mọi sổ đã mất; sổ còn cơ sở dữ liệu thì giữ nguyên, nên chạy lại được."""
    ledgers = directory_of(Settings())
    backed_up = {file.stem for file in folder.glob("*.backup") if NAME.fullmatch(file.stem)}
    if not backed_up:
        raise CannotRun(f"không có tệp TÊN.backup nào trong {folder}")
    if keys and (keys / LISTING).exists():
        parent = quote(str(keys.resolve().parent))
        raise CannotRun(f"{keys} chỉ có khóa của một sổ: hãy ghi --keys {parent}")
    names = sorted({*backed_up, *names_in(ledgers), *names_in(keys or ledgers)})
    failures = []
    with register_for(names[0], None) as register:
        if keys and (keys / WITNESS_FILE).exists() and not register.names():
            durable.replace(ledgers / WITNESS_FILE, (keys / WITNESS_FILE).read_bytes(), mode=0o600)
        for number, name in enumerate(names, 1):
            say(f"[{number}/{len(names)}] {name}")
            try:
                _restore_if_lost(register, name, folder / f"{name}.backup", keys, complete=complete)
            except Exception as error:  # noqa: BLE001 — one damaged ledger must not stop the others
                say(f"LỖI: {register.service.without_secrets(error_for_operator(error))}")
                failures.append(name)
    report_failures(names, failures)


def _restore_if_lost(
    register: Register, name: str, file: Path, keys: Path | None, *, complete: bool
) -> None:
    """Restore a ledger, unless its database has events or it was removed from the register.

    An empty database without a backup is left alone too. Raises CannotRun if a needed backup or
    keys are missing, or the ledger has faults afterwards.
    """
    is_listed = name in register.names()
    if not is_listed and (register.directory / name / REMOVED).exists():
        say("đã ra khỏi danh sách, nên không phục hồi")
        return
    is_here = is_listed and has_database(register.server, register.listing(name).database)
    if is_here and (
        not file.exists() or recorded_event_count(str(register.settings_of(name).database_url))
    ):
        say("cơ sở dữ liệu còn đó, nên giữ nguyên")
    elif not file.exists():
        first = f"«thidua ledgers remove {name} --anyway» rồi " if is_listed else ""
        raise CannotRun(
            f"không có {file}: hãy tìm ở lần sao lưu khác. Nếu sổ chưa ghi gì thì lập lại bằng "
            f"{first}«thidua ledgers add {name}»"
        )
    elif is_listed:
        restore_ledger(register, name, file, complete=complete)
    elif keys is None or not (copy := keys / name).is_dir():
        raise CannotRun("thiếu khóa ký: --keys phải là nơi «save-keys» đã cất khóa của sổ này")
    else:
        listing = read_listing(copy)
        restore_ledger(
            register, name, file, keys=copy / "keys", host=listing.host,
            own_settings={**listing.own_settings},
            complete=complete,
        )  # fmt: skip
        note_saved(register.settings_of(name), copy)
        admit_to_reporting(register, name)
    if faults := state_of(register, name).faults:
        raise CannotRun("; ".join(faults))
