"""Schema `reports`: equal to the feeds, upgraded under readers, and shared by several ledgers."""

import subprocess
import time
from contextlib import closing

import psycopg
import pytest
from eventsourcing.persistence import ProgrammingError
from psycopg.conninfo import make_conninfo
from psycopg.sql import SQL, Identifier

from ledger.exports.reporting import access
from ledger.exports.reporting import keeper as keeping
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.exports.reporting.layout import TABLES, extend_schema
from ledger.journal import recorder
from ledger.journal.server.addresses import address_for
from ledger.journal.server.programs import Programs, SetupProblem
from ledger.operations.bootstrap import prepare, rebuild
from ledger.questions.reporting.feeds import FEEDS
from ledger.settings import Settings
from tests import server
from tests.acts.conftest import FIRST, PAPER, STANDING, A, office, template
from tests.acts.test_names import LAW, NAME, OF, disciplined
from tests.exports.reporting.reading import LOG, ask, copied, fed, role

__all__ = ["disciplined", "office", "template"]

OTHER = "xa.example.vn/so"


def catch_up(stand, address=None, log=None):
    owner = None if address else stand.owner
    keeper = ReportKeeper(stand.ledger, address or stand.service, log=log, owner=owner)
    with closing(keeper):
        return keeper.catch_up()


def test_every_table_and_column_has_a_comment_and_a_type_to_count_with(stand):
    columns = ask(
        stand.owner,
        "select relname, attname, atttypid::regtype::text, obj_description(c.oid, 'pg_class'),"
        " col_description(c.oid, attnum) from pg_class c join pg_attribute on attrelid = c.oid"
        " where relnamespace = 'reports'::regnamespace and relkind = 'r' and attnum > 0",
    )
    assert {row[0] for row in columns} == {table.name for table in TABLES}
    assert [row for row in columns if not all(row)] == []
    assert {row[:3] for row in columns} >= {
        ("scores", "agreed", "numeric"),
        ("awards", "decided_on", "date"),
        ("eligibility", "provisional", "boolean"),
    }


def test_neither_a_person_nor_a_reason_is_there_so_erasure_has_nothing_to_do(disciplined):
    stand = disciplined.stand
    for erased in (False, True):
        if erased:
            disciplined.put("person.erase", STANDING, **LAW, **OF)
        assert catch_up(stand) == stand.journal.head()[0]
        every = [ask(stand.owner, SQL("table {}").format(table.identifier)) for table in TABLES]
        assert copied(stand.owner)["eligibility"]
        for text in (NAME, OF["person"], STANDING.person, LAW["reason"]):
            assert text not in str(every)
    personal = {
        (n, c.name) for n, feed in FEEDS.items() for c in feed.column_definitions if c.personal
    }
    assert not personal & {(table.name, name) for table in TABLES for name in table.column_names}


def test_a_fact_brings_rows_and_its_declared_error_deletes_them(office):
    stand = office.stand
    catch_up(stand)
    before = len(copied(stand.owner)["eligibility"])
    (fact,) = office.put(
        "conduct.record-discipline", STANDING, FIRST, code="KL1", form="WARNING", leader=True,
        person="n-001", document=PAPER, on_behalf_of="UBQ", **office.of(A),
    ).events  # fmt: skip
    catch_up(stand)
    assert len(copied(stand.owner)["eligibility"]) > before
    office.put("event.declare-error", STANDING, position=fact.position, reason="ghi nhầm")
    catch_up(stand)
    assert len(copied(stand.owner)["eligibility"]) == before
    assert copied(stand.owner) == fed(stand.ledger)
    sources = "select log, council_name is not null, position, recorded_at from reports.sources"
    assert ask(stand.owner, sources) == [(LOG, True, *stand.journal.head())]


@pytest.mark.parametrize(
    "change",
    [
        "update reports.sources set definition = 'of another release'",
        "update reports.tracking set mark = 'of another history'",
        "update reports.tracking set notification_id = notification_id + 1",
        "rebuild",
    ],
)
def test_rows_of_another_release_or_history_are_replaced_under_views_and_readers(
    disciplined, change
):
    stand = disciplined.stand
    catch_up(stand)
    ask(stand.owner, "create view public.mine as select unit from reports.eligibility")
    ask(stand.owner, "update reports.eligibility set unit = unit || '-stale'")
    stale = "select bool_and(unit like '%-stale') from mine"
    with psycopg.connect(stand.owner) as reader:
        reader.execute("set transaction isolation level repeatable read")
        assert reader.execute(stale).fetchone() == (True,)
        if change == "rebuild":
            rebuild(stand.owner, [])
        else:
            ask(stand.owner, change)
        catch_up(stand)
        assert reader.execute(stale).fetchone() == (True,)
    assert copied(stand.owner) == fed(stand.ledger)


def test_an_open_transaction_delays_a_new_column_but_neither_the_start_nor_the_rows(disciplined):
    stand = disciplined.stand
    ask(stand.owner, "alter table reports.eligibility drop column merit")
    with (
        psycopg.connect(stand.owner) as reader,
        closing(ReportKeeper(stand.ledger, stand.service, owner=stand.owner)) as keeper,
    ):
        reader.execute("table reports.eligibility")
        prepare(stand.owner, Settings(database_url=None, app_url=None))
        keeper.catch_up()
        assert "eligibility" in keeper.trouble()
        assert reader.execute("table reports.eligibility").rowcount
    catch_up(stand)
    assert copied(stand.owner) == fed(stand.ledger)


def test_an_office_s_own_table_of_the_same_name_is_left_alone(stand):
    ask(stand.owner, "drop table reports.awards; create table reports.awards as select 'x' as log")
    (obstacle,) = extend_schema(stand.owner, home=True)
    assert obstacle.startswith("awards: ")
    catch_up(stand, log="x")
    assert ask(stand.owner, "table reports.awards") == [("x",)]


def test_a_reader_reads_reports_later_tables_too_and_nothing_else(disciplined):
    stand, name = disciplined.stand, role()
    password = access.make_reader(stand.owner, name)
    ask(stand.owner, "drop table reports.eligibility")
    catch_up(stand)
    reader = address_for(stand.owner, name, password)
    assert copied(reader) == fed(stand.ledger)
    reached = ask(
        reader,
        "select distinct relnamespace::regnamespace::text, privilege from pg_class,"
        " unnest(array['select', 'insert', 'update', 'delete', 'truncate']) privilege"
        " where oid > 16384 and relkind in ('r', 'v') and has_table_privilege(oid, privilege)",
    )
    assert reached == [("reports", "select")]
    assert access.make_reader(stand.owner, name) is None
    for refused in ("thidua_app", "thidua", "pg_x", "", "x" * 64):
        with pytest.raises(SetupProblem):
            access.make_reader(stand.owner, refused)


def test_a_role_that_reads_everything_can_dump_a_ledger_s_database(disciplined, tmp_path):
    stand, name = disciplined.stand, role()
    catch_up(stand)
    ask(stand.owner, SQL("create role {} login in role pg_read_all_data").format(Identifier(name)))
    ((database,),) = ask(stand.owner, "select current_database()")
    given = SQL("grant connect on database {} to {}")
    ask(stand.owner, given.format(Identifier(database), Identifier(name)))
    program = Programs.locate(None, None, copies=tmp_path).folder / "pg_dump"
    address = make_conninfo(stand.owner, user=name)
    done = subprocess.run([program, address], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
    assert "COPY reports.eligibility" in done.stdout


def test_a_keeper_that_alone_cannot_connect_is_told_after_a_while(stand, monkeypatch):
    name = role()
    ask(stand.owner, SQL("create role {} login connection limit 0").format(Identifier(name)))
    monkeypatch.setattr(recorder, "POOL_WAIT_SECONDS", 0.05)
    monkeypatch.setattr(keeping, "OUTAGE_GRACE_SECONDS", 0.2)
    address, ends = make_conninfo(stand.service, user=name), time.monotonic() + 30
    with ReportKeeper(stand.ledger, address, owner=stand.owner) as keeper:
        while (says := keeper.trouble()) is None and time.monotonic() < ends:
            ask(stand.owner, "select")
    assert says, "nothing was told"


def test_in_a_shared_database_a_ledger_reaches_its_own_rows_only(disciplined, postgres):
    stand, roles = disciplined.stand, {LOG: role(), OTHER: role()}
    with server.database(postgres) as owner:
        writers = {
            log: address_for(owner, name, access.admit_writer(owner, log, name))
            for log, name in roles.items()
        }
        ask(owner, "drop table reports.eligibility")
        assert extend_schema(owner) == []  # a later release's table is guarded too
        for log, address in writers.items():
            catch_up(stand, address, log)
        with pytest.raises(SetupProblem):
            access.admit_writer(owner, OTHER, roles[LOG])
        with pytest.raises(ProgrammingError, match="row-level security"):
            catch_up(stand, writers[LOG], OTHER)
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            ask(writers[LOG], "update reports.writers set log = ''")
        tracked = "select application_name from reports.tracking"
        assert ask(writers[LOG], tracked) == [(LOG,)]
        for table in TABLES[1:]:
            ask(writers[LOG], SQL("delete from {}").format(table.identifier))
        assert not any(copied(owner).values())
        assert copied(owner, OTHER) == fed(stand.ledger)
        assert ask(owner, tracked) == [(OTHER,)]


def test_a_ledger_does_not_reach_the_rows_of_a_guest_in_its_own_database(stand):
    name = role()
    with psycopg.connect(stand.owner) as reader:
        reader.execute("table reports.scores")
        with pytest.raises(SetupProblem, match="chạy lại"):
            access.admit_writer(stand.owner, OTHER, name)
    assert ask(stand.owner, "select 1 from reports.writers where log = %s", OTHER) == []
    assert ask(stand.owner, "select 1 from pg_roles where rolname = %s", name) == []
    catch_up(
        stand, address_for(stand.owner, name, access.admit_writer(stand.owner, OTHER, name)), OTHER
    )
    catch_up(stand)
    assert ask(stand.service, "select log from reports.sources") == [(LOG,)]
    assert len(ask(stand.owner, "table reports.sources")) == 2


def test_an_owner_who_may_not_create_roles_is_told_what_to_ask_for(postgres):
    boss, name = role(), role()
    with server.database(postgres) as superuser:
        ((database,),) = ask(superuser, "select current_database()")
        given = SQL("create role {0} login; alter database {1} owner to {0}")
        ask(superuser, given.format(Identifier(boss), Identifier(database)))
        owner = make_conninfo(superuser, user=boss)
        with pytest.raises(SetupProblem, match=f'create role "{name}" login'):
            access.make_reader(owner, name)
        ask(superuser, SQL("create role {} login").format(Identifier(name)))
        assert access.make_reader(owner, name) is None
        assert ask(make_conninfo(owner, user=name), "table reports.sources") == []
