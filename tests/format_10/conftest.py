"""A ledger as release 0.10.0 (`ac080052`) left it: format 10, which every later release opens whole.

That release recorded 110 events of the invented office of `tests/desk/matters.py`, with its
clock set to 2025-01-15. The last ones are:

    101       the head cuts I.1 of PX07, and cites a file
    102, 103  an adjustment whose reason names a person, and the order that erases the reason
    104-107   three accounts, two of them with one-time codes in plain text, and an invitation
    108, 109  a reading pass and an acting pass
    110       the application's key is replaced

It left a draft with its file, a notice, a case file with a note, and schema `reports`. Five files
are of the same kinds as in `tests/format_9/`; the row that named the machine with the log was taken
out of the dump. `resume_tokens.json` has the token that each feed gave out after its last row. None
of them is ever made anew.
"""

from datetime import date
from pathlib import Path

import psycopg
import pytest

from ledger.accounts import local_accounts, one_time_codes
from tests.format_2.conftest import opened, own, stored, upgraded  # noqa: F401 — fixtures
from tests.operations.backup.conftest import elsewhere, log_round, thidua  # noqa: F401 — fixtures

HEAD = 110
TODAY = date(2025, 1, 15)
"""The day of the last events. The ledger is opened on it, so its passes never run out."""
LOG = "thidua.local/f2a0667d"
CASE, PAPER = "c1909dd23869a73f", "6f15be15d956add0"
DRAFT = "/desk/PNV:STANDING_BODY/forms/b262ec403b443461"
READING_PASS = "thidua_7dfb31efa7191e62faaf00a97b2518e776b39c0c229af600555e297d63e675f3"
ACTING_PASS = "thidua_aa205e51b5f0beacc838bf953298caa010903638578c443f33baa4b1beba6f69"
INVITATION = "oZLgPA7wWKKXETglteQRG_tTjPxFG81ZvbETJThmwyc"
PASSWORD = "trời hôm nay nhiều mây"
CODE_KEYS = {"quan.tri": b"code key of quan.tri", "van.mau": b"code key of van.mau!"}
"""The keys of one-time codes, by login. `thi.mau` has none."""
_NEXT_DAY = 1_737_000_000
"""A moment after the last code that was used, in POSIX seconds."""


@pytest.fixture(scope="module")
def kept_in():
    return Path(__file__).parent


@pytest.fixture(scope="module")
def ledger(stored):  # noqa: F811
    """The open ledger after each way into today's release. The tests of a module share it."""
    with opened(stored, TODAY) as ledger:
        yield ledger


def signed_in_with_code(ledger, name):
    """Return the person who signs in with the right password and code; None if they are refused."""
    code = one_time_codes.code_at(CODE_KEYS[name], _NEXT_DAY // one_time_codes.STEP_SECONDS)
    signed_in = local_accounts.check_sign_in(ledger, name, PASSWORD, code, clock=lambda: _NEXT_DAY)
    return signed_in and signed_in.person


def plain_code_keys(owner):
    """Return the logins whose key of one-time codes can be read in the database."""
    with psycopg.connect(owner) as connection:
        keys = dict(connection.execute("select name, code_key from ledger.local_accounts"))
    return [name for name, key in CODE_KEYS.items() if key in keys[name]]
