"""The PostgreSQL that the tests run on: one server for the whole run, a database for each test."""

import contextlib
import hashlib
import os
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from uuid import uuid4

import psycopg
from psycopg.conninfo import conninfo_to_dict, make_conninfo
from psycopg.sql import SQL, Identifier

from ledger.journal.server.embedded import embedded
from ledger.journal.server.postmaster import Postmaster

ROOM_BYTES = 2_000_000_000
CLONE = Path(__file__).resolve().parent.parent
TEMPLATE = "thidua_template"
SETTINGS = {
    "max_connections": "300",
    "autovacuum": "off",
    # Thousands of databases are copied, and each is read by new sessions.
    "io_method": "sync",
    "min_dynamic_shared_memory": "32MB",
    "shared_buffers": "32MB",
    "log_checkpoints": "off",
}
_CATALOGUES = """
    select string_agg(oid::regclass::text, ', ') from pg_class
     where relnamespace = 'pg_catalog'::regnamespace and relkind = 'r' and not relisshared
"""
_OWNERS: dict[str, psycopg.Connection] = {}
"""This process's connection to the run's server, on which it makes and drops databases."""


def place() -> Path:
    """Return the directory for what tests keep: memory if it has room, else the temporary one."""
    memory = Path("/dev/shm")  # noqa: S108 - what is made in it is private
    roomy = memory.is_dir() and shutil.disk_usage(memory).free > ROOM_BYTES
    return memory if roomy and os.access(memory, os.W_OK) else Path(tempfile.gettempdir())


@contextlib.contextmanager
def server() -> Iterator[str]:
    """Yield the owner's connection string to the run's server, shared by all workers of the run.

    The first worker starts it and the last one stops it. A killed run's directory is cleared here.
    """
    directory = _directory_of_run()
    for left in directory.parent.glob(f"{directory.name.rpartition('-')[0]}-*"):
        if not Path("/proc", left.name.rpartition("-")[2]).exists():
            shutil.rmtree(left, ignore_errors=True)
    with (
        embedded(directory, fsync=False, settings=SETTINGS) as conninfo,
        psycopg.connect(conninfo, autocommit=True) as owner,
    ):
        _OWNERS.setdefault(conninfo, owner)  # a test may join the server a second time
        yield conninfo


def clear() -> None:
    """Remove the run's directory once the last worker has left the server."""
    if Postmaster.of(_directory_of_run() / "postgres") is None:
        shutil.rmtree(_directory_of_run(), ignore_errors=True)


def template(
    conninfo: str, build: Callable[[str], None], name: str = TEMPLATE, of: str = "template0"
) -> str:
    """Return the name of a template, built on a copy of another by whichever worker comes first.

    It gets its name when it is whole, so a failed build leaves nothing that looks like one.
    """
    is_there = "SELECT FROM pg_database WHERE datname = %s"
    if conninfo in _OWNERS and _OWNERS[conninfo].execute(is_there, [name]).rowcount:
        return name
    with psycopg.connect(conninfo, autocommit=True) as owner:
        owner.execute("SELECT pg_advisory_lock(hashtext(%s))", [name])
        if owner.execute(is_there, [name]).rowcount == 0:
            draft = Identifier(f"{name}_draft")
            owner.execute(SQL("DROP DATABASE IF EXISTS {} WITH (FORCE)").format(draft))
            owner.execute(
                SQL("CREATE DATABASE {} TEMPLATE {} ENCODING 'UTF8'").format(draft, Identifier(of))
            )
            build(address := make_conninfo(conninfo, dbname=f"{name}_draft"))
            if of == "template0":
                _shrink(address)
            owner.execute(SQL("ALTER DATABASE {} RENAME TO {}").format(draft, Identifier(name)))
    return name


def _shrink(address: str) -> None:
    """Make a template quicker to copy: most of it is PostgreSQL's own catalogue."""
    with psycopg.connect(address, autocommit=True) as owner:
        owner.execute("delete from pg_description where objoid < 16384")  # of what is built in
        owner.execute(f"vacuum full {owner.execute(_CATALOGUES).fetchone()[0]}")
    psycopg.connect(address).close()  # a first session writes the cache that later ones read


def untouched(conninfo: str, database: str) -> bool:
    """Tell whether no row of a database was written since it was copied, catalogues included.

    A connection reports what it wrote when it ends, so the answer is no while one stays open.
    """
    name = conninfo_to_dict(database)["dbname"]
    with psycopg.connect(conninfo, autocommit=True) as owner:
        for _ in range(20):
            if not owner.execute(
                "SELECT FROM pg_stat_activity WHERE datname = %s", [name]
            ).rowcount:
                counted = "SELECT tup_inserted + tup_updated + tup_deleted FROM pg_stat_database"
                return owner.execute(f"{counted} WHERE datname = %s", [name]).fetchone() == (0,)
            time.sleep(0.002)
    return False


@contextlib.contextmanager
def database(conninfo: str, of: str = "template0") -> Iterator[str]:
    """Yield the connection string to a new database, a copy of the template; dropped at the end."""
    name = f"test_{uuid4().hex}"
    copied = SQL("CREATE DATABASE {} TEMPLATE {} STRATEGY file_copy")
    dropped = SQL("DROP DATABASE {} WITH (FORCE)")
    with contextlib.ExitStack() as stack:
        owner = _OWNERS.get(conninfo) or stack.enter_context(
            psycopg.connect(conninfo, autocommit=True)
        )
        owner.execute(copied.format(Identifier(name), Identifier(of)))
        try:
            yield make_conninfo(conninfo, dbname=name)
        finally:
            owner.execute(dropped.format(Identifier(name)))


def _directory_of_run() -> Path:
    """Return the directory of this run; a worker's is its controller's, who outlives it."""
    run = os.getppid() if "PYTEST_XDIST_WORKER" in os.environ else os.getpid()
    mark = hashlib.sha256(os.fsencode(CLONE)).hexdigest()[:8]
    return place() / f"thidua-tests-{os.geteuid()}-{mark}-{run}"
