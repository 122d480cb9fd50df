"""An office with an administrator, and the pages on which its people sign in."""

import pytest
from joserfc.jwk import OKPKey
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.demo_issuer import DemoIssuer
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from ledger.aggregates.role_binding import RoleBinding
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from tests.api.conftest import app, furnished, opening, people, web  # noqa: F401 — fixtures
from tests.api.office import FIRST

ADMIN = Actor(person="p-admin", body="TT", role=Role.ADMIN)


@pytest.fixture
def office(web):  # noqa: F811 — the fixture
    web.ledger.journal.decide(
        RoleBinding,
        "role/p-admin",
        lambda r: r.grant("TT", Role.ADMIN, from_day=FIRST),
        under=Mandate(by=ADMIN, on=FIRST),
    )
    return web


@pytest.fixture
def ledger(office):
    return office.ledger


@pytest.fixture
def pages(ledger):
    """The application with its pages."""
    issuer = DemoIssuer(OKPKey.generate_key("Ed25519"), "thidua-ledger")
    return create_app(ledger, Identity([], BrowserSessions(), issuer))


@pytest.fixture
def browser_of(pages):
    """Open a browser that nobody has signed in with yet."""

    def opened(name="testserver"):
        return TestClient(
            pages,
            base_url=f"http://{name}",
            headers={"Accept": "text/html", "Origin": f"http://{name}"},
        )

    return opened
