"""Layouts that offices use for their tables, with invented units and figures.

Each self-scoring table has the same figures as `kept/F00-doi-chung`, 928,50 points in all.
"""

import io
from datetime import date
from decimal import Decimal
from pathlib import Path

import pytest
import xlsxwriter

from ledger.importing.season_files.files import CRITERIA, UNITS, criterion_of
from ledger.tables import Answers, open_sheets, read_table
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.score_forms import find_self_scores
from ledger.tables.summary.rows import read_summary

CLEAN = Path(__file__).parents[1] / "importing" / "season_files" / "kept" / "F00-doi-chung"
ISSUED = [
    criterion_of(row) for row in read_table(CRITERIA, (CLEAN / "criteria.csv").read_bytes()).rows
]
NAMES = {"F00-A": "UBND phường Mẫu Hưng", "F00-B": "UBND phường Mẫu Thịnh"}
KNOWN = ReferenceData(NAMES, lambda _: ISSUED)
POINTS = {
    "I.1": "240.50", "I.2": "190.00", "I.3": "145.00", "II.1": "150.00", "II.2": "95.00",
    "III": "98.00", "IV": "10.00", "P.1": "0.00",
}  # fmt: skip

FORMS = {
    "standard, bonus and penalty under one heading; total first; notes between the criteria": """\
Đơn vị: UBND phường Mẫu Hưng;;;;;
STT;Tiêu chuẩn thi đua;ĐIỂM;;;Điểm tự chấm
;;Chuẩn;Thưởng;Trừ;
;Tổng cộng;1000;;;928,5
1;Nhiệm vụ phát triển kinh tế - xã hội;600;;;575,5
a;Thu ngân sách trên địa bàn;250;;;240,5
;Chậm một ngày trừ 0,5 điểm;;;;
;Tổng điểm trừ không quá 2 điểm;;;;
b;Trật tự đô thị, vệ sinh môi trường;200;;;190
c;Văn hóa, giáo dục, y tế;150;;;145
2;Cải cách hành chính;250;;;245
a;Hồ sơ giải quyết đúng hạn;150;;;150
b;Chế độ thông tin, báo cáo;100;;;95
3;Công tác thi đua, khen thưởng;100;;;98
4;Điểm thưởng;50;10;;
""",
    "unit of counting and the reviewer's column; total last": """\
;UBND PHƯỜNG MẪU HƯNG;;;;;
TT;Nội dung tiêu chí;Đơn vị tính;Điểm chuẩn;Điểm đơn vị tự chấm;Điểm thẩm định;Giải trình (nếu có)
I;Nhiệm vụ phát triển kinh tế - xã hội;;600;;;
I.1;Thu ngân sách trên địa bàn;%;250;240,5;;
I.2;Trật tự đô thị, vệ sinh môi trường;;200;190;;
I.3;Văn hóa, giáo dục, y tế;;150;145;;
II;Cải cách hành chính;;250;;;
II.1;Hồ sơ giải quyết đúng hạn;%;150;150;;
II.2;Chế độ thông tin, báo cáo;;100;95;;
III;Công tác thi đua, khen thưởng;;100;98;;
IV;Điểm thưởng;;50;10;;
;Cộng;;1000;928,5;;
""",
    "numbers of another kind, so that only the words match": """\
BẢNG CHẤM ĐIỂM CỦA UBND PHƯỜNG MẪU HƯNG;;;;
Mã;Nội dung;Điểm chuẩn (Đc);Tự chấm;Căn cứ chấm điểm
a1.1;THU NGÂN SÁCH TRÊN ĐỊA BÀN;250;240,5;Báo cáo 12
a1.2;Trật tự đô thị,  vệ sinh môi trường;200;190;
a4.2.1;Văn hóa, giáo dục, y tế;150;145;
b.1;Hồ sơ giải quyết đúng hạn;150;150;
b.2;Chế độ thông tin, báo cáo;100;95;
C1;Công tác thi đua, khen thưởng;100;98;
d;Điểm thưởng;50;10;
e;Văn bản phê bình (-5/văn bản);25;không trừ;
""",
    "only the numbers match, and the maximum with them": """\
UBND phường Mẫu Hưng
Mục;Tiêu chí chấm điểm;Thang điểm;Điểm tự đánh giá
I.1;Kết quả thu ngân sách;250;240.5
I.2;Trật tự đô thị;200;190
I.3;Văn hóa - xã hội;150;145
II.1;Giải quyết hồ sơ;150;150
II.2;Thông tin, báo cáo;100;95
III;Thi đua, khen thưởng;100;98
IV;Điểm thưởng;50;10
""",
    "figures as people type them": """\
UBND phường Mẫu Hưng
Tiêu chí;Điểm tối đa;Điểm tự chấm;Ghi chú
Thu ngân sách trên địa bàn;250;240.5/250;
Trật tự đô thị, vệ sinh môi trường;200;190 đ;
Văn hóa, giáo dục, y tế;150;145 điểm;
Hồ sơ giải quyết đúng hạn;150;0150;
Chế độ thông tin, báo cáo;100;+ 95;
Công tác thi đua, khen thưởng;100;98,0;
Điểm thưởng;50;+10;
Văn bản phê bình (-5/văn bản);25;0;
NGƯỜI LẬP BIỂU;;;CHỦ TỊCH
""",
    "the body's name written out, each maximum also behind the words": """\
ỦY BAN NHÂN DÂN PHƯỜNG MẪU HƯNG;;;CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM
TT;Nội dung tiêu chí thi đua;Điểm tối đa;Điểm tự chấm của đơn vị
I;Nhiệm vụ phát triển kinh tế - xã hội (600 điểm);600;575,5
1;Thu ngân sách trên địa bàn (250 điểm);250;240,5
2;Trật tự đô thị, vệ sinh môi trường (200 điểm);200;190
3;Văn hóa, giáo dục, y tế (150 điểm);150;145
II;Cải cách hành chính (250 điểm);250;245
1;Hồ sơ giải quyết đúng hạn (150 điểm);150;150
2;Chế độ thông tin, báo cáo (100 điểm);100;95
III;Công tác thi đua, khen thưởng (100 điểm);100;98
IV;Điểm thưởng (50 điểm);50;10
;Tổng điểm (I+II+III+IV);1000;928,5
""",
    "words broken over several lines, points called «đạt được»": """\
"Đơn vị: Phường
Mẫu Hưng";;
"Nội dung
tiêu chí";"Điểm
chuẩn";"Điểm
đạt được"
"Thu ngân sách
trên địa bàn";250;240,5
Trật tự đô thị, vệ sinh môi trường;200;190
Văn hóa, giáo dục, y tế;150;145
Hồ sơ giải quyết đúng hạn;150;150
Chế độ thông tin, báo cáo;100;95
Công tác thi đua, khen thưởng;100;98
Điểm thưởng;50;10
""",
    "each line says what it adds to its maximum and takes from it": """\
Tên đơn vị: Phường Mẫu Hưng;;;;;
STT;Nội dung;Điểm chuẩn;Điểm cộng;Điểm trừ;Điểm tự chấm
1;Thu ngân sách trên địa bàn;250;;-9,5;240,5
2;Trật tự đô thị, vệ sinh môi trường;200;;-10;190
3;Văn hóa, giáo dục, y tế;150;;-5;145
4;Hồ sơ giải quyết đúng hạn;150;;;150
5;Chế độ thông tin, báo cáo;100;;-5;95
6;Công tác thi đua, khen thưởng;100;;-2;98
7;Điểm thưởng;50;10;;10
;Tổng cộng;1000;10;-31,5;928,5
""",
    "numbers of the columns under the header": """\
Biểu số 03;;;;
Đơn vị báo cáo: UBND phường Mẫu Hưng;;;;
STT;Nội dung chấm điểm;Điểm tối đa;Điểm tự chấm;Ghi chú
A;B;1;2;3
1;Thu ngân sách trên địa bàn;250;240,5;
2;Trật tự đô thị, vệ sinh môi trường;200;190;
3;Văn hóa, giáo dục, y tế;150;145;
4;Hồ sơ giải quyết đúng hạn;150;150;
5;Chế độ thông tin, báo cáo;100;95;
6;Công tác thi đua, khen thưởng;100;98;
7;Điểm thưởng;50;10;
""",
}


@pytest.mark.parametrize("name", FORMS)
def test_a_printed_form_is_read_with_its_figures(name):
    table = find_self_scores(open_sheets("tu-cham.csv", FORMS[name].encode()), KNOWN)
    assert [str(fault) for fault in table.faults] == []
    found = {row["code"]: getattr(row["points"], "points", row["points"]) for row in table.rows}
    assert {code: str(points or Decimal("0.00")) for code, points in found.items()} == POINTS
    assert {row["unit"] for row in table.rows} == {"F00-A"}


def test_the_longest_name_in_the_head_is_the_units():
    names = {**NAMES, "F00-M": "UBND phường Mẫu"}
    form = FORMS["unit of counting and the reviewer's column; total last"]
    table = find_self_scores(open_sheets("tu-cham.csv", form.encode()), KNOWN._replace(units=names))
    assert {row["unit"] for row in table.rows} == {"F00-A"}


def test_a_printed_total_that_differs_is_said_with_both_figures():
    form = FORMS["unit of counting and the reviewer's column; total last"].replace("928,5", "930")
    table = find_self_scores(open_sheets("tu-cham.csv", form.encode()), KNOWN)
    assert "dòng 12: tổng cộng in 930,00, các dòng cộng lại là 928,50" in table.remarks


def test_a_form_that_names_no_unit_asks_which_it_is():
    form = FORMS["only the numbers match, and the maximum with them"].partition("\n")[2]
    table = find_self_scores(open_sheets("tu-cham.csv", form.encode()), KNOWN)
    assert [question.key for question in table.questions] == ["unit"]


def test_points_of_an_unknown_criterion_are_never_lost():
    form = FORMS["figures as people type them"].replace("Văn hóa, giáo dục, y tế", "Thể thao")
    table = find_self_scores(open_sheets("tu-cham.csv", form.encode()), KNOWN)
    assert [fault.message for fault in table.faults] == [
        "«Thể thao» có điểm nhưng không khớp tiêu chí nào đã ban hành"
    ]


def test_a_total_in_plain_letters_below_the_criteria_is_no_criterion():
    raw = (CLEAN / "criteria.csv").read_bytes().rstrip()
    for total in ("Total", "TONG", "Tổng cộng"):
        table = read_table(CRITERIA, raw + f"\n{total},,,,1875,,\n".encode())
        assert table.faults == []
        assert len(table.rows) == len(ISSUED)


UNIT_LISTS = {
    "grouped by cluster, numbered anew in each": """\
ỦY BAN NHÂN DÂN QUẬN MẪU;;;;;
DANH SÁCH ĐƠN VỊ NĂM 2024;;;;;
STT;Tên đơn vị;Mã đơn vị;Cụm;Từ ngày;Đến ngày
I;Cụm thi đua 1;;;;
1;UBND phường Mẫu Hưng;A;C1;1/1/2024;
II;Cụm thi đua 2;;;;
1;UBND phường Mẫu Thịnh;B;C2;1/1/2024;
;Tổng cộng: 02 đơn vị;;;;
;NGƯỜI LẬP BIỂU;;;CHỦ TỊCH;
""",
    "codes last, dates with words": """\
Tên đơn vị\tCụm, khối\tNgày bắt đầu\tNgày kết thúc\tMã đơn vị
UBND phường Mẫu Hưng\tC1\tngày 01 tháng 01 năm 2024\t\tA
UBND phường Mẫu Thịnh\tC2\t01.01.2024\t\tB
""",
}


@pytest.mark.parametrize("name", UNIT_LISTS)
def test_a_list_of_units_is_read_without_its_frame(name):
    table = read_table(UNITS, UNIT_LISTS[name].encode())
    assert table.faults == []
    assert [(row["unit"], row["cluster"], row["from"]) for row in table.rows] == [
        ("A", "C1", date(2024, 1, 1)),
        ("B", "C2", date(2024, 1, 1)),
    ]


SUMMARIES = {
    "one column a layer": """\
STT;Tên đơn vị;Tự chấm;Thẩm định;Tỷ lệ;Thứ hạng;Trạng thái
1;Phường Mẫu Hưng;928,5;920;92%;1;Đã khóa
""",
    "the rank first, titles above": """\
BẢNG XẾP HẠNG
Năm 2024
Hạng;Mã đơn vị;Tên;Điểm tự chấm;Điểm cấp trên chấm;Chênh lệch;Xếp loại
1;F00-A;Phường Mẫu Hưng;928,5;920;-8,5;Tốt
""",
}


@pytest.mark.parametrize("name", SUMMARIES)
def test_a_summary_is_told_from_self_scores(name):
    sheets = open_sheets("tong-hop.csv", SUMMARIES[name].encode())
    figures = read_summary(sheets)
    assert [figure.points for figure in figures] == [Decimal("928.50"), Decimal("920.00")]
    assert not find_self_scores(sheets, KNOWN).readable


@pytest.mark.parametrize("upper", ["Nhóm I;;Tổng điểm;", "Nhóm I;Nhóm I;Tổng điểm;Tổng điểm"])
def test_the_groups_of_a_summary_are_read_merged_or_repeated(upper):
    text = f"STT;Đơn vị;{upper}\n;;ĐTC;TĐ1;ĐTC;TĐ1\n(1);(2);(3);(4);(5);(6)\n1;Xã Một;9;8;19;18\n"
    figures = read_summary(open_sheets("tong-hop.csv", text.encode()))
    assert [(one.group, one.layer, one.points) for one in figures] == [
        ("Nhóm I", "own", 9), ("Nhóm I", "review", 8), ("", "own", 19), ("", "review", 18),
    ]  # fmt: skip


def test_a_stray_comma_in_a_form_is_an_error_only_in_a_row_with_figures():
    def read(*rows):
        text = "\n".join(("STT,Nội dung,Điểm tự chấm", *rows))
        return find_self_scores(open_sheets("a.csv", text.encode()), KNOWN, Answers(unit="F00-A"))

    line = "1,Thu ngân sách trên địa bàn,240"
    assert read(line, ",,Mẫu, ngày 10 tháng 12").faults == []
    assert [fault.line for fault in read(f"{line},5").faults] == [2]


def test_each_of_several_forms_must_name_its_unit():
    out = io.BytesIO()
    book = xlsxwriter.Workbook(out)
    for name in ("Tờ 1", "Tờ 2"):
        sheet = book.add_worksheet(name)
        sheet.write_row("A3", ["STT", "Nội dung", "Điểm tự chấm"])
        sheet.write_row("A4", [1, "Thu ngân sách trên địa bàn", 240.5])
    book.close()
    table = find_self_scores(open_sheets("tu-cham.xlsx", out.getvalue()), KNOWN)
    assert table.questions == ()
    assert [fault.place for fault in table.faults] == [
        "tu-cham.xlsx, trang «Tờ 1», ô A3",
        "tu-cham.xlsx, trang «Tờ 2», ô A3",
    ]


def test_a_unit_without_criteria_is_said_once():
    form = FORMS["only the numbers match, and the maximum with them"].partition("\n")[2]
    known = ReferenceData(NAMES, lambda unit: ISSUED if unit in NAMES else [])
    sheets = open_sheets("tu-cham.csv", form.encode())
    (fault,) = find_self_scores(sheets, known, Answers(unit="PX99")).faults
    assert fault.message == (
        "«PX99» chưa có tiêu chí nào cho đơn vị này; chấp nhận: mã một đơn vị, như F00-A, F00-B"
    )
    assert find_self_scores(sheets, known, Answers(unit="F00-B")).faults == []
