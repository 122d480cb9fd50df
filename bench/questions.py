"""Questions: the inspector's, against a bare read and decode of the same events.

Bare means: one open connection, one prepared statement, the same mapper, every event of the cards
asked about, and nothing done with them. A question comes through the ledger's own door: its pool,
the cut, the folds and the finished answer. Each step is about another cluster or season.
"""

from collections.abc import Callable
from contextlib import closing
from functools import partial
from itertools import cycle, product
from typing import NamedTuple

import psycopg
from psycopg import Connection
from psycopg.rows import TupleRow

from bench.counting import Steps
from bench.invented.honest import SEASON
from bench.read_check import with_log
from bench.signing import KEYS
from bench.stage import HISTORY, Invented, Stage, forget_events
from ledger.journal.mapper import decode, decode_whole
from ledger.ledger import Ledger
from ledger.operations.bootstrap import open_ledger
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.standings import standings

_PLAIN = (
    "select topic, state from ledger.events where originator_id = any(%s)"
    " and notification_id <= %s order by originator_id, originator_version"
)
_WHOLE = (
    "select topic, state, x.body from ledger.events e"
    " left join ledger.erasable x on x.position = e.notification_id where originator_id = any(%s)"
    " and notification_id <= %s order by originator_id, originator_version"
)
_ROW = "select * from reading.score where season = %s and unit = %s"


_LAST = "select max(notification_id) from ledger.events where originator_id = any(%s)"


class Asked(NamedTuple):
    """A cluster's season, a position past all events of its cards, and the ways to read them."""

    ledger: Ledger
    bare: Connection[TupleRow]
    season: str
    cluster: str
    cards: dict[str, str]
    """The stream of each unit's card."""
    cut: int

    def explanations(self) -> None:
        """Explain each card."""
        for unit in self.cards:
            explanation(self.ledger, self.season, unit, as_of=self.cut)

    def whole_cards(self) -> None:
        """Read and decode each card, with its erasable parts."""
        for card in self.cards.values():
            rows = self.bare.execute(_WHOLE, ([card], self.cut), prepare=True, binary=True)
            [decode_whole(*row) for row in rows.fetchall()]

    def verdicts(self) -> None:
        """Ask for each unit's eligibility."""
        for unit in self.cards:
            eligibility(self.ledger, self.season, unit)

    def rows(self) -> None:
        """Read one row for each unit."""
        for unit in self.cards:
            self.bare.execute(_ROW, (self.season, unit), prepare=True).fetchone()

    def past_standings(self) -> None:
        """Rank the cluster as it stood."""
        standings(self.ledger, self.season, self.cluster, as_of=self.cut)

    def all_cards(self) -> None:
        """Read and decode all cards at once."""
        streams = [*self.cards.values()]
        rows = self.bare.execute(_PLAIN, (streams, self.cut), prepare=True, binary=True)
        [decode(*row) for row in rows.fetchall()]


def asking(question: Callable[[Asked], None], stage: Stage) -> Steps:
    """Ask about one cluster after the other, with no event in memory."""
    with (
        stage.copy(stage.history.owner) as on,
        closing(with_log(open_ledger(on.service, KEYS), on.directory)) as ledger,
        psycopg.connect(on.service, autocommit=True) as bare,
    ):
        for n, year in cycle(product(range(1, HISTORY.clusters + 1), HISTORY.years)):
            cards = {unit: f"scorecard/{year}/{unit}" for unit in HISTORY.roster(n)}
            [(cut,)] = bare.execute(_LAST, ([*cards.values()],))
            forget_events()
            yield partial(question, Asked(ledger, bare, str(year), f"C{n:02d}", cards, cut))


def of_season(question: Callable[[Ledger, str], object], which: Invented, stage: Stage) -> Steps:
    """Ask about an invented season with no event in memory: only a small one would fit there."""
    with stage.copy(stage.invented(which)) as on, closing(open_ledger(on.service, KEYS)) as ledger:
        while True:
            forget_events()
            yield partial(question, ledger, SEASON)
