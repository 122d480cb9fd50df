"""An office's own files, loaded and recorded as the README does: 120 units against 12."""

import re
import time
from collections.abc import Iterator
from contextlib import closing
from datetime import date
from pathlib import Path

from bench.figures import Figure, Turns
from bench.ground import Ground, another, collecting_rarely
from bench.season import STANDING
from bench.signing import KEYS
from ledger.office.filling.whole_file import WholeFile
from ledger.office.season_files import init, season_load
from ledger.operations.bootstrap import open_ledger

NAMES = ("own-files",)
_EXAMPLE = Path(__file__).parents[1] / "examples/season"
_BODIES = {
    "DISTRICT": "UBND quận Mẫu",
    "OFFICE": "Văn phòng quận Mẫu",
    "PARTY_COMMITTEE": "Quận ủy Mẫu",
}
_CODE = re.compile(r"\b(?:C1|DAO|MAI|SEN|CUC|\d+(?=/UBND-VP|/BB))\b")
_NAME = re.compile(r"phường Mẫu(?: \w+)?")


def figures(on: Ground, rounds: int) -> Iterator[Figure]:
    """Measure it within one process, since a command's start would flatter the ratio."""
    turns = Turns([], [])
    _seconds(on, 1)  # fills the process's caches
    for _ in range(rounds):
        turns.candidate.append([_seconds(on, 30)])
        turns.reference.append([_seconds(on, 3)])
    says = "nạp và ghi các tệp của 120 đơn vị, so với 12"
    yield Figure(
        name=NAMES[0], says=says, rounds=turns.ratios, bound=12.0, beside=turns.milliseconds()
    )


def _copied(file: Path, clusters: range) -> bytes:
    """Return an example file with the lines about its one cluster repeated for others."""
    lines = (
        _NAME.sub(rf"\g<0> {n + 1}", _CODE.sub(rf"\g<0>{n:02d}", line))
        for n in clusters
        for line in file.read_text("utf-8").splitlines()
    )
    return "\n".join(dict.fromkeys(lines)).encode()


def _seconds(on: Ground, size: int) -> float:
    """Return how long the files of so many clusters take on a new ledger."""
    clusters, papers = range(size), list[tuple[str, bytes]]()
    for name in ("reprimands.csv", "adjustments.csv", "party_ratings.csv", "awards.csv"):
        each = [range(n, n + 1) for n in clusters] if name == "adjustments.csv" else [clusters]
        papers += [(name, _copied(_EXAMPLE / "papers" / name, some)) for some in each]
    with another(on, "own_files") as new, closing(open_ledger(new.owner, KEYS)) as ledger:
        for file in _EXAMPLE.glob("*.*"):
            (new.directory / file.name).write_bytes(_copied(file, clusters))
        init(
            ledger, person=STANDING.person, body=STANDING.body, from_day=date(2024, 1, 1),
            is_clerk=True, bodies=_BODIES,
        )  # fmt: skip
        with collecting_rarely():
            begun = time.perf_counter()
            season_load(ledger, new.directory, by=STANDING)
            for name, content in papers:
                if not WholeFile(name, content).record(ledger, STANDING):
                    raise AssertionError(f"{name} was not recorded")
            return time.perf_counter() - begun
