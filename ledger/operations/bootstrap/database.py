"""Find and migrate the ledger's database at startup, and build missing read models.

An address is a PostgreSQL connection string. The `owner` address may change the schema; the
`service` address may only read and append events.
"""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext, suppress

import psycopg
from psycopg.conninfo import conninfo_to_dict

from ledger.english.phrases import phrase
from ledger.exports.reporting.access import shared_reader_warnings
from ledger.exports.reporting.layout import extend_schema
from ledger.journal.beside import code_keys
from ledger.journal.checking.checked_reads import CheckedReads, Damaged
from ledger.journal.checking.known_keys import next_signing_key
from ledger.journal.checking.verdict import WHAT_TO_DO
from ledger.journal.event_rows import last_position
from ledger.journal.migrations import APP_ROLE, migrate, needs_migration
from ledger.journal.server.addresses import for_role
from ledger.journal.server.connecting import check_address, connect, is_standby
from ledger.journal.server.logins import (
    PasswordUnknown,
    ServiceLogin,
    renew_password,
    service_login,
)
from ledger.journal.server.postgres import ServerUnavailable, database, no_connection
from ledger.journal.server.roles import other_databases_of, role_of, serving
from ledger.kernel.bilingual import both
from ledger.log.alarm import CannotRun
from ledger.log.appointment import appointed_witness_address
from ledger.operations.backup.interrupted import refuse_half_restored
from ledger.operations.bootstrap.log import keyring, log_view, missing_events, warn
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.database_checks import (
    refuse_hosting_settings,
    refuse_leftover_database,
    refuse_missing_ledger,
    refuse_second_database,
)
from ledger.projections import tables
from ledger.projections.rebuilding import Rebuild, Report
from ledger.projections.shipped import PROJECTIONS, projections
from ledger.settings import Settings, ledgers_in, office_data_directory


@contextmanager
def owner_address(
    settings: Settings, *, must_exist: bool = False, restores: bool = False
) -> Iterator[str]:
    """Yield the owner's address of the configured database, or else of the embedded one.

    With `must_exist`, no ledger is created. With `restores`, a database may be created next to an
    existing log, and an interrupted restore may continue. Raises CannotRun if the settings point
    to the wrong database, or an earlier restore was interrupted.
    """
    refuse_hosting_settings(settings)
    refuse_missing_owner(settings)
    _name_office_ledger(settings)
    refuse_second_database(settings, must_exist=must_exist, log_counts=not restores)
    with database(settings.database_url, settings.data, programs=settings.pg_bin) as owner:
        if not restores:
            refuse_half_restored(owner, settings.data)
            refuse_leftover_database(settings, owner)
        if must_exist:
            refuse_missing_ledger(owner)
        yield owner


def _name_office_ledger(settings: Settings) -> None:
    """Warn if a command names no ledger, and so takes the demo's although the office has one."""
    if settings.database_url is None and "data" not in settings.model_fields_set:
        for office in ledgers_in(office_data_directory().parent, office_data_directory().name):
            warn(
                both(
                    f"lệnh này dùng sổ trong {settings.data}, KHÔNG phải sổ của cơ quan trong "
                    f"{office}; lệnh cho sổ đó bắt đầu bằng «thidua --office»",
                    f"This command uses the ledger in {settings.data}, NOT the office's in "
                    f"{office}. For that one, use «thidua --office».",
                )
            )


def refuse_missing_owner(settings: Settings) -> None:
    """Raise CannotRun if THIDUA_APP_URL is set without DATABASE_URL.

    Otherwise a second database and new keys would be created beside the existing ledger.
    """
    if settings.app_url is not None and settings.database_url is None:
        raise CannotRun(
            "thiếu DATABASE_URL: THIDUA_APP_URL đã trỏ tới một sổ, nên không lập cơ sở dữ liệu "
            "nhúng và khóa mới bên cạnh sổ đó. Hãy đặt DATABASE_URL là địa chỉ của chủ cơ sở dữ "
            "liệu ấy, hoặc bỏ THIDUA_APP_URL để dùng sổ nhúng. Máy chỉ chạy nhật ký thì dùng "
            "«thidua log run»"
        )


def prepare(owner: str, settings: Settings, *, despite_damage: bool = False) -> str:
    """Migrate a database and its read models; return the service's address.

    A standby is used unchanged; raises ServerUnavailable if it belongs to another release.
    Raises Damaged if the read models cannot be rebuilt, unless `despite_damage` is set.
    """
    service = _service(owner, settings)
    with connect(owner) as connection:
        if is_standby(connection):
            if needs_migration(connection) or tables.has_stale_tables(connection, PROJECTIONS):
                raise ServerUnavailable(OUTDATED_STANDBY)
            return service.address
    migrate(owner, role=service.role, password=_password_of(service))
    _encrypt_code_keys(owner, settings)
    with suppress(Damaged) if despite_damage else nullcontext():
        ensure_read_models(owner, configured_read_check(settings))
    _extend_reports(owner, settings)
    if settings.app_url:
        with _blaming_app_url():
            check_address(settings.app_url)
    return service.address


OUTDATED_STANDBY = (
    "máy chủ PostgreSQL chỉ cho đọc (đang là máy dự phòng), mà cơ sở dữ liệu ở đó chưa được nâng "
    "cấp cho bản chương trình này: hãy chạy «thidua migrate» và «thidua rebuild» trên máy chủ chính"
)


def upgrade(owner: str, settings: Settings, *, new_password: bool = False) -> list[str]:
    """Migrate a database without logging in as the service; return the names of the files that ran.

    With `new_password`, the service's role gets a new password. That raises CannotRun unless this
    program is the one that stores the password.
    """
    if new_password:
        _renew_password(owner, settings)
    with connect(owner) as connection:
        service_roles = serving(connection)
    if service_roles and not settings.app_url:
        ran = migrate(owner, role=service_roles[0])
    else:
        service = _service(owner, settings)
        ran = migrate(owner, role=service.role, password=_password_of(service))
    _encrypt_code_keys(owner, settings)
    for obstacle in _extend_reports(owner, settings):
        warn(f"lược đồ reports chưa được nâng cấp hết, dịch vụ sẽ thử lại: {obstacle}")
    for says in shared_reader_warnings(owner):
        warn(says)
    return ran


def _encrypt_code_keys(owner: str, settings: Settings) -> None:
    """Encrypt the secrets of one-time sign-in codes that are unencrypted or under a former key.

    An old backup can bring such secrets at any time. They are left as they are if the application's
    current signing key is not available.
    """
    # An event about keys that cannot be decoded must not stop the verification that reports it.
    with suppress(LookupError, ValueError), connect(owner) as connection:
        if stored_keys := code_keys.stored_keys(connection):
            available = keyring(settings).readable_apps()
            signing_id = next_signing_key(connection).key_id
            if signing := next((key for key in available if key.k == signing_id), None):
                for write in code_keys.reencryption_writes(signing, stored_keys, available):
                    connection.execute(*write)


def _extend_reports(owner: str, settings: Settings) -> list[str]:
    """Create or upgrade the `reports` schema if it is in this database; return any obstacles."""
    return extend_schema(owner, home=True) if settings.reports and not settings.reports_url else []


def prepare_restored(owner: str, settings: Settings) -> str | None:
    """Prepare a restored database; return what an administrator must still do.

    The service's role may exist from before while its password is lost. Nobody uses this database
    yet, so the role gets a new password, unless it also serves other databases. It warns
    of what will keep the ledger from recording, or its log from publishing.
    """
    if missing := missing_events(settings, owner):
        warn(
            phrase(
                "CHÚ Ý: bản sao lưu này thiếu {missing}. Muốn ghi tiếp, hãy phục hồi bản mới hơn "
                "vào cơ sở dữ liệu trống; nếu không có thì báo thanh tra và các nhân chứng, chạy "
                "«thidua log succeed», rồi ghi lại theo văn bản các việc đã mất, kể cả lệnh xóa "
                "theo luật",
                missing=missing,
            )
        )
    if settings.witness is None and (address := appointed_witness_address(log_view(settings))):
        warn(
            phrase(
                "CHÚ Ý: sổ vẫn cần nhân chứng của nơi cũ, ở {address}; không gặp được nó thì việc "
                "mới ghi không được chứng thực. Nếu nơi đó thôi làm chứng: «thidua log "
                "release-witness»",
                address=address,
            )
        )
    try:
        try:
            prepare(owner, settings)
        except PasswordUnknown:
            with connect(owner) as connection:
                role = role_of(connection.info.dbname)
                if other_databases_of(connection, role):
                    raise
            renew_password(owner, settings.data)
            prepare(owner, settings)
    except ServerUnavailable as reason:
        return str(reason)
    except Damaged as damage:
        return f"{damage}; {WHAT_TO_DO}"
    return None


def _service(owner: str, settings: Settings) -> ServiceLogin:
    """Return the service's role and its address."""
    if settings.app_url:
        return ServiceLogin(_user_of(settings.app_url), settings.app_url)
    if settings.database_url is None:
        return ServiceLogin(APP_ROLE, for_role(owner, APP_ROLE))
    return service_login(owner, settings.data)


def _password_of(service: ServiceLogin) -> str | None:
    password = conninfo_to_dict(service.address).get("password")
    return None if password is None else str(password)


def _renew_password(owner: str, settings: Settings) -> None:
    if settings.app_url or settings.database_url is None:
        raise CannotRun(
            "chương trình chỉ giữ mật khẩu của vai trò do nó tự lập: khi có THIDUA_APP_URL, hãy "
            "đổi mật khẩu bằng ALTER ROLE rồi sửa biến đó; PostgreSQL nhúng không dùng mật khẩu"
        )
    if others := renew_password(owner, settings.data):
        warn(
            f"vai trò này còn phục vụ cơ sở dữ liệu {', '.join(others)}: hãy chép tệp "
            f"service.pgpass từ {settings.data} sang thư mục dữ liệu của nơi đó"
        )


def _user_of(address: str) -> str:
    """Return the role in an address."""
    with _blaming_app_url():
        if user := conninfo_to_dict(address).get("user"):
            return str(user)
        with connect(address) as connection:
            return connection.info.user


@contextmanager
def _blaming_app_url() -> Iterator[None]:
    """Report a database error in the block as a problem with THIDUA_APP_URL."""
    try:
        yield
    except (psycopg.OperationalError, psycopg.ProgrammingError) as error:
        raise no_connection("THIDUA_APP_URL", error) from error


def ensure_read_models(owner: str, checked_reads: CheckedReads | None = None) -> None:
    """Build the read models that are missing or outdated, from the recorded events.

    They are outdated if another version of the program filled them. The rebuild is announced.
    """
    with connect(owner) as connection:
        missing = tables.ensure(connection, PROJECTIONS)
        events = last_position(connection)
    if missing and events:
        english = f"Rebuilding missing or outdated read models from {events} events …"
        warn(both(REBUILDING_MESSAGE.format(names=", ".join(missing), events=events), english))
        rebuild(owner, missing, checked=checked_reads)


REBUILDING_MESSAGE = (
    "bảng đọc {names} chưa có hoặc do một phiên bản khác của chương trình lập: đang dựng lại từ "
    "{events} sự kiện (như thidua rebuild) …"
)


def rebuild(
    owner: str,
    names: list[str],
    report: Report = lambda *_: None,
    *,
    checked: CheckedReads | None = None,
    without_damaged: bool = False,
) -> int:
    """Rebuild read models over the owner's address; all if none is named. See `Rebuild`."""
    checked = checked or CheckedReads()
    work = Rebuild(owner, projections(names), checked=checked, without_damaged=without_damaged)
    return work.run(report)


class ServiceOverprivileged(Exception):
    """The service's address could rewrite the journal; the text says so, in Vietnamese."""


def refuse_owner(service: str) -> None:
    """Refuse to serve with an address that may change or delete recorded events."""
    with connect(service) as connection:
        row = connection.execute(
            "select current_user, (select rolsuper from pg_roles where rolname = current_user)"
            " or pg_has_role(current_user, relowner, 'usage')"
            " or has_table_privilege(oid, 'update') or has_table_privilege(oid, 'delete')"
            " or has_table_privilege(oid, 'truncate')"
            " from pg_class where oid = 'ledger.events'::regclass"
        ).fetchone()
    if row is None or row[1]:
        role = row[0] if row else "?"
        raise ServiceOverprivileged(
            f"vai trò {role} của dịch vụ có quyền sửa hoặc xóa sổ; hãy dùng vai trò chỉ được đọc "
            "và thêm (THIDUA_APP_URL), hoặc bỏ trống để dùng vai trò được tạo khi nâng cấp"
        )
