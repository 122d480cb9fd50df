"""A whole verification; as a program it imports nothing else, so that its memory is its own."""

import sys
from pathlib import Path

from ledger.audit.evidence.findings import SOUND
from ledger.audit.verification import Request, verify_ledger
from ledger.log.view import LogView
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.signing.signatures import verify


def verify_whole(owner: str, directory: str, vkey: str) -> None:
    """Verify a ledger with its log, signatures and read models; fail unless it is sound."""
    view = LogView(Path(directory) / "log", verify)
    verdict = verify_ledger(
        Request(
            conninfo=owner,
            apps=[VerifierKey.parse(vkey)],
            view=view,
            promises=Path(directory) / "promises",
            policy=view.policy(),
            processes=2,  # the counts must not depend on the machine's cores
        )
    )
    if verdict.code != SOUND:
        raise RuntimeError(f"{verdict.findings[:5]}")


def main() -> None:
    """Verify the ledger that the arguments name."""
    verify_whole(*sys.argv[1:])
