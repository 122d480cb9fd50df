"""The contract of a projection: tables, and a fold that turns the history of one stream into rows.

Every row is a function of the history of one stream (verdicts across streams are derived from such
rows, see `ledger.projections.eligibility`). So one fold serves three drivers: in the writing
transaction, where a stream's rows before and after the new events are compared and the difference
is written; in bulk, stream by stream, by COPY into shadow tables; and in memory, up to a cut or
with events left out.

The last column of every table is `position`: the event that last changed the row.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, NamedTuple

from ledger.kernel.events import AnyRecorded, EnteredInError, standing

Key = tuple[Any, ...]
Rows = dict[Key, list[Any]]


class Table(NamedTuple):
    """A table of a read model.

    Its columns with SQL types, how many of the first are its key, further indexes.
    """

    name: str
    columns: tuple[tuple[str, str], ...]
    key: int
    indexes: tuple[str, ...] = ()

    @property
    def names(self) -> tuple[str, ...]:
        """Return the column names in order."""
        return tuple(name for name, _ in self.columns)

    def by_name(self, row: Sequence[Any]) -> dict[str, Any]:
        """Return the values of a row without its key, by column."""
        return dict(zip(self.names[self.key :], row, strict=True))

    @property
    def keys(self) -> tuple[str, ...]:
        """Return the names of the key columns."""
        return self.names[: self.key]


class RowBuilder:
    """The rows of one stream while its events are folded in. Mutable, inside a driver only."""

    tables: ClassVar[tuple[Table, ...]] = ()
    append_only: ClassVar[bool] = False
    """True if each event only adds rows of its own, independent of all other events."""
    folds: ClassVar[Mapping[type, Callable[[Any, AnyRecorded, Any], None]]] = {}

    def __init__(self, stream: str) -> None:
        """Start without rows."""
        self.stream = stream
        self.path = stream.split("/")
        self.rows: dict[str, Rows] = {table.name: {} for table in self.tables}

    def fold(self, recorded: AnyRecorded) -> None:
        """Apply one more event to the rows. It never rejects an event for business reasons."""
        change = self.folds.get(type(recorded.facts))
        if change is not None:
            change(self, recorded, recorded.facts)

    def fold_all(self, events: Sequence[AnyRecorded]) -> None:
        """Apply events in order."""
        for recorded in events:
            self.fold(recorded)

    def succeed(self, before: "RowBuilder", position: int) -> None:
        """Replace the builder `before` after a declaration of error at `position`.

        Rows that the declaration changed get that position; the others keep their old one.
        """
        for name, rows in self.rows.items():
            known = before.rows[name]
            for key, row in rows.items():
                was = known.get(key)
                same = was is not None and was[:-1] == row[:-1]
                row[-1] = was[-1] if same and was is not None else position

    def finish(self) -> None:
        """Compute the columns that depend on others; called before the rows are read."""


@dataclass(frozen=True, slots=True)
class Projection:
    """A read model: its name, its tables, and which draft folds which kind of stream."""

    name: str
    tables: tuple[Table, ...]
    drafts: Mapping[str, type[RowBuilder]]


def kind_of(stream: str) -> str:
    """Return the kind of a stream: the first part of its id."""
    return stream.partition("/")[0]


def carry_on(
    draft: RowBuilder, so_far: Sequence[AnyRecorded], new: Sequence[AnyRecorded]
) -> RowBuilder:
    """Fold new events into a draft of the history so far.

    If an event declares another one entered in error, the rows are rebuilt from the valid events.
    Rows that change get the declaration's position.
    """
    if draft.append_only:
        draft.fold_all(new)
        return draft
    for n, recorded in enumerate(new, start=1):
        if type(recorded.facts) is not EnteredInError:
            draft.fold(recorded)
            continue
        draft.finish()
        fresh = type(draft)(draft.stream)
        for counted in standing([*so_far, *new[:n]]):
            fresh.fold(counted)
        fresh.finish()
        fresh.succeed(draft, recorded.position)
        draft = fresh
    return draft


def drafted(kind: type[RowBuilder], stream: str, history: Sequence[AnyRecorded]) -> RowBuilder:
    """Return the finished draft of a whole history."""
    draft = carry_on(kind(stream), (), history)
    draft.finish()
    return draft


def in_memory(
    kind: type[RowBuilder], stream: str, history: Sequence[AnyRecorded]
) -> dict[str, Rows]:
    """Return the rows of a stream after its history; used for past points in time and scenarios."""
    return drafted(kind, stream, history).rows
