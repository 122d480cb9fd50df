"""Nothing is vouched for that a synchronous standby lacks, and no cache outlasts a lost history."""

import shutil
import signal
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from contextvars import copy_context
from datetime import timedelta
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import make_conninfo
from starlette.testclient import TestClient

from api.app import create_app
from api.switchboard.application import Switchboard
from ledger.accounts import sessions
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.unit import Unit
from ledger.inspection.case_files.cases import open_case
from ledger.journal.reckoning import reckoned
from ledger.journal.recorder import DATABASE_AWAY
from ledger.journal.server import replication
from ledger.journal.server.replication import NotReplicated, is_not_replicated
from ledger.kernel.refusals import Unknown
from ledger.mail import letters
from ledger.mail.delivery import Mail, MailFile, deliver
from ledger.operations.bootstrap import prepare
from ledger.proofs.signing.promises import Promises, last_promised
from ledger.questions.inspecting.log_root import log_root
from ledger.rulebook.regulation import from_text
from ledger.settings import Settings
from tests import server as place
from tests.api.office import CARD, HELD, LINES, TODAY, UNIT, People, Web, application, furnish
from tests.conftest import Stand
from tests.failover.machine import frozen
from tests.journal.putting import HEAD, PAPER, UNDER, rename, under
from tests.journal.test_restarts import Restarting
from tests.log.logged import Logged
from tests.log.test_running import until
from tests.opening import open_ledger
from tests.operations.hosting.test_switchboard import found, status
from tests.operations.hosting.wards import registered
from tests.regulations.ward import WARD

pytestmark = pytest.mark.slow

PATIENCE_SECONDS = 20
WAITING = "from pg_stat_activity where wait_event = 'SyncRep'"


class Primary(Restarting):
    """A server that can be made to wait for a standby."""

    def ask(self, statement):
        with psycopg.connect(self.owner, autocommit=True) as owner:
            cursor = owner.execute(statement)
            return [] if cursor.description is None else cursor.fetchall()

    def until(self, statement):
        until(lambda: self.ask(statement))

    def wait_for(self, standby):
        """Name the synchronous standby. The checkpointer tells the sessions, so it is waited for."""
        self.ask(f"alter system set synchronous_standby_names = '{standby}'")
        self.ask("select pg_reload_conf()")
        self.until(f"select where current_setting('synchronous_standby_names') = '{standby}'")
        self.ask("checkpoint")

    @contextmanager
    def standby(self, directory):
        """Within the block, PostgreSQL's own receiver of the write-ahead log confirms commits."""
        with (self.server.cluster / "pg_hba.conf").open("a") as rules:
            rules.write("local replication all trust\n")
        self.ask("select pg_reload_conf()")
        directory.mkdir()
        ((program,),) = self.ask("select setting from pg_config where name = 'BINDIR'")
        address = make_conninfo(self.owner, application_name="du_phong")
        command = [f"{program}/pg_receivewal", "--synchronous", "-D", directory, "-d", address]
        with subprocess.Popen(command) as receiver:
            try:
                self.until("select from pg_stat_replication where sync_state = 'sync'")
                yield receiver
            finally:
                receiver.kill()

    @contextmanager
    def sessions_frozen(self):
        """Freeze the open sessions, each between two transactions; new ones work."""
        others = "from pg_stat_activity where backend_type = 'client backend'"
        with ExitStack() as stack, psycopg.connect(self.owner, autocommit=True) as owner:
            while True:
                pids = owner.execute(f"select pid {others} and pid <> pg_backend_pid()").fetchall()
                stopped = stack.enter_context(frozen(*(pid for (pid,) in pids)))
                busy = "(state, wait_event) is distinct from ('idle', 'ClientRead')"
                if not owner.execute(
                    f"select {others} and pid = any(%s) and {busy}", (stopped,)
                ).rowcount:
                    break
                stack.close()
            yield

    def opened(self, *, patience=0.6, **given):
        ledger = open_ledger(make_conninfo(self.owner, user="thidua_app"), pool=4, **given)
        ledger.today = lambda: TODAY
        ledger._recorder._pool.standbys.patience = patience
        return closing(ledger)


@pytest.fixture(scope="module")
def furnished():
    with tempfile.TemporaryDirectory(dir=place.place()) as directory:
        Path(directory).chmod(0o755)
        primary = Primary(Path(directory))
        embedded = {"database_url": None, "app_url": None}
        prepare(primary.owner, Settings(_env_file=None).model_copy(update=embedded))
        with primary.opened() as ledger:
            furnish(ledger)
        yield primary
        primary.stop()


@pytest.fixture
def primary(furnished, monkeypatch):
    monkeypatch.setattr(replication, "BRIEF_WAIT_SECONDS", 0.3)
    monkeypatch.setattr(replication, "WAIT_SECONDS", 0.6)
    yield furnished
    furnished.wait_for("")


@pytest.fixture(scope="module")
def serving():
    people = People()
    app = application(people)
    return lambda ledger: Web(Stand("", "", ledger), people, app)


@contextmanager
def unconfirmed():
    with pytest.raises(DATABASE_AWAY) as raised:
        yield
    assert is_not_replicated(raised.value)


@pytest.mark.parametrize("how", ["pg_cancel_backend", "pg_terminate_backend", "restart"])
def test_an_act_whose_wait_was_interrupted_is_vouched_for_by_no_host(primary, tmp_path, how):
    file, stream = tmp_path / "promises", f"unit/{how}"

    def put(ledger):
        return ledger.journal.decide(Unit, stream, rename, under=under(how), content=b"1")

    primary.wait_for("du_phong")
    with (
        primary.opened(patience=PATIENCE_SECONDS, promises=Promises(file)) as one,
        ThreadPoolExecutor(1) as thread,
    ):
        putting = thread.submit(put, one)
        primary.until(f"select {WAITING}")
        if how == "restart":
            primary.stop()
            primary.start()
        else:
            primary.ask(f"select {how}(pid) {WAITING}")
        assert isinstance(putting.exception(), DATABASE_AWAY)
        (visible,) = one.journal.history(stream)
    for vouch in (
        put,
        lambda ledger: ledger.journal.original_receipt(under(how), b"1"),
        lambda ledger: ledger.journal.events_of_command(HEAD.person, how),
        lambda ledger: ledger.journal.record([], under=UNDER),
        lambda ledger: log_root(ledger, visible.position),
    ):
        with primary.opened(promises=Promises(file)) as other, unconfirmed():
            vouch(other)
    assert last_promised(file) == 0
    primary.wait_for("")
    with primary.opened(promises=Promises(file)) as other:
        assert put(other)[:2] == ((visible,), True)
    assert last_promised(file) == visible.position


def test_without_its_standby_a_service_reads_and_with_it_writes_at_once(primary, serving, tmp_path):
    def submit():
        return web.post(f"{CARD}/submissions", {"lines": LINES}, UNIT, idempotency_key="nop")

    def keep_file():
        return ledger.keep_file(b"%PDF", "application/pdf", by=HEAD, command="tep")

    with primary.opened() as ledger, primary.opened() as other:
        web, session = serving(ledger), sessions.begin(ledger, "p-thanhtra")
        primary.ask("update desk.sessions set seen = seen - interval '10 minutes'")
        primary.wait_for("du_phong")
        answer = submit()
        assert (answer.status_code, "Retry-After" in answer.headers) == (503, True)
        assert "cùng mã lệnh" in answer.json()["detail"]
        head = ledger.journal.head()[0]

        def crowding(n):
            with unconfirmed():
                ledger.journal.decide(Unit, f"unit/D{n}", rename, under=UNDER)

        with ThreadPoolExecutor(12) as crowd:
            list(crowd.map(crowding, range(12)))
        assert submit().status_code == 503
        assert (ledger.journal.head()[0], primary.ask(f"select {WAITING}")) == (head, [])
        assert web.get("/v1/events").status_code == 200
        assert sessions.person_of(ledger, session) == "p-thanhtra"
        assert primary.ask("select from desk.sessions where seen > now() - interval '5 minutes'")
        for _ in range(2):
            with unconfirmed():
                other.keep_file(b"%PDF", "application/pdf", by=HEAD, command="tep")
        with primary.standby(tmp_path / "wal"):
            answer = submit()
            assert (answer.status_code, answer.json()["position"]) == (200, head)
            assert keep_file().again
            assert ledger.journal.decide(Unit, "unit/D0", rename, under=UNDER).position == head + 1


def test_a_repeated_write_of_the_desk_that_changes_nothing_waits_too(primary):
    person, people = "p-thanhtra", People()
    with primary.opened() as ledger:
        web = Web(Stand("", "", ledger), people, create_app(ledger, people.identity))
        session = sessions.begin(ledger, person)
        other = sessions.mark_of(sessions.begin(ledger, person))
        ((season,),) = primary.ask("select season from reading.season limit 1")
        primary.wait_for("du_phong")
        for write in (
            lambda: sessions.end(ledger, session),
            lambda: letters.set_subscription(ledger, "p-thoi", wanted=False),
            lambda: open_case(ledger, person, title="Hồ sơ", season=season, once="mot-lan"),
        ):
            for _ in range(2):
                with unconfirmed():
                    write()
        for _ in range(2):
            ended = web.client.post("/sessions", data={"mark": other}, headers=web.bearer(person))
            assert ended.status_code == 503


def test_one_of_many_ledgers_opens_for_reading_without_the_standby(primary, tmp_path):
    with registered(primary.owner, tmp_path, "an") as wards:
        found(wards, "an")
        with Switchboard(wards) as app, TestClient(app) as client:
            assert status(client, "an") == 200
        primary.wait_for("du_phong")
        try:
            with Switchboard(wards) as app, TestClient(app) as client:
                assert status(client, "an") == 200
        finally:
            primary.wait_for("")


def test_an_act_behind_the_waiting_commit_of_a_dead_host_gives_up(primary):
    primary.wait_for("du_phong")
    with primary.opened() as ledger:
        with closing(psycopg.connect(primary.owner)) as dead:
            dead.pgconn.send_query(b"select ledger.advance(0)")
            primary.until(f"select {WAITING}")
        with unconfirmed():
            ledger.journal.decide(Unit, "unit/SAU", rename, under=UNDER)
        assert len(primary.ask("select from pg_stat_activity where wait_event_type = 'Lock'")) == 0


def test_the_log_signs_nothing_that_a_silent_standby_lacks(primary, tmp_path):
    primary.wait_for("du_phong")
    with primary.opened() as ledger, primary.standby(tmp_path / "wal") as receiver:
        service = make_conninfo(primary.owner, user="thidua_app")
        logged = Logged(Stand(primary.owner, service, ledger), tmp_path / "log")
        head = logged.record()
        assert logged.round() == set()
        receiver.send_signal(signal.SIGSTOP)
        with unconfirmed():
            logged.record()
        assert logged.round() != set()
        assert (logged.view.integrated_size(), logged.signer.last().size) == (head, head)
        receiver.send_signal(signal.SIGCONT)
        assert logged.round() == set()
        assert logged.signer.last().size == head + 1


def test_a_letter_waits_for_the_standby_and_is_sent_once(primary, tmp_path):
    mail = Mail(MailFile(tmp_path / "thư"), "Sổ", "so@phuong.example", "")
    with primary.opened() as ledger:
        primary.wait_for("du_phong")
        letter = letters.NewLetter("p-thanhtra", "Nhắc việc", "Nội dung")
        with unconfirmed():
            ledger.journal.wait_replicated(briefly=True)
        with pytest.raises(NotReplicated):
            letters.queue(ledger, "OWED", letters.Round(TODAY, 1), [letter])
        (due,) = letters.due(ledger)
        with pytest.raises(NotReplicated):
            deliver(ledger, mail)
        with pytest.raises(NotReplicated):
            letters.claim(ledger, due.id)
        assert not mail.transport.path.exists()
        primary.wait_for("")
        deliver(ledger, mail)
        deliver(ledger, mail)
    assert mail.transport.path.read_text().count("Nội dung") == 1


def test_a_role_that_ended_after_a_failover_lost_events_reads_on_no_host(primary, serving):
    cluster = primary.server.cluster
    lagging = cluster.with_name("lagging")
    primary.stop()
    subprocess.run(["/bin/cp", "-a", cluster, lagging], check=True)
    primary.start()
    with primary.opened() as one, primary.opened() as other:
        for _ in range(3):
            one.journal.decide(Unit, "unit/MAT", rename, under=UNDER)
        web = serving(one)
        rules, stream = from_text(WARD), IssuedRegulation.stream_id(from_text(WARD).id)
        one.journal.decide(
            IssuedRegulation,
            stream,
            lambda state: state.issue(rules, WARD, council=None, document=PAPER),
            under=UNDER,
        )
        assert one.regulations.by_id(rules.id) == rules
        assert web.get("/v1/events").status_code == 200
        primary.stop()
        shutil.rmtree(cluster)
        lagging.rename(cluster)
        primary.start()
        body, role = HELD["p-thanhtra"]
        other.journal.decide(
            RoleBinding,
            "role/p-thanhtra",
            lambda roles: roles.end(body, role, to_day=TODAY - timedelta(days=1)),
            under=UNDER,
        )
        assert web.get("/v1/events").status_code == 403
        with pytest.raises(Unknown):
            one.regulations.by_id(rules.id)


def test_an_answer_is_not_kept_from_one_server_to_the_next_though_the_head_is_the_same(primary):
    """It may have come from events after the last look, which the next server never had."""
    given = []
    last = reckoned(lambda _: given[-1])

    def request(answer):
        ledger.cache.refresh()
        given.append(answer)
        assert last(ledger.reckoning()) == ledger.cache.cached_result("name", lambda: answer)
        return ledger.cache.cached_result("name", lambda: answer)

    with primary.opened() as ledger:
        assert [copy_context().run(request, n) for n in (1, 2)] == [1, 1]
        primary.stop()
        primary.start()
        assert [copy_context().run(request, n) for n in (3, 4)] == [3, 3]
