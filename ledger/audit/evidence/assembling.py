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

from ledger.audit.evidence.checkpoint_checks import CHECKPOINT, growth_name, history_name
from ledger.audit.evidence.ends import end_names
from ledger.audit.evidence.events import stem
from ledger.audit.evidence.json_text import canonical_json
from ledger.audit.evidence.manifest import MANIFEST, PART, WHOLE, Manifest, digests
from ledger.audit.evidence.readme import interop, readme
from ledger.audit.evidence.result import RESULT
from ledger.audit.evidence.single import single_file
from ledger.audit.evidence.zip import pack_zip
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.merkle.proof_text import TlogProof
from ledger.proofs.merkle.proofs import consistency_proof, inclusion_proof
from ledger.proofs.merkle.reading import base64_of
from ledger.proofs.merkle.tiles import TileReader
from ledger.proofs.signing.entry import ledger_of, oid_of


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
class Materials:
    """The data for a bundle.

    `rows` are in order of position, `keys` by stream. Of the streams in `whole`, all events up to
    `made` are included. All proofs lead to the checkpoint of `size`. `sizes` are those of all
    published checkpoints, ascending, and `note_at` returns a published checkpoint, None if it is
    not stored any more. `withheld` and `erased` are as in the manifest; `extra` are further parts
    by name.
    """

    about: Mapping[str, str]
    made: int
    rows: Sequence[StoredRow]
    keys: Mapping[str, bytes]
    whole: frozenset[str]
    size: int
    sizes: Sequence[int]
    note_at: Callable[[int], Note | None]
    read: TileReader
    entry_at: Callable[[int], bytes | None] = lambda _: None
    """Returns the published entry at a position."""
    policy: bytes
    result: Mapping[str, object]
    withheld: tuple[int, ...] = ()
    erased: Mapping[int, int] = field(default_factory=dict)
    extra: Mapping[str, bytes] = field(default_factory=dict)


def assemble_bundle(materials: Materials) -> bytes:
    """Return the bundle."""
    if (note := materials.note_at(materials.size)) is None:
        raise LookupError(materials.size)
    checkpoint = Checkpoint.parse(note.text)
    parts: dict[str, bytes] = {
        **materials.extra,
        CHECKPOINT: note.bytes(),
        "INTEROP.md": interop(ledger_of(checkpoint.origin)),
        "README.vi.md": readme(
            materials.about,
            materials.made,
            checkpoint,
            len(materials.rows),
            materials.withheld,
            materials.erased,
        ),
        RESULT: canonical_json(materials.result),
        "policy.txt": materials.policy,
        "verify.py": single_file().encode(),
        **_keys(materials),
        **_history(materials, note),
    }
    for row in materials.rows:
        parts |= _event(row, materials, note)
    manifest = Manifest(
        dict(materials.about),
        checkpoint.origin,
        checkpoint.size,
        materials.made,
        {row.stream: WHOLE if row.stream in materials.whole else PART for row in materials.rows},
        digests(parts),
        materials.withheld,
        dict(materials.erased),
    )
    return pack_zip({**parts, MANIFEST: manifest.written()})


def _event(row: StoredRow, materials: Materials, note: Note) -> dict[str, bytes]:
    """Return the files for one event: entry, content, salt, inclusion proof and stream key."""
    name, key = stem(row.position), materials.keys[row.stream]
    proof = inclusion_proof(row.position - 1, materials.size, materials.read)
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


def _history(materials: Materials, last: Note) -> dict[str, bytes]:
    """Return two checkpoints before each event and the one after it, with proofs between them.

    The last entry of each tree is included, unless it belongs to an event of the bundle.
    """
    sizes = [size for size in materials.sizes if size < materials.size]
    wanted_sizes: set[int] = set()
    for row in materials.rows:
        before = bisect_right(sizes, row.position - 1)
        after = bisect_left(sizes, row.position)
        wanted_sizes |= {*sizes[max(before - 2, 0) : before], *sizes[after : after + 1]}
    notes = {
        size: note for size in sorted(wanted_sizes) if (note := materials.note_at(size)) is not None
    }
    parts = {history_name(size): note.bytes() for size, note in notes.items()}
    for old, new in pairwise([*notes, Checkpoint.parse(last.text).size]):
        hashes = consistency_proof(old, new, materials.read)
        parts[growth_name(old, new)] = _lines(hashes)
    for size in notes.keys() - {row.position for row in materials.rows}:
        if (entry := materials.entry_at(size)) is not None:
            name, proof = end_names(size)
            parts[name] = entry
            parts[proof] = _lines(inclusion_proof(size - 1, materials.size, materials.read))
    return parts


def _lines(hashes: Iterable[bytes]) -> bytes:
    return "".join(f"{base64_of(h)}\n" for h in hashes).encode()


def _keys(materials: Materials) -> dict[str, bytes]:
    """Return the policy's public keys, each as a file, for information and not to be trusted."""
    policy = Policy.parse(materials.policy)
    keys = (*policy.logs, *policy.witnesses.values())
    return {
        f"keys/{sha256(key.text().encode()).hexdigest()[:16]}.vkey": f"{key.text()}\n".encode()
        for key in keys
    }


def _hex(data: bytes) -> bytes:
    return f"{data.hex()}\n".encode()
