"""Preview a command's events (xem trước), then record exactly those events or nothing.

    seen = rehearse(ledger, "scorecard.adjust", path, body, by=head)
    record_as_seen(ledger, "scorecard.adjust", path, body, by=head, command=id, marks=seen.marks)

A "rehearsal" is the dry run, and a "mark" is the hash of one decision's events. If somebody
records something in between that changes those events, the command raises `Conflict`, so
that its author looks again. An `Act` is one decision: a function from a stream's state to new
events. `put` runs a command; here it runs on a ledger whose journal is wrapped (`ledger.over`).
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from pydantic import BaseModel

from ledger.acts.dry_runs import NoPreview, PreviewJournal, decision_fingerprint
from ledger.acts.submitting import put
from ledger.journal.journal import Act, Cut, Decided, Journal, Mandate, Receipt
from ledger.journal.overlay import Overlay
from ledger.journal.recorder import AppendTransaction
from ledger.journal.statements import Write
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Conflict
from ledger.ledger import Ledger

__all__ = ["NoPreview", "PlanBasis", "Rehearsal", "record_as_seen", "rehearse"]


class Rehearsal(NamedTuple):
    """The events that a command would record now, and the notices for its author."""

    events: Sequence[AnyRecorded]
    notices: Sequence[str]
    marks: Sequence[str]
    """A hash of each decision's events, to pass to `record_as_seen`."""


class PlanBasis(NamedTuple):
    """The position at which a command was planned, and prefixes of the streams the plan read."""

    position: int
    streams: Sequence[str]


class PreviewCheckedJournal(Overlay):
    """A journal that records a command only if its events are those that its author saw."""

    def __init__(
        self,
        journal: Journal,
        marks: Sequence[str],
        extra_writes: Sequence[Write],
        along: Sequence[Act[Any]] = (),
        plan_basis: PlanBasis | None = None,
    ) -> None:
        """Take the journal, and the rows and further decisions for the same transaction."""
        super().__init__(journal)
        self._marks = marks
        self._extra_writes = extra_writes
        self._extra_acts = along
        self._plan_basis = plan_basis

    def record(  # type: ignore[override] # the guard is its own
        self,
        acts: Sequence[Act[Any]],
        *,
        under: Mandate,
        content: bytes | None = None,
        relies_on: Mapping[str, int] | None = None,
        writes: Sequence[Write] = (),
    ) -> Receipt:
        """Record the decisions; raise `Conflict` if their events differ from the preview."""
        if len(acts) != len(self._marks):
            raise _changed_error()
        as_seen = [
            replace(act, decision=_require_same_events(act, under, expected_mark))
            for act, expected_mark in zip(acts, self._marks, strict=True)
        ]
        return self.base.record(
            [*as_seen, *self._extra_acts],
            under=under,
            content=content,
            relies_on=relies_on,
            writes=(*writes, *self._extra_writes),
            guard=self._require_current_plan,
        )

    def _require_current_plan(self, transaction: AppendTransaction) -> None:
        """Raise Conflict if a stream that the plan read has grown, or a new one has begun."""
        if self._plan_basis and transaction.follows_events_in(*self._plan_basis):
            raise _changed_error()


def rehearse(
    ledger: Ledger,
    name: str,
    path: Mapping[str, Any],
    body: BaseModel,
    *,
    by: Actor,
    until: int | None = None,
) -> Rehearsal:
    """Return what a command would record now, raising the same errors as `put`.

    With `until`, the command runs on the ledger as of that earlier position. Raises
    `NoPreview` if the command has no dry run.
    """
    journal = PreviewJournal(ledger.journal, None if until is None else Cut(until))
    receipt = put(ledger.over(journal), name, path, body, by=by)
    return Rehearsal(receipt.events, receipt.notices, journal.fingerprints)


def record_as_seen(  # noqa: PLR0913 — those of `put`, and what is recorded with the act
    ledger: Ledger,
    name: str,
    path: Mapping[str, Any],
    body: BaseModel,
    *,
    by: Actor,
    command: str | None,
    marks: Sequence[str],
    extra_writes: Sequence[Write] = (),
    along: Sequence[Act[Any]] = (),
    plan_basis: PlanBasis | None = None,
) -> Receipt:
    """Record a command and `extra_writes` in one transaction, if its events match `marks`.

    `along` holds decisions on other streams, whose events follow the command's. Raises
    `Conflict`, recording nothing, if the events differ or `plan_basis` is outdated.
    """
    journal = PreviewCheckedJournal(ledger.journal, marks, extra_writes, along, plan_basis)
    return put(ledger.over(journal), name, path, body, by=by, command=command)


def _require_same_events(
    act: Act[Any], mandate: Mandate, expected_mark: str
) -> Callable[[State], Decided | Sequence[Decided]]:
    """Wrap a decision to raise `Conflict` if its events differ from the rehearsed ones."""

    def decision(state: State) -> Decided | Sequence[Decided]:
        events = act.decision(state)
        if decision_fingerprint(act, mandate, events) != expected_mark:
            raise _changed_error()
        return events

    return decision


def _changed_error() -> Conflict:
    return Conflict("dữ liệu vừa thay đổi, nên điều sẽ ghi không còn như anh/chị đã xem")


def rehearsed_marks(twin: Ledger) -> Sequence[str]:
    """Return the marks of the last command run on `twin`; empty unless it is a preview ledger."""
    return twin.journal.fingerprints if isinstance(twin.journal, PreviewJournal) else ()


def with_preview_check(ledger: Ledger, marks: Sequence[str]) -> Ledger:
    """Return the ledger with a journal that records only the events of these marks."""
    return ledger.over(PreviewCheckedJournal(ledger.journal, marks, ()))
