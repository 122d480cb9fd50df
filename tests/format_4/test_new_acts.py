"""A ledger of format 4 takes new acts. The test changes `stored`, so it has a module to itself."""

from decimal import Decimal

import pytest

from tests.acts.conftest import OWN, STANDING, Office
from tests.conftest import Stand
from tests.format_2.conftest import seated
from tests.format_4.conftest import HEAD, OWN_DRAFT, SHARED_DRAFT
from tests.office.desk.test_recording import confirm
from tests.pages.conftest import application

SELF_SCORE_OF_PX07 = 122


@pytest.mark.slow
@pytest.mark.parametrize("stored", ["upgraded", "ledger.backup"], indirect=True)
def test_it_records_its_drafts_and_a_correction_and_stays_sound(stored, ledger, thidua, log_round):
    app = application(ledger, demo=False)
    for person, draft in (("n-PX06", SHARED_DRAFT), (STANDING.person, OWN_DRAFT)):
        browser = seated(app, ledger, person)
        confirm(browser, browser.read(draft))
    sent, registered = (r.facts for r in ledger.journal.all() if r.position > HEAD)
    assert [line.points for line in sent.lines] == [*map(Decimal, OWN.values())]
    assert ledger.file(registered.document.file)[1] == "%PDF-1.7 Quyết định 50".encode()

    receipt = Office(Stand(stored.owner, "", ledger)).put(
        "event.declare-error", STANDING, position=SELF_SCORE_OF_PX07, reason="Ghi nhầm",
        along="DEPENDENT",
    )  # fmt: skip
    assert {event.facts.position for event in receipt.events} == {SELF_SCORE_OF_PX07, 123, 125}
    assert log_round(stored) == set()
    assert thidua(stored, "verify")[0] == 0
