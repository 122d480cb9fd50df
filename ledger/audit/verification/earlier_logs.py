"""Earlier logs of a ledger that was restored from a backup older than its log.

Such a ledger recorded that a successor log began (`SuccessorBegun`). It must still match the
earlier log up to the last event that both have. The later events are lost, and every verification
mentions them.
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
from ledger.log.succession import common_part, earlier, promise_file_of
from ledger.log.view import LogView
from ledger.proofs.merkle.note import Verify
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proofs import root_from_tiles
from ledger.proofs.merkle.reading import HASH_BYTES, MalformedText, MerkleError, bytes_of
from ledger.proofs.signing.promises import every_promise

BEGAN = "việc mở nhật ký mới"


def successor_logs(connection: Connection[TupleRow]) -> tuple[SuccessorBegun, ...]:
    """Return the events that began successor logs; empty if one cannot be read.

    An event that cannot be read is reported where all events are read.
    """
    with suppress(ValueError, LookupError, RecursionError):
        return successors(connection)
    return ()


def recovered_keys(connection: Connection[TupleRow]) -> list[str]:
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
    everything = [*checkpoints.kept]
    findings = [*checkpoints.findings]
    missing: list[KeptTree] = []
    for directory in earlier(view.directory):
        old = LogView(directory, verify)
        old_checkpoints = read_earlier_log(old, policy, verify)
        everything += old_checkpoints.kept
        findings += [*old_checkpoints.findings, *_check_tiles(old, old_checkpoints.kept)]
    shared_trees: list[KeptTree] = []
    for tree in everything:
        counts = tree.size <= _shared_size(tree.log, successions, tree.size)
        (shared_trees if counts else missing).append(tree)
    for event in successions:
        with suppress(MerkleError):
            shared_trees.append(
                KeptTree(BEGAN, event.position, bytes_of(event.root, BEGAN, HASH_BYTES))
            )
    accepted_trees = [tree for tree in checkpoints.accepted if tree in shared_trees]
    return replace(
        checkpoints,
        kept=shared_trees,
        accepted=accepted_trees,
        trusted=max(accepted_trees, key=lambda tree: tree.size, default=None),
        bounds=[
            bound
            for bound in checkpoints.bounds
            if bound.size <= _shared_size(checkpoints.bound_by[bound], successions, bound.size)
        ],
        findings=findings,
        remarks=[
            *checkpoints.remarks,
            *(_successor_remark(event, missing) for event in successions),
        ],
    )


def _shared_size(log: str, successions: Sequence[SuccessorBegun], size: int) -> int:
    """Return how many events of a log of this size the ledger must have."""
    part = common_part(log, successions)
    return size if part is None else min(part, size)


def _successor_remark(event: SuccessorBegun, missing: Sequence[KeptTree]) -> str:
    """Return a remark on a successor log, the lost events, and newly discovered ones."""
    says = phrase(
        "nhật ký {origin} nối tiếp nhật ký {before} từ sau sự kiện số {position}: {lacks}",
        origin=event.origin,
        before=event.before,
        position=event.position,
        lacks=event.lacks,
    )
    known_size = max((tree.size for tree in event.seen), default=event.position)
    later = [tree for tree in missing if tree.log == event.before and tree.size > known_size]
    if later:
        largest = max(later, key=lambda tree: tree.size)
        addition = phrase(
            "; nay {who} có {size} sự kiện: một bản khác của sổ đã ghi nhiều hơn, hoặc vẫn đang "
            "ghi tiếp nhật ký cũ",
            who=largest.who,
            size=largest.size,
        )
        says = join_messages("", [says, addition])
    return says


def _check_tiles(old: LogView, trees: Sequence[KeptTree]) -> Iterator[Discrepancy]:
    """Find published tiles of an earlier log that differ from the trees that it signed."""
    for tree in {
        tree.size: tree for tree in trees if tree.who.startswith(phrase("điểm kiểm"))
    }.values():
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
    """Find broken promises of an earlier log, for the events that both logs have."""
    for directory in earlier(view.directory) if successions else ():
        file = promise_file_of(directory)
        with suppress(FileNotFoundError):
            part = min(event.position for event in successions)
            try:
                for position, leaf in every_promise(file, file.stat().st_size):
                    if marks.after < position <= part and marks.leaf(position) != leaf:
                        says = phrase("không phải mục đã hứa")
                        yield Discrepancy(FORK, at_event(position), says)
            except MalformedText as malformed:
                yield Discrepancy("promises", phrase("sổ hứa"), str(malformed))
