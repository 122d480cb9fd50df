"""A clerk chooses the awards of a doubtful sentence, on a desk and on a phone."""

import pytest

from tests.acts.conftest import STANDING, Office, with_office
from tests.conftest import standing
from tests.pages.clicks import follow
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page
from tests.tables.papers_in_prose import paper

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]

SENTENCE = "Điều 1. Tặng Cờ thi đua cho Phường PX01 và Giấy khen cho Phường PX02, Phường PX03."
AWARDS = {"PX01": "Cờ thi đua Thành phố", "PX02": "Giấy khen", "PX03": "Giấy khen"}


@pytest.fixture(scope="module")
def app(postgres, template):
    with standing(postgres, with_office(postgres, template)) as stand:
        yield application(Office(stand).stand.ledger)


@pytest.mark.parametrize("width", [1100, 360])
@pytest.mark.resting
def test_nothing_is_ticked_and_each_unit_gets_the_chosen_award(open_page, width):
    name = f"{width}.docx"
    decision = paper(f"{width}/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng năm 2024", SENTENCE)
    page = open_page(width=width, person=STANDING.person)
    page.set_input_files("input[name=files]", {"name": name, "mimeType": "", "buffer": decision})
    follow(page, "button:text-is('Nhận tệp')")
    follow(page, f"a:has-text('Quyết định khen thưởng: {name}')")
    assert page.inner_text(".confirming blockquote") == SENTENCE
    assert page.locator(".confirming :checked").count() == 0
    assert page.evaluate("document.documentElement.scrollWidth") <= width

    for unit, award in AWARDS.items():
        page.get_by_role("group", name=f"Phường {unit}").get_by_label(award).check()
    follow(page, "button:text-is('Trả lời và đọc lại')")
    assert "3 đơn vị được tặng" in page.inner_text("main")
    assert page.locator(".confirming :checked").count() == 3
    assert page.locator(".bar button[value=fill]").count() == 1
