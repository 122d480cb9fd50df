"""The check page tells of a strong signal first, asks why, and refuses nothing."""

from datetime import date

import pytest

from ledger.questions.inquiries import inquiries
from ledger.signals.query import signals
from tests.acts.conftest import CRITERIA, DEPUTY_UNIT, HEAD, HEAD_UNIT, PAPER, A
from tests.desk.test_recording import confirm

WHY = "Minh chứng đến muộn."


@pytest.fixture
def head(office, at_desk):
    """The head, whose own unit has 897.50 points and was notified of them."""
    for unit in (A, DEPUTY_UNIT):
        office.reviewed(unit)
    office.reviewed(HEAD_UNIT, I_1="330")
    office.put(
        "cluster.notify-results", HEAD, date(2024, 12, 11), season="2024", cluster="C1",
        units=[HEAD_UNIT], addressees=[{"kind": "UNIT", "code": HEAD_UNIT}],
    )  # fmt: skip
    return at_desk(HEAD.person)


def adjusting(head, unit, seen, points):
    place = {"o.season": "2024", "o.unit": unit, "documents.0.printed": "Báo cáo số 5"}
    return head.send(
        f"/desk/{HEAD_UNIT}:HEAD/acts/scorecard.adjust", criterion="I.1", seen=seen,
        points=points, reason="theo báo cáo", **place,
    )  # fmt: skip


def warned(page):
    assert page.main.all("input", name="_version"), page.main.text  # it can be recorded
    return page.main.all("textarea", name="_why")


def strong(browser):
    return [s for s in signals(browser.ledger, "2024").signals if s.strength == "STRONG"]


def test_a_head_who_lifts_their_own_unit_over_a_threshold_is_told_first_and_says_why(head):
    check, before = adjusting(head, HEAD_UNIT, "330", "333"), head.recorded
    check = confirm(head, check, _why=f"{WHY}\x07")
    assert head.recorded == before
    assert "ký tự điều khiển" in check.main.text
    assert WHY in warned(check)[0].text
    assert WHY in confirm(head, check, _why=WHY).main.text

    (signal,) = strong(head)
    assert signal.signal == "CROSSED"
    assert check.main.text.index(signal.says) < check.main.text.index("Chưa ghi gì")
    change, reason = head.ledger.journal.since(before)
    assert (reason.command, reason.causation) == (change.command, change.position)
    (given,) = inquiries(head.ledger, "2024").volunteered
    assert (given.signal, given.event.reason) == (signal.key, WHY)
    assert not warned(adjusting(head, A, "380", "379"))  # that signal is there already


def test_an_honest_change_is_quiet_and_a_warning_needs_no_answer(head):
    assert not warned(adjusting(head, A, "380", "376"))
    check, before = adjusting(head, HEAD_UNIT, "330", "333"), head.recorded
    assert warned(check)
    confirm(head, check, _why="")
    assert head.recorded == before + 1
    assert strong(head)


def test_the_reason_given_there_is_the_reason_of_a_change_that_had_none(office, at_desk):
    table = [{**one, "scored_by": "HEAD"} if one["code"] == "I.1" else one for one in CRITERIA]
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", criteria=table,
        bonus_inside=True, document=PAPER, reason="giao cụm trưởng chấm",
    )  # fmt: skip
    office.reviewing(A)
    head, place = at_desk(HEAD.person), {"o.season": "2024", "o.unit": A}
    path = f"/desk/{HEAD_UNIT}:HEAD/acts/scorecard.score"
    check = head.send(path, criterion="I.1", points="320", **place)
    assert "không ghi lý do" in check.main.text
    confirm(head, check, _why=WHY)
    assert "UNEXPLAINED" not in {s.signal for s in signals(head.ledger, "2024").signals}
