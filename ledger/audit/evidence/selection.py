"""Select the events that a bundle about a score or a disagreement must contain.

A bundle is a zip with which an outsider verifies events offline. It has these complete streams: the
scorecard, its criteria, results submitted by other offices, everything that affects eligibility,
the unit's awards and disagreements, the reprimands that changed the score, the season, the issue of
its office's own regulations, and the transparency log's stream, which records when signed entries
began. Of other streams only single events are added, the bundle's "story": see `story_of`.

An override is a command that voids or changes what was already recorded. Each of its links pairs an
overriding `event` with the `earlier` one, and with a `dependent` event that had relied on it. A
`Reckoning` reads the events up to a point in time (`cut`).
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
from ledger.aggregates.objection import EntryObjected, Objections, is_covered_by_objection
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
from ledger.projections.eligibility import eligibility_streams
from ledger.projections.events import cluster_of
from ledger.projections.history import units_of
from ledger.questions.inspecting.override_tracker import OverrideLink
from ledger.questions.inspecting.overrides import Override, overrides_in
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.rulebook.regulation import SHIPPED

_REFERENCES = ("because_of", "relies_on", "causation", "withdrawal")
"""Fields, of facts or envelope, that contain positions of other events."""
_MAX_NAMED_UNITS = 5
"""The names of an event's units are included only if it has at most this many."""


def streams_for_bundle(
    ledger: Ledger, season: str, unit: str, dispute: str | None, cut: Cut
) -> list[str]:
    """Return the complete streams for a bundle about a unit's score or a disagreement."""
    card = Scorecard.stream_id(season, unit)
    history = ledger.journal.histories([card], cut)[card]
    papers = reprimands_in(ledger.reckoning(cut), season, {unit}) if history else ()
    streams = [
        *_streams_about_unit(ledger, season, unit, cut),
        *_streams_named_by(history),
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
    """Select the single events that a unit's bundle includes besides its complete streams.

    These are the events of the council, the guidance and the meetings; the overrides that
    concern the unit, and others for which `moves` says that they affect it; the objections to
    any of these; and the events that name the organisations, including the bundle's `maker`.
    Each comes with the events that voided or corrected it.
    """
    own_events = _events_of_streams(reckoning, full_streams)
    selection = _StorySelection(reckoning, own_events)
    selection.add_common_events(season, unit)
    selection.add_meetings(own_events)

    links: list[OverrideLink] = []
    for override in overrides_in(reckoning, season, [Scorecard.stream_id(season, unit)]):
        if relevant_links := list(selection.relevant_links(override, unit, full_streams)):
            links += relevant_links
        elif moves(override):
            links += override.links
    selection.add([event for link in links for event in (link.event, link.earlier) if event])
    selection.add_references()
    selection.add_objections_and_names(maker)

    events = selection.events.values()
    single_positions = (event.position for event in events if event.stream not in full_streams)
    return BundleStory(
        events=tuple(sorted(single_positions)),
        overrides=tuple(
            ShownOverride(
                kind=link.kind,
                event=link.event.position,
                earlier=link.earlier.position if link.earlier else None,
                rested=link.dependent.position if link.dependent else None,
            )
            for link in links
        ),
    )


def _events_of_streams(reckoning: Reckoning, streams: Iterable[str]) -> list[AnyRecorded]:
    histories = reckoning.histories(sorted({*streams})).values()
    return [event for history in histories for event in history]


class _StorySelection:
    """The events that have been selected for a bundle so far, by position."""

    def __init__(self, reckoning: Reckoning, events: Iterable[AnyRecorded]) -> None:
        self._reckoning = reckoning
        self.events = {event.position: event for event in events}

    def add(self, events: Sequence[AnyRecorded]) -> None:
        """Add events, and the events of their streams that void or correct a selected one."""
        self.events.update((event.position, event) for event in events)
        for event in _events_of_streams(self._reckoning, (event.stream for event in events)):
            if type(event.facts) in {EnteredInError, NameCorrected}:
                targets: Sequence[int] = (event.facts.position,)
            else:
                targets = event.corrects.replaced if event.corrects else ()
            if not self.events.keys().isdisjoint(targets):
                self.events[event.position] = event

    def add_common_events(self, season: str, unit: str) -> None:
        """Add the events of the guidance and the council that are about the unit or about none."""
        council = self._reckoning.state(Season, season).council
        streams = Guidance.stream_id(season), Council.stream_id(council)
        events = _events_of_streams(self._reckoning, streams)
        self.add([event for event in events if unit in (units_of(event) or [unit])])

    def add_meetings(self, events: Iterable[AnyRecorded]) -> None:
        """Add the `MeetingHeld` of each meeting that some events name."""
        streams = filter(None, (vars(event.facts).get("meeting") for event in events))
        meetings = _events_of_streams(self._reckoning, streams)
        self.add([event for event in meetings if type(event.facts) is MeetingHeld])

    def relevant_links(
        self, override: Override, unit: str, full_streams: Sequence[str]
    ) -> Iterator[OverrideLink]:
        """Yield an override's links that touch the unit, its streams or a selected event."""
        for link in override.links:
            target = link.earlier or link.event
            if (
                unit in units_of(target)
                or target.position in self.events
                or link.event.stream in full_streams
                or (
                    not override.units and link.dependent and link.dependent.position in self.events
                )
            ):
                yield link

    def add_references(self) -> None:
        """Add the events that the selected ones refer to."""
        positions: set[int] = set()
        for event in self.events.values():
            positions.update(_references(event.model_dump(mode="json", exclude_none=True)))
        self.add(self._reckoning.events_at(positions))

    def add_objections_and_names(self, maker: str) -> None:
        """Add the objections to selected events, and the events that name their organisations."""
        reckoning = self._reckoning
        history = _events_of_streams(reckoning, reckoning.streams(Objections.stream_prefix()))
        objections = [event for event in history if type(event.facts) is EntryObjected]
        targets = reckoning.events_at({objection.facts.entry for objection in objections})
        entries = {event.position: event for event in targets}

        def is_relevant(objection: AnyRecorded) -> bool:
            return any(
                is_covered_by_objection(event, entries[objection.facts.entry], objection.by.body)
                for event in self.events.values()
            )

        # Repeat until nothing is added: an objector needs a name, and a name can be contested.
        count = 0
        while count < len(self.events):
            count = len(self.events)
            relevant = [*filter(is_relevant, objections)]
            names = self._naming_events(maker)
            objected_events = (entries[objection.facts.entry] for objection in relevant)
            self.add([*relevant, *objected_events, *names])

    def _naming_events(self, maker: str) -> list[AnyRecorded]:
        """Return the events that name the `maker` or an organisation in a selected event."""
        codes = {maker}
        for event in self.events.values():
            codes.update(filter(None, _bodies(event)))
        streams = (STREAMS[kind].stream_id(code) for kind in REGISTERS for code in codes)
        registers = _events_of_streams(self._reckoning, streams)
        return [event for event in registers if event.facts.named_from]


def _bodies(event: AnyRecorded) -> Iterator[str | None]:
    yield from (
        event.by.body,
        event.on_behalf_of,
        (event.corrects or event).by.body,
        cluster_of(event),
    )
    units = units_of(event)
    if len(units) <= _MAX_NAMED_UNITS:
        yield from units


def is_of_season(stream: str, season: str) -> bool:
    """Return whether a stream belongs to a season, so that a bundle of that season may show it.

    >>> is_of_season("year/2024/C1", "2024"), is_of_season("unit/2024", "2024")
    (True, False)
    """
    kind, *codes = stream.split("/")
    whole_season = kind in {"season", "guidance", "paper"}
    return codes[0] == season and (whole_season or (len(codes) > 1 and kind != "role"))


def _streams_about_unit(ledger: Ledger, season: str, unit: str, cut: Cut) -> Iterator[str]:
    """Yield the streams of a unit's eligibility, and all ratings and disagreements that name it.

    They must be complete, or a verifier would mistake one event of a rating for its final
    state.
    """
    disputes = ledger.journal.streams(Dispute.stream_prefix(season), cut)
    streams = [*eligibility_streams(ledger.journal, season, unit, cut), *disputes]
    for stream, history in ledger.journal.histories(streams, cut).items():
        is_shared = PartyRating.owns(stream) or Dispute.owns(stream)
        if not is_shared or any(unit in units_of(r) for r in history):
            yield stream


def _regulations(ledger: Ledger, season: str, cut: Cut) -> Iterator[str]:
    """Yield the streams of the issued regulations that a season adopted."""
    for adoption in ledger.state(Season, season, until=cut).regulations:
        if adoption.regulation not in SHIPPED:
            yield IssuedRegulation.stream_id(adoption.regulation)


def _streams_named_by(history: Iterable[AnyRecorded]) -> Iterator[str]:
    """Yield the streams that the scorecard's events name: criteria, disagreements, reprimands."""
    for recorded in history:
        match recorded.facts:
            case SelfScoreSubmitted(criteria=criteria):
                yield criteria
            case ReprimandApplied(reprimand=batch):
                yield batch
            case CouncilScoreDetermined(dispute=dispute, reprimands=cited):
                if dispute:
                    yield dispute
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
            if isinstance(value, list):
                yield from value
            elif value is not None:
                yield value
