"""The report of how many points a cluster's units lost on each criterion.

A "card" is a unit's scorecard, and a "line" one of its criteria. Sometimes a document states
only the points of a whole group, or the total. The difference from the sum of the criteria
is then held in an extra line, called a "rest".
"""

from collections import defaultdict
from decimal import Decimal
from typing import cast

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.exports.season_reports.rows import CriterionLoss, UnitLoss
from ledger.exports.season_reports.years import round_points
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import standing
from ledger.projections.projection import fold_stream
from ledger.projections.scores import CardDraft
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.scale import SHIPPED_SCALE
from ledger.rulebook.unitemised import group_of_rest, rest_name


def lost_on(kind: str, most: Decimal, points: Decimal) -> Decimal | None:
    """Return what a line falls short of its maximum, or its deduction. A bonus is never lost.

    >>> [lost_on(k, Decimal(10), Decimal(p)) for k, p in (("", 7), ("", 11), ("penalty", -2))]
    [Decimal('3'), Decimal('0.00'), Decimal('2')]
    """
    if kind == "bonus":
        return None
    return max(NOTHING, -points if kind == "penalty" else most - points)


@reckoned
def losses(
    reckoning: Reckoning, season: str, cluster: str, cluster_name: str | None
) -> tuple[CriterionLoss, ...]:
    """Return a row per criterion of each criteria set, the greatest mean loss first.

    A line counts with its latest points, unless its criterion does not apply to the unit. If a
    later version of a set changed a criterion's name or maximum, each variant gets a row. Each
    rest also gets a row.
    """
    names_by_set = {
        (stream, version): {row.code: row.name for row in of_version.criteria}
        for stream, history in reckoning.below(CriteriaSet.stream_prefix(season, cluster)).items()
        for version, of_version in CriteriaSet.folded(stream, history).sets.items()
    }
    losses_by_criterion: dict[tuple[str, str, str, Decimal, Decimal], list[UnitLoss]] = defaultdict(
        list
    )
    cards = defaultdict[tuple[str, Decimal], dict[str, dict[str, Decimal]]](dict)
    rests = set[tuple[str, str, Decimal]]()
    (of_cluster,) = reckoning.histories([Cluster.stream_id(cluster)], undated=True).values()
    units = sorted({unit for recorded in of_cluster for unit in recorded.facts.concerns()})
    for stream, history in reckoning.histories(
        [Scorecard.stream_id(season, u) for u in units]
    ).items():
        submissions = [
            event.facts
            for event in standing(history)
            if isinstance(event.facts, SelfScoreSubmitted)
        ]
        if not submissions or CriteriaSet.part(submissions[-1].criteria, "cluster") != cluster:
            continue
        card = submissions[-1]
        names = names_by_set.get((card.criteria, card.criteria_version), {})
        scale = (card.scale or SHIPPED_SCALE).total
        draft = cast("CardDraft", fold_stream(CardDraft, stream, history))
        latest, unit = draft.latest(), draft.unit
        for line in card.lines:
            code, points = line.criterion, latest.get(line.criterion)
            if points is None or line.full_marks or card.is_total_only:
                continue
            if (loss := lost_on(line.type, line.max, points)) is not None:
                key = card.criteria, code, names.get(code, ""), line.max, scale
                losses_by_criterion[key].append(UnitLoss(unit=unit, points=points, lost=loss))
        for code in filter(group_of_rest, latest):
            rests.add((card.criteria, code, scale))
        cards[card.criteria, scale][unit] = latest
    for criteria, code, scale in rests:
        losses_by_criterion[
            criteria, code, rest_name(group_of_rest(code) or ""), NOTHING, scale
        ] = [
            UnitLoss(unit=unit, points=points, lost=max(NOTHING, -points))
            for unit, latest in cards[criteria, scale].items()
            for points in [latest.get(code, NOTHING)]
        ]
    rows = []
    for (criteria, code, name, most, scale), lines in losses_by_criterion.items():
        total = sum((line.lost for line in lines), NOTHING)
        rows.append(
            CriterionLoss(
                cluster=cluster,
                cluster_name=cluster_name,
                criteria_set=f"{cluster}/{CriteriaSet.part(criteria, 'group')}",
                criterion=code,
                criterion_name=name,
                max=round_points(most),
                out_of=round_points(scale),
                units=len(lines),
                units_losing=sum(line.lost > 0 for line in lines),
                lost=total,
                average_lost=round_points(total / len(lines)),
                lines=tuple(sorted(lines, key=lambda line: (-line.lost, line.unit))),
            )
        )
    return tuple(sorted(rows, key=lambda row: (row.criteria_set, -row.average_lost, row.criterion)))
