"""Recompute a later change of points when a correction alters the points that it started from.

Say an event took a criterion from 10 to 8, and the 10 is corrected to 9. When the event is
replayed, it keeps either its "size" (-2, giving 9 to 7) or its resulting points (9 to 8).

A deduction for a reprimand, and its reversal, keep their size. Points stated in a table of scores
or in meeting minutes are kept. A single adjustment keeps either, as the corrector chooses (ADR 51).
"Figures" are an event's fields of points, and a `Move` is any of these events.
"""

from decimal import Decimal
from typing import Any

from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed, Scorecard
from ledger.aggregates.scorecard.figures import Move
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet
from ledger.rulebook.leaf import NOTHING


def shift_figures(
    card: Scorecard, criterion: str, before: Decimal, size: Decimal
) -> dict[str, Any]:
    """Return `before` and `after` for a change of `size` points, within the criterion's range."""
    return {"before": before, "after": _clamp(card, criterion, before + size)}


def deduction_figures(
    application: ReprimandApplied,
    card: Scorecard,
    before: Decimal | None,
    figure: Decimal,
) -> dict[str, Any]:
    """Return `before`, `after` and `amount` of a reprimand's deduction from new starting points.

    The deduction keeps its size, unless its source states the resulting points (`figure`).
    Raises Refused if the criterion has no points to deduct from, or if `figure` would raise them.
    """
    criterion, size = application.criterion, application.intended_deduction
    if before is None:
        raise Refused(f"tiêu chí {criterion} chưa có điểm để trừ")
    is_already_deducted = application.included  # the starting points contain the deduction
    if not application.states_resulting_points and size is not None:
        still_to_deduct = NOTHING if is_already_deducted else size
        after = _clamp(card, criterion, before - still_to_deduct)
    elif figure > before:
        raise Refused(
            f"văn bản phê bình, nhắc nhở không nâng điểm: tiêu chí {criterion} đang là "
            f"{viet(before)} điểm"
        )
    else:
        after = figure
    # `amount` is stored only where `before - after` does not give it.
    is_amount_implied = application.by_points or (
        size == before - after and not is_already_deducted
    )
    return {"before": before, "after": after, "amount": None if is_amount_implied else size}


def points_to_restore(
    reversal: ReprimandReversed, held_then: Decimal, held_now: Decimal
) -> Decimal:
    """Return the points that a replayed reversal restores, now that its reprimand's cost differs.

    The reprimand cost `held_then` points at the original reversal, and costs `held_now` after the
    correction. A full reversal stays full, and keeps any extra points that its author added. A
    partial one keeps its size, up to `held_now`.
    """
    size = reversal.after - reversal.before
    is_full_reversal = size >= held_then
    return held_now + size - held_then if is_full_reversal else min(size, held_now)


def describe_resizing(old: Move, new: Move, stood: Decimal | None) -> str | None:
    """Describe in Vietnamese how the replay `new` differs from `old`; None if not notably.

    `stood` is the criterion's points just before `old`, counting only valid events; None if
    unknown.
    """
    if isinstance(new, ReprimandApplied) and new.included and new.after > old.after:
        # It deducts nothing, because the points were said to contain it. They are higher now, so
        # the author is asked to check that they still do.
        return f"nay giữ {viet(new.after)} điểm; hãy xem điểm đó đã trừ theo văn bản chưa"
    old_size = _size_of(old)
    new_size = _size_of(new)
    from_to = f"nay là từ {viet(new.before)} thành {viet(new.after)} điểm"
    if old_size != new_size:  # "now from X to Y, that is <new size>; it was <old size>"
        return f"{from_to}, tức {_describe_size(new_size)}; trước là {_describe_size(old_size)}"
    if stood is None or old.before is None or old.before == stood:
        return None
    # `old` had built on a change that was voided since. Say that this part is now gone.
    voided_size = old.before - stood
    return f"{from_to}; không còn phần {_describe_size(voided_size)} của một việc đã bỏ"


def _size_of(move: Move) -> Decimal | None:
    return None if move.before is None else move.after - move.before


def _describe_size(points: Decimal | None) -> str:
    """Return "no change", "up N points" or "down N points" in Vietnamese."""
    if not points:
        return "không đổi điểm"
    return f"{'tăng' if points > 0 else 'giảm'} {viet(abs(points))} điểm"


def _clamp(card: Scorecard, criterion: str, points: Decimal) -> Decimal:
    lowest, highest = card.span_of(criterion)
    return min(max(points, lowest), highest)
