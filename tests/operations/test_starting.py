"""Starting and stopping under a supervisor: when the service is ready, and whether to start it again."""

import os
import signal
import socket
import subprocess
from contextlib import closing

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from tests.opening import KEY
from tests.operations.running import PROGRAM, running
from tests.preloaded import PYTHON

pytestmark = pytest.mark.slow

MEND_FIRST, FAULT, TRY_AGAIN = 1, 70, 75


def started(data, program=PROGRAM, **settings):
    """Start a service that does not come up; its exit status and what it says."""
    environment = {
        **os.environ, "THIDUA_APP_KEY": KEY.text(), "THIDUA_DATA": str(data), "PORT": "0", **settings,
    }  # fmt: skip
    done = subprocess.run(
        [PYTHON, "-c", program],
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    return done.returncode, done.stderr


@pytest.mark.resting
def test_a_missing_key_is_for_a_person_to_mend_and_no_reason_to_start_again(stand, tmp_path):
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service, "THIDUA_APP_KEY": ""}
    status, said = started(tmp_path, **where)
    assert status == MEND_FIRST
    assert "app.key" in said


def test_a_database_that_is_not_there_yet_is_a_reason_to_start_again(tmp_path):
    with closing(socket.socket()) as nobody:  # bound and not listening: connections are refused
        nobody.bind(("127.0.0.1", 0))
        address = f"postgresql://u:bi-mat@127.0.0.1:{nobody.getsockname()[1]}/so"
        status, said = started(tmp_path, DATABASE_URL=address)
    assert status == TRY_AGAIN
    assert "Connection refused" in said
    assert "Traceback" not in said
    assert "bi-mat" not in said


def test_files_that_a_start_as_root_left_are_for_a_person_to_give_back(tmp_path):
    program = (
        "from pathlib import Path; from api.main import serve; from ledger.settings import Settings\n"
        "import api.main\n"
        "def denied(*_): raise PermissionError(13, '', str(Settings().data / 'promises'))\n"
        "api.main._serve = denied\n"
        "raise SystemExit(serve(Settings()))"
    )
    status, said = started(tmp_path, program)
    assert status == MEND_FIRST
    assert f": {tmp_path}\n" in said
    assert "chown -R" in said


def test_a_role_that_the_owner_may_not_make_is_no_reason_to_start_again(postgres, tmp_path):
    with psycopg.connect(postgres, autocommit=True) as server:
        server.execute("drop role if exists test_chu_yeu")
        server.execute("create role test_chu_yeu login")
        try:
            weak = make_conninfo(postgres, user="test_chu_yeu")
            status, said = started(tmp_path, DATABASE_URL=weak)
        finally:
            server.execute("drop role test_chu_yeu")
    assert status == MEND_FIRST
    assert "create role" in said


def test_a_fault_of_the_program_at_the_start_has_a_status_and_a_traceback_of_its_own(tmp_path):
    broken = "import api.main; api.main.believed = lambda _: {}['Nguyễn Văn A'];"
    status, said = started(tmp_path, broken + PROGRAM)
    assert status == FAULT
    assert "KeyError" in said
    assert "Nguyễn" not in said


@pytest.mark.parametrize(
    ("address", "secret", "then"),
    [
        ("postgresql://u:p%zzbimat@127.0.0.1:1/db", "bimat", MEND_FIRST),
        ("u:nua-bimat@127.0.0.1:1/db", "bimat", MEND_FIRST),
        ("postgresql://u:bi mat@127.0.0.1:1/db", "bi mat", MEND_FIRST),
        ("host=127.0.0.1 port=1 user=u password=nua bimat", "bimat", MEND_FIRST),
    ],
)
def test_no_part_of_a_password_is_written_when_the_address_cannot_be_read(
    tmp_path, address, secret, then
):
    status, said = started(tmp_path, DATABASE_URL=address)
    assert status == then
    assert secret not in said
    assert "***" in said


def test_no_command_writes_a_part_of_a_password_either(tmp_path):
    migrating = "import sys; sys.argv[1:] = ['migrate']; from ledger.command import main; main()"
    status, said = started(tmp_path, migrating, DATABASE_URL="u:nua-bimat@127.0.0.1:1/db")
    assert status == 2
    assert "không kết nối được PostgreSQL" in said
    assert "postgresql://" in said
    assert "bimat" not in said


def test_systemd_is_told_when_requests_are_answered(stand, tmp_path):
    with closing(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)) as systemd:
        systemd.bind(str(tmp_path / "notify"))
        systemd.settimeout(60)
        where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}
        with running(tmp_path / "so", NOTIFY_SOCKET=str(tmp_path / "notify"), **where) as service:
            told = systemd.recv(1000).decode()
            assert told == f"READY=1\nSTATUS=Sẵn sàng: {service.address}"


def test_told_to_stop_while_python_removes_an_object_it_does_not_start(stand, tmp_path):
    told = """
import os, signal, api.main
class Removed:
    def __del__(self):
        os.kill(os.getpid(), signal.SIGTERM)
known = api.main.believed
api.main.believed = lambda settings: (Removed(), known(settings))[1]
"""
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}
    status, said = started(tmp_path, told + PROGRAM, **where)
    assert status == 0
    assert "_Stopped" in said  # Python says what it dropped


@pytest.mark.resting
def test_told_to_stop_it_ends_though_a_client_is_in_the_middle_of_a_request(stand, tmp_path):
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service}
    with (
        running(tmp_path, **where) as service,
        socket.create_connection(("127.0.0.1", service.port)) as client,
    ):
        client.sendall(b"POST /v1/assessments HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n")
        client.sendall(b"Content-Type: application/json\r\n\r\n{")
        service.process.send_signal(signal.SIGTERM)
        assert service.process.wait(60) == 0
        assert "Traceback" not in service.said()
