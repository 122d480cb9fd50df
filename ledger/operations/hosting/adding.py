"""Add a ledger to the register (the directory of hosted ledgers), atomically.

The ledger is built in a draft directory, and enters the register by one rename. Its listing
(`ledger.toml`) names the database before that is created, so the next command can remove
whatever a killed command has left.
"""

import fcntl
import secrets
import shutil
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from datetime import datetime
from pathlib import Path

import psycopg
from psycopg.sql import SQL, Identifier

from ledger.journal.server.connecting import connect
from ledger.journal.server.passwords import Login, new_password, store_login, stored_login
from ledger.journal.server.roles import make_role, role_exists, role_of
from ledger.kernel import durable
from ledger.kernel.values import VIETNAM
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import addresses, keyring
from ledger.operations.hosting.ledger_settings import host_of, settings_for
from ledger.operations.hosting.listing import (
    HOST,
    LISTING,
    NAME,
    Listing,
    read_listing,
    write_listing,
)
from ledger.operations.hosting.register import LOCK, Register
from ledger.settings import FIRST_START, Settings

_DRAFTS = ".drafts"
_REMOVED_DIRECTORY = ".removed"
"""Where the directory of a removed ledger goes when another ledger gets its name."""


def begin_empty(settings: Settings) -> None:
    """Make the tables and keys of a ledger that waits for its first administrator."""
    host = settings.address.partition("://")[2].partition(":")[0]
    # A name is never used for a second log, even if the host name is given to a new ledger.
    origin = settings.origin or f"{host}/{secrets.token_hex(4)}"
    with addresses(settings):
        keyring(settings.model_copy(update={"origin": origin})).make()
    (settings.data / FIRST_START).touch(0o600)


def add_ledger(
    register: Register,
    name: str,
    *,
    host: str | None = None,
    own_settings: Mapping[str, str] | None = None,
    fill: Callable[[Settings], object] = begin_empty,
    template: str = "template0",
) -> Settings:
    """Make a ledger with its own database, role and keys; return its settings.

    `host`: by default NAME below the service's host name. `own_settings`: its own settings, by
    variable. `fill` gets the new directory and database, a copy of `template`. Raises CannotRun,
    listing all faults, if the name or host is invalid or taken.
    """
    host = f"{name}.{host_of(register.service)}" if host is None else host.lower()
    database = f"so_{name.replace('-', '_')}_{secrets.token_hex(3)}"
    listing = Listing(name, host, database, own_settings or {})
    draft = register.directory / _DRAFTS / name
    with lock_register(register):
        _refuse_faults(register, listing)
        settings = settings_for(register.service, register.server, listing, draft)
        _clear_drafts(register)
        try:
            draft.mkdir(parents=True, mode=0o700)
            write_listing(draft, listing)
            make_database(register.server, database, draft, template)
            fill(settings)
            _set_aside(register.directory / name)
            durable.move(draft, register.directory / name)
        except BaseException:
            with suppress(psycopg.Error, OSError):  # then the next command does it
                _clear_drafts(register)
            raise
    return register.settings_of(name)


@contextmanager
def lock_register(register: Register) -> Iterator[None]:
    """Wait until no other command changes the register, on any host."""
    durable.make_directory(register.directory)
    with (register.directory / LOCK).open("ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def name_faults(name: str, host: str | None) -> list[str]:
    """Return what is wrong with the form of a ledger's name and host name."""
    faults = []
    if not NAME.fullmatch(name):
        faults.append(
            f"tên sổ «{name}» không dùng được: cần chữ thường không dấu, số và dấu gạch ngang ở "
            "giữa, tối đa 40 ký tự, như phuong-ha-dong"
        )
    if host is not None and not HOST.fullmatch(host.lower()):
        faults.append(
            f"tên miền «{host}» không dùng được: cần dạng ha-dong.thidua.example.vn, không dấu, "
            "không có https://, cổng hay đường dẫn"
        )
    return faults


def _refuse_faults(register: Register, new: Listing) -> None:
    faults = name_faults(new.name, None) or name_faults(new.name, new.host)
    if new.name in register.names():
        faults.append(f"đã có sổ «{new.name}»")
    if new.host == host_of(register.service):
        faults.append(f"{new.host} là tên miền của chính dịch vụ (THIDUA_PUBLIC_URL)")
    faults += [
        f"{new.host} đã là tên miền của sổ «{other.name}»"
        for other in register.listings()
        if other.host == new.host and other.name != new.name
    ]
    if faults:
        raise CannotRun("\n".join(faults))


def make_database(server: str, database: str, data: Path, template: str = "template0") -> None:
    """Create a database that only its owner and its own new role may ever connect to."""
    login = stored_login(data) or Login(role_of(database), new_password())
    names = Identifier(database), Identifier(login.role), Identifier(template)
    with connect(server, autocommit=True) as connection:
        may_create = connection.execute(
            "select from pg_roles where rolname = current_user"
            " and (rolsuper or rolcreatedb and rolcreaterole)"
        ).rowcount
        if not may_create:
            raise CannotRun(
                "vai trò trong DATABASE_URL phải được lập cơ sở dữ liệu và vai trò; người quản trị "
                f"PostgreSQL hãy chạy: ALTER ROLE {connection.info.user} CREATEDB CREATEROLE"
            )
        store_login(data, login)
        make_role(connection, login.role, login.password)
        for statement in (
            "create database {0} template {2} encoding 'UTF8' allow_connections false",
            "revoke all on database {0} from public",
            "grant connect, temporary on database {0} to {1}",
            "alter database {0} allow_connections true",
        ):
            connection.execute(SQL(statement).format(*names))


def _set_aside(former: Path) -> None:
    if former.exists():
        durable.make_directory(former.parent / _REMOVED_DIRECTORY)
        now = datetime.now(VIETNAM)
        durable.move(
            former, former.parent / _REMOVED_DIRECTORY / f"{former.name}-{now:%Y%m%d-%H%M%S-%f}"
        )


def _clear_drafts(register: Register) -> None:
    """Remove the directories, databases and roles of ledgers that never entered the register."""
    listed_databases = {listing.database for listing in register.listings()}
    for draft in (register.directory / _DRAFTS).glob("*"):
        if (draft / LISTING).exists():
            database = read_listing(draft).database
            if database not in listed_databases:
                drop_database(register.server, database)
        shutil.rmtree(draft)


def has_database(server: str, database: str) -> bool:
    """Say whether a server has a database."""
    with connect(server) as connection:
        rows = connection.execute("select from pg_database where datname = %s", (database,))
        return rows.rowcount > 0


def drop_database(server: str, database: str) -> None:
    """Drop a ledger's database and its role, as far as they exist."""
    role = role_of(database)
    with connect(server, autocommit=True) as connection:
        statement = SQL("drop database if exists {} with (force)").format(Identifier(database))
        connection.execute(statement)
        if role_exists(connection, role):  # `if exists` needs the right to drop roles even for none
            connection.execute(SQL("drop role {}").format(Identifier(role)))
