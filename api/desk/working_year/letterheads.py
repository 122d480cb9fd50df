"""The page on which an office sets the letterhead and closing of its generated documents."""

from dataclasses import replace

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.overtaking import name_difference
from api.desk.forms.submissions import SubmittedForm, read_as
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.desk.drafts.merging import differences, merge_fields
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.request_body import record_as_fields
from ledger.desk.signing import letterheads
from ledger.exports.documents.office import OfficeSettings
from ledger.kernel import patterns as re
from ledger.kernel.values import Code, parse_position
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}/letterheads")

_PAPER = re.compile(r"/seasons/[\w-]+/papers/[\w-]+/[\w.-]+", re.ASCII)
"""The page of a paper, below a role's desk."""


@router.get("/{office}")
def letterhead(request: Request, ledger: CurrentLedger, hat: CurrentHat, office: Code) -> Response:
    """Return what the office typed last."""
    current = letterheads.letterhead(ledger, office)
    return _page(request, ledger, hat, office, FormInput(record_as_fields(current.settings)))


@router.post("/{office}")
def save(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, office: Code, sent: SubmittedForm
) -> Response:
    """Store a new version, and lead back to the paper that `paper` and `form` name."""
    version = parse_position(sent.controls.get("_version", ""))
    old_fields, new_fields = (
        record_as_fields(letterheads.letterhead(ledger, office, number).settings)
        for number in (version, None)
    )
    inputs = merge_fields(old_fields, sent.typed, new_fields)
    form_data = FormInput(inputs)
    settings, faults = read_as(OfficeSettings, form_data)
    for change in differences(old_fields, inputs, new_fields):
        if not change.is_taken:
            other_text = name_difference(OfficeSettings, change, {}).now
            faults[change.name] = [f"người khác vừa lưu «{other_text}»; muốn thay thì lưu lần nữa"]
    if settings is None or faults:
        form_data.faults = faults
        return _page(request, ledger, hat, office, form_data)
    letterheads.save(ledger, office, settings, hat.actor)
    if _PAPER.fullmatch(paper := request.query_params.get("paper", "")):
        form = request.query_params.get("form", "")
        return RedirectResponse(hat.link(paper) + (f"?form={form}" if form.isalnum() else ""), 303)
    return RedirectResponse(hat.link(f"/letterheads/{office}") + "#saved", 303)


def _page(request: Request, ledger: Ledger, hat: Hat, office: str, filled: FormInput) -> Response:
    letterheads.expect_may_issue(ledger, office, hat.actor)
    return render(
        request,
        "desk/letterhead.html",
        Page("Thể thức văn bản"),
        status=422 if filled.faults else 200,
        hat=hat,
        names=names_now(ledger),
        office=office,
        stored=letterheads.letterhead(ledger, office),
        fields=[replace(field, seldom=False) for field in draw_fields(OfficeSettings, filled)],
    )
