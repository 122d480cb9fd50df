"""The figures of a summary tell how its columns depend on each other."""

import io
import re
import zipfile
from pathlib import Path

import openpyxl
import pytest

from ledger.importing.summary_check.checking import check_files
from ledger.importing.summary_check.scores import scorecard_faults
from ledger.tables.answers import Answers
from tests.importing.summary_check.summaries import answered, checked, told


def kept(pattern):
    paths = sorted(Path(__file__).with_name("kept").glob(pattern))
    assert paths
    return [(path.name, path.read_bytes()) for path in paths]


@pytest.mark.parametrize(
    ("pattern", "expected"),
    [
        ("*/dung.csv", ""), ("T06*/*", ""), ("T15*/*", ""), ("T01*/sai.csv", "E4"),
        ("T02*/sai.csv", "C4"), ("T04*/diem-chuan.csv", "E4"), ("T04*/he-so.csv", "D4"),
        ("T04*/tham-dinh.csv", "D4"), ("T04*/tong-dung-truoc.csv", "B4"), ("T07*/sai.csv", "C4"),
        ("T10*/[lt][or]*", ""), ("T10*/hang-la-loai.csv", "?"), ("T10*/thap-thang.csv", "?"),
        ("V02*/sai.csv", "D3"), ("V03*/sai.csv", "D7"), ("V05*/sai.csv", "F6"),
        ("V07*/sai.csv", "E4"), ("V07*/tiet-muc.csv", ""), ("V09*/*", ""),
    ],
)  # fmt: skip
def test_only_the_wrong_cell_is_told(pattern, expected):
    for file in kept(pattern):
        assert told(*check_files([file])) == expected, file[0]


def test_a_sum_that_most_rows_miss_is_wrong_only_once_a_person_says_so():
    (result,) = check_files(files := kept("T05*/*"))
    assert told(result) == "?"
    for answer, expected in (("co", "D2 D3 D4"), ("khong", "")):
        answers = Answers(chosen=((result.questions[0].question, answer),))
        assert told(*check_files(files, answers=answers)) == expected


def test_two_versions_are_compared_in_every_column():
    assert "«Chỉ số» từ 81 thành 91" in check_files(kept("T12*/*")[::-1])[1].faults[0].says
    table = "Đơn vị;Tổng điểm;Vùng\nA;9;{}\nB;8;núi"
    assert told(checked(table.format("biển"), table.format("đảo"))) == "C2"


def test_a_total_with_three_decimals_is_checked_but_fits_no_scorecard():
    rows = checked("Đơn vị;Tổng điểm\nA;91,375\nB;88,12").summary.rows
    assert [fault.cell for fault in scorecard_faults(rows)] == ["B2"]


def test_a_place_in_word_is_a_table_and_its_row():
    (fault,) = check_files(kept("T14*/*"))[0].faults
    assert fault.place == "bang.docx, bảng 1, dòng 4, cột Tổng điểm"


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("Nơi;P;Q;R;S;Chung|A;;90;95;96;93,67|B;80;;85;88;84,33|C;70;72;;77;73|D;60;65;61;;64", "F5"),
        ("Nơi;P (70%);Q (30%);Chung|A;90;80;87|B;85;60;77,5|C;70;75;71,5|D;60;50;59", "D5"),
        ("Nơi;P;Q;I;R;S;II;Chung|A;9;8;17;20;31;51;68|B;7;4;11;25;22;47;58|C;6;3;9;28;11;39;48|D;2;5;7;13;19;32;49", "H5"),
        ("Nơi;P;Q|A;71;4|B;95;1|C;60;6|D;88;2|E;65;5|F;80;7|G;52;7", "C7"),
        ("Nơi;Vùng;P;Hạng|An;núi;95;1|Ba;đảo;93;1|Ca;núi;90;2|Du;đảo;85;2|Em;núi;80;3|Gò;đảo;70;1", "D7"),
        ("Đơn vị;Tổng;Hạng|A;95;1|B;90;2|C;80;17|D;70;30", "?"),
        ("Đơn vị;Tổng;Hạng|A;1.005;1|B;990;2|C;985,5;3", ""),
        ("Đơn vị;Thẩm định;Khảo sát;Tổng;PAR|A;50;31;81;81|B;45;30;75;75|C;40;28;68;68|D;35;22;59;57|Giá trị trung bình;;;;70", "D5"),
        ("Đơn vị;Tổng;Hạng|A;95;Nhất|B;92;Nhì|C;89;Nhì|D;84;Ba|E;78;Khuyến khích", "?"),
        ("Đơn vị;I;II;Tổng|A;33,33;30,33;63,67|B;30;30,67;60,67|C;28,5;27;55,5|D;25;20;45,01", "D5"),
    ],
    ids=["mean", "weights", "subtotals", "ranks", "sections", "extract", "thousands", "index", "prizes", "thirds"],
)  # fmt: skip
def test_relations_need_no_known_heading(table, expected):
    assert told(checked(table.replace("|", "\n"))) == expected


def test_rounded_and_merged_parts_add_up_and_a_hidden_one_is_named():
    book = openpyxl.Workbook()
    sheet = book.active
    sheet.append(["Đơn vị", "I", "II", "Điểm thưởng", "Tổng điểm"])
    for unit, part in zip("ABCD", (100 / 3, 30, 25, 20), strict=True):
        sheet.append([unit, part, part, 2, part * 2 + 2])
    for cell in sheet[2]:
        cell.number_format = "0.00"
    sheet.merge_cells("D4:D5")
    sheet.column_dimensions["C"].hidden = True
    book.save(file := io.BytesIO())
    (result,) = check_files([("a.xlsx", file.getvalue())])
    assert told(result) == ""
    assert "«Tổng điểm» là tổng các cột: E = B + C + D; cột C đang bị ẩn" in result.assumptions


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("Nơi;P;Q;Chung;Hạng|A;50;40;99;1|B;45;41;80;2|C;40;33;70;3|D;30;35;60;4", "?"),
        ("Đơn vị;P;Q;Tổng;Hạng|A;50;40;90;1|B;45;41;;2|C;40;33;73;3|D;30;35;65;4", "?"),
        ("Tổng;P (30 điểm);Q (70 điểm);Đơn vị|96;28;68;A|91;27;64;B|94;25;62;C", "A4"),
        (("Nơi;P1;P2;Q1;Q2;R1;R2|A;24;23;45;41;69;64|B;25;21;49;47;74;68|C;27;29;50;48;79;77"
          "|D;30;28;40;38;70;66|E;17;12;41;39;58;51"), "F4"),
    ],
)  # fmt: skip
def test_gaps_are_asked_about_and_columns_may_stand_in_any_order(table, expected):
    assert told(checked(table.replace("|", "\n"))) == expected


@pytest.mark.parametrize(("old", "new", "expected"), [("90", "91", "B4"), ("Tổng", "Kết quả", "?")])
def test_versions_differ_in_a_row_of_means_or_in_a_heading(old, new, expected):
    table = "Đơn vị;Tổng;Thứ\nA;95;1\nB;85;2\nBình quân;90;"
    first, last = check_files(
        [("1.csv", table.encode()), ("2.csv", table.replace(old, new).encode())]
    )
    assert told(last) == expected
    assert "dòng «Bình quân»: số chung của nhiều đơn vị" in first.unchecked
    assert "thứ hạng: không thấy cột nào" not in first.unchecked


SUMS = "Đơn vị;P;Q;Tổng|A;50;40;90|B;45;41;86|C;40;33,5;73,5|D;30;35;65"
GUESSES = {
    "signs": ("Nơi;P;Q;Lỗi;Còn|A;50;40;3;87|B;45;41;7;79|C;40;33;1;72|D;30;35;4;69", "E5", "?"),
    "one witness": ("Đơn vị;P;Q;Tổng|A;5;4;9|B;5;4;9|C;5;4;9|D;5;4;9|E;3;4;8", "D6", "?"),
    "of which": (SUMS.replace("P", "Trong đó: P") + "|E;20;20;47", "D6", ""),
    "cap": (f"{SUMS}|E;60;43;100", "D6", ""),
    "coarser": (f"{SUMS}|E;30;30,7;61", "D6", ""),
    "merged": (f"{SUMS}|E;20;;55", "D6", ""),
    "words": (f"{SUMS}|E;20;miễn;20", "C6", ""),
    "lowest": ("Đơn vị;Tổng;Hạng|A;95;4|B;90;2|C;90;2|D;70;1", "", "C2 C5"),
    "one part": ("Đơn vị;P;Tổng;Hạng|A;50;90;1|B;45;70;2", "C2 C3", ""),
    "maximum": ("Đơn vị;Tổng;Mức tối đa;Hạng|A;95;90;1|B;80;100;2", "B2", ""),
}


@pytest.mark.parametrize(("table", "yes", "no"), GUESSES.values(), ids=GUESSES)
def test_a_guess_accuses_nobody_and_passes_nothing_until_it_is_answered(table, yes, no):
    assert answered(table.replace("|", "\n").encode()) == ["?", yes, no]


@pytest.mark.parametrize(("total", "expected"), [("60,8", ""), ("60,80", "D6"), ("60,7", "D6")])
def test_a_figure_is_judged_to_its_shown_digits(total, expected):
    assert told(checked(f"{SUMS}|E;30;30,77;{total}".replace("|", "\n"))) == expected


def test_four_units_with_first_and_last_rank_swapped_do_not_pass():
    assert told(checked("Đơn vị;Tổng;Hạng\nA;95;4\nB;90;2\nC;80;3\nD;70;1")) == "C2 C5"


@pytest.mark.parametrize(
    ("foot", "named", "expected"),
    [
        (";Năm trước;1;2;70", "Năm trước", ""), ("999;Best;50;41;90", "Best", ""),
        ("Mốc;;;;70", "không có tên", ""), ("TT;Đơn vị;X;Y;Z\n1;A;1;1;7", "bảng khác", "?"),
    ],
)  # fmt: skip
def test_a_row_that_is_no_unit_is_named_as_unchecked(foot, named, expected):
    rows = (f"{n or 'TT'};{row}" for n, row in enumerate(SUMS.split("|")))
    result = checked("\n".join([*rows, foot]))
    assert (told(result), len(result.summary.rows)) == (expected, 4)
    assert named in " ".join(result.unchecked)


def test_a_skipped_table_with_a_total_is_asked_about():
    book, other = openpyxl.Workbook(), SUMS.replace("Tổng", "Total") + "|E;1;2;9"
    for sheet, table in ((book.active, SUMS), (book.create_sheet(), other)):
        for row in table.split("|"):
            sheet.append(row.split(";"))
    book.save(file := io.BytesIO())
    assert answered(file.getvalue(), "a.xlsx") == ["?", "D6", ""]


@pytest.mark.parametrize(
    ("table", "cell"),
    [(f"{SUMS}|E;20;;55", "D6"), ("Đơn vị;Tổng;Đề nghị|A;95;Cờ|B;90;|C;80;Giấy khen", "C4")],
)
def test_an_empty_cell_accuses_nobody_where_merges_are_not_seen(table, cell):
    def markup(text):
        spans = 'table:number-rows-spanned="2"' * (text in {"35", "Cờ"})
        return f'<table:table-cell {spans} office:value-type="string"><text:p>{text}</text:p></table:table-cell>'

    cells = ("".join(map(markup, row.split(";"))) for row in table.split("|"))
    rows = "".join(f"<table:table-row>{own}</table:table-row>" for own in cells).encode()
    saved = Path(__file__).parents[2] / "tables/saved/ti-le.ods"
    with zipfile.ZipFile(saved) as old, zipfile.ZipFile(file := io.BytesIO(), "w") as new:
        for name in old.namelist():
            part = re.sub(rb"(?s)<table:table-row.*</table:table-row>", rows, old.read(name))
            new.writestr(name, part)
    assert answered(file.getvalue(), "a.ods") == ["?", cell, ""]


def test_another_code_does_not_make_a_unit_another():
    table = "Mã;Đơn vị;Tổng|DV01;An;95|DV02;Bình;90|DV03;Cúc;85|DV07;An;80"
    assert "TWICE" in {one.kind for one in checked(table.replace("|", "\n")).findings}


def test_figures_under_the_heading_of_awards_are_points():
    assert (
        told(checked(f"{SUMS}|E;20;20;47".replace("Q", "Khen thưởng").replace("|", "\n"))) == "D6"
    )


def test_a_table_of_deductions_has_their_sum_as_its_total():
    table = (
        "Lớp;Muộn;Ồn;Tổng điểm trừ;Xếp thứ|An;2;5;7;3|Ba;0;1;1;2|Ca;4;8;12;5|Du;0;0;0;1|Em;6;3;9;4"
    )
    assert answered(table.replace("|", "\n").encode())[:2] == ["?", ""]
