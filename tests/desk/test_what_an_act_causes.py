"""The check page tells which findings and breaches an act will cause; it warns and does not refuse."""

from datetime import date
from functools import partial

from ledger.questions.awarding.award_register import award_register
from tests.acts.conftest import COUNCIL, DISTRICT, HEAD, HEAD_UNIT, OFFICE, PAPER, UNITS, A
from tests.acts.test_reprimands import forward, paper
from tests.acts.test_reprimands_cited import by_the_council
from tests.desk.test_recording import confirm

AT_COUNCIL, AT_HEAD = "/desk/HD:COUNCIL/acts", f"/desk/{HEAD_UNIT}:HEAD/acts"
SEASON = {"o.season": "2024"}
B, C, D = UNITS[3:6]


def caused(page) -> list[str]:
    """What a check page warns of."""
    assert page.main.one("h1").text.startswith("Kiểm tra trước khi ghi vào sổ"), page.main.text
    boxes = page.main.all("section", **{"aria-labelledby": "caused"})
    return [item.text for box in boxes for item in box.all("li", **{"class": "caused"})]


def deserving(office, *units: str) -> None:
    for unit in units:
        office.verified(unit)
        office.rated(unit)


def conference(office) -> None:
    office.put(
        "meeting.hold", HEAD, date(2024, 12, 24), season="2024", meeting="TK", kind="YEAREND",
        cluster="C1", chair=HEAD_UNIT, present=list(UNITS),
    )  # fmt: skip


def nominate(office, unit: str, level: str = "CITY_FLAG") -> None:
    office.put("award.nominate", HEAD, level=level, meeting="TK", **office.of(unit))


def test_a_sheet_of_proposals_shows_the_breaches_that_the_register_lists_afterwards(
    office, at_desk
):
    deserving(office, A, B)
    council = at_desk(COUNCIL.person)
    lines = {"lines.0.unit": A, "lines.0.level": "CITY_FLAG"}
    lines |= {"lines.1.unit": B, "lines.1.level": "CITY_MERIT", "document.printed": "Tờ trình 5"}
    check = council.send(f"{AT_COUNCIL}/award.propose-all", **SEASON, **lines)
    shown = caused(check)
    assert "Đã ghi vào sổ" in confirm(council, check).main.text
    awards = award_register(council.ledger, "2024").awards
    listed = [(award.unit, breach.says) for award in awards for breach in award.contradictions]
    assert (len(listed), len(shown)) == (7, 4)  # each breach once, whatever the award
    told = [
        (u, breach) for u in (A, B) for _, breach in listed for s in shown if u in s and breach in s
    ]
    assert {*told} == {*listed}
    assert shown[0].startswith("Chưa ghi nhận việc cụm, khối suy tôn")
    assert "điều chưa đúng quy định" not in check.main.text
    assert f"Cờ thi đua Thành phố: {A} Bằng khen Thành phố: {B}" in shown[0]


def test_each_flag_beyond_the_quota_is_warned_of_and_none_within_it(office, at_desk):
    deserving(office, A, B, C, D)
    quota = {"cluster": "C1", "level": "CITY_FLAG", "number": 2}
    office.put("guidance.issue", DISTRICT, season="2024", document=PAPER, quotas=[quota])
    conference(office)
    nominate(office, A)
    head = at_desk(HEAD.person)
    for unit, over in ((B, 0), (C, 1), (D, 2)):
        typed = {"o.unit": unit, "level": "CITY_FLAG", "meeting": "TK"}
        check = head.send(f"{AT_HEAD}/award.nominate", **SEASON, **typed)
        shown = caused(check)
        assert len(shown) == bool(over)
        assert all(f"vượt {over} đơn vị" in says and unit in says for says in shown)
        assert "Đã ghi vào sổ" in confirm(head, check).main.text


def test_a_breach_that_an_award_has_already_is_shown_again_before_it_is_granted(office, at_desk):
    deserving(office, A)
    office.put("award.propose", COUNCIL, level="CITY_FLAG", document=PAPER, **office.of(A))
    typed = {"o.unit": A, "level": "CITY_FLAG", "outcome": "GRANTED", "document.printed": "QĐ 7"}
    shown = caused(at_desk("q-04").send("/desk/TP:CITY/acts/award.decide", **SEASON, **typed))
    assert len(shown) == 4
    assert all("đã có từ trước" in says for says in shown)


def test_what_is_done_late_is_shown_and_what_others_still_owe_is_not(office, at_desk):
    clerk, act = at_desk(OFFICE.person), "/desk/VP:OFFICE/acts/reprimand.forward"
    typed = {**SEASON, "o.batch": "2024-11", "month": "11/2024", "nil": "1"}
    assert caused(clerk.send(act, sent_on="25/11/2024", on="25/11/2024", **typed)) == []
    (late,) = caused(clerk.send(act, sent_on="27/11/2024", on="27/11/2024", **typed))
    assert "Muộn 2 ngày" in late


def test_a_change_that_the_head_makes_alone_is_shown_as_the_finding_it_becomes(office, at_desk):
    office.reviewing(A)
    head, act = at_desk(HEAD.person), f"{AT_HEAD}/scorecard.adjust"
    typed = {
        **SEASON, "o.unit": A, "criterion": "I.3", "points": "66", "reason": "Chưa xong",
        "documents.0.printed": "Biên bản 08",
    }  # fmt: skip
    (alone,) = caused(check := head.send(act, **typed))
    assert "sổ sẽ nêu những bước chưa ghi nhận" in check.main.text
    assert "không ghi có cụm phó cùng rà soát" in alone
    assert caused(head.send(act, with_deputy="1", **typed)) == []


def test_a_second_deduction_for_one_reprimand_is_asked_about_warned_of_and_recorded(
    office, at_desk
):
    by_the_council(office)
    forward(office, "2024-11", paper())
    council = at_desk(COUNCIL.person)
    typed = {
        "o.unit": A, "lines.0.criterion": "P.1", "lines.0.points": "-10", "reason": "bị phê bình",
        "document.printed": "Văn bản số 12/UBND-VP",
    }  # fmt: skip
    send = partial(council.send, f"{AT_COUNCIL}/scorecard.determine", **SEASON, **typed)
    assert "có phải cùng việc đó không" in send().main.text
    check = send(other_matter="1")
    (twice,) = caused(check)
    assert "bị trừ điểm thêm lần nữa" in twice
    assert "Đã ghi vào sổ" in confirm(council, check, _sure="1").main.text


def test_the_same_breach_of_several_units_is_said_once(office, at_desk):
    deserving(office, A, B)
    conference(office)
    typed = {"document.printed": "Tờ trình 5"}
    for n, unit in enumerate((A, B)):
        nominate(office, unit, "CITY_MERIT")
        typed |= {f"lines.{n}.unit": unit, f"lines.{n}.level": "CITY_MERIT"}
    check = at_desk(COUNCIL.person).send(f"{AT_COUNCIL}/award.propose-all", **SEASON, **typed)
    assert [f"{A}; {B}" in says for says in caused(check)] == [True, True]
