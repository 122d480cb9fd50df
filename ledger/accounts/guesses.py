"""Slows down whoever guesses passwords, in all processes that serve the ledger together.

Each try is counted by the name that was typed before its password is looked at. So nobody learns
whether an account has that name, and many tries at once count as many. Tries from a browser in
which the account was opened before are counted apart: whoever types wrong passwords for a colleague
does not keep that colleague out.
"""

import secrets
from hashlib import sha256

from ledger.ledger import Ledger

FREE = 5
"""So many tries have no waiting time between them."""
FIRST_WAIT, LONGEST_WAIT = 5, 60
"""Seconds before the next try; doubled each time. At most some 65 tries an hour are possible."""
FORGOTTEN = "1 hour"
"""After so long without a try, counting begins again."""

_WAIT = (
    f"case when g.failed < {FREE} then 0"
    f" else least({FIRST_WAIT} * 2 ^ least(g.failed - {FREE}, 10), {LONGEST_WAIT}) end"
)
_CLEAR = (
    f"delete from desk.guesses where last < clock_timestamp() - interval '{FORGOTTEN}'"  # noqa: S608 — constants
    f" or last > clock_timestamp() + interval '{LONGEST_WAIT} seconds'"  # the clock was set back
)
_COUNT = (
    "insert into desk.guesses as g (name) values (%s)"  # noqa: S608 — constants
    " on conflict (name) do update set failed = g.failed + 1, last = clock_timestamp()"
    f" where g.last + make_interval(secs => {_WAIT}) <= clock_timestamp() returning failed"
)
_LEFT = (
    f"select ceil(extract(epoch from g.last - clock_timestamp()) + {_WAIT})::int"  # noqa: S608 — constants
    " from desk.guesses g where name = %s"
)
KNOWN_DAYS = 365
"""So long does a browser count as one in which an account was opened."""
_KNOWN = (
    "select from desk.known_browsers b join ledger.local_accounts a on a.id = b.account"
    " where b.id = %s and a.name = %s"
    f" and b.since > clock_timestamp() - interval '{KNOWN_DAYS} days'"
)
_KNOW = "insert into desk.known_browsers (id, account) values (%s, %s)"
_UNKNOW = (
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
    """Count a try for a name. TooSoon: it must wait, and its password must not be looked at."""
    key = _hash(name)
    with ledger.glancing() as connection:
        connection.execute(_CLEAR)
        if connection.execute(_COUNT, (key,)).fetchone() is None:
            left = connection.execute(_LEFT, (key,)).fetchone()
            raise TooSoon(max(1, left[0] if left else 1))


def forget(ledger: Ledger, name: str) -> None:
    """Forget the tries for a name, after the right password."""
    ledger.execute(_FORGET, (_hash(name),))


def know(ledger: Ledger, account: str, before: str = "") -> str:
    """Return a new id for a browser in which an account was opened; it replaces the one before."""
    id = secrets.token_urlsafe(32)  # noqa: A001 — the word that fits
    with ledger.glancing() as connection:
        connection.execute(_UNKNOW, (_hash(before),))
        connection.execute(_KNOW, (_hash(id), account))
    return id


def counted_as(ledger: Ledger, name: str, browser: str) -> str:
    """Return what tries for a name are counted by: apart, from a browser that knows the account."""
    known_browsers = ledger.rows(_KNOWN, (_hash(browser), name))
    return f"{name}\n{browser}" if known_browsers else name


def _hash(name: str) -> bytes:
    return sha256(name.encode()).digest()
