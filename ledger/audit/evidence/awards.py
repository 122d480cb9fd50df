"""Recompute for which awards a unit is eligible, from a bundle's events and regulation.

The facts come from the unit's conduct record, inspections and prosecutions, party rating, grade
and scorecard; the rules come from the regulation's file. Ranks and quotas depend on other
units, so they are left out. This does not share code with the ledger's rulebook on purpose, so
that two independent programs must agree.

Awards form a ladder, and a rung is an index in it, 0 being the highest. A title "beside" the
ladder is judged alone. A ground is one recorded fact, such as a disciplinary measure, and a bar
is the restriction that it imposes. A regulation is shipped with the ledger or issued by an
office.
"""

import tomllib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from hashlib import sha256
from typing import Any, NamedTuple

from ledger.audit.evidence.card import ReplayedCard, counting, points
from ledger.audit.evidence.events import Shown
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.proofs.merkle.reading import MalformedText

ADOPTED = "season.regulation-adopted.v1"
ISSUED = "regulation.issued.v1"
GRADED = "grade.decided.v1"

_LEVELS = ("EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED")
_FORMS = ("REPRIMAND", "WARNING", "DEMOTION", "SUSPENSION", "DISMISSAL", "FORCED_RESIGNATION")
_PERMITTED = ("DISTRICT_PARTY_COMMITTEE", "AGENCY_PARTY_COMMITTEE", None)
_INSPECTED = {"CLEAN": "CONCLUDED_CLEAN", "REMEDIATION_REQUIRED": "REMEDIATION_PENDING"}

Ground = dict[str, Any]


def rules_name(regulation: str) -> str:
    """Return the name of the part that contains the text of a regulation."""
    return f"rules/{regulation}.toml"


def is_issued(
    regulation: str, parts: dict[str, bytes], events: Sequence[Shown], findings: BundleFindings
) -> bool:
    """Return whether an office issued a regulation; the included text must be the one it issued."""
    name, stream = rules_name(regulation), f"regulation/{regulation}"
    issues = [event for event in events if (event.stream, event.topic) == (stream, ISSUED)]
    if not issues:
        return False
    facts = issues[0].facts
    text = parts.get(name, b"")
    if text != facts["text"].encode() or sha256(text).hexdigest() != facts["digest"]:
        findings.add(TAMPERED, name, f"không phải văn bản ban hành ở sự kiện {issues[0].position}")
    else:
        says = f"«{facts['title']}», ban hành ở sự kiện {issues[0].position}"
        says += f" theo {facts['document']['printed']}"
        if source := facts.get("taken_from"):
            says += f"; tiếp nhận nguyên văn từ {source}, mã SHA-256 {facts['digest']}"
        findings.remark("quy định", says)
    return True


def not_proven(rules: dict[str, Any]) -> Iterator[str]:
    """Yield a Vietnamese caveat for each award or grade that depends on other units."""
    for rule in (*rules.get("awards", ()), *rules.get("grades", ())):
        if rule.get("by_place") or "places" in rule or "at_most" in rule:
            yield (
                f"«{rule['name']}» xét theo thứ hạng hoặc số lượng; gói chỉ có một đơn vị nên chỉ "
                "chứng minh điều kiện của đơn vị đó, không chứng minh thứ hạng hay còn suất"
            )


def rules_in_force(
    parts: dict[str, bytes], season: Sequence[Shown], findings: BundleFindings
) -> tuple[str, dict[str, Any]] | None:
    """Return the regulation at the season's end, with its id; None if the bundle lacks it.

    Every included regulation must have the hash that the season recorded when it adopted it.
    """
    adoptions = sorted(
        (event.facts["from_day"], event.facts["regulation"], event.facts["digest"])
        for event in counting(season)
        if event.topic == ADOPTED
    )
    pinned_texts = {(rules_name(regulation), digest) for _, regulation, digest in adoptions}
    for name in sorted(name for name in parts if name.startswith("rules/")):
        if (name, sha256(parts[name]).hexdigest()) not in pinned_texts:
            findings.add(TAMPERED, name, "không phải văn bản mà năm thi đua đã ghim")
    if not adoptions:
        return None
    regulation = str(adoptions[-1][1])
    text = parts.get(rules_name(regulation))
    if text is None:
        return None
    try:
        return regulation, tomllib.loads(text.decode("utf-8-sig"))
    except (RecursionError, ValueError) as error:
        raise MalformedText(rules_name(regulation), f"không đọc được: {error}") from None


@dataclass
class ReplayedCase:
    """Everything that affects a unit's awards, by code if it has one."""

    points: Decimal | None = None
    rating: str | None = None
    rated_by: str | None = None
    inspections: dict[str, Ground] = field(default_factory=dict)
    disciplines: dict[str, Ground] = field(default_factory=dict)
    prosecutions: dict[str, Ground] = field(default_factory=dict)
    shortcomings: dict[str, Ground] = field(default_factory=dict)
    replacements: dict[str, Ground] = field(default_factory=dict)
    matters: dict[str, Ground] = field(default_factory=dict)
    scale: Decimal | None = None
    zero: bool | None = False
    no_self_score: bool = False
    confirmed: dict[str, bool] = field(default_factory=dict)
    """Whether a condition applies, of those that the person in charge has answered."""
    grade: str | None = None

    def take(self, event: Shown, unit: str) -> None:
        """Apply the next event of the unit's conduct record, or of a matter that concerns it."""
        _, _, topic = event.topic.partition(".")
        facts = event.facts
        code = facts.get("ground") if topic.startswith("deferral-") else facts.get("code")
        if topic == "conditions-confirmed.v1":
            self.confirmed |= {
                answer["condition"]: answer["applies"] for answer in facts["answers"]
            }
        if topic in _BEGIN:
            getattr(self, _BEGIN[topic])[code] = {"counts": True, **facts}
        attributes, change = _CHANGES.get(topic, ((), None))
        for grounds in (getattr(self, name) for name in attributes):
            if code in grounds and change is not None:
                grounds[code].update(change(facts, unit))
                if grounds[code].get("annulled"):  # whichever unit it is attributed to later
                    grounds[code]["counts"] = False


_BEGIN = {
    "inspection-opened.v1": "inspections",
    "discipline-recorded.v1": "disciplines",
    "prosecution-recorded.v1": "prosecutions",
    "shortcoming-found.v1": "shortcomings",
    "condition-replaced.v1": "replacements",
    "opened.v1": "matters",
}
_INSPECTIONS = ("inspections",)
_CASES = ("disciplines", "prosecutions")
_CHANGES: dict[str, tuple[tuple[str, ...], Callable[[dict[str, Any], str], Ground]]] = {
    "inspection-concluded.v1": (
        _INSPECTIONS,
        lambda facts, _: {"status": _INSPECTED[facts["outcome"]]},
    ),
    "remediation-completed.v1": (_INSPECTIONS, lambda *_: {"status": "REMEDIATED"}),
    "deferral-exception-approved.v1": (_INSPECTIONS, lambda *_: {"excepted": True}),
    "deferral-exception-revoked.v1": (_INSPECTIONS, lambda *_: {"excepted": False}),
    "discipline-annulled.v1": (_CASES[:1], lambda *_: {"annulled": True}),
    "prosecution-advanced.v1": (_CASES[1:], lambda facts, _: {"stage": facts["after"]}),
    "prosecution-ended.v1": (_CASES[1:], lambda facts, _: {"ended": facts["outcome"]}),
    "attributed.v1": (_CASES, lambda facts, unit: {"counts": facts["after"] == unit}),
    "shortcoming-withdrawn.v1": (("shortcomings",), lambda *_: {"counts": False}),
    "condition-replacement-withdrawn.v1": (("replacements",), lambda *_: {"counts": False}),
    "concluded.v1": (("matters",), lambda facts, _: {"violation": facts["violation"]}),
}
"""Which grounds an event changes, and how it changes the one that it refers to."""


def case_of(events: Sequence[Shown], subject: dict[str, str], card: ReplayedCard) -> ReplayedCase:
    """Return a unit's case from the bundle's events."""
    season, unit = subject["season"], subject["unit"]
    current = card.layers[-1] if card.reached else "COUNCIL"
    case = ReplayedCase(points=card.total(current) if card.reached else None)
    if card.lines:
        case.scale = points(card.scale["total"])
        case.zero = card.has_zero(current)
    case.no_self_score = card.unsent or (card.stage != "EMPTY" and not card.reached)
    for event in counting([e for e in events if e.stream == f"grade/{season}/{unit}"]):
        case.grade = event.facts["grade"] if event.topic == GRADED else case.grade
    for kind in ("conduct", "matter"):
        stream = f"{kind}/{season}/{unit}"
        for event in counting([e for e in events if e.stream == stream]):
            case.take(event, unit)
    replacements = [ground for ground in case.replacements.values() if ground["counts"]]
    if replacements:
        case.rating = replacements[-1]["level"]
    ratings = sorted(_ratings(events, season, unit))
    if ratings:
        _, _, case.rating, rated_by = ratings[-1]
        case.rated_by = rated_by or None
    return case


def _ratings(
    events: Sequence[Shown], season: str, unit: str
) -> Iterator[tuple[bool, tuple[int, int], str, str]]:
    """Yield a unit's current party ratings: official, when last changed, level, by whom."""
    prefix = f"party-rating/{season}/"
    streams = dict.fromkeys(e.stream for e in events if e.stream.startswith(prefix))
    for stream in streams:
        history = [event for event in events if event.stream == stream]
        rating: dict[str, Any] | None = None
        valid = [*counting(history)]
        for event in valid:
            topic, facts = event.topic.removeprefix("party-rating."), event.facts
            if topic in {"recorded.v1", "revised.v1"}:
                rating = {**facts, "level": facts.get("after", facts.get("level"))}
            elif topic == "coverage-certified.v1" and rating is not None:
                rating["covers"] = [*rating["covers"], *facts["units"]]
            elif topic == "cancelled.v1":
                rating = None
        if rating is not None and unit in rating["covers"]:
            official, evaluator = rating["status"] == "OFFICIAL", rating.get("evaluator", "")
            yield official, valid[-1].order, rating["level"], evaluator


def verdicts(
    case: ReplayedCase, rules: dict[str, Any], *, issued: bool = False
) -> dict[str, dict[str, str]]:
    """Return, for each award that can be requested, the headline, and the award if there is one.

    `merit` is the award earned before anything lowers it. `issued`: the regulation is an office's
    own, and not one that comes with the ledger.
    """
    judge = _Judge(case, rules, is_local=issued)
    return {
        award["code"]: judge.verdict(rung)
        for rung, award in enumerate(judge.awards)
        if not judge.lowered_only(award)
    }


class _Bar(NamedTuple):
    """The restrictions that facts impose on a unit; combined by taking each field's maximum.

    `award`, `grade` and `party` are the best rank still allowed, 0 being the highest. `steps`
    is how many rungs the award is lowered. `no_points` assumes that the unit has no points,
    and `zero` that a criterion scored 0.
    """

    excluded: int = 0
    award: int = 0
    grade: int = 0
    party: int = 0
    steps: int = 0
    no_points: int = 0
    zero: int = 0


def _all_of(*bars: _Bar) -> _Bar:
    return _Bar(*(max(values) for values in zip(_Bar(), *bars, strict=True)))


class _Judge:
    """Evaluates one unit's facts under a regulation.

    `known` is the combined bar of the recorded facts. `missing` has the worst-case bar of
    each fact that is not recorded yet.
    """

    def __init__(self, case: ReplayedCase, rules: dict[str, Any], *, is_local: bool) -> None:
        self.case, self.rules, self.issued = case, rules, is_local
        self.awards: list[Ground] = rules.get("awards", [])
        self.grades: list[Ground] = rules.get("grades", [])
        self.rung = {award["code"]: n for n, award in enumerate(self.awards)}
        self.rank = {grade["code"]: n for n, grade in enumerate(self.grades)}
        self.missing = [_Bar(no_points=1)] if case.points is None else []
        if case.zero is None and any(grade.get("no_zero") for grade in self.grades):
            self.missing.append(_Bar(zero=1))
        self.known = _all_of(*self._party(), *self._conduct(), *self._conditions())

    def lowered_only(self, award: Ground) -> bool:
        """Return whether only lowering reaches an award; shipped files give it no threshold."""
        return bool(award.get("lowered_only")) if self.issued else "threshold" not in award

    def verdict(self, requested_rung: int) -> dict[str, str]:
        """Return the verdict on the award of a rung."""
        if self.known.excluded:
            return {"headline": "EXCLUDED"}
        merit, award = self._outcome(requested_rung, self.known)
        if merit is None:
            return {"headline": "NOT_ELIGIBLE"}
        pending_facts = self._deciding_missing_facts(requested_rung, merit)
        verdict = {} if any(bar.no_points for bar in pending_facts) else {"merit": merit}
        if self._is_deferred():
            return verdict | {"headline": "DEFERRED"}
        if pending_facts:
            return verdict | {"headline": "PENDING"}
        verdict["headline"] = "ELIGIBLE" if award == merit else "DOWNGRADED"
        return verdict if award is None else verdict | {"award": award}

    def _deciding_missing_facts(self, requested_rung: int, merit: str) -> list[_Bar]:
        """Return the missing facts that could change the outcome; shipped rules wait for all."""
        if not self.issued:
            return self.missing
        best = self._outcome(requested_rung, self.known)

        def decide(*bars: _Bar) -> bool:
            return self._outcome(requested_rung, _all_of(self.known, *bars)) != best

        alone = [bar for bar in self.missing if decide(bar)]
        pending_facts = alone or (self.missing if decide(*self.missing) else [])
        if self.awards[self.rung[merit]].get("by_place"):  # no place without points
            return [*pending_facts, *(bar for bar in self.missing if bar.no_points)]
        return pending_facts

    # What is left of a request

    def _outcome(self, requested_rung: int, bar: _Bar) -> tuple[str | None, str | None]:
        """Return the award before and after lowering."""
        request = self.awards[requested_rung]
        if bar.excluded:
            return None, None
        if request.get("beside"):
            qualifies = requested_rung >= bar.award and self._meets(request, bar)
            return (request["code"], request["code"]) if qualifies else (None, None)
        ladder = [award for award in self.awards[requested_rung:] if not award.get("beside")]
        has_earned = False
        for index, award in enumerate(ladder):
            rung = self.rung[award["code"]]
            is_ceiling = has_earned and rung == bar.award
            if (self.lowered_only(award) and not is_ceiling) or not self._meets(award, bar):
                continue
            has_earned = True
            if rung >= bar.award:
                left = (
                    lower["code"]
                    for lower in ladder[index + bar.steps :]
                    if self._meets(lower, bar)
                )
                return award["code"], next(left, None)
        return None, None

    def _meets(self, award: Ground, bar: _Bar, asking: tuple[str, ...] = ()) -> bool:
        """Return whether the unit has the points, party rating, grade and titles an award needs."""
        if "party_least" in award and bar.party > _LEVELS.index(award["party_least"]):
            return False
        needs, asking = award.get("needs", ()), (*asking, award["code"])
        grades = [self.rank[code] for code in needs if code in self.rank]
        if grades and self._grade(bar) > max(grades):
            return False
        titles = [self.rung[code] for code in needs if code in self.rung and code not in asking]
        return self._reaches(award, bar) and all(
            rung >= bar.award and self._meets(self.awards[rung], bar, asking) for rung in titles
        )

    def _grade(self, bar: _Bar) -> int:
        """Return the rank of the decided grade, else of the earned one; past the last for none."""
        if self.case.grade in self.rank:
            return self.rank[self.case.grade]
        has_zero = self.case.zero or bar.zero
        for rank, grade in enumerate(self.grades):
            fails_on_zero = grade.get("no_zero") and has_zero
            if rank >= bar.grade and self._reaches(grade, bar) and not fails_on_zero:
                return rank
        return len(self.grades)

    def _reaches(self, rule: Ground, bar: _Bar) -> bool:
        """Return whether the points reach a threshold; on another scale, the same share of it."""
        percent, least = (Decimal(str(rule.get(n, 0))) for n in ("threshold_percent", "threshold"))
        if self.case.points is None:
            return not (bar.no_points and (percent > 0 or least > 0))
        total = self.rules["scale"]["total"]
        scale = self.case.scale or Decimal(str(total))
        rule_scale = scale if total == "CRITERIA" else Decimal(str(total))
        got = self.case.points
        return got * 100 >= percent * scale and got * rule_scale >= least * scale

    # What each fact does

    def _bar(self, rule: Ground, *, excludes: bool = False) -> _Bar:
        """Return the bar that a rule imposes: exclusion, a ceiling, or lowering by steps."""
        ceiling = rule.get("ceiling", "")
        return _Bar(
            excluded=excludes or rule.get("excludes", False),
            award=self.rung.get(ceiling, 0),
            grade=self.rank.get(ceiling, 0),
            steps=rule.get("steps", 0),
        )

    def _party(self) -> Iterator[_Bar]:
        """Yield the bars of the party rating; without a rating, add its worst case to `missing`."""
        levels, rating = self.rules.get("party_levels", ()), self.case.rating
        if not levels:
            return
        if rating is None:
            self.missing.append(_all_of(_Bar(party=len(_LEVELS) - 1), *map(self._bar, levels)))
            return
        only_committee = self.rules.get("party_committee_rates", not self.issued)
        counts = not only_committee or self.case.rated_by in _PERMITTED
        yield _Bar(party=_LEVELS.index(rating) if counts else len(_LEVELS))
        yield from (self._bar(level) for level in levels if level["code"] == rating)

    def _conduct(self) -> Iterator[_Bar]:
        case, rules = self.case, self.rules
        kinds = {shortcoming["kind"] for shortcoming in _counting(case.shortcomings)}
        for rule in rules.get("shortcomings", ()):
            if rule["code"] in kinds:
                closes = rule.get("excludes") or "ceiling" in rule
                yield self._bar(rule if closes else rules.get("downgrade", {}))
        for discipline in _counting(case.disciplines):
            yield from self._discipline(discipline)
        rule = rules.get("prosecution", {})
        for prosecution in _counting(case.prosecutions) if rule else ():
            is_stage_covered = (
                prosecution["stage"] in rule["stages"] or "INVESTIGATION" in rule["stages"]
            )
            outcome = prosecution.get("ended")
            if outcome not in rule.get("lifted_by", ()) and (
                is_stage_covered or outcome == "CONVICTED"
            ):
                yield self._bar(rule, excludes="ceiling" not in rule)

    def _discipline(self, discipline: Ground) -> Iterator[_Bar]:
        """Yield, per category of person, the bar for this sanction or the next lighter one."""
        chief = discipline["post"] == "CHIEF" if "post" in discipline else None
        belongs_to = {
            "ANYONE": True,
            "LEADERS": discipline["leader"],
            "CHIEFS": discipline["leader"] and chief,
        }
        for group, applies in belongs_to.items():
            rows = {
                _FORMS.index(row["code"]): row
                for row in self.rules.get("discipline_forms", ())
                if row.get("who", "LEADERS") == group
            }
            lighter = [n for n in rows if n <= _FORMS.index(discipline["form"])]
            if lighter and applies is None:
                self.missing.append(self._bar(rows[max(lighter)]))
            elif lighter and applies:
                yield self._bar(rows[max(lighter)])

    def _conditions(self) -> Iterator[_Bar]:
        for rule in self.rules.get("conditions", ()):
            is_derived = rule.get("fact") == "NO_SELF_SCORE"
            applies = (
                self.case.no_self_score if is_derived else self.case.confirmed.get(rule["code"])
            )
            if applies is None:
                self.missing.append(self._bar(rule))
            elif applies:
                yield self._bar(rule)

    def _is_deferred(self) -> bool:
        """Return whether an unresolved inspection or matter postpones the decision."""
        deferrals = {rule["status"]: rule for rule in self.rules.get("deferrals", ())}
        for inspection in _counting(self.case.inspections):
            deferral = deferrals.get(inspection.get("status", "OPEN"))
            if deferral is None or inspection.get("excepted"):
                continue
            if inspection["signs_of_violation"] or not deferral.get("with_signs_only"):
                return True
        deferring_kinds = {rule["code"] for rule in self.rules.get("matters", ())}
        return any(
            "violation" not in matter and matter["kind"] in deferring_kinds
            for matter in _counting(self.case.matters)
        )


def _counting(grounds: dict[str, Ground]) -> list[Ground]:
    """Return the grounds that still count against the unit."""
    return [ground for ground in grounds.values() if ground["counts"]]
