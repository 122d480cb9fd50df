"""Ground: the one server of a run, on a disk with fsync on, and the ledgers in it."""

import contextlib
import gc
import os
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from secrets import token_hex

import psycopg
from psycopg.conninfo import conninfo_to_dict, make_conninfo
from psycopg.sql import SQL, Identifier

from api.main import COLLECTING
from bench import read_check
from bench.signing import KEYS
from ledger.journal.entries import SignedEntries
from ledger.journal.journal import Journal
from ledger.journal.migrations import APP_ROLE, migrate
from ledger.journal.recorder import LedgerDatastore, LedgerRecorder
from ledger.journal.server.embedded import embedded
from ledger.projections import tables
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.writing import ReadModelsInStep
from ledger.proofs.signing.promises import Promises
from ledger.settings import Settings

_IN_MEMORY = {"tmpfs", "ramfs"}
_SETTINGS = {
    # It would change plans and read buffers at moments of its own; `history.settle` does its work.
    "autovacuum": "off",
}


class NotDurable(Exception):  # noqa: N818 — it says what is so
    """What is written is not durable here: memory, or fsync off; no figure would mean anything."""


@dataclass(frozen=True)
class Ground:
    """The run's server: where its files are, how the owner and the service reach the ledger."""

    directory: Path
    owner: str

    @property
    def service(self) -> str:
        """Return the connection string of the role the service has."""
        return make_conninfo(self.owner, user=APP_ROLE)


@contextlib.contextmanager
def ground() -> Iterator[Ground]:
    """Yield a fresh server with an empty ledger; its files are removed in the end."""
    with run_directory() as directory, embedded(directory, settings=_SETTINGS) as owner:
        if (kind := _filesystem(directory)) in _IN_MEMORY:
            says = f"{directory} is in memory ({kind}); put THIDUA_DATA on a disk"
            raise NotDurable(says)
        with psycopg.connect(owner, autocommit=True) as connection:
            if connection.execute("show fsync").fetchone() != ("on",):
                raise NotDurable("fsync is off, so no figure would mean anything")
        yield _ready(Ground(directory, owner))


@contextlib.contextmanager
def run_directory() -> Iterator[Path]:
    """Yield the place for a run's files, which are removed in the end, as are a killed run's.

    It lies in the ledger's own data directory, so what is measured is the disk it runs on.
    """
    home = Settings().data / "bench"
    for left in home.glob("run-*"):
        if not Path("/proc", left.name.rpartition("-")[2]).exists():
            shutil.rmtree(left, ignore_errors=True)
    directory = home / f"run-{os.getpid()}"
    try:
        yield directory
    finally:
        shutil.rmtree(directory, ignore_errors=True)


@contextlib.contextmanager
def another(on: Ground, name: str = "ledger", *, like: str = "") -> Iterator[Ground]:
    """Yield a ledger on the same server, which is dropped in the end.

    It is empty, or a copy of the one at the address `like`, to which nobody may be connected.
    """
    name = f"{name}_{token_hex(6)}"
    template = str(conninfo_to_dict(like or on.owner)["dbname"])
    directory = on.directory / name
    directory.mkdir()
    if like:  # the copy is only compared with this log, and never adds to it
        (directory / "log").symlink_to(on.directory / template / "log")
    with psycopg.connect(on.owner, dbname="postgres", autocommit=True) as server:
        server.execute(
            SQL("create database {} template {}").format(Identifier(name), Identifier(template))
        )
        try:
            yield Ground(directory, make_conninfo(on.owner, dbname=name))
        finally:
            server.execute(SQL("drop database {} with (force)").format(Identifier(name)))
            shutil.rmtree(directory)


def _ready(on: Ground) -> Ground:
    """Make the tables of a ledger."""
    migrate(on.owner)
    with psycopg.connect(on.owner, autocommit=True) as connection:
        tables.ensure(connection, PROJECTIONS)
    return on


@contextlib.contextmanager
def journal(of: Ground) -> Iterator[Journal]:
    """Yield the journal as the service has it: every read model in step, entries promised.

    Unused objects are collected as rarely as there, whoever else works meanwhile.
    """
    promised = SignedEntries(KEYS.app, Promises(of.directory / "promises"))
    step = ReadModelsInStep(PROJECTIONS)
    recorder = LedgerRecorder(
        LedgerDatastore(of.service), step, promised, checked=read_check.against_log(of.directory)
    )
    with collecting_rarely(), contextlib.closing(recorder):
        yield Journal(recorder)


@contextlib.contextmanager
def collecting_rarely() -> Iterator[None]:
    """Collect unused objects as rarely as the service does."""
    usual = gc.get_threshold()
    gc.set_threshold(*COLLECTING)
    try:
        yield
    finally:
        gc.set_threshold(*usual)


def _filesystem(directory: Path) -> str:
    """Return the kind of file system a directory lies on."""
    found, kind = "", ""
    for line in Path("/proc/self/mounts").read_text().splitlines():
        _, mounted, fstype, *_ = line.split()
        inside = directory.is_relative_to(mounted.replace("\\040", " "))
        if inside and len(mounted) >= len(found):
            found, kind = mounted, fstype
    return kind
