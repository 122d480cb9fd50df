"""Query: which awards may a unit be proposed for, and why?

The rules are in `ledger.rulebook.eligibility`. This module loads a unit's data as of a point in
time, applies the rules, and presents one verdict for each award, with its reasons. For example, a
unit may have enough points for an award, but be downgraded one level because of a shortcoming.

A regulation is either shipped with the program or issued by an office (a custom regulation).
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property

from pydantic import Field

from ledger.aggregates.award import Award
from ledger.aggregates.conduct import SHORTCOMINGS
from ledger.aggregates.issued_regulation import REGULATION_STREAM_PREFIX
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.values import Points, Value, viet_day
from ledger.ledger import AsOf, Ledger
from ledger.projections.cluster_result import award_by_date, result_of_units_cluster
from ledger.projections.eligibility import (
    KnownFacts,
    UnitCase,
    build_unit_case,
    fold_known_facts,
    load_known_facts,
    unit_eligibility_streams,
    verdicts,
)
from ledger.projections.rosters import departures, rosters
from ledger.questions.answer import Answer, Moment, cut_view, no_events_for_unit, season_at
from ledger.questions.awarding import award_words
from ledger.questions.awarding.ground_conflicts import (
    GroundConflict,
    conflicts_in,
    ground_conflicts,
)
from ledger.questions.awarding.party_basis import MissingRatingExplainer
from ledger.questions.awarding.place_views import (
    GradeOfUnit,
    PlaceOfUnit,
    grade_of_unit,
    places_of_units,
    why_outside,
    why_ranked_too_low,
)
from ledger.questions.disagreements.disputed_facts import Referral, referrals
from ledger.questions.scoring.reprimands import double_effects
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import (
    HEADLINES,
    CaseVerdict,
    UnitGrounds,
    VerdictFinding,
    condition_name,
    conditions_to_confirm,
    describe_condition_effect,
    downgrade_phrase,
    grade_of,
)
from ledger.rulebook.placing import Placing, depends_on_cluster
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import status_on

_PLACE = "PLACE"
"""The `ground` code of the hint that a unit ranks too low in its cluster for an award."""


# These two classes are not frozen, which makes them three times faster to build; a result has many.
@dataclass(kw_only=True, unsafe_hash=True)
class EligibilityFinding:
    """One reason behind a verdict, with the positions of the events that support it.

    It may be a rule that applies, an unmet condition, a cited exception or a hint.
    """

    rule: str | None
    clause: str | None
    ground: str
    effect: str
    says: str
    positions: tuple[int, ...] = ()
    double_effect: tuple[int, ...] = ()
    """Positions of the events where a reprimand behind this finding already cost points (R-20)."""


@dataclass(kw_only=True, unsafe_hash=True)
class VerdictTold:
    """The verdict on whether a unit is eligible for one award.

    The `headline` ELIGIBLE means eligible for `award`, which may be lower than the requested one.
    `requested_met` says whether the unit may get the requested award itself, quotas aside.
    """

    requested: str
    headline: str
    award: str | None = None
    merit: str | None = None
    requested_met: bool
    provisional: bool
    findings: tuple[EligibilityFinding, ...]
    name: str | None = None
    """The award's name. Set only under a custom regulation, as is `says`, the verdict's message."""
    says: str | None = None


@dataclass(frozen=True, kw_only=True)
class ConfirmationView:
    """A condition that the person in charge must confirm by hand for a unit, and their answer.

    `text` is the text of the clause. `applies` is None until the question is answered. `effect`
    describes, in Vietnamese, the consequence if the condition applies.
    """

    condition: str
    name: str
    clause: str
    text: str
    effect: str
    applies: bool | None = None
    positions: tuple[int, ...] = ()


class UnderPrevious(Value):
    """The verdicts and grade that would be different under the previous regulation.

    It is shown with the verdicts, so that a new regulation never changes a verdict unnoticed.
    """

    regulation: str
    since: date
    says: str
    verdicts: tuple[VerdictTold, ...]
    grade: GradeOfUnit | None = None


class Lowered(Value):
    """The award to which a nominated unit is downgraded; it may be proposed for it and granted it.

    Taken alone, the verdict on that lower award would downgrade the unit again, but clause
    B.III.1.2-3 downgrades it only once.
    """

    nominated: str
    award: str
    clause: str | None
    says: str
    fitting: tuple[str, ...] = Field(default=(), exclude=True)
    """The codes of `award` and of all lower awards."""


def fits_lowered(verdict: VerdictTold, downgrade: Lowered | None) -> bool:
    """Return whether a DOWNGRADED verdict can be disregarded, as the unit was downgraded already.

    That is so if the requested award is no higher than the award to which the unit's nomination was
    lowered. `downgrade` is None if no nomination was lowered.
    """
    if downgrade is None or verdict.headline != "DOWNGRADED":
        return False
    return verdict.requested in downgrade.fitting


def verdict_tone(verdict: VerdictTold, downgrade: Lowered | None = None) -> str:
    """Return the CSS class with which a page displays a verdict.

    It is "eligible" if the award fits a nomination that was already downgraded, and "lower" if the
    unit gets a lesser award or ranks too low. Otherwise it is the headline in lower case.
    """
    if fits_lowered(verdict, downgrade):
        return "eligible"
    is_custom_regulation = bool(verdict.name)
    ranks_too_low = is_custom_regulation and any(f.ground == _PLACE for f in verdict.findings)
    gets_lesser_award = verdict.award and not verdict.requested_met
    return "lower" if ranks_too_low or gets_lesser_award else verdict.headline.lower()


def verdict_words(verdict: VerdictTold, downgrade: Lowered | None = None) -> str:
    """Describe a verdict in plain Vietnamese, for both web pages and the command line.

    Pass `downgrade` if the unit's nomination was already downgraded once (B.III.1.2-3).
    """
    headline = HEADLINES[verdict.headline].capitalize()
    if fits_lowered(verdict, downgrade):
        return "Được xét mức này, không hạ thêm"  # "Eligible for this award; no further downgrade"
    if verdict.says or verdict.award is None or verdict.requested_met:
        return verdict.says or headline
    award = award_words.AWARDS[verdict.award]
    if verdict.headline == "ELIGIBLE":
        return f"Chưa đủ điều kiện; chỉ được xét {award}"  # "Conditions unmet; eligible only for"
    # "[Conditions unmet;] down one level, to <award>". `merit` is the award before the downgrade.
    opening = "Chưa đủ điều kiện; hạ" if verdict.merit != verdict.requested else "Hạ"
    return f"{opening} một mức, còn {award}"


class Eligibility(Answer):
    """A unit's verdict on each award, and the data that the verdicts depend on.

    `regulation` is the one in force on `valid_on`, or else at the season's end. `regulation_status`
    says whether it comes from a document or is the ledger's own reconstruction.
    If there is no party rating, `party_basis` says which party organisation covers the unit, if
    any, and what would be accepted.
    `lowered` describes the downgrade of the unit's nomination, which happens only once.
    The verdicts consider the unit alone. Under regulations that rank or grade units, `place` is
    what its rank in the cluster earns it, `grade` is its grade, and `grade_findings` explain why
    the grade is no higher.
    `left_on` is the unit's last day in a cluster, if it left for no other. It then competes for no
    award, whatever the verdicts say of its points and its rating.
    """

    season: str
    unit: str
    points: Points | None = None
    layer: str | None = None
    lacking: int = 0
    """How many criteria await their scorer. If any, `points` is provisional."""
    party_rating: str | None = None
    party_basis: str | None = None
    regulation: str
    regulation_since: date | None = None
    regulation_status: str
    verdicts: tuple[VerdictTold, ...]
    under_previous: UnderPrevious | None = None
    lowered: Lowered | None = None
    position: int
    out_of: Points | None = None
    place: PlaceOfUnit | None = None
    grade: GradeOfUnit | None = None
    grade_findings: tuple[EligibilityFinding, ...] = ()
    confirmations: tuple[ConfirmationView, ...] = ()
    referred: tuple[Referral, ...] = ()
    """Council requests to reconsider an entry, not yet answered; meanwhile the entry is valid."""
    conflicts: tuple[GroundConflict, ...] = ()
    """Unresolved conflicts in the underlying data; the verdicts use that data regardless."""
    left_on: date | None = None


def eligibility(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Eligibility:
    """Return a unit's verdict on each award in a season, with the reasons.

    Raises Unknown if nothing was recorded about the unit in that season by the requested time.
    """
    facts_by_unit, context = _load_facts(ledger, season, [unit], as_of, valid_on)
    if unit not in facts_by_unit:
        season_at(ledger, season, context.cut)  # raises if the season itself is unknown
        raise no_events_for_unit(unit, season)
    return _build_eligibility(ledger, season, unit, facts_by_unit[unit], context)


def eligibilities(
    ledger: Ledger,
    season: str,
    units: Sequence[str],
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> list[Eligibility]:
    """Return the award eligibility of several units, all as of the same point in time.

    Units about which nothing was recorded by then are omitted.
    """
    facts_by_unit, context = _load_facts(ledger, season, units, as_of, valid_on)
    return [
        _build_eligibility(ledger, season, unit, facts_by_unit[unit], context)
        for unit in units
        if unit in facts_by_unit
    ]


def eligibilities_at(
    ledger: Ledger,
    season: str,
    units: Sequence[str],
    position: int,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> list[Eligibility]:
    """Return the units' award eligibility as of `position`, to match another query's result.

    That query must have used the same `as_of` and `valid_on`. They are tried first, since reading
    the present is fastest. If events were recorded in between, the query is rerun at `position`.
    """
    results = eligibilities(ledger, season, units, as_of=as_of, valid_on=valid_on)
    if all(result.as_of.position == position for result in results):
        return results
    return eligibilities(ledger, season, units, as_of=position, valid_on=valid_on)


def is_unverified(ledger: Ledger, answer: Eligibility) -> bool:
    """Return whether the verdicts are `provisional` although the cluster's awards were granted.

    Callers then say that no verification of the scores is recorded, rather than "provisional".
    This reads the cluster's awards, so it is a field of `UnitResult` but not of `Eligibility`.
    """
    if not any(verdict.provisional for verdict in answer.verdicts):
        return False
    reckoning = ledger.reckoning(Cut(answer.as_of.position, answer.valid_on))
    # Only the awards are read, so another unit's damaged scorecard does not change the answer.
    clusters = rosters(reckoning, answer.season, reckoning.valid_on).values()
    members = next((roster for roster in clusters if (answer.unit, None) in roster), ())
    awards = (
        reckoning.state(Award, answer.season, unit) for unit, left_on in members if not left_on
    )
    return any(award.is_granted(level) for award in awards for level in award.decisions)


def _load_facts(
    ledger: Ledger, season: str, units: Sequence[str], as_of: Moment, valid_on: date | None
) -> tuple[Mapping[str, KnownFacts], _SeasonContext]:
    """Load each unit's eligibility data, and the season context that the units share.

    Units without data are omitted. The present is read from the read model, and the past is folded
    from events. Folding the present too would be many times slower (ADR 3). That is done only while
    the ledger is flagged by an integrity check, because stored rows may then be forged or missing.
    """
    is_present = as_of is None and valid_on is None
    # `verdicts` here is the result of the integrity checks; its `code` is None if all is well.
    if is_present and not ledger.checked.verdicts.read().code:
        with ledger.glancing() as connection:
            now = load_known_facts(connection, season, units)
        ledger.cache.expect_complete(mark=now.deletion_mark)
        context = _SeasonContext(ledger, season, AsOf(now.position, now.recorded_at), valid_on=None)
        # Preset the lazy parts that the read model shows to be empty, so they are never loaded.
        if not now.is_disputed:
            context.referrals = {}
        if not now.may_have_left:
            context.departures = {}
        return now.facts_by_unit, context
    ledger.cache.expect_complete()
    cut, point = ledger.cut(as_of, valid_on)
    streams = {unit: unit_eligibility_streams(season, unit) for unit in units}
    histories = ledger.journal.histories(sorted(set[str]().union(*streams.values())), cut)
    ratings = ledger.journal.below(PartyRating.stream_prefix(season), until=cut)
    for stream, history in ratings.items():
        rated_units = {unit for event in history for unit in event.facts.concerns()}
        for unit in streams.keys() & rated_units:
            streams[unit].append(stream)
    histories |= ratings
    facts_by_unit = {}
    for unit, unit_streams in streams.items():
        if facts := fold_known_facts({s: histories[s] for s in unit_streams}, season, unit):
            facts_by_unit[unit] = facts
    context = _SeasonContext(ledger, season, point, valid_on)
    context.conflicts = conflicts_in(context.reckoning(), season, facts_by_unit)
    return facts_by_unit, context


class _SeasonContext:
    """The season data that several units share at one point in time; each part is loaded lazily."""

    def __init__(self, ledger: Ledger, season: str, point: AsOf, valid_on: date | None) -> None:
        self._ledger, self._season = ledger, season
        self.as_of, self.cut = point, Cut(point.position, valid_on)
        self._reckoning: Reckoning | None = None
        self.conflicts: Mapping[str, tuple[GroundConflict, ...]] = {}
        """Conflicts by unit. Set only for data folded from events, which has no conflict marks."""

    @cached_property
    def party_bases(self) -> MissingRatingExplainer:
        return MissingRatingExplainer(self._ledger, self._season, self.cut)

    def reckoning(self) -> Reckoning:
        self._reckoning = self._reckoning or self._ledger.reckoning(self.cut)
        return self._reckoning

    @cached_property
    def referrals(self) -> Mapping[str, tuple[Referral, ...]]:
        return referrals(self.reckoning(), self._season)

    @cached_property
    def departures(self) -> Mapping[str, date]:
        return departures(self.reckoning(), self._season)

    @cached_property
    def successors(self) -> Mapping[str, Regulation]:
        stream = Season.stream_id(self._season)
        histories = self._ledger.journal.below(REGULATION_STREAM_PREFIX, stream, until=self.cut)
        council = Season.folded(stream, histories.get(stream, ())).council
        issuances = {
            stream_id: past
            for stream_id, past in histories.items()
            if stream_id.startswith(REGULATION_STREAM_PREFIX)
        }
        return self._ledger.regulations.successors(issuances, council)


def _build_eligibility(
    ledger: Ledger, season: str, unit: str, known_facts: KnownFacts, context: _SeasonContext
) -> Eligibility:
    """Apply the regulation to a unit's loaded data, and build its full eligibility result."""
    cut = context.cut
    unit_case = build_unit_case(known_facts, cut.valid_on)
    rules = ledger.regulations.by_id(unit_case.regulation)
    unit_verdicts = tuple(verdicts(unit_case, rules))
    cost = _double_deductions(ledger, season, unit, unit_verdicts, cut)
    placing = successor = None
    confirmations: tuple[ConfirmationView, ...] = ()
    if not rules.is_shipped:  # a custom regulation
        if depends_on_cluster(rules):
            result = result_of_units_cluster(context.reckoning(), season, unit, rules)
            placing = result.placing if result else None
        successor = context.successors.get(rules.id)
        confirmations = _confirmations(unit_case.facts, rules)
    lacks_rating = rules.party_levels and not unit_case.facts.party_rating
    grade = grade_findings = None
    if rules.grades:
        grade_verdict = placing.grades[unit] if placing else grade_of(unit_case.facts, rules)
        grade = grade_of_unit(grade_verdict, unit_case.facts, rules, placing)
        grade_findings = _finding_views(grade_verdict.findings, None)
    return Eligibility(
        as_of=cut_view(context.as_of),
        valid_on=cut.valid_on,
        season=season,
        unit=unit,
        points=unit_case.facts.points,
        layer=unit_case.layer,
        lacking=unit_case.unscored_count,
        party_rating=unit_case.facts.party_rating,
        party_basis=context.party_bases.explain(unit, rules) if lacks_rating else None,
        regulation=unit_case.regulation,
        regulation_since=unit_case.since,
        regulation_status=status_on(rules, unit_case.day, successor),
        position=unit_case.position,
        verdicts=verdict_views(unit_verdicts, rules, placing, unit, cost),
        under_previous=_under_previous(ledger, unit_case, unit_verdicts)
        if unit_case.previous
        else None,
        lowered=_nomination_downgrade(ledger, (season, unit), unit_verdicts, rules, cut),
        out_of=unit_case.facts.scale,
        place=places_of_units(placing, rules, [unit]).get(unit) if placing else None,
        grade=grade,
        grade_findings=grade_findings or (),
        confirmations=confirmations,
        referred=context.referrals.get(unit, ()),
        conflicts=context.conflicts[unit]
        if context.conflicts
        else ground_conflicts(context.reckoning, season, unit, known_facts),
        left_on=context.departures.get(unit),
    )


def _confirmations(facts: Facts, rules: Regulation) -> tuple[ConfirmationView, ...]:
    answers = {answer.code: answer for answer in facts.confirmed}
    return tuple(
        ConfirmationView(
            condition=condition.code,
            name=condition_name(condition),
            clause=condition.clause,
            text=rules.clause(condition.clause).text,
            effect=describe_condition_effect(condition, rules),
            applies=answer.applies if (answer := answers.get(condition.code)) else None,
            positions=answer.positions if answer else (),
        )
        for condition in conditions_to_confirm(rules)
    )


def _under_previous(
    ledger: Ledger, unit_case: UnitCase, now: tuple[tuple[str, CaseVerdict], ...]
) -> UnderPrevious | None:
    """Return the verdicts and grade that would be different under the previous regulation.

    `now` holds the current verdicts. Return None if nothing differs or no regulation came before.
    """
    if unit_case.previous is None or unit_case.since is None:
        return None
    since = unit_case.previous.since
    before = ledger.regulations.by_id(unit_case.previous.regulation)
    rules = ledger.regulations.by_id(unit_case.regulation)
    # A verdict carries its regulation's id, which must not count as a difference.
    differing_verdicts = [
        (award_code, former_verdict)
        for award_code, former_verdict in verdicts(unit_case, before)
        if (award_code, former_verdict._replace(regulation=rules.id)) not in now
    ]
    former_grade = grade_of(unit_case.facts, before) if before.grades else None
    if former_grade and rules.grades:
        is_unchanged = former_grade.grade == grade_of(unit_case.facts, rules).grade
        former_grade = None if is_unchanged else former_grade
    if not (differing_verdicts or former_grade):
        return None
    if before.is_shipped and rules.is_shipped:
        former, present = f"quy định {before.id}", f"quy định {rules.id}"
    else:
        former = before.name_distinct_from(rules)
        present = rules.name_distinct_from(before)
    return UnderPrevious(
        regulation=before.id,
        since=since,
        # "<present> applies since <day>; before, <former> applied and gave another result."
        says=f"Áp dụng {present} từ ngày {viet_day(unit_case.since)}; trước đó, từ ngày "
        f"{viet_day(since)}, áp dụng {former} và kết quả xét theo quy định đó là khác",
        verdicts=tuple(
            verdict_view(award_code, former_verdict, rules=before)
            for award_code, former_verdict in differing_verdicts
        ),
        grade=grade_of_unit(former_grade, unit_case.facts._replace(grade=None), before)
        if former_grade
        else None,
    )


def verdict_views(
    unit_verdicts: Iterable[tuple[str, CaseVerdict]],
    rules: Regulation,
    placing: Placing | None,
    unit: str,
    cost: Mapping[int, tuple[int, ...]] | None = None,
) -> tuple[VerdictTold, ...]:
    """Convert a unit's verdicts to views, noting each award that its rank in the cluster denies it.

    `placing` is the cluster's result; with None, rank is ignored. For `cost`, see `verdict_view`.
    """
    if placing is None:
        return tuple([verdict_view(code, v, cost, rules) for code, v in unit_verdicts])
    grounds, views = placing.grounds[unit], []
    for code, verdict in unit_verdicts:
        view = verdict_view(code, verdict, cost, rules, grounds)
        award = rules.award(code)
        if award and grounds.qualifies_for(code) and why_ranked_too_low(placing, rules, unit, code):
            hint = EligibilityFinding(
                rule=None,
                clause=award.clause,
                ground=_PLACE,
                effect="HINT",
                says=why_outside(placing, unit, code),
            )
            view = replace(
                view, says="Ngoài số được xét theo thứ hạng", findings=(*view.findings, hint)
            )
        views.append(view)
    return tuple(views)


def verdict_view(
    award_code: str,
    verdict: CaseVerdict,
    cost: Mapping[int, tuple[int, ...]] | None = None,
    rules: Regulation | None = None,
    in_cluster: UnitGrounds | None = None,
) -> VerdictTold:
    """Convert the rulebook's verdict on the award `award_code` to a view for a query result.

    `cost` is the result of `double_effects`: the points deductions to show beside the findings.
    `in_cluster` evaluates the unit with its cluster's limits applied. If those limits deny the
    award, the message and hints say so, but the verdict itself still considers the unit alone.
    """
    findings, name, says = verdict.findings, None, None
    if rules is not None and not rules.is_shipped:
        name = rules.award_name(award_code)
        says = _describe_verdict(award_code, verdict, rules)
        cluster_verdict = in_cluster.verdict(award_code) if in_cluster else verdict
        if verdict.award and cluster_verdict.award != verdict.award:
            says = (
                f"Tính trong cả cụm, khối: {_describe_verdict(award_code, cluster_verdict, rules)}"
            )
            hints = (
                finding._replace(effect="HINT")
                for finding in cluster_verdict.findings
                if finding not in findings
            )
            findings = (*findings, *hints)
    return VerdictTold(
        requested=award_code,
        headline=verdict.headline,
        award=verdict.award,
        merit=verdict.merit,
        requested_met=verdict.requested_met,
        provisional=verdict.provisional,
        findings=_finding_views(findings, cost) if findings else (),
        name=name,
        says=says,
    )


def _describe_verdict(award_code: str, verdict: CaseVerdict, rules: Regulation) -> str:
    """Describe a verdict in plain Vietnamese, using the award names of a custom regulation."""
    award = rules.award(verdict.award) if verdict.award else None
    by_place = ", theo thứ hạng" if award and award.by_place else ""
    if verdict.headline == "DOWNGRADED":
        drop = _describe_downgrade(verdict, rules)
        opening = drop.capitalize() if verdict.merit == award_code else f"Chưa đủ điều kiện; {drop}"
        remainder = f"còn {award.name}" if award else "không còn mức nào"
        return f"{opening}, {remainder}{by_place}"
    if award is None:
        return HEADLINES[verdict.headline].capitalize()
    if verdict.requested_met:
        return f"Đủ điều kiện{' xét theo thứ hạng' if by_place else ''}"
    return f"Chưa đủ điều kiện; chỉ được xét {award.name}{by_place}"


def _describe_downgrade(verdict: CaseVerdict, rules: Regulation) -> str:
    """Return a Vietnamese phrase for the number of award levels by which a verdict downgrades."""
    if verdict.merit is None or verdict.award is None:
        return "hạ mức"
    between = rules.awards[rules.rank[verdict.merit] : rules.rank[verdict.award]]
    return downgrade_phrase(sum(not award.beside for award in between))


def _finding_views(
    findings: Sequence[VerdictFinding], cost: Mapping[int, tuple[int, ...]] | None
) -> tuple[EligibilityFinding, ...]:
    return tuple(
        [
            EligibilityFinding(
                rule=finding.rule,
                clause=finding.clause,
                ground=finding.ground,
                effect=finding.effect,
                says=finding.says,
                positions=finding.positions,
                double_effect=tuple(
                    sorted({p for position in finding.positions for p in cost.get(position, ())})
                )
                if cost
                else (),
            )
            for finding in findings
        ]
    )


def _double_deductions(
    ledger: Ledger,
    season: str,
    unit: str,
    unit_verdicts: Sequence[tuple[str, CaseVerdict]],
    cut: Cut,
) -> Mapping[int, tuple[int, ...]]:
    """Find reprimands that count twice: as a shortcoming in a verdict, and as a points deduction.

    Map the position of each such shortcoming to the positions of the deductions. Nothing is read
    unless a verdict cites a shortcoming.
    """
    lowering = {
        position
        for _, verdict in unit_verdicts
        for finding in verdict.findings
        if finding.ground in SHORTCOMINGS
        for position in finding.positions
    }
    return double_effects(ledger, season, unit, cut, lowering) if lowering else {}


def _nomination_downgrade(
    ledger: Ledger,
    season_and_unit: tuple[str, str],
    unit_verdicts: Sequence[tuple[str, CaseVerdict]],
    rules: Regulation,
    cut: Cut,
) -> Lowered | None:
    """Return the award to which a unit's nomination is downgraded.

    Return None if the unit was not nominated, its nomination is not downgraded, or no lower award
    remains. The nomination is read only if some verdict is a downgrade.
    """
    downgrades = {award_code: v for award_code, v in unit_verdicts if v.headline == "DOWNGRADED"}
    if not downgrades:
        return None
    first = award_by_date(ledger.reckoning(cut), *season_and_unit).nominated_for
    verdict = downgrades.get(first) if first else None
    if first is None or verdict is None or verdict.award is None:
        return None
    higher, lower = rules.award_name(first), rules.award_name(verdict.award)
    return Lowered(
        nominated=first,
        award=verdict.award,
        clause=next(f.clause for f in verdict.findings if f.effect == "LOWERS"),
        # "Nominated for <higher>, downgraded to <lower>, which may be granted as it is."
        says=f"Được suy tôn {higher}; xét điều kiện, "
        f"{_describe_downgrade(verdict, rules)} còn {lower}: "
        f"đề nghị, tặng {lower} là đúng quy định, không hạ thêm lần nữa",
        fitting=tuple(award.code for award in rules.awards[rules.rank[verdict.award] :]),
    )
