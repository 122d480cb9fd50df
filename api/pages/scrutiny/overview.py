"""Links from a season's overview to the same page of other seasons."""

from ledger.ledger import Ledger
from ledger.questions.organising.directory import directory

_OTHER_SEASONS = 2


def other_seasons(ledger: Ledger, season: str) -> list[str]:
    """Return the seasons for which a page offers to ask the same question."""
    return [s.season for s in directory(ledger).seasons if s.season != season][:_OTHER_SEASONS]
