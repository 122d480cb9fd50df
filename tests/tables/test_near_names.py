"""A table that names a unit with other marks is not read as that unit's."""

from ledger.tables import open_sheets
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.score_forms import find_self_scores

UNITS = {"A": "UBND phường Mẫu Thành", "B": "UBND phường Mẫu Bình", "C": "UBND phường Thanh An"}


def test_rows_of_a_name_with_other_marks_are_refused_with_a_suggestion():
    sheets = open_sheets("diem.csv", "unit;code;points\nUBND phường Mẫu Thạnh;I.1;200\n".encode())
    table = find_self_scores(sheets, ReferenceData(UNITS, lambda _: []))
    assert [fault.message.partition(", hoặc chọn --choose")[0] for fault in table.faults] == [
        "«UBND phường Mẫu Thạnh» không đúng tên nào trong danh sách; chấp nhận: "
        "«UBND phường Mẫu Thành» (mã A), nếu đúng là đơn vị này"
    ]
