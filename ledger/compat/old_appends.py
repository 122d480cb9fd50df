"""How programs for release 0.2.0 append serialised events; see `old_names`."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ledger.journal.decided_events import PART, DecidedEvent, Sealing, SignableEvent, sealing_of
from ledger.journal.inserting import Command
from ledger.journal.recorder import AppendRequest, LedgerRecorder
from ledger.journal.statements import Write
from ledger.kernel.events import AnyRecorded


@dataclass(frozen=True, slots=True)
class Append:
    """An `AppendRequest` with the functions that serialise its events."""

    many: int
    sealing: Sealing
    before: Mapping[str, Sequence[AnyRecorded]]
    command: Command | None
    relies_on: Mapping[str, int]
    writes: Sequence[Write] = ()
    further: Sequence[Sealing] = ()


class OldRecorder(LedgerRecorder):
    """Has the method that every recorder had."""

    def append(self, act: Append) -> Sequence[AnyRecorded]:
        """Write one act and return its events."""
        request = AppendRequest(act.many, act.before, act.command, act.relies_on, act.writes)
        with self.transaction(request) as transaction:
            for sealing in (act.sealing, *act.further):
                sealed = sealing(transaction.span.first, transaction.at)
                self.insert_events([*map(SignableEvent.of, *sealed)], transaction)
        return transaction.recorded


def in_parts(drafts: Sequence[DecidedEvent]) -> list[Sealing]:
    """Return the functions that serialise an act's events."""
    return [sealing_of(drafts[n : n + PART], after=n) for n in range(0, len(drafts), PART)]
