"""Demo: record its acts day by day (từng bước), so that an interrupted run can be repeated.

Each act has a command id with its date and its number on that day. If the demo is started again,
acts that were recorded get their first result, and the rest is added.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.policy import require, resolve
from ledger.acts.submitting import put
from ledger.demo.office_hours import office_time
from ledger.demo.places import SEASON
from ledger.importing.season_files.plan import Plan
from ledger.journal.journal import Mandate, Receipt
from ledger.journal.mapper import canonical
from ledger.kernel.actors import Actor
from ledger.kernel.events import Event, State
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger

COMMAND_PREFIX = "demo"

Decision = tuple[type[State], str, Callable[[Any], Event]]
"""The kind of a stream, its id, and the decision to make on it."""


Step = Callable[["DemoSeeder"], None]
STEPS: dict[date, list[Step]] = {}
"""The steps of each day, in the order of the source code; filled by `on`."""


def on(day: str) -> Callable[[Step], Step]:
    """Register a step of the demo for a day."""

    def enter(step: Step) -> Step:
        STEPS.setdefault(date.fromisoformat(day), []).append(step)
        return step

    return enter


RUNNING_STEPS: dict[int, list[Step]] = {}
"""The steps of the running season, by days before the day of loading; filled by `days_ago`."""


def days_ago(days: int) -> Callable[[Step], Step]:
    """Register a step of the running season, at least one day before the day of loading."""

    def enter(step: Step) -> Step:
        RUNNING_STEPS.setdefault(days, []).append(step)
        return step

    return enter


@dataclass(slots=True)
class DemoSeeder:
    """Records acts in a ledger for the current day of the demo, and counts them."""

    ledger: Ledger
    on: date = date.min
    _acts: int = field(default=0)
    season: str = SEASON
    loaded_on: date = date.min
    """The day on which the demo is loaded; the running season's dates are relative to it."""

    def time(self) -> datetime:
        """Return the backdated recording time of the current act."""
        return office_time(self.on, self._acts)

    def begin_day(self, on: date) -> None:
        """Begin a day; it must be later than the one before."""
        if on <= self.on:
            raise ValueError(f"{on} does not come after {self.on}")
        self.on, self._acts = on, 0

    def next_command_id(self) -> str:
        """Return the command id of the day's next act."""
        self._acts += 1
        return f"{COMMAND_PREFIX}.{self.on.isoformat()}.{self._acts:03d}"

    def put(self, name: str, codes: str, actor: Actor, /, **body: object) -> Receipt:
        """Execute an act; `codes` fills its path: `2024/PA` for season and unit."""
        action = ACTIONS[name]
        path = dict(zip(action.parameters, filter(None, codes.split("/")), strict=True))
        request = action.body(**{"on": self.on, **body})
        return put(self.ledger, name, path, request, by=actor, command=self.next_command_id())

    def put_together(
        self, name: str, actor: Actor, decisions: Sequence[Decision], **scope_codes: str
    ) -> Receipt:
        """Make many decisions of one kind of act in one transaction, with that act's rights.

        `scope_codes` name the season and the cluster. Decisions on one stream are applied in order.
        """
        action, journal = ACTIONS[name], self.ledger.journal
        scope = resolve(self.ledger, scope_codes, self.on)
        mandate = Mandate(
            by=actor,
            on=self.on,
            command=self.next_command_id(),
            regulation=scope.regulation,
            dated=True,
        )
        content = canonical(
            {"act": f"{COMMAND_PREFIX}.{name}", "streams": [d[1] for d in decisions]}
        )
        if first := journal.original_receipt(mandate, content):
            return first
        require(self.ledger, action.says, action.clause, action.may, actor, self.on, scope)
        plan = Plan(journal.histories(list(dict.fromkeys(stream for _, stream, _ in decisions))))
        for kind, stream, decision in decisions:
            plan.put(kind, stream, decision, on=self.on)
        return Desk(self.ledger, mandate, scope, content).record(plan.acts())


def paper(printed: str, **details: object) -> DocumentRef:
    """Return a document of the demo; all its numbers are invented."""
    return DocumentRef(printed=printed, **details)  # type: ignore[arg-type]
