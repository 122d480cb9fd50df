"""Pages of inspectors' case files (hồ sơ kiểm tra). Everybody else gets «not found».

An inspector «pins» things to a case, such as an event or a signal (a pattern in the data
that deserves a look). Each becomes a «matter», on which inspectors write notes and put
questions to a unit. The token `once` makes a form that is submitted twice take effect once.
"""

from collections.abc import Mapping
from datetime import date
from typing import Annotated, NamedTuple, cast, get_args

from fastapi import APIRouter, Depends
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import By, CurrentLedger
from api.desk.forms.submissions import SubmittedForm
from api.pages.current_page import Page
from api.pages.rendering import render
from api.problems import NotServed
from ledger.inspection.case_files import cases, notes_and_closings, pinning, questioning
from ledger.inspection.case_files.contents import CLOSED_AS, PinKind
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.refusals import Conflict, Invalid, LedgerError, Refused, Unknown
from ledger.kernel.values import day, is_code, parse_position
from ledger.ledger import Ledger
from ledger.questions.answer import event_view
from ledger.questions.organising.directory import (
    directory,
    names_in_season,
    season_in_words,
    season_listed,
)
from ledger.questions.organising.present_roles import work_context

router = APIRouter(prefix="/cases", include_in_schema=False)

TITLE = "Hồ sơ kiểm tra"
_TRAIL = ((TITLE, "/cases"),)
_NOT_A_PIN = "không rõ cần ghim gì; hãy mở lại trang rồi bấm «Ghim vào hồ sơ»"


def _inspector(ledger: CurrentLedger, caller: By) -> str:
    if not cases.inspector_roles(ledger, caller.person):
        raise Unknown(cases.NO_CASE)
    return caller.person


CaseReader = Annotated[str, Depends(_inspector)]


class CaseForm(NamedTuple):
    """A submitted form's values, and its errors by field."""

    typed: Mapping[str, str]
    faults: Mapping[str, str]

    def text(self, name: str) -> str:
        """Return what was typed into a field."""
        return self.typed.get(name, "")

    def code(self, name: str) -> str:
        """Return a field's value if it is a valid code, otherwise ""."""
        return self.text(name) if is_code(self.text(name)) else ""

    def with_faults_of(self, error: LedgerError) -> CaseForm:
        """Return the form with the faults of a refusal."""
        faults = {str(f.path[0]) if f.path else "": f.says for f in error.errors}
        return self._replace(faults=faults)


_UNSENT = CaseForm({}, {})


async def _form(sent: SubmittedForm) -> CaseForm:
    return CaseForm({**dict(sent.typed), **sent.controls}, {})


SentCaseForm = Annotated[CaseForm, Depends(_form)]


@router.get("")
def cases_page(request: Request, ledger: CurrentLedger, person: CaseReader) -> Response:
    """Return the reader's cases, and the form that opens one."""
    return _list_page(request, ledger, person, _UNSENT)


@router.post("")
def open_case(
    request: Request, ledger: CurrentLedger, person: CaseReader, form: SentCaseForm
) -> Response:
    """Open a case."""
    try:
        case = cases.open_case(
            ledger, person, title=form.text("title"), season=form.code("season"),
            scope=form.text("scope"), once=form.code("_once"),
        )  # fmt: skip
    except Refused as error:
        return _list_page(request, ledger, person, form.with_faults_of(error))
    return RedirectResponse(f"/cases/{case}", 303)


@router.post("/pins")
def pin(
    request: Request, ledger: CurrentLedger, person: CaseReader, form: SentCaseForm
) -> Response:
    """Pin to the reader's case of that season: open the first, and ask if there are several."""
    position = parse_position(form.text("position"))
    if position is None or form.text("kind") not in get_args(PinKind):
        raise NotServed(422, _NOT_A_PIN)
    try:
        valid_on = day(date.fromisoformat(on)) if (on := form.text("until")) else None
    except ValueError:
        raise NotServed(422, _NOT_A_PIN) from None
    kind = cast("PinKind", form.text("kind"))
    target = pinning.PinTarget(kind, form.text("subject"), position, valid_on)
    season = pinning.season_of_event(ledger, target) if kind == "EVENT" else form.code("season")
    fitting = [case for case in cases.cases_of(ledger, person) if season in {case.season, None}]
    if case := form.text("case"):
        if case not in {candidate.id for candidate in fitting}:
            raise Unknown(cases.NO_CASE)
    elif len(fitting) > 1:
        page = Page("Ghim vào hồ sơ nào?", trail=_TRAIL)
        return render(request, "case_choice.html", page, cases=fitting, form=form)
    elif fitting:
        case = fitting[0].id
    else:
        season = _running_season(ledger, person) if season is None else season
        season_listed(ledger, season)
        pinning.snapshot_of(ledger, season, target)  # no case is opened for what does not exist
        title = f"Kiểm tra {season_in_words(ledger, season, 'năm thi đua')}"
        case = cases.open_case(ledger, person, title=title, season=season, once=str(position))
    matter = pinning.pin(ledger, case, person, target)
    return RedirectResponse(f"/cases/{case}#m-{matter}", 303)


@router.get("/{id}")
def case_page(request: Request, ledger: CurrentLedger, person: CaseReader, id: str) -> Response:  # noqa: A002
    """Return a case with all its matters."""
    return _render_case(request, ledger, person, id, _UNSENT)


@router.post("/{id}")
def write(
    request: Request,
    ledger: CurrentLedger,
    person: CaseReader,
    id: str,  # noqa: A002
    form: SentCaseForm,
) -> Response:
    """Do what a form of the case's page says; if it is refused, show it again as it was typed."""
    case = cases.case_heading(ledger, id, person)
    try:
        if form.text("_do") == "ask":
            return _question_page(request, ledger, person, id, form)
        if form.text("_do") == "rewrite":
            return _render_case(
                request, ledger, person, id, CaseForm({**form.typed, "_do": "ask"}, {})
            )
        _perform(ledger, person, case.id, form)
    except (Refused, Conflict, Invalid) as error:
        if form.text("_do") == "put":
            form = CaseForm({**form.typed, "_do": "ask"}, {})
        return _render_case(request, ledger, person, id, form.with_faults_of(error))
    anchor = f"#m-{form.code('matter')}" if form.code("matter") else ""
    return RedirectResponse(f"/cases/{id}{anchor}", 303)


def _perform(ledger: Ledger, person: str, case: str, form: CaseForm) -> None:
    """Carry out the action that the form's button names."""
    case_args, matter, once = (ledger, case, person), form.code("matter"), form.code("_once")
    # The button «ask» only previews a question, and «put» records it if its events still have the
    # hashes in `_marks`. `fellow` is another inspector.
    match form.text("_do"):
        case "note":
            notes_and_closings.write_note(*case_args, form.text("note"), matter=matter, once=once)
        case "unnote":
            notes_and_closings.remove_note(*case_args, form.code("which"))
        case "close":
            notes_and_closings.close_signal(
                *case_args, matter, outcome=form.text("outcome"), reason=form.text("reason"),
                position=parse_position(form.text("position")) or 0, once=once,
            )  # fmt: skip
        case "put":
            # Every role reads the command's id, so it looks like that of any form of the desk.
            command, marks = f"desk-{once or cases.random_id()}-1", form.text("_marks").split()
            questioning.record_question(
                *case_args, _question_from(form), command=command, marks=marks
            )
        case "unpin":
            pinning.unpin(*case_args, matter)
        case "describe":
            version = parse_position(form.text("version")) or 0
            title, scope = form.text("title"), form.text("scope")
            cases.edit_case_heading(*case_args, title=title, scope=scope, version=version)
        case "add":
            cases.add_inspector(*case_args, form.code("fellow"))
        case "remove":
            cases.remove_inspector(*case_args, form.code("fellow"))
        case _:
            raise NotServed(422, "biểu mẫu không có nút này")


def _question_from(form: CaseForm) -> questioning.MatterQuestion:
    unit, _, head = form.text("whom").partition(":")
    matter = form.code("matter")
    text = form.text("question")
    return questioning.MatterQuestion(matter, unit, text, bool(head), form.text("due"))


def _question_page(
    request: Request, ledger: Ledger, person: str, case: str, form: CaseForm
) -> Response:
    """Return the page that shows a question as everybody will read it."""
    rehearsal = questioning.rehearse_question(ledger, case, person, _question_from(form))
    heading = cases.case_heading(ledger, case, person)
    return render(
        request,
        "case_question.html",
        Page(
            "Kiểm tra trước khi ghi vào sổ",
            trail=(*_TRAIL, (heading.title, f"/cases/{case}")),
            season=heading.season,
        ),
        case=heading,
        form=form,
        event=event_view(rehearsal.events[0]),
        cited=getattr(rehearsal.events[0].facts, "events", ()),
        marks=" ".join(rehearsal.marks),
        once=cases.random_id(),
        names=names_in_season(ledger, heading.season, None, None),
    )


def _running_season(ledger: Ledger, person: str) -> str:
    return work_context(ledger, person, ledger.today()).season or ""


def _list_page(request: Request, ledger: Ledger, person: str, form: CaseForm) -> Response:
    return render(
        request,
        "cases.html",
        Page(TITLE),
        status=422 if form.faults else 200,
        cases=cases.cases_of(ledger, person),
        seasons=[row.season for row in directory(ledger).seasons],
        running=_running_season(ledger, person),
        form=form,
        once=cases.random_id(),
    )


def _render_case(
    request: Request, ledger: Ledger, person: str, case: str, form: CaseForm
) -> Response:
    file = case_file(ledger, case, person)
    return render(
        request,
        "case.html",
        # A browser's history keeps the title, so it is not the case's.
        Page(TITLE, trail=_TRAIL, season=file.season),
        status=422 if form.faults else 200,
        season=file.season,
        reader=person,
        case=file,
        answer=file,
        names=names_in_season(ledger, file.season, None, None),
        others=[person for person in cases.all_inspectors(ledger) if person not in file.inspectors],
        closed_as=CLOSED_AS,
        form=form,
        once=cases.random_id(),
    )
