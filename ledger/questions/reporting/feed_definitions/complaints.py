"""The feed (exported table) `complaints`: the progress of each complaint about an award.

The SQL lists the complaints; `moved` is the position of the last event that changed a row, and
`placed` has each unit's cluster. The other columns come from folding each complaint's stream, where
`courses` are the first hearing and any appeal. A row whose `stage` is null counts as deleted.
"""

# ruff: noqa: S608 — our own text

from typing import Any

from psycopg import Connection

from ledger.aggregates.complaint import Complaint, ComplaintStage
from ledger.aggregates.complaint.terms import Effect, Finding
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    RawRow,
    day,
    declare_feed,
    flag,
    key,
    number,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    UNIT_COLUMNS,
    name_column,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.rulebook.complaints import Instance


def _add_complaint_progress(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add each complaint's stage, dates and outcome to its row."""
    histories = reckoning_on(ledger, connection, source).histories([r["stream"] for r in rows])
    for row in rows:
        state = Complaint.folded(row["stream"], histories[row["stream"]])
        if not (state.courses and state.matter and state.matter.unit == row["unit"]):
            row["stage"] = None
            continue
        received_on, last = state.courses[0].received_on, state.courses[-1]
        ended_on = (
            None if state.is_undecided else last.decided_on or last.refused_on or state.withdrawn_on
        )
        decision = next((r.facts for r in state.past if r.position == state.decided), None)
        row.update(
            stage=state.stage.value, is_open=state.is_undecided, instance=state.instance,
            complainant=state.matter.complainant, received_on=received_on, ended_on=ended_on,
            days=ended_on and max((ended_on - received_on).days, 0),
            found=decision and decision.found, effect=decision and decision.effect,
        )  # fmt: skip


COMPLAINTS = declare_feed(
    "Khiếu nại",
    "Một khiếu nại về quyết định khen thưởng của một đơn vị, ở lần giải quyết hiện tại.",
    SEASON,
    key("code", "Mã khiếu nại"),
    key("unit", "Mã đơn vị mà quyết định bị khiếu nại nói đến"),
    text("complainant", "Mã đơn vị khiếu nại; trống nếu là cá nhân"),
    text("stage", "Mã bước giải quyết", ComplaintStage),
    name_column("stage", "Tên bước giải quyết"),
    flag("is_open", "Còn chờ giải quyết"),
    text("instance", "Mã lần giải quyết", Instance),
    day("received_on", "Ngày nhận khiếu nại lần đầu"),
    day("ended_on", "Ngày giải quyết, không thụ lý hoặc rút; trống nếu chưa xong"),
    number("days", "Số ngày từ khi nhận lần đầu đến khi xong; trống nếu chưa xong", "ngày"),
    text("found", "Mã kết luận", Finding),
    name_column("found", "Tên kết luận"),
    text("effect", "Mã cách xử lý quyết định bị khiếu nại", Effect),
    name_column("effect", "Tên cách xử lý"),
    *UNIT_COLUMNS,
    POSITION,
    DELETED,
    present="stage",
    select=f"""{sql.PLACED}
      select c.*, greatest(c.moved, p.moved) as position, {sql.UNIT_COLUMNS_SQL}
      from (
        select distinct originator_id as stream, split_part(originator_id, '/', 2) as season,
          split_part(originator_id, '/', 3) as code,
          convert_from(state, 'UTF8')::jsonb -> 'facts' -> 'matter' ->> 'unit' as unit,
          max(notification_id) over (partition by originator_id) as moved
        from {sql.events_of("complaint")}
      ) c left join placed p on p.season = c.season and p.unit = c.unit
      where c.unit is not null and {sql.in_season("c")} and {sql.CLUSTER_FILTER}""",
    fill=_add_complaint_progress,
)
