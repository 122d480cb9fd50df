"""Audit the stored ledger: check each event's row, its signed entry, its stream and read models.

Events are read once, stream by stream, by worker processes that share one database snapshot. For
each stream they check the chain of entries and the signatures, replay the events, and fold them
into read-model rows. These are compared with the live tables, by checksum where possible. What the
later checks in position order need is written to `Marks`, arrays in shared memory. Its `after` is
the starting position (0 for a full audit), and `upto` the last one.

An entry is the application's signed record of an event, and a leaf is its hash. An event's erasable
part is stored apart; the event holds a hash of it (commitment). A span is a range of stream ids,
the unit of work that a process takes. "Sound" means without faults.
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

from ledger.audit.verification.checksums import CHECKSUMMED_PROJECTIONS, Checksums, live_checksums
from ledger.audit.verification.entries import SignedRow, Verify, signed_entry_faults
from ledger.audit.verification.finding import (
    SIGNED,
    UNREADABLE,
    WHOLE_LEDGER,
    Discrepancy,
    at_event,
)
from ledger.audit.verification.forked import Worker
from ledger.audit.verification.marks import NO_COMMAND, Marks, command_mark
from ledger.audit.verification.read_models import can_compare, compare_rows, unchecked_histories
from ledger.audit.verification.replaying import replay
from ledger.audit.verification.rows import check_part, read_row, read_sound_rows
from ledger.journal.server.connecting import connect
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.projections.folding import (
    EVERYTHING,
    CopyBuffers,
    SpanQueue,
    StreamSpan,
    fold_spans,
    split_into_spans,
)
from ledger.projections.projection import RowBuilder, Rows, Table, kind_of, rows_in_memory
from ledger.projections.shipped import PROJECTIONS
from ledger.projections.tables import FRESH, LIVE, all_tables
from ledger.proofs.merkle.strict_parsing import HASH_BYTES
from ledger.proofs.merkle.tree import leaf_hash
from ledger.proofs.signing.entry import (
    Signature,
    commitment_to,
    message_over,
    oid_of,
    signature_if_matching,
)

FETCH = 400
"""How many rows are fetched and checked as one batch."""
MIN_EVENTS_FOR_WORKERS = 4_000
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
MAX_FINDINGS = 1_000
"""How many findings a process keeps; it only counts the others."""
PROGRESS_SECONDS = 0.5
"""The longest interval between progress reports while workers run."""

_ROWS = (
    "select e.originator_id, e.notification_id, e.originator_version, e.topic, e.state,"
    " e.recorded_at, e.on_day, e.salt, x.body, x.salt, n.entry, n.leaf from ledger.events e"
    " left join ledger.erasable x on x.position = e.notification_id and {parts}"
    " left join ledger.entries n on n.position = e.notification_id"
    " where e.originator_id > %s and e.originator_id <= %s and e.notification_id <= %s{some}"
    " order by e.originator_id, e.originator_version, e.notification_id"
)
"""Selects the events (`e`) of a span, with their erasable parts (`x`) and signed entries (`n`).

`originator_id` is the stream, `notification_id` the position, and `state` the event's bytes.
`{some}` is empty, `_CHANGED_STREAMS` or `_TAIL`. The rows stay plain tuples, for speed."""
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
class PassOutcome:
    """What was found while the events were read."""

    findings: list[Discrepancy] = field(default_factory=list)
    omitted_count: int = 0
    rows: dict[str, int] = field(default_factory=lambda: defaultdict(int))
    """By table, the number of rows whose last change came after the starting position."""
    has_unreadable: bool = False
    """Whether something could not be read, so that checks that need it must be left out."""
    checksums: dict[str, int] = field(default_factory=dict)
    """The checksums of the rows that the events give, for tables that were compared by them."""

    def add(self, findings: Sequence[Discrepancy]) -> None:
        """Add findings; beyond the limit only their number."""
        self.has_unreadable = self.has_unreadable or any(f.check == UNREADABLE for f in findings)
        room = max(MAX_FINDINGS - len(self.findings), 0)
        self.findings += findings[:room]
        self.omitted_count += len(findings[room:])

    def merge(self, other: PassOutcome) -> None:
        """Add what another process found."""
        self.add(other.findings)
        self.omitted_count += other.omitted_count
        self.has_unreadable = self.has_unreadable or other.has_unreadable
        for name, rows in other.rows.items():
            self.rows[name] += rows
        for name, checksum in other.checksums.items():
            self.checksums[name] = self.checksums.get(name, 0) + checksum


_EntryRow = tuple[TupleRow, bytes | None, bytes | None, bytes | None, Signature | None]
"""A row, the key of its stream, the leaf of the stream's previous entry, the leaf of its own entry,
and the signature if that entry is exactly the one that this event must have."""
_CheckedRow = tuple[str, _EntryRow, bool]
"""A stream, a row of it, and whether the row has the entry it must have, with a valid signature."""
_stream_of, _position_of, _state_of, _salt_of, _entry_of = map(itemgetter, (0, 1, 4, 7, 10))
_columns_of = itemgetter(1, 0, 2, 3, 5, 6)
"""Of a row of `_ROWS`, the columns that repeat fields of its event."""


class _EntryChain:
    """Follows the chain of entries through one stream after the other."""

    def __init__(self, keys: Mapping[str, bytes], leaves: Mapping[str, bytes]) -> None:
        """Take the keys of the streams, and the leaf before the first row of those read in part."""
        self._keys = keys
        self._leaves = leaves
        self._stream = ""
        self._key: bytes | None = None
        self._oid = b""
        self._leaf: bytes | None = None

    def follow_rows(self, rows: Sequence[TupleRow]) -> list[_EntryRow]:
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
        # Only a stream's first event may lack a previous entry, and it must.
        if leaf is None or leaf != stored_leaf or (previous is None) != (version == 1):
            return row, key, previous, leaf, None
        signature = signature_if_matching(
            entry, recorded_at, commitment, self._oid, version, previous
        )
        return row, key, previous, leaf, signature


class RowDiscarder:
    """Takes the place of `Checksums` when no read model is compared, as on a standby."""

    def add(self, table: Table, rows: Rows) -> None:
        """Drop the rows."""


@dataclass(frozen=True)
class VerificationPass:
    """One pass over a ledger's events, which checks rows, entries, streams and read models."""

    conninfo: str
    marks: Marks
    keys: Mapping[str, tuple[bytes, str]]
    """The application's keys by id: the public key, and the origin of the log it signs for."""
    verify: Verify | None
    """Verifies the application's signatures; None accepts them all."""
    erasure_orders: Mapping[int, int]
    """The positions whose erasable part was ordered to be erased, with the order's position."""
    has_entries: bool
    """Whether entries have begun: before that no event has one."""
    always_check_form: bool = False
    """Whether events with a valid signature are checked for canonical JSON, too."""
    is_tail_only: bool = False
    """Whether only rows and entries after the starting position are checked, not whole streams."""
    lost_streams: Collection[str] = ()
    """Streams that are not replayed or folded, since their loss was accepted."""

    @property
    def signature_proves_form(self) -> bool:
        """Return whether a valid signature is enough to show that an event is canonical JSON."""
        return self.has_entries and self.verify is not None and not self.always_check_form

    def run[T](
        self,
        connection: Connection[TupleRow],
        report: Callable[[int], None],
        processes: int,
        meanwhile: Callable[[], T],
    ) -> tuple[PassOutcome, T]:
        """Read everything in the snapshot of a connection, and report the number of events read.

        `meanwhile` runs in this process while the workers read. It may use the connection; its
        result is returned as well.
        """
        upto = self.marks.upto
        worker_count = processes if upto - self.marks.after > MIN_EVENTS_FOR_WORKERS else 0
        row = connection.execute("select pg_export_snapshot()").fetchone()
        snapshot = row[0] if row else ""

        # The main process's share: the caller's work, and the checksums of the live tables.
        def main_process_work() -> tuple[T, dict[str, int]]:
            result = meanwhile()
            return result, live_checksums(connection) if self._checksum_tables(connection) else {}

        all_spans = split_into_spans(connection, upto, SPANS) if worker_count else [EVERYTHING]
        with SpanQueue(all_spans) as spans:
            if worker_count:
                outcome, (side_result, live_sums) = self._run_workers(
                    snapshot, spans, report, worker_count, main_process_work
                )
            else:
                side_result, live_sums = main_process_work()
                outcome = self.work(snapshot, spans, report)
        differing = {
            name for name, checksum in outcome.checksums.items() if checksum != live_sums.get(name)
        }
        if differing and not outcome.has_unreadable:
            self._fold_again(connection, differing, outcome)
        return outcome, side_result

    def _checksum_tables(self, connection: Connection[TupleRow]) -> tuple[Table, ...]:
        """Return the tables to compare by checksum, which needs the rows of all streams."""
        is_full_pass = not (self.is_tail_only or self.marks.after) and can_compare(connection)
        return all_tables(CHECKSUMMED_PROJECTIONS) if is_full_pass else ()

    def _fold_again(
        self, connection: Connection[TupleRow], differing: set[str], outcome: PassOutcome
    ) -> None:
        """Compare row by row the read models with a table whose checksum differs."""
        projections = [
            projection
            for projection in CHECKSUMMED_PROJECTIONS
            if any(table.name in differing for table in projection.tables)
        ]
        tables = all_tables(projections)
        for table in tables:
            del outcome.checksums[table.name]
        with self._comparing(connection, tables, outcome) as copies:
            upto = self.marks.upto
            read_histories = partial(unchecked_histories, self.lost_streams)
            fold_spans(
                connection, copies, projections, upto, [EVERYTHING], lambda _: None, read_histories
            )

    @contextmanager
    def _comparing(
        self, connection: Connection[TupleRow], tables: Sequence[Table], outcome: PassOutcome
    ) -> Iterator[CopyBuffers]:
        """Yield buffers that fill temporary tables; on exit, compare these with the live tables."""
        with connection.transaction(force_rollback=True):
            for table in tables:
                create_table = SQL("create table {} (like {})").format(
                    FRESH.of(table), LIVE.of(table)
                )
                connection.execute(create_table)
            copies = CopyBuffers(connection, tables, FRESH)
            try:
                yield copies
                if not outcome.has_unreadable:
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
        spans: SpanQueue,
        report: Callable[[int], None],
        processes: int,
        meanwhile: Callable[[], T],
    ) -> tuple[PassOutcome, T]:
        counts = [RawValue("q", 0) for _ in range(processes)]
        outcome = PassOutcome()
        with ExitStack() as stack:

            def run_worker(count: Any) -> PassOutcome:  # noqa: ANN401 — ctypes
                def set_count(events: int) -> None:
                    count.value = events

                return self.work(snapshot, spans, set_count)

            # A full collection would write to, and so copy, every page shared with the workers.
            gc.disable()
            stack.callback(gc.enable)
            working = [stack.enter_context(Worker(partial(run_worker, count))) for count in counts]
            side_result = meanwhile()
            while working:
                ready = wait([worker.pipe for worker in working], PROGRESS_SECONDS)
                for worker in [worker for worker in working if worker.pipe in ready]:
                    outcome.merge(worker.result())
                    working.remove(worker)
                report(sum(count.value for count in counts))
        return outcome, side_result

    def work(self, snapshot: str, spans: SpanQueue, report: Callable[[int], None]) -> PassOutcome:
        """Read spans until none is left, over a connection of its own."""
        outcome = PassOutcome()
        gc.disable()  # a fold makes millions of values and no cycles
        try:
            with connect(self.conninfo) as connection:
                connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
                connection.execute(SQL("set transaction snapshot {}").format(snapshot))
                connection.execute(_SET_TEMP_BUFFERS)
                if self.is_tail_only or not can_compare(connection):
                    self._read(connection, spans, RowDiscarder(), outcome, report)
                    return outcome
                outcome.checksums = {table.name: 0 for table in self._checksum_tables(connection)}
                tables = [t for t in all_tables(PROJECTIONS) if t.name not in outcome.checksums]
                with self._comparing(connection, tables, outcome) as copies:
                    self._read(
                        connection, spans, Checksums(outcome.checksums, copies), outcome, report
                    )
                connection.rollback()
        finally:
            gc.enable()
        return outcome

    def _read(
        self,
        connection: Connection[TupleRow],
        spans: SpanQueue,
        copies: Checksums | RowDiscarder,
        outcome: PassOutcome,
        report: Callable[[int], None],
    ) -> None:
        """Check each stream of the spans, replay it, and fold its rows into `copies`.

        Lost or unreadable streams, and all streams of a tail-only pass, are only checked.
        """
        builders_by_kind: dict[str, list[type[RowBuilder]]] = defaultdict(list)
        for projection in PROJECTIONS:
            for kind, builder in projection.drafts.items():
                builders_by_kind[kind].append(builder)
        event_count = 0
        if not self.is_tail_only:
            connection.execute(_INDEX_ORDER_PLAN)
        for span in spans:
            batches = self._rows(connection, span)
            for stream, stream_rows in groupby(chain.from_iterable(batches), _stream_of):
                rows = list(stream_rows)
                if stream in self.lost_streams:
                    outcome.add(self._lost_stream_findings(stream, rows))
                    continue
                history = self._read_if_sound(rows) or self._check_stream(stream, rows, outcome)
                event_count += len(history or ())
                report(event_count)
                if self.is_tail_only or history is None:
                    continue  # a replay needs all events of the stream
                if self._try_replay(stream, history, outcome):
                    builders = builders_by_kind[kind_of(stream)]
                    self._fold_stream(stream, history, builders, copies, outcome)

    def _lost_stream_findings(self, stream: str, rows: Sequence[_CheckedRow]) -> list[Discrepancy]:
        """Check a lost stream. Its findings are never UNREADABLE, which would stop other checks."""
        lost_outcome = PassOutcome()
        self._check_stream(stream, rows, lost_outcome)
        return [finding._replace(check=SIGNED) for finding in lost_outcome.findings]

    def _fold_stream(
        self,
        stream: str,
        history: Sequence[AnyRecorded],
        builders: Sequence[type[RowBuilder]],
        copies: Checksums | RowDiscarder,
        outcome: PassOutcome,
    ) -> None:
        """Fold a stream into rows of the read models."""
        try:
            rows = [(builder, rows_in_memory(builder, stream, history)) for builder in builders]
        except CONTENT_ERRORS as error:
            outcome.add([_unreplayable(stream, error)])
            return
        for builder, rows_by_table in rows:
            for table in builder.tables:
                copies.add(table, rows_by_table[table.name])

    def _rows(
        self, connection: Connection[TupleRow], span: StreamSpan
    ) -> Iterator[Iterator[_CheckedRow]]:
        """Yield batches of the rows of a span, with what their entries show."""
        after = int(self.marks.after)
        event_filter = ""
        if after:
            event_filter = (_TAIL if self.is_tail_only else _CHANGED_STREAMS).format(after)
        entries = self._entry_chain(connection, span, after)
        has_earlier_parts = connection.execute(_EARLIER_PART, (after,)).rowcount
        part_filter = f"x.position <= {after}" if has_earlier_parts else "false"
        query = _ROWS.format(parts=part_filter, some=event_filter)
        is_valid = self._signature_checker()
        with connection.cursor(name="rows", binary=True) as cursor:
            cursor.execute(query, (*span, self.marks.upto))
            while rows := cursor.fetchmany(FETCH):
                entry_rows = entries.follow_rows(rows)
                # All of a batch at once: a loop that does nothing else keeps the processor's cache.
                validity = [is_valid(signature) for _, _, _, _, signature in entry_rows]
                yield zip(map(_stream_of, rows), entry_rows, validity, strict=True)

    def _entry_chain(
        self, connection: Connection[TupleRow], span: StreamSpan, after: int
    ) -> _EntryChain:
        """Read the keys of a span's streams and, if only tails are read, the leaves before them."""
        key_rows = connection.cursor(binary=True).execute(_KEYS, span)
        keys: dict[str, bytes] = dict(key_rows.fetchall())
        leaves: dict[str, bytes] = {}
        if self.is_tail_only and after:
            last_entries = connection.cursor(binary=True).execute(_LAST_BEFORE, (after,))
            leaves = {stream: leaf_hash(entry) for stream, entry in last_entries}
        return _EntryChain(keys, leaves)

    def _signature_checker(self) -> Callable[[Signature | None], bool]:
        """Return a function that says whether a known key made a signature."""
        keys_by_id = {
            key_id.encode(): (key, message_over(b"", origin))
            for key_id, (key, origin) in self.keys.items()
        }
        check_signature = self.verify or _accept

        def is_valid(signature: Signature | None) -> bool:
            if signature is None:
                return False
            key_id, message, signature_bytes = signature
            if (signer := keys_by_id.get(key_id)) is None:
                return False
            public_key, message_prefix = signer
            return check_signature(public_key, message_prefix + message, signature_bytes)

        return is_valid

    def _read_if_sound(self, rows: Sequence[_CheckedRow]) -> list[AnyRecorded] | None:
        """Fast path: mark and return a faultless stream's events; else None, marking nothing.

        Also None if the stream began before the starting position.
        """
        _, entry_rows, validity = zip(*rows, strict=True)
        raw_rows, _, _, leaves, _ = zip(*entry_rows, strict=True)
        if not all(validity) or min(map(_position_of, raw_rows)) <= self.marks.after:
            return None
        columns, states = [*map(_columns_of, raw_rows)], [*map(_state_of, raw_rows)]
        history = read_sound_rows(columns, states, is_signed=self.signature_proves_form)
        if history is not None:
            put, put_commitment = self.marks.put, self.marks.put_event_commitment
            for (position, _, _, _, recorded_at, _), leaf, recorded in zip(
                columns, leaves, history, strict=True
            ):
                put(position, leaf, recorded_at, _command_of(recorded), sound=True)
                if (commitment := recorded.commitment) is not None:
                    put_commitment(position, commitment)
        return history

    def _check_stream(
        self, stream: str, rows: Sequence[_CheckedRow], outcome: PassOutcome
    ) -> list[AnyRecorded] | None:
        """Slow path: check and mark each row; return the history, or None if one is unreadable."""
        history: list[AnyRecorded] = []
        is_readable = True
        marks = self.marks
        signature_proves_form = self.signature_proves_form
        for _, (row, key, previous_leaf, leaf, _), has_valid_entry in rows:
            _, position, version, topic, state, recorded_at, day, _, part, part_salt, _, _ = row
            entry_faults: list[Discrepancy] = []
            if self.has_entries and not has_valid_entry:
                entry_faults = self._entry_faults(row, key, previous_leaf)
            is_canonical = signature_proves_form and has_valid_entry
            faults, recorded = read_row(
                position, stream, version, topic, state, recorded_at, day, is_signed=is_canonical
            )
            faults += entry_faults
            command = NO_COMMAND
            if recorded is None:
                is_readable = False
            else:
                history.append(recorded)
                command = _command_of(recorded)
                if position <= marks.after:  # outside `marks`, so check its erasable part here
                    order = self.erasure_orders.get(position)
                    faults += check_part(
                        position, recorded.commitment, part, part_salt, order,
                        is_signed=is_canonical,
                    )  # fmt: skip
                elif recorded.commitment is not None:  # `erasable_parts.py` compares it later
                    marks.put_event_commitment(position, recorded.commitment)
            is_sound = has_valid_entry and not faults
            marks.put(position, leaf or _NO_LEAF, recorded_at, command, sound=is_sound)
            if faults:
                outcome.add(faults)
        return history if is_readable else None

    def _entry_faults(
        self, row: TupleRow, key: bytes | None, previous: bytes | None
    ) -> list[Discrepancy]:
        """Return the faults of an entry that does not match its event or is not validly signed."""
        stream, position, version, _, state, recorded_at, _, salt, _, _, entry, leaf = row
        signed_row = SignedRow(
            position, stream, version, state, salt, recorded_at, entry, leaf, key
        )
        return [
            Discrepancy(SIGNED, at_event(position), says)
            for says in signed_entry_faults(signed_row, previous, self.keys, self.verify or _accept)
        ]

    def _try_replay(
        self, stream: str, history: Sequence[AnyRecorded], outcome: PassOutcome
    ) -> bool:
        """Replay a stream, adding its faults to `outcome`; return whether the replay finished."""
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
    """Return the hash of the command that recorded an event; for a copy, that of the correction."""
    command = recorded.command
    author = (recorded.corrects or recorded).by
    return NO_COMMAND if command is None else command_mark(author.person, command)


def _accept(_public: bytes, _message: bytes, _signature: bytes) -> bool:
    """Accept a signature that is not to be verified."""
    return True
