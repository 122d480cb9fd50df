"""Track whether trial mode has ended, in which users just pick a person, without credentials.

It ends permanently once people sign in another way. Otherwise a lost setting or a removed
account would let anybody act as anybody again.
"""

from ledger.aggregates.season import Season
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import ever_linked

TRIAL_COMMAND_PREFIX = "trial-keep-"
"""The command ID prefix for a table that a demo visitor saved, which does not end trial mode."""

_END = "insert into desk.choice_ended default values on conflict do nothing"
_ENDED = "select from desk.choice_ended"


def end(ledger: Ledger) -> None:
    """End trial mode permanently."""
    if not has_ended(ledger):
        ledger.execute(_END)


def has_ended(ledger: Ledger) -> bool:
    """Return whether trial mode has ended, by `end` or because an account was ever linked."""
    if ever_linked(ledger):
        return True
    return bool(ledger.rows(_ENDED))


def seasons_saved_in_trial(ledger: Ledger) -> set[str]:
    """Return the seasons that visitors of the demo made of their own tables."""
    seasons = ledger.journal.below(Season.stream_prefix()).items()
    return {
        Season.part(stream, "season")
        for stream, past in seasons
        if (past[0].command or "").startswith(TRIAL_COMMAND_PREFIX)
    }
