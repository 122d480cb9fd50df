"""Where a walk starts: an empty ledger or the demo, under a shipped or an issued regulation."""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from enum import StrEnum
from pathlib import Path
from random import Random

from ledger.rulebook.regulation import from_text
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD
from tests.season.oracle import Put
from tests.season.oracle_facts import COUNCIL
from tests.season.world import ADMIN, actor, bodies, bound, member, paper, party, peopled, put

_OWN = Path(__file__).parent.parent / "regulations"
REGULATIONS = (
    WARD, SCHOOLS, PROVINCE, PROVINCE.replace("[scoring]", "[scoring]\nself = false"),
    *(file.read_text("utf-8") for file in (_OWN / "federation.toml", *sorted(_OWN.glob("real/*")))),
)  # fmt: skip
LATE_IN_2026 = date(2026, 12, 20)
"""The day on which the acts of a walk under an issued regulation are put."""


class Start(StrEnum):
    """The oracle knows the first only; the others are judged by the laws alone."""

    SHIPPED = "shipped"
    ISSUED = "issued"
    DEMO = "demo"


def under_an_issued_one(seed: int) -> Iterator[Put]:
    """Yield the acts that set up a season of 2026, up to its criteria."""
    rng, text = Random(seed), REGULATIONS[seed % len(REGULATIONS)]  # noqa: S311 — no secret
    rules, clerk = from_text(text), actor("PNV")
    units = [f"C1-{n}" for n in range(1, rng.randint(4, 6))]
    school = rules.valid_from.month == 8
    first = date(2026, 8 if school else 1, 1)
    yield from bodies()
    yield bound("p-thanh-tra", "TTR", "INSPECTOR")
    yield from peopled("C1", units)
    for unit in units[1:]:
        yield from party(f"TCD-{unit}", [unit])
    yield put("regulation.issue", {}, ADMIN, first, text=text, document=paper(9))
    yield put(
        "season.open", {}, clerk, first, code="2026", name="Năm thi đua 2026",
        kind="SCHOOL" if school else "CALENDAR", starts_on=first,
        ends_on=date(2027, 7, 31) if school else date(2026, 12, 31), council=COUNCIL,
    )  # fmt: skip
    season = {"season": "2026"}
    yield put("season.adopt-regulation", season, clerk, first, regulation=rules.id, from_day=first)
    for role, unit in zip(("HEAD", "DEPUTY") if rules.scoring.review else (), units, strict=False):
        term = {"unit": unit, "role": role, "from_day": first, **season}
        yield put("cluster.assign-leadership", {"cluster": "C1"}, actor("HD"), first, **term)
    scale = rules.scale.total if isinstance(rules.scale.total, Decimal) else Decimal(300)
    leaves = (
        ("1", scale * 6 / 10, "graded", "SELF"), ("2", scale * 3 / 10, "graded", "SELF"),
        ("3", scale / 10, "graded", "STANDING_BODY"), ("4", scale / 20, "penalty", "SELF"),
    )  # fmt: skip
    table = [
        {"code": c, "name": f"Tiêu chí {c}", "max": f"{most:.2f}", "type": kind, "scored_by": by}
        for c, most, kind, by in leaves
    ]
    yield put(
        "criteria.issue", {**season, "cluster": "C1", "group": "CHUNG"},
        member(units[0], "HEAD") if rules.scoring.review else clerk, first,
        criteria=table, bonus_inside=rules.scale.bonus_inside, document=paper(5),
    )  # fmt: skip
