"""A form that a file filled is recorded only while that file's plan is the same."""

from collections.abc import Iterable

from api.desk.hats import Hat
from api.desk.understood_file import UnderstoodFile
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import FORM, PLANNED, TAKEN_BY, OfficeFile, files_in
from ledger.desk.drafts.uploads import READING_TURN
from ledger.importing.documents.overlaps import PLAN, PLANNED_AT
from ledger.kernel.refusals import Conflict
from ledger.ledger import Ledger


def planned_files(ledger: Ledger, form: Form) -> list[OfficeFile]:
    """Return the files whose plans a form carries out; not those that a later file replaced."""
    files = files_in(ledger, form.id, (FORM, PLANNED))
    return [file for file in files if PLAN in file.answers and TAKEN_BY in file.answers]


def outdated_preview(ledger: Ledger, hat: Hat, files: Iterable[OfficeFile], head: int) -> str:
    """Return the preview of a file whose paper's rows were recorded or taken back since its plan.

    Empty if there is none. Conflict: it is a colleague's file, which only its sender can open.
    """
    for file in (file for file in files if file.answers[PLANNED_AT] != str(head)):
        with READING_TURN.get()():
            rereading = UnderstoodFile(ledger, Hat(file.by).about(file.place.get("season")), file)
        if rereading.plan_noted.get(PLAN) == file.answers[PLAN]:
            continue
        if file.by != hat.actor:
            raise Conflict(f"sổ vừa ghi thêm về tệp «{file.name}»; người gửi tệp cần mở lại nó")
        return f"{rereading.address}?outdated={file.answers[PLANNED_AT]}"
    return ""
