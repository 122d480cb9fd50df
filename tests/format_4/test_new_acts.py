"""A ledger of format 4 takes new acts. The test changes `stored`, so it has a module to itself."""

import pytest

from tests.acts.conftest import STANDING, Office
from tests.conftest import Stand
from tests.format_4.conftest import OWN_DRAFT, SHARED_DRAFT, expect_drafts_recorded

SELF_SCORE_OF_PX07 = 122


@pytest.mark.slow
@pytest.mark.parametrize("stored", ["upgraded", "ledger.backup"], indirect=True)
def test_it_records_its_drafts_and_a_correction_and_stays_sound(stored, ledger, thidua, log_round):
    expect_drafts_recorded(ledger, SHARED_DRAFT, OWN_DRAFT)

    receipt = Office(Stand(stored.owner, "", ledger)).put(
        "event.declare-error", STANDING, position=SELF_SCORE_OF_PX07, reason="Ghi nhầm",
        along="DEPENDENT",
    )  # fmt: skip
    assert {event.facts.position for event in receipt.events} == {SELF_SCORE_OF_PX07, 123, 125}
    assert log_round(stored) == set()
    assert thidua(stored, "verify")[0] == 0
