"""Run the worked cases (trường hợp tính thử) in a regulation's file, which act as its tests.

A case gives inputs and the answer (`expect`) that its author worked out by hand from the
signed document, such as «6 of 9 members present is a quorum». Each kind of case calls the
same pure rule that a season uses. Only the parts that a case expects are compared.
Each kind has a model for its `expect` table. Grounds are sentences explaining an answer, and
a fault is an error message with its path in the file. `says` is a case's description. A scorecard's
total ("figures") is made of `base` (the criteria), `bonus` and `penalty`; with `reach`, the most
that the unit's applicable criteria can give, `base` is rescaled. `places` are award quotas. A
"lead" is a deadline counted back from the closing conference, and a "tariff" a fixed deduction.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from datetime import date
from decimal import Decimal
from itertools import chain
from typing import Annotated, Any, Literal, NamedTuple

from pydantic import Field, ValidationError

from ledger.kernel.refusals import LedgerError, Path
from ledger.kernel.values import Points, Value, viet, viet_day
from ledger.regulation_files.faults import (
    FaultList,
    closest_spelling,
    describe_choices,
    quote_value,
)
from ledger.regulation_files.summary import level_name
from ledger.regulation_files.value_types import add_validation_errors, valid_part_of_table
from ledger.rulebook.assessments import AssessmentRequest
from ledger.rulebook.ballots import votes_needed
from ledger.rulebook.case import Facts
from ledger.rulebook.deadlines import (
    Due,
    Timing,
    due_before,
    due_in_season,
    reprimand_window,
    timeliness,
)
from ledger.rulebook.eligibility import (
    ANY_HEADLINES,
    Headline,
    assess,
    conditions_to_confirm,
    grade_of,
)
from ledger.rulebook.formulas import (
    Band,
    Counted,
    FormulaInput,
    Graded,
    Measure,
    Quantitative,
    rule_problems,
)
from ledger.rulebook.leaf import OUTSIDE_BASE, Leaf
from ledger.rulebook.placing import Entrant, fill_places, omitted_awards
from ledger.rulebook.quorum import quorum
from ledger.rulebook.regulation import DisciplineForm, Duty, Lead, Regulation
from ledger.rulebook.scale import ZERO_POINTS, Scale
from ledger.rulebook.tariffs import discipline_tariff, late_report_tariff, reprimand_tariff

_Answer = dict[str, Any]
_Faults = Iterator[tuple[str, Path]]
_Count = Annotated[int, Field(ge=1)]
_UNDECIDED = "undecided"
_NO_SCORER = ""
_MOST_UNITS = 100
_TIMINGS = {
    "IN_TIME": "đúng hạn",
    "ON_BOUNDARY_DAY": "vào đúng ngày giới hạn",
    "TOO_EARLY": "sớm hơn ngày đầu",
    "SPECIAL": "chỉ còn hạn của trường hợp đặc biệt",
    "LATE": "chậm",
}
_FIGURES = {"total": "tổng", "base": "điểm tiêu chí", "bonus": "thưởng", "penalty": "trừ"}
_YES_NO = {"quorate": ("đủ số dự họp", "không đủ số dự họp"), "passed": ("đủ phiếu", "thiếu phiếu")}


class CaseOutcome(NamedTuple):
    """A case with its expected and its found answer in words, and the grounds that were found."""

    says: str
    expected: str
    found: str
    passed: bool
    grounds: tuple[str, ...] = ()

    @property
    def failure(self) -> str:
        """Return what to tell the author of a case that fails."""
        grounds = f" ({'; '.join(self.grounds)})" if self.grounds else ""
        return (
            f"trường hợp tính thử {quote_value(self.says)} "
            f"ghi là: {self.expected}; theo quy định thì: "
            f"{self.found}{grounds}. Hãy sửa trường hợp này hoặc quy định cho đúng văn bản"
        )


class WorkedCase(Value):
    """What every kind of case has and does."""

    says: str
    expect: Any

    def expected(self) -> _Answer:
        """Return the parts of the answer that the case states."""
        return dict(self.expect.model_dump(exclude_unset=True))

    def faults(self, rules: Regulation) -> _Faults:
        """Yield what keeps the case from being run under a regulation, with its place."""
        del rules
        yield from ()

    def run(self, rules: Regulation) -> _Answer:
        """Return the whole answer of the rules; `grounds` are sentences that explain it."""
        raise NotImplementedError


def _unknown_code_faults(
    code: str | None, rows: Collection[Any], label: str, *path: str | int
) -> _Faults:
    names_by_code = {row.code: row.name for row in rows}
    if code and code not in names_by_code:
        yield (
            (
                f"quy định không có {label} {quote_value(code)}; "
                f"{describe_choices(code, names_by_code)}"
            ),
            path,
        )


def _faults_of_facts(facts: AssessmentRequest, rules: Regulation, *path: str | int) -> _Faults:
    yield from _unknown_code_faults(
        facts.requested, rules.awards, "hình thức khen thưởng", *path, "requested"
    )
    yield from _unknown_code_faults(facts.grade, rules.grades, "bậc xếp loại", *path, "grade")
    for code in facts.conditions:
        yield from _unknown_code_faults(
            code, conditions_to_confirm(rules), "điều kiện", *path, "conditions"
        )
    yield from _scale_faults(facts.scale, rules, *path)


def _scale_faults(scale: Decimal | None, rules: Regulation, *path: str | int) -> _Faults:
    if scale is None and rules.scale.total == "CRITERIA":
        yield 'thang điểm là tổng của bộ tiêu chí, nên phải ghi thêm như scale = "120.00"', path
    elif scale is not None and scale <= 0:
        yield "thang điểm phải lớn hơn 0", (*path, "scale")


class _ExpectedVerdict(Value):
    headline: Headline | None = None
    award: str | None = None
    grade: str | None = None


class _FactsCase(WorkedCase):
    """What one unit can get."""

    facts: AssessmentRequest
    expect: _ExpectedVerdict

    def faults(self, rules: Regulation) -> _Faults:
        yield from _faults_of_facts(self.facts, rules, "facts")
        yield from _unknown_code_faults(
            self.expect.award, rules.awards, "hình thức", "expect", "award"
        )
        yield from _unknown_code_faults(
            self.expect.grade, rules.grades, "bậc xếp loại", "expect", "grade"
        )
        if self.expected().keys() - {"grade"} and not self.facts.requested:
            yield "chưa ghi đơn vị được đề nghị hình thức nào (requested)", ("facts",)

    def run(self, rules: Regulation) -> _Answer:
        facts = self.facts.facts()
        grading = grade_of(facts, rules)
        answer: _Answer = {"grade": grading.grade or ""}
        findings = [*grading.findings]
        if self.facts.requested:
            verdict = assess(facts, rules)
            answer |= {"headline": verdict.headline, "award": verdict.award or ""}
            findings += verdict.findings
        return answer | {"grounds": [finding.says for finding in findings]}


class _Figures(Value):
    base: Points = ZERO_POINTS
    bonus: Points = ZERO_POINTS
    penalty: Points = ZERO_POINTS
    reach: Points | None = None
    scale: Points | None = None


class _Criterion(Value):
    """A measured criterion (`target`, `result`), a counted one (`each`), or one in `bands`.

    `type` says to which sum the last two go. Without it, points below zero are a deduction, `each`
    is bonus, and `bands` are a criterion within the scale.
    """

    max: Points
    target: Measure | None = None
    result: Measure | None = None
    lower_is_better: bool = False
    surplus_percent: Annotated[int, Field(ge=1, le=100)] | None = None
    each: Points | None = None
    count: int = 1
    start: Points | None = None
    bands: tuple[Band, ...] = ()
    type: Literal["per_occurrence", "graded", "bonus", "penalty"] | None = None

    def leaf(self) -> Leaf | None:
        """Return it as a scorecard's criterion if it is counted or in bands, and else None."""
        if self.each is not None:
            kind = self.type or ("penalty" if self.each < 0 else "bonus")
            # `Counted` has no kind "graded"; `rule_problems` reports that mismatch to the author.
            rule_kind = "per_occurrence" if kind == "graded" else kind
            rule = Counted(kind=rule_kind, each=self.each, start=self.start)
            return Leaf(kind, self.max, _NO_SCORER, rule=rule)
        if self.bands:
            kind = self.type or ("penalty" if any(b.points < 0 for b in self.bands) else "graded")
            return Leaf(kind, self.max, _NO_SCORER, rule=Graded(kind="graded", bands=self.bands))
        return None

    def parts(self) -> dict[str, Decimal]:
        """Return its points, as the parts of a total to which they go."""
        if leaf := self.leaf():
            measurement = self.result if self.each is None else str(self.count)
            part = leaf.type if leaf.type in OUTSIDE_BASE else "base"
            return {part: _formula_points(leaf, measurement)}
        rule = Quantitative(
            kind="quantitative",
            formula="LINEAR_CAPPED",
            target=self.target,
            lower_is_better=self.lower_is_better or None,
            surplus_percent=self.surplus_percent,
        )
        points = _formula_points(Leaf(rule.kind, self.max, _NO_SCORER, rule=rule), self.result)
        return {"base": min(points, self.max), "surplus": max(points - self.max, ZERO_POINTS)}


def _formula_points(leaf: Leaf, measurement: str | None) -> Decimal:
    """Compute a criterion's points by its formula; a case names neither criterion nor unit."""
    formula_input = FormulaInput(unit="", entered=measurement)
    points, _ = leaf.resolve_points(criterion="", points=None, measurement=formula_input)
    return points


class _ExpectedFigures(Value):
    total: Points | None = None
    base: Points | None = None
    bonus: Points | None = None
    penalty: Points | None = None
    grade: str | None = None


class _FiguresCase(WorkedCase):
    """What sums and single criteria come to."""

    figures: _Figures = _Figures()
    criteria: tuple[_Criterion, ...] = ()
    expect: _ExpectedFigures

    def faults(self, rules: Regulation) -> _Faults:
        yield from _unknown_code_faults(
            self.expect.grade, rules.grades, "bậc xếp loại", "expect", "grade"
        )
        yield from _scale_faults(self.figures.scale, rules, "figures")
        if self.figures.penalty > 0:
            yield 'điểm trừ viết là số âm, như "-1.25"', ("figures", "penalty")
        if self.figures.reach is not None and self.figures.reach <= 0:
            yield "số điểm các tiêu chí áp dụng phải lớn hơn 0", ("figures", "reach")
        for index, row in enumerate(self.criteria):
            leaf = row.leaf()
            if leaf and leaf.rule and (row.type or row.bands):
                for says in rule_problems(f"thứ {index + 1}", leaf.type, leaf.max, leaf.rule):
                    yield says, ("criteria", index)
            elif row.type:
                yield "loại (type) chỉ dùng cùng each hoặc bands", ("criteria", index, "type")
            elif not leaf and not (row.result and Decimal(row.target or 0) > 0):
                says = (
                    "cần chỉ tiêu (target) lớn hơn 0 và kết quả (result), hoặc điểm mỗi lần (each)"
                )
                yield says, ("criteria", index)

    def run(self, rules: Regulation) -> _Answer:
        sums = self.figures.model_dump(include={"base", "bonus", "penalty"}) | {
            "surplus": ZERO_POINTS
        }
        for criterion in self.criteria:
            for part, points in criterion.parts().items():
                sums[part] += points
        scale = Scale.under(rules.scale, self.figures.scale)
        tally = scale.tally(**sums, reach=self.figures.reach, bonus_inside=rules.scale.bonus_inside)
        grading = grade_of(Facts("", tally.total, scale=scale.total), rules)
        grounds = [limit.says for limit in tally.limits]
        return tally._asdict() | {"grade": grading.grade or "", "grounds": grounds}


class _Season(Value):
    starts_on: date
    ends_on: date
    kind: Literal["CALENDAR", "SCHOOL"] | None = None
    """If left out, a season that runs into the next calendar year is a school year."""


class _ExpectedDue(Value):
    first: date | None = None
    last: date | None = None
    timing: Timing | None = None
    days: int | None = None


class _DueCase(WorkedCase):
    """When something is due, and whether it was done in time."""

    due: Duty | Lead | Literal["REPRIMANDS"]
    season: _Season | None = None
    conference: date | None = None
    done_on: date | None = None
    expect: _ExpectedDue

    def faults(self, rules: Regulation) -> _Faults:
        rows = (*rules.deadlines, *rules.leads, *rules.windows)
        yield from _unknown_code_faults(self.due, rows, "thời hạn", "due")
        leads = any(lead.code == self.due for lead in rules.leads)
        if leads and not self.conference:
            yield "chưa ghi ngày hội nghị tổng kết (conference)", ("due",)
        if any(deadline.code == self.due for deadline in rules.deadlines) and not self.season:
            yield "chưa ghi năm thi đua: season = { starts_on = …, ends_on = … }", ("due",)
        if self.season and self.season.ends_on < self.season.starts_on:
            yield "ngày cuối năm thi đua ở trước ngày đầu", ("season",)
        needs_day = self.due == "REPRIMANDS" or {"timing", "days"} & {*self.expected()}
        if needs_day and not self.done_on:
            yield "chưa ghi ngày làm việc đó (done_on)", ("expect",)

    def run(self, rules: Regulation) -> _Answer:
        when = self._when(rules)
        if when is None:
            return {"grounds": ["thời hạn này không rơi vào năm thi đua đã ghi"]}
        answer = {"first": when.opens, "last": when.last}
        return answer | (timeliness(self.done_on, when)._asdict() if self.done_on else {})

    def _when(self, rules: Regulation) -> Due | None:
        match self.due, self.season:
            case ("NOTICE" | "PREPARATORY") as lead, _ if self.conference:
                return due_before(lead, conference=self.conference, regulation=rules)
            case "REPRIMANDS", _ if self.done_on:
                return reprimand_window(self.done_on, rules)
            case _, _Season(starts_on=first, ends_on=last, kind=kind):
                duty = next(d.code for d in rules.deadlines if d.code == self.due)
                school = kind == "SCHOOL" if kind else first.year < last.year
                return due_in_season(duty, first, last, school=school, regulation=rules)
        return None


class _Meeting(Value):
    members: _Count
    present: int
    council: bool = False


class _ExpectedQuorum(Value):
    quorate: bool


class _MeetingCase(WorkedCase):
    """Whether enough members came."""

    meeting: _Meeting
    expect: _ExpectedQuorum

    def faults(self, rules: Regulation) -> _Faults:
        del rules
        if self.meeting.present > self.meeting.members:
            yield "số dự họp nhiều hơn số thành viên", ("meeting", "present")

    def run(self, rules: Regulation) -> _Answer:
        count = quorum(**self.meeting.model_dump(), regulation=rules)
        return {"quorate": count.met, "grounds": [f"cần {count.needed} thành viên dự"]}


class _Ballot(Value):
    award: str
    members: _Count
    votes: int
    cluster: bool = False


class _ExpectedBallot(Value):
    passed: bool


class _BallotCase(WorkedCase):
    """Whether an award got enough votes."""

    ballot: _Ballot
    expect: _ExpectedBallot

    def faults(self, rules: Regulation) -> _Faults:
        yield from _unknown_code_faults(
            self.ballot.award, rules.awards, "hình thức", "ballot", "award"
        )

    def run(self, rules: Regulation) -> _Answer:
        ballot = self.ballot
        min_votes = votes_needed(ballot.award, ballot.members, rules, of_cluster=ballot.cluster)
        return {"passed": ballot.votes >= min_votes, "grounds": [f"cần {min_votes} phiếu"]}


class _Charge(Value):
    on: Literal["REPRIMAND", "REMINDER", "DISCIPLINE", "LATE_REPORT"]
    days: int = 1
    form: DisciplineForm = "REPRIMAND"
    leader: bool = False
    chief: bool = False


class _ExpectedPenalty(Value):
    penalty: Points


class _TariffCase(WorkedCase):
    """What a reprimand, a discipline or a late report costs."""

    tariff: _Charge
    expect: _ExpectedPenalty

    def run(self, rules: Regulation) -> _Answer:
        charge = self.tariff
        row = {
            "REPRIMAND": reprimand_tariff(rules),
            "REMINDER": reprimand_tariff(rules, "NHAC_NHO"),
            "DISCIPLINE": discipline_tariff(
                rules, charge.form, leader=charge.leader, chief=charge.chief
            ),
            "LATE_REPORT": late_report_tariff(rules, charge.days),
        }[charge.on]
        return {"penalty": row.points if row else ZERO_POINTS}


class _Unit(AssessmentRequest):
    code: str
    women: int | None = None
    people: _Count | None = None
    criteria: Mapping[str, Points] = {}


class _UnitsCase(WorkedCase):
    """Which of several units get each award or grade; `places` are those of the annual guidance."""

    units: tuple[_Unit, ...]
    places: Mapping[str, int] = {}
    expect: Mapping[str, tuple[str, ...]]

    def expected(self) -> _Answer:
        return {code: sorted(units) for code, units in self.expect.items()}

    def faults(self, rules: Regulation) -> _Faults:
        codes = Counter(unit.code for unit in self.units)
        if len(self.units) > _MOST_UNITS:
            yield f"có {len(self.units)} đơn vị; chấp nhận tối đa {_MOST_UNITS}", ("units",)
        for index, unit in enumerate(self.units):
            yield from _faults_of_facts(unit, rules, "units", index)
            if codes[unit.code] > 1:
                yield f"đơn vị {quote_value(unit.code)} ghi hai lần", ("units",)
        for code in self.places:
            yield from _unknown_code_faults(code, rules.awards, "hình thức", "places", code)
        for code, units in self.expect.items():
            if code != _UNDECIDED:
                levels = (*rules.awards, *rules.grades)
                yield from _unknown_code_faults(
                    code, levels, "hình thức hay bậc xếp loại", "expect", code
                )
            for unit_code in (unit_code for unit_code in units if unit_code not in codes):
                says = (
                    f"trường hợp này không có đơn vị {quote_value(unit_code)}; "
                    f"{describe_choices(unit_code, [*codes])}"
                )
                yield says, ("expect", code)

    def run(self, rules: Regulation) -> _Answer:
        entrants = [
            Entrant(unit.code, unit.facts(), unit.women, unit.people, criteria=unit.criteria)
            for unit in self.units
        ]
        # If the case gives quotas, no unit is put forward for the awards that they leave out.
        awards_not_on_offer = omitted_awards(rules, self.places) if self.places else ()
        no_requests = dict.fromkeys(awards_not_on_offer, ())
        placing = fill_places(entrants, rules, quotas=self.places, requests=no_requests)
        answer: dict[str, list[str]] = {code: [] for code in (*rules.rank, *rules.grade_rank)}
        for unit, grading in placing.grades.items():
            if (grade := grading.grade or "") in answer:
                answer[grade].append(unit)
        # Units `inside` hold a slot of the award; `contending` ones may yet get one.
        answer |= {code: [*places.inside] for code, places in placing.awards.items()}
        answer[_UNDECIDED] = [
            *{unit for places in placing.awards.values() for unit in places.contending}
        ]
        return {code: sorted(units) for code, units in answer.items()}


_KINDS: Mapping[str, type[WorkedCase]] = {
    "facts": _FactsCase,
    "figures": _FiguresCase,
    "criteria": _FiguresCase,
    "units": _UnitsCase,
    "due": _DueCase,
    "meeting": _MeetingCase,
    "ballot": _BallotCase,
    "tariff": _TariffCase,
}
"""The kinds of cases, by the key that tells them apart."""


def run_worked_case(
    table: Mapping[str, Any], index: int, rules: Regulation | None, faults: FaultList
) -> CaseOutcome | None:
    """Read the case at an index of `[[cases]]`, and run it; None if it or the rules are faulty."""
    case_path = ("cases", index)
    kind = _kind_of_case(table)
    if kind is None:
        if not faults.has_at_or_below(*case_path):
            faults.add(
                f"trường hợp tính thử chưa có dữ kiện; cần một trong: {', '.join(_KINDS)}",
                *case_path,
            )
        return None
    valid_part_of_table(kind, table, case_path, faults)  # called for the faults that it adds
    if table.get("expect") == {}:
        faults.add("chưa ghi kết quả đúng của trường hợp tính thử", *case_path, "expect")
    if rules is None or faults.has_at_or_below(*case_path):
        return None
    try:
        case = kind.model_validate(table)
        for says, path in case.faults(rules):
            faults.add(says, *case_path, *path)
        if faults.has_at_or_below(*case_path):
            return None
        full_answer = case.run(rules)
    except ValidationError as invalid:
        add_validation_errors(invalid, case_path, faults)
        return None
    except LedgerError as refused:
        faults.add(f"trường hợp tính thử không tính được: {refused.says}", *case_path)
        return None
    expected = case.expected()
    answer = {key: full_answer.get(key) for key in expected}
    grounds = tuple(dict.fromkeys(full_answer.get("grounds", ())))
    outcome = CaseOutcome(
        case.says, _in_words(expected, rules), _in_words(answer, rules), answer == expected, grounds
    )
    if not outcome.passed:
        faults.add(outcome.failure, *case_path, "expect")
    return outcome


def _kind_of_case(table: Mapping[str, Any]) -> type[WorkedCase] | None:
    """Return the model that one of a case's keys selects, failing that a misspelt key; or None."""
    corrected_keys = (closest_spelling(key, _KINDS) or "" for key in table)
    return next((_KINDS[key] for key in chain(table, corrected_keys) if key in _KINDS), None)


def _in_words(answer: _Answer, rules: Regulation) -> str:
    return "; ".join(_part_in_words(key, value, rules) for key, value in answer.items())


def _part_in_words(key: str, value: Any, rules: Regulation) -> str:  # noqa: ANN401 — a part of an answer
    """Describe one entry of an answer in Vietnamese; its type shows which kind of case gave it."""
    match value:
        case list():  # the units that get the award or grade `key`, or are tied
            label = "bằng điểm, chưa phân định" if key == _UNDECIDED else level_name(rules, key)
            says = f"{label}: {', '.join(value) or 'không đơn vị nào'}"
        case bool():
            yes, no = _YES_NO[key]
            says = yes if value else no
        case int():  # days late or early
            says = f"{value} ngày"
        case Decimal():
            says = (
                f"{_FIGURES[key]} {viet(abs(value) if key == 'penalty' and value < 0 else value)}"
            )
        case date():
            says = f"{'từ' if key == 'first' else 'hạn cuối'} ngày {viet_day(value)}"
        case None:  # the deadline has no such day
            says = "không có ngày nào"
        case "":  # no award, or no grade
            says = "không được hình thức nào" if key == "award" else "chưa xếp loại được"
        case _:
            names = {"headline": ANY_HEADLINES, "timing": _TIMINGS}
            says = names[key][value] if key in names else level_name(rules, value)
    return says
