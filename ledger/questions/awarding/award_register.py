"""Query: the award candidates of a season, their progress, and what breaks the rules.

The quotas come first (B.III.2). For each cluster and award ("level") they show the quota of the
annual guidance, how many units are nominated, proposed and granted, by how many the quota is
exceeded, and whether units are tied for its last slot ("place"). Each unit's awards follow,
with their procedural steps, their breaches ("contradictions"), and the eligibility verdict then
and now. Breaches are found by gathering an award's facts in an `AwardCase` for `contradictions`.

The "cut" is the query's point in time, and a `Reckoning` is the journal as read at a cut;
`@reckoned` memoises a function of it. A `...Told` class is a view in the result. A "placing" is a
cluster's allocation of slots by rank. A unit is "lowered" if it is downgraded to a lesser award.
An award that is `beside` is a title held in addition to the ranked awards.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date
from functools import partial
from operator import attrgetter

from ledger.aggregates.award import (
    Award,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    Level,
    Verdict,
)
from ledger.aggregates.award.wording import Wording, recorded_names
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import viet_day
from ledger.ledger import AsOf, Ledger
from ledger.projections.cluster_result import (
    NO_CLUSTER,
    ClusterResult,
    MemberResult,
    cluster_result,
    result_among,
)
from ledger.projections.rosters import MemberPlace, last_clusters, season_members
from ledger.projections.versions import mistaken_positions
from ledger.questions.answer import Moment, cut_view, documents_of, unknown_season
from ledger.questions.awarding.award_grounds import AwardGrounds, AwardReason
from ledger.questions.awarding.award_views import (
    LAPSED,
    AwardRegister,
    AwardTold,
    AwardVerdict,
    ContradictionTold,
    GuidanceTold,
    ItemTold,
    QuotaTold,
)
from ledger.questions.awarding.downgrades import downgrade_slot_fault
from ledger.questions.awarding.ended_nominations import (
    came_too_late,
    ended_by_event,
    ended_nominations_among,
    is_passed_over,
    was_nominated,
)
from ledger.questions.awarding.first_verdicts import rejudged_view
from ledger.questions.awarding.place_views import ROUNDED_AWAY, why_ranked_too_low
from ledger.questions.awarding.recorded_steps import step_codes_in, unrecorded_step_codes
from ledger.questions.inspecting.papers import document_changes_in, document_fates
from ledger.questions.organising.council_size import faults_of_count, head_count
from ledger.rulebook.awarding import (
    CONDITION,
    AwardCase,
    contradictions,
    steps_for_award,
)
from ledger.rulebook.placing import Placing, depends_on_cluster
from ledger.rulebook.quota import TIES, excess_over_quota
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import asks_for_award_files

_STEPS: dict[type, str] = {
    AwardNominated: "suy tôn",
    AwardProposed: "đề nghị",
    AwardDecided: "quyết định",
}


Structure = Mapping[Level, tuple[QuotaTold, frozenset[str]]]
"""For each level in a cluster the view of its quota, and the units that are certainly within it."""
QuotasAndAwards = tuple[tuple[QuotaTold, ...], tuple[AwardTold, ...]]


def award_register(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> AwardRegister:
    """Return the award register. Raises Unknown if the season did not exist at that time."""
    cut, point = ledger.cut(as_of, valid_on)
    return register_in(ledger, ledger.reckoning(cut), point, season)


def register_in(ledger: Ledger, reckoning: Reckoning, point: AsOf, season: str) -> AwardRegister:
    """Return the award register from a reckoning, which may include hypothetical events."""
    day = reckoning.valid_on or ledger.today()
    if not (year := reckoning.state(Season, season)).version:
        raise unknown_season(ledger, season)
    rules = ledger.regulations.for_season(year, day)
    structure, awards = quotas_and_awards(reckoning, season, rules.id)
    return AwardRegister(
        as_of=cut_view(point),
        valid_on=reckoning.valid_on,
        season=season,
        regulation=rules.id,
        regulation_status=ledger.regulations.status(rules, year, day, reckoning.cut),
        guidance=_guidance(reckoning.state(Guidance, season)),
        structure=structure,
        awards=awards,
    )


def asks_for_files(register: AwardRegister, rules: Regulation) -> bool:
    """Return whether the regulation or the annual guidance asks for award files."""
    guidance = register.guidance
    guidance_asks = guidance and (guidance.dossier_items or guidance.dossier_deadline)
    return bool(guidance_asks) or asks_for_award_files(rules)


@reckoned
def quotas_and_awards(reckoning: Reckoning, season: str, regulation: str) -> QuotasAndAwards:
    """Return the rows of the register: the quotas by cluster, and the awards by unit."""
    quota_clusters = (cluster for cluster, _ in reckoning.state(Guidance, season).quotas)
    clusters = sorted(
        {
            *quota_clusters,
            *listing_cluster_by_unit(reckoning, season).values(),
            *listed_units(reckoning, season),
        }
    )
    parts = [_cluster_rows(reckoning, season, cluster, regulation) for cluster in clusters]
    awards = sorted((award for _, rows in parts for award in rows), key=attrgetter("unit"))
    return tuple(quota for quotas, _ in parts for quota in quotas), tuple(awards)


@reckoned
def listing_cluster_by_unit(reckoning: Reckoning, season: str) -> Mapping[str, str]:
    """Return the cluster under which each unit is listed: its current one, or else its last."""
    year = reckoning.state(Season, season)
    clusters = reckoning.states(Cluster).items()
    return last_clusters(
        {c: season_members(state, year) for c, state in clusters if state.council == year.council}
    )


@reckoned
def listed_units(reckoning: Reckoning, season: str) -> Mapping[str, list[str]]:
    """Return the units that have events on awards, by cluster or under `NO_CLUSTER`."""
    cluster_by_unit = listing_cluster_by_unit(reckoning, season)
    units: dict[str, list[str]] = {}
    for stream in sorted(reckoning.streams(Award.stream_prefix(season))):
        unit = Award.part(stream, "unit")
        units.setdefault(cluster_by_unit.get(unit, NO_CLUSTER), []).append(unit)
    return units


@reckoned
def _listed_in(reckoning: Reckoning, season: str, cluster: str) -> tuple[MemberPlace, ...]:
    """Return one cluster's listed units; cached apart, so other clusters do not invalidate it."""
    return tuple(
        MemberPlace(unit, None) for unit in listed_units(reckoning, season).get(cluster, ())
    )


@reckoned
def listed_result(
    reckoning: Reckoning, season: str, cluster: str, regulation: str
) -> ClusterResult:
    """Return the result among a cluster's listed units; one that left still counts for a quota."""
    rules = reckoning.regulations.by_id(regulation)
    return result_among(reckoning, season, cluster, _listed_in(reckoning, season, cluster), rules)


@reckoned
def _cluster_rows(
    reckoning: Reckoning, season: str, cluster: str, regulation: str
) -> QuotasAndAwards:
    """Return the quota rows and the award rows of one cluster."""
    result = listed_result(reckoning, season, cluster, regulation)
    placing = None
    rules = result.rules
    if (
        rules.awards
        and depends_on_cluster(rules)
        and cluster in listing_cluster_by_unit(reckoning, season).values()
    ):
        placing = cluster_result(reckoning, season, cluster, rules).placing
    register = _ClusterRegister(reckoning, result, placing)
    quotas = tuple(quota for quota, _ in register.structure.values())
    awards = tuple(
        register.award(member, level)
        for member in result.current_members
        for level in rules.in_order(member.award.levels)
    )
    return quotas, awards


def award_remarks(
    result: ClusterResult, award: Award, level: Level, placing: Placing | None
) -> Iterator[str]:
    """Yield caveats on a proposed or granted award whose slot no document confirms."""
    rules, rule = result.rules, result.rules.award(level)
    if not rule or award.status(level) not in {"PROPOSED", "GRANTED"}:
        return
    names = {a.code: phrase(a.name) if rules.is_shipped else a.name for a in rules.awards}
    if result.quotas and not (level in result.limited_awards or rule.beside):
        # "The annual guidance gives no quota for this award."
        yield phrase(
            "{award} nằm ngoài hướng dẫn hằng năm: văn bản đó không nêu số lượng mức này",
            award=names[level],
        )
    if placing and placing.awards[level].rounded_away:  # the cluster's share is less than one slot
        yield join_messages(": ", [names[level], ROUNDED_AWAY])
    # If the unit was downgraded to `level`, it was evaluated for the award that it fell from.
    higher = rules.award(award.evaluated_level(level) or level) or rule
    is_confirmed = higher.code in {level, award.nominated_for, *result.limited_awards}
    if not (is_confirmed or rule.lowered_only):  # `lowered_only`: meant for downgraded units
        # "Counted as downgraded from that award; no document confirms that it had a slot there."
        yield phrase(
            "Tính là đã hạ mức từ {award}; sổ chưa có văn bản xác nhận suất đó",
            award=names[higher.code],
        )


def register_row(
    reckoning: Reckoning, season: str, unit: str, level: str, regulation: str
) -> AwardTold | None:
    """Return one row of the register; only the unit's cluster is worked out."""
    _, awards = _cluster_rows(
        reckoning,
        season,
        listing_cluster_by_unit(reckoning, season).get(unit, NO_CLUSTER),
        regulation,
    )
    return next((row for row in awards if (row.unit, row.level) == (unit, level)), None)


class _ClusterRegister:
    """Builds one cluster's rows. `placing` is None unless awards may depend on other units."""

    def __init__(
        self, reckoning: Reckoning, result: ClusterResult, placing: Placing | None
    ) -> None:
        self._reckoning, self._result, self._placing = reckoning, result, placing
        self._rules = rules = result.rules
        awards = [member.award for member in result.current_members]
        self._steps = step_codes_in(r for award in awards for r in award.past)
        self._histories = reckoning.histories([award.stream for award in awards])
        self._drop_reasons = ended_nominations_among(result, placing)
        self._names = recorded_names(r for state in (result.guidance, *awards) for r in state.past)
        self._names |= {level: rules.award_label(level) for level in rules.rank}
        levels = {
            *result.quotas,
            *(lv for award in awards for lv in award.levels if award.stages(lv)),
        }
        if placing:
            levels |= {level for level, slots in placing.awards.items() if slots.limit is not None}
        self.structure: Structure = {
            level: self._quota(level) for level in rules.in_order(levels) if result.cluster
        }

    def _quota(self, level: Level) -> tuple[QuotaTold, frozenset[str]]:
        """Return an award's quota row, and the units that are certainly within the quota."""
        result, award = self._result, self._rules.award(level)
        count = Counter(
            stage for member in result.current_members for stage in member.award.stages(level)
        )
        slots = self._placing.awards.get(level) if self._placing else None
        quota = slots.limit if slots else result.quotas.get(level)
        stages_by_unit = {
            member.unit: self._stages_in_quota(member, level) for member in result.current_members
        }
        stage_counts = Counter(stage for stages in stages_by_unit.values() for stage in stages)
        in_quota = result.places_for_award(
            level, quota, without={unit for unit in stages_by_unit if not stages_by_unit[unit]}
        )
        goes_by_rank = award and award.by_place
        candidates_tie = in_quota.state != "NONE"
        # Show a tie among the candidates; failing that, any tie in the whole cluster's ranking.
        tie = slots if goes_by_rank and slots and not candidates_tie else in_quota
        order = result.guidance.ties.get((result.cluster, level), ())
        row = QuotaTold(
            cluster=result.cluster,
            name=self._reckoning.state(Cluster, result.cluster).names.last,
            level=level,
            level_name=self._names.get(level, level),
            quota=quota,
            nominated=count["NOMINATED"],
            proposed=count["PROPOSED"],
            granted=count["GRANTED"],
            over=excess_over_quota(max(stage_counts.values(), default=0), quota),
            tie=tie.state,
            tie_says=TIES[tie.state],
            tied=tie.tied,
            order=tuple(unit for unit in order if unit in tie.tied and tie.state == "DECIDED"),
            told_apart_by=tie.source,
        )
        return row, frozenset(in_quota.inside)

    def _stages_in_quota(self, member: MemberResult, level: Level) -> frozenset[str]:
        is_dropped = (member.unit, level) in self._drop_reasons
        return frozenset() if is_dropped else member.award.stages_in_quota(level)

    def award(self, member: MemberResult, level: Level) -> AwardTold:
        """Return the row of an award: its procedure, then its grounds, then its decision."""
        award, rules = member.award, self._rules
        quota, inside = self.structure.get(level, (None, frozenset()))
        drop_reason = self._drop_reasons.get((member.unit, level))
        case = self._case_to_check(member, level, quota)
        passed_over = is_passed_over(award, level, self._result, self._placing)
        case = case._replace(no_slot_reason=self._why_no_slot(member, level))
        documents = (d for r in award.past if r.facts.level == level for d in documents_of(r.facts))
        row = AwardTold(
            unit=member.unit,
            cluster=self._result.cluster or None,
            level=level,
            level_name=self._names.get(level, level),
            status=award.status(level),
            points=member.score.figure,
            granted_by=rules.grantor(level) if level in rules.rank else None,
            steps=steps_for_award(rules, level),
            beside=level in rules.titles,
            passed_over=passed_over,
            dropped=drop_reason,
            ended=ended_by_event(award, level),
            remarks=(*award_remarks(self._result, award, level, self._placing),),
            within_quota=member.unit in inside if quota and quota.quota is not None else None,
            papers=document_fates(documents, document_changes_in(self._reckoning)),
            contradictions=tuple(
                ContradictionTold(**fault._asdict()) for fault in contradictions(case, rules)
            ),
        )
        if scoring_event := member.score_event:
            row = replace(row, points_on=scoring_event.on, points_at=scoring_event.position)
        row = self._with_ballots(_with_procedure(row, award, case), award)
        row = _with_grounds(row, member, case)
        return _with_decision(row, award)

    def _case_to_check(
        self, member: MemberResult, level: Level, quota: QuotaTold | None
    ) -> AwardCase:
        """Gather the facts on a unit's award that `contradictions` checks, except its rank."""
        award = member.award
        excess = self._units_over_quota(member, level, quota) if quota else 0
        case = case_of_award(award, level, self._result.guidance, over=excess)
        # Steps of the procedure whose absence from the ledger proves nothing, and so is no breach.
        unrecorded_steps = unrecorded_step_codes(self._steps, self._histories[award.stream], level)
        case = case._replace(
            voided_positions=self._void_grounds(award, level), unrecorded_steps=unrecorded_steps
        )
        if case.nominated:
            return case
        return case._replace(was_nominated=was_nominated(award.past, level, self._rules))

    def _units_over_quota(self, member: MemberResult, level: Level, quota: QuotaTold) -> int:
        """Return the excess over the quota to report on a unit's award; 0 if it is not to blame."""
        if (member.unit, level) in self._drop_reasons and quota.quota is not None:
            # A dropped nomination is over the quota only if no slot was left when it was made.
            return int(came_too_late(member.award, level, self._result, quota.quota))
        return quota.over if self._stages_in_quota(member, level) else 0

    def _why_no_slot(self, member: MemberResult, level: Level) -> str | None:
        """Return why a unit has no slot for an award, or for the one it was downgraded from."""
        rules, reason = self._rules, None
        if self._placing and (member.unit, level) not in self._drop_reasons:
            reason = why_ranked_too_low(self._placing, rules, member.unit, level)
        if reason or not (cluster := self._result.cluster):
            return reason
        load_cluster = partial(cluster_result, self._reckoning, member.season, cluster, rules)
        return downgrade_slot_fault(member.award, level, rules, load_cluster)

    def _with_ballots(self, row: AwardTold, award: Award) -> AwardTold:
        """Return a row with the council's ballots, and what is wrong with the last one."""
        ballots, faults = [], []
        for event in award.past:
            if event.facts.level != row.level or not head_count(event):
                continue
            facts = event.facts
            faults = [
                ContradictionTold(**fault._asdict())
                for fault in faults_of_count(self._reckoning, event)
            ]
            # "Enough votes, but irregular", "passed" or "failed"; then the count.
            pass_text = "đủ phiếu nhưng chưa đúng quy định" if faults else "đạt"
            says = f"{pass_text if facts.met else 'không đạt'} ({facts.in_favour}/{facts.members})"
            ballots.append(AwardReason(position=event.position, on=event.on, says=says))
        return replace(row, ballots=(*ballots,), contradictions=(*row.contradictions, *faults))

    def _void_grounds(self, award: Award, level: Level) -> tuple[int, ...]:
        """Return the positions of mistaken events on which the rule-breaking steps relied."""
        verdicts = {r.position: r.facts.verdict for r in award.verdict_events(level)}
        grounds = [
            position
            for step in award.rule_breaking_positions(level)
            for position in verdicts[step].positions
        ]
        streams = sorted({r.stream for r in self._reckoning.events_at(grounds)})
        void_positions = set[int]().union(
            *map(mistaken_positions, self._reckoning.histories(streams).values())
        )
        return tuple(position for position in grounds if position in void_positions)


def _with_procedure(row: AwardTold, award: Award, case: AwardCase) -> AwardTold:
    """Return a row with its nomination, proposals, ballots, standards, publication and file."""
    steps = award.procedure.steps_for(row.level)
    first, last, published_at = steps.published or (None, None, 0)
    filed_on, filed_at = (steps.file.on, steps.file.position) if steps.file else (None, 0)
    _, standards_at = steps.standards or (None, 0)
    positions = {
        published_at,
        filed_at,
        standards_at,
        *(position for _, position in steps.ballots.values()),
    }
    return replace(
        row,
        nominated=case.nominated or case.lowered,
        proposed_by=tuple(body for body, level in award.proposals if level == row.level),
        ballot_met=case.ballot_met,
        cluster_ballot_met=case.cluster_ballot_met,
        standards_met=case.standards_met,
        published_from=first,
        published_to=last,
        file=case.file,
        file_on=filed_on,
        file_late=case.file_late,
        positions=tuple(sorted(positions - {0})),
    )


def _with_grounds(row: AwardTold, member: MemberResult, case: AwardCase) -> AwardTold:
    """Return a row with the verdicts then and now, once a step has recorded one."""
    if not (steps := member.award.verdict_events(row.level)):
        return row
    last, rules = steps[-1], member.rules
    grounds = AwardGrounds(member, last)
    shown_step = next((r for r in reversed(steps) if r.position in case.against_rules), last)
    step_verdict = _verdict(
        shown_step.facts.verdict,
        shown_step.facts.display_names,
        against=shown_step.facts.against_rules,
    )
    step = _STEPS[type(shown_step.facts)]
    return replace(
        row,
        status_at=last.position,
        points_then=grounds.recorded_verdict.points,
        points_then_on=last.on,
        allowed=grounds.recorded_verdict.award,
        moved_by=grounds.total_change_reason,
        corrected=grounds.total_correction,
        rejudged=tuple(filter(None, map(rejudged_view, steps))),
        verdict_then=replace(
            step_verdict,
            step=step,
            on=shown_step.on,
            position=shown_step.position,
            void_at=case.voided_positions,
        ),
        verdict_now=_verdict(grounds.current_verdict, Wording.of(rules), against=grounds.is_unmet)
        if grounds.current_verdict
        else None,
        lapsed=_lapse_fault(last, rules) if grounds.has_lapsed and not row.dropped else None,
    )


def _with_decision(row: AwardTold, award: Award) -> AwardTold:
    """Return a row with its last decision or cancellation, and the open flags on a grant."""
    if (decision := award.decisions.get(row.level)) is None:
        return row
    last = next(r for r in award.past if r.position == (decision.cancelled or decision.position))
    is_flagged = award.is_flagged(row.level)
    return replace(
        row,
        authority=decision.authority,
        decision=last.facts.document,
        decided_on=last.on,
        status_at=max(row.status_at or 0, last.position),
        positions=tuple(sorted({*row.positions, decision.position})),
        review_flagged=is_flagged,
        flagged=tuple(
            AwardReason(position=flag.position, on=flag.on, says=flag.facts.describe_change())
            for flag, closed_by in award.reviews
            if is_flagged and flag.facts.level == row.level and not closed_by
        ),
    )


def _verdict(verdict: Verdict, wording: Wording, *, against: bool) -> AwardVerdict:
    says, headline = verdict.words(wording), verdict.headline
    return AwardVerdict(says=says, headline=headline, allowed=verdict.award, against_rules=against)


def _lapse_fault(last: AnyRecorded, rules: Regulation) -> ContradictionTold:
    step = _STEPS[type(last.facts)]
    return ContradictionTold(
        code=LAPSED,
        clause=rules.cite(CONDITION),
        # "Since that step, the unit no longer meets the conditions."
        says=f"Sau khi {step} ngày {viet_day(last.on)}, đơn vị không còn đủ điều kiện",
        positions=(last.position,),
    )


def case_of_award(award: Award, level: Level, guidance: Guidance, *, over: int = 0) -> AwardCase:
    """Return the facts about one award of a unit that the rules on awarding need."""
    steps = award.procedure.steps_for(level)
    # Each ballot, like `steps.standards`, is a pair: whether it was met, and its event's position.
    council, cluster = steps.ballots.get("COUNCIL"), steps.ballots.get("CLUSTER")
    is_lowered = award.lowered_to == level
    return AwardCase(
        level,
        nominated=award.is_nominated(level),
        proposed=any(code == level for _, code in award.proposals),
        granted=award.is_granted(level),
        against_rules=award.rule_breaking_positions(level),
        standards_met=steps.standards[0] if steps.standards else None,
        ballot_met=council[0] if council else None,
        published=steps.published is not None,
        asks_for_file=bool(guidance.items) or guidance.deadline is not None,
        file=steps.file.state if steps.file else None,
        file_late=steps.file is not None and steps.file.late,
        units_over_quota=over,
        lowered=is_lowered,
        proposed_higher=is_lowered and any(p == award.nominated_for for _, p in award.proposals),
        proposed_awards=frozenset(code for _, code in award.proposals),
        granted_awards=frozenset(filter(award.is_granted, award.decisions)),
        cluster_ballot_met=cluster[0] if cluster else None,
    )


def _guidance(guidance: Guidance) -> GuidanceTold | None:
    if guidance.document is None:
        return None
    return GuidanceTold(
        position=guidance.issued,
        document=guidance.document,
        dossier_deadline=guidance.deadline,
        dossier_items=tuple(ItemTold(code=i.code, name=i.name) for i in guidance.items),
    )
