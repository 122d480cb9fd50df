"""Stop recording while the database's clock, which timestamps events, may be wrong (ADR 60).

It is compared with the last event, the service's clock, the monotonic clock and the witnesses
(outside parties that cosign the log). A mismatch is called a doubt. A doubt that only one process
can see is stored in `desk.clocks`, so that all others refuse too.

A doubt about the last event ends when the clock is right or the operator sets the journal's time
back. Any other doubt ends when the clocks agree again or the administrator confirms. Only a machine
that has not rebooted can see that its own jump was undone. While a doubt is stored, drafts are not
deleted for their age.
"""

import socket
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from psycopg import Connection
from psycopg.pq import TransactionStatus
from psycopg.rows import tuple_row

from ledger.journal.log_history import log_state
from ledger.journal.server.replication import UNCONFIRMED
from ledger.journal.statements import Write
from ledger.kernel.values import viet_moment

LEEWAY = timedelta(minutes=5)
"""By how much two clocks may differ."""

CLOCK_IN_DOUBT = "exists (select from desk.clocks where doubt is not null)"
"""An SQL condition: a doubt is noted, so nothing may be recorded, or deleted for its age."""

_WITNESS = "witness"
_BOOT_ID = Path("/proc/sys/kernel/random/boot_id")
_BOOT = _BOOT_ID.read_text("ascii").strip() if _BOOT_ID.exists() else socket.gethostname()
# Selects the database's time and the last event's. The latter is read from the events, since a
# command in progress has already put its own time in `ledger.head`, unless that lies in the future.
_CLOCKS = """
    select clock_timestamp(), case when recorded_at > clock_timestamp() then recorded_at else
           coalesce((select recorded_at from ledger.events order by notification_id desc limit 1),
                    recorded_at) end
      from ledger.head
"""
# `desk.clocks` has a row per machine boot (`seen_by`), and one for the witnesses. `anchor` is the
# trusted `Clocks.anchor`, `jumped` the one after a jump, and `doubt` the message, or null if none.
_NOTED = "select seen_by, anchor, jumped, doubt from desk.clocks order by seen_by"
_NOTE = (
    f"insert into desk.clocks select %s, %s::float8, %s, %s::float8 where {UNCONFIRMED}"
    " on conflict (seen_by) do "
)
"""Stores a doubt without waiting for standbys. Events committed with it would not wait either, so
never combine the two. The caller appends the action on conflict."""
_OVER = "update desk.clocks set doubt = null where seen_by = %s"
_REPLACE = "update set (anchor, doubt, jumped) = (excluded.anchor, excluded.doubt, excluded.jumped)"
# Ends all doubts: other machines adopt their `jumped` as anchor, and this one its current anchor.
_SETTLE = (
    "insert into desk.clocks select seen_by, jumped from desk.clocks"
    " where doubt is not null and seen_by <> %s union all select %s, %s::float8"
    f" on conflict (seen_by) do {_REPLACE}"
)
# "Recording is paused, as the time may be wrong: {why}. Set the clock; if it is right already, the
# administrator must {confirm the time, or run `thidua log clock`}."
_STOPPED = (
    "Sổ tạm dừng ghi vì giờ có thể sai: {}. Đồng hồ sai thì hãy chỉnh lại; giờ đã đúng mà sổ vẫn "
    "dừng thì người quản trị {}"
)
_CONFIRM = "làm việc «Xác nhận giờ của sổ»"
SET_BACK = "chạy «thidua log clock» trên máy giữ sổ, rồi làm theo lời chỉ dẫn"


def _running() -> float:
    """Return the seconds of a clock that nobody sets, and that runs while the machine sleeps."""
    return time.clock_gettime(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC))


_AT_START = time.time() - _running()


class ClockWrong(Exception):
    """Nothing was recorded, because the time may be wrong; says in Vietnamese what to do."""


class Clocks(NamedTuple):
    """The clocks at one moment."""

    now: datetime
    """The database's, which dates events."""
    last_recorded_at: datetime
    """When the last event was recorded."""
    service: datetime
    anchor: float
    """`now` less the monotonic clock, in seconds: it changes only when a clock is set."""

    @classmethod
    def at(cls, now: datetime, last: datetime) -> Clocks:
        """Combine the two times just read from the database with this machine's clocks."""
        return cls(now, last, datetime.now(UTC), now.timestamp() - _running())

    @classmethod
    def of(cls, connection: Connection[Any]) -> Clocks:
        """Read the database's clock, the last event's time and this machine's clocks."""
        (row,) = connection.cursor(row_factory=tuple_row).execute(_CLOCKS)
        return cls.at(*row)

    @property
    def is_behind(self) -> bool:
        """Whether the last event lies in the future."""
        return self.last_recorded_at - self.now > LEEWAY

    def are_apart(self, minutes: int = 0) -> bool:
        """Return whether the service's and the database's clocks differ by over `LEEWAY`.

        `minutes` is an accepted offset by which the service's clock is ahead.
        """
        return abs(self.service - self.now - timedelta(minutes=minutes)) > LEEWAY

    def has_jumped(self, anchor: float | None) -> bool:
        """Return whether the database's clock was set since it had this anchor."""
        return anchor is not None and abs(self.anchor - anchor) > LEEWAY.total_seconds()

    def confirmation_write(self) -> Write:
        """Return the statement that ends all doubts, because these clocks are right."""
        return _SETTLE, (_BOOT, _BOOT, self.anchor)

    def refuse_behind(self) -> None:
        """Raise ClockWrong if the last event lies in the future."""
        if self.is_behind:
            says = (
                f"bây giờ là {viet_moment(self.now)}, "
                f"mà sổ đã ghi đến {viet_moment(self.last_recorded_at)}"
            )
            raise ClockWrong(_STOPPED.format(says, SET_BACK))


class ClockWatch:
    """Follows the clock of one ledger's database from the start of this process."""

    def __init__(self) -> None:
        """Begin with the clock that the machine had at that start."""
        self._anchor: float | None = _AT_START
        self._has_read = False

    def ran_normally(self, clocks: Clocks) -> bool:
        """Return whether the clocks ran on normally since the last check, without a query."""
        if clocks.is_behind or clocks.are_apart() or clocks.has_jumped(self._anchor):
            return False
        self._anchor, self._has_read = clocks.anchor, True
        return True

    def expect_right(self, connection: Connection[Any]) -> None:
        """Raise ClockWrong if the clock is in doubt; store a jump for other processes to see."""
        clocks = Clocks.of(connection)
        doubts = self._doubts(connection, clocks)
        clocks.refuse_behind()
        # `apart` is the offset that the administrator last confirmed. Reading it costs a query.
        if clocks.are_apart() and clocks.are_apart(minutes=log_state(connection).apart):
            service_time, database_time = viet_moment(clocks.service), viet_moment(clocks.now)
            doubts = [f"máy chạy dịch vụ chỉ {service_time}, máy cơ sở dữ liệu chỉ {database_time}"]
        if doubts:
            raise ClockWrong(_STOPPED.format(doubts[0], _CONFIRM))
        self._anchor = clocks.anchor

    def _doubts(self, connection: Connection[Any], clocks: Clocks) -> list[str]:
        """Store or clear this machine's doubt, and return the messages of all stored doubts."""
        notes = {
            machine: note
            for machine, *note in connection.cursor(row_factory=tuple_row).execute(_NOTED)
        }
        anchor, jump_anchor, doubt = notes.pop(_BOOT, (None, None, None))
        self._drop_untrusted_anchor(clocks)
        # With no doubt stored, use this process's anchor if the stored one is missing or outdated.
        if not doubt and (anchor is None or clocks.has_jumped(anchor)):
            anchor = self._anchor
        is_unreported = not doubt or clocks.has_jumped(jump_anchor)
        if anchor is not None and clocks.has_jumped(anchor) and is_unreported:
            doubt = _store_jump(connection, clocks, anchor)
        elif doubt and not clocks.has_jumped(anchor):  # the jump was undone
            doubt = None
            _clear_own_doubt(connection)
        other_doubts = [other_doubt for _anchor, _jumped, other_doubt in notes.values()]
        return [message for message in (doubt, *other_doubts) if message]

    def _drop_untrusted_anchor(self, clocks: Clocks) -> None:
        """Forget this process's anchor if the time that it implies cannot be the database's.

        That is so if it lies before the last event. It also is if the two clocks disagree at the
        first reading, because the first anchor comes from the service's clock.
        """
        is_first_reading = not self._has_read
        self._has_read = True
        if self._anchor is None:
            return
        jump_seconds = clocks.anchor - self._anchor
        seconds_since_last_event = (clocks.now - clocks.last_recorded_at).total_seconds()
        predates_last_event = jump_seconds - seconds_since_last_event > LEEWAY.total_seconds()
        if predates_last_event or (is_first_reading and clocks.are_apart()):
            self._anchor = None


def _store_jump(connection: Connection[Any], clocks: Clocks, trusted_anchor: float) -> str:
    """Store and return this machine's doubt: "the clock jumped from … to …"."""
    before = clocks.now - timedelta(seconds=clocks.anchor - trusted_anchor)
    doubt = f"đồng hồ đã nhảy từ {viet_moment(before)} sang {viet_moment(clocks.now)}"
    connection.execute(_NOTE + _REPLACE, (_BOOT, trusted_anchor, doubt, clocks.anchor))
    return doubt


def _clear_own_doubt(connection: Connection[Any]) -> None:
    """End this machine's doubt. Skip the wait for standbys only if no events can commit with it."""
    is_outside_transaction = connection.info.transaction_status == TransactionStatus.IDLE
    connection.execute(f"{_OVER} and {UNCONFIRMED}" if is_outside_transaction else _OVER, (_BOOT,))


def note_witnesses(connection: Connection[Any], doubt: str | None) -> None:
    """Store the doubt that the witnesses' time differs from ours.

    None means that they agree. If they had disagreed before, that ends every doubt.
    """
    if doubt:
        connection.execute(_NOTE + "nothing", (_WITNESS, None, doubt, None))
    elif connection.execute("select from desk.clocks where seen_by = %s", (_WITNESS,)).rowcount:
        with connection.transaction():
            connection.execute(*Clocks.of(connection).confirmation_write())
            connection.execute("delete from desk.clocks where seen_by = %s", (_WITNESS,))
