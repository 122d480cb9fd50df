"""Record all that a cluster's score table (bảng chấm điểm của cụm, khối) shows, atomically.

Besides adjustments, a table may show self-scores, a meeting, an agreement and nominations. Each
step is run as its own command, with that command's permissions and rules.

Points from minutes are the meeting's (`by_meeting`), and are recorded under the chair's right. Only
a raise for the chair's own unit is then a conflict of interest. After a recorded review they go
into the agreed layer; without one, the minutes stand in for the review. A step that the ledger adds
to reach the next one, such as opening the review, is marked `implied`.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from itertools import count
from typing import Annotated, Any

from pydantic import Field

from ledger.acts.act import Desk
from ledger.acts.combined import Combined
from ledger.acts.lookups import with_cards_here, with_groups
from ledger.acts.needed import Seen
from ledger.acts.scoring.determining import Cited
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.aggregates.scorecard import CardStage, Scorecard, SelfScored
from ledger.aggregates.scorecard.stages import Layer
from ledger.aggregates.scorecard.terms import Included, PointsLeft, Unsettled
from ledger.journal.journal import Mandate, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.fields import Called
from ledger.kernel.terms import (
    CriterionCode,
    CriterionPoints,
    Itemises,
    NewCode,
    ReasonText,
    UnitCode,
)
from ledger.kernel.values import DocumentRef, PastDay, Points, Value
from ledger.rulebook.regulation import NominatedLevel
from ledger.rulebook.steps import agrees_at_conference, has_meeting, scoring_meeting

SelfScoredOn = Annotated[
    PastDay | None, Called("Ngày tự chấm", "Bỏ trống là ngày của việc.", "2024-11-20")
]


class HeadsLine(Value):
    """The head's points on a criterion."""

    criterion: CriterionCode
    points: CriterionPoints


class ReprimandedLine(Cited):
    """What a reprimand takes from a criterion, or leaves there; `reason` replaces the act's."""

    criterion: CriterionCode
    included: Included = False
    points: PointsLeft = None
    seen: Seen = None
    reason: ReasonText | None = None
    itemises: Itemises = None


class DisputedLine(Value):
    """A unit's disagreement with its own points; without `code`, it gets the next free one."""

    criterion: CriterionCode
    reason: ReasonText
    code: NewCode | None = None


class UnitSteps(Value):
    """What a cluster's table shows of one unit, in the order in which it is recorded."""

    unit: UnitCode
    first: Annotated[
        tuple[SelfScored, ...], Called("Điểm ban đầu", "Điểm tự chấm hoặc lần đầu mà sổ chưa có.")
    ] = ()
    sent_on: SelfScoredOn = None
    missing: Annotated[
        ReasonText | None,
        Called("Không gửi điểm tự chấm", "Lý do ghi nhận đơn vị không gửi.", "Quá hạn chưa gửi"),
    ] = None
    unsent: Annotated[
        bool, Called("Cụm, khối chấm thay", "Điểm ban đầu là của cụm, khối, vì đơn vị không gửi.")
    ] = False
    points_before: Annotated[
        Points | None,
        Called("Điểm khi đọc bảng", "Cộng các tiêu chí; nay đã khác thì không ghi.", "92.50"),
    ] = None
    opened: Annotated[bool, Called("Mở rà soát", "Khi phiếu chưa mở rà soát.")] = False
    scores: Annotated[
        tuple[HeadsLine, ...], Called("Điểm chấm thêm", "Tiêu chí do cụm, khối trưởng chấm.")
    ] = ()
    reprimands: Annotated[
        tuple[ReprimandedLine, ...], Called("Văn bản phê bình", "Điểm bị trừ theo văn bản.")
    ] = ()
    completed: Annotated[bool, Called("Hoàn thành rà soát", "Khi bảng có đủ điểm.")] = False
    at_preparatory: Annotated[bool, Called("Dự họp trừ bị", "Theo biên bản.")] = False
    agreed: Annotated[bool, Called("Thống nhất điểm", "Sau đó phiếu bị khóa.")] = False
    unsettled: Unsettled = ()
    dissents: Annotated[
        tuple[DisputedLine, ...], Called("Đơn vị chưa nhất trí", "Ý kiến mà biên bản ghi lại.")
    ] = ()
    at_conference: Annotated[bool, Called("Dự hội nghị tổng kết", "Theo biên bản.")] = False
    nominated: Annotated[tuple[NominatedLevel, ...], Called("Suy tôn", "Theo biên bản.")] = ()
    chaired: Annotated[bool, Called("Chủ trì cuộc họp", "Theo biên bản.")] = False
    attendance_assumed: Annotated[
        bool, Called("Biên bản không ghi ai dự", "Sổ chỉ tạm coi là đơn vị có dự.")
    ] = False


TableSteps = Annotated[
    tuple[UnitSteps, ...],
    Called("Ghi cùng theo bảng", "Các bước khác của từng đơn vị mà cùng văn bản cho thấy."),
    Field(max_length=1_000),
]


def record_table(  # noqa: C901 — one branch per step of a table
    desk: Desk,
    table: Sequence[UnitSteps],
    adjust: Callable[..., Receipt | None] | None,
    *,
    stated_codes: Mapping[str, Collection[str]],
    documents: Sequence[DocumentRef],
    reason: str | None,
    with_deputy: bool,
) -> Receipt:
    """Record all steps of a table atomically; a stage runs only if the earlier ones are valid.

    `adjust` records the changed criteria or, with `of_groups`, the points stated for groups.
    Those come after the reprimands, so that no deduction changes them. `stated_codes` has the
    criteria and groups that `adjust` sets, by unit.
    """
    has_met = any(row.agreed or row.at_preparatory or row.at_conference for row in table)
    by_meeting = has_met if desk.by_meeting is None else desk.by_meeting
    agreeing = [row.unit for row in table if row.agreed]
    desk = replace(desk, by_meeting=by_meeting, agreeing=agreeing, implies_opening=True)
    units, faults, transaction = [row.unit for row in table], desk.faults, Combined(desk)
    faults.once(units, field="table")
    with_cards_here(desk, units, "table")
    is_extra = agrees_at_conference(desk.scope.rules) and any(row.at_preparatory for row in table)
    faults.check(
        not is_extra,
        both("quy định không có họp trừ bị", "The regulation has no preparatory meeting."),
        field="table",
    )
    faults.refuse()
    paper = desk.mandate.source or next(iter(documents), None)
    rows = [(("table", index), row) for index, row in enumerate(table)]

    _check_unmoved(desk, table)
    _add_first_points(transaction, desk, table, paper)
    if units_to_open := [row.unit for row in table if row.opened]:
        transaction.put("cluster.open-reviews", ("table",), units=units_to_open)
    faults.refuse()

    if scores := [{"unit": row.unit, **dict(line)} for row in table for line in row.scores]:
        transaction.put("cluster.score", ("table",), lines=scores, documents=documents)
    if adjust:
        with transaction.part() as part:
            adjust(part)
    for path, row in () if faults else rows:  # they go on from the adjusted figures
        for index, line in enumerate(row.reprimands):
            cut = dict(line, unit=row.unit, reason=line.reason or reason, with_deputy=with_deputy)
            cut["other_matter"] = True  # the act has compared the whole table with the stored cards
            with transaction.part() as part:
                card = part.ledger.state(Scorecard, desk.scope.season, row.unit)
                card = with_groups(part, card, [line.criterion])
                cut |= _figure_and_amount(card, line)
                cut["itemises"] = _itemises(card, line, stated_codes.get(row.unit, ()))
            transaction.put("scorecard.apply-reprimand", (*path, "reprimands", index), **cut)
    if adjust and not faults:
        with transaction.part() as part:
            adjust(part, of_groups=True)
    if units_to_complete := [row.unit for row in table if row.completed]:
        transaction.put(
            "cluster.complete-reviews", ("table",), units=units_to_complete, with_deputy=with_deputy
        )

    kind = _agreeing_meeting_kind(desk, table)
    citation = _add_meeting(transaction, desk, kind, table, paper)
    if cards := [{"unit": row.unit, "unsettled": row.unsettled} for row in table if row.agreed]:
        transaction.put("cluster.agree-scores", ("table",), cards=cards, **citation)
    agreed_at, last = citation["meeting"], MeetingKind.YEAREND
    citation = citation if kind is last else _add_meeting(transaction, desk, last, table, paper)
    _add_dissents(transaction, desk, table, paper, agreed_at or citation["meeting"])
    for path, row in rows:
        for level in row.nominated:
            transaction.put("award.nominate", path, unit=row.unit, level=level, **citation)
    faults.check(
        faults or not transaction.is_empty,
        both("bảng không có việc nào để ghi", "The table has nothing to record."),
        field="lines",
    )
    return transaction.record()


def _itemises(card: Scorecard, line: ReprimandedLine, stated_codes: Collection[str]) -> bool | None:
    """Return a row's `itemises`; by default False if the table states all groups above it."""
    groups = {*card.unitemised_groups(line.criterion, Layer.AGREED)}
    return (
        False if line.itemises is None and groups and groups <= {*stated_codes} else line.itemises
    )


def _figure_and_amount(card: Scorecard, line: ReprimandedLine) -> dict[str, Decimal]:
    """Compute a reprimand's `points` or `amount`, whichever the row lacks.

    With both, the criterion keeps the table's points if an earlier event is corrected.
    """
    now = card.figure(line.criterion, Layer.AGREED)
    if now is None or line.included or line.criterion not in {*card.leaves, *card.groups}:
        return {}
    if line.points is None and line.amount is not None:
        left = max(now - line.amount, card.span_of(line.criterion)[0])
        return {"points": left, "seen": now if line.seen is None else line.seen}
    return {"amount": now - line.points} if line.amount is None and line.points is not None else {}


def _check_unmoved(desk: Desk, table: Sequence[UnitSteps]) -> None:
    """Add a validation error for each scorecard whose sum has changed since the table was read."""
    for index, row in (
        (index, row) for index, row in enumerate(table) if row.points_before is not None
    ):
        card = desk.state(Scorecard, Scorecard.stream_id(desk.scope.season, row.unit))
        now = sum(card.figures(Layer.COUNCIL).values()) if card.leaves else None
        says = both(
            f"điểm của {row.unit} đã thay đổi sau khi đọc bảng; hãy nạp lại tệp",
            f"The points of {row.unit} changed after the table was read. Load it again.",
        )
        desk.faults.check(now == row.points_before, says, path=("table", index, "points_before"))


def _add_first_points(
    transaction: Combined, desk: Desk, table: Sequence[UnitSteps], paper: DocumentRef | None
) -> None:
    """Add the missing self-scores, then the initial points.

    Only the standing body may enter a self-score for a unit.
    """
    mandate, lines, papers = desk.mandate, list[object](), []
    for index, row in ((index, row) for index, row in enumerate(table) if row.missing):
        says = both(
            "không thể vừa có điểm tự chấm vừa không gửi điểm tự chấm",
            "A unit cannot both have a self-score and have sent none.",
        )
        desk.faults.check(row.unsent or not row.first, says, path=("table", index, "missing"))
        transaction.put("scorecard.miss", ("table", index), unit=row.unit, reason=row.missing)
    desk.faults.refuse()
    for index, row in ((index, row) for index, row in enumerate(table) if row.first):
        if row.unsent or not desk.scope.rules.scoring.self:
            path = ("table", index)
            transaction.put("scorecard.enter", path, unit=row.unit, lines=row.first, document=paper)
            continue
        stage = desk.state(Scorecard, Scorecard.stream_id(desk.scope.season, row.unit)).stage
        says = both(
            f"sổ đã có điểm tự chấm của {row.unit}; hãy đọc lại bảng",
            f"The ledger already has the self-score of {row.unit}. Read the table again.",
        )
        desk.faults.check(stage is not CardStage.SUBMITTED, says, path=("table", index, "first"))
        in_order = (row.sent_on or mandate.on) <= mandate.on
        desk.faults.check(
            in_order,
            both("ngày tự chấm ở sau ngày rà soát", "The self-score is dated after the review."),
            path=("table", index, "sent_on"),
        )
        lines += [{"unit": row.unit, **line.model_dump(exclude_none=True)} for line in row.first]
        day = {"sent_on": row.sent_on} if row.sent_on else {"assumed": ("on",)}
        papers.append({"unit": row.unit, "document": paper, **day})
    if lines:
        clerk_mandate = Mandate(by=mandate.clerk or mandate.by, on=mandate.on, dated=mandate.dated)
        transaction.put(
            "cluster.submit-scores", ("table",), clerk_mandate, lines=lines, papers=papers
        )
    desk.faults.refuse()


def _add_dissents(
    transaction: Combined,
    desk: Desk,
    table: Sequence[UnitSteps],
    paper: DocumentRef | None,
    meeting: str | None,
) -> None:
    """Add each disagreement in its unit's name, which only the standing body may do."""
    mandate, prefix = desk.mandate, Dispute.stream_prefix(desk.scope.season)
    used_codes = {stream.removeprefix(prefix) for stream in desk.ledger.journal.streams(prefix)}
    used_codes |= {line.code for row in table for line in row.dissents if line.code}
    free = (code for number in count(1) if (code := f"YK-{number:02d}") not in used_codes)
    for row_index, row in enumerate(table):
        unit_mandate = Mandate(
            by=mandate.clerk or mandate.by, on=mandate.on, dated=mandate.dated,
            on_behalf_of=row.unit, represented=Role.MEMBER, source=paper,
        )  # fmt: skip
        for index, line in enumerate(row.dissents):
            fields = dict(line, code=line.code or next(free), kind="SCORE", unit=row.unit)
            fields |= {"meeting": meeting, "documents": [paper] if paper else []}
            transaction.put(
                "dispute.raise", ("table", row_index, "dissents", index), unit_mandate, **fields
            )


def _agreeing_meeting_kind(desk: Desk, table: Sequence[UnitSteps]) -> MeetingKind:
    """Return the kind of meeting that agrees a table: the conference, if only that met that day."""
    rules, on, last = desk.scope.rules, desk.mandate.on, MeetingKind.YEAREND
    has_preparatory = any(row.at_preparatory for row in table)
    has_preparatory = has_preparatory or on in _codes_by_day(desk, MeetingKind.PREPARATORY)
    has_conference = any(row.at_conference for row in table) or on in _codes_by_day(desk, last)
    is_instead = has_conference and not has_preparatory and has_meeting(rules, "PREPARATORY")
    return last if is_instead else MeetingKind(scoring_meeting(rules))


def _codes_by_day(desk: Desk, kind: MeetingKind) -> dict[date | None, str]:
    """Return the cluster's meetings of a kind by their day; None for one that is only planned."""
    meetings = desk.states_below(Meeting, Meeting.stream_prefix(desk.scope.season))
    cluster_meetings = (m for m in meetings if (m.kind, m.cluster) == (kind, desk.scope.cluster))
    return {m.held_on: m.code(2) for m in cluster_meetings}


def _add_meeting(
    transaction: Combined,
    desk: Desk,
    kind: MeetingKind,
    table: Sequence[UnitSteps],
    paper: DocumentRef | None,
) -> dict[str, Any]:
    """Add the table's meeting if it has attendees and is new; return the fields that cite it."""
    cluster, on, is_last = desk.scope.cluster, desk.mandate.on, kind is MeetingKind.YEAREND
    came = [row.unit for row in table if (row.at_conference if is_last else row.at_preparatory)]
    codes_by_day = _codes_by_day(desk, kind)
    if came and on not in codes_by_day:
        meetings = desk.states_below(Meeting, Meeting.stream_prefix(desk.scope.season))
        used_codes = {m.code(2) for m in meetings if m.kind}
        letters = "TK" if is_last else "TB"
        free = (
            code
            for number in count(1)
            if (code := f"{letters}{number}-{cluster}"[:64]) not in used_codes
        )
        codes_by_day[on] = codes_by_day.get(None) or next(free)
        attendance = _attendance(desk, table, came)
        transaction.put(
            "meeting.hold",
            ("table",),
            meeting=codes_by_day[on],
            kind=kind,
            minutes=paper,
            **attendance,
        )
    agrees = kind == scoring_meeting(desk.scope.rules)
    decides = any((is_last and row.nominated) or (agrees and row.agreed) for row in table)
    if decides and has_meeting(desk.scope.rules, "YEAREND" if is_last else "PREPARATORY"):
        says = both(
            f"bảng không phải biên bản {kind.viet}, nên chưa ghi được kết quả của cuộc họp đó",
            "The table is not that meeting's minutes, so its result cannot be recorded.",
        )
        desk.faults.check(on in codes_by_day, says, under=kind.clause, field="table")
    desk.faults.refuse()
    return {"meeting": codes_by_day.get(on), "document": paper}


def _attendance(desk: Desk, table: Sequence[UnitSteps], came: Sequence[str]) -> dict[str, Any]:
    """Return a meeting's `chair` and `present`, and which of these are only `assumed`."""
    chairs, head = [row.unit for row in table if row.chaired], desk.mandate.by.body
    desk.faults.check(
        not chairs[1:],
        both("chỉ ghi một đơn vị chủ trì", "Name only one chairing unit."),
        field="table",
    )
    assumed_fields = [] if chairs else ["chair"]
    assumed_units = {row.unit for row in table if row.attendance_assumed}
    if assumed_units and assumed_units <= {*came} and (cluster := desk.scope.cluster_state):
        came = cluster.roster(desk.mandate.on)
        assumed_fields.append("present")
    # The stated chair; else the author's unit if it attended; else the first attendee.
    chair = (*chairs, *([head] if head in came else came), head)[0]
    return {"chair": chair, "present": came, "assumed": assumed_fields}
