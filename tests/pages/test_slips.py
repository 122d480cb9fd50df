"""Forms of acts in a real browser: filled in by people who know no codes, with and without scripts."""

from datetime import date

import pytest
from psycopg.conninfo import make_conninfo

from tests import server
from tests.conftest import Stand
from tests.opening import open_ledger
from tests.pages.axe import violations
from tests.pages.conftest import application, with_story
from tests.pages.test_browser import address, browser, open_page
from tests.proofs.paper_signatures.signing import LINE, paper

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

DESK = "/desk/PNV:STANDING_BODY"
CLERK = "p-001"
HEAD = "/desk/PA:HEAD"
FORMS = [
    (CLERK, DESK),
    (CLERK, f"{DESK}/acts/conduct.open-inspection"),
    (CLERK, f"{DESK}/acts/conduct.open-inspection?unit=PB"),
    (CLERK, f"{DESK}/acts/reprimand.forward?new.batch=2024-12"),
    (CLERK, f"{DESK}/acts/meeting.hold?new.meeting=HOP-01"),
    ("p-011", f"{HEAD}/acts/criteria.issue?group=CHUNG"),
    ("p-011", f"{HEAD}/acts/cluster.adjust?unit=PB"),
    ("p-011", "/desk/PA:MEMBER/acts/scorecard.submit"),
    ("p-011", "/seasons/2024/units/PA/scorecard"),
]


@pytest.fixture(scope="module")
def app(postgres, template):
    """The pages on a season of its own, because these tests record."""
    with server.database(postgres, with_story(postgres, template)) as owner:
        service = make_conninfo(owner, user="thidua_app")
        ledger = open_ledger(service, pool=8)
        ledger.today = lambda: date(2024, 12, 20)
        try:
            yield application(ledger)
            Stand(owner, service, ledger).check()
        finally:
            ledger.close()


def test_an_inspection_is_found_filled_in_wrong_corrected_and_recorded_without_scripts(open_page):
    page = open_page(person=CLERK)
    page.goto(DESK)
    page.fill("#q", "kiem toan thanh tra")
    page.click("main button >> text=Tìm")
    page.click("text=Ghi nhận thanh tra, kiểm tra, kiểm toán")
    page.select_option("#unit", label="Phường Bắc Sơn")
    page.click("text=Tiếp tục")
    assert "Đơn vị: Phường Bắc Sơn" in page.inner_text("main")
    assert page.input_value("[name=code]") == "TT-01"
    assert not page.is_visible("[name=code]")  # nobody has to think of codes
    page.fill("#body", "Thanh tra quận")
    page.check("[name=signs_of_violation][value='0']")
    page.fill("#opened_on", "31/11/2024")
    page.click(".bar >> text=Kiểm tra")
    assert "Chưa ghi gì" in page.inner_text(".faults")
    assert page.get_attribute("#opened_on", "aria-invalid") == "true"
    assert page.input_value("#body") == "Thanh tra quận"
    page.fill("#opened_on", "1.11.2024")
    page.click(".bar >> text=Kiểm tra")
    page.click(".bar >> text=Ghi vào sổ")
    assert "Đã ghi vào sổ" in page.inner_text("h1")


@pytest.mark.resting
def test_rows_come_and_go_without_scripts_and_nothing_typed_is_lost(open_page):
    page = open_page(person=CLERK)
    page.goto(f"{DESK}/acts/reprimand.forward?new.batch=2024-12")
    page.fill("#month", "12/2024")
    page.fill("[id='documents.0.document.printed']", "VB-07")
    page.click("text=Thêm dòng")
    page.fill("[id='documents.1.document.printed']", "VB-08")
    page.click("[id='documents.0'] >> text=Bỏ dòng")
    assert page.locator("[id='documents.0.document.printed']").count() == 0
    assert page.input_value("[id='documents.1.document.printed']") == "VB-08"
    assert page.input_value("#month") == "12/2024"


@pytest.mark.resting
def test_with_a_script_a_draft_is_kept_while_somebody_types_and_a_new_row_gets_the_focus(open_page):
    page = open_page(person=CLERK, scripts=True)
    page.goto(f"{DESK}/acts/reprimand.forward?new.batch=2024-11")
    page.fill("#month", "11/2024")
    page.wait_for_selector("#saved:has-text('Đã lưu nháp')")
    page.click("text=Thêm dòng")
    page.wait_for_selector("[id='documents.1.document.printed']:focus")
    page.goto(DESK)
    page.click("text=Chuyển văn bản phê bình, nhắc nhở hằng tháng >> nth=0")
    assert page.input_value("#month") == "11/2024"


@pytest.mark.resting
def test_a_file_goes_with_the_row_it_was_sent_in_and_a_draft_can_be_given_up(open_page):
    page = open_page(person=CLERK)
    page.goto(f"{DESK}/acts/reprimand.forward?new.batch=2024-10")
    file = {"name": "vb.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.7 thu"}
    page.set_input_files("[id='documents.0.document.upload']", file)
    page.click("text=Lưu nháp")
    assert "Đã nhận: vb.pdf" in page.inner_text("main")
    page.click("text=Thêm dòng")
    page.click("[id='documents.0'] >> text=Bỏ dòng")
    assert "vb.pdf" not in page.inner_text("main")
    page.goto(DESK)
    waiting = page.locator("text=Xóa bản nháp")
    before = waiting.count()
    waiting.first.click()
    page.wait_for_load_state()
    assert page.locator("text=Xóa bản nháp").count() == before - 1


@pytest.mark.resting
def test_a_wrong_file_takes_along_its_line_but_not_one_that_was_typed(open_page):
    page, line = open_page(person=CLERK, scripts=True), "[id='documents.0.document.printed']"
    page.goto(f"{DESK}/acts/reprimand.forward?new.batch=2024-09")
    file = {"name": "vb.pdf", "mimeType": "application/pdf", "buffer": paper()}
    for typed in "", "Công văn số 5/UBND":
        page.fill(line, typed)
        page.set_input_files("[id='documents.0.document.upload']", file)
        page.wait_for_selector("[data-line]")
        assert page.input_value(line) == (typed or LINE)
        with page.expect_navigation():
            page.click("text=Bỏ tệp này")
        assert page.input_value(line) == typed


def test_with_a_script_acts_are_found_while_somebody_types(open_page):
    page = open_page(person=CLERK, scripts=True)
    page.goto(DESK)
    page.fill("#q", "phe binh")
    page.wait_for_selector("#found:has-text('Có')")
    shown = page.locator("#acts li:visible").all_inner_texts()
    assert shown
    assert all("phê bình" in one.lower() for one in shown)


@pytest.mark.parametrize(("person", "path"), FORMS, ids=[path for _, path in FORMS])
@pytest.mark.resting
def test_axe_finds_nothing_in_a_form_and_it_fits_a_telephone(open_page, person, path):
    for width in (320, 1280):
        page = open_page(width=width, scripts=True, person=person)
        page.goto(path)
        page.evaluate("document.querySelectorAll('details').forEach((d) => (d.open = true))")
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert violations(page) == []


def test_an_objection_fits_one_screen_of_a_telephone(open_page):
    page = open_page(person="p-011")
    page.set_viewport_size({"width": 375, "height": 667})
    page.goto("/events/49")
    page.goto(page.locator("a[href*='dispute.raise']").first.get_attribute("href"))
    assert page.locator("form.slip select:visible").count() == 0
    button = page.locator(".bar button").first.bounding_box()
    assert button["y"] + button["height"] <= 667
    assert all(
        page.is_visible(f"[name='{n}']") for n in ("claimed", "reason", "documents.0.upload")
    )


def test_like_rows_stand_as_a_table_and_a_file_is_asked_for_in_vietnamese(open_page):
    page = open_page(person=CLERK)
    page.goto(f"{DESK}/acts/guidance.issue")
    page.click("[value='add:dossier_items']")
    assert page.locator("[id='dossier_items.1']").bounding_box()["height"] < 100
    assert "Dòng 1" not in page.inner_text("main")
    style = "(e, part) => { const {color, content} = getComputedStyle(e, part); return {color, content} }"
    file = page.locator("[type=file]").first
    assert file.evaluate(style, "::before")["content"] == '"Chọn tệp"'
    assert file.evaluate(style, None)["color"] == "rgba(0, 0, 0, 0)"
