"""What a feed declares. OpenAPI, the docs, typed files and schema `reports` are made from it."""

from collections.abc import Callable, Mapping
from typing import Any, Literal, NamedTuple, get_args

from psycopg import Connection

from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.ledger import Ledger
from ledger.projections.past import Stood
from ledger.rulebook.regulation import Regulation

Row = tuple[Any, ...]
Selected = dict[str, Any]
"""A row as a select gives it. Besides declared columns it has `rules`, the regulation's id."""
Fill = Callable[[Ledger, Connection[Any], list[Selected], Stood], None]
Naming = Callable[[Regulation, str], str]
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
    names: tuple[str, Naming | None] | None = None
    """For the name of a code: the column of the code, and what a regulation calls it, if that
    differs from the name in `codes`."""
    codes: Mapping[str, str] = {}
    """All codes that it can hold, each with its name or "". Empty if offices choose the codes."""
    several: bool = False
    """Whether it holds several codes, separated by "; "."""

    @property
    def description(self) -> str:
        """Return the meaning, and then the codes with their names."""
        codes = (f"{code}: {name}" if name else code for code, name in self.codes.items())
        return f"{self.meaning}. {'; '.join(codes)}." if self.codes else self.meaning


class Feed(NamedTuple):
    """A feed: what it selects, its columns in order, how many of the first are its key.

    The select reads `{at}score` and the like, wherever the rows of the read models are. It
    applies the filters itself (see `surroundings`), and may leave out rows before `%(begun)s`.
    """

    select: str
    columns: tuple[str, ...]
    key: int
    fill: Fill | None = None
    """Adds to rows the columns that the select does not give."""
    declared: tuple[FeedColumn, ...] = ()
    title: str = ""
    meaning: str = ""
    """What one row is, in Vietnamese."""
    present: str = ""
    """The column that is empty in deleted rows, and in no others."""
    across_seasons: tuple[str, ...] = ()
    """The kinds of streams whose events in one season can move a row of another."""

    def position(self, row: Row) -> int:
        """Return the position of the event that last changed a row."""
        at: int = row[self.columns.index("position")]
        return at

    def is_deleted(self, row: Mapping[str, object]) -> bool:
        """Tell whether a row only says that nothing stands under its key any more."""
        return row[self.present] is None

    @property
    def namings(self) -> list[tuple[str, str, Naming]]:
        """Return each column of names, with the column of its codes and how these are named."""
        codes = {column.name: column.codes for column in self.declared}

        def fixed(of: str) -> Naming:
            return lambda _, code: codes[of].get(code, code)

        named = ((column.name, *column.names) for column in self.declared if column.names)
        return [(name, of, naming or fixed(of)) for name, of, naming in named]

    @property
    def tables(self) -> set[str]:
        """Return the names of the tables it reads."""
        return set(re.findall(r"\{at\}(\w+)", self.select))

    @property
    def streams(self) -> set[str]:
        """Return the kinds of streams that its query names, to read them from the journal."""
        return set(re.findall(r"'([\w-]+)/", self.select))


def declare(
    title: str,
    meaning: str,
    *columns: FeedColumn,
    present: str,
    select: str = "",
    fill: Fill | None = None,
) -> Feed:
    """Return a feed with these columns, of which those of the key come first."""
    names = tuple(column.name for column in columns)
    key = sum(column.key for column in columns)
    return Feed(select, names, key, fill, columns, title, meaning, present)


def key(name: str, meaning: str) -> FeedColumn:
    """Return a column of the key."""
    return FeedColumn(name, "text", meaning, key=True)


def text(name: str, meaning: str, codes: object = None, *, several: bool = False) -> FeedColumn:
    """Return a column of codes or of official names.

    `codes` is a `Literal`, an enumeration, the names by code, or a tuple of codes without names.
    """
    if isinstance(codes, tuple):
        codes = dict.fromkeys(codes, "")
    elif not isinstance(codes, Mapping):
        codes = names_of(codes) or dict.fromkeys(get_args(codes), "")
    return FeedColumn(name, "text", meaning, codes=codes, several=several)


def points(name: str, meaning: str) -> FeedColumn:
    """Return a column of points."""
    return FeedColumn(name, "decimal", meaning, "điểm")


def number(name: str, meaning: str, unit: str | None = None) -> FeedColumn:
    """Return a column of whole numbers."""
    return FeedColumn(name, "integer", meaning, unit)


def day(name: str, meaning: str) -> FeedColumn:
    """Return a column of days."""
    return FeedColumn(name, "date", meaning)


def flag(name: str, meaning: str) -> FeedColumn:
    """Return a column of yes or no."""
    return FeedColumn(name, "boolean", meaning)


SEASON = key("season", "Mã năm thi đua")
UNIT = key("unit", "Mã đơn vị")
POSITION = number("position", "Số thứ tự trong sổ của sự kiện gần nhất tác động đến dòng này")
DELETED = flag("deleted", "Dòng đã bị xóa, chỉ còn khóa: đừng đếm nó")
