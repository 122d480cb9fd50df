"""Eligibility (xét điều kiện): which award a unit can be proposed for, and why (B.III.1.2).

Several rules can count against a unit at once: an exclusion, a deferral, an unmet condition, a
downgrade and a missing fact. All of them must be shown. So `assess`, a pure function of the facts
and the regulation, checks every rule, keeps every finding, and derives one conclusion (R-24).
`grade_of` derives the unit's grade from the same findings. Rules that depend on the other units of
a cluster are in `placing`.

Awards form a ladder, highest first; a "rung" or "rank" is an index into it, so 0 is the best. For
example, a unit with too few points for the award that it requested may earn the next one down, and
a shortcoming then downgrades that award. A "title" is held in addition to an award, outside the
ladder. A "ground" is a reason for the verdict. A "ceiling" is the best award or grade that a ground
still allows.

A missing fact makes a verdict pending only if its best and worst values give different results. The
regulations shipped with the ledger are an exception: an award waits for every missing fact.
"""

from collections.abc import Callable, Iterable, Iterator
from decimal import ROUND_CEILING, ROUND_FLOOR, Decimal
from functools import reduce
from typing import Any, Literal, NamedTuple

from ledger.english.phrases import phrase
from ledger.kernel.code_names import name_codes
from ledger.kernel.topics import clause_about
from ledger.kernel.values import viet
from ledger.rulebook.case import BeyondGradeQuota, Confirmation, Discipline, Facts, Positions
from ledger.rulebook.raters import ANY_RATERS, PERMITTED_RATERS, RATERS
from ledger.rulebook.regulation import (
    DISCIPLINES,
    PARTY_LEVELS,
    PROSECUTION_ENDINGS,
    PROSECUTIONS,
    AwardRule,
    Condition,
    DisciplineRung,
    GradeRule,
    Regulation,
)

THRESHOLD = clause_about("award.threshold")
PARTY_CONDITION = clause_about("party.condition")

Headline = Literal["EXCLUDED", "NOT_ELIGIBLE", "DEFERRED", "PENDING", "DOWNGRADED", "ELIGIBLE"]
"""The overall conclusion of a verdict, listed from most to least severe (R-24)."""
HEADLINES: dict[str, str] = {
    "EXCLUDED": "không xem xét khen thưởng",
    "NOT_ELIGIBLE": "không đủ điều kiện",
    "DEFERRED": "chưa xét khen thưởng",
    "PENDING": "chưa đủ thông tin",
    "DOWNGRADED": "hạ một mức",
    "ELIGIBLE": "đủ điều kiện",
}
name_codes(Headline, HEADLINES)
ANY_HEADLINES = HEADLINES | {"DOWNGRADED": phrase("hạ mức")}
"""The labels for an office's own regulation, which may downgrade by several levels."""

Effect = Literal["EXCLUDES", "UNMET", "DEFERS", "PENDING", "LOWERS", "EXCEPTED", "HINT"]
"""How a finding affects the verdict; EXCEPTED and HINT are for information only."""
EFFECTS: dict[str, str] = {
    "EXCLUDES": "không xem xét",
    "UNMET": "chưa đạt điều kiện",
    "DEFERS": "chưa xét",
    "PENDING": "chưa đủ thông tin",
    "LOWERS": "hạ một mức",
    "EXCEPTED": "được chấp thuận ngoại lệ",
    "HINT": "lưu ý",
}
name_codes(Effect, EFFECTS)
ANY_EFFECTS = EFFECTS | {"LOWERS": phrase("hạ mức")}

Ground = Literal[
    "SCORE",
    "PARTY_RATING",
    "LIMITATION",
    "PUBLIC_INDIGNATION",
    "INSPECTION",
    "REMEDIATION",
    "DISCIPLINE",
    "PROSECUTION",
    "MATTER",
    "CONDITION",
    "GRADE",
    "AWARD",
]


class VerdictFinding(NamedTuple):
    """One reason for a verdict, an approved exception, or a hint; never a rule that was passed.

    `rule` is the id (R-nn) of this project's interpretation of the clause; only shipped regulations
    have these. `clause` is the clause's id in the regulation. `fact` names the judged input as the
    calculator writes it (`inspections[0]`). `says` is the Vietnamese message. `positions` are the
    journal positions of the events that the finding depends on.
    """

    rule: str | None
    clause: str | None
    ground: Ground
    effect: Effect
    says: str
    fact: str
    positions: Positions = ()
    gist: str = ""
    """A shorter message to show after the unit's name; empty if there is none."""


class CaseVerdict(NamedTuple):
    """The result of checking one unit's eligibility for one requested award.

    `award` is what the unit can get now. It is None unless the headline is ELIGIBLE or DOWNGRADED,
    and also None if the downgrade goes below the lowest award.

    `merit` is the award earned before any downgrade; a missing party rating does not reduce it. It
    is None under EXCLUDED and NOT_ELIGIBLE, and while points that matter are unknown.

    `requested_met` is true if `award` is the requested award. `provisional` is true until the
    council has determined the points.
    """

    headline: Headline
    award: str | None
    merit: str | None
    requested_met: bool
    findings: tuple[VerdictFinding, ...]
    regulation: str
    provisional: bool


class GradeVerdict(NamedTuple):
    """The grade (xếp loại) that the rules compute for a unit, ignoring any decided grade.

    `grade` is None while `pending`, or if the unit gets no grade. `by_points` is the grade that the
    points alone would give. `highest` is the best grade that is still possible. `findings` explain
    why the grade is not higher.
    """

    grade: str | None
    by_points: str | None
    pending: bool
    findings: tuple[VerdictFinding, ...]
    highest: str | None = None


def assess(facts: Facts, regulation: Regulation) -> CaseVerdict:
    """Decide whether a unit is eligible for the award that it requested, or for a lower one.

    Applies clauses B.III.1.2-1 to -5, in the order of the official guidance (R-16 to R-24).

    >>> from ledger.rulebook.regulation import regulation
    >>> at_the_bar = Facts("CITY_FLAG", Decimal("900.00"), "EXCELLENT")
    >>> assess(at_the_bar, regulation())[:4]
    ('ELIGIBLE', 'CITY_FLAG', 'CITY_FLAG', True)
    >>> assess(at_the_bar._replace(points=Decimal("899.99")), regulation())[:4]
    ('ELIGIBLE', 'CITY_MERIT', 'CITY_MERIT', False)
    """
    return UnitGrounds(facts, regulation).verdict(facts.requested)


def assess_each(
    facts: Facts, regulation: Regulation, requests: Iterable[str]
) -> Iterator[tuple[str, CaseVerdict]]:
    """Yield each requested award with the unit's verdict for it, ignoring `facts.requested`."""
    grounds = UnitGrounds(facts, regulation)
    for requested_award in requests:
        yield requested_award, grounds.verdict(requested_award)


def assess_level(
    facts: Facts, regulation: Regulation, level: str, nominated_award: str | None = None
) -> tuple[str, CaseVerdict]:
    """Return the award code and verdict that a command on the award `level` must check against.

    An award is downgraded only once (B.III.1.2-3, R-20). `nominated_award` is the award that the
    unit was nominated for before any downgrade. If it is higher than `level` and a downgrade
    applies, the unit is assessed for it, so that it is not downgraded again from `level`. A level
    that cannot be requested is assessed as the next higher one that can.

    >>> from ledger.rulebook.case import Shortcoming
    >>> from ledger.rulebook.regulation import regulation
    >>> one = Facts("GOV_FLAG", Decimal(950), "EXCELLENT", (Shortcoming("LIMITATION"),))
    >>> assess_level(one, regulation(), "CITY_FLAG", nominated_award="GOV_FLAG")[1].award
    'CITY_FLAG'
    >>> assess_level(one, regulation(), "CITY_FLAG", nominated_award="CITY_FLAG")[1].award
    'CITY_MERIT'
    """
    grounds = UnitGrounds(facts, regulation)
    level_and_above = regulation.awards[: regulation.rank.get(level, -1) + 1]  # empty if unknown
    # Titles (`beside`) are off the ladder, and `lowered_only` awards cannot be requested.
    ladder = [award.code for award in level_and_above if not (award.lowered_only or award.beside)]
    requested_award = ladder[-1] if ladder and level_and_above[-1].lowered_only else level
    higher_awards = ladder[:-1]
    verdict = grounds.verdict(requested_award)
    if (
        verdict.headline == "DOWNGRADED"
        and nominated_award is not None
        and nominated_award in higher_awards
    ):
        return nominated_award, grounds.verdict(nominated_award)
    return requested_award, verdict


def grade_of(facts: Facts, regulation: Regulation) -> GradeVerdict:
    """Compute a unit's grade from its own facts; quotas per grade are applied in `placing`."""
    return UnitGrounds(facts, regulation).grade()


def conditions_to_confirm(regulation: Regulation) -> list[Condition]:
    """Return the conditions that the person in charge must confirm by hand for each unit.

    The ledger has no data from which to evaluate them.
    """
    return [*(c for c in regulation.conditions if c.fact is None), *_clauses_by_hand(regulation)]


def _clauses_by_hand(regulation: Regulation) -> list[Condition]:
    """Wrap each manually applied clause in a condition, so that a person is asked to confirm it.

    These conditions do not affect the award. Clauses that already have a manually confirmed
    condition are skipped.
    """
    covered_clauses = {
        condition.clause for condition in regulation.conditions if condition.fact is None
    }
    return [
        Condition(
            clause=clause.id, code=clause.id, name=f"chưa đúng {regulation.citation(clause.id)}"
        )
        for clause in regulation.clauses
        if clause.by_hand and clause.id not in covered_clauses
    ]


def describe_condition_effect(rule: Condition, regulation: Regulation) -> str:
    """Describe in Vietnamese how a condition restricts a unit; empty if it has no effect."""
    effects = [_at_most(rule.ceiling, regulation)] if rule.ceiling else []
    if rule.excludes:
        return ", ".join([exclusion_phrase(regulation), *effects])
    return ", ".join([*effects, *([downgrade_phrase(rule.steps)] if rule.steps else [])])


def effects_under(regulation: Regulation) -> dict[str, str]:
    """Return the Vietnamese label of each `Effect` code, as worded for this regulation."""
    return EFFECTS if regulation.is_shipped else ANY_EFFECTS


def exclusion_phrase(regulation: Regulation) -> str:
    """Return the Vietnamese phrase for an exclusion: "not considered for awards".

    If the regulation has grades but no awards, the phrase is "not graded".
    """
    only_grades = regulation.grades and not regulation.awards
    return "không xếp loại" if only_grades else "không xét khen thưởng"


def downgrade_phrase(steps: int) -> str:
    """Return the Vietnamese phrase for "downgraded by `steps` award levels".

    >>> downgrade_phrase(1), downgrade_phrase(2)
    ('hạ một mức', 'hạ 2 mức')
    """
    return f"hạ {'một' if steps == 1 else steps} mức"


def condition_name(rule: Condition) -> str:
    """Return a condition's display name, with its number of occurrences or years, if any."""
    numbers = [f"{n} {noun}" for n, noun in ((rule.count, "lần"), (rule.years, "năm")) if n]
    return f"{rule.name} ({', '.join(numbers)})" if numbers else rule.name


def _at_most(ceiling: str, regulation: Regulation) -> str:
    """Return the Vietnamese phrase for "no higher than" the award or grade `ceiling`."""
    if ceiling in regulation.rank:
        return f"không quá {regulation.awards[regulation.rank[ceiling]].name}"
    return f"không quá loại «{regulation.grades[regulation.grade_rank[ceiling]].name}»"


_ANY_POINTS = Decimal("Infinity")
_PARTY_RANK = {level: rank for rank, level in enumerate(PARTY_LEVELS)}
_FORM_RANK = {form: rank for rank, form in enumerate(DISCIPLINES)}


class _Limits(NamedTuple):
    """The restrictions on a unit's award and grade; the defaults restrict nothing.

    `points` is the unit's total. `party` (its party rating) and the ceilings `award` and `grade`
    are ranks, 0 being the best. `steps` is the number of levels to downgrade by. `zero` assumes
    that some criterion scored zero.
    """

    points: Decimal = _ANY_POINTS
    party: int = 0
    award: int = 0
    grade: int = 0
    steps: int = 0
    excluded: bool = False
    zero: bool = False

    def stricter_of(self, other: _Limits) -> _Limits:
        """Combine two sets of limits by taking the stricter of each, so downgrades never add up."""
        return _Limits(
            min(self.points, other.points),
            max(self.party, other.party),
            max(self.award, other.award),
            max(self.grade, other.grade),
            max(self.steps, other.steps),
            self.excluded or other.excluded,
            self.zero or other.zero,
        )


class _Ground(NamedTuple):
    """A finding and the limits that it imposes; for a missing fact, the worst-case limits."""

    finding: VerdictFinding
    limits: _Limits


_NO_LIMITS, _EXCLUDED = _Limits(), _Limits(excluded=True)


class UnitGrounds:
    """Everything that counts against a unit, collected once and then queried for any award."""

    def __init__(self, facts: Facts, regulation: Regulation) -> None:
        """Check the facts against every rule, and collect the findings and the missing facts."""
        self.facts, self.rules = facts, regulation
        self._shipped = regulation.is_shipped
        total = regulation.scale.total
        self._total = total if isinstance(total, Decimal) else None
        self._scale = facts.scale or self._total
        self._other_scale = self._total is not None and self._scale != self._total
        self._known_grounds: list[_Ground] = []
        self._missing_facts: list[_Ground] = []
        self._deferred = False
        self._rater: str | None = None
        self._limits = self._initial_limits()
        if facts.zero is None:
            self._record_unknown_zero()
        # Hot path: every eligibility query runs this, and most units have none of these facts.
        if facts.shortcomings or facts.inspections or facts.matters:
            self._record_shortcomings()
            self._record_inspections()
            self._record_matters()
        self._record_party_rating()
        if facts.disciplines or facts.prosecutions:
            self._record_disciplines()
            self._record_prosecutions()
        if regulation.conditions or facts.confirmed:
            self._record_conditions()
        for beyond in facts.beyond:
            self._beyond_grade_quota(beyond)

    @property
    def is_downgraded(self) -> bool:
        """Whether any finding downgrades the unit's award."""
        return self._limits.steps > 0

    def verdict(self, requested_award: str) -> CaseVerdict:
        """Return the unit's eligibility verdict for an award; NOT_ELIGIBLE for an unknown code."""
        facts, rules, limits = self.facts, self.rules, self._limits
        provisional = facts.points_provisional or facts.points is None
        rung = rules.rank.get(requested_award)
        if rung is None:
            says = "Quy định không có hình thức khen thưởng này"
            unknown = VerdictFinding(None, None, "AWARD", "UNMET", says, "requested")
            return CaseVerdict("NOT_ELIGIBLE", None, None, False, (unknown,), rules.id, provisional)  # noqa: FBT003 — a field
        merit, award = self._outcome(rung, limits)
        pending = self._pending(rung, merit) if self._missing_facts else []
        findings = pending[:]
        if merit != requested_award:
            findings = self._too_few_points(rung) + pending + self._unmet(rules.awards[rung])
        if self._known_grounds:
            self._append_relevant_findings(rung, findings)

        headline: Headline
        if limits.excluded:
            headline = "EXCLUDED"
        elif merit is None:
            headline = "NOT_ELIGIBLE"
        elif self._deferred:
            headline = "DEFERRED"
        elif pending:
            headline = "PENDING"
        else:
            headline = "ELIGIBLE" if award == merit else "DOWNGRADED"
        if self._deferred or pending:
            award = None
        if pending and pending[0].ground == "SCORE":
            merit = None
        return CaseVerdict(
            headline, award, merit, award == requested_award, tuple(findings), rules.id, provisional
        )

    def at_best(self, requested_award: str) -> tuple[str | None, str | None]:
        """Return the award before and after any downgrade, if all missing facts are favourable.

        None means no award. Deferrals are ignored.
        """
        return self._outcome(self.rules.rank[requested_award], self._limits)

    def by_points(self, requested_award: str) -> str | None:
        """Return the award that the unit would earn for this request if only its points counted.

        Returns None if the points are unknown, or too few for any award.
        """
        if self.facts.points is None:
            return None
        alone = UnitGrounds(self.facts._replace(grade=None, lacks=(), zero=False), self.rules)
        merit, _ = alone._outcome(self.rules.rank[requested_award], _Limits(self.facts.points))
        return merit

    def qualifies_for(self, code: str) -> bool:
        """Return whether the unit now qualifies for exactly this award, before any downgrade.

        Missing facts are assumed to be favourable. An excluded or deferred unit does not qualify.
        """
        rung, limits = self.rules.rank[code], self._limits
        is_barred = limits.excluded or self._deferred or rung < limits.award
        return not is_barred and self._meets(self.rules.awards[rung], limits)

    def grade(self) -> GradeVerdict:
        """Compute the unit's grade, with the findings that explain why it is not higher.

        Exclusions, deferrals and downgrades affect the grade only if the regulation has no awards.
        """
        rules, limits = self.rules, self._limits
        codes: dict[int | None, str] = {n: grade.code for n, grade in enumerate(rules.grades)}
        best = self._grade(limits)
        reached_ranks = (n for n, g in enumerate(rules.grades) if self._reaches(g, limits.points))
        by_points = next(reached_ranks, None)
        findings = self._decisive_missing_facts(self._grade)
        pending = bool(findings) or (best is not None and self._deferred and not rules.awards)
        if by_points is not None:
            findings += self._zero_score_findings(rules.grades[by_points])
            barring_effects = () if rules.awards else ("EXCLUDES", "DEFERS", "LOWERS")
            findings += [
                finding
                for finding, imposes in self._known_grounds
                if imposes.grade > by_points or finding.effect in barring_effects
            ]
        return GradeVerdict(
            None if pending else codes.get(best),
            None if limits.points is _ANY_POINTS else codes.get(by_points),
            pending,
            tuple(findings),
            codes.get(best),
        )

    def findings_against(self, code: str) -> list[VerdictFinding]:
        """Return the findings that explain why the unit may not get the award or grade `code`.

        If the regulation has awards, `code` is an award and all findings of its verdict are
        returned. Otherwise `code` is a grade.
        """
        if self.rules.awards:
            return [*self.verdict(code).findings]
        rank, barring_effects = self.rules.grade_rank[code], ("EXCLUDES", "DEFERS", "LOWERS")
        findings = (
            finding
            for finding, imposes in self._known_grounds
            if imposes.grade > rank or finding.effect in barring_effects
        )
        return [*self._zero_score_findings(self.rules.grades[rank]), *findings]

    def minimum_points(self, code: str) -> Decimal:
        """Return the minimum total points for an award or grade, on the scale of this scorecard.

        If the award requires a grade that the unit lacks, and no grade has been decided yet, that
        grade's threshold counts too. The result is rounded up to 0.01.
        """
        rules, award = self.rules, self.rules.award(code)
        rule = award or rules.grades[rules.grade_rank[code]]
        threshold = rule.threshold or Decimal(0)
        if self._scale and self._total:  # from the regulation's full score to the scorecard's
            threshold = threshold * self._scale / self._total
        marks = [threshold]
        if self._scale and rule.threshold_percent:
            marks.append(rule.threshold_percent * self._scale / 100)
        if award and self.facts.grade not in rules.grade_rank:
            marks += (
                self.minimum_points(needed_code)
                for needed_code in self._missing_prerequisites(award, self._limits)
                if not rules.award(needed_code)
            )
        return max(marks).quantize(Decimal("0.01"), ROUND_CEILING)

    def _zero_score_findings(self, grade: GradeRule) -> Iterator[VerdictFinding]:
        """Yield a finding if a criterion scored zero and this grade does not allow that."""
        if self.facts.zero and grade.no_zero:
            says = f"Có tiêu chí bị 0 điểm nên không đạt loại «{grade.name}»"
            yield self._about_points(grade.clause, "UNMET", says, "zero")

    # The award or grade that remains possible under given limits.

    def _outcome(self, rung: int, limits: _Limits) -> tuple[str | None, str | None]:
        """Return the award earned under `limits`, before and after any downgrade (R-16, R-20).

        Searches down the award ladder from `rung`, the requested award's index. None means no
        award.
        """
        if limits.excluded:
            return None, None
        awards = self.rules.awards
        # Titles and discretionary awards are never downgraded.
        award_rule = awards[rung]
        if award_rule.beside or award_rule.at_discretion:
            is_earned = rung >= limits.award and self._meets(award_rule, limits)
            title = award_rule.code if is_earned else None
            return title, title
        earned_higher = False
        for rank in range(rung, len(awards)):
            award = awards[rank]
            # A downgrade-only award can also be reached through a ceiling that names it.
            is_capped_here = earned_higher and rank == limits.award
            if award.beside or (award.lowered_only and not is_capped_here):
                continue
            if not self._meets(award, limits):
                continue
            earned_higher = True
            if rank < limits.award:  # earned, but above the ceiling
                continue
            if not limits.steps:
                return award.code, award.code
            return award.code, self._downgraded_from(rank, limits)
        return None, None

    def _downgraded_from(self, rank: int, limits: _Limits) -> str | None:
        """Return the best award that the unit meets `limits.steps` or more rungs below `rank`."""
        lower_awards = [award for award in self.rules.awards[rank + 1 :] if not award.beside]
        candidates = lower_awards[limits.steps - 1 :]
        return next((award.code for award in candidates if self._meets(award, limits)), None)

    def _grade(self, limits: _Limits) -> int | None:
        """Return the rank (0 is best) of the grade earned under `limits`, or None for no grade."""
        grades, grades_only = self.rules.grades, not self.rules.awards
        if grades_only and limits.excluded:
            return None
        zero = self.facts.zero or limits.zero
        for rank in range(limits.grade, len(grades)):
            grade = grades[rank]
            if self._reaches(grade, limits.points) and not (grade.no_zero and zero):
                return min(rank + limits.steps, len(grades) - 1) if grades_only else rank
        return None

    def _meets(
        self, award: AwardRule, limits: _Limits, visited_codes: tuple[str, ...] = ()
    ) -> bool:
        """Return whether the unit has the points, party rating, grade and titles for an award.

        `visited_codes` lists the awards already being checked, to stop circular prerequisites.
        """
        if award.party_least is not None and limits.party > _PARTY_RANK[award.party_least]:
            return False
        if award.needs and self._missing_prerequisites(award, limits, visited_codes):
            return False
        return self._reaches(award, limits.points)

    def _reaches(self, rule: AwardRule | GradeRule, points: Decimal) -> bool:
        """Return whether `points` reach the threshold of an award or grade, without rounding.

        If the scorecard's scale differs from the regulation's, the threshold is scaled to match.
        """
        least, percent = rule.threshold, rule.threshold_percent
        if percent and self._scale and points * 100 < percent * self._scale:
            return False
        if self._other_scale and least and self._scale and self._total:
            return points * self._total >= least * self._scale
        return least is None or points >= least

    def _missing_prerequisites(
        self, award: AwardRule, limits: _Limits, visited_codes: tuple[str, ...] = ()
    ) -> list[str]:
        """Return the codes of the grades and titles that an award requires and the unit lacks.

        A higher grade satisfies a requirement for a lower one.
        """
        rules, lacking = self.rules, []
        if grades := [rules.grade_rank[code] for code in award.needs if code in rules.grade_rank]:
            held_rank = self._grade_held(limits)
            if held_rank is None or held_rank > max(grades):
                lacking.append(rules.grades[max(grades)].code)
        visited_codes = (*visited_codes, award.code)
        for code in award.needs:
            rung = rules.rank.get(code)
            if rung is None or code in visited_codes or code in self.facts.holds:
                continue
            is_barred = code in self.facts.lacks or rung < limits.award
            if is_barred or not self._meets(rules.awards[rung], limits, visited_codes):
                lacking.append(code)
        return lacking

    def _grade_held(self, limits: _Limits) -> int | None:
        """Return the rank of the decided grade, or else of the computed one; None for no grade."""
        decided_rank = self.rules.grade_rank.get(self.facts.grade or "")
        return self._grade(limits) if decided_rank is None else decided_rank

    # Findings that depend on the request.

    def _decisive_missing_facts(self, outcome: Callable[[_Limits], object]) -> list[VerdictFinding]:
        """Return the findings for the missing facts whose worst case would change `outcome`.

        If no single fact would change it but all of them together would, return them all.
        """
        known_limits, best = self._limits, outcome(self._limits)
        deciding = [
            finding
            for finding, imposed_limits in self._missing_facts
            if outcome(known_limits.stricter_of(imposed_limits)) != best
        ]
        worst = reduce(
            _Limits.stricter_of,
            [imposed_limits for _, imposed_limits in self._missing_facts],
            known_limits,
        )
        if not deciding and outcome(worst) != best:
            deciding = [finding for finding, _ in self._missing_facts]
        return list(dict.fromkeys(deciding))

    def _pending(self, rung: int, merit: str | None) -> list[VerdictFinding]:
        """Return the findings for the missing facts that block a verdict on the requested award.

        Shipped regulations report every missing fact, even if the unit gets no award (R-17, R-22).
        Other regulations report only those that could change the result.
        """
        rules = self.rules
        if self._shipped:
            pending = [finding for finding, _ in self._missing_facts]
            # If the award itself requires a party rating, cite that requirement instead.
            if pending[-1].ground == "PARTY_RATING" and rules.awards[rung].party_least:
                pending[-1] = pending[-1]._replace(rule="R-17", clause=rules.cite(PARTY_CONDITION))
            return pending
        if merit is None:
            return []
        pending = self._decisive_missing_facts(lambda limits: self._outcome(rung, limits))
        # An award given in order of rank always waits for missing points, which are listed first.
        first = self._missing_facts[0].finding
        is_given_by_rank = rules.awards[rules.rank[merit]].by_place
        if is_given_by_rank and first.ground == "SCORE" and first not in pending:
            pending.insert(0, first)
        return pending

    def _append_relevant_findings(self, rung: int, findings: list[VerdictFinding]) -> None:
        """Append to `findings` the collected findings that are relevant to the award at `rung`.

        A ceiling is relevant only if it is below that award, and an unmet party rating is not
        repeated. Downgrades do not apply to titles or discretionary awards.
        """
        for finding, imposed_limits in self._known_grounds:
            if finding.effect == "UNMET":
                is_repeated = finding.fact == "party_rating" and any(
                    listed_finding.fact == "party_rating" for listed_finding in findings
                )
                is_relevant = rung < imposed_limits.award and not is_repeated
            elif finding.effect == "LOWERS":
                award = self.rules.awards[rung]
                is_relevant = not (award.beside or award.at_discretion)
            else:
                is_relevant = True
            if is_relevant:
                findings.append(finding)

    def _too_few_points(self, rung: int) -> list[VerdictFinding]:
        """Return a finding if the award at `rung` needs more points (B.III.1.2-1, R-16)."""
        points, awards = self._limits.points, self.rules.awards
        award_rule = awards[rung]
        if self._reaches(award_rule, points):
            return []
        says = f"Tổng điểm {viet(points)}"
        if self._scale and (self._other_scale or award_rule.threshold_percent):
            says += f" ({viet(per_cent(points, self._scale))} % thang điểm {viet(self._scale)})"
        says += f" chưa đạt {self._describe_threshold(award_rule)}"
        last = self.rules.last_rung
        lowest = awards[last]
        if last > rung and not award_rule.beside and not self._reaches(lowest, points):
            says += f", cũng chưa đạt {self._describe_threshold(lowest)}"
        return [self._about_points(award_rule.clause, "UNMET", says)]

    def _describe_threshold(self, award: AwardRule) -> str:
        """Describe an award's points threshold in Vietnamese."""
        if award.threshold_percent is None and not self._other_scale:
            return award.threshold_text
        thresholds = [f"{viet(award.threshold_percent)} %"] if award.threshold_percent else []
        if award.threshold is not None:
            scale_note = f" trên thang {viet(self._total)}" if self._other_scale else ""
            thresholds.append(f"{viet(award.threshold)} điểm{scale_note}")
        return f"{' và '.join(thresholds)} của {award.name}"

    def _unmet(self, award_rule: AwardRule) -> list[VerdictFinding]:
        """Return findings for the award's unmet requirements other than points (R-17).

        These are the party rating, the organisation that issued it, and required grades or titles.
        """
        rules, rating, least = self.rules, self.facts.party_rating, award_rule.party_least
        findings = []
        if rating is not None and least is not None and rules.party_levels:
            has_party_clause = self._shipped or rules.asks_for("party.condition")
            clause = rules.cite(PARTY_CONDITION) if has_party_clause else award_rule.clause
            if _PARTY_RANK[rating] > _PARTY_RANK[least]:
                rating_name, required_name = rules.party_names[rating], rules.party_names[least]
                gist = f"Tổ chức đảng xếp loại «{rating_name}»"
                says = f"{gist}; {award_rule.name} đòi hỏi «{required_name}»"
                findings.append(self._about_party("R-17", clause, "UNMET", says, gist))
            if self._rater:
                says = f"Tổ chức đảng do {self._rater} xếp loại"
                finding = self._about_party("R-17", clause, "UNMET", says)
                findings.append(finding._replace(fact="rated_by"))
        return [*findings, *self._unmet_prerequisites(award_rule)] if award_rule.needs else findings

    def _unmet_prerequisites(self, award_rule: AwardRule) -> Iterator[VerdictFinding]:
        """Yield findings for the grade and titles that an award requires and the unit lacks."""
        facts, rules = self.facts, self.rules
        for code in self._missing_prerequisites(award_rule, self._limits):
            if code in rules.rank:
                says = (
                    f"{award_rule.name} đòi hỏi có {rules.awards[rules.rank[code]].name} cùng năm"
                )
                yield VerdictFinding(None, award_rule.clause, "AWARD", "UNMET", says, "requested")
                continue
            says = gist = (
                f"{award_rule.name} đòi hỏi loại «{rules.grades[rules.grade_rank[code]].name}»"
            )
            is_decided = facts.grade in rules.grade_rank
            if (held_rank := self._grade_held(self._limits)) is not None:
                verb = "được xếp loại" if is_decided else "tính ra không quá loại"
                says += f"; đơn vị {verb} «{rules.grades[held_rank].name}»"
            yield VerdictFinding(
                None,
                award_rule.clause,
                "GRADE",
                "UNMET",
                says,
                "grade",
                facts.grade_positions,
                gist,
            )
            if not is_decided:
                yield from (f for f in self.grade().findings if f.effect == "UNMET")

    # Findings that apply whichever award is requested.

    def _finding(self, rule: str | None, clause: str | None, *fields: Any) -> VerdictFinding:  # noqa: ANN401 — its other fields
        """Build a finding, keeping the R-nn id `rule` only under a shipped regulation."""
        return VerdictFinding(rule if self._shipped else None, clause, *fields)

    def _about_points(
        self, clause: str | None, effect: Effect, says: str, fact: str = "points"
    ) -> VerdictFinding:
        """Build a finding about the unit's points, linked to the events that set them."""
        rule = "R-16" if self._shipped else None
        positions = self.facts.points_positions
        return VerdictFinding(rule, clause, "SCORE", effect, says, fact, positions)

    def _about_party(
        self, rule: str, clause: str | None, effect: Effect, says: str, gist: str = ""
    ) -> VerdictFinding:
        """Build a finding about the unit's party rating, linked to the events that set it."""
        rule_id = rule if self._shipped else None
        positions = self.facts.party_positions
        return VerdictFinding(
            rule_id, clause, "PARTY_RATING", effect, says, "party_rating", positions, gist
        )

    def _limits_of(self, ceiling: str | None, *, excludes: bool = False, steps: int = 0) -> _Limits:
        """Build the limits that a rule imposes; `ceiling` is an award or grade code, or None."""
        award = self.rules.rank.get(ceiling or "", 0)
        grade = self.rules.grade_rank.get(ceiling or "", 0)
        return _Limits(award=award, grade=grade, steps=steps, excluded=excludes)

    def _add(self, finding: VerdictFinding, imposed_limits: _Limits = _NO_LIMITS) -> None:
        """Record a finding, and apply the limits that it imposes to the unit."""
        self._known_grounds.append(_Ground(finding, imposed_limits))
        self._deferred |= finding.effect == "DEFERS"
        if imposed_limits is not _NO_LIMITS:
            self._limits = self._limits.stricter_of(imposed_limits)

    def _exclude_or_cap(
        self, finding: VerdictFinding, ceiling: str | None, *, excludes: bool
    ) -> None:
        """Record a finding that excludes the unit, caps its award or grade at `ceiling`, or both.

        An excluded unit can only have its grade capped. Does nothing if neither applies.
        """
        if ceiling and (not excludes or ceiling in self.rules.grade_rank):
            says = f"{finding.says}: {_at_most(ceiling, self.rules)}"
            capped_finding = finding._replace(effect="EXCLUDES" if excludes else "UNMET", says=says)
            self._add(capped_finding, self._limits_of(ceiling, excludes=excludes))
        elif excludes:
            self._add(finding, _EXCLUDED)

    def _hint(self, ground: Ground, says: str, fact: str, positions: Positions) -> None:
        """Record a hint that the council might judge a fact to be a shortcoming (R-20).

        A hint does not change the verdict. Does nothing if the regulation has no shortcomings of
        the kind LIMITATION.
        """
        if kind := self.rules.shortcoming.get("LIMITATION"):
            self._add(self._finding("R-20", kind.clause, ground, "HINT", says, fact, positions))

    def _initial_limits(self) -> _Limits:
        """Return the initial limits, which hold only the unit's total points.

        If the points or a required scale are unknown, record a missing fact and return no limits.
        """
        points, rules = self.facts.points, self.rules
        if points is None:
            says = "Chưa có đủ điểm để xét"
        elif self._scale is None and any(r.threshold_percent for r in rules.awards + rules.grades):
            says = "Chưa biết thang điểm của phiếu để tính phần trăm"
        else:
            return _Limits(points)
        finding = self._about_points(rules.cite(THRESHOLD), "PENDING", says)
        self._missing_facts.append(_Ground(finding, _Limits(Decimal(0))))
        self._scale = self._scale or Decimal(100)  # any scale will do: zero points are 0 %
        return _NO_LIMITS

    def _record_unknown_zero(self) -> None:
        """Record as a missing fact whether any criterion scored zero, if a grade depends on that.

        Called for a scorecard that has only a total, or a deduction stated for a whole group.
        """
        if grade := next((rule for rule in self.rules.grades if rule.no_zero), None):
            says = "Có điểm chưa chia theo tiêu chí, chưa biết có tiêu chí nào bị 0 điểm không"
            finding = self._about_points(grade.clause, "PENDING", says, "zero")
            self._missing_facts.append(
                _Ground(finding._replace(ground="GRADE"), _Limits(zero=True))
            )

    def _record_shortcomings(self) -> None:
        """Record a finding for each shortcoming that the regulation penalises (B.III.1.2-3, R-20).

        Several shortcomings downgrade the award only once. Some kinds exclude or cap it instead.
        """
        downgrade = self.rules.downgrade
        for index, (kind, positions) in enumerate(self.facts.shortcomings):
            if (rule := self.rules.shortcoming.get(kind)) is None:
                continue
            says, fact = f"Có {rule.name}", f"shortcomings[{index}]"
            finding = self._finding("R-20", rule.clause, kind, "LOWERS", says, fact, positions)
            if rule.excludes or rule.ceiling:
                finding = finding._replace(effect="EXCLUDES")
                self._exclude_or_cap(finding, rule.ceiling, excludes=rule.excludes)
            elif downgrade and downgrade.steps:
                self._add(finding, _Limits(steps=downgrade.steps))

    def _record_inspections(self) -> None:
        """Record a finding for each inspection that defers the award (B.III.1.2-4, R-21).

        An approved exception lifts the deferral only for the inspection that it was granted for.
        """
        for index, (signs, status, exception, positions) in enumerate(self.facts.inspections):
            rule = self.rules.deferral.get(status)
            if rule is None or (rule.with_signs_only and not signs):
                continue
            effect, says, fact = "DEFERS", f"Đơn vị {rule.name}", f"inspections[{index}]"
            if exception is not None:
                effect = "EXCEPTED"
                says += f"; {exception.authority} chấp thuận ngoại lệ ({exception.document})"
                positions = (*positions, *exception.positions)  # noqa: PLW2901 — read on, not written
            self._add(
                self._finding(
                    "R-21", rule.clause, rule.ground, effect, says, fact, positions, rule.name
                )
            )

    def _record_matters(self) -> None:
        """Record a deferral for each matter still under investigation, if its kind defers (R-21).

        A confirmed violation gives only a hint. Under a shipped regulation, so does an open matter
        of any other kind.
        """
        for index, (kind, violation, positions) in enumerate(self.facts.matters):
            fact, rule = f"matters[{index}]", self.rules.matter.get(kind)
            if violation:
                says = f"Vụ việc đã kết luận có vi phạm: {_MAY_BE_A_SHORTCOMING}"
                self._hint("MATTER", says, fact, positions)
            elif violation is None and rule is not None:
                says = f"Đơn vị {rule.name}"
                self._add(
                    self._finding(
                        "R-21", rule.clause, "MATTER", "DEFERS", says, fact, positions, rule.name
                    )
                )
            elif violation is None and self._shipped:
                says = (
                    f"Có vụ việc đang được xem xét mà quy định {self.rules.id} không lấy làm căn "
                    "cứ chưa xét khen thưởng"
                )
                self._hint("MATTER", says, fact, positions)

    def _record_party_rating(self) -> None:
        """Record how the rating of the unit's Party organisation restricts its award or grade.

        A missing rating is recorded with its worst case (B.III.1.2-2, B.III.1.2-5+1, R-17, R-22).
        """
        rules, rating = self.rules, self.facts.party_rating
        if not rules.party_levels:
            return
        if rating is None:
            self._record_missing_party_rating()
            return
        # A rating issued by the wrong organisation satisfies no award's requirement.
        self._rater = self._other_rater()
        rank = len(_PARTY_RANK) if self._rater else _PARTY_RANK[rating]
        if rank:
            self._limits = self._limits._replace(party=rank)
        if level := rules.restricting_party_levels.get(rating):
            says = f"Tổ chức đảng xếp loại «{level.name}»"
            finding = self._about_party("R-22", level.clause, "EXCLUDES", says)
            self._exclude_or_cap(finding, level.ceiling, excludes=level.excludes)

    def _record_missing_party_rating(self) -> None:
        """Record the rating as a missing fact, with the strictest limits that any rating has."""
        levels = self.rules.party_levels
        worst = next((level for level in levels if level.excludes), levels[-1])
        says = "Chưa có kết quả xếp loại tổ chức đảng"
        finding = self._about_party("R-22", worst.clause, "PENDING", says)
        if worst.excludes and not self.rules.grades:  # without grades, nothing is left to cap
            worst_limits = _EXCLUDED
        else:
            limits = [self._limits_of(level.ceiling, excludes=level.excludes) for level in levels]
            lowest_rating = _Limits(party=len(_PARTY_RANK) - 1)
            worst_limits = reduce(_Limits.stricter_of, limits, lowest_rating)
        self._missing_facts.append(_Ground(finding, worst_limits))

    def _other_rater(self) -> str | None:
        """Name who issued the party rating, if the regulation does not accept them (B.III.1.2-2).

        Returns None if the issuer is acceptable or unknown.
        """
        rater = self.facts.rated_by
        if rater is None or rater in PERMITTED_RATERS or not self.rules.party_committee_rates:
            return None
        if not self._shipped:
            return f"nơi không phải {self.rules.name_of('PARTY')}"
        return (ANY_RATERS if self.rules.construction else RATERS)[rater]

    def _record_disciplines(self) -> None:
        """Record the exclusions and ceilings caused by disciplined staff (B.III.1.2-5+2, R-23).

        A measure that causes neither gives only a hint. If a rule covers only chiefs, and it is not
        known whether the leader is one, that is recorded as a missing fact.
        """
        for index, case in enumerate(self.facts.disciplines):
            form_rule, fact = self.rules.discipline.get(case.form), f"disciplines[{index}]"
            form = form_rule.name if form_rule else DISCIPLINES[case.form]
            person = "Cán bộ lãnh đạo" if case.leader else "Cán bộ, công chức, viên chức"
            rows = _discipline_rules_for(case, self.rules)
            for row in rows:
                of_chiefs = row.who == "CHIEFS"
                subject = "Người đứng đầu hoặc cấp phó" if of_chiefs and case.chief else person
                says = f"{subject} bị thi hành kỷ luật {form}"
                finding = self._finding(
                    "R-23", row.clause, "DISCIPLINE", "EXCLUDES", says, fact, case.positions
                )
                if of_chiefs and case.chief is None:
                    says += "; chưa ghi người đó có phải người đứng đầu hoặc cấp phó hay không"
                    imposed_limits = self._limits_of(row.ceiling, excludes=row.excludes)
                    self._missing_facts.append(
                        _Ground(finding._replace(effect="PENDING", says=says), imposed_limits)
                    )
                else:
                    self._exclude_or_cap(finding, row.ceiling, excludes=row.excludes)
            if not rows:
                says = f"{person} bị kỷ luật {form}: {_MAY_BE_A_SHORTCOMING}"
                self._hint("DISCIPLINE", says, fact, case.positions)

    def _record_prosecutions(self) -> None:
        """Record the exclusions and ceilings caused by criminal proceedings against staff (R-23).

        Proceedings count from the first stage that the regulation names, unless their outcome lifts
        the restriction.
        """
        rule = self.rules.prosecution
        for index, (stage, outcome, positions) in enumerate(self.facts.prosecutions):
            if rule is None or outcome in rule.lifted_by:
                continue
            # Investigation is the first stage, so a rule that counts it counts every case.
            is_stage_counted = stage in rule.stages or "INVESTIGATION" in rule.stages
            if outcome != "CONVICTED" and not is_stage_counted:
                continue
            stage_name = rule.stages.get(stage, PROSECUTIONS[stage])
            says = f"Cán bộ, công chức, viên chức của đơn vị bị {stage_name}"
            fact = f"prosecutions[{index}]"
            if outcome is not None:
                says += f", {rule.outcomes.get(outcome, PROSECUTION_ENDINGS[outcome])}"
            finding = self._finding(
                "R-23", rule.clause, "PROSECUTION", "EXCLUDES", says, fact, positions
            )
            self._exclude_or_cap(finding, rule.ceiling, excludes=rule.ceiling is None)

    def _record_conditions(self) -> None:
        """Record a finding for each of the regulation's additional conditions that applies.

        A condition is evaluated from ledger data or confirmed by a person. An unanswered condition
        that could restrict the unit is a missing fact if `facts.must_confirm` is set.
        """
        facts = self.facts
        answers = {answer.code: answer for answer in facts.confirmed}
        for rule in (*self.rules.conditions, *(_clauses_by_hand(self.rules) if answers else ())):
            answer = answers.get(rule.code)
            if rule.fact == "NO_SELF_SCORE":
                answer = Confirmation(rule.code, facts.no_self_score, facts.points_positions)
            may_apply = answer.applies if answer else facts.must_confirm
            if may_apply:
                self._record_condition(rule, answer)

    def _record_condition(self, rule: Condition, answer: Confirmation | None) -> None:
        """Record a condition that applies; without an `answer`, as a missing fact if it matters."""
        limits = self._limits_of(rule.ceiling, excludes=rule.excludes, steps=rule.steps or 0)
        gist = f"thuộc trường hợp «{condition_name(rule)}»"
        fact = "no_self_score" if rule.fact else "conditions"
        positions = answer.positions if answer else ()
        finding = VerdictFinding(
            None, rule.clause, "CONDITION", "EXCLUDES", f"Đơn vị {gist}", fact, positions, gist
        )
        if answer is None:
            if limits != _NO_LIMITS:
                says = (
                    f"Chưa xác nhận đơn vị có thuộc trường hợp «{condition_name(rule)}» hay không"
                )
                pending_finding = finding._replace(effect="PENDING", says=says)
                self._missing_facts.append(_Ground(pending_finding, limits))
            return
        self._exclude_or_cap(finding, rule.ceiling, excludes=rule.excludes)
        if rule.steps and not rule.excludes:
            self._add(finding._replace(effect="LOWERS"), _Limits(steps=rule.steps))
        elif limits == _NO_LIMITS and not rule.ceiling:  # it has no effect, but is still shown
            self._add(finding._replace(effect="HINT"))

    def _beyond_grade_quota(self, beyond: BeyondGradeQuota) -> None:
        """Record that the unit falls outside its cluster's quota for a grade, so gets a lower one.

        A tie for the last slot is recorded as a missing fact instead.
        """
        rank = self.rules.grade_rank[beyond.grade]
        rule, imposed_limits = self.rules.grades[rank], _Limits(grade=rank + 1)
        gist = f"Loại «{rule.name}» không quá {beyond.number} đơn vị"
        says = f"{gist}; đơn vị "
        says += "ngang điểm với đơn vị khác ở suất cuối" if beyond.tied else "ở ngoài số đó"
        finding = VerdictFinding(None, rule.clause, "GRADE", "UNMET", says, "beyond", gist=gist)
        if beyond.tied:
            self._missing_facts.append(_Ground(finding._replace(effect="PENDING"), imposed_limits))
        else:
            self._add(finding, imposed_limits)


_MAY_BE_A_SHORTCOMING = "có thể là hạn chế, khuyết điểm, do Hội đồng kết luận"


def per_cent(points: Decimal, scale: Decimal) -> Decimal:
    """Return points as a percentage of `scale`, rounded down; for display, not for comparisons.

    >>> per_cent(Decimal("107.99"), Decimal(120))
    Decimal('89.99')
    """
    return (points * 100 / scale).quantize(Decimal("0.01"), ROUND_FLOOR)


def _discipline_rules_for(case: Discipline, regulation: Regulation) -> list[DisciplineRung]:
    """Return the regulation's rules that may exclude or cap a unit for one disciplinary measure.

    For each category of staff, a measure with no rule of its own uses the rule of the next lighter
    measure that has one.
    """
    counts = {
        "ANYONE": True,
        "LEADERS": case.leader,
        "CHIEFS": case.leader and case.chief is not False,
    }
    heaviest = {
        row.who: row
        for row in sorted(regulation.discipline_forms, key=lambda row: _FORM_RANK[row.code])
        if counts[row.who] and _FORM_RANK[row.code] <= _FORM_RANK[case.form]
    }
    return [row for row in heaviest.values() if row.excludes or row.ceiling]
