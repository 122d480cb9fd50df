"""The projection of `reports` is killed at random, from an upgrade on, while people write."""

import os
import signal
import subprocess
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import timedelta
from random import Random
from threading import Event

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger.exports.reporting import access
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.kernel.refusals import Refused
from ledger.operations.backup.files import unpack
from tests import server
from tests.acts.conftest import CITY, FIRST, HEAD, PAPER, STANDING, UNITS, Office, lines, member
from tests.conftest import Stand
from tests.exports.reporting.reading import ask, copied, fed, role
from tests.format_1.conftest import Stored
from tests.format_2.conftest import kept, load, opened
from tests.preloaded import THIDUA

pytestmark = pytest.mark.slow

LOG = "thidua.example.vn/so"
PATIENCE_SECONDS = 60
VIEW = """
    create view public.points as
    select unit, s.unit_name, s.figure, count(*) as lines
      from reports.standings s join reports.scores using (log, season, unit) group by 1, 2, 3;
    grant select on public.points, reports.units to {}
"""
WRITTEN = ("scores", "standings", "eligibility", "units", "changes", "sources", "tracking")


def until(so):
    end = time.monotonic() + PATIENCE_SECONDS
    while not so():
        assert time.monotonic() < end
        time.sleep(0.01)


class Program:
    """The installed command on one ledger, and the owner's address of its reports."""

    def __init__(self, stored, reports, **settings):
        self.reports = reports
        own = {"THIDUA_DATA": str(stored.data), "DATABASE_URL": stored.owner}
        self.environment = {**os.environ, **own, **settings}

    def run(self, *words):
        ran = subprocess.run(
            [*THIDUA, *words], env=self.environment, capture_output=True, text=True,
            timeout=PATIENCE_SECONDS, check=False,
        )  # fmt: skip
        assert ran.returncode == 0, ran.stderr

    @contextmanager
    def projecting(self):
        """Run the projection, and kill it at the end; it must not have ended by itself."""
        with subprocess.Popen([*THIDUA, "reports", "run", "--follow"], env=self.environment) as one:
            try:
                yield
            finally:
                one.kill()
        assert one.returncode == -signal.SIGKILL

    def kill_at(self, database, table):
        """Kill a new process in the transaction in which it is about to write a table."""
        waits = "select from pg_locks where relation = %s::regclass and not granted"
        with psycopg.connect(database) as holder:
            holder.execute(f"lock table {table} in share mode")
            with self.projecting():
                until(lambda: holder.execute(waits, (table,)).rowcount)

    def position(self):
        tracked = "select coalesce(max(notification_id), 0) from reports.tracking"
        return ask(self.reports, tracked)[0][0]

    def advances(self):
        before = self.position()
        until(lambda: self.position() > before)

    def expect_one_moment(self, ledger):
        """Expect the feeds as they were at the tracked position: no part of a later batch."""
        with psycopg.connect(self.reports) as holder:  # a killed process may still be committing
            holder.execute("lock table reports.tracking in share mode")
            assert copied(self.reports, LOG) == fed(ledger, self.position())


class People:
    """Those who score, rename, and take back what they entered; all choices are seeded."""

    def __init__(self, office, rng):
        self.office, self.rng = office, rng
        self.recorded, self.positions, self.day = Counter(), [], FIRST

    def write(self, stop):
        acts = [self.submit, self.adjust, self.rename_unit, self.rename_cluster, self.take_back]
        while not stop.wait(self.rng.uniform(0, 0.3)):
            (act,) = self.rng.choices(acts, [4, 4, 2, 1, 3])
            self.day += timedelta(days=1)
            with suppress(Refused):  # such as points that stand already
                self.positions.append(act().events[0].position)
                self.recorded[act.__name__] += 1

    def submit(self):
        unit = self.rng.choice(("PX04", "PX05", "PX07"))
        points = lines(I_1=str(self.rng.randint(300, 400)))
        return self.office.put(
            "scorecard.submit", member(unit), lines=points, **self.office.of(unit)
        )

    def adjust(self):
        unit = self.rng.choice(UNITS[:3])
        line = "select coalesce(review, self) from reading.score_line where unit = %s and criterion = 'I.2'"
        ((seen,),) = ask(self.office.stand.owner, line, unit)
        return self.office.put(
            "scorecard.adjust", HEAD, criterion="I.2", points=str(self.rng.randint(60, 125)),
            seen=seen, reason="Số liệu khác báo cáo", documents=[PAPER], **self.office.of(unit),
        )  # fmt: skip

    def rename_unit(self):
        unit, name = self.rng.choice(UNITS), f"Phường {self.day}"
        return self.office.put(
            "unit.rename", STANDING, unit=unit, name=name, from_day=self.day, document=PAPER
        )

    def rename_cluster(self):
        name = f"Cụm {self.day}"
        return self.office.put(
            "cluster.rename", CITY, cluster="C1", name=name, from_day=self.day, document=PAPER
        )

    def take_back(self):
        if not self.positions:
            return self.submit()
        position = self.rng.choice(self.positions[-3:])
        return self.office.put(
            "event.declare-error", STANDING, position=position, reason="Nhập nhầm đơn vị"
        )


@contextmanager
def writing(people):
    stop = Event()
    with ThreadPoolExecutor(1) as pool:
        work = pool.submit(people.write, stop)
        try:
            yield
        finally:
            stop.set()
            work.result()


def elsewhere_for_reports(postgres, held):
    """Return the owner's and the writer's address of a new database for reports."""
    owner, writer = held.enter_context(server.database(postgres)), role()
    access.admit_writer(owner, LOG, writer)
    return owner, make_conninfo(owner, user=writer)


def add_view(reports):
    """Make somebody's view and grants; return that reader's address."""
    reader = role()
    ask(reports, f"create role {reader} login; grant usage on schema reports to {reader}")
    ask(reports, VIEW.format(reader))
    return make_conninfo(reports, user=reader)


@pytest.mark.parametrize(("seed", "apart"), [(1, False), (2, True)], ids=["at home", "apart"])
def test_its_tables_end_equal_to_a_fresh_fill(postgres, template, tmp_path, seed, apart):
    rng = Random(seed)  # noqa: S311 — no secret
    with ExitStack() as held:
        stored = Stored(held.enter_context(server.database(postgres)), tmp_path / "data")
        unpack([kept("data.tar")], stored.data)
        load(stored.owner)
        program = Program(stored, stored.owner)
        if apart:  # only there can a view be older than the upgrade that brings the schema
            reports, writer = elsewhere_for_reports(postgres, held)
            program, reader = Program(stored, reports, THIDUA_REPORTS_URL=writer), add_view(reports)
        program.kill_at(stored.owner, "public.migrations")
        program.run("migrate")
        if not apart:
            reader = add_view(stored.owner)
        program.kill_at(program.reports, "reports.tracking")
        assert not any(copied(program.reports, LOG).values())

        ledger = held.enter_context(opened(stored))
        people = People(Office(Stand(stored.owner, "", ledger)), Random(seed))  # noqa: S311
        moments = ["rebuild", *rng.sample(WRITTEN, 2)]
        with writing(people):
            for moment in ["any", *rng.sample(moments, len(moments))]:
                if moment in WRITTEN:
                    program.kill_at(program.reports, f"reports.{moment}")
                else:
                    with program.projecting():
                        program.advances()
                        if moment == "rebuild":
                            program.run("rebuild")
                        program.advances()
                        time.sleep(rng.uniform(0, 1.2))  # the moment of the kill; awaits nothing
                program.expect_one_moment(ledger)
            until(lambda: len(people.recorded) == 5)  # every kind of act
        program.run("reports", "run")

        fresh, writer = elsewhere_for_reports(postgres, held)
        with closing(ReportKeeper(ledger, writer)) as keeper:
            assert keeper.catch_up() == program.position() == ledger.journal.head()[0]
        assert copied(program.reports, LOG) == copied(fresh, LOG) == fed(ledger)
        fresh_reader = add_view(fresh)
        for query in ("table public.points order by unit", "table reports.units order by unit"):
            assert ask(reader, query) == ask(fresh_reader, query) != []
