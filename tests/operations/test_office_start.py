"""`thidua start`: an office's empty ledger and its one-time address, never together with the demo."""

import os
import shutil
import subprocess
import tempfile
import time
from http.client import HTTPConnection
from pathlib import Path

import httpx2
import pytest

from ledger.demo.seeding import COUNCIL_NAME
from ledger.operations.first_start.address import PATH
from ledger.proofs.signing.keys import Keyring
from tests import server
from tests.opening import KEY
from tests.operations.running import Running, running
from tests.pages.clerk import Clerk
from tests.pages.conftest import HTML
from tests.preloaded import PYTHON
from tests.sign_in.test_first_start import ME, OWN

pytestmark = pytest.mark.slow

PROGRAM = "import sys; from ledger.cli import main; sys.argv[1:] = {!r}; main()"


@pytest.fixture
def data(monkeypatch):
    """A data directory where an embedded server can run, and no setting that names another."""
    for name in [n for n in os.environ if n.startswith(("THIDUA_", "DATABASE_URL"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("THIDUA_WORKERS", "1")
    made = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=server.place()))
    yield made
    shutil.rmtree(made)


def status(service: Running, path: str) -> int:
    connection = HTTPConnection("127.0.0.1", service.port)
    try:
        connection.request("GET", path, headers={"Accept": "text/html"})
        return connection.getresponse().status
    finally:
        connection.close()


@pytest.mark.resting
def test_every_process_serves_the_offices_ledger(data, monkeypatch):
    monkeypatch.setenv("THIDUA_WORKERS", "2")
    program = (
        "import os, pathlib; from ledger.cli.operating import administration; "
        "office = pathlib.Path(os.environ.pop('THIDUA_DATA')); "
        f"administration.office_data_directory = lambda: office; {PROGRAM.format(['start'])}"
    )
    with running(data, program=program) as service:
        printed = next(line for line in service.process.stdout if PATH in line)
        path, statuses = printed[printed.index(PATH) :].strip(), set()
        assert printed.strip() == service.address + path
        end = time.monotonic() + 10  # the second process needs some seconds to start
        while time.monotonic() < end:
            statuses.add(status(service, path))
            time.sleep(0.1)
    assert statuses == {200}


def test_the_administrator_backs_up_on_a_page_and_commands_find_the_office(data, monkeypatch):
    with running(data, program=PROGRAM.format(["start"])) as service:
        printed = next(line for line in service.process.stdout if PATH in line).strip()
        monkeypatch.setitem(HTML, "Origin", service.address)
        with httpx2.Client(base_url=service.address, follow_redirects=True, timeout=60) as client:
            clerk = Clerk(client)
            clerk.open(printed)
            clerk.press("Tiếp tục", {"office": "Phường Mẫu", "kind": "WARD"})
            clerk.press("Mở sổ", ME)
            assert client.post(f"{OWN}/backup", headers=HTML).status_code == 403
            assert "Chưa có bản sao lưu nào" in clerk.open("/desk/THUONG-TRUC:ADMIN/backup")
            shown = clerk.press("Sao lưu ngay")
            [file] = (data / "backups").iterdir()
            assert (str(file) in shown, file.stat().st_mode & 0o077) == (True, 0)
            assert "Bản sao lưu gần nhất" in clerk.open("/")
        program = (
            "import pathlib; from ledger import settings; "
            f"settings.office_data_directory = lambda: pathlib.Path({str(data)!r}); "
        )
        command = [PYTHON, "-c", program + PROGRAM.format(["--office", "events"])]
        listed = subprocess.run(command, capture_output=True, text=True, check=True, timeout=60)
    assert "phường Mẫu" in listed.stdout
    assert f"dùng sổ của cơ quan, trong {data}" in listed.stderr


@pytest.mark.parametrize("settings", [{}, {"THIDUA_ISSUER": "demo", "THIDUA_DEMO": "1"}])
@pytest.mark.resting
def test_the_demo_is_not_loaded_beside_keys_that_somebody_brought(data, settings):
    Keyring(data / "keys").make()
    with running(data, program=PROGRAM.format(["serve"]), THIDUA_APP_KEY="", **settings) as service:
        assert service.process.stdout.readline().startswith("Sổ trống")
        assert service.lines("Không nạp mùa mẫu")


@pytest.mark.resting
def test_it_prints_an_address_and_neither_takes_the_demo_nor_begins_on_one(data):
    public = "https://thidua.example.vn"
    with running(data, program=PROGRAM.format(["start"]), THIDUA_PUBLIC_URL=public) as service:
        printed = next(line for line in service.process.stdout if PATH in line).strip()
        path = printed.removeprefix(public)
        assert (status(service, path), status(service, f"{path}x")) == (200, 404)
    with running(data, program=PROGRAM.format(["serve"])) as service:
        assert service.process.stdout.readline().startswith("Sổ trống")

    def thidua(*words: str) -> subprocess.CompletedProcess[str]:
        given = {"THIDUA_DATA": str(data), "THIDUA_APP_KEY": KEY.text(), "PORT": "0"}
        command = [PYTHON, "-c", PROGRAM.format([*words])]
        return subprocess.run(
            command, env=os.environ | given, capture_output=True, text=True, check=False, timeout=60
        )

    assert thidua("init", "p-1:PNV", "--name", COUNCIL_NAME).returncode == 0
    refused = thidua("start")
    assert (refused.returncode, refused.stdout) == (2, "")
    assert "sổ này có mùa mẫu" in refused.stderr
