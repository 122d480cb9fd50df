"""Link uploaded files to forms: prefill the form that cites a file, and attach signed copies.

A «letter» is an uploaded file that is waiting to be processed, and that a form attaches as
evidence. A «paper» is the document that a command («act») cites: its number, issuer, date
and file. For example, uploaded minutes lead to a ballot form that already cites them.
"""

from collections.abc import Collection, Mapping

from api.desk.forms.sent import Sent
from api.desk.forms.sheets import SHEETS
from api.desk.hats import Hat
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import explain, office_file
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.forms.days import DAY
from ledger.desk.forms.form_fields import Filled
from ledger.importing.documents import proposals, reprimands
from ledger.importing.documents.inbox import DroppedFile, letters_cited, letters_miscited
from ledger.importing.documents.minutes.council_minutes import attendance_in, day_held
from ledger.importing.documents.recognising import DISAGREEMENT, POSITION
from ledger.importing.documents.table_papers import KEEPS, as_letter
from ledger.kernel import patterns as re
from ledger.kernel.fields import plain
from ledger.kernel.values import DocumentRef, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import council_of, names_now
from ledger.questions.organising.issuers import issuer_name
from ledger.tables.paper_head import TableHead

LETTER = "_letter"
"""The parameter that names a new form's attachment, as `field:id`, until the form is stored."""
_UPLOAD = re.compile(r"[\w.]{1,40}\.upload")


def paper_of(hat: Hat, act: str) -> str:
    """Return the field in which a role's form of an act cites its paper; empty if it has none."""
    fields = ACTIONS[act].body.model_fields
    papers = [name for name, field in fields.items() if plain(field.annotation) is DocumentRef]
    own_papers = sorted(
        (name for name in papers if name != "source"), key=lambda n: n != "document"
    )
    return own_papers[0] if own_papers else "source" if papers and not hat.may(act) else ""


def hand_form(
    hat: Hat,
    act: str,
    place: Mapping[str, str],
    head: TableHead,
    names: Mapping[str, str],
    file: str = "",
) -> str:
    """Return the URL of a command's manual form, prefilled from an uploaded file's heading."""
    papers = {reprimands.ACT: "documents.0.document", DISAGREEMENT: "source", POSITION: "source"}
    paper = papers.get(act) or (act not in SHEETS and paper_of(hat, act)) or "document"
    day = day_held(head) or head.day
    presets: dict[str, str | None] = {f"{paper}.printed": head.paper or head.document}
    if act != reprimands.ACT:
        presets[DAY] = viet_day(day) if day else None
    elif not head.paper:  # the act's day is that of forwarding, which a reprimand does not state
        presets[f"{paper}.date"] = viet_day(day) if day else None
    presets[f"{paper}.issuer"] = head.paper and issuer_name(head.issuer, names.values(), head.lines)
    presets |= {LETTER: f"{paper}.upload:{file}"} if file else {}
    return hat.form_of(act, **{**place, **presets})


def ballot_form(ledger: Ledger, hat: Hat, minutes: DroppedFile, level: str) -> str:
    """Return the address of a ballot in the council's name, filled in from its waiting minutes."""
    head, season = minutes.glance.head, minutes.place["season"]
    presets = {"season": season, "level": level, "on_behalf_of": council_of(ledger, season)}
    presets |= attendance_in(head.lines)
    return hand_form(hat, proposals.BALLOT, presets, head, names_now(ledger), minutes.id)


def letter_in(ledger: Ledger, hat: Hat, parameters: Mapping[str, str]) -> list[SentFile]:
    """Return, as a list of at most one, the attachable upload that the `LETTER` parameter names."""
    field, _, id_ = parameters.get(LETTER, "").partition(":")
    is_named = _UPLOAD.fullmatch(field) and id_.isalnum()
    file = office_file(ledger, id_, hat.actor) if is_named else None
    return [paper] if file and (paper := as_letter(file, field)) else []


def is_of_letter(ledger: Ledger, hat: Hat, submission: Sent) -> bool:
    """Return whether a form began from an uploaded file. It then stays out of shared drafts."""
    if not (id_ := submission.own.get("_form")):
        return LETTER in submission.own
    draft = forms.form(ledger, id_, hat.actor.person)
    return bool(draft and draft.owner is None and draft.recorded is None)


def has_letter(ledger: Ledger, form: Form, letter: SentFile) -> bool:
    """Return whether a form holds a file."""
    return any(upload.sha256 == letter.sha256 for upload in uploads.list_uploads(ledger, form))


def with_letter(
    ledger: Ledger, hat: Hat, inputs: forms.Typed, parameters: Mapping[str, str]
) -> Filled:
    """Return a new form's fields with the waiting file that its address names."""
    files = letter_in(ledger, hat, parameters)
    return Filled(
        inputs, files=[uploads.Upload(f.field, f.name, f.kind, "", len(f.body)) for f in files]
    )


def keep_letters(ledger: Ledger, form: Form, removed_field: str) -> None:
    """Attach the matching upload to each cited document without a file, unless it was removed."""
    for field in letters_miscited(ledger, form, uploads.list_uploads(ledger, form)):
        uploads.remove(ledger, form, field)
    for paper, file in letters_cited(ledger, form).items():
        field, has_file = f"{paper}.upload", bool(dict(form.typed).get(f"{paper}.file"))
        has_file |= any(upload.field == field for upload in uploads.list_uploads(ledger, form))
        if field == removed_field:
            explain(ledger, file, {**file.answers, KEEPS: ""}, file.meanings)
        elif file.answers.get(KEEPS, "1") and not has_file and (copy := as_letter(file)):
            uploads.keep(ledger, form, field, copy.name, copy.kind, copy.body)


def keep_papers(
    ledger: Ledger, holder: Form, submission: Sent, fields: Collection[str]
) -> dict[str, list[str]]:
    """Store or remove the files in some fields of a preview; return why any is refused."""
    if (removed_field := submission.own.get("_remove", "")) in fields:
        uploads.remove(ledger, holder, removed_field)
    files = [file for file in submission.files if file.field in fields]
    for file in files:
        if file.fault is None:
            uploads.keep(
                ledger,
                forms.store_form(ledger, holder),
                file.field,
                file.name,
                file.kind,
                file.body,
            )
    return {file.field: [file.fault] for file in files if file.fault}
