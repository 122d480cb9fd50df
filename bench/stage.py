"""The histories that figures share; each is recorded when it is first needed."""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import cached_property
from random import Random
from typing import Literal

import psycopg
from psycopg.conninfo import conninfo_to_dict, make_conninfo

from bench import office, season
from bench.ground import Ground, another
from bench.history import settle, store
from bench.invented.ledgers import InventedLedgers
from bench.office import Size
from bench.signing import KEY
from ledger.journal.checking import checked_reads
from ledger.journal.event_rows import last_position
from ledger.kernel.events import _FOLDED
from ledger.log.beginning import begin, witness_file
from ledger.log.entry_checks import Trust
from ledger.log.integrator import Integrator
from ledger.log.running import RunningLog
from ledger.log.signer import Signer
from ledger.log.view import LogView
from ledger.log.witness import Witness
from ledger.projections.rebuilding import Rebuild
from ledger.projections.shipped import PROJECTIONS
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.signing.keys import SigningKey
from ledger.proofs.signing.signatures import verify

HISTORY = Size(clusters=4, seasons=2)
"""About 6,000 events: enough for a rebuild and a verification to fork their workers."""
CLUSTERS = (8, 7)
"""The sizes of the clusters of the small invented season; its planted cases need that room."""
SERVED_UNITS = 60
Invented = Literal["small", "large", "old"]


class Stage:
    """One checkout's histories; they are dropped when `stack` is closed."""

    def __init__(self, on: Ground, stack: ExitStack) -> None:
        """Record nothing yet."""
        self._on, self._stack = on, stack
        self._invented = InventedLedgers(on, CLUSTERS, stack)
        self.latest = on
        """The ledger that `copy` made last: the one whose reads are counted."""

    @contextmanager
    def copy(self, address: str = "") -> Iterator[Ground]:
        """Yield a copy of a ledger, or an empty one, so that no figure depends on another."""
        with another(self._on, like=address) as self.latest:
            yield self.latest

    def invented(self, which: Invented) -> str:
        """Return the address of a ledger of `InventedLedgers`, to be copied."""
        ledger, address = getattr(self._invented, which)
        ledger.close()
        directory = self._on.directory / str(conninfo_to_dict(address)["dbname"])
        if not (directory / "log").exists():
            publish(Ground(directory, make_conninfo(self._on.owner, dbname=directory.name)))
        return str(address)

    @cached_property
    def history(self) -> Ground:
        """Some seasons of long scorecards, with their log."""
        on = self._stack.enter_context(another(self._on))
        fill(on, HISTORY)
        return on

    @cached_property
    def served(self) -> season.Served:
        """A running `thidua serve`, whose season is open for self-scores."""
        data = self._on.directory / "served"
        return self._stack.enter_context(season.served(data, SERVED_UNITS))


def forget_events() -> None:
    """Empty this process's caches of decoded events and folded states."""
    checked_reads.forget_events()
    _FOLDED.clear()


def seeded() -> Random:
    """Return a generator that draws the same in every run and checkout."""
    return Random(1)  # noqa: S311 — no secret


def head(on: Ground) -> int:
    """Return the last position recorded."""
    with psycopg.connect(on.owner) as owner:
        return last_position(owner)


def fill(on: Ground, size: Size) -> None:
    """Store a history, rebuild its read models, and have all of it witnessed."""
    rng = seeded()
    with psycopg.connect(on.owner, autocommit=True) as owner:
        store(owner, office.founding(size), rng)
        for year in size.years:
            store(owner, office.season(size, year, rng), rng)
    Rebuild(on.owner, PROJECTIONS).run()
    settle(on.owner)
    publish(on)


def publish(on: Ground) -> None:
    """Give a ledger a log in its directory, and have all its events witnessed."""
    log, witness = SigningKey.new(KEY.origin), SigningKey.new("bench.test/w", COSIGNATURE)
    directory = on.directory / "log"
    signer = Signer(directory / "signer", log)
    begin(directory, [KEY.verifier], log, signer, witness)
    trust = Trust(KEY.origin, {KEY.k: KEY.verifier.public})
    published = LogView(directory, verify)
    with Integrator(directory, on.service, trust, published=published.tile) as integrator:
        there = Witness(witness_file(directory), witness, [log.verifier], lambda: int(time.time()))
        running = RunningLog(
            directory, KEY.origin, integrator, signer,
            witness=there, clock=lambda: int(time.time()),
        )  # fmt: skip
        running.round()
    if published.size() != head(on):
        raise RuntimeError(f"{published.size()} of {head(on)} witnessed: {running.troubles}")
