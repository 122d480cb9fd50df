"""The start page: what waits for a person in each role, the clusters, and how to sign in.

In the demo a visitor chooses a person in a role (a "seat") here and gets a session. Elsewhere
people sign in with the office's own service, and this page says so or names the missing setting.

A "body" is an organisation. It may object to commands ("acts") entered on its behalf, and to
overrides of its entries. "Matters" are the items that deserve an inspector's attention.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Annotated, Any, NamedTuple

from fastapi import APIRouter, Depends, Form
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, ledger_of, reader
from api.bodies import Route
from api.pages.menu import checking_role, desk
from api.pages.offers import objecting_desks
from api.pages.rendering import Page, address, render
from api.pages.starting.places import places
from api.pages.starting.preparations import is_under_way, preparations
from api.pages.starting.showcase import showcase
from api.pages.starting.tasks import agenda, of_inquiries
from api.pages.starting.tours import COOKIE, TOURS
from api.problems import NotServed
from api.sign_in import entrance
from api.sign_in.identity import Caller, Identity
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.objections import OBJECTING
from ledger.acts.scope import Scope
from ledger.acts.standing_in import REPRESENTABLE
from ledger.acts.steps import rights_in
from ledger.desk.drafts import shared
from ledger.importing.documents.inbox import waiting_files
from ledger.inspection.case_files.cases import INSPECTING
from ledger.inspection.case_files.pinning import signals_of
from ledger.inspection.case_files.reading import concluded_signals, is_closed
from ledger.inspection.scrutiny.matters import SeasonMatter, matters_said, season_matters
from ledger.inspection.signals.override_list import overrides_of_body, seasons_in_use
from ledger.inspection.signals.overriding import override_deed
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.operations.backup.last_backup import last_backup
from ledger.operations.first_start.address import is_awaited
from ledger.questions.inspecting.entries import EnteredAct, entered_for
from ledger.questions.inspecting.overrides import Override
from ledger.questions.organising.accounts import ever_linked
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import (
    Directory,
    PersonListed,
    RoleListed,
    directory,
    names_now,
    people,
)
from ledger.questions.organising.present_roles import NOWHERE, PresentRole, at_work, bygone_seasons
from ledger.questions.scoring.notified import ToldTotal, outdated_notice
from ledger.questions.scoring.own_card import OwnDisagreement, own_disagreements
from ledger.rulebook.regulation import Regulation

router = APIRouter(include_in_schema=False, route_class=Route)


class Seat(NamedTuple):
    """A demo person in one role: what to put on the button, and what the role may do."""

    person: str
    role: Role
    body: str
    leads: str
    """Which cluster the unit leads, and as what; empty when it leads none."""


class SeatGroup(NamedTuple):
    """Seats under one heading: those of the offices, then those of each cluster."""

    title: str
    seats: tuple[Seat, ...]


class WaitingForm(NamedTuple):
    """A form that somebody has begun: the act, its address, and when it was last changed."""

    name: str
    path: str
    changed: datetime
    presented: datetime | None = None
    """When a colleague presented it to this person, to be checked and sent."""


@router.get("/")
def start(request: Request, ledger: Asked) -> Response:
    """Return the start page; it lists seasons only to people who may read, and in the demo."""
    identity = _identity(request)
    no_choice = identity.no_choice(request, ledger)
    demo = not no_choice
    caller: Caller | None = getattr(request.state, "caller", None)
    present = at_work(ledger, caller.person, ledger.today()) if caller else NOWHERE
    season_list = directory(ledger) if present.roles or demo else None
    persons = people(ledger) if demo else ()
    names = names_now(ledger) if season_list else {}
    seats = groups(persons, season_list, names) if demo and season_list else ()
    damages: list[Damaged] = []

    def unless_damaged[T](read_part: Callable[[], T]) -> T | None:
        """Return a part of the page. One damaged stream must not close the way to all others."""
        try:
            return read_part()
        except Damaged as damage:
            damages.append(damage)
            return None

    if demo and not caller and (demo_page := unless_damaged(lambda: showcase(ledger))):
        page = Page("Trang đầu")
        return render(
            request,
            "doors.html",
            page,
            answer=season_list,
            names=names,
            groups=seats,
            shown=demo_page,
        )
    everywhere = places(ledger, present, caller.person) if caller else ()
    bygone = bygone_seasons(ledger, ledger.today())
    current = [place for place in everywhere if place.season not in bygone] or everywhere
    tasks = [task for place in everywhere for task in place.tasks]
    for unit in dict.fromkeys(role.body for role in present.roles if role.role is Role.MEMBER):
        tasks += of_inquiries(ledger, caller.person, unit) if caller else ()
    waiting = _waiting_forms(ledger, caller.person, present.roles) if caller else ()
    inspected_season = next(
        (p.season for p in current if p.role.role in INSPECTING and p.season), None
    )
    matter_list = (
        unless_damaged(lambda: season_matters(ledger, inspected_season))
        if inspected_season
        else None
    )
    inspection = _matters_context(
        ledger, caller, inspected_season, matter_list.listed() if matter_list else []
    )
    checklist = preparations(ledger, present.roles) if caller else []
    bodies = [place.role.body for place in current if place.role.role is Role.STANDING_BODY][:1]
    clerks = [
        Actor(person=caller.person, body=body, role=Role.STANDING_BODY) for body in bodies if caller
    ]
    cards = [(p.season, p.role.body) for p in current if p.season and p.role.role is Role.MEMBER]
    presented_count = sum(form.presented is not None for form in waiting)
    return render(
        request,
        "start.html",
        Page("Trang đầu"),
        answer=season_list,
        names=names,
        demo=demo,
        closed="" if identity.demo is None or ever_linked(ledger) else no_choice,
        reads=bool(present.roles),
        checks_at=desk(checking_role(present.roles)) if present.roles else "",
        unknown=getattr(request.state, "unknown", ""),
        groups=seats,
        backup=last_backup(ledger) if any(r.role is Role.ADMIN for r in present.roles) else None,
        preparations=() if is_under_way(ledger, checklist) else checklist,
        unhurried=[line for line in checklist if line.missing and line.path],
        unfounded=caller is None and is_awaited(ledger, identity.data),
        places=sorted(current, key=lambda place: place.role.role is Role.ADMIN),
        inspected=matter_list and inspected_season,
        **inspection,
        agenda=agenda(tasks, ledger.today(), presented_count, bygone)._replace(
            awaited=sum(place.awaited for place in current),
            files=sum(len(files) for clerk in clerks for files in waiting_files(ledger, clerk)),
        ),
        objecting=(objecting := objecting_desks(ledger, caller.person) if caller else {}),
        entered=unless_damaged(lambda: _entries_on_behalf(ledger, present.roles, objecting)) or {},
        overridden=unless_damaged(lambda: _overrides_by_body(ledger, present.roles, objecting))
        or {},
        override_deed=override_deed,
        outdated=unless_damaged(lambda: _outdated_notices(ledger, cards)),
        waiting=waiting,
        disagreements=unless_damaged(lambda: _disagreements_on(ledger, cards)),
        is_incomplete=bool(damages) or any(place.is_damaged for place in everywhere),
    )


def _matters_context(
    ledger: Ledger, caller: Caller | None, season: str | None, matters: Sequence[SeasonMatter]
) -> dict[str, Any]:
    """Return the template's variables for the matters that an inspector has not closed yet."""
    pinnable = [signal for matter in matters for signal in signals_of(matter)]
    conclusions = (
        concluded_signals(ledger, caller.person, season, pinnable) if caller and season else {}
    )
    open_matters = [matter for matter in matters if not is_closed(signals_of(matter), conclusions)]
    return {
        "matters": open_matters,
        "reopened": {
            matter: [conclusions[s.key] for s in signals_of(matter) if s.key in conclusions]
            for matter in open_matters
        },
        "matters_said": matters_said(len(open_matters), len(matters) - len(open_matters)),
    }


def _entries_on_behalf(
    ledger: Ledger, roles: Sequence[PresentRole], objecting: Collection[str]
) -> dict[str, list[EnteredAct]]:
    """Return the latest commands entered on behalf of each organisation in `objecting`."""
    bodies = dict.fromkeys(role.body for role in roles if role.role in REPRESENTABLE)
    return {
        body: acts for body in bodies if body in objecting and (acts := entered_for(ledger, body))
    }


def _overrides_by_body(
    ledger: Ledger, roles: Sequence[PresentRole], bodies: Iterable[str]
) -> dict[str, list[Override]]:
    overrides = {}
    for body in bodies:
        own_roles = {role.role for role in roles if role.body == body} & OBJECTING
        overrides[body] = overrides_of_body(
            ledger.reckoning(), seasons_in_use(ledger), body, own_roles
        )
    return overrides


def _outdated_notices(
    ledger: Ledger, cards: Iterable[tuple[str, str]]
) -> list[tuple[str, str, ToldTotal]]:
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


@router.get("/who-may", dependencies=[Depends(reader)])
def who_may(request: Request) -> Response:
    """Return the page that says which acts each role may record."""
    title = "Ai được làm việc gì"
    page = Page(title, trail=((title, "/who-may"),))
    rules = rules_at_hand(ledger_of(request))
    return render(request, "who_may.html", page, duties=duties(rules))


@router.post("/")
def enter(
    request: Request,
    ledger: Asked,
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
        answer = RedirectResponse(entrance.own_path(to), 303)
    else:
        answer = _enter_as_chosen(request, ledger, person, to)
    if person and not leave and tour in TOURS:
        answer.set_cookie(COOKIE, tour, httponly=True, samesite="lax")
    elif COOKIE in request.cookies:
        answer.delete_cookie(COOKIE, httponly=True, samesite="lax")
    return answer


def _enter_as_chosen(request: Request, ledger: Ledger, person: str, target: str) -> Response:
    """Begin the session of a person who was chosen without credentials."""
    if refusal := _identity(request).no_choice(request, ledger):
        raise NotServed(403, refusal)
    if person not in {p.person for p in people(ledger)}:
        raise NotServed(422, "không có người này trong sổ cái; hãy chọn một người trong danh sách")
    return entrance.enter(request, person, target, chosen=True)


def _waiting_forms(ledger: Ledger, person: str, roles: Sequence[PresentRole]) -> list[WaitingForm]:
    """Return the forms that are begun and not recorded: a person's own, and those they share."""
    hats = [role.actor(person) for role in roles]
    forms = {form.id: (hat, form) for hat in hats for form in shared.unfinished_drafts(ledger, hat)}
    marks = shared.ready_marks(ledger, [form for _, form in forms.values()])
    several = len({season for role in roles for season in role.seasons}) > 1
    ready = {form: mark.at for form, mark in marks.items() if mark.person != person}
    return [
        WaitingForm(
            ACTIONS[form.act].says
            + (f", năm {form.place['season']}" if several and "season" in form.place else ""),
            address(f"/desk/{hat.body}:{hat.role.value}/forms/{form.id}") + "?edit",
            form.changed,
            ready.get(form.id),
        )
        for hat, form in sorted(forms.values(), key=lambda pair: pair[1].changed, reverse=True)
        if form.act in ACTIONS
    ]


def groups(
    persons: Iterable[PersonListed], season_list: Directory, names: Mapping[str, str]
) -> tuple[SeatGroup, ...]:
    """Return all persons who can be chosen: offices first, then the members of each cluster."""
    leads = {}
    for season in season_list.seasons:
        for cluster in season.clusters:
            noun = "khối" if cluster.kind == "KHOI" else "cụm"
            for leader, post in ((cluster.head, "trưởng"), (cluster.deputy, "phó")):
                if leader:
                    leads[leader, post] = f"{noun} {post} {cluster.name}"
    offices: list[Seat] = []
    members: list[Seat] = []
    for person in persons:
        for role in _current_roles(person.roles):
            member = role.role is Role.MEMBER
            title = ", ".join(
                text for (code, _), text in leads.items() if member and code == role.body
            )
            seat = Seat(person.person, role.role, names.get(role.body, role.body), title)
            (members if member else offices).append(seat)
    members.sort(key=lambda seat: (not seat.leads, seat.body))
    seat_groups = (
        SeatGroup("Hội đồng và các cơ quan", tuple(offices)),
        SeatGroup("Các đơn vị", tuple(members)),
    )
    return tuple(group for group in seat_groups if group.seats)


def duties(rules: Regulation | None = None) -> Mapping[Role, Sequence[str]]:
    """Return the names of the acts that each role may record, by default as shipped."""
    scope = Scope(rules=rules) if rules else Scope()
    acts_by_role: dict[Role, list[str]] = {}
    for action in ACTIONS.values():
        for right in rights_in(scope, action.name):
            if right.role is not None and action.says not in acts_by_role.setdefault(
                right.role, []
            ):
                acts_by_role[right.role].append(action.says)
    return acts_by_role


def _current_roles(roles: Sequence[RoleListed]) -> list[RoleListed]:
    """Return the roles that have not ended, each once."""
    return list({(r.body, r.role): r for r in roles if r.to_day is None}.values())


def _identity(request: Request) -> Identity:
    identity: Identity = request.app.state.identity
    return identity
