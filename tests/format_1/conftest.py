"""A ledger as release 0.1.0 left it: format 1, which every later release opens whole.

Its invented season was told by that release, which then also recorded a name, a file, an erasure,
an evidence bundle, a paper whose file was never kept (event 1516), and, after its application's key
was changed by hand as its guide said, two events more (1518, 1519). `ledger.sql.xz` is its database
but for the server's role `thidua_app`, `data.tar.xz` its keys, promises and log. Neither is ever
made anew.
"""

import lzma
import os
import sys
from dataclasses import dataclass
from pathlib import Path

import psycopg
import pytest

from ledger import cli
from ledger.operations.backup.files import unpack
from ledger.operations.bootstrap import prepare
from ledger.settings import Settings
from tests import server

HERE = Path(__file__).parent


@dataclass(frozen=True)
class Stored:
    """The owner's address of the database, and the data directory."""

    owner: str
    data: Path


@pytest.fixture
def stored(postgres, template, tmp_path):
    """A copy of the ledger of format 1, not opened by this release yet; `template` made its role."""
    with server.database(postgres, server.template(postgres, _load, "format_1")) as owner:
        yield _with_data(owner, tmp_path / "data")


@pytest.fixture
def upgraded(postgres, template, tmp_path):
    """A copy of it after this release has opened it."""

    def upgrade(owner):
        data = _with_data(owner, tmp_path / "first").data
        prepare(owner, Settings(_env_file=None, database_url=owner, data=data))

    old = server.template(postgres, _load, "format_1")
    new = server.template(postgres, upgrade, "format_1_opened", old)
    with server.database(postgres, new) as owner:
        yield _with_data(owner, tmp_path / "data")


def _with_data(owner: str, data: Path) -> Stored:
    unpack([lzma.decompress((HERE / "data.tar.xz").read_bytes())], data)
    return Stored(owner, data)


def _load(owner: str) -> None:
    with psycopg.connect(owner) as connection:
        connection.execute(lzma.decompress((HERE / "ledger.sql.xz").read_bytes()))


@pytest.fixture
def thidua(stored, monkeypatch, capsys):
    """Run a command on that ledger; its status, what it printed, what it complained of.

    It was opened once: what an upgrade says then, if it rebuilds the read models, is said only once.
    """
    for name in [n for n in os.environ if n.startswith("THIDUA_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("THIDUA_DATA", str(stored.data))
    monkeypatch.setenv("DATABASE_URL", stored.owner)
    prepare(stored.owner, Settings(_env_file=None))

    def run(*words):
        monkeypatch.setattr(sys, "argv", ["thidua", *map(str, words)])
        capsys.readouterr()
        with pytest.raises(SystemExit) as ended:
            cli.main()
        printed = capsys.readouterr()
        return ended.value.code or 0, printed.out, printed.err

    return run
