"""The leaders of a cluster record its meetings from one sheet each, in the week of the demo's meetings."""

from datetime import date

import pytest

from ledger.demo.persons import CLERK, as_leader
from ledger.demo.steps import DemoSeeder
from tests.pages.axe import violations
from tests.pages.clicks import to_board

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 12, 21)
"""The season up to the day of the preparatory meeting; a unit disagrees about I.3."""
PREPARATORY = "/desk/PC:HEAD/seasons/2024/clusters/CUM-06/preparatory-meeting"
CONFERENCE = "/desk/PC:HEAD/seasons/2024/clusters/CUM-06/year-end-conference"


@pytest.mark.parametrize("path", [PREPARATORY, CONFERENCE])
@pytest.mark.rotates
def test_the_sheets_fit_a_telephone_and_paper_and_axe_finds_nothing(open_page, path):
    page = open_page(person="p-pc", width=320, scripts=True)
    for width in (320, 1280):
        page.set_viewport_size({"width": width, "height": 900})
        page.goto(path)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert violations(page) == []
    page.emulate_media(media="print")
    page.set_viewport_size({"width": 680, "height": 960})  # 180 mm of paper
    assert page.evaluate("document.documentElement.scrollWidth") <= 680
    assert not page.is_visible(".bar")


@pytest.mark.resting
def test_a_head_records_the_preparatory_meeting_by_keyboard_alone(open_page, ledger):
    page = open_page(person="p-pc")
    page.goto(PREPARATORY)
    assert "YK-01" in page.inner_text("#cards >> xpath=..")
    tick = page.locator("tr:has-text('Mẫu G') input[value=SECTION]")
    tick.focus()
    page.keyboard.press("Space")  # nobody of unit G came
    page.focus("[id='minutes.printed']")
    page.keyboard.type("Biên bản họp trừ bị mẫu số 07/BB-CTĐ ngày 21/12/2024")
    page.focus(".bar button[value=check]")
    page.keyboard.press("Enter")
    page.wait_for_selector("h1:has-text('Kiểm tra trước khi ghi')")
    told = page.inner_text("main")
    assert "6 trên 7 thành viên dự, đủ 2/3" in told
    before = ledger.journal.head()[0]
    page.focus("[name=_sure]")
    page.keyboard.press("Space")
    page.focus(".bar button")
    page.keyboard.press("Enter")
    page.wait_for_selector("h1:has-text('Đã ghi vào sổ')")
    recorded = ledger.journal.since(before)
    agreed = [r.facts.unsettled for r in recorded if r.topic == "scorecard.scores-agreed.v1"]
    assert agreed == [("I.3",), *[()] * 5]
    page.goto(PREPARATORY)
    assert "còn để mở I.3" in page.inner_text("main")
    page.click("text=Báo cáo Hội đồng quyết định ý kiến của UBND phường Mẫu A")
    assert "Báo cáo Hội đồng về ý kiến khác nhau" in page.inner_text("h1")


@pytest.mark.resting
def test_a_unit_goes_from_its_own_card_to_a_disagreement(open_page, ledger):
    page = open_page(person="p-pa", scripts=True, width=320)
    to_board(page, "Đơn vị thành viên")
    page.click("main >> text=Phiếu của đơn vị")
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
    assert violations(page) == []
    told = page.inner_text(".posting:has-text('II.4')")
    assert "Hai báo cáo gửi chậm" in told  # who lowered it says why
    page.click(".posting:has-text('II.4') >> text=Nêu ý kiến khác")
    assert page.input_value("#criterion") == "II.4"
    assert page.input_value("#claimed") == "20,00"  # its own points, unless it asks for others
    page.fill("#reason", "Hai báo cáo đã gửi đúng hạn, có dấu bưu điện")
    page.click(".bar >> text=Kiểm tra")
    assert "hiện 18,00 điểm, đề nghị 20,00 điểm" in page.inner_text("main")
    before = ledger.journal.head()[0]
    page.click(".bar >> text=Ghi vào sổ")
    assert [r.topic for r in ledger.journal.since(before)] == ["dispute.disagreement-raised.v1"]
    page.goto("/desk/PA:MEMBER/own-card")
    assert "Đã nêu ý kiến" in page.inner_text(".posting:has-text('II.4')")
    assert "thay cho 18,00. Đang chờ Cụm trưởng" in page.inner_text(".objections")


def test_the_council_finds_what_it_has_to_hear_on_one_page(open_page, ledger):
    seeder = DemoSeeder(ledger)
    seeder.begin_day(DAY)
    seeder.put("dispute.escalate", "2024/YK-01", as_leader("PC"), reason="Chưa thống nhất được")
    page = open_page(person="p-hoi-dong", scripts=True, width=320)
    page.goto("/desk/HDTDKT:COUNCIL/session")
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
    assert violations(page) == []
    told = page.inner_text("main")
    assert "Đã chấm 70 Đề nghị 75" in " ".join(told.split())
    assert "Chưa biểu quyết" in told
    page.click("text=Xét và biểu quyết")
    assert page.url.endswith("/seasons/2024/disputes/YK-01/hearing")
    assert page.is_visible("#ballot")
    assert open_page(person="p-pa").goto("/desk/PA:MEMBER/seasons/2024/session").status == 403


def test_the_clerk_calls_the_roll_once_and_the_members_vote_by_name(open_page, ledger):
    seeder = DemoSeeder(ledger)
    seeder.begin_day(DAY)
    seeder.put("dispute.escalate", "2024/YK-01", as_leader("PC"), reason="Chưa thống nhất được")
    page = open_page(person=CLERK.actor().person, scripts=True)
    page.goto("/seasons/2024/disputes")
    for n, name in enumerate(("Lê Văn Mẫu", "Đỗ Thị Mẫu", "Hà Văn Mẫu")):
        page.fill(f"[name='seats.{n}.name']", name)
        page.fill(f"[name='seats.{n}.title']", "Trưởng phòng")
    page.check("[name=chair] >> nth=0")
    assert violations(page) == []
    page.click("text=Kiểm tra điểm danh")
    page.click("button:has-text('Ghi vào sổ')")
    page.click("text=Chương trình phiên họp")
    assert "có mặt 3 trên 3 thành viên" in page.inner_text("main")
    page.click("text=Thành viên, biên bản")
    page.click("text=Điểm danh phiên họp mới")
    page.set_viewport_size({"width": 320, "height": 700})
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
    assert violations(page) == []
    page.click("text=Xét và biểu quyết")
    assert "Đỗ Thị Mẫu" in page.inner_text("#ballot")
