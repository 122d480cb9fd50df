"""Find the way back from a saved form to the page in which it was embedded, and refill it.

Most commands (acts) have a stand-alone form. Some are also filled in on another page, such as that
of a council hearing, or from an uploaded spreadsheet. To edit such a draft, the user returns to
that page. Page modules register themselves in `EMBEDDING_PAGES` and `PAGES_WITH_FIELDS`.

A `hat` is the role in which the user works; `hat.link` makes a URL below that role's pages.
`form.typed` has the form's (field, value) pairs, and `form.place` the command's path parameters.
"""

from starlette.requests import Request

from api.desk.forms.form_trials import try_form
from api.desk.forms.sheets import stored_form_data
from api.desk.hats import Hat
from api.pages.current_page import address
from ledger.desk.drafts import shared
from ledger.desk.drafts.concurrent_changes import changes_while_open
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import office_file
from ledger.desk.forms.form_fields import FormInput
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_over_time
from ledger.questions.plain_words import reword_for_officials

ON_PAGE = "on_page"
"""The hidden field that marks an embedded form; if a spreadsheet filled it, the file's id."""
EMBEDDING_PAGES: dict[str, str] = {}
"""Maps a command to the page embedding its form; relative paths are below the role's URL."""
PAGES_WITH_FIELDS: set[str] = set()
"""The commands whose embedding page has input fields, and so can show validation errors."""


def embedding_page_url(ledger: Ledger, hat: Hat, form: Form, *, faults: bool = False) -> str | None:
    """Return the URL of the page where a form was filled in; None to use the stand-alone form.

    With `faults`, the URL makes that page show the form's validation errors.
    """
    origin = dict(form.typed).get(ON_PAGE)
    if not origin:
        return None
    if faults and form.act not in PAGES_WITH_FIELDS:  # that page could not show the errors
        return None
    if form.act not in EMBEDDING_PAGES:  # no page embeds it, so a spreadsheet filled it in
        return _upload_preview_url(ledger, hat, file_id=origin)
    # If the form's subject has changed meanwhile, the page may no longer contain the form.
    if changes_while_open(ledger, form, refused=faults):
        return None
    path, _, anchor = EMBEDDING_PAGES[form.act].format(**form.place).partition("#")
    page_url = address(path) if path.startswith("/") else hat.link(f"/{path}")
    separator = "&" if "?" in page_url else "?"
    form_url = f"{page_url}{separator}form={form.id}"
    return f"{form_url}&faults#faults" if faults else f"{form_url}#{anchor}"


def _upload_preview_url(ledger: Ledger, hat: Hat, file_id: str) -> str | None:
    """Return the URL of an uploaded file's preview; None if this role has no such file."""
    file = office_file(ledger, file_id, hat.actor) if file_id.isalnum() else None
    return hat.link(f"/loads/{file.act}/{file.id}") if file else None


def reopen_form(ledger: Ledger, hat: Hat | None, act: str, request: Request) -> FormInput:
    """Return the values of the draft named by `?form=`; empty if it is not this role's draft."""
    form_id = request.query_params.get("form", "")
    form = shared.open_form(ledger, hat.actor, form_id) if hat and form_id.isalnum() else None
    if form is None or form.act != act or form.recorded is not None:
        return FormInput()
    # The hidden field `_form` makes the next submission update this draft, not start a new one.
    form_data = stored_form_data(ledger, form._replace(typed=[*form.typed, ("_form", form.id)]))
    if "faults" in request.query_params:  # errors are not stored, so a dry run finds them again
        names = names_over_time(ledger, None, None)
        faults = try_form(ledger, form, [*form_data.files.values()]).faults
        form_data.faults = {
            field: [reword_for_officials(message, names) for message in messages]
            for field, messages in faults.items()
        }
    return form_data
