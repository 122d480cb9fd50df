"""The `thidua` command line, for offices, inspectors and operators without a browser.

With `--json`, read-only commands print the response body of the corresponding API route. If the
ledger refuses a request, denies permission or cannot find something, the reason goes to standard
error and the exit status is 1. Usage errors, and failures to run the command, exit with 2.
"""

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import NoReturn

import typer
from pydantic import ValidationError

from ledger.cli import program
from ledger.cli.console import complain, refusal_lines
from ledger.cli.language import answers_in_english, expect_known_language, is_english
from ledger.cli.usage import usage_error
from ledger.kernel.bilingual import as_layout, both, english_of, join_messages, prefer_english
from ledger.kernel.chosen_language import message_of, using_language
from ledger.kernel.json_input import fault_of, field_name
from ledger.kernel.patterns import TooSlow
from ledger.kernel.refusals import LedgerError, RecordedLater
from ledger.kernel.system_errors import chown_advice, describe_os_error

__all__ = ["main"]


def _run() -> None:
    """Run the requested command, and exit with its status."""
    expect_known_language()
    try:
        status = program.program(sys.argv[1:])(standalone_mode=False)
    except typer.Abort:
        sys.exit(1)
    except typer.TyperException as error:
        complain(as_layout(usage_error(error)))
        sys.exit(error.exit_code)
    sys.exit(status if isinstance(status, int) else 0)


@contextmanager
def _environment_kept() -> Iterator[None]:
    """Restore the environment variables on exit, undoing what the `--ledger` option set.

    This must wrap the error reporting, which needs those variables to hide that ledger's secrets.
    """
    before = dict(os.environ)
    try:
        yield
    finally:
        for variable in os.environ.keys() - before.keys():
            del os.environ[variable]
        os.environ.update(before)


@_environment_kept()
def main() -> None:
    """Run the command line, and turn expected errors into messages and an exit status."""
    with using_language(english=answers_in_english()):
        _run_and_report()


def _run_and_report() -> None:
    try:
        _run()
    except LedgerError as answer:
        if isinstance(answer, RecordedLater) and any(w.startswith("--as-of") for w in sys.argv):
            answer.suggest_option("--valid-on")
        for says in refusal_lines(answer):
            complain(says)
        sys.exit(1)
    except ValidationError as error:
        details = error.errors(include_url=False)
        _fail(*(join_messages(": ", [field_name(d["loc"]), fault_of(d).says]) for d in details))
    except UnicodeEncodeError:
        _fail("tham số không phải chữ mã hóa UTF-8")
    except Exception as error:
        if (reason := _why_not_run(error)) is None:
            raise
        _fail(as_layout(reason))  # it is about the machine, and may quote a server's log


def _fail(*reasons: str) -> NoReturn:
    """Print why the command could not run to standard error, and exit with status 2."""
    if is_english() and not all(map(english_of, reasons)):
        complain("The command could not run. The reason, in Vietnamese:")
    for reason in reasons:
        complain(prefer_english(reason) if is_english() else reason)
    sys.exit(2)


def _why_not_run(error: Exception) -> str | None:
    """Return a message for an operational failure, such as an unreachable database.

    Return None for any other exception, which indicates a bug.
    """
    # These load the whole ledger, which not every command needs.
    from ledger.journal.checking.checked_reads import Damaged  # noqa: PLC0415
    from ledger.journal.checking.verdict import with_advice  # noqa: PLC0415
    from ledger.journal.clock import ClockWrong  # noqa: PLC0415
    from ledger.journal.migrations import EditedMigration  # noqa: PLC0415
    from ledger.journal.server.embedded import ServerUnavailable  # noqa: PLC0415
    from ledger.journal.writers import Busy  # noqa: PLC0415
    from ledger.ledger import DATABASE_AWAY  # noqa: PLC0415
    from ledger.operations.bootstrap import CannotRun, KeyUnusable  # noqa: PLC0415
    from ledger.proofs.merkle.strict_parsing import MerkleError  # noqa: PLC0415
    from ledger.proofs.signing.promises import PromisesBroken  # noqa: PLC0415

    self_explaining = (
        CannotRun, ClockWrong, ServerUnavailable, EditedMigration, KeyUnusable, MerkleError,
        PromisesBroken, TooSlow, Busy,
    )  # fmt: skip
    if isinstance(error, Damaged):
        return with_advice(both(_with_notes(error), english_of(message_of(error))))
    if isinstance(error, self_explaining):
        return message_of(error)
    if isinstance(error, DATABASE_AWAY):
        says = f"không làm việc được với cơ sở dữ liệu: {_with_notes(error)}"
        return both(says, f"The database failed: {_with_notes(error, prefer_english)}")
    if isinstance(error, OSError):
        says = f"hệ điều hành không cho: {_with_notes(error)}{_remedy(error)}"
        notes = map(prefer_english, getattr(error, "__notes__", ()))
        return both(says, ". ".join([f"The system refused: {error}", *notes]))
    return None


def _remedy(error: OSError) -> str:
    """Return advice on fixing the data directory's ownership, or "" if that does not apply."""
    with suppress(ValidationError):
        from ledger.settings import Settings  # noqa: PLC0415 — slow to load; `check` needs none

        return chown_advice(error, Settings().data)
    return ""


def _with_notes(error: BaseException, language: Callable[[str], str] = str) -> str:
    """Return an exception's message followed by its notes, which a writing command may add."""
    says = describe_os_error(error) if isinstance(error, OSError) else str(error).strip()
    return ". ".join([says, *map(language, getattr(error, "__notes__", ()))])
