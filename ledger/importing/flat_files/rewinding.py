"""Void a recorded fact with the later ones that build on it, so that they can be recorded again.

A folder of tables is imported again after each edit, and must give the same results whatever
edits led to its last state. A "fact" is an event described as a table row: `fact["unit"]` is a
cell, and `fact.file` names the table. Most edits just correct or insert one event. A removed
row or a new order needs more: the ledger is rewound to before the fact, and the rows are then
recorded as an empty ledger would get them. For example, removing the first of two
adjustments of a criterion voids both; the second is then recorded again from its row.
"""

from collections.abc import Iterable, Iterator

from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.importing.flat_files.facts import Fact, RecordedFact, RecordedFacts
from ledger.importing.flat_files.row_acts import RowActs
from ledger.importing.flat_files.tables import REPRIMANDS, WITHDRAWALS
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.refusals import Refused
from ledger.ledger import Ledger

_OPEN = {CardStage.SUBMITTED, CardStage.REVIEW}
"""The stages in which a row can record a scorecard's event again."""


class FactRewinder:
    """Voids imported facts, and finds those that no table row could record again."""

    def __init__(self, ledger: Ledger, acts: RowActs, entries: RecordedFacts) -> None:
        self._ledger, self._acts, self._entries = ledger, acts, entries
        self.voided = list[RecordedFact]()
        """The facts that were voided, whether they were wrong or only in the way."""

    def obstacle(self, fact: RecordedFact, *, is_gone: bool = False) -> RecordedFact | None:
        """Return a fact that rewinding `fact` would void and no row could restore, or None.

        `is_gone` means that `fact` was removed from the folder, so it need not be restorable.
        """
        for other in self._with_dependents(fact):
            must_be_restored = not (is_gone and other is fact)
            if must_be_restored and not self._can_record_again(other):
                return other
        return None

    def void(self, fact: RecordedFact, reason: str, *, alone: bool = False) -> None:
        """Void a fact, and first the facts that build on it, unless `alone` is set.

        Raises Refused if that would void a further event which no table can record again.
        """
        for dependent in [fact] if alone else self._with_dependents(fact):
            if dependent not in self._entries.of_unit(dependent["unit"]):  # already voided
                continue
            position = dependent.event.position
            receipt = self._acts.void(position, reason)
            self._require_nothing_else_voided(position, receipt.events)
            self.voided += self._entries.of_event(dependent.event)
            self._entries.add(receipt.events)

    def _require_nothing_else_voided(
        self, position: int, new_events: Iterable[AnyRecorded]
    ) -> None:
        """Refuse if voiding the event at `position` took along one that would not come back."""
        voided_positions = [
            event.facts.position for event in new_events if isinstance(event.facts, EnteredInError)
        ]
        for event in self._ledger.journal.events_at(voided_positions):
            if event.position != position and not _is_added_by_ledger(event):
                says = both(
                    f"sự kiện số {event.position} dựa vào sự kiện số {position}; "
                    "hãy sửa bằng «thidua act»",
                    f"Event {event.position} depends on event {position}, and no "
                    "table can record it again. Use «thidua act».",
                )
                raise Refused(says, code="invalid")

    def _with_dependents(self, fact: RecordedFact) -> list[RecordedFact]:
        """Return a fact, the others of its event, and all that build on them; the latest first."""
        dependents, stack = dict[RecordedFact, None](), [fact]
        while stack:
            if (current := stack.pop()) not in dependents:
                dependents[current] = None
                stack += (*self._entries.of_event(current.event), *self._direct_dependents(current))
        return sorted(dependents, key=lambda other: other.event.order, reverse=True)

    def _direct_dependents(self, fact: RecordedFact) -> Iterator[RecordedFact]:
        for other in self._entries.of_unit(fact["unit"]):
            if other.event.order > fact.event.order and self.is_same_subject(fact, other):
                yield other

    def _can_record_again(self, fact: RecordedFact) -> bool:
        """Return whether a row can record a fact again, with all that its event says."""
        if Scorecard.owns(fact.event.stream) and self._acts.card(fact["unit"]).stage not in _OPEN:
            return False
        # `is_loaded`: it came from a table, not from a command that may say more than a row can.
        return fact.is_loaded and not (fact.event.erased or fact.cites_several_documents)

    def is_same_subject(self, fact: Fact, other: Fact) -> bool:
        """Return whether the order of two facts of one unit matters."""
        if fact.sets_points and other.sets_points:
            # The criterion is None in a faulty row, which may be meant for any.
            return other["criterion"] is None or self._acts.shares_points(fact, other["criterion"])
        if {fact.file, other.file} & {REPRIMANDS.file, WITHDRAWALS}:
            return fact.reprimand == other.reprimand
        # Two decisions on the same level of award, or two party ratings (which have no `level`).
        return fact.file == other.file and fact["level"] == other["level"]


def _is_added_by_ledger(event: AnyRecorded) -> bool:
    """Return whether the ledger records an event by itself, and so would record it again."""
    # An event with `restates` is a change of points that only offsets another change.
    return event.facts.nature == "DERIVED" or bool(vars(event.facts).get("restates"))
