"""Why the service could not open a ledger: a file in its directory, so all processes know it."""

from contextlib import suppress
from pathlib import Path

from ledger.kernel import durable

_FILE = "not-served"


def note_not_served(data: Path, says: str | None) -> None:
    """Write down the reason, or remove it with None. A disk that refuses is ignored."""
    if says != why_not_served(data):
        with suppress(OSError):
            if says is None:
                (data / _FILE).unlink()
            else:
                durable.replace(data / _FILE, says.encode())


def why_not_served(data: Path) -> str | None:
    """Return why the last try to open the ledger failed; None if it did not."""
    with suppress(OSError):
        return (data / _FILE).read_text("utf-8", "replace")
    return None
