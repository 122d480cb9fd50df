"""Local accounts (tài khoản tại chỗ): login names and passwords that the ledger itself checks.

An account begins with an invitation: an ADMIN links a new account to a person, which the
journal records, and gives that person a URL. Whoever opens it first chooses a name and a
password. A lost password is handled by a new invitation, which ends the previous account.
One-time codes (TOTP) stay on, and the invitation asks for one, unless the ADMIN states that
the phone is lost.

The parameter `now` is the current password, and `again` is the new one repeated. A "letter" is an
email. `ledger.glancing()` lends an autocommit connection, and `faults.refuse()` raises `Refused` if
any check has failed so far.
"""

import secrets
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from typing import NamedTuple
from urllib.parse import urlsplit

from psycopg.errors import UniqueViolation

from ledger.accounts import mail_addresses, one_time_codes, password_attempts, passwords, sessions
from ledger.accounts.digests import digest_of
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.english.phrases import phrase
from ledger.journal.beside import code_keys
from ledger.journal.beside.accounts import IssuerAccount
from ledger.journal.statements import Write, columns
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import (
    account_of,
    accounts_of,
    ever_linked,
    is_known_person,
    linked_accounts,
)

LOCAL = "urn:thidua:local"
"""The issuer of local accounts in the table of all accounts."""
INVITED_DAYS = 7
NAME_LENGTHS = range(3, 65)

# `ledger.accounts` links an account (its `subject`) to a person, and `ledger.local_accounts` holds
# its credentials. There `code_key` is the encrypted secret of the one-time codes, and `code_step`
# the last time step whose code was used. `_COLUMNS` are the fields of `LocalAccount`, in order.
_COLUMNS = "id, name, password is not null, changed, invited_until, code_key is not null"
_INVITE = (
    "insert into ledger.local_accounts (id, invitation, code_key, code_step, invited_until)"  # noqa: S608 — constants
    f" values (%s, %s, %s, %s, clock_timestamp() + interval '{INVITED_DAYS} days')"
    " returning invited_until"
)
_SET_NAME = "update ledger.local_accounts set name = %s where id = %s"
_CODES_OF = (
    "select code_key, code_step from ledger.local_accounts"
    " where id = any(%s) and code_key is not null order by code_step desc"
)
_LINK_ALL = (
    "insert into ledger.accounts (issuer, subject, person, salt, email)"
    " select * from unnest(%s::text[], %s::text[], %s::text[], %s::bytea[], %s::text[])"
)
_INVITE_ALL = (
    "insert into ledger.local_accounts (invited_until, id, invitation)"
    " select %s, * from unnest(%s::text[], %s::bytea[])"
)
_INVITED = (
    f"select {_COLUMNS} from ledger.local_accounts"  # noqa: S608 — constants
    " where invitation = %s and invited_until > clock_timestamp()"
)
_ACCEPT = (
    "update ledger.local_accounts set name = %s, password = %s, changed = clock_timestamp(),"
    " invitation = null, invited_until = null"
    " where invitation = %s and invited_until > clock_timestamp() returning id"
)
_READY = "insert into ledger.local_accounts (id, name, password) values (%s, %s, %s)"
_EMAIL = "update ledger.accounts set email = %s where issuer = %s and subject = %s"
_EMAILS = "select subject, email from ledger.accounts where issuer = %s and email is not null"
_EMAIL_OF = "select email from ledger.accounts where issuer = %s and person = %s"
_BY_NAME = "select id, password, code_key from ledger.local_accounts where name = %s"
_IN_USE = "select from ledger.local_accounts where password is not null limit 1"
_USE_CODE = "update ledger.local_accounts set code_step = %s where id = %s and code_step < %s"
_SET_PASSWORD = (
    "update ledger.local_accounts set password = %s, changed = clock_timestamp() where id = %s"  # noqa: S105 — a statement
)
_SET_CODES = "update ledger.local_accounts set code_key = %s, code_step = %s where id = %s"

_CODES_STAY = both(
    "Mã xác thực vẫn bật: khi đặt mật khẩu phải nhập mã trên điện thoại.",
    "One-time codes stay on: the invitation asks for one.",
)
_PHONE_LOST = both(
    "Đã tắt mã xác thực vì mất điện thoại. Hãy bật lại ở trang «Tài khoản».",
    "One-time codes are off, because the phone is lost. Switch them on again on the account page.",
)
_KEY_LOST = both(
    "Đã tắt mã xác thực vì sổ mất khóa để kiểm tra mã. Hãy bật lại ở trang «Tài khoản».",
    "One-time codes are off, because the application key that encrypted them is lost. Switch them "
    "on again on the account page.",
)


class LocalAccount(NamedTuple):
    """A local account as pages show it, without its password hash or other secrets."""

    id: str
    name: str | None
    """None until the first invitation was used."""
    has_password: bool
    """Whether a password was chosen."""
    changed: datetime
    invited_until: datetime | None
    asks_codes: bool
    """Whether one-time codes are asked for as well."""


class _Credentials(NamedTuple):
    account_id: str
    password_hash: str | None
    code_key: bytes | None


_NO_CREDENTIALS = _Credentials(account_id="", password_hash=None, code_key=None)


class SignedIn(NamedTuple):
    """The person who signed in, and the ID that their browser keeps for the next sign-in."""

    person: str
    browser: str


class Invitation(NamedTuple):
    """An invitation, whose secret is stored nowhere but in a letter that waits to be sent."""

    person: str
    secret: str
    until: datetime
    codes_notice: str = ""
    """What became of the person's one-time codes, as a sentence; empty if they had none."""

    @property
    def path(self) -> str:
        """Return the path of the page that it opens."""
        return f"/sign-in/invitations/{self.secret}"


def invite(ledger: Ledger, person: str, *, by: Actor, phone_lost: bool = False) -> Invitation:
    """Create an invitation for a person to choose a login name and a password.

    Their previous local account ends; its name and email address pass to the new one. So do
    its one-time codes, unless `phone_lost` or their key cannot be decrypted. A ledger's first
    account also ends every session, because until then anybody could act as anybody.
    Raises `NotAllowed` unless `by` is an ADMIN, and `Refused` if the person is unknown.
    """
    is_first = not ever_linked(ledger)
    previous_account = local_account_of(ledger, person)
    email = email_of(ledger, person)
    account_id = secrets.token_hex(16)
    old_accounts = _ids_of(ledger, person)  # several if an earlier invitation was interrupted
    # Link before unlinking, so that the last administrator is never without an account.
    _submit_account_command(ledger, "account.link", person, by, account=account_id)
    code_key, code_step, codes_notice = _inherited_codes(
        ledger, old_accounts, phone_lost=phone_lost
    )
    secret = secrets.token_urlsafe(32)
    # The new account has the codes before the old one ends, so a crash cannot switch them off.
    with ledger.glancing() as connection:
        connection.execute(_EMAIL, (email or None, LOCAL, account_id))
        row = connection.execute(
            _INVITE, (account_id, digest_of(secret), code_key, code_step)
        ).fetchone()
    if row is None:
        raise RuntimeError("an invitation was not stored")
    for account in old_accounts:
        _submit_account_command(ledger, "account.unlink", person, by, account=account)
    if previous_account:
        ledger.execute(_SET_NAME, (previous_account.name, account_id))
    if is_first:
        sessions.end_all(ledger)
    (invited_until,) = row
    return Invitation(person, secret, invited_until, codes_notice)


def _inherited_codes(
    ledger: Ledger, old_accounts: list[str], *, phone_lost: bool
) -> tuple[bytes | None, int, str]:
    """Return the `code_key` and `code_step` for a person's new account, and a notice about them."""
    code_key, code_step = _stored_codes(ledger, old_accounts)
    if not code_key:
        return code_key, code_step, ""
    if phone_lost:
        return None, 0, _PHONE_LOST
    if _decrypt_key(ledger, code_key) is None:
        return None, 0, _KEY_LOST
    return code_key, code_step, _CODES_STAY


def invitations_for(
    accounts: Sequence[IssuerAccount], addresses: Mapping[str, str]
) -> tuple[list[Invitation], list[Write]]:
    """Return invitations to the accounts of new persons, and the rows to write with their links."""
    until = datetime.now(UTC) + timedelta(days=INVITED_DAYS)
    invitations = [
        Invitation(account.person, secrets.token_urlsafe(32), until) for account in accounts
    ]
    link_columns = columns(
        (*account, addresses.get(account.person) or None) for account in accounts
    )
    ids = [account.subject for account in accounts]
    hashes = [digest_of(invitation.secret) for invitation in invitations]
    return invitations, [(_LINK_ALL, link_columns), (_INVITE_ALL, (until, ids, hashes))]


def unreachable_warning(address: str) -> str:
    """Return a warning if `address` works only on the server itself, or else "".

    >>> bool(unreachable_warning("http://127.0.0.1:8000")), unreachable_warning("https://thidua.example.vn")
    (True, '')
    """
    host = urlsplit(address).hostname or ""
    is_here = host == "localhost"
    with suppress(ValueError):
        is_here = ip_address(host).is_loopback or ip_address(host).is_unspecified
    if not is_here:
        return ""
    return phrase(
        "Điện thoại và máy khác chưa mở được lời mời, vì sổ đang ở địa chỉ {host}. Hãy nhờ người "
        "cài sổ chạy lại sổ với THIDUA_PUBLIC_URL là địa chỉ mọi người dùng để vào sổ (không qua "
        "máy chủ trung gian thì thêm HOST=0.0.0.0), rồi mới mời.",
        host=host,
    )


def invited_person(ledger: Ledger, account: LocalAccount) -> str:
    """Return the code of the invited person, or "" if the account has ended."""
    link = account_of(ledger, LOCAL, account.id)
    return link.person if link else ""


def invited_account(ledger: Ledger, secret: str) -> LocalAccount | None:
    """Return the account of an invitation; None if it was used, has ended, or never existed."""
    row = ledger.row(_INVITED, (digest_of(secret),))
    if not row:
        return None
    account = LocalAccount(*row)
    is_still_linked = account_of(ledger, LOCAL, account.id)
    return account if is_still_linked else None


def accept(
    ledger: Ledger,
    secret: str,
    *,
    name: str,
    password: str,
    again: str,
    email: str = "",
    code: str = "",
    clock: Callable[[], float] = time.time,
) -> str | None:
    """Redeem an invitation and return its person's code; None if it is no longer valid.

    Raises `Refused` with all errors in the name, password and email address, or after that if
    the one-time code is wrong. Raises `TooSoon` if too many codes were tried.
    """
    faults = Faults()
    login = normalised_login(name)
    email = email.strip()
    _check_credentials(faults, login, password, again, email)
    faults.refuse()
    if (guest := invited_account(ledger, secret)) is None:
        return None
    code_key, _ = _stored_codes(ledger, [guest.id])
    if code_key:  # inherited from the person's previous account
        guess_key = f"\n{guest.id}"  # The newline keeps it apart from the count of any login name.
        password_attempts.count(ledger, guess_key)
        step = _step_of(ledger, code_key, code, clock())
        is_right = step is not None and _use_code_once(ledger, guest.id, step)
        faults.check(is_right, "không đúng hoặc đã dùng: hãy nhập mã mới", field="code")
        faults.refuse()
    password_hash = passwords.hash_password(password)
    with ledger.glancing() as connection:
        try:
            row = connection.execute(_ACCEPT, (login, password_hash, digest_of(secret))).fetchone()
        except UniqueViolation:  # the login name is taken
            faults.check(sound=False, says="đã có người dùng tên này", field="name")
            faults.refuse()
        if row is None:
            return None
        (account_id,) = row
        connection.execute(_EMAIL, (email or None, LOCAL, account_id))
    account = account_of(ledger, LOCAL, account_id)
    return account.person if account else None


def prepare_account(
    faults: Faults, person: str, *, name: str, password: str, again: str, email: str
) -> tuple[str, list[Write]]:
    """Prepare an account that needs no invitation.

    Return its identifier ("mark") for the linking event, and the rows to write with that event.
    Raises `Refused` with the errors in `faults` and those in the name, password and address.
    """
    login = normalised_login(name)
    email = email.strip()
    _check_credentials(faults, login, password, again, email)
    faults.refuse()
    account = IssuerAccount.new(LOCAL, secrets.token_hex(16), person)
    return account.mark, [
        (_LINK_ALL, columns([(*account, email or None)])),
        (_READY, (account.subject, login, passwords.hash_password(password))),
    ]


def _check_credentials(
    faults: Faults, name: str, password: str, repetition: str, email: str
) -> None:
    faults.check(
        len(name) in NAME_LENGTHS and name.isprintable(),
        f"cần từ {NAME_LENGTHS[0]} đến {NAME_LENGTHS[-1]} ký tự",
        field="name",
    )
    _check_email(faults, email)
    passwords.check_new(faults, password, repetition, name)


def check_sign_in(
    ledger: Ledger,
    name: str,
    password: str,
    code: str = "",
    *,
    browser: str = "",
    clock: Callable[[], float] = time.time,
) -> SignedIn | None:
    """Check credentials and return who signed in, or None without revealing what was wrong.

    `browser` is the ID that the browser got at its last sign-in. Raises `TooSoon` after too
    many attempts.
    """
    login = normalised_login(name)
    guess_key = password_attempts.rate_limit_key(ledger, login, browser)
    password_attempts.count(ledger, guess_key)
    # An unknown name goes through the same password check, so that the timing does not reveal it.
    account_id, password_hash, code_key = _credentials(ledger, login) or _NO_CREDENTIALS
    is_password_right = passwords.matches(password_hash, password)
    step = _step_of(ledger, code_key, code, clock()) if code_key else None
    if not is_password_right:
        return None
    if code_key and (step is None or not _use_code_once(ledger, account_id, step)):
        return None
    account = account_of(ledger, LOCAL, account_id)
    if account is None:
        return None
    password_attempts.forget(ledger, guess_key)
    return SignedIn(account.person, password_attempts.remember_browser(ledger, account_id, browser))


def _credentials(ledger: Ledger, login: str) -> _Credentials | None:
    row = ledger.row(_BY_NAME, (login,))
    return _Credentials(*row) if row else None


def person_by_code_or_login(ledger: Ledger, code_or_login: str) -> str:
    """Return the person with a code or a login; the text itself if there is none.

    A code comes first, because people choose their logins and might choose another's code.
    """
    if is_known_person(ledger, code_or_login):
        return code_or_login
    credentials = _credentials(ledger, normalised_login(code_or_login))
    account = account_of(ledger, LOCAL, credentials.account_id) if credentials else None
    return account.person if account else code_or_login


def in_use(ledger: Ledger) -> bool:
    """Return whether anybody can sign in with a password."""
    return bool(ledger.rows(_IN_USE))


def local_account_of(ledger: Ledger, person: str) -> LocalAccount | None:
    """Return a person's local account."""
    accounts = _accounts(ledger, _ids_of(ledger, person))
    return accounts[0] if accounts else None


def _ids_of(ledger: Ledger, person: str) -> list[str]:
    return [account.subject for account in accounts_of(ledger, person) if account.issuer == LOCAL]


def local_accounts(ledger: Ledger) -> dict[str, LocalAccount]:
    """Return every local account by its person."""
    links = (link for link in linked_accounts(ledger) if link.issuer == LOCAL)
    person_by_id = {link.subject: link.person for link in links}
    accounts = _accounts(ledger, [*person_by_id])
    # Reversed, so that if a person has several, the first one wins, as in `local_account_of`.
    return {person_by_id[account.id]: account for account in reversed(accounts)}


def change_password(ledger: Ledger, person: str, *, now: str, password: str, again: str) -> None:
    """Change a person's password, and end all their sessions.

    Raises `Refused` with all validation errors, or `TooSoon` after too many attempts.
    """
    account, faults = _check_password(ledger, person, now)
    passwords.check_new(faults, password, again, account.name or "")
    faults.refuse()
    ledger.execute(_SET_PASSWORD, (passwords.hash_password(password), account.id))
    sessions.end_all(ledger, person)


def enable_codes(
    ledger: Ledger,
    person: str,
    *,
    now: str,
    key: bytes,
    code: str,
    clock: Callable[[], float] = time.time,
) -> None:
    """Turn on one-time codes with the `key` in the person's app, and end all their sessions.

    Raises `Refused` if the password or `code` is wrong, or `TooSoon` after too many attempts.
    """
    account, faults = _check_password(ledger, person, now)
    step = one_time_codes.step_of(key, code, clock())
    faults.check(
        step is not None,
        "không đúng: hãy xem lại khóa trong ứng dụng, và đồng hồ của điện thoại",
        field="code",
    )
    faults.refuse()
    encrypted_key = code_keys.encrypt(key, ledger.journal.recorder.hold_key())
    ledger.execute(_SET_CODES, (encrypted_key, step, account.id))
    sessions.end_all(ledger, person)


def disable_codes(ledger: Ledger, person: str, *, now: str) -> None:
    """Turn off a person's one-time codes, and end all their sessions.

    Raises `Refused` if the password is wrong, or `TooSoon` after too many attempts.
    """
    account, faults = _check_password(ledger, person, now)
    faults.refuse()
    ledger.execute(_SET_CODES, (None, 0, account.id))
    sessions.end_all(ledger, person)


def with_unreadable_codes(ledger: Ledger) -> set[str]:
    """Return the IDs of accounts whose one-time code key cannot be decrypted.

    The application key is lost, so they are locked out until they get a new invitation.
    """
    with ledger.glancing() as connection:
        encrypted_keys = code_keys.stored_keys(connection)
    app_keys = ledger.journal.recorder.entries.available_keys()
    return {
        account for account, key in encrypted_keys.items() if not code_keys.decrypt(key, app_keys)
    }


def email_of(ledger: Ledger, person: str) -> str:
    """Return the address for letters to a person with a local account; empty if there is none."""
    row = ledger.row(_EMAIL_OF, (LOCAL, person))
    return (row[0] or "") if row else ""


def emails(ledger: Ledger) -> dict[str, str]:
    """Return, by person, the email address of each local account that has one."""
    addresses = dict(ledger.rows(_EMAILS, (LOCAL,)))
    accounts = linked_accounts(ledger) if addresses else []
    return {
        account.person: addresses[account.subject]
        for account in accounts
        if account.issuer == LOCAL and account.subject in addresses
    }


def change_email(ledger: Ledger, person: str, *, now: str, email: str) -> None:
    """Change or remove a person's email address.

    Raises `Refused` with all validation errors, or `TooSoon` after too many password attempts.
    """
    account, faults = _check_password(ledger, person, now)
    _check_email(faults, email.strip())
    faults.refuse()
    ledger.execute(_EMAIL, (email.strip() or None, LOCAL, account.id))


def normalised_login(name: str) -> str:
    """Return a name as it is stored, however it was typed.

    >>> normalised_login("  Nguyen.Van.An ")
    'nguyen.van.an'
    """
    return " ".join(passwords.normalise_password(name).casefold().split())


def is_email(text: str) -> bool:
    """Return whether `text` is a valid email address with a dot in its domain."""
    return mail_addresses.is_mail_address(text) and "." in text.partition("@")[2]


def _check_email(faults: Faults, email: str) -> None:
    faults.check(
        not email or is_email(email),
        "cần một địa chỉ thư như nguyen.van.an@don-vi.vn: chữ không dấu, không có dấu cách, "
        "không có dấu chấm ở cuối",
        field="email",
    )


def _check_password(ledger: Ledger, person: str, password: str) -> tuple[LocalAccount, Faults]:
    """Return a person's account, and `Faults` that hold an error if the password is wrong.

    Raises `Refused` if they have no password, and `TooSoon` after too many attempts.
    """
    account = local_account_of(ledger, person)
    faults = Faults()
    faults.check(
        account and account.has_password, "anh/chị không có mật khẩu ở sổ cái này", field="now"
    )
    faults.refuse()
    if account is None or account.name is None:
        raise AssertionError("an account without a name has no password")
    guess_key = f"{account.name}\n"  # Counted separately from sign-in attempts.
    password_attempts.count(ledger, guess_key)
    credentials = _credentials(ledger, account.name) or _NO_CREDENTIALS
    is_right = passwords.matches(credentials.password_hash, password)
    if is_right:
        password_attempts.forget(ledger, guess_key)
    faults.check(is_right, "không đúng", field="now")
    return account, faults


def _submit_account_command(
    ledger: Ledger, act: str, person: str, actor: Actor, **fields: str
) -> None:
    """Submit the command `act`, which records a change to a person's accounts in the journal."""
    body = ACTIONS[act].body(identity_issuer=LOCAL, **fields)
    put(ledger, act, {"person": person}, body, by=actor)


def _accounts(ledger: Ledger, ids: list[str]) -> list[LocalAccount]:
    rows = ledger.rows(
        f"select {_COLUMNS} from ledger.local_accounts where id = any(%s)"  # noqa: S608 — constants
        " order by name nulls last",  # an interrupted invitation leaves one without a name
        (ids,),
    )
    return [LocalAccount(*row) for row in rows]


def _stored_codes(ledger: Ledger, accounts: list[str]) -> tuple[bytes | None, int]:
    """Return the encrypted key of these accounts' one-time codes, and the last step used."""
    return ledger.row(_CODES_OF, (accounts,)) or (None, 0)


def _decrypt_key(ledger: Ledger, code_key: bytes) -> bytes | None:
    return code_keys.decrypt(code_key, ledger.journal.recorder.entries.available_keys())


def _step_of(ledger: Ledger, code_key: bytes, code: str, seconds: float) -> int | None:
    """Return the time step of a typed code; None if it is wrong, or its key cannot be decrypted."""
    key = _decrypt_key(ledger, code_key)
    return one_time_codes.step_of(key, code, seconds) if key else None


def _use_code_once(ledger: Ledger, account_id: str, step: int) -> bool:
    """Mark a one-time code's time step as used; return False if it or a later one already was."""
    return ledger.execute(_USE_CODE, (step, account_id, step)) == 1
