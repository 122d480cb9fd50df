"""Overrulings (sửa cách đọc tệp): where an act departs from the file that it was read from.

    ReadingOverruled*

Each is recorded in its act's own transaction, and caused by that act's first event. It is taken
back with the last of that act's events. Stream: `overruling/<body>`, of the body that recorded it.
"""

from dataclasses import dataclass
from typing import Annotated, Self

from pydantic import Field

from ledger.kernel.events import ERASABLE, AnyRecorded, Event, State
from ledger.kernel.fields import Called
from ledger.kernel.values import Text

CHOSEN = "do người ghi chọn, không đọc từ tệp"
"""Ends a ruling that only adds what the file does not have."""


class ReadingOverruled(Event, topic="overruling.noted.v1", called="sửa cách đọc tệp"):
    """The sender of a file said what a column or a row is, or gave a cell or day; in the act."""

    identity = ()
    sets = ()
    rests_on = ()
    nature = "DERIVED"

    rulings: Annotated[
        Annotated[tuple[Text, ...], Field(min_length=1)] | None,
        Called("Những chỗ đã sửa"),
        ERASABLE,
    ] = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        if self.rulings and all(says.endswith(CHOSEN) for says in self.rulings):
            return "; ".join(self.rulings)
        return "Người gửi tệp đã sửa cách đọc tệp, hoặc thêm điều tệp không có, trước khi ghi"


@dataclass(frozen=True, kw_only=True)
class Overrulings(State, kind="overruling", key=("body",), called="các lần {0} sửa cách đọc tệp"):
    """What a body overruled in its files; no decision depends on it."""

    def after(self, recorded: AnyRecorded) -> Self:  # noqa: ARG002
        """Return the same state."""
        return self
