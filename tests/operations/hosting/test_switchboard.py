"""One service for many ledgers: opening, closing, background work, damage and floods."""

import os
import re
import shutil
import signal
import socket
import threading
from base64 import b64encode
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import replace
from datetime import date
from hashlib import sha256

import anyio
import httpx2
import psycopg
import pytest
from starlette.testclient import TestClient

from api import heavy_work
from api.problems import NotServed
from api.routes import events as routes
from api.sign_in.sessions import COOKIE
from api.switchboard import scheduler
from api.switchboard.application import Switchboard
from api.switchboard.ledgers import Limits
from ledger.accounts.sessions import begin
from ledger.importing.season_files import init
from ledger.journal.server import connection_budget
from ledger.journal.server.connecting import connect
from ledger.journal.server.connection_budget import BUDGET
from ledger.journal.server.pool import Pool
from ledger.kernel.actors import Actor, Role
from ledger.log.alarm import Alarm, raise_alarm
from ledger.mail import letters, reminders
from ledger.operations.bootstrap import (
    CannotRun,
    addresses,
    keyring,
    log_directory,
    log_view,
    promise_file,
)
from ledger.operations.bootstrap.opening import configured
from ledger.operations.health import ServicePart
from ledger.operations.hosting.adding import add_ledger
from ledger.operations.hosting.listing import LISTING, REMOVED, write_listing
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.shared_services import appoint_witness
from ledger.operations.hosting.state import state_of
from ledger.operations.successor_log import begin_successor_log
from ledger.proofs.signing.promises import Promises
from tests.journal.putting import PAPER
from tests.log import trees
from tests.log.test_running import until
from tests.operations.hosting.test_oversight import INVITED, witness_in
from tests.operations.hosting.wards import registered
from tests.operations.running import running

QUICK = Limits(tick=0.05, retry=0.05)
SECRET = "bi-mat-cua-noi-van-hanh"
MONITOR = {"Authorization": f"Bearer {SECRET}"}


@contextmanager
def serving(register: Register, limits: Limits = QUICK) -> Iterator[tuple[Switchboard, TestClient]]:
    with Switchboard(register, limits=limits) as app, TestClient(app) as client:
        yield app, client


def status(client: TestClient, name: str, path: str = "/readyz") -> int:
    return client.get(f"http://{name}.localhost{path}").status_code


def found(register: Register, name: str, *, is_clerk: bool = False) -> int:
    """Record a ledger's first events as a command does; return how many there are."""
    with configured(register.settings_of(name), write=True, as_owner=True) as ledger:
        init(ledger, person="p-an", body="TT", is_clerk=is_clerk)
        return ledger.journal.head()[0]


def queue_letter(register: Register, name: str) -> None:
    with configured(register.settings_of(name)) as ledger:
        letter = letters.NewLetter("p-an", "Nhac viec", f"Thu cua {name}")
        letters.queue(ledger, reminders.OWED, letters.Round(date(2020, 1, 6), 0), [letter])


def as_owner(register: Register, name: str) -> psycopg.Connection:
    return psycopg.connect(register.settings_of(name).database_url, autocommit=True)


def sessions(register: Register, name: str, condition: str = "true") -> int:
    asked = f"select from pg_stat_activity where datname = %s and {condition}"
    with psycopg.connect(register.server) as server:
        return server.execute(asked, [register.listing(name).database]).rowcount


@pytest.mark.resting
def test_ledgers_are_found_by_host_as_they_come_and_go_and_idle_ones_are_closed(wards):
    with serving(wards, QUICK._replace(most_open=1)) as (app, client):
        assert [status(client, "an", "/healthz"), status(client, "cat")] == [200, 404]
        page = client.get("http://cat.localhost/", headers={"Accept": "text/html"})
        (style,) = re.findall(b"<style>(.+)</style>", page.content)
        allowed = f"style-src 'sha256-{b64encode(sha256(style).digest()).decode()}'"
        assert allowed in page.headers["content-security-policy"]
        assert client.get("http://localhost/readyz").json() == {"status": "ok"}
        assert app.ledgers.open_names() == []

        add_ledger(wards, "cat")
        assert [status(client, "an"), status(client, "cat")] == [200, 200]
        until(lambda: app.ledgers.open_names() == ["cat"] and not sessions(wards, "an"))
        assert status(client, "an") == 200

        (wards.directory / "an" / LISTING).rename(wards.directory / "an" / REMOVED)
        assert status(client, "an") == 404
        app.ledgers.limits = QUICK._replace(idle=0)
        until(lambda: not app.ledgers.open_names() and not sessions(wards, "cat"))


def test_a_host_name_that_two_ledgers_claim_is_not_served(wards):
    binh = wards.listing("binh")
    write_listing(wards.directory / "binh", replace(binh, host="an.localhost"))
    with serving(wards) as (app, client):
        assert (status(client, "an"), app.ledgers.open_names()) == (404, [])
        for name in ("an", "binh"):
            assert "một sổ khác cũng ghi tên miền an.localhost" in state_of(wards, name).faults
        write_listing(wards.directory / "binh", binh)
        assert (status(client, "an"), app.ledgers.open_names()) == (200, ["an"])


@pytest.mark.resting
def test_a_ledger_that_cannot_open_is_refused_told_and_tried_again(wards, tmp_path, capsys):
    found(wards, "an")
    data, database = wards.directory / "an", wards.listing("an").database

    @contextmanager
    def changed(there: str, back: str, name: str | None = "an") -> Iterator[None]:
        with as_owner(wards, name or "binh") as owner:
            owner.execute(there)
            yield
            owner.execute(back)

    @contextmanager
    def without_key() -> Iterator[None]:
        shutil.move(data / "keys" / "app.key", tmp_path)
        yield
        shutil.move(tmp_path / "app.key", data / "keys")

    head = "set session_replication_role = replica; update ledger.head set position = position"
    move = "update public.migrations set number = -number where abs(number) = 1"
    rename, away = "alter database {} rename to {}".format, f"{database}_away"
    damages = [
        ("thidua ledgers restore", changed(rename(database, away), rename(away, database), None)),
        ("thidua ledgers migrate", changed(move, move)),
        ("thiếu khóa ký", without_key()),
        ("Không ghi tiếp được", changed(f"{head} - 1", f"{head} + 1")),
    ]
    for cause, damage in damages:
        with ExitStack() as service:
            with damage:
                _, client = service.enter_context(serving(wards))
                page = client.get("http://an.localhost/", headers={"Accept": "text/html"})
                assert (page.status_code, status(client, "an")) == (503, 503), cause
                assert "tạm thời chưa mở được" in page.text
                assert cause not in page.text
                assert state_of(wards, "an").faults
                assert status(client, "binh") == 200
                assert client.get("http://localhost/readyz").status_code == 200
            until(lambda: status(client, "an") == 200)  # noqa: B023
        said = capsys.readouterr().err
        assert said.count("sự cố, sổ an: chưa mở được") == 1, said
        assert cause in said
        assert "binh" not in said
    assert not state_of(wards, "an").faults


def test_a_ledger_that_hangs_under_a_flood_takes_only_its_share(wards, monkeypatch):
    monkeypatch.setattr(heavy_work.LIGHT, "max_waiting", 10)
    monkeypatch.setattr(heavy_work.LIGHT, "at_once", 3)
    with (
        serving(wards) as (_, client),
        ThreadPoolExecutor(20) as crowd,
        as_owner(wards, "an") as owner,
    ):
        assert [status(client, "an"), status(client, "binh")] == [200, 200]
        with owner.transaction():
            owner.execute("lock ledger.head")
            flood = [crowd.submit(status, client, "an") for _ in range(20)]
            until(lambda: sum(request.done() for request in flood) == 8)
            assert {request.result() for request in flood if request.done()} == {503}
            assert [status(client, "binh"), status(client, "an", "/healthz")] == [200, 200]
            assert sessions(wards, "an", "wait_event_type = 'Lock'") <= 2 + 3  # and its jobs
        assert sorted(request.result() for request in flood) == [200] * 12 + [503] * 8


@pytest.mark.resting
def test_waiting_readers_take_only_their_ledgers_share_and_keep_it_open(wards, monkeypatch):
    began, moved = threading.Semaphore(0), routes._wait_for_new_head

    async def counted(request, ledger, head, until):
        began.release()
        return await moved(request, ledger, head, until + 60)

    monkeypatch.setattr(routes, "_wait_for_new_head", counted)
    heads, cookies = {name: found(wards, name, is_clerk=True) for name in ("an", "binh")}, {}
    for name in heads:
        with configured(wards.settings_of(name), write=True) as ledger:
            cookies[name] = {"Cookie": f"{COOKIE}={begin(ledger, 'p-an', name)}"}

    def follow(name: str) -> httpx2.Response:
        address = f"http://{name}.localhost/v1/events?after={heads[name]}&wait=20"
        return client.get(address, headers=cookies[name])

    def register_unit(name: str) -> None:
        unit = {"code": name, "name": name, "kind": "WARD", "from_day": "2024-01-01"}
        acting = {"Acting-As": "TT:STANDING_BODY", "Idempotency-Key": name, **cookies[name]}
        host = f"http://{name}.localhost"
        made = client.post(f"{host}/v1/units", json=unit, headers={"Origin": host, **acting})
        assert made.status_code == 201, made.text

    def streams(answer) -> list[str]:
        return [event["stream"] for event in answer.result().json()["events"]]

    with serving(wards) as (app, client), ThreadPoolExecutor(11) as crowd:
        *of_an, of_binh = waiting = [crowd.submit(follow, n) for n in [*["an"] * 10, "binh"]]
        assert all(began.acquire(timeout=60) for _ in waiting)
        assert follow("an").headers["Retry-After"] == "5"
        register_unit("binh")
        assert streams(of_binh) == ["unit/binh"]
        app.ledgers.limits = QUICK._replace(idle=0)
        until(lambda: app.ledgers.open_names() == ["an"])
        assert not any(answer.done() for answer in of_an)
        register_unit("an")
        assert [*map(streams, of_an)] == [["unit/an"]] * 10


def test_heavy_turns_are_shared_and_those_that_hang_make_way(monkeypatch):
    monkeypatch.setattr(heavy_work, "WAIT_SECONDS", 0.05)
    queue = heavy_work.WorkQueue(at_once=2, waiting=5, lapses=0.2)
    an, binh, cat = (heavy_work.LedgerShare() for _ in range(3))

    async def play() -> None:
        with await queue.take(an):
            with pytest.raises(NotServed):
                await queue.take(an)
            with await queue.take(binh):
                with pytest.raises(NotServed):
                    await queue.take(cat)
                (await queue.take(cat, patient=True)).close()
                with pytest.raises(NotServed):
                    await queue.take(an)
        (await queue.take(an)).close()

    anyio.run(play)


def test_at_the_limit_of_connections_an_idle_one_makes_room(postgres, monkeypatch):
    monkeypatch.setattr(BUDGET, "limit", 2)
    monkeypatch.setattr(connection_budget, "WAIT_SECONDS", 0.05)
    with closing(Pool(postgres, size=5, patience=1, idle_in_transaction=60)) as pool:
        first, second = pool.getconn(), pool.getconn()
        with pytest.raises(psycopg.OperationalError, match="all 2 connections"):
            connect(postgres)
        pool.putconn(first)
        pool.putconn(second)
        with connect(postgres):
            assert (first.closed, second.closed) == (True, False)


@pytest.mark.resting
def test_closed_ledgers_sign_report_and_send_once_though_one_hangs(postgres, tmp_path):
    with (
        registered(postgres, tmp_path, "an", "binh", mail_file=tmp_path / "thu") as wards,
        socket.create_server(("127.0.0.1", 0)) as silent,
    ):
        own = {"THIDUA_SMTP": f"plain://127.0.0.1:{silent.getsockname()[1]}"}
        own["THIDUA_MAIL_FROM"] = "so@an.example"
        write_listing(tmp_path / "an", replace(wards.listing("an"), own_settings=own))
        found(wards, "an")
        queue_letter(wards, "an")
        binh, limits = wards.settings_of("binh"), QUICK._replace(visit=0.5)
        with (
            Switchboard(wards, limits=limits) as one,
            Switchboard(wards, limits=limits) as other,
            closing(silent.accept()[0]),
            as_owner(wards, "an") as an,
            an.transaction(),
            as_owner(wards, "binh") as owner,
        ):
            an.execute("lock ledger.head")  # its log and its reports hang too
            events = found(wards, "binh")
            until(lambda: log_view(binh).size() == events)
            reported = "select from reports.tracking where notification_id = %s"
            until(lambda: owner.execute(reported, [events]).rowcount)
            with configured(binh) as ledger:  # the week's reminders are written without a request
                until(lambda: letters.latest_round(ledger, reminders.OWED))
            queue_letter(wards, "binh")
            until(lambda: binh.mail_file.exists() and "Thu cua" in binh.mail_file.read_text())
            assert one.ledgers.open_names() == other.ledgers.open_names() == []
            silent.close()
        assert binh.mail_file.read_text().count("Thu cua binh") == 1


def test_a_ledger_whose_settings_are_unusable_stops_no_other_ledgers_log(wards):
    own = {"THIDUA_TSA_ROOTS": "~khong-co-ai/goc.pem"}
    write_listing(wards.directory / "an", replace(wards.listing("an"), own_settings=own))
    with serving(wards) as (_, client):
        assert [status(client, "an"), status(client, "binh")] == [503, 200]
        events = found(wards, "binh")
        until(lambda: log_view(wards.settings_of("binh")).size() == events)
    assert "THIDUA_TSA_ROOTS" in state_of(wards, "an").faults[0]


@pytest.mark.resting
def test_an_open_ledger_goes_on_in_a_successor_log_and_an_old_alarm_ends(wards):
    settings = wards.settings_of("an")
    with serving(wards, QUICK._replace(visit=0.2)) as (app, client):

        def faults() -> set[ServicePart] | None:
            served = status(client, "an") == 200 and app.ledgers.slot("an").served
            return {*served.health.faults()} if served else None

        events = found(wards, "an")
        until(lambda: log_view(settings).size() == events and faults() == set())
        raise_alarm(log_directory(settings), Alarm("BEHIND", "của lần chạy trước"), "")
        until(lambda: log_view(settings).alarm() is None)

        with closing(Promises(promise_file(settings))) as promises:
            promises.ensure_writable()
            promises.promise([(events + 1, bytes(32))])
        assert ServicePart.HISTORY in faults()

        def succeeded() -> bool:
            with suppress(CannotRun), addresses(settings) as where:  # while a round has the log
                by, keys = Actor(person="p-an", body="TT", role=Role.ADMIN), keyring(settings)
                return bool(
                    begin_successor_log(settings, where, keys, by=by, reason="mất", document=PAPER)
                )
            return False

        until(succeeded)
        until(lambda: faults() == set() and log_view(settings).size() == events + 1)


def test_a_busy_ledger_is_checked_once_after_a_witness_is_appointed_and_signs_on(wards, tmp_path):
    """Its jobs never rest all at once, so it keeps what they had opened before."""
    ledgers, events = Switchboard(wards).ledgers, found(wards, "an")
    tended = scheduler._LedgerJobs(ledgers.slot("an"), ledgers, threading.Event())
    tended.run(scheduler._CHECK)
    tended.open_tools()
    with trees.served(witness_in(tmp_path, [])) as address, closing(tended.tools.ledger):
        appoint_witness(wards, replace(INVITED, address=address))
        for kind in (scheduler._LOG, scheduler._CHECK, scheduler._LOG):
            assert tended.may_begin(kind)
            tended.run(kind)
    assert log_view(wards.settings_of("an")).size() == events


@pytest.mark.resting
def test_a_ledger_that_leaves_while_a_request_finds_it_is_closed_after_that(wards):
    with serving(wards) as (app, _):
        slot, ledgers = app.ledgers.slot("an"), app.ledgers
        write_listing(wards.directory / "an", replace(slot.listing, host="moi.localhost"))
        until(lambda: ledgers.slot("an") is not slot and not ledgers._former)
        with ledgers.using(slot):
            ledgers.open(slot)
        until(lambda: slot.served is None)


def test_the_search_for_an_unknown_host_keeps_no_ledger_waiting(wards):
    with serving(wards, Limits(tick=600)) as (app, client), ThreadPoolExecutor(2) as crowd:
        assert status(client, "an", "/healthz") == 200
        until(lambda: app._rounds._jobs_by_ledger)
        (wards.directory / "cat").mkdir()
        os.mkfifo(slow := wards.directory / "cat" / LISTING)
        unknown = crowd.submit(status, client, "khong-co")
        with slow.open("w"):  # returns once the search reads it
            slow.unlink()
            assert crowd.submit(status, client, "an", "/healthz").result(timeout=10) == 200
        assert unknown.result() == 404


def test_what_was_recorded_just_before_the_service_stops_is_signed(wards):
    with Switchboard(wards, limits=Limits(tick=600, visit=10**6)):
        events = found(wards, "an")
    assert log_view(wards.settings_of("an")).size() == events


@pytest.mark.slow
def test_thidua_serve_answers_for_all_ledgers_with_two_workers(wards, tmp_path):
    program = "import sys; sys.argv[1:] = ['serve']; from ledger.command import main; main()"
    settings = {"THIDUA_LEDGERS": str(wards.directory), "DATABASE_URL": wards.server}
    settings |= {"THIDUA_WORKERS": "2", "THIDUA_APP_KEY": "", "THIDUA_MONITOR_SECRET": SECRET}
    (wards.directory / "binh" / "keys" / "app.key").unlink()
    with running(tmp_path, program=program, **settings) as service:

        def get(path: str, host: str = "127.0.0.1", **headers: str) -> httpx2.Response:
            return httpx2.get(f"{service.address}{path}", headers={"Host": host, **headers})

        events = found(wards, "an")
        service.until(lambda _: log_view(wards.settings_of("an")).size() == events)
        first = service.process.pid
        os.kill(first, signal.SIGSTOP)  # so that the worker answers
        try:
            for name, expected in (("an", 200), ("binh", 503), ("cat", 404)):
                answer = httpx2.get(
                    f"{service.address}/readyz", headers={"Host": f"{name}.localhost"}, timeout=60
                )
                assert answer.status_code == expected
        finally:
            os.kill(first, signal.SIGCONT)
        service.until(lambda _: service.lines("sổ binh: chưa mở được"))
        assert get("/readyz", "binh.localhost").status_code == 503
        assert (get("/readyz").status_code, get("/metrics").status_code) == (200, 401)
        of_all, of_an = get("/metrics", **MONITOR), get("/metrics", "an.localhost", **MONITOR)
        assert 'thidua_ledger_up{ledger="binh"} 0.0' in of_all.text
        assert 'thidua_ledger_requests_total{ledger="binh"} 2.0' in of_all.text
        assert f"thidua_events_recorded_total {events}.0" in of_an.text
        assert "thidua_http_requests" not in of_an.text
        assert len(service.lines("sổ binh")) == 1
