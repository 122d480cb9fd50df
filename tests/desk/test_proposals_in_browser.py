"""The sheet of proposals in a browser, after the ranks have changed since the nominations."""

import pytest

from tests.conftest import standing
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page
from tests.tan_khe import COUNCIL, SEASON, year

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with standing(postgres, year(postgres, template, decided=False)) as stand:
        yield stand.ledger


@pytest.fixture(scope="module")
def app(ledger):
    return application(ledger)


@pytest.mark.resting
def test_the_sheet_asks_and_the_check_page_names_a_flag_left_empty(open_page):
    page = open_page(person=COUNCIL.person)
    sheet = f"/desk/HD:COUNCIL/seasons/{SEASON}/awards/proposals"
    page.goto(sheet)

    def level(unit):
        return page.locator(f"td:has(input[value={unit}]) select")

    both = "Được suy tôn Giấy khen; theo thứ hạng hôm nay được xét Cờ thi đua"
    assert both in page.inner_text("td:has(input[value=TRUNG])")
    # TK1 has lost the place for which it was nominated, so nothing is filled in for it either.
    lost = "Được suy tôn Cờ thi đua; theo thứ hạng hôm nay được xét Giấy khen"
    assert lost in page.inner_text("td:has(input[value=TK1])")
    assert page.locator("form .warn a[href^='#u-']").count() == 4
    for unit, chosen in (("TRUNG", "GK"), ("THCSTK", "CO"), ("TK1", "GK"), ("TK2", "GK")):
        assert level(unit).input_value() == ""
        level(unit).select_option(chosen)
    page.fill("[name='document.printed']", "Tờ trình số 6/TTr-HĐ")
    page.click(".bar button[value=check]")
    assert "Cờ thi đua: còn suất để trống, trong khi Thôn Trung" in page.inner_text("main")

    page.goto(sheet)
    level("TRUNG").select_option("CO")
    page.click(".bar button[value=check]")
    assert page.inner_text("h1").startswith("Kiểm tra")
    assert not page.locator(".warnings").count()
