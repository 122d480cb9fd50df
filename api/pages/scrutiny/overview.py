"""What stands first of a season's signals: one line about them all, and the first few."""

from collections.abc import Callable, Mapping, Sequence

from ledger.audit.signals.view import SignalView
from ledger.ledger import Ledger
from ledger.office.case_files.contents import ConcludedSignal
from ledger.questions.organising.directory import directory

_MOST, _WORDS, _WORDS_AROUND = 5, 320, 19
_WORDS_OF_THE_PAST = 30
_OTHER_SEASONS = 2


def other_seasons(ledger: Ledger, season: str) -> list[str]:
    """Return the seasons for which a page offers to ask the same question."""
    return [s.season for s in directory(ledger).seasons if s.season != season][:_OTHER_SEASONS]


def still_open(
    found: Sequence[SignalView], concluded: Mapping[str, ConcludedSignal]
) -> list[SignalView]:
    """Return the signals that the reader has not closed, or that have come back."""
    return [s for s in found if s.key not in concluded or not concluded[s.key].outcome]


def signals_said(found: Sequence[SignalView], concluded: Mapping[str, ConcludedSignal]) -> str:
    """Return how many signals are left to look at, as a heading."""
    left = still_open(found, concluded)
    if strong := sum(signal.strength == "STRONG" for signal in left):
        return f"{strong} dấu hiệu nên kiểm tra trước"
    if closed := len(found) - len(left):
        return f"Đã kết luận {closed} dấu hiệu" + (f", còn {len(left)} ở mức yếu" if left else "")
    return f"{len(found)} dấu hiệu, đều ở mức yếu" if found else "Không thấy dấu hiệu nào"


def grouped(
    found: Sequence[SignalView], by: Callable[[SignalView], str]
) -> dict[str, list[SignalView]]:
    """Return signals in groups, each group in the place of its first signal."""
    groups: dict[str, list[SignalView]] = {}
    for signal in found:
        groups.setdefault(by(signal), []).append(signal)
    return groups


def at_a_glance(found: Sequence[SignalView], *, is_past: bool) -> int:
    """Return how many of the first signals can be read at a glance; the first always can.

    A page of the past has less room, because it says that it is not the present.
    """
    words = _WORDS_OF_THE_PAST if is_past else 0
    for count, signal in enumerate(found[:_MOST]):
        words += _WORDS_AROUND + len(f"{signal.says} {signal.at_stake}".split())
        if words > _WORDS:
            return max(count, 1)
    return min(len(found), _MOST)
