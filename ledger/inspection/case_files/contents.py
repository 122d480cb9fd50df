"""What a case file holds. Persons are codes, and empty where their name was erased."""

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
    """A signal or a finding, with what the `others` of its matter said."""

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
    """Where a signal was last closed, and as what; as nothing if it has come back since."""

    case: str
    matter: str
    outcome: ClosedAs | None
    position: int
    """Up to where the inspector had read the ledger."""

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
    """Those behind it, read from the journal: a reason that was erased since is gone."""
    added: tuple[EventTold, ...] = ()
    """Those that its signal has gained since it was pinned."""
    signal: PinnedSignal | None = None
    figure: PinnedFigure | None = None
    signal_now: SignalView | None = None
    """The same signal at the case's `as_of`; None if the ledger no longer gives it."""
    figure_now: PinnedFigure | None = None
    notes: tuple[CaseNote, ...] = ()
    closings: tuple[SignalClosing, ...] = ()
    """All, the latest last."""
    questions: tuple[int, ...] = ()
    """The positions of the events that ask about it."""
    inquiries: tuple[InquiryView, ...] = ()
    """Those questions with their answers, but for any that was entered in error."""
    volunteered: tuple[EventTold, ...] = ()
    """The reasons that authors gave when a check page told them of this signal."""

    @property
    def came_back(self) -> bool:
        """Return whether it was closed, and its events have changed since."""
        now = self.signal_now.positions if self.signal_now else ()
        return bool(self.closings) and self.closings[-1].positions != now

    @property
    def closing(self) -> SignalClosing | None:
        """Return the closing that counts; None while the matter is open."""
        return self.closings[-1] if self.closings and not self.came_back else None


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
    """Those about the whole case."""
