"""`thidua ledgers`: the commands for the operator of many ledgers."""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import content_of, say
from ledger.cli.operating import ledger_backups, ledger_list
from ledger.cli.operating.backups import Complete, File, WithoutKeys
from ledger.cli.operating.each_ledger import (
    Names,
    chosen_names,
    existing_register,
    register_for,
    run_for_each_ledger,
)
from ledger.cli.operating.ledger_arrival import (
    admit_to_reporting,
    expect_as_listed,
    restore_ledger,
)
from ledger.exports.reporting.access import NO_OWNER
from ledger.kernel.bilingual import as_layout
from ledger.log.alarm import CannotRun
from ledger.log.appointment import Appointment
from ledger.operations.bootstrap import ensure_read_models, keyring, owner_address, upgrade
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.first_start.address import new_address
from ledger.operations.hosting.adding import add_ledger
from ledger.operations.hosting.ledger_settings import shared_secrets
from ledger.operations.hosting.listing import LISTING, REMOVED
from ledger.operations.hosting.moving import remove_ledger
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.shared_services import (
    add_witness_to_log,
    admit_to_reports,
    appoint_witness,
)
from ledger.operations.hosting.state import STAGES, state_of
from ledger.settings import Settings

__all__ = ["app", "existing_register"]

ledgers = typer.Typer(help="Nhiều sổ trên một dịch vụ (THIDUA_LEDGERS).", no_args_is_help=True)
ledgers.add_typer(ledger_list.commands)
ledgers.add_typer(ledger_backups.commands)
Name = Annotated[str, typer.Argument(metavar="TÊN", help="Tên sổ, như phuong-ha-dong.")]
Host = Annotated[
    str | None,
    typer.Option(metavar="TÊN_MIỀN", help="Bỏ trống: TÊN, rồi tên miền trong THIDUA_PUBLIC_URL."),
]
OwnSettingsOption = Annotated[
    list[str] | None,
    typer.Option("--set", metavar="BIẾN=GIÁ_TRỊ", help="Thiết lập riêng, như THIDUA_MAIL_FROM=…"),
]
app = typer.Typer()
app.add_typer(ledgers, name="ledgers")


@ledgers.command("add")
def add_command(name: Name, host: Host = None, own: OwnSettingsOption = None) -> None:
    """Lập một sổ mới và in địa chỉ dùng một lần cho người quản trị đầu tiên của nó.

    Chạy lại khi sổ còn trống thì in địa chỉ mới; địa chỉ cũ hết dùng được.
    """
    own_settings = _parse_own_settings(own)
    with register_for(name, host) as register:
        if name in register.names():
            expect_as_listed(register, name, host, own_settings)
            state = state_of(register, name)
            if state.stage != "EMPTY":
                status = "; ".join(state.faults) if state.stage is None else STAGES[state.stage]
                raise CannotRun(f"đã có sổ «{name}» ({status}): hãy chọn tên khác")
            settings = register.settings_of(name)
            say(f"Sổ «{name}» đã có và còn trống; địa chỉ in lần trước hết dùng được.")
        else:
            settings = add_ledger(register, name, host=host, own_settings=own_settings)
            say(f"Đã lập sổ «{name}», nhật ký {keyring(settings).app().origin}.")
        say(
            as_layout(
                "Trao địa chỉ sau cho người quản trị đầu tiên của sổ. Địa chỉ dùng một lần; "
                f"đừng đưa cho ai khác:\n\n    {settings.address}{new_address(settings.data)}\n"
            )
        )
        _say_what_to_keep(register, name)
        admit_to_reporting(register, name)


def _parse_own_settings(options: list[str] | None) -> dict[str, str]:
    parts = [each.partition("=") for each in options or []]
    if not all(variable and sign for variable, sign, _ in parts):
        raise typer.BadParameter("--set phải có dạng BIẾN=GIÁ_TRỊ")
    return {variable: value for variable, _, value in parts}


def _say_what_to_keep(register: Register, name: str) -> None:
    settings = register.settings_of(name)
    say(
        f"Hãy cất khóa ({keyring(settings).folder}) bằng «thidua ledgers save-keys THƯ_MỤC». "
        f"Lệnh khác cho sổ này bắt đầu bằng «thidua --ledger {name}»."
    )
    if common_secrets := shared_secrets(register.service, settings):
        say(f"Sổ này dùng chung với các sổ khác: {', '.join(common_secrets)}.")


@ledgers.command("migrate")
def migrate_command(names: Names = None) -> None:
    """Đưa cơ sở dữ liệu và bảng đọc của các sổ lên cấu trúc mới nhất."""

    def migrate(settings: Settings) -> tuple[bool, str]:
        with owner_address(settings, must_exist=True) as owner:
            ran = upgrade(owner, settings)
            # Rebuild now, so that the ledger's first visitor does not have to wait.
            ensure_read_models(owner, configured_read_check(settings))
        return True, f"đã chạy {', '.join(ran)}" if ran else "đã ở cấu trúc mới nhất"

    with existing_register() as register:
        run_for_each_ledger(register, chosen_names(register, names), migrate)


@ledgers.command("witness")
def witness_command(
    invitation: Annotated[
        Path,
        typer.Argument(
            metavar="LỜI_MỜI", help="Tệp do «thidua witness --invite» in; - là đầu vào chuẩn."
        ),
    ],
) -> None:
    """Đặt một nhân chứng cho mọi sổ, kể cả các sổ lập sau; không phải khởi động lại dịch vụ."""
    appointment = Appointment.parse(content_of(invitation), str(invitation))
    with existing_register() as register:
        appoint_witness(register, appointment)
        relation = "độc lập với" if appointment.independent else "cũng là"
        say(f"Nhân chứng của {appointment.called}; các trang ghi đó {relation} nơi vận hành sổ.")
        run_for_each_ledger(
            register, register.names(), lambda settings: (True, add_witness_to_log(settings))
        )


@ledgers.command("reports")
def reports_command(names: Names = None) -> None:
    """Cho các sổ chỗ trong kho báo cáo chung; sổ nào đồng ý thì số liệu của sổ đó mới sang."""
    with existing_register() as register:
        if register.service.reports_owner_url is None:
            raise CannotRun(NO_OWNER)
        run_for_each_ledger(
            register,
            chosen_names(register, names),
            lambda s: (True, admit_to_reports(register, s.data.name)),
        )


@ledgers.command("restore")
def restore_command(
    name: Name,
    file: File,
    keys: Annotated[
        Path | None,
        typer.Option(
            metavar="THƯ_MỤC", exists=True, file_okay=False, help="Khóa ký của sổ chuyển đến."
        ),
    ] = None,
    host: Host = None,
    own: OwnSettingsOption = None,
    complete: Complete = False,
    without_keys: WithoutKeys = False,
) -> None:
    """Nhận một sổ chuyển đến từ tệp sao lưu của nó, hoặc phục hồi một sổ đã mất cơ sở dữ liệu."""
    own_settings = _parse_own_settings(own)
    with register_for(name, host) as register:
        restore_ledger(
            register,
            name,
            file,
            keys=keys,
            host=host,
            own_settings=own_settings,
            complete=complete,
            without_keys=without_keys,
        )
        say(f"Sổ «{name}» ở địa chỉ {register.settings_of(name).address}")
        _say_what_to_keep(register, name)
        admit_to_reporting(register, name)


@ledgers.command("remove")
def remove_command(
    name: Name,
    anyway: Annotated[
        bool, typer.Option("--anyway", help="Kể cả khi sổ đang dùng hoặc bị hỏng.")
    ] = False,
) -> None:
    """Đưa một sổ đã chuyển đi, hoặc còn trống, ra khỏi danh sách và kho báo cáo chung."""
    with existing_register() as register:
        for note in remove_ledger(register, name, anyway=anyway):
            say(note)
    say(
        f"Đã đưa sổ «{name}» ra khỏi danh sách. Cơ sở dữ liệu, khóa và nhật ký của nó còn nguyên; "
        f"muốn đưa trở lại thì đổi tên {register.directory / name / REMOVED} thành {LISTING}."
    )
