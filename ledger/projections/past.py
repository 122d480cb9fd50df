"""Lets SQL queries run against the read models as of a past position or effective date.

The tables hold only the present state. But each row depends on the events of one stream only, so
the live rows are still right for streams without later events. The other streams (called "moved")
are folded in memory up to that point in time. A `with` clause combines both sets of rows.
"""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from functools import lru_cache
from typing import Any, NamedTuple

from psycopg import Connection

from ledger.aggregates.season import Season
from ledger.journal.checking.checked_reads import CheckedReads, Histories
from ledger.journal.event_rows import SELECT_WITH_ENTRIES
from ledger.journal.journal import Cut
from ledger.journal.statements import columns
from ledger.projections.directory import DIRECTORY, SEASON
from ledger.projections.projection import Projection, Rows, Table, kind_of, rows_in_memory
from ledger.projections.tables import SCHEMA

_FETCH = 1_000
_STREAM_OF = {
    "season": "'season/' || season",
    "council": "'council/' || council",
    "cluster": "'cluster/' || cluster",
    "unit": "'unit/' || unit",
    "body": "'body/' || body",
    "criterion": "'criteria/' || season || '/' || criteria_set",
    "card_criteria": "'scorecard/' || season || '/' || unit",
    "reprimand": "'reprimand/' || season || '/' || batch",
    "member": "'cluster/' || cluster",
    "score": "'scorecard/' || season || '/' || unit",
    "score_line": "'scorecard/' || season || '/' || unit",
    "eligibility_fact": "source",
    "ground_mark": "source",
    "dispute": "'dispute/' || season || '/' || code",
    "award": "'award/' || season || '/' || unit",
}
"""For each table, the SQL expression for the id of the stream that a row comes from."""
_CHANGED_STREAMS = f"""select originator_id from ledger.events where notification_id > %(upto)s
  union select stream from {SCHEMA}.event where %(valid_on)s::date is not null
    and (starts_with(stream, 'season/')
      or on_day > %(valid_on)s and split_part(stream, '/', 1) <> all(%(registers)s))"""  # noqa: S608 — our own text
"""Selects the streams whose live rows may differ from their rows at the requested time."""


class TableSnapshot(NamedTuple):
    """The source of a query's tables: the live read models, or their state at a past time.

    `with_clause` is prepended to the query, `params` are its parameters, and `schema` is the prefix
    of table names.
    """

    with_clause: str
    schema: str
    params: Mapping[str, Any]

    def render(self, query: str) -> str:
        """Return executable SQL for a query template that names its tables like `{at}score`."""
        return self.with_clause + _in_schema(query, self.schema)


@lru_cache(maxsize=64)  # larger than the number of distinct queries
def _in_schema(query: str, schema: str) -> str:
    return query.format(at=schema)


LIVE_TABLES = TableSnapshot("", f"{SCHEMA}.", {})
"""The present state: the live tables."""


def tables_as_of(
    connection: Connection[Any],
    projections: Sequence[Projection],
    tables: Collection[str],
    upto: int,
    valid_on: date | None = None,
    checked_reads: CheckedReads | None = None,
) -> TableSnapshot:
    """Return a `with` clause that reconstructs `tables` as of the position `upto`.

    The connection must have a fixed snapshot. With `valid_on`, events that take effect after that
    date are left out. Directory streams (units, clusters and so on) keep such events, since they
    record their own validity periods. Instead, each season's row is made to end on that date, so
    that queries find the members of that date.
    """
    params: dict[str, Any] = {"upto": upto, "valid_on": valid_on, "registers": [*DIRECTORY.drafts]}
    keeps = Cut(upto, valid_on).keeps
    shapes = {t.name: t for p in projections for t in p.tables if t.name in tables}
    drafts = [  # (stream kind, row builder class) for each builder that fills one of the tables
        (kind, draft)
        for projection in projections
        for kind, draft in projection.drafts.items()
        if shapes.keys() & {t.name for t in draft.tables}
    ]
    rows: dict[str, list[Sequence[Any]]] = {name: [] for name in shapes}
    kinds = {kind for kind, _ in drafts}
    for stream, events in _changed_streams(
        connection, checked_reads or CheckedReads(), kinds, params
    ):
        history = events if kind_of(stream) in DIRECTORY.drafts else [*filter(keeps, events)]
        for kind, draft in drafts:
            if kind == kind_of(stream):
                for name, table_rows in rows_in_memory(draft, stream, history).items():
                    if valid_on and name == SEASON.name:
                        _end_on(valid_on, Season.folded(stream, history), table_rows)
                    if name in rows:
                        rows[name] += [(*key, *row) for key, row in table_rows.items()]
    clauses = [f"moved as ({_CHANGED_STREAMS})"]
    for name, table in shapes.items():
        clause, values = _clause(table, rows[name])
        clauses.append(clause)
        params |= values
    return TableSnapshot(f"with {', '.join(clauses)} ", "", params)


def _end_on(day: date, season: Season, rows: Rows) -> None:
    """Edit a season's row in place so that it ends on `day`, under the regulation then in force.

    A `day` outside the season is clamped to the season's first or last day.
    """
    last = season.clamp_date(day)
    adoption = season.regulation(last)
    for row in rows.values() if season.ends_on else ():
        changes = {"ends_on": last, "regulation": adoption.regulation if adoption else None}
        row[:] = (SEASON.by_name(row) | changes).values()


def _changed_streams(
    connection: Connection[Any],
    checked_reads: CheckedReads,
    kinds: Collection[str],
    params: Mapping[str, Any],
) -> Histories:
    """Yield each stream whose live rows may differ from the requested past state, with its events.

    Only streams of the given `kinds` are read, and only up to the position `params["upto"]`.
    """
    # A stream whose later events were deleted would wrongly look unchanged.
    checked_reads.expect_no_gaps(
        connection, params["upto"] + 1, on_damage=checked_reads.raise_unless_lost
    )
    with connection.cursor(name="moved", binary=True) as cursor:
        cursor.itersize = _FETCH
        cursor.execute(
            f"{SELECT_WITH_ENTRIES} where notification_id <= %(upto)s"  # noqa: S608 — our own text
            f" and originator_id in (select * from ({_CHANGED_STREAMS}) m"
            "  where split_part(originator_id, '/', 1) = any(%(kinds)s))"
            " order by originator_id, originator_version",
            {**params, "kinds": list(kinds)},
        )
        yield from checked_reads.histories(connection, cursor)


def _clause(table: Table, rows: Sequence[Sequence[Any]]) -> tuple[str, dict[str, Any]]:
    """Return a `with` entry that holds a table's past contents, and its SQL parameters.

    It combines the live rows of unchanged streams with `rows`, which were folded in memory.
    """
    query = (
        f"select * from {SCHEMA}.{table.name}"  # noqa: S608 — our own text
        f" where not exists (select from moved where originator_id = {_STREAM_OF[table.name]})"
    )
    values: dict[str, Any] = {}
    if rows:
        values = {f"{table.name}_{n}": column for n, column in enumerate(columns(rows))}
        arrays = (f"%({v})b::{kind}[]" for v, (_, kind) in zip(values, table.columns, strict=True))
        query += f" union all select * from unnest({', '.join(arrays)})"  # noqa: S608
    return f"{table.name} as ({query})", values
