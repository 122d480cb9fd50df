"""A ledger of the demo season that is backed up, and places that it is restored to."""

import os
import shutil
import sys
from contextlib import ExitStack

import psycopg
import pytest

from ledger import cli
from ledger.operations import bootstrap
from ledger.settings import Settings
from tests import server
from tests.format_1.conftest import Stored, stored  # noqa: F401 — a fixture

NOT_MIGRATED = (
    "CHÚ Ý: chưa kiểm chứng được sổ trước khi sao lưu: "
    "cơ sở dữ liệu chưa được nâng cấp («thidua migrate»)\n"
)
"""What a backup of a ledger in an older format warns of."""


@pytest.fixture
def thidua(monkeypatch, capfdbinary):
    """Run a command on a ledger; its status, what it printed, what it complained of."""
    for name in [n for n in os.environ if n.startswith("THIDUA_")]:
        monkeypatch.delenv(name)

    def run(on, *words):
        monkeypatch.setenv("THIDUA_DATA", str(on.data))
        if on.owner:
            monkeypatch.setenv("DATABASE_URL", on.owner)
        else:
            monkeypatch.delenv("DATABASE_URL", raising=False)
        monkeypatch.setattr(sys, "argv", ["thidua", *map(str, words)])
        capfdbinary.readouterr()
        with pytest.raises(SystemExit) as ended:
            cli.main()
        printed = capfdbinary.readouterr()
        return ended.value.code or 0, printed.out.decode(), printed.err.decode()

    return run


@pytest.fixture
def elsewhere(postgres, tmp_path):
    """Make a place to restore to: an empty database, and a data directory with the keys only."""
    with ExitStack() as held:

        def one(of, name="elsewhere"):
            data = tmp_path / name
            data.mkdir()
            shutil.copytree(of.data / "keys", data / "keys")
            return Stored(held.enter_context(server.database(postgres)), data)

        yield one


def answer(owner, question):
    """Return the only value that a question to a database is answered with."""
    with psycopg.connect(owner) as connection:
        ((value,),) = connection.execute(question).fetchall()
    return value


@pytest.fixture
def log_round(thidua, monkeypatch):
    """Let the log of a ledger do all that it can, once; what is in the way then."""

    def run(on):
        thidua(on, "log", "status")  # sets the environment
        settings = Settings()
        with bootstrap.addresses(settings) as where:
            log = bootstrap.open_log(settings, where.service, bootstrap.keyring(settings))
            log.refuse_behind(where.service)
            with log._integrator:
                log.round()
            return {trouble.code for trouble in log.troubles}

    return run


def published(on):
    """Return how many events the newest published checkpoint covers."""
    return bootstrap.log_view(Settings()).published().checkpoint.size
