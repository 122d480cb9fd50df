"""What a later step on a line keeps when a correction moves the points that it started from.

An application and a reversal of a reprimand keep their size. A table and minutes keep their figure.
A single adjustment keeps either, as the corrector says (ADR 51).
"""

from decimal import Decimal
from typing import Any

from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed, Scorecard
from ledger.aggregates.scorecard.figures import Move
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet
from ledger.rulebook.leaf import NOTHING


def shifted(card: Scorecard, criterion: str, before: Decimal, by: Decimal) -> dict[str, Any]:
    """Return the figures of a step that moves a line by some points, as far as its range allows."""
    return {"before": before, "after": _within(card, criterion, before + by)}


def applied_from(
    stored: ReprimandApplied,
    card: Scorecard,
    before: Decimal | None,
    figure: Decimal,
    *,
    keep_size: bool = False,
) -> dict[str, Any]:
    """Return an application's figures from other points; `figure` is the one that a table states.

    Refused: the line has no points to deduct from, or the figure would raise it.
    """
    code, size = stored.criterion, stored.size
    if before is None:
        raise Refused(f"tiêu chí {code} chưa có điểm để trừ")
    if size is not None and (keep_size or not stored.keeps_figure):
        figure = _within(card, code, before - (NOTHING if stored.included else size))
    elif figure > before:
        raise Refused(
            f"văn bản phê bình, nhắc nhở không nâng điểm: tiêu chí {code} đang là "
            f"{viet(before)} điểm"
        )
    is_told = size == before - figure and not stored.included
    return {"before": before, "after": figure, "amount": None if is_told else size}


def to_return(typed: ReprimandReversed, held_then: Decimal, held: Decimal) -> Decimal:
    """Return what a reversal gives back now that its paper holds other points.

    A full reversal stays full, and keeps any extra points that its author added.
    """
    size = typed.after - typed.before
    return held + size - held_then if size >= held_then else min(size, held)


def resized(old: Move, new: Move, stood: Decimal | None) -> str | None:
    """Return in Vietnamese how a step moves its line otherwise than it did; None if it does not.

    `stood` are the points that the valid steps before it had left.
    """
    if isinstance(new, ReprimandApplied) and new.included and new.after > old.after:
        return f"nay giữ {viet(new.after)} điểm; hãy xem điểm đó đã trừ theo văn bản chưa"
    was, now = (None if e.before is None else e.after - e.before for e in (old, new))
    figures = f"nay là từ {viet(new.before)} thành {viet(new.after)} điểm"
    if was != now:
        return f"{figures}, tức {_move(now)}; trước là {_move(was)}"
    if stood is None or old.before is None or old.before == stood:
        return None
    return f"{figures}; không còn phần {_move(old.before - stood)} của một việc đã bỏ"


def _move(points: Decimal | None) -> str:
    if not points:
        return "không đổi điểm"
    return f"{'tăng' if points > 0 else 'giảm'} {viet(abs(points))} điểm"


def _within(card: Scorecard, criterion: str, points: Decimal) -> Decimal:
    lowest, highest = card.span_of(criterion)
    return min(max(points, lowest), highest)
