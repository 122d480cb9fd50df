"""A secret that was revoked after a backup does not work again in the restored ledger."""

import re
from contextlib import closing

import psycopg
import pytest

from ledger.accounts.local_accounts import accept, invited_account
from ledger.accounts.passes.secret import authenticate_pass
from ledger.aggregates.calendar_feed import CalendarFeed
from ledger.operations import bootstrap
from tests.acts.conftest import STANDING
from tests.format_10.conftest import PASSWORD, kept_in, own  # noqa: F401 — fixtures
from tests.operations.backup.conftest import answer

LAWFULLY_ERASED = 5
ADMIN = ("--as", "q-01:PNV:ADMIN")
CLERK = f"{STANDING.person}:PNV:STANDING_BODY"
GROUNDS = ("--reason", "hỏng đĩa", "--document", "Biên bản 12/BB-VP")
CLUSTER = ("2024", "C1")
SECRETS = {"reading", "acting", "calendar", "invitation"}


def issue_secrets(thidua, on):
    """Issue one secret of each kind; return a function that says which of them a ledger accepts."""

    def printed(*words):
        status, said, complained = thidua(on, *words)
        assert status == 0, complained
        return said

    reading = printed("reading-pass", "issue", "Báo cáo", *ADMIN).splitlines()[-1]
    acting = printed("acting-pass", "issue", "Máy quét", "--as", CLERK).splitlines()[-1]
    calendar = re.search(r"([\w-]+)\.ics", printed("calendar-address", *CLUSTER, "--as", CLERK))[1]
    invitation = invitation_in(printed("account", "invite", "q-01", *ADMIN))

    def accepted(place):
        with closing(bootstrap.open_ledger(place.owner, None, pool=1)) as ledger:
            answers = {
                "reading": authenticate_pass(ledger, reading, reading=True, acting=False),
                "acting": authenticate_pass(ledger, acting, reading=False, acting=True),
                "calendar": ledger.state(CalendarFeed, *CLUSTER).requester_of(calendar),
                "invitation": invited_account(ledger, invitation),
            }
        return {kind for kind, answer in answers.items() if answer}

    assert accepted(on) == SECRETS
    return accepted


def invitation_in(said):
    return said.partition("/invitations/")[2].split()[0]


@pytest.mark.parametrize("key_is_replaced", [False, True])
def test_a_new_log_after_a_restore_ends_every_secret_and_lets_the_administrator_in(
    own,  # noqa: F811
    elsewhere,
    thidua,
    log_round,
    tmp_path,
    key_is_replaced,
):
    accepted, file = issue_secrets(thidua, own), tmp_path / "so.backup"
    assert thidua(own, "backup", file)[0] == 0
    assert thidua(own, "reading-pass", "revoke", 3, *ADMIN)[0] == 0
    if key_is_replaced:
        assert thidua(own, "keys", "replace", *ADMIN, *GROUNDS)[0] == 0
    place = elsewhere(own)
    status, said, _ = thidua(place, "restore", file)
    assert (status, "nay lại dùng được" in said) == (0, True)
    with psycopg.connect(place.owner) as connection:  # as on a standby that lacks events
        connection.execute("insert into desk.sessions (id, person) values (sha256('a'), 'p-quan')")

    status, said, complained = thidua(place, "--lang", "en", "log", "succeed", *ADMIN, *GROUNDS)
    assert status == 0, complained
    assert accepted(place) == set()
    assert answer(place.owner, "select count(*) from desk.sessions") == 0
    for listed in ("reading pass 3", "acting pass 4", "address of PNV"):
        assert listed in said
    assert re.search(r"invite again: .*q-01", said)
    assert re.search(r"n-PX04\s+PX04:MEMBER\s+van.mau", said)
    assert re.search(rf"{STANDING.person}\s+PNV:STANDING_BODY", said)
    assert (log_round(place), thidua(place, "verify")[0]) == (set(), LAWFULLY_ERASED)

    secret = invitation_in(thidua(place, "account", "invite", "q-01", *ADMIN, "--phone-lost")[1])
    with closing(bootstrap.open_ledger(place.owner, None, pool=1)) as ledger:
        assert accept(ledger, secret, name="quan.tri", password=PASSWORD, again=PASSWORD)


@pytest.mark.parametrize(("backup", "restore"), [(["--move"], []), ([], ["--complete"])])
def test_a_restore_that_loses_nothing_ends_no_secret(
    own,  # noqa: F811
    elsewhere,
    thidua,
    tmp_path,
    backup,
    restore,
):
    accepted, file = issue_secrets(thidua, own), tmp_path / "so.backup"
    assert thidua(own, "backup", file, *backup)[0] == 0
    place = elsewhere(own)
    assert thidua(place, "restore", file, *restore)[0] == 0
    assert accepted(place) == SECRETS


def test_a_new_log_for_a_lost_key_alone_ends_no_secret(own, thidua):  # noqa: F811
    accepted = issue_secrets(thidua, own)
    (own.data / "keys/log.key").unlink()
    status, _, complained = thidua(own, "log", "succeed", "--lost-key", *ADMIN, *GROUNDS)
    assert status == 0, complained
    assert accepted(own) == SECRETS
