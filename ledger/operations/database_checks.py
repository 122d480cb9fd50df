"""Find the database that belongs to a data directory, so that no second one is created by mistake.

This could happen if DATABASE_URL is missing (ADR 7). These signs say that the ledger is elsewhere:

* `service.pgpass`, which is written only with DATABASE_URL;
* a log's policy without an embedded database beside it;
* THIDUA_PUBLIC_URL or THIDUA_ISSUER, which only an office sets. They stop a new embedded ledger,
  but not one that has events.
"""

from itertools import islice
from pathlib import Path

import psycopg

from ledger.journal.event_rows import last_position
from ledger.journal.server.connecting import connect
from ledger.journal.server.passwords import password_file, stored_login
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.log.beginning import policy_file
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.promises import PromiseReader, last_promised
from ledger.settings import FIRST_START, Settings

_PROMISES_COMPARED = 100
"""How many of the first promises are compared."""
_FOUNDING_ADVICE = (
    "Muốn mở sổ mới bằng PostgreSQL nhúng thì chạy «thidua init» khi chưa đặt THIDUA_PUBLIC_URL và "
    "THIDUA_ISSUER"
)


def refuse_hosting_settings(settings: Settings) -> None:
    """Raise CannotRun if the settings are for many hosted ledgers rather than for one."""
    if settings.ledgers is not None:
        raise CannotRun(
            "đã đặt THIDUA_LEDGERS, nên phải nêu lệnh dành cho sổ nào: «thidua --ledger TÊN …». "
            "Xem tên các sổ bằng «thidua ledgers list», lập sổ mới bằng «thidua ledgers add TÊN»"
        )


def refuse_second_database(settings: Settings, *, must_exist: bool, log_counts: bool) -> None:
    """Raise CannotRun if an embedded database would be created although the ledger is elsewhere.

    `must_exist`: the ledger must exist already. `log_counts`: a log without its database counts as
    a sign of another one; only a restore may create a database next to a log.
    """
    if settings.database_url is not None or path_exists(settings.data / "postgres"):
        return
    if (
        says := _sign_of_password(settings)
        or (log_counts and _sign_of_log(settings))
        or _sign_of_office(settings)
    ):
        raise CannotRun(f"thiếu DATABASE_URL, địa chỉ cơ sở dữ liệu của sổ: {says}")
    if must_exist:
        raise CannotRun(
            both(
                f"chưa có sổ nào trong {settings.data}: nếu sổ ở máy chủ PostgreSQL thì đặt "
                "DATABASE_URL, nếu ở thư mục khác thì đặt THIDUA_DATA; sổ mới thì chạy «thidua "
                "init»",
                f"There is no ledger in {settings.data}. Set THIDUA_DATA or DATABASE_URL to an "
                "existing one, or begin one with «thidua load» or «thidua init».",
            )
        )


def refuse_leftover_database(settings: Settings, owner: str) -> None:
    """Refuse an existing embedded database that is not the data directory's ledger.

    An earlier release created it when DATABASE_URL was missing, or the ledger has moved to another
    database.
    """
    if settings.database_url is not None:
        return
    password_sign = _sign_of_password(settings)
    says = password_sign or (not _awaits_office(settings) and _sign_of_office(settings))
    if not says:
        return
    events = recorded_event_count(owner)
    if not events or (password_sign and events < last_promised(settings.log_home / "promises")):
        raise CannotRun(
            f"thiếu DATABASE_URL, địa chỉ cơ sở dữ liệu của sổ: {says}. Cơ sở dữ liệu nhúng trong "
            f"{settings.data / 'postgres'} không phải sổ đó"
        )


def refuse_missing_ledger(owner: str) -> None:
    """Raise CannotRun if the configured database has no ledger; nothing is created."""
    if recorded_event_count(owner) is None:
        raise CannotRun(
            both(
                "chưa có sổ nào trong cơ sở dữ liệu theo DATABASE_URL: xem lại địa chỉ đó; sổ "
                "mới thì "
                "chạy «thidua init»",
                "The database at DATABASE_URL has no ledger. Check the address, or begin one "
                "with «thidua load» or «thidua init».",
            )
        )


def refuse_mismatched_database(settings: Settings, owner: str) -> None:
    """Raise CannotRun if the database and the data directory belong to different ledgers.

    They do if none of the first events in the directory's promises file (the events confirmed to
    users) has the same hash in the database.
    """
    promises = settings.log_home / "promises"
    if (
        settings.database_url is None
        or not path_exists(promises)
        or not recorded_event_count(owner)
    ):
        return
    first = _first_promises(promises)
    with connect(owner) as connection:
        leaves = connection.execute(
            "select position, leaf from ledger.entries where position = any(%s)", (list(first),)
        ).fetchall()
    if leaves and all(bytes(leaf or b"") != first[position] for position, leaf in leaves):
        raise CannotRun(
            both(
                "cơ sở dữ liệu theo DATABASE_URL là của một sổ khác với sổ của thư mục dữ liệu "
                f"{settings.data}: hãy sửa DATABASE_URL hoặc THIDUA_DATA; chưa ghi gì",
                f"DATABASE_URL and the data directory {settings.data} belong to different "
                "ledgers. Correct one of them; nothing was recorded.",
            )
        )


def recorded_event_count(owner: str) -> int | None:
    """Return the number of events in a database; None if it has no ledger."""
    with connect(owner) as connection:
        try:
            return last_position(connection)
        except psycopg.errors.UndefinedTable, psycopg.errors.InvalidSchemaName:
            return None


def is_office(settings: Settings, origins: set[str]) -> bool:
    """Say whether settings or key names show that this is an office's ledger, not a demo."""
    has_own_origin = any(not origin.startswith("thidua.local/") for origin in origins)
    has_signs = not settings.demo and bool(
        _sign_of_office(settings) or settings.origin or has_own_origin
    )
    return has_signs or _awaits_office(settings)


def _awaits_office(settings: Settings) -> bool:
    """Say whether `thidua start` made this ledger, which is empty until its first page is used."""
    return path_exists(settings.data / FIRST_START)


def _sign_of_password(settings: Settings) -> str | None:
    """Return in words that the stored service password points to another database, or None."""
    if stored_login(settings.data) is None:
        return None
    return f"{password_file(settings.data)} là mật khẩu của dịch vụ vào cơ sở dữ liệu đó"


def _sign_of_log(settings: Settings) -> str | None:
    log = settings.log_home / "log"
    if not path_exists(policy_file(log)):
        return None
    return (
        f"{log} là nhật ký của một sổ, mà cơ sở dữ liệu của sổ đó không ở đây. Nếu sổ dùng "
        "PostgreSQL nhúng và dữ liệu đã mất thì phục hồi bằng «thidua restore»"
    )


def _sign_of_office(settings: Settings) -> str | None:
    if settings.demo:
        return None
    variables = {"THIDUA_PUBLIC_URL": settings.public_url, "THIDUA_ISSUER": settings.issuer}
    if set_variables := " và ".join(name for name, value in variables.items() if value):
        return f"đã đặt {set_variables}, nên đây là sổ của cơ quan. {_FOUNDING_ADVICE}"
    return None


def _first_promises(promises: Path) -> dict[int, bytes]:
    """Return the first promises of a ledger by position; empty if its beginning is unknown."""
    try:
        leaves = dict(islice(PromiseReader(promises).unread_promises(), _PROMISES_COMPARED))
    except MerkleError:  # reported when the file is written or verified
        return {}
    return leaves if 1 in leaves else {}
