"""The head of a cluster writes the criteria from last year's, on one page."""

from datetime import date

import pytest

from tests.pages.axe import violations

pytestmark = [pytest.mark.slow, pytest.mark.browser]

DAY = date(2024, 3, 12)
"""The season after its criteria were issued."""
SHEET = "/desk/PC:HEAD/seasons/2024/clusters/CUM-06/criteria/CHUNG"


def field(page, code, part):
    """The field of a criterion, whatever its row is called."""
    row = page.locator("table.table-of tbody tr").filter(
        has=page.locator(f".code input[value='{code}']")
    )
    return row.locator(f"[name$='.{part}']")


def test_the_head_moves_points_adds_a_criterion_and_issues_the_table(open_page, ledger):
    page = open_page(person="p-pc")
    page.goto(SHEET)
    assert "1.000,00 trên 1.000,00 điểm" in page.inner_text("#sum")
    field(page, "I.3", "max").fill("70")
    page.click("button:has-text('Thêm dưới I.3')")
    assert "còn thiếu 5,00" in page.inner_text("#sum")
    row = page.locator("table.table-of tbody tr:has([id$='.code'][value=''])")
    row.locator("[name$='.code']").fill("I.3b")
    row.locator("[name$='.name']").fill("Xử lý công trình không phép")
    row.locator("[name$='.parent']").fill("I")
    row.locator("[name$='.max']").fill("6")
    row.locator("[name$='.type']").select_option("graded")
    row.locator("[name$='.scored_by']").select_option("SELF")
    page.click(".bar >> text=Kiểm tra và ban hành")
    told = page.inner_text(".faults")
    assert "tổng điểm tối đa là 1.001,00, phải là 1.000,00" in told
    assert "ban hành lại bộ tiêu chí" in told  # the reason
    field(page, "I.3b", "max").fill("5")
    page.fill("#reason", "Tách riêng việc xử lý công trình")
    page.click(".bar >> text=Kiểm tra và ban hành")
    before = ledger.journal.head()[0]
    page.click("button:text-is('Ghi vào sổ')")
    (issued,) = ledger.journal.since(before)
    codes = [c.code for c in issued.facts.criteria]
    assert codes[codes.index("I.3") + 1] == "I.3b"
    earlier = ledger.journal.history(issued.stream)[0].facts
    same = [c for c in issued.facts.criteria if c.code not in {"I.3", "I.3b"}]
    assert same == [c for c in earlier.criteria if c.code != "I.3"]  # formulas included


@pytest.mark.resting
def test_how_points_are_computed_is_opened_for_one_criterion(open_page):
    page = open_page(person="p-pc")
    page.goto(SHEET)
    page.click("button:has-text('Cách tính I.1')")
    page.check(".rule [value=quantitative]")
    page.click(".bar button[value=save]")
    assert page.is_checked(".rule [value=quantitative]")
    page.click("button:has-text('Cách tính I.2')")  # the other one keeps what was typed
    page.click("button:has-text('Sửa cách tính I.1')")
    assert page.is_checked(".rule [value=quantitative]")


@pytest.mark.parametrize("width", [320, 1280])
@pytest.mark.rotates
def test_the_table_can_be_used_by_everybody(open_page, width):
    page = open_page(person="p-pc", width=width, scripts=True)
    page.goto(SHEET)
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert violations(page) == []
