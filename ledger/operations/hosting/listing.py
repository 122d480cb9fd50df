"""Read and write a listing, the file `ledger.toml` in a hosted ledger's data directory.

One operator can host many ledgers; the register is the list of them. A listing puts its ledger in
the register, and gives the ledger's host name, database and own settings.
"""

import json
import re
import tomllib
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from ledger.kernel import durable
from ledger.kernel.system_errors import os_error_reason
from ledger.log.alarm import CannotRun

LISTING = "ledger.toml"
REMOVED = "removed.toml"
"""The listing of a ledger that was taken out of the register."""
NAME = re.compile(r"[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?")
"""A ledger's name: it is a directory, the first part of a host name, and part of a database's."""
_LABEL = r"[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?"
HOST = re.compile(rf"(?=.{{,200}}$)(?:{_LABEL}\.)+(?![0-9]+$){_LABEL}")


@dataclass(frozen=True, slots=True)
class Listing:
    """One hosted ledger. `own_settings` is keyed by the names of the settings' variables."""

    name: str
    host: str
    database: str
    own_settings: Mapping[str, str] = field(default_factory=dict, repr=False)


def read_listing(directory: Path) -> Listing:
    """Return the listing in a ledger's directory. CannotRun says what is wrong with the file."""
    file = directory / LISTING
    try:
        content = tomllib.loads(file.read_text("utf-8"))
    except OSError as error:
        raise CannotRun(f"không đọc được {file}: {os_error_reason(error)}") from None
    except ValueError as error:
        raise CannotRun(f"{file} không đúng dạng TOML ({error})") from None
    name, host, database = (content.pop(key, None) for key in ("name", "host", "database"))
    own_settings = content.pop("settings", {})
    faults = [f"không có mục «{key}»; chỉ có name, host, database, [settings]" for key in content]
    if name != directory.name:
        faults.append(f"name phải trùng tên thư mục, «{directory.name}»")
    if not isinstance(host, str) or not HOST.fullmatch(host):
        faults.append("host phải là một tên miền viết thường")
    if not isinstance(database, str) or not database:
        faults.append("database phải là tên cơ sở dữ liệu")
    if not isinstance(own_settings, dict) or not all(
        isinstance(value, str) for value in own_settings.values()
    ):
        faults.append("mỗi giá trị trong [settings] phải nằm trong dấu ngoặc kép")
    if faults:
        raise CannotRun(f"{file}: {'; '.join(faults)}")
    return Listing(name, host, database, own_settings)


def write_listing(directory: Path, listing: Listing) -> None:
    """Write a listing; only its owner may read it, since settings can be secrets."""
    top = {"name": listing.name, "host": listing.host, "database": listing.database}
    text = f"{_toml_lines(top)}\n[settings]\n{_toml_lines(listing.own_settings)}"
    durable.replace(directory / LISTING, text.encode(), mode=0o600)


def _toml_lines(values: Mapping[str, str]) -> str:
    return "".join(f"{key} = {json.dumps(v, ensure_ascii=False)}\n" for key, v in values.items())
