"""`python -m bench.province [--ledgers N]`: a province's ledgers under one service on two cores.

One ledger gets the demo; the others are copies of it, each with its own database, role and host
name. So they share events, keys and the reader's session, and no cache finds them different.

Memory is the proportional set size (PSS) of all processes of the service. Connections are all that
the server has but the bench's own. Both are sampled from the start of the service to the end.
Nothing is recorded while time is measured, so the server runs without fsync and copies faster.
"""

import argparse
import os
import shutil
import signal
import sys
import threading
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import partial
from http import HTTPMethod
from pathlib import Path
from statistics import median
from typing import NamedTuple

import psycopg

from bench.clients import Address, Answered, answered, expect, request
from bench.ground import run_directory
from bench.memory import held_kib
from bench.season import running
from ledger import demo
from ledger.accounts import sessions
from ledger.demo.places import SEASON
from ledger.journal.server.embedded import embedded
from ledger.journal.server.postmaster import Postmaster
from ledger.operations.bootstrap import addresses, keyring, open_log
from ledger.operations.bootstrap.opening import configured
from ledger.operations.bootstrap.reports import report_keeper
from ledger.operations.hosting.adding import add_ledger, begin_empty
from ledger.operations.hosting.register import Register
from ledger.settings import FIRST_START, Settings

LEDGERS, SPREAD = 126, 10
_CORES, _CROWD, _ROUNDS = 2, 20, 5
_MIB = 1024
_READER = "p-noi-vu"
_PAGES = (
    f"/seasons/{SEASON}",
    f"/seasons/{SEASON}/units/PA/scorecard",
    f"/seasons/{SEASON}/clusters/CUM-06/standings",
    f"/seasons/{SEASON}/units/PA/eligibility",
)
_CONNECTIONS = (
    "select count(*) from pg_stat_activity"
    " where backend_type = 'client backend' and pid <> pg_backend_pid()"
)
_SHARED = (
    "The ledgers are copies of the demo. They share events, signing keys and the reader's session; "
    "each has its own database, role and host name."
)


@dataclass
class Peaks:
    """The most that was seen at one time."""

    service_kib: int = 0
    server_kib: int = 0
    connections: int = 0

    def __str__(self) -> str:
        """Return the service's peaks in words."""
        return f"{self.service_kib / _MIB:.0f} MB, {self.connections} connections"


class Figure(NamedTuple):
    """The median of some rounds; without a bound it is not judged."""

    says: str
    rounds: Sequence[float]
    unit: str = "×"
    bound: float | None = None
    beside: str = ""

    @property
    def holds(self) -> bool:
        """Return whether the bound, if there is one, is kept."""
        return self.bound is None or median(self.rounds) <= self.bound

    def __str__(self) -> str:
        """Return the figure's line of the table."""
        verdict = "" if self.bound is None else "ok" if self.holds else "FAIL"
        bound = "" if self.bound is None else f"≤ {self.bound:g}"
        value = f"{median(self.rounds):,.2f} {self.unit}"
        return f"{verdict:<6}{self.says:<66}{value:>12} {bound:<7} {self.beside}".rstrip()


def main() -> int:
    """Measure and print; return 1 if a bound is missed."""
    parser = argparse.ArgumentParser(
        prog="python -m bench.province", description="Measure one service with many ledgers"
    )
    parser.add_argument("--ledgers", type=int, default=LEDGERS, metavar="N", help="how many")
    count = parser.parse_args().ledgers
    if count < SPREAD:
        parser.error(f"at least {SPREAD} ledgers are needed")
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:_CORES])  # and all that it starts
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # to clean up
    print(_SHARED, flush=True)
    began = time.monotonic()
    roomy = {"max_connections": "600"}  # so that the service, not the server, keeps the bound
    with run_directory() as directory, embedded(directory, fsync=False, settings=roomy) as server:
        service = Settings(ledgers=directory / "ledgers", database_url=server)
        register = Register(service, server)
        session = _fill(register, count)
        print(f"Made {count} ledgers in {time.monotonic() - began:.0f} s; measuring.", flush=True)
        figures = [*_served(register, directory, session), *_sizes(register)]
    print(*figures, sep="\n")
    return 0 if all(figure.holds for figure in figures) else 1


def _fill(register: Register, count: int) -> str:
    """Add the ledgers, with their logs and reports up to date; return a session of all."""
    first = add_ledger(register, "phuong-1", fill=_with_demo)
    with addresses(first) as where, configured(first) as ledger:
        session = sessions.begin(ledger, _READER)
        log = open_log(first, where.service, keyring(first))
        if log is None or not log.catch_up():
            raise RuntimeError("the demo's log was not published")
        with closing(report_keeper(first, where, ledger)) as keeper:
            keeper.catch_up()
    with psycopg.connect(str(first.database_url), autocommit=True) as owner:
        owner.execute("vacuum analyze")
    template = register.listing("phuong-1").database
    for n in range(2, count + 1):
        add_ledger(register, f"phuong-{n}", fill=partial(_copy, first.data), template=template)
    return session


def _with_demo(settings: Settings) -> None:
    begin_empty(settings)
    (settings.data / FIRST_START).unlink()
    with (
        configured(settings, write=True) as ledger,
        configured(settings, write=True, as_owner=True) as owner,
    ):
        demo.seed(ledger, owner)


def _copy(original: Path, settings: Settings) -> None:
    """Copy the files that a new ledger's directory lacks, and give its role its rights."""
    own = {file.name for file in settings.data.iterdir()}
    shutil.copytree(original, settings.data, ignore=lambda *_: own, dirs_exist_ok=True)
    with addresses(settings):
        pass


def _served(register: Register, directory: Path, session: str) -> Iterator[Figure]:
    hosts = [listing.host for listing in register.listings()]

    def pages(of: Sequence[str]) -> list[bytes]:
        """Return the request for each page at each host; no two in a row go to one host."""
        headers = {"Cookie": f"thidua-session={session}", "Accept": "text/html"}
        return [request(HTTPMethod.GET, p, headers | {"Host": h}) for p in _PAGES for h in of]

    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith("THIDUA_")},
        "THIDUA_LEDGERS": str(register.directory),
        "DATABASE_URL": register.server,
        "THIDUA_MAIL_FILE": "letters",  # a file for each ledger: reminders are worked out too
        "HOST": "127.0.0.1",
        "PORT": "0",
    }
    with (
        _sampled(register.server, directory) as (peaks, services),
        running(environment, services.append) as at,
    ):
        # Each on a new connection, so that every worker gets its share.
        openings = [_asked(at, [pages([host])[:2]]).seconds[0] for host in hosts]
        print(f"Opened {len(hosts)} ledgers; peaks so far: {peaks}", flush=True)
        spread, alone = pages(hosts[:SPREAD]), pages(hosts[:1] * SPREAD)
        _asked(at, [(spread * 2)[n : n + SPREAD] for n in range(0, 2 * _CROWD, 2)])
        print(f"Served {_CROWD} readers at once; peaks so far: {peaks}", flush=True)
        of_many, of_one = list[float](), list[float]()
        for n in range(_ROUNDS):
            sides = [(spread, of_many), (alone, of_one)]
            for requests, times in sides if n % 2 else reversed(sides):
                times.append(median(_asked(at, [requests]).seconds))
    yield Figure(
        says=f"peak memory of the service with {len(hosts)} ledgers, all processes (PSS)",
        rounds=[peaks.service_kib / _MIB],
        unit="MB",
        bound=2e9 // 2**20,
        beside=f"PostgreSQL: {peaks.server_kib / _MIB:.0f} MB",
    )
    yield Figure(
        says="peak connections to PostgreSQL",
        rounds=[peaks.connections],
        unit="",
        bound=99,
    )
    yield Figure(
        says=f"a page with requests spread over {SPREAD} ledgers, against one ledger",
        rounds=[many / one for many, one in zip(of_many, of_one, strict=True)],
        bound=1.5,
        beside=f"{median(of_many) * 1000:.1f} against {median(of_one) * 1000:.1f} ms",
    )
    yield Figure(
        says="the first page of an unopened ledger",
        rounds=[seconds * 1000 for seconds in openings],
        unit="ms",
    )


def _asked(at: Address, clients: Sequence[Sequence[bytes]]) -> Answered:
    load = answered(at, [iter(requests) for requests in clients], float("inf"))
    expect(load, 200)
    return load


@contextmanager
def _sampled(server: str, directory: Path) -> Iterator[tuple[Peaks, list[int]]]:
    """Yield the peaks, which rise within the block, and a list for the service's process id."""
    peaks, services, stop = Peaks(), list[int](), threading.Event()
    postmaster = Postmaster.of(directory / "postgres")
    if postmaster is None:
        raise RuntimeError("the server has ended")

    def connections() -> None:
        with psycopg.connect(server, autocommit=True) as connection:
            while not stop.wait(0.025):
                ((count,),) = connection.execute(_CONNECTIONS).fetchall()
                peaks.connections = max(peaks.connections, count)

    def memory() -> None:
        while not stop.wait(0.5):
            peaks.service_kib = max(peaks.service_kib, sum(map(held_kib, services)))
            peaks.server_kib = max(peaks.server_kib, held_kib(postmaster.pid))

    with ThreadPoolExecutor() as threads:
        samplers = [threads.submit(connections), threads.submit(memory)]
        try:
            yield peaks, services
        finally:
            stop.set()
        for sampler in samplers:
            sampler.result()  # one that failed has missed the peak


def _sizes(register: Register) -> Iterator[Figure]:
    first = register.settings_of("phuong-1")
    with psycopg.connect(str(first.database_url)) as owner:
        sizes = "select pg_database_size(current_database()), position from ledger.head"
        ((stored, events),) = owner.execute(sizes).fetchall()
    files = sum(file.stat().st_size for file in first.data.rglob("*") if file.is_file())
    yield Figure(
        says="one ledger's database, with schema reports",
        rounds=[stored / 2**20],
        unit="MB",
        beside=f"{events:,} events; its directory: {files / 2**20:.1f} MB",
    )


if __name__ == "__main__":
    sys.exit(main())
