"""Read from a list of reprimands when and for which month it was forwarded (chuyển văn bản).

Reprimands are forwarded in monthly batches. The month is taken from the list's title if
possible. Otherwise it is guessed from the dates, and marked as assumed. A head is the text
above a table: letterhead, date and title.
"""

from collections.abc import Sequence
from datetime import date

from ledger.desk.drafts.forms import with_values
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.authorship import has_other_issuer
from ledger.importing.documents.filled_form import FilledForm
from ledger.importing.documents.stated_days import day_sent
from ledger.kernel import patterns as re
from ledger.rulebook.deadlines import in_batch_of, reprimand_window
from ledger.rulebook.regulation import Regulation
from ledger.tables.files.sheets import Sheets
from ledger.tables.paper_head import TableHead, paper_head
from ledger.tables.table import RowReading, TableReading

# Text whose months are not the batch's: citations («kèm theo», «căn cứ») and full dates.
_NO_TITLE = re.compile(r"(?i)\b(?:kèm theo|căn cứ)\b.*|\bngày \d+ tháng \d+")
_MONTH = re.compile(r"(?i)(?<!\d )\btháng 0?(1[0-2]|[1-9])\b(?:(?: ?[/.-] ?|,? năm )(20\d\d))?")
# Several months, as in «từ tháng 3» (from March) or «tháng 3 và 4» (March and April).
_SPAN = re.compile(r"(?i)\b(?:từ|đến)(?: hết)? tháng|\btháng \d\d? ?(?:[,–+-]|và) ?\d\d?\b")


def list_heads(sheets: Sheets) -> list[TableHead]:
    """Return the heads of the sheets that are lists. A prose reprimand has no forwarding data."""
    return [paper_head(sheet) for sheet in sheets.visible if not sheet.marks.is_prose]


def set_forwarding_fields(
    form: FilledForm,
    table: TableReading,
    rows: Sequence[RowReading],
    days: Sequence[date],
    choices: Choices,
) -> None:
    """Set the batch's month in the form, and flag the documents that another authority issued.

    `rows` holds the first row of each document, in form order; `days` holds the issue dates.
    `form.typed` has the form's (field, value) pairs, and `form.read` the notes for its preview.
    """
    form.typed = [field for field in form.typed if field[0] != "assumed"]
    if not rows:
        return
    heads = list_heads(table.sheets)
    sent_on = day_sent(heads)
    if month := month_in_titles(heads, sent_on or max(days, default=None)):
        _set_month(form, month, "theo tiêu đề")
    else:
        form.typed = [*form.typed, ("assumed", "month")]
        if sent_on and _is_for_month_sent(sent_on, days, choices.rules):
            _set_month(form, f"{sent_on:%Y-%m}", "theo ngày của danh sách")
        else:
            _use_month_of_issue(form, days, choices)
        form.read.append("tệp không ghi là đợt tháng nào, nên tháng chỉ là tạm lấy")
    if not sent_on:
        form.read.append("tệp không ghi ngày gửi; nếu bỏ trống, sổ không tính đúng hạn hay muộn")
    foreign = dict[str, str]()
    for index, row in enumerate(rows):
        if has_other_issuer(row, choices):
            foreign[f"documents.{index}.issued_by_district"] = "0"
            issuer_note = (
                f"{row.text_unless_none('printed')} là văn bản "
                f"của {row.text_unless_none('issuer') or 'nơi khác'}"
            )
            form.read.append(f"{issuer_note}: vẫn ghi, nhưng không dùng để chấm điểm")
    form.typed = with_values(form.typed, foreign)


def month_in_titles(heads: Sequence[TableHead], last: date | None) -> str | None:
    """Return the month (YYYY-MM) that the titles name; None unless they name exactly one.

    A month without a year gets the year of `last`, or the year before if it would otherwise be
    more than one month after `last`.
    """
    text = "\n".join(_NO_TITLE.sub("", line) for head in heads for line in head.lines)
    mentions = set() if _SPAN.search(text) else {*_MONTH.findall(text)}
    months = set[str]()
    for month, year in mentions:
        if year:
            months.add(f"{year}-{int(month):02d}")
        elif last:
            is_of_year_before = int(month) > last.month + 1
            likely_year = last.year - 1 if is_of_year_before else last.year
            months.add(f"{likely_year}-{int(month):02d}")
    return months.pop() if len(months) == 1 else None


def _is_for_month_sent(sent_on: date, days: Sequence[date], rules: Regulation) -> bool:
    """Return whether a list is for the month in which it was sent, not late for the one before."""
    window = reprimand_window(sent_on, rules)
    if window is None or not all(in_batch_of(f"{sent_on:%Y-%m}", day, rules) for day in days):
        return False
    return sent_on >= (window.opens or sent_on) or any(day.month == sent_on.month for day in days)


def _set_month(form: FilledForm, month: str, reason: str) -> None:
    month_text = f"{month[5:]}/{month[:4]}"
    form.typed = with_values(form.typed, {"month": month_text})
    form.read.append(f"ghi vào đợt tháng {month_text}, {reason}")


def _use_month_of_issue(form: FilledForm, days: Sequence[date], choices: Choices) -> None:
    """Set the form's month to the documents' month of issue, if that month has no batch yet.

    If it has one, the documents are late and go into the batch that the form was opened for.
    For documents of several months the field is cleared, which puts each into its own month.
    """
    months = {f"{day:%Y-%m}" for day in days}
    if len(months) > 1:
        form.typed = [(name, value) for name, value in form.typed if name != "month"]
        form.read.append(f"ghi vào {len(months)} đợt, theo tháng ban hành")
    elif len(months) == 1 and choices.free_batch(month := min(months)) == month:
        _set_month(form, month, "theo ngày ban hành")
    elif months and (later := dict(form.typed).get("month")):
        form.read.append(f"tháng ban hành đã có đợt văn bản, nên ghi vào đợt tháng {later}")
