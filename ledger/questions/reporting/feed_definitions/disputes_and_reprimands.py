"""The feeds `disagreements` (disputed points) and `reprimands` (documents that cost points).

A feed is a table that other systems copy incrementally, by the journal position of each row's last
change. Each definition lists its columns, a `select` on the read models, and a `fill` function that
computes the other columns from events. The column named by `present` is null only in deleted rows.

In the SQL, `moved` is the position of the last event that changed an input, and a row's `position`
is the greatest of these. `{at}` becomes the prefix of the live or past read models. The `sql`
fragments define `errors` (each stream's last voiding), `placed` and `cards` (a unit's cluster and
scorecard). `on_line` lists the disputes about the same criterion of a unit, which share its refund.
"""

# ruff: noqa: S608 — our own text

from typing import Any

from psycopg import Connection

from ledger.aggregates.dispute import Dispute, DisputeStage
from ledger.aggregates.dispute.terms import Escalator, Kind, Outcome
from ledger.aggregates.reprimand import ReprimandKind
from ledger.kernel.events import STREAMS
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.projections.reprimand_account import DeductedBy
from ledger.questions.disagreements.ending import ENDINGS, ending_of, points_returned
from ledger.questions.disagreements.figures_by_date import dispute_by_date
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    RawRow,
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
    DOCUMENT_NUMBER,
    OBJECTED_BY,
    SEASON_COLUMNS,
    UNIT_COLUMNS,
    UNIT_NAME,
    criterion_name_sql,
    document_number,
    name_column,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.questions.scoring.reprimand_states import PaperState
from ledger.questions.scoring.reprimands import reprimands_in


def _add_endings(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add each disagreement's points by date, its ending, and the points that it gave back."""
    reckoning = reckoning_on(ledger, connection, source)
    live_rows = [row for row in rows if row["stage"]]  # the others are deletions
    histories = reckoning.histories([*{stream for row in live_rows for stream in row["on_line"]}])
    states = {stream: Dispute.folded(stream, history) for stream, history in histories.items()}
    for row in live_rows:
        stream = Dispute.stream_id(row["season"], row["code"])
        state = dispute_by_date(reckoning, states[stream])
        ending = ending_of(reckoning, state)
        refunds = points_returned(reckoning, (states[other] for other in row["on_line"]))
        days_open = max((ending.on - row["raised_on"]).days, 0) if ending.on else None
        # Show the council's outcome only if that is how the present round ended.
        outcome = state.outcome if state.outcome == ending.code else None
        row.update(
            ending=ending.code, ended_on=ending.on, days=days_open, outcome=outcome,
            points_returned=refunds.get(stream), figure=state.figure, claimed=state.claimed,
        )  # fmt: skip


DISAGREEMENTS = declare_feed(
    "Ý kiến không thống nhất",
    "Một ý kiến không thống nhất, ở vòng giải quyết hiện tại.",
    SEASON,
    key("code", "Mã ý kiến"),
    text("stage", "Mã bước giải quyết", DisputeStage),
    number("round", "Vòng giải quyết"),
    text("kind", "Mã loại ý kiến", Kind),
    text("raised_by", "Mã đơn vị nêu ý kiến"),
    text("unit", "Mã đơn vị mà ý kiến nói đến"),
    text("criterion", "Mã tiêu chí mà ý kiến nói đến"),
    points("figure", "Điểm bị phản đối"),
    points("claimed", "Điểm mà tiêu chí được đề nghị có; số điểm đòi thêm là claimed trừ figure"),
    text("escalated_by_role", "Mã vai trò của bên báo cáo lên Hội đồng", Escalator),
    text(
        "outcome",
        "Mã quyết định của Hội đồng ở vòng này; mọi cách kết thúc thì xem ending",
        Outcome,
    ),
    day("raised_on", "Ngày nêu ý kiến"),
    day("settled_on", "Ngày thống nhất trong cụm, khối"),
    day("escalated_on", "Ngày báo cáo Hội đồng"),
    day("decided_on", "Ngày Hội đồng quyết định"),
    day("notified_on", "Ngày thông báo quyết định"),
    POSITION,
    text("raised_by_name", "Tên đơn vị nêu ý kiến"),
    UNIT_NAME,
    text("cluster", "Mã cụm, khối sau cùng của đơn vị nêu ý kiến trong năm thi đua"),
    CLUSTER_NAME,
    *SEASON_COLUMNS,
    *CRITERIA_SET_COLUMNS,
    CRITERION_NAME,
    name_column("stage", "Tên bước giải quyết"),
    name_column("kind", "Tên loại ý kiến"),
    name_column("escalated_by_role", "Tên bên báo cáo lên Hội đồng"),
    name_column("outcome", "Tên kết quả giải quyết"),
    text("settled_by", "Mã nơi ghi là đã thống nhất; khác raised_by là đơn vị không tự ghi"),
    OBJECTED_BY,
    text("ending", "Mã kết quả", ENDINGS),
    name_column("ending", "Tên kết quả; mở lại, trả lại là chưa xong"),
    day("ended_on", "Ngày thống nhất, rút hoặc quyết định; trống nếu chưa xong"),
    number("days", "Số ngày từ lần nêu đầu đến khi xong; trống nếu chưa xong", "ngày"),
    points(
        "points_returned",
        "Điểm của tiêu chí khi ý kiến xong trừ điểm bị phản đối, không kể phần đã tính cho ý kiến "
        "khác về cùng tiêu chí, nên cộng được các dòng; trống nếu chưa xong, không về một tiêu "
        "chí, hoặc thống nhất mà không ghi điểm và phiếu chưa đổi",
    ),
    DELETED,
    present="stage",
    # A voided disagreement's row has lost its unit, so it is sent whatever the cluster filter.
    # It has lost its criterion too, so all of the season's rows about criteria are sent again.
    # `d` is the dispute, `p` the scorecard of the unit that raised it, and `k` the disputed one.
    # Any event on that one (`s`) may be a late entry that changes the disputed points.
    select=f"""{sql.CARDS}, {sql.OBJECTED}, lines as materialized (
        select season, code, max(position) over line as moved,
          array_agg('dispute/' || season || '/' || code) over line as on_line
        from {{at}}dispute d where {sql.in_season("d")}
        window line as (partition by season, coalesce(unit || '/' || criterion, code))
      ), voided as materialized (
        select split_part(stream, '/', 2) as season, max(moved) as moved from errors
        where starts_with(stream, 'dispute/') group by 1
      )
      select d.season, d.code, stage, round, d.kind, raised_by, d.unit, d.criterion, figure,
        claimed, escalated_by_role, outcome, raised_on, settled_on, escalated_on, decided_on,
        notified_on, l.on_line,
        greatest(l.moved, v.moved, p.moved, k.moved, k.corrected, o.moved, e.moved, s.position)
          as position,
        {sql.SEASON_COLUMNS_SQL}, settled_by, o.objected_by,
        p.unit_name as raised_by_name, p.cluster, p.cluster_name, {sql.criteria_set_columns("k")},
        case when d.unit is not null then k.unit_name end as unit_name,
        {criterion_name_sql("d.criterion")}
      from {{at}}dispute d left join cards p on p.season = d.season and p.unit = d.raised_by
      left join cards k on k.season = d.season and k.unit = coalesce(d.unit, d.raised_by)
      left join {sql.objectors("stream")} on o.stream = 'dispute/' || d.season || '/' || d.code
      left join errors e on e.stream = 'dispute/' || d.season || '/' || d.code
      join lines l on l.season = d.season and l.code = d.code
      left join (select season, unit, position from {{at}}score) s
        on s.season = d.season and s.unit = d.unit and d.criterion is not null
      left join voided v on v.season = d.season and d.criterion is not null
      {sql.criterion_join("k", "d.criterion")}
      where {sql.in_season("d")} and ({sql.CLUSTER_FILTER} or e.moved is not null)""",
    fill=_add_endings,
)


def _add_costs(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add each reprimand's state, and the points that it cost the unit, to its row."""
    live_rows = [row for row in rows if row["kind"]]  # the others are deletions
    row_by_key = {(row["season"], row["batch"], row["code"], row["unit"]): row for row in live_rows}
    for season in {row["season"] for row in live_rows}:
        reckoning = reckoning_on(ledger, connection, source)
        units = {row["unit"] for row in live_rows if row["season"] == season}
        for view in reprimands_in(reckoning, season, units):
            # The `application` is the deduction from the scorecard; a duplicate row shows none.
            application = None if view.duplicate_of else view.application
            row = row_by_key.get((season, view.batch, view.code, view.unit))
            if row and view.season == season:  # the list may include other seasons' batches
                row.update(
                    document_number=document_number(row["printed"], row["number"], row["symbol"]),
                    issuer=view.document.issuer, state=view.state, belongs_to=view.belongs_to,
                    deducted_by=application and application.by,
                    points_lost=view.points_lost, points_returned=view.points_returned,
                    points_least=view.points_least, points_most=view.points_most,
                )  # fmt: skip


REPRIMANDS = declare_feed(
    "Văn bản phê bình, nhắc nhở",
    "Một đơn vị được nêu trong một văn bản phê bình, nhắc nhở. Văn bản nêu ba đơn vị có ba dòng.",
    SEASON,
    key("batch", "Mã đợt chuyển văn bản"),
    key("code", "Mã văn bản trong đợt"),
    UNIT,
    text("kind", "Mã loại văn bản", ReprimandKind),
    name_column("kind", "Phê bình hay nhắc nhở"),
    text("month", "Tháng của đợt, như 2024-11"),
    day("sent_on", "Ngày chuyển đợt văn bản"),
    DOCUMENT_NUMBER,
    day("issued_on", "Ngày ban hành văn bản"),
    flag("by_organiser", "Văn bản của cơ quan tổ chức thi đua; của nơi khác thì không trừ điểm"),
    flag("withdrawn", "Văn bản đã bị thu hồi"),
    *UNIT_COLUMNS,
    POSITION,
    OBJECTED_BY,
    text("issuer", "Tên cơ quan ban hành, như đã ghi; trống nếu không ghi"),
    text("state", "Mã tình trạng; DUPLICATE là văn bản đã có ở dòng khác", PaperState),
    name_column("state", "Tên tình trạng"),
    text("belongs_to", "Mã năm thi đua theo ngày của văn bản; season là năm của đợt chuyển"),
    text("deducted_by", "Mã bên trừ điểm; trống nếu chưa trừ", DeductedBy),
    name_column("deducted_by", "Tên bên trừ điểm"),
    points(
        "points_lost",
        "Điểm đơn vị mất vì văn bản, dù ai trừ, đã bớt phần trả lại. Điểm không rõ của văn bản "
        "nào được tính một lần, ở văn bản sớm nhất",
    ),
    points("points_returned", "Điểm đã trả lại khi thu hồi văn bản, hoặc khi tiêu chí về điểm cũ"),
    points("points_least", "Điểm chắc chắn còn mất vì văn bản"),
    points("points_most", "Điểm nhiều nhất có thể còn mất vì văn bản; không cộng các dòng"),
    DELETED,
    present="kind",
    # `r` is a reprimand of one unit, and `s` the last change to any of that unit's scorecards.
    select=f"""{sql.PLACED}, {sql.OBJECTED}
      select r.season, batch, code, r.unit, kind, month, sent_on, printed, number, symbol,
        issued_on, by_organiser, withdrawn, o.objected_by, {sql.UNIT_COLUMNS_SQL},
        greatest(p.moved, o.moved, s.moved, (select max(position) from {{at}}season),
          (select max(notification_id) from {sql.events_of("reprimand")})) as position
      from {{at}}reprimand r left join placed p on p.season = r.season and p.unit = r.unit
      left join (
        select unit as scored, max(position) as moved from (
          select unit, position from {{at}}score
          union all select split_part(stream, '/', 3), moved from errors
          where starts_with(stream, 'scorecard/')
        ) x group by unit
      ) s on scored = r.unit
      left join {sql.objectors("stream")} on o.stream = 'reprimand/' || r.season || '/' || batch
      where {sql.in_season("r")} and {sql.CLUSTER_FILTER}""",
    fill=_add_costs,
)._replace(across_seasons=(*STREAMS,))
