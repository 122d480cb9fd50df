"""Query: the units of a season with their points, their awards under way, and what is allowed."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import Decimal

from ledger.aggregates.award import Award, Level
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.eligibility import case, verdicts
from ledger.questions.awarding.award_register import (
    AwardRegister,
    AwardTold,
    listed_result,
    listed_units,
)
from ledger.questions.awarding.eligibility import Eligibility, VerdictTold, eligibilities
from ledger.questions.awarding.empty_places import empty_places, vacated_places
from ledger.questions.awarding.place_views import PlaceOfUnit, places_of_units
from ledger.questions.disagreements.moved_places import LostPlace, lost_places
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import clusters_of
from ledger.rulebook.eligibility import CaseVerdict
from ledger.rulebook.placing import has_places
from ledger.rulebook.regulation import Regulation

_CHOSEN = frozenset({"NOMINATED", "PROPOSED", "GRANTED"})


@dataclass(frozen=True, kw_only=True)
class AwardCandidate:
    """A unit in its cluster's order of points, with its awards that are under way.

    `nominated` is the award for which the cluster nominated it, `verdict` the one on that, and
    `allowed` what it may be proposed for by that verdict; all None without a nomination. `awaited`
    is the award that pages may suggest, see `awaited_awards`. `by_place` are the awards and titles
    that its place gives it, that need no nomination, and for which nobody in its cluster is chosen.
    """

    cluster: str
    unit: str
    rank: int | None
    points: Decimal | None
    awards: tuple[AwardTold, ...]
    nominated: Level | None = None
    allowed: str | None = None
    verdict: VerdictTold | None = None
    basis: Eligibility | None = None
    awaited: str | None = None
    place: PlaceOfUnit | None = None
    by_place: tuple[str, ...] = ()
    free_place: str | None = None
    """The award that its rank gives it and that has room, once its cluster has nominated."""
    lost: tuple[str, ...] = ()
    """Its awards that lost their place and wait for a review; no form fills them in."""
    vacated: str | None = None
    """The award of a cancelled grant that its rank gives it, if that needs no nomination."""

    def question(self, rules: Regulation) -> str | None:
        """Return what to ask before proposing it, if its rank gives more than is suggested."""
        level, usual = self.free_place, self.suggested(rules)
        if not level or (usual and rules.rank[usual] <= rules.rank[level]):
            return None
        if any(one.is_proposal or one.ballots for one in self.awards if not one.beside):
            return None
        named = f"Được suy tôn {rules.award_name(self.nominated)}" if self.nominated else None
        return (
            f"{named or 'Chưa được suy tôn'}; theo thứ hạng hôm nay được xét "
            f"{rules.award_name(level)}. Anh/chị đề nghị mức nào?"
        )

    def suggested(self, rules: Regulation) -> str | None:
        """Return the award to fill in: by its nomination as far as its place gives, or a ballot."""
        ladder = [award for award in self.awards if not award.beside]
        if self.vacated:
            return self.vacated
        if not self.nominated:
            settled = any(award.proposed_by or award.authority for award in ladder)
            voted = (award.level for award in ladder if award.ballot_met and not award.ended)
            return None if settled else _on_ladder((*voted, *self.by_place), rules)
        if any(one.ballot_met and one.level == self.free_place for one in ladder):
            return self.free_place
        level = self.allowed and self.awaited
        breaches = (c.code for one in ladder if one.level == level for c in one.contradictions)
        if self.place and "OUTSIDE_PLACES" in breaches:
            return _on_ladder(self.place.awards, rules)
        if any(one.dropped and one.level == level for one in ladder):
            lower = self.place.awards if self.place else ()
            return _on_ladder((code for code in lower if code != level), rules)
        return level


def _on_ladder(awards: Iterable[str], rules: Regulation) -> str | None:
    return next((code for code in awards if code not in rules.titles), None)


def award_by_place(ledger: Ledger, season: str, unit: str) -> str | None:
    """Return the award that a unit's place gives it, unless the council ended that nomination."""
    rules = rules_at_hand(ledger, season)
    found = eligibilities(ledger, season, [unit]) if has_places(rules) else ()
    given = (code for one in found if one.place for code in one.place.awards)
    ended = ledger.state(Award, season, unit).ended
    return _on_ladder((code for code in given if code not in ended), rules)


def candidates(
    ledger: Ledger, season: str, cluster: str | None, register: AwardRegister
) -> list[AwardCandidate]:
    """Return the units of a cluster, or of all clusters of a season, as they are now."""
    awards = defaultdict(list)
    for progress in register.awards:
        awards[progress.unit].append(progress)
    nominated = {unit: one for unit, one in ledger.states(Award, season).items() if one.nominated}
    judged = {one.unit: one for one in eligibilities(ledger, season, [*nominated])}
    rules = rules_at_hand(ledger, season)
    found = []
    for code in [cluster] if cluster else clusters_of(ledger, season):
        rows = standings(ledger, season, code).rows
        # Whoever nominates needs the full quotas; the standings have only the places asked for.
        by_quota = {}
        if any(row.place for row in rows):
            result = cluster_result(ledger.reckoning(), season, code)
            by_quota = places_of_units(result.placing, result.rules)
        placed = placed_awards(ledger, season, code, register.awards)
        has_nominated = any(row.unit in nominated for row in rows)
        empty = empty_places(ledger.reckoning(), season, code, rules) if has_nominated else {}
        lost = lost_places(ledger.reckoning(), season, code)
        vacated = {one.unit: one.level for one in vacated_awards(ledger, season, code)}
        for place in rows:
            if place.left_on is not None:
                continue
            award = nominated.get(place.unit)
            basis = judged.get(place.unit)
            verdict = _verdict(award, basis) if award else None
            found.append(
                AwardCandidate(
                    cluster=code,
                    unit=place.unit,
                    rank=place.rank,
                    points=place.figure,
                    awards=tuple(awards[place.unit]),
                    nominated=award.nominated if award else None,
                    allowed=verdict.award if verdict else None,
                    verdict=verdict,
                    basis=basis,
                    place=by_quota.get(place.unit),
                    by_place=tuple(one.level for one in placed if one.unit == place.unit),
                    free_place=_on_ladder((of for of in empty if place.unit in empty[of]), rules),
                    awaited=_awaited(award, verdict, rules, lost) if award else None,
                    lost=tuple(one.level for one in lost if one.unit == place.unit),
                    vacated=vacated.get(place.unit),
                )
            )
    return found


def placed_awards(
    ledger: Ledger, season: str, cluster: str, awards: Iterable[AwardTold]
) -> list[AwardTold]:
    """Return what the rules give a cluster's units without a nomination, until some are chosen."""
    rules = rules_at_hand(ledger, season)
    known = {(one.unit, one.level): one for one in awards if one.cluster == cluster}
    chosen = {one.level for one in known.values() if one.status in _CHOSEN}
    candidate_awards = []
    for rule in rules.awards:
        if rules.is_shipped or "NOMINATED" in rule.before or rule.code in chosen:
            continue
        placing = cluster_result(ledger.reckoning(), season, cluster, rules).placing
        for unit in placing.awards[rule.code].inside:
            award = known.get((unit, rule.code)) or AwardTold(
                unit=unit, cluster=cluster, level=rule.code, status="", steps=rule.before
            )
            candidate_awards.append(award)
    return candidate_awards


def vacated_awards(ledger: Ledger, season: str, cluster: str) -> list[AwardTold]:
    """Return the places of a cluster's cancelled grants that need no new nomination."""
    rules = rules_at_hand(ledger, season)
    return [
        AwardTold(unit=unit, cluster=cluster, level=level, status="", steps=rule.before)
        for unit, level in vacated_places(ledger.reckoning(), season, cluster)
        if (rule := rules.award(level)) and not (rule.beside or "NOMINATED" in rule.before)
    ]


def awaited_awards(ledger: Ledger, season: str) -> Mapping[str, str]:
    """Return, by nominated unit, the award that pages may fill in or remind of.

    It is the one that the verdict allows, or the nominated one while facts are missing. A unit is
    left out if the verdict allows none, if it is proposed for a higher one or was granted that, or
    if that award lost its place or was cancelled.
    """
    reckoning = ledger.reckoning()
    rules = rules_at_hand(ledger, season)
    parts = (
        _awaited_in(reckoning, season, cluster, rules.id)
        for cluster in listed_units(reckoning, season)
    )
    return dict(sorted(pair for part in parts for pair in part.items()))


@reckoned
def _awaited_in(
    reckoning: Reckoning, season: str, cluster: str, regulation: str
) -> Mapping[str, str]:
    """Return those of a cluster; like eligibility, verdicts go by the season's last regulation."""
    rules = reckoning.regulations.by_id(regulation)
    awaited = {}
    for member in listed_result(reckoning, season, cluster, regulation).staying:
        if nominated := member.award.nominated:
            of = case(member.known)
            verdict = dict(verdicts(of, reckoning.regulations.by_id(of.regulation))).get(nominated)
            if level := _awaited(
                member.award, verdict, rules, lost_places(reckoning, season, cluster)
            ):
                awaited[member.unit] = level
    return awaited


def _verdict(award: Award, basis: Eligibility | None) -> VerdictTold | None:
    views = basis.verdicts if basis else ()
    return next((v for v in views if v.requested == award.nominated), None)


def _awaited(
    award: Award,
    verdict: VerdictTold | CaseVerdict | None,
    rules: Regulation,
    lost: Iterable[LostPlace],
) -> str | None:
    # The verdict on an unfit unit already names the lower award that it may have.
    if (award.code(2), award.nominated) in {
        (one.unit, one.level) for one in lost if not one.is_unfit
    }:
        return None
    pending = verdict is None or (verdict.award is None and verdict.headline == "PENDING")
    level = verdict.award if verdict and not pending else award.nominated
    decision = award.decisions.get(level or "")
    if decision and decision.cancelled > award.nominated_at:
        return None
    undecided = {of for _, of in award.proposals} - award.decisions.keys()
    for step in (code for code in rules.rank if code not in rules.titles):  # the highest first
        if step == level:
            return level
        if award.granted(step) or (step in undecided and step != award.nominated):
            break
    return None
