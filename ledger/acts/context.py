"""The read-only part of a command's context; the subclass `Desk` adds recording."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from ledger.acts.policy import Scope
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor
from ledger.kernel.events import State
from ledger.ledger import Ledger


@dataclass(frozen=True, slots=True)
class ActContext:
    """The ledger, the command's metadata, and what the act concerns."""

    ledger: Ledger
    mandate: Mandate
    scope: Scope

    @property
    def in_office(self) -> tuple[Actor, date]:
        """Return who must hold a right, and when: a clerk today, an author on the act's day."""
        clerk = self.mandate.clerk
        return (clerk, self.ledger.today()) if clerk else (self.mandate.by, self.mandate.on)

    def state[S: State](self, kind: type[S], stream: str) -> S:
        """Return the current state of a stream."""
        return self.ledger.states_of(kind, [stream])[0]

    def states[S: State](self, kind: type[S], streams: Sequence[str]) -> list[S]:
        """Return the current states of several streams of one kind."""
        return self.ledger.states_of(kind, streams)

    def states_below[S: State](self, kind: type[S], prefix: str) -> list[S]:
        """Return the current states of all streams whose ids begin with a prefix."""
        histories = self.ledger.journal.below(prefix)
        return [kind.folded(stream, history) for stream, history in histories.items()]
