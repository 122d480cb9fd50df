"""Check the events' erasable parts (texts stored apart) against their hashes (commitments).

Each event holds a salted hash of its erasable part. Joining all parts with their events would cost
more than everything else the database does for a verification. So `Marks`, an array by position,
collects two hashes for each position above `marks.after`:

1. `mark_part_commitments` reads the parts in table order, and stores the hash of each.
2. Another pass reads the events, and stores the hash that each one holds.

`check_parts` then reads a part together with its event only where there is reason to suspect it.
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


def mark_part_commitments(
    connection: Connection[TupleRow], marks: Marks, *, is_signed: bool
) -> list[int]:
    """Store each part's hash in `marks`; return the positions of parts that need a check anyway.

    Those "doubtful" parts are not canonical JSON. With `is_signed` that test is skipped, because
    valid signatures already show that the parts which events commit to are canonical.
    """
    doubtful: list[int] = []
    with connection.cursor(name="parts", binary=True) as cursor:
        cursor.execute(_PARTS, (marks.after,))
        while rows := cursor.fetchmany(_FETCH):
            for position, body, salt in rows:
                marks.put_part_commitment(position, commitment_to(salt, body))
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

    `orders` maps a part's position to that of the order to erase it. `marks` must already hold the
    hashes from all events. An undecodable event is skipped here, and reported where it is read.
    """
    erased_positions = (position for position in orders if position > marks.after)
    positions = sorted({*marks.commitment_mismatches(), *doubtful, *erased_positions})
    for begin in range(0, len(positions), _FETCH):
        batch = positions[begin : begin + _FETCH]
        rows = connection.execute(_WITH_EVENTS, (batch,)).fetchall()
        for position, topic, event_bytes, body, salt in rows:  # `body` is the part's text
            with suppress(ValueError, LookupError, RecursionError):
                commitment = decode(topic, event_bytes).commitment
                for finding in check_part(
                    position, commitment, body, salt, orders.get(position), is_signed=is_signed
                ):
                    marks.mark_wrong(position)
                    yield finding
