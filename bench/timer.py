"""A worker that does the work named on each line of standard input, and tells its seconds.

Another checkout runs this same text with its own `bench` and its own ledger, so it uses only what
earlier commits have too. Its arguments name the scene, and give the size of a history.
"""

import gc
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from itertools import count, islice
from pathlib import Path
from random import Random
from urllib.request import ProxyHandler, build_opener

import psycopg

from bench import deciding, rebuilding, season, serving, verifying
from bench.cards import leaves, life_in_review
from bench.clients import answered
from bench.ground import ground, journal, run_directory
from bench.history import in_order
from bench.office import CLUSTER_OF, Size
from bench.serving import expect, self_scores
from bench.signing import KEYS
from ledger.operations.bootstrap import open_ledger
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.working_year.board import board

# ruff: noqa: SLF001 — the other checkout's modules have these names

Works = dict[str, Callable[[], float]]
_PROGRAM = str(Path(sys.executable).with_name("thidua"))
_IDLE_SECONDS = 10
_OF_DOCS = (
    "/docs", "/static/swagger/swagger-ui.css", "/static/swagger/swagger-ui-bundle.js",
    "/static/explorer.js", "/openapi.json",
)  # fmt: skip


def _took(work: Callable[[], object]) -> float:
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


@contextmanager
def _running_office() -> Iterator[Works]:
    """Yield commands as whole processes, and an act over HTTP, beside a running service."""
    with (
        run_directory() as data,
        season.served(data, season.CLUSTER_OF, {"THIDUA_WORKERS": "1"}) as served,
    ):
        environment, turn = {**os.environ, "THIDUA_DATA": str(data)}, count()
        first, *others = (self_scores(served, unit) for unit in served.units)

        def run(*words: str, status: int = 0, into: int = subprocess.DEVNULL) -> None:
            ran = subprocess.run(  # noqa: S603 — our own program
                [_PROGRAM, *words],
                env=environment,
                stdout=into,
                stderr=subprocess.PIPE,
                check=False,
            )
            if ran.returncode != status or ran.stderr:
                raise RuntimeError(ran)

        def send(scores: Iterator[bytes]) -> float:
            expect(load := answered(served.at, [iter([next(scores)])], 60.0), 201)
            return load.took

        def on_terminal() -> float:
            screen, terminal = os.openpty()
            with os.fdopen(screen), os.fdopen(terminal):
                return _took(partial(explain, into=terminal))

        send(first)
        explain = partial(run, "explain", season.YEAR, served.units[0])
        yield {
            "check": partial(_took, partial(run, "check", "examples/submitted.csv", status=1)),
            "explain": partial(_took, explain),
            "explain-on-terminal": on_terminal,
            "act-over-http": lambda: send(others[next(turn) % len(others)]),
        }


@contextmanager
def _reading() -> Iterator[Works]:
    """Yield the board of a served season, and repeated views of its units' pages."""
    with run_directory() as data, season.served(data, serving.UNITS) as served:
        for unit in served.units:
            expect(answered(served.at, [islice(self_scores(served, unit), 3)], 60.0), 201)

        def pages(clients: int, each: int) -> float:
            reads = (serving._reads(served, serving._CARD_PAGE) for _ in range(clients))
            expect(load := answered(served.at, [islice(one, each) for one in reads], 60.0), 200)
            return load.took

        pages(8, serving.UNITS)  # each process of the service has a cache of its own
        yield {
            "board": partial(_took, partial(board, served.ledger, season.YEAR, season.STANDING)),
            "unit-page": partial(pages, 1, serving.UNITS),
            "unit-page-fifty": partial(pages, serving.MANY, 4),
        }


@contextmanager
def _starting() -> Iterator[Works]:
    """Yield the start of a service, and the fetching of all that /docs needs from a new one."""
    with run_directory() as data:
        with season.served(data, season.CLUSTER_OF):
            environment = {**os.environ, "THIDUA_DATA": str(data), "PORT": "0"}
        browser = build_opener(ProxyHandler({}))

        def start() -> float:
            with ExitStack() as running:
                return _took(lambda: running.enter_context(season.running(environment)))

        def fetch(address: str) -> None:
            with closing(browser.open(address)) as answer:
                answer.read()

        def docs() -> float:
            with season.running(environment) as (host, port):
                time.sleep(_IDLE_SECONDS)
                return sum(_took(partial(fetch, f"http://{host}:{port}{at}")) for at in _OF_DOCS)

        yield {"start": start, "docs": docs}


@contextmanager
def _writing(rng: Random) -> Iterator[Works]:
    """Yield one adjustment, and one of all lines of a cluster, each on cards of its own."""
    streams = (f"scorecard/{deciding.SEASON}/T-{n:05d}" for n in count())
    opening = 2 + sum(leaf.scored_by != "SELF" for leaf in leaves().values())
    with ground() as on, journal(on) as ours, psycopg.connect(on.owner, autocommit=True) as owner:

        def cards(many: int, events: int) -> list[str]:
            new = [next(streams) for _ in range(many)]
            in_order(owner, (life_in_review(stream, "C01", events, rng) for stream in new))
            return new

        def usual() -> float:
            return _took(partial(deciding.decide, ours, cards(1, deciding.STREAM)[0], rng))

        def long() -> float:
            return _took(partial(deciding._at_once, ours, cards(CLUSTER_OF, opening), rng))

        yield {"act-usual": usual, "act-long": long}


@contextmanager
def _verifying(size: Size, rng: Random) -> Iterator[Works]:
    with ground() as on:
        verifying._filled(on, size, rng)
        with closing(open_ledger(on.service, KEYS)) as ledger:

            def verdicts() -> float:
                year, units = (
                    str(rng.choice(size.years)),
                    size.roster(rng.randint(1, size.clusters)),
                )
                return _took(lambda: [eligibility(ledger, year, unit) for unit in units])

            yield {
                "verification": lambda: verifying._verification(on, signatures=False)[0],
                "verification-signed": lambda: verifying._verification(on, signatures=True)[0],
                "rebuild": partial(_took, partial(rebuilding.rebuild, on)),
                "eligibility": verdicts,
            }


def _work(scene: str, clusters: str, seasons: str) -> None:
    rng = Random(1)  # noqa: S311 — the same history in both checkouts
    scenes = {
        "office": _running_office(),
        "reading": _reading(),
        "starting": _starting(),
        "writing": _writing(rng),
        "verifying": _verifying(Size(clusters=int(clusters), seasons=int(seasons)), rng),
    }
    with scenes[scene] as works:
        gc.freeze()
        print("ready", flush=True)
        for name in sys.stdin:
            print(works[name.strip()](), flush=True)


if __name__ == "__main__":
    _work(*sys.argv[1:])
