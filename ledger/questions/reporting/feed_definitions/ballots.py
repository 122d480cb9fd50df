"""The feed `ballots`: every vote count on an award or a dispute, repeated votes too.

A feed is a table whose changes clients follow by position. The SQL finds the voting events in the
award and dispute streams; `_add_counts` then reads the counts from those events. A row without
`members` counts as deleted.

In the SQL, `placed` has each unit's cluster, `objected` the objections to events, and `errors` the
voidings in each stream. Their column `moved` is the position of their last change, so a row's
`position` rises whenever any of them changes. `head` is the last position to read.
"""

# ruff: noqa: S608 — our own text

from typing import Any

from psycopg import Connection

from ledger.aggregates.award import AwardBallotRecorded, Voters
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued
from ledger.aggregates.meeting import Meeting
from ledger.kernel.events import standing
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    FeedColumn,
    RawRow,
    day,
    declare_feed,
    flag,
    number,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    DOCUMENT_NUMBER,
    OBJECTED_BY,
    UNIT_COLUMNS,
    document_number,
    name_column,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.rulebook.regulation import Regulation

_TOPICS = tuple(
    e.topic for e in (AwardBallotRecorded, CouncilBallotRecorded, CouncilDecisionIssued)
)


def _add_counts(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add each event's vote count; a void event, or a decision without a count, has none."""
    streams = [*{row["stream"] for row in rows}]
    histories = reckoning_on(ledger, connection, source).histories(streams, undated=True)
    valid_events = {  # `standing` leaves out the voided events
        event.position: event for history in histories.values() for event in standing(history)
    }
    for row in rows:
        row.update(members=None, level=None, present=None)  # a deletion, unless a count is found
        if not (recorded := valid_events.get(row["event"])):
            continue
        facts = recorded.facts
        if isinstance(facts, AwardBallotRecorded):
            row.update(vars(facts))  # this event's fields are named like the feed's columns
        elif count := facts.ballot:  # the council's vote on a dispute; needs over half its members
            row.update(
                voters="COUNCIL", members=count.members, in_writing=count.in_writing,
                in_favour=count.votes_for, against=count.votes_against, blank=count.abstained,
                needed=count.members // 2 + 1, met=count.has_passed,
            )  # fmt: skip
        row.update(
            day=recorded.on, meeting=facts.meeting and Meeting.part(facts.meeting, "meeting")
        )
        row["document_number"] = facts.document and document_number(facts.document.printed)


BALLOTS = declare_feed(
    "Bỏ phiếu",
    "Một lần bỏ phiếu về khen thưởng của một đơn vị, hoặc về một ý kiến. Bỏ phiếu lại thì thêm "
    "dòng. Thiếu người dự, sai số thành viên: xem luồng findings.",
    SEASON,
    FeedColumn("event", "integer", "Số thứ tự của sự kiện trong sổ", key=True),
    text("unit", "Mã đơn vị được xét, hoặc đơn vị nêu ý kiến"),
    text("level", "Mã hình thức khen thưởng; trống nếu biểu quyết về ý kiến"),
    name_column("level", "Tên hình thức khen thưởng", Regulation.award_name),
    text("dispute", "Mã ý kiến"),
    text("voters", "Mã nơi bỏ phiếu", Voters),
    name_column("voters", "Tên nơi bỏ phiếu"),
    day("day", "Ngày có hiệu lực"),
    text("meeting", "Mã cuộc họp"),
    number("members", "Tổng số thành viên, như đã ghi"),
    number("present", "Số có mặt; trống nếu biểu quyết về ý kiến"),
    number("in_writing", "Số gửi ý kiến bằng văn bản"),
    number("in_favour", "Số phiếu đồng ý"),
    number("against", "Số phiếu không đồng ý"),
    number("blank", "Số phiếu trắng"),
    number("needed", "Số phiếu đồng ý cần có"),
    flag("met", "Đủ số phiếu đồng ý, chưa xét số dự họp"),
    DOCUMENT_NUMBER,
    *UNIT_COLUMNS,
    POSITION,
    OBJECTED_BY,
    DELETED,
    present="members",
    # `s` is an award or dispute stream, `v` a vote in it, and `o` the objectors to that vote, found
    # by its sort position. A voided dispute has lost its unit, so it bypasses the cluster filter.
    select=f"""{sql.PLACED}, {sql.OBJECTED}
      select s.*, v.notification_id as event, {sql.UNIT_COLUMNS_SQL},
        greatest(v.notification_id, e.moved, p.moved, o.moved) as position, o.objected_by
      from (
        select season, unit, null as dispute, 'award/' || season || '/' || unit as stream
        from placed
        union select season, raised_by, code, 'dispute/' || season || '/' || code from {{at}}dispute
      ) s join ledger.events v on v.originator_id = s.stream and v.topic in {_TOPICS}
      left join placed p on p.season = s.season and p.unit = s.unit
      left join {sql.objectors("topic, step")} on o.topic = v.topic and o.step = coalesce(
        (select stands_at from reading.event where at_position = v.notification_id),
        v.notification_id)
      left join errors e on e.stream = s.stream
      where {sql.in_season("s")} and v.notification_id <= %(head)s
        and ({sql.CLUSTER_FILTER} or s.dispute is not null and e.moved is not null)""",
    fill=_add_counts,
)
