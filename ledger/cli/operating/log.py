"""Commands for the transparency log: begin it, show its status, run it, rebuild its tiles.

The log is a Merkle tree over the events, stored in files called tiles. Witnesses cosign its
checkpoints. A "promise" is a note on disk that an event was confirmed to a user. A
"successor" log replaces one that has signed events which a restored ledger lacks.
"""

import json
import signal
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from ledger.acts.act import ACTIONS
from ledger.acts.administering.log import administrators
from ledger.acts.submitting import put
from ledger.audit.verification import verify_ledger
from ledger.cli.console import complain, say, tr
from ledger.cli.opening import As, parse_actor, recording_ledger
from ledger.cli.progress_bar import progress_bar
from ledger.english.phrases import phrase
from ledger.journal.journal import Receipt
from ledger.journal.server.embedded import running_at
from ledger.kernel.values import DocumentRef, viet_moment
from ledger.log.advice import TROUBLES
from ledger.log.alarm import Alarm, CannotRun
from ledger.log.appointment import appointed_witness_address, remove_appointed_witness
from ledger.log.entry_checks import connect_to_journal
from ledger.log.home import move_home
from ledger.log.integrator import IntegratorBusy
from ledger.log.rebuilding import rebuild
from ledger.log.signer import SignerAway, SignerRefuses, SignerStateLost
from ledger.log.succession import log_name_of
from ledger.log.view import LogView
from ledger.operations.bootstrap import (
    addresses,
    keyring,
    log_directory,
    log_view,
    open_ledger,
    open_log,
    own_signer,
    promise_file,
    settle_log,
)
from ledger.operations.bootstrap import remote_signer as elsewhere
from ledger.operations.bootstrap.opening import configured
from ledger.operations.bootstrap.verification_request import verification_request
from ledger.operations.health import LedgerHealth, ServicePart, with_directory_timeout
from ledger.operations.probes import LATE_SECONDS, ROOM_BYTES, full_disk, why_clock_wrong
from ledger.operations.successor_log import adopt_successor_log, begin_successor_log
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.promises import last_promised
from ledger.questions.inspecting.proof import doubt_declared_at
from ledger.settings import Settings

AsAdmin = Annotated[str | None, typer.Option("--as", help="Người làm: NGƯỜI:CƠ_QUAN:ADMIN.")]
Reason = Annotated[str | None, typer.Option("--reason", help="Vì sao.")]
Paper = Annotated[str | None, typer.Option("--document", help="Theo văn bản nào, như in trên đó.")]

_TELL_WITNESSES = phrase(
    "Nhân chứng ở nơi khác và người kiểm chứng phải được báo khóa công khai của nhật ký mới, bằng "
    "đường riêng. Nhân chứng thêm dòng này vào tệp --logs của mình rồi khởi động lại; chưa đủ nhân "
    "chứng làm việc đó thì chưa có điểm kiểm mới:"
)
_YES = {"đúng", "dung"}

log_app = typer.Typer(help="Nhật ký minh bạch.", no_args_is_help=True)
app = typer.Typer()
app.add_typer(log_app, name="log")


@log_app.command("begin")
def begin_command(who: As) -> None:
    """Ký mục cho mọi sự kiện ghi từ trước khi có mục ký; chỉ cần một lần, sau khi nâng cấp."""
    with recording_ledger() as ledger:
        receipt = put(
            ledger, "log.begin", {}, ACTIONS["log.begin"].body(), by=parse_actor(who, ledger)
        )
    say(receipt.events[0].facts.words())


@log_app.command("succeed")
def succeed_command(
    who: AsAdmin = None,
    reason: Reason = None,
    document: Paper = None,
    seen: Annotated[
        list[Path] | None,
        typer.Option(
            "--seen", metavar="ĐIỂM_KIỂM", help="Điểm kiểm của nhật ký mà người đọc còn giữ."
        ),
    ] = None,
    lost_key: Annotated[
        bool,
        typer.Option("--lost-key", help="Khóa ký đã mất hẳn: tạo và công bố khóa mới thay thế."),
    ] = False,
    log: Annotated[
        str | None,
        typer.Option(
            "--log",
            metavar="KHÓA",
            help="Khóa công khai của nhật ký mới, do người ký ở máy khác in.",
        ),
    ] = None,
) -> None:
    """Sau khi phục hồi bản cũ hơn nhật ký: mở nhật ký mới nối tiếp, để sổ ghi tiếp được công khai.

    Chỉ làm được khi sổ thiếu sự kiện mà người ký, nhân chứng hoặc người đọc đã thấy; dừng dịch vụ
    trước. Mọi khóa của chương trình, địa chỉ lịch, lời mời và phiên đăng nhập đều hết hiệu lực.
    Không kèm --as: chỉ lập tại máy này nhật ký mà sổ đã ghi việc mở.
    """
    settings = Settings()
    keys = keyring(settings)
    with addresses(settings, there=True) as urls:
        if who is None:
            new_log = adopt_successor_log(settings, urls, keys, log)
            say(
                tr("đã lập nhật ký {log}", log=new_log)
                if new_log
                else phrase("nhật ký của sổ đã ở đây; không có gì thay đổi")
            )
        else:
            with closing(open_ledger(urls.service, None, pool=1)) as ledger:
                admin = parse_actor(who, ledger)
            receipt = begin_successor_log(
                settings, urls, keys,
                by=admin, reason=reason,
                document=DocumentRef(printed=document) if document else None,
                seen=seen or (), lost_key=lost_key, log=log,
            )  # fmt: skip
            say_succession(receipt)
    say_new_key(settings, lost_key=lost_key)


def say_succession(receipt: Receipt) -> None:
    """Print what the beginning of a successor log recorded and ended, and what to review."""
    for line in (*(recorded.facts.words() for recorded in receipt.events), *receipt.notices):
        say(line)


def say_new_key(settings: Settings, *, lost_key: bool = False) -> None:
    """Print the public key of a successor log, and who must be told."""
    if lost_key:
        folder = keyring(settings).folder
        say(
            tr(
                "Hãy cất riêng các khóa mới trong {folder}, và trao lại chính sách kiểm chứng.",
                folder=folder,
            )
        )
    if log_name_of(log_directory(settings)) and (policy := log_view(settings).policy()):
        say(_TELL_WITNESSES)
        say(f"log {policy.logs[-1].text()}")
        if settings.witness is not None:
            say(tr("Riêng nhân chứng đã in lời mời thì tự biết khóa này khi dịch vụ chạy lại."))


@log_app.command("clock")
def clock_command(
    who: AsAdmin = None,
    reason: Reason = None,
    first: Annotated[
        int | None, typer.Option("--from", min=1, help="Giờ sai từ sự kiện số mấy.")
    ] = None,
    last: Annotated[
        int | None, typer.Option("--to", min=1, help="Đến sự kiện số mấy; bỏ trống là mới nhất.")
    ] = None,
) -> None:
    """Xác nhận đồng hồ đang đúng, và khai những sự kiện đã ghi với giờ sai.

    Chỉnh đồng hồ trước. Không kèm --as: chỉ xem giờ của sổ và những sự kiện mang giờ sai.
    """
    settings = Settings()
    with addresses(settings, there=True) as urls:
        request = verification_request(settings, urls.owner, signatures=False)
        if ruled_out := verify_ledger(request).mistimed:
            says = f"Sự kiện số {ruled_out[0]} đến số {ruled_out[-1]} mang giờ trái với giờ đã ký."
            say(says)
            if not (first or last):
                first, last = ruled_out[0], ruled_out[-1]
        if who is None or sys.stdin.isatty():
            _say_clocks(settings, asks=who is None)
        if who is None:
            return
        if sys.stdin.isatty() and input("Giờ này có đúng không? Gõ «đúng»: ").lower() not in _YES:
            raise CannotRun("chưa ghi gì; hãy chỉnh đồng hồ rồi chạy lại")
        with recording_ledger(as_owner=True) as ledger:
            action = ACTIONS["log.confirm-clock"]
            body = action.body(reason=reason, first=first, last=last)
            receipt = put(ledger.setting_back(), action.name, {}, body, by=parse_actor(who, ledger))
        for says in (receipt.events[0].facts.words(), *receipt.notices):
            say(says)
        if log := open_log(settings, urls.service, keyring(settings)):
            log.catch_up()  # only a cosignature that is earlier takes back a false one


def _say_clocks(settings: Settings, *, asks: bool) -> None:
    """Print the ledger's time and any clock problem; with `asks`, also how to confirm the time."""
    with configured(settings) as ledger, ledger.glancing() as connection:
        clocks = ledger.clocks()
        say(f"Theo đồng hồ của sổ, bây giờ là {viet_moment(clocks.now)}.")
        ahead = ledger.journal.recorded_after(clocks.now) if clocks.is_behind else []
        undeclared_positions = (
            event.position for event in ahead if not doubt_declared_at(ledger, event.position)
        )
        if first := next(undeclared_positions, None):
            say(f"Từ sự kiện số {first} sổ mang giờ chưa đến.")
        say(why_clock_wrong(connection, ledger.clock) or "Sổ đang nhận ghi theo giờ này.")
        if asks:
            say("Nếu giờ này đúng, người quản trị chạy lại lệnh vừa rồi và thêm:")
            for admin in administrators(ledger):
                say(f'  --as {admin.person}:{admin.body}:ADMIN --reason "đồng hồ đã đúng"')


@log_app.command("status")
def status_command() -> None:
    """Nói nhật ký đang ở đâu: 0 là thông suốt, 1 là đã dừng vì báo động, 2 là có điều vướng."""
    settings = Settings()
    view = with_directory_timeout(settings.log_home, partial(_open_log_view, settings))
    say(f"đã tích hợp: {view.integrated_size()} sự kiện")
    if follows := log_name_of(view.directory):
        say(f"nhật ký {follows}, nối tiếp một nhật ký cũ")
    try:
        latest = view.published()
    except MerkleError as error:
        latest = None
        say(f"điểm kiểm đã công bố không dùng được: {error}")
    if latest is None:
        say("chưa công bố điểm kiểm nào")
    else:
        cosigners = ", ".join(f"{w.name} lúc {viet_moment(w.at)}" for w in view.witnesses(latest))
        say(f"đã công bố: {latest.checkpoint.size} sự kiện; đồng ký: {cosigners or 'không ai'}")
    if alarm := view.alarm():
        say(f"BÁO ĐỘNG: {alarm}")
        raise typer.Exit(1)
    troubles = []
    with suppress(FileNotFoundError):
        troubles = json.loads((log_directory(settings) / "status.json").read_bytes())
    troubles += _unreported_troubles(settings, view, {trouble["code"] for trouble in troubles})
    for trouble in troubles:
        say(f"{trouble['code']}: {trouble['words']}")
    if troubles:
        raise typer.Exit(2)


def _open_log_view(settings: Settings) -> LogView:
    """Read the promise file and open the log, so that the caller can time out a hung disk."""
    last_promised(promise_file(settings))
    return log_view(settings)


def _unreported_troubles(
    settings: Settings, view: LogView, reported_codes: set[str]
) -> Iterator[dict[str, str]]:
    """Yield the problems that the log's status file lacks, as when the log is not running."""
    address = settings.app_url or settings.database_url or running_at(settings.data)
    health = LedgerHealth(settings, address)
    faults = health.faults()
    for reason in health.unchecked.values():
        say(f"khi đọc sổ: {reason}")
    for part, cause in faults.items():
        code, says = _CODES.get(part, part.name), f"{part.value}: {cause}"
        if part is ServicePart.DISK and full_disk(settings.log_home, ROOM_BYTES):
            code, says = "DISK_FULL", f"{cause}. {TROUBLES['DISK_FULL']}"
        if code not in reported_codes and not (reported_codes and part is ServicePart.LOG):
            yield {"code": code, "words": settings.without_secrets(says)}
            reported_codes.add(code)
    # Without a database, or before the log's first round, only the promises show what waits.
    promises = promise_file(settings)
    waiting = last_promised(promises) - view.integrated_size()
    if waiting > 0 and not reported_codes and time.time() - promises.stat().st_mtime > LATE_SECONDS:
        says = f"{waiting} sự kiện đã ghi mà chưa vào nhật ký"
        ask = "xem dịch vụ, hoặc «thidua log run», có đang chạy không"
        yield {"code": "WAITING", "words": f"{says}; {ask}"}


_CODES = {ServicePart.CHECKPOINT: "WAITING", ServicePart.DATABASE: "DATABASE_AWAY"}


@log_app.command("move-here")
def move_here_command() -> None:
    """Nhận thư mục ở đây làm nơi duy nhất giữ nhật ký, khi nơi cũ đã chuyển hẳn về đây hoặc đã mất.

    Dừng dịch vụ ở nơi cũ trước; từ đó nơi cũ bị từ chối. Để thêm máy thì dùng THIDUA_SHARED.
    """
    settings = Settings()
    with _service_url(settings) as service, connect_to_journal(service) as connection:
        move_home(connection, settings.log_home)
    say(f"nhật ký của sổ từ nay ở {settings.log_home}; mọi thư mục khác bị từ chối")


@log_app.command("release-witness")
def release_witness_command() -> None:
    """Sau khi chuyển sổ về đây: thôi cần nhân chứng mà nơi cũ đã đặt cho sổ."""
    settings = Settings()
    view = log_view(settings)
    if settings.witness is not None:
        raise CannotRun(f"nhân chứng của sổ do chính nơi này đặt, theo tệp {settings.witness}")
    if (address := appointed_witness_address(view)) is None:
        raise CannotRun(f"nhật ký trong {view.directory} không có nhân chứng nào do nơi cũ đặt")
    remove_appointed_witness(view)
    say(
        f"Sổ thôi cần nhân chứng ở {address}; các trang thôi nêu xác nhận của nơi đó. Hãy báo nơi "
        "đó và những người kiểm chứng sổ; muốn có nhân chứng khác thì đặt THIDUA_WITNESS."
    )


@log_app.command("run")
def run_command() -> None:
    """Chạy nhật ký riêng, không phục vụ web, cho đến khi được bảo dừng; mã 1 là báo động."""
    settings = Settings()
    stop = threading.Event()
    with stopped_by_signals(stop), _service_url(settings) as service:
        keys = keyring(settings)
        log = open_log(settings, service, keys)
        if log is None:
            keys.log()  # raises, and says what is missing
            return
        log.refuse_behind(service)
        log.run(stop, say=complain)
    if alarm := log_view(settings).alarm():
        complain(alarm)
        raise typer.Exit(1)


@contextmanager
def stopped_by_signals(stop: threading.Event) -> Iterator[None]:
    """Set the event on SIGINT and SIGTERM; afterwards the signals do what they did before."""
    signals = (signal.SIGINT, signal.SIGTERM)
    before = {number: signal.signal(number, lambda *_: stop.set()) for number in signals}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


@log_app.command("rebuild")
def rebuild_command() -> None:
    """Dựng lại các mảnh đã công bố từ sổ, và chỉ nhận khi gốc đúng là gốc đã tích hợp và đã ký."""
    settings = Settings()
    try:
        signer = elsewhere(settings) or own_signer(settings, keyring(settings))
        with _service_url(settings) as service, progress_bar("Đang dựng lại") as show:
            size = rebuild(log_directory(settings), service, signer.last(), show)
    except Alarm as alarm:
        complain(f"không thay gì: {alarm}")
        raise typer.Exit(1) from None
    except (IntegratorBusy, SignerAway, SignerRefuses, SignerStateLost) as reason:
        complain(f"không thay gì: {reason}")
        raise typer.Exit(2) from None
    say(f"đã dựng lại các mảnh của {size} sự kiện, đúng gốc đã ký")


@contextmanager
def _service_url(settings: Settings) -> Iterator[str]:
    """Yield the service's address, which is enough because the log only reads the database."""
    if settings.app_url is not None and settings.database_url is None:
        settle_log(settings, settings.app_url)
        yield settings.app_url
    else:
        with addresses(settings, there=True) as urls:
            yield urls.service
