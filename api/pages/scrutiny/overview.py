"""The other seasons that a season's list of matters or of awards links to."""

from ledger.ledger import Ledger
from ledger.questions.organising.directory import directory

_OTHER_SEASONS = 2


def other_seasons(ledger: Ledger, season: str) -> list[str]:
    """Return the latest other seasons, for links that repeat a page's query in them."""
    return [s.season for s in directory(ledger).seasons if s.season != season][:_OTHER_SEASONS]
