"""What falls with a void event, and what readers say once it is gone."""

from typing import get_args

import pytest

from ledger.acts.correcting.void_cascade import Along
from ledger.aggregates.scorecard import Layer
from ledger.aggregates.unit import Unit
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.inspecting.signatures import cited_pdfs
from ledger.questions.owed.debts import debts
from tests.acts.conftest import CITY, FIRST, HEAD_UNIT, PAPER, STANDING, UNITS, A, lines, member
from tests.acts.test_standing_in import signed
from tests.acts.typed_words import Typist
from tests.exports.reporting.reading import copied, fed
from tests.season.laws import rows_of
from tests.season.readers import Readers


def void(office, receipt, along="ACT"):
    position = receipt.events[0].position
    return office.put("event.declare-error", STANDING, position=position, along=along, reason="sai")


@pytest.mark.parametrize("is_restored", [False, True])
def test_a_step_while_an_admission_was_void_does_not_fall_with_one(office, is_restored):
    office.put("unit.register", STANDING, code="MOI", name="Phường Mới", from_day=FIRST)
    admission = {"cluster": "C1", "unit": "MOI", "from_day": FIRST, "document": PAPER}
    first = office.put("cluster.admit", CITY, **admission)
    declaration = void(office, first)
    found = {"level": "CITY_FLAG", "standards": [{"standard": "Dẫn đầu", "met": True}]}
    office.put("award.find-standards", STANDING, document=PAPER, **found, **office.of("MOI"))
    if is_restored:
        void(office, declaration)
    second = first if is_restored else office.put("cluster.admit", CITY, **admission)
    assert [r.facts.position for r in void(office, second).events] == [second.position]


@pytest.mark.parametrize("step", ["escalate", "settle", "withdraw"])
def test_a_step_after_a_void_reopening_leaves_no_decision(office, step):
    put = Typist(office)
    put("dispute.raise", kind="RANKING", unit=A)
    put("dispute.escalate", document=PAPER)
    put("dispute.decide", outcome="STANDS")
    reopened = put("dispute.reopen")
    put(f"dispute.{step}")
    put("event.declare-error", STANDING, position=reopened)
    [row], [fed] = (
        disputes(ledger := office.stand.ledger, "2024").disputes,
        rows_of(ledger, "disagreements"),
    )
    assert (row.decided_on, row.outcome, fed["decided_on"], fed["outcome"]) == (None,) * 4


def test_a_notice_names_the_decision_that_set_points_on_a_void_self_score(office):
    put = Typist(office)
    office.agreed(A)
    put("dispute.raise", kind="SCORE", unit=A, criterion="I.3", claimed="70")
    put("dispute.escalate", document=PAPER)
    cut = {"unit": A, "criterion": "I.3", "points": "70", "seen": "75"}
    decided, sent = put("dispute.decide", effects=[cut]), office.card(A).past[0].position
    receipt = office.put("event.declare-error", STANDING, position=sent, reason="sai")
    assert f" {decided})" in receipt.notices[0]


@pytest.mark.parametrize("along", get_args(Along))
def test_in_each_mode_a_notice_names_the_award_that_went_by_a_void_rating(office, along):
    office.verified(A)
    office.rated(A)
    rated = office.stand.journal.head()[0]
    office.granted(A)
    receipt = office.put("event.declare-error", STANDING, position=rated, along=along, reason="sai")
    assert f"(sự kiện số {rated + 1})" in receipt.notices[0]


def test_a_card_whose_self_score_is_void_holds_up_no_verification(office):
    for unit in A, HEAD_UNIT:
        office.agreed(unit)
    Typist(office)("event.declare-error", STANDING, position=office.card(A).past[0].position)
    receipt = office.put("cluster.verify-scores", STANDING, season="2024", cluster="C1")
    assert [r.stream for r in receipt.events] == [f"scorecard/2024/{HEAD_UNIT}"]
    assert "không còn điểm tự chấm" in receipt.notices[0]


def test_what_was_sent_to_a_head_is_named_when_its_term_is_void(office):
    put, history = Typist(office), office.stand.journal.history("cluster/C1")
    term = next(r.position for r in history if vars(r.facts).get("role") == "HEAD")
    office.submitted(A)
    sent = put("year.remind"), put("inquiry.ask", of_head=True)
    [notice] = office.put("event.declare-error", STANDING, position=term, reason="sai").notices
    assert all(f"(sự kiện số {position})" in notice for position in sent)


def test_an_heir_loses_the_name_that_was_typed_for_it_by_mistake(office):
    put, heir = Typist(office), UNITS[5]
    renaming = {"name": "Phường Mới", "document": PAPER}
    typed = put("unit.rename", unit=heir, **renaming)
    put("unit.reorganise", transfers=[{"predecessor": UNITS[6], "successor": heir}])
    put("unit.rename", unit=A, corrects={"position": typed, "reason": "gõ nhầm"}, **renaming)
    assert office.stand.ledger.state(Unit, heir).past[-1].facts.name == f"Phường {heir}"


@pytest.mark.parametrize("along", get_args(Along))
def test_a_calendar_address_stays_and_is_named_when_its_season_is_void(office, along):
    put = Typist(office)
    opened = put("season.open", code="2025", starts_on="2025-01-01", ends_on="2025-12-31")
    address = put("calendar.issue-address", STANDING, season="2025")
    receipt = office.put(
        "event.declare-error", STANDING, position=opened, along=along, reason="sai"
    )
    assert [r.facts.position for r in receipt.events] == [opened]
    assert f"(sự kiện số {address})" in receipt.notices[0]


def test_a_debt_of_a_void_unit_waits_for_its_new_registration(office):
    put, ledger = Typist(office), office.stand.ledger

    def owed():
        found = debts(ledger.reckoning(), "2024", ledger.today())
        return [(one.code, one.debtor.role, one.ways[0].act) for one in found]

    office.agreed(A)
    office.granted(A)
    voided = put("event.declare-error", STANDING, position=office.card(A).past[0].position)
    put("award.flag-review", STANDING, because_of=voided, cause="SCORE_MOVED", level="CITY_FLAG")
    first = ledger.state(Unit, A).past[0]
    put("event.declare-error", STANDING, position=first.position)
    assert owed() == [("MOVED_AFTER_AWARD", "STANDING_BODY", "unit.register")]
    again = put("unit.register", STANDING, code=A, name=first.facts.name, from_day=FIRST)
    assert again not in [one.event.position for one in overrides_in(ledger.reckoning(), "2024")]
    assert owed() == [("MOVED_AFTER_AWARD", "COUNCIL", "award.close-review")]


def test_what_was_entered_for_a_body_is_named_when_that_is_void(office):
    put = Typist(office)
    body = put("body.register", STANDING, code="MOI", kind="INSPECTORATE", from_day=FIRST)
    entered = office.put(
        "conduct.record-discipline", STANDING, on_behalf_of="MOI", code="KL", form="REPRIMAND",
        leader=False, person="n-1", document=PAPER, **office.of(A),
    )  # fmt: skip
    [notice] = office.put("event.declare-error", STANDING, position=body, reason="sai").notices
    assert f"(sự kiện số {entered.position})" in notice


def test_a_proposal_corrected_to_an_earlier_day_goes_by_the_points_of_that_day(office):
    put = Typist(office)
    office.agreed(A)
    seen = office.card(A).figure("I.1", Layer.COUNCIL)
    for day, points in ("2024-12-21", seen - 200), ("2024-12-23", seen):
        line = {
            "criterion": "I.1",
            "points": points,
            "seen": office.card(A).figure("I.1", Layer.COUNCIL),
        }
        put("scorecard.determine", lines=[line], on=day)
    typed = put("award.propose", on="2024-12-24", document=PAPER)
    assert not office.stand.journal.at(typed).facts.contradicts
    put(
        "award.propose",
        on="2024-12-22",
        document=PAPER,
        corrects={"position": typed, "reason": "nhầm"},
    )
    assert office.stand.journal.history(f"award/2024/{A}")[-1].facts.contradicts


def test_a_flag_cites_no_file_of_a_void_act(office):
    put, ledger = Typist(office), office.stand.ledger
    office.agreed(A)
    office.granted(A)
    seen = office.card(A).figure("I.1", Layer.COUNCIL)
    cut = [{"criterion": "I.1", "points": seen - 200, "seen": seen}]
    entered = {"on_behalf_of": "HD", "source": signed(office, PAPER)}
    at = put("scorecard.determine", STANDING, lines=cut, **entered)
    assert ledger.journal.at(at + 1).source.file
    assert cited_pdfs(ledger, "2024", ledger.cut(None)[0])
    put("event.declare-error", STANDING, position=at)
    assert cited_pdfs(ledger, "2024", ledger.cut(None)[0]) == []


def test_a_follower_of_awards_learns_that_a_replaced_ground_is_void(office):
    put, readers = Typist(office), Readers(office.stand.ledger)
    low = [line | {"points": "0"} for line in lines()]
    first = office.put("scorecard.submit", member(A), lines=low, **office.of(A))
    put("award.propose")
    office.put("scorecard.submit", member(A), lines=low, **office.of(A))
    [before] = readers.follow("awards").values()
    void(office, first, "NOTHING")
    [row] = readers.follow("awards").values()
    assert (before["faults"], row["faults"]) == ("AGAINST_RULES", "AGAINST_RULES_NOW")


def test_the_reports_follow_a_voiding_in_a_stream_that_a_feed_does_not_name(office):
    put, stand = Typist(office), office.stand
    readers = Readers(stand.ledger)
    office.put("scorecard.submit", member(A), lines=lines(), **office.of(A))
    put("award.propose")
    paper = {
        "code": "PB",
        "document": {"printed": "9/UBND-VP", "date": "2024-11-05"},
        "units": [A],
        "kind": "PHE_BINH",
    }
    other = put("reprimand.forward", batch="T11", month="2024-11", documents=[paper])
    readers.keep_reports(stand.service)
    put("event.declare-error", STANDING, position=other)
    readers.keep_reports(stand.service)
    assert copied(stand.owner) == fed(stand.ledger)
