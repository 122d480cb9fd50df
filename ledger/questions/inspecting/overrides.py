"""Overrides (ghi đè): acts that go over what another body did, or over what was settled (ADR 57).

An override is a relation between events, whichever act recorded them. What it changed is asked
in `ledger.audit.signals.overriding`.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import groupby
from operator import attrgetter
from typing import Literal, NamedTuple

from ledger.aggregates.award import AwardNominated, AwardReviewFlagged
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import Objections
from ledger.aggregates.paper import same_paper
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import lines_set
from ledger.aggregates.season import Season, SeasonOpened
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, EnteredInError, NameCorrected
from ledger.kernel.fields import values_in
from ledger.kernel.values import VIETNAM
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.questions.answer import documents_of
from ledger.questions.inspecting.corrected import carried_from, mistaken
from ledger.questions.organising.council_size import head_count
from ledger.questions.organising.season_streams import ELSEWHERE, parts_of, season_of, streams_of

GRACE = timedelta(days=14)
"""For so long a paper may follow the decision into the ledger, and a typist may mend a slip."""

OverrideKind = Literal["OTHERS", "ANEW", "BACKDATED", "CONTESTED"]
OVERRIDE_KINDS: dict[OverrideKind, str] = {
    "OTHERS": "bỏ hoặc sửa việc của nơi khác",
    "ANEW": "đổi việc đã thông báo, bỏ phiếu hoặc quyết định",
    "BACKDATED": "ghi sau quyết định, đề ngày trước",
    "CONTESTED": "ghi thay, bị phản đối",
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


@dataclass(frozen=True)
class Override:
    """One act that overrides, as far as a season is concerned. Its events lack their texts.

    `is_clerical`: it is a first entry from a paper, or it mends the typist's own slip before
    anything rested on that; both within `GRACE`. Or a body restores its own event.
    """

    season: str
    links: tuple[OverrideLink, ...]
    spans: tuple[ClusterSpan, ...] = ()
    is_clerical: bool = False
    objections: tuple[AnyRecorded, ...] = ()
    council: str = ""

    @property
    def event(self) -> AnyRecorded:
        """Its first overriding event, whose position names it."""
        return self.links[0].event

    @property
    def by(self) -> Actor:
        """Who typed it."""
        return _typist(self.event)

    @property
    def kinds(self) -> tuple[OverrideKind, ...]:
        """In which ways it overrides."""
        return tuple(dict.fromkeys(link.kind for link in self.links))

    @property
    def over(self) -> tuple[str, ...]:
        """The other bodies whose acts it goes over. The council's votes are its own, always."""
        events = (n.earlier or n.rested or n.event for n in self.links)
        whose = (self.council if self.council and head_count(r) else _whose(r) for r in events)
        return tuple(body for body in dict.fromkeys(whose) if body != self.by.body)

    @property
    def units(self) -> tuple[str, ...]:
        """The units that it is about."""
        events = (r for link in self.links for r in (link.event, link.earlier) if r)
        return tuple(dict.fromkeys(unit for r in events for unit in units_of(r)))

    @property
    def clusters(self) -> tuple[str, ...]:
        """The clusters on which it bears."""
        return tuple(span.cluster for span in self.spans if span.cluster != ELSEWHERE)


def overrides_in(
    read: Reckoning, season: str, streams: Collection[str] | None = None
) -> list[Override]:
    """Return a season's overrides in order; with `streams`, only of the clusters that have any."""
    found = [o for part in parts_of(read, season, streams) for o in _of_cluster(read, season, part)]
    found += _of_texts(read, season)
    joined, council = [], read.state(Season, season).council
    for _, (first, *more) in groupby(
        sorted(found, key=lambda o: o.event.position), lambda o: o.event.act
    ):
        parts = first, *more
        links = {link.event.position: link for part in more for link in part.links}
        own = {link.event.position for link in first.links}
        positions = own | links.keys()
        joined.append(
            Override(
                season,
                (*first.links, *(links[at] for at in sorted(positions - own))),
                tuple(span for part in parts for span in part.spans),
                all(part.is_clerical for part in parts),
                _objections(read).get(first.event.act, ()),
                council,
            )
        )
    return joined


def overrides_by(read: Reckoning, act: Sequence[AnyRecorded]) -> list[Override]:
    """Return what an act overrides, recorded or supposed: one override for each such season."""
    streams = {r.stream for r in act if r.facts.nature not in {"DERIVED", "DEED"}}
    named, positions = {*map(season_of, streams)}, {*map(_BY_POSITION, act)}
    seasons = (code for code in read.states(Season) if named & {code, None})
    found = (one for season in seasons for one in overrides_in(read, season, streams))
    return [one for one in found if one.event.position in positions]


def clerical_acts(read: Reckoning, season: str, cluster: str) -> set[object]:
    """Return the acts of a cluster that override only as typing does."""
    return {one.event.act for one in _of_cluster(read, season, cluster) if one.is_clerical}


@reckoned
def _objections(read: Reckoning) -> Mapping[object, tuple[AnyRecorded, ...]]:
    """Return the valid objections by the act that they are to."""
    raised = [r for state in read.states(Objections).values() for r in state.past]
    acts = {r.position: r.act for r in read.chosen({r.facts.entry for r in raised})}
    return {act: tuple(r for r in raised if acts[r.facts.entry] == act) for act in acts.values()}


@reckoned
def _of_texts(read: Reckoning, season: str) -> list[Override]:
    """Return the erasures of others' texts, and the changes of the names of those who had voted."""
    found = []
    for order in (r for state in read.states(ErasureRegister).values() for r in state.past):
        erased = (r for r in read.chosen(order.facts.positions) if season_of(r.stream) == season)
        found.append(
            [OverrideLink("OTHERS", order, r) for r in erased if _whose(r) != order.by.body]
        )
    registers = read.states(NameRegister).values()
    changes = [r.position for one in registers for r in one.past if getattr(r.facts, "again", True)]
    disputes = read.states(Dispute, season).values() if changes else ()
    votes = read.chosen([r.position for one in disputes for r in one.past if _settles(r)])
    for change in read.chosen(changes if votes else ()):
        person, earlier = change.facts.person, (r for r in votes if r.position < change.position)
        theirs = (r for r in earlier if person and person in (v for *_, v in values_in(r.facts)))
        found.append([OverrideLink("ANEW", change, None, vote) for vote in theirs])
    return [Override(season, tuple(links)) for links in found if links]


@reckoned
def _of_cluster(read: Reckoning, season: str, cluster: str) -> list[Override]:
    [year] = read.histories([Season.stream_id(season)], undated=True).values()
    if not (opened := [r for r in year if type(r.facts) is SeasonOpened]):
        return []
    histories = read.histories(streams_of(read, season, cluster)).values()
    events = sorted((r for history in histories for r in history), key=_BY_POSITION)
    past = _Settled(events, opened[-1].facts.ends_on)
    entries = {r.facts.entry for some in _objections(read).values() for r in some}
    found: list[Override] = []
    slips: set[object] = set()
    for _, (*act,) in groupby(events, attrgetter("act")):
        links = [*past.links(act)] if act[0].position > opened[0].position else []
        retyped = past.retypes(act)
        past.take(act, links)
        contested = (r for r in act if r.position in entries and r.entered_for and past.bears(r))
        span, mended = ((act[0].act_from or act[0].position) - 1, act[-1].position), {*retyped}
        if links := links or [OverrideLink("CONTESTED", r) for r in contested]:
            is_clerical = _is_first_entry(act, links) or past.restores_own(links)
            if all(map(past.mends_slip, links)):
                mended |= {link.earlier.act for link in links if link.earlier}
                if all(_is_soon(link.event, link.rested) for link in links if link.rested):
                    slips.add(act[0].act)
                    is_clerical = all(map(_keeps_to_the_paper, links))
            spans = (ClusterSpan(cluster, span, span),)
            found.append(Override(season, tuple(links), spans, is_clerical))
        if mended:
            excused = {at for at in slips & retyped.keys() if _same_source(retyped[at], act[0])}
            found = _together(found, {*mended, act[0].act}, span[1], excused)
    return found


def _together(
    found: Sequence[Override], acts: Collection[object], until: int, excused: Collection[object]
) -> list[Override]:
    """Weigh an act as one with the overrides that it mends; it is clerical only if they all are."""
    begun = {o.spans[0].mended[0] for o in found if o.event.act in acts}
    story = {n: o for n, o in enumerate(found) if o.spans[0].mended[0] in begun}
    weighty = [o for o in story.values() if not (o.is_clerical or o.event.act in excused)]
    since = min((o.spans[0].own[0] for o in weighty), default=until)
    for n, one in story.items():
        [span] = one.spans
        span = span._replace(mended=(min(begun), until))
        story[n] = replace(one, spans=(span,), is_clerical=span.own[0] < since)
    return [story.get(n, one) for n, one in enumerate(found)]


def _went_by_paper(settled: AnyRecorded, copy: AnyRecorded) -> bool:
    """Tell whether a notice or vote is that copy, or was made on paper before it was typed."""
    typed_on = copy.first_recorded_at.astimezone(VIETNAM).date()
    is_older = settled.stands_at == copy.stands_at or settled.on < typed_on
    return bool(settled.source and settled.facts.settles and is_older)


def _keeps_to_the_paper(link: OverrideLink) -> bool:
    """Tell whether another body's act still stands, from the same paper. A void one does not."""
    if link.kind != "OTHERS" or not link.earlier:
        return True
    return type(link.event.facts) is not EnteredInError and _same_source(link.event, link.earlier)


def _same_source(one: AnyRecorded, other: AnyRecorded) -> bool:
    """Tell whether two events were entered from one document with one file, or both from none."""
    if one.source and other.source:
        return same_paper(one.source, other.source) and one.source.file == other.source.file
    return one.source is other.source


def _is_first_entry(act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> bool:
    """Tell whether an act only brings a paper in, soon after the decision was entered."""
    has_paper = any(r.source or documents_of(r.facts) or vars(r.facts).get("meeting") for r in act)
    return has_paper and all(
        n.rested and not n.earlier and _is_soon(n.event, n.rested) for n in links
    )


class _Settled:
    """What a cluster's acts so far have said, and the notices, votes and decisions among them."""

    def __init__(self, events: Sequence[AnyRecorded], ends_on: date) -> None:
        self.at, self.ends_on = {r.position: r for r in events}, ends_on
        self.said: dict[object, AnyRecorded] = {}
        self.resting: dict[object, list[AnyRecorded]] = defaultdict(list)
        self.decided_on = date.min
        self.overriding: set[int] = set()
        self.mending: list[AnyRecorded] = []
        self.dropped: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.retyping: set[object] = set()

    def take(self, act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> None:
        self.overriding.update(link.event.position for link in links)
        for r in act:
            if r.corrects or type(r.facts) is EnteredInError:
                self.mending.append(r)
            if type(r.facts) is EnteredInError and not r.corrects and (void := self._meant(r)):
                self.dropped[void.topic] += [r] if void.by.body == r.by.body else []
            if r.facts.nature != "DERIVED" and "reprimand" not in r.facts.identity:
                self.said.update(dict.fromkeys(_things(r), r))
            if _settles(r) and not carried_from(r):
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
                is_same = r.subject == void.subject or (r.source and _same_source(r, void))
                if is_same and r.by.body == declared.by.body and _is_soon(r, declared):
                    self.dropped[r.topic].remove(declared)
                    if {one.act for one in self._rested(void, declared.position)} <= self.retyping:
                        acts[declared.act] = void
                        self.retyping.add(r.act)
        return acts

    def links(self, act: Sequence[AnyRecorded]) -> Iterator[OverrideLink]:
        """Yield how the events of the next act override."""
        # A correction also voids and copies later steps, and its undoing voids all that.
        meant = {r.position: self._meant(r) for r in act}
        undoes = any(r and r.corrects and type(r.facts) is EnteredInError for r in meant.values())
        for r in act:
            earlier = meant[r.position]
            if _is_carried(r) or (undoes and earlier and _is_carried(earlier)):
                continue
            if r.facts.nature in {"DERIVED", "DEED"}:
                continue
            link = self._over(r, earlier) if earlier else None
            # A harmless entry can be corrected into one that overrides.
            if not earlier or (r.corrects and not (link and link.rested)):
                link = self._anew(r) or self._backdated(r) or link
            if link and (self.bears(earlier or r) or (r.corrects and self.bears(r))):
                yield link

    def bears(self, r: AnyRecorded) -> bool:
        """Tell whether an event is of the season, or of a register before the season's end."""
        while type(r.facts) is EnteredInError and (meant := self._meant(r)):
            r = meant
        return bool(season_of(r.stream)) or Council.owns(r.stream) or _day(r) <= self.ends_on

    def mends_slip(self, link: OverrideLink) -> bool:
        """Tell whether a body soon changed what it had typed itself, before anything went by it."""
        if (earlier := link.earlier) is None or earlier.facts.nature == "DERIVED":
            return False
        since = earlier.stands_at if carried_from(earlier) else earlier.position
        rested = [r for r in self._rested(earlier, since) if r.act != link.event.act]
        if earlier.source and self._meant(link.event):  # a paper is now copied better
            rested = [r for r in rested if not _went_by_paper(r, earlier)]
        is_own = _typist(earlier).body == _typist(link.event).body
        return is_own and _is_soon(link.event, earlier) and not rested

    def restores_own(self, links: Sequence[OverrideLink]) -> bool:
        """Tell whether a body only undoes the act by which another voided its event."""
        voids = [n.earlier for n in links if n.earlier and n.kind == "OTHERS"]
        voids = [r for r in voids if type(r.facts) is EnteredInError]
        whose = (_whose(r) for r in map(self._meant, voids) if r)
        return len(voids) == len(links) and links[0].event.by.body in whose

    def _meant(self, r: AnyRecorded) -> AnyRecorded | None:
        """Return the event that one voids or corrects."""
        if type(r.facts) in {EnteredInError, NameCorrected}:
            return self.at.get(r.facts.position)
        return self.at.get(r.corrects.replaced[-1]) if r.corrects and r.corrects.replaced else None

    def _over(self, r: AnyRecorded, earlier: AnyRecorded) -> OverrideLink | None:
        if earlier.facts.nature == "DERIVED" and type(earlier.facts) is not AwardReviewFlagged:
            return None
        rested = _weightiest(self._rested(earlier, self._since(earlier)))
        if _whose(earlier) != _typist(r).body:
            return OverrideLink("OTHERS", r, earlier, rested)
        is_anew = rested or earlier.position in self.overriding
        return OverrideLink("ANEW", r, earlier, rested) if is_anew else None

    def _anew(self, r: AnyRecorded) -> OverrideLink | None:
        for earlier in filter(None, map(self.said.get, _things(r))):
            # A register only says something anew for the days that it covers.
            first_day = date.min if season_of(r.stream) else _day(r)
            if "reprimand" in r.facts.identity:  # it is news, unless it claims to have come before
                first_day = r.on + timedelta(days=1)
            rested = (one for one in self._rested(r, self._since(earlier)) if one.on >= first_day)
            link = OverrideLink("ANEW", r, earlier, _weightiest(rested))
            if _replaces(r, earlier) and earlier.position not in mistaken(self.mending):
                return link._replace(kind="OTHERS")
            if link.rested:
                return link
        return self._resized(r) if Meeting.owns(r.stream) else None

    def _resized(self, r: AnyRecorded) -> OverrideLink | None:
        """Return how a roll call gives the council another size for days on which it has voted."""
        roll = head_count(r)
        if not (roll and (rested := [one for one in self._rested(r, 0) if one.on >= roll.on])):
            return None
        counts = (head_count(one) for at, one in self.at.items() if at < r.position)
        earlier = next((c.event for c in counts if c and c.members != roll.members), None)
        return OverrideLink("ANEW", r, earlier, rested[0]) if earlier else None

    def _backdated(self, r: AnyRecorded) -> OverrideLink | None:
        if self.decided_on == date.min or (day := min(_day(r), r.on)) > self.decided_on:
            return None
        void = mistaken(self.mending)
        for one in self._rested(r, 0):
            is_before = day < one.on or (day == one.on and r.dated and not _is_soon(r, one))
            if is_before and one.facts.nature == "DECISION" and one.position not in void:
                return OverrideLink("BACKDATED", r, None, one)
        return None

    def _since(self, r: AnyRecorded) -> int:
        """Return from where on something can have rested on what an event is about."""
        return 0 if r.stands_at in self.overriding or r.facts.nature == "DERIVED" else r.stands_at

    def _rested(self, r: AnyRecorded, since: int) -> list[AnyRecorded]:
        """Return in order the notices, votes and decisions from a position on that go by it."""
        kind = "council" if Meeting.owns(r.stream) and head_count(r) else kind_of(r.stream)
        units = () if kind == "council" else units_of(r)
        keys = r.stream, kind, *((kind, unit) for unit in units or [None])
        found = (one for key in keys for one in self.resting.get(key, ()) if one.position >= since)
        return sorted(found, key=_BY_POSITION)


def _settles(r: AnyRecorded) -> bool:
    return bool(r.facts.settles or r.facts.nature == "DECISION")


def _weightiest(rested: Iterable[AnyRecorded]) -> AnyRecorded | None:
    """Return the first decision, or else the first notice or vote."""
    return max(rested, key=lambda r: r.facts.nature == "DECISION", default=None)


def _grounds(r: AnyRecorded) -> Iterator[object]:
    own, of_all = _GROUNDS.get(kind_of(r.stream), ((), ()))
    yield from (r.stream, vars(r.facts).get("meeting"), *of_all)
    if of_all and r.facts.nature == "DECISION":  # rivals are put forward for the same places
        yield kind_of(r.stream)
    yield from ((kind, unit) for unit in (None, *units_of(r)) for kind in own)


def _things(r: AnyRecorded) -> Sequence[object]:
    """Return what an event says something about. Each layer of a card has its own say on a line."""
    facts, stream = r.facts, r.stream
    if type(facts) is EnteredInError:
        return ()
    if type(facts) is SelfScoreSubmitted:  # it stands in the review until that changes it
        return [r.subject, *((stream, "REVIEW", line.criterion) for line in facts.lines)]
    if type(facts) is AwardNominated and not facts.beside:  # it replaces one for any other award
        return [(stream, r.topic)]
    if Scorecard.owns(stream):
        return [(stream, line.layer, line.criterion) for line in lines_set(facts)]
    return [stream if PartyRating.owns(stream) and not facts.identity else r.subject]


def _replaces(r: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Tell whether an event takes the place of another body's word; a review is there for that."""
    is_review = Scorecard.owns(r.stream) and type(r.facts) is not SelfScoreSubmitted
    is_own = r.by.body == _whose(earlier)
    next_paper = (r.by.body, _whose(r)) == (earlier.by.body, _whose(earlier))
    return bool(season_of(r.stream)) and not (is_review or is_own or next_paper)


def _is_carried(r: AnyRecorded) -> bool:
    return bool(r.corrects) and (type(r.facts) is EnteredInError or bool(carried_from(r)))


def _is_soon(r: AnyRecorded, earlier: AnyRecorded) -> bool:
    return abs(r.recorded_at - earlier.first_recorded_at) <= GRACE


def _day(r: AnyRecorded) -> date:
    """Return the day from which an event claims to count."""
    fields = vars(r.facts)
    named: date = (
        fields.get("from_day") or fields.get("to_day") or fields.get(r.facts.happened) or r.on
    )
    return min(named, r.on) if season_of(r.stream) else named


def _whose(r: AnyRecorded) -> str:
    return r.entered_for or r.by.body


def _typist(r: AnyRecorded) -> Actor:
    return r.corrects.by if r.corrects and not carried_from(r) else r.by
