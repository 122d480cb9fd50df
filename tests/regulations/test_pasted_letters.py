"""A letter as it comes out of Word or a PDF is split without loss, each line under its article."""

import unicodedata
from collections import Counter

import pytest

from ledger.desk.regulation_drafts.citations import clause_id, split_letter
from ledger.desk.regulation_drafts.draft import LEFT_OUT, PASTED, Draft
from ledger.desk.regulation_drafts.generated_file import GeneratedFile
from ledger.rulebook.regulation import regulation
from tests.regulations.ward import PROVINCE

WRAPPED = """ỦY BAN NHÂN DÂN
Căn cứ Nghị định số 152/2025/NĐ-CP ngày 14 tháng 6 năm
2025 của Chính phủ;
Theo đề nghị của Trưởng phòng Văn hóa - Xã hội.
QUYẾT ĐỊNH:
Điều 1. Ban hành kèm theo Quyết định này Quy chế thi đua.
Điều 2. Các đơn vị thi hành Quyết định này./.
CHỦ TỊCH
Chương I
QUY ĐỊNH CHUNG
Điều 1: Thang điểm
1. Thang điểm là 100; điểm thưởng theo quy định tại
Điều 2. Đơn vị bị trừ điểm trong các trường hợp nêu ở
Chương II của Quy chế này và đã nêu rõ
Điều 5. Mỗi lần trừ
1.5 điểm, trừ trường hợp ở khoản
2. Tổng điểm không âm.
2
2. Hồ sơ gồm:
2.1. Báo cáo thành tích
a) Bản giấy;
- có chữ ký;
2.2 Biên bản họp.
Nơi nhận hồ sơ: Phòng Văn hóa - Xã hội.
\u200bĐiều 2 - Điểm thưởng
Không quá 5 điểm, áp dụng như
Điều 5
Quy chế này
Chương II. Khen thưởng
\u00d0iều 3 Hình thức
1. Giấy khen.
1. Cờ thi đua.
PHỤ LỤC
1. Thu ngân sách
"""


@pytest.mark.parametrize("form", ["NFC", "NFD"])
def test_a_wrapped_line_begins_no_clause_and_ends_none(form):
    letter = split_letter(unicodedata.normalize(form, WRAPPED))
    assert letter.legal_bases == [" ".join(WRAPPED.splitlines()[1:3])]
    assert {one.citation: " ".join(one.lines) for one in letter.clauses[2:]} == {
        "Điều 1": "Thang điểm",
        "Điều 1 khoản 1": " ".join(WRAPPED.splitlines()[11:18]).removeprefix("1. "),
        "Điều 1 khoản 2": "Hồ sơ gồm:",
        "Điều 1 khoản 2 điểm 2.1": "Báo cáo thành tích",
        "Điều 1 khoản 2 điểm 2.1 tiết a": "Bản giấy; - có chữ ký;",
        "Điều 1 khoản 2 điểm 2.2": "Biên bản họp. Nơi nhận hồ sơ: Phòng Văn hóa - Xã hội.",
        "Điều 2": "Điểm thưởng Không quá 5 điểm, áp dụng như Điều 5 Quy chế này",
        "Điều 3": "Hình thức",
        "Điều 3 khoản 1": "Giấy khen.",
        "Điều 3 khoản 1 (lần thứ 2)": "Cờ thi đua.",
    }
    assert letter.left_out[3:] == [
        "CHỦ TỊCH", "Chương I", "QUY ĐỊNH CHUNG", "Chương II. Khen thưởng", "PHỤ LỤC",
        "1. Thu ngân sách",
    ]  # fmt: skip


def test_a_guidance_in_parts_is_split_as_the_shipped_regulation_numbers_it():
    clauses = regulation().clauses
    text = "\n".join(clause.verbatim for clause in clauses)
    letter = split_letter(text)
    found = {clause_id(one.citation): one for one in letter.clauses}
    assert len(found) == len(letter.clauses)
    for mark in ("A.I.3", "A.II.2.1.a", "A.II.3.3.a", "B.II.2", "B.III.1.1", "C.4"):
        assert regulation().clause(mark).text.startswith(found[mark].lines[0][:40])
    kept = [*letter.legal_bases, *letter.left_out]
    kept += [line for one in letter.clauses for line in (one.label, *one.lines)]
    assert Counter(" ".join(kept).split()) == Counter(text.split())


def test_an_article_is_quoted_without_the_decisions_and_a_second_letter_replaces_the_first():
    draft = Draft.of(PROVINCE, {})
    draft.set("paper.0.paper.legal_bases")
    for text in ("Căn cứ Luật cũ;\nĐiều 1. Nhầm", WRAPPED):
        draft.set(PASTED, text)
        draft.split_pasted()
    draft.set("grades.clause", "Điều 1")
    written = GeneratedFile(draft)
    assert "Biên bản họp" in written.wording_of("Điều 1")
    assert "Ban hành kèm theo" not in written.wording_of("Điều 1")
    assert written.tables["paper"]["legal_bases"] == split_letter(WRAPPED).legal_bases
    assert "1. Thu ngân sách" in draft.values(LEFT_OUT)


@pytest.mark.parametrize("foot", ["Nơi nhận:\n- Lưu: VT.", "Nơi nhận:\tHIỆU TRƯỞNG", ""])
def test_rules_in_sections_after_a_decision_are_cited_by_their_sections(foot):
    rules = "QUY ĐỊNH\nI. ĐIỂM\n1. Thang 100.\nII. KHEN\n1. Từ 80 điểm."
    clauses = split_letter(f"Điều 1. Ban hành quy định.\n{foot}\n{rules}").clauses
    assert clauses[0] == ("Điều 1 của Quyết định", "Điều 1.", ["Ban hành quy định."])
    assert [c.citation for c in clauses[1:]] == [
        "Mục I",
        "Mục I khoản 1",
        "Mục II",
        "Mục II khoản 1",
    ]
