"""Commands that run a witness or the transparency log's signer, often on other machines.

A checkpoint is the log's signed size and Merkle root. The signer holds the log's key and signs
checkpoints. A witness, run by another organisation, cosigns one only if it extends the last one
that it cosigned. Each command serves HTTP, unless an option asks only for a one-off task:

    witness --invite URL       print an invitation, with which ledgers can appoint this witness
    witness --clock-is-right   allow cosigning again after a fast clock was set back
    signer --new, --begin      create the signer's state: for a new log, or from a checkpoint
    signer --successor NAME    set up a log that succeeds the present one, and print its key
"""

import secrets
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated

import typer
from starlette.applications import Starlette

from ledger.cli.console import complain, content_of, say, say_file
from ledger.kernel import durable
from ledger.kernel.bilingual import as_layout
from ledger.kernel.system_errors import path_exists
from ledger.kernel.values import viet_moment
from ledger.log.appointment import Appointment, secret_file
from ledger.log.beginning import witness_file
from ledger.log.serving import signer_app, witness_app
from ledger.log.signer import SignerRefuses
from ledger.log.witness import Witness
from ledger.operations.bootstrap import CannotRun, keyring, log_directory, own_signer, posix_seconds
from ledger.operations.successor_log import sign_successor_log
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.keys import ED25519, VerifierKey, describe_unsupported_key
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.strict_parsing import MalformedText, at_line
from ledger.proofs.signing.keys import WITNESS, KeyMissing, Keyring, SigningKey
from ledger.settings import Settings

app = typer.Typer()


@app.command("witness")
def witness_command(
    logs: Annotated[
        Path | None,
        typer.Option(
            help="Tệp khóa công khai của các nhật ký, mỗi dòng một khóa, hoặc chính sách."
        ),
    ] = None,
    name: Annotated[
        str | None,
        typer.Option(help="Tên nhân chứng, như thanhtra.tinh-x.gov.vn/1; chỉ cần lần đầu."),
    ] = None,
    begin: Annotated[
        bool, typer.Option("--begin", help="Lần đầu, với khóa đã có mà chưa đồng ký gì.")
    ] = False,
    invite: Annotated[
        str | None,
        typer.Option(
            metavar="ĐỊA_CHỈ",
            help="Chỉ in lời mời cho «thidua ledgers witness»; các sổ gặp nhân chứng ở đây.",
        ),
    ] = None,
    called: Annotated[
        str | None,
        typer.Option(help="Với --invite: tên cơ quan giữ nhân chứng, để ghi trên trang."),
    ] = None,
    independent: Annotated[
        bool,
        typer.Option("--independent", help="Với --invite: cơ quan đó không vận hành các sổ."),
    ] = False,
    clock_is_right: Annotated[
        bool,
        typer.Option(
            "--clock-is-right", help="Chỉ cho đồng ký tiếp, sau khi đã chỉnh đồng hồ chạy nhanh."
        ),
    ] = False,
) -> None:
    """Chạy một nhân chứng (C2SP tlog-witness) tại HOST:PORT; lần đầu tự tạo khóa và kho riêng.

    Nhân chứng chỉ đồng ký điểm kiểm nối tiếp điểm kiểm nó đã đồng ký. Cơ quan khác chạy nó trên máy
    của mình, rồi trao khóa công khai được in ra cho cơ quan giữ sổ. Đã in lời mời (--invite) thì
    không cần --logs: nhân chứng tự biết khóa của từng sổ, và từ chối nếu khóa đó về sau bị đổi.
    """
    settings = _apart_from_hosted_ledgers(Settings())
    file = witness_file(log_directory(settings))
    keys = keyring(settings)
    secret = secret_file(log_directory(settings))  # exists once an invitation has been printed
    # To serve, a witness must learn the logs' keys: from `--logs`, or from the ledgers it invited.
    if logs is None and invite is None and not (path_exists(secret) or clock_is_right):
        raise CannotRun("cần --logs, hoặc in lời mời trước bằng «thidua witness --invite ĐỊA_CHỈ»")
    log_keys = [] if logs is None else _parse_log_keys(content_of(logs), str(logs))
    key = _witness_key(keys, file, name)
    if name not in {None, key.name}:  # a witness cannot be renamed
        raise CannotRun(f"--name: nhân chứng ở đây đã có tên {key.name}, không đổi được")
    if begin and not path_exists(file):  # a key that exists already, but has cosigned nothing
        Witness.begin(file)
    witness = Witness(file, key, log_keys, posix_seconds, complain)
    if clock_is_right:
        witness.trust_clock()
        return say(f"nhân chứng đồng ký tiếp từ {viet_moment(datetime.now(UTC))}")
    if invite is not None:
        durable.write_first(secret, secrets.token_hex(32).encode(), mode=0o600)
        appointment = Appointment(invite, key.vkey, secret.read_text(), called or "", independent)
        return say_file(appointment.text())
    app = witness_app(witness, lambda: secret.read_text() if path_exists(secret) else "")
    return _serve(settings, app, f"Nhân chứng {key.vkey}")


@app.command("signer")
def signer_command(
    begin: Annotated[
        Path | None,
        typer.Option(
            metavar="ĐIỂM_KIỂM",
            help="Chỉ tạo lại trạng thái, từ điểm kiểm mới nhất đã ký; - là đọc từ đầu vào chuẩn.",
        ),
    ] = None,
    new: Annotated[
        bool, typer.Option("--new", help="Chỉ tạo trạng thái của nhật ký chưa từng ký gì.")
    ] = False,
    successor: Annotated[
        str | None,
        typer.Option(
            "--successor",
            metavar="TÊN",
            help="Chỉ lập nhật ký mới nối tiếp, với tên mà «thidua log succeed» nêu, và in khóa.",
        ),
    ] = None,
) -> None:
    """Chạy người ký điểm kiểm tại HOST:PORT, với khóa của nhật ký và THIDUA_SIGNER_SECRET."""
    settings = Settings()
    if successor is not None:
        return say(sign_successor_log(settings, keyring(settings), successor))
    signer = own_signer(settings, keyring(settings))
    if new or begin is not None:
        try:
            signer.begin(None if begin is None else Note.parse(content_of(begin)))
        except SignerRefuses as refused:
            raise CannotRun(str(refused)) from None
        return say(f"đã tạo trạng thái của người ký: cây {signer.last().size} mục")
    if settings.signer_secret is None:
        raise CannotRun("cần THIDUA_SIGNER_SECRET, bí mật chung của người ký và nhật ký")
    if not signer.has_state():
        raise CannotRun(
            "người ký chưa có trạng thái: chạy «thidua signer --new» cho nhật ký chưa từng ký gì, "
            "«thidua signer --begin ĐIỂM_KIỂM» cho nhật ký đã ký"
        )
    return _serve(settings, signer_app(signer, settings.signer_secret), "Người ký")


def _apart_from_hosted_ledgers(settings: Settings) -> Settings:
    """Return settings for a witness that may be tried out beside a host of several ledgers.

    It belongs to none of them, so it needs a data directory outside theirs (`settings.ledgers`).
    """
    if settings.ledgers is None:
        return settings
    is_data_directory_set = "data" in settings.model_fields_set
    if not is_data_directory_set or settings.data.is_relative_to(settings.ledgers):
        raise CannotRun("nhân chứng cần thư mục riêng: đặt THIDUA_DATA, ngoài THIDUA_LEDGERS")
    return settings.model_copy(update={"ledgers": None})


def _witness_key(keys: Keyring, file: Path, name: str | None) -> SigningKey:
    """Return the witness's key; create it, with a name, if there is neither key nor state."""
    try:
        return keys.witness()
    except KeyMissing:
        if path_exists(file) or name is None:
            raise
    key = SigningKey.new(name, COSIGNATURE)
    durable.write_once({keys.file(WITNESS): f"{key.text()}\n".encode()}, mode=0o600)
    Witness.begin(file)
    return key


def _parse_log_keys(content: bytes, file_name: str) -> list[VerifierKey]:
    """Return the keys of the logs that a file lists, alone or in the `log` lines of a policy.

    A key with an unsupported signature type is skipped with a warning, as in a policy.
    Raises MalformedText if a key is not a log's, or if no key is left.
    """
    log_keys = []
    for number, line in enumerate(content.decode("utf-8", "replace").splitlines(), start=1):
        match line.split():
            case ["log", key_text, *_]:
                pass  # a line of a verifier's policy
            case [key_text] if not line.startswith("#"):
                pass  # a key alone
            case _:
                continue
        location = f"{file_name}, {at_line(number)}"
        if (unsupported_key := describe_unsupported_key(key_text, location)) is not None:
            say(
                f"{location}: bỏ qua khóa {unsupported_key}, vì chương trình này chưa kiểm được "
                "loại chữ ký đó; nhật ký ấy không được đồng ký",
                err=True,
            )
            continue
        key = VerifierKey.parse(key_text, location)
        if key.algorithm != ED25519:
            raise MalformedText(location, "không phải khóa của nhật ký")
        log_keys.append(key)
    if not log_keys:
        raise MalformedText(file_name, "không có khóa của nhật ký nào")
    return log_keys


def _serve(settings: Settings, app: Starlette, title: str) -> None:
    from api.main import CannotServe, address_of, bind_listener, run  # noqa: PLC0415 — as `serve` does

    try:
        listener = bind_listener(settings.host, settings.port)
    except CannotServe as reason:
        raise CannotRun(str(reason)) from None
    listener.listen()
    run(app, listener, lambda: say(as_layout(f"{title}\nSẵn sàng: {address_of(listener)}")))
