"""Serving: acts and queries over HTTP, by one client or fifty, alone or beside readers.

Times are those of `thidua serve` as offices run it, with requests made beforehand. Its background
work follows the clock, so counts come from the same application in this process.
"""

import json
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing
from datetime import date
from functools import partial
from http import HTTPMethod
from itertools import count, cycle, islice
from math import inf

from api.sign_in.demo_issuer import demo_issuer
from bench import season
from bench.clients import answered, expect, request
from bench.counting import Seconds, Step, Steps
from bench.history import settle
from bench.season import YEAR, Served, leaves, person
from bench.signing import KEYS
from bench.stage import SERVED_UNITS, Stage
from bench.views import application, signed_in, view
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.operations.bootstrap import open_ledger
from ledger.questions.scoring.scorecard import scorecard
from ledger.settings import Settings

MANY = 50
_READERS, _MOST_OPEN = 5, 30
_SEASON_PAGE = f"/seasons/{YEAR}"
_LAST_DAY = date(int(YEAR), 12, 2)
_NUMBERS = count()
Request = Callable[[Served, int], bytes]
"""Makes the request with a number; the units take turns."""


def in_process(acts: int, stage: Stage, *, read: bool = False) -> Steps:
    """Send the self-scores of some units; if `read`, open the season's page after them."""
    with stage.copy() as on:
        with closing(open_ledger(on.owner, KEYS)) as owner:
            owner.today = lambda: _LAST_DAY
            units = season.open_season(owner, SERVED_UNITS)
        settle(on.owner)
        issuer = demo_issuer(on.directory, Settings().audience)
        tokens = {person(unit): issuer.issue(person(unit)) for unit in units}
        scores = (_self_score(tokens, unit, n) for n, unit in enumerate(cycle(units)))
        with application(on, _LAST_DAY) as (ledger, client):

            def send(reader: dict[str, str]) -> None:
                for path, headers, body in islice(scores, acts):
                    client.post(path, headers=headers, json=body).raise_for_status()
                if read:
                    view(client, _SEASON_PAGE, reader)

            while True:
                yield partial(send, signed_in(ledger))


def load(make: Request, clients: int, stage: Stage, *, requests: int = SERVED_UNITS) -> Steps:
    """Let some clients share requests, and send them as fast as they are answered."""
    while True:
        made = [make(stage.served, n) for n in islice(_NUMBERS, requests)]
        yield partial(_send, stage.served, made, clients)


def beside_readers(stage: Stage) -> Steps:
    """Let fifty clients send all self-scores while five readers watch the season.

    Each reader opens its page once a second, also while the last one has not come yet.
    """
    page = request(HTTPMethod.GET, _SEASON_PAGE, signed_in(stage.served.ledger))
    open_page = partial(_send, stage.served, [page], 1)

    def watched(acts: Step) -> object:
        with ThreadPoolExecutor(_MOST_OPEN) as threads:
            sending = threads.submit(acts)
            views = [threads.submit(open_page)]
            while wait([sending], 1 / _READERS).not_done:
                views.append(threads.submit(open_page))
        for opened in views:
            opened.result()
        return sending.result()

    for acts in load(self_score, MANY, stage):
        for _ in range(_READERS):  # steady readers would have seen the earlier acts
            open_page()
        yield partial(watched, acts)


def engine(work: Callable[[Served, int], object], stage: Stage) -> Steps:
    """Do the work of a load without HTTP."""
    served = stage.served
    while True:
        yield lambda: [work(served, n) for n in islice(_NUMBERS, SERVED_UNITS)]


def reading(clients: int, stage: Stage) -> Steps:
    """Read every unit's card, once each has its self-score."""
    next(load(self_score, MANY, stage))()
    return load(_card, clients, stage)


def read_card(served: Served, n: int) -> object:
    """Return a card from the engine."""
    return scorecard(served.ledger, YEAR, served.units[n % SERVED_UNITS])


def self_score(served: Served, n: int) -> bytes:
    """Return a unit's self-score, with other points than its last."""
    path, headers, body = _self_score(served.tokens, served.units[n % SERVED_UNITS], n)
    return request(HTTPMethod.POST, path, headers, json.dumps(body).encode())


def batch(served: Served, n: int) -> bytes:
    """Return the request that forwards a new batch of reprimands."""
    return request(
        HTTPMethod.POST,
        f"/v1/seasons/{YEAR}/reprimand-batches/B{n}/forwardings",
        {**_as(served.tokens["van-phong"], "VP:OFFICE"), "Idempotency-Key": f"batch-{n}"},
        json.dumps(_batch(served, n)).encode(),
    )


def put_batch(served: Served, n: int) -> None:
    """Record the same batch through the engine."""
    body = ACTIONS["reprimand.forward"].body.model_validate(_batch(served, n))
    by = Actor(person="van-phong", body="VP", role=Role.OFFICE)
    place = {"season": YEAR, "batch": f"B{n}"}
    put(served.ledger, "reprimand.forward", place, body, by=by, command=f"batch-{n}")


def _send(served: Served, requests: Sequence[bytes], clients: int) -> Seconds:
    answers = answered(served.at, [iter(requests[n::clients]) for n in range(clients)], inf)
    expect(answers, 201 if requests[0].startswith(b"POST") else 200)
    return Seconds(answers.took)


def _as(token: str, acting: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {token}", "Acting-As": acting}


def _card(served: Served, n: int) -> bytes:
    unit = served.units[n % SERVED_UNITS]
    headers = _as(served.tokens[person(unit)], f"{unit}:MEMBER")
    return request(HTTPMethod.GET, f"/v1/seasons/{YEAR}/units/{unit}/scorecard", headers)


def _self_score(tokens: Mapping[str, str], unit: str, n: int) -> tuple[str, dict[str, str], object]:
    less = n // SERVED_UNITS % 500 / 100
    lines = [{"criterion": c, "points": f"{most - less:.2f}"} for c, most in leaves().items()]
    headers = {**_as(tokens[person(unit)], f"{unit}:MEMBER"), "Idempotency-Key": f"self-{n}"}
    return f"/v1/seasons/{YEAR}/units/{unit}/scorecard/submissions", headers, {"lines": lines}


def _batch(served: Served, n: int) -> Mapping[str, object]:
    document = {"printed": f"{n}/CV-UBND", "date": "2026-11-12", "issuer": "UBND quận"}
    paper = {"code": "VB-01", "units": [served.units[n % SERVED_UNITS]], "kind": "NHAC_NHO"}
    return {
        "month": "2026-11",
        "sent_on": "2026-12-02",
        "documents": [{**paper, "document": document}],
    }
