"""`python -m bench.sweep`: every reading command, GET route and page, at 20 and at 200 units.

Each runs with empty caches, on a year of one cluster and on a year of clusters of ten. The sweep
fails if ten times the units cost more than twelve times the calls, or if a request is refused.
"""

import argparse
import gc
import json
import os
import sys
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import chdir, contextmanager, redirect_stderr, redirect_stdout
from datetime import date
from io import BytesIO, TextIOWrapper
from itertools import product
from pathlib import Path
from secrets import randbelow
from shlex import split
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch
from urllib.parse import urlencode

from fastapi.dependencies.utils import get_flat_params
from fastapi.routing import APIRoute
from starlette.testclient import TestClient
from typer.main import get_command

from api.app import create_app
from api.opening import believed
from api.sign_in.sessions import COOKIE
from bench.calls import counting
from bench.ground import collecting_rarely, run_directory
from bench.invented.flat_year import SEASON, write_year
from bench.stage import forget_events
from ledger import cli
from ledger.accounts import sessions
from ledger.acts.act import ACTIONS
from ledger.acts.act_help import SAMPLE_EXAMPLES
from ledger.aggregates.scorecard import Scorecard
from ledger.cli.language import INSPECTING, VERIFYING
from ledger.cli.program import program
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.reporting.feed_requests import SERVED
from ledger.exports.season_reports.query import REPORTS
from ledger.ledger import Ledger
from ledger.operations.bootstrap.opening import configured
from ledger.settings import Settings

SIZES, SMALL_CLUSTER, GROWTH = (20, 200), 10, 12
_COMMANDS = f"{INSPECTING} {VERIFYING} feed results self-score-form paper meeting-papers".split()
_HATS = ("PNV:STANDING_BODY", "U1:HEAD", "U5:MEMBER", "HDTDKT:COUNCIL", "PNV:ADMIN")
_SUBJECTS = ("U5", "C1", "D1", SEASON)
_SCENARIO = {"season": SEASON, "decisions": [{"kind": "UPHOLD_DISAGREEMENT", "disagreement": "D1"}]}
_VALUES: Mapping[str, list[str]] = {
    "season": [SEASON], "unit": ["U5"], "cluster": ["C1"], "group": ["CHUNG"], "criterion": ["I.1"],
    "dispute": ["D1"], "dispute_code": ["D1"], "position": ["{position}"], "code": ["U5"],
    "body": ["U5"],
    "office": ["U1"], "person": ["import"], "who": ["import"], "q": ["ward"], "old": ["10"],
    "new": ["60"], "earlier": ["1"], "later": ["1"], "id": ["B.II.2"], "clause": ["B.II.2"],
    "regulation": ["ha-dong-2024"], "file": ["scenario.json"], "hat": ["{hat}"], "feed": [*SERVED],
    "name": [*SERVED], "report": [*REPORTS], "paper": [*PaperKind], "kind": [*PaperKind],
    "about": ["{about}"], "act": [*SAMPLE_EXAMPLES],
}  # fmt: skip
"""Values for the parameters. What needs another one is listed as not reached."""
_CLERK = f"--season {SEASON} --reason Met --as import:PNV:STANDING_BODY"
_CLAIM = "--cluster C1 --code D1 --kind SCORE --unit U5 --criterion I.1 --claimed 1"
_PREPARATION = (
    "load year",
    *(f"role grant import {hat.replace(':', ' ')} --from 2024-01-01 --as import:PNV:ADMIN"
      for hat in ("U1:MEMBER", "U5:MEMBER", "HDTDKT:COUNCIL")),
    f"act dispute.raise {_CLAIM} --on 2024-12-30 --on-behalf-of U5 --source Letter {_CLERK}",
    f"act dispute.escalate --dispute D1 --on 2024-12-30 {_CLERK}",
)  # fmt: skip


class Cost(NamedTuple):
    """What one command or request took."""

    seconds: float
    calls: int
    answered: bool


class Reader:
    """Runs commands and requests on one ledger; those that begin with a slash are requests."""

    def __init__(self, ledger: Ledger) -> None:
        """Sign in as the person who loaded the year."""
        self._ledger, self.app = ledger, create_app(ledger, believed(Settings()))
        self._client = TestClient(self.app, "http://127.0.0.1", client=("127.0.0.1", 1))
        self._client.cookies.set(COOKIE, sessions.begin(ledger, "import"))
        self._adjustment = ledger.state(Scorecard, SEASON, "U5").figures_at

    def answers(self, asked: str) -> bool:
        """Run a command or request with empty caches; return whether it succeeded."""
        asked = asked.replace("{position}", str(self._adjustment))  # the same kind at every size
        forget_events()
        self._ledger._recorder.history_changed()  # noqa: SLF001 — empties the ledger's own caches
        if not asked.startswith("/"):
            return _run(asked) == ""
        accept = {"Accept": "*/*" if asked.startswith("/v1/") else "text/html"}
        return self._client.get(asked, headers=accept).is_success

    def cost(self, asked: str) -> Cost:
        """Run a command or request twice: for its CPU time, and to count its calls."""
        began, counts = time.process_time(), Counter[str]()
        answered = self.answers(asked)
        seconds = time.process_time() - began
        with counting(counts):
            self.answers(asked)
        return Cost(seconds, counts["calls"], answered)

    def listed(self) -> Iterator[tuple[str, list[str]]]:
        """Yield each command and route, with the ways to ask it that `_VALUES` allows."""
        commands = get_command(program()).commands  # type: ignore[attr-defined]
        for name in _COMMANDS:
            required = [given.name for given in commands[name].params if given.required]
            yield name, [" ".join([name, *values.values()]) for values in _choices(required)]
        for route in self.app.routes:
            if isinstance(route, APIRoute) and "GET" in (route.methods or ()):
                given = get_flat_params(route.dependant)
                required = [field.alias for field in given if field.field_info.is_required()]
                yield route.path, [_address(route, values) for values in _choices(required)]

    def completed(self, asked: str) -> str | None:
        """Return a request with the first role and subject for which it succeeds, if any."""
        tries = (
            asked.format(hat=hat, about=about, position="{position}")
            for hat, about in product(_HATS, _SUBJECTS)
        )
        return next(filter(self.answers, dict.fromkeys(tries)), None)


def _choices(parameters: list[str]) -> Iterator[dict[str, str]]:
    names = [*dict.fromkeys(parameters)]
    for values in product(*(_VALUES.get(name, ()) for name in names)):
        yield dict(zip(names, values, strict=True))


def _address(route: APIRoute, values: dict[str, str]) -> str:
    query = {name: value for name, value in values.items() if name not in route.param_convertors}
    if action := ACTIONS.get(values.get("act", "")) if "/acts/" in route.path else None:
        query = {name: _VALUES.get(name, [""])[0] for name in action.parameters}
    return route.path_format.format(**values) + f"?{urlencode(query)}" * bool(query)


def _run(command: str) -> str:
    """Run a command in this process; return what it printed if it failed, else nothing."""
    printed = TextIOWrapper(raw := BytesIO(), "utf-8", write_through=True)
    with (
        TemporaryDirectory() as folder,
        chdir(folder),
        patch.object(sys, "argv", ["thidua", *split(command)]),
        redirect_stdout(printed),
        redirect_stderr(printed),
    ):
        Path("scenario.json").write_text(json.dumps(_SCENARIO))
        Path("year").symlink_to(Settings().data.parent / "year")
        try:
            cli.main()
        except SystemExit as ending:
            return raw.getvalue().decode() if ending.code else ""
    return ""


@contextmanager
def _reader(units: int, cluster_size: int, seed: int) -> Iterator[Reader]:
    """Yield a reader of a new ledger with one invented year and a pending disagreement."""
    with run_directory() as folder, patch.dict(os.environ, THIDUA_DATA=str(folder / "ledger")):
        write_year(folder / "year", units, cluster_size, seed)
        with configured(Settings(), as_owner=True):  # keeps the database running
            for command in _PREPARATION:
                if failure := _run(command):
                    sys.exit(f"thidua {command}\n{failure}")
            with configured(Settings(), write=True) as ledger:
                ledger.today = lambda: date(2024, 12, 31)
                yield Reader(ledger)


def _working_requests(seed: int, wanted: list[str]) -> list[str]:
    """Return all commands and requests that succeed, and print which routes have none."""
    requests, not_reached = [], []
    with _reader(SIZES[0], SIZES[0], seed) as reader:
        for name, ways in reader.listed():
            if not wanted or any(part in name for part in wanted):
                working = [*filter(None, map(reader.completed, ways))]
                requests += working
                not_reached += [] if working else [name]
    print(f"Not reached on this year: {', '.join(not_reached)}\n", flush=True)
    return requests


def main() -> int:
    """Print the cost of everything at 200 units, the worst first; return the exit status."""
    parser = argparse.ArgumentParser(prog="python -m bench.sweep", description=__doc__)
    parser.add_argument("parts", nargs="*", help="only commands and routes that contain one")
    parser.add_argument("--seed", type=int, default=randbelow(10**6), help="default: a new one")
    given = parser.parse_args()
    requests, rows = _working_requests(given.seed, given.parts), []
    failed = []
    gc.freeze()  # as the service does
    for shape, cluster_size in (("one cluster", max(SIZES)), ("of ten", SMALL_CLUSTER)):
        costs = []
        for units in SIZES:
            with _reader(units, cluster_size, given.seed) as reader:
                costs.append([*map(reader.cost, requests)])
        for asked, small, large in zip(requests, *costs, strict=True):
            if small.answered and large.answered:
                rows.append((large, large.calls / small.calls, shape, asked))
            else:
                failed.append(f"{asked} ({shape})")
    print(f"Seed {given.seed}\n  CPU s       calls  growth")
    for cost, growth, shape, asked in sorted(rows, reverse=True):
        mark = "!" if growth > GROWTH else " "
        print(f"{cost.seconds:7.2f} {cost.calls:11,} {growth:7.1f}{mark} {shape:11}  {asked}")
    print(f"Failed: {', '.join(failed) or 'none'}")
    return int(bool(failed) or any(growth > GROWTH for _, growth, _, _ in rows))


if __name__ == "__main__":
    with collecting_rarely():
        sys.exit(main())
