"""Query: feeds of changed read-model rows, with which other systems keep a copy up to date.

Each row has the position of the last event that changed any of its columns, and rows are ordered by
(position, key). All events are appended under one lock, so a client that has read up to a row has
every earlier change. A row that changes again appears again further on. A deleted row appears with
its key only, and only if it was deleted after the client began to read. For a past point in time,
the feed has the rows and positions of that time.
"""

import base64
import binascii
import json
from collections.abc import Generator, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
from datetime import date
from functools import cache
from operator import itemgetter
from typing import Any, NamedTuple

from psycopg import Connection, Cursor
from psycopg.rows import dict_row
from psycopg.sql import SQL, Identifier

from ledger.journal.checking.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import AsOf, Ledger, head_of
from ledger.projections.past import LIVE_TABLES, TableSnapshot, tables_as_of
from ledger.projections.shipped import PROJECTIONS
from ledger.questions.answer import Answer, Moment, cut_view
from ledger.questions.reporting.feed_definitions.awarding import regulation_params
from ledger.questions.reporting.feed_definitions.catalogue import FEEDS
from ledger.questions.reporting.feed_definitions.declaration import (
    POSITION,
    Feed,
    FeedColumn,
    RawRow,
)
from ledger.questions.reporting.feed_tokens import mark_of_position

__all__ = [
    "FEEDS",
    "FEEDS_WITH_VALID_ON",
    "LIMIT",
    "LIMIT_MAX",
    "Feed",
    "FeedPage",
    "FeedRow",
    "WholeFeed",
    "changed_rows",
    "feed",
    "feed_definition",
    "whole_feed",
]

FEEDS_WITH_VALID_ON = frozenset({"scores", "standings", "eligibility", "disagreements", "awards"})
"""The feeds that can be read as of an effective date (`valid_on`)."""
LIMIT_MAX = 5_000
LIMIT = 1_000
"""The default number of rows of a page."""

FeedRow = dict[str, str | int | bool | None]
"""A row's values by column name."""


class FeedPage(Answer):
    """A page of the rows that changed since a position.

    `next` is the cursor of the next page, or None on the last page. `resume` is a token for
    continuing at any later time; the web API and the command line fill it in.
    """

    feed: str
    rows: tuple[FeedRow, ...]
    next: str | None = None
    resume: str | None = None


class WholeFeed(NamedTuple):
    """All rows of a feed at one point in time, streamed from the database."""

    as_of: AsOf
    columns: tuple[str, ...]
    rows: Iterator[FeedRow]


def feed(  # noqa: PLR0913 — all but two are optional
    ledger: Ledger,
    name: str,
    *,
    after: int = 0,
    limit: int = LIMIT,
    cursor: str | None = None,
    as_of: Moment = None,
    season: str | None = None,
    cluster: str | None = None,
    unverified: bool = False,
) -> FeedPage:
    """Return a page of a feed's rows that changed after the position `after`, or after `cursor`.

    `cursor` is the previous page's `next`. A first download has no deleted rows, except on later
    pages those that were deleted meanwhile. With `cluster`, a row that left it is deleted too.

    Raises:
        Unknown: There is no such feed, season or cluster.
        Refused: `cursor` is not from this feed, or `as_of` is beyond the end of the journal.
        Conflict: `after` or `cursor` is beyond the end of the journal.
        Damaged: A row depends on a forged event, or the ledger has failed an integrity check and
            `unverified` is false.
    """
    shape = feed_definition(name)
    if not unverified:
        ledger.expect_verified()
    limit = min(max(limit, 1), LIMIT_MAX)
    position, key, reader_start = (
        _decode_cursor(cursor, shape) if cursor is not None else (after, [], None)
    )
    with _open_snapshot(ledger, shape, as_of, season, cluster) as (connection, source, moment):
        # Called only to raise Conflict if the position is beyond the end of the journal.
        mark_of_position(ledger, connection, position, "after" if cursor is None else "cursor")
        if reader_start is None:
            reader_start = _started_at(after, moment)
        page_rows: list[FeedRow] = []
        batch_size = limit
        # Some feeds know only in Python that a row is deleted, so SQL cannot skip it. Read batches
        # until enough rows remain, each with one extra row that shows whether more follow.
        while True:
            with connection.cursor(row_factory=dict_row) as db_cursor:
                _select(db_cursor, shape, source, position, key, batch_size + 1)
                rows = db_cursor.fetchall()
            is_last_batch = len(rows) <= batch_size
            batch = _output_rows(ledger, connection, shape, rows[:batch_size], source)
            page_rows += _for_reader(batch, reader_start)
            if len(page_rows) >= limit or is_last_batch:
                break
            position, *key = _sort_key(shape, rows[batch_size - 1])
            batch_size = LIMIT
    has_more = not is_last_batch or len(page_rows) > limit
    return FeedPage(
        as_of=cut_view(moment),
        feed=name,
        rows=tuple(page_rows[:limit]),
        next=_encode_cursor(shape, page_rows[limit - 1], reader_start) if has_more else None,
    )


def _started_at(after: int, moment: AsOf) -> int:
    """Return where a reader started: `after`, or `moment` for a first download."""
    return after if after > 0 else moment.position


def _for_reader(rows: Iterable[RawRow], reader_start: int) -> Iterator[FeedRow]:
    """Leave out the rows that were already deleted when the reader started."""
    return (row for row in rows if not row["deleted"] or row["position"] > reader_start)


@contextmanager
def whole_feed(
    ledger: Ledger,
    name: str,
    *,
    after: int = 0,
    as_of: Moment = None,
    season: str | None = None,
    cluster: str | None = None,
    valid_on: date | None = None,
) -> Iterator[WholeFeed]:
    """Open a stream of all of a feed's rows that changed after a position, at one point in time.

    Few rows are in memory at once. A database connection is held until the `with` block ends, so
    buffer the rows before sending them to a slow client. Only `FEEDS_WITH_VALID_ON` support
    `valid_on`. Raises as `feed` does, but leaves `ledger.expect_verified` to the caller.
    """
    shape = feed_definition(name)
    snapshot = _open_snapshot(ledger, shape, as_of, season, cluster, valid_on)
    with snapshot as (connection, source, moment):
        mark_of_position(ledger, connection, after, "after")
        with closing(_stream_rows(ledger, connection, shape, source, after)) as rows:
            yield WholeFeed(moment, shape.columns, _for_reader(rows, _started_at(after, moment)))


def changed_rows(
    ledger: Ledger, connection: Connection[Any], shape: Feed, after: int, season: str | None = None
) -> Generator[FeedRow]:
    """Stream a feed's rows that changed after a position, on a `ledger.reading()` connection.

    This lets several feeds be read from one snapshot. Exhaust or close each generator before
    starting the next.
    """
    head = head_of(connection).position
    params = {"head": head, "only_season": season, "only_cluster": None, "valid_on": None}
    source = LIVE_TABLES._replace(params=params | _outside_params(ledger, shape, Cut(head)))
    return _stream_rows(ledger, connection, shape, source, after)


def feed_definition(name: str) -> Feed:
    """Return the definition of the feed `name`. Raises `Unknown` if there is no such feed."""
    if name not in FEEDS:
        raise Unknown(
            both(
                f"không có luồng {name}; có: {', '.join(FEEDS)}",
                f"There is no feed {name}. Known: {', '.join(FEEDS)}.",
            )
        )
    return FEEDS[name]


@contextmanager
def _open_snapshot(
    ledger: Ledger,
    shape: Feed,
    as_of: Moment,
    season: str | None,
    cluster: str | None,
    valid_on: date | None = None,
) -> Iterator[tuple[Connection[Any], TableSnapshot, AsOf]]:
    """Open a snapshot of the read models for a feed's query.

    Yields the connection, the source of the tables (live or past) with the query's parameters, and
    the point in time. Raises `Unknown` if the season or cluster does not exist.
    """
    cut, moment = (None, None) if as_of is None and valid_on is None else ledger.cut(as_of)
    outside_params = _outside_params(ledger, shape, cut)  # it takes a connection of its own
    with ledger.reading() as connection:
        _require_known(connection, "season", season, "năm thi đua")
        _require_known(connection, "cluster", cluster, "cụm, khối")
        source = LIVE_TABLES
        if moment:
            tables = shape.tables
            source = tables_as_of(
                connection, PROJECTIONS, tables, moment.position, valid_on, ledger.checked
            )
        moment = moment or head_of(connection)
        filters = {"only_season": season, "only_cluster": cluster}
        time_and_filters = {"head": moment.position, "valid_on": valid_on, **filters}
        yield (
            connection,
            source._replace(params={**source.params, **outside_params, **time_and_filters}),
            moment,
        )


def _require_known(
    connection: Connection[Any], kind: str, code: str | None, kind_name: str
) -> None:
    """Raise `Unknown` unless the season or cluster `code` was ever recorded, even if voided since.

    A `code` of None means no filter, and passes. `kind_name` names the `kind` in the error message.
    """
    recorded = "select from ledger.events where originator_id = %s and originator_version = 1"
    if code is None or (
        code.isprintable() and connection.execute(recorded, (f"{kind}/{code}",)).rowcount
    ):
        return
    codes = SQL("select {0} from reading.{0} where name is not null order by 1")
    known_codes = ", ".join(
        known_code for (known_code,) in connection.execute(codes.format(Identifier(kind)))
    )
    printable_code = "".join(filter(str.isprintable, code[:40]))
    says = f"không có {kind_name} «{printable_code}»"
    if known_codes:
        says += f"; có: {known_codes}"
    raise Unknown(
        both(says, f"There is no {kind} {printable_code}. Known: {known_codes or 'none'}.")
    )


def _outside_params(ledger: Ledger, shape: Feed, cut: Cut | None) -> dict[str, Any]:
    """Return the feed query's parameters from outside the read models.

    These are the damaged streams and, if the feed needs them, data about the regulations.
    """
    verdict = ledger.checked.verdicts.read()
    regulations = regulation_params(ledger, cut) if "eligibility_fact" in shape.tables else {}
    damaged_streams = [*verdict.failures, *verdict.losses, *verdict.deleted_streams]
    return {"damaged": damaged_streams, **regulations}


def _select(
    cursor: Cursor[RawRow],
    shape: Feed,
    source: TableSnapshot,
    position: int,
    key: Sequence[str | int] = (),
    limit: int | None = None,
) -> None:
    """Run a feed's query on `cursor`, for the rows after position `position`, in the feed's order.

    With `key`, start after the row that has this key at position `position`.
    """
    start_params = {"begun": position, **{f"after_{n}": part for n, part in enumerate(key)}}
    order = ("position", *shape.columns[: shape.key_length])
    query = (
        f"select * from ({shape.select}) f where ({', '.join(order[: len(start_params)])})"  # noqa: S608 — our own text
        f" > ({', '.join(f'%({name})s' for name in start_params)}) order by {', '.join(order)}"
        f" limit {limit or 'all'}"
    )
    # The planner has no statistics on `with` clauses, estimates a row or two for each, and would
    # join them by nested loops. A generic plan could not drop the filters that are not set.
    cursor.connection.execute(
        "set local enable_nestloop = off; set local jit = off;"
        " set local plan_cache_mode = force_custom_plan"
    )
    cursor.execute(source.render(query), {**start_params, **source.params})
    cursor.connection.execute(
        "set local enable_nestloop = default; set local plan_cache_mode = default"
    )


def _stream_rows(
    ledger: Ledger, connection: Connection[Any], shape: Feed, source: TableSnapshot, after: int
) -> Generator[FeedRow]:
    """Stream a feed's output rows after a position, in batches from a server-side cursor."""
    with connection.cursor(name="whole_feed", row_factory=dict_row) as cursor:
        _select(cursor, shape, source, after)
        while rows := cursor.fetchmany(LIMIT):
            yield from _output_rows(ledger, connection, shape, rows, source)


def _output_rows(
    ledger: Ledger,
    connection: Connection[Any],
    shape: Feed,
    rows: list[RawRow],
    source: TableSnapshot,
) -> list[FeedRow]:
    """Turn query rows into output rows: add computed columns and names, and format the values.

    A row that is deleted, or outside the requested cluster, keeps only its key and position, and is
    marked as deleted.
    """
    rows = _with_computed_columns(ledger, connection, shape, rows, source)
    cluster = source.params["only_cluster"]
    namings = shape.name_lookups
    formatted_columns = [
        column.name for column in shape.column_definitions if column.type in {"decimal", "date"}
    ]
    tombstone_columns = (*shape.columns[: shape.key_length], "position", "deleted")
    output_rows = []
    values = itemgetter(*shape.columns)
    display_name = cache(lambda naming, rules, code: naming(ledger.regulations.by_id(rules), code))
    for row in rows:
        row["deleted"] = shape.is_deleted(row) or cluster not in {None, row["cluster"]}
        if row["deleted"]:
            output_rows.append(
                dict.fromkeys(shape.columns) | {name: row[name] for name in tombstone_columns}
            )
            continue
        for name_column, code_column, naming in namings:
            code = row[code_column]  # named as in the row's regulation, whose id is in `rules`
            row[name_column] = code and display_name(naming, row["rules"], code)
        for name in formatted_columns:
            if (value := row[name]) is not None:
                row[name] = value.isoformat() if isinstance(value, date) else f"{value:.2f}"
        output_rows.append(dict(zip(shape.columns, values(row), strict=True)))
    return output_rows


def _with_computed_columns(
    ledger: Ledger,
    connection: Connection[Any],
    shape: Feed,
    rows: list[RawRow],
    source: TableSnapshot,
) -> list[RawRow]:
    """Add the columns that are computed from events to a feed's rows.

    Rows that depend on a stream whose loss the operator has accepted are found by bisection and
    left out. Raises `Damaged` for any other damage.
    """
    if not (shape.fill and rows):
        return rows
    filled_rows = [dict(row) for row in rows] if source.params["damaged"] else rows
    try:
        shape.fill(ledger, connection, filled_rows, source)
    except Damaged as damage:
        ledger.checked.raise_unless_lost(damage)
        if len(rows) == 1:  # this is the row that depends on the lost stream
            return []
        middle = len(rows) // 2
        return [
            row
            for half in (rows[:middle], rows[middle:])
            for row in _with_computed_columns(ledger, connection, shape, half, source)
        ]
    return filled_rows


def _sort_key(shape: Feed, row: RawRow) -> list[Any]:
    return [row[name] for name in ("position", *shape.columns[: shape.key_length])]


def _encode_cursor(shape: Feed, row: FeedRow, reader_start: int) -> str:
    """Encode a page cursor: a row's position and key, and the position where the reader started."""
    place = [*_sort_key(shape, row), reader_start]
    text = json.dumps(place, separators=(",", ":"), ensure_ascii=False)
    return base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")


def _decode_cursor(cursor: str, shape: Feed) -> tuple[int, list[str | int], int | None]:
    """Decode a page cursor into its three parts. Raises `Refused` if it is malformed."""
    try:
        parts = json.loads(base64.urlsafe_b64decode(cursor + "=" * (-len(cursor) % 4)))
    except ValueError, binascii.Error:
        parts = None
    columns = (POSITION, *shape.column_definitions[: shape.key_length], POSITION)
    is_valid = (
        isinstance(parts, list)
        and len(parts) == shape.key_length + 2
        and all(map(_fits, parts, columns, strict=False))
    )
    if not is_valid:
        raise Refused(
            both(
                "con trỏ trang không hợp lệ; hãy dùng liên kết next nhận được",
                "The cursor is not valid. Follow the link next of the previous page.",
            ),
            field="cursor",
        )
    return parts[0], parts[1:-1], parts[-1]  # the row's position and key, the reader's start


def _fits(part: object, column: FeedColumn) -> bool:
    if column.type == "integer":
        return type(part) is int and 0 <= part <= LAST_POSITION
    return isinstance(part, str) and part.isprintable()
