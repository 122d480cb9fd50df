"""Where points are lost, by criterion of the criteria set on which each card was scored."""

from collections import defaultdict
from collections.abc import Mapping
from decimal import Decimal

from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.exports.season_reports.rows import CriterionLoss, UnitLoss
from ledger.exports.season_reports.years import rounded
from ledger.journal.journal import Cut, Journal
from ledger.kernel.events import standing
from ledger.projections.projection import in_memory
from ledger.projections.scores import SCORE_LINE, CardDraft
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.scale import SHIPPED_SCALE


def lost_on(kind: str, most: Decimal, points: Decimal) -> Decimal | None:
    """Return what a line falls short of its maximum, or its deduction. A bonus is never lost.

    >>> [lost_on(k, Decimal(10), Decimal(p)) for k, p in (("", 7), ("", 11), ("penalty", -2))]
    [Decimal('3'), Decimal('0.00'), Decimal('2')]
    """
    if kind == "bonus":
        return None
    return max(NOTHING, -points if kind == "penalty" else most - points)


def losses(
    journal: Journal, season: str, cut: Cut, names: Mapping[str, str]
) -> list[CriterionLoss]:
    """Return the criteria by cluster and set, the greatest mean loss of each set first.

    A line counts with its latest figure, unless its criterion does not apply to the unit. A code
    that got another name or maximum in a later version of its set has a row for each.
    """
    issued = {
        (stream, version): {row.code: row.name for row in of_version.criteria}
        for stream, history in journal.below(CriteriaSet.stream_prefix(season), until=cut).items()
        for version, of_version in CriteriaSet.folded(stream, history).sets.items()
    }
    found: dict[tuple[str, str, str, Decimal, Decimal], list[UnitLoss]] = defaultdict(list)
    for stream, history in journal.each(journal.streams(Scorecard.stream_prefix(season), cut), cut):
        sent = [r.facts for r in standing(history) if isinstance(r.facts, SelfScoreSubmitted)]
        if not sent:
            continue
        card = sent[-1]
        called = issued.get((card.criteria, card.criteria_version), {})
        spared = {line.criterion for line in card.lines if line.full_marks}
        scale = (card.scale or SHIPPED_SCALE).total
        for (_, unit, code), line in in_memory(CardDraft, stream, history)[SCORE_LINE.name].items():
            _, kind, most, _, *layers, _ = line
            points = next((p for p in reversed(layers) if p is not None), None)
            if points is None or code in spared:
                continue
            if (lost := lost_on(kind, most, points)) is not None:
                key = card.criteria, code, called.get(code, ""), most, scale
                found[key].append(UnitLoss(unit=unit, points=points, lost=lost))
    rows = []
    for (criteria, code, name, most, scale), lines in found.items():
        _, _, cluster, group = criteria.split("/")
        total = sum((line.lost for line in lines), NOTHING)
        rows.append(
            CriterionLoss(
                cluster=cluster,
                cluster_name=names.get(cluster, cluster),
                criteria_set=f"{cluster}/{group}",
                criterion=code,
                criterion_name=name,
                max=rounded(most),
                out_of=rounded(scale),
                units=len(lines),
                units_losing=sum(line.lost > 0 for line in lines),
                lost=total,
                average_lost=rounded(total / len(lines)),
                lines=tuple(sorted(lines, key=lambda line: (-line.lost, line.unit))),
            )
        )
    return sorted(rows, key=lambda r: (r.cluster, r.criteria_set, -r.average_lost, r.criterion))
