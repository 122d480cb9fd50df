"""Scores and reviews with units across, units down, or one sheet a unit."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.importing.documents.recognising import summarise_file
from ledger.importing.documents.scores.cards import COLUMNS, read_cards
from ledger.importing.season_files.numbering import Numbering
from ledger.tables import Answers, Sheet, SheetRow, Sheets
from ledger.tables.answers import Preview
from ledger.tables.headings import RowNumber
from ledger.tables.overruling import apply_rulings
from ledger.tables.scores.printed_sums import is_warning
from ledger.tables.scores.row_reasons import reasons_by_unit
from ledger.tables.scores.unit_columns import OWN_LAYER, REPEATED_LAYER, REVIEW_LAYER
from ledger.tables.table import read_sheets
from tests.tables.generated.drafts import Item
from tests.tables.generated.verdicts import season_of

ITEMS = [Item((1, n), name, Decimal(60), "graded", None) for n, name in ((1, "Dạy"), (2, "Học"))]
UNITS = {"A": "Trường Hoa Sen", "B": "Trường Kim Đồng"}
LAYOUTS = {
    "across": "TT;Nội dung;Trường Hoa Sen;;Trường Kim Đồng|;;{0};{1};{0};{1}"
    "|I.1;Dạy;50;49;40;39|I.2;Học;30;29;20;19",
    "down": "TT;Tên đơn vị;I.1. Dạy;;I.2. Học|;;{0};{1};{0};{1}"
    "|1;Trường Hoa Sen;50;49;30;29|2;Trường Kim Đồng;40;39;20;19",
    "sheets": "Đơn vị: Trường Hoa Sen|TT;Nội dung;{0};{1}|I.1;Dạy;50;49|I.2;Học;30;29"
    "\fTRƯỜNG KIM ĐỒNG|TT;Nội dung;{0};{1}|I.1;Dạy;40;39|I.2;Học;20;19",
}
FIRST, SECOND = {"A": 80, "B": 60}, {"A": 78, "B": 58}
each_layout = pytest.mark.parametrize("text", LAYOUTS.values(), ids=LAYOUTS)


def opened(text, chosen=(), *, on_page=True):
    sheets = (
        Sheet(f"Trang {k}", [SheetRow(n, r.split(";")) for n, r in enumerate(page.split("|"), 1)])
        for k, page in enumerate(text.split("\f"))
    )
    answers = Answers(chosen=chosen, preview=Preview() if on_page else None)
    return read_sheets(apply_rulings(Sheets("a.xlsx", (*sheets,)), answers), COLUMNS, answers, {})


def totals(table, *layers, units=UNITS):
    each = (read_cards(table, season_of(units, ITEMS), "", layer) for layer in layers)
    return [{unit: card.total for unit, card in cards.items()} for cards in each]


def answered(text, words, *layers, units=UNITS):
    """The totals after the only question is answered."""
    totals(table := opened(text), *layers, units=units)
    (question,) = table.questions
    (answer,) = (key for key, says in question.choices if words in says)
    read = totals(table := opened(text, ((question.key, answer),)), *layers, units=units)
    assert not table.faults
    return read


@each_layout
def test_both_layers_are_read_without_a_question(text):
    table = opened(text.format("Tự chấm", "Khối chấm"))
    assert totals(table, OWN_LAYER, REVIEW_LAYER, REPEATED_LAYER) == [FIRST, SECOND, FIRST]
    assert not table.faults


@each_layout
def test_a_column_that_could_be_meant_as_well_is_one_question(text):
    review = text.format("Điểm chấm", "Điểm phúc tra")
    assert answered(review, "phúc tra", REVIEW_LAYER, REPEATED_LAYER) == [SECOND, {}]
    assert answered(text.format("Trường chấm", "Điểm đạt"), "Trường chấm", OWN_LAYER) == [FIRST]
    assert answered(text.format("Tự chấm", "Sau điều chỉnh"), "Sau", OWN_LAYER) == [SECOND]


@each_layout
@pytest.mark.parametrize("cell", ["#N/A", "19\u202c", "61"])
def test_a_cell_that_cannot_be_used_stops_the_card_of_its_unit_only(text, cell):
    table = opened(text.format("Tự chấm", "Khối chấm").replace(";19", f";{cell}"))
    cards = read_cards(table, season_of(UNITS, ITEMS), "", REVIEW_LAYER)
    assert {unit: card.is_stopped for unit, card in cards.items()} == {"A": False, "B": True}


CROSSED = (
    "{}|TT;Nội dung;Đơn vị chấm;;Điểm trung bình|;;Trường Hoa Sen;Trường Kim Đồng"
    "|I.1;Dạy;50;40;45|I.2;Học;30;20;25"
)


@pytest.mark.parametrize(
    ("head", "unit"),
    [
        ("TRƯỜNG HOA SEN|BẢNG CHẤM CHÉO|Đơn vị được chấm: Trường Sao Mai", "C"),
        ("Đơn vị: Trường Sao Mai", "C"),
        ("Đơn vị được chấm: Trường Hoa Sen", "A"),
    ],
)
def test_a_table_about_one_unit_with_columns_of_others_is_one_question(head, unit):
    text, units = CROSSED.format(head), UNITS | {"C": "Trường Sao Mai"}
    assert totals(opened(text), REVIEW_LAYER, units=units) == [{}]
    assert answered(text, "trung bình", REVIEW_LAYER, REPEATED_LAYER, units=units) == [
        {unit: 70},
        {},
    ]
    assert answered(text, "từng đơn vị", REVIEW_LAYER, units=units) == [FIRST]


def test_the_letterhead_of_a_member_is_no_question_but_a_scored_stranger_is():
    assert totals(opened(CROSSED.format("TRƯỜNG HOA SEN|BẢNG TỔNG HỢP")), REVIEW_LAYER) == [FIRST]
    assert totals(opened(CROSSED.format("Đơn vị được chấm: Trường Lạ")), REVIEW_LAYER) == [{}]


def test_lines_with_other_words_than_their_criteria_are_one_question_on_a_page():
    text = "Trường Hoa Sen|TT;Nội dung;Điểm tối đa;Tự chấm|I.1;Dạy thêm;60;50|I.2;Học bơi;60;30"
    assert answered(text, "đúng", OWN_LAYER) == [{"A": 80}]
    assert totals(table := opened(text, on_page=False), OWN_LAYER) == [{"A": 80}]
    assert not table.faults


def test_none_is_no_evidence():
    text = "Trường Hoa Sen|TT;Nội dung;Tự chấm;Minh chứng|I.1;Dạy;50;Không có|I.2;Học;30;Sổ điểm"
    (card,) = read_cards(opened(text), season_of(UNITS, ITEMS), "").values()
    assert [line.evidence for line in card.lines.values()] == [(), ("Sổ điểm",)]


def test_a_table_whose_totals_name_the_layers_is_a_review_and_needs_no_question():
    table = opened(
        "TT;Đơn vị;Tổng điểm tự chấm;Dạy;Học;Tổng điểm khối chấm"
        "|1;Trường Hoa Sen;80;49;29;78|2;Trường Kim Đồng;60;39;19;58"
    )
    assert summarise_file(table.sheets, "").kind == "cluster.adjust"
    assert totals(table, REVIEW_LAYER) == [SECOND]
    own = read_cards(table, season_of(UNITS, ITEMS), "", REPEATED_LAYER)
    assert {unit: card.own_total for unit, card in own.items() if not card.lines} == FIRST
    assert not table.faults


def test_a_command_takes_the_plain_column_with_a_warning():
    table = opened(LAYOUTS["across"].format("Năm trước", "Điểm đạt"), on_page=False)
    assert totals(table, OWN_LAYER) == [SECOND]
    assert any(is_warning(says) and "Năm trước" in says for says in table.remarks)


@each_layout
def test_a_misspelt_name_is_one_question_for_both_layers(text):
    text, units = text.format("Tự chấm", "Khối chấm"), UNITS | {"B": "Trường Kim Đông"}
    assert answered(text, "Kim Đông", REVIEW_LAYER, REPEATED_LAYER, units=units) == [SECOND, FIRST]


def test_each_card_has_the_day_of_its_own_sheet():
    text = "Mẫu, ngày 16 tháng 11 năm 2024|" + LAYOUTS["sheets"].format("Tự chấm", "Khối chấm")
    cards = read_cards(opened(text), season_of(UNITS, ITEMS), "")
    assert [card.day for card in cards.values()] == [date(2024, 11, 16), None]


def test_a_sheet_of_totals_does_not_hide_the_forms_beside_it():
    text = LAYOUTS["sheets"] + "\fTT;Đơn vị;{0};{1}|1;Trường Hoa Sen;80;78"
    table = opened(text.format("Tự chấm", "Thẩm định"))
    assert totals(table, OWN_LAYER, REVIEW_LAYER) == [FIRST, SECOND]


def test_one_form_with_an_unknown_heading_is_asked_about_and_not_left_out():
    text = LAYOUTS["sheets"].format("Tự chấm", "Thẩm định").replace("Tự chấm", "Đề xuất", 1)
    totals(table := opened(text), OWN_LAYER)
    assert table.questions


def test_plain_points_under_the_title_of_a_review_are_not_taken_for_a_self_score():
    text = "Trường Hoa Sen|BẢNG THẨM ĐỊNH|TT;Nội dung;Điểm|I.1;Dạy;50|I.2;Học;30"
    assert totals(opened(text), REVIEW_LAYER, OWN_LAYER) == [{"A": 80}, {}]


def test_units_below_a_header_with_moved_columns_are_not_read():
    table = opened(
        "TT;Tên đơn vị;Dạy;Học|1;Trường Hoa Sen;50;30|TT;Tên đơn vị;Học;Dạy|2;Trường Kim Đồng;20;40"
    )
    assert totals(table, OWN_LAYER) == [{"A": 80}]
    assert [fault.line for fault in table.faults] == [3]


@pytest.mark.parametrize("label", ["Xếp thứ;;1;;2", "Total;80;78;60;58", "Grand total;80;78;60;58"])
def test_a_row_of_ranks_or_totals_is_no_criterion(label):
    table = opened(LAYOUTS["across"].format("Tự chấm", "Khối chấm") + f"|;{label}")
    assert totals(table, REVIEW_LAYER, REPEATED_LAYER) == [SECOND, FIRST]
    assert not table.faults


def test_a_column_of_totals_is_no_unit():
    table = opened("TT;Nội dung;Hoa Sen;Kim Đồng;Total|I.1;Dạy;50;40;90|I.2;Học;30;20;50")
    assert totals(table, OWN_LAYER) == [FIRST]
    assert not table.faults


@pytest.mark.parametrize(
    ("cell", "notes"),
    [
        ("Hoa Sen: nộp muộn. Thiếu ảnh\nKim Đồng: sai mẫu", ["nộp muộn. Thiếu ảnh", "sai mẫu"]),
        ("Hoa Sen, Kim Đồng: nộp muộn", ["nộp muộn", "nộp muộn"]),
        ("Hoa Sen: chép bài của Kim Đồng. Trường Mẫu Lạ: muộn", ["chép bài của Kim Đồng", ""]),
        ("Trường Kim Đồng nộp muộn", ["", "Trường Kim Đồng nộp muộn"]),
        ("Nộp muộn", ["Nộp muộn", ""]),
    ],
)
def test_a_reason_in_a_review_with_units_across_goes_to_the_unit_that_it_names(cell, notes):
    table = opened(
        "TT;Nội dung;Trường Hoa Sen;;Trường Kim Đồng;;Lý do điều chỉnh"
        f"|;;Tự chấm;Khối chấm;Tự chấm;Khối chấm|I.1;Dạy;50;49;40;40;{cell}|I.2;Học;30;30;20;20"
    )
    cards = read_cards(table, season_of(UNITS, ITEMS), "", REVIEW_LAYER)
    assert [card.lines["I.1"].note for card in cards.values()] == notes
    assert not [says for says in table.remarks if "Lý do" in says]


@pytest.mark.parametrize("between", [", ", ",", ";", "; ", ".", " - "])
def test_each_unit_in_a_cell_of_reasons_gets_its_own(between):
    units = {"A": "Thôn Đông", "B": "Thôn Nam", "C": "Sở Văn hóa, Thể thao và Du lịch"}

    def reasons(*parts):
        return reasons_by_unit(between.join(parts), units)

    assert reasons("Thôn Đông: trừ 0,5, nộp muộn", "Thôn Nam: sai mẫu", f"{units['C']}: thiếu") == {
        "A": "trừ 0,5, nộp muộn", "B": "sai mẫu", "C": "thiếu",
    }  # fmt: skip
    assert reasons(f"{units['C']}: thiếu", "Thôn Đông, Thôn Nam: muộn") == {
        "A": "muộn", "B": "muộn", "C": "thiếu",
    }  # fmt: skip
    assert reasons("Thôn Đông nộp muộn", "Thôn Nam: sai") == {"A": "Thôn Đông nộp muộn", "B": "sai"}
    assert reasons("Thôn Đông: muộn", "Thôn Lạ: sai") == {"A": "muộn", "": "Thôn Lạ: sai"}


def test_a_unit_may_have_its_own_column_of_reasons():
    table = opened(
        "TT;Nội dung;Trường Hoa Sen;;Trường Kim Đồng|;;Khối chấm;Lý do;Khối chấm;Lý do"
        "|I.1;Dạy;49;Muộn;39;Sai mẫu|I.2;Học;29;;19"
    )
    cards = read_cards(table, season_of(UNITS, ITEMS), "", REVIEW_LAYER)
    assert [card.lines["I.1"].note for card in cards.values()] == ["Muộn", "Sai mẫu"]


def test_lines_may_have_codes_in_small_letters_and_a_total_in_english():
    table = opened("Đơn vị;Mã tiêu chí;Điểm|A;i.1;50|A;i.2;30|A;Total;80")
    assert totals(table, OWN_LAYER) == [{"A": 80}]
    assert not table.faults


def test_a_small_ii_is_a_part_unless_a_small_i_has_begun_a_level():
    def codes(*numbers):
        numbering = Numbering()
        return [numbering.code(RowNumber(number), RowNumber()) for number in numbers]

    assert codes("I", "1", "ii", "1") == ["I", "I.1", "II", "II.1"]
    assert codes("I", "i", "ii") == ["I", "I.i", "I.ii"]
