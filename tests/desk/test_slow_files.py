"""No file keeps the service busy: it is read in time, or refused with the passage to shorten."""

import pytest

from ledger.kernel import patterns
from tests.acts.conftest import STANDING, member
from tests.desk.test_office_files import PRINTED, A, score, workbook
from tests.desk.test_recording import DESK, NEW
from tests.tables.test_word_tables import word

SLOW_CELL = "907" + " " * 30_000 + "x"
"""Looking for «tối đa» in a printed sum takes time quadratic in the number of spaces."""


@pytest.fixture
def unit(at_desk):
    return at_desk(member(A).person)


def with_total(total):
    return workbook(*PRINTED[:4], (None, "TỔNG CỘNG", 1000, total, 40, 5, None), *PRINTED[5:])


def test_a_word_file_that_begins_with_a_long_row_of_capitals_is_read(unit):
    rows = [["" if cell is None else str(cell) for cell in row] for row in PRINTED[2:-1]]
    page = score(unit, word("ỦY BAN NHÂN DÂN " + "Đ" * 60, rows), "bang.docx")
    assert "8 trên 8 tiêu chí" in page.main.text


def test_a_file_with_a_cell_that_takes_too_long_is_refused_with_its_name_and_the_cell(
    unit, monkeypatch
):
    monkeypatch.setattr(patterns, "CALL_SECONDS", 0.01)
    head = unit.recorded
    page = score(unit, with_total(SLOW_CELL), status=422)
    assert "«bang.xlsx»: đọc quá lâu nên đã dừng ở đoạn «907…»; hãy rút ngắn" in page.main.text
    assert unit.recorded == head
    assert "8 trên 8 tiêu chí" in score(unit, with_total(907.5)).main.text


def test_all_patterns_of_a_request_share_one_budget(at_desk, monkeypatch):
    """Without allowances, the first pattern of a request spends the budget of all the others."""
    clerk, path = at_desk(STANDING.person), f"{DESK}/acts/unit.register"
    head = clerk.recorded
    with monkeypatch.context() as limits:
        for limit in "ALLOWANCE_PER_CALL", "ALLOWANCE_PER_CHARACTER", "BUDGET_SECONDS":
            limits.setattr(patterns, limit, 0)
        page = clerk.send(path, 422, **NEW)
        answer = clerk.client.get("/v1/search", params={"q": "phường 15"})
    assert "đọc quá lâu, nên đã dừng. Hãy rút ngắn" in page.main.text
    assert (answer.status_code, answer.json()["code"]) == (422, "invalid")
    assert "đọc quá lâu" in answer.json()["detail"]
    assert clerk.recorded == head
    assert "Kiểm tra trước khi ghi" in clerk.send(path, **NEW).main.text
