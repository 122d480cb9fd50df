"""Run a command-line job on each ledger of a service that hosts many.

The "register" is the list of those ledgers, each with its own directory and database.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Annotated

import typer

from ledger.cli.console import complain, say
from ledger.log.alarm import CannotRun
from ledger.operations.health import DirectoryTimeout, with_directory_timeout
from ledger.operations.hosting.adding import name_faults
from ledger.operations.hosting.outcomes import Work, note_outcome
from ledger.operations.hosting.register import (
    EMBEDDED,
    Register,
    directory_of,
    names_in,
    open_register,
)
from ledger.operations.troubles import error_for_operator
from ledger.settings import Settings

Names = Annotated[list[str] | None, typer.Argument(metavar="TÊN", help="Bỏ trống: mọi sổ.")]


@contextmanager
def existing_register() -> Iterator[Register]:
    """Yield the register. Raises CannotRun if it is empty, as with a wrong or unmounted path."""
    service = Settings()
    directory = directory_of(service)
    if not with_directory_timeout(directory, Register(service, "").names):
        raise CannotRun(f"chưa có sổ nào trong {directory}: lập sổ bằng «thidua ledgers add TÊN»")
    if service.database_url is None and not (directory / EMBEDDED).exists():
        raise CannotRun(f"thiếu DATABASE_URL, địa chỉ máy chủ PostgreSQL của các sổ ở {directory}")
    with open_register(service) as register:
        yield register


@contextmanager
def register_for(name: str, host: str | None) -> Iterator[Register]:
    """Yield the register, which may still be empty, after validating a ledger's name and host."""
    if faults := name_faults(name, host):
        raise CannotRun("\n".join(faults))
    service = Settings()
    with (
        existing_register() if Register(service, "").names() else open_register(service) as register
    ):
        yield register


@contextmanager
def noting_failure(work: Work, names: list[str] | None) -> Iterator[None]:
    """Store an error that stops the whole job as each chosen ledger's outcome; re-raise.

    The job usually runs under cron, where nobody reads its output.
    """
    service = Settings()
    directory = directory_of(service)
    try:
        yield
    except typer.Exit, BrokenPipeError, DirectoryTimeout:
        raise
    except Exception as error:
        all_names = names_in(directory)
        says = service.without_secrets(error_for_operator(error))
        if {*(names or ())} <= {*all_names}:  # a mistyped name is no failure of the others
            for name in names or all_names:
                note_outcome(directory / name, work, says, good=False)
        raise


def chosen_names(register: Register, names: list[str] | None) -> list[str]:
    """Return the given ledger names, or all. Raises CannotRun if one is not in the register."""
    all_names = register.names()
    if unknown_names := [name for name in names or [] if name not in all_names]:
        raise CannotRun(f"không có sổ {', '.join(unknown_names)}; xem «thidua ledgers list»")
    return list(dict.fromkeys(names or all_names))


def run_for_each_ledger(
    register: Register,
    names: list[str],
    job: Callable[[Settings], tuple[bool, str]],
    work: Work | None = None,
) -> None:
    """Run `job` on each ledger, continuing after failures; exit with 1 if any failed.

    `job` returns (success, message). If `work` is given, an exception is stored as its outcome.
    """
    failures = []
    for number, name in enumerate(names, 1):
        settings = register.service
        try:
            settings = register.settings_of(name)
            good, says = job(settings)
        except Exception as error:  # noqa: BLE001 — one damaged ledger must not stop the others
            good, says = False, settings.without_secrets(error_for_operator(error))
            if work:
                note_outcome(register.directory / name, work, says, good=False)
        say(f"[{number}/{len(names)}] {name}: {'' if good else 'LỖI: '}{says}")
        if not good:
            failures.append(name)
    report_failures(names, failures)


def report_failures(names: list[str], failures: list[str]) -> None:
    """Say which ledgers failed, and exit with 1 if any did."""
    if failures:
        complain(f"{len(failures)} trong {len(names)} sổ có lỗi: {', '.join(failures)}")
        raise typer.Exit(1)
    say(f"{len(names)} sổ, không sổ nào có lỗi")
