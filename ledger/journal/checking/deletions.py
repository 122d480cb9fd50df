"""Detect deleted events, which would silently distort a ranking or an eligibility check.

A stream that was deleted whole looks like one that never began; only the gap in the positions shows
it (ADR 21). Finding gaps means counting all events, which is too slow for each request. So they are
counted once, and again when PostgreSQL's statistics show that rows were deleted. A superuser can
keep a deletion out of the statistics, so callers that store or sign a result ask for a new count.

The "mark" is the value of `DELETION_MARK`. The "verdict" is an append-only file of the ledger's
integrity failures, and of the `losses` that the operator has accepted.
"""

from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.checking.damage_scan import deleted_events
from ledger.journal.recorder import LedgerRecorder

DELETION_MARK = (
    "pg_stat_get_tuples_deleted('ledger.events'::regclass)"
    " || ' ' || pg_relation_filenode('ledger.events')"
)
"""An SQL expression that changes when events are deleted, or their table is replaced."""


class DeletionDetector:
    """Caches, in one process, the result of searching one ledger for deleted events."""

    def __init__(self, recorder: LedgerRecorder) -> None:
        """Begin without a count."""
        self._recorder = recorder
        self._mark: str | None = None
        self._counted_for: object = None
        self._last_count: tuple[object, list[Damaged]] | None = None
        """The `_cache_key` of the last count, and the damage that it found."""

    def observe(self, mark: str) -> None:
        """Take the value of `DELETION_MARK`; if it has changed, note any gaps in the verdict."""
        has_changed = self._mark not in {None, mark}
        self._mark = mark
        if has_changed:
            self._count()

    def read_mark(self) -> None:
        """Query the mark and observe it, for a caller that has no SQL query to add it to."""
        with self._recorder.reading(()) as connection:
            [(mark,)] = connection.execute(f"select {DELETION_MARK}", prepare=True)
        self.observe(mark)

    def expect_none(self, recount_for: object = None) -> None:
        """Raise Damaged if an event is missing whose loss was not accepted.

        `recount_for` is the command or document that needs a new count. Further calls with the same
        object reuse that count.
        """
        cached_key, damages = self._last_count or (None, [])
        needs_recount = recount_for is not None and recount_for is not self._counted_for
        if needs_recount or cached_key != self._cache_key():
            damages = self._count()
            self._counted_for = recount_for
        if damages:
            damage = damages[0]
            message = damage.args[0]
            self._recorder.checked_reads.refuse(message, damage.subject, damage.position)

    def _cache_key(self) -> object:
        """Return a cache key that changes with the mark, a failover, or the verdict file."""
        recorder = self._recorder
        return (
            self._mark,
            recorder.history_generation(),
            recorder.checked_reads.verdicts.read().length,
        )

    def _count(self) -> list[Damaged]:
        """Search for deleted events; cache and return the losses that were not accepted."""
        checked_reads = self._recorder.checked_reads
        cache_key = self._cache_key()
        with self._recorder.reading(()) as connection:
            deletions = deleted_events(checked_reads, connection)
        damages = [
            damage
            for damage in deletions
            if damage.subject not in checked_reads.verdicts.last.losses
        ]
        self._last_count = cache_key, damages
        return damages
