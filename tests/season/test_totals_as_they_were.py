"""Along a walk with mistakes, the totals that a unit's page tells are those that its card had."""

import pytest

from api.pages.rendering import PageCut
from api.pages.scoring.unit_course import course_of
from ledger.aggregates.scorecard import Scorecard
from ledger.questions.scoring.card_page import card_page
from ledger.questions.scoring.explanation import explanation, historical_totals
from tests.season.starts import Start
from tests.season.walking import Walk


@pytest.mark.resting
def test_each_total_is_the_one_known_at_its_event(stands):
    assert any(void_figures_of_a_walk(stands, seed) for seed in range(1, 6))


def void_figures_of_a_walk(stands, seed: int) -> int:
    """Check every card after a walk; return how many void figures their pages show."""
    with stands(Start.SHIPPED) as stand:
        ledger, voids = stand.ledger, 0
        for _ in Walk(stand, seed).go(400):
            pass
        for stream in {r.stream for r in ledger.journal.all() if Scorecard.owns(r.stream)}:
            _, season, unit = stream.split("/")
            whole = card_page(ledger, season, unit)
            for at, total in {
                s.position: s.total for s in historical_totals(whole.history)
            }.items():
                known = explanation(ledger, season, unit, as_of=at).way
                assert not known or known[-1].total == total, (unit, at)
            course = course_of(ledger, whole, PageCut(None, None))
            voids += len(course.voided_positions)
            if way := whole.explanation.way:
                assert course.days[-1].total == way[-1].total, unit
        return voids
