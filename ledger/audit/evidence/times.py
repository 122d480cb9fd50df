"""Check the recording times of the events in an evidence bundle against the witnesses' clocks.

Each event has a signed "entry" in a Merkle tree, the log. The log publishes checkpoints (the
tree's size and root), which outside witnesses cosign with their own time. A "bound" is such a pair
of size and time. If sizes 10, 20 and 30 were cosigned, event 25 was recorded:

- before size 30 was cosigned;
- not before event 20, because the journal's times never decrease;
- after size 10 was cosigned, because only then did the log count its events, and it found 20.

It may still predate the cosignature of size 20, because people continue recording while the log
signs and asks its witnesses. Backfilled entries (of events from before the ledger signed entries)
prove the time only from when they were made, and a remark says so.

After the ledger's clock was wrong, a clock confirmation event names the events whose time is
doubtful. The rules hold among all other events, so none can be dated before another (ADR 60).

Clocks may differ by five minutes. A bundle allows an event only five seconds after its checkpoint,
unless two checkpoints show that the witnesses' clocks are slow.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from ledger.audit.evidence.checkpoint_checks import WitnessedSize
from ledger.audit.evidence.events import BundleEvent
from ledger.audit.evidence.findings import TAMPERED, BundleFindings

MAX_CLOCK_SKEW = 5
"""The largest expected difference between synchronised clocks, in seconds."""
MAX_CLOCK_ERROR = 300
"""How wrong an unsynchronised clock may be, in seconds, before it is reported."""

ENTRIES_BEGUN = "log.entries-begun.v1"
CLOCK_CONFIRMED = "log.clock-confirmed.v1"
_SECOND = 1_000_000


class ClockConfirmations(NamedTuple):
    """The events that confirmed the clock, each with the positions it declares doubtful."""

    doubtful: Mapping[int, range]
    """By the position of the confirmation."""

    def is_doubtful(self, position: int) -> bool:
        """Return whether a later clock confirmation declared an event's time doubtful."""
        return any(
            position < confirmation and position in doubtful_positions
            for confirmation, doubtful_positions in self.doubtful.items()
        )

    def valid_bounds(self, bounds: Sequence[WitnessedSize]) -> list[WitnessedSize]:
        """Drop the bounds from before a confirmation that are dated well after it was cosigned.

        The witnesses' clocks were then ahead as well. The ledger's own declaration drops no bound,
        so a witness with a correct clock still exposes a false date.
        """
        for confirmation in self.doubtful:
            cosigned_at = min((time for size, time in bounds if size >= confirmation), default=None)
            if cosigned_at is not None:
                latest = cosigned_at + MAX_CLOCK_ERROR
                bounds = [
                    bound
                    for bound in bounds
                    if bound.size >= confirmation or bound.witnessed_at <= latest
                ]
        return [*bounds]

    def windows(
        self, bounds: Sequence[WitnessedSize], recorded: Callable[[int], int | None], slow: int
    ) -> "Iterator[RecordingWindow]":
        """Yield the windows as `recording_windows` does, but allow for doubtful times.

        If the last event of a tree has a doubtful time, the tree's cosignature stands in for it.
        """
        valid_bounds = self.valid_bounds(bounds)
        stand_in_times = {  # in descending order, so that the earliest time of each size wins
            size: (time - MAX_CLOCK_ERROR) * _SECOND
            for size, time in sorted(valid_bounds, reverse=True)
        }

        def last_event_time(size: int) -> int | None:
            return stand_in_times[size] if self.is_doubtful(size) else recorded(size)

        return recording_windows(valid_bounds, last_event_time, slow)


class RecordingWindow(NamedTuple):
    """The time range in which the events at positions `after` + 1 to `upto` were recorded.

    Times are POSIX microseconds, None if unknown. `upto` is None after the last checkpoint.
    """

    after: int
    upto: int | None
    earliest: int | None
    latest: int | None


def recording_windows(
    bounds: Iterable[WitnessedSize], recorded: Callable[[int], int | None], slow: int
) -> Iterator[RecordingWindow]:
    """Yield, in order, when all events were recorded according to the cosigned sizes.

    `recorded` returns when the event at a position was recorded, in microseconds; None: unknown.
    `slow` is how far the witnesses' clocks may be behind, in seconds.
    """
    cosign_times: dict[int, int] = {}
    for size, time in bounds:
        cosign_times[size] = min(time, cosign_times.get(size, time))
    checkpoints = sorted(cosign_times.items())
    for index in range(len(checkpoints) + 1):
        after = 0
        lower_limits: list[int] = []
        if index > 0:  # not before the last event of the previous checkpoint
            after, cosigned_at = checkpoints[index - 1]
            if (last_event_time := recorded(after)) is not None:
                lower_limits.append(min(last_event_time, cosigned_at * _SECOND))
        if index > 1:  # after the checkpoint before that one was cosigned
            _, cosigned_at = checkpoints[index - 2]
            lower_limits.append((cosigned_at - MAX_CLOCK_ERROR) * _SECOND)
        upto, latest = None, None
        if index < len(checkpoints):  # before the first checkpoint with these events was cosigned
            upto, cosigned_at = checkpoints[index]
            latest = (cosigned_at + slow) * _SECOND
        yield RecordingWindow(after, upto, max(lower_limits, default=None), latest)


def check_times(
    events: list[BundleEvent],
    bounds: tuple[WitnessedSize, ...],
    ends: Mapping[int, datetime],
    findings: BundleFindings,
) -> None:
    """Report events whose time contradicts the checkpoints around them, or decreases.

    `ends` are the times of the last entries of earlier trees, by position.
    """
    last_backfilled = _last_backfilled(events, findings)
    times = {event.position: microseconds(event.entry.at) for event in events}
    times |= {position: microseconds(time) for position, time in ends.items()}
    clock = _clock_confirmations(events, findings)
    times = {position: time for position, time in times.items() if not clock.is_doubtful(position)}
    clock_lag = _allowed_clock_lag(bounds, times)
    windows = list(clock.windows(bounds, times.get, clock_lag))
    window_ends = [window.upto for window in windows if window.upto is not None]
    newest_time = None
    widths: list[int] = []
    open_ended = 0
    for event in events:
        location = f"sự kiện {event.position}"
        if (time := times.get(event.position)) is None:  # declared doubtful
            findings.remark(location, "mang giờ không chắc: được ghi trong lúc đồng hồ sai")
            continue
        if newest_time is not None and time < newest_time:
            says = f"ghi sớm hơn {_seconds(newest_time - time)} giây so với một sự kiện đứng trước"
            findings.add(TAMPERED, location, says)
        newest_time = time if newest_time is None else max(time, newest_time)
        if event.position <= last_backfilled:
            continue
        window = windows[bisect_left(window_ends, event.position)]
        for says in _window_faults(time, window, clock_lag):
            findings.add(TAMPERED, location, says)
        if window.earliest is None or window.latest is None:
            open_ended += 1
        else:
            widths.append(window.latest - clock_lag * _SECOND - window.earliest)
    _remark_on_precision(widths, open_ended, findings)


def _remark_on_precision(widths: list[int], open_ended: int, findings: BundleFindings) -> None:
    """Say how many times are bounded on both sides, by how wide a window, and how many are not."""
    if widths:
        says = f"{len(widths)} sự kiện có giờ ghi được chặn cả hai phía, rộng nhất"
        findings.remark("thời gian", f"{says} {_seconds(max(widths))} giây")
    if open_ended:
        says = f"{open_ended} sự kiện không có đủ mốc giờ của nhân chứng ở cả hai phía"
        findings.remark("thời gian", says)


def _window_faults(time: int, window: RecordingWindow, clock_lag: int) -> Iterator[str]:
    """Yield a message if a time, in microseconds, is after or before its window."""
    if window.latest is not None and time > window.latest:
        cosign_time = format_posix_time(window.latest // _SECOND - clock_lag)
        yield f"mang giờ muộn hơn lúc đã được đồng ký ({cosign_time})"
    if window.earliest is not None and time < window.earliest:
        yield f"mang giờ sớm hơn lúc chưa có nó ({format_posix_time(window.earliest // _SECOND)})"


def _clock_confirmations(events: list[BundleEvent], findings: BundleFindings) -> ClockConfirmations:
    """Return where the clock was confirmed, and remark on what that says of other events."""
    doubtful = {}
    for event in (event for event in events if event.topic == CLOCK_CONFIRMED):
        first, last, set_back_from = map(event.facts.get, ("first", "last", "set_back_from"))
        span = range(first, last + 1) if isinstance(first, int) and isinstance(last, int) else None
        doubtful[event.position] = span or range(0)
        location = f"sự kiện {event.position}"
        if span:  # "declares that events `first` to `last` have doubtful times"
            findings.remark(location, f"khai rằng sự kiện {first} tới {last} mang giờ không chắc")
        if set_back_from:  # "the ledger's time was set back; later times rest on this declaration"
            says = (
                f"giờ của sổ được lùi từ {set_back_from} về "
                f"{format_posix_time(int(event.entry.at.timestamp()))}"
            )
            findings.remark(location, f"{says}; giờ của các sự kiện sau dựa vào lời khai này")
    return ClockConfirmations(doubtful)


def _allowed_clock_lag(bounds: Iterable[WitnessedSize], times: Mapping[int, int]) -> int:
    """Return how far the witnesses' clocks may be behind, in seconds.

    If a clock is slow, every tree seems to be cosigned before its last entry was recorded. A single
    case may be a forgery; if it happens twice, the clock is slow.
    """
    early_count = sum(times.get(size, 0) > (time + 1) * _SECOND for size, time in set(bounds))
    return MAX_CLOCK_ERROR if early_count > 1 else MAX_CLOCK_SKEW


def microseconds(time: datetime) -> int:
    """Return an instant in microseconds of POSIX time."""
    return (time - _EPOCH) // _MICROSECOND


_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND = timedelta(microseconds=1)


def _seconds(microseconds_: int) -> int:
    """Return whole seconds, rounded up."""
    return max(-(-microseconds_ // _SECOND), 0)


def _last_backfilled(events: list[BundleEvent], findings: BundleFindings) -> int:
    """Return the last position whose entry was made later than its event; 0 if there is none."""
    last = 0
    for event in events:
        first, end = event.facts.get("first"), event.facts.get("last")
        if event.topic != ENTRIES_BEGUN or not isinstance(first, int) or not isinstance(end, int):
            continue
        if first <= end < event.position:
            since = format_posix_time(int(event.entry.at.timestamp()))
            findings.remark(
                "thời gian", f"sự kiện {first} tới {end} được chứng thực từ {since}, không sớm hơn"
            )
            last = max(last, end)
    return last


def format_posix_time(seconds: int) -> str:
    """Return a time in POSIX seconds as text for people, in UTC."""
    try:
        return f"{datetime.fromtimestamp(seconds, UTC):%H:%M:%S %d/%m/%Y} UTC"
    except (OverflowError, OSError, ValueError):
        return f"giây thứ {seconds}"
