"""A paper with figures for groups or totals is recorded as it stands, without an invented line."""

from datetime import date
from decimal import Decimal
from pathlib import Path

from ledger.aggregates.scorecard import CardStage, CriterionAdjusted, Layer, Scorecard
from ledger.kernel.refusals import Invalid
from ledger.office.filling.whole_file import WholeFile
from ledger.questions.scoring.reprimands import reprimands
from tests.acts.conftest import CITY, COUNCIL, OFFICE, PAPER, STANDING
from tests.office.desk.test_office_files import load
from tests.office.desk.test_preview import Previewing
from tests.regulations.ward import SEASON, under

FILES = Path(__file__).parents[1] / "season_files/kept/S06-mot-nam-cua-khoi-thon"
RULES = """
id = "xa"
title = "Quy chế thi đua xã Hòa Khê"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
clauses = [{ id = "1", cited = "Điều 1", about = ["award", "meeting.yearend"] }]
awards = [{ clause = "1", code = "GK", name = "Giấy khen", by_place = true, places = 3 }]
tariffs = [{ clause = "1", on = "REPRIMAND", points = "-2" }]
"""
VILLAGES = {
    "DONG": ("Đông", "94"), "DOAI": ("Đoài", "92.5"), "HOA": ("Trung Hòa", "96.5"),
    "DO": ("Bến Đò", "82.5"), "GAO": ("Cầu Gạo", "89.5"), "SEN": ("Đồng Sen", "92"),
    "MOI": ("Trại Mới", "80.5"), "LOI": ("Vân Lôi", "88"),
}  # fmt: skip
"""Each village's name, and its total in the head's review."""
HAT = "PNV:STANDING_BODY"
FIRST = date(2026, 1, 1)


def record(ward, number, **answers):
    path = [*FILES.glob(f"{number:02}-*"), *FILES.glob(f"da-sua/{number:02}-*")][-1]
    file = WholeFile(path.name, path.read_bytes(), answers)
    file.record(ward.stand.ledger, STANDING)
    return file


def block(stand, at_desk, rules):
    """Return the block of S06 with its criteria, reprimands and self-scores."""
    ward = under(stand, rules, None)
    ward.put(
        "cluster.establish", CITY, FIRST, code="K2", name="Khối thi đua số 2", kind="KHOI",
        council="HD", from_day=FIRST, document=PAPER,
    )  # fmt: skip
    for unit, (name, _) in VILLAGES.items():
        ward.put("unit.register", STANDING, FIRST, code=unit, name=f"Thôn {name}", from_day=FIRST)
        ward.put(
            "cluster.admit", STANDING, FIRST, cluster="K2", unit=unit, from_day=FIRST,
            document=PAPER, on_behalf_of="TP",
        )  # fmt: skip
    ward.put(
        "cluster.assign-leadership", COUNCIL, FIRST, cluster="K2", unit="DONG", role="HEAD",
        from_day=FIRST, season=SEASON,
    )  # fmt: skip
    clerk, criteria = at_desk(STANDING.person), next(FILES.glob("02-*"))
    place = {"season": SEASON, "cluster": "K2", "group": "CHUNG"}
    sent = load(clerk, HAT, "criteria.issue", criteria.read_bytes(), criteria.name, **place)
    (seen := Previewing(clerk, sent)).press("Đưa vào phiếu")
    seen.press("Ghi vào sổ")
    for code, number, day, kind, units in (
        ("V1", 214, date(2026, 5, 12), "PHE_BINH", ["DO"]),
        ("V2", 377, date(2026, 7, 6), "NHAC_NHO", ["SEN", "MOI"]),
    ):
        paper = {"printed": f"Công văn số {number}/UBND-VHXH", "date": day}
        ward.put(
            "reprimand.forward", OFFICE, day, season=SEASON, batch=code, month=f"{day:%Y-%m}",
            documents=[{"code": code, "document": paper, "kind": kind, "units": units}],
        )  # fmt: skip
    for number in range(5, 13):
        try:
            record(ward, number)
        except Invalid:  # the Word forms ask which column has the self-score
            record(ward, number, **{"chon-5b457f": "D"})
    return ward


def test_a_review_by_group_and_minutes_in_prose_need_no_answer(stand, office, at_desk):
    ward = block(stand, at_desk, RULES)
    record(ward, 13)
    record(ward, 14)
    cards = {unit: stand.ledger.state(Scorecard, SEASON, unit) for unit in VILLAGES}
    for unit, (_, total) in VILLAGES.items():
        assert cards[unit].sum(Layer.AGREED)[0] == Decimal(total), unit
        assert cards[unit].stage is CardStage.AGREED
    moves = [r.facts for c in cards.values() for r in c.past if type(r.facts) is CriterionAdjusted]
    assert {move.criterion for move in moves if not move.covers} <= {"V.1", "VI"}
    papers = reprimands(stand.ledger, SEASON).papers
    assert {p.unit: p.points_most for p in papers} == {"DO": 2, "SEN": 1, "MOI": 1}
