"""A log over a ledger of a test's own."""

from contextlib import contextmanager

import pytest
from psycopg.conninfo import make_conninfo

from tests import server
from tests.conftest import Stand, built
from tests.log.logged import Logged
from tests.log.trees import Clock
from tests.opening import open_ledger


@pytest.fixture
def clock():
    """A clock that a test sets."""
    return Clock()


@pytest.fixture
def logged(stand, tmp_path):
    """A log over a ledger that is checked at the end."""
    return Logged(stand, tmp_path / "log")


@pytest.fixture
def spoiled(postgres, template, tmp_path):
    """A log over a ledger that a test may spoil: nobody checks it at the end."""
    with spoilable(postgres, template, tmp_path) as logged:
        yield logged


def with_events(postgres, empty, tmp_path, many):
    """Return the name of a template with so many events, which no log has taken yet."""

    def record(stand):
        Logged(stand, tmp_path / "unused").record(many)

    return built(postgres, empty, f"with_{many}_events", record)


@contextmanager
def spoilable(postgres, template, tmp_path):
    """Yield a log over a copy of a template, which is not checked at the end."""
    with server.database(postgres, template) as owner:
        service = make_conninfo(owner, user="thidua_app")
        ledger = open_ledger(service, pool=2)
        try:
            yield Logged(Stand(owner, service, ledger), tmp_path / "log")
        finally:
            ledger.close()
