"""Share the last failed command (`act`) between processes, in a file, for the health check.

The promises file lists the events that were confirmed to users, so it grows with every recorded
command. The note of a failure stores that file's size. It thus expires by itself once a command
succeeds, and a success has nothing to clear.
"""

import json
import time
from contextlib import suppress
from pathlib import Path

from ledger.kernel import durable

_FILE = "failed-act"


def note_failed_act(promises: Path, size: int, says: str = "", seconds: float = 0) -> None:
    """Note a failure while the promises file has `size`; the message `says` lasts `seconds`."""
    note = json.dumps([size, says, time.time() + seconds]).encode()
    with suppress(OSError):  # the disk check reports this
        durable.write_shared(promises.with_name(_FILE), note, over=lambda _: True)


def failed_act(promises: Path) -> str | None:
    """Return the failure's message, empty if it has expired; None if the last command succeeded."""
    with suppress(OSError, ValueError, TypeError):
        size, says, until = json.loads(promises.with_name(_FILE).read_bytes())
        if size == promises_size(promises):
            return str(says) if time.time() < until else ""
    return None


def forget_failed_act(promises: Path) -> None:
    """Remove the note."""
    with suppress(OSError):
        promises.with_name(_FILE).unlink()


def promises_size(promises: Path) -> int:
    """Return the size of the promises; 0 without a file."""
    with suppress(OSError):
        return promises.stat().st_size
    return 0
