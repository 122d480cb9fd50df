"""Scan the database for all damage, for commands that must report or repair all of it.

Damage is an event, an erasable text or a file that is missing or is not what was signed. An
ordinary read (`CheckedReads`) raises `Damaged` at the first one; here the same checks collect them.
"""

from collections.abc import Sequence
from typing import Any

from psycopg import Connection

from ledger.journal.checking.checked_reads import BATCH_EVENTS, CheckedReads, Damaged
from ledger.journal.event_rows import SELECT_WITH_ENTRIES, SELECT_WITH_ERASABLE, stream_ids
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.chosen_language import mark_untranslated, message_of

_CHANGED_FILES = "select sha256, body from ledger.files where sha256 <> encode(sha256(body), 'hex')"
_FOLDED_STREAMS = "select distinct stream from reading.event"
_LISTED = 10


def damaged_events(
    checked_reads: CheckedReads, connection: Connection[Any], streams: Sequence[str] | None = None
) -> list[Damaged]:
    """Return the damage in `streams` (None means all), and in any deleted events.

    The connection must be in a transaction.
    """
    damages: list[Damaged] = []
    condition, params = (
        ("", ()) if streams is None else ("where originator_id = any(%s)", (streams,))
    )
    with connection.cursor(name="scan", binary=True) as cursor:
        cursor.itersize = BATCH_EVENTS
        cursor.execute(
            f"{SELECT_WITH_ENTRIES} {condition} order by originator_id, originator_version", params
        )
        # Drain the generator only for its checks, which report each damage to the callback.
        for _ in checked_reads.histories(connection, cursor, damages.append):
            pass
    return damages + deleted_events(checked_reads, connection)


def deleted_events(checked_reads: CheckedReads, connection: Connection[Any]) -> list[Damaged]:
    """Return the streams that are known to have lost all events, and the missing positions."""
    damages: list[Damaged] = []
    gaps: list[Damaged] = []
    checked_reads.expect_no_gaps(connection, on_damage=gaps.append)
    if not gaps:  # a deleted stream would have left one
        return []
    for stream in _deleted_streams(checked_reads, connection):
        try:  # this always raises, after noting the failure in the verdict file
            checked_reads.refuse_deleted(stream)
        except Damaged as damage:
            damages.append(damage)
    return damages + gaps


def all_damage(checked_reads: CheckedReads, connection: Connection[Any]) -> list[Damaged]:
    """Return all damaged or missing events, erasable texts and files; each subject once."""
    damages = damaged_events(checked_reads, connection)
    damaged_streams = [damage.subject for damage in damages]
    with connection.cursor(name="scan", binary=True) as cursor:
        cursor.execute(SELECT_WITH_ERASABLE + "where originator_id <> all(%s)", (damaged_streams,))
        while rows := cursor.fetchmany(BATCH_EVENTS):
            # A batch reports only its first damage, so a bad one is checked again row by row.
            if _damage_in_texts(checked_reads, connection, rows):
                for row in rows:
                    damages += _damage_in_texts(checked_reads, connection, [row])
    for address, content in connection.execute(_CHANGED_FILES, binary=True).fetchall():
        try:
            checked_reads.expect_file(address, content)
        except Damaged as damage:
            damages.append(damage)
    return [*{damage.subject: damage for damage in damages}.values()]


def in_one_message(damages: list[Damaged]) -> str:
    """Return a message that lists the first few damages and counts the others."""
    says = [mark_untranslated(message_of(damage)) for damage in damages[:_LISTED]]
    others = len(damages) - _LISTED
    if others > 0:
        says.append(both(f"và {others} chỗ nữa", f"And {others} more."))
    return both("; ".join(says), " ".join(map(prefer_english, says)))


def _deleted_streams(checked_reads: CheckedReads, connection: Connection[Any]) -> list[str]:
    """Return the streams without events of which a trace is left: a key, or a read-model row."""
    traces = {*checked_reads.verdicts.read().deleted_streams}
    traces.update(
        stream for (stream,) in connection.execute("select stream from ledger.stream_keys")
    )
    has_read_model = connection.execute("select where to_regclass('reading.event') is not null")
    if has_read_model.rowcount:
        traces.update(stream for (stream,) in connection.execute(_FOLDED_STREAMS))
    return sorted(traces.difference(stream_ids(connection, "", None)))


def _damage_in_texts(
    checked_reads: CheckedReads, connection: Connection[Any], rows: list[Any]
) -> list[Damaged]:
    try:
        checked_reads.events_with_texts(connection, rows)
    except Damaged as damage:
        return [damage]
    return []
