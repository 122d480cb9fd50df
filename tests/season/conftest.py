"""Ledgers that have just been founded, each on a database of its own."""

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from datetime import date
from random import Random

import pytest
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from ledger.acts.organising import new_codes
from ledger.importing.season_files.founding import init
from ledger.ledger import Ledger
from tests import server
from tests.demo.whole import with_demo
from tests.opening import check_ledger, open_ledger
from tests.season.office_mix import MIXED
from tests.season.oracle_facts import TODAY
from tests.season.playing import told
from tests.season.reordering import REORDERED
from tests.season.starts import LATE_IN_2026, Start
from tests.season.story import Story
from tests.season.world import FOUNDED, setting_up


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    passed = terminalreporter.stats.get("passed", ())
    for name, title in ((REORDERED, "papers in another order"), (MIXED, "in an office's mix")):
        counts = (Counter(dict(report.user_properties).get(name)) for report in passed)
        for what, times in sorted(sum(counts, Counter()).items()):
            terminalreporter.write_line(f"{times:6}  {title}: {what}")


@dataclass(frozen=True)
class Founded:
    """A ledger that has just been founded."""

    owner: str
    ledger: Ledger

    @property
    def service(self) -> str:
        return make_conninfo(self.owner, user="thidua_app")

    def check(self) -> None:
        assert check_ledger(self.owner) == []


Stands = Callable[..., AbstractContextManager[Founded]]


@contextmanager
def copied(postgres: str, of: str, today: date | None = TODAY) -> Iterator[Founded]:
    """Yield a ledger on a copy of a database, which goes when it is done with."""
    with server.database(postgres, of) as owner:
        ledger = open_ledger(make_conninfo(owner, user="thidua_app"), pool=4)
        day = today or ledger.today()
        ledger.today = lambda: day
        try:
            yield Founded(owner, ledger)
        finally:
            ledger.close()


@pytest.fixture(scope="session")
def founded(postgres: str, template: str) -> Iterator[str]:
    """The name of a database in which a ledger was founded and nothing else happened."""
    with server.database(postgres, template) as owner:
        ledger = open_ledger(owner, pool=1)
        init(ledger, person="p-admin", body="PNV", council="HD", from_day=FOUNDED)
        ledger.close()
        yield name_of(owner)


@pytest.fixture(scope="session")
def plain(postgres: str, founded: str) -> Iterator[str]:
    """The name of a database with a cluster of seven units, scored on one criterion of 1000."""
    with copied(postgres, founded) as stand:
        for act in setting_up(Random(0), (7,), plain=True):  # noqa: S311 — no secret
            events, kind, _, says = told(stand.ledger, act)
            assert events, f"{kind} {says}"
        stand.ledger.close()
        yield name_of(stand.owner)


def name_of(owner: str) -> str:
    return str(conninfo_to_dict(owner)["dbname"])


@pytest.fixture
def stands(postgres: str, template: str, founded: str, monkeypatch: pytest.MonkeyPatch) -> Stands:
    """Give ledgers just founded, or with the demo, each on a database of its own."""
    # People are sorted by their random codes, and a walk draws from that list.
    codes = Random(0)  # noqa: S311 — no secret
    monkeypatch.setattr(new_codes, "token_hex", lambda size: codes.randbytes(size).hex())

    def stand(start: Start = Start.SHIPPED) -> AbstractContextManager[Founded]:
        if start is Start.DEMO:
            return copied(postgres, with_demo(postgres, template), None)
        return copied(postgres, founded, TODAY if start is Start.SHIPPED else LATE_IN_2026)

    return stand


@pytest.fixture
def story(postgres: str, plain: str) -> Iterator[Story]:
    """A cluster of seven wards, one of which is followed; checked at the end."""
    with copied(postgres, plain) as stand:
        yield Story(stand.ledger)
        stand.check()
