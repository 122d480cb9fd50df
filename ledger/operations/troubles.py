"""Errors on one line for the operator, who must not learn what a ledger holds."""

import re

import psycopg

from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.checking.verdict import WHAT_TO_DO
from ledger.journal.clock import ClockWrong
from ledger.journal.migrations import EditedMigration
from ledger.journal.server.connecting import cause
from ledger.journal.server.programs import ServerUnavailable
from ledger.kernel.system_errors import describe_os_error
from ledger.log.alarm import CannotRun
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.keys import KeyUnusable
from ledger.proofs.signing.promises import PromisesBroken

_FOR_OPERATORS = (
    CannotRun, ServerUnavailable, EditedMigration, KeyUnusable, MerkleError, PromisesBroken,
    ClockWrong,
)  # fmt: skip
_MISSING_DATABASE = re.compile(r'database "(so_\w+_[0-9a-f]{6})" does not exist')
"""What PostgreSQL says of a missing database that `add_ledger` has named."""


def lost_database_advice(error: Exception) -> str | None:
    """Return what to do if the error says that a ledger's own database is missing."""
    if not (match := _MISSING_DATABASE.search(str(error))):
        return None
    return (
        f"không có cơ sở dữ liệu {match[1]} trên máy chủ ở DATABASE_URL; nếu đúng máy chủ, "
        "hãy phục hồi bằng «thidua ledgers restore TÊN TỆP»"
    )


def error_for_operator(error: Exception) -> str:
    """Return an error on one line for the operator; the caller masks the secrets of settings.

    For an unexpected error only the type is given, because its text may quote the ledger's data.
    """
    if advice := lost_database_advice(error):
        says = advice
    elif isinstance(error, _FOR_OPERATORS):
        says = str(error)
    elif isinstance(error, Damaged):  # its own message names a unit
        says = f"sổ có dữ liệu đã bị sửa; {WHAT_TO_DO}"
    elif isinstance(error, OSError):
        says = describe_os_error(error)
    elif isinstance(error, psycopg.Error):
        says = f"cơ sở dữ liệu: {cause(error) or type(error).__name__}"
    else:
        says = f"lỗi {type(error).__name__}; xem kỹ bằng «thidua --ledger TÊN …»"
    return " ".join(says.split())
