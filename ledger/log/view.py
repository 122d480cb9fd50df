"""Read what the log has published, for pages, API routes and evidence bundles.

This reads only files that are written once or replaced atomically, so readers need no lock:

    <log>/policy                       whom the log asks to witness it (C2SP tlog-policy)
    <log>/public/checkpoint            the newest checkpoint that the policy accepts
    <log>/public/checkpoints/<size>    each one published so far, never changed
    <log>/public/tile/…                tiles and bundles of entries
    <log>/integrator/integrated        how many entries are in the tiles
    <log>/alarm.json                   why the log has stopped, while it has
"""

import errno
import json
import os
from bisect import bisect_left
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum
from functools import lru_cache, partial
from pathlib import Path
from typing import NamedTuple

from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note, Verify
from ledger.proofs.merkle.policy import AcceptedCheckpoint, Policy, printable
from ledger.proofs.merkle.proof_text import TlogProof
from ledger.proofs.merkle.proofs import consistency_proof, inclusion_proof
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MerkleError, NoteError, ProofError
from ledger.proofs.merkle.tiles import WIDTH, Bundle, Tile, entries_path, tile_path

_READ_BYTES = 65_536
_CACHED_CHECKPOINTS = 64
"""How many verified checkpoints are cached."""

WITNESS_COMMENT = "# thidua-witness "
"""Starts a policy comment: a witness's name, INDEPENDENT or SAME_OPERATOR, and its office."""
INDEPENDENT, SAME_OPERATOR = "doc-lap", "cung-noi-van-hanh"


class Proven(StrEnum):
    """How far the proof of an event has progressed."""

    RECORDED = "RECORDED"
    """In the journal, with the application's signature."""
    INTEGRATED = "INTEGRATED"
    """In the log's tree, but not yet in a published checkpoint."""
    WITNESSED = "WITNESSED"
    """In a published checkpoint that the policy's witnesses have cosigned."""


class Cosigner(NamedTuple):
    """A witness that cosigned a checkpoint, and the time by its own clock."""

    name: str
    at: datetime
    here: bool
    """True if the policy has no address for it: it runs on the ledger's own machine."""
    called: str | None = None
    """The office that runs it, if the policy says."""
    same_operator: bool | None = None
    """Whether that office runs the ledger too; None if the policy does not say."""


@dataclass(frozen=True, slots=True)
class ProofState:
    """How far the proof of all events up to a position has progressed."""

    position: int
    state: Proven
    size: int = 0
    """The size of the first published checkpoint that includes them; 0 if there is none.

    If the policy no longer accepts that checkpoint, it is the size of the newest.
    """
    witnesses: tuple[Cosigner, ...] = ()
    alarm: str | None = None
    """Why the log has stopped; None while it runs."""

    @property
    def has_only_local_witnesses(self) -> bool:
        """Say whether all witnesses run on the ledger's machine; its owner could forge proofs."""
        return all(witness.here for witness in self.witnesses)


class TrustedCheckpoint(NamedTuple):
    """A checkpoint that the policy accepts, its note, and its cosigners."""

    note: Note
    opened: AcceptedCheckpoint

    @property
    def checkpoint(self) -> Checkpoint:
        """Return the checkpoint in the note."""
        return self.opened.checkpoint


class LogView:
    """A reader of the log's directory; a missing directory is an empty log."""

    def __init__(self, directory: Path, verify: Verify) -> None:
        """Take the log's directory and the function that verifies an Ed25519 signature."""
        self.directory = directory
        self.public = directory / "public"
        self._policy_file, self._alarm_file = directory / "policy", directory / "alarm.json"
        self._checkpoints = self.public / "checkpoints"
        self._verify = verify
        self._opened: dict[tuple[bytes, bytes], TrustedCheckpoint] = {}
        self._sizes: tuple[int, list[int]] = 0, []

    def policy(self) -> Policy | None:
        """Return the log's policy; None before its first start."""
        content = self.policy_text()
        return None if content is None else _policy(content)

    def policy_text(self) -> bytes | None:
        """Return the text of the policy; None before the log's first start."""
        return _content(self._policy_file)

    def size(self) -> int:
        """Return the size of the newest published checkpoint, 0 while there is none."""
        latest = self.published()
        return 0 if latest is None else latest.checkpoint.size

    def integrated_size(self) -> int:
        """Return how many entries are in the tiles."""
        content = _content(self.directory / "integrator" / "integrated")
        return int(content) if content else 0

    def alarm(self) -> str | None:
        """Return why the log has stopped, in Vietnamese; None while it runs."""
        content = _content(self._alarm_file)
        if content is None:
            return None
        with suppress(ValueError, KeyError, TypeError):
            return str(json.loads(content)["words"])
        return "nhật ký minh bạch đã dừng; không đọc được lý do"

    def published(self) -> TrustedCheckpoint | None:
        """Return the newest published checkpoint, or None if there is none.

        Raises MerkleError if the policy does not accept it.
        """
        return self._open(self.public / "checkpoint")

    def checkpoint(self, size: int) -> TrustedCheckpoint | None:
        """Return the checkpoint published at a size; None if there is none."""
        return self._open(self._checkpoints / str(size))

    def checkpoint_text(self, size: int) -> bytes | None:
        """Return the text of the checkpoint published at a size."""
        return _content(self._checkpoints / str(size))

    def file(self, address: Tile | Bundle) -> bytes | None:
        """Return a published tile or bundle of entries; None if it does not exist."""
        path = entries_path(*address) if isinstance(address, Bundle) else tile_path(*address)
        return _content(self.public / path)

    def sizes(self) -> list[int]:
        """Return the sizes at which a checkpoint was published, ascending."""
        folder = self._checkpoints
        try:
            mtime = folder.stat().st_mtime_ns
            if mtime != self._sizes[0]:
                self._sizes = mtime, sorted(filter(None, map(_number, folder.iterdir())))
        except FileNotFoundError:
            return []
        return self._sizes[1]

    def timestamp(self, size: int) -> bytes | None:
        """Return the RFC 3161 answer for the checkpoint of a size, in DER; None without one."""
        return _content(self._checkpoints / f"{size}.tsr")

    def tile(self, level: int, index: int, width: int) -> bytes:
        """Return a tile, cut from a wider one if only that is stored: a `TileReader`."""
        for wider in _widths(width):
            hashes = _content(self.public / tile_path(level, index, wider))
            if hashes is not None:
                return hashes[: width * HASH_BYTES]
        partial_path = self.public / tile_path(level, index, 1)
        for path in sorted(partial_path.parent.glob("*"), key=_number):
            if _number(path) >= width:
                return path.read_bytes()[: width * HASH_BYTES]
        raise ProofError(f"nhật ký không còn mảnh {tile_path(level, index, width)}")

    def bundle(self, index: int, width: int) -> bytes | None:
        """Return a bundle of at least so many entries; None if none is stored."""
        for wider in _widths(width):
            if (entries := self.file(Bundle(index, wider))) is not None:
                return entries
        partial_path = self.public / entries_path(index, 1)
        wide = [path for path in partial_path.parent.glob("*") if _number(path) >= width]
        return _content(min(wide, key=_number)) if wide else None

    def proof(self, position: int) -> TlogProof | None:
        """Return the proof that the newest checkpoint includes the event at a position.

        None if no published checkpoint includes it.
        """
        latest = self.published()
        if latest is None or not 1 <= position <= latest.checkpoint.size:
            return None
        index = position - 1
        hashes = inclusion_proof(index, latest.checkpoint.size, self.tile)
        return TlogProof(index, tuple(hashes), latest.note)

    def consistency(self, old: int, new: int) -> list[bytes]:
        """Return the proof that the tree of `new` entries extends the tree of `old` entries.

        Raises ProofError if the sizes are not in order, or larger than what is published.
        """
        size = self.size()
        if not 0 <= old <= new <= size:
            raise ProofError(f"phải có 0 ≤ old ≤ new ≤ {size}, cỡ cây đã công bố")
        return consistency_proof(old, new, self.tile)

    def state(self, position: int) -> ProofState:
        """Return how far the proof of all events up to a position has progressed."""
        alarm = self.alarm()
        sizes = self.sizes()
        index = bisect_left(sizes, position)
        if position and index < len(sizes):
            first = self._still_accepted(sizes[index])
            return ProofState(
                position, Proven.WITNESSED, first.checkpoint.size, self.witnesses(first), alarm
            )
        is_integrated = 0 < position <= self.integrated_size()
        return ProofState(
            position, Proven.INTEGRATED if is_integrated else Proven.RECORDED, alarm=alarm
        )

    def witnesses(self, checkpoint: TrustedCheckpoint) -> tuple[Cosigner, ...]:
        """Return who cosigned a checkpoint, in the policy's order."""
        policy = self.policy()
        urls: Mapping[str, str] = {} if policy is None else policy.urls
        offices = {} if policy is None else _witness_offices(policy)
        return tuple(
            Cosigner(
                printable(name),
                datetime.fromtimestamp(seconds, UTC),
                name not in urls,
                *offices.get(name, ()),
            )
            for name, seconds in checkpoint.opened.cosigning_times.items()
        )

    def _still_accepted(self, size: int) -> TrustedCheckpoint:
        """Return the checkpoint of a size, or the newest if the policy no longer accepts that one.

        After witnesses were replaced, an old checkpoint has too few cosignatures of the current
        ones.
        """
        with suppress(NoteError):
            if checkpoint := self.checkpoint(size):
                return checkpoint
        if newest := self.published():
            return newest
        raise MerkleError("nhật ký không còn điểm kiểm đã công bố")

    def _open(self, path: Path) -> TrustedCheckpoint | None:
        note = _content(path)
        policy = self.policy_text()
        if note is None:
            return None
        if policy is None:
            raise MerkleError("không còn chính sách nhân chứng của nhật ký")
        if (note, policy) not in self._opened:
            parsed_note = Note.parse(note)
            checkpoint = TrustedCheckpoint(
                parsed_note, _policy(policy).open(parsed_note, self._verify)
            )
            if len(self._opened) >= _CACHED_CHECKPOINTS:
                self._opened.clear()
            self._opened[note, policy] = checkpoint
        return self._opened[note, policy]


_policy = lru_cache(maxsize=8)(Policy.parse)


def _witness_offices(policy: Policy) -> dict[str, tuple[str, bool]]:
    """Return the office of each witness that has a comment, and whether it runs the ledger too."""
    offices = {}
    for _, line in policy.comments:
        match line.removeprefix(WITNESS_COMMENT).split(" ", 2):
            case [name, kind, called] if line.startswith(WITNESS_COMMENT):
                offices[name] = printable(called), kind != INDEPENDENT
    return offices


def _widths(width: int) -> tuple[int, ...]:
    """Return the widths at which a tile is looked for: its own first, then the full one."""
    return (width,) if width == WIDTH else (width, WIDTH)


def _number(path: Path) -> int:
    return int(path.name) if path.name.isascii() and path.name.isdigit() else 0


def _content(path: Path, *, may_retry: bool = True) -> bytes | None:
    """Return a file's bytes in few system calls: each one lets another thread take over."""
    try:
        file = os.open(path, os.O_RDONLY)
        try:
            return b"".join(iter(partial(os.read, file, _READ_BYTES), b""))
        finally:
            os.close(file)
    except FileNotFoundError, NotADirectoryError, IsADirectoryError:
        return None
    except OSError as error:
        if may_retry and error.errno == errno.ESTALE:  # on NFS: another host has just replaced it
            return _content(path, may_retry=False)
        raise
