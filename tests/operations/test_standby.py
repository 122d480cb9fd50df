"""A PostgreSQL that only reads, as a standby: the ledger is read and verified, and nobody says that all is well."""

import os
import sys

import httpx2
import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger import cli
from ledger.journal.server.embedded import Server
from tests.opening import KEY
from tests.operations.running import running
from tests.operations.test_incidents import ADMIN, founded, grant, own  # noqa: F401 — a fixture

pytestmark = pytest.mark.slow


@pytest.fixture
def standby(own):  # noqa: F811 — the fixture
    """The owner's address of a founded ledger on a server that takes no writes."""
    with founded(own) as (server, _):
        cluster = server.cluster
    (cluster / "standby.signal").touch()
    with Server(own / "postgres", fsync=False) as server:
        yield server.conninfo()


@pytest.fixture
def thidua(monkeypatch, capfd, standby, tmp_path):
    for name in [n for n in os.environ if n.startswith("THIDUA_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path))
    monkeypatch.setenv("THIDUA_APP_KEY", KEY.text())
    monkeypatch.setenv("DATABASE_URL", standby)
    monkeypatch.setenv("THIDUA_APP_URL", make_conninfo(standby, user="thidua_app"))

    def run(*words):
        monkeypatch.setattr(sys, "argv", ["thidua", *words])
        with pytest.raises(SystemExit) as ended:
            cli.main()
        printed = capfd.readouterr()
        return ended.value.code or 0, printed.out + printed.err

    return run


@pytest.mark.resting
def test_a_standby_is_read_and_verified(thidua):
    status, said = thidua("events")
    assert (status, "sự kiện" in said or "HDTDKT" in said) == (0, True), said
    status, said = thidua("verify")
    assert "cannot execute" not in said
    assert "bảng đọc chưa được so" in said


@pytest.mark.resting
def test_a_service_on_a_standby_reads_and_says_that_it_cannot_record_until_it_can(
    standby, tmp_path
):
    where = {"DATABASE_URL": standby, "THIDUA_APP_URL": make_conninfo(standby, user="thidua_app")}
    with (
        running(tmp_path, **where) as service,
        httpx2.Client(base_url=service.address, timeout=30) as client,
    ):
        assert client.get("/v1/events", headers=service.bearer(ADMIN)).status_code == 200
        assert grant(service, client).status_code == 503
        service.until(lambda s: "chỉ cho đọc" in s.said())
        assert [o["part"] for o in client.get("/readyz").json()["unwell"]] == ["database"]
        with psycopg.connect(standby, autocommit=True) as owner:
            assert owner.execute("select pg_promote()").fetchone() == (True,)
        service.until(lambda s: "đã hết, cơ sở dữ liệu" in s.said())
        assert client.get("/readyz").status_code == 200
        assert grant(service, client).status_code == 201
