"""A ledger as release 0.7.0 (`96e5f9f9`) left it: format 7, which every later release opens whole.

That release took in the invented district of `season/` by its README's commands, with its clock set
to 2025-01-15. Before the minutes, which were changed to agree, it deducted on line I.1:

    41-44    5 and 2 points from CUC; the second reprimand is withdrawn, and its points returned
    45, 46   15 and 5 points from MAI
    47-50    the 15 is corrected to 5, which makes the second reprimand cost 15

It also replaced the application's key, and left an acting pass, a draft, a notice, a case file and
schema `reports`. The five files are of the same kinds as in `tests/format_6/`. They and `season/`
are never made anew.
"""

from datetime import date
from pathlib import Path

import pytest

from tests.format_2.conftest import opened, own, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 78
TODAY = date(2025, 1, 15)
"""The day of the last events. The ledger is opened on it, so its acting pass never runs out."""
LOG = "thidua.local/6ce747fe"
CASE, PAPER = "48b84ababc47242c", "f19030c48df56cd0"
DRAFT = "/desk/PNV:STANDING_BODY/forms/cb05618669fcb4ae"
PASS = "thidua_74c10e5a8ca8d35368309025f7c0c3c573d5817f28d0f930a597bbda890e486d"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
