"""From the files to the decision: the awards of whole clusters, each step from one page."""

from datetime import date

import pytest

from ledger.aggregates.award import Award
from ledger.kernel.actors import Actor, Role
from ledger.questions.working_year.turns import turns
from tests.pages.axe import violations
from tests.pages.clicks import BOARD, follow

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 12, 28)
"""The season after the conferences, before the standing body works on awards."""

FILES = "/desk/PNV:STANDING_BODY/seasons/2024/clusters/CUM-06/awards/files"
PROPOSALS = "/desk/PNV:STANDING_BODY/seasons/2024/awards/proposals"
DECISIONS = "/desk/UBNDQ:DISTRICT/seasons/2024/awards/decisions"


def row(page, unit):
    return page.locator("table.asked tbody tr:not(.group)", has_text=unit)


def check(page):
    page.fill("[id='document.printed']", "Văn bản mẫu số 9/BC-HĐ ngày 28/12/2024")
    page.click(".bar >> text=Kiểm tra và ghi")
    assert page.inner_text("h1").startswith("Kiểm tra trước khi ghi vào sổ"), page.inner_text(
        ".faults"
    )


def record(page):
    check(page)
    if page.locator("[name=_sure]").count():
        page.check("[name=_sure]")
    page.click("button:text-is('Ghi vào sổ')")
    assert page.inner_text("h1").startswith("Đã ghi vào sổ")


def awards(ledger, *units):
    streams = [f"award/2024/{unit}" for unit in units]
    return [Award.folded(s, h) for s, h in ledger.journal.histories(streams).items()]


@pytest.mark.resting
def test_the_board_leads_through_files_standards_and_publication_of_a_cluster(open_page, ledger):
    page = open_page(person="p-noi-vu")
    page.click("main >> text=Việc cần làm")
    follow(page, "li:has-text('Cụm thi đua số 6') >> text=Nhận hồ sơ khen thưởng")
    assert page.url.endswith(FILES)
    own = row(page, "Mẫu C").filter(has_text="899,99 điểm")  # the rows it passes name it too
    own.locator("text=Báo cáo thành tích").uncheck()
    record(page)
    page.click("text=Ghi kết quả thẩm định tiêu chuẩn của nhiều đơn vị")
    page.fill("#standards", "Luật Thi đua, khen thưởng năm 2022, Điều 26")
    record(page)
    page.click("text=Công khai nhiều đơn vị")
    page.fill("#first_day", "27/12/2024")
    page.fill("#last_day", "10/01/2025")
    record(page)
    found = [award.procedure.steps_for("CITY_MERIT") for award in awards(ledger, "PA", "PC")]
    assert [steps.file.state for steps in found] == ["COMPLETE", "INCOMPLETE"]
    assert all(steps.standards[0] and steps.published for steps in found)


@pytest.mark.resting
def test_the_council_sees_what_would_be_proposed_before_anybody_signs(open_page, ledger):
    page = open_page(person="p-hoi-dong")
    page.click(BOARD)
    page.click("main .rooms >> text=Đề nghị khen thưởng")
    assert (
        "Cụm, khối vượt 2 đơn vị so với số lượng được giao"
        in row(page, "UBND phường Mẫu 01").inner_text()
    )
    lowered = row(page, "phường Mẫu E").locator("select")
    assert lowered.input_value() == "LOCAL_MERIT"  # to which its nomination was lowered
    before = ledger.journal.head()
    check(page)
    assert "phường Mẫu E" in page.text_content(".entered")
    assert ledger.journal.head() == before


@pytest.mark.resting
def test_one_paper_proposes_and_one_decides_and_twice_is_once(open_page, ledger):
    page = open_page(person="p-noi-vu")
    page.goto(PROPOSALS)
    page.select_option("#on_behalf_of", "HDTDKT")
    check(page)
    address = page.url
    page.click("button:text-is('Ghi vào sổ')")
    at = ledger.journal.head()
    again = open_page(person="p-noi-vu")
    assert again.goto(address).url.endswith("/receipt")
    assert ledger.journal.head() == at
    district = open_page(person="p-quan")
    district.click("main >> text=Việc cần làm")
    follow(district, "text=Quyết định Giấy khen")
    assert district.url.endswith(DECISIONS)
    assert "Số lượng" in district.inner_text("main")
    assert district.locator("table.asked tbody tr").count() == 1  # the others are for the City
    district.click("text=Chọn «tặng» cho mọi dòng còn trống")
    record(district)
    standing = Actor(person="p-noi-vu", body="PNV", role=Role.STANDING_BODY)
    waiting = {unit for turn in turns(ledger, "2024", standing) for unit in turn.units}
    assert "CS01" in waiting
    assert "PD" not in waiting  # nominated, but it may get no award
    assert "PE" not in waiting  # nominated for more than it was granted
    assert awards(ledger, "PE")[0].is_granted("LOCAL_MERIT")


def test_what_is_wrong_is_told_with_the_unit_and_nothing_is_lost(open_page):
    page = open_page(person="p-noi-vu")
    page.goto(FILES)
    row(page, "Mẫu G").locator("select").select_option("CITY_MERIT")
    women = row(page, "Mẫu G").locator("td[data-label='Số nữ'] input")
    women.fill("4")
    page.click(".bar >> text=Kiểm tra và ghi")
    assert "UBND phường Mẫu G" in page.inner_text(".faults")
    assert women.input_value() == "4"


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.parametrize(("who", "path"), [("p-noi-vu", FILES), ("p-noi-vu", PROPOSALS)])
@pytest.mark.resting
def test_the_sheets_can_be_used_by_everybody(open_page, who, path, width):
    page = open_page(person=who, width=width, scripts=True)
    page.goto(path)
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []


@pytest.mark.resting
def test_a_sheet_is_filled_in_and_checked_by_keyboard_alone(open_page):
    page = open_page(person="p-noi-vu")
    page.goto(PROPOSALS)
    page.focus("table.asked select")
    page.keyboard.press("Home")
    page.keyboard.press("Tab")
    page.keyboard.type("Theo biên bản")
    page.focus(".bar button[value=check]")
    page.keyboard.press("Enter")
    page.wait_for_url("**/forms/*")
    assert "Theo biên bản" in page.content()
    assert not page.locator(".faults >> text=Mức khen thưởng").count()  # it is no proposal


def test_on_paper_a_sheet_has_its_rows_and_no_buttons(open_page):
    page = open_page(person="p-noi-vu")
    page.goto(PROPOSALS)
    page.emulate_media(media="print")
    assert row(page, "phường Mẫu A").is_visible()
    assert not page.is_visible(".bar")
