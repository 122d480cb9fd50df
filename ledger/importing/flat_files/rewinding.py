"""Void a recorded fact with the later ones that build on it, so that they can be recorded again.

A folder must give the same results however it came to its last state. Most edits are corrections in
place. A late row, a removed row or a new order is not: the ledger is rewound to before the fact,
and the rows are then recorded as an empty ledger would get them.
"""

from collections.abc import Iterator

from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.importing.flat_files.facts import Fact, RecordedFact, RecordedFacts
from ledger.importing.flat_files.row_acts import RowActs
from ledger.importing.flat_files.tables import REPRIMANDS, WITHDRAWALS
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.refusals import Refused
from ledger.ledger import Ledger

_OPEN = {CardStage.SUBMITTED, CardStage.REVIEW}


class Rewinding:
    """Voids imported facts, and finds those that no table row could record again."""

    def __init__(self, ledger: Ledger, acts: RowActs, entries: RecordedFacts) -> None:
        self._ledger, self._acts, self._entries = ledger, acts, entries
        self.voided = list[RecordedFact]()
        """The facts that were voided, whether they were wrong or only in the way."""

    def obstacle(self, fact: RecordedFact, *, is_gone: bool = False) -> RecordedFact | None:
        """Return a fact that rewinding `fact` would void and no row could restore, or None.

        `is_gone` means that `fact` was removed from the folder, so it need not be restorable.
        """
        falling = [
            other for other in self._with_dependents(fact) if not is_gone or other is not fact
        ]
        return next((other for other in falling if not self._can_record_again(other)), None)

    def void(self, fact: RecordedFact, reason: str, *, alone: bool = False) -> None:
        """Void a fact, and first the facts that build on it, unless `alone` is set.

        Raises Refused if that would void a further event which no table can record again.
        """
        for falling in [fact] if alone else self._with_dependents(fact):
            if falling not in self._entries.of_unit(falling["unit"]):
                continue
            receipt = self._acts.void(falling.event.position, reason)
            errors = (e.facts for e in receipt.events if isinstance(e.facts, EnteredInError))
            for event in self._ledger.journal.chosen([error.position for error in errors]):
                if event.position != falling.event.position and not _is_added_by_ledger(event):
                    says = both(
                        f"sự kiện số {event.position} dựa vào sự kiện số {falling.event.position}; "
                        "hãy sửa bằng «thidua act»",
                        f"Event {event.position} depends on event {falling.event.position}, and no "
                        "table can record it again. Use «thidua act».",
                    )
                    raise Refused(says, code="invalid")
            self.voided += self._entries.of_event(falling.event)
            self._entries.add(receipt.events)

    def _with_dependents(self, fact: RecordedFact) -> list[RecordedFact]:
        """Return a fact, the others of its event, and all that build on them; the latest first."""
        falling, stack = dict[RecordedFact, None](), [fact]
        while stack:
            if (current := stack.pop()) not in falling:
                falling[current] = None
                stack += (*self._entries.of_event(current.event), *self._building_on(current))
        return sorted(falling, key=lambda other: other.event.order, reverse=True)

    def _building_on(self, fact: RecordedFact) -> Iterator[RecordedFact]:
        for other in self._entries.of_unit(fact["unit"]):
            if other.event.order > fact.event.order and self.is_same_subject(fact, other):
                yield other

    def _can_record_again(self, fact: RecordedFact) -> bool:
        """Return whether a row can record a fact again, with all that its event says."""
        if Scorecard.owns(fact.event.stream) and self._acts.card(fact["unit"]).stage not in _OPEN:
            return False
        return fact.is_loaded and not (fact.event.erased or fact.cites_several)

    def is_same_subject(self, fact: Fact, other: Fact) -> bool:
        """Return whether the order of two facts of one unit matters."""
        if fact.sets_points and other.sets_points:
            return other["criterion"] is None or self._acts.overlap(fact, other["criterion"])
        if {fact.file, other.file} & {REPRIMANDS.file, WITHDRAWALS}:
            return fact.reprimand == other.reprimand
        return (fact.file, fact["level"]) == (other.file, other["level"])


def _is_added_by_ledger(event: AnyRecorded) -> bool:
    """Return whether the ledger records an event by itself, and so would record it again."""
    return event.facts.nature == "DERIVED" or bool(vars(event.facts).get("restates"))
