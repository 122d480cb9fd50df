"""Adopt («take over», tiếp nhận) a regulation that another office issued.

Its file is kept unchanged and verified by its digest. The clerk supplies this office's own
names for the organisations that the regulation mentions.
"""

from typing import Any

from starlette.requests import Request
from starlette.responses import Response

from api.desk.forms.submissions import Submission
from api.desk.hats import Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.acts.organising.regulations import digest_mismatch_message
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, faults_outside_fields, fields_with_faults
from ledger.desk.forms.form_fields import FormInput
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.regulation_change import compare_rules, compare_wording
from ledger.questions.organising.regulation_takeover import proposed_names, publication_of
from ledger.regulation_files.check import check
from ledger.regulation_files.summary import summary
from ledger.rulebook.regulation import BODIES, from_text

EDITABLE_FIELDS = frozenset({"taken_from", "own_names", "council", "document", "on"})
"""The act's fields that the clerk may change; the file and its digest stay as they came."""
TAKEOVER_FIELDS = frozenset({"taken_from", "own_names", "digest"})
"""The command's fields that apply only when adopting a regulation, not when drafting one."""


def is_takeover(inputs: Typed) -> bool:
    """Return whether a form takes a regulation over, instead of drafting one."""
    return any(name == "digest" for name, _ in inputs)


def takeover_of_publication(request: Request, ledger: Ledger, id: str) -> Typed:  # noqa: A002
    """Return the form that takes over a published regulation."""
    publication = publication_of(request.app.state.published, id)
    paper: dict[str, Any] = publication.document.model_dump(exclude_none=True)
    if "date" in paper:
        paper["date"] = viet_day(paper["date"])
    document = [(f"document.{part}", says) for part, says in paper.items()]
    return [*_initial_fields(ledger, publication.text, publication.source), *document]


def takeover_of_file(ledger: Ledger, submission: Submission) -> tuple[Typed, list[str]]:
    """Return the form that takes over a file which came with its digest, or else its faults."""
    digest = "".join(submission.controls["_digest"].split()).lower()
    faults = [] if digest else ["chưa ghi mã kiểm mà nơi ban hành đã báo"]
    if not submission.files:
        return [], ["chưa chọn tệp", *faults]
    if digest and (says := digest_mismatch_message(submission.files[0].body, digest)):
        return [], [says]
    report = check(submission.files[0].body)
    if faults or report.faults or report.rules is None or report.rules.paper is None:
        return [], [*faults, *map(str, report.faults)] or ["tệp không nêu văn bản ban hành"]
    paper = report.rules.paper
    fields = _initial_fields(ledger, report.text, paper.issuer)
    return [*fields, ("document.printed", paper.printed)], []


def _initial_fields(ledger: Ledger, text: str, source: str) -> Typed:
    rules = from_text(text)
    names = proposed_names(ledger, rules, None)
    name_fields = [(f"own_names.{body}", name) for body, name in names if name]
    return [("text", text), ("digest", rules.digest), ("taken_from", source), *name_fields]


def draw_takeover(
    request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput
) -> Response:
    """Return the page with the regulation's issuer and summary, and fields for the local names."""
    action, report = ACTIONS[form.act], check(form_data.value("text"))
    choices = Choices(ledger, hat.actor, action, {})
    shown_fields = (
        EDITABLE_FIELDS if len(choices.names("council")) > 1 else EDITABLE_FIELDS - {"council"}
    )
    fields = draw_fields(action.body, form_data, choices=choices, only=shown_fields)
    wrong = [
        (f"#{field.id}", f"{field.label}: {fault}")
        for _, field in fields_with_faults(fields)
        for fault in field.faults
    ]
    own_names = {
        body: name for body in BODIES if (name := form_data.value(f"own_names.{body.lower()}"))
    }
    rules, old, changes = report.rules, None, []
    if rules:
        overrides, before = {"names": own_names, "replaces": None}, rules.replaces
        rules = rules.model_copy(update=overrides)
        if before in ledger.regulations.imported_ids():
            old = ledger.regulations.by_id(before).model_copy(update=overrides)
            changes = [*compare_rules(old, rules), *compare_wording(old, rules)]
    return render(
        request,
        "desk/regulation_taking.html",
        Page("Tiếp nhận quy định", trail=(("Quy định", "/regulations"),)),
        hat=hat,
        names=names_now(ledger),
        form=form,
        wrong=[*wrong, *(("", says) for says in faults_outside_fields(fields, form_data))],
        rules=rules,
        sections=[part for part in summary(rules) if part.key != "names"] if rules else (),
        old=old,
        differing=[subject for subject in changes if subject.differs],
        fields={field.name: field for field in fields},
    )
