"""The tree of criteria follows from any usual numbering, below any usual header."""

import pytest

from ledger.importing.season_files.printed_criteria import COLUMNS, criteria_rows, read_criteria
from ledger.tables import open_sheets
from ledger.tables.answers import Answers, Preview
from ledger.tables.headings import number_and_words
from ledger.tables.overruling import apply_rulings
from ledger.tables.table import read_sheets

HEADER = "STT;Nội dung;Điểm chuẩn\n"


def read(text, ruled=None):
    sheets = apply_rulings(open_sheets("tệp", text.encode()), Answers(preview=Preview()))
    sheets.sheets[0].grid.ruled_rows |= ruled or {}
    table = read_sheets(sheets, COLUMNS, Answers(), {})
    rows = read_criteria(table, criteria_rows(table))
    assert [fault for fault in table.faults if not fault.question] == []
    return rows, table


@pytest.mark.parametrize("form", ["{};Việc;1\n", ";{} Việc;1\n"], ids=["apart", "in the words"])
@pytest.mark.parametrize(
    ("numbers", "codes"),
    [
        ("A.|I.|1.|1.1|a)|2.|II.|B.|I.", "A A.I A.I.1 A.I.1.1 A.I.1.1.a A.I.2 A.II B B.I"),
        ("I.|A.|1.|B.|II.|A.", "I I.A I.A.1 I.B II II.A"),
        ("1.|a.|a1|a1.1|a7|a.7.1|c.|C1.", "1 1.a 1.a.1 1.a.1.1 1.a.7 1.a.7.1 1.c 1.c.1"),
        ("I/|1/|2-|3)|4.|II-", "I I.1 I.2 I.3 I.4 II"),
        ("1.|(1)|(2)|2.|(1)|3.", "1 1.1 1.2 2 2.1 3"),
        ("1.|1.1|(1)|1.2|2.|2a.|2b.", "1 1.1 1.1.1 1.2 2 2.2a 2.2b"),
        ("I.|II.|A.|B.", "I II A B"),
        ("Phần I|Mục 1|1.|2.|Mục 2|PHẦN II:|I.", "I I.1 I.1.1 I.1.2 I.2 II II.I"),
        ("Phần thứ nhất|I.|Phần thứ hai|I.", "1 1.I 2 2.I"),
        ("Tiêu chuẩn 1|Tiêu chí 1:|Tiêu chuẩn 2|Tiêu chí 2|Tiêu chí 3", "1 1.1 2 2.2 2.3"),
        ("Tiêu chuẩn 1|Tiêu chí 1.1|Tiêu chuẩn 2|Tiêu chí 2.1", "1 1.1 2 2.1"),
        ("d)|(i)|(ii)|đ)|h)|i)|k)", "d d.i d.ii dd h i k"),
        ("h)|i.|ii.|iv.|v.", "h h.i h.ii h.iv h.v"),
        ("A.|C.|IV.|V.|D.|Đ.|H.|I.|K.", "A C C.IV C.V D DD H I K"),
        ("\u2160.|1.|\u2161.|\u2163.", "I I.1 II IV"),
        ("1.|-|+|+|–|2.|+", "1 1.1 1.1.1 1.1.2 1.2 2 2.1"),
        ("1.|1.1|1.9|1.1|a)|1.11", "1 1.1 1.9 1.10 1.10.a 1.11"),
    ],
)
def test_each_style_of_numbering_gives_its_tree(form, numbers, codes):
    rows, _ = read(HEADER + "".join(map(form.format, numbers.split("|"))))
    assert [(r.code, r.parent, r.name) for r in rows.values()] == [
        (code, code.rpartition(".")[0], "Việc") for code in codes.split()
    ]


@pytest.mark.parametrize(
    "name", ["Tiêu chí 5 không", "Mục tiêu", "Phần mềm", "E-mail", "3-5 sáng kiến", "Tiêu chí 1"]
)
def test_words_that_only_look_numbered_stay_whole(name):
    assert number_and_words("", name) == ("", name)


@pytest.mark.parametrize(
    "header",
    [
        *(f"{HEADER}{row}\n" for row in ("(1);(2);(3)", "A;B;1", "-1;-2;-3", ";;(điểm)\n1;2;3")),
        "Số;Nội dung;Điểm\nTT;;chuẩn\n",
        "STT;Nội dung;Điểm;;\n;;Theo quy chế;;Đã chấm\n;;Chuẩn;Thưởng;\nA;B;1;2;3\n",
    ],
)
def test_rows_of_the_header_are_no_criteria_on_any_page(header):
    rows, table = read(f"{header}1;Thu;60\n{header}2;Chi;40\n")
    assert ({c: r.max for c, r in rows.items()}, table.faults) == ({"1": "60,00", "2": "40,00"}, [])
    assert len(table.parts[0].sheet.grid.header_rows) == header.count("\n")


@pytest.mark.parametrize(
    ("numbers", "parents"),
    [
        ("I|1.1|1.2|II|2.1", ".00.3"),
        (" group|I|II| group|III", ".00.3"),
        ("I| group|1|2| group|1|II", ".01104."),
        ("I|1|2| group|1", ".00.3"),
        ("1| group|1.1|1.2| group|1.3|2", ".01104."),
        ("1 group|2|3|4 group|5", ".00.3"),
        ("1 group|a|2", ".0."),
        (" group||| group|", ".00.3"),
        ("I|1 line| line|2", ".000"),
        ("I|1|2 total|II", ".0."),
    ],
)
def test_rulings_and_gaps_give_the_tree_that_the_paper_shows(numbers, parents):
    given = [one.partition(" ") for one in numbers.split("|")]
    text = "".join(f"{number};Việc {n};1\n" for n, (number, _, _) in enumerate(given))
    rows, _ = read(HEADER + text, {n: role for n, (_, _, role) in enumerate(given, 2) if role})
    assert "".join(rows[r.parent].name[-1] if r.parent else "." for r in rows.values()) == parents


def test_vietnamese_vowels_number_rows_beside_the_other_letters():
    rows, _ = read(HEADER + "".join(f"{letter});Việc;1\n" for letter in "AaăeêôơưvĂ"))
    assert " ".join(rows) == "A A.a A.aw A.e A.ee A.oo A.ow A.uw A.v AW"


@pytest.mark.parametrize(("answer", "more"), [("khong", []), ("co", ["III", "III.1"])])
def test_numbered_sections_below_the_last_points_are_asked_about(answer, more):
    text = f"{HEADER}I. Thu;;\n1;Thuế;9\nII. Điểm trừ;;\n1;Nộp muộn;\nIII. Nhận xét;;\n1;Ưu điểm;\n"
    _, asked = read(text)
    (fault,) = asked.faults
    table = read_sheets(asked.sheets, COLUMNS, Answers(chosen=((fault.question, answer),)), {})
    assert [*read_criteria(table, criteria_rows(table))] == ["I", "I.1", "II", "II.1", *more]
    assert (fault.line, table.faults) == (6, [])
