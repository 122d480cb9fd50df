"""Which cut a unit's result blames for its fall below a threshold."""

import pytest

from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.reporting.feeds import whole_feed
from tests.acts.conftest import DISTRICT, HEAD, PAPER, STANDING, UNITS, A
from tests.acts.dated_papers import figure


def change(office, criterion, by):
    seen = figure(office, criterion)
    return office.put(
        "scorecard.adjust", HEAD, criterion=criterion, seen=seen, points=seen + by,
        reason="rà soát", documents=[PAPER], **office.of(A),
    ).position  # fmt: skip


def blamed(office):
    steps = unit_result(office.stand.ledger, "2024", A).steps
    return [step.event.position for step in steps if step.decisive]


@pytest.mark.parametrize("back", [49, 50])
def test_a_cut_whose_line_got_a_new_figure_is_not_blamed(office, back):
    office.reviewing(A)
    change(office, "I.1", -50)
    lasting = change(office, "I.2", -48)
    change(office, "I.1", back)
    assert blamed(office) == [lasting]


def test_a_figure_that_repeats_a_void_cut_is_claimed_with_all_that_it_costs(office):
    office.reviewing(A)
    first, second = change(office, "I.1", -45), change(office, "I.1", -5)
    assert blamed(office) == [second]
    office.put("event.declare-error", HEAD, position=first, reason="nhầm")
    [claim] = (s.claim for s in unit_result(office.stand.ledger, "2024", A).steps if s.claim)
    assert (claim.without, str(claim.total)) == ((second,), "947.50")


def test_a_cut_keeps_its_row_in_the_feed_when_the_self_score_is_void(office):
    office.reviewing(A)
    cut = change(office, "I.1", -5)
    office.put("event.declare-error", STANDING, position=office.card(A).submitted_at, reason="nhầm")
    with whole_feed(office.stand.ledger, "changes") as feed:
        assert [(row["event"], row["difference"]) for row in feed.rows] == [(cut, "-5.00")]


@pytest.mark.parametrize(("flags", "is_blamed"), [(1, False), (2, True)])
def test_a_fall_below_a_threshold_is_blamed_only_if_it_cost_a_place(office, flags, is_blamed):
    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": flags}]
    office.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)
    office.submitted(UNITS[3], I_1="381")
    office.reviewing(A)
    cuts = [change(office, "I.1", -45), change(office, "I.2", -5)]
    assert blamed(office) == cuts * is_blamed
