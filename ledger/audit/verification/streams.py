"""Read all events once, stream by stream, and check each row, signed entry, stream and read model.

Worker processes share the streams; all read the snapshot of the process that started them. They
write to `Marks` what the checks in the order of positions need later.

An entry is the application's signed record of an event, and a leaf is its hash. A span is a
range of stream ids, the unit of work that a process takes. "Sound" means without faults.
"""

import gc
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import chain, groupby
from multiprocessing.connection import wait
from multiprocessing.sharedctypes import RawValue
from operator import itemgetter
from typing import Any

import psycopg
from psycopg import Connection
from psycopg.rows import TupleRow
from psycopg.sql import SQL

from ledger.audit.verification.checksums import SUMMED, Checksums, live_checksums
from ledger.audit.verification.entries import SignedRow, Verify, wrong_with
from ledger.audit.verification.finding import (
    SIGNED,
    UNREADABLE,
    WHOLE_LEDGER,
    Discrepancy,
    at_event,
)
from ledger.audit.verification.forked import Worker
from ledger.audit.verification.marks import NO_COMMAND, Marks, command_mark
from ledger.audit.verification.read_models import as_stored, can_compare, compare_rows
from ledger.audit.verification.replaying import replay
from ledger.audit.verification.rows import check_part, read_row, read_sound_rows
from ledger.journal.server.connecting import connect
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.projections.folding import (
    EVERYTHING,
    Copies,
    Spans,
    StreamSpan,
    fold_spans,
    split_into_spans,
)
from ledger.projections.projection import RowBuilder, Rows, Table, in_memory, kind_of
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.tables import FRESH, LIVE, all_tables
from ledger.proofs.merkle.reading import HASH_BYTES
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import (
    Signature,
    commitment_to,
    message_over,
    oid_of,
    signature_if_made,
)

FETCH = 400
"""How many rows are fetched and checked as one batch."""
WORTH_HELP = 4_000
"""With fewer events, starting worker processes takes longer than they save."""
SPANS = 256
"""Into how many ranges of streams the work is split for the worker processes."""
CONTENT_ERRORS = (
    ArithmeticError,
    AttributeError,
    LookupError,
    TypeError,
    ValueError,
    psycopg.DataError,
)
"""What code raises on events with content that the ledger never records."""
KEPT = 1_000
"""How many findings a process keeps; it only counts the others."""
EVERY_SECONDS = 0.5
"""The longest interval between progress reports while workers run."""

_ROWS = (
    "select e.originator_id, e.notification_id, e.originator_version, e.topic, e.state,"
    " e.recorded_at, e.on_day, e.salt, x.body, x.salt, n.entry, n.leaf from ledger.events e"
    " left join ledger.erasable x on x.position = e.notification_id and {parts}"
    " left join ledger.entries n on n.position = e.notification_id"
    " where e.originator_id > %s and e.originator_id <= %s and e.notification_id <= %s{some}"
    " order by e.originator_id, e.originator_version, e.notification_id"
)
_EARLIER_PART = "select from ledger.erasable having min(position) <= %s"
"""Finds a row if an event up to a position has an erasable part. Only such parts are joined:
`erasable_parts.py` reads those of later events, in table order."""
_KEYS = "select stream, key from ledger.stream_keys where stream > %s and stream <= %s"
_CHANGED_STREAMS = (
    " and e.originator_id in (select originator_id from ledger.events where notification_id > {})"
)
_TAIL = " and e.notification_id > {}"
_LAST_BEFORE = (
    "select e.originator_id, n.entry from ledger.events e"
    " join ledger.entries n on n.position = e.notification_id"
    " where (e.originator_id, e.originator_version) in (select originator_id,"
    " min(originator_version) - 1 from ledger.events where notification_id > %s group by 1)"
)
"""Selects, for each stream with events after a position, its last entry before those events."""
EXCUSED = b"excused"
"""Takes the place of a public key that is missing, if its signatures are to be accepted."""
_NO_LEAF = bytes(HASH_BYTES)
_SET_TEMP_BUFFERS = "set temp_buffers = '128MB'"  # a million events give some 150 MB of rows
_BULK_PLAN = (
    "set local enable_sort = on; set local enable_hashjoin = on;"
    " set local enable_mergejoin = off; set local enable_nestloop = off"
)
"""For comparing whole temporary tables, for which the planner has no statistics."""
_INDEX_ORDER_PLAN = (
    "set local enable_sort = off; set local enable_hashjoin = off; set local jit = off"
)


@dataclass
class Found:
    """What was found while the events were read."""

    findings: list[Discrepancy] = field(default_factory=list)
    more: int = 0
    rows: dict[str, int] = field(default_factory=lambda: defaultdict(int))
    """How many rows of each read model the events after the starting position wrote last."""
    broken: bool = False
    """Whether something could not be read, so that checks that need it must be left out."""
    sums: dict[str, int] = field(default_factory=dict)
    """The checksums of the rows that the events give, for tables that were compared by them."""

    def add(self, findings: Sequence[Discrepancy]) -> None:
        """Add findings; beyond the limit only their number."""
        self.broken = self.broken or any(f.check == UNREADABLE for f in findings)
        room = max(KEPT - len(self.findings), 0)
        self.findings += findings[:room]
        self.more += len(findings[room:])

    def join(self, other: Found) -> None:
        """Add what another process found."""
        self.add(other.findings)
        self.more += other.more
        self.broken = self.broken or other.broken
        for name, rows in other.rows.items():
            self.rows[name] += rows
        for name, checksum in other.sums.items():
            self.sums[name] = self.sums.get(name, 0) + checksum


_EntryRow = tuple[TupleRow, bytes | None, bytes | None, bytes | None, Signature | None]
"""A row, the key of its stream, the leaf of the stream's previous entry, the leaf of its own entry,
and the signature if that entry is exactly the one that this event must have."""
_Checked = tuple[str, _EntryRow, bool]
"""A stream, a row of it, and whether the row has the entry it must have, with a valid signature."""
_stream_of, _position_of, _state_of, _salt_of, _entry_of = map(itemgetter, (0, 1, 4, 7, 10))
_columns_of = itemgetter(1, 0, 2, 3, 5, 6)
"""Of a row of `_ROWS`, the columns that repeat fields of its event."""


class _Entries:
    """Follows the chain of entries through one stream after the other."""

    def __init__(self, keys: Mapping[str, bytes], leaves: Mapping[str, bytes]) -> None:
        """Take the keys of the streams, and the leaf before the first row of those read in part."""
        self._keys = keys
        self._leaves = leaves
        self._stream = ""
        self._key: bytes | None = None
        self._oid = b""
        self._leaf: bytes | None = None

    def seen(self, rows: Sequence[TupleRow]) -> list[_EntryRow]:
        """Return the next rows, each with its stream key, leaves and signature (`_EntryRow`)."""
        commitments = [*map(commitment_to, map(_salt_of, rows), map(_state_of, rows), strict=False)]
        leaves = [None if entry is None else leaf_hash(entry) for entry in map(_entry_of, rows)]
        return [*map(self._follow_row, rows, commitments, leaves, strict=False)]

    def _follow_row(self, row: TupleRow, commitment: bytes, leaf: bytes | None) -> _EntryRow:
        stream, _, version, _, _, recorded_at, _, _, _, _, entry, stored_leaf = row
        if stream != self._stream:
            self._stream, self._leaf = stream, self._leaves.get(stream)
            self._key = key = self._keys.get(stream)
            self._oid = b"" if key is None else oid_of(key, stream).hex().encode()
        key, previous = self._key, self._leaf
        self._leaf = leaf
        if leaf is None or leaf != stored_leaf or (previous is None) != (version == 1):
            return row, key, previous, leaf, None
        signature = signature_if_made(entry, recorded_at, commitment, self._oid, version, previous)
        return row, key, previous, leaf, signature


class Uncompared:
    """Takes the place of `Checksums` when no read model is compared, as on a standby."""

    def add(self, table: Table, rows: Rows) -> None:
        """Drop the rows."""


@dataclass(frozen=True)
class Pass:
    """One pass over a ledger's events, which checks rows, entries, streams and read models."""

    conninfo: str
    marks: Marks
    keys: Mapping[str, tuple[bytes, str]]
    """The application's keys by id: the public key, and the origin of the log it signs for."""
    verify: Verify | None
    """Verifies the application's signatures; None accepts them all."""
    orders: Mapping[int, int]
    """The positions whose erasable part was ordered to be erased, with the order's position."""
    begun: bool
    """Whether entries have begun: before that no event has one."""
    every_form: bool = False
    """Whether events with a valid signature are checked for canonical JSON, too."""
    tail: bool = False
    """Whether only rows and entries after the starting position are checked, not whole streams."""
    lost: Collection[str] = ()
    """Streams that are not replayed or folded, since their loss was accepted."""

    @property
    def signed_form(self) -> bool:
        """Return whether a valid signature is enough to show that an event is canonical JSON."""
        return self.begun and self.verify is not None and not self.every_form

    def run[T](
        self,
        connection: Connection[TupleRow],
        report: Callable[[int], None],
        processes: int,
        meanwhile: Callable[[], T],
    ) -> tuple[Found, T]:
        """Read everything in the snapshot of a connection, and report the number of events read.

        `meanwhile` runs in this process while the workers read. It may use the connection; its
        result is returned as well.
        """
        upto = self.marks.upto
        helpers = processes if upto - self.marks.after > WORTH_HELP else 0
        row = connection.execute("select pg_export_snapshot()").fetchone()
        snapshot = row[0] if row else ""

        # The main process's share: the caller's work, and the checksums of the live tables.
        def beside() -> tuple[T, dict[str, int]]:
            return meanwhile(), live_checksums(connection) if self._checksum_tables(
                connection
            ) else {}

        with Spans(split_into_spans(connection, upto, SPANS) if helpers else [EVERYTHING]) as spans:
            if helpers:
                outcome, (side_result, live) = self._run_workers(
                    snapshot, spans, report, helpers, beside
                )
            else:
                side_result, live = beside()
                outcome = self.work(snapshot, spans, report)
        differing = {name for name, checksum in outcome.sums.items() if checksum != live.get(name)}
        if differing and not outcome.broken:
            self._fold_again(connection, differing, outcome)
        return outcome, side_result

    def _checksum_tables(self, connection: Connection[TupleRow]) -> tuple[Table, ...]:
        """Return the tables to compare by checksum, which needs the rows of all streams."""
        is_full_pass = not (self.tail or self.marks.after) and can_compare(connection)
        return all_tables(SUMMED) if is_full_pass else ()

    def _fold_again(
        self, connection: Connection[TupleRow], differing: set[str], outcome: Found
    ) -> None:
        """Compare row by row the read models with a table whose checksum differs."""
        projections = [p for p in SUMMED if any(table.name in differing for table in p.tables)]
        tables = all_tables(projections)
        for table in tables:
            del outcome.sums[table.name]
        with self._comparing(connection, tables, outcome) as copies:
            upto = self.marks.upto
            read_histories = partial(as_stored, self.lost)
            fold_spans(
                connection, copies, projections, upto, [EVERYTHING], lambda _: None, read_histories
            )

    @contextmanager
    def _comparing(
        self, connection: Connection[TupleRow], tables: Sequence[Table], outcome: Found
    ) -> Iterator[Copies]:
        """Take rows into temporary tables; at the end compare these with the live ones."""
        with connection.transaction(force_rollback=True):
            for table in tables:
                create_table = SQL("create table {} (like {})").format(
                    FRESH.of(table), LIVE.of(table)
                )
                connection.execute(create_table)
            copies = Copies(connection, tables, FRESH)
            try:
                yield copies
                if not outcome.broken:
                    copies.close()
                    connection.execute(_BULK_PLAN)
                    for table in tables:
                        differing, rows = compare_rows(connection, table, self.marks.after)
                        outcome.add(differing)
                        outcome.rows[table.name] += rows
            except psycopg.DataError as error:  # such a value was never recorded
                says = both(
                    f"sự kiện không ghi được vào bảng đọc: {error}",
                    "An event cannot be applied to the read models.",
                )
                outcome.add([Discrepancy(UNREADABLE, WHOLE_LEDGER, says)])

    def _run_workers[T](
        self,
        snapshot: str,
        spans: Spans,
        report: Callable[[int], None],
        processes: int,
        meanwhile: Callable[[], T],
    ) -> tuple[Found, T]:
        counts = [RawValue("q", 0) for _ in range(processes)]
        outcome = Found()
        with ExitStack() as stack:

            def share(count: Any) -> Found:  # noqa: ANN401 — ctypes
                def set_count(events: int) -> None:
                    count.value = events

                return self.work(snapshot, spans, set_count)

            # A full collection would write to, and so copy, every page shared with the workers.
            gc.disable()
            stack.callback(gc.enable)
            working = [stack.enter_context(Worker(partial(share, count))) for count in counts]
            side_result = meanwhile()
            while working:
                ready = wait([worker.pipe for worker in working], EVERY_SECONDS)
                for worker in [worker for worker in working if worker.pipe in ready]:
                    outcome.join(worker.result())
                    working.remove(worker)
                report(sum(count.value for count in counts))
        return outcome, side_result

    def work(self, snapshot: str, spans: Spans, report: Callable[[int], None]) -> Found:
        """Read spans until none is left, over a connection of its own."""
        outcome = Found()
        gc.disable()  # a fold makes millions of values and no cycles
        try:
            with connect(self.conninfo) as connection:
                connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
                connection.execute(SQL("set transaction snapshot {}").format(snapshot))
                connection.execute(_SET_TEMP_BUFFERS)
                if self.tail or not can_compare(connection):
                    self._read(connection, spans, Uncompared(), outcome, report)
                    return outcome
                outcome.sums = {table.name: 0 for table in self._checksum_tables(connection)}
                tables = [t for t in all_tables(PROJECTIONS) if t.name not in outcome.sums]
                with self._comparing(connection, tables, outcome) as copies:
                    self._read(connection, spans, Checksums(outcome.sums, copies), outcome, report)
                connection.rollback()
        finally:
            gc.enable()
        return outcome

    def _read(
        self,
        connection: Connection[TupleRow],
        spans: Spans,
        copies: Checksums | Uncompared,
        outcome: Found,
        report: Callable[[int], None],
    ) -> None:
        drafts: dict[str, list[type[RowBuilder]]] = defaultdict(list)
        for projection in PROJECTIONS:
            for kind, draft in projection.drafts.items():
                drafts[kind].append(draft)
        event_count = 0
        if not self.tail:
            connection.execute(_INDEX_ORDER_PLAN)
        for span in spans:
            batches = self._rows(connection, span)
            for stream, (*rows,) in groupby(chain.from_iterable(batches), _stream_of):
                if stream in self.lost:
                    # Its unreadable events must not keep the other streams from being compared.
                    self._stream(stream, rows, lost_outcome := Found())
                    outcome.add(
                        [finding._replace(check=SIGNED) for finding in lost_outcome.findings]
                    )
                    continue
                history = self._sound_stream(rows) or self._stream(stream, rows, outcome)
                event_count += len(history or ())
                report(event_count)
                if self.tail or history is None or not self._try_replay(stream, history, outcome):
                    continue
                self._fold_stream(stream, history, drafts[kind_of(stream)], copies, outcome)

    def _fold_stream(
        self,
        stream: str,
        history: Sequence[AnyRecorded],
        drafts: Sequence[type[RowBuilder]],
        copies: Checksums | Uncompared,
        outcome: Found,
    ) -> None:
        """Fold a stream into rows of the read models."""
        try:
            rows = [(draft, in_memory(draft, stream, history)) for draft in drafts]
        except CONTENT_ERRORS as error:
            outcome.add([_unreplayable(stream, error)])
            return
        for draft, rows_by_table in rows:
            for table in draft.tables:
                copies.add(table, rows_by_table[table.name])

    def _rows(
        self, connection: Connection[TupleRow], span: StreamSpan
    ) -> Iterator[Iterator[_Checked]]:
        """Yield batches of the rows of a span, with what their entries show."""
        after = int(self.marks.after)
        condition = (_TAIL if self.tail else _CHANGED_STREAMS).format(after) if after else ""
        key_rows = connection.cursor(binary=True).execute(_KEYS, span)
        keys: dict[str, bytes] = dict(key_rows.fetchall())
        leaves: dict[str, bytes] = {}
        if self.tail and after:
            last = connection.cursor(binary=True).execute(_LAST_BEFORE, (after,))
            leaves = {stream: leaf_hash(entry) for stream, entry in last}
        earlier = connection.execute(_EARLIER_PART, (after,)).rowcount
        parts = f"x.position <= {after}" if earlier else "false"
        entries = _Entries(keys, leaves)
        is_valid = self._signatures()
        with connection.cursor(name="rows", binary=True) as cursor:
            cursor.execute(_ROWS.format(parts=parts, some=condition), (*span, self.marks.upto))
            while rows := cursor.fetchmany(FETCH):
                entry_rows = entries.seen(rows)
                # All of a batch at once: a loop that does nothing else keeps the processor's cache.
                validity = [is_valid(row[-1]) for row in entry_rows]
                yield zip(map(_stream_of, rows), entry_rows, validity, strict=True)

    def _signatures(self) -> Callable[[Signature | None], bool]:
        """Return a function that says whether a known key made a signature."""
        keys_by_id = {
            key_id.encode(): (key, message_over(b"", origin))
            for key_id, (key, origin) in self.keys.items()
        }
        check_signature = self._verify

        def is_valid(signature: Signature | None) -> bool:
            if signature is None or (signer := keys_by_id.get(signature[0])) is None:
                return False
            (public, heading), (_, message, sig) = signer, signature
            return check_signature(public, heading + message, sig)

        return is_valid

    @property
    def _verify(self) -> Verify:
        verify = self.verify or _accept
        if all(public != EXCUSED for public, _ in self.keys.values()):
            return verify
        return lambda public, message, sig: public == EXCUSED or verify(public, message, sig)

    def _sound_stream(self, rows: Sequence[_Checked]) -> list[AnyRecorded] | None:
        """Fast path: mark and return a faultless stream's events; else None, marking nothing.

        Also None if the stream began before the starting position.
        """
        _, entry_rows, validity = zip(*rows, strict=True)
        raw_rows, _, _, leaves, _ = zip(*entry_rows, strict=True)
        if not all(validity) or min(map(_position_of, raw_rows)) <= self.marks.after:
            return None
        columns, states = [*map(_columns_of, raw_rows)], [*map(_state_of, raw_rows)]
        history = read_sound_rows(columns, states, is_signed=self.signed_form)
        if history is not None:
            put, bind = self.marks.put, self.marks.bind
            for (position, _, _, _, recorded_at, _), leaf, recorded in zip(
                columns, leaves, history, strict=True
            ):
                put(position, leaf, recorded_at, _command_of(recorded), sound=True)
                if (commitment := recorded.commitment) is not None:
                    bind(position, commitment)
        return history

    def _stream(
        self, stream: str, rows: Sequence[_Checked], outcome: Found
    ) -> list[AnyRecorded] | None:
        """Check the rows of a stream; return its history, or None if a row cannot be read."""
        history: list[AnyRecorded] = []
        readable = True
        marks, signed_form = self.marks, self.signed_form
        for _, (row, key, previous, leaf, _), is_signed in rows:
            _, position, version, topic, state, recorded_at, on, _, body, body_salt, _, _ = row
            entry_faults = (
                [] if is_signed or not self.begun else self._entry_faults(row, key, previous)
            )
            wrong, recorded = read_row(
                position,
                stream,
                version,
                topic,
                state,
                recorded_at,
                on,
                is_signed=signed_form and not entry_faults,
            )
            wrong += entry_faults
            command = NO_COMMAND
            if recorded is None:
                readable = False
            else:
                history.append(recorded)
                command = _command_of(recorded)
                if position <= marks.after:
                    wrong += check_part(
                        position, recorded.commitment, body, body_salt, self.orders.get(position),
                        is_signed=signed_form and not entry_faults,
                    )  # fmt: skip
                elif recorded.commitment is not None:
                    marks.bind(position, recorded.commitment)
            sound = leaf is not None and not wrong
            marks.put(position, leaf or _NO_LEAF, recorded_at, command, sound=sound)
            if wrong:
                outcome.add(wrong)
        return history if readable else None

    def _entry_faults(
        self, row: TupleRow, key: bytes | None, previous: bytes | None
    ) -> list[Discrepancy]:
        """Return what is wrong with an entry that is not the one it must be, or not signed."""
        stream, position, version, _, state, recorded_at, _, salt, _, _, entry, leaf = row
        signed_row = SignedRow(
            position, stream, version, state, salt, recorded_at, entry, leaf, key
        )
        return [
            Discrepancy(SIGNED, at_event(position), says)
            for says in wrong_with(signed_row, previous, self.keys, self._verify)
        ]

    def _try_replay(self, stream: str, history: Sequence[AnyRecorded], outcome: Found) -> bool:
        """Replay a stream, and return whether that was possible."""
        try:
            outcome.add(
                [
                    Discrepancy(
                        "streams",
                        both(f"{stream}, vị trí {position}", f"{stream}, event {position}"),
                        says,
                    )
                    for position, says in replay(stream, history)
                ]
            )
        except CONTENT_ERRORS as error:
            outcome.add([_unreplayable(stream, error)])
            return False
        return True


def _unreplayable(stream: str, error: Exception) -> Discrepancy:
    says = both(f"chuỗi không dựng lại được: {error!r}", "The stream cannot be replayed.")
    return Discrepancy(UNREADABLE, stream, says)


def _command_of(recorded: AnyRecorded) -> int:
    command, author = recorded.command, (recorded.corrects or recorded).by
    return NO_COMMAND if command is None else command_mark(author.person, command)


def _accept(_public: bytes, _message: bytes, _signature: bytes) -> bool:
    """Accept a signature that is not to be verified."""
    return True
