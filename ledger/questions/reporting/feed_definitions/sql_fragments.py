"""SQL fragments that give feed rows their context: names, cluster, council and criteria set.

A feed lists the read-model rows that changed after a position, so that clients can keep a copy.
The fragments are common table expressions, each extending the one before: `SEASONS`, `MEMBERS`,
`PLACED`, `CARDS`. Each has a column `moved`, the position of the last event that changed any
of its inputs. A feed row's position is the greatest of its own and these, so a rename or a
move to another cluster reaches the client as a change. `moved` never decreases: if a voiding
removes a read-model row, the position of the voiding is used instead.

Parameters: `only_season` and `only_cluster` (null without a filter), and the point in time:
`head` and `valid_on` (null without a day). `{at}` is replaced later by the prefix of the live or
the past read models. `offset 0` stops the planner from merging a subquery into the outer query.
"""

# ruff: noqa: S608 — our own text


def in_season(table: str) -> str:
    """Return the condition of the filter by season, on a table with such a column."""
    return f"(%(only_season)s::text is null or {table}.season = %(only_season)s)"


def in_cluster(code: str) -> str:
    """Return the condition of the filter by cluster, for rows that never change their cluster."""
    return f"(%(only_cluster)s::text is null or {code} = %(only_cluster)s)"


def events_of(kind: str) -> str:
    """Return the SQL after `from` for the events of streams `<kind>/…` (`0` sorts after `/`)."""
    return (
        f"ledger.events where originator_id >= '{kind}/' and originator_id < '{kind}0'"
        " and notification_id <= %(head)s"
    )


CLUSTER_FILTER = "(%(only_cluster)s::text is null or p.wanted)"
"""The cluster filter, on `placed` or `cards` as `p`: the unit is a member, or may have been."""

SEASONS = f"""
with errors as materialized (
  select stream, max(at_position) as moved from reading.event
  where voids is not null and at_position <= %(head)s group by stream
), named as materialized (
  select code, max(name) as name, bool_or(kind = 'unit') as is_unit,
    coalesce(max(position) filter (where name is not null), max(position)) as moved
  from (
    select 'unit' as kind, unit as code, name, position from {{at}}unit
    union all select 'cluster', cluster, name, position from {{at}}cluster
    union all select 'body', body, name, position from {{at}}body
    union all select 'council', council, name, position from {{at}}council
    union all select split_part(stream, '/', 1), split_part(stream, '/', 2), null, moved
    from errors where split_part(stream, '/', 1) in ('unit', 'cluster', 'body', 'council')
  ) x group by code
), seasons as materialized (
  select n.season, n.name as season_name, n.kind, n.starts_on, n.ends_on, n.regulation as rules,
    n.council as council_code, k.name as council_name, e.moved is not null as corrected,
    (select notification_id from ledger.events
     where originator_id = 'season/' || n.season and originator_version = 1) as opened,
    greatest(n.position, k.moved) as moved, e.moved as corrected_at
  from {{at}}season n left join named k on k.code = n.council
  left join errors e on e.stream = 'season/' || n.season
  where {in_season("n")}
)"""
"""Defines `errors` (each stream's last voiding), `named` (each code's name) and `seasons`.

Aliases: `n` the season, `k` its council's name, `e` its last voiding. `opened` is the position of
the season's first event, and `corrected` means that one of its events was voided.
"""

MEMBERS = f"""{SEASONS}, members as materialized (
  select * from (
    select n.season, m.unit, m.cluster, m.from_day, m.to_day, m.position as moved,
      (m.from_day <= n.ends_on and (m.to_day >= n.starts_on) is not false) is true as during,
      n.corrected or m.position > greatest(n.opened, m.admitted) as changed
    from seasons n cross join {{at}}member m
  ) m where during or changed
)"""
"""Adds `members`: the memberships during a season, and those a client may once have seen in it.

Aliases: `n` the season, `m` the membership. `during`: their dates overlap. `changed`: they may have
overlapped earlier, as the season was corrected or the membership changed after both were recorded.
"""

PLACED = f"""{MEMBERS}, placed as materialized (
  select p.*, m.cluster, c.name as cluster_name, m.wanted,
    greatest(p.renamed, m.moved, c.moved) as moved
  from (
    select n.season, n.season_name, n.council_code, n.council_name, n.rules, u.code as unit,
      u.name as unit_name, greatest(n.moved, u.moved) as renamed
    from seasons n cross join named u where u.is_unit offset 0
  ) p left join (
    select season, unit, bool_or(cluster = %(only_cluster)s) as wanted, max(moved) as moved,
      (array_agg(cluster order by from_day desc) filter (where during))[1] as cluster
    from members group by season, unit
  ) m using (season, unit) left join named c on c.code = m.cluster
)"""
"""Adds `placed`: every unit in every season, with its last cluster during that season.

Aliases: `p` pairs a season `n` with a unit `u`, `m` sums up its memberships, `c` names the cluster.
"""

CARDS = f"""{PLACED}, criteria as not materialized (
  select * from {{at}}criterion c where {in_season("c")}
), cards as materialized (
  select p.season, p.season_name, p.council_code, p.council_name, p.rules, p.unit, p.unit_name,
    p.cluster, p.cluster_name, p.wanted, k.criteria_set, k.version as criteria_version,
    c.name as criteria_cluster_name, k.full_marks, e.moved as corrected,
    greatest(p.moved, coalesce(k.position, e.moved), c.moved, v.moved) as moved
  from placed p
  left join {{at}}card_criteria k on k.season = p.season and k.unit = p.unit and {in_season("k")}
  left join errors e on e.stream = 'scorecard/' || p.season || '/' || p.unit
  left join named c on c.code = split_part(k.criteria_set, '/', 1)
  left join (
    select season, criteria_set, version, max(position) as moved from criteria group by 1, 2, 3
  ) v on (v.season, v.criteria_set, v.version) = (k.season, k.criteria_set, k.version)
)"""
"""Adds `cards`: the rows of `placed`, with the criteria set and version of the unit's scorecard.

Aliases: `k` the scorecard's criteria set (`<cluster>/<group>`), `e` the scorecard's last voiding,
`c` the name of the set's cluster, `v` the last change of that version's criteria.
"""

_STORED = "convert_from(state, 'UTF8')::jsonb"  # a stored event as JSON
OBJECTED = f"""objected as materialized (
  with recursive chain as (
    select notification_id as objection, notification_id as moved, true as stands,
      {_STORED} -> 'by' ->> 'body' as body, ({_STORED} -> 'facts' ->> 'entry')::int8 as entry
    from ledger.events where originator_id >= 'objection/' and originator_id < 'objection0'
      and topic = 'objection.raised.v1' and notification_id <= %(head)s
      and (({_STORED} ->> 'on')::date <= %(valid_on)s::date) is not false
    union all select objection, unnest(array(
      select at_position from reading.event where voids = moved and at_position <= %(head)s
    )), not stands, body, entry from chain
  )
  select e.stream, e.topic, coalesce(e.stands_at, e.at_position) as step, o.moved,
    case when stands then o.body end as body
  from (select distinct on (objection) * from chain order by objection, moved desc) o, lateral (
    select * from reading.event where at_position = any(array(
      select notification_id from ledger.events
      where recorded_at = (select recorded_at from ledger.events where notification_id = entry)
        and ({_STORED} -> 'act_from') is not distinct from (
          select {_STORED} -> 'act_from' from ledger.events where notification_id = entry)
        and ({_STORED} -> 'corrects' -> 'replaced' -> 0 is null
          or {_STORED} -> 'corrects' -> 'changes' -> 0 is not null)
    )) and (behalf = o.body
      or o.body is distinct from (select behalf from reading.event where at_position = entry))
    offset 0
  ) e
)"""
"""Defines `objected`: the events of each command to which an organisation (`body`) objected.

1. `chain` has each objection, then its voidings and restorations. Each flips `stands` (is valid).
2. `o` is the last link of each chain. If the objection is void, the result's `body` is null.
3. `e` expands the contested event (`entry`) to all events of its command, which share `recorded_at`
   and `act_from`. It leaves out the copies that a correction replayed unchanged. If `entry` was
   entered on the objector's behalf, it also leaves out the events that were not.

"""


def objectors(key: str) -> str:
    """Return a subquery `o` of the objectors in `objected`, grouped by the columns `key`."""
    return (
        f"(select {key}, max(moved) as moved, string_agg(distinct body, '; ' order by body)"
        f" as objected_by from objected group by {key}) o"
    )


SEASON_COLUMNS_SQL = "p.season_name, p.council_code, p.council_name, p.rules"
UNIT_COLUMNS_SQL = f"{SEASON_COLUMNS_SQL}, p.unit_name, p.cluster, p.cluster_name"


def criteria_set_columns(table: str) -> str:
    """Return the SQL columns that describe the criteria set; `table` is an alias of `cards`."""
    return (
        f"{table}.criteria_set, {table}.criteria_version, {table}.criteria_cluster_name"
        f" || ', nhóm ' || split_part({table}.criteria_set, '/', 2) as criteria_set_name"
    )


def criterion_join(table: str, code: str) -> str:
    """Return the join of a criterion, as `c`, in the version of a row of `cards`."""
    return (
        "left join criteria c on (c.season, c.criteria_set, c.version, c.criterion)"
        f" = ({table}.season, {table}.criteria_set, {table}.criteria_version, {code})"
    )
