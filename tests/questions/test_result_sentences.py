"""What a unit is told where Giấy khen has a number, and of facts that are no obstacle now."""

import pytest

from ledger.aggregates.award import Award
from ledger.aggregates.award.events import GROUNDS
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import SelfScoreMissing
from ledger.kernel.events import EnteredInError
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.award_state import award_state
from ledger.questions.awarding.outcome_causes import changed_traits, has_gained
from ledger.questions.awarding.outcome_changes import differences
from ledger.questions.awarding.outcomes import AwardOutcome, cluster_outcomes
from ledger.questions.awarding.place_views import places_of_awards, places_of_units
from ledger.rulebook.regulation import regulation
from tests.inspection.signals.seasons import LAST, PAPER
from tests.questions.few_papers import Case, FewPapers

RULES = regulation()
GOV, FLAG, MERIT, LOCAL = RULES.rank
ONE_EACH = {FLAG: 1, MERIT: 1, LOCAL: 1}
LOWERED = Case(930, trouble="shortcoming")


def five(quotas=ONE_EACH, **cases):
    totals = {"A": 950, "B": 930, "C": 911, "E": 905, "F": 800}
    return FewPapers(RULES, quotas, **{unit: Case(n) for unit, n in totals.items()} | cases)


def sides(year, unit, position):
    """Return whether the change by one act is a gain, the outcome before it, and the state now."""
    history = cluster_outcomes(year.reckoning(), "2024", "C1", LAST)[unit]
    (step,) = (step for step in history.steps if step.position == position)
    now = award_state(cluster_result(year.reckoning(), "2024", "C1").as_requested, unit)
    return has_gained(step.before, history.outcome, [RULES]), step.before, now


def test_the_loser_of_a_tie_for_the_only_giay_khen_is_told_of_the_winner_and_the_paper():
    told = five(E=Case(911)).grant({"C": LOCAL}).results()
    assert told["E"].says == "không được Giấy khen vì ngang điểm nhưng xếp sau ở suất cuối (C)"
    assert (told["E"].wanted, told["E"].taken_by) == (LOCAL, "C")
    for unit, other, order in ("E", "C", "sau"), ("C", "E", "trước"):
        (remark,) = told[unit].remarks
        assert remark.startswith(f"Ngang điểm với {other} ở suất cuối Giấy khen, xếp {order}")
        assert PAPER["printed"] in remark
    assert told["E"].background == told["C"].background != ()


def test_a_unit_that_gets_giay_khen_even_if_it_loses_a_tie_waits_only_for_the_higher_award():
    year = five()
    year.adjust("C", 19)
    told = year.results()["C"]
    assert (told.award, told.open) == (LOCAL, ("Chưa phân định suất Bằng khen Thành phố với B",))


def test_a_giay_khen_that_a_unit_with_a_higher_place_has_used_up_is_named():
    told = five().grant({"A": LOCAL}).results()["C"]
    assert told.says == "không được Giấy khen vì cụm, khối đã hết suất, 1 suất đã tặng cho A"
    year = five().grant({"A": LOCAL}).grant({"A": FLAG})
    (rival,) = year.results()["C"].rivals
    assert rival.says == "được tặng Cờ thi đua Thành phố và Giấy khen"


def placing(year):
    return cluster_result(year.reckoning(), "2024", "C1").as_requested.placing


def test_grants_beyond_the_number_are_told_to_all_their_holders_and_take_nobodys_place():
    year = five().grant({"A": LOCAL, "C": LOCAL}).grant({"A": FLAG})
    told, granted = year.results(), "được tặng Giấy khen (cụm, khối có 1 suất, đã tặng 2)"
    assert told["A"].says == f"được tặng Cờ thi đua Thành phố; {granted}"
    assert told["C"].says.startswith(f"{granted}; không được Bằng khen Thành phố vì kém")
    local = places_of_awards(placing(year), RULES)[-1]
    assert (local.says, local.clause) == ("có 1 suất, đã tặng 2; xét C", "B.III.2")


def test_an_open_tie_names_all_its_units_and_is_not_awaited_once_its_places_are_granted():
    year = five()
    year.adjust("E", 6)
    year.adjust("F", 100)
    assert year.results()["F"].says.endswith("kém suất cuối 11 điểm (C, E ngang nhau ở suất đó)")
    assert year.results()["E"].open == ("Chưa phân định suất Giấy khen với C",)
    told = year.grant({"C": LOCAL}).results()
    assert told["C"].open == told["E"].open == ()


def test_a_place_that_moves_after_the_decisions_blames_no_nomination_and_hides_no_holder():
    year = five().grant({"A": FLAG, "B": MERIT}, ["NOT_NOMINATED"])
    rating = year.reckoning().state(PartyRating, "2024", "DB-A")
    revised = rating.revise(
        "GOOD", seen="EXCELLENT", rated_by="Quận ủy", document=PAPER, reason="x"
    )
    year.add(rating.stream, revised)
    award = year.reckoning().state(Award, "2024", "A")
    ended = award.cancel(FLAG, next(iter(GROUNDS)), authority="CITY", document=PAPER, reason="sai")
    year.add(award.stream, ended, on=LAST)
    told = year.results()
    assert told["C"].says.endswith("Bằng khen Thành phố vì kém đơn vị đã được tặng 19 điểm (B)")
    assert told["B"].says.endswith(
        "theo số liệu hiện nay thì có suất Cờ thi đua Thành phố, "
        "nhưng mức đã suy tôn là Bằng khen Thành phố"
    )
    assert any(
        f"bị hủy ngày {LAST:%d/%m/%Y} theo {PAPER['printed']}" in r for r in told["A"].remarks
    )


def test_a_place_that_nobody_asked_for_is_told_of_the_award_and_not_of_each_unit():
    year = five({GOV: 1, FLAG: 1})
    year.take("NOT_NOMINATED", "A", FLAG)
    assert "1 suất chưa có đơn vị được xét" in places_of_awards(placing(year), RULES)[0].says
    gists = [one.gist for one in places_of_units(placing(year), RULES).values()]
    assert gists[:2] == ["được xét Cờ thi đua Thành phố (có 1 suất)", "ngoài số lượng được xét"]


def test_a_giay_khen_outside_its_places_is_told_to_both_units():
    told = five().grant({"E": LOCAL}).results()
    assert told["E"].says.endswith("nhưng theo số liệu hiện có thì kém suất cuối 6 điểm (C)")
    assert (told["C"].by_rules, told["C"].award, told["C"].otherwise) == (LOCAL, None, True)


def test_a_unit_that_is_lowered_to_giay_khen_and_beaten_there_is_told_both():
    # A falls from the flag to Bằng khen, and loses that and Giấy khen to units without a flag.
    cases = {"A": LOWERED._replace(total=950), "C": Case(960, "GOOD"), "E": Case(955, "GOOD")}
    told = five(**cases).results()["A"]
    assert [(one.kind, one.holder) for one in told.obstacles] == [("BAR", None), ("POINTS", "E")]
    assert "Giấy khen vì bị hạ mức từ Cờ thi đua Thành phố" in told.says


def test_a_shortcoming_is_not_blamed_for_a_giay_khen_that_it_does_not_bar():
    told = five(E=LOWERED._replace(total=905)).results()["E"]
    assert told.says == "chưa được Giấy khen vì kém suất cuối 6 điểm (C)"


def test_an_early_giay_khen_closes_the_way_to_no_flag():
    year = five()
    year.take("NOT_NOMINATED", "A", FLAG)
    year.grant({"A": LOCAL}, ["NOT_PROPOSED"])
    assert year.results()["A"].says.endswith("nhưng mới được đề nghị Giấy khen")
    year = five()
    for level in FLAG, LOCAL:
        year.take("NOT_PROPOSED", "A", level)
    told = year.grant({"A": LOCAL}).results()["A"]
    assert told.says == "được tặng Giấy khen; có suất Cờ thi đua Thành phố theo quy định"


def test_a_deferred_unit_below_every_threshold_is_not_yet_awarded():
    told = five({MERIT: 1}, F=Case(800, trouble="inspection")).grant({"A": MERIT}).results()
    assert told["F"].says.startswith("chưa được khen thưởng vì đang trong quá trình thanh tra")


def test_a_deferral_that_has_ended_is_named():
    year = five(A=Case(950, trouble="inspection"))
    conduct = year.reckoning().state(Conduct, "2024", "A")
    ended = year.add(conduct.stream, conduct.conclude_inspection("T", "CLEAN", document=PAPER))
    told = year.results()["A"]
    assert (told.award, told.background) == (FLAG, (conduct.past[0].position, ended))
    assert told.remarks[-1].startswith("Có thời gian đơn vị đang trong quá trình thanh tra")


def test_a_decision_to_defer_is_named_before_and_after_the_grant():
    year = five().grant({"A": FLAG})
    grant = year.known["award/2024/A"].pop().facts
    deferred = year.add("award/2024/A", grant.model_copy(update={"outcome": "DEFERRED"}))
    assert year.results()["A"].says == "có quyết định chưa xét tặng Cờ thi đua Thành phố"
    assert year.results()["B"].rivals[0].says.endswith("nhưng chưa được xét tặng")
    year.add(Award.stream_id("2024", "A"), grant)
    told = year.results()["A"]
    assert (told.granted, told.background) == (True, (deferred,))
    assert told.remarks[-1].startswith("Trước đó đã có quyết định chưa xét tặng Cờ")


def test_a_self_score_is_named_as_never_sent_until_one_comes_or_that_is_voided():
    for mend in "send", "void":
        year = five()
        del year.known["scorecard/2024/F"]
        missing = year.on_card("F", SelfScoreMissing())
        assert "Đơn vị không gửi điểm tự chấm" in year.results()["F"].remarks
        if mend == "send":
            year.send("F", 800)
        else:
            year.on_card("F", EnteredInError(position=missing))
        assert year.results()["F"].background == ()


@pytest.mark.parametrize(("unit", "is_named"), [("A", True), ("B", False)])
def test_a_revised_rating_is_named_if_the_units_award_needs_it(unit, is_named):
    year = five(**{unit: five().cases[unit]._replace(rating="GOOD")})
    rating = year.reckoning().state(PartyRating, "2024", f"DB-{unit}")
    revised = rating.revise(
        "EXCELLENT", seen="GOOD", rated_by="Quận ủy", document=PAPER, reason="xét lại"
    )
    position = year.add(rating.stream, revised)
    told = year.grant({"A": FLAG, "B": MERIT}).results()[unit]
    assert told.background == (position,) * is_named
    assert ("«Hoàn thành tốt nhiệm vụ» trước đó" in "".join(told.remarks)) == is_named


def test_an_eligible_unit_outside_the_quota_is_not_said_to_be_out_of_all_awards():
    year = five({FLAG: 1, MERIT: 1})
    cut = year.adjust("E", -10)
    _, _, now = sides(year.grant({"E": LOCAL}), "E", cut)
    assert (now.total, now.meets, now.places, now.granted) == (895, MERIT, (), (LOCAL,))


def test_a_place_for_giay_khen_is_won_and_lost_and_its_grant_is_no_change():
    year = five()
    cut = year.adjust("C", -7)
    (is_gain, then, now), (is_rivals_gain, *_) = (sides(year, unit, cut) for unit in "CE")
    assert (is_gain, is_rivals_gain) == (False, True)
    assert then.inside == (LOCAL,)
    assert (now.total, now.places) == (904, ())
    placed = AwardOutcome(inside=(LOCAL,))
    assert not changed_traits(placed, placed._replace(granted=(LOCAL,)))


def test_neither_an_exclusion_nor_the_end_of_a_lowering_is_told_the_wrong_way_round():
    outside, excluded = AwardOutcome(outside=(LOCAL,)), AwardOutcome()
    assert not changed_traits(outside, excluded)
    assert [gained for gained, _ in differences(outside, excluded, RULES)] == [None]
    lowered, lifted = AwardOutcome(open=(LOCAL,)), AwardOutcome(open=(MERIT,))
    assert differences(lowered, lifted, RULES) == [
        (True, "đủ điều kiện đến: Giấy khen → Bằng khen Thành phố")
    ]
