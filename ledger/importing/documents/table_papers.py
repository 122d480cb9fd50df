"""Identify a table's source document from its heading, and attach the file as its copy."""

from collections.abc import Iterable, Mapping, Sequence

from ledger.acts.act import ACTIONS
from ledger.acts.default_day import recorded_papers
from ledger.desk.drafts.forms import Typed
from ledger.desk.drafts.office_files import OfficeFile
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.drafts.uploads import READING_TURN
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.days import DAY
from ledger.desk.forms.form_fields import FormField
from ledger.desk.forms.paper_lines import details_in
from ledger.importing.documents.authorship import AUTHOR, author_read, party_kind
from ledger.importing.documents.inbox import sheets_or_fault
from ledger.importing.documents.minutes.council_minutes import day_held
from ledger.importing.documents.stated_days import days_stated
from ledger.kernel.values import printed_day, viet_day
from ledger.questions.organising.issuers import issuer_name
from ledger.tables.answers import Preview
from ledger.tables.paper_head import TableHead
from ledger.tables.unread import has_table_of_contacts, unread_parts

KEEPS = "keeps_file"
_SPREADSHEETS = (".csv", ".ods", ".xls", ".xlsx")


def from_heads(
    heads: Sequence[TableHead], act: str, choices: Choices, names: Mapping[str, str]
) -> dict[str, str]:
    """Return the form fields taken from the text above a file's tables, where the sheets agree."""
    title, document = _only(h.title for h in heads), _only(h.document for h in heads)
    issuer = issuer_of(heads, names)
    dateline = _only(viet_day(h.day) for h in heads if h.day)
    paper = choices.paper_needed or (*recorded_papers(act), "document")[0]
    paper = "document" if paper in choices.needless else paper
    signing_day = printed_day(document)
    if dateline and signing_day and viet_day(signing_day) != dateline:
        document = ""  # the cited document only issued the blank form
    own_title = (
        f"{title} ngày {dateline}" if title and dateline else title if choices.paper_needed else ""
    )
    document = document or _only(h.paper for h in heads)
    meeting_day = _only(viet_day(day) for day in map(day_held, heads) if day)
    fields = {
        f"{paper}.printed": document or own_title,
        f"{paper}.issuer": document and issuer,
        DAY: "" if ACTIONS[act].offer.done_now else meeting_day or dateline,
        **days_stated(heads, act),
        "rated_by": issuer if party_kind(issuer) else "",
        "status": "OFFICIAL" if document.casefold().startswith("quyết định") else "",
        AUTHOR: author_read(issuer, document, choices, names),
    }
    return {name: value for name, value in fields.items() if value}


def issuer_of(heads: Sequence[TableHead], names: Mapping[str, str]) -> str:
    """Return the letterheads' issuer, spelt as in the ledger if known; empty if they differ."""
    return _only(issuer_name(h.issuer, names.values(), h.lines) for h in heads)


def _only(texts: Iterable[str]) -> str:
    distinct = {*texts} - {""}
    return distinct.pop() if len(distinct) == 1 else ""


def is_dated(act: str, fields: Sequence[FormField], rows: Typed) -> bool:
    """Return whether a command's date is known, from the preview's fields or from all its rows."""
    lines = [field.value for field in fields if field.name.endswith(".printed")]
    lines += [field.values[1] for field in fields if field.kind == "upload"]
    if ACTIONS[act].offer.done_now or any(field.name == DAY and field.value for field in fields):
        return True
    row = dict(rows)
    papers = [name.removesuffix("printed") for name in row if name.endswith(".document.printed")]
    in_rows = bool(papers) and all(
        row.get(f"{prefix}date") or printed_day(row[f"{prefix}printed"]) for prefix in papers
    )
    return in_rows or any("date" in details_in(line) for line in lines)


def as_paper(file: OfficeFile, field: str = "") -> SentFile | None:
    """Return an uploaded file as the attachment for `field`; None if it cannot be stored."""
    paper = SentFile(field, file.name, file.content)
    return None if paper.fault else paper


def as_letter(file: OfficeFile, field: str = "") -> SentFile | None:
    """Return a waiting file as the copy of a paper that is typed by hand.

    None for a spreadsheet, and for a letter with a table of contacts: none of their columns was
    read, so only the clerk may attach them.
    """
    if file.name.lower().endswith(_SPREADSHEETS):
        return None
    with READING_TURN.get()():
        sheets = sheets_or_fault(file.name, file.content)
    is_private = not isinstance(sheets, str) and any(map(has_table_of_contacts, sheets.sheets))
    return None if is_private else as_paper(file, field)


def keeping_offer(answers: Mapping[str, str], preview: Preview | None) -> FormField:
    """Return the check box that asks whether to store the uploaded file with the events.

    It is ticked by default only if `preview` shows that the whole file was read.
    """
    says = "Lưu tệp này kèm văn bản, nếu có ghi tên văn bản. "
    says += "Tệp đã lưu thì người đọc sổ mở được, và không xóa được"
    if unread := unread_parts(preview) if preview else []:
        says += f". Sổ không đọc {', '.join(unread)}: nếu ở đó có dữ liệu cá nhân thì đừng lưu"
    return FormField(KEEPS, "offer", says, value=answers.get(KEEPS, "" if unread else "1"))
