"""Readers of a service in its own process: they hang up, or the service restarts behind nginx."""

import json
import os
import socket
import subprocess
import sys
import threading
from contextlib import ExitStack
from datetime import date

import httpx2
import pytest

from ledger.accounts.passes.secret import issue_acting
from ledger.public import Actor, Role
from tests.api.office import ADJUSTED, CARD, HEAD, TODAY
from tests.operations.running import PATIENCE_SECONDS, PROGRAM, running
from tests.operations.test_deploying import (  # noqa: F401 — a fixture among them
    NGINX,
    authority,
    free_port,
    nginx,
)
from tests.server import CLONE

pytestmark = pytest.mark.slow
SLOTS = 50
LONG_WAITS_NEVER_END = """
import os, time
from api.routes import events

async def reported(*given, moved=events._wait_for_new_head):
    *others, until = given
    if until > time.monotonic() + 1:
        os.write(2, b"a reader waits\\n")
        until += 3600
    return await moved(*others, until)

events._wait_for_new_head = reported
"""
"""Makes the service report each long wait, and keeps a timeout from freeing its slot."""


def database_of(web):
    return {"DATABASE_URL": web.stand.owner, "THIDUA_APP_URL": web.stand.service}


@pytest.mark.resting
def test_readers_that_hang_up_free_their_slots(web, tmp_path):
    program = LONG_WAITS_NEVER_END + PROGRAM
    with running(tmp_path, program=program, **database_of(web)) as service:
        signed_in = service.bearer("p-thanhtra")
        path = f"/v1/events?after={web.ledger.journal.head()[0]}"
        request = (
            f"GET {path}&wait=20 HTTP/1.1\r\nHost: 127.0.0.1\r\n"
            f"Authorization: {signed_in['Authorization']}\r\n\r\n"
        )

        def may_wait(_):
            address = f"{service.address}{path}&wait=1"
            answer = httpx2.get(address, headers=signed_in, timeout=60, trust_env=False)
            return "Retry-After" not in answer.raise_for_status().headers

        for waits in SLOTS, 2 * SLOTS:  # the second crowd finds every slot of the first free
            with ExitStack() as readers:
                for _ in range(SLOTS):
                    reader = socket.create_connection(("127.0.0.1", service.port))
                    readers.enter_context(reader).sendall(request.encode())
                service.until(lambda s, waits=waits: len(s.lines("a reader waits")) == waits)
                assert not may_wait(service)
            service.until(may_wait)
        assert not service.lines("lỗi của chương trình")


@pytest.mark.resting
def test_the_example_outlives_a_restart_of_the_service_behind_nginx(review, tmp_path, authority):  # noqa: F811
    if NGINX is None:
        pytest.skip("thiếu nginx: apt-get install nginx-light")
    tls, port = free_port(), free_port()
    address = f"https://localhost:{tls}"
    settings = database_of(review) | {"PORT": str(port), "THIDUA_PUBLIC_URL": address}
    member = Actor(person="p-donvi", body="PX03", role=Role.MEMBER)
    review.ledger.today = date.today  # the service checks the pass by the real clock
    acting_pass = issue_acting(review.ledger, "Báo cáo", by=member).secret
    review.ledger.today = lambda: TODAY
    given = os.environ | {"THIDUA_TOKEN": acting_pass, "SSL_CERT_FILE": str(authority)}
    command = [sys.executable, "-I", CLONE / "examples/following.py", address, tmp_path / "db"]

    def totals_at_head():
        head = review.ledger.journal.head()[0]
        printed = map(json.loads, example.stdout)
        return next([*line["totals"].values()] for line in printed if line["position"] == head)

    with nginx(tmp_path, tls, port, free_port()), ExitStack() as held:
        with running(tmp_path / "so", **settings):
            piped = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
            example = held.enter_context(subprocess.Popen(command, env=given, **piped))
            held.callback(example.kill)
            deadline = threading.Timer(2 * PATIENCE_SECONDS, example.kill)  # it retries for ever
            deadline.start()
            held.callback(deadline.cancel)
            assert totals_at_head() == ["928.50"]
        assert any("502" in line for line in example.stderr)
        review.done(review.post(f"{CARD}/adjustments", ADJUSTED, HEAD))
        with running(tmp_path / "so", **settings):
            assert totals_at_head() == ["923.50"]
