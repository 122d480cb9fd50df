"""Pages on which officials send the spreadsheet that they have, and see how it was understood.

The file then fills the form of a command (`act`), which is checked and recorded like one that was
typed. `hat` is the user's role, and `place` is the command's subject, such as season and cluster.
"""

from collections.abc import Mapping, Sequence
from pathlib import PurePath
from typing import Annotated, NamedTuple

from fastapi import Depends
from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.bodies import limited_form
from api.dependencies import CurrentLedger, page_router
from api.desk.file_flow import Id, attachment_response, upload_address, upload_page
from api.desk.forms.places import choose_place
from api.desk.forms.sheets import permitted_action
from api.desk.forms.submissions import NAME_LENGTH, PLACE, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.parsed_upload import ParsedUpload, file_kind
from api.pages.current_page import Page
from api.pages.rendering import ENVIRONMENT, render
from api.problems import NotServed
from ledger.desk.drafts.office_files import keep_file
from ledger.desk.forms.choices import Choices
from ledger.exports.workbooks.sheet import workbook
from ledger.importing.documents import FILE_KINDS, FileKind
from ledger.importing.documents.inbox import sheets_or_fault
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES

ENVIRONMENT.globals["filled_from_files"] = FILE_KINDS

router = page_router("/desk/{hat}")

_OVERHEAD_BYTES = MEGABYTE
"""The size allowed for a request's other fields and multipart boundaries, beyond its files."""
_TOO_LARGE = 413
_MOST_FILES = 100
"""Each unit may send its self-score as a file of its own."""


class UploadedTable(NamedTuple):
    """An uploaded spreadsheet with the command's path parameters, or why it was rejected."""

    place: Mapping[str, str]
    name: str = ""
    content: bytes = b""
    fault: str = ""
    files: Sequence[tuple[str, bytes]] = ()
    """Name and content of every uploaded file; `name` and `content` are the first one's."""
    document: str = ""

    def store(self, ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str]) -> Response:
        """Keep the file, and lead to its preview."""
        id_ = keep_file(
            ledger, by=hat.actor, act=act, place=place, name=self.name, content=self.content,
            answers={"document": self.document} if self.document else {},
        )  # fmt: skip
        return RedirectResponse(upload_address(hat, act, f"/{id_}"), 303)

    def why_unreadable(self) -> str:
        """Return why the upload cannot be read as one spreadsheet, or "" if it can."""
        if len(self.files) > 1:
            return "Trang này nhận mỗi lần một tệp."
        sheets = self.fault or sheets_or_fault(self.name, self.content)
        return sheets if isinstance(sheets, str) else ""


async def _read_upload(request: Request) -> UploadedTable:
    """Read an upload; set `fault` if it has no file, too many, or too many bytes."""
    place = dict(request.query_params)
    limit = MOST_BYTES + _OVERHEAD_BYTES
    try:
        async with limited_form(request, limit, max_files=_MOST_FILES, max_fields=20) as form:
            texts = {name: v for name, v in form.multi_items() if isinstance(v, str)}
            files = [
                (PurePath(file.filename).name[-NAME_LENGTH:], await file.read())
                for _, file in form.multi_items()
                if not isinstance(file, str) and file.filename
            ]
    except NotServed as refused:
        if refused.status_code != _TOO_LARGE:
            raise
        return UploadedTable(
            place, fault=f"Tệp lớn hơn {MOST_BYTES // MEGABYTE} MB, nên không đọc."
        )
    except HTTPException as refused:
        if not refused.detail.startswith("Too many files"):
            raise
        return UploadedTable(place, fault=f"Mỗi lần gửi tối đa {_MOST_FILES} tệp.")
    place |= {name.removeprefix(PLACE): v for name, v in texts.items() if name.startswith(PLACE)}
    if not files:
        return UploadedTable(place, fault="Anh/chị chưa chọn tệp nào.")
    return UploadedTable(place, *files[0], "", files, texts.get("document", "").strip())


ReceivedUpload = Annotated[UploadedTable, Depends(_read_upload)]


@router.get("/loads/{act}")
def ask(request: Request, ledger: CurrentLedger, hat: CurrentHat, act: str) -> Response:
    """Return the page that takes a file; or its `template`; or first ask what the act concerns."""
    return _upload_page(request, ledger, hat, file_kind(act), dict(request.query_params))


@router.post("/loads/{act}")
def take(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, act: str, sent: ReceivedUpload
) -> Response:
    """Keep a file and lead to the page that shows how it was understood."""
    kind = file_kind(act)
    place = {name: sent.place.get(name, "") for name in permitted_action(hat, act).parameters}
    if fault := sent.why_unreadable():
        return _upload_page(request, ledger, hat, kind, sent.place, fault)
    return sent.store(ledger, hat, act, place)


def _upload_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    kind: FileKind,
    query: Mapping[str, str],
    fault: str = "",
) -> Response:
    action = permitted_action(hat, kind.act)
    place = choose_place(ledger, hat.actor, action, query, again="choose" in query, whole=True)
    lacks_subject = bool(place.fields_to_ask or place.unavailable)
    if "template" in query and not (lacks_subject or fault):
        table = kind.blank_template(Choices(ledger, hat.actor, action, place.codes))
        return attachment_response(f"Mẫu {kind.content_label}.xlsx", workbook([table]))
    title = f"Nạp {kind.content_label} từ bảng tính"
    if lacks_subject:
        return render(
            request, "desk/place.html", Page(title), status=422 if fault else 200, hat=hat,
            names=names_now(ledger), action=action, place=place, besides={},
            goes_to=upload_address(hat, kind.act),
        )  # fmt: skip
    return upload_page(request, ledger, hat, kind.act, title, fault, place=place, kind=kind)


@router.get("/loads/{act}/{id}")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat, act: str, id: Id) -> Response:  # noqa: A002
    """Return how a file was understood: what is read, what is left out, and all errors."""
    return ParsedUpload.of(ledger, hat, act, id).render_preview(request)


@router.post("/loads/{act}/{id}")
def go_on(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    act: str,
    id: Id,  # noqa: A002
    sent: SubmittedForm,
) -> Response:
    """Store what the author says about the file; then show it again, or fill the form with it."""
    return ParsedUpload.of(ledger, hat, act, id).submit_answers(request, sent)


@router.get("/loads/{act}/{id}/marked")
@router.get("/loads/{act}/{id}/marked/{name}")
def marked(ledger: CurrentLedger, hat: CurrentHat, act: str, id: Id, name: str = "") -> Response:  # noqa: A002
    """Return the file as a workbook with a note at each cell that has an error."""
    return ParsedUpload.of(ledger, hat, act, id).annotated_download(name)
