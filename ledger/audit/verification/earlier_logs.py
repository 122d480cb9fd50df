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
from ledger.kernel.bilingual import joined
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
    begun: Sequence[SuccessorBegun],
    view: LogView,
    policy: Policy | None,
    verify: Verify,
) -> KeptCheckpoints:
    """Add what is kept of the earlier logs, and remove what this ledger is known to have lost.

    Remarks say what was lost, and who has seen it.
    """
    if not begun:
        return checkpoints
    everything = [*checkpoints.kept]
    findings = [*checkpoints.findings]
    missing: list[KeptTree] = []
    for directory in earlier(view.directory):
        old = LogView(directory, verify)
        found = read_earlier_log(old, policy, verify)
        everything += found.kept
        findings += [*found.findings, *_tiles(old, found.kept)]
    shared: list[KeptTree] = []
    for one in everything:
        counts = one.size <= _shared(one.log, begun, one.size)
        (shared if counts else missing).append(one)
    for event in begun:
        with suppress(MerkleError):
            shared.append(KeptTree(BEGAN, event.position, bytes_of(event.root, BEGAN, HASH_BYTES)))
    accepted = [one for one in checkpoints.accepted if one in shared]
    return replace(
        checkpoints,
        kept=shared,
        accepted=accepted,
        trusted=max(accepted, key=lambda one: one.size, default=None),
        bounds=[
            b
            for b in checkpoints.bounds
            if b.size <= _shared(checkpoints.bound_by[b], begun, b.size)
        ],
        findings=findings,
        remarks=[*checkpoints.remarks, *(_said(event, missing) for event in begun)],
    )


def _shared(log: str, begun: Sequence[SuccessorBegun], size: int) -> int:
    """Return how many events of a log of this size the ledger must have."""
    part = common_part(log, begun)
    return size if part is None else min(part, size)


def _said(event: SuccessorBegun, missing: Sequence[KeptTree]) -> str:
    """Return a remark on a successor log, the lost events, and newly discovered ones."""
    says = phrase(
        "nhật ký {origin} nối tiếp nhật ký {before} từ sau sự kiện số {position}: {lacks}",
        origin=event.origin,
        before=event.before,
        position=event.position,
        lacks=event.lacks,
    )
    known = max((one.size for one in event.seen), default=event.position)
    later = [one for one in missing if one.log == event.before and one.size > known]
    if later:
        most = max(later, key=lambda one: one.size)
        more = phrase(
            "; nay {who} có {size} sự kiện: một bản khác của sổ đã ghi nhiều hơn, hoặc vẫn đang "
            "ghi tiếp nhật ký cũ",
            who=most.who,
            size=most.size,
        )
        says = joined("", [says, more])
    return says


def _tiles(old: LogView, kept: Sequence[KeptTree]) -> Iterator[Discrepancy]:
    """Find published tiles of an earlier log that differ from the trees that it signed."""
    for one in {one.size: one for one in kept if one.who.startswith(phrase("điểm kiểm"))}.values():
        with suppress(MerkleError):  # missing tiles prove nothing
            if root_from_tiles(one.size, old.tile) != one.root:
                says = phrase(
                    "mảnh đã công bố không còn là của cây {size} sự kiện đã ký", size=one.size
                )
                yield Discrepancy("tiles", phrase("nhật ký {log}", log=one.log), says)
                return


def check_earlier_promises(
    marks: Marks, view: LogView, begun: Sequence[SuccessorBegun]
) -> Iterator[Discrepancy]:
    """Find broken promises of an earlier log, for the events that both logs have."""
    for directory in earlier(view.directory) if begun else ():
        file = promise_file_of(directory)
        with suppress(FileNotFoundError):
            part = min(event.position for event in begun)
            try:
                for position, leaf in every_promise(file, file.stat().st_size):
                    if marks.after < position <= part and marks.leaf(position) != leaf:
                        says = phrase("không phải mục đã hứa")
                        yield Discrepancy(FORK, at_event(position), says)
            except MalformedText as malformed:
                yield Discrepancy("promises", phrase("sổ hứa"), str(malformed))
