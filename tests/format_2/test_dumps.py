"""Every table comes back from a backup and from a dump, or the restore says that it does not."""

import re

import psycopg
import pytest
from psycopg.sql import SQL, Identifier

from ledger.operations.backup.tables import SCHEMAS
from tests.format_2.conftest import kept
from tests.operations.backup.conftest import answer
from tests.operations.backup.test_dump import dumped

# Any schema, also one that a later release adds; only read models and reports are made again from events.
EVERY_TABLE = """
    select schemaname, tablename, coalesce(obj_description(
               format('%I.%I', schemaname, tablename)::regclass), '') like 'not in backups%'
      from pg_tables
     where schemaname not in ('pg_catalog', 'information_schema', 'reading', 'reports')
       and (schemaname, tablename) <> ('public', 'migrations')
"""
FOREIGN_KEYS = """
    select array_agg(conname || ' ' || pg_get_constraintdef(oid) order by conname)
      from pg_constraint where contype = 'f'
"""


def contents(owner, *, temporary):
    with psycopg.connect(owner) as connection:
        return {
            f"{schema}.{table}": connection.execute(
                SQL("select t::text from {} t order by 1").format(Identifier(schema, table))
            ).fetchall()
            for schema, table, left_out in connection.execute(EVERY_TABLE).fetchall()
            if left_out == temporary
        }


def without(dump: bytes, tables: bytes) -> bytes:
    """A dump as `pg_dump --exclude-table-data` writes it."""
    return re.sub(rb"(?ms)^COPY %b .*?^\\\.\n" % tables, b"", dump)


@pytest.mark.parametrize("by", ["thidua backup", "pg_dump"])
def test_no_table_of_this_release_is_forgotten(upgraded, elsewhere, thidua, tmp_path, by):
    file, place = tmp_path / "so", elsewhere(upgraded)
    if by == "pg_dump":
        dumped(upgraded, file)
    else:
        assert thidua(upgraded, "backup", file)[0] == 0
    status, said, complained = thidua(place, "restore", file, "--complete")
    assert (status, "CHÚ Ý" in said) == (0, False), said + complained
    whole = contents(upgraded.owner, temporary=False)
    assert contents(place.owner, temporary=False) == whole
    assert len(whole["desk.letterheads"]) == 3
    assert [name for name, rows in contents(place.owner, temporary=True).items() if rows] == []
    assert answer(place.owner, FOREIGN_KEYS) == answer(upgraded.owner, FOREIGN_KEYS)
    other_schemas = {name.partition(".")[0] for name in whole} - {*SCHEMAS}
    assert other_schemas == set()  # their tables may still be empty here


def test_tables_that_a_dump_lacks_are_named(upgraded, elsewhere, thidua, tmp_path):
    file = tmp_path / "so.sql"
    file.write_bytes(without(kept("ledger.sql"), rb"desk\.(papers|letterheads)"))
    status, said, complained = thidua(elsewhere(upgraded), "restore", file, "--complete")
    assert status == 0, complained
    assert "CHÚ Ý: tệp này không có các bảng desk.letterheads, desk.papers, nên" in said


def test_a_dump_whose_papers_lack_their_files_is_refused(upgraded, elsewhere, thidua, tmp_path):
    file, place = tmp_path / "so.sql", elsewhere(upgraded)
    file.write_bytes(without(kept("ledger.sql"), rb"ledger\.files"))
    status, _, complained = thidua(place, "restore", file, "--complete")
    assert (status, "hỏng ở bảng papers" in complained) == (2, True), complained
    assert answer(place.owner, "select count(*) from ledger.events") == 0
