"""Dry-run a command (xét thử): run its decisions without recording anything.

The handler runs unchanged, on a ledger whose journal is replaced. `ValidatingJournal` ends with the
command's errors, or with `ValidationPassed` if there are none. `PreviewJournal` returns the events
that the command would record. An `Act` is one decision (a function from state to events) bound to
its stream. A `Mandate` is the command's metadata, such as its author and effective date.
"""

from collections.abc import Mapping, Sequence
from datetime import timedelta
from hashlib import sha256
from typing import Any, NamedTuple

from ledger.journal.canonical import canonical
from ledger.journal.journal import Act, Decided, Journal, Mandate, Receipt
from ledger.journal.overlay import Histories, Overlay
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.refusals import Faults
from ledger.ledger import Ledger


class ValidationPassed(Exception):  # noqa: N818 — it is no error: nothing stands in the way
    """Raised to end a dry run in which no decision was refused."""


class ValidatingJournal(Overlay):
    """A journal that only runs the decisions, and raises `ValidationPassed` if none refuses."""

    def record(self, acts: Sequence[Act[Any]], **_: object) -> Receipt:
        """Run the decisions; Refused and Conflict contain all their errors."""
        run_decisions(acts, self.histories([act.stream for act in acts]))
        raise ValidationPassed

    def begin_entries(self, *_: object, **__: object) -> Receipt:
        """Raise `ValidationPassed` at once: there is no decision to run."""
        raise ValidationPassed


class PreviewJournal(ValidatingJournal):
    """A journal that records nothing, and returns the events that it would have recorded."""

    fingerprints: Sequence[str] = ()
    """The fingerprint of each decision of the last command; see `decision_fingerprint`."""

    def record(self, acts: Sequence[Act[Any]], *, under: Mandate, **_: object) -> Receipt:  # type: ignore[override] # as Journal has it
        """Run the decisions; return their events with the positions that they would get now."""
        run = dry_run(self, acts, under)
        self.fingerprints = [
            decision_fingerprint(act, under, new)
            for act, new in zip(acts, run.outcomes, strict=True)
        ]
        return Receipt(tuple(run.events))

    def begin_entries(self, *_: object, **__: object) -> Receipt:
        """Raise `NoPreview`: this is not a decision on a stream, so it has no dry run."""
        raise NoPreview


class NoPreview(Exception):  # noqa: N818 — it says what is so
    """Raised for a command that cannot be previewed, because it does not record decisions."""


def validating_ledger(ledger: Ledger) -> Ledger:
    """Return the ledger with a journal that records nothing."""
    return ledger.over(ValidatingJournal(ledger.journal))


def preview_ledger(ledger: Ledger) -> Ledger:
    """Return the ledger with a journal that only says what it would record."""
    return ledger.over(PreviewJournal(ledger.journal))


def events_of(outcome: Decided | Sequence[Decided]) -> list[Event]:
    """Return a decision's outcome as a list of events.

    An event that refers to another in its transaction is given as a function of the
    transaction's first position. Here that position is taken to be 1.
    """
    several = outcome if isinstance(outcome, Sequence) else (outcome,)
    return [event if isinstance(event, Event) else event(1) for event in several]


def decision_fingerprint(
    act: Act[Any], base_mandate: Mandate, outcome: Decided | Sequence[Decided]
) -> str:
    """Return the SHA-256 of a decision's events, independent of the positions they will get."""
    events = events_of(outcome)
    mandate = act.apply_overrides(base_mandate)
    content = {
        "stream": act.stream,
        "on": mandate.on.isoformat(),
        "on_behalf_of": mandate.on_behalf_of,
        "represented": mandate.represented,
        "source": mandate.source and mandate.source.model_dump(mode="json"),
        "events": [{"topic": e.topic, "facts": e.model_dump(mode="json")} for e in events],
    }
    return sha256(canonical(content)).hexdigest()


class DryRun(NamedTuple):
    """Each decision's outcome, the events as they would be stored, and the prior histories."""

    outcomes: list[Sequence[Decided]]
    events: list[AnyRecorded]
    histories: Histories


def would_record(journal: Journal, acts: Sequence[Act[Any]], mandate: Mandate) -> list[AnyRecorded]:
    """Return the events that acts would record now, with the positions that they would get."""
    return dry_run(journal, acts, mandate).events


def dry_run(journal: Journal, acts: Sequence[Act[Any]], base_mandate: Mandate) -> DryRun:
    """Run the decisions of acts on a journal, without recording anything."""
    histories = journal.histories([act.stream for act in acts])
    head, recorded_at = journal.head()
    recorded_at += timedelta(microseconds=1)
    versions = {stream: len(history) for stream, history in histories.items()}
    events: list[AnyRecorded] = []
    decisions = run_decisions(acts, histories)
    for act, outcome in zip(acts, decisions, strict=True):
        mandate = act.apply_overrides(base_mandate)
        for draft in outcome:
            versions[act.stream] += 1
            event = draft if isinstance(draft, Event) else draft(head + 1)
            events.append(
                AnyRecorded(
                    stream=act.stream,
                    version=versions[act.stream],
                    position=head + len(events) + 1,
                    topic=event.topic,
                    recorded_at=recorded_at,
                    on=mandate.on,
                    dated=mandate.dated,
                    on_behalf_of=mandate.on_behalf_of,
                    represented=mandate.represented,
                    source=mandate.source,
                    by=mandate.by,
                    regulation=mandate.regulation,
                    clause=mandate.clause_of(event),
                    act_from=head + 1,
                    causation=None if act.caused_by is None else head + 1 + act.caused_by,
                    correlation=mandate.correlation,
                    corrects=mandate.corrects,
                    inserted_at=mandate.inserted_at,
                    facts=event,
                )
            )
    return DryRun(decisions, events, histories)


def run_decisions(
    acts: Sequence[Act[Any]], histories: Mapping[str, Sequence[AnyRecorded]]
) -> list[Sequence[Decided]]:
    """Run each decision on its stream and return the outcomes; raise all errors together."""
    faults = Faults()
    outcomes: list[Sequence[Decided]] = []
    for act in acts:
        with faults.at():
            outcome = act.decision(act.kind.folded(act.stream, histories[act.stream]))
            outcomes.append(outcome if isinstance(outcome, Sequence) else (outcome,))
    faults.refuse()
    return outcomes
