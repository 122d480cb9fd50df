"""The signal OVERTURNED: a reviewer's deduction decided an award, and the council undid it.

A signal is a computed hint of an irregularity, listed for inspectors. Once the council returns
points, the deduction (cut) may no longer affect an award, so other signals stop reporting it.
This one keeps it on the list, against the organisation that made it. A «stake» says what some
points decide for a unit, and its `rank` is that of the highest award concerned, from 0.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ledger.aggregates.scorecard import CouncilScoreDetermined
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord, points_of
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import (
    CROSSES_MARK,
    MOVES_AWARD,
    NO_AWARD,
    SignalKind,
    SignalView,
)
from ledger.projections.day_order import is_before
from ledger.rulebook.unitemised import codes_below, enclosing_groups

OVERTURNED = SignalKind(
    "OVERTURNED",
    phrase("Giảm điểm, bị Hội đồng sửa lại"),
    phrase("Khi rà soát chưa có minh chứng mà Hội đồng xem sau đó."),
    rests_on="FACT",
)


def overturned_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield a signal for each unit and author of such cuts.

    Its `units` are the author, if that is a member, then the unit that was cut. It is strong if
    the cuts decided their author's own award too.
    """
    for unit in record.units.values():
        returns = [change for change in unit.changes if _is_returned_by_council(unit, change)]
        cuts_by: dict[str, list[ScoreChange]] = defaultdict(list)
        for cut in unit.judged_changes:
            if cut.points < 0 and any(_returns_points_of(unit, back, cut) for back in returns):
                cuts_by[cut.event.author.body].append(cut)
        for author, cuts in cuts_by.items():
            returns_of_cuts = [
                back for back in returns if any(_returns_points_of(unit, back, cut) for cut in cuts)
            ]
            if author != unit.code and (
                signal := _signal(record, unit, author, cuts, returns_of_cuts)
            ):
                yield signal


def _is_returned_by_council(unit: UnitRecord, change: ScoreChange) -> bool:
    """Return whether the council gave points back, and not those of a reprimand."""
    decision = change.event.facts
    if type(decision) is not CouncilScoreDetermined or decision.reprimands:
        return False
    undone = [
        other
        for other in unit.changes
        if (other.criterion, -other.points) == (change.criterion, change.points)
    ]
    is_of_reprimand = bool(undone) and all(cut.is_deduction for cut in undone)
    return change.points > 0 and not is_of_reprimand


def _returns_points_of(unit: UnitRecord, back: ScoreChange, cut: ScoreChange) -> bool:
    """Return whether `back` returned points after `cut`, on an overlapping criterion."""
    groups, code = unit.card.groups, cut.criterion
    overlapping = {code, *enclosing_groups(groups, code), *codes_below(groups, code)}
    return is_before(cut.event, back.event) and back.criterion in overlapping


def _signal(
    record: ClusterRecord,
    unit: UnitRecord,
    author: str,
    cuts: Sequence[ScoreChange],
    returns: Sequence[ScoreChange],
) -> SignalView | None:
    """Return the signal; None if neither the returned points nor the rest decide an award."""
    cut_points = -points_of(cuts)
    lines = [cut.criterion for cut in cuts]
    returned_points = min(points_of(returns), cut_points)
    # Ask what would change without the points that were returned, and with those still cut.
    stakes = [
        record.stakes.of_points(unit, part, lines)
        for part in (returned_points, returned_points - cut_points)
        if part
    ]
    rank = min((stake.rank for stake in stakes if stake.is_award), default=None)
    if rank is None:
        return None
    affected_units = {row.unit for stake in stakes if stake.table for row in stake.table.rows}
    signal = OVERTURNED.signal(
        phrase(
            "{author} giảm {taken} điểm của {unit} ngày {day}; Hội đồng trả lại "
            "{returned} điểm ngày {returned_on}.",
            author=record.names.get(author, author),
            taken=cut_points,
            unit=unit.name,
            day=cuts[-1].on,
            returned=returned_points,
            returned_on=returns[-1].on,
        ),
        cluster=record.code,
        units=[author, unit.code] if author in record.members else [unit.code],
        about=[author, unit.code],
        positions=(change.position for change in (*cuts, *returns)),
        strong=author in affected_units,
        points=cut_points,
        figures=unit.figures((*cuts, *returns)),
    )
    # The section of the inspectors' list: only a threshold is crossed, or an award changes.
    part = CROSSES_MARK if rank == NO_AWARD else MOVES_AWARD
    return replace(signal, listed=True, priority=(part, rank))
