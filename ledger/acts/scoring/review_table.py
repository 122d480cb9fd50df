"""Record all that a cluster's score table (bảng chấm điểm của cụm, khối) shows, atomically.

Each unit of a cluster scores itself, the cluster's head reviews the points, a preparatory meeting
agrees them, and the year-end conference nominates units for awards. One document, such as minutes,
may show several of these steps, besides adjusted points and deductions for reprimands. Each step is
run as its own command, with that command's permissions and rules. `desk` is the command's context,
`mandate` its metadata, and `faults.refuse()` raises the errors collected so far, if there are any.

Points from minutes are attributed to the meeting (`by_meeting`), and are recorded with the chair's
permission. Only a raise for the chair's own unit is then a conflict of interest. If a review is
recorded, they go into the scorecard's layer of agreed points; if not, the minutes stand in for the
review. A step that the ledger adds to reach the next one, such as opening the review, is marked
`implied`.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from itertools import count
from typing import Annotated, Any

from pydantic import Field

from ledger.acts.act import Desk
from ledger.acts.combined import CombinedCommand
from ledger.acts.lookups import check_handled_units, with_groups
from ledger.acts.required_fields import Seen
from ledger.acts.scoring.determinations import Cited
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

_MAX_CODE_LENGTH = 64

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
    # The initial points, if the ledger lacks them: the self-score, or the cluster's if `unsent`.
    first: Annotated[
        tuple[SelfScored, ...], Called("Điểm ban đầu", "Điểm tự chấm hoặc lần đầu mà sổ chưa có.")
    ] = ()
    sent_on: SelfScoredOn = None
    # The reason for recording that the unit sent no self-score.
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
    # `opened` and `completed` refer to the review.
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


def record_table(
    desk: Desk,
    table: Sequence[UnitSteps],
    adjust: Callable[..., Receipt | None] | None,
    *,
    stated_codes: Mapping[str, Collection[str]],
    documents: Sequence[DocumentRef],
    reason: str | None,
    with_deputy: bool,
) -> Receipt:
    """Record all steps of a table atomically, or raise the errors found and record none.

    `adjust` records the changed criteria or, with `of_groups`, the points stated for groups.
    Those come after the reprimands, so that no deduction changes them. `stated_codes` has the
    criteria and groups that `adjust` sets, by unit.
    """
    shows_meeting = any(row.agreed or row.at_preparatory or row.at_conference for row in table)
    desk = replace(
        desk,
        by_meeting=shows_meeting if desk.by_meeting is None else desk.by_meeting,
        agreed_units=[row.unit for row in table if row.agreed],
        implies_opening=True,
    )
    faults = desk.faults
    transaction = CombinedCommand(desk)
    _check_rows(desk, table)
    faults.refuse()

    paper = desk.mandate.source or next(iter(documents), None)  # the document that has the table
    _check_points_unchanged(desk, table)
    _add_missed_self_scores(transaction, desk, table)
    faults.refuse()
    _add_first_points(transaction, desk, table, paper)
    faults.refuse()
    if units_to_open := [row.unit for row in table if row.opened]:
        transaction.add_command("cluster.open-reviews", ("table",), units=units_to_open)
    faults.refuse()

    if scores := [{"unit": row.unit, **dict(line)} for row in table for line in row.scores]:
        transaction.add_command("cluster.score", ("table",), lines=scores, documents=documents)
    if adjust:
        with transaction.part() as part:
            adjust(part)
    if not faults:  # reprimands go on from the adjusted figures
        _add_reprimands(transaction, desk, table, stated_codes, reason, with_deputy=with_deputy)
    if adjust and not faults:
        with transaction.part() as part:
            adjust(part, of_groups=True)
    if units_to_complete := [row.unit for row in table if row.completed]:
        transaction.add_command(
            "cluster.complete-reviews", ("table",), units=units_to_complete, with_deputy=with_deputy
        )

    _add_meeting_results(transaction, desk, table, paper)
    if not faults:  # otherwise the errors explain why nothing was added
        says = both("bảng không có việc nào để ghi", "The table has nothing to record.")
        faults.check(not transaction.is_empty, says, field="lines")
    return transaction.record()


def _check_rows(desk: Desk, table: Sequence[UnitSteps]) -> None:
    """Add errors for repeated units, other clusters' units, and a meeting that the rules lack."""
    units = [row.unit for row in table]
    desk.faults.check_unique(units, field="table")
    check_handled_units(desk, units, "table")
    if agrees_at_conference(desk.scope.rules):
        says = both("quy định không có họp trừ bị", "The regulation has no preparatory meeting.")
        desk.faults.check(not any(row.at_preparatory for row in table), says, field="table")


def _add_reprimands(
    transaction: CombinedCommand,
    desk: Desk,
    table: Sequence[UnitSteps],
    stated_codes: Mapping[str, Collection[str]],
    reason: str | None,
    *,
    with_deputy: bool,
) -> None:
    """Add the application of each reprimand, to the points that the earlier steps leave."""
    for row_index, row in enumerate(table):
        for index, line in enumerate(row.reprimands):
            fields = dict(
                line, unit=row.unit, reason=line.reason or reason, with_deputy=with_deputy
            )
            # Skip the check for a repeated deduction: the whole table was compared with the cards.
            fields["other_matter"] = True
            with transaction.part() as part:
                card = part.ledger.state(Scorecard, desk.scope.season, row.unit)
                card = with_groups(part, card, [line.criterion])
                states_points = line.seen is not None or line.criterion in card.groups
                if states_points or part.replays:  # else the row states only an amount
                    fields |= _missing_points_or_amount(card, line)
                fields["itemises"] = _itemises(card, line, stated_codes.get(row.unit, ()))
            path = ("table", row_index, "reprimands", index)
            transaction.add_command("scorecard.apply-reprimand", path, **fields)


def _add_meeting_results(
    transaction: CombinedCommand, desk: Desk, table: Sequence[UnitSteps], paper: DocumentRef | None
) -> None:
    """Add the table's meetings, with the agreement, dissents and nominations made at them."""
    agreeing_kind = _agreeing_meeting_kind(desk, table)
    agreeing_meeting = _find_or_add_meeting(transaction, desk, agreeing_kind, table, paper)
    if cards := [{"unit": row.unit, "unsettled": row.unsettled} for row in table if row.agreed]:
        transaction.add_command(
            "cluster.agree-scores", ("table",),
            cards=cards, meeting=agreeing_meeting, document=paper,
        )  # fmt: skip
    if agreeing_kind is MeetingKind.YEAREND:
        conference = agreeing_meeting
    else:
        conference = _find_or_add_meeting(transaction, desk, MeetingKind.YEAREND, table, paper)
    _add_dissents(transaction, desk, table, paper, agreeing_meeting or conference)
    for index, row in enumerate(table):
        for level in row.nominated:
            transaction.add_command(
                "award.nominate", ("table", index),
                unit=row.unit, level=level, meeting=conference, document=paper,
            )  # fmt: skip


def _itemises(card: Scorecard, line: ReprimandedLine, stated_codes: Collection[str]) -> bool | None:
    """Return whether a deduction is already part of the points stated for an enclosing group.

    None means that the question is unanswered. If the table itself sets the points of every group
    in question, no answer is needed: they are recorded after the deduction anyway.
    """
    groups_in_question = {*card.unitemised_groups(line.criterion, Layer.AGREED)}
    if line.itemises is None and groups_in_question and groups_in_question <= {*stated_codes}:
        return False
    return line.itemises


def _missing_points_or_amount(card: Scorecard, line: ReprimandedLine) -> dict[str, Decimal]:
    """Compute a reprimand's `points` or `amount`, whichever the row lacks.

    With both, the criterion keeps the table's points if an earlier event is corrected.
    """
    current_points = card.figure(line.criterion, Layer.AGREED)
    if current_points is None or line.included:  # an `included` reprimand changes no points
        return {}
    if line.criterion not in {*card.leaves, *card.groups}:  # neither a criterion nor a group
        return {}
    if line.points is None and line.amount is not None:
        minimum, _ = card.span_of(line.criterion)
        points_left = max(current_points - line.amount, minimum)
        return {"points": points_left, "seen": current_points if line.seen is None else line.seen}
    if line.amount is None and line.points is not None:
        return {"amount": current_points - line.points}
    return {}


def _check_points_unchanged(desk: Desk, table: Sequence[UnitSteps]) -> None:
    """Add a validation error for each scorecard whose sum has changed since the table was read."""
    for index, row in enumerate(table):
        if row.points_before is None:
            continue
        card = desk.state(Scorecard, Scorecard.stream_id(desk.scope.season, row.unit))
        current_sum = sum(card.figures(Layer.COUNCIL).values()) if card.leaves else None
        says = both(
            f"điểm của {row.unit} đã thay đổi sau khi đọc bảng; hãy nạp lại tệp",
            f"The points of {row.unit} changed after the table was read. Load it again.",
        )
        desk.faults.check(
            current_sum == row.points_before, says, path=("table", index, "points_before")
        )


def _add_missed_self_scores(
    transaction: CombinedCommand, desk: Desk, table: Sequence[UnitSteps]
) -> None:
    """Add that a unit sent no self-score, for each row that says so."""
    for index, row in enumerate(table):
        if not row.missing:
            continue
        has_self_score = row.first and not row.unsent
        says = both(
            "không thể vừa có điểm tự chấm vừa không gửi điểm tự chấm",
            "A unit cannot both have a self-score and have sent none.",
        )
        desk.faults.check(not has_self_score, says, path=("table", index, "missing"))
        transaction.add_command(
            "scorecard.miss", ("table", index), unit=row.unit, reason=row.missing
        )


def _add_first_points(
    transaction: CombinedCommand, desk: Desk, table: Sequence[UnitSteps], paper: DocumentRef | None
) -> None:
    """Add the initial points: those given by the cluster one by one, the self-scores together."""
    self_score_lines = list[object]()
    self_score_papers = []
    for index, row in enumerate(table):
        if not row.first:
            continue
        is_self_score = not row.unsent and desk.scope.rules.scoring.self
        if not is_self_score:
            transaction.add_command(
                "scorecard.enter", ("table", index), unit=row.unit, lines=row.first, document=paper
            )
            continue
        _check_self_score(desk, row, index)
        for line in row.first:
            self_score_lines.append({"unit": row.unit, **line.model_dump(exclude_none=True)})
        # Without its own date, a self-score gets the command's, marked as merely assumed.
        date_fields = {"sent_on": row.sent_on} if row.sent_on else {"assumed": ("on",)}
        self_score_papers.append({"unit": row.unit, "document": paper, **date_fields})
    if self_score_lines:
        # Only the council's secretariat (its clerk) may enter a self-score for a unit.
        mandate = desk.mandate
        clerk_mandate = Mandate(by=mandate.clerk or mandate.by, on=mandate.on, dated=mandate.dated)
        transaction.add_command(
            "cluster.submit-scores", ("table",), clerk_mandate,
            lines=self_score_lines, papers=self_score_papers,
        )  # fmt: skip


def _check_self_score(desk: Desk, row: UnitSteps, index: int) -> None:
    """Add an error if the card is already SUBMITTED, or `sent_on` is after the table's day."""
    stage = desk.state(Scorecard, Scorecard.stream_id(desk.scope.season, row.unit)).stage
    says = both(
        f"sổ đã có điểm tự chấm của {row.unit}; hãy đọc lại bảng",
        f"The ledger already has the self-score of {row.unit}. Read the table again.",
    )
    desk.faults.check(stage is not CardStage.SUBMITTED, says, path=("table", index, "first"))
    desk.faults.check(
        row.sent_on is None or row.sent_on <= desk.mandate.on,
        both("ngày tự chấm ở sau ngày rà soát", "The self-score is dated after the review."),
        path=("table", index, "sent_on"),
    )


def _add_dissents(
    transaction: CombinedCommand,
    desk: Desk,
    table: Sequence[UnitSteps],
    paper: DocumentRef | None,
    meeting: str | None,
) -> None:
    """Add each disagreement in its unit's name, which only the council's secretariat may do."""
    mandate = desk.mandate
    prefix = Dispute.stream_prefix(desk.scope.season)
    used_codes = {stream.removeprefix(prefix) for stream in desk.ledger.journal.streams(prefix)}
    used_codes |= {line.code for row in table for line in row.dissents if line.code}
    all_codes = (f"YK-{number:02d}" for number in count(1))  # YK: ý kiến, an opinion
    free_codes = (code for code in all_codes if code not in used_codes)
    for row_index, row in enumerate(table):
        unit_mandate = Mandate(
            by=mandate.clerk or mandate.by, on=mandate.on, dated=mandate.dated,
            on_behalf_of=row.unit, represented=Role.MEMBER, source=paper,
        )  # fmt: skip
        for index, line in enumerate(row.dissents):
            fields = dict(line, code=line.code or next(free_codes), kind="SCORE", unit=row.unit)
            fields |= {"meeting": meeting, "documents": [paper] if paper else []}
            transaction.add_command(
                "dispute.raise", ("table", row_index, "dissents", index), unit_mandate, **fields
            )


def _agreeing_meeting_kind(desk: Desk, table: Sequence[UnitSteps]) -> MeetingKind:
    """Return the kind of meeting at which the table's points are agreed.

    That is the regulation's usual one, unless the conference alone met on the table's day.
    """

    def has_met(kind: MeetingKind) -> bool:
        return bool(_attendees(table, kind)) or desk.mandate.on in _codes_by_day(desk, kind)

    preparatory_met = has_met(MeetingKind.PREPARATORY)
    conference_met = has_met(MeetingKind.YEAREND)
    if conference_met and not preparatory_met and has_meeting(desk.scope.rules, "PREPARATORY"):
        return MeetingKind.YEAREND
    return MeetingKind(scoring_meeting(desk.scope.rules))


def _attendees(table: Sequence[UnitSteps], kind: MeetingKind) -> list[str]:
    if kind is MeetingKind.YEAREND:
        return [row.unit for row in table if row.at_conference]
    return [row.unit for row in table if row.at_preparatory]


def _codes_by_day(desk: Desk, kind: MeetingKind) -> dict[date | None, str]:
    """Return the codes of the cluster's meetings of a kind, by day held (None if not yet)."""
    meetings = desk.states_below(Meeting, Meeting.stream_prefix(desk.scope.season))
    cluster_meetings = (m for m in meetings if (m.kind, m.cluster) == (kind, desk.scope.cluster))
    return {m.held_on: Meeting.part(m.stream, "meeting") for m in cluster_meetings}


def _find_or_add_meeting(
    transaction: CombinedCommand,
    desk: Desk,
    kind: MeetingKind,
    table: Sequence[UnitSteps],
    paper: DocumentRef | None,
) -> str | None:
    """Return the code of the meeting of this kind on the table's day, or None if there is none.

    A meeting that the ledger lacks is added if the table says who attended it. Raises the errors
    collected so far, including that the table's results need such a meeting and have none.
    """
    attendees = _attendees(table, kind)
    codes_by_day = _codes_by_day(desk, kind)
    meeting = codes_by_day.get(desk.mandate.on)
    if attendees and meeting is None:
        planned_meeting = codes_by_day.get(None)
        meeting = planned_meeting or _new_meeting_code(desk, kind)
        attendance = _attendance(desk, table, attendees)
        transaction.add_command(
            "meeting.hold", ("table",), meeting=meeting, kind=kind, minutes=paper, **attendance
        )
    if _needs_meeting(desk, table, kind):
        says = both(
            f"bảng không phải biên bản {kind.viet}, nên chưa ghi được kết quả của cuộc họp đó",
            "The table is not that meeting's minutes, so its result cannot be recorded.",
        )
        desk.faults.check(meeting is not None, says, under=kind.clause, field="table")
    desk.faults.refuse()
    return meeting


def _new_meeting_code(desk: Desk, kind: MeetingKind) -> str:
    """Return the first unused code `TK<n>-<cluster>` (tổng kết), or `TB…` (trừ bị, preparatory)."""
    meetings = desk.states_below(Meeting, Meeting.stream_prefix(desk.scope.season))
    used_codes = {Meeting.part(m.stream, "meeting") for m in meetings if m.kind}
    letters = "TK" if kind is MeetingKind.YEAREND else "TB"
    codes = (f"{letters}{number}-{desk.scope.cluster}"[:_MAX_CODE_LENGTH] for number in count(1))
    return next(code for code in codes if code not in used_codes)


def _needs_meeting(desk: Desk, table: Sequence[UnitSteps], kind: MeetingKind) -> bool:
    """Return whether the table has results that the regulation reserves for such a meeting."""
    rules = desk.scope.rules
    is_conference = kind is MeetingKind.YEAREND
    nominates = is_conference and any(row.nominated for row in table)
    agrees_points = kind == scoring_meeting(rules) and any(row.agreed for row in table)
    if not (nominates or agrees_points):
        return False
    return has_meeting(rules, "YEAREND" if is_conference else "PREPARATORY")


def _attendance(desk: Desk, table: Sequence[UnitSteps], attendees: Sequence[str]) -> dict[str, Any]:
    """Return a meeting's `chair` and `present`, and which of these are only `assumed`."""
    chairs = [row.unit for row in table if row.chaired]
    desk.faults.check(
        len(chairs) <= 1,
        both("chỉ ghi một đơn vị chủ trì", "Name only one chairing unit."),
        field="table",
    )
    assumed_fields = [] if chairs else ["chair"]
    assumed_units = {row.unit for row in table if row.attendance_assumed}
    lacks_attendance_list = assumed_units and assumed_units <= {*attendees}
    if lacks_attendance_list and (cluster := desk.scope.cluster_state):
        attendees = cluster.roster(desk.mandate.on)  # assume that all members came
        assumed_fields.append("present")
    authors_unit = desk.mandate.by.body
    if chairs:
        chair = chairs[0]
    elif attendees and authors_unit not in attendees:
        chair = attendees[0]
    else:
        chair = authors_unit
    return {"chair": chair, "present": attendees, "assumed": assumed_fields}
