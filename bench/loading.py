"""`python -m bench.loading UNITS [CRITERIA]`: the time and memory for loading a season's files.

With CRITERIA, every cluster has that many and every unit sends its self-score. Each load runs on a
new ledger; the time is that of `season_load` alone.
"""

import resource
import sys
import time
from contextlib import closing
from datetime import date
from decimal import Decimal
from pathlib import Path

from bench import season
from bench.ground import ground
from bench.signing import KEYS
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.office.season_files import init, season_load
from ledger.operations.bootstrap import open_ledger

_ON = date(2026, 12, 1)
_MIB = 1024


def write_files(into: Path, units: int, criteria: int) -> None:
    """Write the files of a season with invented units."""
    codes = [f"P{n:04d}" for n in range(1, units + 1)]
    season.write_files(into, codes)
    if not criteria:
        return
    clusters = [line.partition(",")[0] for line in (into / "clusters.csv").open(encoding="utf-8")]
    each = (Decimal(1000) / criteria).quantize(Decimal("0.01"), "ROUND_DOWN")
    most = [Decimal(1000) - each * (criteria - 1), *[each] * (criteria - 1)]
    with (into / "criteria.csv").open("w", encoding="utf-8") as out:
        out.write("cluster,code,parent,name,max,type,scored_by\n")
        for cluster in clusters[1:]:
            for n, points in enumerate(most, start=1):
                out.write(f"{cluster},I{n},,Tiêu chí đo số {n},{points},graded,SELF\n")
    with (into / "self_scores.csv").open("w", encoding="utf-8") as out:
        out.write("unit,code,points\n")
        for code in codes:
            for n in range(1, criteria + 1):
                out.write(f"{code},I{n},{each - Decimal(n % 7) / 10}\n")


def load(ledger: Ledger, files: Path) -> float:
    """Load a season into an empty ledger and return the seconds that it took."""
    init(ledger, person="quan-tri", body=season.STANDING.body, from_day=date(2026, 1, 1))
    season.grant(ledger, [(season.STANDING.person, season.STANDING.body, Role.STANDING_BODY)])
    begun = time.perf_counter()
    season_load(ledger, files, by=season.STANDING, on=_ON)
    return time.perf_counter() - begun


def main(units: int, criteria: int = 0) -> None:
    """Print what one load takes."""
    with ground() as on:
        files = on.directory / "files"
        files.mkdir()
        write_files(files, units, criteria)
        with closing(open_ledger(on.owner, KEYS)) as ledger:
            before = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // _MIB
            seconds = load(ledger, files)
        most = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // _MIB
    lines = units * criteria
    print(f"{units} units, {lines} lines: {seconds:.1f} s, {before} MB before, {most} MB at most")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
