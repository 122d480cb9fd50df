"""How a ledger's last backup and last verification ended, in files of its directory.

Files can be written and read when the ledger's database cannot.
"""

import re
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Literal

import psycopg
from pydantic import AwareDatetime, BaseModel, ValidationError

from ledger.journal.migrations import EditedMigration
from ledger.journal.server.connecting import cause
from ledger.journal.server.programs import ServerUnavailable
from ledger.kernel import durable
from ledger.kernel.system_errors import in_words, why
from ledger.log.alarm import CannotRun
from ledger.operations.bootstrap import warn
from ledger.operations.hosting.listing import LISTING
from ledger.proofs.merkle.reading import MerkleError
from ledger.proofs.signing.keys import KeyUnusable
from ledger.proofs.signing.promises import PromisesBroken

Work = Literal["backup", "verification"]
_FOR_OPERATORS = (
    CannotRun, ServerUnavailable, EditedMigration, KeyUnusable, MerkleError, PromisesBroken,
)  # fmt: skip
_LOST = re.compile(r'database "(so_\w+_[0-9a-f]{6})" does not exist')
"""What PostgreSQL says of a missing database that `add_ledger` has named."""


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
    """Note how the work has just ended, if the data directory is one of a register."""
    if not (data / LISTING).exists():
        return
    now, before = datetime.now(UTC), last_outcome(data, work)
    last_good = now if good else before.last_good if before else None
    noted = LastRun(at=now, good=good, says=says, last_good=last_good)
    file = data / f"last-{work}.json"
    try:
        durable.place(file, noted.model_dump_json().encode(), over=lambda _: True)
    except OSError as error:  # the work itself is done
        warn(f"không ghi được {file}: {why(error)}")


def lost_database(error: Exception) -> str | None:
    """Return what to do if the error says that a ledger's own database is missing."""
    if not (lost := _LOST.search(str(error))):
        return None
    return (
        f"không có cơ sở dữ liệu {lost[1]} trên máy chủ ở DATABASE_URL; nếu đúng máy chủ, "
        "hãy phục hồi bằng «thidua ledgers restore TÊN TỆP»"
    )


def trouble_of(error: Exception) -> str:
    """Return an error on one line for the operator; the caller masks the secrets of settings.

    Only its kind is told of an unforeseen error, whose text may quote what the ledger holds.
    """
    if lost := lost_database(error):
        says = lost
    elif isinstance(error, _FOR_OPERATORS):
        says = str(error)
    elif isinstance(error, OSError):
        says = in_words(error)
    elif isinstance(error, psycopg.Error):
        says = f"cơ sở dữ liệu: {cause(error) or type(error).__name__}"
    else:
        says = f"lỗi {type(error).__name__}; xem kỹ bằng «thidua --ledger TÊN …»"
    return " ".join(says.split())
