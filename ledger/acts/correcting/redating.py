"""Move a scorecard's entry to another day, when a correction of its date passes other steps.

The wrong events are voided, and the right ones go in at their day as a late document would
(`Insertion`). The result is recorded as one correction. `Steps` are events.
"""

from collections.abc import Iterator
from datetime import date

from ledger.acts.correcting.history_rewrite import HistoryRewrite, Steps
from ledger.acts.correcting.insertion import Insertion
from ledger.acts.correcting.replaying import replay_event
from ledger.aggregates.scorecard import Scorecard
from ledger.kernel.events import AnyRecorded, standing
from ledger.ledger import Ledger
from ledger.projections.inversions import stated_day


def passes_other_steps(ledger: Ledger, wrong: Steps, day: date) -> bool:
    """Return whether, on `day`, an entry belongs on the other side of a step of its scorecards."""
    first_by_card = {
        r.stream: r for r in reversed(wrong) if Scorecard.owns(r.stream) and r.on != day
    }
    return any(
        (step.on > day) == (step.order < first.order)
        for stream, first in first_by_card.items()
        for step in standing(ledger.journal.history(stream))
        if step not in wrong and step.facts.nature != "DERIVED" and (stated_day(step) or day) != day
    )


class Redating(Insertion):
    """The events to void and to append in order to correct an entry and give it another place."""

    _correction_metadata = HistoryRewrite._correction_metadata  # noqa: SLF001 — of a base class
    _has_replacement = HistoryRewrite._has_replacement  # noqa: SLF001 — likewise

    def _with_positions(self, events: Steps) -> Iterator[AnyRecorded]:
        """Yield the right events as the replacements of the wrong ones."""
        self.queue_corrections(self._rewound.wrong, events, None)
        queued = {**self._queued_events}
        self._queued_events.clear()
        order = [event.subject for event in events]
        right = (event for replacements in queued.values() for event in replacements)
        yield from sorted(right, key=lambda event: order.index(event.subject))

    def _add_own(self, event: AnyRecorded) -> None:
        """Add a right event, starting from the points that the replayed steps before it leave."""
        if Scorecard.owns(event.stream) and self.new_events:
            facts = replay_event(event, self._rewound, self._past)
            self._rewound.append(event)
            event = event.model_copy(update={"facts": facts})
        super()._add_own(event)
