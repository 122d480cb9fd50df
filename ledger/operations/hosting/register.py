"""The register of ledgers (danh sách sổ): a directory with one data directory for each ledger.

One service can host the ledgers of many offices, each under its own host name. A ledger's
"listing" is its file `ledger.toml`, which gives its host name, database and own settings.
The register is read from disk on demand, so all processes and machines see a change without
a restart.
"""

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ledger.journal.server.postgres import database
from ledger.log.alarm import CannotRun
from ledger.operations.hosting.ledger_settings import refuse_per_ledger_settings, settings_for
from ledger.operations.hosting.listing import LISTING, NAME, REMOVED, Listing, read_listing
from ledger.settings import Settings

EMBEDDED = ".server"
"""The directory in the register for the embedded PostgreSQL, if there is no DATABASE_URL."""
LOCK = ".lock"
"""The file that commands lock to change the register. It stays when the last ledger is removed."""


class Register:
    """The ledgers of one service. Threads may share it; it holds no connection."""

    def __init__(self, service: Settings, server: str) -> None:
        """Take the service's settings, and the database server's URL with the owner's login.

        Raises CannotRun if THIDUA_LEDGERS is missing, or a per-ledger setting is set globally.
        """
        self.directory = directory_of(service)
        self.service = service
        self.server = server
        self._listing_cache: dict[str, tuple[tuple[int, int], Listing]] = {}
        """Parsed listings by ledger name, each with its file's inode and modification time."""
        self._hosts: dict[str, str] = {}
        """Maps host names to ledger names, as of the last scan by `name_for_host`."""
        self._had_ledgers = False

    def names(self) -> list[str]:
        """Return the names of all ledgers in order, including those whose listing is damaged.

        Raises OSError if the directory cannot be read, or has vanished since an earlier call.
        """
        if names := names_in(self.directory):
            self._had_ledgers = True
        elif self._had_ledgers and not (self.directory / LOCK).exists():
            raise OSError(f"thư mục các sổ, {self.directory}, không còn: hãy gắn lại đĩa chứa nó")
        return names

    def directory_of(self, name: str) -> Path:
        """Return a ledger's data directory. Raises CannotRun if there is no such ledger."""
        if not NAME.fullmatch(name) or not _is_listed(self.directory / name):
            raise CannotRun(
                f"không có sổ «{name}» trong {self.directory}; xem «thidua ledgers list»"
            )
        return self.directory / name

    def listing(self, name: str) -> Listing:
        """Return a ledger's parsed `ledger.toml`. Raises CannotRun if it is missing or damaged."""
        data = self.directory_of(name)
        try:
            status = (data / LISTING).stat()
        except OSError:
            return read_listing(data)  # raises CannotRun with the reason
        version = status.st_ino, status.st_mtime_ns
        entry = self._listing_cache.get(name)
        if entry is None or entry[0] != version:
            entry = self._listing_cache[name] = version, read_listing(data)
        return entry[1]

    def listings(self) -> list[Listing]:
        """Return the listings that can be read, in the order of their names."""
        readable = []
        for name in self.names():
            with suppress(CannotRun):
                readable.append(self.listing(name))
        return readable

    def name_for_host(self, host: str) -> str | None:
        """Return the name of the ledger for a `Host` header, or None unless exactly one has it.

        A cached host costs a check of one listing. Any other host causes a scan of all listings.
        """
        if name := self.cached_name_for_host(host):
            return name
        claims: dict[str, list[str]] = {}
        for listing in self.listings():
            claims.setdefault(listing.host, []).append(listing.name)
        self._hosts = {hostname: names[0] for hostname, names in claims.items() if len(names) == 1}
        return self._hosts.get(_bare_host(host))

    def cached_name_for_host(self, host: str) -> str | None:
        """Return the cached ledger name for a host if its listing still agrees, or None."""
        with suppress(KeyError, CannotRun):
            if (listing := self.listing(self._hosts[_bare_host(host)])).host == _bare_host(host):
                return listing.name
        return None

    def settings_of(self, name: str) -> Settings:
        """Return a ledger's settings as if it ran alone. Raises CannotRun if they are invalid."""
        return settings_for(self.service, self.server, self.listing(name), self.directory / name)


@contextmanager
def open_register(service: Settings) -> Iterator[Register]:
    """Yield the register that the settings name; without DATABASE_URL, start its own server.

    Raises CannotRun as `Register` does, and ServerUnavailable if the server does not answer.
    """
    server_directory = directory_of(service) / EMBEDDED
    with database(service.database_url, server_directory, programs=service.pg_bin) as server:
        yield Register(service, server)


def directory_of(service: Settings) -> Path:
    """Return the register's directory. Raises CannotRun as `Register` does."""
    if service.ledgers is None:
        raise CannotRun("thiếu THIDUA_LEDGERS, thư mục chứa các sổ (xem docs/operator/province.md)")
    refuse_per_ledger_settings(service)
    return service.ledgers


def names_in(directory: Path) -> list[str]:
    """Return the names of the ledgers in a register's directory; none if it does not exist."""
    try:
        return sorted(
            path.name
            for path in directory.iterdir()
            if NAME.fullmatch(path.name) and _is_listed(path)
        )
    except FileNotFoundError:
        return []


def _bare_host(host: str) -> str:
    """Return a `Host` header in lower case, without its port or a trailing dot."""
    return host.partition(":")[0].lower().removesuffix(".")


def _is_listed(data: Path) -> bool:
    """Return whether a directory holds a ledger, even a damaged one.

    A directory without a readable listing counts too, unless it is marked as removed.
    """
    if os.path.lexists(data / LISTING):
        return True
    return data.is_dir() and not os.path.lexists(data / REMOVED)
