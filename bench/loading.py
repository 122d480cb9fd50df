"""`thidua load` of an invented year, and the stock library saving as many events."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial

from bench import stock
from bench.counting import Steps
from bench.deciding import stock_card
from bench.invented.flat_year import write_year
from bench.signing import KEYS
from bench.stage import Stage, seeded
from ledger.importing.flat_files.loading import FlatLoad
from ledger.operations.bootstrap import open_ledger
from ledger.tables.answers import Answers

UNITS, CLUSTER_SIZE = 50, 10


def flat_year(stage: Stage) -> Steps:
    """Read, check and record the year's tables, each time in a new ledger."""
    while True:
        with _planning(stage) as plan:
            yield lambda: plan().record()


def stock_save(stage: Stage) -> Steps:
    """Let the stock library make as many events, on a card for each unit, and save them at once."""
    with _planning(stage) as plan:
        events = len(plan().events)
    lines, facts, adjustments = stock_card(seeded())

    def save(app: stock.Cards) -> None:
        cards = [stock.Card(season="2024", unit=f"U{number}") for number in range(UNITS)]
        for card in cards:
            card.submit(lines, facts)
        for number in range(events - 2 * UNITS):
            cards[number % UNITS].adjust(*adjustments[number // UNITS])
        app.save(*cards)

    with stage.copy() as on, stock.application(on.owner) as app:
        while True:
            yield partial(save, app)


@contextmanager
def _planning(stage: Stage) -> Iterator[partial[FlatLoad]]:
    """Yield what plans the load into a new ledger."""
    with stage.copy() as new, closing(open_ledger(new.owner, KEYS)) as ledger:
        write_year(folder := new.directory / "year", UNITS, CLUSTER_SIZE, seed=1)
        yield partial(FlatLoad, ledger, folder, None, Answers())
