"""A cluster that meets once agrees its scores at the conference, though B.II.4 asks for two."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.aggregates.scorecard import Layer
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, PAPER, UNITS, A, Office, with_office
from tests.conftest import standing
from tests.pages.clicks import follow
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]

B, C = UNITS[3:5]
MINUTES = f"""BIÊN BẢN HỘI NGHỊ TỔNG KẾT NĂM 2024
(Kèm theo Biên bản số 11/BB-CTĐ ngày 21/12/2024)
Hội nghị thống nhất kết quả chấm điểm như sau:
Đơn vị,Mã tiêu chí,Điểm cụm chấm,Ghi chú
Phường {A},I.1,382,Đăng cai hội thi
"""


@pytest.fixture(scope="module")
def office(postgres, template):
    with standing(postgres, with_office(postgres, template)) as stand:
        stand.ledger.today = lambda: date(2024, 12, 21)
        yield Office(stand)


@pytest.fixture(scope="module")
def app(office):
    return application(office.stand.ledger)


def record(page):
    assert page.inner_text("h1").startswith("Kiểm tra trước khi ghi"), page.inner_text("main")
    for box in page.locator("[name=_sure]").all():
        box.check()
    follow(page, "button:text-is('Ghi vào sổ')")
    assert page.inner_text("h1").startswith("Đã ghi vào sổ"), page.inner_text("main")


@pytest.mark.clause("B.II.4")
@pytest.mark.resting
def test_the_conference_agrees_open_cards_by_its_minutes_and_by_its_sheet(open_page, office):
    office.reviewed(A)
    page = open_page(person="q-02")
    page.goto("/")
    file = {"name": "bien-ban.csv", "mimeType": "text/csv", "buffer": MINUTES.encode()}
    page.set_input_files("#dropped", file)
    follow(page, "button:text-is('Nhận tệp')")
    follow(page, "main a:has-text('bien-ban.csv')")
    assert page.get_by_label("Biên bản hội nghị tổng kết, có thống nhất điểm").is_checked()
    follow(page, "button:has-text('Đưa vào phiếu')")
    record(page)
    totals = [office.card(A).total_and_missing(layer)[0] for layer in (Layer.REVIEW, Layer.AGREED)]
    assert totals == [Decimal("947.50"), Decimal("949.50")]

    line = {"criterion": "I.3", "seen": "75", "points": "73"}
    office.put(
        "scorecard.determine", COUNCIL, lines=[line], reason="Sai số", document=PAPER,
        **office.of(A),
    )  # fmt: skip
    page.goto(f"/seasons/2024/units/{A}/scorecard")
    assert "949,5" in page.inner_text("main")
    assert "tại họp trừ bị" not in page.inner_text("main")

    for unit in (B, C):
        office.reviewed(unit)
    page = open_page(person=HEAD.person)
    page.goto(f"/desk/{HEAD_UNIT}:HEAD/seasons/2024/clusters/C1/year-end-conference?again")
    assert page.locator("[name^='cards.']:checked").count() == 0
    page.check(f"[name^='cards.'][value={B}]")
    page.fill("[id='minutes.printed']", "Biên bản số 12/BB-CTĐ ngày 21/12/2024")
    follow(page, ".bar button[value=check]")
    record(page)
    assert office.card(B).past[-1].facts.words().startswith("Hội nghị tổng kết thống nhất")
    assert office.card(C).stage == "REVIEWED"
