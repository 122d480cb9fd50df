"""Check the events of an exported evidence bundle: each by itself, and each stream's chain.

A bundle's files are its "parts". An event's "envelope" is its stored JSON, and its "entry" is the
signed leaf that stands for it in the log's Merkle tree. The entry holds a salted hash of the
envelope (`c`), the signing key's id (`k`), a keyed hash of the stream id (`oid`), the version in
the stream (`ov`) and the leaf of the stream's previous entry (`p`).

Checked for each event: the canonical form of its entry, the application's signature, the commitment
to the stored bytes, the envelope in them, the stream's key, the erasable part, and the inclusion
proof. In a stream the versions must be consecutive, and each entry must name the leaf of the
previous one.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, NamedTuple

from ledger.audit.evidence.checkpoint_checks import Tree, VerifierTrust
from ledger.audit.evidence.findings import FORKED, TAMPERED, UNTRUSTED, BundleFindings
from ledger.audit.evidence.json_text import json_object
from ledger.audit.evidence.manifest import WHOLE, Manifest
from ledger.proofs.merkle.proof_text import TlogProof
from ledger.proofs.merkle.proofs import verify_inclusion
from ledger.proofs.merkle.strict_parsing import MAX_NUMBER, MalformedText, MerkleError, base64_of
from ledger.proofs.signing.entry import Entry, commitment_to, instant, ledger_name_of, oid_of

_ENTRY = re.compile(r"events/([0-9]{6,19})\.entry")
_HEX_LINE = re.compile(rb"[0-9a-f]{64}\n")


def event_part_stem(position: int) -> str:
    """Return the common name of an event's parts: its position in six digits, or more if needed."""
    return f"events/{position:06d}"


class BundleEvent(NamedTuple):
    """A parsed event of a bundle; `private` is its erasable text, None if that is absent."""

    position: int
    entry: Entry
    envelope: dict[str, Any]
    private: dict[str, Any] | None

    @property
    def stream(self) -> str:
        """Return the id of its stream."""
        return str(self.envelope["stream"])

    @property
    def topic(self) -> str:
        """Return the event's topic."""
        return str(self.envelope["topic"])

    @property
    def facts(self) -> dict[str, Any]:
        """Return the event's facts."""
        facts: dict[str, Any] = self.envelope["facts"]
        return facts

    @property
    def order(self) -> tuple[int, int]:
        """Return the key by which events are sorted as they happened; no correction moves it."""
        place = self.envelope.get("inserted_at", self.position)
        return self.envelope.get("corrects", {}).get("stands_at", place), self.position


def hex_line(data: bytes, place: str) -> bytes:
    """Return the 32 bytes that a part contains as one line of hex digits."""
    if not _HEX_LINE.fullmatch(data):
        raise MalformedText(place, "phải là một dòng 64 chữ số hex thường")
    return bytes.fromhex(data[:-1].decode("ascii"))


@dataclass(frozen=True)
class EventChecks:
    """Checks a bundle's events against one tree and the trusted keys."""

    parts: dict[str, bytes]
    manifest: Manifest
    trust: VerifierTrust
    tree: Tree | None
    findings: BundleFindings

    def check_all(self) -> list[BundleEvent]:
        """Check every event by itself; return the readable ones in order."""
        events = []
        for name in sorted(self.parts):
            match = _ENTRY.fullmatch(name)
            if match is None:
                continue
            position = int(match[1])
            if not 1 <= position <= MAX_NUMBER or f"{event_part_stem(position)}.entry" != name:
                self.findings.add(TAMPERED, name, "tên tệp không chuẩn")
            elif (event := self._event(position)) is not None:
                events.append(event)
        return sorted(events)

    def _event(self, position: int) -> BundleEvent | None:
        location = f"sự kiện {position}"
        try:
            entry = Entry.parse(
                self.parts[f"{event_part_stem(position)}.entry"],
                f"{event_part_stem(position)}.entry",
            )
        except MalformedText as malformed:
            self.findings.add(TAMPERED, location, malformed)
            return None
        self._check_signature(entry, location)
        self._check_inclusion(entry, position, location)
        try:
            envelope = self._envelope(entry, position, location)
            private = self._erasable(envelope, position, location)
        except MalformedText as malformed:
            self.findings.add(TAMPERED, location, malformed)
            return None
        return BundleEvent(position, entry, envelope, private)

    def _check_signature(self, entry: Entry, location: str) -> None:
        ledger = ledger_name_of(self.manifest.origin)
        key = self.trust.app_key(entry.k, ledger)
        if key is None:
            self.findings.add(UNTRUSTED, location, f"chính sách không có khóa ứng dụng {entry.k}")
        elif not self.trust.verify(key.public, entry.message(ledger), entry.sig):
            self.findings.add(TAMPERED, location, "chữ ký của ứng dụng sai")

    def _part(self, position: int, kind: str) -> bytes:
        name = f"{event_part_stem(position)}.{kind}"
        if name not in self.parts:
            raise MalformedText(name, "không có trong gói")
        return self.parts[name]

    def _envelope(self, entry: Entry, position: int, location: str) -> dict[str, Any]:
        """Return an event's envelope. Raises MalformedText if the entry does not commit to it."""
        state = self._part(position, "state")
        salt = hex_line(self._part(position, "salt"), f"{event_part_stem(position)}.salt")
        if commitment_to(salt, state) != entry.c:
            raise MalformedText(
                f"{event_part_stem(position)}.state", "nội dung không khớp cam kết đã ký"
            )
        envelope = json_object(state, f"{event_part_stem(position)}.state")
        for name, kind in (("stream", str), ("topic", str), ("facts", dict), ("by", dict)):
            if not isinstance(envelope.get(name), kind):
                raise MalformedText(f"{event_part_stem(position)}.state", f"thiếu {name}")
        copies = {"position": position, "version": entry.ov, "recorded_at": instant(entry.at)}
        for name, value in copies.items():
            if envelope.get(name) != value or isinstance(envelope[name], bool):
                says = f"{name} trong nội dung khác với mục đã ký ({value})"
                self.findings.add(TAMPERED, location, says)
        self._check_stream_key(entry, envelope["stream"], location)
        return envelope

    def _check_stream_key(self, entry: Entry, stream: str, location: str) -> None:
        name = f"streams/{entry.oid.hex()}.key"
        if name not in self.parts:
            self.findings.add(TAMPERED, location, f"thiếu khóa của chuỗi: {name}")
            return
        try:
            key = hex_line(self.parts[name], name)
        except MalformedText as malformed:
            self.findings.add(TAMPERED, location, malformed)
            return
        if oid_of(key, stream) != entry.oid:
            self.findings.add(TAMPERED, location, "mục đã ký là của một chuỗi khác")

    def _erasable(
        self, envelope: dict[str, Any], position: int, location: str
    ) -> dict[str, Any] | None:
        """Return the erasable part; None if the event has none or it is missing."""
        bound, name = envelope.get("commitment"), f"{event_part_stem(position)}.erasable"
        if bound is None:
            if name in self.parts:
                raise MalformedText(name, "sự kiện không có phần này")
            return None
        if name in self.parts:
            body = self.parts[name]
            salt = hex_line(self._part(position, "erasable.salt"), f"{name}.salt")
            if base64_of(commitment_to(salt, body)) != bound:
                raise MalformedText(name, "không khớp cam kết trong nội dung đã ký")
            return json_object(body, name)
        if position not in self.manifest.withheld and position not in (self.manifest.erased or {}):
            says = "thiếu phần ghi lý do mà không có quyết định xóa"
            self.findings.add(TAMPERED, location, says)
        return None

    def _check_inclusion(self, entry: Entry, position: int, location: str) -> None:
        """Report an entry that is not at its position in the checkpoint's tree."""
        if self.tree is None:
            return
        try:
            name = f"{event_part_stem(position)}.tlog-proof"
            proof = TlogProof.parse(self._part(position, "tlog-proof"))
            if proof.note.bytes() != self.tree.note.bytes():
                self._refuse_other_checkpoint(proof, name)
            if proof.index != position - 1:
                raise MalformedText(name, f"là bằng chứng của lá {proof.index}")
            checkpoint = self.tree.checkpoint
            verify_inclusion(
                entry.leaf, position - 1, checkpoint.size, proof.hashes, checkpoint.root
            )
        except MerkleError as wrong:
            self.findings.add(TAMPERED, location, wrong)

    def _refuse_other_checkpoint(self, proof: TlogProof, name: str) -> None:
        """Refuse a proof under a checkpoint other than the bundle's; report a fork in it."""
        tree, other = self.tree, proof.checkpoint()
        if tree is None:
            return
        if (other.origin, other.size) == (tree.checkpoint.origin, tree.checkpoint.size):
            try:
                self.trust.policy.open(proof.note, self.trust.verify)
                is_fork = other.root != tree.checkpoint.root and tree.opened is not None
            except MerkleError:
                is_fork = False
            if is_fork:
                both = proof.note.full_text(), tree.note.full_text()
                self.findings.add(FORKED, name, "dẫn tới một nhánh khác của nhật ký", *both)
        raise MalformedText(name, "dẫn tới điểm kiểm khác với điểm kiểm của gói")


def check_streams(events: list[BundleEvent], manifest: Manifest, findings: BundleFindings) -> None:
    """Report missing and duplicate events in each stream, and wrong links between them."""
    streams: dict[str, list[BundleEvent]] = {}
    for event in events:
        streams.setdefault(event.stream, []).append(event)
    for stream in sorted(streams.keys() | manifest.streams.keys()):
        history = streams.get(stream, [])
        if stream not in manifest.streams:
            findings.add(TAMPERED, f"chuỗi {stream}", "không có trong danh mục của gói")
        elif not history:
            findings.add(TAMPERED, f"chuỗi {stream}", "danh mục nêu mà gói không có sự kiện nào")
        is_complete = manifest.streams.get(stream) == WHOLE
        for says in _chain_faults(history, is_complete=is_complete):
            findings.add(TAMPERED, f"chuỗi {stream}", says)


def _chain_faults(history: list[BundleEvent], *, is_complete: bool) -> Iterator[str]:
    if is_complete and history and history[0].entry.ov != 1:
        yield f"bắt đầu từ phiên bản {history[0].entry.ov}, thiếu các phiên bản trước"
    for before, event in pairwise(history):
        if event.entry.oid != before.entry.oid:
            yield f"sự kiện {event.position} mang mã chuỗi khác"
        elif event.entry.ov == before.entry.ov + 1:
            if event.entry.p != before.entry.leaf:
                yield f"sự kiện {event.position} không nối vào sự kiện {before.position}"
        elif event.entry.ov <= before.entry.ov:
            yield f"phiên bản {event.entry.ov} đứng sau phiên bản {before.entry.ov}"
        elif is_complete:
            yield f"thiếu phiên bản {before.entry.ov + 1} tới {event.entry.ov - 1}"
