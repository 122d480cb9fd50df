"""Read models as of a past position or day, for queries in SQL.

Each row depends on the events of one stream only. So the live tables are right for streams without
later events. The other streams are folded in memory up to that point in time.
"""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from functools import lru_cache
from typing import Any, NamedTuple

from psycopg import Connection

from ledger.aggregates.season import Season
from ledger.journal.checked_reads import CheckedReads, Histories
from ledger.journal.event_rows import WITH_ENTRIES
from ledger.journal.journal import Cut
from ledger.journal.statements import columns
from ledger.projections.directory import DIRECTORY, SEASON
from ledger.projections.projection import Projection, Rows, Table, in_memory, kind_of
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
"""The stream that a row of a table comes from, in SQL."""
_MOVED = f"""select originator_id from ledger.events where notification_id > %(upto)s
  union select stream from {SCHEMA}.event where %(valid_on)s::date is not null
    and (starts_with(stream, 'season/')
      or on_day > %(valid_on)s and split_part(stream, '/', 1) <> all(%(registers)s))"""  # noqa: S608 — our own text
"""The streams whose live rows are not those of the point in time."""


class Stood(NamedTuple):
    """Where the rows of the read models are: what goes before a query and before its tables."""

    before: str
    schema: str
    params: Mapping[str, Any]

    def over(self, query: str) -> str:
        """Return a query on `{at}score` and the like as it is put to the database."""
        return self.before + _in_schema(query, self.schema)


@lru_cache(maxsize=64)  # as many as there are queries, and more
def _in_schema(query: str, schema: str) -> str:
    return query.format(at=schema)


NOW = Stood("", f"{SCHEMA}.", {})
"""The present state: the live tables."""


def stood(
    connection: Connection[Any],
    projections: Sequence[Projection],
    tables: Collection[str],
    upto: int,
    valid_on: date | None = None,
    checked: CheckedReads | None = None,
) -> Stood:
    """Return the tables as of a position, on a connection with a fixed snapshot.

    With `valid_on`, events of later days are left out. Registers keep them, since they go by their
    own periods; instead each season ends on that day, so that its members are those of then.
    """
    params: dict[str, Any] = {"upto": upto, "valid_on": valid_on, "registers": [*DIRECTORY.drafts]}
    keeps = Cut(upto, valid_on).keeps
    shapes = {t.name: t for p in projections for t in p.tables if t.name in tables}
    drafts = [
        (kind, draft)
        for projection in projections
        for kind, draft in projection.drafts.items()
        if shapes.keys() & {t.name for t in draft.tables}
    ]
    rows: dict[str, list[Sequence[Any]]] = {name: [] for name in shapes}
    kinds = {kind for kind, _ in drafts}
    for stream, known in _moved(connection, checked or CheckedReads(), kinds, params):
        history = known if kind_of(stream) in DIRECTORY.drafts else [*filter(keeps, known)]
        for kind, draft in drafts:
            if kind == kind_of(stream):
                for name, found in in_memory(draft, stream, history).items():
                    if valid_on and name == SEASON.name:
                        _end_on(valid_on, Season.folded(stream, history), found)
                    if name in rows:
                        rows[name] += [(*key, *row) for key, row in found.items()]
    clauses = [f"moved as ({_MOVED})"]
    for name, table in shapes.items():
        clause, values = _clause(table, rows[name])
        clauses.append(clause)
        params |= values
    return Stood(f"with {', '.join(clauses)} ", "", params)


def _end_on(day: date, season: Season, rows: Rows) -> None:
    """Give a season's row the last day and the regulation that it has for a reader of that day."""
    adopted = season.regulation(last := season.within(day))
    for row in rows.values() if season.ends_on else ():
        then = {"ends_on": last, "regulation": adopted.regulation if adopted else None}
        row[:] = (SEASON.by_name(row) | then).values()


def _moved(
    connection: Connection[Any],
    checked: CheckedReads,
    kinds: Collection[str],
    params: Mapping[str, Any],
) -> Histories:
    """Return the streams that have moved, each with its events up to the position."""
    # A stream whose later events were deleted would not seem to have moved.
    checked.expect_no_gaps(connection, params["upto"] + 1, on_damage=checked.raise_unless_lost)
    with connection.cursor(name="moved", binary=True) as cursor:
        cursor.itersize = _FETCH
        cursor.execute(
            f"{WITH_ENTRIES} where notification_id <= %(upto)s"  # noqa: S608 — our own text
            f" and originator_id in (select * from ({_MOVED}) m"
            "  where split_part(originator_id, '/', 1) = any(%(kinds)s))"
            " order by originator_id, originator_version",
            {**params, "kinds": list(kinds)},
        )
        yield from checked.histories(connection, cursor)


def _clause(table: Table, rows: Sequence[Sequence[Any]]) -> tuple[str, dict[str, Any]]:
    """Return what a table held, as a clause of `with`, and its parameters."""
    held = (
        f"select * from {SCHEMA}.{table.name}"  # noqa: S608 — our own text
        f" where {_STREAM_OF[table.name]} not in (select originator_id from moved)"
    )
    values: dict[str, Any] = {}
    if rows:
        values = {f"{table.name}_{n}": column for n, column in enumerate(columns(rows))}
        arrays = (f"%({v})b::{kind}[]" for v, (_, kind) in zip(values, table.columns, strict=True))
        held += f" union all select * from unnest({', '.join(arrays)})"  # noqa: S608
    return f"{table.name} as ({held})", values
