"""A list that goes with a proposal: collectives by name, award and votes; persons are left out."""

from pathlib import Path

from ledger.tables import open_sheets
from tests.tables.proposal_lists import read_proposals

(LIST,) = (Path(__file__).parents[1] / "importing" / "season_files" / "kept").glob("F20-*/*.xlsx")
UNITS = {"A": "UBND phường Mẫu Hưng", "B": "UBND phường Mẫu Thịnh", "C": "UBND phường Mẫu Ngọc"}


def test_collectives_are_read_with_their_awards_and_votes():
    found = read_proposals(open_sheets(LIST.name, LIST.read_bytes()), UNITS)
    assert found.faults == []
    assert [proposal[:4] for proposal in found.proposals] == [
        ("A", "CITY_FLAG", 11, 11),
        ("B", "CITY_MERIT", 10, 11),
    ]
    assert found.skipped_persons == ["Trần Thị Mẫu"]


def test_an_unknown_collective_and_an_unclear_award_are_faults():
    text = "STT;Tên tập thể;Hình thức khen thưởng\n1;Trường Mẫu 9;Bằng khen\n2;B;Cờ thi đua\n"
    found = read_proposals(open_sheets("ds.csv", text.encode()), UNITS)
    assert found.proposals == []
    assert [str(fault).partition("; ")[0] for fault in found.faults] == [
        "ds.csv, dòng 2, cột Tên tập thể: «Trường Mẫu 9» không rõ là đơn vị nào trong sổ cái",
        "ds.csv, dòng 3, cột Hình thức khen thưởng: «Cờ thi đua» không rõ là hình thức khen thưởng "
        "nào",
    ]


def test_a_file_without_awards_is_no_such_list():
    assert read_proposals(open_sheets("units.csv", b"unit,name\nA,B\n"), UNITS) is None
