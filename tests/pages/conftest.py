"""The pages on a small season, in a test client, with somebody signed in."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from datetime import UTC, datetime

import pytest
from fastapi import FastAPI
from joserfc.jwk import OKPKey
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.demo_issuer import DemoIssuer
from api.sign_in.identity import Identity
from api.sign_in.sessions import COOKIE, BrowserSessions
from ledger.ledger import Ledger
from tests.conftest import Stand, built, standing
from tests.opening import open_ledger
from tests.pages.reading import Read
from tests.pages.story import Story

HTML = {"Accept": "text/html", "Origin": "http://testserver"}


@dataclass
class Visit:
    """A browser without scripts: it asks for pages and follows redirects."""

    ledger: Ledger
    app: FastAPI
    client: TestClient

    def read(self, path: str, status: int = 200) -> Read:
        response = self.client.get(path, headers=HTML)
        assert response.status_code == status, response.text
        return Read(response)

    def sign_in(self, person: str = "p-003") -> Read:
        """Give the browser a session, as a password would, and return the start page."""
        begin_session(self.client, person)
        return self.read("/")


def begin_session(client: TestClient, person: str) -> None:
    """Replace a client's session by one of a person."""
    client.cookies.delete(COOKIE)
    client.cookies.set(COOKIE, client.app.state.identity.sessions.begin(person))


def application(ledger: Ledger, *, demo: bool = True) -> FastAPI:
    issuer = DemoIssuer(OKPKey.generate_key("Ed25519"), "thidua-ledger") if demo else None
    return create_app(ledger, Identity([], BrowserSessions(), issuer))


def as_demo(app: FastAPI) -> FastAPI:
    """Return the application, taking its ledger for the demo, where persons are chosen."""
    identity = app.state.identity
    identity.choosing = identity.choosing._replace(demo_only=lambda _: True)
    return app


def with_story(postgres: str, empty: str) -> str:
    """Return the name of a template with the season in it."""
    return built(postgres, empty, "with_story", _tell)


def _tell(stand: Stand) -> None:
    """Record the season in a ledger opened on its first day, so that what it lacks is overdue."""
    opening = iter([datetime(2024, 1, 1, tzinfo=UTC)])
    with closing(open_ledger(stand.owner, pool=2)) as owner:
        Story(owner.at_given_times(lambda: next(opening, datetime.now(UTC)))).tell()


@pytest.fixture(scope="session")
def told(postgres, template) -> Iterator[Stand]:
    """The season, recorded once for all tests, which only read it; checked at the end."""
    with standing(postgres, with_story(postgres, template)) as stand:
        yield stand


@pytest.fixture(scope="session")
def app(told) -> FastAPI:
    """The application on the season."""
    return application(told.ledger)


@pytest.fixture
def stranger(told, app) -> Visit:
    """Somebody without a session."""
    return Visit(told.ledger, app, TestClient(app, raise_server_exceptions=False))


@pytest.fixture
def visit(stranger) -> Visit:
    """An inspector with a session."""
    stranger.sign_in()
    return stranger
