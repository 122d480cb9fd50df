"""Query: the units of a season with their points, awards in progress, and the award to suggest.

Pages use it to prefill award forms and to remind people of the next step. Usually a cluster
nominates a unit, the council proposes it, and an authority grants the award. A "level" is an
award's code. A unit's "place" is its rank in the cluster, or the quota slot that the rank earns.
The "ladder" is the ordered list of awards; "titles" are given `beside` it. A "verdict" says whether
a unit meets an award's conditions. A `Reckoning` is a view of the journal at a point in time, and
`@reckoned` memoises a function of it.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import Decimal

from ledger.aggregates.award import Award, Level
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.ledger import Ledger
from ledger.projections.cluster_result import awards_by_date, cluster_result
from ledger.projections.eligibility import build_unit_case, verdicts
from ledger.questions.awarding.award_register import listed_result, listed_units
from ledger.questions.awarding.award_views import AwardRegister, AwardTold
from ledger.questions.awarding.eligibility import Eligibility, VerdictTold, eligibilities
from ledger.questions.awarding.empty_places import empty_places, vacated_places
from ledger.questions.awarding.place_views import PlaceOfUnit, places_of_units
from ledger.questions.disagreements.moved_places import LostPlace, lost_places
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import clusters_of
from ledger.rulebook.eligibility import CaseVerdict
from ledger.rulebook.placing import has_places
from ledger.rulebook.regulation import Regulation

_CHOSEN = frozenset({"NOMINATED", "PROPOSED", "GRANTED"})


@dataclass(frozen=True, kw_only=True)
class AwardCandidate:
    """A unit in its cluster's order of points, with its awards that are under way.

    `nominated` is the award for which the cluster nominated it, `verdict` the verdict on that, and
    `allowed` what it may be proposed for by that verdict; all None without a nomination.
    `awaited_level` is the award that pages may suggest, see `awaited_awards`. `levels_by_rank` are
    the awards and titles that its place gives it, that need no nomination, and for which nobody in
    its cluster is chosen.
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
    awaited_level: str | None = None
    place: PlaceOfUnit | None = None
    levels_by_rank: tuple[str, ...] = ()
    free_place: str | None = None
    """The award with a free slot that its rank earns; None until its cluster has nominated."""
    lost_levels: tuple[str, ...] = ()
    """Its awards that lost their place and wait for a review; no form fills them in."""
    vacated_level: str | None = None
    """The award of a cancelled grant that its rank gives it, if that needs no nomination."""

    def question(self, rules: Regulation) -> str | None:
        """Return a question for the proposer, if the rank earns more than is suggested.

        There is none once a ladder award of the unit has been proposed or put to a ballot.
        """
        level = self.free_place
        suggestion = self.suggested_award(rules)
        # A higher award has a smaller `rank`.
        if not level or (suggestion and rules.rank[suggestion] <= rules.rank[level]):
            return None
        if any(award.is_proposal or award.ballots for award in self.awards if not award.beside):
            return None
        # The text gives the nomination and what today's rank earns, and asks which to propose.
        nomination_text = (
            f"Được suy tôn {rules.award_name(self.nominated)}" if self.nominated else None
        )
        return (
            f"{nomination_text or 'Chưa được suy tôn'}; theo thứ hạng hôm nay được xét "
            f"{rules.award_name(level)}. Anh/chị đề nghị mức nào?"
        )

    def suggested_award(self, rules: Regulation) -> str | None:
        """Return the award to prefill in a form, or None.

        `vacated_level` comes first. A nominee's award follows its nomination, rank and ballots.
        Others get that of a passed ballot or their rank, unless one is already proposed or decided.
        """
        ladder = [award for award in self.awards if not award.beside]
        if self.vacated_level:
            return self.vacated_level
        if self.nominated:
            return self._suggestion_for_nominee(ladder, rules)
        if any(award.proposed_by or award.authority for award in ladder):  # proposed or decided
            return None
        voted_levels = (award.level for award in ladder if award.ballot_met and not award.ended)
        return _on_ladder((*voted_levels, *self.levels_by_rank), rules)

    def _suggestion_for_nominee(self, ladder: list[AwardTold], rules: Regulation) -> str | None:
        if any(award.ballot_met and award.level == self.free_place for award in ladder):
            return self.free_place  # the council's ballot for the free slot has passed
        level = self.allowed and self.awaited_level
        awaited_awards = [award for award in ladder if award.level == level]
        breaches = (fault.code for award in awaited_awards for fault in award.contradictions)
        if self.place and "OUTSIDE_PLACES" in breaches:  # its rank does not earn that award
            return _on_ladder(self.place.awards, rules)
        if any(award.dropped for award in awaited_awards):  # that nomination has ended
            earned_levels = self.place.awards if self.place else ()
            return _on_ladder((code for code in earned_levels if code != level), rules)
        return level


def _on_ladder(awards: Iterable[str], rules: Regulation) -> str | None:
    """Return the first of `awards` that is on the award ladder (not a title), or None."""
    return next((code for code in awards if code not in rules.titles), None)


def award_by_place(ledger: Ledger, season: str, unit: str) -> str | None:
    """Return the first ladder award that a unit's rank earns, skipping ended nominations."""
    rules = rules_for_wording(ledger, season)
    results = eligibilities(ledger, season, [unit]) if has_places(rules) else ()
    place_awards = (
        code for eligibility in results if eligibility.place for code in eligibility.place.awards
    )
    ended_levels = ledger.state(Award, season, unit).ended
    return _on_ladder((code for code in place_awards if code not in ended_levels), rules)


def candidates(
    ledger: Ledger, season: str, cluster: str | None, register: AwardRegister
) -> list[AwardCandidate]:
    """Return the current members of a cluster, or of all of a season's, with their awards."""
    awards = defaultdict(list)
    for progress in register.awards:
        awards[progress.unit].append(progress)
    states = awards_by_date(ledger.reckoning(), season)
    nominees = {unit: state for unit, state in states.items() if state.nominated}
    eligibility_by_unit = {
        basis.unit: basis for basis in eligibilities(ledger, season, [*nominees])
    }
    rules = rules_for_wording(ledger, season)
    candidate_rows = []
    for code in [cluster] if cluster else clusters_of(ledger, season):
        rows = standings(ledger, season, code).rows
        # Whoever nominates needs the full quotas; the standings have only the places asked for.
        by_quota = {}
        if any(row.place for row in rows):
            result = cluster_result(ledger.reckoning(), season, code)
            by_quota = places_of_units(result.placing, result.rules)
        awards_by_place = placed_awards(ledger, season, code, register.awards)
        has_nominated = any(row.unit in nominees for row in rows)
        empty = empty_places(ledger.reckoning(), season, code, rules) if has_nominated else {}
        losses = lost_places(ledger.reckoning(), season, code)
        vacated_levels = {award.unit: award.level for award in vacated_awards(ledger, season, code)}
        for standing in rows:
            if standing.left_on is not None:
                continue
            award = nominees.get(standing.unit)
            basis = eligibility_by_unit.get(standing.unit)
            verdict = _verdict(award, basis) if award else None
            candidate_rows.append(
                AwardCandidate(
                    cluster=code,
                    unit=standing.unit,
                    rank=standing.rank,
                    points=standing.figure,
                    awards=tuple(awards[standing.unit]),
                    nominated=award.nominated if award else None,
                    allowed=verdict.award if verdict else None,
                    verdict=verdict,
                    basis=basis,
                    place=by_quota.get(standing.unit),
                    levels_by_rank=tuple(
                        award.level for award in awards_by_place if award.unit == standing.unit
                    ),
                    free_place=_on_ladder(
                        (level for level in empty if standing.unit in empty[level]), rules
                    ),
                    awaited_level=_awaited_level(award, verdict, rules, losses) if award else None,
                    lost_levels=tuple(loss.level for loss in losses if loss.unit == standing.unit),
                    vacated_level=vacated_levels.get(standing.unit),
                )
            )
    return candidate_rows


def placed_awards(
    ledger: Ledger, season: str, cluster: str, awards: Iterable[AwardTold]
) -> list[AwardTold]:
    """Return the awards that a cluster's units earn by rank alone, without a nomination.

    An award is left out once any unit of the cluster is nominated, proposed or granted for it.
    Under a built-in regulation the list is always empty.
    """
    rules = rules_for_wording(ledger, season)
    existing_awards = {
        (award.unit, award.level): award for award in awards if award.cluster == cluster
    }
    chosen_levels = {award.level for award in existing_awards.values() if award.status in _CHOSEN}
    candidate_awards = []
    for rule in rules.awards:
        # `before` lists the steps that an award requires. A shipped regulation is a built-in one.
        if rules.is_shipped or "NOMINATED" in rule.before or rule.code in chosen_levels:
            continue
        placing = cluster_result(ledger.reckoning(), season, cluster, rules).placing
        for unit in placing.awards[rule.code].inside:
            award = existing_awards.get((unit, rule.code)) or AwardTold(
                unit=unit, cluster=cluster, level=rule.code, status="", steps=rule.before
            )
            candidate_awards.append(award)
    return candidate_awards


def vacated_awards(ledger: Ledger, season: str, cluster: str) -> list[AwardTold]:
    """Return the ladder awards that a cancellation frees for others and need no nomination."""
    rules = rules_for_wording(ledger, season)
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
    rules = rules_for_wording(ledger, season)
    parts = (
        _awaited_in(reckoning, season, cluster, rules.id)
        for cluster in listed_units(reckoning, season)
    )
    return dict(sorted(pair for part in parts for pair in part.items()))


@reckoned
def _awaited_in(
    reckoning: Reckoning, season: str, cluster: str, regulation: str
) -> Mapping[str, str]:
    """Return `awaited_awards` for one cluster; verdicts use the season's last regulation."""
    rules = reckoning.regulations.by_id(regulation)
    level_by_unit = {}
    for member in listed_result(reckoning, season, cluster, regulation).current_members:
        if nominated_level := member.award.nominated:
            unit_case = build_unit_case(member.known_facts)
            case_rules = reckoning.regulations.by_id(unit_case.regulation)
            verdict = dict(verdicts(unit_case, case_rules)).get(nominated_level)
            losses = lost_places(reckoning, season, cluster)
            if level := _awaited_level(member.award, verdict, rules, losses):
                level_by_unit[member.unit] = level
    return level_by_unit


def _verdict(award: Award, basis: Eligibility | None) -> VerdictTold | None:
    views = basis.verdicts if basis else ()
    return next((v for v in views if v.requested == award.nominated), None)


def _awaited_level(
    award: Award,
    verdict: VerdictTold | CaseVerdict | None,
    rules: Regulation,
    losses: Iterable[LostPlace],
) -> str | None:
    """Return the award to suggest for a nominated unit, or None; see `awaited_awards`."""
    # The verdict on an unfit unit already names the lower award that it may have.
    lost_awards = {(loss.unit, loss.level) for loss in losses if not loss.is_unfit}
    unit = award.code(2)  # the stream id is award/season/unit
    if (unit, award.nominated) in lost_awards:
        return None
    lacks_facts = verdict is None or (verdict.award is None and verdict.headline == "PENDING")
    level = verdict.award if verdict and not lacks_facts else award.nominated
    decision = award.decisions.get(level or "")
    if decision and decision.cancelled > award.nominated_at:  # both are journal positions
        return None
    return _unless_superseded(level, award, rules)


def _unless_superseded(level: str | None, award: Award, rules: Regulation) -> str | None:
    """Return `level` if it is on the ladder and no higher award supersedes it; otherwise None.

    A higher award does so if it is granted, or proposed, undecided and not the nominated one.
    """
    undecided_proposals = {code for _proposer, code in award.proposals} - award.decisions.keys()
    for rung in (code for code in rules.rank if code not in rules.titles):  # the highest first
        if rung == level:
            return level
        if award.is_granted(rung) or (rung in undecided_proposals and rung != award.nominated):
            return None
    return None
