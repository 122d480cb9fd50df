"""Keep one ledger's rows in schema `reports` up to date, on demand or in a thread.

That PostgreSQL schema has copies of the ledger's feeds (flat tables) for external reporting tools.
The keeper also tells the administrator why the tables are behind or incomplete.
"""

import time
from collections.abc import Callable
from typing import Self

import psycopg
from psycopg import Cursor
from psycopg.rows import DictRow

from ledger.exports.reporting.layout import SCHEMA, extend_schema
from ledger.exports.reporting.projection import ReportsProjection
from ledger.journal.batches import BatchRunner, BatchView
from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.server.connecting import cause, is_standby, reason
from ledger.journal.server.programs import SetupProblem
from ledger.ledger import DATABASE_AWAY, Ledger

BATCH_PAUSE_SECONDS = 1.0
"""The pause between batches: the longer it is, the fewer times the feeds are asked."""
EXTEND_SECONDS = 10.0
"""The interval between attempts to add columns that an upgrade could not add."""
OUTAGE_GRACE_SECONDS = 30.0
"""How long an outage of the ledger's own database goes unreported here; it has its own check."""


class _View(BatchView):
    """A view that is never written from a standby database, and waits only briefly for locks."""

    on_standby: Callable[[], bool]

    def elected(self, cursor: Cursor[DictRow], log: str, *, wait: bool = False) -> bool:
        """Try to become the process that writes a log's rows, and return whether it worked."""
        if self.on_standby() or not super().elected(cursor, log, wait=wait):
            return False
        # While a batch waits it holds the read models, for which a rebuild would wait in turn.
        cursor.execute("set local lock_timeout to '1s'")
        return True


class ReportKeeper:
    """Copies a ledger's rows to `reports`, in a background thread while used as a context.

    Any number of keepers may run for the same ledger.
    """

    def __init__(
        self,
        ledger: Ledger,
        address: str,
        *,
        log: str | None = None,
        owner: str | None = None,
        shares_at_first: bool | None = None,
    ) -> None:
        """Set up the keeper; `address` is the writer role's URL, connected to on first use.

        `log` keys the rows, by default the name of the ledger's first log. `owner` is the owner's
        URL, given if the schema is in the ledger's own database; it is used to add tables and
        columns that an upgrade could not. For `shares_at_first`, see `ReportsProjection`.
        """
        application = ledger.application(name=log)()
        self._ledger = ledger
        self._owner = owner
        self.log = application.name
        self._extend_at = 0.0
        self._view = _View.at(address, schema=SCHEMA)
        self._view.on_standby = self._on_standby
        self.projection = ReportsProjection(
            self._view, ledger, self._extend, shares_at_first=shares_at_first
        )
        # The projection reads on to the last event by itself, and decodes none of them for that.
        self._runner = BatchRunner(application, self.projection, size=1, every=BATCH_PAUSE_SECONDS)

    def catch_up(self, *, refill: bool = False) -> int:
        """Bring the tables up to the ledger's last event, and return its position.

        If the ledger does not share its rows, remove them and return 0. `refill` rewrites all rows.
        Raises SetupProblem if the ledger's database is a standby.
        """
        if self._on_standby():
            raise SetupProblem(
                "máy chủ PostgreSQL chỉ cho đọc: hãy chạy lệnh này với máy chủ chính"
            )
        if refill:
            with self._view.datastore.transaction(commit=True) as cursor:
                # Without the fingerprint of their definition, all rows are copied again.
                outdate = "update reports.sources set definition = null where log = %s"
                cursor.execute(outdate, (self.log,))
        return self._runner.catch_up()

    def trouble(self) -> str | None:
        """Return why the tables are behind or incomplete, for the administrator; None if not."""
        if (error := self._runner.error) is not None:
            is_locked = isinstance(error.__cause__, psycopg.errors.LockNotAvailable)
            brief = time.monotonic() - self._runner.succeeded_at < OUTAGE_GRACE_SECONDS
            if self._owner and isinstance(error, DATABASE_AWAY) and brief and not is_locked:
                return None
            return self.explain_error(error)
        if tables := ", ".join(self.projection.incomplete_tables):
            return f"bảng {tables} của reports còn thiếu cột hoặc chưa lập được; {self._remedy()}"
        return None

    def explain_error(self, error: Exception) -> str:
        """Return an error of a batch in one line, without details that may quote rows."""
        if isinstance(error, Damaged):
            return "đang tạm dừng chép sang reports, vì sổ không qua kiểm chứng"
        failure = error.__cause__ if isinstance(error.__cause__, psycopg.Error) else error
        if not isinstance(failure, psycopg.Error):
            return f"lỗi của chương trình: {type(error).__name__}"
        says = failure.diag.message_primary or reason(failure)
        if isinstance(
            failure, psycopg.errors.InsufficientPrivilege | psycopg.errors.UndefinedTable
        ):
            return f"chưa ghi được vào reports ({says}); {self._remedy()}"
        if isinstance(failure, psycopg.errors.LockNotAvailable):
            return "một phiên khác đang khóa bảng của reports"
        return f"{cause(failure) or 'chưa ghi được vào reports'}: {says}"

    def close(self) -> None:
        """Close the connection."""
        self._view.close()

    def __enter__(self) -> Self:
        """Start the thread."""
        self._runner.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop the thread, and close the connection."""
        self._runner.__exit__()
        self.close()

    def _remedy(self) -> str:
        if self._owner:
            return "sổ sẽ tự thử lại; «thidua migrate» cho biết điều gì đang cản"
        return f"chủ cơ sở dữ liệu báo cáo hãy chạy «thidua reports admit {self.log}»"

    def _on_standby(self) -> bool:
        with self._ledger.glancing() as connection:
            return is_standby(connection)

    def _extend(self) -> None:
        if self._owner and time.monotonic() >= self._extend_at:
            self._extend_at = time.monotonic() + EXTEND_SECONDS
            extend_schema(self._owner, home=True)
