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
    """The ledger, the command's metadata (`mandate`), and its target (`scope`)."""

    ledger: Ledger
    mandate: Mandate
    scope: Scope

    @property
    def actor_to_authorise(self) -> tuple[Actor, date]:
        """Return whose permissions to check, and as of which date.

        That is the clerk as of today if a clerk enters the command for someone else, and
        otherwise the author as of the command's effective date.
        """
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
