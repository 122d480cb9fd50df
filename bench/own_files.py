"""An office's own files, loaded and recorded as the README does."""

import re
from contextlib import closing
from datetime import date
from functools import partial
from pathlib import Path

from bench.counting import Steps
from bench.season import STANDING
from bench.signing import KEYS
from bench.stage import Stage
from ledger.importing import season_files
from ledger.importing.documents.whole_file import WholeFile
from ledger.ledger import Ledger
from ledger.operations.bootstrap import open_ledger

_EXAMPLE = Path(__file__).resolve().parents[1] / "examples/season"
_PAPERS = (
    "reprimands.csv", "reprimands_september.csv", "adjustments.csv", "party_ratings.csv",
    "awards.csv",
)  # fmt: skip
_BODIES = {
    "DISTRICT": "UBND quận Mẫu",
    "OFFICE": "Văn phòng quận Mẫu",
    "PARTY_COMMITTEE": "Quận ủy Mẫu",
}
_CODE = re.compile(r"\b(?:C1|DAO|MAI|SEN|CUC|\d+(?=/UBND-VP|/BB))\b")
_NAME = re.compile(r"phường Mẫu(?: \w+)?")


def loading(size: int, stage: Stage) -> Steps:
    """Record the files of so many clusters of four units, each time in a new ledger.

    It runs in this process, since a command's start would flatter the ratio of two sizes.
    """
    clusters, papers = range(size), list[tuple[str, bytes]]()
    for name in _PAPERS:
        each = [range(n, n + 1) for n in clusters] if name == "adjustments.csv" else [clusters]
        papers += [(name, _copied(_EXAMPLE / "papers" / name, some)) for some in each]

    def record(ledger: Ledger, files: Path) -> None:
        season_files.season_load(ledger, files, by=STANDING)
        for name, content in papers:
            if not WholeFile(name, content).record(ledger, STANDING):
                raise AssertionError(f"{name} was not recorded")

    while True:
        with stage.copy() as new, closing(open_ledger(new.owner, KEYS)) as ledger:
            for file in _EXAMPLE.glob("*.*"):
                (new.directory / file.name).write_bytes(_copied(file, clusters))
            season_files.init(
                ledger, person=STANDING.person, body=STANDING.body, from_day=date(2024, 1, 1),
                is_clerk=True, bodies=_BODIES,
            )  # fmt: skip
            yield partial(record, ledger, new.directory)


def _copied(file: Path, clusters: range) -> bytes:
    """Return an example file with the lines about its one cluster repeated for others."""
    lines = (
        _NAME.sub(rf"\g<0> {n + 1}", _CODE.sub(rf"\g<0>{n:02d}", line))
        for n in clusters
        for line in file.read_text("utf-8").splitlines()
    )
    return "\n".join(dict.fromkeys(lines)).encode()
