"""Verify the log entries in an evidence bundle that give a lower bound on events' times.

The ledger's transparency log is a Merkle tree with one signed entry for each event. An "earlier
tree" is that tree when it had only `size` entries. Recording times never decrease, so no later
event is older than its last entry. The bundle has two files ("parts") for each such tree:

    history/<size>.entry        the entry, signed by the application; it contains no names
    history/<size>.inclusion    the proof that it is in the tree of the bundle's checkpoint

Older bundles have none.
"""

import re
from datetime import datetime

from ledger.audit.evidence.checkpoint_checks import Tree, VerifierTrust
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.proofs.merkle.proofs import verify_inclusion
from ledger.proofs.merkle.strict_parsing import (
    MalformedText,
    MerkleError,
    parse_hashes,
    parse_lines,
)
from ledger.proofs.signing.entry import Entry, ledger_name_of

_LAST_ENTRY = re.compile(r"history/([1-9][0-9]{0,18})\.entry")


def last_entry_names(size: int) -> tuple[str, str]:
    """Return the names of the parts with the last entry of an earlier tree and its proof."""
    return f"history/{size}.entry", f"history/{size}.inclusion"


def check_last_entries(
    parts: dict[str, bytes], tree: Tree, trust: VerifierTrust, findings: BundleFindings
) -> dict[int, datetime]:
    """Return when the last entries of earlier trees were recorded, by position.

    Entries signed by an untrusted key are left out.
    """
    times: dict[int, datetime] = {}
    checkpoint = tree.checkpoint
    ledger_name = ledger_name_of(checkpoint.origin)  # the origin is the name of the log
    for name in sorted(parts):
        if (match := _LAST_ENTRY.fullmatch(name)) is None:
            continue
        size = int(match[1])  # also the position of that tree's last entry
        _, proof_name = last_entry_names(size)
        try:
            entry = Entry.parse(parts[name], name)
            if proof_name not in parts:
                raise MalformedText(proof_name, "không có trong gói")  # "not in the bundle"
            proof = parse_hashes(parse_lines(parts[proof_name], proof_name), 1)  # from line 1
            verify_inclusion(entry.leaf, size - 1, checkpoint.size, proof, checkpoint.root)
        except MerkleError as error:
            findings.add(TAMPERED, name, error)
            continue
        key = trust.app_key(key_id=entry.k, origin=ledger_name)
        if key is None:
            continue
        if trust.verify(key.public, entry.message(ledger_name), entry.sig):
            times[size] = entry.at
        else:
            findings.add(TAMPERED, name, "chữ ký của ứng dụng sai")  # "wrong signature"
    return times
