"""Two services on one ledger with a shared directory, and a server that comes back without the last acts."""

import os
import shutil
import subprocess
from contextlib import ExitStack, closing, contextmanager

import httpx2
import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from ledger.aggregates.unit import Unit
from ledger.journal.server.embedded import Server
from ledger.journal.server.standbys import missing_standby
from ledger.log.entry_checks import connect_to_journal
from ledger.operations import bootstrap
from ledger.settings import Settings
from tests.journal.putting import UNDER, rename
from tests.log.logged import LOG, WITNESS
from tests.opening import KEY, open_ledger
from tests.operations.running import running
from tests.operations.test_incidents import ADMIN, founded, grant, own  # noqa: F401 — a fixture
from tests.preloaded import PYTHON

pytestmark = pytest.mark.slow

SECRET = "bi-mat-cua-giam-sat"
KEYS = {"THIDUA_LOG_KEY": LOG.text(), "THIDUA_WITNESS_KEY": WITNESS.text()}
SUCCEED = ("log", "succeed", "--as", f"{ADMIN}:PNV:ADMIN", "--reason", "mất", "--document", "05/QĐ")


def reaching(server):
    """The settings of a host; the address stays when another server takes over."""
    link = server.cluster.parent.parent / "socket"
    link.unlink(missing_ok=True)
    link.symlink_to(conninfo_to_dict(server.conninfo())["host"])
    owner = make_conninfo(server.conninfo(), host=str(link))
    return {
        "DATABASE_URL": owner,
        "THIDUA_APP_URL": make_conninfo(owner, user="thidua_app"),
        "THIDUA_MONITOR_SECRET": SECRET,
        "THIDUA_REPORTS": "0",
    }


@contextmanager
def host(data, settings):
    with (
        running(data, **settings) as service,
        httpx2.Client(base_url=service.address, timeout=30) as client,
    ):
        yield service, client


def thidua(data, settings, *words):
    given = {**os.environ, **settings, "THIDUA_APP_KEY": KEY.text(), "THIDUA_DATA": str(data)}
    program = [PYTHON, "-c", "from ledger.cli import main; main()", *words]
    done = subprocess.run(program, env=given, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def unwell(client):
    answer = client.get("/readyz")
    return answer.status_code, {one["part"] for one in answer.json().get("unwell", ())}


def proven(service, client, position):
    service.until(
        lambda s: client.get(f"/v1/events/{position}/proof", headers=s.bearer(ADMIN)).is_success
    )


def test_lost_acts_are_told_by_both_hosts_and_both_go_on_in_a_new_log(own, tmp_path):  # noqa: F811
    with founded(own) as (server, _):
        cluster = server.cluster
    subprocess.run(["/bin/cp", "-a", cluster, own / "standby"], check=True)  # with its owner
    with ExitStack() as database, ExitStack() as hosts, ExitStack() as first:
        server = database.enter_context(Server(own / "postgres", fsync=False))
        settings = {**reaching(server), **KEYS, "THIDUA_SHARED": str(tmp_path / "shared")}
        a = first.enter_context(host(tmp_path / "a", settings))
        b = hosts.enter_context(host(tmp_path / "b", settings))
        lost = grant(*a).json()["position"]
        for one in (a, b):
            proven(*one, lost)

        database.close()
        shutil.rmtree(cluster)
        (own / "standby").rename(cluster)
        reaching(database.enter_context(Server(own / "postgres", fsync=False)))
        for service, client in (b, a):
            assert grant(service, client, "p-khac").status_code == 503
            service.until(lambda s: s.lines("sự cố, sự kiện đã xác nhận"))
            assert "thidua log succeed" in service.lines("sự cố, sự kiện đã xác nhận")[0]
            service.until(lambda s: s.lines("sự cố, nhật ký minh bạch"))
            service.until(lambda _, c=client: unwell(c) == (200, {"history", "log"}))
            metrics = client.get("/metrics", headers={"Authorization": f"Bearer {SECRET}"})
            assert 'thidua_part_up{part="history"} 0.0' in metrics.text
            assert client.get("/v1/events", headers=service.bearer(ADMIN)).status_code == 200

        first.close()
        thidua(tmp_path / "a", settings, *SUCCEED)
        assert grant(*b, "p-khac").status_code == 503  # it would promise to the old log
        hosts.close()
        a = first.enter_context(host(tmp_path / "a", settings))
        b = hosts.enter_context(host(tmp_path / "b", settings))
        proven(*b, grant(*a).json()["position"])
        first.close()  # the host that runs the log
        proven(*b, grant(*b, "p-khac").json()["position"])
        assert unwell(b[1]) == (200, set())


def test_a_host_without_the_log_goes_on_after_a_new_log_has_begun_elsewhere(own, tmp_path):  # noqa: F811
    with founded(own) as (server, _):
        cluster = server.cluster
    subprocess.run(["/bin/cp", "-a", cluster, own / "standby"], check=True)  # with its owner
    with Server(own / "postgres", fsync=False) as server:
        settings = reaching(server)
        with (
            host(tmp_path / "log", settings | KEYS) as log,
            host(tmp_path / "web", settings) as web,
        ):
            proven(*log, grant(*web).json()["position"])
    shutil.rmtree(cluster)
    (own / "standby").rename(cluster)
    with Server(own / "postgres", fsync=False) as server:
        settings = reaching(server)
        thidua(tmp_path / "log", settings | KEYS, *SUCCEED)
        with host(tmp_path / "web", settings) as web:
            assert grant(*web).status_code == 201


def test_a_missing_standby_is_named_and_nothing_is_signed_without_it(own, tmp_path):  # noqa: F811
    with (
        founded(own) as (server, _),
        host(tmp_path, reaching(server) | KEYS) as (service, client),
        psycopg.connect(server.conninfo(), autocommit=True) as owner,
    ):

        def ask_for(names):
            owner.execute(f"alter system set synchronous_standby_names = '{names}'")
            owner.execute("select pg_reload_conf()")

        signed = bootstrap.log_view(Settings(data=tmp_path))
        service.until(lambda _: signed.size())
        before = signed.size()
        ask_for("db2")
        service.until(lambda s: s.lines("sự cố, máy dự phòng đồng bộ: thiếu 1 máy"))
        assert unwell(client) == (200, {"standby"})
        with (
            psycopg.connect(server.conninfo(), application_name="db2", replication="database"),
            connect_to_journal(reaching(server)["THIDUA_APP_URL"]) as connection,
        ):
            assert "còn nối mà không xác nhận" in missing_standby(connection)
        unreplicated = make_conninfo(server.conninfo(), options="-c synchronous_commit=local")
        with closing(open_ledger(unreplicated, pool=1)) as ledger:
            ledger.journal.decide(Unit, "unit/U1", rename, under=UNDER)
        service.until(lambda _: "chưa xác nhận" in (signed.directory / "status.json").read_text())
        assert signed.integrated_size() == before
        ask_for("")
        service.until(lambda _: signed.size() == before + 1 and unwell(client) == (200, set()))
