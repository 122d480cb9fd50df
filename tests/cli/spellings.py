"""The spellings of a day, a number and a name that the readers accept, to write a paper in."""

import re
from datetime import date
from unicodedata import normalize

from ledger.kernel.values import PRINTED_DAY, fold_accents
from tests.cli.mended_papers import UNITS

DAYS = [
    ("{d:02}/{m:02}/{y}", {}), ("{d}/{m}/{yy}", {}), ("{y}-{m:02}-{d:02}", {}),
    ("{m:02}/{d:02}/{y}", {"dates": "month"}), ("{d}-{m}-{y}", {}), ("{d}.{m}.{y}", {}),
    ("{d}/{m}", {"year": "2024"}), ("ngày {d} tháng {m} năm {y}", {}), ("{d:02}-Thg{m}-{yy}", {}),
    ("{d}-{english}-{yy}", {}), ("{y}/{m}/{d} 00:00:00", {}), ("{d} / {m} / {y} 0:00", {}),
    ("Ngày {d}/{m}/{y}", {}),
]  # fmt: skip
"""Each with the answers that it needs."""
_HEAD_DAYS = "{d:02}/{m:02}/{y}", "{d} tháng {m} năm {y}", "{d}-{m}-{y}", "{d}.{m}.{y}"
_NUMBERS = "{}", "Số {}", "Công văn số {}", "0{}", "CV {}"
_POINTS = [
    "{:g}".format, "{:.2f}".format, "{:g} điểm".format, "{:g}đ".format, "0{:g}".format,
    "+{:g}".format, "'{:g}".format, lambda n: f"{n:g}".replace(".", ","),
    lambda n: f"{n:.2f}".replace(".", ",") if n else "không",
]  # fmt: skip
_CODES = {name: code for code, name in UNITS.items()}
_NAMES = [
    str, str.upper, str.lower, fold_accents, lambda name: normalize("NFD", name),
    lambda name: name.replace("UBND ", ""), lambda name: name.replace("UBND phường ", ""),
    lambda name: name.replace("UBND", "Ủy ban nhân dân"), lambda name: name.replace(" ", "  "),
    lambda name: re.sub(r"UBND phường Mẫu (\w+)", lambda found: _CODES[found[1]], name),
]  # fmt: skip
SPELLINGS = len(DAYS)
"""So many turns in a row use every spelling."""


def written(form, day):
    english = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split()[day.month - 1]  # noqa: SIM905
    return form.format(d=day.day, m=day.month, y=day.year, yy=day.year % 100, english=english)


def spelt(paper, turn, *, may_ask=True):
    """Return a paper that says the same in other spellings; each row has its own."""

    def pick(among, n=0):
        return among[(turn + n) % len(among)]

    form, answers = pick([one for one in DAYS if may_ask or not one[1]])

    def day(found):
        return date(*map(int, reversed(found)))

    def cell(n, column, value):
        match column:
            case "date":
                return written(form, day(value.split("/")))
            case "printed":
                return pick(_NUMBERS, n).format(value)
            case "points" | "max":
                return pick(_POINTS, n)(float(value))
            case "unit" | "units" | "organisation":
                return pick(_NAMES)(value)
            case "name" if value.startswith("UBND"):
                return pick(_NAMES, n)(value)
        return value

    def in_head(found):
        return f"ngày {written(pick(_HEAD_DAYS), day(found.groups()))}"

    return paper._replace(
        head=[PRINTED_DAY.sub(in_head, line) for line in paper.head],
        rows=[{c: cell(n, c, v) for c, v in row.items()} for n, row in enumerate(paper.rows)],
        answers=paper.answers | (answers if "date" in paper.rows[0] else {}),
    )
