"""Query: what would the points, verdicts and ranks be after other decisions?

They are computed from the recorded events without some of them and all that depend on those, or
with supposed decisions added. Nothing is recorded.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, date, datetime
from operator import attrgetter
from typing import Any, NamedTuple, TypeVar

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct, ShortcomingFound
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import CouncilScoreDetermined, Figure, Layer, Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, Event, State, standing
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import DocumentRef, Points, Value
from ledger.ledger import Ledger
from ledger.projections.directory import Membership, belongs_to
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    case,
    known_in_memory,
    streams_about,
    verdicts,
)
from ledger.questions.answer import Answer, cut_view, unknown_season
from ledger.questions.awarding.award_words import AWARDS
from ledger.questions.awarding.eligibility import VerdictView, verdict_views, verdict_words
from ledger.questions.awarding.entrants import place_cases, streams_on_places
from ledger.questions.awarding.place_views import (
    GradeOfUnit,
    PlaceOfUnit,
    PlacesOfAward,
    grade_of_unit,
    places_of_awards,
)
from ledger.questions.organising.rosters import MemberPlace, places
from ledger.questions.scoring.card_score import NO_SCORE, Score, scores_of
from ledger.questions.scoring.standings import Standing, ranked, ranked_cases
from ledger.questions.supposing.left_out import Affected, left_out
from ledger.questions.supposing.scenario import (
    FindShortcoming,
    RateParty,
    Scenario,
    SetLine,
    Supposed,
    UpholdDisagreement,
    WithdrawReprimand,
)
from ledger.rulebook.eligibility import grade_of
from ledger.rulebook.placing import Placing, depends_on_cluster
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import status_on

S = TypeVar("S", bound=State)
Histories = dict[str, tuple[AnyRecorded, ...]]
Scores = Mapping[str, Score]


class UnitOutcome(Value):
    """A unit's figure and verdicts, as they are or as they would be.

    `figure` is what the unit is ranked by: the total of `layer`, the last that lacks no figure.
    """

    figure: Points | None = None
    layer: str | None = None
    regulation: str
    regulation_status: str
    verdicts: tuple[VerdictView, ...]
    grade: GradeOfUnit | None = None
    place: PlaceOfUnit | None = None

    def in_words(self) -> dict[str, str]:
        """Return its grade, its place and the verdict on each award, by what they are called."""
        views = {"Xếp loại": self.grade, "Xét theo thứ hạng": self.place}
        said = {name: view.says for name, view in views.items() if view}
        return said | {v.name or AWARDS[v.requested]: verdict_words(v) for v in self.verdicts}


class UnitSupposed(Value):
    """A unit before and after."""

    unit: str
    before: UnitOutcome
    after: UnitOutcome
    changed: bool

    def in_words(self) -> list[tuple[str, str, str]]:
        """Return its grade, its place and each award by name, each as it is and as it would be."""
        was, would = self.before.in_words(), self.after.in_words()
        lacking = "Quy định không có"
        return [(n, was.get(n, lacking), would.get(n, lacking)) for n in was | would]


class ClusterSupposed(Value):
    """A cluster's standings before and after."""

    cluster: str
    before: tuple[Standing, ...]
    after: tuple[Standing, ...]
    places_before: tuple[PlacesOfAward, ...] = ()
    places_after: tuple[PlacesOfAward, ...] = ()


class Supposition(Answer):
    """What would follow. Nothing was recorded."""

    season: str
    units: tuple[UnitSupposed, ...]
    clusters: tuple[ClusterSupposed, ...]
    consequences: tuple[Affected, ...] = ()
    """More events left out, because they depend on those."""
    resting: tuple[Affected, ...] = ()
    """Remaining decisions that relied on something the scenario changes."""


class _World(NamedTuple):
    histories: Histories
    rules: Regulation
    on: date | None
    supposed_rules: bool = False
    successor: Regulation | None = None


class _Outcomes(NamedTuple):
    units: Mapping[str, UnitOutcome]
    clusters: Mapping[str, tuple[tuple[Standing, ...], tuple[PlacesOfAward, ...]]]


def what_if(ledger: Ledger, scenario: Scenario) -> Supposition:
    """Return score, eligibility and standings before and after a scenario.

    Unknown: it names a season, unit, disagreement or document that is not there. Refused: nothing
    is supposed, or an event left out is not there.
    """
    cut, at = ledger.cut(scenario.as_of, scenario.valid_on)
    if not (scenario.without or scenario.decisions or scenario.regulation):
        raise Refused("chưa nêu giả định nào: bỏ sự kiện, thêm quyết định hoặc quy định khác")
    known = _Known(ledger, Cut(cut.position))
    season = known.state(Season, Season.stream_id(scenario.season))
    if season.starts_on is None or season.ends_on is None:
        raise unknown_season(ledger, scenario.season)
    other = ledger.regulations.by_id(scenario.regulation) if scenario.regulation else None
    without = left_out(ledger.journal, scenario, cut)
    units = _units(known, scenario, without.events)
    on = scenario.valid_on or season.ends_on
    rosters = _rosters(known, units, season, on, without.gone)
    everyone = dict.fromkeys(
        [*units, *(p.unit for both in rosters.values() for roster in both for p in roster)]
    )
    as_they_are = _histories(ledger, scenario.season, list(everyone), cut)
    rules = ledger.regulations.of(season, on)
    if depends_on_cluster(rules) or (other and depends_on_cluster(other)):
        on_places = streams_on_places(scenario.season, list(everyone))
        as_they_are |= ledger.journal.histories(on_places, cut)
    successor = ledger.regulations.successor(rules, season.council, cut)
    before = _World(as_they_are, rules, scenario.valid_on, successor=successor)
    supposed = {s: standing(h, without.gone) for s, h in before.histories.items()}
    would_be = _supposed(known, scenario, supposed, cut)
    after = before._replace(histories=would_be, rules=other or rules, supposed_rules=bool(other))
    was, would = (
        _outcomes(scenario.season, everyone, {c: both[n] for c, both in rosters.items()}, world)
        for n, world in enumerate((before, after))
    )
    return Supposition(
        as_of=cut_view(at),
        valid_on=scenario.valid_on,
        season=scenario.season,
        units=tuple(_unit(unit, was, would) for unit in everyone),
        clusters=tuple(
            ClusterSupposed(
                cluster=c,
                before=was.clusters[c][0],
                after=would.clusters[c][0],
                places_before=was.clusters[c][1],
                places_after=would.clusters[c][1],
            )
            for c in rosters
        ),
        consequences=without.consequences,
        resting=without.resting,
    )


class _Known(NamedTuple):
    """The ledger as it was known at the scenario's cut, whichever facts count there."""

    ledger: Ledger
    cut: Cut

    def history(self, stream: str) -> tuple[AnyRecorded, ...]:
        return self.ledger.journal.histories([stream], self.cut)[stream]

    def state(self, kind: type[S], stream: str) -> S:
        return kind.folded(stream, self.history(stream))


def _rosters(
    known: _Known, units: Sequence[str], season: Season, on: date, gone: frozenset[int]
) -> dict[str, tuple[list[MemberPlace], list[MemberPlace]]]:
    """Return the places in the units' clusters, as they are and as they would be without events.

    A unit's clusters are those that the memberships known at the cut say, with the events or
    without them.
    """
    streams = known.ledger.journal.streams(Cluster.stream_prefix(), known.cut)
    histories = known.ledger.journal.histories(streams, known.cut)
    was, would = (
        {s.partition("/")[2]: Cluster.folded(s, h, without) for s, h in histories.items()}
        for without in ((), gone)
    )
    of_units = {
        cluster
        for clusters in (was, would)
        for unit in units
        if (cluster := belongs_to(_memberships(clusters, unit, season), on, season)) is not None
    }
    return {c: (places(was[c], season, on), places(would[c], season, on)) for c in sorted(of_units)}


def _memberships(clusters: Mapping[str, Cluster], unit: str, season: Season) -> list[Membership]:
    """Return a unit's memberships in clusters of the season's council, the earliest first."""
    found = [
        Membership(code, unit, binding.from_day, binding.to_day)
        for code, cluster in sorted(clusters.items())
        if cluster.council == season.council
        for binding in cluster.memberships
        if binding.what == unit
    ]
    return sorted(found, key=attrgetter("from_day"))


def _units(known: _Known, scenario: Scenario, left_out: Iterable[AnyRecorded]) -> list[str]:
    """Return the units that a scenario names."""
    units = list(scenario.units)
    for recorded in left_out:
        kind, *parts = recorded.stream.split("/")
        if kind in {"scorecard", "conduct", "matter", "award", "grade"}:
            units.append(parts[1])
        units += recorded.facts.concerns()
    for decision in scenario.decisions:
        match decision:
            case SetLine() | RateParty() | FindShortcoming():
                units.append(decision.unit)
            case UpholdDisagreement(disagreement=code):
                matter = _dispute(known, scenario.season, code).matter
                units += matter.parties if matter else ()
            case WithdrawReprimand(batch=batch):
                for recorded in known.history(ReprimandBatch.stream_id(scenario.season, batch)):
                    units += recorded.facts.concerns()
    if not units and scenario.regulation:
        cards = known.ledger.journal.streams(Scorecard.stream_prefix(scenario.season), known.cut)
        units = [stream.rpartition("/")[2] for stream in cards]
    elif not units:
        raise Unknown("giả định không liên quan tới đơn vị nào")
    return list(dict.fromkeys(units))


def _dispute(known: _Known, season: str, code: str) -> Dispute:
    dispute = known.state(Dispute, Dispute.stream_id(season, code))
    if not dispute.version:
        raise Unknown(f"không có ý kiến khác nhau mang mã {code}")
    return dispute


def _histories(ledger: Ledger, season: str, units: Sequence[str], cut: Cut) -> Histories:
    streams = dict.fromkeys(s for u in units for s in streams_about(ledger.journal, season, u, cut))
    return ledger.journal.histories(list(streams), cut)


def _supposed(known: _Known, scenario: Scenario, left: Histories, cut: Cut) -> Histories:
    """Return the remaining histories, followed by the supposed decisions."""
    supposed = dict(left)
    for n, decision in enumerate(scenario.decisions, start=1):
        stream, event = _event(known, scenario.season, decision, supposed)
        if event is not None:
            imagined = _imagined(stream, event, cut.position + n)
            supposed[stream] = (*supposed.get(stream, ()), imagined)
    return supposed


_PAPER = DocumentRef(printed="giả định")


def _event(
    known: _Known, season: str, decision: Supposed, histories: Mapping[str, Any]
) -> tuple[str, Event | None]:
    """Return the event that a supposed decision would record, and its stream."""
    match decision:
        case UpholdDisagreement(disagreement=code):
            dispute = _dispute(known, season, code)
            matter = dispute.matter
            if matter is None or not matter.unit or not matter.criterion or dispute.claimed is None:
                raise Refused(f"ý kiến {code} không đòi một điểm cụ thể để giả định chấp nhận")
            line = SetLine(
                kind="SET_LINE",
                unit=matter.unit,
                criterion=matter.criterion,
                points=dispute.claimed,
            )
            return _event(known, season, line, histories)
        case SetLine(unit=unit, criterion=criterion, points=points):
            stream = Scorecard.stream_id(season, unit)
            card = Scorecard.folded(stream, histories.get(stream, ()))
            if criterion not in card.leaves:
                raise Unknown(f"phiếu của đơn vị {unit} không có tiêu chí {criterion}")
            leaf = card.leaves[criterion]
            leaf.check(criterion, points)
            figure = Figure(
                criterion=criterion,
                before=card.figure(criterion, Layer.COUNCIL),
                after=points,
            )
            return stream, CouncilScoreDetermined(lines=(figure,), document=_PAPER)
        case RateParty(unit=unit, level=level):
            rating = PartyRatingRecorded(
                level=level,
                status="OFFICIAL",
                rated_by="giả định",
                as_of=date(2000, 1, 1),
                covers=(unit,),
                document=_PAPER,
            )
            return PartyRating.stream_id(season, f"gia-dinh-{unit}"), rating
        case FindShortcoming(unit=unit, shortcoming=kind):
            found = ShortcomingFound(code="gia-dinh", kind=kind, document=_PAPER)
            return Conduct.stream_id(season, unit), found
        case WithdrawReprimand():
            return "", None


def _imagined(stream: str, event: Event, position: int) -> AnyRecorded:
    nobody = Actor(person="gia-dinh", body="gia-dinh", role=Role.COUNCIL)
    return AnyRecorded(
        stream=stream,
        version=0,
        position=position,
        topic=event.topic,
        recorded_at=datetime(2000, 1, 1, tzinfo=UTC),
        on=date(2000, 1, 1),
        by=nobody,
        facts=event,
    )


def _unit(unit: str, before: _Outcomes, after: _Outcomes) -> UnitSupposed:
    was, would = before.units[unit], after.units[unit]
    under = {"regulation": was.regulation, "regulation_status": was.regulation_status}
    changed = was != would.model_copy(update=under)
    return UnitSupposed(unit=unit, before=was, after=would, changed=changed)


def _outcomes(
    season: str, units: Iterable[str], rosters: Mapping[str, list[MemberPlace]], world: _World
) -> _Outcomes:
    """Return the verdicts, grades and places of units and clusters in one world."""
    histories, rules = world.histories, world.rules
    scores = scores_of((s, h) for s, h in histories.items() if Scorecard.owns(s))
    cases = {}
    for unit in units:
        of = case(known_in_memory(histories, season, unit) or NOTHING_KNOWN, world.on)
        if rules.id != of.regulation:  # a grade that was decided belongs to its own regulation
            of = of._replace(facts=of.facts._replace(grade=None))
        cases[unit] = of
    clusters = {}
    placings: dict[str, Placing] = {}
    for cluster, members in rosters.items():
        placing = None
        if depends_on_cluster(rules):
            facts = {unit: cases[unit].facts for unit, left_on in members if left_on is None}
            entrants = ranked_cases(facts, scores, rules)
            placing = place_cases(season, cluster, entrants, histories, rules)
            placings |= dict.fromkeys(facts, placing)
        rows = ranked(members, scores, {}, rules, placing)
        clusters[cluster] = rows, places_of_awards(placing, rules) if placing else ()
    in_cluster = {row.unit: row for rows, _ in clusters.values() for row in rows if not row.left_on}
    outcomes = {}
    for unit, of in cases.items():
        score, row = scores.get(unit, NO_SCORE), in_cluster.get(unit)
        grade = row.grade if row else None
        if rules.grades and grade is None:
            grade = grade_of_unit(grade_of(of.facts, rules), of.facts, rules)
        outcomes[unit] = UnitOutcome(
            figure=score.figure,
            layer=score.whole_layer,
            regulation=rules.id,
            # A supposed regulation counts as in force.
            regulation_status=status_on(
                rules, None if world.supposed_rules else of.day, world.successor
            ),
            verdicts=verdict_views(verdicts(of, rules), rules, placings.get(unit), unit),
            grade=grade,
            place=row.place if row else None,
        )
    return _Outcomes(outcomes, clusters)
