"""List and revoke API keys ("passes"): an administrator sees all, and others see their own.

An "acting" pass is a write key, which acts as one person in one role. It "lapses" when they
lose that role or an account; see `tenure.py`.
"""

from datetime import date, datetime

from ledger.accounts.passes.tenure import has_lapsed
from ledger.acts.act import Desk
from ledger.acts.administering.reading_passes import passes_of
from ledger.acts.policy import holds_role, require
from ledger.acts.rights import ADMIN
from ledger.acts.scope import Scope
from ledger.aggregates.reading_pass import PASSES_STREAM, PassRevoked, ReadingPasses
from ledger.english.phrases import phrase
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import Value
from ledger.ledger import Ledger


class ListedPass(Value):
    """A pass without its secret. `name` is None once it was erased."""

    number: int
    name: str | None
    until: date
    valid: bool
    issued_at: datetime
    issued_by: str
    issuer_left: bool
    """Whether the person who issued it, and so saw its secret, is no administrator any more."""
    revoked_at: datetime | None
    last_used: datetime | None
    acts_as: Actor | None = None
    by_operator: bool = False
    lapsed: bool = False
    """Whether it has lost its role or account."""


def list_passes(ledger: Ledger, *, by: Actor) -> list[ListedPass]:
    """Return every pass, the latest first. Raises `NotAllowed` unless `by` is an administrator."""
    require(ledger, "Xem các khóa đọc số liệu", None, (ADMIN,), by, ledger.today(), Scope())
    return _rows(ledger)


def own_passes(ledger: Ledger, person: str) -> list[ListedPass]:
    """Return the passes that act as a person, in any role, the latest first."""
    return _rows(ledger, person)


def revoke_own(ledger: Ledger, number: int, person: str) -> None:
    """Revoke an acting pass if not yet revoked. Raises `NotAllowed` if it is not the person's."""
    row = next((row for row in own_passes(ledger, person) if row.number == number), None)
    if row is None or row.acts_as is None:
        raise NotAllowed(phrase("anh/chị không có khóa ghi sổ số {number}", number=number))
    if not row.revoked_at:
        desk = Desk(ledger, Mandate(by=row.acts_as, on=ledger.today()), Scope())
        desk.decide(ReadingPasses, PASSES_STREAM, lambda passes: passes.revoke(number))


def _rows(ledger: Ledger, person: str | None = None) -> list[ListedPass]:
    today = ledger.today()
    passes = passes_of(ledger)
    issues = [
        event
        for event in passes.issue_events
        if not person or (event.facts.acting and event.by.person == person)
    ]
    valid = {event.facts.number for event in passes.valid_passes(today)}
    lapsed_numbers = {
        event.facts.number
        for event in issues
        if event.facts.number in valid and has_lapsed(ledger, event)
    }
    revoked_at = {
        event.facts.number: event.recorded_at
        for event in passes.past
        if isinstance(event.facts, PassRevoked)
    }
    last_uses = dict(ledger.rows("select number, used from desk.pass_uses"))
    return [
        ListedPass(
            number=recorded.facts.number,
            name=recorded.facts.name,
            until=recorded.facts.until,
            valid=recorded.facts.number in valid - lapsed_numbers,
            issued_at=recorded.recorded_at,
            issued_by=recorded.by.person,
            issuer_left=not holds_role(ledger, recorded.by, today),
            revoked_at=revoked_at.get(recorded.facts.number),
            last_used=last_uses.get(recorded.facts.number),
            acts_as=recorded.by if recorded.facts.acting else None,
            by_operator=bool(recorded.facts.by_operator),
            lapsed=recorded.facts.number in lapsed_numbers,
        )
        for recorded in reversed(issues)
    ]
