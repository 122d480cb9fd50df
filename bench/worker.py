"""A process that runs this bench on one checkout's product, with a server of its own.

Each line of standard input is a call of a method of `Worker`, as JSON; each answer is a line too.
"""

import gc
import json
import sys
from collections import Counter
from contextlib import ExitStack, closing
from itertools import islice

import ledger.acts  # noqa: F401 — makes every act and every topic known
from bench.counting import Steps, counted, timed
from bench.figures import FIGURES, Work
from bench.ground import NotDurable, collecting_rarely, ground
from bench.stage import Stage, forget_events


class Worker:
    """Measures one figure at a time."""

    def __init__(self, stage: Stage) -> None:
        """Begin no work yet."""
        self._stage = stage
        self._begun: dict[Work, Steps] = {}

    def count(self, name: str) -> Counter[str]:
        """Return the counts of a figure's first step after the warming."""
        figure = FIGURES[name]
        step = next(self._steps(figure.counted or figure.work, figure.warming))
        return counted(step, self._stage.latest.owner)

    def time(self, name: str, reference: int | None = None) -> float:
        """Return the seconds of the next step of a figure, or of one of its references."""
        figure = FIGURES[name]
        work = figure.work if reference is None else figure.references[reference].work
        return timed(next(self._steps(work, figure.warming)))

    def close(self) -> None:
        """End the figure's work, and drop its ledgers."""
        while self._begun:
            self._begun.popitem()[1].close()
        forget_events()
        gc.collect()

    def _steps(self, work: Work, warming: int) -> Steps:
        if work not in self._begun:
            self._begun[work] = work(self._stage)
            for step in islice(self._begun[work], warming):
                step()
        return self._begun[work]


def main() -> None:
    """Answer until the input ends."""
    gc.freeze()  # as the service does
    with (
        collecting_rarely(),
        ground() as on,
        ExitStack() as stack,
        closing(Worker(Stage(on, stack))) as worker,
    ):
        for method, *arguments in map(json.loads, sys.stdin):
            print(json.dumps(getattr(worker, method)(*arguments)), flush=True)


if __name__ == "__main__":
    try:
        main()
    except NotDurable as refused:
        sys.exit(str(refused))
