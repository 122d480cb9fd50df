"""The `Ledger` class, through which commands and queries reach the journal and read models.

The journal is the event store. A cut is a point in time: a last position and, optionally, a last
effective date (`valid_on`). A reckoning is a read-only, memoising view of the events up to a cut.
Previews and corrections run on a copy of the ledger whose journal shows other events than the
stored ones (see `over`); they bypass the shared caches.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from copy import copy
from datetime import date, datetime
from functools import cache, cached_property, partial
from hashlib import sha256
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple, Self

from psycopg import Connection
from psycopg.abc import Params

from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.journal.application import LedgerApplication, bind_application
from ledger.journal.beside import document_files
from ledger.journal.beside.names import StoredName, read_names
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.clock import Clocks
from ledger.journal.event_rows import SELECT_HEAD_AND_TIME
from ledger.journal.history_marks import HistoryBoundCache
from ledger.journal.inserting import Command
from ledger.journal.journal import Cut, Journal, fingerprint
from ledger.journal.mapper import Mandate
from ledger.journal.query_cache import QueryCache
from ledger.journal.read_tracing import ANY, all_streams_under, note_reads
from ledger.journal.reckoning import Reckoning
from ledger.journal.recorder import DATABASE_AWAY, CommandTaken, LedgerRecorder
from ledger.journal.regulations import Regulations
from ledger.journal.server.postgres import HOLD_TABLES
from ledger.journal.writers import LIMIT_LOCK_WAIT
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, State, standing
from ledger.kernel.refusals import Invalid, Refused, Unknown
from ledger.kernel.values import VIETNAM, day, end_of_day
from ledger.log.view import LogView

if TYPE_CHECKING:
    from ledger.journal.beside.certificates import Certificates

CRITERIA_CACHE_SIZE = 1_024
"""The size at which the event cache (criteria sets, results of `of_kinds`) is cleared."""


class _CachedEvents(NamedTuple):
    """All events of some streams up to a position."""

    upto: int
    history: Sequence[AnyRecorded]


class AsOf(NamedTuple):
    """The point in time of a result: a position, and when it was recorded."""

    position: int
    recorded_at: datetime


class Ledger:
    """One ledger: records events and answers queries.

    `today` gives default dates and, through `latest_day`, the limit for future dates.
    """

    def __init__(
        self,
        recorder: LedgerRecorder,
        today: Callable[[], date],
        log: LogView | None = None,
        *,
        named: Callable[[], str] | None = None,
        certificates: Path | None = None,
    ) -> None:
        """Take the open recorder, the clock, and the reader of the transparency log.

        `named` returns the ledger's name, which is that of its first log. `certificates` is a
        folder of the certificates against which signed documents are checked.
        """
        self.journal = Journal(recorder)
        self.regulations = Regulations(self.journal, recorder.history_generation)
        self.cache = QueryCache(recorder)
        self._certificate_folder = certificates
        self.today = today
        self.checked = recorder.checked_reads
        self.clock = recorder.clock
        self.can_reset_clock = False
        self.log = log
        self._recorder, self._get_name = recorder, named
        self.pending_files: frozenset[str] = frozenset()
        self._event_cache = HistoryBoundCache[_CachedEvents](recorder.history_generation)

    @cached_property
    def certificates(self) -> Certificates:
        """The authorities' certificates, loaded at first use as their imports are slow."""
        from ledger.journal.beside.certificates import Certificates  # noqa: PLC0415

        return Certificates(self._recorder, self._certificate_folder)

    def over(self, journal: Journal) -> Self:
        """Return a copy of this ledger that reads and records through another journal."""
        twin = copy(self)
        twin.journal = journal
        return twin

    def expect_verified(self) -> None:
        """Raise Damaged if events were deleted, or a failed check has not been dealt with.

        This is for feeds and generated files, which leave the ledger without a warning on them.
        """
        if self.checked.verdicts.read().failures:
            raise Damaged("sổ không qua kiểm chứng, nên tạm ngừng xuất số liệu và văn bản")
        self.cache.expect_complete()

    def latest_day(self) -> date:
        """Return today's date by the later of two clocks, the service's and the database's.

        A date that either clock has reached is not in the future, even if the other clock is slow.
        """
        return max(self.today(), self._recorder.now().astimezone(VIETNAM).date())

    def clocks(self) -> Clocks:
        """Return the database's time, and what it is compared with."""
        return self._recorder.clocks()

    @contextmanager
    def reading(self) -> Iterator[Connection[Any]]:
        """Lend a connection on which all statements see the same state of the read models."""
        with self.glancing() as connection:
            connection.execute(f"begin isolation level repeatable read, read only; {HOLD_TABLES}")
            try:
                yield connection
            finally:
                connection.execute("rollback")  # nothing was written; it may have failed

    def glancing(self, *, unchanging: bool = False) -> AbstractContextManager[Connection[Any]]:
        """Lend an autocommit connection, on which each statement sees its own snapshot.

        Set `unchanging` to read data that can never invalidate a cached result, such as a file that
        is looked up by its hash.
        """
        return self._recorder.reading(() if unchanging else None)

    def rows(self, query: str, values: Params | None = None) -> list[Any]:
        """Run one SQL statement, and return its rows as tuples."""
        with self._recorder.reading() as connection:
            return connection.execute(query, values).fetchall()

    def row(self, query: str, values: Params | None = None) -> tuple[Any, ...] | None:
        """Run one SQL statement, and return its first row, or None if it has none."""
        with self._recorder.reading() as connection:
            return connection.execute(query, values).fetchone()

    def column(self, query: str, values: Params | None = None) -> list[Any]:
        """Run one SQL statement that selects one column, and return its values."""
        return [value for (value,) in self.rows(query, values)]

    def execute(self, statement: str, values: Params | None = None) -> int:
        """Run one SQL statement on a table beside the journal; return how many rows it changed."""
        with self._recorder.reading() as connection:
            return connection.execute(statement, values).rowcount

    def cut(self, as_of: int | date | None, valid_on: date | None = None) -> tuple[Cut, AsOf]:
        """Resolve `as_of` (a position, an instant, the end of a day, or None for now).

        Raises Refused if it is a position after the last event, or a time in the future. Today's
        date means now.
        """
        as_of = _moment(as_of)
        if isinstance(as_of, int):
            return self._cut_at(as_of, valid_on)
        head, recorded_at = self._recorder.moment(None)
        if as_of is None:
            return Cut(head, valid_on), AsOf(head, recorded_at)
        # Only an instant after the last event can be in the future. `[ANY]` tells the query cache
        # that any new event outdates a result that depends on this reading of the clock.
        if as_of > recorded_at and as_of > (now := self._recorder.now(reads=[ANY])):
            if as_of == end_of_day(now.astimezone(VIETNAM).date()):
                return Cut(head, valid_on), AsOf(head, recorded_at)  # today, up to now
            raise Refused(
                both(
                    "mốc thời gian được hỏi còn ở tương lai", "This point in time is in the future."
                ),
                field="as_of",
            )
        return self._cut_at(self.journal.position_at(as_of), valid_on)

    def day_asked(self, as_of: int | date | None, valid_on: date | None) -> date:
        """Return a query's reference day: `valid_on`, else the day of `as_of`, else today.

        The day of `as_of` is capped at today. A position has no day, so it gives today.
        """
        if valid_on is None and isinstance(instant := _moment(as_of), datetime):
            return min(instant.astimezone(VIETNAM).date(), self.today())
        return valid_on or self.today()

    def reckoning(self, cut: Cut | None = None) -> Reckoning:
        """Return the events up to a point in time, or up to now, for reckoned functions."""
        if cut is None:
            cut, _ = self.cut(as_of=None)
        memory = self.cache.memory_at(cut.position) if self._shows_stored_events() else None
        expect_complete = cache(self.cache.expect_complete)  # check for deletions only once
        return Reckoning(self.journal, self.regulations, cut, memory, expect_complete)

    def histories(
        self,
        streams: Sequence[str],
        as_of: int | date | None,
        valid_on: date | None = None,
        *,
        whole: bool = False,
    ) -> tuple[dict[str, tuple[AnyRecorded, ...]], Cut, AsOf]:
        """Return each stream's stored events up to `as_of`, and the resolved point in time.

        It reads the database directly, even in a preview or correction. Raises Refused as `cut`
        does. `whole` includes the erasable fields.
        """
        position = self.cut(as_of)[0].position if isinstance(as_of, date) else as_of  # None: now
        head, recorded_at, events = self._recorder.select_at(streams, position, whole=whole)
        if position is not None and not 0 <= position <= head:
            raise _beyond_end(position, head)
        cut = Cut(head if position is None else position, valid_on)
        histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in streams}
        for recorded in events:
            if valid_on is None or cut.keeps(recorded):
                histories[recorded.stream].append(recorded)
        return {s: tuple(h) for s, h in histories.items()}, cut, AsOf(cut.position, recorded_at)

    def remembered[T](self, key: Hashable, ask: Callable[[], T], at: int | None = None) -> T:
        """Run the query `ask` through the cache, which previews and corrections bypass."""
        return self.cache.cached_result(key, ask, at=at) if self._shows_stored_events() else ask()

    def _shows_stored_events(self) -> bool:
        """Return False in a preview or correction, whose events must stay out of shared caches."""
        return type(self.journal) is Journal

    def state[S: State](self, kind: type[S], *codes: str | None, until: Cut | None = None) -> S:
        """Return the state of the stream with these codes, now or at a point in time."""
        stream = kind.stream_id(*codes)
        return kind.folded(stream, self.journal.histories([stream], until)[stream])

    def states[S: State](
        self, kind: type[S], *codes: str | None, until: Cut | None = None
    ) -> dict[str, S]:
        """Return the states of all streams whose first codes are these, by the rest of the id."""
        prefix = kind.stream_prefix(*codes)
        histories = self.journal.below(prefix, until=until)
        return {s.removeprefix(prefix): kind.folded(s, history) for s, history in histories.items()}

    def states_of[S: State](
        self, kind: type[S], streams: Sequence[str], until: Cut | None = None
    ) -> list[S]:
        """Return the states of some streams of one kind, in their order."""
        histories = self.journal.histories(streams, until) if streams else {}
        return [kind.folded(stream, history) for stream, history in histories.items()]

    def issued(self, stream: str, version: int, before: int) -> CriteriaSetIssued | None:
        """Return the event that issued a version of a criteria set, before the position `before`.

        A version that was voided and issued again has several such events. The latest valid one
        wins; failing that, the latest voided one. Returns None if there is none.
        """
        history = self._cached_history(stream, upto=before)
        earlier_events = [recorded for recorded in history if recorded.position < before]
        valid_events = standing(earlier_events)
        for recorded in (*reversed(valid_events), *reversed(earlier_events)):
            if isinstance(facts := recorded.facts, CriteriaSetIssued) and facts.version == version:
                return facts
        return None

    def _cached_history(self, stream: str, *, upto: int) -> Sequence[AnyRecorded]:
        """Return a stream's stored events, at least up to a position. Past events never change."""
        event_cache = self._event_cache.current()
        entry = event_cache.get(stream)
        if entry is None or entry.upto < upto:
            head, _, history = self._recorder.select_at([stream], position=None, whole=False)
            entry = _CachedEvents(head, history)
            if len(event_cache) >= CRITERIA_CACHE_SIZE:
                event_cache.clear()
            event_cache[stream] = entry
        return entry.history

    def of_kinds(self, cut: Cut, *kinds: type[State]) -> list[AnyRecorded]:
        """Return the events of some aggregate types up to `cut`, stream by stream.

        The events are cached and reused for all earlier cuts. Within a request they are also reused
        for later cuts, until one of these types gets a new event.
        """
        prefixes = [kind.stream_prefix() for kind in kinds]
        note_reads(map(all_streams_under, prefixes))  # an enclosing cached query depends on these
        event_cache = self._event_cache.current() if self._shows_stored_events() else {}
        key = " ".join(prefixes)
        entry = event_cache.get(key)
        if entry is None or entry.upto < cut.position:
            # Load without `valid_on`, so that the entry serves every effective date.
            load = partial(self.journal.below, *prefixes, until=Cut(cut.position))
            histories = self.remembered(key, load, at=cut.position).values()
            events = [recorded for history in histories for recorded in history]
            entry = event_cache[key] = _CachedEvents(cut.position, events)
        return [*filter(cut.keeps, entry.history)]

    def _cut_at(self, position: int, valid_on: date | None) -> tuple[Cut, AsOf]:
        head, recorded_at = self._recorder.moment(position)
        if not 0 <= position <= head:
            raise _beyond_end(position, head)
        return Cut(position, valid_on), AsOf(position, recorded_at)

    def keep_file(
        self, body: bytes, media_type: str, *, by: Actor, command: str, content: bytes = b""
    ) -> document_files.StoredFile:
        """Store a document's file under its SHA-256, using up the command id `command`.

        Repeating the id with the same content returns the first result. Raises Refused, and stores
        nothing, if the id was used for other content. `content` replaces the file in the command's
        fingerprint.
        """
        address = sha256(body).hexdigest()
        content = content or document_files.upload_request(address, media_type, by)
        mandate = Mandate(by=by, on=self.today(), command=command)
        command_record = Command(by.person, command, fingerprint(content))
        while self.journal.original_receipt(mandate, content) is None:
            try:
                with self._recorder.writing() as connection, connection.transaction():
                    connection.execute(f"select {LIMIT_LOCK_WAIT}")
                    return document_files.store_file(connection, body, media_type, command_record)
            except CommandTaken:
                continue  # the same command was sent twice at once, and the other one was first
        # The command is a repeat, so its file is stored already.
        with self._recorder.connection() as connection:
            return document_files.stored_file(connection, address)

    def file(self, address: str) -> tuple[str, bytes]:
        """Return a stored file's media type and content by its SHA-256, or raise Unknown."""
        with self._recorder.connection(["ledger.files"]) as connection:
            stored_file = document_files.file_content(connection, address)
        if stored_file is None:
            raise Unknown(f"không có tệp {address}")
        _media_type, content = stored_file
        self.checked.expect_file(address, content)  # the content must still match its hash
        return stored_file

    def expecting(self, files: Iterable[str]) -> Self:
        """Return a copy that treats these files as stored, for the command that stores them."""
        twin = copy(self)
        twin.pending_files |= frozenset(files)
        return twin

    def at_given_times(self, time: Callable[[], datetime]) -> Ledger:
        """Return a ledger that timestamps events with `time()`; the demo's loader uses it.

        Only the database's owner can record through it.
        """
        return Ledger(
            self._recorder.at_given_times(time), self.today, self.log, named=self._get_name
        )

    def setting_back(self) -> Ledger:
        """Return the owner's ledger for confirming a clock that is behind the last event."""
        twin = Ledger(self._recorder.setting_back(), self.today, self.log, named=self._get_name)
        twin.can_reset_clock = True
        return twin

    def unkept(self, addresses: Sequence[str]) -> set[str]:
        """Return the SHA-256 values whose files are neither stored nor passed to `expecting`."""
        with self._recorder.connection() as connection:
            return document_files.missing_files(connection, addresses) - self.pending_files

    def names(self, council: str, persons: Sequence[str]) -> dict[str, StoredName]:
        """Return the names for a council's references; the caller checks who may see them."""
        with self.glancing() as connection:
            return read_names(connection, council, persons)

    def application(
        self, *, name: str | None = None, whole: bool = False
    ) -> type[LedgerApplication]:
        """Return this ledger as a read-only application class of `eventsourcing` (ADR 47).

        It is named like the first log, so a successor log does not rename it. With `whole`, events
        have their erasable parts.
        """
        if name is None:
            if self._get_name is None:
                raise ValueError("a ledger that was opened without keys needs a name")
            name = self._get_name()
        return bind_application(self._recorder, name, whole=whole)

    def connections(self) -> dict[str, int]:
        """Return how many database connections are allowed, exist, and are idle."""
        return self._recorder.connections()

    def close(self) -> None:
        """Close every connection, and the "journal of promises", a file of confirmed events."""
        self._recorder.close()


def head_of(connection: Connection[Any]) -> AsOf:
    """Return the last position and its time, as a reading connection sees them."""
    row = connection.execute(SELECT_HEAD_AND_TIME, (None,)).fetchone()
    if row is None:
        raise RuntimeError("the one row of ledger.head is gone")
    return AsOf(*row)


def _beyond_end(position: int, head: int) -> Refused:
    says = both(
        f"sổ cái mới có {head} sự kiện, không có mốc {position}",
        f"This position lies in the future: the ledger ends with event {head}.",
    )
    return Refused(says, field="as_of")


def _moment(as_of: int | date | None) -> int | datetime | None:
    """Return `as_of`, converting a date to its last instant.

    Raises Invalid if a date's year is out of range, or if a time has no UTC offset.
    """
    if isinstance(as_of, datetime):
        if as_of.utcoffset() is None:
            raise Invalid(
                both(
                    "thời điểm phải có múi giờ",
                    "A time needs its UTC offset, like 2024-12-20T10:00:00+07:00.",
                ),
                field="as_of",
            )
        return as_of
    try:
        return end_of_day(day(as_of)) if isinstance(as_of, date) else as_of
    except ValueError as outside:
        raise Invalid(str(outside), field="as_of") from None


__all__ = ["DATABASE_AWAY", "AsOf", "Ledger", "head_of"]
