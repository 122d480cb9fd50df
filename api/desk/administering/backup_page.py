"""The administrator's page on backups: the last one, a button for the next, and what to copy."""

from http import HTTPStatus
from os.path import getmtime

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.ledger import Ledger
from ledger.operations.backup.last_backup import last_backup
from ledger.operations.backup.on_request import back_up, backups_folder
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}/backup")


@router.get("")
def show(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the page."""
    _require_administrator(hat)
    return _page(request, ledger, hat)


@router.post("")
def make(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Make a backup on the service's machine; only an administrator who has signed in may."""
    _require_administrator(hat)
    identity = request.app.state.identity
    folder = backups_folder(identity.data)
    if folder is None or not identity.no_choice(request, ledger):
        return _page(request, ledger, hat, "sổ này chỉ sao lưu bằng lệnh")
    try:
        back_up(folder, ledger.today())
    except Refused as refused:
        return _page(request, ledger, hat, refused.says)
    return RedirectResponse(hat.link("/backup"), HTTPStatus.SEE_OTHER)


def _require_administrator(hat: Hat) -> None:
    if hat.actor.role is not Role.ADMIN:
        raise NotAllowed("chỉ người quản trị sao lưu sổ")


def _page(request: Request, ledger: Ledger, hat: Hat, wrong: str = "") -> Response:
    identity = request.app.state.identity
    folder = backups_folder(identity.data) if identity.no_choice(request, ledger) else None
    return render(
        request,
        "desk/backup.html",
        Page("Sao lưu"),
        status=422 if wrong else 200,
        hat=hat,
        names=names_now(ledger),
        last=last_backup(ledger),
        folder=folder,
        files=sorted(folder.glob("*.backup"), key=getmtime) if folder else [],
        wrong=wrong,
    )
