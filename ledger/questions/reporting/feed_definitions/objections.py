"""The feeds of what speaks against points: `disagreements` and `reprimands`."""

# ruff: noqa: S608 — our own text

from typing import Any

from psycopg import Connection

from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.dispute.terms import Escalator, Kind, Outcome
from ledger.aggregates.reprimand import ReprimandKind
from ledger.ledger import Ledger
from ledger.projections.past import Stood
from ledger.questions.reporting.feed_definitions import surroundings as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    POSITION,
    SEASON,
    UNIT,
    Selected,
    day,
    declare,
    flag,
    key,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    CLUSTER_NAME,
    CRITERION_NAME,
    DOCUMENT_NUMBER,
    OBJECTED_BY,
    OF_SEASON,
    OF_SET,
    OF_UNIT,
    UNIT_NAME,
    document_number,
    listed,
    name_of,
)

DISAGREEMENTS = declare(
    "Ý kiến không thống nhất",
    "Một ý kiến không thống nhất, ở vòng giải quyết hiện tại.",
    SEASON,
    key("code", "Mã ý kiến"),
    text("stage", "Mã bước giải quyết"),
    number("round", "Vòng giải quyết"),
    text("kind", "Mã loại ý kiến"),
    text("raised_by", "Mã đơn vị nêu ý kiến"),
    text("unit", "Mã đơn vị mà ý kiến nói đến"),
    text("criterion", "Mã tiêu chí mà ý kiến nói đến"),
    points("figure", "Điểm bị phản đối"),
    points("claimed", "Điểm được đề nghị"),
    text("escalated_by_role", "Mã vai trò của bên báo cáo lên Hội đồng"),
    text("outcome", "Mã kết quả giải quyết"),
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
    *OF_SEASON,
    *OF_SET,
    CRITERION_NAME,
    name_of("stage", "Tên bước giải quyết", listed(DisputeStage)),
    name_of("kind", "Tên loại ý kiến", listed(Kind)),
    name_of("escalated_by_role", "Tên bên báo cáo lên Hội đồng", listed(Escalator)),
    name_of("outcome", "Tên kết quả giải quyết", listed(Outcome)),
    text("settled_by", "Mã nơi ghi là đã thống nhất; khác raised_by là đơn vị không tự ghi"),
    OBJECTED_BY,
    present="stage",
    # One that was declared an error no longer says whose it was, so every cluster hears of it.
    select=f"""{sql.CARDS}, {sql.OBJECTED}
      select d.season, d.code, stage, round, d.kind, raised_by, d.unit, d.criterion, figure,
        claimed, escalated_by_role, outcome, raised_on, settled_on, escalated_on, decided_on,
        notified_on, greatest(d.position, p.moved, k.moved, o.moved) as position, {sql.OF_SEASON},
        settled_by, o.objected_by,
        p.unit_name as raised_by_name, p.cluster, p.cluster_name, {sql.of_set("k")},
        case when d.unit is not null then k.unit_name end as unit_name, c.name as criterion_name
      from {{at}}dispute d left join cards p on p.season = d.season and p.unit = d.raised_by
      left join cards k on k.season = d.season and k.unit = coalesce(d.unit, d.raised_by)
      left join {sql.objectors("stream")} on o.stream = 'dispute/' || d.season || '/' || d.code
      left join errors e on e.stream = 'dispute/' || d.season || '/' || d.code
      {sql.criterion_of("k", "d.criterion")}
      where {sql.in_season("d")} and ({sql.WANTED} or e.moved is not null)""",
)


def _add_numbers(
    _ledger: Ledger, _connection: Connection[Any], rows: list[Selected], _among: Stood
) -> None:
    for row in rows:
        row["document_number"] = document_number(row["printed"], row["number"], row["symbol"])


REPRIMANDS = declare(
    "Văn bản phê bình, nhắc nhở",
    "Một đơn vị được nêu trong một văn bản phê bình, nhắc nhở. Điểm bị trừ có ở luồng changes.",
    SEASON,
    key("batch", "Mã đợt chuyển văn bản"),
    key("code", "Mã văn bản trong đợt"),
    UNIT,
    text("kind", "Mã loại văn bản"),
    name_of("kind", "Phê bình hay nhắc nhở", listed(ReprimandKind)),
    text("month", "Tháng của đợt, như 2024-11"),
    day("sent_on", "Ngày chuyển đợt văn bản"),
    DOCUMENT_NUMBER,
    day("issued_on", "Ngày ban hành văn bản"),
    flag("by_organiser", "Văn bản của cơ quan tổ chức thi đua; của nơi khác thì không trừ điểm"),
    flag("withdrawn", "Văn bản đã bị thu hồi"),
    *OF_UNIT,
    POSITION,
    OBJECTED_BY,
    present="kind",
    select=f"""{sql.PLACED}, {sql.OBJECTED}
      select r.season, batch, code, r.unit, kind, month, sent_on, printed, number, symbol,
        issued_on, by_organiser, withdrawn, greatest(r.position, p.moved, o.moved) as position,
        o.objected_by, {sql.OF_UNIT}
      from {{at}}reprimand r left join placed p on p.season = r.season and p.unit = r.unit
      left join {sql.objectors("stream")} on o.stream = 'reprimand/' || r.season || '/' || batch
      where {sql.in_season("r")} and {sql.WANTED}""",
    fill=_add_numbers,
)
