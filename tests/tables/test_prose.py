"""The lists in a paper's prose become the rows of a table."""

import io

import docx
import pytest

from ledger.importing.documents.recognising import summarise_file
from ledger.importing.enrolment.unit_list import read_unit_list
from ledger.tables import Answers, open_sheets
from ledger.tables.answers import Preview
from ledger.tables.prose_lists.prose_check import check_prose
from tests.tables.papers_in_prose import paper
from tests.tables.proposal_lists import read_proposals

A, B, C = "Trường Tiểu học An Mẫu", "Trường THCS Bình Mẫu", "Trường Mầm non Cát Mẫu"
OFFICE = "Phòng Nội vụ"
CLUSTER = "1/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc thành lập các khối thi đua năm 2024"
RATING = "2-TB/ĐU", "THÔNG BÁO", "kết quả xếp loại các chi bộ năm 2024"
AWARD = "3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng thành tích công tác năm 2024"
LETTER = "4/UBND-VP\nV/v chấn chỉnh chế độ báo cáo", f"Kính gửi: {A}."
KINDS = {
    CLUSTER: "unit-list",
    RATING: "party-rating.record-units",
    AWARD: "award.decide-all",
    LETTER: "reprimand.forward",
}
ONE, TWO = "Khối thi đua số 1", "Khối thi đua số 2"
BEST, GOOD = "Hoàn thành xuất sắc nhiệm vụ", "Hoàn thành tốt nhiệm vụ"


def read(kind, *paragraphs):
    """Return name and value of each row (and a lead, if any), and the check's doubts."""
    sheets = open_sheets("a.docx", paper(*kind, *paragraphs))
    glance, marks = summarise_file(sheets, ""), sheets.sheets[0].marks
    assert (glance.kind or glance.manual_act) == KINDS[kind]
    doubts, _ = check_prose(marks.prose, marks.listed, {name: name for name in (A, B, C, OFFICE)})
    last = 4 if kind == CLUSTER else 3
    rows = [r.cells[1:last] for r in sheets.sheets[0].rows if r.cells[0].isdigit()]
    return [tuple(filter(None, row)) for row in rows], doubts


READ = [
    (CLUSTER, [f"Điều 1. Thành lập {ONE} thuộc quận Mẫu, gồm 03 đơn vị:", f"1. {A};", f"2. {B};", f"3. {C}.", f"Điều 2. Phân công {B} làm Khối trưởng, {C} làm Khối phó. Khối trưởng giúp {A} chấm điểm."],
     [(A, ONE), (B, ONE, "Trưởng"), (C, ONE, "Phó")]),
    (CLUSTER, ["Điều 1. Thành lập 02 khối thi đua như sau:", f"1. {ONE} (02 đơn vị):", f"•{A} - Khối trưởng", f"•{B}", f"2. {TWO} gồm: {C} (Khối trưởng), Trạm Y tế phường Mẫu và Công an phường Mẫu."],
     [(A, ONE, "Trưởng"), (B, ONE), (C, TWO, "Trưởng"), ("Trạm Y tế phường Mẫu", TWO), ("Công an phường Mẫu", TWO)]),
    (CLUSTER, [f"I. {ONE}", f"- Khối trưởng: {A}.", f"- Khối phó: {B}.", f"- Thành viên: {C}."],
     [(A, ONE, "Trưởng"), (B, ONE, "Phó"), (C, ONE)]),
    (CLUSTER, ["Điều 1. Cụm thi đua số 1 gồm 03 phường: An Mẫu, Bình Mẫu và Cát Mẫu. Cụm trưởng: phường Cát Mẫu; Cụm phó: phường An Mẫu."],
     [("Phường An Mẫu", "Cụm thi đua số 1", "Phó"), ("Phường Bình Mẫu", "Cụm thi đua số 1"), ("Phường Cát Mẫu", "Cụm thi đua số 1", "Trưởng")]),
    (CLUSTER, [f"1. {ONE} gồm: Phòng Văn hóa, Khoa học và Thông tin; Phòng Tài chính - Kế hoạch; Thanh tra quận, do Phòng Tài chính - Kế hoạch làm Khối trưởng.", "2. Khối thi đua có trách nhiệm:", "- Tổ chức ký giao ước."],
     [("Phòng Văn hóa, Khoa học và Thông tin", ONE), ("Phòng Tài chính - Kế hoạch", ONE, "Trưởng"), ("Thanh tra quận", ONE)]),
    (CLUSTER, [f"A. {ONE}", "•Chi cục Chăn nuôi, Thú y và Thủy sản, Khối phó.", "•Trung tâm Dịch vụ việc làm, thành viên.", "•Văn phòng HĐND và UBND (Phó trưởng khối)", "•Trường THCS và THPT Mẫu: Khối trưởng"],
     [("Chi cục Chăn nuôi, Thú y và Thủy sản", ONE, "Phó"), ("Trung tâm Dịch vụ việc làm", ONE), ("Văn phòng HĐND và UBND", ONE, "Phó"), ("Trường THCS và THPT Mẫu", ONE, "Trưởng")]),
    (LETTER, [f"- {A}: trực đủ, biểu dương.", f"- {B}: vắng trực, phê bình.", f"Đối với {C}, do chậm lần đầu nên nhắc nhở, chưa phê bình."],
     [(B, "Phê bình"), (C, "Nhắc nhở")]),
    (CLUSTER, [f"{ONE} gồm: phường An Mẫu, phường Bình Mẫu, xã Cát Mẫu, thị trấn Mẫu Lạ.", f"{TWO} gồm: Phòng Nội vụ, xã Mẫu Hạ và xã Mẫu Thượng."],
     [(name, ONE) for name in ("Phường An Mẫu", "Phường Bình Mẫu", "Xã Cát Mẫu", "Thị trấn Mẫu Lạ")] + [(name, TWO) for name in ("Phòng Nội vụ", "Xã Mẫu Hạ", "Xã Mẫu Thượng")]),
    (AWARD, ["Điều 1. Tặng Giấy khen cho các tập thể sau:", f"1. {A}", "(Tiền thưởng theo quy định)", f"2. {B}"],
     [(A, "Giấy khen"), (B, "Giấy khen")]),
    (AWARD, [f"Điều 1. Tặng Giấy khen cho {A} đạt 95 điểm; {B} đạt 93 điểm."],
     [(A, "Giấy khen"), (B, "Giấy khen")]),
    (RATING, [f"1. {BEST} (01 chi bộ):", f"- Chi bộ {A}.", f"2. {GOOD} (02 chi bộ): Chi bộ {B}; Chi bộ {C}.", "3. Không hoàn thành nhiệm vụ: không có."],
     [(f"Chi bộ {A}", BEST), (f"Chi bộ {B}", GOOD), (f"Chi bộ {C}", GOOD)]),
    (RATING, [f"1. Chi bộ {A}: {BEST}.", f"2. Chi bộ {B} và Chi bộ {C} được xếp loại “{GOOD}”."],
     [(f"Chi bộ {A}", BEST), (f"Chi bộ {B}", GOOD), (f"Chi bộ {C}", GOOD)]),
    (RATING, [f"Điều 1. Xếp loại {GOOD.lower()} đối với các chi bộ thôn 1, 2 và Mẫu Hạ."],
     [("Chi bộ thôn 1", GOOD), ("Chi bộ thôn 2", GOOD), ("Chi bộ thôn Mẫu Hạ", GOOD)]),
    (AWARD, [f"Điều 1. Tặng Cờ thi đua cho {A} đã dẫn đầu khối.", "Điều 2. Tặng Giấy khen cho 02 tập thể và 01 cá nhân:", "a) Tập thể:", f"1. {B};", f"2. {C}.", "b) Cá nhân:", f"1. Bà Lê Thị Mẫu, Hiệu trưởng {A}.", f"Điều 3. {A} chịu trách nhiệm thi hành."],
     [(A, "Cờ thi đua"), (B, "Giấy khen"), (C, "Giấy khen"), ("Bà Lê Thị Mẫu", "Giấy khen")]),
    (AWARD, [f"Xét đề nghị tặng Bằng khen cho {C},", f"Điều 1. Tặng danh hiệu “Tập thể lao động tiên tiến” năm 2024 cho {A}, {B}."],
     [(A, "Tập thể lao động tiên tiến"), (B, "Tập thể lao động tiên tiến")]),
    (AWARD, ["Điều 1. Tặng Giấy khen cho 02 tập thể (có danh sách kèm theo).", "Điều 2. Quyết định có hiệu lực từ ngày ký.", "DANH SÁCH", "(Kèm theo Quyết định số 3/QĐ-UBND)", f"1. {A}", f"2. {B}"],
     [(A, "Giấy khen"), (B, "Giấy khen")]),
    (LETTER, [f"{C} báo cáo đúng hạn. UBND quận đã nhiều lần nhắc nhở {B}.", f"1. Nghiêm khắc phê bình {A} báo cáo sai; yêu cầu {C} giúp đỡ.", f"2. Nhắc nhở {B} chưa gửi báo cáo.", f"3. {C} theo dõi. Nếu còn chậm sẽ phê bình {B}."],
     [(A, "Phê bình"), (B, "Nhắc nhở")]),
    (LETTER, [f"Chủ tịch UBND quận phê bình {A}; nhắc nhở {B}, {C}."],
     [(A, "Phê bình"), (B, "Nhắc nhở"), (C, "Nhắc nhở")]),
    (LETTER, ["1. Phê bình 02 đơn vị sau:", f"- {A} (chậm 5 ngày);", f"- {B}: không gửi.", f"2. Biểu dương {C}."],
     [(A, "Phê bình"), (B, "Phê bình")]),
]  # fmt: skip


@pytest.mark.parametrize(("kind", "paragraphs", "rows"), READ)
def test_each_name_gets_what_its_clause_or_heading_says(kind, paragraphs, rows):
    assert read(kind, *paragraphs)[0] == rows


DOUBTED = [
    (LETTER, [f"Chủ tịch UBND quận phê bình {A} và nhắc nhở {B}, {C}."], [A], B),
    (LETTER, [f"Chủ tịch UBND quận phê bình nhà trường; nhắc nhở {B}."], [B], A),
    (AWARD, ["Điều 1. Tặng Giấy khen cho các tập thể sau:", f"1. {A}", "Đã có thành tích xuất sắc.", f"2. {B}"], [A], B),
    (CLUSTER, [f"Điều 1. {ONE} gồm:", "1. Thôn Đông", "Mới sáp nhập.", "2. Thôn Đoài"], ["Thôn Đông"], "Thôn Đoài"),
    (CLUSTER, [f"Điều 1. {ONE} gồm {A} và {B}.", f"Điều 2. {A} làm Khối trưởng thay {B}."], [A, B], "Điều 2"),
    (AWARD, ["Điều 1. Tặng Giấy khen cho các tập thể:", f"1. {B}, phường Mẫu."], [B, "Phường Mẫu"], "không rõ câu"),
    (CLUSTER, [f"Điều 1. {ONE} gồm 03 đơn vị: {A}, {B}."], [A, B], "«03 đơn vị»"),
    (RATING, [f"1. {GOOD} (2 chi bộ): Chi bộ {A}."], [f"Chi bộ {A}"], "đọc được 1"),
    (RATING, [f"1. Chi bộ {A}: {GOOD}.", f"2. Chi bộ {B} tự xếp loại {BEST.lower()}."], [f"Chi bộ {A}"], B),
    (LETTER, [f"Phê bình {A} do nộp chậm. {B} đã nộp đúng hạn."], [A], B),
    (LETTER, ["Phê bình các đơn vị sau:", f"- {A}", "- Phòng Nội vụ theo dõi, tổng hợp."], [A], OFFICE),
    (RATING, [f"1. Chi bộ {A}: {GOOD}.", f"2. Chi bộ {B}: Chưa hoàn thành nhiệm vụ."], [f"Chi bộ {A}"], B),
    (RATING, [f"1. {GOOD}:", f"- Chi bộ {A}", f"- Chi bộ {B}: chưa xếp loại"], [f"Chi bộ {A}"], B),
    (AWARD, [f"Điều 1. Tặng Giấy khen cho {A}.", f"Điều 2. Tặng Giấy khen cho ông Lê Văn Mẫu và {B}."], [A, "ông Lê Văn Mẫu"], B),
    (AWARD, [f"Điều 1. Tặng Giấy khen cho {A}.", f"Điều 2. Không tặng Giấy khen cho {B}."], [A], B),
    (LETTER, [f"Phê bình {A} do chậm báo cáo và {B} do vắng họp."], [A], B),
    (LETTER, [f"Phê bình {A} do chậm báo cáo và Trường Tiểu học Viết Nhầm do vắng họp."], [A], "không rõ câu"),
]  # fmt: skip


@pytest.mark.parametrize(("kind", "paragraphs", "names", "says"), DOUBTED)
def test_a_wrong_count_or_a_clause_that_is_not_read_is_a_doubt(kind, paragraphs, names, says):
    rows, doubts = read(kind, *paragraphs)
    assert [row[0] for row in rows] == names
    assert says in doubts[-1]


def test_only_the_rows_of_a_campaigns_article_are_taken_for_a_campaigns():
    articles = f"Điều 1. Tặng Giấy khen cho {A} về thành tích công tác năm 2024.", f"Điều 2. Tặng Giấy khen cho {B} đã có thành tích trong tuyển quân năm 2024."  # fmt: skip
    listed = read_proposals(open_sheets("a.docx", paper(*AWARD, *articles)), {"A": A, "B": B})
    assert {one.unit: bool(o.cause) for one, o in listed.occasions.items()} == {
        "A": False,
        "B": True,
    }


def test_a_letterhead_is_never_asked_about_as_a_table():
    raw = paper("5/KH-UBND", "KẾ HOẠCH", "Tổ chức hội thao", "Các đơn vị cử người tham dự.")
    table = read_unit_list("a.docx", raw, Answers(preview=Preview()))
    assert (table.questions, table.faults[-1].says) == ((), "không thấy bảng đơn vị")


def test_a_letterhead_set_with_tabs_is_read_and_a_struck_name_is_asked_about():
    document = docx.Document()
    for text in (
        "ỦY BAN NHÂN DÂN\tCỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM", "QUẬN MẪU\tĐộc lập - Tự do - Hạnh phúc",
        "Số: 1/QĐ-UBND\tAn Mẫu, ngày 05 tháng 01 năm 2024", *CLUSTER[1:], f"{ONE} gồm:", f"1. {A}",
    ):  # fmt: skip
        document.add_paragraph(text)
    document.add_paragraph().add_run(f"2. {B}").font.strike = True
    document.save(saved := io.BytesIO())
    head = summarise_file(open_sheets("a.docx", saved.getvalue()), "").head
    assert head.paper == "Quyết định số 1/QĐ-UBND ngày 05/01/2024"
    assert head.issuer == "ỦY BAN NHÂN DÂN QUẬN MẪU"
    (asked,) = read_unit_list("a.docx", saved.getvalue(), Answers()).questions
    assert "gạch ngang" in str(asked)


@pytest.mark.parametrize(
    ("kind", "listing"),
    [
        (CLUSTER, f"Điều 1. Thành lập {ONE} gồm 02 đơn vị: {A} và {B}."),
        (RATING, f"1. {GOOD}: Chi bộ {A}, Chi bộ {B}."),
        (AWARD, f"Điều 1. Tặng Giấy khen cho 02 tập thể: {A} và {B}."),
        (LETTER, f"1. Phê bình {A} và {B} do nộp báo cáo muộn."),
    ],
)
@pytest.mark.parametrize("task", ["thẩm định điểm", "tự chấm điểm", "báo cáo thành tích năm trước"])
def test_the_kind_of_a_paper_in_prose_is_that_of_its_list(kind, listing, task):
    sheets = open_sheets("a.docx", paper(*kind, listing, f"Các đơn vị có trách nhiệm {task}."))
    assert summarise_file(sheets, "").kind == KINDS[kind]


def test_year_end_minutes_of_a_cluster_are_known_without_a_word_on_scores():
    minutes = paper("4/BB-CTĐ", "BIÊN BẢN", "Họp tổng kết năm 2024", by="CỤM THI ĐUA SỐ 1")
    assert summarise_file(open_sheets("a.docx", minutes), "").kind == "cluster.adjust"
