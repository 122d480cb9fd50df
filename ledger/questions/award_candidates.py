"""Query: the units of a season with their points, their awards under way, and what is allowed."""

from collections import defaultdict
from dataclasses import dataclass
from decimal import Decimal

from ledger.aggregates.award import Award, Level
from ledger.ledger import Ledger
from ledger.questions.award_register import AwardProgress, AwardRegister
from ledger.questions.calendar import clusters_of
from ledger.questions.eligibility import Eligibility, VerdictView, eligibilities
from ledger.questions.standings import standings


@dataclass(frozen=True, kw_only=True)
class AwardCandidate:
    """A unit in its cluster's order of points, with its awards that are under way.

    `nominated` is the award for which the cluster nominated it, `verdict` the one on that, and
    `allowed` what it may be proposed for by that verdict; all None without a nomination.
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


def candidates(
    ledger: Ledger, season: str, cluster: str | None, register: AwardRegister
) -> list[AwardCandidate]:
    """Return the units of a cluster, or of all clusters of a season, as they are now."""
    awards = defaultdict(list)
    for award in register.awards:
        awards[award.unit].append(award)
    histories = ledger.journal.below(f"award/{season}/").items()
    states = (Award.folded(stream, history) for stream, history in histories)
    nominated = {award.code(2): award.nominated for award in states if award.nominated}
    judged = {one.unit: one for one in eligibilities(ledger, season, [*nominated])}
    found = []
    for code in [cluster] if cluster else clusters_of(ledger, season):
        for place in standings(ledger, season, code).rows:
            if place.left_on is not None:
                continue
            level, basis = nominated.get(place.unit), judged.get(place.unit)
            verdicts = basis.verdicts if basis else ()
            verdict = next((v for v in verdicts if v.requested == level), None)
            found.append(
                AwardCandidate(
                    cluster=code,
                    unit=place.unit,
                    rank=place.rank,
                    points=place.figure,
                    awards=tuple(awards[place.unit]),
                    nominated=level,
                    allowed=verdict.award if verdict else None,
                    verdict=verdict,
                    basis=basis,
                )
            )
    return found
