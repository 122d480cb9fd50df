"""Plan (dự kiến ghi) the events of an import in memory, without recording anything yet.

A decision is a function from a stream's state to an event. Each is made on the state that
the earlier ones would leave, so that rules refuse here exactly what they would refuse when
recording. The result is a list of acts (events for one stream) to record in one transaction.
Each act is refused then if its stream has changed since.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from itertools import groupby
from typing import Any, NamedTuple

from ledger.aggregates import KINDS
from ledger.journal.journal import Act, Decided
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded, Chronicle, Event, State
from ledger.kernel.refusals import Conflict

_NOBODY = Actor(person="du-kien", body="du-kien", role=Role.STANDING_BODY)
_NEVER = datetime(2000, 1, 1, tzinfo=UTC)
"""A planned event has no author and no time of recording yet."""


class PlannedEvent(NamedTuple):
    """A planned event: its stream, its effective date, and on whose behalf it is recorded.

    The nth planned event will have the nth position of the load.
    """

    stream: str
    event: Decided
    on: date
    behalf: str | None


@dataclass(slots=True)
class Plan:
    """The current states of streams, and their states after the plan."""

    histories: Mapping[str, Sequence[AnyRecorded]]
    planned: list[PlannedEvent] = field(default_factory=list)
    _states: dict[str, State] = field(default_factory=dict)

    def state[S: State](self, kind: type[S], stream: str) -> S:
        """Return a stream's state with all planned events."""
        state = self._states.get(stream)
        if state is None:
            state = kind.folded(stream, self.histories.get(stream, ()))
            self._states[stream] = state
        if not isinstance(state, kind):
            raise TypeError(f"{stream} is no {kind.__name__}")
        return state

    def put[S: State](
        self,
        kind: type[S],
        stream: str,
        decision: Callable[[S], Decided],
        *,
        on: date,
        behalf: str | None = None,
    ) -> None:
        """Plan a decision's event. If a rule raises Refused, nothing is planned."""
        state = self.state(kind, stream)
        event = decision(state)
        # An event that needs its position is a function of it. Any position will do here.
        facts = event if isinstance(event, Event) else event(1)
        recorded = AnyRecorded(
            stream=stream, version=state.version + 1, position=0, topic=facts.topic,
            recorded_at=_NEVER, on=on, by=_NOBODY, facts=facts,
        )  # fmt: skip
        self._states[stream] = state.after(recorded)
        self.planned.append(PlannedEvent(stream, event, on, behalf))

    def declare_error[S: State](
        self, kind: type[S], recorded: AnyRecorded, *, reason: str, on: date
    ) -> None:
        """Plan to declare a recorded event entered in error, so that another can replace it."""
        stream, position = recorded.stream, recorded.position
        history = self.histories[stream]
        event = Chronicle.folded(stream, history).declare_error(position, reason=reason)
        self._states[stream] = kind.folded(stream, history, without=[position])
        self.planned.append(PlannedEvent(stream, event, on, None))

    def acts(self) -> list[Act[Any]]:
        """Return the acts in order: each a run of events with one stream, date and `behalf`."""
        groups = groupby(self.planned, key=lambda p: (p.stream, p.on, p.behalf))
        return [
            Act(
                KINDS[stream.partition("/")[0]],
                stream,
                self._as_planned(stream, [p.event for p in entries]),
                on=on,
                on_behalf_of=behalf,
            )
            for (stream, on, behalf), entries in groups
        ]

    def _as_planned(
        self, stream: str, events: Sequence[Decided]
    ) -> Callable[[State], Sequence[Decided]]:
        version = len(self.histories.get(stream, ()))

        def decision(state: State) -> Sequence[Decided]:
            if state.version != version:
                raise Conflict(f"{stream} vừa có thay đổi trong lúc kiểm tra tệp; hãy nạp lại")
            return events

        return decision
