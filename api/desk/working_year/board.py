"""The board (việc cần làm): a role's home page, with its tasks and the others it may remind.

`cut` is the point in time shown. `(None, None)` means the present, the only view that has
live tasks such as inspectors' questions. A «letter» is an email or a printed reminder.
"""

from datetime import date
from itertools import groupby
from operator import attrgetter

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.forms.places import about
from api.desk.hats import Hat, Worn
from api.pages.rendering import CutAsked, Page, render
from api.pages.starting.awaited import awaited_papers
from api.pages.starting.places import address_of, places
from api.pages.starting.tasks import Task, agenda, of_duties, of_inquiries, of_objections, of_turns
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
from ledger.questions.organising.present_roles import at_work, bygone_seasons
from ledger.questions.working_year.board import LEADS, Board, WorkView, board
from ledger.questions.working_year.reminder_letter import days_of_reminders

_SEES_LETTERS = frozenset({Role.ADMIN, Role.STANDING_BODY})
"""The roles that are shown undelivered emails, because they can act on them."""

router = page_router("/desk/{hat}")


@router.get("/work")
def latest(hat: Worn) -> Response:
    """Lead to the board of the running season."""
    return RedirectResponse(hat.in_season("/work"), 303)


@router.get("/seasons/{season}/work")
def board_page(request: Request, ledger: Asked, hat: Worn, season: Code, cut: CutAsked) -> Response:
    """Return what a role has to do in a season, the most urgent first."""
    if cut.as_of is None and not council_of(ledger, season):
        raise unknown_season(ledger, season)
    answer = board(ledger, season, hat.actor, **cut._asdict())
    reminder_days = days_of_reminders(
        ledger, (position for work in answer.others for position in work.reminded_by)
    )
    names = names_in_season(ledger, season, **cut._asdict())
    drafts = shared.unfinished_drafts(ledger, hat.actor)
    presentations = shared.ready_marks(ledger, drafts)
    ready = [
        form
        for form in drafts
        if form.id in presentations and presentations[form.id].person != hat.actor.person
    ]
    waiting = open_turns(ledger, season, hat.actor) if cut == (None, None) else ()
    tasks = of_turns(
        ((t, address_of(t, season, f"/desk/{hat.written}")) for t in waiting),
        season,
        ledger.today(),
    )
    tasks += of_duties(ledger, hat, season, answer.own)
    if hat.actor.role in {Role.MEMBER, Role.HEAD} and cut == (None, None):
        tasks += of_inquiries(ledger, hat.actor.person, hat.actor.body)
    tasks += of_objections(ledger, hat.actor, season) if cut == (None, None) else ()
    others = awaited_papers(ledger, hat, season) if cut == (None, None) else {}
    bygone = bygone_seasons(ledger, ledger.today()) - {season}
    tasks += _tasks_left_in(ledger, hat, bygone) if bygone and cut == (None, None) else ()
    return render(
        request,
        "desk/board.html",
        Page("Việc cần làm", *cut),
        hat=hat,
        names=names,
        answer=answer,
        agenda=agenda(tasks, answer.on, len(ready), bygone)._replace(
            awaited=sum(map(len, others.values()))
        ),
        awaited=others,
        others=[
            list(rows)
            for _, rows in groupby(answer.others, key=attrgetter("due", "name", "before_ledger"))
        ],
        led=_cluster_led(ledger, hat, season) if cut == (None, None) else None,
        presented=presentations,
        ready=ready,
        waiting=[form for form in drafts if form not in ready],
        unsent=[
            (letter, at_work(ledger, letter.person, ledger.today()).roles)
            for letter in (
                letters.unsent(ledger, waiting=True) if hat.actor.role in _SEES_LETTERS else ()
            )
        ],
        table=ACTIONS,
        about_form=lambda form: about(ledger, hat.actor, form, names, season),
        reminded_on=lambda work: min(
            (reminder_days[position] for position in work.reminded_by), default=None
        ),
        letters=[
            (cluster, hat.link(f"/seasons/{season}/clusters/{cluster}/reminder"))
            for cluster in _with_late_units(answer)
            if hat.actor.role is Role.STANDING_BODY
        ],
        naming_of=lambda meeting: hat.offer(
            ledger,
            "meeting.propose",
            season=season,
            cluster=meeting.cluster,
            kind=MeetingKind.YEAREND.value,
        ),
        reminder_of=lambda work: _reminder(ledger, hat, season, work, answer.on),
    )


def _cluster_led(ledger: Ledger, hat: Hat, season: str) -> str | None:
    """Return the cluster that a role leads in a season, as its head or deputy."""
    actor = hat.actor
    if actor.role not in LEADS:
        return None
    roles = at_work(ledger, actor.person, ledger.today(), season).roles
    return next(
        (role.cluster for role in roles if (role.body, role.role) == (actor.body, actor.role)), None
    )


def _tasks_left_in(ledger: Ledger, hat: Hat, seasons: frozenset[str]) -> list[Task]:
    """Return what still waits for a role in some other seasons."""
    actor = hat.actor
    workplaces = places(
        ledger, at_work(ledger, actor.person, ledger.today()), actor.person, only=seasons
    )
    own_places = (
        place
        for place in workplaces
        if (place.role.body, place.role.role) == (actor.body, actor.role)
    )
    return [task for place in own_places for task in place.tasks]


def _with_late_units(answer: Board) -> list[str]:
    """Return the clusters whose members or heads are late, by code."""
    owing = {Role.MEMBER.viet, Role.HEAD.viet}
    return sorted({w.cluster for w in answer.others if w.cluster and w.owed_by in owing})


def _reminder(ledger: Ledger, hat: Hat, season: str, work: WorkView, on: date) -> str | None:
    """Return the URL of a prefilled reminder form for the units that have a duty outstanding."""
    act = "year.remind" if hat.actor.role is Role.STANDING_BODY else "year.urge"
    return work.cluster and hat.offer(
        ledger, act, season=season, cluster=work.cluster, duty=work.urges, units=work.units,
        sent_on=on,
    )  # fmt: skip
