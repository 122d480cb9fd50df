"""A ward with seven units in one block, whose season runs under a regulation that it issued."""

from dataclasses import dataclass
from datetime import date
from importlib.resources import files

from ledger.rulebook.regulation import from_text
from tests.acts.conftest import (
    ADMIN,
    COUNCIL,
    CRITERIA,
    DEPUTY_UNIT,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    Office,
)
from tests.conftest import Stand

WARD, PROVINCE, SCHOOLS = (
    files("ledger.rulebook").joinpath("examples", f"{name}-2026.toml").read_text("utf-8")
    for name in ("phuong-ha-noi", "khoi-so-nganh-tinh", "cum-truong-nam-hoc")
)
SEASON = "2026"


@dataclass(frozen=True)
class Ward(Office):
    """The office of the act tests, with a second season."""

    def of(self, unit: str) -> dict[str, str]:
        return {"season": SEASON, "unit": unit}


def under(stand: Stand, text: str, criteria=CRITERIA, *, leaders=True, **of_set) -> Ward:
    """Issue a regulation and open the season 2026 under it; today is 26/12/2026.

    A regulation that begins in August gets a school year. `criteria` may be None.
    """
    rules, ward = from_text(text), Ward(stand)
    stand.ledger.today = lambda: date(2026, 12, 26)
    led = rules.scoring.review
    school = rules.valid_from.month == 8
    first = date(2026, 8 if school else 1, 1)
    last = date(2027, 7, 31) if school else date(2026, 12, 31)
    ward.put("regulation.issue", ADMIN, first, text=text, document=PAPER)
    ward.put(
        "season.open", STANDING, first, code=SEASON, name="Năm thi đua 2026",
        kind="SCHOOL" if school else "CALENDAR", starts_on=first, ends_on=last, council="HD",
    )  # fmt: skip
    ward.put(
        "season.adopt-regulation", STANDING, first, season=SEASON, regulation=rules.id,
        from_day=first,
    )  # fmt: skip
    for unit, role in ((HEAD_UNIT, "HEAD"), (DEPUTY_UNIT, "DEPUTY")) if leaders and led else ():
        ward.put(
            "cluster.assign-leadership", COUNCIL, first, cluster="C1", unit=unit, role=role,
            from_day=first, season=SEASON,
        )  # fmt: skip
    if criteria:
        of_set.setdefault("bonus_inside", rules.scale.bonus_inside)
        ward.put(
            "criteria.issue", HEAD if led else STANDING, first, season=SEASON, cluster="C1",
            group="CHUNG", criteria=criteria, document=PAPER, **of_set,
        )  # fmt: skip
    return ward
