"""People at the desk of a ledger."""

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from tests.acts.conftest import Office, with_office
from tests.conftest import standing
from tests.desk.test_recording import Browser
from tests.pages.conftest import application


@pytest.fixture
def stand(request, postgres, template):
    """A ledger with the office in it if the test asks for `office`, else an empty one."""
    of = with_office(postgres, template) if "office" in request.fixturenames else template
    with standing(postgres, of) as stand:
        yield stand


@pytest.fixture
def office(stand):
    return Office(stand)


@pytest.fixture
def at_desk(office):
    """Sit somebody down at the desk of a ledger."""

    def seated(person: str) -> Browser:
        app = application(office.stand.ledger)
        browser = Browser(office.stand.ledger, app, TestClient(app, raise_server_exceptions=False))
        browser.client.cookies.set("thidua-session", sessions.begin(browser.ledger, person))
        return browser

    return seated
