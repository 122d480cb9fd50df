"""`thidua ledgers`: the commands for the operator of many ledgers."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated

import typer

from ledger.audit.evidence.findings import ERASED, SOUND, VERDICTS
from ledger.audit.verification import verify_ledger
from ledger.cli.backups import Complete, File, WithoutKeys, back_up, restore_from
from ledger.cli.opening import complain, content_of, expect_writable, say
from ledger.cli.verifying import note_verdict
from ledger.exports.reporting.access import NO_OWNER
from ledger.journal.server.embedded import ServerUnavailable
from ledger.kernel.values import viet_moment
from ledger.ledger import DATABASE_AWAY
from ledger.log.alarm import CannotRun
from ledger.log.appointment import Appointment
from ledger.operations.bootstrap import addresses, ensure_read_models, keyring, owned, upgrade
from ledger.operations.bootstrap.verification_request import verification_request
from ledger.operations.first_start.address import new_address
from ledger.operations.hosting.adding import add_ledger, name_faults
from ledger.operations.hosting.inheriting import shared_secrets
from ledger.operations.hosting.listing import LISTING
from ledger.operations.hosting.moving import bring_keys, database_again, remove_ledger
from ledger.operations.hosting.outcomes import LastRun, Work, note_outcome, trouble_of
from ledger.operations.hosting.oversight import admit, appoint, have_witnessed
from ledger.operations.hosting.register import EMBEDDED, Register, directory_of, open_register
from ledger.operations.hosting.state import STAGES, LedgerState, state_of, states_of
from ledger.settings import Settings

ledgers = typer.Typer(help="Nhiều sổ trên một dịch vụ (THIDUA_LEDGERS).", no_args_is_help=True)
Name = Annotated[str, typer.Argument(metavar="TÊN", help="Tên sổ, như phuong-ha-dong.")]
Names = Annotated[list[str] | None, typer.Argument(metavar="[TÊN]…", help="Bỏ trống: mọi sổ.")]
Host = Annotated[
    str | None,
    typer.Option(metavar="TÊN_MIỀN", help="Bỏ trống: TÊN, rồi tên miền trong THIDUA_PUBLIC_URL."),
]
Own = Annotated[
    list[str] | None,
    typer.Option("--set", metavar="BIẾN=GIÁ_TRỊ", help="Thiết lập riêng, như THIDUA_MAIL_FROM=…"),
]


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.add_typer(ledgers, name="ledgers")


@contextmanager
def existing_register() -> Iterator[Register]:
    """Yield the register. CannotRun: it has no ledger, as under a mistyped or unmounted path."""
    service = Settings()
    directory = directory_of(service)
    if not Register(service, "").names():
        raise CannotRun(f"chưa có sổ nào trong {directory}: lập sổ bằng «thidua ledgers add TÊN»")
    if service.database_url is None and not (directory / EMBEDDED).exists():
        raise CannotRun(f"thiếu DATABASE_URL, địa chỉ máy chủ PostgreSQL của các sổ ở {directory}")
    with open_register(service) as opened:
        yield opened


@contextmanager
def _register_for(name: str, host: str | None) -> Iterator[Register]:
    """Yield the register for a ledger that may be its first; bad names start no server."""
    if faults := name_faults(name, host):
        raise CannotRun("\n".join(faults))
    service = Settings()
    with existing_register() if Register(service, "").names() else open_register(service) as opened:
        yield opened


@ledgers.command("add")
def add_command(name: Name, host: Host = None, own: Own = None) -> None:
    """Lập một sổ mới và in địa chỉ dùng một lần cho người quản trị đầu tiên của nó.

    Chạy lại khi sổ còn trống thì in địa chỉ mới; địa chỉ cũ hết dùng được.
    """
    given = _own(own)
    with _register_for(name, host) as opened:
        if name in opened.names():
            _expect_as_listed(opened, name, host, given)
            state = state_of(opened, name)
            if state.stage != "EMPTY":
                how = "; ".join(state.faults) if state.stage is None else STAGES[state.stage]
                raise CannotRun(f"đã có sổ «{name}» ({how}): hãy chọn tên khác")
            settings = opened.settings_of(name)
            say(f"Sổ «{name}» đã có và còn trống; địa chỉ in lần trước hết dùng được.")
        else:
            settings = add_ledger(opened, name, host=host, own=given)
            say(f"Đã lập sổ «{name}», nhật ký {keyring(settings).app().origin}.")
        say(
            "Trao địa chỉ sau cho người quản trị đầu tiên của sổ. Địa chỉ dùng một lần; đừng đưa "
            f"cho ai khác:\n\n    {settings.address}{new_address(settings.data)}\n"
        )
        _say_what_to_keep(opened, name)
        _admit_new(opened, name)


def _own(given: list[str] | None) -> dict[str, str]:
    parts = [each.partition("=") for each in given or []]
    if not all(variable and sign for variable, sign, _ in parts):
        raise typer.BadParameter("--set phải có dạng BIẾN=GIÁ_TRỊ")
    return {variable: value for variable, _, value in parts}


def _expect_as_listed(opened: Register, name: str, host: str | None, own: dict[str, str]) -> None:
    listing = opened.listing(name)
    if (host and host.lower() != listing.host) or not own.items() <= listing.own.items():
        raise CannotRun(
            f"đã có sổ «{name}» tại {listing.host}; muốn đổi tên miền hay thiết lập của nó thì sửa "
            f"tệp {opened.directory / name / LISTING}"
        )


def _say_what_to_keep(opened: Register, name: str) -> None:
    settings = opened.settings_of(name)
    say(
        f"Hãy giữ bản sao của {keyring(settings).folder} ở nơi khác. Lệnh khác cho sổ này bắt đầu "
        f"bằng «thidua --ledger {name}»."
    )
    if shared := shared_secrets(opened.service, settings):
        say(f"Sổ này dùng chung với các sổ khác: {', '.join(shared)}.")


@ledgers.command("list")
def list_command(names: Names = None) -> None:
    """Liệt kê các sổ: tình trạng, lần sao lưu, kiểm chứng và làm chứng gần nhất."""
    with existing_register() as opened:
        chosen, failed = _chosen(opened, names), []
        for state in states_of(opened, chosen):
            say("\n    ".join(_lines(state)))
            outcomes = filter(None, (state.last_backup, state.last_verification))
            if state.faults or not all(outcome.good for outcome in outcomes):
                failed.append(state.name)
    _sum_up(chosen, failed)


def _lines(state: LedgerState) -> Iterator[str]:
    yield "  ".join(filter(None, (state.name, state.address, state.stage and STAGES[state.stage])))
    yield from (f"LỖI: {fault}" for fault in state.faults)
    witness = "chưa có"
    if cosigner := state.last_witness:
        who = "tại chỗ" if cosigner.here else cosigner.called or cosigner.name
        witness = f"{viet_moment(cosigner.at)}, {who}"
    yield (
        f"sao lưu: {_told(state.last_backup)} · kiểm chứng: {_told(state.last_verification)} · "
        f"làm chứng: {witness}"
    )


def _told(outcome: LastRun | None) -> str:
    if outcome is None:
        return "chưa có"
    if outcome.good:
        return viet_moment(outcome.at)
    before = f"; lần tốt gần nhất {viet_moment(outcome.last_good)}" if outcome.last_good else ""
    return f"LỖI lúc {viet_moment(outcome.at)} ({outcome.says}{before})"


@ledgers.command("migrate")
def migrate_command(names: Names = None) -> None:
    """Đưa cơ sở dữ liệu và bảng đọc của các sổ lên cấu trúc mới nhất."""

    def migrate(settings: Settings) -> tuple[bool, str]:
        with owned(settings, there=True) as owner:
            ran = upgrade(owner, settings)
            ensure_read_models(owner)  # or the ledger's first visitor would wait for it
        return True, f"đã chạy {', '.join(ran)}" if ran else "đã ở cấu trúc mới nhất"

    with existing_register() as opened:
        _for_each(opened, _chosen(opened, names), migrate)


@ledgers.command("backup")
def backup_command(
    folder: Annotated[Path, typer.Argument(metavar="THƯ_MỤC", help="Nơi ghi các tệp TÊN.backup.")],
    names: Names = None,
    replace: Annotated[bool, typer.Option("--replace", help="Thay tệp đã có cùng tên.")] = False,
) -> None:
    """Sao lưu mỗi sổ vào một tệp, trong khi mọi người vẫn làm việc; khóa ký phải giữ riêng."""

    def backup(settings: Settings) -> tuple[bool, str]:
        name = settings.data.name
        if state_of(opened, name).stage == "EMPTY":
            return True, "còn trống, không có gì để sao lưu"
        file = folder / f"{name}.backup"
        summary, done = back_up(settings, file, replace=replace)
        return True, f"đến sự kiện số {summary.position}, {done.size} byte, SHA-256 {done.sha256}"

    with existing_register() as opened:
        chosen = _chosen(opened, names)
        expect_writable(folder / "file")
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        say(f"Khóa ký ({opened.directory}/*/keys) KHÔNG nằm trong các tệp này; hãy giữ riêng.")
        _for_each(opened, chosen, backup, "backup")


@ledgers.command("verify")
def verify_command(names: Names = None) -> None:
    """Kiểm chứng các sổ; sai lệch của một sổ xem bằng «thidua --ledger TÊN verify»."""

    def verify(settings: Settings) -> tuple[bool, str]:
        with addresses(settings, there=True) as where:
            result = verify_ledger(verification_request(settings, where.owner))
        note_verdict(settings, result)
        return result.code in {SOUND, ERASED}, f"{result.events} sự kiện; {VERDICTS[result.code]}"

    with existing_register() as opened:
        _for_each(opened, _chosen(opened, names), verify, "verification")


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
    with existing_register() as opened:
        appoint(opened, appointment)
        whose = "độc lập với" if appointment.independent else "cũng là"
        say(f"Nhân chứng của {appointment.called}; các trang ghi đó {whose} nơi vận hành sổ.")
        _for_each(opened, opened.names(), lambda settings: (True, have_witnessed(settings)))


@ledgers.command("reports")
def reports_command(names: Names = None) -> None:
    """Cho các sổ chỗ trong kho báo cáo chung; sổ nào đồng ý thì số liệu của sổ đó mới sang."""
    with existing_register() as opened:
        if opened.service.reports_owner_url is None:
            raise CannotRun(NO_OWNER)
        _for_each(opened, _chosen(opened, names), lambda s: (True, admit(opened, s.data.name)))


def _admit_new(opened: Register, name: str) -> None:
    """Admit a ledger to the shared reporting database, if there is one; it stays if that fails."""
    if opened.service.reports_owner_url is not None:
        try:
            say(f"Sổ «{name}» {admit(opened, name)}.")
        except (CannotRun, ServerUnavailable, *DATABASE_AWAY) as error:
            why = opened.service.without_secrets(trouble_of(error))
            complain(f"chưa vào được kho báo cáo ({why}): hãy chạy «thidua ledgers reports {name}»")


def _chosen(opened: Register, names: list[str] | None) -> list[str]:
    known = opened.names()
    if strange := [name for name in names or [] if name not in known]:
        raise CannotRun(f"không có sổ {', '.join(strange)}; xem «thidua ledgers list»")
    return list(dict.fromkeys(names or known))


def _for_each(
    opened: Register,
    names: list[str],
    job: Callable[[Settings], tuple[bool, str]],
    work: Work | None = None,
) -> None:
    """Do a job for each ledger, also after one has failed; note an error as `work`'s outcome."""
    failed = []
    for number, name in enumerate(names, 1):
        settings = opened.service
        try:
            settings = opened.settings_of(name)
            good, says = job(settings)
        except Exception as error:  # noqa: BLE001 — one damaged ledger must not stop the others
            good, says = False, settings.without_secrets(trouble_of(error))
            if work:
                note_outcome(opened.directory / name, work, says, good=False)
        say(f"[{number}/{len(names)}] {name}: {'' if good else 'LỖI: '}{says}")
        if not good:
            failed.append(name)
    _sum_up(names, failed)


def _sum_up(names: list[str], failed: list[str]) -> None:
    if failed:
        complain(f"{len(failed)} trong {len(names)} sổ có lỗi: {', '.join(failed)}")
        raise typer.Exit(1)
    say(f"{len(names)} sổ, không sổ nào có lỗi")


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
    own: Own = None,
    complete: Complete = False,
    without_keys: WithoutKeys = False,
) -> None:
    """Nhận một sổ chuyển đến từ tệp sao lưu của nó, hoặc phục hồi một sổ đã mất cơ sở dữ liệu."""

    def restore(settings: Settings) -> None:
        if keys is not None:
            bring_keys(opened, keys, settings)
        restore_from(settings, file, complete=complete, without_keys=without_keys)

    given = _own(own)
    with _register_for(name, host) as opened:
        if name not in opened.names():
            if keys is None:
                raise CannotRun(f"chưa có sổ «{name}»: sổ chuyển đến cần --keys, thư mục khóa ký")
            add_ledger(opened, name, host=host, own=given, fill=restore)
        elif keys is not None:
            raise CannotRun(
                f"đã có sổ «{name}», với khóa của nó: bỏ --keys để phục hồi chính sổ đó; muốn nhận "
                f"sổ khác dưới tên này thì chạy «thidua ledgers remove {name}» trước"
            )
        else:
            _expect_as_listed(opened, name, host, given)
            with database_again(opened, name) as settings:
                restore(settings)
        say(f"Sổ «{name}» ở địa chỉ {opened.settings_of(name).address}")
        _say_what_to_keep(opened, name)
        _admit_new(opened, name)


@ledgers.command("remove")
def remove_command(
    name: Name,
    anyway: Annotated[
        bool, typer.Option("--anyway", help="Kể cả khi sổ đang dùng hoặc bị hỏng.")
    ] = False,
) -> None:
    """Đưa một sổ đã chuyển đi, hoặc còn trống, ra khỏi danh sách; không xóa dữ liệu nào."""
    with existing_register() as opened:
        file = remove_ledger(opened, name, anyway=anyway)
    say(
        f"Đã đưa sổ «{name}» ra khỏi danh sách. Cơ sở dữ liệu, khóa và nhật ký của nó còn nguyên; "
        f"muốn đưa trở lại thì đổi tên {file} thành {LISTING}."
    )
