"""Tables as they were issued: in Word, with numbers in the words, under any file name."""

import shutil
from datetime import date

import pytest

from ledger.importing.documents import FILE_KINDS
from ledger.importing.season_files import FaultyFiles, season_load
from ledger.importing.season_files.files import CRITERIA, criterion_of, find_files, read_files
from ledger.importing.season_files.printed_criteria import COLUMNS, criteria_rows, read_criteria
from ledger.tables import Answers, open_sheets
from ledger.tables.faults import questions_of
from ledger.tables.scores.printed_sums import is_warning
from ledger.tables.table import read_sheets
from tests.importing.season_files.office import OFFICER
from tests.importing.season_files.test_kept_files import SUMS, folder, load, sums
from tests.tables.test_word_tables import word


def answering(directory, *answers):
    """Return the files, read with an answer to each question in turn, and those answers."""
    chosen = ()
    for answer in answers:
        (question,) = questions_of(read_files(directory, Answers(chosen=chosen)).faults)
        chosen += ((question.key, answer),)
    return read_files(directory, Answers(chosen=chosen)), Answers(chosen=chosen)


def copied(name, tmp_path):
    return shutil.copytree(folder(name), tmp_path / "season")


def tree(*blocks, answers=()):
    """Return the criteria in a Word file, one text each, and the table that was read."""
    sheets, chosen = open_sheets("bang.docx", word(*blocks)), ()
    for answer in (*answers, None):
        table = read_sheets(sheets, COLUMNS, Answers(chosen=chosen), {})
        rows = read_criteria(table, criteria_rows(table)).values()
        if answer:
            (fault,) = table.faults
            chosen += ((fault.question, answer),)
    assert not table.faults
    return [f"{r.code}<{r.parent} {r.max} {r.type}".strip() for r in rows], table


@pytest.mark.parametrize("name", ["P06", "P10"])
def test_self_scores_in_word_or_with_numbers_in_their_words_are_the_clean_ones(name, founded):
    load(founded.ledger, name)
    assert sums(founded.ledger, name) == SUMS


def test_the_issued_table_is_loaded_once_its_deduction_is_confirmed(founded):
    with pytest.raises(FaultyFiles) as refused:
        load(founded.ledger, "P07")
    (fault,) = refused.value.faults
    assert fault.asked.asks.startswith("Mục P.1 «Văn bản phê bình (-5/văn bản)» là điểm trừ")
    files, answers = answering(folder("P07"), "tru")
    issued, clean = (
        [(c.code, c.parent, c.name, c.max) for c in map(criterion_of, one.criteria.rows)]
        for one in (files, read_files(folder("F00")))
    )
    assert issued == clean
    assert [row["type"] for row in files.criteria.rows[-3:]] == ["graded", "bonus", "penalty"]
    loaded = load(founded.ledger, "P07", answers=answers)
    assert sums(founded.ledger, "P07") == SUMS
    for taken in ("chấm theo mức", "đơn vị tự chấm"):
        assert any(f"tạm lấy: {taken}" in says for says in loaded.remarks)


def test_a_default_is_named_also_where_only_some_cells_are_empty(tmp_path):
    directory = copied("F00", tmp_path)
    text = (
        "STT;Nội dung;Điểm chuẩn;Cách chấm;Người chấm\n1;Thu;600;graded;HEAD\n2;Chi;400;graded;\n"
    )
    (directory / "criteria.csv").write_text(text, "utf-8")
    (says,) = [says for says in read_files(directory).remarks if "tạm lấy" in says]
    assert "không ghi người chấm của 1 tiêu chí (2)" in says


def test_the_loader_takes_each_heading_of_criteria_that_the_page_takes_and_the_reverse():
    on_page = {c.name: {c.name, *c.headings} for c in FILE_KINDS["criteria.issue"].columns}
    in_folder = {c.name: {c.name, *c.headings} for c in CRITERIA.columns}
    assert in_folder.keys() - on_page.keys() == {"cluster", "group"}
    assert on_page == {name: in_folder[name] for name in on_page}


def test_files_of_any_name_are_told_by_their_headings(tmp_path, founded):
    directory = copied("P06", tmp_path)
    for n, path in enumerate(sorted(directory.iterdir())):
        path.rename(directory / f"Tệp {n}{path.suffix}")
    (directory / "Mẫu Lộc.pdf").write_bytes(b"%PDF-1.7")
    loaded = season_load(founded.ledger, directory, by=OFFICER, on=date(2024, 12, 20))
    assert sums(founded.ledger, "P06") == SUMS
    assert "Mẫu Lộc.pdf: bỏ qua tệp này, hãy xem lại: là tệp PDF" in loaded.remarks[-2]


def test_two_files_that_could_be_one_table_are_both_named(tmp_path):
    directory = copied("P07", tmp_path)
    shutil.copy((directory / "criteria.xlsx").rename(directory / "a.xlsx"), directory / "b.xlsx")
    assert "a.xlsx, b.xlsx" in find_files(directory).contents[4].says


def test_a_table_that_names_no_cluster_is_asked_about_if_there_are_several(tmp_path):
    directory = copied("P07", tmp_path)
    with (directory / "clusters.csv").open("a", encoding="utf-8") as clusters:
        clusters.write("K2,KHOI,Khối trường,Quyết định số 10/QĐ-UBND\n")
    asked = questions_of(read_files(directory).faults)
    for meant, codes in (("tat-ca", {"CP07", "K2"}), ("K2", {"K2"})):
        chosen = tuple(zip([question.key for question in asked], ("tru", meant), strict=True))
        assert {*read_files(directory, Answers(chosen=chosen)).criteria.rows_by("cluster")} == codes


@pytest.mark.parametrize(
    ("file", "table", "text", "answer", "column", "value"),
    [
        ("criteria.csv", "criteria", "STT;Nội dung;Định mức\nI;Thu;1000\n", "C", "max", 1000),
        ("leaders.csv", "leaders", "Cụm;Đơn vị;Việc;Từ;Đến\nCF00;F00-A;HEAD;1/1/2024;\n", "C",
         "role", "HEAD"),
        ("self_scores.csv", "self_scores", "UBND phường Mẫu Hưng\nSTT;Nội dung;Điểm chuẩn;Ta chấm\n"
         "I.1;Thu ngân sách trên địa bàn;250;240\n", "D", "points", 240),
    ],
)  # fmt: skip
def test_an_unknown_heading_is_one_question(tmp_path, file, table, text, answer, column, value):
    directory = copied("F00", tmp_path)
    (directory / file).write_text(text, "utf-8")
    assert len(read_files(directory).faults) == 1
    key = read_files(directory).faults[0].question
    files = read_files(directory, Answers(chosen=((key, answer),)))
    assert getattr(files, table).rows[0][column] == value


def test_numbers_and_maxima_may_stand_in_the_words():
    found, _ = tree([
        ("Nội dung", "Thang điểm"),
        ("I. Kinh tế (60 điểm)", ""),
        ("1. Thu", "40 điểm\n(tối đa)"),
        ("Trừ điểm nếu chậm", ""),
        ("2) Điểm trường lẻ", "Tối đa 20"),
        ("II - Văn hóa", ""),
        ("1. Lễ hội", "40"),
        ("a) Tổ chức", "40"),
        ("a1. Đúng hạn", "40"),
        ("Điểm trừ", "10"),
        ("1. Nộp muộn", "10"),
    ])  # fmt: skip
    assert found == [
        "I< 60,00", "I.1<I 40,00 graded", "I.2<I 20,00 graded", "II< 40,00", "II.1<II 40,00",
        "II.1.a<II.1 40,00", "II.1.a.1<II.1.a 40,00 graded", "TRU< 10,00", "TRU.1<TRU 10,00 penalty",
    ]  # fmt: skip


def test_an_unknown_column_of_numbers_and_rows_without_one_are_each_asked_about_once():
    rows = [
        ("Số hiệu", "Nội dung", "Điểm chuẩn"),
        ("I", "Thu", "9"),
        ("-", "Thuế", "5"),
        ("", "Phí", "4"),
    ]
    assert tree(rows, answers=("A", "co"))[0] == [
        "I< 9,00",
        "I.1<I 5,00 graded",
        "I.2<I 4,00 graded",
    ]
    assert tree(rows, answers=("A", "khong"))[0] == ["I< 9,00 graded"]


def test_a_criterion_without_a_maximum_is_named_at_once():
    _, table = tree([("STT", "Nội dung", "Điểm chuẩn"), ("I", "Thu", "9"), ("II", "Điểm trừ", "")])
    assert [*filter(is_warning, table.remarks)] == [
        "mục II «Điểm trừ» không ghi điểm tối đa, nếu có giới hạn thì hãy xem lại"
    ]


def test_the_heading_above_a_further_table_says_what_its_rows_are():
    header = ("STT", "Nội dung", "Điểm chuẩn")
    blocks = (
        "A. Nhiệm vụ",
        [header, ("1", "Thu", "90")],
        "B. Điểm thưởng",
        [header, ("1", "Sáng kiến", "10")],
    )
    assert tree(*blocks, answers=("0",))[0] == [
        "A< 90,00", "A.1<A 90,00 graded", "B< 10,00", "B.1<B 10,00 bonus",
    ]  # fmt: skip


@pytest.mark.parametrize(
    ("header", "answer", "last"),
    [
        (("#", "Nội dung vi phạm", "Mức phạt"), None, "TRU.2<TRU 5,00 penalty"),
        (("STT", "Nội dung", "Điểm trừ tối đa"), None, "TRU.2<TRU 5,00 penalty"),
        (("", "Các lỗi", "Điểm trừ"), "co", "TRU.2<TRU 5,00 penalty"),
        (("", "Nộp thiếu", "bị trừ điểm"), "khong", "2< 5,00 graded"),
    ],
)
def test_a_further_header_begins_the_deductions_and_a_doubtful_one_is_asked(header, answer, last):
    first = ("STT", "Nội dung", "Điểm chuẩn"), ("1", "Thu", "100")
    assert tree([*first, header, ("2", "Nộp chậm", "5")], answers=[answer])[0][-1] == last


@pytest.mark.parametrize("heading", ["#", "STT"])
def test_numbers_may_stand_under_a_sign_and_a_level_is_no_number(heading):
    rows = [("I", "Kinh tế", "", "60"), ("1", "Thu", "3", "35"), ("2", "Chi", "1", "25")]
    read, table = tree([(heading, "Nội dung", "Mức", "Điểm chuẩn"), *rows])
    assert read == ["I< 60,00", "I.1<I 35,00 graded", "I.2<I 25,00 graded"]
    assert "bỏ qua cột «Mức»" in table.remarks


@pytest.mark.parametrize("part", ["ĐIỂM CỘNG, ĐIỂM TRỪ (nếu có)", "Điểm trừ và điểm thưởng"])
def test_a_row_below_both_bonus_and_deduction_is_asked_about_unless_it_has_a_sign(part):
    rows = [("I", part, ""), ("1", "Mô hình", "+2"), ("2", "Vắng", "-1"), ("3", "Nộp chậm", "3")]
    read, _ = tree([("STT", "Nội dung", "Điểm chuẩn"), *rows], answers=["tru"])
    assert [one.split()[-1] for one in read[1:]] == ["bonus", "penalty", "penalty"]
