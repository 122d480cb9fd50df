"""Query: who exported evidence bundles (events with proofs) on a unit's score, and why?"""

from datetime import date

from ledger.aggregates.evidence_bundle import EvidenceBundleMade, EvidenceBundles
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, EventTold, Moment, cut_view, event_view


class BundlesMade(Answer):
    """The events that made bundles, the last first; a bundle is fetched by its position."""

    season: str
    unit: str
    bundles: tuple[EventTold, ...]


def bundles_made(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> BundlesMade:
    """Return the bundles that were made on a unit's score; there may be none."""
    stream = EvidenceBundles.stream_id(season, unit)
    histories, _, moment = ledger.histories([stream], as_of, valid_on, whole=True)
    bundles = [event_view(r) for r in histories[stream] if isinstance(r.facts, EvidenceBundleMade)]
    return BundlesMade(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        unit=unit,
        bundles=tuple(reversed(bundles)),
    )
