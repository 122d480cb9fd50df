"""A ledger as release 0.9.0 (`57c0499f`) left it: format 9, which every later release opens whole.

That release recorded 119 events of the invented office of `tests/desk/matters.py`, with its
clock set to 2025-01-15. The last ones are:

    103-106   the head cuts I.1 of PX07 on 09/12; a late paper of 06/12 is inserted before that
    107       the council decides I.3 of PX03 before the cluster has agreed its card
    108, 109  an adjustment whose reason names a person, and the order that erases the reason
    111-115   the council upholds a disagreement about a nomination, and so ends that of PX04
    116       PX01 is granted the flag; this event and the cut of 09/12 have a file
    117       the application's key is replaced

It left an acting pass, a draft with its file, a notice, a case file with a note, and schema
`reports`. The five files are of the same kinds as in `tests/format_8/`, and are never made anew.
"""

from datetime import date
from pathlib import Path

import pytest

from tests.format_2.conftest import opened, own, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 119
TODAY = date(2025, 1, 15)
"""The day of the last events. The ledger is opened on it, so its acting pass never runs out."""
LOG = "thidua.local/b9db2a59"
CASE, PAPER = "372153dfa5dc1c7b", "11bbaff93cfaab04"
DRAFT = "/desk/PNV:STANDING_BODY/forms/a997267676be3860"
PASS = "thidua_a1186c0435de66609f059b583827beaaafb96d5ba8ea20ac81cb6dfbf5028148"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
