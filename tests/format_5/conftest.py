"""A ledger as release 0.5.0 (`fe430c9e`) left it: format 5, which every later release opens whole.

That release recorded 126 events of the invented office of `tests/acts/conftest.py`, with its clock
set to 2024-12-24. A second cluster, C2, has the unit PX08. Among the events:

    66, 67   a person's name, and its correction
    87-89    a line of PX04 is cut to 61, with a file; the unit is notified of 933.50
    95-101   disagreement YK is decided, and reopened
    109-110  the award granted to PX01 (108) is corrected to PX03
    111-112  the prosecution at PX05 (105) is corrected to PX08
    113-116  the failed ballot on PX02 (106) is corrected to PX08; the grant to PX02 is carried
    117-122  the cut is corrected to 56.50; the end of the review and the notice are carried
    123      the application's key is replaced

It also left a signed notice and a case file from before the corrections, two drafts, a reading
pass, an account, an invitation and schema `reports`.

The four files are of the same kinds as in `tests/format_4/`, and are never made anew. The answers
leave out the histories of corrected units, which that release told wrongly.
"""

from datetime import date
from pathlib import Path

import pytest

from tests.format_2.conftest import opened, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 126
CUT, NOTICE, CORRECTED_CUT = 87, 89, 120
TODAY = date(2024, 12, 24)
"""The day of the last events. The ledger is opened on it, so its reading pass never runs out."""
LOG = "thidua.local/c8be6c8a"
CASE, PAPER = "e4c403c1d89d7776", "b03c5fc803bfd881"
OWN_DRAFT = "/desk/PNV:STANDING_BODY/forms/166e6b2b491a3e47"
SHARED_DRAFT = "/desk/PX06:MEMBER/forms/097640c4af6f18d1"
PASS = "thidua_eb9e4d3471fe8ec32099107d1aa5bcaf4e8847667317cd99bc3d5dc51370a9ef"
INVITATION = "9ZTxbTFqu2dsGmklakv8Lv_jaqsslQBW2Dn-9NANj3M"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
