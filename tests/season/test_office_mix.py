"""One short walk with an office's mix, under all the laws."""

import pytest

from tests.season.excuses import FIRED
from tests.season.office_mix import MIXED, tally
from tests.season.starts import Start
from tests.season.walking import walk_on
from tests.seeds import EXCUSED


@pytest.mark.slow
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
