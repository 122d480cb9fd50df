"""A ledger as release 0.2.0 left it: format 2, which every later release opens whole.

That release recorded 84 events of the invented office of `tests/acts/conftest.py`, and left work at
its desks: drafts, a spreadsheet, a signed paper, letterheads, accounts and letters. `ledger.sql.xz`
is its database as `pg_dump` wrote it, `ledger.backup.xz` what its `thidua backup` wrote, and
`data.tar.xz` its keys, promises and log. None of them is ever made anew.

A later format uses these fixtures with its own `kept_in`.
"""

import lzma
import re
import shutil
import sys
from contextlib import closing, contextmanager, suppress
from datetime import date
from pathlib import Path

import psycopg
import pytest
from psycopg.errors import DuplicateObject, UniqueViolation
from starlette.testclient import TestClient

from ledger import cli
from ledger.accounts import sessions
from ledger.operations import bootstrap
from ledger.operations.backup.files import unpack
from ledger.settings import Settings
from tests import server
from tests.desk.test_recording import Browser
from tests.format_1.conftest import Stored
from tests.operations.backup.conftest import elsewhere, log_round, thidua  # noqa: F401 — fixtures
from tests.pages.conftest import application

HERE = Path(__file__).parent
HEAD = 84
_COPY = re.compile(r"^(COPY [^\n]* FROM stdin);\n(.*?)^\\\.\n", re.MULTILINE | re.DOTALL)
# Drafts and spreadsheets are kept for some days after they were last touched; invitations end too.
_TODAY = """
    update desk.forms set changed = now();
    update desk.office_files set sent = now();
    update ledger.local_accounts set invited_until = now() + '1 day' where invited_until is not null
"""
_RESTORED = [pytest.param(file, marks=pytest.mark.slow) for file in ("ledger.backup", "ledger.sql")]


def kept(name: str, kept_in: Path = HERE) -> bytes:
    return lzma.decompress((kept_in / f"{name}.xz").read_bytes())


def load(owner: str, kept_in: Path = HERE) -> None:
    """Fill a database from the dump as psql would, without any code of today."""
    dump = kept("ledger.sql", kept_in).decode()
    for role in {*re.findall(r"\bthidua_app_test_\w+", dump)}:  # the service's, from format 4 on
        with suppress(DuplicateObject, UniqueViolation), psycopg.connect(owner) as connection:
            connection.execute(f"create role {role}")
    pieces = _COPY.split(re.sub(r"(?m)^\\(un)?restrict .*", "", dump))
    with psycopg.connect(owner) as connection, connection.cursor() as cursor:
        for before, statement, rows in zip(pieces[::3], pieces[1::3], pieces[2::3], strict=False):
            cursor.execute(before)
            with cursor.copy(statement) as copy:
                copy.write(rows)
        cursor.execute(pieces[-1])


@contextmanager
def _brought(postgres: str, kept_in: Path, folder: Path, way: str):
    """Yield the ledger, upgraded in its place or restored from one of the two files."""
    data = folder / "data"
    unpack([kept("data.tar", kept_in)], data)
    with server.database(postgres) as owner:
        if way == "upgraded":
            load(owner, kept_in)
            words = ["migrate"]
        else:
            shutil.rmtree(data / "log")
            (data / "promises").unlink()
            (folder / way).write_bytes(kept(way, kept_in))
            words = ["restore", str(folder / way), "--complete"]
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("THIDUA_DATA", str(data))
            patch.setenv("DATABASE_URL", owner)
            patch.setattr(sys, "argv", ["thidua", *words])
            with pytest.raises(SystemExit) as ended:
                cli.main()
        assert not ended.value.code
        with psycopg.connect(owner) as connection:
            connection.execute(_TODAY)
        yield Stored(owner, data)


@pytest.fixture(scope="module")
def kept_in():
    """The folder with the three files."""
    return HERE


@pytest.fixture(scope="module")
def upgraded(postgres, template, kept_in, tmp_path_factory):
    """The ledger after `thidua migrate`; `template` made the role that the dump names."""
    with _brought(postgres, kept_in, tmp_path_factory.mktemp("upgraded"), "upgraded") as stored:
        yield stored


@pytest.fixture(scope="module", params=["upgraded", *_RESTORED])
def stored(request, postgres, kept_in, tmp_path_factory):
    """The ledger after each way into today's release. Tests share it, and record nothing."""
    if request.param == "upgraded":
        yield request.getfixturevalue("upgraded")
        return
    with _brought(postgres, kept_in, tmp_path_factory.mktemp("restored"), request.param) as stored:
        yield stored


@contextmanager
def opened(stored: Stored, today: date = date(2024, 12, 22)):
    """Yield the ledger as the service has it on a day."""
    where = {"data": stored.data, "database_url": stored.owner, "app_url": None}
    settings = Settings(_env_file=None).model_copy(update=where)
    service, keys = bootstrap.prepare(stored.owner, settings), bootstrap.keyring(settings)
    log, promises = bootstrap.log_view(settings), bootstrap.promises(settings)
    ledger = bootstrap.open_ledger(service, keys, pool=3, log=log, promises=promises)
    ledger.today = lambda: today
    with closing(ledger):
        yield ledger


def seated(app, ledger, person: str) -> Browser:
    browser = Browser(ledger, app, TestClient(app))
    browser.client.cookies.set("thidua-session", sessions.begin(ledger, person))
    return browser


@pytest.fixture(scope="module")
def ledger(stored):
    with opened(stored) as ledger:
        yield ledger


@pytest.fixture(scope="module")
def at_desk(ledger):
    """Sit somebody down at the desk of that ledger."""
    app = application(ledger, demo=False)
    return lambda person: seated(app, ledger, person)


@pytest.fixture
def own(postgres, template, kept_in, tmp_path):
    """An upgraded ledger for a test that changes it."""
    with _brought(postgres, kept_in, tmp_path, "upgraded") as stored:
        yield stored
