"""Query: what a unit gets in a season, and why no more (kết quả của đơn vị, vì sao).

Its eligibility, its quota slot ("place") and the decisions each tell only part of that, and
mislead when read alone. So pages, the API, the terminal and printed reports all use this query.
It gives what the unit has, then its unmet conditions for the next award, or else the holder of
the last slot and the gap in points. Ties and awaited facts are open questions, not obstacles.
`stopped_at` names the step that the unit has not passed: nomination, ballot, proposal or
decision. An organisation is blamed only for a recorded step. The "ladder" is the awards,
highest first.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Literal

from ledger.aggregates.award import AwardCancelled
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.season import Season
from ledger.journal.cut import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.code_names import name_codes
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points, viet_day, viet_whole
from ledger.ledger import Ledger
from ledger.projections.cluster_result import NO_CLUSTER, result_among, result_around
from ledger.projections.rosters import MemberPlace, bearing_on, departures
from ledger.questions.answer import Answer, CutTold, Moment
from ledger.questions.awarding.award_register import award_remarks
from ledger.questions.awarding.background import background
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.ground_conflicts import GroundConflict, conflicts_in
from ledger.questions.awarding.lowering import unconfirmed_lowering
from ledger.questions.awarding.obstacles import Contender, Obstacle
from ledger.questions.awarding.place_views import (
    excess,
    grades_of_units,
    unasked_places,
)
from ledger.questions.awarding.recorded_steps import steps_in
from ledger.questions.awarding.result_steps import ResultStep, result_steps
from ledger.questions.owed.debts import debts_around
from ledger.questions.owed.on_awards import Overruled, overruled_decisions
from ledger.questions.owed.terms import Debt
from ledger.questions.scoring.explanation import Explanation, explanation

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
_CLOSING = ("EXCLUDES", "DEFERS")
_ENDED = {"CANCELLED": "bị hủy quyết định tặng", "DEFERRED": "có quyết định chưa xét tặng"}

_DENIED = {
    "REFUSED": "nhưng không được tặng",
    "DEFERRED": "nhưng chưa được xét tặng",
    "CANCELLED": "nhưng quyết định tặng đã bị hủy",
}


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
            as_of=point, valid_on=valid_on, owed=open_debts, **_fields(reckoning, season, unit)
        )
    return result_on_card(ledger, card)


def result_in(reckoning: Reckoning, point: CutTold, season: str, unit: str) -> UnitResult:
    """Return a unit's result from a reckoning, without the steps and debts."""
    return UnitResult(as_of=point, valid_on=reckoning.valid_on, **_fields(reckoning, season, unit))


def result_on_card(ledger: Ledger, card: Explanation) -> UnitResult:
    """Return a unit's result, given the explanation of its whole scorecard at a point in time."""
    reckoning = ledger.reckoning(Cut(card.as_of.position, card.valid_on))
    fields = _fields(reckoning, card.season, card.unit)
    obstacles, behind = fields.get("obstacles", ()), fields.get("background", ())
    steps = result_steps(ledger, reckoning, card, fields["cluster"], obstacles, behind)
    open_debts = _unit_debts(ledger, reckoning, card.season, card.unit)
    return UnitResult(
        as_of=card.as_of, valid_on=card.valid_on, steps=steps, owed=open_debts, **fields
    )


def _unit_debts(ledger: Ledger, reckoning: Reckoning, season: str, unit: str) -> tuple[Debt, ...]:
    return tuple(d for d in debts_around(reckoning, season, ledger.today(), unit) if d.unit == unit)


@reckoned
def _fields(reckoning: Reckoning, season: str, unit: str) -> Mapping[str, Any]:
    """Return the fields of `UnitResult`, except for the steps, debts and point in time."""
    year = reckoning.state(Season, season, undated=True)
    rules = reckoning.regulations.of(year, reckoning.valid_on or date.max)
    home = result_around(reckoning, season, unit, rules)
    result = home or result_among(reckoning, season, NO_CLUSTER, [MemberPlace(unit, None)], rules)
    standing = _Standing(
        Contender(result.as_asked, unit), overruled_decisions(reckoning, result.units[unit].award)
    )
    fields = {
        "season": season, "unit": unit, "cluster": result.cluster or None, "regulation": rules.id,
        "total": result.scores[unit].figure, "granted": bool(standing.granted),
        "conflicts": conflicts_in(reckoning, season, [unit])[unit],
        "layer": result.scores[unit].layer,
        "unverified": standing.member.facts.points_provisional
        and bool(standing.among.placing.holders),
    }  # fmt: skip
    if not home and unit in departures(reckoning, season):
        says = "đã rời cụm, khối nên không được xếp hạng, bình xét"
        return fields | {
            "award": standing.granted,
            "left": True,
            "says": says,
            "has": standing.has if standing.granted else says,
        }
    streams = bearing_on(reckoning, result.cluster, Dispute.stream_prefix(season)) if home else ()
    disputes = (Dispute.folded(*pair) for pair in reckoning.histories(streams).items())
    pending = (d.matter for d in disputes if d.is_with_cluster or d.is_with_council)
    claims = {
        "Ý kiến khác nhau về đơn vị chưa giải quyết xong"
        for matter in pending
        if matter and matter.unit == unit
    }
    says = standing.says + standing.provisional_total
    behind = [*background(reckoning, standing.among, standing.award, standing.wanted)]
    return fields | {
        "rank": standing.among.placing.ranks.get(unit) if home else None, "award": standing.award,
        "by_rules": standing.by_rules, "wanted": standing.wanted,
        "provisional": standing.provisional,
        "says": says, "has": says if standing.has == standing.says else standing.has,
        "stopped_at": standing.stop(standing.wanted)[0], "obstacles": standing.obstacles,
        "otherwise": standing.otherwise, "misses": standing.misses,
        "open": (*dict.fromkeys(standing.open()), *claims),
        "remarks": (*standing.remarks(), *dict.fromkeys(fact.says for fact in behind)),
        "background": tuple(sorted({position for fact in behind for position in fact.positions})),
        "rivals": (*standing.rivals(),), "taken_by": standing.taken_by,
    }  # fmt: skip


def _gists(obstacles: Sequence[Obstacle]) -> str:
    return " và ".join(dict.fromkeys(obstacle.gist for obstacle in obstacles))


def _no_award_text(negation: str) -> str:
    """Return the phrase "not awarded"; it says "annual", as campaign awards are not recorded."""
    return f"{negation} được khen thưởng{' tổng kết năm' if negation == 'không' else ''}"


class _Standing:
    """Compares what the rules give a unit with what was decided, and describes both.

    `by_rules` is the award that its rank earns, `granted` the one decided, and `wanted` the one
    whose absence must be explained. `denial` says why it was refused `by_rules`. `undue` says
    why the rules do not support its grant. `barred` are the obstacles to even the lowest award.
    `is_due` means that the rules give it `wanted`; `instead` then says what people chose.
    """

    def __init__(self, contender: Contender, upheld: Sequence[Overruled]) -> None:
        self.overruled = {ruling.level: ruling.says for ruling in upheld if ruling.is_grant}
        self.among, self.rules, self.unit = contender, contender.rules, contender.unit
        self.member, self.places = contender.result.units[self.unit], contender.placing.awards
        self.grants = contender.result.highest_decided
        self.proposed = self._last_proposal()
        self.granted, self.by_rules = self.grants[self.unit], contender.sure
        self.denial = "" if self.granted or not self.by_rules else self._denial(self.by_rules)
        self.award = self.granted or (None if self.denial else self.by_rules)
        self.ties = [c for c, places in self.places.items() if self.unit in places.contending]
        self.provisional = (
            not (any(self.grants.values()) or self.denial) and contender.placing.is_provisional
        )
        self.is_scored = self.unit in contender.placing.ranks

        is_passed_over = self.stop(self.by_rules)[0] in {"NOMINATION", "BALLOT"}
        is_below = self.by_rules and not contender.covers(self.award, self.by_rules)
        next_level = contender.above(self.award)
        if is_below or (is_passed_over and not self.granted):
            next_level = self.by_rules
        self.undue = self._undue()
        if self.undue and not (next_level and self.member.is_up_for(next_level)):
            next_level = self.granted
        tied_level = next((code for code in contender.ladder if code in self.ties), None)
        self.is_tied = bool(tied_level and not contender.covers(self.award, tied_level))
        self.wanted = next_level = tied_level if self.is_tied else next_level
        self.is_due = bool(next_level and contender.covers(self.by_rules, next_level))
        self.instead = self._instead(next_level) if next_level and self.is_due else ""
        self.otherwise = bool(self.instead)
        self.obstacles: tuple[Obstacle, ...] = ()
        lowest = next(reversed(contender.ladder), None)
        self.barred = contender.unmet(lowest, _CLOSING) if lowest and self.rules.awards else []
        if next_level and not (self.is_due or self.is_tied):
            self.obstacles = (
                *(self.undue if next_level == self.granted else contender.obstacles(next_level)),
            )
        elif not next_level:
            self.obstacles = (*self.barred,)
        self.misses = self.obstacles
        if next_level and self.obstacles and next_level != self.granted and not self.barred:
            self.misses = (*contender.misses(next_level),)

    def _instead(self, code: str) -> str:
        """Return what people chose in place of an award that the rules give the unit."""
        held_level, rules = self.granted, self.rules
        if held_level and not rules.awards:
            return "quyết định xếp loại thấp hơn"
        if self.stop(code)[0] == "NOMINATION" and (nomination := self.member.award.nominated):
            return f"mức đã suy tôn là {self._name(nomination)}"  # perhaps rightly, on its day
        if reason := self._denial(code) or self.stop(code)[1]:
            return reason
        is_by_grantor = (
            held_level and self._number(code) and rules.grantor(held_level) == rules.grantor(code)
        )
        return "quyết định tặng mức thấp hơn" if is_by_grantor else ""

    def _last_proposal(self) -> str | None:
        """Return the last proposal on the ladder; one for the office's own award replaces none."""
        levels = [level for _, level in self.member.award.proposals if level in self.among.ladder]
        above = [level for level in levels if self.rules.grantor(level) != "DISTRICT"]
        return next(reversed(above or levels), None)

    def _number(self, code: str) -> int | None:
        """Return an award's quota; None if it has none, or none is set yet."""
        is_set = code in self.places and code not in self.among.unnumbered
        return self.places[code].number if is_set else None

    def _holders(self, code: str) -> list[str]:
        units = self.among.result.counted
        return [u for u in units if code in {self.grants[u], *units[u].entrant.facts.holds}]

    def _is_full(self, code: str) -> bool:
        return 0 < (self._number(code) or 0) <= len(self._holders(code))

    def _undue(self) -> list[Obstacle]:
        """Return why the rules do not give the unit what it was granted; empty if they do."""
        held_level, contender = self.granted, self.among
        if not held_level or any(
            contender.covers(code, held_level) for code in (self.by_rules, *self.ties)
        ):
            return []
        if held_level not in (
            *self.rules.requestable,
            *self.rules.grade_rank,
            *contender.result.numbered,
        ):
            return contender.unmet(held_level, _CLOSING)
        is_lowered = unconfirmed_lowering(contender.result, self.unit, held_level)
        return (
            contender.unmet(held_level, _CLOSING) if is_lowered else contender.obstacles(held_level)
        )

    def _lost_ballot(self, code: str) -> str:
        """Return which ballot on an award the unit lost; the council's overrides the cluster's."""
        ballots = self.member.award.procedure.of(code).ballots
        if council := ballots.get("COUNCIL"):
            return "" if council[0] else "không đủ phiếu ở Hội đồng"
        is_lost = "CLUSTER" in ballots and not (
            ballots["CLUSTER"][0] or self.member.is_up_for(code)
        )
        return "không đủ phiếu ở cụm, khối" if is_lost else ""

    def stop(self, code: str | None) -> tuple[AwardStop | None, str]:
        """Return the first step towards an award that the unit has not passed, and a reason.

        The reason is empty if the ledger records that step for no member of the cluster.
        """
        award, result = self.member.award, self.among.result
        if not (code and (rule := self.rules.award(code))) or award.granted(code):
            return None, ""
        if decision := award.decisions.get(code):
            verb = "không tặng" if decision.outcome == "REFUSED" else "chưa xét tặng"
            says = "quyết định tặng đã bị hủy" if decision.cancelled else f"đã có quyết định {verb}"
            return "DECISION", says
        if lost_ballot := self._lost_ballot(code):
            return "BALLOT", lost_ballot
        grounds = self.among.placing.grounds.get(self.unit)
        is_deferred = grounds and grounds.verdict(code).headline == "DEFERRED"
        # The office's own award often comes first, and closes the way to no other.
        decided_rules = (
            self.rules.award(rung) for member in result.staying for rung in member.award.decisions
        )
        is_decided = any(not (other and other.may_precede(rule)) for other in decided_rules)
        never = "không" if is_decided and not is_deferred else "chưa"
        as_high = [rung for rung in self.among.ladder if self.among.covers(rung, code)]
        is_up = any(map(self.member.is_up_for, as_high))
        if "NOMINATED" in rule.before and result.has_nominations and not is_up:
            lower = award.nominated and f"cụm, khối chỉ suy tôn {self._name(award.nominated)}"
            ending = "Hội đồng đã quyết định thôi suy tôn" if code in award.ended else None
            return "NOMINATION", ending or lower or f"{never} được cụm, khối suy tôn"
        is_due = is_up and "PROPOSED" in rule.before
        is_due |= any(
            level == code for member in result.staying for _, level in member.award.proposals
        )
        if (is_due or self.proposed) and self.proposed not in as_high:
            proposed_rule = self.rules.award(self.proposed or "")
            only = (
                "mới"
                if proposed_rule and proposed_rule.may_precede(rule) and not is_decided
                else "chỉ"
            )
            lower = self.proposed and f"{only} được đề nghị {self._name(self.proposed)}"
            says = lower or f"{never} được đề nghị khen thưởng"
            events = (event for member in self.among.result.staying for event in member.award.past)
            return "PROPOSAL", says if "NOT_PROPOSED" in steps_in(events) else ""
        return "DECISION" if is_up or is_decided else None, ""

    def _denial(self, code: str) -> str:
        """Return what kept an award from the unit, once a decision has closed the way to it."""
        if self._is_full(code) or code in self.member.award.decisions:
            return self.stop(code)[1] or "đã có quyết định tặng hết số suất cho đơn vị khác"
        return ""

    def _name(self, code: str) -> str:
        if self.rules.awards or code not in self.among.ladder:  # granted under another regulation
            return self.rules.award_label(code)
        return f"loại «{self.among.ladder[code].name}»"

    def _as_granted(self, code: str) -> str:
        """Return the phrase "was granted …", noting if the cluster exceeded the quota."""
        if not self.rules.awards:
            return f"được xếp {self._name(code)}"
        over = code in self.places and excess(self.among.placing, code)
        return f"được tặng {self._name(code)}" + (f" (cụm, khối {over})" if over else "")

    def _entitlement_text(self, code: str) -> str:
        if not self.rules.awards:
            return f"đạt {self._name(code)}"
        is_waiting = any(self._pending_facts(code))
        verb = "đủ điều kiện xét" if self._number(code) is None else "có suất"
        return f"{'có thể được xét' if is_waiting else verb} {self._name(code)}"

    def _pending_facts(self, code: str) -> Iterator[str]:
        findings = self.among.findings(code)
        return (finding.says for finding in findings if finding.effect == "PENDING")

    @property
    def has(self) -> str:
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
        if grade := grades_of_units(self.among.placing, self.rules).get(self.unit):
            parts.append(f"xếp loại: {grade.says}")
        if not self.among.ladder:
            return "không có khen thưởng hay xếp loại để xét"
        # A unit whose place went to another may still be up for a lower award.
        is_up = self.denial and any(map(self._is_awaited, self.among.ladder))
        return "; ".join(parts) or _no_award_text("chưa" if is_up else self._negation)

    def _is_awaited(self, code: str) -> bool:
        is_asked = self.member.award.status(code) in {"NOMINATED", "PROPOSED"}
        return is_asked and not self._denial(code)

    @property
    def _negation(self) -> str:
        """«chưa» (not yet) while the result may still change; otherwise «không» (not)."""
        is_open = any(not self._denial(code) for code in self.ties)
        if self.rules.awards and (code := self.wanted or next(reversed(self.among.ladder))):
            effects = {finding.effect for finding in self.among.findings(code)}
            is_open |= "DEFERS" in effects and "EXCLUDES" not in effects and not self.award
            is_open |= self.among.placing.grounds[self.unit].verdict(code).headline == "DEFERRED"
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
            return "chưa có điểm" + (f"; {self._why_no_more}" if self.barred else "")
        why_no_more, endings = self._why_no_more, "; ".join(self._describe_endings())
        if not (held_level := self.granted):
            has = ""
            if self.award and self.award != self.wanted:
                has = self._entitlement_text(self.award) + (
                    " (tạm tính)" if self.provisional else ""
                )
            return (
                "; ".join(filter(None, (endings, has, why_no_more)))
                if endings or why_no_more
                else self.has
            )
        is_unmet = any(obstacle.fact not in {"points", "quota"} for obstacle in self.undue)
        unmet = "không đủ điều kiện vì " if is_unmet else ""
        undue = f"theo số liệu hiện có thì {unmet}{_gists(self.undue)}" if self.undue else ""
        undue = undue if self.is_scored else "chưa có điểm"
        has = self._as_granted(held_level)
        is_over = held_level in self.ties and excess(self.among.placing, held_level)
        tie = "ngang điểm ở suất cuối" if is_over else ""
        doubts = (self.overruled.get(held_level), self._lost_ballot(held_level), undue, tie)
        if any(doubts):
            has += f", nhưng {' và '.join(filter(None, doubts))}"
            wants_more = (
                self.wanted and self.wanted != held_level and self.member.is_up_for(self.wanted)
            )
            repeats = self.undue and _gists(self.undue) == _gists(self.obstacles)
            why_no_more = why_no_more if wants_more and not repeats else ""
        elif not (endings or why_no_more):
            return self.has
        return "; ".join(filter(None, (has, endings, why_no_more)))

    def _describe_endings(self) -> Iterator[str]:
        """Yield the awards that were cancelled or deferred, unless it holds a higher one."""
        for code in (c for c in self.among.ladder if not self.among.covers(self.granted, c)):
            if ending := _ENDED.get(self.member.award.status(code)):
                yield f"{ending} {self._name(code)}"

    @property
    def _why_no_more(self) -> str:  # noqa: PLR0911 — one return for each wording
        next_level = self.wanted
        if self.barred and not self.award:
            return f"{_no_award_text(self._negation)} vì {_gists(self.barred)}"
        if not (next_level or self.award) and self.among.result.quotas:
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
            if self.instead:
                due = (
                    f"theo số liệu hiện nay thì {self._entitlement_text(next_level)}, "
                    f"nhưng {self.instead}"
                )
            return "" if self.member.award.status(next_level) in _ENDED else due
        if not self.obstacles:
            if self.award or not (places := self.places.get(next_level)) or not places.unasked:
                return ""
            unused_slots = unasked_places(self.among.placing, next_level)
            return f"{_no_award_text(self._negation)}; {name}: {unused_slots}"
        reason = _gists(self.misses)
        if self._is_passed_by_lower and (stop_reason := self.stop(next_level)[1]):
            reason = f"{stop_reason}; nếu xét theo thứ hạng thì cũng {reason}"
        return f"{self._negation} được {name} vì {reason}"

    @property
    def _is_passed_by_lower(self) -> bool:
        """Whether it lacks only a place, though a unit of a lower rank was granted that award."""
        ranks = self.among.placing.ranks
        if any(obstacle.kind != "POINTS" or obstacle.threshold for obstacle in self.obstacles):
            return False
        holders = self._holders(str(self.wanted)) if self.is_scored else ()
        return any(ranks.get(unit, 0) > ranks[self.unit] for unit in holders)

    def open(self) -> Iterator[str]:
        """Yield the ties and the awaited facts that can still change the result."""
        for code in (code for code in self.ties if not self._is_full(code)):
            if code in self.among.ladder and (
                self.among.covers(self.by_rules, code)
                or all(
                    self.among.covers(self.grants[unit], code)
                    for unit in self.places[code].contending
                )
            ):
                continue
            others = ", ".join(unit for unit in self.places[code].contending if unit != self.unit)
            yield f"Chưa phân định suất {self._name(code)}{others and f' với {others}'}"
        for code in filter(None, (self.award, self.wanted)):
            yield from self._pending_facts(code)
            if code in self.among.unnumbered:
                yield f"{self._name(code)} chưa được giao số lượng"
        if self.wanted and self.obstacles and self._number(self.wanted):
            rivals = (self.among.placing.grounds[unit] for unit in self.places[self.wanted].inside)
            if any(rival.verdict(self.wanted).headline == "PENDING" for rival in rivals):
                yield f"Các suất {self._name(self.wanted)} còn có thể đổi khi đủ thông tin"

    def remarks(self) -> Iterator[str]:
        """Yield remarks on steps that differ from the rules, or that no document confirms."""
        contender, award = self.among, self.member.award
        if self.granted:
            yield from award_remarks(contender.result, award, self.granted, contender.placing)
        yield from self._cancellations()
        if self.rules.awards and self.award and not (self.granted or self.otherwise):
            request = self.proposed or award.nominated
            if request and request != self.award:
                yield f"Mức đã {'đề nghị' if self.proposed else 'suy tôn'} là {self._name(request)}"
            if self._holders(self.award):
                yield f"Quyết định tặng {self._name(self.award)} đã ghi chưa có tên đơn vị"
            elif not self.provisional:
                yield "Chưa ghi nhận quyết định tặng"
        step, stop_reason = self.stop(self.wanted)
        if stop_reason and self.obstacles and step in {"BALLOT", "DECISION"}:
            yield f"{self._name(str(self.wanted))}: {stop_reason}"
        elif stop_reason and self.obstacles:
            yield stop_reason[0].upper() + stop_reason[1:]
        for code in (c for c in contender.ladder if c in self.places and self.places[c].unasked):
            is_eligible = self.is_scored and contender.placing.grounds[self.unit].admits(code)
            is_next = not self.wanted or contender.covers(self.wanted, code)
            if self.award and is_eligible and is_next and not contender.covers(self.award, code):
                yield f"{self._name(code)}: {unasked_places(contender.placing, code)}"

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
        missed_levels = (self.wanted,) if self.is_scored else ()
        higher = (c for c in self.among.ladder if not self.among.covers(self.award, c))
        return [code for code in higher if code in missed_levels and self._number(code)]

    def rivals(self) -> Iterator[Rival]:
        """Yield, by rank, the units that hold the wanted award or have a slot for it."""
        contender, levels = self.among, self._contested_awards
        for unit in dict.fromkeys([*contender.placing.ranks, *self.grants]) if levels else ():
            grant_level, rank_level = self.grants[unit], contender.gets(contender.placing, unit)
            tied_levels = [code for code in levels if unit in self.places[code].contending]
            rival = contender.result.units[unit]
            held_levels = [c for c in levels if c in rival.entrant.facts.holds]
            if unit == self.unit or not (tied_levels or held_levels or rank_level in levels):
                continue
            names = map(
                self._name, dict.fromkeys([grant_level, *held_levels]) if grant_level else ()
            )
            parts = [f"được tặng {' và '.join(names)}"] if grant_level else []
            grant = rival.award.decisions.get(grant_level or "")
            if (
                grant
                and (points_then := grant.verdict.points)
                and points_then != rival.score.figure
            ):
                parts[0] += f" khi sổ ghi {viet_whole(points_then)} điểm"
            if (
                rank_level
                and self._number(rank_level)
                and not contender.covers(grant_level, rank_level)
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
        ranks = self.among.placing.ranks
        for code in self._contested_awards:
            grantees = self._holders(code)
            slot_holders = (u for u in self.places[code].inside if u not in {self.unit, *grantees})
            for holders in (grantees, [*grantees, *slot_holders]):
                if len(holders) >= (self._number(code) or 0):
                    return max(holders, key=lambda unit: ranks.get(unit, len(ranks) + 1))
        return None
