"""Verifying a whole ledger, against checking its Ed25519 signatures alone.

`python -m bench.verifying [CLUSTERS]` prints the time and memory for 14 seasons of so many
clusters; the default makes about a million events.
"""

import sys
import time
from functools import partial

import psycopg

from bench.counting import Program, Steps
from bench.ground import ground
from bench.office import Size
from bench.signing import KEY
from bench.stage import Stage, fill, head
from bench.verifier import verify_whole
from ledger.proofs.signing.entry import Entry
from ledger.proofs.signing.signatures import verify

SHARE = 0.1
"""The share of the signatures that are checked alone: a rate needs no more."""


def in_process(stage: Stage) -> Steps:
    """Verify without the start of a program, which would outweigh a short history."""
    while True:
        yield partial(verify_whole, stage.history.owner, str(stage.history.directory), KEY.vkey)


def as_program(stage: Stage) -> Steps:
    """Verify in a process of its own."""
    with stage.copy(stage.history.owner) as on:
        while True:
            yield Program("bench.verifier", [on.owner, str(stage.history.directory), KEY.vkey])


def signatures_alone(stage: Stage) -> Steps:
    """Check a share of the signatures on one core."""
    many = round(head(stage.history) * SHARE)
    with psycopg.connect(stage.history.owner) as owner:
        rows = owner.execute("select entry from ledger.entries limit %s", (many,))
        entries = [Entry.parse(entry) for (entry,) in rows]
    signed = [(KEY.verifier.public, entry.message(KEY.origin), entry.sig) for entry in entries]
    while True:
        yield lambda: [verify(*signature) for signature in signed]


def main(clusters: int = 96) -> None:
    """Print what one verification takes."""
    with ground() as on:
        fill(on, Size(clusters=clusters, seasons=14))
        began = time.perf_counter()
        # Sampling more often would take a noticeable share of the processors.
        peak = Program("bench.verifier", [on.owner, str(on.directory), KEY.vkey])(every=1.0)
        print(f"{head(on):,} events: {time.perf_counter() - began:.0f} s, {peak} MB")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
