"""Choosing a person without credentials: it ends for good once people come in another way.

Else a setting that was lost, or an account that was removed, would let anybody be anybody again.
"""

from ledger.aggregates.season import Season
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import ever_linked

TRIAL = "trial-keep-"
"""Command id prefix of a table that a visitor of the demo kept; that ends no trial."""

_END = "insert into desk.choice_ended default values on conflict do nothing"
_ENDED = "select from desk.choice_ended"


def end(ledger: Ledger) -> None:
    """Let nobody be chosen in this ledger any more."""
    if not has_ended(ledger):
        ledger.execute(_END)


def has_ended(ledger: Ledger) -> bool:
    """Return whether an account was ever linked, or the choice was ended otherwise."""
    if ever_linked(ledger):
        return True
    return bool(ledger.rows(_ENDED))


def kept_on_trial(ledger: Ledger) -> set[str]:
    """Return the seasons that visitors of the demo made of their own tables."""
    seasons = ledger.journal.below(Season.stream_prefix()).items()
    return {
        Season.part(stream, "season")
        for stream, past in seasons
        if (past[0].command or "").startswith(TRIAL)
    }
