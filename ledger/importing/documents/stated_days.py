"""Read from a document when its list of reprimands was sent, or the as-of date of its ratings."""

from collections.abc import Sequence
from datetime import date

from ledger.desk.forms.effective_dates import DAY
from ledger.importing.documents.filled_form import FilledForm
from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day, viet_day
from ledger.tables.paper_head import TableHead, paper_head
from ledger.tables.table import TableReading

_COVER = re.compile(
    r"(?i)(?:công văn|cv|văn bản|báo cáo|tờ trình|thông báo|phiếu (?:gửi|chuyển))\b"
)
"""Kinds of cover letter. A cited plan or guidance is more likely the source of the blank form."""
_AS_OF = re.compile(
    r"(?i)\btính (?:đến|tới)(?: hết| thời điểm)?(?: ngày)?:? "
    r"(\d+ ?[/.-] ?\d+ ?[/.-] ?\d{4}|\d+ tháng \d+ năm \d{4})"
)


def heads_of(table: TableReading) -> list[TableHead]:
    """Return the head (letterhead, date and title) of each visible sheet."""
    return [paper_head(sheet) for sheet in table.sheets.visible]


def day_sent(heads: Sequence[TableHead]) -> date | None:
    """Return the day of a list's dateline, or else that of its cover letter."""
    covers = {printed_day(h.document) for h in heads if _COVER.match(h.document)} - {None}
    days = {h.day for h in heads if h.day} or covers
    return days.pop() if len(days) == 1 else None


def day_rated(heads: Sequence[TableHead]) -> date | None:
    """Return the day that a list of ratings describes, as in «tính đến ngày 30/11/2024»."""
    day_texts = (day for head in heads for line in head.lines for day in _AS_OF.findall(line))
    days = {printed_day(f"ngày {day}") for day in day_texts}
    return days.pop() if len(days) == 1 else None


def days_stated(heads: Sequence[TableHead], act: str) -> dict[str, str]:
    """Return the form fields for the as-of date and, for reprimands, the day of sending."""
    days = {DAY: day_sent(heads) if act == "reprimand.forward" else None, "as_of": day_rated(heads)}
    return {name: viet_day(day) for name, day in days.items() if day}


def ask_as_of(form: FilledForm, table: TableReading) -> None:
    """Ask for the ratings' as-of date in the preview, with a note if the file omits it."""
    form.asks = [*form.asks, "as_of"]
    if not day_rated(heads_of(table)):
        form.read.append(
            "tệp không ghi tính đến ngày nào; nếu bỏ trống, sổ tạm lấy ngày của văn bản"
        )
