"""Each office does its month from a page that already has a row for what it owes."""

from datetime import date

import pytest

from tests.pages.axe import violations
from tests.pages.clicks import follow, to_board, unfold

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 12, 12)
"""The season up to the day on which the standing body scores its criteria."""


def record(page):
    page.click(".bar >> text=Kiểm tra")
    page.click("button:text-is('Ghi vào sổ')")
    assert page.inner_text("h1").startswith("Đã ghi vào sổ")


def test_the_office_says_in_six_clicks_that_a_month_had_no_reprimands(open_page, ledger):
    page = open_page(person="p-van-phong")
    page.click("main >> text=Việc cần làm")
    follow(page, "text=tháng 09/2024")
    page.check("label >> text=Không có văn bản nào")
    record(page)
    assert "Đợt văn bản: tháng 09/2024" in page.inner_text("main")
    assert ledger.journal.histories(["reprimand/2024/2024-09"])["reprimand/2024/2024-09"]
    page.click(".onward >> text=Việc cần làm")
    assert "tháng 09/2024" not in page.text_content("main")


def test_documents_that_come_later_in_a_month_are_a_second_batch(open_page):
    page = open_page(person="p-van-phong")
    page.goto("/desk/VP:OFFICE/acts/reprimand.forward?season=2024&batch=2024-10")
    assert "Đợt văn bản: tháng 10/2024, đợt 2" in page.inner_text("main")
    assert page.input_value("#month") == "10/2024"
    page.click(".bar >> text=Kiểm tra")
    assert "đánh dấu «Không có văn bản nào»" in page.inner_text(".faults")
    page.click("nav >> text=Việc cần làm")
    begun = page.inner_text("[aria-labelledby=waiting]")
    assert "Chuyển văn bản phê bình, nhắc nhở hằng tháng: tháng 10/2024, đợt 2" in begun


def test_a_role_to_which_nothing_is_due_is_led_to_what_it_does_most(open_page):
    page = open_page(person="p-kiem-tra")
    page.click("main >> text=Việc cần làm")
    assert page.inner_text("h1") == "Không có việc nào đang chờ anh/chị"
    page.click("main >> text=Xếp loại tổ chức đảng")
    assert page.locator(".known-row select").count()


@pytest.mark.resting
def test_a_paper_on_ratings_has_a_row_for_each_party_organisation_without_one(open_page, ledger):
    page = open_page(person="p-ban-to-chuc")
    page.click("main >> text=Việc cần làm")
    assert page.locator(".tasks li").count() == 1
    page.click("text=Cung cấp xếp loại")
    levels = page.locator(".known-row select")
    assert levels.count() == 6
    provisional = page.locator(".known-row", has_text="UBND phường Mẫu A").locator("select")
    assert provisional.input_value() == "EXCELLENT"
    page.locator(".known-row", has_text="UBND phường Mẫu G").locator("select").select_option("GOOD")
    page.check("[name=status][value=OFFICIAL]")
    page.fill("[id='document.printed']", "Thông báo mẫu số 12-TB/QU ngày 10/12/2024")
    assert not page.input_value("[name=rated_by]")  # nothing is taken from the last rating
    page.fill("[name=rated_by]", "Ban Thường vụ Quận ủy")
    before = ledger.journal.head()[0]
    record(page)
    found = [(r.facts.covers, r.facts.level) for r in ledger.journal.since(before)]
    assert found == [(("PA",), "EXCELLENT"), (("PG",), "GOOD")]  # rows without a level are left out


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.resting
def test_the_standing_body_finds_the_criteria_given_to_it_filled_in(open_page, ledger, width):
    page = open_page(person="p-noi-vu", width=width, scripts=True)
    page.goto("/desk/PNV:STANDING_BODY/acts/cluster.score?season=2024&cluster=CUM-06")
    rows = page.locator(".known-row")
    assert "UBND phường Mẫu A: II.1" in rows.first.inner_text()
    assert rows.first.locator("input[inputmode=decimal]").input_value() == "50,00"
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []


@pytest.mark.resting
def test_the_standing_body_scores_a_cluster_in_one_act_from_what_waits_for_it(open_page, ledger):
    page = open_page(person="p-noi-vu")
    page.click("main >> text=Việc cần làm")
    waiting = unfold(page.locator(".tasks li", has_text="Chấm tiêu chí được giao (30 mục)"))
    assert "Cụm thi đua số 6" in waiting.inner_text()
    page.goto(waiting.locator("a").first.get_attribute("href"))
    count = page.locator(".known-row").count()
    page.fill("[id='documents.0.printed']", "Báo cáo mẫu số 5/BC-NV ngày 12/12/2024")
    before = ledger.journal.head()[0]
    record(page)
    assert {r.topic for r in ledger.journal.since(before)} == {"scorecard.criterion-scored.v1"}
    assert len(ledger.journal.since(before)) == count
    page.click("nav >> text=Việc cần làm")
    assert "Chấm tiêu chí được giao (30 mục)" not in page.text_content("main")


@pytest.mark.resting
def test_an_inspection_is_opened_and_ended_without_typing_who_inspects_or_any_code(open_page):
    page = open_page(person="p-thanh-tra")
    page.goto("/desk/TTQ:INSPECTORATE/acts/conduct.open-inspection?season=2024&unit=PD")
    assert page.input_value("#body") == "Thanh tra quận Mẫu"
    page.click(".bar >> text=Kiểm tra")
    assert "Có dấu hiệu vi phạm: còn để trống" in page.inner_text(".faults")
    page.check("[name=signs_of_violation][value='0']")
    record(page)
    page.click("text=Ghi nhận kết luận thanh tra")
    assert "Thanh tra quận Mẫu" in page.inner_text("main")
    page.check("text=không có vi phạm")
    page.fill("[id='document.printed']", "Kết luận mẫu số 8/KL-TTQ ngày 12/12/2024")
    record(page)
    begun = "Cuộc thanh tra, kiểm tra, kiểm toán: Thanh tra quận Mẫu bắt đầu"
    assert begun in page.inner_text("main")


def test_the_annual_guidance_has_a_row_for_each_cluster_and_award_with_the_present_number(
    open_page,
):
    page = open_page(person="p-quan")
    page.goto("/desk/UBNDQ:DISTRICT/acts/guidance.issue?season=2024")
    rows = page.locator("#quotas .known-row")
    assert rows.count() == 24
    assert "Cụm thi đua số 1, các phường Mẫu: Cờ thi đua của Chính phủ" in rows.first.inner_text()
    assert rows.first.locator("input[inputmode]").input_value() == "1"
    assert page.input_value("[id='dossier_items.0.name']") == "Tờ trình"
    assert page.input_value("#dossier_deadline") == "28/12/2024"
    page.fill("[id='document.printed']", "Hướng dẫn mẫu số 215/HD-UBND ngày 12/12/2024")
    record(page)


BOARD = "/desk/PNV:STANDING_BODY/seasons/2024/work"


@pytest.mark.resting
def test_one_letter_for_a_cluster_names_only_who_is_late_and_is_recorded_once(open_page, ledger):
    page = open_page(person="p-noi-vu")
    page.goto(BOARD)
    page.click("[aria-labelledby=others] p >> text=Cụm thi đua số 6")
    letter = page.inner_text("#letter")
    assert "UBND phường Mẫu G" in letter
    assert "Gửi điểm tự chấm: hạn 06/12/2024, quá 6 ngày" in letter
    assert "UBND phường Mẫu A" not in letter.replace("các phường Mẫu A đến G", "")
    page.emulate_media(media="print")
    assert page.is_visible("#letter")
    assert not page.is_visible(".act")
    page.emulate_media(media="screen")
    before = ledger.journal.head()[0]
    page.click("text=Kiểm tra và ghi vào sổ")
    page.click("button:text-is('Ghi vào sổ')")
    address = page.url
    sent = ledger.journal.since(before)
    assert {r.topic for r in sent} == {"year.reminder-sent.v1"}
    assert {"PG"} <= {unit for r in sent for unit in r.facts.units}
    page.goto(address.removesuffix("/receipt"))  # «Back», and once more
    assert page.url == address
    assert ledger.journal.since(before) == sent
    page.goto(BOARD)
    late = page.locator("[aria-labelledby=others] .plain li", has_text="UBND phường Mẫu G")
    assert "đã nhắc ngày 12/12/2024" in unfold(late.last).inner_text()
    page.click("[aria-labelledby=others] p >> text=Cụm thi đua số 6")
    assert "đã được nhắc ngày 12/12/2024" in page.inner_text("main")


@pytest.mark.resting
def test_the_inspectorate_sees_who_is_not_considered_and_ends_an_inspection(open_page):
    page = open_page(person="p-thanh-tra")
    to_board(page, "Thanh tra")
    page.click("main .rooms >> text=Thanh tra, kiểm tra")
    assert "UBND phường Mẫu B" in page.inner_text("main .warn")
    page.click("tr:has-text('chưa được xét') >> text=Ghi kết luận")
    page.check("text=không có vi phạm")
    page.fill("[id='document.printed']", "Kết luận mẫu số 7/KL-TTQ ngày 12/12/2024")
    record(page)
    page.click("main .rooms >> text=Thanh tra, kiểm tra")
    assert page.locator("main .warn").count() == 0


@pytest.mark.resting
def test_the_administrator_sees_what_a_role_opens_before_giving_it(open_page, ledger):
    page = open_page(person="p-quan-tri")
    to_board(page, "Quản trị")
    page.click("main .rooms >> text=Người và vai trò")
    page.click(".jump >> text=Văn phòng HĐND và UBND")
    assert "Chuyển văn bản phê bình" in page.text_content("main")
    assert "Văn phòng HĐND và UBND" in page.inner_text("main li:has-text(', từ ')")
    assert "p-van-phong" not in page.inner_text("main")
    page.click("text=Giao vai trò này cho một người")
    page.fill("[id='new.person']", "NG-77")
    page.click("main form button")
    assert page.locator("[name=role] option[selected], [name=role]:checked").count() == 1
    page.select_option("#body", "VP")
    page.fill("#from_day", "12/12/2024")
    record(page)
    assert ledger.journal.history("role/NG-77")[0].facts.role == "OFFICE"


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.parametrize(
    ("who", "path"),
    [
        ("p-noi-vu", BOARD),
        ("p-noi-vu", "/desk/PNV:STANDING_BODY/seasons/2024/clusters/CUM-06/reminder"),
        ("p-thanh-tra", "/desk/TTQ:INSPECTORATE/seasons/2024/inspections"),
        ("p-quan-tri", "/desk/PNV:ADMIN/roles"),
        ("p-quan-tri", "/desk/PNV:ADMIN/roles/MEMBER"),
    ],
)
@pytest.mark.rotates
def test_the_pages_of_the_offices_can_be_used_by_everybody(open_page, who, path, width):
    page = open_page(person=who, width=width, scripts=True)
    page.goto(path)
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []
