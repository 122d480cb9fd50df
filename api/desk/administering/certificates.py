"""The administrator's page of certificates and revocation lists (chứng thư).

`hat` is the signed-in person, with the organisation and role in which they are working.
"""

from collections.abc import Sequence
from http import HTTPStatus

from starlette.background import BackgroundTask
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.submissions import Submission, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.desk.signing.trust_list import confirm_root, remove_item, trust_lines
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Faults, NotAllowed, Refused
from ledger.ledger import Ledger
from ledger.proofs.paper_signatures.trust import (
    ENDINGS,
    NAMED_ROOTS,
    TrustItem,
    items_of_folder,
    trust_items_in,
)
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}/certificates")


@router.get("")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the page."""
    _require_administrator(hat)
    return _page(request, ledger, hat)


@router.post("")
def change(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, sent: SubmittedForm
) -> Response:
    """Add files, confirm a root, or remove an item."""
    _require_administrator(hat)
    try:
        if item_to_remove := sent.controls.get("_remove"):
            remove_item(ledger, item_to_remove)
        elif root := sent.controls.get("_confirm"):
            confirm_root(ledger, root, sent.controls.get("_fingerprint", ""), hat.actor.person)
        else:
            ledger.certificates.add(_uploaded_items(sent), hat.actor.person)
    except Refused as refused:
        return _page(request, ledger, hat, [fault.says for fault in refused.errors])
    recheck = BackgroundTask(ledger.certificates.refresh_reports)
    success_url = f"{hat.link('/certificates')}?saved"
    return RedirectResponse(success_url, HTTPStatus.SEE_OTHER, background=recheck)


def _uploaded_items(submission: Submission) -> list[TrustItem]:
    items, faults = [], Faults()
    faults.check(submission.files, "hãy chọn tệp chứng thư hoặc danh sách thu hồi")
    for file in submission.files:
        try:
            items += trust_items_in(file.name, file.body)
        except Refused as refused:
            faults.check(None, refused.says)
    faults.refuse()
    return items


def _require_administrator(hat: Hat) -> None:
    if hat.actor.role is not Role.ADMIN:
        raise NotAllowed("chỉ người quản trị thêm, bỏ chứng thư")


def _page(request: Request, ledger: Ledger, hat: Hat, wrong: Sequence[str] = ()) -> Response:
    return render(
        request,
        "desk/certificates.html",
        Page("Chứng thư để kiểm tra chữ ký số"),
        status=422 if wrong else 200,
        hat=hat,
        names=names_now(ledger),
        lines=trust_lines(ledger),
        named_roots=NAMED_ROOTS,
        endings=ENDINGS,
        in_folder=items_of_folder(ledger.certificates.folder)[1],
        wrong=wrong,
        saved="saved" in request.query_params,
    )
