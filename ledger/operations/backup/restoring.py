"""Restore a ledger from a backup, completely or not at all.

First the whole backup is checked. Then its files are copied to their place, and the database is
filled in one transaction. After a crash before the commit, the database is empty and the same
command can be run again; after the commit, everything is restored.

The "log" is the transparency log of signed events, kept in files. If the backup may lack later
events, a restore mark blocks recording until a new log has begun, so that the old log never signs
a second history. `owner` is the connection string of the database's owner.
"""

import shutil
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any, BinaryIO, NamedTuple

from psycopg import Connection, DataError, IntegrityError
from psycopg.sql import SQL, Identifier

from ledger.english.phrases import phrase
from ledger.journal.erasure import ErasureCounts, erase_again
from ledger.journal.migrations import Migration, migrate, shipped_migrations
from ledger.journal.server.connecting import connect
from ledger.kernel.durable import make_directory
from ledger.kernel.system_errors import path_exists
from ledger.log.alarm import CannotRun
from ledger.log.beginning import policy_file
from ledger.log.restored import RestoreMark, write_restore_mark
from ledger.operations.backup.archive import BackupPart, Summary, parts, read_summary
from ledger.operations.backup.dump import dump_parts, dump_signers, is_dump, read_dump_summary
from ledger.operations.backup.files import unpack
from ledger.operations.backup.interrupted import holds_ledger, restore_draft_directory
from ledger.operations.backup.placing import place_files, refuse_older_log
from ledger.operations.backup.tables import ROW_FORMAT_SETTINGS, SCHEMAS, DumpedTable, root, tables
from ledger.operations.backup.taking import FILES, LedgerLocation
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import base64_of
from ledger.proofs.merkle.tree import EMPTY_ROOT

_PATIENCE_SECONDS = 3
_SEQUENCES = """
    select a.attname, pg_get_serial_sequence(%s, a.attname) from pg_attribute a
     where a.attrelid = %s::regclass and a.attnum > 0 and not a.attisdropped
       and pg_get_serial_sequence(%s, a.attname) is not null
"""
_FOREIGN_KEYS = """
    select n.nspname, t.relname, c.conname, pg_get_constraintdef(c.oid)
      from pg_constraint c join pg_class t on t.oid = c.conrelid
           join pg_namespace n on n.oid = t.relnamespace
     where c.contype = 'f' and c.conparentid = 0 and n.nspname = any(%s)
"""
# Counts other sessions. A service running on the empty ledger would continue in the restored one,
# without checking whether that is behind its transparency log.
_OTHER_SESSIONS = """
    select count(*) from pg_stat_activity
     where datname = current_database() and pid <> pg_backend_pid()
       and coalesce(backend_type, 'client backend') = 'client backend'
"""
_VIEWS = """
    select distinct v.oid::regclass::text
      from pg_depend d join pg_rewrite r on r.oid = d.objid join pg_class v on v.oid = r.ev_class
           join pg_class t on t.oid = d.refobjid
     where d.classid = 'pg_rewrite'::regclass and d.refclassid = 'pg_class'::regclass
       and t.relnamespace::regnamespace::text in ('ledger', 'reading')
       and v.relnamespace::regnamespace::text not in ('ledger', 'reading')
     order by 1
"""

Report = Callable[[str], None]


class Backup(NamedTuple):
    """A checked backup, or a checked dump made by PostgreSQL."""

    summary: Summary
    parts: Callable[[], Iterator[tuple[BackupPart, Iterator[bytes]]]]
    is_dump: bool
    signers: Mapping[str, VerifierKey | None] = {}
    """The application keys of a dump, whose summary lists none."""


def check_backup(file: BinaryIO) -> Backup:
    """Read a whole backup or dump and return it. Raises BackupUnusable if it is damaged."""
    if is_dump(file):
        summary = read_dump_summary(file)
        signers = dump_signers(file)
        return Backup(summary, partial(dump_parts, file), is_dump=True, signers=signers)
    summary = read_summary(file)
    return Backup(summary, partial(parts, file, summary), is_dump=False)


class RestoreResult(NamedTuple):
    """The result of a restore."""

    erased: ErasureCounts
    kept_log: bool
    """A log existed and was kept; it may contain events recorded after the backup."""
    log_elsewhere: bool
    """There are signed entries but no log here; another machine may know later events."""
    absent_tables: tuple[str, ...] = ()
    """Tables that the file lacks, as a dump of some schemas or tables does; they stay empty."""
    rights_in_doubt: bool = False
    """Whether roles, passwords or passes revoked after the backup may be valid again."""


def migrations_of(summary: Summary) -> list[Migration]:
    """Return the migrations that create a backup's tables. Raises CannotRun if one is unknown."""
    by_number = {migration.number: migration for migration in shipped_migrations()}
    candidates = [by_number.get(migration.number) for migration in summary.migrations]
    migrations = [migration for migration in candidates if migration is not None]
    if [m.digest for m in migrations] != [m.sha256 for m in summary.migrations]:
        raise CannotRun(
            phrase(
                "bản sao lưu do phiên bản {program} lập, có cấu trúc mà chương trình này chưa "
                "biết: hãy dùng phiên bản mới hơn. Chưa ghi gì",
                program=summary.program,
            )
        )
    return migrations


def refuse_occupied(owner: str) -> None:
    """Refuse a database with any event, command, file or name; empty tables are fine."""
    with connect(owner) as connection:
        if holds_ledger(connection):
            raise CannotRun(
                phrase(
                    "cơ sở dữ liệu này đã có một sổ: chỉ phục hồi vào cơ sở dữ liệu trống, không "
                    "bao giờ đè lên sổ đã có. Chưa ghi gì; hãy tạo cơ sở dữ liệu khác rồi chạy lại"
                )
            )


def restore(
    place: LedgerLocation, backup: Backup, *, complete: bool, report: Report
) -> RestoreResult:
    """Restore the ledger of a checked backup into an empty database and a data directory.

    `complete`: nothing was recorded after the backup, so the old log continues.
    """
    refuse_occupied(place.owner)
    migrations = migrations_of(backup.summary)
    _drop_empty_ledger(place.owner)
    draft = restore_draft_directory(place.data)
    shutil.rmtree(draft, ignore_errors=True)  # left by a crash
    make_directory(draft)  # from here on every other command refuses, until the restore is complete
    migrate(place.owner, migrations, role=None)
    with connect(place.owner) as connection:
        connection.execute(ROW_FORMAT_SETTINGS.format("off"))
        loading = _TableLoader(connection)
        for part, data in backup.parts():
            report(part.name)
            if part.name == FILES:
                unpack(data, draft)
                refuse_older_log(draft, place)
            else:
                schema, _, name = part.name.partition(".")
                loading.load(DumpedTable(name, part.columns, schema), data)
        restore_mark = _expect_complete(connection, backup)
        loading.end()
        erasures = erase_again(connection)
        if not complete and path_exists(policy_file(draft / "log")):  # else no log was signed here
            write_restore_mark(draft / "log", restore_mark)
        kept_log = place_files(draft, place)
        if not complete and backup.is_dump and restore_mark.root != EMPTY_ROOT:
            # A log that was stored with a dump may be as old as the dump, so mark it too.
            write_restore_mark(place.log_home / "log", restore_mark)
        # A crash before the commit leaves the log without its ledger. Then nothing can be
        # recorded, and the next run finds the log and keeps it.
    shutil.rmtree(draft, ignore_errors=True)
    log_elsewhere = restore_mark.root != EMPTY_ROOT and not path_exists(
        policy_file(place.log_home / "log")
    )
    absent = tuple(loading.unloaded_tables)
    return RestoreResult(erasures, kept_log, log_elsewhere, absent, rights_in_doubt=not complete)


class _TableLoader:
    """Fills the tables of a restored ledger while their triggers and foreign keys are off.

    So the tables may come in any order; a dump has them in alphabetical order.
    """

    def __init__(self, connection: Connection[Any]) -> None:
        self._connection = connection
        self._tables = {table.part: table for table in tables(connection)}
        self._temporary = {table.part for table in tables(connection, temporary=True)}
        self.unloaded_tables = list(self._tables)
        self._switch_triggers("disable")
        self._foreign_keys = connection.execute(_FOREIGN_KEYS, ([*SCHEMAS],)).fetchall()
        for schema, table, key, _ in self._foreign_keys:
            statement = SQL("alter table {} drop constraint {}")
            connection.execute(statement.format(Identifier(schema, table), Identifier(key)))

    def load(self, table: DumpedTable, data: Iterable[bytes]) -> None:
        """Load rows in place of those that migrations inserted; skip tables of temporary data."""
        if table.part in self._temporary:  # a dump has sessions and unsent letters too
            return
        if table.part not in self.unloaded_tables:
            raise CannotRun(
                phrase("bản sao lưu có bảng {part} mà cấu trúc của nó không có", part=table.part)
            )
        self.unloaded_tables.remove(table.part)
        name = table.identifier
        self._connection.execute(SQL("delete from {}").format(name))
        try:
            with self._connection.cursor() as cursor, cursor.copy(table.copy("from stdin")) as copy:
                for piece in data:
                    copy.write(piece)
        except (DataError, IntegrityError) as error:  # a dump has no checksum to show this before
            raise _damaged_error(table.name, error.diag.message_primary) from None
        full_name = f'{table.schema}."{table.name}"'
        for column, sequence in self._connection.execute(
            _SEQUENCES, (full_name, full_name, full_name)
        ):
            self._connection.execute(
                SQL("select setval(%s, max({})) from {}").format(Identifier(column), name),
                (sequence,),
            )

    def end(self) -> None:
        """Restore foreign keys and triggers. Raises CannotRun if a reference is dangling."""
        for schema, table, key, definition in self._foreign_keys:
            statement = SQL("alter table {} add constraint {} {}")
            try:
                self._connection.execute(
                    statement.format(Identifier(schema, table), Identifier(key), SQL(definition))
                )
            except IntegrityError as error:
                raise _damaged_error(table, error.diag.message_detail) from None
        self._switch_triggers("enable")

    def _switch_triggers(self, action: str) -> None:
        for table in self._tables.values():
            self._connection.execute(
                SQL("alter table {} {} trigger user").format(table.identifier, SQL(action))
            )


def _damaged_error(table: str, detail: str | None) -> CannotRun:
    return CannotRun(
        phrase(
            "bản sao lưu hỏng ở bảng {table}: {how}. Chưa phục hồi gì; hãy chép lại tệp từ nơi "
            "lưu, hoặc dùng bản khác",
            table=table,
            how=str(detail),
        )
    )


def _drop_empty_ledger(owner: str) -> None:
    """Drop the tables of an empty ledger, as the backup's may belong to another release."""
    with connect(owner) as connection:
        if not tables(connection):
            return
        _await_others_gone(connection)
        connection.execute("lock table ledger.head in access exclusive mode")
        if holds_ledger(connection):
            raise CannotRun(phrase("có người vừa ghi vào sổ này: chưa phục hồi gì"))
        if views := [name for (name,) in connection.execute(_VIEWS)]:
            raise CannotRun(
                phrase(
                    "khung nhìn {views} lấy dữ liệu từ sổ trống trong cơ sở dữ liệu này: hãy lưu "
                    "định nghĩa, xóa khung nhìn đó rồi chạy lại, và lập lại sau khi phục hồi",
                    views=", ".join(views),
                )
            )
        for schema in (*SCHEMAS, "reading"):
            connection.execute(SQL("drop schema if exists {} cascade").format(Identifier(schema)))
        connection.execute("drop table public.migrations")


def _await_others_gone(connection: Connection[Any]) -> None:
    """Wait briefly for other sessions to end. Raises CannotRun if the database stays in use."""
    end = time.monotonic() + _PATIENCE_SECONDS
    while connection.execute(_OTHER_SESSIONS).fetchone() != (0,):
        if time.monotonic() > end:
            raise CannotRun(
                phrase(
                    "chương trình khác đang dùng cơ sở dữ liệu này: hãy dừng dịch vụ, đóng các kết "
                    "nối khác rồi chạy lại. Chưa phục hồi gì"
                )
            )
        time.sleep(0.05)
        connection.execute("select pg_stat_clear_snapshot()")


def _expect_complete(connection: Connection[Any], backup: Backup) -> RestoreMark:
    """Check the loaded events against the backup's summary; return a mark of the restore.

    Raises CannotRun if the last position, the number of events or the Merkle root differs. A backup
    of a ledger from which events were deleted has fewer events than positions.
    """
    summary = backup.summary
    rows = {} if backup.is_dump else {part.name: part.rows for part in summary.parts}
    events = rows.get("ledger.events", summary.position)
    counts = connection.execute(
        "select position, (select count(*) from ledger.events) from ledger.head"
    )
    tree_root = root(connection)
    if counts.fetchone() != (summary.position, events) or (
        summary.root not in {None, base64_of(tree_root)}
    ):
        raise CannotRun(
            phrase(
                "bản sao lưu không có đủ {position} sự kiện như nó nói: chưa phục hồi gì",
                position=summary.position,
            )
        )
    return RestoreMark(summary.origin or "", summary.position, tree_root, summary.made_at)
