"""Generate a draft of the document that a form must cite, and attach the signed copy later.

Some commands («acts») cite a signed document (a «paper»), such as a decision, which is
written from the same data. To draft it, the command is dry-run with a placeholder document,
`STAND_IN`.
"""

from datetime import date

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.desk.disagreements.ending_form import missing_order
from api.desk.forms.slips import slip
from api.desk.forms.trying import try_form
from api.desk.hats import Hat
from api.pages.rendering import ENVIRONMENT
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.forms import Form, with_values
from ledger.desk.forms.filled import typed_from
from ledger.desk.forms.form_fields import Filled
from ledger.desk.signing.paper_drafts import STAND_IN, Drafted, paper_field, rehearse_draft
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger

ENVIRONMENT.globals["paper_field"] = paper_field


def draft_of(ledger: Ledger, form: Form, day: date | None = None) -> Drafted | Filled:
    """Return the draft of a form's document, or else the form's values with their errors.

    `day` is the date to put on the document if the form gives none.
    """
    field = paper_field(form.act)
    if field is None or form.recorded is not None:
        raise Unknown("phiếu này không có dự thảo văn bản, hoặc đã được ghi vào sổ")
    files = uploads.list_uploads(ledger, form)
    form_data = Filled(form.typed)
    paper = dict(typed_from(STAND_IN.model_copy(update={"date": day}), field))
    if form_data.value(f"{field}.printed").strip():
        paper = {f"{field}.file": paper[f"{field}.file"]}
    lacking = {name: value for name, value in paper.items() if not form_data.value(name).strip()}
    ahead = ledger.expecting([str(STAND_IN.file), *(file.sha256 for file in files)])
    trial = try_form(ahead, form._replace(typed=with_values(form.typed, lacking)), files)
    faults = {**trial.faults, **missing_order(ledger, form, for_draft=True)}
    if faults or trial.body is None:
        return Filled(form.typed, faults, files)
    try:
        return rehearse_draft(ahead, form.act, form.place, trial.body, form.by)
    except Refused as refusal:
        return Filled(form.typed, {"": [refusal.says]}, files)


def to_draft(request: Request, ledger: Ledger, hat: Hat, form: Form) -> Response:
    """Redirect to the draft of a form's document, or return the form with its errors."""
    draft = draft_of(ledger, form)
    season = form.place.get("season")
    if isinstance(draft, Filled):
        return slip(request, ledger, hat.about(season), form, draft)
    kind, subject = draft.wanted
    page = hat.link(f"/seasons/{season}/papers/{kind.value}/{subject}")
    return RedirectResponse(f"{page}?form={form.id}", 303)


def with_signed(ledger: Ledger, hat: Hat, form: Form, paper: DocumentRef) -> Response:
    """Make a form cite a signed document instead of any other, and redirect to its check page."""
    field = str(paper_field(form.act))
    uploads.remove(ledger, form, f"{field}.upload")
    others = [(name, value) for name, value in form.typed if not name.startswith(f"{field}.")]
    saved_form = forms.keep(
        ledger,
        by=form.by,
        act=form.act,
        place=form.place,
        typed=[*others, *typed_from(paper, field)],
        id=form.id,
        opened=form.opened,
    )
    return RedirectResponse(hat.link(f"/forms/{saved_form.id}"), 303)
