"""The web on a furnished ledger: one application for the run, one database for each test."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager

import pytest

from tests.api.office import TODAY, People, Web, application, furnish
from tests.conftest import built, standing

Opening = Callable[[], AbstractContextManager[Web]]


@pytest.fixture(scope="session")
def people() -> People:
    return People()


@pytest.fixture(scope="session")
def app(people):
    return application(people)


@pytest.fixture(scope="session")
def furnished(postgres, template) -> str:
    """The name of a database with a furnished ledger to copy."""
    return built(postgres, template, "furnished", lambda stand: furnish(stand.ledger))


@pytest.fixture(scope="session")
def opening(postgres, furnished, app, people) -> Opening:
    @contextmanager
    def opened() -> Iterator[Web]:
        with standing(postgres, furnished) as stand:
            stand.ledger.today = lambda: TODAY
            yield Web(stand, people, app)

    return opened


@pytest.fixture
def web(opening) -> Iterator[Web]:
    """A furnished ledger of the test's own."""
    with opening() as web:
        yield web


@pytest.fixture
def review(web) -> Web:
    """The same with a card in review."""
    web.in_review()
    web.head = web.ledger.journal.head()[0]
    return web


@pytest.fixture(scope="module")
def _still(opening) -> Iterator[Web]:
    with opening() as web:
        yield web


@pytest.fixture(scope="module")
def _still_in_review(opening) -> Iterator[Web]:
    with opening() as web:
        web.in_review()
        yield web


@pytest.fixture
def fresh(_still) -> Web:
    """A furnished ledger that the module's tests share; none of them may record anything."""
    return _still.again()


@pytest.fixture
def reviewed(_still_in_review) -> Web:
    """The same with a card in review."""
    return _still_in_review.again()
