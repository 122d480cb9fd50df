"""The feeds (tables that other systems copy) of points: `scores` and `standings`.

A row's `position` is that of the last event that changed any of its inputs (`moved` in the SQL).
`{at}` selects live or past read models. `sql.CARDS` defines `cards`, `seasons`, `named` (display
names) and `errors` (last voidings). Points have four layers: `self`, `review`, `agreed`, `council`.
Units rank by their uncapped total (`whole_sum`), or by the capped `figure` under the regulations in
`capped`, as a share of the scale. The column named by `present` is null only in deleted rows.
"""

# ruff: noqa: S608 — our own text

from ledger.aggregates.scorecard import (
    CardStage,
)
from ledger.kernel.terms import Layer
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    FeedColumn,
    day,
    declare_feed,
    flag,
    key,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    CLUSTER_NAME,
    CRITERIA_SET_COLUMNS,
    CRITERION_NAME,
    LAYER_NAME,
    SCORER_NAME,
    SEASON_COLUMNS,
    TYPE_NAME,
    UNIT_COLUMNS,
    UNIT_NAME,
    criterion_name_sql,
    name_column,
    scorer_name_sql,
)
from ledger.rulebook.formulas import LeafType
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.total_line import TOTAL_LINE

_CURRENT_POINTS = "coalesce(l.council, l.agreed, l.review, l.self)"
"""SQL for a criterion's current points: those of the last layer that has any."""
_APPLIES = "strpos(p.full_marks, ' ' || l.criterion || ' ') = 0"
"""SQL for whether a criterion applies: it is not among those for which the unit gets full marks."""

SCORES = declare_feed(
    "Điểm từng tiêu chí",
    "Một tiêu chí trên phiếu chấm điểm của một đơn vị trong một năm thi đua.",
    SEASON,
    UNIT,
    key(
        "criterion",
        "Mã tiêu chí; chỉ có nghĩa trong bộ tiêu chí của nó. Mã kết thúc bằng «._» là phần chưa "
        "chia theo tiêu chí của một mục hoặc của tổng điểm",
    ),
    text("type", "Mã cách chấm của tiêu chí", LeafType),
    points("max", "Điểm tối đa của tiêu chí"),
    text("scored_by", "Mã bên chấm tiêu chí"),
    points("self", "Điểm tự chấm"),
    points("review", "Điểm sau rà soát"),
    points("agreed", "Điểm đã thống nhất"),
    points("council", "Điểm của Hội đồng"),
    POSITION,
    *UNIT_COLUMNS,
    *CRITERIA_SET_COLUMNS,
    CRITERION_NAME,
    TYPE_NAME,
    SCORER_NAME,
    points("points", "Điểm hiện hành: của lớp điểm sau cùng đã có điểm ở tiêu chí này"),
    text("layer", "Mã lớp điểm của điểm hiện hành", Layer),
    LAYER_NAME,
    points(
        "lost",
        "Điểm bị mất: điểm tối đa trừ điểm hiện hành, không âm; với điểm trừ là số điểm "
        "bị trừ. Trống với điểm thưởng và tiêu chí không áp dụng",
    ),
    flag(
        "applies",
        "Tiêu chí áp dụng cho đơn vị; nếu không, đơn vị được tính trọn điểm (FULL_MARKS). "
        "Nếu bộ tiêu chí tính 0 điểm (ZERO) hoặc quy đổi (RESCALE) thì tiêu chí đó không có dòng",
    ),
    DELETED,
    present="type",
    # `l` is a criterion on the scorecard `p`, and `b` names its scorer. `lost` is the shortfall
    # from the maximum, or a penalty's size; it is null for a bonus, the total and an exemption.
    select=f"""{sql.CARDS}
      select l.season, l.unit, l.criterion, l.type, l.max, l.scored_by, l.self, l.review, l.agreed,
        l.council, greatest(l.position, p.moved, b.moved) as position, {sql.UNIT_COLUMNS_SQL},
        {sql.criteria_set_columns("p")}, {scorer_name_sql("l.scored_by")}, """
    f"""{_CURRENT_POINTS} as points,
        {criterion_name_sql("l.criterion")},
        case when l.council is not null then 'COUNCIL' when l.agreed is not null then 'AGREED'
          when l.review is not null then 'REVIEW' else 'SELF' end as layer,
        case when l.type = 'bonus' or l.criterion = '{TOTAL_LINE}' or not {_APPLIES} then null
          when l.type = 'penalty' then -{_CURRENT_POINTS} """
    f"""else greatest(l.max - {_CURRENT_POINTS}, 0) end as lost,
        {_APPLIES} as applies
      from {{at}}score_line l left join cards p on p.season = l.season and p.unit = l.unit
      left join named b on b.code = l.scored_by {sql.criterion_join("p", "l.criterion")}
      where {sql.in_season("l")} and {sql.CLUSTER_FILTER}""",
)

_RANKED = f"""
  select season, cluster, unit, case when ranks_by is not null and left_on is null
        and not exists (select from {{at}}member l where l.cluster = ranked.cluster
          and 'scorecard/' || ranked.season || '/' || l.unit = any(%(damaged)s::text[]))
      then rank() over (partition by season, cluster, left_on is null
        order by ranks_by desc nulls last) end as rank,
    stage, self, review, agreed, council, figure, layer, lacking, left_on, uncut, out_of, grade,
    max(moved) over (partition by season, cluster) as moved
  from (
    select distinct on (c.season, m.cluster, c.unit) c.season, m.cluster, c.unit,
      nullif(s.stage, 'EMPTY') as stage, s.self, s.review, s.agreed, s.council, s.figure,
      case when s.figure is not null then s.layer end as layer, s.lacking,
      nullif(s.whole_sum, s.figure) as uncut,
      round((case when n.regulation = any(%(capped)s) then s.figure else s.whole_sum end)
        ::numeric(40, 20) / s.scale, 16) as ranks_by,
      s.scale as out_of, g.facts::json ->> 'grade' as grade,
      case when s.unit = m.unit and m.to_day < n.ends_on then m.to_day end as left_on,
      max(greatest(s.position, m.position, n.position, g.position))
        over (partition by c.season, m.cluster, c.unit) as moved
    from {{at}}score c join {{at}}season n on n.season = c.season
    join {{at}}member m on m.unit = c.unit and (m.from_day <= n.ends_on) is not false
    left join {{at}}score s on s.season = c.season and s.unit = c.unit
      and m.from_day <= n.ends_on and (m.to_day >= n.starts_on) is not false
    left join {{at}}eligibility_fact g on g.season = c.season and g.unit = s.unit
      and starts_with(g.source, 'grade/')
    where {sql.in_season("c")} and {sql.in_cluster("m.cluster")}
    order by c.season, m.cluster, c.unit, s.unit nulls last, m.from_day desc
  ) ranked"""
"""SQL that ranks each cluster's units. No ranks are given if a member's scorecard is damaged.

`c` is any scorecard, `n` its season, `m` a membership of its unit, and `g` the unit's grade. `s` is
the scorecard again, but only if `m` overlaps the season; without it, the row is a deletion.
A unit that left (`left_on`) has no rank. `lacking` counts the criteria that await scoring.
A change to one unit may shift every rank, so `moved` is the greatest in the whole cluster.
"""
_PREVIOUS_SEASON = """
  select n.season, o.season as previous_season, o.name as previous_season_name,
    greatest(
      o.position, (select max(moved) from errors where starts_with(stream, 'season/'))
    ) as moved
  from seasons n left join lateral (
    select * from {at}season o where o.council = n.council_code and o.kind = n.kind
      and o.ends_on < n.starts_on
    order by o.ends_on desc, o.season desc limit 1
  ) o on true"""
"""SQL for each season's previous season, which only an error or a later season can displace."""


def _grade(rules: Regulation, code: str) -> str:
    return next((grade.name for grade in rules.grades if grade.code == code), code)


STANDINGS = declare_feed(
    "Tổng điểm và xếp hạng",
    "Một đơn vị có phiếu chấm điểm, trong một cụm, khối và một năm thi đua.",
    SEASON,
    key("cluster", "Mã cụm, khối"),
    UNIT,
    number("rank", "Hạng trong cụm, khối; trống nếu chưa đủ điểm hoặc đã rời cụm, khối"),
    text("stage", "Mã bước của phiếu chấm điểm", CardStage),
    points("self", "Tổng điểm tự chấm"),
    points("review", "Tổng điểm sau rà soát"),
    points("agreed", "Tổng điểm đã thống nhất"),
    points("council", "Tổng điểm của Hội đồng"),
    points("figure", "Tổng điểm hiện hành; là tạm tính khi lacking khác 0"),
    text("layer", "Mã lớp điểm của tổng điểm hiện hành", Layer),
    number("lacking", "Số tiêu chí còn chờ chấm, tạm tính theo điểm tự chấm", "tiêu chí"),
    day("left_on", "Ngày cuối ở cụm, khối, nếu đơn vị rời đi trong năm"),
    POSITION,
    points("uncut", "Tổng điểm trước khi giới hạn theo thang điểm, nếu khác tổng điểm hiện hành"),
    points("out_of", "Thang điểm của phiếu"),
    text("grade", "Mã mức xếp loại đã quyết định"),
    UNIT_NAME,
    CLUSTER_NAME,
    *SEASON_COLUMNS,
    *CRITERIA_SET_COLUMNS,
    name_column("stage", "Tên bước của phiếu chấm điểm"),
    LAYER_NAME,
    name_column("grade", "Tên mức xếp loại", _grade),
    FeedColumn("percent", "decimal", "Tổng điểm hiện hành so với thang điểm, làm tròn xuống", "%"),
    text(
        "previous_season",
        "Mã năm thi đua gần nhất trước đó, cùng hội đồng và cùng loại; trống nếu không có",
    ),
    text("previous_season_name", "Tên năm thi đua đó"),
    DELETED,
    present="stage",
    select=f"""{sql.CARDS}, ranks as materialized ({_RANKED}),
      earlier as materialized ({_PREVIOUS_SEASON})
      select r.*, greatest(r.moved, p.moved, c.moved, o.moved) as position, """
    f"""{sql.SEASON_COLUMNS_SQL},
        p.unit_name, c.name as cluster_name, {sql.criteria_set_columns("p")}, o.previous_season,
        o.previous_season_name,
        (floor(r.figure * 10000 / r.out_of) / 100)::numeric(9, 2) as percent
      from ranks r left join cards p on p.season = r.season and p.unit = r.unit
      left join named c on c.code = r.cluster left join earlier o on o.season = r.season""",
)
