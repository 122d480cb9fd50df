"""Which application key may sign which events, according to the keys that a verifier trusts.

A verifier gets the first keys from outside the database. It accepts a later key if the event that
announces it was signed by a key it trusts. If a key was lost, the new one announced itself; then
the verifier must get that key from outside too.

A `Reign` is the range of positions during which one key signs.
"""

from collections.abc import Iterator
from contextlib import suppress

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.log import LOG_STREAM, AppKeyRecovered, AppKeyReplaced
from ledger.journal.mapper import decode
from ledger.kernel.values import LAST_POSITION
from ledger.log.entry_checks import Reign, Trust, sound
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.entry import KEY_AT, KEY_DIGITS

_HAS_TABLE = "select to_regclass('ledger.keys_announced') is not null"
_FIRST = (
    "select n.position, encode(substring(n.entry from %s for %s), 'escape')"
    " from ledger.keys_announced k join ledger.entries n on n.position = k.after + 1"
)
_ANNOUNCED = (
    "select notification_id, topic, state from ledger.events where originator_id = %s"
    " and topic = any(%s) order by originator_version"
)
_SIGNED_BY_OTHERS = (
    "select position, encode(signer, 'escape') from"
    " (select position, substring(entry from %s for %s) as signer from ledger.entries"
    " where position between %s and %s) e where signer <> %s order by position"
)
_KEY = (KEY_AT + 1, KEY_DIGITS)
"""The place of the key's id in an entry, counted in bytes as PostgreSQL does."""


def with_announced_keys(connection: Connection[TupleRow], trust: Trust) -> Trust:
    """Add the keys that trusted keys have announced, with the position from which each signs.

    This stops at the first invalid announcement; that error is reported when its event is checked.
    """
    if connection.execute(_HAS_TABLE).fetchone() != (True,):
        return trust  # the log was upgraded before its ledger
    first = connection.execute(_FIRST, _KEY).fetchone()
    trust = trust._replace(reigns=(Reign(*first),) if first else ())
    topics = [AppKeyReplaced.topic, AppKeyRecovered.topic]
    rows = connection.execute(_ANNOUNCED, (LOG_STREAM, topics)).fetchall()
    with suppress(ValueError, LookupError, RecursionError, MerkleError):
        for position, topic, state in rows:
            facts = decode(topic, bytes(state)).facts
            key = VerifierKey.parse(facts.app)
            key_id = key.key_id.hex()
            if isinstance(facts, AppKeyRecovered):
                trust = trust._replace(reigns=(*trust.reigns, Reign(position, key_id)))
            # Verify the announcement's signed entry against the keys that are trusted so far.
            _, alarm = sound(connection, position, position, trust)
            if alarm:
                break
            if isinstance(facts, AppKeyReplaced):
                trust = trust._replace(
                    apps={**trust.apps, key_id: key.public},
                    reigns=(*trust.reigns, Reign(position + 1, key_id)),
                )
    return trust


def signed_by_wrong_key(
    connection: Connection[TupleRow], trust: Trust, after: int
) -> Iterator[tuple[int, str]]:
    """Yield the events after a position that were signed by a known key which was not in use then.

    The reign of an unknown key is skipped: its end cannot be told, since the announcement of the
    next key cannot be verified.
    """
    for index, reign in enumerate(trust.reigns):
        is_current = index == len(trust.reigns) - 1
        first = max(reign.first, after + 1)
        last = LAST_POSITION if is_current else trust.reigns[index + 1].first - 1
        if first > last or reign.key_id not in trust.apps:
            continue
        parameters = (*_KEY, first, last, reign.key_id.encode())
        rows = connection.execute(_SIGNED_BY_OTHERS, parameters).fetchall()
        for position, key_id in (row for row in rows if row[1] in trust.apps):
            says = (
                f"ký bằng khóa {key_id}; từ sự kiện số {reign.first} "
                f"chỉ khóa {reign.key_id} được ký"
            )
            yield position, says
