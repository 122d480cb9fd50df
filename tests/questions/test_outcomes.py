"""Outcomes as they were known, and the acts that changed them, on seasons in memory."""

from datetime import date
from itertools import permutations

import pytest

from ledger.aggregates.cluster import MemberAdmitted, MemberLeft
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.aggregates.scorecard import ReviewOpened, ScorecardReturned, ScoreVerified
from ledger.kernel.events import EnteredInError
from ledger.questions.awarding.missed_places import costly_papers
from ledger.questions.awarding.obstacles import Contender
from ledger.questions.awarding.outcome_causes import changed_traits, has_gained, outcome_causes
from ledger.questions.awarding.outcomes import (
    AwardOutcome,
    cluster_outcomes,
)
from ledger.questions.awarding.result_steps import _barring_positions
from ledger.rulebook.regulation import from_text, regulation
from tests.inspection.signals.seasons import FIRST, LAST, PAPER, Played
from tests.regulations.ward import WARD


def histories(played, cluster="C1"):
    return cluster_outcomes(played.reckoning(), "2024", cluster, LAST)


def deciding(played, since="NOTICE"):
    acts = outcome_causes(played.reckoning(), "2024", "C1", LAST, since)
    return {
        unit: [at for act in own for at in act.decisive_positions]
        for (unit, _), own in acts.items()
    }


def costly(played, unit, award="GOV_FLAG"):
    obstacles = Contender(played.record().result, unit).obstacles(award)
    papers = costly_papers(played.reckoning(), "2024", "C1", unit, obstacles)
    return [(paper.unit, *claim.without) for paper, claim in papers]


def causes(history, kind="NOTICE"):
    return [step.position for step in history.causes(history.baseline(kind))]


def void(played, unit, position):
    return played.on_card(unit, EnteredInError(position=position))


def rate(played, unit, level):
    rating = PartyRatingRecorded(
        level=level, status="OFFICIAL", rated_by="Đảng ủy", as_of=LAST, covers=[unit], document=PAPER
    )  # fmt: skip
    return played.add(f"party-rating/2024/{unit}", rating)


def test_a_later_declaration_of_error_is_not_applied_to_what_was_known_at_the_notice():
    played = Played(A=904)
    cut = played.adjust("A", -8)
    played.notify("A")
    undone = void(played, "A", cut)
    history = histories(played)["A"]
    (step,) = history.causes(history.baseline("NOTICE"))
    assert (step.position, step.total_before, step.total_after) == (undone, 896, 904)
    assert (step.lines, step.is_after_notice, step.changed_outcome) == ({"I": 8}, True, True)
    assert {*step.after.open} - {*step.before.open} == {"GOV_FLAG", "CITY_FLAG"}
    assert causes(history, "FIRST_SCORE") == []


def test_a_notice_that_was_declared_an_error_still_counts():
    played = Played(A=899)
    void(played, "A", played.notify("A"))
    raised = played.adjust("A", 1)
    played.notify("A")
    assert causes(histories(played)["A"]) == [raised]


def test_a_verification_that_upholds_an_agreed_total_is_no_cause_and_nor_is_the_agreement():
    played = Played(A=890)
    raised = played.adjust("A", 20, layer="AGREED")
    played.notify("A")
    played.agree_on("A")
    played.on_card("A", ScoreVerified(total=910))
    assert (deciding(played), deciding(played, "FIRST_SCORE")) == ({"A": []}, {"A": [raised]})


def test_a_card_sent_again_is_compared_with_the_first_one():
    played = Played(A=840)
    returned = played.on_card("A", ScorecardReturned(submission=1, reason="thiếu minh chứng"))
    assert causes(histories(played)["A"], "FIRST_SCORE") == []
    played.send("A", 855)
    opening, step = histories(played)["A"].steps
    assert (opening.position, opening.changed_outcome) == (returned, False)
    assert (step.before.open, step.after.open, step.lines) == ((), ("CITY_MERIT",), {"I": 15})


def test_a_typo_that_is_corrected_causes_nothing():
    played = Played(A=920)
    played.notify("A")
    played.adjust("A", -108)
    played.adjust("A", 107)
    history = histories(played)["A"]
    assert ([step.changed_outcome for step in history.steps], causes(history)) == ([True, True], [])


def test_an_act_that_only_prepared_the_change_is_named_too():
    played = Played(A=905)
    played.notify("A")
    cuts = [played.adjust("A", -4), played.adjust("A", -4, "I")]
    history = histories(played)["A"]
    assert (causes(history), [step.changed_outcome for step in history.steps]) == (
        cuts,
        [False, True],
    )


def contested():
    played = Played(A=930, B=925, C=700)
    played.quotas(GOV_FLAG=1)
    for unit in "ABC":
        played.notify(unit)
    return played


def test_a_rival_moves_with_the_unit_that_passes_it():
    played = contested()
    raised = played.adjust("B", 6)
    a, b, c = histories(played).values()
    assert (causes(a), causes(b), causes(c)) == ([raised], [raised], [])
    assert (a.outcome.inside, b.outcome.inside, a.steps[-1].lines) == ((), ("GOV_FLAG",), {})


def test_a_rival_that_leaves_the_cluster_frees_its_place():
    played = contested()
    gone = MemberLeft(unit="A", to_day=date(2024, 12, 20), document=PAPER)
    left = played.add("cluster/C1", gone)
    a, b, _ = histories(played).values()
    assert (a.outcome.left, causes(a)) == (True, [left])
    assert (causes(b), b.outcome.inside) == ([left], ("GOV_FLAG",))


def test_a_unit_that_had_no_place_loses_by_leaving_too():
    played = contested()
    left = played.add("cluster/C1", MemberLeft(unit="C", to_day=date(2024, 12, 20), document=PAPER))
    assert causes(histories(played)["C"]) == [left]


def test_an_act_that_moves_units_decides_as_a_whole():
    played = contested()
    played.add("cluster/C1", MemberLeft(unit="A", to_day=date(2024, 12, 20), document=PAPER))
    played.add("cluster/C1", MemberLeft(unit="C", to_day=date(2024, 12, 20), document=PAPER))
    *_, first, second = history = played.known["cluster/C1"]
    history[-1] = second.model_copy(update={"recorded_at": first.recorded_at})
    assert deciding(played)["B"] == [first.position, second.position]


def test_a_number_for_an_award_that_had_none_shuts_a_unit_out():
    played = Played(A=880, B=870)
    played.notify("B")
    played.quotas(CITY_MERIT=1)
    history = histories(played)["B"]
    assert (causes(history), history.outcome.outside) == ([played.position], ("CITY_MERIT",))


def test_a_rating_of_a_rival_and_another_number_move_a_place():
    played = contested()
    rated = rate(played, "A", "GOOD")
    assert causes(histories(played)["B"]) == [rated]
    played = contested()
    played.quotas(GOV_FLAG=2)
    assert causes(histories(played)["B"]) == [played.position]


def test_a_rating_that_is_taken_back_leaves_the_awards_waiting():
    played = Played(A=930)
    rated = rate(played, "A", "EXCELLENT")
    played.notify("A")
    played.add("party-rating/2024/A", EnteredInError(position=rated))
    step = histories(played)["A"].steps[-1]
    assert (step.before.waiting, step.after.waiting) == ((), step.before.open)


def test_another_cluster_changes_no_history():
    played = contested()
    alone = histories(played)
    played.add("cluster/C2", played.known["cluster/C1"][0].facts)
    played.add("cluster/C2", MemberAdmitted(unit="E", from_day=FIRST, document=PAPER))
    played.send("E", 950)
    assert (histories(played), [*histories(played, "C2")]) == (alone, ["E"])


def test_of_two_cuts_that_each_suffice_both_decide_and_otherwise_the_one_that_does():
    played = Played(A=900, B=905)
    played.notify("A")
    played.notify("B")
    both = [played.adjust("A", -1), played.adjust("A", -5, "II")]
    large, _ = played.adjust("B", -8), played.adjust("B", -1, "II")
    assert deciding(played) == {"A": both, "B": [large]}


def test_a_typo_that_was_put_right_does_not_decide():
    played = Played(A=905)
    played.notify("A")
    cut = played.adjust("A", -8, "II")
    played.adjust("A", 100)
    played.adjust("A", -100)
    assert deciding(played) == {"A": [cut]}


def test_a_rival_s_act_decides_a_place():
    played = contested()
    played.adjust("A", -1)
    raised = played.adjust("B", 10)
    assert deciding(played) == {"A": [raised], "B": [raised]}


def test_a_rival_s_raise_decides_a_lost_place_even_if_the_quota_paper_is_typed_later():
    played = Played(A=880, B=875, C=870)
    raised = played.adjust("B", 7)
    played.quotas(CITY_MERIT=1)
    assert deciding(played, "FIRST_SCORE") == {"A": [raised], "C": [played.position]}


@pytest.mark.parametrize("typed", [0, 1, 2])
def test_a_quota_paper_older_than_the_first_score_decides_nothing_whenever_it_is_typed(typed):
    played, cuts = Played(is_dated=True, A=880, B=875, C=870), []
    for n in range(3):
        if n == typed:
            played.quotas(date(2024, 11, 15), CITY_MERIT=1)
        cuts += [played.adjust("A", -3, ("I", "II")[n])] if n < 2 else []
    assert histories(played)["A"].baseline("FIRST_SCORE").outcome.inside == ("CITY_MERIT",)
    assert deciding(played, "FIRST_SCORE") == {"A": cuts, "B": cuts}


@pytest.mark.parametrize("day", [date(2024, 11, 16), date(2024, 12, 7)])
def test_a_quota_paper_that_replaces_another_is_a_step_if_it_is_dated_after_the_scores(day):
    played = Played(is_dated=True, A=880, B=875, C=870)
    played.quotas(date(2024, 11, 15), CITY_MERIT=1)
    played.quotas(day, replaces=played.position, CITY_MERIT=2)
    assert deciding(played, "FIRST_SCORE") == ({"B": [played.position]} if day.month == 12 else {})


def test_the_meeting_s_change_decides_and_not_the_agreement_that_made_it_count():
    played = contested()
    raised = played.adjust("B", 10, layer="AGREED")
    played.agree_on("B")
    assert deciding(played) == {"A": [raised], "B": [raised]}
    assert costly(played, "A") == [("B", raised)]


def test_minutes_that_only_close_the_review_give_way_to_its_cuts():
    played = Played(A=909)
    first, _ = played.adjust("A", -13), played.adjust("A", -5)
    raised = played.adjust("A", 1, "II", layer="AGREED")
    played.agree_on("A")
    card = played.known["scorecard/2024/A"]
    begins = {first: first - 1, raised + 1: raised}  # two tables: the review's, and the minutes
    card[:] = [r.model_copy(update={"act_from": begins.get(r.position, r.position)}) for r in card]
    assert deciding(played, "FIRST_SCORE") == {"A": [first]}


@pytest.mark.parametrize(("total", "needed"), [(909, 1), (901, 2)])
def test_a_later_cut_on_the_same_criterion_is_a_cause_only_if_its_size_matters(total, needed):
    played = Played(A=total)
    cuts = [played.adjust("A", -13), played.adjust("A", -5)]
    assert deciding(played, "FIRST_SCORE") == {"A": cuts[:needed]}


def test_of_a_rival_s_minutes_the_changes_are_one_cause_and_the_opening_is_none():
    played = contested()
    played.on_card("B", ReviewOpened(submission=1, implied=True))
    raised = played.adjust("B", 10), played.adjust("B", 1, "II")
    card = played.known["scorecard/2024/B"]
    card[-2:] = [r.model_copy(update={"recorded_at": card[-3].recorded_at}) for r in card[-2:]]
    assert costly(played, "A") == [("B", *raised)]


def test_every_paper_that_suffices_alone_is_a_cause():
    played = contested()
    both = [played.adjust("A", -3), played.adjust("B", 3)]
    assert deciding(played) == {"A": both, "B": both}
    assert costly(played, "A") == [("A", both[0]), ("B", both[1])]


def test_a_cut_without_which_a_tied_unit_would_lead_is_a_cause_by_itself():
    played = Played(A=930, B=930)
    played.quotas(GOV_FLAG=1)
    played.notify("A")
    played.adjust("B", -1)
    cut = played.adjust("A", -8)
    assert deciding(played) == {"A": [cut]}


def test_papers_that_only_count_together_are_claimed_together():
    played = contested()
    both = played.adjust("A", -6), played.adjust("B", 6)
    played.adjust("C", 9)
    assert costly(played, "A") == [("A", *both), ("B", *both)]


def test_a_rival_s_revised_rating_is_a_cause_and_its_first_one_is_not():
    played = contested()
    rate(played, "A", "EXCELLENT")
    assert costly(played, "B") == []
    played = contested()
    rate(played, "A", "GOOD")
    revised = rate(played, "A", "EXCELLENT")
    assert costly(played, "B") == [("A", revised)]


def test_a_rating_decides_only_for_a_unit_whose_points_reach_a_place():
    played = Played(A=930, B=925, C=920)
    played.quotas(GOV_FLAG=0, CITY_FLAG=1)
    rated, _ = rate(played, "A", "GOOD"), rate(played, "C", "GOOD")
    placing = played.record().result.placing
    assert [{*_barring_positions(placing, unit)} for unit in "AC"] == [{rated}, set()]


def test_only_an_award_beyond_a_unit_s_place_is_a_change():
    then = AwardOutcome(open=("FLAG", "MERIT"), inside=("MERIT",), outside=("FLAG",))
    assert not changed_traits(then, then._replace(nominated=("MERIT",), granted=("MERIT",)))
    assert changed_traits(then, then._replace(granted=("FLAG",))) == {("granted", "FLAG")}


def test_a_place_in_numbers_that_were_set_later_is_no_gain():
    then = AwardOutcome(open=("FLAG", "MERIT"))
    assert not changed_traits(then, then._replace(inside=("FLAG",)))
    second = then._replace(inside=("MERIT",), outside=("FLAG",))
    assert changed_traits(then, second) == {("outside", "FLAG")}


def test_the_place_at_the_highest_award_tells_a_gain_from_a_loss():
    both = flag, merit = "CITY_FLAG", "CITY_MERIT"
    rising = [
        AwardOutcome(open=both, inside=(merit,), outside=(flag,)),
        AwardOutcome(open=both, tied=both),
        AwardOutcome(open=both, inside=(flag,)),
    ]
    for (was, then), (place, now) in permutations(enumerate(rising), 2):
        assert has_gained(then, now, [regulation()]) == (place > was)


def test_the_voiding_of_a_seasons_regulation_is_named_as_a_cause():
    played = Played(own := from_text(WARD), A=920)
    played.for_season = lambda season, _: own if season.regulations else regulation()
    played.by_id = lambda code: own if code == own.id else regulation()
    played.notify("A")
    voided = played.add("season/2024", EnteredInError(position=2))
    assert deciding(played) == {"A": [voided]}
