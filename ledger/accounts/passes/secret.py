"""Issue and authenticate API keys ("passes"). The secret is shown once; only its hash is stored.

A reading pass only reads. An "acting" pass can also write, as one person in one role.
"""

import secrets
from datetime import date, timedelta
from hashlib import sha256
from typing import NamedTuple

from ledger.accounts.passes.tenure import has_lapsed, held_since
from ledger.acts.act import ACTIONS, Desk
from ledger.acts.administering.reading_passes import NAME_TAKEN, passes_of
from ledger.acts.scope import Scope
from ledger.acts.submitting import put
from ledger.aggregates.reading_pass import STREAM, PassIssued, ReadingPasses
from ledger.english.phrases import phrase
from ledger.journal.journal import Mandate
from ledger.journal.server.replication import UNCONFIRMED
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import Recorded
from ledger.kernel.refusals import NotAllowed, Refused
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


def issue_acting(
    ledger: Ledger,
    name: str,
    until: date | None = None,
    *,
    by: Actor,
    by_operator: bool = False,
    on_trial: bool = False,
) -> NewPass:
    """Issue a pass that acts as `by`. This is no registered command, so `/v1` has no route to it.

    `on_trial` means that the person was chosen without credentials. Raises `NotAllowed` if the
    role is ADMIN or is not held today, and `Refused` if the name is in use or `until` is out of
    range.
    """
    today = ledger.today()
    secret = PREFIX + secrets.token_hex(32)
    if by.role is Role.ADMIN:
        raise NotAllowed(phrase("không cấp khóa ghi sổ cho vai trò quản trị"))
    if not held_since(ledger, by, today, ledger.journal.head()[0]):
        raise NotAllowed(
            phrase(
                "hôm nay người này không giữ vai trò {role} của {body}",
                role=both(by.role.viet, by.role.value),
                body=by.body,
            )
        )
    all_passes = passes_of(ledger)
    names_in_use = [
        event.facts.name
        for event in all_passes.valid(today)
        if event.by == by and not has_lapsed(ledger, event)
    ]
    flags = {"acting": True, "by_operator": by_operator or None, "on_trial": on_trial or None}

    def decide(passes: ReadingPasses) -> PassIssued:
        new = passes.issue(_hash(secret), name=name, until=until or today + USUAL_LIFE, today=today)
        if new.name in names_in_use:
            raise Refused(NAME_TAKEN, field="name")
        return new.model_copy(update=flags)

    desk = Desk(ledger, Mandate(by=by, on=today), Scope())
    receipt = desk.decide(ReadingPasses, STREAM, decide, relies_on={STREAM: all_passes.version})
    return NewPass(receipt.events[0].facts, secret)


def authenticate_pass(
    ledger: Ledger, secret: str, *, reading: bool, acting: bool
) -> Recorded[PassIssued] | None:
    """Return the event that issued the valid pass with this secret, or None; record its use.

    `reading` and `acting` say which kinds of pass are accepted.
    """
    if not _SECRET.fullmatch(secret):
        return None
    today = ledger.today()
    valid = ledger.kept.cached_result(
        ("valid passes", today),
        lambda: {r.facts.pass_sha256: r for r in passes_of(ledger).valid(today)},
    )
    issue_event = valid.get(_hash(secret))
    if (
        not issue_event
        or not (acting if issue_event.facts.acting else reading)
        or has_lapsed(ledger, issue_event)
    ):
        return None
    ledger.execute(_USED, {"number": issue_event.facts.number})
    return issue_event


def _hash(secret: str) -> str:
    return sha256(secret.encode()).hexdigest()
