"""The secret of a reading pass: made here, shown once, and recognised by its hash."""

import re
import secrets
from datetime import date, timedelta
from hashlib import sha256
from typing import NamedTuple

from ledger.acts.act import ACTIONS
from ledger.acts.administering.reading_passes import passes_of
from ledger.acts.submitting import put
from ledger.aggregates.reading_pass import STREAM, PassIssued
from ledger.journal.server.replication import UNCONFIRMED
from ledger.kernel.actors import Actor
from ledger.ledger import Ledger

PREFIX = "thidua_"
"""Begins every secret. It tells a pass from an access token, and lets scanners find a lost one."""
USUAL_LIFE = timedelta(days=365)
_SECRET = re.compile(PREFIX + "[0-9a-f]{64}")
_USED = f"""
    insert into desk.pass_uses (number, used)
    select %(number)s::integer, clock_timestamp() where {UNCONFIRMED} and not exists (
        select from desk.pass_uses
         where number = %(number)s and used > clock_timestamp() - interval '1 minute')
    on conflict (number) do update set used = excluded.used
"""  # noqa: S608 — constants
"""Writes and locks nothing if a use was noted within the last minute."""


class NewPass(NamedTuple):
    """A pass that was just issued; its secret cannot be had again."""

    issued: PassIssued
    secret: str


def issue(ledger: Ledger, name: str, until: date | None = None, *, by: Actor) -> NewPass:
    """Issue a pass of 256 random bits, by default for a year. Raises what the act raises."""
    secret = PREFIX + secrets.token_hex(32)
    body = ACTIONS["reading-pass.issue"].body(
        name=name, until=until or ledger.today() + USUAL_LIFE, pass_sha256=_hash(secret)
    )
    (recorded,) = put(ledger, "reading-pass.issue", {}, body, by=by).events
    return NewPass(recorded.facts, secret)


def admit(ledger: Ledger, secret: str) -> int | None:
    """Return the number of the valid pass that has this secret, and note its use; else None."""
    if not _SECRET.fullmatch(secret):
        return None
    today = ledger.today()
    valid = ledger.kept.answer(
        {STREAM},
        ("valid passes", today),
        lambda: {r.facts.pass_sha256: r.facts.number for r in passes_of(ledger).valid(today)},
    )
    number = valid.get(_hash(secret))
    if number is not None:
        with ledger.glancing() as connection:
            connection.execute(_USED, {"number": number})
    return number


def _hash(secret: str) -> str:
    return sha256(secret.encode()).hexdigest()
