"""Timeline (diễn biến): a unit's season as a list by month, and as the days of a chart.

Changes of the total ("moves") and milestones, such as an award or a dispute, each get a row.
Routine events are only counted. `grounds` are the positions of the events that count against an
award. A "declaration" is an `EnteredInError` event, which voids an earlier one.
"""

from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from api.pages.scoring.total_changes import TotalChange, events_of, total_changes_of
from ledger.aggregates.meeting import MeetingKind
from ledger.kernel import patterns as re
from ledger.questions.answer import EventTold
from ledger.questions.inspecting.history import HistoryEntry
from ledger.questions.scoring.explanation import Explanation, TotalStep

MOST_CHANGES, MOST_MARKS, MOST_DAYS = 25, 25, 10
"""The limits on changes and on milestones shown expanded, and on days in the chart."""


class Milestone(NamedTuple):
    """How a kind of event is marked on its day. `is_listed`: it also has a row in its month."""

    icon: str
    label: str
    is_listed: bool = True


_MILESTONES = {
    "award.cancelled": Milestone("warning", "Hủy khen thưởng"),
    "award.review-flagged": Milestone("warning", "Xem lại"),
    "award.review-closed": Milestone("paper", "Đã xem lại"),
    "award.decided": Milestone("star", "Khen thưởng"),
    "grade.decided": Milestone("star", "Xếp loại"),
    "dispute.disagreement-raised": Milestone("speech", "Nêu ý kiến"),
    "dispute.council-decision-issued": Milestone("people", "Hội đồng"),
    "dispute.disagreement-reopened": Milestone("speech", "Xét lại ý kiến"),
    "complaint.received": Milestone("speech", "Khiếu nại"),
    "complaint.decided": Milestone("paper", "Giải quyết khiếu nại"),
    "conduct.discipline-recorded": Milestone("warning", "Kỷ luật"),
    "conduct.prosecution-recorded": Milestone("warning", "Khởi tố"),
    "conduct.inspection-opened": Milestone("warning", "Thanh tra"),
    "conduct.inspection-concluded": Milestone("paper", "Kết luận"),
    "conduct.shortcoming-found": Milestone("warning", "Hạn chế"),
    "reprimand.batch-forwarded": Milestone("warning", "Phê bình, nhắc nhở"),
    "reprimand.document-withdrawn": Milestone("paper", "Thu hồi phê bình"),
    "dispute.disagreement-settled": Milestone("speech", "Thống nhất"),
    "dispute.disagreement-withdrawn": Milestone("speech", "Rút ý kiến"),
    "dispute.disagreement-sent-back": Milestone("speech", "Trả lại để làm rõ"),
    "dispute.opinion-reserved": Milestone("speech", "Bảo lưu"),
    "scorecard.self-score-missing": Milestone("missing", "Không tự chấm"),
    "scorecard.returned": Milestone("missing", "Trả lại phiếu"),
    "fact.entered-in-error": Milestone("missing", "Ghi nhầm"),
    "party-rating.revised": Milestone("paper", "Xếp loại đảng"),
    "party-rating.cancelled": Milestone("paper", "Xếp loại đảng"),
    "party-rating.recorded": Milestone("paper", "Xếp loại đảng", is_listed=False),
    "meeting.held": Milestone("people", "Cuộc họp", is_listed=False),
    "scorecard.result-notified": Milestone("paper", "Thông báo", is_listed=False),
}
"""Milestones by topic without its version, in order of priority for labelling a day."""
_PRIORITY = {topic: n for n, topic in enumerate(_MILESTONES)}
_CHANGES = {
    "scorecard.self-score-submitted": Milestone("pen", "Gửi lại"),
    "scorecard.criterion-scored": Milestone("pen", "Chấm điểm"),
    "scorecard.criterion-adjusted": Milestone("pen", "Điều chỉnh"),
    "scorecard.line-recomputed": Milestone("pen", "Tính lại"),
    "scorecard.reprimand-applied": Milestone("paper", "Trừ điểm"),
    "scorecard.reprimand-reversed": Milestone("paper", "Trả lại điểm"),
    "scorecard.council-score-determined": Milestone("people", "Hội đồng"),
    "fact.entered-in-error": _MILESTONES["fact.entered-in-error"],
}
_ANY_CHANGE, _ANY_GROUND = Milestone("pen", "Đổi điểm"), Milestone("warning", "Căn cứ xét")
_UNSENT = Milestone("pen", "Chấm thay")
"""The first points of a unit that sent no self-score."""
_CORRECTED, _UNDONE = Milestone("pen", "Đã sửa"), Milestone("pen", "Bỏ lần sửa")
_VERIFIED = Milestone("pen", "Thẩm định")
_MEETINGS = {
    MeetingKind.PREPARATORY: "Họp trừ bị",
    MeetingKind.YEAREND: "Tổng kết",
    MeetingKind.COUNCIL: "Hội đồng họp",
}
MeetingKinds = Mapping[str, MeetingKind | None]
"""The kind of each meeting, by the id of its stream."""
_DETAILS = re.compile(r"(?:, theo |, tính đến |, thay mức |: hiện |; ).*")
_NUMBERED = re.compile(r".*? số \S+")


class TimelineRow(NamedTuple):
    """A row for a non-routine event. On the first score and changes, `total` is the new total.

    `voiding` is the error declaration that voided the event, if any.
    """

    event: EventTold
    mark: Milestone
    total: Decimal | None = None
    move: TotalChange | None = None
    voiding: EventTold | None = None

    @property
    def is_unsent(self) -> bool:
        """Return whether it has the cluster's points in place of a self-score."""
        return self.mark is _UNSENT


class TimelineMonth(NamedTuple):
    """A month, or a run of months that have no visible rows. Rows are ordered latest first.

    `folded_rows` holds the collapsed rows, and `events` all events in the order of their days.
    """

    first: date
    last: date
    rows: tuple[TimelineRow, ...]
    folded_rows: tuple[TimelineRow, ...]
    events: tuple[HistoryEntry, ...]

    @property
    def routine_count(self) -> int:
        """Return how many of its events have no row."""
        with_rows = {row.event.position for row in (*self.rows, *self.folded_rows)}
        return sum(event.position not in with_rows for event in self.events)


class TimelineDay(NamedTuple):
    """A day of the chart, and the total at its end; None for a day after the one asked for.

    `position` is the last event that set the total; `delta` is the change since the last day shown.
    `has_void_figure`: the total has a figure in it that was declared an error on a later day.
    """

    on: date
    mark: Milestone
    total: Decimal | None = None
    delta: Decimal = Decimal(0)
    position: int = 0
    has_void_figure: bool = False


def timeline_rows(
    card: Explanation | None,
    events: Sequence[HistoryEntry],
    grounds: Container[int],
    begun: str,
    way: Sequence[TotalStep] = (),
    meetings: MeetingKinds | None = None,
) -> list[TimelineRow]:
    """Return the rows of all events that are not routine, ordered by day.

    `grounds` are the events that count against an award, and `begun` labels the first score.
    `way`, if given, holds the totals as they were known at the time, to use instead of `card.way`.
    """
    rows = _score_rows(card, events, begun, way or card.way) if card else []
    first = rows[0].event.on if rows else date.min
    score_events = {row.event.position for row in rows}
    for event in events:
        if event.position in score_events or event.voided_by:
            continue
        mark = _mark(event, meetings)
        if event.position in grounds:
            rows.append(TimelineRow(event, (mark or _ANY_GROUND)._replace(is_listed=True)))
        elif event.revisions:
            rows.append(TimelineRow(event, (mark or _CORRECTED)._replace(is_listed=True)))
        elif mark:
            rows.append(TimelineRow(event, mark))
    return sorted(rows, key=lambda row: (_counts_from(row, first), row.event.order))


def _score_rows(
    card: Explanation, events: Sequence[HistoryEntry], first_label: str, way: Sequence[TotalStep]
) -> list[TimelineRow]:
    """Return the rows of the first score and of each change, with the running total."""
    if not way:
        return []
    card_events = events_of(card, events)
    first_event = card_events[way[0].position]
    total = way[0].total
    mark = Milestone("pen", first_label) if way[0].layer == "SELF" else _UNSENT
    rows = [TimelineRow(first_event, mark, total)]
    moves = total_changes_of(card, way, events)
    for move in sorted(moves, key=lambda move: max(first_event.on, move.event.on)):
        total += move.total.delta
        mark = _CHANGES.get(_kind(move.event), _ANY_CHANGE)
        mark = _VERIFIED if move.event.is_verifying else mark
        rows.append(TimelineRow(move.event, mark, total, move))
    return [row._replace(voiding=card_events.get(row.event.voided_by or 0)) for row in rows]


def _counts_from(row: TimelineRow, first: date) -> date:
    """Return a row's day; a change dated before the `first` score counts from that score's day."""
    return max(first, row.event.on) if row.move else row.event.on


def timeline_months(
    rows: Sequence[TimelineRow], events: Sequence[HistoryEntry], grounds: Container[int] = ()
) -> list[TimelineMonth]:
    """Return the months, latest first; all but the largest and gravest rows are collapsed."""
    listed_rows = [row for row in reversed(rows) if row.mark.is_listed]
    same_day_errors = _same_day_errors(rows)
    # Rank changes by size and milestones by priority; rows beyond the limits are collapsed.
    changes = [
        (0 if row.event.position in same_day_errors else -abs(row.move.total.delta), index)
        for index, row in enumerate(listed_rows)
        if row.move
    ]
    marks = [
        (
            -1
            if _is_grave(row.event, grounds)
            else _PRIORITY.get(_kind(row.event), len(_PRIORITY)),
            index,
        )
        for index, row in enumerate(listed_rows)
        if row.total is None
    ]
    folded_indexes = {index for _, index in sorted(changes)[MOST_CHANGES:]}
    folded_indexes |= {index for _, index in sorted(marks)[MOST_MARKS:]}
    by_month: defaultdict[date, list[HistoryEntry]] = defaultdict(list)
    for event in events:
        by_month[event.on.replace(day=1)].append(event)
    months: list[TimelineMonth] = []
    for month in sorted(
        {*by_month, *(row.event.on.replace(day=1) for row in listed_rows)}, reverse=True
    ):
        of_month = [
            (index, row)
            for index, row in enumerate(listed_rows)
            if row.event.on.replace(day=1) == month
        ]
        shown_rows = tuple(row for index, row in of_month if index not in folded_indexes)
        smaller = tuple(row for index, row in of_month if index in folded_indexes)
        entry = TimelineMonth(month, month, shown_rows, smaller, tuple(by_month[month]))
        if not shown_rows and months and not months[-1].rows:
            later = months.pop()
            entry = TimelineMonth(
                month, later.last, (), later.folded_rows + smaller, entry.events + later.events
            )
        months.append(entry)
    return months


def _is_grave(event: EventTold, grounds: Container[int]) -> bool:
    return event.position in grounds or any(revision.moves_figure for revision in event.revisions)


def _same_day_errors(rows: Iterable[TimelineRow]) -> set[int]:
    """Return the changes that were declared errors on their own day, and those declarations."""
    positions: set[int] = set()
    for row in rows:
        if row.move and row.voiding and row.voiding.on <= row.event.on:
            positions.update((row.event.position, row.voiding.position))
    return positions


def chart_days_of(
    rows: Sequence[TimelineRow],
    later: Iterable[HistoryEntry] = (),
    keep: Container[date] = (),
    undoing: Container[int] = (),
    meetings: MeetingKinds | None = None,
) -> list[TimelineDay]:
    """Return the chart's days from the first score on; empty if there is no score yet.

    `later` are the events after the requested day; the reader can select their days too. If there
    are too many days, the least significant are dropped, those in `keep` last, and the next day
    shown includes their change. `undoing` are the declarations that undo a correction.
    """
    days: dict[date, TimelineDay] = {}
    weights: dict[date, tuple[Decimal, int]] = {}
    first_day = next((row.event.on for row in rows if row.total is not None), None)
    if first_day is None:
        return []

    def note(day: TimelineDay, change: Decimal, event: EventTold) -> None:
        # A day takes its total from its last event, but its label from its weightiest one.
        day = day._replace(mark=_UNDONE) if event.position in undoing else day
        weight = (change, -_PRIORITY.get(_kind(event), 0))
        if day.on in weights and weights[day.on] >= weight:
            day, weight = day._replace(mark=days[day.on].mark), weights[day.on]
        days[day.on], weights[day.on] = day, weight

    same_day_errors = _same_day_errors(rows)
    total, position, void_until = None, 0, date.min
    for row in rows:
        change = Decimal(0)
        if row.total is not None:
            total, position = row.total, row.event.position
            change = abs(row.move.total.delta) if row.move else Decimal("Infinity")
            change = Decimal(0) if position in same_day_errors else change
        void_until = max(void_until, row.voiding.on) if row.voiding else void_until
        if (on := _counts_from(row, first_day)) >= first_day and row.mark != _CORRECTED:
            day = TimelineDay(
                on, row.mark, total, position=position, has_void_figure=on < void_until
            )
            note(day, change, row.event)
    for event in later:
        change = Decimal(0)
        if event.before is not None and event.after is not None:
            change = abs(event.after - event.before)
        mark = _CHANGES.get(_kind(event)) if change else _mark(event, meetings)
        if mark and not event.voided_by:
            note(TimelineDay(event.on, mark), change, event)
    ends = {first_day, rows[-1].event.on, max(days)}
    ranked_days = sorted(days, key=lambda on: (on in ends, on in keep, weights[on]), reverse=True)
    chart_days = [days[on] for on in sorted(ranked_days[:MOST_DAYS])]
    before = next(row.total for row in rows if row.total is not None)
    return list(_with_changes(chart_days, before))


def _with_changes(days: Iterable[TimelineDay], before: Decimal) -> Iterator[TimelineDay]:
    for day in days:
        yield day if day.total is None else day._replace(delta=day.total - before)
        before = before if day.total is None else day.total


def gist(sentence: str) -> str:
    """Return the sentence about an event without its documents and details.

    >>> gist("Quyết định tặng Bằng khen, theo Quyết định số 12; trái quy định")
    'Quyết định tặng Bằng khen'
    """
    return _DETAILS.sub("", sentence)


def paper_number(full_name: str) -> str:
    """Return a document's name up to its number.

    >>> paper_number("Quyết định số 30/QĐ ngày 23/12/2024")
    'Quyết định số 30/QĐ'
    """
    return match[0].rstrip(",") if (match := _NUMBERED.match(full_name)) else full_name


def _kind(event: EventTold) -> str:
    return event.topic.rpartition(".")[0]


def _mark(event: EventTold, meetings: MeetingKinds | None) -> Milestone | None:
    if _kind(event) == "fact.entered-in-error" and event.corrects and event.corrects.late:
        return None  # voided only to make room for a late document, so not a mistake
    mark = _MILESTONES.get(_kind(event))
    if mark and meetings and _kind(event) == "meeting.held" and (kind := meetings[event.stream]):
        return mark._replace(label=_MEETINGS.get(kind, mark.label))
    return mark
