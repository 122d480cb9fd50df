"""Read model of a unit's history: a description of each event, with points before and after.

The events about a unit are spread over many streams, so this table has one row for each event and
each unit that it concerns. Other details are read from the journal at the same position. The
descriptions must hold no data that may have to be erased.
"""

from collections.abc import Sequence
from decimal import Decimal
from typing import Any, ClassVar

from ledger.kernel.events import AnyRecorded
from ledger.projections.projection import Projection, RowBuilder, Table, season_in_path

HISTORY = Table(
    "history",
    (
        ("season", "text"),
        ("unit", "text"),
        ("at_position", "int8"),
        ("on_day", "date"),
        ("says", "text"),
        ("criterion", "text"),
        ("before", "numeric(6,2)"),
        ("after", "numeric(6,2)"),
        ("position", "int8"),
    ),
    key=3,
)


class HistoryDraft(RowBuilder):
    """Builds the `history` table's rows for one stream."""

    tables: ClassVar[tuple[Table, ...]] = (HISTORY,)
    append_only = True

    def __init__(self, stream: str) -> None:
        """Extract the season and the owning unit from the stream id, if it names them."""
        super().__init__(stream)
        self.season = season_in_path(self.path)
        owner = _UNIT_INDEX.get(self.path[0])
        self.owner = () if owner is None else (self.path[owner],)

    def fold(self, recorded: AnyRecorded) -> None:
        """Add the event to the history of each unit that it concerns."""
        self.fold_all((recorded,))

    def fold_all(self, events: Sequence[AnyRecorded]) -> None:
        """Add a history row for each event and each unit that the event concerns."""
        rows, season, owner = self.rows["history"], self.season, self.owner
        for envelope in map(vars, events):  # the attributes of a model are slow to read
            facts, position = envelope["facts"], envelope["position"]
            units = owner + facts.concerns()
            if not units:
                continue
            fields = facts.__dict__
            before, after = fields.get("before"), fields.get("after")
            row: list[Any] = [
                envelope["on"], facts.words(), fields.get("criterion"),
                before if isinstance(before, Decimal) else None,
                after if isinstance(after, Decimal) else None,
                position,
            ]  # fmt: skip
            for unit in units:
                rows[season, unit, position] = row


def units_of(recorded: AnyRecorded) -> tuple[str, ...]:
    """Return the units whose histories include this event, without duplicates."""
    path = recorded.stream.split("/")
    owner = _UNIT_INDEX.get(path[0])
    owners = () if owner is None else (path[owner],)
    return tuple(dict.fromkeys((*owners, *recorded.facts.concerns())))


_UNIT_INDEX = {
    "scorecard": 2, "conduct": 2, "matter": 2, "award": 2, "evidence": 2, "unit": 1,
    "evidence-bundle": 2, "grade": 2, "inquiry": 2,
}  # fmt: skip
"""The index of the unit in the stream's id, for streams about one unit."""

HISTORY_KINDS = (
    "scorecard", "conduct", "award", "unit", "reprimand", "party-rating", "party-organisation",
    "dispute", "complaint", "cluster", "criteria", "meeting", "year", "evidence", "season",
    "guidance", "paper", "matter", "erasure", "evidence-bundle", "grade", "inquiry",
)  # fmt: skip
HISTORIES = Projection("history", (HISTORY,), dict.fromkeys(HISTORY_KINDS, HistoryDraft))
