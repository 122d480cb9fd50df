"""Read as the service does, with every check; the release that is compared with has none."""

from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from bench.signing import KEYS
from ledger.ledger import Ledger
from ledger.log.view import LogView
from ledger.proofs.signing.signatures import verify

_HAS_CHECK = find_spec("ledger.journal.checked_reads") is not None


def arguments(directory: Path) -> dict[str, Any]:
    """Return the keyword argument that gives a recorder or a rebuild a directory's log."""
    if not _HAS_CHECK:
        return {}
    module = import_module("ledger.operations.bootstrap.read_check")
    return {"checked": module.read_check(LogView(directory / "log", verify), KEYS)}


def with_log(ledger: Ledger, directory: Path) -> Ledger:
    """Let a ledger check its reads against a directory's log; its pages show no proofs."""
    for checked in arguments(directory).values():
        ledger.checked.outside, ledger.checked.verdicts = checked.outside, checked.verdicts
    return ledger


def forget_events() -> None:
    """Empty this process's cache of decoded events."""
    if _HAS_CHECK:
        import_module("ledger.journal.checked_reads").forget_events()
    else:
        import_module("ledger.journal.event_rows").decode_known.cache_clear()
