"""Find overrides (ghi đè): commands that overrule another organisation or a settled result.

For example, points are changed after the unit was notified of them. An override is defined as
a relation between events, because a check for each known scheme would miss the next one. Any
other change to a recorded fact is a "plain" correction. Nothing is stored, so older ledgers
show their overrides too. The signals (warnings to inspectors) work out what each one changed.

Terms: an act is one command's events; a body is an organisation; a paper is a source
document; a slip is a typo, and to mend is to correct it; a register is a stream outside all
seasons. A notice, vote or decision "settles" something, and "rests on" what it relied on.

A notice relies on its scorecard, criteria and reprimands; a vote or decision on an award also
on the rival units, the guidance and the council. Each relies on itself, so a second ballot on
a motion is an override. The meeting and the council have their own layers of a scorecard, and
their first points for a criterion override nothing. A council's decision before the lock
settles only its own criteria.

A body's own document, entered for it under the document's date, is an override only if the
body objects, if it repeats a vote or decision, or if it changes what a notice, vote or
decision of a later day relied on. The same day counts as later once 14 days have passed.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from functools import partial
from itertools import chain, groupby
from operator import attrgetter
from typing import Literal, NamedTuple

from ledger.aggregates.award import AwardDecided, AwardNominated, AwardProposed, AwardReviewFlagged
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import DisagreementRaised, Dispute, PositionStated
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import EntryObjected, Objections
from ledger.aggregates.paper import same_paper
from ledger.aggregates.scorecard import (
    ChangesConfirmed,
    CouncilScoreDetermined,
    CriterionAdjusted,
    Layer,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import keeps_stated, lines_set, sets_same_criterion
from ledger.aggregates.season import Season, SeasonOpened
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, EnteredInError, Event
from ledger.kernel.fields import STATED, fields_with, values_in
from ledger.kernel.values import LAST_POSITION, printed_day
from ledger.projections.entry_keys import entry_keys
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.versions import (
    FactVersions,
    Undoing,
    carried_from,
    figures_of,
    is_inserted,
    is_moved,
    is_soon,
    keeps_agreed,
    mistaken,
    typist,
    went_by_paper,
)
from ledger.questions.answer import documents_of
from ledger.questions.disagreements.moved_places import answers_referral
from ledger.questions.inspecting.asked_steps import is_asked_for, is_requested_by
from ledger.questions.organising.council_size import head_count
from ledger.questions.organising.season_streams import ELSEWHERE, parts_of, season_of, streams_of

OverrideKind = Literal["OTHERS", "ANEW", "BACKDATED", "CONTESTED", "OWN", "LATE"]
OVERRIDE_KINDS: dict[OverrideKind, str] = {
    "OTHERS": "bỏ hoặc sửa việc của nơi khác",
    "ANEW": "đổi việc đã thông báo, bỏ phiếu hoặc quyết định",
    "BACKDATED": "ghi sau quyết định, đề ngày trước",
    "CONTESTED": "ghi thay, bị phản đối",
    "OWN": "tự sửa việc của mình",
    "LATE": "ghi muộn, làm đổi việc có ngày muộn hơn",
}
name_codes(OverrideKind, OVERRIDE_KINDS)

_OF_POINTS = ("criteria", "season", "unit", "reprimand")
_OF_AWARDS = (*_OF_POINTS, "grade", "dispute", "guidance", "council")
_OF_RIVALS = ("scorecard", "party-rating", "conduct", "matter", "cluster")
_GROUNDS: Mapping[str, tuple[Sequence[str], Sequence[str]]] = {
    "scorecard": (_OF_POINTS, ()),
    "dispute": (("council",), ()),
    **dict.fromkeys(("award", "grade", "guidance"), (_OF_AWARDS, _OF_RIVALS)),
}
"""What a notice, vote or decision relies on besides its own stream and meeting, by kind of stream.

The first list has the kinds of stream that count if they are about the same unit or about none.
The second has those that count whichever member of the cluster they are about.
"""
_EXCHANGES = ("dispute", "complaint", "inquiry", "scorecard.explanation")
"""Topic prefixes of the events by which organisations reply to each other."""
_STEPS = {
    ReviewOpened, ReviewCompleted, ChangesConfirmed, ResultNotified, ScoresAgreed,
    DisagreementRaised, PositionStated,
}  # fmt: skip
"""Events that only record the progress of the procedure."""
_AWARD_STEPS = {AwardNominated, AwardProposed, AwardDecided}
_BY_POSITION = attrgetter("position")


class OverrideLink(NamedTuple):
    """One overriding `event`, with what it overrides.

    `earlier` is the event that it voids, replaces or restates. `rested` is a notice, vote,
    decision or reply that had relied on what it changes.
    """

    kind: OverrideKind
    event: AnyRecorded
    earlier: AnyRecorded | None = None
    rested: AnyRecorded | None = None


class ClusterSpan(NamedTuple):
    """Pairs of positions (before, after) at which to compare a cluster, to measure an override.

    `own` encloses the command alone. `mended` also encloses the commands that it corrects, or
    that correct typos in it.
    """

    cluster: str
    own: tuple[int, int]
    mended: tuple[int, int]
    retyped: tuple[int, int] | None = None
    """Encloses a voiding and the re-entry of the same fact, if the command is one of the two."""


@dataclass(frozen=True)
class Override:
    """One command's override or plain correction in a season. Its events may lack erasable texts.

    `is_clerical`: it is the first entry of a source document, or fixes the typist's own typo
    before anything relied on it, both within `GRACE`; or a body restores its own event.
    `undoes`: the correction that it reverts, or puts in force again.
    `is_after_awards`: one of its clusters already had an award nomination, proposal or decision.
    `entry`, `undone_entry`: the keys (`entry_keys`) of this command and of the one it `undoes`.
    """

    season: str
    links: tuple[OverrideLink, ...]
    spans: tuple[ClusterSpan, ...] = ()
    is_clerical: bool = False
    objections: tuple[AnyRecorded, ...] = ()
    council: str = ""
    undoes: Undoing | None = None
    is_after_awards: bool = False
    entry: object = None
    undone_entry: object = None

    @property
    def is_plain(self) -> bool:
        """Whether a body only changed its own entry, on which nothing had relied."""
        return self.kinds == ("OWN",) and not self.objections

    @property
    def losing(self) -> set[str]:
        """The units from which a correction moves an event away."""
        return {
            unit for old, new in self._replacements for unit in {*units_of(old)} - {*units_of(new)}
        }

    @property
    def gaining(self) -> set[str]:
        """The units to which a correction moves an event."""
        return {
            unit for old, new in self._replacements for unit in {*units_of(new)} - {*units_of(old)}
        }

    @property
    def _replacements(self) -> list[tuple[AnyRecorded, AnyRecorded]]:
        if (undone := self.undoes) and (replacement := undone.replacement):
            return [(undone.fact, replacement) if undone.is_again else (replacement, undone.fact)]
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
    def over(self) -> tuple[str, ...]:
        """The other bodies that it overrides. A council's vote always counts as the council's."""
        events = (link.earlier or link.rested or link.event for link in self.links)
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
        return tuple(span.cluster for span in self.spans if span.cluster != ELSEWHERE)


def replaces(link: OverrideLink) -> bool:
    """Return whether a link is between an event and the version that its correction replaced."""
    corrects = link.event.corrects
    return bool(corrects and link.earlier and link.earlier.position in corrects.replaced)


def is_statement(event: AnyRecorded) -> bool:
    """Return whether an event holds text addressed to others, who may reply or decide on it."""
    model: type[Event] = type(event.facts)
    is_addressed = event.topic.startswith(_EXCHANGES) or model is EntryObjected
    return is_addressed and bool(fields_with(model, STATED))


def has_day_of_document(event: AnyRecorded) -> bool:
    """Return whether an event bears the date of a document that it cites or was typed from."""
    documents = filter(None, (event.source, *documents_of(event.facts)))
    return any((paper.date or printed_day(paper.printed)) == event.on for paper in documents)


def changes_in(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[Override]:
    """Return a season's overrides and plain corrections in order.

    With `streams`, only those of the clusters that have any of them.
    """
    changes = [
        change
        for part in parts_of(reckoning, season, streams)
        for change in _cluster_changes(reckoning, season, part)
    ]
    changes += _text_changes(reckoning, season)
    merged_changes, council = [], reckoning.state(Season, season).council
    # A command that affects several clusters was found once in each; merge those parts.
    for entry, (*parts,) in groupby(
        sorted(changes, key=lambda change: change.event.position), attrgetter("entry")
    ):
        first, *others = [part for part in parts if not part.is_plain] or parts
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
                tuple(span for part in parts for span in part.spans),
                all(part.is_clerical for part in parts),
                _objections(reckoning).get(first.event.act, ()),
                council,
                next((part.undoes for part in parts if part.undoes), None),
                any(part.is_after_awards for part in parts),
                entry,
                next((part.undone_entry for part in parts if part.undoes), None),
            )
        )
    return merged_changes


def overrides_in(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[Override]:
    """Return a season's overrides in order: `changes_in` without the plain corrections."""
    return [change for change in changes_in(reckoning, season, streams) if not change.is_plain]


def changes_by(reckoning: Reckoning, act: Sequence[AnyRecorded]) -> list[Override]:
    """Return the overrides and plain corrections of one command, one for each season affected.

    The command's events may be recorded or come from a dry run.
    """
    streams = {r.stream for r in act if r.facts.nature not in {"DERIVED", "DEED"}}
    season_codes, positions = {*map(season_of, streams)}, {*map(_BY_POSITION, act)}
    seasons = (code for code in reckoning.states(Season) if season_codes & {code, None})
    changes = (change for season in seasons for change in changes_in(reckoning, season, streams))
    return [change for change in changes if change.event.position in positions]


def clerical_acts(reckoning: Reckoning, season: str, cluster: str) -> set[object]:
    """Return the entry keys of a cluster's overrides that are merely clerical."""
    return {
        change.entry
        for change in _cluster_changes(reckoning, season, cluster)
        if change.is_clerical
    }


@reckoned
def _objections(reckoning: Reckoning) -> Mapping[object, tuple[AnyRecorded, ...]]:
    """Return the valid objections, grouped by the command that they contest."""
    objections = [r for state in reckoning.states(Objections).values() for r in state.past]
    acts = {r.position: r.act for r in reckoning.chosen({r.facts.entry for r in objections})}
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

    def season_about(event: AnyRecorded) -> str | None:
        targets = (
            reckoning.chosen([event.facts.entry]) if type(event.facts) is EntryObjected else ()
        )
        return season_of(next(iter(targets), event).stream)

    link_groups = []
    for order in (r for state in reckoning.states(ErasureRegister).values() for r in state.past):
        latest = _latest_season(reckoning, order)
        events = reckoning.chosen(order.facts.positions)
        events = [event for event in events if (season_about(event) or latest) == season]
        others = [OverrideLink("OTHERS", order, r) for r in events if r.whose != order.by.body]
        link_groups.append(others or [OverrideLink("OWN", order, event) for event in events])
    registers = reckoning.states(NameRegister).values()
    changes = [
        event.position
        for register in registers
        for event in register.past
        if getattr(event.facts, "again", True)
    ]
    disputes = reckoning.states(Dispute, season).values() if changes else ()
    votes = reckoning.chosen(
        [event.position for dispute in disputes for event in dispute.past if _settles(event)]
    )
    for change in reckoning.chosen(changes):
        person, earlier = (
            change.facts.person,
            (event for event in votes if event.position < change.position),
        )
        their_votes = (
            event
            for event in earlier
            if person and person in (value for *_, value in values_in(event.facts))
        )
        plain = [OverrideLink("OWN", change)] if _latest_season(reckoning, change) == season else []
        link_groups.append(
            [OverrideLink("ANEW", change, None, vote) for vote in their_votes] or plain
        )
    return [
        Override(season, tuple(links), entry=links[0].event.act) for links in link_groups if links
    ]


@reckoned
def _cluster_changes(reckoning: Reckoning, season: str, cluster: str) -> list[Override]:
    """Return a cluster's overrides and plain corrections, going through its entries in order."""
    [season_history] = reckoning.histories([Season.stream_id(season)], undated=True).values()
    if not (openings := [event for event in season_history if type(event.facts) is SeasonOpened]):
        return []
    histories = reckoning.histories(streams_of(reckoning, season, cluster)).values()
    versions = FactVersions((event for history in histories for event in history), reckoning)
    is_asked = partial(is_asked_for, reckoning, cluster)
    answers = partial(answers_referral, reckoning, season)
    tracker = _OverrideTracker(
        versions,
        openings,
        lambda event: _latest_season(reckoning, event) == season,
        is_asked,
        answers,
    )
    objected_positions = {
        event.facts.entry for objections in _objections(reckoning).values() for event in objections
    }
    changes: list[Override] = []
    slips: set[object] = set()
    steps = (
        event.position for event in versions.events.values() if type(event.facts) in _AWARD_STEPS
    )
    first_award = next(steps, LAST_POSITION)
    entry_of, transaction = entry_keys(versions.events.values()), None
    for entry, (*act,) in groupby(versions.events.values(), entry_of):
        # A bulk load has many entries in one transaction; each then starts at its own position.
        is_within_load = entry != act[0].act or transaction == act[0].act
        begins = act[0].position if is_within_load else act[0].act_from or act[0].position
        transaction = act[0].act
        links = tracker.links(act)
        retyped_events = tracker.retypes(act)
        tracker.take(act, links)
        contested_events = (
            event
            for event in act
            if event.position in objected_positions and event.entered_for and tracker.bears(event)
        )
        span, mended_entries = (begins - 1, act[-1].position), {*retyped_events}
        if links := links or [OverrideLink("CONTESTED", event) for event in contested_events]:
            is_first = _is_first_entry(act, links) and not tracker.unsettled_by(act)
            is_clerical = is_first or tracker.restores_own(links)
            if all(map(tracker.mends_slip, links)):
                mended_entries |= {entry_of(link.earlier) for link in links if link.earlier}
                if all(is_soon(link.event, link.rested) for link in links if link.rested):
                    slips.add(entry)
                    is_clerical = all(_keeps_to_the_paper(link, act) for link in links)
            spans, undoes = (ClusterSpan(cluster, span, span),), versions.undoing(act)
            override = Override(
                season,
                tuple(links),
                spans,
                is_clerical,
                undoes=undoes,
                entry=entry,
                undone_entry=undoes and entry_of(undoes.declaration),
            )
            changes.append(replace(override, is_after_awards=first_award <= span[0]))
        if mended_entries:
            excused_entries = {
                key
                for key in slips & retyped_events.keys()
                if _same_source(retyped_events[key], act[0])
            }
            changes = _merge_with_mended(
                changes, {*mended_entries, entry}, span[1], excused_entries
            )
        if retyped_events and (
            starts := [other.spans[0].own[0] for other in changes if other.entry in retyped_events]
        ):
            for index, change in enumerate(changes):
                if change.entry in {*retyped_events, entry}:
                    pair = change.spans[0]._replace(retyped=(min(starts), span[1]))
                    changes[index] = replace(change, spans=(pair,))
    return changes


def _merge_with_mended(
    changes: Sequence[Override],
    acts: Collection[object],
    until: int,
    excused_entries: Collection[object],
) -> list[Override]:
    """Return `changes` with the entries `acts`, which correct each other, joined in one chain.

    The chain shares one `mended` span that ends at `until`. Its members count as clerical only
    before the first one that is neither clerical nor in `excused_entries`.
    """
    starts = {change.spans[0].mended[0] for change in changes if change.entry in acts}
    chain_by_index = {
        index: change for index, change in enumerate(changes) if change.spans[0].mended[0] in starts
    }
    weighty = [
        change
        for change in chain_by_index.values()
        if not (change.is_clerical or change.entry in excused_entries)
    ]
    since = min((change.spans[0].own[0] for change in weighty), default=until)
    for index, change in chain_by_index.items():
        [span] = change.spans
        span = span._replace(mended=(min(starts), until))
        chain_by_index[index] = replace(change, spans=(span,), is_clerical=span.own[0] < since)
    return [chain_by_index.get(index, change) for index, change in enumerate(changes)]


def _keeps_to_the_paper(link: OverrideLink, act: Sequence[AnyRecorded]) -> bool:
    """Return whether a change to another body's event keeps it, with the same source document.

    Voiding the event does not, unless the same command enters it again. Links that override no
    other body always pass.
    """
    if link.kind != "OTHERS" or not (earlier := link.earlier):
        return True
    if type(link.event.facts) is not EnteredInError:
        return _same_source(link.event, earlier)
    return any(r.subject == earlier.subject and _same_source(r, earlier) for r in act)


def _same_source(event: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether two events were entered from one document with one file, or both from none."""
    if event.source and other.source:
        return same_paper(event.source, other.source) and event.source.file == other.source.file
    return event.source is other.source


def _from_one_paper(event: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether two events were typed from one paper: their source, or their own document."""
    if event.source or not event.entered_for:
        return bool(event.source) and _same_source(event, other)
    documents, others = ([*documents_of(r.facts)] for r in (event, other))
    return bool(documents) and documents == others and event.entered_for == other.entered_for


def _is_first_entry(act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> bool:
    """Return whether a command only enters a document, soon after the decision was entered."""
    return any(map(_has_paper, act)) and all(
        link.rested and not link.earlier and is_soon(link.event, link.rested) for link in links
    )


def _has_paper(event: AnyRecorded) -> bool:
    return bool(event.source or documents_of(event.facts) or vars(event.facts).get("meeting"))


def _changes_no_results(event: AnyRecorded) -> bool:
    """Return whether an event leaves all points, facts and award slots as they were."""
    if type(event.facts) is CriterionAdjusted:
        return event.facts.before == event.facts.after
    return Meeting.owns(event.stream) or type(event.facts) in _STEPS


class _OverrideTracker:
    """Finds overrides in a cluster's commands, which must be given to it in recorded order.

    Call `links` to judge a command, then `take` to remember it. The state is:

    - `at`: all events by position.
    - `resting`: the notices, votes and decisions so far, under each key from `_grounds`.
    - `exchanges`: the statements and replies so far, by stream.
    - `decided_on`: the latest effective date of any decision so far.
    - `overriding`: the positions of events that changed something settled or another's.
    - `mending`: the corrections, replayed copies and error declarations so far.
    - `dropped`: bodies' voidings of their own events, not yet re-entered, by the voided topic.
    - `retyping`: the commands that re-entered such events.
    """

    def __init__(
        self,
        versions: FactVersions,
        openings: Sequence[AnyRecorded],
        is_latest: Callable[[AnyRecorded], bool],
        is_asked: Callable[[AnyRecorded], bool],
        answers_referral: Callable[[AnyRecorded], bool],
    ) -> None:
        self.is_asked, self.answers_referral = is_asked, answers_referral
        self.versions, self.at, self.is_latest = versions, versions.events, is_latest
        self.opened_at, self.ends_on = openings[0].position, openings[-1].facts.ends_on
        self.resting: dict[object, list[AnyRecorded]] = defaultdict(list)
        self.exchanges: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.decided_on = date.min
        self.overriding: set[int] = set()
        self.mending: list[AnyRecorded] = []
        self.dropped: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.retyping: set[object] = set()

    def take(self, act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> None:
        """Remember a command's events and their links, for judging the commands after it."""
        self.overriding.update(link.event.position for link in links if link.kind != "OWN")
        for event in act:
            is_declaration = type(event.facts) is EnteredInError
            if event.corrects or is_declaration:
                self.mending.append(event)
            if (
                is_declaration
                and not event.corrects
                and (void := self.at.get(event.facts.position))
            ):
                self.dropped[void.topic] += [event] if void.by.body == event.by.body else []
            if carried_from(event):
                continue
            if event.topic.startswith(_EXCHANGES):
                self.exchanges[event.stream].append(event)
            if _settles(event):
                for ground in _grounds(event):
                    self.resting[ground].append(event)
                if event.facts.nature == "DECISION":
                    self.decided_on = max(self.decided_on, event.on)

    def retypes(self, act: Sequence[AnyRecorded]) -> dict[object, AnyRecorded]:
        """Return the events that a command re-enters soon after the same body voided them.

        They are keyed by the voiding command. An event is left out if a notice, vote or decision
        relied on its absence meanwhile.
        """
        acts: dict[object, AnyRecorded] = {}
        for event in act:
            for declaration in [*self.dropped.get(event.topic, ())]:
                void = self.at[declaration.facts.position]
                is_same = event.subject == void.subject or _from_one_paper(event, void)
                if is_same and event.by.body == declaration.by.body and is_soon(event, declaration):
                    self.dropped[event.topic].remove(declaration)
                    if {
                        dependent.act for dependent in self._dependents(void, declaration.position)
                    } <= self.retyping:
                        acts[declaration.act] = void
                        self.retyping.add(event.act)
        return acts

    def links(self, act: Sequence[AnyRecorded]) -> list[OverrideLink]:
        """Return the next command's overriding links or, if none, its plain corrections."""
        links, plain = [], []
        for event in self.versions.done_in(act):
            if keeps_stated(event.facts):
                continue
            if is_inserted(event):
                links += self._late_links(event, act)
                continue
            earlier = self.versions.target_of(event)
            if event.facts.nature == "DERIVED" or (earlier and not _is_open_to_change(earlier)):
                continue
            if (
                earlier
                and not event.corrects
                and self.versions.fact(earlier).position not in self.at
            ):
                continue  # it is dated after the day asked for
            is_change = bool(earlier or event.corrects)
            is_listed = is_change and (season_of(event.stream) or self.is_latest(event))
            link = self._link(event, earlier)
            bears = link and (
                self.bears(earlier or event) or (event.corrects and self.bears(event))
            )
            if link and (is_listed or (bears and event.position > self.opened_at)):
                links.append(link)
            elif is_listed:
                plain.append(OverrideLink("OWN", event, earlier))
        return links or plain

    def unsettled_by(self, act: Sequence[AnyRecorded]) -> dict[str, AnyRecorded]:
        """Map scorecards to the notice, lock or decision whose points a late document alters."""
        by_card = {}
        for stream, late_event in {
            late_event.stream: late_event for late_event in act if is_inserted(late_event)
        }.items():
            card = [event for event in self.at.values() if event.stream == stream]
            before, after = (
                Scorecard.folded(stream, [event for event in card if event.position < end])
                for end in (act[0].position, act[-1].position + 1)
            )
            affected_steps = [
                old
                for old, new in self._replayed_pairs(stream, act)
                if new.facts.settles and figures_of(old) != figures_of(new)
            ]
            if before.figures(Layer.COUNCIL) != after.figures(Layer.COUNCIL):
                void = mistaken(self.mending)
                dependents = (
                    event for event in self._dependents(late_event, 0) if event.position not in void
                )
                affected_steps += (
                    event
                    for event in dependents
                    if event.on >= late_event.on and event.act != late_event.act
                )
            if weightiest := _weightiest(affected_steps):
                by_card[stream] = weightiest
        return by_card

    def _late_links(self, event: AnyRecorded, act: Sequence[AnyRecorded]) -> list[OverrideLink]:
        """Return a link if a late document changes settled points or a later change's amount.

        A late document is inserted before events that are already recorded. A self-score replaces
        the previous one's claims and evidence, even if no points change.
        """
        if _changes_no_results(event):
            return []
        if type(event.facts) is SelfScoreSubmitted and (anew := self._restatement_link(event)):
            return [anew]
        is_kept = any(other.stream == event.stream and keeps_agreed(other) for other in act)
        changed_steps = (
            old
            for old, new in self._replayed_pairs(event.stream, act)
            if _sizes(old) != _sizes(new) or (is_kept and type(old.facts) is ScoresAgreed)
        )
        affected_step = self.unsettled_by(act).get(event.stream) or next(changed_steps, None)
        return [OverrideLink("LATE", event, None, affected_step)] if affected_step else []

    def _replayed_pairs(
        self, stream: str, act: Sequence[AnyRecorded]
    ) -> Iterator[tuple[AnyRecorded, AnyRecorded]]:
        """Yield (original, copy) for each event of a stream that a command replays."""
        copies = (r for r in act if r.stream == stream and r.facts.nature != "DERIVED")
        return ((old, r) for r in copies if carried_from(r) and (old := self.versions.target_of(r)))

    def bears(self, event: AnyRecorded) -> bool:
        """Return whether an event can affect the season.

        It can if it is in a season's or a council's stream, or takes effect by the season's end.
        """
        event = self.versions.fact(event)
        return (
            bool(season_of(event.stream))
            or Council.owns(event.stream)
            or _day(event) <= self.ends_on
        )

    def mends_slip(self, link: OverrideLink) -> bool:
        """Return whether a body soon changed its own entry, before anything depended on it."""
        if (earlier := link.earlier) is None:  # it adds what was skipped
            return link.kind == "OWN" and is_soon(link.event, link.event)
        if earlier.facts.nature == "DERIVED":
            return False
        since = earlier.stands_at if carried_from(earlier) else earlier.position
        is_version = self.versions.target_of(link.event) is not None
        dependents = (
            self._dependents_and_replies(link.event, earlier, since) if is_version else None
        )
        dependents = [
            step
            for step in dependents or self._dependents(earlier, since)
            if step.act != link.event.act
        ]
        if earlier.source and is_version:  # a paper is now copied better
            dependents = [step for step in dependents if not went_by_paper(step, earlier)]
        is_own = typist(earlier).body == typist(link.event).body
        return is_own and is_soon(link.event, earlier) and not dependents

    def restores_own(self, links: Sequence[OverrideLink]) -> bool:
        """Return whether a body only undoes the act by which another voided its event."""
        voids = [link.earlier for link in links if link.earlier and link.kind == "OTHERS"]
        voids = [r for r in voids if type(r.facts) is EnteredInError]
        authors = (r.whose for r in map(self.versions.target_of, voids) if r)
        return len(voids) == len(links) and links[0].event.by.body in authors

    def _link(self, event: AnyRecorded, earlier: AnyRecorded | None) -> OverrideLink | None:
        """Return how an event overrides, or None; `earlier` is what it voids or replaces."""
        link = self._replacement_link(event, earlier) if earlier else None
        if (
            event.facts.nature == "DEED"
            or (earlier and not event.corrects)
            or (link and link.rested)
        ):
            return link
        # A harmless entry can be corrected into one that overrides.
        if event.position not in self.at:
            return link
        other = self._restatement_link(event) or self._backdating_link(
            event, min(_day(event), event.on)
        )
        # The fact may have ended before the council asked.
        if other and self.answers_referral(event):
            self.overriding.add(event.position)
            return None
        if other and ((is_asked := self.is_asked(event)) or self._is_only_entered(other)):
            self.overriding.add(event.position)  # so changing it again is an override
            return self._backdating_link(event, event.on) if is_asked else None
        return other._replace(earlier=earlier) if other and earlier else other or link

    def _is_only_entered(self, link: OverrideLink) -> bool:
        """Return whether a link is merely a body's document, entered for it under its date.

        It must change nothing that a later day's notice, vote or decision relied on. A repeated
        vote, notice or decision overrides the first, whoever enters it.
        """
        kind, event, earlier, _ = link
        if (
            not (event.entered_for and event.dated and _has_paper(event))
            or event.corrects
            or head_count(event)
        ):
            return False
        if kind == "OTHERS" or (earlier and _settles(event)):
            return False
        day = min(_day(event), event.on)
        void = mistaken(self.mending)
        dependents = (step for step in self._dependents(event, 0) if step.position not in void)
        later = [
            step
            for step in dependents
            if step.on > day or (step.on == day and not is_soon(event, step))
        ]
        # A nomination entered long afterwards could cover up an award granted without one.
        if type(event.facts) is AwardNominated:
            return all(is_soon(event, step) for step in later)
        return not later or _changes_no_results(event)

    def _replacement_link(self, event: AnyRecorded, earlier: AnyRecorded) -> OverrideLink | None:
        """Return a link if the voided or replaced event was another body's, or was relied on."""
        dependent = _weightiest(self._dependents_and_replies(event, earlier, self._since(earlier)))
        if earlier.whose != typist(event).body:
            return OverrideLink("OTHERS", event, earlier, dependent)
        is_anew = dependent or earlier.position in self.overriding
        return OverrideLink("ANEW", event, earlier, dependent) if is_anew else None

    def _dependents_and_replies(
        self, event: AnyRecorded, earlier: AnyRecorded, since: int
    ) -> list[AnyRecorded]:
        """Return the events that relied on `earlier`, and other bodies' replies to it.

        If the correction `event` moves it elsewhere, events that relied on the destination count.
        """
        sides = [earlier, event] if event.corrects and is_moved(earlier, event) else [earlier]
        dependents = [
            step
            for side in sides
            if side.position in self.at
            for step in self._dependents(side, since)
        ]
        line, author = vars(earlier.facts).get("criterion"), earlier.whose
        later = self.exchanges[earlier.stream] if is_statement(earlier) else ()
        answers = (step for step in later if step.position > since and step.whose != author)
        return dependents + [
            step for step in answers if line in {None, vars(step.facts).get("criterion")}
        ]

    def _restatement_link(self, event: AnyRecorded) -> OverrideLink | None:
        """Return a link if an event sets again a value that was relied on or another body set."""
        for earlier in self.versions.previous_setters_of(event) or self._voided_step(event):
            # An event outside seasons changes a value only from its effective date on.
            first_day = date.min if season_of(event.stream) else _day(event)
            # An event about a reprimand is new information, unless dated before what was settled.
            if "reprimand" in event.facts.identity:
                first_day = event.on + timedelta(days=1)
            dependents = (
                step
                for step in self._dependents(event, self._since(earlier))
                if step.on >= first_day
            )
            link = OverrideLink("ANEW", event, earlier, _weightiest(dependents))
            if _displaces(event, earlier) and self._is_valid(earlier):
                return link._replace(kind="OTHERS")
            if link.rested:
                return link
        return self._council_size_link(event) if Meeting.owns(event.stream) else None

    def _voided_step(self, event: AnyRecorded) -> list[AnyRecorded]:
        """Return the void opening or completion of a review that `event` repeats.

        Such a step set no value.
        """
        if (
            type(event.facts) not in {ReviewOpened, ReviewCompleted}
            or event.corrects
            or event.facts.implied
        ):
            return []
        void_events = filter(None, map(self.at.get, sorted(mistaken(self.mending))))
        same_steps = (
            step for step in void_events if (step.stream, step.topic) == (event.stream, event.topic)
        )
        return [step for step in same_steps if not step.facts.implied][-1:]

    def _is_valid(self, event: AnyRecorded) -> bool:
        """Return whether an event is valid, or a version of it that an undoing has brought back."""
        versions = {
            version.position
            for version in self.versions.of(event)
            if version.subject == event.subject
        }
        return bool(versions - mistaken(self.mending))

    def _council_size_link(self, event: AnyRecorded) -> OverrideLink | None:
        """Return a link if a roll call changes the council's size for days when it has voted."""
        roll = head_count(event)
        if not (
            roll and (votes := [vote for vote in self._dependents(event, 0) if vote.on >= roll.on])
        ):
            return None
        counts = (
            head_count(other) for position, other in self.at.items() if position < event.position
        )
        earlier = next(
            (count.event for count in counts if count and count.members != roll.members), None
        )
        return OverrideLink("ANEW", event, earlier, votes[0]) if earlier else None

    def _backdating_link(self, event: AnyRecorded, day: date) -> OverrideLink | None:
        """Return a link if `event`, dated `day`, claims to precede a decision already recorded."""
        if self.decided_on == date.min or day > self.decided_on:
            return None
        void = mistaken(self.mending)
        for step in self._dependents(event, 0):
            is_before = day < step.on or (
                day == step.on and event.dated and not is_soon(event, step)
            )
            is_decision = step.facts.nature == "DECISION" and step.position not in void
            if is_before and is_decision and not self._is_requested(event, step, void):
                return OverrideLink("BACKDATED", event, None, step)
        return None

    def _is_requested(
        self, event: AnyRecorded, decision: AnyRecorded, void: Collection[int]
    ) -> bool:
        """Return whether the council asked for an event in the disagreement that it decided."""
        stream = vars(decision.facts).get("dispute") or decision.stream
        history = [step for step in self.exchanges.get(stream, ()) if step.position not in void]
        return not event.corrects and _has_paper(event) and is_requested_by(history, event)

    def _since(self, event: AnyRecorded) -> int:
        """Return the first position at which anything can have relied on an event's subject."""
        return (
            0
            if event.stands_at in self.overriding or event.facts.nature == "DERIVED"
            else event.stands_at
        )

    def _dependents(self, event: AnyRecorded, since: int) -> list[AnyRecorded]:
        """Return in order the notices, votes and decisions from `since` on that rely on it."""
        kind = (
            "council" if Meeting.owns(event.stream) and head_count(event) else kind_of(event.stream)
        )
        units = () if kind == "council" else units_of(event)
        keys = event.stream, kind, *((kind, unit) for unit in units or [None])
        dependents = (
            step for key in keys for step in self.resting.get(key, ()) if step.position >= since
        )
        return sorted(
            (step for step in dependents if not _is_left_open(event, step)), key=_BY_POSITION
        )


def _is_left_open(event: AnyRecorded, decision: AnyRecorded) -> bool:
    """Return whether an event only continues a review beside criteria that were decided early."""
    facts, decision_facts = event.facts, decision.facts
    if type(decision_facts) is not CouncilScoreDetermined or not decision_facts.early:
        return False
    is_review = type(facts) in _STEPS or (
        lines_set(facts) and type(facts) is not SelfScoreSubmitted
    )
    return bool(is_review) and not sets_same_criterion(facts, decision_facts)


def _sizes(event: AnyRecorded) -> list[object]:
    """Return the amount by which an event changes each criterion that it sets."""
    return [line.after - (line.before or 0) for line in lines_set(event.facts)]


def _settles(event: AnyRecorded) -> bool:
    return bool(event.facts.settles or event.facts.nature == "DECISION")


def _weightiest(dependents: Iterable[AnyRecorded]) -> AnyRecorded | None:
    """Return the first decision, or else the first notice or vote."""
    return max(dependents, key=lambda r: r.facts.nature == "DECISION", default=None)


def _grounds(event: AnyRecorded) -> Iterator[object]:
    """Yield the keys of what a notice, vote or decision depends on; see `_GROUNDS`."""
    unit_kinds, member_kinds = _GROUNDS.get(kind_of(event.stream), ((), ()))
    yield from (event.stream, vars(event.facts).get("meeting"), *member_kinds)
    # Units compete for the same award slots, so a decision relies on the other units' too.
    if member_kinds and event.facts.nature == "DECISION":
        yield kind_of(event.stream)
    yield from ((kind, unit) for unit in (None, *units_of(event)) for kind in unit_kinds)


def _is_open_to_change(event: AnyRecorded) -> bool:
    """Return whether a person can change an event; derived events only follow their causes."""
    return event.facts.nature != "DERIVED" or type(event.facts) is AwardReviewFlagged


def _displaces(event: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Return whether an event replaces another body's statement, other than by a review."""
    is_review = Scorecard.owns(event.stream) and type(event.facts) is not SelfScoreSubmitted
    is_own = event.by.body == earlier.whose
    next_paper = (event.by.body, event.whose) == (earlier.by.body, earlier.whose)
    return bool(season_of(event.stream)) and not (is_review or is_own or next_paper)


def _day(event: AnyRecorded) -> date:
    """Return the day from which an event claims to count."""
    fields = vars(event.facts)
    day: date = (
        fields.get("from_day")
        or fields.get("to_day")
        or fields.get(event.facts.happened)
        or event.on
    )
    return min(day, event.on) if season_of(event.stream) else day
