"""The administrator's page on backups: the last one, a button for the next, and what to copy.

A "hat" is the person, organisation and role in which the user works. The button needs the embedded
database and a real sign-in. `choice_refusal` is empty where a demo lets the visitor simply choose
a person, so there the button is withheld.
"""

from http import HTTPStatus
from os.path import getmtime

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.ledger import Ledger
from ledger.operations.backup.last_backup import last_backup
from ledger.operations.backup.on_request import back_up, backups_folder
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}/backup")


@router.get("")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the page."""
    _require_administrator(hat)
    return _page(request, ledger, hat)


@router.post("")
def make(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Make a backup on the service's machine; only an administrator who has signed in may."""
    _require_administrator(hat)
    identity = request.app.state.identity
    folder = backups_folder(identity.data_directory)
    if folder is None or not identity.choice_refusal(request, ledger):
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
    folder = (
        backups_folder(identity.data_directory)
        if identity.choice_refusal(request, ledger)
        else None
    )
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
