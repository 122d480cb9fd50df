"""Compute a later change of points when a correction alters the points that it started from.

An application and a reversal of a reprimand keep their size. A table and minutes keep their
resulting points. A single adjustment keeps either, as the corrector chooses (ADR 51).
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


def applied_from(
    application: ReprimandApplied,
    card: Scorecard,
    before: Decimal | None,
    figure: Decimal,
    *,
    keep_size: bool = False,
) -> dict[str, Any]:
    """Return `before`, `after` and `amount` of a reprimand's deduction from new starting points.

    `figure` is the resulting points that a table states. Raises Refused if the criterion has no
    points to deduct from, or if `figure` would raise them.
    """
    code, size = application.criterion, application.size
    if before is None:
        raise Refused(f"tiêu chí {code} chưa có điểm để trừ")
    if size is not None and (keep_size or not application.keeps_figure):
        figure = _clamp(card, code, before - (NOTHING if application.included else size))
    elif figure > before:
        raise Refused(
            f"văn bản phê bình, nhắc nhở không nâng điểm: tiêu chí {code} đang là "
            f"{viet(before)} điểm"
        )
    is_implied = size == before - figure and not application.included
    return {"before": before, "after": figure, "amount": None if is_implied else size}


def to_return(reversal: ReprimandReversed, held_then: Decimal, held_now: Decimal) -> Decimal:
    """Return the points that a reversal restores, now that its reprimand costs another amount.

    A full reversal stays full, and keeps any extra points that its author added.
    """
    size = reversal.after - reversal.before
    return held_now + size - held_then if size >= held_then else min(size, held_now)


def describe_resizing(old: Move, new: Move, stood: Decimal | None) -> str | None:
    """Describe in Vietnamese how a replayed change of points differs; None if it does not.

    `stood` is the points that the valid events before it had left.
    """
    if isinstance(new, ReprimandApplied) and new.included and new.after > old.after:
        return f"nay giữ {viet(new.after)} điểm; hãy xem điểm đó đã trừ theo văn bản chưa"
    old_size, new_size = (None if e.before is None else e.after - e.before for e in (old, new))
    figures = f"nay là từ {viet(new.before)} thành {viet(new.after)} điểm"
    if old_size != new_size:
        return f"{figures}, tức {_describe_move(new_size)}; trước là {_describe_move(old_size)}"
    if stood is None or old.before is None or old.before == stood:
        return None
    return f"{figures}; không còn phần {_describe_move(old.before - stood)} của một việc đã bỏ"


def _describe_move(points: Decimal | None) -> str:
    if not points:
        return "không đổi điểm"
    return f"{'tăng' if points > 0 else 'giảm'} {viet(abs(points))} điểm"


def _clamp(card: Scorecard, criterion: str, points: Decimal) -> Decimal:
    lowest, highest = card.span_of(criterion)
    return min(max(points, lowest), highest)
