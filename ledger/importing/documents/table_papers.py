"""Identify a table's source document from its heading, and attach the file as its copy.

A clerk uploads a file to prefill the form of a command (`act`). A `TableHead` is the text above one
table: issuer, title, date, and the document ("paper") that the table is attached to. Stored files
can be read by others and never deleted, so one with unread parts is stored only by explicit choice.
"""

from collections.abc import Iterable, Mapping, Sequence

from ledger.acts.act import ACTIONS
from ledger.acts.default_day import dating_paper_fields
from ledger.desk.drafts.forms import Typed
from ledger.desk.drafts.office_files import OfficeFile
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.drafts.uploads import READING_TURN
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.citation_details import parse_citation
from ledger.desk.forms.effective_dates import DAY
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents.authorship import AUTHOR, party_kind, read_author
from ledger.importing.documents.inbox import sheets_or_fault
from ledger.importing.documents.minutes.council_minutes import day_held
from ledger.importing.documents.stated_days import days_stated
from ledger.kernel.values import printed_day, viet_day
from ledger.questions.organising.issuers import issuer_name
from ledger.tables.answers import Preview
from ledger.tables.paper_head import TableHead
from ledger.tables.unchecked_parts import has_table_of_contacts, unread_parts

KEEP_FILE_FIELD = "keeps_file"
_SPREADSHEETS = (".csv", ".ods", ".xls", ".xlsx")


def fields_from_heads(
    heads: Sequence[TableHead], act: str, choices: Choices, names: Mapping[str, str]
) -> dict[str, str]:
    """Return the form fields taken from the text above a file's tables, where the sheets agree."""
    title = _sole_value(h.title for h in heads)
    document = _sole_value(h.document for h in heads)
    issuer = issuer_of(heads, names)
    dateline = _sole_value(viet_day(h.day) for h in heads if h.day)
    paper = _paper_field(act, choices)
    signing_day = printed_day(document)
    if dateline and signing_day and viet_day(signing_day) != dateline:
        document = ""  # the cited document only issued the blank form
    # Failing a numbered document, cite the table's title; undated, only if a citation is required.
    own_title = title if choices.paper_needed else ""
    if title and dateline:
        own_title = f"{title} ngày {dateline}"
    document = document or _sole_value(h.paper for h in heads)
    meeting_day = _sole_value(viet_day(day) for day in map(day_held, heads) if day)
    is_decision = document.casefold().startswith("quyết định")
    fields = {
        f"{paper}.printed": document or own_title,
        f"{paper}.issuer": document and issuer,
        DAY: "" if ACTIONS[act].offer.done_now else meeting_day or dateline,
        **days_stated(heads, act),
        "rated_by": issuer if party_kind(issuer) else "",
        "status": "OFFICIAL" if is_decision else "",
        AUTHOR: read_author(issuer, document, choices, names),
    }
    return {name: value for name, value in fields.items() if value}


def _paper_field(act: str, choices: Choices) -> str:
    """Return the field that cites the file: the required source, or that which dates the act."""
    name = choices.paper_needed or next(iter(dating_paper_fields(act)), "document")
    return "document" if name in choices.unused_fields else name


def issuer_of(heads: Sequence[TableHead], names: Mapping[str, str]) -> str:
    """Return the letterheads' issuer, spelt as in the ledger if known; empty if they differ."""
    return _sole_value(issuer_name(h.issuer, names.values(), h.lines) for h in heads)


def _sole_value(texts: Iterable[str]) -> str:
    distinct = {*texts} - {""}
    return distinct.pop() if len(distinct) == 1 else ""


def is_dated(act: str, fields: Sequence[FormField], rows: Typed) -> bool:
    """Return whether a command's date is known, from the preview's fields or from all its rows."""
    citations = [field.value for field in fields if field.name.endswith(".printed")]
    uploads = (field.values for field in fields if field.kind == "upload")
    citations += [citation for _file_hash, citation in uploads]
    if ACTIONS[act].offer.done_now or any(field.name == DAY and field.value for field in fields):
        return True
    values = dict(rows)
    papers = [name.removesuffix("printed") for name in values if name.endswith(".document.printed")]
    all_rows_are_dated = bool(papers) and all(
        values.get(f"{prefix}date") or printed_day(values[f"{prefix}printed"]) for prefix in papers
    )
    return all_rows_are_dated or any("date" in parse_citation(citation) for citation in citations)


def as_attachment(file: OfficeFile, field: str = "") -> SentFile | None:
    """Return an uploaded file as the attachment for `field`; None if it cannot be stored."""
    paper = SentFile(field, file.name, file.content)
    return None if paper.fault else paper


def as_letter_attachment(file: OfficeFile, field: str = "") -> SentFile | None:
    """Return a waiting file as the copy of a paper that is typed by hand.

    None for a spreadsheet, and for a letter with a table of contacts: none of their columns was
    read, so only the clerk may attach them.
    """
    if file.name.lower().endswith(_SPREADSHEETS):
        return None
    with READING_TURN.get()():  # parsing is heavy work, so wait for a turn
        sheets = sheets_or_fault(file.name, file.content)
    is_private = not isinstance(sheets, str) and any(map(has_table_of_contacts, sheets.sheets))
    return None if is_private else as_attachment(file, field)


def drop_preset_tick(answers: dict[str, str], preview: Preview | None) -> None:
    """Remove the answer "store the file" from `answers` if the box was ticked by default.

    A default is no consent: later answers may leave columns unread, which may hold personal data.
    """
    if answers.get(KEEP_FILE_FIELD) and keep_file_checkbox({}, preview).value:
        del answers[KEEP_FILE_FIELD]


def keep_file_checkbox(answers: Mapping[str, str], preview: Preview | None) -> FormField:
    """Return the check box that asks whether to store the uploaded file with the events.

    It is ticked by default, unless `preview` shows that parts of the file were not read.
    """
    says = "Lưu tệp này kèm văn bản, nếu có ghi tên văn bản. "
    says += "Tệp đã lưu thì người đọc sổ mở được, và không xóa được"
    if unread := unread_parts(preview) if preview else []:
        says += f". Sổ không đọc {', '.join(unread)}: nếu ở đó có dữ liệu cá nhân thì đừng lưu"
    return FormField(
        KEEP_FILE_FIELD, "offer", says, value=answers.get(KEEP_FILE_FIELD, "" if unread else "1")
    )
