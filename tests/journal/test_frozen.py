"""A frozen server is given up and a slow one is not; only the primary can have lost events."""

import logging
import shutil
import subprocess
import tempfile
from contextlib import ExitStack, closing
from copy import copy as copy_of
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import make_conninfo
from psycopg.errors import ConnectionTimeout

from ledger.aggregates.unit import Unit
from ledger.journal.recorder import DATABASE_AWAY
from ledger.journal.server import connecting, pulse, replication
from ledger.journal.server.connecting import connect
from ledger.journal.server.connection_budget import BUDGET
from ledger.journal.server.pool import Pool
from ledger.journal.server.postmaster import Postmaster
from ledger.log.alarm import Alarm
from ledger.log.history_check import expect_history
from ledger.log.integrator import IntegratorBusy
from ledger.operations.bootstrap import prepare
from ledger.proofs.signing.promises import Promises, PromisesLost
from ledger.settings import Settings
from tests.conftest import Stand
from tests.failover import machine
from tests.failover.cluster import until
from tests.journal.putting import UNDER, rename
from tests.journal.test_replication import Primary
from tests.log.logged import Logged, roll_back
from tests.opening import open_ledger
from tests.server import place

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def servers():
    """A primary, and a copy of it that was promoted."""
    with tempfile.TemporaryDirectory(dir=place()) as directory:
        Path(directory).chmod(0o755)
        (first := Path(directory, "first")).mkdir()
        old, embedded = Primary(first), {"database_url": None, "app_url": None}
        prepare(old.owner, Settings(_env_file=None).model_copy(update=embedded))
        old.stop()
        second = first.with_name("second")
        subprocess.run(["/bin/cp", "-a", first, second], check=True)
        (second / old.server.cluster.relative_to(first) / "standby.signal").touch()
        new = Primary(second)
        new.ask("select pg_promote()")
        old.start()
        yield old, new
        old.stop()
        new.stop()


@pytest.fixture(autouse=True)
def hurried(monkeypatch):
    monkeypatch.setattr(connecting, "_PREFERRED_HOSTS", {})
    for module in (pulse, replication):
        monkeypatch.setattr(module, "PROBE_AFTER_SECONDS", 0.2)


def frozen(primary):
    return machine.frozen(Postmaster.of(primary.server.cluster).pid)


def both(old, new, **more):
    return make_conninfo(old.owner, host=f"{old.door},{new.door}", connect_timeout=2, **more)


def statement(connection, freezing):
    with freezing:
        connection.execute("select")


def pipeline(connection, freezing):
    with freezing, connection.pipeline():
        connection.execute("select %s", ("x" * 2**22,))


def copy_in(connection, freezing):
    connection.execute("create temporary table lines (line text)")
    with ExitStack() as later, connection.cursor().copy("copy lines from stdin") as copy:
        later.enter_context(freezing)
        copy.write_row(["x" * 2**22])


def copy_out(connection, freezing):
    endless = "copy (select generate_series(1, 1e9)) to stdout"
    with ExitStack() as later, connection.cursor().copy(endless) as copy:
        later.enter_context(freezing)
        list(copy)


def notifies(connection, freezing):
    with freezing:
        next(connection.notifies())


@pytest.mark.parametrize("wait", [statement, pipeline, copy_in, copy_out, notifies])
def test_every_wait_for_a_frozen_server_ends(servers, wait):
    with connect(servers[0].owner, autocommit=True) as connection:
        connection.max_silence_seconds = 0.5
        with pytest.raises(ConnectionTimeout):
            wait(connection, frozen(servers[0]))
        assert connection.closed


@pytest.mark.parametrize("places", [1, 5])
def test_a_slow_statement_goes_on_though_no_connection_is_free(servers, monkeypatch, places):
    servers[0].ask(f"alter role thidua_app connection limit {places}")
    with monkeypatch.context() as patch:
        patch.setattr(BUDGET, "limit", 1)
        with connect(make_conninfo(servers[0].owner, user="thidua_app")) as connection:
            connection.max_silence_seconds = 2
            assert connection.execute("select pg_sleep(3)").rowcount == 1
    servers[0].ask("alter role thidua_app connection limit -1")


@pytest.mark.parametrize("wanted", ["any", "read-write"])
def test_a_pool_waits_for_a_frozen_host_once(servers, caplog, wanted):
    old, new = servers
    address = both(old, new, target_session_attrs=wanted)
    with closing(Pool(address, size=2, patience=5, idle_in_transaction=60)) as pool:
        with pool.connection() as one, pool.connection():
            assert one.info.get_parameters()["connect_timeout"] == "2"
            one.max_silence_seconds = 0.5
        with frozen(old), caplog.at_level(logging.DEBUG, "psycopg"):
            with pytest.raises(ConnectionTimeout), pool.connection() as one:
                one.execute("select")
            with pool.connection() as one, pool.connection() as other:
                assert {one.info.host, other.info.host} == {str(new.door)}
    assert caplog.text.count("connection timeout expired") == 1


def test_only_what_the_newest_primary_lacks_is_lost(servers, tmp_path):
    old, new = servers
    address, file = both(old, new, user="thidua_app"), tmp_path / "promises"
    direct = make_conninfo(new.owner, user="thidua_app")
    with (
        closing(open_ledger(direct, promises=Promises(file))) as ledger,
        closing(open_ledger(address, promises=Promises(file))) as late,
    ):
        logged = Logged(Stand(new.owner, direct, ledger), tmp_path / "log")
        logged.record(3)
        assert logged.round() == set()
        logged.stand = Stand(new.owner, address, ledger)

        def compare():
            with connect(address, autocommit=True) as connection:
                expect_history(connection, logged.view, at_home=False)

        def act():
            late.journal.decide(Unit, "unit/SAU", rename, under=UNDER)

        def integrate():
            with logged.integrator() as integrator:
                integrator.catch_up()

        def guard():
            logged.log().refuse_behind(address)

        for check in (compare, act, integrate, guard):
            connecting._PREFERRED_HOSTS.clear()
            with pytest.raises(DATABASE_AWAY, match="không còn là máy chính"):
                check()
            check()  # it reaches the new one

        roll_back(logged, 2)
        for check in (compare, act):
            with pytest.raises(PromisesLost):
                check()
        with pytest.raises(Alarm):
            integrate()

        old.stop()
        (old.server.cluster / "standby.signal").touch()
        old.start()
        connecting._PREFERRED_HOSTS.clear()
        for check in (compare, integrate, guard):
            with pytest.raises(psycopg.OperationalError, match="máy dự phòng"):
                check()
        old.ask("select pg_promote()")


def test_frozen_sessions_are_given_up_together_and_a_slow_one_is_not(servers, monkeypatch):
    monkeypatch.setattr(replication, "WAIT_SECONDS", 0.1)
    with closing(Pool(servers[0].owner, size=2, patience=5, idle_in_transaction=60)) as pool:
        with pool.connection() as one, pool.connection():
            one.max_silence_seconds, one.max_wait_seconds = 1.5, 20
        with servers[0].sessions_frozen():
            with pytest.raises(ConnectionTimeout, match="no sign"), pool.connection() as one:
                one.execute("select")
            with pool.connection() as new:
                new.max_silence_seconds = 1.5
                assert new.execute("select pg_sleep(2.5)").rowcount == 1


def test_the_lock_of_a_frozen_session_serves_its_own_directory_and_no_copy(servers, tmp_path):
    old = servers[0]
    address = make_conninfo(old.owner, user="thidua_app")
    with closing(open_ledger(address)) as ledger, ExitStack() as freezing:
        logged = Logged(Stand(old.owner, address, ledger), tmp_path / "log")
        size = logged.record(1)
        with logged.integrator() as first:
            first.catch_up()
            freezing.enter_context(machine.frozen(first._database().info.backend_pid))
        copy = copy_of(logged)
        copy.directory = shutil.copytree(logged.directory, tmp_path / "copy")
        with logged.integrator() as restarted, copy.integrator() as second:
            assert restarted.catch_up() == size
            with pytest.raises(IntegratorBusy):
                second.catch_up()
            freezing.close()
            holders = "select pid from pg_locks where locktype = 'advisory' and objsubid = 1"
            until("the session has ended", lambda: not old.ask(holders))
            assert logged.record(1) == restarted.catch_up()
            assert old.ask(holders) == [(restarted._database().info.backend_pid,)]


def test_a_service_gives_up_on_a_lock_and_leaves_no_session_waiting(servers):
    owner, lock = servers[0].owner, "select pg_advisory_lock(7)"
    with connect(owner, autocommit=True) as holding, closing(connect(owner)) as waiting:
        holding.execute(lock)
        with (
            replication.waits_limited(1),
            pytest.raises(psycopg.OperationalError, match="took more"),
        ):
            waiting.execute(lock)
        assert not holding.pulse.given_up_at
        queued = "select from pg_locks where not granted"
        until("nobody waits", lambda: not holding.execute(queued).rowcount)
