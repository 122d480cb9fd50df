"""Judge all generated tables and print the figures; with `SEED FOLDER`, save and judge one."""

# ruff: noqa: T201 — a report

import sys
from collections import Counter
from pathlib import Path

from tests.tables.generated.verdicts import KINDS, PARTS, drafted, failures, judged


def judge_one(seed, folder):
    draft = drafted(int(seed))
    Path(folder, draft.file).write_bytes(draft.raw)
    print(judged(int(seed)))


def judge_all():
    parts = [[*map(judged, seeds)] for seeds in PARTS]
    verdicts = [verdict for part in parts for verdict in part]
    failed = [failure for part in parts for failure in failures(part)]
    print(*failed, sep="\n")
    line = "{:22}{:>8}{:>8}{:>14}{:>8}{:>8}{:>8}".format
    print(line("", "tables", "sound", "read at once", "spoilt", "asked", "failed"))
    for kind in (*KINDS, "all"):
        own = [v for v in verdicts if kind in {v.draft.kind, "all"}]
        sound, spoilt = [v for v in own if not v.draft.fault], [v for v in own if v.draft.fault]
        at_once, asked = (
            [v for v in sound if not (v.faults or v.failure)],
            [v for v in spoilt if v.faults],
        )
        print(
            line(
                kind, *map(len, (own, sound, at_once, spoilt, asked, [v for v in own if v.failure]))
            )
        )
    shares = ([not v.faults for v in part if not v.draft.fault] for part in parts)
    print("Sound tables without a question, by part:", *(f"{sum(s) / len(s):.0%}" for s in shares))
    places = Counter(v.pointed for v in verdicts if v.pointed)
    print(f"Questions about {places.total()} mistyped cells:")
    for place, times in places.most_common():
        print(f"{times:6} {place}")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(judge_one(*sys.argv[1:]) if sys.argv[1:] else judge_all())
