"""Query: the rows of the read models that changed since a position, as feeds for other systems.

Each row has the position of the last event that changed any of its columns, and rows are ordered by
(position, key). All events are appended under one lock, so a client that has read up to a row has
every earlier change. A row that changes again appears again further on. A deleted row appears with
its key only. For a past point in time, the feed has the rows and positions of that time.
"""

import base64
import binascii
import json
from collections.abc import Generator, Iterator, Sequence
from contextlib import closing, contextmanager
from datetime import date
from functools import cache
from operator import itemgetter
from typing import Any, NamedTuple

from psycopg import Connection, Cursor
from psycopg.rows import dict_row
from psycopg.sql import SQL, Identifier

from ledger.journal.checked_reads import Damaged
from ledger.journal.journal import Cut
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import AsOf, Ledger, head_of
from ledger.projections.past import NOW, Stood, stood
from ledger.projections.shipped import PROJECTIONS
from ledger.questions.answer import Answer, Moment, cut_view
from ledger.questions.reporting.feed_definitions.awarding import of_regulations
from ledger.questions.reporting.feed_definitions.catalogue import FEEDS
from ledger.questions.reporting.feed_definitions.declaration import (
    POSITION,
    Feed,
    FeedColumn,
    Selected,
)
from ledger.questions.reporting.feed_tokens import reached

__all__ = [
    "BY_DAY",
    "FEEDS",
    "LIMIT",
    "LIMIT_MAX",
    "Feed",
    "FeedColumn",
    "FeedPage",
    "FeedRow",
    "WholeFeed",
    "feed",
    "moved_rows",
    "shape_of",
    "whole_feed",
]

BY_DAY = frozenset({"scores", "standings", "eligibility", "disagreements", "awards"})
"""The feeds that can be read as they were on a day."""
LIMIT_MAX = 5_000
LIMIT = 1_000
"""The default number of rows of a page."""

FeedRow = dict[str, str | int | bool | None]
"""A row by its columns."""


class FeedPage(Answer):
    """Rows that moved since a position.

    `next` goes on after the last of them, None when that is all there is. `resume` is the token
    with which to go on at any later time; the web and the command line give it.
    """

    feed: str
    rows: tuple[FeedRow, ...]
    next: str | None = None
    resume: str | None = None


class WholeFeed(NamedTuple):
    """All rows of a feed as of one point in time; they are read from the database one by one."""

    at: AsOf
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
    """Return the next rows of a feed after a position, or after a page's `next`, as of a cut.

    With `cluster`, a row that is no longer that cluster's comes as deleted.

    Unknown: there is no such feed, season or cluster. Refused: `cursor` is not one that this feed
    gave out, or the cut lies beyond the head. Conflict: `after` or `cursor` lies beyond the head.
    Damaged: a row needs a forged event, or the ledger has failed a check and `unverified` is false.
    """
    shape = shape_of(name)
    if not unverified:
        ledger.expect_verified()
    limit = min(max(limit, 1), LIMIT_MAX)
    begun, key = _read(cursor, shape) if cursor is not None else (after, [])
    with _selecting(ledger, shape, as_of, season, cluster) as (connection, among, at):
        reached(ledger, connection, begun, "after" if cursor is None else "cursor")
        with connection.cursor(row_factory=dict_row) as selected:
            _select(selected, shape, among, begun, key, limit + 1)
            rows = selected.fetchall()
        shown = _finished(ledger, connection, shape, rows[:limit], among)
    return FeedPage(
        as_of=cut_view(at),
        feed=name,
        rows=tuple(shown),
        next=_written(shape, rows[limit - 1]) if len(rows) > limit else None,
    )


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
    """Yield every row of a feed that moved after a position, as of one point in time.

    A few rows are in memory at a time. A connection is held until this ends, so whoever reads at
    the speed of a client keeps the rows elsewhere first. Unknown and Refused: as by `feed`.
    Only the feeds in `BY_DAY` know `valid_on`. The caller asks `ledger.expect_verified` first.
    """
    shape = shape_of(name)
    with _selecting(ledger, shape, as_of, season, cluster, valid_on) as (connection, among, at):
        reached(ledger, connection, after, "after")
        with closing(_each(ledger, connection, shape, among, after)) as rows:
            yield WholeFeed(at, shape.columns, rows)


def moved_rows(
    ledger: Ledger, connection: Connection[Any], shape: Feed, after: int, season: str | None = None
) -> Generator[FeedRow, None, None]:
    """Return the rows that moved after a position, on a connection of `ledger.reading()`.

    Several feeds can so be read from one state. Read one to its end, or close it, before the next.
    """
    head = head_of(connection).position
    asked = {"head": head, "only_season": season, "only_cluster": None, "valid_on": None}
    among = NOW._replace(params=asked | _ruled(ledger, shape, Cut(head)))
    return _each(ledger, connection, shape, among, after)


def shape_of(name: str) -> Feed:
    """Return a feed by name. Unknown: there is no such feed."""
    if name not in FEEDS:
        raise Unknown(f"không có luồng {name}; có: {', '.join(FEEDS)}")
    return FEEDS[name]


@contextmanager
def _selecting(
    ledger: Ledger,
    shape: Feed,
    as_of: Moment,
    season: str | None,
    cluster: str | None,
    valid_on: date | None = None,
) -> Iterator[tuple[Connection[Any], Stood, AsOf]]:
    """Yield a connection on one state of the read models, where their rows are, and as of when."""
    cut, at = (None, None) if as_of is None and valid_on is None else ledger.cut(as_of)
    ruled = _ruled(ledger, shape, cut)  # it takes a connection of its own
    with ledger.reading() as connection:
        _must_know(connection, "season", season, "năm thi đua")
        _must_know(connection, "cluster", cluster, "cụm, khối")
        among = NOW
        if at:
            tables = shape.tables
            among = stood(connection, PROJECTIONS, tables, at.position, valid_on, ledger.checked)
        at = at or head_of(connection)
        only = {"only_season": season, "only_cluster": cluster}
        asked = {"head": at.position, "valid_on": valid_on, **only}
        yield connection, among._replace(params={**among.params, **ruled, **asked}), at


def _must_know(connection: Connection[Any], kind: str, code: str | None, called: str) -> None:
    """Raise Unknown unless a filter's code was ever recorded, be it in error."""
    recorded = "select from ledger.events where originator_id = %s and originator_version = 1"
    if code is None or (
        code.isprintable() and connection.execute(recorded, (f"{kind}/{code}",)).rowcount
    ):
        return
    codes = SQL("select {0} from reading.{0} where name is not null order by 1")
    known = ", ".join(one for (one,) in connection.execute(codes.format(Identifier(kind))))
    shown = "".join(filter(str.isprintable, code[:40]))
    raise Unknown(f"không có {called} «{shown}»" + (f"; có: {known}" if known else ""))


def _ruled(ledger: Ledger, shape: Feed, cut: Cut | None) -> dict[str, Any]:
    """Return the parameters of a feed's query that come from outside the read models."""
    verdict = ledger.checked.verdicts.read()
    regulations = of_regulations(ledger, cut) if "eligibility_fact" in shape.tables else {}
    damaged = [*verdict.failures, *verdict.losses, *verdict.deleted_streams]
    return {"damaged": damaged, **regulations}


def _select(
    cursor: Cursor[Selected],
    shape: Feed,
    among: Stood,
    begun: int,
    key: Sequence[str | int] = (),
    limit: int | None = None,
) -> None:
    """Select the rows after a position, or after a row at that position, in the feed's order."""
    given = {"begun": begun, **{f"after_{n}": part for n, part in enumerate(key)}}
    order = ("position", *shape.columns[: shape.key])
    query = (
        f"select * from ({shape.select}) f where ({', '.join(order[: len(given)])})"  # noqa: S608 — our own text
        f" > ({', '.join(f'%({name})s' for name in given)}) order by {', '.join(order)}"
        f" limit {limit or 'all'}"
    )
    # The planner has no statistics on the clauses of `with`, takes them for a row or two, and would
    # join them by nested loops. A generic plan could not drop the filters that are not set.
    cursor.connection.execute(
        "set local enable_nestloop = off; set local jit = off;"
        " set local plan_cache_mode = force_custom_plan"
    )
    cursor.execute(among.over(query), {**given, **among.params})
    cursor.connection.execute(
        "set local enable_nestloop = default; set local plan_cache_mode = default"
    )


def _each(
    ledger: Ledger, connection: Connection[Any], shape: Feed, among: Stood, after: int
) -> Generator[FeedRow, None, None]:
    with connection.cursor(name="whole_feed", row_factory=dict_row) as cursor:
        _select(cursor, shape, among, after)
        while rows := cursor.fetchmany(LIMIT):
            yield from _finished(ledger, connection, shape, rows, among)


def _finished(
    ledger: Ledger, connection: Connection[Any], shape: Feed, rows: list[Selected], among: Stood
) -> list[FeedRow]:
    """Return selected rows with all columns; one that is deleted, or of another cluster, empty."""
    rows = _filled(ledger, connection, shape, rows, among)
    cluster = among.params["only_cluster"]
    namings = shape.namings
    written = [column.name for column in shape.declared if column.type in {"decimal", "date"}]
    kept = (*shape.columns[: shape.key], "position", "deleted")
    finished, values = [], itemgetter(*shape.columns)
    named = cache(lambda naming, rules, code: naming(ledger.regulations.by_id(rules), code))
    for row in rows:
        row["deleted"] = shape.is_deleted(row) or cluster not in {None, row["cluster"]}
        if row["deleted"]:
            finished.append(dict.fromkeys(shape.columns) | {name: row[name] for name in kept})
            continue
        for name, code, naming in namings:
            row[name] = row[code] and named(naming, row["rules"], row[code])
        for name in written:
            if (value := row[name]) is not None:
                row[name] = value.isoformat() if isinstance(value, date) else f"{value:.2f}"
        finished.append(dict(zip(shape.columns, values(row), strict=True)))
    return finished


def _filled(
    ledger: Ledger, connection: Connection[Any], shape: Feed, rows: list[Selected], among: Stood
) -> list[Selected]:
    """Return rows with the columns that come from events, without those that need a lost stream."""
    if not (shape.fill and rows):
        return rows
    filled = [dict(row) for row in rows] if among.params["damaged"] else rows
    try:
        shape.fill(ledger, connection, filled, among)
    except Damaged as damage:
        ledger.checked.raise_unless_lost(damage)
        halves = (rows[: len(rows) // 2], rows[len(rows) // 2 :]) if rows[1:] else ()
        return [row for half in halves for row in _filled(ledger, connection, shape, half, among)]
    return filled


def _written(shape: Feed, row: FeedRow) -> str:
    place = [row[name] for name in ("position", *shape.columns[: shape.key])]
    text = json.dumps(place, separators=(",", ":"), ensure_ascii=False)
    return base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")


def _read(cursor: str, shape: Feed) -> tuple[int, list[str | int]]:
    try:
        parts = json.loads(base64.urlsafe_b64decode(cursor + "=" * (-len(cursor) % 4)))
    except (ValueError, binascii.Error):
        parts = None
    sound = (
        isinstance(parts, list)
        and len(parts) == shape.key + 1
        and all(map(_fits, parts, (POSITION, *shape.declared)))
    )
    if not sound:
        raise Refused(
            "con trỏ trang không hợp lệ; hãy dùng liên kết next nhận được", field="cursor"
        )
    return parts[0], parts[1:]


def _fits(part: object, column: FeedColumn) -> bool:
    if column.type == "integer":
        return type(part) is int and 0 <= part <= LAST_POSITION
    return isinstance(part, str) and part.isprintable()
