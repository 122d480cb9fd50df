"""Detect an interrupted restore. Every command checks for one, so this module imports little."""

from pathlib import Path
from typing import Any

from psycopg import Connection
from psycopg.sql import SQL, Identifier

from ledger.english.phrases import phrase
from ledger.journal.server.connecting import connect
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.operations.backup.tables import SCHEMA, tables

_CONTENT_TABLES = ("events", "commands", "files", "names")


def restore_draft_directory(data: Path) -> Path:
    """Return the directory where a restore unpacks files; it exists until the restore ends."""
    return data / "restoring"


def refuse_half_restored(owner: str, data: Path) -> None:
    """Raise CannotRun after an interrupted restore, which would otherwise pass for a new ledger.

    `owner` is the connection string of the database's owner, and `data` the data directory.
    """
    if path_exists(restore_draft_directory(data)):
        with connect(owner) as connection:
            if not holds_ledger(connection):
                raise CannotRun(
                    phrase(
                        "phục hồi chưa xong: «thidua restore» đã dừng giữa chừng, và ở đây chưa có "
                        "sự kiện nào của sổ. Hãy chạy lại «thidua restore TỆP» với cùng bản sao "
                        "lưu. Chỉ khi muốn bỏ việc phục hồi và bắt đầu một sổ mới mới xóa thư mục "
                        "{folder}",
                        folder=restore_draft_directory(data),
                    )
                )


def holds_ledger(connection: Connection[Any]) -> bool:
    """Return whether a database has any event, command, file or name of a ledger."""
    table_names = {table.name for table in tables(connection) if table.schema == SCHEMA}
    return any(
        connection.execute(SQL("select from {} limit 1").format(Identifier(SCHEMA, name))).rowcount
        for name in _CONTENT_TABLES
        if name in table_names
    )
