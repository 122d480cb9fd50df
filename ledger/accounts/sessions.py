"""Sessions of browsers: who is signed in. They are in the database, so all processes know them.

The browser holds a random id; only its hash is stored.
"""

import secrets
from contextlib import suppress
from datetime import datetime
from typing import NamedTuple

from psycopg.errors import DiskFull

from ledger.accounts.digests import digest_of
from ledger.desk.drafts import forms
from ledger.journal.server.replication import UNCONFIRMED
from ledger.ledger import Ledger

IDLE_HOURS = 2
"""After so many hours without a request a session ends."""
LIFE_HOURS = 12
"""The maximum lifetime of a session, even if it is in use."""
MAX_SESSIONS = 10_000
"""The maximum number of sessions; beyond it, the least recently used ones end."""
SEEN_SECONDS = 60
"""The minimum interval between updates of a session's last-used time."""
_BROWSER_LENGTH = 200

_IS_OPEN = (
    f"seen > clock_timestamp() - interval '{IDLE_HOURS} hours'"
    f" and began > clock_timestamp() - interval '{LIFE_HOURS} hours'"
)
_BEGIN = (
    "insert into desk.sessions (id, person, browser, chosen, id_token) values (%s, %s, %s, %s, %s)"
)
_CLEAR = (
    f"delete from desk.sessions where not ({_IS_OPEN})"  # noqa: S608 — constants
    " or id in (select id from desk.sessions order by seen desc offset %s)"
)
_SELECT_HOLDER = (
    f"select person, chosen, seen < clock_timestamp() - interval '{SEEN_SECONDS} seconds'"  # noqa: S608
    f" from desk.sessions where id = %s and {_IS_OPEN}"
)
_TOUCH = f"update desk.sessions set seen = clock_timestamp() where id = %s and {UNCONFIRMED}"  # noqa: S608
_END = "delete from desk.sessions where id = %s returning id_token"
_END_ALL = "delete from desk.sessions where person = coalesce(%s, person)"
_SELECT_OPEN = (
    "select encode(id, 'hex'), person, began, seen, browser from desk.sessions"  # noqa: S608
    f" where {_IS_OPEN} and person = coalesce(%s, person) order by seen desc"
)


class SessionHolder(NamedTuple):
    """Whose session it is; `chosen` if the person was chosen without credentials."""

    person: str
    chosen: bool


class OpenSession(NamedTuple):
    """An open session. `mark` is the hash of its ID, which is safe to show."""

    mark: str
    person: str
    began: datetime
    seen: datetime
    browser: str


def begin(
    ledger: Ledger, person: str, browser: str = "", *, chosen: bool = False, id_token: str = ""
) -> str:
    """Start a session and return its ID; also delete expired sessions.

    `id_token` is the identity provider's token, kept for signing out there as well.
    """
    id = secrets.token_urlsafe(32)  # noqa: A001 — the word that fits
    with ledger.glancing() as connection:
        connection.execute(forms.DELETE_EXPIRED_FORMS)
        connection.execute(_CLEAR, (MAX_SESSIONS - 1,))
        connection.execute(
            _BEGIN, (digest_of(id), person, browser[:_BROWSER_LENGTH], chosen, id_token)
        )
    return id


def person_of(ledger: Ledger, id: str) -> str | None:  # noqa: A002 — the word that fits
    """Return the person of a session; None if it has ended or never existed."""
    holder = holder_of(ledger, id)
    return holder.person if holder else None


def holder_of(ledger: Ledger, id: str) -> SessionHolder | None:  # noqa: A002 — the word that fits
    """Return whose session it is; None if it has ended or never existed."""
    key = digest_of(id)
    with ledger.glancing() as connection:
        row = connection.execute(_SELECT_HOLDER, (key,), prepare=True).fetchone()
        if row is None:
            return None
        person, is_chosen, unseen = row
        if unseen:
            with suppress(DiskFull):  # reading goes on
                connection.execute(_TOUCH, (key,))
    return SessionHolder(person, is_chosen)


def end(ledger: Ledger, id: str) -> str:  # noqa: A002 — the word that fits
    """End a session; return the provider's ID token that was kept with it, or an empty text."""
    return _end(ledger, digest_of(id))


def end_by_mark(ledger: Ledger, mark: str, person: str | None = None) -> bool:
    """End a listed session, of this person if one is given; say whether there was one."""
    if not any(session.mark == mark for session in open_sessions(ledger, person)):
        return False
    _end(ledger, bytes.fromhex(mark))
    return True


def end_all(ledger: Ledger, person: str | None = None) -> None:
    """End every session, of this person if one is given."""
    ledger.execute(_END_ALL, (person,))


def open_sessions(ledger: Ledger, person: str | None = None) -> list[OpenSession]:
    """Return the open sessions, of one person or of all; the last one used comes first."""
    return [OpenSession(*row) for row in ledger.rows(_SELECT_OPEN, (person,))]


def mark_of(id: str) -> str:  # noqa: A002 — the word that fits
    """Return the mark by which a session is listed."""
    return digest_of(id).hex()


def _end(ledger: Ledger, key: bytes) -> str:
    row = ledger.row(_END, (key,))
    if row is None:  # An earlier attempt may have deleted it, without being replicated yet.
        ledger.journal.wait_replicated()
    return str(row[0]) if row else ""
