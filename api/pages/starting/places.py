"""The start page's overview of each of a person's roles: pending work, and useful links.

Pending work consists of duties, which are obligations in a cluster's calendar, and "turns", which
are steps of a procedure that wait for the role. A "desk" is the URL prefix of a role's pages, and
the standing body is the council's secretariat.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date
from typing import NamedTuple
from urllib.parse import urlencode

from api.pages.hat import Hat
from api.pages.menu import CASES, NEXT_SEASON, READERS, MenuLink, board_of, desk
from api.pages.rendering import address
from api.pages.starting.awaited import Awaiting, awaited_papers, papers_to_enter
from api.pages.starting.guide import TITLE as GUIDE
from api.pages.starting.guide import guide_for
from api.pages.starting.tasks import Task, of_duties, of_objections, of_turns, page_of_debt
from api.pages.working_year.narrowing import WAITING
from ledger.acts.act import ACTIONS
from ledger.acts.guard import allows
from ledger.desk.forms.next_steps import duty_step, open_turns
from ledger.inspection.case_files.cases import INSPECTING
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.coming_season import awaits_next
from ledger.questions.organising.present_roles import AtWork, PresentRole, at_work, seasons_of
from ledger.questions.scoring.card_page import recorded_of_unit
from ledger.questions.working_year.board import SOON, act_for, board
from ledger.questions.working_year.calendar import DutyTold, duties_of_cluster
from ledger.questions.working_year.turns import Turn

_OPEN_NEXT = "season.open-next"
_ON_DISAGREEMENTS = frozenset({Role.COUNCIL, Role.STANDING_BODY, Role.INSPECTOR})
_ON_TIME = frozenset({Role.STANDING_BODY, Role.INSPECTOR, Role.DISTRICT})
"""The roles that get a link to all clusters' disagreements, and to all overdue duties."""


class DutyOfUnits(NamedTuple):
    """A duty that a role has to carry out for each of these units; none if it is for no unit."""

    duty: DutyTold
    units: tuple[str, ...]


class RoleOverview(NamedTuple):
    """A role of somebody, its duties that are near, how many more it has, and its pages."""

    role: PresentRole
    turns: Sequence[tuple[Turn, str]]
    """What waits for the role without a day by which it is due, each with its address."""
    duties: Sequence[DutyOfUnits]
    more: int
    links: Sequence[MenuLink]
    calendar: str
    """The address of the calendar of a unit's cluster; empty for others."""
    forms: Mapping[str, str]
    """The addresses of the forms that meet the duties, by duty."""
    season: str | None = None
    """The season that all of this is about."""
    rooms: Sequence[tuple[str, str]] = ()
    """The pages on which the role does most of its work: name and address."""
    tasks: Sequence[Task] = ()
    """All that waits for the role."""
    awaited: int = 0
    """How much waits for others; counted only for a standing body that has no task of its own."""
    to_enter: Mapping[str | None, Sequence[Awaiting]] = {}
    """The papers of others that the clerk of a small office can enter, by cluster."""
    is_damaged: bool = False
    """Whether the tasks are missing, because they need a damaged stream."""


def places(
    ledger: Ledger, present: AtWork, person: str, only: Collection[str] | None = None
) -> tuple[RoleOverview, ...]:
    """Return an overview of each of a person's roles in each of its seasons, the current first.

    `only` limits the seasons.
    """
    seasons = dict.fromkeys([present.season, *(s for role in present.roles for s in role.seasons)])
    working: list[tuple[PresentRole, str | None]] = []
    for season in seasons:
        if only is None or season in only:
            roles = at_work(ledger, person, ledger.today(), season).roles
            working += [(role, season) for role in roles if season in role.seasons]
    idle = [(role, None) for role in present.roles if not role.seasons]
    cluster_duties: dict[tuple[str | None, str | None], Sequence[DutyTold]] = {}

    def overview(role: PresentRole, season: str | None) -> RoleOverview:
        if role.cluster and season and (season, role.cluster) not in cluster_duties:
            cluster_duties[season, role.cluster] = duties_of_cluster(ledger, season, role.cluster)
        mine = _group_duties(
            duty for duty in cluster_duties.get((season, role.cluster), ()) if waits_for(duty, role)
        )
        calendar = f"/seasons/{season}/clusters/{role.cluster}/calendar" if mine else ""
        links = _links(ledger, role, season, board_of(role, present.roles, season))
        near = [
            group for group in mine if group.duty.due and group.duty.due <= ledger.today() + SOON
        ]
        actor = role.actor(person)
        forms = {
            duty.duty: form
            for duty, _ in near
            if (form := _form(ledger, actor, role, season, duty))
        }
        waiting = _turns(ledger, season, person, role)
        place = RoleOverview(
            role, waiting, near, len(mine) - len(near), links, calendar, forms, season
        )
        if role.role not in READERS:
            seasons_worked = seasons_of(present.roles, role.body, role.role)
            hat = Hat.at_work(ledger, actor, role.title, seasons_worked, season)
            rooms = (*hat.rooms, ("Việc khác", hat.acts))
            tasks = _tasks(ledger, place, hat)
            others = awaited_papers(ledger, hat, season) if season and not tasks else {}
            count = sum(map(len, others.values()))
            papers = papers_to_enter(ledger, hat, season)
            place = place._replace(rooms=rooms, tasks=tasks, awaited=count, to_enter=papers)
        return place

    overviews = []
    for role, season in (*working, *idle):
        try:
            overviews.append(overview(role, season))
        except Damaged:  # the start page must still lead to the desk
            links = [] if role.role in READERS else [MenuLink("Việc khác", desk(role))]
            overviews.append(RoleOverview(role, [], [], 0, links, "", {}, season, is_damaged=True))
    return tuple(overviews)


def _tasks(ledger: Ledger, place: RoleOverview, hat: Hat) -> list[Task]:
    """Return what waits for a role; for a unit only its own cluster's calendar was read."""
    season, cluster = place.season, place.role.cluster
    if season is None:
        return []
    tasks = of_objections(ledger, hat.actor, season) + of_turns(place.turns, season, ledger.today())
    if not cluster and place.role.role is not Role.ADMIN:
        tasks += of_duties(ledger, hat, season, board(ledger, season, hat.actor).own)
    return tasks + [
        Task(
            duty.name, place.forms.get(duty.duty), season, cluster, units, act_for(duty.duty),
            duty.due, duty.days if duty.state == "MISSING" else 0, clause=duty.clause,
            before_ledger=duty.before_ledger,
        )
        for duty, units in place.duties
    ]  # fmt: skip


def address_of(turn: Turn, season: str, desk_path: str) -> str:
    """Return the URL where a role deals with a turn; `desk_path` is the role's URL prefix."""
    if turn.debt and not turn.act:
        return page_of_debt(turn.debt, season)
    if turn.own_card:
        return address(f"{desk_path}/seasons/{season}/own-card")
    if turn.act is None:
        sheet = address(f"/seasons/{season}/disputes/{turn.dispute}/hearing")
        return f"{sheet}#decide" if turn.voted else sheet
    fields = {"season": season, "cluster": turn.cluster, **turn.asked}
    query = urlencode({name: value for name, value in fields.items() if value})
    return f"{address(f'{desk_path}/acts/{turn.act}')}?{query}"


def _turns(
    ledger: Ledger, season: str | None, person: str, role: PresentRole
) -> list[tuple[Turn, str]]:
    """Return what waits for a role in a season, each with its address."""
    if season is None or role.role in READERS:
        return []
    actor = role.actor(person)
    return [
        (turn, address_of(turn, season, desk(role))) for turn in open_turns(ledger, season, actor)
    ]


def _group_duties(duties: Iterable[DutyTold]) -> list[DutyOfUnits]:
    """Return the duties, the earliest due first, with those that only differ by unit as one."""
    groups: dict[tuple[str, date, str], list[DutyTold]] = {}
    for duty in duties:
        groups.setdefault((duty.name, duty.due or date.max, duty.state_said), []).append(duty)
    by_due = sorted(groups.items(), key=lambda pair: pair[0][1])
    return [DutyOfUnits(group[0], tuple(d.unit for d in group if d.unit)) for _, group in by_due]


def waits_for(duty: DutyTold, role: PresentRole) -> bool:
    """Return whether it is a role's turn to carry out a duty."""
    debtor = duty.owed_by
    if role.role is Role.DEPUTY and debtor.role == Role.HEAD:  # who shares what the head owes
        return duty.state in WAITING
    return duty.state in WAITING and (debtor.role, debtor.code) == (role.role.value, role.body)


def _form(ledger: Ledger, by: Actor, role: PresentRole, season: str | None, duty: DutyTold) -> str:
    """Return the address of the form that meets a duty; empty if the role cannot do that now."""
    act, step_fields = duty_step(ledger, season or "", role.cluster, duty.duty, act_for(duty.duty))
    place = {"season": season, "cluster": role.cluster}
    if act is None or not allows(ledger, by, act, place):
        return ""
    return f"{address(f'{desk(role)}/acts/{act}')}?{urlencode(place | step_fields)}"


def next_season_link(ledger: Ledger, role: PresentRole, season: str) -> MenuLink | None:
    """Return the link to open the next season; None if the role may not, or it is not yet due."""
    if role.role is not Role.STANDING_BODY or season not in role.seasons:
        return None
    path = desk(role) + NEXT_SEASON.format(season=season)
    return MenuLink(ACTIONS[_OPEN_NEXT].says, path) if awaits_next(ledger, season) else None


def _links(ledger: Ledger, role: PresentRole, season: str | None, work: str) -> list[MenuLink]:
    """Return the pages of a role: its desk, then what it reads most."""
    pages = [] if role.role in READERS else [("Việc cần làm", work)]
    if role.role in INSPECTING:
        pages.append(CASES)
    if season:
        pages += _of_unit(ledger, season, role) if role.role is Role.MEMBER else ()
        pages += _pages(role, f"/seasons/{season}")
    if role.role in {Role.STANDING_BODY, Role.ADMIN}:
        pages.append(("Quy định", "/regulations"))
    pages.append((GUIDE, guide_for(role.role)))
    onward = next_season_link(ledger, role, season) if season else None
    return [*(MenuLink(name, path) for name, path in pages), *([onward] if onward else ())]


def _of_unit(ledger: Ledger, season: str, role: PresentRole) -> Iterable[tuple[str, str]]:
    """Yield the pages of a unit, as far as the season has something to show on them."""
    unit = role.body
    has_card, is_known = recorded_of_unit(ledger, season, unit)
    if has_card:
        yield "Phiếu chấm điểm", f"/seasons/{season}/units/{unit}/scorecard"
    if is_known:
        yield "Điều kiện xét khen thưởng", f"/seasons/{season}/units/{unit}/eligibility"


def _pages(role: PresentRole, season: str) -> Iterable[tuple[str, str]]:
    of_cluster = f"{season}/clusters/{role.cluster}"
    if role.cluster:
        yield "Bảng điểm của cụm, khối", f"{of_cluster}/standings"
        yield "Lịch của cụm, khối", f"{of_cluster}/calendar"
        return
    yield "Các cụm, khối", season
    if role.role in _ON_DISAGREEMENTS:
        yield "Ý kiến khác nhau", f"{season}/disputes"
    if role.role in _ON_TIME:
        yield "Việc quá hạn", f"{season}/duties"
    yield "Khen thưởng", f"{season}/awards"
