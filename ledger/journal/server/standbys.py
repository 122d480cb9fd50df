"""Whether the synchronous standbys that the server's settings ask for are there.

An ordinary role sees `synchronous_standby_names`, and the names in `pg_stat_replication` but not
their states. An empty commit tests whether they respond, so the service needs no more rights.

If Patroni, without its strict mode, empties that setting, no standby is reported as missing.
"""

import re
from collections.abc import Sequence
from typing import Any

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.journal.server.replication import SYNCHRONOUS, NotReplicated, wait_replicated

_STANDBYS_QUERY = (
    "select current_setting('synchronous_standby_names'),"
    f" array(select application_name from pg_stat_replication) where {SYNCHRONOUS}"
)
_COUNTED = re.compile(r"\s*(?:first\s+|any\s+)?(\d+)\s*\((.*)\)\s*", re.DOTALL)
_NAME = re.compile(r'"((?:[^"]|"")*)"|([^\s,]+)')
_ADVICE = "việc ghi phải chờ, việc xem vẫn chạy; hãy chạy lại máy dự phòng hoặc nối lại mạng đến nó"


def missing_standby(connection: Connection[Any]) -> str | None:
    """Return why commits wait for a standby, in Vietnamese; None if they do not."""
    cursor = connection.cursor(row_factory=tuple_row)
    row = cursor.execute(_STANDBYS_QUERY).fetchone()
    if row is None:
        return None
    setting, standbys = row
    if lacks := count_missing_standbys(setting, standbys):
        return f"thiếu {lacks} máy theo synchronous_standby_names = '{setting}': {_ADVICE}"
    try:
        wait_replicated(connection, briefly=True)
    except NotReplicated:
        return f"còn nối mà không xác nhận việc ghi: {_ADVICE}"
    return None


def count_missing_standbys(setting: str, standbys: Sequence[str]) -> int:
    """Return how many more standbys `synchronous_standby_names` asks for than are connected.

    >>> count_missing_standbys('ANY 2 (db1, "DB-2", db3)', ["db-2", "pg_basebackup"])
    1
    >>> count_missing_standbys("db1, db2", ["db2"]), count_missing_standbys("*", [])
    (0, 1)
    >>> count_missing_standbys("2 (*)", ["a", "b", "c"])
    0
    """
    with_count = _COUNTED.fullmatch(setting.lower())
    number, name_list = (int(with_count[1]), with_count[2]) if with_count else (1, setting.lower())
    names = {in_quotes.replace('""', '"') or plain for in_quotes, plain in _NAME.findall(name_list)}
    connected_count = sum("*" in names or name.lower() in names for name in standbys)
    return max(number - connected_count, 0)
