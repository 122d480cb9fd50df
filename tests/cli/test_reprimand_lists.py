"""A list of reprimands: each cell is read once, and the plan compares what would be stored."""

import io
import json
from collections import Counter
from contextlib import closing
from datetime import date
from types import SimpleNamespace

import pytest
from openpyxl import Workbook

from bench.calls import counting
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.importing.documents.whole_file import WholeFile
from ledger.kernel.json_input import MAX_LIST_ENTRIES
from ledger.kernel.refusals import Invalid
from ledger.questions.scoring.standings import standings
from tests.cli.issued import AS
from tests.cli.mended_papers import CLERK, CUC, DAO, MAI, REVIEW, SEN, found
from tests.conftest import built, standing
from tests.opening import open_ledger

HEAD = "Số văn bản", "Ngày ban hành", "Đơn vị", "Loại", "Trích yếu", "Ghi chú"
MENDED = {"correct": "Gõ nhầm"}
BLAME, REMINDER = "Phê bình", "Nhắc nhở"
KINDS = {BLAME: "PHE_BINH", REMINDER: "NHAC_NHO"}


@pytest.fixture(scope="module")
def founded(postgres, template, tmp_path_factory):
    def build(stand):
        with closing(open_ledger(stand.owner)) as ledger:
            found(ledger, tmp_path_factory.mktemp("season"))

    return built(postgres, template, "mended", build)


@pytest.fixture
def stand(postgres, founded):
    with standing(postgres, founded) as stand:
        yield stand


def row(number="45/UBND-VP", day="21/05/2024", unit=CUC, kind=BLAME, subject="Nộp muộn", note=""):
    return number, day, unit, kind, subject, note


def listing(rows, answers={}):  # noqa: B006
    book = Workbook()
    for cells in (["Văn phòng quận Mẫu"], ["DANH SÁCH VĂN BẢN PHÊ BÌNH, NHẮC NHỞ"], HEAD, *rows):
        book.active.append(cells)
    book.save(content := io.BytesIO())
    return WholeFile("danh-sach.xlsx", content.getvalue(), answers)


def send(stand, *rows, **answers):
    return listing(rows, {"keeps_file": "1", **answers}).record(stand.ledger, CLERK)


def asked(stand, *rows, **answers):
    """Return the only question that holds a list back."""
    file, head = listing(rows, answers), stand.journal.head()
    with pytest.raises(Invalid):
        file.record(stand.ledger, CLERK)
    assert stand.journal.head() == head
    (question,) = file.unanswered
    return question


def batches(stand):
    return [one for one in stand.ledger.states(ReprimandBatch).values() if one.position]


def papers(stand):
    return [paper for batch in batches(stand) for paper in batch.documents.values()]


def kinds(stand):
    return sorted((paper.kind, *paper.units) for paper in papers(stand))


def numbers(stand):
    return sorted(paper.document.printed[:2] for paper in papers(stand))


def letter(**by_unit):
    names = {"CUC": CUC, "MAI": MAI, "SEN": SEN, "DAO": DAO}
    return [row(unit=names[code], kind=kind) for code, kind in by_unit.items()]


# One letter with two kinds


def test_a_letter_criticises_one_unit_and_reminds_another_each_for_its_own_fault(stand):
    rows = row(subject="Thu sai"), row(unit=MAI, kind=REMINDER, subject="Chưa niêm yết")
    send(stand, *rows, row("", "", SEN, "", ""))
    assert kinds(stand) == [("NHAC_NHO", "MAI", "SEN"), ("PHE_BINH", "CUC")]
    assert [paper.document.subject for paper in papers(stand)] == ["Thu sai", "Chưa niêm yết"]
    assert send(stand, rows[1], row("", "", SEN, "", ""), rows[0]) is None


def test_a_letter_has_one_kind_for_one_unit(stand):
    with pytest.raises(Invalid, match="khác với dòng 4"):
        send(stand, row(), row(kind=REMINDER))


@pytest.mark.resting
def test_a_letter_is_mended_from_any_kinds_to_any_others(stand):
    states = [
        {"CUC": BLAME, "MAI": BLAME}, {"CUC": BLAME, "MAI": REMINDER},
        {"CUC": REMINDER, "MAI": BLAME}, {"CUC": REMINDER, "MAI": BLAME, "SEN": REMINDER},
        {"CUC": REMINDER, "MAI": REMINDER, "SEN": REMINDER}, {"DAO": BLAME, "SEN": REMINDER},
        {"SEN": REMINDER},
    ]  # fmt: skip
    send(stand, *letter(**states[0]))
    for state in states[1:]:
        assert asked(stand, *letter(**state)).name == "paper"
        send(stand, *letter(**state), **MENDED)
        assert {u: p.kind for p in papers(stand) for u in p.units} == {
            unit: KINDS[kind] for unit, kind in state.items()
        }
        assert len(papers(stand)) == len({*state.values()})
    assert asked(stand, *letter(**states[1])).name == "paper"  # as before a correction
    assert send(stand, *letter(**states[1]), paper="keep") is None
    assert kinds(stand) == [("NHAC_NHO", "SEN")]


def test_a_part_of_a_letter_adds_its_unit_with_its_own_kind(stand):
    send(stand, row())
    send(stand, *letter(MAI=REMINDER), paper="part")
    assert kinds(stand) == [("NHAC_NHO", "MAI"), ("PHE_BINH", "CUC")]


@pytest.mark.parametrize("kind", [BLAME, REMINDER])
@pytest.mark.resting
def test_a_unit_that_was_charged_keeps_its_charge_when_the_letter_is_split(stand, kind):
    send(stand, *letter(MAI=BLAME, CUC=BLAME))
    WholeFile(REVIEW.name, REVIEW.content(), {"anyway": "co"}).record(stand.ledger, CLERK)
    other = next(one for one in KINDS if one != kind)
    send(stand, *letter(MAI=other, CUC=kind), **MENDED)
    assert kinds(stand) == sorted([(KINDS[other], "MAI"), (KINDS[kind], "CUC")])
    totals = {r.unit: r.figure for r in standings(stand.ledger, "2024", "C1").rows}
    assert totals["CUC"] == 855


# What is compared


@pytest.mark.parametrize(
    ("wrong", "right", "answers"),
    [
        ("21/6/24", "21/5/24", {}),
        ("2024-06-21", "2024-05-21", {}),
        ("06/05/2024", "05/21/2024", {"dates": "month"}),
        ("21/6", "21/5", {"year": "2024"}),
    ],
)
@pytest.mark.rotates
def test_a_day_is_compared_as_it_is_recorded(stand, wrong, right, answers):
    def days():
        return [(b.month, p.document.date) for b in batches(stand) for p in b.documents.values()]

    send(stand, row("54/UBND-VP", wrong), **answers)
    send(stand, row("54/UBND-VP", right), **answers, **MENDED)
    assert days() == [("2024-05", date(2024, 5, 21))]
    send(stand, row(day=right), **answers, **MENDED)
    assert (numbers(stand), days()) == (["45"], [("2024-05", date(2024, 5, 21))])


def test_a_day_that_is_written_month_first_stays_when_its_kind_is_mended(stand):
    send(stand, row(day="05/06/2024"), dates="month")
    send(stand, row(day="05/06/2024", kind=REMINDER), dates="month", **MENDED)
    assert [(p.kind, p.document.date) for p in papers(stand)] == [("NHAC_NHO", date(2024, 5, 6))]


@pytest.mark.parametrize("written", ["{}", "{}/ubnd-vp", "{} / UBND - VP"])
@pytest.mark.parametrize("first", ["{}", "{}/UBND-VP"])
def test_a_number_is_mended_also_where_the_ledger_cannot_split_it(stand, first, written):
    send(stand, row(first.format(54)))
    send(stand, row(written.format(45)), **MENDED)
    assert [(p.document.printed, p.document.number) for p in papers(stand)] == [
        (written.format(45), None)
    ]


def test_a_subject_in_the_cell_of_the_number_is_compared(stand):
    send(stand, row("45/UBND-VP V/v họp muộn", subject=""))
    send(stand, row("45/UBND-VP V/v nộp muộn", subject=""), **MENDED)
    assert [paper.document.subject for paper in papers(stand)] == ["V/v nộp muộn"]


@pytest.mark.parametrize("other", ["16/05/2024", "16/09/2024"], ids=["one-month", "two-months"])
def test_a_day_of_sending_that_no_list_states_stays_assumed(stand, other):
    second = row("41/UBND-VP", other, MAI)
    send(stand, row(), second)
    send(stand, row(kind=REMINDER), second, **MENDED)
    assert {batch.sent_on for batch in batches(stand)} == {None}
    assert ("NHAC_NHO", "CUC") in kinds(stand)


# A list that grows


def void(thidua, stand, batch):
    words = "act", "event.declare-error", "-", "--in", f"position={batch.position}", *AS
    body = json.dumps({"reason": "Ghi nhầm"})
    assert thidua(SimpleNamespace(stand=stand), *words, given=body)[0] == 0


OLD = row(), row("81/UBND-VP", "16/09/2024", MAI, REMINDER)
NEW = row("95/UBND-VP", "10/10/2024", SEN, REMINDER)


@pytest.mark.resting
def test_a_grown_list_brings_back_neither_a_corrected_row_nor_a_void_one(stand, thidua):
    send(stand, *OLD)
    send(stand, row("54/UBND-VP"), OLD[1], **MENDED)
    void(thidua, stand, batches(stand)[1])
    assert asked(stand, *OLD, NEW).name == "paper"
    send(stand, *OLD, NEW, paper="keep")
    assert numbers(stand) == ["54", "95"]


@pytest.mark.parametrize(("answer", "left"), [("keep", ["95"]), ("again", ["81", "95"])])
@pytest.mark.resting
def test_a_grown_list_of_which_nothing_stands_is_asked_about(stand, thidua, answer, left):
    send(stand, OLD[1])
    void(thidua, stand, *batches(stand))
    assert asked(stand, OLD[1], NEW).name == "paper"
    send(stand, OLD[1], NEW, paper=answer)
    assert numbers(stand) == left


@pytest.mark.resting
def test_a_row_that_was_corrected_beyond_likeness_does_not_come_back(stand):
    send(stand, row())
    send(stand, row("54/UBND-VP"), **MENDED)
    send(stand, row("54/UBND-VP", unit=DAO), **MENDED)
    assert asked(stand, row(), NEW).name == "paper"
    send(stand, row(), NEW, paper="keep")
    assert numbers(stand) == ["54", "95"]


# What a row says against itself


@pytest.mark.parametrize(
    "cells",
    [
        {"kind": "Biểu dương", "subject": "V/v phê bình các đơn vị nộp muộn"},
        {"kind": "Khen", "subject": "Nộp sớm"},
        {"subject": "Biểu dương đơn vị nộp sớm"},
        {"kind": "", "subject": "V/v biểu dương, phê bình các đơn vị"},
        {"note": "Được khen ngợi"},
        {"kind": "Không phê bình"},
        {"subject": "V/v nhắc nhở nộp báo cáo"},
    ],
    ids=str,
)
@pytest.mark.rotates
def test_a_row_whose_words_contradict_its_kind_is_asked_about(stand, cells):
    rows = row(), row(**{"number": "41/UBND-VP", "unit": MAI} | cells)
    question = asked(stand, *rows)
    send(stand, *rows, **{question.name: "khong"})
    assert kinds(stand) == [("PHE_BINH", "CUC")]
    send(stand, *rows[::-1], **{question.name: "NHAC_NHO"})
    assert kinds(stand) == [("NHAC_NHO", "MAI"), ("PHE_BINH", "CUC")]


def test_praise_is_seen_beside_a_name_and_holds_for_a_row_that_continues_it(stand):
    assert "(được biểu dương)»" in asked(stand, row(unit=f"{MAI} (được biểu dương)")).label
    rows = row(subject="Biểu dương đơn vị nộp sớm"), row("", "", MAI, "", "")
    with pytest.raises(Invalid):
        (file := listing(rows)).record(stand.ledger, CLERK)
    assert [MAI in question.label for question in file.unanswered] == [False, True]


def test_words_that_agree_with_a_kind_are_not_asked_about(stand):
    send(
        stand,
        row(subject="V/v phê bình các đơn vị"),
        row(unit=MAI, kind=REMINDER, subject="V/v phê bình các đơn vị"),
        row("46/UBND-VP", subject="Chậm nộp hồ sơ khen thưởng", note="Đã nhắc nhở hai lần"),
        row("47/UBND-VP", subject="V/v biểu dương, phê bình các đơn vị"),
    )
    assert len(papers(stand)) == 4


@pytest.mark.parametrize(("answer", "day"), [("dao", (11, 5)), ("dung", (5, 11))])
def test_a_date_cell_among_days_written_as_text_may_be_swapped(stand, answer, day):
    rows = row(day=date(2024, 5, 11)), row("46/UBND-VP", "21/11/2024")
    rows += (row("47/UBND-VP", date(2024, 11, 11)),)
    question = asked(stand, *rows)
    assert "05/11/2024" in str(question.choices)
    send(stand, *rows, **{question.name: answer})
    days = {paper.document.number: paper.document.date for paper in papers(stand)}
    assert days == {"45": date(2024, *day), "46": date(2024, 11, 21), "47": date(2024, 11, 11)}


def test_date_cells_alone_are_taken_as_they_are(stand):
    send(stand, row(day=date(2024, 5, 11)), row("46/UBND-VP", date(2024, 5, 21)))
    assert len(papers(stand)) == 2


# Long lists


def long_list(count, end="\n", answers={}):  # noqa: B006
    rows = (row(f"{n + 1}/UBND-VP", unit=(CUC, MAI)[n % 2]) for n in range(count))
    lines = ("Văn phòng quận Mẫu;;;;;", *map(";".join, (HEAD, *rows)))
    return WholeFile("danh-sach.csv", end.join(lines).encode(), answers)


def calls_of(stand, file):
    with counting(counts := Counter()):
        file.record(stand.ledger, CLERK)
    return counts["calls"]


@pytest.mark.parametrize("rows", [400, MAX_LIST_ENTRIES])
@pytest.mark.resting
def test_ten_times_the_rows_take_at_most_twelve_times_the_calls(postgres, founded, rows):
    def calls(count):
        with standing(postgres, founded) as stand:
            return [calls_of(stand, long_list(count, end)) for end in ("\n", "\r\n")]

    _, few, many = map(calls, (2, rows // 10, rows))  # the first loads the modules
    assert [n / of for n, of in zip(many, few, strict=True) if n > 12 * of] == []


def test_a_list_that_is_too_long_is_refused_before_its_rows_are_read(stand):
    file = long_list(MAX_LIST_ENTRIES + 1)
    with pytest.raises(Invalid, match="chỉ ghi được 2000; hãy chia nhỏ tệp"):
        file.record(stand.ledger, CLERK)
    assert not file.plan.added
    assert not file.table.parts[0].sheet.grid.values
