"""The verifier of a ledger. `thidua verify`, the service at its start and the tests all run it.

These are the invariants, each with the module that checks it:

1.  Positions are 1, 2, 3, … up to the head, versions likewise in each stream, and no event was
    recorded earlier than the one before it, unless that one is declared doubtful (`order`).
2.  Every event is canonical JSON, its columns repeat what it says, and its erasable part is the one
    it commits to, or was erased by an order on record (`rows`, `erasable_parts`).
3.  Every event has an entry that the application signed. The entry commits to the event and to the
    previous entry of its stream (`entries`).
4.  Every stream replays, and the totals and earlier figures in its events are the computed ones
    (`replaying`).
5.  Every read model equals a fold of all events (`read_models`, `checksums`).
6.  Every command names the events that it recorded, and no others (`commands`).
7.  Every file that was uploaded or that an event names is kept, unchanged (`files`).
8.  Every regulation that a season adopted is shipped with the adopted text (`regulations`).
9.  Every hearing file can be reproduced from the events before it, and every evidence bundle was
    recorded with the last event of each of its streams (`documents`).
10. The names and accounts stored outside the journal are those that its events give (`persons`).
11. The entries are the leaves of the tree that the log publishes and its witnesses cosigned, and of
    every other tree, checkpoint and promise that somebody keeps (`tree`, `kept_checkpoints`,
    `earlier_logs`).

What others keep of the log is read before the ledger. The ledger must have all of it by then, so it
can be verified while events are recorded.

One process per core checks whole streams in the same snapshot, so each event is read once and
memory does not grow with the ledger. Findings therefore come by stream, not by position. Two runs
may differ while the log is publishing.

If the root differs from the trusted one, the ledger is a fork (exit code 4) when all entries from
some position on differ and are validly signed. Otherwise it was tampered with (1). Without
published tiles, a ledger whose entries are all valid is a fork. Events that are older than signing
leave the result undecided (2) until `thidua log begin` signs them.
"""

import os
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

import psycopg
from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.log import EntriesBegun
from ledger.audit.evidence.findings import GRAVEST_FIRST, SOUND
from ledger.audit.verification.commands import (
    check_commands,
    check_commands_in_database,
    mark_commands,
)
from ledger.audit.verification.documents import check_bundles, check_hearing_files
from ledger.audit.verification.earlier_logs import (
    add_earlier_logs,
    check_earlier_promises,
    recovered_keys,
    successor_logs,
)
from ledger.audit.verification.entries import (
    NOT_BEGUN,
    Verify,
    known_keys,
    strays,
    trust_in_keys,
    without_entry,
)
from ledger.audit.verification.erasable_parts import check_parts, open_parts
from ledger.audit.verification.files import check_files, check_named_files
from ledger.audit.verification.finding import (
    GONE,
    REMARK,
    SIGNED,
    TIMES,
    TRUST,
    UNREADABLE,
    WHOLE_LEDGER,
    Discrepancy,
    at_event,
)
from ledger.audit.verification.kept_checkpoints import (
    KeptCheckpoints,
    check_promises,
    check_times,
    read_kept_checkpoints,
)
from ledger.audit.verification.marks import Marks
from ledger.audit.verification.order import check_clock, check_order, clock_steps
from ledger.audit.verification.persons import check_accounts, check_names
from ledger.audit.verification.read_models import can_compare, check_read_models, count_rows
from ledger.audit.verification.regulations import check_regulations, taken_over
from ledger.audit.verification.rows import (
    check_columns,
    check_kinds,
    check_stray_parts,
    orders_of,
    what_is_erased,
)
from ledger.audit.verification.streams import CONTENT_ERRORS, EXCUSED, Found, Pass
from ledger.audit.verification.tree import KeptTree, Published, check_tree
from ledger.english.phrases import phrase
from ledger.journal.event_rows import last_position
from ledger.journal.mapper import decode
from ledger.journal.server.connecting import connect, only_reads
from ledger.journal.server.postgres import HOLD_TABLES
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import is_there
from ledger.log.announced import out_of_turn
from ledger.log.view import LogView
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import frontier_from_tiles
from ledger.proofs.merkle.reading import HASH_BYTES, MerkleError, bytes_of
from ledger.proofs.merkle.tree import Frontier
from ledger.proofs.signing.signatures import verify

QUICK_TAIL = 500
"""How many of the last events a quick verification (`Request.quick`) reads."""
BEGAN = "việc bắt đầu ký mục"
UNCOMPARED = both(
    "máy chủ PostgreSQL chỉ cho đọc nên bảng đọc chưa được so với sự kiện; muốn so thì chạy lệnh "
    "này trên máy chủ chính",
    "This PostgreSQL is read-only, so the read models were not compared with the events. Run "
    "this on the primary.",
)
NOT_REBUILT = both(
    "bảng đọc do một phiên bản khác của chương trình lập nên chưa được so với sự kiện; hãy chạy "
    "«thidua rebuild»",
    "Another release built the read models, so they were not compared with the events. Run "
    "«thidua rebuild».",
)

Report = Callable[[int, int], None]
"""Takes the number of events read so far, and how many there are."""


@dataclass(frozen=True, kw_only=True)
class Request:
    """What to verify, and against what."""

    conninfo: str
    apps: Sequence[VerifierKey]
    """The application's public keys, from outside the database."""
    view: LogView | None = None
    """The published log. None: the ledger is verified by itself."""
    promises: Path | None = None
    """The file of the promises that callers were given."""
    policy: Policy | None = None
    """Which log and which witnesses are trusted. None: there is no log yet."""
    pins: Sequence[Path] = ()
    """Checkpoints that somebody kept."""
    since: Note | None = None
    """A checkpoint up to which everything was verified before."""
    signatures: bool = True
    """Whether the application's signatures are verified."""
    verify_fn: Verify = verify
    """Verifies one signature of the application."""
    every_form: bool = False
    """Whether events must be canonical JSON even where the application's signature is valid."""
    quick: bool = False
    """Whether only the order, the commands, the regulations and the last events are checked."""
    excused_keys: Collection[str] = ()
    """Ids of keys whose signatures are accepted unchecked if their public key is missing."""
    lost: Collection[str] = ()
    """Streams whose loss was accepted: their rows are checked, but they are in no read model."""
    processes: int = field(default_factory=lambda: os.cpu_count() or 1)
    """How many worker processes read a long ledger; 0: this process reads it."""

    def is_vouched_for(self, position: int) -> bool:
        """Return whether an independently run witness has signed the events up to a position."""
        try:
            witnesses = self.view.state(position).witnesses if self.view else ()
        except MerkleError:  # the verdict is the verifier's alone
            return False
        return not all(witness.here or witness.same_operator for witness in witnesses)


@dataclass
class VerificationResult:
    """The result of a verification."""

    events: int
    findings: list[Discrepancy]
    erased: list[Discrepancy] = field(default_factory=list)
    """What was erased by an order on record, which is no error."""
    remarks: list[str] = field(default_factory=list)
    newest: Note | None = None
    """The newest trusted checkpoint, from which a later verification can go on."""
    noted: list[Discrepancy] = field(default_factory=list)
    """Remarks on single events, which are no errors."""

    @property
    def mistimed(self) -> list[int]:
        """Return in order the positions of the events whose time the witnesses rule out."""
        return sorted(int(f.where.split()[-1]) for f in self.findings if f.check == TIMES)

    @property
    def code(self) -> int:
        """Return the gravest exit code of all findings."""
        codes = {finding.code for finding in (*self.findings, *self.erased)}
        return next((code for code in GRAVEST_FIRST if code in codes), SOUND)


def verify_ledger(request: Request, report: Report = lambda *_: None) -> VerificationResult:
    """Verify a ledger. Raises psycopg.Error if the database cannot be read."""
    checkpoints, promises_size = KeptCheckpoints(), 0
    if request.view:
        checkpoints = read_kept_checkpoints(request.view, request.policy, request.pins, verify)
    if request.promises and is_there(request.promises):
        promises_size = request.promises.stat().st_size
    begin, trust_faults = _verified_before(request)
    if begin is None:
        return VerificationResult(0, trust_faults)
    with connect(request.conninfo) as connection:
        connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
        connection.execute(HOLD_TABLES)
        # The worker processes keep all processors busy.
        connection.execute("set local max_parallel_workers_per_gather = 0")
        if changed_columns := [*check_kinds(connection)]:
            return VerificationResult(0, [*checkpoints.findings, *changed_columns])
        return _Snapshot(request, connection, checkpoints, promises_size, begin).verdict(report)


def _verified_before(request: Request) -> tuple[Frontier | None, list[Discrepancy]]:
    """Return the tree that an earlier verification ended at, or why it cannot be trusted."""
    if request.since is None:
        return Frontier(), []
    location = phrase("điểm kiểm đã kiểm tra lần trước")
    if request.policy is None or request.view is None:
        return None, [Discrepancy(TRUST, location, phrase("không có chính sách nhân chứng"))]
    try:
        checkpoint = request.policy.open(request.since, verify).checkpoint
        begin = frontier_from_tiles(checkpoint.size, request.view.tile)
    except MerkleError as error:
        return None, [Discrepancy(TRUST, location, str(error))]
    if begin.root() != checkpoint.root:
        says = phrase(
            "mảnh đã công bố không dẫn tới gốc của cây {size} sự kiện đã kiểm tra",
            size=checkpoint.size,
        )
        return None, [Discrepancy("tiles", location, says)]
    return begin, []


class _Unreadable(Exception):  # noqa: N818 — a result, not an error
    """No program can read the rows of the events, so nothing else can be checked."""

    def __init__(self, findings: list[Discrepancy]) -> None:
        super().__init__()
        self.findings = findings


class _OtherTables(NamedTuple):
    """What was found in the other tables while the worker processes read the events."""

    order: list[Discrepancy]
    strays: list[Discrepancy]
    published: Published | None
    doubtful: list[int]
    """Positions whose erasable part must be checked in any case."""
    distinct: bool
    """Whether no two commands claim the same event."""


class _Snapshot:
    """A ledger in one snapshot of its database, and what others keep of its log."""

    def __init__(
        self,
        request: Request,
        connection: Connection[TupleRow],
        checkpoints: KeptCheckpoints,
        promises_size: int,
        begin: Frontier,
    ) -> None:
        """Take a connection that has begun its snapshot."""
        self.request = request
        self.connection = connection
        self.promised = promises_size
        """The length of the file of promises before the snapshot."""
        self.begin = begin
        """The tree of the events that were verified before."""
        self.followers = successor_logs(connection)
        self.kept = checkpoints
        if request.view:
            self.kept = add_earlier_logs(
                checkpoints, self.followers, request.view, request.policy, verify
            )
        self.head = last_position(connection)
        last = self._last_position()
        after = max(min(self.head, last) - QUICK_TAIL, 0) if request.quick else begin.size
        self.marks = Marks(after, last, in_memory=request.quick)
        self.without_entry = without_entry(connection)
        self.orders = orders_of(connection)
        self.trust = trust_in_keys(connection, request.apps)
        self.reading = Pass(
            request.conninfo,
            self.marks,
            dict.fromkeys(request.excused_keys, (EXCUSED, ""))
            | known_keys(self.trust, request.apps),
            request.verify_fn if request.signatures else None,
            self.orders,
            begun=self.without_entry is None or self.without_entry[0] < self.without_entry[1],
            every_form=request.every_form,
            tail=request.quick,
            lost=request.lost,
        )

    def _last_position(self) -> int:
        """Return the last position that the ledger has or should have.

        It is capped, so that a forged huge position cannot inflate `Marks`; `check_order` reports
        such a position.
        """
        row = self.connection.execute(
            "select count(*), coalesce(max(notification_id), 0) from ledger.events"
        ).fetchone()
        events, last = row or (0, 0)
        largest_size = max((tree.size for tree in self.kept.kept), default=0)
        return int(min(max(self.head, last), 2 * (events + largest_size) + 1_000))

    def verdict(self, report: Report) -> VerificationResult:
        """Check every invariant."""
        last = self.marks.upto
        try:
            outcome, others = self.reading.run(
                self.connection,
                lambda count: report(count, last),
                self.request.processes,
                self._check_other_tables,
            )
        except _Unreadable as unreadable:
            return VerificationResult(0, [*self.kept.findings, *unreadable.findings])
        # The workers have ended, so the remaining scans may use all processors.
        self.connection.execute("set local max_parallel_workers_per_gather to default")
        findings = [*self.kept.findings, *self._check_events(outcome, others)]
        if self.request.quick:
            if not outcome.broken:
                findings += check_commands_in_database(self.connection)
                findings += check_regulations(self.connection)
            return VerificationResult(self.head, findings)
        findings += self._check_log(others.published)
        erasures = what_is_erased(self.connection)
        remarks = self._remarks()
        self.connection.execute("savepoint checked_events")
        try:
            findings += self._check_references(outcome, others)
        except CONTENT_ERRORS as error:  # the findings so far stand
            self.connection.execute("rollback to savepoint checked_events")
            says = phrase("điều tựa trên các sự kiện không đọc được: {error}", error=repr(error))
            findings.append(Discrepancy(UNREADABLE, WHOLE_LEDGER, says))
        return VerificationResult(
            self.head,
            [finding for finding in findings if finding.check != REMARK],
            erasures,
            remarks,
            self._newest(),
            [finding for finding in findings if finding.check == REMARK],
        )

    def _check_other_tables(self) -> _OtherTables:
        """Check the tables besides the events. Raises _Unreadable if event rows are corrupt."""
        connection, marks, trusted_tree = self.connection, self.marks, self.kept.trusted
        if unreadable := [*check_columns(connection)]:
            raise _Unreadable(unreadable)
        tiles = None
        if self.request.view and trusted_tree and marks.after <= trusted_tree.size <= marks.upto:
            tiles = Published(self.request.view, trusted_tree.size, marks.after)
        # Without all public keys, the announcements that say whose turn it is cannot be followed.
        lacks_keys = not self.trust.apps.keys() >= {*self.request.excused_keys}
        entry_faults = [
            *strays(connection),
            *(
                (at_event(position), says)
                for position, says in out_of_turn(connection, self.trust, marks.after)
                if not lacks_keys
            ),
        ]
        is_full_run = not self.request.quick
        return _OtherTables(
            order=[*check_order(connection, self.head, self.begin.size)],
            strays=[
                *(Discrepancy(SIGNED, location, says) for location, says in entry_faults),
                *check_stray_parts(connection),
            ],
            published=tiles,
            doubtful=open_parts(connection, marks, is_signed=self.reading.signed_form),
            distinct=is_full_run and mark_commands(connection, marks),
        )

    def _check_events(self, outcome: Found, others: _OtherTables) -> Iterator[Discrepancy]:
        """Yield what is wrong with the events, their entries, streams and erasable parts."""
        for wrong in check_parts(
            self.connection,
            self.marks,
            others.doubtful,
            self.orders,
            is_signed=self.reading.signed_form,
        ):
            outcome.add([wrong])
        yield from others.order
        if self.without_entry and not self.reading.begun:
            # With a log this decides nothing: the events can still be signed (`thidua log begin`).
            check = GONE if self.request.view else SIGNED
            yield Discrepancy(check, WHOLE_LEDGER, NOT_BEGUN.format(self.without_entry[1]))
        yield from outcome.findings
        if outcome.more:
            yield Discrepancy(
                SIGNED, WHOLE_LEDGER, phrase("và {count} sai lệch nữa", count=outcome.more)
            )
        yield from others.strays

    def _check_log(self, tiles: Published | None) -> Iterator[Discrepancy]:
        """Compare the entries with the log's tree, and with what others keep of it."""
        marks, checkpoints = self.marks, self.kept
        first_trees = _trees_at_beginning(self.connection)
        yield from check_tree(
            marks, self.begin, [*checkpoints.kept, *first_trees], checkpoints.trusted, tiles
        )
        older = max((tree.size for tree in first_trees), default=0)
        yield from check_times(marks, checkpoints, older, clock_steps(self.connection))
        if self.request.promises:
            trusted_size = max(marks.after, checkpoints.trusted.size if checkpoints.trusted else 0)
            yield from check_promises(marks, trusted_size, self.request.promises, self.promised)
        if self.request.view:
            yield from check_clock(self.connection, self.head)
            yield from check_earlier_promises(marks, self.request.view, self.followers)

    def _check_references(self, outcome: Found, others: _OtherTables) -> Iterator[Discrepancy]:
        """Compare with the events everything that refers to them or is made from them."""
        if outcome.broken:
            return  # the events must be readable for this
        connection, marks = self.connection, self.marks
        if not (others.distinct and marks.as_claimed()):
            yield from check_commands(connection, marks)
        yield from check_regulations(connection)
        if not marks.after:
            yield from check_files(connection)
        yield from check_named_files(connection, marks.after)
        yield from check_hearing_files(connection, marks.after)
        yield from check_bundles(connection, marks.after)
        yield from check_names(connection)
        yield from check_accounts(connection)
        if can_compare(connection):
            yield from self._check_surplus_rows(outcome)

    def _check_surplus_rows(self, outcome: Found) -> Iterator[Discrepancy]:
        """Find rows of read models that no event gives; the rows that events give are compared."""
        reported_rows = {
            finding.where for finding in outcome.findings if finding.check == "read models"
        }
        rows = count_rows(self.connection, self.marks.after, without=outcome.sums)
        surplus = [name for name, many in rows.items() if many != outcome.rows[name]]
        if not surplus or (reported_rows and self.marks.after):
            return
        if self.marks.after:
            says = both("thừa so với dựng lại từ đầu", "A rebuild does not give these rows.")
            for name in surplus:
                location = both(
                    f"{name}, từ vị trí {self.marks.after + 1}",
                    f"{name}, from event {self.marks.after + 1}",
                )
                yield Discrepancy("read models", location, says)
            return
        for finding in check_read_models(self.connection, self.marks.upto, self.request.lost):
            if finding.where not in reported_rows:
                yield finding

    def _remarks(self) -> list[str]:
        """Return what every verification of this ledger says, sound or not."""
        reason = UNCOMPARED if only_reads(self.connection) else NOT_REBUILT
        caveats = [] if can_compare(self.connection) else [reason]
        recorded = [*recovered_keys(self.connection), *taken_over(self.connection)]
        return [*self.kept.remarks, *recorded, *caveats]

    def _newest(self) -> Note | None:
        """Return the newest trusted checkpoint, if the ledger has all its events."""
        newest = self.kept.trusted
        if newest is None or not newest.note or newest.size > self.head:
            return None
        return Note.parse(newest.note)


def _trees_at_beginning(connection: Connection[TupleRow]) -> list[KeptTree]:
    """Return the tree recorded when older events were given entries; there is at most one.

    An event that cannot be read is reported where all events are read.
    """
    rows = connection.execute(
        "select topic, state from ledger.events where starts_with(originator_id, 'log/')"
        " and topic = %s",
        (EntriesBegun.topic,),
    )
    trees: list[KeptTree] = []
    for topic, state in rows.fetchall():
        with suppress(ValueError, LookupError, RecursionError, MerkleError):
            facts: EntriesBegun = decode(topic, bytes(state)).facts
            trees.append(KeptTree(BEGAN, facts.last, bytes_of(facts.root, BEGAN, HASH_BYTES)))
    return trees
