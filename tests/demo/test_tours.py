"""The demo's first page and its three tours, in a browser without scripts."""

import re

import docx
import pytest

from api.pages.starting.showcase import showcase
from ledger.demo.places import RUNNING_SEASON
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import viet
from ledger.public import put
from ledger.questions.scoring.explanation import explanation
from tests.demo.whole import demo_application, whole_demo
from tests.pages.axe import violations
from tests.pages.clicks import follow

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


def begin(open_page, tour, **looking):
    page = open_page(signed_in=False, **looking)
    page.click(f".door button[value={tour}]")
    assert step(page) == 1
    return page


def step(page) -> int:
    return page.locator(".tour .reached").count()


def record(page, ledger):
    """Record what the check shows, and return the events."""
    assert step(page) == 3, page.inner_text("main")
    before = ledger.journal.head()[0]
    for sure in page.locator("[name=_sure]").all():
        sure.check()
    page.click("main button:text-is('Ghi vào sổ')")
    assert step(page) == 4, page.inner_text("main")
    return ledger.journal.since(before)


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.rotates
def test_the_first_page_has_three_doors_and_all_others_behind_one_link(open_page, ledger, width):
    page = open_page(signed_in=False, width=width, scripts=True)
    assert page.locator("main .door button:visible").count() == 3
    assert page.locator("main button:visible").count() == 5  # and a summary's check, the guide
    assert viet(explanation(ledger, "2024", "PA").figure) in page.text_content(".example tfoot")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []
    follow(page, "button[name=person][value='p-pa']")
    assert page.locator(".tour").count() == 0
    assert "Đang chờ Hội đồng quyết định" in page.inner_text("main")


@pytest.mark.resting
def test_the_first_page_leads_to_the_guide_and_in_english_to_the_api(open_page):
    page = open_page(signed_in=False)
    assert page.get_attribute("main [lang=en] a", "href") == "/docs"
    page.click("main button:text-is('Hướng dẫn sử dụng')")
    page.wait_for_selector("h1:text-is('Hướng dẫn sử dụng')")


@pytest.mark.resting
def test_the_first_button_leads_to_the_check_of_a_sample_summary(open_page):
    page = open_page(signed_in=False, scripts=True)
    page.locator("main button").first.click()
    page.wait_for_selector("#summary")
    assert violations(page) == []
    page.click("button:text-is('Thử với bảng mẫu')")
    page.wait_for_selector("h1:text-is('Có 3 ô sai')")
    assert violations(page) == []


@pytest.mark.resting
def test_the_inspector_goes_from_a_signal_to_its_report(open_page):
    page = begin(open_page, "inspector")
    assert f"/seasons/{RUNNING_SEASON}/matters" in page.url
    page.click(".tour >> text=Bước tiếp")
    assert (step(page), "/events/" in page.url) == (2, True)
    name = re.search(r"Phòng Mẫu \d+", page.inner_text(".tour"))[0]
    assert name in page.inner_text("main")
    page.click(".tour >> text=Bước tiếp")
    assert (step(page), page.inner_text("h1")) == (3, "Nội dung đã đổi sau khi ký")
    page.click(".tour >> text=Bước tiếp")
    assert step(page) == 4
    page.locator("main button:text-is('Ghim')").first.click()
    assert (step(page), name in page.inner_text("main")) == (5, True)
    page.click("summary:text-is('Viết ghi chú')")
    page.locator("main textarea:visible").fill("Đã xem biên bản gốc")
    page.click("button:text-is('Lưu ghi chú')")
    page.click("main a:text-is('Báo cáo')")
    assert step(page) == 6
    page.check("[name=note]")
    with page.expect_download() as saved:
        page.click("main button:has-text('Tải bản Word')")
    text = " ".join(paragraph.text for paragraph in docx.Document(saved.value.path()).paragraphs)
    assert (name in text, "Đã xem biên bản gốc" in text) == (True, True)
    assert "Nội dung đã đổi sau khi ký. Nguyễn Văn Mẫu ký ngày" in text
    page.click(".tour >> text=Thử vai khác")
    assert page.locator(".door").count() == 3


@pytest.mark.resting
def test_the_council_votes_and_can_decide_as_it_voted(open_page, ledger):
    page = begin(open_page, "council")
    assert page.inner_text(".places [aria-current]") == "Phiên họp"
    assert "Quản lý đất đai" in page.inner_text(".agenda")
    page.click(".tour >> text=Bước tiếp")
    assert step(page) == 2
    for opinion in page.locator("[name$='.opinion'][value=FOR]").all():
        opinion.check()
    assert page.inner_text("h1").endswith("về Mẫu A hay Mẫu D?")
    for supposed in ("Mẫu D giữ 935,50 điểm", "Mẫu D lên 939,50 điểm"):
        assert supposed in " ".join(page.inner_text("main").split())
    page.fill("[id='motion.points']", "57,5")
    page.click("text=Kiểm tra biểu quyết")
    assert {event.stream for event in record(page, ledger)} == {f"dispute/{RUNNING_SEASON}/YK-02"}
    page.click("text=Ghi quyết định về ý kiến này")
    assert step(page) == 4
    page.fill("[name=reasons]", "Một công trình đã tháo dỡ xong")
    page.fill("#decide [name='document.printed']", "Quyết định số 30/QĐ-HĐTĐKT")
    page.click("text=Kiểm tra quyết định")
    decided = record(page, ledger)[0].facts
    assert ([viet(e.after) for e in decided.effects], bool(decided.meeting)) == (["57,50"], True)


def test_a_unit_disagrees_and_its_start_page_says_what_became_of_it(open_page, ledger):
    page = begin(open_page, "unit")
    page.click(".tour >> text=Bước tiếp")
    assert step(page) == 2
    page.locator("main textarea:visible").first.fill("Số liệu đã được xác nhận")
    page.click(".bar button[value=check]")
    (raised,) = record(page, ledger)
    assert raised.stream.startswith(f"dispute/{RUNNING_SEASON}/")
    page.click(".brand")
    assert re.search(r"Tiêu chí IV.\d: đề nghị .*\s+Đang chờ", page.inner_text("main"))


@pytest.mark.resting
def test_a_tour_leads_back_to_its_way_and_can_be_left(open_page):
    page = begin(open_page, "inspector", scripts=True, width=320)
    assert violations(page) == []
    page.click(".places >> text=Phiên họp")
    assert step(page) == 0
    page.click(".tour >> text=Về lộ trình")
    here = page.url
    page.click(".tour >> text=Thôi, tự xem")
    assert (page.url, page.locator(".tour").count()) == (here, 0)


def test_the_first_page_opens_after_the_inspected_unit_disagrees(open_page, ledger):
    unit = next(door.cast["unit"] for door in showcase(ledger).doors if door.name == "inspector")
    by = Actor(person=f"p-{unit.lower()}", body=unit, role=Role.MEMBER)
    raised = {"code": "YK-90", "kind": "RANKING", "reason": "Xếp sai"}
    put(ledger, "dispute.raise", {"season": RUNNING_SEASON, "cluster": "KHOI-02"}, raised, by=by)
    assert open_page(signed_in=False).locator("main .door").count() >= 3
