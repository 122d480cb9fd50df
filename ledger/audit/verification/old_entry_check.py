"""Checks only the signed entries of a ledger, as programs of the first release do.

Nothing of the ledger uses it: `ledger/audit/verification/verifier.py` checks the entries with the
rest. `ledger/compat/old_names.txt` leads here.
"""

from collections.abc import Iterator, Sequence

from psycopg import Connection
from psycopg.rows import TupleRow, class_row

from ledger.audit.verification.entries import (
    NOT_BEGUN,
    Says,
    SignedRow,
    Verify,
    known_keys,
    strays,
    trusted,
    without_entry,
    wrong_with,
)
from ledger.log.announced import out_of_turn
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.signatures import verify

BATCH = 1_000

_ROWS = (
    "select e.notification_id as position, e.originator_id as stream,"
    " e.originator_version as version, e.state, e.salt, e.recorded_at, s.entry, s.leaf, k.key"
    " from ledger.events e left join ledger.entries s on s.position = e.notification_id"
    " left join ledger.stream_keys k on k.stream = e.originator_id"
    " where e.notification_id > %s order by e.notification_id"
)


def checked(
    connection: Connection[TupleRow],
    apps: Sequence[VerifierKey],
    after: int,
    verify_fn: Verify = verify,
) -> Iterator[Says]:
    """Yield what is wrong with the entries of all events after a position.

    `apps` are the application's public keys. If entries have not begun, this is the only finding.
    """
    if (older := without_entry(connection)) and older[0] == older[1]:
        yield "sổ cái", NOT_BEGUN.format(older[1])
        return
    trust = trusted(connection, apps)
    keys = known_keys(trust, apps)
    leaves: dict[str, bytes] = {}
    with connection.cursor(name="signed", row_factory=class_row(SignedRow), binary=True) as cursor:
        cursor.itersize = BATCH
        cursor.execute(_ROWS, (after,))
        for row in cursor:
            previous = leaves.get(row.stream)
            if previous is None and row.version > 1:
                previous = _leaf_before(connection, row)
            leaves[row.stream] = leaf_hash(row.entry or b"")
            for says in wrong_with(row, previous, keys, verify_fn):
                yield f"vị trí {row.position}", says
    for position, says in out_of_turn(connection, trust, after):
        yield f"vị trí {position}", says
    yield from strays(connection)


def _leaf_before(connection: Connection[TupleRow], row: SignedRow) -> bytes | None:
    """Return the leaf of the stream's previous entry."""
    found = connection.execute(
        "select s.entry from ledger.events e"
        " join ledger.entries s on s.position = e.notification_id"
        " where e.originator_id = %s and e.originator_version = %s",
        (row.stream, row.version - 1),
    ).fetchone()
    return leaf_hash(bytes(found[0])) if found else None
