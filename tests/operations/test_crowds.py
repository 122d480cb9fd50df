"""Clients that connect and ask nothing, or ask slowly: others are served, and one line is written."""

import socket
import subprocess
from contextlib import ExitStack, closing

import httpx2
import pytest

from tests.operations.running import PROGRAM, running

pytestmark = pytest.mark.slow

IMPATIENT = (
    "from api.connections import PATIENCE, WaitStage;"
    "PATIENCE.update({WaitStage.HEAD: 1, WaitStage.BODY: 1, WaitStage.READER: 1, WaitStage.CLOSING: 1});"
)
"""Waits as the service does, and not as long."""
HEAD = b"POST /v1/assessments HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
FEW_FILES = "import resource; resource.setrlimit(resource.RLIMIT_NOFILE, (256, 256));"


def connected(service):
    return socket.create_connection(("127.0.0.1", service.port), timeout=60)


def closed(connection):
    """Whether the service has closed a connection; waits until it does."""
    try:
        return connection.recv(1) == b""
    except ConnectionResetError:
        return True


def test_three_hundred_idle_connections_leave_room_for_who_asks_and_one_line(stand, tmp_path):
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}
    with running(tmp_path, program=FEW_FILES + PROGRAM, **where) as service, ExitStack() as idle:
        quiet = service.lines()
        for _ in range(3):
            for _ in range(100):
                idle.enter_context(connected(service))
            for path in ("/readyz", "/healthz", "/v1/clauses/B.II.2"):
                assert httpx2.get(service.address + path, timeout=30).status_code == 200
        service.until(lambda s: len(s.lines()) > len(quiet))
        assert len(service.lines()) == len(quiet) + 1, service.said()
        line = service.lines()[-1]
        assert "sự cố, quá nhiều kết nối: đã đủ" in line


@pytest.mark.resting
def test_whoever_sends_slowly_or_nothing_or_does_not_read_is_not_waited_for(stand, tmp_path):
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}
    with running(tmp_path, program=IMPATIENT + PROGRAM, **where) as service, ExitStack() as opened:
        silent, head, body, reader = (
            opened.enter_context(closing(connected(service))) for _ in range(4)
        )
        head.sendall(HEAD)
        body.sendall(HEAD + b"Content-Length: 1000\r\n\r\n{")
        reader.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        reader.sendall(b"GET /openapi.json HTTP/1.1\r\nHost: x\r\n\r\n" * 60)
        assert closed(silent)
        assert closed(head)
        assert closed(body)
        service.until(lambda s: open_sockets(s) <= 1)
        assert httpx2.get(f"{service.address}/readyz", timeout=30).status_code == 200
        assert not service.lines("sự cố")


def open_sockets(service):
    """How many connections the service holds."""
    listed = subprocess.run(
        ["ss", "-Htn", "state", "established", f"sport = :{service.port}"],
        capture_output=True, text=True, check=True,
    )  # fmt: skip
    return len(listed.stdout.splitlines())
