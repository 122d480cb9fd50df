"""Close the database of a ledger that has moved, so that nobody can record events there any more.

The ledger continues from its last backup. If the old database accepted events too, one key would
sign two different histories. A trigger refuses them; only the owner can create or drop it. Reading
still works.
"""

import psycopg
from psycopg.sql import SQL, Identifier, Literal

from ledger.journal.server.connecting import connect
from ledger.kernel.refusals import Refused

_TRIGGER_NAME = "moved_away"
_BLOCKED_WRITES = (
    "update on ledger.head for each row when (new.position <> old.position)",
    "insert on ledger.commands for each statement",
    "insert on ledger.files for each statement",
)
"""The writes to block. Every command needs one of them; later migrations can still run."""
_MESSAGE = (
    "sổ này đã chuyển sang nơi khác, ở đây chỉ còn xem được; hãy hỏi người quản trị hệ thống địa "
    "chỉ mới"
)
_CREATE_FUNCTION = """
    create or replace function ledger.moved_away() returns trigger language plpgsql as {body}
"""
_BODY = """
begin
    raise exception using message = {says}, errcode = 'object_not_in_prerequisite_state';
end
"""


def close(owner: str) -> bool:
    """Close a ledger to new events. Return False if it was closed already.

    This waits for running transactions, so everything that was confirmed to a user is in the
    database.
    """
    with connect(owner) as connection:
        if is_closed(connection):
            return False
        body = SQL(_BODY).format(says=Literal(_MESSAGE)).as_string(connection)
        connection.execute(SQL(_CREATE_FUNCTION).format(body=Literal(body)))
        for event in _BLOCKED_WRITES:
            connection.execute(
                SQL("create trigger {} before {} execute function ledger.moved_away()").format(
                    Identifier(_TRIGGER_NAME), SQL(event)
                )
            )
    return True


def reopen(owner: str) -> bool:
    """Let a closed ledger accept events again. Return False if it was not closed."""
    with connect(owner) as connection:
        if not is_closed(connection):
            return False
        connection.execute("drop function ledger.moved_away() cascade")
    return True


def refusal(error: psycopg.errors.ObjectNotInPrerequisiteState) -> Exception:
    """Convert the closing trigger's error to Refused; return any other error unchanged."""
    return Refused(_MESSAGE) if error.diag.message_primary == _MESSAGE else error


def is_closed(connection: psycopg.Connection[tuple[object, ...]]) -> bool:
    """Return whether the ledger in a database is closed to new events."""
    cursor = connection.execute("select to_regprocedure('ledger.moved_away()') is not null")
    return cursor.fetchone() == (True,)
