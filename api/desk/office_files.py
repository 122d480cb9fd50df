"""Pages on which officials send the spreadsheet that they have, and see how it was understood.

The file then fills the act's own form, which is checked and recorded like one that was typed.
"""

from collections.abc import Mapping, Sequence
from pathlib import PurePath
from typing import Annotated, NamedTuple

from fastapi import Depends
from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.bodies import limited_form
from api.desk.file_flow import Id, asking_page, attachment_response, upload_address
from api.desk.forms.places import choose_place
from api.desk.forms.sent import NAME_LENGTH, PLACE, SentForm
from api.desk.forms.sheets import action_for
from api.desk.hats import Hat, Worn
from api.desk.understood_file import UnderstoodFile, file_kind
from api.pages.rendering import ENVIRONMENT, Page, render
from api.problems import NotServed
from ledger.desk.drafts.office_files import keep_file
from ledger.desk.forms.choices import Choices
from ledger.exports.workbooks.sheet import workbook
from ledger.importing.documents import KINDS, FileKind
from ledger.importing.documents.inbox import sheets_or_fault
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES

ENVIRONMENT.globals["filled_from_files"] = KINDS

router = page_router("/desk/{hat}")

_AROUND = MEGABYTE
"""The size allowed for a request's other fields and multipart boundaries, beyond its files."""
_TOO_LARGE = 413
_MOST_FILES = 100
"""Each unit may send its self-score as a file of its own."""


class SentTable(NamedTuple):
    """An uploaded spreadsheet with the command's path parameters, or why it was rejected."""

    place: Mapping[str, str]
    name: str = ""
    content: bytes = b""
    fault: str = ""
    files: Sequence[tuple[str, bytes]] = ()
    """Name and content of all files, if several came."""
    document: str = ""

    def store(self, ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str]) -> Response:
        """Keep the file, and lead to its preview."""
        id_ = keep_file(
            ledger, by=hat.actor, act=act, place=place, name=self.name, content=self.content,
            answers={"document": self.document} if self.document else {},
        )  # fmt: skip
        return RedirectResponse(upload_address(hat, act, f"/{id_}"), 303)

    def unreadable(self) -> str:
        """Return why the upload cannot be read as one spreadsheet, or "" if it can."""
        if self.files[1:]:
            return "Trang này nhận mỗi lần một tệp."
        sheets = self.fault or sheets_or_fault(self.name, self.content)
        return sheets if isinstance(sheets, str) else ""


async def _read_upload(request: Request) -> SentTable:
    """Return the files; too large ones are refused before all of them have come."""
    place = dict(request.query_params)
    limit = MOST_BYTES + _AROUND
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
        return SentTable(place, fault=f"Tệp lớn hơn {MOST_BYTES // MEGABYTE} MB, nên không đọc.")
    except HTTPException as refused:
        if not refused.detail.startswith("Too many files"):
            raise
        return SentTable(place, fault=f"Mỗi lần gửi tối đa {_MOST_FILES} tệp.")
    place |= {name.removeprefix(PLACE): v for name, v in texts.items() if name.startswith(PLACE)}
    if not files:
        return SentTable(place, fault="Anh/chị chưa chọn tệp nào.")
    return SentTable(place, *files[0], "", files, texts.get("document", "").strip())


Received = Annotated[SentTable, Depends(_read_upload)]


@router.get("/loads/{act}")
def ask(request: Request, ledger: Asked, hat: Worn, act: str) -> Response:
    """Return the page that takes a file; or its `template`; or first ask what the act concerns."""
    return _upload_page(request, ledger, hat, file_kind(act), dict(request.query_params))


@router.post("/loads/{act}")
def take(request: Request, ledger: Asked, hat: Worn, act: str, sent: Received) -> Response:
    """Keep a file and lead to the page that shows how it was understood."""
    kind = file_kind(act)
    place = {name: sent.place.get(name, "") for name in action_for(hat, act).parameters}
    if fault := sent.unreadable():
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
    action = action_for(hat, kind.act)
    place = choose_place(ledger, hat.actor, action, query, again="choose" in query, whole=True)
    waits = bool(place.asked or place.lacking)
    if "template" in query and not (waits or fault):
        table = kind.to_fill(Choices(ledger, hat.actor, action, place.codes))
        return attachment_response(f"Mẫu {kind.holds}.xlsx", workbook([table]))
    title = f"Nạp {kind.holds} từ bảng tính"
    if waits:
        return render(
            request, "desk/place.html", Page(title), status=422 if fault else 200, hat=hat,
            names=names_now(ledger), action=action, place=place, besides={},
            goes_to=upload_address(hat, kind.act),
        )  # fmt: skip
    return asking_page(request, ledger, hat, kind.act, title, fault, place=place, kind=kind)


@router.get("/loads/{act}/{id}")
def show(request: Request, ledger: Asked, hat: Worn, act: str, id: Id) -> Response:  # noqa: A002
    """Return how a file was understood: what is read, what is left out, and all errors."""
    return UnderstoodFile.of(ledger, hat, act, id).shown(request)


@router.post("/loads/{act}/{id}")
def go_on(request: Request, ledger: Asked, hat: Worn, act: str, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Store what the author says about the file; then show it again, or fill the form with it."""
    return UnderstoodFile.of(ledger, hat, act, id).answer(request, sent)


@router.get("/loads/{act}/{id}/marked")
@router.get("/loads/{act}/{id}/marked/{name}")
def marked(ledger: Asked, hat: Worn, act: str, id: Id, name: str = "") -> Response:  # noqa: A002
    """Return the file as a workbook with a note at each cell that has an error."""
    return UnderstoodFile.of(ledger, hat, act, id).marked(name)
