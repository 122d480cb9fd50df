"""Query: which body does a council work for (cơ quan tổ chức thi đua), such as a ward's UBND?"""

from datetime import date

from ledger.aggregates.body import Body, BodyKind
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds


def districts(ledger: Ledger, council: str, day: date, cut: Cut | None = None) -> list[str]:
    """Return the codes of such bodies on a day: those of this council, then those of none."""
    streams = [Body.stream_id(code) for code in bodies_of_kinds(ledger, [BodyKind.DISTRICT])]
    existing = [body for body in ledger.states_of(Body, streams, cut) if body.exists(day)]
    serving = [body for body in existing if council in body.councils.on(day)]
    free = [body for body in existing if not body.councils.on(day)]
    return [body.code(1) for body in (*serving, *free)]
