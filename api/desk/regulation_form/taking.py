"""Taking over another office's regulation (tiếp nhận): its file stays, only the names are asked."""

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
from ledger.desk.forms.fields import drawn, elsewhere, wrong_fields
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


def is_taken(typed: Typed) -> bool:
    """Return whether a form takes a regulation over, instead of drafting one."""
    return any(name == "digest" for name, _ in typed)


def from_publication(request: Request, ledger: Ledger, id: str) -> Typed:  # noqa: A002
    """Return the form that takes over a published regulation."""
    published = publication_of(request.app.state.published, id)
    paper: dict[str, Any] = published.document.model_dump(exclude_none=True)
    if "date" in paper:
        paper["date"] = viet_day(paper["date"])
    document = [(f"document.{part}", says) for part, says in paper.items()]
    return [*_begun(ledger, published.text, published.source), *document]


def from_file(ledger: Ledger, sent: Sent) -> tuple[Typed, list[str]]:
    """Return the form that takes over a file which came with its digest, or else its faults."""
    digest = "".join(sent.own["_digest"].split()).lower()
    faults = [] if digest else ["chưa ghi mã kiểm mà nơi ban hành đã báo"]
    if not sent.files:
        return [], ["chưa chọn tệp", *faults]
    if digest and (says := other_digest(sent.files[0].body, digest)):
        return [], [says]
    checked = check(sent.files[0].body)
    if faults or checked.faults or checked.rules is None or checked.rules.paper is None:
        return [], [*faults, *map(str, checked.faults)] or ["tệp không nêu văn bản ban hành"]
    paper = checked.rules.paper
    return [*_begun(ledger, checked.text, paper.issuer), ("document.printed", paper.printed)], []


def _begun(ledger: Ledger, text: str, source: str) -> Typed:
    rules = from_text(text)
    names = proposed_names(ledger, rules, None)
    own = [(f"own_names.{body}", name) for body, name in names if name]
    return [("text", text), ("digest", rules.digest), ("taken_from", source), *own]


def draw_taking(request: Request, ledger: Ledger, hat: Hat, form: Form, filled: Filled) -> Response:
    """Return whose the regulation is and what it says, with the fields for the office's names."""
    action, checked = ACTIONS[form.act], check(filled.value("text"))
    choices = Choices(ledger, hat.actor, action, {})
    asked = ASKED if len(choices.names("council")) > 1 else ASKED - {"council"}
    fields = drawn(action.body, filled, choices=choices, only=asked)
    wrong = [(f"#{f.id}", f"{f.label}: {s}") for _, f in wrong_fields(fields) for s in f.faults]
    own = {body: name for body in BODIES if (name := filled.value(f"own_names.{body.lower()}"))}
    rules, old, changes = checked.rules, None, []
    if rules:
        alike, before = {"names": own, "replaces": None}, rules.replaces
        rules = rules.model_copy(update=alike)
        if before in ledger.regulations.taken_over():
            old = ledger.regulations.by_id(before).model_copy(update=alike)
            changes = [*rules_compared(old, rules), *wording_compared(old, rules)]
    return render(
        request,
        "desk/regulation_taking.html",
        Page("Tiếp nhận quy định", trail=(("Quy định", "/regulations"),)),
        hat=hat,
        names=names_now(ledger),
        form=form,
        wrong=[*wrong, *(("", says) for says in elsewhere(fields, filled))],
        rules=rules,
        sections=[part for part in summary(rules) if part.key != "names"] if rules else (),
        old=old,
        differing=[subject for subject in changes if subject.differs],
        fields={field.name: field for field in fields},
    )
