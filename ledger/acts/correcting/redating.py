"""Move a scorecard's entry to another day, when a correction of its date passes other steps.

The wrong events are voided, and the right ones go in at their day as a late document would
(`Insertion`). The result is recorded as one correction. `Steps` are events.
"""

from collections.abc import Iterator
from datetime import date

from ledger.acts.act import Desk
from ledger.acts.correcting.history_rewrite import HistoryRewrite, Steps
from ledger.acts.correcting.insertion import Insertion, has_formula
from ledger.acts.correcting.replaying import replay_event
from ledger.acts.scoring.recomputing import load_others_results
from ledger.aggregates.scorecard import Scorecard
from ledger.kernel.events import AnyRecorded


def passes_other_steps(desk: Desk, wrong: Steps, day: date) -> bool:
    """Return whether, on `day`, an entry belongs on the other side of a step that it bears on."""
    for event in wrong:
        if not Scorecard.owns(event.stream) or event.on == day:
            continue
        card = desk.state(Scorecard, event.stream)
        for step in card.past:
            if _is_dated_entry(step, wrong) and step.on != day:
                is_stored_earlier = step.order < event.order
                if is_stored_earlier == (step.on > day):
                    return True
        if card.has_relative_criteria and has_formula(event):
            _, versions = load_others_results(desk, card.code(1), card.unit, card.criteria)
            rivals = desk.states(Scorecard, [*filter(Scorecard.owns, versions)])
            results = (r for rival in rivals for r in rival.past if has_formula(r))
            first_day, last_day = sorted((event.on, day))
            if any(_is_dated_entry(r, wrong) and first_day <= r.on <= last_day for r in results):
                return True
    return False


def _is_dated_entry(step: AnyRecorded, wrong: Steps) -> bool:
    return (
        bool(step.dated)
        and step.facts.nature != "DERIVED"
        and all(step.position != event.position for event in wrong)
    )


class Redating(Insertion):
    """The events to void and to append in order to correct an entry and give it another place."""

    _correction_metadata = HistoryRewrite._correction_metadata  # noqa: SLF001 — of a base class
    _has_replacement = HistoryRewrite._has_replacement  # noqa: SLF001 — likewise

    def _with_positions(self, events: Steps) -> Iterator[AnyRecorded]:
        """Yield the right events as the replacements of the wrong ones."""
        self.queue_corrections(self._rewound.wrong, events, None)
        right = [event for queue in self._queued_events.values() for event in queue]
        self._queued_events.clear()
        order = [event.subject for event in events]
        yield from sorted(right, key=lambda event: order.index(event.subject))

    def _add_own(self, event: AnyRecorded) -> None:
        """Add a right event, starting from the points that the replayed steps before it leave."""
        if Scorecard.owns(event.stream) and self.new_events:
            facts = replay_event(event, self._rewound, self._past)
            self._rewound.append(event)
            event = event.model_copy(update={"facts": facts})
        super()._add_own(event)
