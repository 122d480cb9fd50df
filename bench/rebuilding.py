"""Rebuilding: every read model from the events, against a bare loop and against the stock runner.

The bare loop is one process that reads every event in order, decodes it with the same mapper, and
copies one narrow row for each into a table without an index: what any rebuild in this language must
do at the least. Ours makes every table with its indexes, and swaps them in.
"""

import gc
from contextlib import ExitStack
from functools import partial
from itertools import count

import psycopg

from bench import read_check, stock
from bench.counting import Program, Steps
from bench.deciding import STREAM, stock_card
from bench.ground import Ground
from bench.stage import Stage, head, seeded
from ledger.journal.mapper import decode
from ledger.projections.rebuilding import Rebuild
from ledger.projections.shipped import PROJECTIONS

FETCH = 1_000
SHARE = 0.04
"""The share of the events that the stock runner gets: it commits each one."""


def in_process(stage: Stage) -> Steps:
    """Rebuild without the start of a program, which would outweigh a short history."""
    with stage.copy(stage.history.owner) as on:
        while True:
            yield Rebuild(on.owner, PROJECTIONS, checked=read_check.against_log(on.directory)).run


def as_program(stage: Stage) -> Steps:
    """Run `thidua rebuild`, as an operator does."""
    with stage.copy(stage.history.owner) as on:
        settings = {"DATABASE_URL": on.owner, "THIDUA_DATA": str(on.directory)}
        while True:
            yield Program("ledger.command", ["rebuild"], settings)


def stock_runner(stage: Stage) -> Steps:
    """Let the library's runner fill one trivial read model."""
    events, rng = round(head(stage.history) * SHARE), seeded()
    with stage.copy() as on:
        with stock.application(on.owner) as app:
            for _ in range(0, events, STREAM):
                app.begin(*stock_card(rng))
        for n in count():
            with ExitStack() as running:  # the runner's stop is not timed
                yield partial(running.enter_context, stock.projected(on.owner, f"run{n}", events))


def bare(stage: Stage) -> Steps:
    """Read every event, decode it, copy one narrow row for it."""
    with stage.copy(stage.history.owner) as on:
        while True:
            yield partial(_bare_loop, on)


def _bare_loop(on: Ground) -> None:
    with (
        psycopg.connect(on.owner) as reading,
        psycopg.connect(on.owner) as writing,
        reading.cursor(name="bare", binary=True) as cursor,
    ):
        writing.execute("create table public.narrow (position int8, stream text, version int8)")
        gc.disable()  # as the rebuild does
        cursor.itersize = FETCH
        cursor.execute("select topic, state from ledger.events order by notification_id")
        with writing.cursor().copy("copy public.narrow from stdin (format binary)") as copy:
            copy.set_types(("int8", "text", "int8"))
            for topic, state in cursor:
                recorded = decode(topic, state)
                copy.write_row((recorded.position, recorded.stream, recorded.version))
        gc.enable()
        writing.execute("drop table public.narrow")
