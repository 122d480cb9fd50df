"""The feeds that other feeds refer to by code: `units`, `clusters` and `criteria`."""

# ruff: noqa: S608 — our own text

from typing import Any

from psycopg import Connection

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.cluster.terms import ClusterKind
from ledger.ledger import Ledger
from ledger.projections.past import Stood
from ledger.questions.reporting.feed_definitions import surroundings as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    Selected,
    day,
    declare,
    key,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    CLUSTER_NAME,
    CRITERION_NAME,
    OF_SEASON,
    OF_UNIT,
    SCORER_NAME,
    SET_NAME,
    TYPE_NAME,
    name_of,
    scorer,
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
"""The memberships in the clusters of each season's council, and those that may have been."""

UNITS = declare(
    "Đơn vị",
    "Một đơn vị là thành viên của một cụm, khối vào một ngày nào đó của năm thi đua.",
    SEASON,
    UNIT,
    *OF_UNIT,
    day("joined_on", "Ngày đầu ở cụm, khối đó"),
    day("left_on", "Ngày cuối ở cụm, khối đó, nếu đơn vị rời đi trong năm"),
    day("dissolved_on", "Ngày cuối đơn vị còn tồn tại, nếu đã giải thể hoặc sáp nhập"),
    POSITION,
    DELETED,
    present="joined_on",
    select=f"""{_TAKING_PART}
      select p.season, p.unit, {sql.OF_UNIT}, case when m.counts then m.from_day end as joined_on,
        case when not m.stays then m.to_day end as left_on, u.to_day as dissolved_on,
        greatest(p.moved, m.moved) as position
      from (
        select distinct on (season, unit) season, unit, counts, stays, from_day, to_day,
          max(moved) over (partition by season, unit) as moved
        from taking_part order by season, unit, counts is true desc, from_day desc
      ) m join placed p on p.season = m.season and p.unit = m.unit
      left join {{at}}unit u on u.unit = p.unit where {sql.WANTED}""",
)


def _add_leaders(
    ledger: Ledger, connection: Connection[Any], rows: list[Selected], source: Stood
) -> None:
    clusters = reckoning_on(ledger, connection, source).states(Cluster)
    for row in (row for row in rows if row["kind"]):
        for role in VIET_LEADS:
            unit = clusters[row["cluster"]].holder(role, row["ends_on"], row["season"])
            row.update({role.lower(): unit, f"{role.lower()}_name": row["names"].get(unit)})


CLUSTERS = declare(
    "Cụm, khối",
    "Một cụm, khối có thành viên trong một năm thi đua của hội đồng phụ trách.",
    SEASON,
    key("cluster", "Mã cụm, khối"),
    CLUSTER_NAME,
    text("kind", "Mã loại: cụm hay khối", ClusterKind),
    name_of("kind", "Cụm hay khối"),
    number("units", "Số thành viên vào ngày cuối của năm thi đua", "đơn vị"),
    day("ended_on", "Ngày cuối của cụm, khối, nếu đã giải thể"),
    *OF_SEASON,
    day("starts_on", "Ngày đầu của năm thi đua"),
    day("ends_on", "Ngày cuối của năm thi đua"),
    text("regulation", "Mã quy định áp dụng vào cuối năm thi đua"),
    name_of("regulation", "Tên quy định", lambda rules, _: rules.title),
    POSITION,
    DELETED,
    text("head", "Mã đơn vị là cụm, khối trưởng vào cuối năm thi đua; trống nếu không có"),
    text("head_name", "Tên mới nhất của đơn vị đó"),
    text("deputy", "Mã đơn vị là cụm, khối phó vào cuối năm thi đua; trống nếu không có"),
    text("deputy_name", "Tên mới nhất của đơn vị đó"),
    present="kind",
    select=f"""{_TAKING_PART}
      select m.*, c.name as cluster_name, {sql.OF_SEASON}, p.starts_on, p.ends_on,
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

CRITERIA = declare(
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
    *OF_SEASON,
    POSITION,
    DELETED,
    present="criterion_name",
    select=f"""{sql.SEASONS}
      select c.season, c.criteria_set, c.criterion, c.version as criteria_version, c.ordinal,
        case when c.version = c.latest then c.name end as criterion_name, c.parent, c.parent_name,
        c.type, c.max, c.scored_by, {scorer("c.scored_by")}, {sql.OF_SEASON},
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
