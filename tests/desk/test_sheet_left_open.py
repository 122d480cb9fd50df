"""A sheet that stays open in a browser while its criteria are issued again."""

import pytest

from tests.acts.conftest import member
from tests.desk.test_journey import address, app, browser, office, open_page
from tests.desk.test_lasting_drafts import SWAPPED, reissue

__all__ = ["address", "app", "browser", "office", "open_page"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.mark.resting
def test_a_figure_stays_beside_the_name_at_which_it_was_typed(office, open_page):
    page = open_page(person=member("PX05").person, scripts=True)
    page.goto("/desk/PX05:MEMBER/seasons/2024/units/PX05/self-score")
    points = page.locator("tr", has_text="Tiêu chí I.3").locator("td.points input")
    reissue(office, SWAPPED)
    points.fill("70")
    page.click(".bar >> text=Lưu nháp")
    page.wait_for_selector("text=Đã lưu nháp lúc")
    assert points.input_value() == "70"
    page.reload()
    assert points.input_value() == "70"
