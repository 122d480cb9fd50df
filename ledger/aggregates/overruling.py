"""Overrulings (sửa cách đọc tệp): where a user changed how an imported file was interpreted.

    ReadingOverruled*

They show where a command's data differs from the file that it was read from. Each is recorded in
the command's own transaction, with the command's first event as its cause. It is voided when the
last of the command's events is voided.

Stream: `overruling/<body>`, for the organisation that recorded it.
"""

from dataclasses import dataclass
from typing import Annotated, Self

from pydantic import Field

from ledger.kernel.events import ERASABLE, AnyRecorded, Event, State
from ledger.kernel.fields import Called
from ledger.kernel.values import Text

USER_CHOSEN_SUFFIX = "do người ghi chọn, không đọc từ tệp"
"""The suffix of a ruling that only adds a value which the file lacks."""


class ReadingOverruled(Event, topic="overruling.noted.v1", called="sửa cách đọc tệp"):
    """The sender of a file said what a column or row means, or supplied a cell value or a date.

    This is recorded as part of the command that imported the file.
    """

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
        """Describe the event in plain Vietnamese."""
        if self.rulings and all(says.endswith(USER_CHOSEN_SUFFIX) for says in self.rulings):
            return "; ".join(self.rulings)
        return "Người gửi tệp đã sửa cách đọc tệp, hoặc thêm điều tệp không có, trước khi ghi"


@dataclass(frozen=True, kw_only=True)
class Overrulings(State, kind="overruling", key=("body",), called="các lần {0} sửa cách đọc tệp"):
    """An organisation's manual changes to how its files were read. No command depends on them."""

    def after(self, recorded: AnyRecorded) -> Self:  # noqa: ARG002
        """Return the state unchanged, because no command depends on this stream's events."""
        return self
