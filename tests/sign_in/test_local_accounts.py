"""Local accounts: invited by an administrator, opened by a password, slow for those who guess."""

import threading

import psycopg
import pytest

from ledger.accounts import local_accounts, one_time_codes, password_attempts, passwords, sessions
from ledger.accounts.password_attempts import TooSoon
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.refusals import Faults, NotAllowed, Refused
from tests.sign_in.conftest import ADMIN

PASSWORD = "trời hôm nay nhiều mây"
OTHER = "mai đi chợ mua cam sành"


def signed_in(ledger, *typed, **more):
    """Return the person who signs in."""
    found = local_accounts.check_sign_in(ledger, *typed, **more)
    return found and found.person


def invited(ledger, person="p-donvi"):
    return local_accounts.invite(ledger, person, by=ADMIN)


def opened(ledger, person="p-donvi", name="van.an", password=PASSWORD, email=""):
    secret = invited(ledger, person).secret
    return local_accounts.accept(
        ledger, secret, name=name, password=password, again=password, email=email
    )


def older(stand, table, column, interval):
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute(f"update {table} set {column} = {column} - interval '{interval}'")


def rows(stand, columns="*", table="ledger.local_accounts"):
    with psycopg.connect(stand.owner) as owner:
        return owner.execute(f"select {columns} from {table}").fetchall()


def test_who_used_an_invitation_signs_in_with_what_they_chose(ledger):
    assert opened(ledger, name=" Văn.An ") == "p-donvi"
    assert signed_in(ledger, "văn.an", PASSWORD) == "p-donvi"
    assert signed_in(ledger, "văn.an", OTHER) is None
    assert signed_in(ledger, "van.an", PASSWORD) is None


def test_an_invitation_is_used_once(ledger):
    secret = invited(ledger).secret
    chosen = {"name": "van.an", "password": PASSWORD, "again": PASSWORD}
    assert local_accounts.accept(ledger, secret, **chosen) == "p-donvi"
    assert local_accounts.invited_account(ledger, secret) is None
    assert local_accounts.accept(ledger, secret, **{**chosen, "name": "ke.gian"}) is None
    assert signed_in(ledger, "ke.gian", PASSWORD) is None


@pytest.mark.parametrize(("days", "there"), [("6 days 23 hours", True), ("7 days", False)])
def test_an_invitation_ends_after_seven_days(office, ledger, days, there):
    secret = invited(ledger).secret
    older(office.stand, "ledger.local_accounts", "invited_until", days)
    assert (local_accounts.invited_account(ledger, secret) is not None) == there
    chosen = {"name": "van.an", "password": PASSWORD, "again": PASSWORD}
    assert (local_accounts.accept(ledger, secret, **chosen) is not None) == there


def test_neither_the_link_nor_the_password_is_stored(office, ledger):
    secret = invited(ledger).secret
    assert secret not in str(rows(office.stand))
    local_accounts.accept(ledger, secret, name="van.an", password=PASSWORD, again=PASSWORD)
    ((stored,),) = rows(office.stand, "password")
    assert stored.startswith("$argon2id$")
    assert PASSWORD not in stored


def test_only_an_administrator_invites_and_only_people_with_a_role(ledger):
    by = ADMIN.model_copy(update={"person": "p-donvi"})
    with pytest.raises(NotAllowed):
        local_accounts.invite(ledger, "p-truong", by=by)
    with pytest.raises(Refused, match="chưa giao vai trò"):
        invited(ledger, "p-khong-co")


def test_a_new_invitation_ends_the_password_and_the_sessions_before_it_and_the_ledger_tells(ledger):
    opened(ledger)
    session = sessions.begin(ledger, "p-donvi")
    again = invited(ledger)
    assert signed_in(ledger, "van.an", PASSWORD) is None
    assert sessions.person_of(ledger, session) is None
    assert local_accounts.invited_account(ledger, again.secret).name == "van.an"
    told = [e.facts.topic for e in ledger.journal.history("account/p-donvi")]
    assert told == ["account.linked.v1", "account.linked.v1", "account.unlinked.v1"]


def test_two_people_cannot_have_one_name(ledger):
    opened(ledger)
    with pytest.raises(Refused) as refused:
        opened(ledger, "p-truong", "VAN.AN")
    assert [fault.path for fault in refused.value.errors] == [("name",)]


def test_all_that_is_wrong_is_told_at_once_and_the_invitation_stays(ledger):
    secret = invited(ledger).secret
    with pytest.raises(Refused) as refused:
        local_accounts.accept(
            ledger, secret, name="a", password="ngắn", again="khác", email="không phải thư"
        )
    assert [f.path[0] for f in refused.value.errors] == ["name", "email", "password", "again"]
    assert local_accounts.invited_account(ledger, secret)


@pytest.mark.parametrize(
    ("password", "accepted"),
    [
        ("x7 đồi sim tím", False),  # 14 characters
        ("x7 đồi sim tím!", True),
        ("mưa " * 50, False),  # long, but the same again and again
        ("gió đông bắc tràn về " + "rất " * 44, True),
        ("gió đông bắc tràn về " + "rất " * 45, False),  # 201 characters
        ("123456789012345", False),
        ("matkhauthidua2024", False),
        ("nguyen.van.an.nguyen", False),
        ("con mèo ngủ trên ghế", True),
    ],
)
def test_a_password_is_long_and_hard_to_guess_and_nothing_else_is_asked(password, accepted):
    faults = Faults()
    passwords.check_new(faults, password, password, "nguyen.van.an")
    assert bool(faults) != accepted


def test_a_password_is_the_same_from_every_keyboard():
    assert passwords.matches(
        passwords.hash_password("cây b\u01b0\u1edfi"), "cây bu\u031bo\u031b\u0309i"
    )


def test_after_five_wrong_passwords_each_try_must_wait_whether_the_name_exists_or_not(
    office, ledger
):
    opened(ledger)
    for name in ("van.an", "khong.co"):
        for _ in range(password_attempts.FREE_ATTEMPTS):
            assert signed_in(ledger, name, OTHER) is None
        with pytest.raises(TooSoon) as soon:
            signed_in(ledger, name, PASSWORD)
        assert 1 <= soon.value.seconds <= password_attempts.FIRST_WAIT
    older(office.stand, "desk.guesses", "last", f"{password_attempts.FIRST_WAIT} seconds")
    assert signed_in(ledger, "van.an", PASSWORD) == "p-donvi"
    for _ in range(password_attempts.FREE_ATTEMPTS):  # the right password has begun the count again
        assert signed_in(ledger, "van.an", OTHER) is None


def guess_on(ledger, browser):
    for _ in range(password_attempts.FREE_ATTEMPTS + 1):
        signed_in(ledger, "van.an", OTHER, browser=browser)


def test_whoever_types_wrong_passwords_for_a_colleague_does_not_keep_them_out(ledger):
    opened(ledger)
    mine = local_accounts.check_sign_in(ledger, "van.an", PASSWORD).browser
    for browser in ("", "khac"):
        with pytest.raises(TooSoon):
            guess_on(ledger, browser)
    next_one = local_accounts.check_sign_in(ledger, "van.an", PASSWORD, browser=mine)
    assert next_one.person == "p-donvi"
    with pytest.raises(TooSoon):  # each sign-in gives another id
        signed_in(ledger, "van.an", PASSWORD, browser=mine)
    with pytest.raises(TooSoon):
        guess_on(ledger, next_one.browser)


def test_waiting_grows_to_a_minute_and_no_further(office, ledger):
    for _ in range(password_attempts.FREE_ATTEMPTS):
        password_attempts.count(ledger, "ai")
    waits = []
    for _ in range(6):
        with pytest.raises(TooSoon) as soon:
            password_attempts.count(ledger, "ai")
        waits.append(soon.value.seconds)
        older(office.stand, "desk.guesses", "last", f"{soon.value.seconds} seconds")
        password_attempts.count(ledger, "ai")
    assert waits == [5, 10, 20, 40, 60, 60]


def test_tries_sent_at_once_count_as_many(ledger):
    let_in = []

    def guess():
        try:
            password_attempts.count(ledger, "ai")
        except TooSoon:
            return
        let_in.append(1)

    threads = [threading.Thread(target=guess) for _ in range(20)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(let_in) == password_attempts.FREE_ATTEMPTS


def test_a_name_that_nobody_has_costs_the_same_work(ledger, monkeypatch):
    opened(ledger)
    worked = []
    verify = type(passwords._HASHER).verify
    monkeypatch.setattr(
        type(passwords._HASHER),
        "verify",
        lambda self, stored, given: worked.append(stored) or verify(self, stored, given),
    )
    for name in ("van.an", "khong.co"):
        assert signed_in(ledger, name, OTHER) is None
    parameters = {stored.rsplit("$", 2)[0] for stored in worked}
    assert (len(worked), len(parameters)) == (2, 1)


def test_changing_a_password_needs_the_present_one_and_ends_every_session(ledger):
    opened(ledger)
    session = sessions.begin(ledger, "p-donvi")
    change = {"password": OTHER, "again": OTHER}
    with pytest.raises(Refused, match=r"^không đúng"):
        local_accounts.change_password(ledger, "p-donvi", now=OTHER, **change)
    assert sessions.person_of(ledger, session) == "p-donvi"
    local_accounts.change_password(ledger, "p-donvi", now=PASSWORD, **change)
    assert sessions.person_of(ledger, session) is None
    assert signed_in(ledger, "van.an", PASSWORD) is None
    assert signed_in(ledger, "van.an", OTHER) == "p-donvi"


@pytest.mark.parametrize(
    ("seconds", "code"),
    [
        (1111111109, "081804"),
        (1111111111, "050471"),
        (1234567890, "005924"),
        (20000000000, "353130"),
    ],
)
def test_codes_are_those_of_rfc_6238(seconds, code):
    key = b"12345678901234567890"
    assert one_time_codes.code_at(key, seconds // 30) == code
    assert one_time_codes.step_of(key, f" {code[:3]} {code[3:]}", seconds) == seconds // 30
    for off, there in ((-60, False), (-30, True), (30, True), (60, False)):
        assert (one_time_codes.step_of(key, code, seconds + off) is not None) == there


def test_with_codes_a_password_is_not_enough_and_each_code_serves_once(ledger):
    opened(ledger)
    key, now = one_time_codes.new_key(), 1_734_650_000

    def code(at):
        return one_time_codes.code_at(key, at // 30)

    with pytest.raises(Refused, match="ứng dụng"):
        local_accounts.enable_codes(
            ledger, "p-donvi", now=PASSWORD, key=key, code=code(now - 600), clock=lambda: now
        )
    session = sessions.begin(ledger, "p-donvi")
    local_accounts.enable_codes(
        ledger, "p-donvi", now=PASSWORD, key=key, code=code(now), clock=lambda: now
    )
    assert sessions.person_of(ledger, session) is None

    def enter(given, at):
        return signed_in(ledger, "van.an", PASSWORD, given, clock=lambda: at)

    assert enter("", now) is None
    assert enter(code(now), now) is None  # it was used to switch them on
    assert enter(code(now + 30), now + 30) == "p-donvi"
    assert enter(code(now + 30), now + 30) is None
    local_accounts.disable_codes(ledger, "p-donvi", now=PASSWORD)
    assert enter("", now + 30) == "p-donvi"


def test_with_the_link_goes_the_account_its_address_and_its_sessions(office, ledger):
    opened(ledger, email="an@don-vi.example")
    assert rows(office.stand, "email", "ledger.accounts") == [("an@don-vi.example",)]
    session = sessions.begin(ledger, "p-donvi")
    put(ledger, "account.unlink", {"person": "p-donvi"}, ACTIONS["account.unlink"].body(), by=ADMIN)
    assert rows(office.stand) == rows(office.stand, table="ledger.accounts") == []
    assert sessions.person_of(ledger, session) is None
    assert signed_in(ledger, "van.an", PASSWORD) is None


def test_a_row_that_no_event_linked_lets_nobody_in(office, ledger):
    opened(ledger)
    with psycopg.connect(office.stand.owner, autocommit=True) as owner:
        owner.execute("update ledger.accounts set person = 'p-admin'")
        assert signed_in(ledger, "van.an", PASSWORD) is None
        owner.execute("update ledger.accounts set person = 'p-donvi'")
    assert signed_in(ledger, "van.an", PASSWORD) == "p-donvi"
