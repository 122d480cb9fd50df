"""Numbered SQL migrations, and the function that runs them.

Each file runs once, in order, in its own transaction and under an advisory lock, so two starts at
the same time are safe. If a file was edited after it ran, migrating is refused: the package must
hold the files that built the database. The rights that a file grants to `thidua_app` are granted,
each time, to the roles that the service uses for this database.
"""

import re
from collections.abc import Iterator, Sequence
from hashlib import sha256
from importlib.resources import files
from typing import Any, NamedTuple

from psycopg import Connection

from ledger.journal.server.connecting import connect
from ledger.journal.server.roles import APP_ROLE, grant, make_role, serving, without_rights

__all__ = ["APP_ROLE", "EditedMigration", "Migration", "migrate", "shipped_migrations"]

_LOCK = 7_271_900_001
_NAME = re.compile(r"(\d{4})_[a-z_]+\.sql")


class EditedMigration(Exception):
    """A migration that ran before has been edited or is missing from the package."""


class Migration(NamedTuple):
    """A numbered file and its text."""

    number: int
    name: str
    text: str

    @property
    def digest(self) -> str:
        """Return the SHA-256 of the text."""
        return sha256(self.text.encode()).hexdigest()


def shipped_migrations() -> list[Migration]:
    """Return the migrations in the package, in order, numbered 1, 2, 3, … without a gap."""
    migrations = sorted(_files())
    if [m.number for m in migrations] != list(range(1, len(migrations) + 1)):
        raise RuntimeError(
            f"migrations are not numbered without a gap: {[m.name for m in migrations]}"
        )
    return migrations


def _files() -> Iterator[Migration]:
    for file in files("ledger.journal").joinpath("schema").iterdir():
        if match := _NAME.fullmatch(file.name):
            yield Migration(int(match[1]), file.name, file.read_text("utf-8"))


def needs_migration(connection: Connection[Any]) -> bool:
    """Return whether the migrations run on a database differ from those in the package."""
    if connection.execute("select where to_regclass('public.migrations') is null").rowcount:
        return True
    ran = connection.execute("select number, sha256 from public.migrations").fetchall()
    return {*ran} != {(m.number, m.digest) for m in shipped_migrations()}


def migrate(
    owner: str,
    migrations: Sequence[Migration] | None = None,
    *,
    role: str | None = APP_ROLE,
    password: str | None = None,
) -> list[str]:
    """Migrate a database to the current version, over the owner's connection.

    Return the names of the files that ran now. `role` is the service's role, None if there is none
    yet; if the server does not have it, it is created with `password`. It and all earlier roles of
    the service get their rights.

    Raises EditedMigration if a file that ran before has changed or is not known here, and
    RoleMissing if the role must be created and the owner may not do that.
    """
    ran: list[str] = []
    with connect(owner, autocommit=True) as connection:
        connection.execute("select pg_advisory_lock(%s)", (_LOCK,))
        if role is not None:
            make_role(connection, role, password)
        connection.execute(
            "create table if not exists public.migrations (number int primary key,"
            " name text not null, sha256 text not null,"
            " applied_at timestamptz not null default clock_timestamp())"
        )
        rows = connection.execute("select number, name, sha256 from public.migrations order by 1")
        history = {number: (name, digest) for number, name, digest in rows}
        required_files = list(migrations) if migrations is not None else shipped_migrations()
        if unknown := [history[n][0] for n in history.keys() - {m.number for m in required_files}]:
            raise EditedMigration(
                f"cơ sở dữ liệu đã chạy {', '.join(unknown)} mà chương trình này không có; "
                "hãy dùng phiên bản mới hơn"
            )
        for migration in required_files:
            if migration.number in history:
                if history[migration.number][1] != migration.digest:
                    raise EditedMigration(
                        f"{migration.name} đã bị sửa sau khi chạy; hãy thêm tệp mới thay vì sửa"
                    )
                continue
            with connection.transaction():
                connection.execute(without_rights(migration.text).encode())
                connection.execute(
                    "insert into public.migrations (number, name, sha256) values (%s, %s, %s)",
                    (migration.number, migration.name, migration.digest),
                )
            ran.append(migration.name)
        with connection.transaction():
            roles = {*serving(connection), *([] if role is None else [role])}
            grant(connection, [m.text for m in required_files], sorted(roles))
    return ran
