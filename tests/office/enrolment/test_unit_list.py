"""Lists of units are read as offices lay them out."""

from io import BytesIO

import openpyxl
import pytest

from ledger.office.enrolment.unit_list import read_unit_list, unit_list_template
from ledger.tables import Answers
from ledger.tables.faults import questions_of
from ledger.tables.questions import answered

UNITS = [
    ("Trường Sen", "Khối thi đua số 1", "HEAD"),
    ("Khối Dân vận", "Khối thi đua số 1", None),
    ("Phòng Kinh tế", "Khối thi đua số 2", "DEPUTY"),
]
LAYOUTS = {
    "a row for each cluster": """UBND PHƯỜNG MẪU;;
DANH SÁCH CÁC KHỐI THI ĐUA;;
STT;Tên đơn vị;Ghi chú
I;Khối thi đua số 1 (2 đơn vị);
1;Trường Sen;Khối trưởng
2;Khối Dân vận;Khối trưởng năm trước
II. Khối thi đua số 2;;
1;Phòng Kinh tế (Khối phó);
;Tổng cộng;
;NGƯỜI LẬP BIỂU;
;Người Mẫu;
""",
    "the cluster written once": """Khối;Đơn vị;Vai trò
1;Trường Sen;Trưởng khối
;Khối Dân vận;Thành viên
2;Phòng Kinh tế;phó
;Người lập biểu;
;Người Mẫu;
""",
}


def read(raw: bytes):
    table = read_unit_list("tệp", raw, Answers())
    return [(r["unit"], r["cluster"], r["lead"]) for r in table.rows], [*map(str, table.faults)]


@pytest.mark.parametrize("layout", LAYOUTS)
def test_clusters_and_leaders_are_found_wherever_a_list_has_them(layout):
    assert read(LAYOUTS[layout].encode()) == (UNITS, [])


def test_the_template_is_read_also_with_merged_clusters():
    leads = {"HEAD": "Trưởng", "DEPUTY": "Phó", None: ""}
    book = openpyxl.load_workbook(BytesIO(unit_list_template((*u[:2], leads[u[2]]) for u in UNITS)))
    book.active.merge_cells("B2:B3")
    book.save(saved := BytesIO())
    assert read(saved.getvalue()) == (UNITS, [])


def test_all_faults_are_named_with_their_places():
    text = "Tên đơn vị;Cụm;Vai trò;Email\nTổ Một;;;\nTổ Hai;Cụm 1;thư ký;hai@\n"
    faults = read(text.encode())[1]
    assert [fault.partition(":")[0] for fault in faults] == [
        "tệp, dòng 2, cột Tên đơn vị",
        "tệp, dòng 3, cột Vai trò",
        "tệp, dòng 3, cột Email",
    ]
    assert "«Tên đơn vị» và «Cụm, khối»" in read(b"a;b\n1;2\n")[1][0]


def test_a_list_has_at_most_a_thousand_rows():
    def listed(rows: int):
        return read(("Tên đơn vị;Cụm\n" + "".join(f"Tổ {n};1\n" for n in range(rows))).encode())

    assert listed(1000)[1] == []
    rows, [fault] = listed(1001)
    assert (rows, "tối đa 1.000" in fault) == ([], True)


def test_a_column_with_an_unknown_heading_is_asked_about_if_its_cells_tell_what_it_is():
    raw = """Đơn vị;Khối;Nhiệm vụ;Cán bộ;Liên lạc;Sinh hoạt tại;Điện thoại
Trường Sen;1;Khối trưởng;Lê Thị Mẫu;mau@sen.example;Chi bộ Sen;0912
""".encode()

    def answering(*answers: str):
        said: dict[str, str] = {}
        for answer in answers:
            said[questions_of(read_unit_list("tệp", raw, answered(said)).faults)[0].key] = answer
        table = read_unit_list("tệp", raw, answered(said))
        [row] = table.rows
        return [row[name] for name in ("lead", "email", "party", "person")], table.faults

    told = ["HEAD", "mau@sen.example", "Chi bộ Sen", "Lê Thị Mẫu"]
    assert answering("co", "co", "co", "D") == (told, [])
    assert answering("khong", "khong", "khong") == ([None] * 4, [])
