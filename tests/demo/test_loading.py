"""Offices send the spreadsheets that they have, in a real browser: seen, corrected, recorded."""

import io
from datetime import date

import openpyxl
import pytest
from playwright.sync_api import expect

from ledger.aggregates.criteria import CriteriaSet
from tests.pages.axe import violations

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 12, 6)
"""The season up to the last day for self-scores."""
XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
SHEET = "/desk/PF:MEMBER/seasons/2024/units/PF/self-score"


def workbook(*rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    written = io.BytesIO()
    book.save(written)
    return {"name": "bang.xlsx", "mimeType": XLSX, "buffer": written.getvalue()}


@pytest.fixture
def card(ledger):
    """The table that a unit keeps: its points stand under a heading of its own."""
    stream = next(iter(ledger.journal.streams("criteria/2024/CUM-06/")))
    criteria = CriteriaSet.folded(stream, ledger.journal.history(stream))
    leaves = criteria.leaves("PF")
    rows = [
        (code, leaf.name, float(leaf.max), 0 if leaf.type == "penalty" else float(leaf.max))
        for code, leaf in leaves.items()
    ]
    return [("BẢNG TỰ CHẤM CỦA PHƯỜNG MẪU F",), ("Mục", "Nội dung", "Tối đa", "Tổ chốt"), *rows]


def test_a_unit_sends_its_own_table_by_the_keyboard_and_corrects_one_cell_at_the_preview(
    open_page, card
):
    page = open_page(person="p-pf")
    page.goto(SHEET)
    page.click("text=Nạp từ bảng tính đang có")
    card[2] = (*card[2][:3], "bảy mươi")
    page.set_input_files("#file", workbook(*card))
    page.focus("text=Đọc tệp")
    page.keyboard.press("Enter")
    page.wait_for_selector("text=Cột nào là «Điểm tự chấm»?")
    page.get_by_label("Cột D là").select_option("Điểm tự chấm")
    page.click(".bar >> text=Trả lời và đọc lại")
    assert "ô D3" in page.inner_text(".faults")
    assert not page.locator(".bar >> text=Đưa vào phiếu").count()
    page.get_by_label("Sửa ô D3", exact=True).fill("65,5")
    page.keyboard.press("Enter")
    page.click(".bar >> text=Đưa vào phiếu")
    page.click(".bar >> text=Ghi vào sổ")
    assert "Đã ghi vào sổ" in page.inner_text("h1")
    page.goto(SHEET)
    page.click("text=Nạp từ bảng tính đang có")
    card[2] = (*card[2][:3], 65.5)
    page.set_input_files("#file", workbook(*card))
    page.click("text=Đọc tệp")  # the heading is known by now
    assert "không phải ghi lại" in page.inner_text("main")


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.resting
def test_the_pages_of_a_file_can_be_used_by_everybody(open_page, card, width):
    page = open_page(person="p-pg", width=width, scripts=True)
    page.goto("/desk/PG:MEMBER/loads/scorecard.submit?season=2024&unit=PG")
    is_usable(page, width)
    card[1] = (*card[1][:3], "Điểm tự chấm")
    card[2] = (*card[2][:3], "bảy")
    card[3] = (*card[3][:3], "1.000")
    page.set_input_files("#file", workbook(*card[1:]))
    page.click("text=Đọc tệp")
    assert "dấu nào ngăn phần thập phân" in page.inner_text("main")
    is_usable(page, width)
    page = open_page(person="p-noi-vu", width=width, scripts=True)
    page.goto("/desk/PNV:STANDING_BODY/season-files")
    is_usable(page, width)
    page.set_input_files("#files", workbook(*card))
    page.click("text=Đọc các tệp")
    assert "phải sửa" in page.inner_text("main")
    is_usable(page, width)


def test_an_error_leads_to_its_cell_which_is_corrected_on_a_telephone(open_page, card):
    page = open_page(person="p-pg", width=390, scripts=True)
    page.goto("/desk/PG:MEMBER/loads/scorecard.submit?season=2024&unit=PG")
    card[1] = (*card[1][:3], "Điểm tự chấm")
    card[2] = (*card[2][:3], "bảy")
    page.set_input_files("#file", workbook(*card[1:]))
    page.click("text=Đọc tệp")
    page.get_by_role("link", name="Sửa ô D2").click()
    cell = page.get_by_label("Sửa ô D2", exact=True)
    expect(cell).to_be_in_viewport()
    assert violations(page) == []
    cell.fill("7")
    cell.press("Enter")
    assert page.inner_text("td.ruled ins") == "ghi: 7"
    assert "«bảy» sửa thành «7»" in page.inner_text("main")
    assert not page.locator(".faults").count()
    is_usable(page, 390)


def is_usable(page, width):
    page.evaluate("document.querySelectorAll('details').forEach((d) => (d.open = true))")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []
    page.click(".who > summary")  # the open menu lies over the form
