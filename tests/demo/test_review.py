"""The head of a cluster reviews it from one sheet, in the week in which the demo season does."""

from datetime import date

import pytest

from tests.pages.axe import violations
from tests.pages.clicks import follow, from_menu, to_board

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 12, 13)
"""The season up to the day on which the head adjusts points."""
SHEET = "/desk/PC:HEAD/seasons/2024/clusters/CUM-06/review"
DEPUTYS = "/desk/PB:DEPUTY/seasons/2024/clusters/CUM-06/review"


def field(page, unit, column):
    return page.locator(f'tr:has([id="u-{unit}"]) td.{column} input:not([type=hidden])')


def test_the_desk_s_menu_leads_a_head_to_the_whole_cluster(open_page):
    page = open_page(person="p-pc")
    to_board(page, "Cụm trưởng")
    from_menu(page, "Rà soát điểm")
    assert page.url.endswith(SHEET)


def test_the_sheet_says_what_has_to_be_looked_at_first(open_page):
    page = open_page(person="p-pc")
    page.goto(SHEET)
    told = page.inner_text(".todo")
    assert "chưa áp dụng" in told  # the reprimand of a unit
    page.click(".todo >> text=chưa áp dụng")
    assert "Áp dụng văn bản phê bình" in page.inner_text("h1")


@pytest.mark.resting
def test_head_and_deputy_change_points_together_and_record_them_as_one_act(open_page, ledger):
    head, deputy = open_page(person="p-pc"), open_page(person="p-pb")
    head.goto(f"{SHEET}?criterion=I.3")
    assert "Xử lý" in head.inner_text("table.units") or "minh chứng" in head.inner_text("main")
    field(head, "PA", "points").fill("70")
    field(head, "PA", "why").fill("Còn một công trình chưa xử lý xong")
    head.click("text=Lưu, sang I.4")
    assert "criterion=I.4" in head.url
    deputy.goto(f"{DEPUTYS}?criterion=I.6")
    assert "I.3, UBND phường Mẫu A" in deputy.inner_text("#changes")
    field(deputy, "PF", "points").fill("60")
    deputy.click(".bar button[value=save]")
    assert "criterion=I.6" in deputy.url  # the criterion stays open
    deputy.wait_for_selector("#changes >> text=I.6, UBND phường Mẫu F")
    head.click(".bar >> text=Kiểm tra và ghi")
    told = head.inner_text(".faults")
    assert "I.3, UBND phường Mẫu A: điều chỉnh điểm phải dẫn văn bản" in told
    assert "I.6, UBND phường Mẫu F" in told  # the deputy's line has no reason either
    head.click(".faults >> text=Ghi văn bản làm căn cứ")
    assert head.locator("#common [id='documents.0.printed']").is_visible()
    head.fill("[id='documents.0.printed']", "Biên bản rà soát mẫu số 04/BB ngày 13/12/2024")
    head.click(".faults >> text=I.6")
    assert head.input_value("[id='documents.0.printed']") == ""  # a link saves nothing
    head.fill("[id='documents.0.printed']", "Biên bản rà soát mẫu số 04/BB ngày 13/12/2024")
    field(head, "PF", "why").fill("Hai lớp chưa đạt chuẩn")
    before = ledger.journal.head()[0]
    head.click(".bar >> text=Kiểm tra và ghi")
    assert "2 sự kiện" in head.inner_text("main")
    head.click(".bar >> text=Ghi vào sổ")
    assert "Đã ghi vào sổ" in head.inner_text("h1")
    recorded = ledger.journal.since(before)
    assert [(r.stream, str(r.facts.after), r.by.person) for r in recorded] == [
        ("scorecard/2024/PA", "70.00", "p-pc"),
        ("scorecard/2024/PF", "60.00", "p-pc"),
    ]
    deputy.goto(DEPUTYS)
    assert "0 điều chỉnh chờ ghi" in deputy.inner_text(".bar")


@pytest.mark.resting
def test_the_start_page_tells_a_unit_of_changed_points_and_the_deputy_what_to_confirm(open_page):
    unit = open_page(person="p-pa")
    follow(unit, "main >> text=Xem điểm khác điểm tự chấm")
    assert "Giảm " in unit.inner_text(".unit-head .lead")
    assert "I.3" in unit.inner_text(".statement")
    assert "Nêu ý kiến khác" in unit.inner_text(".statement")
    deputy = open_page(person="p-pb")
    follow(deputy, "main >> text=I.3 từ 75,00 thành 70,00")
    assert "Xác nhận đã cùng" in deputy.inner_text("h1")


def test_nobody_else_sees_the_sheet(open_page):
    page = open_page(person="p-pa")
    assert page.goto("/desk/PA:MEMBER/seasons/2024/clusters/CUM-06/review").status == 403


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.rotates
def test_the_sheet_can_be_used_by_everybody(open_page, width):
    page = open_page(person="p-pc", width=width, scripts=True)
    page.goto(f"{SHEET}?criterion=I.3")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []
