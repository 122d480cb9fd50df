"""No name in prose is dropped or added without a question."""

# ruff: noqa: S311 — seeded draws are no secrets

import random
from time import thread_time

import pytest

from ledger.importing.documents.recognising import summarise_file
from ledger.tables import Answers, open_sheets
from ledger.tables.prose_lists.prose_confirming import confirm_prose_rows
from tests.tables.papers_in_prose import paper

NAMES = (
    "Trường Tiểu học An Mẫu", "Trường THCS An Mẫu", "Trường Mầm non Cát Mẫu", "Thôn Đông",
    "Thôn Đồng Sen", "Tổ dân phố số 1", "Tổ dân phố số 12", "UBND phường Vạn Lộc",
    "UBND xã Yên Hòa", "Phòng Văn hóa - Xã hội", "Sở Khoa học và Công nghệ",
    "Sở Văn hóa, Thể thao và Du lịch", "Trạm Y tế phường Mẫu Lạ", "Công an xã La Thành",
)  # fmt: skip
UNITS = {f"U{n}": name for n, name in enumerate(NAMES)}
GOOD = "Hoàn thành tốt nhiệm vụ"
KINDS = {
    "awards": (("3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng năm 2024"), "Tặng {} cho", "Giấy khen", "Cờ thi đua"),
    "ratings": (("2-TB/ĐU", "THÔNG BÁO", "kết quả xếp loại các chi bộ"), "Xếp loại {} đối với", GOOD, "Hoàn thành nhiệm vụ"),
    "reprimands": (("4/UBND-VP\nV/v chấn chỉnh báo cáo",), "{}", "Phê bình", "Nhắc nhở"),
    "units": (("1/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc lập các khối thi đua"), "{} gồm", "Khối thi đua số 1", "Khối thi đua số 2"),
}  # fmt: skip
"""A document's head, the words that give a value, and two values."""
PLAIN = (
    "{gives} {a}, {b} và {c}.",
    "{gives} {a}; {b}; {c}.",
    "{gives} 03 đơn vị: {a}, {b}, {c}.",
    "{gives} các đơn vị sau:|1. {a};|2. {b};|3. {c}.",
    "{gives} 03 đơn vị sau:|- {a}|- {b}|- {c}",
)
VARIED = (
    "{gives} {a} do kết quả quý I và {b}, {c} do kết quả quý II.",
    "{gives} {a} (cùng với {b}) và {c}.",
    "{gives} {a}. Tương tự đối với {b} và {c}.",
    "{gives} {a} cũng như {b}, {c}.",
    "{gives} {a} / {b} / {c}.",
    "{gives} {a}, tiếp đến là {b}, sau cùng là {c}.",
    "{gives} 03 đơn vị ({a}, {b}, {c}).",
    "{gives} {a}, {b} và {c}, trừ {x}.",
    "{gives} {a} và {b} thay cho {x}; thêm {c}.",
    "{gives} {a}, {b}, {c}, {x} theo dõi việc này.",
    "{gives} {a}, {b}, {c}, {x} hướng dẫn thủ tục.",
    "{gives} {a}; {b}; {c}; {x} thì không.",
    "Sau khi xem xét, trong đó có ý kiến khác, {gives} {a}, {b} và {c}.",
    "Căn cứ kết quả trong năm, {gives} {a}, {b} và {c}.",
    "Các đơn vị: {a}, {b}, {c} được ghi nhận “{value}”.",
    "Đã xem xét {a}, {b} và {c}.|{gives} các đơn vị nêu trên.",
    "Đã xem xét {a} và {b}.|{gives} {c} và các đơn vị nêu trên.",
    "{gives} các đơn vị sau:|1. {a}, {x};|2. {b};|3. {c}.",
    "{gives} các đơn vị sau:|1. {a} thuộc {x};|2. {b};|3. {c}.",
    "{gives} các đơn vị sau:|1. {a};|a) {b};|+ {c}.",
    "{gives} các đơn vị sau:|- {a}|Ngoài ra còn có {b}.|- {c}",
    "{gives} các đơn vị sau:|- {a}|- {b}|- {c}|Các đơn vị khác:|- {x}",
    "{gives} {a}, {b} và {c}. {x} đạt 100% kế hoạch.",
    "{gives} {a}, {b}, {c} và {x}.|Hủy việc {gives} {x}.",
    "{gives} {a}, {b} và {c}.|Không {gives} {x}.",
)
"""In each, `a`, `b` and `c` get the value, and `x` does not."""


def read(raw, units=UNITS, **chosen):
    """Return the rows that would be recorded, and the open questions."""
    answers = Answers(chosen=(*chosen.items(),))
    sheets, questions = confirm_prose_rows(open_sheets("a.docx", raw), answers, units)
    return {r.cells[1:3] for r in sheets.sheets[0].rows if r.cells[0].isdigit()}, questions


def document(kind, wording, rng):
    """Return a document with one plain article and one in some wording, and its true rows."""
    head, gives, *values = KINDS[kind]
    a, b, c, x, first = rng.sample(NAMES, 5)
    value, other = rng.sample(values, 2)
    own = wording.format(gives=gives.format(value), value=value, a=a, b=b, c=c, x=x)
    articles = rng.sample([own, f"{gives.format(other)} {first}."], 2)
    numbered = rng.choice(["", "Điều {}. "])
    text = "|".join(numbered.format(n) + article for n, article in enumerate(articles, 1))
    return paper(*head, *text.split("|")), {(a, value), (b, value), (c, value), (first, other)}


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.slow
def test_each_known_name_ends_as_a_right_row_or_in_a_question(kind):
    rng = random.Random(kind)
    for wording in VARIED * 2:
        raw, true = document(kind, wording, rng)
        rows, questions = read(raw)
        if not questions:
            assert rows == true, wording
            continue
        (question,) = questions
        assert not rows, wording
        assert all(name in question.says for name, _ in true), (wording, question.says)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.slow
def test_a_plain_list_of_known_units_raises_no_question(kind):
    rng = random.Random(kind)
    for wording in PLAIN * 2:
        raw, true = document(kind, wording, rng)
        assert read(raw) == (true, []), wording


def test_an_answer_names_the_rows_to_record_and_a_wrong_one_is_asked_again():
    a, b = NAMES[:2]
    raw = paper(*KINDS["awards"][0], f"Tặng Giấy khen cho {a}. Tương tự đối với {b}.")
    key = read(raw)[1][0].question
    assert read(raw)[0] == set()
    assert read(raw, **{key: "1d"}) == ({(a, "Giấy khen")}, [])
    assert read(raw, **{key: "2b"}) == ({(b, "Cờ thi đua Thành phố")}, [])
    assert read(raw, **{key: "0"}) == (set(), [])
    for wrong in ("co", "1", "1d,4d", "1e"):
        assert read(raw, **{key: wrong})[1][0].question == key


def test_a_sentence_of_1200_names_is_read_whole_and_no_row_repeats_it():
    units = {str(n): f"Trường Tiểu học Mẫu {n}" for n in range(1200)}
    raw = paper(*KINDS["awards"][0], f"Điều 1. Tặng Giấy khen cho {', '.join(units.values())}.")
    assert read(raw, units) == ({(name, "Giấy khen") for name in units.values()}, [])
    rows = open_sheets("a.docx", raw).sheets[0].rows
    assert sum(len(cell) for row in rows for cell in row.cells) < 1000 * len(units)


def test_the_time_for_a_list_of_clusters_grows_with_its_length():
    def seconds(clusters):
        lines = (
            f"{n}. Khối thi đua số {n} gồm 02 đơn vị: Thôn An {n} (Khối trưởng), Thôn Bình {n}."
            for n in range(1, clusters + 1)
        )
        raw, began = paper(*KINDS["units"][0], *lines), thread_time()
        assert len(read(raw, {})[0]) == 2 * clusters
        return thread_time() - began

    seconds(2)  # compiles the patterns
    assert seconds(600) < 2.5 * 8 * seconds(75)


@pytest.mark.parametrize("title", ["THÔNG BÁO", "KẾ HOẠCH", "GIẤY MỜI"])
@pytest.mark.parametrize("about", ["rà soát, chấm điểm thi đua", "tự chấm điểm", "thẩm định"])
def test_a_letter_without_a_table_or_a_score_is_no_table_of_scores(title, about):
    raw = paper("5/TB", title, f"Về việc {about} năm 2024", "Các đơn vị gửi hồ sơ đúng hạn.", "2")
    assert summarise_file(open_sheets("a.docx", raw), "").kind == ""
