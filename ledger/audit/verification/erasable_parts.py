"""Check the events' erasable parts (texts stored apart) against their hashes (commitments).

The parts are read in table order, and compared through `Marks`.

A join with the events would cost more than everything else the database does for a verification.
Only the parts that differ are then read together with their events.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.audit.verification.finding import Discrepancy
from ledger.audit.verification.marks import Marks
from ledger.audit.verification.rows import check_part
from ledger.journal.canonical import read_canonical
from ledger.journal.mapper import decode
from ledger.proofs.signing.entry import commitment_to

_FETCH = 1_000
_PARTS = (
    "select position, body, salt from ledger.erasable"
    " where position > %s and body is not null and salt is not null"
)
_WITH_EVENTS = (
    "select e.notification_id, e.topic, e.state, x.body, x.salt from ledger.events e"
    " left join ledger.erasable x on x.position = e.notification_id"
    " where e.notification_id = any(%s) order by 1"
)


def open_parts(connection: Connection[TupleRow], marks: Marks, *, is_signed: bool) -> list[int]:
    """Mark the commitment of each part; return the positions of parts that must be checked anyway.

    `is_signed`: valid signatures show that the parts that events commit to are canonical JSON.
    """
    doubtful: list[int] = []
    with connection.cursor(name="parts", binary=True) as cursor:
        cursor.execute(_PARTS, (marks.after,))
        while rows := cursor.fetchmany(_FETCH):
            for position, body, salt in rows:
                marks.opens(position, commitment_to(salt, body))
                if not is_signed and read_canonical(body) is None:
                    doubtful.append(position)
    return doubtful


def check_parts(
    connection: Connection[TupleRow],
    marks: Marks,
    doubtful: Sequence[int],
    orders: Mapping[int, int],
    *,
    is_signed: bool,
) -> Iterator[Discrepancy]:
    """Check the parts that differ from the commitments, are doubtful, or were ordered to be erased.

    All events must be marked. An event that cannot be read is reported where it is read.
    """
    positions = sorted(
        {*marks.commitment_mismatches(), *doubtful, *(p for p in orders if p > marks.after)}
    )
    for begin in range(0, len(positions), _FETCH):
        batch = positions[begin : begin + _FETCH]
        for position, topic, state, body, salt in connection.execute(
            _WITH_EVENTS, (batch,)
        ).fetchall():
            with suppress(ValueError, LookupError, RecursionError):
                bound = decode(topic, state).commitment
                for wrong in check_part(
                    position, bound, body, salt, orders.get(position), is_signed=is_signed
                ):
                    marks.wrong(position)
                    yield wrong
