"""Common to all commands: open the ledger, parse shared options, and print answers and errors."""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import date, datetime
from pathlib import Path
from typing import Annotated, TypeVar

import typer
from pydantic import BaseModel, ValidationError

from ledger.kernel.actors import Actor, Role
from ledger.kernel.json_input import WHOLE, FaultyInput, InputFault, judged, shown
from ledger.kernel.refusals import Invalid, LedgerError
from ledger.kernel.system_errors import account_name, why
from ledger.ledger import DATABASE_AWAY, Ledger
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap.opening import configured
from ledger.questions import cuts
from ledger.questions.organising.clauses import cite_refusal
from ledger.rulebook.regulation import DEFAULT, Regulation, regulation
from ledger.settings import Settings

M = TypeVar("M", bound=BaseModel)
Json = Annotated[bool, typer.Option("--json", help="In đúng nội dung mà đường dẫn API trả về.")]
As = Annotated[str, typer.Option("--as", help="Người làm: NGƯỜI:ĐƠN_VỊ:VAI_TRÒ.")]
AsOf = Annotated[
    str | None,
    typer.Option(
        "--as-of",
        help="Đã ghi đến đâu: một vị trí, một ngày như 20/12/2024, hoặc một thời điểm RFC 3339.",
    ),
]
ValidOn = Annotated[
    datetime | None,
    typer.Option("--valid-on", formats=["%Y-%m-%d"], help="Chỉ tính các việc đến hết ngày này."),
]
Season = Annotated[str, typer.Argument(metavar="NĂM", help="Mã năm thi đua.")]
Unit = Annotated[str, typer.Argument(metavar="ĐƠN_VỊ", help="Mã đơn vị.")]
Cluster = Annotated[str, typer.Argument(metavar="CỤM", help="Mã cụm, khối.")]


UNKNOWN = (
    "Lệnh ghi có thể đã ghi trọn, hoặc chưa ghi gì: chạy lại với cùng --key thì không ghi hai lần; "
    "không có --key thì xem «thidua events» trước khi chạy lại"
)
"""Added to an error that occurs while a command records, and to no other error."""
EMPTY = "sổ còn trống: chưa ghi sự kiện nào"


@contextmanager
def opened() -> Iterator[Ledger]:
    """Yield the configured ledger for reading."""
    with configured(Settings()) as ledger, _citing(ledger):
        if not ledger.journal.head()[0]:
            typer.echo(EMPTY, err=True)
        yield ledger


@contextmanager
def recording(*, as_owner: bool = False, recovers: bool = False) -> Iterator[Ledger]:
    """Yield the configured ledger for recording, over the service's address or the owner's.

    `recovers`: a key that the ledger does not know may be announced. LedgerBehind: the ledger lacks
    signed or witnessed events; this is checked first.
    """
    with configured(Settings(), write=True, as_owner=as_owner, recovers=recovers) as ledger:
        try:
            with _citing(ledger):
                yield ledger
        except (OSError, *DATABASE_AWAY) as error:
            error.add_note(UNKNOWN)
            raise


@contextmanager
def _citing(ledger: Ledger) -> Iterator[None]:
    """Look up the clauses of a refusal while the ledger is still open."""
    try:
        yield
    except LedgerError as answer:
        cite_refusal(ledger, answer)
        raise


def moment(given: str | None) -> int | datetime | None:
    """Return the position or time in `--as-of`; BadParameter says what is accepted."""
    if given is None:
        return None
    try:
        return cuts.moment(given)
    except Invalid as invalid:
        raise typer.BadParameter(f"«{shown(given)}»: {invalid.says}") from None


def day(given: datetime | None) -> date | None:
    """Return the date of a date option."""
    return given.date() if given else None


def actor(given: str) -> Actor:
    """Return the actor in `--as`; BadParameter says what is accepted."""
    parts = given.split(":")
    roles = [role.value for role in Role]
    if len(parts) != 3 or parts[2] not in roles:  # noqa: PLR2004 — person, body, role
        raise typer.BadParameter(
            f"«{given}» phải có dạng NGƯỜI:ĐƠN_VỊ:VAI_TRÒ, vai trò là một trong {', '.join(roles)}"
        )
    return Actor(person=parts[0], body=parts[1], role=Role(parts[2]))


def expect_writable(file: Path, *, made: bool = True) -> None:
    """Check before long work that a file can be written. CannotRun names directory and account.

    `made`: missing directories will be created.
    """
    folder = file.absolute().parent
    while made and not os.path.lexists(folder):
        folder = folder.parent
    account = account_name(os.geteuid())
    if not folder.is_dir() and os.access(folder.parent, os.X_OK, effective_ids=True):
        raise CannotRun(f"không có thư mục {folder}; hãy tạo nó cho tài khoản {account} ghi được")
    if not os.access(folder, os.W_OK | os.X_OK, effective_ids=True):
        raise CannotRun(
            f"tài khoản {account} không ghi được vào thư mục {folder}: hãy chọn thư mục khác, hoặc "
            f"tạo một thư mục cho tài khoản đó: «install -d -m 700 -o {account} THƯ_MỤC»"
        )


def content_of(file: Path) -> bytes:
    """Return the content of a file, or standard input for `-`; exit with 2 if it cannot be read."""
    try:
        return sys.stdin.buffer.read() if str(file) == "-" else file.read_bytes()
    except OSError as error:
        complain(f"không đọc được {file}: {why(error)}")
        raise typer.Exit(2) from None


@contextmanager
def exit_on_faults() -> Iterator[None]:
    """Print every error in an input to standard error, and exit with 2."""
    try:
        yield
    except FaultyInput as faulty:
        say_faults(faulty)
        raise typer.Exit(2) from None


def say_faults(faulty: FaultyInput) -> None:
    """Print every error in an input to standard error."""
    for fault in faulty.faults:
        typer.echo(str(fault), err=True)


def text_of(file: Path) -> str:
    """Return the text of a file; exit with 2 if it cannot be read."""
    content = content_of(file)
    with exit_on_faults():
        try:
            return content.decode("utf-8-sig")
        except UnicodeDecodeError as error:
            line = content.count(b"\n", 0, error.start) + 1
            raise FaultyInput((InputFault(line, WHOLE, "không phải chữ mã hóa UTF-8"),)) from None


def model_in_file(model: type[M], file: Path) -> M:
    """Parse a JSON file as a model; print its errors with line and field, and exit with 2."""
    text = text_of(file)
    with exit_on_faults():
        return judged(model, text)


def refusal_lines(answer: LedgerError) -> Iterator[str]:
    """Yield every reason for a refusal, with its field unless that is obvious."""
    nested = len(answer.errors) > 1 or len(answer.errors[0].path) > 1
    for error in answer.errors:
        says = str(error) if nested or error.line else error.says
        if error.under:
            says += _clause(error.under, answer.rules or regulation(answer.regulation or DEFAULT))
        yield says


def _clause(clause: str, rules: Regulation) -> str:
    """Return a clause, with its regulation if that is the construction."""
    if not rules.is_shipped:
        return f" ({rules.cited(clause)})"
    if rules.id == DEFAULT:
        return f" ({clause})"
    silent = all(c.id != clause for c in rules.clauses)
    return f" ({clause}, quy định {rules.id}{' không có điều khoản này' if silent else ''})"


def say(text: str) -> None:
    """Print a line."""
    typer.echo(text)


def complain(text: str) -> None:
    """Print an error to standard error, with all secrets of the settings removed.

    An error of the database may quote a part of its address.
    """
    with suppress(ValidationError):  # the settings are invalid, which is the error being printed
        text = Settings().without_secrets(text)
    typer.echo(text, err=True)


def say_json(answer: BaseModel) -> None:
    """Print the body of a route."""
    typer.echo(answer.model_dump_json())


def end_with_json(answer: BaseModel, *, wanted: bool) -> None:
    """Print the body of a route and end the command, if `--json` asks for that.

    Otherwise print the objections to the answer's events, which come before its text.
    """
    if wanted:
        say_json(answer)
        raise typer.Exit
    for objection in getattr(answer, "contested", ()):
        say(objection.words({}))
