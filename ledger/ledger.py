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
from ledger.journal.application import LedgerApplication, bound
from ledger.journal.beside import document_files
from ledger.journal.beside.names import StoredName, names
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.clock import Clocks
from ledger.journal.event_rows import MOMENT
from ledger.journal.history_marks import OfThisHistory
from ledger.journal.inserting import Command
from ledger.journal.journal import Cut, Journal, fingerprint
from ledger.journal.kept import Kept
from ledger.journal.mapper import Mandate, canonical
from ledger.journal.reads import ANY, all_under, note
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

ISSUED_KEPT = 1_024
"""How many criteria sets are cached, with all their versions."""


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

    `today` is only used for default dates, never by a rule.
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
        self.regulations = Regulations(self.journal, recorder.history)
        self.kept = Kept(recorder)
        self._certificate_folder = certificates
        self.today, self.checked = today, recorder.checked
        self.clock, self.sets_back = recorder.clock, False
        self.log = log
        self._recorder, self._named = recorder, named
        self._expected: frozenset[str] = frozenset()
        self._read = OfThisHistory[_CachedEvents](recorder.history)

    @cached_property
    def certificates(self) -> Certificates:
        """The authorities' certificates. Their libraries would slow the start of every command."""
        from ledger.journal.beside.certificates import Certificates  # noqa: PLC0415

        return Certificates(self._recorder, self._certificate_folder)

    def over(self, journal: Journal) -> Self:
        """Return a copy of this ledger that reads and records through another journal."""
        twin = copy(self)
        twin.journal = journal
        return twin

    def expect_verified(self) -> None:
        """Raise Damaged while the ledger has failed a check that nobody has dealt with.

        This is for feeds and generated files, which leave the ledger without a warning on them.
        """
        if self.checked.verdicts.read().failures:
            raise Damaged("sổ không qua kiểm chứng, nên tạm ngừng xuất số liệu và văn bản")
        self.kept.expect_complete()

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
        if as_of > recorded_at and as_of > (now := self._recorder.now([ANY])):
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
        cut = cut or self.cut(None)[0]
        # The journal of a rehearsal or a correction shows other events than are stored.
        memory = self.kept.memory_at(cut.position) if type(self.journal) is Journal else None
        expect_complete = cache(self.kept.expect_complete)
        return Reckoning(self.journal, self.regulations, cut, memory, expect_complete)

    def histories(
        self,
        streams: Sequence[str],
        as_of: int | date | None,
        valid_on: date | None = None,
        *,
        whole: bool = False,
    ) -> tuple[dict[str, tuple[AnyRecorded, ...]], Cut, AsOf]:
        """Return each stream's events up to `as_of`, and the resolved point in time.

        Raises Refused as `cut` does. `whole` includes the erasable fields.
        """
        position = self.cut(as_of)[0].position if isinstance(as_of, date) else as_of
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
        return self.kept.cached_result(key, ask, at=at) if type(self.journal) is Journal else ask()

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
        """Return the criteria set that had this version number at a position.

        Events up to a position never change within one history, so this is cached.
        """
        read_cache = self._read.now()
        entry = read_cache.get(stream)
        if entry is None or entry.upto < before:
            head, _, history = self._recorder.select_at([stream], None, whole=False)
            entry = _CachedEvents(head, history)
            if len(read_cache) >= ISSUED_KEPT:
                read_cache.clear()
            read_cache[stream] = entry
        earlier = [r for r in entry.history if r.position < before]
        for recorded in reversed((*earlier, *standing(earlier))):  # a valid one comes first
            if isinstance(facts := recorded.facts, CriteriaSetIssued) and facts.version == version:
                return facts
        return None

    def of_kinds(self, cut: Cut, *kinds: type[State]) -> list[AnyRecorded]:
        """Return the events of some aggregate types up to `cut`, stream by stream.

        The events are cached and reused for all earlier cuts. Within a request they are also reused
        for later cuts, until one of these types gets a new event.
        """
        prefixes = [kind.stream_prefix() for kind in kinds]
        note(map(all_under, prefixes))
        read_cache = self._read.now() if type(self.journal) is Journal else {}
        key = " ".join(prefixes)
        entry = read_cache.get(key)
        if entry is None or entry.upto < cut.position:
            load = partial(self.journal.below, *prefixes, until=Cut(cut.position))
            histories = self.remembered(key, load, cut.position).values()
            entry = read_cache[key] = _CachedEvents(
                cut.position, [r for history in histories for r in history]
            )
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
        request = {"file": address, "media_type": media_type, "by": by.model_dump(mode="json")}
        content = content or canonical(request)
        mandate = Mandate(by=by, on=self.today(), command=command)
        command_record = Command(by.person, command, fingerprint(content))
        while self.journal.first_answer(mandate, content) is None:
            try:
                with self._recorder.writing() as connection, connection.transaction():
                    connection.execute(f"select {LIMIT_LOCK_WAIT}")
                    return document_files.store_file(connection, body, media_type, command_record)
            except CommandTaken:
                continue  # the same command was sent twice at once, and the other one was first
        with self._recorder.connection() as connection:
            return document_files.stored_file(connection, address)

    def file(self, address: str) -> tuple[str, bytes]:
        """Return a stored file's media type and content by its SHA-256, or raise Unknown."""
        with self._recorder.connection(["ledger.files"]) as connection:
            stored_file = document_files.file_content(connection, address)
        if stored_file is None:
            raise Unknown(f"không có tệp {address}")
        self.checked.expect_file(address, stored_file[1])
        return stored_file

    def expecting(self, files: Iterable[str]) -> Self:
        """Return a copy that treats these files as stored, for the command that stores them."""
        twin = copy(self)
        twin._expected |= frozenset(files)  # noqa: SLF001 — it is our own
        return twin

    def at_given_times(self, time: Callable[[], datetime]) -> Ledger:
        """Return a ledger that timestamps events with `time()`; the demo's loader uses it.

        Only the database's owner can record through it.
        """
        return Ledger(self._recorder.at_given_times(time), self.today, self.log, named=self._named)

    def setting_back(self) -> Ledger:
        """Return the owner's ledger for confirming a clock that is behind the last event."""
        twin = Ledger(self._recorder.setting_back(), self.today, self.log, named=self._named)
        twin.sets_back = True
        return twin

    def unkept(self, addresses: Sequence[str]) -> set[str]:
        """Return those of some SHA-256 values for which no file is stored."""
        with self._recorder.connection() as connection:
            return document_files.not_stored(connection, addresses) - self._expected

    def names(self, council: str, persons: Sequence[str]) -> dict[str, StoredName]:
        """Return the names for a council's references; the caller checks who may see them."""
        with self.glancing() as connection:
            return names(connection, council, persons)

    def application(
        self, *, name: str | None = None, whole: bool = False
    ) -> type[LedgerApplication]:
        """Return this ledger as a read-only application class of the library (ADR 47).

        It is named like the first log, so a successor log does not rename it. With `whole`, events
        have their erasable parts.
        """
        if name is None:
            if self._named is None:
                raise ValueError("a ledger that was opened without keys needs a name")
            name = self._named()
        return bound(self._recorder, name, whole=whole)

    def connections(self) -> dict[str, int]:
        """Return how many database connections are allowed, exist, and are idle."""
        return self._recorder.connections()

    def close(self) -> None:
        """Close every connection and the journal of promises."""
        self._recorder.close()


def head_of(connection: Connection[Any]) -> AsOf:
    """Return the last position and its time, as a reading connection sees them."""
    row = connection.execute(MOMENT, (None,)).fetchone()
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
