"""Find all damage that a read would refuse, for commands that must report or mend all of it."""

from collections.abc import Sequence
from typing import Any

from psycopg import Connection

from ledger.journal.checking.checked_reads import BATCH_EVENTS, CheckedReads, Damaged
from ledger.journal.event_rows import WHOLE, WITH_ENTRIES, stream_ids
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
            f"{WITH_ENTRIES} {condition} order by originator_id, originator_version", params
        )
        for _ in checked_reads.histories(connection, cursor, damages.append):
            pass
    return damages + deleted_events(checked_reads, connection)


def deleted_events(checked_reads: CheckedReads, connection: Connection[Any]) -> list[Damaged]:
    """Return the streams that are known to have lost all events, and the missing positions."""
    damages: list[Damaged] = []
    gaps: list[Damaged] = []
    checked_reads.expect_no_gaps(connection, on_damage=gaps.append)
    for stream in _deleted_streams(checked_reads, connection) if gaps else ():
        try:
            checked_reads.refuse_deleted(stream)
        except Damaged as damage:
            damages.append(damage)
    return damages + gaps


def all_damage(checked_reads: CheckedReads, connection: Connection[Any]) -> list[Damaged]:
    """Return all damaged or missing events, erasable texts and files; each subject once."""
    damages = damaged_events(checked_reads, connection)
    streams = [damage.subject for damage in damages]
    with connection.cursor(name="scan", binary=True) as cursor:
        cursor.execute(WHOLE + "where originator_id <> all(%s)", (streams,))
        while rows := cursor.fetchmany(BATCH_EVENTS):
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
    says, others = (
        [mark_untranslated(message_of(d)) for d in damages[:_LISTED]],
        len(damages) - _LISTED,
    )
    says += [both(f"và {others} chỗ nữa", f"And {others} more.")] if others > 0 else []
    return both("; ".join(says), " ".join(map(prefer_english, says)))


def _deleted_streams(checked_reads: CheckedReads, connection: Connection[Any]) -> list[str]:
    """Return the streams without events of which a trace is left: a key, or a read-model row."""
    traces = {*checked_reads.verdicts.read().deleted_streams}
    traces.update(
        stream for (stream,) in connection.execute("select stream from ledger.stream_keys")
    )
    if connection.execute("select where to_regclass('reading.event') is not null").rowcount:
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
