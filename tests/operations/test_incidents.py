"""What an administrator sees when something is wrong: one line with its cause, on a real service."""

import os
import re
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

import httpx2
import psycopg
import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo
from psycopg.sql import SQL, Identifier

from api.main import THREADS
from ledger.accounts import sessions
from ledger.accounts.passes.secret import issue
from ledger.importing.season_files import init
from ledger.journal.server.embedded import Server
from ledger.kernel.actors import Actor
from ledger.operations.bootstrap import prepare
from ledger.proofs.signing.keys import APP, LOG, WITNESS, Keyring
from ledger.proofs.signing.promises import RECORD_BYTES
from ledger.settings import Settings
from tests import server as place
from tests.opening import KEY, open_ledger
from tests.operations.running import SERVE, running
from tests.operations.test_starting import MEND_FIRST, started

pytestmark = pytest.mark.slow

ADMIN = "p-quantri"
TIME = r"20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d\+07:00"
ID = r"\d{4}-\d{6}-[2-9a-z]{4}"


def found(owner):
    """Found a ledger with its first administrator."""
    with closing(open_ledger(owner, pool=1)) as ledger:
        init(ledger, person=ADMIN, body="PNV")


def grant(running, client, person="p-moi"):
    """Record something."""
    headers = {
        **running.bearer(ADMIN),
        "Acting-As": "PNV:ADMIN",
        "Idempotency-Key": secrets.token_hex(8),
    }
    sent = {"body": "PNV", "role": "STANDING_BODY", "from_day": "2026-01-01"}
    return client.post(f"/v1/persons/{person}/roles", json=sent, headers=headers)


@contextmanager
def served(stand, data, **more):
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}
    with (
        running(data, **{**where, **more}) as service,
        httpx2.Client(base_url=service.address, timeout=30) as client,
    ):
        yield service, client


def test_a_database_that_is_away_is_one_line_with_its_cause_and_one_when_it_is_back(
    stand, tmp_path
):
    name = conninfo_to_dict(stand.owner)["dbname"]
    with (
        served(stand, tmp_path) as (service, client),
        psycopg.connect(stand.owner, dbname="postgres", autocommit=True) as owner,
    ):
        quiet = service.said()
        stand.ledger.close()
        owner.execute(SQL("alter database {} allow_connections false").format(Identifier(name)))
        owner.execute("select pg_terminate_backend(pid) from pg_stat_activity where datname = %s",
                      (name,))  # fmt: skip
        with ThreadPoolExecutor(8) as pool:
            asked = [
                pool.submit(client.get, "/v1/events", headers=service.bearer("p-x"))
                for _ in range(24)
            ]
            answers = [one.result() for one in asked]
        assert {answer.status_code for answer in answers} == {503}
        ids = {answer.headers["x-request-id"] for answer in answers}
        assert ids == {answer.json()["request_id"] for answer in answers}
        assert len(ids) == 24
        service.until(lambda s: "(yêu cầu " in s.said())
        cause = (
            rf"{TIME} sự cố, cơ sở dữ liệu: cơ sở dữ liệu đang khóa, .*"
            r"not currently accepting connections"
        )
        told = re.fullmatch(
            rf"({cause}\n)?{cause} \(yêu cầu ({ID})\)\n",  # the first one where nobody had asked yet
            service.said().removeprefix(quiet),
        )
        assert told, service.said()
        assert told[2] in ids
        told_so_far = len(service.lines())
        answer = client.get("/readyz")
        assert answer.status_code == 503
        assert answer.json()["unwell"] == [{"part": "database", "says": "cơ sở dữ liệu"}]
        assert client.get("/healthz").json() == {"status": "ok"}
        owner.execute(SQL("alter database {} allow_connections true").format(Identifier(name)))
        service.until(lambda s: "đã hết, cơ sở dữ liệu" in s.said())
        assert "24 yêu cầu không được phục vụ" in service.said()
        assert client.get("/readyz").json() == {"status": "ok"}
        assert len(service.lines()) == told_so_far + 1


@pytest.fixture
def own(tmp_path_factory):
    """A PostgreSQL of the test's own, in a directory that may be a disk of its own."""
    with tempfile.TemporaryDirectory(dir=place.place()) as directory:
        os.chmod(directory, 0o755)  # noqa: PTH101, S103 — for root the server runs as another account
        yield Path(directory)


@contextmanager
def founded(directory):
    """A founded ledger in a server of its own; the server and the owner's address."""
    with Server(directory / "postgres", fsync=False) as server:
        owner = server.conninfo()
        given = {"database_url": None, "app_url": None}
        prepare(owner, Settings(_env_file=None).model_copy(update=given))
        found(owner)
        yield server, owner


def test_a_password_that_no_longer_fits_is_told_without_any_password(own):
    old, new = "cu@:mat/khau%", "moi-mat-khau"
    with founded(own) as (server, owner):
        rules = server.cluster / "pg_hba.conf"
        rules.write_text(f"local all thidua_app scram-sha-256\n{rules.read_text()}")
        with psycopg.connect(owner, autocommit=True) as connection:
            connection.execute(f"alter role thidua_app password '{old}'")
            connection.execute("select pg_reload_conf()")
            service = make_conninfo(owner, user="thidua_app", password=old)
            where = {"DATABASE_URL": owner, "THIDUA_APP_URL": service}
            with running(own / "data", **where) as running_, httpx2.Client(timeout=30) as client:
                connection.execute(f"alter role thidua_app password '{new}'")
                connection.execute(
                    "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'thidua_app'"
                )
                address = f"{running_.address}/v1/events"
                assert client.get(address, headers=running_.bearer(ADMIN)).status_code == 503
                running_.until(lambda s: "sự cố, cơ sở dữ liệu: sai mật khẩu" in s.said())
                said = running_.said()
    for secret in (old, new, "mat/khau", "khau%"):
        assert secret not in said


@pytest.mark.resting
def test_a_wrong_password_names_its_cure_and_of_the_owner_s_is_no_reason_to_start_again(own):
    """The service's own role, whose password the program keeps; then the owner's in DATABASE_URL."""
    with founded(own) as (server, owner):
        rules = server.cluster / "pg_hba.conf"
        ours = "local all thidua_app,thidua_app_thidua,chu scram-sha-256"
        rules.write_text(f"{ours}\n{rules.read_text()}")
        with psycopg.connect(owner, autocommit=True) as connection:
            connection.execute("create role chu login superuser password 'cua-chu'")
            connection.execute("select pg_reload_conf()")
            given = make_conninfo(owner, user="chu", password="cua-chu")
            with running(own / "data", DATABASE_URL=given, THIDUA_APP_URL="") as service:
                roles = "select rolname from pg_roles where rolname like 'thidua_app_%'"
                ((role,),) = connection.execute(roles).fetchall()
                connection.execute(f"alter role {role} password 'khac'")
                gone = "select pg_terminate_backend(pid) from pg_stat_activity where usename = %s"
                connection.execute(gone, (role,))
                with httpx2.Client(timeout=30) as client:
                    address = f"{service.address}/v1/events"
                    assert client.get(address, headers=service.bearer(ADMIN)).status_code == 503
                service.until(lambda s: "sai mật khẩu" in s.said())
                line = service.lines("sai mật khẩu")[0]
                assert "thidua migrate --new-password" in line
                assert "connection failed" not in line
        wrong = make_conninfo(owner, user="chu", password="sai")
        status, said = started(own / "data", DATABASE_URL=wrong, THIDUA_APP_URL="")
        assert status == MEND_FIRST
        assert "DATABASE_URL: sai mật khẩu" in said
        assert "connection failed" not in said


def test_an_issuer_that_is_away_is_named_with_its_address_and_the_cause(stand, tmp_path):
    with closing(socket.socket()) as nobody:  # bound and not listening: connections are refused
        nobody.bind(("127.0.0.1", 0))
        port = nobody.getsockname()[1]
        keys = f"https://127.0.0.1:{port}/keys?secret=bi-mat"
        issuer = {"THIDUA_ISSUER": "https://noi-cap.vn", "THIDUA_JWKS": keys}
        with served(stand, tmp_path, **issuer) as (service, client):
            service.until(lambda s: "sự cố, khóa của nơi cấp danh tính" in s.said())
            (line,) = service.lines("nơi cấp danh tính")
            assert "127.0.0.1/keys" in line
            assert "Connection refused" in line
            assert "bi-mat" not in line
            answer = client.get("/readyz")
            assert answer.status_code == 503
            assert [one["part"] for one in answer.json()["unwell"]] == ["issuer"]


@contextmanager
def disk(directory, size):
    """A small disk at a directory."""
    directory.mkdir()
    mounting = ["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", str(directory)]
    if (
        not shutil.which("mount")
        or subprocess.run(mounting, capture_output=True, check=False).returncode
    ):
        pytest.skip("không được phép gắn một đĩa nhỏ ở đây")
    directory.chmod(0o755)
    try:
        yield directory
    finally:
        subprocess.run(["umount", "--lazy", str(directory)], check=True)


def fill(directory):
    """Take all the room that there is."""
    with (directory / "day").open("wb", buffering=0) as taking:
        for size in (2**20, 4096):
            try:
                while taking.write(b"\0" * size) == size:
                    pass
            except OSError:
                continue


@pytest.mark.resting
def test_a_full_disk_of_the_service_is_named_and_writing_goes_on_once_there_is_room(stand, own):
    found(stand.owner)
    with disk(own / "dia", "6m") as small, served(stand, small) as (service, client):
        assert grant(service, client).status_code == 201
        fill(small)
        service.until(lambda s: "sự cố, đĩa của dịch vụ" in s.said())
        page = 4096 // RECORD_BYTES  # what the last page of the promise journal still takes
        answers = (grant(service, client, f"p-{n}") for n in range(page + 2))
        answer = next(answer for answer in answers if answer.status_code != 201)
        assert answer.status_code == 503
        service.until(lambda s: answer.json()["request_id"] in s.said())
        assert not service.lines("sổ hứa")
        line = service.lines("sự cố")[0]
        assert f"đĩa chứa {small} đã đầy: còn 0 MB trong 6 MB" in line
        answer = client.get("/readyz")
        assert [one["part"] for one in answer.json()["unwell"]] == ["disk"]
        (small / "day").unlink()
        service.until(lambda s: "đã hết, đĩa của dịch vụ" in s.said())
        assert grant(service, client, "p-sau").status_code == 201


@pytest.mark.resting
def test_a_full_disk_of_postgresql_is_named_until_there_is_room_again(own):
    with disk(own / "dia", "300m") as small, founded(small) as (_, owner):
        where = {"DATABASE_URL": owner, "THIDUA_APP_URL": make_conninfo(owner, user="thidua_app")}
        with (
            running(own / "data", **where) as service,
            httpx2.Client(base_url=service.address, timeout=30) as client,
        ):
            fill(small)
            headers = {
                **service.bearer(ADMIN), "Acting-As": "PNV:ADMIN", "Content-Type": "application/pdf",
            }  # fmt: skip

            def keep():
                key = {"Idempotency-Key": secrets.token_hex(8)}
                paper = b"%PDF-" + secrets.token_bytes(500_000)
                return client.post("/v1/files", content=paper, headers={**headers, **key})

            answer = next(a for _ in range(8) if (a := keep()).status_code != 201)
            assert answer.status_code == 503
            service.until(lambda s: "sự cố, đĩa của PostgreSQL" in s.said())
            (line,) = service.lines("sự cố")
            assert "No space left on device" in line
            assert answer.json()["request_id"] in line
            service.until(lambda _: client.get("/readyz").status_code == 503)
            assert [o["part"] for o in client.get("/readyz").json()["unwell"]] == ["database_disk"]
            (small / "day").unlink()
            service.until(lambda s: "đã hết, đĩa của PostgreSQL" in s.said())
            assert keep().status_code == 201


def test_with_everything_on_one_full_disk_reads_go_on_and_writes_wait_for_room(own):
    """The default set-up: the embedded PostgreSQL, the log and two processes."""
    with disk(own / "dia", "100m") as data, Server(data, fsync=False) as server:
        given = {"database_url": None, "app_url": None}
        prepare(server.conninfo(), Settings(_env_file=None).model_copy(update=given))
        found(server.conninfo())
        Keyring(data / "keys", {APP: KEY.text()}).make(LOG, WITNESS)
        with (
            running(data, program=SERVE, THIDUA_WORKERS="2") as service,
            httpx2.Client(base_url=service.address, timeout=30) as client,
        ):
            admin = service.bearer(ADMIN)
            fill(data)
            for path in ("/v1/events", "/v1/events/1", "/v1/units", "/v1/seasons", "/metrics"):
                assert client.get(path, headers=admin).status_code == 200
            # With less room than a file of its write-ahead log needs, PostgreSQL may stop.
            for room in (0, 8 * 2**20):
                os.truncate(data / "day", (data / "day").stat().st_size - room)
                refusal = grant(service, client)
                assert refusal.status_code == 503
                assert "disk is full" in refusal.json()["detail_en"]
            service.until(lambda s: f"đĩa chứa {data} đã đầy" in s.said())
            (data / "day").unlink()
            assert grant(service, client).status_code == 201


def test_counting_requests_survives_when_the_shared_counters_have_no_room(own):
    counting = (
        "from api.metrics import Metrics; metrics = Metrics(lambda: None);"
        "metrics.count_request('GET', '/', 200, 0.1); metrics.count_for_ledger('an')"
    )
    with disk(own / "dia", "2m") as small:
        fill(small)
        environment = os.environ | {"PROMETHEUS_MULTIPROC_DIR": str(small)}
        assert subprocess.call([sys.executable, "-c", counting], env=environment) == 0


def test_a_full_database_serves_sessions_and_passes_and_names_the_cause_to_a_writer(
    stand, tmp_path
):
    found(stand.owner)
    with closing(open_ledger(stand.owner, pool=1)) as ledger:
        reading_pass = issue(ledger, "Excel", by=Actor(person=ADMIN, body="PNV", role="ADMIN"))
    session = sessions.begin(stand.ledger, ADMIN)
    with psycopg.connect(stand.owner) as owner:
        owner.execute("update desk.sessions set seen = seen - interval '5 minutes'")
        owner.execute(
            "create function no_room() returns trigger language plpgsql as"
            " $$ begin raise disk_full; end $$"
        )
        for table in ("desk.sessions", "desk.pass_uses", "ledger.events"):
            owner.execute(
                f"create trigger no_room before insert or update on {table}"
                " execute function no_room()"
            )
    assert sessions.person_of(stand.ledger, session) == ADMIN
    with served(stand, tmp_path) as (service, client):
        program = {"Authorization": f"Bearer {reading_pass.secret}"}
        assert client.get("/v1/feeds/units", headers=program).status_code == 200
        refusal = grant(service, client)
        assert (refusal.status_code, "disk is full" in refusal.json()["detail_en"]) == (503, True)


def test_a_fault_of_the_program_is_a_line_with_the_request_and_a_traceback_without_data(
    stand, tmp_path
):
    found(stand.owner)
    with (
        served(stand, tmp_path) as (service, client),
        psycopg.connect(stand.owner, autocommit=True) as owner,
    ):
        owner.execute("revoke select on ledger.events from thidua_app")
        try:
            answers = [
                client.get("/v1/events?after=bi-mat"[:10], headers=service.bearer(ADMIN))
                for _ in range(5)
            ]
        finally:
            owner.execute("grant select on ledger.events to thidua_app")
        assert {answer.status_code for answer in answers} == {500}
        service.until(lambda s: "InsufficientPrivilege" in s.said())
        (line,) = service.lines("sự cố")
        assert answers[0].json()["request_id"] in line
        assert re.match(rf"{TIME} sự cố, lỗi của chương trình tại \w+\.py:\d+: ", line)
        assert 'query_cache.py", line' in service.said()
        assert ADMIN not in service.said()


def test_an_id_that_a_proxy_gives_is_taken_if_it_is_one(stand, tmp_path):
    found(stand.owner)
    with served(stand, tmp_path) as (service, client):
        given = secrets.token_hex(16)
        assert (
            client.get("/healthz", headers={"X-Request-ID": given}).headers["x-request-id"] == given
        )
        for strange in ("ngắn".encode(), b"a" * 65, b'"><script>alert(1)', b"1234567\t8"):
            answer = client.get("/healthz", headers={b"X-Request-ID": strange})
            assert re.fullmatch(ID, answer.headers["x-request-id"])
        page = client.get("/khong-co", headers={"Accept": "text/html", **service.bearer(ADMIN)})
        assert page.status_code == 404
        assert page.headers["x-request-id"] in page.text


def test_a_stranger_learns_no_more_than_that_the_service_is_not_ready(stand, tmp_path):
    secret = "bi-mat-cua-giam-sat"
    with closing(socket.socket()) as nobody:
        nobody.bind(("127.0.0.1", 0))
        keys = f"https://127.0.0.1:{nobody.getsockname()[1]}/keys"
        given = {"THIDUA_ISSUER": "https://x", "THIDUA_JWKS": keys, "THIDUA_MONITOR_SECRET": secret}
        with served(stand, tmp_path, **given) as (service, client):
            service.until(lambda s: "sự cố" in s.said())
            through = {"X-Forwarded-For": "203.0.113.7"}
            stranger = client.get("/readyz", headers=through)
            assert stranger.status_code == 503
            assert "unwell" not in stranger.json()
            assert "danh tính" not in stranger.text
            known = client.get("/readyz", headers={**through, "Authorization": f"Bearer {secret}"})
            assert [one["part"] for one in known.json()["unwell"]] == ["issuer"]


def locks_events(owner):
    """Try without queueing: a lock that waits can stall a service that has just started."""
    try:
        owner.execute("lock table ledger.events in access exclusive mode nowait")
    except psycopg.errors.LockNotAvailable:
        owner.rollback()
        return False
    return True


@pytest.mark.resting
def test_the_process_says_that_it_lives_while_every_thread_waits_for_the_database(stand, tmp_path):
    found(stand.owner)
    with (
        served(stand, tmp_path) as (service, client),
        ThreadPoolExecutor(60) as pool,
        psycopg.connect(stand.owner) as owner,
    ):
        service.until(lambda _: locks_events(owner))
        headers = service.bearer(ADMIN)
        asked = [pool.submit(client.get, "/v1/events", headers=headers) for _ in range(60)]
        waiting = "select count(*) from pg_locks where not granted and relation = 'ledger.events'::regclass"
        # The service's checks of its health may wait there too.
        service.until(lambda _: owner.execute(waiting).fetchone()[0] >= THREADS)
        assert client.get("/healthz").status_code == 200
        assert not any(one.done() for one in asked)
        owner.rollback()
