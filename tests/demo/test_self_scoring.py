"""A unit scores itself from its sheet, on the day on which the demo season is due for it."""

from datetime import date

import pytest

from ledger.demo.persons import ADMIN
from ledger.demo.steps import DemoSeeder
from tests.demo.stopping import season_until
from tests.pages.axe import violations
from tests.pages.clicks import follow

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 12, 6)
SHEET = "/desk/PF:MEMBER/seasons/2024/units/PF/self-score"


@pytest.fixture(scope="module")
def ledger(postgres, template):
    """The season up to the last day for self-scores; the unit has a clerk beside its leader."""
    with season_until(postgres, template, DAY) as known:
        seeder = DemoSeeder(known)
        seeder.begin_day(DAY)
        seeder.put("role.grant", "p-pf-2", ADMIN.actor(), body="PF", role="MEMBER", from_day=DAY)
        yield known


def points_of(page, criterion):
    return page.locator(f'tr:has([id="c-{criterion}"]) td.points input')


def fill_all(page):
    """Give every criterion its maximum, and penalties nothing."""
    rows = page.locator("table.self tbody tr:not(.group)")
    for n in range(rows.count()):
        most = rows.nth(n).locator(".most").inner_text()
        rows.nth(n).locator("td.points input").fill("0" if most.startswith("trừ") else most)


def test_two_people_fill_in_one_draft_and_lose_nothing(open_page, ledger):
    clerk, leader = open_page(person="p-pf-2"), open_page(person="p-pf")
    clerk.goto(SHEET)
    leader.goto(SHEET)
    assert "Hạn gửi: 06/12/2024" in clerk.inner_text("main")
    points_of(clerk, "I.1").fill("66")
    points_of(clerk, "I.2").fill("37")
    clerk.click(".bar button[value=save]")
    points_of(leader, "I.3").fill("70")
    points_of(leader, "I.2").fill("38")
    leader.click(".bar button[value=save]")
    assert [points_of(leader, c).input_value() for c in ("I.1", "I.2", "I.3")] == ["66", "38", "70"]
    assert "trước đó người khác ghi «37»" in leader.inner_text("main")
    clerk.goto(SHEET)  # the browser was closed in between
    assert points_of(clerk, "I.3").input_value() == "70"


@pytest.mark.resting
def test_the_start_page_leads_to_what_is_due_and_to_what_a_colleague_began(open_page):
    clerk = open_page(person="p-pf-2")
    follow(clerk, "main >> text=Gửi điểm tự chấm")
    assert SHEET in clerk.url
    points_of(clerk, "I.1").fill("66")
    clerk.click(".bar button[value=save]")
    leader = open_page(person="p-pf")
    leader.click("section:has-text('đang soạn') >> text=Gửi điểm tự chấm")
    assert points_of(leader, "I.1").input_value() == "66"


@pytest.mark.resting
def test_what_a_colleague_types_appears_beside_what_one_types_oneself(open_page):
    from playwright.sync_api import expect  # noqa: PLC0415 — only where there is a browser

    clerk, leader = (open_page(person=who, scripts=True) for who in ("p-pf-2", "p-pf"))
    clerk.goto(SHEET)
    leader.goto(SHEET)
    points_of(clerk, "I.4").fill("61")
    clerk.keyboard.press("Enter")  # one row down, as in a spreadsheet
    clerk.keyboard.type("34")
    with clerk.expect_response("**/self-score"):
        clerk.click(".bar button[value=save]")
    points_of(leader, "I.6").fill("63")
    leader.click(".bar button[value=save]")
    expect(points_of(leader, "I.5")).to_have_value("34")
    assert [points_of(leader, c).input_value() for c in ("I.4", "I.5", "I.6")] == ["61", "34", "63"]
    assert leader.url.endswith(SHEET)
    points_of(leader, "I.7").fill("49")
    leader.click("nav >> text=Việc cần làm")  # right after typing: it is saved first
    leader.wait_for_url("**/work")
    leader.goto(SHEET)
    assert points_of(leader, "I.7").input_value() == "49"


@pytest.mark.resting
def test_a_file_without_the_name_of_its_paper_is_named_among_the_faults(open_page):
    page = open_page(person="p-pf")
    page.goto(SHEET)
    row = page.locator('tr:has([id="c-I.8"])')
    row.locator("text=Thêm minh chứng").click()
    file = {"name": "bao-cao.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.4\n%%EOF\n"}
    row.locator("input[type=file]").set_input_files(file)
    page.click(".bar >> text=Kiểm tra và gửi")
    page.click(".faults >> text=I.8, Loại, số và ngày")
    assert page.evaluate("location.hash").endswith(".printed")
    row.locator("text=Bỏ dòng").click()


@pytest.mark.resting
def test_a_unit_is_told_all_faults_corrects_them_and_sends(open_page, ledger):
    page = open_page(person="p-pf")
    page.goto(SHEET)
    fill_all(page)
    points_of(page, "I.1").fill("71")
    points_of(page, "II.2").fill("")
    page.click(".bar >> text=Kiểm tra và gửi")
    told = page.inner_text(".faults")
    assert "I.1" in told
    assert "II.2" in told
    proven = page.locator('tr:has([id="c-I.9"])')
    proven.locator("text=Thêm minh chứng").click()
    proven.locator("[name$='.printed']").fill("Báo cáo số 12/BC-CA ngày 02/12/2024")
    file = {"name": "bao-cao.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.4\n%%EOF\n"}
    proven.locator("input[type=file]").set_input_files(file)
    points_of(page, "I.1").fill("65,5")
    points_of(page, "II.2").fill("38")
    page.click(".bar >> text=Kiểm tra và gửi")
    assert "Chưa ghi gì" in page.inner_text("main")
    page.click(".bar >> text=Ghi vào sổ")
    assert "Đã ghi vào sổ" in page.inner_text("h1")
    (sent,) = ledger.journal.history("scorecard/2024/PF")
    assert {str(line.points) for line in sent.facts.lines if line.criterion == "I.1"} == {"65.50"}
    page.goto(SHEET)  # to correct one figure, nobody types the others again
    assert "Đã gửi ngày 06/12/2024" in page.inner_text("main")
    assert points_of(page, "I.1").input_value() == "65,50"
    printed = page.locator('tr:has([id="c-I.9"]) [name$=".printed"]')
    assert printed.input_value() == "Báo cáo số 12/BC-CA ngày 02/12/2024"
    points_of(page, "I.1").fill("66")
    page.click(".bar >> text=Kiểm tra và gửi")
    page.click(".bar >> text=Ghi vào sổ")
    first, again = (
        next(line.evidence for line in r.facts.lines if line.criterion == "I.9")
        for r in ledger.journal.history("scorecard/2024/PF")
    )
    assert first[0].file is not None
    assert again == first


@pytest.mark.resting
def test_a_clerk_presents_the_sheet_and_the_leader_sends_it_and_is_recorded(open_page, ledger):
    clerk = open_page(person="p-pf-2")
    clerk.goto(SHEET)
    assert "được giữ đến hết ngày" in clerk.inner_text("main")
    fill_all(clerk)
    points_of(clerk, "I.1").fill("71")
    clerk.click(".bar >> text=Trình lãnh đạo")
    clerk.click(".faults >> text=I.1")  # the clerk corrects it, not the leader
    points_of(clerk, "I.1").fill("66")
    clerk.click(".bar >> text=Trình lãnh đạo")
    assert clerk.locator(".faults").count() == 0
    assert "Anh/chị đã trình lãnh đạo" in clerk.inner_text("#presented")
    clerk.click(".bar >> text=Trình lãnh đạo")  # a second time changes nothing
    clerk.click("nav >> text=Việc cần làm")
    assert "đã trình lãnh đạo" in clerk.inner_text("[aria-labelledby=waiting]")
    leader = open_page(person="p-pf")
    assert "Gửi điểm tự chấm" in leader.inner_text("[aria-labelledby=presented]")
    leader.click("nav >> text=Việc cần làm")
    leader.click("[aria-labelledby=presented] >> text=Gửi điểm tự chấm")
    leader.click(".bar >> text=Ghi vào sổ")
    assert "Đã ghi vào sổ" in leader.inner_text("h1")
    assert ledger.journal.history("scorecard/2024/PF")[-1].by.person == "p-pf"
    leader.click("nav >> text=Việc cần làm")
    assert leader.locator("[aria-labelledby=presented]").count() == 0


def test_a_head_sees_one_line_for_all_units_and_nobody_as_missing_on_the_last_day(open_page):
    head = open_page(person="p-pc")
    begins = head.text_content(".tasks")
    assert begins.count("Thông báo kết quả rà soát tới đơn vị thành viên") == 1
    assert "7 đơn vị" in begins
    head.goto("/desk/PC:HEAD/seasons/2024/clusters/CUM-06/review")
    assert "UBND phường Mẫu A: chưa gửi điểm tự chấm, hạn 06/12/2024" in head.inner_text(".todo")
    assert head.locator(".todo a:has-text('chưa gửi')").count() == 0


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.rotates
def test_the_sheet_can_be_used_by_everybody(open_page, width):
    page = open_page(person="p-pf", width=width, scripts=True)
    page.goto(SHEET)
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []
