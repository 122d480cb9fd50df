"""Connections: what a server, a database or a role sets for its sessions changes nothing here."""

import gc
import re
import socket
import threading
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict
from psycopg.sql import SQL, Identifier, Literal

from ledger.aggregates.unit import Unit
from ledger.journal.server.connecting import connect
from ledger.projections.rebuilding import Rebuild
from ledger.projections.shipped import PROJECTIONS
from tests.journal.putting import UNDER, rename
from tests.journal.test_concurrency import at_once
from tests.opening import open_ledger

LEDGER = Path(__file__).resolve().parent.parent.parent / "ledger"


def preset(owner, **settings):
    """Set defaults for all sessions of a database, as its administrator may have."""
    name = Identifier(str(conninfo_to_dict(owner)["dbname"]))
    with psycopg.connect(owner, autocommit=True) as connection:
        for setting, value in settings.items():
            made = SQL("alter database {} set {} = {}")
            connection.execute(made.format(name, SQL(setting), Literal(value)))


@pytest.mark.slow
@pytest.mark.parametrize(
    "setting",
    [
        {"default_transaction_isolation": "repeatable read"},
        {"default_transaction_isolation": "serializable"},
        {"default_transaction_read_only": "on"},
        {"datestyle": "German, DMY"},
        {"intervalstyle": "sql_standard"},
        {"timezone": "Asia/Ho_Chi_Minh"},
        {"bytea_output": "escape"},
        {"search_path": "nowhere"},
        {"client_encoding": "LATIN1"},
        {"array_nulls": "off"},
        {"transform_null_equals": "on"},
    ],
    ids=lambda setting: "-".join((*setting, *setting.values())),
)
@pytest.mark.rotates
def test_acts_at_once_are_all_recorded_whatever_the_database_presets(stand, setting):
    preset(stand.owner, **setting)
    ledger = open_ledger(stand.service, pool=6)
    acts = [
        lambda unit=f"unit/PX{n:02d}": ledger.journal.decide(Unit, unit, rename, under=UNDER)
        for n in range(1, 13)
    ]
    at_once(*acts)
    assert ledger.journal.head()[0] == len(acts)
    with ledger.reading() as connection:
        assert connection.execute("select count(*) from reading.unit").fetchone() == (len(acts),)
    assert Rebuild(stand.owner, PROJECTIONS).run() == len(acts)
    ledger.close()
    # The stand is checked at its end, over connections with the same presets.


def test_a_timeout_of_the_database_cuts_off_nothing_that_takes_long(stand):
    preset(stand.owner, statement_timeout="500ms", lock_timeout="500ms")
    with connect(stand.owner) as owner:
        assert owner.execute("select pg_sleep(0.7)").rowcount == 1


def test_a_timeout_that_the_address_gives_stays(stand):
    with connect(f"{stand.owner} options='-c statement_timeout=7s'") as owner:
        assert owner.execute("show statement_timeout").fetchone() == ("7s",)


def test_an_option_with_a_like_name_keeps_no_timeout_of_the_database(stand):
    preset(stand.owner, lock_timeout="500ms")
    with connect(f"{stand.owner} options='-c ours.deadlock_timeout=2s'") as owner:
        assert owner.execute("show lock_timeout").fetchone() == ("0",)


def test_what_is_acknowledged_is_on_disk_though_the_database_presets_otherwise(stand):
    preset(stand.owner, synchronous_commit="off")
    with connect(stand.service) as service:
        assert service.execute("show synchronous_commit").fetchone() == ("on",)
    preset(stand.owner, synchronous_commit="remote_apply")
    with connect(stand.service) as service:
        assert service.execute("show synchronous_commit").fetchone() == ("remote_apply",)


def test_no_query_is_compiled(stand):
    """On Debian's PostgreSQL the whole check of twelve events took 13 seconds instead of 0.2."""
    with connect(stand.owner) as owner:
        assert owner.execute("show jit").fetchone() == ("off",)


def test_a_rollback_takes_no_setting_back(stand):
    preset(stand.owner, datestyle="German")
    with connect(stand.owner) as owner:
        owner.rollback()
        assert owner.execute("select now()").rowcount == 1


def test_every_connection_of_the_program_is_opened_in_one_place():
    opened = re.compile(r"psycopg\.connect\(|Connection\.connect\(")
    places = [f.name for f in LEDGER.rglob("*.py") if opened.search(f.read_text("utf-8"))]
    assert places == ["connecting.py"]


def test_the_pool_is_used_by_many_threads_and_lends_each_connection_to_one(stand):
    ledger, held, errors = open_ledger(stand.service, pool=3), set(), []
    lock = threading.Lock()

    def use():
        for _ in range(50):
            with ledger.glancing() as connection:
                with lock:
                    if connection in held:
                        errors.append(connection)
                    held.add(connection)
                connection.execute("select 1")
                with lock:
                    held.remove(connection)

    at_once(*[use] * 8)
    assert errors == []
    with psycopg.connect(stand.owner) as owner:
        pids = "select count(*) from pg_stat_activity where usename = 'thidua_app'"
        ((open_now,),) = owner.execute(f"{pids} and datname = current_database()").fetchall()
    assert open_now <= 3
    ledger.close()


def test_a_server_with_fewer_places_than_the_pool_serves_everybody_in_turn(stand):
    name = Identifier(str(conninfo_to_dict(stand.owner)["dbname"]))
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute(SQL("alter database {} connection limit 3").format(name))
    ledger = open_ledger(stand.service, pool=8)

    def use():
        for _ in range(10):
            with ledger.glancing() as connection:
                connection.execute("select pg_sleep(0.01)")

    at_once(*[use] * 8)
    ledger.close()


def test_a_login_that_timed_out_is_closed_without_the_garbage_collector():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        gc.disable()
        try:
            with pytest.raises(psycopg.errors.ConnectionTimeout):
                connect(f"host=127.0.0.1 port={silent.getsockname()[1]} connect_timeout=2")
            with silent.accept()[0] as login:
                login.settimeout(2)
                while login.recv(1024):  # up to its end
                    pass
        finally:
            gc.enable()
