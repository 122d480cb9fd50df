"""Serving: one client and fifty over HTTP, against the same work done by the engine alone.

A season of 60 units is served by `thidua serve` as offices run it. The clients run in this process,
on connections that they keep, with requests made beforehand; each figure tells their share of the
processor.
"""

import json
import shutil
from collections.abc import Callable, Iterator, Mapping, Sequence
from http import HTTPMethod
from itertools import chain, count, islice
from statistics import median
from time import perf_counter
from typing import Any

from bench import season
from bench.clients import Answered, answered, request
from bench.figures import Figure, Turns, in_turns, p95
from bench.ground import Ground
from bench.season import STANDING, YEAR, Served, leaves, person
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.working_year.board import board
from ledger.questions.working_year.calendar import calendar, clusters_of

UNITS = 60
MANY = 50
_CARDS = 8
"""How many cards get a hundred self-scores."""
_HUNDRED = 100
_ROUNDS, _ASKED = 5, 20
_CARD_PAGE = f"/seasons/{YEAR}/units/{{}}/scorecard"
_NUMBERS = count(1)

NAMES = (
    "fifty-writing-against-engine",
    "fifty-writing-against-one",
    "fifty-reading-against-engine",
    "fifty-reading-against-one",
    "hundredth-self-score-against-first",
    "scorecard-page-against-its-json",
    "fifty-pages-against-their-json",
    "fifty-pages-against-one",
    "board-against-calendar",
)


def figures(on: Ground, seconds: float) -> Iterator[Figure]:
    """Measure everything on one service; each load lasts so many seconds."""
    data = on.directory / "serving"
    with season.served(data, UNITS) as served:
        for unit in served.units:
            expect(answered(served.at, [islice(self_scores(served, unit), 3)], 60.0), 201)
        yield board_against_calendar(served)
        yield from _reading(served, seconds)
        yield _page(served, seconds)
        yield from _pages(served, seconds)
        yield _hundredth(served)
        yield from _writing(served, seconds)  # last: no office sends thousands of batches
    shutil.rmtree(data)


def board_against_calendar(served: Served) -> Figure:
    """Measure what all 60 units owe, in 5 clusters, against the calendar of one cluster."""
    cluster, *_ = clusters_of(served.ledger, YEAR)
    turns = in_turns(
        lambda _: board(served.ledger, YEAR, STANDING),
        lambda _: calendar(served.ledger, YEAR, cluster),
        [range(_ASKED)] * _ROUNDS,
    )
    return Figure(
        name="board-against-calendar",
        says=f"việc cần làm của {UNITS} đơn vị, so với lịch của một cụm, khối",
        rounds=turns.ratios,
        aim=3.0,
        beside=turns.milliseconds(),
    )


def _writing(served: Served, seconds: float) -> Iterator[Figure]:
    engine, one, fifty = _by_turns(
        seconds,
        lambda part: _rate(lambda: _put_batch(served), part),
        lambda part: _load(served, 1, part, _batches, 201),
        lambda part: _load(served, MANY, part, _batches, 201),
    )
    yield _against_engine("fifty-writing-against-engine", "ghi", fifty, engine, 0.38)
    yield _against_one("fifty-writing-against-one", "ghi", fifty, one)


def _reading(served: Served, seconds: float) -> Iterator[Figure]:
    units = count()
    engine, one, fifty = _by_turns(
        seconds,
        lambda part: _rate(
            lambda: scorecard(served.ledger, YEAR, served.units[next(units) % UNITS]), part
        ),
        lambda part: _load(served, 1, part, _cards, 200),
        lambda part: _load(served, MANY, part, _cards, 200),
    )
    yield _against_engine("fifty-reading-against-engine", "đọc", fifty, engine, 0.38)
    yield _against_one("fifty-reading-against-one", "đọc", fifty, one)


def _by_turns(seconds: float, *works: Callable[[float], Any]) -> list[Sequence[Any]]:
    """Return what each work gave in each round; it has a part of the seconds in every one.

    So a slow moment of the machine is not one side's alone.
    """
    rounds = [[work(seconds / _ROUNDS) for work in works] for _ in range(_ROUNDS)]
    return [*zip(*rounds, strict=True)]


def _hundredth(served: Served) -> Figure:
    first, last = [], []
    for unit in served.units[-_CARDS:]:
        load = answered(served.at, [islice(self_scores(served, unit), _HUNDRED)], 60.0)
        expect(load, 201)
        first.append(median(load.seconds[:5]))
        last.append(median(load.seconds[-5:]))
    return Figure(
        name="hundredth-self-score-against-first",
        says="lần gửi điểm tự chấm thứ một trăm của một phiếu, so với lần đầu",
        rounds=[b / a for a, b in zip(first, last, strict=True)],
        overall=median(last) / median(first),
        bound=2.0,
        beside=f"{median(last) * 1000:.1f} ms so với {median(first) * 1000:.1f} ms",
    )


def _pages(served: Served, seconds: float) -> Iterator[Figure]:
    one, fifty, answers = _by_turns(
        seconds,
        lambda part: _load(served, 1, part, lambda s: _reads(s, _CARD_PAGE), 200),
        lambda part: _load(served, MANY, part, lambda s: _reads(s, _CARD_PAGE), 200),
        lambda part: _load(served, MANY, part, _cards, 200),
    )
    late, quick = [p95(load.seconds) for load in fifty], [p95(load.seconds) for load in answers]
    yield Figure(
        name="fifty-pages-against-their-json",
        says=f"{MANY} người cùng mở trang phiếu (p95), so với dữ liệu JSON của nó",
        rounds=[page / answer for page, answer in zip(late, quick, strict=True)],
        aim=3.0,
        beside=f"{median(late) * 1000:.0f} ms so với {median(quick) * 1000:.0f} ms",
    )
    yield _against_one("fifty-pages-against-one", "mở trang phiếu", fifty, one)


def _page(served: Served, seconds: float) -> Figure:
    """Measure repeated views; `bench.views` has the first ones."""
    for supply in (lambda s: _reads(s, _CARD_PAGE), _cards):
        # Each process of the service has a cache of its own, and each client stays with one.
        expect(answered(served.at, [islice(supply(served), UNITS) for _ in range(8)], 60.0), 200)
    pages, answers = _by_turns(
        seconds,
        lambda part: _load(served, 1, part, lambda s: _reads(s, _CARD_PAGE), 200).seconds,
        lambda part: _load(served, 1, part, _cards, 200).seconds,
    )
    page, answer = (median(chain.from_iterable(times)) for times in (pages, answers))
    return Figure(
        name="scorecard-page-against-its-json",
        says="xem lại trang phiếu chấm điểm, so với dữ liệu JSON của nó",
        rounds=Turns([*pages], [*answers]).ratios,
        overall=page / answer,
        aim=3.0,
        beside=f"{page * 1000:.2f} ms so với {answer * 1000:.2f} ms",
    )


def _against_engine(
    name: str, says: str, many: Sequence[Answered], engine: Sequence[float], bound: float
) -> Figure:
    return Figure(
        name=name,
        says=f"{MANY} máy khách cùng {says} qua HTTP, so với riêng lõi sổ cái",
        rounds=[load.rate / rate for load, rate in zip(many, engine, strict=True)],
        bound=bound,
        sense="least",
        beside=f"{_typical(many):,.0f} so với {median(engine):,.0f}/s; {_client(many)}",
    )


def _against_one(name: str, says: str, many: Sequence[Answered], one: Sequence[Answered]) -> Figure:
    return Figure(
        name=name,
        says=f"{MANY} máy khách cùng {says}, so với một máy khách",
        rounds=[load.rate / alone.rate for load, alone in zip(many, one, strict=True)],
        bound=1.0,
        sense="least",
        beside=f"{_typical(many):,.0f} so với {_typical(one):,.0f}/s; {_client(many)}",
    )


def _typical(loads: Sequence[Answered]) -> float:
    return median(load.rate for load in loads)


def _client(loads: Sequence[Answered]) -> str:
    share = sum(load.client for load in loads) / sum(load.took for load in loads)
    return f"máy khách dùng {share:.0%} một nhân"


def _load(
    served: Served,
    clients: int,
    seconds: float,
    supply: Callable[[Served], Iterator[bytes]],
    status: int,
) -> Answered:
    load = answered(served.at, [supply(served) for _ in range(clients)], seconds)
    expect(load, status)
    return load


def expect(load: Answered, status: int) -> None:
    """Stop the run if anything was answered otherwise: the figure would mean nothing."""
    if {*load.statuses} != {status}:
        raise RuntimeError(f"answered {dict(load.statuses)}: {load.odd[:2000]!r}")


def _rate(act: Callable[[], object], seconds: float) -> float:
    """Return how often a second something can be done, one after the other."""
    done, began = 0, perf_counter()
    while (took := perf_counter() - began) < seconds:
        act()
        done += 1
    return done / took


def _as(served: Served, who: str, acting: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {served.tokens[who]}", "Acting-As": acting}


def _cards(served: Served) -> Iterator[bytes]:
    return _reads(served, f"/v1/seasons/{YEAR}/units/{{}}/scorecard")


def _reads(served: Served, path: str) -> Iterator[bytes]:
    """Ask for every unit's card in turn, beginning with another unit each time."""
    for n in count(next(_NUMBERS) * 7):
        unit = served.units[n % UNITS]
        yield request(
            HTTPMethod.GET, path.format(unit), _as(served, person(unit), f"{unit}:MEMBER")
        )


def self_scores(served: Served, unit: str) -> Iterator[bytes]:
    """Send a unit's self-score again and again, with other points each time."""
    headers = _as(served, person(unit), f"{unit}:MEMBER")
    for n in count():
        lines = [
            {"criterion": c, "points": f"{most - n % 3 * 0.5:.2f}"} for c, most in leaves().items()
        ]
        yield request(
            HTTPMethod.POST,
            f"/v1/seasons/{YEAR}/units/{unit}/scorecard/submissions",
            {**headers, "Idempotency-Key": f"self-{unit}-{next(_NUMBERS)}"},
            json.dumps({"lines": lines}).encode(),
        )


def _batch(served: Served, n: int) -> Mapping[str, object]:
    document = {"printed": f"{n}/CV-UBND", "date": "2026-11-12", "issuer": "UBND quận"}
    paper = {"code": "VB-01", "units": [served.units[n % UNITS]], "kind": "NHAC_NHO"}
    return {
        "month": "2026-11",
        "sent_on": "2026-12-02",
        "documents": [{**paper, "document": document}],
    }


def _batches(served: Served) -> Iterator[bytes]:
    headers = _as(served, "van-phong", "VP:OFFICE")
    for n in _NUMBERS:
        yield request(
            HTTPMethod.POST,
            f"/v1/seasons/{YEAR}/reprimand-batches/B{n}/forwardings",
            {**headers, "Idempotency-Key": f"batch-{n}"},
            json.dumps(_batch(served, n)).encode(),
        )


def _put_batch(served: Served) -> None:
    n = next(_NUMBERS)
    body = ACTIONS["reprimand.forward"].body.model_validate(_batch(served, n))
    by = Actor(person="van-phong", body="VP", role=Role.OFFICE)
    place = {"season": YEAR, "batch": f"B{n}"}
    put(served.ledger, "reprimand.forward", place, body, by=by, command=f"batch-{n}")
