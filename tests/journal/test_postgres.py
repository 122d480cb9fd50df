"""The database of a ledger: a given one is tried before anything is built on it."""

import shutil
import socket
import tempfile
from pathlib import Path
from urllib.parse import quote

import psycopg
import pytest
from psycopg.conninfo import make_conninfo
from psycopg.sql import SQL, Identifier
from pydantic import ValidationError

from ledger.journal.server.postgres import ServerUnavailable, database
from ledger.operations.bootstrap import prepare
from ledger.settings import Settings
from tests import server

pytestmark = pytest.mark.database


@pytest.fixture(scope="module")
def running():
    with server.server() as conninfo:
        yield conninfo


def test_a_given_address_is_used_and_nothing_is_embedded(running, tmp_path):
    with database(running, tmp_path / "data") as address:
        assert address == running
    assert not (tmp_path / "data").exists()


@pytest.mark.resting
def test_without_an_address_the_embedded_server_is_used():
    directory = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=server.place()))
    with database(None, directory) as address, psycopg.connect(address) as connection:
        assert connection.info.dbname == "thidua"
    shutil.rmtree(directory)


@pytest.mark.parametrize("address", ["postgresql://127.0.0.1:1/thidua", "no address at all"])
def test_an_address_that_does_not_answer_is_told_at_the_start(address, tmp_path):
    refused = pytest.raises(ServerUnavailable, match="không kết nối được PostgreSQL")
    with refused, database(address, tmp_path):
        pass


@pytest.mark.parametrize("address", ["postgresql://127.0.0.1:1/thidua", "no address at all"])
def test_an_address_of_the_service_that_does_not_answer_is_told_at_the_start(stand, address):
    given = {"database_url": stand.owner, "app_url": address}
    with pytest.raises(ServerUnavailable, match="THIDUA_APP_URL"):
        prepare(stand.owner, Settings(_env_file=None).model_copy(update=given))


@pytest.mark.parametrize("secret", ["nua@2026/x", "nua@bimat", "nua/bimat"])
@pytest.mark.parametrize("name", ["DATABASE_URL", "THIDUA_APP_URL"])
def test_a_password_that_would_lead_to_another_machine_is_refused_unread(monkeypatch, name, secret):
    monkeypatch.setenv(name, f"postgresql://u:{secret}@127.0.0.1:1/so")
    with pytest.raises(ValidationError, match="@ là %40"):
        Settings(_env_file=None)
    monkeypatch.setenv(name, f"postgresql://u:{quote(secret, safe='')}@127.0.0.1:1/so?user=a@b")
    Settings(_env_file=None)


def test_what_is_wrong_with_an_address_is_said_in_vietnamese(tmp_path):
    told = "PostgreSQL không chạy ở địa chỉ này; hãy xem"
    with (
        pytest.raises(ServerUnavailable, match=told),
        database("postgresql://127.0.0.1:1/so", tmp_path),
    ):
        pass


def test_a_silent_server_is_not_said_to_be_stopped_because_another_host_is(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        hosts = f"host={tmp_path.parent},127.0.0.1 port={silent.getsockname()[1]} connect_timeout=2"
        with pytest.raises(ServerUnavailable, match="không trả lời"), database(hosts, tmp_path):
            pass


def test_a_database_in_another_encoding_is_refused(running, tmp_path):
    name = Identifier("test_latin1")
    with psycopg.connect(running, autocommit=True) as owner:
        made = (
            "CREATE DATABASE {} TEMPLATE template0 ENCODING LATIN1 LOCALE_PROVIDER libc LOCALE 'C'"
        )
        owner.execute(SQL("DROP DATABASE IF EXISTS {}").format(name))
        owner.execute(SQL(made).format(name))
        try:
            refused = pytest.raises(ServerUnavailable, match="phải dùng bảng mã UTF8")
            with refused, database(make_conninfo(running, dbname="test_latin1"), tmp_path):
                pass
        finally:
            owner.execute(SQL("DROP DATABASE {} WITH (FORCE)").format(name))
