"""Query: what a unit gets in a season, and why no more (kết quả của đơn vị, vì sao). ADR 63."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Literal

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import Layer
from ledger.aggregates.season import Season
from ledger.journal.cut import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.code_names import name_codes
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points, viet_whole
from ledger.ledger import Ledger
from ledger.projections.cluster_result import NO_CLUSTER, result_among, result_around
from ledger.projections.rosters import MemberPlace, bearing_on, rosters
from ledger.questions.answer import Answer, CutView, Moment
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.ground_conflicts import GroundConflict, conflicts_in
from ledger.questions.awarding.obstacles import Contender, Obstacle
from ledger.questions.awarding.place_views import grades_of_units, is_provisional, unasked_places
from ledger.questions.awarding.result_steps import ResultStep, result_steps
from ledger.questions.owed.debts import debts_around
from ledger.questions.owed.on_awards import Overruled, overruled
from ledger.questions.owed.terms import Debt
from ledger.questions.scoring.explanation import Explanation, explanation
from ledger.rulebook.steps import layer_in_words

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
    higher. With all `obstacles` met and the rivals unchanged, the rules would give it that; with
    one unmet they would not. `otherwise`: they give it that already, and people chose otherwise.
    `stopped_at` is the step towards it that the unit has not passed. `open` tells ties and awaited
    facts. `taken_by` is the rival in the last place. `layer` is that of the `total`.
    `says` is the answer and `has` what the unit gets; both follow the unit's name.
    `owed` is what somebody must still do until the decisions about it have taken effect.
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


def unit_result(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> UnitResult:
    """Return what a unit gets, and all that keeps it from more. Unknown: nothing is recorded."""
    try:
        card = explanation(ledger, season, unit, as_of=as_of, valid_on=valid_on)
    except Unknown:
        at = eligibility(ledger, season, unit, as_of=as_of, valid_on=valid_on).as_of
        read = ledger.reckoning(Cut(at.position, valid_on))
        owed = _owed(ledger, read, season, unit)
        return UnitResult(as_of=at, valid_on=valid_on, owed=owed, **_fields(read, season, unit))
    return result_on_card(ledger, card)


def result_in(read: Reckoning, at: CutView, season: str, unit: str) -> UnitResult:
    """Return the same from a reckoning, without the steps and debts."""
    return UnitResult(as_of=at, valid_on=read.valid_on, **_fields(read, season, unit))


def result_on_card(ledger: Ledger, card: Explanation) -> UnitResult:
    """Return the same for the point in time of a whole card that is at hand."""
    read = ledger.reckoning(Cut(card.as_of.position, card.valid_on))
    fields = _fields(read, card.season, card.unit)
    steps = result_steps(ledger, read, card, fields["cluster"], fields.get("obstacles", ()))
    owed = _owed(ledger, read, card.season, card.unit)
    return UnitResult(as_of=card.as_of, valid_on=card.valid_on, steps=steps, owed=owed, **fields)


def _owed(ledger: Ledger, read: Reckoning, season: str, unit: str) -> tuple[Debt, ...]:
    return tuple(d for d in debts_around(read, season, ledger.today(), unit) if d.unit == unit)


@reckoned
def _fields(read: Reckoning, season: str, unit: str) -> Mapping[str, Any]:
    """Return the fields of the answer, but for its steps and its point in time."""
    year = read.state(Season, season, undated=True)
    rules = read.regulations.of(year, read.valid_on or date.max)
    home = result_around(read, season, unit, rules)
    result = home or result_among(read, season, NO_CLUSTER, [MemberPlace(unit, None)], rules)
    own = _Standing(Contender(result.as_asked, unit), overruled(read, result.units[unit].award))
    fields = {
        "season": season, "unit": unit, "cluster": result.cluster or None, "regulation": rules.id,
        "total": result.scores[unit].figure, "granted": bool(own.granted),
        "conflicts": conflicts_in(read, season, [unit])[unit],
        "layer": result.scores[unit].whole_layer,
    }  # fmt: skip
    if not home and any(unit in dict(of) for of in rosters(read, season, read.valid_on).values()):
        says = "đã rời cụm, khối nên không được xếp hạng, bình xét"
        return fields | {
            "award": own.granted,
            "says": says,
            "has": own.has if own.granted else says,
        }
    streams = bearing_on(read, result.cluster, Dispute.stream_prefix(season)) if home else ()
    disputes = (Dispute.folded(*one) for one in read.histories(streams).items())
    pending = (d.matter for d in disputes if d.is_with_cluster or d.is_with_council)
    claims = {
        "Ý kiến khác nhau về đơn vị chưa giải quyết xong" for m in pending if m and m.unit == unit
    }
    says = own.says + own.ranked_by
    return fields | {
        "rank": own.among.placing.ranks.get(unit) if home else None, "award": own.award,
        "by_rules": own.by_rules, "wanted": own.wanted, "provisional": own.provisional,
        "says": says, "has": says if own.has == own.says else own.has,
        "stopped_at": own.stop(own.wanted)[0], "obstacles": own.obstacles,
        "otherwise": own.otherwise,
        "open": (*dict.fromkeys(own.open()), *claims),
        "remarks": (*own.remarks(),),
        "rivals": (*own.rivals(),), "taken_by": own.taken_by,
    }  # fmt: skip


class _Standing:
    """What the rules give a unit beside what was decided, and the words for both."""

    def __init__(self, among: Contender, upheld: Sequence[Overruled]) -> None:
        self.overruled = {one.level: one.says for one in upheld if one.is_grant}
        self.among, self.rules, self.unit = among, among.rules, among.unit
        self.member, self.places = among.result.units[self.unit], among.placing.awards
        self.grants = {unit: self._decided(unit) for unit in among.result.units}
        self.granted, self.by_rules = (
            self.grants[self.unit],
            among.gets(among.supposing(), self.unit),
        )
        self.denial = "" if self.granted or not self.by_rules else self._denial(self.by_rules)
        self.award = self.granted or (None if self.denial else self.by_rules)
        self.ties = [c for c, places in self.places.items() if self.unit in places.contending]
        self.provisional = not (any(self.grants.values()) or self.denial) and is_provisional(
            among.placing
        )
        self.is_scored = self.unit in among.placing.ranks

        is_passed_over = not self.granted and self.stop(self.by_rules)[0] in {
            "NOMINATION",
            "BALLOT",
        }
        wanted = self.by_rules if self.denial or is_passed_over else among.above(self.award)
        self.undue = self._undue()
        if self.undue and not (wanted and self.member.is_up_for(wanted)):
            wanted = self.granted
        tied = next((code for code in among.ladder if code in self.ties), None)
        self.is_tied = bool(tied and not among.covers(self.award, tied))
        self.wanted = wanted = tied if self.is_tied else wanted
        self.otherwise = bool(wanted and among.covers(self.by_rules, wanted))
        self.obstacles: tuple[Obstacle, ...] = ()
        if wanted and not (self.otherwise or self.is_tied):
            self.obstacles = (*among.obstacles(wanted),)
        bars = [one.fact for one in self.obstacles if one.kind != "POINTS"]
        self.unbarred = among.gets(among.supposing(bars), self.unit) if bars else None

    def _decided(self, unit: str) -> str | None:
        facts = self.among.result.units[unit].entrant.facts
        decided = facts.holds if self.rules.awards else (facts.grade,)
        return next((code for code in self.among.ladder if code in decided), None)

    def _number(self, code: str) -> int | None:
        is_set = code in self.places and code not in self.among.unnumbered
        return self.places[code].number if is_set else None

    def _holders(self, code: str) -> list[str]:
        return [unit for unit, granted in self.grants.items() if granted == code]

    def _undue(self) -> str:
        """Return why the rules do not give the unit what it was granted; empty if they do."""
        held, among = self.granted, self.among
        if not held or held not in (*self.rules.requestable, *self.rules.grade_rank):
            return ""
        if any(among.covers(code, held) for code in (self.by_rules, *self.ties)):
            return ""
        return " và ".join(dict.fromkeys(one.gist for one in among.obstacles(held)))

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
        """Return the step towards an award that the unit has not passed, and what happened there.

        There are no words while the grantor has not decided on it.
        """
        award, result = self.member.award, self.among.result
        if not (code and (rule := self.rules.award(code))) or award.granted(code):
            return None, ""
        if decision := award.decisions.get(code):
            verb = "không tặng" if decision.outcome == "REFUSED" else "chưa xét tặng"
            says = "quyết định tặng đã bị hủy" if decision.cancelled else f"đã có quyết định {verb}"
            return "DECISION", says
        if lost := self._lost_ballot(code):
            return "BALLOT", lost
        grounds = self.among.placing.grounds.get(self.unit)
        is_deferred = grounds and grounds.verdict(code).headline == "DEFERRED"
        never = "không" if result.is_decided and not is_deferred else "chưa"
        as_high = [c for c in self.among.ladder if self.among.covers(c, code)]
        is_up = any(map(self.member.is_up_for, as_high))
        if code in result.asked and not is_up:
            lower = award.nominated and f"cụm, khối chỉ suy tôn {self._name(award.nominated)}"
            return "NOMINATION", lower or f"{never} được cụm, khối suy tôn"
        is_due = is_up and "PROPOSED" in rule.before
        is_due |= any(level == code for one in result.staying for _, level in one.award.proposals)
        if (is_due or award.proposed) and award.proposed not in as_high:
            lower = award.proposed and f"chỉ được đề nghị {self._name(award.proposed)}"
            return "PROPOSAL", lower or f"{never} được đề nghị khen thưởng"
        return "DECISION" if is_up or result.is_decided else None, ""

    def _denial(self, code: str) -> str:
        """Return what kept an award from the unit, once a decision has closed the way to it."""
        is_full = 0 < (self._number(code) or 0) <= len(self._holders(code))
        if is_full or code in self.member.award.decisions:
            return self.stop(code)[1] or "đã có quyết định tặng hết số suất cho đơn vị khác"
        return ""

    def _name(self, code: str) -> str:
        if self.rules.awards:
            return self.rules.award_label(code)
        return f"loại «{self.among.ladder[code].name}»"

    def _entitled(self, code: str) -> str:
        if not self.rules.awards:
            return f"đạt {self._name(code)}"
        is_waiting = any(self._awaited(code))
        verb = "đủ điều kiện xét" if self._number(code) is None else "có suất"
        return f"{'có thể được xét' if is_waiting else verb} {self._name(code)}"

    def _awaited(self, code: str) -> Iterator[str]:
        found = self.among.findings(self.among.placing, code)
        return (finding.says for finding in found if finding.effect == "PENDING")

    @property
    def has(self) -> str:
        """What the unit gets: its award, any titles beside it, and its grade."""
        said, holds = [], self.member.entrant.facts.holds
        if self.rules.awards and self.award and not self.granted:
            said.append(self._entitled(self.award))
        said += [f"được tặng {self._name(code)}" for code in self.rules.in_order(holds)]
        titles = self.rules.titles - {*holds, *self.member.award.decisions, self.award}
        inside = (c for c in self.places if c in titles and self.unit in self.places[c].inside)
        said += map(self._entitled, inside)
        if said and self.provisional:
            said[-1] += " (tạm tính)"
        if grade := grades_of_units(self.among.placing, self.rules).get(self.unit):
            said.append(f"xếp loại: {grade.says}")
        if not self.among.ladder:
            return "không có khen thưởng hay xếp loại để xét"
        return "; ".join(said) or f"{self._not} được khen thưởng"

    @property
    def _not(self) -> str:
        is_open = any(not self._denial(code) for code in self.ties)
        if self.rules.awards and self.wanted:
            verdict = self.among.placing.grounds[self.unit].verdict(self.wanted)
            is_open |= "DEFERRED" in {verdict.headline, self.member.award.status(self.wanted)}
        return "chưa" if self.provisional or is_open or not self.is_scored else "không"

    @property
    def ranked_by(self) -> str:
        """Which total counts, if a review under way has led to another."""
        score = self.member.score
        if not (score.lacking and score.whole_layer) or score.figure is None:
            return ""
        card = self.member.card
        if card.summing.total(card.figures(Layer.COUNCIL)) == score.figure:
            return ""
        layer = layer_in_words(Layer(score.whole_layer).value, self.rules)
        return f"; xếp hạng theo {viet_whole(score.figure)} điểm {layer}"

    @property
    def says(self) -> str:
        """The answer in one line; an award that it holds against the rules comes first."""
        if not (held := self.granted):
            return self._why_no_more
        undue = self.undue and f"theo số liệu hiện có thì {self.undue}"
        undue = undue if self.is_scored else "chưa có điểm"
        doubts = (self.overruled.get(held), self._lost_ballot(held), undue)
        if not any(doubts):
            return self._why_no_more
        verb = "tặng" if self.rules.awards else "xếp"
        says = f"được {verb} {self._name(held)}, nhưng {' và '.join(filter(None, doubts))}"
        wants_more = self.wanted and self.wanted != held and self.member.is_up_for(self.wanted)
        return f"{says}; {self._why_no_more}" if wants_more else says

    @property
    def _why_no_more(self) -> str:
        if not (self.is_scored or self.granted):
            return "chưa có điểm"
        if self.wanted and self.is_tied:
            if lost := self._denial(self.wanted):
                return f"ngang điểm ở suất cuối {self._name(self.wanted)}, nhưng {lost}"
            return f"đang chờ phân định suất {self._name(self.wanted)}"
        if self.wanted and self.otherwise:
            instead = self.stop(self.wanted)[1] or self.denial
            verb = "tặng" if self.rules.awards else "xếp"
            instead = instead or f"được quyết định {verb} {self._name(str(self.granted))}"
            return f"{self._entitled(self.wanted)} theo quy định, nhưng {instead}"
        if not (self.wanted and self.obstacles):
            return self.has
        why = " và ".join(dict.fromkeys(one.gist for one in self.obstacles))
        if self._is_passed_by_lower and (stopped := self.stop(self.wanted)[1]):
            why = f"{stopped}; nếu xét theo thứ hạng thì cũng {why}"
        is_barred = self.rules.awards and self.unbarred and not self.award
        return (
            f"{self._not} được {'khen thưởng' if is_barred else self._name(self.wanted)} vì {why}"
        )

    @property
    def _is_passed_by_lower(self) -> bool:
        """Whether it lacks only a place, though a unit of a lower rank was granted that award."""
        ranks = self.among.placing.ranks
        if any(one.kind != "POINTS" or one.threshold for one in self.obstacles):
            return False
        holders = self._holders(str(self.wanted)) if self.is_scored else ()
        return any(ranks.get(unit, 0) > ranks[self.unit] for unit in holders)

    def open(self) -> Iterator[str]:
        """Yield the ties and the awaited facts that can still change the result."""
        for code in self.ties:
            if code in self.among.ladder and all(
                self.among.covers(self.grants[u], code) for u in self.places[code].contending
            ):
                continue
            others = ", ".join(u for u in self.places[code].contending if u != self.unit)
            yield f"Chưa phân định suất {self._name(code)}{others and f' với {others}'}"
        for code in filter(None, (self.award, self.wanted)):
            yield from self._awaited(code)
            if code in self.among.unnumbered:
                yield f"{self._name(code)} chưa được giao số lượng"
        if self.wanted and self.obstacles and self._number(self.wanted):
            rivals = (self.among.placing.grounds[u] for u in self.places[self.wanted].inside)
            if any(rival.verdict(self.wanted).headline == "PENDING" for rival in rivals):
                yield f"Các suất {self._name(self.wanted)} còn có thể đổi khi đủ thông tin"

    def remarks(self) -> Iterator[str]:
        """Yield where nominations and decisions differ from the rules, and what a bar costs."""
        among, award = self.among, self.member.award
        if self.unbarred and self.wanted and among.covers(self.unbarred, self.wanted):
            yield f"Nếu không vướng điều trên, đơn vị đủ điểm để được {self._name(self.unbarred)}"
        if self.rules.awards and self.award and not (self.granted or self.otherwise):
            asked = award.proposed or award.nominated
            if asked and asked != self.award:
                yield f"Mức đã {'đề nghị' if award.proposed else 'suy tôn'} là {self._name(asked)}"
            if self._holders(self.award):
                yield f"Quyết định tặng {self._name(self.award)} đã ghi chưa có tên đơn vị"
            elif not self.provisional:
                yield "Chưa có quyết định tặng"
        step, stopped = self.stop(self.wanted)
        if stopped and self.obstacles and step in {"BALLOT", "DECISION"}:
            yield f"{self._name(str(self.wanted))}: {stopped}"
        elif stopped and self.obstacles:
            yield stopped[0].upper() + stopped[1:]
        yield from self._over_quota()
        for code in (c for c in among.ladder if c in self.places and self.places[c].unasked):
            is_eligible = self.is_scored and among.placing.grounds[self.unit].admits(code)
            is_next = not self.wanted or among.covers(self.wanted, code)
            if is_eligible and is_next and not among.covers(self.award, code):
                yield f"{self._name(code)}: {unasked_places(among.placing, code)}"

    def _over_quota(self) -> Iterator[str]:
        held = self.granted
        if held in self.ties and (many := len(self._holders(held))) > (self._number(held) or many):
            yield (
                f"{self._name(held)} đã tặng cho {many} đơn vị, trong khi có {self._number(held)} "
                "suất; đơn vị ngang điểm ở suất cuối"
            )

    @property
    def _contested(self) -> list[str]:
        """The awards with a number that the unit misses, the highest first."""
        missed = (self.unbarred, self.wanted) if self.is_scored else ()
        higher = (c for c in self.among.ladder if not self.among.covers(self.award, c))
        return [code for code in higher if code in missed and self._number(code)]

    def rivals(self) -> Iterator[Rival]:
        """Yield by rank the units that were granted those awards, or have a place for them."""
        among, contested = self.among, self._contested
        for unit in dict.fromkeys([*among.placing.ranks, *self.grants]):
            granted, placed = self.grants[unit], among.gets(among.placing, unit)
            tied = [code for code in contested if unit in self.places[code].contending]
            if unit == self.unit or not (tied or {granted, placed} & {*contested}):
                continue
            said = [f"được tặng {self._name(granted)}"] if granted else []
            rival = among.result.units[unit]
            grant = rival.award.decisions.get(granted or "")
            if grant and (then := grant.verdict.points) and then != rival.score.figure:
                said[0] += f" khi sổ ghi {viet_whole(then)} điểm"
            if placed and not among.covers(granted, placed):
                is_denied = placed in among.result.units[unit].award.decisions
                how = "nhưng không được tặng" if is_denied else "theo quy định"
                said.append(f"có suất {self._name(placed)} {how}")
            yield Rival(
                unit=unit, total=among.result.scores[unit].figure, award=granted or placed,
                granted=bool(granted),
                says=", ".join(said) or f"chờ phân định {self._name(tied[0])}",
            )  # fmt: skip

    @property
    def taken_by(self) -> str | None:
        """The last of the rivals that fill all places: by decision, or else by the rules."""
        ranks = self.among.placing.ranks
        for code in self._contested:
            granted = self._holders(code)
            placed = (u for u in self.places[code].inside if u not in {self.unit, *granted})
            for holders in (granted, [*granted, *placed]):
                if len(holders) >= (self._number(code) or 0):
                    return max(holders, key=lambda unit: ranks.get(unit, len(ranks) + 1))
        return None
