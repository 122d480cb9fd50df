"""A letterhead that is typed in paragraphs reads like one that is set as a table."""

import io
from itertools import zip_longest

import docx
import pytest

from ledger.tables.files.opening import open_sheets
from ledger.tables.paper_head import paper_head
from tests.tables.papers_in_prose import MOTTO

DAY = "ngày 05 tháng 11 năm 2024"
HEADS = {
    "Quyết định số 3/QĐ-UBND": (
        "ỦY BAN NHÂN DÂN QUẬN MẪU", ["ỦY BAN NHÂN DÂN", "QUẬN MẪU", "Số: 3/QĐ-UBND"],
        [*MOTTO.split("\n"), f"Thành phố An Mẫu, {DAY}"],
    ),
    "Công văn số 7/UBND-VP": (
        "ỦY BAN NHÂN DÂN QUẬN MẪU", ["ỦY BAN NHÂN DÂN", "QUẬN MẪU", "Số: 7/UBND-VP", "V/v phê bình"],
        [*MOTTO.split("\n"), f"An Mẫu, {DAY}"],
    ),
    "Thông báo số 8-TB/QU": (
        "QUẬN ỦY AN MẪU", ["ĐẢNG BỘ THÀNH PHỐ MẪU", "QUẬN ỦY AN MẪU", "Số 8-TB/QU"],
        ["ĐẢNG CỘNG SẢN VIỆT NAM", f"An Mẫu, {DAY}"],
    ),
}  # fmt: skip


@pytest.mark.parametrize("has_table", [False, True])
@pytest.mark.parametrize("gap", ["\t", "     ", None])
@pytest.mark.parametrize("paper", HEADS)
def test_issuer_number_and_day_are_read_however_the_columns_are_typed(paper, gap, has_table):
    issuer, left, right = HEADS[paper]
    if gap:
        lines = map(gap.join, zip_longest(left, right, fillvalue=""))
    else:
        lines = [*left[:2], *right[:-1], *left[2:], right[-1]]
    document = docx.Document()
    for text in (*lines, "Căn cứ Luật Thi đua, khen thưởng ngày 15 tháng 6 năm 2022"):
        document.add_paragraph(text)
    if has_table:
        table = document.add_table(0, 3)
        for row in ("STT", "Đơn vị", "Điểm"), ("1", "Phường Mẫu", "90"):
            for cell, text in zip(table.add_row().cells, row, strict=True):
                cell.text = text
    document.save(saved := io.BytesIO())
    head = paper_head(open_sheets("a.docx", saved.getvalue()).sheets[0])
    assert (head.issuer, head.paper) == (issuer, f"{paper} ngày 05/11/2024")
