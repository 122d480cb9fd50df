"""The queue of emails ("letters"; thư): each is sent at most once, and none is lost unnoticed.

A letter is claimed (`handed`) just before the mail server gets its text, and released only
if the server refuses it. So after a crash at that moment it is not sent again; whether it
arrived is then unknown, and the work board says so. SMTP cannot tell afterwards, and people
who get the same warning twice stop reading warnings. For the same reason backups leave out
the queue, and an empty queue's first "round" (daily or weekly batch) only sets a baseline.

A letter stores no address: that is read from the person's account on sending. People who
sign in at an identity provider get no letters, because the ledger has no address for them.
"""

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple
from uuid import UUID

from ledger.journal.server.replication import NotReplicated
from ledger.journal.statements import Write, columns
from ledger.ledger import Ledger

PAUSES_MINUTES = (5, 30, 120, 480, 1440)
"""The delay before each retry. If the last retry fails, the letter is given up."""
UNTRIED_DAYS = 4
"""How long a letter waits for a mail server that cannot be reached (RFC 5321, 4.5.4.1)."""
CLAIM_TIMEOUT_MINUTES = 10
"""A letter that has been claimed for this long without an outcome counts as interrupted."""
SHOWN_DAYS, KEPT_DAYS = 14, 60
"""How long a letter that was not sent is shown, and how long any letter is kept without its text.
"""

UNKNOWN = "việc gửi bị ngắt giữa chừng, không rõ thư đã đến chưa; thư không được gửi lại"
WAITING = "đang chờ gửi lại"
STOP_PATH = "/sign-in/letters"
"""Below this path, a letter's secret leads to the page that stops letters."""

# Columns of `desk.letters`: `handed` is when a letter was claimed, `ended` when it was sent or
# given up (which erases its text), `due` when it is tried next, and `fault` why it was not sent.
_QUEUE = (
    "with round as (insert into desk.letter_rounds (kind, day, upto) values (%s, %s, %s)"
    " on conflict do nothing returning day)"
    " insert into desk.letters (person, subject, body)"
    " select person, subject, body from round,"
    " unnest(%s::text[], %s::text[], %s::text[]) as letter (person, subject, body)"
)
_QUEUE_WITH_ACT = (
    "insert into desk.letters (person, subject, body)"
    " select * from unnest(%s::text[], %s::text[], %s::text[])"
)
_LATEST = "select day, upto from desk.letter_rounds where kind = %s order by day desc limit 1"
_DUE = (
    "select id, person, subject, body, queued, secret::text from desk.letters"
    " where ended is null and handed is null and due <= clock_timestamp() order by id"
)
_CLAIM = (
    "update desk.letters set handed = clock_timestamp(), fault = null"
    " where id = %s and handed is null and ended is null"
    " and not exists (select from desk.without_letters w where w.person = letters.person)"
)
_END = "update desk.letters set ended = clock_timestamp(), fault = %s, body = '' where id = %s"
_PUT_OFF = (
    "update desk.letters set handed = null, tries = tries + 1,"
    " due = coalesce("
    "clock_timestamp() + make_interval(mins => (%(pauses)s::int[])[tries + 1]), due),"
    " ended = case when tries >= cardinality(%(pauses)s::int[]) then clock_timestamp() end,"
    " fault = %(fault)s,"
    " body = case when tries >= cardinality(%(pauses)s::int[]) then '' else body end"
    " where id = any(%(ids)s) and ended is null and (handed is null or %(refused)s)"
)
_HOLD = (
    "update desk.letters set fault = %(fault)s, due = case when %(away)s then clock_timestamp()"
    " + least(greatest(clock_timestamp() - queued, '5 minutes'), '2 hours') else due end"
    " where id = any(%(ids)s) and ended is null and handed is null"
)
_EXPIRE = (
    "update desk.letters set ended = clock_timestamp(), body = ''"
    " where id = any(%s) and ended is null and handed is null"
    " and queued < clock_timestamp() - make_interval(days => %s)"
)
_RELEASE = "update desk.letters set handed = null where id = %s and ended is null"
_UNSENT = (
    "select person, subject, queued, case when fault is null then %(unknown)s"
    " when ended is null then %(waits)s || '; ' || fault else fault end from desk.letters"
    " where (fault is not null and (ended is not null or %(waiting)s)"
    " or ended is null and handed < clock_timestamp() - make_interval(mins => %(minutes)s))"
    " and queued > clock_timestamp() - make_interval(days => %(days)s) order by person, id"
)
_READER = "select person from desk.letters where secret = %s"
_FORGET = "delete from desk.letters where queued < clock_timestamp() - make_interval(days => %s)"
_STOP = "insert into desk.without_letters (person) values (%s) on conflict do nothing"
_DROP = "delete from desk.letters where person = %s and handed is null and ended is null"
_WANT = "delete from desk.without_letters where person = %s"


class NewLetter(NamedTuple):
    """A letter to a person, to be queued."""

    person: str
    subject: str
    body: str


class QueuedLetter(NamedTuple):
    """A letter that is to be sent now."""

    id: int
    person: str
    subject: str
    body: str
    queued_at: datetime
    secret: str = ""


class UnsentLetter(NamedTuple):
    """A letter that did not reach its person, or may not have; `why` is for officials."""

    person: str
    subject: str
    queued_at: datetime
    why: str


class Round(NamedTuple):
    """One batch of reminders: its date, and the last journal position that it covers."""

    day: date
    upto: int


def latest_round(ledger: Ledger, kind: str) -> Round | None:
    """Return the latest round of a kind; None if there was none."""
    row = ledger.row(_LATEST, (kind,))
    return Round(*row) if row else None


def queue(ledger: Ledger, kind: str, letter_round: Round, letters: Sequence[NewLetter]) -> None:
    """Queue the letters of a round, all or none; nothing if the round was queued already.

    This also deletes all letters older than `KEPT_DAYS`.
    """
    parts = [[letter[n] for letter in letters] for n in range(len(NewLetter._fields))]
    with ledger.glancing() as connection:
        connection.execute(_QUEUE, (kind, letter_round.day, letter_round.upto, *parts))
        connection.execute(_FORGET, (KEPT_DAYS,))


def queue_statement(letters: Sequence[NewLetter]) -> Write:
    """Return the statement that queues letters in the transaction of an act."""
    return _QUEUE_WITH_ACT, columns(letters)


def due(ledger: Ledger) -> list[QueuedLetter]:
    """Return the letters that are to be tried now, the oldest first."""
    return [QueuedLetter(*row) for row in ledger.rows(_DUE)]


def claim(ledger: Ledger, letter: int) -> bool:
    """Mark a letter as being sent; False if another process did, or the person unsubscribed.

    On return, the claim and all events that the letter reports are replicated. Otherwise this
    raises `NotReplicated`, and the letter stays due.
    """
    is_claimed = False
    try:
        with ledger.glancing() as connection, connection.transaction():
            is_claimed = connection.execute(_CLAIM, (letter,)).rowcount == 1
    except NotReplicated:
        if is_claimed:
            release(ledger, letter)
        raise
    return is_claimed


def release(ledger: Ledger, letter: int) -> None:
    """Take back one's own claim, because the mail server has certainly not taken the letter."""
    ledger.execute(_RELEASE, (letter,))


def end(ledger: Ledger, letter: int, fault: str | None = None) -> None:
    """Mark a letter as sent, or as given up with the reason."""
    ledger.execute(_END, (fault, letter))


def retry_later(
    ledger: Ledger, ids: Sequence[int], fault: str, *, was_refused: bool = False
) -> None:
    """Try letters again after a pause, or give them up after the last one.

    `was_refused`: the server answered that it did not take them, so they may be handed over again.
    """
    parameters = {
        "ids": ids,
        "fault": fault,
        "refused": was_refused,
        "pauses": list(PAUSES_MINUTES),
    }
    ledger.execute(_PUT_OFF, parameters)


def hold(ledger: Ledger, ids: Sequence[int], fault: str, *, away: bool = False) -> None:
    """Record why letters could not be attempted, without using up any of their retries.

    They stay due, unless `away`: the server is unreachable or refuses the login. Then they are
    delayed for as long as they have already waited, from 5 minutes to 2 hours, and are given
    up after `UNTRIED_DAYS`.
    """
    with ledger.glancing() as connection:
        connection.execute(_HOLD, {"ids": ids, "fault": fault, "away": away})
        if away:
            connection.execute(_EXPIRE, (ids, UNTRIED_DAYS))


def unsent(ledger: Ledger, *, waiting: bool = False) -> list[UnsentLetter]:
    """Return the recent letters that failed, or whose outcome is unknown.

    With `waiting`, also include failed letters that will be retried.
    """
    parameters = {
        "unknown": UNKNOWN,
        "waits": WAITING,
        "minutes": CLAIM_TIMEOUT_MINUTES,
        "days": SHOWN_DAYS,
    }
    rows = ledger.rows(_UNSENT, {**parameters, "waiting": waiting})
    return [UnsentLetter(*row) for row in rows]


def person_for_secret(ledger: Ledger, secret: str) -> str | None:
    """Return the person of the letter with this secret; None if no such letter is kept."""
    try:
        key = UUID(secret)
    except ValueError:
        return None
    row = ledger.row(_READER, (key,))
    return row[0] if row else None


def unsubscribed_persons(ledger: Ledger) -> frozenset[str]:
    """Return the persons who want no letters."""
    return frozenset(ledger.column("select person from desk.without_letters"))


def drop(ledger: Ledger, person: str) -> None:
    """Remove the letters that wait for a person."""
    ledger.execute(_DROP, (person,))


def set_subscription(ledger: Ledger, person: str, *, wanted: bool) -> None:
    """Subscribe or unsubscribe a person. Unsubscribing also drops their queued letters."""
    ledger.execute(_WANT if wanted else _STOP, (person,))
    if not wanted:
        drop(ledger, person)
    ledger.journal.wait_replicated()  # explicitly, because a repeated choice writes nothing
