"""Build the tamper check that runs on each read of events.

It relies on what lies outside the database: the transparency log, the public keys, and the
verdict file, which holds the results of verification.
"""

from ledger.journal.checking.checked_reads import CheckedReads
from ledger.journal.checking.verdict import VerdictFile
from ledger.log.succession import first_log_directory
from ledger.log.view import LogView
from ledger.log.vouching import LogEvidence
from ledger.operations.bootstrap.log import keyring, log_view
from ledger.proofs.signing.keys import Keyring
from ledger.settings import Settings


def read_check(log: LogView | None, keys: Keyring | None) -> CheckedReads:
    """Return the check for a host with this log and these keys; without a log it has no verdict.

    A caller that passes neither gets events that are compared only with the database's entries.
    """
    if log is None and keys is None:
        return CheckedReads()
    verdicts = VerdictFile(first_log_directory(log.directory).parent if log else None)
    return CheckedReads(LogEvidence(log, keys.known_app_keys if keys else tuple), verdicts)


def configured_read_check(settings: Settings) -> CheckedReads:
    """Return the check for the ledger that the settings name."""
    return read_check(log_view(settings), keyring(settings))
