"""The last entry of each earlier tree, which limits how early the events after it were recorded.

    history/<size>.entry        the entry, signed by the application; it contains no names
    history/<size>.inclusion    its proof under the bundle's checkpoint

Older bundles have none.
"""

import re
from datetime import datetime

from ledger.audit.evidence.checkpoint_checks import Tree, VerifierTrust
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.proofs.merkle.proofs import verify_inclusion
from ledger.proofs.merkle.reading import MalformedText, MerkleError, hashes_of, lines_of
from ledger.proofs.signing.entry import Entry, ledger_of

_END = re.compile(r"history/([1-9][0-9]{0,18})\.entry")


def end_names(size: int) -> tuple[str, str]:
    """Return the names of the parts with the last entry of an earlier tree and its proof."""
    return f"history/{size}.entry", f"history/{size}.inclusion"


def check_ends(
    parts: dict[str, bytes], tree: Tree, trust: VerifierTrust, findings: BundleFindings
) -> dict[int, datetime]:
    """Return when the last entries of earlier trees were recorded, by position.

    Entries signed by an untrusted key are left out.
    """
    times: dict[int, datetime] = {}
    checkpoint, ledger = tree.checkpoint, ledger_of(tree.checkpoint.origin)
    for name in sorted(parts):
        if (match := _END.fullmatch(name)) is None:
            continue
        size = int(match[1])
        _, proof = end_names(size)
        try:
            entry = Entry.parse(parts[name], name)
            if proof not in parts:
                raise MalformedText(proof, "không có trong gói")
            hashes = hashes_of(lines_of(parts[proof], proof), 1)
            verify_inclusion(entry.leaf, size - 1, checkpoint.size, hashes, checkpoint.root)
        except MerkleError as wrong:
            findings.add(TAMPERED, name, wrong)
            continue
        key = trust.app(entry.k, ledger)
        if key is None:
            continue
        if trust.verify(key.public, entry.message(ledger), entry.sig):
            times[size] = entry.at
        else:
            findings.add(TAMPERED, name, "chữ ký của ứng dụng sai")
    return times
