"""Check the bundle's checkpoints against the policy of the person who verifies it.

The policy comes from outside the bundle. It names the trusted logs, the witnesses and the quorum
(C2SP tlog-policy) and, on comment lines, the application keys that sign entries:

    # thidua-app thidua.example.vn/ha-dong/app+0f1e2d3c+Aa…


A checkpoint is the transparency log's signed size and Merkle root, and witnesses are servers
that cosign it. A pin is a checkpoint that the reader saved earlier. `parts` are the bundle's
files by name.
"""

import re
from dataclasses import dataclass
from itertools import pairwise
from statistics import median_low
from typing import NamedTuple

from ledger.audit.evidence.findings import FORKED, TAMPERED, UNDECIDED, UNTRUSTED, BundleFindings
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import ED25519, VerifierKey
from ledger.proofs.merkle.note import Note, Verify
from ledger.proofs.merkle.policy import AcceptedCheckpoint, Policy, printable
from ledger.proofs.merkle.proofs import verify_consistency
from ledger.proofs.merkle.strict_parsing import (
    MalformedText,
    MerkleError,
    NoteError,
    at_line,
    parse_hashes,
    parse_lines,
)

APP_LINE = "# thidua-app "

CHECKPOINT = "checkpoint"
_PINNED = "điểm kiểm đã ghim"
_HISTORY = re.compile(r"history/([1-9][0-9]{0,18})\.checkpoint")


def history_name(size: int) -> str:
    """Return the name of the part with the checkpoint of an earlier size."""
    return f"history/{size}.checkpoint"


def consistency_proof_name(old: int, new: int) -> str:
    """Return the name of the part with the consistency proof between two sizes."""
    return f"history/{old}-{new}.consistency"


@dataclass(frozen=True)
class VerifierTrust:
    """The trusted logs, witnesses and application keys, and the function that verifies Ed25519."""

    policy: Policy
    apps: tuple[VerifierKey, ...]
    verify: Verify

    def app_key(self, key_id: str, origin: str) -> VerifierKey | None:
        """Return the application key with an id, for the ledger named `origin`; else None."""
        log_keys = (key for key in self.apps if key.name.startswith(f"{origin}/"))
        return next((key for key in log_keys if key.key_id.hex() == key_id), None)


def parse_trust(policy: bytes, verify: Verify) -> VerifierTrust:
    """Parse a policy. Raises MalformedText if it or an application key in it is invalid."""
    parsed_policy = Policy.parse(policy)
    apps = []
    for number, line in parsed_policy.comments:
        if line.startswith(APP_LINE):
            key = VerifierKey.parse(line.removeprefix(APP_LINE).strip(), at_line(number))
            if key.algorithm != ED25519:
                raise MalformedText(at_line(number), "không phải khóa Ed25519 của ứng dụng")
            apps.append(key)
    return VerifierTrust(parsed_policy, tuple(apps), verify)


@dataclass(frozen=True)
class Tree:
    """The tree of the bundle's checkpoint; `opened` is None if the checkpoint is not trusted."""

    note: Note
    checkpoint: Checkpoint
    opened: AcceptedCheckpoint | None

    @property
    def witnessed_at(self) -> int | None:
        """Return when it was witnessed, in POSIX seconds: the median of the witnesses' times.

        None if no trusted witness cosigned it.
        """
        if self.opened is None or not self.opened.cosigning_times:
            return None
        return median_low(self.opened.cosigning_times.values())


class WitnessedSize(NamedTuple):
    """A time at which the log had reached this size, in POSIX seconds."""

    size: int
    witnessed_at: int


def tree_of(data: bytes, name: str, trust: VerifierTrust, findings: BundleFindings) -> Tree | None:
    """Return the tree of a checkpoint file, trusted or not; None if it cannot be parsed."""
    try:
        note = Note.parse(data)
        checkpoint = Checkpoint.parse(note.text)
    except MalformedText as malformed:
        findings.add(TAMPERED, name, malformed)
        return None
    try:
        return Tree(note, checkpoint, trust.policy.open(note, trust.verify))
    except NoteError as untrusted:
        findings.add(UNTRUSTED, name, untrusted)
        return Tree(note, checkpoint, None)


def check_age(tree: Tree, now: int, max_age: int, findings: BundleFindings) -> None:
    """Report a checkpoint that was witnessed longer ago than `max_age` seconds, or never."""
    if tree.witnessed_at is None:
        findings.add(UNTRUSTED, CHECKPOINT, "không có giờ của nhân chứng nên không biết cũ hay mới")
    elif now - tree.witnessed_at > max_age:
        days = (now - tree.witnessed_at) // 86_400
        findings.add(UNTRUSTED, CHECKPOINT, f"cũ quá mức cho phép: được đồng ký {days} ngày trước")


def witnessed_sizes(
    parts: dict[str, bytes], tree: Tree, trust: VerifierTrust, findings: BundleFindings
) -> tuple[WitnessedSize, ...]:
    """Return when the log had reached which sizes, from the bundle's valid checkpoints.

    Each one must be trusted, and the next one must extend it.
    """
    trees = [tree]
    for name in sorted(parts):
        match = _HISTORY.fullmatch(name)
        if match is None:
            continue
        earlier = tree_of(parts[name], name, trust, findings)
        if earlier is None:
            continue
        checkpoint = earlier.checkpoint
        if (checkpoint.size, checkpoint.origin) != (int(match[1]), tree.checkpoint.origin):
            findings.add(TAMPERED, name, "kích thước hoặc nhật ký khác với tên tệp")
        elif checkpoint.size > tree.checkpoint.size:
            findings.add(TAMPERED, name, "mới hơn điểm kiểm của gói")
        else:
            trees.append(earlier)
    trees.sort(key=lambda member: member.checkpoint.size)
    for older, newer in pairwise(trees):
        _check_growth(parts, older, newer, findings)
    return tuple(
        WitnessedSize(member.checkpoint.size, member.witnessed_at)
        for member in trees
        if member.witnessed_at is not None
    )


def _check_growth(
    parts: dict[str, bytes], older: Tree, newer: Tree, findings: BundleFindings
) -> None:
    """Report two checkpoints of one log if the larger does not extend the smaller."""
    old, new = older.checkpoint, newer.checkpoint
    if old.size == new.size:
        if old.root != new.root:
            _report_fork(older, newer, findings)
        return
    name = consistency_proof_name(old.size, new.size)
    if name not in parts:
        findings.add(TAMPERED, name, "thiếu bằng chứng nhất quán giữa hai điểm kiểm của gói")
        return
    _check_consistency(old, new, parts[name], name, findings)


def _check_consistency(
    old: Checkpoint, new: Checkpoint, proof: bytes, name: str, findings: BundleFindings
) -> None:
    try:
        hashes = parse_hashes(parse_lines(proof, name), 1) if proof else ()
        verify_consistency(old.size, new.size, hashes, old.root, new.root)
    except MerkleError as wrong:
        findings.add(TAMPERED, name, wrong)


def _report_fork(tree: Tree, other: Tree, findings: BundleFindings) -> None:
    size = tree.checkpoint.size
    says = "là bằng chứng nhật ký đã rẽ nhánh; giữ nguyên cả hai"
    findings.add(
        FORKED,
        CHECKPOINT,
        f"hai điểm kiểm cùng {size} sự kiện mà khác gốc, {says}",
        tree.note.full_text(),
        other.note.full_text(),
    )


def check_pin(
    pin_file: bytes,
    proof: bytes | None,
    parts: dict[str, bytes],
    tree: Tree,
    trust: VerifierTrust,
    findings: BundleFindings,
) -> None:
    """Compare the bundle's log with a checkpoint that the reader has stored earlier.

    `proof` is a consistency proof between the two that the reader got elsewhere. Without it, the
    bundle's own proof is used. If there is none, the comparison is undecided, unless the bundle
    has a checkpoint of the pin's size.
    """
    pin_findings = BundleFindings()
    pin = tree_of(pin_file, _PINNED, trust, pin_findings)
    if pin is None or pin.opened is None:
        findings.add(UNDECIDED, _PINNED, pin_findings.found[0].says)
    elif pin.checkpoint.origin != tree.checkpoint.origin:
        says = f"là của nhật ký khác: {printable(pin.checkpoint.origin)}"
        findings.add(UNDECIDED, _PINNED, says)
    elif not _report_contradiction(pin, tree, parts, trust, findings):
        _check_pin_grown(pin, tree, proof, parts, findings)


def _report_contradiction(
    pin: Tree, tree: Tree, parts: dict[str, bytes], trust: VerifierTrust, findings: BundleFindings
) -> bool:
    """Report two checkpoints that cannot belong to one growing log; return whether that is so."""
    pinned_head, now = pin.checkpoint, tree.checkpoint
    counterpart = (
        tree
        if pinned_head.size == now.size
        else _trusted_tree_of_size(parts, pinned_head.size, trust)
    )
    if counterpart is not None and counterpart.checkpoint.root != pinned_head.root:
        _report_fork(pin, counterpart, findings)
        return True
    if (
        pinned_head.size > now.size
        and pin.witnessed_at
        and tree.witnessed_at
        and tree.witnessed_at > pin.witnessed_at
    ):
        findings.add(
            FORKED,
            _PINNED,
            f"nhật ký đã lùi lại: có {pinned_head.size} sự kiện trước, sau đó chỉ còn {now.size}",
            pin.note.full_text(),
            tree.note.full_text(),
        )
        return True
    return False


def _check_pin_grown(
    pin: Tree, tree: Tree, proof: bytes | None, parts: dict[str, bytes], findings: BundleFindings
) -> None:
    """Report that the log did not grow from one checkpoint to the other, or lacks a proof."""
    older, newer = sorted((pin.checkpoint, tree.checkpoint), key=lambda checkpoint: checkpoint.size)
    if older.size == newer.size:
        return
    growth_proof = (
        parts.get(consistency_proof_name(older.size, newer.size)) if proof is None else proof
    )
    if proof is not None and not _is_proof(proof):
        findings.add(UNDECIDED, _PINNED, "tệp đưa vào bằng --consistency không phải là bằng chứng")
    elif growth_proof is not None:
        _check_consistency(older, newer, growth_proof, _PINNED, findings)
    elif history_name(pin.checkpoint.size) not in parts:
        # else it is part of the bundle's own chain, which is checked with the others
        findings.add(
            UNDECIDED,
            _PINNED,
            f"chưa có bằng chứng nhất quán từ {older.size} tới {newer.size} sự kiện: lấy ở "
            f"/v1/consistency?old={older.size}&new={newer.size} rồi đưa vào bằng --consistency",
        )


def _is_proof(data: bytes) -> bool:
    """Return whether a reader's file has the form of a consistency proof."""
    try:
        return bool(parse_hashes(parse_lines(data, _PINNED), 1))
    except MerkleError:
        return False


def _trusted_tree_of_size(parts: dict[str, bytes], size: int, trust: VerifierTrust) -> Tree | None:
    """Return the trusted checkpoint of that size in the bundle's history."""
    data = parts.get(history_name(size))
    earlier = None if data is None else tree_of(data, "", trust, BundleFindings())
    if earlier is None or earlier.opened is None or earlier.checkpoint.size != size:
        return None
    return earlier
