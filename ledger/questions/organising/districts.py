"""Query: the authority that a council works for (cơ quan tổ chức thi đua).

The code calls it a «district», though it can also be, say, a ward's People's Committee.
"""

from datetime import date

from ledger.aggregates.body import Body, BodyKind
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds


def districts(ledger: Ledger, council: str, day: date, cut: Cut | None = None) -> list[str]:
    """Return the codes of the authorities linked to `council` on a day, then of unlinked ones."""
    streams = [Body.stream_id(code) for code in bodies_of_kinds(ledger, [BodyKind.DISTRICT])]
    existing = [body for body in ledger.states_of(Body, streams, cut) if body.exists(day)]
    serving = [body for body in existing if council in body.councils.on(day)]
    free = [body for body in existing if not body.councils.on(day)]
    return [body.code(1) for body in (*serving, *free)]
