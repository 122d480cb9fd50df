"""Readers: what acts pay while others watch the season, as on the last day for self-scores.

Fifty clients send the self-scores of all units in turn, as fast as they are answered. Each reader
opens the season's page once a second, also while the last one has not come yet.
"""

import shutil
from collections.abc import Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from http import HTTPMethod
from itertools import cycle, islice
from math import inf
from statistics import median
from threading import Event
from time import perf_counter

from api.sign_in.sessions import COOKIE
from bench import season
from bench.clients import Answered, answered, request
from bench.figures import Figure, Turns
from bench.ground import Ground
from bench.season import STANDING, YEAR, Served
from bench.serving import MANY, expect, self_scores
from ledger.office.desk import sessions

NAMES = ("acts-beside-readers",)
_UNITS, _READERS, _MOST_OPEN = 600, 5, 30


def figures(on: Ground, rounds: int, seconds: float) -> Iterator[Figure]:
    """Measure with and without readers in turns, each time for so many seconds."""
    data, turns, views = on.directory / "readers", Turns([], []), list[float]()
    with season.served(data, _UNITS) as served:
        of_units = [self_scores(served, unit) for unit in served.units]
        clients = [map(next, cycle(of_units[n::MANY])) for n in range(MANY)]
        expect(answered(served.at, [islice(acts, _UNITS // MANY) for acts in clients], inf), 201)
        _load(served, clients, _READERS, seconds)  # compiles the templates
        watched = 0.0
        sides = [(_READERS, turns.candidate), (0, turns.reference)]
        for _ in range(rounds):
            for readers, times in sides:
                load, waits = _load(served, clients, readers, seconds)
                times.append([1 / load.rate])
                views += waits
                watched += load.took if readers else 0
            sides.reverse()
    shutil.rmtree(data)
    yield Figure(
        name=NAMES[0],
        says=f"{MANY} máy khách gửi điểm, {_UNITS} đơn vị, có {_READERS} người xem so với không",
        rounds=turns.ratios,
        bound=1.5,
        beside=(
            f"{turns.rates(1, 1)}; {len(views) / watched:.1f} trang/s, "
            f"mỗi trang {median(views) * 1000:.0f} ms"
        ),
    )


def _load(
    served: Served, clients: Sequence[Iterator[bytes]], readers: int, seconds: float
) -> tuple[Answered, list[float]]:
    """Return how the acts were answered, and how long each page took meanwhile."""
    cookie, ended = f"{COOKIE}={sessions.begin(served.ledger, STANDING.person)}", Event()
    page = request(HTTPMethod.GET, f"/seasons/{YEAR}", {"Cookie": cookie, "Accept": "text/html"})

    def view() -> float:
        answer = answered(served.at, [iter([page])], inf)
        expect(answer, 200)
        return answer.took

    def read(due: float) -> list[float]:
        views: list[Future[float]] = []
        with ThreadPoolExecutor(_MOST_OPEN) as tabs:
            while not ended.wait(due + len(views) - perf_counter()):
                views.append(tabs.submit(view))
        return [one.result() for one in views]

    for _ in range(readers):  # steady readers would have seen the acts of the turn without them
        view()
    with ThreadPoolExecutor(_READERS) as threads:
        reading = threads.map(read, [perf_counter() + n / readers for n in range(readers)])
        try:
            load = answered(served.at, clients, seconds)
        finally:
            ended.set()
    expect(load, 201)
    return load, [wait for waits in reading for wait in waits]
