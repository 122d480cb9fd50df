"""How a ledger's last backup and last verification ended, in files of its directory.

Files can be written and read when the ledger's database cannot.
"""

from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Literal

from pydantic import AwareDatetime, BaseModel, ValidationError

from ledger.kernel import durable
from ledger.kernel.system_errors import os_error_reason
from ledger.operations.bootstrap import warn
from ledger.operations.hosting.listing import LISTING

Work = Literal["backup", "verification"]


class LastRun(BaseModel, frozen=True):
    """When some work ended and how, in words that quote nothing of the ledger."""

    at: AwareDatetime
    good: bool
    says: str
    last_good: AwareDatetime | None
    """When it last ended well: `at`, an earlier time, or never."""


def last_outcome(data: Path, work: Work) -> LastRun | None:
    """Return how the work last ended; None if it never ran, or the note cannot be read."""
    with suppress(OSError, ValidationError):
        return LastRun.model_validate_json((data / f"last-{work}.json").read_bytes())
    return None


def note_outcome(data: Path, work: Work, says: str, *, good: bool) -> None:
    """Record how the work has just ended; only for a hosted ledger, which has a listing file."""
    if not (data / LISTING).exists():
        return
    now = datetime.now(UTC)
    before = last_outcome(data, work)
    earlier_success = before.last_good if before else None
    outcome = LastRun(at=now, good=good, says=says, last_good=now if good else earlier_success)
    file = data / f"last-{work}.json"
    try:
        durable.write_shared(file, outcome.model_dump_json().encode(), over=lambda _: True)
    except OSError as error:  # the work itself is done
        warn(f"không ghi được {file}: {os_error_reason(error)}")


def forget_failure(data: Path, work: Work) -> None:
    """Remove the note of work that has only ever failed, and turns out not to be needed."""
    if (last := last_outcome(data, work)) and last.last_good is None:
        (data / f"last-{work}.json").unlink()
