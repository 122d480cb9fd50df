"""The demo season up to the evening before a day, so that its acts can be put from pages."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import date

import pytest
from psycopg.conninfo import make_conninfo

from ledger.demo import seed
from ledger.demo.steps import STEPS, DemoSeeder
from ledger.ledger import Ledger
from tests import server
from tests.opening import open_ledger

STOPS = (date(2024, 3, 12), *(date(2024, 12, day) for day in (6, 12, 13, 21, 23, 28)))
"""The days on which tests begin. The template of each goes on from that of the day before."""


class StopError(Exception):
    """Ends the telling of the season."""


@contextmanager
def season_until(postgres: str, template: str, day: date) -> Iterator[Ledger]:
    """Yield a ledger in which everything before a day of the season happened, and it is that day."""
    with (
        server.database(postgres, told_until(postgres, template, day)) as owner,
        closing(_of_service(owner)) as known,
    ):
        known.today = lambda: day
        yield known


def told_until(postgres: str, empty: str, day: date) -> str:
    """Return the name of a template with the season before a day."""
    earlier = STOPS[: STOPS.index(day)]

    def stop(on: date) -> None:
        if on >= day:
            raise StopError

    def begin(owner: str) -> None:
        with (
            closing(_of_service(owner)) as known,
            closing(open_ledger(owner)) as owners,
            pytest.raises(StopError),
        ):
            seed(known, owners, stop)

    def go_on(owner: str) -> None:
        with closing(open_ledger(owner)) as owners:
            seeder = DemoSeeder(owners)
            seeder.ledger = owners.at_given_times(seeder.time)
            for on in sorted(on for on in STEPS if earlier[-1] <= on < day):
                seeder.begin_day(on)
                for step in STEPS[on]:
                    step(seeder)

    name = f"demo_{day:%m_%d}"
    if not earlier:
        return server.template(postgres, begin, name, empty)
    return server.template(postgres, go_on, name, told_until(postgres, empty, earlier[-1]))


def _of_service(owner: str) -> Ledger:
    return open_ledger(make_conninfo(owner, user="thidua_app"), pool=8)
