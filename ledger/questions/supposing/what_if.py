"""Query: what would the points, verdicts and ranks be after other decisions?

They are computed from the recorded events without some of them and all that depend on those, or
with supposed decisions added. Nothing is recorded.

Independent decisions, such as awards and decisions of the council, stay. The answer says if they
relied on points that the scenario changes. On a scorecard, a later event that sets points keeps
them, a later reprimand keeps its amount, and an event that only confirmed points does nothing. The
same holds for a group or the total. Without its first scoring, a criterion has the self-score.
Leaving out a correction's error declaration leaves out the whole correction.

A `Reckoning` is a read-only view of the journal at a point in time. The query builds a second one
for the scenario, runs `_outcomes` on both, and compares the results. A "verdict" is a unit's
eligibility for an award, a "place" is an award slot, and "ceilings" are the most slots to fill for
each award. A "figure" is the points of a "line": a criterion, a group of criteria, or the total.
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
from ledger.projections.cluster_result import (
    MemberResult,
    cluster_histories,
    member_results,
    result_from_histories,
)
from ledger.projections.criteria import line_of, with_group
from ledger.projections.directory import Membership, cluster_on_day
from ledger.projections.reprimand_account import LineCost
from ledger.projections.rosters import MemberPlace, season_members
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
from ledger.questions.scoring.standings import Standing, grants_of, member_names, rank_members
from ledger.questions.supposing.omitted_events import Affected, scenario_omissions
from ledger.questions.supposing.previews import units_concerned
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
    events_setting_points,
    hypothetical_event,
    points_without,
    supposed_decision,
)
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import assess_each, grade_of
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import Groups, enclosing_groups, rest_of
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
        texts = {name: view.says for name, view in views.items() if view}
        return texts | {_award_title(v): verdict_words(v) for v in self.verdicts}


def _award_title(verdict: VerdictTold) -> str:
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


class _UnitOutcome(NamedTuple):
    """A unit's result; `apart_from_slot` is its layer, grade and verdicts regardless of slots."""

    outcome: Case
    allotment: Allotment
    apart_from_slot: tuple[object, ...]
    state: AwardState


class _ClusterOutcome(NamedTuple):
    standings: tuple[Standing, ...]
    places: tuple[PlacesOfAward, ...]


class _Outcomes(NamedTuple):
    units: Mapping[str, _UnitOutcome]
    clusters: Mapping[str, _ClusterOutcome]
    ceilings: Mapping[str, Mapping[str, int]]


def what_if(ledger: Ledger, scenario: Scenario) -> Supposition:
    """Return score, eligibility and standings before and after a scenario.

    Raises Unknown if it names a season, unit, disagreement or document that does not exist.
    Raises Refused if it supposes nothing, an event to leave out does not exist, points would
    leave their range, or a formula relative to the cluster's leader would give other points.
    """
    cut, point = ledger.cut(scenario.as_of, scenario.valid_on)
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
    supposed_rules = ledger.regulations.by_id(scenario.regulation) if scenario.regulation else None
    scenario = _with_total_lines(reckoning, scenario)
    omissions = scenario_omissions(ledger.journal, scenario, cut)
    units = _units(reckoning, scenario, omissions.events)
    on = scenario.valid_on or season.ends_on
    hypothesis = _reckoning_under(reckoning, scenario, omissions.events)
    rosters, would_be = _rosters((reckoning, hypothesis), units, season, on)
    for cluster in rosters if omissions.events else ():
        check_formulas(
            [reckoning.state(Scorecard, scenario.season, unit) for unit, _ in rosters[cluster]],
            [hypothesis.state(Scorecard, scenario.season, unit) for unit, _ in would_be[cluster]],
        )
    members = (place.unit for code in rosters for place in (*rosters[code], *would_be[code]))
    everyone = [*dict.fromkeys([*units, *members])]
    rules = ledger.regulations.for_season(season, on)
    successor = ledger.regulations.successor(rules, season.council, cut)
    status = status_on(rules, season.clamp_date(on), successor)
    actual = _outcomes(reckoning, scenario.season, everyone, rosters, rules, status, {})
    if supposed_rules:  # a supposed regulation counts as in force
        rules, status = supposed_rules, status_on(supposed_rules, None, successor)
    ceilings = {} if supposed_rules else actual.ceilings  # a scenario requests no further award
    forecast = _outcomes(hypothesis, scenario.season, everyone, would_be, rules, status, ceilings)
    return Supposition(
        as_of=cut_view(point),
        valid_on=scenario.valid_on,
        season=scenario.season,
        units=tuple(
            _compare_unit(unit, actual.units[unit], forecast.units[unit]) for unit in everyone
        ),
        clusters=tuple(
            ClusterSupposed(
                cluster=code,
                before=actual.clusters[code].standings,
                after=forecast.clusters[code].standings,
                places_before=actual.clusters[code].places,
                places_after=forecast.clusters[code].places,
            )
            for code in rosters
        ),
        consequences=omissions.consequences,
        resting=omissions.reliant_events,
    )


def _rosters(
    reckonings: Sequence[Reckoning], units: Sequence[str], season: Season, on: date
) -> list[dict[str, list[MemberPlace]]]:
    """Return the members of the units' clusters: first the actual ones, then the hypothetical.

    A cluster is included if one of the units belongs to it on either side.
    """
    actual, forecast = (reckoning.states(Cluster, undated=True) for reckoning in reckonings)
    of_units = {
        cluster
        for clusters in (actual, forecast)
        for unit in units
        if (cluster := cluster_on_day(_memberships(clusters, unit, season), on, season)) is not None
    }
    return [
        {c: season_members(side[c], season, on) if c in side else [] for c in sorted(of_units)}
        for side in (actual, forecast)
    ]


def _memberships(clusters: Mapping[str, Cluster], unit: str, season: Season) -> list[Membership]:
    """Return a unit's memberships in clusters of the season's council, the earliest first."""
    memberships = [
        Membership(code, unit, binding.from_day, binding.to_day)
        for code, cluster in sorted(clusters.items())
        if cluster.council == season.council
        for binding in cluster.memberships
        if binding.what == unit
    ]
    return sorted(memberships, key=attrgetter("from_day"))


def _units(reckoning: Reckoning, scenario: Scenario, left_out: Sequence[AnyRecorded]) -> list[str]:
    """Return the units that a scenario names, or that its events and decisions concern.

    If there are none, a change of regulation or guidance concerns every unit with a scorecard;
    any other scenario raises Unknown.
    """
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
    decisions = [*scenario.decisions]
    for index, decision in enumerate(scenario.decisions):
        if isinstance(decision, SetLine | DeductReprimand) and decision.criterion == "TOTAL":
            card = reckoning.state(Scorecard, scenario.season, decision.unit)
            if not card.has_criterion_or_group("TOTAL"):
                decisions[index] = decision.model_copy(update={"criterion": TOTAL_LINE})
    return scenario.model_copy(update={"decisions": tuple(decisions)})


def _dispute(reckoning: Reckoning, season: str, code: str) -> Dispute:
    dispute = reckoning.state(Dispute, season, code, undated=True)
    if not dispute.version:
        raise Unknown(
            phrase("không có ý kiến khác nhau mang mã {code}", code=code)
        ).with_missing_code(Dispute.stream_prefix(season), code)
    return dispute


def _reckoning_under(
    reckoning: Reckoning, scenario: Scenario, without: Sequence[AnyRecorded]
) -> Reckoning:
    """Return a view of the journal without the omitted events, plus the hypothetical ones."""
    added_events: list[AnyRecorded] = []
    omissions = {r.position for r in without}
    points_by_card, groups = _supposed_points(reckoning, scenario, without)
    for stream, points in points_by_card.items():
        history = reckoning.histories([stream])[stream]
        after = reckoning.cut.position + len(added_events)
        added_events += events_setting_points(
            history, omissions, points, after, groups.get(stream), exact=True
        )
    remaining = reckoning.supposing(added_events, without)
    cards: dict[str, Scorecard] = {}

    def card_of(unit: str) -> Scorecard:
        stream = Scorecard.stream_id(scenario.season, unit)
        if stream not in cards:
            cards[stream] = remaining.state(Scorecard, scenario.season, unit)
        return cards[stream]

    for offset, decision in enumerate(scenario.decisions, start=len(added_events) + 1):
        stream, facts = _event_of_decision(reckoning, scenario.season, decision, card_of)
        if facts is not None:
            event = hypothetical_event(stream, facts, reckoning.cut.position + offset)
            added_events.append(event)
            if stream in cards:
                cards[stream] = cards[stream].after(event)
    return reckoning.supposing(added_events, without)


def _supposed_points(
    reckoning: Reckoning, scenario: Scenario, without: Sequence[AnyRecorded]
) -> tuple[dict[str, dict[str, Decimal]], dict[str, Groups]]:
    """Return the hypothetical points, by stream and criterion, of the scorecards that change.

    Those are the scorecards that lose events, or on which a reprimand is withdrawn or added. The
    second result has, by stream, the groups of criteria of those on which a reprimand is added.
    """
    omissions = {r.position for r in without}
    scenario_events = [r for r in without if r.position in scenario.without]
    costs = _withdrawn_costs(reckoning.supposing((), scenario_events), scenario)
    cards = {r.stream for r in without if Scorecard.owns(r.stream)} | costs.keys()
    deductions = [d for d in scenario.decisions if type(d) is DeductReprimand]
    cards.update(Scorecard.stream_id(scenario.season, d.unit) for d in deductions)
    points_by_card = {}
    for stream, history in reckoning.histories(sorted(cards)).items():
        points = points_by_card[stream] = points_without(history, omissions)
        if stream in costs:
            base = points_without(history, {r.position for r in scenario_events})
            card = reckoning.state(Scorecard, scenario.season, Scorecard.part(stream, "unit"))
            _give_back(card, points, base, costs[stream])
    groups: dict[str, Groups] = {}
    for deduction in deductions:
        code = deduction.criterion
        card = reckoning.state(Scorecard, scenario.season, deduction.unit)
        points = points_by_card[card.stream]
        card = with_group(reckoning, card, code)
        is_fully_scored = points.keys() >= {*card.groups.get(code, [code])}
        if not (is_fully_scored and card.has_criterion_or_group(code)):
            raise _no_criterion(deduction.unit, code)
        card_groups = groups[card.stream] = {**groups.get(card.stream, {}), **card.groups}
        card = card.but(groups=card_groups)
        figure = card.group_figure(code, points) if code in card_groups else points[code]
        remainder = (figure or NOTHING) - deduction.points
        card.check_points(code, remainder)
        points |= card.line_change(code, remainder, points)
    return points_by_card, groups


def _give_back(
    card: Scorecard,
    points: dict[str, Decimal],
    base: Mapping[str, Decimal],
    costs: Mapping[str, Sequence[LineCost]],
) -> None:
    """Restore to `points`, in place, what the withdrawn reprimands had deducted (`costs`).

    `base` has the points with those reprimands. Each criterion is clamped between its `base` plus
    the least and plus the most that they can have cost.
    """
    outer_groups = {group for code in costs for group in enclosing_groups(card.groups, code)}
    for group in outer_groups - costs.keys():
        # Points that were since stated for an enclosing group contain the deduction. Keeping the
        # group's "rest" (its points minus the sum of its criteria) makes them rise too.
        points[rest_of(group)] = base.get(rest_of(group), NOTHING)
    for code, line_costs in costs.items():
        line = line_of(card, code)  # for a group, its rest
        if line in base and (line in points or code in card.groups):
            # An event that also had other grounds stays, so the document's cost is a range.
            lowest = base[line] + sum(cost.least for cost in line_costs)
            highest = base[line] + sum(cost.most for cost in line_costs)
            points[line] = min(max(points.get(line, NOTHING), lowest), highest)


def _withdrawn_costs(
    reckoning: Reckoning, scenario: Scenario
) -> dict[str, dict[str, list[LineCost]]]:
    """Return by scorecard and criterion what withdrawn reprimands, or their originals, cost."""
    season, decisions = scenario.season, scenario.decisions
    withdrawals = {(season, d.batch, d.document) for d in decisions if type(d) is WithdrawReprimand}
    papers = reprimands_in(reckoning, season) if withdrawals else ()
    paper_keys = {
        (row.unit, row.duplicate_of or row.place)
        for row in papers
        if (row.season, row.batch, row.code) in withdrawals
    }
    costs: dict[str, dict[str, list[LineCost]]] = {}
    for paper in papers:
        if (paper.unit, paper.place) not in paper_keys or paper.belongs_to != season:
            continue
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


def _event_of_decision(
    reckoning: Reckoning, season: str, decision: Supposed, card_of: Callable[[str], Scorecard]
) -> tuple[str, Event | None]:
    """Return a supposed decision's stream and event; ("", None) for one on a reprimand."""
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
            return _event_of_decision(reckoning, season, line, card_of)
        case SetLine(unit=unit, criterion=criterion, points=points):
            card = with_group(reckoning, card_of(unit), criterion)
            if not card.has_criterion_or_group(criterion):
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
            shortcoming = ShortcomingFound(code="gia-dinh", kind=kind, document=SUPPOSED_PAPER)
            return Conduct.stream_id(season, unit), shortcoming
        case WithdrawReprimand() | DeductReprimand():
            return "", None  # no event of their own: `_supposed_points` has accounted for them


def _compare_unit(unit: str, actual: _UnitOutcome, forecast: _UnitOutcome) -> UnitSupposed:
    shift = shift_of(unit, actual.allotment, forecast.allotment)
    is_changed = shift.before != shift.after or actual.apart_from_slot != forecast.apart_from_slot
    return UnitSupposed(
        unit=unit, before=actual.outcome, after=forecast.outcome, changed=is_changed, shift=shift,
        states=StatePair(unit, actual.state, forecast.state),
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
    recorded_season = reckoning.state(Season, season)
    adopted_rules = reckoning.regulations.for_season(
        recorded_season, reckoning.valid_on or date.max
    )
    is_adopted = rules.id == adopted_rules.id

    def drop_foreign_grade(facts: Facts) -> Facts:
        """Drop a grade that was decided under another regulation."""
        return facts if is_adopted else facts._replace(grade=None)

    def case(
        member: MemberResult,
        share: Allotment,
        state: AwardState,
        row: Standing | None = None,
        uncapped_placing: Placing | None = None,
    ) -> _UnitOutcome:
        facts = drop_foreign_grade(member.facts)
        grade = row.grade if row else None
        if rules.grades and grade is None:
            grade = grade_of_unit(grade_of(facts, rules), facts, rules)
        verdicts = [*assess_each(facts, rules, rules.requestable)]
        outcome = Case(
            figure=member.score.figure,
            layer=member.score.layer,
            lacking=member.score.lacking,
            regulation=rules.id,
            regulation_status=status,
            verdicts=verdict_views(verdicts, rules, uncapped_placing, member.unit),
            grade=grade,
            place=row.place if row else None,
        )
        own_verdicts = verdict_views(verdicts, rules, None, member.unit)
        return _UnitOutcome(outcome, share, (outcome.layer, own_verdicts, grade), state)

    cases, clusters, ceilings = {}, {}, {**given_ceilings}
    day = reckoning.state(Season, season, undated=True).clamp_date(reckoning.valid_on or date.max)
    for cluster, members in rosters.items():
        histories = cluster_histories(reckoning, season, cluster, members)
        if not is_adopted:
            histories = {s: past for s, past in histories.items() if not UnitGrade.owns(s)}
        result = result_from_histories(season, cluster, members, rules, histories)
        if cluster not in ceilings:  # fill no slots of the awards that nobody requested
            ceilings[cluster] = result.as_requested.ceilings
        capped_result = replace(result, ceilings=ceilings[cluster])
        placing = capped_result.placing
        # Verdicts use the whole quota, and only if they can depend on the cluster's other units.
        uncapped_placing = result.placing if result.needs_placing else None
        names = member_names(reckoning, members, day)
        grants = grants_of(member.award for member in result.units.values())
        rows = rank_members(members, result.scores, names, rules, placing, grants)
        clusters[cluster] = _ClusterOutcome(rows, places_of_awards(placing, rules))
        for row in (row for row in rows if not row.left_on):
            share = allotment(placing, row.unit)
            state = award_state(capped_result, row.unit)
            cases[row.unit] = case(result.units[row.unit], share, state, row, uncapped_placing)
    others = member_results(reckoning, season, (unit for unit in units if unit not in cases), rules)
    for unit, member in others.items():
        cases[unit] = case(
            member, Allotment(total=member.score.figure), state_outside_clusters(member)
        )
    return _Outcomes(cases, clusters, ceilings)
