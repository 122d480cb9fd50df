"""What a command calls to end in English: with its answer, or with what was not found."""

from itertools import pairwise
from typing import TYPE_CHECKING

import typer

from ledger.cli.console import say
from ledger.cli.language import is_english
from ledger.cli.screen import is_brief, wrapped
from ledger.ledger import Ledger

if TYPE_CHECKING:
    from ledger.cli.in_english.answers import Worded


def end_in_english(
    ledger: Ledger, answer: "Worded", *, json: bool, whole: bool = False, of_criterion: bool = False
) -> None:
    """Print an answer in English and end the command, if English and not JSON is asked for."""
    if json or not is_english():
        return
    from ledger.cli.in_english.answers import said  # noqa: PLC0415 — slow to load

    lines = said(ledger, answer, whole=not is_brief(whole=whole), of_criterion=of_criterion)
    for before, line in pairwise(["", *lines]):
        if line or before:
            say("\n".join(wrapped(line)) if is_brief() else line)
    raise typer.Exit
