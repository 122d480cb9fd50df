"""The data types of an inspection case file.

A case consists of matters. A matter is something that an inspector pinned (saved as a
snapshot): a signal (a computed hint of an irregularity), a figure (a unit's points) or an
event. An inspector closes a signal as explained or upheld; it reopens ("comes back") if its
events change. Persons are given as codes, which are empty where the name was erased.
"""

from dataclasses import dataclass
from datetime import date, datetime
from typing import Literal

from ledger.inspection.signals.view import SignalView
from ledger.kernel.values import Points, Value
from ledger.questions.answer import CutTold, EventTold
from ledger.questions.inspecting.inquiries import InquiryView

PinKind = Literal["SIGNAL", "FIGURE", "EVENT"]
ClosedAs = Literal["EXPLAINED", "UPHELD"]
CLOSED_AS: dict[ClosedAs, str] = {"EXPLAINED": "đã được giải thích", "UPHELD": "có cơ sở"}


@dataclass(frozen=True, kw_only=True)
class PinnedSignal(SignalView):
    """A snapshot of a signal or finding; `others` are the further ones in the same matter."""

    others: tuple[SignalView, ...] = ()


class PinnedFigure(Value):
    """A unit's total, or one line of its card, as it stood."""

    unit: str
    criterion: str | None = None
    """None: the total."""
    name: str = ""
    """What the criterion is called."""
    points: Points
    layer: str
    """The step of scoring that gave the points, such as REVIEW."""
    own: Points | None = None
    """What the unit gave itself."""
    positions: tuple[int, ...]
    """The valid events that made it, ascending."""


@dataclass(frozen=True, kw_only=True)
class CaseNote:
    """What an inspector wrote."""

    id: str
    text: str
    person: str
    at: datetime


@dataclass(frozen=True, kw_only=True)
class SignalClosing:
    """An inspector's conclusion on a signal, whose events were `positions` at `position`."""

    outcome: ClosedAs
    reason: str
    position: int
    positions: tuple[int, ...]
    person: str
    at: datetime


@dataclass(frozen=True, kw_only=True)
class ConcludedSignal:
    """The case and outcome of a signal's last closing; `outcome` is None if it reopened."""

    case: str
    matter: str
    outcome: ClosedAs | None
    position: int
    """The last journal position that the inspector had seen when closing it."""

    @property
    def says(self) -> str:
        """Return its state in words."""
        return CLOSED_AS[self.outcome].capitalize() if self.outcome else "Cần xem lại"


@dataclass(frozen=True, kw_only=True)
class PinnedMatter:
    """A matter (nội dung kiểm tra): a signal, a figure or an event, as it stood at `position`."""

    id: str
    kind: PinKind
    position: int
    valid_on: date | None
    person: str
    at: datetime
    says: str
    """One sentence; it may have codes of units, as those of events do."""
    units: tuple[str, ...]
    events: tuple[EventTold, ...]
    """The events that it cites, read afresh from the journal so that erased reasons are gone."""
    added: tuple[EventTold, ...] = ()
    """The events that its signal has gained since it was pinned."""
    signal: PinnedSignal | None = None
    figure: PinnedFigure | None = None
    signal_now: SignalView | None = None
    """The same signal at the case's `as_of`; None if the ledger no longer gives it."""
    figure_now: PinnedFigure | None = None
    notes: tuple[CaseNote, ...] = ()
    closings: tuple[SignalClosing, ...] = ()
    """Every closing of its signal, oldest first."""
    questions: tuple[int, ...] = ()
    """The positions of the events that ask about it."""
    inquiries: tuple[InquiryView, ...] = ()
    """Those questions with their answers, but for any that was entered in error."""
    volunteered: tuple[EventTold, ...] = ()
    """The reasons that authors gave when a command's preview warned them of this signal."""

    @property
    def is_reopened(self) -> bool:
        """Return whether it was closed, and its events have changed since."""
        now = self.signal_now.positions if self.signal_now else ()
        return bool(self.closings) and self.closings[-1].positions != now

    @property
    def closing(self) -> SignalClosing | None:
        """Return the conclusion that currently applies; None while the matter is open."""
        return self.closings[-1] if self.closings and not self.is_reopened else None


@dataclass(frozen=True, kw_only=True)
class CaseHeading:
    """A case without its contents; `person` opened it."""

    id: str
    title: str
    season: str
    scope: str
    version: int
    person: str
    at: datetime
    pinned: int
    """How many matters it has."""


@dataclass(frozen=True, kw_only=True)
class CaseFile(CaseHeading):
    """A whole case; notes, figures and events are in the order in which they were added.

    Among them, its signals come in the order of the season's list.
    """

    as_of: CutTold
    inspectors: tuple[str, ...]
    """Those of its inspectors who hold the role today."""
    matters: tuple[PinnedMatter, ...]
    notes: tuple[CaseNote, ...]
    """The notes on the whole case, as opposed to those on one matter."""
