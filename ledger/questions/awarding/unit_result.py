"""Query: what a unit gets in a season, and why no more (kết quả của đơn vị, vì sao). ADR 63."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Any

from ledger.aggregates.dispute import Dispute
from ledger.aggregates.season import Season
from ledger.journal.cut import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.projections.cluster_result import NO_CLUSTER, result_among, result_around
from ledger.projections.rosters import MemberPlace, bearing_on, rosters
from ledger.questions.answer import Answer, CutView, Moment
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.ground_conflicts import GroundConflict, conflicts_in
from ledger.questions.awarding.obstacles import Contender, Obstacle
from ledger.questions.awarding.place_views import grades_of_units, is_provisional
from ledger.questions.awarding.result_steps import ResultStep, result_steps
from ledger.questions.scoring.explanation import Explanation, explanation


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
    `wanted` is the next higher award. With all `obstacles` met and the rivals unchanged, the rules
    would give it that; with one unmet they would not. `otherwise`: they give it that already, and
    an authority decided otherwise. `open` tells ties and awaited facts. `taken_by` is the rival in
    the last place. `says` is the answer and `has` what the unit gets; both follow the unit's name.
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


def unit_result(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> UnitResult:
    """Return what a unit gets, and all that keeps it from more. Unknown: nothing is recorded."""
    try:
        card = explanation(ledger, season, unit, as_of=as_of, valid_on=valid_on)
    except Unknown:
        at = eligibility(ledger, season, unit, as_of=as_of, valid_on=valid_on).as_of
        read = ledger.reckoning(Cut(at.position, valid_on))
        return result_in(read, at, season, unit)
    return result_on_card(ledger, card)


def result_in(read: Reckoning, at: CutView, season: str, unit: str) -> UnitResult:
    """Return the same from a reckoning, without the steps."""
    return UnitResult(as_of=at, valid_on=read.valid_on, **_fields(read, season, unit))


def result_on_card(ledger: Ledger, card: Explanation) -> UnitResult:
    """Return the same for the point in time of a whole card that is at hand."""
    read = ledger.reckoning(Cut(card.as_of.position, card.valid_on))
    fields = _fields(read, card.season, card.unit)
    steps = result_steps(ledger, read, card, fields["cluster"], fields.get("obstacles", ()))
    return UnitResult(as_of=card.as_of, valid_on=card.valid_on, steps=steps, **fields)


@reckoned
def _fields(read: Reckoning, season: str, unit: str) -> Mapping[str, Any]:
    """Return the fields of the answer, but for its steps and its point in time."""
    year = read.state(Season, season, undated=True)
    rules = read.regulations.of(year, read.valid_on or date.max)
    home = result_around(read, season, unit, rules)
    result = home or result_among(read, season, NO_CLUSTER, [MemberPlace(unit, None)], rules)
    own = _Standing(Contender(result, unit))
    fields = {
        "season": season, "unit": unit, "cluster": result.cluster or None, "regulation": rules.id,
        "total": result.scores[unit].figure, "granted": bool(own.granted),
        "conflicts": conflicts_in(read, season, [unit])[unit],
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
    return fields | {
        "rank": result.placing.ranks.get(unit) if home else None, "award": own.award,
        "by_rules": own.by_rules, "wanted": own.wanted, "provisional": own.provisional,
        "says": own.says, "has": own.has, "obstacles": own.obstacles, "otherwise": own.otherwise,
        "open": (*dict.fromkeys(own.open()), *claims),
        "remarks": (*own.remarks(),),
        "rivals": (*own.rivals(),), "taken_by": own.taken_by,
    }  # fmt: skip


class _Standing:
    """What the rules give a unit beside what was decided, and the words for both."""

    def __init__(self, among: Contender) -> None:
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

        wanted = self.by_rules if self.denial else among.above(self.award)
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

    def _denial(self, code: str) -> str:
        """Return how an authority kept an award from the unit; empty if none has."""
        if decision := self.member.award.decisions.get(code):
            verb = "không tặng" if decision.outcome == "REFUSED" else "chưa xét tặng"
            return "quyết định tặng đã bị hủy" if decision.cancelled else f"đã có quyết định {verb}"
        is_full = 0 < (self._number(code) or 0) <= len(self._holders(code))
        return "đã có quyết định tặng hết số suất cho đơn vị khác" if is_full else ""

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
        return "chưa" if self.provisional or is_open or not self.is_scored else "không"

    @property
    def says(self) -> str:
        """The answer in one line."""
        if not (self.is_scored or self.granted):
            return "chưa có điểm"
        if self.wanted and self.is_tied:
            if lost := self._denial(self.wanted):
                return f"ngang điểm ở suất cuối {self._name(self.wanted)}, nhưng {lost}"
            return f"đang chờ phân định suất {self._name(self.wanted)}"
        if self.wanted and self.otherwise:
            instead = self._denial(self.wanted) if not self.granted else ""
            verb = "tặng" if self.rules.awards else "xếp"
            instead = instead or f"được quyết định {verb} {self._name(str(self.granted))}"
            return f"{self._entitled(self.wanted)} theo quy định, nhưng {instead}"
        if not (self.wanted and self.obstacles):
            return self.has
        why = " và ".join(dict.fromkeys(one.gist for one in self.obstacles))
        is_barred = self.rules.awards and self.unbarred and not self.award
        return (
            f"{self._not} được {'khen thưởng' if is_barred else self._name(self.wanted)} vì {why}"
        )

    def open(self) -> Iterator[str]:
        """Yield the ties and the awaited facts that can still change the result."""
        for code in self.ties:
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
        is_due = any(
            among.covers(c, self.granted) for c in (self.by_rules, *self.ties) if self.granted
        )
        if (
            self.granted
            and not is_due
            and self.granted in (*self.rules.requestable, *self.rules.grade_rank)
        ):
            why = " và ".join(one.gist for one in among.obstacles(self.granted)) or "chưa có điểm"
            yield f"Theo số liệu hiện có, đơn vị không đạt {self._name(self.granted)}: {why}"
        if self.unbarred and self.wanted and among.covers(self.unbarred, self.wanted):
            yield f"Nếu không vướng điều trên, đơn vị đủ điểm để được {self._name(self.unbarred)}"
        if self.rules.awards and self.award and not self.granted:
            asked = award.proposed or award.nominated
            if asked and asked != self.award:
                yield f"Mức đã {'đề nghị' if award.proposed else 'suy tôn'} là {self._name(asked)}"
            if self._holders(self.award):
                yield f"Quyết định tặng {self._name(self.award)} đã ghi chưa có tên đơn vị"
            elif not self.provisional:
                yield "Chưa có quyết định tặng"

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
