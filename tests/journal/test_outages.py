"""Outages: a service answers again as soon as its server does, and needs no restart."""

import tempfile
import time
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger.aggregates.unit import Unit
from ledger.journal.recorder import DATABASE_AWAY
from ledger.operations.bootstrap import prepare
from ledger.settings import Settings
from tests import server as place
from tests.journal.putting import UNDER, rename, under
from tests.journal.test_restarts import Restarting
from tests.opening import open_ledger

pytestmark = pytest.mark.slow

PATIENCE_SECONDS = 60


@pytest.fixture
def running():
    """A service on a server of its own, which can be stopped and started."""
    with tempfile.TemporaryDirectory(dir=place.place()) as directory:
        Path(directory).chmod(0o755)
        its = Restarting(Path(directory))
        embedded = {"database_url": None, "app_url": None}
        prepare(its.owner, Settings(_env_file=None).model_copy(update=embedded))
        ledger = open_ledger(make_conninfo(its.owner, user="thidua_app"), pool=4)
        ledger.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
        yield its, ledger
        ledger.close()
        its.stop()


def test_connections_that_the_server_has_ended_are_not_handed_out(stand):
    ledger = open_ledger(stand.service, pool=4)
    with ledger.glancing(), ledger.glancing(), ledger.glancing():
        pass
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        ended = "select pg_terminate_backend(pid, 10000) from pg_stat_activity"
        owner.execute(f"{ended} where usename = 'thidua_app' and datname = current_database()")
    for _ in range(4):
        assert ledger.journal.head()[0] == 0
    ledger.close()


def test_the_first_question_after_an_outage_is_answered_within_a_second(running):
    its, ledger = running
    its.stop()
    for _ in range(2):  # the first is patient; the next is told at once
        with pytest.raises(DATABASE_AWAY):
            ledger.journal.head()
    began = time.monotonic()
    with pytest.raises(DATABASE_AWAY):
        ledger.journal.head()
    assert time.monotonic() - began < 1
    its.start()
    began = time.monotonic()
    assert ledger.journal.head()[0] == 1
    assert time.monotonic() - began < 1


def test_a_server_that_only_reads_for_a_while_counts_as_away(running):
    """As after a switch to a standby, or while a managed server is maintained."""
    its, ledger = running
    its.stop()
    (its.server.cluster / "standby.signal").touch()
    its.start()
    assert ledger.journal.head()[0] == 1
    for _ in range(2):
        with pytest.raises(DATABASE_AWAY):
            ledger.journal.decide(Unit, "unit/PX02", rename, under=under("lệnh-1"), content=b"1")
    with psycopg.connect(its.owner, autocommit=True) as owner:
        assert owner.execute("select pg_promote()").fetchone() == (True,)
    deadline = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < deadline:
        try:
            ledger.journal.decide(Unit, "unit/PX02", rename, under=under("lệnh-1"), content=b"1")
            break
        except DATABASE_AWAY:
            continue
    assert [event.stream for event in ledger.journal.all()] == ["unit/PX01", "unit/PX02"]
