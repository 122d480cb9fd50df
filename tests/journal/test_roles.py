"""The service's roles: one for each database, with a password that nobody changes behind a service's back."""

import contextlib
import os
import shutil
import tempfile
from pathlib import Path
from uuid import uuid4

import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo
from psycopg.sql import SQL, Identifier

from ledger.aggregates.unit import Unit
from ledger.journal.migrations import migrate
from ledger.journal.server.embedded import Server, ServerUnavailable
from ledger.journal.server.postgres import SetupProblem, database
from ledger.operations.bootstrap import ensure_read_models, prepare, upgrade
from ledger.projections.rebuilding import Rebuild
from ledger.projections.shipped import PROJECTIONS
from ledger.settings import Settings
from tests import server as place
from tests.journal.putting import UNDER, rename
from tests.journal.test_concurrency import at_once
from tests.opening import check_ledger, open_ledger

RULES = "local all thidua trust\nlocal all chu trust\nlocal all all scram-sha-256\n"

pytestmark = pytest.mark.database


@pytest.fixture(scope="module")
def strict():
    """The address of a server that asks every role but the owners for a password."""
    directory = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=place.place()))
    directory.chmod(0o711)
    with Server(directory / "data", fsync=False) as server:
        (server.cluster / "pg_hba.conf").write_text(RULES)
        with psycopg.connect(server.conninfo(), autocommit=True) as owner:
            owner.execute("select pg_reload_conf()")
            owner.execute("create role chu login")
            yield server.conninfo()
    shutil.rmtree(directory)


@pytest.fixture
def databases(strict):
    """Makes databases on that server, by name, for an owner; dropped at the end."""
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(psycopg.connect(strict, autocommit=True))

        def make(name=None, *, owner="thidua"):
            name = name or f"so_{uuid4().hex[:8]}"
            made = SQL("create database {} owner {}")
            server.execute(made.format(Identifier(name), Identifier(owner)))
            dropped = SQL("drop database {} with (force)").format(Identifier(name))
            stack.callback(server.execute, dropped)
            return make_conninfo(strict, dbname=name, user=owner)

        yield make


def settings(owner, data, **more):
    given = {"database_url": owner, "app_url": None, "data": data, **more}
    return Settings(_env_file=None).model_copy(update=given)


def works(service, unit="unit/PX01"):
    """Expect that a service can record and read at this address."""
    with contextlib.closing(open_ledger(service, pool=2)) as ledger:
        ledger.journal.decide(Unit, unit, rename, under=UNDER)
        with ledger.reading() as connection:
            connection.execute("select * from reading.unit")


def user(address):
    return conninfo_to_dict(address)["user"]


def test_a_second_ledger_on_the_server_leaves_the_first_its_password(databases, tmp_path):
    one, two = databases(), databases()
    first = prepare(one, settings(one, tmp_path / "1"))
    second = prepare(two, settings(two, tmp_path / "2"))
    works(first)
    works(second)
    assert user(first) != user(second)
    assert prepare(one, settings(one, tmp_path / "1")) == first
    with pytest.raises(Exception, match="permission denied"):
        works(make_conninfo(second, dbname=conninfo_to_dict(one)["dbname"]))


def test_starts_at_once_agree_on_one_role_and_one_password(databases, tmp_path):
    one, two = databases(), databases()
    services = []

    def start(owner, data):
        services.append(prepare(owner, settings(owner, data)))

    at_once(
        *[lambda: start(one, tmp_path / "1")] * 3,
        *[lambda: start(two, tmp_path / "2")] * 3,
    )
    assert len(set(services)) == 2
    for service in set(services):
        works(service)


def test_another_data_directory_changes_no_password_and_is_told_the_command(databases, tmp_path):
    owner = databases()
    service = prepare(owner, settings(owner, tmp_path / "1"))
    with pytest.raises(ServerUnavailable, match="«thidua migrate --new-password»"):
        prepare(owner, settings(owner, tmp_path / "2"))
    works(service)
    (tmp_path / "2").mkdir()
    shutil.copy(tmp_path / "1" / "service.pgpass", tmp_path / "2")
    works(prepare(owner, settings(owner, tmp_path / "2")), "unit/PX02")
    assert upgrade(owner, settings(owner, tmp_path / "3")) == []  # the owner needs no login for it


def test_a_server_without_room_for_the_service_is_not_taken_for_a_wrong_password(
    databases, tmp_path
):
    owner = databases()
    there = settings(owner, tmp_path)
    role = Identifier(user(prepare(owner, there)))
    password = (tmp_path / "service.pgpass").read_text()
    with psycopg.connect(owner, autocommit=True) as server:
        server.execute(SQL("alter role {} connection limit 0").format(role))
        with pytest.raises(psycopg.OperationalError, match="too many connections"):
            prepare(owner, there)
        server.execute(SQL("alter role {} connection limit -1").format(role))
    works(prepare(owner, there))
    assert (tmp_path / "service.pgpass").read_text() == password


def test_whoever_does_not_own_the_database_is_told_so(databases, tmp_path):
    stranger = make_conninfo(databases(), user="chu")
    with (
        pytest.raises(SetupProblem, match="không phải chủ"),
        database(stranger, tmp_path) as address,
    ):
        migrate(address, role=None)


def test_a_new_password_stops_no_running_service_and_the_old_one_ends(databases, tmp_path):
    owner = databases()
    there = settings(owner, tmp_path)
    service = prepare(owner, there)
    running = open_ledger(service, pool=2)
    assert running.journal.head()[0] == 0
    upgrade(owner, there, new_password=True)
    with psycopg.connect(owner, autocommit=True) as connection:
        ended = "select pg_terminate_backend(pid, 10000) from pg_stat_activity where usename = %s"
        connection.execute(ended, (user(service),))
    running.journal.decide(Unit, "unit/PX01", rename, under=UNDER)
    running.close()
    with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
        psycopg.connect(service)
    works(prepare(owner, there), "unit/PX02")


@pytest.mark.skipif(os.geteuid() != 0, reason="chỉ root mới đổi mật khẩu thay cho tài khoản khác")
def test_a_password_that_root_sets_can_be_read_by_the_account_of_the_service(databases, tmp_path):
    owner, data = databases(), tmp_path / "data"
    data.mkdir()
    os.chown(data, 65534, 65534)
    prepare(owner, settings(owner, data))
    upgrade(owner, settings(owner, data), new_password=True)
    found = (data / "service.pgpass").stat()
    assert (found.st_uid, found.st_mode & 0o777) == (65534, 0o600)


def test_a_ledger_served_by_thidua_app_keeps_that_role_and_its_password(databases, tmp_path):
    one, two = databases(), databases()
    (tmp_path / "service-password").write_text("mật-khẩu-cũ")
    migrate(one, password="mật-khẩu-cũ")
    ensure_read_models(one)
    works(make_conninfo(one, user="thidua_app", password="mật-khẩu-cũ"))
    service = prepare(one, settings(one, tmp_path))
    assert user(service) == "thidua_app"
    works(service, "unit/PX02")
    # Another one that the release before this made on the same server, whose password was reset.
    migrate(two)
    (tmp_path / "2").mkdir()
    (tmp_path / "2" / "service-password").write_text("đã-bị-thay")
    other = prepare(two, settings(two, tmp_path / "2"))
    works(other)
    assert user(other) != "thidua_app"
    works(make_conninfo(one, user="thidua_app", password="mật-khẩu-cũ"), "unit/PX03")


@pytest.mark.parametrize("own_name", [False, True])
def test_an_owner_who_may_make_no_role_is_told_the_two_statements_and_they_are_enough(
    databases, strict, tmp_path, own_name
):
    owner = databases(owner="chu")
    name = f"dich_vu_{uuid4().hex[:8]}" if own_name else None
    address = make_conninfo(owner, user=name, password="của riêng") if own_name else None
    there = settings(owner, tmp_path, app_url=address)
    for begin in (prepare, upgrade):
        with pytest.raises(ServerUnavailable, match="hãy chạy hai lệnh sau") as told:
            begin(owner, there)
    statements = [line for line in str(told.value).splitlines() if line.startswith("    ")]
    assert len(statements) == 2
    assert "của riêng" not in str(told.value)
    with psycopg.connect(strict, autocommit=True) as administrator:
        for statement in statements:
            administrator.execute(statement)
    service = prepare(owner, there)
    works(service)
    assert name is None or user(service) == name
    assert check_ledger(owner) == []


def test_an_owner_who_is_no_superuser_can_do_all_that_an_owner_does(databases, strict, tmp_path):
    with psycopg.connect(strict, autocommit=True) as administrator:
        administrator.execute("alter role chu createrole")
        owner = databases(owner="chu")
        there = settings(owner, tmp_path)
        works(prepare(owner, there))
        upgrade(owner, there, new_password=True)
        works(prepare(owner, there), "unit/PX02")
        assert Rebuild(owner, PROJECTIONS).run() == 2
        assert check_ledger(owner) == []
        administrator.execute("alter role chu nocreaterole")


def rights(owner):
    with psycopg.connect(owner) as connection:
        return connection.execute(
            "select 'table', oid::regclass::text, relacl::text from pg_class"
            " where relnamespace in ('ledger'::regnamespace, 'reading'::regnamespace)"
            " and relkind in ('r', 'v')"
            " union all select 'column', attrelid::regclass || attname, attacl::text"
            " from pg_attribute where attacl is not null and attrelid > 16384"
            " union all select 'function', oid::regprocedure::text, proacl::text from pg_proc"
            " where pronamespace = 'ledger'::regnamespace"
            " union all select 'schema', nspname, nspacl::text from pg_namespace"
            " where nspname in ('ledger', 'reading') order by 1, 2"
        ).fetchall()


def test_rights_that_a_restore_has_lost_are_given_again_at_the_next_migration(databases, tmp_path):
    owner = databases()
    service = prepare(owner, settings(owner, tmp_path))
    before = rights(owner)
    role = Identifier(user(service))
    with psycopg.connect(owner) as connection:
        for what in ("all tables in schema ledger", "all tables in schema reading"):
            connection.execute(SQL("revoke all on {} from {}").format(SQL(what), role))
        connection.execute(SQL("revoke update (name) on ledger.names from {}").format(role))
        connection.execute(SQL("revoke all on schema ledger, reading from {}").format(role))
        connection.execute(SQL("revoke all on function ledger.advance from {}").format(role))
        connection.execute("grant execute on function ledger.advance to public")
    with pytest.raises(Exception, match="permission denied"):
        works(service)
    assert prepare(owner, settings(owner, tmp_path)) == service
    works(service)
    assert [(kind, name) for kind, name, _ in rights(owner)] == [(k, n) for k, n, _ in before]
    assert {k: set(str(a)[1:-1].split(",")) for k, _, a in rights(owner) if k == "function"} == {
        k: set(str(a)[1:-1].split(",")) for k, _, a in before if k == "function"
    }


def test_a_start_that_finds_all_rights_in_place_writes_nothing(databases, tmp_path):
    owner = databases()
    prepare(owner, settings(owner, tmp_path))
    written = (
        "select max(xmin::text::bigint) from (select xmin from pg_class union all select xmin from"
        " pg_proc union all select xmin from pg_namespace union all select xmin from pg_description"
        " union all select xmin from pg_attribute) catalogue"
    )
    with psycopg.connect(owner, autocommit=True) as connection:
        before = connection.execute(written).fetchone()
        prepare(owner, settings(owner, tmp_path))
        assert connection.execute(written).fetchone() == before


@pytest.mark.parametrize(
    "name", ['Sổ "2025": a\\b', "so cai", "SO CAI", "s" * 63, "dòng\nmới"], ids=range(5)
)
def test_a_database_of_any_name_gets_a_role(databases, tmp_path, name):
    owner = databases(name)
    service = prepare(owner, settings(owner, tmp_path))
    works(service)
    assert prepare(owner, settings(owner, tmp_path)) == service


def test_a_renamed_database_keeps_its_role_and_a_copy_gets_its_own(databases, strict, tmp_path):
    owner = databases()
    service = prepare(owner, settings(owner, tmp_path / "1"))
    old, new = str(conninfo_to_dict(owner)["dbname"]), f"so_{uuid4().hex[:8]}"
    with psycopg.connect(strict, autocommit=True) as server:
        server.execute(
            SQL("create database {} template {}").format(Identifier(new), Identifier(old))
        )
        copy = make_conninfo(owner, dbname=new)
        copied = prepare(copy, settings(copy, tmp_path / "2"))
        works(copied)
        assert user(copied) != user(service)
        server.execute(SQL("drop database {} with (force)").format(Identifier(new)))
        server.execute(
            SQL("alter database {} rename to {}").format(Identifier(old), Identifier(new))
        )
        renamed = make_conninfo(owner, dbname=new)
        again = prepare(renamed, settings(renamed, tmp_path / "1"))
        assert user(again) == user(service)
        works(again)
        server.execute(
            SQL("alter database {} rename to {}").format(Identifier(new), Identifier(old))
        )
