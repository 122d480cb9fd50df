"""Whatever act moves a place or leaves it tied, somebody is told, until the offices follow it."""

from datetime import date
from typing import NamedTuple

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.acts.act import ACTIONS
from ledger.desk.forms.choices import Choices
from ledger.questions.answer import event_view
from ledger.questions.awarding.award_register import award_register
from ledger.questions.working_year.turns import turns
from ledger.questions.working_year.year import year
from tests.acts.conftest import CITY, COUNCIL, DISTRICT, HEAD, OFFICE, PAPER, PARTY, STANDING, A
from tests.conftest import standing
from tests.desk.debtors import Debtors
from tests.desk.matters import (
    CASES,
    CONFERENCE,
    DECISION,
    FLAG,
    LOCAL,
    MERIT,
    TODAY,
    YEAR,
    YK,
    B,
    C,
    Case,
    D,
    after_nominations,
    award,
    report,
    tie,
    uphold,
)
from tests.pages.clerk import Clerk, value_of
from tests.season.turns import somebody_has_the_turn

pytestmark = pytest.mark.slow
SIGNED, WHY = {"document": PAPER, **YEAR}, {"reason": "Theo số liệu quyết toán"}
HOLDERS = {A: FLAG, B: MERIT, C: LOCAL}


@pytest.fixture
def office(postgres, template):
    """A has 947.50 points and B 945.50, both nominated; C has 942.50 and D 937.50."""
    with standing(postgres, after_nominations(postgres, template)) as stand:
        stand.ledger.today = lambda: TODAY
        yield Debtors(stand)


def grantor(level):
    return DISTRICT if level == LOCAL else CITY


def go_on_to(office, stage):
    for unit, level in HOLDERS.items() if stage != "NOMINATED" else ():
        office.put("award.propose", COUNCIL, unit=unit, level=level, **SIGNED)
        if stage == "GRANTED":
            given = {"unit": unit, "level": level, "outcome": "GRANTED"}
            office.put("award.decide", grantor(level), **given, **SIGNED)


def cancel(office, unit):
    level = HOLDERS[unit]
    given = {"unit": unit, "level": level, "ground": "UNLAWFUL_APPRAISAL"}
    office.put("award.cancel", grantor(level), **given, **WHY, **SIGNED)


def lost(office):
    return [(debt.unit, debt.level) for debt in office.owed(code="PLACE_LOST")]


def asked(office, by, act):
    """Return the units for which a role's list of work leads to an act."""
    listed = turns(office.stand.ledger, "2024", by)
    return sorted(unit for turn in listed if turn.act == act for unit in turn.units)


def opened(office, by, path):
    clerk = Clerk(TestClient(office.app))
    clerk.client.cookies.set("thidua-session", sessions.begin(office.stand.ledger, by.person))
    clerk.open(path)
    return clerk.page.main


def presets(office, by=COUNCIL, query=""):
    """Return the awards that a new sheet of proposals has filled in, by unit."""
    page = opened(office, by, f"/desk/{by.body}:{by.role}/seasons/2024/awards/proposals{query}")
    fields = {f.attributes.get("name", ""): f for f in (*page.all("input"), *page.all("select"))}
    return {
        value_of(fields[name.removesuffix("level") + "unit"])[0]: level
        for name, field in fields.items()
        if name.endswith(".level") and (level := value_of(field)[0])
    }


# The same points give the same lost place, whichever act set them


def determine(office, unit, points, on=None, seen=380, **more):
    lines = [{"criterion": "I.1", "points": str(points), "seen": str(seen)}]
    given = {"unit": unit, "lines": lines, **WHY, **SIGNED, **more}
    return office.put("scorecard.determine", COUNCIL, on, **given)


def decide(office, unit, points):
    about = {"kind": "SCORE", "unit": unit, "criterion": "I.1", "claimed": str(points)}
    effects = [{"unit": unit, "criterion": "I.1", "points": str(points), "seen": "380"}]
    report(office, case := Case(unit, about, "", {"effects": effects}))
    return uphold(office, case)


def answer_withdrawal(office, unit, points):
    paper = {"printed": "Số 2210/UBND-VP", "date": "2024-11-12"}
    listed = [{"code": "VB1", "document": paper, "kind": "PHE_BINH", "units": [unit]}]
    office.put("reprimand.forward", OFFICE, batch="T11", month="2024-11", documents=listed, **YEAR)
    cited = [{"batch": "T11", "document": "VB1"}]
    determine(office, unit, 379.75, reprimands=cited)
    withdrawn = office.put("reprimand.withdraw", OFFICE, batch="T11", code="VB1", **WHY, **SIGNED)
    return determine(office, unit, points, seen=379.75, withdrawals=[withdrawn.position])


def correct(office, unit, points):
    wrong = {"position": determine(office, unit, 380.25).position, "reason": "Gõ nhầm"}
    return determine(office, unit, points, corrects=wrong)


def type_late(office, unit, points):
    return determine(office, unit, points, CONFERENCE)


class Move(NamedTuple):
    """New points on a unit's line of 380, and the units that fall by them."""

    unit: str
    points: float
    falling: tuple[str, ...]


MOVES = [Move(D, 395, (A, B, C)), Move(D, 389, (B, C)), Move(A, 365, (A,)), Move(D, 382, ())]


@pytest.mark.rotates(parts=7)
@pytest.mark.parametrize("stage", ["NOMINATED", "PROPOSED", "GRANTED"])
@pytest.mark.parametrize("move", MOVES, ids=str)
@pytest.mark.parametrize("act", [determine, decide, answer_withdrawal, correct, type_late])
def test_the_same_points_give_the_same_lost_place_whichever_act_set_them(office, act, move, stage):
    go_on_to(office, stage)
    receipt = act(office, move.unit, move.points)
    falling = [(u, HOLDERS[u]) for u in move.falling if (u, stage) != (C, "NOMINATED")]
    # Only a council's decision also asks about the units that it raised.
    risen = [d for d in office.owed(code="PLACE_LOST") if "đơn vị được xét" in d.says]
    assert act is decide or not risen
    debts = [debt for debt in office.owed(code="PLACE_LOST") if debt not in risen]
    assert [(debt.unit, debt.level) for debt in debts] == falling
    assert {debt.cause for debt in debts} <= {event.position for event in receipt.events}
    assert all(("Hội đồng" in debt.says) == (act is decide) for debt in debts)


@pytest.mark.resting
def test_the_council_and_its_clerk_are_told_and_the_overtaken_units_are_not_preset(office):
    assert presets(office) == {A: FLAG, B: MERIT}
    determine(office, C, 390)
    assert not presets(office).items() & {(A, FLAG), (B, MERIT)}
    somebody_has_the_turn("2024", office.stand)
    for by in (COUNCIL, STANDING):
        work = opened(office, by, f"/desk/{by.body}:{by.role}/seasons/2024/work").text
        assert "Đã được suy tôn Cờ thi đua Thành phố, nhưng theo thứ hạng suất đó về" in work
    for unit, level in {C: FLAG, A: MERIT}.items():
        office.put("award.nominate", HEAD, unit=unit, level=level, meeting="TK", **YEAR)
    assert not office.owed()
    assert presets(office) == {C: FLAG, A: MERIT, B: LOCAL}


def test_an_overtaken_proposal_is_not_passed_on_until_a_review_keeps_it(office):
    go_on_to(office, "PROPOSED")
    determine(office, D, 389)
    assert asked(office, DISTRICT, "award.propose-all") == [A]
    assert presets(office, DISTRICT, "?upward=1") == {A: FLAG}
    office.follow(office.owed(unit=B)[0], COUNCIL, "award.close-review")
    assert asked(office, DISTRICT, "award.propose-all") == [A, B]


def test_a_rivals_revised_rating_takes_a_place(office):
    def rate(level, seen):
        given = {"organisation": f"DB-{D}", "level": level, "seen": seen, "rated_by": "Quận ủy"}
        office.put("party-rating.revise", PARTY, **given, **WHY, **SIGNED)

    rate("COMPLETED", "EXCELLENT")
    determine(office, D, 395)
    assert not lost(office)
    rate("EXCELLENT", "COMPLETED")
    assert lost(office) == [(A, FLAG), (B, MERIT)]


def test_a_review_ends_one_loss_and_not_the_next(office):
    determine(office, D, 389)
    office.pay(COUNCIL, ("award.close-review", "award.nominate"), unit=B)
    determine(office, D, 380, seen=389)
    assert not lost(office)
    determine(office, D, 389)
    assert lost(office) == [(B, MERIT)]


def test_a_nomination_that_is_typed_after_the_paper_that_overtook_it_has_lost_its_place(office):
    determine(office, D, 389, date(2024, 12, 24))
    determine(office, D, 380, date(2024, 12, 26), seen=389)
    given = {"unit": D, "level": MERIT, "meeting": "TK", **YEAR}
    office.put("award.nominate", HEAD, date(2024, 12, 25), **given)
    assert (D, MERIT) in lost(office)


def test_a_nomination_that_never_had_a_place_loses_none(office):
    office.put("award.nominate", HEAD, unit=D, level=FLAG, meeting="TK", **YEAR)
    determine(office, D, 379)
    assert not office.owed()


# An open tie


def test_an_open_tie_for_an_award_is_the_councils_task_until_it_is_ordered(office):
    determine(office, D, 385)
    [debt] = office.owed()
    assert (debt.code, debt.unit, debt.level) == ("TIE_UNORDERED", C, LOCAL)
    assert debt.says == f"ngang điểm với {D} ở suất Giấy khen"
    somebody_has_the_turn("2024", office.stand)
    office.pay(COUNCIL, ("guidance.decide-tie",), typed={"units": [f"Phường {C}", f"Phường {D}"]})


def test_a_tie_that_a_grant_has_answered_is_no_task(office):
    determine(office, D, 385)
    office.put("award.decide", DISTRICT, unit=D, level=LOCAL, outcome="GRANTED", **SIGNED)
    assert not office.owed()


def test_a_tie_with_the_holder_of_an_award_is_a_task(office):
    go_on_to(office, "GRANTED")
    determine(office, D, 385)
    assert [debt.code for debt in office.owed()] == ["PLACE_LOST", "TIE_UNORDERED"]
    office.put(
        "guidance.decide-tie", COUNCIL, cluster="C1", level=LOCAL, units=[C, D], **WHY, **SIGNED
    )
    assert not office.owed()


def test_a_disputed_tie_is_asked_for_once_and_again_if_the_decision_leaves_it_open(office):
    report(office, CASES["RANKING"]._replace(before=tie))
    assert not office.owed(code="TIE_UNORDERED")
    office.put("dispute.decide", COUNCIL, outcome="STANDS", **DECISION, **YK)
    assert [debt.level for debt in office.owed(code="TIE_UNORDERED")] == [FLAG]


# What follows a lost place


def test_after_cancellations_the_lists_ask_for_the_units_that_have_the_places(office):
    go_on_to(office, "GRANTED")
    office.stand.ledger.today = lambda: date(2025, 1, 10)
    determine(office, C, 390)
    cancel(office, A)
    cancel(office, B)
    assert asked(office, HEAD, "award.nominate") == [A, C]
    form = Choices(office.stand.ledger, COUNCIL, ACTIONS["award.propose"], YEAR | {"unit": A})
    assert form.expected_award != FLAG
    for unit, level in {C: FLAG, A: MERIT}.items():
        office.put("award.nominate", HEAD, unit=unit, level=level, meeting="TK", **YEAR)
    assert not asked(office, HEAD, "award.nominate")
    assert asked(office, COUNCIL, "award.propose-all") == [A, C]
    cancel(office, C)
    assert asked(office, COUNCIL, "award.propose-all") == [A, B, C]
    assert presets(office) == {C: FLAG, A: MERIT, B: LOCAL}
    office.put("award.propose", COUNCIL, unit=B, level=LOCAL, **SIGNED)
    assert asked(office, COUNCIL, "award.propose-all") == [A, C]


@pytest.mark.parametrize("by_council", [True, False])
def test_a_nomination_that_has_ended_is_not_being_prepared(office, by_council):
    votes = [{"unit": B, "in_favour": 4}]
    office.put(
        "award.record-ballot", STANDING, level=MERIT, members=4, present=4, results=votes, **SIGNED
    )
    if by_council:
        report(office, CASES["NOMINATION"])
        uphold(office, CASES["NOMINATION"])
        assert B not in [*asked(office, COUNCIL, "award.propose-all"), *presets(office)]
    else:
        office.put("award.nominate", HEAD, unit=B, level=FLAG, meeting="TK", **YEAR)
    rows = award_register(office.stand.ledger, "2024").awards
    [row] = (row for row in rows if (row.unit, row.level) == (B, MERIT))
    assert (row.status, row.status_says) == ("PREPARED", "không còn được suy tôn")
    page = opened(office, STANDING, "/seasons/2024/awards").text
    assert "không còn được suy tôn" in page
    assert "đang chuẩn bị" not in page


@pytest.mark.parametrize(("day", "is_at_it"), [(CONFERENCE, True), (date(2025, 1, 10), False)])
def test_only_a_nomination_of_its_day_is_told_as_the_conferences(office, day, is_at_it):
    office.stand.ledger.today = lambda: date(2025, 1, 10)
    office.put("award.nominate", HEAD, day, unit=C, level=MERIT, meeting="TK", **YEAR)
    shown = event_view(award(office, C).past[-1])
    assert ("tại cuộc họp TK" in shown.says, shown.by_meeting) == (is_at_it, is_at_it)


@pytest.mark.parametrize(
    ("before", "is_at_it"), [(None, True), ("OVERTAKEN", False), ("CANCELLED", False)]
)
def test_an_undated_nomination_is_the_conferences_unless_it_replaces_one(office, before, is_at_it):
    office.stand.ledger.today = lambda: date(2025, 1, 10)
    if before == "OVERTAKEN":
        report(office, CASES["SCORE"])
        uphold(office, CASES["SCORE"])
    elif before:
        go_on_to(office, "GRANTED")
        cancel(office, B)
    made = office.put("award.nominate", HEAD, unit=D, level=MERIT, meeting="TK", **YEAR).events[0]
    assert (made.on, made.dated) == (date(2025, 1, 10), None)
    [conference] = (
        m for m in year(office.stand.ledger, "2024", "C1").meetings if m.meeting == "TK"
    )
    assert (made.position in {one.position for one in conference.outcomes}) == is_at_it
    assert event_view(made).by_meeting == is_at_it
