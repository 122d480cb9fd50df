"""Check, before a form filled from an uploaded table is recorded, that its plan is current.

A table's plan is the list of commands needed to record it, and depends on what the ledger
already has. If events were appended since the preview, the table is read again and
compared.
"""

from collections.abc import Iterable

from api.desk.hats import Hat
from api.desk.parsed_upload import ParsedUpload
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import (
    FORM,
    PLANNED,
    TAKEN_BY,
    OfficeFile,
    files_linked_to_form,
)
from ledger.desk.drafts.uploads import READING_TURN
from ledger.importing.documents.concurrent_imports import PLAN_DIGEST_KEY, PLAN_POSITION_KEY
from ledger.kernel.refusals import Conflict
from ledger.ledger import Ledger


def planned_files(ledger: Ledger, form: Form) -> list[OfficeFile]:
    """Return the files whose plans a form carries out; not those that a later file replaced."""
    files = files_linked_to_form(ledger, form.id, (FORM, PLANNED))
    return [file for file in files if PLAN_DIGEST_KEY in file.answers and TAKEN_BY in file.answers]


def outdated_preview(ledger: Ledger, hat: Hat, files: Iterable[OfficeFile], head: int) -> str:
    """Return the preview URL of the first file whose plan has changed, or "" if none has.

    Raises Conflict if that file is a colleague's, since only its uploader can open it.
    """
    for file in (file for file in files if file.answers[PLAN_POSITION_KEY] != str(head)):
        with READING_TURN.get()():
            rereading = ParsedUpload(
                ledger, Hat(file.by).for_season(file.place.get("season")), file
            )
        if rereading.plan_to_store.get(PLAN_DIGEST_KEY) == file.answers[PLAN_DIGEST_KEY]:
            continue
        if file.by != hat.actor:
            raise Conflict(f"sổ vừa ghi thêm về tệp «{file.name}»; người gửi tệp cần mở lại nó")
        return f"{rereading.address}?outdated={file.answers[PLAN_POSITION_KEY]}"
    return ""
