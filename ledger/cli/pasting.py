"""Build shell commands for the user to paste; each names this program and this ledger."""

import os
import shlex
import shutil
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

from ledger.cli.language import split_options

LEDGER_LOCATION_SETTINGS = (
    "data", "ledgers", "shared", "database_url", "app_url", "pg_bin", "keys", "app_key", "log_key",
    "witness_key", "origin",
)  # fmt: skip
"""The settings that say where a ledger and its keys are."""
_environment: dict[str, str] = {}
_options: list[str] = []


def remember_ledger_choice(options: Iterable[str]) -> None:
    """Remember how the ledger was chosen, before these options change the environment."""
    _options[:] = options
    _environment.clear()
    _environment.update((name.upper(), value) for name, value in os.environ.items() if value)


def _variables() -> Iterator[tuple[str, str]]:
    """Yield the environment variables that chose the ledger, as a shell takes them."""
    from ledger.settings import Settings  # noqa: PLC0415 — slow to load; `check` needs none

    for field in (Settings.model_fields[name] for name in LEDGER_LOCATION_SETTINGS):
        if (name := str(field.validation_alias)) in _environment:
            # The shell fills in what may hold a secret, and stops if it cannot.
            yield name, shlex.quote(_environment[name]) if field.repr else f'"${{{name}:?}}"'


def program_name() -> str:
    """Return what starts this program in a shell."""
    executable = Path(sys.argv[0])
    on_path = shutil.which("thidua")
    is_found = on_path and Path(on_path).resolve() == executable.resolve()
    return "thidua" if executable.name != "thidua" or is_found else shlex.quote(sys.argv[0])


def pasteable_command(*words: str, data: Path | None = None, ledger: str | None = None) -> str:
    """Return a shell command that runs `words` on the current ledger.

    To target another, give its `data` directory, or its name as `ledger` in a service of many.
    """
    variables = dict(_variables())
    options = _options
    if data:
        variables["THIDUA_DATA"] = shlex.quote(str(data))
        options = []
    if ledger:
        options = ["--ledger", ledger]
    settings = (f"{name}={value}" for name, value in variables.items())
    return " ".join([*settings, program_name(), shlex.join([*options, *words])])


def rerun_command(*words: str) -> str:
    """Return the running command with further arguments."""
    _, arguments = split_options(sys.argv[1:])
    return pasteable_command(*arguments, *words)
