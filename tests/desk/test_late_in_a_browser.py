"""A clerk finds a deduction and a review after later papers, and types them as the pages offer."""

from datetime import date

import pytest

from tests.acts.conftest import HEAD_UNIT, A, Office, with_office
from tests.acts.late_clerk import B, Clerk, Paper, december
from tests.acts.reprimanding import forward, paper
from tests.conftest import standing
from tests.pages.clicks import follow
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]

ACTS = "/desk/PNV:STANDING_BODY/acts"
FOR_HEAD = f"season=2024&unit={A}&on_behalf_of={HEAD_UNIT}:HEAD"
REVIEW = Paper("review", december(2), {(A, "I.1"): "-10"})
SECOND = Paper("review", december(8), {(A, "I.1"): "-3"})
LARGE = Paper("deduction", december(9), {(A, "P.1"): "-5"}, "VB2")
MINUTES = Paper("preparatory", december(10))
FOUND = f"""KẾT QUẢ RÀ SOÁT ĐIỂM NĂM 2024
(Kèm theo Thông báo số 6/TB-CTĐ ngày 06/12/2024)
Đơn vị,Mã tiêu chí,Điểm cụm chấm,Ghi chú
Phường {B},I.2,116,Chưa có quyết toán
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
    assert "sổ nêu rõ là ghi muộn" in page.inner_text("main"), page.inner_text("main")
    follow(page, "button:text-is('Ghi vào sổ')")
    assert page.inner_text("h1").startswith("Đã ghi vào sổ"), page.inner_text("main")


@pytest.mark.resting
def test_late_papers_go_in_at_their_own_days(open_page, office):
    clerk = Clerk(office, [REVIEW, SECOND, LARGE, MINUTES])
    for one in (REVIEW, SECOND, LARGE):
        clerk.type(one)
    forward(office, "2024-11", paper("VB1", "3"), on=date(2024, 11, 22))
    page = open_page(person="q-02")

    page.goto(
        f"{ACTS}/scorecard.apply-reprimand?{FOR_HEAD}&batch=2024-11&document=VB1&criterion=P.1"
    )
    page.fill("#amount", "2")
    page.fill("[id='source.printed']", "Thông báo số 3/TB-CTĐ ngày 03/12/2024")
    follow(page, ".bar button[value=check]")
    record(page)
    assert [clerk.points(december(day))[A, "P.1"] for day in (2, 5, 9)] == [0, -2, -7]

    page.goto(f"{ACTS}/scorecard.adjust?{FOR_HEAD}&criterion=I.1")
    page.fill("#points", "369")
    page.fill("#reason", "Thiếu một khoản")
    for cited in ("source", "documents.0"):
        page.fill(f"[id='{cited}.printed']", "Thông báo số 5/TB-CTĐ ngày 05/12/2024")
    follow(page, ".bar button[value=check]")
    assert "điểm của ngày 05/12/2024" in page.inner_text("main")
    page.get_by_label("từ 370,00 thành 369").check()
    follow(page, "button:text-is('Tiếp tục')")
    record(page)
    assert [clerk.points(december(day))[A, "I.1"] for day in (4, 5, 8)] == [370, 369, 367]

    clerk.papers.append(Paper("deduction", december(3), {(A, "P.1"): "-2"}))
    clerk.type(MINUTES)
    page.goto("/")
    file = {"name": "ra-soat.csv", "mimeType": "text/csv", "buffer": FOUND.encode()}
    page.set_input_files("#dropped", file)
    follow(page, "button:text-is('Nhận tệp')")
    follow(page, "main a:has-text('ra-soat.csv')")
    follow(page, "button:has-text('Đưa vào phiếu')")
    assert "Sổ sẽ giữ điểm đã thống nhất" in page.inner_text("main")
    follow(page, "button:text-is('Đổi theo văn bản này')")
    assert "đổi từ 947,50 thành 943,50" in page.inner_text("main")
    follow(page, "button:text-is('Giữ điểm đã thống nhất')")
    record(page)
    assert [clerk.points(december(day))[B, "I.2"] for day in (5, 6, 10)] == [120, 116, 120]

    page.goto(f"/seasons/2024/units/{B}/scorecard")
    assert "Thường trực ghi thay, ghi muộn ngày" in page.text_content("main")
    assert "ghi nhầm" not in page.text_content("main")
