"""The list of events as a table: one row for each figure that an event changed, or for the event.

So every figure before and after stands in a cell of its own, and can be summed.
"""

from collections.abc import Iterator, Mapping

from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.questions.inspecting.event_list import EventList
from ledger.questions.organising.directory import NamesView
from ledger.questions.plain_words import nomination_sentence
from ledger.rulebook.unitemised import code_shown

COLUMNS = (
    TabColumn("Số sự kiện", 10), TabColumn("Ngày của việc", 12), TabColumn("Việc đã ghi", 60),
    TabColumn("Đơn vị", 30), TabColumn("Mã đơn vị", 10), TabColumn("Mã tiêu chí", 10),
    TabColumn("Tiêu chí", 30), TabColumn("Điểm trước", 10), TabColumn("Điểm sau", 10),
    TabColumn("Chênh lệch", 10), TabColumn("Vai trò người ghi", 24),
    TabColumn("Cơ quan, đơn vị ghi", 30), TabColumn("Mã người ghi", 14), TabColumn("Văn bản", 40),
    TabColumn("Điều khoản", 14), TabColumn("Lý do, nội dung", 40), TabColumn("Ghi vào sổ lúc", 20),
    TabColumn("Ghi sau (ngày)", 10), TabColumn("Vô hiệu theo sự kiện số", 12),
    TabColumn("Ghi thay", 30), TabColumn("Vai trò nơi được ghi thay", 24),
    TabColumn("Đã sửa", 30), TabColumn("Phản đối", 40),
)  # fmt: skip


def sheet_of_events(
    answer: EventList, names: NamesView, clauses: Mapping[int, str] | None = None
) -> Tab:
    """Return a list of events as a sheet, with names as they were on each event's date.

    `clauses` maps event positions to citations, shown in place of the stored clause ids.
    """
    return Tab("Các việc đã ghi", COLUMNS, _rows(answer, names, clauses), frozen_columns=1)


def _rows(
    answer: EventList, names: NamesView, clauses: Mapping[int, str] | None
) -> Iterator[tuple[Cell, ...]]:
    for event in answer.events:
        papers = [document.printed for document in event.documents]
        first = (
            event.position,
            event.on,
            names.replace_codes(nomination_sentence(event), event.on, papers),
        )
        units = (
            "; ".join(names.on(unit, event.on) for unit in event.units),
            "; ".join(event.units),
        )
        corrections = [revision.says.removeprefix("đã sửa: ") for revision in event.revisions]
        corrections += [f"Khi xét, {event.corrected.says}"] if event.corrected else []
        if event.rejudged:
            corrections.append(f"Kết quả xét khác lúc ghi sổ, {event.rejudged.says}")
        last = (
            event.by.role_name,
            names.on(event.by.body, event.on),
            event.by.person,
            "; ".join(papers),
            event.clause if clauses is None else clauses.get(event.position),
            event.reason,
            event.first_recorded_at,
            event.days_late,
            event.voided_by,
            event.on_behalf_of and names.on(event.on_behalf_of, event.on),
            event.represented_name,
            names.replace_codes("; ".join(corrections)) or None,
            " ".join(o.words(names) for o in answer.contested if event.position in o.events)
            or None,
        )
        for change in event.changes:
            difference = change.after - change.before if change.before is not None else None
            figures = (
                code_shown(change.criterion),
                change.name,
                change.before,
                change.after,
                difference,
            )
            yield (*first, *units, *figures, *last)
        if not event.changes:
            yield (*first, *units, None, None, None, None, None, *last)
