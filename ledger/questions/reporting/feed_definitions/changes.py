"""The feed `changes`: one row for each change to the points of a criterion on a scorecard.

A feed lists the rows that changed after a position, so that clients can keep a copy. The SQL at the
end finds each (event, criterion) in the read model of events; `_add_changes` then reads the points
from the journal. A reprimand is a document that costs a unit points; a row shows its share.

A unit's first self-score changes nothing and has no rows. An error declaration (which voids an
event) re-emits all rows of its scorecard, because it can remove a change, restore one, or move one
to another layer of scoring (self-score, review, agreed, council).
"""

# ruff: noqa: S608 — our own text

from collections import defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import groupby
from typing import Any

from psycopg import Connection

from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import (
    POINT_SETTING_TOPICS,
    LineMovement,
    is_early_decision,
    line_movements,
    movements,
)
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.aggregates.season import Season
from ledger.journal.event_rows import COLUMNS
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.terms import Layer
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.projections.versions import FactVersions
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    FeedColumn,
    RawRow,
    day,
    declare_feed,
    key,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    AUTHOR_COLUMNS,
    CRITERIA_SET_COLUMNS,
    CRITERION_NAME,
    LAYER_NAME,
    OBJECTED_BY,
    UNIT_COLUMNS,
    criterion_name_sql,
    document_number,
    name_column,
    role_name,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.questions.scoring.reprimand_states import Listed, accounts_on, listed_reprimands
from ledger.rulebook.scale import ZERO_POINTS

_SUBMITTED = SelfScoreSubmitted.topic
_HISTORY_DEPENDENT_TOPICS = {ReprimandApplied.topic, ReprimandReversed.topic}
"""The events whose changes depend on all earlier ones."""
_EARLY_DECISIONS_SQL = f"""
  select originator_id from ledger.events where originator_id = any(%s)
    and topic = '{CouncilScoreDetermined.topic}' and position('"early":true' in state) > 0"""
"""SQL that selects the given scorecards on which the council decided before the cluster finished.

Such an "early" decision may override later changes.
"""
_STORED = f"""
  select {COLUMNS} from ledger.events where notification_id = any(%s)
  union all select e.* from unnest(%s::text[], %s::int8[]) w (stream, first), lateral (
    select {COLUMNS} from ledger.events
    where originator_id = w.stream and notification_id <= %s and originator_version >= coalesce((
      select max(originator_version) from ledger.events
      where originator_id = w.stream and topic = '{_SUBMITTED}' and notification_id < w.first
    ), 0) offset 0
  ) e order by notification_id"""
"""SQL that loads single events, and scorecard histories from a given position onwards.

Each history starts at the last self-score before that position, which resets the scorecard.
"""
_TOPICS = ", ".join(f"'{topic}'" for topic in POINT_SETTING_TOPICS)
_CARD = "'scorecard/' || p.season || '/' || p.unit"

Change = tuple[AnyRecorded, LineMovement, Decimal]
"""An event, one criterion's change as its author recorded it, and the remainder.

The remainder is the gap between the points that the author started from and those that the valid
earlier events add up to.
"""
Shares = dict[tuple[str, str], Decimal]
"""A change split by reprimand, keyed by (batch, document code). Deductions are negative."""


def _changes(history: Sequence[AnyRecorded]) -> Iterator[Change]:
    """Yield the changes of points in a scorecard's history, one for each event and criterion.

    A resubmitted self-score yields only the criteria whose points differ from the previous one.
    """
    self_points: dict[str, Decimal] = {}
    early_criteria = set[str]()  # already decided by the council; a self-score leaves them alone
    # As in a bank statement: one posting per change, and REMAINDER postings for any gaps. A
    # self-score is one posting without a criterion, so it is compared with `self_points` below.
    postings = [*statement(history)]
    yield from _unposted_changes(history, postings)
    for (_, criterion), (*group,) in groupby(postings, lambda p: (p.event.position, p.criterion)):
        main_posting = next(posting for posting in group if posting.kind != "REMAINDER")
        event = main_posting.event
        if not criterion:
            moves = line_movements(event.facts)
            for move in moves:
                before = self_points.get(move.criterion)
                is_changed = self_points and before != move.after  # never in the first self-score
                if is_changed and move.criterion not in early_criteria:
                    yield event, move._replace(before=before), ZERO_POINTS
            self_points = {move.criterion: move.after for move in moves}
            continue
        before = None if main_posting.is_first else main_posting.before
        move = LineMovement(main_posting.layer, criterion, before, main_posting.after)
        gaps = (posting.amount for posting in group if posting is not main_posting)
        yield event, move, sum(gaps, ZERO_POINTS)
        if main_posting.layer == "SELF":
            self_points[criterion] = main_posting.after
        if is_early_decision(event.facts):
            early_criteria.add(criterion)


def _unposted_changes(history: Sequence[AnyRecorded], postings: list[Posting]) -> Iterator[Change]:
    """Yield the valid changes that a voided self-score left without a posting."""
    valid = standing(history)
    if len(valid) >= len(history):
        return
    posted_keys = {(row.event.position, row.criterion) for row in postings}
    for event, moves in movements(history[0].stream, valid):
        for move in moves:
            if event.topic != _SUBMITTED and (event.position, move.criterion) not in posted_keys:
                yield event, move, ZERO_POINTS


def _load_changes(
    ledger: Ledger,
    connection: Connection[Any],
    rows: list[RawRow],
    reprimand_streams: set[str],
    head: int,
) -> tuple[list[Change], dict[str, list[AnyRecorded]]]:
    """Return the changes behind `rows`, and the scorecard histories that were read for them.

    Only the part of a scorecard's history that its rows depend on is read.
    """
    first_positions = _history_starts(connection, rows, reprimand_streams)
    single_events = {row["event"] for row in rows if row["stream"] not in first_positions}
    params = [*single_events], [*first_positions], [*first_positions.values()], head
    stored_rows = connection.execute(_STORED, params, binary=True, prepare=False).fetchall()
    loaded_events = ledger.checked.events(connection, stored_rows)
    ledger.checked.expect_undeleted(connection, [*{row["stream"] for row in rows}])
    missing = {row["event"] for row in rows} - {event.position for event in loaded_events}
    ledger.checked.expect_present(connection, missing)
    changes: list[Change] = []
    histories: dict[str, list[AnyRecorded]] = {stream: [] for stream in first_positions}
    for recorded in loaded_events:
        if recorded.position in single_events:
            changes += [(recorded, move, ZERO_POINTS) for move in line_movements(recorded.facts)]
        else:
            histories[recorded.stream].append(recorded)
    for history in histories.values():
        changes += _changes(history)
    return changes, histories


def _history_starts(
    connection: Connection[Any], rows: list[RawRow], reprimand_streams: set[str]
) -> dict[str, int]:
    """Map each scorecard whose rows depend on earlier events to the first position that matters."""
    # A reprimand, a voiding (`corrected`) or an early decision calls for the whole history.
    full_streams = reprimand_streams | {row["stream"] for row in rows if row["corrected"]}
    others = [*{row["stream"] for row in rows} - full_streams]
    full_streams |= {
        stream for (stream,) in connection.execute(_EARLY_DECISIONS_SQL, [others], prepare=False)
    }
    first_positions = dict.fromkeys(full_streams, 0)
    # A resubmitted self-score is compared with the previous one, so start at the earliest row.
    resent_streams = {row["stream"] for row in rows if row["topic"] == _SUBMITTED} - full_streams
    for row in rows:
        if (stream := row["stream"]) in resent_streams:
            position: int = row["event"]
            first_positions[stream] = min(position, first_positions.get(stream, position))
    return first_positions


def _add_changes(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add the points, author and documents from the journal to rows of the `changes` feed."""
    reprimand_streams = {
        row["stream"]
        for row in rows
        if row["reprimanded"] or row["topic"] in _HISTORY_DEPENDENT_TOPICS
    }
    head = source.params["head"]
    changes, histories = _load_changes(ledger, connection, rows, reprimand_streams, head)
    moves = {
        (recorded.position, move.criterion): (move, remainder)
        for recorded, move, remainder in changes
    }
    events = {recorded.position: recorded for recorded, _, _ in changes}
    versions = FactVersions(recorded for history in histories.values() for recorded in history)
    columns_by_event = {
        position: event_columns(ledger, recorded, versions.last_typed_version(recorded))
        for position, recorded in events.items()
    }
    reckoning = reckoning_on(ledger, connection, source)
    shares: dict[tuple[int, str], Shares] = {}
    for stream in reprimand_streams:
        shares |= _shares(reckoning, histories[stream])
    for row in rows:
        move, remainder = moves.get((row["event"], row["criterion"]), (None, ZERO_POINTS))
        row["to_points"] = move and move.after
        if move:
            before = None if move.before is None else move.before - remainder
            row.update(columns_by_event[row["event"]], from_points=before, layer=move.layer)
            row["difference"] = None if before is None else move.after - before
            row["amount"] = None if move.before is None else move.after - move.before
            row.update(remainder=remainder, reprimand_amount=None, other_reprimands=None)
            set_author_name(row)
            if row["topic"] != _SUBMITTED:  # else it would depend on what other rows are read
                _set_reprimand_columns(row, shares.get((row["event"], row["criterion"]), {}))


def _shares(reckoning: Reckoning, history: Sequence[AnyRecorded]) -> dict[tuple[int, str], Shares]:
    """Return each reprimand's deduction or refund on a scorecard, by (position, criterion)."""
    card = Scorecard.folded(history[0].stream, history)
    season = Scorecard.part(card.stream, "season")
    shares = defaultdict[tuple[int, str], Shares](dict)
    reprimands = _reprimands(reckoning, season).get(card.unit, [])
    # A document may be listed several times; prefer the listing that is not a duplicate.
    original_listings = {
        reprimand.account_key(season): (reprimand.view.batch, reprimand.view.code)
        for reprimand in reprimands
        if not reprimand.view.duplicate_of
    }
    # An account has one document's running loss of points, by criterion and event position.
    for account_key, account in accounts_on(card, reprimands).items():
        batch, code = original_listings.get(account_key) or account_key.places[0]
        batch_code = batch.rpartition("/")[2]
        for criterion, loss_by_position in account.loss_history.items():
            loss_before = ZERO_POINTS
            for position, loss in loss_by_position.items():
                if loss != loss_before:
                    shares[position, criterion][batch_code, code] = loss_before - loss
                loss_before = loss
    return shares


@reckoned
def _reprimands(reckoning: Reckoning, season: str) -> dict[str, list[Listed]]:
    """Return the reprimand documents by unit, from all seasons of this season's council."""
    seasons = reckoning.states(Season)
    batches = reckoning.below(ReprimandBatch.stream_prefix())
    council_seasons = {
        code: state for code, state in seasons.items() if state.council == seasons[season].council
    }
    return listed_reprimands(
        {
            stream: history
            for stream, history in batches.items()
            if ReprimandBatch.part(stream, "season") in council_seasons
        },
        council_seasons,
    )


def _set_reprimand_columns(row: RawRow, shares: Shares) -> None:
    """Fill a row's reprimand columns from `shares`, each reprimand's part of the change.

    The main reprimand is the one that the event cites, unless only other reprimands have a share.
    The rest go in `other_reprimands`.
    """
    place = row["reprimand_batch"], row["reprimand_code"]
    if shares and place not in shares:
        row["reprimand_batch"], row["reprimand_code"] = place = next(iter(shares))
    row["reprimand_amount"] = row["reprimand_code"] and shares.get(place, ZERO_POINTS)
    others = (f"{'/'.join(other)}={n:.2f}" for other, n in shares.items() if other != place)
    row["other_reprimands"] = "; ".join(others) or None


def set_author_name(row: RawRow) -> None:
    """Set a row's `author_name` to the recording organisation's, or the one it recorded for."""
    name = row["body_name" if row["author"] == row["body"] else "on_behalf_of_name"]
    row["author_name"] = row["author"] and name


def event_columns(
    ledger: Ledger, recorded: AnyRecorded, typed_version: AnyRecorded, unit: str = ""
) -> RawRow:
    """Return the column values shared by all feed rows of one event, such as author and clause.

    `typed_version` is the event's latest version that a person entered, as opposed to a replayed
    copy. For a batch of reprimands, only the documents that name `unit` are listed.
    """
    facts = vars(recorded.facts)
    papers = [facts["document"]] if facts.get("document") else facts.get("documents") or ()
    if type(recorded.facts) is ReprimandBatchForwarded:
        papers = [paper.document for paper in papers if unit in paper.units]
    papers = dict.fromkeys(filter(None, (*papers, recorded.source)))
    numbers = (document_number(paper.printed, paper.number, paper.symbol) for paper in papers)
    rules = ledger.regulations.by_id(recorded.regulation)
    clause = rules.cite(recorded.clause)
    corrects = recorded.corrects
    last_correction = typed_version.corrects
    corrected_by = last_correction.by.body if last_correction and last_correction.changes else None
    author = recorded.author
    body = recorded.whose
    implied_role = (
        Role.MEMBER.value if recorded.topic == _SUBMITTED and not facts["unsent"] else None
    )
    return {
        "topic_name": type(recorded.facts).viet_name,
        "clause": clause,
        "clause_name": clause and rules.citation(clause),
        "document_number": "; ".join(filter(None, numbers)) or None,
        "reprimand_batch": facts.get("reprimand", "").rpartition("/")[2] or None,
        "reprimand_code": facts.get("reprimand_code"),
        "author": body,
        "author_role": author.role.value if body == author.body else implied_role,
        "replaces": corrects.replaced[-1] if corrects and corrects.replaced else None,
        "corrected_by": corrected_by,
    }


CHANGES = declare_feed(
    "Thay đổi điểm",
    "Một lần ghi điểm cho một tiêu chí của một đơn vị, sau lần tự chấm đầu tiên. "
    "Luồng không có lý do, vì lý do có thể bị xóa theo luật. "
    "Lý do và tên văn bản có ở /v1/events, tại position bằng cột event.",
    SEASON,
    UNIT,
    FeedColumn("event", "integer", "Số thứ tự của sự kiện trong sổ", key=True),
    key(
        "criterion",
        "Mã tiêu chí; chỉ có nghĩa trong bộ tiêu chí của nó. Là mã của mục, hoặc TONG-DIEM, khi "
        "văn bản chỉ ghi điểm của cả mục hoặc tổng điểm",
    ),
    points("from_points", "Điểm trước đó, không kể việc ghi nhầm; trống nếu chưa có"),
    points("to_points", "Điểm sau đó"),
    points("difference", "Điểm sau trừ điểm trước; âm là bị giảm, 0 là chấm mà không đổi"),
    text("layer", "Mã lớp điểm được ghi", Layer),
    LAYER_NAME,
    text("topic", "Mã loại sự kiện", POINT_SETTING_TOPICS),
    text("topic_name", "Tên loại sự kiện"),
    text("role", "Mã vai trò của người nhập, có thể là ghi thay; ai làm thì xem author_role", Role),
    name_column("role", "Tên vai trò", role_name),
    text("body", "Mã cơ quan, đơn vị của người nhập; ai làm thì xem author"),
    text("body_name", "Tên cơ quan, đơn vị của người ghi"),
    day("day", "Ngày có hiệu lực"),
    day("recorded_on", "Ngày ghi vào sổ"),
    text("clause", "Mã điều khoản; trống nếu quy định không nói đến"),
    text("clause_name", "Điều khoản, như vẫn được dẫn"),
    text("document_number", "Số và ký hiệu của các văn bản được dẫn, cách nhau bằng dấu chấm phẩy"),
    text(
        "reprimand_batch",
        "Mã đợt của văn bản phê bình, nhắc nhở mà dòng này trừ hoặc trả lại điểm. Tổng điểm mất "
        "vì văn bản ở luồng reprimands",
    ),
    text("reprimand_code", "Mã của văn bản đó trong đợt"),
    CRITERION_NAME,
    *CRITERIA_SET_COLUMNS,
    *UNIT_COLUMNS,
    POSITION,
    text("on_behalf_of", "Mã nơi được ghi thay; trống nếu là việc của chính người ghi"),
    text("on_behalf_of_name", "Tên nơi được ghi thay"),
    text("represented", "Mã vai trò của nơi được ghi thay, nếu sự kiện có ghi", Role),
    name_column("represented", "Tên vai trò đó", role_name),
    FeedColumn(
        "replaces", "integer", "Sự kiện mà dòng này thay khi sửa sai; trống nếu là việc mới"
    ),
    text(
        "corrected_by", "Mã nơi sửa việc này lần cuối; trống nếu nó chỉ được ghi lại theo việc khác"
    ),
    OBJECTED_BY,
    *AUTHOR_COLUMNS,
    points("amount", "Số điểm mà chính người làm đã cộng, trừ; trống nếu trước đó chưa có điểm"),
    points(
        "remainder", "Phần của difference không thuộc việc nào còn hiệu lực; phần kia là amount"
    ),
    DELETED,
    points(
        "reprimand_amount",
        "Điểm bị trừ (âm) hoặc được trả lại (dương) vì văn bản ở reprimand_code; 0 nếu sau đó "
        "đơn vị gửi lại bản tự chấm. Không gồm điểm đơn vị tự trừ khi tự chấm",
    ),
    text(
        "other_reprimands",
        "Phần của các văn bản khác trong cùng dòng, như 2024-11/VB2=5.00, cách nhau bằng dấu "
        "chấm phẩy",
    ),
    present="to_points",
    # `moved` is the position of the last event that changed a row's inputs. `papers` has it for
    # each unit's reprimands, and `setting` lists the events that set points, once per criterion.
    # Events since the position `begun` are found by position; earlier ones are read only for
    # scorecards or organisations that changed.
    # A season's reprimand may be in another season's batch, or in a batch corrected since.
    # A new self-score resets the points deducted for each reprimand.
    select=f"""{sql.CARDS}, {sql.OBJECTED}, papers as materialized (
        select p.season, p.unit, greatest(max(r.position), (
          select max(notification_id) from ledger.events
          where originator_id = {_CARD} and topic = '{_SUBMITTED}' and notification_id <= %(head)s
        )) as moved
        from seasons n join placed p using (season) join {{at}}reprimand r using (unit)
        where r.season = n.season or r.issued_on between n.starts_on and n.ends_on
          or 'reprimand/' || r.season || '/' || r.batch in (select stream from errors)
        group by 1, 2
      ), setting as materialized (
        select at_position, stream, topic, role, body, behalf, represented, on_day, recorded_on,
          coalesce(stands_at, at_position) as step,
          unnest(string_to_array(trim(criteria), ' ')) as criterion
        from (
          select * from reading.event where at_position between %(begun)s and %(head)s
          union all select * from reading.event where at_position = any(array(
            select notification_id from ledger.events
            where notification_id < %(begun)s and originator_id = any(array(
              select {_CARD} from cards p left join papers r using (season, unit)
              where {sql.CLUSTER_FILTER} and %(begun)s <= greatest(
                p.moved, p.corrected, r.moved, (select max(moved) from named),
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
        e.body, b.name as body_name, e.on_day as day, e.recorded_on,
        {criterion_name_sql("e.criterion")},
        {sql.criteria_set_columns("p")}, {sql.UNIT_COLUMNS_SQL}, p.corrected,
        e.behalf as on_behalf_of, f.name as on_behalf_of_name, e.represented, o.objected_by,
        greatest(e.at_position, p.moved, p.corrected, b.moved, f.moved, o.moved, r.moved)
          as position, r.moved as reprimanded
      from setting e join cards p on e.stream = {_CARD} left join named b on b.code = e.body
      left join named f on f.code = e.behalf
      left join papers r on (r.season, r.unit) = (p.season, p.unit) and e.topic <> '{_SUBMITTED}'
      left join {sql.objectors("topic, step")} on (o.topic, o.step) = (e.topic, e.step)
      {sql.criterion_join("p", "e.criterion")} where {sql.CLUSTER_FILTER}""",
    fill=_add_changes,
)._replace(across_seasons=("reprimand",))
