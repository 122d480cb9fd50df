"""Readers of a service in its own process: they hang up, or the service restarts behind nginx."""

import socket
from contextlib import ExitStack

import httpx2
import pytest

from tests.operations.running import PROGRAM, running
from tests.operations.test_deploying import (  # noqa: F401 — a fixture among them
    NGINX,
    authority,
    free_port,
    nginx,
)

pytestmark = pytest.mark.slow
SLOTS = 50
LONG_WAITS_NEVER_END = """
import os, time
from api.routes import events

async def reported(*given, moved=events._moved):
    *others, until = given
    if until > time.monotonic() + 1:
        os.write(2, b"a reader waits\\n")
        until += 3600
    return await moved(*others, until)

events._moved = reported
"""
"""Makes the service report each long wait, and keeps a timeout from freeing its slot."""


def database_of(web):
    return {"DATABASE_URL": web.stand.owner, "THIDUA_APP_URL": web.stand.service}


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
