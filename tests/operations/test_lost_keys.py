"""The application's key is lost while the service runs: it has the key in memory, and says what to do."""

import os
import secrets
import subprocess
from contextlib import contextmanager
from pathlib import Path

import httpx2
import pytest

from ledger.proofs.signing.keys import Keyring
from tests.opening import KEY
from tests.operations.running import running
from tests.operations.test_incidents import ADMIN, found, grant
from tests.preloaded import THIDUA

pytestmark = pytest.mark.slow

GROUNDS = ("--as", f"{ADMIN}:PNV:ADMIN", "--reason", "định kỳ", "--document", "05/QĐ-VP")


@pytest.fixture
def place(stand, tmp_path):
    """The settings of a founded ledger whose keys are files, as a guide has it."""
    found(stand.owner)
    keys = tmp_path / "keys"
    keys.mkdir()
    (keys / "app.key").write_text(KEY.text())
    Keyring(keys).make()
    where = {"DATABASE_URL": stand.owner, "THIDUA_APP_URL": stand.service, "THIDUA_APP_KEY": ""}
    return {**where, "THIDUA_DATA": str(tmp_path)}


@contextmanager
def served(place):
    """A service on that ledger, and who asks it."""
    given = {name: value for name, value in place.items() if name != "THIDUA_DATA"}
    with (
        running(Path(place["THIDUA_DATA"]), **given) as service,
        httpx2.Client(base_url=service.address, timeout=30) as client,
    ):
        yield service, client


def thidua(place, *words):
    """Run a command beside the service; what it printed."""
    done = subprocess.run(
        [*THIDUA, *words], env={**os.environ, **place}, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def announce(service, client, vkey):
    """Send the request that the guide gives for a lost key."""
    headers = {
        **service.bearer(ADMIN),
        "Acting-As": "PNV:ADMIN",
        "Idempotency-Key": secrets.token_hex(8),
    }
    sent = {"app": vkey.strip(), "reason": "mất khóa", "document": {"printed": "12/BB-VP"}}
    return client.post("/v1/app-key-replacements", json=sent, headers=headers)


@pytest.mark.parametrize("replaced_before", [False, True])
@pytest.mark.parametrize("stranger", [False, True])
def test_a_lost_key_announces_the_next_one_from_memory(place, replaced_before, stranger):
    keys = Keyring(Path(place["THIDUA_DATA"]) / "keys")
    with served(place) as (service, client):
        if replaced_before:
            thidua(place, "keys", "replace", *GROUNDS)
            assert grant(service, client).status_code == 201
        keys.file("app").unlink()
        if stranger:
            keys.make()
        service.until(lambda s: s.lines("sự cố, khóa ký"))
        new = thidua(place, "keys", "prepare")
        answer = announce(service, client, new)
        assert answer.status_code == 201, answer.text
        service.until(lambda s: s.lines("đã hết, khóa ký"))
        assert client.get("/readyz").json() == {"status": "ok"}
        assert grant(service, client, "p-khac").status_code == 201
        if not stranger:
            assert keys.app().vkey == new.strip()
    with served(place) as (service, client):
        assert grant(service, client, "p-sau").status_code == 201


def test_a_foreign_key_in_the_place_of_the_lost_one_ends_no_incident(place):
    keys = Keyring(Path(place["THIDUA_DATA"]) / "keys")
    with served(place) as (service, client):
        keys.file("app").unlink()
        service.until(lambda s: s.lines("sự cố, khóa ký"))
        keys.make()
        assert [one["part"] for one in client.get("/readyz").json()["unwell"]] == ["keys"]
        keys.file("app").write_text(KEY.text())
        service.until(lambda s: s.lines("đã hết, khóa ký"))
        assert client.get("/readyz").json() == {"status": "ok"}
