"""Overrides (ghi đè): acts that go over what another body did, or over what was settled.

An override is a relation between events, whichever act recorded them. Any other change to a
recorded fact is a plain correction. What either changed is asked by the signals of overrides.

A signal for each known scheme would miss the next scheme, hence this general definition. Nothing
is stored, so older ledgers show their overrides too. An event's class says whether it `settles`
something. A notice relies on its scorecard, criteria and reprimands; a vote or decision on an award
also relies on the rivals, the guidance and the council. Each relies on itself, so a second ballot
on the same motion is an override. The meeting and the council have their own layers of a
scorecard, and their first points for a criterion override nothing. A council's decision before
the lock settles only its own criteria.

An organisation's own document, entered for it under the document's date, is an override only if
the organisation objects, if it repeats a vote or decision, or if it changes what a notice, vote or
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
"""What a notice, vote or decision in a kind of stream goes by, besides that stream and its meeting:
kinds of streams as far as they are about its unit or about none, and those about any member."""
_EXCHANGES = ("dispute", "complaint", "inquiry", "scorecard.explanation")
"""Begin the topics of events by which bodies answer each other."""
_STEPS = {
    ReviewOpened, ReviewCompleted, ChangesConfirmed, ResultNotified, ScoresAgreed,
    DisagreementRaised, PositionStated,
}  # fmt: skip
"""What only tells how the procedure went."""
_AWARD_STEPS = {AwardNominated, AwardProposed, AwardDecided}
_BY_POSITION = attrgetter("position")


class OverrideLink(NamedTuple):
    """An event, the `earlier` one that it goes over, and what had `rested` on the matter."""

    kind: OverrideKind
    event: AnyRecorded
    earlier: AnyRecorded | None = None
    rested: AnyRecorded | None = None


class ClusterSpan(NamedTuple):
    """The positions before and after an act, and around it together with the slips in typing it."""

    cluster: str
    own: tuple[int, int]
    mended: tuple[int, int]
    retyped: tuple[int, int] | None = None
    """Around a voiding and the act that enters the same again, if it is one of the two."""


@dataclass(frozen=True)
class Override:
    """An override or a plain correction, as far as a season is concerned. Events may lack texts.

    `is_clerical`: it is a first entry from a paper, or it mends the typist's own slip before
    anything rested on that; both within `GRACE`. Or a body restores its own event.
    `undoes` is the correction that it takes back, or puts in force again.
    `is_after_awards`: one of its clusters had a nomination, proposal or decision on an award.
    `entry` and `undone_entry` are the keys (`entry_keys`) of itself and of what it `undoes`.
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
        """Whether a body only changed its own entry, on which nothing had rested."""
        return self.kinds == ("OWN",) and not self.objections

    @property
    def losing(self) -> set[str]:
        """The units that a correction takes an entry from."""
        return {unit for old, new in self._replaced for unit in {*units_of(old)} - {*units_of(new)}}

    @property
    def gaining(self) -> set[str]:
        """The units that it gives one."""
        return {unit for old, new in self._replaced for unit in {*units_of(new)} - {*units_of(old)}}

    @property
    def _replaced(self) -> list[tuple[AnyRecorded, AnyRecorded]]:
        if (undone := self.undoes) and (right := undone.replacement):
            return [(undone.fact, right) if undone.is_again else (right, undone.fact)]
        return [(n.earlier, n.event) for n in self.links if n.earlier and replaces(n)]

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
        """The other bodies whose acts it goes over. The council's votes are its own, always."""
        events = (n.earlier or n.rested or n.event for n in self.links)
        whose = (self.council if self.council and head_count(r) else r.whose for r in events)
        return tuple(body for body in dict.fromkeys(whose) if body and body != self.by.body)

    @property
    def units(self) -> tuple[str, ...]:
        """The units that it is about."""
        events = [r for link in self.links for r in (link.event, link.earlier) if r]
        events += chain.from_iterable(self._replaced)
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
    """Return whether an event has a body's words to others, who may answer or decide on them."""
    model: type[Event] = type(event.facts)
    is_addressed = event.topic.startswith(_EXCHANGES) or model is EntryObjected
    return is_addressed and bool(fields_with(model, STATED))


def has_day_of_document(event: AnyRecorded) -> bool:
    """Return whether an event bears the date of a document that it cites or was typed from."""
    cited = filter(None, (event.source, *documents_of(event.facts)))
    return any((paper.date or printed_day(paper.printed)) == event.on for paper in cited)


def changes_in(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[Override]:
    """Return a season's overrides and plain corrections in order.

    With `streams`, only those of the clusters that have any of them.
    """
    found = [
        o
        for part in parts_of(reckoning, season, streams)
        for o in _of_cluster(reckoning, season, part)
    ]
    found += _of_texts(reckoning, season)
    joined, council = [], reckoning.state(Season, season).council
    for entry, (*parts,) in groupby(
        sorted(found, key=lambda o: o.event.position), attrgetter("entry")
    ):
        first, *more = [part for part in parts if not part.is_plain] or parts
        own = {link.event.position for link in first.links}
        links = {n.event.position: n for o in more for n in o.links if n.event.position not in own}
        joined.append(
            Override(
                season,
                (*first.links, *(links[at] for at in sorted(links))),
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
    return joined


def overrides_in(
    reckoning: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[Override]:
    """Return the same without the plain corrections."""
    return [one for one in changes_in(reckoning, season, streams) if not one.is_plain]


def changes_by(reckoning: Reckoning, act: Sequence[AnyRecorded]) -> list[Override]:
    """Return what an act overrides or corrects, recorded or supposed: one for each such season."""
    streams = {r.stream for r in act if r.facts.nature not in {"DERIVED", "DEED"}}
    named, positions = {*map(season_of, streams)}, {*map(_BY_POSITION, act)}
    seasons = (code for code in reckoning.states(Season) if named & {code, None})
    found = (one for season in seasons for one in changes_in(reckoning, season, streams))
    return [one for one in found if one.event.position in positions]


def clerical_acts(reckoning: Reckoning, season: str, cluster: str) -> set[object]:
    """Return the acts of a cluster that override only as typing does."""
    return {one.entry for one in _of_cluster(reckoning, season, cluster) if one.is_clerical}


@reckoned
def _objections(reckoning: Reckoning) -> Mapping[object, tuple[AnyRecorded, ...]]:
    """Return the valid objections by the act that they are to."""
    raised = [r for state in reckoning.states(Objections).values() for r in state.past]
    acts = {r.position: r.act for r in reckoning.chosen({r.facts.entry for r in raised})}
    return {act: tuple(r for r in raised if acts[r.facts.entry] == act) for act in acts.values()}


@reckoned
def _openings(reckoning: Reckoning) -> tuple[tuple[int, str], ...]:
    seasons = reckoning.states(Season, undated=True).items()
    return tuple(sorted((one.past[0].stands_at, code) for code, one in seasons if one.starts_on))


def _latest_season(reckoning: Reckoning, change: AnyRecorded) -> str | None:
    """Return the season that lists a change outside all seasons: the last opened, or the first."""
    opened = _openings(reckoning)
    before = [code for position, code in opened if position < change.position]
    return before[-1] if before else next((code for _, code in opened), None)


@reckoned
def _of_texts(reckoning: Reckoning, season: str) -> list[Override]:
    """Return the erasures of texts, and the changes of persons' names."""

    def season_about(event: AnyRecorded) -> str | None:
        objected = (
            reckoning.chosen([event.facts.entry]) if type(event.facts) is EntryObjected else ()
        )
        return season_of(next(iter(objected), event).stream)

    found = []
    for order in (r for state in reckoning.states(ErasureRegister).values() for r in state.past):
        latest, erased = _latest_season(reckoning, order), reckoning.chosen(order.facts.positions)
        erased = [r for r in erased if (season_about(r) or latest) == season]
        others = [OverrideLink("OTHERS", order, r) for r in erased if r.whose != order.by.body]
        found.append(others or [OverrideLink("OWN", order, r) for r in erased])
    registers = reckoning.states(NameRegister).values()
    changes = [r.position for one in registers for r in one.past if getattr(r.facts, "again", True)]
    disputes = reckoning.states(Dispute, season).values() if changes else ()
    votes = reckoning.chosen([r.position for one in disputes for r in one.past if _settles(r)])
    for change in reckoning.chosen(changes):
        person, earlier = change.facts.person, (r for r in votes if r.position < change.position)
        theirs = (r for r in earlier if person and person in (v for *_, v in values_in(r.facts)))
        plain = [OverrideLink("OWN", change)] if _latest_season(reckoning, change) == season else []
        found.append([OverrideLink("ANEW", change, None, vote) for vote in theirs] or plain)
    return [Override(season, tuple(links), entry=links[0].event.act) for links in found if links]


@reckoned
def _of_cluster(reckoning: Reckoning, season: str, cluster: str) -> list[Override]:
    [year] = reckoning.histories([Season.stream_id(season)], undated=True).values()
    if not (opened := [r for r in year if type(r.facts) is SeasonOpened]):
        return []
    histories = reckoning.histories(streams_of(reckoning, season, cluster)).values()
    versions = FactVersions((r for history in histories for r in history), reckoning)
    is_asked = partial(is_asked_for, reckoning, cluster)
    answers = partial(answers_referral, reckoning, season)
    past = _Settled(
        versions, opened, lambda r: _latest_season(reckoning, r) == season, is_asked, answers
    )
    entries = {r.facts.entry for some in _objections(reckoning).values() for r in some}
    found: list[Override] = []
    slips: set[object] = set()
    steps = (r.position for r in versions.events.values() if type(r.facts) in _AWARD_STEPS)
    first_award = next(steps, LAST_POSITION)
    entry_of, transaction = entry_keys(versions.events.values()), None
    for entry, (*act,) in groupby(versions.events.values(), entry_of):
        is_within_load = entry != act[0].act or transaction == act[0].act
        begins = act[0].position if is_within_load else act[0].act_from or act[0].position
        transaction = act[0].act
        links = past.links(act)
        retyped = past.retypes(act)
        past.take(act, links)
        contested = (r for r in act if r.position in entries and r.entered_for and past.bears(r))
        span, mended = (begins - 1, act[-1].position), {*retyped}
        if links := links or [OverrideLink("CONTESTED", r) for r in contested]:
            is_first = _is_first_entry(act, links) and not past.unsettled_by(act)
            is_clerical = is_first or past.restores_own(links)
            if all(map(past.mends_slip, links)):
                mended |= {entry_of(link.earlier) for link in links if link.earlier}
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
            found.append(replace(override, is_after_awards=first_award <= span[0]))
        if mended:
            excused = {at for at in slips & retyped.keys() if _same_source(retyped[at], act[0])}
            found = _together(found, {*mended, entry}, span[1], excused)
        if retyped and (begun := [o.spans[0].own[0] for o in found if o.entry in retyped]):
            for n, one in enumerate(found):
                if one.entry in {*retyped, entry}:
                    pair = one.spans[0]._replace(retyped=(min(begun), span[1]))
                    found[n] = replace(one, spans=(pair,))
    return found


def _together(
    found: Sequence[Override], acts: Collection[object], until: int, excused: Collection[object]
) -> list[Override]:
    """Weigh an act as one with the overrides that it mends; it is clerical only if they all are."""
    begun = {o.spans[0].mended[0] for o in found if o.entry in acts}
    story = {n: o for n, o in enumerate(found) if o.spans[0].mended[0] in begun}
    weighty = [o for o in story.values() if not (o.is_clerical or o.entry in excused)]
    since = min((o.spans[0].own[0] for o in weighty), default=until)
    for n, one in story.items():
        [span] = one.spans
        span = span._replace(mended=(min(begun), until))
        story[n] = replace(one, spans=(span,), is_clerical=span.own[0] < since)
    return [story.get(n, one) for n, one in enumerate(found)]


def _keeps_to_the_paper(link: OverrideLink, act: Sequence[AnyRecorded]) -> bool:
    """Return whether another body's act still stands, from the same paper.

    A void one does not, unless the same command enters it again.
    """
    if link.kind != "OTHERS" or not (earlier := link.earlier):
        return True
    if type(link.event.facts) is not EnteredInError:
        return _same_source(link.event, earlier)
    return any(r.subject == earlier.subject and _same_source(r, earlier) for r in act)


def _same_source(one: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether two events were entered from one document with one file, or both from none."""
    if one.source and other.source:
        return same_paper(one.source, other.source) and one.source.file == other.source.file
    return one.source is other.source


def _from_one_paper(one: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether two events were typed from one paper: their source, or their own document."""
    if one.source or not one.entered_for:
        return bool(one.source) and _same_source(one, other)
    own, others = ([*documents_of(r.facts)] for r in (one, other))
    return bool(own) and own == others and one.entered_for == other.entered_for


def _is_first_entry(act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> bool:
    """Return whether an act only brings a paper in, soon after the decision was entered."""
    return any(map(_has_paper, act)) and all(
        n.rested and not n.earlier and is_soon(n.event, n.rested) for n in links
    )


def _has_paper(event: AnyRecorded) -> bool:
    return bool(event.source or documents_of(event.facts) or vars(event.facts).get("meeting"))


def _is_no_ground(event: AnyRecorded) -> bool:
    """Return whether an event leaves all points, facts and places as they were."""
    if type(event.facts) is CriterionAdjusted:
        return event.facts.before == event.facts.after
    return Meeting.owns(event.stream) or type(event.facts) in _STEPS


class _Settled:
    """What a cluster's acts so far have said, and the notices, votes and decisions among them."""

    def __init__(
        self,
        versions: FactVersions,
        opened: Sequence[AnyRecorded],
        is_latest: Callable[[AnyRecorded], bool],
        is_asked: Callable[[AnyRecorded], bool],
        answers_referral: Callable[[AnyRecorded], bool],
    ) -> None:
        self.is_asked, self.answers_referral = is_asked, answers_referral
        self.versions, self.at, self.is_latest = versions, versions.events, is_latest
        self.opened_at, self.ends_on = opened[0].position, opened[-1].facts.ends_on
        self.resting: dict[object, list[AnyRecorded]] = defaultdict(list)
        self.exchanges: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.decided_on = date.min
        self.overriding: set[int] = set()
        self.mending: list[AnyRecorded] = []
        self.dropped: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.retyping: set[object] = set()

    def take(self, act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> None:
        self.overriding.update(link.event.position for link in links if link.kind != "OWN")
        for r in act:
            is_declaration = type(r.facts) is EnteredInError
            if r.corrects or is_declaration:
                self.mending.append(r)
            if is_declaration and not r.corrects and (void := self.at.get(r.facts.position)):
                self.dropped[void.topic] += [r] if void.by.body == r.by.body else []
            if carried_from(r):
                continue
            if r.topic.startswith(_EXCHANGES):
                self.exchanges[r.stream].append(r)
            if _settles(r):
                for ground in _grounds(r):
                    self.resting[ground].append(r)
                if r.facts.nature == "DECISION":
                    self.decided_on = max(self.decided_on, r.on)

    def retypes(self, act: Sequence[AnyRecorded]) -> dict[object, AnyRecorded]:
        """Return what its typist voided and enters again before it was missed, by voiding act."""
        acts: dict[object, AnyRecorded] = {}
        for r in act:
            for declared in [*self.dropped.get(r.topic, ())]:
                void = self.at[declared.facts.position]
                is_same = r.subject == void.subject or _from_one_paper(r, void)
                if is_same and r.by.body == declared.by.body and is_soon(r, declared):
                    self.dropped[r.topic].remove(declared)
                    if {one.act for one in self._rested(void, declared.position)} <= self.retyping:
                        acts[declared.act] = void
                        self.retyping.add(r.act)
        return acts

    def links(self, act: Sequence[AnyRecorded]) -> list[OverrideLink]:
        """Return how the events of the next act override; failing that, what they correct."""
        links, plain = [], []
        for r in self.versions.done_in(act):
            if keeps_stated(r.facts):
                continue
            if is_inserted(r):
                links += self._late(r, act)
                continue
            earlier = self.versions.meant(r)
            if r.facts.nature == "DERIVED" or (earlier and not _is_open_to_change(earlier)):
                continue
            if earlier and not r.corrects and self.versions.fact(earlier).position not in self.at:
                continue  # it is dated after the day asked for
            is_change = bool(earlier or r.corrects)
            is_listed = is_change and (season_of(r.stream) or self.is_latest(r))
            link = self._link(r, earlier)
            bears = link and (self.bears(earlier or r) or (r.corrects and self.bears(r)))
            if link and (is_listed or (bears and r.position > self.opened_at)):
                links.append(link)
            elif is_listed:
                plain.append(OverrideLink("OWN", r, earlier))
        return links or plain

    def unsettled_by(self, act: Sequence[AnyRecorded]) -> dict[str, AnyRecorded]:
        """Return by card the notice, lock or decision whose points a late paper moves."""
        found = {}
        for stream, r in {r.stream: r for r in act if is_inserted(r)}.items():
            card = [one for one in self.at.values() if one.stream == stream]
            before, after = (
                Scorecard.folded(stream, [one for one in card if one.position < end])
                for end in (act[0].position, act[-1].position + 1)
            )
            moved = [
                old
                for old, new in self._carried(stream, act)
                if new.facts.settles and figures_of(old) != figures_of(new)
            ]
            if before.figures(Layer.COUNCIL) != after.figures(Layer.COUNCIL):
                void = mistaken(self.mending)
                rested = (one for one in self._rested(r, 0) if one.position not in void)
                moved += (one for one in rested if one.on >= r.on and one.act != r.act)
            if weightiest := _weightiest(moved):
                found[stream] = weightiest
        return found

    def _late(self, event: AnyRecorded, act: Sequence[AnyRecorded]) -> list[OverrideLink]:
        """Return how a late paper changes what was settled, or the size of a later step.

        A self-score replaces the claims and the evidence of the last, even if no points move.
        """
        if _is_no_ground(event):
            return []
        if type(event.facts) is SelfScoreSubmitted and (anew := self._restating(event)):
            return [anew]
        is_kept = any(one.stream == event.stream and keeps_agreed(one) for one in act)
        changed = (
            old
            for old, new in self._carried(event.stream, act)
            if _sizes(old) != _sizes(new) or (is_kept and type(old.facts) is ScoresAgreed)
        )
        over = self.unsettled_by(act).get(event.stream) or next(changed, None)
        return [OverrideLink("LATE", event, None, over)] if over else []

    def _carried(
        self, stream: str, act: Sequence[AnyRecorded]
    ) -> Iterator[tuple[AnyRecorded, AnyRecorded]]:
        """Yield each step of a stream that an act records anew, with its copy."""
        copies = (r for r in act if r.stream == stream and r.facts.nature != "DERIVED")
        return ((old, r) for r in copies if carried_from(r) and (old := self.versions.meant(r)))

    def bears(self, event: AnyRecorded) -> bool:
        """Return whether an event is of the season, or of a register before the season's end."""
        event = self.versions.fact(event)
        return (
            bool(season_of(event.stream))
            or Council.owns(event.stream)
            or _day(event) <= self.ends_on
        )

    def mends_slip(self, link: OverrideLink) -> bool:
        """Tell whether a body soon changed what it had typed itself, before anything went by it."""
        if (earlier := link.earlier) is None:  # it adds what was skipped
            return link.kind == "OWN" and is_soon(link.event, link.event)
        if earlier.facts.nature == "DERIVED":
            return False
        since = earlier.stands_at if carried_from(earlier) else earlier.position
        is_version = self.versions.meant(link.event) is not None
        rested = self._relied(link.event, earlier, since) if is_version else None
        rested = [r for r in rested or self._rested(earlier, since) if r.act != link.event.act]
        if earlier.source and is_version:  # a paper is now copied better
            rested = [r for r in rested if not went_by_paper(r, earlier)]
        is_own = typist(earlier).body == typist(link.event).body
        return is_own and is_soon(link.event, earlier) and not rested

    def restores_own(self, links: Sequence[OverrideLink]) -> bool:
        """Return whether a body only undoes the act by which another voided its event."""
        voids = [n.earlier for n in links if n.earlier and n.kind == "OTHERS"]
        voids = [r for r in voids if type(r.facts) is EnteredInError]
        whose = (r.whose for r in map(self.versions.meant, voids) if r)
        return len(voids) == len(links) and links[0].event.by.body in whose

    def _link(self, r: AnyRecorded, earlier: AnyRecorded | None) -> OverrideLink | None:
        link = self._over(r, earlier) if earlier else None
        if r.facts.nature == "DEED" or (earlier and not r.corrects) or (link and link.rested):
            return link
        # A harmless entry can be corrected into one that overrides.
        if r.position not in self.at:
            return link
        other = self._restating(r) or self._backdated(r, min(_day(r), r.on))
        if other and self.answers_referral(r):  # the fact may have ended before the council asked
            self.overriding.add(r.position)
            return None
        if other and ((is_asked := self.is_asked(r)) or self._is_only_entered(other)):
            self.overriding.add(r.position)  # whoever changes it again goes over the same
            return self._backdated(r, r.on) if is_asked else None
        return other._replace(earlier=earlier) if other and earlier else other or link

    def _is_only_entered(self, link: OverrideLink) -> bool:
        """Return whether a body's paper is entered with its day, and changes no later day's ground.

        A vote, notice or decision that is made again goes over the first, whoever enters it.
        """
        kind, r, earlier, _ = link
        if not (r.entered_for and r.dated and _has_paper(r)) or r.corrects or head_count(r):
            return False
        if kind == "OTHERS" or (earlier and _settles(r)):
            return False
        day, void = min(_day(r), r.on), mistaken(self.mending)
        rested = (one for one in self._rested(r, 0) if one.position not in void)
        later = [one for one in rested if one.on > day or (one.on == day and not is_soon(r, one))]
        if type(r.facts) is AwardNominated:  # long afterwards, it could cover a grant without one
            return all(is_soon(r, one) for one in later)
        return not later or _is_no_ground(r)

    def _over(self, r: AnyRecorded, earlier: AnyRecorded) -> OverrideLink | None:
        rested = _weightiest(self._relied(r, earlier, self._since(earlier)))
        if earlier.whose != typist(r).body:
            return OverrideLink("OTHERS", r, earlier, rested)
        is_anew = rested or earlier.position in self.overriding
        return OverrideLink("ANEW", r, earlier, rested) if is_anew else None

    def _relied(self, r: AnyRecorded, earlier: AnyRecorded, since: int) -> list[AnyRecorded]:
        """Return what went by a version, or by the place that it is moved to; and who answered."""
        sides = [earlier, r] if r.corrects and is_moved(earlier, r) else [earlier]
        found = [one for s in sides if s.position in self.at for one in self._rested(s, since)]
        line, whose = vars(earlier.facts).get("criterion"), earlier.whose
        later = self.exchanges[earlier.stream] if is_statement(earlier) else ()
        answers = (one for one in later if one.position > since and one.whose != whose)
        return found + [one for one in answers if line in {None, vars(one.facts).get("criterion")}]

    def _restating(self, event: AnyRecorded) -> OverrideLink | None:
        for earlier in self.versions.restated(event) or self._voided_step(event):
            # A register only says something anew for the days that it covers.
            first_day = date.min if season_of(event.stream) else _day(event)
            if (
                "reprimand" in event.facts.identity
            ):  # it is news, unless it claims to have come before
                first_day = event.on + timedelta(days=1)
            rested = (
                one for one in self._rested(event, self._since(earlier)) if one.on >= first_day
            )
            link = OverrideLink("ANEW", event, earlier, _weightiest(rested))
            if _displaces(event, earlier) and self._stands(earlier):
                return link._replace(kind="OTHERS")
            if link.rested:
                return link
        return self._resized(event) if Meeting.owns(event.stream) else None

    def _voided_step(self, event: AnyRecorded) -> list[AnyRecorded]:
        """Return the void opening or completion of a review that `event` repeats; it set no value."""
        if (
            type(event.facts) not in {ReviewOpened, ReviewCompleted}
            or event.corrects
            or event.facts.implied
        ):
            return []
        voided = filter(None, map(self.at.get, sorted(mistaken(self.mending))))
        same = (one for one in voided if (one.stream, one.topic) == (event.stream, event.topic))
        return [one for one in same if not one.facts.implied][-1:]

    def _stands(self, event: AnyRecorded) -> bool:
        """Return whether an event is valid, or a version of it that an undoing has brought back."""
        versions = {one.position for one in self.versions.of(event) if one.subject == event.subject}
        return bool(versions - mistaken(self.mending))

    def _resized(self, event: AnyRecorded) -> OverrideLink | None:
        """Return how a roll call gives the council another size for days on which it has voted."""
        roll = head_count(event)
        if not (roll and (rested := [one for one in self._rested(event, 0) if one.on >= roll.on])):
            return None
        counts = (head_count(one) for at, one in self.at.items() if at < event.position)
        earlier = next((c.event for c in counts if c and c.members != roll.members), None)
        return OverrideLink("ANEW", event, earlier, rested[0]) if earlier else None

    def _backdated(self, event: AnyRecorded, day: date) -> OverrideLink | None:
        if self.decided_on == date.min or day > self.decided_on:
            return None
        void = mistaken(self.mending)
        for one in self._rested(event, 0):
            is_before = day < one.on or (day == one.on and event.dated and not is_soon(event, one))
            is_decision = one.facts.nature == "DECISION" and one.position not in void
            if is_before and is_decision and not self._is_requested(event, one, void):
                return OverrideLink("BACKDATED", event, None, one)
        return None

    def _is_requested(self, r: AnyRecorded, decision: AnyRecorded, void: Collection[int]) -> bool:
        """Return whether the council asked for an event in the disagreement that it decided."""
        stream = vars(decision.facts).get("dispute") or decision.stream
        heard = [one for one in self.exchanges.get(stream, ()) if one.position not in void]
        return not r.corrects and _has_paper(r) and is_requested_by(heard, r)

    def _since(self, event: AnyRecorded) -> int:
        """Return from where on something can have rested on what an event is about."""
        return (
            0
            if event.stands_at in self.overriding or event.facts.nature == "DERIVED"
            else event.stands_at
        )

    def _rested(self, event: AnyRecorded, since: int) -> list[AnyRecorded]:
        """Return in order the notices, votes and decisions from a position on that go by it."""
        kind = (
            "council" if Meeting.owns(event.stream) and head_count(event) else kind_of(event.stream)
        )
        units = () if kind == "council" else units_of(event)
        keys = event.stream, kind, *((kind, unit) for unit in units or [None])
        found = (one for key in keys for one in self.resting.get(key, ()) if one.position >= since)
        return sorted((one for one in found if not _is_left_open(event, one)), key=_BY_POSITION)


def _is_left_open(event: AnyRecorded, decision: AnyRecorded) -> bool:
    """Return whether an event only continues a review beside criteria that were decided early."""
    facts, decided = event.facts, decision.facts
    if type(decided) is not CouncilScoreDetermined or not decided.early:
        return False
    is_review = type(facts) in _STEPS or (
        lines_set(facts) and type(facts) is not SelfScoreSubmitted
    )
    return bool(is_review) and not sets_same_criterion(facts, decided)


def _sizes(event: AnyRecorded) -> list[object]:
    return [line.after - (line.before or 0) for line in lines_set(event.facts)]


def _settles(event: AnyRecorded) -> bool:
    return bool(event.facts.settles or event.facts.nature == "DECISION")


def _weightiest(rested: Iterable[AnyRecorded]) -> AnyRecorded | None:
    """Return the first decision, or else the first notice or vote."""
    return max(rested, key=lambda r: r.facts.nature == "DECISION", default=None)


def _grounds(event: AnyRecorded) -> Iterator[object]:
    own, of_all = _GROUNDS.get(kind_of(event.stream), ((), ()))
    yield from (event.stream, vars(event.facts).get("meeting"), *of_all)
    if of_all and event.facts.nature == "DECISION":  # rivals are put forward for the same places
        yield kind_of(event.stream)
    yield from ((kind, unit) for unit in (None, *units_of(event)) for kind in own)


def _is_open_to_change(event: AnyRecorded) -> bool:
    """Return whether somebody can change an event; what the ledger derived only goes along."""
    return event.facts.nature != "DERIVED" or type(event.facts) is AwardReviewFlagged


def _displaces(r: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Tell whether an event takes the place of another body's word; a review is there for that."""
    is_review = Scorecard.owns(r.stream) and type(r.facts) is not SelfScoreSubmitted
    is_own = r.by.body == earlier.whose
    next_paper = (r.by.body, r.whose) == (earlier.by.body, earlier.whose)
    return bool(season_of(r.stream)) and not (is_review or is_own or next_paper)


def _day(event: AnyRecorded) -> date:
    """Return the day from which an event claims to count."""
    fields = vars(event.facts)
    named: date = (
        fields.get("from_day")
        or fields.get("to_day")
        or fields.get(event.facts.happened)
        or event.on
    )
    return min(named, event.on) if season_of(event.stream) else named
