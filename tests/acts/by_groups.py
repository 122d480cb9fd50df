"""Villages whose head reviews by groups of criteria, with the figures of the office files S06."""

from collections.abc import Mapping
from decimal import Decimal

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.journal.journal import Receipt
from ledger.rulebook.tariffs import TARIFF_LINE
from tests.conftest import Stand, built
from tests.tan_khe import ISSUED, RULES, SEASON, UNITS, enter, found, paper

HEAD, SEN = "TRUNG", "THUONG"
"""The head's village, and the one that complains of its deduction."""
GROUPS = {"I": (15, 10), "II": (10, 10, 10), "III": (10, 5), "IV": (10, 5)}
CODES = (*GROUPS, "V", "VI", TARIFF_LINE)
OWN_AND_REVIEWED = {
    "DONG": ("24.5 28 15 14.5 10 3 0", "24 27.5 15 14.5 10 3 0"),
    "DOAI": ("24 28 15 14.5 9.5 3 0", "23.5 28 15 14.5 9.5 2 0"),
    "TRUNG": ("25 29 15 15 9.5 4 0", "24.5 28.5 15 15 9.5 4 0"),
    "THUONG": ("24 28.5 15 14.5 9.5 3 0", "24 28 15 14.5 9.5 2 -1"),
    "HA": ("23 27.5 14.5 14 9 2 0", "23 27 14.5 14 9 2 0"),
    "BEN": ("22 25.5 14 13.5 9 1 0", "22 25 14 13.5 9 1 0"),
    "CAUTRE": ("22.5 27 14.5 14 9 1 0", "22.5 27 14.5 14 9 1 0"),
    "DONGMOI": ("21.5 26 13 13.5 8 0 0", "21.5 25.5 13 13.5 8 0 -1"),
    "GOSIM": ("21 25 13 13 8 0 0", "21 25 13 13 8 0 0"),
}
REVIEW, MINUTES = paper("Báo cáo", "05/BC-KTĐ2", "11-20"), paper("Biên bản", "06/BB-KTĐ2", "11-25")
NO_REASON = "Văn bản không nêu lý do"


def self_scored(postgres: str, template: str) -> str:
    """Return the name of a template in which the villages have sent their self-scores."""
    return built(postgres, template, "by_groups", _send)


def _send(stand: Stand) -> None:
    found(stand, rules=RULES.replace('"-2.00"', '"-1.00"'))
    line = {"type": "graded", "scored_by": "SELF"}
    criteria = []
    for group, maxima in GROUPS.items():
        criteria.append({"code": group, "name": f"Nhóm việc {group}", "max": sum(maxima)})
        criteria += (
            {"code": f"{group}.{n}", "name": f"Việc {n}", "parent": group, "max": most, **line}
            for n, most in enumerate(maxima, start=1)
        )
    criteria += [
        {"code": "V", "name": "Công tác thi đua", "max": 10, **line},
        {"code": "VI", "name": "Điểm thưởng", "max": 5, **line},
    ]
    enter(
        stand, "criteria.issue", "02-11", "UB", cluster="THON", group="CHUNG", criteria=criteria,
        document=ISSUED, tariff_line=True, reason="Bảng theo mục",
    )  # fmt: skip
    letter = {"code": "VB377", "document": paper("Công văn", "377/UBND-VHXH", "07-06")}
    enter(
        stand, "reprimand.forward", "07-06", batch=f"{SEASON}-07", month=f"{SEASON}-07",
        documents=[{**letter, "kind": "NHAC_NHO", "units": [SEN, "DONGMOI"]}],
    )  # fmt: skip
    for unit, (own, _) in OWN_AND_REVIEWED.items():
        lines = []
        for code, points in zip(CODES[:-1], map(Decimal, own.split()), strict=False):
            others = GROUPS.get(code, (0,))[1:]  # only a group's first criterion has lost points
            parts = (points - sum(others), *others)
            lines += (
                {"criterion": f"{code}.{n}" if others else code, "points": part}
                for n, part in enumerate(parts, start=1)
            )
        sheet = {"printed": "Bảng tự chấm"}
        enter(stand, "scorecard.submit", "11-14", unit, unit=unit, lines=lines, source=sheet)
    ratings = [{"organisation": f"CB-{unit}", "level": "GOOD"} for unit in UNITS["THON"]]
    enter(
        stand, "party-rating.record-all", "11-15", "DU", ratings=ratings, status="OFFICIAL",
        rated_by="Đảng ủy xã Tân Khê", rated_by_body="DU", as_of=f"{SEASON}-11-15",
        document=paper("Quyết định", "58-QĐ/ĐU", "11-15"),
    )  # fmt: skip


def card_of(stand: Stand, unit: str) -> Scorecard:
    return stand.ledger.state(Scorecard, SEASON, unit)


def total(stand: Stand, unit: str) -> Decimal | None:
    return card_of(stand, unit).total_and_missing(Layer.COUNCIL)[0]


def review(stand: Stand, instead: Mapping[str, list[dict]] | None = None) -> Receipt:
    """Record the head's report; `instead` has other lines for some villages."""
    lines = []
    for unit, (own, reviewed) in OWN_AND_REVIEWED.items():
        changed = zip(CODES, own.split(), reviewed.split(), strict=True)
        rows = [
            {"criterion": c, "seen": was, "points": now} for c, was, now in changed if was != now
        ]
        lines += ({"unit": unit, **row} for row in (instead or {}).get(unit, rows))
    for line in (line for line in lines if line["criterion"] == TARIFF_LINE):
        line["documents"] = [paper("Công văn", "377/UBND-VHXH", "07-06")]
    table = [{"unit": unit, "opened": True, "completed": True} for unit in OWN_AND_REVIEWED]
    return enter(
        stand, "cluster.adjust", "11-20", HEAD, cluster="THON", source=REVIEW, lines=lines,
        table=table, reason=NO_REASON,
    )  # fmt: skip


def agree(stand: Stand, **unsettled: list[str]) -> Receipt:
    """Record the minutes that confirm the review."""
    table = [
        {"unit": unit, "agreed": True, "unsettled": unsettled.get(unit, [])}
        for unit in OWN_AND_REVIEWED
    ]
    return enter(
        stand, "cluster.adjust", "11-25", HEAD, cluster="THON", source=MINUTES, table=table
    )
