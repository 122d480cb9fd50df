"""Reporting: how fast schema `reports` is filled, how soon it shows an act, and what acts pay.

A fill writes every table from empty. The library's stock runner reads the same ledger and counts
its events by type in the same database, with one transaction for each; it gets the first events
only, and the rates are compared. Acts are self-scores, each of which moves all lines of a card.
"""

import shutil
import sys
import time
from collections import deque
from collections.abc import Container, Iterator
from contextlib import closing
from itertools import count, islice
from random import Random
from statistics import median, quantiles

import psycopg
from psycopg.sql import SQL

from bench import memory, office, season, stock
from bench.clients import answered
from bench.figures import Figure, Turns
from bench.ground import Ground, another, collecting_rarely
from bench.history import settle, store
from bench.integrating import head
from bench.office import Size
from bench.rebuilding import rebuild
from bench.season import Served
from bench.serving import MANY, UNITS, expect, self_scores
from ledger.exports.reporting.keeping import ReportKeeper
from ledger.exports.reporting.layout import OF_FEEDS, SOURCES, TRACKING, extend
from ledger.operations.bootstrap import open_ledger

FILLING = ("reports-fill-against-stock-runner", "reports-fill-memory-large-against-small")
FOLLOWING = (
    "reports-delay",
    "reports-acts-with-against-without",
    "reports-acts-of-fifty-with-against-without",
)
_LOG = "bench.thidua.local"
_FILLS = 3
_PATIENCE_SECONDS = 60.0
_LOOK_SECONDS = 0.05
_BARE_PAUSE_SECONDS = 1.0
"""A bare follower looks once a second. The product's own pause must not move the bound."""
_SHOWN = "select coalesce(max(position), 0) from reports.scores"
_COPIED = "select coalesce(max(position), 0) from reports.sources"


def filling(on: Ground, sizes: tuple[Size, Size], projected: int, rng: Random) -> Iterator[Figure]:
    """Measure the fill of the larger ledger beside the stock runner, and the peaks of both."""
    with another(on, "few_reports") as small, another(on, "many_reports") as large:
        for each, size in zip((small, large), sizes, strict=True):
            _record(each, size, rng)
        low, high = (memory.watched("bench.reporting", each.service)[0] for each in (small, large))
        yield _against_runner(large, projected)
        yield Figure(
            name=FILLING[1],
            says="bộ nhớ đỉnh khi chép sang reports (PSS), sổ lớn so với sổ nhỏ",
            rounds=[high / low],
            bound=1.1,
            beside=(
                f"{high / 1024:.0f} MB với {head(large):,} sự kiện, "
                f"{low / 1024:.0f} MB với {head(small):,}"
            ),
        )


def _record(on: Ground, size: Size, rng: Random) -> None:
    with psycopg.connect(on.owner, autocommit=True) as owner:
        store(owner, office.founding(size), rng)
        for year in size.years:
            store(owner, office.season(size, year, rng), rng)
    rebuild(on)
    if obstacles := extend(on.owner, home=True):
        raise RuntimeError(f"schema reports was not made: {obstacles}")
    settle(on.owner)


def _against_runner(on: Ground, projected: int) -> Figure:
    tables = SQL(", ").join(table.identifier for table in (TRACKING, SOURCES, *OF_FEEDS))
    turns, events = Turns([], []), head(on)
    with (
        closing(open_ledger(on.service, None)) as ledger,
        psycopg.connect(on.owner, autocommit=True) as owner,
        collecting_rarely(),  # as the service does, in which the tables are filled
    ):
        application = ledger.application(name=_LOG)
        for n in range(_FILLS):
            owner.execute(SQL("truncate {}").format(tables))
            turns.candidate.append([_fill(on.service)])
            turns.reference.append([stock.project(on.owner, f"counts{n}", projected, application)])
    return Figure(
        name=FILLING[0],
        says="chép cả sổ sang reports, so với ProjectionRunner gốc, mỗi sự kiện",
        rounds=turns.speedups(events / projected),
        bound=5.0,
        sense="least",
        beside=turns.rates(events, projected),
    )


def _fill(service: str) -> float:
    """Return how many seconds it takes to bring the tables up to the last event."""
    with closing(open_ledger(service, None)) as ledger:
        began = time.perf_counter()
        with closing(ReportKeeper(ledger, service, log=_LOG)) as keeper:
            if keeper.catch_up() != ledger.journal.head()[0] or keeper.trouble():
                raise RuntimeError(f"the tables are not whole: {keeper.trouble()}")
            return time.perf_counter() - began


def following(on: Ground, rounds: int, seconds: float, wanted: Container[str]) -> Iterator[Figure]:
    """Measure on a service that keeps the schema, beside one that does not."""
    data = on.directory / "reporting"
    with (
        season.served(data / "on", UNITS, {"THIDUA_REPORTS": "on"}) as keeping,
        season.served(data / "off", UNITS, {"THIDUA_REPORTS": "off"}) as bare,
    ):
        for served in (keeping, bare):
            _send(served, _acts(served), UNITS, clients=MANY)
        _caught_up(keeping)
        if FOLLOWING[0] in wanted:
            yield _delay(keeping, bare, 2 * seconds)
        for name, clients in zip(FOLLOWING[1:], (1, MANY), strict=True):
            if name in wanted:
                yield _with_against_without(name, (keeping, bare), rounds, seconds / 3, clients)
        if _position(bare, _COPIED):
            raise RuntimeError("the service that was to keep no reports has kept them")
    shutil.rmtree(data)


def _delay(keeping: Served, bare: Served, seconds: float) -> Figure:
    """Send acts at a steady pace; time each from its request until a query finds its lines."""
    acts, delays, end = _acts(keeping), [], time.perf_counter() + seconds
    waiting: deque[tuple[int, float]] = deque()
    while (began := time.perf_counter()) < end or waiting:
        if began < end:
            _send(keeping, acts, 1)
            waiting.append((keeping.ledger.journal.head()[0], began))
        elif began > end + _PATIENCE_SECONDS:
            raise TimeoutError("an act never showed in reports")
        time.sleep(_LOOK_SECONDS)
        shown = _position(keeping, _SHOWN)
        while waiting and waiting[0][0] <= shown:
            delays.append(time.perf_counter() - waiting.popleft()[1])
    # Its cards are to have as many events. The pause needs no measuring.
    loop = _send(bare, _acts(bare), len(delays)) / len(delays) + _BARE_PAUSE_SECONDS
    late = quantiles(delays, n=100, method="inclusive")[-1]
    return Figure(
        name=FOLLOWING[0],
        says="từ lúc gửi điểm đến lúc reports có (p99), so với gửi rồi chờ 1 s",
        rounds=[delay / loop for delay in delays],
        overall=late / loop,
        bound=1.9,
        beside=f"{late:.2f} so với {loop:.2f} s; trung vị {median(delays):.2f} s; "
        f"{len(delays)} lần",
    )


def _with_against_without(
    name: str, services: tuple[Served, Served], rounds: int, seconds: float, clients: int
) -> Figure:
    """Compare whole rounds, of about so many seconds: the median act never meets a batch."""
    keeping, bare = services
    paced = [_send(served, _acts(served), UNITS, clients=clients) for served in (bare, keeping)]
    _caught_up(keeping)
    turns, many = Turns([], []), max(round(UNITS * seconds / paced[0]), clients)
    sides = [(keeping, turns.candidate), (bare, turns.reference)]
    for _ in range(rounds):
        sides.reverse()
        for served, times in sides:
            times.append([_send(served, _acts(served), many, clients=clients) / many])
            _caught_up(keeping)  # or the other side would pay for the last batch
    return Figure(
        name=name,
        says=f"{clients} máy khách gửi điểm tự chấm, có chép sang reports so với không",
        rounds=turns.ratios,
        bound=1.15,
        beside=turns.rates(1, 1),
    )


def _acts(served: Served) -> Iterator[bytes]:
    """Send every unit's self-score in turn."""
    of_units = [self_scores(served, unit) for unit in served.units]
    return (next(of_units[n % UNITS]) for n in count())


def _send(served: Served, acts: Iterator[bytes], many: int, *, clients: int = 1) -> float:
    """Return how many seconds some clients take for so many acts together."""
    shares: list[list[bytes]] = [[] for _ in range(clients)]
    for n, request in enumerate(islice(acts, many)):  # one client for a unit: no acts conflict
        shares[n % UNITS % clients].append(request)
    load = answered(served.at, [*map(iter, shares)], _PATIENCE_SECONDS)
    expect(load, 201)
    return load.took


def _caught_up(served: Served) -> None:
    end = time.perf_counter() + _PATIENCE_SECONDS
    while _position(served, _COPIED) < served.ledger.journal.head()[0]:
        if time.perf_counter() > end:
            raise TimeoutError("reports did not reach the last event")
        time.sleep(_LOOK_SECONDS)


def _position(served: Served, query: str) -> int:
    with served.ledger.glancing() as connection:
        ((position,),) = connection.execute(query).fetchall()
    return int(position)


if __name__ == "__main__":
    _fill(sys.stdin.read())
