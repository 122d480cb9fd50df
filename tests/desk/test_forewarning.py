"""The check page tells of a strong signal first, asks why, and refuses nothing."""

from datetime import date
from hashlib import sha256

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.inspection.signals.query import signals, signals_of_preview
from ledger.questions.inspecting.event_list import EventListFilter, event_list
from ledger.questions.inspecting.inquiries import inquiries
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    CRITERIA,
    DEPUTY_UNIT,
    FIRST,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    A,
    actor,
    lines,
    member,
)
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


def test_a_head_is_warned_of_deciding_its_own_matter_unless_it_lowers_its_score(head):
    for points, is_warned in (("329", False), ("331", True)):
        check = adjusting(head, HEAD_UNIT, "330", points).main.text
        assert ("quyết định việc của chính mình" in check) == is_warned
        assert ("Xung đột lợi ích" in check) == is_warned


@pytest.mark.parametrize(("points", "is_shown"), [("329", False), ("331", True)])
def test_a_head_that_lowers_its_own_score_is_shown_no_conflict_but_keeps_the_field(
    head, points, is_shown
):
    confirm(head, adjusting(head, HEAD_UNIT, "330", points))
    at = head.recorded
    for path in (f"/events/{at}", f"/seasons/2024/units/{HEAD_UNIT}/scorecard"):
        assert ("Xung đột lợi ích" in head.read(path).main.text) == is_shown
    answer = head.client.get(f"/v1/events/{at}").text
    assert '"conflict":"OWN_UNIT"' in answer
    assert "is_own_loss" not in answer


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
    assert event_list(head.ledger, "2024", EventListFilter(change="ANY")).total == 1
    assert event_list(head.ledger, "2024", EventListFilter(unexplained=True)).total == 0


def test_a_head_who_cuts_the_others_is_told_of_its_own_unit_and_says_why_once(office, at_desk):
    table = [{**one, "scored_by": "HEAD"} if one["code"] == "I.1" else one for one in CRITERIA]
    office.put(
        "criteria.issue", HEAD, season="2024", cluster="C1", group="CHUNG", criteria=table,
        bonus_inside=True, document=PAPER, reason="giao cụm trưởng chấm",
    )  # fmt: skip
    for unit, own in ((HEAD_UNIT, "370"), (DEPUTY_UNIT, "369"), (A, "385")):
        office.reviewing(unit, I_1=own)
    own = {"criterion": "I.1", "points": "380", "reason": "đủ", **office.of(HEAD_UNIT)}
    office.put("scorecard.score", HEAD, **own)
    head, place = at_desk(HEAD.person), {"o.season": "2024", "o.unit": A}
    assert not strong(head)
    path = f"/desk/{HEAD_UNIT}:HEAD/acts/scorecard.score"
    check = head.send(path, criterion="I.1", points="378", **place)
    confirm(head, check, _why=WHY)
    (signal,) = strong(head)
    said = signal.says.replace("cụm, khối trưởng", "cụm trưởng")
    assert (signal.signal, said in check.main.text) == ("OWN_UNIT", True)
    assert "UNEXPLAINED" not in {s.signal for s in signals(head.ledger, "2024").signals}
    assert head.client.get("/v1/seasons/2024/events?unexplained=1").json()["total"] == 0


def test_a_head_who_cuts_the_unit_just_above_its_own_is_told(office, at_desk):
    for unit, own in ((HEAD_UNIT, "335"), (A, "338"), (DEPUTY_UNIT, "200")):
        office.reviewing(unit, I_1=own)
    head = at_desk(HEAD.person)
    check = adjusting(head, A, "338", "318")
    confirm(head, check, _why=WHY)
    (signal,) = strong(head)
    said = signal.says.replace("cụm, khối trưởng", "cụm trưởng")
    assert (signal.signal, said in check.main.text) == ("RIVAL", True)


def test_an_award_against_the_rules_is_told_and_its_reason_outlasts_a_forgotten_tick(
    office, at_desk
):
    office.verified(A, I_1="200")
    office.rated(A)
    city, typed = (
        at_desk(CITY.person),
        {"o.season": "2024", "o.unit": A, "document.printed": "QĐ 9"},
    )
    check = city.send(
        "/desk/TP:CITY/acts/award.decide", outcome="GRANTED", level="CITY_FLAG", **typed
    )
    check = confirm(city, check, _why=WHY)
    assert warned(check)[0].text == WHY
    confirm(city, check, _why=WHY, _sure="1")
    (signal,) = strong(city)
    assert "Về điều chưa đúng quy định nêu dưới đây" in check.main.text
    assert "TRÁI với kết quả xét" in check.main.text
    assert signal.says not in check.main.text  # the finding tells it
    assert [one.signal for one in inquiries(city.ledger, "2024").volunteered] == [signal.key]


def test_a_file_that_a_unit_of_another_cluster_cites_is_told(office):
    ledger, other, since = office.stand.ledger, "PX50", {"from_day": FIRST}
    office.put(
        "cluster.establish", CITY, FIRST, code="C2", name="Cụm 2", kind="CUM", council="HD",
        document=PAPER, **since,
    )  # fmt: skip
    office.put("unit.register", STANDING, FIRST, code=other, name="Phường Xa", **since)
    office.put("role.grant", ADMIN, FIRST, person=f"n-{other}", body=other, role="MEMBER", **since)
    of = {"season": "2024", "cluster": "C2"}
    office.put("cluster.admit", CITY, FIRST, cluster="C2", unit=other, document=PAPER, **since)
    office.put("cluster.assign-leadership", COUNCIL, FIRST, unit=other, role="HEAD", **of, **since)
    office.put(
        "criteria.issue", actor(f"n-{other}", other, "HEAD"), group="CHUNG", criteria=CRITERIA,
        bonus_inside=True, document=PAPER, **of,
    )  # fmt: skip
    ledger.keep_file(b"signed", "text/plain", by=member(other), command="gửi")

    def citing(printed):
        first, *rest = lines()
        evidence = [{"printed": printed, "file": sha256(b"signed").hexdigest()}]
        return [{**first, "evidence": evidence}, *rest]

    office.put("scorecard.submit", member(other), lines=citing("Báo cáo 1"), **office.of(other))
    for printed, raised in (("Báo cáo 1", []), ("Báo cáo 2", [(A, other)])):
        body = ACTIONS["scorecard.submit"].body(lines=citing(printed))
        seen = rehearse(ledger, "scorecard.submit", office.of(A), body, by=member(A))
        assert [signal.units for signal in signals_of_preview(ledger, seen.events)] == raised
