"""Read as the service does, with every check."""

from pathlib import Path

from bench.signing import KEYS
from ledger.journal.checking.checked_reads import CheckedReads
from ledger.ledger import Ledger
from ledger.log.view import LogView
from ledger.operations.bootstrap.read_check import read_check
from ledger.proofs.signing.signatures import verify


def against_log(directory: Path) -> CheckedReads:
    """Return the check of reads against a directory's log, for a recorder or a rebuild."""
    return read_check(LogView(directory / "log", verify), KEYS)


def with_log(ledger: Ledger, directory: Path) -> Ledger:
    """Let a ledger check its reads against a directory's log; its pages show no proofs."""
    checked = against_log(directory)
    ledger.checked.outside, ledger.checked.verdicts = checked.outside, checked.verdicts
    return ledger
