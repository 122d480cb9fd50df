"""Select the events that a bundle about a score or a disagreement must contain.

These are complete streams: the scorecard, its criteria, results submitted by other offices,
everything that affects eligibility, the disagreements and reprimands that changed the score, the
season, the issue of its office's own regulations, and the event from which on entries exist. Single
events of other streams are added if these refer to them.
"""

import json
from collections.abc import Iterable, Iterator
from typing import Any

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.evidence import Evidence
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.log import Log
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ReprimandApplied,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.journal.signed_events import SealedEvent
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.eligibility import DRAFTS, FACT, streams_about
from ledger.projections.projection import in_memory
from ledger.rulebook.regulation import SHIPPED

_REFERENCES = ("because_of", "relies_on", "causation", "withdrawal")
"""Fields, of facts or envelope, that contain positions of other events."""


def streams_shown(
    ledger: Ledger, season: str, unit: str, dispute: str | None, cut: Cut
) -> list[str]:
    """Return the complete streams for a bundle about a unit's score or a disagreement."""
    card = Scorecard.stream_id(season, unit)
    history = ledger.journal.histories([card], cut)[card]
    wanted = [
        *_about(ledger, season, unit, cut),
        *_named_by(history),
        *_regulations(ledger, season, cut),
        Evidence.stream_id(season, unit),
        Unit.stream_id(unit),
        *([Dispute.stream_id(season, dispute)] if dispute else []),
        *ledger.journal.streams(Log.stream_prefix(), cut),
    ]
    return sorted(set(wanted))


def is_of_season(stream: str, season: str) -> bool:
    """Tell whether a stream belongs to a season, so that a bundle of that season may show it.

    >>> is_of_season("year/2024/C1", "2024"), is_of_season("unit/2024", "2024")
    (True, False)
    """
    kind, *codes = stream.split("/")
    whole_season = kind in {"season", "guidance", "paper"}
    return codes[0] == season and (whole_season or (len(codes) > 1 and kind != "role"))


def _about(ledger: Ledger, season: str, unit: str, cut: Cut) -> Iterator[str]:
    """Yield the streams that affect a unit's eligibility; only its own party ratings count."""
    streams = streams_about(ledger.journal, season, unit, cut)
    for stream, history in ledger.journal.histories(streams, cut).items():
        kind = stream.partition("/")[0]
        if kind != "party-rating" or any(
            of_unit == unit for _, of_unit, _ in in_memory(DRAFTS[kind], stream, history)[FACT.name]
        ):
            yield stream


def _regulations(ledger: Ledger, season: str, cut: Cut) -> Iterator[str]:
    """Yield the streams of the issued regulations that a season adopted."""
    for adopted in ledger.state(Season, season, until=cut).regulations:
        if adopted.regulation not in SHIPPED:
            yield IssuedRegulation.stream_id(adopted.regulation)


def _named_by(history: Iterable[AnyRecorded]) -> Iterator[str]:
    """Yield the streams that the scorecard's events name: criteria, disagreements, reprimands."""
    for recorded in history:
        match recorded.facts:
            case SelfScoreSubmitted(criteria=criteria):
                yield criteria
            case ReprimandApplied(reprimand=batch):
                yield batch
            case CouncilScoreDetermined(dispute=dispute, reprimands=cited):
                yield from (dispute,) if dispute else ()
                yield from (one.batch for one in cited)


def positions_referred_to(shown: Iterable[SealedEvent]) -> list[int]:
    """Return in order the positions that events refer to and that are not among them."""
    rows = list(shown)
    known = {row.position for row in rows}
    found = {position for row in rows for position in _references(json.loads(row.state))}
    return sorted(found - known)


def _references(envelope: dict[str, Any]) -> Iterator[int]:
    yield from envelope.get("corrects", {}).get("replaced", ())
    for fields in (envelope, envelope["facts"]):
        for name in _REFERENCES:
            value = fields.get(name)
            yield from value if isinstance(value, list) else () if value is None else (value,)
