"""Rate-limit password attempts, across all processes that serve the ledger.

Each attempt is counted under the login name that was typed, before the password is checked.
So nobody learns whether that account exists, and concurrent attempts all count. Attempts
from a browser that has signed in to the account before are counted separately, so an
attacker cannot lock the owner out.
"""

import secrets

from ledger.accounts.digests import digest_of
from ledger.ledger import Ledger

FREE_ATTEMPTS = 5
"""The number of attempts allowed before any delay."""
FIRST_WAIT, LONGEST_WAIT = 5, 60
"""Seconds before the next try; doubled each time. At most some 65 tries an hour are possible."""
RESET_AFTER = "1 hour"
"""The count is reset after this long without an attempt."""

_WAIT = (
    f"case when g.failed < {FREE_ATTEMPTS} then 0"
    f" else least({FIRST_WAIT} * 2 ^ least(g.failed - {FREE_ATTEMPTS}, 10), {LONGEST_WAIT}) end"
)
_CLEAR = (
    f"delete from desk.guesses where last < clock_timestamp() - interval '{RESET_AFTER}'"  # noqa: S608 — constants
    f" or last > clock_timestamp() + interval '{LONGEST_WAIT} seconds'"  # the clock was set back
)
_COUNT = (
    "insert into desk.guesses as g (name) values (%s)"  # noqa: S608 — constants
    " on conflict (name) do update set failed = g.failed + 1, last = clock_timestamp()"
    f" where g.last + make_interval(secs => {_WAIT}) <= clock_timestamp() returning failed"
)
_SECONDS_LEFT = (
    f"select ceil(extract(epoch from g.last - clock_timestamp()) + {_WAIT})::int"  # noqa: S608 — constants
    " from desk.guesses g where name = %s"
)
KNOWN_DAYS = 365
"""How many days a browser is remembered after a successful sign-in."""
_IS_KNOWN_BROWSER = (
    "select from desk.known_browsers b join ledger.local_accounts a on a.id = b.account"
    " where b.id = %s and a.name = %s"
    f" and b.since > clock_timestamp() - interval '{KNOWN_DAYS} days'"
)
_REMEMBER_BROWSER = "insert into desk.known_browsers (id, account) values (%s, %s)"
_FORGET_BROWSERS = (
    "delete from desk.known_browsers where id = %s"  # noqa: S608 — constants
    f" or since < clock_timestamp() - interval '{KNOWN_DAYS} days'"
)
_FORGET = "delete from desk.guesses where name = %s"


class TooSoon(Exception):  # noqa: N818 — an answer, as those of the ledger
    """Too many passwords were tried for this name; the next try is possible after `seconds`."""

    def __init__(self, seconds: int) -> None:
        """Take the seconds until the next try."""
        super().__init__(f"đã thử quá nhiều lần; hãy đợi {seconds} giây rồi thử lại")
        self.seconds = seconds


def count(ledger: Ledger, name: str) -> None:
    """Count an attempt for a name. If this raises `TooSoon`, do not check the password."""
    key = digest_of(name)
    with ledger.glancing() as connection:
        connection.execute(_CLEAR)
        if connection.execute(_COUNT, (key,)).fetchone() is None:
            left = connection.execute(_SECONDS_LEFT, (key,)).fetchone()
            raise TooSoon(max(1, left[0] if left else 1))


def forget(ledger: Ledger, name: str) -> None:
    """Forget the tries for a name, after the right password."""
    ledger.execute(_FORGET, (digest_of(name),))


def remember_browser(ledger: Ledger, account: str, before: str = "") -> str:
    """Remember a browser that signed in, and return its new ID, which replaces `before`."""
    id = secrets.token_urlsafe(32)  # noqa: A001 — the word that fits
    with ledger.glancing() as connection:
        connection.execute(_FORGET_BROWSERS, (digest_of(before),))
        connection.execute(_REMEMBER_BROWSER, (digest_of(id), account))
    return id


def rate_limit_key(ledger: Ledger, name: str, browser: str) -> str:
    """Return the rate-limit key: the name, plus the browser ID if it signed in to that account."""
    known_browsers = ledger.rows(_IS_KNOWN_BROWSER, (digest_of(browser), name))
    return f"{name}\n{browser}" if known_browsers else name
