"""Days that cannot be, by what was recorded elsewhere: a meeting, a score, a paper, a deadline."""

from datetime import date

import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.journal.journal import Act, Mandate
from ledger.kernel.refusals import Refused
from tests.acts.conftest import HEAD, PAPER, A, lines, member

C1 = {"season": "2024", "cluster": "C1"}


@pytest.mark.clause("B.I")
def test_criteria_are_not_reported_before_they_were_issued(office):
    report = {"group": "CHUNG", "to": ["COUNCIL"], **C1}
    answer = office.refused(Refused, "criteria.report", HEAD, on=date(2024, 3, 19), **report)
    assert answer.field == "on"
    assert "đứng trước ngày 20/03/2024 của việc phải có trước" in answer.says
    office.put("criteria.report", HEAD, date(2024, 3, 20), **report)


@pytest.mark.clause("A.II.3.N-3")
def test_agreed_scores_are_not_reported_before_the_meeting_that_agreed_them(office):
    office.agreed(A)  # at a meeting of 21/12
    report = {"meeting": f"TB-{A}", **C1}
    answer = office.refused(
        Refused, "year.report-agreed-scores", HEAD, sent_on="2024-12-20", **report
    )
    assert answer.field == "sent_on"
    assert "đứng trước ngày 21/12/2024 của việc phải có trước" in answer.says
    office.refused(Refused, "year.report-agreed-scores", HEAD, on=date(2024, 12, 20), **report)
    office.put("year.report-agreed-scores", HEAD, sent_on="2024-12-21", **report)


@pytest.mark.clause("B.II.4")
def test_nothing_is_agreed_on_a_day_before_the_meeting_it_was_agreed_at(office):
    office.reviewed(A)
    agree = {"meeting": office.prepared(), "cards": [{"unit": A}], **C1}
    answer = office.refused(Refused, "cluster.agree-scores", HEAD, on=date(2024, 12, 20), **agree)
    assert answer.field == "on"
    office.put("cluster.agree-scores", HEAD, date(2024, 12, 21), **agree)


@pytest.mark.clause("B.II.1")
def test_no_self_score_is_missing_before_its_last_day_is_over(office):
    adopt = {"kind": "REGULATION", "document": PAPER, "self_score_due": "2024-12-05", **C1}
    office.put("year.adopt-document", HEAD, date(2024, 3, 25), **adopt)
    miss = {"reason": "không gửi", **office.of(A)}
    answer = office.refused(Refused, "scorecard.miss", HEAD, on=date(2024, 12, 5), **miss)
    assert answer.field == "on"
    assert "05/12/2024" in answer.says
    office.put("scorecard.miss", HEAD, date(2024, 12, 6), **miss)


@pytest.mark.clause("A.I.3")
def test_a_score_is_not_disputed_before_the_unit_sent_it(office):
    office.put("scorecard.submit", member(A), date(2024, 12, 3), lines=lines(), **office.of(A))
    dispute = {
        "code": "YK1", "kind": "SCORE", "unit": A, "criterion": "I.3", "claimed": "70",
        "reason": "xếp sai", **C1,
    }  # fmt: skip
    answer = office.refused(Refused, "dispute.raise", member(A), on=date(2024, 1, 22), **dispute)
    assert answer.field == "on"
    assert "đứng trước ngày 03/12/2024 của việc phải có trước" in answer.says
    office.put("dispute.raise", member(A), date(2024, 12, 3), **dispute)


@pytest.mark.clause("A.I.3")
def test_a_criterion_is_disputed_on_any_day(office):
    """Its figure is not: units differ on the table itself long before anybody is scored by it."""
    office.put("scorecard.submit", member(A), date(2024, 12, 3), lines=lines(), **office.of(A))
    office.put(
        "dispute.raise", member(A), date(2024, 1, 22),
        code="YK1", kind="CRITERION", unit=A, criterion="I.3", reason="không hợp với phường", **C1,
    )  # fmt: skip


def test_a_day_that_an_act_has_for_itself_was_named_and_binds_later_ones():
    """So it is in a season load, whose files name the days, and in the demo."""
    named = Mandate(by=HEAD, on=date(2024, 12, 1))
    assert (
        Act(Scorecard, "scorecard/2024/PX01", lambda _: (), on=date(2024, 3, 1))
        .apply_overrides(named)
        .dated
    )
    assert (
        not Act(Scorecard, "scorecard/2024/PX01", lambda _: (), on=date(2024, 12, 1))
        .apply_overrides(named)
        .dated
    )
    assert not Act(Scorecard, "scorecard/2024/PX01", lambda _: ()).apply_overrides(named).dated
