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

from api.pages.scoring.moves import Move, events_of, moves_of
from ledger.aggregates.meeting import MeetingKind
from ledger.kernel import patterns as re
from ledger.questions.answer import EventTold
from ledger.questions.inspecting.history import HistoryEntry
from ledger.questions.scoring.explanation import Explanation, TotalStep

MOST_CHANGES, MOST_MARKS, MOST_DAYS = 25, 25, 10
"""The limits on changes and on milestones shown expanded, and on days in the chart."""


class Milestone(NamedTuple):
    """How a kind of event is marked on its day. `listed`: it also has a row in its month."""

    icon: str
    label: str
    listed: bool = True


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
    "party-rating.recorded": Milestone("paper", "Xếp loại đảng", listed=False),
    "meeting.held": Milestone("people", "Cuộc họp", listed=False),
    "scorecard.result-notified": Milestone("paper", "Thông báo", listed=False),
}
"""Milestones by topic without its version, in order of priority for labelling a day."""
_ORDER = {topic: n for n, topic in enumerate(_MILESTONES)}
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
    """An event that is not routine. For the first score and each change, `total` is the new total.

    `voided` is the error declaration that voided the event, if any.
    """

    event: EventTold
    mark: Milestone
    total: Decimal | None = None
    move: Move | None = None
    voided: EventTold | None = None

    @property
    def is_unsent(self) -> bool:
        """Return whether it has the cluster's points in place of a self-score."""
        return self.mark is _UNSENT


class TimelineMonth(NamedTuple):
    """A month, or a run of months that have no visible rows. Rows are ordered latest first.

    `smaller` holds the collapsed rows, and `events` all events in recording order.
    """

    first: date
    last: date
    rows: tuple[TimelineRow, ...]
    smaller: tuple[TimelineRow, ...]
    events: tuple[HistoryEntry, ...]

    @property
    def routine(self) -> int:
        """Return how many of its events have no row."""
        with_rows = {row.event.position for row in (*self.rows, *self.smaller)}
        return sum(event.position not in with_rows for event in self.events)


class TimelineDay(NamedTuple):
    """A day of the chart, and the total at its end; None for a day after the one asked for.

    `position` is the last event that set the total, and `delta` the change since the day before it.
    `void`: the total has a figure in it that was declared an error on a later day.
    """

    on: date
    mark: Milestone
    total: Decimal | None = None
    delta: Decimal = Decimal(0)
    position: int = 0
    void: bool = False


def rows_of(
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
    rows: list[TimelineRow] = []
    first = date.min  # a change that is dated before the first score counts from that one's day
    if card and (way := way or card.way):
        of_card, total = events_of(card, events), way[0].total
        mark = Milestone("pen", begun) if way[0].layer == "SELF" else _UNSENT
        rows.append(TimelineRow(of_card[way[0].position], mark, total))
        first = rows[0].event.on
        for move in sorted(moves_of(card, way, events), key=lambda move: max(first, move.event.on)):
            total += move.total.delta
            mark = _CHANGES.get(_kind(move.event), _ANY_CHANGE)
            mark = _VERIFIED if move.event.is_verifying else mark
            rows.append(TimelineRow(move.event, mark, total, move))
        rows = [row._replace(voided=of_card.get(row.event.voided_by or 0)) for row in rows]
    score_events = {row.event.position for row in rows}
    for event in events:
        if event.position in score_events or event.voided_by:
            continue
        if event.position in grounds:
            rows.append(
                TimelineRow(event, (_mark(event, meetings) or _ANY_GROUND)._replace(listed=True))
            )
        elif event.revisions:
            rows.append(
                TimelineRow(event, (_mark(event, meetings) or _CORRECTED)._replace(listed=True))
            )
        elif milestone := _mark(event, meetings):
            rows.append(TimelineRow(event, milestone))
    return sorted(rows, key=lambda row: (_counts_from(row, first), row.event.order))


def _counts_from(row: TimelineRow, first: date) -> date:
    return max(first, row.event.on) if row.move else row.event.on


def months_of(
    rows: Sequence[TimelineRow], events: Sequence[HistoryEntry], grounds: Container[int] = ()
) -> list[TimelineMonth]:
    """Return the months, the latest first. The largest changes and the gravest events are shown."""
    listed_rows = [row for row in reversed(rows) if row.mark.listed]
    same_day_errors = _same_day_errors(rows)
    changes = [
        (0 if row.event.position in same_day_errors else -abs(row.move.total.delta), index)
        for index, row in enumerate(listed_rows)
        if row.move
    ]
    marks = [
        (-1 if _is_grave(row.event, grounds) else _ORDER.get(_kind(row.event), len(_ORDER)), index)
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
                month, later.last, (), later.smaller + smaller, entry.events + later.events
            )
        months.append(entry)
    return months


def _is_grave(event: EventTold, grounds: Container[int]) -> bool:
    return event.position in grounds or any(revision.moves_figure for revision in event.revisions)


def _same_day_errors(rows: Iterable[TimelineRow]) -> set[int]:
    """Return the changes that were declared errors on their own day, and those declarations."""
    positions: set[int] = set()
    for row in rows:
        if row.move and row.voided and row.voided.on <= row.event.on:
            positions.update((row.event.position, row.voided.position))
    return positions


def days_of(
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
        weight = (change, -_ORDER.get(_kind(event), 0))
        if day.on in weights and weights[day.on] >= weight:
            day, weight = day._replace(mark=days[day.on].mark), weights[day.on]
        days[day.on], weights[day.on] = day, weight

    total, position, same_day_errors, void_until = None, 0, _same_day_errors(rows), date.min
    for row in rows:
        change = Decimal(0)
        if row.total is not None:
            total, position = row.total, row.event.position
            change = abs(row.move.total.delta) if row.move else Decimal("Infinity")
            change = Decimal(0) if position in same_day_errors else change
        void_until = max(void_until, row.voided.on) if row.voided else void_until
        if (on := _counts_from(row, first_day)) >= first_day and row.mark != _CORRECTED:
            day = TimelineDay(on, row.mark, total, position=position, void=on < void_until)
            note(day, change, row.event)
    for event in later:
        change = abs(event.after - event.before) if event.after and event.before else Decimal(0)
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
