"""A ledger as release 0.3.0 left it: format 3, which every later release opens whole.

That release recorded 118 events of the invented office of `tests/acts/conftest.py`: season 2024
under the shipped regulation, with an award, and season 2026 under an issued one, with grades. It
left drafts, kept files, a signed paper, a case file, two reading passes and schema `reports`, which
followed each of the mistakes below. Something still rests on each of them:

    113  the raising of disagreement 2026/YK1 is an error; its position and its report stand
    116  that season 2026 adopted `vi-du-phuong-2026` is an error; `reports.eligibility` kept its rows
    117  the admission of PX06 is an error; it has a card in both seasons
    118  the registration of PX07 is an error; it is a member of C1, with a card in both seasons

The three files are those of `tests/format_2/`, and none is ever made anew. The dump has no rows of
`desk.sessions` and `desk.log_home`; the latter would name a machine and a path.
"""

from datetime import date
from pathlib import Path

import pytest

from tests.format_2.conftest import opened, own, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 118
TODAY = date(2026, 12, 22)
"""The day of the last events. The ledger is opened on it, so its reading pass never runs out."""
CASE, PAPER = "2638fc62f3de0997", "f9fad68512f84f85"
OWN_DRAFT = "/desk/PNV:STANDING_BODY/forms/1c41079f4c32aaa2"
SHARED_DRAFT = "/desk/PX05:MEMBER/forms/76e0c660d738610b"
PASS = "thidua_e4846d42c3af9781883eb37ecbd884e9d0d646f4246242df2e74a34258bdac02"
REVOKED_PASS = "thidua_7a6c4bad3a8113ce2eaaebc75e5ae250b8628c752d5d713022db372c2283cc14"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. Tests share it, and record nothing."""
    with opened(stored, TODAY) as ledger:
        yield ledger


@pytest.fixture(scope="module")
def upgraded_ledger(upgraded):  # noqa: F811
    """The same, only after `thidua migrate`."""
    with opened(upgraded, TODAY) as ledger:
        yield ledger
