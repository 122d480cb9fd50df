"""On a new ledger, with pages alone, a ward enters its regulation, issues it and adopts it."""

from datetime import date
from decimal import Decimal

import pytest
from psycopg.conninfo import make_conninfo

from ledger.importing.season_files.founding import init
from tests import server
from tests.conftest import Stand
from tests.desk.test_journey import sound
from tests.opening import open_ledger
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

LETTER = """Căn cứ Luật Thi đua, khen thưởng;
Điều 4. Chấm điểm
Các đơn vị được chấm theo thang 100 điểm.
Điều 5. Khen thưởng
1. Mỗi khối có 01 Cờ thi đua, 02 Giấy khen, 03 Thư khen, xét từ đơn vị cao điểm nhất.
2. Hội nghị tổng kết họp trước ngày 15/12.
"""
AWARDS = (("Cờ thi đua của phường", 1), ("Giấy khen của phường", 2), ("Thư khen", 3))


@pytest.fixture(scope="module")
def ledger(postgres, template):
    """A ledger as `thidua init` leaves it."""
    with server.database(postgres, template) as owner:
        founding = open_ledger(owner, pool=1)
        try:
            init(founding, person="p-vh", body="VHXH", from_day=date(2026, 1, 1))
        finally:
            founding.close()
        service = make_conninfo(owner, user="thidua_app")
        ledger = open_ledger(service, pool=8)
        try:
            yield ledger
            Stand(owner, service, ledger).check()
        finally:
            ledger.close()


@pytest.fixture(scope="module")
def app(ledger):
    return application(ledger)


def fill(within, typed: dict[str, str]) -> None:
    for label, value in typed.items():
        within.get_by_label(label).first.fill(value)


def record(page) -> None:
    page.click("button:text('Kiểm tra'):visible >> nth=-1")
    page.click("button:text-is('Ghi vào sổ')")


def go_on(page, *, without=()) -> None:
    for topic in without:
        page.uncheck(f"[name='{topic}.on']")
    with page.expect_event("load"):  # the form waits for a draft that is being saved
        page.click("text=Lưu và tiếp tục")


@pytest.mark.resting
def test_a_regulation_of_100_points_with_three_awards_by_place(ledger, open_page):  # noqa: PLR0915
    page = open_page(person="p-vh", scripts=True, width=1280)
    page.click("main >> a:text-is('Quy định')")
    page.click("text=Soạn quy định >> nth=0")
    page.click("button:has-text('thuộc phường Mẫu')")
    go_on(page)
    assert "Tên quy định: còn để trống" in page.inner_text(".faults")
    sound(page, scripts=True)
    fill(page, {
        "Tên quy định": "Quy chế thi đua phường An Hòa năm 2026", "Ký hiệu": "QĐ-UBND",
        "Cơ quan ban hành": "Ủy ban nhân dân phường An Hòa", "Số (nếu có)": "12",
        "Ngày ký": "05/01/2026", "Áp dụng từ ngày": "01/01/2026",
        "nơi tổ chức thi đua": "UBND phường An Hòa",
    })  # fmt: skip
    go_on(page)
    page.fill(".pasted textarea", LETTER)
    page.click("button:text-is('Tách thành điều khoản')")
    assert "Có 4 điều khoản" in page.inner_text("main")
    go_on(page)
    fill(page, {"Theo điều khoản": "Điều 4"})
    page.fill("[name='scale.0.total']", "100")
    go_on(page)

    fill(page, {"Theo điều khoản": "khoản 1 Điều 5"})
    rows = page.locator("#awards .row")
    for left in (2, 1, 0):
        page.click("text=Bỏ khen thưởng này >> nth=0")
        rows.nth(left).wait_for(state="detached")
    for n, (name, places) in enumerate(AWARDS):
        page.click("text=Thêm khen thưởng")
        fill(rows.nth(n), {"Tên danh hiệu": name, "Số lượng": str(places)})
        rows.nth(n).get_by_label("Ai quyết định").select_option(label="Cơ quan mình")
        rows.nth(n).get_by_label("Xét theo thứ hạng").check()
        rows.nth(n).locator("summary").click()
        rows.nth(n).get_by_label("suy tôn").check()
    sound(page, scripts=True)
    go_on(page)
    go_on(page)  # no grades
    go_on(page, without=(
        "party_levels", "discipline_forms", "prosecution", "shortcomings", "downgrade", "deferrals",
    ))  # fmt: skip
    fill(page, {"Theo điều khoản": "Điều 5 khoản 2"})
    for left in (4, 3, 2, 1):
        page.click("text=Bỏ thời hạn này >> nth=0")
        page.locator("#deadlines .row").nth(left).wait_for(state="detached")
    page.fill("#deadlines [name$='.day-month']", "15/12")
    go_on(page, without=("leads",))
    go_on(page, without=("quorum", "sessions", "leadership"))
    go_on(page)  # nothing by hand
    page.click("button[value='add:cases_units']")
    fill(page.locator("#cases_units .row"), {
        "Nói bằng lời": "Ba đơn vị", "Các đơn vị và điểm": "A: 90\nB: 96,5\nC: 80",
        "Phải ra: Cờ": "B", "Phải ra: Giấy khen": "A, C",
    })  # fmt: skip
    sound(page, scripts=True)
    go_on(page)

    assert "14 trường hợp tính thử của ví dụ không được giữ" in page.inner_text("main")
    sound(page, scripts=True)
    page.set_input_files("[name='document.upload']", {
        "name": "qd.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.7 ...",
    })  # fmt: skip
    record(page)
    assert "Quyết định số 12/QĐ-UBND ngày 05/01/2026" in page.inner_text("main")
    page.click("text=Trang của quy định")
    sound(page, scripts=True)

    page.goto("/desk/VHXH:ADMIN/acts/role.grant?person=p-vh")
    page.select_option("[name=body]", "VHXH")
    page.select_option("[name=role]", "STANDING_BODY")
    page.fill("[name=from_day]", "01/01/2026")
    record(page)
    page.click("nav >> a:text-is('Quy định')")
    page.click("text=Quy chế thi đua phường An Hòa")
    page.click("text=Mở năm thi đua mới theo quy định này")
    page.fill("[name=code]", "2026")
    fill(page, {"Tên": "Năm thi đua 2026", "Từ ngày": "01/01/2026", "Đến ngày": "31/12/2026"})
    page.check("text=năm công tác >> nth=-1")
    record(page)
    page.goto("/")
    assert "Theo «Quy chế thi đua phường An Hòa năm 2026»" in page.inner_text("main")

    (season,) = ledger.regulations.seasons_adopting(
        (rules := ledger.regulations.adoptable()[-1]).id
    )
    assert season.regulations[0].from_day == date(2026, 1, 1)
    assert rules.scale.total == Decimal(100)
    assert [(a.name, a.places) for a in rules.awards if a.by_place] == [*AWARDS]
    assert rules.clause(rules.awards[0].clause).text.startswith("Mỗi khối có 01 Cờ thi đua")
    assert [(d.code, d.day, d.inclusive) for d in rules.deadlines] == [("YEAREND", 15, False)]
    assert (len(rules.cases), rules.quorum, rules.status) == (1, None, "theo văn bản")
    assert "Mẫu" not in ledger.regulations.text(rules.id)
