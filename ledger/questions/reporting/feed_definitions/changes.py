"""The feed `changes`: every change of a line of a scorecard.

The list of events says which lines an event set; what it set them to is read from the journal. A
first self-score changes nothing and has no rows. A declaration of error moves all rows of its card,
because it can take a change away, bring one back, or put one into another layer.
"""

# ruff: noqa: S608 — our own text

from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import Any

from psycopg import Connection

from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import SETTING_TOPICS, LineMovement, lines_set, movements
from ledger.journal.mapper import decode
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, standing
from ledger.ledger import Ledger
from ledger.projections.past import Stood
from ledger.projections.versions import FactVersions
from ledger.questions.reporting.feed_definitions import surroundings as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    POSITION,
    SEASON,
    UNIT,
    FeedColumn,
    Selected,
    day,
    declare,
    key,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    CRITERION_NAME,
    LAYER_NAME,
    OBJECTED_BY,
    OF_SET,
    OF_UNIT,
    document_number,
    name_of,
)

_SUBMITTED = SelfScoreSubmitted.topic
_BY_HISTORY = {ReprimandApplied.topic, ReprimandReversed.topic}
"""The events whose changes depend on all earlier ones."""
_STORED = f"""
  select topic, state, notification_id from ledger.events where notification_id = any(%s)
  union all select e.* from unnest(%s::text[], %s::int8[]) w (stream, first), lateral (
    select topic, state, notification_id from ledger.events
    where originator_id = w.stream and notification_id <= %s and originator_version >= coalesce((
      select max(originator_version) from ledger.events
      where originator_id = w.stream and topic = '{_SUBMITTED}' and notification_id < w.first
    ), 0) offset 0
  ) e order by 3"""
"""Single events, and cards from the last self-score before a position; it begins a card anew."""
_TOPICS = ", ".join(f"'{topic}'" for topic in SETTING_TOPICS)
_CARD = "'scorecard/' || p.season || '/' || p.unit"

Change = tuple[AnyRecorded, LineMovement]


def _changes(stream: str, history: Sequence[AnyRecorded]) -> Iterator[Change]:
    """Yield the changes that count; a self-score sent again changes the lines that differ."""
    counting = {recorded.position for recorded in standing(history)}
    own: dict[str, Decimal] = {}
    for recorded, moves in movements(stream, history):
        if recorded.position not in counting:
            continue
        if recorded.topic != _SUBMITTED:
            yield from ((recorded, move) for move in moves)
            own |= {move.criterion: move.after for move in moves if move.layer == "SELF"}
            continue
        for move in moves:
            if own and (before := own.get(move.criterion)) != move.after:
                yield recorded, move._replace(before=before)
        own = {move.criterion: move.after for move in moves}


def _add_changes(
    ledger: Ledger, connection: Connection[Any], rows: list[Selected], among: Stood
) -> None:
    """Add what the events say. Of a card's history, only what its rows depend on is read."""
    whole = {row["stream"] for row in rows if row["corrected"] or row["topic"] in _BY_HISTORY}
    resent = {row["stream"] for row in rows if row["topic"] == _SUBMITTED} - whole
    first = dict.fromkeys(whole, 0)
    for row in (row for row in rows if row["stream"] in resent):
        first[row["stream"]] = min(row["event"], first.get(row["stream"], row["event"]))
    single = {row["event"] for row in rows if row["stream"] not in first}
    asked = [*single], [*first], [*first.values()], among.params["head"]
    stored = connection.execute(_STORED, asked, binary=True, prepare=False)
    changes: list[Change] = []
    histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in first}
    for topic, state, position in stored:
        recorded = decode(topic, state)
        if position in single:
            changes += [(recorded, move) for move in lines_set(recorded.facts)]
        else:
            histories[recorded.stream].append(recorded)
    for stream, history in histories.items():
        changes += _changes(stream, history)
    moves = {(recorded.position, move.criterion): move for recorded, move in changes}
    events = {recorded.position: recorded for recorded, _ in changes}
    versions = FactVersions(r for history in histories.values() for r in history)
    of_events = {at: _columns(ledger, r, versions.typed(r)) for at, r in events.items()}
    for row in rows:
        move = moves.get((row["event"], row["criterion"]))
        row["to_points"] = move and move.after
        if move:
            row.update(of_events[row["event"]], from_points=move.before, layer=move.layer)
            row["difference"] = None if move.before is None else move.after - move.before


def _columns(ledger: Ledger, recorded: AnyRecorded, typed: AnyRecorded) -> Selected:
    """Return what all rows of an event share; `typed` is its last version that is no mere copy."""
    facts = vars(recorded.facts)
    papers = [facts["document"]] if facts.get("document") else facts.get("documents", ())
    papers = dict.fromkeys(filter(None, (*papers, recorded.source)))
    numbers = (document_number(paper.printed, paper.number, paper.symbol) for paper in papers)
    rules = ledger.regulations.by_id(recorded.regulation)
    clause = rules.cite(recorded.clause)
    corrects = recorded.corrects
    return {
        "topic_name": type(recorded.facts).viet_name,
        "clause": clause,
        "clause_name": clause and rules.cited(clause),
        "document_number": "; ".join(filter(None, numbers)) or None,
        "reprimand_batch": facts.get("reprimand", "").rpartition("/")[2] or None,
        "reprimand_code": facts.get("reprimand_code"),
        "replaces": corrects.replaced[-1] if corrects and corrects.replaced else None,
        "corrected_by": typed.corrects.by.body
        if typed.corrects and typed.corrects.changes
        else None,
    }


CHANGES = declare(
    "Thay đổi điểm",
    "Một lần ghi điểm cho một tiêu chí của một đơn vị, sau lần tự chấm đầu tiên.",
    SEASON,
    UNIT,
    FeedColumn("event", "integer", "Số thứ tự của sự kiện trong sổ", key=True),
    key("criterion", "Mã tiêu chí; chỉ có nghĩa trong bộ tiêu chí của nó"),
    points("from_points", "Điểm trước đó; trống nếu chưa có"),
    points("to_points", "Điểm sau đó"),
    points("difference", "Điểm sau trừ điểm trước; âm là bị giảm"),
    text("layer", "Mã lớp điểm được ghi"),
    LAYER_NAME,
    text("topic", "Mã loại sự kiện"),
    text("topic_name", "Tên loại sự kiện"),
    text("role", "Mã vai trò của người ghi"),
    name_of("role", "Tên vai trò", lambda rules, code: Role(code).called(rules.names)),
    text("body", "Mã cơ quan, đơn vị của người ghi"),
    text("body_name", "Tên cơ quan, đơn vị của người ghi"),
    day("day", "Ngày có hiệu lực"),
    day("recorded_on", "Ngày ghi vào sổ"),
    text("clause", "Mã điều khoản; trống nếu quy định không nói đến"),
    text("clause_name", "Điều khoản, như vẫn được dẫn"),
    text("document_number", "Số và ký hiệu của các văn bản được dẫn, cách nhau bằng dấu chấm phẩy"),
    text(
        "reprimand_batch", "Mã đợt của văn bản phê bình, nhắc nhở, khi cụm, khối trừ hoặc trả điểm"
    ),
    text("reprimand_code", "Mã của văn bản đó trong đợt"),
    CRITERION_NAME,
    *OF_SET,
    *OF_UNIT,
    POSITION,
    text("on_behalf_of", "Mã nơi được ghi thay; trống nếu là việc của chính người ghi"),
    text("on_behalf_of_name", "Tên nơi được ghi thay"),
    text("represented", "Mã vai trò của nơi được ghi thay, nếu sự kiện có ghi"),
    name_of("represented", "Tên vai trò đó", lambda rules, code: Role(code).called(rules.names)),
    FeedColumn(
        "replaces", "integer", "Sự kiện mà dòng này thay khi sửa sai; trống nếu là việc mới"
    ),
    text(
        "corrected_by", "Mã nơi sửa việc này lần cuối; trống nếu nó chỉ được ghi lại theo việc khác"
    ),
    OBJECTED_BY,
    present="to_points",
    # Events since `begun` are found by position; earlier ones only for cards or bodies that moved.
    select=f"""{sql.CARDS}, {sql.OBJECTED}, setting as materialized (
        select at_position, stream, topic, role, body, behalf, represented, on_day, recorded_on,
          coalesce(stands_at, at_position) as step,
          unnest(string_to_array(trim(criteria), ' ')) as criterion
        from (
          select * from reading.event where at_position between %(begun)s and %(head)s
          union all select * from reading.event where at_position = any(array(
            select notification_id from ledger.events
            where notification_id < %(begun)s and originator_id = any(array(
              select {_CARD} from cards p
              where {sql.WANTED} and %(begun)s <= greatest(
                p.moved, p.corrected, (select max(moved) from named),
                (select max(moved) from objected))
            ))
          ))
        ) e
        where {sql.in_season("e")} and topic in ({_TOPICS}) and at_position <= %(head)s
          and (topic <> '{_SUBMITTED}' or at_position > (
            select notification_id from ledger.events
            where originator_id = stream and topic = '{_SUBMITTED}'
            order by originator_version limit 1
          ))
      )
      select p.season, p.unit, e.at_position as event, e.criterion, e.stream, e.topic, e.role,
        e.body, b.name as body_name, e.on_day as day, e.recorded_on, c.name as criterion_name,
        {sql.of_set("p")}, {sql.OF_UNIT}, p.corrected,
        e.behalf as on_behalf_of, f.name as on_behalf_of_name, e.represented, o.objected_by,
        greatest(e.at_position, p.moved, p.corrected, b.moved, f.moved, o.moved) as position
      from setting e join cards p on e.stream = {_CARD} left join named b on b.code = e.body
      left join named f on f.code = e.behalf
      left join {sql.objectors("topic, step")} on (o.topic, o.step) = (e.topic, e.step)
      {sql.criterion_of("p", "e.criterion")} where {sql.WANTED}""",
    fill=_add_changes,
)
