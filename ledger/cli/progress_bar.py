"""The progress bar of a long command. It is drawn only on a terminal."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import typer

from ledger.kernel.chosen_language import in_chosen_language


@contextmanager
def progress_bar(label: str, *, quiet: bool = False) -> Iterator[Callable[[float, float], None]]:
    """Yield a function that shows on standard error how much of some work is done."""
    with typer.progressbar(
        length=100, label=in_chosen_language(label), fill_char="█", empty_char="░",
        file=sys.stderr, hidden=quiet or not sys.stderr.isatty(),
    ) as bar:  # fmt: skip
        yield lambda progress, total: bar.update(round(100 * progress / (total or 1)) - bar.pos)
        bar.update(100 - bar.pos)
