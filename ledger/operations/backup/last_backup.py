"""The last good backup (bản sao lưu gần nhất): noted in the database, where the service sees it."""

from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from psycopg.errors import UndefinedTable

from ledger.journal.server.connecting import connect
from ledger.ledger import Ledger
from ledger.operations.backup.archive import Summary

OVERDUE = timedelta(hours=36)
"""A backup of this age means that a night was missed."""
_NOTE = """
    insert into desk.last_backup (made_at, position) values (%s, %s) on conflict (single)
    do update set made_at = excluded.made_at, position = excluded.position
"""


class LastBackup(NamedTuple):
    """When the last backup was made, its last event, and how long ago that is."""

    made_at: datetime
    position: int
    age: timedelta

    @property
    def overdue(self) -> bool:
        """Say whether a nightly backup was missed since."""
        return self.age >= OVERDUE

    @property
    def ago(self) -> str:
        """Return its age as people say it."""
        hours = self.age // timedelta(hours=1)
        if self.age >= timedelta(days=2):
            return f"{self.age.days} ngày"
        return f"{hours} giờ" if hours else "chưa đến một giờ"


def note_backup(owner: str, summary: Summary) -> None:
    """Store the time and position of a finished backup, unless the schema is too old for that."""
    with suppress(UndefinedTable), connect(owner) as connection:
        connection.execute(_NOTE, (summary.made_at, summary.position))


def last_backup(ledger: Ledger) -> LastBackup | None:
    """Return the last backup that `thidua backup` completed; None if there was none."""
    row = ledger.row("select made_at, position from desk.last_backup")
    if row is None:
        return None
    made_at, position = row
    return LastBackup(made_at, position, max(timedelta(), datetime.now(UTC) - made_at))
