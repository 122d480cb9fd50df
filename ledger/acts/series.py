"""Run a series of commands (loạt việc) in memory, then record all of them or none.

Each command has its own date, author and source document. It is validated as if it were
submitted alone, and sees the events of those before it, even a new regulation or season. One
that is dated before stored events is inserted at its day (`late_papers`).

An `Act` is a decision (a function from an aggregate's state to events) bound to its stream. A
`Mandate` is a command's metadata, and a `Desk` the context that records decisions. `rulings` are
notes on where a person overruled the reading of an imported file; see `overrulings.py`.
"""

from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from typing import Any

from pydantic import ValidationError

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.combined import BufferingJournal
from ledger.acts.dry_runs import decision_fingerprint
from ledger.acts.overrulings import acts_recording_rulings
from ledger.acts.scope import Scope
from ledger.acts.submitting import put
from ledger.journal.journal import Act, Decided, Mandate, Receipt
from ledger.journal.query_cache import QueryCache
from ledger.journal.regulations import Regulations
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor, pass_correlation
from ledger.kernel.events import Event
from ledger.kernel.refusals import Conflict, Refused
from ledger.ledger import Ledger


class ActSeries(BufferingJournal):
    """The commands buffered so far. `ledger` shows their effects, except in read models."""

    def __init__(self, ledger: Ledger, actor: Actor, correlation: str | None = None) -> None:
        """Begin a series of one author, which sees nothing that others record from now on.

        All its events get the `correlation`, if given.
        """
        super().__init__(ledger.journal, snapshot=True)
        self._correlation = correlation or pass_correlation()
        self._mandate = Mandate(by=actor, on=ledger.today())
        self._desk = Desk(ledger, self._mandate, Scope())
        # A view through the buffer, which must not share the real ledger's regulations or cache.
        self.ledger = ledger.over(self)
        self.ledger.regulations = Regulations(self)
        self.ledger.cache = QueryCache(self.recorder)

    def record(self, acts: Sequence[Act[Any]], *, under: Mandate, **options: Any) -> Receipt:  # noqa: ANN401
        """Buffer the decisions, each with its own copy of the command's metadata."""
        mandated_acts = []
        for act in acts:
            mandate = replace(act.apply_overrides(under), correlation=self._correlation)
            mandated_acts.append(replace(act, mandate=mandate))
        return super().record(mandated_acts, under=under, **options)

    def put(self, name: str, /, **arguments: object) -> None:
        """Buffer a command, given its path and body fields. It is refused as it would be alone."""
        action = ACTIONS[name]
        body_fields = {
            field: value
            for field, value in arguments.items()
            if field not in action.parameters and value is not None
        }
        try:
            body = action.body(**body_fields)
        except ValidationError:  # «<command>: has a number, name or text that the ledger refuses»
            raise Refused(f"«{action.says}»: có số, tên hoặc lời mà sổ không nhận") from None
        path_values = {field: arguments[field] for field in action.parameters}
        put(self.ledger, name, path_values, body, by=self._mandate.by)  # ends in `self.record`

    def mark(self, rulings: Sequence[str]) -> str:
        """Return a digest of all that would be recorded, to check that it is what was previewed."""
        fingerprints = [
            decision_fingerprint(act, self._mandate, _buffered_outcome(act)) for act in self.acts
        ]
        return sha256(repr((fingerprints, rulings)).encode()).hexdigest()

    def record_all(
        self,
        rulings: Sequence[str],
        extra_writes: Sequence[Write],
        command: str | None = None,
        content: bytes | None = None,
    ) -> Receipt:
        """Commit the series and `rulings`. Raises `Conflict` if the ledger has changed.

        `extra_writes` go into the same database transaction. `command` is the command id, and
        `content` what a repeated command must match.
        """
        acts = [*self.acts, *acts_recording_rulings(self._mandate.by, rulings)]
        # The events refer to each other by position, and were validated against one snapshot.
        if self.buffered_events:
            acts[0] = _require_start_position(self.buffered_events[0].position, acts[0])
        desk = replace(self._desk, mandate=replace(self._mandate, command=command), content=content)
        # `gathered`: dates were checked, and derived events added, when each command was buffered.
        return desk.record(acts, relies_on=self.relies_on, beside=extra_writes, gathered=True)


def _buffered_outcome(act: Act[Any]) -> Decided | Sequence[Decided]:
    """Return a buffered decision's events. They are fixed, so an empty state will do."""
    empty_state = act.kind(stream=act.stream)
    return act.decision(empty_state)


def _require_start_position(position: int, act: Act[Any]) -> Act[Any]:
    """Wrap a buffered decision to raise `Conflict` unless its transaction starts at `position`."""
    events = _buffered_outcome(act)
    first_event, *other_events = events if isinstance(events, Sequence) else (events,)

    # In place of an event, a decision may return a function that builds it. The journal calls that
    # with the transaction's first position, so this is where the position can be checked.
    def build_first_event(start_position: int) -> Event:
        if start_position != position:  # «the ledger has new events; please look again»
            raise Conflict("sổ vừa có việc mới; hãy xem lại")
        return first_event if isinstance(first_event, Event) else first_event(start_position)

    return replace(act, decision=lambda _: (build_first_event, *other_events))
