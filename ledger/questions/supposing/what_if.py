"""Query: what would the points, verdicts and ranks be after other decisions?

They are computed from the recorded events without some of them and all that depend on those, or
with supposed decisions added. Nothing is recorded.

Independent decisions, such as awards and decisions of the council, stay. The answer says if they
relied on points that the scenario changes. On a scorecard, a later event that sets points keeps
them, a later reprimand keeps its amount, and an event that only confirmed points does nothing. The
same holds for a group or the total. Without its first scoring, a criterion has the self-score.
Leaving out a correction's error declaration leaves out the whole correction.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from operator import attrgetter
from typing import NamedTuple

from pydantic import Field

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct, ShortcomingFound
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.party_rating import PartyRating, PartyRatingRecorded
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import (
    Figure,
    Layer,
    Scorecard,
)
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import Points, Value
from ledger.ledger import Ledger
from ledger.projections.cluster_result import MemberResult, histories_of, own_results, result_of
from ledger.projections.criteria import line_of, with_group
from ledger.projections.directory import Membership, belongs_to
from ledger.projections.reprimand_account import LineCost
from ledger.projections.rosters import MemberPlace, places
from ledger.questions.answer import Answer, cut_view, unknown_season
from ledger.questions.awarding.award_state import (
    AwardState,
    StatePair,
    award_state,
    state_outside_clusters,
)
from ledger.questions.awarding.award_words import AWARDS
from ledger.questions.awarding.eligibility import VerdictTold, verdict_views, verdict_words
from ledger.questions.awarding.place_views import (
    GradeOfUnit,
    PlaceOfUnit,
    PlacesOfAward,
    grade_of_unit,
    places_of_awards,
)
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.questions.scoring.standings import Standing, grants_of, member_names, ranked
from ledger.questions.supposing.foreseen import units_concerned
from ledger.questions.supposing.left_out import Affected, left_out
from ledger.questions.supposing.scenario import (
    DeductReprimand,
    FindShortcoming,
    RateParty,
    Scenario,
    SetLine,
    Supposed,
    UpholdDisagreement,
    WithdrawReprimand,
)
from ledger.questions.supposing.shifts import Allotment, Shift, allotment, shift_of
from ledger.questions.supposing.supposed_cards import (
    SUPPOSED_PAPER,
    check_formulas,
    imagined,
    points_without,
    settings,
    supposed_decision,
)
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import assess_each, grade_of
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import Groups, above, rest_of
from ledger.rulebook.validity import status_on


class Case(Value):
    """A unit's figure and verdicts, as they are or as they would be.

    `figure` is what the unit is ranked by: its total, provisional if criteria are `lacking`.
    """

    figure: Points | None = None
    layer: str | None = None
    lacking: int = 0
    regulation: str
    regulation_status: str
    verdicts: tuple[VerdictTold, ...]
    grade: GradeOfUnit | None = None
    place: PlaceOfUnit | None = None

    def in_words(self) -> dict[str, str]:
        """Return its grade, its place and the verdict on each award, by what they are called."""
        views = {"Xếp loại": self.grade, "Xét theo thứ hạng": self.place}
        said = {name: view.says for name, view in views.items() if view}
        return said | {_called(v): verdict_words(v) for v in self.verdicts}


def _called(verdict: VerdictTold) -> str:
    return verdict.name or AWARDS[verdict.requested]


class UnitSupposed(Value):
    """A unit before and after.

    `changed`: its total, rank, award, open tie or grade differs, or what its own case rests on.
    """

    unit: str
    before: Case
    after: Case
    changed: bool
    shift: Shift = Shift(unit="")
    states: StatePair = Field(default=StatePair("", AwardState(), AwardState()), exclude=True)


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


class _Case(NamedTuple):
    """A unit on one side. `own` is what is said of it whatever its rivals have."""

    outcome: Case
    allotment: Allotment
    own: tuple[object, ...]
    state: AwardState


class _Outcomes(NamedTuple):
    units: Mapping[str, _Case]
    clusters: Mapping[str, tuple[tuple[Standing, ...], tuple[PlacesOfAward, ...]]]
    ceilings: Mapping[str, Mapping[str, int]]


def what_if(ledger: Ledger, scenario: Scenario) -> Supposition:
    """Return score, eligibility and standings before and after a scenario.

    Unknown: it names a season, unit, disagreement or document that is not there. Refused: nothing
    is supposed, an event left out is not there, a figure would leave its range, or a formula
    against the cluster's leader would give other points.
    """
    cut, at = ledger.cut(scenario.as_of, scenario.valid_on)
    if not (scenario.without or scenario.decisions or scenario.regulation):
        raise Refused(
            both(
                "chưa nêu giả định nào: bỏ sự kiện, thêm quyết định hoặc quy định khác",
                "The scenario supposes nothing: give «without», «decisions» or «regulation».",
            )
        )
    reckoning = ledger.reckoning(cut)
    season = reckoning.state(Season, scenario.season, undated=True)
    if season.starts_on is None or season.ends_on is None:
        raise unknown_season(ledger, scenario.season)
    other = ledger.regulations.by_id(scenario.regulation) if scenario.regulation else None
    scenario = _with_total_lines(reckoning, scenario)
    without = left_out(ledger.journal, scenario, cut)
    units = _units(reckoning, scenario, without.events)
    on = scenario.valid_on or season.ends_on
    supposed = _supposed(reckoning, scenario, without.events)
    rosters, would_be = _rosters((reckoning, supposed), units, season, on)
    for cluster in rosters if without.events else ():
        check_formulas(
            [reckoning.state(Scorecard, scenario.season, unit) for unit, _ in rosters[cluster]],
            [supposed.state(Scorecard, scenario.season, unit) for unit, _ in would_be[cluster]],
        )
    members = (place.unit for c in rosters for place in (*rosters[c], *would_be[c]))
    everyone = [*dict.fromkeys([*units, *members])]
    rules = ledger.regulations.of(season, on)
    successor = ledger.regulations.successor(rules, season.council, cut)
    status = status_on(rules, season.within(on), successor)
    was = _outcomes(reckoning, scenario.season, everyone, rosters, rules, status, {})
    if other:  # a supposed regulation counts as in force
        rules, status = other, status_on(other, None, successor)
    ceilings = {} if other else was.ceilings  # a scenario requests no further award
    would = _outcomes(supposed, scenario.season, everyone, would_be, rules, status, ceilings)
    return Supposition(
        as_of=cut_view(at),
        valid_on=scenario.valid_on,
        season=scenario.season,
        units=tuple(_unit(unit, was.units[unit], would.units[unit]) for unit in everyone),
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


def _rosters(
    both: Sequence[Reckoning], units: Sequence[str], season: Season, on: date
) -> list[dict[str, list[MemberPlace]]]:
    """Return the places in the units' clusters, as they are and as they would be without events.

    A unit's clusters are those that the memberships known at the cut say, with the events or
    without them.
    """
    was, would = (read.states(Cluster, undated=True) for read in both)
    of_units = {
        cluster
        for clusters in (was, would)
        for unit in units
        if (cluster := belongs_to(_memberships(clusters, unit, season), on, season)) is not None
    }
    return [
        {c: places(of[c], season, on) if c in of else [] for c in sorted(of_units)}
        for of in (was, would)
    ]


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


def _units(reckoning: Reckoning, scenario: Scenario, left_out: Sequence[AnyRecorded]) -> list[str]:
    """Return the units that a scenario names."""
    units = [*scenario.units, *units_concerned(left_out)]
    for decision in scenario.decisions:
        match decision:
            case SetLine() | DeductReprimand() | RateParty() | FindShortcoming():
                units.append(decision.unit)
            case UpholdDisagreement(disagreement=code):
                matter = _dispute(reckoning, scenario.season, code).matter
                units += matter.parties if matter else ()
            case WithdrawReprimand(batch=batch):
                stream = ReprimandBatch.stream_id(scenario.season, batch)
                for recorded in reckoning.histories([stream], undated=True)[stream]:
                    units += recorded.facts.concerns()
    if not units and (scenario.regulation or any(Guidance.owns(r.stream) for r in left_out)):
        cards = reckoning.streams(Scorecard.stream_prefix(scenario.season))
        units = [Scorecard.part(stream, "unit") for stream in cards]
    elif not units:
        raise Unknown(
            both(
                "giả định không liên quan tới đơn vị nào",
                "The scenario concerns no unit: name some in «units».",
            )
        )
    return list(dict.fromkeys(units))


def _with_total_lines(reckoning: Reckoning, scenario: Scenario) -> Scenario:
    """Return a scenario in which `TOTAL` names the total, unless a card has such a criterion."""
    decisions = [
        decision.model_copy(update={"criterion": TOTAL_LINE})
        if isinstance(decision, SetLine | DeductReprimand)
        and decision.criterion == "TOTAL"
        and not reckoning.state(Scorecard, scenario.season, decision.unit).has("TOTAL")
        else decision
        for decision in scenario.decisions
    ]
    return scenario.model_copy(update={"decisions": tuple(decisions)})


def _dispute(reckoning: Reckoning, season: str, code: str) -> Dispute:
    dispute = reckoning.state(Dispute, season, code, undated=True)
    if not dispute.version:
        raise Unknown(phrase("không có ý kiến khác nhau mang mã {code}", code=code)).among(
            Dispute.stream_prefix(season), code
        )
    return dispute


def _supposed(
    reckoning: Reckoning, scenario: Scenario, without: Sequence[AnyRecorded]
) -> Reckoning:
    """Return the remaining events, followed by the supposed decisions."""
    coming: list[AnyRecorded] = []
    gone = {r.position for r in without}
    supposed, groups = _points(reckoning, scenario, without)
    for stream, points in supposed.items():
        history, after = reckoning.histories([stream])[stream], reckoning.cut.position + len(coming)
        coming += settings(history, gone, points, after, groups.get(stream), exact=True)
    remaining = reckoning.supposing(coming, without)
    cards: dict[str, Scorecard] = {}

    def card_of(unit: str) -> Scorecard:
        stream = Scorecard.stream_id(scenario.season, unit)
        if stream not in cards:
            cards[stream] = remaining.state(Scorecard, scenario.season, unit)
        return cards[stream]

    for n, decision in enumerate(scenario.decisions, start=len(coming) + 1):
        stream, facts = _event(reckoning, scenario.season, decision, card_of)
        if facts is not None:
            coming.append(event := imagined(stream, facts, reckoning.cut.position + n))
            if stream in cards:
                cards[stream] = cards[stream].after(event)
    return reckoning.supposing(coming, without)


def _points(
    reckoning: Reckoning, scenario: Scenario, without: Sequence[AnyRecorded]
) -> tuple[dict[str, dict[str, Decimal]], dict[str, Groups]]:
    """Return the points of the scorecards that lose events, or whose reprimands cost otherwise.

    The second result has by scorecard the groups on which points are supposed to be deducted.
    """
    gone = {r.position for r in without}
    named = [r for r in without if r.position in scenario.without]
    costs = _withdrawn_costs(reckoning.supposing((), named), scenario)
    cards = {r.stream for r in without if Scorecard.owns(r.stream)} | costs.keys()
    deductions = [d for d in scenario.decisions if type(d) is DeductReprimand]
    cards.update(Scorecard.stream_id(scenario.season, d.unit) for d in deductions)
    supposed = {}
    for stream, history in reckoning.histories(sorted(cards)).items():
        points = supposed[stream] = points_without(history, gone)
        if stream in costs:
            base = points_without(history, {r.position for r in named})
            _give_back(
                reckoning.state(Scorecard, scenario.season, Scorecard.part(stream, "unit")),
                points,
                base,
                costs[stream],
            )
    groups: dict[str, Groups] = {}
    for deduction in deductions:
        code = deduction.criterion
        card = reckoning.state(Scorecard, scenario.season, deduction.unit)
        card, points = with_group(reckoning, card, code), supposed[card.stream]
        if not points.keys() >= {*card.groups.get(code, [code])} or not card.has(code):
            raise _no_criterion(deduction.unit, code)
        known = groups[card.stream] = {**groups.get(card.stream, {}), **card.groups}
        card = card.but(groups=known)
        figure = card.group_figure(code, points) if code in known else points[code]
        card.check_points(code, left := (figure or NOTHING) - deduction.points)
        points |= card.as_line(code, left, points)
    return supposed, groups


def _give_back(
    card: Scorecard,
    points: dict[str, Decimal],
    base: Mapping[str, Decimal],
    costs: Mapping[str, Sequence[LineCost]],
) -> None:
    """Add to `points` what withdrawn documents cost; `base` are the points with those documents."""
    for group in {group for code in costs for group in above(card.groups, code)} - costs.keys():
        # A figure stated since for a group above contains the deduction, so it rises too.
        points[rest_of(group)] = base.get(rest_of(group), NOTHING)
    for code, lines in costs.items():
        # An event that also had other grounds stays, so the document's cost is a range.
        if (line := line_of(card, code)) in base and (line in points or code in card.groups):
            least, most = sum(n.least for n in lines), sum(n.most for n in lines)
            now = points.get(line, NOTHING)
            points[line] = min(max(now, base[line] + least), base[line] + most)


def _withdrawn_costs(
    reckoning: Reckoning, scenario: Scenario
) -> dict[str, dict[str, list[LineCost]]]:
    """Return by scorecard and criterion what the withdrawn documents cost, in any copy."""
    season, decisions = scenario.season, scenario.decisions
    named = {(season, d.batch, d.document) for d in decisions if type(d) is WithdrawReprimand}
    papers = reprimands_in(reckoning, season) if named else ()
    own = {
        (p.unit, p.duplicate_of or p.place) for p in papers if (p.season, p.batch, p.code) in named
    }
    costs: dict[str, dict[str, list[LineCost]]] = {}
    for paper in (p for p in papers if (p.unit, p.place) in own and p.belongs_to == season):
        for line in paper.lines:
            lines = costs.setdefault(Scorecard.stream_id(season, paper.unit), {})
            lines.setdefault(line.criterion, []).append(line)
    return costs


def _no_criterion(unit: str, criterion: str) -> Unknown:
    return Unknown(
        phrase(
            "phiếu của đơn vị {unit} không có tiêu chí {criterion}", unit=unit, criterion=criterion
        )
    )


def _event(
    reckoning: Reckoning, season: str, decision: Supposed, card_of: Callable[[str], Scorecard]
) -> tuple[str, Event | None]:
    """Return the event that a supposed decision would record, and its stream."""
    match decision:
        case UpholdDisagreement(disagreement=code):
            dispute = _dispute(reckoning, season, code)
            matter = dispute.matter
            if matter is None or not matter.unit or not matter.criterion or dispute.claimed is None:
                raise Refused(
                    both(
                        f"ý kiến {code} không đòi một điểm cụ thể để giả định chấp nhận",
                        f"Disagreement {code} claims no definite points that could be upheld.",
                    )
                )
            line = SetLine(
                kind="SET_LINE",
                unit=matter.unit,
                criterion=matter.criterion,
                points=dispute.claimed,
            )
            return _event(reckoning, season, line, card_of)
        case SetLine(unit=unit, criterion=criterion, points=points):
            card = with_group(reckoning, card_of(unit), criterion)
            if not card.has(criterion):
                raise _no_criterion(unit, criterion)
            card.check_points(criterion, points)
            before = card.figure(criterion, Layer.COUNCIL)
            covers = card.groups.get(criterion)
            if covers and before is None:
                raise Refused(
                    both(
                        f"phiếu của đơn vị {unit} còn tiêu chí chưa có điểm",
                        f"The scorecard of {unit} still has criteria without points.",
                    )
                )
            figure = Figure(criterion=criterion, before=before, after=points, covers=covers)
            return card.stream, supposed_decision(card, [figure])
        case RateParty(unit=unit, level=level):
            rating = PartyRatingRecorded(
                level=level,
                status="OFFICIAL",
                rated_by="giả định",
                as_of=date(2000, 1, 1),
                covers=(unit,),
                document=SUPPOSED_PAPER,
            )
            return PartyRating.stream_id(season, f"gia-dinh-{unit}"), rating
        case FindShortcoming(unit=unit, shortcoming=kind):
            found = ShortcomingFound(code="gia-dinh", kind=kind, document=SUPPOSED_PAPER)
            return Conduct.stream_id(season, unit), found
        case WithdrawReprimand() | DeductReprimand():
            return "", None


def _unit(unit: str, was: _Case, would: _Case) -> UnitSupposed:
    shift = shift_of(unit, was.allotment, would.allotment)
    changed = shift.before != shift.after or was.own != would.own
    return UnitSupposed(
        unit=unit, before=was.outcome, after=would.outcome, changed=changed, shift=shift,
        states=StatePair(unit, was.state, would.state),
    )  # fmt: skip


def _outcomes(
    reckoning: Reckoning,
    season: str,
    units: Sequence[str],
    rosters: Mapping[str, list[MemberPlace]],
    rules: Regulation,
    status: str,
    given_ceilings: Mapping[str, Mapping[str, int]],
) -> _Outcomes:
    """Return the verdicts, grades and places of units and clusters, recorded or supposed."""
    is_adopted = (
        rules.id
        == reckoning.regulations.of(
            reckoning.state(Season, season), reckoning.valid_on or date.max
        ).id
    )

    def graded(facts: Facts) -> Facts:
        """Drop a grade that was decided under another regulation."""
        return facts if is_adopted else facts._replace(grade=None)

    def case(
        one: MemberResult,
        has: Allotment,
        state: AwardState,
        row: Standing | None = None,
        full: Placing | None = None,
    ) -> _Case:
        facts, grade = graded(one.facts), row.grade if row else None
        if rules.grades and grade is None:
            grade = grade_of_unit(grade_of(facts, rules), facts, rules)
        verdicts = [*assess_each(facts, rules, rules.requestable)]
        outcome = Case(
            figure=one.score.figure,
            layer=one.score.layer,
            lacking=one.score.lacking,
            regulation=rules.id,
            regulation_status=status,
            verdicts=verdict_views(verdicts, rules, full, one.unit),
            grade=grade,
            place=row.place if row else None,
        )
        own = verdict_views(verdicts, rules, None, one.unit)
        return _Case(outcome, has, (outcome.layer, own, grade), state)

    cases, clusters, ceilings = {}, {}, {**given_ceilings}
    day = reckoning.state(Season, season, undated=True).within(reckoning.valid_on or date.max)
    for cluster, members in rosters.items():
        histories = histories_of(reckoning, season, cluster, members)
        if not is_adopted:
            histories = {s: past for s, past in histories.items() if not UnitGrade.owns(s)}
        result = result_of(season, cluster, members, rules, histories)
        if cluster not in ceilings:
            ceilings[cluster] = result.as_asked.ceilings
        capped = replace(result, ceilings=ceilings[cluster])
        placing, full = capped.placing, result.placing if result.is_placed else None
        names = member_names(reckoning, members, day)
        grants = grants_of(one.award for one in result.units.values())
        rows = ranked(members, result.scores, names, rules, placing, grants)
        clusters[cluster] = rows, places_of_awards(placing, rules)
        for row in (row for row in rows if not row.left_on):
            has = allotment(placing, row.unit)
            state = award_state(capped, row.unit)
            cases[row.unit] = case(result.units[row.unit], has, state, row, full)
    others = own_results(reckoning, season, (unit for unit in units if unit not in cases), rules)
    for unit, one in others.items():
        cases[unit] = case(one, Allotment(total=one.score.figure), state_outside_clusters(one))
    return _Outcomes(cases, clusters, ceilings)
