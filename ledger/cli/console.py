"""File input and console output for commands. It imports nothing that loads the ledger."""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext, suppress
from pathlib import Path

import typer
from pydantic import BaseModel, ValidationError

from ledger.cli.language import is_english
from ledger.english.faults import in_english
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, english_of, join_messages
from ledger.kernel.chosen_language import in_chosen_language, mark_untranslated
from ledger.kernel.json_input import WHOLE_OBJECT, FaultyInput, InputFault, parse_strictly
from ledger.kernel.refusals import LedgerError
from ledger.kernel.system_errors import account_name, os_error_reason
from ledger.kernel.terminal import escape_controls, printable
from ledger.log.alarm import CannotRun
from ledger.rulebook.regulation import DEFAULT, Regulation, regulation

UNKNOWN_OUTCOME_NOTE = both(
    "Lệnh ghi có thể đã ghi trọn, hoặc chưa ghi gì: chạy lại với cùng --key thì không ghi hai lần; "
    "không có --key thì xem «thidua events» trước khi chạy lại",
    "Either everything or nothing was recorded. Look at «thidua events» before you try again; "
    "with the same --key, nothing is recorded twice.",
)
"""Added to an error that occurs while a command records, and to no other error."""


def expect_writable(file: Path, *, creates_folders: bool = True) -> None:
    """Check, before long work starts, that a file can be written. Raises CannotRun if not.

    Set `creates_folders` if the caller will create missing directories.
    """
    folder = file.absolute().parent
    while creates_folders and not os.path.lexists(folder):
        folder = folder.parent
    account = account_name(os.geteuid())
    if not folder.is_dir() and os.access(folder.parent, os.X_OK, effective_ids=True):
        says = f"không có thư mục {folder}; hãy tạo nó cho tài khoản {account} ghi được"
        raise CannotRun(both(says, f"There is no folder {folder}. Create it for {account}."))
    if not os.access(folder, os.W_OK | os.X_OK, effective_ids=True):
        says = (
            f"tài khoản {account} không ghi được vào thư mục {folder}: hãy chọn thư mục khác, hoặc "
            f"tạo một thư mục cho tài khoản đó: «install -d -m 700 -o {account} THƯ_MỤC»"
        )
        raise CannotRun(both(says, f"{account} cannot write to {folder}. Choose another folder."))


def content_of(file: Path, most: int = -1) -> bytes:
    """Return a file, or standard input for `-`, up to `most` bytes; exit with 2 if that fails."""
    try:
        with nullcontext(sys.stdin.buffer) if str(file) == "-" else file.open("rb") as source:
            return source.read(most)
    except OSError as error:
        complain(
            both(
                f"không đọc được {file}: {os_error_reason(error)}",
                f"Cannot read {file}: {error.strerror}",
            )
        )
        raise typer.Exit(2) from None


@contextmanager
def exit_on_faults() -> Iterator[None]:
    """Print every error in an input to standard error, and exit with 2."""
    try:
        yield
    except FaultyInput as faulty:
        say_faults(faulty)
        raise typer.Exit(2) from None


def say_faults(faulty: FaultyInput, *, as_options: bool = False) -> None:
    """Print an input's errors to standard error, by line, or by option if `as_options`."""
    for fault in faulty.faults:
        field = "" if fault.field == WHOLE_OBJECT else f", field {fault.field}"
        place = both(str(fault).removesuffix(fault.says), f"line {fault.line}{field}: ")
        option = f"--{fault.field.replace('_', '-')}: " if field else ""
        say(
            join_messages("", (option if as_options else place, mark_untranslated(fault.says))),
            err=True,
        )


def text_of(file: Path) -> str:
    """Return the text of a file; exit with 2 if it cannot be read."""
    content = content_of(file)
    with exit_on_faults():
        try:
            return content.decode("utf-8-sig")
        except UnicodeDecodeError as error:
            line = content.count(b"\n", 0, error.start) + 1
            says = both("không phải chữ mã hóa UTF-8", "This is not UTF-8 text.")
            raise FaultyInput((InputFault(line, WHOLE_OBJECT, says),)) from None


def model_in_file[M: BaseModel](model: type[M], file: Path) -> M:
    """Parse a JSON file as a model; print its errors with line and field, and exit with 2."""
    text = text_of(file)
    with exit_on_faults():
        return parse_strictly(model, text)


def refusal_lines(answer: LedgerError) -> Iterator[str]:
    """Yield every reason for a refusal, with its field unless that is obvious.

    With `--lang en`, a reason that has no English of its own is followed by its Vietnamese.
    Notes on the refusal, which say what would work instead, come last.
    """
    shows_field = len(answer.errors) > 1 or len(answer.errors[0].path) > 1
    for error in answer.errors:
        says = str(error) if shows_field or error.line else error.says
        if error.under:
            says += _clause(error.under, answer.rules or regulation(answer.regulation or DEFAULT))
        if is_english():
            field = ".".join(map(str, error.path)) if shows_field or error.line else ""
            prefix = f"{field}: " if field else ""
            yield join_messages("", [prefix, in_english(error)])
            if not english_of(error.says):
                yield join_messages("", ["  (in Vietnamese) ", error.says])
        else:
            yield says
    yield from getattr(answer, "__notes__", ())


def _clause(clause: str, rules: Regulation) -> str:
    """Return a clause's citation in brackets, naming the regulation unless it is the default."""
    if not rules.is_shipped:
        return f" ({rules.citation(clause)})"
    if rules.id == DEFAULT:
        return f" ({clause})"
    silent = all(c.id != clause for c in rules.clauses)
    return f" ({clause}, quy định {rules.id}{' không có điều khoản này' if silent else ''})"


def tr(template: str, /, **values: object) -> str:
    """Return a `phrase` in the chosen language, for a line that is about to be printed."""
    return in_chosen_language(phrase(template, **values))


def say(text: str, *, err: bool = False, nl: bool = True) -> None:
    """Print one line, or `OwnLines`, as `printable`; `err`: to standard error."""
    typer.echo(printable(text), err=err, nl=nl)


def say_file(text: str) -> None:
    """Print a file's text as it is, but with its control codes escaped on a terminal."""
    typer.echo((escape_controls(text) if sys.stdout.isatty() else text).encode(), nl=False)


def complain(text: str) -> None:
    """Print an error to standard error, with all secrets of the settings removed.

    An error of the database may quote a part of its address.
    """
    text = printable(text)
    from ledger.settings import Settings  # noqa: PLC0415 — slow to load; `check` needs none

    with suppress(ValidationError):  # the settings are invalid, which is the error being printed
        text = Settings().without_secrets(text)
    typer.echo(text, err=True)


def say_json(answer: BaseModel) -> None:
    """Print a query result as JSON, exactly as the API returns it."""
    say(answer.model_dump_json())


def end_with_json(answer: BaseModel, *, wanted: bool) -> None:
    """If `wanted` (the `--json` option), print a query result as JSON and exit."""
    if wanted:
        say_json(answer)
        raise typer.Exit
