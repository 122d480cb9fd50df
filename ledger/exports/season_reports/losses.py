"""The report of how many points a cluster's units lost on each criterion.

A "card" is a unit's scorecard, and a "line" one of its criteria. Sometimes a document states
only the points of a whole group, or the total. The difference from the sum of the criteria
is then held in an extra line, called a "rest".
"""

from collections import defaultdict
from decimal import Decimal
from typing import NamedTuple, cast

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


def points_lost(kind: str, most: Decimal, points: Decimal) -> Decimal | None:
    """Return what a line falls short of its maximum, or its deduction; None for a bonus.

    >>> [points_lost(k, Decimal(10), Decimal(p)) for k, p in (("", 7), ("", 11), ("penalty", -2))]
    [Decimal('3'), Decimal('0.00'), Decimal('2')]
    """
    if kind == "bonus":
        return None
    return max(NOTHING, -points if kind == "penalty" else most - points)


@reckoned
def criterion_losses(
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
    losses_by_criterion = defaultdict[_Criterion, list[UnitLoss]](list)
    cards = defaultdict[tuple[str, Decimal], dict[str, dict[str, Decimal]]](dict)
    rests = set[tuple[str, str, Decimal]]()
    (of_cluster,) = reckoning.histories([Cluster.stream_id(cluster)], undated=True).values()
    units = sorted({unit for recorded in of_cluster for unit in recorded.facts.concerns()})
    streams = [Scorecard.stream_id(season, unit) for unit in units]
    for stream, history in reckoning.histories(streams).items():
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
        latest = draft.latest_points()
        for line in card.lines:
            code, points = line.criterion, latest.get(line.criterion)
            if points is None or line.full_marks or card.is_total_only:
                continue
            if (loss := points_lost(line.type, line.max, points)) is not None:
                key = _Criterion(card.criteria, code, names.get(code, ""), line.max, scale)
                losses_by_criterion[key].append(UnitLoss(unit=draft.unit, points=points, lost=loss))
        for code in filter(group_of_rest, latest):
            rests.add((card.criteria, code, scale))
        cards[card.criteria, scale][draft.unit] = latest
    for criteria, code, scale in rests:
        key = _Criterion(criteria, code, rest_name(group_of_rest(code) or ""), NOTHING, scale)
        rest_points = {
            unit: latest.get(code, NOTHING) for unit, latest in cards[criteria, scale].items()
        }
        losses_by_criterion[key] = [
            UnitLoss(unit=unit, points=points, lost=max(NOTHING, -points))
            for unit, points in rest_points.items()
        ]
    rows = [
        _loss_row(cluster, cluster_name, criterion, lines)
        for criterion, lines in losses_by_criterion.items()
    ]
    return tuple(sorted(rows, key=lambda row: (row.criteria_set, -row.average_lost, row.criterion)))


class _Criterion(NamedTuple):
    """One variant of a criterion, which gets a row of its own."""

    set_stream: str
    code: str
    name: str
    max: Decimal
    scale: Decimal


def _loss_row(
    cluster: str, cluster_name: str | None, criterion: _Criterion, lines: list[UnitLoss]
) -> CriterionLoss:
    total = sum((line.lost for line in lines), NOTHING)
    return CriterionLoss(
        cluster=cluster,
        cluster_name=cluster_name,
        criteria_set=f"{cluster}/{CriteriaSet.part(criterion.set_stream, 'group')}",
        criterion=criterion.code,
        criterion_name=criterion.name,
        max=round_points(criterion.max),
        out_of=round_points(criterion.scale),
        units=len(lines),
        units_losing=sum(line.lost > 0 for line in lines),
        lost=total,
        average_lost=round_points(total / len(lines)),
        lines=tuple(sorted(lines, key=lambda line: (-line.lost, line.unit))),
    )
