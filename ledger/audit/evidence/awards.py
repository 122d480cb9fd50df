"""Recompute for which awards a unit is eligible, from a bundle's events and regulation.

The facts come from the unit's conduct record, inspections and prosecutions, party rating, grade
and scorecard; the rules come from the regulation's file. Ranks and quotas depend on other
units, so they are left out. This does not share code with the ledger's rulebook on purpose, so
that two independent programs must agree.

Awards form a ladder, and a rung is an index in it, 0 being the highest. A title "beside" the
ladder is judged alone. A ground is one recorded fact, such as a disciplinary measure, and a bar
is the restriction that it imposes. A regulation is shipped with the ledger, or is "local": issued
by an office. A bundle's files are its "parts".
"""

import tomllib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from hashlib import sha256
from typing import Any, NamedTuple

from ledger.audit.evidence.card import ReplayedCard, parse_points, valid_events
from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import TAMPERED, BundleFindings
from ledger.proofs.merkle.strict_parsing import MalformedText

REGULATION_ADOPTED_TOPIC = "season.regulation-adopted.v1"
REGULATION_ISSUED_TOPIC = "regulation.issued.v1"
GRADE_DECIDED_TOPIC = "grade.decided.v1"

_PARTY_LEVELS = ("EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED")
_DISCIPLINE_FORMS = (
    "REPRIMAND",
    "WARNING",
    "DEMOTION",
    "SUSPENSION",
    "DISMISSAL",
    "FORCED_RESIGNATION",
)
_PERMITTED_RATERS = ("DISTRICT_PARTY_COMMITTEE", "AGENCY_PARTY_COMMITTEE", None)
_INSPECTION_STATUSES = {"CLEAN": "CONCLUDED_CLEAN", "REMEDIATION_REQUIRED": "REMEDIATION_PENDING"}

Ground = dict[str, Any]
"""The facts of the events about one ground. `counts` is whether it counts against the unit."""
_RuleTable = dict[str, Any]
"""One table of a regulation's TOML file: an award, a grade, or the effect of a kind of ground."""


def rules_name(regulation: str) -> str:
    """Return the name of the part that contains the text of a regulation."""
    return f"rules/{regulation}.toml"


def check_issued_regulation(
    regulation: str,
    parts: dict[str, bytes],
    events: Sequence[BundleEvent],
    findings: BundleFindings,
) -> bool:
    """Return whether an office issued a regulation; report an included text that differs."""
    name = rules_name(regulation)
    stream = f"regulation/{regulation}"
    issues = [
        event
        for event in events
        if (event.stream, event.topic) == (stream, REGULATION_ISSUED_TOPIC)
    ]
    if not issues:
        return False
    issue = issues[0]
    facts = issue.facts
    text = parts.get(name, b"")
    if text != facts["text"].encode() or sha256(text).hexdigest() != facts["digest"]:
        findings.add(TAMPERED, name, f"không phải văn bản ban hành ở sự kiện {issue.position}")
        return True
    # "<title>, issued at event N under <document>; taken over verbatim from <source>"
    remark = f"«{facts['title']}», ban hành ở sự kiện {issue.position}"
    remark += f" theo {facts['document']['printed']}"
    if source := facts.get("taken_from"):
        remark += f"; tiếp nhận nguyên văn từ {source}, mã SHA-256 {facts['digest']}"
    findings.remark("quy định", remark)
    return True


def ranking_caveats(rules: dict[str, Any]) -> Iterator[str]:
    """Yield a Vietnamese caveat for each award or grade that depends on other units."""
    for rule in (*rules.get("awards", ()), *rules.get("grades", ())):
        has_rank_or_quota = rule.get("by_place") or "places" in rule or "at_most" in rule
        if has_rank_or_quota:
            yield (
                f"«{rule['name']}» xét theo thứ hạng hoặc số lượng; gói chỉ có một đơn vị nên chỉ "
                "chứng minh điều kiện của đơn vị đó, không chứng minh thứ hạng hay còn suất"
            )


def rules_in_force(
    parts: dict[str, bytes], season: Sequence[BundleEvent], findings: BundleFindings
) -> tuple[str, dict[str, Any]] | None:
    """Return the id and rules of the season's last regulation; None if the bundle lacks it.

    Also report each included regulation whose hash the season did not record when adopting it.
    """
    adoptions = sorted(
        (event.facts["from_day"], event.facts["regulation"], event.facts["digest"])
        for event in valid_events(season)
        if event.topic == REGULATION_ADOPTED_TOPIC
    )
    pinned_texts = {(rules_name(regulation), digest) for _, regulation, digest in adoptions}
    for name in sorted(name for name in parts if name.startswith("rules/")):
        if (name, sha256(parts[name]).hexdigest()) not in pinned_texts:
            findings.add(TAMPERED, name, "không phải văn bản mà năm thi đua đã ghim")
    if not adoptions:
        return None
    _, last_adopted, _ = adoptions[-1]
    regulation = str(last_adopted)
    text = parts.get(rules_name(regulation))
    if text is None:
        return None
    try:
        return regulation, tomllib.loads(text.decode("utf-8-sig"))
    except (RecursionError, ValueError) as error:
        raise MalformedText(rules_name(regulation), f"không đọc được: {error}") from None


@dataclass
class ReplayedCase:
    """Everything that affects a unit's awards. The grounds are keyed by their codes.

    `rating` is the level at which the unit's party organisation was rated, and `replacements` give
    a level that stands in for it. `scale` is the scorecard's full score.
    """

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
    """Whether a criterion scored 0; None if that is not known."""
    no_self_score: bool = False
    confirmed: dict[str, bool] = field(default_factory=dict)
    """Whether a condition applies, of those that the person in charge has answered."""
    grade: str | None = None

    def apply(self, event: BundleEvent, unit: str) -> None:
        """Apply the next event of the unit's conduct record, or of a matter that concerns it."""
        _, _, topic = event.topic.partition(".")
        facts = event.facts
        # An exception to a deferral names its inspection in `ground`.
        code = facts.get("ground") if topic.startswith("deferral-") else facts.get("code")
        if topic == "conditions-confirmed.v1":
            self.confirmed |= {
                answer["condition"]: answer["applies"] for answer in facts["answers"]
            }
        elif topic in _OPENING_TOPICS:
            grounds = getattr(self, _OPENING_TOPICS[topic])
            grounds[code] = {"counts": True, **facts}
        elif topic in _CHANGES:
            attributes, changed_fields = _CHANGES[topic]
            for attribute in attributes:
                ground = getattr(self, attribute).get(code)
                if ground is None:
                    continue
                ground.update(changed_fields(facts, unit))
                if ground.get("annulled"):  # It stays so, whichever unit it is attributed to later.
                    ground["counts"] = False


_OPENING_TOPICS = {
    "inspection-opened.v1": "inspections",
    "discipline-recorded.v1": "disciplines",
    "prosecution-recorded.v1": "prosecutions",
    "shortcoming-found.v1": "shortcomings",
    "condition-replaced.v1": "replacements",
    "opened.v1": "matters",
}
"""For each event that records a new ground, the attribute of `ReplayedCase` that holds it."""
_INSPECTIONS = ("inspections",)
_CHANGES: dict[str, tuple[tuple[str, ...], Callable[[dict[str, Any], str], Ground]]] = {
    "inspection-concluded.v1": (
        _INSPECTIONS,
        lambda facts, _: {"status": _INSPECTION_STATUSES[facts["outcome"]]},
    ),
    "remediation-completed.v1": (_INSPECTIONS, lambda *_: {"status": "REMEDIATED"}),
    "deferral-exception-approved.v1": (_INSPECTIONS, lambda *_: {"excepted": True}),
    "deferral-exception-revoked.v1": (_INSPECTIONS, lambda *_: {"excepted": False}),
    "discipline-annulled.v1": (("disciplines",), lambda *_: {"annulled": True}),
    "prosecution-advanced.v1": (("prosecutions",), lambda facts, _: {"stage": facts["after"]}),
    "prosecution-ended.v1": (("prosecutions",), lambda facts, _: {"ended": facts["outcome"]}),
    "attributed.v1": (
        ("disciplines", "prosecutions"),
        lambda facts, unit: {"counts": facts["after"] == unit},
    ),
    "shortcoming-withdrawn.v1": (("shortcomings",), lambda *_: {"counts": False}),
    "condition-replacement-withdrawn.v1": (("replacements",), lambda *_: {"counts": False}),
    "concluded.v1": (("matters",), lambda facts, _: {"violation": facts["violation"]}),
}
"""For each event that changes a ground: where to look for it, and (facts, unit) -> new fields."""


def case_of(
    events: Sequence[BundleEvent], subject: dict[str, str], card: ReplayedCard
) -> ReplayedCase:
    """Return a unit's case from the bundle's events and its replayed scorecard."""
    season = subject["season"]
    unit = subject["unit"]
    is_scored = bool(card.layers_reached)  # A layer is a stage of scoring; the last one counts.
    last_layer = card.layers[-1] if is_scored else "COUNCIL"
    case = ReplayedCase(points=card.total(last_layer) if is_scored else None)
    if card.lines:
        case.scale = parse_points(card.scale["total"])
        case.zero = card.has_zero(last_layer)
    case.no_self_score = card.unsent or (card.stage != "EMPTY" and not is_scored)

    for event in valid_events(_stream_history(events, f"grade/{season}/{unit}")):
        if event.topic == GRADE_DECIDED_TOPIC:
            case.grade = event.facts["grade"]
    for kind in ("conduct", "matter"):
        for event in valid_events(_stream_history(events, f"{kind}/{season}/{unit}")):
            case.apply(event, unit)

    if replacements := _counted_grounds(case.replacements):
        case.rating = replacements[-1]["level"]
    if ratings := sorted(_ratings(events, season, unit)):  # A real rating overrides a replacement.
        case.rating = ratings[-1].level
        case.rated_by = ratings[-1].rated_by or None
    return case


def _stream_history(events: Sequence[BundleEvent], stream: str) -> list[BundleEvent]:
    return [event for event in events if event.stream == stream]


class _PartyRating(NamedTuple):
    """A party rating. The one that counts sorts last: official first of all, then the newest."""

    is_official: bool
    last_changed: tuple[int, int]
    level: str
    rated_by: str


def _ratings(events: Sequence[BundleEvent], season: str, unit: str) -> Iterator[_PartyRating]:
    """Yield the current party ratings that cover a unit, by folding each rating's stream."""
    prefix = f"party-rating/{season}/"
    streams = dict.fromkeys(event.stream for event in events if event.stream.startswith(prefix))
    for stream in streams:
        history = [*valid_events(_stream_history(events, stream))]
        rating: dict[str, Any] | None = None
        for event in history:
            topic = event.topic.removeprefix("party-rating.")
            facts = event.facts
            if topic in {"recorded.v1", "revised.v1"}:  # A revision has its level in `after`.
                rating = {**facts, "level": facts.get("after", facts.get("level"))}
            elif topic == "coverage-certified.v1" and rating is not None:
                rating["covers"] = [*rating["covers"], *facts["units"]]
            elif topic == "cancelled.v1":
                rating = None
        if rating is not None and unit in rating["covers"]:
            yield _PartyRating(
                is_official=rating["status"] == "OFFICIAL",
                last_changed=history[-1].order,
                level=rating["level"],
                rated_by=rating.get("evaluator", ""),
            )


def verdicts(
    case: ReplayedCase, rules: dict[str, Any], *, issued: bool = False
) -> dict[str, dict[str, str]]:
    """Return the verdict on each award that can be requested. `issued`: the regulation is local.

    A verdict has a `headline`, such as ELIGIBLE or PENDING. If known, `merit` is the award that the
    unit earned, and `award` is what is left after any lowering.
    """
    judge = _Judge(case, rules, is_local=issued)
    return {
        award["code"]: judge.verdict(rung)
        for rung, award in enumerate(judge.awards)
        if not judge.lowered_only(award)
    }


class _Bar(NamedTuple):
    """The restrictions that facts impose on a unit; combined by taking each field's maximum.

    The ceilings and `party_level` are indexes, 0 being the best. `steps` is how many rungs the
    award is lowered. The last two fields are worst cases for a scorecard that is not complete.
    """

    excluded: int = 0
    award_ceiling: int = 0
    grade_ceiling: int = 0
    party_level: int = 0
    steps: int = 0
    assumes_no_points: int = 0
    assumes_zero_criterion: int = 0


class _Outcome(NamedTuple):
    """The codes of the award earned, and of the award left after lowering it; None for no award."""

    merit: str | None = None
    award: str | None = None


def _combined_bar(*bars: _Bar) -> _Bar:
    return _Bar(*(max(values) for values in zip(_Bar(), *bars, strict=True)))


class _Judge:
    """Evaluates one unit's facts under a regulation.

    `known_bar` is the combined bar of the recorded facts. `missing_bars` has the worst-case bar of
    each fact that is not recorded yet.
    """

    def __init__(self, case: ReplayedCase, rules: dict[str, Any], *, is_local: bool) -> None:
        self.case = case
        self.rules = rules
        self.is_local = is_local
        self.awards: list[_RuleTable] = rules.get("awards", [])
        self.grades: list[_RuleTable] = rules.get("grades", [])
        self.award_rungs = {award["code"]: rung for rung, award in enumerate(self.awards)}
        self.grade_ranks = {grade["code"]: rank for rank, grade in enumerate(self.grades)}
        self.missing_bars = [_Bar(assumes_no_points=1)] if case.points is None else []
        # A grade with `no_zero` is denied to a unit that scored 0 on any criterion.
        if case.zero is None and any(grade.get("no_zero") for grade in self.grades):
            self.missing_bars.append(_Bar(assumes_zero_criterion=1))
        # These three generators also add to `missing_bars`.
        self.known_bar = _combined_bar(
            *self._party_bars(), *self._conduct_bars(), *self._condition_bars()
        )

    def lowered_only(self, award: _RuleTable) -> bool:
        """Return whether an award cannot be requested, and is only reached by lowering."""
        if self.is_local:
            return bool(award.get("lowered_only"))
        return "threshold" not in award  # That is how shipped files mark it.

    def verdict(self, requested_rung: int) -> dict[str, str]:
        """Return the verdict on the award of a rung."""
        if self.known_bar.excluded:
            return {"headline": "EXCLUDED"}
        merit, award = self._outcome(requested_rung, self.known_bar)
        if merit is None:
            return {"headline": "NOT_ELIGIBLE"}
        pending_facts = self._deciding_missing_facts(requested_rung, merit)
        awaits_points = any(bar.assumes_no_points for bar in pending_facts)
        verdict = {} if awaits_points else {"merit": merit}
        if self._is_deferred():
            return verdict | {"headline": "DEFERRED"}
        if pending_facts:
            return verdict | {"headline": "PENDING"}
        verdict["headline"] = "ELIGIBLE" if award == merit else "DOWNGRADED"
        return verdict if award is None else verdict | {"award": award}

    def _deciding_missing_facts(self, requested_rung: int, merit: str) -> list[_Bar]:
        """Return the missing facts that could change the outcome; shipped rules wait for all."""
        if not self.is_local:
            return self.missing_bars
        best_outcome = self._outcome(requested_rung, self.known_bar)

        def would_change_outcome(*bars: _Bar) -> bool:
            worst_case = _combined_bar(self.known_bar, *bars)
            return self._outcome(requested_rung, worst_case) != best_outcome

        pending_facts = [bar for bar in self.missing_bars if would_change_outcome(bar)]
        if not pending_facts and would_change_outcome(*self.missing_bars):
            pending_facts = self.missing_bars  # They matter only together.
        # An award that goes by rank always waits for the points.
        if self.awards[self.award_rungs[merit]].get("by_place"):
            return [*pending_facts, *(bar for bar in self.missing_bars if bar.assumes_no_points)]
        return pending_facts

    # What is left of a request

    def _outcome(self, requested_rung: int, bar: _Bar) -> _Outcome:
        """Return what a unit under `bar` gets if it requests the award of a rung."""
        request = self.awards[requested_rung]
        if bar.excluded:
            return _Outcome()
        if not request.get("beside"):
            return self._ladder_outcome(requested_rung, bar)
        # A title beside the ladder is never lowered.
        if requested_rung >= bar.award_ceiling and self._meets(request, bar):
            return _Outcome(merit=request["code"], award=request["code"])
        return _Outcome()

    def _ladder_outcome(self, requested_rung: int, bar: _Bar) -> _Outcome:
        """Find the first award, from a rung down, that the unit may have; then lower it."""
        ladder = [award for award in self.awards[requested_rung:] if not award.get("beside")]
        met_higher_award = False
        for index, award in enumerate(ladder):
            rung = self.award_rungs[award["code"]]
            # An award that cannot be requested is still earned if a ceiling pushes the unit to it.
            is_pushed_down_here = met_higher_award and rung == bar.award_ceiling
            if self.lowered_only(award) and not is_pushed_down_here:
                continue
            if not self._meets(award, bar):
                continue
            if rung < bar.award_ceiling:  # It is above the ceiling.
                met_higher_award = True
                continue
            lower_awards = ladder[index + bar.steps :]
            codes = (lower["code"] for lower in lower_awards if self._meets(lower, bar))
            return _Outcome(merit=award["code"], award=next(codes, None))
        return _Outcome()

    def _meets(self, award: _RuleTable, bar: _Bar, being_checked: tuple[str, ...] = ()) -> bool:
        """Return whether the unit has the points, party rating, grade and titles an award needs.

        `being_checked` has the awards that led to this one, so that circular needs come to an end.
        """
        if "party_least" in award and bar.party_level > _PARTY_LEVELS.index(award["party_least"]):
            return False
        needs = award.get("needs", ())  # codes of grades (any will do) and of titles (all needed)
        being_checked = (*being_checked, award["code"])
        accepted_ranks = [self.grade_ranks[code] for code in needs if code in self.grade_ranks]
        if accepted_ranks and self._grade_rank(bar) > max(accepted_ranks):
            return False
        title_rungs = [
            self.award_rungs[code]
            for code in needs
            if code in self.award_rungs and code not in being_checked
        ]
        return self._reaches_threshold(award, bar) and all(
            rung >= bar.award_ceiling and self._meets(self.awards[rung], bar, being_checked)
            for rung in title_rungs
        )

    def _grade_rank(self, bar: _Bar) -> int:
        """Return the rank of the decided grade, else of the earned one; past the last for none."""
        if self.case.grade in self.grade_ranks:
            return self.grade_ranks[self.case.grade]
        has_zero = self.case.zero or bar.assumes_zero_criterion
        for rank, grade in enumerate(self.grades):
            is_allowed = rank >= bar.grade_ceiling
            fails_on_zero = grade.get("no_zero") and has_zero
            if is_allowed and self._reaches_threshold(grade, bar) and not fails_on_zero:
                return rank
        return len(self.grades)

    def _reaches_threshold(self, rule: _RuleTable, bar: _Bar) -> bool:
        """Return whether the points reach a threshold; on another scale, the same share of it."""
        least_percent = Decimal(str(rule.get("threshold_percent", 0)))
        least_points = Decimal(str(rule.get("threshold", 0)))
        points = self.case.points
        if points is None:  # Assume the best, unless `bar` asks for the worst case.
            return not (bar.assumes_no_points and (least_percent > 0 or least_points > 0))
        full_score = self.rules["scale"]["total"]  # a number, or "CRITERIA" for the scorecard's
        card_scale = self.case.scale or Decimal(str(full_score))
        rule_scale = card_scale if full_score == "CRITERIA" else Decimal(str(full_score))
        # Compare the shares by cross-multiplying, which avoids rounding.
        return (
            points * 100 >= least_percent * card_scale
            and points * rule_scale >= least_points * card_scale
        )

    # What each fact does

    def _bar(self, rule: _RuleTable, *, excludes: bool = False) -> _Bar:
        """Return the bar that a rule imposes: exclusion, a ceiling, or lowering by steps."""
        ceiling = rule.get("ceiling", "")  # the code of an award or of a grade
        return _Bar(
            excluded=excludes or rule.get("excludes", False),
            award_ceiling=self.award_rungs.get(ceiling, 0),
            grade_ceiling=self.grade_ranks.get(ceiling, 0),
            steps=rule.get("steps", 0),
        )

    def _party_bars(self) -> Iterator[_Bar]:
        """Yield the party rating's bars; without a rating, add its worst case to `missing_bars`."""
        levels = self.rules.get("party_levels", ())
        rating = self.case.rating
        if not levels:
            return
        if rating is None:
            worst_level = _Bar(party_level=len(_PARTY_LEVELS) - 1)
            self.missing_bars.append(_combined_bar(worst_level, *map(self._bar, levels)))
            return
        # By default, shipped regulations accept only a party committee's rating.
        only_committee = self.rules.get("party_committee_rates", not self.is_local)
        if not only_committee or self.case.rated_by in _PERMITTED_RATERS:
            yield _Bar(party_level=_PARTY_LEVELS.index(rating))
        else:
            yield _Bar(party_level=len(_PARTY_LEVELS))  # below every level that an award can need
        yield from (self._bar(level) for level in levels if level["code"] == rating)

    def _conduct_bars(self) -> Iterator[_Bar]:
        """Yield the bars of the unit's shortcomings, disciplinary measures and prosecutions."""
        kinds = {shortcoming["kind"] for shortcoming in _counted_grounds(self.case.shortcomings)}
        for rule in self.rules.get("shortcomings", ()):
            if rule["code"] in kinds:
                has_own_effect = rule.get("excludes") or "ceiling" in rule
                yield self._bar(rule if has_own_effect else self.rules.get("downgrade", {}))
        for discipline in _counted_grounds(self.case.disciplines):
            yield from self._discipline_bars(discipline)
        yield from self._prosecution_bars()

    def _prosecution_bars(self) -> Iterator[_Bar]:
        """Yield a bar for each criminal case against staff that the regulation counts."""
        rule = self.rules.get("prosecution", {})
        if not rule:
            return
        for prosecution in _counted_grounds(self.case.prosecutions):
            # Investigation is the first stage, so a rule that names it covers every case.
            is_stage_covered = (
                prosecution["stage"] in rule["stages"] or "INVESTIGATION" in rule["stages"]
            )
            ending = prosecution.get("ended")
            is_lifted = ending in rule.get("lifted_by", ())
            if not is_lifted and (is_stage_covered or ending == "CONVICTED"):
                yield self._bar(rule, excludes="ceiling" not in rule)

    def _discipline_bars(self, discipline: Ground) -> Iterator[_Bar]:
        """Yield the bar of a sanction under the rules for each category that the person is in."""
        # None means that it is not recorded whether a leader is the unit's chief.
        is_chief = discipline["post"] == "CHIEF" if "post" in discipline else None
        membership = {
            "ANYONE": True,
            "LEADERS": discipline["leader"],
            "CHIEFS": discipline["leader"] and is_chief,
        }
        for category, is_member in membership.items():
            rule = self._discipline_rule(discipline, category)
            if rule is None:
                continue
            if is_member is None:
                self.missing_bars.append(self._bar(rule))
            elif is_member:
                yield self._bar(rule)

    def _discipline_rule(self, discipline: Ground, category: str) -> _RuleTable | None:
        """Return a category's rule for this form of sanction, else its closest lighter rule."""
        rules_by_severity: dict[int, _RuleTable] = {
            _DISCIPLINE_FORMS.index(rule["code"]): rule
            for rule in self.rules.get("discipline_forms", ())
            if rule.get("who", "LEADERS") == category
        }
        for severity in sorted(rules_by_severity, reverse=True):
            if severity <= _DISCIPLINE_FORMS.index(discipline["form"]):
                return rules_by_severity[severity]
        return None

    def _condition_bars(self) -> Iterator[_Bar]:
        """Yield the bars of the regulation's further conditions; unanswered ones are missing."""
        for rule in self.rules.get("conditions", ()):
            applies: bool | None
            if rule.get("fact") == "NO_SELF_SCORE":  # The scorecard answers this one.
                applies = self.case.no_self_score
            else:
                applies = self.case.confirmed.get(rule["code"])
            if applies is None:
                self.missing_bars.append(self._bar(rule))
            elif applies:
                yield self._bar(rule)

    def _is_deferred(self) -> bool:
        """Return whether an unresolved inspection or matter postpones the decision."""
        deferrals = {rule["status"]: rule for rule in self.rules.get("deferrals", ())}
        for inspection in _counted_grounds(self.case.inspections):
            deferral = deferrals.get(inspection.get("status", "OPEN"))
            if deferral is None or inspection.get("excepted"):
                continue
            if inspection["signs_of_violation"] or not deferral.get("with_signs_only"):
                return True
        deferring_kinds = {rule["code"] for rule in self.rules.get("matters", ())}
        # A matter is open until its conclusion says whether there was a `violation`.
        return any(
            "violation" not in matter and matter["kind"] in deferring_kinds
            for matter in _counted_grounds(self.case.matters)
        )


def _counted_grounds(grounds: dict[str, Ground]) -> list[Ground]:
    """Return the grounds that still count against the unit."""
    return [ground for ground in grounds.values() if ground["counts"]]
