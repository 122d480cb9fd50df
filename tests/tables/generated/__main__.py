"""Judge all generated tables and print the figures; with `SEED FOLDER`, save and judge one.

With `summaries` before these, only summaries.
"""

# ruff: noqa: T201 — a report

import sys
from collections import Counter
from pathlib import Path

from tests.tables.generated.summaries import FAULTS
from tests.tables.generated.summary_verdicts import SUMMARIES, judged_summary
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


def judge_summary(seed, folder):
    verdict = judged_summary(int(seed))
    for name, raw in verdict.summary.files:
        Path(folder, name).write_bytes(raw)
    print(verdict)


def judge_summaries():
    verdicts = [judged_summary(seed) for seeds in SUMMARIES for seed in seeds]
    failed = [verdict for verdict in verdicts if verdict.failure]
    print(*failed, sep="\n")
    line = "{:22}{:>8}{:>8}{:>8}{:>8}{:>9}{:>8}".format
    print(line("summaries", "xlsx", "docx", "csv", "failed", "avoided", "asked"))
    for fault in ("sound", *FAULTS, "all"):
        own = [v for v in verdicts if fault in {v.summary.fault or "sound", "all"}]
        formats = Counter(v.summary.habits.format for v in own)
        counts = sum(bool(v.failure) for v in own), sum(v.summary.avoided for v in own)
        asked = sum(v.is_asked for v in own)
        print(line(fault, formats["xlsx"], formats["docx"], formats["csv"], *counts, asked))
    return bool(failed) or sum(v.is_asked for v in verdicts) > len(verdicts) // 50


if __name__ == "__main__":
    match sys.argv[1:]:
        case []:
            sys.exit(judge_all() | judge_summaries())
        case ["summaries"]:
            sys.exit(judge_summaries())
        case ["summaries", seed, folder]:
            judge_summary(seed, folder)
        case given:
            judge_one(*given)
