"""Days, duties and findings are those of the regulation in force, and none where it is silent."""

from datetime import date

import pytest

from ledger.kernel.refusals import Refused
from ledger.questions.working_year.board import board
from ledger.questions.working_year.calendar import calendar, findings_of_cluster
from ledger.questions.working_year.ics_feed import ics
from ledger.rulebook.deadlines import due_before, due_in_season, in_batch_of, timeliness
from ledger.rulebook.quorum import quorum
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import (
    COUNCIL,
    HEAD,
    HEAD_UNIT,
    OFFICE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.regulations.ward import PROVINCE, SCHOOLS, SEASON, WARD, under

C1 = {"season": SEASON, "cluster": "C1"}
REMINDER = {**PAPER, "date": "2026-08-10"}
YEAR = date(2026, 1, 1), date(2026, 12, 31)


def deadline(code: str, days: str) -> str:
    rows = days.replace("; ", "\n")
    return f'\n[[deadlines]]\nclause = "3.1"\ncode = "{code}"\nname = "Việc {code}"\n{rows}\n'


def due(code: str, days: str):
    rules = from_text(PROVINCE + deadline(code, days))
    return due_in_season(code, *YEAR, school=False, regulation=rules)


def test_a_window_has_a_first_day_and_a_last():
    when = due("SELF_SCORE", "month = 12; day = 15; from = { month = 12, day = 10 }")
    found = [timeliness(date(2026, 12, day), when) for day in (9, 10, 15, 16)]
    assert found == [("TOO_EARLY", 1), ("IN_TIME", 0), ("IN_TIME", 0), ("LATE", 1)]


def test_a_special_case_has_a_later_day_also_after_the_season():
    when = due(
        "MIDYEAR",
        "month = 1; day = 10; inclusive = false; after_season = true; "
        "special = { month = 1, day = 31 }",
    )
    days = [date(2027, 1, 9), date(2027, 1, 10), date(2027, 1, 31), date(2027, 2, 1)]
    assert [timeliness(day, when).timing for day in days] == [
        "IN_TIME", "SPECIAL", "SPECIAL", "LATE",
    ]  # fmt: skip


def test_a_day_that_a_month_lacks_is_its_last():
    assert due("REVIEW", "month = 2; day = 31; after_season = true").last == date(2027, 2, 28)


def test_schools_have_their_own_day_where_a_row_is_for_them():
    rows = deadline("FILE", 'month = 7; day = 10; applies_to = "SCHOOL"')
    rules = from_text(PROVINCE + rows + deadline("FILE", "month = 12; day = 10"))
    school = date(2026, 8, 1), date(2027, 7, 31)
    assert due_in_season("FILE", *school, school=True, regulation=rules).last == date(2027, 7, 10)
    assert due_in_season("FILE", *YEAR, school=False, regulation=rules).last == date(2026, 12, 10)


@pytest.mark.parametrize(
    ("conference", "last", "certain"),
    [
        (date(2026, 12, 14), date(2026, 12, 9), True),
        (date(2036, 12, 15), date(2036, 12, 10), False),
    ],
)
def test_working_days_are_certain_only_in_a_year_with_official_days_off(conference, last, certain):
    when = due_before("NOTICE", conference=conference, regulation=from_text(WARD))
    assert (when.last, when.certain) == (last, certain)


def test_a_missing_table_sets_no_day_and_no_quorum():
    rules = from_text(PROVINCE)
    assert due_in_season("MODELS", *YEAR, school=False, regulation=rules) is None
    assert due_before("PREPARATORY", conference=YEAR[1], regulation=rules) is None
    assert in_batch_of("2026-11", date(2026, 2, 3), rules)
    assert quorum(present=1, members=9, regulation=rules).met


def test_the_council_has_a_quorum_only_by_its_own_table():
    own = from_text(WARD + '\n[council]\nclause = "8.1"\npresent = 3\nof = 4\n')
    assert quorum(present=6, members=9, regulation=own).met
    assert not quorum(present=6, members=9, regulation=own, council=True).met
    assert quorum(present=1, members=9, regulation=from_text(WARD), council=True).met


def met(ward, kind: str, on: date, present=UNITS):
    return ward.put(
        "meeting.hold", HEAD, on, meeting=f"{kind}-{len(present)}", kind=kind, chair=HEAD_UNIT,
        present=present, **C1,
    ).events[-1]  # fmt: skip


def test_a_block_that_does_just_what_the_ward_asks_has_no_finding_and_nothing_left(stand):
    ward = under(stand, WARD)
    for unit in UNITS:
        ward.put(
            "year.register-model", member(unit), date(2026, 2, 10), kind="MODEL", title="Một cửa",
            sent_to=["HEAD"], **C1,
        )  # fmt: skip
    met(ward, "SIGNING", date(2026, 2, 28), UNITS[:5])
    met(ward, "MIDYEAR", date(2026, 7, 14), UNITS[:5])
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[{"code": "V1", "document": REMINDER, "kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    for unit in UNITS:
        ward.put(
            "party-rating.record", PARTY, date(2026, 12, 5), season=SEASON, level="EXCELLENT",
            organisation=f"DB-{unit}", status="OFFICIAL", rated_by="Đảng ủy", as_of="2026-12-05",
            document=PAPER,
        )  # fmt: skip
        ward.put(
            "scorecard.submit", member(unit), date(2026, 12, 5), lines=lines(), **ward.of(unit)
        )
    day = date(2026, 12, 9)
    ward.put("cluster.open-reviews", HEAD, day, **C1)
    ward.put("cluster.complete-reviews", HEAD, day, with_deputy=True, **C1)
    addressees = [{"kind": "UNIT", "code": unit} for unit in UNITS]
    ward.put("cluster.notify-results", HEAD, day, addressees=addressees, document=PAPER, **C1)
    came = [{"unit": unit, "came": ["OTHER"]} for unit in UNITS[:5]]
    ward.put(
        "cluster.hold-preparatory", HEAD, date(2026, 12, 12), meeting="TB", attendance=came,
        cards=[{"unit": unit} for unit in UNITS], chair=HEAD_UNIT, minutes=PAPER, **C1,
    )  # fmt: skip
    ward.put(
        "cluster.hold-conference", HEAD, date(2026, 12, 14), meeting="TK", attendance=came,
        chair=HEAD_UNIT, minutes=PAPER, **C1,
    )  # fmt: skip
    ward.put("cluster.verify-scores", STANDING, date(2026, 12, 15), **C1)

    later = date(2027, 2, 1)
    assert findings_of_cluster(stand.ledger, SEASON, "C1", valid_on=later).findings == ()
    duties = calendar(stand.ledger, SEASON, "C1", valid_on=later).duties
    assert {duty.state for duty in duties} == {"IN_TIME", "DONE"}
    left = board(stand.ledger, SEASON, STANDING, valid_on=later)
    assert left.own == left.others == ()


def test_the_province_has_only_the_duties_that_it_names_and_no_quorum_or_term(stand):
    ward = under(stand, PROVINCE, None)
    held = met(ward, "SIGNING", date(2026, 3, 17), [HEAD_UNIT])
    assert held.facts.quorate
    assert held.facts.words().endswith("1 trên 7 thành viên dự")
    duties = calendar(stand.ledger, SEASON, "C1").duties
    assert {(duty.name, duty.clause, duty.due) for duty in duties} == {
        ("Ký giao ước thi đua", "3.1", date(2026, 3, 15)),
        ("Thông báo điểm thẩm định", "3.2", date(2027, 1, 8)),
        ("Hội nghị tổng kết Khối", "3.3", date(2027, 1, 15)),
        ("Gửi điểm tự chấm", "3.1", None),
        ("Tổng hợp, thẩm định điểm", "3.3", None),
    }
    (late,) = findings_of_cluster(stand.ledger, SEASON, "C1").findings
    assert (late.finding, late.clause, late.rule) == ("LATE_SIGNING", "3.1", "")
    term = {"cluster": "C1", "unit": A, "role": "HEAD", "from_day": date(2027, 1, 1)}
    refusal = ward.refused(Refused, "cluster.assign-leadership", COUNCIL, **term)
    assert "không đặt nhiệm kỳ" in refusal.says


def test_a_school_year_has_its_days_as_printed_and_its_own_quorum(stand):
    ward = under(stand, SCHOOLS, None)
    met(ward, "SIGNING", date(2026, 10, 15), UNITS[:5])
    answer = calendar(stand.ledger, SEASON, "C1")
    days = {duty.duty.removesuffix(f"/{A}"): duty.due for duty in answer.duties}
    assert [str(days[code]) for code in ("MODELS", "PARTY_RATING", "MIDYEAR", "NOTICE")] == [
        "2026-09-30", "2026-12-31", "2027-01-30", "2027-05-25",
    ]  # fmt: skip
    assert days["REPRIMANDS/2027-07"] == date(2027, 7, 5)
    found = findings_of_cluster(stand.ledger, SEASON, "C1").findings
    (short,) = [finding for finding in found if finding.finding == "NO_QUORUM"]
    assert short.says.endswith("5 trên 7 thành viên, không đủ 3/4")
    assert short.clause == "I.3"
    assert "CATEGORIES:Mục II điểm 3" in ics(answer, rules=from_text(SCHOOLS)).decode()


def test_what_is_in_time_only_as_a_special_case_is_said(stand):
    text = PROVINCE.replace("day = 15\n", "day = 15\nspecial = { month = 3, day = 31 }\n", 1)
    ward = under(stand, text, None)
    met(ward, "SIGNING", date(2026, 3, 20))
    (found,) = findings_of_cluster(stand.ledger, SEASON, "C1").findings
    assert found.finding == "SPECIAL_SIGNING"
    assert found.says.endswith("trường hợp đặc biệt: đến hết ngày 31/03/2026")


def test_members_owe_reports_self_scores_and_files_by_the_regulations_days(stand):
    codes = ("REPORT_YEAR", "SELF_SCORE", "FILE", "REVIEW")
    ward = under(stand, WARD + "".join(deadline(code, "month = 12; day = 10") for code in codes))
    day = date(2026, 12, 10)
    early = ward.refused(Refused, "scorecard.miss", HEAD, on=day, reason="Chưa gửi", **ward.of(A))
    assert "quy định cho gửi đến hết ngày 10/12/2026" in early.says
    ward.put("year.report-unit", member(A), date(2026, 12, 12), period="YEAR", document=PAPER, **C1)
    ward.put("scorecard.submit", member(A), day, lines=lines(), **ward.of(A))
    ward.put("award.receive-file", STANDING, day, level="GK-PHUONG", items=["BC"], **ward.of(A))
    duties = calendar(stand.ledger, SEASON, "C1").duties
    states = {(d.unit, d.name): d.state for d in duties if d.due == day}
    assert [states[A, f"Việc {code}"] for code in codes] == [
        "LATE", "IN_TIME", "IN_TIME", "MISSING",
    ]  # fmt: skip
    assert (HEAD_UNIT, "Việc FILE") not in states
    owed = board(stand.ledger, SEASON, member(HEAD_UNIT)).own
    assert {work.name: work.act for work in owed}["Việc REPORT_YEAR"] == "year.report-unit"
