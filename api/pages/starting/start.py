"""The start page: what waits for a person in each role, the clusters, and how to sign in.

In the demo a visitor chooses a person in a role (a "seat") here and gets a session. Elsewhere
people sign in with the office's own service, and this page says so or names the missing setting.

A "body" is an organisation. It may object to commands ("acts") entered on its behalf, and to
overrides of its entries. "Matters" are the items that deserve an inspector's attention; each groups
"signals", which are hints computed from the events. A "desk" is the page of one role's forms.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Annotated, Any, NamedTuple

from fastapi import APIRouter, Depends, Form
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.bodies import StrictBodyRoute
from api.dependencies import CurrentLedger, ledger_of, require_reader
from api.pages.current_page import Page, address
from api.pages.menu import checking_role, desk
from api.pages.offers import objecting_desks
from api.pages.rendering import render
from api.pages.starting.preparations import is_under_way, preparations
from api.pages.starting.role_overviews import RoleOverview, overviews_of_roles
from api.pages.starting.showcase import showcase
from api.pages.starting.tasks import Task, agenda, tasks_of_inquiries
from api.pages.starting.tours import TOUR_COOKIE, TOURS
from api.problems import NotServed
from api.sign_in import entrance
from api.sign_in.identity import Caller, Identity
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.objections import OBJECTING
from ledger.acts.custom_regulations import rights_in
from ledger.acts.proxy_entry import REPRESENTABLE_ROLES
from ledger.acts.scope import Scope
from ledger.desk.drafts import shared
from ledger.importing.documents.inbox import waiting_files
from ledger.inspection.case_files.cases import INSPECTING_ROLES
from ledger.inspection.case_files.pinning import signals_of
from ledger.inspection.case_files.reading import concluded_signals, is_closed
from ledger.inspection.scrutiny.matters import SeasonMatter, matters_heading, season_matters
from ledger.inspection.signals.override_list import overrides_of_body, seasons_in_use
from ledger.inspection.signals.override_wording import override_deed
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.operations.backup.last_backup import last_backup
from ledger.operations.first_start.address import is_setup_awaited
from ledger.questions.inspecting.overrides import Override
from ledger.questions.inspecting.proxy_entries import EnteredAct, acts_entered_for
from ledger.questions.organising.accounts import ever_linked
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import (
    Directory,
    PersonListed,
    RoleListed,
    directory,
    names_now,
    people,
)
from ledger.questions.organising.present_roles import (
    NO_ROLES,
    PresentRole,
    bygone_seasons,
    work_context,
)
from ledger.questions.scoring.notified_totals import NotifiedTotal, outdated_notice
from ledger.questions.scoring.own_card import OwnDisagreement, own_disagreements
from ledger.rulebook.regulation import Regulation

router = APIRouter(include_in_schema=False, route_class=StrictBodyRoute)


class Seat(NamedTuple):
    """A demo person in one role, for a sign-in button; `body` is the organisation's name."""

    person: str
    role: Role
    body: str
    leads: str
    """Which cluster the unit leads, and as what; empty when it leads none."""


class SeatGroup(NamedTuple):
    """Seats under one heading: either those of the council and offices, or those of units."""

    title: str
    seats: tuple[Seat, ...]


class WaitingForm(NamedTuple):
    """A form that somebody has begun: the act, its address, and when it was last changed."""

    name: str
    path: str
    changed_at: datetime
    presented_at: datetime | None = None
    """When a colleague presented it to this person, to be checked and sent."""


class _DamageGuard:
    """Reads the parts of a page, so that one damaged stream does not hide all the others."""

    def __init__(self) -> None:
        self.has_met_damage = False

    def read[T](self, read_part: Callable[[], T]) -> T | None:
        """Return a part of the page, or None if it needs a damaged stream."""
        try:
            return read_part()
        except Damaged:
            self.has_met_damage = True
            return None


@router.get("/")
def start(request: Request, ledger: CurrentLedger) -> Response:
    """Return the start page; it lists seasons only to people who may read, and in the demo."""
    identity = _identity(request)
    why_no_demo = identity.choice_refusal(request, ledger)
    is_demo = not why_no_demo
    caller: Caller | None = getattr(request.state, "caller", None)  # None unless signed in
    work = work_context(ledger, caller.person, ledger.today()) if caller else NO_ROLES
    roles = work.roles
    season_list = directory(ledger) if roles or is_demo else None
    persons = people(ledger) if is_demo else ()
    names = names_now(ledger) if season_list else {}
    seats = seat_groups_of(persons, season_list, names) if is_demo and season_list else ()
    page = Page("Trang đầu")
    common: dict[str, Any] = {"answer": season_list, "names": names, "groups": seats}
    guard = _DamageGuard()

    # A visitor to the demo who is not signed in gets a showcase page, with the seats to choose.
    if is_demo and not caller and (demo_page := guard.read(lambda: showcase(ledger))):
        return render(request, "doors.html", page, **common, shown=demo_page)

    all_overviews = overviews_of_roles(ledger, work, caller.person) if caller else ()
    bygone = bygone_seasons(ledger, ledger.today())
    overviews = _without_bygone_seasons(all_overviews, bygone)
    tasks = [task for overview in all_overviews for task in overview.tasks]
    if caller:
        tasks += _inquiry_tasks(ledger, caller.person, roles)
    drafts = _waiting_forms(ledger, caller.person, roles) if caller else ()
    presented_count = sum(draft.presented_at is not None for draft in drafts)
    inspection = _inspection_context(ledger, caller, overviews, guard)
    checklist = preparations(ledger, roles) if caller else []
    objection_desks = objecting_desks(ledger, caller.person) if caller else {}
    return render(
        request,
        "start.html",
        page,
        **common,
        demo=is_demo,
        # Why a configured demo is closed to this visitor; not shown once real accounts exist.
        closed="" if identity.demo is None or ever_linked(ledger) else why_no_demo,
        reads=bool(roles),
        # The desk at which a summary table of scores can be checked.
        checks_at=desk(checking_role(roles)) if roles else "",
        # Why the visitor's credentials were refused.
        unknown=getattr(request.state, "unknown", ""),
        backup=last_backup(ledger) if any(role.role is Role.ADMIN for role in roles) else None,
        # The setup checklist. Once scoring is under way, its missing steps become plain links.
        preparations=() if is_under_way(ledger, checklist) else checklist,
        unhurried=[line for line in checklist if line.missing and line.path],
        # The ledger is empty, and still waits for its first setup.
        unfounded=caller is None and is_setup_awaited(ledger, identity.data_directory),
        # One section for each role, the administrator's last.
        places=sorted(overviews, key=lambda overview: overview.role.role is Role.ADMIN),
        **inspection,
        agenda=agenda(tasks, ledger.today(), presented_count, bygone)._replace(
            awaited_count=sum(overview.awaited_count for overview in overviews),
            file_count=_count_waiting_files(ledger, caller.person, overviews) if caller else 0,
        ),
        waiting=drafts,
        **_own_bodies_context(ledger, roles, overviews, objection_desks, guard),
        is_incomplete=guard.has_met_damage
        or any(overview.is_damaged for overview in all_overviews),
    )


def _without_bygone_seasons(
    overviews: Sequence[RoleOverview], bygone: Collection[str]
) -> Sequence[RoleOverview]:
    """Leave out seasons that are long over but were never closed, unless there are no others."""
    return [overview for overview in overviews if overview.season not in bygone] or overviews


def _own_bodies_context(
    ledger: Ledger,
    roles: Sequence[PresentRole],
    overviews: Sequence[RoleOverview],
    objection_desks: Mapping[str, str],
    guard: _DamageGuard,
) -> dict[str, Any]:
    """Return the template's variables for what happened to the reader's own organisations."""
    scorecards = [
        (overview.season, overview.role.body)
        for overview in overviews
        if overview.role.role is Role.MEMBER and overview.season
    ]
    return {
        "objecting": objection_desks,
        "entered": guard.read(lambda: _entries_on_behalf(ledger, roles, objection_desks)) or {},
        "overridden": guard.read(lambda: _overrides_by_body(ledger, roles, objection_desks)) or {},
        "override_deed": override_deed,  # a function that puts an override into words
        "outdated": guard.read(lambda: _outdated_notices(ledger, scorecards)),
        "disagreements": guard.read(lambda: _disagreements_on(ledger, scorecards)),
    }


def _inquiry_tasks(ledger: Ledger, person: str, roles: Sequence[PresentRole]) -> list[Task]:
    """Return the unanswered questions of inspectors to the person's units."""
    units = dict.fromkeys(role.body for role in roles if role.role is Role.MEMBER)
    return [task for unit in units for task in tasks_of_inquiries(ledger, person, unit)]


def _count_waiting_files(ledger: Ledger, person: str, overviews: Sequence[RoleOverview]) -> int:
    """Count the files that wait to be recorded in the person's first role as a council's clerk."""
    for overview in overviews:
        if overview.role.role is Role.STANDING_BODY:
            clerk = Actor(person=person, body=overview.role.body, role=Role.STANDING_BODY)
            return sum(len(files) for files in waiting_files(ledger, clerk))
    return 0


def _inspection_context(
    ledger: Ledger, caller: Caller | None, overviews: Sequence[RoleOverview], guard: _DamageGuard
) -> dict[str, Any]:
    """Return the template's variables for the open matters of the first season being inspected."""
    seasons = (overview.season for overview in overviews if overview.role.role in INSPECTING_ROLES)
    season = next(filter(None, seasons), None)
    matter_list = guard.read(lambda: season_matters(ledger, season)) if season else None
    matters: Sequence[SeasonMatter] = matter_list.listed() if matter_list else []
    signals = [signal for matter in matters for signal in signals_of(matter)]
    conclusions = (
        concluded_signals(ledger, caller.person, season, signals) if caller and season else {}
    )
    open_matters = [matter for matter in matters if not is_closed(signals_of(matter), conclusions)]
    closed_count = len(matters) - len(open_matters)
    return {
        "inspected": matter_list and season,  # the season, if its matters could be read
        "matters": open_matters,
        # The earlier conclusions on each matter that is open nevertheless.
        "reopened": {
            matter: [
                conclusions[signal.key]
                for signal in signals_of(matter)
                if signal.key in conclusions
            ]
            for matter in open_matters
        },
        "matters_said": matters_heading(len(open_matters), closed_count),
    }


def _entries_on_behalf(
    ledger: Ledger, roles: Sequence[PresentRole], objecting: Collection[str]
) -> dict[str, list[EnteredAct]]:
    """Return the latest commands entered on behalf of each organisation in `objecting`."""
    bodies = dict.fromkeys(role.body for role in roles if role.role in REPRESENTABLE_ROLES)
    return {
        body: acts
        for body in bodies
        if body in objecting and (acts := acts_entered_for(ledger, body))
    }


def _overrides_by_body(
    ledger: Ledger, roles: Sequence[PresentRole], bodies: Iterable[str]
) -> dict[str, list[Override]]:
    """Return the overrides that concern each organisation in the reader's roles there."""
    overrides = {}
    for body in bodies:
        own_roles = {role.role for role in roles if role.body == body} & OBJECTING
        overrides[body] = overrides_of_body(
            ledger.reckoning(), seasons_in_use(ledger), body, own_roles
        )
    return overrides


def _outdated_notices(
    ledger: Ledger, cards: Iterable[tuple[str, str]]
) -> list[tuple[str, str, NotifiedTotal]]:
    """Return season, unit and last notice of each scorecard whose total has changed since."""
    return [
        (season, unit, notice)
        for season, unit in cards
        if (notice := outdated_notice(ledger.reckoning(), season, unit))
    ]


def _disagreements_on(
    ledger: Ledger, cards: Iterable[tuple[str, str]]
) -> list[tuple[str, str, OwnDisagreement]]:
    return [
        (season, unit, disagreement)
        for season, unit in cards
        for disagreement in own_disagreements(ledger, season, unit)
    ]


@router.get("/who-may", dependencies=[Depends(require_reader)])
def who_may(request: Request) -> Response:
    """Return the page that says which acts each role may record."""
    title = "Ai được làm việc gì"
    page = Page(title, trail=((title, "/who-may"),))
    rules = rules_for_wording(ledger_of(request))
    return render(request, "who_may.html", page, duties=acts_of_each_role(rules))


@router.post("/")
def enter(
    request: Request,
    ledger: CurrentLedger,
    person: Annotated[str, Form(max_length=64)] = "",
    leave: Annotated[str, Form(max_length=1)] = "",
    to: Annotated[str, Form(max_length=8000)] = "/",
    tour: Annotated[str, Form(max_length=16)] = "",
) -> Response:
    """Begin a session as a demo person, or end the present one; the guard checks the origin.

    A tour begins with the session, and ends with it or when it is named without a person.
    """
    if leave:
        answer = entrance.leave(request)
    elif tour and not person:
        answer = RedirectResponse(entrance.safe_redirect_path(to), 303)
    else:
        answer = _enter_as_chosen(request, ledger, person, to)
    if person and not leave and tour in TOURS:
        answer.set_cookie(TOUR_COOKIE, tour, httponly=True, samesite="lax")
    elif TOUR_COOKIE in request.cookies:
        answer.delete_cookie(TOUR_COOKIE, httponly=True, samesite="lax")
    return answer


def _enter_as_chosen(request: Request, ledger: Ledger, person: str, target: str) -> Response:
    """Begin the session of a person who was chosen without credentials."""
    if refusal := _identity(request).choice_refusal(request, ledger):
        raise NotServed(403, refusal)
    if person not in {p.person for p in people(ledger)}:
        raise NotServed(422, "không có người này trong sổ cái; hãy chọn một người trong danh sách")
    return entrance.enter(request, person, target, chosen=True)


def _waiting_forms(ledger: Ledger, person: str, roles: Sequence[PresentRole]) -> list[WaitingForm]:
    """Return the forms that are begun and not recorded: a person's own, and those they share."""
    actors = [role.actor(person) for role in roles]
    actor_by_id: dict[str, Actor] = {}
    draft_by_id = {}
    for actor in actors:
        for draft in shared.unfinished_drafts(ledger, actor):
            actor_by_id[draft.id] = actor
            draft_by_id[draft.id] = draft
    ready_marks = shared.ready_marks(ledger, [*draft_by_id.values()])
    presented_at = {  # a colleague's "ready to send" mark presents the draft to this person
        draft_id: mark.marked_at for draft_id, mark in ready_marks.items() if mark.person != person
    }
    has_several_seasons = len({season for role in roles for season in role.seasons}) > 1
    forms = []
    for draft in sorted(draft_by_id.values(), key=lambda draft: draft.changed, reverse=True):
        if draft.act not in ACTIONS:
            continue
        names_season = has_several_seasons and "season" in draft.place
        name = ACTIONS[draft.act].says + (f", năm {draft.place['season']}" if names_season else "")
        actor = actor_by_id[draft.id]
        path = address(f"/desk/{actor.body}:{actor.role.value}/forms/{draft.id}") + "?edit"
        forms.append(WaitingForm(name, path, draft.changed, presented_at.get(draft.id)))
    return forms


def seat_groups_of(
    persons: Iterable[PersonListed], season_list: Directory, names: Mapping[str, str]
) -> tuple[SeatGroup, ...]:
    """Return the seats to choose from: offices first, then units, cluster leaders on top."""
    titles_by_unit = _leader_titles(season_list)
    offices: list[Seat] = []
    members: list[Seat] = []
    for person in persons:
        for role in _current_roles(person.roles):
            body_name = names.get(role.body, role.body)
            if role.role is Role.MEMBER:
                titles = ", ".join(titles_by_unit.get(role.body, {}).values())
                members.append(Seat(person.person, role.role, body_name, leads=titles))
            else:
                offices.append(Seat(person.person, role.role, body_name, leads=""))
    members.sort(key=lambda seat: (not seat.leads, seat.body))
    seat_groups = (
        SeatGroup("Hội đồng và các cơ quan", tuple(offices)),
        SeatGroup("Các đơn vị", tuple(members)),
    )
    return tuple(group for group in seat_groups if group.seats)


def _leader_titles(season_list: Directory) -> dict[str, dict[str, str]]:
    """Return by unit and post its title as a cluster's head (trưởng) or deputy (phó)."""
    titles: dict[str, dict[str, str]] = {}
    for season in season_list.seasons:
        for cluster in season.clusters:
            noun = "khối" if cluster.kind == "KHOI" else "cụm"  # the two kinds of cluster
            for unit, post in ((cluster.head, "trưởng"), (cluster.deputy, "phó")):
                if unit:
                    titles.setdefault(unit, {})[post] = f"{noun} {post} {cluster.name}"
    return titles


def acts_of_each_role(rules: Regulation | None = None) -> Mapping[Role, Sequence[str]]:
    """Return the names of the acts that each role may record; by default, the built-in rights."""
    scope = Scope(rules=rules) if rules else Scope()
    acts_by_role: dict[Role, list[str]] = {}
    for action in ACTIONS.values():
        for right in rights_in(scope, action.name):
            if right.role is None:
                continue
            act_names = acts_by_role.setdefault(right.role, [])
            if action.says not in act_names:
                act_names.append(action.says)
    return acts_by_role


def _current_roles(roles: Sequence[RoleListed]) -> list[RoleListed]:
    """Return the roles that have no end date, each once."""
    return list({(role.body, role.role): role for role in roles if role.to_day is None}.values())


def _identity(request: Request) -> Identity:
    identity: Identity = request.app.state.identity
    return identity
