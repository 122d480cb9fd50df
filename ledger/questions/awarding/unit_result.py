"""Query: what a unit gets in a season, and why no more (kết quả của đơn vị, vì sao).

Its eligibility, its quota slot ("place") and the decisions each tell only part of that, and
mislead when read alone. So pages, the API, the terminal and printed reports all use this query.

It gives what the unit has, then its unmet conditions for the next award, or else the holder of
the last slot and the gap in points. Ties and awaited facts are open questions, not obstacles.
`stopped_at` names the step that the unit has not passed: nomination, ballot, proposal or
decision. An organisation is blamed only for a recorded step.

The "ladder" is the awards, highest first; a "rung" or "level" is one of them. A `Contender` is the
unit competing for them, and its `placing` allots the cluster's slots. For each award, the units
`inside` have a slot, those `contending` are tied for the last one, and `unasked` slots were
requested by nobody. "The office" (`DISTRICT`) organises the competition, and may grant its own
award while another authority decides on a higher one.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Literal, NamedTuple

from ledger.aggregates.award import AwardCancelled
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.season import Season
from ledger.journal.cut import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.code_names import name_codes
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.projections.cluster_result import NO_CLUSTER, result_among, result_of_units_cluster
from ledger.projections.rosters import MemberPlace, departures, streams_relevant_to
from ledger.questions.answer import Answer, CutTold, Moment
from ledger.questions.awarding.award_register import award_remarks
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.ground_conflicts import GroundConflict, conflicts_in
from ledger.questions.awarding.obstacles import Contender, Obstacle
from ledger.questions.awarding.place_views import (
    describe_unasked_places,
    grades_of_units,
    quota_excess_message,
)
from ledger.questions.awarding.recorded_steps import step_codes_in
from ledger.questions.awarding.result_remarks import result_remarks
from ledger.questions.awarding.result_steps import ResultStep, result_steps
from ledger.questions.owed.debt_types import Debt
from ledger.questions.owed.debts import debts_of_unit_cluster
from ledger.questions.owed.on_awards import OverruledDecision, overruled_decisions
from ledger.questions.scoring.explanation import Explanation, explanation
from ledger.rulebook.regulation import AwardRule

AwardStop = Literal["NOMINATION", "BALLOT", "PROPOSAL", "DECISION"]
name_codes(
    AwardStop,
    {
        "NOMINATION": "suy tôn",
        "BALLOT": "bỏ phiếu",
        "PROPOSAL": "đề nghị",
        "DECISION": "quyết định",
    },
)
_BLOCKING_EFFECTS = ("EXCLUDES", "DEFERS")
_ENDED = {"CANCELLED": "bị hủy quyết định tặng", "DEFERRED": "có quyết định chưa xét tặng"}

_DENIED = {
    "REFUSED": "nhưng không được tặng",
    "DEFERRED": "nhưng chưa được xét tặng",
    "CANCELLED": "nhưng quyết định tặng đã bị hủy",
}


class _Stop(NamedTuple):
    """The step towards an award that a unit has not passed, and why, in Vietnamese."""

    step: AwardStop | None
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class Rival:
    """A unit that has the award in question, or a place for it by the rules; `says` what it has."""

    unit: str
    total: Points | None
    award: str | None
    granted: bool
    says: str


class UnitResult(Answer):
    """A unit's result. Under a regulation without awards, grades stand in for them.

    `award` is what it was `granted`, or else stands to get; `by_rules` what its place gives it.
    `wanted` is the next higher award; or the one that it holds without a place, if it asked for no
    higher. `obstacles` are its own unmet conditions for that award; if it has none, its gap to the
    last place. `otherwise`: the rules give it that, and recorded steps show another choice.
    `misses` are the obstacles, and that gap too if it would remain once they were met.
    `left`: it has left its cluster, and so meets no award's conditions.
    `stopped_at` is the step towards it that the unit has not passed. `open` tells ties and awaited
    facts. `taken_by` is the rival in the last place. `layer` is that of the `total`.
    `says` is the answer and `has` what the unit gets; both follow the unit's name.
    `background` are the positions of the facts among the `remarks` that are no obstacle now.
    `owed` is what somebody must still do until the decisions about it have taken effect.
    `unverified`: awards were granted in its cluster, and no verification of its points is recorded.
    """

    season: str
    unit: str
    cluster: str | None = None
    regulation: str
    total: Points | None = None
    rank: int | None = None
    award: str | None = None
    granted: bool = False
    by_rules: str | None = None
    wanted: str | None = None
    provisional: bool = False
    says: str
    has: str
    obstacles: tuple[Obstacle, ...] = ()
    otherwise: bool = False
    open: tuple[str, ...] = ()
    remarks: tuple[str, ...] = ()
    rivals: tuple[Rival, ...] = ()
    taken_by: str | None = None
    steps: tuple[ResultStep, ...] = ()
    conflicts: tuple[GroundConflict, ...] = ()
    layer: str | None = None
    stopped_at: AwardStop | None = None
    owed: tuple[Debt, ...] = ()
    background: tuple[int, ...] = ()
    unverified: bool = False
    misses: tuple[Obstacle, ...] = ()
    left: bool = False


def unit_result(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> UnitResult:
    """Return what a unit gets, and everything that keeps it from a higher award.

    Raises Unknown if nothing is recorded about the unit in that season.
    """
    try:
        card = explanation(ledger, season, unit, as_of=as_of, valid_on=valid_on)
    except Unknown:
        point = eligibility(ledger, season, unit, as_of=as_of, valid_on=valid_on).as_of
        reckoning = ledger.reckoning(Cut(point.position, valid_on))
        open_debts = _unit_debts(ledger, reckoning, season, unit)
        return UnitResult(
            as_of=point,
            valid_on=valid_on,
            owed=open_debts,
            **_result_fields(reckoning, season, unit),
        )
    return result_on_card(ledger, card)


def unit_result_in(reckoning: Reckoning, point: CutTold, season: str, unit: str) -> UnitResult:
    """Return a unit's result from a reckoning, without the steps and debts."""
    return UnitResult(
        as_of=point, valid_on=reckoning.valid_on, **_result_fields(reckoning, season, unit)
    )


def result_on_card(ledger: Ledger, card: Explanation) -> UnitResult:
    """Return a unit's result, given the explanation of its whole scorecard at a point in time."""
    reckoning = ledger.reckoning(Cut(card.as_of.position, card.valid_on))
    fields = _result_fields(reckoning, card.season, card.unit)
    obstacles, behind = fields.get("obstacles", ()), fields.get("background", ())
    steps = result_steps(ledger, reckoning, card, fields["cluster"], obstacles, behind)
    open_debts = _unit_debts(ledger, reckoning, card.season, card.unit)
    return UnitResult(
        as_of=card.as_of, valid_on=card.valid_on, steps=steps, owed=open_debts, **fields
    )


def _unit_debts(ledger: Ledger, reckoning: Reckoning, season: str, unit: str) -> tuple[Debt, ...]:
    return tuple(
        debt
        for debt in debts_of_unit_cluster(reckoning, season, ledger.today(), unit)
        if debt.unit == unit
    )


@reckoned
def _result_fields(reckoning: Reckoning, season: str, unit: str) -> Mapping[str, Any]:
    """Return the fields of `UnitResult`, except for the steps, debts and point in time."""
    year = reckoning.state(Season, season, undated=True)
    rules = reckoning.regulations.for_season(year, reckoning.valid_on or date.max)
    home = result_of_units_cluster(reckoning, season, unit, rules)
    result = home or result_among(reckoning, season, NO_CLUSTER, [MemberPlace(unit, None)], rules)
    standing = _ResultExplainer(
        Contender(result.as_requested, unit),
        overruled_decisions(reckoning, result.units[unit].award),
    )
    fields = {
        "season": season, "unit": unit, "cluster": result.cluster or None, "regulation": rules.id,
        "total": result.scores[unit].figure, "granted": bool(standing.granted),
        "conflicts": conflicts_in(reckoning, season, [unit])[unit],
        "layer": result.scores[unit].layer,
        "unverified": standing.member.facts.points_provisional
        and bool(standing.contender.placing.holders),
    }  # fmt: skip
    if not home and unit in departures(reckoning, season):
        says = "đã rời cụm, khối nên không được xếp hạng, bình xét"
        return fields | {
            "award": standing.granted,
            "left": True,
            "says": says,
            "has": standing.holdings_text if standing.granted else says,
        }
    streams = (
        streams_relevant_to(reckoning, result.cluster, Dispute.stream_prefix(season))
        if home
        else ()
    )
    disputes = (Dispute.folded(*pair) for pair in reckoning.histories(streams).items())
    pending = (d.matter for d in disputes if d.is_with_cluster or d.is_with_council)
    claims = {
        "Ý kiến khác nhau về đơn vị chưa giải quyết xong"
        for matter in pending
        if matter and matter.unit == unit
    }
    says = standing.says + standing.provisional_total
    behind = [*result_remarks(reckoning, standing.contender, standing.award, standing.next_level)]
    return fields | {
        "rank": standing.contender.placing.ranks.get(unit) if home else None,
        "award": standing.award,
        "by_rules": standing.by_rules, "wanted": standing.next_level,
        "provisional": standing.provisional,
        "says": says,
        "has": says if standing.holdings_text == standing.says else standing.holdings_text,
        "stopped_at": standing.stopping_step(standing.next_level).step,
        "obstacles": standing.obstacles,
        "otherwise": standing.has_other_choice, "misses": standing.misses,
        "open": (*dict.fromkeys(standing.open_questions()), *claims),
        "remarks": (*standing.remarks(), *dict.fromkeys(fact.says for fact in behind)),
        "background": tuple(sorted({position for fact in behind for position in fact.positions})),
        "rivals": (*standing.rivals(),), "taken_by": standing.taken_by,
    }  # fmt: skip


def _gists(obstacles: Sequence[Obstacle]) -> str:
    return " và ".join(dict.fromkeys(obstacle.gist for obstacle in obstacles))


def _no_award_text(negation: str) -> str:
    """Return the phrase "not yet awarded" for «chưa», or "not awarded" for «không».

    The latter names the annual awards, as campaign awards are not recorded.
    """
    return f"{negation} được khen thưởng{' tổng kết năm' if negation == 'không' else ''}"


class _ResultExplainer:
    """Compares what the rules give a unit with what was decided, and describes both in Vietnamese.

    `by_rules` is the award that its rank earns, `granted` the one decided, and `next_level` the one
    whose absence must be explained. `denial` says why it was refused `by_rules`. `grant_obstacles`
    say why the rules do not support its grant, and `blocking_obstacles` bar even the lowest award.
    `is_due` means that the rules give it `next_level`; `other_choice` then says what people chose.
    """

    def __init__(self, contender: Contender, upheld: Sequence[OverruledDecision]) -> None:
        self.overruled = {ruling.level: ruling.says for ruling in upheld if ruling.is_grant}
        self.contender, self.rules, self.unit = contender, contender.rules, contender.unit
        self.member, self.places = contender.result.units[self.unit], contender.placing.awards
        self.grants = contender.result.highest_decided
        self.proposed = self._last_proposal()
        self.granted, self.by_rules = self.grants[self.unit], contender.sure_rung
        self.denial = "" if self.granted or not self.by_rules else self._denial(self.by_rules)
        self.award = self.granted or (None if self.denial else self.by_rules)
        self.ties = [c for c, places in self.places.items() if self.unit in places.contending]
        self.provisional = (
            not (any(self.grants.values()) or self.denial) and contender.placing.is_provisional
        )
        self.is_scored = self.unit in contender.placing.ranks

        self.grant_obstacles = self._find_grant_obstacles()
        tied_level = next((code for code in contender.ladder if code in self.ties), None)
        self.is_tied = bool(tied_level and not contender.is_at_least(self.award, tied_level))
        self.next_level = next_level = tied_level if self.is_tied else self._level_to_explain()
        self.is_due = bool(next_level and contender.is_at_least(self.by_rules, next_level))
        self.other_choice = (
            self._describe_other_choice(next_level) if next_level and self.is_due else ""
        )
        self.has_other_choice = bool(self.other_choice)
        lowest = next(reversed(contender.ladder), None)
        self.blocking_obstacles = (
            contender.unmet_conditions(lowest, _BLOCKING_EFFECTS)
            if lowest and self.rules.awards
            else []
        )
        self.obstacles = tuple(self._find_obstacles())
        self.misses = self._find_misses()

    def _level_to_explain(self) -> str | None:
        """Return the award to explain when no tie is open above the unit's own.

        That is an unsupported grant, unless the unit is a candidate for the award that it misses.
        It misses the award that it earned but did not get, or else the next higher one.
        """
        is_passed_over = self.stopping_step(self.by_rules).step in {"NOMINATION", "BALLOT"}
        is_below = self.by_rules and not self.contender.is_at_least(self.award, self.by_rules)
        missed_level = self.contender.next_rung(self.award)
        if is_below or (is_passed_over and not self.granted):
            missed_level = self.by_rules
        if not self.grant_obstacles:
            return missed_level
        is_candidate = missed_level and self.member.is_candidate_for(missed_level)
        return missed_level if is_candidate else self.granted

    def _find_obstacles(self) -> Sequence[Obstacle]:
        """Return what keeps the unit from `next_level`, or from any award if there is none."""
        if not self.next_level:
            return self.blocking_obstacles
        if self.is_due or self.is_tied:  # Only people's choice, or the tie, is in the way.
            return ()
        if self.next_level == self.granted:
            return self.grant_obstacles
        return self.contender.obstacles(self.next_level)

    def _find_misses(self) -> tuple[Obstacle, ...]:
        """Return the obstacles, and the gap to a slot if that would remain once they were met."""
        if not self.next_level or self.next_level == self.granted:
            return self.obstacles
        if self.blocking_obstacles or not self.obstacles:
            return self.obstacles
        return tuple(self.contender.all_obstacles(self.next_level))

    def _describe_other_choice(self, code: str) -> str:
        """Return what people chose in place of an award that the rules give the unit."""
        held_level, rules = self.granted, self.rules
        if held_level and not rules.awards:
            return "quyết định xếp loại thấp hơn"
        nomination = self.member.award.nominated
        if self.stopping_step(code).step == "NOMINATION" and nomination:
            return f"mức đã suy tôn là {self._name(nomination)}"  # perhaps rightly, on its day
        if reason := self._denial(code) or self.stopping_step(code).reason:
            return reason
        is_by_grantor = (
            held_level and self._quota(code) and rules.grantor(held_level) == rules.grantor(code)
        )
        return "quyết định tặng mức thấp hơn" if is_by_grantor else ""

    def _last_proposal(self) -> str | None:
        """Return the ladder award last proposed for the unit; the office's own only if no other."""
        levels = [
            level for _, level in self.member.award.proposals if level in self.contender.ladder
        ]
        above = [level for level in levels if self.rules.grantor(level) != "DISTRICT"]
        return next(reversed(above or levels), None)

    def _quota(self, code: str) -> int | None:
        """Return an award's quota; None if it has none, or none is set yet."""
        is_set = code in self.places and code not in self.contender.awards_without_quota
        return self.places[code].number if is_set else None

    def _holders(self, code: str) -> list[str]:
        units = self.contender.result.members_using_slots
        return [u for u in units if code in {self.grants[u], *units[u].entrant.facts.holds}]

    def _is_full(self, code: str) -> bool:
        return 0 < (self._quota(code) or 0) <= len(self._holders(code))

    def _find_grant_obstacles(self) -> list[Obstacle]:
        """Return why the rules do not give the unit what it was granted; empty if they do."""
        held_level, contender = self.granted, self.contender
        if not held_level or any(
            contender.is_at_least(code, held_level) for code in (self.by_rules, *self.ties)
        ):
            return []
        contested_levels = (
            *self.rules.requestable,
            *self.rules.grade_rank,
            *contender.result.limited_awards,
        )
        is_contested = held_level in contested_levels
        if is_contested and not contender.result.unconfirmed_downgrade(self.unit, held_level):
            return contender.obstacles(held_level)
        return contender.unmet_conditions(held_level, _BLOCKING_EFFECTS)

    def _lost_ballot(self, code: str) -> str:
        """Say which ballot on an award the unit lost, or return "".

        The cluster's counts only if the council held none, and the unit is no candidate anyway.
        """
        ballots = self.member.award.procedure.steps_for(code).ballots
        has_passed = {voters: is_carried for voters, (is_carried, _) in ballots.items()}
        if "COUNCIL" in has_passed:
            return "" if has_passed["COUNCIL"] else "không đủ phiếu ở Hội đồng"
        if has_passed.get("CLUSTER", True) or self.member.is_candidate_for(code):
            return ""
        return "không đủ phiếu ở cụm, khối"

    def stopping_step(self, code: str | None) -> _Stop:
        """Return the first step towards an award that the unit has not passed, and a reason.

        The step is None if the award is granted or no step is due. The reason is empty if only the
        decision is missing, or no member of the cluster has a recorded proposal.
        """
        award, result = self.member.award, self.contender.result
        if not (code and (rule := self.rules.award(code))) or award.is_granted(code):
            return _Stop(None)
        if decision := award.decisions.get(code):
            verb = "không tặng" if decision.outcome == "REFUSED" else "chưa xét tặng"
            says = "quyết định tặng đã bị hủy" if decision.cancelled else f"đã có quyết định {verb}"
            return _Stop("DECISION", says)
        if lost_ballot := self._lost_ballot(code):
            return _Stop("BALLOT", lost_ballot)
        grounds = self.contender.placing.grounds.get(self.unit)
        is_deferred = grounds and grounds.verdict(code).headline == "DEFERRED"
        is_decided = self._is_cluster_decided(rule)
        negation = "không" if is_decided and not is_deferred else "chưa"  # "not", or "not yet"
        as_high = [rung for rung in self.contender.ladder if self.contender.is_at_least(rung, code)]
        is_candidate = any(map(self.member.is_candidate_for, as_high))
        if "NOMINATED" in rule.before and result.has_nominations and not is_candidate:
            return _Stop("NOMINATION", self._why_not_nominated(code, negation))
        needs_proposal = is_candidate and "PROPOSED" in rule.before
        are_proposals_due = self._is_proposed_for_any_unit(code) or needs_proposal or self.proposed
        if are_proposals_due and self.proposed not in as_high:
            return _Stop("PROPOSAL", self._why_not_proposed(rule, negation, is_decided=is_decided))
        return _Stop("DECISION" if is_candidate or is_decided else None)

    def _is_cluster_decided(self, rule: AwardRule) -> bool:
        """Return whether any member has an award decision, so that `rule` counts as decided.

        The office's own award does not count: it often comes first, and precludes no other.
        """
        decided_rules = (
            self.rules.award(rung)
            for member in self.contender.result.current_members
            for rung in member.award.decisions
        )
        return any(not (other and other.may_precede(rule)) for other in decided_rules)

    def _is_proposed_for_any_unit(self, code: str) -> bool:
        members = self.contender.result.current_members
        return any(level == code for member in members for _, level in member.award.proposals)

    def _why_not_nominated(self, code: str, negation: str) -> str:
        """Say that the council ended the nomination, that it was for less, or that none exists."""
        award = self.member.award
        if code in award.ended:
            return "Hội đồng đã quyết định thôi suy tôn"
        if award.nominated:
            return f"cụm, khối chỉ suy tôn {self._name(award.nominated)}"
        return f"{negation} được cụm, khối suy tôn"

    def _why_not_proposed(self, rule: AwardRule, negation: str, *, is_decided: bool) -> str:
        """Say that the unit was proposed for less, or not at all; empty if no member ever was."""
        members = self.contender.result.current_members
        events = (event for member in members for event in member.award.past)
        if "NOT_PROPOSED" not in step_codes_in(events):  # This code stands for the proposal step.
            return ""
        if not self.proposed:
            return f"{negation} được đề nghị khen thưởng"
        proposed_rule = self.rules.award(self.proposed)
        is_first_step = proposed_rule and proposed_rule.may_precede(rule) and not is_decided
        only = "mới" if is_first_step else "chỉ"  # "so far only", or "only"
        return f"{only} được đề nghị {self._name(self.proposed)}"

    def _denial(self, code: str) -> str:
        """Return why an award was denied; "" until it is decided or all slots are granted."""
        if self._is_full(code) or code in self.member.award.decisions:
            all_slots_granted = "đã có quyết định tặng hết số suất cho đơn vị khác"
            return self.stopping_step(code).reason or all_slots_granted
        return ""

    def _name(self, code: str) -> str:
        """Return the name of an award, or of a grade («loại») where grades form the ladder."""
        # A code that is off the ladder was granted under another regulation.
        if self.rules.awards or code not in self.contender.ladder:
            return self.rules.award_label(code)
        return f"loại «{self.contender.ladder[code].name}»"

    def _as_granted(self, code: str) -> str:
        """Return the phrase "was granted …", noting if the cluster exceeded the quota."""
        if not self.rules.awards:
            return f"được xếp {self._name(code)}"
        over = code in self.places and quota_excess_message(self.contender.placing, code)
        return f"được tặng {self._name(code)}" + (f" (cụm, khối {over})" if over else "")

    def _entitlement_text(self, code: str) -> str:
        """Say that the unit reaches a grade; or has a slot, is eligible, or may be eligible."""
        if not self.rules.awards:
            return f"đạt {self._name(code)}"
        is_waiting = any(self._pending_facts(code))
        verb = "đủ điều kiện xét" if self._quota(code) is None else "có suất"
        return f"{'có thể được xét' if is_waiting else verb} {self._name(code)}"

    def _pending_facts(self, code: str) -> Iterator[str]:
        findings = self.contender.findings(code)
        return (finding.says for finding in findings if finding.effect == "PENDING")

    @property
    def holdings_text(self) -> str:
        """What the unit gets: its award, any titles beside it, and its grade."""
        parts, holds = [], self.member.entrant.facts.holds
        if self.rules.awards and self.award and not self.granted:
            parts.append(self._entitlement_text(self.award))
        parts += map(self._as_granted, self.rules.in_order(holds))
        titles = self.rules.titles - {*holds, *self.member.award.decisions, self.award}
        inside = (c for c in self.places if c in titles and self.unit in self.places[c].inside)
        parts += map(self._entitlement_text, inside)
        if parts and self.provisional:
            parts[-1] += " (tạm tính)"
        if grade := grades_of_units(self.contender.placing, self.rules).get(self.unit):
            parts.append(f"xếp loại: {grade.says}")
        if not self.contender.ladder:
            return "không có khen thưởng hay xếp loại để xét"
        # A unit whose place went to another may still be up for a lower award.
        is_up = self.denial and any(map(self._is_awaited, self.contender.ladder))
        return "; ".join(parts) or _no_award_text("chưa" if is_up else self._negation)

    def _is_awaited(self, code: str) -> bool:
        is_asked = self.member.award.status(code) in {"NOMINATED", "PROPOSED"}
        return is_asked and not self._denial(code)

    @property
    def _negation(self) -> str:
        """«chưa» (not yet) while the result may still change; otherwise «không» (not)."""
        is_open = any(not self._denial(code) for code in self.ties)
        if self.rules.awards and (code := self.next_level or next(reversed(self.contender.ladder))):
            effects = {finding.effect for finding in self.contender.findings(code)}
            is_open |= "DEFERS" in effects and "EXCLUDES" not in effects and not self.award
            is_open |= (
                self.contender.placing.grounds[self.unit].verdict(code).headline == "DEFERRED"
            )
            is_open |= self.member.award.status(code) == "DEFERRED"
        return "chưa" if self.provisional or is_open or not self.is_scored else "không"

    @property
    def provisional_total(self) -> str:
        """The remark that the total is provisional, while criteria await their scorer."""
        score = self.member.score
        is_provisional = score.lacking and score.figure is not None
        return f"; điểm tạm tính, còn {score.lacking} tiêu chí chờ chấm" if is_provisional else ""

    @property
    def says(self) -> str:
        """The answer in one line: what the unit has or has lost, then why it has no more."""
        if not (self.is_scored or self.member.award.decisions or self.granted):
            return "chưa có điểm" + (f"; {self._why_no_more}" if self.blocking_obstacles else "")
        why_no_more = self._why_no_more
        endings = "; ".join(self._describe_endings())
        if self.granted and (doubts := self._doubts_about_grant(self.granted)):
            doubted_grant = f"{self._as_granted(self.granted)}, nhưng {doubts}"
            parts = doubted_grant, endings, why_no_more if self._misses_more_than_grant else ""
        elif not (endings or why_no_more):
            return self.holdings_text
        elif self.granted:
            parts = self._as_granted(self.granted), endings, why_no_more
        else:
            entitlement = ""
            if self.award and self.award != self.next_level:
                entitlement = self._entitlement_text(self.award)
                entitlement += " (tạm tính)" if self.provisional else ""
            parts = endings, entitlement, why_no_more
        return "; ".join(filter(None, parts))

    def _doubts_about_grant(self, code: str) -> str:
        """Return what speaks against a grant: a ruling, a ballot, the rules or a tie; or ""."""
        doubts = [self.overruled.get(code), self._lost_ballot(code)]
        if not self.is_scored:
            doubts.append("chưa có điểm")  # "has no points yet"
        elif self.grant_obstacles:
            is_ineligible = any(
                obstacle.fact not in {"points", "quota"} for obstacle in self.grant_obstacles
            )
            ineligible = "không đủ điều kiện vì " if is_ineligible else ""
            doubts.append(f"theo số liệu hiện có thì {ineligible}{_gists(self.grant_obstacles)}")
        if code in self.ties and quota_excess_message(self.contender.placing, code):
            doubts.append("ngang điểm ở suất cuối")  # "tied for the last slot"
        return " và ".join(filter(None, doubts))

    @property
    def _misses_more_than_grant(self) -> bool:
        """Whether it is a candidate for another award, and misses that for reasons of its own."""
        if not self.next_level or self.next_level == self.granted:
            return False
        repeats = self.grant_obstacles and _gists(self.grant_obstacles) == _gists(self.obstacles)
        return self.member.is_candidate_for(self.next_level) and not repeats

    def _describe_endings(self) -> Iterator[str]:
        """Yield the awards that were cancelled or deferred, unless it holds a higher one."""
        for code in (
            level
            for level in self.contender.ladder
            if not self.contender.is_at_least(self.granted, level)
        ):
            if ending := _ENDED.get(self.member.award.status(code)):
                yield f"{ending} {self._name(code)}"

    @property
    def _why_no_more(self) -> str:  # noqa: PLR0911 — one return for each wording
        """Why it gets no more: a bar, no quota, a tie, people's choice, or unmet conditions."""
        next_level = self.next_level
        if self.blocking_obstacles and not self.award:
            return f"{_no_award_text(self._negation)} vì {_gists(self.blocking_obstacles)}"
        if not (next_level or self.award) and self.contender.result.quotas:
            return "không có suất khen thưởng nào theo hướng dẫn hằng năm"
        if not (next_level and self.is_scored):
            return ""
        name = self._name(next_level)
        if self.is_tied:
            denial = self._denial(next_level)
            waits = f"đang chờ phân định suất {name}"
            return f"ngang điểm ở suất cuối {name}, nhưng {denial}" if denial else waits
        if self.is_due:
            due = f"{self._entitlement_text(next_level)} theo quy định"
            if self.other_choice:
                due = (
                    f"theo số liệu hiện nay thì {self._entitlement_text(next_level)}, "
                    f"nhưng {self.other_choice}"
                )
            return "" if self.member.award.status(next_level) in _ENDED else due
        if not self.obstacles:
            if self.award or not (places := self.places.get(next_level)) or not places.unasked:
                return ""
            unused_slots = describe_unasked_places(self.contender.placing, next_level)
            return f"{_no_award_text(self._negation)}; {name}: {unused_slots}"
        reason = _gists(self.misses)
        if self._is_passed_by_lower and (stop_reason := self.stopping_step(next_level).reason):
            reason = f"{stop_reason}; nếu xét theo thứ hạng thì cũng {reason}"
        return f"{self._negation} được {name} vì {reason}"

    @property
    def _is_passed_by_lower(self) -> bool:
        """Whether it lacks only a place, though a unit of a lower rank was granted that award."""
        ranks = self.contender.placing.ranks
        if any(obstacle.kind != "POINTS" or obstacle.threshold for obstacle in self.obstacles):
            return False
        holders = self._holders(str(self.next_level)) if self.is_scored else ()
        return any(ranks.get(unit, 0) > ranks[self.unit] for unit in holders)

    def open_questions(self) -> Iterator[str]:
        """Yield the ties and the awaited facts that can still change the result."""
        for code in (code for code in self.ties if not self._is_full(code)):
            tied_units = self.places[code].contending
            is_moot = code in self.contender.ladder and (
                self.contender.is_at_least(self.by_rules, code)
                or all(self.contender.is_at_least(self.grants[unit], code) for unit in tied_units)
            )
            if is_moot:
                continue
            others = ", ".join(unit for unit in tied_units if unit != self.unit)
            yield f"Chưa phân định suất {self._name(code)}{others and f' với {others}'}"
        for code in filter(None, (self.award, self.next_level)):
            yield from self._pending_facts(code)
            if code in self.contender.awards_without_quota:
                yield f"{self._name(code)} chưa được giao số lượng"
        if self.next_level and self.obstacles and self._quota(self.next_level):
            rivals = (
                self.contender.placing.grounds[unit] for unit in self.places[self.next_level].inside
            )
            if any(rival.verdict(self.next_level).headline == "PENDING" for rival in rivals):
                yield f"Các suất {self._name(self.next_level)} còn có thể đổi khi đủ thông tin"

    def remarks(self) -> Iterator[str]:
        """Yield remarks on steps that differ from the rules, or that no document confirms."""
        contender, award = self.contender, self.member.award
        if self.granted:
            yield from award_remarks(contender.result, award, self.granted, contender.placing)
        yield from self._cancellations()
        if self.rules.awards and self.award and not (self.granted or self.has_other_choice):
            request = self.proposed or award.nominated
            if request and request != self.award:
                yield f"Mức đã {'đề nghị' if self.proposed else 'suy tôn'} là {self._name(request)}"
            if self._holders(self.award):
                yield f"Quyết định tặng {self._name(self.award)} đã ghi chưa có tên đơn vị"
            elif not self.provisional:
                yield "Chưa ghi nhận quyết định tặng"
        step, stop_reason = self.stopping_step(self.next_level)
        if stop_reason and self.obstacles and step in {"BALLOT", "DECISION"}:
            yield f"{self._name(str(self.next_level))}: {stop_reason}"
        elif stop_reason and self.obstacles:
            yield stop_reason[0].upper() + stop_reason[1:]
        yield from self._unused_slots_in_reach()

    def _unused_slots_in_reach(self) -> Iterator[str]:
        """Yield the unrequested slots that it qualifies for, above its award up to `next_level`."""
        contender = self.contender
        if not (self.award and self.is_scored):
            return
        for code in contender.ladder:
            if code not in self.places or not self.places[code].unasked:
                continue
            is_eligible = contender.placing.grounds[self.unit].qualifies_for(code)
            is_in_reach = not self.next_level or contender.is_at_least(self.next_level, code)
            if is_eligible and is_in_reach and not contender.is_at_least(self.award, code):
                yield f"{self._name(code)}: {describe_unasked_places(contender.placing, code)}"

    def _cancellations(self) -> Iterator[str]:
        """Yield the day and the paper of each cancellation that stands."""
        standing = {decision.cancelled for decision in self.member.award.decisions.values()}
        for event in self.member.award.past:
            if event.position in standing and isinstance(event.facts, AwardCancelled):
                paper, day = event.facts.document.printed, viet_day(event.on)
                when = "" if day in paper else f" ngày {day}"
                yield f"Quyết định tặng {self._name(event.facts.level)} bị hủy{when} theo {paper}"

    @property
    def _contested_awards(self) -> list[str]:
        """The wanted award as a list of one, if it has a quota and is above the unit's own."""
        missed_levels = (self.next_level,) if self.is_scored else ()
        higher = (c for c in self.contender.ladder if not self.contender.is_at_least(self.award, c))
        return [code for code in higher if code in missed_levels and self._quota(code)]

    def rivals(self) -> Iterator[Rival]:
        """Yield, by rank, the units that hold the wanted award or have a slot for it."""
        contender, levels = self.contender, self._contested_awards
        if not levels:
            return
        for unit in dict.fromkeys([*contender.placing.ranks, *self.grants]):
            grant_level = self.grants[unit]
            rank_level = contender.rung_given(contender.placing, unit)
            tied_levels = [code for code in levels if unit in self.places[code].contending]
            rival = contender.result.units[unit]
            held_levels = [c for c in levels if c in rival.entrant.facts.holds]
            if unit == self.unit or not (tied_levels or held_levels or rank_level in levels):
                continue
            parts = []
            if grant_level:
                names = map(self._name, dict.fromkeys([grant_level, *held_levels]))
                parts.append(f"được tặng {' và '.join(names)}")
                grant = rival.award.decisions.get(grant_level)
                points_then = grant.verdict.points if grant else None
                if points_then and points_then != rival.score.figure:
                    parts[0] += f" khi sổ ghi {viet_whole(points_then)} điểm"
            if (
                rank_level
                and self._quota(rank_level)
                and not contender.is_at_least(grant_level, rank_level)
            ):
                outcome = _DENIED.get(rival.award.status(rank_level), "theo quy định")
                parts.append(f"có suất {self._name(rank_level)} {outcome}")
            yield Rival(
                unit=unit, total=contender.result.scores[unit].figure,
                award=grant_level or rank_level, granted=bool(grant_level),
                says=", ".join(parts) or f"chờ phân định {self._name(tied_levels[0])}",
            )  # fmt: skip

    @property
    def taken_by(self) -> str | None:
        """The last of the rivals that fill all places: by decision, or else by the rules."""
        ranks = self.contender.placing.ranks
        for code in self._contested_awards:
            grantees = self._holders(code)
            slot_holders = (u for u in self.places[code].inside if u not in {self.unit, *grantees})
            for holders in (grantees, [*grantees, *slot_holders]):
                if len(holders) >= (self._quota(code) or 0):
                    return max(holders, key=lambda unit: ranks.get(unit, len(ranks) + 1))
        return None
