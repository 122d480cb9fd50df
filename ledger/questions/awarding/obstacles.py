"""What keeps a unit from an award (điều còn vướng): unmet conditions, or else too low a rank.

For example, it is 3 points short of the threshold, or 1.5 behind the holder of the last quota
slot ("place"). The "ladder" is what units compete for, highest first, and a "rung" is one award
or grade on it. A "placing" is the cluster's allocation of slots. No what-if is computed, so
nothing is said of what the unit would get without an obstacle.

Of an award's `places`, `number` is the quota, `inside` the units with a slot, `contending` those in
an open tie for the last one, and `used_by` those that use one up beside a higher award. A unit's
`grounds` are its eligibility findings; its `facts.beyond` are the grades whose quota it misses.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from decimal import ROUND_CEILING, Decimal
from typing import Literal

from ledger.english import english
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.topics import clause_about
from ledger.kernel.values import CENT, Points, viet
from ledger.projections.cluster_result import ClusterResult
from ledger.questions.awarding.place_views import describe_used_places, why_outside
from ledger.questions.quotations import award_label, whole_points
from ledger.rulebook.eligibility import EFFECTS, UnitGrounds, VerdictFinding, exclusion_phrase
from ledger.rulebook.placing import Placing

ADVERSE_EFFECTS = ("EXCLUDES", "DEFERS", "LOWERS", "UNMET")
"""The effects of findings that speak against a unit, the gravest first."""


@dataclass(frozen=True, kw_only=True)
class Obstacle:
    """An unmet condition. `fact` names it as the calculator does, such as `inspections[0]`.

    Of points, `needed` is the `threshold` if the unit misses that; otherwise it is the least total
    above that of the last `holder` of a place. `gist` is `says` in a few words.
    """

    kind: Literal["POINTS", "RATING", "BAR"]
    fact: str
    gist: str
    says: str
    clauses: tuple[str, ...] = ()
    positions: tuple[int, ...] = ()
    needed: Points | None = None
    threshold: Points | None = None
    holder: str | None = None


class Contender:
    """A current member of a cluster, seen as competing for the rungs of the `ladder`.

    The ladder holds the regulation's awards, or else its titles, or else its grades. An award
    whose quota is not set yet counts as having room for all.
    """

    def __init__(self, result: ClusterResult, unit: str) -> None:
        """Take the cluster's result and the unit to examine."""
        self.result, self.unit, self.rules = result, unit, result.rules
        self.ladder = result.ladder
        self.awards_without_quota, self.placing = result.stand_in_quotas, result.open_placing

    @property
    def sure_rung(self) -> str | None:
        """The rung that the unit gets even if it loses every open tie."""
        if any(self.unit in places.contending for places in self.placing.awards.values()):
            ties_lost = self.result.placing_with(
                overrides={}, quotas=self.awards_without_quota, loser=self.unit
            )
            return self.rung_given(ties_lost, self.unit)
        return self.rung_given(self.placing, self.unit)

    def rung_given(self, placing: Placing, unit: str) -> str | None:
        """Return the highest rung that a placing gives a unit outside an open tie."""
        if self.rules.awards:
            return next((c for c in self.ladder if unit in placing.awards[c].inside), None)
        if not self.ladder or unit not in placing.ranks:
            return None
        facts = placing.grounds[unit].facts
        lost_ties = tuple(limit._replace(tied=False) for limit in facts.beyond)
        return UnitGrounds(facts._replace(beyond=lost_ties), self.rules).grade().highest

    def is_at_least(self, rung: str | None, target: str) -> bool:
        """Return whether `rung` is `target` or higher."""
        codes = [*self.ladder]
        return rung in codes[: codes.index(target) + 1]

    def next_rung(self, rung: str | None) -> str | None:
        """Return the next higher rung; one that a quota paper omits or sets to zero is skipped."""
        higher = [code for code in reversed(self.ladder) if not self.is_at_least(rung, code)]
        if self.rules.awards:
            # `omitted_levels` are offered by neither the quota paper nor the regulation.
            on_offer = ({*self.rules.requestable} - self.result.omitted_levels) | self._ranked_for
            # An award that is given only on request is on offer to the units put forward for it.
            on_offer |= {code for code, units in self.result.requests.items() if self.unit in units}
            higher = [c for c in higher if c in on_offer and self.result.quotas.get(c) != 0]
        return next(iter(higher), None)

    @property
    def _ranked_for(self) -> set[str]:
        """The awards that nobody requests, but that go by rank because they have a quota."""
        return {a.code for a in self.rules.awards if a.at_discretion} & self.result.limited_awards

    def obstacles(self, target: str) -> list[Obstacle]:
        """Return the unit's unmet conditions for a rung, or else its distance to a slot.

        A unit that is downgraded to that rung and outranked there gets both the downgrade and the
        distance.
        """
        lowered_from = self.placing.lowered_from.get(self.unit)
        grounds = self.placing.grounds[self.unit]
        rank_obstacles = []
        if lowered_from:
            _, lowered_to = grounds.at_best(lowered_from)  # if all missing facts are favourable
            if self.is_at_least(lowered_to, target) and grounds.qualifies_for(target):
                rank_obstacles = [*self._rank_obstacles(target)]
        if not (lowered_from and rank_obstacles):
            return self.unmet_conditions(target) or [*self._rank_obstacles(target)]
        name = award_label(self.rules, lowered_from)
        lowering = (
            replace(
                obstacle,
                gist=phrase("bị hạ mức từ {award} ({why})", award=name, why=obstacle.gist),
                says=f"{obstacle.says} từ {name}",
            )
            for obstacle in self.unmet_conditions(lowered_from, ("LOWERS",))
        )
        return [*lowering, *rank_obstacles]

    def all_obstacles(self, target: str) -> list[Obstacle]:
        """Return `obstacles`, and the gap to a slot if that would remain once they were met."""
        obstacles = self.obstacles(target)
        has_gap = any(obstacle.holder or obstacle.fact == "quota" for obstacle in obstacles)
        places, total = self.placing.awards.get(target), self.result.units[self.unit].score.figure
        if has_gap or not (obstacles and places and places.number) or total is None:
            return obstacles
        holders = [*places.inside, *places.contending]
        shortfall = max((o.threshold - total for o in obstacles if o.threshold), default=0)
        is_full = len(holders) + len(places.used_by) >= places.number
        gap = min(map(self._gap, holders), default=None)
        threshold_would_overtake = gap is not None and gap < shortfall
        if not is_full or threshold_would_overtake:
            return obstacles
        behind = _short_of_last_place(gap) if gap else ""
        return [
            *obstacles,
            *(replace(o, gist=behind or o.gist) for o in self._rank_obstacles(target)),
        ]

    def unmet_conditions(
        self, target: str, effects: Collection[str] = ADVERSE_EFFECTS
    ) -> list[Obstacle]:
        """Return the unmet conditions for a rung, ignoring rank; each by its gravest finding."""
        grounds, bars = self.placing.grounds[self.unit], dict[str, Obstacle]()
        findings = (f for f in grounds.findings_against(target) if f.effect in effects)
        fact_aliases = {"rated_by": "party_rating", "requested": "lacks"}
        for finding in sorted(findings, key=lambda f: ADVERSE_EFFECTS.index(f.effect)):
            fact = fact_aliases.get(finding.fact, finding.fact)
            # Points are handled below. On a ladder without awards, a missed quota is about rank.
            is_about_rank = fact == "beyond" and not self.rules.awards
            if fact != "points" and not is_about_rank:
                bars.setdefault(fact, self._obstacle_from(fact, finding))
        total, mark = grounds.facts.points, grounds.minimum_points(target)
        if total is not None and total < mark and "UNMET" in effects:
            bars["points"] = Obstacle(
                kind="POINTS", fact="points", needed=mark, threshold=mark,
                gist=phrase(
                    "thiếu {gap} điểm so với mốc {mark}",
                    gap=whole_points(mark - total), mark=whole_points(mark),
                ),
                says=f"Tổng điểm {viet(total)}: chưa đạt mốc {viet(mark)} điểm",
                clauses=(self.ladder[target].clause,),
            )  # fmt: skip
        return [*bars.values()]

    def findings(self, rung: str) -> tuple[VerdictFinding, ...]:
        """Return the findings on the award `rung`; without awards, those on the grade."""
        grounds = self.placing.grounds[self.unit]
        return (grounds.verdict(rung) if self.rules.awards else grounds.grade()).findings

    def _obstacle_from(self, fact: str, ground: VerdictFinding) -> Obstacle:
        """Convert a finding against the unit to an obstacle."""
        consequences = {
            "EXCLUDES": exclusion_phrase(self.rules),
            "DEFERS": "chưa được xét",
            "LOWERS": "bị hạ mức",
        }
        gist = ground.gist or ground.says
        gist = gist if fact in {"grade", "lacks"} else gist[0].lower() + gist[1:]
        subject = (
            "shortcoming" if ground.ground == "LIMITATION" else ground.ground.replace("_", " ")
        )
        return Obstacle(
            kind="RATING" if fact == "party_rating" else "BAR",
            fact=fact,
            gist=both(gist, f"{subject} ({english(EFFECTS[ground.effect])})".lower()),
            says=f"{ground.says}, nên {consequences[ground.effect]}"
            if ground.effect in consequences
            else ground.says,
            clauses=(ground.clause,) if ground.clause else (),
            positions=ground.positions,
        )

    def _rank_obstacles(self, target: str) -> Iterator[Obstacle]:
        """Yield how far the unit is from the last holder of a place, or that there is no place."""
        placing, unit, places = self.placing, self.unit, self.placing.awards.get(target)
        facts = placing.grounds[unit].facts
        number, holders = self._quota_and_holders(target)
        is_below_one_slot = bool(places and places.rounded_away)  # the cluster's share is so small
        if number is None or facts.points is None:
            return
        if is_below_one_slot and target in facts.holds:  # it was granted the award anyway
            return
        quota_clause = target in self.result.quotas and self.rules.cite(clause_about("award.quota"))
        clauses = (quota_clause or self.ladder[target].clause,)
        used_text = f", {describe_used_places(places)}" if places and places.used_by else ""
        if not (rivals := [holder for holder in holders if holder != unit]):
            gist = phrase("cụm, khối không có suất")  # "the cluster has no slot"
            if is_below_one_slot:
                gist = phrase("tỷ lệ tính riêng trong cụm, khối chưa đủ một suất")
            elif used_text:
                gist = both(f"cụm, khối đã hết suất{used_text}", "its cluster's places are used up")
            says = gist[0].upper() + gist[1:]
            yield Obstacle(kind="BAR", fact="quota", gist=gist, says=says, clauses=clauses)
            return
        last = max(reversed(rivals), key=placing.ranks.__getitem__)
        gist, says = self._describe_gap(last, target, number)
        says = f"có {number} suất{used_text}; {says}"  # "there are <number> slots"
        if not (gap := self._gap(last)):  # "level on points at the last slot"
            gist = says = phrase("ngang điểm ở suất cuối ({unit})", unit=last)
        has_lost_tie = places and unit in places.tied and unit not in places.contending
        if has_lost_tie:  # "level on points, but ranked behind at the last slot"
            reason = why_outside(placing, unit, target)
            gist = phrase("ngang điểm nhưng xếp sau ở suất cuối ({unit})", unit=last)
            says = reason[0].lower() + reason[1:]
        yield Obstacle(
            kind="POINTS", fact="points", gist=gist, needed=facts.points + gap + CENT, holder=last,
            says=f"Tổng điểm {viet(facts.points)}: {says}", clauses=clauses,
        )  # fmt: skip

    def _quota_and_holders(self, target: str) -> tuple[int | None, list[str]]:
        """Return a rung's quota, and the units that hold or tie for its slots.

        The quota is None if it keeps nobody out: it is unset, or has slots that nobody requested.
        """
        placing = self.placing
        if places := placing.awards.get(target):
            has_room = places.unasked or target in self.awards_without_quota
            return None if has_room else places.number, [*places.inside, *places.contending]
        # The rung is a grade.
        missed_quotas = placing.grounds[self.unit].facts.beyond
        number = next((limit.number for limit in missed_quotas if limit.grade == target), None)
        return number, [unit for unit in placing.ranks if placing.grades[unit].highest == target]

    def _gap(self, rival: str) -> Decimal:
        """Return by how many points of the unit's own scale a rival is ahead."""
        entrant, opponent = (self.result.units[code].entrant for code in (self.unit, rival))
        own_points, rival_points = (
            side.ranks_by or side.facts.points or Decimal(0) for side in (entrant, opponent)
        )
        if self.placing.in_per_cent and entrant.facts.scale and opponent.facts.scale:
            rival_points = rival_points * entrant.facts.scale / opponent.facts.scale
        return (rival_points - own_points).quantize(CENT, ROUND_CEILING)

    def _describe_gap(self, last: str, target: str, number: int) -> tuple[str, str]:
        """Describe the distance to `last`, the holder of the last slot, briefly and in full.

        The text names all units in an open tie for that slot, and the grantees if the slots were
        granted to others.
        """
        ranks = self.placing.ranks
        places = self.placing.awards.get(target)
        gap = self._gap(last)
        ahead = f"hơn đơn vị {viet(gap)} điểm"

        def short(holder_text: str) -> str:
            return phrase("{gap} ({who})", gap=_short_of_last_place(gap), who=holder_text)

        tied_units = [u for u in places.contending if ranks[u] == ranks[last]] if places else []
        if last in tied_units and len(tied_units) > 1:
            gist = short(phrase("{units} ngang nhau ở suất đó", units=tied_units))
            return gist, f"{', '.join(tied_units)} ngang nhau ở suất cuối, {ahead}"
        holder_facts = self.placing.grounds[last].facts
        grantees = self.placing.units_granted(target)
        says = f"{last} ở suất cuối, {ahead}"  # "<last> has the last slot, <gap> points ahead"
        by_rank = phrase("theo thứ hạng, suất đó là của {unit}", unit=last)  # "its slot by rank"
        if not places or last in grantees:
            return short(last), says
        all_slots_granted = len(grantees) >= max(number, 1)
        if not all_slots_granted or self.unit in grantees:
            # The holder was granted another award, or is denied this one.
            has_slot_only_by_rank = holder_facts.holds or target in holder_facts.lacks
            return short(by_rank if has_slot_only_by_rank else last), says
        # Others were granted every slot: "granted to <grantees>; by today's figures, <says>".
        grant_text = phrase("đã tặng cho {units}", units=[*grantees])
        says = f"{grant_text}; theo số liệu hiện nay thì {says}"
        if not all(unit in ranks and ranks[unit] < ranks[self.unit] for unit in grantees):
            return short(join_messages("; ", (by_rank, grant_text))), says
        holder = max(grantees, key=ranks.__getitem__)
        return phrase(
            "kém đơn vị đã được tặng {gap} điểm ({unit})",
            gap=whole_points(self._gap(holder)),
            unit=holder,
        ), says


def _short_of_last_place(gap: Decimal) -> str:
    return phrase("kém suất cuối {gap} điểm", gap=whole_points(gap))
