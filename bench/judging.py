"""When a figure fails: by its counts against the committed file, or by its time."""

import tomllib
from collections.abc import Callable, Mapping
from pathlib import Path

COMMITTED = Path(__file__).with_name("counts.toml")
ROOM_PERCENT = 10
SLOWER = 1.5
KINDS = ("statements", "rows", "buffers", "calls", "megabytes")
Counts = Mapping[str, int]
_HEAD = "# Written by `python -m bench --write`. A commit that raises a count says why.\n"


def count_faults(counts: Counts, committed: Counts | None) -> list[str]:
    """Return, in words, each count that exceeds its room or that only one side has."""
    if committed is None:
        return [f"missing in {COMMITTED.name}"]
    faults = []
    for kind in KINDS:
        now, before = counts.get(kind, 0), committed.get(kind, 0)
        # A count that falls to nothing means that the counting is broken.
        if now * 100 > before * (100 + ROOM_PERCENT) or (before and not now):
            faults.append(f"{kind}: {now:,}, committed {before:,}")
    return faults


def is_slower(ratio: float, again: Callable[[], float]) -> bool:
    """Return whether a time against the other checkout fails, and does when measured again."""
    return ratio >= SLOWER and again() >= SLOWER


def read(file: Path = COMMITTED) -> dict[str, Counts]:
    """Return the committed counts by figure."""
    return tomllib.loads(file.read_text("utf-8")) if file.exists() else {}


def write(figures: Mapping[str, Counts], file: Path = COMMITTED) -> None:
    """Replace the committed counts."""
    tables = (
        f"[{name}]\n" + "".join(f"{kind} = {counts[kind]:_}\n" for kind in KINDS if kind in counts)
        for name, counts in figures.items()
    )
    file.write_text("\n".join([_HEAD, *tables]), "utf-8")
