"""What a command calls to end in English: with its answer, or with what was not found."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import pairwise
from typing import TYPE_CHECKING

import typer

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.cli.console import complain, say
from ledger.cli.language import is_english
from ledger.cli.opening import opened
from ledger.cli.screen import is_brief, wrapped
from ledger.kernel.refusals import RecordedLater, Refused, Unknown
from ledger.ledger import Ledger
from ledger.questions.scoring.explanation import explanation

if TYPE_CHECKING:
    from ledger.cli.in_english.answers import Worded

_LISTED = 20


@contextmanager
def opened_for(season: str, **asked: str | None) -> Iterator[Ledger]:
    """Yield the ledger for a question about a season; `asked` are its other codes, by their kind.

    In English, the ledger is asked which code it does not know, as a refusal has only a sentence.
    """
    with opened() as ledger:
        try:
            yield ledger
        except (Unknown, Refused) as refusal:
            if not is_english() or isinstance(refusal, RecordedLater):
                raise
            if refusal.field == "as_of":
                last = ledger.journal.head()[0]
                complain(f"--as-of lies in the future: the ledger ends with event {last}.")
            else:
                complain(_not_found(ledger, season, asked))
            raise typer.Exit(1) from None


def _not_found(ledger: Ledger, season: str, asked: dict[str, str | None]) -> str:
    prefixes = {
        "season": Season.stream_prefix(),
        "unit": Unit.stream_prefix(),
        "cluster": Cluster.stream_prefix(),
        "disagreement": Dispute.stream_prefix(season),
    }
    given = {kind: code for kind, code in {"season": season, **asked}.items() if code}
    for kind in (kind for kind in given if kind in prefixes):
        known = [s.removeprefix(prefixes[kind]) for s in ledger.journal.below(prefixes[kind])]
        if given[kind] not in known:
            more = f" and {len(known) - _LISTED} more" if known[_LISTED:] else ""
            codes = ", ".join(sorted(known)[:_LISTED]) or "none"
            says = f"There is no {kind} with the code «{given[kind]}». Known codes: {codes}{more}."
            alike = [code for code in known if code.casefold() == given[kind].casefold()]
            return f"{says} Did you mean {alike[0]}?" if alike else says
    if criterion := given.get("criterion"):
        with suppress(Unknown):  # the unit has no scorecard
            card = explanation(ledger, season, given["unit"])
            if all(line.criterion != criterion for line in card.lines):
                return f"The scorecard of {card.unit} has no criterion «{criterion}»."
    what = ", ".join(f"{kind} {code}" for kind, code in given.items())
    return (
        f"Nothing that answers this is recorded for {what}. With --as-of or --valid-on, it may "
        "have come later; or it was declared an error."
    )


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
