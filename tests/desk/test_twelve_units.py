"""A head takes twelve units from the first look to the notice, and the deputy confirms the changes."""

from datetime import date

import pytest
from psycopg.conninfo import make_conninfo

from tests import server
from tests.acts.conftest import (
    ADMIN,
    DEPUTY,
    FIRST,
    HEAD,
    PAPER,
    STANDING,
    UNITS,
    A,
    Office,
    founded,
    lines,
    member,
    peopled,
)
from tests.conftest import Stand
from tests.opening import open_ledger
from tests.pages.axe import violations
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

MORE = tuple(f"PX{n:02d}" for n in range(8, 13))


@pytest.fixture(scope="module")
def office(postgres, template):
    """A cluster of twelve units that have all sent their self-scores."""
    with server.database(postgres, template) as owner:
        ledger = open_ledger(make_conninfo(owner, user="thidua_app"), pool=8)
        ledger.today = lambda: date(2024, 12, 16)
        stand = Stand(owner, make_conninfo(owner, user="thidua_app"), ledger)
        try:
            office = peopled(founded(stand))
            for unit in MORE:
                _admitted(office, unit)
            for unit in (*UNITS, *MORE):
                office.put("scorecard.submit", member(unit), lines=lines(), **office.of(unit))
            yield office
            stand.check()
        finally:
            ledger.close()


def _admitted(office: Office, unit: str) -> None:
    office.put("unit.register", STANDING, FIRST, code=unit, name=f"Phường {unit}", from_day=FIRST)
    who = member(unit)
    office.put(
        "role.grant", ADMIN, FIRST, person=who.person, body=who.body, role=who.role, from_day=FIRST
    )
    office.put(
        "cluster.admit", STANDING, FIRST, cluster="C1", unit=unit, from_day=FIRST, document=PAPER,
        on_behalf_of="TP",
    )  # fmt: skip


@pytest.fixture(scope="module")
def app(office):
    return application(office.stand.ledger)


class Counted:
    """A page that counts the clicks."""

    def __init__(self, page) -> None:
        self.page, self.clicks = page, 0

    def click(self, what: str) -> None:
        self.page.click(what)
        self.clicks += 1

    def record(self) -> str:
        self.click(".bar >> text=Ghi vào sổ")
        assert "Đã ghi vào sổ" in self.page.inner_text("h1")
        return self.page.inner_text("main")


@pytest.mark.resting
def test_twelve_units_take_a_head_fifteen_clicks_to_the_notice_and_the_deputy_two(
    open_page, office
):
    page = open_page(person=HEAD.person)
    page.goto(f"/desk/{HEAD.body}:HEAD/work")
    head = Counted(page)
    head.click("main .rooms >> text=Rà soát điểm")
    head.click("text=12 phiếu đã gửi, chưa mở rà soát")
    assert "12 sự kiện" in head.record()
    head.click("main .rooms >> text=Rà soát điểm")
    head.click(".matrix >> text=I.1")
    row = page.locator(f"tr:has([id='u-{A}'])")
    row.locator("td.points input:not([type=hidden])").fill("370")
    row.locator("td.why input").fill("Hai khoản thu tính trùng")
    head.click("summary >> text=Lý do, căn cứ chung")
    page.fill("[id='documents.0.printed']", "Biên bản rà soát số 04")
    head.click(".bar >> text=Kiểm tra và ghi vào sổ")
    head.record()
    head.click("main .rooms >> text=Rà soát điểm")
    head.click("text=12 phiếu đã đủ điểm, có thể hoàn thành rà soát")
    head.record()
    head.click("main .rooms >> text=Rà soát điểm")
    head.click("text=12 phiếu đã rà soát xong, chưa thông báo kết quả")
    head.click(".bar >> text=Kiểm tra")
    head.record()
    assert head.clicks == 15
    assert {office.card(unit).stage.value for unit in (*UNITS, *MORE)} == {"REVIEWED"}
    assert office.card(MORE[0]).notified_at

    page = open_page(person=DEPUTY.person, scripts=True)
    page.goto(f"/desk/{DEPUTY.body}:DEPUTY/seasons/2024/clusters/C1/review")
    assert violations(page) == []
    deputy = Counted(page)
    deputy.click("text=chưa xác nhận 1 thay đổi")
    told = page.inner_text("main")
    assert "I.1 từ 380,00 thành 370,00" in told
    deputy.record()
    assert deputy.clicks == 2
    event = office.stand.journal.head()[0]
    assert "xác nhận" in open_page(person=DEPUTY.person).goto(f"/events/{event}").text()
