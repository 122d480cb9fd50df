"""However a list is worded, nothing wrong is taken or preset, and the right rows can be chosen."""

import pytest

from ledger.importing.enrolment.unit_list import read_unit_list
from ledger.tables import Answers, open_sheets
from ledger.tables.answers import Preview
from ledger.tables.prose_lists.prose_confirming import confirm_prose_rows
from ledger.text.names import unit_named
from tests.tables.papers_in_prose import paper

A, B, C = (f"UBND phường {name}" for name in ("An Mẫu", "Bình Mẫu", "Cát Mẫu"))
UNITS = {name: name for name in (A, B, C)}
FLAG, MERIT, TITLE = "Cờ thi đua", "Giấy khen", "Tập thể lao động xuất sắc"
AWARDS = {"FLAG": FLAG, "MERIT": MERIT, "TITLE": TITLE}
BEST, GOOD = "Hoàn thành xuất sắc nhiệm vụ", "Hoàn thành tốt nhiệm vụ"
DONE, FAILED = "Hoàn thành nhiệm vụ", "Không hoàn thành nhiệm vụ"
AWARD = "3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng năm 2024"
RATING = "2-QĐ/QU", "QUYẾT ĐỊNH", "xếp loại tổ chức đảng năm 2024"
CLUSTER = "1/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc thành lập cụm thi đua năm 2024"

KNOWN = [
    (AWARD, f"Tặng Cờ thi đua cho {A} và Giấy khen cho {B}, {C}.", [(A, FLAG), (B, MERIT), (C, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho {B}, {C} và 12 cá nhân có thành tích xuất sắc.", [(B, MERIT), (C, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho 02 đơn vị và 12 cá nhân:|1. {B};|2. {C}.", [(B, MERIT), (C, MERIT)]),
    (AWARD, f"Tặng Cờ thi đua cho {A}; tặng Giấy khen cho {B} và {C}.", [(A, FLAG), (B, MERIT), (C, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho các phường trong cụm, trừ {A}.", [(B, MERIT)]),
    (AWARD, f"Tặng Cờ thi đua và Giấy khen lần lượt cho {A} và {B}.", [(A, FLAG), (B, MERIT)]),
    (AWARD, f"Tặng danh hiệu {TITLE} và Giấy khen cho {A}.", [(A, TITLE), (A, MERIT)]),
    (AWARD, f"Theo đề nghị của {A}, tặng Giấy khen cho {B}.", [(B, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho ông Chủ tịch {A} và tập thể {B}.", [(B, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho Chủ tịch {A}.", []),
    (AWARD, f"Không tặng Cờ thi đua cho {A}; tặng Giấy khen cho {B}.", [(B, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho {B} thay cho {C}.", [(B, MERIT)]),
    (AWARD, f"{A} được tặng Cờ thi đua, {B} và {C} được tặng Giấy khen.", [(A, FLAG), (B, MERIT), (C, MERIT)]),
    (AWARD, f"Tặng Giấy khen cho Công đoàn {A} và {B}.", [(B, MERIT)]),
    (AWARD, f"Thu hồi Giấy khen đã tặng cho {A}.", []),
    (AWARD, f"Tặng Giấy khen cho {A}, {B}. Riêng {B} chờ kết luận thanh tra.", [(A, MERIT)]),
    (AWARD, "Tặng Giấy khen cho UBND các phường An Mẫu, Bình Mẫu, Cát Mẫu.", [(A, MERIT), (B, MERIT), (C, MERIT)]),
    (RATING, f"{A} {BEST.lower()}, {B}, {C} {GOOD.lower()}.", [(A, BEST), (B, GOOD), (C, GOOD)]),
    (RATING, f"{BEST}: {A}, {GOOD.lower()}: {B}, {C}.", [(A, BEST), (B, GOOD), (C, GOOD)]),
    (RATING, f"Xếp loại {GOOD.lower()} đối với {A}, {B}; riêng {C} {FAILED.lower()}.", [(A, GOOD), (B, GOOD), (C, FAILED)]),
    (RATING, f"Hạ mức xếp loại của {A} từ hoàn thành xuất sắc xuống {GOOD.lower()}.", [(A, GOOD)]),
    (RATING, f"Chưa xếp loại {GOOD.lower()} đối với {C}.", []),
    (RATING, f"Đảng bộ phường An Mẫu: {GOOD} (năm 2023: {DONE}).", [(A, GOOD)]),
]  # fmt: skip
ONE = "Cụm thi đua số 1"
NEW = [
    ("UBND các phường An Mẫu, Bình Mẫu, Cát Mẫu.", [A, B, C]),
    ("UBND phường An Mẫu, phường Bình Mẫu.", [A, B]),
    ("các phòng: Nội vụ, Văn hóa và Thông tin.", ["Phòng Nội vụ", "Phòng Văn hóa và Thông tin"]),
    ("Phòng Nội vụ, Tư pháp và Y tế.", ["Phòng Nội vụ", "Phòng Tư pháp", "Phòng Y tế"]),
    ("Phường 1, 2, 3 và 4.", ["Phường 1", "Phường 2", "Phường 3", "Phường 4"]),
    ("các trường Tiểu học An Mẫu, Bình Mẫu và THCS Cát Mẫu.", ["Trường Tiểu học An Mẫu", "Trường Tiểu học Bình Mẫu", "Trường THCS Cát Mẫu"]),
    ("Thôn Đông, xã An Mẫu và Thôn Đoài, xã Bình Mẫu.", ["Thôn Đông", "Thôn Đoài"]),
]  # fmt: skip


def read(raw, chosen=()):
    """Return the unit and value of each row that is taken, and the confirmation if there is one."""
    answers = Answers(chosen=(*dict(chosen).items(),), preview=Preview())
    sheets, _ = confirm_prose_rows(open_sheets("a.docx", raw), answers, UNITS, AWARDS)
    rows = [row.cells for row in sheets.sheets[0].rows if row.cells[0].isdigit()]
    taken = sorted((unit_named(cells[1], UNITS) or cells[1], cells[2]) for cells in rows)
    return taken, next(iter(answers.preview.confirmations.values()), None)


@pytest.mark.parametrize(("head", "text", "right"), KNOWN)
def test_a_list_is_read_rightly_or_nothing_is_ticked_and_each_unit_has_a_choice(head, text, right):
    raw = paper(*head, *f"Điều 1. {text}".split("|"))
    taken, asked = read(raw)
    if asked is None:
        assert taken == sorted(right)
        return
    names = [name for _, own in asked.paragraphs for name in own]
    assert (asked.ticked, taken) == (set(), [])
    codes, edits = ["0"], {}
    for unit, value in right:
        name = next((one for one in names if unit_named(one.name, UNITS) == unit), None)
        if name is None:
            assert unit.removeprefix("UBND phường ") not in text
            name = names[-1]
            edits[name.key] = unit
        codes += [tick.code for tick in name.ticks if tick.says == value]
    taken, _ = read(raw, {asked.key: ",".join(codes), **edits})
    assert taken == sorted(right)


@pytest.mark.parametrize(("text", "right"), NEW)
def test_new_names_that_may_be_cut_wrongly_are_not_ticked_and_can_be_edited(text, right):
    raw = paper(*CLUSTER, f"Điều 1. Thành lập {ONE} gồm {text}")
    table = read_unit_list("a.docx", raw, Answers(preview=(preview := Preview())))
    (asked,) = preview.confirmations.values()
    assert (table.rows, [one.key for one in table.questions]) == ((), [asked.key])
    name = next(name for _, names in asked.paragraphs for name in names)
    chosen = (asked.key, name.ticks[0].code), (name.key, "; ".join(right))
    table = read_unit_list("a.docx", raw, Answers(chosen=chosen))
    assert [(row["unit"], row["cluster"]) for row in table.rows] == [(n, ONE) for n in right]


def test_new_names_that_are_written_out_in_full_are_preset_with_their_titles():
    raw = paper(*CLUSTER, f"Điều 1. {ONE} gồm {A} (Cụm trưởng), {B} (Cụm phó) và {C}.")
    table = read_unit_list("a.docx", raw, Answers())
    rows = [(row["unit"], row["lead"]) for row in table.rows]
    assert (rows, table.faults) == ([(A, "HEAD"), (B, "DEPUTY"), (C, None)], [])
