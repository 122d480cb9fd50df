"""A decision's words tell the year's awards from a campaign's, or give cause to ask."""

import pytest

from ledger.tables.occasions import Occasion, occasion

GIVES = "Điều 1. Tặng Giấy khen của Chủ tịch UBND phường cho 03 tập thể đã có thành tích xuất sắc "


@pytest.mark.parametrize(
    "line",
    [
        "Về việc tặng Giấy khen năm 2024",
        "Khen thưởng phong trào thi đua năm 2026",
        "Về việc khen thưởng các khối thi đua năm 2026",
        "Về việc khen thưởng thành tích công tác năm 2024",
        "V/v khen thưởng tổng kết phong trào thi đua yêu nước của quận Mẫu năm 2024",
        GIVES + "trong phong trào thi đua năm học 2025-2026:",
        GIVES
        + "trong thực hiện nhiệm vụ phát triển kinh tế - xã hội, quốc phòng, an ninh năm 2024",
    ],
)
def test_the_usual_words_of_a_year_s_end_give_no_cause(line):
    cited = "Căn cứ Kế hoạch tổ chức các đợt thi đua và khen thưởng chuyên đề;"
    assert occasion(["1", "Phường Mẫu"], [], [cited, line]) == Occasion("", names_year=True)


@pytest.mark.parametrize(
    "line",
    [
        "Về việc khen thưởng đột xuất",
        "Về việc khen thưởng chuyên đề năm 2024",
        "Về việc tặng Giấy khen nhân dịp kỷ niệm 70 năm ngày thành lập quận",
        "Về việc khen thưởng sơ kết 6 tháng đầu năm 2024",
        GIVES + "trong công tác tuyển quân năm 2024:",
        GIVES + "trong phong trào «Toàn dân bảo vệ an ninh Tổ quốc» năm 2024",
        GIVES + "trong phòng, chống bão số 3",
        GIVES + "năm 2024 (đợt thi đua cao điểm)",
    ],
)
def test_any_other_merit_gives_cause(line):
    assert occasion([], [], [line]).cause == line


def test_the_day_of_a_paper_is_not_the_year_that_it_rewards():
    assert occasion([], [], ["Danh sách kèm theo Quyết định ngày 19 tháng 12 năm 2024"]) == (
        "",
        False,
    )


def test_a_row_goes_by_its_own_cells_and_article():
    year, drive = GIVES + "năm 2024:", GIVES + "trong hội thi dân vận:"
    assert [occasion([], [own], [year, drive]).cause for own in (year, drive)] == ["", drive]
    assert occasion(["Khen đột xuất"], [year], [year]).cause == "Khen đột xuất"
