"""What the secretary gets wrong in a session is mended where it was entered."""

from datetime import date

import pytest

from ledger.aggregates.dispute import Dispute
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.disagreements.roll_call import roll_calls
from tests.acts.conftest import COUNCIL, STANDING, A, member
from tests.acts.test_council_members import SEER
from tests.desk.mistakes import mend, resent
from tests.desk.test_hearing_sheet import (
    AT_COUNCIL,
    CARRIED,
    PLACE,
    SHEET,
    YK,
    B,
    decide,
    heard,
    report,
)
from tests.desk.test_office_files import into_form, load, workbook
from tests.desk.test_recording import confirm
from tests.desk.test_session_page import DESK, SESSION, THREE, call_roll, clerk
from tests.desk.test_taking_back import as_shown
from tests.desk.test_unit_years import ACT, HAT, years

__all__ = ["clerk", "heard"]

BALLOT = f"{DESK}/acts/dispute.record-ballot"


def session(office):
    (held,) = roll_calls(office.stand.ledger, "2024", SEER)
    return held


def ballot(office):
    return office.stand.ledger.state(Dispute, "2024", "YK-01").ballot


def on_sheet(page) -> dict[str, str]:
    """Return what a browser would send from the form of the vote."""
    fields = (one.attributes for one in page.main.one(id="ballot").all("input"))
    return {
        one["name"]: one.get("value", "")
        for one in fields
        if one.get("type") not in {"radio", "file"} or "checked" in one
    }


@pytest.fixture
def voted(heard, clerk):
    """All three were present, and the last two voted for 73 points."""
    confirm(clerk, call_roll(clerk, THREE | {"seats.2.attendance": "PRESENT"}))
    votes = {"votes.1.opinion": "FOR", "votes.2.opinion": "FOR", "motion.points": "73"}
    check = clerk.send(BALLOT, **on_sheet(clerk.read(SHEET)) | votes)
    assert "được ghi vắng" not in check.main.text
    confirm(clerk, check)
    return heard


def test_a_misspelt_name_is_mended_from_the_session_and_keeps_its_title(voted, clerk):
    form = clerk.read(SESSION).main.one("form", action=f"{DESK}/acts/person.name")
    (wrong,) = [one for one in form.all("option") if one.text == "Lê Văn Mẫu"]
    typed = {"o.person": wrong.attributes["value"], "name": "Lê Văn Mậu"}
    typed["o.council"] = form.one("input", name="o.council").attributes["value"]
    check = clerk.send(form.attributes["action"], **typed)
    assert "TVHD" not in check.main.text
    assert "Họ tên sẽ là Lê Văn Mậu" in check.main.text
    confirm(clerk, check)
    assert "Lê Văn Mậu, Chủ tịch: có mặt" in clerk.read(SESSION).main.text


def test_a_wrong_vote_opens_with_each_members_opinion(voted, clerk):
    confirm(clerk, resent(clerk, mend(clerk, clerk.recorded), {"votes.1.opinion": "AGAINST"}))
    votes = [(one.member, one.opinion) for one in ballot(voted).votes]
    assert votes == [("TVHD-02", "FOR"), ("TVHD-03", "AGAINST")]
    assert (ballot(voted).motion.points, bool(ballot(voted).meeting)) == (73, True)


def test_a_vote_with_a_reservation_opens_as_a_slip_that_can_be_recorded(heard, clerk):
    votes = [{"member": "UBQ", "opinion": "AGAINST", "reserves": True}]
    wrong = heard.put("dispute.record-ballot", STANDING, **YK, votes=votes).position
    confirm(clerk, resent(clerk, mend(clerk, wrong), {"dissent": "Chưa đủ căn cứ"}))
    assert ballot(heard).reserved_by == ("UBQ",)


def test_a_wrong_attendance_is_mended_and_the_votes_stay(voted, clerk):
    before = session(voted)
    (link,) = [one for one in clerk.read(SESSION).links if "/corrections/" in one]
    check = resent(clerk, clerk.read(link), {"present": ["TVHD-01", "TVHD-02"]})
    assert "Hà Văn Mẫu được ghi vắng mà có phiếu" in check.main.text
    confirm(clerk, check)
    after = session(voted)
    assert (after.present, after.chair, after.secretary) == (2, before.chair, before.secretary)
    assert ballot(voted).meeting.endswith(f"/{after.meeting}")


def test_the_sheet_marks_an_absent_member_and_their_vote_is_queried(heard, clerk):
    confirm(clerk, call_roll(clerk, THREE | {"seats.2.attendance": "ABSENT"}))
    sheet = clerk.read(SHEET)
    assert "Hà Văn Mẫu (vắng)" in sheet.main.text
    assert "Đỗ Thị Mẫu (vắng)" not in sheet.main.text
    check = clerk.send(BALLOT, **on_sheet(sheet) | {"votes.2.opinion": "FOR"})
    assert "Hà Văn Mẫu được ghi vắng mà có phiếu" in check.main.text
    again = clerk.read(f"{check.response.url.path}?edit")
    assert again.main.one("input", name="votes.2.opinion", value="")
    unticked = {"votes.0.opinion": "FOR", "votes.2.opinion": "", "motion.points": "73"}
    confirm(clerk, clerk.send(BALLOT, **on_sheet(again) | unticked))
    assert [one.member for one in ballot(heard).votes] == ["TVHD-01"]


def decision(points: str) -> dict[str, str]:
    line = {"effects.0.unit": A, "effects.0.criterion": "I.3", "effects.0.points": points}
    return {**PLACE, **line, "reasons": "Đã xem hồ sơ", "on_page": "1"}


def test_a_draft_that_departs_from_the_vote_says_so_before_it_is_signed(heard, at_desk):
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=CARRIED, motion={"points": "73"})
    council = at_desk(COUNCIL.person)
    for points, departs in (("73", False), ("72", True)):
        page = council.send(f"{AT_COUNCIL}/dispute.decide", **decision(points), _do="draft")
        assert "Xem dự thảo" in page.main.text
        assert ("Dự thảo khác với kết quả biểu quyết" in page.main.text) is departs


def test_the_check_names_who_was_present_and_has_no_vote(heard, clerk):
    confirm(clerk, call_roll(clerk, THREE | {"seats.2.attendance": "ABSENT"}))
    check = clerk.send(BALLOT, **on_sheet(clerk.read(SHEET)) | {"votes.0.opinion": "FOR"})
    assert "Có mặt mà chưa ghi phiếu biểu quyết: Đỗ Thị Mẫu." in check.main.text


def test_a_vote_takes_the_day_of_its_session_and_a_later_one_is_queried(heard, clerk):
    confirm(clerk, call_roll(clerk, THREE))
    votes = on_sheet(clerk.read(SHEET)) | {"votes.0.opinion": "FOR", "votes.1.opinion": "FOR"}
    heard.stand.ledger.today = lambda: date(2024, 12, 27)
    for day, late in (("27/12/2024", True), ("26/12/2024", False), ("", False)):
        check = clerk.send(BALLOT, **votes | {"on": day})
        assert ("sau phiên họp ngày 26/12/2024" in check.main.text) is late
    assert "26/12/2024 , là ngày của phiên họp" in check.main.text


def test_a_roll_bears_the_day_of_its_session_also_when_that_is_mended(heard, clerk):
    confirm(clerk, call_roll(clerk, THREE | {"held_on": "24/12/2024"}))
    journal = heard.stand.ledger.journal
    assert journal.at(session(heard).position).on == date(2024, 12, 24)
    (link,) = [one for one in clerk.read(SESSION).links if "/corrections/" in one]
    confirm(clerk, resent(clerk, clerk.read(link), {"held_on": "25/12/2024"}))
    assert journal.at(session(heard).position).on == date(2024, 12, 25)


def test_a_drafted_roll_whose_numbers_were_taken_gets_free_ones(heard, clerk):
    drafted = call_roll(clerk, THREE | {"seats.2.name": "Vũ Văn Khác"})
    confirm(clerk, call_roll(clerk, THREE | {"held_on": "24/12/2024"}))
    check = clerk.read(drafted.response.url.path)
    assert "có ghi trùng không" in check.main.text
    confirm(clerk, check)
    rolls = roll_calls(heard.stand.ledger, "2024", SEER)
    assert [roll.seats[2].name for roll in rolls] == ["Hà Văn Mẫu", "Vũ Văn Khác"]


def test_two_drafted_disagreements_are_both_recorded(heard, at_desk):
    unit, path = at_desk(member(A).person), f"/desk/{A}:MEMBER/acts/dispute.raise"
    typed = {"o.season": "2024", "o.cluster": "C1", "code": "YK-02", "kind": "RANKING"}
    for drafted in [unit.send(path, **typed, reason=reason) for reason in ("Sai hạng", "Sót")]:
        confirm(unit, unit.read(drafted.response.url.path))
    assert heard.stand.ledger.state(Dispute, "2024", "YK-03").matter


def test_a_decision_dated_before_its_session_is_queried(voted, at_desk):
    council, at = at_desk(COUNCIL.person), {"meeting": session(voted).meeting}
    for day, early in (("25", True), ("26", False)):
        paper = {"document.printed": f"Quyết định số 1/QĐ ngày {day}/12/2024"}
        check = council.send(f"{AT_COUNCIL}/dispute.decide", **decision("73"), **paper, **at)
        assert ("trước phiên họp ngày 26/12/2024" in check.main.text) is early


@pytest.mark.parametrize(("named", "then"), [(None, "ACCEPTED"), ("STANDS", "STANDS")])
def test_the_outcome_of_a_mended_decision_follows_its_points(heard, at_desk, named, then):
    """The unit asked for 70. Points that stay, with a named outcome, are entered as they were."""
    council = at_desk(COUNCIL.person)
    wrong = decide(heard, None if named else "73", outcome=named).events[0].position
    changes = {"reasons": "Đã xem lại"} if named else {"effects.0.points": "70"}
    confirm(council, resent(council, mend(council, wrong), changes))
    assert heard.stand.ledger.state(Dispute, "2024", "YK-01").outcome == then


def test_the_next_matter_counts_what_the_council_has_just_voted_for(heard, clerk):
    def ranks() -> list[tuple[int, bool]]:
        options = hearing_sheet(heard.stand.ledger, "2024", "YK-02").consequences.options
        return [(one.rank, bool(one.shifts)) for one in options]

    heard.agreed(B)
    claim = {"unit": B, "criterion": "I.3", "claimed": "73", "reason": "Số liệu đã đổi"}
    place = {"season": "2024", "cluster": "C1", "code": "YK-02"}
    heard.put("dispute.raise", member(B), **place, kind="SCORE", **claim)
    report(heard, "YK-02")
    assert ranks() == [(2, True), (1, False)]
    heard.put("dispute.record-ballot", COUNCIL, **YK, ballot=CARRIED, motion={"points": "70"})
    assert ranks() == [(1, False), (1, False)]
    says = f"Đã tính mức vừa biểu quyết Của Phường {A}."
    assert says in clerk.read(SHEET.replace("YK-01", "YK-02")).main.text
    assert "Đã tính mức" not in clerk.read(SHEET).main.text


def test_a_decision_that_is_opened_again_keeps_its_signed_file(heard, at_desk):
    council, file = at_desk(COUNCIL.person), "ab" * 32
    paper = {"document.printed": "Quyết định số 1/QĐ", "document.file": file, "_do": "save"}
    sheet = council.send(f"{AT_COUNCIL}/dispute.decide", **decision("73"), **paper)
    assert sheet.response.url.path == SHEET
    assert as_shown(sheet)["document.file"] == file


def test_a_table_of_earlier_years_loses_no_day_no_award_and_no_row(office, clerk):
    rows = [
        ("Đơn vị", "Năm", "Khen thưởng", "Số quyết định", "Ngày ký"),
        (f"Phường {A}", 2021, "Bằng khen; Giấy khen", "9/QĐ-UBND", "10/01/2022"),
        (None, 2022, "Giấy khen", "5/QĐ-UBND", "10/01/2023"),
    ]
    form = into_form(clerk, load(clerk, HAT, ACT, workbook(*rows)))
    confirm(clerk, clerk.send(f"{DESK}/acts/{ACT}", **as_shown(form) | {"lines.2.unit": A}))
    found = years(office)
    assert [one.name for one in found["2021"].results] == ["Bằng khen", "Giấy khen"]
    assert found["2022"].results[0].document.date == date(2023, 1, 10)
