"""By pages: the verdict on an award at its step and today, and each matter told once."""

from datetime import date

from ledger.questions.awarding.award_register import award_register
from tests.acts.conftest import CITY, COUNCIL, DISTRICT, INSPECTOR, PAPER, UNITS, A
from tests.acts.test_award_register import up

SEASON = "/seasons/2024"


def determine(office, seen, points):
    lines = [{"criterion": "I.1", "points": points, "seen": seen}]
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="thẩm định", lines=lines,
        **office.of(A),
    )  # fmt: skip


def propose(office, level):
    office.put("award.propose", COUNCIL, level=level, document=PAPER, **office.of(A))


def flag(office, **cut):
    awards = award_register(office.stand.ledger, "2024", **cut).awards
    return next(award for award in awards if award.level == "CITY_FLAG")


def test_an_award_whose_conditions_are_no_longer_met_is_listed_until_it_is_settled(office, at_desk):
    office.verified(A)
    office.rated(A, "EXCELLENT")
    propose(office, "CITY_FLAG")
    before, reader = office.stand.ledger.journal.head()[0], at_desk(INSPECTOR.person)
    determine(office, "380", "332")
    award = flag(office)
    assert (award.allowed, award.allowed_now) == ("CITY_FLAG", "CITY_MERIT")
    assert "AGAINST_RULES" not in {one.code for one in award.contradictions}
    assert (flag(office, as_of=before).lapsed, bool(award.lapsed)) == (None, True)
    assert flag(office, valid_on=date(2030, 1, 1)).lapsed == award.lapsed
    for page in (SEASON, f"{SEASON}/awards?against=1"):
        assert "đơn vị không còn đủ điều kiện" in reader.read(page).main.text
    assert "Nay: 899,50 điểm" in reader.read(f"{SEASON}/awards?against=1").main.text
    office.put(
        "award.decide", CITY, outcome="GRANTED", level="CITY_MERIT", document=PAPER, **office.of(A)
    )
    assert flag(office).lapsed is None


def test_a_step_against_the_rules_is_not_shown_as_today_s_verdict(office, at_desk):
    office.verified(A)
    office.rated(A, "EXCELLENT")
    determine(office, "380", "332")
    propose(office, "CITY_FLAG")
    reader, recorded = at_desk(INSPECTOR.person), flag(office).contradictions
    register = f"{SEASON}/awards?against=1"
    assert "chưa đủ điều kiện, nay cũng chưa đủ" in reader.read(register).main.text
    determine(office, "332", "380")
    assert flag(office).contradictions == recorded
    assert "chưa đủ điều kiện, nay đã đủ" in reader.read(register).main.text
    assert "Chưa đủ điều kiện khi xét" in reader.read(SEASON).main.one(class_="first-matters").text


def test_a_finding_that_is_a_signal_too_is_told_once_and_routes_keep_both(office, at_desk):
    office.verified(A)
    office.rated(A, "EXCELLENT")
    office.granted(A)
    determine(office, "380", "332")
    reader = at_desk(INSPECTOR.person)
    page = reader.read(f"{SEASON}/findings?kind=AWARDS").main
    (row,) = (row for row in page.all(class_="to-see") if "Đánh dấu xem xét lại" in row.text)
    assert "khi có 947,50 điểm" in row.text
    assert "MOVED_AFTER_AWARD" in reader.client.get(f"/v1{SEASON}/findings").text
    assert "AWARD_MOVED" in reader.client.get(f"/v1{SEASON}/signals").text


def test_a_nomination_beyond_the_number_is_one_row(office, at_desk):
    quota = {"cluster": "C1", "level": "CITY_FLAG", "number": 1}
    office.put("guidance.issue", DISTRICT, season="2024", document=PAPER, quotas=[quota])
    up(office, A, UNITS[3])
    reader = at_desk(INSPECTOR.person)
    assert "có nhiều hơn 1 đơn vị" in reader.client.get(f"/v1{SEASON}/findings").text
    page = reader.read(f"{SEASON}/findings").main
    (row,) = (row for row in page.all(class_="to-see") if "có nhiều hơn 1 đơn vị" in row.text)
    assert "có 1 suất" in row.text
