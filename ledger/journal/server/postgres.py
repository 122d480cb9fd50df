"""The ledger's database: a configured PostgreSQL server, or the embedded one."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

import psycopg
from psycopg.conninfo import conninfo_to_dict

from ledger.journal.server.connecting import cause, check_address, login_refusal, reason
from ledger.journal.server.embedded import embedded
from ledger.journal.server.programs import ServerUnavailable, SetupProblem
from ledger.kernel.bilingual import both

__all__ = ["HOLD_TABLES", "ServerUnavailable", "SetupProblem", "database", "no_connection"]

HOLD_TABLES = "lock table ledger.reading_lock in access share mode"
"""Runs first in a transaction that reads several read models in one snapshot. Until it ends, no
read model is replaced by a rebuilt one, and the snapshot includes the last replacement.
"""

_VERSION_MIN = 150000


def no_connection(name: str, error: psycopg.Error) -> ServerUnavailable:
    """Return the error to raise when the database address in the setting `name` does not work."""
    says = reason(error)
    if words := login_refusal(error):
        return SetupProblem(
            both(
                f"{name}: {words}; hãy sửa {name} rồi chạy lại ({says})",
                f"PostgreSQL refuses {name}; correct it ({says})",
            )
        )
    if isinstance(error, psycopg.ProgrammingError):  # the value is not an address
        return SetupProblem(
            both(
                f"không kết nối được PostgreSQL theo {name}: địa chỉ phải có dạng "
                f"postgresql://VAI_TRÒ:MẬT_KHẨU@MÁY:CỔNG/CƠ_SỞ_DỮ_LIỆU ({says})",
                f"{name} must look like postgresql://ROLE:PASSWORD@HOST:PORT/DATABASE ({says})",
            )
        )
    return ServerUnavailable(
        both(
            f"không kết nối được PostgreSQL theo {name}: {cause(error) or 'chưa rõ vì sao'}; hãy "
            "xem "
            f"PostgreSQL có chạy ở địa chỉ đó không, rồi chạy lại ({says})",
            f"Cannot reach PostgreSQL at {name}; check that it runs ({says})",
        )
    )


@contextlib.contextmanager
def database(
    address: str | None, data_directory: Path, *, programs: Path | None = None
) -> Iterator[str]:
    """Yield the owner's connection string: the configured address, or the embedded server's.

    A configured address is tried once, so that a wrong one is reported at the start and not by
    a request. Raises ServerUnavailable if the server does not answer. Raises SetupProblem if it is
    too old, not in UTF-8, behind a pooler that does not keep sessions or refuses the login, and
    if a statement in the block lacks a privilege, as when the role does not own the database.
    """
    if address is None:
        with embedded(data_directory, programs=programs) as conninfo:
            yield conninfo
    else:
        _check(address)
        try:
            yield address
        except psycopg.errors.InsufficientPrivilege as error:
            raise SetupProblem(NOT_OWNER.format(error.diag.message_primary)) from error


NOT_OWNER = (
    "vai trò trong DATABASE_URL không phải chủ của cơ sở dữ liệu này: hãy dùng địa chỉ của vai trò "
    "chủ sở hữu, hoặc giao quyền sở hữu bằng ALTER DATABASE … OWNER TO … ({})"
)

_LOGIN_REFUSED = (
    "POSTGRES_PASSWORD (ngoài Compose là PGPASSWORD): sai mật khẩu hoặc tên vai trò. Sửa biến này "
    "không đổi mật khẩu trong PostgreSQL: hãy đặt lại giá trị cũ, hoặc đổi cả ở đó ({})"
)


def _check(address: str) -> None:
    try:
        version, encoding = check_address(address)
    except (psycopg.OperationalError, psycopg.ProgrammingError) as error:
        is_refused = "password authentication failed" in str(error)
        if (
            is_refused
            and os.environ.get("PGPASSWORD")
            and "password" not in conninfo_to_dict(address)
        ):
            raise SetupProblem(_LOGIN_REFUSED.format(reason(error))) from error
        raise no_connection("DATABASE_URL", error) from error
    if version < _VERSION_MIN:
        message = f"cần PostgreSQL 15 trở lên; máy chủ theo DATABASE_URL là {version // 10000}"
        raise SetupProblem(message)
    if encoding != "UTF8":
        message = f"cơ sở dữ liệu theo DATABASE_URL phải dùng bảng mã UTF8, đang là {encoding}"
        raise SetupProblem(message)
