"""What keeps a unit from an award (điều còn vướng), found by supposition (ADR 63).

The cluster is placed again with other points and facts of this one unit. No rule is repeated here.
"""

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from decimal import Decimal
from typing import Literal

from ledger.kernel.topics import clause_about
from ledger.kernel.values import SCALE, Points, viet, viet_whole
from ledger.projections.cluster_result import ClusterResult
from ledger.questions.awarding.place_views import why_outside
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import EligibilityFinding, UnitGrounds, exclusion
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import PARTY_LEVELS

CENT = Decimal("0.01")
_LISTS = ("shortcomings", "inspections", "disciplines", "prosecutions", "matters")
AGAINST = ("EXCLUDES", "DEFERS", "LOWERS", "UNMET")
"""The effects of findings that speak against a unit, the gravest first."""


@dataclass(frozen=True, kw_only=True)
class Obstacle:
    """An unmet condition. `fact` names it as the calculator does, such as `inspections[0]`.

    Of points, `needed` is the least total that gives both the threshold and the place, and
    `threshold` is given if the unit misses that. `gist` is `says` in a few words.
    """

    kind: Literal["POINTS", "RATING", "BAR"]
    fact: str
    gist: str
    says: str
    clauses: tuple[str, ...] = ()
    positions: tuple[int, ...] = ()
    needed: Points | None = None
    threshold: Points | None = None


class Contender:
    """A unit that stays in its cluster, on the `ladder` of awards; else of titles, else of grades.

    An award whose number nobody has set yet counts as having room for all.
    """

    def __init__(self, result: ClusterResult, unit: str) -> None:
        """Place the cluster as it is."""
        self.result, self.unit, self.rules = result, unit, result.rules
        awards = [a for a in self.rules.awards if not a.beside] or self.rules.awards
        self.ladder = {rung.code: rung for rung in awards or self.rules.grades}
        self._entrant = result.units[unit].entrant
        filled = result.placing.awards
        self.unnumbered = {c: len(result.members) for c in filled if filled[c].unnumbered}
        self.placing = (
            result.placing_with({}, self.unnumbered) if self.unnumbered else result.placing
        )

    def supposing(
        self, met: Collection[str] = (), more: Decimal | None = None, *, loses: bool = True
    ) -> Placing:
        """Return the placing if some of the unit's conditions were met, and it had more points.

        If it `loses` every open tie, what it gets there is sure.
        """
        entrant, facts = self._entrant, self._facts(met, more)
        ranks_by = entrant.ranks_by if more is None else (entrant.ranks_by or 0) + more
        supposed = entrant._replace(facts=facts, ranks_by=ranks_by)
        return self.result.placing_with(
            {self.unit: supposed}, self.unnumbered, self.unit if loses else None
        )

    def gets(self, placing: Placing, unit: str) -> str | None:
        """Return the highest rung that a placing gives a unit outside an open tie."""
        if self.rules.awards:
            return next((c for c in self.ladder if unit in placing.awards[c].inside), None)
        if not self.ladder or unit not in placing.ranks:
            return None
        facts = placing.grounds[unit].facts
        lost = tuple(one._replace(tied=False) for one in facts.beyond)
        return UnitGrounds(facts._replace(beyond=lost), self.rules).grade().highest

    def covers(self, rung: str | None, wanted: str) -> bool:
        """Tell whether a rung is the wanted one, or a higher."""
        codes = [*self.ladder]
        return rung in codes[: codes.index(wanted) + 1]

    def above(self, rung: str | None) -> str | None:
        """Return the next higher rung that the cluster has places of, and that can be requested."""
        higher = [code for code in reversed(self.ladder) if not self.covers(rung, code)]
        if not self.rules.awards:
            return next(iter(higher), None)
        asked = (code for code in higher if code in self.rules.requestable)
        best = self.supposing([*self._conditions()], self._plenty)
        return next((code for code in asked if best.awards[code].number != 0), None)

    def obstacles(self, wanted: str) -> list[Obstacle]:
        """Return conditions that together would give the unit a rung, and that can spare none."""

        def has(met: Collection[str], more: Decimal) -> bool:
            return self.covers(self.gets(self.supposing(met, more), self.unit), wanted)

        unmet = [*self._conditions()]
        more = self._least(lambda n: has(unmet, n))
        if more is None:
            return []
        # A lowered unit may do with less than one that is not, so sparing one thing frees others.
        while True:
            fewer = [([f for f in unmet if f != fact], more) for fact in unmet]
            fewer += [(unmet, more - CENT)] if more else []
            if (spared := next((less for less in fewer if has(*less)), None)) is None:
                break
            unmet, more = spared
        alone = ((fact, self.supposing({*unmet} - {fact}, more)) for fact in unmet)
        bars = [self._bar(fact, placing, wanted) for fact, placing in alone]
        is_short = more and self._entrant.facts.points is not None
        return [*bars, self._points(wanted, unmet, more)] if is_short else bars

    def findings(self, placing: Placing, rung: str) -> tuple[EligibilityFinding, ...]:
        """Return the grounds of the unit's own case for a rung."""
        grounds = placing.grounds[self.unit]
        return (grounds.verdict(rung) if self.rules.awards else grounds.grade()).findings

    def _conditions(self) -> Iterator[str]:
        """Yield the recorded facts that may speak against the unit."""
        facts = self._entrant.facts
        for name in ("party_rating", "zero", "no_self_score", "grade", "lacks"):
            if getattr(facts, name):
                yield name
        for name in _LISTS:
            yield from (f"{name}[{n}]" for n in range(len(getattr(facts, name))))
        yield from (f"confirmed[{n}]" for n, one in enumerate(facts.confirmed) if one.applies)

    def _facts(self, met: Collection[str], more: Decimal | None) -> Facts:
        facts, top = self._entrant.facts, next((grade.code for grade in self.rules.grades), None)
        best = {"zero": False, "no_self_score": False, "grade": top, "lacks": ()}
        changed = facts._asdict() | {name: best[name] for name in best if name in met}
        if "party_rating" in met:
            changed |= {"party_rating": next(iter(PARTY_LEVELS)), "rated_by": None}
        for name in (*_LISTS, "confirmed"):
            changed[name] = tuple(
                f for n, f in enumerate(changed[name]) if f"{name}[{n}]" not in met
            )
        if more is not None:
            changed["points"] = (facts.points or 0) + more
        return Facts(**changed)

    @property
    def _plenty(self) -> Decimal:
        """More points than any rival has, bonus included."""
        return 2 * (self._entrant.facts.scale or SCALE)

    def _least(self, suffices: Callable[[Decimal], bool]) -> Decimal | None:
        """Return the fewest further points that suffice; None if none do."""
        if suffices(Decimal(0)):
            return Decimal(0)
        cents = range(int(self._plenty / CENT))
        least = bisect_left(cents, 1, key=lambda n: suffices(n * CENT))
        return least * CENT if least in cents else None

    def _bar(self, fact: str, placing: Placing, wanted: str) -> Obstacle:
        """Return the one condition that is unmet in a placing, by its gravest finding."""
        against = [f for f in self.findings(placing, wanted) if f.effect in AGAINST]
        against.sort(key=lambda f: (f.fact != fact, AGAINST.index(f.effect)))
        if not against:  # it only lessens the share of units that get the award
            says = "Kết quả xếp loại của đơn vị làm giảm số suất của cụm, khối"
            clause = self.ladder[wanted].clause
            against = [EligibilityFinding(None, clause, "GRADE", "UNMET", says, fact)]
        ground = against[0]
        so = {"EXCLUDES": exclusion(self.rules), "DEFERS": "chưa được xét", "LOWERS": "bị hạ mức"}
        gist = ground.gist or ground.says
        return Obstacle(
            kind="RATING" if fact == "party_rating" else "BAR",
            fact=fact,
            gist=gist if ground.ground in {"GRADE", "AWARD"} else gist[0].lower() + gist[1:],
            says=f"{ground.says}, nên {so[ground.effect]}" if ground.effect in so else ground.says,
            clauses=(ground.clause,) if ground.clause else (),
            positions=ground.positions,
        )

    def _points(self, wanted: str, met: Collection[str], more: Decimal) -> Obstacle:
        """Return the points that are lacking, for the threshold and for the place."""

        def qualifies(points: Decimal) -> bool:
            own = UnitGrounds(self._facts(met, points), self.rules)
            if self.rules.awards:
                return own.admits(wanted)
            return self.covers(own.grade().highest, wanted)

        total, short = self._entrant.facts.points or Decimal(0), self._least(qualifies)
        short = short if short and short <= more else Decimal(0)
        gists, said, clause = [], [], self.ladder[wanted].clause
        clauses: list[str | None] = []
        if short:
            gists.append(f"thiếu {viet_whole(short)} điểm so với mốc {viet_whole(total + short)}")
            said.append(f"chưa đạt mốc {viet(total + short)} điểm")
            clauses.append(clause)
        if more > short:
            gist, says = self._place(wanted, met, total, more)
            gists.append(gist)
            said.append(f"ngoài ra chỉ {says}" if short else says)
            is_guided = wanted in self.result.quotas
            clauses.append((is_guided and self.rules.cite(clause_about("award.quota"))) or clause)
        return Obstacle(
            kind="POINTS", fact="points", gist=", ".join(gists), needed=total + more,
            says=f"Tổng điểm {viet(total)}: {'; '.join(said)}",
            clauses=tuple(dict.fromkeys(filter(None, clauses))),
            threshold=total + short if short else None,
        )  # fmt: skip

    def _place(
        self, wanted: str, met: Collection[str], total: Decimal, more: Decimal
    ) -> tuple[str, str]:
        """Return in brief and in full how far the unit is from the last place."""
        just_short = self.supposing(met, more - CENT, loses=False)
        places = just_short.awards.get(wanted)
        is_level = [*just_short.ranks.values()].count(just_short.ranks[self.unit]) > 1
        gap = more - CENT if is_level else more
        if not gap and places and self.unit in {*places.tied} - {*places.contending}:
            why = why_outside(just_short, self.unit, wanted)
            return "ngang điểm nhưng xếp sau ở suất cuối", why[0].lower() + why[1:]
        number = f"có {places.number} suất" if places and places.number else "có một số suất"
        needs = f"phải {'hơn' if is_level else 'đạt'} {viet(total + gap)} điểm"
        gist = f"kém suất cuối {viet_whole(gap)} điểm" if gap else "ngang điểm ở suất cuối"
        return gist, f"{number} nên {needs} mới có suất"
