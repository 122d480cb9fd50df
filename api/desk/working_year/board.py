"""The board (việc cần làm): a role's home page, with its tasks and the others it may remind.

A `hat` is the signed-in person in one role for one organisation (`body`); `hat.offer` returns the
URL of a command's form, or None if the role may not submit it now. Tasks come from «duties», which
the season's calendar sets, and from «turns», work that is waiting for this role. The standing body
(the council's secretariat) also sees «awaited papers», which it can enter on behalf of others.

`cut` is the point in time shown. A «letter» is an email or a printed reminder.
"""

from collections.abc import Iterable
from datetime import date
from itertools import groupby
from operator import attrgetter

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.places import form_subject_text
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from api.pages.starting.awaited_work import awaited_papers
from api.pages.starting.role_overviews import overviews_of_roles, turn_address
from api.pages.starting.tasks import (
    Task,
    agenda,
    tasks_of_duties,
    tasks_of_inquiries,
    tasks_of_objections,
    tasks_of_turns,
)
from ledger.acts.act import ACTIONS
from ledger.aggregates.meeting import MeetingKind
from ledger.desk.drafts import shared
from ledger.desk.forms.next_steps import open_turns
from ledger.kernel.actors import Role
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.mail import letters
from ledger.questions.answer import unknown_season
from ledger.questions.organising.directory import council_of, names_in_season
from ledger.questions.organising.present_roles import bygone_seasons, work_context
from ledger.questions.working_year.board import LEADS, Board, UnnamedConference, WorkView, board
from ledger.questions.working_year.reminder_letter import days_of_reminders

_SEES_LETTERS = frozenset({Role.ADMIN, Role.STANDING_BODY})
"""The roles that are shown undelivered emails, because they can act on them."""

router = page_router("/desk/{hat}")


@router.get("/work")
def latest(hat: CurrentHat) -> Response:
    """Lead to the board of the running season."""
    return RedirectResponse(hat.in_season("/work"), 303)


@router.get("/seasons/{season}/work")
def board_page(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cut: CutAsked
) -> Response:
    """Return what a role has to do in a season, the most urgent first."""
    if cut.as_of is None and not council_of(ledger, season):
        raise unknown_season(ledger, season)
    # `duties.own` are the role's own; `duties.others` are those that others owe it.
    duties = board(ledger, season, hat.actor, **cut._asdict())
    reminder_days = days_of_reminders(
        ledger, (position for work in duties.others for position in work.reminded_by)
    )
    names = names_in_season(ledger, season, **cut._asdict())
    drafts = shared.unfinished_drafts(ledger, hat.actor)
    ready_marks = shared.ready_marks(ledger, drafts)
    # Shared drafts that a colleague has marked as ready to send.
    ready_drafts = [
        form
        for form in drafts
        if form.id in ready_marks and ready_marks[form.id].person != hat.actor.person
    ]
    is_present = cut == (None, None)
    tasks = _tasks_in(ledger, hat, season, duties, is_present=is_present)
    papers_by_cluster = awaited_papers(ledger, hat, season) if is_present else {}
    # Seasons that are long over, but that nobody closed.
    bygone = bygone_seasons(ledger, ledger.today()) - {season}
    if bygone and is_present:
        tasks += _tasks_left_in(ledger, hat, bygone)
    sees_letters = hat.actor.role in _SEES_LETTERS
    undelivered_letters = letters.unsent(ledger, waiting=True) if sees_letters else ()

    def earliest_reminder_day(work: WorkView) -> date | None:
        return min((reminder_days[position] for position in work.reminded_by), default=None)

    def conference_date_url(conference: UnnamedConference) -> str | None:
        cluster, kind = conference.cluster, MeetingKind.YEAREND.value
        return hat.offer(ledger, "meeting.propose", season=season, cluster=cluster, kind=kind)

    return render(
        request,
        "desk/board.html",
        Page("Việc cần làm", *cut),
        hat=hat,
        names=names,
        answer=duties,
        agenda=agenda(tasks, duties.on, len(ready_drafts), bygone)._replace(
            awaited_count=sum(map(len, papers_by_cluster.values()))
        ),
        awaited=papers_by_cluster,
        others=_grouped_by_duty(duties.others),
        led=_cluster_led(ledger, hat, season) if is_present else None,
        presented=ready_marks,
        ready=ready_drafts,
        waiting=[form for form in drafts if form not in ready_drafts],
        unsent=[
            (letter, work_context(ledger, letter.person, ledger.today()).roles)
            for letter in undelivered_letters
        ],
        table=ACTIONS,  # to name each draft's command
        about_form=lambda form: form_subject_text(ledger, hat.actor, form, names, season),
        reminded_on=earliest_reminder_day,
        letters=_reminder_letter_urls(hat, season, duties),
        naming_of=conference_date_url,
        reminder_of=lambda work: _reminder_form_url(ledger, hat, season, work, duties.on),
    )


def _tasks_in(
    ledger: Ledger, hat: Hat, season: str, duties: Board, *, is_present: bool
) -> list[Task]:
    """Return a role's tasks in a season. A view of the past has only those of its duties."""
    actor = hat.actor
    turns = open_turns(ledger, season, actor) if is_present else ()
    turns_with_urls = (
        (turn, turn_address(turn, season, f"/desk/{hat.url_part}")) for turn in turns
    )
    tasks = tasks_of_turns(turns_with_urls, season, ledger.today())
    tasks += tasks_of_duties(ledger, hat, season, duties.own)
    if is_present:
        if actor.role in {Role.MEMBER, Role.HEAD}:
            tasks += tasks_of_inquiries(ledger, actor.person, actor.body)
        tasks += tasks_of_objections(ledger, actor, season)
    return tasks


def _grouped_by_duty(items: Iterable[WorkView]) -> list[list[WorkView]]:
    """Group neighbouring items that are the same duty; `before_ledger` ones are kept apart."""
    duty_key = attrgetter("due", "name", "before_ledger")
    return [list(group) for _, group in groupby(items, key=duty_key)]


def _cluster_led(ledger: Ledger, hat: Hat, season: str) -> str | None:
    """Return the cluster that a role leads in a season as its head or deputy, or None."""
    actor = hat.actor
    if actor.role not in LEADS:
        return None
    roles = work_context(ledger, actor.person, ledger.today(), season).roles
    return next(
        (role.cluster for role in roles if (role.body, role.role) == (actor.body, actor.role)), None
    )


def _tasks_left_in(ledger: Ledger, hat: Hat, seasons: frozenset[str]) -> list[Task]:
    """Return what still waits for a role in some other seasons."""
    actor = hat.actor
    overviews = overviews_of_roles(
        ledger, work_context(ledger, actor.person, ledger.today()), actor.person, only=seasons
    )
    tasks: list[Task] = []
    for overview in overviews:  # they cover all roles of the person
        if (overview.role.body, overview.role.role) == (actor.body, actor.role):
            tasks += overview.tasks
    return tasks


def _reminder_letter_urls(hat: Hat, season: str, duties: Board) -> list[tuple[str, str]]:
    """Return (cluster, URL of a letter) for the secretariat, where members or heads owe work."""
    if hat.actor.role is not Role.STANDING_BODY:
        return []
    role_names = {Role.MEMBER.viet, Role.HEAD.viet}  # `owed_by` is a role's Vietnamese name
    clusters = {
        work.cluster for work in duties.others if work.cluster and work.owed_by in role_names
    }
    return [
        (cluster, hat.link(f"/seasons/{season}/clusters/{cluster}/reminder"))
        for cluster in sorted(clusters)
    ]


def _reminder_form_url(
    ledger: Ledger, hat: Hat, season: str, work: WorkView, on: date
) -> str | None:
    """Return the URL of a prefilled reminder for an outstanding duty, whose code is `urges`."""
    act = "year.remind" if hat.actor.role is Role.STANDING_BODY else "year.urge"
    return work.cluster and hat.offer(
        ledger, act, season=season, cluster=work.cluster, duty=work.urges, units=work.units,
        sent_on=on,
    )  # fmt: skip
