"""Generate a draft of the document that a form must cite, and attach the signed copy later.

Some commands («acts») cite a signed document (a «paper»), such as a decision, which is
written from the same data. To draft it, the command is dry-run with a placeholder document,
`PLACEHOLDER_PAPER`. A `Form` is a command's saved input: `typed` holds its (name, value) pairs,
and `place` the codes of its target, such as the season. A `Hat` is the role the user acts in.
"""

from datetime import date

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.desk.disagreements.motion_form import unresolved_tie_fault
from api.desk.forms.form_trials import try_form
from api.desk.forms.slips import render_form
from api.desk.hats import Hat
from api.pages.rendering import ENVIRONMENT
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.forms import Form, with_values
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.request_body import value_as_fields
from ledger.desk.signing.paper_drafts import (
    PLACEHOLDER_PAPER,
    RehearsedPaper,
    paper_field,
    rehearse_draft,
)
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger

ENVIRONMENT.globals["paper_field"] = paper_field


def draft_of(ledger: Ledger, form: Form, day: date | None = None) -> RehearsedPaper | FormInput:
    """Return the draft of a form's document, or else the form's values with their errors.

    `day` is the date to put on the document if the form gives none.
    """
    field = paper_field(form.act)  # the field that cites the document, if one can be drafted
    if field is None or form.recorded is not None:
        raise Unknown("phiếu này không có dự thảo văn bản, hoặc đã được ghi vào sổ")
    files = uploads.list_uploads(ledger, form)
    placeholders = _placeholder_values(form, field, day)
    # Let the dry run treat these files as if they were already stored.
    ledger_with_files = ledger.expecting(
        [str(PLACEHOLDER_PAPER.file), *(file.sha256 for file in files)]
    )
    completed_form = form._replace(typed=with_values(form.typed, placeholders))
    trial = try_form(ledger_with_files, completed_form, files)
    faults = {**trial.faults, **unresolved_tie_fault(ledger, form, for_draft=True)}
    if faults or trial.body is None:
        return FormInput(form.typed, faults, files)
    try:
        return rehearse_draft(ledger_with_files, form.act, form.place, trial.body, form.by)
    except Refused as refusal:
        return FormInput(form.typed, {"": [refusal.says]}, files)


def _placeholder_values(form: Form, field: str, day: date | None) -> dict[str, str]:
    """Return stand-ins for the parts of the cited document that the user left blank.

    The document in `field` has one input per part, such as `document.date` and `document.file`.
    """
    form_data = FormInput(form.typed)
    placeholder = PLACEHOLDER_PAPER.model_copy(update={"date": day})
    stand_ins = dict(value_as_fields(placeholder, field))
    has_typed_citation = form_data.value(f"{field}.printed").strip()
    if has_typed_citation:  # it names the real document, so only the file needs a stand-in
        stand_ins = {f"{field}.file": stand_ins[f"{field}.file"]}
    return {name: value for name, value in stand_ins.items() if not form_data.value(name).strip()}


def redirect_to_draft(request: Request, ledger: Ledger, hat: Hat, form: Form) -> Response:
    """Redirect to the draft of a form's document, or return the form with its errors."""
    draft = draft_of(ledger, form)
    season = form.place.get("season")
    if isinstance(draft, FormInput):  # the form has errors
        return render_form(request, ledger, hat.for_season(season), form, draft)
    paper_kind, subject_code = draft.request
    page = hat.link(f"/seasons/{season}/papers/{paper_kind.value}/{subject_code}")
    return RedirectResponse(f"{page}?form={form.id}", 303)


def cite_signed_document(ledger: Ledger, hat: Hat, form: Form, paper: DocumentRef) -> Response:
    """Make a form cite a signed document instead of any other, and redirect to its check page."""
    field = str(paper_field(form.act))
    uploads.remove(ledger, form, f"{field}.upload")  # the file of the document cited so far
    other_inputs = [(name, value) for name, value in form.typed if not name.startswith(f"{field}.")]
    saved_form = forms.save_form(
        ledger,
        by=form.by,
        act=form.act,
        place=form.place,
        typed=[*other_inputs, *value_as_fields(paper, field)],
        id=form.id,
        opened=form.opened_position,
    )
    return RedirectResponse(hat.link(f"/forms/{saved_form.id}"), 303)
