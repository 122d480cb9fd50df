"""Types and helpers for defining a feed's columns and query in one place.

A feed is a table that other systems copy incrementally, by the journal position of each row's last
change. OpenAPI, the documentation, typed export files and the SQL schema `reports` are all
generated from these definitions. A regulation is an office's scoring and award rules.
"""

from collections.abc import Callable, Mapping
from typing import Any, Literal, NamedTuple, get_args

from psycopg import Connection

from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.rulebook.regulation import Regulation

Row = tuple[Any, ...]
RawRow = dict[str, Any]
"""A raw row of a feed's query. Besides declared columns it has `rules`, the regulation's id."""
Fill = Callable[[Ledger, Connection[Any], list[RawRow], TableSnapshot], None]
NameLookup = Callable[[Regulation, str], str]
ColumnType = Literal["text", "integer", "decimal", "date", "boolean"]
"""In a row a decimal is a string with two places, such as "57.50", and a date is in ISO 8601."""


class FeedColumn(NamedTuple):
    """A column of a feed. `meaning` and `unit` are Vietnamese."""

    name: str
    type: ColumnType
    meaning: str
    unit: str | None = None
    key: bool = False
    personal: bool = False
    """Whether it holds free text or a person, which may have to be erased."""
    name_source: tuple[str, NameLookup | None] | None = None
    """Set on a column that holds the display name of a code in another column.

    It has that column's name, and a function that looks the code up in a regulation (None: use that
    column's `codes`).
    """
    codes: Mapping[str, str] = {}
    """All possible codes, each with its display name or "". Empty if offices choose the codes."""
    several: bool = False
    """Whether it holds several codes, separated by "; "."""

    @property
    def description(self) -> str:
        """Return the column's documentation: its meaning, then its codes with their names."""
        codes = (f"{code}: {name}" if name else code for code, name in self.codes.items())
        return f"{self.meaning}. {'; '.join(codes)}." if self.codes else self.meaning


class Feed(NamedTuple):
    """A feed's definition: its SQL query and its columns; the first `key_length` form the key.

    The query prefixes table names with `{at}`, as in `{at}score`, so that it can read live or past
    read models. It applies the season and cluster filters itself (see `sql_fragments.py`), and may
    leave out rows before the position `%(begun)s`.
    """

    select: str
    columns: tuple[str, ...]
    key_length: int
    fill: Fill | None = None
    """Adds to the rows, in place, the columns that the query does not return."""
    column_definitions: tuple[FeedColumn, ...] = ()
    title: str = ""
    meaning: str = ""
    """What one row is, in Vietnamese."""
    null_if_deleted: str = ""
    """The column that is null in deleted rows, and only in those."""
    across_seasons: tuple[str, ...] = ()
    """The stream types whose events in one season can change a row of another season."""

    def position(self, row: Row) -> int:
        """Return the position of the event that last changed a row."""
        position: int = row[self.columns.index("position")]
        return position

    def is_deleted(self, row: Mapping[str, object]) -> bool:
        """Return whether a row is a tombstone, which marks its key as deleted."""
        return row[self.null_if_deleted] is None

    @property
    def name_lookups(self) -> list[tuple[str, str, NameLookup]]:
        """Return (name column, code column, lookup function) for each column of display names."""
        codes = {column.name: column.codes for column in self.column_definitions}

        def declared_naming(code_column: str) -> NameLookup:
            return lambda _, code: codes[code_column].get(code, code)

        name_columns = (
            (column.name, *column.name_source)
            for column in self.column_definitions
            if column.name_source
        )
        return [
            (name, code_column, naming or declared_naming(code_column))
            for name, code_column, naming in name_columns
        ]

    @property
    def tables(self) -> set[str]:
        """Return the names of the read-model tables that the feed's query reads."""
        return set(re.findall(r"\{at\}(\w+)", self.select))

    @property
    def streams(self) -> set[str]:
        """Return the stream types that the feed's query reads directly from the journal."""
        return set(re.findall(r"'([\w-]+)/", self.select))


def declare_feed(
    title: str,
    meaning: str,
    *columns: FeedColumn,
    present: str,
    select: str = "",
    fill: Fill | None = None,
) -> Feed:
    """Build a feed's definition. List the key columns first.

    `present` names the column that is null only in deleted rows. `fill` adds the columns that the
    SQL query `select` does not return.
    """
    names = tuple(column.name for column in columns)
    key = sum(column.key for column in columns)
    return Feed(select, names, key, fill, columns, title, meaning, present)


def key(name: str, meaning: str) -> FeedColumn:
    """Define a text column that is part of the feed's key."""
    return FeedColumn(name, "text", meaning, key=True)


def text(name: str, meaning: str, codes: object = None, *, several: bool = False) -> FeedColumn:
    """Define a text column for codes or official names.

    `codes` lists the possible values: a `Literal`, an enumeration, a mapping of codes to names, or
    a tuple of codes without names. With `several`, one cell can hold several codes.
    """
    if isinstance(codes, tuple):
        codes = dict.fromkeys(codes, "")
    elif not isinstance(codes, Mapping):
        codes = names_of(codes) or dict.fromkeys(get_args(codes), "")
    return FeedColumn(name, "text", meaning, codes=codes, several=several)


def points(name: str, meaning: str) -> FeedColumn:
    """Define a decimal column that holds points."""
    return FeedColumn(name, "decimal", meaning, "điểm")


def number(name: str, meaning: str, unit: str | None = None) -> FeedColumn:
    """Define an integer column; `unit` is its unit of measurement."""
    return FeedColumn(name, "integer", meaning, unit)


def day(name: str, meaning: str) -> FeedColumn:
    """Define a date column."""
    return FeedColumn(name, "date", meaning)


def flag(name: str, meaning: str) -> FeedColumn:
    """Define a boolean column."""
    return FeedColumn(name, "boolean", meaning)


SEASON = key("season", "Mã năm thi đua")
UNIT = key("unit", "Mã đơn vị")
POSITION = number("position", "Số thứ tự trong sổ của sự kiện gần nhất tác động đến dòng này")
DELETED = flag("deleted", "Dòng đã bị xóa, chỉ còn khóa: đừng đếm nó")
