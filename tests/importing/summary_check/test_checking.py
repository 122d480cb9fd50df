"""A summary is checked without a ledger, and each finding stands at its cell."""

import json
import re
import shlex
import sys
from decimal import Decimal

import openpyxl
import pytest
import xlsxwriter

from ledger import cli
from ledger.importing.summary_check import sample
from ledger.importing.summary_check.awards import TypedAward, typed_rules
from ledger.importing.summary_check.checking import check_files, conclusion
from ledger.regulation_files.copies import examples
from ledger.rulebook.regulation import from_text, regulation
from ledger.tables.faults import FaultyFiles
from tests.importing.summary_check.summaries import KEPT, S02, answered, checked, found
from tests.server import CLONE

PARTS = "Đơn vị;Nhóm I (60 điểm);Nhóm II (40 điểm);Điểm thưởng (5 điểm);Điểm trừ;Tổng điểm\n"
RANKS = "Đơn vị;Tổng điểm;Xếp hạng\n"
AWARDS = "Đơn vị;Tổng điểm;Đề nghị khen thưởng;Ghi chú\n"
FROM_90 = typed_rules([TypedAward("Giấy khen", Decimal(90), 2)])


def test_the_three_faults_of_a_wards_summary_are_told_and_its_tie_is_a_remark():
    (result,) = check_files([(S02.name, S02.read_bytes())])
    assert [(f.kind, f.fault.cell) for f in result.findings if f.is_wrong] == [
        ("PASSED_OVER", "J14"), ("SUM", "H22"), ("RANK", "I22"),
    ]  # fmt: skip
    assert "I9" in [remark.cell for remark in result.remarks]
    assert "«Điểm khối chấm» là tổng các cột: H = C + D + E + F" in result.assumptions


def test_a_summary_with_three_layers_a_group_and_signatures_is_sound():
    (file,) = (KEPT / "F19-bang-tong-hop-cum").iterdir()
    (result,) = check_files([(file.name, file.read_bytes())])
    assert (len(result.summary.rows), result.findings) == (4, [])
    assert "«Tổng điểm» là tổng các cột: N = E + H + K + L − M" in result.assumptions


def test_the_sample_has_the_three_faults_that_it_says():
    (result,) = check_files([(sample.NAME, sample.sample())])
    assert [f.kind for f in result.findings if f.is_wrong] == ["PASSED_OVER", "SUM", "RANK"]


@pytest.mark.parametrize(
    ("row", "expected"),
    [
        ("60;40;;;100", []),
        ("60,01;39,99;;;100", ["MAXIMUM B4"]),
        ("50;40;2;-3;89", []),
        ("50;40;2;3;89,01", ["SUM F4"]),
        ("60;39;4;;100", []),  # cut to the scale
        ("50;#REF!;;;90", ["UNREADABLE C4"]),
    ],
)
def test_a_row_adds_up_within_its_maxima(row, expected):
    assert found(f"{PARTS}A;55;35;1;0;91\nB;50;30;0;2;78\nC;{row}") == expected


@pytest.mark.parametrize(
    ("header", "expected"),
    [
        ("I (60);II (40);Tổng", ["MAXIMUM B3"]),
        ("I (2);II (3);Tổng (4)", []),  # the numbers of the columns
        ("I (1);II;Tổng", []),  # the mark of a note
        ("I (60 điểm);II (40 điểm);Tổng\n;-;-;-", ["MAXIMUM B4"]),
        ("I;II;Tổng\n;(tối đa 60);(tối đa 40);", ["MAXIMUM B4"]),
    ],
)
def test_maxima_stand_in_or_below_the_headings(header, expected):
    assert found(f"Đơn vị;{header}\nA;55;35;90\nB;61;30;91\nC;50;30;80") == expected


def test_a_group_whose_figures_are_all_unreadable_is_not_left_out_of_the_sum():
    table = "Đơn vị;I (60 điểm);II (40 điểm);Tổng\nA;5.5E1;35;90"
    assert answered(table.encode()) == ["?", "B2", ""]


def test_a_cut_to_the_scale_in_only_some_rows_is_a_question():
    table = f"{PARTS}A;60;39;4;;100\nB;60;40;2;;100\nC;60;40;1;;101"
    assert answered(table.encode()) == ["?", "F2 F3", ""]


def test_columns_that_give_no_total_are_a_question():
    result = checked("Đơn vị;Số hộ;Số trẻ;Tổng điểm\nA;300;20;91\nB;250;31;78")
    assert result.findings == []
    assert [one.asked.asks for one in result.questions] == ["Có phải D = B + C không?"]


def test_groups_belong_to_one_layer_although_most_self_scores_equal_it():
    table = "Đơn vị;I;II;Tự chấm;Khối chấm\nA;50;40;90;90\nB;50;30;80;80\nC;40;30;75;70"
    assert found(table) == []


@pytest.mark.parametrize(
    ("ranks", "expected"),
    [
        ("1 1 3 4", []), ("1 1 2 3", []), ("2 1 3 4", ["TIE C2"]), ("2 2 3 4", ["RANK C2", "RANK C3"]),
        ("1 2 3 4", ["TIE C3"]), ("1 1 5 4", ["RANK C4"]), ("1 1 - 3", ["UNRANKED C4"]),
    ],
)  # fmt: skip
def test_ranks_follow_the_totals_however_ties_are_numbered(ranks, expected):
    rows = zip("ABCD", (95, 95, 90, 80), ranks.split(), strict=True)
    assert found(RANKS + "\n".join(";".join(map(str, row)) for row in rows)) == expected


@pytest.mark.parametrize("ranks", ["1212", "1324"])
def test_ranks_are_by_cluster_or_of_the_whole_table(ranks):
    table = "Khối 1;;\nA;95;{}\nB;90;{}\nKhối 2;;\nC;92;{}\nD;80;{}".format(*ranks)
    assert found(RANKS + table) == []
    assert checked(RANKS + table).is_ranked_overall is (ranks == "1324")


def test_a_unit_twice_is_told_at_its_second_row_and_marks_tell_units_apart():
    assert found(f"{RANKS}Xã Thạnh;95;1\nXã Thành;90;2\nUBND xã Thạnh;80;3") == ["TWICE A4"]


@pytest.mark.parametrize(
    ("awards", "expected"),
    [
        ("Cờ thi đua;|Giấy khen;|;", []),
        ("Giấy khen;|Cờ thi đua;|;", ["PASSED_OVER C3"]),
        (";|Giấy khen;|Giấy khen;", ["PASSED_OVER C4"]),
        ("Không;bị phê bình|Giấy khen;|;", ["EXPLAINED C3"]),
        ("Tập thể lao động xuất sắc;|Bằng khen;|;", []),
    ],
)
def test_an_award_passes_over_no_better_unit(awards, expected):
    rows = zip(("A;95", "B;93", "C;91"), awards.split("|"), strict=True)
    assert found(AWARDS + "\n".join(map(";".join, rows))) == expected


def test_awards_follow_the_per_cent_where_the_ranks_do():
    table = "Đơn vị;Tổng điểm;Tỷ lệ;Xếp hạng;Đề nghị\nA;95;95%;1;{}\nB;108;90%;2;{}"
    assert found(table.format("Giấy khen", "")) == []
    assert found(table.format("", "Giấy khen")) == ["PASSED_OVER E3"]


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("Đơn vị;Tiêu chuẩn 1 (60 điểm);Tiêu chuẩn 2 (40 điểm);Tổng|A;50;41;91", ["MAXIMUM C2"]),
        ("Đơn vị;Điểm trung bình;Điểm cộng;Tổng|A;95;2;97|B;92;1;94|C;90;1;91", ["SUM D3"]),
        ("Đơn vị;I (60 điểm);II (40 điểm);Tổng|A;50;40;91|B;50;30;82", ["SUM D2", "SUM D3"]),
        ("Đơn vị;I (60 điểm);II (40 điểm);Trừ;Tổng|A;50;40;1;90|B;50;30;2;80|C;50;20;1;69", ["SUM E2", "SUM E3"]),
        ("Đơn vị;Tổng;Hạng|A;95;III|B;90;II|C;80;I|D;70;Không xếp hạng|E;;4", ["RANK C2", "RANK C4"]),
        ("Đơn vị;Tổng;Hạng|A;95;1|Bình Quân;90;2|C;80;3|Bình quân;88,33;", []),
        ("Đơn vị;Tổng|THPT An Bình;95|Trường THPT An Bình;90", ["TWICE A3"]),
        ("Đơn vị;Tổng;Ghi chú|A;95;Khối trưởng|B;90;Đề nghị Cờ thi đua", ["PASSED_OVER C3"]),
        ("Đơn vị;Tổng;Đề nghị|A;95;Bằng khen|B;90;Giấy khen có thành tích", []),
        ("Đơn vị;Tự chấm;Khối chấm;Đề nghị|A;99;;|B;95;90;Giấy khen", []),
    ],
)  # fmt: skip
def test_the_habits_of_offices_hide_no_fault_and_make_none(table, expected):
    assert found(table.replace("|", "\n")) == expected


def test_a_cut_that_moved_its_unit_is_a_remark():
    result = checked("Đơn vị;Tự chấm;Khối chấm\nA;99;90\nB;95;94\nC;80;70")
    assert result.faults == []
    assert [one.says for one in result.remarks] == [
        "A: bị trừ 9 điểm so với tự chấm, từ thứ 1 xuống thứ 2"
    ]


def test_typed_rules_give_a_threshold_and_a_number():
    assert found(f"{AWARDS}A;90;Giấy khen\nB;89,99;Giấy khen", rules=FROM_90) == ["RULES C3"]
    three = f"{AWARDS}A;95;Giấy khen\nB;93;Giấy khen\nC;91;Giấy khen"
    assert found(three, rules=FROM_90) == ["RULES C4"]
    assert [*checked(three, rules=FROM_90).allowed.values()] == [["Giấy khen"], ["Giấy khen"], []]


def test_a_regulation_names_its_clause_and_what_a_table_cannot_tell():
    table = f"{AWARDS}A;899,99;Cờ thi đua Thành phố\nB;890;Cúp vàng"
    result = checked(table, rules=regulation())
    (fault,) = result.faults
    assert "chưa đạt 900,00 điểm của Cờ thi đua Thành phố (mục B.III.1.2" in fault.says
    assert "xếp loại tổ chức đảng: bảng không có" in result.unchecked
    assert [remark.cell for remark in result.remarks] == ["C3"]
    assert conclusion([result]) == "Có 1 ô sai; 1 đề nghị cần xem lại"


def test_a_grade_above_what_the_points_give_is_told():
    rules = next(one for one in map(from_text, examples().values()) if one.grades)
    table = f"Đơn vị;Tổng điểm;Xếp loại\nA;1;{rules.grades[0].name}"
    assert found(table, rules=rules) == ["RULES C2"]


def test_two_versions_tell_what_changed_and_who_gained_by_it():
    notified = f"{AWARDS}A;95;Giấy khen\nB;93;Giấy khen\nC;91\nD;80"
    submitted = f"{AWARDS}C;94;Giấy khen\nA;95;Giấy khen\nB;93\nE;70"
    result = checked(notified, submitted, rules=FROM_90)
    assert [(f.file, f.cell, f.says) for f in result.faults] == [
        ("1.csv", "B2", "C: «Tổng điểm» từ 91 thành 94"),
        ("1.csv", "C2", "C: đề nghị khen thưởng từ «không» thành «Giấy khen»"),
        ("1.csv", "C4", "B: đề nghị khen thưởng từ «Giấy khen» thành «không»"),
        ("1.csv", "A5", "E: bản trước không có"),
        ("0.csv", "A5", "D: bản sau không còn"),
    ]
    gained, lost = (remark.says for remark in result.remarks)
    assert "C: so với bản trước, từ thứ 3 lên thứ 2; nay đạt Giấy khen; được đề nghị" in gained
    assert "B: so với bản trước, từ thứ 2 xuống thứ 3; không còn đạt Giấy khen; mất" in lost
    assert checked(notified, f"{AWARDS}X;1\nY;2").earlier_file == ""


def test_a_table_past_the_limits_is_refused():
    with pytest.raises(FaultyFiles, match=r"có hơn 20\.000 dòng"):
        checked(RANKS + "A;1;1\n" * 20_000)


@pytest.fixture
def thidua(monkeypatch, capsys, tmp_path):
    """Run the check where no ledger is, and see that none is made."""

    def run(*words):
        monkeypatch.setenv("THIDUA_DATA", str(tmp_path / "data"))
        monkeypatch.setattr(sys, "argv", ["thidua", "check", *map(str, words)])
        with pytest.raises(SystemExit) as ended:
            cli.main()
        assert not (tmp_path / "data").exists()
        return ended.value.code, "".join(capsys.readouterr())

    return run


def test_the_command_exits_by_what_it_found(thidua, tmp_path):
    (sound := tmp_path / "dung.csv").write_text(f"{RANKS}A;95;1\nB;95;2")
    (other := tmp_path / "khac.csv").write_text("Họ và tên;Tuổi\nA;3")
    status, said = thidua(sound)
    assert (status, said.splitlines()[0]) == (
        0,
        "Không thấy ô nào sai. Đã soát 4 trong 4 ô số của 2 dòng.",
    )
    (bare := tmp_path / "tron.csv").write_text("Đơn vị;Tổng điểm\nA;95\nB;90")
    status, said = thidua(bare)
    assert status == 1
    assert said.startswith("Chưa kết luận được; 1 điều cần hỏi. Đã soát 0 trong 2 ô số")
    status, said = thidua(S02)
    assert (status, said.partition(".")[0]) == (1, "Có 3 ô sai")
    status, said = thidua(other, sound)
    assert (status, said.partition(";")[0]) == (2, "khac.csv: không thấy bảng tổng hợp")
    for wrong in ([tmp_path / "none"], [S02, "--award", "A:chín"], [S02, "--regulation", other]):
        assert thidua(*wrong)[0] == 2


def test_the_command_gives_json_and_a_copy_with_notes(thidua, tmp_path):
    _, said = thidua(S02, "--award", "Giấy khen:90:2", "--json", "--notes", tmp_path / "out")
    (file,) = json.loads(said)["files"]
    assert {one["cell"] for one in file["findings"] if one["kind"] == "RULES"} == {"J14"}
    assert file["units"][2] == {
        "unit": "Phòng Văn hóa - Xã hội", "cluster": "Khối các phòng chuyên môn", "sheet": "Sheet",
        "row": 10, "total": "96.00", "rank": 1, "allowed": ["Giấy khen"],
    }  # fmt: skip
    sheet = openpyxl.load_workbook(tmp_path / "out/tonghop-ghi-chu.xlsx").active
    assert "cộng lại là 95" in sheet["H22"].comment.text
    assert sheet["I9"].comment.text.startswith("Lưu ý.")


@pytest.mark.parametrize("how", [(), ("--all",), ("--json",)])
def test_control_codes_of_a_file_do_not_reach_the_terminal(thidua, tmp_path, monkeypatch, how):
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    name = "An\x1b[8m\x9b2J"
    with xlsxwriter.Workbook(file := tmp_path / "a.xlsx") as book:
        sheet = book.add_worksheet()
        for n, row in enumerate(
            [("Đơn vị", "Tổng điểm", "Xếp hạng"), (name, 95, 1), (name, 90, 2)]
        ):
            sheet.write_row(n, 0, row)
    _, said = thidua(file, *how)
    assert r"An\u001b[8m\u009b2J" in said
    assert said.replace("\n", "").isprintable()


def test_a_huge_file_is_refused_without_being_read(thidua, tmp_path):
    with (file := tmp_path / "a.xlsx").open("wb") as sparse:
        sparse.truncate(2**40)
    status, said = thidua(file)
    file.unlink()
    assert (status, "lớn hơn 50 MB" in said) == (2, True)


def test_the_three_lines_of_the_manual_find_the_raised_total(thidua, monkeypatch):
    monkeypatch.chdir(CLONE)
    manual = (CLONE / "docs/programmer/commands.md").read_text("utf-8")
    lines = re.findall("bin/thidua check (.*)", manual)
    answers = [thidua(*shlex.split(line, comments=True)) for line in lines]
    assert [status for status, _ in answers] == [1, 1, 1]
    for (_, said), words in zip(
        answers, ("cộng lại là 87", "chưa đạt 90", "từ 87 thành 94"), strict=True
    ):
        assert words in said
