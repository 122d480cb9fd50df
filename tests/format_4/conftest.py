"""A ledger as release 0.4.0 left it: format 4, which every later release opens whole.

That release recorded 125 events of the invented office of `tests/acts/conftest.py`. Season 2026
runs under an issued regulation, from self-scores to grades and awards. Among the events:

    72, 73   a self-score entered on behalf of PX05, and the unit's objection
    79, 80   a self-score taken back, with the review that depended on it
    81-83    an adjustment, declared an error and entered again
    83, 84   they cite signed files: one certificate ends on 2027-06-30, the other was revoked
    85       a corrected name
    97-106   a session of the council, its ballots and its decision
    116-118  results of earlier years, one of them cancelled
    123      an overruled reading of a file
    124      the application's key is replaced

It also left certificates and revocation lists, signed minutes, two drafts, a case file, a reading
pass, an account, an invitation and schema `reports`.

Three files are those of `tests/format_3/`. `answers.json.xz` is what that release's API answered an
inspector, by address. None of them is ever made anew.
"""

from contextlib import suppress
from datetime import date
from pathlib import Path

import psycopg
import pytest
from psycopg.errors import DuplicateObject, UniqueViolation

from tests.format_2.conftest import opened, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import log_round, thidua  # noqa: F401 — fixtures

HEAD = 125
TODAY = date(2026, 12, 29)
"""The day of the last events. The ledger is opened on it, so its reading pass never runs out."""
LOG = "thidua.local/d814b0bf"
CASE, MINUTES = "dd06fa5b5004d780", "0aa0d8440012cf3f"
OWN_DRAFT = "/desk/PNV:STANDING_BODY/forms/15a2f3aed56c31d6"
SHARED_DRAFT = "/desk/PX06:MEMBER/forms/8d7c6ea29ca2eddd"
PASS = "thidua_d0dbbb4537bbd2e91a5fe9d77730073dddf04389e2539aafca50157c9f7c1aa0"
INVITATION = "IDnA-_Sbevnlq4o0wLTXguMtTlg_2UWukV-apTSjFB8"


@pytest.fixture(scope="module")
def kept_in(postgres):
    """The folder with the files, once the server has the service's role that the dump names."""
    with suppress(DuplicateObject, UniqueViolation), psycopg.connect(postgres) as connection:
        connection.execute("create role thidua_app_test_a9de5616f7dd4c329ecd5303cfe37f12")
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger
