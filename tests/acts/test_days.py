"""Days that cannot be: what happened lies neither ahead of today nor before what it follows."""

from datetime import date, timedelta

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.days import day_fields
from ledger.kernel.refusals import Refused
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    HEAD,
    HEAD_UNIT,
    INSPECTORATE,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)

FAR = date(2099, 6, 1)
ADJUST = {
    "criterion": "I.3",
    "points": "70",
    "seen": "75",
    "reason": "rà soát",
    "documents": [PAPER],
}


@pytest.mark.parametrize("action", ACTIONS.values(), ids=lambda a: a.name)
def test_every_day_that_an_act_takes_is_said_to_have_passed_or_to_be_free_to_lie_ahead(action):
    assert [".".join(d.path) for d in day_fields(action.body) if d.mark is None] == []


def test_the_days_of_what_happened_are_told_from_those_that_may_lie_ahead():
    """The whole list, so that a new day is looked at by whoever adds it."""
    own = {
        (d.path[-1], d.mark.may_lie_ahead)
        for action in ACTIONS.values()
        for d in day_fields(action.body)
        if d.path != ("on",)
    }
    assert own == {
        *((name, False) for name in (
            "adopted_on", "as_of", "covered_from", "date", "ended_on", "first_day", "held_on", "kept_from",
            "known_on", "month", "occurred_on", "offence_from", "offence_to", "opened_on", "received_on",
            "registered_on", "sent_on",
        )),
        *((name, True) for name in (
            "dossier_deadline", "due", "ends_on", "from_day", "last_day", "on_day", "self_score_due",
            "starts_on", "to_day", "until",
        )),
    }  # fmt: skip


def test_nothing_is_recorded_as_having_happened_in_2099(office):
    answer = office.refused(
        Refused, "scorecard.submit", member(A), on=FAR, lines=lines(), **office.of(A)
    )
    assert [error.path for error in answer.errors] == [("on",)]
    assert "01/06/2099" in answer.says
    answer = office.refused(
        Refused, "meeting.hold", HEAD, season="2024", meeting="TK", kind="YEAREND", cluster="C1",
        chair=HEAD_UNIT, present=UNITS, held_on=FAR,
    )  # fmt: skip
    assert answer.field == "held_on"
    paper = {"printed": "QĐ 1", "date": "2099-06-01"}
    answer = office.refused(
        Refused, "matter.open", INSPECTORATE, code="VV1", kind="COMPLAINT", body="Thanh tra",
        document=paper, **office.of(A),
    )  # fmt: skip
    assert ("document", "date") in [error.path for error in answer.errors]


def test_today_has_come_and_tomorrow_has_not(office):
    """By the later of the two clocks: the tests' calendar stands still in 2024."""
    today = office.stand.ledger.latest_day()
    assert today > office.stand.ledger.today()
    office.put("scorecard.submit", member(A), today, lines=lines(), **office.of(A))
    tomorrow = today + timedelta(days=1)
    office.refused(
        Refused, "scorecard.submit", member(A), on=tomorrow, lines=lines(), **office.of(A)
    )


def test_an_act_with_a_day_to_come_is_told_all_else_that_is_wrong_with_it(office):
    answer = office.refused(
        Refused, "scorecard.submit", member(A), on=FAR, lines=lines(I_3="76"), **office.of(A)
    )
    place = next(n for n, line in enumerate(lines()) if line["criterion"] == "I.3")
    assert [error.path for error in answer.errors] == [("on",), ("lines", place, "points")]


def test_what_will_hold_is_recorded_ahead(office):
    office.put(
        "cluster.establish", CITY, FAR, code="C9", name="Cụm 9", kind="CUM", council="HD",
        from_day=FAR, document=PAPER,
    )  # fmt: skip
    office.put("role.grant", ADMIN, person="n-moi", body=A, role="MEMBER", from_day=FAR)
    office.put(
        "season.open", STANDING, code="2099", name="Năm thi đua 2099", kind="CALENDAR",
        starts_on=date(2099, 1, 1), ends_on=date(2099, 12, 31), council="HD",
    )  # fmt: skip
    office.put(
        "meeting.propose", HEAD, season="2024", meeting="TK", kind="YEAREND", cluster="C1",
        on_day=FAR,
    )  # fmt: skip


@pytest.mark.clause("B.II.2")
def test_a_figure_is_not_adjusted_before_the_unit_sent_its_self_score(office):
    office.put("scorecard.submit", member(A), date(2024, 12, 10), lines=lines(), **office.of(A))
    office.refused(Refused, "scorecard.open-review", HEAD, on=date(2024, 12, 9), **office.of(A))
    office.put("scorecard.open-review", HEAD, **office.of(A))
    answer = office.refused(
        Refused, "scorecard.adjust", HEAD, on=date(2024, 12, 9), **ADJUST, **office.of(A)
    )
    assert answer.field == "on"
    assert "10/12/2024" in answer.says
    office.put("scorecard.adjust", HEAD, date(2024, 12, 10), **ADJUST, **office.of(A))


def test_a_day_that_was_only_filled_in_refuses_nothing(office):
    office.submitted(A)  # today, which nobody said
    office.put("scorecard.open-review", HEAD, date(2024, 12, 1), **office.of(A))
    office.put("scorecard.adjust", HEAD, date(2024, 12, 2), **ADJUST, **office.of(A))


def test_a_self_score_that_was_an_error_binds_no_day(office):
    office.put("scorecard.submit", member(A), date(2024, 12, 15), lines=lines(), **office.of(A))
    wrong = office.stand.journal.head()[0]
    office.put("event.declare-error", member(A), position=wrong, reason="sai ngày")
    office.put("scorecard.submit", member(A), date(2024, 12, 5), lines=lines(), **office.of(A))
    office.put("scorecard.open-review", HEAD, date(2024, 12, 6), **office.of(A))


def test_a_meeting_is_not_held_before_it_was_convened(office):
    told = {"season": "2024", "meeting": "TK", "kind": "YEAREND", "cluster": "C1"}
    held = {"chair": HEAD_UNIT, "present": UNITS, **told}
    office.put("meeting.propose", HEAD, date(2024, 12, 10), on_day="2024-12-20", **told)
    answer = office.refused(Refused, "meeting.hold", HEAD, held_on="2024-12-09", **held)
    assert answer.field == "held_on"
    office.put("meeting.hold", HEAD, held_on="2024-12-10", **held)


def test_a_report_that_came_after_the_meeting_is_late_and_no_bar(office):
    told = {"season": "2024", "meeting": "TK", "kind": "YEAREND", "cluster": "C1"}
    office.put("meeting.propose", HEAD, date(2024, 12, 12), on_day="2024-12-09", **told)
    office.put("meeting.hold", HEAD, held_on="2024-12-09", chair=HEAD_UNIT, present=UNITS, **told)


def test_the_council_does_not_decide_before_it_was_reported_to(office):
    of = {"season": "2024", "dispute": "YK1"}
    office.put(
        "dispute.raise", member(A), date(2024, 12, 5), season="2024", cluster="C1", code="YK1",
        kind="RANKING", reason="xếp sai",
    )  # fmt: skip
    report = {"reason": "chưa thống nhất", **of}
    office.refused(Refused, "dispute.escalate", HEAD, on=date(2024, 12, 4), **report)
    office.put("dispute.escalate", HEAD, date(2024, 12, 8), **report)
    decided = {"document": PAPER, "reasons": "giữ nguyên", **of}
    office.refused(Refused, "dispute.decide", COUNCIL, on=date(2024, 12, 7), **decided)
    office.put("dispute.decide", COUNCIL, date(2024, 12, 8), **decided)


def test_an_inspection_does_not_end_before_it_began(office):
    for code, day in (("TT1", "2024-10-05"), ("TT2", "2024-11-20")):
        office.put(
            "conduct.open-inspection", INSPECTORATE, code=code, body="Thanh tra quận",
            signs_of_violation=False, opened_on=day, **office.of(A),
        )  # fmt: skip
    ended = {"outcome": "CLEAN", "document": PAPER, **office.of(A)}
    conclude = "conduct.conclude-inspection"
    office.refused(Refused, conclude, INSPECTORATE, on=date(2024, 10, 4), inspection="TT1", **ended)
    office.put(conclude, INSPECTORATE, date(2024, 10, 5), inspection="TT1", **ended)


def test_a_season_is_not_closed_before_it_began(office):
    year = {"starts_on": date(2025, 1, 1), "ends_on": date(2025, 12, 31), "kind": "CALENDAR"}
    office.put("season.open", STANDING, code="2025", name="Năm 2025", council="HD", **year)
    close = {"season": "2025", "reason": "đã tổng kết"}
    answer = office.refused(Refused, "season.close", STANDING, on=date(2024, 12, 31), **close)
    assert answer.field == "on"
    office.put("season.close", STANDING, date(2025, 1, 1), **close)


def test_a_month_to_come_has_no_papers_yet(office):
    batch = {"season": "2024", "batch": "X", "nil": True}
    answer = office.refused(Refused, "reprimand.forward", OFFICE, month="2099-11", **batch)
    assert answer.field == "month"


def test_an_explanation_is_not_answered_before_it_was_given(office):
    office.reviewing(A)
    told = {"criterion": "I.3", "explanation": "đủ minh chứng", **office.of(A)}
    given = office.put("scorecard.explain", member(A), date(2024, 12, 12), **told).position
    answer = {"explanation": given, "accepted": True, **office.of(A)}
    office.refused(Refused, "scorecard.answer-explanation", HEAD, on=date(2024, 12, 11), **answer)
    office.put("scorecard.answer-explanation", HEAD, date(2024, 12, 12), **answer)


def test_a_refused_day_quotes_the_earlier_step_without_the_code_of_a_stream(office):
    copied = office.put(
        "criteria.clone", STANDING, date(2024, 4, 2), season="2024", cluster="C1", group="CHUNG",
        from_season="2024", reason="ban hành lại", on_behalf_of=HEAD_UNIT, source=PAPER,
    )  # fmt: skip
    says = office.refused(
        Refused,
        "event.object",
        member(HEAD_UNIT),
        on=date(2024, 4, 1),
        entry=copied.position,
        reason="sai",
    ).says
    assert "chép từ" in says
    assert "criteria/" not in says
