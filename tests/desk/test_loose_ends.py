"""Pages say what is still open about a unit, under a regulation that is silent on reprimands."""

from datetime import date

import pytest

from ledger.aggregates.scorecard import Scorecard
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, PAPER, STANDING, UNITS, A, lines, member
from tests.acts.test_reprimands import forward, paper
from tests.desk.test_recording import confirm
from tests.regulations.ward import SEASON, WARD, under

OWED = "chưa trừ điểm theo văn bản phê bình, nhắc nhở «Số 12/UBND-VP»"
UNRATED = "chưa có xếp loại tổ chức đảng"
AT = {"o.season": SEASON, "o.unit": A}


@pytest.fixture
def ward(office):
    ward = under(office.stand, WARD)
    forward(ward, "2026-05", paper(day="2026-05-12"), season=SEASON, on=date(2026, 5, 20))
    return ward


def reviewing(ward, unit=A):
    ward.put("scorecard.submit", member(unit), lines=lines(), **ward.of(unit))
    ward.put("scorecard.open-review", HEAD, **ward.of(unit))


def test_the_check_of_a_review_names_what_is_open_until_it_is_done(ward, at_desk):
    reviewing(ward)
    head, act = at_desk(HEAD.person), f"/desk/{HEAD_UNIT}:HEAD/acts/scorecard.complete-review"
    check = head.send(act, **AT)
    assert OWED in check.main.text
    assert UNRATED in check.main.text
    assert check.main.all("input", name="_version")  # it can be recorded
    ward.put(
        "scorecard.apply-reprimand", HEAD, batch="2026-05", document="VB1", criterion="P.1",
        points="-2", seen="0", **ward.of(A),
    )  # fmt: skip
    text = head.send(act, **AT).main.text
    assert (OWED in text, UNRATED in text) == (False, True)


def test_a_reprimand_never_deducted_is_named_up_to_the_proposal(ward, at_desk):
    reviewing(ward)
    ward.put("scorecard.complete-review", HEAD, **ward.of(A))
    ward.put(
        "meeting.hold", HEAD, season=SEASON, meeting="TB", kind="PREPARATORY", cluster="C1",
        chair=HEAD_UNIT, present=UNITS,
    )  # fmt: skip
    ward.put(
        "cluster.agree-scores", HEAD, season=SEASON, cluster="C1", meeting="TB", cards=[{"unit": A}]
    )
    clerk, desk = at_desk(STANDING.person), f"/desk/{STANDING.body}:STANDING_BODY"
    check = clerk.send(f"{desk}/acts/scorecard.verify", **AT)
    assert OWED in check.main.text
    confirm(clerk, check)
    ward.put("award.propose", COUNCIL, level="GK-PHUONG", document=PAPER, **ward.of(A))
    awards = clerk.read(f"/seasons/{SEASON}/awards").main.text
    assert "Chưa đúng quy định 0 Còn việc chưa xong 1" in awards
    assert OWED in awards
    assert OWED in clerk.read(f"/seasons/{SEASON}/papers").main.text


def test_a_head_who_changes_nothing_is_not_said_to_adjust(ward):
    reviewing(ward, HEAD_UNIT)
    (event,) = ward.put("scorecard.complete-review", HEAD, **ward.of(HEAD_UNIT)).events
    assert "rà soát chính đơn vị mình" in event.facts.words()
    assert "điều chỉnh" not in event.facts.words()


def test_a_blank_deduction_on_the_sheet_is_none(ward, at_desk):
    typed = {}
    for n, line in enumerate(lines()):
        typed |= {f"lines.{n}._": "criterion", f"lines.{n}.criterion": line["criterion"]}
        typed[f"lines.{n}.points"] = "" if line["criterion"] == "P.1" else line["points"]
    unit = at_desk(member(A).person)
    confirm(unit, unit.send(f"/desk/{A}:{member(A).role}/acts/scorecard.submit", **AT, **typed))
    sent = ward.stand.ledger.state(Scorecard, SEASON, A)
    assert sent.submission == 1


def test_an_untouched_sheet_has_no_criterion_scored(ward, at_desk):
    path = f"/desk/{A}:{member(A).role}/seasons/{SEASON}/units/{A}/self-score"
    says = at_desk(member(A).person).read(path).main.text
    assert "đã chấm 0 trên 6 tiêu chí" in says  # of eight: the bonus and the deduction may be blank
