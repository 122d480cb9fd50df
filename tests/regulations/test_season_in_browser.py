"""The province's example in a browser, from the criteria to the grades."""

import pytest

from ledger.questions.awarding.grades import cluster_grades
from tests.acts.conftest import COUNCIL, HEAD, STANDING, A, member, with_office
from tests.conftest import standing
from tests.pages.axe import violations
from tests.pages.clicks import follow
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser, open_page
from tests.regulations.ward import PROVINCE, SEASON, under

__all__ = ["address", "browser", "open_page"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with standing(postgres, with_office(postgres, template)) as stand:
        under(stand, PROVINCE, None)
        yield stand.ledger


@pytest.fixture(scope="module")
def app(ledger):
    return application(ledger)


def board(open_page, by, **looking):
    page = open_page(person=by.person, **looking)
    page.goto(f"/desk/{by.body}:{by.role}/seasons/{SEASON}/work")
    return page


def check(page):
    page.click("button[value=check]:not(.unseen) >> nth=-1")
    assert page.inner_text("h1").startswith("Kiểm tra trước khi ghi vào sổ"), page.inner_text(
        "main"
    )


def record(page):
    page.click("button:text-is('Ghi vào sổ')")
    assert page.inner_text("h1").startswith("Đã ghi vào sổ")


@pytest.mark.resting
def test_a_block_is_scored_and_graded_without_an_agreement(open_page, ledger):
    head = board(open_page, HEAD)
    assert "trừ bị" not in head.inner_text("body")
    head.click("main .rooms >> text=Bộ tiêu chí")
    head.wait_for_load_state()  # or the last row so far is taken for the last one
    drop = head.locator("#criteria button[value^='drop:']")
    for _ in range(drop.count() - 1):  # the sheet begins with the table of 2024
        drop.last.click()
        head.wait_for_load_state()
    row = head.locator("#criteria tbody tr").first
    row.locator("[name$='.name']").fill("Nhiệm vụ được giao")
    row.locator("[name$='.type']").select_option("graded")
    row.locator("[name$='.scored_by']").select_option("SELF")
    head.click(".bar button[value=save]")
    head.wait_for_load_state()
    row.locator("[name$='.max']").fill("100")
    check(head)
    record(head)

    unit = board(open_page, member(A))
    unit.click("main .rooms >> text=Tự chấm điểm")
    unit.fill("[name$='.points']", "94,99")
    check(unit)
    record(unit)

    for step in ("cluster.open-reviews", "cluster.complete-reviews"):
        head.click("main .rooms >> text=Rà soát điểm")
        head.click(f"form[action$='{step}'] button")
        record(head)

    clerk = board(open_page, STANDING)
    follow(clerk, "main >> text=Thẩm định điểm")
    assert "Thống nhất" not in clerk.inner_text("main")
    check(clerk)
    record(clerk)

    council = board(open_page, COUNCIL, scripts=True)
    follow(council, "main >> text=Quyết định xếp loại")
    grade = council.locator("tbody tr", has_text=f"Phường {A}").locator("select")
    assert grade.input_value() == "TOT"
    assert violations(council) == []
    grade.select_option("XUAT-SAC")
    council.fill("[id='document.printed']", "Quyết định số 9/QĐ-HĐ ngày 26/12/2026")
    check(council)
    assert "94,99 điểm, loại Tốt; TRÁI" in council.inner_text("main")
    record(council)
    graded = cluster_grades(ledger, SEASON, "C1")
    assert {unit: one.decided.name for unit, one in graded.items() if one.decided} == {
        A: "Xuất sắc"
    }
