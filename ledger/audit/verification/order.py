"""Check the journal's order: no gaps in positions and versions, and no decreasing times."""

from collections.abc import Iterator
from contextlib import suppress

from psycopg import Connection
from psycopg.rows import TupleRow

from ledger.aggregates.log import ClockConfirmed
from ledger.audit.evidence.times import ClockConfirmations
from ledger.audit.verification.finding import CLOCK, REMARK, WHOLE_LEDGER, Discrepancy, at_event
from ledger.english.phrases import phrase
from ledger.journal.clock import Clocks
from ledger.journal.log_history import log_history
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded

MAX_LISTED = 20
"""How many missing positions are listed."""


def check_order(
    connection: Connection[TupleRow], head: int, after: int = 0
) -> Iterator[Discrepancy]:
    """Find missing or duplicate positions and versions, and decreasing times, after a position."""
    yield from _check_positions(connection, head, after)
    yield from _check_versions(connection, after)
    yield from _check_time_order(connection, after)


def _check_positions(
    connection: Connection[TupleRow], head: int, after: int
) -> Iterator[Discrepancy]:
    row = connection.execute(
        "select count(*), coalesce(min(notification_id), %(after)s + 1),"
        " coalesce(max(notification_id), %(after)s) from ledger.events"
        " where notification_id > %(after)s",
        {"after": after},
    ).fetchone()
    count, first, last = row or (0, 1, 0)
    if (count, first, last) != (head - after, after + 1, head):
        yield Discrepancy(
            "order",
            WHOLE_LEDGER,
            both(
                f"đầu sổ là {head} nhưng có {count} sự kiện, từ {first} đến {last}",
                f"The head is at {head}, but there are {count} events.",
            ),
        )
        missing = connection.execute(
            "select n from generate_series(%s::bigint, least(greatest(%s, %s), %s)::bigint) n"
            " where not exists (select from ledger.events where notification_id = n)"
            " order by n limit %s",
            # Enough positions to find that many missing.
            (after + 1, head, last, after + count + MAX_LISTED, MAX_LISTED),
        )
        for (position,) in missing:
            yield Discrepancy(
                "order", at_event(position), both("thiếu sự kiện", "The event is missing.")
            )


def _check_versions(connection: Connection[TupleRow], after: int) -> Iterator[Discrepancy]:
    for stream, events, top in connection.execute(
        "select originator_id, count(*), max(originator_version) from ledger.events"
        " where %(after)s = 0 or originator_id in"
        " (select originator_id from ledger.events where notification_id > %(after)s)"
        " group by 1"
        " having count(*) <> max(originator_version) or min(originator_version) <> 1",
        {"after": after},
    ):
        yield Discrepancy(
            "order",
            stream,
            both(
                f"có {events} sự kiện nhưng phiên bản cuối là {top}",
                f"It has {events} events, but its last version is {top}.",
            ),
        )


def _check_time_order(connection: Connection[TupleRow], after: int) -> Iterator[Discrepancy]:
    """Find times that decrease, leaving out those declared doubtful when the clock was set back."""
    backwards = connection.execute(  # answered from an index alone
        "select from (select notification_id, lag(notification_id) over (order by recorded_at,"
        " notification_id) earlier from ledger.events where notification_id >= %s) e"
        " where notification_id < earlier limit 1",
        (after,),
    )
    if backwards.fetchone() is None:
        return
    steps = (step for step in _confirmations(connection) if step.facts.set_back_from)
    doubtful = [
        range(step.facts.doubtful.start, min(step.facts.doubtful.stop, step.position))
        for step in steps
    ]
    for position, stream in connection.execute(
        "select notification_id, originator_id from (select notification_id, originator_id,"
        " recorded_at, lag(recorded_at) over (order by notification_id) earlier"
        " from ledger.events where not exists (select from unnest(%s::bigint[], %s::bigint[])"
        " d (first, stop) where notification_id >= first and notification_id < stop))"
        " e where recorded_at < earlier and notification_id > %s",
        ([span.start for span in doubtful], [span.stop for span in doubtful], after),
    ):
        yield Discrepancy(
            "order",
            at_event(position),
            phrase("giờ ghi của {stream} sớm hơn sự kiện trước đó", stream=stream),
        )


def check_clock(connection: Connection[TupleRow], head: int) -> Iterator[Discrepancy]:
    """Find a last event that lies in the future, and remark on the doubtful times on record."""
    for step in _confirmations(connection):
        for says in step.facts.consequences:
            yield Discrepancy(REMARK, at_event(step.position), f"đã khai: {says}")
    if head and (clocks := Clocks.of(connection)).is_behind:
        says = phrase(
            "sổ đã ghi đến {last}, mà bây giờ là {now}; nếu đồng hồ đang đúng, hãy chạy «thidua "
            "log clock»",
            last=clocks.last_recorded_at,
            now=clocks.now,
        )
        yield Discrepancy(CLOCK, at_event(head), says)


def clock_confirmations(connection: Connection[TupleRow]) -> ClockConfirmations:
    """Return the positions of the clock confirmations, each with the range that it doubts."""
    return ClockConfirmations(
        {step.position: step.facts.doubtful for step in _confirmations(connection)}
    )


def _confirmations(connection: Connection[TupleRow]) -> list[AnyRecorded]:
    with suppress(ValueError, LookupError, RecursionError):  # reported where all events are read
        return [r for r in log_history(connection) if isinstance(r.facts, ClockConfirmed)]
    return []
