"""On the demo, which has every step and an office's own regulation, English answers are English."""

from contextlib import suppress

import pytest

from ledger.demo.places import RUNNING_SEASON
from ledger.kernel.refusals import Unknown
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.disagreements.dispute import dispute
from ledger.questions.inspecting.history import history
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.standings import standings
from tests.cli.english import in_english, vietnamese_in
from tests.demo.whole import whole_demo

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.mark.parametrize(("season", "code"), [("2024", "YK-01"), (RUNNING_SEASON, "YK-02")])
def test_only_what_was_typed_is_vietnamese(ledger, season, code):
    answers = [award_register(ledger, season), dispute(ledger, season, code)]
    for cluster in {quota.cluster for quota in answers[0].structure} & {"CUM-01", "CUM-06"}:
        answers.append(ranked := standings(ledger, season, cluster))
        for row in ranked.rows:
            answers += [ask(ledger, season, row.unit) for ask in (eligibility, history)]
            with suppress(Unknown):
                answers.append(explanation(ledger, season, row.unit))
    assert len(answers) > 15
    assert vietnamese_in("\n".join(in_english(ledger, answer) for answer in answers), ledger) == []


def test_an_open_tie_a_broken_rule_and_a_provisional_verdict_are_told(ledger):
    for answer in explanation(ledger, "2024", "PM01"), standings(ledger, "2024", "CUM-01"):
        assert "not yet broken: PM01, PM02" in in_english(ledger, answer)
    register = award_register(ledger, "2024")
    faults = sum(len(award.faults) for award in register.awards)
    assert in_english(ledger, register).count("    Against the rules: ") == faults > 0
    running = in_english(ledger, eligibility(ledger, RUNNING_SEASON, "PA"))
    assert "(provisional: the points are not final yet)" in running
    assert "an example, not a real document" in running


def test_what_keeps_a_unit_from_the_award_of_its_rank_is_told(ledger):
    for answer, sentences in (
        (standings(ledger, "2024", "CUM-06"), ["excluded from awards", "lowered to Local"]),
        (standings(ledger, "2024", "CUM-01"), ["City emulation flag (flagged for review)"]),
        (explanation(ledger, "2024", "PM09"), ["flag: it is not nominated for this award"]),
        (eligibility(ledger, "2024", "PE"), ["flag: not eligible, and one", "needs 900.00 points"]),
        (
            award_register(ledger, "2024"),
            ["3 no longer nominated", "meets the conditions (excluded", "changed the total; file"],
        ),
    ):
        said = in_english(ledger, answer)
        assert [sentence for sentence in sentences if sentence not in said] == []
