"""Lists of units are read as offices lay them out."""

from io import BytesIO

import openpyxl
import pytest

from ledger.importing.enrolment.unit_list import read_unit_list, unit_list_template
from ledger.tables import Answers
from ledger.tables.answers import Preview, parse_answers
from ledger.tables.faults import questions_of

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
            said[questions_of(read_unit_list("tệp", raw, parse_answers(said)).faults)[0].key] = (
                answer
            )
        table = read_unit_list("tệp", raw, parse_answers(said))
        [row] = table.rows
        return [row[name] for name in ("lead", "email", "party", "person")], table.faults

    told = ["HEAD", "mau@sen.example", "Chi bộ Sen", "Lê Thị Mẫu"]
    assert answering("co", "co", "co", "D") == (told, [])
    assert answering("khong", "khong", "khong") == ([None] * 4, [])


def listed(text: str, *answers: str, ruled=None):
    """Return the units, one text each, once the questions are answered in turn; and the grid."""
    read_unit_list("tệp", text.encode(), parse_answers({}, preview := Preview()))
    said = {f"{preview.sheets['tệp', ''].grid.key}{n}": role for n, role in (ruled or {}).items()}
    for answer in (*answers, None):
        table = read_unit_list("tệp", text.encode(), parse_answers(said, preview))
        if answer:
            said[table.questions[0].key] = answer
    assert table.faults == []
    units = [" ".join(filter(None, (r["unit"], r["lead"], r["person"]))) for r in table.rows]
    return "|".join(units), preview.sheets["tệp", ""].grid


@pytest.mark.parametrize(
    ("cell", "answers", "units"),
    [
        ("03 đơn vị: Xã An, Xã Bình, Trạm Y tế", "", "Xã An|Xã Bình|Trạm Y tế"),
        ("03 đơn vị: Xã An, Xã Bình", "0", "Xã An|Xã Bình"),
        ("Gồm 3 xã: An, Bình và Hòa.", "", "Xã An|Xã Bình|Xã Hòa"),
        ("Xã An (Cụm trưởng), Xã Bình và Phường Hòa", "", "Xã An HEAD|Xã Bình|Phường Hòa"),
        ("1. Kho bạc\n2. Bưu điện - Khối phó", "", "Kho bạc|Bưu điện DEPUTY"),
        ("Cụm trưởng: Kho bạc; Bưu điện", "", "Kho bạc HEAD|Bưu điện"),
        ("Sở Văn hóa, Thể thao và Du lịch, Sở Y tế", "", "Sở Văn hóa, Thể thao và Du lịch|Sở Y tế"),
        ("Phòng Lao động - Thương binh và Xã hội", "", "Phòng Lao động - Thương binh và Xã hội"),
        ("Trường Sen\n(Khối trưởng)", "", "Trường Sen HEAD"),
        ("Trường Tiểu học\nHoa Sen", "1", "Trường Tiểu học Hoa Sen"),
        ("Xã An, huyện Bình", "1", "Xã An, huyện Bình"),
        ("An, Bình", "1", "An|Bình"),
        ("Văn phòng HĐND và UBND", "", "Văn phòng HĐND và UBND"),
        ("Trường Sen (cơ sở 2)", "ten", "Trường Sen (cơ sở 2)"),
        ("Trường Sen - mới thành lập", "ghi-chu", "Trường Sen"),
        ("Trường Sen (KT)", "truong", "Trường Sen HEAD"),
        ("Trường Sen*", "pho", "Trường Sen DEPUTY"),
    ],
)
def test_a_cell_is_parted_where_that_is_certain_and_else_asked_about(cell, answers, units):
    assert listed(f'Cụm;Đơn vị\n1;"{cell}"\n', *answers.split())[0] == units


@pytest.mark.parametrize(
    ("text", "answers"),
    [
        ("Cụm;Cụm trưởng;Cụm phó;Thành viên\n1;Ấp An;Ấp Bình;Ấp Hòa", ""),
        ('Cụm;Cụm trưởng;Cụm phó;Thành viên\n1;Ấp An;Ấp Bình;"Ấp An\nẤp Bình\nẤp Hòa"', ""),
        ("Cụm;Trưởng năm nay;Cụm phó;Thành viên\n1;Ấp An;Ấp Bình;Ấp Hòa", "head"),
        ("Cụm;Đơn vị;Cụm trưởng;Cụm phó\n1;Ấp An;x;\n;Ấp Bình;;X\n;Ấp Hòa;-;", ""),
        ("STT;Đơn vị\nI;Cụm 1 (Cụm trưởng: Ấp An, Cụm phó: Ấp Bình)\n1;Ấp Hòa", ""),
        (
            "Cụm;Đơn vị;Ghi chú\n1;Ấp An;Chủ trì\n;Ấp Bình;Phó\n;Ấp Cũ;Đã giải thể\n;Ấp Hòa;",
            "truong bo-qua",
        ),
        ("STT;Đơn vị;Vai trò\nI;Ven sông;\n1;Ấp An;Trưởng\n2;Ấp Bình;Phó\n;Ấp Hòa;", "group line"),
    ],
)
def test_no_leader_title_or_remark_is_dropped(text, answers):
    assert listed(text, *answers.split())[0] == "Ấp An HEAD|Ấp Bình DEPUTY|Ấp Hòa"


def test_signatures_below_the_numbers_and_clusters_are_no_unit():
    text = "STT;Cụm;Đơn vị\nA;B;1\n1;Cụm 1;Ấp An\nNGƯỜI LẬP BIỂU;CHỦ TỊCH;\nNgười Mẫu;Người Thử;"
    assert listed(text)[0] == "Ấp An"


def test_a_person_beside_several_units_is_asked_about():
    text = "Cụm;Đơn vị;Người liên hệ\n1;Ấp An, Ấp Bình;Người Mẫu"
    assert listed(text, "1")[0] == "Ấp An|Ấp Bình Người Mẫu"


def test_rulings_are_obeyed_and_the_grid_shows_what_is_recorded():
    text = "STT;Đơn vị\n1;Ven sông\n;Khối Dân vận\n2;Ấp An (Cụm phó), Ấp Bình\n3;Cả cụm\n"
    units, grid = listed(text, ruled={2: "group", 3: "line", 5: "total"})
    assert units == "Khối Dân vận|Ấp An DEPUTY|Ấp Bình"
    assert [grid.role(n)[0] for n in range(1, 6)] == ["heading", "group", "line", "line", "total"]
    assert (grid.role(4)[1], grid.values[4, 1]) == ("Ven sông", "Ấp An (cụm, khối phó); Ấp Bình")


def test_a_title_that_is_ruled_a_group_names_the_cluster_down_to_the_next_title():
    text = "1. Ven sông (1 đơn vị);;\nHạng;Đơn vị;Ghi chú\n1;Ấp An;\nVen núi;;\n1;Ấp Bình;\n"
    grid = listed(text, ruled={1: "group", 4: "group"})[1]
    assert [grid.role(n)[1] for n in (3, 5)] == ["Ven sông", "Ven núi"]
    table = read_unit_list(
        "tệp", text.encode(), parse_answers({f"{grid.key}1": "group"}, Preview())
    )
    assert [(fault.line, "chọn «Nhóm»" in str(fault)) for fault in table.faults] == [(5, True)]


NUMBERED = "STT;Tên đơn vị;Khối thi đua\n1;Trường Sen;Khối Một\n"


@pytest.mark.parametrize(
    "signatures",
    [";;TRƯỞNG PHÒNG\n;;(Đã ký)\n;;Lê Thị Mẫu\n", ";NGƯỜI LẬP;KT. CHỦ TỊCH\n;Lê Mẫu;Trần Thử\n"],
)
def test_signatures_under_the_clusters_are_no_units(signatures):
    assert read((NUMBERED + signatures).encode()) == ([("Trường Sen", "Khối Một", None)], [])
