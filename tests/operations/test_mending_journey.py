"""A clerk who began with `thidua start` mends four mistakes, each in at most four clicks."""

from contextlib import contextmanager
from urllib.parse import urljoin

import pytest

from tests.operations.test_office_journey import (
    BLOCKS,
    TODAY,
    YEAR,
    Official,
    adopt_regulation,
    found_office,
    load_tables,
    open_for_block,
    printed_address,
    self_scores,
    workbook,
)
from tests.pages.test_browser import browser

__all__ = ["browser", "printed_address"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

SCHOOLS, QUARTERS = BLOCKS
CODES = {SCHOOLS: "KHOI-CAC-TRUONG-HOC", QUARTERS: "KHOI-CAC-TO-DAN-PHO"}


@contextmanager
def in_four_clicks(clerk: Official):
    before = clerk.clicks
    yield
    assert clerk.clicks - before <= 4


def upload_scores(clerk: Official, block: str, units: list[str]) -> None:
    clerk.home()
    open_for_block(clerk, "Nhập điểm tự chấm", block)
    clerk.attach("Tự chấm.xlsx", self_scores(units))
    clerk.click("Đọc tệp")
    clerk.type("Ngày của việc", f"{TODAY:%d/%m/%Y}")
    clerk.record("Đưa vào phiếu")


def standings(clerk: Official, block: str) -> str:
    clerk.page.goto(urljoin(clerk.page.url, f"/seasons/{YEAR}/clusters/{CODES[block]}/standings"))
    assert BLOCKS[block][0] in clerk.sees
    return clerk.sees


def a_wrong_upload(clerk: Official) -> None:
    upload_scores(clerk, SCHOOLS, BLOCKS[SCHOOLS][::-1])
    with in_four_clicks(clerk):
        shown = clerk.click("Ghi nhầm? Sửa sai", "Việc này không hề có")
        assert all(unit in shown for unit in BLOCKS[SCHOOLS])
        assert "83,00" in shown
        clerk.type("Nhầm ở chỗ nào?", "Gửi nhầm bản nháp")
        assert "Đã sửa sai" in clerk.click(f"Bỏ {len(BLOCKS[SCHOOLS])} việc này")
    assert "83,00" not in standings(clerk, SCHOOLS)


def a_wrong_figure(clerk: Official) -> None:
    upload_scores(clerk, QUARTERS, BLOCKS[QUARTERS])
    standings(clerk, QUARTERS)
    assert "81,00" in clerk.click("Tổ dân phố số 3")
    with in_four_clicks(clerk):
        clerk.click("Sửa sai")
        clerk.type("Nhầm ở chỗ nào?", "Đọc nhầm 38 thành 28")
        points = clerk.page.locator("input[name$=points]:visible")
        assert [one.input_value() for one in points.all()] == ["28,00", "18,00", "25,00", "10,00"]
        points.first.fill("38")
        clerk.record()
    assert "91,00" in standings(clerk, QUARTERS)


def a_duplicate_unit(clerk: Official) -> None:
    """The ledger cannot tell that the village is the fifth quarter, so it does not ask."""
    clerk.home("Danh sách đơn vị")
    clerk.attach("Bổ sung.xlsx", workbook([["Tên đơn vị", "Khối"], ["Xóm Đình", QUARTERS]]))
    clerk.click("Đọc danh sách", "Ghi vào sổ")
    standings(clerk, QUARTERS)
    clerk.click("Xóm Đình")
    with in_four_clicks(clerk):
        assert "Sẽ bỏ cùng lúc" in clerk.click("Đơn vị ghi trùng, sai tên?")
        clerk.type("Nhầm ở chỗ nào?", "Đây là Tổ dân phố số 5")
        assert "Xóm Đình là thành viên" in clerk.click("Bỏ 3 việc này")
    assert "Xóm Đình" in clerk.click("Sửa nhầm? Trở lại như trước")
    for button, says in (("Khôi phục", "Đã khôi phục"), ("Bỏ 3 việc này", "Đã bỏ vì ghi nhầm")):
        clerk.page.fill("#reason", "Xem lại danh sách")
        assert says in clerk.click(button)
        clerk.click("Sửa nhầm? Trở lại như trước")
    assert "Xóm Đình" not in standings(clerk, QUARTERS)


def a_misspelt_name(clerk: Official) -> None:
    standings(clerk, SCHOOLS)
    clerk.click("Trường Tiểu học Hoa Sim")
    with in_four_clicks(clerk):
        clerk.click("Đơn vị ghi trùng, sai tên?")
        clerk.type("Tên viết đúng", "Trường Tiểu học Hoa Sữa")
        clerk.click("Sửa tên")
    shown = standings(clerk, SCHOOLS)
    assert ("Hoa Sữa" in shown, "Hoa Sim" in shown) == (True, False)


@pytest.mark.resting
def test_a_clerk_mends_an_upload_a_figure_a_duplicate_and_a_name(browser, printed_address):
    clerk = Official(browser, printed_address)
    found_office(clerk)
    adopt_regulation(clerk)
    load_tables(clerk)
    for mistake in (a_wrong_upload, a_wrong_figure, a_duplicate_unit, a_misspelt_name):
        mistake(clerk)
