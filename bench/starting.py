"""Starting: how long a command takes, against a program that only imports the libraries."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from bench import season
from bench.clients import answered
from bench.figures import Figure, in_turns
from bench.ground import Ground
from bench.serving import expect, self_scores

NAMES = ("explain-against-imports",)
_IMPORTS = (sys.executable, "-c", "import fastapi, psycopg, pydantic, typer")


def figures(on: Ground, rounds: int) -> Iterator[Figure]:
    """Measure `thidua explain` on a ledger whose service runs, as an office's does."""
    data = on.directory / "starting"
    environment = {**os.environ, "THIDUA_DATA": str(data)}
    environment.pop("PYTHONDONTWRITEBYTECODE", None)

    def run(*words: str | Path) -> None:
        subprocess.run(words, env=environment, check=True, capture_output=True)  # noqa: S603

    with season.served(data, season.CLUSTER_OF) as served:
        unit, program = served.units[0], Path(sys.executable).with_name("thidua")
        expect(answered(served.at, [iter([next(self_scores(served, unit))])], 60.0), 201)
        turns = in_turns(
            lambda _: run(program, "explain", season.YEAR, unit),
            lambda _: run(*_IMPORTS),
            [range(3)] * rounds,
        )
    shutil.rmtree(data)
    yield Figure(
        name=NAMES[0],
        says="lệnh «thidua explain», so với chỉ nạp các thư viện",
        rounds=turns.ratios,
        bound=2.0,
        beside=turns.milliseconds(),
    )
