"""The guard: refuse new events if the ledger lacks events that were signed or witnessed.

Such a ledger is «behind», for example after a restore from an old backup. Its events are the leaves
of a Merkle tree (the log, named by its `origin`), whose hashes are stored in files ("tiles"). An
event is "integrated" once it is in that tree. A checkpoint is the tree's signed size and root.

The guard runs at each start and before each command that records. It compares the sizes and roots
that the signer, the witnesses and the published files hold with the tree here, and the tree's last
leaf with the database. It needs no secret and writes nothing here. A witness that has cosigned
nothing yet cosigns the published checkpoint that it is shown. A promise is the record, in a file
outside the database, of an event that was confirmed to a user.
"""

import sqlite3
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from typing import NamedTuple

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.journal.checking.verdict import WHAT_TO_DO
from ledger.journal.event_rows import last_position
from ledger.journal.log_history import successors
from ledger.journal.server.connecting import expect_primary
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import path_exists
from ledger.log.advice import ALARMS
from ledger.log.alarm import Alarm, CannotRun
from ledger.log.beginning import PolicyUnusable, missing_policy_message, policy_file
from ledger.log.entry_checks import connect_to_journal
from ledger.log.feeder import UNKNOWN_ROOT, Feeder
from ledger.log.restored import restore_mark
from ledger.log.signer import SignedTree, SignerAway, SignerRefuses, SignerStateLost
from ledger.log.succession import (
    first_log_directory,
    follows_another,
    last_shared_position,
    promise_file_of,
)
from ledger.log.tree_state import IntegratedTree, last_leaf, tree_state_file
from ledger.log.view import LogView
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import MerkleError, ProofError
from ledger.proofs.merkle.tiles import TileReader
from ledger.proofs.signing.promises import last_promised


class LedgerBehind(CannotRun):
    """The ledger lacks signed or witnessed events, or differs from them. In Vietnamese."""


class KnownTree(NamedTuple):
    """The size and the root of this log's tree, as somebody else stored them."""

    size: int
    root: bytes


class CheckpointHolders(NamedTuple):
    """Where checkpoints of one log are stored: its files, its signer, the policy's witnesses."""

    view: LogView
    origin: str
    signed: Callable[[], SignedTree]
    witnesses: Callable[[Policy], Feeder]

    def known_trees(self) -> dict[str, KnownTree]:
        """Return the tree that each party has stored, by name; skip those that do not answer.

        Raises Alarm if the signer's state belongs to another log, and PolicyUnusable if the
        policy is missing or invalid.
        """
        trees = {}
        try:
            with suppress(SignerAway, SignerStateLost, OSError):
                trees["người ký"] = KnownTree(*self.signed())  # "the signer"
        except SignerRefuses as refused:
            raise Alarm("SIGNER_REFUSES", str(refused)) from None
        latest = None
        with suppress(MerkleError):
            if latest := self.view.published():
                checkpoint = latest.checkpoint
                trees["điểm kiểm đã công bố"] = KnownTree(checkpoint.size, checkpoint.root)
        note = latest.note if latest else None
        feeder = self.witnesses(policy_of(self.view))
        for name, last_checkpoint in feeder.last_cosigned(self.origin, note).items():
            trees[f"nhân chứng {name}"] = KnownTree(last_checkpoint.size, last_checkpoint.root)
        return trees


class LastEntryDiffers(LedgerBehind):
    """The ledger is long enough, but has another history, or its last entry was tampered with."""


class DiskError(OSError):
    """The log's state cannot be read now: the disk is full, or fails. In Vietnamese."""


def policy_of(view: LogView) -> Policy:
    """Read a log's policy from its file. Raises PolicyUnusable if it is missing or invalid."""
    try:
        policy = view.policy()
    except MerkleError as error:
        raise PolicyUnusable(f"{policy_file(view.directory)}: {error}") from None
    if policy is None:
        raise PolicyUnusable(missing_policy_message(view.directory))
    return policy


def refuse_behind(conninfo: str, keepers: CheckpointHolders) -> None:
    """Raise LedgerBehind if the ledger lacks events that others have stored, or differs from them.

    A restored copy that may lack events is refused too. Raises CannotRun if the log's own state or
    policy is unusable, the signer belongs to another log, or a successor has replaced this log. The
    stored trees are read before the ledger, because the log may be growing meanwhile.
    """
    if copy := restore_mark(first_log_directory(keepers.view.directory)):
        raise LedgerBehind(copy.says())
    view = keepers.view
    file = tree_state_file(view.directory)
    try:
        if path_exists(file):
            with closing(IntegratedTree(file)) as tree:
                read_tile = tree.tile_reader(view.tile)
                known_trees = _trees_and_promises(keepers)
                _compare(conninfo, keepers.origin, known_trees, tree.size, read_tile)
        else:
            known_trees = _trees_and_promises(keepers)
            _compare(conninfo, keepers.origin, known_trees, integrated_size=0, read_tile=view.tile)
    except Alarm as alarm:
        raise CannotRun(f"{alarm.words}. {ALARMS[alarm.code]}") from None
    except sqlite3.Error as error:
        if getattr(error, "sqlite_errorname", "").startswith(("SQLITE_FULL", "SQLITE_IOERR")):
            raise DiskError(
                f"đĩa chứa {view.directory} đầy hoặc hỏng ({error}); chưa ghi gì, hãy giải phóng "
                "đĩa"
            ) from None
        raise CannotRun(
            f"không đọc được trí nhớ của nhật ký trong {view.directory}: {error}; chưa ghi gì, hãy "
            "xem quyền và tình trạng đĩa của thư mục đó rồi chạy lại"
        ) from None


def _trees_and_promises(keepers: CheckpointHolders) -> Mapping[str, KnownTree]:
    """Return what is stored about the log, and how many events were confirmed to users.

    The newest confirmed events may not be in any checkpoint yet. If others were recorded in their
    place, the log would stop for good at the first broken promise.
    """
    promised_size = last_promised(promise_file_of(keepers.view.directory))
    return {**keepers.known_trees(), "sổ hứa": KnownTree(promised_size, UNKNOWN_ROOT)}


def _expect_recorded(connection: Connection[TupleRow], origin: str) -> None:
    """Raise unless the log here is the ledger's current one; a restore may begin a successor."""
    new_logs = successors(connection)
    is_superseded = last_shared_position(origin, new_logs) is not None
    if is_superseded:
        raise CannotRun(
            f"sổ đã mở nhật ký {new_logs[-1].origin}, mà thư mục log ở đây mới có {origin}. "
            "Chưa ghi gì. Hãy khôi phục thư mục log mới hơn (gồm log/successors); nếu nhật ký mới "
            "chưa từng chạy ở đâu, chạy «thidua log succeed» không kèm --as để lập nó tại đây"
        )
    # The log here is a successor, but the ledger lacks the event that began it.
    if follows_another(origin) and all(origin != event.origin for event in new_logs):
        raise _behind_error(f"sổ chưa có việc mở nhật ký {origin} đang dùng ở đây")


@contextmanager
def _connect_for_check(conninfo: str) -> Iterator[Connection[TupleRow]]:
    """Yield a connection; LedgerBehind becomes a connection error if it is not to the primary."""
    with connect_to_journal(conninfo) as connection:
        try:
            yield connection
        except LedgerBehind:
            expect_primary(connection)
            raise


def _compare(
    conninfo: str,
    origin: str,
    known_trees: Mapping[str, KnownTree],
    integrated_size: int,
    read_tile: TileReader,
) -> None:
    """Raise LedgerBehind unless the database matches the stored trees and the integrated one."""
    with _connect_for_check(conninfo) as connection:
        _expect_recorded(connection, origin)
        head = last_position(connection)
        for keeper, tree in known_trees.items():
            if tree.size > head:
                raise _behind_error(f"{keeper} có {tree.size} sự kiện, sổ chỉ có {head}")
        if integrated_size > head:
            raise _behind_error(f"nhật ký đã tích hợp {integrated_size} sự kiện, sổ chỉ có {head}")
        try:
            _refuse_other_roots(known_trees, integrated_size, read_tile)
            is_same = not integrated_size or _has_last_leaf(connection, integrated_size, read_tile)
        except ProofError:
            return  # tiles are missing: the log reports that, and cannot publish
        if not is_same:
            finding = _behind_error(
                f"mục số {integrated_size} trong sổ không còn là mục đã tích hợp"
            )
            raise LastEntryDiffers(f"{finding}. Nếu «thidua verify» báo sổ bị sửa: {WHAT_TO_DO}")


def _refuse_other_roots(
    known_trees: Mapping[str, KnownTree], integrated_size: int, read_tile: TileReader
) -> None:
    """Raise LedgerBehind if anybody stores another root than the integrated tree gives."""
    for keeper, tree in known_trees.items():
        comparable = tree.root != UNKNOWN_ROOT and tree.size <= integrated_size
        if comparable and root_from_tiles(tree.size, read_tile) != tree.root:
            raise _behind_error(f"{keeper} giữ gốc khác của cây {tree.size} sự kiện")


def _has_last_leaf(connection: Connection[TupleRow], size: int, read_tile: TileReader) -> bool:
    """Return whether the database has the tree's last leaf, and so the same history.

    An earlier entry that differs then is a forgery, which reads refuse and `thidua repair` mends.
    """
    row = connection.execute("select leaf from ledger.entries where position = %s", (size,))
    return row.fetchone() == (last_leaf(size, read_tile),)


def _behind_error(finding: str) -> LedgerBehind:
    return LedgerBehind(
        both(
            f"Không ghi tiếp được: {finding}. {ALARMS['BEHIND']}",
            "Nothing can be recorded: the ledger lacks events that its log has signed. Restore a "
            "newer backup. If there is none, stop the service, tell the inspectors and the "
            "witnesses, and run «thidua log succeed».",
        )
    )
