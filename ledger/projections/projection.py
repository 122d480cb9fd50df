"""Defines a projection: tables, and a fold that turns the events of one stream into rows.

A read model must give the same rows however it is built. So every row is a function of the events
of one stream (verdicts that span streams are derived from such rows, see
`ledger.projections.eligibility`), and the same fold is used in three ways:

- On write: a stream's rows before and after the new events are compared, and the difference is
  written in the same transaction as the events.
- On rebuild: rows are loaded in bulk, stream by stream, by COPY into shadow tables.
- In memory: up to a past point in time, or with some events left out.

The last column of every table is `position`: that of the event that last changed the row.
In names, a "draft" is a `RowBuilder`.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, NamedTuple

from ledger.kernel.events import AnyRecorded, EnteredInError, standing

Key = tuple[Any, ...]
Rows = dict[Key, list[Any]]

_PARTS_WITH_SEASON = 3
"""A stream id with at least this many parts (kind/season/code) names a season.

The season's own streams, in `_SEASON_STREAM_KINDS`, have shorter ids.
"""
_SEASON_STREAM_KINDS = frozenset({"season", "guidance", "paper"})


class Table(NamedTuple):
    """The definition of a read model's table.

    `columns` are pairs of name and SQL type. The first `key` columns form the primary key.
    `indexes` are additional indexes.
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
        """Map the names of the non-key columns to the values in `row`, which excludes the key."""
        return dict(zip(self.names[self.key :], row, strict=True))

    @property
    def keys(self) -> tuple[str, ...]:
        """Return the names of the key columns."""
        return self.names[: self.key]


class RowBuilder:
    """Accumulates one stream's read-model rows as its events are applied.

    It is mutable, so it is used only inside the code that runs the fold.
    """

    tables: ClassVar[tuple[Table, ...]] = ()
    append_only: ClassVar[bool] = False
    """True if each event only adds new rows, independently of all other events."""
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

    def take_over_from(self, before: RowBuilder, position: int) -> None:
        """Set the rows' `position` column after a rebuild that left out a voided event.

        `before` is the builder that this one replaces. New and changed rows get `position`, that of
        the error declaration. Unchanged rows keep the position that they had in `before`.
        """
        for name, rows in self.rows.items():
            old_rows = before.rows[name]
            for key, row in rows.items():
                old_row = old_rows.get(key)
                is_same = old_row is not None and old_row[:-1] == row[:-1]
                row[-1] = old_row[-1] if is_same and old_row is not None else position

    def finish(self) -> None:
        """Compute the columns that depend on others; called before the rows are read."""


@dataclass(frozen=True, slots=True)
class Projection:
    """A read model: its name, its tables, and the row builder for each kind of stream."""

    name: str
    tables: tuple[Table, ...]
    drafts: Mapping[str, type[RowBuilder]]


def kind_of(stream: str) -> str:
    """Return the kind of a stream: the part of its id before the first slash."""
    return stream.partition("/")[0]


def continue_fold(
    draft: RowBuilder, so_far: Sequence[AnyRecorded], new: Sequence[AnyRecorded]
) -> RowBuilder:
    """Apply `new` events to a row builder that has already folded the events `so_far`.

    If an event declares another one entered in error, the rows are rebuilt from the valid events,
    and rows that change get the declaration's position. That creates a new builder, so callers must
    use the returned one. A command that voids many events causes one rebuild, at the last of its
    consecutive declarations. An `append_only` builder is never rebuilt.
    """
    if draft.append_only:
        draft.fold_all(new)
        return draft
    for count, recorded in enumerate(new, start=1):
        if type(recorded.facts) is not EnteredInError:
            draft.fold(recorded)
            continue
        following = new[count] if count < len(new) else None
        if following and type(following.facts) is EnteredInError and following.act == recorded.act:
            continue
        draft.finish()
        fresh = type(draft)(draft.stream)
        for event in standing([*so_far, *new[:count]]):
            fresh.fold(event)
        fresh.finish()
        fresh.take_over_from(draft, recorded.position)
        draft = fresh
    return draft


def fold_stream(kind: type[RowBuilder], stream: str, history: Sequence[AnyRecorded]) -> RowBuilder:
    """Fold all of a stream's events with a new row builder, and return it with its rows final."""
    draft = continue_fold(kind(stream), (), history)
    draft.finish()
    return draft


def rows_in_memory(
    kind: type[RowBuilder], stream: str, history: Sequence[AnyRecorded]
) -> dict[str, Rows]:
    """Compute a stream's read-model rows, by table name, without touching the database.

    This serves bulk rebuilds, queries about past points in time, and what-if scenarios.
    """
    return fold_stream(kind, stream, history).rows


def season_in_path(path: Sequence[str]) -> str:
    """Return the season that the parts of a stream id name, or "" if they name none."""
    has_season = len(path) >= _PARTS_WITH_SEASON or path[0] in _SEASON_STREAM_KINDS
    return path[1] if has_season else ""
