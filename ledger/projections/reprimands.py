"""Read model of reprimand documents: a row for each unit that a document names."""

from collections.abc import Mapping
from typing import Any, ClassVar

from ledger.aggregates.reprimand import ReprimandBatch
from ledger.kernel.events import AnyRecorded
from ledger.projections.directory import Contents, StateDraft, tombstone_for
from ledger.projections.projection import Projection, Table

REPRIMAND = Table(
    "reprimand",
    (
        ("season", "text"),
        ("batch", "text"),
        ("code", "text"),
        ("unit", "text"),
        ("kind", "text"),
        ("month", "text"),
        ("sent_on", "date"),
        ("printed", "text"),
        ("number", "text"),
        ("symbol", "text"),
        ("issued_on", "date"),
        ("by_organiser", "bool"),
        ("withdrawn", "bool"),
        ("position", "int8"),
    ),
    key=4,
)


class ReprimandDraft(StateDraft[ReprimandBatch]):
    """Builds the rows of a batch of reprimands. A null `kind` means that the batch was voided."""

    kind = ReprimandBatch
    tables: ClassVar[tuple[Table, ...]] = (REPRIMAND,)
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = tombstone_for(REPRIMAND)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return a row for each pair of a reprimand in the batch and a unit that it names."""
        del recorded
        batch = self.state
        # `path` is the split stream id; parts 1 and 2 are the season and the batch's code.
        rows: Contents = {
            (self.path[1], self.path[2], code, unit): (
                paper.kind, batch.month, batch.sent_on, paper.document.printed,
                paper.document.number, paper.document.symbol, paper.document.date,
                paper.issued_by_district, bool(batch.withdrawal_position(code, unit)),
            )
            for code, paper in batch.documents.items()
            for unit in paper.units
        }  # fmt: skip
        return {REPRIMAND.name: rows}


REPRIMANDS = Projection("reprimands", (REPRIMAND,), {"reprimand": ReprimandDraft})
