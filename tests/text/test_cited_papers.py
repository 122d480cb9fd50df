"""A note's papers and amounts are read as offices write them, and no amount is guessed."""

from collections import Counter
from decimal import Decimal
from unicodedata import normalize

import pytest

from bench.calls import counting
from ledger.kernel.values import numbers_cited
from ledger.text.cited_papers import read_note


def said(note):
    """Return «305=5» for each paper; «?» is no amount, and «!» marks one that is spared."""
    return " ".join(
        f"{m.number.partition('/')[0]}={'?' if m.amount is None else m.amount}{'!' * m.is_spared}"
        for m in read_note(note).mentions
    )


@pytest.mark.parametrize(
    "note",
    [
        "Bị phê bình tại văn bản 305/UBND-VP (trừ 5 điểm)",
        "Bị phê bình tại CV số 305/UBND-VP ngày 12/5/2024, trừ 05 điểm",
        "Bị phê bình tại CV số 305/UBND-VP, ngày 12/5/2024, bị trừ 5 điểm theo quy chế",
        "Công văn 305/UBND-VP ngày 12 tháng 5 năm 2024: -5đ",
        "305/UBND-VP: −5",
        "305/UBND-VP-5đ",
        "Phê bình (305/UBND-VP) - 5 điểm",
        "trừ 5 điểm theo văn bản 305/UBND-VP",
        "Trừ 5 điểm, do bị phê bình tại văn bản số 0305/UBND-VP",
        "Trừ 5 điểm tiêu chí I.2: bị phê bình 1 lần tại 305/UBND-VP",
        "Bị phê bình tại 305/UBND-VP. Trừ 5 điểm.",
        "Bị phê bình tại 305/UBND-VP, trừ 05 (năm) điểm, còn 45 điểm",
        "Từ 50 điểm xuống 45 điểm do bị phê bình tại 305/UBND-VP (trừ 5)",
        "305/UBND-VP về việc chậm thu hồi đất, bàn giao muộn (trừ 5 điểm)",
        "305/UBND-VP v/v chậm thực hiện Công văn 12/STC-NS (trừ 5 điểm)",
        "Bị phê bình tại 305/UBND-VP (trừ 5 điểm); nộp báo cáo muộn (trừ 2 điểm)",
        "Nộp muộn trừ 2 điểm, bị phê bình tại 305/UBND-VP trừ 5 điểm",
        "trừ 5 điểm theo 305/UBND-VP, trừ 2 điểm do nộp muộn",
        "bi phe binh tai cv 305/ubnd-vp, tru 5 diem",
        "BỊ PHÊ BÌNH TẠI VĂN BẢN 305 / UBND-VP (TRỪ 5 ĐIỂM)",
        "Bị phê bình tại văn bản số 305 (trừ 5 điểm)",
        normalize("NFD", "Bị phê bình tại Thông báo 305-TB/QU (trừ 5 điểm)"),
    ],
)
def test_one_paper_has_its_amount(note):
    assert said(note) == "305=5"


@pytest.mark.parametrize(
    "note",
    [
        "Bị phê bình tại văn bản 305/UBND-VP (trừ 5 điểm); "
        "Bị nhắc nhở tại CV số 412/UBND-VP ngày 12/5/2024, trừ 2,5 điểm",
        "305/UBND-VP (-5đ), 412/UBND-VP (−2,5)",
        "305/UBND-VP: -5\n412/UBND-VP: -2.5",
        "- CV 305/UBND-VP trừ 5 điểm - CV 412/UBND-VP trừ 2,5 điểm",
        "trừ 5 điểm theo 305/UBND-VP và trừ 2,5 điểm theo 412/UBND-VP",
        "-5 (305/UBND-VP) -2,5 (412/UBND-VP)",
        "305/UBND-VP, trừ 5 điểm, 412/UBND-VP, trừ 2,5 điểm",
        "Trừ 7,5 điểm: 305/UBND-VP (5 điểm); 412/UBND-VP (2,5 điểm)",
        "305/UBND-VP (5 điểm), 412/UBND-VP (2,5 điểm). Tổng cộng trừ 7,5 điểm",
        "Trừ 5 điểm theo 305/UBND-VP; 412/UBND-VP trừ 2,5đ",
    ],
)
def test_two_papers_have_each_its_own(note):
    assert said(note) == "305=5 412=2.5"


@pytest.mark.parametrize(
    "note",
    [
        "Bị nhắc nhở tại 305/UBND-VP và 412/UBND-VP, mỗi văn bản trừ 2 điểm",
        "Mỗi lần trừ 2 điểm: 305/UBND-VP; 412/UBND-VP",
        "305/UBND-VP; 412/UBND-VP (trừ 2 điểm/văn bản)",
        "02 văn bản nhắc nhở: CV 305, 412/UBND-VP (2đ/lần)",
    ],
)
def test_an_amount_for_each_paper_goes_to_all(note):
    assert said(note) == "305=2 412=2"


@pytest.mark.parametrize(
    ("note", "expected"),
    [
        ("Bị phê bình tại 305/UBND-VP và 412/UBND-VP (trừ 7 điểm)", "305=? 412=?"),
        ("Trừ 7 điểm theo 305/UBND-VP; 412/UBND-VP", "305=? 412=?"),
        ("Phê bình tại 305/UBND-VP; nhắc nhở tại 412/UBND-VP (trừ 2 điểm)", "305=? 412=2"),
        ("Nộp muộn trừ 2 điểm; bị phê bình tại 305/UBND-VP", "305=?"),
        ("Bị phê bình tại 305/UBND-VP, nộp muộn trừ 2 điểm", "305=?"),
        ("Bị nhắc nhở 2 lần tại 305/UBND-VP ngày 12-5-2024, giảm 10% hồ sơ", "305=?"),
        ("Báo cáo 12/BC nộp muộn, bị nhắc nhở tại 412/UBND-VP (trừ 2 điểm)", "12=? 412=2"),
        ("Chỉ tiêu số 3 chưa đạt, trừ 2 điểm/lần", ""),
    ],
)
def test_an_amount_that_may_be_anothers_is_given_to_none(note, expected):
    assert said(note) == expected


@pytest.mark.parametrize(
    ("note", "expected"),
    [
        ("Không trừ điểm theo 305/UBND-VP", "305=?!"),
        ("Văn bản 305/UBND-VP, đã được thu hồi", "305=?!"),
        ("Trả lại 5 điểm đã trừ theo 305/UBND-VP", "305=5!"),
        ("305/UBND-VP đã thu hồi, 412/UBND-VP (trừ 2 điểm)", "305=?! 412=2"),
    ],
)
def test_a_paper_that_is_said_to_cost_nothing_is_spared(note, expected):
    assert said(note) == expected


@pytest.mark.parametrize(
    "printed", ["04/UBND-VP", "88-QĐ/QU", "12/2024/QĐ-UBND", "7a/TB", "9/PGD&ĐT", "5/CV-BCĐ389"]
)
def test_a_number_is_spelt_as_the_ledger_spells_it(printed):
    assert [m.number for m in read_note(f"tại {printed}.").mentions] == numbers_cited(printed)


@pytest.mark.parametrize(
    ("note", "may_cost"),
    [
        ("Đơn vị tự chấm chưa trừ điểm phê bình tại văn bản 305/VP, trừ 5 điểm", True),
        ("Phê bình tại 305/VP vì để đất đã thu hồi bị lấn chiếm (trừ 5 điểm)", True),
        ("Không trừ 5 điểm theo văn bản 305/VP", False),
        ("Văn bản 305/VP đã thu hồi", False),
    ],
)
def test_words_that_spare_a_paper_yield_to_a_deduction_that_the_cut_bears_out(note, may_cost):
    (mention,) = read_note(note).mentions
    assert (mention.may_cost(Decimal(5)), mention.may_cost(Decimal(4))) == (may_cost, False)


def test_a_symbol_may_have_spaces_around_its_hyphen():
    (mention,) = read_note("CV 390/UBND - VP (trừ 2 điểm)").mentions
    assert (mention.number, mention.amount) == ("390/UBND-VP", 2)


@pytest.mark.parametrize(
    "part", ["CV {}/VP trừ 2 điểm; ", "{}/VP -2đ ", "{}/VP và ", "{}/VP, mỗi văn bản trừ 2 điểm. "]
)
def test_ten_times_the_note_takes_at_most_twelve_times_the_calls(part):
    def calls(papers):
        with counting(counts := Counter()):
            note = read_note.__wrapped__("".join(map(part.format, range(1, papers + 1))))
        assert len(note.mentions) == papers
        return counts["calls"]

    _, few, many = map(calls, (20, 20, 200))  # the first compiles the patterns
    assert many <= 12 * few
