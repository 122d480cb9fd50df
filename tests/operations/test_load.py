"""A service under more than it can do: large requests, heavy work, and what never ends."""

import os
import re
import resource
import signal
import socket
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import contextmanager
from itertools import islice
from pathlib import Path

import httpx2
import psycopg
import pytest

from api.desk.forms.submissions import ROWS
from api.heavy_work import FILES
from api.main import GRACE_SECONDS
from api.workers import STOP_SECONDS
from tests.api.conftest import app, furnished, opening, people, web  # noqa: F401 — fixtures
from tests.operations.running import SERVE, running
from tests.operations.test_workers import children, command
from tests.pages.conftest import application

pytestmark = pytest.mark.slow

MEGABYTE = 1024 * 1024
FOLDER = "/v1/seasons/2024/clusters/C1/papers"
PARTS = {
    "season": "2024", "unit": "PX03", "cluster": "C1", "hat": "TT:STANDING_BODY", "position": "1",
    "act": "criteria.issue", "paper": "minutes", "about": "C1", "office": "C1", "council": "HD",
}  # fmt: skip


@pytest.fixture
def settings(web):  # noqa: F811 — the fixture
    return {"DATABASE_URL": web.stand.owner, "THIDUA_APP_URL": web.stand.service}


def client_of(service):
    return httpx2.Client(
        base_url=service.address, headers=service.bearer("p-thuongtruc"), timeout=120
    )


@contextmanager
def papers_waiting(settings):
    """Within the block no paper gets done; yields what counts the requests that are at one."""
    with psycopg.connect(settings["DATABASE_URL"]) as owner:
        owner.execute("lock table desk.letterheads")
        waiting = "select from pg_locks where not granted and relation = 'desk.letterheads'::regclass and database = (select oid from pg_database where datname = current_database())"
        yield lambda: owner.execute(waiting).rowcount


@pytest.mark.resting
def test_heavy_work_waits_in_a_bounded_queue_and_keeps_nobody_else_waiting(web, settings, tmp_path):  # noqa: F811
    web.submitted()
    room, beyond = FILES.at_once + FILES.max_waiting, 3
    with (
        running(tmp_path, **settings) as service,
        client_of(service) as client,
        ThreadPoolExecutor(room + beyond) as crowd,
    ):
        with papers_waiting(settings) as at_work:
            address = "/v1/seasons/2024/papers/self-score/PX03"
            asked = [crowd.submit(client.get, address) for _ in range(room + beyond)]
            for refused in islice(as_completed(asked, timeout=25), beyond):
                assert refused.result().status_code == 503
                assert refused.result().headers["Retry-After"] == "10"
            assert sum(one.done() for one in asked) == beyond
            service.until(lambda _: at_work() == FILES.at_once)
            assert client.get("/v1/events").status_code == 200
            assert client.get(FOLDER).status_code == 503
        assert {one.result().status_code for one in asked} == {200, 503}
        assert client.get(address).status_code == 200


@pytest.mark.resting
def test_a_request_that_never_ends_does_not_keep_the_service_from_ending(settings, tmp_path):
    with (
        running(tmp_path, **settings) as service,
        client_of(service) as client,
        ThreadPoolExecutor(1) as somebody,
        papers_waiting(settings) as at_work,
    ):
        somebody.submit(client.get, FOLDER)
        service.until(lambda _: at_work())
        service.process.terminate()
        assert service.process.wait(GRACE_SECONDS + 15) == 0
        assert service.lines("việc chưa xong")
        assert not service.lines("Traceback")


def test_a_worker_that_hangs_is_replaced_and_does_not_keep_the_service_from_ending(
    settings, tmp_path
):
    impatient = f"import api.workers as w; w.HUNG_SECONDS = 8; {SERVE}"
    with running(tmp_path, program=impatient, THIDUA_WORKERS="2", **settings) as service:
        service.until(children)
        (hung,) = children(service)
        service.process.send_signal(signal.SIGSTOP)  # so that it is the worker which answers
        try:
            assert httpx2.get(f"{service.address}/healthz", timeout=120).status_code == 200
        finally:
            service.process.send_signal(signal.SIGCONT)
        os.kill(hung, signal.SIGSTOP)
        service.until(lambda s: children(s) not in ([], [hung]))
        service.until(lambda s: s.lines("bị treo"))
        (second,) = children(service)
        os.kill(second, signal.SIGSTOP)
        service.process.terminate()
        assert service.process.wait(STOP_SECONDS + 10) == 0
    assert not command(hung) + command(second)


@pytest.mark.resting
def test_systemd_gets_signs_of_life_if_it_asks_for_them(settings, tmp_path):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(str(tmp_path / "n"))
        systemd.settimeout(30)
        asking = {"NOTIFY_SOCKET": str(tmp_path / "n"), "WATCHDOG_USEC": "120000000"}
        with running(tmp_path / "data", **settings, **asking):
            assert systemd.recv(200).startswith(b"READY=1")
            assert [systemd.recv(200) for _ in range(2)] == [b"WATCHDOG=1"] * 2


def floods(route):
    """Yield what a route is sent too much of, as arguments of a request."""
    model = route.body_field.field_info.annotation if route.body_field else None
    if route.methods <= {"GET", "HEAD", "DELETE"}:
        yield {"params": [("unit", "PX03")] * 1000}
    elif route.path.startswith("/v1/") and model:
        lists = [n for n, f in model.model_fields.items() if "tuple" in str(f.annotation)] or ["x"]
        yield {"json": {name: [{}] * 10_000 for name in lists}}
        if route.path.endswith(("/assessments", "/scorecard/submissions")):
            yield {"json": {lists[0]: [{}] * 600_000}}
            yield {"json": {f"{n}": 0 for n in range(99_000)}}  # the most faults that are read
    else:
        place = {f"o.{name}": value for name, value in PARTS.items()} | {"o.group": "CHUNG"}
        yield {"data": place | {f"criteria.{n}.code": "?" for n in range(ROWS + 1)}}
        yield {"data": place | {"a." * 400_000: "x"}}
        if route.path.endswith("/acts/{act}"):
            yield {"data": place | {f"criteria.{n}.code": "?" for n in range(ROWS)}}
            yield {"files": [("units", (None, "ab\n" * 3_000_000))] * 5, "data": place}


@pytest.mark.parametrize("part", range(6))
@pytest.mark.resting
def test_no_route_takes_much_memory_or_fails_whatever_it_is_sent(web, settings, tmp_path, part):  # noqa: F811
    def capped():
        resource.setrlimit(resource.RLIMIT_DATA, (1500 * MEGABYTE,) * 2)

    routes = [r for r in application(web.ledger).routes if hasattr(r, "body_field")]
    assert len(routes) > 300
    with running(tmp_path, before=capped, **settings) as service, client_of(service) as client:
        client.headers.update({"Acting-As": PARTS["hat"], "Idempotency-Key": "mot-lan"})
        for route in routes[part::6]:
            address = re.sub(r"\{(\w+).*?\}", lambda part: PARTS.get(part[1], "X"), route.path)
            for flood in floods(route):
                answer = client.request(min(route.methods), address, **flood)
                if answer.is_redirect and "/forms/" in answer.headers["location"]:
                    answer = client.get(answer.headers["location"])
                status = Path(f"/proc/{service.process.pid}/status").read_text()
                peak = int(re.search(r"VmHWM:\s*(\d+)", status)[1]) * 1024
                assert answer.status_code < 500, (address, service.said())
                assert peak < 700 * MEGABYTE, address
                assert answer.status_code < 400 or len(answer.content) < 100_000, address
