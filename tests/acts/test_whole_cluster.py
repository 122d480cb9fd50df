"""Acts on many cards at once: each does what the act on one card does, for all of them or none."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.kernel.refusals import Refused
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
from tests.acts.test_ranking import criteria, sent

OF_CLUSTER = {"season": "2024", "cluster": "C1"}
B, C = UNITS[3:5]


def stages(office):
    return {unit: row["stage"] for unit in UNITS if (row := office.score(unit))}


def test_one_act_opens_and_one_completes_the_reviews_that_wait(office):
    for unit in (A, B, HEAD_UNIT):
        office.submitted(unit)
    assert len(office.put("cluster.open-reviews", HEAD, **OF_CLUSTER).events) == 3
    assert set(stages(office).values()) == {"REVIEW"}
    office.submitted(C)
    done = office.put("cluster.complete-reviews", HEAD, with_deputy=True, **OF_CLUSTER)
    assert [e.facts.with_deputy for e in done.events] == [True] * 3
    own = {e.stream.rpartition("/")[2]: e.facts.conflict for e in done.events}
    assert own == {A: None, B: None, HEAD_UNIT: "OWN_UNIT"}
    assert stages(office)[C] == "SUBMITTED"


def test_a_notice_to_the_whole_cluster_leaves_out_who_sent_no_self_score(office):
    for unit in UNITS[:-1]:
        office.reviewed(unit)
    late = UNITS[-1]
    told = {"addressees": [{"kind": "UNIT", "code": A}], **OF_CLUSTER}
    office.refused(Refused, "cluster.notify-results", HEAD, **told)  # it may still be scored
    office.put("scorecard.miss", HEAD, season="2024", unit=late, reason="Không gửi")
    notified = office.put("cluster.notify-results", HEAD, **told).events
    assert {e.stream.rpartition("/")[2] for e in notified} == {*UNITS[:-1]}


def test_every_card_that_cannot_be_opened_is_named_and_none_is_opened(office):
    office.submitted(A)
    answer = office.refused(
        Refused, "cluster.open-reviews", HEAD, units=[A, B, "PX99", C], **OF_CLUSTER
    )
    assert [fault.path for fault in answer.errors] == [("units", 2), ("units", 1), ("units", 3)]
    assert stages(office) == {A: "SUBMITTED"}


def test_an_act_for_which_no_card_waits_says_so(office):
    answer = office.refused(Refused, "cluster.open-reviews", HEAD, **OF_CLUSTER)
    assert "chưa có phiếu nào để làm việc này: 7 phiếu ở bước" in answer.says


def test_the_council_verifies_all_agreed_cards_in_one_act(office):
    for unit in (A, B):
        office.agreed(unit)
    done = office.put("cluster.verify-scores", COUNCIL, document=PAPER, **OF_CLUSTER)
    assert [e.topic for e in done.events] == ["scorecard.verified.v1"] * 2
    assert office.total(A, "council") == Decimal("947.50")


@pytest.mark.clause("B.II.2")
def test_an_office_scores_its_criteria_of_many_units_in_one_act(office):
    criteria(office, **{"II.4": {"scored_by": "VP"}, "V.1": {"scored_by": "VP"}})
    for unit in (A, B):
        sent(office, unit, I_1="300")
        office.put("scorecard.open-review", HEAD, **office.of(unit))
    lines = [
        {"unit": unit, "criterion": c, "points": p}
        for unit in (A, B)
        for c, p in (("II.4", "15"), ("V.1", "10"))
    ]
    done = office.put("cluster.score", OFFICE, lines=lines, documents=[PAPER], **OF_CLUSTER)
    totals = [e.facts.total for e in done.events if e.stream.endswith(A)]
    assert totals == [None, Decimal("905.00")]
    assert office.total(B, "review") == Decimal("905.00")
    again = [{**lines[0], "points": "999"}, lines[1]]
    answer = office.refused(Refused, "cluster.score", OFFICE, lines=again, **OF_CLUSTER)
    assert {fault.path[:2] for fault in answer.errors} == {("lines", 0), ("lines", 1)}


@pytest.mark.clause("C.4")
def test_one_paper_rates_many_party_organisations_or_none(office):
    for unit in (A, B):
        office.submitted(unit)
    given = {
        "season": "2024", "status": "OFFICIAL", "rated_by": "Quận ủy", "as_of": "2024-11-30",
        "document": PAPER,
    }  # fmt: skip
    ratings = [{"organisation": f"DB-{u}", "level": "EXCELLENT"} for u in (A, B)]
    wrong = [*ratings, {"organisation": f"DB-{C}", "level": "GOOD", "covers": [A]}]
    answer = office.refused(Refused, "party-rating.record-all", PARTY, ratings=wrong, **given)
    assert answer.errors[0].path == ("ratings", 2, "covers")
    done = office.put(
        "party-rating.record-all", PARTY, date(2024, 12, 10), ratings=ratings, **given
    )
    assert [e.facts.level for e in done.events] == ["EXCELLENT"] * 2
    assert office.eligibility(A, "CITY_FLAG") == ("ELIGIBLE", "CITY_FLAG")


def test_who_may_not_act_on_one_card_may_not_on_many(office):
    for act, who in (("cluster.open-reviews", STANDING), ("cluster.verify-scores", member(A))):
        with pytest.raises(Exception, match="là việc của"):
            office.put(act, who, **OF_CLUSTER)


LEADER = {"kind": "quantitative", "formula": "AGAINST_LEADER", "target": "100"}


@pytest.mark.clause("B.II.1")
def test_the_self_scores_of_many_units_are_entered_on_their_behalf_as_if_each_had_sent_its_own(
    office,
):
    criteria(office, **{"I.1": {"rule": LEADER}})
    achieved = {A: "110", B: "120", C: "95"}

    def card(unit):
        own = {"criterion": "I.1", "measured": achieved[unit]}
        return [own, *(line for line in lines() if line["criterion"] != "I.1")]

    all_lines = [{"unit": unit, **line} for unit in achieved for line in card(unit)]
    answer = office.refused(
        Refused, "cluster.submit-scores", STANDING, lines=all_lines[1:], **OF_CLUSTER
    )
    assert [fault.says for fault in answer.errors] == [f"{A}: chưa chấm tiêu chí I.1"]
    assert not any(office.score(unit) for unit in achieved)
    done = office.put("cluster.submit-scores", STANDING, lines=all_lines, **OF_CLUSTER)
    assert [(e.stream, e.on_behalf_of) for e in done.events] == [
        (f"scorecard/2024/{unit}", unit) for unit in achieved
    ]
    together = {unit: office.total(unit, "self") for unit in achieved}
    assert len({*together.values()}) == len(achieved)
    for unit in achieved:
        office.put("scorecard.submit", member(unit), lines=card(unit), **office.of(unit))
    assert {unit: office.total(unit, "self") for unit in achieved} == together


def test_a_review_that_changes_nothing_is_opened_and_completed_in_one_act(office):
    for unit in (A, B):
        office.submitted(unit)
    office.refused(Refused, "cluster.complete-reviews", HEAD, **OF_CLUSTER)
    office.refused(
        Refused, "cluster.complete-reviews", HEAD, opening=True, units=[A, C], **OF_CLUSTER
    )
    assert set(stages(office).values()) == {"SUBMITTED"}
    entered = {"on_behalf_of": HEAD_UNIT, "source": PAPER, **OF_CLUSTER}
    done = office.put("cluster.complete-reviews", STANDING, opening=True, **entered)
    assert [(e.by, e.author.role) for e in done.events] == [(STANDING, "HEAD")] * 4
    assert stages(office) == {A: "REVIEWED", B: "REVIEWED"}


def test_verifying_all_clusters_needs_a_card_that_waits(office):
    everywhere = {"all_clusters": True, **OF_CLUSTER}
    office.refused(Refused, "cluster.verify-scores", STANDING, **everywhere)
    office.agreed(A)
    office.refused(Refused, "cluster.verify-scores", STANDING, units=[A, B], **everywhere)
    office.put("cluster.verify-scores", STANDING, **everywhere)
    assert stages(office) == {A: "VERIFIED"}
