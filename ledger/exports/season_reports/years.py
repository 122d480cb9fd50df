"""Compare a season with the previous one, using each total's unrounded share of its maximum.

A unit's `figure` is its total points, and `out_of` or `scale` the maximum. A total is
`provisional` until the council's layer of points is complete.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal

from ledger.exports.season_reports.rows import ClusterYears, UnitYears
from ledger.kernel.values import SCALE
from ledger.questions.scoring.season_overview import ClusterOverview, has_completed_layer
from ledger.rulebook.eligibility import per_cent

_HUNDRED = Decimal(100)


def round_points(figure: Decimal) -> Decimal:
    """Return a figure with two decimals, rounded as SQL and spreadsheets do, and never −0.

    >>> round_points(Decimal("0.125")), round_points(Decimal("-0.001"))
    (Decimal('0.13'), Decimal('0.00'))
    """
    return figure.quantize(Decimal("0.01"), ROUND_HALF_UP) + 0


def ranked_units(clusters: Iterable[ClusterOverview], names: Mapping[str, str]) -> list[UnitYears]:
    """Return the ranked units by cluster and rank, with the previous season's fields unset."""
    units = []
    for overview in clusters:
        for row in overview.rows:
            if not row.rank or row.figure is None:
                continue
            scale = row.out_of or SCALE
            units.append(
                UnitYears(
                    cluster=overview.cluster,
                    cluster_name=names.get(overview.cluster, overview.cluster),
                    unit=row.unit,
                    unit_name=names.get(row.unit, row.unit),
                    points=round_points(row.figure),
                    out_of=round_points(scale),
                    percent=per_cent(row.figure, scale),
                    provisional=not has_completed_layer(row, "COUNCIL"),
                )
            )
    return units


def with_previous_season(
    units: Iterable[UnitYears], earlier: Iterable[UnitYears]
) -> list[UnitYears]:
    """Return each unit with its own figures of the season before, in whichever cluster it was."""
    before = {row.unit: row for row in earlier}
    return [_with_previous(row, before[row.unit]) if row.unit in before else row for row in units]


def _with_previous(now: UnitYears, previous: UnitYears) -> UnitYears:
    change = now.points / now.out_of - previous.points / previous.out_of
    return replace(
        now,
        previous_cluster=previous.cluster,
        previous_cluster_name=previous.cluster_name,
        previous_points=previous.points,
        previous_out_of=previous.out_of,
        previous_percent=previous.percent,
        previous_provisional=previous.provisional,
        change=round_points(change * 100),
        change_points=round_points(change * now.out_of),
    )


def cluster_means(
    units: Sequence[UnitYears], cluster: str | None, name: str | None
) -> ClusterYears:
    """Return the units' means. The change counts only units that were ranked in both seasons."""
    shares = [row.points / row.out_of for row in units]
    pairs = [
        (row.points / row.out_of, row.previous_points / row.previous_out_of)
        for row in units
        if row.previous_points is not None and row.previous_out_of
    ]
    changes = [now - before for now, before in pairs]
    scales = {row.out_of for row in units}
    scale = scales.pop() if len(scales) == 1 else None
    return ClusterYears(
        cluster=cluster,
        cluster_name=name,
        units=len(units),
        points=_mean(shares, scale),
        out_of=scale,
        percent=_mean(shares),
        compared=len(pairs),
        compared_points=_mean([now for now, _ in pairs], scale),
        previous_points=_mean([before for _, before in pairs], scale),
        compared_percent=_mean([now for now, _ in pairs]),
        previous_percent=_mean([before for _, before in pairs]),
        change=_mean(changes),
        change_points=_mean(changes, scale),
        rose=sum(change > 0 for change in changes),
        fell=sum(change < 0 for change in changes),
    )


def _mean(shares: Sequence[Decimal], scale: Decimal | None = _HUNDRED) -> Decimal | None:
    return round_points(sum(shares) * scale / len(shares)) if shares and scale else None
