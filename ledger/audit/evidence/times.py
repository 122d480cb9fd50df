"""Check when events were recorded, using the witnesses' clocks.

An event was recorded before the tree that contains it was cosigned. The tree before it limits how
early it can have been recorded, in two ways:

- The journal's times never decrease, so it is not older than the last entry of that tree.
- The log counts the events only after it has published the checkpoint before. Events that it did
  not find then were recorded after that checkpoint was cosigned.

An event may still be older than the cosignature of the tree before it, because people continue
recording while the log signs and asks its witnesses. If entries were made later than their events
(in ledgers older than entries), they prove the time only from then on, and a remark says so.

After a wrong clock, a recorded step names the events that bear a doubtful time. These rules then
hold among all other events, so none of them can be dated before another (ADR 60).

Clocks may differ by five minutes. A bundle allows an event only five seconds after its checkpoint,
unless two checkpoints show that the witnesses' clocks are slow.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from ledger.audit.evidence.checkpoint_checks import Bound
from ledger.audit.evidence.events import Shown
from ledger.audit.evidence.findings import TAMPERED, BundleFindings

SKEW = 5
"""The largest expected difference between synchronised clocks, in seconds."""
WRONG = 300
"""How wrong an unsynchronised clock may be, in seconds, before it is reported."""

BEGUN = "log.entries-begun.v1"
CLOCK_CONFIRMED = "log.clock-confirmed.v1"
_SECOND = 1_000_000


class ClockSteps(NamedTuple):
    """The events that confirmed the clock, each with the positions it declares doubtful."""

    doubtful: Mapping[int, range]

    def doubts(self, position: int) -> bool:
        """Return whether a later clock confirmation declared an event's time doubtful."""
        return any(position < step and position in span for step, span in self.doubtful.items())

    def standing(self, bounds: Sequence[Bound]) -> list[Bound]:
        """Drop the bounds that witnesses contradicted by cosigning an earlier time afterwards.

        A bound is a cosigned pair of log size and time. The ledger's own declaration drops none,
        so a witness with a correct clock still exposes a false date.
        """
        for step in self.doubtful:
            since = min((time for size, time in bounds if size >= step), default=None)
            bounds = [b for b in bounds if since is None or b.size >= step or b.at <= since + WRONG]
        return [*bounds]

    def windows(
        self, bounds: Sequence[Bound], recorded: Callable[[int], int | None], slow: int
    ) -> "Iterator[RecordingWindow]":
        """Yield the recording windows like the function `windows`, allowing for doubtful times.

        If the last event of a tree has a doubtful time, the tree's cosignature stands in for it.
        """
        standing = self.standing(bounds)
        ends = {size: (time - WRONG) * _SECOND for size, time in sorted(standing, reverse=True)}
        return windows(standing, lambda n: ends[n] if self.doubts(n) else recorded(n), slow)


class RecordingWindow(NamedTuple):
    """The time range in which the events at positions `after` + 1 to `upto` were recorded.

    Times are POSIX microseconds, None if unknown. `upto` is None after the last checkpoint.
    """

    after: int
    upto: int | None
    earliest: int | None
    latest: int | None


def windows(
    bounds: Iterable[Bound], recorded: Callable[[int], int | None], slow: int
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
        after, earliest = 0, list[int]()
        if index:
            after, time = checkpoints[index - 1]
            if (last := recorded(after)) is not None:
                earliest.append(min(last, time * _SECOND))
        if index > 1:
            earliest.append((checkpoints[index - 2][1] - WRONG) * _SECOND)
        upto, latest = None, None
        if index < len(checkpoints):
            upto, time = checkpoints[index]
            latest = (time + slow) * _SECOND
        yield RecordingWindow(after, upto, max(earliest, default=None), latest)


def check_times(
    events: list[Shown],
    bounds: tuple[Bound, ...],
    ends: Mapping[int, datetime],
    findings: BundleFindings,
) -> None:
    """Report events whose time contradicts the checkpoints around them, or decreases.

    `ends` are the times of the last entries of earlier trees, by position.
    """
    last_backfilled = _last_backfilled(events, findings)
    times = {event.position: microseconds(event.entry.at) for event in events}
    times |= {position: microseconds(time) for position, time in ends.items()}
    steps = _clock_steps(events, findings)
    times = {position: time for position, time in times.items() if not steps.doubts(position)}
    slow = _allowed_clock_lag(bounds, times)
    around = list(steps.windows(bounds, times.get, slow))
    sizes = [window.upto for window in around if window.upto is not None]
    latest = None
    widths: list[int] = []
    open_ended = 0
    for event in events:
        location = f"sự kiện {event.position}"
        if (time := times.get(event.position)) is None:
            findings.remark(location, "mang giờ không chắc: được ghi trong lúc đồng hồ sai")
            continue
        if latest is not None and time < latest:
            says = f"ghi sớm hơn {_seconds(latest - time)} giây so với một sự kiện đứng trước"
            findings.add(TAMPERED, location, says)
        latest = time if latest is None else max(time, latest)
        if event.position <= last_backfilled:
            continue
        window = around[bisect_left(sizes, event.position)]
        if window.latest is not None and time > window.latest:
            cosign_time = moment(window.latest // _SECOND - slow)
            findings.add(
                TAMPERED, location, f"mang giờ muộn hơn lúc đã được đồng ký ({cosign_time})"
            )
        if window.earliest is not None and time < window.earliest:
            before = moment(window.earliest // _SECOND)
            findings.add(TAMPERED, location, f"mang giờ sớm hơn lúc chưa có nó ({before})")
        if window.earliest is None or window.latest is None:
            open_ended += 1
        else:
            widths.append(window.latest - slow * _SECOND - window.earliest)
    if widths:
        says = f"{len(widths)} sự kiện có giờ ghi được chặn cả hai phía, rộng nhất"
        findings.remark("thời gian", f"{says} {_seconds(max(widths))} giây")
    if open_ended:
        says = f"{open_ended} sự kiện không có đủ mốc giờ của nhân chứng ở cả hai phía"
        findings.remark("thời gian", says)


def _clock_steps(events: list[Shown], findings: BundleFindings) -> ClockSteps:
    """Return where the clock was confirmed, and remark on what that says of other events."""
    doubtful = {}
    for event in (event for event in events if event.topic == CLOCK_CONFIRMED):
        first, last, back = map(event.facts.get, ("first", "last", "set_back_from"))
        span = range(first, last + 1) if isinstance(first, int) and isinstance(last, int) else None
        doubtful[event.position] = span or range(0)
        location = f"sự kiện {event.position}"
        if span:
            findings.remark(location, f"khai rằng sự kiện {first} tới {last} mang giờ không chắc")
        if back:
            says = f"giờ của sổ được lùi từ {back} về {moment(int(event.entry.at.timestamp()))}"
            findings.remark(location, f"{says}; giờ của các sự kiện sau dựa vào lời khai này")
    return ClockSteps(doubtful)


def _allowed_clock_lag(bounds: Iterable[Bound], times: Mapping[int, int]) -> int:
    """Return how far the witnesses' clocks may be behind, in seconds.

    If a clock is slow, every tree seems to be cosigned before its last entry was recorded. A single
    case may be a forgery; if it happens twice, the clock is slow.
    """
    early_count = sum(times.get(size, 0) > (time + 1) * _SECOND for size, time in set(bounds))
    return WRONG if early_count > 1 else SKEW


def microseconds(time: datetime) -> int:
    """Return an instant in microseconds of POSIX time."""
    return (time - _EPOCH) // _MICROSECOND


_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND = timedelta(microseconds=1)


def _seconds(microseconds_: int) -> int:
    """Return whole seconds, rounded up."""
    return max(-(-microseconds_ // _SECOND), 0)


def _last_backfilled(events: list[Shown], findings: BundleFindings) -> int:
    """Return the last position whose entry was made later than its event; 0 if there is none."""
    last = 0
    for event in events:
        first, end = event.facts.get("first"), event.facts.get("last")
        if event.topic != BEGUN or not isinstance(first, int) or not isinstance(end, int):
            continue
        if first <= end < event.position:
            since = moment(int(event.entry.at.timestamp()))
            findings.remark(
                "thời gian", f"sự kiện {first} tới {end} được chứng thực từ {since}, không sớm hơn"
            )
            last = max(last, end)
    return last


def moment(seconds: int) -> str:
    """Return a time in POSIX seconds as text for people, in UTC."""
    try:
        return f"{datetime.fromtimestamp(seconds, UTC):%H:%M:%S %d/%m/%Y} UTC"
    except (OverflowError, OSError, ValueError):
        return f"giây thứ {seconds}"
