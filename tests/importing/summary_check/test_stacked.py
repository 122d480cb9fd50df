"""A sheet may have several groups, each under its own title and headings."""

import pytest

from ledger.importing.summary_check.checking import check_files

HEADINGS = "STT;Đơn vị;Kinh tế (600 điểm);Văn hóa (400 điểm);Tổng điểm;Xếp hạng\n"
FIRST = (
    f"BẢNG TỔNG HỢP ĐIỂM CỤM 1\n{HEADINGS}"
    "1;Phường An;580;380;960;1\n2;Phường Bình;570;370;940;2\n3;Phường Cát;560;365;925;3\n"
)
SAME_HEADINGS = (
    f"{HEADINGS}1;Trường Dương;590;381;971;1\n2;Trường Én;550;372;922;2\n"
    "3;Trường Giao;540;360;900;3\n"
)
OTHER_HEADINGS = (
    "STT;Tên trường;Dạy học (500 điểm);Nền nếp (300 điểm);Phong trào (200 điểm);Tổng điểm;Xếp hạng\n"
    "1;Trường Dương;490;281;190;961;1\n2;Trường Én;460;282;180;922;2\n"
    "3;Trường Giao;440;260;185;885;3\n"
)


def checked(text):
    return check_files([("tong-hop.csv", text.encode())])[0]


@pytest.mark.parametrize("second", [SAME_HEADINGS, OTHER_HEADINGS])
def test_each_group_is_checked_under_its_own_headings(second):
    text = f"{FIRST}\nBẢNG TỔNG HỢP ĐIỂM KHỐI TRƯỜNG\n{second}"
    sound = checked(text)
    assert (len(sound.summary.rows), [*sound.faults], sound.doubts) == (6, [], [])
    assert [fault.line for fault in checked(text.replace("922", "923")).faults] == [10]


def test_headings_that_are_repeated_on_a_new_page_begin_no_group():
    result = checked(f"{FIRST}Trang sau\n{HEADINGS}4;Phường Đa;550;360;910;4\n")
    assert (len(result.summary.tables), len(result.summary.rows), [*result.faults]) == (1, 4, [])
