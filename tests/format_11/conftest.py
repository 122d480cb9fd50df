"""A ledger as commit `fb6a39dc` left it: format 11, which every later release opens whole.

That commit recorded 112 events of the invented office of `tests/desk/matters.py`, with its clock
set to 2025-01-15. The last ones are:

    101       the head cuts I.1 of PX07, and cites a file
    102, 103  an adjustment whose reason names a person, and the order that erases the reason
    104, 105  an adjustment that cites the wrong file, and its voiding
    106-108   two accounts, one of them with an encrypted key of one-time codes, and an invitation
    109-111   a reading pass, an acting pass and a calendar address
    112       the application's key is replaced

It left a draft with its file, a file that nothing cites, a notice, a case file with a note, the
record of its backup, and schema `reports`. The files are of the same kinds as in
`tests/format_10/`; the rows of sessions and of the machine with the log were left out of the dump.
None of them is ever made anew.
"""

from datetime import date
from pathlib import Path

import pytest

from tests.format_2.conftest import opened, own, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 112
TODAY = date(2025, 1, 15)
"""The day of the last events. The ledger is opened on it, so its passes never run out."""
LOG = "thidua.local/a23d812b"
CASE, PAPER = "419ae3b2fa8c8a3e", "fbbefa5213ef9219"
DRAFT = "/desk/PNV:STANDING_BODY/forms/843d11949ec56a27"
READING_PASS = "thidua_3efdb2c25f271464ed155e7962487050fdb1bfca22e5662e3ef356126687b1e4"
ACTING_PASS = "thidua_02e360fe7133e119dea8a7f1ddeb11a4fb0eb8e2800d3dbe945dc52c8f51f8a7"
CALENDAR = "/calendars/2024/C1/lich-nghia-vu-cua-phuong-mau-0123456789.ics"
INVITATION = "muesz25x3a1cbCz6UvalWYjCmVnCSdK-zQCrLNbfqbo"
PASSWORD = "trời hôm nay nhiều mây"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
