"""The page of the council's session (phiên họp): who attends, and the status of each dispute.

It has two URLs: one for readers, and one within a role («hat») at the officials' desk.
Readers get it without its forms. Each dispute is heard, voted on and decided on its own
sheet, see `hearings`; then come the ballots on awards. The standing body is the council's
secretariat, and the «roll» is the attendance list.
"""

from typing import Annotated, NamedTuple

from pydantic import BeforeValidator
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.disagreements.roll_form import (
    ATTENDANCE,
    HOLD_MEETING,
    RollRow,
    roll_faults,
    roll_rows,
)
from api.desk.forms.embedded_forms import EMBEDDING_PAGES, PAGES_WITH_FIELDS, reopen_form
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import shared
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormInput
from ledger.journal.journal import Cut
from ledger.kernel.actors import Actor, Role
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import Code, viet_day
from ledger.ledger import Ledger
from ledger.projections.rosters import rosters
from ledger.questions.disagreements.dispute_list import StateAsked, TurnAsked, disputes
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.disagreements.roll_call import last_roll_call, roll_calls
from ledger.questions.disagreements.stake import agenda_order
from ledger.questions.disagreements.stake_words import stake_question
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import (
    council_of,
    names_in_season,
    names_now,
    standing_bodies,
)
from ledger.questions.organising.persons import NameAccess, name_access_of
from ledger.questions.organising.present_roles import work_context
from ledger.questions.working_year.turns import council_ballots

router = page_router()

# Tell the generic form handling that this page embeds the command's form and shows its errors.
EMBEDDING_PAGES[HOLD_MEETING] = "seasons/{season}/session#roll"
PAGES_WITH_FIELDS.add(HOLD_MEETING)

_EMPTY_AS_NONE = BeforeValidator(lambda given: None if given == "" else given)
"""Parses a filter's empty option as None, meaning no filter."""


class _Filter(NamedTuple):
    state: StateAsked | None = None
    turn: TurnAsked | None = None
    cluster: str | None = None


class _AttendanceForm(NamedTuple):
    """The form on which the standing body records who came to a new session."""

    hat: Hat
    meeting: str
    filled: FormInput
    rows: list[RollRow]
    faults: list[tuple[str, str]]
    units: dict[str, str]


@router.get("/seasons/{season}/disputes")
def disputes_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    state: Annotated[StateAsked | None, _EMPTY_AS_NONE] = None,
    turn: Annotated[TurnAsked | None, _EMPTY_AS_NONE] = None,
    cluster: Annotated[Code | None, _EMPTY_AS_NONE] = None,
) -> Response:
    """Return the session's page: what waits, for whom and since when."""
    title = f"Ý kiến khác nhau, năm {season}"
    page_info = Page(title, *cut, trail=(("Ý kiến khác nhau", f"/seasons/{season}/disputes"),))
    return _session(request, ledger, season, page_info, _Filter(state, turn, cluster), None)


@router.get("/desk/{hat}/session")
def latest(hat: CurrentHat) -> Response:
    """Lead to the session page of the running season."""
    return RedirectResponse(hat.in_season("/session"), 303)


@router.get("/desk/{hat}/seasons/{season}/session")
def page(request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code) -> Response:
    """Return the same page at the desk of the council or of its standing body."""
    if not any(
        _sits_on_council(ledger, hat.actor, council)
        for council in standing_bodies(ledger, ledger.today())
    ):
        raise NotAllowed("trang này là của Hội đồng TĐKT và Thường trực Hội đồng")
    return _session(request, ledger, season, Page("Phiên họp"), _Filter(), hat)


def _session(
    request: Request,
    ledger: Ledger,
    season: str,
    page_info: Page,
    filters: _Filter,
    current_hat: Hat | None,
) -> Response:
    as_of, valid_on, person = page_info.as_of, page_info.valid_on, request.state.caller.person
    answer = disputes(ledger, season, **filters._asdict(), as_of=as_of, valid_on=valid_on)
    all_disputes = (
        disputes(ledger, season, as_of=as_of, valid_on=valid_on) if any(filters) else answer
    )
    is_present_view, council = as_of is None and valid_on is None, council_of(ledger, season)
    hats = _hats(ledger, person, season, council, current_hat) if is_present_view else []
    clerk = next((hat for hat in hats if hat.actor.role is Role.STANDING_BODY), None)
    viewer = name_access_of(ledger, person, ledger.today())
    sheets = {
        row.dispute: hearing_sheet(ledger, season, row.dispute, as_of=as_of, valid_on=valid_on)
        for row in answer.disputes
        if row.turn and row.turn.role == Role.COUNCIL
    }
    return render(
        request,
        "disputes.html",
        page_info,
        answer=answer,
        names=names_in_season(ledger, season, as_of, valid_on),
        asked=filters._asdict(),
        states=names_of(StateAsked),
        turns=names_of(TurnAsked),
        clusters=sorted({row.cluster for row in all_disputes.disputes if row.cluster}),
        waiting=sum(row.is_unresolved for row in all_disputes.disputes),
        total=len(all_disputes.disputes),
        sheets={
            code: sheets[code] for code in agenda_order({c: s.stake for c, s in sheets.items()})
        },
        question=stake_question,
        ballots=council_ballots(ledger, season) if is_present_view and not any(filters) else (),
        levels=[*rules_for_wording(ledger, season).rank],
        sessions=roll_calls(ledger, season, viewer, Cut(answer.as_of.position, valid_on)),
        attendance=ATTENDANCE,
        sitting=next(iter(hats), None),
        clerk=clerk,
        roll=_attendance_form(request, ledger, clerk, season, council, viewer) if clerk else None,
        hat=current_hat,
    )


def _sits_on_council(ledger: Ledger, actor: Actor, council: str) -> bool:
    """Return whether an actor acts as this council, or as its current secretariat."""
    standing = standing_bodies(ledger, ledger.today()).get(council)
    return (actor.role, actor.body) in {(Role.COUNCIL, council), (Role.STANDING_BODY, standing)}


def _hats(
    ledger: Ledger, person: str, season: str, council: str, current_hat: Hat | None
) -> list[Hat]:
    """Return the roles in which a person works in a council's session, the current role first."""
    roles = work_context(ledger, person, ledger.today()).roles
    actors = [role.actor(person) for role in roles]
    actors.sort(key=lambda actor: not current_hat or actor != current_hat.actor)
    return [
        Hat.at_work(ledger, actor, "", (), season)
        for actor in actors
        if _sits_on_council(ledger, actor, council)
    ]


def _attendance_form(
    request: Request, ledger: Ledger, hat: Hat, season: str, council: str, viewer: NameAccess
) -> _AttendanceForm:
    """Return the attendance form: the draft in `?form=`, or else the last session's people."""
    last = last_roll_call(ledger, council, viewer)
    form_data = reopen_form(ledger, hat, HOLD_MEETING, request)
    if not form_data.typed:
        defaults = [("held_on", viet_day(ledger.today()))]
        defaults += [("chair", last.chair.code)] if last else []
        defaults += [("secretary", last.secretary.code)] if last and last.secretary else []
        form_data = FormInput(defaults)
    rows = roll_rows(ledger, council, last, form_data)
    form = shared.open_form(ledger, hat.actor, id_) if (id_ := form_data.value("_form")) else None
    code = form.place.get("meeting") if form else None  # votes that stay still cite it
    code = code or Choices(ledger, hat.actor, ACTIONS[HOLD_MEETING], {"season": season}).new_code(
        "meeting"
    )
    names = names_now(ledger)
    clusters = rosters(ledger.reckoning(), season, None).values()
    units = {unit: names.get(unit, unit) for members in clusters for unit, _ in members}
    return _AttendanceForm(hat, code, form_data, rows, roll_faults(form_data, rows), units)
