"""Link uploaded files to forms: prefill the form that cites a file, and attach signed copies.

A «letter» is an uploaded file that is waiting to be processed, and that a form attaches as
evidence. A «paper» is the document that a command («act») cites: its number, issuer, date
and file. For example, uploaded minutes lead to a ballot form that already cites them.

A «hat» is the user in one role, `place` holds the codes of what the command concerns, and `head` is
the text above an uploaded table. Form fields have dotted names: for the paper `document`,
`document.printed` is its citation and `document.upload` its file.
"""

from collections.abc import Collection, Mapping

from api.desk.forms.sheets import SHEETS
from api.desk.forms.submissions import Submission
from api.desk.hats import Hat
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import office_file, save_file_answers
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.forms.effective_dates import DAY
from ledger.desk.forms.form_fields import FormInput
from ledger.importing.documents import proposals, reprimands
from ledger.importing.documents.inbox import DroppedFile, letters_cited, letters_miscited
from ledger.importing.documents.minutes.council_minutes import attendance_in, day_held
from ledger.importing.documents.recognising import DISAGREEMENT, POSITION
from ledger.importing.documents.table_papers import KEEP_FILE_FIELD, as_letter_attachment
from ledger.kernel import patterns as re
from ledger.kernel.fields import bare_type
from ledger.kernel.values import DocumentRef, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import council_of, names_now
from ledger.questions.organising.issuers import issuer_name
from ledger.tables.paper_head import TableHead

LETTER = "_letter"
"""The parameter that names a new form's attachment, as `field:id`, until the form is stored."""
_UPLOAD = re.compile(r"[\w.]{1,40}\.upload")


def paper_field_for_role(hat: Hat, act: str) -> str:
    """Return the field in which a role's form of a command cites its document, or "" if none."""
    fields = ACTIONS[act].body.model_fields
    papers = [name for name, field in fields.items() if bare_type(field.annotation) is DocumentRef]
    if "document" in papers:
        return "document"
    if own_paper := next((name for name in papers if name != "source"), None):
        return own_paper
    # `source` is what a clerk cites when entering a command on behalf of somebody else.
    return "source" if "source" in papers and not hat.may(act) else ""


def _field_citing_upload(hat: Hat, act: str) -> str:
    """Return the field in which a command's manual form cites an uploaded file."""
    if act == reprimands.ACT:
        return "documents.0.document"  # the first of the form's rows of reprimands
    if act in {DISAGREEMENT, POSITION}:  # a clerk enters these from a party's letter
        return "source"
    if act in SHEETS:  # the command has a hand-made page
        return "document"
    return paper_field_for_role(hat, act) or "document"


def manual_form_url(
    hat: Hat,
    act: str,
    place: Mapping[str, str],
    head: TableHead,
    names: Mapping[str, str],
    file: str = "",
) -> str:
    """Return the URL of a command's manual form, prefilled from an uploaded file's heading."""
    paper = _field_citing_upload(hat, act)
    day = day_held(head) or head.day  # the day of the meeting for minutes, else the dateline
    day_text = viet_day(day) if day else None
    own_citation = head.paper  # empty if the file has no document number
    # A file without a number is cited by the document that it is attached to.
    presets: dict[str, str | None] = {f"{paper}.printed": own_citation or head.document}
    # For a reprimand, the command's date is that of forwarding, which the file does not state.
    if act != reprimands.ACT:
        presets[DAY] = day_text
    elif not own_citation:  # a citation would include the date
        presets[f"{paper}.date"] = day_text
    issuer = issuer_name(head.issuer, names.values(), head.lines) if own_citation else ""
    presets[f"{paper}.issuer"] = issuer
    if file:
        presets[LETTER] = f"{paper}.upload:{file}"
    return hat.form_url(act, **{**place, **presets})


def ballot_form_url(ledger: Ledger, hat: Hat, minutes: DroppedFile, level: str) -> str:
    """Return the address of a ballot in the council's name, filled in from its waiting minutes."""
    head = minutes.glance.head
    season = minutes.place["season"]
    presets = {"season": season, "level": level, "on_behalf_of": council_of(ledger, season)}
    presets |= attendance_in(head.lines)
    return manual_form_url(hat, proposals.BALLOT, presets, head, names_now(ledger), minutes.id)


def letter_in(ledger: Ledger, hat: Hat, parameters: Mapping[str, str]) -> list[SentFile]:
    """Return, as a list of at most one, the attachable upload that the `LETTER` parameter names."""
    field, _, id_ = parameters.get(LETTER, "").partition(":")
    is_named = _UPLOAD.fullmatch(field) and id_.isalnum()
    file = office_file(ledger, id_, hat.actor) if is_named else None
    return [paper] if file and (paper := as_letter_attachment(file, field)) else []


def began_from_letter(ledger: Ledger, hat: Hat, submission: Submission) -> bool:
    """Return whether a form began from an uploaded file. It then stays out of shared drafts."""
    form_id = submission.controls.get("_form")
    if not form_id:  # not stored yet, so the page still names the file
        return LETTER in submission.controls
    # Once stored, such a form is recognised by being private: it has no `owner` to share it.
    draft = forms.form(ledger, form_id, hat.actor.person)
    return bool(draft and draft.owner is None and draft.recorded is None)


def has_letter(ledger: Ledger, form: Form, letter: SentFile) -> bool:
    """Return whether a form holds a file."""
    return any(upload.sha256 == letter.sha256 for upload in uploads.list_uploads(ledger, form))


def with_letter(
    ledger: Ledger, hat: Hat, inputs: forms.Typed, parameters: Mapping[str, str]
) -> FormInput:
    """Return a new form's values, with the upload that the `LETTER` parameter names."""
    unstored_uploads = [  # they have no hash until they are stored
        uploads.Upload(file.field, file.name, file.media_type, sha256="", bytes=len(file.body))
        for file in letter_in(ledger, hat, parameters)
    ]
    return FormInput(inputs, files=unstored_uploads)


def attach_cited_letters(ledger: Ledger, form: Form, removed_field: str) -> None:
    """Attach the matching upload to each cited document without a file, unless it was removed."""
    # First drop the attachments whose number differs from the one that the form now cites.
    for field in letters_miscited(ledger, form, uploads.list_uploads(ledger, form)):
        uploads.remove(ledger, form, field)
    for paper, file in letters_cited(ledger, form).items():
        field = f"{paper}.upload"
        cites_stored_file = bool(dict(form.typed).get(f"{paper}.file"))
        has_upload = any(upload.field == field for upload in uploads.list_uploads(ledger, form))
        if field == removed_field:  # Remember the removal, so that it is not attached again.
            answers = {**file.answers, KEEP_FILE_FIELD: ""}
            save_file_answers(ledger, file, answers, file.column_meanings)
            continue
        was_declined = not file.answers.get(KEEP_FILE_FIELD, "1")
        if was_declined or cites_stored_file or has_upload:
            continue
        if copy := as_letter_attachment(file):
            uploads.store_upload(ledger, form, field, copy.name, copy.media_type, copy.body)


def store_paper_files(
    ledger: Ledger, holder: Form, submission: Submission, fields: Collection[str]
) -> dict[str, list[str]]:
    """Store or remove the files in some fields of an upload's preview; return refusals by field.

    Attachments always belong to a form, so `holder` is one that exists only to hold them.
    """
    if (removed_field := submission.controls.get("_remove", "")) in fields:
        uploads.remove(ledger, holder, removed_field)
    files = [file for file in submission.files if file.field in fields]
    for file in files:
        if file.fault is None:
            stored_holder = forms.store_form(ledger, holder)
            uploads.store_upload(
                ledger, stored_holder, file.field, file.name, file.media_type, file.body
            )
    return {file.field: [file.fault] for file in files if file.fault}
