"""Several processes of one service: they share sessions and counters, and may be killed."""

import os
import signal
import threading
from contextlib import suppress
from pathlib import Path

import httpx2
import pytest

from ledger.importing.season_files import init
from tests.opening import open_ledger
from tests.operations.running import SERVE, running

pytestmark = pytest.mark.slow

SECRET = "bi-mat-cua-giam-sat"
AGAIN = (httpx2.TransportError, httpx2.RemoteProtocolError)


@pytest.fixture
def settings(stand):
    """Those of a service with three processes, on a ledger that has an administrator."""
    owner = open_ledger(stand.owner, pool=1)
    init(owner, person="p-quantri", body="PNV")
    owner.close()
    return {
        "DATABASE_URL": stand.owner,
        "THIDUA_APP_URL": stand.service,
        "THIDUA_WORKERS": "3",
        "THIDUA_MONITOR_SECRET": SECRET,
    }


@pytest.fixture
def served(settings, tmp_path):
    with running(tmp_path, program=SERVE, **settings) as service:
        service.until(lambda s: len(children(s)) == 2)
        yield service


def children(service):
    """The further processes of a service."""
    found = []
    for file in Path(f"/proc/{service.process.pid}/task").glob("*/children"):
        with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended meanwhile
            found += file.read_text().split()
    return [int(one) for one in found if b"ledger.cli.worker" in command(int(one))]


def command(pid):
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes()
    except FileNotFoundError:
        return b""


def grant(client, person, key):
    """Give somebody a role; what was not answered is sent again under the same key."""
    headers = {"Acting-As": "PNV:ADMIN", "Idempotency-Key": key}
    body = {"body": "PNV", "role": "STANDING_BODY", "from_day": "2024-01-01"}
    while True:
        try:
            return client.post(f"/v1/persons/{person}/roles", json=body, headers=headers)
        except AGAIN:
            continue


def test_whatever_was_acknowledged_is_there_once_though_processes_are_killed(served, stand):
    people = [f"p-{n:03d}" for n in range(60)]
    answered = {}

    def act(own):
        with httpx2.Client(
            base_url=served.address, timeout=60, headers=served.bearer("p-quantri")
        ) as client:
            for person in own:
                answered[person] = grant(client, person, f"key-{person}")

    threads = [threading.Thread(target=act, args=(people[n::4],)) for n in range(4)]
    for thread in threads:
        thread.start()
    killed = 0
    while any(thread.is_alive() for thread in threads):
        if killed < 3 and len(answered) > 10 * killed and (there := children(served)):
            os.kill(there[0], signal.SIGKILL)
            killed += 1
        threads[0].join(0.05)
    assert killed >= 2
    assert {a.status_code for a in answered.values()} <= {200, 201}
    for person in people:
        (event,) = stand.journal.history(f"role/{person}")
        assert answered[person].json()["position"] == event.position


def test_a_killed_process_is_replaced_and_the_administrator_is_told(served):
    gone = children(served)[0]
    os.kill(gone, signal.SIGKILL)
    served.until(lambda s: len(there := children(s)) == 2 and gone not in there)
    served.until(lambda s: s.lines("tiến trình phụ"))
    assert httpx2.get(f"{served.address}/healthz").status_code == 200


def killed_with(tmp_path, settings, left):
    with running(tmp_path, program=SERVE, **settings) as service:
        service.until(lambda s: len(children(s)) == 2)
        left += children(service)
        service.process.kill()
        service.until(lambda _: not any(command(pid) for pid in left))


def test_the_further_processes_end_with_a_killed_service(tmp_path, settings):
    left = []
    with pytest.raises(AssertionError):  # `running` says that the service did not end well
        killed_with(tmp_path, settings, left)
    assert left
    assert not any(command(pid) for pid in left)


@pytest.mark.resting
def test_all_processes_count_together(served):
    monitor = {"Authorization": f"Bearer {SECRET}"}
    asked = 40
    for _ in range(asked):  # each on a connection of its own, which any process may take
        assert httpx2.get(f"{served.address}/v1/clauses/B.II.2").status_code == 200
    counted = 'thidua_http_requests_total{method="GET",route="/v1/clauses/{id}",status="200"} 40.0'
    for _ in range(6):
        assert counted in httpx2.get(f"{served.address}/metrics", headers=monitor).text
