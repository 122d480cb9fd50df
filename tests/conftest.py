"""Fixtures: a ledger on a real PostgreSQL, one server for the run, one database for each test."""

import gc
import os
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import date
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

import httpcore2
import hypothesis
import pytest
from anyio.from_thread import start_blocking_portal
from psycopg.conninfo import make_conninfo
from starlette.testclient import TestClient

from ledger.acts.act import ACTIONS
from ledger.journal.journal import Journal
from ledger.ledger import Ledger
from ledger.operations.bootstrap import prepare
from ledger.operations.hosting.register import Register
from ledger.settings import Settings
from ledger.tables import headings
from tests import server
from tests.exploring import Exploring
from tests.opening import check_ledger, open_ledger
from tests.operations.hosting.wards import registered
from tests.preloaded import RUN_FOLDER, preloading, share_templates
from tests.refused import every_refusal_is_read
from tests.season.excuses import Excuse
from tests.season.not_played import NOT_REACHED
from tests.seeds import EXCUSED, MENDED, REACHED, check_pins, check_resting, rotate
from tests.selection import check_mission, mark_slow, sort_longest_first

__all__ = ["every_refusal_is_read"]

gc.freeze()  # the imported program stays; searching it for unused objects again and again takes long
gc.set_threshold(50_000, 20, 50)  # as in the service

# Each new HTTP client would read all root certificates, which takes longer than most requests.
httpcore2.default_ssl_context = cache(httpcore2.default_ssl_context)

_build_lookup, _LOOKUPS = headings._heading_lookup, {}


def _cached_lookup(headings_by_column):
    """Normalise accepted headings once; for each sheet anew, it takes a sixth of a test of `load`."""
    key = tuple((column, *accepted) for column, accepted in headings_by_column.items())
    if key not in _LOOKUPS:
        _LOOKUPS[key] = _build_lookup(headings_by_column)
    return _LOOKUPS[key].copy()


headings._heading_lookup = _cached_lookup

os.environ.setdefault("THIDUA_WORKERS", "1")  # a service of a test that is not about several

VERIFY_LEDGERS = os.environ.get("VERIFY_LEDGERS") != "0"
"""Whether a test's ledger is verified after it. `make test` spares that; CI does not."""


def pytest_configure(config: pytest.Config) -> None:
    if not hasattr(config, "workerinput"):  # workers inherit the variable
        shared = TemporaryDirectory(prefix="thidua-run-")
        config.add_cleanup(shared.cleanup)
        os.environ[RUN_FOLDER] = shared.name
    share_templates(os.environ[RUN_FOLDER])
    seed = config.getoption("hypothesis_seed")
    # No deadline: machines are shared and noisy. No database: an earlier run picks no examples.
    hypothesis.settings.register_profile(
        "repeatable", deadline=None, database=None, derandomize=seed is None
    )
    hypothesis.settings.load_profile("repeatable")
    if (minutes := config.getoption("explore")) is not None:
        config.pluginmanager.register(Exploring(minutes, seed or "0"))


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(session: pytest.Session, items: list[pytest.Item]) -> None:
    rotate(items)
    mark_slow(items)
    is_whole = session.config.args_source is pytest.Config.ArgsSource.TESTPATHS
    try:
        check_resting(items)
        if is_whole and not session.testsfailed:
            check_pins(items)
            check_mission(items)
    except pytest.UsageError as error:
        sys.stderr.write(f"{error}\n")  # xdist only says that its workers are gone
        raise
    sort_longest_first(items)


def pytest_collection_finish() -> None:
    gc.freeze()  # the tests stay too


def pytest_addoption(parser: pytest.Parser) -> None:
    says = "fail unless the walks of tests/season, taken together, put every act"
    parser.addoption("--every-act", action="store_true", help=says)
    says = "run resting tests for so many minutes, in the order that --hypothesis-seed gives"
    parser.addoption("--explore", type=float, metavar="MINUTES", help=says)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    if walks := _reported(terminalreporter, EXCUSED):
        fired = sum(map(Counter, walks), Counter())
        terminalreporter.section(f"excuses of the laws, in {len(walks)} walks")
        for excuse in Excuse:
            terminalreporter.write_line(f"{fired[excuse.value]:6}  {excuse.value}")


def _reported(terminal: pytest.TerminalReporter, wanted: str) -> list:
    """Return a property of each test that passed, on whichever worker."""
    passed = terminal.stats.get("passed", ())
    return [value for report in passed for name, value in report.user_properties if name == wanted]


def pytest_sessionfinish(session: pytest.Session) -> None:
    if not session.config.getoption("every_act") or hasattr(session.config, "workerinput"):
        return
    terminal = session.config.pluginmanager.get_plugin("terminalreporter")
    reached = {act for acts in _reported(terminal, REACHED) for act in acts}
    missed = sorted(ACTIONS.keys() - reached - NOT_REACHED.keys())
    terminal.write_line(f"\nthe walks put {len(reached & ACTIONS.keys())} acts; never: {missed}")
    mended = sum(map(Counter, _reported(terminal, MENDED)), Counter())
    terminal.write_line(", ".join(f"{n} {what}" for what, n in sorted(mended.items())))
    if missed or len(mended) < 6:  # each kind of mending that the walks count
        session.exitstatus = pytest.ExitCode.TESTS_FAILED


@pytest.fixture(scope="session", autouse=True)
def one_event_loop() -> Iterator[None]:
    """Serve the requests of all test clients on one loop; each would start threads of its own."""
    with start_blocking_portal() as portal, pytest.MonkeyPatch.context() as patch:
        patch.setattr(TestClient, "portal", portal)
        os.register_at_fork(after_in_child=patch.undo)  # a child has no thread with that loop
        yield


@pytest.fixture(scope="session", autouse=True)
def preloaded_program() -> Iterator[None]:
    with preloading():
        yield


@dataclass(frozen=True)
class Stand:
    """A ledger under test: its owner's and its service's address, and the ledger itself."""

    owner: str
    service: str
    ledger: Ledger

    @property
    def journal(self) -> Journal:
        return self.ledger.journal

    def check(self) -> None:
        """Expect that everything is as it must be."""
        assert check_ledger(self.owner) == []


@pytest.fixture(scope="session")
def postgres() -> Iterator[str]:
    """The owner's address of the run's server."""
    assert not os.environ.get("NO_DATABASE"), "a test of `make rules` asks for a database"
    with server.server() as conninfo:
        yield conninfo
    server.clear()


@pytest.fixture(scope="session")
def template(postgres: str) -> str:
    """The name of a migrated, empty database to copy."""
    settings = Settings(_env_file=None)
    return server.template(postgres, lambda owner: _prepared(owner, settings))


def _prepared(owner: str, settings: Settings) -> None:
    prepare(owner, settings.model_copy(update={"database_url": None, "app_url": None}))


def built(postgres: str, of: str, name: str, build: Callable[[Stand], object]) -> str:
    """Return the name of a checked template with what `build` records; it is built once a run."""

    def record(owner: str) -> None:
        stand = _stand(owner)
        with closing(stand.ledger):
            build(stand)
        stand.check()

    return server.template(postgres, record, name, of)


@contextmanager
def standing(postgres: str, of: str) -> Iterator[Stand]:
    """Yield a ledger on a copy of a template, checked at the end unless nothing was written."""
    with server.database(postgres, of) as owner:
        stand = _stand(owner)
        with closing(stand.ledger):
            yield stand
        if VERIFY_LEDGERS and not server.untouched(postgres, owner):
            stand.check()


def _stand(owner: str) -> Stand:
    service = make_conninfo(owner, user="thidua_app")
    ledger = open_ledger(service, pool=8)
    ledger.today = lambda: date(2024, 12, 20)
    return Stand(owner, service, ledger)


@pytest.fixture
def stand(postgres: str, template: str) -> Iterator[Stand]:
    """An empty ledger, checked at the end."""
    with standing(postgres, template) as stand:
        yield stand


@pytest.fixture
def wards(postgres: str, tmp_path: Path) -> Iterator[Register]:
    """A register with two empty ledgers, `an` and `binh`, at an.localhost and binh.localhost."""
    with registered(postgres, tmp_path / "ledgers", "an", "binh") as register:
        yield register
