"""Query: which of some events belong to another season than the reader's, or to none?"""

from collections.abc import Collection

from ledger.ledger import Ledger
from ledger.questions.organising.season_streams import season_of

_STREAMS = "select at_position, stream from reading.event where at_position = any(%s)"


def events_outside(ledger: Ledger, season: str, positions: Collection[int]) -> set[int]:
    """Return those of `positions` whose events are not in a stream of `season`."""
    if not positions:
        return set()
    streams = ledger.rows(_STREAMS, ([*positions],))
    return {*positions} - {position for position, stream in streams if season_of(stream) == season}
