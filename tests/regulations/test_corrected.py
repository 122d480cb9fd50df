"""Figures and followers under an issued regulation, after something was corrected."""

from decimal import Decimal

from ledger.exports.season_reports.query import season_report
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.reporting.feeds import feed
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import ADMIN, COUNCIL, PAPER, STANDING, UNITS, A
from tests.regulations.test_small_seasons import C1, send, table
from tests.regulations.ward import SCHOOLS, SEASON, WARD, under
from tests.season.laws import rows_of
from tests.season.readers import Readers

OF_300 = table(("1", "300", "SELF"))
GRADED = """
id = "thu-2026"
title = "Quy chế thử"
valid_from = 2026-01-01
ties = ["COUNCIL"]
paper = { issuer = "UBND xã Thử", number = "9", date = 2026-01-01, symbol = "QĐ-UBND", year = 2026, subject = "Quy chế thử" }
year = { days = "AS_PRINTED" }
scale = { clause = "1", total = "CRITERIA" }
scoring = { review = false, agreed = false }
grades = [
    { clause = "1", code = "XS", name = "Xuất sắc", threshold_percent = 90, at_most = { share = "1/7" } },
    { clause = "1", code = "TOT", name = "Tốt", threshold_percent = 0 },
]
clauses = [{ id = "1", cited = "Điều 1", text = "Chấm điểm, xếp loại.", about = ["criteria", "score", "award"] }]
"""


def test_a_per_cent_is_rounded_down_in_verdict_feed_and_report(stand):
    send(under(stand, SCHOOLS, OF_300), A, "269.99")
    assert "89,99 %" in eligibility(stand.ledger, SEASON, A).model_dump_json()
    assert [row["percent"] for row in feed(stand.ledger, "standings").rows] == ["89.99"]
    assert season_report(stand.ledger, SEASON, "years").rows[0].percent == Decimal("89.99")


def test_a_follower_loses_the_verdicts_of_a_regulation_that_was_adopted_in_error(stand):
    ward, readers = under(stand, SCHOOLS, OF_300), Readers(stand.ledger)
    send(ward, A, "280")
    ward.put("regulation.issue", ADMIN, text=WARD, document=PAPER)
    other = {"regulation": "vi-du-phuong-2026", "from_day": "2026-12-01", "document": PAPER}
    adopted = ward.put("season.adopt-regulation", STANDING, season=SEASON, **other).position
    meanwhile = {*readers.follow("eligibility?")}
    ward.put("event.declare-error", STANDING, position=adopted, reason="nhầm")
    followed = readers.follow("eligibility?")
    assert meanwhile - followed.keys()
    assert [*followed.values()] == rows_of(stand.ledger, "eligibility")


def too_many_graded(stand):
    ward = under(stand, GRADED, OF_300)
    for unit in UNITS:
        send(ward, unit, "290" if unit in UNITS[:2] else "200")
    ward.put("cluster.open-reviews", STANDING, **C1)
    ward.put("cluster.complete-reviews", STANDING, **C1)
    lines = [{"unit": unit, "grade": "XS"} for unit in UNITS[:2]]
    return ward, ward.put("grade.decide-all", COUNCIL, lines=lines, document=PAPER, **C1)


def against(stand):
    found = findings_of_cluster(stand.ledger, SEASON, "C1").findings
    return {f.unit: f.cured_on is not None for f in found if f.finding == "GRADE_AGAINST_RULES"}


def test_lowering_the_excess_cures_the_finding_for_the_unit_that_keeps_the_grade(stand):
    ward, _ = too_many_graded(stand)
    assert against(stand) == dict.fromkeys(UNITS[:2], False)
    ward.put("grade.decide", COUNCIL, grade="TOT", document=PAPER, reason="quá số", **ward.of(A))
    assert against(stand)[UNITS[1]]


def test_an_excess_that_was_entered_in_error_leaves_no_finding(stand):
    ward, graded = too_many_graded(stand)
    ward.put("event.declare-error", COUNCIL, position=graded.position, reason="nhầm")
    assert against(stand) == {}


def test_a_regulation_and_its_adoption_lead_to_their_correction(stand):
    under(stand, SCHOOLS)
    reader = Readers(stand.ledger)
    of = {r.topic: r for r in stand.journal.all()}
    issued, adopted = of["regulation.issued.v1"], of["season.regulation-adopted.v1"]
    for page, event in (
        (f"/regulations/{adopted.facts.regulation}", issued),
        ("/seasons/2026", adopted),
    ):
        assert f"/events/{event.position}/correction" in reader.get(STANDING.person, page).text
