"""Query: the units of a season with their points, their awards under way, and what is allowed."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from decimal import Decimal

from ledger.aggregates.award import Award, Level
from ledger.ledger import Ledger
from ledger.questions.award_register import AwardProgress, AwardRegister
from ledger.questions.calendar import clusters_of
from ledger.questions.clauses import rules_at_hand
from ledger.questions.eligibility import Eligibility, VerdictView, eligibilities
from ledger.questions.place_views import PlaceOfUnit
from ledger.questions.standings import standings
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class AwardCandidate:
    """A unit in its cluster's order of points, with its awards that are under way.

    `nominated` is the award for which the cluster nominated it, `verdict` the one on that, and
    `allowed` what it may be proposed for by that verdict; all None without a nomination. `awaited`
    is the award that pages may suggest, see `awaited_awards`.
    """

    cluster: str
    unit: str
    rank: int | None
    points: Decimal | None
    awards: tuple[AwardProgress, ...]
    nominated: Level | None = None
    allowed: str | None = None
    verdict: VerdictView | None = None
    basis: Eligibility | None = None
    awaited: str | None = None
    place: PlaceOfUnit | None = None


def candidates(
    ledger: Ledger, season: str, cluster: str | None, register: AwardRegister
) -> list[AwardCandidate]:
    """Return the units of a cluster, or of all clusters of a season, as they are now."""
    awards = defaultdict(list)
    for progress in register.awards:
        awards[progress.unit].append(progress)
    nominated, judged = _nominated(ledger, season)
    rules = rules_at_hand(ledger, season)
    found = []
    for code in [cluster] if cluster else clusters_of(ledger, season):
        for place in standings(ledger, season, code).rows:
            if place.left_on is not None:
                continue
            award, basis = nominated.get(place.unit), judged.get(place.unit)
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
                    place=place.place,
                    awaited=_awaited(award, verdict, rules) if award else None,
                )
            )
    return found


def awaited_awards(ledger: Ledger, season: str) -> Mapping[str, str]:
    """Return, by nominated unit, the award that pages may fill in or remind of.

    It is the one that the verdict allows, or the nominated one while facts are missing. A unit is
    left out if the verdict allows none, or if it is proposed for a higher one or was granted that.
    """
    nominated, judged = _nominated(ledger, season)
    rules = rules_at_hand(ledger, season)
    return {
        unit: level
        for unit, award in nominated.items()
        if (level := _awaited(award, _verdict(award, judged.get(unit)), rules))
    }


def _nominated(ledger: Ledger, season: str) -> tuple[dict[str, Award], dict[str, Eligibility]]:
    """Return the awards and the eligibility of the nominated units, by unit."""
    histories = ledger.journal.below(f"award/{season}/").items()
    states = (Award.folded(stream, history) for stream, history in histories)
    nominated = {award.code(2): award for award in states if award.nominated}
    return nominated, {one.unit: one for one in eligibilities(ledger, season, [*nominated])}


def _verdict(award: Award, basis: Eligibility | None) -> VerdictView | None:
    verdicts = basis.verdicts if basis else ()
    return next((v for v in verdicts if v.requested == award.nominated), None)


def _awaited(award: Award, verdict: VerdictView | None, rules: Regulation) -> str | None:
    pending = verdict is None or (verdict.award is None and verdict.headline == "PENDING")
    level = verdict.award if verdict and not pending else award.nominated
    undecided = {of for _, of in award.proposals} - award.decisions.keys()
    for step in (code for code in rules.rank if code not in rules.titles):  # the highest first
        if step == level:
            return level
        if award.granted(step) or (step in undecided and step != award.nominated):
            break
    return None
