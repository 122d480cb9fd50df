"""A ledger that commands have filled lets its administrator in at a one-time address only."""

import os
import subprocess

import httpx2
import pytest
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import identity
from ledger import demo
from ledger.accounts import local_accounts
from ledger.demo.seeding import COUNCIL_NAME
from ledger.importing.season_files import init
from ledger.operations.first_start.address import PATH
from ledger.operations.first_start.first_sign_in import renew_address
from tests import server
from tests.api.test_accounts import link
from tests.api.test_identity import ISSUER, settings
from tests.opening import KEY, open_ledger
from tests.operations.running import running
from tests.preloaded import PYTHON
from tests.sign_in.conftest import ADMIN

PASSWORD = "con mèo trèo cây cau 17"
ACCOUNT = {"name": "quan.tri", "password": PASSWORD, "again": PASSWORD}
PROGRAM = "import sys; from ledger.cli import main; sys.argv[1:] = {!r}; main()"


@pytest.fixture
def browser(ledger, tmp_path):
    """A browser at a service with an issuer, at which no account is linked yet."""
    people = identity(settings(tmp_path, issuer=ISSUER, jwks="jwks.json"))
    headers = {"Accept": "text/html", "Origin": "http://testserver"}
    return TestClient(create_app(ledger, people), headers=headers)


@pytest.mark.slow
def test_after_load_and_serve_only_the_printed_address_lets_the_administrator_in(stand, tmp_path):
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service, "THIDUA_WORKERS": "1"}

    def thidua(*words):
        given = where | {"THIDUA_DATA": str(tmp_path / "so"), "THIDUA_APP_KEY": KEY.text()}
        command = [PYTHON, "-c", PROGRAM.format([*words])]
        return subprocess.check_output(command, env=os.environ | given, text=True)

    loaded = thidua("--lang", "en", "load", str(server.CLONE / "ledger/demo/flat_example"))
    with (
        running(tmp_path / "so", program=PROGRAM.format(["serve"]), **where) as service,
        httpx2.Client(base_url=service.address, follow_redirects=True, timeout=60) as client,
    ):
        client.headers.update({"Accept": "text/html", "Origin": service.address})
        assert client.post("/", data={"person": "import"}).status_code == 403
        assert "one-time address" in loaded.splitlines()[-1]
        printed = next(line for line in service.process.stdout if PATH in line).strip()
        invitation = client.post(printed, data={"person": "import"})
        client.post(invitation.url, data=ACCOUNT)
        (admin,) = {r.by for r in stand.journal.all() if r.position == 1}
        assert client.get(f"/desk/{admin.body}:ADMIN/accounts").status_code == 200
        assert client.get(printed).status_code == 404
        bearer = {"Authorization": f"Bearer {thidua('token', 'import').strip()}"}
        assert httpx2.get(f"{service.address}/v1/events", headers=bearer).status_code == 200


def test_the_address_invites_only_an_administrator_and_only_once(ledger, browser, tmp_path):
    earlier, path = renew_address(ledger, tmp_path), renew_address(ledger, tmp_path)
    head = ledger.journal.head()
    assert [browser.get(p).status_code for p in (earlier, f"{path}x", path)] == [404, 404, 200]
    assert browser.post(path, data={"person": "p-donvi"}).status_code == 404
    assert ledger.journal.head() == head
    invitation = browser.post(path, data={"person": ADMIN.person})
    assert browser.post(path, data={"person": ADMIN.person}).status_code == 404
    assert not (tmp_path / "first-sign-in").exists()  # a restore cannot bring the address back
    browser.post(invitation.url, data=ACCOUNT)
    assert browser.get("/desk/TT:ADMIN/accounts").status_code == 200
    assert renew_address(ledger, tmp_path) is None


def test_there_is_an_address_until_an_administrator_can_sign_in(office, ledger, browser, tmp_path):
    local_accounts.invite(ledger, ADMIN.person, by=ADMIN)  # and the invitation is lost
    office.done(link(office, "p-donvi"))
    path = renew_address(ledger, tmp_path)
    assert browser.get(path).status_code == 200
    office.done(link(office, ADMIN.person, "quan.tri"))
    assert browser.get(path).status_code == 404
    assert renew_address(ledger, tmp_path) is None


def test_a_ledger_whose_council_has_the_demos_name_is_not_the_demo(stand):
    owner = open_ledger(stand.owner, pool=2)
    try:
        init(owner, person="p-1", body="PNV", council_name=COUNCIL_NAME)
    finally:
        owner.close()
    assert not demo.has_only_demo_data(stand.ledger)
