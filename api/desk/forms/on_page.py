"""Forms embedded in other pages, such as the hearing sheet, and the way back to edit them."""

from starlette.requests import Request

from api.desk.forms.sheets import as_stored
from api.desk.forms.trying import try_form
from api.desk.hats import Hat
from api.pages.rendering import address
from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import office_file
from ledger.desk.drafts.overtaking import overtaking_changes
from ledger.desk.forms.form_fields import Filled
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_over_time
from ledger.questions.plain_words import for_officials

ON_PAGE = "on_page"
"""The hidden field that marks an embedded form; if a spreadsheet filled it, the file's id."""
PAGES: dict[str, str] = {}
"""Maps a command to the page embedding its form; relative paths are below the role's URL."""
WITH_FIELDS: set[str] = set()
"""The commands whose embedding page has input fields, and so can show validation errors."""


def page_of(ledger: Ledger, hat: Hat, form: Form, *, faults: bool = False) -> str | None:
    """Return the URL of the page where a form was filled in, or None for the stand-alone form.

    With `faults`, the page also shows the form's validation errors.
    """
    mark = dict(form.typed).get(ON_PAGE)
    if not mark or (faults and form.act not in WITH_FIELDS):
        return None
    if form.act not in PAGES:
        file = office_file(ledger, mark, hat.actor) if mark.isalnum() else None
        return hat.link(f"/loads/{file.act}/{file.id}") if file else None
    if overtaking_changes(ledger, form, refused=faults):  # that page may no longer have the form
        return None
    path, _, part = PAGES[form.act].format(**form.place).partition("#")
    page = address(path) if path.startswith("/") else hat.link(f"/{path}")
    query = f"form={form.id}" + ("&faults#faults" if faults else f"#{part}")
    return f"{page}{'&' if '?' in page else '?'}{query}"


def reopen_form(ledger: Ledger, hat: Hat | None, act: str, request: Request) -> Filled:
    """Return the values of the draft named by `?form=`; empty if it is not this role's draft."""
    id_ = request.query_params.get("form", "")
    form = shared.opened_by(ledger, hat.actor, id_) if hat and id_.isalnum() else None
    if form is None or form.act != act or form.recorded is not None:
        return Filled()
    form_data = as_stored(ledger, form._replace(typed=[*form.typed, ("_form", form.id)]))
    if "faults" in request.query_params:
        names = names_over_time(ledger, None, None)
        faults = try_form(ledger, form, [*form_data.files.values()]).faults
        form_data.faults = {
            name: [for_officials(says, names) for says in messages]
            for name, messages in faults.items()
        }
    return form_data
