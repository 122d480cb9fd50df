"""A head lowers a figure in a real browser: wrong at first, while the deputy does so too."""

from datetime import date

import pytest
from psycopg.conninfo import make_conninfo

from tests import server
from tests.acts.conftest import DEPUTY, HEAD, PAPER, UNITS, Office, founded, peopled
from tests.conftest import Stand
from tests.opening import open_ledger
from tests.pages.axe import violations
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

FORM = f"/desk/{HEAD.body}:HEAD/acts/scorecard.adjust"


@pytest.fixture(scope="module")
def office(postgres, template):
    """A cluster under review, of its own because these tests record."""
    with server.database(postgres, template) as owner:
        service = make_conninfo(owner, user="thidua_app")
        ledger = open_ledger(service, pool=8)
        ledger.today = lambda: date(2024, 12, 20)
        stand = Stand(owner, service, ledger)
        try:
            office = peopled(founded(stand))
            for unit in (UNITS[0], UNITS[3]):
                office.reviewing(unit)
            yield office
            stand.check()
        finally:
            ledger.close()


@pytest.fixture(scope="module")
def app(office: Office):
    return application(office.stand.ledger)


def sound(page, *, scripts: bool) -> None:
    """Expect that a page fits a telephone, and that axe finds nothing where it can run."""
    size = page.viewport_size
    page.set_viewport_size({"width": 320, "height": 900})
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
    page.set_viewport_size(size)
    if scripts:
        assert violations(page) == []


@pytest.mark.parametrize(("unit", "scripts"), [(UNITS[0], False), (UNITS[3], True)])
@pytest.mark.resting
def test_a_head_corrects_a_form_decides_about_a_moved_figure_and_records_it(
    office, open_page, unit, scripts
):
    page = open_page(person=HEAD.person, scripts=scripts)
    page.goto(f"{FORM}?unit={unit}&criterion=I.3")
    page.fill("[name='points']", "660")
    page.click(".bar >> text=Kiểm tra")
    assert "Chưa ghi gì: còn chỗ phải sửa" in page.inner_text("main")
    assert page.input_value("[name='points']") == "660"
    page.fill("[name='points']", "66")
    page.fill("[name='reason']", "Hai công trình chưa xử lý")
    page.fill("[name='documents.0.printed']", "Biên bản 08/BB-TTXD")
    office.put(
        "scorecard.adjust", DEPUTY, criterion="I.3", points="70", seen="75", reason="thiếu",
        documents=[PAPER], **office.of(unit),
    )  # fmt: skip
    page.click(".bar >> text=Kiểm tra")
    assert "nay là 70,00 điểm, không còn là 75,00" in page.inner_text("main")
    sound(page, scripts=scripts)
    assert "phó" in page.inner_text(".moved")  # who moved it
    page.check("text=Vẫn ghi 66")
    page.click("text=Tiếp tục")
    assert "từ 70,00 thành 66,00 điểm" in page.inner_text("main")
    sound(page, scripts=scripts)
    page.click("text=Ghi vào sổ >> nth=-1")
    assert "Đã ghi vào sổ" in page.inner_text("h1")
    sound(page, scripts=scripts)
    position = office.stand.journal.head()[0]
    page.go_back()
    page.reload()
    assert "Đã ghi vào sổ" in page.inner_text("h1")
    assert office.stand.journal.head()[0] == position
    page.click("text=Ghi nhầm?")
    assert f"số {position}" in page.inner_text("main")
