"""Issue and authenticate API keys ("passes"). The secret is shown once; only its hash is stored.

A reading pass only reads. An "acting" pass can also write, as one person in one role.
"""

import secrets
from contextlib import suppress
from datetime import date, timedelta
from typing import NamedTuple

from psycopg.errors import DiskFull

from ledger.accounts.digests import digest_of
from ledger.accounts.passes.tenure import has_held_role_since, has_lapsed
from ledger.acts.act import ACTIONS, Desk
from ledger.acts.administering.reading_passes import NAME_TAKEN, passes_of
from ledger.acts.scope import Scope
from ledger.acts.submitting import put
from ledger.aggregates.reading_pass import PASSES_STREAM, PassIssued, ReadingPasses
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
# `UNCONFIRMED` is always true. As a side effect, the commit does not wait for a standby server.
_USED = f"""
    insert into desk.pass_uses (number, used)
    select %(number)s::integer, clock_timestamp() where {UNCONFIRMED} and not exists (
        select from desk.pass_uses
         where number = %(number)s and used > clock_timestamp() - interval '1 minute')
    on conflict (number) do update set used = excluded.used
"""  # noqa: S608 — constants
"""Notes a pass's last use; writes and locks nothing if one was noted within the last minute."""


class NewPass(NamedTuple):
    """A pass that was just issued; its secret cannot be had again."""

    issued: PassIssued
    secret: str


def issue(ledger: Ledger, name: str, until: date | None = None, *, by: Actor) -> NewPass:
    """Issue a reading pass, by default for a year, with the command `reading-pass.issue`."""
    secret = PREFIX + secrets.token_hex(32)
    body = ACTIONS["reading-pass.issue"].body(
        name=name, until=until or ledger.today() + USUAL_LIFE, pass_sha256=digest_of(secret).hex()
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
    if not has_held_role_since(ledger, by, today, ledger.journal.head()[0]):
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
        for event in all_passes.valid_passes(today)
        if event.by == by and not has_lapsed(ledger, event)
    ]
    flags = {"acting": True, "by_operator": by_operator or None, "on_trial": on_trial or None}

    def decide(passes: ReadingPasses) -> PassIssued:
        new = passes.issue(
            digest_of(secret).hex(), name=name, until=until or today + USUAL_LIFE, today=today
        )
        if new.name in names_in_use:
            raise Refused(NAME_TAKEN, field="name")
        return new.model_copy(update=flags)

    desk = Desk(ledger, Mandate(by=by, on=today), Scope())
    receipt = desk.decide(
        ReadingPasses, PASSES_STREAM, decide, relies_on={PASSES_STREAM: all_passes.version}
    )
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
    valid = ledger.cache.cached_result(
        ("valid passes", today),
        lambda: {r.facts.pass_sha256: r for r in passes_of(ledger).valid_passes(today)},
    )
    issue_event = valid.get(digest_of(secret).hex())
    if not issue_event:
        return None
    is_kind_accepted = acting if issue_event.facts.acting else reading
    if not is_kind_accepted or has_lapsed(ledger, issue_event):
        return None
    with suppress(DiskFull):  # reading goes on
        ledger.execute(_USED, {"number": issue_event.facts.number})
    return issue_event
