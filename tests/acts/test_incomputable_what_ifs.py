"""A what-if whose result would be a guess is refused with the cause."""

import pytest

from ledger.kernel.refusals import Refused
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.acts.conftest import CRITERIA, HEAD, OFFICE, PAPER, UNITS, A, lines, member

YEAR = {"season": "2024"}


def without(office, position):
    return what_if(office.stand.ledger, Scenario(without=[position], **YEAR))


def test_the_leaders_result_cannot_be_left_out_from_under_a_formula(office):
    rule = {"kind": "quantitative", "formula": "AGAINST_LEADER", "target": "100"}
    criteria = [row | {"rule": rule} if row["code"] == "I.1" else row for row in CRITERIA]
    office.put(
        "criteria.issue", HEAD, cluster="C1", group="CHUNG", criteria=criteria, document=PAPER,
        reason="Thêm cách tính", **YEAR,
    )  # fmt: skip

    def submit(unit, measured):
        own = [{"criterion": "I.1", "measured": measured}, *lines()[1:]]
        return office.put("scorecard.submit", member(unit), lines=own, **office.of(unit)).position

    leader, follower = submit(A, "150"), submit(UNITS[3], "120")
    with pytest.raises(Refused, match=f"I.1 chấm so với đơn vị dẫn đầu, nên điểm của {UNITS[3]}"):
        without(office, leader)
    assert without(office, follower).units[0].after.figure is None


def test_a_figure_that_would_leave_its_range_is_named(office):
    office.reviewing(A, II_4="2")
    line = {"criterion": "II.4", **office.of(A)}
    raised = office.put(
        "scorecard.adjust", HEAD, seen="2", points="20", reason="Bổ sung", documents=[PAPER], **line
    )
    letter = {"printed": "Văn bản 12/UBND-VP", "date": "2024-11-05"}
    papers = [{"code": "VB1", "document": letter, "kind": "PHE_BINH", "units": [A]}]
    office.put("reprimand.forward", OFFICE, batch="T11", month="2024-11", documents=papers, **YEAR)
    office.put(
        "scorecard.apply-reprimand", HEAD, batch="T11", document="VB1", seen="20", points="15", **line
    )  # fmt: skip
    with pytest.raises(Refused, match=f"II.4 của {A} sẽ có .3,00 điểm, ngoài khoảng từ 0,00 đến"):
        without(office, raised.position)
