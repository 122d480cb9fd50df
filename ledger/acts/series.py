"""Run a series of commands (loạt việc) in memory, then record all of them or none.

Each command has its own date, author and source document. It is validated as if it were
submitted alone, and sees the events of those before it, even a new regulation or season.
`rulings` are notes on how an imported file was read; see `overrulings.py`.
"""

from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from typing import Any

from pydantic import ValidationError

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.combined import Gathering
from ledger.acts.judging import mark
from ledger.acts.overrulings import noting_rulings
from ledger.acts.scope import Scope
from ledger.acts.submitting import put
from ledger.journal.journal import Act, Mandate, Receipt
from ledger.journal.kept import Kept
from ledger.journal.regulations import Regulations
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor, pass_correlation
from ledger.kernel.events import Event
from ledger.kernel.refusals import Conflict, Refused
from ledger.ledger import Ledger


class ActSeries(Gathering):
    """The commands buffered so far. `ledger` shows their effects, except in read models."""

    def __init__(self, ledger: Ledger, actor: Actor, correlation: str | None = None) -> None:
        """Begin a series of one author, which sees nothing that others record from now on.

        All its events get the `correlation`, if given.
        """
        super().__init__(ledger.journal, snapshot=True)
        self._correlation = correlation or pass_correlation()
        self._under = Mandate(by=actor, on=ledger.today())
        self._desk = Desk(ledger, self._under, Scope())
        self.ledger = ledger.over(self)
        self.ledger.regulations = Regulations(self)
        self.ledger.kept = Kept(self.recorder)

    def record(self, acts: Sequence[Act[Any]], *, under: Mandate, **options: Any) -> Receipt:  # noqa: ANN401
        """Buffer the decisions, each with its own copy of the command's metadata."""
        mandated_acts = [
            replace(act, mandate=replace(act.under(under), correlation=self._correlation))
            for act in acts
        ]
        return super().record(mandated_acts, under=under, **options)

    def put(self, name: str, /, **arguments: object) -> None:
        """Add an act, given its path and body. It is refused as it would be alone."""
        action = ACTIONS[name]
        fields = {
            field: value
            for field, value in arguments.items()
            if field not in action.parameters and value is not None
        }
        try:
            body = action.body(**fields)
        except ValidationError:
            raise Refused(f"«{action.says}»: có số, tên hoặc lời mà sổ không nhận") from None
        put(
            self.ledger,
            name,
            {field: arguments[field] for field in action.parameters},
            body,
            by=self._under.by,
        )

    def mark(self, rulings: Sequence[str]) -> str:
        """Return a digest of all that would be recorded."""
        marks = [
            mark(act, self._under, act.decision(act.kind(stream=act.stream))) for act in self.acts
        ]
        return sha256(repr((marks, rulings)).encode()).hexdigest()

    def record_all(
        self, rulings: Sequence[str], extra_writes: Sequence[Write], command: str | None = None
    ) -> Receipt:
        """Commit the series and `rulings`. Raises `Conflict` if the ledger has changed."""
        acts = [*self.acts, *noting_rulings(self._under.by, rulings)]
        # The events refer to each other by position, and were validated against one snapshot.
        if self.gathered:
            acts[0] = _only_at(self.gathered[0].position, acts[0])
        desk = replace(self._desk, mandate=replace(self._under, command=command))
        return desk.record(acts, relies_on=self.relies_on, beside=extra_writes, gathered=True)


def _only_at(position: int, act: Act[Any]) -> Act[Any]:
    """Wrap a buffered decision to raise `Conflict` unless its transaction starts at `position`."""
    events = act.decision(act.kind(stream=act.stream))
    first_event, *others = events if isinstance(events, Sequence) else (events,)

    def check_position(first: int) -> Event:
        if first != position:
            raise Conflict("sổ vừa có việc mới; hãy xem lại")
        return first_event if isinstance(first_event, Event) else first_event(first)

    return replace(act, decision=lambda _: (check_position, *others))
