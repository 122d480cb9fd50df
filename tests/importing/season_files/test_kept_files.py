"""Files as offices keep them (`kept/`, invented units): each gives the stated result."""

from datetime import date
from decimal import Decimal
from pathlib import Path

import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.importing.season_files import FaultyFiles, season_load
from ledger.importing.season_files.summary_comparison import compare_summary
from ledger.questions.scoring.standings import standings
from ledger.tables import Answers
from tests.importing.season_files.office import (
    CRITERIA,
    LEADERS,
    OFFICER,
    SELF_SCORES,
    faults,
    refused,
)

KEPT = Path(__file__).with_name("kept")
SUMS = {"A": Decimal("928.50"), "B": Decimal("883.75"), "C": Decimal("882.00")}
UNDATED = "không tệp nào ghi ngày ban hành tiêu chí (criteria_on), nên tạm lấy 01/01/2024"
IGNORED = "self_scores.csv: bỏ qua cột «STT», «Tên đơn vị», «Tên tiêu chí», «Điểm tối đa»"
NONE = "self_scores.csv: điểm thưởng, điểm trừ để trống được đọc là không có"
FORM = "self_scores.csv: bảng tự chấm được đọc là phiếu của UBND phường Mẫu Hưng"


def folder(name):
    (found,) = KEPT.glob(f"{name}-*")
    return found


def load(ledger, name, **how):
    return season_load(ledger, folder(name), by=OFFICER, on=date(2024, 12, 20), **how)


def cards(ledger, name, season="2024"):
    """The scorecards of a folder's units by their last letter."""
    found = {}
    for unit in "ABCD":
        stream = f"scorecard/{season}/{name}-{unit}"
        if history := ledger.journal.history(stream):
            found[unit] = Scorecard.folded(stream, history)
    return found


def sums(ledger, name, season="2024"):
    return {unit: sum(card.own.values()) for unit, card in cards(ledger, name, season).items()}


@pytest.mark.parametrize(
    ("name", "remarks"),
    [
        ("F00", []),
        (
            "F03",
            [
                "units.csv: ngày được đọc theo thứ tự ngày/tháng/năm",
                "leaders.csv: ngày được đọc theo thứ tự ngày/tháng/năm",
            ],
        ),
        ("F06", None),
        ("F08", []),
        ("F09", [IGNORED]),
        ("F13", [NONE]),
        ("F14", []),
        ("F16", []),
        ("G01", []),
    ],
)
@pytest.mark.rotates
def test_a_season_is_read_like_the_clean_one(name, remarks, founded):
    loaded = load(founded.ledger, name)
    assert sums(founded.ledger, name) == SUMS
    (undated,) = (says for says in loaded.remarks if says.endswith(UNDATED))
    assert remarks is None or [says for says in loaded.remarks if says != undated] == remarks
    assert load(founded.ledger, name).events == loaded.events
    founded.check()


def test_lost_letters_are_refused_with_the_cause_and_the_way_to_save_the_file(founded):
    found = refused(founded.ledger, folder("F01")).faults
    assert [str(fault) for fault in found] == [
        f"units.csv, dòng {line}, cột name: «{name}» mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ; "
        "chấp nhận: lưu lại từ tệp gốc thành «CSV UTF-8» hoặc sổ tính .xlsx"
        for line, name in enumerate(
            ("UBND phu?ng M?u Hung", "UBND phu?ng M?u Th?nh", "UBND phu?ng M?u Ng?c",
             "UBND phu?ng M?u L?c"), start=2,
        )
    ]  # fmt: skip


def test_a_reason_for_correcting_that_lost_letters_is_refused(untouched, directory):
    with pytest.raises(FaultyFiles, match=r"^lý do thay: «Gõ nh.m điểm» mất chữ có dấu"):
        season_load(untouched, directory(), by=OFFICER, correcting="Gõ nh?m điểm")


def test_the_printed_table_of_one_unit_is_its_self_score(founded):
    loaded = load(founded.ledger, "F05")
    assert sums(founded.ledger, "F05") == {"A": SUMS["A"]}
    assert loaded.remarks == (
        FORM,
        "self_scores.csv: bỏ qua cột «Cụm chấm»",
        "self_scores.csv: bỏ qua dòng 24 «NGƯỜI LẬP BIỂU CHỦ TỊCH», 25 «(Ký, ghi rõ họ tên) (Ký tên, "
        "đóng dấu)», 28 «Trần Thị Mẫu Lê Văn Thử»: không phải tiêu chí, không có điểm",
        f"criteria.csv: {UNDATED}",
    )
    founded.check()


def test_two_documents_in_a_cell_are_two_and_a_note_stays_as_typed(founded):
    load(founded.ledger, "F14")
    history = founded.ledger.journal.history("scorecard/2024/F14-A")
    sent = history[0].facts
    assert [paper.printed for paper in sent.lines[0].evidence] == [
        "Báo cáo số 12/BC-UBND ngày 5/11/2024",
        "Kế hoạch số 05/KH-UBND ngày 3/1/2024",
    ]
    assert [note.note for note in sent.notes] == ['Mô hình "Tuyến phố\ntự quản"']


def test_bonus_outside_the_scale_is_cut_by_its_clause_and_ranks_before_the_cut(founded):
    load(founded.ledger, "F21")
    answer = standings(founded.ledger, "2024-NGOAI", "CF21")
    assert [(row.unit, row.rank, row.figure, row.uncut) for row in answer.rows[:2]] == [
        ("F21-A", 1, Decimal("1000.00"), Decimal("1020.00")),
        ("F21-B", 2, Decimal("1000.00"), Decimal("1005.00")),
    ]
    assert (answer.scale.clause, answer.scale.regulation) == ("B.I", "ha-dong-2024")


def test_a_season_of_2026_says_that_the_rules_of_2024_have_ended(founded):
    loaded = season_load(founded.ledger, folder("F22"), by=OFFICER, on=date(2026, 12, 20))
    assert sums(founded.ledger, "F22", "2026") == SUMS
    assert "Áp dụng quy định ha-dong-2024" in loaded.words()
    assert "chỉ áp dụng đến hết ngày 30/06/2025" in loaded.words()
    answer = standings(founded.ledger, "2026", "CF22")
    assert answer.regulation == "ha-dong-2024"
    assert "không còn áp dụng từ ngày 01/07/2025" in answer.regulation_status


def test_a_penalty_without_its_minus_sign_still_takes_points_away(founded, directory):
    files = directory(self_scores=SELF_SCORES.replace("P.1,-5", "P.1,5"))
    loaded = season_load(founded.ledger, files, by=OFFICER, on=date(2024, 12, 20))
    assert "self_scores.csv: điểm trừ ghi số dương được đọc là số âm" in loaded.remarks
    history = founded.ledger.journal.history("scorecard/2024/PX01")
    assert Scorecard.folded("scorecard/2024/PX01", history).own["P.1"] == -5


def test_points_of_a_maximum_that_is_not_the_criterions_are_refused(untouched, directory):
    files = directory(self_scores=SELF_SCORES.replace("440", "440/500"))
    assert faults(untouched, files) == [
        "self_scores.csv, dòng 3, cột points: «440,00/500,00» điểm tối đa của tiêu chí là 450,00, "
        "không phải 500,00"
    ]


def test_a_clusters_summary_is_no_self_score_and_is_said_so_in_one_sentence(untouched, directory):
    (summary,) = folder("F19").iterdir()
    files = directory(self_scores=None)
    (files / "self_scores.xlsx").write_bytes(summary.read_bytes())
    (says,) = faults(untouched, files)
    assert says.startswith("self_scores.xlsx: là bảng tổng hợp của cụm, khối: mỗi dòng một đơn vị")


def test_a_clusters_summary_is_compared_with_the_ledger(founded):
    load(founded.ledger, "F00")
    (summary,) = folder("F19").iterdir()
    head = founded.ledger.journal.head()
    found = compare_summary(founded.ledger, "2024", "CF00", summary.name, summary.read_bytes())
    assert founded.ledger.journal.head() == head
    assert not any("là đơn vị nào" in reason for reason in found.uncompared)
    told = found.words().splitlines()
    assert (
        told[0] == "5 số khớp, 10 số lệch với sổ cái, 29 số sổ cái chưa có, 8 chỗ chưa đối chiếu."
    )
    assert (
        "trang «Tổng hợp», ô C7: Phường Mẫu Thịnh, I. Kinh tế - xã hội (600 điểm), tự chấm: "
        "tệp ghi 566,00, sổ cái có 556,25"
    ) in told
    assert not any("ô C6" in line for line in told)


def test_a_thousand_is_read_once_a_person_has_said_what_the_dot_means(founded, directory):
    files = directory(criteria=CRITERIA.replace("Chuyên môn,1000", "Chuyên môn,1.000"))
    (says,) = faults(founded.ledger, files)
    assert "«1.000» có thể là 1,000 hoặc 1000; chấp nhận: ghi rõ trong tệp, hoặc chọn" in says
    answers = Answers(decimal=",")
    loaded = season_load(founded.ledger, files, by=OFFICER, on=date(2024, 12, 20), answers=answers)
    assert loaded.counts["bộ tiêu chí"] == 3


def test_units_and_clusters_may_be_named_in_place_of_their_codes(founded, directory):
    leaders = LEADERS.replace("C1,PX02", "Cụm thi đua các phường Mẫu,Phường Mẫu 02")
    scores = SELF_SCORES.replace("PX01", "UBND phường Mẫu 01")
    files = directory(leaders=leaders, self_scores=scores)
    season_load(founded.ledger, files, by=OFFICER, on=date(2024, 12, 20))
    assert (
        season_load(
            founded.ledger, directory(leaders=LEADERS), by=OFFICER, on=date(2024, 12, 21)
        ).events
        == ()
    )


def test_each_unit_may_have_a_file_of_its_own(founded, directory):
    head, *lines = SELF_SCORES.splitlines(keepends=True)
    files = directory(self_scores=None)
    for unit in ("PX01", "TH01"):
        own = head + "".join(line for line in lines if line.startswith(unit))
        (files / f"self_scores-{unit}.csv").write_text(own, "utf-8")
    wrong = (files / "self_scores-TH01.csv").read_text("utf-8")
    (files / "self_scores-TH01.csv").write_text(wrong.replace("590", "601"), "utf-8")
    (says,) = faults(founded.ledger, files)
    assert says.startswith("self_scores-TH01.csv, dòng 2, cột points: «601.00»")
    (files / "self_scores-TH01.csv").write_text(wrong, "utf-8")
    loaded = season_load(founded.ledger, files, by=OFFICER, on=date(2024, 12, 20))
    assert loaded.counts["phiếu tự chấm"] == 2
