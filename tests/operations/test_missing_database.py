"""A settings file that lost DATABASE_URL, or names another ledger's database: told, and nothing is made."""

import os
import shutil
import sys
import tempfile
from contextlib import closing
from pathlib import Path

import psycopg
import pytest

from ledger import cli
from ledger.importing.season_files import init
from ledger.journal.server.passwords import Login, store_login
from ledger.log.alarm import CannotRun
from ledger.operations import bootstrap
from ledger.operations.bootstrap import addresses, keyring
from ledger.proofs.signing.keys import Keyring
from ledger.settings import Settings
from tests import server
from tests.opening import open_ledger

pytestmark = pytest.mark.slow


@pytest.fixture
def data():
    """A data directory where an embedded server can run."""
    made = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=server.place()))
    yield made
    shutil.rmtree(made)


@pytest.fixture
def thidua(monkeypatch, capfd, data):
    """Run a command without DATABASE_URL; its status, and all that it said."""
    for name in [n for n in os.environ if n.startswith(("THIDUA_", "DATABASE_URL"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("THIDUA_DATA", str(data))
    monkeypatch.setenv("PORT", "0")

    def run(*words, **settings):
        for name, value in settings.items():
            monkeypatch.setenv(name, value)
        monkeypatch.setattr(sys, "argv", ["thidua", *map(str, words)])
        capfd.readouterr()
        with pytest.raises(SystemExit) as ended:
            cli.main()
        printed = capfd.readouterr()
        return ended.value.code or 0, printed.out + printed.err

    return run


READING = [
    ("backup", "so.backup"),
    ("verify",),
    ("events",),
    ("rebuild",),
    ("erasure", "reapply"),
    ("role", "grant", "p-01", "PNV", "ADMIN", "--as", "p-01:PNV:ADMIN", "--from", "2026-01-01"),
]
STARTING = [("serve",), ("init", "p-quantri:PNV"), ("migrate",)]


@pytest.mark.parametrize("words", [*READING, *STARTING], ids=" ".join)
def test_beside_the_password_of_a_given_database_no_command_makes_another(thidua, data, words):
    store_login(data, Login("thidua_app_thidua", "mật khẩu"))
    status, said = thidua(*words)
    assert status in {1, 2}
    assert "thiếu DATABASE_URL" in said
    assert "service.pgpass" in said
    assert not (data / "postgres").exists()


@pytest.mark.parametrize("words", [("serve",), ("verify",), ("backup", "so.backup")], ids=" ".join)
def test_beside_the_log_of_a_ledger_whose_database_is_not_here_none_is_made(thidua, data, words):
    (data / "log").mkdir()
    (data / "log" / "policy").write_text("quorum none\n")
    status, said = thidua(*words)
    assert status in {1, 2}
    assert "thiếu DATABASE_URL" in said
    assert not (data / "postgres").exists()


@pytest.mark.parametrize("words", STARTING, ids=" ".join)
@pytest.mark.parametrize("name", ["THIDUA_PUBLIC_URL", "THIDUA_ISSUER"])
def test_an_office_s_new_ledger_is_not_begun_in_an_embedded_database(thidua, data, words, name):
    jwks = {"THIDUA_JWKS": "khoa.json"} if name == "THIDUA_ISSUER" else {}
    status, said = thidua(*words, **{name: "https://thidua.don-vi.vn"}, **jwks)
    assert status in {1, 2}
    assert "thiếu DATABASE_URL" in said
    assert name in said
    assert not (data / "postgres").exists()


@pytest.mark.parametrize("words", READING, ids=" ".join)
def test_where_there_is_no_ledger_a_command_says_so_and_makes_none(thidua, data, words):
    status, said = thidua(*words)
    assert status == 2
    assert f"chưa có sổ nào trong {data}" in said
    assert "DATABASE_URL" in said
    assert not (data / "postgres").exists()


def test_an_embedded_database_that_an_earlier_release_made_by_mistake_is_not_taken_for_the_ledger(
    thidua, data
):
    assert thidua("migrate")[0] == 0
    store_login(data, Login("thidua_app_thidua", "mật khẩu"))
    for words in (("verify",), ("backup", data / "so.backup"), ("serve",)):
        status, said = thidua(*words)
        assert status in {1, 2}
        assert "thiếu DATABASE_URL" in said


def test_an_embedded_ledger_of_an_office_goes_on_and_no_empty_one_is_backed_up(thidua, data):
    status, said = thidua("migrate")
    assert status == 0, said
    status, said = thidua("backup", data / "so.backup")
    assert (status, "còn trống" in said) == (2, True)
    assert not (data / "so.backup").exists()
    assert "còn trống" in thidua("events")[1]
    assert thidua("init", "p-quantri:PNV")[0] == 0
    office = {"THIDUA_PUBLIC_URL": "https://thidua.don-vi.vn"}
    assert thidua("backup", data / "so.backup", **office)[0] == 0
    assert "còn trống" not in thidua("events", **office)[1]


def test_reading_makes_no_ledger_in_a_given_database_either(thidua, postgres):
    with server.database(postgres) as owner:
        status, said = thidua("events", DATABASE_URL=owner)
        assert status == 2
        assert "chưa có sổ nào trong cơ sở dữ liệu" in said
        with psycopg.connect(owner) as connection:
            assert connection.execute("select to_regnamespace('ledger')").fetchone() == (None,)


def test_a_database_of_another_ledger_is_said_to_be_one_and_left_as_it_is(
    thidua, data, postgres, template
):
    """One sentence, in the place of findings about every event."""
    Keyring(data / "keys").make()
    with server.database(postgres, template) as own, server.database(postgres, template) as owner:
        with closing(open_ledger(owner, pool=1)) as other:
            init(other, person="p-khac", body="PNV")
        given = Settings(_env_file=None, DATABASE_URL=own, THIDUA_DATA=data)
        written(given, keyring(given))
        wrong = given.model_copy(update={"database_url": owner})
        with pytest.raises(CannotRun, match=r"DATABASE_URL.* của một sổ khác"), addresses(wrong):
            pass
        status, said = thidua("verify", DATABASE_URL=owner)
        assert status == 2
        assert said.count("\n") == 1
        assert "của một sổ khác" in said


def written(settings, keys):
    """Record something with the promise journal and the keys of a data directory."""
    promised = bootstrap.promises(settings)
    with closing(
        bootstrap.open_ledger(settings.database_url, keys, pool=1, promises=promised)
    ) as ledger:
        init(ledger, person="p-quantri", body="PNV")
    promised.close()
