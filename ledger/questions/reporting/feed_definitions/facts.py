"""The feed `facts`: who stated what about a unit, when, and on which document.

A feed is a table that other systems copy incrementally, by the journal position of each row's last
change. This one has a row per event and unit. The SQL query selects the rows, and `_add_facts`
fills in the columns that need the decoded event. A row whose `kind` is null counts as deleted.

In the SQL, the client asks for changes from position `begun` up to `head`. `sql.PLACED` defines
`placed` (each unit's cluster by season), `named` (each code's name) and `errors` (streams with a
voided event). Their column `moved` is the position at which each last changed.
"""

# ruff: noqa: S608 — our own text

from itertools import chain
from typing import Any

from psycopg import Connection

from ledger.aggregates.award.terms import Outcome
from ledger.aggregates.scorecard.movements import line_movements
from ledger.kernel.code_names import names_of
from ledger.ledger import Ledger
from ledger.projections.past import TableSnapshot
from ledger.projections.versions import FactVersions
from ledger.questions.answer import documents_of
from ledger.questions.reporting.feed_definitions import sql_fragments as sql
from ledger.questions.reporting.feed_definitions.changes import event_columns, set_author_name
from ledger.questions.reporting.feed_definitions.declaration import (
    DELETED,
    POSITION,
    SEASON,
    UNIT,
    FeedColumn,
    RawRow,
    day,
    declare_feed,
    flag,
    number,
    points,
    text,
)
from ledger.questions.reporting.feed_definitions.shared_columns import (
    AUTHOR_COLUMNS,
    DOCUMENT_NUMBER,
    UNIT_COLUMNS,
    name_column,
    party_rating_name,
)
from ledger.questions.reporting.feed_definitions.snapshot import reckoning_on
from ledger.rulebook.regulation import PartyLevel, Regulation

_KINDS = {
    "SELF_SCORE": ("tự chấm điểm", "scorecard.self-score-submitted"),
    "ADJUSTMENT": ("chấm, điều chỉnh điểm, kể cả trừ vì phê bình", """
        scorecard.criterion-scored scorecard.criterion-adjusted scorecard.council-score-determined
        scorecard.reprimand-applied scorecard.reprimand-reversed"""),
    "REPRIMAND": ("chuyển, thu hồi văn bản phê bình, nhắc nhở", """
        reprimand.batch-forwarded reprimand.document-withdrawn"""),
    "PARTY_RATING": ("xếp loại tổ chức đảng", """
        party-rating.recorded party-rating.revised party-rating.cancelled
        party-rating.coverage-certified"""),
    "NOMINATION": ("suy tôn, trình khen thưởng", """
        award.nominated award.nomination-ended award.proposed"""),
    "AWARD": ("quyết định tặng, không tặng, chưa xét, hủy", "award.decided award.cancelled"),
    "CONDUCT": ("thanh tra, kỷ luật, khởi tố, hạn chế", """
        conduct.inspection-opened conduct.inspection-concluded conduct.remediation-completed
        conduct.discipline-recorded conduct.discipline-annulled conduct.prosecution-recorded
        conduct.prosecution-advanced conduct.prosecution-ended conduct.shortcoming-found
        conduct.shortcoming-withdrawn conduct.deep-review-recorded conduct.attributed
        conduct.deferral-exception-approved conduct.deferral-exception-revoked
        conduct.conditions-confirmed conduct.condition-replaced
        conduct.condition-replacement-withdrawn matter.opened matter.concluded"""),
}  # fmt: skip
"""The name of each kind, and its topics. A topic begins with the kind of its stream."""
KIND_OF = {f"{topic}.v1": kind for kind, (_, topics) in _KINDS.items() for topic in topics.split()}
"""Maps a topic to its kind. Other topics have no rows; a test makes somebody classify new ones."""
_KIND = " ".join(
    f"when topic = '{topic}' and starts_with(stream, '{topic.partition('.')[0]}/') then '{kind}'"
    for topic, kind in KIND_OF.items()
)
_OUTCOMES = {**names_of(Outcome), "CANCELLED": "đã hủy"}
_BATCH_SIZE = 100
"""How many events are decoded at a time; a self-score is large."""


def _add_facts(
    ledger: Ledger, connection: Connection[Any], rows: list[RawRow], source: TableSnapshot
) -> None:
    """Add the columns from each row's event; a void or replaced event makes a deleted row."""
    for start in range(0, len(rows), _BATCH_SIZE):
        reckoning = reckoning_on(ledger, connection, source)
        batch = rows[start : start + _BATCH_SIZE]
        # Only a stream with a voiding (`corrected`) is read whole, to find each event's versions.
        histories = reckoning.histories([*{row["stream"] for row in batch if row["corrected"]}])
        events = reckoning.events_at({row["event"] for row in batch if not row["corrected"]})
        versions = FactVersions([*events, *chain.from_iterable(histories.values())], reckoning)
        for row in batch:
            _fill_row(ledger, row, versions)


def _fill_row(ledger: Ledger, row: RawRow, versions: FactVersions) -> None:
    """Fill in one row from its event; a column that does not apply to its kind is null."""
    recorded = versions.events[row["event"]]
    if recorded.position in versions.voiders:  # keyed by the positions of voided events
        row["kind"] = None
        return
    facts = vars(recorded.facts)
    if facts.get("unsent"):  # the reviewer scored for a unit that sent nothing
        row["kind"] = "ADJUSTMENT"
    kind = row["kind"]
    # An award's code or a party rating; a revised rating is in the field `after`.
    level = facts.get("level") or facts.get("after")
    moves = line_movements(recorded.facts) if kind == "ADJUSTMENT" else ()
    row.update(
        event_columns(ledger, recorded, versions.last_typed_version(recorded), row["unit"]),
        self_total=facts["total"] if kind == "SELF_SCORE" else None,
        party_rating=level if kind == "PARTY_RATING" else None,
        level=level if kind in {"NOMINATION", "AWARD"} else None,
        outcome=facts.get("outcome", "CANCELLED") if kind == "AWARD" else None,
        typist=row["body"], typist_name=row["body_name"],  # the organisation that entered it
        changed_points=any(move.before not in {None, move.after} for move in moves),
        cites_document=bool(recorded.source or documents_of(recorded.facts)),
    )  # fmt: skip
    set_author_name(row)


FACTS = declare_feed(
    "Việc đã ghi",
    "Một lần ghi một việc về một đơn vị: của ai, ngày nào, theo văn bản nào. Việc đã sửa sai chỉ "
    "có một dòng; gửi lại, xếp loại lại thì thêm dòng. Kết quả hiện hành ở các luồng khác.",
    SEASON,
    UNIT,
    FeedColumn("event", "integer", "Số của sự kiện; một sự kiện có thể nêu nhiều đơn vị", key=True),
    text("kind", "Mã loại việc", {kind: name for kind, (name, _) in _KINDS.items()}),
    name_column("kind", "Tên loại việc"),
    text("topic", "Mã loại sự kiện", (*KIND_OF,)),
    text("topic_name", "Tên loại sự kiện"),
    *AUTHOR_COLUMNS,
    text("typist", "Mã nơi nhập vào sổ; khác author là ghi thay"),
    text("typist_name", "Tên nơi nhập vào sổ"),
    day("day", "Ngày có hiệu lực"),
    day("recorded_on", "Ngày ghi vào sổ lần đầu"),
    DOCUMENT_NUMBER,
    points("self_total", "Tổng điểm tự chấm của lần gửi này"),
    text(
        "party_rating",
        "Mã mức xếp loại của lần ghi này; mức hiện hành ở luồng eligibility",
        PartyLevel,
    ),
    name_column("party_rating", "Tên mức xếp loại đó", party_rating_name),
    text("level", "Mã hình thức khen thưởng được xét; đã tặng hay chưa thì xem luồng awards"),
    name_column("level", "Tên hình thức khen thưởng", Regulation.award_name),
    text("outcome", "Mã quyết định, khi kind là AWARD", _OUTCOMES),
    number("replaces", "Sự kiện mà dòng này thay khi sửa sai"),
    text("corrected_by", "Mã nơi sửa chính việc này lần cuối"),
    *UNIT_COLUMNS,
    POSITION,
    flag("changed_points", "Việc này làm đổi điểm đã có; chấm mà giữ nguyên điểm thì không"),
    flag("cites_document", "Có dẫn văn bản, kể cả văn bản không có số"),
    DELETED,
    present="kind",
    # Events before `begun` are read only if a name, membership or voiding has changed since.
    # `e` is the event, `h` each unit that it concerns, and `x` its stream's last voiding.
    # `b` names the organisation that entered it, and `f` the one on whose behalf it did.
    select=f"""{sql.PLACED}, since as materialized (
        select case when %(begun)s <= greatest((select max(moved) from placed),
          (select max(moved) from named), (select max(moved) from errors)
        ) then 0 else %(begun)s end as first
      )
      select h.season, h.unit, e.at_position as event, e.kind, e.stream, e.topic, e.body,
        b.name as body_name, f.name as on_behalf_of_name, e.on_day as day, e.recorded_on,
        {sql.UNIT_COLUMNS_SQL}, x.moved as corrected,
        greatest(e.at_position, p.moved, x.moved, b.moved, f.moved) as position
      from (
        select *, case {_KIND} end as kind from reading.event e
        where at_position between (select first from since) and %(head)s and {sql.in_season("e")}
      ) e join reading.history h on h.at_position = e.at_position
      left join placed p on p.season = h.season and p.unit = h.unit
      left join errors x on x.stream = e.stream
      left join named b on b.code = e.body left join named f on f.code = e.behalf
      where e.kind is not null and h.at_position >= (select first from since)
        and {sql.in_season("h")} and {sql.CLUSTER_FILTER}""",
    fill=_add_facts,
)
