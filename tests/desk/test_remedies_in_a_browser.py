"""A clerk takes each kind of disagreement from its letter to its notice, as the pages offer it."""

import pytest

from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.remedies import REMEDIES
from tests.acts.conftest import HEAD_UNIT, UNITS, Office
from tests.conftest import standing
from tests.desk.matters import CASES, TODAY, after_nominations
from tests.pages.conftest import application
from tests.pages.test_browser import browser, open_page, serving

__all__ = ["browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]

MOST_CLICKS = 25
SIGNED = {"name": "qd.txt", "mimeType": "text/plain", "buffer": "Quyết định đã ký".encode()}


@pytest.fixture
def office(postgres, template):
    with standing(postgres, after_nominations(postgres, template)) as stand:
        stand.ledger.today = lambda: TODAY
        yield Office(stand)


@pytest.fixture
def address(office):
    yield from serving(application(office.stand.ledger))


class Hand:
    """Counts what a mouse does: each button, link, tick, choice and file. Typing is no click."""

    def __init__(self, page):
        self.page, self.clicks, self.warnings = page, 0, []

    def click(self, selector):
        self.clicks += 1
        self.page.click(selector)

    def choose(self, name, value):
        if self.page.locator(f"select[name='{name}']").count():
            self.clicks += 1
            options = self.page.locator(f"select[name='{name}'] option").all()
            codes = (one.get_attribute("value") for one in options)
            self.page.select_option(
                f"[name='{name}']", next(c for c in codes if c.startswith(value))
            )
        else:
            self.click(f"[name='{name}'][value^='{value}']:visible")

    def record(self, check):
        self.click(check)
        assert self.page.inner_text("h1").startswith("Kiểm tra"), self.page.inner_text("main")
        self.warnings += self.page.locator(".warnings li").all_inner_texts()
        if self.page.locator("[name=_sure]").count():
            self.click("[name=_sure]")
        self.click("button:text-is('Ghi vào sổ')")
        assert self.page.inner_text("h1").startswith("Đã ghi vào sổ"), self.page.inner_text("main")


@pytest.mark.parametrize("kind", REMEDIES)
@pytest.mark.resting
def test_from_the_letter_to_the_notice(open_page, office, kind):
    case, check = CASES[kind], ".bar button[value=check]"
    fact = case.before and case.before(office)
    page = open_page(person="q-02")
    page.goto("/seasons/2024/disputes")
    hand = Hand(page)

    hand.click("a[href*='dispute.raise']")
    hand.choose("on_behalf_of", case.by)
    assert not page.is_visible("[name=criterion]")
    for name, value in case.about.items():
        if name == "claimed":
            page.fill("#claimed", value)
        elif (name, value) != ("unit", case.by):
            hand.choose(name, value)
    if fact:
        hand.choose("disputed", str(fact.events[0].position))
    page.fill("#reason", "Đề nghị xét lại")
    page.fill("[id='source.printed']", "Công văn số 41/UBND ngày 24/12/2024")
    hand.record(check)

    assert f"on_behalf_of={HEAD_UNIT}" in page.get_attribute(
        ".onward a:has-text('Báo cáo')", "href"
    )
    hand.click(".onward a:has-text('Báo cáo')")
    page.fill("#reason", "Cụm chưa thống nhất")
    page.fill("[id='document.printed']", "Báo cáo số 7/BC-CTĐ ngày 25/12/2024")
    hand.record(check)

    hand.click(".onward a:text-is('Ghi biểu quyết')")
    assert "Công văn số 41/UBND" in page.inner_text(".sides")
    hand.choose("ending", case.about.get("claimed", "ACCEPTED"))
    hand.record("button:text-is('Tất cả đồng ý')")

    hand.click(".onward a:has-text('Ghi quyết định')")
    for n, unit in enumerate((case.ruling or {}).get("order", ())):
        hand.clicks += 1
        page.select_option(f"#order-{n}", unit)
    page.fill("#reasons", "Đã xem hồ sơ")
    page.fill("[id='document.printed']", "Quyết định số 9/QĐ-HĐ ngày 27/12/2024")
    hand.clicks += 1
    page.set_input_files("[id='document.upload']", SIGNED)
    hand.record("button:text-is('Kiểm tra quyết định')")

    hand.click(".onward a:has-text('Thông báo quyết định')")
    assert page.locator("[name=addressees]:checked").count() == len(UNITS)
    page.fill("[id='document.printed']", "Thông báo số 8/TB-CTĐ ngày 27/12/2024")
    hand.record(check)

    [row] = disputes(office.stand.ledger, "2024").disputes
    assert (row.stage, row.outcome, row.raised_by) == ("NOTIFIED", "ACCEPTED", case.by)
    assert not [says for says in hand.warnings if "chưa được thông báo" in says]
    print(kind, hand.clicks)  # noqa: T201 — with -s
    assert kind != "SCORE" or hand.clicks <= MOST_CLICKS
    page.goto("/seasons/2024/disputes/YK-01/hearing")
    widths = "parts => parts.map(part => part.offsetWidth / part.parentNode.offsetWidth)"
    assert min(page.eval_on_selector_all(".decided > *", widths)) > 0.9
    pdf = page.request.get(page.get_attribute("a:text-is('Quyết định (PDF)')", "href"))
    assert pdf.body().startswith(b"%PDF")
