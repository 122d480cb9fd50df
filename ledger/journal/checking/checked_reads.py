"""Turn stored rows into events, and refuse those that are not what was signed (ADR 21).

An entry is the signed record that commits to one event, and its leaf is its hash in the
transparency log. The verdict is the file that remembers failed checks (`verdict.py`).

The database's owner can change any row. So each event is compared with its signed entry when a
process first reads it, and each stream that is loaded must be complete. The entry itself is trusted
only if something outside the database confirms it: the log, or a public key.

An entry that a trusted entry links to is trusted too, so a stream costs at most one signature
check. The last entry is checked under the append lock before a new one links to it; otherwise our
own signature would confirm a forgery. A database that is behind the log is not called truncated,
because it may be a standby or a restored copy.

A forgery raises `Damaged`. That is no `LedgerError`, which callers catch. Its HTTP status is 423,
because 409 would tell a follower to drop its true copy.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from functools import lru_cache, partial
from hashlib import sha256
from itertools import groupby, starmap
from operator import itemgetter
from typing import Any, NoReturn

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.aggregates.erasure_register import ErasureOrdered
from ledger.journal.checking.verdict import DELETED, VerdictFile
from ledger.journal.event_rows import (
    SALT_AND_ENTRY,
    SELECT_EVENTS,
    SELECT_WITH_ENTRIES,
    Row,
    stream_ids,
)
from ledger.journal.mapper import Stored, commitment, decode, with_erasable
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, viet_stream
from ledger.kernel.values import LAST_POSITION
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import (
    KEY_AT,
    KEY_DIGITS,
    commits_to,
    linked_leaf_of,
    oid_of,
    place_in_stream,
)

CACHED_EVENTS = 16_384
"""The size of the cache of checked events, shared by all ledgers. A season of 600 units fits."""
BATCH_EVENTS = 400
"""In bulk reading, the ends of streams are looked up once for about this many events."""

_ENTRIES = (
    f"select notification_id, {SALT_AND_ENTRY} from ledger.events"
    " where notification_id = any(%b::int8[])"
)
_NEXT_EVENTS = (
    "select topic, state, wanted.stream, notification_id, greatest("
    " (select position from ledger.head), (select max(notification_id) from ledger.events))"
    " from unnest(%s::text[], %s::int8[]) wanted (stream, version) left join ledger.events"
    " on (originator_id, originator_version) = (wanted.stream, wanted.version)"
)
# Counting is cheap, so single positions are looked up only if the count is too low.
_GAPS = """
    with span as (select %s::int8 as first, least(%s::int8, position) as last from ledger.head)
    select n from (
        select generate_series(first, last) as n from span where last - first >= (
            select count(*) from ledger.events where notification_id between first and last)
    ) positions where (select 1 from ledger.events where notification_id = n limit 1) is null
    limit 10000
"""
_LEAF = "select leaf from ledger.entries where position = %s"
_MISSING = (
    "select n from unnest(%s::int8[]) n where n between 1 and (select position from ledger.head)"
    " and (select 1 from ledger.events where notification_id = n limit 1) is null order by n"
)
_COUNTS = (
    "select originator_id, count(*), max(originator_version) from ledger.events"
    " where originator_id = any(%s) group by originator_id"
)
_ERASURE_ORDERS = (
    SELECT_EVENTS + "where notification_id in"
    " (select ordered from ledger.erasures where position = any(%s)) order by notification_id"
)


class Damaged(Exception):
    """Stored data is not what was signed, so it is not used. The message is for people.

    This is no `LedgerError`, because callers catch those and go on without the data.
    """

    def __init__(self, says: str, subject: str = "", position: int | None = None) -> None:
        """Store the message, the name of what is damaged, and the event's position if known.

        The operator accepts a loss by that name, `subject`. It is a stream, a missing position,
        `text/` and a position, `deleted/` and a stream, or a file's SHA-256.
        """
        super().__init__(says)
        self.subject, self.position = subject, position


class UnknownSigner(Damaged):
    """An event cannot be checked, because this host has neither its leaf nor its signer's key.

    The key may be a forger's or merely missing, so the read is refused without a verdict.
    """


OnDamage = Callable[[Damaged], None]
"""Is called for a damaged stream. If it returns, the stream is left out."""
Histories = Iterator[tuple[str, list[AnyRecorded]]]


class OutsideEvidence:
    """Evidence about a ledger from outside its database, such as the log and public keys.

    This base class has none and accepts every entry. See `log/vouching.py` for the real one.
    """

    def vouches(self, _connection: Connection[Any], _position: int, _entry: bytes) -> bool | None:
        """Return whether the entry at a position is genuine; None if that cannot be checked."""
        return True

    def logged_leaf(self, _position: int) -> bytes | None:
        """Return the leaf that the log has published for a position; None if it has none."""
        return None

    def has_entries(self) -> bool:
        """Return whether the ledger is known to have signed entries."""
        return False

    def stream_ends(self, _oids: Collection[bytes]) -> Mapping[bytes, tuple[int, int]]:
        """Map each stream's opaque id to its last version in the log, and the log's size."""
        return {}

    def is_current(self, _connection: Connection[Any]) -> bool:
        """Return whether the log here has this ledger's history."""
        return False

    def impossible_checks(self, _connection: Connection[Any]) -> dict[str, str]:
        """Return the checks that are impossible on this host, by code, with the reason."""
        return {}


@lru_cache(maxsize=CACHED_EVENTS)
def _cache_slot(*_ledger_and_row: object) -> list[AnyRecorded]:
    """Return the list that holds a row's event once it is checked; until then it is empty."""
    return []


forget_events = _cache_slot.cache_clear


class CheckedReads:
    """Turns one ledger's stored rows, with the columns of `event_rows`, into events.

    The checks raise `Damaged`, and note it in the verdict. Only the events about keys and logs
    are also decoded without them, to find the signing key and the current log.
    """

    def __init__(
        self, outside: OutsideEvidence | None = None, verdicts: VerdictFile | None = None
    ) -> None:
        """Without `outside`, events are only compared with the entries in the database."""
        self.outside, self.verdicts = outside or OutsideEvidence(), verdicts or VerdictFile()
        self.verdicts.read()
        # An event that is genuine in one ledger is a forgery in another.
        self._slot = partial(_cache_slot, object())
        self._accepted: dict[str, bytes] = {}
        """Maps a stream to its last accepted entry, which holds the stream's opaque id."""

    def events(self, connection: Connection[Any], rows: Sequence[Row]) -> list[AnyRecorded]:
        """Return the events of rows. Rows that this process has not read yet cost one query."""
        # A row is (topic, state, stream, position); `state` is the serialised event.
        slots = [*starmap(self._slot, rows)]
        if not all(slots):
            unread = [(row, slot) for row, slot in zip(rows, slots, strict=True) if not slot]
            entry_rows = _select(connection, _ENTRIES, [row[3] for row, _ in unread])
            salt_and_entry = {row[0]: row[1:] for row in entry_rows}
            with_entries = [row + salt_and_entry.get(row[3], (None, b"")) for row, _ in unread]
            for (_, slot), event in zip(unread, self.check(connection, with_entries), strict=True):
                slot[:] = [event]
        return [slot[0] for slot in slots]

    def events_with_texts(
        self, connection: Connection[Any], rows: Sequence[Row]
    ) -> list[AnyRecorded]:
        """Return events with their erasable parts; an erased one names the erasure order."""
        plain = self.events(connection, [row[:2] + row[4:] for row in rows])
        events = []
        for event, (_, _, text, salt, _, _) in zip(plain, rows, strict=True):
            has_text = event.commitment is not None and text is not None
            if has_text and commitment(salt or b"", text) != event.commitment:
                self._refuse_text(event, "không đúng như đã ký")
            events.append(with_erasable(event, text))
        if not (erased_positions := [event.position for event in events if event.erased]):
            return events
        orders = self.events(connection, _select(connection, _ERASURE_ORDERS, erased_positions))
        erased_by = {
            position: order.position
            for order in reversed(orders)
            if isinstance(order.facts, ErasureOrdered)
            for position in order.facts.positions
        }
        for index, event in enumerate(events):
            if event.erased:
                if event.position not in erased_by:
                    self._refuse_text(event, "đã mất mà không có lệnh xóa")
                events[index] = event.model_copy(update={"erased_by": erased_by[event.position]})
        return events

    def check(self, connection: Connection[Any], rows: Sequence[Row]) -> list[AnyRecorded]:
        """Verify and decode rows that end with salt and entry, without using the cache.

        Rows are checked newest first, because a genuine entry confirms the one that it links to. So
        a stream costs at most one signature check.
        """
        trusted_leaves: set[bytes] = set()
        events = []
        for topic, state, stream, position, salt, entry in reversed(rows):
            if entry is None:  # the database has no entries at all
                is_genuine = not self.outside.has_entries()
            elif is_genuine := _matches(entry, topic, state, salt):
                if leaf_hash(entry) not in trusted_leaves:
                    is_genuine = self._accepts(connection, stream, position, entry)
                trusted_leaves.add(linked_leaf_of(entry))
            event = decode(topic, state) if is_genuine else None
            if event is None or event.position != position or event.stream != stream:
                self._refuse_event(stream, position)
            events.append(event)
        return events[::-1]

    def expect_complete(
        self,
        connection: Connection[Any],
        events: Iterable[AnyRecorded],
        patterns: Collection[str] = (),
    ) -> None:
        """Raise Damaged if a stream lacks an event; `events` has each in order from version 1.

        `patterns` name the streams that were asked for, by id or like `conduct/2024/*`. A stream
        without any event looks like a new one, unless the verdict knows that it was deleted.
        """
        versions = self._last_versions(events)
        for stream in self.verdicts.last.deleted_streams:
            if stream not in versions and any(fnmatchcase(stream, name) for name in patterns):
                self.refuse_deleted(stream)
        for damage in self._find_truncations(connection, versions):
            raise damage

    def stream_ids(
        self, connection: Connection[Any], prefix: str, until: int | None
    ) -> tuple[str, ...]:
        """Return in order the streams with a prefix, also deleted ones, so that loading fails."""
        deleted_ids = [
            name for name in self.verdicts.last.deleted_streams if name.startswith(prefix)
        ]
        stored_ids = stream_ids(connection, prefix, until)
        return tuple(sorted({*stored_ids, *deleted_ids})) if deleted_ids else stored_ids

    def histories(
        self, connection: Connection[Any], rows: Iterable[Row], on_damage: OnDamage | None = None
    ) -> Histories:
        """Yield complete streams from rows as `check` takes them, ordered by stream and version.

        This is for bulk reading: it holds few events at a time, and caches none. By default only a
        stream whose loss was accepted is left out.
        """
        on_damage = on_damage or self.raise_unless_lost
        batch: dict[str, list[AnyRecorded]] = {}
        versions: dict[str, int] = {}
        size = 0

        def complete_streams() -> Histories:
            for damage in self._find_truncations(connection, versions):
                on_damage(damage)
                del batch[damage.subject]
            yield from batch.items()

        for stream, stream_rows in groupby(rows, itemgetter(2)):
            try:
                history = self.check(connection, [*stream_rows])
                versions |= self._last_versions(history)
            except Damaged as damage:
                on_damage(damage)
                continue
            batch[stream] = history
            size += len(history)
            if size >= BATCH_EVENTS:
                yield from complete_streams()
                batch, versions, size = {}, {}, 0
        yield from complete_streams()

    def expect_no_gaps(
        self,
        connection: Connection[Any],
        first: int = 1,
        last: int = LAST_POSITION,
        on_damage: OnDamage | None = None,
    ) -> None:
        """Check that no recorded position in a range lacks its event."""
        rows = _select(connection, _GAPS, max(first, 1), min(last, LAST_POSITION))
        self._refuse_gaps(rows, on_damage)

    def expect_present(self, connection: Connection[Any], positions: Collection[int]) -> None:
        """Check that none of some positions was recorded and now lacks its event."""
        if possible := [position for position in positions if abs(position) <= LAST_POSITION]:
            self._refuse_gaps(_select(connection, _MISSING, possible))

    def expect_genuine_at(self, connection: Connection[Any], position: int) -> None:
        """Check event, entry and leaf at a position, if it was recorded, without using the cache.

        Call it before telling a follower that its history is gone: it would drop its true copy.
        """
        self.expect_present(connection, [position])
        rows = _select(connection, SELECT_WITH_ENTRIES + "where notification_id = %s", position)
        for event, (*_, entry) in zip(self.check(connection, rows), rows, strict=True):
            if entry and _select(connection, _LEAF, position) != [(leaf_hash(entry),)]:
                self._refuse_event(event.stream, position)

    def expect_undeleted(self, connection: Connection[Any], streams: Sequence[str]) -> None:
        """Check by counting that streams lack no event, for a caller that reads only a part."""
        versions = {}
        for stream, count, version in _select(connection, _COUNTS, [*streams]):
            if count != version:
                self.refuse(
                    both(
                        f"{_stream_label(stream)} có sự kiện đã bị xóa khỏi sổ",
                        f"Events of {stream!a} were deleted.",
                    ),
                    stream,
                )
            versions[stream] = version
        for damage in self._find_truncations(connection, versions):
            raise damage

    def _refuse_gaps(self, rows: Sequence[Row], on_damage: OnDamage | None = None) -> None:
        gaps = [
            Damaged(
                both(f"sự kiện số {position} đã bị xóa khỏi sổ", f"Event {position} was deleted."),
                str(position),
                position,
            )
            for (position,) in rows
        ]
        if gaps:
            self.verdicts.note_failures((gap.subject, str(gap)) for gap in gaps)
        for gap in gaps:
            if on_damage is None:
                raise gap
            on_damage(gap)

    def expect_link(
        self,
        connection: Connection[Any],
        last: AnyRecorded,
        entry: bytes | None,
        leaf: bytes | None,
        stream_key: bytes | None,
    ) -> None:
        """Raise Damaged unless the entry, leaf and key of a stream's last event are genuine.

        The event may come from the cache while its entry was replaced since. A new entry that
        linked to the replacement would make it pass as genuine.
        """
        stream, position = last.stream, last.position
        if not entry or leaf != leaf_hash(entry):
            self._refuse_event(stream, position)
        if place_in_stream(entry) != (oid_of(stream_key or b"", stream), last.version):
            self._refuse_event(stream, position)
        is_known = entry == self._accepted.get(stream)
        if not (is_known or self._accepts(connection, stream, position, entry)):
            self._refuse_event(stream, position)

    def expect_file(self, address: str, content: bytes) -> None:
        """Check that a stored file has the SHA-256 by which events name it."""
        if sha256(content).hexdigest() != address:
            self.refuse(
                both(
                    f"tệp đính kèm {address[:12]}… không đúng như lúc được lưu",
                    f"The attached file {address[:12]}… was changed.",
                ),
                address,
            )

    def add_written(self, row: Stored, entry: bytes) -> None:
        """Cache an event that this process has just signed, so that the next act needs no check."""
        self._accepted[row.stream] = entry
        slot = self._slot(row.topic, row.state, row.stream, row.position)
        slot[:] = [decode(row.topic, row.state)]

    def raise_unless_lost(self, damage: Damaged) -> None:
        """Raise the damage, unless the operator has accepted its loss."""
        if damage.subject not in self.verdicts.read().losses:
            raise damage

    def refuse(self, says: str, subject: str, position: int | None = None) -> NoReturn:
        """Note a failure in the verdict, and raise it."""
        self.verdicts.note_failures([(subject, says)])
        raise Damaged(says, subject, position)

    def _refuse_missing(self, stream: str, version: int) -> NoReturn:
        """Note and raise that a stream lacks the event with a version."""
        self.refuse(
            both(
                f"sự kiện thứ {version} của {_stream_label(stream)} đã bị xóa khỏi sổ",
                f"Version {version} of {stream!a} was deleted.",
            ),
            stream,
        )

    def refuse_deleted(self, stream: str) -> NoReturn:
        """Note and raise that a stream has no event left."""
        self.refuse(
            both(
                f"mọi sự kiện của {_stream_label(stream)} đã bị xóa khỏi sổ",
                f"All events of {stream!a} were deleted.",
            ),
            DELETED + stream,
        )

    def _refuse_event(self, stream: str, position: int) -> NoReturn:
        says = both(
            f"sự kiện số {position} ({_stream_label(stream)}) không đúng như đã ký",
            f"Event {position} ({stream!a}) is not what was signed.",
        )
        self.refuse(says, stream, position)

    def _refuse_text(self, event: AnyRecorded, problem: str) -> NoReturn:
        says = f"phần lời của sự kiện số {event.position} ({_stream_label(event.stream)}) {problem}"
        says = both(says, f"The text of event {event.position} was changed or deleted.")
        self.refuse(says, f"text/{event.position}", event.position)

    def _accepts(
        self, connection: Connection[Any], stream: str, position: int, entry: bytes
    ) -> bool:
        """Return whether an entry is genuine, and remember it. Raises UnknownSigner."""
        is_genuine = self.outside.vouches(connection, position, entry)
        if is_genuine is None:
            key = entry[KEY_AT : KEY_AT + KEY_DIGITS].decode("ascii", "replace")
            says = both(
                f"sự kiện số {position} ký bằng khóa {key}, mà máy này thiếu khóa công khai đó: "
                "nếu là khóa của sổ thì chép các tệp app*.vkey vào thư mục khóa, nếu không thì sự "
                "kiện là giả",
                f"Event {position} is signed by the key {key}, which this host lacks. If it is the "
                "ledger's, copy the files app*.vkey to the key directory; if not, it is a forgery.",
            )
            raise UnknownSigner(says, stream, position)
        if not is_genuine:
            return False
        self._accepted[stream] = entry
        return True

    def _last_versions(self, events: Iterable[AnyRecorded]) -> dict[str, int]:
        """Return each stream's last version, after checking that its versions are 1, 2, 3, …."""
        versions: dict[str, int] = {}
        for event in events:
            version = versions[event.stream] = versions.get(event.stream, 0) + 1
            if event.version != version:
                self._refuse_missing(event.stream, version)
        return versions

    def _find_truncations(
        self, connection: Connection[Any], versions: Mapping[str, int]
    ) -> list[Damaged]:
        """Return the damage of streams whose last events are in the log but were deleted.

        `versions` maps each stream to the last version read. A stream may have been read only up to
        a point in time, so its next event is looked for in the database.
        """
        # The log knows a stream only by its opaque id, which an accepted entry of it reveals.
        stream_by_oid = {}
        for stream in versions:
            if stream in self._accepted:
                oid, _version = place_in_stream(self._accepted[stream])
                stream_by_oid[oid] = stream
        longer = {  # the streams that have more events in the log than were read
            stream_by_oid[oid]: oid
            for oid, (logged_version, _) in self.outside.stream_ends(stream_by_oid).items()
            if logged_version > versions[stream_by_oid[oid]]
        }
        if not longer:
            return []
        rows = _select(connection, _NEXT_EVENTS, [*longer], [versions[s] + 1 for s in longer])
        with suppress(Damaged):  # one query for all; the loop finds which one is damaged
            self.events(connection, [row[:4] for row in rows if row[3] is not None])
        damages = []
        for topic, state, stream, position, head in rows:
            next_version = versions[stream] + 1
            try:
                if position is None:
                    is_missing = self._is_deleted(connection, longer[stream], next_version, head)
                else:
                    [following] = self.events(connection, [(topic, state, stream, position)])
                    is_missing = following.version != next_version
                if is_missing:
                    self._refuse_missing(stream, next_version)
            except Damaged as damage:
                damages.append(damage)
        return damages

    def _is_deleted(self, connection: Connection[Any], oid: bytes, version: int, head: int) -> bool:
        """Return whether an event that is in the log and not in the database was deleted.

        A standby, a snapshot or a restored copy is merely behind the log, and then has no gap.
        """
        if not self.outside.is_current(connection):
            return False
        last_version, size = self.outside.stream_ends([oid]).get(oid, (0, 0))  # it may be a new log
        is_behind = head < size and not _select(connection, _GAPS, 1, head)
        return last_version >= version and not is_behind


def adjacent_positions(events: Iterable[AnyRecorded]) -> set[int]:
    """Return the positions adjacent to `events`, where a deletion would leave a gap."""
    positions = {event.position for event in events}
    return {position + step for position in positions for step in (-1, 1)} - positions


def _matches(entry: bytes, topic: str | None, state: bytes | None, salt: bytes | None) -> bool:
    """Return whether an entry commits to a state, and the state has the topic of its row."""
    if topic is None or state is None or salt is None:  # the owner can drop constraints too
        return False
    signed_topic = state[state.rfind(b'"topic":"') :]  # only `version` follows it
    return signed_topic.startswith(f'"topic":"{topic}"'.encode()) and commits_to(entry, salt, state)


def _select(connection: Connection[Any], query: str, *params: object) -> list[Row]:
    cursor = connection.cursor(row_factory=tuple_row, binary=True)
    return cursor.execute(query, params).fetchall()


def _stream_label(stream: str) -> str:
    """Return a stream's name for people; its id may be forged too."""
    with suppress(IndexError, AttributeError):
        return viet_stream(stream)
    return ascii(stream)


def sound_histories(
    load: Callable[[list[str]], Mapping[str, Sequence[AnyRecorded]]], streams: Sequence[str]
) -> tuple[Mapping[str, Sequence[AnyRecorded]], dict[str, Damaged]]:
    """Load streams, and return their histories and the damage found, both by stream.

    A damaged stream gets an empty history, so that the others can still be used.
    """
    damages: dict[str, Damaged] = {}
    while True:
        try:
            histories = load([stream for stream in streams if stream not in damages])
        except Damaged as damage:
            stream = damage.subject.removeprefix(DELETED)
            if stream in damages or stream not in streams:
                raise
            damages[stream] = damage
        else:
            return {**histories, **dict.fromkeys(damages, ())}, damages
