"""Verify a restored ledger against the transparency logs that it had before the restore.

A ledger restored from a backup older than its Merkle log begins a new log (`SuccessorBegun`). If
the log had 120 events and the backup 100, the ledger must still match the earlier log up to event
100. The other 20 are lost, and every verification mentions them.

A "tree" is a log's size and root as some `holder` kept them; a "bound", the time by which witnesses
saw a size; "tiles", the published files of hashes; a "promise", the position and leaf hash filed
when an event was confirmed. `marks` holds the leaf hashes of the events above `marks.after`.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.log import AppKeyRecovered, SuccessorBegun, key_id
from ledger.audit.verification.finding import FORK, Discrepancy, at_event
from ledger.audit.verification.kept_checkpoints import KeptCheckpoints, read_earlier_log
from ledger.audit.verification.marks import Marks
from ledger.audit.verification.tree import KeptTree
from ledger.english.phrases import phrase
from ledger.journal.log_history import log_history, successors
from ledger.kernel.bilingual import join_messages
from ledger.log.succession import earlier_logs, last_shared_position, log_name_of, promise_file_of
from ledger.log.view import LogView
from ledger.proofs.merkle.note import Verify
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MalformedText, MerkleError, parse_base64
from ledger.proofs.signing.promises import every_promise

SUCCESSOR_HOLDER = "việc mở nhật ký mới"
"""The `holder` of the tree that a `SuccessorBegun` event itself records."""


def successor_logs(connection: Connection[TupleRow]) -> tuple[SuccessorBegun, ...]:
    """Return the events that began successor logs; empty if one cannot be read.

    An event that cannot be read is reported where all events are read.
    """
    with suppress(ValueError, LookupError, RecursionError):
        return successors(connection)
    return ()


def recovered_key_remarks(connection: Connection[TupleRow]) -> list[str]:
    """Return a remark on each of the application's keys that its previous key did not sign."""
    with suppress(ValueError, LookupError, RecursionError):
        return [
            phrase(
                "khóa {before} đã mất: từ sự kiện số {position} khóa {new} ký; chủ cơ sở dữ liệu "
                "công bố khóa đó theo {document}, không có chữ ký của khóa cũ",
                before=recorded.facts.before,
                position=recorded.position,
                new=key_id(recorded.facts.app),
                document=recorded.facts.document.printed,
            )
            for recorded in log_history(connection)
            if isinstance(recorded.facts, AppKeyRecovered)
        ]
    return []


def add_earlier_logs(
    checkpoints: KeptCheckpoints,
    successions: Sequence[SuccessorBegun],
    view: LogView,
    policy: Policy | None,
    verify: Verify,
) -> KeptCheckpoints:
    """Add the earlier logs' checkpoints, and drop those beyond what this ledger shares.

    Remarks say which events were lost in the restore, and who has seen them.
    """
    if not successions:
        return checkpoints
    all_trees = [*checkpoints.trees]
    findings = [*checkpoints.findings]
    for directory in earlier_logs(view.directory):
        old_log = LogView(directory, verify)
        old_checkpoints = read_earlier_log(old_log, policy, verify)
        all_trees += old_checkpoints.trees
        findings += [*old_checkpoints.findings, *_check_tiles(old_log, old_checkpoints.trees)]
    shared_trees: list[KeptTree] = []
    lost_trees: list[KeptTree] = []
    for tree in all_trees:
        if _ledger_must_have(tree.log, tree.size, successions):
            shared_trees.append(tree)
        else:
            lost_trees.append(tree)
    for event in successions:  # each records the tree of the events that both logs share
        with suppress(MerkleError):
            root = parse_base64(event.root, SUCCESSOR_HOLDER, HASH_BYTES)
            shared_trees.append(KeptTree(SUCCESSOR_HOLDER, event.position, root))
    # `accepted` are the trees with enough trusted signatures; `trusted` is the largest of them.
    accepted_trees = [tree for tree in checkpoints.accepted if tree in shared_trees]
    return replace(
        checkpoints,
        trees=shared_trees,
        accepted=accepted_trees,
        trusted=max(accepted_trees, key=lambda tree: tree.size, default=None),
        bounds=[
            bound
            for bound in checkpoints.bounds
            if _ledger_must_have(checkpoints.log_by_bound[bound], bound.size, successions)
        ],
        findings=findings,
        remarks=[
            *checkpoints.remarks,
            *(_successor_remark(event, lost_trees) for event in successions),
        ],
    )


def _ledger_must_have(log: str, size: int, successions: Sequence[SuccessorBegun]) -> bool:
    """Return whether the first `size` events of a log all belong to this ledger's history."""
    last_shared = last_shared_position(log, successions)  # None for the current log
    return last_shared is None or size <= last_shared


def _successor_remark(event: SuccessorBegun, lost_trees: Sequence[KeptTree]) -> str:
    """Say which log succeeded which (`origin` and `before`), and what was lost.

    Add a warning if the old log is now larger than was `seen` when the event was recorded: another
    copy of the ledger recorded more, or is still writing to it.
    """
    says = phrase(
        "nhật ký {origin} nối tiếp nhật ký {before} từ sau sự kiện số {position}: {lacks}",
        origin=event.origin,
        before=event.before,
        position=event.position,
        lacks=event.loss_description,
    )
    known_size = max((tree.size for tree in event.seen), default=event.position)
    larger = [tree for tree in lost_trees if tree.log == event.before and tree.size > known_size]
    if larger:
        largest = max(larger, key=lambda tree: tree.size)
        addition = phrase(
            "; nay {who} có {size} sự kiện: một bản khác của sổ đã ghi nhiều hơn, hoặc vẫn đang "
            "ghi tiếp nhật ký cũ",
            who=largest.holder,
            size=largest.size,
        )
        says = join_messages("", [says, addition])
    return says


def _check_tiles(old: LogView, trees: Sequence[KeptTree]) -> Iterator[Discrepancy]:
    """Find published tiles of an earlier log that differ from the trees that it signed."""
    # Only published checkpoints ("điểm kiểm"), not the states of the signer or of witnesses.
    checkpoints = {tree.size: tree for tree in trees if tree.holder.startswith(phrase("điểm kiểm"))}
    for tree in checkpoints.values():
        with suppress(MerkleError):  # missing tiles prove nothing
            if root_from_tiles(tree.size, old.tile) != tree.root:
                says = phrase(
                    "mảnh đã công bố không còn là của cây {size} sự kiện đã ký", size=tree.size
                )
                yield Discrepancy("tiles", phrase("nhật ký {log}", log=tree.log), says)
                return


def check_earlier_promises(
    marks: Marks, view: LogView, successions: Sequence[SuccessorBegun]
) -> Iterator[Discrepancy]:
    """Find broken promises of earlier logs, each up to the lowest position of a later restore."""
    if not successions:
        return
    lowest_restore = min(event.position for event in successions)
    for directory in earlier_logs(view.directory):
        file = promise_file_of(directory)
        origin = log_name_of(directory)  # None for the first log, which every restore follows
        last_shared = (origin and last_shared_position(origin, successions)) or lowest_restore
        with suppress(FileNotFoundError):
            try:
                for position, leaf in every_promise(file, file.stat().st_size):
                    if marks.after < position <= last_shared and marks.leaf(position) != leaf:
                        says = phrase("không phải mục đã hứa")
                        yield Discrepancy(FORK, at_event(position), says)
            except MalformedText as malformed:
                yield Discrepancy("promises", phrase("sổ hứa"), str(malformed))
