"""The password of the service's database role, in a file that only the owner of the data can read.

The file `service.pgpass` has libpq's format, so `psql` can use it too. Earlier releases had one
role `thidua_app` for all databases and stored its bare password in `service-password`; that file is
still read.
"""

import contextlib
import os
import re
import secrets
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ledger.kernel.durable import sync_directory

_FILE = "service.pgpass"
_LEGACY_FILE = "service-password"
_LEGACY_ROLE = "thidua_app"
_LINE = re.compile(r"\*:\*:\*:((?:[^:\\\n]|\\.)+):((?:[^:\\\n]|\\.)+)\n")


class Login(NamedTuple):
    """A role and its password."""

    role: str
    password: str


def password_file(data: Path) -> Path:
    """Return the path of the file in a data directory that holds the service's login."""
    return data / _FILE


def stored_login(data: Path) -> Login | None:
    """Return the login stored in a data directory; None if there is none."""
    if login := _read(password_file(data)):
        return login
    with contextlib.suppress(FileNotFoundError):
        return Login(_LEGACY_ROLE, (data / _LEGACY_FILE).read_text("utf-8"))
    return None


def store_login(data: Path, login: Login) -> None:
    """Store a login in a data directory, and replace the earlier one."""
    data.mkdir(parents=True, exist_ok=True)
    line = ":".join(["*:*:*", *(re.sub(r"([:\\])", r"\\\1", field) for field in login)])
    handle, draft = tempfile.mkstemp(prefix=f"{_FILE}.", dir=data)  # readable by its owner only
    with os.fdopen(handle, "w", encoding="utf-8") as file:
        file.write(f"{line}\n")
        file.flush()
        os.fsync(file.fileno())
        if os.geteuid() == 0:  # run by root, but the service may run as the directory's owner
            os.fchown(file.fileno(), data.stat().st_uid, data.stat().st_gid)
    Path(draft).replace(password_file(data))
    sync_directory(data)


def new_password() -> str:
    """Return a random password."""
    return secrets.token_urlsafe(32)


def changed_password(address: Mapping[str, Any]) -> str | None:
    """Return the new password if the `passfile` of a connection now has another one, else None.

    `address` holds libpq's connection parameters. Only those that this program built have both
    `passfile` and `password`; the latter is the password from when it started.
    """
    if "passfile" not in address or "password" not in address:
        return None
    login = _read(Path(address["passfile"]))
    if login is None or login.role != address.get("user") or login.password == address["password"]:
        return None
    return login.password


def _read(file: Path) -> Login | None:
    """Return the login in a file; None if there is no such file, or no login in it."""
    try:
        line = file.read_text("utf-8")
    except OSError, UnicodeDecodeError:
        return None
    fields = _LINE.fullmatch(line)
    return Login(*(re.sub(r"\\(.)", r"\1", field) for field in fields.groups())) if fields else None
