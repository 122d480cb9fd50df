"""Uploads (tệp gửi kèm): files kept with a draft form until it is recorded or they are removed."""

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from contextvars import ContextVar
from functools import partial
from hashlib import sha256
from typing import NamedTuple

from ledger.desk.drafts.forms import Form
from ledger.ledger import Ledger
from ledger.tables.files.limits import MOST_ROWS_SHOWN
from ledger.tables.files.opening import open_sheets
from ledger.tables.paper_head import paper_head
from ledger.text.unreadable import UnreadableFile

READING_TURN = ContextVar[Callable[[], AbstractContextManager[None]]]("turn", default=nullcontext)
"""Makes the context manager in which a file is parsed; the web server's one queues heavy work."""

_BUMP_VERSION = (
    "update desk.forms set version = version + 1 where id = %s and recorded is null returning id"
)
"""Changing a file raises the form's version, so the form must be confirmed anew."""
_KEEP = (
    f"with changed as ({_BUMP_VERSION})"  # noqa: S608 — constants
    " insert into desk.uploads (form, field, name, media_type, sha256, body)"
    " select id, %s, %s, %s, %s, %s from changed on conflict (form, field) do update set"
    " name = excluded.name, media_type = excluded.media_type, sha256 = excluded.sha256,"
    " body = excluded.body"
)
_REMOVE = (
    f"with changed as ({_BUMP_VERSION})"  # noqa: S608 — constants
    " delete from desk.uploads where form = %s and field = %s"
)
_TABLES = (
    "select field from desk.uploads u where form = %s and exists (select from desk.office_files f"
    " where f.name = u.name and f.content = u.body)"
)
_LISTED = (
    "select field, name, media_type, sha256, octet_length(body) from desk.uploads"
    " where form = %s order by field"
)
_BODY = "select body from desk.uploads where form = %s and sha256 = %s"


class Upload(NamedTuple):
    """A file in a field of a form; `field` ends with `.upload`."""

    field: str
    name: str
    media_type: str
    sha256: str
    bytes: int
    citation: str = ""
    """Kind, number and day of the paper, as read from page 1 of a PDF or a Word file."""


def store_upload(
    ledger: Ledger, form: Form, field: str, name: str, media_type: str, body: bytes
) -> bool:
    """Store a file with a form, replacing an earlier one in the same field.

    Return False if the form was recorded meanwhile, and so takes no more files.
    """
    upload = (form.id, field, name, media_type, sha256(body).hexdigest(), body)
    return ledger.execute(_KEEP, upload) == 1


def copy_all(ledger: Ledger, holder: Form, form: Form, into: str = "") -> None:
    """Copy the files of `holder` to `form`, into the same fields or all into the field `into`."""
    with ledger.glancing() as connection:
        query = "select field, name, media_type, body from desk.uploads where form = %s"
        files = connection.execute(query, (holder.id,), binary=True).fetchall()
    for field, *file in files:
        store_upload(ledger, form, into or field, *file)


def list_uploads(ledger: Ledger, form: Form) -> list[Upload]:
    """Return the files of a form, without their content."""
    files = [Upload(*row) for row in ledger.rows(_LISTED, (form.id,))]
    reports = ledger.certificates.reports(file.sha256 for file in files)
    lines = {file: report.head.line for file, report in reports.items()}
    for file in files:
        if file.name.lower().endswith(".docx"):
            read_line = partial(_word_line, ledger, form, file)
            lines[file.sha256] = ledger.cache.cached_result(("paper line", file.sha256), read_line)
    return [file._replace(citation=lines.get(file.sha256, "")) for file in files]


def _word_line(ledger: Ledger, form: Form, file: Upload) -> str:
    """Return kind, number and day from the head of a Word file; empty if it has none."""
    with ledger.glancing(unchanging=True) as connection:
        row = connection.execute(_BODY, (form.id, file.sha256), binary=True).fetchone()
    try:
        with READING_TURN.get()():
            sheets = (
                open_sheets(file.name, row[0], most_rows=MOST_ROWS_SHOWN).visible if row else ()
            )
    except UnreadableFile:
        return ""
    return next((paper_head(sheet).paper for sheet in sheets), "")


def remove_tables(ledger: Ledger, form: Form) -> None:
    """Take those files away from a form that were sent to be read as tables."""
    for field in ledger.column(_TABLES, (form.id,)):
        remove(ledger, form, field)


def remove(ledger: Ledger, form: Form, field: str) -> None:
    """Take a file away from a form."""
    ledger.execute(_REMOVE, (form.id, form.id, field))
