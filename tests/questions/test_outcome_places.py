"""The replay of outcomes gives the totals, places and grades of the ledger's own ranking."""

import re
from random import Random

import pytest

from ledger.aggregates.cluster import MemberAdmitted
from ledger.aggregates.scorecard import CriterionScored, ReviewOpened
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.outcome_changes import differences
from ledger.questions.awarding.outcomes import AwardOutcome
from ledger.rulebook.regulation import from_text, regulation
from tests.inspection.signals.seasons import FIRST, PAPER, Played
from tests.questions.test_outcomes import deciding, histories, void
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD


def test_a_first_score_is_placed_among_the_first_scores_of_the_rivals():
    played = Played()
    played.quotas(GOV_FLAG=1)
    for unit, total in ("A", 910), ("B", 920):
        played.add("cluster/C1", MemberAdmitted(unit=unit, from_day=FIRST, document=PAPER))
        played.send(unit, total)
    a = histories(played)["A"]
    assert (a.steps, a.baseline("FIRST_SCORE").outcome.inside) == ([], ())


def test_a_cut_decides_for_both_rivals_though_its_meeting_gave_a_third_its_first_points():
    played = Played()
    played.quotas(GOV_FLAG=1)
    for unit in "ABC":
        played.add("cluster/C1", MemberAdmitted(unit=unit, from_day=FIRST, document=PAPER))
    played.send("A", 930)
    played.send("B", 925)
    begins = played.position + 1
    played.send("C", 700)
    cut = played.adjust("A", -10)
    for history in played.known.values():
        history[:] = [
            r.model_copy(update={"act_from": begins}) if r.position >= begins else r
            for r in history
        ]
    played.adjust("A", 0)  # It only confirms the points.
    assert deciding(played, "FIRST_SCORE") == {"A": [cut], "B": [cut]}


def test_while_a_layer_lacks_a_line_its_changes_count_at_once():
    played = Played(A=905)
    sent = played.known["scorecard/2024/A"][0].facts
    lines = [line.model_copy(update={"scored_by": "HEAD"}) for line in sent.lines]
    played.on_card("A", sent.model_copy(update={"lines": tuple(lines)}))
    played.on_card("A", ReviewOpened(submission=1))
    played.score("A", -10)
    played.on_card("A", CriterionScored(criterion="II", self_scored=0, after=0, scored_by="HEAD"))
    steps = [(s.lines, s.total_after, s.changed_outcome) for s in histories(played)["A"].steps]
    assert steps == [({"I": -10}, 895, True)]


LIMITED = re.sub(r"(\[\[grades\]\]\n)", r'\1at_most = { share = "1/3" }\n', PROVINCE, count=1)


@pytest.mark.parametrize("text", [WARD, LIMITED, SCHOOLS], ids=["ward", "grades", "schools"])
def test_after_any_act_the_places_and_grades_are_those_of_the_ledgers_placing(text):
    rules, rng = from_text(text), Random(42)  # noqa: S311 - a seeded test
    played = Played(rules, "100", **{unit: rng.randrange(84, 97) for unit in "ABCDEF"})
    played.quotas(**dict.fromkeys(rules.requestable, 2))
    seen = set()
    for _ in range(25):
        unit = rng.choice("ABCDEF")
        position = played.adjust(unit, rng.choice([-3, -1, 1, 2]))
        if rng.random() < 0.2:
            void(played, unit, position)
        placing = cluster_result(played.reckoning(), "2024", "C1").placing
        for unit, history in histories(played).items():
            numbered = [(a, p) for a, p in placing.awards.items() if p.number is not None]
            assert history.outcome.inside == tuple(a for a, p in numbered if unit in p.inside)
            assert history.outcome.tied == tuple(a for a, p in numbered if unit in p.contending)
            assert not rules.grades or history.outcome.grade == placing.grades[unit].highest
            seen.add(history.outcome)
    assert len(seen) >= 3


def test_a_move_between_two_numbers_is_one_loss():
    before, after = AwardOutcome(inside=("GOV_FLAG",)), AwardOutcome(inside=("CITY_FLAG",))
    assert differences(before, after, regulation()) == [
        (False, "có suất: Cờ thi đua Chính phủ → Cờ thi đua Thành phố")
    ]
