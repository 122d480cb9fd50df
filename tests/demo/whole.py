"""The demo as a visitor of `make run` finds it."""

from collections.abc import Iterator
from contextlib import closing, contextmanager

from fastapi import FastAPI
from psycopg.conninfo import make_conninfo

from ledger import demo
from ledger.ledger import Ledger
from tests import server
from tests.demo.stopping import STOPS, told_until
from tests.opening import open_ledger
from tests.pages.conftest import application


def with_demo(postgres: str, empty: str) -> str:
    """Return the name of a template with the whole demo, which goes on from its last stop."""

    def load(owner: str) -> None:
        with closing(_of_service(owner)) as known, closing(open_ledger(owner)) as owners:
            assert demo.seed_state(known) == "BEGUN"
            assert demo.seed(known, owners) == demo.summary(known)

    return server.template(postgres, load, "demo_whole", told_until(postgres, empty, STOPS[-1]))


@contextmanager
def whole_demo(postgres: str, empty: str) -> Iterator[Ledger]:
    """Yield a ledger with the whole demo, in the service's role."""
    with (
        server.database(postgres, with_demo(postgres, empty)) as owner,
        closing(_of_service(owner)) as known,
    ):
        yield known


def demo_application(ledger: Ledger) -> FastAPI:
    """Return the application, which knows that the ledger is the demo."""
    app = application(ledger)
    app.state.identity.choosing = app.state.identity.choosing._replace(
        demo_only=demo.has_only_demo_data
    )
    return app


def _of_service(owner: str) -> Ledger:
    return open_ledger(make_conninfo(owner, user="thidua_app"), pool=8)
