"""Adopt («take over», tiếp nhận) a regulation that another office issued.

Its file is kept unchanged and verified by its digest. The clerk supplies this office's own
names for the organisations that the regulation mentions.
"""

from typing import Any

from starlette.requests import Request
from starlette.responses import Response

from api.desk.forms.sent import Sent
from api.desk.hats import Hat
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.acts.organising.regulations import other_digest
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, elsewhere, wrong_fields
from ledger.desk.forms.form_fields import Filled
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.regulation_change import rules_compared, wording_compared
from ledger.questions.organising.taking_over import proposed_names, publication_of
from ledger.regulation_files.check import check
from ledger.regulation_files.summary import summary
from ledger.rulebook.regulation import BODIES, from_text

ASKED = frozenset({"taken_from", "own_names", "council", "document", "on"})
"""The act's fields that the clerk may change; the file and its digest stay as they came."""
ONLY_TAKEN = frozenset({"taken_from", "own_names", "digest"})
"""The command's fields that apply only when adopting a regulation, not when drafting one."""


def is_taken(inputs: Typed) -> bool:
    """Return whether a form takes a regulation over, instead of drafting one."""
    return any(name == "digest" for name, _ in inputs)


def from_publication(request: Request, ledger: Ledger, id: str) -> Typed:  # noqa: A002
    """Return the form that takes over a published regulation."""
    publication = publication_of(request.app.state.published, id)
    paper: dict[str, Any] = publication.document.model_dump(exclude_none=True)
    if "date" in paper:
        paper["date"] = viet_day(paper["date"])
    document = [(f"document.{part}", says) for part, says in paper.items()]
    return [*_initial_fields(ledger, publication.text, publication.source), *document]


def from_file(ledger: Ledger, submission: Sent) -> tuple[Typed, list[str]]:
    """Return the form that takes over a file which came with its digest, or else its faults."""
    digest = "".join(submission.own["_digest"].split()).lower()
    faults = [] if digest else ["chưa ghi mã kiểm mà nơi ban hành đã báo"]
    if not submission.files:
        return [], ["chưa chọn tệp", *faults]
    if digest and (says := other_digest(submission.files[0].body, digest)):
        return [], [says]
    report = check(submission.files[0].body)
    if faults or report.faults or report.rules is None or report.rules.paper is None:
        return [], [*faults, *map(str, report.faults)] or ["tệp không nêu văn bản ban hành"]
    paper = report.rules.paper
    return [
        *_initial_fields(ledger, report.text, paper.issuer),
        ("document.printed", paper.printed),
    ], []


def _initial_fields(ledger: Ledger, text: str, source: str) -> Typed:
    rules = from_text(text)
    names = proposed_names(ledger, rules, None)
    name_fields = [(f"own_names.{body}", name) for body, name in names if name]
    return [("text", text), ("digest", rules.digest), ("taken_from", source), *name_fields]


def draw_taking(
    request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: Filled
) -> Response:
    """Return the page with the regulation's issuer and summary, and fields for the local names."""
    action, report = ACTIONS[form.act], check(form_data.value("text"))
    choices = Choices(ledger, hat.actor, action, {})
    shown_fields = ASKED if len(choices.names("council")) > 1 else ASKED - {"council"}
    fields = draw_fields(action.body, form_data, choices=choices, only=shown_fields)
    wrong = [(f"#{f.id}", f"{f.label}: {s}") for _, f in wrong_fields(fields) for s in f.faults]
    own_names = {
        body: name for body in BODIES if (name := form_data.value(f"own_names.{body.lower()}"))
    }
    rules, old, changes = report.rules, None, []
    if rules:
        overrides, before = {"names": own_names, "replaces": None}, rules.replaces
        rules = rules.model_copy(update=overrides)
        if before in ledger.regulations.taken_over():
            old = ledger.regulations.by_id(before).model_copy(update=overrides)
            changes = [*rules_compared(old, rules), *wording_compared(old, rules)]
    return render(
        request,
        "desk/regulation_taking.html",
        Page("Tiếp nhận quy định", trail=(("Quy định", "/regulations"),)),
        hat=hat,
        names=names_now(ledger),
        form=form,
        wrong=[*wrong, *(("", says) for says in elsewhere(fields, form_data))],
        rules=rules,
        sections=[part for part in summary(rules) if part.key != "names"] if rules else (),
        old=old,
        differing=[subject for subject in changes if subject.differs],
        fields={field.name: field for field in fields},
    )
