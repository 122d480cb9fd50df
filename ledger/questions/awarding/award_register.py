"""Query: the award candidates of a season, their progress, and what breaks the rules.

The quotas come first (B.III.2). For each cluster and award ("level") they show the quota of the
annual guidance, how many units are nominated, proposed and granted, by how many the quota is
exceeded, and whether units are tied for its last slot ("place"). Each unit's awards follow,
with their procedural steps, their breaches ("contradictions"), and the eligibility verdict then
and now.

The "cut" is the query's point in time, and a `Reckoning` is the journal as read at a cut. A
step "went by" the points that it relied on. A "placing" is a cluster's allocation of slots by
rank.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date
from functools import partial
from operator import attrgetter, not_
from typing import Annotated, Literal

from pydantic import Field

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
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import DocumentRef, Points, Value, viet_day
from ledger.ledger import AsOf, Ledger
from ledger.projections.cluster_result import (
    NO_CLUSTER,
    ClusterResult,
    MemberResult,
    cluster_result,
    histories_of,
    result_among,
)
from ledger.projections.rosters import MemberPlace, last_clusters, places
from ledger.projections.versions import mistaken
from ledger.questions.answer import Answer, Moment, cut_view, documents_of, unknown_season
from ledger.questions.awarding.award_grounds import AwardGrounds, AwardReason, CorrectedTotal
from ledger.questions.awarding.lowering import lost_place, lowered_once
from ledger.questions.awarding.nominations import (
    came_too_late,
    dropped_among,
    ended_by_event,
    is_passed_over,
    was_nominated,
)
from ledger.questions.awarding.place_views import ROUNDED_AWAY, outside_places
from ledger.questions.awarding.recorded_steps import steps_in, unrecorded_step_codes
from ledger.questions.inspecting.papers import PaperFate, fates, noted_in
from ledger.questions.organising.council_size import faults_of_count, head_count
from ledger.rulebook.awarding import (
    CONDITION,
    AwardCase,
    contradictions,
    not_recorded,
    steps_asked,
    void_grounds,
)
from ledger.rulebook.placing import Placing, depends_on_cluster
from ledger.rulebook.quota import TIES, over
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import asks_for_award_files

AwardStatus = Literal[
    "PREPARED", "NOMINATED", "PROPOSED", "GRANTED", "REFUSED", "DEFERRED", "CANCELLED"
]
AWARD_STATUSES: dict[str, str] = {
    "PREPARED": "đang chuẩn bị",
    "NOMINATED": "được suy tôn",
    "PROPOSED": "được đề nghị",
    "GRANTED": "đã tặng",
    "REFUSED": "không tặng",
    "DEFERRED": "chưa xét",
    "CANCELLED": "đã hủy",
}
name_codes(AwardStatus, AWARD_STATUSES)
NO_LONGER_NOMINATED = "không còn được suy tôn"

MENDED, LAPSED = "AGAINST_RULES_THEN", "AGAINST_RULES_NOW"
"""Faults of awards whose conditions were unmet only at an earlier step, or only today."""
_STEPS: dict[type, str] = {
    AwardNominated: "suy tôn",
    AwardProposed: "đề nghị",
    AwardDecided: "quyết định",
}


@dataclass(frozen=True, kw_only=True)
class ContradictionTold:
    """A step that contradicts a clause, with the events that show it."""

    code: str
    clause: str | None
    says: str
    positions: tuple[int, ...] = ()
    serious: bool = True
    """False for a step that the ledger has for no unit of the cluster: it may have been taken."""


@dataclass(frozen=True, kw_only=True)
class AwardVerdict:
    """The verdict of the rules on an award; one that a step recorded has its name, day, position.

    `allowed` is the highest award that it allows. `void_at` are its grounds that are now void.
    """

    says: str
    headline: str
    allowed: str | None
    against_rules: bool
    step: str | None = None
    on: date | None = None
    position: int | None = None
    void_at: tuple[int, ...] = ()


@dataclass(frozen=True, kw_only=True)
class AwardTold:
    """One award of one unit: how far it is, its steps, and what contradicts the rules.

    `decision` is the document of the last decision on it, also of one that refuses, defers or
    cancels it, and `decided_on` the day of that decision.
    `points` are those of the cut, in force since `points_on`; `points_then` those that the last
    nomination, proposal or decision went by, on its day `points_then_on`. `moved_by` is the event
    or correction that gave the present points, if they differ; `flagged` are those that ask for
    another look at a granted award. `papers` says what became of documents that acts on this award
    rest on. `granted_by`, `steps` and `beside` are what the regulation in force says of the award;
    nobody grants one that it no longer has. `allowed` is what the last act's verdict allowed.
    """

    unit: str
    cluster: str | None = None
    level: str
    status: str
    authority: str | None = None
    points: Points | None = None
    proposed_by: tuple[str, ...] = ()
    ballot_met: bool | None = None
    cluster_ballot_met: bool | None = None
    standards_met: bool | None = None
    published_from: date | None = None
    published_to: date | None = None
    file: str | None = None
    file_on: date | None = None
    file_late: bool = False
    within_quota: bool | None = None
    review_flagged: bool = False
    papers: tuple[PaperFate, ...] = ()
    contradictions: tuple[ContradictionTold, ...] = ()
    positions: tuple[int, ...] = ()
    points_on: date | None = None
    points_at: int | None = None
    """The position of the event that gave the present points."""
    status_at: int | None = None
    """The position of the last nomination, proposal or decision."""
    points_then: Points | None = None
    points_then_on: date | None = None
    moved_by: AwardReason | None = None
    flagged: tuple[AwardReason, ...] = ()
    decision: DocumentRef | None = None
    decided_on: date | None = None
    level_name: str = ""
    granted_by: str | None = None
    steps: tuple[str, ...] = ()
    beside: bool = False
    allowed: str | None = None
    nominated: bool = False
    """Whether its cluster nominated the unit for it, or for one that was lowered to it."""
    verdict_then: AwardVerdict | None = None
    """That of the last valid step against the rules; without one, that of the last step."""
    verdict_now: AwardVerdict | None = None
    """At the cut; None before the first step, and if the regulation no longer has the award."""
    lapsed: ContradictionTold | None = None
    """Set if every step kept the conditions, the award is still on, and today they are unmet."""
    ballots: tuple[AwardReason, ...] = ()
    """The council's ballots in order, each with its count and result; the last one holds."""
    passed_over: bool = False
    """Whether it is only nominated, and the council gave all its cluster's places to others."""
    corrected: CorrectedTotal | None = None
    """Set if `points_then` were mistyped, and corrected in place after the last step."""
    dropped: str | None = None
    """Why a mere nomination has ended. It waits for nothing, and later facts are no fault of it."""
    remarks: tuple[str, ...] = ()
    """What no paper confirms of a proposal or grant, though it breaks no rule."""
    ended: str | None = None
    """Why an award with the status `PREPARED` is no longer nominated, if it once was."""

    @property
    def status_name(self) -> str:
        """The name of its status, in Vietnamese."""
        return NO_LONGER_NOMINATED if self.ended else AWARD_STATUSES[self.status]

    @property
    def status_says(self) -> str:
        """How far it has come, in Vietnamese."""
        says = self.status_name
        return f"{says}, dừng lại vì {self.dropped}" if self.dropped else says

    @property
    def allowed_now(self) -> str | None:
        """The highest award that today's verdict on this one allows."""
        return self.verdict_now.allowed if self.verdict_now else None

    @property
    def is_proposal(self) -> bool:
        """Whether it was proposed or decided; pages count these, and no mere nomination."""
        return bool(self.proposed_by or self.authority)

    @property
    def goes_upward(self) -> bool:
        """Whether it is proposed to a higher authority, but not yet forwarded by the office."""
        is_above = self.granted_by not in {None, "DISTRICT"}
        return is_above and self.status == "PROPOSED" and "DISTRICT" not in self.proposed_by

    @property
    def points_moved(self) -> bool:
        """Whether the unit's total today differs from one that the last step relied on."""
        return self.points_then not in {None, self.points}

    @property
    def only_corrected(self) -> bool:
        """Whether the points differ from those then only because a typing slip was corrected."""
        return bool(self.corrected and self.corrected.points == self.points)

    @property
    def verdict_moved(self) -> bool:
        """Whether the rules say something else today than at the step, apart from the points."""
        earlier, now = self.verdict_then, self.verdict_now
        return bool(
            earlier and now and (earlier.headline, earlier.allowed) != (now.headline, now.allowed)
        )

    @property
    def faults(self) -> tuple[ContradictionTold, ...]:
        """The award's serious faults for display: `lapsed`, then its breaches with dates."""
        serious_faults = (self.with_timing(fault) for fault in self.contradictions if fault.serious)
        return (self.lapsed, *serious_faults) if self.lapsed else (*serious_faults,)

    @property
    def unrecorded(self) -> tuple[str, ...]:
        """The codes of missing steps that may have been taken without being recorded."""
        return tuple(fault.code for fault in self.contradictions if not fault.serious)

    def with_timing(self, unmet: ContradictionTold) -> ContradictionTold:
        """Add to a breach of conditions its date, and whether they are met today.

        Other breaches are returned unchanged.
        """
        earlier, now = self.verdict_then, self.verdict_now
        if not (unmet.code == "AGAINST_RULES" and earlier and earlier.on and now):
            return unmet
        today = "còn thiếu thông tin" if now.headline == "PENDING" else "đã đủ"
        says = (
            f"Khi {earlier.step} ngày {viet_day(earlier.on)} chưa đủ điều kiện, "
            f"nay {'cũng chưa đủ' if now.against_rules else today}{void_grounds(earlier.void_at)}"
        )
        is_mended = not now.against_rules and now.headline != "PENDING"
        return replace(unmet, code=MENDED if is_mended else unmet.code, says=says)


@dataclass(frozen=True, kw_only=True)
class QuotaTold:
    """One level in one cluster; `quota` is None where guidance and regulation name none.

    `nominated`, `proposed`, `granted` count units that came at least so far.
    """

    cluster: str
    name: str = ""
    level: str
    quota: int | None = None
    nominated: int = 0
    proposed: int = 0
    granted: int = 0
    over: int = 0
    tie: str = "NONE"
    tie_says: str = ""
    tied: tuple[str, ...] = ()
    order: Annotated[tuple[str, ...], Field(exclude_if=not_)] = ()
    """The tied units in the order that the council decided; empty if it decided none."""
    told_apart_by: str | None = None
    level_name: str = ""


class ItemTold(Value):
    """A document a file must hold."""

    code: str
    name: str


class GuidanceTold(Value):
    """The annual guidance in force."""

    position: int
    document: DocumentRef
    dossier_deadline: date | None = None
    dossier_items: tuple[ItemTold, ...] = ()


class AwardRegister(Answer):
    """The register of a season; `guidance` is None while the office has issued none.

    `regulation` is the one in force on the day, `regulation_status` whether a document has it.
    """

    season: str
    regulation: str
    regulation_status: str
    guidance: GuidanceTold | None = None
    structure: tuple[QuotaTold, ...] = ()
    awards: tuple[AwardTold, ...] = ()

    @property
    def unrecorded(self) -> dict[str, str]:
        """One sentence for each cluster whose steps are not recorded."""
        codes: dict[str, set[str]] = {}
        for award in (award for award in self.awards if award.unrecorded):
            codes.setdefault(award.cluster or award.unit, set()).update(award.unrecorded)
        return {cluster: not_recorded(lacking) for cluster, lacking in codes.items()}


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
    rules = ledger.regulations.of(year, day)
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
        {*quota_clusters, *homes(reckoning, season).values(), *listed_units(reckoning, season)}
    )
    parts = [_cluster_rows(reckoning, season, cluster, regulation) for cluster in clusters]
    awards = sorted((award for _, rows in parts for award in rows), key=attrgetter("unit"))
    return tuple(quota for quotas, _ in parts for quota in quotas), tuple(awards)


@reckoned
def homes(reckoning: Reckoning, season: str) -> Mapping[str, str]:
    """Return the cluster under which each unit is listed: its current one, or else its last."""
    year = reckoning.state(Season, season)
    clusters = reckoning.states(Cluster).items()
    return last_clusters(
        {c: places(state, year) for c, state in clusters if state.council == year.council}
    )


@reckoned
def listed_units(reckoning: Reckoning, season: str) -> Mapping[str, list[str]]:
    """Return the units that have events on awards, by cluster or under `NO_CLUSTER`."""
    cluster_by_unit = homes(reckoning, season)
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
    result, placing = listed_result(reckoning, season, cluster, regulation), None
    rules = result.rules
    if cluster:
        units = {
            unit: _lowered_once(reckoning, cluster, member) for unit, member in result.units.items()
        }
        result = replace(result, units=units)
    if rules.awards and depends_on_cluster(rules) and cluster in homes(reckoning, season).values():
        placing = cluster_result(reckoning, season, cluster, rules).placing
    register = _ClusterRegister(reckoning, result, placing)
    return tuple(quota for quota, _ in register.structure.values()), tuple(
        register.award(member, level)
        for member in result.staying
        for level in rules.in_order(member.award.levels)
    )


def _lowered_once(reckoning: Reckoning, cluster: str, member: MemberResult) -> MemberResult:
    """Return a member with its verdicts repaired, if its steps downgraded it twice."""
    if not (award := member.award).against:
        return member
    home = reckoning.state(Cluster, cluster)
    members = places(home, reckoning.state(Season, member.season))
    histories = partial(histories_of, reckoning, member.season, cluster, members)
    return replace(member, award=lowered_once(award, home, histories, reckoning.regulations.by_id))


def award_remarks(
    result: ClusterResult, award: Award, level: Level, placing: Placing | None
) -> Iterator[str]:
    """Yield caveats on a proposed or granted award whose slot no document confirms."""
    rules, rule = result.rules, result.rules.award(level)
    if not rule or award.status(level) not in {"PROPOSED", "GRANTED"}:
        return
    names = {a.code: phrase(a.name) if rules.is_shipped else a.name for a in rules.awards}
    if result.quotas and not (level in result.numbered or rule.beside):
        yield phrase(
            "{award} nằm ngoài hướng dẫn hằng năm: văn bản đó không nêu số lượng mức này",
            award=names[level],
        )
    if placing and placing.awards[level].rounded_away:
        yield join_messages(": ", [names[level], ROUNDED_AWAY])
    higher = rules.award(award.judged_from(level) or level) or rule
    is_confirmed = higher.code in {level, award.nominated_for, *result.numbered}
    if not (is_confirmed or rule.lowered_only):
        yield phrase(
            "Tính là đã hạ mức từ {award}; sổ chưa có văn bản xác nhận suất đó",
            award=names[higher.code],
        )


def register_row(
    reckoning: Reckoning, season: str, unit: str, level: str, regulation: str
) -> AwardTold | None:
    """Return one row of the register; only the unit's cluster is worked out."""
    _, awards = _cluster_rows(
        reckoning, season, homes(reckoning, season).get(unit, NO_CLUSTER), regulation
    )
    return next((row for row in awards if (row.unit, row.level) == (unit, level)), None)


class _ClusterRegister:
    """Builds one cluster's rows. `placing` is None unless awards may depend on other units."""

    def __init__(
        self, reckoning: Reckoning, result: ClusterResult, placing: Placing | None
    ) -> None:
        self._read, self._listed, self._placing = reckoning, result, placing
        self._rules = rules = result.rules
        awards = [member.award for member in result.staying]
        self._steps = steps_in(r for award in awards for r in award.past)
        self._stored = reckoning.histories([award.stream for award in awards])
        self._dropped = dropped_among(result, placing)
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
        result, award = self._listed, self._rules.award(level)
        count = Counter(stage for member in result.staying for stage in member.award.stages(level))
        slots = self._placing.awards.get(level) if self._placing else None
        quota = slots.limit if slots else result.quotas.get(level)
        stages_by_unit = {
            member.unit: self._stages_in_quota(member, level) for member in result.staying
        }
        stage_counts = Counter(stage for stages in stages_by_unit.values() for stage in stages)
        in_quota = result.within(
            level, quota, without={unit for unit in stages_by_unit if not stages_by_unit[unit]}
        )
        tie = slots if award and slots and award.by_place and in_quota.state == "NONE" else in_quota
        order = result.guidance.ties.get((result.cluster, level), ())
        row = QuotaTold(
            cluster=result.cluster,
            name=self._read.state(Cluster, result.cluster).names.last,
            level=level,
            level_name=self._names.get(level, level),
            quota=quota,
            nominated=count["NOMINATED"],
            proposed=count["PROPOSED"],
            granted=count["GRANTED"],
            over=over(max(stage_counts.values(), default=0), quota),
            tie=tie.state,
            tie_says=TIES[tie.state],
            tied=tie.tied,
            order=tuple(unit for unit in order if unit in tie.tied and tie.state == "DECIDED"),
            told_apart_by=tie.source,
        )
        return row, frozenset(in_quota.inside)

    def _stages_in_quota(self, member: MemberResult, level: Level) -> frozenset[str]:
        is_dropped = (member.unit, level) in self._dropped
        return frozenset() if is_dropped else member.award.stages_in_quota(level)

    def award(self, member: MemberResult, level: Level) -> AwardTold:
        """Return the row of an award: its procedure, then its grounds, then its decision."""
        award, rules = member.award, self._rules
        quota, inside = self.structure.get(level, (None, frozenset()))
        drop_reason = self._dropped.get((member.unit, level))
        excess = quota.over if quota and self._stages_in_quota(member, level) else 0
        # A dropped nomination is over the quota only if no place was left when it was made.
        if drop_reason and quota and quota.quota is not None:
            excess = int(came_too_late(award, level, self._listed, quota.quota))
        case = case_of_award(award, level, self._listed.guidance, over=excess)
        unknown = unrecorded_step_codes(self._steps, self._stored[award.stream], level)
        case = case._replace(void=self._void_grounds(award, level), unrecorded=unknown)
        if not case.nominated:
            case = case._replace(was_nominated=was_nominated(award.past, level, rules))
        passed_over = is_passed_over(award, level, self._listed, self._placing)
        if self._placing and not drop_reason:
            case = case._replace(outside=outside_places(self._placing, rules, member.unit, level))
        if (cluster := self._listed.cluster) and not case.outside:
            home = partial(cluster_result, self._read, member.season, cluster, rules)
            case = case._replace(outside=lost_place(award, level, rules, home))
        documents = (d for r in award.past if r.facts.level == level for d in documents_of(r.facts))
        row = AwardTold(
            unit=member.unit,
            cluster=self._listed.cluster or None,
            level=level,
            level_name=self._names.get(level, level),
            status=award.status(level),
            points=member.score.figure,
            granted_by=rules.grantor(level) if level in rules.rank else None,
            steps=steps_asked(rules, level),
            beside=level in rules.titles,
            passed_over=passed_over,
            dropped=drop_reason,
            ended=ended_by_event(award, level),
            remarks=(*award_remarks(self._listed, award, level, self._placing),),
            within_quota=member.unit in inside if quota and quota.quota is not None else None,
            papers=fates(documents, noted_in(self._read)),
            contradictions=tuple(
                ContradictionTold(**fault._asdict()) for fault in contradictions(case, rules)
            ),
        )
        if scoring_event := member.scored:
            row = replace(row, points_on=scoring_event.on, points_at=scoring_event.position)
        row = self._with_ballots(_with_procedure(row, award, case), award)
        row = _with_grounds(row, member, case)
        return _with_decision(row, award)

    def _with_ballots(self, row: AwardTold, award: Award) -> AwardTold:
        """Return a row with the council's ballots, and what is wrong with the last one."""
        ballots, faults = [], []
        for event in award.past:
            if event.facts.level != row.level or not head_count(event):
                continue
            facts = event.facts
            faults = [ContradictionTold(**f._asdict()) for f in faults_of_count(self._read, event)]
            pass_text = "đủ phiếu nhưng chưa đúng quy định" if faults else "đạt"
            says = f"{pass_text if facts.met else 'không đạt'} ({facts.in_favour}/{facts.members})"
            ballots.append(AwardReason(position=event.position, on=event.on, says=says))
        return replace(row, ballots=(*ballots,), contradictions=(*row.contradictions, *faults))

    def _void_grounds(self, award: Award, level: Level) -> tuple[int, ...]:
        """Return the positions of mistaken events on which the rule-breaking steps relied."""
        verdicts = {r.position: r.facts.verdict for r in award.verdict_events(level)}
        grounds = [p for step in award.against_rules(level) for p in verdicts[step].positions]
        streams = sorted({r.stream for r in self._read.chosen(grounds)})
        void_positions = set[int]().union(*map(mistaken, self._read.histories(streams).values()))
        return tuple(position for position in grounds if position in void_positions)


def _with_procedure(row: AwardTold, award: Award, case: AwardCase) -> AwardTold:
    """Return a row with its nomination, proposals, ballots, standards, publication and file."""
    steps = award.procedure.of(row.level)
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
        shown_step.facts.verdict, shown_step.facts.said, against=shown_step.facts.against_rules
    )
    step = _STEPS[type(shown_step.facts)]
    return replace(
        row,
        status_at=last.position,
        points_then=grounds.then.points,
        points_then_on=last.on,
        allowed=grounds.then.award,
        moved_by=grounds.moved_by,
        corrected=grounds.corrected,
        verdict_then=replace(
            step_verdict,
            step=step,
            on=shown_step.on,
            position=shown_step.position,
            void_at=case.void,
        ),
        verdict_now=_verdict(grounds.now, Wording.of(rules), against=grounds.is_unmet)
        if grounds.now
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
            AwardReason(position=flag.position, on=flag.on, says=flag.facts.why())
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
        says=f"Sau khi {step} ngày {viet_day(last.on)}, đơn vị không còn đủ điều kiện",
        positions=(last.position,),
    )


def case_of_award(award: Award, level: Level, guidance: Guidance, *, over: int = 0) -> AwardCase:
    """Return the facts about one award of a unit that the rules on awarding need."""
    steps = award.procedure.of(level)
    council, cluster = steps.ballots.get("COUNCIL"), steps.ballots.get("CLUSTER")
    is_lowered = award.lowered_to == level
    return AwardCase(
        level,
        nominated=award.is_nominated(level),
        proposed=any(code == level for _, code in award.proposals),
        granted=award.granted(level),
        against_rules=award.against_rules(level),
        standards_met=steps.standards[0] if steps.standards else None,
        ballot_met=council[0] if council else None,
        published=steps.published is not None,
        asks_for_file=bool(guidance.items) or guidance.deadline is not None,
        file=steps.file.state if steps.file else None,
        file_late=steps.file is not None and steps.file.late,
        over=over,
        lowered=is_lowered,
        proposed_higher=is_lowered and any(p == award.nominated_for for _, p in award.proposals),
        proposed_too=frozenset(code for _, code in award.proposals),
        granted_too=frozenset(filter(award.granted, award.decisions)),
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
