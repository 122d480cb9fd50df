"""A ledger as release 0.8.0 (`89beb034`) left it: format 8, which every later release opens whole.

That release took in its README's example, with its clock set to 2025-01-15. It also recorded:

    34, 35   the head cuts I.1 of SEN by 20 on 09/12; a cut by 5 of 06/12 is typed after that
    79-86    `record --correct` changes I.2 of SEN from 432.5 to 434.5
    87, 88   the council raises DAO to the total of SEN, and orders that tie for the flag
    92       the application's key is replaced

It left an acting pass, a draft with its file, a notice, a case file and schema `reports`. The five
files are of the same kinds as in `tests/format_7/`, and are never made anew. Its answers are those
about events, points and ranks; none is about awards or findings.
"""

from datetime import date
from pathlib import Path

import pytest

from tests.format_2.conftest import opened, own, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 94
TODAY = date(2025, 1, 15)
"""The day of the last events. The ledger is opened on it, so its acting pass never runs out."""
LOG = "thidua.local/be08dd99"
CASE, PAPER = "e1d522eaea866fb5", "00fb0a6cd80e9d34"
DRAFT = "/desk/PNV:STANDING_BODY/forms/d9a1b1adc2c858db"
PASS = "thidua_94f386b1bc5537b3b9592b27cbd0407c8aa83775022d84d3c8eda18553b710a7"


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
