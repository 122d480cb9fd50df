"""The list of reading passes, as an administrator sees it."""

from datetime import date, datetime

from ledger.acts.administering.reading_passes import passes_of
from ledger.acts.policy import holds_role, require
from ledger.acts.rights import ADMIN
from ledger.acts.scope import Scope
from ledger.aggregates.reading_pass import PassRevoked
from ledger.kernel.actors import Actor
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


def listed(ledger: Ledger, *, by: Actor) -> list[ListedPass]:
    """Return every pass, the latest first. NotAllowed: the person is no administrator."""
    today = ledger.today()
    require(ledger, "Xem các khóa đọc số liệu", None, (ADMIN,), by, today, Scope())
    passes = passes_of(ledger)
    valid = {r.facts.number for r in passes.valid(today)}
    revoked = {
        r.facts.number: r.recorded_at for r in passes.past if isinstance(r.facts, PassRevoked)
    }
    with ledger.glancing() as connection:
        used = dict(connection.execute("select number, used from desk.pass_uses").fetchall())
    return [
        ListedPass(
            number=recorded.facts.number,
            name=recorded.facts.name,
            until=recorded.facts.until,
            valid=recorded.facts.number in valid,
            issued_at=recorded.recorded_at,
            issued_by=recorded.by.person,
            issuer_left=not holds_role(ledger, recorded.by, today),
            revoked_at=revoked.get(recorded.facts.number),
            last_used=used.get(recorded.facts.number),
        )
        for recorded in reversed(passes.issued)
    ]
