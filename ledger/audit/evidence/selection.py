"""Select the events that a bundle about a score or a disagreement must contain.

These are complete streams: the scorecard, its criteria, results submitted by other offices,
everything that affects eligibility, the unit's awards and disagreements, the reprimands that
changed the score, the season, the issue of its office's own regulations, and the event from which
on entries exist. Of other streams only single events are added: see `story_of`.
"""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from ledger.aggregates.award import Award
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.evidence import Evidence
from ledger.aggregates.evidence_bundle import BundleStory, ShownOverride
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.log import Log
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.objection import EntryObjected, Objections, is_objected_with
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ReprimandApplied,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.audit.evidence.phrases import REGISTERS
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.journal.signed_events import SealedEvent
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, NameCorrected
from ledger.ledger import Ledger
from ledger.projections.eligibility import streams_about
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.questions.inspecting.overrides import Override, OverrideLink, overrides_in
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.rulebook.regulation import SHIPPED

_REFERENCES = ("because_of", "relies_on", "causation", "withdrawal")
"""Fields, of facts or envelope, that contain positions of other events."""
_FEW = 5
"""The units of an event are named if there are no more; a longer list is only counted."""


def streams_shown(
    ledger: Ledger, season: str, unit: str, dispute: str | None, cut: Cut
) -> list[str]:
    """Return the complete streams for a bundle about a unit's score or a disagreement."""
    card = Scorecard.stream_id(season, unit)
    history = ledger.journal.histories([card], cut)[card]
    papers = reprimands_in(ledger.reckoning(cut), season, {unit}) if history else ()
    streams = [
        *_about(ledger, season, unit, cut),
        *_named_by(history),
        *(ReprimandBatch.stream_id(p.season, p.batch) for p in papers if p.lines),
        *_regulations(ledger, season, cut),
        Evidence.stream_id(season, unit),
        Award.stream_id(season, unit),
        Unit.stream_id(unit),
        *([Dispute.stream_id(season, dispute)] if dispute else []),
        *ledger.journal.streams(Log.stream_prefix(), cut),
    ]
    return sorted(set(streams))


def story_of(
    reckoning: Reckoning,
    season: str,
    unit: str,
    full_streams: Sequence[str],
    *,
    maker: str,
    moves: Callable[[Override], bool],
) -> BundleStory:
    """Return what a unit's bundle shows beside its whole streams.

    That is the council, the guidance and the meetings; the overrides that concern the unit, among
    them those about a rival if that `moves` something of its own; the objections to any of this;
    and the names of the bodies, the `maker`'s too. Each comes with what voided or corrected it.
    """

    def events_of(streams: Iterable[str]) -> list[AnyRecorded]:
        return [r for history in reckoning.histories(sorted({*streams})).values() for r in history]

    def show(events: Sequence[AnyRecorded]) -> None:
        selection.update((r.position, r) for r in events)
        for r in events_of(r.stream for r in events):
            is_about = type(r.facts) in {EnteredInError, NameCorrected}
            earlier = (r.facts.position,) if is_about else r.corrects.replaced if r.corrects else ()
            if not selection.keys().isdisjoint(earlier):
                selection[r.position] = r

    def concerns_bundle(link: OverrideLink, override: Override) -> bool:
        target = link.earlier or link.event
        return bool(
            unit in units_of(target)
            or target.position in selection
            or link.event.stream in full_streams
            or (not override.units and link.rested and link.rested.position in selection)
        )

    own_events = events_of(full_streams)
    selection = {r.position: r for r in own_events}
    common = Guidance.stream_id(season), Council.stream_id(reckoning.state(Season, season).council)
    show([r for r in events_of(common) if unit in (units_of(r) or [unit])])
    meetings = events_of(filter(None, (vars(r.facts).get("meeting") for r in own_events)))
    show([r for r in meetings if type(r.facts) is MeetingHeld])

    links: list[OverrideLink] = []
    for override in overrides_in(reckoning, season, [Scorecard.stream_id(season, unit)]):
        near_links = [link for link in override.links if concerns_bundle(link, override)]
        links += near_links or (override.links if moves(override) else ())
    show([r for link in links for r in (link.event, link.earlier) if r])
    envelopes = [r.model_dump(mode="json", exclude_none=True) for r in selection.values()]
    show(reckoning.chosen({position for event in envelopes for position in _references(event)}))

    objections = events_of(reckoning.streams(Objections.stream_prefix()))
    raised_objections = [r for r in objections if type(r.facts) is EntryObjected]
    entries = {r.position: r for r in reckoning.chosen({r.facts.entry for r in raised_objections})}
    count = 0
    while count < (
        count := len(selection)
    ):  # an objector needs a name, and a name can be contested
        matching = [
            r
            for r in raised_objections
            if any(
                is_objected_with(e, entries[r.facts.entry], r.by.body) for e in selection.values()
            )
        ]
        codes = {maker, *(code for r in selection.values() for code in _bodies(r) if code)}
        registers = events_of(STREAMS[kind].stream_id(code) for kind in REGISTERS for code in codes)
        names = (r for r in registers if r.facts.named_from)
        show([*matching, *(entries[r.facts.entry] for r in matching), *names])
    return BundleStory(
        events=tuple(
            sorted(position for position, r in selection.items() if r.stream not in full_streams)
        ),
        overrides=tuple(
            ShownOverride(
                kind=link.kind,
                event=link.event.position,
                earlier=link.earlier.position if link.earlier else None,
                rested=link.rested.position if link.rested else None,
            )
            for link in links
        ),
    )


def _bodies(event: AnyRecorded) -> Iterator[str | None]:
    yield from (
        event.by.body,
        event.on_behalf_of,
        (event.corrects or event).by.body,
        cluster_of(event),
    )
    yield from units if len(units := units_of(event)) <= _FEW else ()


def is_of_season(stream: str, season: str) -> bool:
    """Return whether a stream belongs to a season, so that a bundle of that season may show it.

    >>> is_of_season("year/2024/C1", "2024"), is_of_season("unit/2024", "2024")
    (True, False)
    """
    kind, *codes = stream.split("/")
    whole_season = kind in {"season", "guidance", "paper"}
    return codes[0] == season and (whole_season or (len(codes) > 1 and kind != "role"))


def _about(ledger: Ledger, season: str, unit: str, cut: Cut) -> Iterator[str]:
    """Yield the streams of a unit's eligibility, and all ratings and disagreements that named it.

    A verifier would take a single event of a rating for the whole of it.
    """
    disputes = ledger.journal.streams(Dispute.stream_prefix(season), cut)
    streams = [*streams_about(ledger.journal, season, unit, cut), *disputes]
    for stream, history in ledger.journal.histories(streams, cut).items():
        is_shared = PartyRating.owns(stream) or Dispute.owns(stream)
        if not is_shared or any(unit in units_of(r) for r in history):
            yield stream


def _regulations(ledger: Ledger, season: str, cut: Cut) -> Iterator[str]:
    """Yield the streams of the issued regulations that a season adopted."""
    for adoption in ledger.state(Season, season, until=cut).regulations:
        if adoption.regulation not in SHIPPED:
            yield IssuedRegulation.stream_id(adoption.regulation)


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
                yield from (reprimand.batch for reprimand in cited)


def positions_referred_to(events: Iterable[SealedEvent]) -> list[int]:
    """Return in order the positions that events refer to and that are not among them."""
    rows = list(events)
    present = {row.position for row in rows}
    references = {position for row in rows for position in _references(json.loads(row.state))}
    return sorted(references - present)


def _references(envelope: dict[str, Any]) -> Iterator[int]:
    yield from envelope.get("corrects", {}).get("replaced", ())
    for fields in (envelope, envelope["facts"]):
        for name in _REFERENCES:
            value = fields.get(name)
            yield from value if isinstance(value, list) else () if value is None else (value,)
