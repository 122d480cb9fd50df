"""`python -m bench [--counts | --write | --against DIR] [NAME …]`: 1 if a figure fails."""

import argparse
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from bench import judging
from bench.figures import DEFAULT, FIGURES
from bench.judging import KINDS, SLOWER, Counts
from ledger.settings import Settings

Ask = Callable[..., Any]
"""Calls a method of a `worker.Worker`, and returns its answer."""
_NOT_INHERITED = ("THIDUA_", "DATABASE_URL", "HOST", "PYTHON")


def main() -> int:
    """Measure the default figures, or those named; return the exit status."""
    given, names = _arguments()
    committed, failed, began = judging.read(), [], time.monotonic()
    with ExitStack() as stack:
        ours = stack.enter_context(_worker(Path(sys.executable)))
        theirs = stack.enter_context(_worker(given.against)) if given.against else None
        for name in names:
            print(name, flush=True)
            faults = []
            if name in DEFAULT:
                counts = ours("count", name)
                _print_counts(counts, committed.get(name, {}))
                if given.write:
                    committed[name] = counts
                faults = judging.count_faults(counts, committed.get(name))
            if not (given.counts or given.write):
                faults += _time_faults(name, ours, theirs)
            for worker in filter(None, (ours, theirs)):
                worker("close")
            if faults:
                print(f"  FAILED: {'; '.join(faults)}")
                failed.append(name)
    if given.write:
        judging.write({name: committed[name] for name in DEFAULT if name in committed})
    seconds = time.monotonic() - began
    print(f"\n{len(names)} figures in {seconds:.0f} s, {len(failed)} failed", *failed)
    return 1 if failed else 0


def _arguments() -> tuple[argparse.Namespace, list[str]]:
    """Return the options, and the names of the figures to measure."""
    parser = argparse.ArgumentParser(prog="python -m bench", description="Measure speed")
    parser.add_argument("names", nargs="*", metavar="NAME", help="the start of figures' names")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--counts", action="store_true", help="count, but do not time")
    mode.add_argument("--write", action="store_true", help="only count, and rewrite counts.toml")
    mode.add_argument(
        "--against", metavar="DIR", help="another checkout to compare times with",
        type=lambda checkout: Path(checkout, ".venv/bin/python").absolute(),
    )  # fmt: skip
    given = parser.parse_args()
    if given.against and not given.against.exists():
        parser.error(f"{given.against} is missing; run «make setup» in that checkout")
    known = DEFAULT if given.counts or given.write else FIGURES
    for start in given.names:
        if not any(name.startswith(start) for name in known):
            parser.error(f"no figure's name begins with «{start}»; there are: {', '.join(known)}")
    return given, [name for name in known if name.startswith(tuple(given.names))] or [*DEFAULT]


def _print_counts(counts: Counts, committed: Counts) -> None:
    change = {kind: f" ({counts.get(kind, 0) / n - 1:+.1%})" for kind, n in committed.items() if n}
    cells = (f"{counts[kind]:,} {kind}{change.get(kind, '')}" for kind in KINDS if kind in counts)
    print(f"  {'; '.join(cells)}", flush=True)


def _time_faults(name: str, ours: Ask, theirs: Ask | None) -> list[str]:
    """Print a figure's time against its references and the other checkout; return its faults."""
    figure = FIGURES[name]
    checkouts = [partial(worker, "time", name) for worker in filter(None, (ours, theirs))]
    references = [partial(ours, "time", name, n) for n in range(len(figure.references))]
    times = _in_turns([*checkouts, *references], figure.turns)
    cells = [f"{median(times[0]) * 1000:,.1f} ms"]
    for reference, seconds in zip(figure.references, times[len(checkouts) :], strict=True):
        aim = f" (aim ≤ {reference.aim:.2g})" if reference.aim else ""
        cells.append(f"{_ratio(times[0], seconds) * reference.share:.3g} × {reference.says}{aim}")
    print(f"  {'; '.join(cells)}")

    def compared(both: Sequence[Sequence[float]]) -> float:
        ratio = _ratio(both[0], both[1])
        print(f"  {ratio:.2f} × the other checkout (aim ≤ 1.15, limit {SLOWER})", flush=True)
        return ratio

    if theirs and judging.is_slower(
        compared(times), lambda: compared(_in_turns(checkouts, figure.turns))
    ):
        return ["slower than the other checkout in both measurements"]
    return []


def _in_turns(sides: Sequence[Callable[[], float]], turns: int) -> list[list[float]]:
    """Return each side's seconds. The order alternates, so that the machine's drift cancels."""
    seconds = {side: list[float]() for side in sides}
    for turn in range(turns):
        for side in reversed(sides) if turn % 2 else sides:
            seconds[side].append(side())
    return [*seconds.values()]


def _ratio(ours: Sequence[float], theirs: Sequence[float]) -> float:
    return median(a / b for a, b in zip(ours, theirs, strict=True))


@contextmanager
def _worker(python: Path) -> Iterator[Ask]:
    """Yield a worker on the product that is installed for an interpreter."""
    environment = {k: v for k, v in os.environ.items() if not k.startswith(_NOT_INHERITED)}
    environment |= {"THIDUA_DATA": str(Settings().data.absolute()), "PYTHONHASHSEED": "0"}
    with TemporaryDirectory() as directory:  # it offers this bench, but not this product
        Path(directory, "bench").symlink_to(Path(__file__).parent)
        with subprocess.Popen(  # noqa: S603 — our own program
            [python, "-m", "bench.worker"], cwd=directory, env=environment, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        ) as process:  # fmt: skip

            def ask(*call: object) -> object:
                print(json.dumps(call), file=process.stdin, flush=True)
                if not (answer := process.stdout and process.stdout.readline()):
                    sys.exit(f"{python} could not measure {call}")
                return json.loads(answer)

            ask("close")  # waits until it has started
            yield ask


if __name__ == "__main__":
    sys.exit(main())
