"""A new invitation keeps one-time codes on, unless the administrator says that the phone is lost."""

import time

import psycopg
import pytest

from ledger.accounts import local_accounts, one_time_codes, password_attempts
from ledger.kernel.refusals import Refused
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.pages.reading import Read
from tests.sign_in.conftest import ADMIN

DESK = "/desk/TT:ADMIN/accounts"
PASSWORD = "trời hôm nay nhiều mây"
CHOSEN = {"name": "van.an", "password": PASSWORD, "again": PASSWORD}
KEY = b"12345678901234567890"
STEP = 1_000
"""The time step whose code switched the codes on."""


def at_step(step):
    """Return the arguments that give the right code at a time step."""
    seconds = step * one_time_codes.STEP_SECONDS
    return {"code": one_time_codes.code_at(KEY, step), "clock": lambda: seconds}


def invite(ledger, person="p-donvi"):
    return local_accounts.invite(ledger, person, by=ADMIN)


@pytest.fixture(autouse=True)
def account_with_codes(ledger):
    local_accounts.accept(ledger, invite(ledger).secret, **CHOSEN)
    local_accounts.enable_codes(ledger, "p-donvi", now=PASSWORD, key=KEY, **at_step(STEP))


@pytest.fixture
def administrator(ledger, browser_of):
    browser = browser_of()
    browser.post(invite(ledger, "p-admin").path, data=CHOSEN | {"name": "quan.tri"})
    return browser


def test_codes_stay_on_through_new_invitations_and_each_serves_once(ledger):
    invite(ledger)
    secret = invite(ledger).secret
    for wrong in ({}, at_step(STEP)):
        with pytest.raises(Refused, match="không đúng"):
            local_accounts.accept(ledger, secret, **CHOSEN, **wrong)
    assert local_accounts.accept(ledger, secret, **CHOSEN, **at_step(STEP + 1)) == "p-donvi"
    assert local_accounts.check_sign_in(ledger, "van.an", PASSWORD) is None
    assert local_accounts.check_sign_in(ledger, "van.an", PASSWORD, **at_step(STEP + 1)) is None
    assert local_accounts.check_sign_in(ledger, "van.an", PASSWORD, **at_step(STEP + 2))


def test_codes_stay_on_if_an_invitation_fails_after_the_old_account_has_ended(office, ledger):
    with psycopg.connect(office.stand.owner, autocommit=True) as owner:
        owner.execute("alter table ledger.local_accounts add constraint x check (name is null) not valid")  # fmt: skip
        with pytest.raises(psycopg.IntegrityError):
            invite(ledger)
        owner.execute("alter table ledger.local_accounts drop constraint x")
    assert local_accounts.invited_account(ledger, invite(ledger).secret).asks_codes


def test_the_page_says_that_codes_stay_on_and_the_link_alone_lets_nobody_in(
    administrator, browser_of
):
    box = Read(administrator.get(DESK)).main.one("input", name="phone_lost")
    assert (box.attributes["value"], "checked" in box.attributes) == ("p-donvi", False)
    slip = Read(administrator.post(DESK, data={"person": "p-donvi", "phone_lost": "p-truong"}))
    assert "Mã xác thực vẫn bật" in slip.main.text
    address, guest = slip.main.one("input", id="address").attributes["value"], browser_of()
    assert Read(guest.get(address)).main.all("input", name="code")
    assert guest.post(address, data=CHOSEN).status_code == 422
    code = one_time_codes.code_at(KEY, int(time.time()) // one_time_codes.STEP_SECONDS)
    entered = guest.post(address, data=CHOSEN | {"code": code}, follow_redirects=False)
    assert entered.status_code == 303


def test_who_guesses_codes_on_an_invitation_must_wait(ledger, browser_of):
    path, guest = invite(ledger).path, browser_of()
    answers = [
        guest.post(path, data=CHOSEN | {"code": "x"})
        for _ in range(password_attempts.FREE_ATTEMPTS + 1)
    ]
    assert [answer.status_code for answer in answers] == [422] * password_attempts.FREE_ATTEMPTS + [
        429
    ]
    assert answers[-1].headers["Retry-After"]


def test_the_box_for_a_lost_phone_switches_codes_off(ledger, administrator, browser_of):
    slip = Read(administrator.post(DESK, data={"person": "p-donvi", "phone_lost": "p-donvi"}))
    assert "Đã tắt mã xác thực vì mất điện thoại" in slip.main.text
    address, guest = slip.main.one("input", id="address").attributes["value"], browser_of()
    assert not Read(guest.get(address)).main.all("input", name="code")
    assert guest.post(address, data=CHOSEN, follow_redirects=False).status_code == 303
    assert local_accounts.check_sign_in(ledger, "van.an", PASSWORD)


@pytest.mark.parametrize(
    ("options", "stay_on", "says"),
    [((), True, "Mã xác thực vẫn bật"), (("--phone-lost",), False, "Đã tắt mã xác thực")],
)
def test_the_command_switches_codes_off_only_for_a_lost_phone(
    office,
    thidua,  # noqa: F811
    options,
    stay_on,
    says,
):
    status, said, _ = thidua(office, "account", "invite", "p-donvi", "--as", "p-admin:TT:ADMIN", *options)  # fmt: skip
    assert local_accounts.local_account_of(office.ledger, "p-donvi").asks_codes == stay_on
    assert (status, says in said) == (0, True)


def test_the_database_does_not_hold_the_key_of_the_codes(office):
    with psycopg.connect(office.stand.owner) as owner:
        [(stored,)] = owner.execute("select code_key from ledger.local_accounts").fetchall()
    assert KEY not in stored
