"""The ledgers of invented seasons that figures share; each is recorded when it is first needed."""

from collections.abc import Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import cached_property
from random import Random
from typing import NamedTuple

from bench.ground import Ground, another, collecting_rarely
from bench.history import settle
from bench.invented.cases import plant
from bench.invented.honest import SEASON, honest
from bench.invented.playing import found, open_next, play
from bench.signing import KEYS
from ledger.ledger import Ledger
from ledger.operations.bootstrap import open_ledger


class InventedLedger(NamedTuple):
    """An open ledger, and the address at which a service finds it."""

    ledger: Ledger
    service: str


@dataclass
class InventedLedgers:
    """Ledgers with planted cases, on a run's server; they are dropped when `stack` is closed."""

    on: Ground
    sizes: Sequence[int]
    stack: ExitStack

    @cached_property
    def small(self) -> InventedLedger:
        """One season with clusters of these sizes."""
        return self._recorded("small")

    @cached_property
    def large(self) -> InventedLedger:
        """One season with ten times the clusters and the cases."""
        return self._recorded("large", times=10)

    @cached_property
    def old(self) -> InventedLedger:
        """The very season of `small`, after nine others that are closed."""
        return self._recorded("aged", earlier=9)

    def _recorded(self, name: str, *, times: int = 1, earlier: int = 0) -> InventedLedger:
        clusters, own = [*self.sizes] * times, self.stack.enter_context(another(self.on, name))
        seasons = [str(int(SEASON) - n) for n in range(earlier, -1, -1)]
        with closing(open_ledger(own.owner, KEYS)) as owner, collecting_rarely():
            for season in seasons:
                rng = Random(int(season))  # noqa: S311 — the same season every time
                stories = honest(clusters, rng, season)
                for _ in range(times):
                    plant(stories, rng)
                (found if season == seasons[0] else open_next)(owner, clusters, season)
                play(owner, stories)
        settle(own.owner)
        ledger = self.stack.enter_context(closing(open_ledger(own.service, KEYS)))
        return InventedLedger(ledger, own.service)
