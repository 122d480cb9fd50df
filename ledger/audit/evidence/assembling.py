"""Assemble a bundle from data of the journal and the log, without side effects.

The same events and the same checkpoint give the same bytes: parts are ordered by name, and neither
the time nor random values are used.

A bundle is a zip with which an outsider can verify events offline; its files are called parts.
An entry is an event's signed record in the transparency log (a Merkle tree), and a checkpoint
is the log's signed size and root.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from itertools import pairwise
from typing import NamedTuple

from ledger.audit.evidence.checkpoint_checks import CHECKPOINT, consistency_proof_name, history_name
from ledger.audit.evidence.events import event_part_stem
from ledger.audit.evidence.json_text import canonical_json
from ledger.audit.evidence.last_entries import last_entry_names
from ledger.audit.evidence.manifest import MANIFEST, PART, WHOLE, Manifest, part_digests
from ledger.audit.evidence.readme import interop, readme
from ledger.audit.evidence.result import RESULT
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.audit.evidence.zip import pack_zip
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proof_text import TlogProof
from ledger.proofs.merkle.proofs import consistency_proof, inclusion_proof
from ledger.proofs.merkle.strict_parsing import base64_of
from ledger.proofs.merkle.tiles import TileReader
from ledger.proofs.signing.entry import ledger_name_of, oid_of


class StoredRow(NamedTuple):
    """An event as the journal stores it, with its entry; erased parts are None."""

    position: int
    stream: str
    entry: bytes
    state: bytes
    salt: bytes
    erasable: bytes | None = None
    erasable_salt: bytes | None = None


@dataclass(frozen=True, kw_only=True)
class BundleMaterials:
    """The data for a bundle.

    `rows` are in order of position, `keys` by stream. Of the streams in `whole_streams`, all events
    up to `made_position` are included. All proofs lead to the checkpoint of `size`. `sizes` are
    those of all published checkpoints, ascending, and `note_at` returns a published checkpoint,
    None if it is not stored any more. `withheld` are the positions whose erasable part is left out;
    `erased` maps those where it was erased to the erasure order. `extra` are further parts by name.
    """

    subject: Mapping[str, str]
    made_position: int
    rows: Sequence[StoredRow]
    keys: Mapping[str, bytes]
    whole_streams: frozenset[str]
    size: int
    sizes: Sequence[int]
    note_at: Callable[[int], Note | None]
    read_tile: TileReader
    entry_at: Callable[[int], bytes | None] = lambda _: None
    """Returns the published entry at a position."""
    policy: bytes
    result: Mapping[str, object]
    withheld: tuple[int, ...] = ()
    erased: Mapping[int, int] = field(default_factory=dict)
    extra: Mapping[str, bytes] = field(default_factory=dict)


def assemble_bundle(materials: BundleMaterials) -> bytes:
    """Return the bundle as a zip. Raises LookupError if its checkpoint is not stored."""
    if (note := materials.note_at(materials.size)) is None:
        raise LookupError(materials.size)
    checkpoint = Checkpoint.parse(note.text)
    parts: dict[str, bytes] = {
        **materials.extra,
        CHECKPOINT: note.bytes(),
        "INTEROP.md": interop(ledger_name_of(checkpoint.origin)),
        "README.vi.md": readme(
            materials.subject,
            materials.made_position,
            checkpoint,
            len(materials.rows),
            materials.withheld,
            materials.erased,
        ),
        RESULT: canonical_json(materials.result),
        "policy.txt": materials.policy,
        "verify.py": standalone_verifier_source().encode(),
        **_key_parts(materials),
        **_checkpoint_history_parts(materials, note),
    }
    for row in materials.rows:
        parts |= _event_parts(row, materials, note)
    manifest = Manifest(
        dict(materials.subject),
        checkpoint.origin,
        checkpoint.size,
        materials.made_position,
        {
            row.stream: WHOLE if row.stream in materials.whole_streams else PART
            for row in materials.rows
        },
        part_digests(parts),
        materials.withheld,
        dict(materials.erased),
    )
    return pack_zip({**parts, MANIFEST: manifest.to_bytes()})


def _event_parts(row: StoredRow, materials: BundleMaterials, note: Note) -> dict[str, bytes]:
    """Return the files for one event: entry, content, salt, inclusion proof and stream key."""
    name = event_part_stem(row.position)
    key = materials.keys[row.stream]
    proof = inclusion_proof(row.position - 1, materials.size, materials.read_tile)
    parts = {
        f"{name}.entry": row.entry,
        f"{name}.state": row.state,
        f"{name}.salt": _hex(row.salt),
        f"{name}.tlog-proof": TlogProof(row.position - 1, proof, note).text().encode(),
        f"streams/{oid_of(key, row.stream).hex()}.key": _hex(key),
    }
    if row.erasable is not None and row.erasable_salt is not None:
        parts[f"{name}.erasable"] = row.erasable
        parts[f"{name}.erasable.salt"] = _hex(row.erasable_salt)
    return parts


def _checkpoint_history_parts(materials: BundleMaterials, last: Note) -> dict[str, bytes]:
    """Return two checkpoints before each event and the one after it, with proofs between them.

    The last entry of each tree is included, unless it belongs to an event of the bundle.
    """
    sizes = [size for size in materials.sizes if size < materials.size]
    wanted_sizes: set[int] = set()
    for row in materials.rows:
        before = bisect_right(sizes, row.position - 1)
        after = bisect_left(sizes, row.position)
        wanted_sizes |= {*sizes[max(before - 2, 0) : before], *sizes[after : after + 1]}
    candidates = {size: materials.note_at(size) for size in sorted(wanted_sizes)}
    notes = {size: note for size, note in candidates.items() if note is not None}
    parts = {history_name(size): note.bytes() for size, note in notes.items()}
    for old, new in pairwise([*notes, Checkpoint.parse(last.text).size]):
        hashes = consistency_proof(old, new, materials.read_tile)
        parts[consistency_proof_name(old, new)] = _lines(hashes)
    for size in notes.keys() - {row.position for row in materials.rows}:
        if (entry := materials.entry_at(size)) is not None:
            name, proof = last_entry_names(size)
            parts[name] = entry
            parts[proof] = _lines(inclusion_proof(size - 1, materials.size, materials.read_tile))
    return parts


def _lines(hashes: Iterable[bytes]) -> bytes:
    return "".join(f"{base64_of(h)}\n" for h in hashes).encode()


def _key_parts(materials: BundleMaterials) -> dict[str, bytes]:
    """Return the policy's public keys, each as a file, for information and not to be trusted."""
    policy = Policy.parse(materials.policy)
    keys = (*policy.logs, *policy.witnesses.values())
    return {
        f"keys/{sha256(key.text().encode()).hexdigest()[:16]}.vkey": f"{key.text()}\n".encode()
        for key in keys
    }


def _hex(data: bytes) -> bytes:
    return f"{data.hex()}\n".encode()
