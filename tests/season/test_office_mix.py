"""One short walk with an office's mix, under all the laws."""

import pytest

from tests.season.around import in_season
from tests.season.excuses import FIRED
from tests.season.office_mix import FORWARD, MIXED, batch_of, tally
from tests.season.oracle_facts import counting
from tests.season.oracle_figures import card_of, point
from tests.season.starts import Start
from tests.season.walking import Taken, walk_on
from tests.season.world import actor
from tests.seeds import EXCUSED


@pytest.mark.resting
def test_an_office_mostly_cuts_reprimands_and_rates(stands, record_property):
    FIRED.clear()
    with walk_on(stands, 1, Start.SHIPPED, office=True) as walk:
        for _ in walk.go(70):
            pass
    counts = tally(walk)
    record_property(MIXED, counts)
    record_property(EXCUSED, dict(FIRED))
    daily = [counts[kind] for kind in ("cuts", "reprimands applied", "ratings")]
    assert min(daily) >= 5, counts
    assert sum(daily) + counts["batches forwarded"] > counts["acts"] / 2, counts
    assert counts["reprimands on a line that had one"] >= 2, counts
    assert 2 <= counts["typos"] <= 7, counts
    assert counts["voidings"] <= counts["acts"] / 10, counts


@pytest.mark.resting
def test_the_twin_keeps_the_amounts_of_reprimands_that_follow_a_slip(stands):
    with walk_on(stands, 1, Start.SHIPPED, office=True) as walk:
        season, mending, unit = walk.season, walk.mending, "C1-3"

        def card():
            return card_of(counting(walk.history), unit)

        def take(act, *, slips=False):
            mending.slip_chance = slips
            walk.take(step := Taken(act))
            assert step.positions, act

        take(season.submit(unit, card()))
        take(opening := season.open_review(unit, card()))
        line = max(card().own, key=lambda k: point(card(), k, "AGREED") or 0)
        for n in range(6):
            batch, body = batch_of(n + 10, [unit], season.day)
            take(in_season(FORWARD, {"batch": batch}, body, actor("VP"), season.day))
            for code in ("VB0", "VB1"):
                seen = point(card(), line, "AGREED")
                cut = {"criterion": line, "seen": seen, "points": seen - 2, "batch": batch}
                applied = season.put("apply-reprimand", unit, opening.by, document=code, **cut)
                take(applied, slips=code == "VB0")
            walk.correct()
        assert mending.counted["reprimands carried to other points"] >= 2, mending.counted
