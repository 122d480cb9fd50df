"""The one-time address makes one administrator, and nothing of it is left afterwards."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from ledger.accounts.local_accounts import local_accounts
from ledger.kernel.refusals import Conflict, Refused
from ledger.operations.first_start.address import new_address
from ledger.operations.first_start.office_founding import found_office
from ledger.operations.first_start.usual_bodies import OFFICE_KINDS, proposed_names
from ledger.questions.organising.officials import official_names
from tests.pages.conftest import HTML
from tests.sign_in.test_first_start import ME

WARD = OFFICE_KINDS["WARD"]
TYPED = {
    **ME, **proposed_names("Mẫu", WARD), "office": "Mẫu", "kind": "WARD", "step": "founding",
    "from_day": "01/01/2026", "kept_from": "26/12/2026",
}  # fmt: skip


def test_of_two_people_at_the_address_one_founds_the_ledger_and_its_hash_goes(stand, tmp_path):
    ledger = stand.ledger
    ledger.today = lambda: date(2026, 12, 26)
    client = TestClient(create_app(ledger, Identity([], BrowserSessions(), data=tmp_path)))
    answer = client.post(new_address(tmp_path), data=TYPED, headers=HTML, follow_redirects=False)
    assert answer.status_code == 303
    head = ledger.journal.head()[0]

    with pytest.raises((Refused, Conflict)):  # somebody whose address was checked a moment earlier
        found_office(ledger, WARD, TYPED | {"person": "Người Sau", "name": "nguoi.sau"})
    assert (ledger.journal.head()[0], len(local_accounts(ledger))) == (head, 1)
    assert [one.name for one in official_names(ledger).values()] == [ME["person"]]
    assert [*tmp_path.iterdir()] == []  # or it would open a database that is emptied for a restore
