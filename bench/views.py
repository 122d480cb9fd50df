"""First views: pages as whoever opens them first after one changed figure gets them.

Each side of a comparison is a process of its own (`viewer`), which keeps its caches as a worker of
the service does. Before each view the council moves the same figure in every ledger.
"""

import json
import subprocess
import sys
from collections.abc import Callable, Container, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from decimal import Decimal
from itertools import cycle
from pathlib import Path
from statistics import median
from typing import NamedTuple

from bench.figures import NO_SLOWER, Figure, Seconds, Turns
from bench.invented.honest import SEASON, SIXTY, rosters
from bench.invented.ledgers import InventedLedger, InventedLedgers
from bench.invented.playing import determine
from bench.season import STANDING
from ledger.office.desk import sessions
from ledger.questions.scoring.scorecard import scorecard

PAGES = {
    "season": ("năm thi đua", f"/seasons/{SEASON}"),
    "start": ("đầu", "/"),
    "matters": ("cần xem", f"/seasons/{SEASON}/matters?row=1"),  # else a4848f1f shows five rows
    "reports": ("báo cáo", f"/seasons/{SEASON}/reports"),
    "unit": ("đơn vị", f"/seasons/{SEASON}/units/{{}}/scorecard"),
}
LARGE, TENTH, SMALL, MEMORY = "first-view-of", "tenth-season", "small-season", "worker-memory"
RESTARTED = "unit-after-restart"
NAMES = (*(f"{kind}-{p}" for kind in (LARGE, TENTH, SMALL) for p in PAGES), MEMORY, RESTARTED)
_OWN_BOUNDS = {
    f"{LARGE}-matters": 2.0,
    f"{LARGE}-unit": 2.0,
    f"{TENTH}-unit": None,
    f"{SMALL}-unit": 1.1,
}
_CRITERION, _EACH = "I.1", 6
_MOVED = cycle(rosters(SIXTY)["CUM-01"])
"""The units take turns, so that no card grows much longer than a real one."""


class _View(NamedTuple):
    seconds: float
    megabytes: float


class _Worker(NamedTuple):
    of: InventedLedger
    view: Callable[[str], _View]


def figures(
    ledgers: InventedLedgers, rounds: int, other: Path | None, wanted: Container[str]
) -> Iterator[Figure]:
    """Measure the wanted pages of the small season beside all that they are compared with."""
    units = sum(ledgers.sizes)
    kinds = {kind for kind in (LARGE, TENTH, SMALL) for p in PAGES if f"{kind}-{p}" in wanted}
    compared = {
        LARGE: (f"{10 * units} so với {units} đơn vị", 3.0),
        TENTH: ("năm thứ mười so với năm đầu", 1.3),
        SMALL: (f"{units} đơn vị, so với bản kia", NO_SLOWER),
    }
    with ExitStack() as stack:
        workers = {"": stack.enter_context(worker(ledgers.small))} if kinds else {}
        if LARGE in kinds:
            workers[LARGE] = stack.enter_context(worker(ledgers.large))
        if TENTH in kinds:
            workers[TENTH] = stack.enter_context(worker(ledgers.old))
        if SMALL in kinds and other:
            workers[SMALL] = stack.enter_context(worker(ledgers.small, other))
        for page, (title, path) in PAGES.items():
            names = {kind: name for kind in compared if (name := f"{kind}-{page}") in wanted}
            times = _times(workers, path, rounds) if names else {}
            for kind, name in names.items():
                says, (against, bound) = f"lần xem đầu trang {title}", compared[kind]
                if kind not in times:
                    plain = [median(some) * 1000 for some in times[""]]
                    yield Figure(name=name, says=f"{says}, {units} đơn vị", rounds=plain, unit="ms")
                    continue
                sides = times[kind], times[""]
                turns = Turns(*reversed(sides) if kind == SMALL else sides)
                yield Figure(
                    name=name,
                    says=f"{says}, {against}",
                    rounds=turns.ratios,
                    bound=_OWN_BOUNDS.get(name, bound),
                    beside=turns.milliseconds(),
                )
    if MEMORY in wanted:
        yield _memory(ledgers.large, 10 * units, other)
    if RESTARTED in wanted:
        yield _restarted(ledgers, units, rounds)


def _restarted(ledgers: InventedLedgers, units: int, rounds: int) -> Figure:
    """Measure a unit's page as a new process's first request."""
    turns = Turns([], [])
    for of, times in [(ledgers.large, turns.candidate), (ledgers.small, turns.reference)] * rounds:
        with worker(of) as new:
            times.append([first_views({"": new}, PAGES["unit"][1])[""].seconds])
    says = f"trang đơn vị ngay sau khi khởi động, {10 * units} so với {units} đơn vị"
    return Figure(
        name=RESTARTED, says=says, rounds=turns.ratios, bound=2.0, beside=turns.milliseconds()
    )


def _times(workers: Mapping[str, _Worker], path: str, rounds: int) -> dict[str, Seconds]:
    """Return each worker's times. A first round compiles the templates and does not count."""
    sides = [workers, dict(reversed([*workers.items()]))]
    _, *seen = [
        [first_views(sides[(r + n) % 2], path) for n in range(_EACH)] for r in range(rounds + 1)
    ]
    return {name: [[views[name].seconds for views in some] for some in seen] for name in workers}


def _memory(of: InventedLedger, units: int, other: Path | None) -> Figure:
    """Let new workers go through all pages some times; the figure is what they hold in the end."""
    says = f"bộ nhớ một tiến trình (RSS) sau mọi trang, {units} đơn vị"
    checkouts = {"ours": None, "theirs": other} if other else {"ours": None}
    with ExitStack() as stack:
        workers = {name: stack.enter_context(worker(of, at)) for name, at in checkouts.items()}
        paths = [path for _, path in PAGES.values()]
        passes = [[first_views(workers, path) for path in paths][-1] for _ in range(3)]
    ours = [views["ours"].megabytes for views in passes]
    if other is None:
        return Figure(name=MEMORY, says=says, rounds=ours, overall=ours[-1], unit="MB")
    ratios = [views["ours"].megabytes / views["theirs"].megabytes for views in passes]
    return Figure(
        name=MEMORY,
        says=f"{says}, so với bản kia",
        rounds=ratios,
        overall=ratios[-1],
        bound=1.2,
        beside=f"{ours[-1]:.0f} so với {passes[-1]['theirs'].megabytes:.0f} MB",
    )


def first_views(workers: Mapping[str, _Worker], path: str, unit: str = "") -> dict[str, _View]:
    """Change one figure in each ledger; then let one worker after the other open a page."""
    unit = unit or next(_MOVED)
    for ledger in {one.of.ledger for one in workers.values()}:
        line = next(x for x in scorecard(ledger, SEASON, unit).lines if x.criterion == _CRITERION)
        seen = line.council or line.agreed or Decimal(0)
        determine(ledger, unit, _CRITERION, seen - Decimal("0.01"), seen)
    return {name: one.view(path.format(unit)) for name, one in workers.items()}


@contextmanager
def worker(of: InventedLedger, checkout: Path | None = None) -> Iterator[_Worker]:
    """Yield a worker that runs this checkout's code, or that of another with its own `.venv`."""
    python = checkout.absolute() / ".venv/bin/python" if checkout else sys.executable
    program = Path(__file__).with_name("viewer.py").read_text("utf-8")
    given = [of.service, sessions.begin(of.ledger, STANDING.person), f"{SEASON}-12-20"]
    with subprocess.Popen(  # noqa: S603 — our own program
        [python, "-c", program], cwd=checkout, text=True,
        stdin=subprocess.PIPE, stdout=subprocess.PIPE,
    ) as process:  # fmt: skip

        def view(path: str) -> _View:
            print(path, file=process.stdin, flush=True)
            if not (answer := process.stdout and process.stdout.readline()):
                raise RuntimeError(f"{python} could not open {path}")
            return _View(*map(float, answer.split()))

        print(json.dumps(given), file=process.stdin, flush=True)
        yield _Worker(of, view)
