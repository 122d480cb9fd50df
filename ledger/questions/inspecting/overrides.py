"""Find overrides (ghi đè): commands that overrule another organisation or a settled result.

For example, points are changed after the unit was notified of them. An override is defined as
a relation between events, because a check for each known scheme would miss the next one. Any
other change to a recorded fact is a "plain" correction. Nothing is stored, so older ledgers
show their overrides too. The signals (warnings to inspectors) work out what each one changed.

Each cluster's events are replayed through an `OverrideTracker`, which has the rules and returns
"links". A link joins an `event` to the `earlier` one that it changes, or to a `dependent` notice,
vote or decision that had relied on ("settled") what it changes. Among their kinds, OWN changes the
author's own event, OTHERS another organisation's, and ANEW something settled.

An act is one command's events. An entry is usually an act, but a bulk load has many entries. A body
is an organisation, and a paper a source document. A register is a stream outside all seasons. A
`Reckoning` is a read-only view of the journal at one point in time; `@reckoned` memoises on it.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import partial
from itertools import chain, groupby
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import EntryObjected, Objections
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.aggregates.season import Season, SeasonOpened
from ledger.aggregates.unit import Unit
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.fields import values_in
from ledger.kernel.values import VIETNAM, printed_day
from ledger.projections.cluster_result import NO_CLUSTER
from ledger.projections.entry_keys import EntryKey, entry_keys
from ledger.projections.history import units_of
from ledger.projections.versions import (
    AMENDING,
    FactVersions,
    Undoing,
    is_within_grace,
    typist,
)
from ledger.questions.answer import documents_of
from ledger.questions.disagreements.moved_places import answers_referral
from ledger.questions.inspecting.override_tracker import (
    BY_POSITION,
    OverrideKind,
    OverrideLink,
    OverrideTracker,
    is_late,
    same_source,
    settles,
)
from ledger.questions.inspecting.required_steps import is_required_step
from ledger.questions.organising.council_size import head_count
from ledger.questions.organising.season_streams import season_of, season_partitions, streams_of


class ClusterSpan(NamedTuple):
    """Pairs of positions (before, after) at which to compare a cluster, to measure an override.

    `command_span` encloses the command alone. `chain_span` also encloses the commands that it
    corrects, or that correct typos in it.
    """

    cluster: str
    command_span: tuple[int, int]
    chain_span: tuple[int, int]
    reentry_span: tuple[int, int] | None = None
    """Encloses a voiding and the re-entry of the same fact, if the command is one of the two."""
    before_typo: int | None = None
    """The position before the typo that the command fixes, if nothing relied on that typo."""


@dataclass(frozen=True)
class Override:
    """One command's override or plain correction in a season. Its events may lack erasable texts.

    `is_clerical`: it is the late first entry of a document, or fixes the typist's own typo within
    `GRACE` and before anything relied on it; or a body restores its own event.
    `is_only_late`: it overrules nobody, and is an override only if its effects make it one.
    `undoes`: the correction that it reverts, or puts in force again.
    `entry`, `undone_entry`: the keys (`entry_keys`) of this command and of the one it `undoes`.
    """

    season: str
    links: tuple[OverrideLink, ...]
    spans: tuple[ClusterSpan, ...] = ()
    is_clerical: bool = False
    objections: tuple[AnyRecorded, ...] = ()
    council: str = ""
    undoes: Undoing | None = None
    is_only_late: bool = False
    entry: object = None
    undone_entry: object = None

    @property
    def is_plain(self) -> bool:
        """Whether a body only changed its own entry, on which nothing had relied."""
        return self.kinds == ("OWN",) and not self.objections

    @property
    def corrects(self) -> bool:
        """Whether it corrects, voids or restores an event."""
        events = (link.event for link in self.links)
        return any(event.corrects or type(event.facts) is EnteredInError for event in events)

    @property
    def rewrites_past(self) -> bool:
        """Whether it is a late entry or `corrects`. Answers by date show no trace of either."""
        return self.corrects or any(map(is_late, self.links))

    @property
    def typing_day(self) -> tuple[str, date]:
        """The person who typed it, and the day on which they did."""
        return self.by.person, self.event.recorded_at.astimezone(VIETNAM).date()

    @property
    def losing_units(self) -> set[str]:
        """The units from which a correction moves an event away."""
        return {
            unit for old, new in self._replacements for unit in {*units_of(old)} - {*units_of(new)}
        }

    @property
    def gaining_units(self) -> set[str]:
        """The units to which a correction moves an event."""
        return {
            unit for old, new in self._replacements for unit in {*units_of(new)} - {*units_of(old)}
        }

    @property
    def _replacements(self) -> list[tuple[AnyRecorded, AnyRecorded]]:
        if (undone := self.undoes) and (replacement := undone.replacement):
            return [(undone.fact, replacement) if undone.is_redo else (replacement, undone.fact)]
        return [
            (link.earlier, link.event) for link in self.links if link.earlier and replaces(link)
        ]

    @property
    def event(self) -> AnyRecorded:
        """Its first overriding event, whose position names it."""
        return self.links[0].event

    @property
    def by(self) -> Actor:
        """Who typed it."""
        return typist(self.event)

    @property
    def kinds(self) -> tuple[OverrideKind, ...]:
        """In which ways it overrides."""
        return tuple(dict.fromkeys(link.kind for link in self.links))

    @property
    def overridden_bodies(self) -> tuple[str, ...]:
        """The other bodies that it overrides. A council's vote always counts as the council's."""
        events = (link.earlier or link.dependent or link.event for link in self.links)
        authors = (
            self.council if self.council and head_count(event) else event.whose for event in events
        )
        return tuple(body for body in dict.fromkeys(authors) if body and body != self.by.body)

    @property
    def units(self) -> tuple[str, ...]:
        """The units that it is about."""
        events = [r for link in self.links for r in (link.event, link.earlier) if r]
        events += chain.from_iterable(self._replacements)
        return tuple(dict.fromkeys(unit for r in events for unit in units_of(r)))

    @property
    def clusters(self) -> tuple[str, ...]:
        """The clusters on which it bears."""
        return tuple(span.cluster for span in self.spans if span.cluster != NO_CLUSTER)


def replaces(link: OverrideLink) -> bool:
    """Return whether a link is between an event and the version that its correction replaced."""
    corrects = link.event.corrects
    return bool(corrects and link.earlier and link.earlier.position in corrects.replaced)


def has_day_of_document(event: AnyRecorded) -> bool:
    """Return whether an event bears the date of a document that it cites or was typed from."""
    documents = filter(None, (event.source, *documents_of(event.facts)))
    return any((paper.date or printed_day(paper.printed)) == event.on for paper in documents)


def changes_in(
    reckoning: Reckoning,
    season: str,
    streams: Collection[str] | None = None,
    *,
    with_late: bool = False,
) -> list[Override]:
    """Return a season's overrides and plain corrections in order.

    `streams` limits them to the clusters that have any of those; erasures and changes of persons'
    names are always included. `with_late` adds the entries that are only late.
    """
    changes = [
        change
        for part in season_partitions(reckoning, season, streams)
        for change in _cluster_changes(reckoning, season, part)
    ]
    changes += _text_changes(reckoning, season)
    merged_changes, council = [], reckoning.state(Season, season).council
    # A command that affects several clusters was found once in each; merge those parts.
    for entry, (*parts,) in groupby(
        sorted(changes, key=lambda change: change.event.position), attrgetter("entry")
    ):
        overriding = [part for part in parts if not part.is_only_late]
        if not (overriding or with_late):
            continue
        first, *others = [part for part in overriding if not part.is_plain] or overriding or parts
        first_positions = {link.event.position for link in first.links}
        links = {
            link.event.position: link
            for change in others
            for link in change.links
            if link.event.position not in first_positions
        }
        merged_changes.append(
            Override(
                season,
                (*first.links, *(links[position] for position in sorted(links))),
                spans=tuple(span for part in parts for span in part.spans),
                is_clerical=all(part.is_clerical for part in parts),
                objections=_objections(reckoning).get(first.event.act, ()),
                council=council,
                undoes=next((part.undoes for part in parts if part.undoes), None),
                is_only_late=not overriding,
                entry=entry,
                undone_entry=next((part.undone_entry for part in parts if part.undoes), None),
            )
        )
    return merged_changes


def overrides_in(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[Override]:
    """Return a season's overrides in order: `changes_in` without the plain corrections."""
    return [change for change in changes_in(reckoning, season, streams) if not change.is_plain]


def changes_by(reckoning: Reckoning, act: Sequence[AnyRecorded]) -> list[Override]:
    """Return a command's overrides, plain corrections or late entries, in each season affected.

    The command's events may be recorded or come from a dry run.
    """
    streams = {r.stream for r in act if r.facts.nature not in {"DERIVED", "DEED"}}
    season_codes, positions = {*map(season_of, streams)}, {*map(BY_POSITION, act)}
    seasons = (code for code in reckoning.states(Season) if season_codes & {code, None})
    changes = (
        change
        for season in seasons
        for change in changes_in(reckoning, season, streams, with_late=True)
    )
    return [change for change in changes if change.event.position in positions]


@reckoned
def _objections(reckoning: Reckoning) -> Mapping[object, tuple[AnyRecorded, ...]]:
    """Return the valid objections, grouped by the command that they contest."""
    objections = [r for state in reckoning.states(Objections).values() for r in state.past]
    acts = {r.position: r.act for r in reckoning.events_at({r.facts.entry for r in objections})}
    return {
        act: tuple(r for r in objections if acts[r.facts.entry] == act) for act in acts.values()
    }


@reckoned
def _openings(reckoning: Reckoning) -> tuple[tuple[int, str], ...]:
    seasons = reckoning.states(Season, undated=True).items()
    return tuple(
        sorted((season.past[0].stands_at, code) for code, season in seasons if season.starts_on)
    )


def _latest_season(reckoning: Reckoning, change: AnyRecorded) -> str | None:
    """Return the season under which to list a change that belongs to no season.

    It is the last one opened before the change, or else the first one.
    """
    openings = _openings(reckoning)
    before = [code for position, code in openings if position < change.position]
    return before[-1] if before else next((code for _, code in openings), None)


@reckoned
def _text_changes(reckoning: Reckoning, season: str) -> list[Override]:
    """Return the erasures of texts, and the changes of persons' names."""
    link_groups = [*_erasure_links(reckoning, season), *_renaming_links(reckoning, season)]
    return [
        Override(season, tuple(links), entry=links[0].event.act) for links in link_groups if links
    ]


def _erasure_links(reckoning: Reckoning, season: str) -> Iterator[list[OverrideLink]]:
    """Yield each erasure order's links to the season's events: other bodies', or else its own."""

    def season_about(event: AnyRecorded) -> str | None:
        targets = (
            reckoning.events_at([event.facts.entry]) if type(event.facts) is EntryObjected else ()
        )
        return season_of(next(iter(targets), event).stream)

    for order in (r for state in reckoning.states(ErasureRegister).values() for r in state.past):
        latest = _latest_season(reckoning, order)
        events = reckoning.events_at(order.facts.positions)
        events = [event for event in events if (season_about(event) or latest) == season]
        others = [OverrideLink("OTHERS", order, r) for r in events if r.whose != order.by.body]
        yield others or [OverrideLink("OWN", order, event) for event in events]


def _renaming_links(reckoning: Reckoning, season: str) -> Iterator[list[OverrideLink]]:
    """Yield each name change's links to earlier votes that name the person, or a plain link."""
    registers = reckoning.states(NameRegister).values()
    changes = [
        event.position
        for register in registers
        for event in register.past
        if getattr(event.facts, "again", True)
    ]
    disputes = reckoning.states(Dispute, season).values() if changes else ()
    votes = reckoning.events_at(
        [event.position for dispute in disputes for event in dispute.past if settles(event)]
    )
    for change in reckoning.events_at(changes):
        person = change.facts.person
        earlier = (event for event in votes if event.position < change.position)
        their_votes = (
            event
            for event in earlier
            if person and person in (value for *_, value in values_in(event.facts))
        )
        plain = [OverrideLink("OWN", change)] if _latest_season(reckoning, change) == season else []
        yield [OverrideLink("ANEW", change, dependent=vote) for vote in their_votes] or plain


@reckoned
def _cluster_changes(reckoning: Reckoning, season: str, cluster: str) -> list[Override]:
    """Return a cluster's overrides and plain corrections, going through its entries in order."""
    [season_history] = reckoning.histories([Season.stream_id(season)], undated=True).values()
    if not (openings := [event for event in season_history if type(event.facts) is SeasonOpened]):
        return []
    histories = reckoning.histories(streams_of(reckoning, season, cluster)).values()
    versions = FactVersions((event for history in histories for event in history), reckoning)
    tracker = OverrideTracker(
        versions,
        openings,
        is_latest=lambda event: _latest_season(reckoning, event) == season,
        is_asked=partial(is_required_step, reckoning, cluster),
        answers_referral=partial(answers_referral, reckoning, season),
    )
    objected_positions = {
        event.facts.entry for objections in _objections(reckoning).values() for event in objections
    }
    changes: list[Override] = []
    entry_of = entry_keys(versions.events.values())
    # By entry: the position before it or, if it fixes a typo, before that typo.
    starts: dict[object, int] = {}
    typo_fixes: set[object] = set()
    late_entries: set[object] = set()
    for entry, act, span in _entries_with_spans(versions.events.values(), entry_of):
        starts[entry], last_position = span
        links = tracker.links(act)
        late_link = None if links else tracker.late_link(act)
        retyped_events = tracker.reentered_events(act)
        tracker.remember(act, links)
        links = links or [
            OverrideLink("CONTESTED", event)
            for event in act
            if event.position in objected_positions
            and event.entered_for
            and tracker.affects_season(event)
        ]
        is_only_late = not links
        excused_entries = {
            key
            for key in typo_fixes & retyped_events.keys()
            if same_source(retyped_events[key], act[0])
        }
        corrected_entries = {*retyped_events}
        corrected_entries |= late_entries & {
            entry_of(retyped_events[key]) for key in excused_entries
        }
        if links := links or [*filter(None, [late_link])]:
            if is_first := all(map(_is_late_first_entry, links)):
                late_entries.add(entry)
            is_clerical = is_first or tracker.restores_own(links)
            if all(map(tracker.corrects_own_typo, links)):
                typos = {entry_of(link.earlier) for link in links if link.earlier}
                if all(
                    is_within_grace(link.event, link.dependent) for link in links if link.dependent
                ):
                    typo_fixes.add(entry)
                    is_clerical = all(_keeps_source_document(link, act) for link in links)
                    starts[entry] = min(starts[key] for key in {entry, *typos} if key in starts)
                # To drop another body's document must not look as if it had never been entered.
                drops_document = not all(_keeps_source_document(link, act) for link in links)
                corrected_entries |= typos - late_entries if drops_document else typos
            starts[entry] = min(starts[key] for key in {entry, *excused_entries})
            before_typo = starts[entry] if starts[entry] < span[0] else None
            undoes = versions.undoing(act)
            override = Override(
                season,
                tuple(links),
                spans=(ClusterSpan(cluster, span, chain_span=span, before_typo=before_typo),),
                is_clerical=is_clerical,
                undoes=undoes,
                is_only_late=is_only_late,
                entry=entry,
                undone_entry=undoes and entry_of(undoes.declaration),
            )
            changes.append(override)
        # Join this entry to those whose typos it corrects, so that they are measured together.
        if corrected_entries:
            changes = _merge_with_mended(
                changes, {*corrected_entries, entry}, last_position, excused_entries
            )
        if retyped_events:
            _set_reentry_spans(changes, retyped_events, entry, until=last_position)
    return changes


def _entries_with_spans(
    events: Iterable[AnyRecorded], entry_of: EntryKey
) -> Iterator[tuple[object, list[AnyRecorded], tuple[int, int]]]:
    """Yield each entry's key, its events, and the positions just before it and at its end."""
    previous_transaction = None
    for entry, (*act,) in groupby(events, entry_of):
        first = act[0]
        # A bulk load has many entries in one transaction; each then starts at its own position.
        is_within_load = first.act != entry or first.act == previous_transaction
        begins = first.position if is_within_load else first.act_from or first.position
        previous_transaction = first.act
        yield entry, act, (begins - 1, act[-1].position)


def _command_start(change: Override) -> int:
    """Return the position before a change's command. The change must be of one cluster only."""
    before, _ = change.spans[0].command_span
    return before


def _chain_start(change: Override) -> int:
    """Return the position before its chain of corrections, which identifies that chain."""
    before, _ = change.spans[0].chain_span
    return before


def _set_reentry_spans(
    changes: list[Override], voidings: Collection[object], reentry: object, *, until: int
) -> None:
    """Give some voidings and the entry that re-enters their facts one span, in `changes`."""
    starts = [_command_start(change) for change in changes if change.entry in voidings]
    if not starts:
        return
    for index, change in enumerate(changes):
        if change.entry in {*voidings, reentry}:
            span = change.spans[0]._replace(reentry_span=(min(starts), until))
            changes[index] = replace(change, spans=(span,))


def _merge_with_mended(
    changes: Sequence[Override],
    entries: Collection[object],
    until: int,
    excused_entries: Collection[object],
) -> list[Override]:
    """Return `changes` with `entries`, which correct each other, joined in one chain.

    The chain shares one `chain_span` that ends at `until`. Its members count as clerical only
    before the first one that is neither clerical nor in `excused_entries`.
    """
    starts = {_chain_start(change) for change in changes if change.entry in entries}
    chain_by_index = {
        index: change for index, change in enumerate(changes) if _chain_start(change) in starts
    }
    non_clerical = [
        change
        for change in chain_by_index.values()
        if not (change.is_clerical or change.entry in excused_entries)
    ]
    clerical_until = min(map(_command_start, non_clerical), default=until)
    for index, change in chain_by_index.items():
        [span] = change.spans
        span = span._replace(chain_span=(min(starts), until))
        chain_by_index[index] = replace(
            change, spans=(span,), is_clerical=_command_start(change) < clerical_until
        )
    return [chain_by_index.get(index, change) for index, change in enumerate(changes)]


def _keeps_source_document(link: OverrideLink, act: Sequence[AnyRecorded]) -> bool:
    """Return whether a change to another body's event keeps it, with the same source document.

    Voiding the event does not, unless the same command enters it again. Links that override no
    other body always pass.
    """
    if link.kind != "OTHERS" or not (earlier := link.earlier):
        return True
    if type(link.event.facts) is not EnteredInError:
        return same_source(link.event, earlier)
    return any(r.subject == earlier.subject and same_source(r, earlier) for r in act)


def _is_late_first_entry(link: OverrideLink) -> bool:
    """Return whether a link only enters a fact late, and replaces no name, statement or vote."""
    kind, event, earlier, _ = link
    is_amendment = event.corrects or type(event.facts) in AMENDING or Unit.owns(event.stream)
    repeats = earlier and (settles(event) or type(event.facts) is SelfScoreSubmitted)
    return is_late(link) and not (is_amendment or repeats or kind == "OTHERS")
