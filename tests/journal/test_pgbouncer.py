"""Through PgBouncer: a pool of sessions serves the ledger, a pool of transactions is refused at the start."""

import os
import shutil
import socket
import subprocess
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from ledger.aggregates.unit import Unit
from ledger.journal.server.postgres import ServerUnavailable, database
from ledger.operations.bootstrap import prepare
from ledger.projections.rebuilding import Rebuild
from ledger.projections.shipped import PROJECTIONS
from ledger.settings import Settings
from tests.journal.putting import UNDER, rename
from tests.journal.test_concurrency import at_once
from tests.opening import check_ledger, open_ledger

PROGRAM = shutil.which("pgbouncer") or "/usr/sbin/pgbouncer"
pytestmark = pytest.mark.skipif(
    not Path(PROGRAM).exists(), reason="không có pgbouncer (apt-get install pgbouncer)"
)
CONFIGURATION = """
[databases]
* = host={host} port={port}
[pgbouncer]
listen_addr =
unix_socket_dir = {place}
listen_port = 6432
auth_type = trust
auth_file = {place}/users
pool_mode = {mode}
server_round_robin = {round_robin}
default_pool_size = 30
logfile = {place}/log
pidfile = {place}/pid
"""


def listens(path):
    """Whether somebody takes connections on a socket: its file is there a moment earlier."""
    with socket.socket(socket.AF_UNIX) as knocking:
        return knocking.connect_ex(str(path)) == 0


@contextmanager
def bouncer(conninfo, mode, round_robin=0):
    """A PgBouncer before the server of an address; the address through it."""
    to = conninfo_to_dict(conninfo)
    with tempfile.TemporaryDirectory() as directory:
        place = Path(directory)
        file = place / "pgbouncer.ini"
        file.write_text(
            CONFIGURATION.format(
                host=to["host"], port=to["port"], place=place, mode=mode, round_robin=round_robin
            )
        )
        (place / "users").write_text('"thidua" ""\n"thidua_app" ""\n')
        if root := os.geteuid() == 0:
            # It refuses root; whoever runs the server may enter the directory of its socket.
            owner = Path(str(to["host"])).stat().st_uid
            for path in (place, file):
                os.chown(path, owner, -1)
        process = subprocess.Popen([PROGRAM, "-q", file], user=owner if root else None, cwd="/")
        through = make_conninfo(conninfo, host=str(place), port=6432)
        try:
            deadline = time.monotonic() + 30
            while not listens(place / ".s.PGSQL.6432"):
                assert process.poll() is None, (place / "log").read_text()
                assert time.monotonic() < deadline
            yield through
        finally:
            process.terminate()
            process.wait()


def test_a_pool_of_sessions_serves_a_whole_ledger(stand, tmp_path):
    with bouncer(stand.owner, "session") as through:
        settings = Settings(_env_file=None).model_copy(
            update={"database_url": through, "app_url": None, "data": tmp_path}
        )
        with database(through, tmp_path) as owner:
            ledger = open_ledger(prepare(owner, settings), pool=4)
            units = [f"unit/PX{n:02d}" for n in range(1, 9)]
            at_once(
                *[lambda u=u: ledger.journal.decide(Unit, u, rename, under=UNDER) for u in units]
            )
            assert Rebuild(owner, PROJECTIONS).run() == len(units)
            assert check_ledger(owner) == []
            ledger.close()


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["transaction", "statement"])
@pytest.mark.parametrize("round_robin", [0, 1])
@pytest.mark.parametrize("busy", [0, 1, 2, 3])
@pytest.mark.rotates
def test_a_pool_of_transactions_is_refused_at_the_start(stand, tmp_path, mode, round_robin, busy):
    with bouncer(stand.owner, mode, round_robin) as through:
        others = [psycopg.connect(through, autocommit=True) for _ in range(busy)]
        at_once(
            *[lambda c=c: c.execute("select pg_sleep(0.1)") for c in others]
        )  # so many sessions
        refused = pytest.raises(ServerUnavailable, match="pool_mode = session")
        with refused, database(through, tmp_path):
            pass
        settings = {
            "database_url": stand.owner,
            "app_url": make_conninfo(through, user="thidua_app"),
        }
        with pytest.raises(ServerUnavailable, match="pool_mode = session"):
            prepare(stand.owner, Settings(_env_file=None).model_copy(update=settings))
        for other in others:
            other.close()
