"""The feeds that other feeds refer to by code: `units`, `clusters` and `criteria`.

A feed lists read-model rows in the order of their last change, so that another system can keep a
copy up to date. In the SQL, `moved` is the position of the last event that changed an input of a
row; the greatest of them is the row's `position`. A row that no longer applies must still be
returned, as a deletion: then the column named by `present` is null.

`{at}` is a table prefix that selects the live or a past read model. `sql_fragments` defines
`seasons`, `members`, `named` (each code's name), `errors` (each stream's last voiding) and `placed`
(each unit's last cluster in a season).
"""

# ruff: noqa: S608 — our own text

from typing import Any

from psycopg import Connection

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.cluster.terms import ClusterKind
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    RawRow,
    day,
    declare_feed,
    key,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    CLUSTER_NAME,
    CRITERION_NAME,
    SCORER_NAME,
    SEASON_COLUMNS,
    SET_NAME,
    TYPE_NAME,
    UNIT_COLUMNS,
    name_column,
    scorer_name_sql,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.rulebook.formulas import LeafType
from ledger.rulebook.leadership import VIET_LEADS

_TAKING_PART = f"""{sql.PLACED}, taking_part as materialized (
  select m.season, m.unit, m.cluster, m.from_day, m.to_day, c.kind, c.to_day as ended_on,
    m.during and c.council = n.council_code as counts,
    (m.to_day >= n.ends_on) is not false as stays,
    greatest(m.moved, n.moved, k.moved, case when not m.during then n.corrected_at end) as moved
  from members m join seasons n on n.season = m.season
  left join {{at}}cluster c on c.cluster = m.cluster left join named k on k.code = m.cluster
  left join errors e on e.stream = 'cluster/' || m.cluster
  where c.council = n.council_code or n.corrected or e.moved is not null
)"""
"""The memberships in the clusters of each season's council, and those a client may once have seen.

`counts`: the membership is in that season and council. `stays`: it lasts to the season's end.
`m` is the membership, `n` the season, `c` the cluster, `k` its name and `e` its last voiding.
"""

UNITS = declare_feed(
    "Đơn vị",
    "Một đơn vị là thành viên của một cụm, khối vào một ngày nào đó của năm thi đua.",
    SEASON,
    UNIT,
    *UNIT_COLUMNS,
    day("joined_on", "Ngày đầu ở cụm, khối đó"),
    day("left_on", "Ngày cuối ở cụm, khối đó, nếu đơn vị rời đi trong năm"),
    day("dissolved_on", "Ngày cuối đơn vị còn tồn tại, nếu đã giải thể hoặc sáp nhập"),
    POSITION,
    DELETED,
    present="joined_on",
    # `m` is the unit's latest membership that counts; if none counts, the row is a deletion.
    select=f"""{_TAKING_PART}
      select p.season, p.unit, {sql.UNIT_COLUMNS_SQL}, """
    f"""case when m.counts then m.from_day end as joined_on,
        case when not m.stays then m.to_day end as left_on, u.to_day as dissolved_on,
        greatest(p.moved, m.moved) as position
      from (
        select distinct on (season, unit) season, unit, counts, stays, from_day, to_day,
          max(moved) over (partition by season, unit) as moved
        from taking_part order by season, unit, counts is true desc, from_day desc
      ) m join placed p on p.season = m.season and p.unit = m.unit
      left join {{at}}unit u on u.unit = p.unit where {sql.CLUSTER_FILTER}""",
)


def _add_leaders(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add each cluster's head and deputy on the season's last day; deleted rows are skipped."""
    clusters = reckoning_on(ledger, connection, source).states(Cluster)
    for row in (row for row in rows if row["kind"]):
        for role in VIET_LEADS:
            unit = clusters[row["cluster"]].holder(role, row["ends_on"], row["season"])
            row.update({role.lower(): unit, f"{role.lower()}_name": row["names"].get(unit)})


CLUSTERS = declare_feed(
    "Cụm, khối",
    "Một cụm, khối có thành viên trong một năm thi đua của hội đồng phụ trách.",
    SEASON,
    key("cluster", "Mã cụm, khối"),
    CLUSTER_NAME,
    text("kind", "Mã loại: cụm hay khối", ClusterKind),
    name_column("kind", "Cụm hay khối"),
    number("units", "Số thành viên vào ngày cuối của năm thi đua", "đơn vị"),
    day("ended_on", "Ngày cuối của cụm, khối, nếu đã giải thể"),
    *SEASON_COLUMNS,
    day("starts_on", "Ngày đầu của năm thi đua"),
    day("ends_on", "Ngày cuối của năm thi đua"),
    text("regulation", "Mã quy định áp dụng vào cuối năm thi đua"),
    name_column("regulation", "Tên quy định", lambda rules, _: rules.title),
    POSITION,
    DELETED,
    text("head", "Mã đơn vị là cụm, khối trưởng vào cuối năm thi đua; trống nếu không có"),
    text("head_name", "Tên mới nhất của đơn vị đó"),
    text("deputy", "Mã đơn vị là cụm, khối phó vào cuối năm thi đua; trống nếu không có"),
    text("deputy_name", "Tên mới nhất của đơn vị đó"),
    present="kind",
    # `m` sums up a cluster's memberships in the season `p`. `s` is the cluster's last event, which
    # may have changed its leaders; `_add_leaders` looks them up in `names`, the members' names.
    select=f"""{_TAKING_PART}
      select m.*, c.name as cluster_name, {sql.SEASON_COLUMNS_SQL}, p.starts_on, p.ends_on,
        p.rules as regulation, greatest(m.moved, s.moved) as position
      from (
        select season, cluster, max(kind) filter (where counts) as kind, max(ended_on) as ended_on,
          count(distinct unit) filter (where counts and stays) as units,
          json_object_agg(unit, u.name) as names, max(greatest(t.moved, u.moved)) as moved
        from taking_part t left join named u on u.code = t.unit
        where {sql.in_cluster("cluster")} group by season, cluster
      ) m join seasons p on p.season = m.season left join named c on c.code = m.cluster
      left join (
        select originator_id, max(notification_id) as moved from {sql.events_of("cluster")}
        group by 1
      ) s on s.originator_id = 'cluster/' || m.cluster""",
    fill=_add_leaders,
)

CRITERIA = declare_feed(
    "Tiêu chí",
    "Một tiêu chí hoặc một nhóm tiêu chí, theo lần ban hành mới nhất của bộ tiêu chí.",
    SEASON,
    key("criteria_set", "Mã bộ tiêu chí: mã cụm, khối và mã nhóm"),
    key("criterion", "Mã tiêu chí"),
    CRITERION_NAME,
    SET_NAME,
    number("criteria_version", "Lần ban hành mới nhất của bộ tiêu chí"),
    number("ordinal", "Thứ tự trong bảng, từ 1"),
    text("parent", "Mã nhóm tiêu chí ở ngay trên"),
    text("parent_name", "Tên nhóm tiêu chí ở ngay trên"),
    text("type", "Mã cách chấm; trống với nhóm tiêu chí, vốn không có điểm riêng", LeafType),
    TYPE_NAME,
    points("max", "Điểm tối đa; với điểm trừ là số điểm bị trừ nhiều nhất"),
    text("scored_by", "Mã bên chấm tiêu chí"),
    SCORER_NAME,
    text("cluster", "Mã cụm, khối ban hành"),
    CLUSTER_NAME,
    *SEASON_COLUMNS,
    POSITION,
    DELETED,
    present="criterion_name",
    # `c` is a criterion's newest named version; it is a deletion unless that is its set's `latest`.
    # A set's code is `<cluster>/<group>`. `k` names that cluster, and `b` the criterion's scorer.
    select=f"""{sql.SEASONS}
      select c.season, c.criteria_set, c.criterion, c.version as criteria_version, c.ordinal,
        case when c.version = c.latest then c.name end as criterion_name, c.parent, c.parent_name,
        c.type, c.max, c.scored_by, {scorer_name_sql("c.scored_by")}, {sql.SEASON_COLUMNS_SQL},
        split_part(c.criteria_set, '/', 1) as cluster, k.name as cluster_name,
        k.name || ', nhóm ' || split_part(c.criteria_set, '/', 2) as criteria_set_name,
        greatest(c.moved, p.moved, k.moved, b.moved) as position
      from (
        select distinct on (season, criteria_set, criterion) *, max(position) over whole as moved,
          max(version) filter (where name is not null) over whole as latest
        from {{at}}criterion c
        where {sql.in_season("c")} and {sql.in_cluster("split_part(criteria_set, '/', 1)")}
        window whole as (partition by season, criteria_set)
        order by season, criteria_set, criterion, name is null, version desc
      ) c left join seasons p on p.season = c.season left join named b on b.code = c.scored_by
      left join named k on k.code = split_part(c.criteria_set, '/', 1)""",
)
