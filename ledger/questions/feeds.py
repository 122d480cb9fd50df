"""Query: the rows of the read models that changed since a position, as feeds for other systems.

Each row has the position of the event that last changed it, and rows are ordered by (position,
key). All events are appended under one lock, so a client that has read up to a row has every
earlier change. A row that changes again appears again further on. A deleted row appears with its
key only. For a past point in time, the feed has the rows and positions of that time.
"""

import base64
import binascii
import json
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import date
from decimal import Decimal
from typing import Any, NamedTuple

from psycopg import Connection, ServerCursor

from ledger.aggregates.season import RegulationAdopted, Season
from ledger.journal.journal import Cut
from ledger.ledger import AsOf, Ledger, head_of
from ledger.projections.eligibility import case, known_now, verdicts
from ledger.projections.past import NOW, Stood, stood
from ledger.projections.shipped import PROJECTIONS
from ledger.questions.answer import Answer, Moment, cut_view
from ledger.refusals import Refused, Unknown
from ledger.rulebook.regulation import DEFAULT, SHIPPED
from ledger.values import LAST_POSITION

LIMIT_MAX = 5_000
LIMIT = 1_000
"""The default number of rows of a page."""

Row = tuple[Any, ...]


def _with_verdicts(
    ledger: Ledger, connection: Connection[Any], rows: list[Row], among: Stood
) -> list[Row]:
    """Return (season, unit, requested, position) rows with their verdicts."""
    units: dict[str, set[str]] = {}
    for season, unit, _, _ in rows:
        units.setdefault(season, set()).add(unit)
    found: dict[tuple[str, str, str], Row] = {}
    for season, named in units.items():
        for unit, known in known_now(connection, season, sorted(named), among).known.items():
            of = case(known)
            for requested, v in verdicts(of, ledger.regulations.by_id(of.regulation)):
                found[season, unit, requested] = (
                    v.headline, v.award, v.merit, v.requested_met, v.provisional, of.facts.points,
                    of.layer, of.facts.party_rating, v.regulation,
                )  # fmt: skip
    return [(*row[:3], *found.get(row[:3], _NOTHING), row[3]) for row in rows]


_NOTHING = (None,) * 9
"""The verdict on a unit without any effective event."""


class Feed(NamedTuple):
    """A feed: what it selects, its columns in order, how many of the first are its key.

    The select reads `{at}score` and the like, wherever the rows of the read models are.
    """

    select: str
    columns: tuple[str, ...]
    key: int
    fill: Callable[[Ledger, Connection[Any], list[Row], Stood], list[Row]] | None = None
    """Works out the columns between key and position, where the select gives only those two."""

    def position(self, row: Row) -> int:
        """Return the position of the event that last changed a row."""
        at: int = row[self.columns.index("position")]
        return at

    @property
    def tables(self) -> set[str]:
        """Return the names of the tables it reads."""
        return set(re.findall(r"\{at\}(\w+)", self.select))


_WHOLE = (
    "case s.whole_layer when 'SELF' then s.self when 'REVIEW' then s.review"
    " when 'AGREED' then s.agreed else s.council end"
)
"""The total of the last layer that lacks no figure, by which units are ranked."""


_ON_UNITS = ("scorecard", "conduct", "matter", "party-rating")
"""The kinds of streams from which a unit gets its first rows in the eligibility feed."""


def _former_awards(ledger: Ledger, cut: Cut | None) -> Iterator[tuple[str, str]]:
    """Yield seasons with the awards that their units had rows for before an adoption."""
    journal = ledger.journal
    for stream, history in journal.below("season/", until=cut).items():
        season = stream.partition("/")[2]
        for n, recorded in enumerate(history):
            if not isinstance(recorded.facts, RegulationAdopted):
                continue
            before = ledger.regulations.of(Season.folded(stream, history[:n]), date.max)
            gone = {*before.requestable} - {
                *ledger.regulations.by_id(recorded.facts.regulation).requestable
            }
            then = Cut(recorded.position)
            if gone and any(journal.streams(f"{kind}/{season}/", then) for kind in _ON_UNITS):
                yield from ((season, code) for code in gone)


def _of_regulations(ledger: Ledger, cut: Cut | None) -> dict[str, Any]:
    """Return what the selects need to know of the regulations, as their parameters.

    `capped` are those that rank by totals as cut to the scale. `rules` and `requests` pair each
    regulation with each award that can be requested under it, `seasons` and `former` each season
    with the awards that an adoption took from it.
    """
    offered = ledger.regulations.offered()
    former = list(_former_awards(ledger, cut)) if len(offered) > len(SHIPPED) else []
    return {
        "seasons": [season for season, _ in former],
        "former": [code for _, code in former],
        "capped": [rules.id for rules in offered if rules.scale.ranked == "CAPPED"],
        "rules": [rules.id for rules in offered for _ in rules.requestable],
        "requests": [code for rules in offered for code in rules.requestable],
    }


FEEDS: dict[str, Feed] = {
    "scores": Feed(
        "select season, unit, criterion, type, max, scored_by, self, review, agreed, council,"
        " position from {at}score_line",
        (
            "season", "unit", "criterion", "type", "max", "scored_by", "self", "review", "agreed",
            "council", "position",
        ),
        3,
    ),
    "standings": Feed(
        "select season, cluster, unit, case when ranks_by is not null"  # noqa: S608 — our own text
        "   and left_on is null"
        "  then rank() over (partition by season, cluster, left_on is null"
        "   order by ranks_by desc nulls last) end as rank,"
        "  stage, self, review, agreed, council, figure, layer, lacking, left_on,"
        "  max(moved) over (partition by season, cluster) as position, uncut, out_of, grade"
        " from (select distinct on (c.season, m.cluster, c.unit) c.season, m.cluster, c.unit,"
        f"   s.stage, s.self, s.review, s.agreed, s.council, {_WHOLE} as figure,"
        f"   s.whole_layer as layer, s.lacking, nullif(s.whole_sum, {_WHOLE}) as uncut,"
        f"   round((case when n.regulation = any(%(capped)s) then {_WHOLE} else s.whole_sum end)"
        "    ::numeric(40, 20) / s.scale, 16) as ranks_by,"
        "   s.scale as out_of, g.facts::json ->> 'grade' as grade,"
        "   case when s.unit = m.unit and m.to_day < n.ends_on then m.to_day end as left_on,"
        "   max(greatest(s.position, m.position, n.position, g.position))"
        "    over (partition by c.season, m.cluster, c.unit) as moved"
        "  from {at}score c join {at}season n on n.season = c.season"
        "  join {at}member m on m.unit = c.unit and (m.from_day <= n.ends_on) is not false"
        "  left join {at}score s on s.season = c.season and s.unit = c.unit"
        "   and m.from_day <= n.ends_on and (m.to_day >= n.starts_on) is not false"
        "  left join {at}eligibility_fact g on g.season = c.season and g.unit = s.unit"
        "   and starts_with(g.source, 'grade/')"
        "  order by c.season, m.cluster, c.unit, s.unit nulls last, m.from_day desc) p",
        (
            "season", "cluster", "unit", "rank", "stage", "self", "review", "agreed", "council",
            "figure", "layer", "lacking", "left_on", "position", "uncut", "out_of", "grade",
        ),
        3,
    ),
    "eligibility": Feed(
        "select season, unit, requested, max(position) as position from ("  # noqa: S608 — our own text
        "  select season, unit, position from {at}score"
        "  union all select season, unit, position from {at}eligibility_fact where unit <> ''"
        "  union all select s.season, s.unit, f.position from {at}eligibility_fact f"
        "   join {at}score s on s.season = f.season where f.unit = ''"
        " ) moved join ("
        # Awards of a regulation that the season had before stay as deleted rows.
        "  select distinct season, requested from {at}eligibility_fact"
        "   left join json_array_elements(facts::json -> 'adopted') adopted on true"
        "   join unnest(%(rules)s::text[], %(requests)s::text[]) r (regulation, requested)"
        f"   on regulation = coalesce(adopted ->> 1, '{DEFAULT}') where unit = ''"
        "  union select * from unnest(%(seasons)s::text[], %(former)s::text[])"
        " ) r using (season)"
        " group by season, unit, requested",
        (
            "season", "unit", "requested", "headline", "award", "merit", "requested_met",
            "provisional", "points", "layer", "party_rating", "regulation", "position",
        ),
        3,
        _with_verdicts,
    ),
    "disagreements": Feed(
        "select season, code, stage, round, kind, raised_by, unit, criterion, figure, claimed,"
        " escalated_by_role, outcome, raised_on, settled_on, escalated_on, decided_on, notified_on,"
        " position from {at}dispute",
        (
            "season", "code", "stage", "round", "kind", "raised_by", "unit", "criterion", "figure",
            "claimed", "escalated_by_role", "outcome", "raised_on", "settled_on", "escalated_on",
            "decided_on", "notified_on", "position",
        ),
        2,
    ),
    "awards": Feed(
        "select a.season, a.unit, level, status, authority, headline,"  # noqa: S608 — our own text
        " merited, points, contradicts,"
        " review_flagged, nominated_on, proposed_on, decided_on, cancelled_on, document,"
        " ballot_met, standards_met, published_from, published_to, file, file_on, file_late,"
        " returned_on, greatest(a.position, s.position) as position,"
        f" case when status is not null then {_WHOLE} end as points_now"
        " from {at}award a left join {at}score s on s.season = a.season and s.unit = a.unit",
        (
            "season", "unit", "level", "status", "authority", "headline", "merited", "points",
            "contradicts", "review_flagged", "nominated_on", "proposed_on", "decided_on",
            "cancelled_on", "document", "ballot_met", "standards_met", "published_from",
            "published_to", "file", "file_on", "file_late", "returned_on", "position",
            "points_now",
        ),
        3,
    ),
}  # fmt: skip


FeedRow = dict[str, str | int | bool | None]
"""A row by its columns."""


class FeedPage(Answer):
    """Rows that moved since a position.

    `next` goes on after the last of them, None when that is all there is.
    """

    feed: str
    rows: tuple[FeedRow, ...]
    next: str | None = None


class WholeFeed(NamedTuple):
    """All rows of a feed as of one point in time; they are read from the database one by one."""

    at: AsOf
    columns: tuple[str, ...]
    rows: Iterator[FeedRow]


def feed(
    ledger: Ledger,
    name: str,
    *,
    after: int = 0,
    limit: int = LIMIT,
    cursor: str | None = None,
    as_of: Moment = None,
) -> FeedPage:
    """Return the next rows of a feed after a position, or after a page's `next`, as of a cut.

    Unknown: there is no such feed. Refused: `cursor` is not one that this feed gave out, or the cut
    lies beyond the head.
    """
    shape = shape_of(name)
    limit = min(max(limit, 1), LIMIT_MAX)
    keys = shape.columns[: shape.key]
    begun, key = _read(cursor, shape.key) if cursor is not None else (after, None)
    condition = "position > %(begun)s"
    given: dict[str, Any] = {"begun": begun}
    if key is not None:
        given |= {f"after_{n}": part for n, part in enumerate(key)}
        beyond = ", ".join(f"%({name})s" for name in given)
        condition = f"(position, {', '.join(keys)}) > ({beyond})"
    with _selecting(ledger, shape, as_of) as (connection, among, at):
        query = among.over(f"{_ordered(shape, condition)} limit {limit + 1}")
        rows = connection.execute(query, {**given, **among.params}).fetchall()
        more = len(rows) > limit
        shown = shape.fill(ledger, connection, rows[:limit], among) if shape.fill else rows[:limit]
    return FeedPage(
        as_of=cut_view(at),
        feed=name,
        rows=tuple(_by_column(shape, row) for row in shown),
        next=_written(shape, shown[-1]) if more else None,
    )


@contextmanager
def whole_feed(
    ledger: Ledger, name: str, *, after: int = 0, as_of: Moment = None
) -> Iterator[WholeFeed]:
    """Yield every row of a feed that moved after a position, as of one point in time.

    A few rows are in memory at a time. A connection is held until this ends, so whoever reads at
    the speed of a client keeps the rows elsewhere first. Unknown and Refused: as by `feed`.
    """
    shape = shape_of(name)
    with _selecting(ledger, shape, as_of) as (connection, among, at):
        query = among.over(_ordered(shape, "position > %(begun)s"))
        with connection.cursor(name="whole_feed") as cursor:
            cursor.execute(query, {"begun": after, **among.params})
            yield WholeFeed(at, shape.columns, _each(ledger, cursor, connection, shape, among))


def shape_of(name: str) -> Feed:
    """Return a feed by name. Unknown: there is no such feed."""
    if name not in FEEDS:
        raise Unknown(f"không có luồng {name}; có: {', '.join(FEEDS)}")
    return FEEDS[name]


@contextmanager
def _selecting(
    ledger: Ledger, shape: Feed, as_of: Moment
) -> Iterator[tuple[Connection[Any], Stood, AsOf]]:
    """Yield a connection on one state of the read models, where their rows are, and as of when."""
    cut, at = (None, None) if as_of is None else ledger.cut(as_of)
    ruled = _of_regulations(ledger, cut) if "eligibility_fact" in shape.tables else {}
    with ledger.reading() as connection:
        among = NOW if at is None else stood(connection, PROJECTIONS, shape.tables, at.position)
        yield (
            connection,
            among._replace(params={**among.params, **ruled}),
            at or head_of(connection),
        )


def _ordered(shape: Feed, condition: str) -> str:
    keys = ", ".join(shape.columns[: shape.key])
    return f"select * from ({shape.select}) f where {condition} order by position, {keys}"  # noqa: S608 — our own text


def _each(
    ledger: Ledger,
    cursor: ServerCursor[Row],
    connection: Connection[Any],
    shape: Feed,
    among: Stood,
) -> Iterator[FeedRow]:
    while rows := cursor.fetchmany(LIMIT):
        for row in shape.fill(ledger, connection, rows, among) if shape.fill else rows:
            yield _by_column(shape, row)


def _by_column(shape: Feed, row: Row) -> FeedRow:
    return {c: _plain(v) for c, v in zip(shape.columns, row, strict=True)}


def _plain(value: Any) -> str | int | bool | None:  # noqa: ANN401 — a column of any type
    if value is None or isinstance(value, bool | int | str):
        return value
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, Decimal):
        return f"{value:.2f}"
    raise TypeError(f"a feed has no form for {type(value).__name__}")


def _written(shape: Feed, row: Row) -> str:
    text = json.dumps(
        [shape.position(row), *row[: shape.key]], separators=(",", ":"), ensure_ascii=False
    )
    return base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")


def _read(cursor: str, key: int) -> tuple[int, list[str]]:
    try:
        parts = json.loads(base64.urlsafe_b64decode(cursor + "=" * (-len(cursor) % 4)))
    except (ValueError, binascii.Error):
        parts = None
    sound = (
        isinstance(parts, list)
        and len(parts) == key + 1
        and type(parts[0]) is int
        and all(isinstance(k, str) and k.isprintable() for k in parts[1:])
        and 0 <= parts[0] <= LAST_POSITION
    )
    if not sound:
        raise Refused(
            "con trỏ trang không hợp lệ; hãy dùng liên kết next nhận được", field="cursor"
        )
    return parts[0], parts[1:]
