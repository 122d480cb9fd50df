"""Read as the service does, with every check."""

from pathlib import Path
from typing import Any

from bench.signing import KEYS
from ledger.ledger import Ledger
from ledger.log.view import LogView
from ledger.operations.bootstrap.read_check import read_check
from ledger.proofs.signing.signatures import verify


def arguments(directory: Path) -> dict[str, Any]:
    """Return the keyword argument that gives a recorder or a rebuild a directory's log."""
    return {"checked": read_check(LogView(directory / "log", verify), KEYS)}


def with_log(ledger: Ledger, directory: Path) -> Ledger:
    """Let a ledger check its reads against a directory's log; its pages show no proofs."""
    checked = arguments(directory)["checked"]
    ledger.checked.outside, ledger.checked.verdicts = checked.outside, checked.verdicts
    return ledger
