"""Nominations that later facts overtook, in the year of Tân Khê."""

import pytest

from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.changed_awards import changed_awards
from ledger.questions.owed.debts import debts
from ledger.questions.working_year.turns import awards_before_council
from tests.conftest import standing
from tests.tan_khe import AWARDS, COUNCIL, MINUTES, SEASON, decide, enter, propose, year

AT = f"/seasons/{SEASON}"


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, year(postgres, template, decided=False)) as stand:
        yield stand


@pytest.fixture
def council(at_desk):
    return at_desk(COUNCIL.person)


def rows(stand, **cut):
    return {(a.unit, a.level): a for a in award_register(stand.ledger, SEASON, **cut).awards}


def check(council, awards):
    typed = {"o.season": SEASON, "document.printed": "Tờ trình số 6/TTr-HĐ"}
    for n, (unit, level) in enumerate(awards.items()):
        typed |= {f"lines.{n}.unit": unit, f"lines.{n}.level": level}
    page = council.send("/desk/HD:COUNCIL/acts/award.propose-all", **typed).main
    assert page.one("h1").text.startswith("Kiểm tra")
    return page.text


def test_after_the_right_decision_nothing_is_wrong_and_nothing_waits(stand, council):
    propose(stand)
    decide(stand)
    awards = rows(stand)
    assert {key for key in awards if not awards[key].dropped} == {*AWARDS.items()}
    assert all(awards[key].within_quota for key in AWARDS.items())
    assert not rows(stand, as_of=awards["DONG", "CO"].status_at)["DONG", "CO"].dropped
    page = council.read(f"{AT}/awards").main
    assert page.one("h1").text == "Đã tặng 5 trên 5 đề nghị"
    assert "Dừng lại vì đơn vị nay không đủ điều kiện" in page.one(id="DONG-CO").text
    assert not page.one(class_="pipeline").all(class_="step-todo")
    assert "cần xét lại" not in council.read(AT).main.text
    assert not changed_awards(stand.ledger, SEASON).awards
    assert not awards_before_council(stand.ledger, SEASON)

    def answer(path):
        return council.client.get(f"/v1{path}").json()

    assert not answer(f"{AT}/findings")["findings"]
    assert not [one for one in answer(f"{AT}/signals")["signals"] if "suy tôn" in one["says"]]
    assert {row["waiting"] for row in answer(f"{AT}/reports/awards")["rows"]} == {0}
    fed = answer("/feeds/awards")["rows"]
    assert {(r["unit"], r["level"]) for r in fed if r["dropped"]} == awards.keys() - AWARDS.items()
    assert not any(row["waiting"] for row in fed)
    assert {row["unit"]: row["level"] for row in fed if row["proposed_on"]} == AWARDS
    assert not any(row["contradicts"] or row["review_flagged"] for row in fed)


def test_a_lost_place_is_told_until_the_council_goes_on_even_with_places_to_spare(stand, council):
    heading = council.read(f"{AT}/awards").main.one("h1").text
    assert heading == (
        "5 đơn vị đang được xét, chưa trình khen; 2 suy tôn chưa đúng quy định; "
        "2 trường hợp còn việc chưa xong"
    )
    owed = debts(stand.ledger.reckoning(), SEASON, stand.ledger.today())
    assert {debt.unit for debt in owed if debt.code == "PLACE_LOST"} == {"HOASEN", "TK1"}
    propose(stand, {"TK1": "GK"})
    assert "còn việc chưa xong" not in council.read(f"{AT}/awards").main.one("h1").text
    assert not any(award.faults for award in rows(stand).values())
    assert "OUTSIDE_PLACES" not in council.client.get(f"/v1{AT}/findings").text
    assert "HOASEN" not in {award.unit for award in awards_before_council(stand.ledger, SEASON)}


def test_wrong_proposals_are_faults_of_their_own(stand):
    propose(stand, {"DONG": "CO", "THCSTK": "CO", "TK2": "CO"})
    faults = {key: {one.code for one in award.faults} for key, award in rows(stand).items()}
    assert faults["DONG", "CO"] == {"AGAINST_RULES"}
    assert (faults["THCSTK", "CO"], faults["TK1", "CO"]) == ({"OVER_QUOTA"}, set())


def test_the_check_page_names_a_block_left_out_and_a_tie_at_the_last_place(stand, council):
    lines = [{"criterion": "5", "seen": "2", "points": "2.5"}]
    enter(
        stand, "scorecard.determine", "12-18", "HD", unit="HOASEN", lines=lines, document=MINUTES,
        reason="Thêm giải",
    )  # fmt: skip
    page = check(council, {"THCSTK": "CO", "TK1": "GK", "TK2": "GK"})
    assert "Hoa Sen, Trường Tiểu học Tân Khê 2 ngang nhau ở suất cuối, chưa phân định" in page
    assert "Khối Thôn, Cờ thi đua: còn suất để trống, trong khi Thôn Trung" in page
