"""The verifier of a ledger. `thidua verify`, the service at its start and the tests all run it.

Each event has a signed "entry", which is a leaf in the Merkle tree of a public transparency log.
The log publishes the tree's hashes in files ("tiles"), and its size and root in signed checkpoints.
A "promise" is a position and leaf that were confirmed to a caller. `Marks` are per-event arrays in
shared memory, for the positions being checked: those above `after`, to `upto`.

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
8.  Every adopted regulation is shipped, or was issued, with the adopted text (`regulations`).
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
    recovered_key_remarks,
    successor_logs,
)
from ledger.audit.verification.entries import (
    NOT_BEGUN,
    Verify,
    count_events_without_entry,
    known_keys,
    stray_entries_and_keys,
    trust_in_keys,
    unknown_key_finding,
)
from ledger.audit.verification.erasable_parts import check_parts, mark_part_commitments
from ledger.audit.verification.files import check_files, check_named_files
from ledger.audit.verification.finding import (
    REMARK,
    SIGNED,
    TIMES,
    TRUST,
    UNCHECKABLE,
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
from ledger.audit.verification.order import check_clock, check_order, clock_confirmations
from ledger.audit.verification.persons import check_accounts, check_names
from ledger.audit.verification.read_models import can_compare, check_read_models, count_rows
from ledger.audit.verification.regulations import check_regulations, taken_over_remarks
from ledger.audit.verification.rows import (
    check_column_types,
    check_columns,
    check_stray_parts,
    erasure_findings,
    erasure_orders_by_position,
)
from ledger.audit.verification.streams import (
    CONTENT_ERRORS,
    PassOutcome,
    VerificationPass,
)
from ledger.audit.verification.tree import KeptTree, PublishedTiles, check_tree
from ledger.english.phrases import phrase
from ledger.journal.checking.known_keys import other_signers
from ledger.journal.event_rows import last_position
from ledger.journal.mapper import decode
from ledger.journal.server.connecting import connect, is_standby
from ledger.journal.server.postgres import HOLD_TABLES
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import path_exists
from ledger.log.key_rotation import signed_by_wrong_key
from ledger.log.view import LogView
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import frontier_from_tiles
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MerkleError, parse_base64
from ledger.proofs.merkle.tree import Frontier
from ledger.proofs.signing.signatures import verify

QUICK_TAIL = 500
"""How many of the last events a quick verification (`Request.quick`) reads."""
ENTRIES_BEGUN_HOLDER = "việc bắt đầu ký mục"
READ_ONLY_REMARK = both(
    "máy chủ PostgreSQL chỉ cho đọc nên bảng đọc chưa được so với sự kiện; muốn so thì chạy lệnh "
    "này trên máy chủ chính",
    "This PostgreSQL is read-only, so the read models were not compared with the events. Run "
    "this on the primary.",
)
NOT_REBUILT_REMARK = both(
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
    policy_apps: Sequence[VerifierKey] | None = None
    """The application's keys that the policy names; None if no policy speaks of them.

    They check the signatures whose key `apps` lacks, so that deleting a key hides no forgery. The
    result is then undecided at best: whoever can write the log's directory can add to its policy.
    """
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
    always_check_form: bool = False
    """Whether events with a valid signature are checked for canonical JSON, too."""
    quick: bool = False
    """Whether only the order, the commands, the regulations and the last events are checked."""
    lost_streams: Collection[str] = ()
    """Streams whose loss was accepted: their rows are checked, but they are in no read model."""
    processes: int = field(default_factory=lambda: os.cpu_count() or 1)
    """How many worker processes read a long ledger; 0: this process reads it."""

    def is_vouched_for(self, position: int) -> bool:
        """Return whether an independently run witness has signed the events up to a position."""
        try:
            witnesses = self.view.state(position).witnesses if self.view else ()
        except MerkleError:  # the verdict is the verifier's alone
            return False
        # A witness is not independent if it runs on this machine (`here`) or in the same office.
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
        locations = (finding.where for finding in self.findings if finding.check == TIMES)
        return sorted(int(location.split()[-1]) for location in locations)  # "event 12" gives 12

    @property
    def code(self) -> int:
        """Return the gravest exit code of all findings."""
        codes = {finding.code for finding in (*self.findings, *self.erased)}
        return next((code for code in GRAVEST_FIRST if code in codes), SOUND)


def verify_ledger(request: Request, report: Report = lambda *_: None) -> VerificationResult:
    """Verify a ledger. Raises psycopg.Error if the database cannot be read."""
    checkpoints = KeptCheckpoints()
    promises_size = 0
    if request.view:
        checkpoints = read_kept_checkpoints(request.view, request.policy, request.pins, verify)
    if request.promises and path_exists(request.promises):
        promises_size = request.promises.stat().st_size
    begin, trust_faults = _verified_before(request)
    if begin is None:
        return VerificationResult(0, trust_faults)
    with connect(request.conninfo) as connection:
        connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
        connection.execute(HOLD_TABLES)
        # The worker processes keep all processors busy.
        connection.execute("set local max_parallel_workers_per_gather = 0")
        if changed_columns := [*check_column_types(connection)]:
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


class _UnreadableRows(Exception):  # noqa: N818 — a result, not an error
    """No program can read the rows of the events, so nothing else can be checked."""

    def __init__(self, findings: list[Discrepancy]) -> None:
        super().__init__()
        self.findings = findings


class _OtherTables(NamedTuple):
    """What was found in the other tables while the worker processes read the events."""

    order: list[Discrepancy]
    strays: list[Discrepancy]
    tiles: PublishedTiles | None
    doubtful_parts: list[int]
    """Positions whose erasable part must be checked in any case."""
    has_disjoint_commands: bool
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
        self.promises_size = promises_size
        """The length of the file of promises before the snapshot."""
        self.verified_tree = begin
        """The tree of the events that were verified before."""
        self.successions = successor_logs(connection)
        self.checkpoints = checkpoints
        if request.view:
            self.checkpoints = add_earlier_logs(
                checkpoints, self.successions, request.view, request.policy, verify
            )
        self.head = last_position(connection)
        upto = self._last_position()
        after = max(min(self.head, upto) - QUICK_TAIL, 0) if request.quick else begin.size
        self.marks = Marks(after, upto, in_memory=request.quick)
        self.without_entry = count_events_without_entry(connection)
        """The numbers of unsigned events and of all events; None if the first event is signed."""
        self.erasure_orders = erasure_orders_by_position(connection)
        self.trust = trust_in_keys(connection, request.apps)
        self.unknown_signers = other_signers(connection, self.trust.apps, after)
        apps = request.apps
        if self.unknown_signers and request.policy_apps:
            apps = [*request.policy_apps, *apps]
            self.trust = trust_in_keys(connection, apps)
        self.event_pass = self._build_event_pass(apps)

    def _build_event_pass(self, apps: Sequence[VerifierKey]) -> VerificationPass:
        request = self.request
        unsigned_count, event_count = self.without_entry or (0, 0)
        return VerificationPass(
            request.conninfo,
            self.marks,
            keys=known_keys(self.trust, apps),
            verify=request.verify_fn if request.signatures else None,
            erasure_orders=self.erasure_orders,
            has_entries=self.without_entry is None or unsigned_count < event_count,
            always_check_form=request.always_check_form,
            is_tail_only=request.quick,
            lost_streams=request.lost_streams,
        )

    def _last_position(self) -> int:
        """Return the last position that the ledger has or should have.

        It is capped, so that a forged huge position cannot inflate `Marks`; `check_order` reports
        such a position.
        """
        row = self.connection.execute(
            "select count(*), coalesce(max(notification_id), 0) from ledger.events"
        ).fetchone()
        event_count, last_stored = row or (0, 0)
        largest_size = max((tree.size for tree in self.checkpoints.trees), default=0)
        generous_cap = 2 * (event_count + largest_size) + 1_000
        return int(min(max(self.head, last_stored), generous_cap))

    def verdict(self, report: Report) -> VerificationResult:
        """Check the invariants, only some of them in a quick run, and return the result."""
        last = self.marks.upto
        try:
            outcome, others = self.event_pass.run(
                self.connection,
                lambda count: report(count, last),
                self.request.processes,
                self._check_other_tables,
            )
        except _UnreadableRows as unreadable:
            return VerificationResult(0, [*self.checkpoints.findings, *unreadable.findings])
        # The workers have ended, so the remaining scans may use all processors.
        self.connection.execute("set local max_parallel_workers_per_gather to default")
        findings = [*self.checkpoints.findings, *self._check_events(outcome, others)]
        if self.request.quick:
            if not outcome.has_unreadable:
                findings += check_commands_in_database(self.connection)
                findings += check_regulations(self.connection)
            return VerificationResult(self.head, findings)
        findings += self._check_log(others.tiles)
        erasures = erasure_findings(self.connection)
        remarks = self._remarks()
        self.connection.execute("savepoint checked_events")
        try:
            findings += self._check_references(outcome, others)
        except CONTENT_ERRORS as error:  # the findings so far stand
            self.connection.execute("rollback to savepoint checked_events")
            says = phrase("điều tựa trên các sự kiện không đọc được: {error}", error=repr(error))
            findings.append(Discrepancy(UNREADABLE, WHOLE_LEDGER, says))
        return VerificationResult(
            events=self.head,
            findings=[finding for finding in findings if finding.check != REMARK],
            erased=erasures,
            remarks=remarks,
            newest=self._newest(),
            noted=[finding for finding in findings if finding.check == REMARK],
        )

    def _check_other_tables(self) -> _OtherTables:
        """Run the checks that this process does while the workers read the events.

        Raises _UnreadableRows if a row of an event has null or impossible columns.
        """
        connection, marks, trusted_tree = self.connection, self.marks, self.checkpoints.trusted
        if unreadable := [*check_columns(connection)]:
            raise _UnreadableRows(unreadable)
        tiles = None
        if self.request.view and trusted_tree and marks.after <= trusted_tree.size <= marks.upto:
            tiles = PublishedTiles(self.request.view, trusted_tree.size, marks.after)
        entry_faults = list(stray_entries_and_keys(connection))
        for position, says in signed_by_wrong_key(connection, self.trust, marks.after):
            entry_faults.append((at_event(position), says))
        is_full_run = not self.request.quick
        return _OtherTables(
            order=[*check_order(connection, self.head, self.verified_tree.size)],
            strays=[
                *(Discrepancy(SIGNED, location, says) for location, says in entry_faults),
                *check_stray_parts(connection),
            ],
            tiles=tiles,
            doubtful_parts=mark_part_commitments(
                connection, marks, is_signed=self.event_pass.signature_proves_form
            ),
            has_disjoint_commands=is_full_run and mark_commands(connection, marks),
        )

    def _check_events(self, outcome: PassOutcome, others: _OtherTables) -> Iterator[Discrepancy]:
        """Yield what is wrong with the events, their entries, streams and erasable parts."""
        for wrong in check_parts(
            self.connection,
            self.marks,
            others.doubtful_parts,
            self.erasure_orders,
            is_signed=self.event_pass.signature_proves_form,
        ):
            outcome.add([wrong])
        yield from others.order
        if self.without_entry and not self.event_pass.has_entries:
            # With a log this decides nothing: the events can still be signed (`thidua log begin`).
            check = UNCHECKABLE if self.request.view else SIGNED
            _, event_count = self.without_entry
            yield Discrepancy(check, WHOLE_LEDGER, NOT_BEGUN.format(event_count))
        has_policy = self.request.policy_apps is not None
        for key_id, first in self.unknown_signers.items():
            yield unknown_key_finding(key_id, first, self.trust, has_policy=has_policy)
        yield from outcome.findings
        if outcome.omitted_count:
            yield Discrepancy(
                SIGNED, WHOLE_LEDGER, phrase("và {count} sai lệch nữa", count=outcome.omitted_count)
            )
        yield from others.strays

    def _check_log(self, tiles: PublishedTiles | None) -> Iterator[Discrepancy]:
        """Compare the entries with the log's trees and promises, and check the events' times."""
        marks, checkpoints = self.marks, self.checkpoints
        first_trees = _trees_at_beginning(self.connection)
        yield from check_tree(
            marks,
            self.verified_tree,
            [*checkpoints.trees, *first_trees],
            checkpoints.trusted,
            tiles,
        )
        last_backfilled = max((tree.size for tree in first_trees), default=0)  # signed afterwards
        confirmations = clock_confirmations(self.connection)
        yield from check_times(marks, checkpoints, last_backfilled, confirmations)
        if self.request.promises:
            trusted_size = max(marks.after, checkpoints.trusted.size if checkpoints.trusted else 0)
            yield from check_promises(
                marks, trusted_size, self.request.promises, self.promises_size
            )
        if self.request.view:
            yield from check_clock(self.connection, self.head)
            yield from check_earlier_promises(marks, self.request.view, self.successions)

    def _check_references(
        self, outcome: PassOutcome, others: _OtherTables
    ) -> Iterator[Discrepancy]:
        """Compare with the events everything that refers to them or is made from them."""
        if outcome.has_unreadable:
            return  # the events must be readable for this
        connection, marks = self.connection, self.marks
        are_commands_sound = others.has_disjoint_commands and marks.commands_match_claims()
        if not are_commands_sound:  # only then is the detailed check needed
            yield from check_commands(connection, marks)
        yield from check_regulations(connection)
        if marks.after == 0:  # a verification from the first event
            yield from check_files(connection)
        yield from check_named_files(connection, marks.after)
        yield from check_hearing_files(connection, marks.after)
        yield from check_bundles(connection, marks.after)
        yield from check_names(connection)
        yield from check_accounts(connection)
        if can_compare(connection):
            yield from self._check_surplus_rows(outcome)

    def _check_surplus_rows(self, outcome: PassOutcome) -> Iterator[Discrepancy]:
        """Find live rows of read models that no event gives; the event pass checked the others."""
        after = self.marks.after
        reported_rows = {
            finding.where for finding in outcome.findings if finding.check == "read models"
        }
        live_counts = count_rows(self.connection, after, without=outcome.checksums)
        tables = [name for name, count in live_counts.items() if count != outcome.rows[name]]
        if not tables:
            return
        if after == 0:  # a full verification folds everything again, to name the rows
            for finding in check_read_models(
                self.connection, self.marks.upto, self.request.lost_streams
            ):
                if finding.where not in reported_rows:
                    yield finding
        elif not reported_rows:  # a partial one names the tables, unless it has reported rows
            says = both("thừa so với dựng lại từ đầu", "A rebuild does not give these rows.")
            for name in tables:
                location = both(f"{name}, từ vị trí {after + 1}", f"{name}, from event {after + 1}")
                yield Discrepancy("read models", location, says)

    def _remarks(self) -> list[str]:
        """Return remarks on checkpoints, recovered keys, taken-over rules and skipped checks."""
        reason = READ_ONLY_REMARK if is_standby(self.connection) else NOT_REBUILT_REMARK
        caveats = [] if can_compare(self.connection) else [reason]
        recorded = [*recovered_key_remarks(self.connection), *taken_over_remarks(self.connection)]
        return [*self.checkpoints.remarks, *recorded, *caveats]

    def _newest(self) -> Note | None:
        """Return the newest trusted checkpoint, if the ledger has all its events."""
        newest = self.checkpoints.trusted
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
            trees.append(
                KeptTree(
                    ENTRIES_BEGUN_HOLDER,
                    facts.last,
                    parse_base64(facts.root, ENTRIES_BEGUN_HOLDER, HASH_BYTES),
                )
            )
    return trees
