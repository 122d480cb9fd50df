"""What people get wrong, though the ledger accepts it."""

from collections.abc import Iterator
from datetime import timedelta
from decimal import Decimal
from typing import Any

from ledger.importing.enrolment.unit_changes import units_listed
from ledger.questions.organising.directory import season_listed, units_in_season
from tests.season.clerk import roles_today
from tests.season.laws import clusters_of
from tests.season.oracle import Put
from tests.season.playing import UNIT_LIST
from tests.season.world import paper


def spoilt(walk: Any, act: Put) -> Put:
    """Return an act with a wrong unit, figure or day; or as it is, though it never happened."""
    rng, what = walk.rng, walk.rng.choice(("unit", "figure", "day", "nothing"))
    line = rng.choice([*act.body.get("lines", ()), act.body])
    if what == "unit" and {"season", "unit"} <= act.path.keys():
        units = [*units_in_season(walk.ledger, act.path["season"])] or [act.path["unit"]]
        act.path["unit"] = rng.choice(units)
    elif what == "figure" and isinstance(line.get("points"), Decimal):
        line["points"] = (line["points"] / 10).quantize(Decimal("0.01"))
    elif what == "day":
        act.on = (act.on or walk.ledger.today()) - timedelta(days=rng.choice((1, 30)))
    return act


def another_unit(walk: Any) -> Iterator[Put]:
    """Yield the acts by which a unit is made a second time, and admitted to a cluster."""
    if not (clusters := clusters_of(walk.ledger)):
        return
    season, cluster = walk.rng.choice(clusters)
    first, day = season_listed(walk.ledger, season).starts_on, walk.season and walk.season.day
    code = f"TRUNG{len(walk.steps)}-1"
    for clerk in _in_role(walk, "STANDING_BODY"):
        yield Put(
            "unit.register",
            {},
            {"code": code, "name": f"Đơn vị {code}", "from_day": first},
            clerk,
            day,
        )
    for city in _in_role(walk, "CITY"):
        body = {"unit": code, "from_day": first, "document": paper(7)}
        yield Put("cluster.admit", {"cluster": cluster}, body, city, day)


def a_list(walk: Any) -> Iterator[Put]:
    """Yield a list of units with a new one in a new cluster and one that moves there; twice."""
    for season, _ in clusters_of(walk.ledger)[:1]:
        n, known = len(walk.steps), units_listed(walk.ledger, season)
        rows = [f"Hợp tác xã Lạ {n};Khối Lạ {n};Trưởng"]
        rows += [
            f"{name};Khối Lạ {n};" for name, _, _ in walk.rng.sample(known, min(len(known), n % 2))
        ]
        text = "\n".join(["Đơn vị;Cụm, khối;Trưởng, phó", *rows])
        for clerk in _in_role(walk, "STANDING_BODY"):
            yield from [Put(UNIT_LIST, {"season": season}, {"text": text}, clerk, None)] * 2


def _in_role(walk: Any, role: str) -> list[tuple[str, str, str]]:
    return [(by.person, by.body, role) for by in roles_today(walk.ledger) if by.role == role][:1]
