"""Two tabs on one entry, and a click during an autosave, in a real browser."""

import pytest

from ledger.desk.drafts import forms
from tests.acts.conftest import STANDING, A, lines, member
from tests.pages.conftest import application
from tests.pages.test_browser import browser, open_page, serving

__all__ = ["browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]

CHECK, RECORD = ".bar button[value=check]", "button:text-is('Ghi vào sổ')"


@pytest.fixture
def address(office):
    yield from serving(application(office.stand.ledger))


@pytest.mark.resting
def test_the_second_tab_shows_what_changed_on_a_phones_first_screen(office, open_page):
    sent = office.put("scorecard.submit", member(A), lines=lines(), **office.of(A)).position
    tabs = [open_page(person=member(A).person, scripts=True, width=390) for _ in range(2)]
    for tab, field, points in zip(tabs, (0, 2), ("379", "74"), strict=True):
        tab.goto(f"/events/{sent}/correction")
        tab.fill("[name='corrects.reason']", "Gõ nhầm")
        tab.fill(f"[name='lines.{field}.points']", points)
    first, second = tabs
    first.click(CHECK)
    first.click(RECORD)
    second.click(CHECK)
    told = second.locator("#overtaken li", has_text="380 thành 379").bounding_box()
    assert 0 < told["y"] < second.viewport_size["height"] - told["height"]
    second.click(CHECK)
    second.click(RECORD)
    assert (office.card(A).own["I.1"], office.card(A).own["I.3"]) == (379, 74)


def test_a_form_that_is_checked_during_its_autosave_leaves_no_draft(office, open_page):
    page, held = open_page(person=STANDING.person, scripts=True), []
    page.goto("/desk/PNV:STANDING_BODY/acts/unit.register")
    page.route("**/acts/unit.register", lambda route: held.append((route, route.fetch())), times=1)
    with page.expect_request("**/acts/unit.register"):
        page.fill("[name=from_day]", "05/12/2024")
        page.fill("[name=name]", "Tổ Mới")
    while not held:  # the draft is stored, and the page does not know its id yet
        page.evaluate("0")
    page.locator(CHECK).dispatch_event("click")
    [(route, answer)] = held
    route.fulfill(response=answer)
    page.click(RECORD)
    assert "Đã ghi vào sổ" in page.inner_text("h1")
    assert not forms.pending_forms(office.stand.ledger, STANDING.person)


@pytest.mark.parametrize("width", [390, 1280])
def test_a_sheet_that_is_overtaken_says_so_where_the_user_types(office, open_page, width):
    office.submitted(A)
    page = open_page(person=member(A).person, scripts=True, width=width)
    page.goto(f"/desk/{A}:MEMBER/seasons/2024/units/{A}/self-score")
    office.submitted(A, I_1="355")
    page.fill("[name='lines.2.points']", "70")
    warning = page.get_by_text("Sổ vừa thay đổi")
    warning.wait_for()
    assert 0 < warning.bounding_box()["y"] < page.viewport_size["height"] - 20
    assert page.input_value("[name='lines.0.points']") == "355,00"
    page.click(CHECK)
    page.click("button[value=record]")
    assert (office.card(A).own["I.1"], office.card(A).own["I.3"]) == (355, 70)


def test_replacing_a_colleagues_figure_is_said_where_the_user_types(office, open_page):
    tabs = [open_page(person=member(A).person, scripts=True, width=390) for _ in range(2)]
    for tab in tabs:
        tab.goto(f"/desk/{A}:MEMBER/seasons/2024/units/{A}/self-score")
    for tab, points in zip(tabs, ("30", "31"), strict=True):
        tab.fill("[name='lines.2.points']", points)
        tab.get_by_text("Đã lưu nháp").wait_for()
    warning = tabs[1].get_by_text("Hai người cùng sửa: xem").bounding_box()
    assert 0 < warning["y"] < tabs[1].viewport_size["height"] - 20
