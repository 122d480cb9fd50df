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

from api.dependencies import CurrentLedger, caller_of, page_router
from api.desk.file_flow import CHECK, Id, expect_clerk
from api.desk.forms.submissions import SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.inspecting.summary_check import IMPORT_TITLE, CheckedFile
from api.pages.current_page import Page, address
from api.pages.rendering import render
from ledger.accounts.person_choice import TRIAL_COMMAND_PREFIX
from ledger.desk.drafts.forms import events_of_command
from ledger.desk.drafts.office_files import remove_file, save_file_answers
from ledger.importing.documents.summary_season import SummarySeason
from ledger.importing.documents.table_papers import (
    KEEP_FILE_FIELD,
    as_attachment,
    drop_preset_tick,
    keep_file_checkbox,
)
from ledger.importing.summary_check.scores import scorecard_faults
from ledger.journal.beside.document_files import file_insertion
from ledger.kernel.refusals import Conflict, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.regulation_files.summary import summary
from ledger.tables.overruling import describe_all_rulings
from ledger.tables.questions import CHOICE_PREFIX

router = page_router()

_PATH = "/desk/{hat}/summary-check/{id}/keep"
_ANSWERS = ("keep-", CHOICE_PREFIX, KEEP_FILE_FIELD)
_OF_SEASON = ("season", "criteria", "scorecard")
_BLOCKING_KINDS = frozenset({"SUM", "MAXIMUM", "TWICE"})
"""The kinds of findings that must be resolved before the table can be imported."""


@router.get(_PATH)
def ask(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return the form, or with `preview` what its answers would record."""
    return _SummaryImport(ledger, hat, id).render_page(
        request, checks="preview" in request.query_params
    )


@router.post(_PATH)
def answer(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    sent: SubmittedForm,
) -> Response:
    """Store the form's answers with the file; or record what the preview showed."""
    if "_mark" in sent.controls:
        return _record_once(request, ledger, hat, id, sent.controls["_mark"])
    flow = CheckedFile.of(ledger, hat, CHECK, id)
    inputs = ((name, value) for name, value in sent.typed if name.startswith(_ANSWERS))
    answers = {
        **flow.file.answers,
        **{name: value.replace("\0", "").strip() for name, value in inputs},
    }
    drop_preset_tick(answers, flow.preview)
    save_file_answers(ledger, flow.file, answers, flow.file.column_meanings)
    return RedirectResponse(f"{flow.address}/keep?preview", 303)


def _record_once(request: Request, ledger: Ledger, hat: Hat, id_: str, seen_mark: str) -> Response:
    """Record a table and redirect to its season. Idempotent: a repeated click only redirects.

    If nothing was recorded, as when the plan has changed, the preview is shown again.
    """
    command = f"{TRIAL_COMMAND_PREFIX if _is_trial(request, ledger) else 'keep-'}{id_}"
    with suppress(Unknown, Conflict):  # perhaps the first click was faster
        _SummaryImport(ledger, hat, id_).record(seen_mark, command)
    if not (events := events_of_command(ledger, hat.actor, command)):
        return _SummaryImport(ledger, hat, id_).render_page(request, checks=True, moved=True)
    streams = (event.stream.split("/") for event in events)
    pages = (f"/seasons/{parts[1]}" for parts in streams if parts[0] in _OF_SEASON)
    return RedirectResponse(address(next(pages, "/")), 303)


def _is_trial(request: Request, ledger: Ledger) -> bool:
    """Return whether the caller is a visitor of the demo who signed in by choosing a name."""
    return caller_of(request).is_chosen and request.app.state.identity.choosing.is_demo(ledger)


class _SummaryImport:
    """A checked summary and its import plan, which is None while the table has blocking errors."""

    def __init__(self, ledger: Ledger, hat: Hat, id_: str) -> None:
        expect_clerk(hat, "giữ bảng làm năm thi đua")
        self.flow = flow = CheckedFile.of(ledger, hat, CHECK, id_)
        file, self.rulings = flow.file, describe_all_rulings(flow.preview)
        self.keep_file_field = keep_file_checkbox(file.answers, flow.preview)
        self.paper = as_attachment(file) if self.keep_file_field.value else None
        faults, self.plan = flow.faults, None
        if flow.results:
            result = flow.results[-1]
            wrong = (
                finding.fault for finding in result.findings if finding.kind in _BLOCKING_KINDS
            )
            faults = [
                *result.summary.faults,
                *result.summary.unassigned_rows,
                *result.unreadable_cells,
                *wrong,
            ]
            faults += scorecard_faults(result.summary.rows)
        self.blocking_faults = [*map(str, faults), *flow.mistyped.values()]
        if not self.blocking_faults:
            digest = sha256(file.content).hexdigest() if self.paper else None
            self.plan = SummarySeason(
                ledger, hat.actor, flow.results[-1], answers=file.answers, rules=flow.rules,
                typed_awards=flow.typed_awards, file=digest,
            )  # fmt: skip
            self.paper = self.paper if self.plan.records else None  # a correction cites no new one

    def render_page(self, request: Request, *, checks: bool, moved: bool = False) -> Response:
        flow, plan = self.flow, self.plan
        fields = [*plan.fields.values()] if plan else []
        fields += [self.keep_file_field] if fields and as_attachment(flow.file) else []
        rules = plan.new_rules if plan else None
        is_preview = checks or not fields
        return render(
            request, "desk/summary_keeping.html", Page(IMPORT_TITLE), hat=flow.hat,
            names=names_now(flow.ledger), keeping=self, plan=plan, moved=moved,
            fields=fields if checks else [replace(field, faults=()) for field in fields],
            mark=plan and plan.is_ready and is_preview and plan.series.mark(self.rulings),
            sections=summary(rules) if rules else (), is_trial=_is_trial(request, flow.ledger),
        )  # fmt: skip

    def record(self, seen: str, command: str) -> None:
        ledger, plan, paper = self.flow.ledger, self.plan, self.paper
        if plan and plan.is_ready and plan.series.acts and seen == plan.series.mark(self.rulings):
            writes = [file_insertion(paper.body, paper.media_type)] if paper else []
            plan.series.record_all(self.rulings, writes, command)
            for file in self.flow.files:
                remove_file(ledger, file)
