"""Read models replaced under people who read them: their rights stay, and their views are not lost."""

import psycopg
import pytest
from psycopg.sql import SQL, Identifier

from ledger.aggregates.unit import Unit
from ledger.journal.server.embedded import ServerUnavailable
from ledger.operations.bootstrap import ensure_read_models
from ledger.projections import tables
from ledger.projections.rebuilding import Rebuild
from ledger.projections.shipped import PROJECTIONS
from tests.journal.putting import UNDER, rename


@pytest.fixture
def reader(stand):
    """A role of an office's own reports, with rights on whole tables and on columns."""
    role = "báo cáo"
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute(SQL("create role {}").format(Identifier(role)))
        for right in (
            "usage on schema reading",
            "select on reading.unit",
            "select (unit) on reading.history",
        ):
            owner.execute(SQL("grant {} to {}").format(SQL(right), Identifier(role)))
        owner.execute("grant select on reading.cluster to public")
        yield role
        owner.execute(SQL("drop owned by {}").format(Identifier(role)))
        owner.execute(SQL("drop role {}").format(Identifier(role)))


def may(stand, role):
    with psycopg.connect(stand.owner) as owner:
        return owner.execute(
            "select has_table_privilege(%(r)s, 'reading.unit', 'select'),"
            " has_table_privilege(%(r)s, 'reading.unit', 'insert'),"
            " has_column_privilege(%(r)s, 'reading.history', 'unit', 'select'),"
            " has_table_privilege(%(r)s, 'reading.history', 'select'),"
            " has_table_privilege(%(r)s, 'reading.cluster', 'select')",
            {"r": role},
        ).fetchone()


RIGHTS = (True, False, True, False, True)


def test_a_rebuild_leaves_readers_their_rights(stand, reader):
    stand.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
    assert may(stand, reader) == RIGHTS
    Rebuild(stand.owner, PROJECTIONS).run()
    assert may(stand, reader) == RIGHTS


@pytest.mark.parametrize("empty", [True, False])
def test_an_upgrade_leaves_readers_their_rights(stand, reader, monkeypatch, empty):
    if not empty:
        stand.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
    monkeypatch.setattr(tables, "projection_fingerprint", lambda: "another")
    ensure_read_models(stand.owner)
    assert may(stand, reader) == RIGHTS
    monkeypatch.undo()
    ensure_read_models(stand.owner)


BEGIN = {"rebuild": lambda owner: Rebuild(owner, PROJECTIONS).run()}
WAYS = ["rebuild", "upgrade", "upgrade of an empty ledger"]
UNIT_TABLE = "select 'reading.unit'::regclass::oid"


@pytest.mark.parametrize("begin", WAYS)
def test_views_move_to_the_new_tables_with_all_they_have(stand, reader, monkeypatch, begin):
    if begin != "upgrade of an empty ledger":
        stand.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
    described = (
        "select oid, relowner, relacl::text, reloptions, obj_description(oid, 'pg_class')"
        " from pg_class where relname in ('Đơn vị', 'tren', 'sau', 'dem') order by oid"
    )
    role = Identifier(reader).as_string()
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute(
            'create view public."Đơn vị" with (security_barrier) as'
            " select * from reading.unit where unit like 'PX%' and unit <> '{}';"
            "comment on view public.\"Đơn vị\" is 'của phòng';"
            f'grant select on public."Đơn vị" to {role};'
            'create view public.tren as select unit from public."Đơn vị";'
            "create materialized view public.sau as select * from public.tren;"
            "create view public.dem as select count(*) from reading.unit;"
            f"alter view public.dem owner to {role}"
        )
        views, table = owner.execute(described).fetchall(), owner.execute(UNIT_TABLE).fetchone()
        if begin != "rebuild":
            monkeypatch.setattr(tables, "projection_fingerprint", lambda: "another")
        BEGIN.get(begin, ensure_read_models)(stand.owner)
        monkeypatch.undo()
        assert owner.execute(UNIT_TABLE).fetchone() != table
        assert owner.execute(described).fetchall() == views
        stand.journal.decide(Unit, "unit/PX02", rename, under=UNDER)
        owner.execute("refresh materialized view public.sau")
        assert ("PX02",) in owner.execute("select unit from public.sau").fetchall()
        units = owner.execute("select count(*) from reading.unit").fetchone()
        assert owner.execute("select * from public.dem").fetchone() == units
    ensure_read_models(stand.owner)


@pytest.mark.parametrize("begin", WAYS)
def test_views_that_cannot_move_are_named_before_any_work(stand, monkeypatch, begin):
    if begin != "upgrade of an empty ledger":
        stand.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute(
            "create materialized view public.sau as select * from reading.unit;"
            "alter table reading.unit add cu text;"  # as an earlier release might have had
            'create view public."Đơn vị" as select unit, cu from reading.unit'
        )
        before = owner.execute(UNIT_TABLE).fetchone()
        if begin != "rebuild":
            monkeypatch.setattr(tables, "projection_fingerprint", lambda: "another")
        named = r'"Đơn vị" \(.*unit\.cu\); sau \(khung nhìn cụ thể hóa.*lược đồ reports'
        with pytest.raises(ServerUnavailable, match=named):
            BEGIN.get(begin, ensure_read_models)(stand.owner)
        monkeypatch.undo()
        assert owner.execute(UNIT_TABLE).fetchone() == before
        assert owner.execute("select to_regclass('reading.unit__new')").fetchone() == (None,)
        owner.execute('drop materialized view public.sau; drop view public."Đơn vị"')
    Rebuild(stand.owner, PROJECTIONS).run()


def test_what_else_rests_on_a_read_model_is_named_too(stand):
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute("create table public.ghi_chu (unit text references reading.unit)")
        with pytest.raises(ServerUnavailable, match="ghi_chu_unit_fkey"):
            Rebuild(stand.owner, PROJECTIONS).run()
        owner.execute("drop table public.ghi_chu")


def test_a_read_model_that_came_back_without_rights_gets_them_at_the_next_start(stand):
    with psycopg.connect(stand.owner, autocommit=True) as owner:
        owner.execute("revoke all on reading.unit, reading.history from thidua_app")
    ensure_read_models(stand.owner)
    stand.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
