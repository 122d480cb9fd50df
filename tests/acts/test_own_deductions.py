"""A unit that deducts for a reprimand itself is not made to pay twice (C.3-2)."""

from datetime import date

import pytest

from ledger.questions.working_year.calendar import findings_of_unit
from ledger.text.cited_papers import read_note
from tests.acts.conftest import COUNCIL, HEAD, INSPECTOR, PAPER, STANDING, A, lines, member
from tests.acts.reprimanding import agree, apply, determine, forward, paper, told, withdraw
from tests.cli.conftest import thidua

__all__ = ["thidua"]

pytestmark = pytest.mark.clause("C.3-2")

SENT = date(2024, 11, 22)
NOTE = "Tự trừ 5 điểm theo Công văn số 12/UBND-VP"


@pytest.fixture
def named(office):
    forward(office, "2024-11", paper(), on=SENT)
    return office


def send(office, note=NOTE, deducted="-5", criterion="P.1", **more):
    return office.put(
        "scorecard.submit", member(A), lines=lines(P_1=deducted),
        notes=[{"criterion": criterion, "note": note}], **more, **office.of(A),
    )  # fmt: skip


def findings(office):
    found = findings_of_unit(office.stand.ledger, "2024", A).findings
    return [finding for finding in found if finding.rule == "R-28"]


def costs(office):
    return [(one.state, one.points_least, one.points_most) for one in told(office)]


def test_a_note_links_a_deduction_to_a_reprimand_that_comes_later_and_the_link_is_shown(office):
    sent = send(office)
    forward(office, "2024-11", paper(), on=SENT)
    assert any("tự trừ điểm ở tiêu chí P.1 theo văn bản số 12/UBND-VP" in n for n in sent.notices)
    (one,) = told(office)
    assert (one.application.position, one.application.by) == (sent.position, "UNIT")
    assert one.state_text == (
        "đã áp dụng, trừ 5 điểm ở tiêu chí P.1 (đơn vị tự trừ, theo ghi chú của đơn vị)"
    )
    assert findings(office) == []


def test_a_note_in_the_table_of_a_cluster_links_too(named):
    rows = [{**line, "unit": A} for line in lines(P_1="-5")]
    rows = [row | {"note": NOTE} if row["criterion"] == "P.1" else row for row in rows]
    named.put(
        "cluster.submit-scores", STANDING, season="2024", cluster="C1", lines=rows, document=PAPER
    )
    assert costs(named) == [("APPLIED", 5, 5)]


@pytest.mark.parametrize(
    ("note", "deducted", "first", "second"),
    [
        ("Theo CV 12/UBND-VP", "-8", ("APPLIED", 8, 8), ("UNAPPLIED", 0, 0)),
        (NOTE, "-8", ("APPLIED", 5, 5), ("UNAPPLIED", 0, 0)),
        (NOTE, "-3", ("APPLIED", 3, 3), ("UNAPPLIED", 0, 0)),
        (f"{NOTE}; trừ 3 điểm theo 13/UBND-VP", "-8", ("APPLIED", 5, 5), ("APPLIED", 3, 3)),
        (f"{NOTE}; trừ 3 điểm theo 13/UBND-VP", "-5", ("APPLIED", 5, 5), ("UNAPPLIED", 0, 0)),
        ("Theo 12/UBND-VP và 13/UBND-VP", "-8", ("APPLIED", 0, 8), ("APPLIED", 0, 8)),
    ],
)
def test_a_reprimand_costs_what_the_note_states_as_far_as_the_line_bears_it_out(
    office, note, deducted, first, second
):
    forward(office, "2024-11", paper(), paper("VB2", "13"), on=SENT)
    send(office, note, deducted)
    assert costs(office) == [first, second]


@pytest.mark.parametrize(
    ("note", "deducted", "criterion"),
    [
        (NOTE, "0", "P.1"),
        ("Không trừ điểm theo Công văn 12/UBND-VP vì đã giải trình", "-5", "P.1"),
        ("Tự trừ 5 điểm theo Công văn 112/UBND-VP", "-5", "P.1"),
        ("Đã khắc phục theo Công văn 12/UBND-VP", "0", "I.3"),
    ],
)
def test_a_note_that_tells_of_no_deduction_for_it_leaves_a_reprimand_unapplied(
    named, note, deducted, criterion
):
    send(named, note, deducted, criterion)
    assert costs(named) == [("UNAPPLIED", 0, 0)]


def test_whoever_would_apply_a_reprimand_is_told_what_the_unit_deducted_for_no_document(named):
    send(named, "Bị phê bình trong tháng 11")
    named.put("scorecard.open-review", HEAD, **named.of(A))
    (asked,) = findings(named)
    assert asked.says.endswith(
        "đơn vị đã tự trừ 5 điểm, nếu là theo văn bản này thì đánh dấu «Đã trừ rồi» khi áp dụng"
    )
    again = apply(named, points="-10", seen="-5")
    assert any("đơn vị đã tự trừ 5,00 điểm ở tiêu chí P.1" in n for n in again.notices)


def test_an_own_deduction_that_one_reprimand_has_claimed_is_not_offered_for_another(office):
    forward(office, "2024-11", paper(), paper("VB2", "13"), on=SENT)
    office.reviewing(A, P_1="-5")
    assert [one.self_deducted for one in told(office)] == [5, 5]
    apply(office, amount="5", included=True, points=None, seen=None)
    assert [one.self_deducted for one in told(office)] == [0, 0]


def test_the_council_links_an_own_deduction_after_the_lock_without_deducting_again(named):
    named.reviewing(A, P_1="-5")
    agree(named)
    assert findings(named)[0].says.endswith("nếu là theo văn bản này thì không trừ lại")
    cited = {"batch": "2024-11", "document": "VB1", "criterion": "P.1", "amount": "5"}
    determine(named, "-5", "-5", reprimands=[cited])
    assert costs(named) == [("APPLIED", 5, 5)]


def test_a_noted_deduction_is_owed_back_once_the_reprimand_is_withdrawn(named):
    send(named, deducted="-8")
    withdraw(named)
    assert costs(named) == [("WITHDRAWN_UNANSWERED", 5, 5)]


def test_correcting_the_note_ends_the_link(named):
    wrong = send(named)
    corrects = {"position": wrong.position, "reason": "gõ nhầm"}
    send(named, "Nộp báo cáo muộn", corrects=corrects)
    assert costs(named) == [("UNAPPLIED", 0, 0)]


def test_the_link_outlasts_the_erasure_of_the_note_and_a_later_correction(named):
    sent = send(named)
    named.put(
        "erasure.order", COUNCIL, council="HD", positions=[sent.position], document=PAPER,
        law="Điều 14 Luật Bảo vệ dữ liệu cá nhân", approver=INSPECTOR.model_dump(mode="json"),
    )  # fmt: skip
    assert costs(named) == [("APPLIED", 5, 5)]
    named.put(
        "scorecard.submit", member(A), lines=lines(P_1="-5", I_3="70"),
        corrects={"position": sent.position, "reason": "gõ nhầm"}, **named.of(A),
    )  # fmt: skip
    assert costs(named) == [("APPLIED", 5, 5)]


def test_a_correction_that_removes_the_note_ends_the_link(named):
    named.put(
        "scorecard.submit", member(A), lines=lines(P_1="-5"),
        corrects={"position": send(named).position, "reason": "gõ nhầm"}, **named.of(A),
    )  # fmt: skip
    assert costs(named) == [("UNAPPLIED", 0, 0)]


def noted(sent):
    return [one.number for one in sent.events[0].facts.noted_papers or ()]


def test_only_official_numbers_are_kept_beyond_an_erasure(office):
    official = ["12/UBND-VP", "7/2024/QĐ-UBND", "88/TB/QU", "5/BCĐ-ATTP", "9/LĐTB&XH", "3/CAQ"]
    personal = [
        "ĐT 0912345678/Zalo", "0912345678/ĐT", "0912 345 678/ZALO", "nhà 12/Nguyễn-Trãi",
        "nhà 12/LÊ-LỢI", "14/LE-LOI", "15/TRANPHU", "16/UBND-BINH", "17/VP-0912345678",
        "xe 29-H1-12345", "18/an-ha",
    ]  # fmt: skip
    assert noted(send(office, "; ".join(["Trừ 5 điểm", *personal, *official]))) == official


def test_the_note_of_a_self_score_is_not_cached(office):
    read_note.cache_clear()
    assert noted(send(office)) == ["12/UBND-VP"]
    assert read_note.cache_info().currsize == 0


@pytest.mark.parametrize(
    ("note", "state"),
    [
        ("Đã xóa 3 điểm tập kết rác theo Công văn 12/UBND-VP", "UNAPPLIED"),
        ("Đã loại trừ 3 điểm tập kết rác theo Công văn 12/UBND-VP", "UNAPPLIED"),
        ("Kiểm tra các trụ điểm cứu hỏa theo Công văn 12/UBND-VP", "UNAPPLIED"),
        ("Đã xóa 3 điểm rác theo Công văn 12/UBND-VP, trừ 5 điểm do nộp muộn", "UNAPPLIED"),
        ("Trừ 3 điểm theo Công văn 12/UBND-VP", "APPLIED"),
        ("Bị trừ theo Công văn 12/UBND-VP", "APPLIED"),
        ("Công văn 12/UBND-VP (tru 2,5 diem)", "APPLIED"),
    ],
)
def test_outside_penalty_lines_a_note_needs_a_verb_of_deducting(named, note, state):
    send(named, note, "0", "I.2")
    assert [one.state for one in told(named)] == [state]


def test_the_maximum_of_a_criterion_is_not_shown_as_points_before_a_self_score(named, thidua):
    send(named, "Trừ 3 điểm theo Công văn 12/UBND-VP", "0", "I.2")
    [line] = told(named)[0].application.lines
    assert (line.before, line.after) == (None, 120)
    said = thidua(named, "reprimands", "2024")[1]
    assert "I.2: 120,00; đơn vị tự chấm, theo ghi chú (sự kiện" in said
    assert "125" not in said
