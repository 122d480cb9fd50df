"""The page on which the council's secretariat imports («keeps») a checked summary as a season.

A summary is an uploaded table of units and their points, see `summary_check`. The user
answers a form, sees a preview of the plan (the commands that create the season), and
records it. The preview's digest, `mark`, ensures that only what was shown is recorded.
"""

from contextlib import suppress
from dataclasses import replace
from hashlib import sha256

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, caller_of, page_router
from api.desk.file_flow import CHECK, Id, expect_clerk
from api.desk.forms.sent import SentForm
from api.desk.hats import Hat, Worn
from api.desk.inspecting.summary_check import KEEP, CheckedFile
from api.pages.rendering import Page, address, render
from ledger.accounts.person_choice import TRIAL
from ledger.desk.drafts.forms import already_recorded
from ledger.desk.drafts.office_files import explain, remove_file
from ledger.importing.documents.summary_season import SummarySeason
from ledger.importing.documents.table_papers import KEEPS, as_paper, keeping_offer
from ledger.importing.summary_check.scores import unfit_for_cards
from ledger.journal.beside.document_files import storing
from ledger.kernel.refusals import Conflict, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.regulation_files.summary import summary
from ledger.tables.overruling import rulings_said
from ledger.tables.questions import CHOICE

router = page_router()

_PATH = "/desk/{hat}/summary-check/{id}/keep"
_ANSWERS = ("keep-", CHOICE, KEEPS)
_OF_SEASON = ("season", "criteria", "scorecard")
_TO_SETTLE = frozenset({"SUM", "MAXIMUM", "TWICE"})
"""The kinds of findings that must be resolved before the table can be imported."""


@router.get(_PATH)
def ask(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return the form, or with `preview` what its answers would record."""
    return _Keeping(ledger, hat, id).render_page(request, checks="preview" in request.query_params)


@router.post(_PATH)
def answer(request: Request, ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Store the form's answers with the file; or record what the preview showed."""
    if "_mark" in sent.own:
        return _record_once(request, ledger, hat, id, sent.own["_mark"])
    flow = CheckedFile.of(ledger, hat, CHECK, id)
    inputs = ((name, value) for name, value in sent.typed if name.startswith(_ANSWERS))
    answers = {
        **flow.file.answers,
        **{name: value.replace("\0", "").strip() for name, value in inputs},
    }
    if answers.get(KEEPS) and keeping_offer({}, flow.preview).value:
        del answers[KEEPS]  # a preset tick is no consent to columns that are left unread later
    explain(ledger, flow.file, answers, flow.file.meanings)
    return RedirectResponse(f"{flow.address}/keep?preview", 303)


def _record_once(request: Request, ledger: Ledger, hat: Hat, id_: str, seen_mark: str) -> Response:
    """Record a table and redirect to its season. Idempotent: a repeated click only redirects."""
    command = f"{TRIAL if _is_trial(request, ledger) else 'keep-'}{id_}"
    with suppress(Unknown, Conflict):  # perhaps the first click was faster
        _Keeping(ledger, hat, id_).record(seen_mark, command)
    if not (events := already_recorded(ledger, hat.actor, command)):
        return _Keeping(ledger, hat, id_).render_page(request, checks=True, moved=True)
    streams = (event.stream.split("/") for event in events)
    pages = (f"/seasons/{parts[1]}" for parts in streams if parts[0] in _OF_SEASON)
    return RedirectResponse(address(next(pages, "/")), 303)


def _is_trial(request: Request, ledger: Ledger) -> bool:
    """Return whether the caller is a visitor of the demo who signed in by choosing a name."""
    return caller_of(request).chosen and request.app.state.identity.choosing.is_demo(ledger)


class _Keeping:
    """A checked summary and its import plan, which is None while the table has blocking errors."""

    def __init__(self, ledger: Ledger, hat: Hat, id_: str) -> None:
        expect_clerk(hat, "giữ bảng làm năm thi đua")
        self.flow = flow = CheckedFile.of(ledger, hat, CHECK, id_)
        file, self.rulings = flow.file, rulings_said(flow.preview)
        self.offer = keeping_offer(file.answers, flow.preview)
        self.paper = as_paper(file) if self.offer.value else None
        faults, self.plan = flow.faults, None
        for result in flow.results[-1:]:
            wrong = (finding.at for finding in result.findings if finding.kind in _TO_SETTLE)
            faults = [*result.summary.faults, *result.summary.lost, *result.unread, *wrong]
            faults += unfit_for_cards(result.summary.rows)
        self.unsettled = [*map(str, faults), *flow.mistyped.values()]
        if not self.unsettled:
            digest = sha256(file.content).hexdigest() if self.paper else None
            self.plan = SummarySeason(
                ledger, hat.actor, flow.results[-1], answers=file.answers, rules=flow.rules,
                typed_awards=flow.typed, file=digest,
            )  # fmt: skip
            self.paper = self.paper if self.plan.records else None  # a correction cites no new one

    def render_page(self, request: Request, *, checks: bool, moved: bool = False) -> Response:
        flow, plan = self.flow, self.plan
        fields = [*plan.fields.values()] if plan else []
        fields += [self.offer] if fields and as_paper(flow.file) else []
        rules = plan.new_rules if plan else None
        is_preview = checks or not fields
        return render(
            request, "desk/summary_keeping.html", Page(KEEP), hat=flow.hat,
            names=names_now(flow.ledger), keeping=self, plan=plan, moved=moved,
            fields=fields if checks else [replace(field, faults=()) for field in fields],
            mark=plan and plan.is_ready and is_preview and plan.series.mark(self.rulings),
            sections=summary(rules) if rules else (), is_trial=_is_trial(request, flow.ledger),
        )  # fmt: skip

    def record(self, seen: str, command: str) -> None:
        ledger, plan, paper = self.flow.ledger, self.plan, self.paper
        if plan and plan.is_ready and plan.series.acts and seen == plan.series.mark(self.rulings):
            writes = [storing(paper.body, paper.kind)] if paper else []
            plan.series.record_all(self.rulings, writes, command)
            for file in self.flow.files:
                remove_file(ledger, file)
