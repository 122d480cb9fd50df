"""What stands above and below a table."""

from datetime import date

import pytest

from ledger.tables import open_sheets
from ledger.tables.paper_head import paper_head

TABLE = "TT;Nội dung;Ghi chú\n1;Thu;ngày 01/02/2026\n"


def head_of(above, below=""):
    return paper_head(open_sheets("a.csv", f"sep=;\n{above}\n{TABLE}{below}".encode()).sheets[0])


def test_a_head_gives_issuer_title_year_document_and_unit():
    paper, title = "Quyết định số 88-QĐ/ĐU ngày 08/12/2025", "BẢNG ĐIỂM KHỐI TRƯỜNG HỌC NĂM 2026"
    head = head_of(f"UBND XÃ MẪU;;CỘNG HÒA\nTRƯỜNG KIM ĐỒNG\n{title}\n(Kèm theo {paper})")
    assert head[1:] == (title, [2026], None, paper, "TRƯỜNG KIM ĐỒNG")
    assert head.unit_code({"K": "Khối trường học", "L": "Khối phòng"}) == "K"
    misspelt = {"A": "Trường Kim Đông"}
    assert (head.unit_code(misspelt), head.owner(misspelt)) == (None, "TRƯỜNG KIM ĐỒNG")


@pytest.mark.parametrize(
    "bodies", ["ĐẢNG BỘ TỈNH MẪU\nĐẢNG ỦY XÃ MẪU", '"ĐẢNG BỘ TỈNH MẪU\nĐẢNG ỦY XÃ\nMẪU\n*"']
)
def test_a_letterhead_gives_the_lower_body_and_the_papers_line(bodies):
    head = head_of(f"{bodies}\nSố: 48-QĐ/ĐU;Mẫu, ngày 5 tháng 12 năm 2026\nBAN THƯỜNG VỤ")
    assert (head.issuer, head.paper) == ("ĐẢNG ỦY XÃ MẪU", "Quyết định số 48-QĐ/ĐU ngày 05/12/2026")


@pytest.mark.parametrize(
    ("above", "below", "day"),
    [
        (";;Phường 5, ngày 16 tháng 11 năm 2026", "", date(2026, 11, 16)),
        ("Ngày lập: 16/11/2026", "", date(2026, 11, 16)),
        ("", ";;Mẫu, ngày 16 tháng 11 năm 2026\nNGƯỜI LẬP;;CHỦ TỊCH", date(2026, 11, 16)),
        ("Mẫu, ngày 15 tháng 11 năm 2026\nHIỆU TRƯỞNG\nBẢNG TỰ CHẤM", "", None),
        ("Mẫu, ngày ... tháng 11 năm 2026", "", None),
        ("Căn cứ Kế hoạch số 5, ngày 16/01/2026", "", None),
    ],
)
def test_only_a_dateline_gives_the_day(above, below, day):
    assert head_of(above, below).day == day


@pytest.mark.parametrize(
    ("line", "paper"),
    [
        ("Số 120/QĐ-UBND", "Quyết định số 120/QĐ-UBND"),
        ("SỐ 48-QĐ/ĐU", "Quyết định số 48-QĐ/ĐU"),
        ("UBND XÃ MẪU Số 05/2026/QĐ-UBND", "Quyết định số 05/2026/QĐ-UBND"),
        ("Số 12/3 đường Mẫu", ""),
        ("CỤM THI ĐUA SỐ 1 - KHỐI XÃ", ""),
        ("KÈM THEO QUYẾT ĐỊNH SỐ 15/QĐ-UBND", ""),
    ],
)
def test_a_papers_own_number_needs_no_colon(line, paper):
    assert head_of(line).paper == paper


@pytest.mark.parametrize(
    "words",
    ["tiền thưởng 500.000 đồng", "mức thưởng theo Nghị định số 98", "Quyết định này, gồm 2 xã"],
)
def test_a_prize_is_no_paper_to_which_a_list_is_attached(words):
    cited = "Quyết định khen thưởng số 15/QĐ-UBND"
    assert head_of(f"Điều 1. Tặng Giấy khen, kèm theo {words}.").document == ""
    assert head_of(f"Kèm theo {cited}\nTặng Giấy khen, kèm theo {words}.").document == cited


@pytest.mark.parametrize("letterhead", ["", "QUẬN ỦY MẪU"])
def test_the_rows_of_a_table_without_figures_name_no_issuer(letterhead):
    text = f"sep=;\n{letterhead}\nTổ chức đảng;Xếp loại\nĐảng bộ phường Mẫu;Hoàn thành nhiệm vụ\n"
    assert paper_head(open_sheets("a.csv", text.encode()).sheets[0]).issuer == letterhead
